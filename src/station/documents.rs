//! Documents come into the storage (64), and leave it.

use super::{Books, Deed, Document, Incoming, Surroundings, Turn};
use crate::ids::{JobId, ServerId};
use crate::protocol::{Input, Part};
use crate::units::Octets;

impl<W: Surroundings> Turn<'_, W> {
    pub(super) fn comes(&mut self, document: Incoming, octets: Octets) {
        let Books { memory, storage, .. } = self.books;
        memory.comes(storage, document, octets);
        self.does(Deed::Booked(document.0));
    }

    #[inline]
    pub(super) fn grows(&mut self, job: JobId, octets: Octets) {
        self.books.storage.add(job, octets);
        self.does(Deed::Booked(job));
    }

    /// The document replaces what was stored of its job. If its image is here already, only its header stays.
    #[inline]
    pub(super) fn is_whole(&mut self, document: Incoming, is_coded: bool) {
        let (job, _) = document;
        let Document { image, is_shared, .. } = self.world.document(job);
        let Books { memory, storage, .. } = self.books;
        if storage.is_coming(document) {
            let free = storage.free();
            memory.is_whole(storage, document);
            self.world.put(Deed::Booked(job));
            if storage.free() > free {
                self.world.put(Deed::FreesRoom);
            }
        }
        if is_shared && storage.shares(image, job, is_coded, W::HEADER) {
            self.does(Deed::Booked(job));
            self.does(Deed::FreesRoom);
        }
    }

    pub(super) fn broke_off(&mut self, document: Incoming) {
        let had_come = self.books.storage.broke_off(document);
        self.does(Deed::Booked(document.0));
        if had_come > Octets::ZERO {
            self.does(Deed::Dropped(document));
            self.does(Deed::FreesRoom);
        }
    }

    #[inline]
    pub(super) fn discard(&mut self, job: JobId) {
        if self.books.storage.has(job) {
            self.truncated(job, Octets::ZERO);
            self.does(Deed::FreesRoom);
            self.does(Deed::Deleted(job));
        }
    }

    pub(super) fn truncated(&mut self, job: JobId, octets: Octets) {
        let storage = &mut self.books.storage;
        if octets > Octets::ZERO {
            storage.replace(job, octets);
        } else {
            storage.leaves(self.world.document(job).image, job, W::HEADER);
            storage.remove(job);
        }
        self.does(Deed::Booked(job));
    }

    pub(super) fn expects_no_more(&mut self, job: JobId, from: ServerId) {
        if self.books.storage.give_back(job, from) > Octets::ZERO {
            self.does(Deed::FreesRoom);
        }
    }

    /// The node hears of free room only if it has missed some: for a page, or for work from the shared queue.
    #[inline]
    pub(super) fn room_is_free(&mut self) {
        if std::mem::take(&mut self.books.was_short) || self.books.holds_a_caller() {
            self.tell(Input::Usable(Part::Storage));
        }
    }
}
