//! Records which kinds of messages, timers and faults occurred in a model checker search. A search
//! says nothing about how a protocol handles the kinds that did not occur.

use crate::node::systems::Policy;
use crate::protocol::{Message, Part, Timer};
use crate::verify::exemptions::ExemptionCounts;
use crate::verify::world::{Action, Payload, World};

/// The patent's protocol, and the other built-in protocols except `hardened` and `shared-queue`.
/// This constant and the following ones are bit flags, which say in [`KINDS`] which protocols use a
/// kind.
const PATENT: u8 = 1;
const HARDENED: u8 = 2;
const SHARED_QUEUE: u8 = 4;
const PEER_TO_PEER: u8 = PATENT | HARDENED;
const BUILT_IN: u8 = PEER_TO_PEER | SHARED_QUEUE;
/// User-defined protocols.
const CUSTOM: u8 = 8;
const ANY_PROTOCOL: u8 = BUILT_IN | CUSTOM;

/// The name of each kind and the protocols that use it. A message's name includes its one-letter
/// code; some codes serve several messages. A kind's index is its bit in [`ActionCoverage`]. The
/// `*_kind_index` functions below hard-code these indices.
const KINDS: [(&str, u8); 47] = [
    ("message a, an image", BUILT_IN),
    ("message k, encoded data", PEER_TO_PEER),
    ("message b to all, request for disk space", PEER_TO_PEER),
    ("message i to all, request for a line", PEER_TO_PEER),
    ("message n to all, request for a fax modem", PEER_TO_PEER),
    ("message n to all, request for rendering", PEER_TO_PEER),
    ("message c, disk space available", PEER_TO_PEER),
    ("message b in reply, no disk space", PEER_TO_PEER),
    ("message j, line available", PEER_TO_PEER),
    ("message i in reply, no line", PEER_TO_PEER),
    ("message p, fax modem available", PEER_TO_PEER),
    ("message q, no fax modem", PEER_TO_PEER),
    ("message n, request to use a line", PEER_TO_PEER),
    ("message j, the line can be used", PEER_TO_PEER),
    ("message i, the line can't be used", PEER_TO_PEER),
    ("message d, reception complete", BUILT_IN),
    ("message e, image received", BUILT_IN),
    ("message f, a client's request", BUILT_IN),
    ("message g, a forwarded request", BUILT_IN),
    ("message h, transfer complete", BUILT_IN),
    ("message m, a result", BUILT_IN),
    ("message y, acknowledged", HARDENED | SHARED_QUEUE),
    ("message r, a status request", HARDENED),
    ("message w, wanted", HARDENED),
    ("message x, void", HARDENED | SHARED_QUEUE),
    ("message v, assigned", HARDENED),
    ("message u, a claim", HARDENED),
    ("message z, adopted", HARDENED),
    ("message t, a heartbeat", HARDENED | SHARED_QUEUE),
    ("timer for answers", PEER_TO_PEER),
    ("timer for line use", PATENT),
    ("timer for a redial", BUILT_IN),
    ("timer for a retry", HARDENED | SHARED_QUEUE),
    ("timer for a lease", HARDENED),
    ("timer for a heartbeat", HARDENED | SHARED_QUEUE),
    ("timer for missed heartbeats", HARDENED | SHARED_QUEUE),
    ("timer for a fax's expiry", BUILT_IN),
    ("fault: a server fails", ANY_PROTOCOL),
    ("fault: a server fails permanently", ANY_PROTOCOL),
    ("fault: a disk fails", ANY_PROTOCOL),
    ("fault: a fax modem or rendering fails", ANY_PROTOCOL),
    ("fault: a LAN is congested", PEER_TO_PEER | CUSTOM),
    ("fault: a server is drained", ANY_PROTOCOL),
    ("message l, request for work", SHARED_QUEUE),
    ("message o, the queue is up", SHARED_QUEUE),
    ("fault: the queue fails", SHARED_QUEUE),
    ("fault: the queue's disk fails", SHARED_QUEUE),
];

/// The set of message, timer and fault kinds that occurred in a search.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ActionCoverage {
    kinds: u64,
    /// The exemptions that the faxes have needed, summed over the states.
    pub(crate) exemptions: ExemptionCounts,
}

impl ActionCoverage {
    /// Records the kind of `action`, which is enabled in `world`.
    pub(super) fn record(&mut self, action: &Action, world: &World) {
        if let Some(kind_index) = action_kind_index(action, world) {
            self.kinds |= 1 << kind_index;
        }
    }

