//! Words the verdict of a sweep: who wins where, and over which values each alternative meets the targets.

use std::cmp::Reverse;
use std::ops::RangeInclusive;

use super::conclusion::{MAX_JOINED, name_or_count, without_file_key};
use super::scoreboard::short_title;
use crate::base::ordering::StableSort as _;
use crate::base::words::{capitalise, join_truncated, join_with_and};
use crate::record::alternatives::{Dimension, LOAD_KEY};
use crate::record::ranking::RankedStudy;
use crate::record::sweep_ranges::{Attainment, Curve, Panel, SweepRanges};

/// A headline has at most this many clauses, and a clause this many ranges.
const MAX_CLAUSES: usize = 3;

/// Returns the ranges of the positions at which `flags` are set.
fn ranges_of(flags: &[bool]) -> Vec<RangeInclusive<usize>> {
    let mut ranges = Vec::new();
    let mut first = 0;
    for equal in flags.chunk_by(|one, next| one == next) {
        if equal[0] {
            ranges.push(first..=first + equal.len() - 1);
        }
        first += equal.len();
    }
    ranges
}

/// Some curves, and the values at which something is true of them.
struct Clause {
    curves: Vec<usize>,
    holds: Vec<bool>,
    /// The values at which that is not sure.
    is_borderline: Vec<bool>,
}

impl Clause {
    fn new(curves: Vec<usize>, holds: Vec<bool>) -> Self {
        Self { curves, is_borderline: vec![false; holds.len()], holds }
    }

    fn extent(&self) -> usize {
        self.holds.iter().filter(|&&holds| holds).count()
    }

    /// Returns the singular or the plural of a verb, as the clause's subject needs.
    const fn verb<'v>(&self, singular: &'v str, plural: &'v str) -> &'v str {
        if self.curves.len() == 1 { singular } else { plural }
    }
}

#[derive(Clone, Copy)]
pub(super) struct SweepWording<'a> {
    pub(super) study: &'a RankedStudy<'a>,
    pub(super) ranges: &'a SweepRanges<'a>,
}

