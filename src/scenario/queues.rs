//! The queue of the rules `shared-queue` as a scenario file describes it: a node like a server, but
//! without lines. Knows its keys and defaults, never how it behaves.

use super::kind::Kind;
use super::names::{Name, Named, names_of};
use super::parts::ServerSpec;
use super::problem::Place;
use super::root::Scenario;
use super::section::section;
use super::shape::{name, quantity};
use super::tree::{Node, Table, Value};
use crate::ids::{LanId, ServerId};
use crate::protocol;
use crate::units::{BitRate, Octets, Span};

section! {
    /// The node that holds the queue and the spool under the policy `shared-queue`.
    pub struct QueueSpec {
        /// Its LAN. Default: that of the first server.
        lan: Option<Name<LanId>> = name(), optional;
        /// Size of its spool disk. Default: the sum over all servers.
        storage: Option<Octets> = quantity("1 B", "1000000 GiB"), optional;
        /// Decoding speed for clients, in bitmap bits per second. Default: the sum over all
        /// servers.
        imaging_rate: Option<BitRate> = quantity("1 kbit/s", "1000 Gbit/s"), optional;
    }
}

/// What the queue is called in a scenario that does not name one.
const DEFAULT_NAME: &str = "queue";

/// Adds a queue to a scenario that names none, unless another part has its name.
pub(super) fn add_default(root: &mut Table) {
    let names = |kind: Kind| names_of(root, kind).into_iter().any(|(name, _)| name == DEFAULT_NAME);
    if root.get(Kind::Queue.key()).is_none() && !Kind::ALL.into_iter().any(names) {
        let place = || Place::Default;
        let mut queues = Table::new(place());
        queues.set(DEFAULT_NAME, Node { value: Value::Table(Table::new(place())), place: place() });
        root.set(Kind::Queue.key(), Node { value: Value::Table(queues), place: place() });
    }
}

impl Scenario {
    /// The identity of the queue: that of a server after the last.
    pub fn queue_id(&self) -> ServerId {
        self.servers.len().into()
    }

    /// The name of somebody who sends and receives messages.
    pub fn name_of(&self, node: protocol::Node) -> &str {
        match node {
            protocol::Node::Server(id) => self.server_name(id),
            protocol::Node::Terminal(id) => &self.terminals[id.index()].name,
            protocol::Node::Facsimile(id) => &self.facsimiles[id.index()].name,
        }
    }

    /// The name of a server, or of the queue.
    pub fn server_name(&self, id: ServerId) -> &str {
        match self.servers.get(id.index()) {
            Some(server) => &server.name,
            None => self.queues.first().map_or(DEFAULT_NAME, |queue| &queue.name),
        }
    }

    /// The servers, and after them the queue, as a server without lines, where the rules have one.
    pub fn sites(&self) -> Vec<Named<ServerSpec>> {
        let mut sites = self.servers.clone();
        if self.rules_of(self.rules).is_some_and(|rules| rules.have_queue()) {
            sites.extend(self.queue_site());
        }
        sites
    }

    fn queue_site(&self) -> Option<Named<ServerSpec>> {
        let Named { name, spec: queue } = self.queues.first()?;
        let first = &self.servers.first()?.spec;
        let all_rates = || self.servers.iter().map(|server| server.imaging_rate.get()).sum();
        let spec = ServerSpec {
            lan: queue.lan.as_ref().unwrap_or(&first.lan).clone(),
            lines: 0,
            storage: queue
                .storage
                .unwrap_or_else(|| self.servers.iter().map(|server| server.storage).sum()),
            low_water: Octets::ZERO,
            imaging_rate: queue.imaging_rate.unwrap_or_else(|| BitRate::new(all_rates())),
            diagnosis_time: Span::ZERO,
            storage_rate: None,
            clock: 1.0,
            ..first.clone()
        };
        Some(Named { name: name.clone(), spec })
    }
}
