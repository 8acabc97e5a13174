//! The changes with which a site meets its targets in every failure, with their reasons and costs.

use super::capacity::TargetResult;
use super::design::Design;
use super::failover::PolicyFindings;
use crate::base::units::{Bytes, Span};

#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(crate) struct Proposal {
    pub(crate) design: Design,
    /// The changes in the order of their benefit for their cost. Empty if the search was interrupted.
    pub(crate) steps: Vec<Step>,
    pub(crate) prices: PriceList,
    /// The single failures of the changed site. `None` if the search was interrupted.
    pub(crate) outcome: Option<PolicyFindings>,
    /// The parts and keys that the user has excluded.
    pub(crate) kept: Vec<String>,
    /// Whether the user has listed the sizes that can be bought.
    pub(crate) has_listed_sizes: bool,
    /// Whether the search could choose a shared queue.
    pub(crate) allows_queue: bool,
    /// The servers that can fail a fax in whose call they have crashed.
    pub(crate) servers_that_fail_faxes: Vec<String>,
    /// Whether parts fail only at a time that the user gave.
    pub(crate) has_chosen_time: bool,
    pub(crate) existing_carriers: Option<CarrierAlternative>,
    /// Whether the search reached its budget while it was looking for a cheaper design.
    pub(crate) is_cut_short: bool,
    /// Whether it reached its budget while it was enlarging a design whose result is inconclusive.
    pub(crate) is_unsettled: bool,
}

/// A purchase, with the settings that it makes possible, or else the settings that need no purchase.
#[derive(Clone, Debug)]
pub(crate) struct Step {
    /// Indices of the changes of the proposal.
    pub(crate) changes: Vec<usize>,
    /// The cost of this step and of all before it.
    pub(crate) total_cost: f64,
    /// The worst result while nothing fails.
    pub(crate) ordinary_day: Option<TargetResult>,
    /// The failure that adds the most undelivered faxes, and their number.
    pub(crate) worst_failure: Option<(String, f64)>,
    /// Whether these figures are from a few short runs.
    pub(crate) is_estimate: bool,
}

impl Step {
    /// Returns a step whose figures are the `findings` of full runs.
    pub(crate) fn confirmed(
        changes: Vec<usize>,
        total_cost: f64,
        findings: &PolicyFindings,
    ) -> Self {
        let singles = findings.failures.iter().filter(|failure| !failure.is_pair());
        let added =
            singles.map(|failure| (failure.name(), failure.impact.faxes.missed.value.max(0.0)));
        Self {
            changes,
            total_cost,
            ordinary_day: findings.baseline.worst_target().cloned(),
            worst_failure: added.reduce(|worst, next| if next.1 > worst.1 { next } else { worst }),
            is_estimate: false,
        }
    }
}

/// A design without the new trunks, in which the existing ones deliver all numbers as those would have to.
/// Only screening has judged it.
#[derive(Clone, Debug)]
pub(crate) struct CarrierAlternative {
    /// The trunks that would deliver further numbers.
    pub(crate) trunks: Vec<String>,
    pub(crate) numbers: Vec<String>,
    /// The `--set` options that let them.
    pub(crate) set: Vec<String>,
    pub(crate) cost: f64,
}

impl Proposal {
    pub(crate) fn cost(&self) -> f64 {
        self.design.changes.iter().fold(0.0, |sum, change| sum + change.cost)
    }

    /// Returns whether anything is bought for which the user has given no price.
    pub(crate) fn has_assumed_prices(&self) -> bool {
        self.bought_items().iter().any(|item| !self.prices.given.contains(item))
    }

    /// Returns the items whose prices make up the cost, in the order of [`Item::WEIGHTS`].
    pub(crate) fn bought_items(&self) -> Vec<Item> {
        let bought = self.design.changes.iter().flat_map(|change| match &change.kind {
            ChangeKind::NewPart(NewPart { item: Item::Server, .. }) => {
                vec![Item::Server, Item::Line]
            }
            ChangeKind::NewPart(NewPart { item: Item::Trunk, .. }) => {
                vec![Item::Trunk, Item::Channel]
            }
            ChangeKind::NewPart(NewPart { item, .. }) | ChangeKind::Capacity { item, .. } => {
                vec![*item]
            }
            ChangeKind::LargerDisks { .. } => vec![Item::Disk],
            ChangeKind::PairedBalancer { .. } => vec![Item::Balancer],
            _ => Vec::new(),
        });
        let bought: Vec<_> = bought.collect();
        Item::WEIGHTS
            .into_iter()
            .map(|(item, _)| item)
            .filter(|item| bought.contains(item))
            .collect()
    }

