//! Collects the participants of a sequence chart, which are the servers, clients and
//! facsimiles (remote fax machines) that have a lifeline. Also checks whether the text form of the
//! chart fits the available width.

use crate::base::ids::LanId;
use crate::base::ordering::CompactMap;
use crate::protocol::{HandoverPurpose, Message, Node};
use crate::report::sequence::TextChart;
use crate::scenario::Scenario;
use crate::simulation::Departure;

pub(super) fn node_name(scenario: &Scenario, node: Node) -> &str {
    scenario.name_of(node)
}

/// Sort key for lifelines from left to right: the kind of node (0 for clients, 1 for servers, 2
/// for facsimiles), then its index in the scenario.
type ColumnKey = (u8, u32);

const fn column_key(node: Node) -> ColumnKey {
    match node {
        Node::Client(id) => (0, id.0),
        Node::Server(id) => (1, id.0),
        Node::Facsimile(id) => (2, id.0),
    }
}

/// The nodes that have a lifeline in a sequence chart.
pub(super) struct Participants<'s> {
    scenario: &'s Scenario,
    /// Maximum chart width, in characters.
    max_width: usize,
    names: CompactMap<ColumnKey, String>,
    max_label_len: usize,
    max_job_id: u32,
    has_letters: bool,
}

impl<'s> Participants<'s> {
    /// Creates an empty set for a chart at most `max_width` characters wide.
    pub(super) fn new(scenario: &'s Scenario, max_width: usize) -> Self {
        Self {
            scenario,
            max_width,
            names: CompactMap::new(),
            max_label_len: 0,
            max_job_id: 0,
            has_letters: super::has_letters(scenario),
        }
    }

    /// Returns the letter of a message, if charts show it.
    pub(super) fn letter_of(&self, departure: &Departure) -> Option<char> {
        self.has_letters.then(|| departure.message.letter())
    }

    pub(super) fn add_node(&mut self, node: Node) {
        let make_name = || node_name(self.scenario, node).to_owned();
        self.names.entry(column_key(node)).or_insert_with(make_name);
    }

    /// Adds a message's sender and receiver, and reserves width for its `label` and job ID.
    pub(super) fn add_message(&mut self, departure: &Departure, label: &str) {
        self.add_node(departure.from);
        self.add_node(departure.to);
        self.max_label_len = self.max_label_len.max(label.chars().count());
        self.max_job_id = self.max_job_id.max(departure.message.job().map_or(0, |job| job.0));
    }

    /// Returns the participants' names from left to right.
    pub(super) fn names(&self) -> Vec<String> {
        self.names.values().cloned().collect()
    }

    /// Returns the number of digits in the largest job ID.
    pub(super) fn job_id_width(&self) -> usize {
        self.max_job_id.to_string().len()
    }

    /// Returns the layout of a text chart with all participants, or `None` if it would be too wide.
    pub(super) fn chart(&self) -> Option<TextChart> {
        // The note beside an arrow has the form "job 12  label".
        let note_width = "job ".len() + self.job_id_width() + "  ".len() + self.max_label_len;
        TextChart::fitting(&self.names(), note_width, self.max_width)
    }

    /// Returns whether `departure` passes a fax to a peer that takes it over. A second copy, or a fax on its
    /// way to or from the shared queue, is no handover.
    pub(super) fn is_handover(&self, departure: &Departure) -> bool {
        let server_count = self.scenario.servers.len();
        let is_server = |node| matches!(node, Node::Server(id) if id.index() < server_count);
        let purpose = match departure.message {
            Message::Assigned { purpose, .. } => Some(purpose),
            message => message.header().map(|header| header.purpose),
        };
        is_server(departure.from)
            && is_server(departure.to)
            && purpose.is_some_and(|purpose| purpose != HandoverPurpose::Mirror)
    }

    /// Returns the lifelines of the servers and clients on `lan`, from left to right.
    pub(super) fn columns_on(&self, lan: LanId) -> Vec<usize> {
        let mut nodes = Vec::new();
        for (index, client) in self.scenario.clients.iter().enumerate() {
            nodes.push((Node::Client(index.into()), client.lan.id()));
        }
        for (index, server) in self.scenario.hosts().iter().enumerate() {
            nodes.push((Node::Server(index.into()), server.lan.id()));
        }
        nodes.retain(|&(node, node_lan)| node_lan == lan && self.contains(node));
        nodes.into_iter().map(|(node, _)| self.column(node)).collect()
    }

    pub(super) fn contains(&self, node: Node) -> bool {
        self.names.contains_key(&column_key(node))
    }

    /// Returns the index of `node`'s lifeline, counted from the left.
    pub(super) fn column(&self, node: Node) -> usize {
        let key = column_key(node);
        self.names.keys().take_while(|&&other| other < key).count()
    }
}

/// Returns the names of all nodes in `scenario`, in lifeline order.
pub(super) fn names_in_column_order(scenario: &Scenario) -> impl Iterator<Item = String> {
    let clients = scenario.clients.iter().map(|node| node.name.clone());
    let servers = scenario.hosts().into_iter().map(|node| node.name.clone());
    let facsimiles = scenario.facsimiles.iter().map(|node| node.name.clone());
    clients.chain(servers).chain(facsimiles)
}

/// Returns the length in characters of the longest node name.
pub(super) fn max_name_width(scenario: &Scenario) -> usize {
    names_in_column_order(scenario).map(|name| name.chars().count()).max().unwrap_or(0)
}

/// Says what kind of node each of `names` is.
pub(super) fn roles(scenario: &Scenario, names: &[String]) -> Vec<&'static str> {
    let hosts = scenario.hosts();
    let mut roles = CompactMap::new();
    for (index, host) in hosts.iter().enumerate() {
        roles.insert(
            &host.name,
            if index < scenario.servers.len() { "fax server" } else { "shared queue" },
        );
    }
    roles.extend(scenario.clients.iter().map(|node| (&node.name, "client")));
    roles.extend(scenario.facsimiles.iter().map(|node| (&node.name, "remote fax machine")));
    names.iter().map(|name| roles.get(&name).copied().unwrap_or("not in the scenario")).collect()
}
