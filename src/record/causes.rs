//! What the time of a fax goes to, from its arrival to its end: every moment has exactly one cause.

use std::ops::AddAssign;

use crate::ids::Part;
use crate::ordering::StableSort as _;
use crate::units::{Span, Time};

macro_rules! causes {
    ($($(#[doc = $about:literal])* $cause:ident $name:literal $words:literal,)*) => {
        /// What a moment of a fax's life goes to. Time that a failed part costs is [`Cause::Down`], whatever the fax
        /// seems to wait for. A fax that has neither line nor channel waits for a line.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        #[non_exhaustive]
        pub enum Cause {
            $($(#[doc = $about])* $cause,)*
        }

        impl Cause {
            /// All of them.
            pub const ALL: &'static [Self] = &[$(Self::$cause,)*];

            /// As metrics have it.
            pub const fn name(self) -> &'static str {
                match self {
                    $(Self::$cause => $name,)*
                }
            }

            /// As stories have it.
            pub(crate) const fn story_words(self) -> &'static str {
                match self {
                    $(Self::$cause => $words,)*
                }
            }
        }
    };
}
causes! {
    /// A call carries it, or is being set up for it.
    Call "calls" "calls",
    /// It is on its way over the LANs.
    Transfer "lan" "the LAN",
    /// Image processing codes or decodes it, or others before it.
    Coding "coding" "image processing",
    /// It may not be sent yet: `send-at`, or its hours.
    Later "later" "the send window",
    /// Its server pauses between two dials.
    Pause "pauses" "retry intervals",
    /// The server's own calls keep the number busy.
    Number "number" "other calls to the same number",
    /// A part that it needs is down. This includes the retries that the outage causes, and the backlog that it leaves.
    Down "down" "an outage",
    /// There is no room for it in a storage.
    Storage "storage" "disk space",
    /// No line is idle.
    Line "line" "a line",
    /// A line is idle, and no channel of the trunk.
    Channel "channel" "a channel of the trunk",
    /// Servers ask their peers for help.
    Peers "peers" "the answers of other servers",
    /// Its reader has not asked for it yet.
    Reader "reader" "its reader",
    /// Its caller dials again, or has no line of its own.
    Caller "caller" "the caller's redials",
    /// Its server does not accept it until a peer has a second copy.
    SecondCopy "copy" "a second copy",
}

macro_rules! ends {
    ($($(#[doc = $about:literal])* $end:ident $name:literal $words:literal,)*) => {
        /// Why a fax has not been delivered.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        #[non_exhaustive]
        pub enum End {
            $($(#[doc = $about])* $end,)*
        }

        impl End {
            /// As files have it.
            pub(crate) const fn name(self) -> &'static str {
                match self {
                    $(Self::$end => $name,)*
                }
            }

            /// As stories have it.
            pub(crate) const fn story_words(self) -> &'static str {
                match self {
                    $(Self::$end => $words,)*
                }
            }
        }
    };
}
ends! {
    /// Its time was over before it was sent, or read.
    Expired "expired" "the time was over (`expires-after`)",
    /// The number was busy at the last dial that its server may make.
    Busy "far_end_busy" "the number was busy (`dials`)",
    /// Nobody answered the last dial that its server may make.
    NoAnswer "no_answer" "nobody answered (`dials`)",
    /// The last call that its server may make broke off.
    Broken "dropped" "the calls were dropped (`tries`)",
    /// No line was idle, and there was no place to wait for one.
    NoLine "queue_full" "no line was idle, and the queue was full (`waiting-room`)",
    /// It is larger than a storage on its way.
    TooLarge "too_large" "too large for the disk (`storage`)",
    /// A storage has lost it.
    StorageFailed "disk_failed" "a disk failed",
    /// Nobody knows whether it was delivered.
    Unknown "outcome_unknown" "no server could tell whether it had been sent",
    /// Its caller found no idle line or channel, and did not dial again.
    CallerBusy "caller_blocked" "the caller got a busy signal (`redials`)",
    /// Its caller heard it ring, and did not dial again.
    CallerUnanswered "caller_unanswered" "nobody answered the caller (`redials`)",
    /// Its caller found no server that works, and did not dial again.
    CallerDown "caller_no_service" "the caller reached no working server (`redials`)",
    /// Its caller's last call broke off.
    CallerBroken "caller_dropped" "the caller's last call was dropped (`redials`)",
    /// The server dropped its caller's last call, because it could not store the fax.
    CallerNotStored "caller_not_stored" "the server could not store the pages (`storage`)",
    /// An outage used up the attempts that its server may make.
    Outage "retries_exhausted" "the retries ran out (`dials`)",
    /// The trunk had no idle channel at the last dial that its server may make.
    TrunkFull "trunk_full" "the trunk had no idle channel (`when-full`, `dials`)",
    /// Every server that has it stays down.
    ServerDown "server_down" "stuck on a server that stayed down",
}

impl Cause {
    /// In words: what the fax waited for, or did.
    pub const fn words(self) -> &'static str {
        match self {
            Self::Coding => "rendering",
            Self::Channel => "a trunk channel",
            Self::Peers => "replies from peers",
            Self::Reader => "the recipient",
            _ => self.story_words(),
        }
    }
}

impl End {
    /// In words, with the key that decides.
    pub const fn words(self) -> &'static str {
        match self {
            Self::Expired => "the time limit expired (`expires-after`)",
            Self::NoAnswer => "there was no answer (`dials`)",
            Self::NoLine => "no line was free and the queue was full (`waiting-room`)",
            Self::Unknown => "the outcome is unknown, as no server could confirm delivery",
            Self::CallerBusy => "the caller gave up after a busy signal",
            Self::CallerUnanswered => "the caller got no answer (`redials`)",
            Self::TrunkFull => "the trunk had no free channel (`when-full`, `dials`)",
            _ => self.story_words(),
        }
    }
}

const CAUSES: usize = Cause::ALL.len();

/// The queues in which a backlog stands.
const QUEUES: [Cause; 4] = [Cause::Line, Cause::Channel, Cause::Number, Cause::Storage];

/// Shorter delays are not counted as waiting.
pub(crate) const NOTICED: Span = Span::from_secs(10);

/// How much time went to each cause.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Spent([Span; CAUSES]);

impl Spent {
    /// What went to this cause.
    pub const fn on(&self, cause: Cause) -> Span {
        self.0[cause as usize]
    }

    /// All of it.
    pub fn all(&self) -> Span {
        self.0.iter().fold(Span::ZERO, |sum, &span| sum + span)
    }

    /// The cause of the longest delay, if any time went to one. The send window and the reader are no delays.
    pub(crate) fn main_delay(&self) -> Option<Cause> {
        let delays = Cause::ALL.iter().filter(|it| !matches!(it, Cause::Later | Cause::Reader));
        delays.copied().filter(|&cause| self.on(cause) > Span::ZERO).max_by_key(|&it| self.on(it))
    }

    /// The time that explains why a fax took longer than `allowed`. An outage is no part of it if the rest is too long by itself.
    pub(crate) fn behind_lateness(self, allowed: Span) -> Self {
        let mut rest = self;
        rest.0[Cause::Down as usize] = Span::ZERO;
        if rest.all() > allowed { rest } else { self }
    }

    /// The time in queues that a backlog makes longer.
    pub(crate) fn in_queues(&self) -> Span {
        QUEUES.iter().fold(Span::ZERO, |sum, &cause| sum + self.on(cause))
    }

    /// The causes to which time went, the largest first.
    pub fn by_size(&self) -> Vec<(Cause, Span)> {
        let causes = Cause::ALL.iter().map(|&cause| (cause, self.on(cause)));
        let mut causes: Vec<_> = causes.filter(|&(_, span)| span > Span::ZERO).collect();
        causes.stable_sort_by_key(|&(_, span)| std::cmp::Reverse(span));
        causes
    }
}

impl AddAssign for Spent {
    fn add_assign(&mut self, other: Self) {
        self.0.iter_mut().zip(other.0).for_each(|(span, more)| *span += more);
    }
}

/// What became of a fax: what its time went to, and why it was not delivered, if it was not.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Reckoning {
    /// What its time went to, from its arrival to its end, or that of the run.
    pub spent: Spent,
    /// Why it was refused, given up or lost; nothing is known of some that were lost.
    pub end: Option<End>,
    /// The time until it arrived: at the remote machine, or on a server's disk. `None` if it never got there.
    pub(crate) until_arrival: Option<Spent>,
    /// When it was first allowed to be sent.
    pub(crate) due: Time,
    /// The failed part that is the root cause of its failure, or else of its longest delay.
    pub(crate) failed_part: Option<Part>,
    /// The working lines or trunk that its last call found full.
    pub(crate) full_part: Option<Part>,
    /// What outages cost it, if anything.
    pub(crate) outage: Option<OutageDelay>,
}

/// The time that a fax spent on [`Cause::Down`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct OutageDelay {
    /// The part that caused most of it.
    pub(crate) part: Part,
    /// How much of it was spent behind a backlog.
    pub(crate) in_backlog: Span,
    /// Whether the backlog waited for channels, and not for lines.
    pub(crate) lacked_channel: bool,
    /// Whether the outage left no server to keep its second copy.
    pub(crate) lacked_copy: bool,
}

