//! The account of one outage: when it was noticed, when service was back, and what became of its faxes.
//!
//! An outage is one occurrence of a fault or drain, from its start until its repair. A fax is *blamed* on it if
//! one of its parts made the fax fail or was its main delay, or delayed it noticeably.

use std::cmp::Reverse;

use super::events::Direction;
use super::findings::{Component, PartState};
use super::window::Window;
use crate::base::ids::{Part, ServerId};
use crate::base::ordering::StableSort as _;
use crate::base::units::{Span, Time};
use std::sync::Arc;

/// The way in which an outage met a fax.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum FaxGroup {
    /// At the failure, it was in no call, and waited at one of the part's servers or to be submitted there.
    Waiting,
    /// Its call dropped with the failure.
    InCall,
    /// One of the part's servers had accepted it, and another had taken it over.
    AtPeer,
    /// It was received, stored only at the part's servers, and not yet opened.
    Unread,
    /// Its caller had dialled before the failure, and not got through.
    Redialling,
    /// One of the part's clients submitted it between failure and repair. This includes internal faxes.
    DuringOutgoing,
    /// Its caller first dialled one of the part's numbers between failure and repair.
    DuringIncoming,
    /// Any other fax that is blamed on the outage: one that was handed to the failed part, or queued behind the backlog.
    Others,
}

impl FaxGroup {
    pub(crate) const ALL: [Self; 8] = [
        Self::Waiting,
        Self::InCall,
        Self::AtPeer,
        Self::Unread,
        Self::Redialling,
        Self::DuringOutgoing,
        Self::DuringIncoming,
        Self::Others,
    ];

    /// Returns the group of a fax that is offered during an outage of its client.
    pub(crate) const fn during(direction: Direction) -> Self {
        match direction {
            Direction::Incoming => Self::DuringIncoming,
            Direction::Outgoing | Direction::Internal => Self::DuringOutgoing,
        }
    }

    /// Returns the name used in output files.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Waiting => "waiting",
            Self::InCall => "in_call",
            Self::AtPeer => "at_peer",
            Self::Unread => "unread",
            Self::Redialling => "redialling",
            Self::DuringOutgoing => "during_outgoing",
            Self::DuringIncoming => "during_incoming",
            Self::Others => "others",
        }
    }

    /// Returns whether the group's faxes were offered before the failure, or `None` if it has both kinds.
    pub(crate) const fn is_before_failure(self) -> Option<bool> {
        match self {
            Self::DuringOutgoing | Self::DuringIncoming => Some(false),
            Self::Others => None,
            _ => Some(true),
        }
    }
}

/// The place of a fax in the accounts. It belongs to the outage that it is blamed on, or else to the earliest
/// that met it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct AccountEntry {
    /// The outages of a run are numbered from 1, in the order in which they begin.
    pub(crate) outage: u32,
    pub(crate) group: FaxGroup,
}

/// The fate of the faxes in one group. Those that are not due yet are neither delivered nor undelivered.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct GroupTally {
    pub(crate) faxes: u64,
    /// An outgoing fax is delivered when its last page is confirmed, and any other when it is stored.
    pub(crate) delivered: u64,
    /// Rejected, failed or lost.
    pub(crate) undelivered: u64,
    pub(crate) lost: u64,
    pub(crate) duplicates: u64,
    /// The latest delivery. For unread faxes, the latest time at which one was opened.
    pub(crate) last_at: Option<Time>,
    /// The delivered faxes by the server of their last call.
    pub(crate) by_server: ServerCounts,
}

/// A number of faxes for each server that has any, the largest first.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct ServerCounts(pub(crate) Vec<(ServerId, u64)>);

impl ServerCounts {
    pub(crate) fn add(&mut self, server: ServerId) {
        match self.0.iter_mut().find(|(known, _)| *known == server) {
            Some((_, count)) => *count += 1,
            None => self.0.push((server, 1)),
        }
        self.0.stable_sort_by_key(|&(server, count)| (Reverse(count), server));
    }

