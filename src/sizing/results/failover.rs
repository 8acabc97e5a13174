//! The findings of a contingency analysis (`faxsim failover`): the impact of each failure, and of
//! the remedies for the worst ones.

use super::capacity::{TargetResult, keep_worse_results};
use crate::base::ordering::CompactSet;
use crate::base::statistics::interval::MeanEstimate;
use crate::base::units::{Span, Time};
use crate::record::events::Direction;
use crate::record::lateness::LateLimits;
use crate::record::outage_means::{Censoring, OutageMeans};
use crate::record::sizing::TargetVerdict;
use crate::record::window::Window;

/// The [kind](FailureFinding::kind) of a named group of parts that fail together.
pub(crate) const DOMAIN_KIND: &str = "failure domain";

/// The findings for all policies.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct FailoverFindings {
    /// The times at which each part is down, in separate runs. The first is the busiest, or the
    /// time that the user chose.
    pub(crate) outages: Vec<Window>,
    /// The part of each run in which faxes are counted.
    pub(crate) measured: Window,
    /// The start of a run, as an offset from Monday 00:00.
    pub(crate) start: Span,
    pub(crate) late_limits: LateLimits,
    /// Whether only the parts that the user named were tried.
    pub(crate) has_chosen_parts: bool,
    /// The number of runs behind each figure.
    pub(crate) replications: u32,
    /// The number of runs in all.
    pub(crate) runs: usize,
    /// Whether chance can change none of them, so that each case has one.
    pub(crate) is_exact: bool,
    /// One entry for each policy. Only the first has remedies.
    pub(crate) policies: Vec<PolicyFindings>,
    /// The parts that were not failed alone, because they have redundancy of their own.
    pub(crate) assumed_redundant: Vec<String>,
    /// The hunt groups and load balancers that were not failed alone.
    pub(crate) load_balancers: Vec<String>,
    /// Reasons to doubt the scenario.
    pub(crate) caveats: Vec<String>,

    /// An average year under the first policy, if the scenario has random failures.
    pub(crate) year: Option<super::year::Year>,
    /// Set if the site without a failure misses its targets only because a batch has no deadline.
    pub(crate) batch_advice: Option<super::batch_advice::BatchAdvice>,
}

impl FailoverFindings {
    /// Returns the findings for the first policy, which reports show in detail.
    pub(crate) fn main(&self) -> &PolicyFindings {
        &self.policies[0]
    }

    /// Returns the worst verdict under any policy, with or without a failure. `None` if no target
    /// concerns the traffic during the outage.
    pub(crate) fn verdict(&self) -> Option<TargetVerdict> {
        TargetVerdict::worst(self.policies.iter().filter_map(PolicyFindings::verdict))
    }
}

/// The findings for one policy.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct PolicyFindings {
    /// The policy's canonical name.
    pub(crate) policy: &'static str,
    /// The runs without a failure. Their counts are totals.
    pub(crate) baseline: Impact,
    /// Worst first.
    pub(crate) failures: Vec<FailureFinding>,
}

impl PolicyFindings {
    /// Returns the worst verdict, with or without a failure.
    pub(crate) fn verdict(&self) -> Option<TargetVerdict> {
        let in_failures = TargetVerdict::worst(
            self.failures.iter().filter_map(|failure| failure.impact.verdict()),
        );
        // The site without a failure is judged at its peaks, even if the outage has no traffic.
        let normal =
            self.baseline.verdict().filter(|_| in_failures.is_some() || self.failures.is_empty());
        TargetVerdict::worst(in_failures.into_iter().chain(normal))
    }

    /// Returns the worst result of the target at `index`, with the single failure that gives it.
    pub(crate) fn worst_result(&self, index: usize) -> (Option<String>, &TargetResult) {
        let mut worst = (None, &self.baseline.targets[index]);
        for failure in self.failures.iter().filter(|failure| !failure.is_pair()) {
            if failure.impact.targets[index].rank() < worst.1.rank() {
                worst = (Some(failure.name()), &failure.impact.targets[index]);
            }
        }
        worst
    }

    /// Returns the impact of the failure `name`, or of the identical one that stands for it.
    pub(crate) fn impact_of(&self, name: &str) -> Option<&Impact> {
        for failure in &self.failures {
            if failure.all_names().any(|known| known == name) {
                return Some(&failure.impact);
            }
        }
        None
    }

