//! Room in the store that servers with one queue share. What such a server takes in from clients and callers goes on to
//! the store, so room is set aside there first.
//!
//! Otherwise they could wait for each other for ever: a server full of documents for the store, and a store full of
//! documents for that server. (Store-and-forward deadlock: Merlin and Schweitzer, IEEE Trans. Commun. 28(3), 1980.)

use crate::ids::{JobId, ServerId};
use crate::simulation::observer::Observer;
use crate::simulation::{Simulation, Todo};
use crate::station::Event;
use crate::units::Octets;

impl<O: Observer> Simulation<'_, O> {
    /// The store, as seen from one of its servers.
    pub(super) fn store_of(&self, server: ServerId) -> Option<ServerId> {
        let store = self.scenario.queue_id();
        (self.assumes.has_queue && self.sessions_tell() && server != store).then_some(store)
    }

    /// Whether a server may take in so much more.
    fn store_has_room(&mut self, server: ServerId, octets: Octets) -> bool {
        let fits = self.store_of(server).is_none_or(|store| self.storage(store).fits(octets));
        if !fits {
            self.waits_for_store(server);
        }
        fits
    }

    /// This server is told when the store has room.
    pub(super) fn waits_for_store(&mut self, server: ServerId) {
        let turned_away = &mut self.sites[self.scenario.queue_id().index()].turned_away;
        if !turned_away.contains(&server) {
            turned_away.push(server);
        }
    }

    /// Takes in what a terminal submits, if there is room for it in the server and in the store.
    pub(crate) fn take_in_for_store(
        &mut self,
        server: ServerId,
        job: JobId,
        octets: Octets,
    ) -> bool {
        let is_taken = self.storage(server).takes((job, None), octets)
            && self.store_has_room(server, octets)
            && self.take_in(server, job, None, octets);
        if is_taken {
            self.set_aside_in_store(server, job, octets);
        }
        is_taken
    }

    /// A server has taken in so much more of a document.
    pub(crate) fn set_aside_in_store(&mut self, server: ServerId, job: JobId, octets: Octets) {
        if let Some(store) = self.store_of(server) {
            self.befalls(store, Event::ReserveStoreSpace(job, server, octets));
        }
    }

    /// A server does not have the document any more: the store has it, or never will.
    pub(crate) fn free_in_store(&mut self, server: ServerId, job: JobId) {
        if let Some(store) = self.store_of(server)
            && self.storage(server).held(job) == Octets::ZERO
        {
            self.befalls(store, Event::ReleaseStoreSpace(job, server));
        }
    }

    /// A document did not get from a server to the store: its room stays set aside for the next try.
    pub(crate) fn set_aside_again(&mut self, store: ServerId, job: JobId, server: ServerId) {
        let octets = self.storage(server).held(job);
        if self.store_of(server) == Some(store) && self.storage(store).fits(octets) {
            self.set_aside_in_store(server, job, octets);
        }
    }

    /// Room has become free in the store: servers that it turned away try again. Each is the first in turn.
    pub(crate) fn store_is_free(&mut self, store: ServerId) {
        let mut turned_away = std::mem::take(&mut self.sites[store.index()].turned_away);
        if !turned_away.is_empty() {
            turned_away.rotate_left(1);
            self.todo.extend(turned_away.into_iter().map(Todo::RoomIsFree));
        }
    }
}
