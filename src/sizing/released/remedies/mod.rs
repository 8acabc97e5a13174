//! The remedies of model revision 6, in the order in which their cases are numbered.

pub(super) mod revision5;

use crate::experiment::design::path_of;
use crate::ids::parts::Part;
use crate::scenario::{LoadedScenario, Scenario};
use crate::sizing::design::Remedy;
use crate::sizing::failures::selection::Failure;
use crate::sizing::results::failover::TWO_COPIES;
use crate::units::Span;

const FAILOVER: &str = "failover=true";
const SERVICE_CHECK: &str = "health-check=service";
const HARDENED: &str = "rules=hardened";
const SECOND_COPY: &str = "a second copy";
const ONE_MORE_SERVER: &str = "one more server";
const WITH_FAILOVER: &str = ", with failover";
const WITH_HARDENED: &str = ", with the policy hardened";
/// The value to which a longer delay in reacting to a failure is cut.
const SHORT_DELAY: Span = Span::from_secs(30);

impl Remedy {
    fn new(description: &str, set: Vec<String>) -> Self {
        Self { description: description.to_owned(), set }
    }

    fn failover() -> Self {
        Self::new("failover", vec![FAILOVER.to_owned()])
    }

    fn hardened() -> Self {
        Self::new("the policy hardened", vec![HARDENED.to_owned()])
    }

    /// If the remedy puts a new server on another LAN, adds that server to the LAN's failure domains.
    /// This matters only for other failures than the one that the remedy is for.
    pub(super) fn in_domains_of_its_lan(mut self, scenario: &Scenario) -> Self {
        let moved = self.set.iter().find_map(|option| option.split_once(".lan="));
        let Some((server, lan)) = moved.map(|(server, lan)| (server.to_owned(), lan.to_owned()))
        else {
            return self;
        };
        for domain in scenario.failure_domains() {
            let mut parts: Vec<_> =
                domain.parts.iter().map(|it| scenario.component(*it).path()).collect();
            if parts.contains(&lan) {
                parts.push(server.clone());
                self.set.push(format!(
                    "failure-domains.{}.parts=['{}']",
                    domain.name,
                    parts.join("','")
                ));
            }
        }
        self
    }

    /// Puts each new part that is in no failure domain into one that `failure` leaves working.
    pub(super) fn in_a_domain(mut self, loaded: &LoadedScenario, failure: &Failure) -> Self {
        let domains = loaded.scenario.failure_domains().iter();
        let working = domains
            .filter(|domain| !failure.names.contains(&domain.name) && loaded.permits(&domain.name));
        let Some(domain) = working.min_by_key(|domain| !domain.parts.contains(&failure.parts[0]))
        else {
            return self;
        };
        let path = format!("failure-domains.{}.parts", domain.name);
        for option in self.set.clone().iter().filter(|option| option.ends_with('}')) {
            let name = path_of(option).rsplit('.').next().unwrap_or_default();
            let Ok(changed) = loaded.with_overrides(&self.set) else { break };
            let mut placed =
                changed.scenario.failure_domains().iter().flat_map(|domain| &domain.parts);
            let mut lans = changed.scenario.place_of(name).iter();
            let can_join = domain.parts.contains(&failure.parts[0])
                || lans.all(|&lan| domain.parts.contains(&Part::Lan(lan)));
            if can_join && placed.all(|part| part.owner(&changed.scenario) != name) {
                self.set.retain(|option| path_of(option) != path);
                self.set.push(changed.append_option(&path, &[name]));
            }
        }
        self
    }

    /// Adds failover if it is off, because the change is of little use without it.
    fn with_failover(mut self, scenario: &Scenario) -> Self {
        if !scenario.failover {
            self.description += WITH_FAILOVER;
            self.set.insert(0, FAILOVER.to_owned());
        }
        self
    }
}

