//! Injects the scenario's disturbances, which are message faults on LANs that otherwise work: loss,
//! duplication and delay. This module does not depend on how the protocol reacts.

use super::Lans;
use super::sessions::Transfer;
use crate::base::units::Span;
use crate::protocol::{Message, Node};
use crate::scenario::MessageFault;
use crate::simulation::observer::TraceEvent;
use crate::simulation::{Context, Core, SimEvent};

/// A delayed or duplicated message. It travels outside its session, so later messages may overtake
/// it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DelayedMessage {
    from: Node,
    to: Node,
    message: Message,
}

impl Core<'_, '_> {
    /// Applies any matching disturbance to a transfer that has reached its receiver. Returns
    /// whether to deliver the transfer now.
    #[inline(never)]
    pub(crate) fn apply_disturbance(&mut self, transfer: &Transfer) -> bool {
        let Some((effect, delay)) = self.lans.match_disturbance(&self.context, transfer) else {
            return true;
        };
        let from = transfer.from;
        let to = transfer.to;
        let message = transfer.message();
        self.emit(&TraceEvent::Disturbed { from, to, message, effect });
        match effect {
            MessageFault::Lost => self.on_transfer_lost(transfer),
            MessageFault::Duplicated | MessageFault::Late => {
                self.schedule_delayed_message(DelayedMessage { from, to, message }, delay);
            }
        }
        // A duplicated message is delivered both now and after the delay.
        effect == MessageFault::Duplicated
    }

    /// If the lost transfer was a document between two servers, aborts that handover.
    fn on_transfer_lost(&mut self, transfer: &Transfer) {
        if let (Node::Server(from), Node::Server(to), true, Some(job)) =
            (transfer.from, transfer.to, transfer.is_document(), transfer.message().job())
        {
            self.abort_handover_to(from, to, job);
        }
    }

    fn schedule_delayed_message(&mut self, delayed: DelayedMessage, delay: Span) {
        let job_ref = self.faxes.job_of(&delayed.message).map(|job| self.faxes.reference(job));
        let key = self.lans.delayed_messages.insert((delayed, job_ref)) as u32;
        self.context
            .queue
            .push(self.context.now + delay, SimEvent::DelayedMessage { message: key });
    }

    pub(crate) fn deliver_delayed_message(&mut self, key: u32) {
        let (DelayedMessage { from, to, message }, _) =
            self.lans.delayed_messages.remove(key as usize);
        self.deliver_message(from, to, message);
    }
}

impl Lans {
    /// Finds the first disturbance that applies to `transfer` and has not reached its message
    /// limit. Counts the transfer towards that limit, and returns the disturbance's effect and
    /// delay.
    ///
    /// Documents between servers or to clients can only be lost, not delayed or duplicated.
    /// Documents submitted by clients are never disturbed.
    #[inline]
    fn match_disturbance(
        &mut self,
        context: &Context<'_>,
        transfer: &Transfer,
    ) -> Option<(MessageFault, Span)> {
        let is_submission = matches!(transfer.from, Node::Client(_)) && transfer.is_document();
        if is_submission {
            return None;
        }
        let disturbances = context.scenario.disturbances.iter().zip(&mut self.disturbance_counts);
        for (disturbance, count) in disturbances {
            let is_below_limit = disturbance.messages.is_none_or(|limit| *count < limit);
            let is_applicable = disturbance.effect == MessageFault::Lost || !transfer.is_document();
            if is_below_limit
                && is_applicable
                && disturbance.applies_to(context.now, transfer.from, transfer.to)
            {
                *count += 1;
                // `by` is the delay.
                return Some((disturbance.effect, disturbance.by));
            }
        }
        None
    }
}
