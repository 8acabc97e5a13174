//! Continues a run beyond its end, so that no limit leaves out a fax.
//!
//! Every fax that is due and unfinished is followed to its end, and counts as failed if it is stuck.
//! Later faxes still compete for the lines, but are not measured, and nothing else fails.

use crate::ids::{JobId, ServerId};
use crate::record::causes::{Cause, LatencyBreakdown};
use crate::record::events::{Annotation, Direction};
use crate::record::metrics;
use crate::record::window::{Window, WindowedMetric};
use crate::scenario::calendar::DAY;
use crate::scenario::{FaultSchedule, Scenario};
use crate::simulation::faxes::jobs::{Job, Outcome};
use crate::simulation::faxes::ledger::{latency_breakdown, settlement};
use crate::simulation::observer::{Observer, Settlement, TraceEvent};
use crate::simulation::{Core, Progress, RunStopped};
use crate::units::{Span, Time};

/// A fax that has not ended this long after the run and its last repair is stuck.
const MAX_AFTERMATH: Span = Span::from_secs(2 * 86_400);

/// A repair that comes more days than this after the end of the run counts as none.
const MAX_REPAIR_DAYS: u64 = 30;

/// Peers get at least this long to take over the faxes of a part that is never repaired.
const TAKEOVER_TIME: Span = Span::from_secs(3_600);

const MIN_STEP: Span = Span::from_secs(60);