/// Returns the remedies that can affect `failure`, and that `[design]` permits.
pub(super) fn propose(loaded: &LoadedScenario, failure: &Failure) -> Vec<Remedy> {
    let (scenario, parts) = (&loaded.scenario, &failure.parts);
    let is_failed = |index: &usize| parts.iter().any(|it| it.server() == Some((*index).into()));
    let servers: Vec<_> = (0..scenario.servers.len()).filter(is_failed).collect();
    let is_failed = |index: &usize| parts.contains(&Part::Trunk((*index).into()));
    let trunks: Vec<_> = (0..scenario.trunks.len()).filter(is_failed).collect();
    let has_survivors = scenario.servers.len() > servers.len().max(1);
    let can_fail_over = can_fail_over(scenario, failure);
    let has_route = |index: usize| {
        let mut own_trunks = scenario.trunks_of(index.into()).peekable();
        own_trunks.peek().is_none() || own_trunks.any(|it| !trunks.contains(&it.index()))
    };
    // A new part must not share the failure.
    let avoided = Some(failure);
    let mut remedies = Vec::new();
    if has_survivors && (0..scenario.servers.len()).any(has_route) {
        remedies.extend(policy_changes(scenario, parts));
    }
    if can_fail_over {
        remedies.extend(has_survivors.then(|| more_lines(loaded, &servers, failure)));
        if trunks.is_empty() {
            remedies.extend(more_channels(scenario, &stranded_trunks(scenario, &servers)));
        }
        remedies.push(one_more_server(loaded, servers[0], avoided));
        remedies = remedies.into_iter().map(|it| it.with_failover(scenario)).collect();
        if has_survivors && !scenario.failover {
            remedies.insert(0, Remedy::failover());
        }
    } else if let (Some(&server), false) = (servers.first(), has_survivors) {
        let mut remedy = one_more_server(loaded, server, avoided);
        if loaded.permits(HARDENED) {
            remedy.description += WITH_HARDENED;
            remedy.set.push(HARDENED.to_owned());
        } else if !scenario.is_hardened() {
            remedy.description += " and a health check of the service";
            remedy.set.push(SERVICE_CHECK.to_owned());
            remedy = remedy.with_failover(scenario);
        }
        remedies.push(remedy);
    }
    if let Some(&trunk) = trunks.first() {
        let copy = copy_option(loaded, "trunks", &scenario.trunks[trunk].name, "backup", &[]);
        let description = if scenario.trunks.len() == 1 { "a second" } else { "one more" };
        remedies.push(Remedy::new(&format!("{description} trunk"), vec![copy]));
        remedies.extend(more_channels(scenario, &trunks));
        if can_fail_over {
            // A new server may have no working trunk, and a new trunk no working server.
            let mut both = one_more_server(loaded, servers[0], avoided);
            both.description = format!("{} and {description} trunk", both.description);
            let name = &scenario.trunks[trunk].name;
            both.set.push(copy_option(loaded, "trunks", name, "backup", &["servers"]));
            remedies.push(both.with_failover(scenario));
        }
    }
    remedies.extend(faster_rerouting(scenario, &servers, &trunks));
    remedies.extend(t38_redundancy(scenario, &trunks));
    for part in parts.iter().filter(|it| matches!(it, Part::Bridge(_))) {
        let copy = copy_option(loaded, "bridges", part.owner(scenario), "backup", &[]);
        remedies.push(Remedy::new("a second bridge", vec![copy]));
    }
    remedies.splice(0..0, client_settings(scenario, failure, has_survivors));
    if servers.iter().any(|&server| !loaded.permits_copy_of(&scenario.servers[server].name)) {
        remedies.retain(|remedy| !remedy.description.starts_with(ONE_MORE_SERVER));
    }
    remedies.retain(|remedy| remedy.set.iter().all(|option| loaded.permits(option)));
    remedies
}

