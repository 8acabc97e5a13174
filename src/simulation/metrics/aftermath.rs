//! Continues a run beyond its end for the faxes whose fate a verdict depends on.
//!
//! A fax that an outage touches is followed to its end, and counts as failed if it is stuck. A fax in
//! the window of an on-time fraction is followed until its deadline. Later faxes still compete for the
//! lines, but are not measured, and nothing else fails.

use crate::ids::{JobId, ServerId};
use crate::record::causes::{Cause, LatencyBreakdown};
use crate::record::events::{Annotation, AnnotationKind, Direction};
use crate::record::metrics;
use crate::record::window::{Window, WindowedMetric};
use crate::scenario::calendar::DAY;
use crate::scenario::{FaultSchedule, Scenario};
use crate::simulation::faxes::jobs::{Job, Outcome};
use crate::simulation::faxes::ledger::{latency_breakdown, settlement};
use crate::simulation::observer::{Observer, Settlement, TraceEvent};
use crate::simulation::{Core, Progress, RunStopped};
use crate::units::{Span, Time};

/// A fax that has not ended this long after the repair is stuck.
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
    /// The last repair, or the end of the run if that is later and a part stays down.
    repaired_at: Time,
    lacks_repair: bool,
    /// The faxes that an outage has touched.
    touched: Vec<JobId>,
    /// The faxes of on-time fractions, with their deadlines.
    timed: Vec<(JobId, Time)>,
}

impl Aftermath {
    /// Returns `None` if no fax of `run`, which has reached its end, needs to be followed. The faxes of
    /// an `outage` are followed even if nothing fails in it, so that runs can be compared.
    pub(super) fn of(
        run: &mut Core<'_, '_>,
        probes: &[WindowedMetric],
        outage: Option<Window>,
    ) -> Option<Self> {
        let (end, mut repairs) = (run.context.now, repair_times(run.context.scenario));
        repairs.extend(outage.map(|outage| Some(outage.until)));
        let repaired_at = repairs.iter().map(|repair| repair.unwrap_or(end)).max();
        let (mut touched, mut timed) = (Vec::new(), Vec::new());
        let limits: Vec<_> = probes
            .iter()
            .filter_map(|probe| probe.window.zip(metrics::span(&probe.metric)))
            .collect();

        let repair_hours = run.context.scenario.repair_hours();
        // Later faxes count as touched only while the backlog of the outage lasts.
        let is_recovering = run.service.unrecovered_since(end).is_some();
        for id in in_flight(run).map(|job| job.id).collect::<Vec<_>>() {
            let account = run.faxes.get(id).time_account;
            run.charge_final_backlog(id);
            let job = run.faxes.get_mut(id);
            let (spent, _) = job.time_account.totals_at(end);
            let is_delayed = is_recovering && spent.on(Cause::Down) > Span::ZERO
                || repair_hours.iter().any(|hour| hour.from == job.arrived);
            if repaired_at.is_some_and(|repair| is_delayed || job.due < repair.min(end)) {
                // A fax that goes on is charged for the backlog when it is dialled.
                job.time_account = account;
                touched.push(id);
            }
            let own_limits = limits.iter().filter(|(window, _)| window.contains(job.due));
            timed.extend(own_limits.map(|&(_, limit)| (id, job.due + limit)));
        }
        let (repaired_at, lacks_repair) = (repaired_at.unwrap_or(end), repairs.contains(&None));
        let aftermath = Self { end, repaired_at, lacks_repair, touched, timed };
        let is_needed =
            aftermath.unfinished(run).next().is_some() || aftermath.awaits_deadline(run);
        is_needed.then_some(aftermath)
    }

    /// Returns the faxes in flight that no outage has touched, as the end of a run reports them.
    pub(super) fn untouched(&self, run: &Core<'_, '_>) -> Vec<(Settlement, LatencyBreakdown)> {
        let jobs = in_flight(run)
            .filter(|job| self.touched.binary_search(&job.id).is_err() && !job.has_no_copy());
        jobs.map(|job| (settlement(job), latency_breakdown(job, self.end, run.context.scenario)))
            .collect()
    }

    pub(super) fn run(&self, run: &mut Core<'_, '_>, progress: Progress) -> Result<(), RunStopped> {
        let deadline = self.repaired_at + MAX_AFTERMATH;
        // The limits on further traffic bound the cost of a site that never catches up.
        let length = run.context.scenario.length;
        let further_traffic = if self.lacks_repair { length.min(TAKEOVER_TIME) } else { length };
        (run.traffic_until, run.faults_until) = (self.end + further_traffic, self.end);
        loop {
            let now = run.context.now;
            let mut until =
                now + MIN_STEP.max(Span::from_nanos(now.since(self.end).as_nanos() / 2));
            if now < deadline && self.can_progress(run) {
                until = until.min(deadline);
            } else if !self.awaits_deadline(run) {
                break;
            }
            run.run_until(until, progress)?;
        }
        run.settle_lost_jobs();
        let stuck = self.unfinished(run).filter(|job| self.is_stuck(job));
        for id in stuck.map(|job| job.id).collect::<Vec<_>>() {
            fail_stuck_fax(run, id);
        }
        Ok(())
    }

    /// Returns the touched faxes that wait for anything but their reader.
    fn unfinished<'r>(&self, run: &'r Core<'_, '_>) -> impl Iterator<Item = &'r Job> {
        self.touched.iter().filter_map(|&id| unsettled(run, id)).filter(|job| {
            job.time_account.cause() != Cause::Reader || job.time_account.blocked_by().is_some()
        })
    }

    /// Returns whether a touched fax waits for something that may still come.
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

    /// A received fax has arrived even if nobody can read it.
    fn is_stuck(&self, job: &Job) -> bool {
        job.arrived < self.repaired_at
            && !is_stored(job)
            && job.time_account.cause() != Cause::Later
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

/// Shows an observer the run until its end, and after that only the outcomes of the touched faxes.
/// Heartbeats are left out.
pub(super) struct UntilEnd<'o> {
    observer: &'o mut dyn Observer,
    end: Time,
    /// The faxes that were reported as in flight at the end, in order.
    reported: Vec<JobId>,
}

impl<'o> UntilEnd<'o> {
    pub(super) fn new(observer: &'o mut dyn Observer, end: Time) -> Self {
        Self { observer, end, reported: Vec::new() }
    }

    pub(super) fn report_in_flight(&mut self, faxes: &[(Settlement, LatencyBreakdown)]) {
        for (job, breakdown) in faxes {
            self.observer.reckon(self.end, job, breakdown);
            self.reported.push(job.job);
        }
    }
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
        if job.arrived <= self.end && self.reported.binary_search(&job.job).is_err() {
            self.observer.reckon(now, job, breakdown);
        }
    }

    fn annotate(&mut self, now: Time, annotation: &Annotation) {
        if now <= self.end || matches!(annotation.0, AnnotationKind::Duplicate { .. }) {
            self.observer.annotate(now, annotation);
        }
    }
}
