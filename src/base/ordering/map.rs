//! A sorted map that generates little machine code.

use std::borrow::Borrow;
use std::ops::Index;
use std::{fmt, mem, vec};

use super::apply_swaps;
use super::key_order::{KeyOrder, OrderedIndices, Position};

/// Behaves like a `BTreeMap`, and has the same `Debug` output. Only the comparison of keys is
/// compiled for each type. Calling it indirectly takes longer, so code that runs for every event of
/// a simulation, or every state of a search, uses a `BTreeMap`.
#[derive(Clone)]
pub(crate) struct CompactMap<K, V> {
    /// In any order.
    entries: Vec<(K, V)>,
    order: KeyOrder,
}

impl<K, V> CompactMap<K, V> {
    pub(crate) const fn new() -> Self {
        Self { entries: Vec::new(), order: KeyOrder::new() }
    }

    pub(crate) fn len(&self) -> usize {
        self.entries.len()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    pub(crate) fn iter(&self) -> Iter<'_, K, V> {
        Iter { entries: &self.entries, indices: self.order.indices() }
    }

    pub(crate) fn keys(&self) -> impl DoubleEndedIterator<Item = &K> + Clone {
        self.iter().map(|(key, _)| key)
    }

    pub(crate) fn values(&self) -> impl DoubleEndedIterator<Item = &V> + Clone {
        self.iter().map(|(_, value)| value)
    }

    pub(crate) fn iter_mut(&mut self) -> impl Iterator<Item = (&K, &mut V)> {
        self.sort_entries();
        self.entries.iter_mut().map(|(key, value)| (&*key, value))
    }

    pub(crate) fn values_mut(&mut self) -> impl Iterator<Item = &mut V> {
        self.iter_mut().map(|(_, value)| value)
    }

    pub(crate) fn into_keys(self) -> impl DoubleEndedIterator<Item = K> {
        self.into_iter().map(|(key, _)| key)
    }

    pub(crate) fn into_values(self) -> impl DoubleEndedIterator<Item = V> {
        self.into_iter().map(|(_, value)| value)
    }

    pub(crate) fn clear(&mut self) {
        *self = Self::new();
    }

    pub(crate) fn retain(&mut self, mut keep: impl FnMut(&K, &mut V) -> bool) {
        self.sort_entries();
        self.entries.retain_mut(|(key, value)| keep(key, value));
        self.order = KeyOrder::ascending(self.entries.len());
    }

    fn sort_entries(&mut self) {
        apply_swaps(&mut self.entries, &self.order.sorting_swaps());
        self.order = KeyOrder::ascending(self.entries.len());
    }

    /// Adds an entry whose key belongs at `position`, and returns its index.
    fn insert_at(&mut self, position: Position, key: K, value: V) -> usize {
        let index = self.entries.len();
        self.entries.push((key, value));
        self.order.insert(position, index);
        index
    }
}

impl<K: Ord, V> CompactMap<K, V> {
    fn search<Q: Ord + ?Sized>(&self, key: &Q) -> Result<Position, Position>
    where
        K: Borrow<Q>,
    {
        self.order.search(&|index| self.entries[index].0.borrow().cmp(key))
    }

    pub(crate) fn contains_key<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.search(key).is_ok()
    }

    pub(crate) fn get_key_value<Q: Ord + ?Sized>(&self, key: &Q) -> Option<(&K, &V)>
    where
        K: Borrow<Q>,
    {
        let (key, value) = &self.entries[self.order.get(self.search(key).ok()?)];
        Some((key, value))
    }

    pub(crate) fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        Some(self.get_key_value(key)?.1)
    }

    pub(crate) fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        let index = self.order.get(self.search(key).ok()?);
        Some(&mut self.entries[index].1)
    }

    pub(crate) fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.search(&key) {
            Ok(position) => {
                Some(mem::replace(&mut self.entries[self.order.get(position)].1, value))
            }
            Err(position) => {
                self.insert_at(position, key, value);
                None
            }
        }
    }

    pub(crate) fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        let index = self.order.remove(self.search(key).ok()?);
        // The last entry takes the place of the removed one, unless it is that one.
        if let Ok(last) = self.search::<K>(&self.entries[self.entries.len() - 1].0) {
            self.order.set(last, index);
        }
        Some(self.entries.swap_remove(index).1)
    }

    pub(crate) fn entry(&mut self, key: K) -> Entry<'_, K, V> {
        Entry { map: self, key }
    }
}

