//! Standby servers, which are idle until they take over from a failed primary.

use super::root::Scenario;
use crate::base::ids::{Part, ServerId};
use crate::base::units::Span;
use crate::scenario::content_hash::has_content;
use crate::scenario::peers::PeerTopology;
use crate::scenario::syntax::entity_tables::named_tables;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::names::Name;
use crate::scenario::syntax::parsers::boolean;
use crate::scenario::syntax::parsers::{name, one_or_many, quantity, reject_duplicates};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::section;
use crate::scenario::syntax::tree::{Table, Value};

const STANDBY_KEY: &str = "standby-for";

section! {
    /// A server's role as a standby.
    pub(in crate::scenario) struct StandbyKeys => Option<Standby>, resolve_standby {
        /// Makes it a standby (a spare, active-passive) for these primary servers. It is idle
        /// until a primary crashes, hangs, is drained or loses its fax modem or disk. It then
        /// takes that server's calls and clients until the `failback`, for one primary at a time.
        standby_for: Option<Vec<Name<ServerId>>> = one_or_many(name::<ServerId>()).at_least(0),
            optional;
        /// For a standby: the time from a primary's failure until the standby takes work,
        /// including detection and start-up (recovery time, RTO).
        switchover_time: Option<Span> = quantity("0 s", "30 d"), optional;
        /// For a standby: whether the work returns to the repaired primary. If false, the two have
        /// changed places until the next failure, like keepalived's `nopreempt`. Default: true.
        failback: Option<bool> = boolean(), optional;
        /// For a standby: how long the primary must have been up before the work returns, like
        /// keepalived's `preempt_delay`. This rides out a flapping server. Default: 0 s.
        failback_delay: Option<Span> = quantity("0 s", "30 d"), optional;
        /// For a standby: whether it mounts its primary's spool, as in a Pacemaker cluster with DRBD or a SAN. It then
        /// continues that server's faxes, with that server's lines, trunks and settings. Default: false.
        shared_spool: Option<bool> = boolean(), optional;
    }
}

/// The role of a standby server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Standby {
    /// The servers that it can replace, in order of preference. Never empty.
    pub(crate) primaries: Vec<ServerId>,
    pub(crate) switchover_time: Span,
    /// The time from the repair of the primary until the work returns, or `None` if it never does.
    pub(crate) failback_delay: Option<Span>,
    pub(crate) shares_spool: bool,
}

has_content!(struct Standby { primaries, switchover_time, failback_delay, shares_spool });

impl Standby {
    /// Returns the parts without which `server` cannot hold a role in this group. No switchover repairs a shared disk.
    pub(crate) fn vital_parts(&self, server: ServerId) -> impl Iterator<Item = Part> + use<> {
        let disk = (!self.shares_spool).then_some(Part::Disk(server));
        [Part::Server(server), Part::Modem(server)].into_iter().chain(disk)
    }
}

impl Scenario {
    /// Returns the role of `server` if it is a standby.
    pub(crate) fn standby(&self, server: ServerId) -> Option<&Standby> {
        self.servers.get(server.index())?.standby.as_ref()
    }

    pub(crate) fn has_standby(&self) -> bool {
        !self.standbys.is_empty()
    }

    /// Returns whether `server` is a standby that mounts its primary's spool, or such a primary.
    pub(crate) fn shares_spool(&self, server: ServerId) -> bool {
        let standby =
            self.standby(server).or_else(|| self.standby(self.standbys_for(server).next()?));
        standby.is_some_and(|keys| keys.shares_spool)
    }

    /// Names a standby with a shared spool that would have fewer lines than it gets.
    pub(in crate::scenario) fn shared_spool_caveat(&self) -> Option<String> {
        for &standby in &self.standbys {
            let own = &self.servers[standby.index()];
            let Some(keys) = own.standby.as_ref().filter(|keys| keys.shares_spool) else {
                continue;
            };
            let mut primaries = keys.primaries.iter().map(|primary| &self.servers[primary.index()]);
            if let Some(primary) = primaries.find(|primary| primary.lines > own.lines) {
                return Some(format!(
                    "With `shared-spool`, `{}` needs as many lines as `{}`, and is assumed to have them.",
                    own.name, primary.name
                ));
            }
        }
        None
    }

    /// Returns whether `part` belongs to one machine of a cluster with a shared spool, rather than to its service.
    pub(crate) fn is_part_of_machine(&self, part: Part) -> bool {
        matches!(part, Part::Server(server) | Part::Modem(server) if self.shares_spool(server))
    }

    /// Returns the servers that can get the calls and clients of `primary`: its standbys, and their other primaries
    /// if those can be left without a role.
    pub(crate) fn replacements_for(&self, primary: ServerId) -> Vec<ServerId> {
        let mut servers = Vec::new();
        for standby in self.standbys_for(primary) {
            let Some(keys) = self.standby(standby).filter(|keys| !keys.shares_spool) else {
                continue;
            };
            servers.push(standby);
            if keys.failback_delay != Some(Span::ZERO) {
                servers.extend(keys.primaries.iter().filter(|&&other| other != primary));
            }
        }
        servers
    }

    /// Returns the standbys that can replace `primary`, in file order.
    pub(crate) fn standbys_for(&self, primary: ServerId) -> impl Iterator<Item = ServerId> + '_ {
        self.standbys.iter().copied().filter(move |&server| {
            self.standby(server).is_some_and(|standby| standby.primaries.contains(&primary))
        })
    }
}

/// Returns whether a server's table, not yet validated, makes it a standby.
pub(super) fn is_standby_table(server: &Table) -> bool {
    let is_empty = |value: &Value| matches!(value, Value::List(items) if items.is_empty());
    server.get(STANDBY_KEY).is_some_and(|node| !is_empty(&node.value))
}

