//! The keys that turn a hunt group into a load balancer for incoming calls. They follow the
//! dispatcher module of the SIP proxy Kamailio 5.6, whose algorithm numbers are given below.

use super::extensions::named_tables;
use super::redundancy::CheckDepth;
use super::root::Scenario;
use crate::ids::{ServerId, TerminalId};
use crate::ordering::CompactMap;
use crate::scenario::content_hash::has_content;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::parsers::{boolean, choice, integer, list, quantity};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::{Extensible as _, section};
use crate::scenario::syntax::tree::{Node, Table, Value};
use crate::units::Span;

section! {
    /// How a hunt group distributes its calls.
    pub(crate) struct LoadBalancer => Self, check_weights {
        /// Incoming load balancing, as by a SIP proxy: which server is offered a call first.
        /// "weighted" takes turns in proportion to `weights`, "weighted-random" draws by them, and
        /// "least-busy" picks the fewest incoming calls. Ignored by `ideal-pool`, like the keys
        /// below.
        routing: Routing = choice(&Routing::NAMES), default r#""ordered""#;
        /// For weighted routing: one weight for each of `servers`. Default: their lines.
        weights: Option<Vec<u32>> = list(integer(1, 10_000)), optional;
        /// Whether a call that a server rejects, for lack of a line, a channel or a working fax
        /// modem, overflows to the next servers in the list. If so, it can reach any free port.
        overflow: bool = boolean(), default "true";
        /// Time until the load balancer's health check notices that a server has crashed, hangs, is unreachable
        /// or fails a service check. Until then, calls are still routed to it.
        health_check_delay: Span = quantity("0 s", "30 d"), default r#""0 s""#;
        /// Time until the health check returns a repaired server to the rotation.
        return_delay: Span = quantity("0 s", "30 d"), default r#""0 s""#;
    } with {
        /// The servers of the hunt group.
        servers: Vec<ServerId>,
    }
}

/// The rule that picks the server to which a call is offered first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Routing {
    /// Algorithm 8.
    Ordered,
    /// Algorithm 4.
    RoundRobin,
    /// Evenly interleaved turns: algorithm 4 with a server listed once for each unit of weight.
    Weighted,
    /// Algorithm 11, which cycles through a shuffled table of 100 turns.
    WeightedRandom,
    /// Algorithm 10.
    LeastBusy,
    /// Algorithm 6.
    Random,
}

has_content!(variants of Routing {
    Ordered, RoundRobin, Weighted, WeightedRandom, LeastBusy, Random
});

impl Routing {
    pub(crate) const NAMES: [(&'static str, Self); 6] = [
        ("ordered", Self::Ordered),
        ("round-robin", Self::RoundRobin),
        ("weighted", Self::Weighted),
        ("weighted-random", Self::WeightedRandom),
        ("least-busy", Self::LeastBusy),
        ("random", Self::Random),
    ];
}

impl LoadBalancer {
    /// Returns whether calls simply take the first free line, as in a hunt group without any of
    /// the keys.
    fn is_plain(&self) -> bool {
        self.routing == Routing::Ordered
            && self.overflow
            && self.health_check_delay == Span::ZERO
            && self.return_delay == Span::ZERO
    }

    /// Returns the weight of each server under weighted routing.
    pub(crate) fn effective_weights(&self, scenario: &Scenario) -> Vec<u32> {
        let lines = || self.servers.iter().map(|it| scenario.servers[it.index()].lines).collect();
        self.weights.clone().unwrap_or_else(lines)
    }
}

/// The hunt groups that balance load, and the numbers that lead to them. A
/// [`PhoneNumber`](crate::scenario::PhoneNumber) cannot tell which group it came from.
#[derive(Clone, Debug, Default, PartialEq)]
pub(in crate::scenario) struct LoadBalancers {
    /// Each with the name of its hunt group.
    pub(super) all: Vec<(String, LoadBalancer)>,
    /// Indices in `all`; see [`groups_by_number`].
    by_number: CompactMap<(String, usize), usize>,
}

has_content!(struct LoadBalancers { all, by_number });

impl LoadBalancers {
    pub(in crate::scenario) fn read(
        scenario: &Scenario,
        check: CheckDepth,
        root: &Table,
        reader: &ScenarioReader,
    ) -> Result<Self, ScenarioError> {
        let mut all = Vec::new();
        let tables = named_tables(root, EntityKind::HuntGroup);
        for (group, (_, table)) in scenario.hunt_groups.iter().zip(tables) {
            let mut balancer = LoadBalancer::read_fields(table, reader)?;
            balancer.servers = group.servers.iter().map(crate::scenario::Name::id).collect();
            if !balancer.is_plain() || check == CheckDepth::Service {
                all.push((group.name.clone(), balancer));
            }
        }
        let names: Vec<_> = all.iter().map(|(name, _)| name).collect();
        let by_number = groups_by_number(scenario, root, &names);
        Ok(Self { all, by_number })
    }

