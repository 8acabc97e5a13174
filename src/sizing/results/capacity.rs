//! The result of capacity planning, as plain data: whether a site has enough lines or channels for
//! its targets, how many it needs, and how certain that is. Does not depend on how runs are
//! executed.
//!
//! "Capacity" means the number of lines or channels throughout this module. A "target" is a bound
//! that a metric must satisfy. A "situation" is a condition under which the targets must hold, such
//! as normal operation, higher load or an outage.

use super::designs::SizesByPart;
use crate::base::statistics::interval::MeanEstimate;
use crate::base::units::{Span, Time};
use crate::record::causes::Cause;
use crate::record::findings::Component;
use crate::record::lateness::LateLimits;
use crate::record::metrics;
use crate::record::outage_means::Censoring;
use crate::record::sizing::TargetVerdict;
use crate::record::window::Window;
use crate::scenario::equipment::Equipment;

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

    /// Returns whether both have an outage, and differ at most in its start.
    pub(crate) fn is_same_outage(&self, other: &Self) -> bool {
        let (Some(own), Some(theirs)) = (self.outage(), other.outage()) else { return false };
        (&own.part, own.duration) == (&theirs.part, theirs.duration)
            && (self.load_factor(), self.overrides()) == (other.load_factor(), other.overrides())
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
    /// A part for which the scenario already defines a fault.
    Scripted(Component),
    /// Named parts, or several parts at once.
    Selection(PartSelection),
}

impl OutageSubject {
    /// Returns whether several cases are tried, of which the worst counts.
    pub(crate) const fn has_worst_case(&self) -> bool {
        match self {
            Self::EachServer | Self::EachTrunk => true,
            Self::Scripted(_) => false,
            Self::Selection(selection) => selection.servers + selection.trunks > 0,
        }
    }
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

/// The result of capacity planning for all situations.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct CapacityPlan {
    /// The plural noun for the resource being sized: "lines" or "channels".
    pub(crate) resource: &'static str,
    /// If capacities are stated per server, the number of servers. 1 if they are stated in total.
    pub(crate) servers: u32,
    /// If one of several servers or trunks is being sized, its name.
    pub(crate) sized_part: Option<String>,
    /// If there are several trunks, those being sized. A capacity is then that of the smallest.
    pub(crate) trunks: Vec<SizedTrunk>,
    /// The capacity in the scenario file.
    pub(crate) current: u32,
    /// The result for each situation. The baseline comes first.
    pub(crate) situations: Vec<SituationResult>,
    /// The start and end of the busy hour. Has several entries if several hours are equally busy,
    /// and none if the arrival rate is constant.
    pub(crate) busy_hours: Vec<(Time, Time)>,
    /// Whether the arrival rate is constant.
    pub(crate) has_constant_rate: bool,
    /// The start of a run, as an offset from Monday 00:00.
    pub(crate) start: Span,
    /// The length of the measured part of a run, in days. It may be less than 1.
    pub(crate) days: f64,
    /// The end of a run.
    pub(crate) end: Time,
    /// The start of the day for which hourly figures are shown.
    pub(crate) shown_day_start: Time,
    /// The analytical estimate for the first target that has a formula.
    pub(crate) formula: Option<FormulaEstimate>,
    /// The fraction of calls that get a busy signal, as `(metric name, value)`. Set when a target
    /// limits blocked faxes and callers redial. Such a target hides busy signals, because a fax
    /// that gets through on a redial does not count as blocked.
    pub(crate) call_blocking: Option<(String, f64)>,
    /// The cost analysis, if prices are given.
    pub(crate) costs: Option<CostAnalysis>,
    /// If the volume varies from day to day, that of a busy day relative to the mean.
    pub(crate) busy_day_factor: Option<f64>,
    /// Reasons to doubt the scenario, as sentences.
    pub(crate) caveats: Vec<String>,
    pub(crate) changes: Vec<BottleneckChange>,
    /// The servers, lines and channels in the scenario file.
    pub(crate) equipment: Equipment,
    /// Whether `current` is the sum of servers that differ, so that no situation has a needed capacity.
    pub(crate) has_unequal_servers: bool,
    /// Set if parts differ, or come in listed sizes.
    pub(crate) by_part: Option<SizesByPart>,
}

impl CapacityPlan {
    /// Returns the least capacity that is known to be enough in all situations that the user has asked for.
    pub(crate) fn needed(&self) -> Option<u32> {
        let mut most = None;
        for situation in &self.situations {
            if !situation.at_current_capacity.is_vacuous()
                && !matches!(situation.kind, SituationKind::BusyDay(_))
            {
                most = most.max(Some(situation.needed.min_sufficient?));
            }
        }
        most
    }

    /// Returns the sizes of the single parts, if they are known to be enough.
    pub(crate) fn sufficient_parts(&self) -> Option<&SizesByPart> {
        self.by_part.as_ref().filter(|sizes| sizes.design.verdict == TargetVerdict::Yes)
    }

