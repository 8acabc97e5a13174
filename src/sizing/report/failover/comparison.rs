//! Words and tabulates the failures of several alternatives.

use super::tables::{self, COUNT_HEADINGS};
use super::{MAX_LISTED, clock, list, method};
use crate::base::ordering::{CompactSet, StableSort as _};
use crate::record::file_changes::{Condition, FileChanges};
use crate::record::sizing::TargetVerdict;
use crate::report::file_changes::describe_conditions;
use crate::report::metric_labels::describe_late_limits;
use crate::report::model::{Cell, Number, Table, Tone};
use crate::report::study::names::name_or_count;
use crate::sizing::results::capacity::TargetResult;
use crate::sizing::results::failover::{FailoverFindings, Impact};
use crate::sizing::results::failover_comparison::{ComparedFailure, FailoverComparison};
use crate::sizing::results::failover_ranking::FailoverLead;
use crate::sizing::results::failure_changes::{
    FailoverAlternative, FailureChange, PairComparison, Respect, Trend, tried_failure,
};

/// The clear changes that the answer lists.
const MAX_CHANGES: usize = 3;

/// Follows a number of faxes, in the order of the [`COUNT_HEADINGS`].
const COUNT_NOUNS: [&str; 5] =
    ["undelivered faxes", "late faxes", "lost faxes", "duplicates", "unfinished faxes"];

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
                let name = match (file, design.policy) {
                    (None, policy) => policy.to_owned(),
                    (Some(file), _) if findings.policies.len() == 1 => file.clone(),
                    (Some(file), policy) => format!("{file} under {policy}"),
                };
                alternatives.push(FailoverAlternative { name, findings, design });
            }
        }
        (alternatives.len() > 1).then(|| Self::new(alternatives, changes))
    }

    /// Returns the result in one sentence.
    pub(crate) fn verdict(&self) -> String {
        match (self.winners_lead(), &self.ranking) {
            (Some(lead), _)
                if lead.is_sure || lead.respect == Respect::Targets || self.pairs.len() > 1 =>
            {
                self.describe_lead(lead)
            }
            (None, Some(ranking)) if ranking.leaders.len() < self.alternatives.len() => {
                let names: Vec<_> = ranking
                    .leaders
                    .iter()
                    .map(|&index| self.alternatives[index].name.clone())
                    .collect();
                format!("{} share the lead.", name_or_count(&names))
            }
            _ => self.leading_pair().verdict(),
        }
    }

    fn describe_lead(&self, lead: FailoverLead) -> String {
        let [winner, rival] = [lead.winner, lead.runner_up].map(|index| &self.alternatives[index]);
        let figure = if let Respect::Count(count) = lead.respect {
            let [own, other] =
                [winner, rival].map(|side| Number::count(side.design.highest_total(count)));
            format!("at worst {own} {}, against {other}", COUNT_NOUNS[count])
        } else {
            let [own, other] = [winner, rival].map(|side| side.design.count(TargetVerdict::No));
            let total = winner.design.failure_count();
            format!("{own} of {total} failures miss a target, against {other}")
        };
        let result = if lead.is_sure { "is best" } else { "leads, but not clearly" };
        format!("{} {result}: {figure} with {}.", winner.name, rival.name)
    }

    /// Names what the later alternatives are compared with.
    pub(crate) fn baseline_name(&self) -> &str {
        let first = &self.alternatives[0].name;
        if self.pairs.iter().all(|pair| pair.names[0] == *first) {
            first
        } else {
            "the first file or policy"
        }
    }

    /// Returns the reasons why the alternatives may not be comparable.
    pub(super) fn warnings(&self) -> Vec<String> {
        let mut conditions: CompactSet<_> =
            self.file_changes.iter().flat_map(FileChanges::conditions).collect();
        // The faults of the files are switched off, and a limit for late faxes has its own warning.
        conditions.retain(|condition| {
            matches!(condition, Condition::Traffic | Condition::RemoteMachines)
        });
        let mut warnings = Vec::from_iter(describe_conditions(&conditions));
        for (respect, key, figures) in
            [(Respect::Targets, "targets", "verdicts"), (Respect::LATE, "late-after", "late faxes")]
        {
            if self.pairs.iter().any(|pair| pair.redefined_respects().contains(&respect)) {
                warnings.push(format!(
                    "The files differ in `{key}`, so the {figures} make neither better."
                ));
            }
        }
        if !self.pairs.iter().all(PairComparison::has_same_times) {
            warnings.push(
                "The parts fail at other times in each file; `--at` sets one time for all."
                    .to_owned(),
            );
        }
        warnings
    }

    /// Returns the failures in which an alternative clearly differs from its baseline: those that got worse, and
    /// then the largest gains.
    pub(super) fn clear_changes(&self) -> Option<Table> {
        let mut changes = Vec::new();
        for pair in &self.pairs {
            for change in pair.failures.iter().filter(|change| change.is_notable()) {
                changes.push((pair, change));
            }
        }
        changes.stable_sort_by(|(_, first), (_, second)| second.size().total_cmp(&first.size()));
        changes.stable_sort_by_key(|(_, change)| change.balance());
        // A failure stands once for each kind of change, at the time of the largest.
        let mut seen = CompactSet::new();
        changes.retain(|(pair, change)| {
            seen.insert((&pair.names[1], &change.names, change.is_worst, change.balance()))
        });

        let caption = format!("Clear changes against {}", self.baseline_name());
        let mut table = Table { caption, text_columns: vec![1, 2, 3], ..Table::new([""; 4]) };
        for (pair, change) in changes {
            let name = if self.pairs.len() > 1 { pair.names[1].as_str() } else { "" };
            table.push([
                pair.name_failure(change).into(),
                name.into(),
                balance_cell(change),
                change.describe_figures().into(),
            ]);
        }
        table.truncate(MAX_CHANGES);
        (table.row_count() > 0).then_some(table)
    }

    /// Says what the figures in the table and the charts are.
    pub(super) fn method(&self) -> String {
        let findings = self.last_findings();
        let is_uniform = self.alternatives.iter().all(|other| {
            other.findings.outages == findings.outages
                && other.findings.late_limits.is_like(&findings.late_limits)
        });
        let values = if self.alternatives.iter().all(|other| other.findings.is_exact) {
            method::EXACT_VALUES.to_owned()
        } else {
            format!(
                "means of {} paired runs, with 95 % confidence intervals",
                findings.replications
            )
        };
        format!(
            "{} part is down {}, and a fax is late after {}. Alternatives are compared by their totals, which include the faxes that \
             suffer without the failure: {values}. {}",
            if is_uniform { "Each" } else { "In the last file, each" },
            method::outage_times(findings).join(" or "),
            describe_late_limits(&findings.late_limits),
            method::describe_targets(findings)
        )
    }

    pub(crate) fn label(&self, failure: &ComparedFailure<'_>) -> String {
        let Some(tried) = failure.names.first() else { return "no failure".to_owned() };
        let time = failure
            .time
            .map(|time| format!(" at {}", clock(self.last_findings()).format_instant(time.from)));
        format!("{tried}{}", time.unwrap_or_default())
    }

    /// Returns a row for each alternative in each failure.
    pub(super) fn all_failures(&self) -> Table {
        let counts: Vec<_> =
            (0..COUNT_HEADINGS.len()).filter(|&count| count < 2 || self.has_faxes(count)).collect();
        let mut headings = vec![""];
        headings.extend(counts.iter().map(|&count| COUNT_HEADINGS[count]));
        headings.extend(["service", "worst result", "change"]);
        let mut table = Table::new(headings);
        for failure in &self.failures {
            table.push_title(self.label(failure));
            for (index, alternative) in self.alternatives.iter().enumerate() {
                let mut row = vec![Cell::from(alternative.name.as_str())];
                if let Some(impact) = failure.impacts[index] {
                    row.extend(
                        counts.iter().map(|&count| tables::estimate(impact.total_estimate(count))),
                    );
                    row.extend([tables::service(impact).into(), tables::worst_result(impact)]);
                }
                row.resize(counts.len() + 3, "-".into());
                let change = index.checked_sub(1).and_then(|pair| failure.changes[pair].as_ref());
                row.extend(change.map(balance_cell));
                table.push(row);
            }
        }
        table.notes.push(format!("A change is against {}.", self.baseline_name()));
        let untried = self.failures.iter().flat_map(|failure| failure.names.iter().skip(1));
        let untried: Vec<_> = untried.cloned().collect::<CompactSet<_>>().into_iter().collect();
        if !untried.is_empty() {
            table.notes.push(format!(
                "Of parts with the same settings, one is tried and all are counted. Use `--part` to try {}.",
                list(untried, MAX_LISTED)
            ));
        }
        table
    }

    fn has_faxes(&self, count: usize) -> bool {
        self.failures
            .iter()
            .flat_map(|failure| &failure.impacts)
            .flatten()
            .any(|impact| impact.total(count) > 0.0)
    }
}

