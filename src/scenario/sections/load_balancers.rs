//! The keys that turn a hunt group into a load balancer for incoming calls. They follow the
//! dispatcher module of the SIP proxy Kamailio 5.6, whose algorithm numbers are given below.

use super::call_paths::FaxNumber;
use super::phone_numbers::PhoneNumber;
use super::redundancy::CheckDepth;
use super::root::Scenario;
use crate::base::ids::{ClientId, ServerId};
use crate::base::units::Span;
use crate::scenario::content_hash::has_content;
use crate::scenario::syntax::entity_tables::named_tables;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::parsers::{boolean, choice, integer, list, quantity};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::section;
use crate::scenario::syntax::tree::{Table, Value};

section! {
    /// How a hunt group distributes its calls.
    pub(crate) struct LoadBalancer => Self, check_weights {
        /// Incoming load balancing, as by a SIP proxy: which server is offered a call first.
        /// "weighted" takes turns in proportion to `weights`, "weighted-random" draws by them, and
        /// "least-busy" picks the fewest incoming calls. Ignored by `ideal-pool`, like the keys
        /// below.
        routing: Routing = choice(&Routing::NAMES), default r#""ordered""#;
        /// For weighted routing: one weight for each of `servers`. Default: their lines.
        weights: Option<Vec<u32>> = list(integer(1, 10_000)), optional;
        /// Whether a call that a server rejects, for lack of a line, a channel or a working fax
        /// modem, overflows to the next servers in the list. If so, it can reach any free port.
        overflow: bool = boolean(), default "true";
        /// Time until the load balancer's health check notices that a server has crashed, hangs, is unreachable
        /// or fails a service check. Until then, calls are still routed to it.
        health_check_delay: Span = quantity("0 s", "30 d"), default r#""0 s""#;
        /// Time until the health check returns a repaired server to the rotation.
        return_delay: Span = quantity("0 s", "30 d"), default r#""0 s""#;
    } with {
        /// The servers of the hunt group.
        servers: Vec<ServerId>,
    }
}

/// The rule that picks the server to which a call is offered first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Routing {
    /// Algorithm 8.
    Ordered,
    /// Algorithm 4.
    RoundRobin,
    /// Evenly interleaved turns: algorithm 4 with a server listed once for each unit of weight.
    Weighted,
    /// Algorithm 11, which cycles through a shuffled table of 100 turns.
    WeightedRandom,
    /// Algorithm 10.
    LeastBusy,
    /// Algorithm 6.
    Random,
}

has_content!(variants of Routing {
    "Ordered" => Ordered,
    "RoundRobin" => RoundRobin,
    "Weighted" => Weighted,
    "WeightedRandom" => WeightedRandom,
    "LeastBusy" => LeastBusy,
    "Random" => Random,
});

impl Routing {
    pub(crate) const NAMES: [(&'static str, Self); 6] = [
        ("ordered", Self::Ordered),
        ("round-robin", Self::RoundRobin),
        ("weighted", Self::Weighted),
        ("weighted-random", Self::WeightedRandom),
        ("least-busy", Self::LeastBusy),
        ("random", Self::Random),
    ];
}

impl LoadBalancer {
    /// Returns whether calls simply take the first free line, as in a hunt group without any of
    /// the keys.
    fn is_plain(&self) -> bool {
        self.routing == Routing::Ordered
            && self.overflow
            && self.health_check_delay == Span::ZERO
            && self.return_delay == Span::ZERO
    }

    /// Returns the weight of each server under weighted routing.
    pub(crate) fn effective_weights(&self, scenario: &Scenario) -> Vec<u32> {
        let lines = || self.servers.iter().map(|it| scenario.servers[it.index()].lines).collect();
        self.weights.clone().unwrap_or_else(lines)
    }
}

impl Scenario {
    /// Returns the indices of the hunt groups that do more than take the first free line.
    pub(in crate::scenario) fn find_balancing_groups(&self) -> Vec<usize> {
        let checks_service = self.reactions.health_check == CheckDepth::Service;
        let indices = 0..self.load_balancers.len();
        indices
            .filter(|&index| checks_service || !self.load_balancers[index].balancer.is_plain())
            .collect()
    }

    /// Returns the hunt groups that do more than take the first free line, with their names.
    pub(crate) fn load_balancers(
        &self,
    ) -> impl ExactSizeIterator<Item = (&String, &LoadBalancer)> + Clone {
        (0..self.balancing_groups.len()).map(|index| self.load_balancer_at(index))
    }

    pub(crate) const fn has_load_balancers(&self) -> bool {
        !self.balancing_groups.is_empty()
    }

    /// Returns one of the [`Self::load_balancers`].
    pub(crate) fn load_balancer_at(&self, index: usize) -> (&String, &LoadBalancer) {
        let group = &self.load_balancers[self.balancing_groups[index]];
        (&group.name, &group.balancer)
    }

    /// Returns the load balancer behind the number of `client`, if there is one.
    pub(crate) fn load_balancer(&self, client: ClientId) -> Option<&LoadBalancer> {
        Some(self.load_balancer_at(self.balancer_of_client(client)?).1)
    }

    /// Returns the index in [`Self::load_balancers`] of the one behind `number`, if there is one.
    pub(in crate::scenario) fn balancer_of(&self, number: &PhoneNumber) -> Option<usize> {
        let FaxNumber::Balancer(group) = number.owner else { return None };
        self.balancing_groups.binary_search(&(group as usize)).ok()
    }

    /// Like [`Self::load_balancer`], but returns the index in [`Self::load_balancers`].
    pub(crate) fn balancer_of_client(&self, client: ClientId) -> Option<usize> {
        self.balancer_of(&self.clients[client.index()].number)
    }

    /// Like [`Self::balancer_of_client`], for each of the `other-numbers` of a traffic source.
    pub(crate) fn balancers_of_traffic(&self, source: usize) -> Vec<Option<usize>> {
        self.traffic[source].other_numbers.iter().map(|number| self.balancer_of(number)).collect()
    }
}

fn check_weights(
    balancer: LoadBalancer,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<LoadBalancer, ScenarioError> {
    if let (Some(weights), Some(Value::List(servers))) =
        (&balancer.weights, table.get("servers").map(|node| &node.value))
        && weights.len() != servers.len()
    {
        let message = format!(
            "expected one weight for each server of the load balancer ({}), found {}",
            servers.len(),
            weights.len()
        );
        return Err(reader.error_at_keys(table, &["weights"], &message));
    }
    Ok(balancer)
}

/// Returns a warning for each load balancer with weights that its routing does not use.
pub(in crate::scenario) fn weight_warnings(reader: &ScenarioReader) -> Vec<ScenarioError> {
    let mut warnings = Vec::new();
    for (name, table) in named_tables(reader.root, EntityKind::LoadBalancer) {
        let routing = table.get("routing").map(|node| &node.value);
        let is_weighted =
            matches!(routing, Some(Value::Text(text)) if text.starts_with("weighted"));
        if table.get("weights").is_some() && !is_weighted {
            let message = format!(
                "the routing of `{name}` ignores `weights`; set `routing = \"weighted\"`, or remove `weights`"
            );
            warnings.push(reader.error_at_keys(table, &["weights"], &message));
        }
    }
    warnings
}