    pub(crate) fn total(&self) -> u64 {
        self.0.iter().map(|&(_, count)| count).sum()
    }
}

/// The members of an account that were offered before its failure, or those that were offered since.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct MemberCount {
    pub(crate) faxes: u64,
    pub(crate) undelivered: u64,
}

impl MemberCount {
    const fn add(&mut self, other: Self) {
        self.faxes += other.faxes;
        self.undelivered += other.undelivered;
    }
}

/// The time until service is back or a backlog is gone.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum OutageTime {
    /// There is nothing to count it from: no outage that began in the run, or no repair of a part that the site copes without.
    #[default]
    Undefined,
    Exact(Span),
    /// The faxes that would have been offered after the run's length might have prolonged it.
    AtLeast(Span),
    /// The event needs a repair, and there is none.
    Never,
}

impl OutageTime {
    /// Returns the time or its lower bound.
    pub(crate) const fn known(self) -> Option<Span> {
        match self {
            Self::Exact(span) | Self::AtLeast(span) => Some(span),
            Self::Undefined | Self::Never => None,
        }
    }

    pub(crate) fn seconds(self) -> Option<f64> {
        self.known().map(Span::as_secs_f64)
    }

    pub(crate) const fn is_lower_bound(self) -> bool {
        matches!(self, Self::AtLeast(_))
    }

    fn longest(self, other: Self) -> Self {
        match (self, other) {
            (Self::Never, _) | (_, Self::Never) => Self::Never,
            (Self::Undefined, time) | (time, Self::Undefined) => time,
            (Self::Exact(own), Self::Exact(theirs)) => Self::Exact(own.max(theirs)),
            (
                Self::Exact(own) | Self::AtLeast(own),
                Self::Exact(theirs) | Self::AtLeast(theirs),
            ) => Self::AtLeast(own.max(theirs)),
        }
    }
}

/// The parts that one fault or drain impairs.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct FailedParts {
    /// There is at least one.
    pub(crate) components: Vec<Component>,
    /// The failure domain that the components make up.
    pub(crate) domain: Option<String>,
    pub(crate) state: PartState,
}

impl FailedParts {
    /// Returns the name as written in the `part` key of `[[faults]]`.
    pub(crate) fn path(&self) -> String {
        let paths: Vec<_> = self.components.iter().map(Component::path).collect();
        self.domain.clone().unwrap_or_else(|| paths.join(" + "))
    }

    /// Returns `failure domain`, or the [kind](Self::kind_of) of the only part.
    pub(crate) fn kind(&self) -> &'static str {
        match &self.components[..] {
            [only] if self.domain.is_none() => self.kind_of(only),
            _ => "failure domain",
        }
    }

    /// Returns `drain`, `slow imaging`, or the kind of `component` that is down, such as `server` or `disk`.
    pub(crate) const fn kind_of(&self, component: &Component) -> &'static str {
        match self.state {
            PartState::Drained => "drain",
            PartState::Slow => "slow imaging",
            PartState::Down | PartState::Paused => component.part.noun(),
        }
    }

    pub(crate) fn parts(&self) -> impl Iterator<Item = Part> {
        self.components.iter().map(|component| component.part)
    }
}

