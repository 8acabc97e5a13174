//! Arranges a sweep along its x axis: who leads at each value, and who meets the targets there.
//!
//! A *curve* is one alternative at all values. A *panel* holds the curves that are compared with each other.

use super::{CriterionValue, RankedStudy, Ranking, StudyCriterion};
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::record::alternatives::{Alternative, Dimension, Setting, Sweep};

/// Whether one or several targets are met.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Attainment {
    /// By the means.
    pub(crate) is_met: bool,
    /// Whether the confidence intervals also allow the opposite.
    pub(crate) is_borderline: bool,
}

impl Attainment {
    pub(crate) fn of(value: &CriterionValue) -> Self {
        Self { is_met: value.is_met(), is_borderline: value.is_borderline() }
    }

    /// Returns whether all of `parts` are met, or `None` if there are none.
    pub(crate) fn of_all(parts: impl Iterator<Item = Self>) -> Option<Self> {
        parts.reduce(|first, second| match (first.is_met, second.is_met) {
            (true, true) => {
                Self { is_met: true, is_borderline: first.is_borderline || second.is_borderline }
            }
            (false, false) => {
                Self { is_met: false, is_borderline: first.is_borderline && second.is_borderline }
            }
            (false, true) => first,
            (true, false) => second,
        })
    }
}

/// The result of one ranking at one value.
#[derive(Clone, Debug)]
pub(crate) struct Lead {
    /// The indices of the curves that lead. Empty if no curve is clearly behind.
    pub(crate) curves: Vec<usize>,
    /// The criterion that separates the leaders from the best of the others.
    pub(crate) reason: Option<StudyCriterion>,
    pub(crate) is_undecided: bool,
}

#[derive(Clone, Debug)]
pub(crate) struct Curve {
    /// One of its members, for its name.
    pub(crate) sample: Alternative,
    /// At each value, unless the study leaves it out.
    pub(crate) members: Vec<Option<Alternative>>,
    pub(crate) is_reference: bool,
    /// The tuned settings that set it apart from the other curves of its policy.
    pub(crate) settings: Vec<Setting>,
    /// Whether the swept key is a setting that its policy does not read.
    pub(crate) is_flat: bool,
}

#[derive(Debug)]
pub(crate) struct Panel {
    /// The values of other keys that all its curves share.
    pub(crate) settings: Vec<Setting>,
    pub(crate) curves: Vec<Curve>,
    /// At each value, if one ranking compares the curves there.
    pub(crate) leads: Vec<Option<Lead>>,
}

pub(crate) struct SweepRanges<'a> {
    study: &'a RankedStudy<'a>,
    pub(crate) sweep: &'a Sweep,
    /// The respect in which the curves of a panel differ.
    pub(crate) dimension: Dimension,
    /// The distinct values in ascending order, and how they were written.
    pub(crate) values: Vec<f64>,
    pub(crate) labels: Vec<String>,
    /// All have the same curves in the same order. If the curves are variations, that of the main policy is first.
    pub(crate) panels: Vec<Panel>,
}

impl<'a> SweepRanges<'a> {
    /// Returns `None` unless `study` has a numeric axis.
    pub(crate) fn of(study: &'a RankedStudy<'a>) -> Option<Self> {
        let sweep = study.x_axis.as_ref()?;
        let plan = study.table.plan;
        let compares_policies = study.compares_policies()
            && (study.subject == Dimension::Policy || plan.compares_files());
        let dimension = if compares_policies || !sweep.has_other_keys() {
            Dimension::Policy
        } else {
            Dimension::Variation
        };
        let mut points: Vec<_> =
            sweep.axis.values.iter().copied().zip(sweep.labels.iter().cloned()).collect();
        points.stable_sort_by(|first, second| first.0.total_cmp(&second.0));
        points.dedup_by(|first, second| first.0.total_cmp(&second.0).is_eq());
        let (values, labels) = points.into_iter().unzip();
        let mut ranges = Self { study, sweep, dimension, values, labels, panels: Vec::new() };
        ranges.panels = ranges.arrange();
        Some(ranges)
    }

    fn arrange(&self) -> Vec<Panel> {
        let mut panels = match self.dimension {
            Dimension::Policy => self.panels_of_policies(),
            Dimension::Variation => self.panels_of_variations(),
        };
        let mut rankings = CompactMap::new();
        if !self.study.criteria_of(self.dimension).is_empty() {
            for ranking in self.study.rankings(self.dimension) {
                rankings.extend(ranking.group.members.iter().map(|&member| (member, ranking)));
            }
        }
        for panel in &mut panels {
            let positions = 0..self.values.len();
            panel.leads =
                positions.map(|position| lead_at(&panel.curves, position, &rankings)).collect();
        }
        panels
    }

