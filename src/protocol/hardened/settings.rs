//! Settings of the `hardened` policy. To add a setting, add a field to [`Settings`].
//!
//! The protocol runs on [`Settings`], which has every setting. Two public types hold subsets,
//! because adding a field to them would break downstream code. [`Section`] (the policy's section of
//! a scenario) lacks only `accept_one_copy` and `fencing`. [`HardenedSettings`] also lacks `ask_in_turn` and
//! `waits_at`.

use serde::{Deserialize, Serialize};

use super::{AnyMutant, Mutant};
use crate::protocol::{Delivery, SelectionStrategy, WaitsAt, WhenCongested};
use crate::settings::settings;
use crate::units::Span;

/// Defines a struct with the settings of [`Section`], plus the additional fields given in braces.
macro_rules! hardened_settings {
    ($vis:vis struct $name:ident { $($extra_fields:tt)* } mutant: $mutant:ty = $mutants:expr) => {
        settings! {
            /// Settings of the `hardened` policy.
            $vis struct $name {
                /// Timeout for peers to answer a request to take over a fax.
                answer_time: Span = Span::from_secs(30), Time("1 ms", "1 d");
                /// Traffic sent over the PSTN when the LAN is congested: image data only (`image`), or control messages
                /// too (`everything`).
                when_congested: WhenCongested = WhenCongested::Everything, WhenCongested::kind();
                /// How long an offer to a peer reserves a line or disk space. The lease expires unless the transfer of
                /// the fax has started.
                lease: Span = Span::from_secs(120), Time("1 s", "1 d");
                /// Retry interval after a round of requests in which no peer took over the fax.
                ask_again_after: Span = Span::from_secs(60), Time("1 s", "30 d");
                /// Whether faxes queued for a line take turns asking the peers. The next fax asks as soon as a peer has
                /// been found or has sent a fax; apart from that, the whole queue asks about as often as ten faxes
                /// would. If false, each fax asks independently, every `ask-again-after`, until 100 faxes wait. They then
                /// take turns until the queue is empty.
                ask_in_turn: bool = false, Bool;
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
                $($extra_fields)*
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
                mutant: Option<$mutant> = None, OneOf($mutants.map(|it| it.name()).collect());
            } with {
                /// The selection strategy, which is part of the policy name.
                choose: SelectionStrategy = SelectionStrategy::MostFree;
            }
        }
    };
}

// Downstream code constructs and destructures `Section`, so adding a field to it would be a
// breaking change.
hardened_settings! { pub struct Section {} mutant: Mutant = Mutant::ALL.iter() }

