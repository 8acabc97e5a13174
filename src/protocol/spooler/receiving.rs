//! Handles incoming faxes: stores them page by page, notifies the client, and
//! delivers the image on request. The handlers of inputs that concern both directions are also
//! here. Bold letters, as in "message **e**", are the one-letter codes of the message types.

use super::{FaxLocation, FaxPhase, NotifyPolicy, SharingState, SpooledFax, SpoolerStep};
use crate::base::ids::{ClientId, JobId};
use crate::protocol::interface::{CallEnd, DiagnosisResult, Outbox, Output, Timer};
use crate::protocol::message::{Header, Message};
use crate::protocol::parts::Part;

impl<H: SharingState, O: Outbox> SpoolerStep<'_, H, O> {
    /// Handles an incoming call. The patent's servers answer every call.
    pub(super) fn on_ringing(&mut self, id: JobId, client: ClientId) {
        let phase = FaxPhase::Receiving { has_last_page: false, page_pending: false };
        if self.insert(SpooledFax::new(id, None, Header::of_client(client), phase)) {
            self.out.put(Output::Answer(id));
        }
    }

    /// Handles a received page. Checks for disk space or, if a helper (a peer that has taken over
    /// the fax) has the earlier pages, relays the page to that helper.
    #[inline]
    pub(super) fn on_page(&mut self, id: JobId, is_last: bool) {
        if self.fax(id).is_some_and(|fax| fax.is_receiving()) {
            self.enter_phase(
                id,
                FaxPhase::Receiving { has_last_page: is_last, page_pending: true },
            );
        }
    }

    /// Relays the pending page, if any, to the helper.
    pub(in crate::protocol) fn relay_page(&mut self, id: JobId) {
        let Some(fax) = self.fax(id) else { return };
        if let FaxPhase::Receiving { page_pending, .. } = &mut fax.phase
            && std::mem::take(page_pending)
        {
            fax.stored = false;
            self.out.put(Output::Relay { job: id, confirm: true });
        }
    }

    /// Handles the result of a diagnosis, the check of the parts (such as the disk or a line) that
    /// a fax needs. A pending page is stored if it fits; otherwise it stays pending, which stalls
    /// the calling fax machine. If a part that the fax needs is unusable, returns its ID and that
    /// part.
    #[inline]
    pub(super) fn on_diagnosed(
        &mut self,
        id: JobId,
        diagnosis: DiagnosisResult,
    ) -> Option<(JobId, Part)> {
        let resends_notifications = self.config.notify == NotifyPolicy::UntilAcknowledged;
        let has_space = !diagnosis.unusable.has(Part::Disk);
        let fax = self.fax(id)?;
        if fax.phase == FaxPhase::Diagnosing {
            return self.on_outgoing_diagnosed(id, diagnosis);
        }
        if let FaxPhase::Receiving { page_pending, .. } = &mut fax.phase {
            if !*page_pending || fax.location != FaxLocation::Local {
                return None;
            }
            if diagnosis.fits {
                *page_pending = false;
                self.out.put(Output::Store { job: id, confirm: true });
            }
        } else if fax.destination.is_some() || resends_notifications {
            return None;
        } else if has_space {
            // This was the disk check for a complete fax that a client submitted for another
            // client.
            self.notify_received(id);
        }
        (!has_space).then_some((id, Part::Disk))
    }

    /// Handles the end of a call in either direction. If an outgoing call failed because a line or
    /// the fax modem was unavailable, returns the fax's ID and that part.
    #[inline]
    pub(super) fn on_call_ended(&mut self, id: JobId, end: CallEnd) -> Option<(JobId, Part)> {
        let keeps_complete_fax = self.config.tolerates_lost_replies;
        let fax = self.fax(id)?;
        match fax.phase {
            FaxPhase::Calling => return self.on_outgoing_call_ended(id, end),
            FaxPhase::Receiving { .. }
                if end == CallEnd::Complete || keeps_complete_fax && fax.is_complete() =>
            {
                self.enter_phase(id, FaxPhase::Received);
            }
            // The caller knows that the fax failed, so the partial document can be deleted.
            FaxPhase::Receiving { .. } => self.discard_incoming(id),
            _ => {}
        }
        None
    }

    /// Notifies the client of a received fax (message **e**), provided that the notify policy
    /// covers received faxes, the fax is complete, it did not come from a peer, and no handover is
    /// in progress.
    pub(in crate::protocol) fn notify_received(&mut self, id: JobId) {
        if self.config.notify != NotifyPolicy::ResultsOnly
            && let Some(fax) = self.fax(id).filter(|fax| fax.is_ready_for_pickup())
        {
            let client = fax.client();
            self.notify_client(client, Message::ImageReceived(id));
        }
    }

    /// Handles a client's search (message **S**) by sending a notification for each of its
    /// received faxes.
    pub(in crate::protocol) fn on_search(&mut self, client: ClientId) {
        self.for_each_fax(|step, id| {
            if step.fax(id).is_some_and(|fax| fax.client == client && fax.is_ready_for_pickup()) {
                step.out.put(Output::notify_received(client, id));
            }
        });
    }

    /// Handles a client's request for an image by starting to decode it.
    pub(in crate::protocol) fn on_image_request(&mut self, id: JobId) {
        let may_redeliver = self.config.tolerates_lost_replies;
        let Some(fax) = self.fax(id).filter(|fax| fax.location == FaxLocation::Local) else {
            return;
        };
        match fax.phase {
            FaxPhase::Received | FaxPhase::Notified => self.enter_phase(id, FaxPhase::Converting),
            FaxPhase::Delivering if may_redeliver => self.enter_phase(id, FaxPhase::Converting),
            _ => {}
        }
    }

    /// Handles the end of encoding or decoding: dials the fax machine, or delivers the image to the
    /// client.
    #[inline]
    pub(super) fn on_converted(&mut self, id: JobId) {
        let Some(fax) = self.fax(id).filter(|fax| fax.phase == FaxPhase::Converting) else {
            return;
        };
        if fax.destination.is_some() {
            fax.encoded = true;
            self.send_locally(id);
        } else {
            self.enter_phase(id, FaxPhase::Delivering);
        }
    }

    /// Handles the delivery of an image to its client, and deletes the fax. If a peer handed the
    /// fax over, notifies that peer (message **h**).
    #[inline]
    pub(super) fn on_delivered(&mut self, id: JobId) {
        let accepts_late_confirmation = self.config.tolerates_lost_replies;
        let Some(fax) = self.fax(id).filter(|fax| fax.destination.is_none()) else { return };
        if fax.phase == FaxPhase::Delivering || accepts_late_confirmation && !fax.is_receiving() {
            let client = fax.client();
            let requester = fax.requester;
            self.remove(id);
            if self.config.notify == NotifyPolicy::UntilAcknowledged {
                self.out.put(Output::Disarm(Timer::Retry(id)));
            }
            if requester.is_some() {
                // `round` identifies a handover. Rounds count from 1, so 0 means none.
                self.send(client, Message::TransferComplete { job: id, round: 0 });
            }
            self.out.put(Output::Discard(id));
        }
    }
}
