//! Whole systems: which nodes there are and which rules they follow. A scenario names one in its
//! key `rules`. Their logic is in [`protocol`].
//!
//! `registry` lists them all, with those that a program adds: what it takes to be one is the trait
//! [`protocol::Protocol`]. `node` is one node of any of them.
//!
//! As in the protocol, a node is a value with a total step: it knows no clock, no dice and no sizes
//! of documents. This room must never know the network below.

mod node;
mod registered;
mod registry;

pub use crate::protocol::DispatcherAction;
pub use crate::protocol::shared_queue::SharedQueueSettings;
pub use node::Logic;
pub use registered::Registered;
pub(crate) use registry::with_own_settings;
pub use registry::{Entry, added, entries, register};

use crate::ids::ServerId;
use crate::protocol::{
    self, Assumptions, HardenedSettings, Mutant, hardened, ideal_pool, shared_queue,
};

#[doc(hidden)]
pub use crate::compat::systems::*;

/// A system by name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct System {
    /// What a scenario calls it.
    pub name: &'static str,
    /// What it is, in a line.
    pub about: &'static str,
}

/// Every system that is shipped; [`entries`] has those that a program adds as well.
pub const ALL: [System; 8] = [
    System {
        name: "conventional",
        about: "standalone servers with no load sharing (figures 6 and 7 of the patent)",
    },
    System {
        name: "seed",
        about: "the patent as written: servers ask their peers to take over faxes",
    },
    System {
        name: "hardened",
        about: "a fault-tolerant version of the patent: takeovers lose no faxes",
    },
    System {
        name: "static-proxy",
        about: "faxes that a server cannot send overflow to one fixed peer",
    },
    System {
        name: "ordered-list",
        about: "faxes that a server cannot send overflow to the first listed peer that accepts",
    },
    System {
        name: "ranked",
        about: "load balancing by lowest cost, based on the state that servers report",
    },
    System {
        name: "shared-queue",
        about: "servers share one central queue and store, which can fail",
    },
    System {
        name: "ideal-pool",
        about: "an idealised dispatcher with full knowledge and no delay, as a reference",
    },
];

/// Which system it is, with which settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Rules {
    /// FAX servers alone, which follow these rules.
    Servers(protocol::Rules),
    /// Servers that work from one queue.
    SharedQueue(SharedQueueSettings),
    /// Servers that one dispatcher works like one.
    IdealPool,
    /// Any other protocol of the registry.
    Registered(Registered),
}

impl From<protocol::Rules> for Rules {
    fn from(rules: protocol::Rules) -> Self {
        Self::Servers(rules)
    }
}

impl Rules {
    /// The settings of the rules `hardened`, if it is these.
    pub const fn hardened(&self) -> Option<&HardenedSettings> {
        match self {
            Self::Servers(rules) => rules.hardened(),
            _ => None,
        }
    }

    /// All of them, if it is these.
    pub(crate) fn all_hardened(&self) -> Option<hardened::Settings> {
        match self {
            Self::Servers(rules) => rules.full_hardened_settings(),
            _ => None,
        }
    }

    /// The fault that is built in, for tests of the checks.
    pub(crate) fn mutant(&self) -> Option<Mutant> {
        self.hardened().and_then(|settings| settings.mutant)
    }

    /// Whether they take the patent's text literally.
    pub const fn are_literal(&self) -> bool {
        use protocol::Rules::{Conventional, Seed};
        matches!(self, Self::Servers(Conventional | Seed(_)))
    }

    /// What they take for granted of their surroundings.
    pub const fn assumptions(&self) -> Assumptions {
        match self {
            Self::Servers(rules) => rules.assumptions(),
            Self::SharedQueue(_) => shared_queue::ASSUMPTIONS,
            Self::IdealPool => ideal_pool::ASSUMPTIONS,
            Self::Registered(protocol) => protocol.assumptions(),
        }
    }

    /// Whether there is a node with the queue, besides the servers.
    pub const fn have_queue(&self) -> bool {
        match self {
            Self::Servers(_) | Self::IdealPool => false,
            Self::SharedQueue(_) => true,
            Self::Registered(protocol) => protocol.assumptions().has_queue,
        }
    }

    /// Whether one dispatcher sees all servers and moves documents between them at once.
    pub const fn are_ideal(&self) -> bool {
        match self {
            Self::Servers(_) | Self::SharedQueue(_) => false,
            Self::IdealPool => true,
            Self::Registered(protocol) => protocol.assumptions().one_dispatcher,
        }
    }
}

/// Where a step's acts go, in order.
#[deprecated = "nodes put their outputs into a `protocol::Outbox`"]
pub trait Outbox {
    /// Takes the next act.
    fn put(&mut self, act: DispatcherAction);

    /// Draws one of `n` possibilities for this node. They are numbered from 0.
    fn choose(&mut self, node: ServerId, n: u32) -> u32;
}

/// All nodes of a system.
#[deprecated = "each server has its own `Logic`"]
pub type Nodes = Vec<Logic>;

#[cfg(test)]
mod tests;
#[cfg(test)]
mod wrapped;
#[cfg(test)]
pub(crate) use wrapped::wrapped;
