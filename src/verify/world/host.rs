//! A server in the model checker's untimed model: its station (protocol node plus resources), and
//! the operations in progress on its parts (components such as the disk and the fax modem).

use std::collections::{BTreeMap, BTreeSet};

use crate::base::ids::{JobId, ServerId};
use crate::base::units::{Bytes, Span};
use crate::node::station::{Disk, Station};
use crate::node::systems::DynNode;
use crate::protocol::{DiagnosisReason, Mutant, Parts, RetryPolicy, ServerSetup};

/// Whether a server is up, down or permanently failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum RunState {
    /// The server is running.
    Up,
    /// The server has crashed. Its disk and its journal (write-ahead log) are intact.
    Down,
    /// The server has failed permanently and its disk is lost.
    Gone,
}

/// A diagnosis in progress: a check of which of the server's parts are usable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Diagnosis {
    /// The parts being checked.
    pub parts: Parts,
    /// The reason for the diagnosis.
    pub subject: DiagnosisReason,
    /// If set, the diagnosis also reserves the parts that it finds usable. The value is the disk
    /// space to reserve, in pages.
    pub reserve: Option<u32>,
}

/// A server with its parts. Under the `shared-queue` policy, the central queue and its disk are
/// also a `Host`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Host {
    /// The server's protocol node and resources, with the same code that the simulator runs. On its
    /// disk, a page takes one byte and a job's header (its metadata) takes none.
    pub(crate) station: Station,
    /// Whether the server is up, down or permanently failed.
    pub state: RunState,
    /// Whether the LAN interface (reference numeral 61 in the patent) detects congestion.
    pub congested: bool,
    /// Whether the administrator is draining the server.
    pub draining: bool,
    /// Whether image processing (reference numeral 62 in the patent) works.
    pub(crate) imaging_works: bool,
    /// The diagnoses in progress.
    pub diagnoses: Vec<Diagnosis>,
    /// The jobs being encoded or decoded.
    pub coding: BTreeSet<JobId>,
    /// The outgoing calls in progress, by job. The value is true once the recipient has confirmed
    /// every page.
    pub calls: BTreeMap<JobId, bool>,
    /// Those `calls` that have only their line so far, and await the node's confirmation.
    pub(crate) held_calls: BTreeSet<JobId>,
    /// The peers being called to test whether they are up.
    pub probes: BTreeSet<ServerId>,
}

/// Converts a page count to a size, at one byte per page.
pub(super) fn pages_to_bytes(pages: u32) -> Bytes {
    Bytes::new(u64::from(pages))
}

/// Returns the setup for server `id` in a fully connected group of `server_count` servers, with
/// `dials` call attempts per job.
pub(super) fn server_setup(id: ServerId, server_count: usize, dials: u32) -> ServerSetup {
    let peers: Vec<_> = (0..server_count).map(ServerId::from).filter(|&peer| peer != id).collect();
    let same_lan_peers = peers.clone();
    let next = ServerId::from((id.index() + 1) % server_count);
    ServerSetup {
        id,
        peers,
        near: same_lan_peers,
        proxy: Some(next).filter(|&next| next != id),
        call_cost: Span::ZERO,
        waiting_room: None,
        retries: RetryPolicy { dials, tries: dials, ..RetryPolicy::default() },
    }
}

impl Host {
    /// Creates a running server with a disk of the given `capacity`.
    pub(super) fn new(node: DynNode, mutant: Option<Mutant>, capacity: Bytes) -> Self {
        Self {
            station: Station::new(Some(node), Disk::new(capacity, Bytes::ZERO), mutant),
            state: RunState::Up,
            congested: false,
            draining: false,
            imaging_works: true,
            diagnoses: Vec::new(),
            coding: BTreeSet::new(),
            calls: BTreeMap::new(),
            held_calls: BTreeSet::new(),
            probes: BTreeSet::new(),
        }
    }

    /// Returns whether the server is running.
    pub const fn is_up(&self) -> bool {
        matches!(self.state, RunState::Up)
    }

    /// Returns whether the server is able to make and receive calls.
    pub const fn can_call(&self) -> bool {
        self.station.state().can_call()
    }

    /// Returns the server's protocol node.
    pub const fn logic(&self) -> &DynNode {
        self.station.node()
    }
}
