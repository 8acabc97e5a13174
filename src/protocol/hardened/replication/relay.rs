//! A server that cannot store the pages of a call relays them to a peer, as it does with one copy.
//! It keeps no record of that fax. The peer becomes the first owner, and confirms the handover only
//! once it has the second copy. That confirmation lets the relaying server confirm the last page.

use crate::base::ids::{JobId, ServerId};
use crate::protocol::hardened::StepContext;
use crate::protocol::hardened::job::{HandoverLink, PageState};
use crate::protocol::interface::{Outbox, Output};
use crate::protocol::message::{HandoverSide, Message};

/// The relaying server.
impl<O: Outbox> StepContext<'_, O> {
    /// Returns whether the peers could accept a fax without this server's disk.
    pub(in super::super) fn can_relay(&self) -> bool {
        let one_is_enough = self.settings.accept_one_copy || self.server.has_partial_peers;
        self.live_peers().count() >= if one_is_enough { 1 } else { 2 }
    }

    /// Confirms the last page, because the peer has accepted the fax.
    pub(in super::super) fn on_relay_accepted(&mut self, id: JobId) {
        if self.inbound(id).is_some_and(|it| it.page != PageState::None) {
            self.out.put(Output::Confirm(id));
        }
        self.discard_job(id);
    }
}

/// The peer.
impl<O: Outbox> StepContext<'_, O> {
    /// Returns whether this server could accept a fax without the disk of `requester`.
    pub(in super::super) fn can_copy_without(&self, requester: ServerId) -> bool {
        !self.is_replicating()
            || self.settings.accept_one_copy
            || self.live_peers().any(|peer| peer != requester)
    }

    /// Handles the last page of a relayed call like a submission whose sender is the peer.
    pub(in super::super) fn on_relay_received(
        &mut self,
        id: JobId,
        link: HandoverLink,
        document: Message,
    ) {
        if self.server.is_bystander(id) {
            self.mark_relayed(id, link);
            self.replicate_submission(id, document, false);
        } else {
            self.release_reservation(link.peer, id);
            self.refuse_document(id, link);
        }
    }

    /// Tells the client, or the relaying server, that the fax is accepted.
    pub(in super::super) fn send_acceptance(&mut self, id: JobId) {
        match self.take_relay(id) {
            Some(HandoverLink { peer, round }) => {
                self.send(peer, Message::ReceptionComplete { job: id, round });
            }
            None => self.out.put(Output::Accept(id)),
        }
    }

    /// Tells the relaying server, if there is one, that the fax will not be accepted.
    pub(super) fn refuse_relay(&mut self, id: JobId) {
        if let Some(link) = self.take_relay(id) {
            self.send_void(id, link, HandoverSide::Taker);
        }
    }

    fn take_relay(&mut self, id: JobId) -> Option<HandoverLink> {
        let link = self.relay_link(id)?;
        self.release_reservation(link.peer, id);
        Some(link)
    }
}
