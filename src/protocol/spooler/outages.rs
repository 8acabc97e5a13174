//! Handles expiry, disk failures and restarts in the spooler.

use super::{ExpiryPolicy, FaxLocation, FaxPhase, SharingState, SpoolerStep};
use crate::base::ids::JobId;
use crate::protocol::interface::{Outbox, Output, Timer};
use crate::protocol::message::CallResult;

impl<H: SharingState, O: Outbox> SpoolerStep<'_, H, O> {
    /// Handles the expiry of a fax. The expiry does not interrupt an outgoing call, a delivery that
    /// the client has requested, or the work of a helper (a peer that has taken over the fax). If
    /// a helper stores an incoming fax, only the local entry is removed; the helper deletes the
    /// document when its own timer fires.
    pub(super) fn on_expired(&mut self, id: JobId) {
        let rearms_timer = self.config.expiry == ExpiryPolicy::RearmEachPhase;
        let Some(fax) = self.fax(id) else { return };
        let is_outgoing = fax.destination.is_some();
        let is_uninterruptible = match fax.phase {
            FaxPhase::Calling | FaxPhase::Delivering | FaxPhase::Ended(_) => true,
            FaxPhase::Delegated => rearms_timer || fax.location != FaxLocation::Local,
            FaxPhase::Converting => rearms_timer || !is_outgoing,
            FaxPhase::WaitingForImaging => rearms_timer,
            _ => false,
        };
        if is_uninterruptible {
            // A rearmed timer fires again in the next phase, so the expiry need not be remembered.
            fax.overdue = is_outgoing && !rearms_timer;
        } else if is_outgoing {
            self.finish(id, CallResult::TimedOut);
        } else if let FaxLocation::At(_) = fax.location {
            self.remove(id);
        } else {
            self.abort_transfer(id);
            self.out.put(Output::Expired(id));
            self.discard(id);
        }
    }

    /// Aborts the transfer of the fax to a helper, if one is in progress.
    fn abort_transfer(&mut self, id: JobId) {
        if let Some(FaxLocation::MovingTo(to)) = self.fax(id).map(|fax| fax.location) {
            self.out.put(Output::Abort { job: id, to });
        }
    }

    /// Deletes an incoming fax, and aborts its transfer to a helper, if any.
    pub(super) fn discard_incoming(&mut self, id: JobId) {
        self.abort_transfer(id);
        self.discard(id);
    }

    /// Handles the loss of a fax's document in a disk failure, and hangs up any call that is
    /// receiving or sending it.
    pub(super) fn on_document_lost(&mut self, id: JobId) {
        let Some(fax) = self.fax(id) else { return };
        let is_outgoing = fax.destination.is_some();
        match (fax.phase, fax.location) {
            (FaxPhase::Ended(_), _) => return,
            (_, FaxLocation::At(_)) => {
                // The helper has the document, so the fax survives. An outgoing fax loses its local
                // copy.
                fax.stored &= !is_outgoing;
                return;
            }
            (FaxPhase::Calling | FaxPhase::Receiving { .. }, _) => self.out.put(Output::HangUp(id)),
            _ => {}
        }
        if is_outgoing {
            self.finish(id, CallResult::DiskFailed);
        } else {
            self.discard_incoming(id);
        }
    }

    /// Recovers a fax after a restart, which has cancelled all calls, transfers, diagnoses (checks
    /// of the server's parts) and timers. An outgoing fax starts again from the beginning, unless
    /// it has ended or only a helper has its document. An incoming fax is deleted if it was
    /// incomplete or only partly relayed to a helper.
    pub(super) fn recover(&mut self, id: JobId) {
        let config = self.config;
        let Some(fax) = self.fax(id) else { return };
        let phase = fax.phase;
        let is_outgoing = fax.destination.is_some();
        if fax.options.expires && config.expiry == ExpiryPolicy::ArmOnce {
            // The fax may have expired during the outage. Marking it as deferred makes it wait for
            // its send-time timer before it is dialled. That gives the expiry timer a chance to
            // fire first.
            fax.options.deferred = true;
            self.out.put(Output::Await(Timer::Expiry(id)));
        }
        let Some(fax) = self.fax(id) else { return };
        match fax.location {
            // Only the helper has the document, so this server cannot send the fax itself.
            FaxLocation::At(_) if is_outgoing && !fax.stored => return,
            FaxLocation::At(_) if !is_outgoing => {
                if !fax.is_receiving() {
                    fax.phase = FaxPhase::Received;
                }
                return;
            }
            _ => fax.location = FaxLocation::Local,
        }
        if let FaxPhase::Ended(_) = phase {
            self.enter_phase(id, phase);
        } else if is_outgoing {
            if config.tolerates_lost_replies && phase == FaxPhase::Calling {
                // The fax machine may or may not have received the document.
                self.out.put(Output::InDoubt(id));
            }
            self.start_sending(id);
        } else if fax.is_complete() {
            self.enter_phase(id, FaxPhase::Received);
        } else {
            self.discard(id);
        }
    }
}
