//! The LANs with their bridges, and all that is on its way over them.
//!
//! To know how a message gets across, read `messages`: it goes through the session between two stations (`sessions`), once its
//! receiver has room for it (`outside`). Heartbeats and states, which all peers hear, have ways of their own (`audiences`,
//! `announcements`).

pub(crate) mod announcements;
pub(crate) mod audiences;
pub(crate) mod disturbances;
pub(crate) mod heartbeats;
pub(crate) mod messages;
pub(crate) mod outside;
pub(crate) mod sessions;
mod sink;

use slab::Slab;

use super::Simulation;
use super::faxes::references::Reference;
use super::observer::Observer;
use super::servers::site::{self, Site};
use crate::engine::Key;
use crate::ids::ServerId;
use crate::network::lan::fluid::Fluid;
use crate::scenario::Scenario;
use crate::units::Time;
use announcements::Announcements;
use audiences::Heartbeats;
use disturbances::Stray;
use sessions::Sessions;
use sink::LanSink;

/// The LANs, and what is on its way over them.
pub(crate) struct Lans {
    model: Fluid<Key>,
    /// The servers on each.
    servers: Vec<Vec<ServerId>>,
    sessions: Sessions,
    heartbeats: Heartbeats,
    announcements: Announcements,
    strays: Slab<(Stray, Option<Reference>)>,
    /// How many messages each disturbance has hit.
    disturbed: Vec<u32>,
}

impl Lans {
    /// The LANs of a scenario, with nothing on its way.
    pub(crate) fn new(scenario: &Scenario, sites: &[Site], heartbeats: Heartbeats) -> Self {
        let lans: Vec<_> = scenario.lans.iter().map(|lan| site::lan_config(lan)).collect();
        let bridges: Vec<_> = scenario.bridges.iter().map(|it| site::bridge_config(it)).collect();
        let mut servers = vec![Vec::new(); lans.len()];
        for (server, site) in sites.iter().enumerate() {
            servers[site.lan.index()].push(ServerId::from(server));
        }
        Self {
            model: Fluid::new(&lans, &bridges),
            servers,
            sessions: Sessions::new(sites.len()),
            heartbeats,
            announcements: Announcements::default(),
            strays: Slab::new(),
            disturbed: vec![0; scenario.disturbances.len()],
        }
    }

    /// What carries it all, to be measured.
    pub(crate) const fn model(&self) -> &Fluid<Key> {
        &self.model
    }

    pub(crate) const fn sessions(&self) -> &Sessions {
        &self.sessions
    }

    pub(crate) const fn heartbeats(&mut self) -> &mut Heartbeats {
        &mut self.heartbeats
    }

    pub(crate) fn disturbed(&self) -> &[u32] {
        &self.disturbed
    }

    pub(crate) fn reset_measures(&mut self, now: Time) {
        self.model.reset_measures(now);
    }
}

impl<O: Observer> Simulation<'_, O> {
    pub(crate) fn with_lans(&mut self, act: impl FnOnce(&mut Fluid<Key>, Time, &mut LanSink<'_>)) {
        let mut sink = LanSink { queue: &mut self.queue, todo: &mut self.todo };
        act(&mut self.lans.model, self.now, &mut sink);
    }
}