/// Returns the end of each scheduled outage that begins in the run, or `None` if it has no repair.
fn repair_times(scenario: &Scenario) -> Vec<Option<Time>> {
    let (end, mut repairs) = (Time::ZERO + scenario.length, Vec::new());
    for fault in scenario.active_faults() {
        let (start, duration) = match &fault.when {
            FaultSchedule::At { instants, repair_after } => {
                (instants.iter().copied().rfind(|at| *at < end), repair_after)
            }
            FaultSchedule::Between { earliest, latest, repair_after } => {
                ((*earliest < end).then_some(end.min(*latest)), repair_after)
            }
            FaultSchedule::Outputs { repair_after, .. } => (Some(end), repair_after),
            FaultSchedule::Random { .. } => continue,
        };
        repairs.extend(start.map(|start| Some(start + (*duration)?)));
    }
    let drains = scenario.drains.iter().filter(|drain| drain.active && drain.at < end);
    repairs.extend(drains.map(|drain| Some(drain.at + drain.r#for)));
    for repair in &mut repairs {
        *repair = repair.filter(|at| *at <= end + DAY * MAX_REPAIR_DAYS);
    }
    repairs
}

/// The faxes that are followed after the end of a run.
pub(super) struct Aftermath {
    end: Time,
    /// The last repair, or the end of the run if that is later.
    repaired_at: Time,
    lacks_repair: bool,
    /// The faxes that were due and unfinished at the end, in the order of their IDs.
    followed: Vec<JobId>,
    /// The faxes of on-time fractions, with their latest deadlines.
    timed: Vec<(JobId, Time)>,
}

impl Aftermath {
    /// Returns `None` if no fax of `run`, which has reached its end, needs to be followed. The end of
    /// an `outage` counts as a repair even if nothing fails in it, so that runs can be compared.
    pub(super) fn of(
        run: &Core<'_, '_>,
        probes: &[WindowedMetric],
        outage: Option<Window>,
    ) -> Option<Self> {
        let end = run.context.now;
        let mut repairs = repair_times(run.context.scenario);
        repairs.extend(outage.map(|outage| Some(outage.until)));
        let mut aftermath = Self {
            end,
            repaired_at: repairs.iter().flatten().copied().fold(end, Time::max),
            lacks_repair: repairs.contains(&None),
            followed: Vec::new(),
            timed: Vec::new(),
        };
        let mut limits = Vec::new();
        for probe in probes {
            let window = probe.window.unwrap_or(Window { from: Time::ZERO, until: end });
            limits.extend(metrics::span(&probe.metric).map(|limit| (window, limit)));
        }
        let repair_hours = run.context.scenario.repair_hours();
        for job in in_flight(run).filter(|job| !job.has_no_copy()) {
            // A batch that waits for a repair at the very end still belongs to its outage.
            if job.due < end || repair_hours.iter().any(|hour| hour.from == job.arrived) {
                aftermath.followed.push(job.id);
                let own_limits = limits.iter().filter(|(window, _)| window.contains(job.due));
                let longest = own_limits.map(|&(_, limit)| limit).max();
                aftermath.timed.extend(longest.map(|limit| (job.id, job.due + limit)));
            }
        }
        (!aftermath.followed.is_empty()).then_some(aftermath)
    }

    /// Reports the faxes that are not due as in flight, and stops measuring them. Their results would
    /// otherwise depend on how long the other faxes are followed.
    pub(super) fn leave_out_later_faxes(&self, run: &mut Core<'_, '_>) {
        let lost = run.lost_jobs();
        let mut later: Vec<_> = in_flight(run).map(|job| job.id).collect();
        later.retain(|id| {
            self.followed.binary_search(id).is_err() && lost.binary_search(id).is_err()
        });
        for id in later {
            run.stop_measuring(id);
        }
    }

    /// Simulates until every followed fax has an outcome, or none can get any further.
    pub(super) fn run(&self, run: &mut Core<'_, '_>, progress: Progress) -> Result<(), RunStopped> {
        // The limits on further traffic bound the cost of a site that never catches up.
        let length = run.context.scenario.length;
        let further_traffic = if self.lacks_repair { length.min(TAKEOVER_TIME) } else { length };
        (run.traffic_until, run.faults_until) = (self.end + further_traffic, self.end);
        loop {
            let now = run.context.now;
            let mut until =
                now + MIN_STEP.max(Span::from_nanos(now.since(self.end).as_nanos() / 2));
            if now < self.deadline() && self.can_progress(run) {
                until = until.min(self.deadline());
            } else if !self.awaits_deadline(run) {
                break;
            }
            if self.unfinished(run).all(is_stored) {
                // A fax that only waits to be read does not compete with other calls.
                run.traffic_until = run.traffic_until.min(now);
            }
            run.run_until(until, progress)?;
        }
        run.settle_lost_jobs();
        Ok(())
    }

    /// Returns the faxes that [`Self::run`] has left unfinished, each with the time until which it would
    /// wait.
    pub(super) fn open_faxes(&self, run: &Core<'_, '_>) -> Vec<(Settlement, Time)> {
        let mut faxes = Vec::new();
        for job in self.unfinished(run) {
            let given_up_at = job.expires.unwrap_or(Time::MAX).min(self.deadline());
            faxes.push((settlement(job), given_up_at.max(run.context.now)));
        }
        faxes
    }

    pub(super) fn fail_stuck_faxes(&self, run: &mut Core<'_, '_>) {
        let stuck = self.unfinished(run).filter(|job| is_stuck(job));
        for id in stuck.map(|job| job.id).collect::<Vec<_>>() {
            fail_stuck_fax(run, id);
        }
    }

    fn deadline(&self) -> Time {
        self.repaired_at + MAX_AFTERMATH
    }

    fn unfinished<'r>(&self, run: &'r Core<'_, '_>) -> impl Iterator<Item = &'r Job> {
        self.followed.iter().filter_map(|&id| unsettled(run, id))
    }

    /// Returns whether a followed fax waits for something that may still come.
    fn can_progress(&self, run: &Core<'_, '_>) -> bool {
        let patience = TAKEOVER_TIME.max(run.context.scenario.late_after);
        let is_final = self.lacks_repair && run.context.now > self.repaired_at + patience;
        self.unfinished(run).any(|job| {
            let has_timer =
                matches!(job.time_account.cause(), Cause::Call | Cause::Pause | Cause::Caller);
            !is_final || has_timer || job.time_account.blocked_by().is_none()
        })
    }

    fn awaits_deadline(&self, run: &Core<'_, '_>) -> bool {
        let open = self.timed.iter().filter(|(_, deadline)| run.context.now <= *deadline);
        open.filter_map(|&(id, _)| unsettled(run, id)).any(|job| !is_stored(job))
    }
}

/// Tells `observer` what the end of `run` would, but leaves the run as it is.
pub(super) fn report_end(run: &Core<'_, '_>, observer: &mut dyn Observer) {
    let now = run.context.now;
    let lost = run.lost_jobs();
    for job in run.faxes.iter().filter(|job| job.counted) {
        let mut state = settlement(job);
        if job.outcome.is_none() {
            state.outcome = lost.binary_search(&job.id).is_ok().then_some(Outcome::Lost);
            observer.see(now, &TraceEvent::Settled(state));
            observer.reckon(now, &state, &latency_breakdown(job, now, run.context.scenario));
        }
        if !job.has_result && matches!(state.outcome, Some(Outcome::Delivered | Outcome::Lost)) {
            let deferral = job.due.since(job.arrived);
            let timed_fax = Annotation::TimedFax { flow: job.flow, deferral };
            observer.annotate(now, &timed_fax);
            observer.see(now, &TraceEvent::NoResult(now.since(job.arrived)));
        }
    }
}

/// Returns the measured faxes that have no outcome yet, in the order of their IDs.
pub(super) fn in_flight<'r>(run: &'r Core<'_, '_>) -> impl Iterator<Item = &'r Job> {
    run.faxes.iter().filter(|job| job.counted && job.outcome.is_none())
}