/// The place of a key in a [`CompactMap`], which may be vacant.
pub(crate) struct Entry<'m, K, V> {
    map: &'m mut CompactMap<K, V>,
    key: K,
}

impl<'m, K: Ord, V> Entry<'m, K, V> {
    pub(crate) fn or_insert_with_key(self, new_value: impl FnOnce(&K) -> V) -> &'m mut V {
        let index = match self.map.search(&self.key) {
            Ok(position) => self.map.order.get(position),
            Err(position) => {
                let value = new_value(&self.key);
                self.map.insert_at(position, self.key, value)
            }
        };
        &mut self.map.entries[index].1
    }

    pub(crate) fn or_insert_with(self, new_value: impl FnOnce() -> V) -> &'m mut V {
        self.or_insert_with_key(|_| new_value())
    }

    pub(crate) fn or_insert(self, value: V) -> &'m mut V {
        self.or_insert_with_key(|_| value)
    }

    pub(crate) fn or_default(self) -> &'m mut V
    where
        V: Default,
    {
        self.or_insert_with_key(|_| V::default())
    }
}

/// The entries of a [`CompactMap`], in the order of their keys.
pub(crate) struct Iter<'m, K, V> {
    entries: &'m [(K, V)],
    indices: OrderedIndices<'m>,
}

impl<K, V> Clone for Iter<'_, K, V> {
    fn clone(&self) -> Self {
        Self { entries: self.entries, indices: self.indices.clone() }
    }
}

impl<'m, K, V> Iterator for Iter<'m, K, V> {
    type Item = (&'m K, &'m V);

    fn next(&mut self) -> Option<Self::Item> {
        let (key, value) = &self.entries[self.indices.next()?];
        Some((key, value))
    }
}

impl<K, V> DoubleEndedIterator for Iter<'_, K, V> {
    fn next_back(&mut self) -> Option<Self::Item> {
        let (key, value) = &self.entries[self.indices.next_back()?];
        Some((key, value))
    }
}

impl<'m, K, V> IntoIterator for &'m CompactMap<K, V> {
    type Item = (&'m K, &'m V);
    type IntoIter = Iter<'m, K, V>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl<K, V> IntoIterator for CompactMap<K, V> {
    type Item = (K, V);
    type IntoIter = vec::IntoIter<(K, V)>;

    fn into_iter(mut self) -> Self::IntoIter {
        self.sort_entries();
        self.entries.into_iter()
    }
}

impl<K: Ord, V> Extend<(K, V)> for CompactMap<K, V> {
    fn extend<I: IntoIterator<Item = (K, V)>>(&mut self, entries: I) {
        for (key, value) in entries {
            self.insert(key, value);
        }
    }
}

impl<K: Ord, V> FromIterator<(K, V)> for CompactMap<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut map = Self::new();
        map.extend(entries);
        map
    }
}

impl<K: Ord + Borrow<Q>, Q: Ord + ?Sized, V> Index<&Q> for CompactMap<K, V> {
    type Output = V;

    #[track_caller]
    fn index(&self, key: &Q) -> &V {
        self.get(key).expect("the map has the key")
    }
}

impl<K, V> Default for CompactMap<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K: PartialEq, V: PartialEq> PartialEq for CompactMap<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.iter().eq(other)
    }
}

impl<K: Eq, V: Eq> Eq for CompactMap<K, V> {}

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for CompactMap<K, V> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_map().entries(self).finish()
    }
}
