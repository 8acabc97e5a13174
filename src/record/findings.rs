//! The findings of one run, that is, the analysis of what went wrong in it: the harm done (faxes
//! that were lost, duplicated, failed or late), the outages, and where the time
//! went. The findings are computed once; the console, HTML and JSON outputs only format them.

use std::cmp::Reverse;

use super::Record;
use super::causes::{Cause, FailureReason};
use super::events::Direction;
use super::lateness::LateLimits;
use super::reruns::TestedCauses;
use super::timeline::SecondsByCause;
use super::window::Window;
use crate::base::ids::Part;
use crate::base::ordering::{CompactMap, CompactSet, StableSort as _};

/// All findings of a run.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct RunFindings {
    pub(crate) faxes: FaxCounts,
    /// A fax that takes longer to be delivered is late.
    pub(crate) late_limits: LateLimits,
    /// Sorted by severity, and then by frequency.
    pub(crate) harms: Vec<Harm>,
    /// Sorted by the delay caused, largest first.
    pub(crate) outages: Vec<OutageFinding>,
    /// One entry for each direction in which faxes were delivered.
    pub(crate) times: Vec<TimeBreakdown>,
    /// If waiting for disk space is the main delay, the bottleneck that made the disks fill up: the
    /// lines, the trunk channels or image processing.
    pub(crate) disks_filled_by: Option<Cause>,
    /// The parts that went down only with a failure domain, and its name.
    pub(crate) failed_domains: Vec<(Part, String)>,
    /// The results of reruns. Empty after a plain run.
    pub(crate) causes: TestedCauses,
    /// The sentences that should accompany the results.
    pub(crate) caveats: Vec<String>,
}

/// The number of faxes with each outcome. `delivered`, `unread`, `not_due`, `lost`, `rejected` and
/// `failed` add up to `offered`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct FaxCounts {
    pub(crate) offered: u64,
    pub(crate) delivered: u64,
    /// Faxes on a server's disk that their recipient does not view while they are followed.
    pub(crate) unread: u64,
    /// Faxes that wait for the time at which they may be sent.
    pub(crate) not_due: u64,
    /// Faxes that got through with errors in a page.
    pub(crate) damaged: u64,
    pub(crate) lost: u64,
    /// Faxes that no server accepted.
    pub(crate) rejected: u64,
    /// Faxes that the servers accepted and gave up, or that are stuck.
    pub(crate) failed: u64,
    /// Faxes that were followed beyond the end of the run without arriving. The times include their wait.
    pub(crate) never_arrived: u64,
    /// Deliveries beyond the first.
    pub(crate) duplicates: u64,
    /// Result reports to a sender beyond the first.
    pub(crate) duplicate_results: u64,
    /// Faxes that took longer to arrive than `RunFindings::late_limits`.
    pub(crate) late: u64,
}

impl FaxCounts {
    /// Derives the counts from a record alone. A record does not distinguish unread faxes from
    /// those that are not due.
    pub(crate) fn from_record(record: &Record) -> Self {
        let jobs = record.jobs();
        Self {
            offered: jobs.offered,
            delivered: jobs.delivered,
            not_due: jobs.pending,
            lost: jobs.lost,
            rejected: jobs.rejected,
            failed: jobs.failed,
            late: record.late,
            duplicates: record.duplicates,
            ..Self::default()
        }
    }

    pub(crate) const fn undelivered(&self) -> u64 {
        self.rejected + self.failed + self.lost
    }
}

/// A group of faxes that suffered the same harm for the same reason.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Harm {
    pub(crate) kind: HarmKind,
    pub(crate) direction: Direction,
    pub(crate) count: u64,
    pub(crate) reason: HarmReason,
    /// The failed component that these faxes met, if any.
    pub(crate) failed_component: Option<Component>,
    /// The lines or the trunk that were working but fully occupied, if they are the same for all
    /// faxes in the group.
    pub(crate) saturated_component: Option<Component>,
    /// Whether reruns have chosen these two components instead.
    pub(crate) is_tested: bool,
    /// The number of faxes of each traffic source. Duplicates have none of the following.
    pub(crate) sources: CompactMap<String, u64>,
    /// The servers that got them first.
    pub(crate) servers: CompactSet<String>,
    /// From when the first fax was due until the last arrived or failed.
    pub(crate) window: Option<Window>,
    /// The total time of those that were late or expired.
    pub(crate) seconds: SecondsByCause,
}

impl Harm {
    /// Merges the `harms` that agree in kind, direction, reason and failed component, and sorts them.
    pub(crate) fn merged(harms: Vec<Self>) -> Vec<Self> {
        let mut groups: CompactMap<_, Self> = CompactMap::new();
        for harm in harms {
            let failed = harm.failed_component.as_ref().map(|component| component.part);
            let key = (harm.kind, harm.direction as usize, harm.reason, failed);
            match groups.get_mut(&key) {
                Some(group) => group.include(harm),
                None => drop(groups.insert(key, harm)),
            }
        }
        let mut merged: Vec<_> = groups.into_values().collect();
        merged.stable_sort_by_key(|harm| (harm.kind, Reverse(harm.count)));
        merged
    }

