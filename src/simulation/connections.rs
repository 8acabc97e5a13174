//! A slab of two-ended connections, such as calls or transfers, that can be looked up by ID or by
//! the server at either end.

use std::ops::{Index, IndexMut};

use slab::Slab;

use crate::ids::ServerId;

/// A connection whose two ends never change.
pub(super) trait Connection {
    /// Returns the server at each end, or `None` for an end that is not a server.
    fn server_ends(&self) -> [Option<ServerId>; 2];
}

/// Connections indexed by ID and by server. The ID of a removed connection is reused.
#[derive(Debug)]
pub(super) struct ConnectionTable<T> {
    slab: Slab<T>,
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
        Self { slab: Slab::new(), heads: vec![NONE; server_count], links: Vec::new() }
    }

    /// Returns the ID that the next added connection will get.
    pub(super) fn next_id(&self) -> u32 {
        self.slab.vacant_key() as u32
    }

    /// Adds `connection` and returns its ID.
    pub(super) fn add(&mut self, connection: T) -> u32 {
        let server_ends = connection.server_ends();
        let id = self.slab.insert(connection) as u32;
        let link_count = 2 * (id as usize + 1);
        if self.links.len() < link_count {
            self.links.resize(link_count, ListLink { previous: NONE, next: NONE });
        }
        for (link, server) in (2 * id..).zip(server_ends) {
            let Some(server) = server else { continue };
            let next = std::mem::replace(&mut self.heads[server.index()], link);
            self.links[link as usize] = ListLink { previous: NONE, next };
            if next != NONE {
                self.links[next as usize].previous = link;
            }
        }
        id
    }

    /// Removes the connection `id`. Panics if it does not exist.
    pub(super) fn remove(&mut self, id: u32) -> T {
        let connection = self.slab.remove(id as usize);
        for (link, server) in (2 * id..).zip(connection.server_ends()) {
            let Some(server) = server else { continue };
            let ListLink { previous, next } = self.links[link as usize];
            match previous {
                NONE => self.heads[server.index()] = next,
                _ => self.links[previous as usize].next = next,
            }
            if next != NONE {
                self.links[next as usize].previous = previous;
            }
        }
        connection
    }

    pub(super) fn get(&self, id: u32) -> Option<&T> {
        self.slab.get(id as usize)
    }

    /// Returns the IDs of the connections that match `predicate`, in ascending order.
    pub(super) fn ids_where(&self, predicate: impl Fn(&T) -> bool) -> Vec<u32> {
        let matching = self.slab.iter().filter(|(_, connection)| predicate(connection));
        matching.map(|(id, _)| id as u32).collect()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &T> {
        self.slab.iter().map(|(_, connection)| connection)
    }

    /// Iterates over the connections of `server` with their IDs, in unspecified order. A connection
    /// appears twice if both of its ends are at `server`.
    pub(super) fn of_server(&self, server: ServerId) -> impl Iterator<Item = (u32, &T)> {
        let to_option = |link: u32| (link != NONE).then_some(link);
        let links = std::iter::successors(to_option(self.heads[server.index()]), move |&current| {
            to_option(self.links[current as usize].next)
        });
        links.map(|link| (link / 2, &self.slab[link as usize / 2]))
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

    fn index(&self, id: u32) -> &T {
        &self.slab[id as usize]
    }
}

impl<T> IndexMut<u32> for ConnectionTable<T> {
    fn index_mut(&mut self, id: u32) -> &mut T {
        &mut self.slab[id as usize]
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
