//! Settings of the `hardened` policy.

use serde::{Deserialize, Serialize};

use super::Mutant;
use crate::base::units::Span;
use crate::protocol::settings::settings;
use crate::protocol::{Delivery, SelectionStrategy, WaitsAt, WhenCongested};

settings! {
    /// Settings of the `hardened` policy.
    pub struct HardenedSettings {
        /// Timeout for peers to answer a request to take over a fax.
        answer_time: Span = Span::from_secs(30), Time("1 ms", "1 d");
        /// Traffic sent over the PSTN when the LAN is congested: image data only (`image`), or control messages
        /// too (`everything`).
        when_congested: WhenCongested = WhenCongested::Everything, WhenCongested::kind();
        /// How long an offer to a peer reserves a line or disk space. The lease expires unless the transfer of
        /// the fax has started.
        lease: Span = Span::from_secs(120), Time("1 s", "1 d");
        /// Retry interval after a round of requests in which no peer took over the fax. Faxes queued for a line
        /// take turns, so that a long queue asks about as often as ten faxes would.
        ask_again_after: Span = Span::from_secs(60), Time("1 s", "30 d");
        /// Load balancing when no server has an idle line: a fax queues at its own server (`home`) or at the
        /// server with the shortest queue (`shortest-queue`). A custom selection strategy that uses `waiting`
        /// replaces queue length as the criterion, and also rates the fax's own server.
        waits_at: WaitsAt = WaitsAt::Home, WaitsAt::kind();
        /// Timeout after which a missing confirmation is requested again.
        confirm_after: Span = Span::from_secs(30), Time("1 s", "1 d");
        /// Interval at which a server that holds a fax for a peer checks that the peer still needs it.
        check_after: Span = Span::from_secs(600), Time("1 s", "30 d");
        /// Interval between heartbeats to each peer.
        heartbeat: Span = Span::from_secs(5), Time("10 ms", "1 d");
        /// Number of consecutive missed heartbeats after which the LAN path to a peer is considered down
        /// (failure detection for failover).
        misses: u32 = 3, Integer(1, 1_000);
        /// Redundancy: the number of disks that must hold a fax before it is accepted. 1, or 2 for replication
        /// to a mirror on a peer.
        copies: u32 = 1, Integer(1, 2);
        /// With `copies = 2`: whether a server accepts a fax without redundancy if no peer on the LAN stores it in time, and
        /// replicates it later. The metric `accepted_with_one_copy` counts these faxes. If false, no fax is accepted
        /// without its second copy.
        accept_one_copy: bool = false, Bool;
        /// With `copies = 2`: protection against split brain when a site loses its link and its trunk. With `strict`, a peer
        /// without a trunk counts as dead, and a server that is cut off first asks those that it can call.
        /// That can block more callers than `relaxed`, and both sites may send if their trunks fail in turn.
        fencing: Fencing = Fencing::Relaxed, OneOf(vec!["relaxed", "strict"]);
        /// Delivery guarantee for a fax in doubt, which the remote fax machine may or may not have received:
        /// resend it and risk a duplicate (`at-least-once`), or do not and risk that it is never delivered
        /// (`at-most-once`).
        delivery: Delivery = Delivery::AtLeastOnce, OneOf(vec!["at-least-once", "at-most-once"]);
        /// With `at-most-once`: timeout for a failed peer to restart and report the result, after which the
        /// client is told that the outcome is unknown.
        give_up_after: Span = Span::from_secs(3_600), Time("1 s", "365 d");
        /// How long the confirmed pages of a dropped call are kept for the retry.
        keep_pages: Span = Span::from_secs(1_800), Time("0 s", "30 d");
        /// For testing the checks only: a bug to inject, from the list that `faxsim mutants` prints.
        mutant: Option<Mutant> = None, OneOf(Mutant::ALL.iter().map(|it| it.name()).collect());
    } with {
        /// The selection strategy, which is part of the policy name.
        choose: SelectionStrategy = SelectionStrategy::MostFree;
    }
}

/// The protection against split brain with two copies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Fencing {
    /// A peer that cannot be called for lack of a trunk may still be alive.
    Relaxed,
    /// A peer without a trunk counts as dead, and a server that is cut off first asks those that it
    /// can call.
    Strict,
}

impl HardenedSettings {
    /// Returns how long a peer may go without a heartbeat before this server probes it with a
    /// telephone call.
    pub(crate) fn silence_timeout(&self) -> Span {
        self.heartbeat * u64::from(self.misses)
    }

    pub(crate) const fn has_strict_fencing(&self) -> bool {
        self.copies > 1 && matches!(self.fencing, Fencing::Strict)
    }

    /// Returns whether a server that is cut off must rule out a rival owner before it sends.
    pub(super) fn fences_rivals(&self) -> bool {
        self.delivery == Delivery::AtMostOnce || self.has_strict_fencing()
    }

    /// Returns whether the bug `mutant` is injected.
    pub(super) fn has_mutant(&self, mutant: Mutant) -> bool {
        self.mutant == Some(mutant)
    }

    /// Returns whether these are the model checker's settings.
    pub(super) fn is_timeless(&self) -> bool {
        *self == self.with_uniform_durations()
    }

    /// Returns these settings with all durations equal. The model checker has no clock, so it need
    /// not distinguish states that differ only in durations. Also sets `misses` to 1, because it only
    /// scales a delay.
    ///
    /// Equal durations also keep two counters in a server's state small, because each is limited by
    /// a ratio of durations. One counts the status queries during a stalled transfer. The other
    /// counts the probe calls to a silent peer that could not be dialled.
    pub(crate) const fn with_uniform_durations(self) -> Self {
        let span = Span::from_secs(30);
        Self {
            answer_time: span,
            lease: span,
            ask_again_after: span,
            confirm_after: span,
            check_after: span,
            heartbeat: span,
            misses: 1,
            give_up_after: span,
            keep_pages: span,
            ..self
        }
    }
}
