//! Recovery after a restart, a disk failure or a retry timeout. The *journal* is the server's state
//! as saved after each step.
//!
//! A job's *owner* deals with its client. A *helper* processes the job for
//! another server, its *delegator*. To *claim* a job is to ask the peers which of them is
//! processing it.

use super::job::{DocumentLocation, PageState, ReceptionState, RetrievalState, SendPhase, Task};
use super::peers::Reachability;
use super::replication::Intents;
use super::retry_delays::should_await_dead_helper;
use super::slow_renderer::SlowRenderer;
use super::{Mutant, Server, StepContext};
use crate::base::ids::JobId;
use crate::protocol::interface::{Outbox, Output, Timer};
use crate::protocol::message::{CallResult, HandoverSide};
use crate::protocol::options::Delivery;
use crate::protocol::selection::HelperSelector;

impl Server {
    /// Clears the state that a crash loses: the congestion flag, reservations, the line queue and
    /// information about peers. All peers count as alive until their heartbeats are overdue.
    pub(super) fn clear_volatile_state(&mut self) {
        self.congested = false;
        self.waiting_for_line.clear();
        self.slow_renderer = SlowRenderer::default();
        self.reservations.clear();
        self.selection_state = HelperSelector::default();
        self.intents = Intents::default();
        self.isolation.set_hears_no_peer(false);
        for peer in &mut self.peers {
            (peer.reachability, peer.probe_pending) = (Reachability::Lan, false);
            (peer.is_slow, peer.is_overdue, peer.has_yet_to_vouch) = (false, false, false);
            peer.was_cut_off = false;
        }
    }
}

