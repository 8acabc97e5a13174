//! Recognises failures that are the same apart from names, such as those of two identical servers.
//!
//! The scenario is a graph. Each entity is a node labelled with its settings, and each mention of
//! another entity is an edge labelled with its key and its position in the list. Two failures are
//! identical if a renaming of the entities maps the graph onto itself and one failure onto the
//! other. The graph is read from the file's tables, so that a new key counts without being listed
//! here.

use std::fmt::Write as _;

use super::syntax::groups;
use super::syntax::kind::EntityKind;
use super::syntax::tree::{Node, Table, Value};
use super::{Arrivals, LoadedScenario, PeerTopology, Scenario};
use crate::base::ids::Part;
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::protocol::Assumptions;
use crate::scenario::syntax::entity_tables::named_tables;

/// The kinds of entity that are nodes, apart from traffic sources.
const KINDS: [EntityKind; 8] = [
    EntityKind::Lan,
    EntityKind::Bridge,
    EntityKind::Server,
    EntityKind::Queue,
    EntityKind::LoadBalancer,
    EntityKind::Trunk,
    EntityKind::Client,
    EntityKind::Facsimile,
];

/// A scenario's entities and the references between them.
#[derive(Debug, Default)]
pub(crate) struct NetworkGraph {
    /// The index of each named node.
    nodes: CompactMap<String, usize>,
    labels: Vec<u64>,
    /// Each edge is `(from, label, to)`.
    edges: Vec<(usize, u64, usize)>,
    /// The number that stands for each label's text.
    label_numbers: CompactMap<String, u64>,
    likeness: Likeness,
}

/// The differences that a graph ignores.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Likeness {
    /// Only names.
    #[default]
    Identical,
    /// Also the order of the servers in load balancers that spread calls evenly.
    Lookalike,
    /// Also their order in the policy.
    Approximate,
}

impl NetworkGraph {
    pub(crate) fn new(loaded: &LoadedScenario) -> Self {
        Self::build(loaded, Likeness::Identical)
    }

    pub(crate) fn of_lookalikes(loaded: &LoadedScenario) -> Self {
        Self::build(loaded, Likeness::Lookalike)
    }

    /// Creates a graph in which failures are equal if they are much alike.
    pub(crate) fn approximate(loaded: &LoadedScenario) -> Self {
        Self::build(loaded, Likeness::Approximate)
    }

    fn build(loaded: &LoadedScenario, likeness: Likeness) -> Self {
        let scenario = &loaded.scenario;
        let (root, _) = groups::expand(loaded.root());
        let mut graph = Self { likeness, ..Self::default() };
        let mut entities = Vec::new();
        for kind in KINDS {
            for (name, table) in named_tables(&root, kind) {
                graph.nodes.insert(name.to_owned(), entities.len());
                entities.push((kind, name, table));
            }
        }
        let traffic = root.tables(EntityKind::Traffic.key()).zip(&scenario.traffic);
        let traffic = traffic.filter(|(_, source)| source.active);
        entities.extend(traffic.map(|(table, _)| (EntityKind::Traffic, "", table)));
        for (node, (kind, name, table)) in entities.into_iter().enumerate() {
            let is_alike = likeness == Likeness::Approximate && kind == EntityKind::Server;
            let name = if !is_alike && is_distinct(kind, scenario) { name } else { "" };
            let mut label = format!("{} {name} ", kind.key());
            graph.read_table(node, kind, table, &mut label);
            let label = graph.number(&label);
            graph.labels.push(label);
        }
        graph.add_implied_edges(scenario);
        graph
    }

    pub(crate) fn has_node(&self, name: &str) -> bool {
        self.nodes.contains_key(name)
    }

    fn number(&mut self, label: &str) -> u64 {
        let next = self.label_numbers.len() as u64;
        *self.label_numbers.entry(label.to_owned()).or_insert(next)
    }

    /// Adds an edge to the entity called `name`. Returns `false` if there is no such entity.
    fn add_edge(&mut self, from: usize, label: &str, name: &str) -> bool {
        let Some(&to) = self.nodes.get(name) else { return false };
        let label = self.number(label);
        self.edges.push((from, label, to));
        true
    }

    /// Adds the references in an entity's table as edges, and appends all else to `label`.
    fn read_table(&mut self, node: usize, kind: EntityKind, table: &Table, label: &mut String) {
        let is_circulation = matches!(
            table.get("service").map(|service| &service.value),
            Some(Value::Text(service)) if service == "circulation"
        );
        let mut entries: Vec<_> = table.entries.iter().collect();
        entries.stable_sort_by(|a, b| a.key.cmp(&b.key));
        for entry in entries {
            let is_ordered = match (kind, entry.key.as_str()) {
                // `add_implied_edges` links servers with their trunks.
                (EntityKind::Traffic, "name") | (EntityKind::Trunk, "servers") => continue,
                (EntityKind::Bridge, "joins")
                | (EntityKind::Traffic, "from")
                | (_, "lan" | "numbers") => false,
                (EntityKind::Traffic, "to") => is_circulation,
                (EntityKind::LoadBalancer, "servers") => {
                    self.likeness == Likeness::Identical || !spreads_calls_evenly(table)
                }
                _ => true,
            };
            let items: &[Node] = match &entry.node.value {
                Value::List(items) => items,
                _ => std::slice::from_ref(&entry.node),
            };
            let _ = write!(label, "{}=", entry.key);
            for (position, item) in items.iter().enumerate() {
                let edge = format!("{} {}", entry.key, if is_ordered { position } else { 0 });
                if !matches!(&item.value, Value::Text(name) if self.add_edge(node, &edge, name)) {
                    let _ = write!(label, "{},", item.to_toml());
                }
            }
        }
    }

