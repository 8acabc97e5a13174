//! Attributes a fax's time in the system to causes. Every moment from its offer (its submission, or
//! its first call if inbound) to its outcome has exactly one cause.
//!
//! A part is a component that can fail, such as a server, a disk or a trunk. In the two macro
//! tables, each row has a variant, its name in output files and its wording in the event log.

use std::ops::AddAssign;

use serde::{Deserialize, Serialize};

use crate::base::ids::{Part, TrunkId};
use crate::base::ordering::StableSort as _;
use crate::base::units::{Span, Time};

macro_rules! causes {
    ($($(#[doc = $doc:literal])* $cause:ident $name:literal $story_text:literal,)*) => {
        /// The activity or wait to which a fax's time is attributed. Time lost because a part has
        /// failed counts as [`Cause::Down`], whatever the fax appears to wait for. A fax that lacks
        /// both a line and a channel counts as waiting for a line.
        #[derive(Clone, Copy, Debug, Hash, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        #[non_exhaustive]
        pub enum Cause {
            $($(#[doc = $doc])* $cause,)*
        }

        impl Cause {
            /// All causes, in the order of their discriminants.
            pub const ALL: &'static [Self] = &[$(Self::$cause,)*];

            /// Returns the name used in metrics.
            pub const fn name(self) -> &'static str {
                match self {
                    $(Self::$cause => $name,)*
                }
            }

            /// Returns the wording used in stories (event logs written as sentences).
            pub(crate) const fn story_words(self) -> &'static str {
                match self {
                    $(Self::$cause => $story_text,)*
                }
            }
        }
    };
}
causes! {
    /// A call is transmitting the fax, or is being set up for it. This includes the turnaround of
    /// its line before the dial.
    Call "calls" "calls",
    /// The fax is in transit on the LANs.
    Transfer "lan" "the LAN",
    /// Image processing is encoding or decoding the fax, or faxes queued ahead of it.
    Coding "coding" "image processing",
    /// The fax is waiting for its send window: the time from which, or the hours in which, it may
    /// be sent (the scenario keys `send-at` and `hours`).
    Later "later" "the send window",
    /// The server is waiting between two call attempts.
    Pause "pauses" "retry intervals",
    /// Other calls from the same server are occupying the destination number.
    Number "number" "other calls to the same number",
    /// A part that the fax needs is down. This includes the retries that the outage causes, and the
    /// backlog that it leaves.
    Down "down" "an outage",
    /// The fax is waiting for disk space.
    Disk "disk" "disk space",
    /// No line is idle.
    Line "line" "a line",
    /// A line is idle, but no trunk channel is.
    Channel "channel" "a channel of the trunk",
    /// The server is asking its peers for help.
    Peers "peers" "the answers of other servers",
    /// The recipient has not requested the fax yet.
    Reader "reader" "its reader",
    /// The remote caller is waiting to redial, or for one of its own lines to become free.
    Caller "caller" "the caller's redials",
    /// The server is waiting for a peer to store a second copy (a replica) before it accepts the
    /// fax.
    SecondCopy "copy" "a second copy",
}

macro_rules! failure_reasons {
    ($($(#[doc = $doc:literal])* $reason:ident $name:literal $story_text:literal,)*) => {
        /// The reason why a fax was not delivered.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[non_exhaustive]
        pub enum FailureReason {
            $($(#[doc = $doc])* $reason,)*
        }

        impl FailureReason {
            /// Returns the name used in output files.
            pub(crate) const fn name(self) -> &'static str {
                match self {
                    $(Self::$reason => $name,)*
                }
            }

            /// Returns the wording used in stories (event logs written as sentences).
            pub(crate) const fn story_words(self) -> &'static str {
                match self {
                    $(Self::$reason => $story_text,)*
                }
            }
        }
    };
}
failure_reasons! {
    /// The fax expired before it was sent or read.
    Expired "expired" "the time was over (`expires-after`)",
    /// The destination was busy at the last permitted call attempt.
    Busy "far_end_busy" "the number was busy (`dials`)",
    /// The last permitted call attempt was not answered.
    NoAnswer "no_answer" "nobody answered (`dials`)",
    /// The last permitted call was dropped.
    Broken "dropped" "the calls were dropped (`tries`)",
    /// No line was idle, and the queue was full.
    NoLine "queue_full" "no line was idle, and the queue was full (`waiting-room`)",
    /// The fax is larger than a disk on its route.
    TooLarge "too_large" "too large for the disk (`disk`)",
    /// The fax was lost in a disk failure.
    DiskFailed "disk_failed" "a disk failed",
    /// No server can tell whether the fax was delivered.
    Unknown "outcome_unknown" "no server could tell whether it had been sent",
    /// The caller found no idle line or channel, and did not redial.
    CallerBusy "caller_blocked" "the caller got a busy signal (`redials`)",
    /// The caller got no answer, and did not redial.
    CallerUnanswered "caller_unanswered" "nobody answered the caller (`redials`)",
    /// The caller reached no working server, and did not redial.
    CallerDown "caller_no_service" "the caller reached no working trunk or server (`redials`)",
    /// The caller's last call was dropped.
    CallerBroken "caller_dropped" "the caller's last call was dropped (`redials`)",
    /// The server dropped the caller's last call because it could not store the fax.
    CallerNotStored "caller_not_stored" "the server could not store the pages (`disk`)",
    /// An outage used up the permitted call attempts.
    Outage "retries_exhausted" "the retries ran out (`dials`)",
    /// The trunk had no idle channel at the last permitted call attempt.
    TrunkFull "trunk_full" "the trunk had no idle channel (`when-full`, `dials`)",
    /// Every server that has the fax stays down.
    ServerDown "server_down" "stuck on a server that stayed down",
    /// The number was wrong: a person answered.
    WrongNumber "wrong_number" "a person answered (`person-answers`, `dials-to-person`)",
    /// An error on the trunk dropped the last permitted call, in either direction.
    TrunkErrors "trunk_errors" "errors on the trunk dropped the calls",
    /// The trunk cut the last permitted call at its time limit, in either direction.
    CallTooLong "call_too_long" "the trunk cut the calls at its time limit (`max-call-time`)",
    /// After a crash in its call, the server sent only part of the fax.
    Shortened "shortened" "the server stopped before the last page after a crash (`after-crash`)",
}

impl Cause {
    /// Returns a description of what the fax was doing or waiting for. For some causes, it differs
    /// from the wording in the event log.
    pub const fn description(self) -> &'static str {
        match self {
            Self::Coding => "rendering",
            Self::Channel => "a trunk channel",
            Self::Peers => "replies from peers",
            Self::Reader => "the recipient",
            _ => self.story_words(),
        }
    }
}

impl FailureReason {
    /// Returns a description, with the scenario key that controls this failure, if any.
    pub const fn description(self) -> &'static str {
        match self {
            Self::Expired => "the time limit expired (`expires-after`)",
            Self::Busy => "the number was busy (`dials`, `dials-if-busy`)",
            Self::NoAnswer => "there was no answer (`dials`, `dials-if-no-answer`)",
            Self::NoLine => "no line was free and the queue was full (`waiting-room`)",
            Self::Unknown => "the outcome is unknown, as no server could confirm delivery",
            Self::CallerBusy => "the caller gave up after a busy signal",
            Self::CallerUnanswered => "the caller got no answer (`redials`)",
            Self::TrunkFull => "the trunk was full, or at its call rate (`when-full`, `dials`)",
            _ => self.story_words(),
        }
    }
}

const CAUSE_COUNT: usize = Cause::ALL.len();

/// The causes that are waits in a queue, where a backlog can build up.
const QUEUE_CAUSES: [Cause; 4] = [Cause::Line, Cause::Channel, Cause::Number, Cause::Disk];

/// Shorter delays are not counted as waiting.
pub(crate) const MIN_NOTICEABLE_DELAY: Span = Span::from_secs(10);

/// The time attributed to each cause.
#[derive(Clone, Copy, Debug, Hash, Default, PartialEq, Eq)]
pub struct TimeByCause([Span; CAUSE_COUNT]);

impl TimeByCause {
    /// Returns the time attributed to `cause`.
    pub const fn on(&self, cause: Cause) -> Span {
        self.0[cause as usize]
    }

    /// Returns the sum over all causes.
    pub fn total(&self) -> Span {
        self.0.iter().fold(Span::ZERO, |sum, &span| sum + span)
    }

    /// Returns the cause of the longest delay, if any. Waiting for the send window or for the
    /// recipient does not count as a delay.
    pub(crate) fn main_delay(&self) -> Option<Cause> {
        let delays = Cause::ALL.iter().filter(|it| !matches!(it, Cause::Later | Cause::Reader));
        delays.copied().filter(|&cause| self.on(cause) > Span::ZERO).max_by_key(|&it| self.on(it))
    }

    /// Returns the times that explain why a fax took longer than `allowed`. If the fax would have
    /// been late even without outages, the time lost to them is set to zero.
    pub(crate) fn times_explaining_lateness(self, allowed: Span) -> Self {
        let mut without_outage = self;
        without_outage.0[Cause::Down as usize] = Span::ZERO;
        if without_outage.total() > allowed { without_outage } else { self }
    }

    /// Returns the time spent in queues that a backlog lengthens.
    pub(crate) fn queueing_time(&self) -> Span {
        QUEUE_CAUSES.iter().fold(Span::ZERO, |sum, &cause| sum + self.on(cause))
    }

    /// Returns the causes with non-zero time, longest first.
    pub(crate) fn by_size(&self) -> Vec<(Cause, Span)> {
        let causes = Cause::ALL.iter().map(|&cause| (cause, self.on(cause)));
        let mut causes: Vec<_> = causes.filter(|&(_, span)| span > Span::ZERO).collect();
        causes.stable_sort_by_key(|&(_, span)| std::cmp::Reverse(span));
        causes
    }
}

impl AddAssign for TimeByCause {
    fn add_assign(&mut self, other: Self) {
        self.0.iter_mut().zip(other.0).for_each(|(span, addend)| *span += addend);
    }
}

/// One fax's time by cause and, if it was not delivered, the reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LatencyBreakdown {
    /// The time by cause from the fax's offer until its outcome, or until the end of the run.
    pub spent: TimeByCause,
    /// The reason why the fax was rejected, failed or lost. `None` if it did not fail, and for
    /// losses whose reason is not known.
    pub end: Option<FailureReason>,
    /// The time by cause until the fax reached the remote machine or a server's disk. `None` if it
    /// never did.
    pub(crate) spent_until_destination: Option<TimeByCause>,
    /// The earliest time at which the fax was allowed to be sent.
    pub(crate) due: Time,
    /// The failed part that is the root cause of the fax's failure or, if the fax did not fail, of
    /// its longest delay.
    pub(crate) failed_part: Option<Part>,
    /// The server's lines or the trunk, if the fax's last call found them working but fully
    /// occupied.
    pub(crate) saturated_part: Option<Part>,
    /// The trunk that dropped the fax's last failed call, if one did, and how.
    pub(crate) dropping_trunk: Option<(TrunkId, FailureReason)>,
    /// The delay caused by outages, if any.
    pub(crate) outage: Option<OutageDelay>,
}

impl LatencyBreakdown {
    /// Returns whether an outage kept the recipient from a stored fax for a minute or more.
    pub(crate) fn was_unreadable(&self) -> bool {
        let until_stored = self.spent_until_destination.as_ref().unwrap_or(&self.spent);
        self.spent.on(Cause::Down) >= until_stored.on(Cause::Down) + Span::from_secs(60)
    }

    /// Returns whether the fax failed through a trunk that was working. `failed_part` names it.
    pub(crate) const fn is_dropped_by_trunk(&self) -> bool {
        matches!(self.end, Some(FailureReason::TrunkErrors | FailureReason::CallTooLong))
    }
}

/// The time that a fax spent on [`Cause::Down`].
#[derive(Clone, Copy, Debug, Hash, PartialEq, Eq)]
pub(crate) struct OutageDelay {
    /// The part that caused most of the delay.
    pub(crate) part: Part,
    /// When the fax first lost time to `part`, which tells the outages of that part apart.
    pub(crate) since: Time,
    /// The end of the last wait in which a failed part blocked the fax directly.
    pub(crate) blocked_until: Time,
    /// The portion of the delay spent queueing behind the backlog that the outage left.
    pub(crate) in_backlog: Span,
    /// Whether the backlog waited for channels rather than lines.
    pub(crate) backlog_lacked_channel: bool,
    /// Whether the outage left no server to store the fax's second copy.
    pub(crate) lacked_second_copy: bool,
}

/// The total time by cause, and the failure reasons, of many faxes.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct CauseTotals {
    /// The number of faxes.
    pub faxes: u64,
    /// Nanoseconds by cause.
    spent: [u128; CAUSE_COUNT],
    /// The number of undelivered faxes for each failure reason.
    pub ends: std::collections::BTreeMap<FailureReason, u64>,
}

