//! Counts harms (faxes that were lost, failed, late or duplicated) by cause, and turns the counts
//! into the findings of a run, its report of what went wrong and why. A part is a component that
//! can fail, such as a server, a disk or a trunk.

use std::collections::BTreeMap;

use crate::base::ids::{Part, ServerId};
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::base::units::Span;
use crate::record::Record;
use crate::record::causes::{
    Cause, CauseTotals, FailureReason, LatencyBreakdown, MIN_NOTICEABLE_DELAY,
};
use crate::record::events::{Direction, Outcome, Settlement};
use crate::record::findings::{
    Downtime, FaxCounts, Harm, HarmKind, HarmReason, OutageFinding, RunFindings, TimeBreakdown,
};
use crate::record::reruns::TestedCauses;
use crate::record::timeline::SecondsByCause;
use crate::record::window::Window;
use crate::scenario::Scenario;

/// The kind of harm, the `Direction` as an index, the reason, the failed part and the saturated
/// part.
type HarmKey = (HarmKind, usize, HarmReason, Option<Part>, Option<Part>);

#[derive(Debug, Default)]
pub(super) struct HarmCounts {
    harms: BTreeMap<HarmKey, HarmedFaxes>,
    delays: BTreeMap<Part, OutageDelays>,
    /// For each direction, the time until faxes were delivered or stored, by cause.
    delivery_times: [CauseTotals; 3],
    /// The number of faxes that were stored on a server but were never read.
    unread: u64,
    /// The number of duplicate result reports that clients received.
    duplicate_results: u64,
}

/// See the fields of [`Harm`].
#[derive(Debug, Default)]
struct HarmedFaxes {
    count: u64,
    /// By the index of the traffic source and the client's server.
    origins: BTreeMap<(u32, ServerId), u64>,
    window: Option<Window>,
    seconds: SecondsByCause,
}

impl HarmedFaxes {
    #[inline(never)]
    fn add(&mut self, job: &Settlement, breakdown: &LatencyBreakdown, reason: HarmReason) {
        self.count += 1;
        *self.origins.entry((job.source, job.home)).or_default() += 1;
        let is_late = matches!(reason, HarmReason::Delay(_));
        let spent = match &breakdown.spent_until_destination {
            Some(spent) if is_late => spent,
            _ => &breakdown.spent,
        };
        let until = job.arrived + spent.total();
        let window = Window { from: breakdown.due.min(until), until };
        self.window = Some(self.window.map_or(window, |known| known.spanning(window)));
        if is_late || reason == HarmReason::Failure(FailureReason::Expired) {
            for &cause in Cause::ALL {
                let before_due =
                    if cause == Cause::Later { window.from.since(job.arrived) } else { Span::ZERO };
                self.seconds[cause as usize] +=
                    spent.on(cause).saturating_sub(before_due).as_secs_f64();
            }
        }
    }
}

/// The delays caused by the outages of one part.
#[derive(Clone, Copy, Debug, Default)]
struct OutageDelays {
    /// The number of delayed faxes, indexed by direction.
    faxes: [u64; 3],
    /// The total delay of those faxes.
    delay_secs: f64,
    /// The number of faxes delayed because no server could store their second copy.
    lacked_copy: u64,
}

/// Returns the kind of harm and its immediate reason if a fax was undelivered or late, and `None`
/// otherwise. Does not cover duplicates. A fax is late if it takes longer than `late_after` from
/// its due time to reach its destination.
#[inline]
pub(crate) fn classify_harm(
    job: &Settlement,
    breakdown: &LatencyBreakdown,
    late_after: Span,
) -> Option<(HarmKind, HarmReason)> {
    // `end` is the failure reason. A failure without one is blamed on the protocol.
    let reason = breakdown.end.map_or(HarmReason::Protocol, HarmReason::Failure);
    match job.outcome {
        Some(Outcome::Lost) => Some((HarmKind::Lost, reason)),
        Some(Outcome::Rejected) => Some((HarmKind::Rejected, reason)),
        Some(Outcome::Failed) => Some((HarmKind::Failed, reason)),
        Some(Outcome::Delivered) | None => {
            let spent = breakdown.spent_until_destination.as_ref().unwrap_or(&breakdown.spent);
            let is_late = job.arrived + spent.total() > breakdown.due + late_after;
            let allowed = breakdown.due.since(job.arrived) + late_after;
            // `Cause::Later` is the wait for the send window.
            let cause =
                || spent.times_explaining_lateness(allowed).main_delay().unwrap_or(Cause::Later);
            is_late.then(|| (HarmKind::Late, HarmReason::Delay(cause())))
        }
    }
}

impl HarmCounts {
    /// Counts a fax that is settled or no longer followed. Returns its harm.
    pub(super) fn add(
        &mut self,
        job: &Settlement,
        breakdown: &LatencyBreakdown,
        late_after: Span,
    ) -> Option<HarmKind> {
        let direction = job.direction as usize;
        if let Some(spent) = &breakdown.spent_until_destination {
            self.delivery_times[direction].add_time(spent);
            self.unread += u64::from(job.outcome.is_none());
        }
        let harm = classify_harm(job, breakdown, late_after);
        if let Some((kind, reason)) = harm {
            let key = (kind, direction, reason, breakdown.failed_part, breakdown.saturated_part);
            self.harms.entry(key).or_default().add(job, breakdown, reason);
        }
        let outage_delay = breakdown.spent.on(Cause::Down);
        // A lost fax waits forever, so it has no meaningful delay.
        let was_delayed =
            outage_delay >= MIN_NOTICEABLE_DELAY && job.outcome != Some(Outcome::Lost);
        if let Some(outage) = breakdown.outage
            && was_delayed
        {
            let delays = self.delays.entry(outage.part).or_default();
            delays.faxes[direction] += 1;
            delays.delay_secs += outage_delay.as_secs_f64();
            delays.lacked_copy += u64::from(outage.lacked_second_copy);
        }
        harm.map(|(kind, _)| kind)
    }

