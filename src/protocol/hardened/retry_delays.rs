//! Computes the delay of a job's retry timer. When that timer fires, the server repeats the request
//! or attempt that the job is waiting for. The timer is updated after each step, so no job waits
//! forever.
//!
//! A job's *owner* deals with the client. A *helper* processes the job for another server, its
//! *delegator*. The *driver* is the simulator or live
//! server that runs the protocol.

use super::HardenedSettings;
use super::job::{
    DocumentLocation, Handover, InboundState, Job, OutboundState, PageState, ReceptionState,
    RetrievalState, SendPhase, Task,
};
use crate::base::ids::ServerId;
use crate::base::units::Span;
use crate::protocol::interface::Medium;
use crate::protocol::options::Delivery;
use crate::protocol::parts::Part;

/// The server state that a job's retry delay depends on.
#[derive(Clone, Copy)]
pub(super) struct RetryContext {
    /// The server is draining, and the job has to move to a peer.
    pub(super) should_evacuate: bool,
    /// A job that is queued for a line keeps asking the peers for help.
    pub(super) asks_while_queued: bool,
    /// The job's helper is to become its owner.
    pub(super) needs_adoption: bool,
}

impl Job {
    /// Returns the delay until the next retry, or `None` if the driver or another timer will end
    /// the wait.
    pub(super) fn retry_delay(
        &self,
        settings: &HardenedSettings,
        RetryContext { should_evacuate, asks_while_queued, needs_adoption }: RetryContext,
        is_dead: impl Fn(ServerId) -> bool,
    ) -> Option<Span> {
        if self.suspended {
            return Some(settings.confirm_after);
        }
        let adoption_delay = needs_adoption.then_some(settings.confirm_after);
        let task_delay = match &self.task {
            Task::Send(_)
                if should_evacuate
                    && self.is_awaiting_send_time()
                    && (asks_while_queued || !self.is_owner) =>
            {
                Some(settings.ask_again_after)
            }
            // A draining helper has asked its delegator to take the fax back. Delay the redial,
            // because the fax cannot be withdrawn during a call.
            Task::Send(OutboundState { phase: SendPhase::WaitingFor(Part::Modem), .. })
                if should_evacuate && self.delegator.is_some() =>
            {
                Some(settings.confirm_after)
            }
            Task::Send(outbound) => {
                outbound_retry_delay(outbound, settings, asks_while_queued, is_dead)
            }
            Task::Receive(inbound) => self.inbound_retry_delay(inbound, settings, should_evacuate),
        };
        // With nothing else to wait for, a helper asks now and then whether it is still
        // needed.
        // So does a fax that has joined this server's queue, in case a peer has an idle line.
        let is_queued = self
            .outbound_state()
            .is_some_and(|it| it.has_queue_slot && it.phase == SendPhase::WaitingFor(Part::Line));
        let poll_delay = (self.delegator.is_some() || is_queued).then_some(settings.check_after);
        [adoption_delay, task_delay].into_iter().flatten().min().or(poll_delay)
    }

    fn inbound_retry_delay(
        &self,
        inbound: &InboundState,
        settings: &HardenedSettings,
        should_evacuate: bool,
    ) -> Option<Span> {
        let can_evacuate = should_evacuate && self.is_parked_locally();
        match (inbound.reception, inbound.location, inbound.retrieval) {
            (ReceptionState::Dropped, ..) => Some(settings.keep_pages),
            // A PSTN transfer needs no timeout, nor does an inbound call that is still delivering
            // pages.
            (
                _,
                DocumentLocation::HandingOver(Handover {
                    transferred: false,
                    medium: Medium::Pstn,
                    ..
                }),
                _,
            )
            | (
                ReceptionState::InProgress | ReceptionState::LastPage,
                DocumentLocation::HandingOver(_),
                _,
            ) => None,
            (_, DocumentLocation::HandingOver(_), _) | (_, _, RetrievalState::Done) => {
                Some(settings.confirm_after)
            }
            (_, DocumentLocation::Local, _)
                if inbound.page == PageState::Pending && !self.is_asking_peers() =>
            {
                Some(settings.confirm_after)
            }
            (_, _, RetrievalState::WaitingForImaging) => Some(settings.ask_again_after),
            (_, _, RetrievalState::NotRequested | RetrievalState::Unconfirmed) if can_evacuate => {
                Some(settings.ask_again_after)
            }
            (ReceptionState::Complete, ..)
                if self.is_owner && !inbound.notified && !self.is_asking_peers() =>
            {
                Some(settings.confirm_after)
            }
            // Notify the client again from time to time, because it may have retrieved the image
            // from a server that took the job over. The interval is long, because delivering an
            // image is slow on a congested LAN.
            (ReceptionState::Complete, _, RetrievalState::NotRequested) if self.is_owner => {
                Some(settings.check_after)
            }
            (_, DocumentLocation::AtHelper(_), _)
            | (
                _,
                _,
                RetrievalState::Requested | RetrievalState::Sent | RetrievalState::Unconfirmed,
            ) => Some(settings.check_after),
            _ => None,
        }
    }
}

fn outbound_retry_delay(
    outbound: &OutboundState,
    settings: &HardenedSettings,
    asks_while_queued: bool,
    is_dead: impl Fn(ServerId) -> bool,
) -> Option<Span> {
    match outbound.phase {
        // The driver had delayed the dial and has now cancelled it without making a call, so dial
        // again at once.
        SendPhase::WaitingFor(Part::Modem) => Some(Span::ZERO),
        // No timer is needed, because the driver reports each line that becomes idle.
        SendPhase::WaitingFor(Part::Line) if !asks_while_queued => None,
        SendPhase::WaitingFor(Part::Line | Part::Imaging) => {
            Some(settings.ask_again_after * u64::from(1 + outbound.intervals_to_skip))
        }
        SendPhase::HandingOver(Handover { transferred: false, medium: Medium::Pstn, .. }) => None,
        SendPhase::HandingOver(Handover { link, .. }) | SendPhase::AtHelper(link)
            if is_dead(link.peer) && should_await_dead_helper(outbound, settings) =>
        {
            Some(settings.give_up_after)
        }
        SendPhase::HandingOver(_) | SendPhase::Committing { .. } | SendPhase::Ended(_) => {
            Some(settings.confirm_after)
        }
        SendPhase::AtHelper(_) => Some(settings.check_after),
        SendPhase::WaitingFor(_) => Some(settings.ask_again_after),
        _ => None,
    }
}

/// Returns whether to wait for a dead helper to restart and report, instead of sending the fax
/// again. Resending is ruled out by at-most-once delivery, or by the loss of the local document.
pub(super) fn should_await_dead_helper(
    outbound: &OutboundState,
    settings: &HardenedSettings,
) -> bool {
    settings.delivery == Delivery::AtMostOnce || !outbound.stored
}
