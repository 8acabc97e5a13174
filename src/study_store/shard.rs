//! The part of a study's work that one process does.

/// Shard `number`, from 0, of `count`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Shard {
    pub(crate) number: u32,
    pub(crate) count: u32,
}

impl Shard {
    /// All of the work.
    pub(crate) const ALL: Self = Self { number: 0, count: 1 };

    /// Whether the piece of work of this number is in it.
    pub(crate) const fn has(self, number: u64) -> bool {
        number % self.count as u64 == self.number as u64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_piece_of_work_is_in_one_shard() {
        let shards: Vec<_> = (0..5).map(|number| Shard { number, count: 5 }).collect();
        assert!((0..100).all(|it| shards.iter().filter(|shard| shard.has(it)).count() == 1));
        assert!((0..100).all(|it| Shard::ALL.has(it)));
    }
}
