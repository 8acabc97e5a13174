//! Handles the pending page of an inbound call: a page that a facsimile (a remote fax machine) has
//! sent and that has not been confirmed yet. The server either stores the page, or relays it to a
//! helper, a peer that takes over the fax.

use super::{Environment, EventContext, ServerState, StationEffect};
use crate::base::ids::JobId;
use crate::base::units::Bytes;
use crate::protocol::Input;

/// The location of a page that has not been confirmed yet.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) enum PageState {
    /// Received in the call, but neither stored nor relayed.
    #[default]
    Waits,
    /// In the disk of the server that was called.
    Stored,
    /// On its way to a helper.
    Relaying {
        /// Whether the page is confirmed as soon as its transfer starts, without waiting for the
        /// helper to store it.
        confirm: bool,
    },
    /// In the helper's disk.
    Relayed,
}

impl PageState {
    /// Returns whether the page is not in this server's own disk. This includes a page that is
    /// being relayed or that a helper has stored.
    pub(crate) const fn is_unstored(self) -> bool {
        !matches!(self, Self::Stored)
    }

    /// Marks the page as being relayed to a helper, unless it is stored locally. If `confirm` is
    /// true, the page is to be confirmed as soon as its transfer starts.
    pub(crate) const fn relay(&mut self, confirm: bool) {
        if self.is_unstored() {
            *self = Self::Relaying { confirm };
        }
    }

    /// Records that the helper has stored the page. Returns whether the protocol node must be
    /// notified, which is the case if the node has been waiting for this before confirming the
    /// page.
    pub(crate) const fn complete_relay(&mut self) -> bool {
        let is_awaited = matches!(self, Self::Relaying { confirm: false });
        if is_awaited {
            *self = Self::Relayed;
        }
        is_awaited
    }

    /// Records that the transfer to the helper was aborted. The helper discards what it received,
    /// so the page returns to [`Self::Waits`] unless it is stored locally.
    pub(crate) const fn abort_relay(&mut self) {
        if self.is_unstored() {
            *self = Self::Waits;
        }
    }

    /// Returns whether the page may be confirmed: a server has it, or will get it without the
    /// facsimile resending it.
    pub(crate) const fn is_safe(self) -> bool {
        !matches!(self, Self::Waits | Self::Relaying { confirm: false })
    }
}

/// A page that has not been confirmed yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct PendingPage {
    state: PageState,
    bytes: Bytes,
    /// Whether this is the last page of its document.
    last: bool,
}

impl<K, H> ServerState<K, H> {
    /// Returns the state of the job's pending page, if it has one.
    pub(crate) fn page_state(&self, job: JobId) -> Option<PageState> {
        self.pages.get(job).map(|pending| pending.state)
    }

    /// Returns whether any facsimile is waiting for a confirmation.
    pub(crate) fn has_pending_page(&self) -> bool {
        !self.pages.is_empty()
    }

    /// Returns whether the node may be waiting for disk space. That is so if a received page is not confirmed yet, or
    /// if space was short when the server last asked the shared queue for work.
    pub(crate) fn waits_for_space(&self) -> bool {
        self.was_short_of_space || self.has_pending_page()
    }
}

