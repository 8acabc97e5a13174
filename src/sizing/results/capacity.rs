//! The situations in which targets are judged, and the results of one design in one of them.
//!
//! "Capacity" means the number of lines or channels throughout this module. A "target" is a bound
//! that a metric must satisfy. A "situation" is a condition under which the targets must hold, such
//! as normal operation, higher load or an outage.

use crate::base::statistics::interval::MeanEstimate;
use crate::base::units::{Span, Time};
use crate::record::findings::Component;
use crate::record::lateness::LateLimits;
use crate::record::metrics;
use crate::record::outage_means::Censoring;
use crate::record::sizing::TargetVerdict;
use crate::record::window::Window;

/// How a situation differs from the scenario as written.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum SituationKind {
    /// The scenario as written.
    Baseline,
    /// The fax volume is multiplied by this factor, which may also be less than 1.
    HigherLoad(f64),
    /// The volume varies from day to day, and every day is a busy one, with this multiple of the
    /// mean volume.
    BusyDay(f64),
    Outage(OutageSpec),
    /// These values of the scenario file are overridden.
    Overrides(Vec<String>),
    /// Several changes at once: at most one each of `Overrides`, `HigherLoad` and `Outage`, in
    /// that order.
    Combined(Vec<Self>),
}

impl SituationKind {
    /// Returns the single changes that make up this situation.
    pub(crate) fn changes(&self) -> &[Self] {
        if let Self::Combined(changes) = self { changes } else { std::slice::from_ref(self) }
    }

    pub(crate) fn outage(&self) -> Option<&OutageSpec> {
        self.changes().iter().find_map(|change| match change {
            Self::Outage(outage) => Some(outage),
            _ => None,
        })
    }

    pub(crate) fn mark_as_further_time(&mut self) {
        match self {
            Self::Outage(outage) => outage.is_further_time = true,
            Self::Combined(changes) => changes.iter_mut().for_each(Self::mark_as_further_time),
            _ => {}
        }
    }

    pub(crate) fn is_further_time(&self) -> bool {
        self.outage().is_some_and(|outage| outage.is_further_time)
    }

    /// Returns the fax volume as a multiple of the baseline's, if the situation changes it.
    pub(crate) fn load_factor(&self) -> Option<f64> {
        self.changes().iter().find_map(|change| match change {
            Self::HigherLoad(factor) | Self::BusyDay(factor) => Some(*factor),
            _ => None,
        })
    }

    pub(crate) fn overrides(&self) -> Option<&[String]> {
        self.changes().iter().find_map(|change| match change {
            Self::Overrides(overrides) => Some(&overrides[..]),
            _ => None,
        })
    }
}

/// An outage that the site should withstand.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct OutageSpec {
    pub(crate) part: OutageSubject,
    pub(crate) at: Time,
    /// The duration, or `None` if the part is never repaired.
    pub(crate) duration: Option<Span>,
    /// The portion of the outage that lies within the measured part of the run.
    pub(crate) window: Window,
    /// Whether an earlier situation has the same outage at another time. This one then matters only
    /// if it is worse.
    pub(crate) is_further_time: bool,
}

/// The part that fails in an outage.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum OutageSubject {
    /// Each of the servers in turn.
    EachServer,
    /// Each of the trunks in turn.
    EachTrunk,
    /// Named parts, or several parts at once.
    Selection(PartSelection),
}

/// Parts that fail together.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct PartSelection {
    /// The names of parts and of groups of parts, as in `[[faults]]`.
    pub(crate) names: Vec<String>,
    /// The parts that `names` stand for.
    pub(crate) named: Vec<Component>,
    /// The number of further servers that fail. Every combination is tried.
    pub(crate) servers: usize,
    /// The same for trunks.
    pub(crate) trunks: usize,
}

/// The parts that are down in one case of an outage. Never empty.
pub(crate) type FailedParts = Vec<Component>;

