//! Draws random plans. Each run leaves out whole kinds of faults and of changed numbers, so that
//! they can't hide what the others do (swarm testing: Groce et al., ISSTA 2012).

use toml::{Table, Value};

use super::edits::{all_are_peers, for_survivors, milliseconds, names, seconds, setting};
use super::plan::{Action, Kind, Network, Plan};
use super::random::Dice;
use super::{situations, trial};
use crate::engine::RandomStreams;
use crate::scenario::{Scenario, ScenarioError};
use crate::systems::Rules;
use crate::units::{Span, Time};

/// The shortest length of a run that doesn't come to rest earlier. Most plans act on it for less than two hours.
const LENGTH: Span = Span::from_secs(2 * 3_600 + trial::PATIENCE.as_nanos() / 1_000_000_000);

/// The fewest and the most documents of a run.
const DOCUMENTS: (u32, u32) = (10, 90);

/// A plan does everything within one of these times from the start, in seconds.
const WINDOWS: [u32; 3] = [120, 600, 1_800];

/// A kind of trouble that a plan can have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Trouble {
    ServerStops,
    QueueStops,
    UnitFails,
    LineFails,
    LineSticks,
    StorageFails,
    ImagingFails,
    ImagingIsSlow,
    LanFails,
    BridgeFails,
    LanIsCongested,
    ServerIsDrained,
    MessageIsLost,
    MessageIsDoubled,
    MessageIsLate,
    OneIsAlone,
    GroupsAreApart,
    OneWayOnly,
    ServerDies,
    TrunkFails,
    MachineIsOff,
}

impl Trouble {
    const ALL: [Self; 21] = [
        Self::ServerStops,
        Self::QueueStops,
        Self::UnitFails,
        Self::LineFails,
        Self::LineSticks,
        Self::StorageFails,
        Self::ImagingFails,
        Self::ImagingIsSlow,
        Self::LanFails,
        Self::BridgeFails,
        Self::LanIsCongested,
        Self::ServerIsDrained,
        Self::MessageIsLost,
        Self::MessageIsDoubled,
        Self::MessageIsLate,
        Self::OneIsAlone,
        Self::GroupsAreApart,
        Self::OneWayOnly,
        Self::ServerDies,
        Self::TrunkFails,
        Self::MachineIsOff,
    ];

    /// Whether this trouble suits a network and its rules. Most rules rely on their sessions, and
    /// are not made for messages that are lost, doubled or late. Rules that are made for these are
    /// also made for servers that never come back.
    fn fits(self, scenario: &Scenario, rules: Option<Rules>) -> bool {
        let expects_losses = rules.is_some_and(|rules| rules.assumptions().expects_losses);
        match self {
            Self::QueueStops => rules.is_some_and(|rules| rules.have_queue()),
            Self::BridgeFails => !scenario.bridges.is_empty(),
            Self::TrunkFails => !scenario.trunks.is_empty(),
            Self::MachineIsOff => !scenario.trunks.is_empty() && !scenario.facsimiles.is_empty(),
            Self::LanFails | Self::LanIsCongested => !scenario.lans.is_empty(),
            Self::MessageIsLost
            | Self::MessageIsDoubled
            | Self::MessageIsLate
            | Self::OneIsAlone
            | Self::GroupsAreApart
            | Self::OneWayOnly => expects_losses,
            // Two servers must be left to keep the copies.
            Self::ServerDies => {
                scenario.servers.len() > 2 && all_are_peers(scenario) && expects_losses
            }
            _ => true,
        }
    }
}

/// The plan that this seed draws for a network.
pub fn plan(network: &Network, seed: u64) -> Plan {
    let scenario = &network.scenario;
    let mut dice = Dice(RandomStreams::new(seed, 0).stream("plan"));
    let window = dice.one_of(&WINDOWS);
    let mut draw = Draw { scenario, begin: 0, window, dice };
    let mut actions = draw.numbers();
    actions.extend(draw.documents());
    actions.extend(draw.troubles());
    actions.extend(neighbours(scenario, seed));
    actions.extend(turns(scenario, seed));
    actions.extend(resuming(scenario));
    actions.extend(queues(scenario, seed));
    actions.extend(stops_within_steps(scenario, seed));
    situations::add(scenario, seed, window, &mut actions);
    Plan { seed, length: LENGTH, actions }
}