/// Returns the settings that make clients and routes leave the failed parts, or do so sooner.
fn client_settings(scenario: &Scenario, failure: &Failure, has_survivors: bool) -> Vec<Remedy> {
    let (parts, mut remedies) = (&failure.parts, Vec::new());
    let is_network = parts.iter().all(|part| part.is_network());
    if is_network && has_survivors && scenario.lans.len() > 1 && !scenario.failover {
        remedies.push(Remedy::failover());
    }
    if failure.impairs_some_servers(scenario)
        && !scenario.has_service_check()
        && !scenario.is_ideal_pool()
    {
        let set = vec![SERVICE_CHECK.to_owned()];
        remedies.push(Remedy::new("a health check of the service", set).with_failover(scenario));
    }
    if has_survivors && scenario.failover_time() > SHORT_DELAY {
        remedies
            .push(Remedy::new("a faster failover", vec![format!("failover-time={SHORT_DELAY}")]));
    }
    if parts.iter().any(|part| part.is_network()) && scenario.reroute_time() > Some(SHORT_DELAY) {
        remedies.push(Remedy::new("faster rerouting", vec![format!("reroute-time={SHORT_DELAY}")]));
    }
    remedies
}

/// Without a service check, a server with a failed disk keeps its callers and clients.
fn can_fail_over(scenario: &Scenario, failure: &Failure) -> bool {
    (0..scenario.servers.len()).any(|index| {
        [Part::Server, Part::Unit].iter().any(|part| failure.parts.contains(&part(index.into())))
            || scenario.has_service_check() && failure.parts.contains(&Part::Storage(index.into()))
    })
}

/// Gives T.38 with redundancy to the trunks that have not `failed`, and whose packet loss drops calls.
fn t38_redundancy(scenario: &Scenario, failed: &[usize]) -> Option<Remedy> {
    let (mut names, mut set) = (Vec::new(), Vec::new());
    for (index, trunk) in scenario.trunks.iter().enumerate().filter(|it| !failed.contains(&it.0)) {
        if let Some(options) = scenario.redundancy_options(index.into()) {
            names.push(trunk.name.as_str());
            set.extend(options);
        }
    }
    (!set.is_empty())
        .then(|| Remedy::new(&format!("T.38 redundancy on {}", names.join(" and ")), set))
}

/// Returns the changes to standbys and load balancers that move calls away from the failed `servers`
/// and `trunks` sooner.
fn faster_rerouting(scenario: &Scenario, servers: &[usize], trunks: &[usize]) -> Vec<Remedy> {
    let loses_trunk = |server| scenario.trunks_of(server).any(|it| trunks.contains(&it.index()));
    let mut remedies = Vec::new();
    for (name, balancer) in scenario.load_balancers() {
        let has_failed_server = balancer.servers.iter().any(|it| servers.contains(&it.index()));
        let has_failed_trunk = balancer.servers.iter().copied().any(loses_trunk);
        if !balancer.overflow && (has_failed_server || has_failed_trunk) {
            let set = vec![format!("{name}.overflow=true")];
            remedies.push(Remedy::new(&format!("overflow in {name}"), set));
        }
        if (has_failed_server || has_failed_trunk && scenario.has_service_check())
            && balancer.health_check_delay > SHORT_DELAY
        {
            let set = vec![format!("{name}.health-check-delay={SHORT_DELAY}")];
            remedies.push(Remedy::new(&format!("a faster health check in {name}"), set));
        }
    }
    for (index, server) in scenario.servers.iter().enumerate() {
        let standby = scenario
            .standby(index.into())
            .filter(|it| it.primaries.iter().any(|primary| servers.contains(&primary.index())));
        if standby.is_some_and(|it| it.switchover_time > SHORT_DELAY) {
            let set = vec![format!("{}.switchover-time={SHORT_DELAY}", server.name)];
            remedies.push(Remedy::new(&format!("a faster switchover to {}", server.name), set));
        }
    }
    remedies
}

