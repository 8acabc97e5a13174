//! A FAX server in its place: the models of its parts, and what the driver knows of it. The queue of
//! the system `shared-queue` is one as well, without lines.

use std::collections::{BTreeSet, VecDeque};

use slab::Slab;

use crate::engine::{Key, Lookup};
use crate::ids::{FacsimileId, JobId, LanId, ServerId};
use crate::network::facsimile::{Capabilities, Coding};
use crate::network::imaging::Imaging;
use crate::network::lan::{BridgeConfig, LanConfig};
use crate::network::measure::TimeWeighted;
use crate::network::pstn::TrunkGroup;
use crate::network::storage::Occupancy;
use crate::protocol::{Mutant, RetryPolicy, ServerSetup};
use crate::scenario::{BridgeSpec, FacsimileSpec, LanSpec, Name, Peers, Scenario, ServerSpec};
use crate::simulation::faxes::backlog::Backlog;
use crate::simulation::faxes::jobs::Journal;
use crate::simulation::faxes::references::Reference;
use crate::simulation::lans::outside::Outside;
use crate::simulation::pauses::Pause;
use crate::station::{Station, Storage};
use crate::systems::{Logic, Rules};
use crate::units::{BitRate, Octets, Span, Time};

/// A server and its parts.
#[derive(Debug)]
pub(crate) struct Site {
    pub(crate) lan: LanId,
    pub(crate) station: Station<Key, Reference>,
    pub(crate) occupancy: Occupancy,
    /// The size of the largest storage of its peers.
    pub(crate) largest_peer: Octets,
    pub(crate) imaging: Imaging,
    pub(crate) imaging_event: Option<Key>,
    /// The documents that it has, by its tokens.
    pub(crate) in_imaging: Slab<Reference>,
    /// The jobs of which its books say anything.
    pub(crate) keeps: Lookup<JobId, Reference>,
    pub(crate) lines: TrunkGroup,
    pub(crate) capabilities: Capabilities,
    pub(crate) diagnosis_time: Span,
    /// What its storage takes in of documents over the LANs, if that is slower than they come.
    pub(crate) storage_rate: Option<BitRate>,
    /// How fast its clock runs.
    pub(crate) clock: f64,
    /// Idle lines that it keeps for its own clients.
    pub(crate) own_lines: u32,
    /// Drains of it that have begun and are not over.
    pub(crate) drains: u32,
    /// Faults that each wait for a line which ends a call, to keep it busy.
    pub(crate) pending_stuck_lines: VecDeque<u32>,
    /// Faults that slow image processing down now.
    pub(crate) slowed_by: Vec<u32>,
    /// How often the server has been started; what was begun before a stop is void after it.
    pub(crate) incarnation: u32,
    /// Documents that wait for room in this storage.
    pub(crate) outside: Outside,
    /// Calls whose page waits for room in this storage.
    pub(crate) waiting_pages: Vec<u32>,
    /// Of a store: servers that had no room in it for more.
    pub(crate) turned_away: Vec<ServerId>,
    /// It is stopped and will not be started again.
    pub(crate) gone_for_good: bool,
    /// While it is stopped: which jobs its journal may name.
    pub(crate) journal: Option<Journal>,
    /// Documents that its storage has lost, of which the logic does not know yet.
    pub(crate) lost_documents: Vec<Reference>,
    /// Facsimiles whose coding the directory doesn't say, and that an earlier call has shown.
    pub(crate) called_before: BTreeSet<FacsimileId>,
    /// 1 while it runs.
    pub(crate) running: TimeWeighted,
    /// When it stopped, while it does not run.
    pub(crate) stopped_at: Option<Time>,
    /// Who has missed its heartbeats since.
    pub(crate) missed_by: Vec<ServerId>,
    /// Documents that wait for one of its lines.
    pub(crate) waiting_for_line: TimeWeighted,
    /// What outages have added to the wait for its lines.
    pub(crate) backlog: Option<Backlog>,
    /// Peers that its failure detector does not reach by the LAN.
    pub(crate) unheard_peers: Vec<ServerId>,
    /// The current pause, if any.
    pub(crate) pause: Option<Pause>,
    /// The end of a pause that has overlapped a stop.
    pub(crate) stays_down_until: Option<Time>,
    /// An event is scheduled that refers waiting clients to peers.
    pub(crate) is_referring: bool,
}

