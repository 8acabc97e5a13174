//! The times at which the flow groups' next transfers end, as an indexed binary heap.

use crate::base::units::Time;

/// The position of a group that has no end, because it is empty or stalled.
const ABSENT: u32 = u32::MAX;

/// At most one time for each group, with the earliest available in constant time.
#[derive(Clone, Debug)]
pub(super) struct GroupEnds {
    /// A min-heap of (time, group).
    heap: Vec<(Time, u32)>,
    /// The index of each group in `heap`, or `ABSENT`.
    positions: Vec<u32>,
}

impl GroupEnds {
    pub(super) fn new(group_count: usize) -> Self {
        Self { heap: Vec::new(), positions: vec![ABSENT; group_count] }
    }

    /// Returns the earliest time and its group. Ties go to the lowest group.
    pub(super) fn first(&self) -> Option<(Time, u32)> {
        self.heap.first().copied()
    }

    pub(super) fn set(&mut self, group: u32, end: Time) {
        let mut index = self.positions[group as usize] as usize;
        if index >= self.heap.len() {
            index = self.heap.len();
            self.heap.push((end, group));
        }
        self.settle(index, (end, group));
    }

    /// Removes the end of `group`, if it has one.
    #[inline]
    pub(super) fn clear(&mut self, group: u32) {
        let index = std::mem::replace(&mut self.positions[group as usize], ABSENT);
        if index != ABSENT
            && let Some(last) = self.heap.pop()
            && last.1 != group
        {
            self.settle(index as usize, last);
        }
    }

    /// Replaces the entry at `index` with `entry`, and restores the heap order.
    fn settle(&mut self, mut index: usize, entry: (Time, u32)) {
        while index > 0 && entry < self.heap[(index - 1) / 2] {
            self.place(index, self.heap[(index - 1) / 2]);
            index = (index - 1) / 2;
        }
        while let Some(&left) = self.heap.get(2 * index + 1) {
            let (child_index, child) = match self.heap.get(2 * index + 2) {
                Some(&right) if right < left => (2 * index + 2, right),
                _ => (2 * index + 1, left),
            };
            if entry < child {
                break;
            }
            self.place(index, child);
            index = child_index;
        }
        self.place(index, entry);
    }

    fn place(&mut self, index: usize, entry: (Time, u32)) {
        self.heap[index] = entry;
        self.positions[entry.1 as usize] = index as u32;
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn first_is_the_minimum_of_all_ends(
            changes in prop::collection::vec((0..20_u32, prop::option::of(0..30_u64)), 1..200),
        ) {
            let mut ends = GroupEnds::new(20);
            let mut expected = [None; 20];
            for (group, end) in changes {
                let end = end.map(Time::from_nanos);
                match end {
                    Some(end) => ends.set(group, end),
                    None => ends.clear(group),
                }
                expected[group as usize] = end.map(|end| (end, group));
                prop_assert_eq!(ends.first(), expected.into_iter().flatten().min());
            }
        }
    }
}