    /// Returns the names of the failures with this `verdict`, including identical ones.
    pub(crate) fn names_with(&self, verdict: TargetVerdict) -> Vec<String> {
        let failures = self.failures.iter().filter(|it| it.impact.verdict() == Some(verdict));
        failures.flat_map(FailureFinding::all_names).collect()
    }

    pub(crate) fn count(&self, verdict: TargetVerdict) -> usize {
        self.names_with(verdict).len()
    }

    /// Returns the number of failures, including identical ones.
    pub(crate) fn failure_count(&self) -> usize {
        self.failures.iter().map(|it| 1 + it.identical.len()).sum()
    }

    /// Lets each simulated failure stand for those that have a copy of its results.
    pub(crate) fn merge_copies(&mut self) {
        let copies: Vec<_> =
            self.failures.extract_if(.., |failure| failure.copied_from.is_some()).collect();
        for copy in copies {
            let source =
                self.failures.iter_mut().find(|failure| Some(failure.name()) == copy.copied_from);
            let source = source.expect("the source of a copy is simulated");
            source.identical.extend([copy.parts].into_iter().chain(copy.identical));
            source.impact.moved_numbers.extend(copy.impact.moved_numbers);
        }
    }

    /// Returns the failures of single parts that stop service.
    pub(crate) fn single_points(&self) -> impl Iterator<Item = &FailureFinding> {
        self.failures.iter().filter(|it| !it.is_pair() && it.impact.stops_service())
    }
}

/// The impact of one failure.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct FailureFinding {
    /// The part that fails, or the two of a pair, named as in `[[faults]]`.
    pub(crate) parts: Vec<String>,
    /// The kind of part, such as "server" or "disk".
    pub(crate) kind: &'static str,
    /// Whether a disk is among the failed parts.
    pub(crate) loses_data: bool,
    /// Whether service stops with one server left, which has no peer for its second copies.
    pub(crate) lacks_second_copy: bool,
    /// The `parts` of the identical failures that this one stands for.
    pub(crate) identical: Vec<Vec<String>>,
    /// The lookalike whose results these are, if this failure was not simulated.
    pub(crate) copied_from: Option<String>,
    /// Counts are in addition to those without the failure.
    pub(crate) impact: Impact,
    /// The `--set` options that give the scenario with this failure.
    pub(crate) replay: Vec<String>,
    /// Best first. `None` unless the failure is among the worst.
    pub(crate) remedies: Option<Vec<RemedyFinding>>,
}

impl FailureFinding {
    pub(crate) fn name(&self) -> String {
        failure_name(&self.parts)
    }

    pub(crate) const fn is_pair(&self) -> bool {
        self.parts.len() > 1
    }

    /// Returns the names of this failure and of those that it stands for.
    pub(crate) fn all_names(&self) -> impl Iterator<Item = String> {
        std::iter::once(&self.parts).chain(&self.identical).map(|parts| failure_name(parts))
    }
}

/// Returns the name of the failure of `parts`, such as "fax1" or "fax1 + trunk".
pub(crate) fn failure_name(parts: &[String]) -> String {
    parts.join(" + ")
}

/// The impact of a failure on a changed design.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct RemedyFinding {
    /// A description such as "a second trunk".
    pub(crate) description: String,
    /// The `--set` options that apply the remedy.
    pub(crate) set: Vec<String>,
    /// Counts are in addition to those of the changed design without the failure.
    pub(crate) impact: Impact,
    /// The faxes that the changed design misses without the failure.
    pub(crate) missed_without_failure: MeanEstimate,
}

/// A number whose calls arrive over another trunk than usual.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct MovedNumber {
    /// The name of its load balancer or server.
    pub(crate) number: String,
    pub(crate) trunk: String,
}

impl MovedNumber {
    /// States the assumption of the results in which these numbers have `moved`.
    pub(crate) fn describe(moved: &mut dyn Iterator<Item = &Self>) -> Option<String> {
        const MAX_LISTED: usize = 4;
        let distinct: CompactSet<_> = moved.collect();
        let mut routes: Vec<_> = distinct
            .iter()
            .take(MAX_LISTED)
            .map(|Self { number, trunk }| format!("{number} over {trunk}"))
            .collect();
        routes.extend(
            (distinct.len() > MAX_LISTED).then(|| format!("{} more", distinct.len() - MAX_LISTED)),
        );
        (!routes.is_empty()).then(|| format!("These results rely on numbers moving between trunks: the carriers must deliver the calls for {} too. If they cannot, say so in each trunk's `numbers`.", routes.join(", and for ")))
    }
}

