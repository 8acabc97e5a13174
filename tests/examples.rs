//! The package's example programs, built in the profile of these tests.

use std::env;
use std::path::PathBuf;
use std::process::Command;
use std::sync::LazyLock;

/// `cargo test` has built them already, unless it was told to build only some targets.
static FOLDER: LazyLock<PathBuf> = LazyLock::new(|| {
    let tests = env::current_exe().unwrap();
    let profile = tests.ancestors().nth(2).unwrap();
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["build", "--quiet", "--offline", "--examples", "--target-dir"]);
    cargo.arg(profile.parent().unwrap()).current_dir(env!("CARGO_MANIFEST_DIR"));
    if profile.ends_with("release") {
        cargo.arg("--release");
    }
    assert!(cargo.status().unwrap().success());
    profile.join("examples")
});

pub(crate) fn path(name: &str) -> PathBuf {
    FOLDER.join(name)
}