    /// Returns a panel for each value of the other keys, with a curve for each policy and its tuned settings.
    fn panels_of_policies(&self) -> Vec<Panel> {
        let RankedStudy { table, tuning, .. } = self.study;
        let mut curves: Vec<Curve> = Vec::new();
        let mut conditions = Vec::new();
        let mut indices = CompactMap::new();
        let mut places = Vec::new();
        for policy in 0..table.plan.policies.len() {
            for (variation, others) in self.sweep.other_settings.iter().enumerate() {
                let (mut settings, condition): (Vec<_>, Vec<_>) =
                    others.iter().cloned().partition(|setting| tuning.is_tuned(&setting.path));
                settings.retain(|setting| tuning.reads(policy, &setting.path));
                let panel = *indices.entry(condition.clone()).or_insert(conditions.len());
                if panel == conditions.len() {
                    conditions.push(condition);
                }
                let member = Alternative { variation, policy };
                let known = curves
                    .iter()
                    .position(|curve| curve.sample.policy == policy && curve.settings == settings);
                places.push((panel, known.unwrap_or(curves.len()), member));
                if known.is_none() {
                    curves.push(Curve { settings, ..self.empty_curve(member) });
                }
            }
        }
        let mut panels: Vec<_> = conditions
            .into_iter()
            .map(|settings| Panel { settings, curves: curves.clone(), leads: Vec::new() })
            .collect();
        for (panel, curve, member) in places {
            panels[panel].curves[curve].members[self.position(member)] =
                Some(tuning.original(member));
        }
        panels
    }

    /// Returns a panel for each policy, with a curve for each value of the other keys.
    fn panels_of_variations(&self) -> Vec<Panel> {
        let mut panels = Vec::new();
        for policy in 0..self.study.table.plan.policies.len() {
            let mut curves = Vec::new();
            let mut indices = CompactMap::new();
            for (variation, remainder) in self.sweep.remainders.iter().enumerate() {
                let member = Alternative { variation, policy };
                let index = *indices.entry(remainder).or_insert(curves.len());
                if index == curves.len() {
                    curves.push(self.empty_curve(member));
                }
                curves[index].members[self.position(member)] = Some(member);
            }
            panels.push(Panel { settings: Vec::new(), curves, leads: Vec::new() });
        }
        panels[..=self.study.main_policy].rotate_right(1);
        panels
    }

    fn empty_curve(&self, sample: Alternative) -> Curve {
        let RankedStudy { table, tuning, .. } = self.study;
        let policies = &self.study.rankings(Dimension::Policy)[0].group;
        let key = &self.sweep.axis.path;
        Curve {
            sample,
            members: vec![None; self.values.len()],
            is_reference: self.dimension == Dimension::Policy
                && policies.is_reference(sample, table.plan),
            settings: Vec::new(),
            is_flat: tuning.is_tuned(key) && !tuning.reads(sample.policy, key),
        }
    }

    /// Returns the index of the value at which `member` runs.
    fn position(&self, member: Alternative) -> usize {
        self.values.partition_point(|&value| value < self.sweep.axis.values[member.variation])
    }

    /// Returns the panels that the user asks about.
    pub(crate) fn asked_panels(&self) -> &[Panel] {
        let is_only_first =
            self.dimension == Dimension::Variation && self.study.only_policy.is_some();
        if is_only_first { &self.panels[..1] } else { &self.panels }
    }

    /// Returns the indices of the curves that the user asks about.
    pub(crate) fn asked_curves(&self) -> Vec<usize> {
        let curves = &self.panels[0].curves;
        match self.study.only_policy {
            Some(policy) if self.dimension == Dimension::Policy => vec![policy],
            _ => (0..curves.len()).filter(|&index| !curves[index].is_reference).collect(),
        }
    }

    /// Returns whether the question is which curve is best.
    pub(crate) fn compares_curves(&self) -> bool {
        self.asked_curves().len() > 1 && self.panels[0].leads.iter().any(Option::is_some)
    }

    /// Returns whether `curve` meets all targets, at each value.
    pub(crate) fn attainments(&self, curve: &Curve) -> Vec<Option<Attainment>> {
        let of_member = |member: &Option<Alternative>| {
            Attainment::of_all(self.study.target_values((*member)?).map(Attainment::of))
        };
        curve.members.iter().map(of_member).collect()
    }

