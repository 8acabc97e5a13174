//! A server's table of jobs, ordered by ID and generic over the job type.

use std::hash::{Hash, Hasher};

use serde::{Deserialize, Serialize};

use crate::base::ids::JobId;

/// An entry of a [`JobTable`].
pub(super) trait JobEntry {
    fn id(&self) -> JobId;
}

/// Returns the message of the first invariant that does not hold. Each entry is (whether the
/// invariant holds, the message that describes its violation).
pub(super) fn first_violation(invariants: &[(bool, &'static str)]) -> Option<&'static str> {
    invariants.iter().find(|(holds, _)| !holds).map(|&(_, message)| message)
}

/// A server's jobs, in a vector sorted by ID. Lookup is a binary search. Apart from that search,
/// removing a job or adding one with the highest ID takes amortised constant time.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct JobTable<J> {
    /// A removed job leaves a tombstone (`None`). The vector is compacted when more than half of
    /// the slots are tombstones.
    slots: Vec<(JobId, Option<J>)>,
    #[serde(rename = "removed")]
    tombstones: usize,
    /// The index of the last mutable lookup. A step usually accesses the same job repeatedly.
    #[serde(skip)]
    cached_index: usize,
}

impl<J> Default for JobTable<J> {
    fn default() -> Self {
        Self { slots: Vec::new(), tombstones: 0, cached_index: 0 }
    }
}

impl<J: PartialEq> PartialEq for JobTable<J> {
    fn eq(&self, other: &Self) -> bool {
        self.iter().eq(other.iter())
    }
}

impl<J: Eq> Eq for JobTable<J> {}

impl<J: Hash> Hash for JobTable<J> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.slots.len() - self.tombstones).hash(state);
        self.iter().for_each(|job| job.hash(state));
    }
}

impl<J> JobTable<J> {
    pub(super) const fn len(&self) -> usize {
        self.slots.len() - self.tombstones
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &J> {
        self.slots.iter().filter_map(|(_, job)| job.as_ref())
    }

    pub(super) fn iter_mut(&mut self) -> impl Iterator<Item = &mut J> {
        self.slots.iter_mut().filter_map(|(_, job)| job.as_mut())
    }

    /// Like a binary search: returns `Ok` with the index of the slot for `id`, which may be a
    /// tombstone, or `Err` with the index at which to insert it.
    fn position(&self, id: JobId) -> Result<usize, usize> {
        if self.slots.get(self.cached_index).is_some_and(|&(cached_id, _)| cached_id == id) {
            return Ok(self.cached_index);
        }
        // Fast path for an ID above all others, which is the usual case for a new job.
        match self.slots.last() {
            Some(&(last_id, _)) if last_id < id => Err(self.slots.len()),
            _ => self.slots.binary_search_by_key(&id, |&(id, _)| id),
        }
    }

    pub(super) fn get(&self, id: JobId) -> Option<&J> {
        self.slots[self.position(id).ok()?].1.as_ref()
    }

    #[inline]
    pub(super) fn get_mut(&mut self, id: JobId) -> Option<&mut J> {
        self.cached_index = self.position(id).ok()?;
        self.slots[self.cached_index].1.as_mut()
    }

    /// Removes a job and returns the result of calling `extract` on it. The job itself is not
    /// returned, because moving it out would cost more than the rest of the removal.
    #[inline]
    pub(super) fn remove<W>(&mut self, id: JobId, extract: impl FnOnce(&J) -> W) -> Option<W> {
        let index = self.position(id).ok()?;
        let extracted = extract(self.slots[index].1.as_ref()?);
        self.slots[index].1 = None;
        self.tombstones += 1;
        if self.tombstones > self.slots.len() / 2 {
            self.slots.retain(|(_, job)| job.is_some());
            self.tombstones = 0;
        }
        Some(extracted)
    }

    /// Returns the first job ID after `previous`, or the very first for `None`. Lets the caller
    /// iterate over the table while modifying it.
    pub(super) fn next_id_after(&self, previous: Option<JobId>) -> Option<JobId> {
        let start = previous.map_or(0, |id| match self.position(id) {
            Ok(index) => index + 1,
            Err(index) => index,
        });
        self.slots[start..].iter().find(|(_, job)| job.is_some()).map(|&(id, _)| id)
    }
}

impl<J: JobEntry> JobTable<J> {
    /// Adds a job. Returns `false`, and changes nothing, if the ID is already present.
    #[inline]
    pub(super) fn insert(&mut self, job: J) -> bool {
        let id = job.id();
        match self.position(id) {
            Ok(index) if self.slots[index].1.is_some() => return false,
            Ok(index) => {
                self.slots[index].1 = Some(job);
                self.tombstones -= 1;
            }
            Err(index) => self.slots.insert(index, (id, Some(job))),
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

    use proptest::prelude::*;

    use super::*;

    /// A job ID with an arbitrary payload.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
    struct TestJob(JobId, u8);

    impl JobEntry for TestJob {
        fn id(&self) -> JobId {
            self.0
        }
    }

    fn hash(table: &JobTable<TestJob>) -> u64 {
        BuildHasherDefault::<DefaultHasher>::default().hash_one(table)
    }

    proptest! {
        #[test]
        fn behaves_like_a_btree_map(
            steps in prop::collection::vec((any::<bool>(), 0..40_u32, any::<u8>()), 1..200),
        ) {
            let mut table = JobTable::default();
            let mut map = BTreeMap::new();
            for (is_insert, id, value) in steps {
                let id = JobId(id);
                if is_insert {
                    let is_new = !map.contains_key(&id);
                    prop_assert_eq!(table.insert(TestJob(id, value)), is_new);
                    map.entry(id).or_insert(TestJob(id, value));
                } else {
                    prop_assert_eq!(table.remove(id, |job| *job), map.remove(&id));
                }
                prop_assert!(table.iter().eq(map.values()));
                prop_assert_eq!(table.get(id), map.get(&id));
                let next = map.range(JobId(id.0 + 1)..).next().map(|(&id, _)| id);
                prop_assert_eq!(table.next_id_after(Some(id)), next);
                prop_assert!(table.slots.len() <= 2 * map.len(), "at most half the slots are tombstones");
            }
            let mut rebuilt = JobTable::default();
            for &job in map.values() {
                prop_assert!(rebuilt.insert(job));
            }
            prop_assert_eq!(hash(&table), hash(&rebuilt));
            prop_assert_eq!(table, rebuilt, "equality ignores tombstones");
        }
    }
}
