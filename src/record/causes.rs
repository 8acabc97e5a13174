//! What the time of a fax goes to, from its arrival to its end: every moment has exactly one cause.

use std::ops::AddAssign;

use crate::ordering::StableSort as _;
use crate::units::{Span, Time};

macro_rules! causes {
    ($($(#[doc = $about:literal])* $cause:ident $name:literal $words:literal,)*) => {
        /// What a moment of a fax's life goes to. If several causes hold at once, the first in this
        /// list counts: a fax that has neither line nor channel waits for a line.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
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

            /// In words: what the fax waited for, or did.
            pub const fn words(self) -> &'static str {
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
    Later "later" "the time at which it may be sent",
    /// Its server pauses between two dials.
    Pause "pauses" "pauses between dials",
    /// The server's own calls keep the number busy.
    Number "number" "other calls to the same number",
    /// A server, or a part of one that it needs, is down.
    Down "down" "a server or part that was down",
    /// There is no room for it in a storage.
    Storage "storage" "room in a storage",
    /// No line is idle.
    Line "line" "a line",
    /// A line is idle, and no channel of the trunk.
    Channel "channel" "a channel of the trunk",
    /// Servers ask their peers for help.
    Peers "peers" "the answers of other servers",
    /// Its reader has not asked for it yet.
    Reader "reader" "its reader",
    /// Its caller dials again, or has no line of its own.
    Caller "caller" "its caller",
}

macro_rules! ends {
    ($($(#[doc = $about:literal])* $end:ident $words:literal,)*) => {
        /// Why a fax has not been delivered.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        #[non_exhaustive]
        pub enum End {
            $($(#[doc = $about])* $end,)*
        }

        impl End {
            /// In words, with the key that decides.
            pub const fn words(self) -> &'static str {
                match self {
                    $(Self::$end => $words,)*
                }
            }
        }
    };
}
ends! {
    /// Its time was over before it was sent, or read.
    Expired "the time was over (`expires-after`)",
    /// The number was busy at the last dial that its server may make.
    Busy "the number was busy (`dials`)",
    /// Nobody answered the last dial that its server may make.
    NoAnswer "nobody answered (`dials`)",
    /// The last call that its server may make broke off.
    Broken "calls broke off (`tries`)",
    /// No line was idle, and there was no place to wait for one.
    NoLine "no line was idle, and there was no room to wait (`waiting-room`)",
    /// It is larger than a storage on its way.
    TooLarge "too large for a storage (`storage`)",
    /// A storage has lost it.
    StorageFailed "a storage failed",
    /// Nobody knows whether it was delivered.
    Unknown "nobody can tell whether it did",
    /// Its caller found no idle line or channel, and did not dial again.
    CallerBusy "the caller heard busy (`redials`)",
    /// Its caller heard it ring, and did not dial again.
    CallerUnanswered "nobody answered the caller (`redials`)",
    /// Its caller found no server that works, and did not dial again.
    CallerDown "no server took the call (`redials`)",
    /// Its caller's last call broke off.
    CallerBroken "the caller's calls broke off (`redials`)",
}

const CAUSES: usize = Cause::ALL.len();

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
        self.faxes += 1;
        for (sum, span) in self.spent.iter_mut().zip(reckoning.spent.0) {
            *sum += u128::from(span.as_nanos());
        }
        if let Some(end) = reckoning.end {
            *self.ends.entry(end).or_default() += 1;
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
    since: Time,
}

impl Account {
    /// It arrives.
    pub(crate) fn new(now: Time, cause: Cause) -> Self {
        Self { spent: Spent::default(), cause, since: now }
    }

    /// What its time goes to.
    pub(crate) const fn cause(&self) -> Cause {
        self.cause
    }

    /// From now on its time goes to this.
    pub(crate) fn turn(&mut self, now: Time, cause: Cause) {
        if cause != self.cause {
            self.spent.0[self.cause as usize] += now.since(self.since);
            (self.cause, self.since) = (cause, now);
        }
    }

    /// What it has spent until now.
    pub(crate) fn until(&self, now: Time) -> Spent {
        let mut spent = self.spent;
        spent.0[self.cause as usize] += now.since(self.since);
        spent
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_moment_has_one_cause() {
        let at = |seconds| Time::ZERO + Span::from_secs(seconds);
        let mut account = Account::new(at(5), Cause::Transfer);
        for (seconds, cause) in
            [(6, Cause::Coding), (6, Cause::Line), (20, Cause::Call), (21, Cause::Line)]
        {
            account.turn(at(seconds), cause);
        }
        let spent = account.until(at(30));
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
}
