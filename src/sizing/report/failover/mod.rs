//! Builds the report of `faxsim failover`.
//!
//! - `verdict` words the result, and `method` what was simulated and assumed.
//! - `tables` has a row for each failure or remedy, and `worst_cases` a column for each design.
//! - `comparison` sets several policies or files side by side.
//! - `proposal` describes the proposed design, `steps` the order in which to buy it, and `changes` each change.
//! - `page` adds the charts and the `map` of the site, and `csv` writes the data files.

mod accounts;
mod added_harm;
pub(super) mod changes;
mod comparison;
pub(crate) mod csv;
#[cfg(feature = "figures")]
mod map;
mod method;
#[cfg(feature = "figures")]
pub(crate) mod page;
pub(super) mod proposal;
mod steps;
pub(super) mod tables;
mod verdict;
mod worst_cases;

pub(crate) use self::proposal::describe_unreachable;
use self::worst_cases::{Column, WorstCases};
use super::clock::RunClock;
use super::{batch_advice, year};
use crate::base::words::join_truncated;
use crate::record::file_changes::FileChanges;
use crate::record::sizing::TargetVerdict;
use crate::report::format::{self, shell_quote};
use crate::report::model::{Block, Number, Report, Table, Tone};
use crate::report::outage::comparison::OutageComparison;
use crate::scenario::Scenario;
use crate::sizing::results::decision::Decision;
use crate::sizing::results::failover::{
    FailoverFindings, FailureFinding, Impact, MovedNumber, PolicyFindings,
};
use crate::sizing::results::failover_comparison::FailoverComparison;

/// Longer lists of names end in "and N more".
pub(super) const MAX_LISTED: usize = 8;
/// Fewer faxes than this in a run are not named in a sentence.
pub(super) const MIN_NAMED_FAXES: f64 = 0.05;

// The titles of sections to which the page adds.
const FILES: &str = "How the files differ";
const METHOD: &str = "Method";

#[derive(Clone, Copy)]
pub(crate) struct FailoverAnswer<'a> {
    /// The findings on the last file.
    pub(crate) findings: &'a FailoverFindings,
    /// Present if there are several policies or files.
    pub(crate) comparison: Option<&'a FailoverComparison<'a>>,
    /// Whether there is a `decision`, or will be one.
    pub(crate) has_proposal: bool,
    pub(crate) decision: Option<&'a Decision>,
    /// The site of the last file, without a failure.
    pub(crate) scenario: &'a Scenario,
    /// The path of the last file, for commands.
    pub(crate) file: &'a str,
}

