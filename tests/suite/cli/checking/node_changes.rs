//! Tests the project of `faxsim new --protocol` against changes to its node: bugs in a restart,
//! slowdowns, incompatible upgrades and harmless edits.

use std::fs;

use serde_json::Value as Json;

use super::protocol_gate::assert_result;
use crate::cli::{CommandOutput, TestDir};
use crate::support::size::first_if_quick;
use crate::support::tools;

const RING: &str = include_str!("../../../../examples/node.py");
const MIXED: &str = include_str!("../../../../examples/mixed.py");
const PATENT: &str = include_str!("../../../../examples/patent.py");
const GATE: &str = include_str!("../../../../src/cli/commands/new/templates/office.toml");
const METRICS: &str = "+load_balance,+messages.lan";

/// A text of the ring, and its replacement.
type Edit = (&'static str, &'static str);

const FIX: Edit =
    (r#""finish-handover""#, r#""finish-handover" if event["complete"] else "cancel-handover""#);
/// A server waits 30 s before it accepts an offer.
const HESITATION: &[Edit] = &[
    (
        r#"{"type": "hand-over", "job": job, "to": event["from"]}"#,
        r#"{"type": "set-timer", "name": "Go", "job": job, "delay": 30}"#,
    ),
    (
        "    if kind in (",
        r#"    if event.get("name") == "Go":
        return [{"type": "hand-over", "job": job, "to": request["server"]["proxy"]}]
    if kind in ("#,
    ),
];

fn edited(source: &str, edits: &[Edit]) -> String {
    let mut source = source.to_owned();
    for (old, new) in edits {
        assert!(source.contains(old), "{old}");
        source = source.replace(old, new);
    }
    source
}

/// Returns a project with the repaired ring as `old.py`, and with these `edits` as `new.py`.
fn project(edits: &[Edit]) -> Option<TestDir> {
    let dir = TestDir::new(&GATE.replace("{name}", "new"));
    let ring = edited(RING, &[FIX]);
    fs::write(dir.path("new.py"), edited(&ring, edits)).unwrap();
    fs::write(dir.path("old.py"), ring).unwrap();
    tools::is_installed("python3").then_some(dir)
}

fn run(dir: &TestDir, command_line: &str) -> CommandOutput {
    dir.run(command_line.split_whitespace().chain(["--node", "new=python3 new.py"]))
}

fn compare(dir: &TestDir, options: &str) -> CommandOutput {
    let nodes = ["--node", "old=python3 old.py", "--node", "new=python3 new.py"];
    dir.run(["compare", "office.toml"].into_iter().chain(nodes).chain(options.split_whitespace()))
}

fn metrics(dir: &TestDir, options: &str) -> Json {
    let output = run(dir, &format!("run office.toml --json --causes none {options}"));
    serde_json::from_str::<Json>(&output.stdout).expect(&output.stderr)["metrics"].take()
}

#[test]
fn gate_restarts_a_server_during_a_takeover() {
    let edits = [
        (r#""inputs": ["#, r#""inputs": ["start", "#),
        (
            "    kind, job =",
            r#"    if event["type"] == "start":
        assert all(fax["from"] is None for fax in request["faxes"]), "a guest after a restart"
        return []
    kind, job ="#,
        ),
        (r#", "rendering": 0, "scheduled": 0, "calling": 0"#, ""),
    ];
    let Some(dir) = project(&edits) else { return };
    assert_result(&run(&dir, "check"), 0, "needs --faults 2");
    assert_result(&run(&dir, "test office.toml --filter faults,"), 1, "a guest after a restart");
}

#[test]
#[ignore = "searches up to the limit of the template"]
fn gate_is_not_decided_by_an_endless_counter() {
    let counter = (
        "    kind, job =",
        "    request['state']['steps'] = request['state'].get('steps', 0) + 1\n    kind, job =",
    );
    let Some(dir) = project(&[counter]) else { return };
    assert_result(&run(&dir, "test office.toml"), 5, "`max-states`");
}

#[test]
fn slowdowns_fail_and_harmless_changes_pass() {
    let second_request = (
        "    return [\n",
        "    return [\n        {'type': 'send', 'to': next_server, 'name': 'Request', 'job': waiting[0]},\n",
    );
    let cases: [(&[Edit], Option<&str>); 5] = [
        (&[second_request], Some("messages.lan")),
        (&[("AskAgain", "Repeat")], None),
        (HESITATION, Some("outgoing.delivery_time.p95")),
        (&[(r#""queue": 0"#, r#""queue": -1"#)], Some("load_balance")),
        (&[(r#""name": "Offer","#, r#""name": "Offer", "body": {"v": 2},"#)], None),
    ];
    for (edits, metric) in first_if_quick(1, cases) {
        let Some(dir) = project(edits) else { return };
        let study = format!("compare office.toml --metric {METRICS}");
        let saving = format!("{study} --policy new --replications 40 --out saved");
        assert_eq!(dir.run(saving.split(' ').chain(["--node", "new=python3 old.py"])).code, 0);
        let output = run(&dir, &format!("{study} --against saved --fail-if-worse --json"));
        assert_eq!(output.code, i32::from(metric.is_some()), "{output:?}");
        let results = output.json();
        let rows = results["found"].as_array().unwrap().iter();
        let mut worse = rows.filter(|row| {
            ["worse", "more"].map(Json::from).contains(&row["difference"]["verdict"])
        });
        if let Some(metric) = metric {
            assert!(worse.any(|row| row["metric"] == metric), "{results}");
        }
    }
}

#[test]
fn comparison_adds_the_own_policy_and_each_node() {
    let Some(dir) = project(&[]) else { return };
    assert_result(
        &compare(&dir, "--list"),
        0,
        "conventional, patent, hardened, ideal-pool, new, old\n",
    );
    let only_old = compare(&dir, "--list --policy old").expect_success();
    assert!(only_old.contains(" old\n") && !only_old.contains(" new"), "{only_old}");
    assert_result(&compare(&dir, "--fail-if-worse"), 2, "--policy OLD,NEW");
}

#[test]
fn takeover_time_includes_the_wait_for_a_peer() {
    let Some(dir) = project(HESITATION) else { return };
    assert!(metrics(&dir, "")["takeover_time.p50"].as_f64() > Some(30.0));
}

#[test]
fn patent_has_the_same_takeover_time_as_a_node() {
    let Some(dir) = project(&[]) else { return };
    fs::write(dir.path("new.py"), PATENT).unwrap();
    for seed in first_if_quick(1, 1..=8) {
        let site = format!("--seed {seed} --set server.diagnosis-time={seed}s");
        let node = metrics(&dir, &site);
        let built_in = metrics(&dir, &format!("{site} --policy patent"));
        for name in ["takeover_time.mean", "takeover_time.max"] {
            let difference = node[name].as_f64().unwrap() - built_in[name].as_f64().unwrap();
            // The node's messages are a few bytes longer.
            assert!(difference.abs() < 0.01, "seed {seed}, {name}: {difference}");
        }
    }
}

#[test]
fn counts_that_a_node_hides_have_no_value() {
    let Some(dir) = project(&[]) else { return };
    let node = metrics(&dir, "");
    let built_in = metrics(&dir, "--policy conventional");
    for name in ["asked.share", "asked.mean", "server1.asked", "server1.unhelped", "heartbeats"] {
        assert_eq!((node[name].as_f64(), built_in[name].as_f64()), (None, Some(0.0)), "{name}");
    }
    assert!(node["takeovers"].as_f64() > Some(0.0));
}

#[test]
fn hash_seed_is_fixed_unless_the_user_has_set_it() {
    let exit =
        ("import sys\n", "import os, sys\nsys.exit('hash seed ' + os.environ['PYTHONHASHSEED'])\n");
    let Some(dir) = project(&[exit]) else { return };
    let mut command = dir.command(["check", "--node", "new=python3 new.py"]);
    assert_result(&command.env_remove("PYTHONHASHSEED").output().unwrap().into(), 2, "hash seed 0");
    assert_result(&command.env("PYTHONHASHSEED", "7").output().unwrap().into(), 2, "hash seed 7");
}

#[test]
fn search_finds_an_incompatible_upgrade() {
    let sends = (r#""name": "Offer","#, r#""name": "Offer", "body": request["server"]["id"],"#);
    let reads = (r#""job": job, "to": event["from"]"#, r#""job": job, "to": int(event["body"])"#);
    let cases: [(&[Edit], i32, &str); 2] =
        [(&[sends, reads], 1, "TypeError"), (&[sends], 0, "search complete")];
    for (edits, code, text) in cases {
        let Some(dir) = project(edits) else { return };
        fs::write(dir.path("mixed.py"), MIXED).unwrap();
        assert_result(&run(&dir, "check --losses 0"), 0, "search complete");
        let mixed =
            dir.run(["check", "--losses", "0", "--node", "new=python3 mixed.py old.py new.py"]);
        assert_result(&mixed, code, text);
    }
}

#[test]
fn unused_node_that_is_selected_gets_other_advice() {
    let Some(dir) = project(&[]) else { return };
    let site = "servers.fax = {}
traffic = [{ at = '0 s' }]
[[expect]]
that = 'lost == 0'
policy = 'patent'";
    fs::write(dir.path("office.toml"), site).unwrap();
    for (command, is_advised_to_select) in [("test . --policy new", false), ("test .", true)] {
        let text = run(&dir, command).expect_verdict(4);
        assert_eq!(text.contains("--policy new"), is_advised_to_select, "{text}");
    }
}
