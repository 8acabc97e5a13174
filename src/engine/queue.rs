//! The event queue and the clock. Events come out by (time, insertion number), except that some
//! come first in their instant.
//!
//! A radix heap (Ahuja, Mehlhorn, Orlin, Tarjan 1990) over the nanoseconds of simulated time. It
//! asks for one promise that a simulation keeps anyway: nothing is scheduled in the past. This
//! file must never know what an event means.

use std::collections::VecDeque;

use crate::units::Time;

/// The handle of an event that can be cancelled. A key stays harmless when its event is over.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Key {
    slot: u32,
    generation: u32,
}

/// The slot of an entry that can't be cancelled.
const NO_SLOT: u32 = u32::MAX;

/// Fewer dead entries than this are never worth a sweep.
const SWEEP_FLOOR: usize = 64;

/// One bucket for each place at which a time can first differ from `now`.
const BUCKETS: usize = 64;

#[derive(Clone, Copy, Debug)]
struct Entry<E> {
    at: u64,
    key: Key,
    comes_first: bool,
    event: E,
}

/// Pending events, and the present time, which is that of the last event taken out. Events are
/// ordered by time and, at equal times, by insertion. But those that [come first](Self::push_first)
/// are before all others of their instant.
///
/// `push` and its like and `pop_until` take amortised constant time (an entry moves down at
/// most 64 buckets, in practice two or three); `cancel` takes constant time. Once the buckets have
/// grown to what a run needs, nothing is allocated.
///
/// # Why equal times keep their order
///
/// An entry is in the bucket of the highest bit in which its time differs from `now`. So at any
/// moment all entries of one time are in one bucket. Each bucket is a list to which pushes append.
/// A bucket that is spread over lower ones is read from front to back, and the lower ones are empty
/// when that begins. Thus two entries of one time never pass each other.
#[derive(Clone, Debug)]
pub struct Queue<E> {
    now: u64,
    /// Entries for `now` itself: those that come first, and the others.
    due: [VecDeque<Entry<E>>; 2],
    /// `later[b]` holds the entries whose time first differs from `now` in bit `b`.
    later: [Vec<Entry<E>>; BUCKETS],
    /// Bit `b` is set when `later[b]` is not empty.
    occupied: u64,
    /// The generation that each slot is in: an entry or key of another generation is over.
    generations: Vec<u32>,
    free_slots: Vec<u32>,
    live: usize,
    /// Cancelled entries that still stand in `due` or `later`.
    dead: usize,
}

impl<E: Copy> Queue<E> {
    /// An empty queue at time zero.
    pub fn new() -> Self {
        Self {
            now: 0,
            due: [const { VecDeque::new() }; 2],
            later: [const { Vec::new() }; BUCKETS],
            occupied: 0,
            generations: Vec::new(),
            free_slots: Vec::new(),
            live: 0,
            dead: 0,
        }
    }

    /// The time of the last event taken out; zero before the first.
    pub const fn now(&self) -> Time {
        Time::from_nanos(self.now)
    }

    /// How many events are pending; cancelled ones don't count.
    pub const fn len(&self) -> usize {
        self.live
    }

    /// Whether nothing is pending.
    pub const fn is_empty(&self) -> bool {
        self.live == 0
    }

    /// Schedules `event` for the instant `at`. Panics when `at` is in the past: the model's error.
    pub fn push(&mut self, at: Time, event: E) {
        self.insert(at, Key { slot: NO_SLOT, generation: 0 }, false, event);
    }

    /// As [`push`](Self::push), and gives the key by which the event can be cancelled.
    pub fn push_cancellable(&mut self, at: Time, event: E) -> Key {
        let key = self.new_key();
        self.insert(at, key, false, event);
        key
    }

    /// As [`push_cancellable`](Self::push_cancellable), for an event that comes first in its
    /// instant: before all events that were pushed in another way, even if they were pushed
    /// earlier.
    pub fn push_first(&mut self, at: Time, event: E) -> Key {
        let key = self.new_key();
        self.insert(at, key, true, event);
        key
    }

    fn new_key(&mut self) -> Key {
        let slot = self.free_slots.pop().unwrap_or_else(|| {
            let slot = u32::try_from(self.generations.len()).expect("fewer than 2^32 slots");
            assert!(slot != NO_SLOT, "too many cancellable events pending");
            self.generations.push(0);
            slot
        });
        Key { slot, generation: self.generations[slot as usize] }
    }

    /// Cancels the event of `key`, which then never comes out. Tells whether it was still pending.
    pub fn cancel(&mut self, key: Key) -> bool {
        if self.generations[key.slot as usize] != key.generation {
            return false;
        }
        self.end_generation(key.slot);
        self.live -= 1;
        self.dead += 1;
        if self.dead > self.live && self.dead >= SWEEP_FLOOR {
            self.sweep();
        }
        true
    }

