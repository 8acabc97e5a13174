//! The rules that a server plays by: which protocol, with which settings.

use std::collections::BTreeSet;
use std::sync::Mutex;

use serde::{Deserialize, Serialize};

use super::choice::Choose;
use super::contract::{Assumptions, Guarantees};
use super::hardened::{self, Mutant};
use super::policy::for_good;
use crate::settings::{Kind, settings};
use crate::units::Span;

/// Which protocol the servers follow.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Rules {
    /// Figures 6 and 7: a server knows no peers.
    Conventional,
    /// The patent's text, taken literally: embodiments 1 to 5 and all five claims.
    Seed(SeedSettings),
    /// The patent with its holes filled: a takeover that can't lose a fax.
    Hardened(HardenedSettings),
    /// Documents that can't be sent go to one peer, always the same.
    StaticProxy,
    /// Documents that can't be sent go to the first of the list of peers that takes them.
    OrderedList,
    /// Documents go where they cost least, by what the peers have told.
    Ranked(RankedSettings),
    /// As [`Rules::Hardened`], with settings that [`HardenedSettings`] has no fields for.
    HardenedWith(&'static hardened::AllSettings),
}

settings! {
    /// Settings of the `patent` policy.
    pub struct SeedSettings {
        /// Timeout for peers to answer a request to take over a fax.
        answer_time: Span = Span::from_secs(30), Time("1 ms", "1 d");
        /// Traffic sent over the PSTN when the LAN is congested: image data only (`image`), or control messages too
        /// (`everything`).
        when_congested: WhenCongested = WhenCongested::Everything, WhenCongested::kind();
        /// Load balancing when none of the servers asked has an idle line: a fax queues at its own server (`home`) or
        /// at the server with the shortest queue (`shortest-queue`).
        waits_at: WaitsAt = WaitsAt::Home, WaitsAt::kind();
        /// Queue length threshold for load sharing. A fax that finds no idle line queues locally, without asking peers,
        /// while the local queue is shorter than this. A peer whose queue is shorter than this takes over a fax even if
        /// it has no idle line.
        waiting_threshold: u32 = 0, Whole(0, 1_000_000);
    } with {
        /// The selection strategy, which is part of the policy name.
        choose: Choose = Choose::FirstOffer;
    }
}

/// Where a document waits that no server that was asked has an idle line for.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(rename_all = "kebab-case")]
pub enum WaitsAt {
    /// At its own server, as long as that has a place.
    #[default]
    Home,
    /// Where the fewest wait, of all that were asked and its own server. (Under `hardened` a policy whose expression
    /// speaks of `waiting` decides instead.)
    ShortestQueue,
}

settings! {
    /// Settings of the `ranked` policy.
    pub struct RankedSettings {
        /// Interval at which each server reports its state to its peers, for load balancing.
        tell_every: Span = Span::from_secs(30), Time("10 ms", "1 d");
        /// Assumed duration of a call, used to rank the servers.
        call_time: Span = Span::from_secs(60), Time("0 s", "1 d");
        /// Assumed duration of a handover to a peer, used to rank the servers.
        hand_over_time: Span = Span::from_secs(5), Time("0 s", "1 d");
    }
}

/// What goes over the public line while the LAN is congested.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum WhenCongested {
    /// Image and coded data only (embodiment 4).
    Image,
    /// Diagnosis results and requests to process as well (claim 5).
    Everything,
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

impl WaitsAt {
    /// Its names in files.
    pub(super) fn kind() -> Kind {
        Kind::OneOf(vec!["home", "shortest-queue"])
    }
}

impl WhenCongested {
    /// Its names in files.
    pub(super) fn kind() -> Kind {
        Kind::OneOf(vec!["image", "everything"])
    }
}

/// What happens to a job of which nobody can tell whether the facsimile has it: the server that
/// called it has died between the facsimile's confirmation and the result (**m**).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Delivery {
    /// It is sent again: possibly twice.
    AtLeastOnce,
    /// It is not sent again, and the client is told that the result is not known: possibly never.
    AtMostOnce,
}

impl Default for HardenedSettings {
    /// Answers as under `seed`; a lease longer than the answers, coding and a short call take
    /// together; a dead peer is noticed after 15 s and one call.
    fn default() -> Self {
        hardened::Settings::default().known()
    }
}

