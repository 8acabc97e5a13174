//! The event queue and the simulation clock. Events are popped in order of time and then of
//! insertion, except that priority events precede all others at the same time.
//!
//! The queue is a radix heap (Ahuja, Mehlhorn, Orlin, Tarjan 1990) keyed by nanoseconds of
//! simulated time. It therefore requires that no event is scheduled in the past.

use std::collections::VecDeque;

use crate::units::Time;

/// A handle for cancelling an event. Using it after the event has fired or been cancelled has no
/// effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EventKey {
    /// An index into the queue's `generations`. Each pending event that can be cancelled holds one
    /// slot, which is reused afterwards.
    slot: u32,
    /// The slot's generation when this key was issued.
    generation: u32,
}

/// The slot of an entry that can't be cancelled.
const NO_SLOT: u32 = u32::MAX;

/// The number of cancelled entries below which a sweep, which removes them all, is not worth its
/// cost.
const MIN_CANCELLED_FOR_SWEEP: usize = 64;

/// The number of buckets, one for each bit of a time. See `EventQueue::later`.
const BUCKETS: usize = 64;

#[derive(Clone, Copy, Debug)]
struct Entry<E> {
    /// The event's time, in nanoseconds.
    at: u64,
    key: EventKey,
    has_priority: bool,
    event: E,
}

/// The pending events and the current time, which is the time of the last event popped. Events are
/// ordered by time and, at equal times, by insertion, except that [priority
/// events](Self::push_first) precede all others at the same time.
///
/// The `push` methods and `pop_until` take amortised constant time (an entry moves down at most 64
/// buckets, in practice two or three); `cancel` takes constant time. Once the buckets have grown to
/// their working size, nothing is allocated.
///
/// # Why events at equal times keep their order
///
/// An entry is in the bucket of the highest bit in which its time differs from `now`, so all
/// entries with the same time are always in the same bucket. Pushes append to a bucket. When a
/// bucket is redistributed, it is read from front to back, and the lower buckets that receive its
/// entries start out empty. Two entries with the same time therefore never overtake each other.
#[derive(Clone, Debug)]
pub struct EventQueue<E> {
    /// The current time, in nanoseconds.
    now: u64,
    /// Entries due at `now`: priority entries at index 0, all others at index 1.
    due: [VecDeque<Entry<E>>; 2],
    /// The buckets of entries due after `now`. An entry is in `later[b]` if `b` is the highest bit
    /// in which its time differs from `now`.
    later: [Vec<Entry<E>>; BUCKETS],
    /// Bit `b` is set when `later[b]` is not empty.
    occupied: u64,
    /// The current generation of each slot. An entry or key with another generation is stale.
    generations: Vec<u32>,
    free_slots: Vec<u32>,
    /// The number of pending entries that have not been cancelled.
    live_count: usize,
    /// The number of cancelled entries still stored in `due` or `later`.
    cancelled_count: usize,
}

impl<E: Copy> EventQueue<E> {
    /// Creates an empty queue at time zero.
    pub fn new() -> Self {
        Self {
            now: 0,
            due: [const { VecDeque::new() }; 2],
            later: [const { Vec::new() }; BUCKETS],
            occupied: 0,
            generations: Vec::new(),
            free_slots: Vec::new(),
            live_count: 0,
            cancelled_count: 0,
        }
    }

    /// Returns the time of the last event popped, or zero before the first.
    pub const fn now(&self) -> Time {
        Time::from_nanos(self.now)
    }

    /// Returns the number of pending events, excluding cancelled ones.
    pub const fn len(&self) -> usize {
        self.live_count
    }

    /// Returns whether no event is pending.
    pub const fn is_empty(&self) -> bool {
        self.live_count == 0
    }

    /// Schedules `event` at time `at`. Panics if `at` is in the past, which is a bug in the model.
    pub fn push(&mut self, at: Time, event: E) {
        self.insert(at, EventKey { slot: NO_SLOT, generation: 0 }, false, event);
    }

