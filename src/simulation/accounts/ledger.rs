//! Records the true outcome of each job (one fax), whatever the servers believe: delivered,
//! rejected, failed or lost. A job is settled once it has an outcome, and in flight until then.
//! Deliveries and result reports after the first count as duplicates.

use std::collections::BTreeSet;

use super::attribution::Attribution;
use super::{Accounts, Blame};
use crate::base::engine::DigestLevel;
use crate::base::ids::Part;
use crate::base::ids::{JobId, ServerId};
use crate::base::units::{Span, Time};
use crate::models::network::gauge::TimeWeighted;
use crate::protocol::{CallResult, Message};
use crate::record::causes::FailureReason;
use crate::record::causes::{CauseTracker, LatencyBreakdown};
use crate::record::events::{Annotation, CallFact};
use crate::scenario::Scenario;
use crate::simulation::accounts::causes::initial_cause;
use crate::simulation::context::RunStage;
use crate::simulation::faxes::jobs::{Direction, Job, Outcome};
use crate::simulation::observer::{Settlement, TraceEvent};

/// Job counts by outcome, for the jobs that arrived after the warm-up.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Ledger {
    /// Jobs that have entered the system.
    pub offered: u64,
    /// Jobs that have an outcome, indexed by [`Outcome`].
    pub settled: [u64; 4],
    /// Jobs that have no outcome yet.
    pub in_flight: u64,
}

impl Ledger {
    /// Asserts that every offered job is either settled or in flight.
    pub(crate) fn audit(&self) {
        let settled: u64 = self.settled.iter().sum();
        assert_eq!(
            self.offered,
            settled + self.in_flight,
            "every job is either settled or in flight"
        );
    }
}

/// The ledger, and time-weighted counts of the jobs in the system.
#[derive(Debug)]
pub(crate) struct JobStats {
    ledger: Ledger,
    /// Jobs that have arrived and have no outcome yet.
    in_system: TimeWeighted,
    /// 1 while there are no jobs in the system, otherwise 0.
    idle: TimeWeighted,
    /// Encoded documents waiting for their first call.
    waiting: TimeWeighted,
}

impl Default for JobStats {
    fn default() -> Self {
        let (ledger, in_system, waiting) = Default::default();
        let mut idle = TimeWeighted::default();
        idle.set(Time::ZERO, 1);
        Self { ledger, in_system, idle, waiting }
    }
}

impl JobStats {
    pub(crate) const fn ledger(&self) -> &Ledger {
        &self.ledger
    }

    /// Records a job's outcome, or its arrival if `outcome` is `None`. The ledger changes only if
    /// `counted`, that is, if the job arrived after the warm-up.
    fn record(&mut self, now: Time, counted: bool, outcome: Option<Outcome>) {
        let before = self.in_system.level();
        let job_count = if outcome.is_none() { before + 1 } else { before - 1 };
        self.in_system.set(now, job_count);
        self.idle.set(now, u64::from(job_count == 0));
        match outcome {
            _ if !counted => {}
            None => {
                self.ledger.offered += 1;
                self.ledger.in_flight += 1;
            }
            Some(outcome) => {
                self.ledger.in_flight -= 1;
                self.ledger.settled[outcome as usize] += 1;
            }
        }
    }

    /// Increments or decrements the number of documents waiting for their first call.
    pub(crate) fn update_waiting(&mut self, now: Time, is_increment: bool) {
        let before = self.waiting.level();
        self.waiting.set(now, if is_increment { before + 1 } else { before - 1 });
    }

    /// Returns the time integrals of `in_system`, `idle` and `waiting`, in that order.
    pub(crate) fn integrals(&self, now: Time) -> [u128; 3] {
        [&self.in_system, &self.idle, &self.waiting].map(|gauge| gauge.integral(now))
    }

    pub(crate) fn reset_metrics(&mut self, now: Time) {
        for gauge in [&mut self.in_system, &mut self.idle, &mut self.waiting] {
            gauge.reset(now);
        }
    }
}

