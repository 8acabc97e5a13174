//! The page that waits: a facsimile has sent it, and waits for its confirmation.

use super::{Books, Deed, Surroundings, Turn};
use crate::ids::JobId;
use crate::protocol::Input;
use crate::units::Octets;

/// Where a page is that is not confirmed yet.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Page {
    /// In the call.
    #[default]
    Waits,
    /// In the storage of the server that was called.
    Stored,
    /// On its way to a helper.
    Relaying {
        /// It is confirmed as soon as it is passed on.
        confirm: bool,
    },
    /// In the helper's storage.
    Relayed,
}

impl Page {
    /// It is not in this server's storage, so that the server may still choose where it goes.
    pub const fn is_loose(self) -> bool {
        !matches!(self, Self::Stored)
    }

    /// The server passes it on to a helper, unless it has stored it.
    pub const fn relay(&mut self, confirm: bool) {
        if self.is_loose() {
            *self = Self::Relaying { confirm };
        }
    }

    /// The helper has stored it. Says whether the server waits to be told so.
    pub const fn gets_across(&mut self) -> bool {
        let is_awaited = matches!(self, Self::Relaying { confirm: false });
        if is_awaited {
            *self = Self::Relayed;
        }
        is_awaited
    }

    /// The way to the helper has broken off, who keeps nothing that came by it: the page waits again.
    pub const fn comes_back(&mut self) {
        if self.is_loose() {
            *self = Self::Waits;
        }
    }

    /// Whether it may be confirmed: a server has it, or will have it without the facsimile.
    pub const fn is_safe(self) -> bool {
        !matches!(self, Self::Waits | Self::Relaying { confirm: false })
    }
}

/// A page that is not confirmed yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Held {
    page: Page,
    octets: Octets,
    /// It is the last of its document.
    last: bool,
}

impl<K, H> Books<K, H> {
    /// Where the page of this job is that waits for its confirmation.
    pub(crate) fn page(&self, job: JobId) -> Option<Page> {
        self.pages.get(&job).map(|held| held.page)
    }

    /// Whether any facsimile waits for a confirmation.
    pub(crate) fn holds_a_caller(&self) -> bool {
        !self.pages.is_empty()
    }
}

impl<W: Surroundings> Turn<'_, W> {
    pub(super) fn page_comes(&mut self, job: JobId, octets: Octets, last: bool) {
        self.books.pages.insert(job, Held { page: Page::Waits, octets, last });
        self.tell(Input::Page { job, last });
    }

    /// The size of this job's page that still needs room.
    pub(super) fn page_to_store(&self, job: JobId) -> Option<Octets> {
        let held = self.books.pages.get(&job)?;
        let is_stored = held.page == Page::Stored && self.books.storage.has(job);
        (!is_stored && !self.world.has_page(job)).then_some(held.octets)
    }

    /// Whether the shared store, if there is one, can take a page. If not, the server waits for room there.
    pub(super) fn store_takes(&mut self, octets: Octets) -> bool {
        let fits = self.world.room_in_store().is_none_or(|room| octets <= room);
        if !fits {
            self.does(Deed::WaitsForStore);
        }
        fits
    }

    /// If the room has gone since the node looked, it is told of the page again.
    pub(super) fn store(&mut self, job: JobId, confirm: bool) {
        let Some(&held) = self.books.pages.get(&job) else { return };
        if let Some(octets) = self.page_to_store(job) {
            if !(self.store_takes(octets) && self.books.storage.fits(octets)) {
                return self.tell(Input::Page { job, last: held.last });
            }
            self.grows(job, octets);
            self.does(Deed::Stored(job, octets));
        }
        self.books.pages.insert(job, Held { page: Page::Stored, ..held });
        if confirm { self.confirm(job) } else { self.does(Deed::Holds(job)) }
    }

    pub(super) fn relay(&mut self, job: JobId, confirm: bool) {
        if let Some(held) = self.books.pages.get_mut(&job)
            && self.world.hands_over(job)
        {
            held.page.relay(confirm);
            self.world.put(Deed::Relay(job, held.octets));
            if confirm && held.page == Page::Stored {
                self.confirm(job);
            }
        }
    }

    pub(super) fn page_leaves(&mut self, job: JobId) {
        if self.books.page(job) == Some(Page::Relaying { confirm: true }) {
            self.confirm(job);
        }
    }

    /// A page that is to be confirmed is stored until it can leave. Without room, it holds the facsimile.
    pub(super) fn page_is_behind(&mut self, job: JobId) {
        let Some(&Held { page, octets, .. }) = self.books.pages.get(&job) else { return };
        if page == (Page::Relaying { confirm: true }) && self.books.storage.fits(octets) {
            self.grows(job, octets);
            self.confirm(job);
        } else {
            self.does(Deed::Holds(job));
        }
    }

    pub(super) fn page_is_across(&mut self, job: JobId) {
        if self.books.pages.get_mut(&job).is_some_and(|held| held.page.gets_across()) {
            self.tell(Input::Relayed(job));
        }
    }

    pub(super) fn hand_over_broke(&mut self, job: JobId) {
        if let Some(held) = self.books.pages.get_mut(&job)
            && !self.world.hands_over(job)
        {
            held.page.comes_back();
        }
    }

    pub(super) fn confirm(&mut self, job: JobId) {
        if let Some(held) = self.books.pages.remove(&job) {
            self.does(Deed::Confirm { job, is_safe: held.page.is_safe() });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_is_confirmed_when_a_server_has_it() {
        let mut page = Page::default();
        assert!(!page.is_safe());
        page.relay(false);
        assert!(!page.is_safe() && page.gets_across() && page.is_safe());
        assert!(!page.gets_across(), "the server is told once");
        page.comes_back();
        assert_eq!(page, Page::Waits, "the helper has dropped it");
        page.relay(true);
        assert!(page.is_safe() && !page.gets_across());
    }

    #[test]
    fn a_stored_page_stays_where_it_is() {
        let mut page = Page::Stored;
        page.relay(false);
        page.comes_back();
        assert_eq!(page, Page::Stored);
    }
}