    /// Like [`push`](Self::push), but returns a key for cancelling the event.
    pub fn push_cancellable(&mut self, at: Time, event: E) -> EventKey {
        let key = self.new_key();
        self.insert(at, key, false, event);
        key
    }

    /// Like [`push_cancellable`](Self::push_cancellable), but schedules a priority event: it
    /// precedes all non-priority events at the same time, even those pushed earlier.
    pub fn push_first(&mut self, at: Time, event: E) -> EventKey {
        let key = self.new_key();
        self.insert(at, key, true, event);
        key
    }

    fn new_key(&mut self) -> EventKey {
        let slot = self.free_slots.pop().unwrap_or_else(|| {
            let slot = u32::try_from(self.generations.len()).expect("fewer than 2^32 slots");
            assert!(slot != NO_SLOT, "too many cancellable events pending");
            self.generations.push(0);
            slot
        });
        EventKey { slot, generation: self.generations[slot as usize] }
    }

    /// Cancels the event identified by `key`. Returns whether the event was still pending.
    pub fn cancel(&mut self, key: EventKey) -> bool {
        if self.generations[key.slot as usize] != key.generation {
            return false;
        }
        self.release_slot(key.slot);
        self.live_count -= 1;
        self.cancelled_count += 1;
        if self.cancelled_count > self.live_count && self.cancelled_count >= MIN_CANCELLED_FOR_SWEEP
        {
            self.sweep();
        }
        true
    }

    /// Pops the earliest event if it is due at or before `limit`, and advances the clock to its
    /// time. Otherwise leaves the clock unchanged.
    pub fn pop_until(&mut self, limit: Time) -> Option<(Time, E)> {
        let limit = limit.as_nanos();
        if limit < self.now {
            return None;
        }
        loop {
            let [priority, others] = &mut self.due;
            while let Some(entry) = priority.pop_front().or_else(|| others.pop_front()) {
                if is_live(&self.generations, &entry) {
                    return Some(self.finish_pop(&entry));
                }
                self.cancelled_count -= 1;
            }
            if self.occupied == 0 {
                return None;
            }
            let bucket = self.occupied.trailing_zeros() as usize;
            let Some(earliest_index) = self.prune_and_find_earliest(bucket) else { continue };
            let entry = self.later[bucket][earliest_index];
            if entry.at > limit {
                return None;
            }
            // Fast path: a bucket with a single entry needs no redistribution. This is the common
            // case when few events are pending.
            if self.later[bucket].len() == 1 {
                self.later[bucket].clear();
                self.occupied &= !(1 << bucket);
                self.now = entry.at;
            } else {
                self.advance(bucket, earliest_index);
            }
            return Some(self.finish_pop(&entry));
        }
    }

    /// Returns the time of the earliest event that satisfies `predicate`. May scan all pending
    /// events, so avoid calling it for every event.
    pub(crate) fn next_time_matching(&self, predicate: impl Fn(&E) -> bool) -> Option<Time> {
        let earliest = |entries: &mut dyn Iterator<Item = &Entry<E>>| {
            let matching =
                entries.filter(|it| is_live(&self.generations, it) && predicate(&it.event));
            matching.map(|entry| entry.at).min()
        };
        let due = earliest(&mut self.due.iter().flatten());
        // Times in a lower bucket are earlier.
        due.or_else(|| self.later.iter().find_map(|bucket| earliest(&mut bucket.iter())))
            .map(Time::from_nanos)
    }

