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
    let found = names.iter().find(|name| runs_successfully(name));
    if found.is_none() {
        assert!(env::var_os("CI").is_none(), "{} must be installed under CI", names[0]);
        report_skipped(&format!("{} is not installed", names[0]));
    }
    found.copied()
}

/// Returns whether `program` starts and succeeds. Windows and macOS have a placeholder for `python3`
/// that starts, but fails.
fn runs_successfully(program: &str) -> bool {
    // libtiff's tools have no `--version`.
    let option = if program == "tiffcp" { "-h" } else { "--version" };
    Command::new(program).arg(option).output().is_ok_and(|output| output.status.success())
}

/// Prints that the current test, or a part of it, did not run.
pub(crate) fn report_skipped(reason: &str) {
    let line = format!("SKIPPED {}: {reason}\n", thread::current().name().unwrap_or("a test"));
    // The harness hides what a passing test prints with `eprintln!`, but not a direct write.
    io::stderr().write_all(line.as_bytes()).expect("the standard error is writable");
}
