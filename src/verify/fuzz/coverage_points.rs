//! Coverage points: behaviours that a fuzzing campaign must exercise to count as thorough. Most
//! correspond to a [`TraceEvent`] or a [`Message`], whose documentation explains the behaviour.

use std::collections::BTreeMap;

use crate::base::ids::{JobId, Part, ServerId};
use crate::base::units::{Span, Time};
use crate::protocol::hardened::RecordMessage;
use crate::protocol::{Medium, Message, Node, Timer};
use crate::scenario::MessageFault;
use crate::simulation::{Departure, Direction, Outcome, Settlement, Takeover, TraceEvent};
use crate::verify::exemptions::ExemptionCounts;

/// Defines the enum of coverage points and their names.
macro_rules! coverage_points {
    ($($point:ident = $name:literal,)*) => {
        /// A behaviour that a run can exercise.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum CoveragePoint {
            $(#[doc = $name] $point,)*
        }

        impl CoveragePoint {
            /// All coverage points.
            pub const ALL: &'static [Self] = &[$(Self::$point),*];

            /// Returns the name shown in reports.
            pub const fn name(self) -> &'static str {
                match self {
                    $(Self::$point => $name,)*
                }
            }
        }
    };
}

coverage_points! {
    Accepted = "fax accepted",
    Rejected = "fax rejected",
    Failed = "fax failed",
    Expired = "fax expired",
    Internal = "internal fax delivered",
    NotAnswered = "call not answered",
    Held = "remote fax machine held (RNR)",
    CallBroken = "call dropped",
    Unhelped = "no peer available",
    TakeoverForDisk = "takeover: no disk space",
    TakeoverForLine = "takeover: no line",
    TakeoverForModem = "takeover: no fax modem",
    TakeoverForImaging = "takeover: no rendering",
    TakeoverByLan = "takeover over the LAN",
    TakeoverByPstn = "takeover over the PSTN",
    MessageByPstn = "message over the PSTN",
    TransferBroken = "transfer between servers interrupted",
    OfferAfterDeadline = "offer after the deadline",
    Released = "reservation released unused",
    LeaseOver = "lease expired",
    StatusAsked = "status requested",
    Void = "handover declared void (message x)",
    Mirrored = "second copy at a peer",
    PeerDead = "peer declared dead",
    PeerByPstn = "peer reached over the PSTN only",
    Adopted = "dead server's job taken over",
    Claimed = "job claimed",
    InDoubt = "job in doubt",
    ResultUnknown = "outcome reported as unknown",
    Drained = "server drained and stopped",
    DiskFailed = "disk failed",
    ServerStopped = "server failed",
    StoppedWithinStep = "server crashed within a step",
    MessageLost = "message lost",
    MessageDuplicated = "message duplicated",
    MessageLate = "message delayed",
    HeaderOnly = "header sent without pages",
    SendWindow = "fax waits for its send window",
    HangingLine = "line hangs",
    LongOutage = "outage of more than an hour",
    CrashLoop = "crash loop",
    SecondDeath = "second death after copies were restored",
    TrunkOutage = "one of several trunks fails",
    LargeFax = "fax nearly as large as a disk",
    Pause = "server pauses",
    OneCopy = "fax accepted with one copy",
    Referral = "client referred to a peer",
}

/// A count for each coverage point: its hits within one run, or the number of runs in a campaign
/// that hit it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CoverageCounts {
    hits: [u32; CoveragePoint::ALL.len()],
    pub(crate) exemptions: ExemptionCounts,
}

impl Default for CoverageCounts {
    fn default() -> Self {
        Self { hits: [0; CoveragePoint::ALL.len()], exemptions: ExemptionCounts::default() }
    }
}

impl CoverageCounts {
    pub(super) fn record(&mut self, point: CoveragePoint) {
        self.hits[point as usize] += 1;
    }

    /// Sets the count of mid-step crashes, in which a server crashes partway through handling an
    /// input. No trace event reports them.
    pub(super) const fn with_mid_step_crashes(mut self, count: u32) -> Self {
        self.hits[CoveragePoint::StoppedWithinStep as usize] = count;
        self
    }

    /// Adds one to the count of each coverage point that `run` hit.
    pub(crate) fn add_run(&mut self, run: &Self) {
        self.exemptions.add(&run.exemptions);
        for (sum, count) in self.hits.iter_mut().zip(run.hits) {
            *sum += u32::from(count > 0);
        }
    }

    /// Returns the name and count of every coverage point, in the order of [`CoveragePoint::ALL`].
    pub fn counts(&self) -> impl Iterator<Item = (&'static str, u32)> {
        CoveragePoint::ALL.iter().map(|point| point.name()).zip(self.hits)
    }

    /// Returns the count for `point`.
    pub const fn count(&self, point: CoveragePoint) -> u32 {
        self.hits[point as usize]
    }
}

/// Records the coverage points that a run hits.
#[derive(Clone, Debug)]
pub(super) struct CoverageTracker {
    pub(super) counts: CoverageCounts,
    /// How long a server waits for its peers to answer a request for help. `None` unless the
    /// protocol is `hardened`.
    answer_timeout: Option<Span>,
    /// When each server last asked its peers for help with a job.
    asked_at: BTreeMap<(ServerId, JobId), Time>,
}

