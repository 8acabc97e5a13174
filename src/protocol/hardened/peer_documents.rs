//! Handles documents that peers send for processing or as second copies: decides which to accept,
//! and answers status requests about them.
//!
//! A job's *owner* deals with the client's PC, the *terminal*. A *helper* processes the job for
//! another server, its *delegator*, and a *mirror* holds the job's second copy. A [`Term`] is an
//! ownership epoch, of which the latest wins. A *round* number identifies one transfer. Bold
//! letters such as **w** name messages.

use super::StepContext;
use super::job::{
    CopyState, Handover, HandoverLink, Job, ReceptionState, RetrievalState, SendPhase, Task,
};
use crate::ids::{JobId, ServerId};
use crate::protocol::interface::{Outbox, Output};
use crate::protocol::message::{HandoverPurpose, HandoverSide, Message, Term};

/// The decision on a second copy sent by a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum CopyVerdict {
    /// The copy is already stored, and is confirmed again.
    Duplicate,
    /// The job has been taken over from the peer, which is told so. The value is the current
    /// owner's term.
    TakenOver(Term),
    /// This server owns the job and remains its owner. The peer is told so, unless the job still
    /// needs the document on the peer's disk, which the peer would delete in response.
    KeepOwnership,
    /// The peer has to find another mirror.
    Refused,
    /// The peer took this server's job over, or owns it in a later term. This server becomes the
    /// mirror.
    SwapRoles,
    /// The copy is accepted. If the document is already stored here, it also serves as the copy.
    Accepted,
}

impl Job {
    /// Returns whether this server, as owner, gives the job up to `peer`, which claims ownership
    /// with `term`.
    fn should_yield_to(&self, peer: ServerId, term: Term) -> bool {
        // Every state that can last must yield, or the job would keep two owners. That includes
        // `Calling`, in which the dial may be waiting for the send window.
        let is_waiting = match &self.task {
            Task::Send(outbound) => matches!(
                outbound.phase,
                SendPhase::WaitingFor(_) | SendPhase::AwaitingDial | SendPhase::Calling
            ),
            Task::Receive(_) => self.is_idle(),
        };
        let may_yield =
            self.suspended || self.accepted && (is_waiting || self.claimed_from.is_some());
        let peer_has_later_term = self.term < term;
        // If the peer has not confirmed the handover, it may have refused it because it already had
        // the document from the terminal. The peer's claim to the job then stems from that
        // submission, and does not imply a takeover. An unconfirmed handover does imply a takeover
        // if the peer was asked to adopt the job, or was the job's mirror.
        let implies_takeover =
            |it: Handover| it.purpose == HandoverPurpose::Adopt || it.reused_copy.is_some();
        let peer_took_over =
            peer_has_later_term || self.pending_handover().is_none_or(implies_takeover);
        self.is_owner
            && (self.is_transferred_to(peer) && peer_took_over || peer_has_later_term && may_yield)
    }

    /// Returns whether the inbound call is still in progress.
    fn is_receiving(&self) -> bool {
        let reception = match &self.task {
            Task::Receive(inbound) => inbound.reception,
            Task::Send(_) => ReceptionState::Complete,
        };
        matches!(reception, ReceptionState::InProgress | ReceptionState::LastPage)
    }
}

