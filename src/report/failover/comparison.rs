//! Words and tabulates the failures of several alternatives.

use std::fmt::Write as _;

use super::pair::heading;
use super::tables::{self, COUNT_HEADINGS, TextTable};
use super::terminal::{self, BOLD};
use super::{MAX_LISTED, clock, list};
use crate::ordering::CompactSet;
use crate::record::capacity::TargetResult;
use crate::record::failover::{FailoverFindings, Impact, failure_title};
use crate::record::failover_comparison::{ComparedFailure, FailoverComparison};
use crate::record::failure_changes::{
    FailoverAlternative, FailureChange, PairComparison, Respect, Trend,
};
use crate::record::file_changes::FileChanges;
use crate::record::sizing::TargetVerdict;
use crate::report::format::{join_with_and, policy_name};
use crate::report::headline::pluralise;
use crate::report::metric_labels::describe_late_limits;

/// The number of lines that the failures may take in a brief table.
const BRIEF_LINES: usize = 8;

impl<'a> FailoverComparison<'a> {
    /// Compares the policies of all `files`, whose later ones have these `changes`. Returns `None` if there
    /// is only one file and one policy.
    pub(crate) fn of(files: &'a [FailoverFindings], changes: &'a [FileChanges]) -> Option<Self> {
        let mut file_names = changes
            .iter()
            .take(1)
            .map(|first| &first.baseline)
            .chain(changes.iter().map(|later| &later.file));
        let mut alternatives = Vec::new();
        for findings in files {
            let file = file_names.next();
            for design in &findings.policies {
                let name = match (file, policy_name(design.policy)) {
                    (None, policy) => policy.into_owned(),
                    (Some(file), _) if findings.policies.len() == 1 => file.clone(),
                    (Some(file), policy) => format!("{file} under {policy}"),
                };
                alternatives.push(FailoverAlternative { name, findings, design });
            }
        }
        (alternatives.len() > 1).then(|| Self::new(alternatives, changes))
    }

    pub(in crate::report) fn headline(&self) -> String {
        let pair = &self.pairs[self.leading_pair()];
        let Some(best) = self.best() else { return pair.headline() };
        let plain_trend = if best == 0 { Trend::Worse } else { Trend::Better };
        if self.pairs.len() == 1 && pair.balances() == [plain_trend] {
            return pair.headline();
        }
        let reason = match self.contenders().len() {
            1 if self.could_change_with_more_runs(best) => {
                " It misses a target in the fewest failures, but more runs could change that."
            }
            1 => " It misses a target in the fewest failures.",
            _ => "",
        };
        format!("{} is best.{reason} {}", self.alternatives[best].name, pair.headline())
    }

    /// Returns the verdicts on the pairs that the headline leaves out, and on the targets.
    pub(in crate::report) fn lead(&self) -> Vec<String> {
        let mut sentences: Vec<_> = self.pairs.iter().map(PairComparison::verdict).collect();
        sentences.remove(self.leading_pair());
        sentences.splice(0..0, self.rival_pairs().iter().map(PairComparison::verdict));
        for FailoverAlternative { name, design, .. } in &self.alternatives {
            let open = match design.count(TargetVerdict::Undecided) {
                0 => String::new(),
                count => format!(", and is inconclusive in {count}"),
            };
            let normal = if design.baseline.verdict() == Some(TargetVerdict::No) {
                " without any failure and"
            } else {
                ""
            };
            let all = pluralise(design.failure_count() as u64, "failure", "failures");
            sentences.push(format!(
                "{name} misses a target{normal} in {} of {all}{open}.",
                design.count(TargetVerdict::No)
            ));
        }
        let untried = self.failures.iter().flat_map(|failure| failure.names.iter().skip(1));
        let untried: Vec<_> = untried.cloned().collect::<CompactSet<_>>().into_iter().collect();
        if !untried.is_empty() {
            sentences.push(format!(
                "Of parts with the same settings, one is tried and all are counted. Use --part to try {}.",
                list(untried, MAX_LISTED)
            ));
        }
        sentences
    }

    pub(in crate::report) fn details(&self) -> Vec<String> {
        let mut seen = CompactSet::new();
        self.pairs
            .iter()
            .flat_map(PairComparison::details)
            .filter(|sentence| seen.insert(sentence.clone()))
            .collect()
    }

    /// Says what the figures in the table and the charts are.
    pub(in crate::report) fn method(&self) -> String {
        let findings = self.last_findings();
        let windows = super::outage_times(findings);
        let is_uniform = self.alternatives.iter().all(|other| {
            other.findings.outages == findings.outages
                && other.findings.late_limits.is_like(&findings.late_limits)
        });
        format!(
            "{} part is down {}, and a fax is late after {}. Faxes are totals, including those that suffer without the failure: \
             {}.",
            if is_uniform { "Each" } else { "In the last file, each" },
            windows.join(" or "),
            describe_late_limits(&findings.late_limits),
            if self.alternatives.iter().all(|other| other.findings.is_exact) {
                super::EXACT_VALUES.to_owned()
            } else {
                format!(
                    "means of {} paired runs, with 95 % confidence intervals",
                    findings.replications
                )
            }
        )
    }