    /// Returns the outcome if anything has changed.
    pub(crate) fn changed_outcome(&self) -> Option<&PolicyFindings> {
        self.outcome.as_ref().filter(|_| !self.design.changes.is_empty())
    }

    /// Returns the parts that must get redundancy of their own.
    pub(crate) fn assumed_redundant(&self) -> Vec<String> {
        let mut names = Vec::new();
        for change in &self.design.changes {
            if let ChangeKind::Redundant { parts, .. } = &change.kind {
                names.extend_from_slice(parts);
            }
        }
        names
    }

    /// Returns whether any change gives a number of lines or channels.
    pub(crate) fn has_sizes(&self) -> bool {
        self.design.changes.iter().any(|change| match &change.kind {
            ChangeKind::NewPart(part) => part.item != Item::Bridge,
            kind => matches!(kind, ChangeKind::Capacity { .. }),
        })
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Change {
    pub(crate) kind: ChangeKind,
    pub(crate) keys: Vec<ChangedKey>,
    pub(crate) cost: f64,
    /// The result with all other changes, but not this one.
    pub(crate) reason: Option<Miss>,
}

impl Change {
    /// Creates a change of a plan, which has no cost of its own.
    pub(crate) const fn without_reason(kind: ChangeKind) -> Self {
        Self { kind, keys: Vec::new(), cost: 0.0, reason: None }
    }
}

/// A key or table with its values in the user's file and in the proposed one.
#[derive(Clone, Debug, serde::Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct ChangedKey {
    pub(crate) path: String,
    #[cfg_attr(test, schemars(with = "serde_json::Value"))]
    pub(crate) before: Option<toml::Value>,
    #[cfg_attr(test, schemars(with = "serde_json::Value"))]
    pub(crate) after: Option<toml::Value>,
}

/// A target that is not clearly met.
#[derive(Clone, Debug)]
pub(crate) struct Miss {
    /// `None` for the site without a failure.
    pub(crate) failure: Option<String>,
    pub(crate) result: TargetResult,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ChangeKind {
    Policy {
        from: &'static str,
        to: &'static str,
        /// Whether the new policy needs a central queue.
        has_queue: bool,
        /// Whether the new policy is faxsim's own, which cannot be bought.
        is_own_design: bool,
    },
    Failover,
    ServiceCheck,
    Delay {
        delay: Delay,
        from: Span,
        to: Span,
    },
    Overflow {
        load_balancer: String,
    },
    T38Redundancy {
        trunk: String,
    },
    LowerPriority {
        source: String,
    },
    RetryOnNextTrunk {
        servers: Vec<String>,
    },
    /// Keeps `count` lines or channels of each of `parts` for callers.
    Reserved {
        item: Item,
        parts: Vec<String>,
        count: u32,
    },
    /// Makes a load balancer a redundant pair, with a second `lan` if it has a first, outside its `domains`.
    PairedBalancer {
        name: String,
        lan: Option<String>,
        domains: Vec<String>,
        /// The trunks that end on both partners.
        trunks: Vec<String>,
    },
    SecondCopy,
    AcceptOneCopy,
    ActiveStandby {
        server: String,
        load_balancers: Vec<String>,
    },
    /// All `servers` join the `load_balancers`, and the first of these gets the calls for `clients`.
    SharedNumber {
        load_balancers: Vec<String>,
        is_new: bool,
        servers: Vec<String>,
        clients: Vec<String>,
    },
    AllPeers {
        servers: Vec<String>,
    },
    /// Connects further `servers` to a trunk.
    SharedTrunk {
        trunk: String,
        servers: Vec<String>,
    },
    /// Each entry has a client, its old server and its new one.
    MovedClients(Vec<[String; 3]>),
    /// Another number of lines or channels for each of `parts`.
    Capacity {
        item: Item,
        parts: Vec<String>,
        from: u32,
        to: u32,
    },
    /// A value of `--choose`.
    Chosen {
        path: String,
        value: String,
    },
    LargerDisks {
        servers: Vec<String>,
        from: Bytes,
        to: Bytes,
    },
    NewPart(NewPart),
    /// An assumption, which no run tests. `kind` is that of the failures.
    Redundant {
        parts: Vec<String>,
        kind: &'static str,
    },
}

impl ChangeKind {
    /// Returns the position among the changes of a proposal, and the name in JSON.
    pub(crate) const fn category(&self) -> (u8, &'static str) {
        match self {
            Self::Policy { .. } => (0, "policy"),
            Self::Failover
            | Self::ServiceCheck
            | Self::Delay { .. }
            | Self::Overflow { .. }
            | Self::T38Redundancy { .. }
            | Self::LowerPriority { .. }
            | Self::RetryOnNextTrunk { .. }
            | Self::Reserved { .. }
            | Self::SecondCopy
            | Self::AcceptOneCopy => (1, "setting"),
            Self::ActiveStandby { .. }
            | Self::SharedNumber { .. }
            | Self::AllPeers { .. }
            | Self::SharedTrunk { .. }
            | Self::MovedClients(_) => (2, "wiring"),
            Self::Capacity { .. } | Self::Chosen { .. } | Self::LargerDisks { .. } => {
                (3, "capacity")
            }
            Self::NewPart(_) | Self::PairedBalancer { .. } => (4, "new_part"),
            Self::Redundant { .. } => (5, "assumption"),
        }
    }
}

/// A delay in reacting to a failure.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Delay {
    Switchover { standby: String },
    Rerouting,
    HealthCheck { load_balancer: String },
    TrunkCheck { trunk: String },
    ClientFailover,
}

/// A server, trunk or bridge to buy.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct NewPart {
    pub(crate) item: Item,
    pub(crate) name: String,
    /// The part from which it has its other settings.
    pub(crate) model: String,
    pub(crate) domains: Vec<String>,
    /// The failure domains of its model that it must stay out of.
    pub(crate) independent_of: Vec<String>,
    /// The LAN of a server, or those of a bridge.
    pub(crate) lans: Vec<String>,
    /// The trunks of a server, or the servers of a trunk.
    pub(crate) connections: Vec<String>,
    pub(crate) load_balancers: Vec<String>,
    /// The numbers that must move to a trunk in some failure.
    pub(crate) numbers: Vec<String>,
    /// For a standby: its primaries, and its switchover time.
    pub(crate) standby_for: Option<(Vec<String>, Span)>,
    /// Whether a server gets a share of the users in a replayed log.
    pub(crate) has_clients: bool,
    /// Its lines or channels.
    pub(crate) size: u32,
}

