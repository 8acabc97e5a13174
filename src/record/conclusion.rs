//! The overall conclusion of a study: its worst cases, and which policy, if any, beats the baseline
//! policy. The conclusion is computed once from the study's findings; the console, HTML and JSON
//! outputs only format it.
//!
//! A finding is the result for one metric, in one variation of the scenario, under one policy. Its
//! field `at` holds the indices `[variation, policy, metric]`. A harm is a bad outcome for a fax,
//! such as being lost or late. The plan's field `policies` lists the policies.

use super::metrics::{self, Better, DELIVERED_SHARE, MAX_LEFT_OUT};
use super::study::{Finding, StudyPlan};
use super::study_targets::StudyTarget;
use crate::base::ordering::{CompactSet, StableSort as _};
use crate::base::statistics::interval::Interval;
use crate::base::statistics::significance::PairedVerdict;
use crate::record::metrics::Subject;

/// The name of the idealised reference policy. No real server could implement it, so it is
/// recommended only if it is the sole alternative to the baseline.
pub(crate) const IDEAL_POLICY: &str = "ideal-pool";

/// The first metrics of a study that names none. Their
/// positions are part of the charts' file names.
pub(crate) const DEFAULT_METRICS: [&str; 10] = [
    "rejected",
    "failed",
    "lost",
    "duplicates",
    "late",
    "takeovers",
    "delivery_time.p95",
    "jain.carried",
    "load_balance",
    "undelivered",
];

/// The harms that rank a study of the [`DEFAULT_METRICS`], from most to least severe.
pub(crate) const DEFAULT_HARMS: [&str; 4] = ["undelivered", "lost", "duplicates", "late"];

/// The measure of load balance that ranks such a study.
pub(crate) const DEFAULT_BALANCE: &str = "load_balance";

/// The harms among named metrics, from most to least severe. Each is matched against the part of a
/// metric's name after the last dot. `given_up` counts faxes whose
/// outcome is unknown.
const HARMS: [Subject; 8] = [
    Subject::Lost,
    Subject::Duplicates,
    Subject::Rejected,
    Subject::Failed,
    Subject::GivenUp,
    Subject::Blocked,
    Subject::Late,
    Subject::LateResults,
];

/// Returns the default metric whose part `name` plays. Stored studies may have `late_results` for `late`.
fn default_role(name: &str) -> &str {
    if name == "late_results" { "late" } else { name }
}

const LOAD_BALANCE_PREFIXES: [&str; 4] =
    ["load_balance", "jain.", "cv.carried", "max_to_mean.carried"];

/// The indices of a finding's variation, policy and metric, in that order.
pub(crate) type FindingIndex = [usize; 3];

/// The conclusion of a study.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Conclusion {
    /// The finding with the worst mean for each kind of harm that occurs, most severe first. If no
    /// harm occurs, the worst finding of the first metric that varies.
    pub(crate) worst_findings: Vec<FindingIndex>,
    /// The index of the variation with the worst mean of the most severe harm. Where confidence
    /// intervals overlap, the next most severe harm decides.
    pub(crate) worst_variation: usize,
    /// Other variations that may be as bad: their confidence intervals overlap those of the worst
    /// variation in all metrics of `worst_findings`.
    pub(crate) near_worst: Vec<usize>,
    /// `None` if there is only one policy.
    pub(crate) comparison: Option<Comparison>,
}

/// How the other policies compare with the baseline. It serves only `findings.comparison` in JSON, and
/// ranks nothing.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Comparison {
    /// A policy is significantly better. `at` is the finding that shows this best, chosen by these
    /// preferences, in order:
    ///
    /// 1. It is in the worst variation.
    /// 2. Its policy does not increase a more severe harm in the same variation.
    /// 3. It has the most severe metric.
    /// 4. It is in the latest variation of the plan.
    /// 5. It has the best mean.
    ///
    /// `worse` lists the findings in which the same policy is significantly worse.
    Better {
        at: FindingIndex,
        worse: Vec<FindingIndex>,
    },
    /// No policy that can be recommended is significantly better anywhere, but these findings
    /// differ significantly from the baseline. Each is worse, belongs to the idealised policy, or
    /// has a metric without a preferred direction.
    Different(Vec<FindingIndex>),
    NotSignificant,
    /// Every run of every variation had the same results under all policies.
    Identical,
}

