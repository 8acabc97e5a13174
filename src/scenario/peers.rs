//! Which servers are peers: all, those that a server lists, or its neighbours in a circle. Never what peers
//! are for.

use super::names::Name;
use super::problem::Problem;
use super::reader::Reader;
use super::root::Scenario;
use super::tree::Table;
use crate::ids::ServerId;
use crate::ordering::StableSort as _;

/// Who is whose peer.
#[derive(Debug)]
pub(crate) struct Peers<'s> {
    scenario: &'s Scenario,
    /// Where servers have neighbours: all of them, LAN by LAN.
    circle: Vec<ServerId>,
    /// The place of each in it.
    places: Vec<usize>,
}

impl<'s> Peers<'s> {
    /// Those of a scenario.
    pub(crate) fn new(scenario: &'s Scenario) -> Self {
        let count = if scenario.neighbours.is_some() { scenario.servers.len() } else { 0 };
        let mut circle: Vec<_> = (0..count).map(ServerId::from).collect();
        circle.stable_sort_by_key(|server| scenario.servers[server.index()].lan.id());
        let mut places = vec![0; count];
        for (place, server) in circle.iter().enumerate() {
            places[server.index()] = place;
        }
        Self { scenario, circle, places }
    }

    /// The peers of a server, in the order in which they are told.
    pub(crate) fn of(&self, id: ServerId) -> Vec<ServerId> {
        let servers = &self.scenario.servers;
        if let Some(peers) = &servers[id.index()].peers {
            return peers.iter().map(Name::id).collect();
        }
        let count = servers.len();
        match self.scenario.neighbours {
            Some(neighbours) if (neighbours as usize) < count - 1 => {
                let place = self.places[id.index()];
                let steps = 1..=neighbours as usize / 2;
                let both = steps.flat_map(|step| [place + step, place + count - step]);
                both.map(|place| self.circle[place % count]).collect()
            }
            _ => (0..count).map(ServerId::from).filter(|&peer| peer != id).collect(),
        }
    }
}

/// Neighbours are as many on either side, and nobody says otherwise who is whose peer.
pub(super) fn neighbours_are_peers(
    scenario: &Scenario,
    table: &Table,
    reader: &Reader,
) -> Result<(), Problem> {
    let Some(neighbours) = scenario.neighbours else { return Ok(()) };
    if !neighbours.is_multiple_of(2) {
        let message = format!(
            "`neighbours` is {neighbours}, but must be even because half are on each side; use \
             {} or {}",
            neighbours - 1,
            neighbours + 1
        );
        return Err(reader.problem_of_keys(table, &["neighbours"], &message));
    }
    if let Some(server) = scenario.servers.iter().find(|server| server.peers.is_some()) {
        let message = format!(
            "`neighbours` conflicts with the `peers` of `{}`; remove one of them",
            server.name
        );
        return Err(reader.problem_of_keys(table, &["neighbours"], &message));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{Overrides, parse};

    /// The peers of each of so many servers, which are on two LANs in turn.
    fn peers(servers: u32, neighbours: u32) -> Vec<Vec<u32>> {
        let text = format!(
            "neighbours = {neighbours}\n[lans.lan]\ncount = 2\n[bridges.b]\njoins = [\"lan\"]\n\
             [servers.s]\ncount = {servers}\nlan = \"lan\"\n"
        );
        let loaded = parse("circle.toml", &text, &Overrides::default()).expect("a scenario");
        let peers = Peers::new(&loaded.scenario);
        let of = |id| peers.of(ServerId(id)).into_iter().map(|peer| peer.0).collect();
        (0..servers).map(of).collect()
    }

    #[test]
    fn neighbours_are_the_nearest_on_both_sides_lan_by_lan() {
        // The circle is 0 2 4 6 1 3 5 7.
        let peers = peers(8, 4);
        assert_eq!(peers[4], [6, 2, 1, 0]);
        assert_eq!(peers[0], [2, 7, 4, 5]);
    }

    #[test]
    fn neighbours_are_so_in_both_directions() {
        for (servers, neighbours) in [(5, 2), (8, 6), (9, 4), (30, 8)] {
            let peers = peers(servers, neighbours);
            for (id, its) in (0..).zip(&peers) {
                assert_eq!(its.len(), neighbours as usize, "{its:?}");
                assert!(its.iter().all(|&peer| peers[peer as usize].contains(&id)), "{peers:?}");
            }
        }
    }

    #[test]
    fn what_contradicts_itself_is_refused() {
        let servers = "[servers.a]\npeers = [\"b\"]\n[servers.b]\n[servers.c]\npeers = []\n";
        for (neighbours, wanted) in [(3, "use 2 or 4"), (2, "`peers` of `a`; remove one of them")] {
            let text = format!("length = \"1 d\"\nneighbours = {neighbours}\n{servers}");
            let problem = parse("circle.toml", &text, &Overrides::default()).expect_err(wanted);
            let message = problem.to_string();
            assert!(message.contains("circle.toml:2") && message.contains(wanted), "{message}");
        }
    }

    #[test]
    fn with_neighbours_enough_all_are_peers() {
        for neighbours in [4, 6, 100] {
            assert_eq!(peers(5, neighbours)[2], [0, 1, 3, 4]);
        }
        assert_eq!(peers(1, 2), [[0; 0]]);
    }
}
