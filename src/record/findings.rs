//! The findings of one run: the harm done, its root causes, the outages, and where the time went. They are computed once; the
//! terminal, pages and JSON only format them.

use super::Record;
use super::causes::{Cause, End};
use super::events::Direction;
use crate::ids::Part;
use crate::units::Span;

/// All findings of a run.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct RunFindings {
    pub(crate) faxes: FaxCounts,
    /// A fax that takes longer to arrive is late.
    pub(crate) late_after: Span,
    /// The worst kind first, then the most frequent.
    pub(crate) harms: Vec<Harm>,
    /// The outage that delayed faxes most comes first.
    pub(crate) outages: Vec<OutageFinding>,
    /// For each direction in which faxes arrived.
    pub(crate) times: Vec<TimeBreakdown>,
    /// The saturated resource behind waits for disk space, if these are the main delay.
    pub(crate) disks_filled_by: Option<Cause>,
}

/// How many faxes had each outcome. All but `duplicates`, `duplicate_results` and `late` add up to `offered`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct FaxCounts {
    pub(crate) offered: u64,
    pub(crate) delivered: u64,
    /// On a server's disk at the end, and not yet shown to the reader.
    pub(crate) unread: u64,
    pub(crate) under_way: u64,
    pub(crate) lost: u64,
    /// Rejected, or given up with the sender's knowledge.
    pub(crate) failed: u64,
    /// Deliveries beyond the first.
    pub(crate) duplicates: u64,
    /// Results that a sender was told beyond the first.
    pub(crate) duplicate_results: u64,
    /// Arrived after the limit, or still under way after it.
    pub(crate) late: u64,
}

impl FaxCounts {
    /// What a record alone tells: it can't tell unread faxes from others in flight, or which were late.
    pub(crate) fn of_record(record: &Record) -> Self {
        let jobs = record.jobs();
        Self {
            offered: jobs.offered,
            delivered: jobs.delivered,
            under_way: jobs.in_flight,
            lost: jobs.lost,
            failed: jobs.refused + jobs.abandoned,
            duplicates: record.doubled,
            ..Self::default()
        }
    }
}

/// Faxes that came to the same harm for the same reason.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Harm {
    pub(crate) kind: HarmKind,
    pub(crate) direction: Direction,
    pub(crate) count: u64,
    pub(crate) reason: Reason,
    /// The root cause, if that is a failure.
    pub(crate) failed: Option<Component>,
    /// The working lines or trunk that were full, if these were the same for all of them.
    pub(crate) full: Option<Component>,
}

/// From worst to mildest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum HarmKind {
    Lost,
    Duplicated,
    Failed,
    Late,
}

impl HarmKind {
    /// As files have it.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Lost => "lost",
            Self::Duplicated => "duplicated",
            Self::Failed => "failed",
            Self::Late => "late",
        }
    }
}

/// The immediate reason for a harm.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Reason {
    /// How the fax ended.
    End(End),
    /// What most of its time went to.
    Delay(Cause),
    /// The protocol lost or repeated it.
    Protocol,
}

impl Reason {
    /// As files have it.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::End(end) => end.name(),
            Self::Delay(cause) => cause.name(),
            Self::Protocol => "protocol",
        }
    }
}

/// A part of the network, with the name of the server, trunk or LAN that it is or belongs to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Component {
    pub(crate) part: Part,
    pub(crate) owner: String,
    /// The owner is the shared queue, not a server.
    pub(crate) is_queue: bool,
}

impl Component {
    /// As `part` in `[[faults]]` has it.
    pub(crate) fn path(&self) -> String {
        match self.part {
            Part::Hook(_) => format!("{}.hook", self.owner),
            Part::Unit(_) | Part::Line(_) | Part::Storage(_) | Part::Imaging(_) => {
                format!("{}.{}", self.owner, self.part.noun())
            }
            _ => self.owner.clone(),
        }
    }
}

/// All outages of one part.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct OutageFinding {
    pub(crate) component: Component,
    pub(crate) downtime: Downtime,
    /// Faxes that it delayed noticeably, by [`Direction`].
    pub(crate) delayed: [u64; 3],
    /// The sum of their delays, in seconds.
    pub(crate) delay: f64,
    /// Those of them for which no server could keep the second copy.
    pub(crate) lacked_copy: u64,
}

/// When a part did not work as it should.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Downtime {
    pub(crate) state: PartState,
    /// How many separate outages there were.
    pub(crate) count: u64,
    /// When the first began, in seconds since the start.
    pub(crate) first: f64,
    /// How long all of them lasted, in seconds.
    pub(crate) seconds: f64,
    /// The last one lasted until the end of the run.
    pub(crate) is_open: bool,
}

/// How a part is impaired.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PartState {
    Down,
    /// A server that froze, and never stopped.
    Paused,
    Drained,
    Slow,
}

/// Where the time of faxes went until they arrived: at the remote machine, or on a server's disk.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct TimeBreakdown {
    pub(crate) direction: Direction,
    /// How many arrived.
    pub(crate) faxes: u64,
    /// Their mean time, in seconds.
    pub(crate) mean: f64,
    /// The mean seconds of each cause to which time went, the largest first.
    pub(crate) causes: Vec<(Cause, f64)>,
}

/// A delay is worth naming from this share of all time on.
const NOTABLE_SHARE: f64 = 0.1;

impl RunFindings {
    /// The largest delay of the faxes that arrived, if it is a notable share of their time.
    pub(crate) fn main_delay(&self) -> Option<Cause> {
        let seconds = |cause: Cause| {
            let of = |times: &TimeBreakdown| times.seconds(cause) * times.faxes as f64;
            self.times.iter().map(of).sum::<f64>()
        };
        let total: f64 = Cause::ALL.iter().map(|&cause| seconds(cause)).sum();
        let delays = Cause::ALL.iter().copied().filter(|&cause| cause != Cause::Call);
        let largest = delays.max_by(|&one, &other| seconds(one).total_cmp(&seconds(other)))?;
        (total > 0.0 && seconds(largest) >= NOTABLE_SHARE * total).then_some(largest)
    }

    /// The outages that delayed or harmed a fax.
    pub(crate) fn harmful_outages(&self) -> impl Iterator<Item = &OutageFinding> {
        self.outages.iter().filter(|outage| {
            let is_cause = |harm: &Harm| harm.failed.as_ref() == Some(&outage.component);
            outage.delayed != [0; 3] || self.harms.iter().any(is_cause)
        })
    }
}

impl TimeBreakdown {
    /// The mean seconds that went to a cause.
    pub(crate) fn seconds(&self, cause: Cause) -> f64 {
        self.causes.iter().find(|(it, _)| *it == cause).map_or(0.0, |(_, seconds)| *seconds)
    }
}
