//! Limits the wait for a *helper*, the peer to which an outgoing fax has been handed over.
//!
//! A fax that expires before it has arrived there fails at once. Once it has arrived, only the helper
//! knows whether it was sent, and the helper's own timer ends it. The helper's result can be lost in
//! a crash. The policies that forward without asking therefore poll for it; the patent has no such
//! message.

use super::PatentStep;
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Span;
use crate::protocol::interface::{Input, Medium, Node, Outbox, Output, Timer};
use crate::protocol::message::{CallResult, HandoverId, HandoverSide, Message};
use crate::protocol::spooler::FaxLocation;

/// The interval at which the helper is asked about an expired fax.
const POLL_INTERVAL: Span = Span::from_secs(600);

impl<O: Outbox> PatentStep<'_, O> {
    /// Records that the document of the handover `round` has reached its helper.
    pub(super) fn on_handover_arrived(&mut self, id: JobId, round: HandoverId) {
        if let Some(fax) = self.fax(id)
            && fax.sharing.round == round
        {
            fax.sharing.is_in_transit = false;
        }
    }

    /// Handles the expiry timer of a fax, which afterwards times the polls for its result.
    pub(super) fn on_expired(&mut self, id: JobId) {
        let Some(fax) = self.fax(id) else { return };
        let (FaxLocation::At(helper), Some(_)) = (fax.location, fax.destination) else {
            return self.run_spooler(Input::Elapsed(Timer::Expiry(id)));
        };
        if fax.sharing.is_in_transit {
            self.out.put(Output::Abort { job: id, to: helper });
            return self.spooler().finish(id, CallResult::TimedOut);
        }
        let was_overdue = std::mem::replace(&mut fax.overdue, true);
        let request =
            Message::StatusRequest { job: id, round: fax.sharing.round, side: HandoverSide::Giver };
        if self.forwards_without_asking() {
            if was_overdue {
                self.send_over_lan(helper, request);
            }
            self.out.put(Output::Arm { timer: Timer::Expiry(id), span: POLL_INTERVAL });
        }
    }

    /// Answers a poll for the result of a fax, unless this server still has that fax. Messages arrive
    /// in order, so the answer counts only if the true result was lost.
    pub(super) fn on_status_request(&mut self, requester: ServerId, id: JobId) {
        if self.forwards_without_asking() && self.fax(id).is_none() {
            let answer = Message::Result { job: id, round: 0, result: CallResult::Unknown };
            self.send_over_lan(requester, answer);
        }
    }

    fn send_over_lan(&mut self, peer: ServerId, message: Message) {
        self.out.put(Output::Send { to: Node::Server(peer), message, way: Medium::Lan });
    }
}
