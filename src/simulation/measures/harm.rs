//! Counts the harm to faxes by its causes, and turns the counts into the findings of a run.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use crate::ids::Part;
use crate::ordering::StableSort as _;
use crate::record::Record;
use crate::record::causes::{Cause, Causes, NOTICED, Reckoning};
use crate::record::events::{Direction, Outcome, Settlement};
use crate::record::findings::{
    Component, Downtime, FaxCounts, Harm, HarmKind, OutageFinding, Reason, RunFindings,
    TimeBreakdown,
};
use crate::scenario::Scenario;
use crate::units::Span;

/// Kind, direction, reason, failed part and full part.
type HarmKey = (HarmKind, usize, Reason, Option<Part>, Option<Part>);

#[derive(Debug, Default)]
pub(super) struct HarmCounts {
    harms: BTreeMap<HarmKey, u64>,
    delays: BTreeMap<Part, Delays>,
    /// By direction: the time of faxes until they arrived.
    arrivals: [Causes; 3],
    unread: u64,
    duplicate_results: u64,
}

/// What the outages of one part cost.
#[derive(Clone, Copy, Debug, Default)]
struct Delays {
    faxes: [u64; 3],
    seconds: f64,
    lacked_copy: u64,
}

/// The harm that a fax came to, other than being duplicated, with its immediate reason.
pub(crate) fn harm_of(
    job: &Settlement,
    reckoning: &Reckoning,
    late_after: Span,
) -> Option<(HarmKind, Reason)> {
    let reason = reckoning.end.map_or(Reason::Protocol, Reason::End);
    match job.outcome {
        Some(Outcome::Lost) => Some((HarmKind::Lost, reason)),
        Some(Outcome::Refused | Outcome::Abandoned) => Some((HarmKind::Failed, reason)),
        Some(Outcome::Delivered) | None => {
            let spent = reckoning.until_arrival.as_ref().unwrap_or(&reckoning.spent);
            let is_late = job.arrived + spent.all() > reckoning.due + late_after;
            let allowed = reckoning.due.since(job.arrived) + late_after;
            let cause = || spent.behind_lateness(allowed).main_delay().unwrap_or(Cause::Later);
            is_late.then(|| (HarmKind::Late, Reason::Delay(cause())))
        }
    }
}

impl HarmCounts {
    /// A fax has its outcome, or is in flight at the end.
    pub(super) fn add(&mut self, job: &Settlement, reckoning: &Reckoning, late_after: Span) {
        let direction = job.direction as usize;
        if let Some(spent) = &reckoning.until_arrival {
            self.arrivals[direction].add_time(spent);
            self.unread += u64::from(job.outcome.is_none());
        }
        if let Some((kind, reason)) = harm_of(job, reckoning, late_after) {
            let key = (kind, direction, reason, reckoning.failed_part, reckoning.full_part);
            *self.harms.entry(key).or_default() += 1;
        }
        let delay = reckoning.spent.on(Cause::Down);
        // The wait of a lost fax has no end.
        let has_waited = delay >= NOTICED && job.outcome != Some(Outcome::Lost);
        if let Some(outage) = reckoning.outage.filter(|_| has_waited) {
            let delays = self.delays.entry(outage.part).or_default();
            delays.faxes[direction] += 1;
            delays.seconds += delay.as_secs_f64();
            delays.lacked_copy += u64::from(outage.lacked_copy);
        }
    }

    pub(super) fn add_duplicate(
        &mut self,
        direction: Direction,
        is_result: bool,
        during: Option<Part>,
    ) {
        if is_result {
            self.duplicate_results += 1;
        } else {
            let key = (HarmKind::Duplicated, direction as usize, Reason::Protocol, during, None);
            *self.harms.entry(key).or_default() += 1;
        }
    }

