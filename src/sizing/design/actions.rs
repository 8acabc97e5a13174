//! The changes to the structure of a site, and the `--set` options that make them. Proposals and remedies
//! both consist of these.

use super::{new_parts, reservations};
use crate::analysis::experiment::batches::lower_priorities;
use crate::base::ids::{Part, ServerId};
use crate::base::units::{Bytes, Span};
use crate::scenario::TWO_COPIES;
use crate::scenario::{ACCEPT_ONE_COPY, LoadedScenario, Name, Scenario};
use crate::sizing::capacity::formula::traffic_directions;
use crate::sizing::results::proposal::{ChangeKind, Delay, Item, NewPart, PriceList};

/// The values to which a delay can be cut, in seconds.
const DELAY_STEPS: [u64; 3] = [30, 10, 5];
pub(super) const FAST_SWITCHOVER: Span = Span::from_secs(DELAY_STEPS[0]);

/// The size to which a small disk is enlarged.
const LARGE_DISK: Bytes = Bytes::new(20 << 30);
/// Larger disks than this do not fill up in an outage.
const SMALL_DISK: Bytes = Bytes::new(512 << 20);

/// Actions are applied in this order. It is also that of the effort, so the search tries first to do
/// without the first.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Action {
    Policy(&'static str),
    ActiveStandby(String),
    NewPart(Box<NewPart>),
    /// A load balancer, and its second LAN if it has a first.
    PairBalancer(String, Option<String>),
    /// Enlarges the disks of this size.
    LargerDisks(Bytes),
    SharedTrunk(String),
    SpreadClients,
    SharedNumber,
    AllPeers,
    SecondCopy,
    AcceptOneCopy,
    /// A source of batches, and the priority with which other faxes overtake them.
    LowerPriority(String, u8),
    /// Keeps so many lines of each server, or channels of each trunk, for callers.
    Reserve(Item, u32),
    /// The same for only these parts.
    ReserveOn(Item, u32, Vec<String>),
    RetryOnNextTrunk,
    T38Redundancy(String),
    Delay(Delay, Span),
    Overflow(String),
    ServiceCheck,
    Failover,
    /// A part, and its kind.
    AssumeRedundant(String, &'static str),
}

/// The effect of an action on a given site.
#[derive(Clone, Debug)]
pub(super) struct Edit {
    pub(super) kind: ChangeKind,
    /// The paths start at the root.
    pub(super) set: Vec<String>,
}

impl Edit {
    /// Returns the cost without lines and channels.
    pub(super) fn cost(&self, prices: &PriceList) -> f64 {
        match &self.kind {
            ChangeKind::NewPart(part) => prices.of(part.item),
            ChangeKind::PairedBalancer { .. } => prices.of(Item::Balancer),
            ChangeKind::LargerDisks { servers, .. } => servers.len() as f64 * prices.of(Item::Disk),
            _ => 0.0,
        }
    }
}

/// Returns the settings and wiring that cost nothing and seldom do harm. Some of them apply only once
/// the site has another part.
pub(super) fn free_actions(scenario: &Scenario) -> Vec<Action> {
    let [.., shortest] = DELAY_STEPS.map(Span::from_secs);
    let mut actions = vec![
        Action::SpreadClients,
        Action::SharedNumber,
        Action::AllPeers,
        Action::AcceptOneCopy,
        Action::RetryOnNextTrunk,
        Action::ServiceCheck,
        Action::Failover,
        Action::Delay(Delay::ClientFailover, shortest),
        Action::Delay(Delay::Rerouting, shortest),
    ];
    for (index, server) in scenario.servers.iter().enumerate() {
        if scenario.standby(index.into()).is_some() {
            actions.push(Action::ActiveStandby(server.name.clone()));
            actions.push(Action::Delay(
                Delay::Switchover { standby: server.name.clone() },
                FAST_SWITCHOVER,
            ));
        }
    }
    for (name, _) in scenario.load_balancers() {
        actions.push(Action::Overflow(name.clone()));
        actions.push(Action::Delay(Delay::HealthCheck { load_balancer: name.clone() }, shortest));
    }
    actions.extend(
        lower_priorities(scenario)
            .map(|(source, priority)| Action::LowerPriority(source, priority)),
    );
    actions.extend(scenario.trunks.iter().flat_map(|trunk| trunk_settings(&trunk.name)));
    actions
}

pub(super) fn trunk_settings(trunk: &str) -> [Action; 2] {
    let [.., shortest] = DELAY_STEPS.map(Span::from_secs);
    [
        Action::T38Redundancy(trunk.to_owned()),
        Action::Delay(Delay::TrunkCheck { trunk: trunk.to_owned() }, shortest),
    ]
}

/// Returns `site` after the sorted `actions`, and their edits. Skips those that do not apply, are not
/// permitted or give no valid scenario.
pub(super) fn apply(
    site: &LoadedScenario,
    actions: &[Action],
) -> (LoadedScenario, Vec<(Action, Edit)>) {
    let mut loaded = site.clone();
    let mut edits = Vec::new();
    for action in actions {
        let Some(edit) = action.edit(&loaded, &edits) else { continue };
        // The search checks a policy itself, because it also tries one that is not permitted.
        let is_permitted = matches!(action, Action::Policy(_))
            || edit.set.iter().all(|option| site.permits(option));
        if is_permitted && let Ok(changed) = loaded.with_overrides(&edit.set) {
            loaded = changed;
            edits.push((action.clone(), edit));
        }
    }
    match edits
        .iter()
        .find(|(_, edit)| new_parts::server_without_trunk(&loaded.scenario, edit).is_some())
    {
        Some((server, _)) => apply(site, &without(actions, server)),
        None => (loaded, edits),
    }
}

pub(super) fn without(actions: &[Action], dropped: &Action) -> Vec<Action> {
    actions.iter().filter(|action| *action != dropped).cloned().collect()
}

/// Returns the action that enlarges the smallest disks, if they may fill up.
pub(super) fn larger_disks(scenario: &Scenario) -> Option<Action> {
    let smallest = scenario.servers.iter().map(|server| server.disk).min()?;
    (smallest <= SMALL_DISK).then_some(Action::LargerDisks(smallest))
}

impl Action {
    pub(super) const fn is_purchase(&self) -> bool {
        matches!(self, Self::NewPart(_) | Self::PairBalancer(..) | Self::LargerDisks(_))
    }

    pub(super) fn new_part(&self) -> Option<&NewPart> {
        if let Self::NewPart(part) = self { Some(part) } else { None }
    }

    /// Returns whether both actions differ at most in the name of a new part.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::NewPart(own), Self::NewPart(other)) => {
                **own == NewPart { name: own.name.clone(), ..*other.clone() }
            }
            _ => self == other,
        }
    }

    /// Returns whether a free action can make a target fail, because it moves work or takes a risk.
    pub(super) const fn can_harm(&self) -> bool {
        matches!(
            self,
            Self::ActiveStandby(_)
                | Self::SpreadClients
                | Self::SharedNumber
                | Self::AllPeers
                | Self::AcceptOneCopy
                | Self::LowerPriority(..)
                | Self::RetryOnNextTrunk
                | Self::ServiceCheck
                | Self::Failover
        )
    }

    /// Returns the less demanding forms of the action, the mildest first.
    pub(super) fn milder_forms(&self) -> Vec<Self> {
        let Self::Delay(delay, time) = self else { return Vec::new() };
        let longer = DELAY_STEPS.into_iter().map(Span::from_secs).filter(|step| step > time);
        longer.map(|step| Self::Delay(delay.clone(), step)).collect()
    }

    /// Returns `None` if the action does not apply to `site`, which has the `earlier` edits.
    fn edit(&self, site: &LoadedScenario, earlier: &[(Self, Edit)]) -> Option<Edit> {
        let scenario = &site.scenario;
        let has_peers = scenario.servers.len() > 1 && !scenario.is_ideal_pool();
        let (kind, set) = match self {
            &Self::Policy(to) => {
                let has_queue = scenario.policy_named(to)?.assumptions().has_queue;
                let is_own_design = Scenario::is_own_design(to);
                (
                    ChangeKind::Policy { from: scenario.policy, to, has_queue, is_own_design },
                    vec![format!("policy={}", to)],
                )
            }
            Self::ActiveStandby(server) => return activate_standby(site, server),
            Self::NewPart(part) => return new_parts::add(site, part, earlier),
            Self::LargerDisks(from) => return enlarge_disks(site, *from),
            Self::PairBalancer(name, lan) => {
                return new_parts::pair_balancer(site, name, lan.as_ref());
            }
            &Self::Reserve(item, count) => {
                return reservations::reserve(site, (item, None), count, earlier);
            }
            Self::ReserveOn(item, count, parts) => {
                return reservations::reserve(site, (*item, Some(parts)), *count, earlier);
            }
            Self::LowerPriority(source, priority) => (
                ChangeKind::LowerPriority { source: source.clone() },
                vec![format!("traffic.{source}.priority={priority}")],
            ),
            Self::RetryOnNextTrunk => return retry_on_next_trunk(site),
            Self::SpreadClients => return spread_clients(site),
            Self::AllPeers => return complete_peers(site),
            Self::SharedTrunk(name) => return share_trunk(site, name),
            Self::SharedNumber => return share_number(site),
            Self::Delay(delay, time) => return shorten(scenario, delay, *time),
            Self::SecondCopy
                if has_peers
                    && scenario.is_hardened()
                    && scenario.policy_named(scenario.policy)?.assumptions().copies < 2 =>
            {
                // Otherwise a lone survivor would meet a target on lost faxes by accepting none.
                (ChangeKind::SecondCopy, vec![TWO_COPIES.to_owned(), ACCEPT_ONE_COPY.to_owned()])
            }
            Self::AcceptOneCopy if scenario.requires_second_copy() => {
                (ChangeKind::AcceptOneCopy, vec![ACCEPT_ONE_COPY.to_owned()])
            }
            Self::T38Redundancy(name) => {
                let index = scenario.trunks.iter().position(|trunk| trunk.name == *name)?;
                let set = scenario.redundancy_options(index.into())?;
                (
                    ChangeKind::T38Redundancy { trunk: name.clone() },
                    set.iter().map(|option| format!("trunks.{option}")).collect(),
                )
            }
            Self::Overflow(name)
                if scenario
                    .load_balancers()
                    .any(|(group, balancer)| group == name && !balancer.overflow) =>
            {
                (
                    ChangeKind::Overflow { load_balancer: name.clone() },
                    vec![format!("load-balancers.{name}.overflow=true")],
                )
            }
            Self::ServiceCheck if has_peers && !scenario.has_service_check() => {
                (ChangeKind::ServiceCheck, vec!["health-check=service".to_owned()])
            }
            Self::Failover if has_peers && !scenario.failover => {
                (ChangeKind::Failover, vec!["failover=true".to_owned()])
            }
            Self::AssumeRedundant(part, kind) if site.permits(part) => (
                ChangeKind::Redundant { parts: vec![part.clone()], kind },
                vec![site.append_option("assume-redundant", &[part])],
            ),
            _ => return None,
        };
        Some(Edit { kind, set })
    }
}

