//! Deprecated wrappers for renamed public methods and associated constants.

use smallvec::SmallVec;

use crate::ids::FacsimileId;
use crate::ids::JobId;
use crate::ids::ServerId;
use crate::protocol::Input;
use crate::protocol::RequestTopic;
use crate::simulation::Observer;
use crate::simulation::Simulation;
use crate::station::DestinationQueues;
use crate::station::Incoming;
use crate::station::PageState;
use crate::station::PendingEncodings;
use crate::station::Reservation;
use crate::station::Reservations;
use crate::station::Storage;
use crate::station::TransferKey;
use crate::station::VolatileState;
use crate::units::Erlangs;
use crate::units::EventRate;
use crate::units::Octets;
use crate::units::Span;

#[doc(hidden)]
impl<O: Observer> Simulation<'_, O> {
    #[deprecated = "renamed to `is_result_in_transit`"]
    pub fn is_being_told(&self, id: JobId) -> bool {
        self.is_result_in_transit(id)
    }
}

#[doc(hidden)]
impl<J> PendingEncodings<J> {
    #[deprecated = "renamed to `request`"]
    pub fn needs(&mut self, image: JobId, job: J) -> bool {
        self.request(image, job)
    }

    #[deprecated = "renamed to `finish`"]
    pub fn ends(&mut self, image: JobId) -> SmallVec<[J; 4]> {
        self.finish(image)
    }
}

#[doc(hidden)]
impl TransferKey {
    #[deprecated = "renamed to `start_input`"]
    pub const fn begins(&self) -> Input {
        self.start_input()
    }

    #[deprecated = "renamed to `end_inputs`"]
    pub fn ends(
        &self,
        begun: bool,
        whole: bool,
    ) -> impl Iterator<Item = (ServerId, Input)> + use<> {
        self.end_inputs(begun, whole)
    }
}

#[doc(hidden)]
impl<K> VolatileState<K> {
    #[deprecated = "renamed to `crash`"]
    #[must_use]
    pub fn stops(&mut self) -> Self {
        self.crash()
    }

    #[deprecated = "renamed to `reserve`"]
    pub fn promise(
        &mut self,
        storage: &mut Storage,
        (asker, job): (ServerId, JobId),
        about: RequestTopic,
        (room, line): (Octets, bool),
    ) {
        self.reserve(storage, (asker, job), about, (room, line))
    }

    #[deprecated = "renamed to `receive_chunk`"]
    pub fn comes(&mut self, storage: &mut Storage, document: Incoming, octets: Octets) {
        self.receive_chunk(storage, document, octets)
    }

    #[deprecated = "renamed to `complete_transfer`"]
    pub fn is_whole(&mut self, storage: &mut Storage, document: Incoming) {
        self.complete_transfer(storage, document)
    }
}

#[doc(hidden)]
impl<W> DestinationQueues<W> {
    #[deprecated = "renamed to `start_call`"]
    pub fn begins(&mut self, to: FacsimileId) {
        self.start_call(to)
    }

    #[deprecated = "renamed to `end_call`"]
    pub fn ends(&mut self, to: FacsimileId) -> bool {
        self.end_call(to)
    }

    #[deprecated = "renamed to `enqueue`"]
    pub fn waits(&mut self, (to, priority, job): (FacsimileId, u8, JobId), who: W) {
        self.enqueue((to, priority, job), who)
    }

    #[deprecated = "renamed to `remove`"]
    pub fn leaves(&mut self, place: (FacsimileId, u8, JobId)) -> Option<W> {
        self.remove(place)
    }

    #[deprecated = "renamed to `jobs_where`"]
    pub fn of_such(&self, is_such: impl Fn(&W) -> bool) -> Vec<JobId> {
        self.jobs_where(is_such)
    }

    #[deprecated = "renamed to `clear_awaiting_line`"]
    pub fn have_turn(&mut self, to: FacsimileId) {
        self.clear_awaiting_line(to)
    }

    #[deprecated = "renamed to `mark_awaiting_line`"]
    pub fn finds_no_line(&mut self, to: FacsimileId) {
        self.mark_awaiting_line(to)
    }

    #[deprecated = "renamed to `first_awaiting_line`"]
    pub fn wants_line(&self) -> Option<FacsimileId> {
        self.first_awaiting_line()
    }
}

#[doc(hidden)]
impl DestinationQueues {
    #[deprecated = "renamed to `jobs_of`"]
    pub fn of(&self, server: ServerId) -> Vec<JobId> {
        self.jobs_of(server)
    }
}

#[doc(hidden)]
impl PageState {
    #[deprecated = "renamed to `is_unstored`"]
    pub const fn is_loose(self) -> bool {
        self.is_unstored()
    }

    #[deprecated = "renamed to `complete_relay`"]
    pub const fn gets_across(&mut self) -> bool {
        self.complete_relay()
    }

    #[deprecated = "renamed to `abort_relay`"]
    pub const fn comes_back(&mut self) {
        self.abort_relay()
    }
}

#[doc(hidden)]
impl Reservations {
    #[deprecated = "renamed to `drop_space`"]
    pub fn lose_room(&mut self) -> Vec<JobId> {
        self.drop_space()
    }

    #[deprecated = "renamed to `release_space`"]
    pub fn give_back(&self, storage: &mut Storage) {
        self.release_space(storage)
    }

    #[deprecated = "renamed to `get`"]
    pub fn of(&self, asker: ServerId, job: JobId) -> Reservation {
        self.get(asker, job)
    }

    #[deprecated = "renamed to `contains_job`"]
    pub fn is_about(&self, job: JobId) -> bool {
        self.contains_job(job)
    }

    #[deprecated = "renamed to `reserved_space`"]
    pub fn room(&self) -> Octets {
        self.reserved_space()
    }
}

#[doc(hidden)]
impl Erlangs {
    #[deprecated = "renamed to `call_rate`"]
    pub fn of_calls_lasting(self, mean: Span) -> EventRate {
        self.call_rate(mean)
    }
}
