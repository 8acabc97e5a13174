//! The availability of a custom protocol follows its declaration, and a missing one is reported.

use std::fs;
use std::process::Command;

use crate::support::{programs, repository, tools};

/// The client's server cannot send, nor can the next one in the ring.
const SITE: &str = r#"
length = "2 h"
servers.s.count = 3
clients.pc.server = "s1"
traffic = [{ interval = "30 min" }]
faults = [{ part = "s1.modem", at = "0 s" }, { part = "s2.modem", at = "0 s" }]
"#;

const WARNING: &str = "`ring` does not declare which peers its servers try";

/// Returns what the example with a ring in Rust prints, followed by the metrics that it writes.
fn output_of_example(command_line: &str) -> String {
    let mut command = Command::new(programs::example("own-protocol"));
    command.args(command_line.split(' '));
    output_of(command)
}

/// Like [`output_of_example`], for the ring in Python without its declaration of load sharing.
fn output_without_declaration(command_line: &str) -> String {
    let node = fs::read_to_string(repository().join("examples/node.py")).expect("it is readable");
    let undeclared = node.replace(r#""load_sharing": {"peers": "proxy"},"#, "");
    assert_ne!(undeclared, node, "the example declares its load sharing");
    let folder = tempfile::tempdir().expect("a temporary folder can be created");
    let script = folder.path().join("node.py");
    fs::write(&script, undeclared).expect("the folder is writable");
    let mut command = Command::new(programs::faxsim_path());
    command.args(command_line.split(' '));
    command.arg("--node").arg(format!("ring=python3 '{}'", script.display()));
    output_of(command)
}

fn output_of(mut command: Command) -> String {
    let folder = tempfile::tempdir().expect("a temporary folder can be created");
    fs::write(folder.path().join("site.toml"), SITE).expect("the folder is writable");
    command.current_dir(folder.path());
    let output = command.output().expect("the program starts");
    // `failover` exits with 1 if a target is missed.
    assert!(matches!(output.status.code(), Some(0 | 1)), "{output:?}");
    let metrics = fs::read(folder.path().join("out/data/metrics.csv")).unwrap_or_default();
    String::from_utf8([output.stdout, output.stderr, metrics].concat()).expect("it is UTF-8")
}

#[test]
fn declared_ring_is_down_while_the_next_server_cannot_send() {
    let output = output_of_example("run site.toml --set policy=ring --out out");
    assert!(output.contains("\ndelivered,0,") && output.contains("\navailability,0,"), "{output}");
    assert!(!output.contains(WARNING), "{output}");
}

#[test]
fn failure_detector_without_slack_is_reported() {
    let command_line = "run site.toml --set policy=hardened --set settings.hardened.misses=1";
    assert!(output_of_example(command_line).contains("With `misses = 1`"));
}

#[test]
fn undeclared_load_sharing_is_reported() {
    if !tools::is_installed("python3") {
        return;
    }
    for command_line in [
        "run site.toml --set policy=ring --out out",
        "failover site.toml --policy hardened,ring --replications 2",
    ] {
        let output = output_without_declaration(command_line);
        assert!(output.contains(WARNING), "{output}");
    }
    assert!(!output_without_declaration("run site.toml --set policy=hardened").contains("declare"));
}

/// It declares that it hands faxes to the next server, and never does.
const IDLE_NODE: &str = r#"
import json, sys
for line in sys.stdin:
    request = json.loads(line)
    hello = {"version": 1, "spooler": True, "inputs": ["fax-blocked"], "state": 0, "load_sharing": {"peers": "proxy"}}
    reply = hello if request["type"] == "hello" else {"outputs": [], "state": 0}
    print(json.dumps({"id": request["id"], **reply}), flush=True)
"#;

#[test]
fn node_that_hands_no_fax_over_has_no_service_until_the_repair() {
    if !tools::is_installed("python3") {
        return;
    }
    let folder = tempfile::tempdir().expect("a temporary folder can be created");
    let site = "length = '2 h'\nservers.s.count = 2\nclients.pc.server = 's1'\ntraffic = [{ interval = '5 min' }]\n\
        faults = [{ part = 's1.modem', at = '61 min', repair-after = '30 min' }]\n";
    fs::write(folder.path().join("site.toml"), site).expect("the folder is writable");
    fs::write(folder.path().join("node.py"), IDLE_NODE).expect("the folder is writable");
    let output = programs::faxsim()
        .current_dir(folder.path())
        .args(["run", "site.toml", "--json", "--policy", "idle", "--node", "idle=python3 node.py"])
        .output()
        .expect("the program starts");
    let run: serde_json::Value = serde_json::from_slice(&output.stdout).expect("it prints JSON");
    let figures = ["outage.service_back_after", "downtime", "availability"];
    assert_eq!(
        figures.map(|name| run["metrics"][name].as_f64()),
        [1_800.0, 1_800.0, 0.75].map(Some)
    );
}

/// The ring asks again as soon as a handover has failed, and `s2` offers its help although it is passive.
#[test]
fn handovers_to_a_passive_server_fail_and_take_time() {
    if !tools::is_installed("python3") {
        return;
    }
    let folder = tempfile::tempdir().expect("a temporary folder can be created");
    let site = "policy = 'ring'\nlength = '2 h'\nservers.s.count = 2\n\
        servers.spare = { standby-for = 's2', switchover-time = '1 s', failback = false }\n\
        clients.pc.server = 's1'\ntraffic = [{ at = '10 min' }]\n\
        faults = [{ part = 's2', at = '1 min', repair-after = '1 min' },\n\
        { part = 's1.modem', at = '5 min', repair-after = '15 min' }]\n";
    fs::write(folder.path().join("site.toml"), site).expect("the folder is writable");
    let node = fs::read_to_string(repository().join("examples/node.py")).expect("it is readable");
    let fixed = node.replace(r#"action = "finish-handover""#, r#"action = "cancel-handover""#);
    fs::write(folder.path().join("node.py"), fixed).expect("the folder is writable");
    let output = programs::faxsim()
        .current_dir(folder.path())
        .args(["run", "site.toml", "--out", "out", "--node", "ring=python3 node.py"])
        .output()
        .expect("the program starts");
    assert!(output.status.success(), "{output:?}");
    let metrics =
        fs::read_to_string(folder.path().join("out/data/metrics.csv")).expect("it exists");
    let value = |name: &str| -> f64 {
        let row = metrics.lines().find(|row| row.starts_with(&format!("{name},")));
        row.and_then(|row| row.split(',').nth(1)?.parse().ok()).expect("the metric has a value")
    };
    // The fax waits for up to 10 min, and an attempt takes 21 s.
    assert!((1.0..=30.0).contains(&value("takeovers")), "{metrics}");
    assert_eq!([value("delivered"), value("s2.sent")], [1.0, 0.0], "{metrics}");
}
