//! Collects the results of `faxsim test`, and writes them to the terminal, a JUnit file and GitHub. A node can fail
//! on any thread and at any time, which ends the process, so the results so far belong to the process.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use super::output_file::OutputFile;
use super::{github, screen};
use crate::base::user_files::{Signature, hashes};
use crate::cli::exit::{Exit, Failure};
use crate::record::verdict::{CheckRecord, CheckVerdict};
use crate::report::junit;

const JUNIT_KIND: &str = "JUnit report";
/// Precedes each line of a node's standard error in an event log.
const STDERR_LABEL: &str = " stderr: ";

static RESULTS: Mutex<Option<CheckResults>> = Mutex::new(None);

#[derive(Default)]
struct CheckResults {
    junit: Option<PathBuf>,
    /// The file of each check that is to run. Before these are known, the first path of the command.
    files: Vec<PathBuf>,
    checks: Vec<CheckRecord>,
    durations: Vec<Duration>,
}

fn results() -> MutexGuard<'static, Option<CheckResults>> {
    RESULTS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Starts the results of a command whose first argument is `path`.
pub(in crate::cli) fn start(junit: Option<&Path>, path: &Path) -> Result<(), Failure> {
    if let Some(junit) = junit {
        OutputFile::check(junit, JUNIT_KIND, Signature::JUNIT)?;
        if junit.is_file() && !junit.is_symlink() {
            // If this command is killed, the results of an earlier one must not pass for its own.
            let _ = write_junit(
                junit,
                &[error_result(path, "test", "the command wrote no results; see its output")],
                &[],
            );
        }
    }
    let junit = junit.map(Path::to_owned);
    *results() =
        Some(CheckResults { junit, files: vec![path.to_owned()], ..CheckResults::default() });
    Ok(())
}

/// Notes the file of each check that is to run.
pub(in crate::cli) fn expect(files: Vec<PathBuf>) {
    if let Some(results) = &mut *results() {
        results.files = files;
    }
}

/// Adds the result of the next check, and prints its line.
pub(in crate::cli) fn add(mut check: CheckRecord, duration: Duration) {
    let Some(results) = &mut *results() else { return };
    check.report = screen::with_program_name(&check.report).into_owned();
    let CheckRecord { verdict, file, name, seen, .. } = &check;
    // If the output is unwritable, printing the totals will say so.
    let _ = screen::print(&format!("{:<4}  {file}: {}: {seen}\n", verdict.word(), name));
    results.checks.push(check);
    results.durations.push(duration);
}

/// Prints the details and the totals, and publishes the results. Returns them.
pub(in crate::cli) fn finish() -> Result<Vec<CheckRecord>, Failure> {
    let results = results().take().unwrap_or_default();
    screen::print(&format!(
        "{}\n{}\n",
        format_details(&results.checks),
        format_totals(&results.checks)
    ))?;
    results.publish()?;
    Ok(results.checks)
}

/// Publishes the `error` of a node, or an interruption, as the last result, if `faxsim test` is running. Returns that
/// error.
pub(in crate::cli) fn end_with_error(error: Failure) -> Failure {
    // Another thread that wants to end the process waits here.
    let mut guard = results();
    let Some(mut results) = guard.take() else { return error };
    let file = results.files.get(results.checks.len()).or(results.files.last());
    let check = error_result(
        file.map_or(Path::new("."), PathBuf::as_path),
        if error.exit == Exit::Interrupted { "the remaining checks" } else { "node" },
        error.message.trim_start_matches("error: "),
    );
    if error.exit == Exit::Nondeterminism {
        // No result about a protocol with hidden state holds.
        results.checks.clear();
        results.durations.clear();
    }
    let _ = screen::print(&format_details(&results.checks));
    results.checks.push(check);
    results.durations.push(Duration::ZERO);
    // The error decides the exit code.
    let _ = results.publish().map_err(Failure::report);
    error
}

