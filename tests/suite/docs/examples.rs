//! Runs the example programs that the crate-level documentation names.

use std::process::Command;

use crate::support::{programs, repository};

#[test]
fn examples_named_in_crate_docs_run() {
    // The example, its arguments, and text that its output must contain.
    let cases: [(&str, &[&str], &str); 7] = [
        ("load-scenario", &[], "server server1: lines 2"),
        ("load-scenario", &["scenarios/office-1993.toml", "length=2 h"], "length 2 h"),
        ("observe-run", &[], "server2 takes over fax"),
        ("run-study", &[], "load=2, hardened"),
        ("size-site", &[], "failover=true"),
        ("check-protocol", &[], "no server has it"),
        ("check-protocol", &[], "No invariant is violated."),
    ];
    for (name, arguments, expected) in cases {
        let output = Command::new(programs::example(name))
            .args(arguments)
            .current_dir(repository())
            .output();
        let output = output.expect("the example starts");
        assert!(output.status.success(), "{name}: {output:?}");
        let printed = String::from_utf8_lossy(&output.stdout);
        assert!(printed.contains(expected), "{name} prints:\n{printed}");
    }
}
