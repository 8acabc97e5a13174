//! Compares faxsim with programs that were written from the manual: a queueing model, the patent's
//! protocol as a Python node, and a recount of outages.

#[cfg(unix)]
use std::fs;
#[cfg(unix)]
use std::path::Path;
use std::process::{Command, Output};

use crate::support::programs::faxsim_path;
use crate::support::repository;
use crate::support::seeds::first_seed;
use crate::support::size::quick_or_full;
use crate::support::tools::is_installed;

#[cfg(unix)]
const PATENT_NODE: &str = "examples/patent.py";

/// The exit code of both scripts if the programs differ.
const DIFFERS: Option<i32> = Some(1);

/// Runs one of the comparing scripts on faxsim.
fn compare(script: &str, arguments: &[&str]) -> Output {
    let mut command = Command::new("python3");
    command.current_dir(repository()).args(["-B", script, faxsim_path()]).args(arguments);
    command.output().expect("Python starts")
}

fn replay(options: &str) -> Output {
    compare("tests/references/policies/replay.py", &options.split(' ').collect::<Vec<_>>())
}

#[cfg(unix)]
fn compare_messages(node: &Path, options: &[&str]) -> Output {
    compare("tests/references/patent/messages.py", &[&[node.to_str().unwrap()], options].concat())
}

fn text(output: &Output) -> String {
    String::from_utf8_lossy(&[&output.stdout[..], &output.stderr].concat()).into_owned()
}

#[test]
fn every_fax_has_the_sender_and_wait_of_the_queueing_model() {
    if !is_installed("python3") {
        return;
    }
    let sites =
        quick_or_full("1 --policy ranked --policy shared-queue --policy hardened/nearest", "16");
    let output = replay(&format!("--first-seed {} --sites {sites}", first_seed(0)));
    assert!(output.status.success(), "{}", text(&output));
}

#[test]
#[ignore = "runs twelve sites"]
fn queueing_model_notices_planted_bugs() {
    if !is_installed("python3") {
        return;
    }
    for (bug, policy) in [
        ("peers-reversed", "ordered-list"),
        ("no-priority", "conventional"),
        ("slow-handover", "ranked"),
    ] {
        let output = replay(&format!("--sites 4 --policy {policy} --plant {bug}"));
        assert_eq!(output.status.code(), DIFFERS, "{bug}: {}", text(&output));
    }
}

#[test]
#[cfg(unix)]
fn python_node_repeats_the_messages_of_the_patent() {
    if !is_installed("python3") {
        return;
    }
    let output = compare_messages(Path::new(PATENT_NODE), &[]);
    assert!(output.status.success(), "{}", text(&output));
}

#[test]
#[cfg(unix)]
#[ignore = "runs a Python node on 40 sites"]
fn python_node_agrees_with_the_patent_policy_on_generated_sites() {
    if !is_installed("python3") {
        return;
    }
    let options = ["--generated", "40", "--first-seed", &first_seed(1).to_string()];
    let output = compare_messages(Path::new(PATENT_NODE), &options);
    assert!(output.status.success(), "{}", text(&output));
}

#[test]
#[cfg(unix)]
#[ignore = "runs a Python node on all examples twice"]
fn comparison_of_messages_notices_planted_bugs() {
    if !is_installed("python3") {
        return;
    }
    let source = fs::read_to_string(repository().join(PATENT_NODE)).unwrap();
    let folder = tempfile::tempdir().unwrap();
    let node = folder.path().join("patent.py");
    for (correct, wrong) in [
        (r#"if body["able"]:"#, r#"if not body["able"]:"#),
        (r#"LAN_ONLY_LETTERS = ("d", "h", "m")"#, r#"LAN_ONLY_LETTERS = ("h", "m")"#),
    ] {
        assert!(source.contains(correct), "{correct}");
        fs::write(&node, source.replace(correct, wrong)).unwrap();
        let output = compare_messages(&node, &[]);
        assert_eq!(output.status.code(), DIFFERS, "{wrong}: {}", text(&output));
    }
}

#[test]
fn groups_of_an_outage_equal_a_recount_of_the_trace() {
    if !is_installed("python3") {
        return;
    }
    let arguments = [first_seed(1), quick_or_full(12, 100)].map(|number| number.to_string());
    let output = compare("tests/references/outage_recount.py", &[&arguments[0], &arguments[1]]);
    assert!(output.status.success(), "{}", text(&output));
    let seen: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    for group in [
        "waiting",
        "in_call",
        "at_peer",
        "unread",
        "redialling",
        "during_outgoing",
        "during_incoming",
    ] {
        assert!(seen[group].as_u64() > Some(0), "no fax was {group}: {seen}");
    }
}