impl CauseTotals {
    /// Adds a fax's times and failure reason.
    pub(crate) fn add(&mut self, breakdown: &LatencyBreakdown) {
        self.add_time(&breakdown.spent);
        if let Some(reason) = breakdown.end {
            *self.ends.entry(reason).or_default() += 1;
        }
    }

    /// Adds a fax's times only.
    #[expect(clippy::inline_always, reason = "on the path of every fax; see benches/README.md")]
    #[inline(always)]
    pub(crate) fn add_time(&mut self, spent: &TimeByCause) {
        self.faxes += 1;
        for (sum, span) in self.spent.iter_mut().zip(spent.0) {
            *sum += u128::from(span.as_nanos());
        }
    }

    /// Returns the mean time per fax attributed to `cause`, in seconds, or `None` if there are no
    /// faxes.
    pub fn mean(&self, cause: Cause) -> Option<f64> {
        (self.faxes > 0).then(|| self.spent[cause as usize] as f64 / 1e9 / self.faxes as f64)
    }
}

/// Attributes one fax's time to causes while the fax is in the system.
#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct CauseTracker {
    spent: TimeByCause,
    /// The current activity or wait.
    cause: Cause,
    /// The failed part that currently blocks the fax.
    blocked_by: Option<Part>,
    /// The time up to which `spent` is complete.
    since: Time,
    /// The earliest time at which the fax may be sent. An outage before this time does not delay
    /// it.
    due: Time,
    outage: Option<OutageDelay>,
    /// The counter of the weighted majority vote in [`Self::add_outage`]: the amount of delay by
    /// which the current candidate, `outage.part`, leads the other parts.
    vote_lead: Span,
}

