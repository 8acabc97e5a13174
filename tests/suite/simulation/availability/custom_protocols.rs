//! The availability of a custom protocol follows its declaration, and a missing one is reported.
//! Both programs implement the same ring, but the older declares nothing.

use std::fs;
use std::process::Command;

use crate::support::programs;

/// The client's server cannot send, nor can the next one in the ring.
const SITE: &str = r#"
length = "2 h"
servers.s.count = 3
terminals.pc.server = "s1"
traffic = [{ interval = "30 min" }]
faults = [{ part = "s1.unit", at = "0 s" }, { part = "s2.unit", at = "0 s" }]
"#;

const WARNING: &str = "`ring` does not declare which peers its servers try";

/// Returns what `program` prints, followed by the metrics that it writes.
fn output_of(program: &str, command_line: &str) -> String {
    let folder = tempfile::tempdir().expect("a temporary folder can be created");
    fs::write(folder.path().join("site.toml"), SITE).expect("the folder is writable");
    let mut command = Command::new(programs::example(program));
    command.args(command_line.split(' ')).current_dir(folder.path());
    let output = command.output().expect("the program starts");
    // `failover` exits with 1 if a target is missed.
    assert!(matches!(output.status.code(), Some(0 | 1)), "{output:?}");
    let metrics = fs::read(folder.path().join("out/metrics.csv")).unwrap_or_default();
    String::from_utf8([output.stdout, output.stderr, metrics].concat()).expect("it is UTF-8")
}

#[test]
fn declared_ring_is_down_while_the_next_server_cannot_send() {
    let output = output_of("own-protocol", "run site.toml --set rules=ring --out out");
    assert!(output.contains("\ndelivered,0,") && output.contains("\navailability,0,"), "{output}");
    assert!(!output.contains(WARNING), "{output}");
}

#[test]
fn failure_detector_without_slack_is_reported() {
    let command_line = "run site.toml --set rules=hardened --set settings.hardened.misses=1";
    assert!(output_of("own-protocol", command_line).contains("With `misses = 1`"));
}

#[test]
fn undeclared_load_sharing_is_reported() {
    for command_line in [
        "run site.toml --set rules=ring --out out",
        "failover site.toml --policy hardened,ring --replications 2",
    ] {
        let output = output_of("compat-46c1795", command_line);
        assert!(output.contains(WARNING), "{output}");
    }
    assert!(!output_of("compat-46c1795", "run site.toml --set rules=hardened").contains("declare"));
}
