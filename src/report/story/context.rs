//! Tracks the state needed to phrase later events of a story (the event log in sentences). This
//! includes which servers are draining, where each incoming fax comes from, which calls a trunk
//! blocked, and the purpose of each handover. In a handover, one server (the sender) passes a job
//! to another (the receiver).

use std::collections::{HashMap, HashSet};

use super::{CancelReason, ContinueReason, HandoverPurpose};
use crate::base::ids::{FacsimileId, JobId, ServerId};
use crate::protocol::{HandoverId, HandoverSide, Message, Node};
use crate::record::events::{CallParties, Departure, Direction, Settlement, TraceEvent};
use crate::scenario::Scenario;

/// State gathered from the events seen so far.
pub(crate) struct StoryContext<'s> {
    pub(super) scenario: &'s Scenario,
    draining: HashSet<ServerId>,
    /// The remote fax machine that sent each incoming job.
    calling_facsimiles: HashMap<JobId, FacsimileId>,
    handovers: HashMap<HandoverKey, HandoverKind>,
    /// Unsettled jobs that come from facsimiles (remote fax machines).
    incoming: HashSet<JobId>,
    /// Jobs whose latest call was blocked because no trunk could carry it. The value is `true` once
    /// the [`TraceEvent::CallBegins`] of the blocked call has been seen.
    blocked_by_trunk: HashMap<JobId, bool>,
    /// Handovers whose sender has asked the receiver for their status.
    status_requested: HashSet<HandoverKey>,
}

/// Identifies a handover by its sender, its receiver, the job and the ID that the sender assigned.
/// Messages carry that ID in their field `round`.
pub(super) type HandoverKey = (Node, Node, JobId, HandoverId);

#[derive(Clone, Copy)]
enum HandoverKind {
    /// A document is handed over for this purpose.
    Document(HandoverPurpose),
    /// The sender claims a job of a dead server.
    Claim,
}

impl<'s> StoryContext<'s> {
    pub(crate) fn new(scenario: &'s Scenario) -> Self {
        Self {
            scenario,
            draining: HashSet::new(),
            calling_facsimiles: HashMap::new(),
            handovers: HashMap::new(),
            incoming: HashSet::new(),
            blocked_by_trunk: HashMap::new(),
            status_requested: HashSet::new(),
        }
    }

    /// Updates the context with `event`.
    pub(crate) fn observe(&mut self, event: &TraceEvent) {
        match *event {
            TraceEvent::DrainBegins(server) => {
                self.draining.insert(server);
            }
            TraceEvent::DrainEnds(server) | TraceEvent::Drained(server) => {
                self.draining.remove(&server);
            }
            TraceEvent::Departure(ref departure) => self.observe_message(departure),
            TraceEvent::Offered { job, direction: Direction::Incoming, .. } => {
                self.incoming.insert(job);
            }
            TraceEvent::TurnedAway { job, waits: false, .. } => {
                self.blocked_by_trunk.insert(job, false);
            }
            TraceEvent::CallBegins(CallParties { job, .. }) => {
                // A blocked outgoing call emits `CallBegins` after `TurnedAway`, so its entry must
                // survive that first `CallBegins`. Any other `CallBegins` is a new call, which
                // clears the entry.
                let is_blocked_call =
                    self.blocked_by_trunk.remove(&job) == Some(false) && !self.is_incoming(job);
                if is_blocked_call {
                    self.blocked_by_trunk.insert(job, true);
                }
            }
            TraceEvent::Settled(Settlement { job, .. }) => {
                self.incoming.remove(&job);
                self.blocked_by_trunk.remove(&job);
            }
            _ => {}
        }
    }

    /// Returns whether the latest call of `job` was blocked because no trunk could carry it.
    pub(super) fn was_blocked_by_trunk(&self, job: JobId) -> bool {
        self.blocked_by_trunk.contains_key(&job)
    }

    /// Returns whether `job` comes from a remote fax machine and is not yet settled.
    pub(super) fn is_incoming(&self, job: JobId) -> bool {
        self.incoming.contains(&job)
    }

