//! The programs that tests start. Cargo does not build another package's programs for a test, so
//! they are built on first use, with the profile and features of the tests.

use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;

use super::repository;

/// Returns a command that runs `faxsim` in the root of the repository.
pub(crate) fn faxsim() -> Command {
    let mut command = Command::new(faxsim_path());
    command
        .current_dir(repository())
        .env_remove("GITHUB_ACTIONS")
        .env_remove("GITHUB_STEP_SUMMARY");
    command
}

/// Returns the path of the `faxsim` executable.
pub(crate) fn faxsim_path() -> &'static str {
    static PATH: LazyLock<PathBuf> = LazyLock::new(|| {
        #[cfg(target_os = "linux")]
        stop_passing_on_ignored_signals();
        build("--bins").join("faxsim").with_extension(env::consts::EXE_EXTENSION)
    });
    PATH.to_str().expect("the path is UTF-8")
}

/// Catches the signals that this process ignores, as it does in the background or under `nohup`. A child
/// inherits an ignored signal, but gets the default action for a caught one.
#[cfg(target_os = "linux")]
fn stop_passing_on_ignored_signals() {
    use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM};

    let status = std::fs::read_to_string("/proc/self/status").unwrap();
    let mask = status.lines().find_map(|line| line.strip_prefix("SigIgn:")).unwrap();
    let ignored = u128::from_str_radix(mask.trim(), 16).unwrap();
    for signal in [SIGHUP, SIGINT, SIGTERM] {
        if ignored & (1 << (signal - 1)) != 0 {
            signal_hook::flag::register(signal, std::sync::Arc::default()).unwrap();
        }
    }
}

/// Returns the path of an example's executable.
pub(crate) fn example(name: &str) -> PathBuf {
    static FOLDER: LazyLock<PathBuf> = LazyLock::new(|| build("--examples").join("examples"));
    FOLDER.join(name).with_extension(env::consts::EXE_EXTENSION)
}

/// Builds the targets that an option of Cargo selects, and returns the profile's folder.
fn build(targets: &str) -> PathBuf {
    let test_binary = env::current_exe().unwrap();
    // The test binary is somewhere below `<target dir>/<profile>`.
    let target_dir = Path::new(env!("CARGO_TARGET_TMPDIR")).parent();
    let profile_dir = test_binary.ancestors().find(|folder| folder.parent() == target_dir).unwrap();
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["build", "--quiet", "--offline", targets, "--target-dir"]);
    cargo.arg(profile_dir.parent().unwrap()).current_dir(repository());
    if !profile_dir.ends_with("debug") {
        cargo.arg("--profile").arg(profile_dir.file_name().unwrap());
    }
    if cfg!(feature = "pictures") {
        cargo.arg("--features=pictures");
    }
    if cfg!(feature = "what-if") {
        cargo.arg("--features=what-if");
    }
    assert!(cargo.status().unwrap().success(), "{cargo:?} failed");
    profile_dir.to_owned()
}