impl<O: Outbox> StepContext<'_, O> {
    /// Starts the server from its journal. If a peer may have made a decision about a job during
    /// the downtime, the job resumes only after that peer has been queried.
    pub(super) fn on_restarted(&mut self) {
        self.server.clear_volatile_state();
        if self.is_replicating() && self.server.isolation.record_start() {
            self.server.peers.iter_mut().for_each(|it| it.has_yet_to_vouch = true);
        }
        self.start_failure_detector();
        self.retest_paths();
        self.gossip_state();
        self.send_takeover_notices(|_| true);
        if self.has_mutant(Mutant::JournalNotRead) {
            return;
        }
        self.recover_replicas();
        self.review_bypasses();
        for id in self.job_ids() {
            self.recover_job(id);
        }
        self.review_all_jobs();
    }

    /// Handles a crash that interrupted the acceptance of a job. The client may have missed the
    /// acceptance and failed over to a peer. This server therefore claims its own job before it
    /// resumes that job.
    pub(super) fn on_accept_interrupted(&mut self, id: JobId) {
        if self.is_replicating() {
            return self.enlist_all_peers(id);
        }
        let own_id = self.server.setup.id;
        let has_peers = !self.server.peers.is_empty();
        if let Some(job) = self.job(id).filter(|job| has_peers && job.is_owned_active_outbound()) {
            job.claimed_from = Some(own_id);
        }
    }

    /// Discards the job's progress that a restart has invalidated. Then resumes the job, or
    /// suspends it and queries a peer.
    fn recover_job(&mut self, id: JobId) {
        self.close_inquiry(id);
        let has_uninformed_owner = self.server.takeover_notices.iter().any(|it| it.job == id);
        let Some(job) = self.job(id) else { return };
        job.armed_retry = None;
        if let Some(outbound) =
            job.as_outbound().filter(|it| !matches!(it.phase, SendPhase::Ended(_)))
        {
            // The former owner may have returned while this server was down, and sent the fax.
            outbound.in_doubt |= has_uninformed_owner;
        }
        // The send time or expiry time may have passed during the downtime. A job that can expire
        // is therefore treated as deferred. It then waits for the send-time timer, so that the
        // clock is checked before any call.
        job.options.deferred |= job.options.expires;
        if job.is_ended() {
            // If the client was resubmitting the job, the restart aborted that upload. The
            // client gets the result instead of an acceptance.
            job.accepted |= job.is_awaiting_acceptance();
        }
        if job.is_awaiting_acceptance() && job.delegator.is_none() {
            // The client got no acceptance, so it will submit the job again.
            self.cancel_takeover(id);
            return self.discard_job(id);
        }
        if let Task::Receive(inbound) = &mut job.task {
            if !matches!(inbound.retrieval, RetrievalState::NotRequested | RetrievalState::Done) {
                inbound.retrieval = RetrievalState::Unconfirmed;
            }
            if inbound.reception != ReceptionState::Complete {
                if !job.accepted {
                    return self.on_reception_dropped(id);
                }
                inbound.reception = ReceptionState::Complete;
            }
        }
        match job.recovery_link() {
            Some((link, side)) if !job.is_ended() => {
                job.suspended = true;
                self.request_status(id, link, side);
            }
            _ => {
                job.suspended = false;
                self.resume(id);
            }
        }
    }

    /// Continues the job from its state in the journal.
    pub(super) fn resume(&mut self, id: JobId) {
        self.arm_expiry_timer(id);
        let Some(job) = self.job(id) else { return };
        job.suspended = false;
        if let Some(former_owner) = job.claimed_from {
            return self.start_claim(id, former_owner);
        }
        let forgets_call = self.has_mutant(Mutant::CallForgotten);
        let at_most_once =
            self.settings.delivery == Delivery::AtMostOnce && !self.has_mutant(Mutant::SentAgain);
        let Some(job) = self.job(id) else { return };
        let helper_link = job.helper_link();
        if helper_link.is_some_and(|link| self.is_dead(link.peer)) {
            self.on_helper_dead(id);
            return self.notify_or_deliver(id);
        }
        let Some(job) = self.job(id) else { return };
        let has_inquiry = job.inquiry.is_some();
        match &mut job.task {
            Task::Send(outbound) => match outbound.phase {
                SendPhase::HandingOver(_) | SendPhase::AtHelper(_) => {
                    if let SendPhase::HandingOver(handover) = &mut outbound.phase {
                        handover.transferred = true;
                    }
                    self.query_helper(id);
                }
                SendPhase::Ended(_) => self.report_result(id),
                SendPhase::Calling if forgets_call => self.start_sending(id),
                SendPhase::Calling => {
                    self.mark_in_doubt(id);
                    if at_most_once || self.has_reached_dial_limit(id) {
                        self.end_outbound(id, CallResult::Unknown);
                    } else {
                        self.start_sending(id);
                    }
                }
                SendPhase::AskingPeers if has_inquiry && outbound.stored => self.try_next_offer(id),
                _ => self.start_sending(id),
            },
            Task::Receive(inbound) => {
                if let DocumentLocation::HandingOver(handover) = &mut inbound.location {
                    handover.transferred = true;
                    self.query_helper(id);
                }
                self.notify_or_deliver(id);
            }
        }
    }

    /// Repeats the request or attempt that the job is waiting for. Each wait for which
    /// [`super::job::Job::retry_delay`] returns a delay has a case here.
    pub(super) fn on_retry_timeout(&mut self, id: JobId) {
        let settings = self.settings;
        let delegator = self.job(id).and_then(|job| job.delegator);
        if let Some(link) = delegator.filter(|link| self.is_dead(link.peer)) {
            return self.take_over_as_helper(id, link.peer);
        }
        let Some(job) = self.job(id) else { return };
        if job.suspended {
            return match job.recovery_link() {
                Some((link, side)) if !self.is_dead(link.peer) => {
                    self.request_status(id, link, side);
                }
                _ => self.resume(id),
            };
        }
        let delegator = job.delegator;
        let helper_link = job.helper_link();
        let is_awaiting_send_time = job.is_awaiting_send_time();
        match &mut job.task {
            Task::Send(_) if is_awaiting_send_time => self.evacuate(id),
            Task::Send(outbound) => match outbound.phase {
                SendPhase::HandingOver(_) | SendPhase::AtHelper(_) => {
                    let should_wait = should_await_dead_helper(outbound, settings);
                    let Some(link) = helper_link else { return };
                    if should_wait && self.is_dead(link.peer) {
                        return self.end_outbound(id, CallResult::Unknown);
                    }
                    self.poll_helper(id);
                }
                SendPhase::WaitingFor(_) => self.retry_sending(id),
                SendPhase::Committing { .. } => self.on_commit_timeout(id),
                SendPhase::Ended(_) if settings.has_mutant(Mutant::ResultToldOnce) => return,
                SendPhase::Ended(_) => return self.report_result(id),
                _ => {}
            },
            Task::Receive(_) => self.on_inbound_retry_timeout(id),
        }
        // As a helper, ask the delegator whether the job is still needed.
        if let Some(link) = delegator
            && !self.job(id).is_some_and(|job| job.is_ended())
        {
            self.request_status(id, link, HandoverSide::Taker);
        }
    }

    /// The part of [`Self::on_retry_timeout`] that is specific to inbound faxes.
    fn on_inbound_retry_timeout(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let helper_link = job.helper_link();
        let delegator = job.delegator;
        let Some(inbound) = job.as_inbound() else { return };
        if inbound.reception == ReceptionState::Dropped {
            return self.discard_job(id);
        }
        if inbound.retrieval == RetrievalState::Sent {
            inbound.retrieval = RetrievalState::Unconfirmed;
        }
        if helper_link.is_some() {
            self.poll_helper(id);
        } else if inbound.page == PageState::Pending {
            self.diagnose(id);
        } else if inbound.retrieval == RetrievalState::WaitingForImaging {
            self.retry_decoding(id);
        } else if inbound.retrieval == RetrievalState::Done
            && let Some(link) = delegator
        {
            let round = link.round;
            let message = crate::protocol::Message::TransferComplete { job: id, round };
            return self.send(link.peer, message);
        } else {
            self.evacuate(id);
        }
        self.notify_client(id);
    }

    /// Handles the loss of all documents on the local disk. Jobs with a copy elsewhere continue
    /// there, and peers that rely on this server are notified.
    pub(super) fn on_disk_failed(&mut self) {
        self.on_copies_lost();
        for id in self.job_ids() {
            self.on_document_lost(id);
        }
        self.review_all_jobs();
    }

    /// Handles the loss of one job's document, in each role that this server has in the job.
    fn on_document_lost(&mut self, id: JobId) {
        let is_replicating = self.is_replicating();
        let Some(job) = self.job(id) else { return };
        if is_replicating && job.accepted {
            // The record decides how the fax continues.
            return;
        }
        if job.is_ended() {
            job.accepted |= job.is_awaiting_acceptance();
            return;
        }
        if job.is_awaiting_acceptance() {
            // The client still has the document.
            self.cancel_call(id);
            self.cancel_takeover(id);
            return self.discard_job(id);
        }
        let spare_copy = job.spare_copy;
        let accepted = job.accepted;
        let pending_handover = job.pending_handover();
        let is_claimed = job.claimed_from.is_some();
        match &mut job.task {
            Task::Send(outbound) => {
                let phase = outbound.phase;
                outbound.stored = false;
                match phase {
                    SendPhase::AtHelper(_) => return,
                    SendPhase::HandingOver(handover) if handover.transferred => return,
                    SendPhase::Calling => {
                        self.out.put(Output::HangUp(id));
                        self.mark_in_doubt(id);
                        if self.settings.delivery == Delivery::AtMostOnce {
                            return self.end_outbound(id, CallResult::Unknown);
                        }
                    }
                    SendPhase::AwaitingDial => self.out.put(Output::Disarm(Timer::Redial(id))),
                    _ => {}
                }
                self.cancel_inquiry(id);
                self.leave_queue(id);
                self.withdraw_handover(id);
                self.on_outbound_lost(id);
            }
            Task::Receive(inbound) => {
                inbound.stored = false;
                if accepted && pending_handover.is_some_and(|handover| !handover.transferred) {
                    self.withdraw_handover(id);
                    if let Some(inbound) = self.inbound(id) {
                        inbound.location = DocumentLocation::Local;
                    }
                }
                let Some(inbound) = self.inbound(id) else { return };
                if accepted {
                    inbound.reception = ReceptionState::Complete;
                }
                match (inbound.location, inbound.reception, spare_copy) {
                    (DocumentLocation::AtHelper(_), ..) => {}
                    // The claim may still find a helper that has the document.
                    (DocumentLocation::Local, ReceptionState::Complete, None) if is_claimed => {}
                    (DocumentLocation::HandingOver(handover), ReceptionState::Complete, _)
                        if handover.transferred => {}
                    (DocumentLocation::Local, ReceptionState::Complete, Some(link)) => {
                        self.cancel_inquiry(id);
                        if let Some(job) = self.job(id) {
                            job.claimed_from = None;
                        }
                        self.hand_over_to_spare(id, link);
                    }
                    (_, ReceptionState::Complete | ReceptionState::Dropped, _) => {
                        self.on_inbound_lost(id);
                    }
                    _ => self.abort_reception(id),
                }
            }
        }
    }

    /// Cancels the job's pending takeover notices, because this server gives the job up. A former
    /// owner that has not learned of the takeover may still have the document, and continues the
    /// job when it restarts. Returns whether any notice was pending.
    pub(super) fn cancel_takeover(&mut self, id: JobId) -> bool {
        let count_before = self.server.takeover_notices.len();
        self.server.takeover_notices.retain(|it| it.job != id);
        self.server.takeover_notices.len() < count_before
    }

    /// Returns whether the document is on the local disk.
    pub(super) fn has_document(&mut self, id: JobId) -> bool {
        self.job(id).is_some_and(|job| job.has_document())
    }
}
