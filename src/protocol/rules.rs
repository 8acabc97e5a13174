//! The rules that a server plays by: which protocol, with which settings.

use std::collections::BTreeSet;
use std::sync::Mutex;

use super::choice::Choose;
use super::contract::{Assumptions, Guarantees};
use super::hardened::{self, HardenedSettings};
use super::options::{Delivery, WaitsAt, WhenCongested};
use super::policy::for_good;
use crate::settings::settings;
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

/// All settings, where some are such that [`HardenedSettings`] has no fields for them.
impl From<hardened::Settings> for Rules {
    fn from(all: hardened::Settings) -> Self {
        static ALL: Mutex<BTreeSet<&hardened::AllSettings>> = Mutex::new(BTreeSet::new());
        let known = all.public_subset();
        if hardened::Settings::from(known) == all {
            return Self::Hardened(known);
        }
        Self::HardenedWith(for_good(
            &ALL,
            Box::new(hardened::AllSettings { public: known, complete: all }),
        ))
    }
}

impl From<hardened::Section> for Rules {
    fn from(section: hardened::Section) -> Self {
        hardened::Settings::from(section).into()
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
            Self::Hardened(known)
            | Self::HardenedWith(hardened::AllSettings { public: known, .. }) => Some(known),
            _ => None,
        }
    }

    /// All of them.
    pub(crate) fn all_hardened(&self) -> Option<hardened::Settings> {
        match self {
            Self::Hardened(known) => Some((*known).into()),
            Self::HardenedWith(settings) => Some(settings.complete),
            _ => None,
        }
    }

    /// What they take for granted. The patent's text knows nothing of sessions that break, of terminals that keep
    /// what was not accepted, or of jobs that come twice.
    pub const fn assumptions(&self) -> Assumptions {
        let is_literal = matches!(self, Self::Conventional | Self::Seed(_));
        let (heartbeat, copies, at_most_once, names_matter) = match self {
            Self::Hardened(it) | Self::HardenedWith(hardened::AllSettings { public: it, .. }) => {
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
            result_ends_upload: is_hardened,
            accepts_one_copy: matches!(self, Self::HardenedWith(it) if it.complete.accept_one_copy),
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