/// The findings of a study with its plan. Each finding's `at` is a [`FindingIndex`]:
/// `[variation, policy, metric]`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FindingsTable<'a> {
    pub(crate) plan: &'a StudyPlan,
    pub(crate) findings: &'a [Finding],
    /// In a study of the default metrics, those of the targets.
    pub(crate) targets: &'a [String],
    /// Those targets with their limits, if these are known.
    pub(crate) limits: &'a [StudyTarget],
    /// The metrics that the user has added to the default ones.
    pub(crate) added: &'a [String],
    /// The findings that leave out over [`MAX_LEFT_OUT`] of their faxes, in order, each with that
    /// fraction.
    pub(crate) partial: &'a [(FindingIndex, f64)],
}

impl<'a> FindingsTable<'a> {
    /// Returns the fraction of its faxes that a finding leaves out, if that needs a mark.
    pub(crate) fn left_out(&self, index: FindingIndex) -> Option<f64> {
        let position = self.partial.binary_search_by_key(&index, |(at, _)| *at).ok()?;
        Some(self.partial[position].1)
    }

    pub(crate) fn position(&self, name: &str) -> Option<usize> {
        self.plan.metrics.iter().position(|metric| metric.name == name)
    }

    /// Returns the last metric that is a delivery time. Of the default metrics, that one ranks.
    pub(crate) fn delivery_time(&self) -> Option<usize> {
        self.plan.metrics.iter().rposition(|metric| metrics::is_delivery_time(&metric.name))
    }

    /// Returns whether any mean could be different with other seeds.
    pub(crate) fn has_sampling_error(self) -> bool {
        let mut means = self.findings.iter().filter_map(|finding| finding.mean);
        means.any(|mean| mean.interval.is_none_or(|interval| interval.low < interval.high))
    }