/// Returns the change to `hardened`, and to a second copy if stored faxes are at risk.
fn policy_changes(scenario: &Scenario, parts: &[Part]) -> Vec<Remedy> {
    let is_hardened = scenario.is_hardened();
    let policy = Vec::from_iter((!is_hardened).then(|| HARDENED.to_owned()));
    let mut remedies = Vec::new();
    if !is_hardened {
        remedies.push(Remedy::hardened());
    }
    let has_one_copy = scenario.rules_of("hardened").is_some_and(|it| it.assumptions().copies < 2);
    let holds_faxes = |part: &Part| matches!(part, Part::Server(id) | Part::Storage(id) if *id != scenario.queue_id());
    if has_one_copy && parts.iter().any(holds_faxes) {
        let set = policy.into_iter().chain([TWO_COPIES.to_owned()]).collect();
        remedies.push(Remedy::new(SECOND_COPY, set));
    }
    remedies
}

/// Divides the lines of the `failed` servers among the others. The failed ones get more lines too
/// if they stand for identical ones, since any of these may be a survivor.
fn more_lines(loaded: &LoadedScenario, failed: &[usize], failure: &Failure) -> Remedy {
    let servers = &loaded.scenario.servers;
    let lost_lines: u32 = failed.iter().map(|&index| servers[index].lines).sum();
    let extra = lost_lines.div_ceil((servers.len() - failed.len()) as u32);
    let grows = |index: &usize| !failed.contains(index) || !failure.identical.is_empty();
    let mut set = Vec::new();
    for server in (0..servers.len()).filter(grows).map(|index| &servers[index]) {
        let option = |name: &str| format!("{name}.lines={}", server.lines + extra);
        // A member with lines of its own would not inherit the group's.
        let group = loaded.server_group(&server.name).filter(|&(group, _)| {
            !failure.identical.is_empty() && !loaded.has_member_tables(group)
        });
        let option = option(group.map_or(&server.name, |(group, _)| group));
        if !set.contains(&option) {
            set.push(option);
        }
    }
    let noun = if extra == 1 { "line" } else { "lines" };
    Remedy::new(&format!("{extra} more {noun} on each survivor"), set)
}

/// Returns the trunks that only the `failed` servers use.
fn stranded_trunks(scenario: &Scenario, failed: &[usize]) -> Vec<usize> {
    let is_stranded = |trunk: &usize| {
        let users = scenario.trunks[*trunk].servers.as_ref();
        users.is_some_and(|users| users.iter().all(|it| failed.contains(&it.id().index())))
    };
    (0..scenario.trunks.len()).filter(is_stranded).collect()
}

/// Divides the channels of the `failed` trunks among the others, if there are any.
fn more_channels(scenario: &Scenario, failed: &[usize]) -> Option<Remedy> {
    let trunks = &scenario.trunks;
    let survivors: Vec<_> = (0..trunks.len()).filter(|index| !failed.contains(index)).collect();
    if survivors.is_empty() || failed.is_empty() {
        return None;
    }
    let lost_channels: u32 = failed.iter().map(|&index| trunks[index].channels).sum();
    let extra = lost_channels.div_ceil(survivors.len() as u32);
    let option = |&index: &usize| {
        format!("{}.channels={}", trunks[index].name, trunks[index].channels + extra)
    };
    let noun = if extra == 1 { "channel" } else { "channels" };
    let description = format!("{extra} more {noun} on each other trunk");
    Some(Remedy::new(&description, survivors.iter().map(option).collect()))
}

