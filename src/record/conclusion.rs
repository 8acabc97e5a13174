//! What a study as a whole says: its worst cases, and which policy does better than the baseline in the worst variation. It is
//! computed once from the study's findings; the terminal, the page and JSON only format it.

use super::metrics::Better;
use super::study::{Finding, Plan};
use crate::ordering::StableSort as _;
use crate::statistics::interval::Interval;
use crate::statistics::significance::PairedVerdict;

/// A policy that no real server could follow. It is never recommended.
pub(crate) const BOUND: &str = "ideal-pool";

/// Counts of harm by the last part of their names, from worst to mildest.
const HARMS: [&str; 7] = ["lost", "doubled", "refused", "abandoned", "given_up", "blocked", "late"];

/// The variation, the policy and the metric of a finding.
pub(crate) type Place = [usize; 3];

/// The conclusion of a study.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Conclusion {
    /// The worst mean of each kind of harm that occurs, the gravest first. If none does, that of the first metric that varies.
    pub(crate) worst: Vec<Place>,
    /// The worst variation: by the gravest harm, and where the intervals of that overlap, by the next.
    pub(crate) variation: usize,
    /// Other variations that may be as bad: their intervals overlap its intervals in all these metrics.
    pub(crate) near_worst: Vec<usize>,
    /// `None` if there is only one policy.
    pub(crate) comparison: Option<Comparison>,
}

/// How the other policies compare with the baseline.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Comparison {
    /// This is the best mean of the gravest metric at which any policy is significantly better: in the worst variation if there is
    /// one, otherwise in another. Wherever that policy is significantly `worse` comes along.
    Better { at: Place, worse: Vec<Place> },
    /// None is significantly better anywhere. These are significantly worse, or differ in a metric that has no better direction.
    Different(Vec<Place>),
    /// No difference is significant. The metric that needs the fewest replications to show one, and how many these are.
    NotSignificant(Option<(usize, f64)>),
    /// Every run of every variation had the same results under all policies.
    Identical,
}

/// The findings of a study with its plan.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Table<'a> {
    pub(crate) plan: &'a Plan,
    pub(crate) findings: &'a [Finding],
}