/// A trunk whose channels are being sized, in a scenario with several trunks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SizedTrunk {
    pub(crate) name: String,
    /// The channels that the trunk keeps even if the capacity is lower. This is 0 for the smallest
    /// trunks, and the present size for the others.
    pub(crate) floor: u32,
}

impl SizedTrunk {
    /// Returns the trunk's channels at `capacity`.
    pub(crate) fn channels(&self, capacity: u32) -> u32 {
        capacity.max(self.floor)
    }
}

/// The results for one capacity in one situation. If each server or trunk fails in turn, each
/// failure is simulated as a separate case. All fields except `targets` then describe the worst
/// case.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Assessment {
    pub(crate) kind: SituationKind,
    /// The expected number of faxes in a run.
    pub(crate) expected_faxes: f64,
    /// The worst verdict of all targets.
    pub(crate) verdict: TargetVerdict,
    /// The result for each target, in the case that is worst for that target.
    pub(crate) targets: Vec<TargetResult>,
    /// The parts that are down in the worst case.
    pub(crate) failed_part: Option<FailedParts>,
    /// The busy hours that lie within the outage. The targets are evaluated over each of them, as
    /// well as over the whole outage.
    pub(crate) busy_hours: Vec<Window>,
    /// Set if a target counts late faxes.
    pub(crate) late_limits: Option<LateLimits>,
    pub(crate) blind_spots: Vec<BlindSpot>,
    /// Set if a fault never happened, because its trigger was not reached.
    pub(crate) fault_warning: Option<String>,
    /// Means over the runs.
    pub(crate) counts: Counters,
    /// The metric and the fraction of calls that get a busy signal, if a target limits only blocked faxes. Such a
    /// target hides busy signals, because a fax that gets through on a redial does not count as blocked.
    pub(crate) hidden_busy_calls: Option<(String, f64)>,
    /// For each hour, `[mean, peak]` of the number of lines or channels in use, both averaged over
    /// the runs.
    pub(crate) in_use: Vec<[f64; 2]>,
    /// The number of runs.
    pub(crate) runs: u32,
}

impl Assessment {
    /// Returns whether there is nothing to assess, because none of the traffic that the targets
    /// concern is offered.
    pub(crate) fn is_vacuous(&self) -> bool {
        self.targets.iter().all(|result| !result.applies)
    }

    /// Returns the highest hourly mean and the highest peak of `in_use`.
    pub(crate) fn peak_use(&self) -> [f64; 2] {
        [0, 1].map(|column| self.in_use.iter().map(|hour| hour[column]).fold(0.0, f64::max))
    }
}

/// Poor service that none of the user's targets measures.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct BlindSpot {
    /// A metric that would reveal the problem.
    pub(crate) metric: String,
    /// The fraction of calls that are not answered or are blocked, or of outbound faxes that are not delivered in
    /// time.
    pub(crate) fraction: f64,
    /// The outage period in which `fraction` was measured, or `None` for the whole run.
    pub(crate) window: Option<Window>,
    pub(crate) failed_part: Option<FailedParts>,
}

/// A bound that a metric must satisfy.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ServiceTarget {
    pub(crate) metric: String,
    pub(crate) unit: &'static str,
    /// Whether the metric must stay below `limit` rather than above it.
    pub(crate) is_upper_bound: bool,
    pub(crate) limit: f64,
    /// The comparison and the limit as the user wrote them.
    pub(crate) text: String,
}

/// The result for a target, in the case and the time window in which it does worst.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct TargetResult {
    pub(crate) target: ServiceTarget,
    /// Whether any traffic that the target concerns is offered.
    pub(crate) applies: bool,
    pub(crate) mean: Option<MeanEstimate>,
    pub(crate) censoring: Censoring,
    pub(crate) verdict: TargetVerdict,
    /// The distance from the limit on the passing side, relative to what the target allows.
    pub(crate) slack: f64,
    /// The sampling error. The verdict can be `Undecided` only if the mean is within this distance
    /// of the target's limit.
    pub(crate) margin: Option<f64>,
    /// The metric that was measured. Within a window, a busy-hour metric is replaced by its
    /// all-hours counterpart.
    pub(crate) metric: String,
    /// The time window in which the metric was measured, or `None` for the whole run.
    pub(crate) window: Option<Window>,
    /// Whether `window` belongs to an outage, rather than being a peak hour.
    pub(crate) is_in_outage: bool,
    pub(crate) failed_part: Option<FailedParts>,
}

