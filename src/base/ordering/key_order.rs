//! The order of a [`CompactMap`](super::CompactMap)'s entries. Nothing here is generic or inlined,
//! so all maps share one copy of this code.

use std::cmp::Ordering;
use std::iter::Flatten;
use std::slice;

use super::{Indices, into_swaps};

/// The most indices in a block. It bounds the memory that an insertion or removal moves.
const BLOCK_LEN: usize = 256;

/// The indices of a map's entries, sorted by their keys, in blocks of which none is empty.
#[derive(Clone, Default)]
pub(super) struct KeyOrder {
    blocks: Vec<Vec<usize>>,
}

/// A place in a [`KeyOrder`]. It is valid until the order changes.
#[derive(Clone, Copy)]
pub(super) struct Position {
    block: usize,
    offset: usize,
}

impl KeyOrder {
    pub(super) const fn new() -> Self {
        Self { blocks: Vec::new() }
    }

    /// Returns the order of `len` entries that are sorted.
    #[inline(never)]
    pub(super) fn ascending(len: usize) -> Self {
        let block_from = |start| (start..len.min(start + BLOCK_LEN)).collect();
        Self { blocks: (0..len).step_by(BLOCK_LEN).map(block_from).collect() }
    }

    /// Finds a key, given how the entry with an index compares with it. The error is the position
    /// at which the key belongs.
    #[inline(never)]
    pub(super) fn search(&self, compare: &dyn Fn(usize) -> Ordering) -> Result<Position, Position> {
        let Some((_, earlier_blocks)) = self.blocks.split_last() else {
            return Err(Position { block: 0, offset: 0 });
        };
        let block = earlier_blocks.partition_point(|block| compare(block[block.len() - 1]).is_lt());
        match self.blocks[block].binary_search_by(|&index| compare(index)) {
            Ok(offset) => Ok(Position { block, offset }),
            Err(offset) => Err(Position { block, offset }),
        }
    }

    #[inline(never)]
    pub(super) fn get(&self, position: Position) -> usize {
        self.blocks[position.block][position.offset]
    }

    #[inline(never)]
    pub(super) fn set(&mut self, position: Position, index: usize) {
        self.blocks[position.block][position.offset] = index;
    }

    #[inline(never)]
    pub(super) fn insert(&mut self, position: Position, index: usize) {
        let Some(block) = self.blocks.get_mut(position.block) else {
            return self.blocks.push(vec![index]);
        };
        block.insert(position.offset, index);
        if block.len() > BLOCK_LEN {
            let upper_half = block.split_off(BLOCK_LEN / 2);
            self.blocks.insert(position.block + 1, upper_half);
        }
    }

    #[inline(never)]
    pub(super) fn remove(&mut self, position: Position) -> usize {
        let index = self.blocks[position.block].remove(position.offset);
        if self.blocks[position.block].is_empty() {
            self.blocks.remove(position.block);
        }
        index
    }

    /// Returns the swaps that sort the entries.
    #[inline(never)]
    pub(super) fn sorting_swaps(&self) -> Indices {
        into_swaps(self.indices().collect())
    }

    #[inline(never)]
    pub(super) fn indices(&self) -> OrderedIndices<'_> {
        OrderedIndices(self.blocks.iter().flatten())
    }
}

/// See [`KeyOrder::indices`].
#[derive(Clone)]
pub(super) struct OrderedIndices<'o>(Flatten<slice::Iter<'o, Vec<usize>>>);

impl Iterator for OrderedIndices<'_> {
    type Item = usize;

    #[inline(never)]
    fn next(&mut self) -> Option<usize> {
        self.0.next().copied()
    }
}

impl DoubleEndedIterator for OrderedIndices<'_> {
    #[inline(never)]
    fn next_back(&mut self) -> Option<usize> {
        self.0.next_back().copied()
    }
}
