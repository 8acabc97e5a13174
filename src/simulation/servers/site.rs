//! A site: a fax server's station (its protocol node and resources), the models of its hardware,
//! and the simulator's bookkeeping for it. Under the `shared-queue` policy, the queue is also a
//! site, without lines.

use std::collections::{BTreeSet, VecDeque};

use slab::Slab;

use crate::base::engine::{EventKey, FastMap};
use crate::base::ids::{FacsimileId, JobId, LanId, ServerId};
use crate::base::units::{BitRate, Bytes, Span, Time};
use crate::models::network::disk::Occupancy;
use crate::models::network::facsimile::{Capabilities, Coding};
use crate::models::network::gauge::TimeWeighted;
use crate::models::network::imaging::ImageProcessor;
use crate::models::network::lan::{BridgeConfig, LanConfig};
use crate::models::network::pstn::TrunkGroup;
use crate::node::station::{Disk, Station};
use crate::node::systems::{DynNode, Policy};
use crate::protocol::{Assumptions, Mutant, PeersTried, RetryPolicy, ServerSetup};
use crate::scenario::{
    BridgeSpec, FacsimileSpec, LanSpec, Name, PeerTopology, Scenario, ServerBehaviour, ServerSpec,
};
use crate::simulation::faxes::backlog::Backlog;
use crate::simulation::faxes::jobs::JournalPin;
use crate::simulation::faxes::references::JobRef;
use crate::simulation::lans::admission::AdmissionQueue;
use crate::simulation::pauses::Pause;
use crate::simulation::telephony::channel_waits::DialPreparations;
use crate::simulation::telephony::dial_order::LineWaiters;
use crate::simulation::telephony::line_assignment::LineReviews;

/// The simulated state of one server, or of the shared queue.
#[derive(Debug)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(crate) struct Site {
    pub(crate) lan: LanId,
    pub(crate) station: Station<EventKey, JobRef>,
    /// Statistics of the disk space in use.
    pub(crate) occupancy: Occupancy,
    /// The largest disk capacity among the server's peers.
    pub(super) max_peer_capacity: Bytes,
    pub(crate) imaging: ImageProcessor,
    /// The time beyond which rendering counts as slow, if the protocol diagnoses that.
    pub(super) slow_imaging_after: Option<Span>,
    /// The scheduled end of the current image processing, if any.
    pub(crate) imaging_event: Option<EventKey>,
    /// The jobs in image processing, indexed by the token that identifies each to the image
    /// processor.
    pub(crate) imaging_jobs: Slab<JobRef>,
    /// Keeps alive the jobs for which the station has data or reservations.
    pub(super) job_refs: FastMap<JobId, JobRef>,
    pub(crate) lines: TrunkGroup,
    pub(crate) behaviour: ServerBehaviour,
    /// Whether the server's behaviour changes the order of its dials.
    pub(crate) reorders_dials: bool,
    /// The probe calls that have found no line or no working modem. If there are any, the next
    /// line is offered to the node before any fax.
    pub(crate) waiting_probes: u32,
    pub(super) line_waiters: LineWaiters,
    pub(crate) dial_preparations: DialPreparations,
    pub(crate) capabilities: Capabilities,
    /// How long the server takes to check the state of its own resources.
    pub(crate) diagnosis_time: Span,
    /// The disk's write rate for documents received over the LAN, if limited.
    pub(crate) disk_rate: Option<BitRate>,
    /// The speed of the server's clock relative to simulated time.
    pub(crate) clock_rate: f64,
    /// The number of idle lines that the server keeps for its own clients instead of offering them
    /// to peers.
    pub(crate) own_lines: u32,
    /// Whether no line or no trunk ever carries an outgoing call.
    pub(super) only_receives: bool,
    /// The number of drains in progress, plus one for an idle standby. A drain takes the server out
    /// of service gracefully.
    pub(crate) active_drains: u32,
    /// The indices of the faults that will leave a line stuck off-hook. Each takes effect on the
    /// next line whose call ends.
    pub(crate) pending_stuck_lines: VecDeque<u32>,
    /// The indices of the faults that currently slow down image processing.
    pub(crate) slowed_by: Vec<u32>,
    /// Incremented at every stop, so that work started before the stop can be ignored.
    pub(crate) incarnation: u32,
    /// Documents waiting for disk space.
    pub(crate) admission_queue: AdmissionQueue,
    /// The IDs of the calls from peers whose current page is waiting for disk space here.
    pub(crate) calls_awaiting_space: Vec<u32>,
    /// If this site is the shared queue, the servers waiting for space on its disk.
    pub(super) store_waiters: Vec<ServerId>,
    pub(crate) is_permanently_down: bool,
    /// While the server is down or paused, keeps in memory the jobs that its journal (its durable
    /// log) may mention.
    pub(crate) journal_pin: Option<JournalPin>,
    /// Documents lost in a disk failure that the node has not yet been told about.
    pub(crate) lost_documents: Vec<JobRef>,
    /// Remote fax machines that are not in the phone book, but whose capabilities are known from an
    /// earlier call.
    pub(crate) known_facsimiles: BTreeSet<FacsimileId>,
    /// A gauge that is 1 while the server is up and not paused, and 0 otherwise.
    pub(crate) uptime: TimeWeighted,
    /// The time at which the server stopped, while it is down.
    pub(crate) stopped_at: Option<Time>,
    /// The peers that have detected the latest stop through missed heartbeats.
    pub(crate) detected_by: Vec<ServerId>,
    /// The number of documents waiting for a line.
    pub(crate) waiting_for_line: TimeWeighted,
    /// The backlog that outages have added to the queue for lines.
    pub(crate) backlog: Option<Backlog>,
    /// Peers that the server's failure detector considers unreachable over the LAN.
    pub(crate) unreachable_peers: Vec<ServerId>,
    /// The current pause, during which the server is frozen, if any.
    pub(crate) pause: Option<Pause>,
    /// When the latest pause ended. The timers that ran out in it fire at that instant, one by one.
    pub(crate) resumed_at: Option<Time>,
    /// The end of a pause that overlaps a crash; the server stays down until then.
    pub(crate) stays_down_until: Option<Time>,
    /// Whether an event is scheduled to refer waiting clients to peers.
    pub(crate) is_referral_scheduled: bool,
    /// The peer to which a client was last referred.
    pub(crate) last_referral: Option<ServerId>,
    pub(crate) line_reviews: LineReviews,
}

