//! Finds the outside tools that tests need, and reports the tests that are skipped without them.
//! The unit tests include this file too.

use std::io::{self, Write as _};
use std::process::Command;
use std::{env, thread};

/// Returns whether `program` can be run. If not, reports the current test as skipped, or fails it
/// under CI.
pub(crate) fn is_installed(program: &'static str) -> bool {
    find_installed(&[program]).is_some()
}

/// Like [`is_installed`], for a program with several `names`. Returns the first that can be run.
pub(crate) fn find_installed(names: &[&'static str]) -> Option<&'static str> {
    let found = names.iter().find(|name| can_be_run(name));
    if found.is_none() {
        assert!(env::var_os("CI").is_none(), "{} must be installed under CI", names[0]);
        report_skipped(&format!("{} is not installed", names[0]));
    }
    found.copied()
}

/// Returns whether `program` starts. Python must also succeed, because Windows and macOS have a
/// placeholder for it that starts, but fails. Real tools such as `tiffcp` and `sbatch` can fail here.
fn can_be_run(program: &str) -> bool {
    let output = Command::new(program).arg("--version").output();
    output.is_ok_and(|output| output.status.success() || program != "python3")
}

/// Prints that the current test, or a part of it, did not run.
pub(crate) fn report_skipped(reason: &str) {
    let line = format!("SKIPPED {}: {reason}\n", thread::current().name().unwrap_or("a test"));
    // The harness hides what a passing test prints with `eprintln!`, but not a direct write.
    io::stderr().write_all(line.as_bytes()).expect("the standard error is writable");
}