/// In some runs servers have fewer peers than there are other servers, if the scenario leaves that
/// open.
fn neighbours(scenario: &Scenario, seed: u64) -> Option<Action> {
    let mut dice = Dice(RandomStreams::new(seed, 0).stream("neighbours"));
    let is_free = scenario.servers.iter().all(|server| server.peers.is_none());
    let most = (scenario.servers.len() as u32).saturating_sub(2) / 2;
    (is_free && most > 0 && dice.chance(0.3))
        .then(|| Action::set(&["neighbours"], i64::from(2 + 2 * dice.below(most))))
}

/// In some runs documents that wait for a line ask the peers in turn.
fn turns(scenario: &Scenario, seed: u64) -> Option<Action> {
    let mut dice = Dice(RandomStreams::new(seed, 0).stream("turns"));
    dice.chance(0.5).then(|| setting(scenario, "ask-in-turn", true))?
}

/// Facsimiles resume a broken document with the pages that are left. So it matters what servers
/// keep of it.
fn resuming(scenario: &Scenario) -> impl Iterator<Item = Action> {
    let facsimiles = names(&scenario.facsimiles).into_iter();
    facsimiles.map(|name| Action::set(&["facsimiles", &name, "resumes"], true))
}

/// In some runs documents wait for a line at the server with the shortest queue.
fn queues(scenario: &Scenario, seed: u64) -> Option<Action> {
    let mut dice = Dice(RandomStreams::new(seed, 0).stream("queues"));
    dice.chance(0.3).then(|| setting(scenario, "waits-at", "shortest-queue"))?
}

/// In some runs servers stop in the middle of what they do, if the rules are made for lost messages.
fn stops_within_steps(scenario: &Scenario, seed: u64) -> Vec<Action> {
    let mut dice = Dice(RandomStreams::new(seed, 0).stream("stops within steps"));
    let rules = scenario.rules_of(scenario.rules);
    let expects_losses = rules.is_some_and(|rules| rules.assumptions().expects_losses);
    if !(expects_losses && dice.chance(0.3)) {
        return Vec::new();
    }
    let servers = names(&scenario.servers);
    let stop = |dice: &mut Dice| {
        let span = seconds(dice.between(0.1, 600.0));
        let when = [("part", dice.one_of(&servers)), ("repair-after", span)];
        let mut action = Action::new(Kind::Fault, when);
        let number = dice.between(1.0, 3_000.0) as i64;
        action.keys.insert("before-output".to_owned(), number.into());
        action
    };
    (0..=dice.below(4)).map(|_| stop(&mut dice)).collect()
}

/// Adds `count` random actions after those of a plan, and makes the run long enough for them. Fails
/// if the plan makes no valid scenario of the network.
pub fn tail(
    network: &Network,
    plan: &mut Plan,
    seed: u64,
    count: u32,
) -> Result<(), ScenarioError> {
    let calm = trial::calm_from(&network.with(plan)?);
    plan.length = plan.length.max(calm.since(Time::ZERO) + LENGTH);
    let begin = calm.as_nanos() / 1_000_000;
    let dice = Dice(RandomStreams::new(seed, 0).stream("tail"));
    let scenario = &network.scenario;
    let mut draw = Draw { scenario, begin, window: WINDOWS[1], dice };
    let rules = scenario.rules_of(scenario.rules);
    let all: Vec<_> = Trouble::ALL
        .into_iter()
        .filter(|&it| it.fits(scenario, rules) && it != Trouble::ServerDies)
        .collect();
    let mut actions = Vec::new();
    while actions.len() < count as usize {
        let trouble = draw.dice.one_of(&all);
        actions.extend(draw.trouble(trouble));
        let at = draw.instant();
        actions.push(draw.document(at));
    }
    plan.actions.extend(actions.into_iter().take(count as usize));
    Ok(())
}

/// Draws the parts of one plan.
struct Draw<'n> {
    scenario: &'n Scenario,
    /// The first instant at which something is done, in milliseconds.
    begin: u64,
    /// The length of the time in which everything is done, in seconds.
    window: u32,
    dice: Dice,
}

