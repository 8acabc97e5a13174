//! Handles inbound faxes: stores them page by page, relays them to a helper, keeps the confirmed
//! pages of a dropped call, and delivers them to the client on request. This is part of the
//! patent's main control (reference numeral 59).
//!
//! A job's *owner* is the server that deals with it. A *helper* is
//! a peer that stores or decodes a fax for this server.
//! A *diagnosis* is a check of this server's parts, here its disk. An *inquiry* is one
//! round of asking the peers for help. Bold letters such as **e** name messages.

use super::job::{
    DocumentLocation, InboundState, Job, PageState, PeerInquiry, ReceptionState, RetrievalState,
    Task,
};
use super::{Mutant, StepContext};
use crate::base::ids::{ClientId, JobId};
use crate::protocol::interface::{CallEnd, DiagnosisResult, Outbox, Output};
use crate::protocol::message::{HandoverPurpose, HandoverSide, JobOptions, Message};
use crate::protocol::parts::Part;
use crate::protocol::selection::Peers;

impl<O: Outbox> StepContext<'_, O> {
    pub(super) fn inbound(&mut self, id: JobId) -> Option<&mut InboundState> {
        self.job(id).and_then(Job::as_inbound)
    }

    /// Handles an inbound call, which brings a new document or the rest of one whose call dropped.
    pub(super) fn on_ringing(&mut self, id: JobId, client: ClientId) {
        if self.server.draining || self.job(id).is_none() && self.server.stores_copy(id) {
            return self.out.put(Output::HangUp(id));
        }
        let is_resend = self.has_document_of_earlier_call(id);
        match self.inbound(id).map(|inbound| &mut inbound.reception) {
            Some(reception) if *reception == ReceptionState::Dropped => {
                *reception = ReceptionState::InProgress;
            }
            Some(_) if is_resend => {}
            Some(_) => return self.out.put(Output::HangUp(id)),
            None => {
                let mut job =
                    Job::inbound(id, client, JobOptions::PLAIN, ReceptionState::InProgress);
                job.is_owner = true;
                job.term = job.term.after(self.server.setup.id);
                job.accepted = false;
                if !self.server.jobs.insert(job) {
                    return self.out.put(Output::HangUp(id));
                }
            }
        }
        self.out.put(Output::Answer(id));
    }

    /// Returns whether this server already has the complete document, so that a call for this job
    /// is a resend.
    ///
    /// That happens if the caller missed the confirmation of its earlier call, and this server has
    /// since taken the job over from the server that answered that call. T.30 has no document IDs,
    /// so the resend looks like a new fax.
    fn has_document_of_earlier_call(&mut self, id: JobId) -> bool {
        self.job(id).is_some_and(|job| {
            let is_owned =
                job.is_owner && job.accepted && job.delegator.is_none() && !job.suspended;
            is_owned
                && matches!(
                    job.task,
                    Task::Receive(InboundState {
                        reception: ReceptionState::Complete,
                        location: DocumentLocation::Local,
                        stored: true,
                        ..
                    })
                )
        })
    }

    /// Handles a received page by checking whether it fits on the disk.
    pub(super) fn on_page_received(&mut self, id: JobId, is_last: bool) {
        if self.has_document_of_earlier_call(id) {
            // Like any other fax, a resend is accepted only if it has a second copy.
            let can_confirm =
                !is_last || self.has_enough_copies(id) || self.settings.accept_one_copy;
            return self.out.put(if can_confirm {
                Output::Store { job: id, confirm: true }
            } else {
                Output::HangUp(id)
            });
        }
        let Some(inbound) = self.inbound(id) else { return };
        if matches!(inbound.reception, ReceptionState::Dropped | ReceptionState::Complete) {
            return;
        }
        inbound.page = PageState::Pending;
        inbound.reception =
            if is_last { ReceptionState::LastPage } else { ReceptionState::InProgress };
        self.diagnose(id);
    }

    /// Returns whether the job has as many live copies as the settings require.
    fn has_enough_copies(&self, id: JobId) -> bool {
        !self.is_replicating() || self.server.mirror(id).is_some_and(|peer| !self.is_dead(peer))
    }

    /// Returns whether the only copy of an inbound document is at a dead helper.
    fn is_only_at_dead_peer(&mut self, id: JobId) -> bool {
        let helper = self.job(id).and_then(|job| job.helper_link());
        helper.is_some_and(|link| self.is_dead(link.peer))
            && self.inbound(id).is_some_and(|inbound| !inbound.stored)
    }

    /// Records that the client may or may not have the image of this inbound fax, unless a
    /// retrieval is already under way or done. Another server may have delivered the image, or the
    /// client may not know which server to ask.
    pub(super) fn mark_retrieval_unconfirmed(&mut self, id: JobId) {
        if let Some(inbound) = self.inbound(id)
            && inbound.retrieval == RetrievalState::NotRequested
        {
            inbound.retrieval = RetrievalState::Unconfirmed;
        }
    }

    /// Relays the pending page, if any, to the helper.
    pub(super) fn relay_pending_page(&mut self, id: JobId) {
        let has_early_confirm_bug = self.has_mutant(Mutant::LastPageConfirmedEarly);
        if let Some(inbound) = self.inbound(id)
            && inbound.page == PageState::Pending
        {
            inbound.page = PageState::Relaying;
            self.out.put(Output::Relay { job: id, confirm: has_early_confirm_bug });
        }
    }

    /// Confirms a page that has reached the helper's disk. The last page is not confirmed until the
    /// helper has confirmed the whole document.
    pub(super) fn on_page_relayed(&mut self, id: JobId) {
        let Some(inbound) = self.inbound(id) else { return };
        if inbound.page != PageState::Relaying {
            return;
        }
        inbound.relayed = true;
        if inbound.reception == ReceptionState::LastPage {
            inbound.page = PageState::Relayed;
        } else {
            inbound.page = PageState::None;
            self.out.put(Output::Confirm(id));
        }
    }

    /// Handles the disk diagnosis for a pending page or for a complete document.
    pub(super) fn on_inbound_diagnosed(&mut self, id: JobId, diagnosis: DiagnosisResult) {
        let is_space_low = diagnosis.unusable.has(Part::Disk);
        let is_replicating = self.is_replicating();
        let Some(job) = self.job(id) else { return };
        // Late offers from the last inquiry may still arrive. They are worth waiting for as long as
        // the pending page fits on the disk.
        let expects_offers = |inquiry: &PeerInquiry| !inquiry.awaited.is_empty() && diagnosis.fits;
        let has_open_inquiry =
            job.is_asking_peers() || job.inquiry.as_deref().is_some_and(expects_offers);
        let should_ask_peers = is_space_low && !has_open_inquiry;
        let Some(inbound) = job.as_inbound() else { return };
        if inbound.location != DocumentLocation::Local {
            // The document is at a helper or on its way there. A page that fits is stored here, and
            // follows the earlier pages to the helper. Once a page does not fit, it and all later
            // pages are relayed without being stored.
            // With two copies, none is stored, because a relaying server keeps no record.
            let may_store = diagnosis.fits && !inbound.relayed && !is_replicating;
            return if inbound.page == PageState::Pending && may_store {
                self.store_page(id);
            } else {
                self.relay_pending_page(id);
            };
        }
        let has_pending_page = inbound.page == PageState::Pending;
        let is_first_page = !inbound.stored;
        let is_idle = self.job(id).is_some_and(|job| job.is_idle());
        if has_pending_page && !diagnosis.fits && self.has_mutant(Mutant::PageConfirmedUnstored) {
            return self.out.put(Output::Confirm(id));
        }
        if has_pending_page && diagnosis.fits {
            if is_replicating {
                // The call need no longer be relayed.
                self.cancel_inquiry(id);
            }
            self.store_page(id);
        }
        // With two copies, a document moves only once it is complete and has a second copy.
        let can_move = if is_replicating {
            is_idle && self.has_enough_copies(id)
        } else {
            has_pending_page || is_idle
        };
        if should_ask_peers && can_move {
            self.request_help(id, Part::Disk);
        } else if has_pending_page && !diagnosis.fits {
            let may_relay = is_replicating && is_first_page && should_ask_peers && self.can_relay();
            if !self.free_up_space() && may_relay {
                self.request_help(id, Part::Disk);
            }
        }
    }

    /// Makes space for a page that does not fit, by moving the oldest idle document to a peer.
    /// Returns whether there is such a document.
    fn free_up_space(&mut self) -> bool {
        let can_move =
            |job: &&Job| job.is_idle() && job.accepted && !job.suspended && job.inquiry.is_none();
        let oldest = self.server.jobs.iter().find(can_move).map(|job| job.id);
        if let Some(id) = oldest {
            self.request_help(id, Part::Disk);
            self.review_job(id);
        }
        oldest.is_some()
    }

    /// Stores the pending page. Confirming the last page accepts the job, so that page is confirmed
    /// only when all required copies exist.
    fn store_page(&mut self, id: JobId) {
        let Some(inbound) = self.inbound(id) else { return };
        inbound.stored = true;
        inbound.page = PageState::None;
        if inbound.reception == ReceptionState::LastPage {
            inbound.page = PageState::Stored;
            self.out.put(Output::Store { job: id, confirm: false });
            let document =
                self.job(id).map(|job| job.document_message(0, HandoverPurpose::Help, false));
            match document {
                Some(document) if self.is_replicating() => self.replicate(id, document, false),
                _ => self.accept(id),
            }
        } else {
            self.out.put(Output::Store { job: id, confirm: true });
        }
    }

    /// Repeats the diagnosis for pages that are waiting for disk space.
    pub(super) fn on_space_freed(&mut self) {
        for id in self.job_ids() {
            if self.inbound(id).is_some_and(|it| {
                it.page == PageState::Pending && it.location == DocumentLocation::Local
            }) {
                self.diagnose(id);
            }
        }
    }

    /// Handles the end of an inbound call. If the call dropped, the stored pages are kept for the
    /// caller's retry.
    pub(super) fn on_inbound_call_ended(&mut self, id: JobId, end: CallEnd) {
        let Some(job) = self.job(id) else { return };
        let accepted = job.accepted;
        let Some(inbound) = job.as_inbound() else { return };
        if matches!(inbound.reception, ReceptionState::Dropped | ReceptionState::Complete) {
            return;
        }
        if end == CallEnd::Complete || accepted {
            inbound.reception = ReceptionState::Complete;
            self.notify_or_deliver(id);
            if self.is_replicating() {
                self.diagnose(id);
            }
            return;
        }
        self.on_reception_dropped(id);
    }

    /// Handles a dropped inbound call. Keeps the pages for the caller's retry only if there are any
    /// and all of them are stored locally. Otherwise discards the job.
    pub(super) fn on_reception_dropped(&mut self, id: JobId) {
        self.cancel_inquiry(id);
        self.on_sender_gone(id);
        self.drop_spare_copy(id);
        self.withdraw_handover(id);
        let Some(inbound) = self.inbound(id) else { return };
        inbound.location = DocumentLocation::Local;
        inbound.page = PageState::None;
        inbound.reception = ReceptionState::Dropped;
        if inbound.relayed || !inbound.stored {
            self.discard_job(id);
        }
    }

    /// Hangs up and discards a document that cannot be received.
    pub(super) fn abort_reception(&mut self, id: JobId) {
        self.out.put(Output::HangUp(id));
        self.drop_spare_copy(id);
        self.discard_job(id);
    }

    /// Notifies the client (**e**) of a complete document that is not moving, or delivers the
    /// image if the client has requested it.
    pub(super) fn notify_or_deliver(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let is_stable =
            !job.suspended && !job.is_asking_peers() && job.pending_handover().is_none();
        match job.as_inbound() {
            Some(InboundState { retrieval: RetrievalState::Requested, .. }) if is_stable => {
                self.resume_retrieval(id);
            }
            Some(InboundState { notified: false, .. }) => self.notify_client(id),
            _ => {}
        }
    }

    /// Notifies the client (**e**) if the document is ready. Repeats an earlier notification
    /// unless the image is already being prepared, on its way or delivered. A client that has the
    /// image says so in its reply.
    pub(super) fn notify_client(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let is_ready = job.is_ready_for_retrieval();
        let client = job.client;
        let Some(inbound) = job.as_inbound() else { return };
        let is_undelivered = matches!(
            inbound.retrieval,
            RetrievalState::NotRequested | RetrievalState::Requested | RetrievalState::Unconfirmed
        );
        if is_ready && (!inbound.notified || is_undelivered) {
            self.out.put(Output::notify_received(client, id));
        }
    }

    /// Answers a client's poll (**S**) with a notification (**e**) for each of its documents.
    /// Omits suspended jobs, whose owner is still uncertain after a restart.
    pub(super) fn on_client_poll(&mut self, client: ClientId) {
        let is_available = |job: &&Job| {
            job.client == client
                && job.is_ready_for_retrieval()
                && !job.suspended
                && !job.is_ended()
        };
        let available_ids: Vec<_> =
            self.server.jobs.iter().filter(is_available).map(|job| job.id).collect();
        for id in available_ids {
            self.out.put(Output::notify_received(client, id));
        }
    }

    /// Handles a client's request for its image (**f**). Also forwards the request to all live
    /// peers (**g**) if another server may own the job now. That is the case if the job is unknown
    /// here, is suspended, or has its only copy at a dead peer.
    pub(super) fn on_client_request(&mut self, client: ClientId, id: JobId) {
        self.handle_image_request(id);
        if !self.job(id).is_none_or(|job| job.suspended) && !self.is_only_at_dead_peer(id) {
            return;
        }
        for peer in self.live_peers().collect::<Peers>() {
            self.send(peer, Message::ForwardedRequest { job: id, client });
        }
    }

    /// Handles a request for an image, from the client (**f**) or forwarded by its server
    /// (**g**). The request waits while the document is in transit or its owner is uncertain.
    pub(super) fn handle_image_request(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let is_in_transition = job.suspended || job.pending_handover().is_some();
        let Some(inbound) = job.as_inbound().filter(|it| it.reception == ReceptionState::Complete)
        else {
            return;
        };
        // The local disk has lost the document, and the peers are being asked which of them has it.
        let is_missing = inbound.location == DocumentLocation::Local && !inbound.stored;
        if !(is_in_transition || is_missing) {
            self.deliver_image(id);
        } else if matches!(
            inbound.retrieval,
            RetrievalState::NotRequested | RetrievalState::Unconfirmed
        ) {
            inbound.retrieval = RetrievalState::Requested;
        }
    }

    /// Decodes the image for the client, or forwards the request to the helper that has it
    /// (**g**).
    fn deliver_image(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let client = job.client;
        let Some(inbound) = job.as_inbound() else { return };
        match inbound.location {
            DocumentLocation::AtHelper(link) => {
                inbound.retrieval = RetrievalState::Sent;
                self.send(link.peer, Message::ForwardedRequest { job: id, client });
            }
            DocumentLocation::Local
                if matches!(
                    inbound.retrieval,
                    RetrievalState::NotRequested | RetrievalState::Unconfirmed
                ) =>
            {
                self.decode(id);
            }
            DocumentLocation::Local | DocumentLocation::HandingOver(_) => {}
        }
    }

    /// Decodes the image for its client.
    fn decode(&mut self, id: JobId) {
        self.cancel_inquiry(id);
        if let Some(job) = self.job(id) {
            job.claimed_from = None;
        }
        if let Some(inbound) = self.inbound(id) {
            inbound.retrieval = RetrievalState::Decoding;
        }
        self.out.put(Output::Code(id));
    }

    /// Restarts a retrieval that was in progress while the document moved.
    pub(super) fn resume_retrieval(&mut self, id: JobId) {
        if let Some(inbound) = self.inbound(id)
            && !matches!(
                inbound.retrieval,
                RetrievalState::NotRequested | RetrievalState::Unconfirmed
            )
        {
            inbound.retrieval = RetrievalState::NotRequested;
            self.deliver_image(id);
        }
    }

    /// Sends the decoded image directly to the client.
    pub(super) fn on_decoded(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let client = job.client;
        let Some(inbound) = job.as_inbound().filter(|it| it.retrieval == RetrievalState::Decoding)
        else {
            return;
        };
        inbound.retrieval = RetrievalState::Sent;
        if inbound.location != DocumentLocation::Local {
            // The document has moved, so the helper delivers the image.
            return;
        }
        self.out.put(Output::deliver_image(client, id));
    }

    /// Handles a failure of image processing during decoding. A peer may take over the work
    /// (paragraph \[0015\] of the patent).
    pub(super) fn on_decoding_failed(&mut self, id: JobId) {
        match self.inbound(id).filter(|inbound| inbound.retrieval == RetrievalState::Decoding) {
            Some(inbound) if inbound.location == DocumentLocation::Local => {
                self.request_help(id, Part::Imaging);
            }
            // The document has moved, so the helper delivers the image.
            Some(inbound) => inbound.retrieval = RetrievalState::Sent,
            None => {}
        }
    }

    /// Decodes an image that was waiting for image processing to be repaired.
    pub(super) fn retry_decoding(&mut self, id: JobId) {
        if let Some(inbound) = self.inbound(id)
            && inbound.retrieval == RetrievalState::WaitingForImaging
            && inbound.location == DocumentLocation::Local
        {
            self.decode(id);
        }
    }

    /// Handles the image's arrival at the client, even if it had been presumed lost.
    pub(super) fn on_image_retrieved(&mut self, id: JobId) {
        if self.server.stores_copy(id) {
            self.close_replicated(id);
        } else if self.inbound(id).is_some_and(|inbound| inbound.retrieval != RetrievalState::Done)
        {
            self.withdraw_and_complete(id);
        }
    }

    /// Handles the expiry of an inbound document. If the client may be retrieving the document,
    /// keeps it until it is known whether the retrieval succeeded.
    pub(super) fn on_inbound_expired(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let is_owned = job.is_owner && job.delegator.is_none();
        let was_already_expired = std::mem::replace(&mut job.expired, true);
        let Some(inbound) = job.as_inbound() else { return };
        let is_unretrieved = match inbound.retrieval {
            RetrievalState::NotRequested
            | RetrievalState::Requested
            | RetrievalState::WaitingForImaging => true,
            // The client may have the image. The first call of this function only notifies the
            // client to find out, and a later call ends the job.
            RetrievalState::Unconfirmed => was_already_expired,
            RetrievalState::Decoding | RetrievalState::Sent | RetrievalState::Done => false,
        };
        if !is_owned || inbound.reception != ReceptionState::Complete {
            return;
        }
        if is_unretrieved {
            self.out.put(Output::Expired(id));
            self.withdraw_and_complete(id);
        } else {
            // Notify the client to find out whether it has the image. If it has, it says so.
            // Otherwise it just acknowledges the notification.
            self.notify_client(id);
        }
    }

    /// Ends a job whose image was retrieved or has expired, and tells its helper to drop it.
    fn withdraw_and_complete(&mut self, id: JobId) {
        if self.is_replicating() {
            return self.close_replicated(id);
        }
        self.withdraw_handover(id);
        self.complete_inbound(id);
    }

    /// Handles the loss of all current copies of an inbound document. Drops the job.
    pub(super) fn on_inbound_lost(&mut self, id: JobId) {
        self.cancel_takeover(id);
        let Some(job) = self.job(id) else { return };
        let delegator = job.delegator;
        self.withdraw_handover(id);
        if let Some(link) = delegator {
            self.send_void(id, link, HandoverSide::Taker);
        }
        self.drop_spare_copy(id);
        self.discard_job(id);
    }
}