impl<'a> Table<'a> {
    pub(crate) fn at(&self, place: Place) -> &'a Finding {
        let found = self.findings.iter().find(|it| it.at == place);
        found.expect("one for each metric of each variation under each policy")
    }

    fn of_metric(&self, metric: usize) -> impl Iterator<Item = &'a Finding> + Clone {
        self.findings.iter().filter(move |it| it.at[2] == metric)
    }

    /// Whether a metric is not the same in every run.
    pub(crate) fn varies(&self, metric: usize) -> bool {
        let all: Vec<_> = self.of_metric(metric).collect();
        same_everywhere(&all).is_none() && all.iter().any(|it| it.mean.is_some())
    }

    /// Whether it is significantly better than the baseline, or significantly worse.
    pub(crate) fn is_better(&self, finding: &Finding) -> Option<bool> {
        let is_more =
            finding.difference.filter(|_| is_significant(finding))?.verdict == PairedVerdict::More;
        Some(is_more == (self.plan.metrics[finding.at[2]].better? == Better::More))
    }

    /// Its mean, with the sign that makes a worse one larger. Without a better direction, higher counts as worse.
    pub(crate) fn badness(&self, finding: &Finding) -> Option<f64> {
        let sign =
            if self.plan.metrics[finding.at[2]].better == Some(Better::More) { -1.0 } else { 1.0 };
        finding.mean.map(|mean| sign * mean.value)
    }

    /// Orders metrics: harms by their gravity, then those with a better direction, then the rest.
    fn rank(&self, metric: usize) -> (usize, bool, usize) {
        let measured = &self.plan.metrics[metric];
        (harm(&measured.name).unwrap_or(HARMS.len()), measured.better.is_none(), metric)
    }

    /// The first of the findings with the worst mean of a metric, in the variations that count.
    fn worst_of(&self, metric: usize, counts: &dyn Fn(usize) -> bool) -> Option<&'a Finding> {
        let all = self.of_metric(metric).filter(|it| counts(it.at[0]));
        let scored = all.filter_map(|it| Some((it, self.badness(it)?)));
        scored
            .reduce(|worst, it| if it.1 > worst.1 { it } else { worst })
            .map(|(finding, _)| finding)
    }

    /// The worst variation by these metrics, and the others that may be as bad.
    fn worst_variation(&self, metrics: &mut dyn Iterator<Item = usize>) -> (usize, Vec<usize>) {
        let mut candidates: Vec<_> = (0..self.plan.variations.len()).collect();
        let mut variation = None;
        for metric in metrics {
            let Some(worst) = self.worst_of(metric, &|it| candidates.contains(&it)) else {
                continue;
            };
            let overlaps = |other: &Finding| {
                let both = worst
                    .mean
                    .zip(other.mean)
                    .and_then(|(one, other)| one.interval.zip(other.interval));
                other.at == worst.at
                    || both
                        .is_some_and(|(one, other)| one.low <= other.high && other.low <= one.high)
            };
            let before = candidates.len();
            candidates.retain(|&own| self.worst_of(metric, &|it| it == own).is_some_and(overlaps));
            if variation.is_none() || candidates.len() < before {
                variation = Some(worst.at[0]);
            }
        }
        let variation = variation.unwrap_or(0);
        candidates.retain(|it| *it != variation);
        (variation, candidates)
    }

    fn worst(&self) -> Vec<Place> {
        let mut metrics: Vec<_> = (0..self.plan.metrics.len()).collect();
        metrics.stable_sort_by_key(|&metric| self.rank(metric));
        let all = || metrics.iter().filter_map(|&metric| self.worst_of(metric, &|_| true));
        let harms = all().filter(|it| self.badness(it) > Some(0.0));
        let kinds = harms.filter_map(|it| Some((harm(&self.plan.metrics[it.at[2]].name)?, it.at)));
        let mut kinds: Vec<_> = kinds.collect();
        kinds.dedup_by_key(|(kind, _)| *kind);
        if kinds.is_empty() {
            return all()
                .find(|it| self.varies(it.at[2]))
                .or_else(|| all().next())
                .map(|it| it.at)
                .into_iter()
                .collect();
        }
        kinds.into_iter().map(|(_, place)| place).collect()
    }

    /// The findings of the policies that could be chosen instead of the baseline.
    fn choices(&self) -> impl Iterator<Item = &'a Finding> + Clone {
        let plan = self.plan;
        let is_choice = move |it: usize| {
            it != plan.baseline && (plan.rules.len() == 2 || plan.rules[it] != BOUND)
        };
        self.findings.iter().filter(move |it| is_choice(it.at[1]))
    }

    fn comparison(&self, worst_variation: usize) -> Comparison {
        let worse = || self.choices().filter(|it| self.is_better(it) == Some(false));
        let better = self.choices().filter(|it| self.is_better(it) == Some(true));
        let order = |&Finding { at: [variation, policy, metric], .. }: &Finding| {
            // A gain does not make up for more of a graver harm.
            let does_harm = worse().any(|it| {
                it.at[..2] == [variation, policy] && self.rank(it.at[2]).0 < self.rank(metric).0
            });
            (
                variation != worst_variation,
                does_harm,
                self.rank(metric),
                std::cmp::Reverse(variation),
            )
        };
        let scored = better.map(|it| (order(it), self.badness(it).unwrap_or(0.0), it.at));
        if let Some((.., at)) =
            scored.min_by(|one, other| one.0.cmp(&other.0).then(one.1.total_cmp(&other.1)))
        {
            return Comparison::Better {
                at,
                worse: worse().map(|it| it.at).filter(|it| it[1] == at[1]).collect(),
            };
        }
        let others = || self.findings.iter().filter(|it| it.at[1] != self.plan.baseline);
        let mut significant: Vec<_> =
            others().filter(|it| is_significant(it)).map(|it| it.at).collect();
        if !significant.is_empty() {
            significant.stable_sort_by_key(|at| (self.rank(at[2]), at[0] != worst_variation));
            return Comparison::Different(significant);
        }
        if others().all(|it| it.difference.is_none_or(|it| it.verdict == PairedVerdict::Same)) {
            return Comparison::Identical;
        }
        let needed = others().filter_map(|it| Some((it.at[2], replications_needed(it)?)));
        Comparison::NotSignificant(needed.min_by(|one, other| one.1.total_cmp(&other.1)))
    }
}

impl Conclusion {
    pub(crate) fn new(table: Table<'_>) -> Self {
        let worst = table.worst();
        let (variation, near_worst) = table.worst_variation(&mut worst.iter().map(|at| at[2]));
        let comparison = (table.plan.rules.len() > 1).then(|| table.comparison(variation));
        Self { worst, variation, near_worst, comparison }
    }
}

/// The gravity of the harm that a metric counts; 0 is the gravest.
pub(crate) fn harm(metric: &str) -> Option<usize> {
    HARMS.iter().position(|harm| metric.rsplit('.').next() == Some(harm))
}

/// Whether it differs significantly from the baseline.
pub(crate) fn is_significant(finding: &Finding) -> bool {
    finding
        .difference
        .is_some_and(|it| matches!(it.verdict, PairedVerdict::More | PairedVerdict::Less))
}

/// The replications with which a difference of the observed size would be significant: an interval is half as wide with four times
/// as many. `None` if no difference was observed.
fn replications_needed(finding: &Finding) -> Option<f64> {
    let difference = finding.difference.filter(|it| it.value.abs() > 0.0)?;
    let Interval { low, high } = difference.interval?;
    let times = ((high - low) / 2.0 / difference.value.abs()).max(1.0);
    Some(times * times * finding.mean?.count as f64)
}

/// The value that a metric has in every run, if it is one.
pub fn same_everywhere(found: &[&Finding]) -> Option<f64> {
    let only = |finding: &&Finding| {
        let mean = finding.mean?;
        let Interval { low, high } = mean.interval?;
        (low.total_cmp(&high).is_eq()).then_some(mean.value)
    };
    let first = found.first().and_then(only)?;
    let is_first = |value: f64| value.total_cmp(&first).is_eq();
    found.iter().all(|finding| only(finding).is_some_and(is_first)).then_some(first)
}