    /// Returns the index of the balancer behind a number, unless a program has since given that
    /// number other `servers`.
    fn find(&self, name: &str, position: usize, servers: &[ServerId]) -> Option<usize> {
        let index = *self.by_number.get(&(name.to_owned(), position))?;
        (self.all[index].1.servers == servers).then_some(index)
    }
}

/// Returns the index in `groups` of each number that is one of them. The key is a client's name and 0, or
/// a traffic source's name and the one-based position in its `other-numbers`.
pub(super) fn groups_by_number(
    scenario: &Scenario,
    root: &Table,
    groups: &[&String],
) -> CompactMap<(String, usize), usize> {
    let mut by_number = CompactMap::new();
    let mut add = |name: &str, position: usize, node: &Node| {
        let Value::Text(group) = &node.value else { return };
        if let Some(index) = groups.iter().position(|&name| name == group) {
            by_number.insert((name.to_owned(), position), index);
        }
    };
    for (name, table) in named_tables(root, EntityKind::Terminal) {
        if let Some(node) = table.get("number") {
            add(name, 0, node);
        }
    }
    for (traffic, table) in scenario.traffic.iter().zip(root.tables(EntityKind::Traffic.key())) {
        if let Some(Value::List(nodes)) = table.get("other-numbers").map(|node| &node.value) {
            (1..).zip(nodes).for_each(|(position, node)| add(&traffic.name, position, node));
        }
    }
    by_number
}

impl Scenario {
    /// Returns the hunt groups that do more than take the first free line, with their names.
    pub(crate) fn load_balancers(&self) -> &[(String, LoadBalancer)] {
        &self.settings.extensions.load_balancers.all
    }

    /// Returns the load balancer behind the number of `terminal`, if there is one.
    pub(crate) fn load_balancer(&self, terminal: TerminalId) -> Option<&LoadBalancer> {
        Some(&self.load_balancers()[self.balancer_of_terminal(terminal)?].1)
    }

    /// Like [`Self::load_balancer`], but returns the index in [`Self::load_balancers`].
    pub(crate) fn balancer_of_terminal(&self, terminal: TerminalId) -> Option<usize> {
        let terminal = &self.terminals[terminal.index()];
        self.settings.extensions.load_balancers.find(&terminal.name, 0, &terminal.number.servers)
    }

    /// Like [`Self::balancer_of_terminal`], for each of the `other-numbers` of a traffic source.
    pub(crate) fn balancers_of_traffic(&self, source: usize) -> Vec<Option<usize>> {
        let (balancers, traffic) =
            (&self.settings.extensions.load_balancers, &self.traffic[source]);
        let numbers = (1..).zip(&traffic.other_numbers);
        numbers.map(|(position, it)| balancers.find(&traffic.name, position, &it.servers)).collect()
    }
}

fn check_weights(
    balancer: LoadBalancer,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<LoadBalancer, ScenarioError> {
    if let (Some(weights), Some(Value::List(servers))) =
        (&balancer.weights, table.get("servers").map(|node| &node.value))
        && weights.len() != servers.len()
    {
        let message = format!(
            "expected one weight for each server of the load balancer ({}), found {}",
            servers.len(),
            weights.len()
        );
        return Err(reader.error_at_keys(table, &["weights"], &message));
    }
    Ok(balancer)
}

/// Returns a warning for each load balancer with weights that its routing does not use.
pub(in crate::scenario) fn weight_warnings(reader: &ScenarioReader) -> Vec<ScenarioError> {
    let mut warnings = Vec::new();
    for (name, table) in named_tables(reader.root, EntityKind::HuntGroup) {
        let routing = table.get("routing").map(|node| &node.value);
        let is_weighted =
            matches!(routing, Some(Value::Text(text)) if text.starts_with("weighted"));
        if table.get("weights").is_some() && !is_weighted {
            let message = format!(
                "the routing of `{name}` ignores `weights`; set `routing = \"weighted\"`, or remove `weights`"
            );
            warnings.push(reader.error_at_keys(table, &["weights"], &message));
        }
    }
    warnings
}
