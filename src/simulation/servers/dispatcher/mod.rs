//! The ideal pool, a baseline in which one omniscient dispatcher controls all servers.
//!
//! `nodes` answers the questions that depend on whether each server has a node of its own.
//! `submissions` assigns the clients' documents to servers, and keeps those that find no space in
//! `queue`. `documents` moves stored documents between disks, instantly and at no cost.

mod documents;
mod nodes;
mod queue;
mod submissions;

use std::cell::Cell;
use std::sync::Arc;

use super::Servers;
use crate::base::ids::{Part as FailingPart, ServerId};
use crate::base::units::Bytes;
use crate::node::station::Event;
use crate::protocol::{Part, ideal_pool};
use crate::simulation::Core;
use crate::simulation::server_choice::ServerChoice;
use crate::simulation::telephony::dial_order::LineWaiters;
use queue::PoolQueue;

/// The simulator's side of a central dispatcher. A run has one if its protocol declares
/// [`one_dispatcher`](crate::protocol::Assumptions::one_dispatcher).
#[derive(Debug)]
pub(crate) struct Dispatcher {
    server_count: usize,
    /// The station that currently holds the dispatcher's node. The node moves to whichever station
    /// is handling an event.
    host: ServerId,
    /// The server that is being evacuated, because it or its disk is about to fail.
    evacuated: Option<ServerId>,
    line_waiters: LineWaiters,
    queue: PoolQueue,
    bounds: SpaceBounds,
}

/// Cached bounds that avoid repeated searches for space in a full pool.
#[derive(Debug)]
struct SpaceBounds {
    /// An upper bound on the free space of any server that accepts jobs. Reset to the maximum value
    /// whenever space is freed.
    max_free: Cell<Bytes>,
    /// A lower bound on the size of the documents waiting at their clients.
    min_waiting_size: Cell<Bytes>,
    /// Whether every document waiting at its client is queued for its fallback server, the one
    /// used when no server has space.
    all_at_fallback: Cell<bool>,
}

impl Dispatcher {
    pub(super) fn new(server_count: usize) -> Self {
        Self {
            server_count,
            host: ServerId(0),
            evacuated: None,
            line_waiters: LineWaiters::default(),
            queue: PoolQueue::default(),
            bounds: SpaceBounds {
                max_free: Cell::new(Bytes::new(u64::MAX)),
                min_waiting_size: Cell::new(Bytes::ZERO),
                all_at_fallback: Cell::new(false),
            },
        }
    }

    /// Iterates over the servers of the pool. Any of them may take a call or a fax.
    pub(crate) fn servers(&self) -> impl Iterator<Item = ServerId> + use<> {
        (0..self.server_count).map(ServerId::from)
    }

    /// Iterates over the servers of the pool, starting with `preferred`.
    pub(crate) fn servers_starting_with(
        &self,
        preferred: &[ServerId],
    ) -> impl Iterator<Item = ServerId> {
        preferred.iter().copied().chain(self.servers().filter(|server| !preferred.contains(server)))
    }

    /// Returns the servers outside `load_balancer` to which its calls overflow.
    pub(crate) fn overflow_servers(
        &self,
        servers: &Servers<'_>,
        load_balancer: &[ServerId],
    ) -> Vec<ServerId> {
        let others = self.servers().filter(|server| !load_balancer.contains(server));
        others.filter(|&server| !servers.is_idle_standby(server)).collect()
    }

    pub(super) fn on_space_freed(&self) {
        self.bounds.max_free.set(Bytes::new(u64::MAX));
    }
}

impl Servers<'_> {
    /// Returns the dispatcher, if the servers are an ideal pool.
    pub(crate) fn dispatcher(&self) -> Option<&Dispatcher> {
        self.dispatcher.as_deref()
    }

    /// Returns the dispatcher of servers that are known to be an ideal pool.
    fn expect_dispatcher(&mut self) -> &mut Dispatcher {
        self.dispatcher.as_mut().expect("the servers are an ideal pool")
    }
}

impl Core<'_, '_> {
    /// In an ideal pool, offers the dispatcher each idle line of a server that returns to service.
    /// This reuses `Event::ModemRepaired`, the event for a repaired fax board.
    pub(crate) fn offer_lines_to_dispatcher(&mut self, server: ServerId) {
        if self.servers.dispatcher.is_some() && self.servers[server].can_call() {
            self.dispatch_event(server, Event::ModemRepaired);
        }
    }

    /// In an ideal pool, lets the dispatcher act just before `part` fails.
    pub(crate) fn anticipate_fault(&mut self, part: FailingPart) {
        let (server, part) = match part {
            FailingPart::Server(server) => (server, None),
            FailingPart::Disk(server) => (server, Some(Part::Disk)),
            FailingPart::Imaging(server) => (server, Some(Part::Imaging)),
            _ => return,
        };
        if let Some(dispatcher) = &mut self.servers.dispatcher {
            // The evacuation frees space on the server, which must not attract other documents.
            dispatcher.evacuated = (part != Some(Part::Imaging)).then_some(server);
            self.step_dispatcher_before_fault(server, part);
            self.run_follow_ups();
            self.servers.expect_dispatcher().evacuated = None;
        }
    }
}

/// In an ideal pool, tells the dispatcher which servers each client reaches.
pub(crate) fn update_reachability(run: &mut Core<'_, '_>) {
    let Some(dispatcher) = run.servers.dispatcher() else { return };
    let host = dispatcher.host;
    let mut by_client = Vec::new();
    if run.outages.down().iter().any(|part| part.is_network()) {
        let mut by_lan = vec![None; run.context.scenario.lans.len()];
        for (client, spec) in run.context.scenario.clients.iter().enumerate() {
            let choice = ServerChoice::of(run, client.into());
            let reachable = dispatcher.servers().filter(|&server| choice.reaches(server));
            let shared = by_lan[spec.lan.id().index()].get_or_insert_with(|| reachable.collect());
            by_client.push(Arc::clone(shared));
        }
    }
    if let Some(node) =
        run.servers[host].station.node_mut().downcast_mut::<ideal_pool::Dispatcher>()
    {
        node.set_reachable(by_client);
    }
}