/// Mean numbers of faxes per run.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct HarmEstimates {
    /// Faxes that never arrive: rejected, failed or lost.
    pub(crate) missed: MeanEstimate,
    pub(crate) late: MeanEstimate,
    /// The missed faxes that a server had accepted, and whose sender is not told.
    pub(crate) lost: MeanEstimate,
    pub(crate) duplicated: MeanEstimate,
    /// Faxes that are under way or unread when the run ends, and may yet be missed.
    pub(crate) unfinished: MeanEstimate,
}

impl HarmEstimates {
    /// The names of the estimates in CSV and JSON, in the order of [`Self::all`].
    pub(crate) const NAMES: [&str; 5] = ["missed", "late", "lost", "duplicated", "unfinished"];

    pub(crate) const fn all(&self) -> [MeanEstimate; 5] {
        [self.missed, self.late, self.lost, self.duplicated, self.unfinished]
    }
}

/// The figures of one scenario, averaged over its runs.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Impact {
    /// The outage that the figures describe. `targets` may come from other outage times.
    pub(crate) outage: Window,
    pub(crate) faxes: HarmEstimates,
    /// The same counts in each run, including the faxes that suffer without the failure.
    pub(crate) totals: Vec<[f32; HarmEstimates::NAMES.len()]>,
    /// The mean number of received faxes that the outage keeps from their readers.
    pub(crate) unreadable: f64,
    /// The mean number of faxes that are not offered, because their clients are down. It is the
    /// highest at any outage time.
    pub(crate) not_submitted: f64,
    pub(crate) moved_numbers: Vec<MovedNumber>,
    /// The directions in which no fax gets through for the whole outage.
    pub(crate) stopped: Vec<Direction>,
    /// The seconds for which no fax of some direction gets through.
    pub(crate) service_stop: f64,
    /// The fraction of the traffic that cannot get through, averaged over the outage.
    pub(crate) cut_off: f64,
    /// If service stops and resumes during the outage, the fraction that stays cut off.
    pub(crate) cut_off_at_end: f64,
    pub(crate) peak_backlog: MeanEstimate,
    /// The seconds from the repair until the backlog is gone. `None` if it never is in some run, because a mean
    /// of the other runs would be too low.
    pub(crate) recovery: Option<MeanEstimate>,
    pub(crate) recovery_censoring: Censoring,
    /// `None` if nothing fails.
    pub(crate) account: Option<OutageMeans>,
    /// The mean backlog in equal intervals of [`FailoverFindings::measured`].
    pub(crate) backlog: Vec<f64>,
    pub(crate) targets: Vec<TargetResult>,
    /// The start of an outage at which a target is missed, if none is missed in `outage`.
    pub(crate) missed_only_at: Option<Time>,
    /// If this is the worst of several outage times, the impact at each that was judged.
    pub(crate) by_time: Vec<Self>,
}

impl Impact {
    /// Returns the number of runs that reach their length before the backlog is gone.
    pub(crate) const fn uncleared_runs(&self) -> usize {
        self.recovery_censoring.never + self.recovery_censoring.lower_bounds
    }

    pub(crate) const fn stops_service(&self) -> bool {
        !self.stopped.is_empty()
    }

    /// Returns the start of each interval of the `measured` window, in seconds, with its mean backlog.
    pub(crate) fn backlog_over(&self, measured: Window) -> impl Iterator<Item = (f64, f64)> {
        let step = measured.length().as_secs_f64() / self.backlog.len() as f64;
        self.backlog
            .iter()
            .enumerate()
            .map(move |(index, &mean)| (measured.from.as_secs_f64() + step * index as f64, mean))
    }

    /// Returns the mean number of undelivered and late faxes.
    pub(crate) const fn harmed_faxes(&self) -> f64 {
        self.faxes.missed.value.max(0.0) + self.faxes.late.value.max(0.0)
    }

