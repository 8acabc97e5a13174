//! Space reservations in the shared store, which is the disk of the queue that all servers share. A
//! server forwards everything it receives from clients and callers to the store, so it reserves
//! space there first.
//!
//! Without reservations, a server could be full of documents for the store while the store is full
//! of documents for that server. Each would wait for the other forever. (Store-and-forward
//! deadlock: Merlin and Schweitzer, IEEE Trans. Commun. 28(3), 1980.)

use super::Servers;
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Bytes;
use crate::node::station::Event;
use crate::scenario::Scenario;
use crate::simulation::{Context, Core, FollowUp};

impl Core<'_, '_> {
    /// Writes `bytes` of a client's upload to the disk of `server` and reserves as much in the
    /// shared store. Returns `false` if either lacks the space.
    pub(crate) fn try_store_submission(
        &mut self,
        server: ServerId,
        job: JobId,
        bytes: Bytes,
    ) -> bool {
        // `None` means that the document comes from a client rather than a peer.
        let is_stored = self.servers.disk(server).fits_incoming((job, None), bytes)
            && self.servers.check_store_space(&self.context, server, bytes)
            && self.try_store(server, job, None, bytes);
        if is_stored {
            self.reserve_store_space(server, job, bytes);
        }
        is_stored
    }

    /// Reserves space in the store for another `bytes` of `job` that `server` has received.
    #[inline(always)]
    pub(crate) fn reserve_store_space(&mut self, server: ServerId, job: JobId, bytes: Bytes) {
        if let Some(store) = self.context.shared_store_of(server) {
            self.dispatch_event(store, Event::ReserveSharedStoreSpace(job, server, bytes));
        }
    }

    /// Releases the reservation for `job` once `server` no longer holds the document. By then, the
    /// store has either received it or will never receive it from that server.
    pub(crate) fn release_store_space(&mut self, server: ServerId, job: JobId) {
        if let Some(store) = self.context.shared_store_of(server)
            && self.servers.disk(server).stored_size(job) == Bytes::ZERO
        {
            self.dispatch_event(store, Event::ReleaseSharedStoreSpace(job, server));
        }
    }

    /// Reserves space again for the next attempt after a transfer from `server` to `store` has
    /// failed, provided that the space is still free.
    pub(crate) fn restore_store_reservation(
        &mut self,
        store: ServerId,
        job: JobId,
        server: ServerId,
    ) {
        let bytes = self.servers.disk(server).stored_size(job);
        if self.context.shared_store_of(server) == Some(store)
            && self.servers.disk(store).fits(bytes)
        {
            self.reserve_store_space(server, job, bytes);
        }
    }
}

impl Servers<'_> {
    /// Returns `true` if the shared store has space for `bytes`, or if `server` need not reserve
    /// any. Otherwise registers `server` as waiting for space and returns `false`.
    #[inline]
    fn check_store_space(&mut self, context: &Context<'_>, server: ServerId, bytes: Bytes) -> bool {
        let fits = context.shared_store_of(server).is_none_or(|store| self.disk(store).fits(bytes));
        if !fits {
            self.wait_for_store_space(context.scenario, server);
        }
        fits
    }

    /// Registers `server` to be notified when the store has space.
    pub(super) fn wait_for_store_space(&mut self, scenario: &Scenario, server: ServerId) {
        let waiters = &mut self[scenario.queue_id()].store_waiters;
        if !waiters.contains(&server) {
            waiters.push(server);
        }
    }

    /// Lets the servers waiting for space in `store` retry. The order rotates, so that each gets to
    /// be first.
    #[inline]
    pub(crate) fn wake_store_waiters(&mut self, context: &mut Context<'_>, store: ServerId) {
        let waiters = &mut self[store].store_waiters;
        if !waiters.is_empty() {
            waiters.rotate_left(1);
            context.follow_ups.extend(waiters.drain(..).map(FollowUp::SpaceFreed));
        }
    }
}
