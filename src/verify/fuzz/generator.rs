//! Generates random plans for the fuzzer. A plan lists the traffic, faults and parameter changes of
//! one run. Each run omits whole categories of faults and parameter changes, so that they cannot
//! mask the effects of the others (swarm testing: Groce et al., ISSTA 2012).

use toml::{Table, Value};

use super::edits::{
    active_server_count, all_have_peers, format_millis, format_seconds, names, protocol_setting,
    redundancy_actions,
};
use super::plan::{BaseNetwork, FuzzPlan, PlanAction, PlanActionKind};
use super::random::Sampler;
use super::{redundancy, situations, trial};
use crate::base::engine::RandomStreams;
use crate::base::units::{Span, Time};
use crate::node::systems::Policy;
use crate::scenario::{Scenario, ScenarioError};

/// The simulated time allowed for a run, which ends earlier if it becomes quiescent: two hours for
/// the plan's actions, plus the stall timeout. A run is extended if its actions take longer.
const RUN_LENGTH: Span =
    Span::from_secs(2 * 3_600 + trial::STALL_TIMEOUT.as_nanos() / 1_000_000_000);

/// The minimum and maximum number of faxes in a plan's ordinary traffic.
const FAX_COUNT_RANGE: (u32, u32) = (10, 90);

/// The possible lengths, in seconds, of the window in which a plan's actions start.
const WINDOW_SECS: [u32; 3] = [120, 600, 1_800];

/// A kind of fault that a plan can inject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum FaultKind {
    ServerCrash,
    /// The node that holds the shared queue crashes, or its disk fails.
    QueueCrash,
    ModemFailure,
    LineFailure,
    /// A line is stuck off-hook.
    StuckLine,
    DiskFailure,
    /// Image processing fails.
    ImagingFailure,
    SlowImaging,
    LanFailure,
    BridgeFailure,
    LanCongestion,
    ServerDrain,
    MessageLoss,
    MessageDuplication,
    MessageDelay,
    IsolatedServer,
    Partition,
    OneWayPartition,
    PermanentCrash,
    TrunkFailure,
    /// A remote fax machine is switched off.
    FacsimileOff,
}

impl FaultKind {
    const ALL: [Self; 21] = [
        Self::ServerCrash,
        Self::QueueCrash,
        Self::ModemFailure,
        Self::LineFailure,
        Self::StuckLine,
        Self::DiskFailure,
        Self::ImagingFailure,
        Self::SlowImaging,
        Self::LanFailure,
        Self::BridgeFailure,
        Self::LanCongestion,
        Self::ServerDrain,
        Self::MessageLoss,
        Self::MessageDuplication,
        Self::MessageDelay,
        Self::IsolatedServer,
        Self::Partition,
        Self::OneWayPartition,
        Self::PermanentCrash,
        Self::TrunkFailure,
        Self::FacsimileOff,
    ];

    /// Returns whether this fault applies to the network and its protocol. Most protocols rely on
    /// reliable sessions and do not tolerate lost, duplicated or delayed messages. The protocols
    /// that do tolerate them also tolerate permanent server crashes.
    fn is_applicable(self, scenario: &Scenario, policy: Option<Policy>) -> bool {
        let tolerates_losses = policy.is_some_and(|policy| policy.assumptions().expects_losses);
        match self {
            Self::QueueCrash => policy.is_some_and(|policy| policy.have_queue()),
            Self::BridgeFailure => !scenario.bridges.is_empty(),
            Self::TrunkFailure => !scenario.trunks.is_empty(),
            Self::FacsimileOff => !scenario.trunks.is_empty() && !scenario.facsimiles.is_empty(),
            Self::LanFailure | Self::LanCongestion => !scenario.lans.is_empty(),
            Self::MessageLoss
            | Self::MessageDuplication
            | Self::MessageDelay
            | Self::IsolatedServer
            | Self::Partition
            | Self::OneWayPartition => tolerates_losses,
            // After the crash, two servers must remain to hold the two copies of each job.
            Self::PermanentCrash => {
                active_server_count(scenario) > 2 && all_have_peers(scenario) && tolerates_losses
            }
            _ => true,
        }
    }
}