    /// Returns whether the failure cuts off traffic, or significantly raises a count.
    pub(crate) fn is_harmful(&self) -> bool {
        self.service_stop > 0.0 || self.cut_off > 0.0 || self.faxes.all().iter().any(is_above_zero)
    }

    /// Returns whether `other` has the same verdict and outage of service, and all counts within half
    /// a fax or 1 %.
    pub(crate) fn is_like(&self, other: &Self) -> bool {
        let is_close = |a: f64, b: f64| (a - b).abs() < f64::max(0.5, 0.01 * b.abs());
        let mut counts = self.faxes.all().into_iter().zip(other.faxes.all());
        self.verdict() == other.verdict()
            && is_close(self.service_stop, other.service_stop)
            && is_close(100.0 * self.cut_off, 100.0 * other.cut_off)
            && counts.all(|(a, b)| is_close(a.value, b.value))
    }

    /// Returns the worst verdict, or `None` if no target concerns the traffic during the outage.
    pub(crate) fn verdict(&self) -> Option<TargetVerdict> {
        TargetVerdict::worst(self.targets.iter().filter(|it| it.applies).map(|it| it.verdict))
    }

    /// Returns the result that decides the verdict, or comes closest to changing it.
    pub(crate) fn worst_target(&self) -> Option<&TargetResult> {
        let results = self.targets.iter().filter(|result| result.applies);
        // A target such as `lost <= 0` is at its limit even at best, and would hide all other margins.
        let rank =
            |result: &TargetResult| (result.verdict.rank(), result.slack == 0.0, result.slack);
        results.reduce(|worst, result| if rank(result) < rank(worst) { result } else { worst })
    }

    /// Returns the start of the outage that has the [worst target](Self::worst_target), unless it is that
    /// of the counts or [`Self::missed_only_at`].
    pub(crate) fn other_time_of_worst_target(&self) -> Option<Time> {
        let worst =
            self.worst_target().filter(|result| result.is_in_outage && result.slack < 1.0)?;
        let start = self.by_time.iter().find(|other| other.targets.contains(worst))?.outage.from;
        (start != self.missed_only_at.unwrap_or(self.outage.from)).then_some(start)
    }

    /// Replaces the result of each target with that at an `other` time, if that one is worse.
    pub(crate) fn include_targets(&mut self, other: Self) {
        let is_missed = |impact: &Self| impact.verdict() == Some(TargetVerdict::No);
        if is_missed(&other) && !is_missed(self) {
            self.missed_only_at = other.missed_only_at.or(Some(other.outage.from));
        }
        self.not_submitted = self.not_submitted.max(other.not_submitted);
        keep_worse_results(&mut self.targets, other.targets);
    }

    /// Orders failures from the mildest to the worst. One that misses a target is worse than one that does
    /// not.
    pub(crate) fn compare_failures(&self, other: &Self) -> std::cmp::Ordering {
        let is_missed = |impact: &Self| impact.verdict() == Some(TargetVerdict::No);
        is_missed(self).cmp(&is_missed(other)).then_with(|| self.compare(other))
    }

    /// Orders impacts by their harm, from the mildest to the worst. A fraction of a fax that chance explains
    /// only breaks ties.
    pub(crate) fn compare(&self, other: &Self) -> std::cmp::Ordering {
        let key = |impact: &Self| {
            let Self { faxes, service_stop, peak_backlog, .. } = impact;
            let is_missed =
                impact.missed_only_at.is_none() && impact.verdict() == Some(TargetVerdict::No);
            let counts = [faxes.missed, faxes.unfinished, faxes.late, faxes.duplicated];
            let clear = counts.map(clear_value);
            (clear, is_missed, counts.map(|count| count.value), *service_stop, peak_backlog.value)
        };
        key(self).partial_cmp(&key(other)).expect("means of counts are numbers")
    }
}

/// Returns the mean of a count, or 0 if it is less than one fax and not significant.
fn clear_value(count: MeanEstimate) -> f64 {
    if count.value.abs() >= 1.0 || is_above_zero(&count) { count.value } else { 0.0 }
}

/// Returns whether the whole confidence interval of `mean` is above zero.
pub(crate) fn is_above_zero(mean: &MeanEstimate) -> bool {
    mean.interval.is_some_and(|interval| interval.low > 0.0)
}