impl Site {
    /// All of it sound and empty.
    pub(crate) fn new(spec: &ServerSpec, node: Option<Logic>, mutant: Option<Mutant>) -> Self {
        Self {
            lan: spec.lan.id(),
            station: Station::new(node, Storage::new(spec.storage, spec.low_water), mutant),
            occupancy: Occupancy::default(),
            largest_peer: Octets::ZERO,
            imaging: Imaging::new(spec.imaging_rate),
            imaging_event: None,
            in_imaging: Slab::new(),
            keeps: Lookup::default(),
            lines: TrunkGroup::new(spec.lines),
            capabilities: capabilities_of_server(spec),
            diagnosis_time: spec.diagnosis_time,
            storage_rate: spec.storage_rate,
            clock: spec.clock,
            own_lines: spec.own_lines,
            drains: 0,
            pending_stuck_lines: VecDeque::new(),
            slowed_by: Vec::new(),
            incarnation: 0,
            outside: Outside::default(),
            waiting_pages: Vec::new(),
            turned_away: Vec::new(),
            gone_for_good: false,
            journal: None,
            lost_documents: Vec::new(),
            called_before: BTreeSet::new(),
            running: {
                let mut running = TimeWeighted::default();
                running.set(Time::ZERO, 1);
                running
            },
            stopped_at: None,
            missed_by: Vec::new(),
            waiting_for_line: TimeWeighted::default(),
            backlog: None,
            unheard_peers: Vec::new(),
            pause: None,
            stays_down_until: None,
            is_referring: false,
        }
    }

    pub(crate) fn is_up(&self) -> bool {
        self.station.is_up
    }

    /// Whether it runs and is not paused.
    pub(crate) fn is_responsive(&self) -> bool {
        self.is_up() && self.pause.is_none()
    }

    /// When its pause ends, if it is paused.
    pub(crate) fn paused_until(&self) -> Option<Time> {
        self.pause.as_ref().map(|pause| pause.until)
    }

    /// Whether it takes new jobs: it runs and is not being drained.
    pub(crate) fn takes_jobs(&self) -> bool {
        self.is_responsive() && self.drains == 0
    }

    /// Whether it can take or make calls at all.
    pub(crate) fn can_call(&self) -> bool {
        self.station.can_call() && self.pause.is_none()
    }

    /// Panics unless every line that is set aside is so for a job, and the room that is promised is set aside.
    pub(crate) fn audit_promises(&self) {
        let promises = &self.station.volatile.promises;
        let set_aside = self.lines.all_set_aside();
        assert_eq!(promises.lines(), set_aside, "lines set aside, and promises of lines");
        for (asker, job, promise) in promises.all() {
            assert_eq!(promise.room, self.station.storage.held_ready(job, asker), "room set aside");
        }
    }
}

/// What a server's logic is told when it is set up.
pub(crate) fn setup(id: ServerId, peers: Vec<ServerId>, scenario: &Scenario) -> ServerSetup {
    let spec = &scenario.servers[id.index()];
    let is_near = |peer: &ServerId| scenario.servers[peer.index()].lan.id() == spec.lan.id();
    let near = peers.iter().copied().filter(is_near).collect();
    let &ServerSpec { call_cost, waiting_room, dials, tries, .. } = &spec.spec;
    let retries = RetryPolicy {
        after_busy: spec.redial_after_busy,
        after_no_answer: spec.redial_after_no_answer,
        after_broken: spec.redial_after_broken,
        dials,
        tries,
    };
    let next = || peers.iter().copied().find(|&peer| peer > id).or(peers.first().copied());
    let proxy = spec.proxy.as_ref().map(Name::id).or_else(next);
    ServerSetup { id, peers, near, proxy, call_cost, waiting_room, retries }
}

/// What each server's logic is told when it is set up.
pub(crate) fn setups(scenario: &Scenario, rules: &Rules, peers: &Peers<'_>) -> Vec<ServerSetup> {
    let know_peers = rules.assumptions().knows_peers;
    let ids = (0..scenario.servers.len()).map(ServerId::from);
    let peers = |id| if know_peers { peers.of(id) } else { Vec::new() };
    ids.map(|id| setup(id, peers(id), scenario)).collect()
}

/// What a server can do.
pub(crate) const fn capabilities_of_server(spec: &ServerSpec) -> Capabilities {
    Capabilities { modem: spec.modem, ecm: spec.ecm, coding: Coding::Mmr }
}

/// What a facsimile can do.
pub(crate) const fn capabilities(spec: &FacsimileSpec) -> Capabilities {
    Capabilities { modem: spec.modem, ecm: spec.ecm, coding: spec.coding }
}

/// A LAN as its model wants it.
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

/// A bridge as its model wants it.
pub(crate) fn bridge_config(spec: &BridgeSpec) -> BridgeConfig {
    let joins = spec.joins.iter().map(Name::id).collect();
    BridgeConfig { joins, rate: spec.rate, delay: spec.delay }
}
