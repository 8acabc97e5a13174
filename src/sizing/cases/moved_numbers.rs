//! Finds the numbers that survive a failure only by moving to another trunk. A site can choose its
//! outgoing carrier, but needs an agreement for that.

use crate::base::ids::{Part, ServerId, TrunkId};
use crate::base::ordering::CompactSet;
use crate::scenario::{FaxNumber, Scenario};
use crate::simulation::{Access, TrunkAccess};
use crate::sizing::results::failover::MovedNumber;

/// The way on which a carrier delivers calls.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Route {
    Trunk(TrunkId),
    DirectLines(ServerId),
}

impl Route {
    fn name(self, scenario: &Scenario) -> String {
        match self {
            Self::Trunk(trunk) => scenario.trunks[trunk.index()].name.clone(),
            Self::DirectLines(server) => format!("{}.lines", scenario.server_name(server)),
        }
    }
}

/// Returns the numbers that cannot arrive over their first route while the parts in `down` have failed,
/// but over another.
pub(crate) fn moved_numbers(scenario: &Scenario, down: &[Part]) -> Vec<MovedNumber> {
    let mut moved = Vec::new();
    if down.is_empty() || scenario.trunks.is_empty() {
        return moved;
    }
    let access = Access::settled(scenario, down);
    for number in scenario.dialled_numbers() {
        let members = number.servers(scenario);
        let Some(first) = members
            .iter()
            .find_map(|&server| routes(scenario, &access, number, server).first().copied())
        else {
            continue;
        };
        let mut open = Vec::new();
        for server in answering_servers(scenario, &members, down) {
            open.extend(open_routes(scenario, &access, number, server));
        }
        // The results count on the channels of each.
        let open: CompactSet<_> = open.into_iter().collect();
        for route in open.iter().filter(|_| !open.contains(&first)) {
            moved.push(MovedNumber {
                number: number.owner().owner(scenario).to_owned(),
                trunk: route.name(scenario),
            });
        }
    }
    moved
}

/// Returns the running servers to which the calls for `members` can go.
fn answering_servers(scenario: &Scenario, members: &[ServerId], down: &[Part]) -> Vec<ServerId> {
    let runs = |server: &ServerId| {
        !down.contains(&Part::Server(*server)) && !down.contains(&Part::Modem(*server))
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

fn routes(
    scenario: &Scenario,
    access: &Access<'_>,
    number: FaxNumber,
    server: ServerId,
) -> Vec<Route> {
    if scenario.trunk_of(server).is_none() && scenario.is_wired_to(number, server) {
        return vec![Route::DirectLines(server)];
    }
    access.trunks_with(number, server).map(Route::Trunk).collect()
}

fn open_routes(
    scenario: &Scenario,
    access: &Access<'_>,
    number: FaxNumber,
    server: ServerId,
) -> Vec<Route> {
    if access.cuts_balancer(server, number).or(access.failed_service_check(server)).is_some() {
        return Vec::new();
    }
    let mut routes = routes(scenario, access, number, server);
    routes.retain(|&route| match route {
        Route::Trunk(trunk) => access.trunk(server, trunk) == TrunkAccess::Open,
        Route::DirectLines(_) => true,
    });
    routes
}
