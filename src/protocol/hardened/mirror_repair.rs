//! Maintains a job's second copy by replacing its mirror (the peer that holds the copy) if that
//! peer is dead, slow or unresponsive.
//!
//! Only a job's owner, the server that deals with its client, makes copies. If a new copy is needed
//! but the owner no longer has the document, it passes ownership to its helper, the peer that is
//! processing the job.

use super::StepContext;
use super::job::{CopyState, HandoverLink, Job, SendPhase, Task};
use super::peers::PeerState;
use crate::ids::{JobId, ServerId};
use crate::protocol::interface::Outbox;
use crate::protocol::message::HandoverSide;

/// After this many aborted transfers of a second copy, the next transfer has no time limit.
const MAX_ABORTED_COPIES: u8 = 16;

/// After this many consecutive unanswered polls, a mirror is replaced.
const MAX_UNANSWERED_POLLS: u8 = 2;

/// How an accepted job gets its second copy back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum CopyRepair {
    /// The owner copies the document to another peer.
    NewMirror,
    /// Only the helper has the document, so the helper becomes the owner and makes the copy.
    NewOwner,
}

impl<O: Outbox> StepContext<'_, O> {
    /// Returns the repair that `job` needs, if one is possible now.
    pub(super) fn copy_repair(&self, job: &Job) -> Option<CopyRepair> {
        if !self.is_mirroring() || !job.is_owner {
            return None;
        }
        // The job is on hold, is being claimed from a former owner, or is still linked to the peer
        // that handed it over.
        let is_in_transition =
            job.suspended || job.claimed_from.is_some() || job.delegator.is_some();
        let helper = job.helper_link().map(|link| link.peer);
        if is_in_transition
            || !job.accepted
            || job.is_ended()
            || helper.is_some_and(|it| self.is_dead(it))
        {
            return None;
        }
        let mirror = match job.copy {
            CopyState::Needed(_) | CopyState::Sending { .. } => return None,
            CopyState::StoredAt(link) => Some(link.peer).filter(|&peer| !self.is_dead(peer)),
            CopyState::None => None,
        };
        if job.has_document() {
            // A dead mirror may restart with its copy, so it is given up only when another peer can
            // take a copy.
            let is_candidate = |peer: &PeerState| peer.is_on_lan() && Some(peer.id) != helper;
            (mirror.is_none() && self.server.peers.iter().any(is_candidate))
                .then_some(CopyRepair::NewMirror)
        } else {
            (job.confirmed_helper().is_some() && (mirror.is_none() || mirror == helper))
                .then_some(CopyRepair::NewOwner)
        }
    }

    /// Returns whether the job's helper should become its owner, either to make a second copy or
    /// because this server is draining.
    pub(super) fn needs_adoption(&self, job: &Job) -> bool {
        job.is_owner
            && job.confirmed_helper().is_some_and(|link| !self.is_dead(link.peer))
            && (self.should_evacuate(job) || self.copy_repair(job) == Some(CopyRepair::NewOwner))
    }

    /// Returns the link to the job's mirror if the job is in a state that may last for hours. The
    /// owner asks that mirror every `check-after` whether it still has the copy, because a report
    /// of a lost copy can itself be lost.
    pub(super) fn mirror_to_poll(&self, job: &Job) -> Option<HandoverLink> {
        let CopyState::StoredAt(link) = job.copy else { return None };
        let is_long_lived = match &job.task {
            Task::Send(outbound) => {
                matches!(outbound.phase, SendPhase::AwaitingDial | SendPhase::Calling)
            }
            Task::Receive(_) => {
                job.is_held_by_peer()
                    && job.confirmed_helper().is_none_or(|it| !self.is_dead(it.peer))
            }
        };
        (is_long_lived
            && job.is_owner
            && job.accepted
            && self.is_mirroring()
            && !self.is_dead(link.peer))
        .then_some(link)
    }

    /// Asks the mirror at `link` whether it still has the copy, or replaces it if it has stopped
    /// answering.
    pub(super) fn poll_mirror(&mut self, id: JobId, link: HandoverLink) {
        let helper = self.job(id).and_then(|job| job.helper_link()).map(|link| link.peer);
        let replacement = self.next_mirror(link.peer, helper).map(|peer| peer.id);
        let Some(job) = self.job(id) else { return };
        if let Some(replacement) = replacement.filter(|_| job.has_document()) {
            if job.unanswered_polls >= MAX_UNANSWERED_POLLS {
                job.unanswered_polls = 0;
                if let Some(peer) = self.peer(link.peer) {
                    peer.is_slow = true;
                }
                return self.move_copy_to(id, replacement);
            }
            job.unanswered_polls += 1;
        }
        self.request_status(id, link, HandoverSide::Giver);
    }

    /// Makes a new second copy if the job's mirror is dead or missing, and another peer can take
    /// its place.
    pub(super) fn replace_dead_mirror(&mut self, id: JobId) {
        if self.server.jobs.get(id).and_then(|job| self.copy_repair(job))
            != Some(CopyRepair::NewMirror)
        {
            return;
        }
        if let Some(job) = self.job(id) {
            job.has_former_mirror |= job.copy != CopyState::None;
            job.former_copy = job.copy_link().or(job.former_copy);
        }
        self.start_mirroring(id);
    }

    /// Sends the second copy to `peer` instead of the current mirror. A confirmed copy stays at that
    /// mirror until the new one is confirmed.
    pub(super) fn move_copy_to(&mut self, id: JobId, peer: ServerId) {
        let Some(job) = self.job(id) else { return };
        job.has_former_mirror = true;
        match job.copy {
            CopyState::StoredAt(link) => job.former_copy = Some(link),
            _ => self.drop_copy(id),
        }
        self.send_copy_to(id, peer, 0);
    }

    /// Makes the former mirror that still has a confirmed copy (`former_copy`) the job's helper.
    /// Called when the local document is lost before a new mirror has stored it. Returns `false` if
    /// there is no such copy.
    pub(super) fn try_assign_to_former_mirror(&mut self, id: JobId) -> bool {
        let Some(link) = self.job(id).and_then(|job| job.former_copy.take()) else { return false };
        self.cancel_inquiry(id);
        self.drop_copy(id);
        self.assign_to_mirror(id, link);
        true
    }

    /// Handles a retry timeout for an unconfirmed second copy. Queries the mirror, and replaces it
    /// after repeated timeouts.
    pub(super) fn on_copy_timeout(&mut self, id: JobId) {
        let (settings, has_document) = (self.settings, self.has_document(id));
        let Some(job) = self.job(id) else { return };
        let (suspended, helper) = (job.suspended, job.helper_link().map(|link| link.peer));
        let (can_resend, aborted_count) = (has_document && !job.is_ended(), job.aborted_copies);
        let CopyState::Sending { link, next_position, transferred, timeouts } = &mut job.copy
        else {
            return;
        };
        let (link, next_position, transferred) = (*link, *next_position, *transferred);
        // The retry timer may have been armed before this copy was sent, so the first timeout only
        // leads to a query.
        let was_queried = *timeouts > 0;
        // A slow mirror is indistinguishable from one that cannot hear this server, so an overdue
        // transfer is aborted and another peer gets a try. The time limit doubles after every
        // second abort, so that a transfer still completes if all peers are slow.
        let time_limit =
            settings.check_after * if transferred { 1 } else { 1 << (aborted_count / 2) };
        let is_long_overdue =
            was_queried && settings.confirm_after * u64::from(*timeouts) >= time_limit;
        *timeouts += u32::from(!is_long_overdue);
        if let Some(peer) = self.peer(link.peer) {
            peer.is_slow = true;
        }
        // Switch after one unanswered query if the copy was fully transferred and the candidate is
        // not known to be slow. Otherwise, wait for the time limit.
        let should_switch_to = |peer: &&PeerState| match (transferred, peer.is_slow) {
            (true, false) => was_queried,
            (true, true) => is_long_overdue,
            (false, _) => is_long_overdue && aborted_count < MAX_ABORTED_COPIES,
        };
        // A job is suspended after a restart. Only the current mirror then knows who owns the job,
        // so it is not replaced.
        let replacement = self
            .next_mirror(link.peer, helper)
            .filter(should_switch_to)
            .filter(|_| !suspended)
            .map(|peer| peer.id);
        if !can_resend || replacement.is_none() && !(transferred && is_long_overdue) {
            return self.request_status(id, link, HandoverSide::Giver);
        }
        if let Some(job) = self.job(id) {
            job.has_former_mirror |= transferred;
            job.aborted_copies += u8::from(!transferred);
        }
        if let Some(peer) = replacement {
            // If the replacement refuses, `send_copy` continues its search for a mirror at
            // `next_position`. It tries normal peers, then slow ones, then those reachable only
            // over the PSTN. If the replacement and the former mirror are both in the slow group,
            // continue after the replacement, so that the search does not return to the former
            // mirror before it has tried the others.
            let are_both_in_slow_group = self.peer(peer).is_some_and(|peer| peer.is_slow)
                && self.peer(link.peer).is_some_and(|mirror| mirror.is_on_lan());
            let next_position =
                if are_both_in_slow_group { self.position_after_slow_peer(peer) } else { 0 };
            if let Some(peer) = self.peer(peer) {
                // After an aborted transfer, the replacement counts as slow until it confirms, so
                // that another peer is tried next if it refuses.
                peer.is_slow |= !transferred;
            }
            self.drop_copy(id);
            self.send_copy_to(id, peer, next_position);
        } else {
            // Resend the copy, which may have been lost in a crash. A status request would not do,
            // because only a copy carries the term (the ownership epoch). If two servers have each
            // taken the job over from the other, they need the term to decide which is the owner,
            // and would deadlock without it.
            self.send_copy_to(id, link.peer, next_position);
        }
    }

    /// Returns the next peer after `mirror`, in cyclic order, that is reachable on the LAN and is
    /// not the `helper`. Prefers peers that are not slow.
    fn next_mirror(&self, mirror: ServerId, helper: Option<ServerId>) -> Option<&PeerState> {
        let is_candidate =
            |peer: &&PeerState| peer.is_on_lan() && peer.id != mirror && Some(peer.id) != helper;
        self.server
            .peers
            .iter()
            .filter(is_candidate)
            .min_by_key(|peer| (peer.is_slow, peer.id < mirror))
    }
}