    /// Counts a duplicated fax, or a duplicated result report if `is_result_report` is set.
    pub(super) fn add_duplicate(
        &mut self,
        direction: Direction,
        is_result_report: bool,
        failed_part: Option<Part>,
    ) {
        if is_result_report {
            self.duplicate_results += 1;
        } else {
            let key =
                (HarmKind::Duplicated, direction as usize, HarmReason::Protocol, failed_part, None);
            self.harms.entry(key).or_default().count += 1;
        }
    }

    pub(super) fn findings(
        &self,
        record: &Record,
        downtimes: &[(Part, Downtime)],
        scenario: &Scenario,
    ) -> RunFindings {
        let component = |part: Part| scenario.component(part);
        let harms = self.merged_harms(scenario);
        let count = |kind| harms.iter().filter(|it| it.kind == kind).map(|it| it.count).sum();
        let from_record = FaxCounts::from_record(record);
        let faxes = FaxCounts {
            unread: self.unread,
            not_due: from_record.not_due - self.unread,
            duplicates: count(HarmKind::Duplicated),
            duplicate_results: self.duplicate_results,
            ..from_record
        };
        let outage = |&(part, downtime): &(Part, Downtime)| {
            let OutageDelays { faxes: delayed, delay_secs: delay, lacked_copy } =
                self.delays.get(&part).copied().unwrap_or_default();
            OutageFinding {
                component: component(part),
                downtime,
                delayed,
                delay,
                lacked_second_copy: lacked_copy,
            }
        };
        let mut outages: Vec<_> = downtimes.iter().map(outage).collect();
        outages.stable_sort_by(|a, b| b.delay.total_cmp(&a.delay));
        let times = self.time_breakdowns();
        let disks_filled_by =
            times.first().and_then(|times| bottleneck_behind_full_disks(times, record));
        let failed_domains = (downtimes.iter())
            .filter_map(|&(part, _)| Some((part, scenario.failed_domain_of(part)?.to_owned())));
        RunFindings {
            faxes,
            late_limits: scenario.late_limits(),
            harms,
            outages,
            times,
            disks_filled_by,
            failed_domains: failed_domains.collect(),
            caveats: scenario.caveats(),
            causes: TestedCauses::default(),
        }
    }

    fn merged_harms(&self, scenario: &Scenario) -> Vec<Harm> {
        let mut harms = Vec::new();
        for (&(kind, direction, reason, failed, saturated), faxes) in &self.harms {
            let mut sources = CompactMap::new();
            for (&(source, _), count) in &faxes.origins {
                *sources.entry(scenario.traffic[source as usize].name.clone()).or_default() +=
                    count;
            }
            harms.push(Harm {
                kind,
                direction: Direction::ALL[direction],
                count: faxes.count,
                reason,
                failed_component: failed.map(|part| scenario.component(part)),
                saturated_component: saturated.map(|part| scenario.component(part)),
                is_tested: false,
                sources,
                servers: faxes
                    .origins
                    .keys()
                    .map(|&(_, server)| scenario.server_name(server).to_owned())
                    .collect(),
                window: faxes.window,
                seconds: faxes.seconds,
            });
        }
        Harm::merged(harms)
    }

    /// Returns, for each direction, the mean delivery time and its causes, largest first.
    fn time_breakdowns(&self) -> Vec<TimeBreakdown> {
        let breakdown = |(direction, delivery_times): (Direction, &CauseTotals)| {
            let causes = Cause::ALL.iter().filter_map(|&it| Some((it, delivery_times.mean(it)?)));
            let mut causes: Vec<_> = causes.filter(|(_, seconds)| *seconds > 0.0).collect();
            causes.stable_sort_by(|a, b| b.1.total_cmp(&a.1));
            let mean = causes.iter().map(|(_, seconds)| seconds).sum();
            let faxes = delivery_times.faxes;
            (!causes.is_empty()).then_some(TimeBreakdown { direction, faxes, mean, causes })
        };
        Direction::ALL.into_iter().zip(&self.delivery_times).filter_map(breakdown).collect()
    }
}

/// If waiting for disk space is the largest delay, returns the bottleneck that made the disks fill
/// up.
///
/// The candidate is the next largest delay, not counting time in calls. It must be a wait for a
/// line, a trunk channel or image processing. It is the bottleneck only if that resource was
/// saturated, in total, for at least as long as the mean wait for space.
fn bottleneck_behind_full_disks(times: &TimeBreakdown, record: &Record) -> Option<Cause> {
    let [(Cause::Disk, mean_space_wait), others @ ..] = &times.causes[..] else { return None };
    let (candidate, _) = others.iter().find(|(cause, _)| *cause != Cause::Call)?;
    let servers = record.servers.iter().filter(|server| server.lines > 0);
    let saturated_fraction = match candidate {
        Cause::Line => servers.map(|server| server.lines_all_busy).fold(0.0, f64::max),
        Cause::Coding => servers.map(|server| server.imaging_busy).fold(0.0, f64::max),
        Cause::Channel => record.trunks.iter().map(|trunk| trunk.all_busy).fold(0.0, f64::max),
        _ => return None,
    };
    let measured_secs = record.length.saturating_sub(record.warm_up).as_secs_f64();
    (saturated_fraction * measured_secs >= *mean_space_wait).then_some(*candidate)
}