    /// Takes out the earliest event if it is at or before `limit`, and makes its time the present.
    /// Without such an event the present stays as it was.
    pub fn pop_until(&mut self, limit: Time) -> Option<(Time, E)> {
        let limit = limit.as_nanos();
        if limit < self.now {
            return None;
        }
        loop {
            let [first, others] = &mut self.due;
            while let Some(entry) = first.pop_front().or_else(|| others.pop_front()) {
                if is_live(&self.generations, &entry) {
                    return Some(self.take(&entry));
                }
                self.dead -= 1;
            }
            if self.occupied == 0 {
                return None;
            }
            let bucket = self.occupied.trailing_zeros() as usize;
            let Some(first) = self.earliest(bucket) else { continue };
            let entry = self.later[bucket][first];
            if entry.at > limit {
                return None;
            }
            // An entry that is alone in its bucket leaves nothing to spread. With few pending
            // events most are.
            if self.later[bucket].len() == 1 {
                self.later[bucket].clear();
                self.occupied &= !(1 << bucket);
                self.now = entry.at;
            } else {
                self.advance(bucket, first);
            }
            return Some(self.take(&entry));
        }
    }

    /// When the earliest event is due for which `counts` is true. May look at all pending events,
    /// so it is not for use at every event.
    pub(crate) fn next_time_of(&self, counts: impl Fn(&E) -> bool) -> Option<Time> {
        let earliest = |entries: &mut dyn Iterator<Item = &Entry<E>>| {
            let those = entries.filter(|it| is_live(&self.generations, it) && counts(&it.event));
            those.map(|entry| entry.at).min()
        };
        let due = earliest(&mut self.due.iter().flatten());
        // Times in a lower bucket are earlier.
        due.or_else(|| self.later.iter().find_map(|bucket| earliest(&mut bucket.iter())))
            .map(Time::from_nanos)
    }

    /// Drops the dead entries of a bucket. Returns the index of the entry that comes out first of
    /// those left.
    fn earliest(&mut self, bucket: usize) -> Option<usize> {
        let (entries, generations) = (&mut self.later[bucket], &self.generations);
        if self.dead > 0 {
            // Most buckets have one entry.
            if let [entry] = entries[..] {
                if is_live(generations, &entry) {
                    return Some(0);
                }
                entries.clear();
                self.dead -= 1;
            } else {
                let before = entries.len();
                entries.retain(|entry| is_live(generations, entry));
                self.dead -= before - entries.len();
            }
        }
        let Some(&(mut earliest)) = entries.first() else {
            self.occupied &= !(1 << bucket);
            return None;
        };
        let mut first = 0;
        for (index, entry) in entries.iter().enumerate().skip(1) {
            // Of equal ones, the first to be pushed.
            if entry.at < earliest.at
                || (entry.at == earliest.at && entry.comes_first && !earliest.comes_first)
            {
                (earliest, first) = (*entry, index);
            }
        }
        Some(first)
    }

    fn insert(&mut self, at: Time, key: Key, comes_first: bool, event: E) {
        let at = at.as_nanos();
        assert!(at >= self.now, "event at {at} ns is in the past: it is already {} ns", self.now);
        self.place(Entry { at, key, comes_first, event });
        self.live += 1;
    }

    fn place(&mut self, entry: Entry<E>) {
        let difference = entry.at ^ self.now;
        if difference == 0 {
            self.due[usize::from(!entry.comes_first)].push_back(entry);
        } else {
            let bucket = difference.ilog2() as usize;
            self.later[bucket].push(entry);
            self.occupied |= 1 << bucket;
        }
    }

    /// Takes out the entry at index `first` of the lowest occupied bucket, which is the earliest of
    /// all. Makes its time the present and spreads the rest of the bucket. Entries in higher
    /// buckets stay where they are: their times first differ from the old and from the new present
    /// in the same bit.
    fn advance(&mut self, bucket: usize, first: usize) {
        self.occupied &= !(1 << bucket);
        let mut entries = std::mem::take(&mut self.later[bucket]);
        self.now = entries[first].at;
        for (index, &entry) in entries.iter().enumerate() {
            if index != first {
                self.place(entry);
            }
        }
        // All went to lower buckets; the emptied list keeps its room for the next time.
        entries.clear();
        self.later[bucket] = entries;
    }

    fn take(&mut self, entry: &Entry<E>) -> (Time, E) {
        if entry.key.slot != NO_SLOT {
            self.end_generation(entry.key.slot);
        }
        self.live -= 1;
        (Time::from_nanos(entry.at), entry.event)
    }

    /// Makes all keys of the slot stale. A slot that has used up its generations is retired, so
    /// that no old key is ever taken for a new one.
    fn end_generation(&mut self, slot: u32) {
        let generation = &mut self.generations[slot as usize];
        *generation += 1;
        if *generation < u32::MAX {
            self.free_slots.push(slot);
        }
    }

    /// Drops all dead entries. This runs when more than half of the entries are dead, so that each
    /// cancellation pays for a look at two entries.
    fn sweep(&mut self) {
        for due in &mut self.due {
            let before = due.len();
            due.retain(|entry| is_live(&self.generations, entry));
            self.dead -= before - due.len();
        }
        let mut unswept = self.occupied;
        while unswept != 0 {
            self.earliest(unswept.trailing_zeros() as usize);
            unswept &= unswept - 1;
        }
    }
}

impl<E: Copy> Default for Queue<E> {
    fn default() -> Self {
        Self::new()
    }
}

fn is_live<E>(generations: &[u32], entry: &Entry<E>) -> bool {
    entry.key.slot == NO_SLOT || generations[entry.key.slot as usize] == entry.key.generation
}

#[cfg(test)]
mod tests;