impl<W: Environment> EventContext<'_, W> {
    #[inline]
    pub(super) fn on_page_received(&mut self, job: JobId, bytes: Bytes, last: bool) {
        self.state.pages.insert(job, PendingPage { state: PageState::Waits, bytes, last });
        self.notify_node(Input::Page { job, last });
    }

    /// Returns the size of the job's pending page, if that page still needs space.
    #[inline]
    pub(super) fn unstored_page_size(&self, job: JobId) -> Option<Bytes> {
        let pending = self.state.pages.get(job)?;
        let is_stored = pending.state == PageState::Stored && self.state.disk.has(job);
        (!is_stored && !self.env.has_page(job)).then_some(pending.bytes)
    }

    /// Returns whether the shared store (the central disk of the `shared-queue` policy) has space
    /// for `bytes`. If not, emits [`StationEffect::SharedStoreFull`]. Returns `true` if there is
    /// no shared store.
    pub(super) fn check_shared_store_space(&mut self, bytes: Bytes) -> bool {
        let fits = self.env.shared_store_space().is_none_or(|space| bytes <= space);
        if !fits {
            self.emit(StationEffect::SharedStoreFull);
        }
        fits
    }

    /// Stores the job's pending page, and confirms it if `confirm` is set. If the space has been
    /// used up since the protocol node checked it, the node is notified of the page again instead.
    pub(super) fn store_page(&mut self, job: JobId, confirm: bool) {
        let Some(&pending) = self.state.pages.get(job) else { return };
        if let Some(bytes) = self.unstored_page_size(job) {
            if !(self.check_shared_store_space(bytes) && self.state.disk.fits(bytes)) {
                return self.notify_node(Input::Page { job, last: pending.last });
            }
            self.store_chunk(job, bytes);
            self.emit(StationEffect::PageStored(job, bytes));
        }
        if confirm {
            self.state.pages.remove(job);
            self.emit(StationEffect::Confirm { job, is_safe: true });
        } else {
            self.state.pages.insert(job, PendingPage { state: PageState::Stored, ..pending });
            self.emit(StationEffect::HoldCaller(job));
        }
    }

    pub(super) fn relay_page(&mut self, job: JobId, confirm: bool) {
        if let Some(pending) = self.state.pages.get_mut(job)
            && self.env.is_handing_over(job)
        {
            pending.state.relay(confirm);
            self.env.push_effect(StationEffect::RelayPage(job, pending.bytes));
            if confirm && pending.state == PageState::Stored {
                self.confirm_page(job);
            }
        }
    }

    pub(super) fn on_relay_started(&mut self, job: JobId) {
        if self.state.page_state(job) == Some(PageState::Relaying { confirm: true }) {
            self.confirm_page(job);
        }
    }

    /// Handles a page that cannot be relayed yet. If the page was to be confirmed at the start of
    /// its transfer and fits on the local disk, it is buffered there and confirmed now. Otherwise
    /// the facsimile is kept waiting.
    pub(super) fn on_relay_delayed(&mut self, job: JobId) {
        let Some(&PendingPage { state, bytes, .. }) = self.state.pages.get(job) else { return };
        if state == (PageState::Relaying { confirm: true }) && self.state.disk.fits(bytes) {
            self.store_chunk(job, bytes);
            self.confirm_page(job);
        } else {
            self.emit(StationEffect::HoldCaller(job));
        }
    }

    pub(super) fn on_relay_complete(&mut self, job: JobId) {
        if self.state.pages.get_mut(job).is_some_and(|pending| pending.state.complete_relay()) {
            self.notify_node(Input::Relayed(job));
        }
    }

    pub(super) fn on_handover_aborted(&mut self, job: JobId) {
        if let Some(pending) = self.state.pages.get_mut(job)
            && !self.env.is_handing_over(job)
        {
            pending.state.abort_relay();
        }
    }

    pub(super) fn confirm_page(&mut self, job: JobId) {
        if let Some(pending) = self.state.pages.remove(job) {
            self.emit(StationEffect::Confirm { job, is_safe: pending.state.is_safe() });
        } else if self.env.confirms_dials() {
            self.emit(StationEffect::ConfirmDial(job));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn page_is_safe_to_confirm_once_a_server_has_it() {
        let mut page = PageState::default();
        assert!(!page.is_safe());
        page.relay(false);
        assert!(!page.is_safe() && page.complete_relay() && page.is_safe());
        assert!(!page.complete_relay(), "the node is notified only once");
        page.abort_relay();
        assert_eq!(page, PageState::Waits, "the helper discarded the page");
        page.relay(true);
        assert!(page.is_safe() && !page.complete_relay());
    }

    #[test]
    fn relaying_does_not_change_a_stored_page() {
        let mut page = PageState::Stored;
        page.relay(false);
        page.abort_relay();
        assert_eq!(page, PageState::Stored);
    }
}
