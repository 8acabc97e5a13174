//! `faxsim test`: checks scenarios against their expectations and golden records.

mod failed;
mod host;

use std::fs;
use std::io::ErrorKind;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Args;

use self::host::TestHost;
use crate::base::ordering::CompactSet;
use crate::cli::exit::{Exit, Failure};
use crate::cli::output::check_results::{self, format_totals};
use crate::cli::output::checker_findings;
use crate::cli::output::github::is_env_set;
use crate::cli::output::reporting::{ReportArguments, ReportWriter};
use crate::cli::output::scenario_notes;
use crate::cli::output::screen;
use crate::cli::{help_footer, interrupts, option_args};
use crate::node::external;
use crate::record::verdict::{CheckRecord, CheckVerdict};
use crate::report::format;
use crate::report::origin::Command;
use crate::report::page::checks as page;
use crate::scenario::Scenario;
use crate::test_runner::{
    self, Evidence, GOLDEN_EXTENSION, LETTERS_EXTENSION, STORY_EXTENSION, ScenarioFile, TestError,
    TestSuite,
};

const EXAMPLES: &str = "  faxsim test office.toml
  faxsim test scenarios --junit results.xml
  faxsim test scenarios --filter lost
  faxsim test scenarios --report checks --open
  faxsim test office.toml --set server1.lines=3
  faxsim test office.toml --bless
  faxsim test scenarios --rerun-failed
  faxsim test office.toml --policy ring --node \"ring=python3 node.py\"";

/// Check scenarios and protocols against their expectations and golden records
///
/// Checks each scenario's `[[expect]]` tables and `targets`, and compares its run with the records stored next to it. For
/// office.toml these are office.golden (messages, outcomes and metrics; written by --bless), office.story (the
/// event log) and office.letters (the message sequence). In a folder, checks every scenario that has any of
/// these, and reports those that cannot be read.
///
/// A protocol's own invariants are checked in every run. An expectation can also ask for the built-in
/// `invariants`, a bounded `check`, a seeded `fuzz` campaign, and saved `counterexamples`.
#[expect(clippy::struct_excessive_bools, reason = "each bool is a command-line flag")]
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(in crate::cli) struct Test {
    /// Scenario files, folders of them, or logs of counterexamples [default: the current folder]
    #[arg(value_name = "FILE|FOLDER")]
    paths: Vec<PathBuf>,
    /// Run only the checks whose names (see --list) contain this text
    #[arg(long, value_name = "TEXT")]
    filter: Option<String>,
    /// Run only the checks that did not pass last time in the current folder. Their names are kept in
    /// .faxsim-failed, unless the CI environment variable is set
    #[arg(long)]
    rerun_failed: bool,
    /// List the checks without running them
    #[arg(long)]
    list: bool,
    /// Write the golden record of each named scenario file; in a folder, update only existing records. Leaves
    /// .letters files with comments unchanged. Not allowed if the CI environment variable is set
    #[arg(long, conflicts_with = "list")]
    bless: bool,
    /// Override a value in every scenario, such as `server1.lines=6`; can be repeated. Golden records are then
    /// skipped
    #[arg(long, value_name = "PATH=VALUE", conflicts_with = "bless")]
    pub(in crate::cli) set: Vec<String>,
    /// Check exact values (`~`) with the duration and replications in the scenario's `[full]` table, and
    /// require narrow confidence intervals
    #[arg(long)]
    full: bool,
    /// Write the results to this file as JUnit XML
    #[arg(long, value_name = "FILE", conflicts_with = "list")]
    junit: Option<PathBuf>,
    /// Folder for the logs of new counterexamples; existing logs are kept
    #[arg(long, value_name = "DIR", default_value = "found")]
    out: PathBuf,
    /// Number of threads; does not affect the results
    #[arg(long, value_name = "J")]
    jobs: Option<NonZeroUsize>,
    #[command(flatten)]
    report: ReportArguments,
}

/// Says how to start the golden record of a scenario that was found in a folder.
fn note_missing_records(scenarios: &[ScenarioFile]) {
    let mut lacking = scenarios.iter().filter(|file| file.lacks_record());
    let Some(first) = lacking.next() else { return };
    let others = match lacking.count() {
        0 => String::new(),
        count => format!(" and {count} more"),
    };
    scenario_notes::print_new(&[format!(
        "no golden record is written for {}{others}; to start one, name the file: `{} {} --bless`",
        first.path.display(),
        format::command("test"),
        format::path_argument(&first.path)
    )]);
}

