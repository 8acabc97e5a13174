//! An owner that has restarted, or has taken over from a server that was cut off, may have missed a
//! commit. It must *verify* its record before it dials. If it cannot, the fax is in doubt.

use serde::{Deserialize, Serialize};

use super::super::{StepContext, peers};
use super::Replica;
use super::members::{Member, Ownership};
use super::record::{Phase, Progress};
use crate::base::ids::JobId;
use crate::base::units::Span;
use crate::protocol::{CallResult, Delivery, Outbox, Output, Timer};

/// Finds out whether a fax is due, because nobody can have dialled one that is not. A node has no
/// clock, but the timer for a time that has passed fires before the record's next timeout.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum SendTimeCheck {
    #[default]
    NotStarted,
    Running,
    Due,
}

impl Replica {
    const fn is_trusted(&self) -> bool {
        self.is_verified && !self.record.progress.may_be_outdated
    }

    /// Returns whether the owner has to know more before it may dial or report a failure.
    pub(super) fn needs_verification(&self) -> bool {
        !self.is_trusted() && self.is_outbound() && !self.phase().is_final()
    }

    fn may_not_be_due(&self) -> bool {
        let header = self.header.and_then(|document| document.header());
        header.is_some_and(|header| header.handling.deferred)
            && self.record.progress.calls == 0
            && self.send_time_check != SendTimeCheck::Due
    }
}

impl<O: Outbox> StepContext<'_, O> {
    /// Returns whether the owner lacks the votes that would verify it, but none from a live peer.
    pub(super) fn is_unverifiable(&self, replica: &Replica, ownership: &Ownership) -> bool {
        let is_pending = |member: &Member| {
            member.voted.is_none()
                && peers::find(&self.server.peers, member.id).is_some_and(|peer| !peer.is_dead())
        };
        replica.needs_verification()
            && replica.record.progress.is_accepted
            && !ownership.members.iter().any(is_pending)
    }

    /// Returns whether the verification lacks the vote of a server that sends no heartbeats here.
    /// Nothing reports its return, so it has to be asked again.
    fn awaits_unmonitored_vote(&self, ownership: &Ownership) -> bool {
        let mut silent = ownership.members.iter().filter(|member| member.voted.is_none());
        silent.any(|member| peers::find(&self.server.peers, member.id).is_none())
    }

    /// Returns the time until an unverifiable owner asks again or gives up.
    pub(super) fn verification_timeout(&self, ownership: &Ownership) -> Span {
        let limit = self.settings.give_up_after;
        if self.awaits_unmonitored_vote(ownership) {
            limit.saturating_sub(ownership.unverified_for).min(self.settings.check_after)
        } else {
            limit
        }
    }

    /// Puts an unverifiable fax in doubt once it has waited for `give-up-after`.
    pub(super) fn on_verification_timeout(&mut self, id: JobId, elapsed: Span) {
        let Some(ownership) = self.server.replicas.get(id).and_then(Replica::ownership) else {
            return;
        };
        let limit = self.settings.give_up_after;
        let waited = ownership.unverified_for + elapsed;
        let asks_again = self.awaits_unmonitored_vote(ownership);
        if elapsed == limit || asks_again && waited >= limit {
            self.doubt_record(id, false);
        } else if let Some(ownership) = self.ownership(id)
            && asks_again
        {
            ownership.unverified_for = waited;
        }
    }

    /// Verifies the record once all members have voted. If a dead member may have sent the fax, the
    /// fax is in doubt. Under `at-most-once`, that member is awaited for `give-up-after` first.
    pub(super) fn verify(&mut self, id: JobId) {
        let replica = self.server.replicas.get(id).filter(|replica| !replica.is_trusted());
        let Some((replica, ownership)) = replica.zip(replica.and_then(Replica::ownership)) else {
            return;
        };
        if ownership.members.iter().all(|member| member.voted.is_some())
            || self.is_undialled(replica, ownership)
        {
            self.trust_record(id);
        } else if self.is_unverifiable(replica, ownership) {
            if replica.may_not_be_due() {
                self.start_send_time_check(id);
            } else if self.settings.delivery == Delivery::AtLeastOnce {
                self.doubt_record(id, true);
            }
        }
    }

    /// A fax that only one dead server may have accepted was never dialled, unless that server
    /// committed alone while this one was down.
    fn is_undialled(&self, replica: &Replica, ownership: &Ownership) -> bool {
        let has_voted = |peer| {
            ownership.members.iter().any(|member| member.id == peer && member.voted.is_some())
        };
        let mut absent = self.server.peers.iter().filter(|peer| !has_voted(peer.id));
        replica.has_waiting_sender
            && !replica.record.progress.is_accepted
            && absent.next().is_none_or(|peer| peer.is_dead() && !peer.has_yet_to_vouch)
            && absent.next().is_none()
    }

    /// Keeps the doubt of any term, because a later term may have begun without knowing of the call.
    pub(super) fn note_doubt(&mut self, id: JobId) {
        let Some(replica) = self.replica(id) else { return };
        let progress = replica.record.progress;
        if progress.in_doubt || progress.phase.is_final() {
            return;
        }
        if replica.ownership().is_none() {
            replica.record.progress.in_doubt = true;
        } else if replica.needs_verification() && progress.is_accepted {
            self.doubt_record(id, self.settings.delivery == Delivery::AtLeastOnce);
        }
    }

    pub(super) fn trust_record(&mut self, id: JobId) {
        let Some(replica) = self.replica(id) else { return };
        replica.is_verified = true;
        if let Some(ownership) = replica.ownership_mut() {
            ownership.unverified_for = Span::ZERO;
        }
        replica.write(Progress { may_be_outdated: false, ..replica.record.progress });
        self.cancel_send_time_check(id);
    }

    pub(super) fn doubt_record(&mut self, id: JobId, resends: bool) {
        self.trust_record(id);
        let Some(replica) = self.replica(id) else { return };
        let phase = match replica.phase() {
            phase if resends && !phase.is_over() => phase,
            _ => Phase::Ended(CallResult::Unknown),
        };
        replica.write(Progress { phase, in_doubt: true, ..replica.record.progress });
        self.out.put(Output::InDoubt(id));
    }

    fn start_send_time_check(&mut self, id: JobId) {
        if let Some(replica) = self.replica(id)
            && replica.send_time_check == SendTimeCheck::NotStarted
        {
            // The record's timer starts again, too.
            (replica.send_time_check, replica.armed) = (SendTimeCheck::Running, None);
            self.out.put(Output::Await(Timer::Redial(id)));
        }
    }

    pub(in super::super) fn note_send_time_passed(&mut self, id: JobId) {
        if let Some(replica) = self.replica(id)
            && replica.send_time_check == SendTimeCheck::Running
        {
            replica.send_time_check = SendTimeCheck::Due;
        }
    }

    /// Cancels a check that is no longer needed.
    pub(super) fn review_send_time_check(&mut self, id: JobId) {
        if let Some(replica) = self.replica(id)
            && replica.send_time_check != SendTimeCheck::NotStarted
            && !(replica.ownership().is_some() && replica.needs_verification())
        {
            self.cancel_send_time_check(id);
        }
    }

    pub(super) fn cancel_send_time_check(&mut self, id: JobId) {
        let Some(replica) = self.replica(id) else { return };
        let was_running = std::mem::take(&mut replica.send_time_check) == SendTimeCheck::Running;
        // A job that has started uses the same timer.
        if was_running && !self.job(id).is_some_and(|job| job.accepted) {
            self.out.put(Output::Disarm(Timer::Redial(id)));
        }
    }
}