pub(super) fn active_servers(scenario: &Scenario) -> Vec<ServerId> {
    let all = (0..scenario.servers.len()).map(ServerId::from);
    all.filter(|&server| scenario.standby(server).is_none()).collect()
}

pub(super) fn server_id(scenario: &Scenario, name: &str) -> Option<ServerId> {
    scenario.servers.iter().position(|server| server.name == name).map(ServerId::from)
}

/// Formats `names` as a TOML list.
pub(super) fn name_list(names: &[String]) -> String {
    format!("['{}']", names.join("','"))
}

fn shorten(scenario: &Scenario, delay: &Delay, to: Span) -> Option<Edit> {
    let (path, from) = match delay {
        Delay::Switchover { standby } => (
            format!("servers.{standby}.switchover-time"),
            scenario.standby(server_id(scenario, standby)?)?.switchover_time,
        ),
        Delay::HealthCheck { load_balancer } => {
            let (_, balancer) =
                scenario.load_balancers().find(|(name, _)| *name == load_balancer)?;
            (
                format!("load-balancers.{load_balancer}.health-check-delay"),
                balancer.health_check_delay,
            )
        }
        Delay::TrunkCheck { trunk } => {
            let index = scenario.trunks.iter().position(|other| other.name == *trunk)?;
            (
                format!("trunks.{trunk}.health-check-delay"),
                scenario.trunk_check_delay(index.into())?,
            )
        }
        Delay::Rerouting => ("reroute-time".to_owned(), scenario.reroute_time()?),
        Delay::ClientFailover => ("failover-time".to_owned(), scenario.failover_time()),
    };
    // A smaller gain is not worth a change.
    (from * 2 >= to * 3).then(|| Edit {
        kind: ChangeKind::Delay { delay: delay.clone(), from, to },
        set: vec![format!("{path}={to}")],
    })
}