impl FailoverAnswer<'_> {
    pub(crate) fn report(&self) -> Report {
        let findings = self.findings;
        let mut report = Report {
            context: Report::context_line(&self.scenario.title, &self.describe_runs()),
            tone: findings.verdict().map_or(Tone::Neutral, Tone::from),
            ..Report::default()
        };
        match self.comparison {
            Some(comparison) => self.add_comparison(&mut report, comparison),
            None => self.add_failures(&mut report),
        }
        let accounts = accounts::of_chosen_parts(findings, self.comparison);
        report.answer.extend(accounts.first().map(|account| account.to_table().into()));
        let advice = batch_advice::sentences(findings.batch_advice.as_ref());
        report.answer.extend((!advice.is_empty()).then(|| advice.join(" ").into()));
        report.warnings.extend(describe_moved_numbers(&findings.policies));
        report.warnings.extend_from_slice(&findings.caveats);
        report.next_step = self.next_step();
        if let Some(decision) = self.decision {
            proposal::add_to(&mut report, findings, decision);
        }
        self.add_details(&mut report, &accounts);
        report
    }

    fn add_failures(&self, report: &mut Report) {
        let findings = self.findings;
        report.verdict = verdict::of_policy(findings.main());
        report.answer.push(tables::worst_failures(findings, self.has_proposal).into());
        report.answer.push(self.worst_cases().into());
        report.answer.extend(verdict::describe_repair_hour(findings).map(Block::from));
    }

    fn add_comparison(&self, report: &mut Report, comparison: &FailoverComparison<'_>) {
        report.verdict = comparison.verdict();
        report.tone = Tone::Neutral;
        let mut columns = Vec::new();
        for index in comparison.order() {
            let alternative = &comparison.alternatives[index];
            columns.push(Column { heading: &alternative.name, design: alternative.design });
        }
        let mut table = WorstCases { columns }.of_alternatives();
        table.notes.extend(method::describe_untested(self.findings));
        report.answer.push(table.into());
        report.answer.extend(comparison.clear_changes().map(Block::from));
        report.warnings = comparison.warnings();
        if self.decision.is_some() {
            report.answer.push(self.worst_cases().into());
        }
    }

    /// Returns the first policy, and any proposed design beside it.
    fn designs(&self) -> WorstCases<'_> {
        let main = self.findings.main();
        let columns = match self.decision.and_then(|decision| decision.proposal.changed_outcome()) {
            Some(changed) => vec![
                Column { heading: "now", design: main },
                Column { heading: "after the changes", design: changed },
            ],
            None => vec![Column { heading: "", design: main }],
        };
        WorstCases { columns }
    }

    fn worst_cases(&self) -> Table {
        let findings = self.findings;
        let mut table = self.designs().of_site();
        for (label, value) in findings.year.iter().flat_map(year::main_facts) {
            table.push_fact(label, value);
        }
        table.notes.extend(method::describe_untested(findings));
        table
    }

    fn describe_runs(&self) -> String {
        let findings = self.findings;
        let length = Number::seconds(findings.outages[0].length().as_secs_f64());
        let policy = match &findings.policies[..] {
            [only] if self.comparison.is_none() => format!(" under {}", only.policy),
            _ => String::new(),
        };
        let runs = if findings.is_exact {
            "exact values".to_owned()
        } else {
            format!("means of {} runs", findings.replications)
        };
        format!("outages of {length}{policy}, {runs}")
    }

    fn next_step(&self) -> Option<String> {
        let step = match self.findings.verdict()? {
            TargetVerdict::Undecided => "More `--replications` may decide it.",
            TargetVerdict::No if self.comparison.is_none() => {
                "`--propose FILE` finds the cheapest changes."
            }
            _ => return None,
        };
        Some(step.to_owned())
    }

    fn add_details(&self, report: &mut Report, accounts: &[OutageComparison<'_>]) {
        let findings = self.findings;
        let main = findings.main();
        let designs = self.designs();
        if designs.columns.len() > 1 {
            report.add_details("Now and after the changes", [designs.of_proposal()]);
        }
        let mut title = "All failures".to_owned();
        if let Some(comparison) = self.comparison {
            report.add_details("Each failure under each alternative", [comparison.all_failures()]);
            report.add_details(METHOD, [comparison.method()]);
            report.add_details(FILES, comparison.file_changes.iter().map(FileChanges::to_table));
            if !comparison.file_changes.is_empty() {
                return;
            }
            title = format!("{title} under {}", main.policy);
        }
        report.add_details(&title, [tables::all_failures(findings)]);
        report.add_details("Outages", accounts.iter().map(OutageComparison::to_full_table));
        for failure in &main.failures {
            report
                .add_details("Single remedies", tables::remedies(findings, failure, self.decision));
        }
        report.add_details(year::HEADING, findings.year.iter().flat_map(year::details));
        report.add_details("How to replay a failure", [self.replay_commands()]);
        report.add_details(METHOD, method::paragraphs(findings));
    }

    fn replay_commands(&self) -> Table {
        let mut table =
            Table::of_facts("Each command repeats the first run. Add `--report DIR` to draw it.");
        for failure in &self.findings.main().failures {
            let command = replay_command(self.file, &set_options(&failure.replay));
            table.push_fact(&failure.name(), format!("`{command}`"));
        }
        table
    }
}

/// Joins `names` as in "a, b and c", shortening a list of more than `limit`.
pub(super) fn list(names: Vec<String>, limit: usize) -> String {
    join_truncated(names, limit)
}

/// Returns the first failure with the highest `value`.
fn worst_by(design: &PolicyFindings, value: fn(&Impact) -> f64) -> Option<&FailureFinding> {
    let failures = design.failures.iter().rev();
    failures.max_by(|first, second| value(&first.impact).total_cmp(&value(&second.impact)))
}

fn describe_moved_numbers(policies: &[PolicyFindings]) -> Option<String> {
    let failures = policies.iter().flat_map(|policy| &policy.failures);
    MovedNumber::describe(&mut failures.flat_map(|failure| &failure.impact.moved_numbers))
}

const fn clock(findings: &FailoverFindings) -> RunClock {
    RunClock { start: findings.start, end: findings.measured.until }
}

/// Formats `set` as options for a shell.
pub(crate) fn set_options(set: &[String]) -> String {
    let options: Vec<_> =
        set.iter().map(|option| format!("--set {}", shell_quote(option))).collect();
    options.join(" ")
}

/// Returns the command that repeats the first run of the scenario `file` with these `options`.
pub(super) fn replay_command(file: &str, options: &str) -> String {
    let command = format::command("run");
    let file = format::path_argument(file);
    format!("{command} {file} --seed 1 {options}")
}