impl TargetResult {
    /// Orders results from the worst to the best.
    pub(crate) const fn rank(&self) -> (bool, u8, f64) {
        (!self.applies, self.verdict.rank(), self.slack)
    }

    /// Returns the worst of `results`.
    pub(crate) fn worst(results: &[Self]) -> Option<&Self> {
        results.iter().reduce(|worst, next| if next.rank() < worst.rank() { next } else { worst })
    }

    /// Returns whether the worst of `results` is worse than the worst of `others`.
    pub(crate) fn is_worst_worse(results: &[Self], others: &[Self]) -> bool {
        Self::worst(results).map(Self::rank) < Self::worst(others).map(Self::rank)
    }

    pub(crate) fn is_of_voice(&self) -> bool {
        metrics::voice_trunk(&self.target.metric).is_some()
    }
}

/// Replaces each of `results` with its counterpart in `others` if that is worse, or is the first.
pub(crate) fn keep_worse_results(results: &mut Vec<TargetResult>, others: Vec<TargetResult>) {
    if results.is_empty() {
        *results = others;
        return;
    }
    for (result, other) in results.iter_mut().zip(others) {
        if other.rank() < result.rank() {
            *result = other;
        }
    }
}

/// The prices of capacity and of lost faxes.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Prices {
    /// The price of one line or channel for `period` of simulated time.
    pub(crate) per_line: f64,
    pub(crate) period: Span,
    /// The cost of a fax that is never delivered.
    pub(crate) per_lost_fax: f64,
}

/// The result of the search for the cheapest capacity.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct CostAnalysis {
    pub(crate) prices: Prices,
    /// The cheapest capacity, or `None` if it lies above the largest one tried.
    pub(crate) cheapest: Option<u32>,
    /// Smaller capacities that may be equally cheap.
    pub(crate) undecided: Vec<u32>,
    /// The costs per price period of the capacities around the cheapest one.
    pub(crate) by_capacity: Vec<CostEstimate>,
    /// Whether callers redial after a busy signal, so that few of their faxes are lost.
    pub(crate) callers_redial: bool,
}

/// The costs at one capacity.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct CostEstimate {
    pub(crate) capacity: u32,
    pub(crate) capacity_cost: f64,
    /// The expected number of lost faxes.
    pub(crate) lost_faxes: f64,
    /// The cost of the lost faxes.
    pub(crate) loss_cost: f64,
}

/// How far an input can change before the verdict does. `met_at` and `missed_at` are factors by
/// which the current value is multiplied.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Headroom {
    pub(crate) input: PlanningInput,
    /// The input's value in the scenario.
    pub(crate) current: f64,
    /// The highest factor at which the targets are known to be met.
    pub(crate) met_at: f64,
    /// The lowest factor at which the targets are known to be missed, if any.
    pub(crate) missed_at: Option<f64>,
}

/// An input whose headroom is estimated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PlanningInput {
    /// The fax volume.
    Faxes,
    /// Pages per fax.
    Pages,
    /// Seconds per call.
    CallTime,
}

/// An analytical estimate of the required capacity.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct FormulaEstimate {
    /// The name of the formula.
    pub(crate) name: &'static str,
    /// The number of calls in the busy hour, or in a bulk mailing.
    pub(crate) calls: f64,
    /// The length of a call in seconds, including `turnaround_seconds`.
    pub(crate) call_seconds: f64,
    /// The line turnaround per call, in seconds. Zero if trunk channels are being sized.
    pub(crate) turnaround_seconds: f64,
    /// For a bulk mailing, the time in which all of it must be delivered.
    pub(crate) bulk_deadline: Option<Span>,
    /// The capacity that the formula requires. If each of several servers has the stated capacity,
    /// this is per server.
    pub(crate) required: u32,
    /// The number of separate line groups among which the calls are divided.
    pub(crate) groups: usize,
    /// The lines of servers that are not being sized, but carry the same calls. `required` is in
    /// addition to these.
    pub(crate) other_lines: u32,
    /// Features of the scenario that the formula ignores.
    pub(crate) ignored_features: Vec<&'static str>,
}

