//! The gate holds the times of a failover by default, and `--metric +NAME` adds to what it holds.

use super::alternatives::two_files;
use super::{best, json_of, texts};
use crate::cli::TestDir;

const FAILOVER_TIMES: [&str; 3] =
    ["outage.service_back_after", "recovery_time", "outgoing.downtime"];

fn site(failover_time: &str) -> String {
    format!(
        "policy = 'hardened'\nlength = '24 h'\nfailover = true\nfailover-time = '{failover_time}'\n\
         servers.s = {{ count = 3, lines = 3 }}\ntraffic = [{{ rate = '10 /h' }}]\n\
         faults = [{{ part = 's1', at = '2 h', repair-after = '1 h' }}]\n"
    )
}

#[test]
fn slower_failover_fails_the_gate_from_ten_percent_and_thirty_seconds() {
    for (old, new, code) in [
        ("0 s", "5 min", 1),
        ("5 min", "0 s", 0),
        ("0 s", "20 s", 0),
        ("10 min", "640 s", 0),
        ("10 min", "12 min", 1),
    ] {
        let output =
            two_files(&site(old), &site(new)).faxsim("compare old.toml new.toml --fail-if-worse");
        assert_eq!(output.code, code, "from {old} to {new}: {output:?}");
        assert_eq!(output.stdout.starts_with("FAIL: service back"), code == 1, "{output:?}");
    }
}

#[test]
fn long_outages_of_a_trunk_do_not_hide_a_slower_failover() {
    let faults = "trunks.sip.channels = 9\n\
        faults = [{ part = 's1', mean-time-to-failure = '900 d', repair-after = '4 h' },\n\
                  { part = 'sip', mean-time-to-failure = '900 d', repair-after = '3 h' }]\n";
    let [old, new] = ["30 s", "3 min"]
        .map(|time| format!("{}{faults}", site(time).split_once("faults").unwrap().0));
    let gate = "compare old.toml new.toml --fail-if-worse";
    let slower = two_files(&old, &new).faxsim(gate);
    assert!(slower.code == 1 && slower.stdout.starts_with("FAIL: service back"), "{slower:?}");
    assert_eq!(two_files(&new, &old).faxsim(gate).code, 0);
}

#[test]
fn times_of_a_failover_are_saved_and_drawn_but_rank_nothing() {
    let dir = two_files(&site("0 s"), &site("1 min"));
    let study = json_of(&dir, "compare old.toml new.toml --report study");
    assert_eq!(best(&study, "variation").len(), 2);
    let metrics = texts(&study["found"], "metric");
    for name in FAILOVER_TIMES {
        assert!(metrics.contains(&name), "{name}");
        assert!(dir.path(&format!("study/charts/{name}.svg")).exists(), "{name}");
    }
    assert!(!metrics.contains(&"incoming.downtime"));
}

#[test]
fn added_metric_is_judged_beside_the_default_ones() {
    let dir = TestDir::new(&site("0 s"));
    let gate =
        |options: &str| dir.faxsim(&format!("compare office.toml --fail-if-worse {options}")).code;
    // The peers of `hardened` send heartbeats.
    let policies = "--policy conventional,hardened";
    assert_eq!(gate(policies), 0);
    assert_eq!(gate(&format!("{policies} --metric +heartbeats")), 1);

    let slower = "--policy hardened --vary failover-time=0s,5min";
    assert_eq!(gate(&format!("{slower} --metric lost")), 0);
    assert_eq!(gate(&format!("{slower} --metric +lost")), 1);
    assert_eq!(gate(&format!("{slower} --metric +no_such_metric")), 2);
}
