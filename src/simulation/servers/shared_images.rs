//! Images shared by several jobs, as in a broadcast, where each recipient has its own job (a leg).
//! A server that already has the image is sent only a leg's header, which is its metadata. The
//! image is encoded in a format that all its recipients support.

use crate::base::ids::{JobId, ServerId};
use crate::base::units::Bytes;
use crate::models::network::facsimile::{Coding, negotiate};
use crate::node::station::Event;
use crate::protocol::Node;
use crate::simulation::Core;
use crate::simulation::faxes::jobs::Direction;
use crate::simulation::lans::messages::CONTROL_MESSAGE_SIZE;

impl Core<'_, '_> {
    /// Returns the full size of job `id` on the disk of `server`, or zero if it is not stored
    /// there. Unlike `Disk::stored_size`, this includes a shared image even if it is stored
    /// under another leg.
    pub(crate) fn full_stored_size(&self, server: ServerId, id: JobId) -> Bytes {
        self.servers.disk(server).size(self.faxes.image_id(id), id)
    }

    /// Whether sending the header of job `id` is enough, because `to` already has the image in a
    /// suitable form, or `from` is already sending it the image for another leg. Unless
    /// `must_be_encoded` is set, both the bitmap and the encoded form are suitable.
    pub(crate) fn needs_only_header(
        &self,
        from: Node,
        to: ServerId,
        id: JobId,
        must_be_encoded: bool,
    ) -> bool {
        let is_sending_image = |leg: JobId| {
            self.lans.sessions().document_transfers(leg).any(|(_, transfer)| {
                (transfer.from, transfer.to) == (from, Node::Server(to))
                    && transfer.carries_image(must_be_encoded)
            })
        };
        let mut other_legs = self.faxes.get(id).image_group.ids().filter(|&leg| leg != id);
        self.faxes.has_shared_image(id)
            && if self.servers.disk(to).has_image(self.faxes.image_id(id)) {
                self.has_usable_image(to, id, must_be_encoded)
            } else {
                other_legs.any(is_sending_image)
            }
    }

    /// Whether `server` has an image that a header-only transfer of job `id` can reuse. Unless
    /// `must_be_encoded` is set, either the bitmap or the encoded form will do.
    pub(crate) fn has_usable_image(
        &self,
        server: ServerId,
        id: JobId,
        must_be_encoded: bool,
    ) -> bool {
        self.servers.disk(server).can_reuse_image(self.faxes.image_id(id), id, must_be_encoded)
    }

    /// Returns the disk space that a document of size `bytes` needs on `server`. If the server
    /// already has its image, only the header needs space. A header is as large as a control
    /// message.
    pub(crate) fn space_needed(&self, server: ServerId, id: JobId, bytes: Bytes) -> Bytes {
        if self.has_usable_image(server, id, false) {
            bytes.min(CONTROL_MESSAGE_SIZE)
        } else {
            bytes
        }
    }

    /// Whether `server` stores the shared image of job `id` in encoded form.
    pub(crate) fn is_encoded_at(&self, server: ServerId, id: JobId) -> bool {
        self.servers.disk(server).is_encoded(self.faxes.image_id(id))
    }

    /// Returns the best encoding for the job's recipient if its capabilities are known from the
    /// phone book or an earlier call. Otherwise returns MH (Modified Huffman), which every fax
    /// machine supports.
    #[inline(always)]
    fn recipient_encoding(&self, server: ServerId, job: JobId) -> Coding {
        let facsimile = self.faxes.get(job).facsimile;
        let spec = &self.context.scenario.facsimiles[facsimile.index()];
        let site = &self.servers[server];
        let is_known = spec.in_directory || site.known_facsimiles.contains(&facsimile);
        if is_known {
            negotiate(site.capabilities, super::site::facsimile_capabilities(spec)).coding
        } else {
            Coding::Mh
        }
    }

    /// Returns an encoding supported by the recipients of all jobs that share the image of job
    /// `id`.
    fn common_encoding(&self, server: ServerId, id: JobId) -> Coding {
        let legs = self.faxes.get(id).image_group.ids().filter(|&leg| {
            self.faxes.is_alive(leg) && self.faxes.get(leg).direction == Direction::Outgoing
        });
        legs.map(|leg| self.recipient_encoding(server, leg)).min().unwrap_or(Coding::Mh)
    }

    /// Replaces the stored bitmap of job `id` with the encoded form that the server `encoder`
    /// produced.
    pub(crate) fn replace_bitmap_with_encoded(&mut self, encoder: ServerId, id: JobId) {
        let holder = self.disk_for(encoder, id);
        let (disk, legs) = (self.servers.disk(holder), self.faxes.get(id).image_group);
        if !disk.has(disk.image_holder(legs.first, id)) {
            return;
        }
        let encoding = self.common_encoding(encoder, id);
        for leg in legs.ids() {
            if self.faxes.is_alive(leg) && self.faxes.get(leg).direction == Direction::Outgoing {
                self.faxes.get_mut(leg).coding = encoding;
            }
        }
        let size = self.faxes.get(id).encoded_size(&self.context.scenario.documents);
        self.dispatch_event(holder, Event::ImageReplaced(id, size));
    }
}