/// Adds a server like the one at `index`: to its group, or else as a copy without clients that
/// joins its hunt groups, trunks, failure domains and peers. It stays out of the domains and LANs
/// that are down in `avoided`, and gets a trunk that is not.
fn one_more_server(loaded: &LoadedScenario, index: usize, avoided: Option<&Failure>) -> Remedy {
    let scenario = &loaded.scenario;
    let server = &scenario.servers[index];
    let is_down = |part| avoided.is_some_and(|failure| failure.parts.contains(&part));
    let is_avoided = |name: &String| avoided.is_some_and(|failure| failure.names.contains(name));
    let other_lan = (0..scenario.lans.len()).find(|&lan| !is_down(Part::Lan(lan.into())));
    let other_lan = other_lan.filter(|_| is_down(Part::Lan(server.lan.id())));
    if let Some((group, count)) = loaded.server_group(&server.name) {
        let set = vec![format!("{group}.count={}", count + 1)];
        let failed_parts = |scenario: &Scenario| {
            let domains = scenario.failure_domains().iter().filter(|it| is_avoided(&it.name));
            domains.map(|domain| domain.parts.len()).sum::<usize>()
        };
        let is_unsuitable = |grown: LoadedScenario| {
            failed_parts(&grown.scenario) > failed_parts(scenario)
                || grown.added_server_without_trunk(scenario).is_some()
        };
        let is_unsuitable =
            avoided.is_some() && loaded.with_overrides(&set).is_ok_and(is_unsuitable);
        if !is_unsuitable && other_lan.is_none() {
            return Remedy::new(ONE_MORE_SERVER, set);
        }
    }
    let (spare, id) = (loaded.unused_name("spare"), index.into());
    let mut set = vec![copy_option(loaded, "servers", &server.name, "spare", &["peers", "proxy"])];
    set.extend(other_lan.map(|lan| format!("{spare}.lan={}", scenario.lans[lan].name)));
    let list = |names: &mut dyn Iterator<Item = String>| {
        format!("['{}']", names.collect::<Vec<_>>().join("','"))
    };
    let mut append = |path: String, names: &mut dyn Iterator<Item = String>| {
        set.push(format!("{path}={}", list(&mut names.chain([spare.clone()]))));
    };
    for group in &scenario.hunt_groups {
        if group.servers.iter().any(|it| it.id() == id) {
            let path = format!("{}.servers", group.name);
            append(path, &mut group.servers.iter().map(ToString::to_string));
        }
    }
    let mut trunks: Vec<_> = scenario.trunks_of(id).collect();
    if !trunks.is_empty() && trunks.iter().all(|&trunk| is_down(Part::Trunk(trunk))) {
        let all = (0..scenario.trunks.len()).map(Into::into);
        trunks.extend(all.filter(|&trunk| !is_down(Part::Trunk(trunk))).take(1));
    }
    for trunk in trunks.iter().map(|trunk| &scenario.trunks[trunk.index()]) {
        if let Some(users) = &trunk.servers {
            append(format!("{}.servers", trunk.name), &mut users.iter().map(ToString::to_string));
        }
    }
    for domain in scenario.failure_domains() {
        if domain.parts.contains(&Part::Server(id)) && !is_avoided(&domain.name) {
            let mut parts = domain.parts.iter().map(|part| scenario.component(*part).path());
            append(format!("failure-domains.{}.parts", domain.name), &mut parts);
        }
    }
    // The copy's peers are all other servers, and some policies need peers to be mutual.
    for other in &scenario.servers {
        if let Some(peers) = &other.peers {
            append(format!("{}.peers", other.name), &mut peers.iter().map(ToString::to_string));
        }
    }
    for (name, balancer) in scenario.load_balancers() {
        let position = balancer.servers.iter().position(|it| *it == id);
        if let (Some(weights), Some(position)) = (&balancer.weights, position) {
            set.push(format!(
                "{name}.weights={:?}",
                [&weights[..], &weights[position..=position]].concat()
            ));
        }
    }
    // The default for a client's server is the only one, which will no longer exist.
    if scenario.servers.len() == 1 {
        let clients = loaded.clients_with_default_server();
        set.extend(clients.iter().map(|client| format!("{client}.server={}", server.name)));
    }
    Remedy::new(ONE_MORE_SERVER, set)
}

/// Returns the option that adds a copy of the entity `original` to `section`, without the keys
/// `omitted`. The copy is called `name` if that is free.
fn copy_option(
    loaded: &LoadedScenario,
    section: &str,
    original: &str,
    name: &str,
    omitted: &[&str],
) -> String {
    loaded.copy_option(section, original, &loaded.unused_name(name), omitted)
}
