//! The event queue and the simulation clock. Events are popped in order of time and then of
//! insertion, except that priority events precede all others at the same time.
//!
//! The queue is a radix heap (Ahuja, Mehlhorn, Orlin, Tarjan 1990) keyed by nanoseconds of
//! simulated time. It therefore requires that no event is scheduled in the past. Once the
//! earliest bucket is small, it is sorted instead of being split further, as in a ladder queue
//! (Tang, Goh, Thng 2005).

#![expect(clippy::inline_always, reason = "on the path of every fax; see benches/README.md")]

use std::collections::VecDeque;

use crate::base::units::Time;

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
const NO_SLOT: u32 = PRIORITY_BIT - 1;

/// The bit of `Entry::slot_and_priority` that marks a priority entry.
const PRIORITY_BIT: u32 = 1 << 31;

/// The number of cancelled entries below which a sweep, which removes them all, is not worth its
/// cost.
const MIN_CANCELLED_FOR_SWEEP: usize = 64;

/// The number of buckets, one for each bit of a time. See `EventQueue::later`.
const BUCKETS: usize = 64;

/// The largest bucket that is sorted rather than split.
const MAX_BUCKET_TO_SORT: usize = 16;

/// The length at which `EventQueue::sorted` is given up, because insertion takes linear time.
const MAX_SORTED: usize = 32;

#[derive(Clone, Copy, Debug)]
struct Entry<E> {
    /// The event's time, in nanoseconds.
    at: u64,
    /// The slot of the entry's key, plus `PRIORITY_BIT` if it applies. A separate flag would make
    /// the simulator's entries a quarter larger.
    slot_and_priority: u32,
    generation: u32,
    event: E,
}

impl<E> Entry<E> {
    const fn slot(&self) -> u32 {
        self.slot_and_priority & !PRIORITY_BIT
    }

    const fn has_priority(&self) -> bool {
        self.slot_and_priority & PRIORITY_BIT != 0
    }

    /// Returns whether this entry must be popped before `other`, which was pushed earlier.
    const fn overtakes(&self, other: &Self) -> bool {
        self.at < other.at || (self.at == other.at && self.has_priority() && !other.has_priority())
    }
}

/// The pending events and the current time, which is the time of the last event popped. Events are
/// ordered by time and, at equal times, by insertion, except that priority
/// events (`push_first`) precede all others at the same time.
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
/// entries start out empty. Sorting a bucket is stable. Two entries with the same time therefore
/// never overtake each other.
#[derive(Clone, Debug)]
pub struct EventQueue<E> {
    /// The current time, in nanoseconds.
    now: u64,
    /// The entries whose time, combined with `now` by XOR, is below `sorted_span`, latest first.
    sorted: Vec<Entry<E>>,
    /// The width in nanoseconds of the bucket that was sorted last, or zero while `sorted` is not
    /// in use.
    sorted_span: u64,
    /// Entries due at `now` while `sorted` is not in use: priority entries at index 0, all others
    /// at index 1.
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
    /// The number of cancelled entries still stored.
    cancelled_count: usize,
}