    /// Returns the lines or channels of all servers or trunks being sized, at `capacity`.
    pub(crate) fn total_at(&self, capacity: u32) -> u32 {
        match &self.trunks[..] {
            [] => capacity * self.servers,
            trunks => trunks.iter().map(|trunk| trunk.channels(capacity)).sum(),
        }
    }

    /// Returns all lines and channels of a site that is known to be enough.
    pub(crate) fn total_needed(&self) -> Option<u32> {
        if self.by_part.is_some() {
            return Some(self.sufficient_parts()?.parts.iter().map(|part| part.size).sum());
        }
        let unsized_total =
            self.equipment.lines + self.equipment.channels - self.total_at(self.current);
        Some(unsized_total + self.total_at(self.needed()?))
    }
}

/// The planning result for one situation.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct SituationResult {
    pub(crate) kind: SituationKind,
    /// The assessment of the current capacity.
    pub(crate) at_current_capacity: Assessment,
    /// The capacity that meets all targets.
    pub(crate) needed: RequiredCapacity,
    /// The baseline's blind spots, each with a capacity below the current one that may be enough.
    pub(crate) blind_spots_if_reduced: Vec<(u32, BlindSpot)>,
    /// The other starts of the outage that were tried, and need no more.
    pub(crate) milder_times: Vec<Time>,
    /// The index of the limiting target: the one that rules out a smaller capacity than `needed`.
    pub(crate) limiting_target: usize,
    /// Pairs of a capacity and the value of the limiting target's metric at that capacity.
    pub(crate) curve: Vec<(u32, f64)>,
    /// The change that is needed besides capacity, if no capacity is enough.
    pub(crate) remedy: Option<Remedy>,
    /// How far the inputs can change before the verdict does.
    pub(crate) headroom: Vec<Headroom>,
    /// The expected number of faxes in a run.
    pub(crate) expected_faxes: f64,
}

/// The results for one capacity in one situation. If each server or trunk fails in turn, each
/// failure is simulated as a separate case. All fields except `targets` then describe the worst
/// case.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Assessment {
    /// The worst verdict of all targets.
    pub(crate) verdict: TargetVerdict,
    /// The result for each target, in the case that is worst for that target.
    pub(crate) targets: Vec<TargetResult>,
    /// The parts that are down in the worst case.
    pub(crate) failed_part: Option<FailedParts>,
    /// The busy hours that lie within the outage. The targets are evaluated over each of them, as
    /// well as over the whole outage.
    pub(crate) busy_hours: Vec<Window>,
    /// The single hours in which targets are evaluated apart from any outage.
    pub(crate) peak_hours: Vec<Window>,
    /// Set if a target counts late faxes.
    pub(crate) late_limits: Option<LateLimits>,
    pub(crate) blind_spots: Vec<BlindSpot>,
    /// Set if a fault never happened, because its trigger was not reached.
    pub(crate) fault_warning: Option<String>,
    /// Means over the runs.
    pub(crate) counts: Counters,
    /// The most common kind of wait among outbound faxes, or `None` if hardly any fax waits.
    pub(crate) main_wait: Option<Counter>,
    /// For each hour, `[mean, peak]` of the number of lines or channels in use, both averaged over
    /// the runs.
    pub(crate) in_use: Vec<[f64; 2]>,
    /// The number of runs.
    pub(crate) runs: u32,
}

