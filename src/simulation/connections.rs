//! A slab of two-ended connections, such as calls or transfers, that can be looked up by ID or by
//! the server at either end.

use std::ops::{Index, IndexMut};

use crate::base::ids::ServerId;

/// A connection whose two ends never change.
pub(super) trait Connection {
    /// Returns the server at each end, or `None` for an end that is not a server.
    fn server_ends(&self) -> [Option<ServerId>; 2];
}

/// Connections indexed by ID and by server. The ID of a removed connection is reused.
#[derive(Debug)]
pub(super) struct ConnectionTable<T> {
    slots: Vec<Option<T>>,
    /// The IDs of the empty slots. The last is reused first.
    free_ids: Vec<u32>,
    /// For each server, the head of the doubly linked list of its connections, as an index into
    /// `links`.
    heads: Vec<u32>,
    /// List entries, one for each end of a connection: connection `id` owns `2 * id` and
    /// `2 * id + 1`.
    links: Vec<ListLink>,
}

/// An entry in a server's doubly linked list.
#[derive(Clone, Copy, Debug)]
struct ListLink {
    previous: u32,
    next: u32,
}

/// The null index: it marks the end of a list, or an empty list.
const NONE: u32 = u32::MAX;

impl<T: Connection> ConnectionTable<T> {
    pub(super) fn new(server_count: usize) -> Self {
        Self {
            slots: Vec::new(),
            free_ids: Vec::new(),
            heads: vec![NONE; server_count],
            links: Vec::new(),
        }
    }

    pub(super) const fn len(&self) -> usize {
        self.slots.len() - self.free_ids.len()
    }

    /// Returns the ID that the next added connection will get.
    pub(super) fn next_id(&self) -> u32 {
        self.free_ids.last().copied().unwrap_or(self.slots.len() as u32)
    }

    /// Adds `connection` and returns its ID.
    #[inline(always)]
    pub(super) fn add(&mut self, connection: T) -> u32 {
        let id = self.free_ids.pop().unwrap_or_else(|| self.add_slot());
        let [first, second] = connection.server_ends();
        self.slots[id as usize] = Some(connection);
        self.link(2 * id, first);
        self.link(2 * id + 1, second);
        id
    }

    #[cold]
    fn add_slot(&mut self) -> u32 {
        self.slots.push(None);
        self.links.extend([ListLink { previous: NONE, next: NONE }; 2]);
        self.slots.len() as u32 - 1
    }

    #[inline]
    fn link(&mut self, link: u32, server: Option<ServerId>) {
        let Some(server) = server else { return };
        let next = std::mem::replace(&mut self.heads[server.index()], link);
        self.links[link as usize] = ListLink { previous: NONE, next };
        if let Some(next) = self.links.get_mut(next as usize) {
            next.previous = link;
        }
    }

    #[inline]
    fn unlink(&mut self, link: u32, server: Option<ServerId>) {
        let Some(server) = server else { return };
        let ListLink { previous, next } = self.links[link as usize];
        match self.links.get_mut(previous as usize) {
            Some(previous) => previous.next = next,
            None => self.heads[server.index()] = next,
        }
        if let Some(next) = self.links.get_mut(next as usize) {
            next.previous = previous;
        }
    }

    /// Removes the connection `id`. Panics if it does not exist.
    #[inline(always)]
    pub(super) fn remove(&mut self, id: u32) -> T {
        let [first, second] = self[id].server_ends();
        self.unlink(2 * id, first);
        self.unlink(2 * id + 1, second);
        self.free_ids.push(id);
        self.slots[id as usize].take().expect("the connection exists")
    }

    pub(super) fn get(&self, id: u32) -> Option<&T> {
        self.slots.get(id as usize)?.as_ref()
    }

    /// Returns the IDs of the connections that match `predicate`, in ascending order.
    pub(super) fn ids_where(&self, predicate: impl Fn(&T) -> bool) -> Vec<u32> {
        (0..self.slots.len() as u32).filter(|&id| self.get(id).is_some_and(&predicate)).collect()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &T> {
        self.slots.iter().flatten()
    }

    /// Iterates over the connections of `server` with their IDs, in unspecified order. A connection
    /// appears twice if both of its ends are at `server`.
    pub(super) fn of_server(&self, server: ServerId) -> impl Iterator<Item = (u32, &T)> {
        let to_option = |link: u32| (link != NONE).then_some(link);
        let links = std::iter::successors(to_option(self.heads[server.index()]), move |&current| {
            to_option(self.links[current as usize].next)
        });
        links.map(|link| (link / 2, &self[link / 2]))
    }

    /// Returns the IDs of the connections of `server` that match `predicate`, in ascending order.
    pub(super) fn ids_of_server_where(
        &self,
        server: ServerId,
        predicate: impl Fn(&T) -> bool,
    ) -> Vec<u32> {
        let matching = self.of_server(server).filter(|(_, connection)| predicate(connection));
        let mut ids: Vec<u32> = matching.map(|(id, _)| id).collect();
        ids.sort_unstable();
        ids.dedup();
        ids
    }
}

impl<T> Index<u32> for ConnectionTable<T> {
    type Output = T;

    #[inline]
    fn index(&self, id: u32) -> &T {
        self.slots[id as usize].as_ref().expect("the connection exists")
    }
}

impl<T> IndexMut<u32> for ConnectionTable<T> {
    #[inline]
    fn index_mut(&mut self, id: u32) -> &mut T {
        self.slots[id as usize].as_mut().expect("the connection exists")
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    type Ends = [Option<ServerId>; 2];

    impl Connection for Ends {
        fn server_ends(&self) -> Ends {
            *self
        }
    }

    proptest! {
        #[test]
        fn lookup_by_server_returns_exactly_its_connections(
            steps in prop::collection::vec((0..6_u32, 0..6_u32, 0..3_usize), 1..80),
        ) {
            let mut table: ConnectionTable<Ends> = ConnectionTable::new(5);
            let mut expected: Vec<(u32, Ends)> = Vec::new();
            for (from, to, operation) in steps {
                // One step in three removes a connection; the others add one.
                if operation == 0 && !expected.is_empty() {
                    // `from` and `to` serve only to pick an arbitrary connection here.
                    let (id, ends) = expected.swap_remove((from * to) as usize % expected.len());
                    prop_assert_eq!(table.remove(id), ends);
                } else {
                    // The value 5 stands for an end that is not a server.
                    let ends = [from, to].map(|end| Some(ServerId(end)).filter(|end| end.0 < 5));
                    let id = table.next_id();
                    prop_assert_eq!(table.add(ends), id);
                    expected.push((id, ends));
                }
                for server in (0..5).map(ServerId) {
                    let matching =
                        expected.iter().filter(|(_, ends)| ends.contains(&Some(server)));
                    let mut expected_ids: Vec<u32> = matching.map(|&(id, _)| id).collect();
                    expected_ids.sort_unstable();
                    prop_assert_eq!(table.ids_of_server_where(server, |_| true), expected_ids);
                }
            }
        }
    }
}