/// What the time of many faxes went to, and why some were not delivered.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct Causes {
    /// How many there were.
    pub faxes: u64,
    /// Nanoseconds by cause.
    spent: [u128; CAUSES],
    /// How many were not delivered, by why.
    pub ends: std::collections::BTreeMap<End, u64>,
}

impl Causes {
    /// One more.
    pub(crate) fn add(&mut self, reckoning: &Reckoning) {
        self.add_time(&reckoning.spent);
        if let Some(end) = reckoning.end {
            *self.ends.entry(end).or_default() += 1;
        }
    }

    /// One more, of which only the time counts.
    pub(crate) fn add_time(&mut self, spent: &Spent) {
        self.faxes += 1;
        for (sum, span) in self.spent.iter_mut().zip(spent.0) {
            *sum += u128::from(span.as_nanos());
        }
    }

    /// The mean time of a fax that went to this cause, in seconds; `None` without a fax.
    pub fn mean(&self, cause: Cause) -> Option<f64> {
        (self.faxes > 0).then(|| self.spent[cause as usize] as f64 / 1e9 / self.faxes as f64)
    }
}

/// The account of one fax.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Account {
    spent: Spent,
    cause: Cause,
    /// The failed part that holds the fax up now.
    blocked_by: Option<Part>,
    since: Time,
    /// Before this instant the fax may not be sent, so that no outage delays it.
    due: Time,
    outage: Option<OutageDelay>,
    /// By how much the part in `outage` leads all others.
    lead: Span,
}

