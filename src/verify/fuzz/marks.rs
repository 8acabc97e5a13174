//! Marks: events that a campaign must have reached to have tested enough.

use std::collections::BTreeMap;

use crate::ids::{JobId, ServerId};
use crate::protocol::{Medium, Message, Node, Timer};
use crate::scenario::{MessageFault, Part};
use crate::simulation::{Departure, Direction, Outcome, Settlement, Takeover, TraceEvent};
use crate::units::{Span, Time};

/// Makes an enum of marks with the name of each.
macro_rules! marks {
    ($($mark:ident = $name:literal,)*) => {
        /// Something that a run can reach.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Mark {
            $(#[doc = $name] $mark,)*
        }

        impl Mark {
            /// All marks.
            pub const ALL: &'static [Self] = &[$(Self::$mark),*];

            /// What it is called.
            pub const fn name(self) -> &'static str {
                match self {
                    $(Self::$mark => $name,)*
                }
            }
        }
    };
}

marks! {
    Accepted = "document accepted",
    Refused = "document refused",
    Abandoned = "document given up",
    Expired = "document expired",
    Internal = "document between terminals delivered",
    NotAnswered = "call not answered",
    Held = "facsimile held (RNR)",
    CallBroken = "call broken",
    Unhelped = "nobody helps",
    TakeoverForStorage = "takeover for want of storage",
    TakeoverForLine = "takeover for want of a line",
    TakeoverForUnit = "takeover for want of a FAX unit",
    TakeoverForImaging = "takeover for want of image processing",
    TakeoverByLan = "takeover over the LAN",
    TakeoverByPstn = "takeover over the PSTN",
    MessageByPstn = "message over the PSTN",
    TransferBroken = "transfer between servers broken",
    OfferAfterDeadline = "offer after the deadline",
    Released = "promise not used",
    LeaseOver = "lease over",
    StatusAsked = "status asked",
    Void = "hand-over void",
    Mirrored = "second copy at a peer",
    PeerDead = "peer taken for dead",
    PeerByPstn = "peer reached over the PSTN only",
    Adopted = "job of a dead server's taken over",
    Claimed = "claim made",
    InDoubt = "job in doubt",
    ResultUnknown = "result told as unknown",
    Drained = "server drained and stopped",
    StorageFailed = "storage failed",
    ServerStopped = "server stopped",
    StoppedWithinStep = "server stopped within a step",
    MessageLost = "message lost",
    MessageDoubled = "message doubled",
    MessageLate = "message late",
    HeaderOnly = "header alone sent",
}

/// More marks: situations that real clusters meet. (Programs match [`Mark`] exhaustively, so it can't get new ones.)
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Situation {
    SendWindow,
    HangingLine,
    LongOutage,
    CrashLoop,
    SecondDeath,
    TrunkOutage,
    LargeFax,
    Pause,
    OneCopy,
    Referral,
}

/// The name of each [`Situation`], in order.
const SITUATIONS: [&str; 10] = [
    "fax waits for its send window",
    "line hangs",
    "outage of more than an hour",
    "crash loop",
    "second death after copies were restored",
    "one of several trunks fails",
    "fax nearly as large as a disk",
    "server pauses",
    "fax accepted with one copy",
    "client referred to a peer",
];

/// How often each mark was reached, or in how many runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Marks([u32; Mark::ALL.len() + SITUATIONS.len()]);

impl Default for Marks {
    fn default() -> Self {
        Self([0; Mark::ALL.len() + SITUATIONS.len()])
    }
}

impl Marks {
    fn reach(&mut self, mark: Mark) {
        self.0[mark as usize] += 1;
    }

    pub(super) fn meet(&mut self, situation: Situation) {
        self.0[Mark::ALL.len() + situation as usize] += 1;
    }

    /// With so many servers that have stopped within a step. (No event tells of that.)
    pub(super) const fn with_stops_within_steps(mut self, count: u32) -> Self {
        self.0[Mark::StoppedWithinStep as usize] = count;
        self
    }

    /// Counts one run more: each mark that it has reached, once.
    pub fn add_run(&mut self, run: &Self) {
        for (sum, count) in self.0.iter_mut().zip(run.0) {
            *sum += u32::from(count > 0);
        }
    }

    /// The name and count of every mark: those of [`Mark::ALL`], then the situations that have no [`Mark`].
    pub fn counts(&self) -> impl Iterator<Item = (&'static str, u32)> {
        Mark::ALL.iter().map(|mark| mark.name()).chain(SITUATIONS).zip(self.0)
    }

    /// How often a mark was reached.
    pub const fn of(&self, mark: Mark) -> u32 {
        self.0[mark as usize]
    }

    /// The marks that were not reached.
    pub fn missing(&self) -> impl Iterator<Item = Mark> {
        Mark::ALL.iter().copied().filter(|&mark| self.of(mark) == 0)
    }
}

