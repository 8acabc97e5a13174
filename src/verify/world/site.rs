//! A station, and what is under way at its parts.

use std::collections::{BTreeMap, BTreeSet};

use crate::ids::{JobId, ServerId};
use crate::protocol::{DiagnosisReason, Mutant, Parts, RetryPolicy, ServerSetup};
use crate::station::{Station, Storage};
use crate::systems::DynNode;
use crate::units::{Octets, Span};

/// Whether a server runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum State {
    /// It runs.
    Up,
    /// It has stopped; its storage and its journal are as they were.
    Down,
    /// It has stopped for good, and its storage is lost.
    Gone,
}

/// A diagnosis under way.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Diagnosis {
    /// What is looked at.
    pub parts: Parts,
    /// Why.
    pub subject: DiagnosisReason,
    /// If this is given, usable parts are reserved, and so many pages of storage.
    pub reserve: Option<u32>,
}

/// A server and its parts, or the queue and its storage.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Site {
    /// The real server. In its storage a page has one octet, and a header none.
    pub(crate) station: Station,
    /// Whether it runs, and if not, whether it may again.
    pub state: State,
    /// The LAN interface (61) measures that the LAN is congested.
    pub congested: bool,
    /// The administrator takes it out of use.
    pub draining: bool,
    /// Image processing (62) works.
    pub imaging_works: bool,
    /// Diagnoses under way.
    pub diagnoses: Vec<Diagnosis>,
    /// Documents in image processing.
    pub coding: BTreeSet<JobId>,
    /// Facsimiles being called, by job; whether the facsimile has confirmed every page.
    pub calls: BTreeMap<JobId, bool>,
    /// Peers being called to see whether they run.
    pub probes: BTreeSet<ServerId>,
}

/// So many pages as a size.
pub(super) fn size(pages: u32) -> Octets {
    Octets::new(u64::from(pages))
}

/// What a server knows at the start: there are so many servers, and it dials so often for a job.
pub(super) fn setup(id: ServerId, servers: usize, dials: u32) -> ServerSetup {
    let peers: Vec<_> = (0..servers).map(ServerId::from).filter(|&peer| peer != id).collect();
    let near = peers.clone();
    let next = ServerId::from((id.index() + 1) % servers);
    ServerSetup {
        id,
        peers,
        near,
        proxy: Some(next).filter(|&next| next != id),
        call_cost: Span::ZERO,
        waiting_room: None,
        retries: RetryPolicy { dials, tries: dials, ..RetryPolicy::default() },
    }
}

impl Site {
    /// With a storage of this size.
    pub(super) fn new(logic: DynNode, mutant: Option<Mutant>, room: Octets) -> Self {
        Self {
            station: Station::new(Some(logic), Storage::new(room, Octets::ZERO), mutant),
            state: State::Up,
            congested: false,
            draining: false,
            imaging_works: true,
            diagnoses: Vec::new(),
            coding: BTreeSet::new(),
            calls: BTreeMap::new(),
            probes: BTreeSet::new(),
        }
    }

    /// Whether it runs.
    pub const fn is_up(&self) -> bool {
        matches!(self.state, State::Up)
    }

    /// Whether it can take or make calls at all.
    pub const fn can_call(&self) -> bool {
        self.station.state().can_call()
    }

    /// The real logic.
    pub const fn logic(&self) -> &DynNode {
        self.station.node()
    }
}