/// The first declaration that a part is dead.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Notice {
    pub(crate) at: Time,
    /// The name of a server, the shared queue or a load balancer.
    pub(crate) by: String,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct OutageAccount {
    /// See [`AccountEntry::outage`].
    pub(crate) number: u32,
    /// The name of the fault or drain.
    pub(crate) fault: String,
    pub(crate) failed: FailedParts,
    pub(crate) down_at: Time,
    /// Whether a random fault was under way at the start of the run. Its outage then has no times.
    pub(crate) began_before_run: bool,
    /// `None` if there is no repair. This and the following times may lie beyond the run's length.
    pub(crate) up_at: Option<Time>,
    /// That of the first part which was noticed.
    pub(crate) notice: Option<Notice>,
    /// For each direction, when as much new traffic got through as before the failure, if it ever did.
    pub(crate) service_back_at: [Option<Time>; 3],
    /// The standby that took over.
    pub(crate) standby: Option<ServerId>,
    /// Measured from the repair.
    pub(crate) backlog_gone_after: OutageTime,
    /// The groups that have faxes or duplicates, in order.
    pub(crate) groups: Vec<(FaxGroup, GroupTally)>,
    /// The members that were offered before the failure.
    pub(crate) held: MemberCount,
    /// All other members.
    pub(crate) during: MemberCount,
    /// The held faxes that were due, and still unfinished or unreadable at the repair.
    pub(crate) waited_for_repair: u64,
    /// The outgoing faxes of the parts' clients that other servers have sent.
    pub(crate) sent_by_peers: ServerCounts,
    /// The blamed faxes that were delivered.
    pub(crate) delayed: u64,
    pub(crate) longest_delay: Span,
    /// The blamed faxes that were late, but would have been on time without their delay.
    pub(crate) late: u64,
    /// The blamed faxes that were rejected, failed or were lost.
    pub(crate) undelivered: u64,
}

impl OutageAccount {
    /// Returns the account of an outage that has just begun.
    pub(crate) fn new(number: u32, fault: String, failed: FailedParts, down_at: Time) -> Self {
        Self {
            number,
            fault,
            failed,
            down_at,
            began_before_run: false,
            up_at: None,
            notice: None,
            service_back_at: [None; 3],
            standby: None,
            backlog_gone_after: OutageTime::default(),
            groups: Vec::new(),
            held: MemberCount::default(),
            during: MemberCount::default(),
            waited_for_repair: 0,
            sent_by_peers: ServerCounts::default(),
            delayed: 0,
            longest_delay: Span::ZERO,
            late: 0,
            undelivered: 0,
        }
    }

    pub(crate) fn tally_mut(&mut self, wanted: FaxGroup) -> &mut GroupTally {
        let position = self.groups.partition_point(|(group, _)| *group < wanted);
        if self.groups.get(position).is_none_or(|(group, _)| *group != wanted) {
            self.groups.insert(position, (wanted, GroupTally::default()));
        }
        &mut self.groups[position].1
    }

    /// Returns when service was back in all directions.
    pub(crate) fn all_service_back_at(&self) -> Option<Time> {
        self.service_back_at.into_iter().try_fold(self.down_at, |latest, at| Some(latest.max(at?)))
    }

    pub(crate) fn noticed_after(&self) -> Option<Span> {
        self.time_until(self.notice.as_ref()?.at)
    }

    pub(crate) fn service_back_after(&self) -> Option<Span> {
        self.time_until(self.all_service_back_at()?)
    }

    fn time_until(&self, at: Time) -> Option<Span> {
        (!self.began_before_run).then(|| at.since(self.down_at))
    }

