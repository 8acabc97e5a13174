//! Adds situations to a random fuzzing plan. A situation is an operating condition from real
//! clusters, such as a crash loop, that lasts for hours or needs several coordinated actions. Each
//! uses its own random stream and appears in only a fraction of runs, because long runs are
//! expensive.

use toml::Value;

use super::edits::{
    active_server_count, all_have_peers, format_seconds, names, protocol_setting,
    redundancy_actions,
};
use super::plan::{PlanAction, PlanActionKind};
use super::random::Sampler;
use crate::base::engine::RandomStreams;
use crate::scenario::Scenario;

/// One hour in seconds, the unit of all times in this module.
const HOUR: f64 = 3_600.0;

/// The name prefix for the trunks, pages and documents that plans add to a network.
const NAME_PREFIX: &str = "fuzz";

/// Adds the actions of one situation to a plan.
type AddSituation = fn(&mut SituationGenerator<'_>);

/// For each situation: the name of its random stream, the probability that a run includes it, and
/// its generator.
const SITUATIONS: [(&str, f64, AddSituation); 16] = [
    ("trunks", 0.15, |it| it.add_trunk_failures()),
    ("shared trunks", 0.08, |it| it.add_shared_trunks()),
    ("large faxes", 0.1, |it| it.add_large_faxes()),
    ("hanging lines", 0.1, |it| it.add_hanging_line_faults()),
    ("crash loop", 0.08, |it| it.add_crash_loop()),
    ("pauses", 0.12, |it| it.add_server_pauses()),
    ("long outages", 0.1, |it| it.add_long_outages()),
    ("second death", 0.04, |it| it.add_second_permanent_crash()),
    ("send windows", 0.08, |it| it.add_send_windows()),
    ("one copy", 0.1, |it| it.add_single_copy_period()),
    ("long queue", 0.08, |it| it.add_long_queue()),
    ("rare keys", 0.2, |it| it.vary_rare_settings_and_fail_facsimiles()),
    ("slow disk", 0.02, |it| it.add_slow_disk()),
    ("server behaviour", 0.2, |it| it.vary_server_behaviour()),
    ("trunk errors", 0.1, |it| it.add_trunk_errors()),
    ("retry rules", 0.1, |it| it.vary_retry_rules()),
];

/// Adds situations to `actions`. The existing actions all start within the first `horizon` seconds
/// of the run.
pub(super) fn add_situations(
    scenario: &Scenario,
    seed: u64,
    horizon: u32,
    actions: &mut Vec<PlanAction>,
) {
    let streams = RandomStreams::new(seed, 0);
    let policy = scenario.policy_named(scenario.policy);
    let mut generator = SituationGenerator {
        scenario,
        servers: names(&scenario.servers),
        trunks: names(&scenario.trunks),
        tolerates_losses: policy.is_some_and(|policy| policy.assumptions().expects_losses),
        horizon: horizon.into(),
        is_long: false,
        rng: Sampler(streams.stream("situations")),
        actions,
    };
    for (name, probability, add_situation) in SITUATIONS {
        generator.rng = Sampler(streams.stream(name));
        if generator.rng.bernoulli(probability) {
            add_situation(&mut generator);
        }
    }
    if generator.is_long {
        // Lengthen the heartbeat interval, or most events of a long run would be heartbeats.
        generator.actions.extend(protocol_setting(scenario, "heartbeat", "30 s"));
    }
}

struct SituationGenerator<'a> {
    scenario: &'a Scenario,
    servers: Vec<String>,
    trunks: Vec<String>,
    /// Whether the protocol tolerates message loss and permanent server crashes.
    tolerates_losses: bool,
    /// The length in seconds of the initial period in which the plan's ordinary actions start.
    horizon: f64,
    /// Whether the run lasts for hours.
    is_long: bool,
    rng: Sampler,
    actions: &'a mut Vec<PlanAction>,
}

