//! Adds documents to the storage (64 in the patent) and removes them.

use super::{DocumentInfo, Environment, EventContext, IncomingKey, ServerState, StationEffect};
use crate::ids::{JobId, ServerId};
use crate::protocol::{Input, Part};
use crate::units::Octets;

impl<W: Environment> EventContext<'_, W> {
    pub(super) fn on_chunk_received(&mut self, document: IncomingKey, octets: Octets) {
        let ServerState { volatile, storage, .. } = self.state;
        volatile.receive_chunk(storage, document, octets);
        self.emit(StationEffect::UsageChanged(document.0));
    }

    #[inline]
    pub(super) fn store_chunk(&mut self, job: JobId, octets: Octets) {
        self.state.storage.add(job, octets);
        self.emit(StationEffect::UsageChanged(job));
    }

    /// Replaces the job's stored data with the completed document. If the document's image is
    /// already stored, only its header is kept.
    #[inline]
    pub(super) fn on_transfer_complete(&mut self, document: IncomingKey, is_encoded: bool) {
        let (job, _) = document;
        let DocumentInfo { image, is_shared, .. } = self.env.document(job);
        let ServerState { volatile, storage, .. } = self.state;
        if storage.is_receiving(document) {
            let free_before = storage.free();
            volatile.complete_transfer(storage, document);
            self.env.push_effect(StationEffect::UsageChanged(job));
            if storage.free() > free_before {
                self.env.push_effect(StationEffect::SpaceFreed);
            }
        }
        if is_shared && storage.share_image(image, job, is_encoded, W::HEADER_SIZE) {
            self.emit(StationEffect::UsageChanged(job));
            self.emit(StationEffect::SpaceFreed);
        }
    }

    pub(super) fn on_transfer_aborted(&mut self, document: IncomingKey) {
        let received = self.state.storage.abort_incoming(document);
        self.emit(StationEffect::UsageChanged(document.0));
        if received > Octets::ZERO {
            self.emit(StationEffect::PartialDeleted(document));
            self.emit(StationEffect::SpaceFreed);
        }
    }

    #[inline]
    pub(super) fn discard(&mut self, job: JobId) {
        if self.state.storage.has(job) {
            self.truncate(job, Octets::ZERO);
            self.emit(StationEffect::SpaceFreed);
            self.emit(StationEffect::Deleted(job));
        }
    }

    pub(super) fn truncate(&mut self, job: JobId, octets: Octets) {
        let storage = &mut self.state.storage;
        if octets > Octets::ZERO {
            storage.replace(job, octets);
        } else {
            storage.unshare_image(self.env.document(job).image, job, W::HEADER_SIZE);
            storage.remove(job);
        }
        self.emit(StationEffect::UsageChanged(job));
    }

    pub(super) fn release_store_space(&mut self, job: JobId, from: ServerId) {
        if self.state.storage.release_reservation(job, from) > Octets::ZERO {
            self.emit(StationEffect::SpaceFreed);
        }
    }

    /// Notifies the node of free space only if the node may be waiting for it: for a pending page,
    /// or for work from the shared queue.
    #[inline]
    pub(super) fn on_space_available(&mut self) {
        if std::mem::take(&mut self.state.was_short_of_space) || self.state.has_pending_page() {
            self.notify_node(Input::Usable(Part::Storage));
        }
    }
}
