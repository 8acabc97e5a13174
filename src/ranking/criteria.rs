//! Chooses the criteria that rank the alternatives of a study, and their thresholds.
//!
//! - A target is judged in the same peak hours as by `plan`, but scheduled outages are not judged
//!   separately. Batch means have no peak hours.
//! - Metrics that the user names have the thresholds of their kind, and no limits. Before a named
//!   time, the fraction of the faxes that it covers is compared, so that delivering fewer faxes
//!   never wins.
//! - The times of a failover rank nothing by default, but the gate holds them.
//! - Load balance ranks only policies, because spare lines make a load less even.
//! - Two default metrics rank only if they are named. `delivery_time.p95` includes the time until
//!   somebody reads a fax, and `jain.carried` rewards equal traffic on unequal servers.

use super::rule::{Criterion, HarmLimit, Threshold};
use crate::record::alternatives::Dimension;
use crate::record::conclusion::{DEFAULT_BALANCE, FindingsTable};
use crate::record::metrics::Subject;
use crate::record::metrics::{self, Better, DELIVERED_SHARE, MetricSpec, ValueKind};
use crate::record::study_targets::StudyTarget;

pub(super) const PERCENTAGE_POINT: Threshold = Threshold { absolute: 0.01, relative: 0.0 };
const SECONDS: Threshold = Threshold { absolute: 0.1, relative: 0.01 };
/// A backlog varies by more than [`SECONDS`] with any change to a protocol.
const FAILOVER_SECONDS: Threshold = Threshold { absolute: 30.0, relative: 0.1 };
/// One percent of the delivered faxes is one percentage point of their share.
const DELIVERED_FAXES: Threshold = Threshold { absolute: 1.0, relative: 0.01 };
/// A percentage point of availability is over three days a year. This is an hour, and 5 % of the downtime.
const AVAILABILITY: Threshold = Threshold { absolute: 1e-4, relative: 0.05 };
/// Two servers whose loads are as 4 to 3 are this far from an even load, by Jain's index.
const LOAD_BALANCE: Threshold = Threshold { absolute: 0.02, relative: 0.0 };
const OTHER_AMOUNT: Threshold = Threshold { absolute: 1e-9, relative: 0.01 };

/// The default metrics that precede the targets, and those that follow them.
const BEFORE_TARGETS: [&str; 3] = [DELIVERED_SHARE, "undelivered", "lost"];
const AFTER_TARGETS: [&str; 3] = ["duplicates", "late", "late_results"];

/// These metrics rank nothing, since a better policy may need more messages. A new version of the
/// same policy should not.
const MESSAGE_COUNTS: [&str; 3] = ["messages.lan", "messages.pstn", "heartbeats"];

/// The way in which a criterion uses its metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Aspect {
    /// The mean over the whole run.
    Mean,
    /// The same, but it is worth no further runs.
    TieBreaker,
    /// The fraction of its faxes that a time covers.
    Coverage,
    /// The worst of the means over the whole run and in each peak hour, for the target with this index.
    Target(usize),
}

/// A criterion that is measured by one metric of a study.
#[derive(Clone, Copy, Debug)]
pub(crate) struct StudyCriterion {
    pub(crate) metric: usize,
    pub(crate) aspect: Aspect,
    pub(crate) better: Better,
    pub(super) rule: Criterion,
    is_fraction: bool,
}

impl StudyCriterion {
    /// Returns the criterion for the mean of `metric`.
    pub(super) fn of_mean(table: FindingsTable<'_>, metric: usize, better: Better) -> Self {
        let name = &table.plan.metrics[metric].name;
        let kind = MetricSpec::find(name).map_or(ValueKind::Index, |spec| spec.kind);
        let threshold = match kind {
            _ if table.is_load_balance(metric) => LOAD_BALANCE,
            ValueKind::Time(_) if table.is_default_of_failover(metric) => FAILOVER_SECONDS,
            ValueKind::Time(_) => SECONDS,
            ValueKind::Count if better == Better::More => DELIVERED_FAXES,
            ValueKind::Count => Threshold::FAXES,
            ValueKind::Fraction if !metrics::is_about_jobs(name) => AVAILABILITY,
            ValueKind::Fraction => PERCENTAGE_POINT,
            ValueKind::Index | ValueKind::Bytes | ValueKind::Erlang => OTHER_AMOUNT,
        };
        let is_fraction = kind == ValueKind::Fraction;
        Self { metric, aspect: Aspect::Mean, better, rule: Criterion::new(threshold), is_fraction }
    }

    const fn of_coverage(metric: usize) -> Self {
        let rule = Criterion::new(PERCENTAGE_POINT);
        Self { metric, aspect: Aspect::Coverage, better: Better::More, rule, is_fraction: true }
    }

    /// Returns `None` if the study lacks the metric of the target at `index`.
    fn of_target(table: FindingsTable<'_>, index: usize, target: &StudyTarget) -> Option<Self> {
        let mut criterion = Self::of_mean(table, table.position(&target.metric)?, target.better());
        let harm = criterion.harm(target.limit);
        criterion.aspect = Aspect::Target(index);
        criterion.rule.limit = Some(HarmLimit { harm, is_strict: target.is_strict() });
        Some(criterion)
    }

    /// Turns a value into a harm, so that 99 % answered becomes 0.01. It also turns a harm back.
    pub(super) fn harm(self, value: f64) -> f64 {
        match self.better {
            Better::Less => value,
            Better::More if self.is_fraction => 1.0 - value,
            Better::More => -value,
        }
    }

