//! Continues a run beyond its end, so that no result leaves out a fax.
//!
//! Every fax that is due and unfinished is followed to its end, and counts as failed if it is stuck.
//! Later faxes still compete for the lines, but are not measured, and nothing else fails. An outage is followed
//! until its service is back.

use crate::base::ids::JobId;
use crate::base::units::{Span, Time};
use crate::record::causes::Cause;
use crate::record::events::{Annotation, Direction};
use crate::record::window::Window;
use crate::simulation::accounts::ledger::settlement;
use crate::simulation::context::RunStage;
use crate::simulation::faxes::jobs::{Job, Outcome};
use crate::simulation::observer::TraceEvent;
use crate::simulation::{Core, Progress, RunStopped};

/// A fax that has not ended this long after the run and its last repair is stuck.
const MAX_AFTERMATH: Span = Span::from_secs(2 * 86_400);

/// Peers get at least this long to take over the faxes of a part that is never repaired.
const TAKEOVER_TIME: Span = Span::from_secs(3_600);

const MIN_STEP: Span = Span::from_secs(60);

/// Follows the unfinished faxes of `run`, which has reached its length. The end of an `outage` counts as a
/// repair even if nothing fails in it, so that runs can be compared.
pub(in crate::simulation) fn follow(
    run: &mut Core<'_, '_>,
    outage: Option<Window>,
    progress: Progress,
) -> Result<(), RunStopped> {
    // The results of faxes that are not due would depend on how long the others are followed.
    let end = run.context.now;
    let mut followed = Vec::new();
    let mut not_due = Vec::new();
    for job in in_flight(run) {
        if job.due <= end { &mut followed } else { &mut not_due }.push(job.id);
    }
    if followed.is_empty() && !awaits_service(run) {
        return Ok(());
    }
    for id in not_due {
        run.accounts().stop_measuring(id);
    }
    let outage_end = outage.map_or(end, |outage| outage.until.max(end));
    let aftermath = Aftermath { end, outage_end, followed };
    run.context.stage = RunStage::Following;
    aftermath.run(run, progress)?;
    run.context.stage = RunStage::Closing;
    aftermath.give_up(run);
    Ok(())
}

/// The faxes that are followed after the end of a run.
struct Aftermath {
    end: Time,
    /// The end of the outage that the run is compared with, or that of the run if it is later.
    outage_end: Time,
    /// The faxes that were due and unfinished at the end, in the order of their IDs.
    followed: Vec<JobId>,
}

impl Aftermath {
    /// Simulates until every followed fax has an outcome, or none can get any further.
    fn run(&self, run: &mut Core<'_, '_>, progress: Progress) -> Result<(), RunStopped> {
        // The limits on further traffic bound the cost of a site that never catches up.
        let length = run.context.scenario.measured_window().length();
        let further_traffic =
            if run.outage_book.lacks_repair() { length.min(TAKEOVER_TIME) } else { length };
        (run.traffic_until, run.faults_until) = (self.end + further_traffic, self.end);
        loop {
            let now = run.context.now;
            let mut until =
                now + MIN_STEP.max(Span::from_nanos(now.since(self.end).as_nanos() / 2));
            if now < self.deadline(run) && self.can_progress(run) {
                until = until.min(self.deadline(run));
            } else if !self.awaits_deadline(run) && !awaits_service(run) {
                break;
            }
            if self.unfinished(run).all(is_stored) {
                // A fax that only waits to be read does not compete with other calls.
                run.traffic_until = run.traffic_until.min(now);
            }
            run.run_until(until, progress)?;
        }
        run.accounts().settle_lost_jobs();
        Ok(())
    }

    /// Reports how long each fax that [`Self::run`] has left unfinished would wait, and fails those that are
    /// stuck.
    fn give_up(&self, run: &mut Core<'_, '_>) {
        for id in self.unfinished(run).map(|job| job.id).collect::<Vec<_>>() {
            let job = run.faxes.get(id);
            let until =
                job.expires.unwrap_or(Time::MAX).min(self.deadline(run)).max(run.context.now);
            let must_fail = is_stuck(job);
            run.emit_annotation(Annotation::NeverDelivered(settlement(job), until));
            if must_fail {
                fail_stuck_fax(run, id);
            }
        }
    }

    /// Returns the last repair, or the end of the run if that is later. It is the present while one is to come.
    fn repaired_at(&self, run: &Core<'_, '_>) -> Time {
        let last_repair = if run.outage_book.awaits_repair() {
            run.context.now
        } else {
            run.outages.changed_at()
        };
        last_repair.max(self.outage_end)
    }

    fn deadline(&self, run: &Core<'_, '_>) -> Time {
        self.repaired_at(run) + MAX_AFTERMATH
    }

    fn unfinished<'r>(&self, run: &'r Core<'_, '_>) -> impl Iterator<Item = &'r Job> {
        self.followed.iter().filter_map(|&id| unsettled(run, id))
    }

    /// Returns whether a followed fax waits for something that may still come.
    fn can_progress(&self, run: &Core<'_, '_>) -> bool {
        let patience = TAKEOVER_TIME.max(run.context.scenario.late_after);
        let is_final =
            run.outage_book.lacks_repair() && run.context.now > self.repaired_at(run) + patience;
        self.unfinished(run).any(|job| {
            let has_timer =
                matches!(job.time_account.cause(), Cause::Call | Cause::Pause | Cause::Caller);
            !is_final || has_timer || job.time_account.blocked_by().is_none()
        })
    }

    /// Returns whether a followed fax could still arrive without being late.
    fn awaits_deadline(&self, run: &Core<'_, '_>) -> bool {
        let deadline = |job: &Job| job.due + run.context.scenario.late_limit(job.source);
        self.unfinished(run).any(|job| !is_stored(job) && run.context.now <= deadline(job))
    }
}

/// Returns whether a repair or a failover is to come that may bring the service back.
fn awaits_service(run: &Core<'_, '_>) -> bool {
    run.outage_book.awaits_service()
        && (run.outage_book.awaits_repair() || run.service.has_change_ahead(run.context.now))
}

/// Returns the measured faxes that have no outcome yet, in the order of their IDs.
pub(in crate::simulation) fn in_flight<'r>(run: &'r Core<'_, '_>) -> impl Iterator<Item = &'r Job> {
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
    run.accounts().settle(id, Outcome::Failed);
    if let Some(waited) = waited {
        run.emit_duration(id, &TraceEvent::NoResult(waited));
    }
}
