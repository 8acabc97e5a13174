//! Reads the results of `faxsim test` as data, from the table of checks in its report.

use serde::Deserialize;
use tempfile::TempDir;

use crate::cli::{CommandOutput, TestDir};
use crate::support::durations::leading_value;

/// The column `verdict` of `checks.csv`.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
pub(super) enum Verdict {
    #[serde(rename = "ok")]
    Passed,
    #[serde(rename = "VACUOUS")]
    Vacuous,
    #[serde(rename = "NOT DECIDED")]
    Undecided,
    #[serde(rename = "FAIL")]
    Failed,
    #[serde(rename = "WRONG")]
    Invalid,
}

/// A row of `checks.csv`.
#[derive(Debug, Deserialize)]
pub(super) struct Check {
    pub(super) file: String,
    pub(super) line: Option<usize>,
    #[serde(rename = "check")]
    pub(super) name: String,
    pub(super) verdict: Verdict,
    pub(super) seen: String,
}

impl Check {
    /// Returns the value of a claim's metric. A time is in seconds.
    #[track_caller]
    pub(super) fn value(&self) -> f64 {
        leading_value(&self.seen).unwrap_or_else(|| panic!("no value: {self:?}"))
    }
}

#[derive(Debug)]
pub(super) struct TestResults {
    pub(super) checks: Vec<Check>,
    pub(super) output: CommandOutput,
}

impl TestResults {
    pub(super) fn verdicts(&self) -> Vec<Verdict> {
        self.checks.iter().map(|check| check.verdict).collect()
    }

    #[track_caller]
    pub(super) fn expect_code(self, code: i32) -> Self {
        assert_eq!(self.output.code, code, "{self:#?}");
        self
    }

    /// Returns the first check whose name has `word`.
    #[track_caller]
    pub(super) fn check_with(&self, word: &str) -> &Check {
        let check = self.checks.iter().find(|check| check.name.contains(word));
        check.unwrap_or_else(|| panic!("no check has `{word}`: {self:#?}"))
    }

    /// Returns the suggested commands that start with `subcommand`, without the program's name.
    pub(super) fn commands(&self, subcommand: &str) -> Vec<&str> {
        let mut commands = Vec::new();
        for line in self.output.stdout.lines() {
            let Some((_, rest)) = line.split_once("faxsim ") else { continue };
            if rest.starts_with(&format!("{subcommand} ")) {
                commands.extend(rest.split('`').next());
            }
        }
        commands
    }

    /// Returns the printed lines that start with `marker`, such as the `-` of a diff, without it.
    pub(super) fn marked_lines(&self, marker: char) -> Vec<&str> {
        let lines = self.output.stdout.lines();
        let rests = lines.filter_map(|line| line.trim_start().strip_prefix(marker));
        rests.filter(|line| line.starts_with(' ')).map(str::trim).collect()
    }
}

impl TestDir {
    /// Runs `faxsim test` with the words of `arguments`.
    pub(super) fn test(&self, arguments: &str) -> TestResults {
        self.test_with(arguments.split_whitespace())
    }

    /// Runs `faxsim test` with `arguments`, which may contain spaces. Its report is written elsewhere.
    pub(super) fn test_with<'a>(
        &self,
        arguments: impl IntoIterator<Item = &'a str>,
    ) -> TestResults {
        let report = TempDir::new().unwrap();
        let mut command = self.command(["test", "--report"]);
        let output =
            CommandOutput::from(command.arg(report.path()).args(arguments).output().unwrap());
        let table = csv::Reader::from_path(report.path().join("data/checks.csv"));
        let mut table = table.unwrap_or_else(|error| panic!("{error}: {output:#?}"));
        TestResults { checks: table.deserialize().map(Result::unwrap).collect(), output }
    }
}

/// Returns the whole numbers in `text`, in order.
pub(super) fn numbers_in(text: &str) -> Vec<u64> {
    let words = text.split_whitespace().map(|word| word.trim_end_matches([',', ';', ':', '.']));
    words.filter_map(|word| word.parse().ok()).collect()
}

/// Returns the value of `option` in `command`.
pub(super) fn option_value<'c>(command: &'c str, option: &str) -> Option<&'c str> {
    command.split(' ').skip_while(|word| *word != option).nth(1)
}
