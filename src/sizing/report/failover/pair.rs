//! Words the failures of one alternative against those of another.

use super::tables::{self, COUNT_HEADINGS};
use super::{MAX_LISTED, clock, list};
use crate::base::ordering::{CompactSet, StableSort as _};
use crate::base::words::join_with_and;
use crate::record::file_changes::{Condition, FileChanges};
use crate::record::sizing::TargetVerdict;
use crate::report::file_changes::conditions_prefix;
use crate::report::format;
use crate::sizing::results::failover::Impact;
use crate::sizing::results::failure_changes::{
    FailureChange, PairComparison, Respect, Trend, tried_failure,
};

/// The number of failures that a headline names in one place.
const MAX_NAMED: usize = 4;

/// Follows a number of faxes, in the order of the [`COUNT_HEADINGS`].
pub(super) const COUNT_NOUNS: [&str; 5] =
    ["undelivered faxes", "late faxes", "lost faxes", "duplicates", "unfinished faxes"];

impl FailureChange<'_> {
    /// Returns the value before and after, or one value if it has not changed.
    fn cell(&self, respect: Respect) -> String {
        let value = |impact: &Impact| match respect {
            Respect::Targets => tables::verdict(impact).to_owned(),
            Respect::Target(index) => impact.targets[index].short_result().unwrap_or_default(),
            Respect::Service => tables::service(impact),
            Respect::Count(count) => format::number(impact.total(count)),
        };
        let [before, after] = self.impacts.map(|impact| impact.map_or("-".to_owned(), value));
        if before == after { after } else { format!("{before} → {after}") }
    }
}

pub(super) const fn heading(respect: Respect) -> &'static str {
    match respect {
        Respect::Targets | Respect::Target(_) => "targets",
        Respect::Service => "service",
        Respect::Count(count) => COUNT_HEADINGS[count],
    }
}

