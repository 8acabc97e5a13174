//! Dead-variable reduction (Bozga, Fernandez and Ghirvu, SAS 1999): what can't matter any more is
//! made the same in all worlds. Nothing that can happen depends on it:
//!
//! | what | why |
//! |---|---|
//! | the last round that a server has heard of from a peer | It only serves to recognise earlier notices, and none is on its way. Later ones have higher numbers. |
//! | the call to see whether a peer runs, once the peer has been heard of | The end of the call changes nothing. When the peer is silent again, it is called again. |
//! | what a server that is down has promised, and which peers it took for dead or out of reach | A restart first forgets that. This holds only while the storage is whole and can't fail any more: otherwise the server would first learn of the failed storage. Nor does it hold after a stop within a step that accepts a fax. |
//! | everything about a server that is gone for good | Nobody looks at it again. `faults` forgets this, the moment the server is gone. |

use super::{Parcel, Site, State, World};
use crate::ids::ServerId;
use crate::protocol::{HandoverId, Message, Node};

impl World {
    /// Forgets what can't matter any more.
    pub fn forget_dead_variables(&mut self) {
        let storages_may_fail = self.budget.storages > 0;
        for id in (0..self.sites.len()).map(ServerId::from) {
            let site = self.site(id);
            if site.state == State::Down && !storages_may_fail && !site.station.has_pending_inputs()
            {
                self.forget_before_restart(id);
            }
            while let Some(peer) = self.need_not_be_known(id) {
                self.site_mut(id).station.node_mut().forget_heard(peer);
            }
            self.forget_ignored_calls(id);
        }
    }

    /// Forgets what a restart would forget first.
    fn forget_before_restart(&mut self, id: ServerId) {
        let mut logic = self.site(id).logic().clone();
        logic.forget();
        if logic != *self.site(id).logic() {
            *self.site_mut(id).station.node_mut() = logic;
        }
    }

    /// A peer whose last notice this server need not remember: none is on its way that the server
    /// would have to recognise as an earlier one.
    fn need_not_be_known(&self, id: ServerId) -> Option<ServerId> {
        let is_on_its_way = |peer: ServerId, heard: HandoverId| {
            self.mail.iter().any(|mail| {
                matches!(mail.parcel, Parcel::Message(Message::Notice { round, .. }) if round <= heard)
                    && (mail.from, mail.to) == (Node::Server(peer), Node::Server(id))
            })
        };
        let heard = |peer: &ServerId| self.site(id).logic().heard(*peer);
        let mut peers = (0..self.sites.len()).map(ServerId::from);
        peers.find(|peer| heard(peer) > 0 && !is_on_its_way(*peer, heard(peer)))
    }

    /// Drops calls to peers that have been heard of since.
    fn forget_ignored_calls(&mut self, id: ServerId) {
        let Site { probes, station, .. } = self.site(id);
        if probes.iter().any(|&peer| station.node().ignores_call_to(peer)) {
            let Site { probes, station, .. } = self.site_mut(id);
            probes.retain(|&peer| !station.node().ignores_call_to(peer));
        }
    }
}