/// All settings, where some are such that [`HardenedSettings`] has no fields for them.
impl From<hardened::Settings> for Rules {
    fn from(all: hardened::Settings) -> Self {
        static ALL: Mutex<BTreeSet<&hardened::AllSettings>> = Mutex::new(BTreeSet::new());
        let known = all.known();
        if hardened::Settings::from(known) == all {
            return Self::Hardened(known);
        }
        Self::HardenedWith(for_good(&ALL, Box::new(hardened::AllSettings { known, all })))
    }
}

impl Rules {
    /// The same with this way of picking a helper, where there is one.
    pub(crate) fn choosing(self, choose: Choose) -> Self {
        match self {
            Self::Seed(settings) => Self::Seed(SeedSettings { choose, ..settings }),
            _ => match self.all_hardened() {
                Some(settings) => hardened::Settings { choose, ..settings }.into(),
                None => self,
            },
        }
    }

    /// The settings of the rules `hardened`, if it is these, as far as that type has fields for them.
    pub(crate) const fn hardened(&self) -> Option<&HardenedSettings> {
        match self {
            Self::Hardened(known) | Self::HardenedWith(hardened::AllSettings { known, .. }) => {
                Some(known)
            }
            _ => None,
        }
    }

    /// All of them.
    pub(crate) fn all_hardened(&self) -> Option<hardened::Settings> {
        match self {
            Self::Hardened(known) => Some((*known).into()),
            Self::HardenedWith(settings) => Some(settings.all),
            _ => None,
        }
    }

    /// What they take for granted. The patent's text knows nothing of sessions that break, of terminals that keep
    /// what was not accepted, or of jobs that come twice.
    pub const fn assumptions(&self) -> Assumptions {
        let is_literal = matches!(self, Self::Conventional | Self::Seed(_));
        let (heartbeat, copies, at_most_once, names_matter) = match self {
            Self::Hardened(it) | Self::HardenedWith(hardened::AllSettings { known: it, .. }) => {
                let HardenedSettings { copies, delivery, choose, heartbeat, misses, .. } = it;
                let has_order = *copies > 1 || !matches!(choose, Choose::MostFree);
                let at_most_once = matches!(delivery, Delivery::AtMostOnce);
                (Some((*heartbeat, *misses)), *copies, at_most_once, has_order)
            }
            _ => (None, 1, false, true),
        };
        let is_hardened = heartbeat.is_some();
        Assumptions {
            sessions_tell: !is_literal,
            clients_know_jobs: !is_literal,
            clients_go_on: is_hardened,
            clients_look: matches!(self, Self::Conventional),
            accepts_at_once: !is_hardened,
            knows_peers: !matches!(self, Self::Conventional),
            peers_are_mutual: true,
            watches_peers: is_hardened || self.tells_state().is_some(),
            heartbeat,
            expects_losses: is_hardened,
            copies,
            at_most_once,
            waits_end: is_hardened,
            names_matter,
            dials_by_priority: true,
            takes_back_dials: is_hardened,
            refers_clients: is_hardened,
            accepts_one_copy: matches!(self, Self::HardenedWith(it) if it.all.accept_one_copy),
            guarantees: if is_hardened { Guarantees::ALL } else { Guarantees::NONE },
            ..Assumptions::DEFAULT
        }
    }

    /// The settings for asking peers, where there are any to ask.
    pub(super) const fn asking(&self) -> Option<&SeedSettings> {
        match self {
            Self::Seed(settings) => Some(settings),
            _ => None,
        }
    }

    /// Whether they are those of a system that is sold, in which nobody is asked.
    pub const fn forward_without_asking(&self) -> bool {
        matches!(self, Self::StaticProxy | Self::OrderedList | Self::Ranked(_))
    }

    /// How often servers tell their states to their peers, where they do.
    pub(super) const fn tells_state(&self) -> Option<Span> {
        match self {
            Self::Seed(SeedSettings { choose: Choose::Gossip(span), .. })
            | Self::Ranked(RankedSettings { tell_every: span, .. }) => Some(*span),
            _ => None,
        }
    }
}