    /// Drops the cancelled entries of `bucket`. Returns the index of the remaining entry that must
    /// be popped first. If none remains, marks the bucket as unoccupied and returns `None`.
    fn prune_and_find_earliest(&mut self, bucket: usize) -> Option<usize> {
        let (entries, generations) = (&mut self.later[bucket], &self.generations);
        if self.cancelled_count > 0 {
            // Fast path: most buckets have one entry.
            if let [entry] = entries[..] {
                if is_live(generations, &entry) {
                    return Some(0);
                }
                entries.clear();
                self.cancelled_count -= 1;
            } else {
                let len_before = entries.len();
                entries.retain(|entry| is_live(generations, entry));
                self.cancelled_count -= len_before - entries.len();
            }
        }
        let Some(&(mut earliest)) = entries.first() else {
            self.occupied &= !(1 << bucket);
            return None;
        };
        let mut earliest_index = 0;
        for (index, entry) in entries.iter().enumerate().skip(1) {
            // At equal times, a priority entry wins, and otherwise the entry that was pushed first.
            if entry.at < earliest.at
                || (entry.at == earliest.at && entry.has_priority && !earliest.has_priority)
            {
                (earliest, earliest_index) = (*entry, index);
            }
        }
        Some(earliest_index)
    }

    /// Adds a new event to the queue.
    fn insert(&mut self, at: Time, key: EventKey, has_priority: bool, event: E) {
        let at = at.as_nanos();
        assert!(at >= self.now, "event at {at} ns is in the past: it is already {} ns", self.now);
        self.place_entry(Entry { at, key, has_priority, event });
        self.live_count += 1;
    }

    /// Stores a new or redistributed entry in `due` or in the bucket for its time. Does not update
    /// `live_count`.
    fn place_entry(&mut self, entry: Entry<E>) {
        let difference = entry.at ^ self.now;
        if difference == 0 {
            self.due[usize::from(!entry.has_priority)].push_back(entry);
        } else {
            let bucket = difference.ilog2() as usize;
            self.later[bucket].push(entry);
            self.occupied |= 1 << bucket;
        }
    }

    /// Removes the earliest pending entry, which is at `earliest_index` in `bucket`, the lowest
    /// occupied one. Advances the clock to its time and redistributes the rest of the bucket.
    /// Entries in higher buckets stay where they are, because the highest bit in which their time
    /// differs from `now` does not change.
    fn advance(&mut self, bucket: usize, earliest_index: usize) {
        self.occupied &= !(1 << bucket);
        let mut entries = std::mem::take(&mut self.later[bucket]);
        self.now = entries[earliest_index].at;
        for (index, &entry) in entries.iter().enumerate() {
            if index != earliest_index {
                self.place_entry(entry);
            }
        }
        // All entries moved to lower buckets. Put the empty `Vec` back to reuse its capacity.
        entries.clear();
        self.later[bucket] = entries;
    }

    /// Invalidates the key of a popped entry and returns the entry's time and event.
    fn finish_pop(&mut self, entry: &Entry<E>) -> (Time, E) {
        if entry.key.slot != NO_SLOT {
            self.release_slot(entry.key.slot);
        }
        self.live_count -= 1;
        (Time::from_nanos(entry.at), entry.event)
    }

    /// Makes all keys of `slot` stale. A slot that has used up its generations is retired, so that
    /// an old key is never mistaken for a new one.
    fn release_slot(&mut self, slot: u32) {
        let generation = &mut self.generations[slot as usize];
        *generation += 1;
        if *generation < u32::MAX {
            self.free_slots.push(slot);
        }
    }

    /// Drops all cancelled entries. Runs only when more than half of the entries are cancelled, so
    /// the amortised cost is at most two entries visited per cancellation.
    fn sweep(&mut self) {
        for due in &mut self.due {
            let len_before = due.len();
            due.retain(|entry| is_live(&self.generations, entry));
            self.cancelled_count -= len_before - due.len();
        }
        let mut unswept = self.occupied;
        while unswept != 0 {
            // Only the pruning is needed here.
            self.prune_and_find_earliest(unswept.trailing_zeros() as usize);
            unswept &= unswept - 1;
        }
    }
}

impl<E: Copy> Default for EventQueue<E> {
    fn default() -> Self {
        Self::new()
    }
}

/// Returns whether `entry` has not been cancelled.
fn is_live<E>(generations: &[u32], entry: &Entry<E>) -> bool {
    entry.key.slot == NO_SLOT || generations[entry.key.slot as usize] == entry.key.generation
}

#[cfg(test)]
mod tests;
