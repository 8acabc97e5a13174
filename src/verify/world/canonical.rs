//! Reduces equivalent worlds (states of the model) to one canonical form, so that the model checker
//! visits them only once.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use smallvec::SmallVec;

use super::{Action, Budget, Envelope, Host, Payload, World};
use crate::base::ids::ServerId;
use crate::protocol::{Node, Timer};

impl World {
    /// Sorts each server's pending diagnoses (checks of its resources), whose order is irrelevant.
    /// Also merges identical messages in flight, which are treated as arriving together. Custom
    /// messages are merged only if they are idempotent.
    pub(crate) fn sort_and_dedup(&mut self) {
        for host in &mut self.hosts {
            if !host.diagnoses.is_sorted() {
                Arc::make_mut(host).diagnoses.sort_unstable();
            }
        }
        self.in_flight.dedup_by(|later, earlier| {
            later == earlier && !matches!(later.parcel, Payload::Message(it) if !it.is_idempotent())
        });
    }

    /// Drops the instant heartbeats that are in flight. An instant heartbeat arrives immediately or
    /// not at all. A protocol opts into this by returning a message from its `heartbeat` method.
    pub(crate) fn drop_heartbeats(&mut self) {
        let Self { in_flight, hosts, .. } = self;
        let is_instant = |envelope: &Envelope| {
            matches!(
                envelope.from,
                Node::Server(from) if hosts[from.index()].logic().heartbeat().is_some()
            )
        };
        in_flight.retain(|envelope| !(envelope.is_heartbeat() && is_instant(envelope)));
    }

    /// Returns whether `action` fires the heartbeat timer of a server whose heartbeats arrive
    /// immediately or not at all.
    pub(in crate::verify) fn is_instant_heartbeat(&self, action: &Action) -> bool {
        matches!(
            action,
            Action::Elapse(id, Timer::Heartbeat) if self.host(*id).logic().heartbeat().is_some()
        )
    }

    /// Returns the instant heartbeats that would affect their receivers if sent and delivered now.
    pub(crate) fn effective_heartbeats(&self) -> SmallVec<Envelope, 4> {
        let responsive_hosts =
            || self.hosts.iter().enumerate().filter(|&(id, _)| self.is_responsive(id.into()));
        let mut effective = SmallVec::new();
        for (id, host) in responsive_hosts()
            .filter(|(_, host)| host.station.volatile.timers.contains_key(&Timer::Heartbeat))
        {
            let Some(message) = host.logic().heartbeat() else { continue };
            let from = ServerId::from(id);
            let is_affected =
                |&(to, peer): &(usize, &Arc<Host>)| to != id && peer.logic().heeds(from, &message);
            effective.extend(responsive_hosts().filter(is_affected).map(|(to, _)| Envelope {
                from: Node::Server(from),
                to: Node::Server(to.into()),
                parcel: Payload::Message(message),
            }));
        }
        effective
    }

    /// Resets the budget to one fault of each kind, so that worlds do not differ by budget.
    pub(crate) fn normalize_budget(&mut self) {
        let limit = 1;
        self.budget = Budget {
            losses: limit,
            doubles: limit,
            stops: limit,
            deaths: limit,
            failures: limit,
            disks: limit,
        };
    }

    /// Hashes everything that distinguishes worlds except the servers' own state and the fault
    /// budget.
    pub(crate) fn hash_without_hosts(&self, hasher: &mut impl Hasher) {
        self.lines_per_server.hash(hasher);
        self.jobs.hash(hasher);
        self.in_flight.hash(hasher);
        self.transfers.hash(hasher);
        self.invalid_request.hash(hasher);
        self.failed_step.hash(hasher);
        self.paused.hash(hasher);
        self.deadlines.iter().for_each(|deadlines| deadlines.hash(hasher));
        self.dials.hash(hasher);
        self.calls.hash(hasher);
        self.resubmissions.hash(hasher);
    }
}
