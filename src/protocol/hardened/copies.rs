//! Second copies of this server's jobs. The peer that holds a job's second copy is its *mirror*. A
//! job is accepted once a mirror also has its document and metadata on disk.
//!
//! A mirror only stores the job, unlike a *helper*, which processes it for this server. A
//! *terminal* is a client PC.

use super::job::{
    CopyState, Handover, HandoverLink, PageState, ReceptionState, RetrievalState, SendPhase, Task,
};
use super::peers::{PeerState, Reachability};
use super::{Mutant, StepContext};
use crate::ids::{JobId, ServerId};
use crate::protocol::interface::{Medium, Outbox, Output};
use crate::protocol::message::{HandoverPurpose, HandoverSide};
use crate::protocol::options::Delivery;

impl<O: Outbox> StepContext<'_, O> {
    /// Returns whether jobs get a second copy: the settings require one, and the server has peers.
    pub(super) fn is_mirroring(&self) -> bool {
        self.settings.copies > 1 && !self.server.peers.is_empty()
    }

    /// Starts making a second copy if one is required. Returns whether the acceptance has to wait
    /// for that copy.
    pub(super) fn start_mirroring(&mut self, id: JobId) -> bool {
        let is_needed = self.is_mirroring() && self.has_document(id);
        if let Some(job) = self.job(id)
            && is_needed
        {
            job.copy = CopyState::needed();
            self.send_copy(id);
        }
        is_needed && !self.has_mutant(Mutant::AcceptedBeforeMirrored)
    }

    /// Sends a second copy to the next candidate in the *ring* of peers: the peer list, read
    /// cyclically from the first peer with a higher ID than this server's. Skips dead peers and the
    /// job's helper. Peers that are slow or unreachable on the LAN are tried after the others.
    pub(super) fn send_copy(&mut self, id: JobId) {
        let own_id = self.server.setup.id;
        let Some(job) = self.job(id) else { return };
        let CopyState::Needed(next_position) = job.copy else { return };
        if job.claimed_from == Some(own_id) {
            // This server has restarted, and is still asking its peers whether the client has
            // failed over to one of them. Such a peer would own the job too. A mirror holds a job
            // for only one owner, so a copy sent now could displace that peer's copy.
            return;
        }
        let helper = job.helper_link().map(|link| link.peer);
        // The server that handed the job over is the mirror of last resort.
        let last_resort = job.delegator.map(|link| link.peer);
        let peers = &self.server.peers;
        let ring_start = self.ring_start();
        // Lower ranks are tried first: 0 for a normal peer, 1 for a slow one, 2 for one reachable
        // only over the PSTN, and 3 for the last resort. The search goes round the ring once per
        // rank, so a peer's search position is `rank * peers.len() + ring_index`. A change in one
        // peer's rank therefore does not shift the positions of the others.
        let rank = |peer: &PeerState| match (
            Some(peer.id) == last_resort,
            peer.reachability,
            peer.is_slow,
        ) {
            (true, ..) => 3,
            (_, Reachability::Pstn, _) => 2,
            (.., is_slow) => usize::from(is_slow),
        };
        let ring = peers[ring_start..].iter().chain(&peers[..ring_start]).enumerate();
        let candidates = ring
            .filter(|(_, peer)| peer.reachability != Reachability::Dead && Some(peer.id) != helper);
        let positions =
            candidates.map(|(ring_index, peer)| (rank(peer) * peers.len() + ring_index, peer.id));
        let Some((position, peer)) =
            positions.filter(|&(position, _)| position >= next_position).min()
        else {
            // Every peer has been tried. Start over when the retry timer fires.
            let accepts_one_copy = self.can_accept_one_copy();
            let Some(job) = self.job(id) else { return };
            job.copy = CopyState::needed();
            if accepts_one_copy && !job.accepted {
                return self.accept(id);
            }
            return self.maybe_refuse_submission(id);
        };
        self.send_copy_to(id, peer, position + 1);
    }

    /// Returns the index in the peer list at which the ring starts.
    fn ring_start(&self) -> usize {
        self.server.peers.iter().position(|peer| peer.id > self.server.setup.id).unwrap_or(0)
    }

    /// Returns the search position at which [`Self::send_copy`] continues after `slow_peer`. Slow
    /// peers have rank 1, so this position lies in the second pass round the ring.
    pub(super) fn position_after_slow_peer(&self, slow_peer: ServerId) -> usize {
        let peer_count = self.server.peers.len();
        let index = self.server.peers.iter().position(|peer| peer.id == slow_peer).unwrap_or(0);
        peer_count + (index + peer_count - self.ring_start()) % peer_count + 1
    }

    /// Sends a second copy to `peer` under a new round number, which identifies the transfer. If
    /// `peer` refuses, the search continues at `next_position` in the ring.
    pub(super) fn send_copy_to(&mut self, id: JobId, peer: ServerId, next_position: usize) {
        let round = self.next_round();
        let Some(job) = self.job(id) else { return };
        job.copy = CopyState::Sending {
            link: HandoverLink { peer, round },
            next_position,
            transferred: false,
            timeouts: 0,
        };
        let message = job.document_message(round, HandoverPurpose::Mirror);
        self.send(peer, message);
    }

    /// Returns whether a job may be accepted without a second copy: the settings allow it, and all
    /// peers are dead.
    pub(super) fn can_accept_one_copy(&self) -> bool {
        self.settings.accept_one_copy && self.live_peers().next().is_none()
    }

    /// Handles the completion or failure of the transfer of a second copy.
    pub(super) fn on_copy_transfer_ended(&mut self, id: JobId, is_complete: bool) {
        match self.job(id).map(|job| &mut job.copy) {
            Some(CopyState::Sending { transferred, timeouts, .. }) if is_complete => {
                (*transferred, *timeouts) = (true, (*timeouts).min(1));
            }
            Some(CopyState::Sending { link, .. }) => {
                let link = *link;
                self.send_void(id, link, HandoverSide::Giver);
                self.on_copy_failed(id);
            }
            _ => {}
        }
    }

    /// Handles a second copy that was refused, lost or not delivered, by trying the next peer.
    pub(super) fn on_copy_failed(&mut self, id: JobId) {
        let has_no_resend_bug = self.has_mutant(Mutant::CopySentOnce);
        let Some(job) = self.job(id) else { return };
        if has_no_resend_bug {
            return job.copy = CopyState::None;
        }
        let was_suspended = std::mem::take(&mut job.suspended);
        match job.copy {
            CopyState::Sending { link, next_position, .. } => {
                job.copy = CopyState::Needed(next_position);
                self.out.put(Output::Abort { job: id, to: link.peer });
            }
            _ => job.copy = CopyState::needed(),
        }
        let is_mirroring = self.is_mirroring();
        if self.job(id).is_some_and(|job| job.is_ended() || !is_mirroring) {
            if let Some(job) = self.job(id) {
                job.copy = CopyState::None;
            }
        } else if self.has_document(id) {
            self.send_copy(id);
        } else if let Some(job) = self.job(id) {
            job.copy = CopyState::None;
        }
        if was_suspended {
            // The mirror may have taken the job over and then lost it.
            self.mark_retrieval_unconfirmed(id);
            self.resume(id);
        }
    }

    /// Handles the mirror's confirmation that the copy is on disk, which allows the job to be
    /// accepted.
    pub(super) fn on_copy_confirmed(&mut self, id: JobId, link: HandoverLink) {
        let Some(job) = self.job(id) else { return };
        let is_prompt = matches!(job.copy, CopyState::Sending { timeouts: 0, .. });
        (job.copy, job.aborted_copies, job.unanswered_polls) = (CopyState::StoredAt(link), 0, 0);
        let was_suspended = std::mem::take(&mut job.suspended);
        let former_copy = job.former_copy.take().filter(|it| it.peer != link.peer);
        if let Some(former_copy) = former_copy.filter(|it| !self.is_dead(it.peer)) {
            // The former mirror's own status requests may be getting lost.
            self.send_void(id, former_copy, HandoverSide::Giver);
        }
        if let Some(peer) = self.peer(link.peer).filter(|_| is_prompt) {
            peer.is_slow = false;
        }
        if was_suspended {
            self.resume(id);
        }
        if self.job(id).is_some_and(|job| !job.accepted) {
            self.accept(id);
        }
        self.send_takeover_notices(|it| it.job == id);
    }

    /// Accepts the job and notifies its submitter: a terminal, a calling fax machine or a peer.
    pub(super) fn accept(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        if let Some(link) = job.delegator {
            return self.confirm_handover(id, link);
        }
        match &mut job.task {
            Task::Send(outbound) => {
                let should_start =
                    matches!(outbound.phase, SendPhase::AwaitingAcceptance | SendPhase::Standby);
                job.accepted = true;
                self.out.put(Output::Accept(id));
                if should_start {
                    self.start_sending(id);
                }
            }
            Task::Receive(inbound) if inbound.page == PageState::Stored => {
                inbound.page = PageState::None;
                job.accepted = true;
                self.out.put(Output::Confirm(id));
            }
            // A terminal submitted the document for another terminal.
            Task::Receive(inbound) if inbound.reception == ReceptionState::Complete => {
                job.accepted = true;
                self.out.put(Output::Accept(id));
                self.notify_or_deliver(id);
                self.diagnose(id);
            }
            Task::Receive(_) => {}
        }
    }

    /// Called when no peer has taken the second copy of a job. If a peer is alive, and a terminal
    /// has just submitted the job and no work on it has started, refuses the job with probability
    /// 1/2.
    ///
    /// Two servers can deadlock if each has a full disk because of a document that its terminal has
    /// just submitted: neither has space for the other's copy. The random refusal breaks the
    /// deadlock, and the terminal submits the document again.
    fn maybe_refuse_submission(&mut self, id: JobId) {
        let has_live_peers = self.live_peers().next().is_some();
        let is_fresh_submission = self.job(id).is_some_and(|job| job.is_fresh_submission());
        if !(has_live_peers && is_fresh_submission && self.out.choose(2) == 0) {
            return;
        }
        self.drop_copy(id);
        self.release_job(id);
        self.out.put(Output::Refuse(id));
    }

    /// Handles the death of `peer`, if it holds or is receiving the job's second copy.
    pub(super) fn on_mirror_dead(&mut self, id: JobId, peer: ServerId) {
        let Some(job) = self.job(id) else { return };
        match job.copy {
            CopyState::Sending { link, transferred, .. } if link.peer == peer => {
                job.has_former_mirror |= transferred;
                self.on_copy_failed(id);
            }
            CopyState::StoredAt(link) if link.peer == peer && job.suspended && job.is_owner => {
                if job.as_outbound().is_some() {
                    // The mirror may have taken the job over and sent the fax.
                    self.mark_in_doubt(id);
                    if self.settings.delivery == Delivery::AtMostOnce {
                        return;
                    }
                }
                self.mark_retrieval_unconfirmed(id);
                self.resume(id);
            }
            _ => {}
        }
    }

    /// Cancels the second copy and tells the mirror to delete it.
    pub(super) fn drop_copy(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let link = job.copy_link();
        let is_in_transit = matches!(job.copy, CopyState::Sending { .. });
        job.copy = CopyState::None;
        if let Some(link) = link {
            if is_in_transit {
                self.out.put(Output::Abort { job: id, to: link.peer });
            }
            self.send_void(id, link, HandoverSide::Giver);
        }
    }

    /// Makes the mirror at `link` the job's helper, which works from the copy that it already has.
    /// Called when the document is no longer on the local disk.
    pub(super) fn assign_to_mirror(&mut self, id: JobId, link: HandoverLink) {
        let purpose = HandoverPurpose::Help;
        // If the settings require no second copies, the "mirror" is a former helper that was
        // declared dead after it had received the document. That handover continues in its original
        // round.
        let reused_copy = self.is_mirroring().then_some(link.round);
        let round = if reused_copy.is_some() { self.next_round() } else { link.round };
        let link = HandoverLink { round, ..link };
        let handover = Handover {
            link,
            purpose,
            medium: Medium::Lan,
            transferred: true,
            status_queries: 0,
            reused_copy,
        };
        let Some(job) = self.job(id) else { return };
        job.copy = CopyState::None;
        job.set_pending_handover(handover);
        self.query_helper(id);
    }

    /// Returns whether the job has enough copies, not counting the one at its former owner. Only
    /// then may the former owner be told of the takeover, because it deletes its copy in response.
    pub(super) fn has_enough_copies(&mut self, id: JobId) -> bool {
        let Some(job) = self.job(id) else { return true };
        let has_live_helper = job.confirmed_helper().is_some_and(|link| !self.is_dead(link.peer));
        has_live_helper || !self.is_mirroring() || self.live_mirror(id).is_some()
    }

    /// Returns whether the only copy of an inbound document is at a dead peer.
    pub(super) fn is_only_at_dead_peer(&mut self, id: JobId) -> bool {
        let helper = self.job(id).and_then(|job| job.helper_link());
        helper.is_some_and(|link| self.is_dead(link.peer))
            && self.live_mirror(id).is_none()
            && self.inbound(id).is_some_and(|inbound| !inbound.stored)
    }

    /// Returns the live peer that has confirmed a second copy of the job.
    pub(super) fn live_mirror(&mut self, id: JobId) -> Option<ServerId> {
        let copy = self.job(id)?.copy;
        match copy {
            CopyState::StoredAt(link) if !self.is_dead(link.peer) => Some(link.peer),
            _ => None,
        }
    }

    /// Records that the terminal may or may not have the image of this inbound fax, unless a
    /// retrieval is already under way or done. Another server may have delivered the image, or the
    /// terminal may not know which server to ask.
    pub(super) fn mark_retrieval_unconfirmed(&mut self, id: JobId) {
        if let Some(inbound) = self.inbound(id)
            && inbound.retrieval == RetrievalState::NotRequested
        {
            inbound.retrieval = RetrievalState::Unconfirmed;
        }
    }
}