impl SweepWording<'_> {
    pub(super) fn curve_name(self, curve: &Curve) -> String {
        if self.ranges.dimension == Dimension::Policy {
            return self.study.policy_name(curve.sample);
        }
        let sweep = &self.ranges.sweep;
        match &sweep.other_settings[curve.sample.variation][..] {
            [setting] if setting.is_clear_without_key() => setting.value.clone(),
            _ => without_file_key(&sweep.remainders[curve.sample.variation]).to_owned(),
        }
    }

    /// Returns what sets `panel` apart from the others. It is empty if there are none.
    pub(super) fn panel_title(self, panel: &Panel) -> String {
        let sample = panel.curves[0].sample;
        match self.ranges.dimension {
            Dimension::Policy => {
                without_file_key(&self.ranges.sweep.remainders[sample.variation]).to_owned()
            }
            Dimension::Variation if self.ranges.panels.len() > 1 => self.study.policy_name(sample),
            Dimension::Variation => String::new(),
        }
    }

    fn curve_names(self, curves: &[usize]) -> Vec<String> {
        let all = &self.ranges.panels[0].curves;
        curves.iter().map(|&index| self.curve_name(&all[index])).collect()
    }

    pub(super) fn names(self, curves: &[usize]) -> String {
        name_or_count(&self.curve_names(curves))
    }

    /// Returns the headline and its details, or `None` if no curve leads anywhere or crosses a target.
    pub(super) fn verdict(self) -> Option<Vec<String>> {
        let winners = self.describe_winners();
        let mut sentences = Vec::new();
        match self.describe_crossing() {
            Some(crossing) => sentences.extend([crossing].into_iter().chain(winners)),
            None => {
                sentences.extend([winners?].into_iter().chain(self.describe_constant_attainment()));
            }
        }
        sentences.extend(self.describe_borderline());
        if let Some(target) = self.ranges.limiting_target() {
            sentences
                .push(format!("The limiting target is {}.", self.study.describe_target(target)));
        }
        sentences.extend(self.describe_other_misses());
        sentences.extend(self.describe_reasons());
        sentences.extend(self.describe_undecided());
        Some(sentences)
    }

    /// Returns the start of a sentence that is true in all of several panels.
    fn scope(self) -> String {
        let panels = self.ranges.asked_panels();
        if panels.len() == 1 {
            return String::new();
        }
        if self.ranges.dimension == Dimension::Variation {
            return "Under every policy, ".to_owned();
        }
        let keys = self.study.table.plan.varied().into_iter();
        let others: Vec<_> =
            keys.filter(|key| *key != self.ranges.sweep.axis.path).map(str::to_owned).collect();
        format!("With every {}, ", join_with_and(&others))
    }

    fn everywhere(self) -> String {
        match self.ranges.sweep.axis.path.as_str() {
            LOAD_KEY => "at every load".to_owned(),
            key => format!("at every value of {key}"),
        }
    }

    /// Returns a phrase such as "up to load 3". Only the first of a sentence `names_key`.
    fn describe_values(self, clause: &Clause, mut names_key: bool) -> String {
        let last = clause.holds.len() - 1;
        let mut value = |position: usize, neighbour: usize| {
            let is_rough = clause.is_borderline[position] || clause.is_borderline[neighbour];
            let key = match self.ranges.sweep.axis.path.as_str() {
                _ if !std::mem::take(&mut names_key) => String::new(),
                LOAD_KEY => "load ".to_owned(),
                key => format!("{key}="),
            };
            format!("{}{key}{}", if is_rough { "about " } else { "" }, self.ranges.labels[position])
        };
        let mut phrases = Vec::new();
        for range in ranges_of(&clause.holds) {
            phrases.push(match range.into_inner() {
                (0, until) if until == last => return self.everywhere(),
                (from, until) if from == until => format!("at {}", value(from, from)),
                (0, until) => format!("up to {}", value(until, until + 1)),
                (from, until) if until == last => format!("from {} up", value(from, from - 1)),
                (from, until) => {
                    format!("from {} to {}", value(from, from - 1), value(until, until + 1))
                }
            });
        }
        if phrases.len() > MAX_CLAUSES {
            return format!("at {} of {} values", clause.extent(), clause.holds.len());
        }
        join_with_and(&phrases)
    }

    /// Joins `clauses` to a sentence, in which only the first has the `predicate`.
    fn join_clauses(self, clauses: &[Clause], predicate: &str) -> String {
        let mut parts = Vec::new();
        let mut names_key = true;
        for clause in clauses {
            let predicate = if parts.is_empty() { format!(" {predicate}") } else { String::new() };
            let values = match clause.extent() {
                0 => "nowhere".to_owned(),
                _ => self.describe_values(clause, names_key),
            };
            names_key &= clause.extent() == clause.holds.len();
            // A sentence of one clause has room for long names.
            let names = match clauses {
                [_] => join_truncated(self.curve_names(&clause.curves), MAX_JOINED),
                _ => self.names(&clause.curves),
            };
            parts.push(format!("{names}{predicate} {values}"));
        }
        format!("{}{}.", self.scope(), parts.join(", "))
    }

    /// Groups the asked curves by the values at which they meet the targets, from the most values down.
    fn attainment_clauses(self) -> Vec<Clause> {
        let mut clauses: Vec<Clause> = Vec::new();
        for curve in self.ranges.asked_curves() {
            let attainments = self.ranges.common_attainments(curve);
            if attainments.iter().all(Option::is_none) {
                continue;
            }
            let flags = |flag: fn(Attainment) -> bool| -> Vec<_> {
                attainments.iter().map(|attainment| attainment.is_some_and(flag)).collect()
            };
            let holds = flags(|attainment| attainment.is_met);
            let index =
                clauses.iter().position(|clause| clause.holds == holds).unwrap_or_else(|| {
                    clauses.push(Clause::new(Vec::new(), holds));
                    clauses.len() - 1
                });
            clauses[index].curves.push(curve);
            for (known, own) in
                clauses[index].is_borderline.iter_mut().zip(flags(|own| own.is_borderline))
            {
                *known |= own;
            }
        }
        clauses.stable_sort_by_key(|clause| Reverse(clause.extent()));
        clauses
    }

    fn targets(self) -> &'static str {
        if self.study.table.limits.len() == 1 { "the target" } else { "the targets" }
    }

    /// Returns a sentence such as "patent meets the target up to load 3, conventional up to about 1.5", if any
    /// curve meets the targets at some values only.
    fn describe_crossing(self) -> Option<String> {
        let mut clauses = self.attainment_clauses();
        clauses.iter().find(|clause| (1..clause.holds.len()).contains(&clause.extent()))?;
        if clauses.len() > MAX_CLAUSES {
            // The strips show those between the best and the worst.
            clauses.drain(1..clauses.len() - 1);
        }
        let predicate = format!("{} {}", clauses[0].verb("meets", "meet"), self.targets());
        Some(self.join_clauses(&clauses, &predicate))
    }

    /// Says where a curve is borderline, unless the word "about" at the end of its range covers that.
    fn describe_borderline(self) -> Option<String> {
        let mut clauses = Vec::new();
        for curve in self.ranges.asked_curves() {
            let attainments = self.ranges.common_attainments(curve);
            let holds: Vec<_> =
                attainments.iter().map(|own| own.is_some_and(|own| own.is_borderline)).collect();
            let is_met = |position: usize| {
                attainments.get(position).copied().flatten().map(|own| own.is_met)
            };
            let ends_range = |position: usize| {
                let neighbours = [position.saturating_sub(1), position + 1].map(is_met);
                neighbours
                    .into_iter()
                    .flatten()
                    .any(|neighbour| Some(neighbour) != is_met(position))
            };
            if (0..holds.len()).any(|position| holds[position] && !ends_range(position)) {
                clauses.push(Clause::new(vec![curve], holds));
            }
        }
        clauses.truncate(MAX_CLAUSES);
        (!clauses.is_empty()).then(|| self.join_clauses(&clauses, "is borderline"))
    }

    /// Names the missed targets that the first chart does not show.
    pub(super) fn describe_other_misses(self) -> Option<String> {
        let mut clauses = Vec::new();
        for (target, curves) in self.ranges.other_missed_targets() {
            let title = short_title(&self.study.table.plan.metrics[target.metric].name);
            let limit = self.study.format_limit(target).unwrap_or_default();
            clauses.push(format!("{title} ({limit}) by {}", self.names(&curves)));
        }
        let also = if self.ranges.limiting_target().is_some() { "Also missed" } else { "Missed" };
        (!clauses.is_empty()).then(|| format!("{also}: {}.", clauses.join("; ")))
    }

    /// Says who misses a target at all values, or else that everybody meets them.
    fn describe_constant_attainment(self) -> Option<String> {
        let clauses = self.attainment_clauses();
        let worst = clauses.last()?;
        let subject = match worst.curves.len() {
            2 if clauses.len() == 1 => "Both".to_owned(),
            3.. if clauses.len() == 1 => "All".to_owned(),
            _ => self.names(&worst.curves),
        };
        // The sentence that follows says where.
        let reservation =
            if worst.is_borderline.contains(&true) { ", except where borderline" } else { "" };
        Some(if worst.extent() > 0 {
            format!(
                "{subject} {} {} {}{reservation}.",
                worst.verb("meets", "meet"),
                self.targets(),
                self.everywhere()
            )
        } else {
            let scope = if self.ranges.asked_panels().len() > 1 { ", in some panel" } else { "" };
            format!(
                "{subject} {} a target {}{scope}{reservation}.",
                worst.verb("misses", "miss"),
                self.everywhere()
            )
        })
    }

    /// Returns a sentence such as "patent is best from load 1 up, conventional at 0.5", if any curve leads anywhere.
    fn describe_winners(self) -> Option<String> {
        if !self.ranges.compares_curves()
            || self.ranges.asked_leads().all(|lead| lead.curves.is_empty())
        {
            return None;
        }
        let count = self.ranges.values.len();
        let mut clauses: Vec<Clause> = Vec::new();
        let mut is_level_somewhere = false;
        for position in 0..count {
            let leaders = self.ranges.common_leaders(position);
            if leaders.is_empty() {
                continue;
            }
            let mut leads = self
                .ranges
                .asked_panels()
                .iter()
                .filter_map(|panel| panel.leads[position].as_ref());
            is_level_somewhere |= leads.any(|lead| lead.curves != leaders);
            let index =
                clauses.iter().position(|clause| clause.curves == leaders).unwrap_or_else(|| {
                    clauses.push(Clause::new(leaders, vec![false; count]));
                    clauses.len() - 1
                });
            clauses[index].holds[position] = true;
        }
        clauses.stable_sort_by_key(|clause| Reverse(clause.extent()));
        if clauses.is_empty() || clauses.len() > MAX_CLAUSES {
            return Some(self.describe_varying_winners(&clauses));
        }
        let level = if is_level_somewhere { " or level" } else { "" };
        Some(self.join_clauses(&clauses, &format!("{} best{level}", clauses[0].verb("is", "are"))))
    }

    /// Words `clauses` of winners that are too many to list, or none that hold in all panels.
    fn describe_varying_winners(self, clauses: &[Clause]) -> String {
        let mut always = self.ranges.asked_curves();
        always.retain(|curve| {
            self.ranges
                .asked_leads()
                .all(|lead| lead.curves.is_empty() || lead.curves.contains(curve))
        });
        if !clauses.is_empty() && !always.is_empty() {
            let clause = Clause::new(always, vec![true; self.ranges.values.len()]);
            let predicate = format!("{} best or level", clause.verb("is", "are"));
            return self.join_clauses(&[clause], &predicate);
        }
        let keys: Vec<_> = self.study.table.plan.varied().into_iter().map(str::to_owned).collect();
        match self.ranges.dimension {
            Dimension::Policy => format!("The best policy depends on {}.", join_with_and(&keys)),
            Dimension::Variation if self.ranges.asked_panels().len() > 1 => {
                format!(
                    "The best alternative depends on {} and the policy.",
                    self.ranges.sweep.axis.path
                )
            }
            Dimension::Variation => {
                format!("The best alternative depends on {}.", self.ranges.sweep.axis.path)
            }
        }
    }

    /// Says why the only winner of a single panel wins, as in "It delivers faxes sooner up to load 1".
    fn describe_reasons(self) -> Option<String> {
        let [panel] = self.ranges.asked_panels() else { return None };
        if !self.ranges.compares_curves() {
            return None;
        }
        let count = self.ranges.values.len();
        let mut reasons: Vec<(String, Clause)> = Vec::new();
        for (position, lead) in panel.leads.iter().enumerate() {
            let Some((lead, reason)) = lead.as_ref().and_then(|lead| Some((lead, lead.reason?)))
            else {
                continue;
            };
            let advantage = self.study.describe_advantage(reason);
            let is_same = |(known, clause): &(String, Clause)| {
                *known == advantage && clause.curves == lead.curves
            };
            let index = reasons.iter().position(is_same).unwrap_or_else(|| {
                reasons.push((
                    advantage.clone(),
                    Clause::new(lead.curves.clone(), vec![false; count]),
                ));
                reasons.len() - 1
            });
            reasons[index].1.holds[position] = true;
        }
        let winner = &reasons.first()?.1.curves;
        if winner.len() > 1 || reasons.iter().any(|(_, clause)| clause.curves != *winner) {
            return None;
        }
        let mut parts = Vec::new();
        for (advantage, clause) in &reasons {
            parts.push(match reasons.len() {
                1 => advantage.clone(),
                _ => format!("{advantage} {}", self.describe_values(clause, parts.is_empty())),
            });
        }
        let says_something = reasons.iter().all(|(advantage, _)| advantage != "is better");
        (says_something && parts.len() <= MAX_CLAUSES)
            .then(|| format!("{} {}.", self.names(winner), join_with_and(&parts)))
    }

    fn describe_undecided(self) -> Option<String> {
        let panels = self.ranges.asked_panels();
        let is_undecided = |position: usize| {
            panels
                .iter()
                .filter_map(|panel| panel.leads[position].as_ref())
                .any(|lead| lead.is_undecided)
        };
        let clause =
            Clause::new(Vec::new(), (0..self.ranges.values.len()).map(is_undecided).collect());
        (self.ranges.compares_curves() && clause.extent() > 0).then(|| {
            let values = capitalise(&self.describe_values(&clause, true));
            format!("{values}, the best is undecided; more `--replications` may decide it.")
        })
    }
}