impl CauseTracker {
    /// Starts tracking a fax that is offered at `now`.
    pub(crate) fn new(now: Time, due: Time, cause: Cause) -> Self {
        let spent = TimeByCause::default();
        Self {
            spent,
            cause,
            blocked_by: None,
            since: now,
            due,
            outage: None,
            vote_lead: Span::ZERO,
        }
    }

    /// Returns the fax's current activity or wait, even while its time is attributed to an outage.
    pub(crate) const fn cause(&self) -> Cause {
        self.cause
    }

    pub(crate) const fn blocked_by(&self) -> Option<Part> {
        self.blocked_by
    }

    /// Returns the failed part that has blocked the fax for at least [`MIN_NOTICEABLE_DELAY`], if
    /// any.
    pub(crate) fn noticeably_blocked_by(&self, now: Time) -> Option<Part> {
        self.blocked_by.filter(|_| now >= self.since.max(self.due) + MIN_NOTICEABLE_DELAY)
    }

    /// Attributes the time from `now` on to `cause`, or to the outage of `blocked_by` if that is
    /// set.
    #[inline]
    pub(crate) fn switch_cause(&mut self, now: Time, cause: Cause, blocked_by: Option<Part>) {
        self.accrue(now);
        (self.cause, self.blocked_by) = (cause, blocked_by);
    }

