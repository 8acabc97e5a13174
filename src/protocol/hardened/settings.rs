//! The settings of the rules `hardened`: a new one is a line in [`Settings`].

use super::Mutant;
use crate::protocol::{Choose, Delivery, HardenedSettings, Rules, WaitsAt, WhenCongested};
use crate::settings::settings;
use crate::units::Span;

/// Makes a struct with the settings that programs know, and with later ones.
macro_rules! hardened_settings {
    ($vis:vis struct $name:ident { $($later:tt)* }) => {
        settings! {
            /// Settings of the rules `hardened`.
            $vis struct $name {
                /// How long a server in trouble waits for its peers' answers.
                answer_time: Span = Span::from_secs(30), Time("1 ms", "1 d");
                /// What goes over the public network when the LAN is congested: the image data alone
                /// (`image`), or control messages as well (`everything`).
                when_congested: WhenCongested = WhenCongested::Everything, WhenCongested::kind();
                /// How long an offer to a peer holds what it offers, unless the document begins to come.
                lease: Span = Span::from_secs(120), Time("1 s", "1 d");
                /// From a round in which no peer helped to the next one.
                ask_again_after: Span = Span::from_secs(60), Time("1 s", "30 d");
                /// Whether faxes that wait for a line take turns in asking the peers: the next one asks as soon as a helper was found
                /// or has sent a fax, and without that all ask about as often as ten would. Otherwise each asks by itself, every
                /// `ask-again-after`.
                ask_in_turn: bool = false, Truth;
                /// Where a fax waits that no server has an idle line for: at its own server (`home`), or where the fewest wait
                /// (`shortest-queue`). A policy of your own whose expression speaks of `waiting` decides instead of the number
                /// of those that wait, its own server's included.
                waits_at: WaitsAt = WaitsAt::Home, WaitsAt::kind();
                /// How long an expected confirmation may be missing before it is asked for.
                confirm_after: Span = Span::from_secs(30), Time("1 s", "1 d");
                /// How often a server that has a job for another makes sure that it is still wanted.
                check_after: Span = Span::from_secs(600), Time("1 s", "30 d");
                /// Between two heartbeats to a peer.
                heartbeat: Span = Span::from_secs(5), Time("10 ms", "1 d");
                /// Heartbeats in a row that are missed before the LAN to a peer counts as broken.
                misses: u32 = 3, Whole(1, 1_000);
                /// Storages that hold a job before it is accepted: 1, or 2 with a mirror at a peer.
                copies: u32 = 1, Whole(1, 2);
                $($later)*
                /// What happens to a job when nobody knows whether the facsimile has it: it is sent again,
                /// perhaps twice (`at-least-once`), or not, perhaps never (`at-most-once`).
                delivery: Delivery = Delivery::AtLeastOnce, OneOf(vec!["at-least-once", "at-most-once"]);
                /// At most once: how long a helper that died may take to come back and tell, before the
                /// client is told that the result is not known.
                give_up_after: Span = Span::from_secs(3_600), Time("1 s", "365 d");
                /// How long the confirmed pages of a call that broke are kept for its redial.
                keep_pages: Span = Span::from_secs(1_800), Time("0 s", "30 d");
                /// Only for tests of the checks: a fault that is built in, one of those that `faxsim mutants` lists.
                mutant: Option<Mutant> = None, OneOf(Mutant::ALL.iter().map(|it| it.name()).collect());
            } with {
                /// How a helper is picked; part of the rules' name.
                choose: Choose = Choose::MostFree;
            }
        }
    };
}

// Programs make and match values of this type, so it can't get new fields.
hardened_settings! { pub struct Section {} }

hardened_settings! {
    pub(crate) struct Settings {
        /// With two copies: whether a server whose peers are all dead accepts faxes with one copy, and makes the second when a
        /// peer is back. The metric `accepted_with_one_copy` counts them. Otherwise it accepts nothing meanwhile.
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

impl From<Section> for Rules {
    fn from(section: Section) -> Self {
        Settings::from(section).into()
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
