//! A map for the few entries that a server has at a time, at most one for each line. At that size,
//! a sorted vector is several times faster than a `BTreeMap`.

/// A map that is stored in key order, so equal maps have equal hashes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct SortedMap<K, V>(Vec<(K, V)>);

impl<K, V> Default for SortedMap<K, V> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<K: Copy + Ord, V> SortedMap<K, V> {
    #[inline]
    fn position(&self, key: K) -> Result<usize, usize> {
        self.0.binary_search_by_key(&key, |entry| entry.0)
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn clear(&mut self) {
        self.0.clear();
    }

    #[inline]
    pub(super) fn get(&self, key: K) -> Option<&V> {
        Some(&self.0[self.position(key).ok()?].1)
    }

    #[inline]
    pub(super) fn get_mut(&mut self, key: K) -> Option<&mut V> {
        let index = self.position(key).ok()?;
        Some(&mut self.0[index].1)
    }

    /// Sets the value of `key`, replacing any previous one.
    #[inline]
    pub(super) fn insert(&mut self, key: K, value: V) {
        match self.position(key) {
            Ok(index) => self.0[index].1 = value,
            Err(index) => self.0.insert(index, (key, value)),
        }
    }

    #[inline]
    pub(super) fn remove(&mut self, key: K) -> Option<V> {
        let index = self.position(key).ok()?;
        let entry = if index + 1 == self.0.len() { self.0.pop()? } else { self.0.remove(index) };
        Some(entry.1)
    }
}
