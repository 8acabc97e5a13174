//! The policies that a scenario can select with its `policy` key, and the nodes that each one
//! creates. A policy is a protocol together with its settings; the protocols themselves are
//! implemented in [`protocol`]. A node is the protocol state machine of one server, queue or
//! dispatcher.
//!
//! `registry` lists all protocols, including those that downstream code adds by implementing
//! [`protocol::Protocol`]. `node` provides a type-erased node of any protocol.
//!
//! As in [`protocol`], a node is a value whose step function accepts any input in any state. A node
//! has no access to a clock, a random number generator or document sizes. This module must not
//! depend on the network model.

pub(crate) mod built_in;
pub(crate) mod crash;
mod node;
mod registered;
pub(crate) mod registry;
pub(crate) mod step_log;

pub(crate) use crate::protocol::DispatcherAction;
pub use crate::protocol::shared_queue::SharedQueueSettings;
pub(crate) use built_in::{BUILT_IN_POLICIES, PolicyInfo};
pub(crate) use node::DynNode;
pub use registered::RegisteredProtocol;
pub(crate) use registered::{BrokenInvariant, ProgramIdentity};
pub use registry::{Entry, register};
pub(crate) use registry::{added, entries};
pub(crate) use registry::{generic_entries, has_programs, register_programs};

use crate::protocol::{
    self, Assumptions, HardenedSettings, Mutant, PropertyKind, ideal_pool, shared_queue,
};

/// What each of the [`BUILT_IN_POLICIES`] does, in few enough words for a row of a table.
const SUMMARIES: [&str; BUILT_IN_POLICIES.len()] = [
    "each server works alone",
    "asks peers to take over",
    "fault-tolerant takeover",
    "overflows to one peer",
    "overflows down a list",
    "sends at lowest cost",
    "all share one queue",
    "pools lines at no cost",
];

/// Returns a few words on what the policy `name` does, if it is built in and has its usual selection strategy.
pub(crate) fn summary_of(name: &str) -> Option<&'static str> {
    BUILT_IN_POLICIES.iter().position(|policy| policy.name == name).map(|index| SUMMARIES[index])
}

/// A policy with its settings: the value of a scenario's `policy` key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Policy {
    /// Fax servers with no central node, which follow the given protocol.
    Servers(protocol::Policy),
    /// Servers that share one central queue.
    SharedQueue(SharedQueueSettings),
    /// Servers that a single dispatcher operates as one pool.
    IdealPool,
    /// A protocol without a variant of its own, such as one that downstream code has registered.
    Registered(RegisteredProtocol),
}

impl From<protocol::Policy> for Policy {
    fn from(policy: protocol::Policy) -> Self {
        Self::Servers(policy)
    }
}

impl Policy {
    /// Returns the settings if this is the `hardened` policy.
    #[doc(hidden)]
    pub const fn hardened(&self) -> Option<&HardenedSettings> {
        match self {
            Self::Servers(policy) => policy.hardened(),
            _ => None,
        }
    }

    /// Returns the bug that is deliberately injected into the protocol to test the invariant
    /// checks, if there is one.
    pub(crate) fn mutant(&self) -> Option<Mutant> {
        self.hardened().and_then(|settings| settings.mutant)
    }

    /// Returns the policy's assumptions about its environment.
    #[doc(hidden)]
    pub const fn assumptions(&self) -> Assumptions {
        match self {
            Self::Servers(policy) => policy.assumptions(),
            Self::SharedQueue(settings) => shared_queue::assumptions(settings),
            Self::IdealPool => ideal_pool::ASSUMPTIONS,
            Self::Registered(protocol) => protocol.assumptions(),
        }
    }

    /// Returns whether the protocol is not built in.
    pub(crate) const fn is_custom(&self) -> bool {
        matches!(self, Self::Registered(_))
    }

    /// Returns the names of the protocol's own invariants of one `kind`.
    pub(crate) fn own_properties(&self, kind: PropertyKind) -> Vec<&'static str> {
        match self {
            Self::Registered(protocol) => protocol.property_names(kind).collect(),
            _ => Vec::new(),
        }
    }

    /// Returns the names of the protocol's own invariants that a run can violate.
    pub(crate) fn own_invariants(&self) -> Vec<&'static str> {
        [PropertyKind::Always, PropertyKind::Eventually]
            .map(|kind| self.own_properties(kind))
            .concat()
    }

    /// Returns the program that implements the protocol, unless it is written in Rust.
    pub(crate) const fn program(&self) -> Option<&'static ProgramIdentity> {
        match self {
            Self::Registered(protocol) => protocol.program(),
            _ => None,
        }
    }

    /// Returns whether the policy has a queue node in addition to the servers.
    pub(crate) const fn have_queue(&self) -> bool {
        match self {
            Self::Servers(_) | Self::IdealPool => false,
            Self::SharedQueue(_) => true,
            Self::Registered(protocol) => protocol.assumptions().has_queue,
        }
    }

    /// Returns whether the policy is an ideal pool: a single dispatcher sees all servers and moves
    /// documents between them without delay.
    #[doc(hidden)]
    pub const fn are_ideal(&self) -> bool {
        match self {
            Self::Servers(_) | Self::SharedQueue(_) => false,
            Self::IdealPool => true,
            Self::Registered(protocol) => protocol.assumptions().one_dispatcher,
        }
    }
}

#[cfg(test)]
mod tests;
#[cfg(test)]
mod wrapped;
#[cfg(test)]
pub(crate) use wrapped::wrap_as_registered;
