//! Adds a load balancer, a standby server, a failure domain, client failover or an office with its SBC
//! to some fuzzing plans. Each has its own random stream, so that the rest of a plan does not depend on them.

use toml::Value;

use super::edits::{format_millis, format_seconds, names};
use super::plan::{PlanAction, PlanActionKind};
use super::random::Sampler;
use crate::base::engine::RandomStreams;
use crate::base::ordering::StableSort as _;
use crate::scenario::{Routing, Scenario};

const LOAD_BALANCER: &str = "fuzz-load-balancer";
pub(super) const STANDBY: &str = "fuzz-standby";
pub(super) const OFFICE: &str = "fuzz-office";
const SBC: &str = "fuzz-sbc";
const TRUNKS: [&str; 2] = ["fuzz-first-carrier", "fuzz-second-carrier"];
const DOMAIN: &str = "fuzz-domain";

/// The fraction of plans that get each of these.
const PROBABILITY: f64 = 0.15;

/// Adds to `actions`, which all start within the first `horizon` seconds of the run.
pub(super) fn add_redundancy(
    scenario: &Scenario,
    seed: u64,
    horizon: u32,
    actions: &mut Vec<PlanAction>,
) {
    let mut primaries = names(&scenario.servers);
    let mut servers = 0_usize..;
    primaries.retain(|_| servers.next().is_some_and(|it| scenario.standby(it.into()).is_none()));
    let generator_for = |name: &str| {
        let mut rng = Sampler(RandomStreams::new(seed, 0).stream(name));
        let primaries = &primaries[..];
        rng.bernoulli(PROBABILITY).then_some(Generator { scenario, primaries, horizon, rng })
    };
    if let Some(generator) = generator_for("load balancer") {
        actions.extend(generator.load_balancer());
    }
    // A new server would have to be fitted into restricted sets of peers.
    let has_all_peers = scenario.neighbours.is_none()
        && scenario.servers.iter().all(|server| server.peers.is_none())
        && actions.iter().all(|action| !action.keys.contains_key("neighbours"));
    // Plans with permanent crashes rely on every server being able to hold copies.
    let is_permanent =
        |it: &PlanAction| it.kind == PlanActionKind::Fault && !it.keys.contains_key("repair-after");
    let fits_standby = has_all_peers && !actions.iter().any(is_permanent);
    if let Some(generator) = generator_for("standby").filter(|_| fits_standby) {
        actions.extend(generator.standby());
    }
    if let Some(generator) = generator_for("failure domain") {
        actions.extend(generator.failure_domain());
    }
    if let Some(generator) = generator_for("client failover") {
        actions.extend(generator.client_failover());
    }
    if let Some(generator) = generator_for("office") {
        actions.extend(generator.office());
    }
}

struct Generator<'a> {
    scenario: &'a Scenario,
    /// The servers that are not standbys.
    primaries: &'a [String],
    horizon: u32,
    rng: Sampler,
}

