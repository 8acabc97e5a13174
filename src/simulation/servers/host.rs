//! A host: a fax server's station (its protocol node and resources), the models of its hardware,
//! and the simulator's bookkeeping for it. Under the `shared-queue` policy, the queue is also a
//! host, without lines.

use std::collections::{BTreeSet, VecDeque};

use super::config::ServerConfig;
use super::lifecycle::Lifecycle;
use super::renderer::Renderer;
use crate::base::engine::{EventKey, FastMap};
use crate::base::ids::{FacsimileId, JobId, ServerId};
use crate::models::network::disk::Occupancy;
use crate::models::network::facsimile::{Capabilities, Coding};
use crate::models::network::gauge::TimeWeighted;
use crate::models::network::lan::{BridgeConfig, LanConfig};
use crate::models::network::pstn::TrunkGroup;
use crate::node::station::{Disk, Station};
use crate::node::systems::{DynNode, Policy};
use crate::protocol::{Assumptions, PeersTried, RetryPolicy, ServerSetup};
use crate::scenario::{
    BridgeSpec, FacsimileSpec, LanSpec, Name, PeerTopology, Scenario, ServerSpec,
};
use crate::simulation::faxes::references::JobRef;
use crate::simulation::lans::admission::AdmissionQueue;
use crate::simulation::telephony::caller_protection::CallerProtection;
use crate::simulation::telephony::channel_waits::DialPreparations;
use crate::simulation::telephony::dial_order::LineWaiters;
use crate::simulation::telephony::line_assignment::LineReviews;

/// The simulated state of one server, or of the shared queue.
#[derive(Debug)]
pub(crate) struct Host {
    pub(crate) config: ServerConfig,
    pub(crate) lifecycle: Lifecycle,
    pub(crate) renderer: Renderer,
    pub(crate) station: Station<EventKey, JobRef>,
    /// Statistics of the disk space in use.
    pub(crate) occupancy: Occupancy,
    /// Keeps alive the jobs for which the station has data or reservations.
    pub(super) job_refs: FastMap<JobId, JobRef>,
    pub(crate) lines: TrunkGroup,
    pub(crate) caller_protection: CallerProtection,
    /// The probe calls that have found no line or no working modem. If there are any, the next
    /// line is offered to the node before any fax.
    pub(crate) waiting_probes: u32,
    pub(super) line_waiters: LineWaiters,
    pub(crate) dial_preparations: DialPreparations,
    /// The indices of the faults that will leave a line stuck off-hook. Each takes effect on the
    /// next line whose call ends.
    pub(crate) pending_stuck_lines: VecDeque<u32>,
    /// Documents waiting for disk space.
    pub(crate) admission_queue: AdmissionQueue,
    /// The IDs of the calls from peers whose current page is waiting for disk space here.
    pub(crate) calls_awaiting_space: Vec<u32>,
    /// If this host is the shared queue, the servers waiting for space on its disk.
    pub(super) store_waiters: Vec<ServerId>,
    /// Documents lost in a disk failure that the node has not yet been told about.
    pub(crate) lost_documents: Vec<JobRef>,
    /// Remote fax machines that are not in the phone book, but whose capabilities are known from an
    /// earlier call.
    pub(crate) known_facsimiles: BTreeSet<FacsimileId>,
    /// The number of documents waiting for a line.
    pub(crate) waiting_for_line: TimeWeighted,
    /// Peers that the server's failure detector considers unreachable over the LAN.
    pub(crate) unreachable_peers: Vec<ServerId>,
    /// Whether an event is scheduled to refer waiting clients to peers.
    pub(crate) is_referral_scheduled: bool,
    /// The peer to which a client was last referred.
    pub(crate) last_referral: Option<ServerId>,
    pub(crate) line_reviews: LineReviews,
}

impl Host {
    /// Creates a host with an empty disk and all parts working.
    pub(super) fn new(
        spec: &ServerSpec,
        config: ServerConfig,
        node: Option<DynNode>,
        policy: &Policy,
    ) -> Self {
        let slow_after =
            policy.assumptions().diagnoses_slow_rendering.then_some(spec.slow_imaging_after);
        Self {
            config,
            lifecycle: Lifecycle::new(),
            renderer: Renderer::new(spec.imaging_rate, slow_after),
            station: Station::new(node, Disk::new(spec.disk, spec.low_water), policy.mutant()),
            occupancy: Occupancy::default(),
            job_refs: FastMap::default(),
            lines: TrunkGroup::new(spec.lines),
            caller_protection: CallerProtection::default(),
            waiting_probes: 0,
            line_waiters: LineWaiters::default(),
            dial_preparations: DialPreparations::default(),
            pending_stuck_lines: VecDeque::new(),
            admission_queue: AdmissionQueue::default(),
            calls_awaiting_space: Vec::new(),
            store_waiters: Vec::new(),
            lost_documents: Vec::new(),
            known_facsimiles: BTreeSet::new(),
            waiting_for_line: TimeWeighted::default(),
            unreachable_peers: Vec::new(),
            is_referral_scheduled: false,
            last_referral: None,
            line_reviews: LineReviews::default(),
        }
    }

    pub(crate) fn is_up(&self) -> bool {
        self.station.is_up
    }

