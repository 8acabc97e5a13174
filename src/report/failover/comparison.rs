//! Words the failures of one file against those of another.

use super::tables::{self, COUNT_HEADINGS, TextTable};
use super::terminal::{self, BOLD};
use super::{MAX_LISTED, list};
use crate::ordering::CompactSet;
use crate::record::failover::Impact;
use crate::record::failure_changes::{FailureChange, FileComparison, Respect, Trend};
use crate::record::file_changes::Condition;
use crate::record::sizing::TargetVerdict;
use crate::report::file_changes::conditions_prefix;
use crate::report::format::policy_name;
use crate::report::headline::pluralise;

impl FailureChange<'_> {
    /// Returns the value before and after, or one value if it has not changed.
    fn cell(&self, respect: Respect) -> String {
        let value = |impact: &Impact| match respect {
            Respect::Targets => tables::verdict(impact).to_owned(),
            Respect::Target(index) => impact.targets[index].value_and_limit().unwrap_or_default(),
            Respect::Service => tables::service(impact),
            Respect::Count(count) => tables::number(impact.total(count)),
        };
        let [before, after] = self.impacts.map(|impact| impact.map_or("-".to_owned(), value));
        if before == after { after } else { format!("{before} → {after}") }
    }
}

const fn heading(respect: Respect) -> &'static str {
    match respect {
        Respect::Targets | Respect::Target(_) => "targets",
        Respect::Service => "service",
        Respect::Count(count) => COUNT_HEADINGS[count],
    }
}