    /// Returns whether the curve at `index` meets all targets in all asked panels, at each value.
    pub(crate) fn common_attainments(&self, index: usize) -> Vec<Option<Attainment>> {
        let by_panel: Vec<_> = self
            .asked_panels()
            .iter()
            .map(|panel| self.attainments(&panel.curves[index]))
            .collect();
        let at_value =
            |position: usize| Attainment::of_all(by_panel.iter().filter_map(|own| own[position]));
        (0..self.values.len()).map(at_value).collect()
    }

    pub(crate) fn asked_leads(&self) -> impl Iterator<Item = &Lead> {
        self.asked_panels().iter().flat_map(|panel| &panel.leads).flatten()
    }

    /// Returns the target that asked curves most often miss next to a value at which they meet all.
    pub(crate) fn limiting_target(&self) -> Option<StudyCriterion> {
        let mut limits = Vec::new();
        for panel in self.asked_panels() {
            for curve in self.asked_curves().into_iter().map(|index| &panel.curves[index]) {
                let attainments = self.attainments(curve);
                for (position, member) in curve.members.iter().enumerate() {
                    let neighbours = &attainments
                        [position.saturating_sub(1)..self.values.len().min(position + 2)];
                    if let Some(member) = member
                        && neighbours.iter().flatten().any(|neighbour| neighbour.is_met)
                    {
                        let missed =
                            self.study.target_values(*member).filter(|value| !value.is_met());
                        limits.extend(missed.map(|value| value.criterion));
                    }
                }
            }
        }
        most_frequent(&limits)
    }

    /// Returns what the sweep's first chart shows: the limiting target, or else the most frequent reason.
    pub(crate) fn main_criterion(&self) -> Option<StudyCriterion> {
        let reasons: Vec<_> = self.asked_leads().filter_map(|lead| lead.reason).collect();
        self.limiting_target().or_else(|| most_frequent(&reasons))
    }

    /// Returns the metric of that chart, unless it would have no strip.
    pub(crate) fn main_metric(&self) -> Option<usize> {
        if self.study.ranking_of_settings().is_some() {
            return None;
        }
        let table = self.study.table;
        let mut curves = self.asked_panels().iter().flat_map(|panel| &panel.curves);
        let has_targets = curves.any(|curve| self.attainments(curve).iter().any(Option::is_some));
        let fallback = if table.has_default_metrics() { table.delivery_time() } else { Some(0) };
        let metric = self.main_criterion().map(|criterion| criterion.metric).or(fallback);
        if has_targets || self.asked_leads().next().is_some() { metric } else { None }
    }

    /// Returns whether a peak hour gives any value of `target`.
    pub(crate) fn has_peak_hours(&self, target: StudyCriterion) -> bool {
        let curves = self.asked_panels().iter().flat_map(|panel| &panel.curves);
        let mut members = curves.flat_map(|curve| curve.members.iter().flatten());
        members.any(|&member| {
            self.study.judged_value(member, target).is_some_and(|value| value.is_of_peak_hour)
        })
    }
}

impl RankedStudy<'_> {
    pub(crate) fn has_several_panels(&self) -> bool {
        SweepRanges::of(self).is_some_and(|ranges| ranges.panels.len() > 1)
    }
}

/// Returns the lead among `curves` at `position`, if one of the `rankings` has exactly their members there.
fn lead_at(
    curves: &[Curve],
    position: usize,
    rankings: &CompactMap<Alternative, &Ranking>,
) -> Option<Lead> {
    let members: Vec<_> = curves.iter().filter_map(|curve| curve.members[position]).collect();
    let ranking = rankings.get(members.first()?)?;
    let has_same_members = ranking.group.members.len() == members.len()
        && members.iter().all(|member| ranking.group.members.contains(member));
    if members.len() < 2 || !has_same_members {
        return None;
    }
    let winners = ranking.winners();
    let is_winner =
        |&index: &usize| curves[index].members[position].is_some_and(|own| winners.contains(&own));
    let first_loser =
        ranking.behind.iter().find(|win| !winners.is_empty() && !winners.contains(&win.loser()));
    Some(Lead {
        curves: (0..curves.len()).filter(is_winner).collect(),
        reason: first_loser.map(|win| win.reason.criterion),
        is_undecided: !ranking.open_contests.is_empty(),
    })
}

/// Returns the first of the most frequent `criteria`.
fn most_frequent(criteria: &[StudyCriterion]) -> Option<StudyCriterion> {
    let mut counts: Vec<(StudyCriterion, usize)> = Vec::new();
    for &criterion in criteria {
        match counts.iter_mut().find(|(known, _)| known.is_same(criterion)) {
            Some((_, count)) => *count += 1,
            None => counts.push((criterion, 1)),
        }
    }
    counts.into_iter().rev().max_by_key(|&(_, count)| count).map(|(criterion, _)| criterion)
}