/// Summarizes a job for observers. The job need not be settled yet.
pub(crate) fn settlement(job: &Job) -> Settlement {
    Settlement {
        job: job.id,
        direction: job.direction,
        client: job.client,
        home: job.home,
        acceptance: job.acceptance,
        handled_by: job.handled_by,
        pages: job.page_count(),
        arrived: job.arrived,
        outcome: job.outcome,
        dials: job.dials,
        has_result: job.has_result,
        source: job.source,
        blocked: job.outcome == Some(Outcome::Rejected)
            || job.reports.last() == Some(&CallResult::NoLine),
        coded: job.ready_at,
        stored: stored_at(job),
        stranded: job.stranded,
        is_only_unreadable: job.outcome == Some(Outcome::Lost)
            && job.direction != Direction::Outgoing
            && job.failure_reason == Some(FailureReason::ServerDown)
            && job.stored_at.is_some(),
        account: job.account,
    }
}

/// Returns when the job was stored. A rejected fax never was, even if a peer still has a copy that
/// arrived after the sender had given up.
fn stored_at(job: &Job) -> Option<Time> {
    if job.accepted || job.outcome != Some(Outcome::Rejected) { job.stored_at } else { None }
}

/// Breaks down the job's time up to `now` by cause. Also names the part (a component such as a
/// server or line) that made the job fail, or else caused its longest delay.
///
/// A job is late if it takes longer than its source allows from when it is due. If it would have been
/// late even without an outage, the outage is not blamed.
#[inline(always)]
pub(crate) fn latency_breakdown(job: &Job, now: Time, scenario: &Scenario) -> LatencyBreakdown {
    let is_delivered_or_in_flight = job.outcome.is_none_or(|outcome| outcome == Outcome::Delivered);
    let (spent, outage) = job.time_account.totals_at(now);
    assert_eq!(spent.total(), now.since(job.arrived), "every moment has one cause");
    let spent_until_destination = match job.direction {
        Direction::Outgoing => (job.outcome == Some(Outcome::Delivered)).then_some(spent),
        Direction::Incoming | Direction::Internal => stored_at(job).map(|_| job.spent_until_stored),
    };
    let (failed_part, saturated_part) = if is_delivered_or_in_flight {
        let delays = || {
            spent_until_destination.unwrap_or(spent).times_explaining_lateness(
                job.due.since(job.arrived) + scenario.late_limit(job.source),
            )
        };
        let is_affected = outage.is_some() || job.attribution.affected_by.is_some();
        (
            is_affected
                .then(|| job.part_causing_delay(&delays(), outage.map(|it| it.part)))
                .flatten(),
            None,
        )
    } else {
        (job.attribution.failed, job.attribution.saturated)
    };
    let failure_reason = if is_delivered_or_in_flight { None } else { job.failure_reason };
    LatencyBreakdown {
        spent,
        end: failure_reason,
        spent_until_destination,
        due: job.due,
        failed_part,
        saturated_part,
        dropping_trunk: job.calls.dropping_trunk(),
        outage,
    }
}

impl Accounts<'_, '_> {
    /// Records the job's outcome, unless it already has one.
    #[inline]
    pub(crate) fn settle(&mut self, id: JobId, outcome: Outcome) {
        if self.faxes.get(id).outcome.is_none() {
            self.record_outcome(id, outcome);
        }
    }

    #[inline(never)]
    fn record_outcome(&mut self, id: JobId, outcome: Outcome) {
        self.faxes.end_dial_wait(self.context.now, id);
        if outcome != Outcome::Delivered {
            self.attribute_failure(id, outcome);
        }
        let &Job { counted, source, .. } = self.faxes.get(id);
        self.faxes.stats.record(self.context.now, counted, Some(outcome));
        self.faxes.schedule_after_think_time(self.context, source);
        let job = self.faxes.get_mut(id);
        job.outcome = Some(outcome);
        let breakdown = latency_breakdown(job, self.context.now, self.context.scenario);
        if counted {
            self.outage_book.settle(self.context.now, self.context.scenario, job, &breakdown);
        }
        let settlement = settlement(job);
        self.update_backlog(id);
        self.context.digest.fold(DigestLevel::Outcome, u64::from(id.0) << 8 | outcome as u64);
        if counted {
            self.recorder.emit(&TraceEvent::Settled(settlement));
            self.recorder.emit_latency(&settlement, &breakdown);
            if matches!(outcome, Outcome::Rejected | Outcome::Failed)
                && self.context.stage == RunStage::Following
            {
                self.recorder
                    .emit_annotation(&Annotation::NeverDelivered(settlement, self.context.now));
            }
        }
    }

