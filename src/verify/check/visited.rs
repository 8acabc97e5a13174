//! The model checker's table of visited states, which maps state fingerprints (hashes) to state
//! indices. It uses open addressing with linear probing in two flat arrays, takes 12 bytes per
//! slot and is at most three quarters full. One thread inserts while others read.
//!
//! A fingerprint has 64 bits, so a collision could hide a state. Among ten million states, its
//! probability is three in a million.

use std::sync::atomic::{AtomicU32, AtomicU64, AtomicUsize, Ordering};

/// Sentinel state index that marks an empty slot.
const EMPTY: u32 = u32::MAX;

/// Maps the fingerprint of each visited state to its index.
#[derive(Debug)]
pub(super) struct VisitedTable {
    fingerprints: Vec<AtomicU64>,
    indices: Vec<AtomicU32>,
    count: AtomicUsize,
}

impl VisitedTable {
    pub(super) fn new() -> Self {
        Self::with_slots(1 << 12)
    }

    fn with_slots(slots: usize) -> Self {
        Self {
            fingerprints: (0..slots).map(|_| AtomicU64::new(0)).collect(),
            indices: (0..slots).map(|_| AtomicU32::new(EMPTY)).collect(),
            count: AtomicUsize::new(0),
        }
    }

    /// Returns the slot that holds `fingerprint` and the state index stored there. If the
    /// fingerprint is absent, returns the slot where it would be inserted, and [`EMPTY`].
    fn find_slot(&self, fingerprint: u64) -> (usize, u32) {
        let mask = self.indices.len() - 1;
        let mut slot = fingerprint as usize & mask;
        loop {
            // The index is written last, so a slot that has an index also has its fingerprint.
            let index = self.indices[slot].load(Ordering::Acquire);
            if index == EMPTY || self.fingerprints[slot].load(Ordering::Relaxed) == fingerprint {
                return (slot, index);
            }
            slot = (slot + 1) & mask;
        }
    }

    /// Returns the index of the state with `fingerprint`, if it has been visited.
    pub(super) fn get(&self, fingerprint: u64) -> Option<u32> {
        let (_, index) = self.find_slot(fingerprint);
        (index != EMPTY).then_some(index)
    }

    /// Returns whether the table must [grow](Self::grow) before `additional` states are inserted.
    pub(super) fn must_grow(&self, additional: usize) -> bool {
        (self.count.load(Ordering::Relaxed) + additional) * 4 > self.indices.len() * 3
    }

    /// Inserts a state that is not yet in the table. The table must have space, and only one thread
    /// may insert.
    pub(super) fn insert(&self, fingerprint: u64, index: u32) {
        let (slot, _) = self.find_slot(fingerprint);
        self.fingerprints[slot].store(fingerprint, Ordering::Relaxed);
        self.indices[slot].store(index, Ordering::Release);
        self.count.fetch_add(1, Ordering::Relaxed);
    }

    /// Doubles the capacity.
    pub(super) fn grow(&mut self) {
        let larger = Self::with_slots(self.indices.len() * 2);
        for (fingerprint, index) in self.fingerprints.iter().zip(&self.indices) {
            match index.load(Ordering::Relaxed) {
                EMPTY => {}
                index => larger.insert(fingerprint.load(Ordering::Relaxed), index),
            }
        }
        *self = larger;
    }

    /// Returns the table's memory use in bytes.
    pub(super) fn memory_usage(&self) -> usize {
        self.indices.len() * (size_of::<u64>() + size_of::<u32>())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::size::quick_or_full;

    #[test]
    fn finds_exactly_the_inserted_fingerprints() {
        let mut visited = VisitedTable::new();
        // Multiples of 4096, the initial number of slots, cause many collisions.
        let fingerprint = |n: u32| u64::from(n) * 4096;
        let count = quick_or_full(5_000, 20_000);
        for n in 0..count {
            assert_eq!(visited.get(fingerprint(n)), None);
            if visited.must_grow(1) {
                visited.grow();
            }
            visited.insert(fingerprint(n), n);
        }
        assert!((0..count).all(|n| visited.get(fingerprint(n)) == Some(n)));
        assert_eq!(visited.get(1), None);
    }
}