    pub(crate) fn get(&self, index: FindingIndex) -> &'a Finding {
        // A study lists its findings by variation, metric and policy. A caller of the library may not.
        let [variation, policy, metric] = index;
        let usual = self.findings.get(
            (variation * self.plan.metrics.len() + metric) * self.plan.policies.len() + policy,
        );
        let finding = usual.into_iter().chain(self.findings).find(|finding| finding.at == index);
        finding.expect("every variation, policy and metric has a finding")
    }

    pub(crate) fn for_metric(&self, metric: usize) -> impl Iterator<Item = &'a Finding> + Clone {
        self.findings.iter().filter(move |it| it.at[2] == metric)
    }

    /// Returns whether `metric` differs between runs.
    pub(crate) fn varies(&self, metric: usize) -> bool {
        let findings: Vec<_> = self.for_metric(metric).collect();
        constant_value(&findings).is_none() && findings.iter().any(|it| it.mean.is_some())
    }

    /// Returns `Some(true)` if `finding` is significantly better than the baseline, `Some(false)`
    /// if it is significantly worse, and `None` otherwise.
    pub(crate) fn is_better(&self, finding: &Finding) -> Option<bool> {
        let is_higher =
            finding.difference.filter(|_| is_significant(finding))?.verdict == PairedVerdict::More;
        Some(is_higher == (self.plan.metrics[finding.at[2]].better? == Better::More))
    }

    /// Returns the mean of `finding`, signed so that larger is worse. For a metric without a
    /// preferred direction, higher counts as worse.
    pub(crate) fn badness(&self, finding: &Finding) -> Option<f64> {
        let sign =
            if self.plan.metrics[finding.at[2]].better == Some(Better::More) { -1.0 } else { 1.0 };
        finding.mean.map(|mean| sign * mean.value)
    }

    pub(crate) fn has_default_metrics(&self) -> bool {
        let mut names = self.plan.metrics.iter().map(|metric| default_role(&metric.name));
        names.by_ref().take(DEFAULT_METRICS.len()).eq(DEFAULT_METRICS)
            && names.next().is_none_or(|name| name == DELIVERED_SHARE)
    }

    /// Returns the severity rank of the harm that `metric` counts, where 0 is the most severe.
    pub(crate) fn harm_rank(&self, metric: usize) -> Option<usize> {
        let name = &self.plan.metrics[metric].name;
        if !self.has_default_metrics() {
            return named_harm_rank(name);
        }
        let own_rank = DEFAULT_HARMS.iter().position(|&harm| harm == default_role(name));
        own_rank.or(named_harm_rank(name).map(|rank| DEFAULT_HARMS.len() + rank))
    }

    /// Returns whether `metric` is a time of a failover in a study of the default metrics.
    pub(crate) fn is_default_of_failover(&self, metric: usize) -> bool {
        self.has_default_metrics() && metrics::is_of_failover(&self.plan.metrics[metric].name)
    }

    pub(crate) fn is_added(&self, metric: usize) -> bool {
        self.added.contains(&self.plan.metrics[metric].name)
    }

    /// Returns whether `metric` only says why faxes are undelivered, in a study that ranks by their sum.
    pub(crate) fn is_breakdown(&self, metric: usize) -> bool {
        self.has_default_metrics() && self.harm_rank(metric) >= Some(DEFAULT_HARMS.len())
    }

    /// Returns whether `metric` is in a study of the default metrics without being shown in its ranking.
    pub(crate) fn is_superseded(&self, metric: usize) -> bool {
        self.has_default_metrics()
            && self.plan.metrics[metric].better.is_some()
            && !self.is_breakdown(metric)
            && !self.default_order().contains(&metric)
    }

    /// Returns the metrics that rank a study of the default metrics, with the harms first.
    fn default_order(&self) -> Vec<usize> {
        let mut names = vec![DELIVERED_SHARE];
        names.extend(DEFAULT_HARMS);
        names.push("late_results");
        names.extend(self.targets.iter().map(String::as_str));
        let further = self.plan.metrics[DEFAULT_METRICS.len()..].iter().map(|metric| &*metric.name);
        names.extend(further.filter(|name| !metrics::is_of_failover(name)));
        names.extend(self.added.iter().map(String::as_str));
        names.push(DEFAULT_BALANCE);
        let mut order = Vec::new();
        for metric in names.into_iter().filter_map(|name| self.position(name)) {
            if self.plan.metrics[metric].better.is_some() && !order.contains(&metric) {
                order.push(metric);
            }
        }
        order
    }

    /// Returns a sort key for `metric` that puts harms first, by severity, then other metrics with
    /// a preferred direction, then the rest. The key's first element is the rank of the harm.
    fn severity_key(&self, metric: usize) -> (usize, bool, usize) {
        let study_metric = &self.plan.metrics[metric];
        let harm_rank = self.harm_rank(metric).unwrap_or(usize::MAX);
        if !self.has_default_metrics() {
            // Servers of different sizes are not meant to carry equal traffic.
            let is_minor = study_metric.better.is_none() || study_metric.name == "jain.carried";
            return (harm_rank, is_minor, metric);
        }
        match self.default_order().iter().position(|&ranked| ranked == metric) {
            Some(position) if study_metric.name == DELIVERED_SHARE => (0, false, position),
            Some(position) => (harm_rank, false, position),
            None => (harm_rank, true, metric),
        }
    }

    /// Returns whether `metric` says how evenly the servers share the work, and not how faxes fare.
    pub(crate) fn is_load_balance(&self, metric: usize) -> bool {
        let name = &self.plan.metrics[metric].name;
        LOAD_BALANCE_PREFIXES.iter().any(|prefix| name.starts_with(prefix))
    }

    /// Returns the first finding with the worst mean of `metric`, among the variations for which
    /// `include` is true.
    fn worst_finding(&self, metric: usize, include: &dyn Fn(usize) -> bool) -> Option<&'a Finding> {
        let included = self.for_metric(metric).filter(|it| include(it.at[0]));
        let scored = included.filter_map(|it| Some((it, self.badness(it)?)));
        scored
            .reduce(|worst, it| if it.1 > worst.1 { it } else { worst })
            .map(|(finding, _)| finding)
    }

    /// Returns the worst variation, and the other variations that may be as bad. Each of `metrics`
    /// in turn eliminates the variations whose confidence interval does not overlap that of the
    /// worst remaining one.
    fn worst_variation(&self, metrics: &mut dyn Iterator<Item = usize>) -> (usize, Vec<usize>) {
        let mut candidates: Vec<_> = (0..self.plan.variations.len()).collect();
        let mut worst_so_far = None;
        for metric in metrics {
            let Some(worst) = self.worst_finding(metric, &|it| candidates.contains(&it)) else {
                continue;
            };
            let overlaps = |other: &Finding| {
                let intervals = worst
                    .mean
                    .zip(other.mean)
                    .and_then(|(first, other)| first.interval.zip(other.interval));
                other.at == worst.at
                    || intervals.is_some_and(|(first, other)| {
                        first.low <= other.high && other.low <= first.high
                    })
            };
            let count_before = candidates.len();
            candidates.retain(|&candidate| {
                self.worst_finding(metric, &|it| it == candidate).is_some_and(overlaps)
            });
            if worst_so_far.is_none() || candidates.len() < count_before {
                worst_so_far = Some(worst.at[0]);
            }
        }
        let variation = worst_so_far.unwrap_or(0);
        candidates.retain(|it| *it != variation);
        (variation, candidates)
    }

    /// Returns the findings for [`Conclusion::worst_findings`].
    fn worst_findings(&self) -> Vec<FindingIndex> {
        let mut metrics: Vec<_> = (0..self.plan.metrics.len()).collect();
        metrics.stable_sort_by_key(|&metric| self.severity_key(metric));
        let worst_by_metric =
            || metrics.iter().filter_map(|&metric| self.worst_finding(metric, &|_| true));
        let nonzero_findings = worst_by_metric().filter(|it| self.badness(it) > Some(0.0));
        let worst_by_harm =
            nonzero_findings.filter_map(|it| Some((self.harm_rank(it.at[2])?, it.at)));
        let mut worst_by_harm: Vec<_> = worst_by_harm.collect();
        worst_by_harm.dedup_by_key(|(kind, _)| *kind);
        if worst_by_harm.is_empty() {
            return self
                .worst_without_harm()
                .or_else(|| worst_by_metric().find(|it| self.varies(it.at[2])))
                .or_else(|| worst_by_metric().next())
                .map(|it| it.at)
                .into_iter()
                .collect();
        }
        worst_by_harm.into_iter().map(|(_, index)| index).collect()
    }

    /// Returns the finding that says most about a study of the default metrics in which no fax is harmed:
    /// the share of faxes delivered if many are unfinished, or else the delivery time.
    fn worst_without_harm(&self) -> Option<&'a Finding> {
        if !self.has_default_metrics() {
            return None;
        }
        let share = self.position(DELIVERED_SHARE);
        if let Some(worst) = share.and_then(|share| self.worst_finding(share, &|_| true))
            && worst.mean.is_some_and(|mean| mean.value < 1.0 - MAX_LEFT_OUT)
        {
            return Some(worst);
        }
        self.worst_finding(self.delivery_time()?, &|_| true)
            .filter(|finding| self.varies(finding.at[2]))
    }

    /// Returns the findings of the policies that could be chosen instead of the baseline. The ideal
    /// policy counts only if it is the sole other policy.
    fn alternatives(&self) -> impl Iterator<Item = &'a Finding> + Clone {
        let plan = self.plan;
        let is_alternative = move |it: usize| {
            it != plan.baseline && (plan.policies.len() == 2 || plan.policies[it] != IDEAL_POLICY)
        };
        self.findings.iter().filter(move |it| is_alternative(it.at[1]))
    }

    /// The differences of the findings in `indecisive` make no policy better or worse.
    fn compare_policies(
        &self,
        worst_variation: usize,
        indecisive: &CompactSet<FindingIndex>,
    ) -> Comparison {
        let decisive = self.alternatives().filter(|finding| {
            !indecisive.contains(&finding.at) && !self.is_superseded(finding.at[2])
        });
        let worse: Vec<_> =
            decisive.clone().filter(|finding| self.is_better(finding) == Some(false)).collect();
        let worse = || worse.iter();
        let better = decisive.filter(|finding| {
            self.is_better(finding) == Some(true) && !self.is_breakdown(finding.at[2])
        });
        let sort_key = |&Finding { at: [variation, policy, metric], .. }: &Finding| {
            // A gain does not make up for an increase in a more severe harm.
            let worsens_severer_harm = worse().any(|it| {
                it.at[..2] == [variation, policy]
                    && self.severity_key(it.at[2]).0 < self.severity_key(metric).0
            });
            (
                variation != worst_variation,
                worsens_severer_harm,
                self.severity_key(metric),
                std::cmp::Reverse(variation),
            )
        };
        let scored = better.map(|it| (sort_key(it), self.badness(it).unwrap_or(0.0), it.at));
        if let Some((.., at)) =
            scored.min_by(|first, other| first.0.cmp(&other.0).then(first.1.total_cmp(&other.1)))
        {
            return Comparison::Better {
                at,
                worse: worse().map(|it| it.at).filter(|it| it[1] == at[1]).collect(),
            };
        }
        let non_baseline_findings =
            || self.findings.iter().filter(|it| it.at[1] != self.plan.baseline);
        let mut significant: Vec<_> =
            non_baseline_findings().filter(|it| is_significant(it)).map(|it| it.at).collect();
        if !significant.is_empty() {
            significant
                .stable_sort_by_key(|at| (self.severity_key(at[2]), at[0] != worst_variation));
            return Comparison::Different(significant);
        }
        if non_baseline_findings()
            .all(|it| it.difference.is_none_or(|it| it.verdict == PairedVerdict::Same))
        {
            return Comparison::Identical;
        }
        Comparison::NotSignificant
    }
}

