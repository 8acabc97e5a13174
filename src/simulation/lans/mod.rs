//! The LANs, their bridges, and the messages in transit on them.
//!
//! Start with `messages`. A message travels in the session between two nodes (see `sessions`). Here
//! a node is a server or a client. A document first waits until its receiver has
//! space for it (`admission`), and `pipelining` decides when it leaves and is delivered.
//! Heartbeats and state announcements go to all peers of a server, so
//! they have batched fast paths (`failure_detector`, `announcements`). `heartbeats` sends unbatched
//! heartbeats, and `disturbances` injects message faults.

pub(crate) mod admission;
pub(crate) mod announcements;
pub(crate) mod disturbances;
pub(crate) mod failure_detector;
pub(crate) mod heartbeats;
pub(crate) mod messages;
mod pipelining;
pub(crate) mod sessions;
mod sink;

use slab::Slab;

use super::Context;
use super::faxes::references::JobRef;
use super::servers::{Servers, host};
use crate::base::engine::EventKey;
use crate::base::ids::{LanId, Part, ServerId};
use crate::base::units::Time;
use crate::models::network::lan::fluid::FluidNetwork;
use crate::scenario::Scenario;
use crate::simulation::faults::detection::Detection;
use announcements::Announcements;
use disturbances::DelayedMessage;
use failure_detector::HeartbeatScheduler;
use sessions::Sessions;
use sink::LanSink;

/// The LANs and the messages in transit on them.
pub(crate) struct Lans {
    model: FluidNetwork<EventKey>,
    /// The failed parts around which the model's paths lead.
    avoided: Vec<Part>,
    /// The servers on each LAN.
    servers: Vec<Vec<ServerId>>,
    sessions: Sessions,
    heartbeats: HeartbeatScheduler,
    announcements: Announcements,
    /// The messages that a disturbance (an injected message fault) has delayed or duplicated, each
    /// with a reference that keeps its job alive.
    delayed_messages: Slab<(DelayedMessage, Option<JobRef>)>,
    /// The number of messages affected by each of the scenario's disturbances.
    disturbance_counts: Vec<u32>,
}

impl Lans {
    pub(crate) fn new(
        scenario: &Scenario,
        hosts: &Servers<'_>,
        heartbeats: HeartbeatScheduler,
    ) -> Self {
        let lans: Vec<_> = scenario.lans.iter().map(|lan| host::lan_config(lan)).collect();
        let bridges: Vec<_> = scenario.bridges.iter().map(|it| host::bridge_config(it)).collect();
        let mut servers = vec![Vec::new(); lans.len()];
        for (server, host) in hosts.iter().enumerate() {
            servers[host.config.lan().index()].push(ServerId::from(server));
        }
        Self {
            model: FluidNetwork::new(&lans, &bridges),
            avoided: Vec::new(),
            servers,
            sessions: Sessions::new(hosts.len()),
            heartbeats,
            announcements: Announcements::default(),
            delayed_messages: Slab::new(),
            disturbance_counts: vec![0; scenario.disturbances.len()],
        }
    }

    /// Returns the fluid model that carries the traffic, for reading its state and metrics.
    pub(crate) const fn model(&self) -> &FluidNetwork<EventKey> {
        &self.model
    }

    pub(crate) const fn sessions(&self) -> &Sessions {
        &self.sessions
    }

    pub(crate) const fn sessions_mut(&mut self) -> &mut Sessions {
        &mut self.sessions
    }

    pub(crate) const fn heartbeats_mut(&mut self) -> &mut HeartbeatScheduler {
        &mut self.heartbeats
    }

    pub(crate) fn disturbance_counts(&self) -> &[u32] {
        &self.disturbance_counts
    }

    pub(crate) fn reset_metrics(&mut self, now: Time) {
        self.model.reset_measures(now);
    }

    /// Applies the background load at index `stage` of the LAN's `other_traffic` list.
    pub(crate) fn on_background_traffic(
        &mut self,
        context: &mut Context<'_>,
        lan: LanId,
        stage: u32,
    ) {
        let load = context.scenario.lans[lan.index()].other_traffic[stage as usize].load;
        self.with_lan_model(context, |lans, now, sink| {
            lans.set_other_traffic(now, lan, load, sink);
        });
    }

    /// Leads all traffic around the failures that the bridges have noticed.
    pub(crate) fn update_routes(&mut self, context: &mut Context<'_>, detection: &Detection<'_>) {
        let avoided = detection.avoided();
        if avoided != self.avoided {
            let paths = (*detection.paths_avoiding(&avoided)).clone();
            self.with_lan_model(context, |lans, now, sink| lans.reroute(now, paths, sink));
            self.avoided = avoided;
        }
    }

    /// Returns the failed LAN or bridge on the path between two LANs, if any.
    pub(crate) fn failed_hop(&self, from: LanId, to: LanId) -> Option<Part> {
        self.model.failed_hop(from, to)
    }

    /// Calls `action` with the LAN model, the current time and a sink for the model's events.
    #[inline]
    pub(crate) fn with_lan_model(
        &mut self,
        context: &mut Context<'_>,
        action: impl FnOnce(&mut FluidNetwork<EventKey>, Time, &mut LanSink<'_>),
    ) {
        let mut sink = LanSink { queue: &mut context.queue, follow_ups: &mut context.follow_ups };
        action(&mut self.model, context.now, &mut sink);
    }
}
