//! Servers that share several trunks get the answers of one trunk with all their channels.

use std::fs;

use crate::cli::TestDir;
use crate::support::repository;
use crate::support::size::first_if_quick;

fn fixture_dir(name: &str) -> TestDir {
    TestDir::new(
        &fs::read_to_string(repository().join(format!("tests/fixtures/failover/{name}.toml")))
            .unwrap(),
    )
}

/// 1,440 one-minute faxes on 24 lines take an hour.
#[test]
fn batch_uses_the_channels_of_both_trunks() {
    let dir = fixture_dir("second-trunk-idle");
    for options in ["", "--set policy=patent", "--set pri1.channels=1 --set pri2.channels=30"] {
        dir.faxsim(&format!("run office.toml --causes none --out run {options}"));
        let table = fs::read_to_string(dir.path("run/data/metrics.csv")).unwrap();
        let row = table.lines().find_map(|row| row.strip_prefix("outgoing.delivery_time.max,"));
        let seconds: f64 = row.unwrap().split(',').next().unwrap().parse().unwrap();
        assert!((2_700.0..3_700.0).contains(&seconds), "{options}: {seconds}");
        fs::remove_dir_all(dir.path("run")).unwrap();
    }
}

/// The site has 40 lines, so 46 channels act like 40.
#[test]
fn backlog_of_an_outage_does_not_depend_on_spare_channels() {
    let dir = fixture_dir("two-pris");
    let late = |options: &str| {
        let command = "failover office.toml --part lan --for 30min --replications 2 --json";
        dir.faxsim(&format!("{command} {options}")).json()["failures"][0]["late"].as_f64().unwrap()
    };
    let with_46_channels = late("");
    let with_40_channels = late("--set pri2.channels=17");
    assert!(with_40_channels > 50.0 && (with_46_channels - with_40_channels).abs() < 1.0);
}

/// The trunks are never full together, so it cannot matter what a server does when they are.
#[test]
#[ignore = "simulates whole searches"]
fn plan_does_not_depend_on_the_handling_of_a_full_trunk() {
    let dir = fixture_dir("two-trunks-plan");
    for when_full in first_if_quick(1, ["busy", "wait"]) {
        let settings = ["old", "sip"].map(|trunk| format!("--set={trunk}.when-full={when_full}"));
        let target = "--target=outgoing.within(10 min) >= 95 %";
        let plan = ["plan", "office.toml", "--choose=fax.lines=4..16", "--replications=40", target];
        let output = dir.run(plan.into_iter().chain(settings.iter().map(String::as_str)));
        assert!(output.stdout.contains("7 is the minimum"), "{when_full}: {output:?}");
    }
}
