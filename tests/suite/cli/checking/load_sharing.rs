//! Policies are compared fairly: none gets extra attempts or holds idle lines, and load balance
//! allows for the size of each server.

use serde_json::Value as Json;

use super::hardened::read_fixture;
use crate::cli::TestDir;
use crate::support::size::quick_or_full;

const POLICIES: [&str; 9] = [
    "conventional",
    "patent",
    "hardened",
    "hardened --set settings.hardened.copies=2",
    "static-proxy",
    "ordered-list",
    "ranked",
    "shared-queue",
    "ideal-pool",
];

#[track_caller]
fn assert_meets(fixture: &str, options: &str, expectations: &[&str]) {
    let scenario = format!("{}\n[[expect]]\nthat = {expectations:?}\n", read_fixture(fixture));
    let output = TestDir::new(&scenario).faxsim(&format!("test office.toml {options}"));
    assert_eq!(output.code, 0, "{options}\n{}{}", output.stdout, output.stderr);
}

/// Returns the settings that the reruns in the `results` of a run have found to help.
fn advised_settings(results: &Json) -> Vec<&str> {
    let mut settings = Vec::new();
    for rerun in results["causes"]["reruns"].as_array().unwrap() {
        let changes = rerun["changes"].as_array().unwrap().iter();
        let changes = changes.filter(|change| change["kind"] == "setting");
        settings.extend(changes.map(|change| change["names"][0].as_str().unwrap()));
    }
    settings
}

#[test]
fn fax_whose_calls_all_drop_gets_the_same_attempts_under_every_policy() {
    let drops = "--set sip.fails-before-page=0 --set sip.max-call-time=30s --set fax.resumes=false";
    for policy in POLICIES {
        for (dials, tries) in [(12, 3), (2, 3), (12, 1), (5, 5)] {
            let options = format!(
                "--policy {policy} {drops} --set fax.dials={dials} --set fax.tries={tries}"
            );
            let calls = format!("calls.made == {}", 400 * dials.min(tries));
            assert_meets("handover-resets-tries", &options, &[&calls, "failed == 400"]);
        }
    }
}

/// 400 faxes fail with a probability of 1/8 each. The limits are three standard deviations.
#[test]
fn dropped_calls_fail_the_binomial_share_of_faxes_under_every_policy() {
    for policy in POLICIES {
        let options = format!("--policy {policy}");
        assert_meets("handover-resets-tries", &options, &["failed >= 30", "failed <= 70"]);
    }
}

#[test]
fn server_without_a_modem_takes_nothing_back_from_live_peers() {
    for accepts in [false, true] {
        let options = format!("--set settings.hardened.accept-one-copy={accepts}");
        assert_meets("link-and-modem-fail", &options, &["duplicates == 0", "delivered == 10"]);
    }
}

#[test]
#[ignore = "takes many seconds"]
fn cut_off_server_that_was_taken_for_dead_does_not_resume_alone() {
    for fault in ["--set faults.2.hangs=true", "--set faults.2.part=s1.modem"] {
        for servers in [2, 3] {
            for second in (60..=130).step_by(7) {
                let options = format!(
                    "--set s.count={servers} \
                     --set faults.2.at={second}s --set faults.2.repair-after=100s {fault}"
                );
                assert_meets(
                    "cut-off-and-silent",
                    &options,
                    &["duplicates == 0", "lost == 0", "in_flight == 0"],
                );
            }
        }
    }
}

#[test]
fn bypass_does_not_cover_faxes_that_become_due_after_a_takeover() {
    for fault in ["", "--set faults.2.part=s1 --set faults.2.hangs=true"] {
        for servers in [2, 3] {
            let options = format!("--set s.count={servers} {fault}");
            assert_meets(
                "bypass-before-send-time",
                &options,
                &["delivered == 12", "duplicates == 0"],
            );
        }
    }
}

#[test]
fn renewed_bypass_lets_a_cut_off_server_send_on_time() {
    let options = "--set faults.2.active=false --set length=2h";
    assert_meets("bypass-before-send-time", options, &["delivered == 12", "duplicates == 0"]);
}

#[test]
#[ignore = "takes many seconds"]
fn cut_off_owner_asks_a_third_server_if_its_mirror_seems_dead() {
    for fixture in ["owner-and-mirror-suspect-each-other", "data-centre-pauses-behind-link"] {
        for accepts in [false, true] {
            let options = format!("--set settings.hardened.accept-one-copy={accepts}");
            assert_meets(fixture, &options, &["delivered == 10", "duplicates == 0"]);
        }
    }
}