hardened_settings! {
    pub(crate) struct Settings {
        /// With `copies = 2`: whether a server accepts a fax without redundancy if no peer on the LAN stores it in time, and
        /// replicates it later. The metric `accepted_with_one_copy` counts these faxes. If false, no fax is accepted
        /// without its second copy.
        accept_one_copy: bool = false, Bool;
        /// With `copies = 2`: protection against split brain when a site loses its link and its trunk. With `strict`, a peer
        /// without a trunk counts as dead, and a server that is cut off first asks those that it can call.
        /// That can block more callers than `relaxed`, and both sites may send if their trunks fail in turn.
        fencing: Fencing = Fencing::Relaxed, OneOf(vec!["relaxed", "strict"]);
    } mutant: AnyMutant = AnyMutant::all()
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Fencing {
    Relaxed,
    Strict,
}

/// Builds a `$target` from the fields of [`Section`] in `$value`, plus the fields given in braces.
macro_rules! convert {
    ($value:ident: $source:ident => $target:ident { $($rest:tt)* }) => {{
        let $source {
            answer_time, when_congested, lease, ask_again_after, ask_in_turn, waits_at,
            confirm_after, check_after, heartbeat, misses, copies, delivery, give_up_after,
            keep_pages, choose, ..
        } = $value;
        $target {
            answer_time, when_congested, lease, ask_again_after, ask_in_turn, waits_at,
            confirm_after, check_after, heartbeat, misses, copies, delivery, give_up_after,
            keep_pages, choose, $($rest)*
        }
    }};
}

impl From<Section> for Settings {
    fn from(section: Section) -> Self {
        convert!(section: Section => Self { accept_one_copy: false, fencing: Fencing::Relaxed, mutant: section.mutant.map(AnyMutant::Public) })
    }
}

impl From<Settings> for Section {
    fn from(settings: Settings) -> Self {
        convert!(settings: Settings => Self { mutant: settings.mutant.and_then(AnyMutant::public) })
    }
}

impl From<HardenedSettings> for Section {
    fn from(settings: HardenedSettings) -> Self {
        Settings::from(settings).into()
    }
}

/// The public subset of the settings of the `hardened` policy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
pub struct HardenedSettings {
    /// How long a server that has asked its peers for help waits for their answers.
    pub answer_time: Span,
    /// Which traffic goes over the PSTN while the LAN is congested.
    pub when_congested: WhenCongested,
    /// The strategy that selects a helper (the peer that a job is handed over to). It is not
    /// serialized, because a scenario gives it in the policy name, as in `hardened/most-free`.
    #[serde(skip)]
    pub choose: SelectionStrategy,
    /// How long a server keeps a line or disk space reserved after offering it to a peer, unless
    /// the peer starts to transfer the document.
    pub lease: Span,
    /// Retry interval after a round of requests in which no peer offered help.
    pub ask_again_after: Span,
    /// How long either side of a handover waits for a confirmation before it asks the other side
    /// for the status.
    pub confirm_after: Span,
    /// How often a server that holds a job for a peer checks that the peer still needs it.
    pub check_after: Span,
    /// Interval between heartbeats to each peer.
    pub heartbeat: Span,
    /// Number of consecutive missed heartbeats after which the LAN path to a peer is considered
    /// down.
    pub misses: u32,
    /// Number of disks that must hold a job before it is accepted: 1, or 2 for a replica on a peer
    /// (the mirror).
    pub copies: u32,
    /// Delivery guarantee for a fax that the remote fax machine may or may not have received.
    pub delivery: Delivery,
    /// With [`Delivery::AtMostOnce`]: how long to wait for a dead helper to restart and report,
    /// before telling the client that the result is unknown.
    pub give_up_after: Span,
    /// How long the confirmed pages of a dropped call are kept for the caller's retry.
    pub keep_pages: Span,
    /// A bug to inject, for testing the checkers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mutant: Option<Mutant>,
}

impl Default for HardenedSettings {
    /// The answer timeout is the same as in the `patent` policy. The lease is long enough to
    /// collect the answers, encode the document and make a short call. A peer is declared dead
    /// after 15 s without a heartbeat, followed by one failed telephone call to it.
    fn default() -> Self {
        Settings::default().public_subset()
    }
}

/// The complete settings, together with the subset that [`HardenedSettings`] exposes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct AllSettings {
    pub(crate) public: HardenedSettings,
    pub(crate) complete: Settings,
}

impl Settings {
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
        self.mutant == Some(AnyMutant::Public(mutant))
    }

    /// Returns these settings with all durations equal. The model checker has no clock, so it need
    /// not distinguish states that differ only in durations. Also sets `misses` to 1 and turns
    /// `ask_in_turn` off, because both only scale delays.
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
            ask_in_turn: false,
            give_up_after: span,
            keep_pages: span,
            ..self
        }
    }

    /// Returns the subset that [`HardenedSettings`] exposes. Downstream code constructs that type,
    /// so it cannot gain fields.
    pub(crate) const fn public_subset(&self) -> HardenedSettings {
        HardenedSettings {
            answer_time: self.answer_time,
            when_congested: self.when_congested,
            choose: self.choose,
            lease: self.lease,
            ask_again_after: self.ask_again_after,
            confirm_after: self.confirm_after,
            check_after: self.check_after,
            heartbeat: self.heartbeat,
            misses: self.misses,
            copies: self.copies,
            delivery: self.delivery,
            give_up_after: self.give_up_after,
            keep_pages: self.keep_pages,
            mutant: match self.mutant {
                Some(mutant) => mutant.public(),
                None => None,
            },
        }
    }
}

/// Settings that [`HardenedSettings`] lacks get their defaults.
impl From<HardenedSettings> for Settings {
    fn from(public: HardenedSettings) -> Self {
        Self {
            answer_time: public.answer_time,
            when_congested: public.when_congested,
            lease: public.lease,
            ask_again_after: public.ask_again_after,
            confirm_after: public.confirm_after,
            check_after: public.check_after,
            heartbeat: public.heartbeat,
            misses: public.misses,
            copies: public.copies,
            delivery: public.delivery,
            give_up_after: public.give_up_after,
            keep_pages: public.keep_pages,
            mutant: public.mutant.map(AnyMutant::Public),
            choose: public.choose,
            ..Self::default()
        }
    }
}