impl Account {
    /// The fax arrives.
    pub(crate) fn new(now: Time, due: Time, cause: Cause) -> Self {
        let spent = Spent::default();
        Self { spent, cause, blocked_by: None, since: now, due, outage: None, lead: Span::ZERO }
    }

    /// What the fax does or waits for, whether or not an outage is behind that.
    pub(crate) const fn cause(&self) -> Cause {
        self.cause
    }

    pub(crate) const fn blocked_by(&self) -> Option<Part> {
        self.blocked_by
    }

    /// The failed part that has held the fax up for [`NOTICED`] or longer by now.
    pub(crate) fn noticeably_blocked_by(&self, now: Time) -> Option<Part> {
        self.blocked_by.filter(|_| now >= self.since.max(self.due) + NOTICED)
    }

    /// From now on its time goes to this cause, or to the outage of the part that blocks it.
    pub(crate) fn turn(&mut self, now: Time, cause: Cause, blocked_by: Option<Part>) {
        self.book(now);
        (self.cause, self.blocked_by) = (cause, blocked_by);
    }

    fn book(&mut self, now: Time) {
        // A second copy that is made at once has not needed the failed peer.
        let blocked_by = self
            .blocked_by
            .filter(|_| self.cause != Cause::SecondCopy || now.since(self.since) >= NOTICED);
        let since = std::mem::replace(&mut self.since, now);
        let Some(part) = blocked_by else {
            return self.spent.0[self.cause as usize] += now.since(since);
        };
        let from = self.due.clamp(since, now);
        self.spent.0[Cause::Later as usize] += from.since(since);
        if now > from {
            self.add_outage(part, now.since(from)).lacked_copy |= self.cause == Cause::SecondCopy;
        }
    }

