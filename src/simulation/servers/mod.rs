//! The servers, and the shared queue if there is one. Each is a [station](crate::node::station) (a
//! protocol state machine with its resources) plus models of its disk, lines and image processor.
//! The models add delays and collect metrics.
//!
//! `events` passes events to a station, and `effects` applies the resulting effects to the models.
//! `host` holds the state of one server, with its `config`, `lifecycle` and `renderer`. `steps` executes
//! those that are observed or crash. The other modules cover `timers`, the `pages` of a call,
//! transfers to peers (`handover`), broadcast images (`shared_images`), the disk of the shared
//! queue (`shared_store`), the `standby` servers and the baseline with a central
//! `dispatcher`. `readiness` and `line_queues` answer the questions of the other subsystems.

pub(crate) mod config;
pub(crate) mod custom_requests;
mod dispatcher;
pub(crate) mod effects;
pub(crate) mod events;
pub(crate) mod handover;
pub(crate) mod host;
pub(crate) mod lifecycle;
mod line_queues;
mod loop_guard;
pub(crate) mod pages;
mod readiness;
mod renderer;
pub(crate) mod roles;
pub(crate) mod shared_images;
mod shared_spool;
pub(crate) mod shared_store;
pub(crate) mod standby;
mod steps;
pub(crate) mod takeovers;
pub(crate) mod timers;

pub(crate) use dispatcher::update_reachability as update_dispatcher_reachability;

use std::ops::{Index, IndexMut};

use slab::Slab;
use smallvec::SmallVec;

use self::config::ServerConfig;
use super::faxes::references::JobRef;
use super::{Context, FollowUp};
use crate::base::engine::ChangeLog;
use crate::base::ids::{LanId, Part, ServerId};
use crate::base::units::Time;
use crate::node::station::{DiagnosisRequest, Disk};
use crate::node::systems::{DynNode, Policy};
use crate::protocol::{Node, ServerSetup};
use crate::scenario::{Fault, PeerTopology, Scenario};
use crate::simulation::telephony::caller_protection::CallerProtection;
use custom_requests::{BlindSpots, CustomRequests};
use dispatcher::Dispatcher;
use host::Host;
use standby::Standbys;

/// The servers of a run. Indexing with a [`ServerId`] gives the state of one.
pub(crate) struct Servers<'s> {
    /// The servers, followed by the shared queue if there is one.
    hosts: Vec<Host>,
    changed: ChangeLog<ServerId>,
    peers: PeerTopology<'s>,
    standbys: Standbys<'s>,
    dispatcher: Option<Box<Dispatcher>>,
    /// Only under a custom protocol.
    custom_requests: Option<Box<CustomRequests>>,
    /// Diagnoses in progress. Each has its request, the incarnation of its server (the number of
    /// times that the server has stopped), and a reference that keeps its job in memory.
    diagnoses: Slab<(DiagnosisRequest, u32, Option<JobRef>)>,
}

impl<'s> Servers<'s> {
    pub(crate) fn new(
        scenario: &'s Scenario,
        policy: &Policy,
        peers: PeerTopology<'s>,
        setups: &[ServerSetup],
        nodes: Vec<DynNode>,
    ) -> Self {
        let mut nodes = nodes.into_iter();
        let mut hosts = Vec::new();
        for (spec, setup) in scenario.servers.iter().zip(setups) {
            let mirrors = if policy.assumptions().copies > 1 { &setup.peers[..] } else { &[] };
            let config = ServerConfig::of_server(scenario, setup.id, mirrors);
            let mut host = Host::new(spec, config, nodes.next(), policy);
            let incoming_only = scenario.line_use(setup.id).incoming_only;
            host.lines.keep_for_callers(incoming_only);
            let assumptions = policy.assumptions();
            // A pool ignores `own-lines`.
            let has_stated_reserve =
                incoming_only > 0 || spec.own_lines > 0 && !assumptions.one_dispatcher;
            if assumptions.protects_callers && scenario.protect_callers && !has_stated_reserve {
                host.caller_protection = CallerProtection::enabled();
            }
            hosts.push(host);
        }
        if let Some(queue) = scenario.hosts().get(setups.len()) {
            hosts.push(Host::new(queue, ServerConfig::of_queue(queue), nodes.next(), policy));
        }
        let dispatcher =
            policy.assumptions().one_dispatcher.then(|| Box::new(Dispatcher::new(hosts.len())));
        Self {
            hosts,
            changed: ChangeLog::default(),
            peers,
            dispatcher,
            custom_requests: CustomRequests::of(policy),
            standbys: Standbys::new(scenario),
            diagnoses: Slab::new(),
        }
    }

    pub(crate) fn blind_spots(&self) -> BlindSpots {
        self.custom_requests.as_deref().map_or_default(CustomRequests::blind_spots)
    }