impl Draw<'_> {
    /// A random instant for an action, in milliseconds.
    fn instant(&mut self) -> u64 {
        self.begin + u64::from(self.dice.below(self.window * 1_000))
    }

    /// Changes some numbers of the scenario for this run.
    fn numbers(&mut self) -> Vec<Action> {
        let mut actions = Vec::new();
        let kinds: [fn(&mut Self, &mut Vec<Action>); 7] = [
            Self::lines,
            Self::storages,
            Self::speeds,
            Self::clocks,
            Self::retries,
            Self::facsimiles,
            Self::settings,
        ];
        for draw in kinds {
            if self.dice.chance(0.4) {
                draw(self, &mut actions);
            }
        }
        self.readers(&mut actions);
        actions
    }

    /// Sets a key of some of the parts of one kind, each to a value of its own.
    fn set<V: Into<Value>>(
        &mut self,
        actions: &mut Vec<Action>,
        parts: (&str, &[String]),
        key: &str,
        value: impl Fn(&mut Dice) -> V,
    ) {
        for name in parts.1 {
            if self.dice.chance(0.7) {
                actions.push(Action::set(&[parts.0, name, key], value(&mut self.dice)));
            }
        }
    }

    fn lines(&mut self, actions: &mut Vec<Action>) {
        let servers = names(&self.scenario.servers);
        self.set(actions, ("servers", &servers), "lines", |dice| i64::from(1 + dice.below(3)));
        if self.dice.chance(0.3) {
            let few = |dice: &mut Dice| i64::from(dice.below(4));
            self.set(actions, ("servers", &servers), "waiting-room", few);
        }
    }

    fn storages(&mut self, actions: &mut Vec<Action>) {
        for server in names(&self.scenario.servers) {
            for (key, low, high) in [("storage", 600.0, 16_000.0), ("low-water", 10.0, 500.0)] {
                let kib = self.dice.between(low, high).round();
                actions.push(Action::set(&["servers", &server, key], format!("{kib} KiB")));
            }
        }
    }

    fn speeds(&mut self, actions: &mut Vec<Action>) {
        let servers = names(&self.scenario.servers);
        let rate = |dice: &mut Dice| format!("{} kbit/s", dice.between(50.0, 5_000.0).round());
        match self.dice.below(3) {
            0 => self.set(actions, ("servers", &servers), "imaging-rate", rate),
            1 => self.set(actions, ("servers", &servers), "storage-rate", rate),
            _ => {
                let time = |dice: &mut Dice| seconds(dice.between(0.001, 20.0));
                self.set(actions, ("servers", &servers), "diagnosis-time", time);
            }
        }
    }

    /// Lets the clock of one server run too fast or too slow.
    fn clocks(&mut self, actions: &mut Vec<Action>) {
        let server = self.dice.one_of(&names(&self.scenario.servers));
        let rate = (self.dice.between(0.5, 4.0) * 100.0).round() / 100.0;
        actions.push(Action::set(&["servers", &server, "clock"], rate));
    }

    fn retries(&mut self, actions: &mut Vec<Action>) {
        let servers = names(&self.scenario.servers);
        for (key, most) in [("dials", 4), ("tries", 3)] {
            let few = |dice: &mut Dice| i64::from(1 + dice.below(most));
            self.set(actions, ("servers", &servers), key, few);
        }
        for cause in ["busy", "no-answer", "broken"] {
            let time = |dice: &mut Dice| seconds(dice.between(1.0, 300.0));
            let key = format!("redial-after-{cause}");
            self.set(actions, ("servers", &servers), &key, time);
        }
    }

    fn facsimiles(&mut self, actions: &mut Vec<Action>) {
        let specs = &self.scenario.facsimiles;
        let facsimiles = names(specs);
        for key in ["busy", "no-answer"] {
            for (name, spec) in facsimiles.iter().zip(specs) {
                let other = if key == "busy" { spec.no_answer } else { spec.busy };
                if self.dice.chance(0.7) {
                    let share = f64::from(self.dice.below(45)) / 100.0;
                    // The two shares together must not exceed 1.
                    if share + other <= 1.0 {
                        actions.push(Action::set(&["facsimiles", name, key], share));
                    }
                }
            }
        }
        let few = |dice: &mut Dice| i64::from(1 + dice.below(4));
        self.set(actions, ("facsimiles", &facsimiles), "lines", few);
    }

    /// Changes settings of the rules, if these are made for lost messages.
    fn settings(&mut self, actions: &mut Vec<Action>) {
        let rules = self.scenario.rules_of(self.scenario.rules);
        if rules.is_none_or(|rules| !rules.assumptions().expects_losses) {
            return;
        }
        let scenario = self.scenario;
        let mut set = |key: &str, value: Value| actions.extend(setting(scenario, key, value));
        let dice = &mut self.dice;
        if all_are_peers(self.scenario) && dice.chance(0.5) {
            set("copies", 2.into());
        }
        if dice.chance(0.3) {
            set("delivery", "at-most-once".into());
        }
        if dice.chance(0.5) {
            set("when-congested", "image".into());
        }
        for (key, low, high) in [
            ("answer-time", 1.0, 60.0),
            ("lease", 10.0, 300.0),
            ("ask-again-after", 5.0, 120.0),
            ("confirm-after", 5.0, 120.0),
            ("check-after", 30.0, 900.0),
        ] {
            if dice.chance(0.3) {
                set(key, seconds(dice.between(low, high)).into());
            }
        }
    }

    /// Has terminals read their documents before the run is over.
    fn readers(&mut self, actions: &mut Vec<Action>) {
        for terminal in names(&self.scenario.terminals) {
            let time = seconds(self.dice.between(1.0, 600.0));
            actions.push(Action::set(&["terminals", &terminal, "read-after"], time));
            let time = seconds(self.dice.between(20.0, 600.0));
            actions.push(Action::set(&["terminals", &terminal, "ask-again-after"], time));
        }
    }

    fn documents(&mut self) -> Vec<Action> {
        let (least, most) = DOCUMENTS;
        let count = least + self.dice.below(most - least + 1);
        let mut instants: Vec<_> = (0..count).map(|_| self.instant()).collect();
        instants.sort_unstable();
        instants.into_iter().map(|at| self.document(at)).collect()
    }

    fn document(&mut self, at: u64) -> Action {
        let Scenario { terminals, facsimiles, documents, .. } = self.scenario;
        let (terminals, facsimiles) = (names(terminals), names(facsimiles));
        let mut keys = Table::new();
        let mut put = |key: &str, value: Value| {
            keys.insert(key.to_owned(), value);
        };
        let dice = &mut self.dice;
        put("at", milliseconds(at).into());
        put("documents", dice.one_of(&names(documents)).into());
        let terminal = dice.one_of(&terminals);
        let sort = dice.below(100);
        if sort < 30 && !facsimiles.is_empty() {
            put("from", dice.one_of(&facsimiles).into());
            put("to", terminal.into());
            put("redials", i64::from(dice.below(5)).into());
            put("redial-after", seconds(dice.between(5.0, 200.0)).into());
            return Action { kind: Kind::Traffic, keys };
        }
        put("from", terminal.into());
        let everybody: Vec<_> = terminals.iter().chain(&facsimiles).cloned().collect();
        match sort {
            30..75 if !facsimiles.is_empty() => put("to", dice.one_of(&facsimiles).into()),
            75..82 => put("to", dice.one_of(&terminals).into()),
            82..95 => {
                put("to", dice.some_of(&everybody).into());
                let service = if sort < 89 { "broadcast" } else { "circulation" };
                put("service", service.into());
            }
            _ => {
                put("to", dice.some_of(&terminals).into());
                put("service", "board".into());
            }
        }
        if dice.chance(0.2) {
            put("priority", i64::from(dice.below(256)).into());
        }
        if dice.chance(0.2) || sort >= 82 {
            put("expires-after", seconds(dice.between(30.0, 3_600.0)).into());
        }
        if dice.chance(0.1) && (30..75).contains(&sort) && !facsimiles.is_empty() {
            let due = at + u64::from(dice.below(self.window * 1_000));
            put("send-at", milliseconds(due).into());
        }
        Action { kind: Kind::Traffic, keys }
    }

    fn troubles(&mut self) -> Vec<Action> {
        let rules = self.scenario.rules_of(self.scenario.rules);
        let mut mix: Vec<_> =
            Trouble::ALL.into_iter().filter(|it| it.fits(self.scenario, rules)).collect();
        mix.retain(|_| self.dice.chance(0.4));
        if mix.contains(&Trouble::ServerDies) {
            // Fewer storages may be lost than keep a job.
            mix.retain(|&it| it != Trouble::StorageFails);
        }
        let mut actions = Vec::new();
        for _ in 0..self.dice.below(14) {
            if mix.is_empty() {
                break;
            }
            let trouble = self.dice.one_of(&mix);
            actions.extend(self.trouble(trouble));
            if trouble == Trouble::ServerDies {
                actions.extend(for_survivors(self.scenario));
                mix.retain(|&it| it != trouble);
            }
        }
        actions
    }

    fn trouble(&mut self, trouble: Trouble) -> Vec<Action> {
        let Scenario { lans, bridges, servers, queues, trunks, facsimiles, .. } = self.scenario;
        let server = self.dice.one_of(&names(servers));
        let part = |name: &str| format!("{server}.{name}");
        let (at, span) = (self.instant(), seconds(self.dice.between(0.1, 600.0)));
        let at = milliseconds(at);
        let fault = |part: String| {
            Action::new(
                Kind::Fault,
                [("part", part), ("at", at.clone()), ("repair-after", span.clone())],
            )
        };
        vec![match trouble {
            Trouble::ServerStops => fault(server.clone()),
            Trouble::ServerDies => Action::new(Kind::Fault, [("part", server), ("at", at)]),
            Trouble::QueueStops => {
                let queue = names(queues)[0].clone();
                let storage = self.dice.chance(0.2);
                fault(if storage { format!("{queue}.storage") } else { queue })
            }
            Trouble::UnitFails => fault(part("unit")),
            Trouble::LineFails => fault(part("line")),
            Trouble::LineSticks => fault(part("hook")),
            Trouble::StorageFails => fault(part("storage")),
            Trouble::ImagingFails => fault(part("imaging")),
            Trouble::ImagingIsSlow => {
                let mut action = fault(part("imaging"));
                let share = f64::from(1 + self.dice.below(99)) / 1_000.0;
                action.keys.insert("slows-to".to_owned(), share.into());
                action
            }
            Trouble::LanFails => fault(self.dice.one_of(&names(lans))),
            Trouble::BridgeFails => fault(self.dice.one_of(&names(bridges))),
            Trouble::TrunkFails => fault(self.dice.one_of(&names(trunks))),
            Trouble::MachineIsOff => fault(self.dice.one_of(&names(facsimiles))),
            Trouble::LanIsCongested => self.congestion(),
            Trouble::ServerIsDrained => {
                let span = seconds(self.dice.between(1.0, 1_200.0));
                Action::new(Kind::Drain, [("server", server), ("at", at), ("for", span)])
            }
            Trouble::OneIsAlone | Trouble::GroupsAreApart | Trouble::OneWayOnly => {
                return self.partition(trouble, &at, &span);
            }
            Trouble::MessageIsLost | Trouble::MessageIsDoubled | Trouble::MessageIsLate => {
                self.disturbance(trouble, at, span)
            }
        }]
    }

    /// Other traffic that takes nearly all of a LAN for a while.
    fn congestion(&mut self) -> Action {
        let lan = self.dice.one_of(&names(&self.scenario.lans));
        let from = self.instant();
        let to = from + 1 + u64::from(self.dice.below(600_000));
        let stage = |at: u64, load: f64| {
            Value::Table(Table::from_iter([
                ("at".to_owned(), milliseconds(at).into()),
                ("load".to_owned(), load.into()),
            ]))
        };
        let stages = vec![stage(from, 0.99), stage(to, 0.0)];
        Action::set(&["lans", &lan, "other-traffic"], Value::Array(stages))
    }

    /// Messages are lost for a while: all of one server's, or those between two groups, in both
    /// directions or in one.
    fn partition(&mut self, trouble: Trouble, at: &str, span: &str) -> Vec<Action> {
        let servers = names(&self.scenario.servers);
        let lost = |ends: &[(&str, &[String])]| {
            let ends = ends.iter().map(|&(end, group)| (end, Value::from(group.to_vec())));
            let when = [("at", Value::from(at)), ("for", Value::from(span))];
            Action::new(Kind::Disturbance, when.into_iter().chain(ends))
        };
        if trouble == Trouble::OneIsAlone {
            let alone = [self.dice.one_of(&servers)];
            return vec![lost(&[("from", &alone)]), lost(&[("to", &alone)])];
        }
        let group = self.dice.some_of(&servers);
        let others: Vec<_> = servers.into_iter().filter(|it| !group.contains(it)).collect();
        if others.is_empty() {
            return Vec::new();
        }
        let mut both = vec![lost(&[("from", &group), ("to", &others)])];
        if trouble == Trouble::GroupsAreApart {
            both.push(lost(&[("from", &others), ("to", &group)]));
        }
        both
    }

    /// A few messages are lost, doubled or late.
    fn disturbance(&mut self, trouble: Trouble, at: String, span: String) -> Action {
        let servers = names(&self.scenario.servers);
        let terminals = names(&self.scenario.terminals);
        let all: Vec<_> = servers.into_iter().chain(terminals).collect();
        let mut keys = Table::new();
        let mut put = |key: &str, value: Value| {
            keys.insert(key.to_owned(), value);
        };
        let dice = &mut self.dice;
        put("at", at.into());
        put("for", span.into());
        for end in ["from", "to"] {
            if dice.chance(0.7) {
                put(end, dice.one_of(&all).into());
            }
        }
        put("messages", i64::from(1 + dice.below(3)).into());
        let effect = match trouble {
            Trouble::MessageIsDoubled => "doubled",
            Trouble::MessageIsLate => "late",
            _ => return Action { kind: Kind::Disturbance, keys },
        };
        put("effect", effect.into());
        put("by", seconds(dice.between(0.01, 300.0)).into());
        Action { kind: Kind::Disturbance, keys }
    }
}
