//! Attributes every moment of a fax's lifetime to exactly one [`Cause`]. Code that advances a fax
//! or makes it wait records the new cause here.

use super::Accounts;
use crate::base::ids::Part;
use crate::base::ids::{JobId, ServerId};
use crate::protocol::{CallResult, HandoverPurpose, Message};
use crate::record::causes::{Cause, FailureReason};
use crate::record::events::Annotation;
use crate::simulation::faxes::Faxes;
use crate::simulation::faxes::jobs::Direction;
use crate::simulation::faxes::jobs::Job;

impl Accounts<'_, '_> {
    /// Attributes the job's time from now on to `cause`. If a failed part (a component such as a
    /// server, disk or line) blocks the job, the time is attributed to that part instead. Does
    /// nothing if the job already has an outcome.
    #[inline(always)]
    pub(crate) fn charge_time_to(&mut self, id: JobId, cause: Cause) {
        let job = self.faxes.get_mut(id);
        if job.outcome.is_some() {
            return;
        }
        if self.outages.down().is_empty()
            && job.attribution.failed.is_none()
            && job.time_account.blocked_by().is_none()
        {
            job.time_account.switch_cause(self.context.now, cause, None);
            if let Some(is_waiting) = job.update_backlog_flag() {
                self.change_backlog(is_waiting);
            }
        } else {
            self.reborrow().charge_time_around_outage(id, cause);
        }
    }

    /// The part of [`Self::charge_time_to`] for a job that is, or may become, blocked.
    #[inline(never)]
    fn charge_time_around_outage(&mut self, id: JobId, cause: Cause) {
        let job = self.faxes.get(id);
        let nothing_has_failed = self.outages.down().is_empty() && job.attribution.failed.is_none();
        let blocker =
            if nothing_has_failed { None } else { self.blame().blocking_part(job, cause) };
        let job = self.faxes.get_mut(id);
        // An outage does not necessarily delay a fax that is not due yet, or one that waits for a
        // peer to store its second copy. Such a fax counts as affected only once it has been
        // blocked for a noticeable time.
        let immediate_blocker =
            if cause != Cause::SecondCopy && job.due <= self.context.now { blocker } else { None };
        if let Some(part) =
            immediate_blocker.or_else(|| job.time_account.noticeably_blocked_by(self.context.now))
        {
            job.attribution.affected_by = Some(part);
        }
        job.time_account.switch_cause(self.context.now, cause, blocker);
        self.update_backlog(id);
        self.review_spare_lines();
    }

    /// Like [`Self::charge_time_to`], and makes `server` responsible for the job's next step.
    #[inline(always)]
    pub(crate) fn set_time_cause_at(&mut self, server: ServerId, id: JobId, cause: Cause) {
        self.faxes.get_mut(id).attribution.server = server;
        self.charge_time_to(id, cause);
    }

    /// Adds job `id` to the backlog or removes it, after a change to its activity or outcome.
    #[inline(always)]
    pub(crate) fn update_backlog(&mut self, id: JobId) {
        if let Some(is_waiting) = self.faxes.get_mut(id).update_backlog_flag() {
            self.change_backlog(is_waiting);
        }
    }

    #[inline(always)]
    fn change_backlog(&mut self, is_increment: bool) {
        let level = self.service.change_backlog(self.context.now, is_increment);
        self.outage_book.record_backlog(self.context.now, level);
        self.recorder.emit_annotation(&Annotation::Backlog(level));
    }

    /// Finds the part to blame for each wait that has none yet, after `part` has failed.
    pub(crate) fn blame_waits_on_failure(&mut self, part: Part) {
        // A remote fax machine affects only calls, so its failure cannot block any other wait.
        if !matches!(part, Part::Facsimile(_)) {
            self.reattribute_waits(&|job| job.time_account.blocked_by().is_none());
        }
    }

    /// Stops blaming the repaired `part` for the waits that do not outlast a repair.
    pub(crate) fn clear_blame_on_repair(&mut self, part: Part) {
        if !matches!(part, Part::Facsimile(_)) {
            self.reattribute_waits(&|job| {
                job.time_account.blocked_by() == Some(part)
                    && !outlasts_repair(job.time_account.cause())
            });
        }
    }

