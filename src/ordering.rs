//! Ways to sort, and to collect into B-trees, that generate little machine code.
//!
//! The standard library instantiates its stable sort, about 8 KB of machine code, for every element
//! type and comparison, and again for every `collect` into a `BTreeMap` or `BTreeSet`. The
//! replacements in this module give the same results and shorten the build.

use std::cmp::Ordering;

use smallvec::SmallVec;

/// Stable sorting for slices. All element types share one instantiation of the standard sort, which
/// sorts indices rather than elements.
pub(crate) trait StableSort<T> {
    /// Like [`slice::sort_by`].
    fn stable_sort_by(&mut self, compare: impl FnMut(&T, &T) -> Ordering);

    /// Like [`slice::sort_by_key`].
    fn stable_sort_by_key<K: Ord>(&mut self, mut key: impl FnMut(&T) -> K) {
        self.stable_sort_by(|a, b| key(a).cmp(&key(b)));
    }
}

impl<T> StableSort<T> for [T] {
    fn stable_sort_by(&mut self, mut compare: impl FnMut(&T, &T) -> Ordering) {
        if self.len() < 2 {
            return;
        }
        let swaps = sorting_swaps(self.len(), &mut |i, j| compare(&self[i], &self[j]));
        for (index, &partner) in swaps.iter().enumerate() {
            self.swap(index, partner);
        }
    }
}

/// A list of indices. Up to 32 are stored inline, so that short slices are sorted without an
/// allocation.
type Indices = SmallVec<[usize; 32]>;

/// Returns the swaps that sort `len` elements: for each index in turn, the index to swap it with.
#[inline(never)]
fn sorting_swaps(len: usize, compare: &mut dyn FnMut(usize, usize) -> Ordering) -> Indices {
    let mut order: Indices = (0..len).collect();
    order.sort_by(|&a, &b| compare(a, b));
    for index in 0..len {
        // The loop turns `order` from a permutation into the list of swaps, in place.
        // `order[index]` is the original position of the element that belongs at `index`. If that
        // position is before `index`, an earlier swap has moved the element, so follow the swaps to
        // find it.
        let mut source = order[index];
        while source < index {
            source = order[source];
        }
        order[index] = source;
    }
    order
}

/// Collects into B-trees without using their bulk constructor, which instantiates a sort.
pub(crate) trait CollectByInsertion: Iterator + Sized {
    /// Like [`Iterator::collect`], but inserts the items one by one.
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
        fn order_matches_the_standard_stable_sort(keys in vec(0..8_u8, 0..100)) {
            let mut actual: Vec<_> = keys.into_iter().enumerate().collect();
            let mut expected = actual.clone();
            actual.stable_sort_by_key(|&(_, key)| key);
            expected.sort_by_key(|&(_, key)| key);
            prop_assert_eq!(actual, expected);
        }
    }
}
