//! The delay of a job's retry timer: after it, what the job waits for is asked for or tried again. The timer is set after
//! each step, so every wait has one.

use super::Settings;
use super::job::{
    Copy, HandOver, Inbound, Job, Page, Reception, Sending, SendingPhase, Showing, Task,
    Whereabouts,
};
use crate::ids::ServerId;
use crate::protocol::interface::Way;
use crate::protocol::options::Delivery;
use crate::protocol::parts::Part;
use crate::units::Span;

/// Facts about the server that a job's wait depends on.
#[expect(clippy::struct_excessive_bools, reason = "each is a fact of its own")]
#[derive(Clone, Copy)]
pub(super) struct Context {
    /// The server is being drained, and the job is to move to a peer.
    pub(super) gives_away: bool,
    /// While the job waits for a line, the peers are asked again.
    pub(super) asks_for_line: bool,
    /// The job needs a new mirror or a new owner.
    pub(super) needs_repair: bool,
    /// The job's mirror is asked from time to time.
    pub(super) polls_mirror: bool,
}

impl Job {
    /// `None` if the driver will report the end of the wait, or another timer is armed for it.
    pub(super) fn retry_delay(
        &self,
        settings: &Settings,
        Context { gives_away, asks_for_line, needs_repair, polls_mirror }: Context,
        is_dead: impl Fn(ServerId) -> bool,
    ) -> Option<Span> {
        if self.checking {
            let copy = self.copy_link().filter(|link| self.is_owner && is_dead(link.peer));
            let waits_for_the_dead = copy.is_some() && settings.delivery == Delivery::AtMostOnce;
            return Some(if waits_for_the_dead {
                settings.give_up_after
            } else {
                settings.confirm_after
            });
        }
        if self.is_only_mirror() {
            return Some(settings.check_after);
        }
        let copy = match self.copy {
            Copy::Sending { .. } => Some(settings.confirm_after),
            Copy::Wanted(_) => Some(settings.ask_again_after),
            _ if needs_repair => Some(settings.confirm_after),
            _ => polls_mirror.then_some(settings.check_after),
        };
        let task = match &self.task {
            Task::Send(_)
                if gives_away && self.awaits_send_time() && (asks_for_line || !self.is_owner) =>
            {
                Some(settings.ask_again_after)
            }
            // The fax has been offered back, and could not be withdrawn once it is dialled again.
            Task::Send(Sending { phase: SendingPhase::Waiting(Part::Unit), .. })
                if gives_away && self.delegator.is_some() =>
            {
                Some(settings.confirm_after)
            }
            Task::Send(sending) => sending_retry_delay(sending, settings, asks_for_line, is_dead),
            Task::Receive(inbound) => self.inbound_retry_delay(inbound, settings, gives_away),
        };
        let tie = self.delegator.or(self.replica_of).map(|_| settings.check_after);
        [copy, task].into_iter().flatten().min().or(tie)
    }

    fn inbound_retry_delay(
        &self,
        inbound: &Inbound,
        settings: &Settings,
        gives_away: bool,
    ) -> Option<Span> {
        let evacuates = gives_away && !self.is_only_mirror() && self.rests_here();
        match (inbound.reception, inbound.place, inbound.showing) {
            (Reception::Broken, ..) => Some(settings.keep_pages),
            // A call between servers ends by itself, and so does one that still brings pages.
            (_, Whereabouts::Handing(HandOver { gone: false, way: Way::Pstn, .. }), _)
            | (Reception::GoesOn | Reception::LastPage, Whereabouts::Handing(_), _) => None,
            (_, Whereabouts::Handing(_), _) | (_, _, Showing::Done) => Some(settings.confirm_after),
            (_, Whereabouts::Here, _) if inbound.page == Page::Waits && !self.is_asking() => {
                Some(settings.confirm_after)
            }
            (_, _, Showing::WaitingForImaging) => Some(settings.ask_again_after),
            (_, _, Showing::NotAsked | Showing::Unsure) if evacuates => {
                Some(settings.ask_again_after)
            }
            (Reception::Over, ..) if self.is_owner && !inbound.told && !self.is_asking() => {
                Some(settings.confirm_after)
            }
            // The terminal may have it from a server that had taken it over. (And on a congested LAN an image takes
            // long.)
            (Reception::Over, _, Showing::NotAsked) if self.is_owner => Some(settings.check_after),
            (_, Whereabouts::At(_), _)
            | (_, _, Showing::Asked | Showing::Sent | Showing::Unsure) => {
                Some(settings.check_after)
            }
            _ => None,
        }
    }
}

fn sending_retry_delay(
    sending: &Sending,
    settings: &Settings,
    asks_for_line: bool,
    is_dead: impl Fn(ServerId) -> bool,
) -> Option<Span> {
    match sending.phase {
        SendingPhase::Waiting(Part::Unit) => Some(Span::ZERO),
        // The driver tells of each idle line.
        SendingPhase::Waiting(Part::Line) if !asks_for_line => None,
        SendingPhase::Waiting(Part::Line) => {
            Some(settings.ask_again_after * u64::from(1 + sending.left_out))
        }
        SendingPhase::Handing(HandOver { gone: false, way: Way::Pstn, .. }) => None,
        SendingPhase::Handing(HandOver { link, .. }) | SendingPhase::With(link)
            if is_dead(link.peer) && waits_for_the_dead(sending, settings) =>
        {
            Some(settings.give_up_after)
        }
        SendingPhase::Handing(_) | SendingPhase::Ended(_) => Some(settings.confirm_after),
        SendingPhase::With(_) => Some(settings.check_after),
        SendingPhase::Waiting(_) => Some(settings.ask_again_after),
        _ => None,
    }
}

/// Whether to wait for a dead helper to come back and report, and not to send the document again until then.
pub(super) fn waits_for_the_dead(sending: &Sending, settings: &Settings) -> bool {
    settings.delivery == Delivery::AtMostOnce || !sending.here
}
