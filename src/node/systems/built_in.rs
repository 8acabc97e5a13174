//! The names and descriptions of the built-in policies.

/// The name and description of a policy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PolicyInfo {
    /// The name used in scenarios.
    pub name: &'static str,
    /// A one-line description.
    pub about: &'static str,
}

/// The built-in policies. [`entries`](super::entries) also includes those that downstream code registers.
pub const BUILT_IN_POLICIES: [PolicyInfo; 8] = [
    PolicyInfo {
        name: "conventional",
        about: "standalone servers with no load sharing (figures 6 and 7 of the patent)",
    },
    PolicyInfo {
        name: "patent",
        about: "the patent as written: servers ask their peers to take over faxes",
    },
    PolicyInfo {
        name: "hardened",
        about: "a fault-tolerant version of the patent: takeovers lose no faxes",
    },
    PolicyInfo {
        name: "static-proxy",
        about: "faxes that a server cannot send overflow to one fixed peer",
    },
    PolicyInfo {
        name: "ordered-list",
        about: "faxes that a server cannot send overflow to the first listed peer that accepts",
    },
    PolicyInfo {
        name: "ranked",
        about: "load balancing by lowest cost, based on the state that servers report",
    },
    PolicyInfo {
        name: "shared-queue",
        about: "servers share one central queue and store, which can fail",
    },
    PolicyInfo {
        name: "ideal-pool",
        about: "an idealised dispatcher with full knowledge and no delay, as a reference",
    },
];
