//! The top-level keys on how the network and the clients react to failures, and on the parts that
//! have redundancy of their own.

use super::faults::ComponentParser;
use super::root::Scenario;
use crate::base::ids::Part;
use crate::base::units::Span;
use crate::record::events::Noticer;
use crate::scenario::content_hash::has_content;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::parsers::{choice, list, quantity};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::section;
use crate::scenario::syntax::tree::{Table, Value};

pub(in crate::scenario) const ASSUME_REDUNDANT_KEY: &str = "assume-redundant";

section! {
    /// The reactions of the network and the clients to a failure.
    pub(crate) struct FailoverKeys {
        /// Time until clients notice that their server is down, is unreachable or fails its
        /// `health-check`, and until the calls to that server's own number move, as with keepalived's
        /// floating address. Load balancers and standbys have their own delays. Ignored by `ideal-pool`.
        failover_time: Span = quantity("0 s", "30 d"), default r#""0 s""#;
        /// With "process", clients and load balancers use any server that runs. With "service",
        /// they also leave one whose modem, disk or trunks are down. Ignored by `ideal-pool`.
        health_check: CheckDepth = choice(&CheckDepth::NAMES), default r#""process""#;
        /// Time until traffic takes another path around a failed bridge or LAN. Rapid spanning tree
        /// waits for three missed hellos of 2 s each (IEEE 802.1D-2004, 17.21.23).
        reroute_time: Span = quantity("0 s", "30 d"), default r#""6 s""#;
    }
}

section! {
    /// The parts that do not fail alone.
    pub(crate) struct AssumedParts => Vec<Part>, check_assumed_parts {
        /// Parts with redundancy of their own, such as stacked switches or mirrored disks. `faxsim
        /// failover` fails them only with their failure domain, or if `--part` asks. The default LAN, `lan`, is always among them.
        assume_redundant: Vec<Part> = list(ComponentParser), default "[]";
    }
}

/// The subject of a health check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CheckDepth {
    Process,
    Service,
}

has_content!(variants of CheckDepth {
    "Process" => Process,
    "Service" => Service,
});

impl CheckDepth {
    const NAMES: [(&'static str, Self); 2] =
        [("process", Self::Process), ("service", Self::Service)];
}

impl Scenario {
    /// Returns the time that clients take to leave a server.
    pub(crate) fn failover_time(&self) -> Span {
        let time = self.reactions.failover_time;
        if time > Span::ZERO && self.is_ideal_pool() { Span::ZERO } else { time }
    }

    pub(crate) fn noticer_name(&self, noticer: Noticer) -> &str {
        match noticer {
            Noticer::Server(server) => self.server_name(server),
            Noticer::Balancer(index) => self.load_balancer_at(index).0,
            Noticer::TrunkServers => "its servers",
        }
    }

    /// Returns the time that routes take to converge, or `None` if there is no second path.
    pub(crate) fn reroute_time(&self) -> Option<Span> {
        self.has_redundant_bridges().then_some(self.reactions.reroute_time)
    }

    #[inline]
    pub(crate) fn has_service_check(&self) -> bool {
        self.reactions.health_check == CheckDepth::Service && !self.is_ideal_pool()
    }

    pub(crate) fn is_ideal_pool(&self) -> bool {
        self.policy_named(self.policy).is_some_and(|policy| policy.are_ideal())
    }
}

fn check_assumed_parts(
    keys: AssumedParts,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<Vec<Part>, ScenarioError> {
    let Some(Value::List(nodes)) = table.get(ASSUME_REDUNDANT_KEY).map(|node| &node.value) else {
        return Ok(keys.assume_redundant);
    };
    let mut distinct = Vec::new();
    for (part, node) in keys.assume_redundant.into_iter().zip(nodes) {
        if matches!(
            part,
            Part::Line(_) | Part::Hook(_) | Part::Imaging(_) | Part::Facsimile(_) | Part::Client(_)
        ) {
            let message = "`faxsim failover` does not fail this part; name a server, its `.disk` or \
                `.modem`, a LAN, a bridge, a trunk, a load balancer or a queue";
            return Err(reader.error_at(&node.location, message));
        }
        if !distinct.contains(&part) {
            distinct.push(part);
        }
    }
    Ok(distinct)
}