impl<O: Outbox> StepContext<'_, O> {
    /// Decides on a second copy. The first matching case wins.
    fn evaluate_copy(
        &mut self,
        id: JobId,
        link: HandoverLink,
        term: Term,
        was_in_transit: bool,
    ) -> CopyVerdict {
        // Copies from rounds up to `last_copy_round` are stale. The exception is a copy whose
        // transfer this server saw start (`was_in_transit`). That copy was new at the time, even if
        // `last_copy_round` has passed its round since.
        let is_new = was_in_transit
            || self.peer(link.peer).is_some_and(|peer| peer.last_copy_round < link.round);
        let can_accept = is_new && !self.server.draining;
        let takeover_term =
            self.pending_takeover_term(id, link.peer).filter(|&later_term| later_term > term);
        let is_only_at_dead_peer = self.is_only_at_dead_peer(id);
        let Some(job) = self.job(id) else {
            return match takeover_term {
                Some(later_term) => CopyVerdict::TakenOver(later_term),
                None if can_accept => CopyVerdict::Accepted,
                None => CopyVerdict::Refused,
            };
        };
        let should_yield = is_only_at_dead_peer || job.should_yield_to(link.peer, term);
        // If two servers send each other a copy at the same time, the later term wins.
        let is_peer_the_mirror = job.copy_link().is_some_and(|copy| copy.peer == link.peer);
        let own_term_wins = job.is_owner && is_peer_the_mirror && job.term > term;
        // A mirror holds a job for only one owner: the one with the later term.
        let mirrors_later_owner =
            job.replica_of.is_some_and(|it| it.peer != link.peer) && job.term > term;
        if job.replica_of == Some(link) {
            CopyVerdict::Duplicate
        } else if job.is_owner && job.accepted && !should_yield {
            CopyVerdict::KeepOwnership
        } else if !is_new || job.is_receiving() {
            CopyVerdict::Refused
        } else if should_yield {
            CopyVerdict::SwapRoles
        } else if can_accept && !own_term_wins && !mirrors_later_owner {
            CopyVerdict::Accepted
        } else {
            CopyVerdict::Refused
        }
    }

    /// Handles a second copy of a peer's job: evaluates it and acts on the [`CopyVerdict`].
    pub(super) fn on_copy_received(&mut self, id: JobId, link: HandoverLink, message: Message) {
        let was_in_transit = self.end_incoming_transfer(link.peer, id, link.round);
        let Some(mut incoming_job) = Job::from_message(message, SendPhase::Standby) else { return };
        let term = incoming_job.term;
        let verdict = self.evaluate_copy(id, link, term, was_in_transit);
        match verdict {
            CopyVerdict::Duplicate => return self.answer_sender(id, link),
            CopyVerdict::TakenOver(term) => {
                self.out.put(Output::Discard(id));
                return self.send(link.peer, Message::Adopted { job: id, term });
            }
            CopyVerdict::KeepOwnership if self.try_defend_ownership(id, link, term) => return,
            CopyVerdict::KeepOwnership | CopyVerdict::Refused => {
                return self.refuse_document(id, link);
            }
            CopyVerdict::SwapRoles | CopyVerdict::Accepted => {}
        }
        // If the terminal also submitted the job here, the job is now on two disks, the peer's and
        // this server's. So that submission can be accepted.
        self.accept_if_submitted(id);
        if let Some(displaced_link) =
            self.job(id).and_then(|job| job.replica_of).filter(|it| it.peer != link.peer)
        {
            // The displaced owner must stop relying on this mirror.
            self.send_void(id, displaced_link, HandoverSide::Taker);
        }
        if verdict == CopyVerdict::SwapRoles {
            if self.job(id).is_some_and(|job| !job.suspended) {
                self.cancel_call(id);
            }
            let has_no_copy_at_peer = |job: &mut Job| {
                !matches!(
                    job.copy,
                    CopyState::StoredAt(mirror) if mirror.peer == link.peer
                )
            };
            if self.job(id).is_some_and(has_no_copy_at_peer) {
                self.drop_copy(id);
            }
            if let Some(job) = self.job(id) {
                job.copy = CopyState::None;
                job.replica_of = Some(link);
                job.term = term;
            }
            self.demote_to_mirror(id);
        }
        // The peer owns the job now, so any takeover notice addressed to it is obsolete.
        self.clear_takeover_notice(id, link.peer);
        if let Some(peer) = self.peer(link.peer) {
            peer.last_copy_round = peer.last_copy_round.max(link.round);
        }
        incoming_job.replica_of = Some(link);
        if self.job(id).is_some_and(|job| job.is_owner) {
            // A submission here was never accepted, and the client has failed over to the peer.
            self.cancel_call(id);
            self.drop_copy(id);
            self.remove_job(id);
        }
        if !self.server.jobs.insert(incoming_job)
            && let Some(job) = self.job(id)
        {
            // The job already exists here: this server is processing it, or is the mirror of
            // another server, one that the terminal considered dead. The stored document also
            // serves as the new copy.
            job.replica_of = Some(link);
            job.term = job.term.max(term);
            job.mark_stored();
        }
        self.send(link.peer, Message::ReceptionComplete { job: id, round: link.round });
    }

    /// Refuses a peer's document. Deletes the received data, unless this server holds the job in
    /// another role.
    fn refuse_document(&mut self, id: JobId, link: HandoverLink) {
        if self.job(id).is_none() {
            self.out.put(Output::Discard(id));
        }
        self.send_void(id, link, HandoverSide::Taker);
    }

    /// Handles a document that a peer hands over. Accepts it only once, against the reservation
    /// from its round.
    pub(super) fn on_handover_received(&mut self, id: JobId, link: HandoverLink, message: Message) {
        if self.job(id).is_some_and(|job| job.delegator == Some(link)) {
            return self.answer_sender(id, link);
        }
        // Since the offer, the terminal may have failed over to this server, or this server may
        // have taken the job over as its mirror.
        let can_help = self.job(id).is_none_or(|job| job.is_only_mirror());
        if !(can_help && self.try_use_reservation(id, link)) {
            self.end_incoming_transfer(link.peer, id, link.round);
            return self.refuse_document(id, link);
        }
        self.start_helping(id, link, message);
        if self.inbound(id).is_some() {
            // An inbound document needs no line.
            self.release_reservation(link.peer, id);
        }
    }

    fn start_helping(&mut self, id: JobId, link: HandoverLink, message: Message) {
        let Some(mut job) = Job::from_message(message, SendPhase::Diagnosing) else { return };
        self.close_inquiry(id);
        self.cancel_postponed_takeover(id);
        // If this server is the job's mirror, it keeps that role, using the same document.
        let fields_to_keep = |existing: &Job| (existing.replica_of, existing.armed_retry);
        if let Some(kept_fields) = self.server.jobs.remove(id, fields_to_keep) {
            (job.replica_of, job.armed_retry) = kept_fields;
        }
        job.delegator = Some(link);
        job.is_owner =
            message.header().is_some_and(|header| header.purpose == HandoverPurpose::Adopt);
        let is_adopting = job.is_owner;
        job.accepted = false;
        self.server.jobs.insert(job);
        if !(is_adopting && self.start_mirroring(id)) {
            self.accept(id);
        }
    }

    /// Confirms a handover to its sender once the document is safely stored, and starts processing
    /// it.
    pub(super) fn confirm_handover(&mut self, id: JobId, link: HandoverLink) {
        let Some(job) = self.job(id) else { return };
        job.accepted = true;
        let is_outbound = matches!(job.task, Task::Send(_));
        if job.is_owner {
            // This server is adopting the job. The takeover notice serves as the confirmation.
            let is_ended = job.is_ended();
            job.delegator = None;
            self.release_reservation(link.peer, id);
            self.adopt(id, link.peer);
            if is_ended {
                return self.finish_job(id);
            }
        } else {
            self.send(link.peer, Message::ReceptionComplete { job: id, round: link.round });
        }
        if is_outbound && self.job(id).is_some_and(|job| job.options.deferred) {
            // Do not hold a line until `send-at`, which may be hours away.
            self.release_reservation(link.peer, id);
            self.start_sending(id);
        } else if is_outbound {
            self.arm_expiry_timer(id);
            // The parts were diagnosed and reserved for the offer, so no new diagnosis is needed.
            self.send_locally(id);
        } else {
            self.notify_or_deliver(id);
            // Check the disk right away: if space is low here too, the document moves on to another
            // peer.
            self.diagnose(id);
        }
    }

    /// Reports the status of a handover or second copy to its sender, in reply to a status request
    /// or a duplicate document. If this server does not know the handover, it declares the handover
    /// void, and refuses the document should it arrive later.
    pub(super) fn answer_sender(&mut self, id: JobId, link: HandoverLink) {
        let (round, side) = (link.round, HandoverSide::Taker);
        let wanted = Message::Wanted { job: id, round, side };
        let has_enough_copies = self.has_enough_copies(id);
        if let Some(term) = self.pending_takeover_term(id, link.peer) {
            if !has_enough_copies && self.is_only_at_dead_peer(id) {
                // The former owner still has the document, and continues with the job.
                self.cancel_takeover(id);
                self.discard_job(id);
                return self.send_void(id, link, HandoverSide::Taker);
            }
            let adopted = Message::Adopted { job: id, term };
            return self.send(link.peer, if has_enough_copies { adopted } else { wanted });
        }
        let Some(job) = self.job(id) else { return self.reply_wanted_or_void(id, link) };
        let message = if job.delegator == Some(link) {
            match &job.task {
                _ if !job.accepted => wanted,
                Task::Send(outbound) => match outbound.phase {
                    SendPhase::Ended(result) => Message::Result { job: id, round, result },
                    _ => Message::ReceptionComplete { job: id, round },
                },
                Task::Receive(inbound) if inbound.retrieval == RetrievalState::Done => {
                    Message::TransferComplete { job: id, round }
                }
                Task::Receive(_) => Message::ReceptionComplete { job: id, round },
            }
        } else if job.replica_of == Some(link) {
            Message::ReceptionComplete { job: id, round }
        } else {
            return self.reply_wanted_or_void(id, link);
        };
        self.send(link.peer, message);
    }

    /// Replies "wanted" (**w**) if the document is in transit to this server, and "void" (**x**)
    /// otherwise.
    fn reply_wanted_or_void(&mut self, id: JobId, link: HandoverLink) {
        let (round, side) = (link.round, HandoverSide::Taker);
        let wanted = Message::Wanted { job: id, round, side };
        let void = Message::Void { job: id, round, side };
        let is_in_transit = self.check_in_transit(id, link);
        let must_mark_stale = self.is_mirroring() && !is_in_transit;
        if let Some(peer) = self.peer(link.peer).filter(|_| must_mark_stale) {
            // A late handover is refused because its reservation is gone, but a second copy needs
            // no reservation. So mark the round as stale, in order to refuse a copy that arrives
            // later.
            peer.last_copy_round = peer.last_copy_round.max(link.round);
        }
        self.send(link.peer, if is_in_transit { wanted } else { void });
    }
}