fn with_key(mut action: PlanAction, key: &str, value: impl Into<Value>) -> PlanAction {
    action.keys.insert(key.to_owned(), value.into());
    action
}

fn string_value<'a>(action: &'a PlanAction, key: &str) -> Option<&'a str> {
    action.keys.get(key).and_then(Value::as_str)
}

impl SituationGenerator<'_> {
    /// Returns a uniformly random time before `end`, in seconds.
    fn time_before(&mut self, end: f64) -> f64 {
        f64::from(self.rng.below((end * 1_000.0) as u32)) / 1_000.0
    }

    fn random_server(&mut self) -> String {
        self.rng.choose(&self.servers)
    }

    fn set(&mut self, path: &[&str], value: impl Into<Value>) {
        self.actions.push(PlanAction::set(path, value));
    }

    /// Returns an action that fails `part`, a server or another component, for `duration` seconds.
    /// The fault starts at a random time before the horizon.
    fn fault(&mut self, part: String, duration: f64) -> PlanAction {
        let at = format_seconds(self.time_before(self.horizon));
        PlanAction::new(
            PlanActionKind::Fault,
            [("part", part), ("at", at), ("repair-after", format_seconds(duration))],
        )
    }

    /// Returns a fax between a random client and a random remote fax machine, or between two
    /// clients if the network has no remote fax machines.
    fn random_fax(&mut self, at: f64, is_outgoing: bool) -> PlanAction {
        let Scenario { clients, facsimiles, documents, .. } = self.scenario;
        let client = self.rng.choose(&names(clients));
        let remotes = if facsimiles.is_empty() { names(clients) } else { names(facsimiles) };
        let remote = self.rng.choose(&remotes);
        let (from, to) = if is_outgoing { (client, remote) } else { (remote, client) };
        let document = self.rng.choose(&names(documents));
        PlanAction::new(
            PlanActionKind::Traffic,
            [("at", format_seconds(at)), ("documents", document), ("from", from), ("to", to)],
        )
    }

    /// Adds faxes that stay on the servers for `duration` seconds, because they are deferred or
    /// unread, and ordinary traffic over the same period.
    fn add_long_lived_faxes(&mut self, duration: f64) {
        self.is_long = true;
        for _ in 0..=self.rng.below(6) {
            let at = self.time_before(self.horizon);
            let send_at = format_seconds(duration + self.time_before(HOUR));
            let fax = self.random_fax(at, true);
            self.actions.push(if self.scenario.facsimiles.is_empty() {
                fax
            } else {
                with_key(fax, "send-at", send_at)
            });
        }
        if self.rng.bernoulli(0.5) {
            let client = self.rng.choose(&names(&self.scenario.clients));
            self.set(&["clients", &client, "read-after"], format_seconds(duration));
        }
        for _ in 0..self.rng.below(12) {
            let at = self.time_before(duration);
            let is_outgoing = self.rng.bernoulli(0.7);
            let fax = self.random_fax(at, is_outgoing);
            self.actions.push(fax);
        }
    }

    /// Gives servers a profile, turnaround or rules for their queues, and adds a burst of faxes for
    /// one number, so that those rules apply.
    fn vary_server_behaviour(&mut self) {
        for server in self.servers.clone() {
            let mut turnaround = || Value::from(format_seconds(self.rng.log_uniform(0.1, 60.0)));
            let keys = [
                ("turnaround-before-dial", turnaround()),
                ("turnaround-after-receiving", turnaround()),
                ("turnaround-after-sending", turnaround()),
                ("profile", "hylafax".into()),
                ("faxes-per-call", (1 + self.rng.below(4)).into()),
                ("hold-number-during-retry", self.rng.bernoulli(0.7).into()),
                ("retry-changes-priority", self.rng.bernoulli(0.7).into()),
                ("dials-to-person", (1 + self.rng.below(3)).into()),
                ("call-timing", self.rng.choose(&["minimal", "hylafax"]).into()),
            ];
            self.set_some(["servers", &server], keys);
        }
        for facsimile in names(&self.scenario.facsimiles) {
            if self.rng.bernoulli(0.3) {
                self.set(&["facsimiles", &facsimile, "person-answers"], 0.3);
            }
        }
        let at = self.time_before(self.horizon);
        let fax = self.random_fax(at, true);
        let burst_size = self.rng.below(6) as usize;
        self.actions.extend(std::iter::repeat_n(fax, burst_size));
    }

    /// Sets each of `keys` in the table at `path`, with even odds.
    fn set_some(&mut self, path: [&str; 2], keys: impl IntoIterator<Item = (&'static str, Value)>) {
        for (key, value) in keys {
            if self.rng.bernoulli(0.5) {
                self.set(&[path[0], path[1], key], value);
            }
        }
    }

    /// Gives trunks errors, packet loss and limits on their calls.
    fn add_trunk_errors(&mut self) {
        if self.trunks.is_empty() {
            let name = format!("{NAME_PREFIX}-trunk0");
            let channels = 3 + self.rng.below(6);
            self.set(&["trunks", &name, "channels"], channels);
            self.trunks.push(name);
        }
        for trunk in self.trunks.clone() {
            let rng = &mut self.rng;
            let keys = [
                ("fails-before-page", (f64::from(rng.below(30)) / 100.0).into()),
                ("fails-in-page", (f64::from(rng.below(30)) / 100.0).into()),
                ("extra-time-per-page", format_seconds(rng.log_uniform(0.1, 20.0)).into()),
                ("transport", rng.choose(&["t38", "g711"]).into()),
                ("packet-loss", rng.choose(&[0.001, 0.005, 0.01, 0.03]).into()),
                ("loss-burst", rng.choose(&["40 ms", "120 ms"]).into()),
                ("redundancy", rng.below(3).into()),
                ("concealment", rng.choose(&["repeat", "silence"]).into()),
                ("max-call-time", format_seconds(rng.log_uniform(20.0, 300.0)).into()),
                ("max-calls-per-second", (1 + rng.below(2)).into()),
                ("max-calls-per-minute", (3 + rng.below(10)).into()),
            ];
            self.set_some(["trunks", &trunk], keys);
        }
    }

    /// Varies how servers retry and recover from a crash, and makes calls fail so that they do.
    fn vary_retry_rules(&mut self) {
        for server in self.servers.clone() {
            let rng = &mut self.rng;
            let keys = [
                ("dials-if-busy", (1 + rng.below(3)).into()),
                ("dials-if-no-answer", (1 + rng.below(3)).into()),
                ("resumes", false.into()),
                ("retry-modem", rng.choose(&["9600 V.29", "4800 V.27ter"]).into()),
                ("after-crash", rng.choose(&["restart", "hylafax"]).into()),
                ("turnaround-after-restart", format_seconds(rng.log_uniform(0.1, 60.0)).into()),
                ("keeps-retry-times", true.into()),
            ];
            self.set_some(["servers", &server], keys);
        }
        for facsimile in names(&self.scenario.facsimiles) {
            let keys = [("fails-in-page", 0.3.into()), ("reliable-up-to", "4800 bit/s".into())];
            self.set_some(["facsimiles", &facsimile], keys);
        }
    }

    /// Adds up to three trunk failures, first creating trunks if the network has none.
    fn add_trunk_failures(&mut self) {
        if self.trunks.is_empty() {
            let count = (2 + self.rng.below(2) as usize).min(self.servers.len());
            for index in 0..count {
                let name = format!("{NAME_PREFIX}-trunk{index}");
                let assigned: Vec<_> =
                    self.servers.iter().skip(index).step_by(count).cloned().collect();
                let servers = if self.rng.bernoulli(0.2) { self.servers.clone() } else { assigned };
                self.set(&["trunks", &name, "servers"], servers);
                let channels = 1 + self.rng.below(4);
                self.set(&["trunks", &name, "channels"], channels);
                let when_full = self.rng.choose(&["wait", "wait", "busy", "no-answer"]);
                self.set(&["trunks", &name, "when-full"], when_full);
                self.trunks.push(name);
            }
        }
        for _ in 0..self.rng.below(4) {
            let trunk = self.rng.choose(&self.trunks);
            let duration = self.rng.log_uniform(1.0, 900.0);
            let fault = self.fault(trunk, duration);
            self.actions.push(fault);
        }
    }

    /// Puts all servers on several small trunks, unless there are trunks already, and adds a burst of
    /// faxes that must wait for lines or channels.
    fn add_shared_trunks(&mut self) {
        if self.trunks.is_empty() {
            for index in 0..2 + self.rng.below(2) {
                let name = format!("{NAME_PREFIX}-trunk{index}");
                let channels = 1 + self.rng.below(3);
                self.set(&["trunks", &name, "channels"], channels);
                self.trunks.push(name);
            }
        }
        for facsimile in names(&self.scenario.facsimiles) {
            self.set(&["facsimiles", &facsimile, "lines"], 8);
        }
        let at = self.time_before(self.horizon);
        for _ in 0..5 + self.rng.below(10) {
            let fax = self.random_fax(at, true);
            self.actions.push(fax);
        }
    }

    /// Adds faxes that nearly fill the disks of some servers.
    fn add_large_faxes(&mut self) {
        const PAGE_KIB: u32 = 256;
        let page = format!("{NAME_PREFIX}-page");
        let document = format!("{NAME_PREFIX}-large");
        for (encoding, kib) in [("raw", PAGE_KIB), ("mh", 40), ("mr", 30), ("mmr", 20)] {
            self.set(&["pages", &page, encoding], format!("{kib} KiB"));
        }
        let pages = 4 + self.rng.below(12);
        self.set(&["documents", &document, "pages"], vec![page; pages as usize]);
        for server in self.rng.choose_subset(&self.servers) {
            let kib = (f64::from(pages * PAGE_KIB) * self.rng.log_uniform(1.01, 1.3)).round();
            self.set(&["servers", &server, "disk"], format!("{kib} KiB"));
            self.set(&["servers", &server, "low-water"], "10 KiB");
        }
        for _ in 0..=self.rng.below(4) {
            let at = self.time_before(self.horizon);
            let is_outgoing = self.rng.bernoulli(0.8);
            let fax = with_key(self.random_fax(at, is_outgoing), "documents", document.clone());
            self.actions.push(fax);
        }
        if self.rng.bernoulli(0.3) {
            self.add_long_lived_faxes(2.0 * HOUR);
        }
    }

    /// Adds line faults in which the lines hang instead of failing outright.
    fn add_hanging_line_faults(&mut self) {
        for _ in 0..=self.rng.below(3) {
            let server = self.random_server();
            let duration = self.rng.log_uniform(10.0, 1_800.0);
            let mut fault = with_key(self.fault(format!("{server}.line"), duration), "hangs", true);
            if self.rng.bernoulli(0.3) {
                let index = self.servers.iter().position(|name| *name == server);
                let line_use = self.scenario.line_use(index.expect("the server exists").into());
                self.set(&["servers", &server, "lines"], line_use.incoming_only + 3);
                fault = with_key(fault, "lines", 2);
            }
            self.actions.push(fault);
        }
    }

    /// Makes a server crash repeatedly, soon after each restart.
    fn add_crash_loop(&mut self) {
        let start = self.time_before(self.horizon);
        let period = self.rng.log_uniform(12.0, 120.0);
        let crash_times = (0..10 + self.rng.below(30))
            .map(|index| format_seconds(start + period * f64::from(index)));
        let crash_times: Vec<_> = crash_times.collect();
        let server = self.random_server();
        let duration = self.rng.log_uniform(0.5, 10.0);
        let fault = with_key(self.fault(server, duration), "at", crash_times);
        self.actions.push(fault);
    }

    /// Freezes servers for a while. Requires a protocol that tolerates message loss, because to its
    /// peers a frozen server looks like one whose messages are lost.
    fn add_server_pauses(&mut self) {
        if !self.tolerates_losses {
            return;
        }
        for _ in 0..=self.rng.below(4) {
            let server = self.rng.choose(&self.servers);
            let duration = self.rng.log_uniform(0.5, 1_200.0);
            let fault = with_key(self.fault(server, duration), "hangs", true);
            self.actions.push(fault);
        }
    }

    /// Adds failures, drains or partitions that last for hours.
    fn add_long_outages(&mut self) {
        let duration = self.rng.log_uniform(1.2 * HOUR, 5.0 * HOUR);
        for _ in 0..=self.rng.below(2) {
            let server = self.random_server();
            let peer = self.random_server();
            let timing = [
                ("at", format_seconds(self.time_before(self.horizon))),
                ("for", format_seconds(duration)),
            ];
            // Cases 0 and 1 are drains. Case 2 is a partition, which drops messages from one server
            // to another. The others are failures. A case whose guard fails falls through to a
            // later one.
            let action = match self.rng.below(9) {
                0 | 1 => with_key(PlanAction::new(PlanActionKind::Drain, timing), "server", server),
                2 if self.tolerates_losses && server != peer => with_key(
                    with_key(PlanAction::new(PlanActionKind::Disturbance, timing), "from", server),
                    "to",
                    peer,
                ),
                3 if !self.scenario.lans.is_empty() => {
                    let lan = self.rng.choose(&names(&self.scenario.lans));
                    self.fault(lan, duration)
                }
                4 | 5 if !self.trunks.is_empty() => {
                    let trunk = self.rng.choose(&self.trunks);
                    self.fault(trunk, duration)
                }
                4 | 6 => self.fault(format!("{server}.modem"), duration),
                7 => self.fault(format!("{server}.imaging"), duration),
                _ => self.fault(server, duration),
            };
            self.actions.push(action);
        }
        self.add_long_lived_faxes(duration);
    }

    /// Crashes one server permanently, and a second one after there has been time to restore all
    /// copies. The cluster must be able to survive both crashes, so this also changes the rest of
    /// the plan:
    ///
    /// - It removes disk failures, other permanent crashes and any `neighbours` limit on peers.
    /// - It configures two copies of each job, and lets each client fall back on every server.
    fn add_second_permanent_crash(&mut self) {
        if !(self.tolerates_losses
            && active_server_count(self.scenario) > 2
            && all_have_peers(self.scenario))
        {
            return;
        }
        self.actions.retain(|action| {
            let is_disk = string_value(action, "part")
                .is_some_and(|part| matches!(part.split_once('.'), Some((_, "disk"))));
            let loses_copies = is_disk || !action.keys.contains_key("repair-after");
            !(action.kind == PlanActionKind::Fault && loses_copies
                || action.keys.contains_key("neighbours"))
        });
        self.actions.extend(redundancy_actions(self.scenario));
        let mut servers = self.servers.clone();
        let crash_times =
            [self.time_before(2.0 * self.horizon), self.rng.log_uniform(3.0 * HOUR, 4.0 * HOUR)];
        for at in crash_times {
            let server = servers.swap_remove(self.rng.below(servers.len() as u32) as usize);
            self.actions.push(PlanAction::new(
                PlanActionKind::Fault,
                [("part", server), ("at", format_seconds(at))],
            ));
        }
        self.add_long_lived_faxes(crash_times[1]);
    }

    /// Gives about half of the outgoing faxes a send window (the `hours` in which they may be
    /// dialled) that closes before the horizon and reopens hours later.
    fn add_send_windows(&mut self) {
        self.is_long = true;
        let closing_minute = 1 + self.rng.below((self.horizon / 60.0) as u32);
        let hours = format!("00:00-00:{closing_minute:02}, {:02}:00-24:00", 1 + self.rng.below(5));
        let facsimiles = names(&self.scenario.facsimiles);
        for action in
            self.actions.iter_mut().filter(|action| action.kind == PlanActionKind::Traffic)
        {
            let is_outgoing =
                string_value(action, "to").is_some_and(|to| facsimiles.iter().any(|it| it == to));
            if is_outgoing && self.rng.bernoulli(0.5) {
                action.keys.insert("hours".to_owned(), hours.clone().into());
            }
        }
    }

    /// Takes down all peers of one server at once, and allows that server to accept faxes with a
    /// single copy.
    fn add_single_copy_period(&mut self) {
        if !(self.tolerates_losses && all_have_peers(self.scenario)) {
            return;
        }
        self.actions.extend(protocol_setting(self.scenario, "copies", 2));
        self.actions.extend(protocol_setting(self.scenario, "accept-one-copy", true));
        let survivor = self.random_server();
        let at = format_seconds(self.time_before(self.horizon));
        for server in self.servers.clone().into_iter().filter(|it| *it != survivor) {
            let duration = self.rng.log_uniform(30.0, 1_200.0);
            let fault = with_key(self.fault(server, duration), "at", at.clone());
            self.actions.push(fault);
        }
    }

    /// Submits a batch of faxes, and crashes or pauses a server while they are queued.
    fn add_long_queue(&mut self) {
        let at = self.time_before(self.horizon);
        let count = 10 + self.rng.below(30);
        let fax = self.random_fax(at, true);
        self.actions.push(with_key(fax, "batch", count));
        for _ in 0..=self.rng.below(2) {
            let server = self.random_server();
            let duration = self.rng.log_uniform(5.0, 900.0);
            let fault_at = format_seconds(at + self.time_before(f64::from(count) * 30.0));
            let fault = with_key(self.fault(server, duration), "at", fault_at);
            let pauses = self.rng.bernoulli(0.25);
            self.actions.push(if pauses { with_key(fault, "hangs", true) } else { fault });
        }
    }

    /// Gives one server a very slow disk, which makes it slow to store second copies for its peers.
    fn add_slow_disk(&mut self) {
        let server = self.random_server();
        let rate = self.rng.log_uniform(5.0, 50.0).round();
        self.set(&["servers", &server, "disk-rate"], format!("{rate} kbit/s"));
    }

    /// Randomizes scenario keys that no other generator changes, and adds outages of some remote
    /// fax machines.
    fn vary_rare_settings_and_fail_facsimiles(&mut self) {
        let scenario = self.scenario;
        for (key, low, high) in
            [("heartbeat", 2.0, 30.0), ("give-up-after", 60.0, HOUR), ("keep-pages", 1.0, HOUR)]
        {
            let duration = format_seconds(self.rng.log_uniform(low, high));
            self.actions.extend(
                protocol_setting(scenario, key, duration).filter(|_| self.rng.bernoulli(0.5)),
            );
        }
        self.actions.extend(protocol_setting(scenario, "misses", 2 + self.rng.below(3)));
        let failover = self.rng.bernoulli(0.5);
        self.set(&["failover"], failover);
        for facsimile in names(&scenario.facsimiles) {
            for key in ["fails-before-page", "fails-in-page"] {
                let probability = f64::from(self.rng.below(10)) / 100.0;
                self.set(&["facsimiles", &facsimile, key], probability);
            }
            if self.rng.bernoulli(0.3) {
                let duration = self.rng.log_uniform(1.0, 600.0);
                let fault = self.fault(facsimile, duration);
                self.actions.push(fault);
            }
        }
        if self.rng.bernoulli(0.3) {
            let server = self.random_server();
            self.set(&["servers", &server, "own-lines"], 1);
        }
        if self.rng.bernoulli(0.3) {
            let client = self.rng.choose(&names(&scenario.clients));
            let duration = self.rng.log_uniform(60.0, 900.0);
            self.set(&["clients", &client, "search-every"], format_seconds(duration));
        }
    }
}