/// Generates the random plan for `seed`.
pub fn plan(network: &BaseNetwork, seed: u64) -> FuzzPlan {
    let mut plan = draw(network, seed);
    // If the network itself is invalid, running the plan reports that.
    let _ = network.apply_what_fits(&mut plan);
    plan
}

/// Returns the scenario of the [`plan`] for `seed`, which it parses only once.
pub fn scenario(network: &BaseNetwork, seed: u64) -> Result<Scenario, ScenarioError> {
    network.apply_what_fits(&mut draw(network, seed))
}

/// Draws the actions for `seed`. Some may conflict with a setting of the network.
fn draw(network: &BaseNetwork, seed: u64) -> FuzzPlan {
    let scenario = &network.scenario;
    let mut rng = Sampler(RandomStreams::new(seed, 0).stream("plan"));
    let window_secs = rng.choose(&WINDOW_SECS);
    let mut generator = PlanGenerator { scenario, start_ms: 0, window_secs, rng };
    let mut actions = generator.vary_parameters();
    actions.extend(generator.random_faxes());
    actions.extend(generator.random_faults());
    actions.extend(limit_neighbours(scenario, seed));
    actions.extend(enable_resume(scenario));
    actions.extend(enable_shortest_queue(scenario, seed));
    actions.extend(mid_step_crashes(scenario, seed));
    situations::add_situations(scenario, seed, window_secs, &mut actions);
    redundancy::add_redundancy(scenario, seed, window_secs, &mut actions);
    let mut plan = FuzzPlan { seed, length: RUN_LENGTH, actions };
    network.omissions.apply(&mut plan, network);
    plan
}

/// In some runs, limits each server to a subset of the others as peers, unless the scenario sets
/// peers itself.
fn limit_neighbours(scenario: &Scenario, seed: u64) -> Option<PlanAction> {
    let mut rng = Sampler(RandomStreams::new(seed, 0).stream("neighbours"));
    let has_default_peers =
        scenario.servers.iter().all(|server| server.peers.is_none()) && !scenario.has_standby();
    let max_neighbour_pairs = (scenario.servers.len() as u32).saturating_sub(2) / 2;
    (has_default_peers && max_neighbour_pairs > 0 && rng.bernoulli(0.3)).then(|| {
        PlanAction::set(&["neighbours"], i64::from(2 + 2 * rng.below(max_neighbour_pairs)))
    })
}

/// Makes the remote fax machines resume an interrupted fax by sending only the remaining pages.
/// This tests that servers keep the pages already received.
fn enable_resume(scenario: &Scenario) -> impl Iterator<Item = PlanAction> {
    let facsimiles = names(&scenario.facsimiles).into_iter();
    facsimiles.map(|name| PlanAction::set(&["facsimiles", &name, "resumes"], true))
}

/// In some runs, makes faxes wait for a line at the server with the shortest queue.
fn enable_shortest_queue(scenario: &Scenario, seed: u64) -> Option<PlanAction> {
    let mut rng = Sampler(RandomStreams::new(seed, 0).stream("queues"));
    rng.bernoulli(0.3).then(|| protocol_setting(scenario, "waits-at", "shortest-queue"))?
}