    /// Determines the failure reason of an undelivered fax, and the failed part responsible, if
    /// any.
    #[cold]
    fn attribute_failure(&mut self, id: JobId, outcome: Outcome) {
        self.charge_backlog(id);
        let job = self.faxes.get(id);
        let Attribution { server, failed: failed_part, saturated, .. } = job.attribution;
        let delaying_part = part_causing_delay(self.context.now, job);
        // `FailureReason::Broken` means dropped calls, and `FailureReason::Outage` that an outage
        // used up the call attempts.
        let dropping_trunk = job.calls.dropping_trunk();
        let (reason, responsible_part) = match (outcome, job.failure_reason) {
            (Outcome::Lost, _) => match (job.holders.first(), failed_part) {
                (_, Some(Part::Disk(_))) if self.blame().is_on_no_disk(id) => {
                    (Some(FailureReason::DiskFailed), failed_part)
                }
                (Some(&holder), _) => (Some(FailureReason::ServerDown), Some(Part::Server(holder))),
                (None, _) => (None, self.outages.suspected_part(job)),
            },
            (_, Some(FailureReason::Broken | FailureReason::CallerBroken))
                if let Some((trunk, reason)) = dropping_trunk =>
            {
                (Some(reason), Some(Part::Trunk(trunk)))
            }
            (_, reason @ Some(FailureReason::Shortened)) => {
                (reason, job.calls.last_sender().map(Part::Server))
            }
            (
                _,
                reason
                @ Some(FailureReason::Busy | FailureReason::NoAnswer | FailureReason::Broken),
            ) => match failed_part.or(delaying_part) {
                None if saturated.is_some() => (Some(FailureReason::TrunkFull), None),
                part @ (None | Some(Part::Facsimile(_))) => (reason, part),
                part => (Some(FailureReason::Outage), part),
            },
            (_, reason @ Some(FailureReason::NoLine)) => (
                reason,
                job.time_account
                    .blocked_by()
                    .or_else(|| self.blame().part_causing_line_shortage(server)),
            ),
            (_, reason @ Some(FailureReason::DiskFailed | FailureReason::Unknown)) => {
                (reason, failed_part.or_else(|| self.outages.suspected_part(job)))
            }
            (_, reason @ Some(FailureReason::Expired)) => (reason, delaying_part),
            (_, reason @ Some(FailureReason::TooLarge | FailureReason::WrongNumber)) => {
                (reason, None)
            }
            (_, reason) => (reason, failed_part),
        };
        let job = self.faxes.get_mut(id);
        (job.failure_reason, job.attribution.failed) = (reason, responsible_part);
    }

    /// Records a duplicate delivery. If `is_result_only` is set, only the report of the result to
    /// the client was duplicated.
    pub(crate) fn record_duplicate(&mut self, id: JobId, is_result_only: bool) {
        // The digest is a hash of the run's events. `settle` puts the outcome in the low byte, and
        // 0xff there marks a duplicate.
        self.context.digest.fold(DigestLevel::Outcome, u64::from(id.0) << 8 | 0xff);
        self.recorder.emit_for_job(self.faxes.get(id), &TraceEvent::Duplicated(id));
        let job = self.faxes.get(id);
        let direction = job.direction;
        let failed_part = self.outages.suspected_part(job);
        if job.counted && !is_result_only {
            self.outage_book.record_duplicate(self.context.now, job, failed_part);
        }
        self.recorder.annotate_job(
            self.faxes.get(id),
            &Annotation::Duplicate { job: id, direction, is_result_only, failed_part },
        );
    }

    /// Emits [`TraceEvent::NoResult`] if the job was delivered or lost without its client being
    /// notified. `waited` is how long the client has waited, or `Span::MAX` if it will never be
    /// notified.
    pub(crate) fn report_missing_result(&mut self, id: JobId, waited: Span) {
        let job = self.faxes.get(id);
        if !job.has_result && matches!(job.outcome, Some(Outcome::Delivered | Outcome::Lost)) {
            self.recorder.emit_duration(self.faxes.get(id), &TraceEvent::NoResult(waited));
            if waited == Span::MAX {
                self.recorder.annotate_job(
                    self.faxes.get(id),
                    &Annotation::Call(id, CallFact::NeverReported),
                );
            }
        }
    }

    pub(crate) fn remove_unreferenced_jobs(&mut self) {
        while let Some(id) = self.faxes.pop_unreferenced() {
            self.remove_job(id);
        }
    }

