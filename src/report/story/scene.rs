//! What a reader of a story knows from what was told before: which servers are being drained, whose
//! document is whose, and what each hand-over is for. Never knows the words.

use std::collections::{HashMap, HashSet};

use super::{HandoverPurpose, Void, Wanted};
use crate::ids::{FacsimileId, JobId, ServerId};
use crate::protocol::{HandoverId, HandoverSide, Message, Node};
use crate::record::events::{CallParties, Departure, Direction, Settlement, TraceEvent};
use crate::scenario::Scenario;

/// What is known so far.
pub(crate) struct Scene<'s> {
    pub(super) scenario: &'s Scenario,
    draining: HashSet<ServerId>,
    senders: HashMap<JobId, FacsimileId>,
    ties: HashMap<Tie, What>,
    /// Documents that facsimiles bring.
    incoming: HashSet<JobId>,
    /// Jobs whose last call no trunk has carried, with whether it counts as begun.
    turned_away: HashMap<JobId, bool>,
    /// Hand-overs of which the giving server has asked how they stand.
    asked: HashSet<Tie>,
}

/// A hand-over: who gives which job to whom, and the giver's number for it.
pub(super) type Tie = (Node, Node, JobId, HandoverId);

/// What a hand-over is.
#[derive(Clone, Copy)]
enum What {
    Document(HandoverPurpose),
    Claim,
}

impl<'s> Scene<'s> {
    pub(crate) fn new(scenario: &'s Scenario) -> Self {
        Self {
            scenario,
            draining: HashSet::new(),
            senders: HashMap::new(),
            ties: HashMap::new(),
            incoming: HashSet::new(),
            turned_away: HashMap::new(),
            asked: HashSet::new(),
        }
    }

    /// Takes in what happens.
    pub(crate) fn learn(&mut self, happening: &TraceEvent) {
        match *happening {
            TraceEvent::DrainBegins(server) => {
                self.draining.insert(server);
            }
            TraceEvent::DrainEnds(server) | TraceEvent::Drained(server) => {
                self.draining.remove(&server);
            }
            TraceEvent::Departure(ref departure) => self.hear(departure),
            TraceEvent::Offered { job, direction: Direction::Incoming, .. } => {
                self.incoming.insert(job);
            }
            TraceEvent::TurnedAway { job, waits: false, .. } => {
                self.turned_away.insert(job, false);
            }
            TraceEvent::CallBegins(CallParties { job, .. }) => {
                let rejected = self.turned_away.remove(&job) == Some(false) && !self.comes_in(job);
                if rejected {
                    self.turned_away.insert(job, true);
                }
            }
            TraceEvent::Settled(Settlement { job, .. }) => {
                self.incoming.remove(&job);
                self.turned_away.remove(&job);
            }
            _ => {}
        }
    }

    /// Whether no trunk has carried the last call of this job.
    pub(super) fn was_turned_away(&self, job: JobId) -> bool {
        self.turned_away.contains_key(&job)
    }

    /// Whether a facsimile brings this document.
    pub(super) fn comes_in(&self, job: JobId) -> bool {
        self.incoming.contains(&job)
    }

    fn hear(&mut self, departure: &Departure) {
        let Departure { from, to, ref message, .. } = *departure;
        if let (Node::Facsimile(sender), Message::Image { job, .. }) = (from, message) {
            self.senders.insert(*job, sender);
        }
        let (Node::Server(_), Node::Server(_)) = (from, to) else { return };
        match *message {
            Message::Image { job, header, .. } | Message::CodedData { job, header, .. } => {
                let tie = (from, to, job, header.round);
                self.ties.insert(tie, What::Document(header.purpose));
            }
            Message::Assigned { job, round, purpose: of, .. } => {
                self.ties.insert((from, to, job, round), What::Document(of));
            }
            Message::Claim { job, round, .. } => {
                self.ties.insert((from, to, job, round), What::Claim);
            }
            Message::StatusRequest { job, round, side: HandoverSide::Giver } => {
                self.asked.insert((from, to, job, round));
            }
            _ => {}
        }
    }

    /// Whether this is the queue of the rules `shared-queue`.
    pub(super) fn is_queue(&self, node: Node) -> bool {
        node == Node::Server(self.scenario.queue_id())
    }

    /// Whether somebody is being drained.
    pub(super) fn is_leaving(&self, node: Node) -> bool {
        matches!(node, Node::Server(server) if self.draining.contains(&server))
    }

    /// Whether the call by which this job comes to this server has error correction (T.30 Annex A).
    pub(super) fn has_error_correction(&self, server: ServerId, job: JobId) -> bool {
        let Scenario { servers, facsimiles, .. } = self.scenario;
        let can = |sender: &FacsimileId| facsimiles[sender.index()].spec.ecm;
        servers[server.index()].spec.ecm && self.senders.get(&job).is_some_and(can)
    }

    /// What the hand-over is for that has brought its taker a document.
    pub(super) fn stored(&self, tie: Tie) -> HandoverPurpose {
        match self.ties.get(&tie) {
            Some(What::Document(purpose)) => *purpose,
            _ => HandoverPurpose::Help,
        }
    }

    /// Why this side of a hand-over tells the other one to go on.
    pub(super) fn wanted(&self, tie: Tie, side: HandoverSide) -> Wanted {
        match (side, self.ties.get(&tie)) {
            (HandoverSide::Giver, Some(What::Document(HandoverPurpose::Mirror))) => Wanted::Copy,
            (HandoverSide::Giver, _) => Wanted::Work,
            (HandoverSide::Taker, _) => Wanted::OnItsWay,
        }
    }

    /// Why this side of a hand-over tells the other one that there is nothing to it.
    pub(super) fn void(&self, tie: Tie, side: HandoverSide) -> Void {
        match (side, self.ties.get(&tie)) {
            (HandoverSide::Giver, Some(What::Document(HandoverPurpose::Mirror))) => {
                Void::CopyNotNeeded
            }
            (HandoverSide::Giver, Some(What::Document(_))) => Void::TakenBack,
            (HandoverSide::Giver, _) => Void::NotNeeded,
            (HandoverSide::Taker, Some(What::Claim)) => Void::NotAtWork,
            (HandoverSide::Taker, Some(What::Document(HandoverPurpose::Mirror))) => Void::NoCopy,
            (HandoverSide::Taker, Some(_)) if !self.asked.contains(&tie) => Void::Refused,
            (HandoverSide::Taker, _) => Void::NotHere,
        }
    }
}

/// The hand-over of this number of which one side says something to the other.
pub(super) const fn tie(
    from: Node,
    to: Node,
    side: HandoverSide,
    job: JobId,
    round: HandoverId,
) -> Tie {
    match side {
        HandoverSide::Giver => (from, to, job, round),
        HandoverSide::Taker => (to, from, job, round),
    }
}