impl Assessment {
    /// Returns whether chance cannot change the result of any target.
    pub(crate) fn is_exact(&self) -> bool {
        self.runs == 1
            && self.targets.iter().filter_map(|result| result.mean).all(MeanEstimate::is_exact)
            && self.verdict != TargetVerdict::Undecided
    }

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

/// The reason why a target is missed.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Bottleneck {
    /// A single point of failure: this is the only part that fails, and no other part can stand in
    /// for it.
    SinglePoint(Component),
    /// No other part can stand in for this failed part, but it is not the only part that fails.
    Outage(Component),
    /// Other parts can stand in for this failed part, but not for the faxes that it has.
    HeldUp(Component),
    /// This failed LAN is that of the shared queue.
    QueueCutOff(Component),
    /// A standby or a health check replaces this part, but too late. Names the keys for the delay.
    SlowTakeover(Component, Vec<&'static str>),
    /// A load balancer keeps sending calls to a server that this part's failure has disabled.
    NoOverflow(Component),
    /// A peer is up, but `failover` is off.
    NoFailover,
    /// No trunk delivers a number that callers dial.
    NumberWithoutTrunk,
    /// The lines of the named server, or of several servers if `None`.
    Lines(Option<String>),
    /// The channels of the named trunk, or of several trunks if `None`.
    Channels(Option<String>),
    /// The disk of the named server.
    Disk(String),
    /// No peer is available to store a fax's second copy (its replica).
    SecondCopy,
    /// Faxes have no second copy, and are lost when their server fails.
    SingleCopy,
    /// Calls drop when this part fails, and their callers do not redial.
    DroppedCallers(Component),
    /// Clients or callers stay with a server that runs without this part.
    NoServiceCheck(Component),
    /// The errors of the named trunk.
    TrunkErrors(String),
    /// The time limit of the named trunk.
    CallTimeLimit(String),
    /// The named trunk's limit on new outgoing calls, with the keys that set it.
    CallRate(String, Vec<&'static str>),
    /// Faxes use up their attempts, for reasons at the far end.
    Destinations,
    /// A delay that is unrelated to capacity.
    Delay(Cause),
}

/// The change that addresses a bottleneck, from the list that proposals use.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct BottleneckChange {
    pub(crate) bottleneck: Bottleneck,
    pub(crate) description: String,
    pub(crate) set: Vec<String>,
    /// Whether `[design]` permits it.
    pub(crate) is_permitted: bool,
}

/// The change that is required when more capacity does not help.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Remedy {
    pub(crate) bottleneck: Bottleneck,
    /// The current and the required capacity, from further runs. For [`Bottleneck::NoFailover`],
    /// these runs have failover enabled, and both numbers count the resource being sized. Otherwise
    /// both count the lines or channels that are the bottleneck.
    pub(crate) current_and_required: Option<(u32, RequiredCapacity)>,
    /// The bottleneck that remains in those runs.
    pub(crate) next_bottleneck: Option<Bottleneck>,
    /// If lines and channels are both short, the numbers that are enough together.
    pub(crate) together: Option<JointCapacity>,
    /// The same if a slow takeover is the next bottleneck, and its delays are cut to
    /// [`Self::SHORT_DELAY`].
    pub(crate) with_short_delays: Option<JointCapacity>,
}

impl Remedy {
    pub(crate) const SHORT_DELAY: Span = Span::from_secs(5);

    /// Returns whether the remedy has numbers that are known to meet the targets.
    pub(crate) fn is_sized(&self) -> bool {
        let required = self.current_and_required.as_ref();
        self.together.is_some()
            || required.is_some_and(|(_, needed)| needed.min_sufficient.is_some())
    }
}

/// Lines and channels that meet the targets together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct JointCapacity {
    /// The lines of each working server.
    pub(crate) lines: u32,
    /// The channels of each working trunk.
    pub(crate) channels: u32,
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

/// The outcome of the search for the smallest sufficient capacity.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct RequiredCapacity {
    /// The smallest capacity known to be enough, or `None` if none up to `max_tried` is known to
    /// be.
    pub(crate) min_sufficient: Option<u32>,
    /// Smaller capacities that may also be enough.
    pub(crate) undecided: Vec<u32>,
    /// The largest capacity known to be too small.
    pub(crate) max_insufficient: Option<u32>,
    pub(crate) max_tried: u32,
}

impl RequiredCapacity {
    /// Returns the smallest capacity that may be enough, and the smallest that is known to be
    /// enough.
    pub(crate) fn range(&self) -> Option<[u32; 2]> {
        let min_sufficient = self.min_sufficient?;
        Some([self.undecided.first().copied().unwrap_or(min_sufficient), min_sufficient])
    }

    /// Returns the first and last of the capacities just below [`Self::range`] that were not among
    /// the candidates, if there are any. These may be enough, too.
    pub(crate) fn skipped(&self) -> Option<[u32; 2]> {
        let first = self.max_insufficient.map_or(1, |it| it + 1);
        let [low, _] = self.range()?;
        (first < low).then(|| [first, low - 1])
    }

    /// Returns whether even the largest capacity tried is known to be too small.
    pub(crate) fn is_out_of_reach(&self) -> bool {
        self.max_insufficient == Some(self.max_tried)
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

impl Counter {
    /// The counters for the kinds of wait.
    pub(crate) const WAITS: [Self; 4] = [
        Self::WaitedForDestination,
        Self::WaitedForLine,
        Self::WaitedForOutage,
        Self::WaitedForServer,
    ];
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

    /// Returns the mean length of a call, in seconds.
    pub(crate) fn mean_call_seconds(&self) -> f64 {
        self.get(Counter::CallSeconds) / self.get(Counter::CompletedCalls)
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

/// The result of a `--choose` search on a busy day. Values are given as the user wrote them.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct BusyDaySizing {
    /// The volume of a busy day relative to the mean.
    pub(crate) factor: f64,
    /// The smallest value known to be enough.
    pub(crate) min_sufficient: Option<String>,
    /// Smaller values that may also be enough.
    pub(crate) undecided: Vec<String>,
    /// The largest value known to be too small.
    pub(crate) max_insufficient: Option<String>,
}
