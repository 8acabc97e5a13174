//! Checks that the commands accept and show the service metrics.

use std::fs;

use crate::cli::TestDir;

const BACKLOG: &str = include_str!("../../../../../scenarios/failover/backlog.toml");
const YEAR: &str = include_str!("../../../../../scenarios/failover/year.toml");

#[test]
fn service_metrics_are_found_by_their_usual_names() {
    let dir = TestDir::new("");
    for (term, metric) in [
        ("backlog", "backlog.max"),
        ("backlog", "recovery_time"),
        ("recovery", "recovery_time"),
        ("availability", "incoming.availability"),
        ("availability", "downtime"),
        ("RTO", "downtime.max"),
    ] {
        let found = dir.faxsim(&format!("metrics {term}")).expect_success();
        assert!(found.contains(&format!("\n{metric}  ")), "{term}: {found}");
    }
}

#[test]
fn run_reports_when_the_backlog_is_cleared() {
    let dir = TestDir::new(BACKLOG);
    let metrics = &dir.faxsim("run office.toml --json").json()["metrics"];
    let value = |name: &str| metrics[name].as_f64().expect("the metric has a value");
    // Four lines send the 85 or so faxes of the outage at 120 an hour.
    assert!((78.0..=90.0).contains(&value("backlog.max")), "{metrics}");
    assert!((0.65..0.8).contains(&(value("recovery_time") / 3_600.0)), "{metrics}");
    assert!(
        (value("availability") - 0.9).abs() < 1e-9 && (value("downtime") - 3_600.0).abs() < 1e-6,
        "{metrics}"
    );
    let too_short = dir.run(["run", "office.toml", "--json", "--set", "length=200 min"]).json();
    assert!(too_short["outage_accounts"][0]["backlog_gone_after_s"].is_null(), "{too_short}");
}

#[test]
fn plan_finds_the_lines_that_clear_the_backlog_in_time() {
    let dir = TestDir::new(BACKLOG);
    let target = "recovery_time <= 1 h";
    let plan = dir.run(["plan", "office.toml", "--choose", "fax.lines=1..12", "--target", target]);
    let text = plan.expect_success();
    // A line sends 30 of the 87 faxes in an hour.
    assert!(text.contains("fax.lines = 3 is the minimum"), "{text}");
}

#[test]
fn expectations_on_a_backlog_that_never_clears_fail() {
    let expect = "\n[[expect]]\nthat = [\"availability >= 89 %\", \"recovery_time < 30 d\"]\n";
    TestDir::new(&format!("{BACKLOG}{expect}")).faxsim("test office.toml").expect_success();
    let too_short = BACKLOG.replace("10 h", "200 min");
    let expect = "\n[[expect]]\nthat = [\"recovery_time < 30 d\"]\n";
    assert_eq!(TestDir::new(&(too_short + expect)).faxsim("test office.toml").code, 1);
}

#[test]
fn report_of_a_year_shows_its_length_and_a_time_axis() {
    let dir = TestDir::new(&YEAR.replace("2 /h", "1 /d")).with_details();
    let text = dir.faxsim("run office.toml --report out").expect_success();
    assert!(["Mon 08:00", "Tue 08:00", "366"].iter().all(|time| text.contains(time)), "{text}");
    let page = fs::read_to_string(dir.path("out/index.html")).expect("the page exists");
    for expected in ["365 d", ">120 d<", ">300 d<"] {
        assert!(page.contains(expected), "{expected}");
    }
}