    pub(super) fn findings(
        &self,
        record: &Record,
        downtimes: &[(Part, Downtime)],
        scenario: &Scenario,
    ) -> RunFindings {
        let component = |part: Part| scenario.component(part);
        let harms = self.harms(&component);
        let count = |kind| harms.iter().filter(|it| it.kind == kind).map(|it| it.count).sum();
        let of_record = FaxCounts::of_record(record);
        let faxes = FaxCounts {
            unread: self.unread,
            under_way: of_record.under_way - self.unread,
            duplicates: count(HarmKind::Duplicated),
            duplicate_results: self.duplicate_results,
            late: count(HarmKind::Late),
            ..of_record
        };
        let outage = |&(part, downtime): &(Part, Downtime)| {
            let Delays { faxes: delayed, seconds: delay, lacked_copy } =
                self.delays.get(&part).copied().unwrap_or_default();
            OutageFinding { component: component(part), downtime, delayed, delay, lacked_copy }
        };
        let mut outages: Vec<_> = downtimes.iter().map(outage).collect();
        outages.stable_sort_by(|one, other| other.delay.total_cmp(&one.delay));
        let times = self.times(record);
        let disks_filled_by = times.first().and_then(|times| disks_filled_by(times, record));
        RunFindings {
            faxes,
            late_after: scenario.late_after,
            harms,
            outages,
            times,
            disks_filled_by,
        }
    }

    /// Harms that differ only in the part that was full are one finding.
    fn harms(&self, component: &dyn Fn(Part) -> Component) -> Vec<Harm> {
        let mut harms: Vec<Harm> = Vec::new();
        for (&(kind, direction, reason, failed, full), &count) in &self.harms {
            let (direction, failed) = (Direction::ALL[direction], failed.map(component));
            let is_same = |it: &&mut Harm| {
                (it.kind, it.direction, it.reason, &it.failed) == (kind, direction, reason, &failed)
            };
            if let Some(last) = harms.last_mut().filter(is_same) {
                (last.count, last.full) = (last.count + count, None);
            } else {
                harms.push(Harm {
                    kind,
                    direction,
                    count,
                    reason,
                    failed,
                    full: full.map(component),
                });
            }
        }
        harms.stable_sort_by_key(|harm| (harm.kind, Reverse(harm.count)));
        harms
    }

    fn times(&self, record: &Record) -> Vec<TimeBreakdown> {
        let breakdown = |(direction, arrivals): (Direction, &Causes)| {
            let causes = Cause::ALL.iter().filter_map(|&it| Some((it, arrivals.mean(it)?)));
            let mut causes: Vec<_> = causes.filter(|(_, seconds)| *seconds > 0.0).collect();
            causes.stable_sort_by(|one, other| other.1.total_cmp(&one.1));
            let mean = match direction {
                // The metric also has faxes that were delivered after they had been given up.
                Direction::Outgoing => record.delivery_time.outgoing.mean,
                _ => causes.iter().map(|(_, seconds)| seconds).sum(),
            };
            let faxes = arrivals.faxes;
            (!causes.is_empty()).then_some(TimeBreakdown { direction, faxes, mean, causes })
        };
        Direction::ALL.into_iter().zip(&self.arrivals).filter_map(breakdown).collect()
    }
}

/// A full disk is a symptom if the faxes on it wait for a resource that is saturated for at least as long as others wait for space.
fn disks_filled_by(times: &TimeBreakdown, record: &Record) -> Option<Cause> {
    let [(Cause::Storage, wait), others @ ..] = &times.causes[..] else { return None };
    let (next, _) = others.iter().find(|(cause, _)| *cause != Cause::Call)?;
    let servers = record.servers.iter().filter(|server| server.lines > 0);
    let saturated = match next {
        Cause::Line => servers.map(|server| server.lines_all_busy).fold(0.0, f64::max),
        Cause::Coding => servers.map(|server| server.imaging_busy).fold(0.0, f64::max),
        Cause::Channel => record.trunks.iter().map(|trunk| trunk.all_busy).fold(0.0, f64::max),
        _ => return None,
    };
    let measured = record.length.saturating_sub(record.warm_up).as_secs_f64();
    (saturated * measured >= *wait).then_some(*next)
}
