//! Images that several documents share, as those of a broadcast do. To a server that has the image a document goes as a header, and
//! the image gets a coding that all its facsimiles can read. It must never know why documents share one.

use crate::ids::{JobId, ServerId};
use crate::network::facsimile::{Coding, negotiate};
use crate::protocol::Node;
use crate::simulation::Simulation;
use crate::simulation::faxes::jobs::Direction;
use crate::simulation::lans::messages::CONTROL;
use crate::simulation::observer::Observer;
use crate::station::{Event, Storage};
use crate::units::Octets;

impl<O: Observer> Simulation<'_, O> {
    pub(crate) fn is_shared(&self, id: JobId) -> bool {
        self.faxes.get(id).legs.count > 1
    }

    /// The image of a document: as a rule its own.
    fn image(&self, id: JobId) -> JobId {
        self.faxes.get(id).legs.first
    }

    pub(crate) fn storage(&self, server: ServerId) -> &Storage {
        &self.sites[server.index()].station.storage
    }

    /// The size of a document in a storage, with its image; zero when there is none.
    pub(crate) fn stored_size(&self, server: ServerId, id: JobId) -> Octets {
        self.storage(server).size(self.image(id), id)
    }

    /// Whether a document needs only its header to get from one node to the other, coded or not: the
    /// image is there in such a form, or on its way.
    pub(crate) fn needs_only_header(
        &self,
        from: Node,
        to: ServerId,
        id: JobId,
        coded: bool,
    ) -> bool {
        let brings_image = |leg: JobId| {
            self.lans.sessions().documents(leg).any(|(_, transfer)| {
                (transfer.from, transfer.to) == (from, Node::Server(to))
                    && transfer.carries_image(coded)
            })
        };
        let mut others = self.faxes.get(id).legs.ids().filter(|&leg| leg != id);
        self.is_shared(id)
            && if self.storage(to).has_image(self.image(id)) {
                self.finds_image(to, id, coded)
            } else {
                others.any(brings_image)
            }
    }

    /// Whether a document that comes as a header, coded or not, finds its image.
    pub(crate) fn finds_image(&self, server: ServerId, id: JobId, coded: bool) -> bool {
        self.storage(server).finds_image(self.image(id), id, coded)
    }

    /// The room that a document of this size needs at a server, which may have its image.
    pub(crate) fn room_needed(&self, server: ServerId, id: JobId, octets: Octets) -> Octets {
        if self.finds_image(server, id, false) { octets.min(CONTROL) } else { octets }
    }

    /// Whether this storage has the image of a shared document in its coded form.
    pub(crate) fn is_coded_at(&self, server: ServerId, id: JobId) -> bool {
        self.storage(server).is_coded(self.image(id))
    }

    /// The coding for a facsimile: as the directory says or the last call showed, else MH.
    fn coding_for(&self, server: ServerId, job: JobId) -> Coding {
        let facsimile = self.faxes.get(job).facsimile;
        let spec = &self.scenario.facsimiles[facsimile.index()];
        let site = &self.sites[server.index()];
        let known = spec.in_directory || site.called_before.contains(&facsimile);
        if known {
            negotiate(site.capabilities, super::site::capabilities(spec)).coding
        } else {
            Coding::Mh
        }
    }

    /// The coding for a document: one that the facsimiles of all that share the image can read.
    fn coding_for_all(&self, server: ServerId, id: JobId) -> Coding {
        let legs = self.faxes.get(id).legs.ids().filter(|&leg| {
            self.faxes.is_alive(leg) && self.faxes.get(leg).direction == Direction::Outgoing
        });
        legs.map(|leg| self.coding_for(server, leg)).min().unwrap_or(Coding::Mh)
    }

    /// A server has coded an image: the bitmap gives way to the coded form.
    pub(crate) fn replace_by_coded(&mut self, by: ServerId, id: JobId) {
        let server = if self.assumes.one_dispatcher { self.holder(id).unwrap_or(by) } else { by };
        let (storage, legs) = (self.storage(server), self.faxes.get(id).legs);
        if !storage.has(storage.keeper(legs.first, id)) {
            return;
        }
        let coding = self.coding_for_all(by, id);
        for leg in legs.ids() {
            if self.faxes.is_alive(leg) && self.faxes.get(leg).direction == Direction::Outgoing {
                self.faxes.get_mut(leg).coding = coding;
            }
        }
        let size = self.faxes.get(id).coded_size(&self.scenario.documents);
        self.befalls(server, Event::ImageReplaced(id, size));
    }
}