/// Another trunk is worth a retry only if one can fail calls while it seems to work.
fn retry_on_next_trunk(site: &LoadedScenario) -> Option<Edit> {
    let scenario = &site.scenario;
    let mut servers = Vec::new();
    let option = |table: &String| format!("servers.{table}.retry-on-next-trunk=true");
    for (index, server) in scenario.servers.iter().enumerate() {
        let trunks: Vec<_> = scenario.trunks_of(index.into()).map(Part::Trunk).collect();
        let can_help = scenario.has_trunk_errors()
            || trunks.iter().any(|&trunk| scenario.fails_silently(trunk));
        if can_help
            && trunks.len() > 1
            && !scenario.line_use(index.into()).retry_on_next_trunk
            && site.permits(&option(&server.name))
        {
            servers.push(server.name.clone());
        }
    }
    let set = site.tables_for("servers", &servers).iter().map(option).collect();
    (!servers.is_empty()).then_some(Edit { kind: ChangeKind::RetryOnNextTrunk { servers }, set })
}

fn enlarge_disks(site: &LoadedScenario, from: Bytes) -> Option<Edit> {
    let small = site.scenario.servers.iter().filter(|server| server.disk == from);
    let mut servers: Vec<_> = small.map(|server| server.name.clone()).collect();
    servers.retain(|server| site.permits(&format!("servers.{server}.disk")));
    let tables = site.tables_for("servers", &servers);
    let set = tables.iter().map(|table| format!("servers.{table}.disk={LARGE_DISK}")).collect();
    (!tables.is_empty())
        .then_some(Edit { kind: ChangeKind::LargerDisks { servers, from, to: LARGE_DISK }, set })
}

