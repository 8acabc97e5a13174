//! Sorting and sorted collections that generate little machine code.
//!
//! The standard library instantiates each sort for every element type and comparison, and each
//! B-tree for every type of key and value, at about 8 KB of machine code apiece. The replacements in
//! this module give the same results and shorten the build.

mod key_order;
mod map;
mod set;
#[cfg(test)]
mod tests;

use std::cmp::Ordering;

use smallvec::SmallVec;

pub(crate) use self::map::CompactMap;
pub(crate) use self::set::CompactSet;

/// Stable sorting for slices. All element types share one instantiation of the standard sort, which
/// sorts indices rather than elements.
pub(crate) trait StableSort<T> {
    /// Like [`slice::sort`].
    fn stable_sort(&mut self)
    where
        T: Ord,
    {
        self.stable_sort_by(T::cmp);
    }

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
        apply_swaps(self, &swaps);
    }
}

fn apply_swaps<T>(elements: &mut [T], swaps: &[usize]) {
    for (index, &partner) in swaps.iter().enumerate() {
        elements.swap(index, partner);
    }
}

/// A list of indices. Up to 32 are stored inline, so that short slices are sorted without an
/// allocation.
type Indices = SmallVec<usize, 32>;

/// Returns the swaps that sort `len` elements: for each index in turn, the index to swap it with.
#[inline(never)]
fn sorting_swaps(len: usize, compare: &mut dyn FnMut(usize, usize) -> Ordering) -> Indices {
    let mut order: Indices = (0..len).collect();
    order.sort_by(|&a, &b| compare(a, b));
    into_swaps(order)
}

/// Turns a permutation into the swaps that apply it.
fn into_swaps(mut order: Indices) -> Indices {
    for index in 0..order.len() {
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
