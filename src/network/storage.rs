//! The storage (64) of one server, [as its server accounts for it](storage::Storage), with measures over time.

use std::ops::Deref;

use super::measure::TimeWeighted;
use crate::ids::{JobId, ServerId};
use crate::storage;
pub use crate::storage::{IncomingKey, SpaceLevel};
use crate::units::{Octets, Time};

#[doc(hidden)]
pub use crate::compat::network_storage::*;

/// The storage (64) of one server.
#[derive(Clone, Debug)]
pub struct Storage {
    documents: storage::Storage,
    occupancy: Occupancy,
}

/// How full a storage is over time, since the measures were reset.
#[derive(Clone, Debug, Default)]
pub(crate) struct Occupancy {
    /// Octets in documents, whole or coming in.
    pub(crate) used: TimeWeighted,
    /// 1 while documents leave the low-water mark or less.
    pub(crate) short: TimeWeighted,
    /// When documents first left the low-water mark or less.
    pub(crate) first_short: Option<Time>,
}

impl Occupancy {
    /// The storage may have changed.
    pub(crate) fn follow(&mut self, now: Time, storage: &storage::Storage) {
        if self.used.level() == storage.used().get() {
            return;
        }
        self.used.set(now, storage.used().get());
        let short = storage.is_low_on_space();
        if self.short.level() != u64::from(short) {
            self.short.set(now, short.into());
        }
        if short {
            self.first_short.get_or_insert(now);
        }
    }

    pub(crate) fn reset(&mut self, now: Time) {
        self.used.reset(now);
        self.short.reset(now);
        self.first_short = (self.short.level() > 0).then_some(now);
    }
}

impl Deref for Storage {
    type Target = storage::Storage;

    fn deref(&self) -> &storage::Storage {
        &self.documents
    }
}

impl Storage {
    /// An empty storage of `capacity` in which room is low when `low_water` or less is free.
    pub fn new(capacity: Octets, low_water: Octets) -> Self {
        Self {
            documents: storage::Storage::new(capacity, low_water),
            occupancy: Occupancy::default(),
        }
    }

    /// Changes what is stored, at this time.
    fn change<R>(&mut self, now: Time, change: impl FnOnce(&mut storage::Storage) -> R) -> R {
        let result = change(&mut self.documents);
        self.occupancy.follow(now, &self.documents);
        result
    }

    /// As [`storage::Storage::add`].
    pub fn add(&mut self, now: Time, job: JobId, octets: Octets) {
        self.change(now, |it| it.add(job, octets));
    }

    /// As [`storage::Storage::replace`].
    pub fn replace(&mut self, now: Time, job: JobId, octets: Octets) {
        self.change(now, |it| it.replace(job, octets));
    }

    /// As [`storage::Storage::remove`].
    pub fn remove(&mut self, now: Time, job: JobId) -> Octets {
        self.change(now, |it| it.remove(job))
    }

    /// As [`storage::Storage::append_incoming`].
    pub fn comes(&mut self, now: Time, document: IncomingKey, octets: Octets) {
        self.change(now, |it| it.append_incoming(document, octets));
    }

    /// As [`storage::Storage::complete_incoming`].
    pub fn is_whole(&mut self, now: Time, document: IncomingKey) {
        self.change(now, |it| it.complete_incoming(document));
    }

    /// As [`storage::Storage::abort_incoming`].
    pub fn broke_off(&mut self, now: Time, document: IncomingKey) -> Octets {
        self.change(now, |it| it.abort_incoming(document))
    }

    /// As [`storage::Storage::fail`].
    pub fn fail(&mut self, now: Time) -> Vec<JobId> {
        self.change(now, storage::Storage::fail)
    }

    /// As [`storage::Storage::set_aside`].
    pub fn set_aside(&mut self, job: JobId, from: ServerId, octets: Octets) {
        self.documents.reserve(job, from, octets);
    }

    /// As [`storage::Storage::release_reservation`].
    pub fn give_back(&mut self, job: JobId, from: ServerId) -> Octets {
        self.documents.release_reservation(job, from)
    }

    /// As [`storage::Storage::repair`].
    pub const fn repair(&mut self) {
        self.documents.repair();
    }

    /// Octets stored, integrated over time: octet-nanoseconds since the measures were reset.
    pub fn used_integral(&self, now: Time) -> u128 {
        self.occupancy.used.integral(now)
    }

    /// Nanoseconds since the measures were reset in which documents left the low-water mark or less.
    pub fn short_integral(&self, now: Time) -> u128 {
        self.occupancy.short.integral(now)
    }

    /// When documents first left the low-water mark or less since the measures were reset.
    pub const fn first_short(&self) -> Option<Time> {
        self.occupancy.first_short
    }

    /// The most octets stored at once since the measures were reset.
    pub const fn most_used(&self) -> Octets {
        Octets::new(self.occupancy.used.most())
    }

    /// Measures anew from `now` on.
    pub fn reset_measures(&mut self, now: Time) {
        self.occupancy.reset(now);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const JOB: JobId = JobId(1);

    fn storage() -> Storage {
        Storage::new(Octets::new(100), Octets::new(20))
    }

    #[test]
    fn occupancy_is_measured_over_time() {
        let mut storage = storage();
        storage.add(Time::from_nanos(10), JOB, Octets::new(50));
        storage.replace(Time::from_nanos(20), JOB, Octets::new(5));
        assert_eq!(storage.used_integral(Time::from_nanos(30)), 550);
        assert_eq!(storage.most_used(), Octets::new(50));
        storage.reset_measures(Time::from_nanos(30));
        storage.remove(Time::from_nanos(32), JOB);
        assert_eq!(storage.used_integral(Time::from_nanos(40)), 10);
        assert_eq!(storage.most_used(), Octets::new(5));
    }

    #[test]
    fn the_time_is_measured_in_which_little_is_left() {
        let mut storage = Storage::new(Octets::new(100), Octets::new(50));
        assert_eq!(storage.first_short(), None);
        storage.add(Time::from_nanos(10), JOB, Octets::new(49));
        storage.replace(Time::from_nanos(15), JOB, Octets::new(50));
        storage.replace(Time::from_nanos(20), JOB, Octets::new(5));
        storage.replace(Time::from_nanos(25), JOB, Octets::new(60));
        assert_eq!(storage.first_short(), Some(Time::from_nanos(15)));
        assert_eq!(storage.short_integral(Time::from_nanos(30)), 10);
        storage.reset_measures(Time::from_nanos(30));
        assert_eq!(storage.first_short(), Some(Time::from_nanos(30)));
        storage.remove(Time::from_nanos(32), JOB);
        assert_eq!(storage.short_integral(Time::from_nanos(40)), 2);
    }
}