fn activate_standby(site: &LoadedScenario, server: &str) -> Option<Edit> {
    let role = site.scenario.standby(server_id(&site.scenario, server)?)?;
    let mut set = vec![format!("servers.{server}.standby-for=[]")];
    let load_balancers = join_load_balancers(site, server, &role.primaries, &mut set);
    Some(Edit {
        kind: ChangeKind::ActiveStandby { server: server.to_owned(), load_balancers },
        set,
    })
}

/// Adds the options with which `server` joins the load balancers of `others`, and returns their names.
pub(super) fn join_load_balancers(
    site: &LoadedScenario,
    server: &str,
    others: &[ServerId],
    set: &mut Vec<String>,
) -> Vec<String> {
    let mut names = Vec::new();
    for group in &site.scenario.load_balancers {
        let options = extend_load_balancer(site, &group.name, &[server.to_owned()]);
        if group.servers.iter().any(|member| others.contains(&member.id()))
            && options.iter().all(|option| site.permits(option))
        {
            set.extend(options);
            names.push(group.name.clone());
        }
    }
    names
}

/// New members get the lowest of any weights.
fn extend_load_balancer(site: &LoadedScenario, group: &str, servers: &[String]) -> Vec<String> {
    let mut set = vec![site.append_option(&format!("load-balancers.{group}.servers"), servers)];
    let balancer = site.scenario.load_balancers().find(|(name, _)| *name == group);
    if let Some(mut weights) = balancer.and_then(|(_, balancer)| balancer.weights.clone()) {
        let lowest = weights.iter().copied().min().unwrap_or(1);
        weights.resize(weights.len() + servers.len(), lowest);
        set.push(format!("load-balancers.{group}.weights={weights:?}"));
    }
    set
}