    /// A weighted majority vote (Boyer and Moore 1981) finds the part with more than half of the delay.
    fn add_outage(&mut self, part: Part, span: Span) -> &mut OutageDelay {
        self.spent.0[Cause::Down as usize] += span;
        let first =
            OutageDelay { part, in_backlog: Span::ZERO, lacked_channel: false, lacked_copy: false };
        let outage = self.outage.get_or_insert(first);
        if outage.part == part {
            self.lead += span;
        } else if span > self.lead {
            (outage.part, self.lead) = (part, span.saturating_sub(self.lead));
        } else {
            self.lead = self.lead.saturating_sub(span);
        }
        outage
    }

    /// Counts its time in queues for the outage of a part, up to `backlog` in all.
    pub(crate) fn charge_backlog(&mut self, now: Time, part: Part, backlog: Span) {
        self.book(now);
        let charged = self.outage.map_or(Span::ZERO, |outage| outage.in_backlog);
        let lacks_channel = self.spent.on(Cause::Channel) > self.spent.on(Cause::Line);
        let mut left = backlog.saturating_sub(charged);
        for cause in QUEUES {
            let span = self.spent.on(cause).min(left);
            if span > Span::ZERO {
                self.spent.0[cause as usize] = self.spent.on(cause).saturating_sub(span);
                let outage = self.add_outage(part, span);
                (outage.in_backlog, outage.lacked_channel) =
                    (outage.in_backlog + span, lacks_channel);
                left = left.saturating_sub(span);
            }
        }
    }

    /// What it has spent until now, and what outages have cost it.
    pub(crate) fn until(&self, now: Time) -> (Spent, Option<OutageDelay>) {
        let mut account = *self;
        account.book(now);
        (account.spent, account.outage)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_moment_has_one_cause() {
        let at = |seconds| Time::ZERO + Span::from_secs(seconds);
        let mut account = Account::new(at(5), at(5), Cause::Transfer);
        for (seconds, cause) in
            [(6, Cause::Coding), (6, Cause::Line), (20, Cause::Call), (21, Cause::Line)]
        {
            account.turn(at(seconds), cause, None);
        }
        let (spent, _) = account.until(at(30));
        assert_eq!(spent.all(), Span::from_secs(25));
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
        let mut account = Account::new(at(0), at(10), Cause::Later);
        account.turn(at(4), Cause::Later, Some(first));
        account.turn(at(13), Cause::Pause, Some(second));
        account.turn(at(18), Cause::Line, None);
        account.charge_backlog(at(28), second, Span::from_secs(4));
        account.charge_backlog(at(28), second, Span::from_secs(4));
        let (spent, outage) = account.until(at(28));
        let seconds = [Cause::Later, Cause::Down, Cause::Line].map(|cause| spent.on(cause));
        assert_eq!(seconds, [10, 12, 6].map(Span::from_secs));
        assert_eq!(outage.map(|it| (it.part, it.in_backlog)), Some((second, Span::from_secs(4))));
    }
}