    /// Whether the server is up and not paused.
    pub(crate) fn is_responsive(&self) -> bool {
        self.is_up() && !self.lifecycle.is_paused()
    }

    /// Whether the server accepts new jobs: it is responsive and not draining.
    pub(crate) fn accepts_jobs(&self) -> bool {
        self.is_responsive() && !self.lifecycle.is_draining()
    }

    /// Whether a client could upload a fax, given space for it.
    pub(crate) fn takes_uploads(&self) -> bool {
        self.accepts_jobs() && self.station.disk.is_up()
    }

    /// Whether the server can make and answer calls, regardless of idle lines.
    pub(crate) fn can_call(&self) -> bool {
        self.station.can_call() && !self.lifecycle.is_paused()
    }

    /// Returns whether a probe call lacks nothing but a line.
    pub(crate) fn has_probe_to_dial(&self) -> bool {
        self.waiting_probes > 0 && self.can_call()
    }

    /// Returns whether an upload, a call, a page, the node or a worker of a shared store waits for disk space.
    pub(crate) fn has_waiter_for_space(&self) -> bool {
        !self.admission_queue.is_empty()
            || !self.calls_awaiting_space.is_empty()
            || !self.store_waiters.is_empty()
            || self.station.waits_for_space()
    }

    /// Panics unless all stored bytes are accounted for, and the reserved lines and disk space match the
    /// station's reservations.
    pub(crate) fn audit(&self) {
        self.station.disk.audit();
        let reservations = &self.station.volatile.reservations;
        let reserved_lines = self.lines.reserved();
        assert_eq!(reservations.lines(), reserved_lines, "reserved lines match");
        for (requester, job, reservation) in reservations.all() {
            assert_eq!(
                reservation.room,
                self.station.disk.reserved_for(job, requester),
                "reserved space matches"
            );
        }
    }
}

/// Builds the configuration for the node of server `id`.
pub(crate) fn node_setup(id: ServerId, peers: Vec<ServerId>, scenario: &Scenario) -> ServerSetup {
    let spec = &scenario.servers[id.index()];
    let is_on_same_lan = |peer: &ServerId| scenario.servers[peer.index()].lan.id() == spec.lan.id();
    let same_lan_peers = peers.iter().copied().filter(is_on_same_lan).collect();
    let &ServerSpec { call_cost, waiting_room, dials, tries, .. } = &spec.spec;
    let retries = RetryPolicy {
        after_busy: spec.redial_after_busy,
        after_no_answer: spec.redial_after_no_answer,
        after_broken: spec.redial_after_broken,
        dials,
        tries,
    };
    let senders = || peers.iter().copied().filter(|&peer| !scenario.only_receives(peer));
    let next_peer = || senders().find(|&peer| peer > id).or_else(|| senders().next());
    // Under the `static-proxy` policy, the proxy gets the faxes that this server cannot send.
    let proxy = spec.proxy.as_ref().map(Name::id).or_else(next_peer);
    ServerSetup { id, peers, near: same_lan_peers, proxy, call_cost, waiting_room, retries }
}

/// Builds the node configuration of every server.
pub(crate) fn node_setups(
    scenario: &Scenario,
    policy: &Policy,
    peers: &PeerTopology<'_>,
) -> Vec<ServerSetup> {
    let ids = (0..scenario.servers.len()).map(ServerId::from);
    let assumptions = policy.assumptions();
    ids.map(|id| node_setup(id, known_peers(id, scenario, &assumptions, peers), scenario)).collect()
}

/// Returns the peers that the node of server `id` is told about.
pub(crate) fn known_peers(
    id: ServerId,
    scenario: &Scenario,
    assumptions: &Assumptions,
    peers: &PeerTopology<'_>,
) -> Vec<ServerId> {
    let mut known = if assumptions.knows_peers { peers.peers_of(id) } else { Vec::new() };
    if !assumptions.standbys_have_peers() && scenario.has_standby() {
        known.retain(|&peer| scenario.standby(peer).or(scenario.standby(id)).is_none());
    }
    // A server that takes the first peer without asking would never learn that it cannot send.
    if assumptions.load_sharing.is_some_and(|sharing| sharing.peers == PeersTried::FirstUp)
        && scenario.servers[id.index()].peers.is_none()
    {
        known.retain(|&peer| !scenario.only_receives(peer));
    }
    known
}

pub(crate) const fn server_capabilities(spec: &ServerSpec) -> Capabilities {
    Capabilities { modem: spec.modem, ecm: spec.ecm, coding: Coding::Mmr }
}

pub(crate) const fn facsimile_capabilities(spec: &FacsimileSpec) -> Capabilities {
    Capabilities { modem: spec.modem, ecm: spec.ecm, coding: spec.coding }
}

pub(crate) const fn lan_config(spec: &LanSpec) -> LanConfig {
    LanConfig {
        ideal: spec.ideal,
        rate: spec.rate,
        efficiency: spec.efficiency,
        delay: spec.delay,
        congested_below: spec.congested_below,
        clear_above: spec.clear_above,
        congested_after: spec.congested_after,
        clear_after: spec.clear_after,
    }
}

pub(crate) fn bridge_config(spec: &BridgeSpec) -> BridgeConfig {
    let joins = spec.joins.iter().map(Name::id).collect();
    BridgeConfig { joins, rate: spec.rate, delay: spec.delay }
}
