//! Groups the servers that compete for trunk channels. Two servers are in the same pool if they
//! share a trunk, or are linked through other servers that do.

use crate::base::ids::{ServerId, TrunkId};
use crate::base::units::Span;
use crate::scenario::{Scenario, ServerBehaviour, WhenFull};

/// The trunk pools of a scenario.
#[derive(Debug, Default)]
pub(crate) struct TrunkPools {
    pools: Vec<TrunkPool>,
    /// The index of each server's pool. Empty if the scenario has no trunks.
    by_server: Vec<usize>,
    /// The index of each trunk's pool, unless no server uses the trunk.
    by_trunk: Vec<Option<usize>>,
}

/// Servers whose waiting faxes get idle channels in one common order.
#[derive(Debug, Default)]
pub(super) struct TrunkPool {
    /// In ascending order.
    pub(super) servers: Vec<ServerId>,
    /// Those of `servers` that may have a use for a line, in the same order. Assignments skip the others.
    pub(super) claimants: Vec<ServerId>,
    /// The round-robin position in `servers`. It decides which server gets an idle channel when the
    /// protocol cannot say which fax each server would send next.
    pub(super) next_server: usize,
    /// A trunk with this many idle channels holds up no server of the pool.
    pub(super) ample_channels: u32,
}

impl TrunkPools {
    /// `trunks_by_server` is empty if the scenario has no trunks.
    pub(super) fn new(
        scenario: &Scenario,
        trunks_by_server: &[Vec<TrunkId>],
        max_channels_per_call: u32,
    ) -> Self {
        let has_queue =
            scenario.policy_named(scenario.policy).is_some_and(|policy| policy.have_queue());
        let mut pools = Self { by_trunk: vec![None; scenario.trunks.len()], ..Self::default() };
        let first_linked = first_linked_trunks(scenario.trunks.len(), trunks_by_server);
        for (index, trunks) in trunks_by_server.iter().enumerate() {
            let first_trunk = trunks.first().map(|trunk| first_linked[trunk.index()]);
            let pool_index = first_trunk.and_then(|it| pools.by_trunk[it]).unwrap_or_else(|| {
                pools.pools.push(TrunkPool::default());
                pools.pools.len() - 1
            });
            for trunk in trunks.iter().map(|trunk| trunk.index()).chain(first_trunk) {
                pools.by_trunk[trunk] = Some(pool_index);
            }
            pools.by_server.push(pool_index);
            let server = ServerId::from(index);
            let pool = &mut pools.pools[pool_index];
            pool.servers.push(server);
            pool.claimants.push(server);
            if trunks.iter().any(|it| scenario.trunks[it.index()].when_full == WhenFull::Wait) {
                let lines = scenario.servers[index].lines;
                let calls = planned_calls(has_queue, scenario.behaviour_of(server), lines);
                pool.ample_channels = pool.ample_channels.max(calls * max_channels_per_call);
                // Each assignment changes the order in which workers report to a shared queue, so
                // it must not depend on how the channels are divided among trunks.
                if has_queue && scenario.trunks.len() > 1 {
                    pool.ample_channels = u32::MAX;
                }
            }
        }
        pools
    }

    pub(super) fn of_server(&self, server: ServerId) -> Option<&TrunkPool> {
        Some(&self.pools[*self.by_server.get(server.index())?])
    }

    pub(super) fn of_server_mut(&mut self, server: ServerId) -> Option<&mut TrunkPool> {
        Some(&mut self.pools[*self.by_server.get(server.index())?])
    }

    pub(super) fn of_trunk(&self, trunk: TrunkId) -> Option<&TrunkPool> {
        Some(&self.pools[self.by_trunk[trunk.index()]?])
    }
}

/// Returns the number of calls for which a server with this many free `lines` counts on channels.
/// It plans for all lines at once if its dials begin with a turnaround, or if it tells a shared
/// queue how many faxes it can take.
pub(super) fn planned_calls(has_queue: bool, behaviour: &ServerBehaviour, lines: u32) -> u32 {
    if has_queue || behaviour.turnaround.before_dial.duration > Span::ZERO { lines } else { 1 }
}

/// Returns, for each trunk, the lowest index among the trunks that servers link it with.
fn first_linked_trunks(trunk_count: usize, trunks_by_server: &[Vec<TrunkId>]) -> Vec<usize> {
    // A union-find forest in which every link points to a lower index.
    let mut links: Vec<usize> = (0..trunk_count).collect();
    for pair in trunks_by_server.iter().flat_map(|trunks| trunks.windows(2)) {
        let mut roots = [pair[0].index(), pair[1].index()];
        for root in &mut roots {
            while links[*root] != *root {
                *root = links[*root];
            }
        }
        links[roots[0].max(roots[1])] = roots[0].min(roots[1]);
    }
    for trunk in 0..trunk_count {
        links[trunk] = links[links[trunk]];
    }
    links
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn trunks_are_linked_through_any_chain_of_servers() {
        let trunks_by_server = [&[3, 4][..], &[1], &[], &[2, 4], &[0, 3], &[5]]
            .map(|trunks| trunks.iter().map(|&trunk| TrunkId(trunk)).collect());
        assert_eq!(first_linked_trunks(7, &trunks_by_server), [0, 1, 0, 0, 0, 5, 6]);
    }
}
