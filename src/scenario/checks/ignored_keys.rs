//! Finds the keys that a scenario states, but that its policy ignores.

use self::Family::{
    Custom, CustomStrategy, IdealPool, Negotiating, OrderedList, Ranked, SharedQueue, Standalone,
    StaticProxy,
};
use crate::base::units::Span;
use crate::base::words::{by_count, join_with_and};
use crate::node::systems::Policy;
use crate::protocol::{self, RetryPolicy, SelectionStrategy};
use crate::scenario::sections::load_balancers::Routing;
use crate::scenario::sections::redundancy::CheckDepth;
use crate::scenario::sections::root::Scenario;
use crate::scenario::sections::server_behaviour::{Profile, ServerBehaviour};

const DEFAULT_DIAGNOSIS_TIME: Span = Span::from_millis(1);
const DEFAULT_SLOW_IMAGING: Span = Span::from_secs(30);

/// The policies that use the same keys.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Family {
    Standalone,
    /// `patent` and `hardened`, with a built-in selection strategy.
    Negotiating,
    CustomStrategy,
    StaticProxy,
    OrderedList,
    Ranked,
    SharedQueue,
    IdealPool,
    /// A protocol that is not built in, and may use any key.
    Custom,
}

impl Family {
    fn of(scenario: &Scenario) -> Self {
        let Some(policy) = scenario.policy_named(scenario.policy) else { return Custom };
        match policy {
            Policy::Servers(protocol::Policy::Conventional) => Standalone,
            Policy::Servers(protocol::Policy::StaticProxy) => StaticProxy,
            Policy::Servers(protocol::Policy::OrderedList) => OrderedList,
            Policy::Servers(protocol::Policy::Ranked(_)) => Ranked,
            Policy::Servers(protocol::Policy::Patent(_) | protocol::Policy::Hardened(_)) => {
                match policy.choose() {
                    Some(SelectionStrategy::Policy(_)) => CustomStrategy,
                    _ => Negotiating,
                }
            }
            Policy::SharedQueue(_) => SharedQueue,
            Policy::IdealPool => IdealPool,
            Policy::Registered(_) => Custom,
        }
    }
}

/// A key that some policies do not use.
struct Key {
    name: &'static str,
    /// The policies that act against it, which makes a comparison with them unequal.
    ignored_by: &'static [Family],
    /// The policies that lack what it configures. That is expected while another policy uses it.
    needless_under: &'static [Family],
    /// Whether a scenario asks for more than the default.
    is_stated: fn(&Scenario) -> bool,
}

impl Key {
    const fn ignored_by_pool(name: &'static str, is_stated: fn(&Scenario) -> bool) -> Self {
        Self { name, ignored_by: &[IdealPool], needless_under: &[], is_stated }
    }

    fn is_used_by(&self, family: Family) -> bool {
        !self.ignored_by.contains(&family) && !self.needless_under.contains(&family)
    }
}

