//! Images shared by several jobs, as in a broadcast, where each recipient has its own job (a leg).
//! A server that already has the image is sent only a leg's header, which is its metadata. The
//! image is encoded in a format that all its recipients support.
//!
//! Handovers are simplified. Over the PSTN, the whole image is sent even if the peer already has
//! it, and a peer reserves space for the whole image even if a header would do.

use super::Servers;
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Bytes;
use crate::models::network::facsimile::{Coding, negotiate};
use crate::node::station::Event;
use crate::protocol::Node;
use crate::scenario::Scenario;
use crate::simulation::Core;
use crate::simulation::faxes::jobs::Direction;
use crate::simulation::faxes::jobs::Job;
use crate::simulation::lans::messages::CONTROL_MESSAGE_SIZE;

impl Core<'_, '_> {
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
                self.servers.has_usable_image(to, self.faxes.get(id), must_be_encoded)
            } else {
                other_legs.any(is_sending_image)
            }
    }

    /// Returns an encoding supported by the recipients of all jobs that share the image of job
    /// `id`.
    fn common_encoding(&self, server: ServerId, id: JobId) -> Coding {
        let legs = self.faxes.get(id).image_group.ids().filter(|&leg| {
            self.faxes.is_alive(leg) && self.faxes.get(leg).direction == Direction::Outgoing
        });
        legs.map(|leg| {
            self.servers.recipient_encoding(self.context.scenario, server, self.faxes.get(leg))
        })
        .min()
        .unwrap_or(Coding::Mh)
    }

    /// Replaces the stored bitmap of job `id` with the encoded form that the server `encoder`
    /// produced.
    pub(crate) fn replace_bitmap_with_encoded(&mut self, encoder: ServerId, id: JobId) {
        let holder = self.disk_for(encoder, id);
        let disk = self.servers.disk(holder);
        let legs = self.faxes.get(id).image_group;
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

impl Servers<'_> {
    /// Returns the full size of `job` on the disk of `server`, or zero if it is not stored there. Unlike
    /// `Disk::stored_size`, this includes a shared image even if it is stored under another leg.
    pub(crate) fn full_stored_size(&self, server: ServerId, job: &Job) -> Bytes {
        self.disk(server).size(job.image_group.first, job.id)
    }

    /// Returns whether `server` has an image that a header-only transfer of `job` can reuse. Unless
    /// `must_be_encoded` is set, either the bitmap or the encoded form will do.
    pub(crate) fn has_usable_image(
        &self,
        server: ServerId,
        job: &Job,
        must_be_encoded: bool,
    ) -> bool {
        self.disk(server).can_reuse_image(job.image_group.first, job.id, must_be_encoded)
    }

    /// Returns the disk space that a document of size `bytes` needs on `server`. If the server already has its
    /// image, only the header needs space. A header is as large as a control message.
    pub(crate) fn space_needed(&self, server: ServerId, job: &Job, bytes: Bytes) -> Bytes {
        if self.has_usable_image(server, job, false) {
            bytes.min(CONTROL_MESSAGE_SIZE)
        } else {
            bytes
        }
    }

    /// Returns whether `server` stores the shared image of `job` in encoded form.
    pub(crate) fn is_encoded_at(&self, server: ServerId, job: &Job) -> bool {
        self.disk(server).is_encoded(job.image_group.first)
    }

    /// Returns the best encoding for the recipient of `job` if its capabilities are known from the phone book or
    /// an earlier call. Otherwise returns MH (Modified Huffman), which every fax machine supports.
    #[inline(always)]
    fn recipient_encoding(&self, scenario: &Scenario, server: ServerId, job: &Job) -> Coding {
        let spec = &scenario.facsimiles[job.facsimile.index()];
        let host = &self[server];
        if spec.in_directory || host.known_facsimiles.contains(&job.facsimile) {
            negotiate(host.config.capabilities(), super::host::facsimile_capabilities(spec)).coding
        } else {
            Coding::Mh
        }
    }
}