impl<E: Copy> EventQueue<E> {
    /// Creates an empty queue at time zero.
    pub fn new() -> Self {
        Self {
            now: 0,
            sorted: Vec::new(),
            sorted_span: 0,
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
    pub(crate) fn push_first(&mut self, at: Time, event: E) -> EventKey {
        let key = self.new_key();
        self.insert(at, key, true, event);
        key
    }

    #[inline]
    fn new_key(&mut self) -> EventKey {
        let slot = self.free_slots.pop().unwrap_or_else(|| self.add_slot());
        EventKey { slot, generation: self.generations[slot as usize] }
    }

    #[cold]
    fn add_slot(&mut self) -> u32 {
        let slot = self.generations.len() as u32;
        assert!(slot < NO_SLOT, "too many cancellable events pending");
        self.generations.push(0);
        slot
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
    #[inline]
    pub fn pop_until(&mut self, limit: Time) -> Option<(Time, E)> {
        let limit = limit.as_nanos();
        loop {
            let Some(entry) = self.sorted.last() else {
                if self.refill_sorted(limit) {
                    continue;
                }
                return None;
            };
            if entry.at > limit {
                return None;
            }
            let at = entry.at;
            let slot = entry.slot();
            let event = entry.event;
            let is_live = is_live(&self.generations, entry);
            self.sorted.pop();
            if is_live {
                self.release_slot(slot);
                self.live_count -= 1;
                self.now = at;
                return Some((Time::from_nanos(at), event));
            }
            self.cancelled_count -= 1;
        }
    }

    /// Fills the empty `sorted` so that it ends with the next live entry. Returns `false`, and
    /// leaves it empty, if no such entry is due by `limit`.
    #[inline(never)]
    fn refill_sorted(&mut self, limit: u64) -> bool {
        if limit < self.now {
            return false;
        }
        self.sorted_span = 0;
        let [priority, others] = &mut self.due;
        while let Some(entry) = priority.pop_front().or_else(|| others.pop_front()) {
            if is_live(&self.generations, &entry) {
                self.sorted.push(entry);
                return true;
            }
            self.cancelled_count -= 1;
        }
        while self.occupied != 0 {
            let bucket = self.occupied.trailing_zeros() as usize;
            if self.later[bucket].len() <= MAX_BUCKET_TO_SORT {
                self.sort_bucket(bucket);
                let Some(earliest) = self.sorted.last() else { continue };
                if earliest.at > limit {
                    self.abandon_sorted();
                    return false;
                }
                self.sorted_span = 1 << bucket;
                return true;
            }
            self.prune(bucket);
            let Some(earliest) = self.later[bucket].iter().map(|entry| entry.at).min() else {
                continue;
            };
            if earliest > limit {
                return false;
            }
            self.split_bucket(bucket, earliest);
            return self.refill_sorted(limit);
        }
        false
    }

    /// Moves the live entries of `bucket` into the empty `sorted`.
    fn sort_bucket(&mut self, bucket: usize) {
        self.occupied &= !(1 << bucket);
        for entry in &self.later[bucket] {
            if is_live(&self.generations, entry) {
                insert_sorted(&mut self.sorted, *entry);
            } else {
                self.cancelled_count -= 1;
            }
        }
        self.later[bucket].clear();
    }

    /// Returns the entries of `sorted` to their buckets, which are empty.
    #[cold]
    fn abandon_sorted(&mut self) {
        self.sorted_span = 0;
        while let Some(entry) = self.sorted.pop() {
            self.place_entry(entry);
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
        let due = earliest(&mut self.sorted.iter().chain(self.due.iter().flatten()));
        // Times in a lower bucket are earlier.
        due.or_else(|| self.later.iter().find_map(|bucket| earliest(&mut bucket.iter())))
            .map(Time::from_nanos)
    }

    /// Drops the cancelled entries of `bucket`, and marks it as unoccupied if no others remain.
    fn prune(&mut self, bucket: usize) {
        let entries = &mut self.later[bucket];
        if self.cancelled_count > 0 {
            self.cancelled_count -= drop_cancelled(&self.generations, entries);
        }
        if entries.is_empty() {
            self.occupied &= !(1 << bucket);
        }
    }

    /// Adds a new event to the queue.
    #[inline(always)]
    fn insert(&mut self, at: Time, key: EventKey, has_priority: bool, event: E) {
        let at = at.as_nanos();
        if at < self.now {
            panic_in_the_past(at, self.now);
        }
        self.live_count += 1;
        let slot_and_priority = key.slot | if has_priority { PRIORITY_BIT } else { 0 };
        let entry = Entry { at, slot_and_priority, generation: key.generation, event };
        if at ^ self.now < self.sorted_span {
            self.insert_near(entry);
        } else {
            self.place_entry(entry);
        }
    }

    /// Adds an entry that belongs in `sorted`.
    #[inline(never)]
    fn insert_near(&mut self, entry: Entry<E>) {
        if self.sorted.len() < MAX_SORTED.min(self.sorted.capacity()) {
            insert_sorted(&mut self.sorted, entry);
        } else {
            self.overflow_sorted(entry);
        }
    }

    /// Adds `entry` to `sorted`, which has to grow or be given up.
    #[cold]
    #[inline(never)]
    fn overflow_sorted(&mut self, entry: Entry<E>) {
        insert_sorted(&mut self.sorted, entry);
        if self.sorted.len() > MAX_SORTED {
            self.abandon_sorted();
        }
    }

    /// Stores a new or redistributed entry in `due` or in the bucket for its time. Does not update
    /// `live_count`.
    #[inline(always)]
    fn place_entry(&mut self, entry: Entry<E>) {
        let Some(bucket) = (entry.at ^ self.now).checked_ilog2() else {
            return self.place_due(entry);
        };
        self.occupied |= 1 << bucket;
        self.later[bucket as usize].push(entry);
    }

    #[inline(never)]
    fn place_due(&mut self, entry: Entry<E>) {
        self.due[usize::from(!entry.has_priority())].push_back(entry);
    }

    /// Advances the clock to `earliest`, the earliest time in `bucket`, which is the lowest
    /// occupied one, and redistributes that bucket. Entries in higher buckets stay where they are,
    /// because the highest bit in which their time differs from `now` does not change.
    fn split_bucket(&mut self, bucket: usize, earliest: u64) {
        self.occupied &= !(1 << bucket);
        let mut entries = std::mem::take(&mut self.later[bucket]);
        self.now = earliest;
        for &entry in &entries {
            self.place_entry(entry);
        }
        // All entries moved to lower buckets. Put the empty `Vec` back to reuse its capacity.
        entries.clear();
        self.later[bucket] = entries;
    }

    /// Makes all keys of `slot` stale. A slot that has used up its generations is retired, so that
    /// an old key is never mistaken for a new one.
    #[inline]
    fn release_slot(&mut self, slot: u32) {
        // `NO_SLOT` is out of range.
        let Some(generation) = self.generations.get_mut(slot as usize) else { return };
        *generation += 1;
        if *generation < u32::MAX {
            self.free_slots.push(slot);
        }
    }

    /// Drops all cancelled entries. Runs only when more than half of the entries are cancelled, so
    /// the amortised cost is at most two entries visited per cancellation.
    #[cold]
    fn sweep(&mut self) {
        self.cancelled_count -= drop_cancelled(&self.generations, &mut self.sorted);
        for due in &mut self.due {
            let len_before = due.len();
            due.retain(|entry| is_live(&self.generations, entry));
            self.cancelled_count -= len_before - due.len();
        }
        let mut unswept = self.occupied;
        while unswept != 0 {
            self.prune(unswept.trailing_zeros() as usize);
            unswept &= unswept - 1;
        }
    }
}

impl<E: Copy> Default for EventQueue<E> {
    fn default() -> Self {
        Self::new()
    }
}

#[cold]
fn panic_in_the_past(at: u64, now: u64) -> ! {
    panic!("event at {at} ns is in the past: it is already {now} ns")
}

/// Inserts `entry` into `sorted`, which has the latest entry first.
#[inline(always)]
fn insert_sorted<E: Copy>(sorted: &mut Vec<Entry<E>>, entry: Entry<E>) {
    let first_to_move = sorted.last().filter(|last| !entry.overtakes(last));
    let Some(&last) = first_to_move else { return sorted.push(entry) };
    let mut index = sorted.len() - 1;
    sorted.push(last);
    let entries = &mut sorted[..=index];
    while let Some(other) = entries.get(index.wrapping_sub(1))
        && !entry.overtakes(other)
    {
        entries[index] = *other;
        index -= 1;
    }
    entries[index] = entry;
}

/// Removes the cancelled entries from `entries`, and returns their number.
fn drop_cancelled<E>(generations: &[u32], entries: &mut Vec<Entry<E>>) -> usize {
    let len_before = entries.len();
    entries.retain(|entry| is_live(generations, entry));
    len_before - entries.len()
}

/// Returns whether `entry` has not been cancelled.
fn is_live<E>(generations: &[u32], entry: &Entry<E>) -> bool {
    // `NO_SLOT` is out of range.
    generations.get(entry.slot() as usize).is_none_or(|&current| current == entry.generation)
}

#[cfg(test)]
mod tests;