impl Site {
    /// Creates a site with an empty disk and all parts working.
    pub(crate) fn new(spec: &ServerSpec, node: Option<DynNode>, mutant: Option<Mutant>) -> Self {
        Self {
            lan: spec.lan.id(),
            station: Station::new(node, Disk::new(spec.disk, spec.low_water), mutant),
            occupancy: Occupancy::default(),
            max_peer_capacity: Bytes::ZERO,
            imaging: ImageProcessor::new(spec.imaging_rate),
            slow_imaging_after: None,
            imaging_event: None,
            imaging_jobs: Slab::new(),
            job_refs: FastMap::default(),
            lines: TrunkGroup::new(spec.lines),
            behaviour: ServerBehaviour::PLAIN,
            waiting_probes: 0,
            reorders_dials: false,
            line_waiters: LineWaiters::default(),
            dial_preparations: DialPreparations::default(),
            capabilities: server_capabilities(spec),
            diagnosis_time: spec.diagnosis_time,
            disk_rate: spec.disk_rate,
            clock_rate: spec.clock,
            own_lines: spec.own_lines,
            only_receives: false,
            active_drains: 0,
            pending_stuck_lines: VecDeque::new(),
            slowed_by: Vec::new(),
            incarnation: 0,
            admission_queue: AdmissionQueue::default(),
            calls_awaiting_space: Vec::new(),
            store_waiters: Vec::new(),
            is_permanently_down: false,
            journal_pin: None,
            lost_documents: Vec::new(),
            known_facsimiles: BTreeSet::new(),
            uptime: {
                let mut uptime = TimeWeighted::default();
                uptime.set(Time::ZERO, 1);
                uptime
            },
            stopped_at: None,
            detected_by: Vec::new(),
            waiting_for_line: TimeWeighted::default(),
            backlog: None,
            unreachable_peers: Vec::new(),
            pause: None,
            resumed_at: None,
            stays_down_until: None,
            is_referral_scheduled: false,
            last_referral: None,
            line_reviews: LineReviews::default(),
        }
    }

    pub(crate) fn set_behaviour(&mut self, behaviour: &ServerBehaviour) {
        self.reorders_dials = behaviour.faxes_per_call > 1
            || behaviour.hold_number_during_retry
            || behaviour.retry_changes_priority;
        self.behaviour = behaviour.clone();
    }

    pub(crate) fn is_up(&self) -> bool {
        self.station.is_up
    }

    /// Whether the server is up and not paused.
    pub(crate) fn is_responsive(&self) -> bool {
        self.is_up() && self.pause.is_none()
    }

    pub(crate) fn paused_until(&self) -> Option<Time> {
        self.pause.as_ref().map(|pause| pause.until)
    }

    /// Whether the server accepts new jobs: it is responsive and not draining.
    pub(crate) fn accepts_jobs(&self) -> bool {
        self.is_responsive() && self.active_drains == 0
    }

    /// Whether a client could upload a fax, given space for it.
    pub(crate) fn takes_uploads(&self) -> bool {
        self.accepts_jobs() && self.station.disk.is_up()
    }

    /// Whether the server can make and answer calls, regardless of idle lines.
    pub(crate) fn can_call(&self) -> bool {
        self.station.can_call() && self.pause.is_none()
    }

    /// Returns whether a probe call lacks nothing but a line.
    pub(crate) fn has_probe_to_dial(&self) -> bool {
        self.waiting_probes > 0 && self.can_call()
    }

    /// Panics unless the reserved lines and disk space match the station's reservations.
    pub(crate) fn audit_reservations(&self) {
        let reservations = &self.station.volatile.promises;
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
    let (ids, assumptions) =
        ((0..scenario.servers.len()).map(ServerId::from), policy.assumptions());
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