/// Notes which marks a run reaches.
#[derive(Clone, Debug)]
pub(super) struct Marker {
    pub(super) marks: Marks,
    /// How long a server waits for its peers' answers, where that is known.
    answer_time: Option<Span>,
    /// When each server last asked its peers about a job.
    asked: BTreeMap<(ServerId, JobId), Time>,
}

impl Marker {
    pub(super) fn new(answer_time: Option<Span>) -> Self {
        Self { marks: Marks::default(), answer_time, asked: BTreeMap::new() }
    }

    pub(super) fn see(&mut self, now: Time, happening: &TraceEvent) {
        let mark = match happening {
            TraceEvent::Departure(departure) => return self.departs(now, departure),
            TraceEvent::Takeover(takeover) => return self.takeover(takeover),
            TraceEvent::Settled(settlement) => match settled(settlement) {
                Some(mark) => mark,
                None => return,
            },
            TraceEvent::Accepted { .. } => Mark::Accepted,
            TraceEvent::Expired { .. } => Mark::Expired,
            TraceEvent::NotAnswered { .. } => Mark::NotAnswered,
            TraceEvent::Held { .. } => Mark::Held,
            TraceEvent::CallBroken { .. } => Mark::CallBroken,
            TraceEvent::Unhelped { .. } => Mark::Unhelped,
            TraceEvent::TransferBroken { .. } => Mark::TransferBroken,
            TraceEvent::Released { .. } => Mark::Released,
            TraceEvent::Elapsed { timer: Timer::Lease { .. }, .. } => Mark::LeaseOver,
            TraceEvent::Mirrored { .. } => Mark::Mirrored,
            TraceEvent::Reach { way: None, .. } => Mark::PeerDead,
            TraceEvent::Reach { way: Some(Medium::Pstn), .. } => Mark::PeerByPstn,
            TraceEvent::Adopted { .. } => Mark::Adopted,
            TraceEvent::InDoubt { .. } => Mark::InDoubt,
            TraceEvent::GivenUp(_) => Mark::ResultUnknown,
            TraceEvent::Drained(_) => Mark::Drained,
            TraceEvent::FaultBegins { part: Part::Storage(_), .. } => Mark::StorageFailed,
            TraceEvent::FaultBegins { part: Part::Server(_), line: None } => Mark::ServerStopped,
            TraceEvent::Disturbed { effect, .. } => match effect {
                MessageFault::Lost => Mark::MessageLost,
                MessageFault::Doubled => Mark::MessageDoubled,
                MessageFault::Late => Mark::MessageLate,
            },
            _ => return,
        };
        self.marks.reach(mark);
    }

    fn departs(&mut self, now: Time, departure: &Departure) {
        let &Departure { from, to, way, message, header_only } = departure;
        if header_only {
            self.marks.reach(Mark::HeaderOnly);
        }
        let (Node::Server(from), Node::Server(to)) = (from, to) else { return };
        if way == Medium::Pstn && !message.is_document() {
            self.marks.reach(Mark::MessageByPstn);
        }
        match message {
            Message::Notice { job, .. } => {
                self.asked.insert((from, job), now);
            }
            Message::Answer { job, .. } => {
                let asked = self.asked.get(&(to, job));
                let deadline = asked.zip(self.answer_time).map(|(&at, span)| at + span);
                if deadline.is_some_and(|deadline| now > deadline) {
                    self.marks.reach(Mark::OfferAfterDeadline);
                }
            }
            Message::StatusRequest { .. } => self.marks.reach(Mark::StatusAsked),
            Message::Void { .. } => self.marks.reach(Mark::Void),
            Message::Claim { .. } => self.marks.reach(Mark::Claimed),
            _ => {}
        }
    }

    fn takeover(&mut self, takeover: &Takeover) {
        self.marks.reach(match takeover.way {
            Medium::Lan => Mark::TakeoverByLan,
            Medium::Pstn => Mark::TakeoverByPstn,
        });
        let cause = takeover.cause.map(|part| match part {
            crate::protocol::Part::Storage => Mark::TakeoverForStorage,
            crate::protocol::Part::Line => Mark::TakeoverForLine,
            crate::protocol::Part::Unit => Mark::TakeoverForUnit,
            crate::protocol::Part::Imaging => Mark::TakeoverForImaging,
        });
        if let Some(mark) = cause {
            self.marks.reach(mark);
        }
    }
}

fn settled(settlement: &Settlement) -> Option<Mark> {
    match settlement.outcome? {
        Outcome::Refused => Some(Mark::Refused),
        Outcome::Abandoned => Some(Mark::Abandoned),
        Outcome::Delivered if settlement.direction == Direction::Internal => Some(Mark::Internal),
        Outcome::Delivered | Outcome::Lost => None,
    }
}
