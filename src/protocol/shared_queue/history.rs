//! The queue's record of the outgoing faxes that it has finished and deleted.
//!
//! An upload can be repeated at any later time: by a server that missed the confirmation, or by a
//! client whose server failed before passing the confirmation on, even through another server. The
//! queue never learns when that is over, so it forgets nothing, at the cost of a bit for each job.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::base::ids::JobId;

/// A set of job IDs, as a sparse bitmap. Each entry covers 64 consecutive IDs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct JobHistory(BTreeMap<u32, u64>);

impl JobHistory {
    pub(super) fn insert(&mut self, id: JobId) {
        *self.0.entry(id.0 / u64::BITS).or_default() |= 1 << (id.0 % u64::BITS);
    }

    pub(super) fn contains(&self, id: JobId) -> bool {
        self.0.get(&(id.0 / u64::BITS)).is_some_and(|word| word & (1 << (id.0 % u64::BITS)) != 0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn history_contains_exactly_the_inserted_jobs() {
        let inserted = [0, 1, 63, 64, 130, u32::MAX];
        let mut history = JobHistory::default();
        for id in inserted {
            history.insert(JobId(id));
        }
        for id in (0..200).chain(u32::MAX - 70..=u32::MAX) {
            assert_eq!(history.contains(JobId(id)), inserted.contains(&id), "job {id}");
        }
    }
}