impl CoverageTracker {
    pub(super) fn new(answer_timeout: Option<Span>) -> Self {
        Self { counts: CoverageCounts::default(), answer_timeout, asked_at: BTreeMap::new() }
    }

    pub(super) fn on_event(&mut self, now: Time, event: &TraceEvent) {
        let point = match event {
            TraceEvent::Departure(departure) => return self.on_departure(now, departure),
            TraceEvent::Takeover(takeover) => return self.on_takeover(takeover),
            TraceEvent::Settled(settlement) => match settlement_point(settlement) {
                Some(point) => point,
                None => return,
            },
            TraceEvent::Accepted { .. } => CoveragePoint::Accepted,
            TraceEvent::Expired { .. } => CoveragePoint::Expired,
            TraceEvent::NotAnswered { .. } => CoveragePoint::NotAnswered,
            TraceEvent::Held { .. } => CoveragePoint::Held,
            TraceEvent::CallBroken { .. } => CoveragePoint::CallBroken,
            TraceEvent::Unhelped { .. } => CoveragePoint::Unhelped,
            TraceEvent::TransferBroken { .. } => CoveragePoint::TransferBroken,
            TraceEvent::Released { .. } => CoveragePoint::Released,
            TraceEvent::Elapsed { timer: timer @ Timer::Lease { .. }, .. }
                if !timer.is_custom() =>
            {
                CoveragePoint::LeaseOver
            }
            TraceEvent::Mirrored { .. } => CoveragePoint::Mirrored,
            // `way` is the medium by which the peer can be reached; `None` if it is presumed dead.
            TraceEvent::Reach { way: None, .. } => CoveragePoint::PeerDead,
            TraceEvent::Reach { way: Some(Medium::Pstn), .. } => CoveragePoint::PeerByPstn,
            TraceEvent::Adopted { .. } => CoveragePoint::Adopted,
            TraceEvent::InDoubt { .. } => CoveragePoint::InDoubt,
            TraceEvent::GivenUp(_) => CoveragePoint::ResultUnknown,
            TraceEvent::Drained(_) => CoveragePoint::Drained,
            TraceEvent::FaultBegins { part: Part::Disk(_), .. } => CoveragePoint::DiskFailed,
            TraceEvent::FaultBegins { part: Part::Server(_), .. } => CoveragePoint::ServerStopped,
            TraceEvent::Disturbed { effect, .. } => match effect {
                MessageFault::Lost => CoveragePoint::MessageLost,
                MessageFault::Duplicated => CoveragePoint::MessageDuplicated,
                MessageFault::Late => CoveragePoint::MessageLate,
            },
            _ => return,
        };
        self.counts.record(point);
    }

    fn on_departure(&mut self, now: Time, departure: &Departure) {
        let &Departure { from, to, way: medium, message, header_only } = departure;
        if header_only {
            self.counts.record(CoveragePoint::HeaderOnly);
        }
        let (Node::Server(from), Node::Server(to)) = (from, to) else { return };
        if medium == Medium::Pstn && !message.is_document() {
            self.counts.record(CoveragePoint::MessageByPstn);
        }
        // A `Notice` asks a peer for help with a job, and an `Answer` is the peer's reply.
        match message {
            Message::Notice { job, .. } => {
                self.asked_at.insert((from, job), now);
            }
            Message::Answer { job, .. } => {
                let asked_at = self.asked_at.get(&(to, job));
                let deadline = asked_at
                    .zip(self.answer_timeout)
                    .map(|(&at, answer_timeout)| at + answer_timeout);
                if deadline.is_some_and(|deadline| now > deadline) {
                    self.counts.record(CoveragePoint::OfferAfterDeadline);
                }
            }
            Message::StatusRequest { .. } => self.counts.record(CoveragePoint::StatusAsked),
            Message::Void { .. } => self.counts.record(CoveragePoint::Void),
            Message::Claim { .. } => self.counts.record(CoveragePoint::Claimed),
            _ if matches!(RecordMessage::decode(&message), Some(RecordMessage::Claim { .. })) => {
                self.counts.record(CoveragePoint::Claimed);
            }
            _ => {}
        }
    }

    fn on_takeover(&mut self, takeover: &Takeover) {
        self.counts.record(match takeover.way {
            Medium::Lan => CoveragePoint::TakeoverByLan,
            Medium::Pstn => CoveragePoint::TakeoverByPstn,
        });
        let cause_point = takeover.cause.map(|part| match part {
            crate::protocol::Part::Disk => CoveragePoint::TakeoverForDisk,
            crate::protocol::Part::Line => CoveragePoint::TakeoverForLine,
            crate::protocol::Part::Modem => CoveragePoint::TakeoverForModem,
            crate::protocol::Part::Imaging => CoveragePoint::TakeoverForImaging,
        });
        if let Some(point) = cause_point {
            self.counts.record(point);
        }
    }
}

/// Returns the coverage point for a job's final outcome, if that outcome has one.
fn settlement_point(settlement: &Settlement) -> Option<CoveragePoint> {
    match settlement.outcome? {
        Outcome::Rejected => Some(CoveragePoint::Rejected),
        Outcome::Failed => Some(CoveragePoint::Failed),
        Outcome::Delivered if settlement.direction == Direction::Internal => {
            Some(CoveragePoint::Internal)
        }
        Outcome::Delivered | Outcome::Lost => None,
    }
}