/// Something that has a price. New parts are added in this order, because each may need the one before.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Item {
    Bridge,
    Server,
    Trunk,
    Balancer,
    Disk,
    Line,
    Channel,
}

impl Item {
    /// Each item with its relative weight. The weights are no market prices: they put all the lines
    /// and channels of a small site before any new part.
    pub(crate) const WEIGHTS: [(Self, f64); 7] = [
        (Self::Line, 1.0),
        (Self::Channel, 1.0),
        (Self::Disk, 10.0),
        (Self::Bridge, 50.0),
        (Self::Trunk, 50.0),
        (Self::Server, 100.0),
        (Self::Balancer, 50.0),
    ];

    pub(crate) const fn noun(self) -> &'static str {
        match self {
            Self::Server => "server",
            Self::Trunk => "trunk",
            Self::Bridge => "bridge",
            Self::Balancer => "load balancer",
            Self::Disk => "disk",
            Self::Line => "line",
            Self::Channel => "channel",
        }
    }
}

/// The price of each item.
#[derive(Clone, Debug)]
pub(crate) struct PriceList {
    /// Indexed by item.
    prices: [f64; 7],
    /// The items for which the user has given a price.
    pub(crate) given: Vec<Item>,
}

impl PriceList {
    /// An item without a price gets its weight, in proportion to the first price above zero.
    pub(crate) fn new(given_price: &dyn Fn(Item) -> Option<f64>) -> Self {
        let mut scales =
            Item::WEIGHTS.iter().filter_map(|&(item, weight)| Some(given_price(item)? / weight));
        let scale = scales.find(|scale| *scale > 0.0).unwrap_or(1.0);
        let mut list = Self { prices: [0.0; 7], given: Vec::new() };
        for (item, weight) in Item::WEIGHTS {
            list.prices[item as usize] = given_price(item).unwrap_or(weight * scale);
            list.given.extend(given_price(item).and(Some(item)));
        }
        list
    }

    pub(crate) const fn of(&self, item: Item) -> f64 {
        self.prices[item as usize]
    }
}