    /// Attributes the time since the last change to the current cause or outage.
    #[inline]
    fn accrue(&mut self, now: Time) {
        if self.blocked_by.is_some() {
            return self.accrue_while_blocked(now);
        }
        self.spent.0[self.cause as usize] += now.since(std::mem::replace(&mut self.since, now));
    }

    #[inline(never)]
    fn accrue_while_blocked(&mut self, now: Time) {
        // A wait for the second copy counts as an outage only if it is noticeably long. If the copy
        // was stored promptly, the peer's outage did not delay the fax.
        let blocked_by = self.blocked_by.filter(|_| {
            self.cause != Cause::SecondCopy || now.since(self.since) >= MIN_NOTICEABLE_DELAY
        });
        let since = std::mem::replace(&mut self.since, now);
        let Some(part) = blocked_by else {
            return self.spent.0[self.cause as usize] += now.since(since);
        };
        // Until `due`, the fax would have waited for its send window anyway.
        let blocked_from = self.due.clamp(since, now);
        self.spent.0[Cause::Later as usize] += blocked_from.since(since);
        if now > blocked_from {
            let lacks_second_copy = self.cause == Cause::SecondCopy;
            let outage = self.add_outage(part, blocked_from, now.since(blocked_from));
            outage.lacked_second_copy |= lacks_second_copy;
            outage.blocked_until = now;
        }
    }

