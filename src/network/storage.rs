//! Wraps a server's [disk space accounting](storage::Storage) and records its occupancy over time.

use std::ops::Deref;

use super::gauge::TimeWeighted;
use crate::ids::{JobId, ServerId};
use crate::storage;
pub use crate::storage::{IncomingKey, SpaceLevel};
use crate::units::{Octets, Time};

/// A server's disk (reference numeral 64 in the patent), with occupancy metrics.
#[derive(Clone, Debug)]
pub struct MeteredStorage {
    inner: storage::Storage,
    occupancy: Occupancy,
}

/// Disk occupancy over time, since the metrics were last reset.
#[derive(Clone, Debug, Default)]
pub(crate) struct Occupancy {
    /// Bytes used by documents, complete or incoming.
    pub(crate) used: TimeWeighted,
    /// 1 while the unused space is at or below the low-water mark (the threshold for low space),
    /// otherwise 0.
    pub(crate) low_space: TimeWeighted,
    /// The first time at which the unused space was at or below the low-water mark.
    pub(crate) first_low_at: Option<Time>,
}

impl Occupancy {
    /// Records the state of `storage` at `now`. Call this after anything that may have changed it.
    pub(crate) fn update(&mut self, now: Time, storage: &storage::Storage) {
        if self.used.level() == storage.used().get() {
            return;
        }
        self.used.set(now, storage.used().get());
        let is_low = storage.is_low_on_space();
        if self.low_space.level() != u64::from(is_low) {
            self.low_space.set(now, is_low.into());
        }
        if is_low {
            self.first_low_at.get_or_insert(now);
        }
    }

    pub(crate) fn reset(&mut self, now: Time) {
        self.used.reset(now);
        self.low_space.reset(now);
        self.first_low_at = (self.low_space.level() > 0).then_some(now);
    }
}

impl Deref for MeteredStorage {
    type Target = storage::Storage;

    fn deref(&self) -> &storage::Storage {
        &self.inner
    }
}

impl MeteredStorage {
    /// Creates an empty disk of size `capacity`. Space counts as low when the unused space,
    /// ignoring reservations, is `low_water` or less.
    pub fn new(capacity: Octets, low_water: Octets) -> Self {
        Self { inner: storage::Storage::new(capacity, low_water), occupancy: Occupancy::default() }
    }

    /// Applies a change to the disk and records the resulting occupancy at `now`.
    fn modify<R>(&mut self, now: Time, change: impl FnOnce(&mut storage::Storage) -> R) -> R {
        let result = change(&mut self.inner);
        self.occupancy.update(now, &self.inner);
        result
    }

    /// Adds `octets` to the document of `job`; see [`storage::Storage::add`].
    pub fn add(&mut self, now: Time, job: JobId, octets: Octets) {
        self.modify(now, |it| it.add(job, octets));
    }

    /// See [`storage::Storage::replace`].
    pub fn replace(&mut self, now: Time, job: JobId, octets: Octets) {
        self.modify(now, |it| it.replace(job, octets));
    }

    /// See [`storage::Storage::remove`].
    pub fn remove(&mut self, now: Time, job: JobId) -> Octets {
        self.modify(now, |it| it.remove(job))
    }

    /// See [`storage::Storage::append_incoming`].
    pub fn append_incoming(&mut self, now: Time, document: IncomingKey, octets: Octets) {
        self.modify(now, |it| it.append_incoming(document, octets));
    }

    /// See [`storage::Storage::complete_incoming`].
    pub fn complete_incoming(&mut self, now: Time, document: IncomingKey) {
        self.modify(now, |it| it.complete_incoming(document));
    }

    /// See [`storage::Storage::abort_incoming`].
    pub fn abort_incoming(&mut self, now: Time, document: IncomingKey) -> Octets {
        self.modify(now, |it| it.abort_incoming(document))
    }

    /// Simulates a disk failure; see [`storage::Storage::fail`].
    pub fn fail(&mut self, now: Time) -> Vec<JobId> {
        self.modify(now, storage::Storage::fail)
    }

    /// See [`storage::Storage::reserve`].
    pub fn reserve(&mut self, job: JobId, from: ServerId, octets: Octets) {
        self.inner.reserve(job, from, octets);
    }

    /// See [`storage::Storage::release_reservation`].
    pub fn release_reservation(&mut self, job: JobId, from: ServerId) -> Octets {
        self.inner.release_reservation(job, from)
    }

    /// See [`storage::Storage::repair`].
    pub const fn repair(&mut self) {
        self.inner.repair();
    }

    /// Returns the time integral of the bytes stored since the metrics were last reset, in
    /// byte-nanoseconds.
    pub fn used_integral(&self, now: Time) -> u128 {
        self.occupancy.used.integral(now)
    }

    /// Returns the nanoseconds during which the unused space was at or below the low-water mark,
    /// since the metrics were last reset.
    pub fn low_space_integral(&self, now: Time) -> u128 {
        self.occupancy.low_space.integral(now)
    }

    /// Returns the first time since the metrics were last reset at which the unused space was at or
    /// below the low-water mark.
    pub const fn first_low_at(&self) -> Option<Time> {
        self.occupancy.first_low_at
    }

    /// Returns the largest number of bytes stored since the metrics were last reset.
    pub const fn peak_used(&self) -> Octets {
        Octets::new(self.occupancy.used.peak())
    }

    /// Restarts the metrics at `now`.
    pub fn reset_measures(&mut self, now: Time) {
        self.occupancy.reset(now);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const JOB: JobId = JobId(1);

    /// Returns a disk of 100 bytes with a low-water mark of 20 bytes.
    fn storage() -> MeteredStorage {
        MeteredStorage::new(Octets::new(100), Octets::new(20))
    }

    #[test]
    fn occupancy_is_measured_over_time() {
        let mut storage = storage();
        storage.add(Time::from_nanos(10), JOB, Octets::new(50));
        storage.replace(Time::from_nanos(20), JOB, Octets::new(5));
        // 50 bytes for 10 ns, then 5 bytes for 10 ns.
        assert_eq!(storage.used_integral(Time::from_nanos(30)), 550);
        assert_eq!(storage.peak_used(), Octets::new(50));
        storage.reset_measures(Time::from_nanos(30));
        storage.remove(Time::from_nanos(32), JOB);
        assert_eq!(storage.used_integral(Time::from_nanos(40)), 10);
        assert_eq!(storage.peak_used(), Octets::new(5));
    }

    #[test]
    fn time_at_low_space_is_measured() {
        // Space is low while 50 or more of the 100 bytes are used.
        let mut storage = MeteredStorage::new(Octets::new(100), Octets::new(50));
        assert_eq!(storage.first_low_at(), None);
        storage.add(Time::from_nanos(10), JOB, Octets::new(49));
        storage.replace(Time::from_nanos(15), JOB, Octets::new(50));
        storage.replace(Time::from_nanos(20), JOB, Octets::new(5));
        storage.replace(Time::from_nanos(25), JOB, Octets::new(60));
        assert_eq!(storage.first_low_at(), Some(Time::from_nanos(15)));
        assert_eq!(storage.low_space_integral(Time::from_nanos(30)), 10);
        storage.reset_measures(Time::from_nanos(30));
        assert_eq!(storage.first_low_at(), Some(Time::from_nanos(30)));
        storage.remove(Time::from_nanos(32), JOB);
        assert_eq!(storage.low_space_integral(Time::from_nanos(40)), 2);
    }
}