    /// Removes a job. If the job was accepted but has neither an outcome nor a copy left, it is
    /// first settled as lost.
    pub(crate) fn remove_job(&mut self, id: JobId) {
        if self.faxes.get(id).has_no_copy() {
            self.settle(id, Outcome::Lost);
        }
        self.report_missing_result(id, Span::MAX);
        self.faxes.remove(id);
    }

    /// At the end of a run, settles the [lost jobs](Blame::lost_jobs).
    pub(crate) fn settle_lost_jobs(&mut self) {
        for id in self.blame().lost_jobs() {
            self.settle(id, Outcome::Lost);
        }
    }

    /// Reports the jobs that have no outcome or no result, and returns the final counts.
    pub(crate) fn close(&mut self) -> Ledger {
        let now = self.context.now;
        let unsettled = self.faxes.iter().filter(|job| job.outcome.is_none() && job.counted);
        let unsettled: Vec<_> = unsettled.map(|job| job.id).collect();
        let in_flight = unsettled.len() as u64;
        for id in unsettled {
            self.report_in_flight(id);
        }
        let ledger = self.faxes.stats.ledger;
        assert_eq!(
            in_flight, ledger.in_flight,
            "the ledger's in-flight count matches the unsettled jobs"
        );
        let remaining: Vec<_> = self.faxes.iter().map(|job| (job.id, job.arrived)).collect();
        for (job, arrived) in remaining {
            self.report_missing_result(job, now.since(arrived));
        }
        ledger.audit();
        ledger
    }

    /// Reports a measured job as in flight, and from then on treats it like one from the warm-up.
    pub(crate) fn stop_measuring(&mut self, id: JobId) {
        self.faxes.get_mut(id).counted = false;
        self.faxes.stats.ledger.offered -= 1;
        self.faxes.stats.ledger.in_flight -= 1;
        self.report_in_flight(id);
    }

    /// Reports a job as a settlement without an outcome.
    fn report_in_flight(&mut self, id: JobId) {
        self.charge_final_backlog(id);
        let job = self.faxes.get_mut(id);
        let breakdown = latency_breakdown(job, self.context.now, self.context.scenario);
        self.outage_book.settle(self.context.now, self.context.scenario, job, &breakdown);
        let state = settlement(job);
        self.recorder.emit(&TraceEvent::Settled(state));
        self.recorder.emit_latency(&state, &breakdown);
    }

    /// Counts a job that has just arrived, and starts accounting for its time.
    #[inline(always)]
    pub(crate) fn open(&mut self, id: JobId) {
        let job = self.faxes.get_mut(id);
        // Restart the time account. The jobs of a circulating document are all created at once, but
        // each enters the system only when the document is forwarded to its recipient.
        job.time_account = CauseTracker::new(job.arrived, job.due, initial_cause(job.direction));
        job.is_offered = true;
        let &mut Job { counted, direction, source, .. } = job;
        if self.outage_book.has_ongoing() && counted {
            self.reborrow().record_offer_in_outage(id);
        }
        self.faxes.stats.record(self.context.now, counted, None);
        self.recorder.emit(&TraceEvent::Offered { job: id, direction, source, counted });
        self.update_backlog(id);
    }
}

impl Blame<'_, '_> {
    /// Returns the accepted jobs without an outcome that have no copy left, or only copies on servers
    /// that will never restart, in the order of their IDs. Such jobs can still be referenced, for
    /// example by a client that keeps requesting the image.
    pub(crate) fn lost_jobs(&self) -> Vec<JobId> {
        let is_permanently_down =
            |&server: &ServerId| self.servers[server].lifecycle.is_permanently_down();
        // A fax that has failed is deleted before its result arrives.
        let mut is_being_reported = BTreeSet::new();
        for transfer in self.lans.sessions().iter() {
            if let Message::Result { job, .. } = transfer.payload.message() {
                is_being_reported.insert(job);
            }
        }
        let is_lost = |job: &&Job| {
            job.accepted
                && !is_being_reported.contains(&job.id)
                && job.handovers().is_empty()
                && job.holders.iter().all(is_permanently_down)
        };
        let unsettled = self.faxes.iter().filter(|job| job.outcome.is_none());
        unsettled.filter(is_lost).map(|job| job.id).collect()
    }
}

fn part_causing_delay(now: Time, job: &Job) -> Option<Part> {
    let (spent, outage) = job.time_account.totals_at(now);
    job.part_causing_delay(&spent, outage.map(|outage| outage.part))
}