/// In some runs, crashes servers in the middle of a step: a server has handled an input, but has
/// executed only some of the resulting outputs. Applies only if the protocol tolerates message
/// loss.
fn mid_step_crashes(scenario: &Scenario, seed: u64) -> Vec<PlanAction> {
    let mut rng = Sampler(RandomStreams::new(seed, 0).stream("stops within steps"));
    let policy = scenario.policy_named(scenario.policy);
    let tolerates_losses = policy.is_some_and(|policy| policy.assumptions().expects_losses);
    if !(tolerates_losses && rng.bernoulli(0.3)) {
        return Vec::new();
    }
    let servers = names(&scenario.servers);
    let crash = |rng: &mut Sampler| {
        let repair_after = format_seconds(rng.log_uniform(0.1, 600.0));
        let keys = [("part", rng.choose(&servers)), ("repair-after", repair_after)];
        let mut action = PlanAction::new(PlanActionKind::Fault, keys);
        let output_number = rng.log_uniform(1.0, 3_000.0) as i64;
        action.keys.insert("before-output".to_owned(), output_number.into());
        action
    };
    (0..=rng.below(4)).map(|_| crash(&mut rng)).collect()
}

/// Appends `count` random actions that start after the plan's existing ones, and extends the run to
/// cover them. Fails if the plan does not produce a valid scenario.
pub fn append_random_actions(
    network: &BaseNetwork,
    plan: &mut FuzzPlan,
    seed: u64,
    count: u32,
) -> Result<(), ScenarioError> {
    let last_action_at = trial::last_action_time(&network.apply_plan(plan)?);
    plan.length = plan.length.max(last_action_at.since(Time::ZERO) + RUN_LENGTH);
    let start_ms = last_action_at.as_nanos() / 1_000_000;
    let rng = Sampler(RandomStreams::new(seed, 0).stream("tail"));
    let scenario = &network.scenario;
    let mut generator = PlanGenerator { scenario, start_ms, window_secs: WINDOW_SECS[1], rng };
    let policy = scenario.policy_named(scenario.policy);
    let applicable: Vec<_> = FaultKind::ALL
        .into_iter()
        .filter(|&it| it.is_applicable(scenario, policy) && it != FaultKind::PermanentCrash)
        .collect();
    let mut actions = Vec::new();
    while actions.len() < count as usize {
        let fault_kind = generator.rng.choose(&applicable);
        actions.extend(generator.fault_actions(fault_kind));
        let at = generator.random_time_ms();
        actions.push(generator.random_fax(at));
    }
    plan.actions.extend(actions.into_iter().take(count as usize));
    Ok(())
}

/// Generates the actions of one plan.
struct PlanGenerator<'n> {
    scenario: &'n Scenario,
    /// The earliest time of an action, in milliseconds.
    start_ms: u64,
    /// The length of the window in which actions start.
    window_secs: u32,
    rng: Sampler,
}

