//! The `[queues]` section: the central node of the `shared-queue` policy, which is modelled as a
//! server without lines.

use super::call_paths::LineUse;
use super::root::Scenario;
use super::server_behaviour::ServerBehaviour;
use super::topology::ServerSpec;
use crate::base::ids::{LanId, ServerId};
use crate::base::units::{BitRate, Bytes, Span};
use crate::protocol;
use crate::scenario::syntax::error::SourceLocation;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::names::{Name, Named, declared_names};
use crate::scenario::syntax::parsers::{name, quantity};
use crate::scenario::syntax::section::section;
use crate::scenario::syntax::tree::{Node, Table, Value};

section! {
    /// The node that holds the queue and the spool under the policy `shared-queue`.
    pub(crate) struct QueueSpec {
        /// Its LAN. Default: that of the first server.
        lan: Option<Name<LanId>> = name(), optional;
        /// Size of its spool disk. Default: the sum over all servers.
        disk: Option<Bytes> = quantity("1 B", "1000000 GiB"), optional;
        /// Decoding speed for clients, in bitmap bits per second. Default: the sum over all
        /// servers.
        imaging_rate: Option<BitRate> = quantity("1 kbit/s", "1000 Gbit/s"), optional;
    }
}

/// The name of the queue in a scenario that does not declare one.
const DEFAULT_NAME: &str = "queue";

/// Adds a default queue if the scenario declares none, unless another entity is already called
/// `queue`.
pub(in crate::scenario) fn add_default_queue(root: &mut Table) {
    let uses_default_name = |kind: EntityKind| {
        declared_names(root, kind).into_iter().any(|(name, _)| name == DEFAULT_NAME)
    };
    if root.get(EntityKind::Queue.key()).is_none()
        && !EntityKind::ALL.into_iter().any(uses_default_name)
    {
        let location = || SourceLocation::Default;
        let mut queues = Table::new(location());
        queues.set(
            DEFAULT_NAME,
            Node { value: Value::Table(Table::new(location())), location: location() },
        );
        root.set(
            EntityKind::Queue.key(),
            Node { value: Value::Table(queues), location: location() },
        );
    }
}

impl Scenario {
    /// Returns the ID of the shared queue, which follows the ID of the last server.
    pub(crate) fn queue_id(&self) -> ServerId {
        self.servers.len().into()
    }

    /// Returns the name of a server, queue, client or facsimile (remote fax machine).
    #[doc(hidden)]
    pub fn name_of(&self, node: protocol::Node) -> &str {
        match node {
            protocol::Node::Server(id) => self.server_name(id),
            protocol::Node::Client(id) => &self.clients[id.index()].name,
            protocol::Node::Facsimile(id) => &self.facsimiles[id.index()].name,
        }
    }

    /// Returns the name of a server or of the queue.
    pub fn server_name(&self, id: ServerId) -> &str {
        match self.servers.get(id.index()) {
            Some(server) => &server.name,
            None => self.queues.first().map_or(DEFAULT_NAME, |queue| &queue.name),
        }
    }

    /// Returns the hosts to simulate: all servers, followed by the shared queue if the policy uses
    /// one. The queue is described as a server without lines.
    pub(crate) fn hosts(&self) -> Vec<Named<ServerSpec>> {
        let mut hosts = self.servers.clone();
        if self.policy_named(self.policy).is_some_and(|policy| policy.have_queue()) {
            hosts.extend(self.queue_as_server());
        }
        hosts
    }

    /// Returns the LAN of the shared queue, if the policy has one.
    pub(crate) fn queue_lan(&self) -> Option<LanId> {
        self.hosts().get(self.queue_id().index()).map(|queue| queue.lan.id())
    }

    /// Describes the queue as a server without lines, or returns `None` if there is no queue.
    /// Server settings that `QueueSpec` lacks are either given a neutral value or copied from the
    /// first server.
    fn queue_as_server(&self) -> Option<Named<ServerSpec>> {
        let Named { name, spec: queue } = self.queues.first()?;
        let first_server = &self.servers.first()?.spec;
        let total_imaging_rate =
            || self.servers.iter().map(|server| server.imaging_rate.get()).sum();
        let spec = ServerSpec {
            lan: queue.lan.as_ref().unwrap_or(&first_server.lan).clone(),
            lines: 0,
            disk: queue.disk.unwrap_or_else(|| self.servers.iter().map(|server| server.disk).sum()),
            low_water: Bytes::ZERO,
            imaging_rate: queue.imaging_rate.unwrap_or_else(|| BitRate::new(total_imaging_rate())),
            diagnosis_time: Span::ZERO,
            disk_rate: None,
            clock: 1.0,
            line_use: LineUse::PLAIN,
            behaviour: ServerBehaviour::PLAIN,
            standby: None,
            ..first_server.clone()
        };
        Some(Named { name: name.clone(), spec })
    }
}
