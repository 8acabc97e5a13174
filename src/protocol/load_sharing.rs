//! A protocol's declaration of how its servers share work. Availability, single points of failure
//! and yearly downtime are computed from it.

use super::selection::SelectionStrategy;
use crate::base::units::Span;

/// What a server does with a fax that it cannot send or store because a part has failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LoadSharing {
    /// The peers that the server tries.
    pub peers: PeersTried,
    /// The server that renders a fax which is sent by a peer.
    pub rendered_by: RenderedBy,
    /// A peer stores the inbound faxes of a server whose disk has failed.
    pub shares_disks: bool,
}

impl LoadSharing {
    /// Every server handles only its own faxes.
    pub const NONE: Self = Self::new(PeersTried::None, RenderedBy::Owner);

    /// Declares the sharing of outbound faxes, but not of disks.
    pub const fn new(peers: PeersTried, rendered_by: RenderedBy) -> Self {
        Self { peers, rendered_by, shares_disks: false }
    }

    /// Adds the sharing of disks.
    #[must_use]
    pub const fn with_shared_disks(self) -> Self {
        Self { shares_disks: true, ..self }
    }
}

/// The peers that a server tries for a fax.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum PeersTried {
    /// No peer.
    None,
    /// All of them if need be, until one has every part that the fax needs.
    All,
    /// Only its [proxy](super::ServerSetup::proxy), whatever state that is in.
    Proxy,
    /// The first in its list that is up, whatever state its parts are in.
    FirstUp,
    /// The one with the lowest [call cost](super::ServerSetup::call_cost) among those that last
    /// reported that they can send. That peer also gets the faxes that the server could send
    /// itself, if this saves more than `handover_time`.
    Cheapest {
        /// The cost of a handover, expressed as a delay.
        handover_time: Span,
    },
    /// One of those that make an offer when asked.
    ByOffer(Negotiation),
}

/// The server that renders a fax which is handed over.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum RenderedBy {
    /// The server that accepted it, as with [`FaxSpooler`](super::FaxSpooler).
    Owner,
    /// The peer, because faxes are forwarded before they are rendered.
    Peer,
    /// Whichever of the two can.
    Either,
}

/// How a server asks its peers for offers. A peer makes an offer if it has the parts that the
/// server lacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Negotiation {
    /// Which peers are asked in one round, and whose offer is accepted.
    pub strategy: SelectionStrategy,
    /// How long the server waits for a peer that does not answer.
    pub answer_time: Span,
    /// The time until the next round for an outbound fax that got no offer, if there is one.
    pub outbound_retry: Option<Span>,
    /// The same for an inbound fax, whose caller is waiting.
    pub inbound_retry: Option<Span>,
    /// Peers that have stopped are not asked.
    pub skips_dead_peers: bool,
    /// A peer offers to send a fax only if it can also store it.
    pub checks_disk: bool,
    pub(crate) queue_offers: QueueOffers,
}

/// Whether a peer without a line to lend offers a place in its queue to a server that lacks only a
/// line. From there, a fax reaches the lines that the peer keeps for its own clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum QueueOffers {
    None,
    /// Like `LastResort` if the server's own queue is full, and otherwise like `None`.
    IfQueueIsFull,
    /// Like `LastResort` unless the server has no queue, which no other is shorter than.
    IfShorter,
    /// They are accepted only if no peer offers a line.
    LastResort,
    /// They compete with offers of a line.
    Equal,
}

impl Negotiation {
    /// Declares a single round with `strategy`, as in the patent.
    pub const fn new(strategy: SelectionStrategy, answer_time: Span) -> Self {
        Self {
            strategy,
            answer_time,
            outbound_retry: None,
            inbound_retry: None,
            skips_dead_peers: false,
            checks_disk: false,
            queue_offers: QueueOffers::None,
        }
    }
}