    /// Adds the references that follow from defaults and from the order of the tables.
    fn add_implied_edges(&mut self, scenario: &Scenario) {
        let topology = PeerTopology::new(scenario);
        for (index, site) in scenario.hosts().iter().enumerate() {
            let node = self.nodes[&site.name];
            self.add_edge(node, "on", &site.lan.to_string());
            if index == scenario.servers.len() {
                // The last site is the shared queue.
                break;
            }
            for (position, trunk) in scenario.trunks_of(index.into()).enumerate() {
                let name = &scenario.trunks[trunk.index()].name;
                self.add_edge(node, &format!("trunk {position}"), name);
            }
            for (position, standby) in scenario.standbys_for(index.into()).enumerate() {
                self.add_edge(node, &format!("standby {position}"), scenario.server_name(standby));
            }
            if scenario.neighbours.is_some() {
                for (position, peer) in topology.peers_of(index.into()).into_iter().enumerate() {
                    self.add_edge(node, &format!("peer {position}"), scenario.server_name(peer));
                }
            }
        }
    }

    /// Returns a description of the network with `failed` down that mentions no names. Failures
    /// with equal descriptions are identical. The converse may not hold, which only costs runs.
    pub(crate) fn describe_failure(&self, failed: &[Part], scenario: &Scenario) -> Vec<u64> {
        let mut labels: Vec<_> = self.labels.iter().map(|label| label << 8).collect();
        for part in failed {
            labels[self.nodes[part.owner(scenario)]] |= match part {
                Part::Modem(_) => 1,
                Part::Line(_) => 2,
                Part::Hook(_) => 4,
                Part::Disk(_) => 8,
                Part::Imaging(_) => 16,
                _ => 32,
            };
        }
        let colours = self.refine(&labels);
        let mut order: Vec<_> = (0..labels.len()).collect();
        order.stable_sort_by_key(|&node| colours[node]);
        let mut ranks = vec![0; order.len()];
        for (rank, &node) in (0..).zip(&order) {
            ranks[node] = rank;
        }
        let renamed = |&(from, label, to): &(usize, u64, usize)| [ranks[from], label, ranks[to]];
        let mut edges: Vec<_> = self.edges.iter().map(renamed).collect();
        edges.sort_unstable();
        order.iter().map(|&node| labels[node]).chain(edges.into_iter().flatten()).collect()
    }

    /// Gives each node a colour that depends only on its label and its surroundings (colour
    /// refinement). The colours merely order the nodes, so a hash collision does no harm.
    fn refine(&self, labels: &[u64]) -> Vec<u64> {
        let mut colours = labels.to_vec();
        let mut colour_count = 0;
        loop {
            let mut next: Vec<_> = colours.iter().map(|&colour| mix(colour, 0)).collect();
            for &(from, label, to) in &self.edges {
                next[from] = next[from].wrapping_add(mix(colours[to], 2 * label + 1));
                next[to] = next[to].wrapping_add(mix(colours[from], 2 * label + 2));
            }
            let mut distinct = next.clone();
            distinct.sort_unstable();
            distinct.dedup();
            if distinct.len() <= colour_count {
                return colours;
            }
            (colours, colour_count) = (next, distinct.len());
        }
    }
}

fn spreads_calls_evenly(load_balancer: &Table) -> bool {
    let routing = load_balancer.get("routing").map(|node| &node.value);
    matches!(routing, Some(Value::Text(name)) if name != "ordered")
        && load_balancer.get("weights").is_none()
}

/// Returns whether the entities of `kind` differ in ways that their tables do not show.
fn is_distinct(kind: EntityKind, scenario: &Scenario) -> bool {
    match kind {
        // A log gives each fax its own client and remote machine.
        EntityKind::Client | EntityKind::Facsimile => {
            scenario.traffic.iter().any(|it| it.active && matches!(it.arrivals, Arrivals::Log(_)))
        }
        EntityKind::Server => {
            let policy = scenario.policy_named(scenario.policy).expect("the policy was validated");
            let Assumptions { one_dispatcher, server_order_matters, .. } = policy.assumptions();
            // With two servers, each has one peer, and there is no order to follow.
            one_dispatcher || server_order_matters && scenario.servers.len() > 2
        }
        // Among several paths, the order in the file decides.
        EntityKind::Lan | EntityKind::Bridge => scenario.has_redundant_bridges(),
        _ => false,
    }
}

impl Scenario {
    /// Returns whether some LANs are joined by more than one path.
    pub(crate) fn has_redundant_bridges(&self) -> bool {
        let mut segments: Vec<_> = (0..self.lans.len()).collect();
        self.bridges.iter().any(|bridge| {
            let first = bridge.joins[0].id().index();
            bridge.joins[1..].iter().any(|lan| {
                let kept = segments[first];
                let merged = segments[lan.id().index()];
                segments.iter_mut().filter(|it| **it == merged).for_each(|it| *it = kept);
                kept == merged
            })
        })
    }
}

/// Hashes two numbers with the finaliser of `SplitMix64` (Steele, Lea and Flood 2014).
const fn mix(value: u64, salt: u64) -> u64 {
    let mut bits = value.wrapping_add(salt.wrapping_add(1).wrapping_mul(0x9e37_79b9_7f4a_7c15));
    bits = (bits ^ (bits >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    bits = (bits ^ (bits >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    bits ^ (bits >> 31)
}
