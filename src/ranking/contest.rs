//! Measures the alternatives of one group in the criteria of a study.

use super::criteria::{Aspect, StudyCriteria, StudyCriterion};
use super::differences::difference_of_findings;
use super::rule::{Contest, Criterion, Pair};
use super::series::{AlternativeRuns, Series, StudentBounds};
use crate::base::statistics::interval::{DEFAULT_CONFIDENCE, Interval, MeanEstimate};
use crate::base::statistics::significance::{Difference, PairedVerdict};
use crate::record::alternatives::Alternative;
use crate::record::conclusion::FindingsTable;
use crate::record::metrics::{self, Better, DELIVERED_SHARE};

/// The value by which an alternative is judged in one criterion.
#[derive(Clone, Copy, Debug)]
pub(crate) struct JudgedValue {
    pub(crate) mean: f64,
    /// Whether a peak hour gives it, because that is worse than the whole run.
    pub(crate) is_of_peak_hour: bool,
}

/// Two alternatives in one criterion.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Contrast {
    pub(crate) own: Alternative,
    pub(crate) other: Alternative,
    pub(crate) criterion: StudyCriterion,
    /// The values of `own` and of `other`.
    pub(crate) values: [JudgedValue; 2],
    /// That of `own` from `other`. Each end of its interval is a bound of the rule.
    pub(crate) difference: Difference,
}

impl Contrast {
    /// Returns whether the two means differ too little to decide anything.
    pub(crate) fn is_negligible(&self) -> bool {
        !self.criterion.separates(self.values.map(|value| value.mean))
    }
}

/// The runs by which an alternative is judged in one criterion.
#[derive(Clone, Copy)]
struct JudgedSeries<'a> {
    series: &'a Series,
    is_of_peak_hour: bool,
}

/// The members of a group. Without their runs, it takes what it can from the findings.
pub(super) struct StudyContest<'a> {
    pub(super) table: FindingsTable<'a>,
    pub(super) criteria: &'a StudyCriteria,
    /// The ranked members come first.
    pub(super) members: &'a [Alternative],
    ranked_count: usize,
    runs: Option<&'a [AlternativeRuns]>,
    /// By member, and then by criterion.
    judged: Option<Vec<Vec<JudgedSeries<'a>>>>,
    bounds: StudentBounds,
}

impl<'a> StudyContest<'a> {
    /// `runs` are those of the `members`, of which the first `ranked_count` compete.
    pub(super) fn new(
        table: FindingsTable<'a>,
        criteria: &'a StudyCriteria,
        members: &'a [Alternative],
        ranked_count: usize,
        runs: Option<&'a [AlternativeRuns]>,
    ) -> Self {
        let choose_all = |runs: &'a AlternativeRuns| {
            criteria.all.iter().map(|criterion| choose_series(runs, *criterion)).collect()
        };
        let judged = runs.map(|runs| runs.iter().map(choose_all).collect());
        Self {
            table,
            criteria,
            members,
            ranked_count,
            runs,
            judged,
            bounds: StudentBounds::default(),
        }
    }

    fn series(&self, member: usize, criterion: usize) -> Option<JudgedSeries<'a>> {
        Some(self.judged.as_ref()?[member][criterion])
    }

    /// Returns the value of one member over all its runs, with its confidence interval.
    pub(super) fn estimate(&self, member: usize, criterion: usize) -> Option<MeanEstimate> {
        let StudyCriterion { metric, aspect, .. } = self.criteria.all[criterion];
        let whole_run = self.table.get(self.members[member].at(metric)).mean;
        match self.series(member, criterion) {
            Some(JudgedSeries { series, is_of_peak_hour })
                if is_of_peak_hour || aspect == Aspect::Coverage =>
            {
                let is_fraction = aspect == Aspect::Coverage
                    || metrics::is_fraction(&self.table.plan.metrics[metric].name);
                series.sample().estimate(is_fraction).at_confidence(DEFAULT_CONFIDENCE)
            }
            _ => whole_run.filter(|_| aspect != Aspect::Coverage),
        }
    }

    /// Returns whether the criterion is the time of an outage, and too few runs of `member` have one to judge it.
    pub(super) fn lacks_outages(&self, member: usize, criterion: usize) -> bool {
        const MIN_OUTAGES: usize = 3;
        let name = &self.table.plan.metrics[self.criteria.all[criterion].metric].name;
        let has_few = |judged: JudgedSeries<'_>| {
            judged.series.value_count() < MIN_OUTAGES.min(judged.series.len())
        };
        metrics::never_flag(name).is_some() && self.series(member, criterion).is_some_and(has_few)
    }

    /// Returns whether a time of a failover is worse by an amount that matters. Its relative rise is taken over the
    /// runs that differ, so that the long outages of one part do not hide a slower failover from another.
    pub(super) fn has_slower_failover(&self, pair: Pair, index: usize) -> Option<bool> {
        let criterion = self.criteria.all[index];
        if !self.table.is_default_of_failover(criterion.metric) {
            return None;
        }
        let [own, other] = self.harms(pair, index)?;
        let [own_runs, other_runs] =
            [pair.own, pair.other].map(|member| self.series(member, index));
        let [changed, before] = own_runs?.series.means_where_different(other_runs?.series)?;
        Some(
            own - other >= criterion.rule.threshold.absolute
                && criterion.rule.is_worse(changed, before),
        )
    }

    pub(super) fn is_of_peak_hour(&self, member: usize, criterion: usize) -> bool {
        self.series(member, criterion).is_some_and(|judged| judged.is_of_peak_hour)
    }

    /// Returns whether the two spread the pages alike. Only calls that carry no fax, such as probes, can
    /// then make the lines of one more evenly used.
    fn has_same_pages(&self, pair: Pair) -> bool {
        let Some(runs) = self.runs else { return false };
        let means = runs[pair.own].page_balance.paired_means(&runs[pair.other].page_balance);
        means.is_some_and(|[own, other]| own.total_cmp(&other).is_eq())
    }

    /// Returns the difference in harm of `own` from `other` in each run.
    fn harm_differences(&self, pair: Pair, criterion: usize) -> Option<Vec<f64>> {
        let own = self.series(pair.own, criterion)?.series;
        let other = self.series(pair.other, criterion)?.series;
        match self.criteria.all[criterion].better {
            Better::Less => own.paired_differences(other),
            Better::More => other.paired_differences(own),
        }
    }

    /// Returns the rise in harm from which the gate calls the setback of `own` significant.
    pub(super) fn significant_setback(&self, pair: Pair, criterion: usize) -> f64 {
        match self.harm_differences(pair, criterion) {
            Some(differences) => self.bounds.significant_setback(&differences),
            None => self.margin(pair, criterion),
        }
    }

    /// Returns whether the criterion at `index` is a time, and an earlier one shows that the time of `own`
    /// leaves out more faxes. The slowest faxes are then missing from it.
    pub(super) fn leaves_out_more(&self, pair: Pair, index: usize) -> bool {
        let metrics = &self.table.plan.metrics;
        let time = self.criteria.all[index].metric;
        if !metrics::is_time_of_faxes(&metrics[time].name) {
            return false;
        }
        for (earlier, criterion) in self.criteria.all[..index].iter().enumerate() {
            let is_coverage = criterion.aspect == Aspect::Coverage && criterion.metric == time
                || metrics[criterion.metric].name == DELIVERED_SHARE;
            if is_coverage
                && let Some([own, other]) = self.harms(pair, earlier)
                && criterion.rule.is_worse(own, other)
            {
                return true;
            }
        }
        false
    }

    /// Returns `None` if the two cannot be compared in the criterion at `index`.
    pub(super) fn contrast(&self, pair: Pair, index: usize) -> Option<Contrast> {
        let criterion = self.criteria.all[index];
        let [own, other] = self.harms(pair, index)?.map(|harm| criterion.harm(harm));
        let may_be_worse = self.margin(pair, index);
        let may_be_better = self.margin(pair.reversed(), index);
        let [below, above] = match criterion.better {
            Better::Less => [may_be_better, may_be_worse],
            Better::More => [may_be_worse, may_be_better],
        };
        let value = own - other;
        let interval = Interval { low: value - below, high: value + above };
        let verdict = match interval {
            Interval { low, .. } if low > 0.0 => PairedVerdict::More,
            Interval { high, .. } if high < 0.0 => PairedVerdict::Less,
            _ => PairedVerdict::NotToldApart,
        };
        let interval = (below + above).is_finite().then_some(interval);
        Some(Contrast {
            own: self.members[pair.own],
            other: self.members[pair.other],
            criterion,
            values: [(pair.own, own), (pair.other, other)].map(|(member, mean)| JudgedValue {
                mean,
                is_of_peak_hour: self.is_of_peak_hour(member, index),
            }),
            difference: Difference { value, interval, verdict },
        })
    }
}

