//! Tracks the fate of each message in the replay of a model checker's log: whether and when it
//! arrives or is lost. Each step of the replay applies one action to the `World`, the model's
//! state.
//!
//! The model may change the round (handover number) in a message while it is in transit. So
//! messages are matched by sender, receiver, one-letter code and job, not by their full contents.

use crate::base::ids::JobId;
use crate::base::ordering::CompactMap;
use crate::protocol::Node;
use crate::simulation::Departure;
use crate::trace::rows::MessageFate;
use crate::verify::world::{ClientState, Envelope, Payload, Transfer, World};

/// Identifies a message by sender, receiver, one-letter code and job.
type MessageKey = (Node, Node, char, Option<JobId>);

/// A message in transit.
#[derive(Clone, Copy)]
struct SentMessage {
    /// Index into `FateTracker::fates`.
    fate_index: usize,
    /// The step in which the message was sent.
    step: u32,
    departure: Departure,
}

/// Tracks the fate of each message, in order of sending.
#[derive(Default)]
pub(super) struct FateTracker {
    fates: Vec<MessageFate>,
    /// The messages whose fate is still open, in order of sending.
    in_transit: Vec<SentMessage>,
    /// The number of the current action.
    step: u32,
    /// For each key, the number of messages in the world's queue of messages in flight before the
    /// current action.
    counts_before: CompactMap<MessageKey, usize>,
    /// The message that the current action delivers or loses.
    consumed: Option<MessageKey>,
}

impl FateTracker {
    /// Returns the fate of each message, in order of sending.
    pub(super) fn into_fates(self) -> Vec<MessageFate> {
        self.fates
    }

    pub(super) fn on_action_start(&mut self, world: &World, step: u32) {
        self.step = step;
        self.counts_before = count_queued_messages(world);
        self.consumed = None;
    }

    pub(super) fn on_send(&mut self, departure: Departure) {
        self.in_transit.push(SentMessage {
            fate_index: self.fates.len(),
            step: self.step,
            departure,
        });
        self.fates.push(MessageFate::InTransit);
    }

    /// Records a message whose arrival is not tracked.
    pub(super) fn on_untracked_send(&mut self) {
        self.fates.push(MessageFate::Untracked);
    }

    pub(super) fn on_delivery(&mut self, envelope: &Envelope) {
        self.consume(envelope, MessageFate::Arrived(self.step));
    }

    pub(super) fn on_loss(&mut self, envelope: &Envelope) {
        self.consume(envelope, MessageFate::Lost(self.step));
    }

    /// Assigns `fate` to the message in `envelope`. Prefers an identical message in transit, and
    /// otherwise takes the oldest with the same key.
    fn consume(&mut self, envelope: &Envelope, fate: MessageFate) {
        let Payload::Message(message) = envelope.parcel else { return };
        let key = (envelope.from, envelope.to, message.letter(), message.job());
        self.consumed = Some(key);
        let is_match = |it: &Departure| departure_key(it) == key && it.message == message;
        if !self.resolve_first(fate, is_match) {
            self.resolve_first(fate, |it| departure_key(it) == key);
        }
    }

    /// Records that a second copy of `envelope` is in transit.
    pub(super) fn on_duplicate(&mut self, envelope: &Envelope) {
        let key = envelope_key(envelope);
        let is_match = |it: &SentMessage| Some(departure_key(&it.departure)) == key;
        if let Some(index) = self.in_transit.iter().position(is_match) {
            self.in_transit.insert(index, self.in_transit[index]);
        }
    }

    /// Records that a document transfer has completed or failed.
    pub(super) fn on_document_end(&mut self, from: Node, to: Node, job: JobId, is_complete: bool) {
        let fate = if is_complete {
            MessageFate::Arrived(self.step)
        } else {
            MessageFate::Lost(self.step)
        };
        self.resolve_first(fate, |it| {
            (it.from, it.to, it.message.job()) == (from, to, Some(job)) && it.message.is_document()
        });
    }

