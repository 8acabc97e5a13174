//! Locates the package's example programs, built with the same profile as the tests, and runs the
//! examples that the crate-level documentation names.

use std::env;
use std::path::PathBuf;
use std::process::Command;
use std::sync::LazyLock;

/// The folder of example binaries. They are built on first use, because `cargo test` does not build
/// examples when it is limited to certain targets.
static EXAMPLES_DIR: LazyLock<PathBuf> = LazyLock::new(|| {
    let test_binary = env::current_exe().unwrap();
    // The test binary is `<target dir>/<profile>/deps/<name>`.
    let profile_dir = test_binary.ancestors().nth(2).unwrap();
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["build", "--quiet", "--offline", "--examples", "--target-dir"]);
    cargo.arg(profile_dir.parent().unwrap()).current_dir(env!("CARGO_MANIFEST_DIR"));
    if profile_dir.ends_with("release") {
        cargo.arg("--release");
    }
    assert!(cargo.status().unwrap().success());
    profile_dir.join("examples")
});

/// Returns the path of the binary of the example `name`.
pub(crate) fn path(name: &str) -> PathBuf {
    EXAMPLES_DIR.join(name)
}

#[test]
fn examples_named_in_crate_docs_run() {
    // The example, its arguments, and text that its output must contain.
    let cases: [(&str, &[&str], &str); 6] = [
        ("load-scenario", &[], "server server1: lines 2"),
        ("load-scenario", &["scenarios/office-1993.toml", "length=2 h"], "length 2 h"),
        ("observe-run", &[], "server2 takes over fax"),
        ("run-study", &[], "load=2, hardened"),
        ("check-protocol", &[], "no server has it"),
        ("check-protocol", &[], "No invariant is violated."),
    ];
    for (name, arguments, expected) in cases {
        let output = Command::new(path(name)).args(arguments).output().expect("the example starts");
        assert!(output.status.success(), "{name}: {output:?}");
        let printed = String::from_utf8_lossy(&output.stdout);
        assert!(printed.contains(expected), "{name} prints:\n{printed}");
    }
}
