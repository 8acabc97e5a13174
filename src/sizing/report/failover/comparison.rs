//! Words and tabulates the failures of several alternatives.

use super::pair::{COUNT_NOUNS, heading};
use super::tables::{self, COUNT_HEADINGS, TextTable};
use super::terminal::{self, BOLD};
use super::{MAX_LISTED, clock, list};
use crate::base::ordering::CompactSet;
use crate::base::words::{join_with_and, pluralise};
use crate::record::file_changes::{Condition, FileChanges};
use crate::record::sizing::TargetVerdict;
use crate::report::file_changes::conditions_prefix;
use crate::report::format;
use crate::report::metric_labels::describe_late_limits;
use crate::report::study::names::name_or_count;
use crate::sizing::report::capacity::TargetLabels;
use crate::sizing::results::capacity::TargetResult;
use crate::sizing::results::failover::{FailoverFindings, Impact};
use crate::sizing::results::failover_comparison::{ComparedFailure, FailoverComparison};
use crate::sizing::results::failover_ranking::FailoverLead;
use crate::sizing::results::failure_changes::{
    FailoverAlternative, FailureChange, PairComparison, Respect, Trend,
};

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

    /// Returns the result in one short sentence.
    pub(crate) fn headline(&self) -> String {
        let Some(lead) = self.winners_lead() else { return self.describe_tie() };
        let FailoverAlternative { name, design, .. } = &self.alternatives[lead.winner];
        if lead.respect != Respect::Targets {
            return match lead.is_sure {
                _ if self.pair_says_all(lead) => self.leading_pair().short_verdict(),
                true => format!("{name} is best."),
                false => format!("{name} leads."),
            };
        }
        let [met, missed] =
            [TargetVerdict::Yes, TargetVerdict::No].map(|verdict| design.count(verdict));
        let total = design.failure_count();
        // An alternative with more parts can both meet and miss the targets more often.
        let as_often =
            self.alternatives.iter().filter(|other| other.design.count(TargetVerdict::Yes) >= met);
        if as_often.count() == 1 {
            format!("{name} withstands the most failures: {met} of {total}.")
        } else {
            format!("{name} misses a target in the fewest failures: {missed} of {total}.")
        }
    }

    /// Returns whether there are two alternatives, and `lead` adds nothing to the changes of their failures:
    /// these all favour the winner, or its lead in faxes may be chance.
    fn pair_says_all(&self, lead: FailoverLead) -> bool {
        let [pair] = &self.pairs[..] else { return false };
        let trend = if lead.winner == 0 { Trend::Worse } else { Trend::Better };
        pair.balances() == [trend] || !lead.is_sure && lead.respect != Respect::Targets
    }

    /// Returns the headline if no alternative beats every other.
    fn describe_tie(&self) -> String {
        match &self.ranking {
            Some(ranking) if ranking.leaders.len() < self.alternatives.len() => {
                format!("{} share the lead.", name_or_count(&self.names(&ranking.leaders)))
            }
            _ => self.leading_pair().short_verdict(),
        }
    }

    fn names(&self, alternatives: &[usize]) -> Vec<String> {
        alternatives.iter().map(|&index| self.alternatives[index].name.clone()).collect()
    }

    /// Says in which count the winner beats the runner-up, and whether its lead is sure.
    fn describe_lead(&self) -> Vec<String> {
        let Some(lead) = self.winners_lead() else { return Vec::new() };
        let mut sentences = Vec::new();
        if let Respect::Count(count) = lead.respect {
            let sides = [lead.winner, lead.runner_up].map(|index| &self.alternatives[index]);
            let [own, other] = sides.map(|side| format::number(side.design.highest_total(count)));
            sentences.push(format!(
                "At worst, {} has {own} {}, and {} {other}.",
                sides[0].name, COUNT_NOUNS[count], sides[1].name
            ));
        }
        if !lead.is_sure {
            sentences.push("More runs could change the order.".to_owned());
        }
        sentences
    }

    /// Returns the sentences that qualify the headline.
    pub(crate) fn lead(&self) -> Vec<String> {
        let mut sentences = Vec::new();
        let mut conditions: CompactSet<_> =
            self.file_changes.iter().flat_map(FileChanges::conditions).collect();
        // The faults of the files are switched off.
        conditions.retain(|condition| *condition != Condition::Faults);
        if !conditions.is_empty() {
            sentences.push(conditions_prefix(&conditions).trim_end().to_owned());
        }
        sentences.extend(self.describe_lead());
        let mut misses =
            self.alternatives.iter().map(|alternative| alternative.design.count(TargetVerdict::No));
        if let Some(first @ 1..) = misses.next()
            && misses.all(|count| count == first)
        {
            sentences.push(format!(
                "Every alternative misses a target in {}.",
                pluralise(first as u64, "failure", "failures")
            ));
        }
        let mut overloaded = Vec::new();
        for FailoverAlternative { name, design, .. } in &self.alternatives {
            if design.baseline.verdict() == Some(TargetVerdict::No) {
                overloaded.push(name.clone());
            }
        }
        if !overloaded.is_empty() {
            sentences.push(format!(
                "Even without a failure, a target is missed with {}.",
                name_or_count(&overloaded)
            ));
        }
        let worse: Vec<_> =
            self.pairs.iter().filter(|pair| pair.balances().contains(&Trend::Worse)).collect();
        if worse.len() > 1 {
            let names: Vec<_> = worse.iter().map(|pair| pair.names[1].clone()).collect();
            sentences.push(format!(
                "{} are sometimes worse than {}.",
                name_or_count(&names),
                self.baseline_name()
            ));
        } else {
            sentences.extend(worse.into_iter().filter_map(PairComparison::describe_regressions));
        }
        sentences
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

    /// Returns the sentences that say what the chart of outcomes shows, and what it cannot show.
    pub(crate) fn chart_notes(&self) -> Vec<String> {
        let findings = self.last_findings();
        let mut sentences = Vec::new();
        if self.pairs.iter().all(|pair| !pair.redefined_respects().contains(&Respect::Targets)) {
            let results = findings.main().baseline.targets.iter();
            let targets: Vec<_> =
                results.map(|result| TargetLabels::new(&result.target).requirement()).collect();
            sentences.push(format!("Required: {}.", join_with_and(&targets)));
        }
        if self.ranking.is_some() && self.alternatives.len() > 2 {
            sentences
                .push(format!("From the best down: {}.", self.names(&self.order()).join(", ")));
        }
        sentences.push(self.method());
        if findings.outages.len() > 1 {
            sentences.push("The charts show each alternative at its worst time.".to_owned());
        }
        sentences.extend(self.reservations());
        sentences.extend(super::describe_assumptions(findings));
        sentences
    }

    /// Returns a line for each alternative from the best down, with the number of failures in which it misses a target.
    fn tallies(&self) -> Vec<String> {
        let mut sentences = Vec::new();
        for index in self.order() {
            let FailoverAlternative { name, design, .. } = &self.alternatives[index];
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

    pub(super) fn reservations(&self) -> Vec<String> {
        let mut seen = CompactSet::new();
        self.pairs
            .iter()
            .flat_map(PairComparison::reservations)
            .filter(|sentence| seen.insert(sentence.clone()))
            .collect()
    }

    /// Says what the figures in the table and the charts are.
    fn method(&self) -> String {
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

    pub(crate) fn label(&self, failure: &ComparedFailure<'_>) -> String {
        let Some(tried) = failure.names.first() else { return "no failure".to_owned() };
        let time = failure
            .time
            .map(|time| format!(" at {}", clock(self.last_findings()).format_instant(time.from)));
        format!("{tried}{}", time.unwrap_or_default())
    }

    /// Returns the first `limit` failures, and the runs without a failure.
    fn first_failures(&self, limit: usize) -> Vec<&ComparedFailure<'a>> {
        let (failures, normal) = self.failures.split_at(self.failures.len() - 1);
        failures.iter().take(limit).chain(normal).collect()
    }

    /// Returns a line for each alternative in the [`Self::first_failures`].
    pub(crate) fn table(&self, limit: usize) -> TextTable {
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

    /// Returns the further differences of two alternatives, or the reservations on more.
    pub(super) fn details(&self) -> Vec<String> {
        match &self.pairs[..] {
            [pair] => pair.details(),
            _ => self.reservations(),
        }
    }

    pub(crate) fn to_text(&self) -> String {
        let mut text = self.render_sentences();
        text.extend(self.file_changes.iter().map(FileChanges::to_text));
        text + &format!("{}\n{}\n", self.method(), terminal::render(self.table(usize::MAX)))
    }

    /// Returns the headline and the sentences that qualify it. Text has no chart, so two alternatives get
    /// their largest differences in words.
    pub(super) fn conclusions(&self) -> Vec<String> {
        let mut lines = vec![self.headline()];
        if let [pair] = &self.pairs[..] {
            if self.winners_lead().is_none_or(|lead| self.pair_says_all(lead)) {
                lines.clear();
            } else {
                lines.extend(self.describe_lead());
            }
            lines.push(pair.headline());
        } else {
            lines.extend(self.lead());
        }
        lines
    }

    /// Renders the headline and the lines below it.
    fn render_sentences(&self) -> String {
        let mut lines = self.conclusions();
        lines.extend(self.tallies().into_iter().chain(self.details()));
        format!("{BOLD}{}{BOLD:#}\n{}\n\n", lines[0], lines[1..].join("\n"))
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
