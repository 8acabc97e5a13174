//! Determines the peers of each server, that is, the servers that it shares load with. They are
//! those listed in its `peers` key, its neighbours in a ring if the scenario sets `neighbours`, or
//! else all other servers.

use super::sections::root::Scenario;
use super::syntax::error::ScenarioError;
use super::syntax::names::Name;
use super::syntax::reader::ScenarioReader;
use super::syntax::tree::Table;
use crate::base::ids::ServerId;
use crate::base::ordering::StableSort as _;

/// The peer relation between the servers of a scenario.
#[derive(Debug)]
pub(crate) struct PeerTopology<'s> {
    scenario: &'s Scenario,
    /// All servers, ordered by LAN. Empty unless the scenario sets `neighbours`.
    ring: Vec<ServerId>,
    /// The position of each server in `ring`, indexed by server ID.
    ring_positions: Vec<usize>,
}

impl<'s> PeerTopology<'s> {
    pub(crate) fn new(scenario: &'s Scenario) -> Self {
        let count = if scenario.neighbours.is_some() { scenario.servers.len() } else { 0 };
        let mut ring: Vec<_> = (0..count).map(ServerId::from).collect();
        ring.stable_sort_by_key(|server| scenario.servers[server.index()].lan.id());
        let mut ring_positions = vec![0; count];
        for (position, server) in ring.iter().enumerate() {
            ring_positions[server.index()] = position;
        }
        Self { scenario, ring, ring_positions }
    }

    /// Returns the number of servers among which `id` spreads its load, itself included, if `peer`
    /// is one of its peers.
    pub(crate) fn group_size_with(&self, id: ServerId, peer: ServerId) -> Option<usize> {
        let servers = &self.scenario.servers;
        if servers[id.index()].peers.is_none() && self.scenario.neighbours.is_none() {
            return Some(servers.len());
        }
        let peers = self.peers_of(id);
        peers.contains(&peer).then_some(peers.len() + 1)
    }

    /// Returns the peers of server `id`, in the order in which it contacts them.
    pub(crate) fn peers_of(&self, id: ServerId) -> Vec<ServerId> {
        let servers = &self.scenario.servers;
        if let Some(peers) = &servers[id.index()].peers {
            return peers.iter().map(Name::id).collect();
        }
        let count = servers.len();
        match self.scenario.neighbours {
            Some(neighbours) if (neighbours as usize) < count - 1 => {
                let position = self.ring_positions[id.index()];
                // Alternate between the two sides, nearest first.
                let distances = 1..=neighbours as usize / 2;
                let unwrapped_positions = distances
                    .flat_map(|distance| [position + distance, position + count - distance]);
                unwrapped_positions.map(|position| self.ring[position % count]).collect()
            }
            _ => (0..count).map(ServerId::from).filter(|&peer| peer != id).collect(),
        }
    }
}

/// Checks that `neighbours` is even and is not combined with explicit `peers` lists.
pub(super) fn check_neighbours(
    scenario: &Scenario,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<(), ScenarioError> {
    let Some(neighbours) = scenario.neighbours else { return Ok(()) };
    if !neighbours.is_multiple_of(2) {
        let message = format!(
            "`neighbours` is {neighbours}, but must be even because half are on each side; use \
             {} or {}",
            neighbours - 1,
            neighbours + 1
        );
        return Err(reader.error_at_keys(table, &["neighbours"], &message));
    }
    if let Some(server) = scenario.servers.iter().find(|server| server.peers.is_some()) {
        let message = format!(
            "`neighbours` conflicts with the `peers` of `{}`; remove one of them",
            server.name
        );
        return Err(reader.error_at_keys(table, &["neighbours"], &message));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{Overrides, parse};

    /// Returns the IDs of each server's peers, in a scenario whose servers alternate between two
    /// LANs.
    fn peers(server_count: u32, neighbours: u32) -> Vec<Vec<u32>> {
        let text = format!(
            "neighbours = {neighbours}\n[lans.lan]\ncount = 2\n[bridges.b]\njoins = [\"lan\"]\n\
             [servers.s]\ncount = {server_count}\nlan = \"lan\"\n"
        );
        let loaded =
            parse("circle.toml", &text, &Overrides::default()).expect("the scenario is valid");
        let topology = PeerTopology::new(&loaded.scenario);
        let peer_ids =
            |id| topology.peers_of(ServerId(id)).into_iter().map(|peer| peer.0).collect();
        (0..server_count).map(peer_ids).collect()
    }

    #[test]
    fn neighbours_are_nearest_in_ring_ordered_by_lan() {
        // The ring is 0 2 4 6 1 3 5 7.
        let peers = peers(8, 4);
        assert_eq!(peers[4], [6, 2, 1, 0]);
        assert_eq!(peers[0], [2, 7, 4, 5]);
    }

    #[test]
    fn neighbour_relation_is_symmetric() {
        for (server_count, neighbours) in [(5, 2), (8, 6), (9, 4), (30, 8)] {
            let peers = peers(server_count, neighbours);
            for (id, server_peers) in (0..).zip(&peers) {
                assert_eq!(server_peers.len(), neighbours as usize, "{server_peers:?}");
                assert!(
                    server_peers.iter().all(|&peer| peers[peer as usize].contains(&id)),
                    "{peers:?}"
                );
            }
        }
    }

    #[test]
    fn odd_or_conflicting_neighbours_are_rejected() {
        let servers = "[servers.a]\npeers = [\"b\"]\n[servers.b]\n[servers.c]\npeers = []\n";
        for (neighbours, expected) in [(3, "use 2 or 4"), (2, "`peers` of `a`; remove one of them")]
        {
            let text = format!("length = \"1 d\"\nneighbours = {neighbours}\n{servers}");
            let error = parse("circle.toml", &text, &Overrides::default()).expect_err(expected);
            let message = error.to_string();
            assert!(message.contains("circle.toml:2") && message.contains(expected), "{message}");
        }
    }

    #[test]
    fn large_neighbour_count_makes_all_servers_peers() {
        for neighbours in [4, 6, 100] {
            assert_eq!(peers(5, neighbours)[2], [0, 1, 3, 4]);
        }
        // A lone server has an empty list of peers.
        assert_eq!(peers(1, 2), [[0; 0]]);
    }
}