    pub(super) const fn merge(&mut self, other: Self) {
        self.kinds |= other.kinds;
    }

    /// Returns the names of the kinds that never occurred although the protocol in `policy` uses
    /// them. For a user-defined protocol, only fault kinds are listed.
    pub fn missing(self, policy: &Policy) -> impl Iterator<Item = &'static str> {
        let protocol = match policy {
            Policy::Registered(_) => CUSTOM,
            _ if policy.assumptions().expects_losses => HARDENED,
            _ if policy.have_queue() => SHARED_QUEUE,
            _ => PATENT,
        };
        let applicable =
            KINDS.iter().enumerate().filter(move |(_, (_, protocols))| protocols & protocol > 0);
        applicable
            .filter(move |(kind_index, _)| self.kinds & 1 << kind_index == 0)
            .map(|(_, (name, _))| *name)
    }
}

/// Returns the index of the action's kind in `KINDS`, or `None` if its coverage is not tracked.
fn action_kind_index(action: &Action, world: &World) -> Option<u8> {
    Some(match action {
        // A document transfer between two servers completes.
        Action::Carry(key) => {
            let transfer = world.transfers().iter().find(|transfer| transfer.tie == *key)?;
            return message_kind_index(&transfer.message);
        }
        Action::Deliver(envelope) => match &envelope.parcel {
            Payload::Message(message) => return message_kind_index(message),
            // Session-level acknowledgements are not protocol messages.
            Payload::Told(_) | Payload::Shown(_) => return None,
        },
        Action::Elapse(_, timer) => return timer_kind_index(*timer),
        Action::Stop(id) | Action::StopWithin(id, _) if world.is_queue(*id) => 45,
        Action::Fail(id, _) if world.is_queue(*id) => 46,
        Action::Stop(_) | Action::StopWithin(..) => 37,
        Action::Die(_) => 38,
        Action::Fail(_, Part::Disk) => 39,
        Action::Fail(..) => 40,
        Action::Congest(_, true) => 41,
        Action::Drain(_, true) => 42,
        _ => return None,
    })
}

/// Returns the index of the message's kind in `KINDS`, or `None` if its coverage is not tracked.
const fn message_kind_index(message: &Message) -> Option<u8> {
    Some(match message {
        Message::Image { .. } => 0,
        Message::CodedData { .. } => 1,
        // A server asks its peers for help with the resource that it lacks.
        Message::Notice { trouble: shortage, .. } => match shortage {
            Part::Disk => 2,
            Part::Line => 3,
            Part::Modem => 4,
            Part::Imaging => 5,
        },
        Message::Answer { trouble: shortage, usable, .. } => match (shortage, usable) {
            (Part::Disk, true) => 6,
            (Part::Disk, false) => 7,
            (Part::Line, true) => 8,
            (Part::Line, false) => 9,
            (_, true) => 10,
            (_, false) => 11,
        },
        Message::LineUse { .. } => 12,
        Message::LineUseAnswer { usable: true, .. } => 13,
        Message::LineUseAnswer { usable: false, .. } => 14,
        Message::ReceptionComplete { .. } => 15,
        Message::ImageReceived(_) => 16,
        Message::ImageRequest(_) => 17,
        Message::ForwardedRequest { .. } => 18,
        Message::TransferComplete { .. } => 19,
        Message::Result { .. } => 20,
        Message::Acknowledged { .. } => 21,
        Message::StatusRequest { .. } => 22,
        Message::Wanted { .. } => 23,
        Message::Void { .. } => 24,
        Message::Assigned { .. } => 25,
        Message::Claim { .. } => 26,
        Message::Adopted { .. } => 27,
        Message::Heartbeat { .. } => 28,
        Message::WorkWanted { .. } | Message::CanTake { .. } => 43,
        Message::QueueRuns => 44,
        // Coverage is not tracked for these messages.
        Message::State(_) | Message::Search(_) | Message::Read(_) | Message::Own { .. } => {
            return None;
        }
    })
}

/// Returns the index of the timer's kind in `KINDS`, or `None` if its coverage is not tracked.
const fn timer_kind_index(timer: Timer) -> Option<u8> {
    Some(match timer {
        Timer::Answers(_) => 29,
        Timer::LineUse(_) => 30,
        Timer::Redial(_) => 31,
        Timer::Retry(_) => 32,
        Timer::Lease { .. } if timer.is_custom() => return None,
        Timer::Lease { .. } => 33,
        Timer::Heartbeat => 34,
        Timer::Silence(_) => 35,
        Timer::Expiry(_) => 36,
        Timer::State => return None,
    })
}