    /// Returns the word for the kind of its `backlog_gone_after` in output files.
    pub(crate) const fn backlog_kind(&self) -> &'static str {
        match self.backlog_gone_after {
            _ if self.began_before_run => "began_before_run",
            OutageTime::Undefined => "no_repair",
            OutageTime::Exact(_) => "exact",
            OutageTime::AtLeast(_) => "lower_bound",
            OutageTime::Never => "never",
        }
    }

    /// Returns when the backlog was gone at the earliest, or the repair if that is later.
    pub(crate) fn backlog_gone_at(&self) -> Option<Time> {
        Some(self.up_at? + self.backlog_gone_after.known()?)
    }

    /// Adds up a `count` of all groups.
    pub(crate) fn total(&self, count: fn(&GroupTally) -> u64) -> u64 {
        self.groups.iter().map(|(_, tally)| count(tally)).sum()
    }

    pub(crate) fn faxes_in(&self, wanted: FaxGroup) -> u64 {
        let mut groups = self.groups.iter();
        groups.find(|(group, _)| *group == wanted).map_or(0, |(_, tally)| tally.faxes)
    }

    pub(crate) fn duplicated(&self) -> u64 {
        self.total(|tally| tally.duplicates)
    }

    /// Returns whether a server has crashed or hangs, which others should notice.
    pub(crate) fn is_server_failure(&self) -> bool {
        self.failed.parts().any(|part| matches!(part, Part::Server(_)))
            && self.failed.state != PartState::Drained
    }

    /// Returns whether the outage met a fax or interrupted the service.
    pub(crate) fn is_notable(&self) -> bool {
        !self.groups.is_empty() || self.all_service_back_at() != Some(self.down_at)
    }

    /// Returns a key that is larger for a worse outage.
    pub(crate) fn severity(&self) -> (u64, u64, u64, Span, u64) {
        (
            self.total(|tally| tally.lost),
            self.undelivered + self.duplicated(),
            self.late,
            self.all_service_back_at().map_or(Span::MAX, |at| at.since(self.down_at)),
            self.delayed,
        )
    }
}

/// Returns `accounts` with the worst first: by their lost faxes, then by all undelivered ones and duplicates, then by the late
/// ones, and then by the time without service.
pub(crate) fn worst_first(accounts: &[OutageAccount]) -> Vec<&OutageAccount> {
    let mut sorted: Vec<_> = accounts.iter().map(|account| (account.severity(), account)).collect();
    sorted.stable_sort_by_key(|&(severity, _)| Reverse(severity));
    sorted.into_iter().map(|(_, account)| account).collect()
}

/// The accounts of several outages in one: the longest of their times, and the sums of their counts.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct OutageTotals {
    pub(crate) outages: u64,
    /// `None` if no outage was noticed.
    pub(crate) noticed_after: Option<Span>,
    pub(crate) service_back_after: OutageTime,
    pub(crate) backlog_gone_after: OutageTime,
    pub(crate) held: MemberCount,
    pub(crate) during: MemberCount,
    pub(crate) in_call: u64,
    pub(crate) waited_for_repair: u64,
    pub(crate) sent_by_peers: u64,
    pub(crate) delayed: u64,
    pub(crate) late: u64,
    pub(crate) undelivered: u64,
    pub(crate) duplicated: u64,
}

impl OutageTotals {
    pub(crate) fn add(&mut self, account: &OutageAccount) {
        if !account.began_before_run {
            self.outages += 1;
            self.noticed_after = self.noticed_after.max(account.noticed_after());
            let back_after =
                account.service_back_after().map_or(OutageTime::Never, OutageTime::Exact);
            self.service_back_after = self.service_back_after.longest(back_after);
            self.backlog_gone_after = self.backlog_gone_after.longest(account.backlog_gone_after);
        }
        self.held.add(account.held);
        self.during.add(account.during);
        self.in_call += account.faxes_in(FaxGroup::InCall);
        self.waited_for_repair += account.waited_for_repair;
        self.sent_by_peers += account.sent_by_peers.total();
        self.delayed += account.delayed;
        self.late += account.late;
        self.undelivered += account.undelivered;
        self.duplicated += account.duplicated();
    }
}

/// The outages of a run, with all that their picture needs.
#[derive(Clone, Debug)]
pub(crate) struct OutageCourse {
    pub(crate) accounts: Arc<[OutageAccount]>,
    /// The start of the run as an offset from Monday 00:00, if the scenario has one.
    pub(crate) start: Option<Span>,
    pub(crate) measured: Window,
    /// The mean number of waiting faxes in [`Self::INTERVALS`] equal intervals of `measured`.
    pub(crate) backlog: Vec<f64>,
}

impl OutageCourse {
    /// The picture shows a small part of a run. In a week, these intervals last 18 s.
    pub(crate) const INTERVALS: usize = 32_768;
}
