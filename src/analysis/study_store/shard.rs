//! A shard: the share of a study's work that one process does. A study is a set of simulation runs.

/// One of `count` shards, numbered from 0. Work units are assigned to the shards round-robin.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Shard {
    pub(crate) number: u32,
    pub(crate) count: u32,
}

impl Shard {
    /// All of the work.
    pub(crate) const ALL: Self = Self { number: 0, count: 1 };

    /// Returns whether the work unit with this `index` belongs to the shard.
    pub(crate) const fn contains(self, index: u64) -> bool {
        index % self.count as u64 == self.number as u64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_unit_belongs_to_exactly_one_shard() {
        let shards: Vec<_> = (0..5).map(|number| Shard { number, count: 5 }).collect();
        assert!((0..100).all(|it| shards.iter().filter(|shard| shard.contains(it)).count() == 1));
        assert!((0..100).all(|it| Shard::ALL.contains(it)));
    }
}