impl FileComparison<'_> {
    fn label(&self, change: &FailureChange<'_>) -> String {
        let names = if change.is_worst {
            let [before, after] = self.designs.map(|design| design.failures[0].name());
            format!("the worst failure ({before} → {after})")
        } else if change.names.is_empty() {
            "no failure".to_owned()
        } else {
            list(change.names.clone(), MAX_LISTED)
        };
        match change.time {
            Some(time) => format!("{names} {}", super::clock(self.findings[1]).format_window(time)),
            None => names,
        }
    }

    /// Returns the failures that have one of these `trends` at any time.
    fn names_with(&self, trends: &[Trend]) -> Vec<String> {
        let mut seen = CompactSet::new();
        let changes = self.failures.iter().filter(|change| trends.contains(&change.trend()));
        changes
            .flat_map(|change| &change.names)
            .filter(|name| seen.insert(*name))
            .cloned()
            .collect()
    }

    /// Returns the sentences on what the comparison cannot show.
    fn reservations(&self) -> Vec<String> {
        let mut sentences = Vec::new();
        for respect in self.redefined_respects() {
            let key = if respect == Respect::Targets { "targets" } else { "late-after" };
            sentences.push(format!(
                "The files differ in `{key}`, so the column \"{}\" makes neither better.",
                heading(respect)
            ));
        }
        if !self.has_same_times() {
            sentences.push(
                "The parts fail at other times in each file; --at sets one time for all."
                    .to_owned(),
            );
        }
        let is_unclear = |change: &FailureChange<'_>| {
            change.trend() == Trend::Unchanged && change.may_have_changed()
        };
        if sentences.is_empty() && self.failures.iter().any(is_unclear) {
            sentences.push(
                "Some counts differ, but not significantly; more --replications may settle them."
                    .to_owned(),
            );
        }
        sentences
    }

    fn headline(&self) -> String {
        let (file, baseline) = (&self.files.file, &self.files.baseline);
        let (worst_rows, normal): (Vec<_>, Vec<_>) = self
            .failures
            .iter()
            .filter(|change| change.names.is_empty())
            .partition(|change| change.is_worst);
        // Failures of different kinds of part do different kinds of harm, and are ranked by undelivered faxes.
        let has_worse_worst = worst_rows.iter().any(|change| {
            change.trend() == Trend::Worse || change.worse_in.contains(&Respect::UNDELIVERED)
        });
        let worse = self.names_with(&[Trend::Worse, Trend::Mixed]);
        let better = self.names_with(&[Trend::Better]).len() as u64;
        if normal.iter().any(|change| !change.worse_in.is_empty()) {
            format!("{file} is worse than {baseline} even without a failure.")
        } else if !worse.is_empty() {
            format!(
                "{file} is worse than {baseline} in the failure of {}.",
                list(worse, MAX_LISTED)
            )
        } else if has_worse_worst {
            format!("{file} is worse than {baseline} in its worst failure.")
        } else if better > 0 {
            let failures = pluralise(better, "failure", "failures");
            format!("{file} is better than {baseline} in {failures}, and clearly worse in none.")
        } else if worst_rows.iter().any(|change| change.trend() == Trend::Better) {
            format!("{file} is better than {baseline} in its worst failure.")
        } else {
            format!("No failure is clearly better or worse with {file} than with {baseline}.")
        }
    }

    /// Returns the headline and the supporting sentences.
    pub(in crate::report) fn summary(&self) -> (String, Vec<String>) {
        let (file, baseline, mut headline) =
            (&self.files.file, &self.files.baseline, self.headline());
        let (mut sentences, mut new_misses) = (Vec::new(), Vec::new());
        for change in &self.failures {
            let details: Vec<_> = change
                .worse_in
                .iter()
                .map(|&respect| format!("{} {}", heading(respect), change.cell(respect)))
                .collect();
            if !details.is_empty() && sentences.len() < MAX_LISTED {
                let gain =
                    if change.trend() == Trend::Mixed { "; better in other respects" } else { "" };
                sentences.push(format!(
                    "Worse for {}: {}{gain}.",
                    self.label(change),
                    details.join(", ")
                ));
            }
            if let [None, Some(added)] = change.impacts
                && added.verdict() == Some(TargetVerdict::No)
            {
                new_misses.extend_from_slice(&change.names);
            }
        }
        if !new_misses.is_empty() && self.designs[1].baseline.verdict() != Some(TargetVerdict::No) {
            headline = format!(
                "{headline} A target is missed in the failure of {}, which {baseline} does not have.",
                list(new_misses, MAX_LISTED)
            );
        }
        for (name, design, own) in
            [(baseline, self.designs[0], Trend::Removed), (file, self.designs[1], Trend::Added)]
        {
            let open = match design.count(TargetVerdict::Undecided) {
                0 => String::new(),
                count => format!(", and is inconclusive in {count}"),
            };
            sentences.push(format!(
                "{name} ({}) misses a target in {} of {} failures{open}.",
                policy_name(design.policy),
                design.count(TargetVerdict::No),
                design.failure_count()
            ));
            let own = self.names_with(&[own]);
            sentences.extend(
                (!own.is_empty())
                    .then(|| format!("Tried only in {name}: {}.", list(own, MAX_LISTED))),
            );
        }
        sentences.extend(self.reservations());
        let mut conditions = self.files.conditions();
        conditions.retain(|condition| {
            matches!(condition, Condition::Traffic | Condition::RemoteMachines)
        });
        (conditions_prefix(&conditions) + &headline, sentences)
    }

    pub(in crate::report) fn caption(&self) -> String {
        format!(
            "{} → {}. Faxes are totals per run, including those that suffer without the failure.",
            self.files.baseline, self.files.file
        )
    }

    pub(in crate::report) fn table(&self) -> TextTable {
        let impacts: Vec<_> =
            self.failures.iter().flat_map(|change| change.impacts).flatten().collect();
        let mut respects = Vec::new();
        for count in 0..COUNT_HEADINGS.len() {
            respects.extend(
                (count < 2 || impacts.iter().any(|impact| impact.total(count) > 0.0))
                    .then_some(Respect::Count(count)),
            );
        }
        respects.extend([Respect::Service, Respect::Targets]);
        let mut rows = Vec::new();
        for change in &self.failures {
            let value = change
                .worse_in
                .iter()
                .chain(&change.better_in)
                .find(|respect| matches!(respect, Respect::Target(_)));
            let cells = respects.iter().map(|&respect| match (respect, value) {
                (Respect::Targets, Some(&value)) => format!(
                    "{}: {}",
                    change.cell(respect),
                    change.cell(value).replace(" → ", "\n→ ")
                ),
                _ => change.cell(respect),
            });
            rows.push(
                [self.label(change), change.trend().name().to_owned()]
                    .into_iter()
                    .chain(cells)
                    .collect(),
            );
        }
        let headings = ["failure", "change"].into_iter().chain(respects.into_iter().map(heading));
        TextTable { headings: headings.map(str::to_owned).collect(), rows }
    }

    pub(crate) fn to_text(&self) -> String {
        let (headline, sentences) = self.summary();
        format!(
            "{BOLD}{headline}{BOLD:#}\n{}\n\n{}{}\n{}\n",
            sentences.join("\n"),
            self.files.to_text(),
            self.caption(),
            terminal::render(self.table())
        )
    }
}
