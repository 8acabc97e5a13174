//! Which kinds of messages, timers and faults occurred in a search. It says nothing about the
//! others.

use crate::protocol::{Message, Part, Timer};
use crate::systems::Rules;
use crate::verify::world::{Action, PAUSE, Parcel, World};

/// Which protocols use a kind: shipped ones without a queue other than `hardened`, then `hardened`,
/// then `shared-queue`.
const LITERAL: u8 = 1;
const HARDENED: u8 = 2;
const QUEUE: u8 = 4;
const SERVERS: u8 = LITERAL | HARDENED;
const ALL: u8 = SERVERS | QUEUE;
/// Any other protocol.
const OTHER: u8 = 8;
const FAULT: u8 = ALL | OTHER;

/// The kinds, and the protocols that use them.
const KINDS: [(&str, u8); 47] = [
    ("message a, an image", ALL),
    ("message k, encoded data", SERVERS),
    ("message b to all, request for disk space", SERVERS),
    ("message i to all, request for a line", SERVERS),
    ("message n to all, request for a fax modem", SERVERS),
    ("message n to all, request for rendering", SERVERS),
    ("message c, disk space available", SERVERS),
    ("message b in reply, no disk space", SERVERS),
    ("message j, line available", SERVERS),
    ("message i in reply, no line", SERVERS),
    ("message p, fax modem available", SERVERS),
    ("message q, no fax modem", SERVERS),
    ("message n, request to use a line", SERVERS),
    ("message j, the line can be used", SERVERS),
    ("message i, the line can't be used", SERVERS),
    ("message d, reception complete", ALL),
    ("message e, image received", ALL),
    ("message f, a client's request", ALL),
    ("message g, a forwarded request", ALL),
    ("message h, transfer complete", ALL),
    ("message m, a result", ALL),
    ("message y, acknowledged", HARDENED | QUEUE),
    ("message r, a status request", HARDENED),
    ("message w, wanted", HARDENED),
    ("message x, void", HARDENED | QUEUE),
    ("message v, assigned", HARDENED),
    ("message u, a claim", HARDENED),
    ("message z, adopted", HARDENED),
    ("message t, a heartbeat", HARDENED | QUEUE),
    ("timer for answers", SERVERS),
    ("timer for line use", SERVERS),
    ("timer for a redial", ALL),
    ("timer for a retry", HARDENED | QUEUE),
    ("timer for a lease", HARDENED),
    ("timer for a heartbeat", HARDENED | QUEUE),
    ("timer for missed heartbeats", HARDENED | QUEUE),
    ("timer for a fax's expiry", ALL),
    ("fault: a server fails", FAULT),
    ("fault: a server fails permanently", FAULT),
    ("fault: a disk fails", FAULT),
    ("fault: a fax modem or rendering fails", FAULT),
    ("fault: a LAN is congested", SERVERS | OTHER),
    ("fault: a server is drained", FAULT),
    ("message l, request for work", QUEUE),
    ("message o, the queue is up", QUEUE),
    ("fault: the queue fails", QUEUE),
    ("fault: the queue's disk fails", QUEUE),
];

/// Which kinds were met.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Reached(u64);

impl Reached {
    /// Records the kind of an action that can happen in this world.
    pub(super) fn note(&mut self, action: &Action, world: &World) {
        if let Some(kind) = kind(action, world) {
            self.0 |= 1 << kind;
        }
    }

    /// Adds the kinds that `other` has.
    pub(super) const fn add(&mut self, other: Self) {
        self.0 |= other.0;
    }

    /// The kinds that these rules use and that never occurred. Of protocols that aren't shipped,
    /// only the faults are known.
    pub fn missing(self, rules: &Rules) -> impl Iterator<Item = &'static str> {
        let these = match rules {
            Rules::Registered(_) => OTHER,
            _ if rules.assumptions().expects_losses => HARDENED,
            _ if rules.have_queue() => QUEUE,
            _ => LITERAL,
        };
        let all = KINDS.iter().enumerate().filter(move |(_, (_, who))| who & these > 0);
        all.filter(move |(kind, _)| self.0 & 1 << kind == 0).map(|(_, (name, _))| *name)
    }
}

fn kind(action: &Action, world: &World) -> Option<u8> {
    Some(match action {
        Action::Carry(tie) => {
            let transfer = world.transfers().iter().find(|transfer| transfer.tie == *tie)?;
            return of_message(&transfer.message);
        }
        Action::Deliver(mail) => match &mail.parcel {
            Parcel::Message(message) => return of_message(message),
            Parcel::Told(_) | Parcel::Shown(_) => return None,
        },
        Action::Elapse(_, timer) => return of_timer(*timer),
        // Only some searches have pauses.
        Action::Fail(_, PAUSE) => return None,
        Action::Stop(id) | Action::StopWithin(id, _) if world.is_queue(*id) => 45,
        Action::Fail(id, _) if world.is_queue(*id) => 46,
        Action::Stop(_) | Action::StopWithin(..) => 37,
        Action::Die(_) => 38,
        Action::Fail(_, Part::Storage) => 39,
        Action::Fail(..) => 40,
        Action::Congest(_, true) => 41,
        Action::Drain(_, true) => 42,
        _ => return None,
    })
}

const fn of_message(message: &Message) -> Option<u8> {
    Some(match message {
        Message::Image { .. } => 0,
        Message::CodedData { .. } => 1,
        Message::Notice { trouble, .. } => match trouble {
            Part::Storage => 2,
            Part::Line => 3,
            Part::Unit => 4,
            Part::Imaging => 5,
        },
        Message::Answer { trouble, usable, .. } => match (trouble, usable) {
            (Part::Storage, true) => 6,
            (Part::Storage, false) => 7,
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
        // Messages of other protocols.
        Message::State(_) | Message::Search(_) | Message::Read(_) | Message::Own { .. } => {
            return None;
        }
    })
}

const fn of_timer(timer: Timer) -> Option<u8> {
    Some(match timer {
        Timer::Answers(_) => 29,
        Timer::LineUse(_) => 30,
        Timer::Redial(_) => 31,
        Timer::Retry(_) => 32,
        Timer::Lease { .. } => 33,
        Timer::Heartbeat => 34,
        Timer::Silence(_) => 35,
        Timer::Expiry(_) => 36,
        Timer::State => return None,
    })
}