    fn include(&mut self, other: Self) {
        self.count += other.count;
        self.is_tested &= other.is_tested;
        if self.saturated_component != other.saturated_component {
            self.saturated_component = None;
        }
        for (source, count) in other.sources {
            *self.sources.entry(source).or_default() += count;
        }
        self.servers.extend(other.servers);
        self.window = self.window.into_iter().chain(other.window).reduce(Window::spanning);
        for (seconds, added) in self.seconds.iter_mut().zip(other.seconds) {
            *seconds += added;
        }
    }
}

/// The kinds of harm, from most to least severe.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum HarmKind {
    Lost,
    Duplicated,
    Failed,
    Rejected,
    Late,
}

impl HarmKind {
    /// Returns the name used in output files.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Lost => "lost",
            Self::Duplicated => "duplicated",
            Self::Failed => "failed",
            Self::Rejected => "rejected",
            Self::Late => "late",
        }
    }
}

/// The immediate reason for a harm.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum HarmReason {
    /// The fax was not delivered, for this reason.
    Failure(FailureReason),
    /// Most of the fax's time went to this cause.
    Delay(Cause),
    /// The protocol lost or duplicated the fax.
    Protocol,
}

impl HarmReason {
    /// Returns the name used in output files.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Failure(reason) => reason.name(),
            Self::Delay(cause) => cause.name(),
            Self::Protocol => "protocol",
        }
    }
}

/// A part of the network that can fail, together with the name under which reports show it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Component {
    pub(crate) part: Part,
    /// The name of the server, LAN, bridge, trunk or remote fax machine that the part is or belongs
    /// to.
    pub(crate) owner: String,
    /// Whether the owner is not a server but the queue that all servers share under some policies.
    pub(crate) is_queue: bool,
}

impl Component {
    /// Returns the component's name as written in the `part` key of `[[faults]]`.
    pub(crate) fn path(&self) -> String {
        match self.part {
            Part::Hook(_) => format!("{}.hook", self.owner),
            Part::Modem(_) | Part::Line(_) | Part::Disk(_) | Part::Imaging(_) => {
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
    /// The number of faxes delayed noticeably, indexed by [`Direction`].
    pub(crate) delayed: [u64; 3],
    /// The total delay of those faxes, in seconds.
    pub(crate) delay: f64,
    /// The number of delayed faxes for which no server could store the second copy (the replica).
    pub(crate) lacked_second_copy: u64,
}

/// A summary of the periods in which a part was impaired.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Downtime {
    pub(crate) state: PartState,
    /// The number of separate outages.
    pub(crate) count: u64,
    /// The start of the first outage, in seconds since the start of the run.
    pub(crate) first_start: f64,
    /// The total duration of all outages, in seconds.
    pub(crate) seconds: f64,
    /// Whether the last outage lasted until the end of the run.
    pub(crate) is_ongoing: bool,
}

/// How a part is impaired.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PartState {
    Down,
    /// The server was frozen for a while, but did not crash.
    Paused,
    /// The server was given no new faxes, in preparation for a planned stop.
    Drained,
    /// Image processing was slower than normal.
    Slow,
}

/// The time that the faxes of one direction took to reach the remote machine or a server's disk,
/// broken down by cause.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct TimeBreakdown {
    pub(crate) direction: Direction,
    /// The number of faxes that arrived.
    pub(crate) faxes: u64,
    /// The mean time per fax, in seconds.
    pub(crate) mean: f64,
    /// The mean seconds for each cause with non-zero time, largest first.
    pub(crate) causes: Vec<(Cause, f64)>,
}

/// The minimum fraction of the total time for a delay to be reported.
const MIN_NOTABLE_FRACTION: f64 = 0.1;

impl RunFindings {
    /// Returns the cause, other than calls, that took most of the delivered faxes' time, if it took
    /// a notable fraction of that time.
    pub(crate) fn main_delay(&self) -> Option<Cause> {
        let seconds = |cause: Cause| {
            let total_seconds = |times: &TimeBreakdown| times.seconds(cause) * times.faxes as f64;
            self.times.iter().map(total_seconds).sum::<f64>()
        };
        let total: f64 = Cause::ALL.iter().map(|&cause| seconds(cause)).sum();
        let delays = Cause::ALL.iter().copied().filter(|&cause| cause != Cause::Call);
        let largest = delays.max_by(|&a, &b| seconds(a).total_cmp(&seconds(b)))?;
        (total > 0.0 && seconds(largest) >= MIN_NOTABLE_FRACTION * total).then_some(largest)
    }

    pub(crate) fn has_failure(&self, reason: FailureReason) -> bool {
        self.harms.iter().any(|harm| harm.reason == HarmReason::Failure(reason))
    }
}

impl TimeBreakdown {
    /// Returns the mean seconds attributed to `cause`.
    pub(crate) fn seconds(&self, cause: Cause) -> f64 {
        self.causes.iter().find(|(it, _)| *it == cause).map_or(0.0, |(_, seconds)| *seconds)
    }
}