const KEYS: [Key; 17] = [
    Key {
        name: "`own-lines`",
        ignored_by: &[StaticProxy, OrderedList, Ranked, SharedQueue, IdealPool],
        needless_under: &[Standalone],
        is_stated: |site| site.servers.iter().any(|server| server.own_lines > 0),
    },
    Key {
        name: "`peers`",
        ignored_by: &[SharedQueue, IdealPool],
        needless_under: &[Standalone],
        is_stated: |site| {
            let mut lists = site.servers.iter().filter_map(|server| server.peers.as_ref());
            lists.any(|peers| limits_load_sharing(site, peers.len()))
        },
    },
    Key {
        name: "`neighbours`",
        ignored_by: &[SharedQueue, IdealPool],
        needless_under: &[Standalone],
        is_stated: |site| {
            site.neighbours.is_some_and(|count| limits_load_sharing(site, count as usize))
        },
    },
    Key {
        name: "`slow-imaging-after`",
        ignored_by: &[],
        needless_under: &[Standalone],
        is_stated: |site| {
            site.servers.iter().any(|server| server.slow_imaging_after != DEFAULT_SLOW_IMAGING)
        },
    },
    Key {
        name: "`proxy`",
        ignored_by: &[],
        needless_under: &[
            Standalone,
            Negotiating,
            CustomStrategy,
            OrderedList,
            Ranked,
            SharedQueue,
            IdealPool,
        ],
        is_stated: has_own_proxy,
    },
    Key {
        name: "`call-cost`",
        ignored_by: &[],
        needless_under: &[
            Standalone,
            Negotiating,
            StaticProxy,
            OrderedList,
            SharedQueue,
            IdealPool,
        ],
        is_stated: |site| site.servers.iter().any(|server| server.call_cost > Span::ZERO),
    },
    Key {
        name: "the queue's keys and faults",
        ignored_by: &[],
        needless_under: &[
            Standalone,
            Negotiating,
            CustomStrategy,
            StaticProxy,
            OrderedList,
            Ranked,
            IdealPool,
        ],
        is_stated: describes_queue,
    },
    Key {
        name: "`hold-number-during-retry`",
        ignored_by: &[SharedQueue],
        needless_under: &[],
        is_stated: |site| {
            behaviours(site).any(|server| server.hold_number_during_retry)
                && site.facsimiles.iter().any(|remote| remote.lines == 1)
        },
    },
    Key::ignored_by_pool("`failover-time`", |site| site.reactions.failover_time > Span::ZERO),
    Key::ignored_by_pool("`health-check`", |site| {
        site.reactions.health_check == CheckDepth::Service
    }),
    Key::ignored_by_pool("`diagnosis-time`", |site| {
        site.servers.iter().any(|server| server.diagnosis_time > DEFAULT_DIAGNOSIS_TIME)
    }),
    Key::ignored_by_pool("`redial-after-broken`", |site| {
        let default = RetryPolicy::default().after_broken;
        site.servers.iter().any(|server| server.redial_after_broken != default)
    }),
    Key::ignored_by_pool("`keeps-retry-times`", |site| {
        behaviours(site).any(|server| server.keeps_retry_times && server.profile == Profile::None)
    }),
    Key::ignored_by_pool("`routing`", |site| {
        site.load_balancers().any(|(_, balancer)| balancer.routing != Routing::Ordered)
    }),
    Key::ignored_by_pool("`overflow`", |site| {
        site.load_balancers().any(|(_, balancer)| !balancer.overflow)
    }),
    Key::ignored_by_pool("a load balancer's `health-check-delay`", |site| {
        site.load_balancers().any(|(_, balancer)| balancer.health_check_delay > Span::ZERO)
    }),
    Key::ignored_by_pool("`return-delay`", |site| {
        site.load_balancers().any(|(_, balancer)| balancer.return_delay > Span::ZERO)
    }),
];

fn behaviours(site: &Scenario) -> impl Iterator<Item = &ServerBehaviour> {
    (0..site.servers.len()).map(|index| site.behaviour_of(index.into()))
}

/// Returns whether so many `peers` leave out a server, and serve only for load sharing.
fn limits_load_sharing(site: &Scenario, peers: usize) -> bool {
    peers + 1 < site.servers.len() && (!site.failover || site.is_ideal_pool())
}

/// Returns whether some server has another proxy than the next server.
fn has_own_proxy(site: &Scenario) -> bool {
    for (index, server) in site.servers.iter().enumerate() {
        let next = (index + 1) % site.servers.len();
        if server.proxy.as_ref().is_some_and(|proxy| proxy.id().index() != next) {
            return true;
        }
    }
    false
}

fn describes_queue(site: &Scenario) -> bool {
    let Some(queue) = site.queues.first() else { return false };
    queue.lan.as_ref().is_some_and(|lan| lan.id() != site.servers[0].lan.id())
        || queue.disk.is_some()
        || queue.imaging_rate.is_some()
        || site.active_faults().any(|fault| fault.part.server() == Some(site.queue_id()))
}

impl Scenario {
    /// Returns one sentence on the keys that the policies of `variations` ignore, if there are any.
    pub(crate) fn ignored_keys_note(variations: &[&Self]) -> Option<String> {
        let families: Vec<_> = variations.iter().map(|scenario| Family::of(scenario)).collect();
        let mut clauses: Vec<(Vec<String>, Vec<&str>)> = Vec::new();
        for key in &KEYS {
            let is_used = families.iter().any(|&family| key.is_used_by(family));
            let mut policies = Vec::new();
            for (scenario, family) in variations.iter().zip(&families) {
                if (key.ignored_by.contains(family) || !is_used) && (key.is_stated)(scenario) {
                    let policy = scenario.policy.to_owned();
                    if !policies.contains(&policy) {
                        policies.push(policy);
                    }
                }
            }
            match clauses.iter_mut().find(|(others, _)| *others == policies) {
                Some((_, keys)) => keys.push(key.name),
                None if policies.is_empty() => {}
                None => clauses.push((policies, vec![key.name])),
            }
        }
        let mut texts = Vec::new();
        for (policies, keys) in &clauses {
            let verb = by_count(policies.len(), "ignores", "ignore");
            texts.push(format!("{} {verb} {}", join_with_and(policies), join_with_and(keys)));
        }
        (!texts.is_empty()).then(|| texts.join("; ") + ".")
    }
}
