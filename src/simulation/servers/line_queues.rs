//! The faxes that wait for a line of a server, in its node or in the queue for their number.

use super::Servers;
use crate::base::ids::{FacsimileId, ServerId};
use crate::simulation::{Context, FollowUp};

impl Servers<'_> {
    /// Returns the number of faxes in the queue from which `server` dials.
    pub(crate) fn queued_faxes(&self, context: &Context<'_>, server: ServerId) -> u32 {
        let queue =
            if context.assumptions.has_queue { context.scenario.queue_id() } else { server };
        let node = self.node(queue);
        node.waiting_for_line().unwrap_or_else(|| node.view().waiting_for_line) as u32
    }

    pub(crate) fn waiting_faxes_and_spare_lines(&self, server: ServerId) -> (Option<usize>, u32) {
        (self.node(server).waiting_for_line(), self[server].lines.spare())
    }

    /// Whether a further offer of a line could make a difference to `server`. A dispatcher must
    /// learn of every idle line, whereas a worker of a shared queue counts its lines after any offer.
    #[inline]
    pub(crate) fn may_want_line(&self, server: ServerId) -> bool {
        let waiting = self.node(server).waiting_for_line();
        waiting.map_or(self.dispatcher().is_some(), |waiting| waiting > 0)
            || self.destination_awaiting_line(server).is_some()
    }

    /// Whether `server` has a fax or a probe that waits for a line, or cannot tell.
    pub(crate) fn has_claim_to_line(&self, server: ServerId) -> bool {
        self.dispatcher().is_some()
            || self.node(server).waiting_for_line() != Some(0)
            || self[server].waiting_probes > 0
            || self.destination_awaiting_line(server).is_some()
    }

    /// Returns a free number whose queued faxes are waiting for a line of `server`.
    #[inline]
    pub(crate) fn destination_awaiting_line(&self, server: ServerId) -> Option<FacsimileId> {
        self.controlling_host(server).station.destinations.first_awaiting_line()
    }

    #[inline]
    pub(crate) fn wake_destination_queue(&self, context: &mut Context<'_>, server: ServerId) {
        if let Some(to) = self.destination_awaiting_line(server) {
            context.follow_ups.push_back(FollowUp::DestinationFree(server, to));
        }
    }
}