#[test]
fn death_of_a_cut_off_owner_is_noticed_before_its_faxes_are_due() {
    assert_meets("cut-off-data-centre-dies", "", &["delivered == 20", "duplicates == 0"]);
}

/// Erlang B gives 0.26 % for all 24 lines. Faxes that wait for a line add a little.
#[test]
#[ignore = "takes many seconds"]
fn declined_offers_keep_no_caller_out() {
    assert_meets("offers-hold-lines", "--set length=48h", &["calls.incoming.busy < 1 %"]);
}

#[test]
fn run_names_lent_lines_and_their_remedy_works() {
    let dir = TestDir::new(&read_fixture("batch-shuts-out-callers"));
    let advises_own_lines = |command| {
        let results = dir.faxsim(command).json();
        advised_settings(&results).iter().any(|setting| setting.contains("own-lines"))
    };
    assert!(advises_own_lines("run office.toml --json"));
    assert_meets("batch-shuts-out-callers", "--set s.own-lines=2", &["incoming.rejected == 0"]);
    assert!(!advises_own_lines("run office.toml --json --policy conventional"));
}

/// A batch takes the lines of `s1` for an hour, while callers ring each server's own number.
const BACKLOG_SITE: &str = "
    policy = 'hardened'
    protect-callers = false
    failover = true
    length = '5 h'
    lans.lan.rate = '1 Gbit/s'
    servers.s = { count = 3, lines = 2, disk = '20 GiB', imaging-rate = '400 Mbit/s' }
    clients = { a.server = 's1', b.server = 's2', c.server = 's3' }
    facsimiles.far.lines = 1000
    documents.letter.pages = ['itu1', 'itu4']
    traffic = [{ from = 'a', at = '1 min', batch = 100 }, { from = 'far', rate = '60 /h' }]
";

fn harms(results: &Json) -> impl Iterator<Item = &Json> {
    results["harms"].as_array().unwrap().iter()
}

fn undelivered(results: &Json) -> u64 {
    let counts =
        ["rejected", "failed", "lost"].map(|name| results["faxes"][name].as_u64().unwrap());
    counts.iter().sum()
}

/// A standalone server sends its batch just as fast during a drain.
#[test]
fn drain_is_not_blamed_for_the_length_of_a_batch() {
    let drain = "drains = [{ server = 's1', at = '5 min', for = '1 h' }]";
    let dir = TestDir::new(&format!("{BACKLOG_SITE}{drain}"));
    let results = dir.faxsim("run office.toml --policy conventional --json").json();
    let late: Vec<_> = harms(&results).filter(|harm| harm["kind"] == "late").collect();
    let [harm] = late[..] else { panic!("{late:?}") };
    assert!(harm["reason"] == "line" && harm["failed_part"].is_null(), "{harm}");
}

#[test]
fn run_names_the_backlog_that_a_drained_server_leaves_to_its_mirror() {
    let drain = "drains = [{ server = 's1', at = '5 min', for = '30 min' }]";
    let dir = TestDir::new(&format!("{BACKLOG_SITE}{drain}"));
    for copies in [1, 2] {
        let options = format!("--set s.own-lines=2 --set settings.hardened.copies={copies}");
        let results = dir.faxsim(&format!("run office.toml --json {options}")).json();
        assert_eq!(results["metrics"]["adopted"].as_f64() > Some(0.0), copies == 2);
        assert_eq!(results["outages"][0]["state"], "drained");
        assert!(harms(&results).all(|harm| harm["failed_part"].is_null()), "{}", results["harms"]);
        assert!(advised_settings(&results).iter().all(|setting| !setting.contains("own-lines")));
    }
}

#[test]
fn run_names_a_remedy_for_missing_second_copies_that_works() {
    let fault = "faults = [{ part = 'lan', at = '2 h', repair-after = '1 h' }]";
    let dir = TestDir::new(&format!("{BACKLOG_SITE}{fault}"));
    let command = "run office.toml --json --set settings.hardened.copies=2";
    let remedy = "settings.hardened.accept-one-copy=true";
    let before = dir.faxsim(command).json();
    let after = dir.faxsim(&format!("{command} --set {remedy}")).json();
    assert!(
        advised_settings(&before).contains(&remedy) && !advised_settings(&after).contains(&remedy)
    );
    assert!(
        harms(&before)
            .all(|harm| harm["full_part"].as_str().is_none_or(|part| !part.ends_with("disk")))
    );
    assert!(
        undelivered(&after) < undelivered(&before),
        "{} and {}",
        before["faxes"],
        after["faxes"]
    );
}