/// A lost fax has no outcome for as long as its client keeps asking for it, but its fate is known.
fn unsettled<'r>(run: &'r Core<'_, '_>, id: JobId) -> Option<&'r Job> {
    let job = run.faxes.is_alive(id).then(|| run.faxes.get(id))?;
    (job.outcome.is_none() && !job.has_no_copy()).then_some(job)
}

fn is_stored(job: &Job) -> bool {
    job.direction != Direction::Outgoing && job.stored_at.is_some()
}

/// A received fax has arrived even if nobody can read it.
fn is_stuck(job: &Job) -> bool {
    !is_stored(job) && job.time_account.cause() != Cause::Later
}

fn fail_stuck_fax(run: &mut Core<'_, '_>, id: JobId) {
    let job = run.faxes.get_mut(id);
    let (_, outage) = job.time_account.totals_at(run.context.now);
    (job.attribution.failed, job.failure_reason) = (outage.map(|outage| outage.part), None);
    let waited = (!job.has_result).then(|| run.context.now.since(job.arrived));
    run.settle(id, Outcome::Abandoned);
    if let Some(waited) = waited {
        run.emit_duration(id, &TraceEvent::NoResult(waited));
    }
}

/// Shows an observer the run until its end, and after that only the outcomes of the followed faxes.
/// Heartbeats are left out.
pub(super) struct UntilEnd<'o> {
    pub(super) observer: &'o mut dyn Observer,
    pub(super) end: Time,
}

impl Observer for UntilEnd<'_> {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        if now <= self.end {
            self.observer.see(now, event);
        }
    }

    fn heartbeats(&mut self, _: Time, _: ServerId, _: &[ServerId]) {}

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }

    fn reckon(&mut self, now: Time, job: &Settlement, breakdown: &LatencyBreakdown) {
        if job.arrived <= self.end {
            self.observer.reckon(now, job, breakdown);
        }
    }

    fn annotate(&mut self, now: Time, annotation: &Annotation) {
        if now <= self.end || matches!(*annotation, Annotation::Duplicate { .. }) {
            self.observer.annotate(now, annotation);
        }
    }
}
