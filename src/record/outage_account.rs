//! The account of one outage: when it was noticed, when service was back, and what became of its faxes.
//!
//! An outage lasts from the moment a part is impaired until no cause of that is left.

use std::cmp::Reverse;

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
}

impl FaxGroup {
    pub(crate) const ALL: [Self; 7] = [
        Self::Waiting,
        Self::InCall,
        Self::AtPeer,
        Self::Unread,
        Self::Redialling,
        Self::DuringOutgoing,
        Self::DuringIncoming,
    ];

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
        }
    }

    /// Returns whether the fax system had the fax in hand at the failure.
    pub(crate) const fn is_held(self) -> bool {
        matches!(self, Self::Waiting | Self::InCall | Self::AtPeer)
    }

    pub(crate) const fn is_during(self) -> bool {
        matches!(self, Self::DuringOutgoing | Self::DuringIncoming)
    }
}

/// The place of a fax in the accounts. Of overlapping outages, the earliest gets the fax.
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
    /// The number of delivered faxes by the server of their last call, the largest first.
    pub(crate) by_server: Vec<(ServerId, u64)>,
}

impl GroupTally {
    pub(crate) fn add_delivery_by(&mut self, server: ServerId) {
        match self.by_server.iter_mut().find(|(known, _)| *known == server) {
            Some((_, count)) => *count += 1,
            None => self.by_server.push((server, 1)),
        }
        self.by_server.stable_sort_by_key(|&(server, count)| (Reverse(count), server));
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
    pub(crate) component: Component,
    pub(crate) state: PartState,
    pub(crate) down_at: Time,
    /// This and the following times are `None` if the run ends first.
    pub(crate) up_at: Option<Time>,
    pub(crate) notice: Option<Notice>,
    /// For each direction, when as much new traffic could get through as before the failure.
    pub(crate) service_back_at: [Option<Time>; 3],
    /// The standby that took over.
    pub(crate) standby: Option<ServerId>,
    /// The end of the last held fax or outgoing fax of the outage, or the repair if that is later.
    pub(crate) backlog_gone_at: Option<Time>,
    /// The groups that have faxes, in order.
    pub(crate) groups: Vec<(FaxGroup, GroupTally)>,
    /// The held faxes that were due, and still unfinished at the repair.
    pub(crate) waited_for_repair: u64,
}

impl OutageAccount {
    /// Returns `drain`, `slow imaging`, or the kind of part that is down, such as `server` or `disk`.
    pub(crate) const fn kind(&self) -> &'static str {
        match self.state {
            PartState::Drained => "drain",
            PartState::Slow => "slow imaging",
            PartState::Down | PartState::Paused => self.component.part.noun(),
        }
    }

    /// Returns when service was back in all directions.
    pub(crate) fn all_service_back_at(&self) -> Option<Time> {
        self.service_back_at.into_iter().try_fold(self.down_at, |latest, at| Some(latest.max(at?)))
    }

    pub(crate) fn noticed_after(&self) -> Option<Span> {
        self.notice.as_ref().map(|notice| notice.at.since(self.down_at))
    }

    pub(crate) fn service_back_after(&self) -> Option<Span> {
        self.all_service_back_at().map(|at| at.since(self.down_at))
    }

    /// Returns the time from the repair until the backlog was gone.
    pub(crate) fn backlog_gone_after(&self) -> Option<Span> {
        Some(self.backlog_gone_at?.since(self.up_at?))
    }

    /// Adds up a `count` of the groups that are `selected`.
    pub(crate) fn sum(
        &self,
        selected: impl Fn(FaxGroup) -> bool,
        count: fn(&GroupTally) -> u64,
    ) -> u64 {
        self.groups
            .iter()
            .filter(|(group, _)| selected(*group))
            .map(|(_, tally)| count(tally))
            .sum()
    }

    pub(crate) fn total(&self, count: fn(&GroupTally) -> u64) -> u64 {
        self.sum(|_| true, count)
    }

    pub(crate) fn faxes_in(&self, wanted: FaxGroup) -> u64 {
        self.sum(|group| group == wanted, |tally| tally.faxes)
    }

    pub(crate) fn held(&self) -> u64 {
        self.sum(FaxGroup::is_held, |tally| tally.faxes)
    }

    /// Returns whether a server has crashed or hangs, which others should notice.
    pub(crate) fn is_server_failure(&self) -> bool {
        matches!(self.component.part, Part::Server(_)) && self.state != PartState::Drained
    }

    /// Returns whether the outage met a fax or interrupted the service.
    pub(crate) fn is_notable(&self) -> bool {
        !self.groups.is_empty() || self.service_back_after() != Some(Span::ZERO)
    }

    /// Returns a key that is larger for a worse outage.
    pub(crate) fn severity(&self) -> (u64, u64, u64, Span, u64) {
        (
            self.total(|tally| tally.lost),
            self.total(|tally| tally.undelivered + tally.duplicates),
            self.waited_for_repair,
            self.service_back_after().unwrap_or(Span::MAX),
            self.total(|tally| tally.faxes),
        )
    }
}

/// Returns `accounts` with the worst first: by their lost faxes, then by all undelivered ones and duplicates, then by the faxes that
/// waited for the repair, and then by the time without service.
pub(crate) fn worst_first(accounts: &[OutageAccount]) -> Vec<&OutageAccount> {
    let mut sorted: Vec<_> = accounts.iter().map(|account| (account.severity(), account)).collect();
    sorted.stable_sort_by_key(|&(severity, _)| Reverse(severity));
    sorted.into_iter().map(|(_, account)| account).collect()
}

/// The accounts of several outages in one: the longest of their times in seconds, and the sums of their counts.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct OutageTotals {
    pub(crate) outages: u64,
    /// `None` if no outage was noticed.
    pub(crate) noticed_after: Option<f64>,
    /// [`UNRECOVERED`](super::service::UNRECOVERED) if the run ended first.
    pub(crate) service_back_after: f64,
    pub(crate) held: u64,
    pub(crate) in_call: u64,
    pub(crate) waited_for_repair: u64,
    pub(crate) held_undelivered: u64,
    pub(crate) during: u64,
    pub(crate) during_undelivered: u64,
}

impl OutageTotals {
    pub(crate) fn add(&mut self, account: &OutageAccount) {
        self.outages += 1;
        if let Some(after) = account.noticed_after() {
            self.noticed_after = Some(after.as_secs_f64().max(self.noticed_after.unwrap_or(0.0)));
        }
        let back_after =
            account.service_back_after().map_or(super::service::UNRECOVERED, Span::as_secs_f64);
        self.service_back_after = self.service_back_after.max(back_after);
        self.held += account.held();
        self.in_call += account.faxes_in(FaxGroup::InCall);
        self.waited_for_repair += account.waited_for_repair;
        self.held_undelivered += account.sum(FaxGroup::is_held, |tally| tally.undelivered);
        self.during += account.sum(FaxGroup::is_during, |tally| tally.faxes);
        self.during_undelivered += account.sum(FaxGroup::is_during, |tally| tally.undelivered);
    }

    /// Returns `value`, unless there was no outage.
    pub(crate) fn if_any(&self, value: f64) -> Option<f64> {
        (self.outages > 0).then_some(value)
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