fn error_result(file: &Path, name: &str, report: &str) -> CheckRecord {
    CheckRecord {
        file: file.display().to_string(),
        line: None,
        name: name.to_owned(),
        verdict: CheckVerdict::Wrong,
        seen: report.lines().next().unwrap_or_default().to_owned(),
        report: report.to_owned(),
        exact: None,
    }
}

impl CheckResults {
    fn publish(&self) -> Result<(), Failure> {
        screen::print(&github::annotations(&self.checks))?;
        github::append_checks(&self.checks, &format_totals(&self.checks));
        match &self.junit {
            Some(path) => write_junit(path, &self.checks, &self.durations),
            None => Ok(()),
        }
    }
}

/// Formats the reports of the checks that did not pass.
fn format_details(checks: &[CheckRecord]) -> String {
    let mut lines = Vec::new();
    let mut previous_report = "";
    let mut traces = Vec::new();
    for check in checks.iter().filter(|check| check.verdict != CheckVerdict::Passed) {
        let CheckRecord { file, line, name, verdict, report, .. } = check;
        let line_suffix = line.map_or(String::new(), |number| format!(":{number}"));
        lines.push(format!("\n{} {file}{line_suffix}: {}", verdict.word(), name));
        // A crash fails every check of its run.
        if std::mem::replace(&mut previous_report, report) == report
            && *verdict == CheckVerdict::Failed
        {
            lines.push("  as above".to_owned());
        } else {
            lines.extend(
                without_known_trace(report, &mut traces).iter().map(|line| format!("  {line}")),
            );
        }
    }
    lines.into_iter().map(|line| line + "\n").collect()
}

/// Returns the lines of `report`, with one line in place of a stack trace that is among the `known` ones. A new
/// trace is added to those.
fn without_known_trace<'r>(report: &'r str, known: &mut Vec<Vec<&'r str>>) -> Vec<String> {
    let trace: Vec<_> =
        report.lines().filter_map(|line| Some(line.split_once(STDERR_LABEL)?.1)).collect();
    if !known.contains(&trace) {
        known.push(trace);
        return report.lines().map(str::to_owned).collect();
    }
    let mut lines = Vec::new();
    for line in report.lines() {
        lines.push(match line.split_once(STDERR_LABEL) {
            Some((start, _)) => format!("{start}{STDERR_LABEL}as above"),
            None => line.to_owned(),
        });
    }
    lines.dedup_by(|line, previous| line == previous && line.contains(STDERR_LABEL));
    lines
}

/// Formats the number of checks with each verdict, such as "7 passed, 1 failed".
pub(in crate::cli) fn format_totals(checks: &[CheckRecord]) -> String {
    let verdicts = [
        (CheckVerdict::Passed, "passed"),
        (CheckVerdict::Failed, "failed"),
        (CheckVerdict::Undecided, "not decided"),
        (CheckVerdict::Vacuous, "vacuous"),
        (CheckVerdict::Wrong, "invalid"),
    ];
    let count = |verdict| checks.iter().filter(|check| check.verdict == verdict).count();
    let counts = verdicts.map(|(verdict, word)| (count(verdict), word)).into_iter();
    let counts = counts.filter(|(count, _)| *count > 0);
    counts.map(|(count, word)| format!("{count} {word}")).collect::<Vec<_>>().join(", ")
}

fn write_junit(path: &Path, checks: &[CheckRecord], durations: &[Duration]) -> Result<(), Failure> {
    let xml =
        junit::xml_with_times(checks, durations).map_err(|error| Failure::writing(path, error))?;
    path.parent()
        .map_or(Ok(()), fs::create_dir_all)
        .map_err(|error| Failure::writing(path, error))?;
    let mut file = OutputFile::after_check(path, JUNIT_KIND, Signature::JUNIT)?;
    file.append(hashes::xml_with_checksum(&xml).as_bytes())?;
    file.publish()
}