impl Test {
    /// Starts the results. This comes before any node starts, because its failure is one of them.
    pub(in crate::cli) fn prepare(&self) -> Result<(), Failure> {
        if self.list {
            return Ok(());
        }
        check_results::start(
            self.junit.as_deref(),
            self.paths.first().map_or(Path::new("."), PathBuf::as_path),
        )
    }

    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        if self.bless && is_env_set("CI") {
            let message = "--bless is not allowed when the CI environment variable is set; run it locally, \
                           review the changes, and commit them";
            return Err(Failure::new(Exit::Usage, message));
        }
        let (suites, all_check_names) = self.select_suites()?;
        if suites.is_empty() {
            return Err(self.no_checks_failure());
        }
        if self.list {
            return screen::print(&format_names(&suites));
        }
        let command = self.command_line(&suites);
        let report = self.report.start(&command)?;
        check_results::expect(
            suites.iter().flat_map(|suite| suite.names().map(|_| suite.path.clone())).collect(),
        );
        let mut evidence =
            test_runner::run_checks(&self.host(), &suites, self.bless).map_err(|error| {
                let ends_results =
                    matches!(error, TestError::HiddenState(_)) || interrupts::is_interrupted();
                if ends_results {
                    check_results::end_with_error(error.into())
                } else {
                    error.into()
                }
            })?;
        external::audit().map_err(|error| check_results::end_with_error(error.into()))?;
        for node in external::unused_policies() {
            check_results::add(self.unused_node_check(&suites[0], node), Duration::ZERO);
            evidence.push(None);
        }
        let checks = check_results::finish()?;
        if !is_env_set("CI") {
            // Report an error in saving the failed names, but let the checks decide the exit code.
            let _ = failed::update(&checks, &all_check_names).map_err(Failure::report);
        }
        if let Some(report) = report {
            write_report(&self.host(), report, &checks, &evidence, &suites)?;
            self.report.print_location()?;
            self.report.open_if_requested()?;
        }
        match exit_status(&checks) {
            Exit::Fine => Ok(()),
            exit => Err(Failure::silent(exit)),
        }
    }

    /// Returns the result that keeps the command from passing although it has not tested `node`.
    fn unused_node_check(&self, suite: &TestSuite, node: &str) -> CheckRecord {
        let is_selected = self
            .set
            .iter()
            .any(|option| option.split_once('=').is_some_and(|(_, value)| value == node));
        let advice = if is_selected {
            "--policy skips golden records, and applies only to an [[expect]] table without a `policy`".to_owned()
        } else {
            format!("select it with --policy {node}, or give it the name that a saved log has")
        };
        let seen = "no check ran under it".to_owned();
        CheckRecord {
            file: suite.path.display().to_string(),
            line: None,
            name: format!("the node {node} is used"),
            verdict: CheckVerdict::Vacuous,
            report: format!("seen      {seen}\nfix       {advice}\n"),
            seen,
            exact: None,
        }
    }

    fn host(&self) -> TestHost<'_> {
        TestHost { log_folder: &self.out, threads: self.jobs }
    }

    /// Returns a suite for each scenario, holding its selected checks. Also returns the names of
    /// all checks, selected or not.
    fn select_suites(&self) -> Result<(Vec<TestSuite>, CompactSet<String>), Failure> {
        let failed = if self.rerun_failed { Some(failed::read_names()?) } else { None };
        let (outputs, discovered): (Vec<_>, Vec<_>) =
            test_runner::find_scenarios(&self.paths)?.into_iter().partition(|file| file.is_output);
        for file in outputs {
            scenario_notes::print_new(&[format!(
                "not checked: {} is in a folder of results; name it to check it",
                file.path.display()
            )]);
        }
        let mut suites: Vec<_> = discovered
            .iter()
            .map(|discovered| {
                TestSuite::new(&self.host(), discovered, self.bless, self.full, &self.set)
            })
            .collect();
        for suite in suites.iter().filter(|suite| suite.names().next().is_none()) {
            scenario_notes::print_new(&[format!(
                "not checked: {} has no [[expect]], `targets` or golden record that applies",
                suite.path.display()
            )]);
        }
        if self.bless {
            note_missing_records(&discovered);
        } else {
            test_runner::add_situations(&mut suites);
        }
        if let [first, others @ ..] = &test_runner::unchecked_logs(&self.paths, &suites)[..] {
            let more = if others.is_empty() {
                String::new()
            } else {
                format!(" and {} more", others.len())
            };
            scenario_notes::print_new(&[format!(
                "not checked: the counterexample {}{more}; name logs in the command, or in `counterexamples` of an [[expect]] table",
                first.display()
            )]);
        }
        let names =
            test_runner::filter_checks(&mut suites, self.filter.as_deref(), failed.as_ref());
        if !self.set.is_empty() && suites.iter().flat_map(TestSuite::saved_logs).next().is_some() {
            let note = "--policy and --set do not apply to saved logs, which name their own policy and settings";
            scenario_notes::print_new(&[note.to_owned()]);
        }
        for suite in &suites {
            let scenarios = suite.scenarios_to_run();
            scenario_notes::print(&scenarios);
            scenario_notes::print_new(&Scenario::caveats_of(&scenarios));
            scenario_notes::print_new(&suite.notes());
        }
        Ok((suites, names))
    }

    /// Returns the command line, with a hash of the scenario files and their golden records.
    fn command_line(&self, suites: &[TestSuite]) -> Command {
        let mut hash = blake3::Hasher::new();
        for TestSuite { path, .. } in suites {
            hash.update(&fs::read(path).unwrap_or_default());
            for extension in [GOLDEN_EXTENSION, STORY_EXTENSION, LETTERS_EXTENSION] {
                hash.update(&fs::read(path.with_extension(extension)).unwrap_or_default());
            }
        }
        let flags =
            [("--rerun-failed", self.rerun_failed), ("--bless", self.bless), ("--full", self.full)];
        let flags =
            flags.into_iter().filter(|(_, is_set)| *is_set).map(|(flag, _)| flag.to_owned());
        let words = std::iter::once("test".to_owned())
            .chain(self.paths.iter().map(|path| path.display().to_string()))
            .chain(option_args("--filter", &self.filter))
            .chain(option_args("--set", &self.set))
            .chain(flags);
        Command::new(words, Some(hash.finalize().to_hex().to_string()))
    }

    fn no_checks_failure(&self) -> Failure {
        let message = match self {
            Self { rerun_failed: true, filter: Some(filter), .. } => {
                format!("no failed check has `{filter}` in its name; omit --filter")
            }
            Self { rerun_failed: true, .. } => {
                "none of these checks failed last time; omit --rerun-failed"
                    .to_owned()
            }
            Self { filter: Some(filter), .. } => {
                format!("no check has `{filter}` in its name; --list prints all names")
            }
            _ => "there is nothing to check; add [[expect]] to a scenario, or write its golden record \
                  with --bless"
                .to_owned(),
        };
        Failure::new(Exit::Vacuous, message)
    }
}

