//! The built-in decentralised policies and their settings.

use super::contract::{Assumptions, Guarantees};
use super::hardened::HardenedSettings;
use super::load_sharing::{LoadSharing, Negotiation, PeersTried, QueueOffers, RenderedBy};
use super::options::{Delivery, WaitsAt, WhenCongested};
use super::selection::SelectionStrategy;
use crate::base::units::Span;
use crate::protocol::settings::settings;

/// The policy that the servers follow (the scenario key `policy`), with its settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Policy {
    /// Standalone servers without peers (figures 6 and 7 of the patent).
    Conventional,
    /// A literal implementation of the patent's embodiments 1 to 5 and all five of its claims.
    Patent(PatentSettings),
    /// The fault-tolerant version of the patent's protocol, in which a takeover cannot lose a fax.
    Hardened(HardenedSettings),
    /// Faxes that a server cannot send are forwarded to one fixed peer.
    StaticProxy,
    /// Faxes that a server cannot send are forwarded to the first listed peer that accepts them.
    OrderedList,
    /// Faxes go to the server with the lowest estimated cost, based on the peers' state reports.
    Ranked(RankedSettings),
}

settings! {
    /// Settings of the `patent` policy.
    pub struct PatentSettings {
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
        waiting_threshold: u32 = 0, Integer(0, 1_000_000);
    } with {
        /// The selection strategy, which is part of the policy name.
        choose: SelectionStrategy = SelectionStrategy::FirstOffer;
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

impl Policy {
    /// Returns this policy with the selection strategy `strategy`. Policies without a strategy are
    /// returned unchanged.
    pub(crate) fn with_strategy(self, strategy: SelectionStrategy) -> Self {
        match self {
            Self::Patent(settings) => Self::Patent(PatentSettings { choose: strategy, ..settings }),
            Self::Hardened(settings) => {
                Self::Hardened(HardenedSettings { choose: strategy, ..settings })
            }
            _ => self,
        }
    }

    /// Returns the settings if the policy is `hardened`.
    pub(crate) const fn hardened(&self) -> Option<&HardenedSettings> {
        match self {
            Self::Hardened(settings) => Some(settings),
            _ => None,
        }
    }

    /// Returns what the policy assumes about its environment, and what it guarantees.
    ///
    /// The patent does not consider interrupted sessions, clients that keep unaccepted documents,
    /// or duplicate jobs. So `sessions_tell` and `clients_know_jobs`, which cover these cases, are
    /// false for the two policies that the patent describes: `conventional` and `patent`.
    pub const fn assumptions(&self) -> Assumptions {
        let is_from_patent = matches!(self, Self::Conventional | Self::Patent(_));
        // `heartbeat` is (interval, missed heartbeats until a timeout).
        let (heartbeat, copies, at_most_once, server_ids_matter) = match self {
            Self::Hardened(settings) => {
                let HardenedSettings { copies, delivery, choose, heartbeat, misses, .. } = settings;
                let depends_on_ids = *copies > 1 || !matches!(choose, SelectionStrategy::MostFree);
                let at_most_once = matches!(delivery, Delivery::AtMostOnce);
                (Some((*heartbeat, *misses)), *copies, at_most_once, depends_on_ids)
            }
            _ => (None, 1, false, true),
        };
        let is_hardened = heartbeat.is_some();
        let load_sharing = self.load_sharing();
        Assumptions {
            sessions_tell: !is_from_patent,
            clients_know_jobs: !is_from_patent,
            // Clients poll for received faxes.
            clients_look: matches!(self, Self::Conventional),
            accepts_at_once: !is_hardened,
            knows_peers: !matches!(self, Self::Conventional),
            peers_are_mutual: true,
            watches_peers: is_hardened || self.state_report_interval().is_some(),
            heartbeat,
            expects_losses: is_hardened,
            copies,
            at_most_once,
            // Every waiting job has a timer, or an operation in progress that will wake it.
            waits_end: is_hardened,
            names_matter: server_ids_matter,
            dials_by_priority: true,
            takes_back_dials: is_hardened,
            confirms_dials: copies > 1,
            clients_mark_resubmissions: is_hardened,
            refers_clients: is_hardened,
            result_ends_upload: is_hardened,
            protects_callers: is_hardened,
            accepts_one_copy: matches!(self, Self::Hardened(settings) if settings.accept_one_copy),
            probes_need_trunk: matches!(self, Self::Hardened(settings) if settings.has_strict_fencing()),
            load_sharing: Some(load_sharing),
            server_order_matters: copies > 1 || follows_list(load_sharing.peers),
            guarantees: Guarantees {
                bounds_doubt: copies > 1,
                spans_domains: copies > 1,
                ..if is_hardened { Guarantees::ALL } else { Guarantees::NONE }
            },
            refuses_without_space: self.forward_without_asking(),
            learns_of_arrival: is_from_patent,
            ..Assumptions::BUILT_IN
        }
    }

    const fn load_sharing(&self) -> LoadSharing {
        let negotiation = match self {
            Self::Conventional => return LoadSharing::NONE,
            Self::StaticProxy => return LoadSharing::new(PeersTried::Proxy, RenderedBy::Peer),
            Self::OrderedList => return LoadSharing::new(PeersTried::FirstUp, RenderedBy::Peer),
            Self::Ranked(settings) => {
                let peers = PeersTried::Cheapest { handover_time: settings.hand_over_time };
                return LoadSharing::new(peers, RenderedBy::Either);
            }
            Self::Patent(settings) => Negotiation {
                queue_offers: match (settings.waiting_threshold, settings.waits_at) {
                    (0, WaitsAt::Home) => QueueOffers::IfQueueIsFull,
                    (0, WaitsAt::ShortestQueue) => QueueOffers::LastResort,
                    _ => QueueOffers::Equal,
                },
                ..Negotiation::new(settings.choose, settings.answer_time)
            },
            Self::Hardened(settings) => hardened_negotiation(settings),
        };
        LoadSharing::new(PeersTried::ByOffer(negotiation), RenderedBy::Either).with_shared_disks()
    }

    /// Returns the settings if the policy is `patent`. Of the policies that the `patent` module
    /// implements, only this one asks peers for help.
    pub(super) const fn patent_settings(&self) -> Option<&PatentSettings> {
        match self {
            Self::Patent(settings) => Some(settings),
            _ => None,
        }
    }

    /// Whether the policy models a commercial product, which forwards faxes without asking the peer
    /// first.
    pub const fn forward_without_asking(&self) -> bool {
        matches!(self, Self::StaticProxy | Self::OrderedList | Self::Ranked(_))
    }

    /// Returns the interval between state reports to peers, if the policy sends them. Returns
    /// `None` for `hardened`, which schedules its own reports.
    pub(super) const fn state_report_interval(&self) -> Option<Span> {
        match self {
            Self::Patent(PatentSettings {
                choose: SelectionStrategy::Gossip(interval), ..
            })
            | Self::Ranked(RankedSettings { tell_every: interval, .. }) => Some(*interval),
            _ => None,
        }
    }
}

const fn hardened_negotiation(settings: &HardenedSettings) -> Negotiation {
    Negotiation {
        outbound_retry: Some(settings.ask_again_after),
        inbound_retry: Some(settings.confirm_after),
        skips_dead_peers: true,
        checks_disk: true,
        queue_offers: match settings.waits_at {
            WaitsAt::Home => QueueOffers::None,
            WaitsAt::ShortestQueue => QueueOffers::IfShorter,
        },
        ..Negotiation::new(settings.choose, settings.answer_time)
    }
}

/// Whether a server prefers the peers that come first in its list.
const fn follows_list(peers: PeersTried) -> bool {
    matches!(
        peers,
        PeersTried::Proxy
            | PeersTried::FirstUp
            | PeersTried::ByOffer(Negotiation { strategy: SelectionStrategy::ListedOrder, .. })
    )
}