/// Round robin loads the servers to 26 % and 70 %, whose index is 0.83.
#[test]
fn load_in_proportion_to_lines_is_even() {
    let weighted = ["load_balance > 0.99", "jain.carried < 0.85"];
    assert_meets("unequal-balance", "--set main.routing=weighted", &weighted);
    let round_robin = ["load_balance > 0.8", "load_balance < 0.86"];
    assert_meets("unequal-balance", "--set main.routing=round-robin", &round_robin);
}

#[test]
fn identical_servers_take_equal_shares_of_a_shared_queue() {
    assert_meets("shared-queue-first-server", "--policy shared-queue", &["load_balance > 0.99"]);
}

/// The runs without the restart show how many callers the batch alone turns away.
#[test]
fn short_restart_is_not_blamed_for_the_callers_that_a_batch_turns_away() {
    let fault = "faults = [{ part = 's1', at = '5 min', repair-after = '3 min' }]";
    let [healthy, restarted] =
        ["", fault].map(|fault| TestDir::new(&format!("{BACKLOG_SITE}{fault}")));
    for policy in &POLICIES[..4] {
        let mut anyway = 0;
        let mut in_all = 0;
        let mut blamed = 0;
        for seed in 1..=quick_or_full(1, 10) {
            let command = format!("run office.toml --json --policy {policy} --seed {seed}");
            anyway += undelivered(&healthy.faxsim(&format!("{command} --causes none")).json());
            let results = restarted.faxsim(&command).json();
            in_all += undelivered(&results);
            let of_restart = harms(&results).filter(|harm| harm["failed_part"] == "s1");
            blamed += of_restart.map(|harm| harm["count"].as_u64().unwrap()).sum::<u64>();
        }
        let net_effect = in_all.saturating_sub(anyway);
        assert!(
            anyway > 0 && blamed <= net_effect + in_all / 3,
            "{policy}: {blamed} of {in_all}, {anyway} anyway"
        );
    }
}

#[test]
fn reruns_agree_with_runs_of_the_changed_scenario() {
    let healthy = TestDir::new(BACKLOG_SITE);
    let count_undelivered = |dir: &TestDir, command: &str| {
        undelivered(&dir.faxsim(&format!("{command} --json --causes none")).json())
    };
    let mut advised = 0;
    let mut rejected = 0;
    for (seed, policy) in (1..=quick_or_full(6, 24)).zip(POLICIES[1..4].iter().cycle()) {
        let outage = if seed % 2 == 0 {
            format!("drains = [{{ server = 's1', at = '5 min', for = '{seed} min' }}]")
        } else {
            format!("faults = [{{ part = 's1', at = '5 min', repair-after = '{seed} min' }}]")
        };
        let dir = TestDir::new(&format!("{BACKLOG_SITE}{outage}"));
        let command = format!("run office.toml --policy {policy} --seed {seed}");
        let found = dir.faxsim(&format!("{command} --json")).json();
        let before = undelivered(&found);
        let mut has_advice = false;
        let mut has_outage = false;
        for rerun in found["causes"]["reruns"].as_array().unwrap() {
            let effects = rerun["effects"]
                .as_array()
                .unwrap()
                .iter()
                .filter(|effect| effect["harm"] == "undelivered");
            let is_called_harmful = effects.clone().any(|effect| effect["verdict"] == "harms");
            let stated: u64 = effects.map(|effect| effect["after"].as_u64().unwrap()).sum();
            let [change] = &rerun["changes"].as_array().unwrap()[..] else { continue };
            if change["kind"] == "setting" {
                let after = count_undelivered(
                    &dir,
                    &format!("{command} --set {}", change["names"][0].as_str().unwrap()),
                );
                assert_eq!(after, stated, "{rerun}");
                // A setting that only helps the late faxes must say that it harms the others.
                assert!(
                    if is_called_harmful { after > before } else { after < before },
                    "{before}: {rerun}"
                );
                has_advice |= change["names"][0].as_str().unwrap().contains("own-lines");
            } else if change["kind"] == "fault" || change["kind"] == "drain" {
                assert_eq!(stated, count_undelivered(&healthy, &command), "{rerun}");
                has_outage = true;
            }
        }
        assert!(has_outage, "{}", found["causes"]);
        advised += u32::from(has_advice);
        rejected += u32::from(!has_advice && before > 0);
    }
    assert!(advised > 0 && rejected > 0, "{advised} and {rejected}");
}