impl Contest for StudyContest<'_> {
    fn alternative_count(&self) -> usize {
        self.ranked_count
    }

    fn criterion_count(&self) -> usize {
        self.criteria.ranked_count
    }

    fn criterion(&self, index: usize) -> Criterion {
        self.criteria.all[index].rule
    }

    fn listing_order(&self) -> &[usize] {
        &self.criteria.listing_order
    }

    fn harms(&self, pair: Pair, criterion: usize) -> Option<[f64; 2]> {
        if self.criteria.all[criterion].aspect == Aspect::TieBreaker && self.has_same_pages(pair) {
            return None;
        }
        let means = match &self.judged {
            Some(judged) => {
                let other = judged[pair.other][criterion].series;
                judged[pair.own][criterion].series.paired_means(other)?
            }
            None => [
                self.estimate(pair.own, criterion)?.value,
                self.estimate(pair.other, criterion)?.value,
            ],
        };
        Some(means.map(|mean| self.criteria.all[criterion].harm(mean)))
    }

    fn margin(&self, pair: Pair, criterion: usize) -> f64 {
        let margin = if self.judged.is_some() {
            let differences = self.harm_differences(pair, criterion);
            differences.map(|differences| self.bounds.margin(&differences))
        } else {
            let members = [self.members[pair.own], self.members[pair.other]];
            difference_of_findings(self.table, members, self.criteria.all[criterion].metric)
                .and_then(|difference| Some(difference.interval?.margin_around(difference.value)))
        };
        margin.unwrap_or(f64::INFINITY)
    }
}

/// Returns the series that `criterion` judges. For a target, it is the one with the worst mean.
fn choose_series(runs: &AlternativeRuns, criterion: StudyCriterion) -> JudgedSeries<'_> {
    let whole_run = match criterion.aspect {
        Aspect::Coverage => &runs.coverages[criterion.metric],
        _ => &runs.metrics[criterion.metric],
    };
    let mut worst = JudgedSeries { series: whole_run, is_of_peak_hour: false };
    if let Aspect::Target(target) = criterion.aspect {
        let mean_harm = |series: &Series| series.mean().map(|mean| criterion.harm(mean));
        for series in &runs.peak_hours[target] {
            if mean_harm(series) > mean_harm(worst.series) {
                worst = JudgedSeries { series, is_of_peak_hour: true };
            }
        }
    }
    worst
}