impl FormulaEstimate {
    /// Returns the offered traffic in the busy hour, in erlangs.
    pub(crate) fn erlangs(&self) -> f64 {
        self.calls * self.call_seconds / 3_600.0
    }
}

/// A quantity counted in a run. In a situation with an outage, a counter covers only the faxes that
/// are offered during the outage or harmed by it, unless its description says "the whole run".
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Counter {
    /// Faxes whose callers gave up.
    CallerGaveUp,
    /// The subset of `CallerGaveUp` whose call was dropped by the outage.
    CallerDropped,
    /// Outbound faxes that were rejected or failed.
    SendFailed,
    /// The subset of `SendFailed` that expired.
    Expired,
    /// The subset of `SendFailed` that is larger than a disk.
    TooLarge,
    /// Received faxes that stay unread on a server that is not repaired.
    Unread,
    /// Lost faxes that none of the counters above covers.
    Lost,
    /// Deliveries beyond the first.
    Duplicates,
    /// Faxes that an outage delayed, and that did not fail.
    Delayed,
    /// Outbound faxes offered. The `Waited*` counters are subsets of these.
    OutboundOffered,
    /// Faxes that waited for a busy destination or for a retry.
    WaitedForDestination,
    /// Faxes that waited for an idle line or channel.
    WaitedForLine,
    /// Faxes that waited because of an outage.
    WaitedForOutage,
    /// Faxes that waited for image processing or disk space.
    WaitedForServer,
    /// Faxes in the whole run that were never delivered, or were still waiting for a line or
    /// channel at its end.
    Undelivered,
    /// Inbound calls in the whole run.
    IncomingCalls,
    /// The subset of `IncomingCalls` that did not get through.
    Unanswered,
    /// Calls in the whole run that transmitted a complete fax.
    CompletedCalls,
    /// The total length of `CompletedCalls`, in seconds.
    CallSeconds,
    /// Calls in the whole run that were answered, and then dropped.
    DroppedCalls,
    /// The total length of `DroppedCalls`, in seconds.
    DroppedSeconds,
    /// Faxes in the whole run that failed because their calls were dropped.
    DroppedFaxes,
    /// Received faxes that are not lost, but that nobody can read during an outage.
    Unreadable,
}

/// A value for each [`Counter`]. The array's length relies on `Unreadable` being the last variant.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Counters(pub(crate) [f64; Counter::Unreadable as usize + 1]);

impl Counters {
    pub(crate) const fn get(&self, counter: Counter) -> f64 {
        self.0[counter as usize]
    }

    pub(crate) fn add(&mut self, counter: Counter, amount: f64) {
        self.0[counter as usize] += amount;
    }

    /// Returns the mean of each counter over `runs`.
    pub(crate) fn mean(runs: &[Self]) -> Self {
        Self(std::array::from_fn(|index| {
            runs.iter().map(|it| it.0[index]).sum::<f64>() / runs.len() as f64
        }))
    }

    /// Returns the answered calls per fax, and their mean length in seconds, dropped calls included.
    pub(crate) fn answered_calls_per_fax(&self) -> (f64, f64) {
        let calls = self.get(Counter::CompletedCalls) + self.get(Counter::DroppedCalls);
        let faxes = self.get(Counter::CompletedCalls) + self.get(Counter::DroppedFaxes);
        (
            calls / faxes,
            (self.get(Counter::CallSeconds) + self.get(Counter::DroppedSeconds)) / calls,
        )
    }
}
