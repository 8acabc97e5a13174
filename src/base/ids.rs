//! IDs of the components and jobs of a fax network. Components are numbered from 0 in scenario
//! order, and jobs from 1 in order of arrival. Reference numerals are those of the patent's
//! drawings.

use serde::{Deserialize, Serialize};

macro_rules! id {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[derive(Serialize, Deserialize)]
        pub struct $name(pub u32);

        impl $name {
            /// Returns the ID as an index.
            pub const fn index(self) -> usize {
                self.0 as usize
            }
        }

        impl From<usize> for $name {
            fn from(index: usize) -> Self {
                Self(u32::try_from(index).expect("the index fits in 32 bits"))
            }
        }
    };
}

id! {
    /// Identifies a fax server (reference numerals 14, 15, 16 and 58 in the patent).
    ServerId
}
id! {
    /// Identifies a client of a fax server: a PC or workstation (reference numerals 52 to 55 in the
    /// patent).
    ClientId
}
id! {
    /// Identifies a remote fax machine, or a group of identical ones, on the PSTN (reference
    /// numeral 57 in the patent).
    FacsimileId
}
id! {
    /// Identifies a LAN (reference numerals 11, 12 and 51 in the patent).
    LanId
}
id! {
    /// Identifies a bridge or router (reference numeral 13 in the patent).
    BridgeId
}
id! {
    /// Identifies a trunk: a group of PSTN channels that servers share.
    TrunkId
}
id! {
    /// Identifies a job, which is one fax. Jobs are numbered from 1 in order of arrival.
    JobId
}

/// A component of the network that can fail.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Part {
    /// A server's fax board (the "FAX communication control", reference numeral 63 in the patent).
    #[serde(rename = "Unit")]
    Modem(ServerId),
    /// Some of a server's telephone lines. A fault takes out the lowest-numbered lines that are in
    /// service.
    #[serde(rename = "Line")]
    Line(ServerId),
    /// A line stuck off-hook: the next line of the server to end a call stays busy.
    #[serde(rename = "Hook")]
    Hook(ServerId),
    /// The disk of a server (reference numeral 64 in the patent) or of the shared queue (see
    /// [`Self::Server`]).
    #[serde(rename = "Storage")]
    Disk(ServerId),
    /// A server's image processor (reference numeral 62 in the patent).
    #[serde(rename = "Imaging")]
    Imaging(ServerId),
    /// A whole server or, if the policy uses one, the queue that all servers share. That queue has
    /// the ID after the last server's.
    #[serde(rename = "Server")]
    Server(ServerId),
    /// A LAN.
    #[serde(rename = "Lan")]
    Lan(LanId),
    /// A bridge.
    #[serde(rename = "Bridge")]
    Bridge(BridgeId),
    /// A trunk.
    #[serde(rename = "Trunk")]
    Trunk(TrunkId),
    /// A remote fax machine, or a group of identical ones.
    #[serde(rename = "Facsimile")]
    Facsimile(FacsimileId),
    /// A load balancer, by its index among those of the scenario.
    #[serde(rename = "Balancer")]
    Balancer(u32),
    /// A client.
    #[serde(rename = "Client")]
    Client(ClientId),
}

impl Part {
    /// Returns whether this is a load balancer or a client, which only bring work to the servers.
    pub(crate) const fn is_entry_point(self) -> bool {
        matches!(self, Self::Balancer(_) | Self::Client(_))
    }

    /// Returns whether this is a LAN or a bridge.
    pub(crate) const fn is_network(self) -> bool {
        matches!(self, Self::Lan(_) | Self::Bridge(_))
    }

    /// Returns the server that this part belongs to, if any.
    pub const fn server(self) -> Option<ServerId> {
        match self {
            Self::Modem(id)
            | Self::Line(id)
            | Self::Hook(id)
            | Self::Disk(id)
            | Self::Imaging(id)
            | Self::Server(id) => Some(id),
            _ => None,
        }
    }

    /// Returns the word for this kind of part, for use in messages.
    pub const fn noun(self) -> &'static str {
        match self {
            Self::Modem(_) => "modem",
            Self::Line(_) | Self::Hook(_) => "line",
            Self::Disk(_) => "disk",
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
