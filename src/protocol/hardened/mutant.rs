//! Mutants of the `hardened` protocol: small, plausible bugs that can be injected to test that the
//! checkers detect them.
//!
//! This file only describes the bugs. The protocol code injects each one behind a one-line
//! `has_mutant` check. Those of reservations and timers are injected outside the protocol's state
//! machine, into the in-memory state of the server's resources ([`VolatileState`](crate::node::station::VolatileState)).
//!
//! In the descriptions, a *mirror* is the peer that holds the second copy of a job (one fax), and
//! the *journal* is a server's durable state. A fax is *in doubt* if it may or may not have been
//! sent.

use std::fmt;

use serde::{Deserialize, Serialize};

/// Defines an enum of mutants from a list of variants and names. Each variant's doc comment also
/// serves as its description at run time.
macro_rules! mutants {
    (
        $(#[$doc:meta])* $vis:vis enum $enum:ident;
        $($(#[doc = $description:literal])+ $mutant:ident = $name:literal,)*
    ) => {
        $(#[$doc])*
        #[derive(
            Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
        )]
        $vis enum $enum {
            $($(#[doc = $description])+ #[serde(rename = $name)] $mutant,)*
        }

        impl $enum {
            /// Every mutant.
            $vis const ALL: &[Self] = &[$(Self::$mutant,)*];

            /// Returns the name used in scenario files.
            $vis const fn name(self) -> &'static str {
                match self {
                    $(Self::$mutant => $name,)*
                }
            }

            /// Returns a one-sentence description of the bug.
            $vis const fn fault(self) -> &'static str {
                match self {
                    $(Self::$mutant => concat!($($description),+).trim_ascii(),)*
                }
            }
        }
    };
}

mutants! {
    /// A small bug that can be injected into the `hardened` protocol.
    pub enum Mutant;
    /// A dropped call is treated as if the remote fax machine had confirmed every page.
    BrokenCallCounts = "broken-call-counts",
    /// A server that crashed during a call resends as if the call had never happened.
    CallForgotten = "call-forgotten",
    /// A server that crashed during a call resends despite at-most-once delivery.
    SentAgain = "sent-again",
    /// A remote fax machine that could not be reached is not redialled.
    RedialForgotten = "redial-forgotten",
    /// A result is sent to the client once, and not resent if it is lost.
    ResultToldOnce = "result-told-once",
    /// A page that does not fit on the disk is confirmed as if it were stored.
    PageConfirmedUnstored = "page-confirmed-unstored",
    /// The last page forwarded to a peer is confirmed when it is sent, before the peer has the fax.
    LastPageConfirmedEarly = "last-page-confirmed-early",
    /// The local copy of a received fax is deleted when it is sent, before the peer has it.
    CopyDroppedEarly = "copy-dropped-early",
    /// A peer ignores a client's request for its image.
    WishIgnored = "wish-ignored",
    /// A received fax is kept after its client has retrieved it.
    ShownIgnored = "shown-ignored",
    /// A server waits indefinitely for peers that do not reply.
    AnswerTimeIgnored = "answer-time-ignored",
    /// A server waits indefinitely for a peer to say whether its line can be used.
    LineUseTimeIgnored = "line-use-time-ignored",
    /// An offer stays valid after its lease has expired.
    LeaseIgnored = "lease-ignored",
    /// A server never retries when an expected message does not arrive.
    RetryIgnored = "retry-ignored",
    /// A peer does not reply to a status request for a handover.
    HelperDoesNotAnswer = "helper-does-not-answer",
    /// A server does not reply when a peer asks whether a handed-over fax is still needed.
    AskerDoesNotAnswer = "asker-does-not-answer",
    /// A server keeps a fax that its peer no longer needs.
    VoidIgnored = "void-ignored",
    /// A fax is discarded when a different handover of it is cancelled.
    VoidOfAnyRound = "void-of-any-round",
    /// A requesting server ignores that the peer rejected its fax.
    RefusalIgnored = "refusal-ignored",
    /// A peer discards a result before it is acknowledged.
    ResultNotKept = "result-not-kept",
    /// A peer keeps resending a message that has been acknowledged.
    AcknowledgementIgnored = "acknowledgement-ignored",
    /// A restarted server does not resume the jobs in its journal.
    JournalNotRead = "journal-not-read",
    /// A restarted server deletes the second copies that it holds for peers.
    CopiesDroppedAtRestart = "copies-dropped-at-restart",
    /// A server whose disk has failed continues as if it still had its faxes.
    DiskLossIgnored = "disk-loss-ignored",
    /// Missed heartbeats from a peer are ignored.
    SilenceIgnored = "silence-ignored",
    /// A peer that misses heartbeats is declared dead without a probe call.
    SilenceIsDeath = "silence-is-death",
    /// A peer whose line is busy when it is probed is declared dead.
    BusyIsDead = "busy-is-dead",
    /// The mirror of a dead server does not take over its jobs.
    DeathIgnored = "death-ignored",
    /// A server deletes its copies of a dead server's jobs.
    DroppedWithTheDead = "dropped-with-the-dead",
    /// The mirror of a dead server sends a fax without asking who else is working on it.
    ClaimNotMade = "claim-not-made",
    /// The mirror of a dead server resends a fax that is in doubt, despite at-most-once delivery.
    MirrorSendsAgain = "mirror-sends-again",
    /// A job is accepted before its second copy is stored.
    AcceptedBeforeMirrored = "accepted-before-mirrored",
    /// A second copy whose transfer failed is not resent.
    CopySentOnce = "copy-sent-once",
    /// A draining server deletes the faxes stored on it.
    DrainDrops = "drain-drops",
    /// A reservation for a peer survives a crash of the server that made it.
    PromiseOutlivesStop = "promise-outlives-stop",
    /// A line is reserved for two peers at once.
    LinePromisedTwice = "line-promised-twice",
    /// The first timer that a server starts for a fax after a restart never fires.
    TimerLostAtRestart = "timer-lost-at-restart",
    /// An owner dials before its intent is committed.
    DialBeforeCommit = "dial-before-commit",
    /// A server votes for a record from an older term.
    OlderTermAccepted = "older-term-accepted",
    /// A finished fax is forgotten although a dead server still has a copy.
    TombstoneDroppedEarly = "tombstone-dropped-early",
    /// A second copy is placed without regard to failure domains.
    DomainsIgnored = "domains-ignored",
}

impl fmt::Display for Mutant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}
