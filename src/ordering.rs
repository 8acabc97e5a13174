//! Sorting, and collecting into B-trees, with little generated code.
//!
//! The standard library instantiates its stable sort, about 8 KB of machine code, for every element type and comparison, and again
//! for every `collect` into a `BTreeMap` or `BTreeSet`. These replacements give the same results and shorten the build.

use std::cmp::Ordering;

use smallvec::SmallVec;

/// Stable sorts that share one instantiation, which sorts indices.
pub(crate) trait StableSort<T> {
    /// As [`slice::sort_by`].
    fn stable_sort_by(&mut self, compare: impl FnMut(&T, &T) -> Ordering);

    /// As [`slice::sort_by_key`].
    fn stable_sort_by_key<K: Ord>(&mut self, mut key: impl FnMut(&T) -> K) {
        self.stable_sort_by(|one, other| key(one).cmp(&key(other)));
    }
}

impl<T> StableSort<T> for [T] {
    fn stable_sort_by(&mut self, mut compare: impl FnMut(&T, &T) -> Ordering) {
        if self.len() < 2 {
            return;
        }
        let swaps = sorting_swaps(self.len(), &mut |one, other| compare(&self[one], &self[other]));
        for (index, &other) in swaps.iter().enumerate() {
            self.swap(index, other);
        }
    }
}

/// Short lists are sorted without an allocation.
type Indices = SmallVec<[usize; 32]>;

/// For each index in turn, the index to swap it with so that `len` elements end up sorted.
#[inline(never)]
fn sorting_swaps(len: usize, compare: &mut dyn FnMut(usize, usize) -> Ordering) -> Indices {
    let mut order: Indices = (0..len).collect();
    order.sort_by(|&one, &other| compare(one, other));
    for index in 0..len {
        // An element before `index` has been swapped away already: follow it.
        let mut source = order[index];
        while source < index {
            source = order[source];
        }
        order[index] = source;
    }
    order
}

/// Collecting into B-trees without their bulk constructor, which sorts.
pub(crate) trait CollectByInsertion: Iterator + Sized {
    /// As [`Iterator::collect`], inserting the items one by one.
    fn collect_by_insertion<C: Default + Extend<Self::Item>>(self) -> C {
        let mut collection = C::default();
        collection.extend(self);
        collection
    }
}

impl<I: Iterator> CollectByInsertion for I {}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn the_order_is_that_of_the_standard_stable_sort(keys in vec(0..8_u8, 0..100)) {
            let mut ours: Vec<_> = keys.into_iter().enumerate().collect();
            let mut expected = ours.clone();
            ours.stable_sort_by_key(|&(_, key)| key);
            expected.sort_by_key(|&(_, key)| key);
            prop_assert_eq!(ours, expected);
        }
    }
}