    pub(crate) fn is_same(self, other: Self) -> bool {
        self.metric == other.metric && self.aspect == other.aspect
    }

    /// Returns the limit, if this is a target.
    pub(crate) fn limit(self) -> Option<f64> {
        Some(self.harm(self.rule.limit?.harm))
    }

    /// Returns whether this is a target, and `value` meets it.
    pub(crate) fn is_met(self, value: f64) -> bool {
        self.rule.is_met(self.harm(value))
    }

    /// Returns whether one of two `values` is worse than the other by an amount that matters.
    pub(crate) fn separates(self, values: [f64; 2]) -> bool {
        let [first, second] = values.map(|value| self.harm(value));
        self.rule.is_worse(first, second) || self.rule.is_worse(second, first)
    }
}

/// Returns whether any significant rise in the metric `name` is a regression, however small.
pub(super) fn tolerates_no_rise(name: &str) -> bool {
    matches!(metrics::subject(name), Subject::Lost | Subject::Duplicates)
}

/// The criteria of one dimension of a study.
#[derive(Clone, Debug, Default)]
pub(crate) struct StudyCriteria {
    /// From the most severe down. Those that only the gate judges come last.
    pub(super) all: Vec<StudyCriterion>,
    pub(super) ranked_count: usize,
    /// See [`super::rule::Contest::listing_order`].
    pub(super) listing_order: Vec<usize>,
}

impl StudyCriteria {
    pub(super) fn new(table: FindingsTable<'_>, dimension: Dimension) -> Self {
        if table.has_default_metrics() {
            Self::default_for(table, dimension)
        } else {
            Self::named(table)
        }
    }

    fn default_for(table: FindingsTable<'_>, dimension: Dimension) -> Self {
        let of_name = |name: &str| directed(table, table.position(name)?);
        let mut all: Vec<_> = BEFORE_TARGETS.into_iter().filter_map(of_name).collect();
        for (index, target) in table.limits.iter().enumerate() {
            all.extend(StudyCriterion::of_target(table, index, target));
        }
        if table.limits.is_empty() {
            // An older folder may have the metrics of its targets without their limits.
            all.extend(table.targets.iter().filter_map(|name| of_name(name)));
        }
        all.extend(AFTER_TARGETS.into_iter().filter_map(of_name));
        all.extend(table.delivery_time().and_then(|metric| directed(table, metric)));
        let added = (0..table.plan.metrics.len()).filter(|&metric| table.is_added(metric));
        // The load balance has its own place.
        for metric in
            added.clone().filter(|&metric| table.position(DEFAULT_BALANCE) != Some(metric))
        {
            add_criteria(table, metric, &mut all);
        }
        let is_listed = |&index: &usize| all[index].aspect != Aspect::Coverage;
        let listing_order = (0..all.len()).rev().filter(is_listed).collect();
        // A site with spare lines is less evenly loaded, and no worse for it.
        if let Some(balance) = of_name(DEFAULT_BALANCE)
            && (dimension == Dimension::Policy || table.is_added(balance.metric))
        {
            all.push(StudyCriterion { aspect: Aspect::TieBreaker, ..balance });
        }
        let ranked_count = all.len();
        for metric in
            (0..table.plan.metrics.len()).filter(|&metric| table.is_default_of_failover(metric))
        {
            add_criteria(table, metric, &mut all);
        }
        all.extend(added.filter_map(|metric| of_message_count(table, metric)));
        Self { all, ranked_count, listing_order }
    }

    fn named(table: FindingsTable<'_>) -> Self {
        let mut all = Vec::new();
        let metrics = 0..table.plan.metrics.len();
        for metric in metrics.clone() {
            add_criteria(table, metric, &mut all);
        }
        let ranked_count = all.len();
        let is_listed = |&index: &usize| all[index].aspect != Aspect::Coverage;
        let listing_order = (0..ranked_count).filter(is_listed).collect();
        all.extend(metrics.filter_map(|metric| of_message_count(table, metric)));
        Self { all, ranked_count, listing_order }
    }

    /// Returns the criteria that can make one alternative better than another, most severe first.
    pub(crate) fn ranked(&self) -> &[StudyCriterion] {
        &self.all[..self.ranked_count]
    }
}

/// Adds the criteria for the metric at `index` to `all`, unless it has them.
fn add_criteria(table: FindingsTable<'_>, index: usize, all: &mut Vec<StudyCriterion>) {
    let name = &table.plan.metrics[index].name;
    if metrics::is_time_of_faxes(name) {
        all.push(StudyCriterion::of_coverage(index));
    }
    // The runs in which a time never comes are compared before the times of the others.
    let never = metrics::never_flag(name).and_then(|flag| table.position(flag));
    for metric in never.into_iter().chain([index]) {
        if !all.iter().any(|known| (known.metric, known.aspect) == (metric, Aspect::Mean)) {
            all.extend(directed(table, metric));
        }
    }
}

fn of_message_count(table: FindingsTable<'_>, metric: usize) -> Option<StudyCriterion> {
    let is_count = MESSAGE_COUNTS.contains(&table.plan.metrics[metric].name.as_str());
    is_count.then(|| StudyCriterion::of_mean(table, metric, Better::Less))
}

/// Returns the criterion for the mean of `metric`, if it has a preferred direction.
fn directed(table: FindingsTable<'_>, metric: usize) -> Option<StudyCriterion> {
    Some(StudyCriterion::of_mean(table, metric, table.plan.metrics[metric].better?))
}