    /// Determines again which part, if any, blocks each unsettled job that matches `filter`.
    fn reattribute_waits(&mut self, filter: &dyn Fn(&Job) -> bool) {
        let jobs = self
            .faxes
            .iter()
            .filter(|job| job.outcome.is_none() && !job.is_withheld && filter(job));
        for (id, cause) in jobs.map(|job| (job.id, job.time_account.cause())).collect::<Vec<_>>() {
            self.charge_time_to(id, cause);
        }
    }

    /// Records that a peer has offered to take over the fax. If the fax was waiting for a resource,
    /// it is now waiting for the other peers' replies and for the handover, unless its call goes on
    /// meanwhile.
    pub(crate) fn record_help_offer(&mut self, id: JobId) {
        let job = self.faxes.get(id);
        let account = &job.time_account;
        let lacks_resource = match account.cause() {
            Cause::Line | Cause::Channel | Cause::Disk => true,
            // Encoding is ordinary work, and counts as a lack only if a failed part blocks it.
            Cause::Coding => account.blocked_by().is_some(),
            _ => false,
        };
        if lacks_resource && job.call.is_none() {
            self.charge_time_to(id, Cause::Peers);
        }
    }

    /// Sets the cause for a document that is in transit or waiting for admission to a server. Does
    /// nothing if `message` carries a second copy to a peer, or while the fax's call is in
    /// progress.
    #[inline(always)]
    pub(crate) fn set_transfer_cause(&mut self, id: JobId, message: &Message, cause: Cause) {
        let is_second_copy =
            message.header().is_some_and(|it| it.purpose == HandoverPurpose::Mirror);
        if !is_second_copy && self.faxes.get(id).call.is_none() {
            self.charge_time_to(id, cause);
        }
    }

    /// Records that a handover, the transfer of a fax between two servers, was aborted. If the
    /// fax's time was being attributed to that transfer over the LAN, it now counts as waiting for
    /// peers.
    pub(crate) fn record_handover_failure(&mut self, id: JobId, from: ServerId, to: ServerId) {
        let job = self.faxes.get(id);
        if job.outcome.is_some()
            || job.time_account.cause() != Cause::Transfer
            || job.call.is_some()
        {
            return;
        }
        let blocker = self.outages.failing.or_else(|| self.blame().failure_to_reach(from, to));
        let job = self.faxes.get_mut(id);
        job.time_account.switch_cause(self.context.now, Cause::Peers, blocker);
        job.attribution.affected_by = blocker.or(job.attribution.affected_by);
    }
}

/// Returns whether a wait that an outage has caused goes on after the repair, as a retry interval does.
const fn outlasts_repair(cause: Cause) -> bool {
    matches!(
        cause,
        Cause::Call
            | Cause::Pause
            | Cause::Caller
            | Cause::Transfer
            | Cause::Peers
            | Cause::SecondCopy
    )
}

/// Maps the result of an unsuccessful send to a failure reason. `Sent` is not a failure, and maps
/// to `Broken` (a dropped call) only as a fallback.
pub(crate) const fn failure_reason_for(result: CallResult) -> FailureReason {
    match result {
        CallResult::Busy => FailureReason::Busy,
        CallResult::NoAnswer => FailureReason::NoAnswer,
        CallResult::TimedOut => FailureReason::Expired,
        CallResult::NoLine => FailureReason::NoLine,
        CallResult::DiskFailed => FailureReason::DiskFailed,
        CallResult::Unknown => FailureReason::Unknown,
        CallResult::Broken | CallResult::Sent => FailureReason::Broken,
    }
}

/// Returns the initial [`Cause`] for a fax that has just been generated, or forwarded by its
/// previous recipient.
pub(crate) const fn initial_cause(direction: Direction) -> Cause {
    match direction {
        Direction::Incoming => Cause::Caller,
        Direction::Outgoing | Direction::Internal => Cause::Transfer,
    }
}

impl Faxes {
    /// Sets the reason to report if the job ends undelivered.
    pub(crate) fn set_failure_reason(&mut self, id: JobId, reason: FailureReason) {
        self.get_mut(id).failure_reason = Some(reason);
    }
}
