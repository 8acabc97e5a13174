//! Finds the numbers that survive a failure only by moving to another trunk. A site can choose its
//! outgoing carrier, but needs an agreement for that.

use crate::ids::parts::Part;
use crate::ids::{ServerId, TrunkId};
use crate::ordering::CompactSet;
use crate::record::failover::MovedNumber;
use crate::scenario::{FaxNumber, Scenario};
use crate::simulation::{Access, TrunkAccess};

/// Returns the numbers that cannot arrive over their first trunk while the parts in `down` have failed,
/// but over another.
pub(crate) fn moved_numbers(scenario: &Scenario, down: &[Part]) -> Vec<MovedNumber> {
    let mut moved = Vec::new();
    if down.is_empty() || scenario.trunks.len() < 2 {
        return moved;
    }
    let access = Access::settled(scenario, down);
    for number in scenario.dialled_numbers() {
        let members = number.servers(scenario);
        let Some(first) =
            members.iter().find_map(|&server| access.trunks_with(number, server).next())
        else {
            continue;
        };
        let mut open = Vec::new();
        for server in answering_servers(scenario, &members, down) {
            open.extend(open_trunks(&access, number, server));
        }
        // The results count on the channels of each.
        let open: CompactSet<_> = open.into_iter().collect();
        for trunk in open.iter().filter(|_| !open.contains(&first)) {
            moved.push(MovedNumber {
                number: number.owner().owner(scenario).to_owned(),
                trunk: scenario.trunks[trunk.index()].name.clone(),
            });
        }
    }
    moved
}

/// Returns the running servers to which the calls for `members` can go.
fn answering_servers(scenario: &Scenario, members: &[ServerId], down: &[Part]) -> Vec<ServerId> {
    let runs = |server: &ServerId| {
        !down.contains(&Part::Server(*server)) && !down.contains(&Part::Unit(*server))
    };
    let mut servers = members.to_vec();
    for member in members.iter().filter(|member| !runs(member)) {
        servers.extend(scenario.standbys_for(*member));
    }
    let fails_over =
        scenario.failover && (scenario.has_service_check() || !servers.iter().any(runs));
    if fails_over || scenario.is_ideal_pool() {
        servers.extend(
            (0..scenario.servers.len())
                .map(ServerId::from)
                .filter(|&server| scenario.standby(server).is_none()),
        );
    }
    servers.retain(runs);
    servers
}

fn open_trunks(access: &Access<'_>, number: FaxNumber, server: ServerId) -> Vec<TrunkId> {
    if access.cuts_balancer(server, number).or(access.failed_service_check(server)).is_some() {
        return Vec::new();
    }
    access
        .trunks_with(number, server)
        .filter(|&trunk| access.trunk(server, trunk) == TrunkAccess::Open)
        .collect()
}
