//! The settings of the rules `hardened`: a new one is a line in [`Settings`].

use serde::{Deserialize, Serialize};

use super::Mutant;
use crate::protocol::{Choose, Delivery, WaitsAt, WhenCongested};
use crate::settings::settings;
use crate::units::Span;

/// Makes a struct with the settings that programs know, and with later ones.
macro_rules! hardened_settings {
    ($vis:vis struct $name:ident { $($later:tt)* }) => {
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
                /// would. If false, each fax asks independently, every `ask-again-after`.
                ask_in_turn: bool = false, Truth;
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
                misses: u32 = 3, Whole(1, 1_000);
                /// Redundancy: the number of disks that must hold a fax before it is accepted. 1, or 2 for replication
                /// to a mirror on a peer.
                copies: u32 = 1, Whole(1, 2);
                $($later)*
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
                choose: Choose = Choose::MostFree;
            }
        }
    };
}

// Programs make and match values of this type, so it can't get new fields.
hardened_settings! { pub struct Section {} }

hardened_settings! {
    pub(crate) struct Settings {
        /// With `copies = 2`: whether a server whose peers are all down accepts faxes without redundancy, and
        /// replicates them when a peer is up again. The metric `accepted_with_one_copy` counts these faxes. If false,
        /// the server accepts no faxes until a peer is up.
        accept_one_copy: bool = false, Truth;
    }
}

/// Copies the fields of [`Section`] from one type to the other.
macro_rules! convert {
    ($from:ident: $source:ident => $target:ident { $($rest:tt)* }) => {{
        let $source { answer_time, when_congested, lease, ask_again_after, ask_in_turn, waits_at, confirm_after, check_after, heartbeat, misses, copies, delivery, give_up_after, keep_pages, mutant, choose, .. } = $from;
        $target { answer_time, when_congested, lease, ask_again_after, ask_in_turn, waits_at, confirm_after, check_after, heartbeat, misses, copies, delivery, give_up_after, keep_pages, mutant, choose, $($rest)* }
    }};
}

impl From<Section> for Settings {
    fn from(section: Section) -> Self {
        convert!(section: Section => Self { accept_one_copy: false })
    }
}

impl From<Settings> for Section {
    fn from(all: Settings) -> Self {
        convert!(all: Settings => Self {})
    }
}

impl From<HardenedSettings> for Section {
    fn from(known: HardenedSettings) -> Self {
        Settings::from(known).into()
    }
}

/// Settings of the rules `hardened`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
pub struct HardenedSettings {
    /// How long an asking server waits for its peers' answers.
    pub answer_time: Span,
    /// What goes over the public line while the LAN is congested.
    pub when_congested: WhenCongested,
    /// How a helper is picked; part of the rules' name.
    #[serde(skip)]
    pub choose: Choose,
    /// How long an offer holds what it offers, unless the document begins to come.
    pub lease: Span,
    /// From a round in which nobody helped to the next one.
    pub ask_again_after: Span,
    /// How long an expected confirmation may be missing before the other side is asked.
    pub confirm_after: Span,
    /// How often a server that has a job for another makes sure that it is still wanted.
    pub check_after: Span,
    /// Between two heartbeats to a peer.
    pub heartbeat: Span,
    /// Heartbeats in a row that are missed before the LAN to a peer counts as broken.
    pub misses: u32,
    /// Storages that hold a job before it is accepted: 1, or 2 with a mirror.
    pub copies: u32,
    /// What happens to a job of which nobody can tell whether the facsimile has it.
    pub delivery: Delivery,
    /// Under [`Delivery::AtMostOnce`]: how long a helper that has died may take to come back and
    /// tell, before the client is told that the result is not known.
    pub give_up_after: Span,
    /// How long the confirmed pages of a call that broke are kept for its redial.
    pub keep_pages: Span,
    /// A fault that is built in, for tests of the checks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mutant: Option<Mutant>,
}

impl Default for HardenedSettings {
    /// Answers as under `seed`; a lease longer than the answers, coding and a short call take
    /// together; a dead peer is noticed after 15 s and one call.
    fn default() -> Self {
        Settings::default().known()
    }
}

/// All settings, and those of them that [`HardenedSettings`] has fields for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct AllSettings {
    pub(crate) known: HardenedSettings,
    pub(crate) all: Settings,
}

impl Settings {
    /// How long a peer may be silent.
    pub(crate) fn silence(&self) -> Span {
        self.heartbeat * u64::from(self.misses)
    }

    /// Whether this fault is built in.
    pub(super) fn is(&self, mutant: Mutant) -> bool {
        self.mutant == Some(mutant)
    }

    /// Where there is no time all spans are one, so that states differ in nothing that only time would tell. Two things
    /// are counted up: a document that does not come across is asked for three times, and a peer that can't be called
    /// is dead after as many silences.
    pub(crate) const fn timeless(self) -> Self {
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

    /// Those that [`HardenedSettings`] has fields for. (Programs make values of that type, so it can't get new ones.)
    pub(crate) const fn known(&self) -> HardenedSettings {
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
            mutant: self.mutant,
        }
    }
}

/// What those have no field for is as usual.
impl From<HardenedSettings> for Settings {
    fn from(known: HardenedSettings) -> Self {
        Self {
            answer_time: known.answer_time,
            when_congested: known.when_congested,
            lease: known.lease,
            ask_again_after: known.ask_again_after,
            confirm_after: known.confirm_after,
            check_after: known.check_after,
            heartbeat: known.heartbeat,
            misses: known.misses,
            copies: known.copies,
            delivery: known.delivery,
            give_up_after: known.give_up_after,
            keep_pages: known.keep_pages,
            mutant: known.mutant,
            choose: known.choose,
            ..Self::default()
        }
    }
}