    pub(in crate::report) fn label(&self, failure: &ComparedFailure<'_>) -> String {
        let Some(tried) = failure.names.first() else { return "no failure".to_owned() };
        let time = failure
            .time
            .map(|time| format!(" at {}", clock(self.last_findings()).format_instant(time.from)));
        failure_title(tried) + &time.unwrap_or_default()
    }

    /// Returns the first `limit` failures, and the runs without a failure.
    pub(in crate::report) fn first_failures(&self, limit: usize) -> Vec<&ComparedFailure<'a>> {
        let (failures, normal) = self.failures.split_at(self.failures.len() - 1);
        failures.iter().take(limit).chain(normal).collect()
    }

    /// Returns a line for each alternative in the [`Self::first_failures`].
    pub(in crate::report) fn table(&self, limit: usize) -> TextTable {
        let counts: Vec<_> =
            (0..COUNT_HEADINGS.len()).filter(|&count| count < 2 || self.has_faxes(count)).collect();
        let mut rows = Vec::new();
        for failure in self.first_failures(limit) {
            let mut label = self.label(failure);
            for (index, alternative) in self.alternatives.iter().enumerate() {
                let mut row = vec![std::mem::take(&mut label), alternative.name.clone()];
                if let Some(impact) = failure.impacts[index] {
                    row.extend(
                        counts.iter().map(|&count| tables::estimate(impact.total_estimate(count))),
                    );
                    row.extend([tables::service(impact), target_cell(failure, impact)]);
                }
                row.resize(counts.len() + 4, "-".to_owned());
                row.push(self.change_cell(failure, index).unwrap_or_default());
                rows.push(row);
            }
        }
        let mut headings = vec!["failure", "alternative"];
        headings.extend(counts.iter().map(|&count| COUNT_HEADINGS[count]));
        headings.extend(["service", "targets", "change"]);
        TextTable { headings: headings.into_iter().map(str::to_owned).collect(), rows }
    }

    fn has_faxes(&self, count: usize) -> bool {
        self.failures
            .iter()
            .flat_map(|failure| &failure.impacts)
            .flatten()
            .any(|impact| impact.total(count) > 0.0)
    }

    fn change_cell(&self, failure: &ComparedFailure<'_>, alternative: usize) -> Option<String> {
        let pair = alternative.checked_sub(1)?;
        let (text, baseline) =
            (describe_change(failure.changes[pair].as_ref()?), &self.pairs[pair].names[0]);
        Some(if *baseline == self.alternatives[0].name {
            text
        } else {
            format!("{text}\n(against {baseline})")
        })
    }

    pub(crate) fn to_text(&self) -> String {
        let mut text = self.render_sentences(&[self.lead(), self.details()].concat());
        text.extend(self.file_changes.iter().map(FileChanges::to_text));
        text + &format!("{}\n{}\n", self.method(), terminal::render(self.table(usize::MAX)))
    }

    /// Renders what fits on a screen.
    pub(super) fn to_brief_text(&self) -> String {
        const COLUMNS: [&str; 5] = ["failure", "alternative", "undelivered", "late", "change"];
        let limit = BRIEF_LINES.div_ceil(self.alternatives.len());
        let mut text = self.render_sentences(&self.lead());
        let _ = write!(
            text,
            "{}\n{}",
            self.method(),
            terminal::render(self.table(limit).with_columns(&COLUMNS))
        );
        text
    }

    fn render_sentences(&self, sentences: &[String]) -> String {
        format!("{BOLD}{}{BOLD:#}\n{}\n\n", self.headline(), sentences.join("\n"))
    }
}

fn describe_change(change: &FailureChange<'_>) -> String {
    let exceptions = match (change.trend(), change.balance()) {
        (Trend::Mixed, Trend::Better) => &change.worse_in,
        (Trend::Mixed, Trend::Worse) => &change.better_in,
        (trend, _) => return trend.name().to_owned(),
    };
    let headings: Vec<_> = exceptions.iter().map(|&respect| heading(respect).to_owned()).collect();
    format!("{}, except in\n{}", change.balance().name(), join_with_and(&headings))
}

/// Returns the verdict, with the value of a target if that makes an alternative better or worse.
fn target_cell(failure: &ComparedFailure<'_>, impact: &Impact) -> String {
    for change in failure.changes.iter().flatten() {
        for respect in change.worse_in.iter().chain(&change.better_in) {
            if let Respect::Target(index) = *respect
                && let Some(value) = impact
                    .targets
                    .get(index)
                    .filter(|result| Some(result.verdict) == impact.verdict())
                    .and_then(TargetResult::value_and_limit)
            {
                return format!("{}: {value}", tables::verdict(impact));
            }
        }
    }
    tables::verdict(impact).to_owned()
}