fn resolve_standby(
    keys: StandbyKeys,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<Option<Standby>, ScenarioError> {
    let failback_delay = match (keys.failback, keys.failback_delay) {
        (Some(false), _) => None,
        (_, delay) => Some(delay.unwrap_or(Span::ZERO)),
    };
    match (keys.standby_for, keys.switchover_time) {
        (None, None) if keys.failback.is_some() || keys.failback_delay.is_some() => {
            let message =
                "only a standby has a failback; name its primary server with `standby-for`";
            Err(reader.error_at_keys(table, &["failback", "failback-delay"], message))
        }
        (None, None) if keys.shared_spool.is_some() => {
            let message =
                "only a standby mounts another spool; name its primary server with `standby-for`";
            Err(reader.error_at_keys(table, &["shared-spool"], message))
        }
        (None, None) => Ok(None),
        (Some(primaries), _) if primaries.is_empty() => Ok(None),
        (Some(primaries), Some(switchover_time)) => {
            reject_duplicates(&primaries, STANDBY_KEY, table, reader)?;
            let primaries = primaries.iter().map(Name::id).collect();
            let shares_spool = keys.shared_spool == Some(true);
            Ok(Some(Standby { primaries, switchover_time, failback_delay, shares_spool }))
        }
        (Some(_), None) => {
            let message = "a standby needs the time that it takes to start; add a line such as \
                           `switchover-time = \"5 min\"`";
            Err(reader.error_at_keys(table, &[STANDBY_KEY], message))
        }
        (None, Some(_)) => {
            let message = "only a standby has a switchover time; name its primary server with \
                           `standby-for`";
            Err(reader.error_at_keys(table, &["switchover-time"], message))
        }
    }
}

/// Checks that nothing in the scenario relies on a standby while it is idle.
pub(in crate::scenario) fn check_standbys(
    scenario: &Scenario,
    root: &Table,
    reader: &ScenarioReader,
) -> Result<(), ScenarioError> {
    for (index, (_, table)) in named_tables(root, EntityKind::Server).enumerate() {
        let server = ServerId::from(index);
        if let Some(message) = scenario.standby(server).and_then(|it| problem(scenario, server, it))
        {
            return Err(reader.error_at_keys(table, &[STANDBY_KEY], &message));
        }
    }
    Ok(())
}

/// Describes the first conflict between the `role` of `server` and the rest of the scenario.
fn problem(scenario: &Scenario, server: ServerId, role: &Standby) -> Option<String> {
    let name = scenario.server_name(server);
    if role.primaries.contains(&server) {
        return Some(format!("`{name}` cannot be its own standby; name another server"));
    }
    if let Some(&other) = role.primaries.iter().find(|&&it| scenario.standby(it).is_some()) {
        let other = scenario.server_name(other);
        return Some(format!("`{other}` is a standby itself; name only primary servers"));
    }
    if let Some(message) = spool_problem(scenario, server, role) {
        return Some(message);
    }
    if let Some(user) = user_of(scenario, server) {
        return Some(format!(
            "`{name}` is a standby and takes only its primary's work, but {user}; name the \
             primary there instead"
        ));
    }
    let needs_mirror =
        scenario.policy_named(scenario.policy).is_some_and(|it| it.assumptions().copies > 1);
    let topology = PeerTopology::new(scenario);
    let depends_on_standby = |&peer: &ServerId| {
        topology.peers_of(peer).into_iter().all(|it| scenario.standby(it).is_some())
    };
    let peers = if needs_mirror { topology.peers_of(server) } else { Vec::new() };
    let peer = scenario.server_name(peers.into_iter().find(depends_on_standby)?);
    Some(format!(
        "`copies` is 2, but an idle standby holds no copies and `{peer}` has no other peer; add a \
         server, or set `copies = 1` and, if the standby mounts its primary's disk, `shared-spool = true`"
    ))
}

/// Describes why the service of a primary could not move to `server` with its spool.
fn spool_problem(scenario: &Scenario, server: ServerId, role: &Standby) -> Option<String> {
    let name = scenario.server_name(server);
    let lan_of = |server: ServerId| scenario.servers[server.index()].lan.id();
    for &primary in &role.primaries {
        let other = scenario.server_name(primary);
        if scenario.shares_spool(primary) != role.shares_spool {
            return Some(format!("give all standbys of `{other}` the same `shared-spool`"));
        }
        if role.shares_spool && lan_of(server) != lan_of(primary) {
            return Some(format!(
                "`{name}` continues the service of `{other}` with `shared-spool`, so put both on one LAN"
            ));
        }
    }
    None
}

/// Describes an entity that sends work to `server` by name.
fn user_of(scenario: &Scenario, server: ServerId) -> Option<String> {
    let is_server = |name: &Name<ServerId>| name.id() == server;
    if let Some(group) = scenario.load_balancers.iter().find(|it| it.servers.iter().any(is_server))
    {
        return Some(format!("the load balancer `{}` lists it", group.name));
    }
    let mut clients = scenario.clients.iter();
    if let Some(it) = clients.find(|it| it.servers[0] == server || it.number.servers == [server]) {
        return Some(format!("the client `{}` has it as its `server` or `number`", it.name));
    }
    let mut traffic = scenario.traffic.iter();
    if let Some(it) = traffic.find(|it| it.other_numbers.iter().any(|it| it.servers == [server])) {
        return Some(format!("the traffic `{}` has it in `other-numbers`", it.name));
    }
    let user = scenario.servers.iter().find(|it| it.proxy.as_ref().is_some_and(is_server))?;
    Some(format!("the server `{}` has it as its `proxy`", user.name))
}