impl From<TestError> for Failure {
    fn from(error: TestError) -> Self {
        match error {
            TestError::Run(error) => error.into(),
            TestError::Trace(error) => error.into(),
            TestError::Input(error) => error.into(),
            TestError::Targets(error) => error.into(),
            TestError::HiddenState(policy) => checker_findings::hidden_state(policy),
            TestError::Read { path, error } => {
                let message = match error.kind() {
                    ErrorKind::NotFound => format!("{}: no such file or folder", path.display()),
                    _ => format!("{} can't be read: {error}", path.display()),
                };
                Self::new(Exit::Usage, message)
            }
            TestError::Write { path, error } => Self::writing(&path, error),
        }
    }
}

/// Formats the names of all checks, one on each line.
fn format_names(suites: &[TestSuite]) -> String {
    suites.iter().flat_map(TestSuite::names).map(|name| name + "\n").collect()
}

/// Writes the HTML report. `evidence` has an entry for each check.
fn write_report(
    host: &TestHost<'_>,
    mut report: ReportWriter<'_>,
    checks: &[CheckRecord],
    evidence: &[Option<Evidence>],
    suites: &[TestSuite],
) -> Result<(), Failure> {
    report.add(page::CHECKS_FILE, &|out| page::csv(checks, out))?;
    report.add(page::EXACT_VALUES_FILE, &|out| page::write_exact_values_csv(checks, out))?;
    let charts = test_runner::failure_charts(host, checks, evidence, suites)?;
    let answer = page::report(checks, &format_totals(checks), &charts);
    let charts: Vec<_> = answer.charts().cloned().collect();
    report.finish(&charts, |origin| page::html(answer, origin))
}

/// Returns the exit status for the most severe verdict, in the order of `CheckVerdict`. Invalid
/// checks (`Wrong`) outrank failed ones, which outrank undecided ones.
fn exit_status(checks: &[CheckRecord]) -> Exit {
    match checks.iter().map(|check| check.verdict).max() {
        Some(CheckVerdict::Passed) => Exit::Fine,
        Some(CheckVerdict::Undecided) => Exit::Undecided,
        Some(CheckVerdict::Failed) => Exit::CheckFailed,
        Some(CheckVerdict::Wrong) => Exit::Usage,
        Some(CheckVerdict::Vacuous) | None => Exit::Vacuous,
    }
}