    /// Assigns `fate` to the first message in transit that satisfies `predicate`. Returns whether
    /// there was one.
    fn resolve_first(&mut self, fate: MessageFate, predicate: impl Fn(&Departure) -> bool) -> bool {
        let index = self.in_transit.iter().position(|it| predicate(&it.departure));
        let Some(SentMessage { fate_index, .. }) = index.map(|index| self.in_transit.remove(index))
        else {
            return false;
        };
        // A duplicated message counts as arrived once either copy has arrived.
        if !matches!(self.fates[fate_index], MessageFate::Arrived(_)) {
            self.fates[fate_index] = fate;
        }
        true
    }

    /// Marks as lost every unresolved message that is no longer in transit in `world`, the model's
    /// state after the action.
    pub(super) fn on_action_end(&mut self, world: &World) {
        let counts_after = count_queued_messages(world);
        // For each key, the number of messages that would be queued if none had been removed.
        let mut expected_counts = std::mem::take(&mut self.counts_before);
        for SentMessage { step, departure, .. } in &self.in_transit {
            if *step == self.step && !is_bulk_transfer(departure) {
                *expected_counts.entry(departure_key(departure)).or_default() += 1;
            }
        }
        let arrived = MessageFate::Arrived(self.step);
        let lost = MessageFate::Lost(self.step);
        for (key, expected_count) in expected_counts {
            let is_match = |it: &Departure| departure_key(it) == key;
            let remaining = counts_after.get(&key).copied().unwrap_or(0);
            let was_consumed = self.consumed == Some(key);
            // Messages that left the queue without being consumed by this action were lost.
            for _ in 0..expected_count.saturating_sub(remaining + usize::from(was_consumed)) {
                self.resolve_first(lost, is_match);
            }
            // The model merges identical messages. So if none with this key is left in the queue,
            // the others arrived together with the consumed one.
            while was_consumed && remaining == 0 && self.resolve_first(arrived, is_match) {}
        }
        // A document whose transfer has stopped without completing was lost.
        while self.resolve_first(lost, |it| is_bulk_transfer(it) && !is_transfer_active(world, it))
        {
        }
    }
}

fn departure_key(departure: &Departure) -> MessageKey {
    let Departure { from, to, message, .. } = departure;
    (*from, *to, message.letter(), message.job())
}

fn envelope_key(envelope: &Envelope) -> Option<MessageKey> {
    match envelope.parcel {
        Payload::Message(message) => {
            Some((envelope.from, envelope.to, message.letter(), message.job()))
        }
        // These are session-level acknowledgements, not protocol messages.
        Payload::Told(_) | Payload::Shown(_) => None,
    }
}

fn count_queued_messages(world: &World) -> CompactMap<MessageKey, usize> {
    let mut counts = CompactMap::new();
    for key in world.in_flight().iter().filter_map(envelope_key) {
        *counts.entry(key).or_default() += 1;
    }
    counts
}

/// Returns whether `departure` is a document that the model transfers over several steps instead of
/// queueing it as a message. This applies to all documents except those sent to clients.
fn is_bulk_transfer(departure: &Departure) -> bool {
    departure.message.is_document() && !matches!(departure.to, Node::Client(_))
}

/// Returns whether the document of `departure` is still being transferred in `world`: between
/// servers, in a fax call, or as a client's upload.
fn is_transfer_active(world: &World, departure: &Departure) -> bool {
    let Some(job) = departure.message.job() else { return false };
    match (departure.from, departure.to) {
        (Node::Server(from), Node::Server(to)) => {
            let is_match = |it: &Transfer| (it.tie.from, it.tie.to, it.tie.job) == (from, to, job);
            world.transfers().iter().any(is_match)
        }
        (Node::Server(from), Node::Facsimile(_)) => {
            world.hosts()[from.index()].calls.contains_key(&job)
        }
        (Node::Client(_), Node::Server(to)) => {
            world.job(job).sender() == Some(ClientState::Sends(to))
        }
        _ => false,
    }
}
