//! Everything that can fail. The public [`Part`](PublicPart) is exhaustive and lacks load balancers and
//! clients, so it serves only the public faults and trace events.

use serde::{Deserialize, Serialize};

use super::{BridgeId, FacsimileId, LanId, Part as PublicPart, ServerId, TerminalId, TrunkId};

/// A [public part](PublicPart), a load balancer or a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) enum Part {
    Unit(ServerId),
    Line(ServerId),
    Hook(ServerId),
    Storage(ServerId),
    Imaging(ServerId),
    Server(ServerId),
    Lan(LanId),
    Bridge(BridgeId),
    Trunk(TrunkId),
    Facsimile(FacsimileId),
    /// An index in the scenario's hunt groups.
    Balancer(u32),
    Client(TerminalId),
}

impl Part {
    pub(crate) const fn of(part: PublicPart) -> Self {
        match part {
            PublicPart::Unit(id) => Self::Unit(id),
            PublicPart::Line(id) => Self::Line(id),
            PublicPart::Hook(id) => Self::Hook(id),
            PublicPart::Storage(id) => Self::Storage(id),
            PublicPart::Imaging(id) => Self::Imaging(id),
            PublicPart::Server(id) => Self::Server(id),
            PublicPart::Lan(id) => Self::Lan(id),
            PublicPart::Bridge(id) => Self::Bridge(id),
            PublicPart::Trunk(id) => Self::Trunk(id),
            PublicPart::Facsimile(id) => Self::Facsimile(id),
        }
    }

    pub(crate) const fn public(self) -> Option<PublicPart> {
        Some(match self {
            Self::Unit(id) => PublicPart::Unit(id),
            Self::Line(id) => PublicPart::Line(id),
            Self::Hook(id) => PublicPart::Hook(id),
            Self::Storage(id) => PublicPart::Storage(id),
            Self::Imaging(id) => PublicPart::Imaging(id),
            Self::Server(id) => PublicPart::Server(id),
            Self::Lan(id) => PublicPart::Lan(id),
            Self::Bridge(id) => PublicPart::Bridge(id),
            Self::Trunk(id) => PublicPart::Trunk(id),
            Self::Facsimile(id) => PublicPart::Facsimile(id),
            Self::Balancer(_) | Self::Client(_) => return None,
        })
    }

    /// Returns whether this is a LAN or a bridge.
    pub(crate) const fn is_network(self) -> bool {
        matches!(self, Self::Lan(_) | Self::Bridge(_))
    }

    /// Returns the server that this part belongs to, if any.
    pub(crate) const fn server(self) -> Option<ServerId> {
        match self {
            Self::Unit(id)
            | Self::Line(id)
            | Self::Hook(id)
            | Self::Storage(id)
            | Self::Imaging(id)
            | Self::Server(id) => Some(id),
            _ => None,
        }
    }

    /// Returns the word for this kind of part.
    pub(crate) const fn noun(self) -> &'static str {
        match self {
            Self::Unit(_) => "unit",
            Self::Line(_) | Self::Hook(_) => "line",
            Self::Storage(_) => "storage",
            Self::Imaging(_) => "imaging",
            Self::Server(_) => "server",
            Self::Lan(_) => "LAN",
            Self::Bridge(_) => "bridge",
            Self::Trunk(_) => "trunk",
            Self::Facsimile(_) => "facsimile",
            Self::Balancer(_) => "load balancer",
            Self::Client(_) => "client",
        }
    }
}