impl PlanGenerator<'_> {
    /// Returns a random time within the window, in milliseconds.
    fn random_time_ms(&mut self) -> u64 {
        self.start_ms + u64::from(self.rng.below(self.window_secs * 1_000))
    }

    /// Returns actions that randomize some of the scenario's parameters.
    fn vary_parameters(&mut self) -> Vec<PlanAction> {
        let mut actions = Vec::new();
        let categories: [fn(&mut Self, &mut Vec<PlanAction>); 7] = [
            Self::vary_lines,
            Self::vary_disk,
            Self::vary_speeds,
            Self::vary_clock_rate,
            Self::vary_retries,
            Self::vary_facsimiles,
            Self::vary_protocol_settings,
        ];
        for vary in categories {
            if self.rng.bernoulli(0.4) {
                vary(self, &mut actions);
            }
        }
        self.set_read_times(&mut actions);
        actions
    }

    /// Sets `key` on a random subset of a table's entries, sampling a separate value for each.
    /// `entries` holds the name of the table and the names of its entries.
    fn set_on_some<V: Into<Value>>(
        &mut self,
        actions: &mut Vec<PlanAction>,
        entries: (&str, &[String]),
        key: &str,
        sample_value: impl Fn(&mut Sampler) -> V,
    ) {
        for name in entries.1 {
            if self.rng.bernoulli(0.7) {
                actions.push(PlanAction::set(&[entries.0, name, key], sample_value(&mut self.rng)));
            }
        }
    }

    fn vary_lines(&mut self, actions: &mut Vec<PlanAction>) {
        let servers = names(&self.scenario.servers);
        for (index, server) in servers.iter().enumerate() {
            if self.rng.bernoulli(0.7) {
                let reserved = self.scenario.line_use(index.into()).incoming_only;
                let lines = reserved + 1 + self.rng.below(3);
                actions.push(PlanAction::set(&["servers", server, "lines"], lines));
            }
        }
        if self.rng.bernoulli(0.3) {
            let queue_limit = |rng: &mut Sampler| i64::from(rng.below(4));
            self.set_on_some(actions, ("servers", &servers), "waiting-room", queue_limit);
        }
    }

    fn vary_disk(&mut self, actions: &mut Vec<PlanAction>) {
        for server in names(&self.scenario.servers) {
            for (key, low, high) in [("disk", 600.0, 16_000.0), ("low-water", 10.0, 500.0)] {
                let kib = self.rng.log_uniform(low, high).round();
                actions.push(PlanAction::set(&["servers", &server, key], format!("{kib} KiB")));
            }
        }
    }

    fn vary_speeds(&mut self, actions: &mut Vec<PlanAction>) {
        let servers = names(&self.scenario.servers);
        let rate = |rng: &mut Sampler| format!("{} kbit/s", rng.log_uniform(50.0, 5_000.0).round());
        match self.rng.below(3) {
            0 => self.set_on_some(actions, ("servers", &servers), "imaging-rate", rate),
            1 => self.set_on_some(actions, ("servers", &servers), "disk-rate", rate),
            _ => {
                let time = |rng: &mut Sampler| format_seconds(rng.log_uniform(0.001, 20.0));
                self.set_on_some(actions, ("servers", &servers), "diagnosis-time", time);
            }
        }
    }

    /// Makes one server's clock run fast or slow.
    fn vary_clock_rate(&mut self, actions: &mut Vec<PlanAction>) {
        let server = self.rng.choose(&names(&self.scenario.servers));
        let rate = (self.rng.log_uniform(0.5, 4.0) * 100.0).round() / 100.0;
        actions.push(PlanAction::set(&["servers", &server, "clock"], rate));
    }

    fn vary_retries(&mut self, actions: &mut Vec<PlanAction>) {
        let servers = names(&self.scenario.servers);
        for (key, max_count) in [("dials", 4), ("tries", 3)] {
            let attempt_limit = |rng: &mut Sampler| i64::from(1 + rng.below(max_count));
            self.set_on_some(actions, ("servers", &servers), key, attempt_limit);
        }
        for cause in ["busy", "no-answer", "broken"] {
            let time = |rng: &mut Sampler| format_seconds(rng.log_uniform(1.0, 300.0));
            let key = format!("redial-after-{cause}");
            self.set_on_some(actions, ("servers", &servers), &key, time);
        }
    }

    fn vary_facsimiles(&mut self, actions: &mut Vec<PlanAction>) {
        let specs = &self.scenario.facsimiles;
        let facsimiles = names(specs);
        for key in ["busy", "no-answer"] {
            for (name, spec) in facsimiles.iter().zip(specs) {
                let other_probability = if key == "busy" { spec.no_answer } else { spec.busy };
                if self.rng.bernoulli(0.7) {
                    let probability = f64::from(self.rng.below(45)) / 100.0;
                    // The two probabilities must not sum to more than 1.
                    if probability + other_probability <= 1.0 {
                        actions.push(PlanAction::set(&["facsimiles", name, key], probability));
                    }
                }
            }
        }
        let line_count = |rng: &mut Sampler| i64::from(1 + rng.below(4));
        self.set_on_some(actions, ("facsimiles", &facsimiles), "lines", line_count);
    }

    /// Randomizes protocol settings, if the protocol tolerates message loss.
    fn vary_protocol_settings(&mut self, actions: &mut Vec<PlanAction>) {
        let policy = self.scenario.policy_named(self.scenario.policy);
        if policy.is_none_or(|policy| !policy.assumptions().expects_losses) {
            return;
        }
        let scenario = self.scenario;
        let mut set =
            |key: &str, value: Value| actions.extend(protocol_setting(scenario, key, value));
        let rng = &mut self.rng;
        if all_have_peers(self.scenario) && rng.bernoulli(0.5) {
            set("copies", 2.into());
        }
        if rng.bernoulli(0.3) {
            set("delivery", "at-most-once".into());
        }
        if rng.bernoulli(0.5) {
            set("when-congested", "image".into());
        }
        for (key, low, high) in [
            ("answer-time", 1.0, 60.0),
            ("lease", 10.0, 300.0),
            ("ask-again-after", 5.0, 120.0),
            ("confirm-after", 5.0, 120.0),
            ("check-after", 30.0, 900.0),
        ] {
            if rng.bernoulli(0.3) {
                set(key, format_seconds(rng.log_uniform(low, high)).into());
            }
        }
    }

    /// Sets each client's delays for reading a fax and for asking again. They are short enough
    /// that the clients read their faxes before the run ends.
    fn set_read_times(&mut self, actions: &mut Vec<PlanAction>) {
        for client in names(&self.scenario.clients) {
            let time = format_seconds(self.rng.log_uniform(1.0, 600.0));
            actions.push(PlanAction::set(&["clients", &client, "read-after"], time));
            let time = format_seconds(self.rng.log_uniform(20.0, 600.0));
            actions.push(PlanAction::set(&["clients", &client, "ask-again-after"], time));
        }
    }

    fn random_faxes(&mut self) -> Vec<PlanAction> {
        let (min_count, max_count) = FAX_COUNT_RANGE;
        let count = min_count + self.rng.below(max_count - min_count + 1);
        let mut times_ms: Vec<_> = (0..count).map(|_| self.random_time_ms()).collect();
        times_ms.sort_unstable();
        times_ms.into_iter().map(|at| self.random_fax(at)).collect()
    }

    fn random_fax(&mut self, at_ms: u64) -> PlanAction {
        let Scenario { clients, facsimiles, documents, .. } = self.scenario;
        let clients = names(clients);
        let facsimiles = names(facsimiles);
        let mut keys = Table::new();
        let mut put = |key: &str, value: Value| {
            keys.insert(key.to_owned(), value);
        };
        let rng = &mut self.rng;
        put("at", format_millis(at_ms).into());
        put("documents", rng.choose(&names(documents)).into());
        let client = rng.choose(&clients);
        // The percentage `roll` selects the kind of fax: 0..30 incoming, 30..75 outgoing, 75..82
        // between clients, 82..89 broadcast, 89..95 circulation (passed from one recipient to the
        // next), 95..100 bulletin board. Without remote fax machines, the first two also become
        // bulletin board posts.
        let roll = rng.below(100);
        if roll < 30 && !facsimiles.is_empty() {
            put("from", rng.choose(&facsimiles).into());
            put("to", client.into());
            put("redials", i64::from(rng.below(5)).into());
            put("redial-after", format_seconds(rng.log_uniform(5.0, 200.0)).into());
            return PlanAction { kind: PlanActionKind::Traffic, keys };
        }
        put("from", client.into());
        let recipients: Vec<_> = clients.iter().chain(&facsimiles).cloned().collect();
        match roll {
            30..75 if !facsimiles.is_empty() => put("to", rng.choose(&facsimiles).into()),
            75..82 => put("to", rng.choose(&clients).into()),
            82..95 => {
                put("to", rng.choose_subset(&recipients).into());
                let service = if roll < 89 { "broadcast" } else { "circulation" };
                put("service", service.into());
            }
            _ => {
                put("to", rng.choose_subset(&clients).into());
                put("service", "board".into());
            }
        }
        if rng.bernoulli(0.2) {
            put("priority", i64::from(rng.below(256)).into());
        }
        if rng.bernoulli(0.2) || roll >= 82 {
            put("expires-after", format_seconds(rng.log_uniform(30.0, 3_600.0)).into());
        }
        if rng.bernoulli(0.1) && (30..75).contains(&roll) && !facsimiles.is_empty() {
            let due = at_ms + u64::from(rng.below(self.window_secs * 1_000));
            put("send-at", format_millis(due).into());
        }
        PlanAction { kind: PlanActionKind::Traffic, keys }
    }

    fn random_faults(&mut self) -> Vec<PlanAction> {
        let policy = self.scenario.policy_named(self.scenario.policy);
        let mut enabled_kinds: Vec<_> = FaultKind::ALL
            .into_iter()
            .filter(|it| it.is_applicable(self.scenario, policy))
            .collect();
        enabled_kinds.retain(|_| self.rng.bernoulli(0.4));
        if enabled_kinds.contains(&FaultKind::PermanentCrash) {
            // Jobs are only guaranteed to survive while fewer disks are lost than a job has copies.
            // A permanent crash already loses one disk, so no other disk may fail.
            enabled_kinds.retain(|&it| it != FaultKind::DiskFailure);
        }
        let mut actions = Vec::new();
        for _ in 0..self.rng.below(14) {
            if enabled_kinds.is_empty() {
                break;
            }
            let fault_kind = self.rng.choose(&enabled_kinds);
            actions.extend(self.fault_actions(fault_kind));
            if fault_kind == FaultKind::PermanentCrash {
                actions.extend(redundancy_actions(self.scenario));
                enabled_kinds.retain(|&it| it != fault_kind);
            }
        }
        actions
    }

    /// Returns the actions that inject one random fault of the given kind.
    fn fault_actions(&mut self, fault_kind: FaultKind) -> Vec<PlanAction> {
        let Scenario { lans, bridges, servers, queues, trunks, facsimiles, .. } = self.scenario;
        // A fault's `part` key names the component that fails, such as `s1.modem` for the fax modem
        // of server `s1`.
        let server = self.rng.choose(&names(servers));
        let part = |name: &str| format!("{server}.{name}");
        let at = self.random_time_ms();
        let duration = format_seconds(self.rng.log_uniform(0.1, 600.0));
        let at = format_millis(at);
        let fault = |part: String| {
            PlanAction::new(
                PlanActionKind::Fault,
                [("part", part), ("at", at.clone()), ("repair-after", duration.clone())],
            )
        };
        vec![match fault_kind {
            FaultKind::ServerCrash => fault(server.clone()),
            FaultKind::PermanentCrash => {
                PlanAction::new(PlanActionKind::Fault, [("part", server), ("at", at)])
            }
            FaultKind::QueueCrash => {
                let queue = names(queues)[0].clone();
                let is_disk_fault = self.rng.bernoulli(0.2);
                fault(if is_disk_fault { format!("{queue}.disk") } else { queue })
            }
            FaultKind::ModemFailure => fault(part("modem")),
            FaultKind::LineFailure => fault(part("line")),
            FaultKind::StuckLine => fault(part("hook")),
            FaultKind::DiskFailure => fault(part("disk")),
            FaultKind::ImagingFailure => fault(part("imaging")),
            FaultKind::SlowImaging => {
                let mut action = fault(part("imaging"));
                let speed_factor = f64::from(1 + self.rng.below(99)) / 1_000.0;
                action.keys.insert("slows-to".to_owned(), speed_factor.into());
                action
            }
            FaultKind::LanFailure => fault(self.rng.choose(&names(lans))),
            FaultKind::BridgeFailure => fault(self.rng.choose(&names(bridges))),
            FaultKind::TrunkFailure => fault(self.rng.choose(&names(trunks))),
            FaultKind::FacsimileOff => fault(self.rng.choose(&names(facsimiles))),
            FaultKind::LanCongestion => self.congestion(),
            FaultKind::ServerDrain => {
                let duration = format_seconds(self.rng.log_uniform(1.0, 1_200.0));
                PlanAction::new(
                    PlanActionKind::Drain,
                    [("server", server), ("at", at), ("for", duration)],
                )
            }
            FaultKind::IsolatedServer | FaultKind::Partition | FaultKind::OneWayPartition => {
                return self.partition(fault_kind, &at, &duration);
            }
            FaultKind::MessageLoss | FaultKind::MessageDuplication | FaultKind::MessageDelay => {
                self.disturbance(fault_kind, at, duration)
            }
        }]
    }

    /// Returns background traffic that nearly saturates a LAN for a while.
    fn congestion(&mut self) -> PlanAction {
        let lan = self.rng.choose(&names(&self.scenario.lans));
        let spec = self.scenario.lans.iter().find(|spec| spec.name == lan);
        let is_fast = spec.is_some_and(|spec| spec.rate.get() > 100_000_000);
        // These loads leave less bandwidth than the default `congested-below`, up to 10 Gbit/s.
        let load = if is_fast { 0.999_99 } else { 0.999 };
        let start_ms = self.random_time_ms();
        let end_ms = start_ms + 1 + u64::from(self.rng.below(600_000));
        let stage = |at: u64, load: f64| {
            Value::Table(Table::from_iter([
                ("at".to_owned(), format_millis(at).into()),
                ("load".to_owned(), load.into()),
            ]))
        };
        let stages = vec![stage(start_ms, load), stage(end_ms, 0.0)];
        PlanAction::set(&["lans", &lan, "other-traffic"], Value::Array(stages))
    }

    /// Returns actions that drop messages for a while: all messages of one server, or those between
    /// two groups in one or both directions.
    fn partition(&mut self, fault_kind: FaultKind, at: &str, duration: &str) -> Vec<PlanAction> {
        let servers = names(&self.scenario.servers);
        let drop_messages = |endpoints: &[(&str, &[String])]| {
            let endpoints =
                endpoints.iter().map(|&(key, group)| (key, Value::from(group.to_vec())));
            let timing = [("at", Value::from(at)), ("for", Value::from(duration))];
            PlanAction::new(PlanActionKind::Disturbance, timing.into_iter().chain(endpoints))
        };
        if fault_kind == FaultKind::IsolatedServer {
            let isolated = [self.rng.choose(&servers)];
            return vec![
                drop_messages(&[("from", &isolated)]),
                drop_messages(&[("to", &isolated)]),
            ];
        }
        let group = self.rng.choose_subset(&servers);
        let others: Vec<_> = servers.into_iter().filter(|it| !group.contains(it)).collect();
        if others.is_empty() {
            return Vec::new();
        }
        let mut actions = vec![drop_messages(&[("from", &group), ("to", &others)])];
        if fault_kind == FaultKind::Partition {
            actions.push(drop_messages(&[("from", &others), ("to", &group)]));
        }
        actions
    }

    /// Returns an action that drops, duplicates or delays a few messages.
    fn disturbance(&mut self, fault_kind: FaultKind, at: String, duration: String) -> PlanAction {
        let servers = names(&self.scenario.servers);
        let clients = names(&self.scenario.clients);
        let nodes: Vec<_> = servers.into_iter().chain(clients).collect();
        let mut keys = Table::new();
        let mut put = |key: &str, value: Value| {
            keys.insert(key.to_owned(), value);
        };
        let rng = &mut self.rng;
        put("at", at.into());
        put("for", duration.into());
        for key in ["from", "to"] {
            if rng.bernoulli(0.7) {
                put(key, rng.choose(&nodes).into());
            }
        }
        put("messages", i64::from(1 + rng.below(3)).into());
        let effect = match fault_kind {
            FaultKind::MessageDuplication => "duplicated",
            FaultKind::MessageDelay => "late",
            // Without an `effect` key, a disturbance drops the messages.
            _ => return PlanAction { kind: PlanActionKind::Disturbance, keys },
        };
        put("effect", effect.into());
        put("by", format_seconds(rng.log_uniform(0.01, 300.0)).into());
        PlanAction { kind: PlanActionKind::Disturbance, keys }
    }
}
