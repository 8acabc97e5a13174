//! Adds documents to the server's disk (reference numeral 64 in the patent) and removes them. An
//! `IncomingKey` identifies a document in transfer by its job and its sending server.

use super::{DocumentInfo, Environment, EventContext, IncomingKey, ServerState, StationEffect};
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Bytes;
use crate::protocol::{Input, Part};

impl<W: Environment> EventContext<'_, W> {
    /// Adds `bytes` to a document in transfer, which counts as stored only once it is complete.
    pub(super) fn on_chunk_received(&mut self, document: IncomingKey, bytes: Bytes) {
        let ServerState { volatile, disk, .. } = self.state;
        volatile.receive_chunk(disk, document, bytes);
        self.emit(StationEffect::UsageChanged(document.0));
    }

    /// Adds `bytes` to the job's stored document directly, without waiting for a transfer to end.
    #[expect(clippy::inline_always, reason = "on the path of every fax; see benches/README.md")]
    #[inline(always)]
    pub(super) fn store_chunk(&mut self, job: JobId, bytes: Bytes) {
        self.state.disk.add(job, bytes);
        self.emit(StationEffect::UsageChanged(job));
    }

    /// Replaces the job's stored data with the completed document. If another job already stores
    /// the same image, as in a broadcast, this job shares that image and keeps only a small header
    /// with its metadata.
    #[inline]
    pub(super) fn on_transfer_complete(&mut self, document: IncomingKey, is_encoded: bool) {
        let (job, _) = document;
        let DocumentInfo { image, is_shared, .. } = self.env.document(job);
        let ServerState { volatile, disk, .. } = self.state;
        if disk.is_receiving(document) {
            let free_before = disk.free();
            volatile.complete_transfer(disk, document);
            self.env.push_effect(StationEffect::UsageChanged(job));
            if disk.free() > free_before {
                self.env.push_effect(StationEffect::SpaceFreed);
            }
        }
        if is_shared && disk.share_image(image, job, is_encoded, W::HEADER_SIZE) {
            self.emit(StationEffect::UsageChanged(job));
            self.emit(StationEffect::SpaceFreed);
        }
    }

    pub(super) fn on_transfer_aborted(&mut self, document: IncomingKey) {
        let received = self.state.disk.abort_incoming(document);
        self.emit(StationEffect::UsageChanged(document.0));
        if received > Bytes::ZERO {
            self.emit(StationEffect::PartialDeleted(document));
            self.emit(StationEffect::SpaceFreed);
        }
    }

    #[inline]
    pub(super) fn discard(&mut self, job: JobId) {
        if self.state.disk.has(job) {
            self.truncate(job, Bytes::ZERO);
            self.emit(StationEffect::SpaceFreed);
            self.emit(StationEffect::Deleted(job));
        }
    }

    /// Cuts the job's stored document to the size `bytes`. A size of zero deletes it.
    pub(super) fn truncate(&mut self, job: JobId, bytes: Bytes) {
        let disk = &mut self.state.disk;
        if bytes > Bytes::ZERO {
            disk.replace(job, bytes);
        } else {
            disk.unshare_image(self.env.document(job).image, job, W::HEADER_SIZE);
            disk.remove(job);
        }
        self.emit(StationEffect::UsageChanged(job));
    }

    /// Releases the space that was reserved for data of `job` from server `from`. Applies only to
    /// the shared store, the central disk of the `shared-queue` policy.
    pub(super) fn release_shared_store_space(&mut self, job: JobId, from: ServerId) {
        if self.state.disk.release_reservation(job, from) > Bytes::ZERO {
            self.emit(StationEffect::SpaceFreed);
        }
    }

    /// Notifies the protocol node of free space, but only if the node may be waiting for it.
    #[inline]
    pub(super) fn on_space_available(&mut self) {
        if self.state.waits_for_space() {
            self.state.was_short_of_space = false;
            self.notify_node(Input::Usable(Part::Disk));
        }
    }
}