/// Lets every server answer every number. Existing load balancers stay in use, with their delays.
fn share_number(site: &LoadedScenario) -> Option<Edit> {
    let scenario = &site.scenario;
    let mut set = Vec::new();
    let mut load_balancers = Vec::new();
    let servers: Vec<_> = active_servers(scenario)
        .iter()
        .map(|&server| scenario.server_name(server).to_owned())
        .collect();
    let [_, has_incoming] = traffic_directions(scenario);
    if !has_incoming || servers.len() < 2 {
        return None;
    }
    let mut direct: Vec<_> = scenario.clients.iter().collect();
    for group in &scenario.load_balancers {
        let members: Vec<_> = group.servers.iter().map(Name::id).collect();
        direct.retain(|client| client.number.servers != members);
        let mut missing = servers.clone();
        missing
            .retain(|server| server_id(scenario, server).is_none_or(|id| !members.contains(&id)));
        let options = if missing.is_empty() {
            Vec::new()
        } else {
            extend_load_balancer(site, &group.name, &missing)
        };
        if options.iter().all(|option| site.permits(option)) {
            set.extend(options);
            load_balancers.push(group.name.clone());
        }
    }
    let mut clients: Vec<_> = direct.iter().map(|client| client.name.clone()).collect();
    clients.retain(|client| site.permits(&format!("clients.{client}.number")));
    let is_new = load_balancers.is_empty() && !clients.is_empty();
    if is_new && scenario.has_listed_numbers() {
        // No trunk would deliver it.
        return None;
    }
    if is_new {
        let name = site.unused_name("shared-number");
        set.push(format!("load-balancers.{name}={{servers={}}}", name_list(&servers)));
        load_balancers.push(name);
    }
    for table in site.tables_for("clients", &clients) {
        set.push(format!("clients.{table}.number='{}'", load_balancers[0]));
    }
    (!set.is_empty()).then_some(Edit {
        kind: ChangeKind::SharedNumber { load_balancers, is_new, servers, clients },
        set,
    })
}

/// Connects the servers that use other trunks, if they have the LAN and the failure domains of one that
/// uses this.
fn share_trunk(site: &LoadedScenario, name: &str) -> Option<Edit> {
    let scenario = &site.scenario;
    let trunk = scenario.trunks.iter().find(|trunk| trunk.name == name)?;
    let location = |server: ServerId| {
        (
            scenario.servers[server.index()].lan.id(),
            new_parts::domains_of(scenario, Part::Server(server)),
        )
    };
    let served: Vec<_> = trunk.servers.iter().flatten().map(|user| location(user.id())).collect();
    let mut added = Vec::new();
    for id in (0..scenario.servers.len()).map(ServerId::from) {
        if !trunk.is_used_by(id)
            && scenario.trunk_of(id).is_some()
            && served.contains(&location(id))
        {
            added.push(scenario.server_name(id).to_owned());
        }
    }
    let set = vec![site.append_option(&format!("trunks.{name}.servers"), &added)];
    (!added.is_empty()).then(|| Edit {
        kind: ChangeKind::SharedTrunk { trunk: name.to_owned(), servers: added },
        set,
    })
}

/// Clients and callers fail over only to the peers of their server.
fn complete_peers(site: &LoadedScenario) -> Option<Edit> {
    let all = &site.scenario.servers;
    let mut servers = Vec::new();
    let mut set = Vec::new();
    for server in all {
        let Some(listed) = server.peers.as_ref().filter(|peers| peers.len() + 1 < all.len()) else {
            continue;
        };
        let mut peers: Vec<_> = listed.iter().map(ToString::to_string).collect();
        for other in all {
            if other.name != server.name && !peers.contains(&other.name) {
                peers.push(other.name.clone());
            }
        }
        set.push(format!("servers.{}.peers={}", server.name, name_list(&peers)));
        servers.push(server.name.clone());
    }
    (!set.is_empty()).then_some(Edit { kind: ChangeKind::AllPeers { servers }, set })
}

/// Moves clients to the servers that have none, so that a crash holds up fewer faxes.
fn spread_clients(site: &LoadedScenario) -> Option<Edit> {
    let scenario = &site.scenario;
    let mut set = Vec::new();
    let mut moves = Vec::new();
    let mut counts = vec![0; scenario.servers.len()];
    for client in &scenario.clients {
        counts[client.servers[0].index()] += 1;
    }
    let mut unused = active_servers(scenario);
    unused.retain(|server| counts[server.index()] == 0);
    for client in scenario.clients.iter().rev() {
        let to = unused.iter().copied().min_by_key(|server| counts[server.index()])?;
        let option = format!("clients.{}.server='{}'", client.name, scenario.server_name(to));
        if let [from] = client.servers[..]
            && counts[from.index()] > counts[to.index()] + 1
            && site.permits(&option)
        {
            counts[from.index()] -= 1;
            counts[to.index()] += 1;
            set.push(option);
            if scenario.servers[to.index()].lan.id() != client.lan.id() {
                // By default, a client is on the LAN of its server.
                set.push(format!("clients.{}.lan='{}'", client.name, client.lan));
            }
            moves.insert(
                0,
                [&client.name, scenario.server_name(from), scenario.server_name(to)]
                    .map(str::to_owned),
            );
        }
    }
    (!set.is_empty()).then_some(Edit { kind: ChangeKind::MovedClients(moves), set })
}