    /// Returns the number of hosts, which includes the shared queue.
    pub(crate) const fn len(&self) -> usize {
        self.hosts.len()
    }

    /// Iterates over the IDs of all hosts.
    pub(crate) fn ids(&self) -> impl Iterator<Item = ServerId> + use<> {
        (0..self.hosts.len()).map(ServerId::from)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &Host> {
        self.hosts.iter()
    }

    pub(crate) fn peers_of(&self, server: ServerId) -> Vec<ServerId> {
        self.peers.peers_of(server)
    }

    pub(crate) const fn standbys(&self) -> &Standbys<'s> {
        &self.standbys
    }

    /// Returns the request of a diagnosis in progress.
    pub(crate) fn diagnosis_request(&self, diagnosis: u32) -> &DiagnosisRequest {
        &self.diagnoses[diagnosis as usize].0
    }

    /// Replaces the contents of `servers` with the hosts that may have changed since the previous call,
    /// in order. A move of an ideal pool's node from host to host does not count.
    pub(crate) fn take_changed(&mut self, servers: &mut Vec<ServerId>) {
        let all = self.ids();
        self.changed.take(servers, all);
        servers.sort_unstable();
        servers.dedup();
    }

    /// Panics unless all stored bytes and reserved lines are accounted for.
    pub(crate) fn audit(&self) {
        self.hosts.iter().for_each(Host::audit);
    }

    pub(crate) fn reset_metrics(&mut self, now: Time) {
        for host in &mut self.hosts {
            host.occupancy.reset(now);
            host.renderer.reset_metrics(now);
            host.lines.reset_measures(now);
            host.waiting_for_line.reset(now);
            host.lifecycle.reset_metrics(now);
        }
    }

    /// Whether `part` exists in this run. The shared queue, whose ID follows those of the servers,
    /// exists only under protocols that use one.
    pub(crate) fn has_part(&self, part: Part) -> bool {
        match part {
            Part::Server(server) | Part::Disk(server) => server.index() < self.len(),
            _ => true,
        }
    }

    /// Returns the fault at `index`, or all those of its failure domain whose parts exist.
    pub(crate) fn joint_faults<'f>(
        &self,
        faults: &'f [Fault],
        index: u32,
    ) -> SmallVec<&'f Fault, 1> {
        let joint = &faults[Fault::joint_range(faults, index as usize)];
        joint.iter().filter(|fault| self.has_part(fault.part)).collect()
    }

    /// Returns the number of servers that bear a loss of lines at `affected`, if `server` is one of
    /// them. It is if either of the two could hand faxes to the other.
    pub(crate) fn load_sharing_group_size(
        &self,
        context: &Context<'_>,
        affected: ServerId,
        server: ServerId,
    ) -> Option<usize> {
        if affected == server {
            Some(1)
        } else if self.have_common_queue(context) {
            Some(context.scenario.servers.len())
        } else if context.assumptions.knows_peers {
            let of_affected = self.peers.group_size_with(affected, server);
            of_affected.or_else(|| self.peers.group_size_with(server, affected))
        } else {
            None
        }
    }

    #[inline]
    pub(crate) fn lan_of(&self, scenario: &Scenario, node: Node) -> LanId {
        match node {
            Node::Server(server) => self[server].config.lan(),
            Node::Client(client) => scenario.clients[client.index()].lan.id(),
            Node::Facsimile(_) => unreachable!("a facsimile is on no LAN"),
        }
    }

    #[inline]
    pub(crate) fn disk(&self, server: ServerId) -> &Disk {
        &self[server].station.disk
    }

    /// Signals that space was freed at `server`, or that its admission queue may be able to
    /// advance. Waiting work resumes after the other actions pending at this instant.
    #[inline]
    pub(crate) fn notify_space_freed(&self, context: &mut Context<'_>, server: ServerId) {
        if let Some(dispatcher) = &self.dispatcher {
            dispatcher.on_space_freed();
        } else if !self[server].has_waiter_for_space() {
            return;
        }
        context.follow_ups.push_back(FollowUp::SpaceFreed(server));
    }

    /// Returns the node of `server`, or the dispatcher in an ideal pool.
    #[inline]
    pub(crate) fn node(&self, server: ServerId) -> &DynNode {
        self.controlling_host(server).station.node()
    }
}

impl Index<ServerId> for Servers<'_> {
    type Output = Host;

    #[inline]
    fn index(&self, server: ServerId) -> &Host {
        &self.hosts[server.index()]
    }
}

impl IndexMut<ServerId> for Servers<'_> {
    #[inline]
    fn index_mut(&mut self, server: ServerId) -> &mut Host {
        self.changed.note(server);
        &mut self.hosts[server.index()]
    }
}