impl Generator<'_> {
    fn duration(&mut self, max_seconds: f64) -> Value {
        format_seconds(self.rng.log_uniform(0.1, max_seconds)).into()
    }

    fn fault(&mut self, part: String) -> PlanAction {
        let at = format_millis(self.rng.below(self.horizon * 1_000).into());
        let repair_after = format_seconds(self.rng.log_uniform(5.0, 900.0));
        let keys = [("part", part), ("at", at), ("repair-after", repair_after)];
        PlanAction::new(PlanActionKind::Fault, keys)
    }

    /// Puts some clients' numbers behind a load balancer, and crashes one of its servers.
    fn load_balancer(mut self) -> Vec<PlanAction> {
        let servers = self.rng.choose_subset(self.primaries);
        let weights: Vec<_> = servers.iter().map(|_| 1 + self.rng.below(4)).collect();
        let crashed = self.rng.choose(&servers);
        let keys = Value::Table(toml::Table::from_iter(
            [
                ("servers", servers.into()),
                ("routing", self.rng.choose(&Routing::NAMES).0.into()),
                ("weights", weights.into()),
                ("overflow", self.rng.bernoulli(0.5).into()),
                ("health-check-delay", self.duration(300.0)),
                ("return-delay", self.duration(300.0)),
            ]
            .map(|(key, value): (&str, Value)| (key.to_owned(), value)),
        ));
        // A single action sets all keys, so that a plan stays valid when it is shrunk.
        let mut actions = vec![PlanAction::set(&["load-balancers", LOAD_BALANCER], keys)];
        for client in self.rng.choose_subset(&names(&self.scenario.clients)) {
            actions.push(PlanAction::set(&["clients", &client, "number"], LOAD_BALANCER));
        }
        actions.push(self.fault(crashed));
        actions
    }

    /// Adds a standby for some servers, and failures of them and of the standby.
    fn standby(mut self) -> Vec<PlanAction> {
        let mut servers = self.rng.choose_subset(self.primaries);
        let keys = Value::Table(toml::Table::from_iter(
            [
                ("lan", self.scenario.servers[0].lan.to_string().into()),
                ("standby-for", servers.clone().into()),
                ("switchover-time", self.duration(120.0)),
                ("failback", self.rng.bernoulli(0.8).into()),
                ("failback-delay", self.duration(120.0)),
            ]
            .map(|(key, value): (&str, Value)| (key.to_owned(), value)),
        ));
        let mut actions = vec![PlanAction::set(&["servers", STANDBY], keys)];
        for _ in 0..=self.rng.below(4) {
            let part = self.rng.choose(&servers) + self.rng.choose(&["", "", ".modem"]);
            actions.push(self.fault(part));
            servers.push(STANDBY.to_owned());
        }
        actions
    }

    /// Varies how clients and routes react, and fails the parts that they react to.
    fn client_failover(mut self) -> Vec<PlanAction> {
        let mut actions = vec![PlanAction::set(&["failover"], true)];
        for (key, value) in [
            ("failover-time", self.duration(60.0)),
            ("reroute-time", self.duration(60.0)),
            ("health-check", "service".into()),
        ] {
            actions.extend(self.rng.bernoulli(0.5).then(|| PlanAction::set(&[key], value)));
        }
        let mut parts = [names(&self.scenario.lans), names(&self.scenario.bridges)].concat();
        parts.push(self.rng.choose(self.primaries) + ".modem");
        for part in self.rng.choose_subset(&parts) {
            actions.push(self.fault(part));
        }
        actions
    }

    /// Adds two trunks and a load balancer that have places, and fails them, a LAN or some clients.
    fn office(mut self) -> Vec<PlanAction> {
        let mut lans: Vec<_> =
            self.scenario.servers.iter().map(|server| server.lan.to_string()).collect();
        lans.stable_sort();
        lans.dedup();
        let server = self.rng.choose(self.primaries);
        let clients = names(&self.scenario.clients);
        let mut actions = vec![
            PlanAction::set(
                &["load-balancers", SBC, "servers"],
                self.rng.choose_subset(self.primaries),
            ),
            PlanAction::set(&["load-balancers", SBC, "lan"], self.rng.choose_subset(&lans)),
            PlanAction::set(&["clients", &self.rng.choose(&clients), "number"], SBC),
            PlanAction::set(&["servers", &server, "lines"], 4),
            PlanAction::set(&["servers", &server, "incoming-only"], self.rng.below(2)),
            PlanAction::set(&["servers", &server, "retry-on-next-trunk"], self.rng.bernoulli(0.5)),
        ];
        for trunk in TRUNKS {
            actions.push(PlanAction::set(&["trunks", trunk, "channels"], 2 + self.rng.below(6)));
            actions.push(PlanAction::set(&["trunks", trunk, "lan"], self.rng.choose_subset(&lans)));
            actions.push(PlanAction::set(
                &["trunks", trunk, "health-check-delay"],
                self.duration(300.0),
            ));
        }
        actions.push(PlanAction::set(&["trunks", TRUNKS[1], "numbers"], vec![SBC]));
        let parts = [lans, clients, vec![server, SBC.to_owned(), TRUNKS[0].to_owned()]].concat();
        actions.push(PlanAction::set(
            &["failure-domains", OFFICE, "parts"],
            self.rng.choose_subset(&parts),
        ));
        actions.push(self.fault(OFFICE.to_owned()));
        actions
    }

    /// Makes several parts fail together. No disk is among them, so no fax may be lost.
    fn failure_domain(mut self) -> Vec<PlanAction> {
        let Scenario { servers, lans, bridges, trunks, queues, .. } = self.scenario;
        let mut parts = [names(lans), names(bridges), names(trunks), names(queues)].concat();
        for server in names(servers) {
            parts.push(server + self.rng.choose(&["", "", ".modem", ".imaging"]));
        }
        let parts = self.rng.choose_subset(&parts);
        let domain = PlanAction::set(&["failure-domains", DOMAIN, "parts"], parts);
        vec![domain, self.fault(DOMAIN.to_owned())]
    }
}