    /// Attributes `span` to the outage of `part` that is felt `at` this time. If several parts delay the
    /// fax, a weighted majority vote (Boyer and Moore 1981) finds the one responsible for more than half of the
    /// delay, if there is one.
    fn add_outage(&mut self, part: Part, at: Time, span: Span) -> &mut OutageDelay {
        self.spent.0[Cause::Down as usize] += span;
        let initial_delay = OutageDelay {
            part,
            since: at,
            blocked_until: at,
            in_backlog: Span::ZERO,
            backlog_lacked_channel: false,
            lacked_second_copy: false,
        };
        let outage = self.outage.get_or_insert(initial_delay);
        if outage.part == part {
            self.vote_lead += span;
        } else if span > self.vote_lead {
            (outage.part, self.vote_lead) = (part, span.saturating_sub(self.vote_lead));
            outage.since = at;
        } else {
            self.vote_lead = self.vote_lead.saturating_sub(span);
        }
        outage
    }

    /// Reattributes the fax's queueing time to the outage of `part`, because the fax queued behind
    /// the backlog of that outage. The total reattributed for this fax, including earlier
    /// invocations, is limited to `backlog`.
    pub(crate) fn charge_backlog(&mut self, now: Time, part: Part, backlog: Span) {
        self.accrue(now);
        let charged = self.outage.map_or(Span::ZERO, |outage| outage.in_backlog);
        let lacks_channel = self.spent.on(Cause::Channel) > self.spent.on(Cause::Line);
        let mut remaining = backlog.saturating_sub(charged);
        for cause in QUEUE_CAUSES {
            let span = self.spent.on(cause).min(remaining);
            if span > Span::ZERO {
                self.spent.0[cause as usize] = self.spent.on(cause).saturating_sub(span);
                let outage = self.add_outage(part, now, span);
                (outage.in_backlog, outage.backlog_lacked_channel) =
                    (outage.in_backlog + span, lacks_channel);
                remaining = remaining.saturating_sub(span);
            }
        }
    }

    /// Returns the time by cause up to `now`, and the delay caused by outages.
    #[inline]
    pub(crate) fn totals_at(&self, now: Time) -> (TimeByCause, Option<OutageDelay>) {
        let mut tracker = *self;
        tracker.accrue(now);
        (tracker.spent, tracker.outage)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_moment_has_one_cause() {
        let at = |seconds| Time::ZERO + Span::from_secs(seconds);
        let mut tracker = CauseTracker::new(at(5), at(5), Cause::Transfer);
        for (seconds, cause) in
            [(6, Cause::Coding), (6, Cause::Line), (20, Cause::Call), (21, Cause::Line)]
        {
            tracker.switch_cause(at(seconds), cause, None);
        }
        let (spent, _) = tracker.totals_at(at(30));
        assert_eq!(spent.total(), Span::from_secs(25));
        let expected = [(Cause::Line, 23), (Cause::Call, 1), (Cause::Transfer, 1)];
        assert_eq!(
            spent.by_size(),
            expected.map(|(cause, seconds)| (cause, Span::from_secs(seconds)))
        );
        let mut twice = spent;
        twice += spent;
        assert_eq!(twice.on(Cause::Line), Span::from_secs(46));
    }

    #[test]
    fn blocked_time_counts_for_the_part_that_caused_most_of_it() {
        let at = |seconds| Time::ZERO + Span::from_secs(seconds);
        let [first, second] = [0_usize, 1].map(|it| Part::Server(it.into()));
        // The fax is due at 10 s, so `first` blocks it for only 3 s. `second` blocks it for 5 s.
        let mut tracker = CauseTracker::new(at(0), at(10), Cause::Later);
        tracker.switch_cause(at(4), Cause::Later, Some(first));
        tracker.switch_cause(at(13), Cause::Pause, Some(second));
        tracker.switch_cause(at(18), Cause::Line, None);
        // Of the 10 s spent waiting for a line, 4 s move to the outage. Repeating this has no
        // effect.
        tracker.charge_backlog(at(28), second, Span::from_secs(4));
        tracker.charge_backlog(at(28), second, Span::from_secs(4));
        let (spent, outage) = tracker.totals_at(at(28));
        let times = [Cause::Later, Cause::Down, Cause::Line].map(|cause| spent.on(cause));
        assert_eq!(times, [10, 12, 6].map(Span::from_secs));
        assert_eq!(outage.map(|it| (it.part, it.in_backlog)), Some((second, Span::from_secs(4))));
    }
}