/// Returns the distinct failures of `changes`.
fn names_of(changes: &[&FailureChange<'_>]) -> Vec<String> {
    let mut seen = CompactSet::new();
    changes
        .iter()
        .flat_map(|change| &change.names)
        .filter(|name| seen.insert(*name))
        .cloned()
        .collect()
}

impl<'a> PairComparison<'a> {
    /// Returns the changes with this `balance`, the largest first.
    fn changes_with(&self, balance: Trend) -> Vec<&FailureChange<'a>> {
        let mut changes: Vec<_> =
            self.failures.iter().filter(|change| change.balance() == balance).collect();
        // The worst failures may be of different kinds of part, which do different kinds of harm.
        if balance == Trend::Mixed || changes.iter().any(|change| !change.is_worst) {
            changes.retain(|change| !change.is_worst);
        }
        changes.stable_sort_by(|first, second| second.size().total_cmp(&first.size()));
        changes
    }

    /// Returns the time of `change`, as in " at 10:00", if its failure was tried at several.
    fn time_suffix(&self, change: &FailureChange<'_>) -> String {
        let clock = clock(self.findings[1]);
        change.time.map_or_default(|time| format!(" at {}", clock.format_instant(time.from)))
    }

    /// Names the failure of `change`, with its time if another time gives another result.
    fn name_failure(&self, change: &FailureChange<'_>) -> Option<String> {
        let name = tried_failure(&change.names, &self.designs)?;
        let depends_on_time = self
            .failures
            .iter()
            .any(|other| other.names == change.names && other.balance() != change.balance());
        Some(if depends_on_time {
            format!("{name}{}", self.time_suffix(change))
        } else {
            name.clone()
        })
    }

    /// Says where `changes` occur, as in "in the failure of fax1". There must be one.
    fn describe_scope(&self, changes: &[&FailureChange<'_>]) -> String {
        let mut seen = CompactSet::new();
        let names = changes.iter().filter_map(|change| self.name_failure(change));
        let names: Vec<_> = names.filter(|name| seen.insert(name.clone())).collect();
        let is_normal = changes.iter().any(|change| change.names.is_empty() && !change.is_worst);
        let failures = match names.len() {
            0 if is_normal => return "without a failure".to_owned(),
            0 => return "in its worst failure".to_owned(),
            _ => format!("in the failure of {}", list(names, MAX_NAMED).replace(" and ", " or ")),
        };
        if is_normal { format!("even without a failure, and {failures}") } else { failures }
    }

    /// Returns the words that open a sentence on `change`, such as "If fax1 fails".
    fn describe_situation(&self, change: &FailureChange<'_>) -> String {
        let time = self.time_suffix(change);
        match tried_failure(&change.names, &self.designs) {
            Some(name) => format!("If {name} fails{time}"),
            None if change.is_worst => {
                let [before, after] = self.designs.map(|design| design.failures[0].name());
                format!("In its worst failure ({after}, against {before}){time}")
            }
            None => "Without a failure".to_owned(),
        }
    }

    /// Says by how much the alternatives differ in `change`.
    fn describe_amounts(&self, change: &FailureChange<'_>) -> Option<String> {
        let ([before, after], mut amounts) = ([change.impacts[0]?, change.impacts[1]?], Vec::new());
        let respects = [&change.worse_in[..], &change.better_in].concat();
        for (count, noun) in COUNT_NOUNS.into_iter().enumerate() {
            if respects.contains(&Respect::Count(count)) {
                let [old, new] = [before, after].map(|impact| format::number(impact.total(count)));
                amounts.push(format!("{new} {noun} instead of {old}"));
            }
        }
        let situation = self.describe_situation(change);
        if !amounts.is_empty() {
            return Some(format!(
                "{situation}, {} has {}.",
                self.names[1],
                join_with_and(&amounts)
            ));
        }
        let respect = match *respects.first()? {
            Respect::Targets => {
                let mut results = before.targets.iter().zip(&after.targets);
                Respect::Target(results.position(|(old, new)| {
                    [old.verdict, new.verdict].contains(&TargetVerdict::No)
                })?)
            }
            respect => respect,
        };
        Some(format!("{situation}: {}.", change.cell(respect)))
    }

    /// Says which alternative is better, and in which failures.
    fn verdict(&self) -> String {
        let ([baseline, own], mut clauses) = (&self.names, Vec::new());
        for (balance, changes) in self.differences() {
            let adjective = if balance == Trend::Mixed {
                "partly better and partly worse"
            } else {
                balance.name()
            };
            let than = if clauses.is_empty() { format!(" than {baseline}") } else { String::new() };
            clauses.push(format!("{adjective}{than} {}", self.describe_scope(&changes)));
        }
        let is_never_worse = self.failures.iter().all(|change| {
            change.is_worst && change.balance() != Trend::Worse || change.worse_in.is_empty()
        });
        let mut conditions = self.files.map_or_default(FileChanges::conditions);
        conditions.retain(|condition| {
            matches!(condition, Condition::Traffic | Condition::RemoteMachines)
        });
        conditions_prefix(&conditions)
            + &match &clauses[..] {
                [] => format!(
                    "No failure is clearly better or worse with {own} than with {baseline}."
                ),
                [clause] if is_never_worse => {
                    format!("{own} is {clause}, and clearly worse in none.")
                }
                [clause] if self.largest_exception().is_some() => {
                    format!("{own} is {clause}, but not in every respect.")
                }
                [clause] => format!("{own} is {clause}."),
                [first, others @ ..] => format!("{own} is {first}, but {}.", others.join(", and ")),
            }
    }

    /// Says in a few words which alternative is better.
    pub(super) fn short_verdict(&self) -> String {
        let [baseline, own] = &self.names;
        match self.balances()[..] {
            [] => format!("No alternative clearly differs from {baseline}."),
            [balance @ (Trend::Better | Trend::Worse)] => {
                format!("{own} is {} than {baseline}.", balance.name())
            }
            _ => format!("{own} is partly better and partly worse than {baseline}."),
        }
    }

    /// Names the failures in which the second alternative is worse, if there are any.
    pub(super) fn describe_regressions(&self) -> Option<String> {
        let [baseline, own] = &self.names;
        let changes = self.changes_with(Trend::Worse);
        (!changes.is_empty())
            .then(|| format!("{own} is worse than {baseline} {}.", self.describe_scope(&changes)))
    }

    /// Returns the largest change that the undelivered faxes decide against another respect.
    fn largest_exception(&self) -> Option<&FailureChange<'a>> {
        let exceptions = self
            .failures
            .iter()
            .filter(|change| !change.is_worst && change.balance() != change.trend());
        exceptions.max_by(|first, second| first.size().total_cmp(&second.size()))
    }

    /// Groups the clear changes by their balance. The group with the largest change comes first.
    fn differences(&self) -> Vec<(Trend, Vec<&FailureChange<'a>>)> {
        let mut groups = Vec::from(
            [Trend::Worse, Trend::Better, Trend::Mixed]
                .map(|balance| (balance, self.changes_with(balance))),
        );
        groups.retain(|(_, changes)| !changes.is_empty());
        groups
            .stable_sort_by(|(_, first), (_, second)| second[0].size().total_cmp(&first[0].size()));
        groups
    }

    /// Returns the [`Self::verdict`] with the largest difference in each direction.
    pub(super) fn headline(&self) -> String {
        let mut sentences = vec![self.verdict()];
        let examples = self.differences().into_iter().map(|(_, changes)| changes[0]);
        for change in examples.chain(self.largest_exception()).take(2) {
            sentences.extend(self.describe_amounts(change));
        }
        sentences.dedup();
        // If both have such parts, they may be the same under other names.
        sentences.extend(self.describe_own_misses(1).xor(self.describe_own_misses(0)));
        sentences.join(" ")
    }

    /// Returns the failures that only the alternative on this `side` has.
    fn own_failures(&self, side: usize) -> Vec<&FailureChange<'a>> {
        self.changes_with([Trend::Removed, Trend::Added][side])
    }

    fn describe_own_misses(&self, side: usize) -> Option<String> {
        let mut own = self.own_failures(side);
        own.retain(|change| {
            change.impacts[side].and_then(Impact::verdict) == Some(TargetVerdict::No)
        });
        (!own.is_empty()
            && self
                .designs
                .iter()
                .all(|design| design.baseline.verdict() != Some(TargetVerdict::No)))
        .then(|| {
            format!(
                "{} misses a target in the failure of {}, which {} does not have.",
                self.names[side],
                list(names_of(&own), MAX_NAMED),
                self.names[1 - side]
            )
        })
    }

    /// Returns the sentences that support the headline.
    pub(super) fn details(&self) -> Vec<String> {
        let mut sentences = Vec::new();
        for change in
            self.failures.iter().filter(|change| !change.worse_in.is_empty()).take(MAX_NAMED)
        {
            let respects = change
                .worse_in
                .iter()
                .map(|&respect| format!("{} ({})", heading(respect), change.cell(respect)));
            let gain =
                if change.trend() == Trend::Mixed { ", but ahead in other respects" } else { "" };
            sentences.push(format!(
                "{}, {} is behind {} in {}{gain}.",
                self.describe_situation(change),
                self.names[1],
                self.names[0],
                respects.collect::<Vec<_>>().join(", ")
            ));
        }
        for (side, name) in self.names.iter().enumerate() {
            let own = names_of(&self.own_failures(side));
            sentences.extend(
                (!own.is_empty())
                    .then(|| format!("Tried only in {name}: {}.", list(own, MAX_LISTED))),
            );
        }
        sentences.extend(self.reservations());
        sentences
    }

    /// Returns the sentences on what the comparison cannot show.
    pub(super) fn reservations(&self) -> Vec<String> {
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
}
