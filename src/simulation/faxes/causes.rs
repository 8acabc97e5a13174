//! What the time of each fax goes to. Whoever moves a fax on, or lets it wait, says so here; every moment has one
//! [`Cause`].

use super::jobs::Direction;
use crate::ids::{JobId, ServerId};
use crate::protocol::{CallResult, HandoverPurpose, Message, Part};
use crate::record::causes::{Cause, End};
use crate::simulation::Simulation;
use crate::simulation::observer::Observer;

impl<O: Observer> Simulation<'_, O> {
    /// From now on the time of a fax goes to this, or to the failed part that is behind it.
    pub(crate) fn goes_to(&mut self, id: JobId, cause: Cause) {
        let job = self.faxes.get(id);
        if job.outcome.is_some() {
            return;
        }
        let is_healthy = self.outages.down().is_empty() && job.attribution.failed.is_none();
        let blocker = if is_healthy { None } else { self.blocker(job, cause) };
        let job = self.faxes.get_mut(id);
        // Whether an outage delays a second copy, or a fax that is not due yet, shows only when that wait is over.
        let begun = blocker.filter(|_| cause != Cause::SecondCopy && job.due <= self.now);
        if let Some(part) = begun.or_else(|| job.account.noticeably_blocked_by(self.now)) {
            job.attribution.met = Some(part);
        }
        job.account.turn(self.now, cause, blocker);
    }

    /// The same, where it is this server's turn to move the fax on.
    pub(crate) fn goes_to_at(&mut self, server: ServerId, id: JobId, cause: Cause) {
        self.faxes.get_mut(id).attribution.server = server;
        self.goes_to(id, cause);
    }

    /// A fax is ready to be dialled, and is not. In the shared queue it waits for what its client's server lacks.
    pub(crate) fn waits_for_line(&mut self, server: ServerId, id: JobId) {
        let job = self.faxes.get(id);
        let caller = if self.is_queue(server) { job.home } else { server };
        let channels = self.scenario.traffic[job.flow as usize].channels;
        let lacks_channel = self.sites[caller.index()].lines.spare() > 0
            && self.telephony.trunks_are_full(caller, channels);
        self.goes_to_at(server, id, if lacks_channel { Cause::Channel } else { Cause::Line });
    }

    /// A server finds that a part of its own can't be used for a fax.
    pub(crate) fn waits_for_part(&mut self, server: ServerId, id: JobId, part: Part) {
        match part {
            Part::Line | Part::Unit => self.waits_for_line(server, id),
            Part::Storage => self.goes_to_at(server, id, Cause::Storage),
            Part::Imaging => self.goes_to_at(server, id, Cause::Coding),
        }
    }

    /// A peer can help with a fax: what it waits for from now on are the answers of others, and the hand-over.
    pub(crate) fn is_offered_help(&mut self, id: JobId) {
        let account = &self.faxes.get(id).account;
        let waits = match account.cause() {
            Cause::Line | Cause::Channel | Cause::Storage => true,
            Cause::Coding => account.blocked_by().is_some(),
            _ => false,
        };
        if waits {
            self.goes_to(id, Cause::Peers);
        }
    }

    /// A document waits until this server lets it in, or is on its way there: that counts unless it is a second copy, or
    /// its call goes on meanwhile.
    pub(crate) fn moves_on(&mut self, id: JobId, message: &Message, cause: Cause) {
        let is_copy = message.header().is_some_and(|it| it.purpose == HandoverPurpose::Mirror);
        if !is_copy && self.faxes.get(id).call.is_none() {
            self.goes_to(id, cause);
        }
    }

    /// The transfer of a fax between two servers has broken off: it is no longer on the LAN, and waits for the protocol to go on.
    pub(crate) fn hand_over_failed(&mut self, id: JobId, from: ServerId, to: ServerId) {
        let job = self.faxes.get(id);
        if job.outcome.is_some() || job.account.cause() != Cause::Transfer || job.call.is_some() {
            return;
        }
        let blocker = self.outages.failing.or_else(|| self.failure_to_reach(from, to));
        let job = self.faxes.get_mut(id);
        job.account.turn(self.now, Cause::Peers, blocker);
        job.attribution.met = blocker.or(job.attribution.met);
    }

    /// Why this job will have come to nothing, if it does.
    pub(crate) fn fails_by(&mut self, id: JobId, end: End) {
        self.faxes.get_mut(id).end = Some(end);
    }
}

/// Why a document was given up that could not be sent.
pub(crate) const fn end_of(result: CallResult) -> End {
    match result {
        CallResult::Busy => End::Busy,
        CallResult::NoAnswer => End::NoAnswer,
        CallResult::TimedOut => End::Expired,
        CallResult::NoLine => End::NoLine,
        CallResult::StorageFailed => End::StorageFailed,
        CallResult::Unknown => End::Unknown,
        CallResult::Broken | CallResult::Sent => End::Broken,
    }
}

/// How a fax comes to be that arrives now, or is passed on.
pub(crate) const fn first_cause(direction: Direction) -> Cause {
    match direction {
        Direction::Incoming => Cause::Caller,
        Direction::Outgoing | Direction::Internal => Cause::Transfer,
    }
}