impl PairComparison<'_> {
    /// Says which of the two is better in their failures.
    fn verdict(&self) -> String {
        let [baseline, own] = &self.names;
        match self.balances()[..] {
            [] => format!("No failure is clearly better or worse with {own} than with {baseline}."),
            [balance @ (Trend::Better | Trend::Worse)] => {
                format!("{own} is {} than {baseline}.", balance.name())
            }
            _ => format!("{own} is partly better and partly worse than {baseline}."),
        }
    }

    fn name_failure(&self, change: &FailureChange<'_>) -> String {
        let name = match tried_failure(&change.names, &self.designs) {
            Some(name) => name,
            None if change.is_worst => "the worst failure",
            None => "no failure",
        };
        let clock = clock(self.findings[1]);
        let time =
            change.time.map_or_default(|time| format!(" at {}", clock.format_instant(time.from)));
        format!("{name}{time}")
    }
}

impl FailureChange<'_> {
    /// Returns whether the failure has changed, or is one that only one design has and that misses a target.
    fn is_notable(&self) -> bool {
        match self.balance() {
            Trend::Unchanged => false,
            // The worst failures may be of different kinds of part, which do different kinds of harm.
            Trend::Mixed => !self.is_worst,
            Trend::Added | Trend::Removed => self
                .impacts
                .iter()
                .flatten()
                .any(|impact| impact.verdict() == Some(TargetVerdict::No)),
            Trend::Better | Trend::Worse => true,
        }
    }

    /// Gives the values before and after in the main respect that got worse, and in the main one that got better.
    fn describe_figures(&self) -> String {
        let [Some(before), Some(after)] = self.impacts else {
            return "misses a target".to_owned();
        };
        let mut phrases = Vec::new();
        for respects in [&self.worse_in, &self.better_in] {
            let count = respects.iter().find(|respect| matches!(respect, Respect::Count(_)));
            let Some(&respect) = count.or_else(|| respects.first()) else { continue };
            let [old, new] = [before, after].map(|impact| value_in(impact, respect));
            phrases.push(match respect {
                Respect::Count(count) => format!("{} {old} → {new}", COUNT_HEADINGS[count]),
                Respect::Targets => format!("targets {old} → {new}"),
                Respect::Target(_) | Respect::Service => format!("{old} → {new}"),
            });
        }
        phrases.join("; ")
    }
}

fn value_in(impact: &Impact, respect: Respect) -> String {
    match respect {
        Respect::Targets => tables::verdict_word(impact.verdict()).to_owned(),
        Respect::Target(index) => {
            TargetResult::rounded_result(&impact.targets[index]).unwrap_or_default()
        }
        Respect::Service => tables::service(impact),
        Respect::Count(count) => Number::count(impact.total(count)).to_string(),
    }
}

fn balance_cell(change: &FailureChange<'_>) -> Cell {
    let tone = match change.balance() {
        Trend::Worse => Tone::Bad,
        Trend::Better => Tone::Good,
        _ => Tone::Neutral,
    };
    Cell::new(change.balance().name(), tone)
}