impl Conclusion {
    /// The differences of the findings in `indecisive` make no policy better or worse.
    pub(crate) fn new(table: FindingsTable<'_>, indecisive: &CompactSet<FindingIndex>) -> Self {
        let worst = table.worst_findings();
        let (variation, near_worst) = table.worst_variation(&mut worst.iter().map(|at| at[2]));
        let comparison =
            (table.plan.policies.len() > 1).then(|| table.compare_policies(variation, indecisive));
        Self { worst_findings: worst, worst_variation: variation, near_worst, comparison }
    }
}

fn named_harm_rank(metric: &str) -> Option<usize> {
    HARMS.iter().position(|&harm| metrics::subject(metric) == harm)
}

/// Returns whether `finding` differs significantly from the baseline.
pub(crate) fn is_significant(finding: &Finding) -> bool {
    finding
        .difference
        .is_some_and(|it| matches!(it.verdict, PairedVerdict::More | PairedVerdict::Less))
}

/// Returns the metric's value if it is the same in every run of all `findings`.
pub(crate) fn constant_value(findings: &[&Finding]) -> Option<f64> {
    // A confidence interval of zero width means that all runs had the same value.
    let single_value = |finding: &&Finding| {
        let mean = finding.mean?;
        let Interval { low, high } = mean.interval?;
        (low.total_cmp(&high).is_eq()).then_some(mean.value)
    };
    let first = findings.first().and_then(single_value)?;
    let equals_first = |value: f64| value.total_cmp(&first).is_eq();
    findings.iter().all(|finding| single_value(finding).is_some_and(equals_first)).then_some(first)
}