    /// Records the caller of an incoming fax, or what a message between servers says about a
    /// handover.
    fn observe_message(&mut self, departure: &Departure) {
        let Departure { from, to, ref message, .. } = *departure;
        if let (Node::Facsimile(caller), Message::Image { job, .. }) = (from, message) {
            self.calling_facsimiles.insert(*job, caller);
        }
        let (Node::Server(_), Node::Server(_)) = (from, to) else { return };
        match *message {
            Message::Image { job, header, .. } | Message::CodedData { job, header, .. } => {
                let key = (from, to, job, header.round);
                self.handovers.insert(key, HandoverKind::Document(header.purpose));
            }
            Message::Assigned { job, round, purpose, .. } => {
                self.handovers.insert((from, to, job, round), HandoverKind::Document(purpose));
            }
            Message::Claim { job, round, .. } => {
                self.handovers.insert((from, to, job, round), HandoverKind::Claim);
            }
            Message::StatusRequest { job, round, side: HandoverSide::Giver } => {
                self.status_requested.insert((from, to, job, round));
            }
            _ => {}
        }
    }

    /// Returns whether `node` is the queue of the `shared-queue` policy.
    pub(super) fn is_queue(&self, node: Node) -> bool {
        node == Node::Server(self.scenario.queue_id())
    }

    /// Returns whether `node` is a server that is being drained.
    pub(super) fn is_draining(&self, node: Node) -> bool {
        matches!(node, Node::Server(server) if self.draining.contains(&server))
    }

    /// Returns whether the call that brings `job` to `server` uses error correction mode (T.30
    /// Annex A).
    pub(super) fn has_error_correction(&self, server: ServerId, job: JobId) -> bool {
        let Scenario { servers, facsimiles, .. } = self.scenario;
        let supports_ecm = |caller: &FacsimileId| facsimiles[caller.index()].spec.ecm;
        servers[server.index()].spec.ecm
            && self.calling_facsimiles.get(&job).is_some_and(supports_ecm)
    }

    /// Returns the purpose for which a document was handed over. If it is unknown, assumes `Help`:
    /// the receiver is to work on the job.
    pub(super) fn handover_purpose(&self, key: HandoverKey) -> HandoverPurpose {
        match self.handovers.get(&key) {
            Some(HandoverKind::Document(purpose)) => *purpose,
            _ => HandoverPurpose::Help,
        }
    }

    /// Returns why `side` asks the other side to continue a handover. `Giver` is the handover's
    /// sender, and `Taker` its receiver.
    pub(super) fn continue_reason(&self, key: HandoverKey, side: HandoverSide) -> ContinueReason {
        match (side, self.handovers.get(&key)) {
            (HandoverSide::Giver, Some(HandoverKind::Document(HandoverPurpose::Mirror))) => {
                ContinueReason::Copy
            }
            (HandoverSide::Giver, _) => ContinueReason::Work,
            (HandoverSide::Taker, _) => ContinueReason::OnItsWay,
        }
    }

    /// Returns why `side` cancels a handover or denies that it exists. A `Mirror` handover gives
    /// the receiver a second copy to keep.
    pub(super) fn cancel_reason(&self, key: HandoverKey, side: HandoverSide) -> CancelReason {
        match (side, self.handovers.get(&key)) {
            (HandoverSide::Giver, Some(HandoverKind::Document(HandoverPurpose::Mirror))) => {
                CancelReason::CopyNotNeeded
            }
            (HandoverSide::Giver, Some(HandoverKind::Document(_))) => CancelReason::TakenBack,
            (HandoverSide::Giver, _) => CancelReason::NotNeeded,
            (HandoverSide::Taker, Some(HandoverKind::Claim)) => CancelReason::NotAtWork,
            (HandoverSide::Taker, Some(HandoverKind::Document(HandoverPurpose::Mirror))) => {
                CancelReason::NoCopy
            }
            // If nobody asked for the status, the receiver is reacting to the handover itself.
            (HandoverSide::Taker, Some(_)) if !self.status_requested.contains(&key) => {
                CancelReason::Rejected
            }
            (HandoverSide::Taker, _) => CancelReason::NotHere,
        }
    }
}

/// Returns the key of the handover that a message from `from` to `to` refers to. `side` is the role
/// of `from` in the handover.
pub(super) const fn handover_key(
    from: Node,
    to: Node,
    side: HandoverSide,
    job: JobId,
    handover_id: HandoverId,
) -> HandoverKey {
    match side {
        HandoverSide::Giver => (from, to, job, handover_id),
        HandoverSide::Taker => (to, from, job, handover_id),
    }
}
