//! Adds the situations of real clusters to a random plan: those that last for hours, or need several things at once. Each is drawn
//! from a stream of its own, and only for some runs, since long runs are expensive.

use toml::Value;

use super::edits::{all_are_peers, for_survivors, names, seconds, setting};
use super::plan::{Action, Kind};
use super::random::Dice;
use crate::engine::RandomStreams;
use crate::scenario::Scenario;

const HOUR: f64 = 3_600.0;

/// The prefix of the names of parts that plans add to a network.
const ADDED: &str = "fuzz";

/// Draws a situation into a plan.
type Situation = fn(&mut Draw<'_>);

/// The name of each situation's stream, and the share of runs that have it.
const SITUATIONS: [(&str, f64, Situation); 11] = [
    ("trunks", 0.15, |it| it.trunks()),
    ("large faxes", 0.1, |it| it.large_faxes()),
    ("hanging lines", 0.1, |it| it.hanging_lines()),
    ("crash loop", 0.08, |it| it.crash_loop()),
    ("pauses", 0.12, |it| it.pauses()),
    ("long outages", 0.1, |it| it.long_outages()),
    ("second death", 0.04, |it| it.second_death()),
    ("send windows", 0.08, |it| it.send_windows()),
    ("one copy", 0.1, |it| it.one_copy()),
    ("rare keys", 0.2, |it| it.rare_keys()),
    ("slow disk", 0.02, |it| it.slow_disk()),
];

/// Adds situations to the actions of a plan that does everything else within `window` seconds.
pub(super) fn add(scenario: &Scenario, seed: u64, window: u32, actions: &mut Vec<Action>) {
    let streams = RandomStreams::new(seed, 0);
    let rules = scenario.rules_of(scenario.rules);
    let mut draw = Draw {
        scenario,
        servers: names(&scenario.servers),
        trunks: names(&scenario.trunks),
        expects_losses: rules.is_some_and(|rules| rules.assumptions().expects_losses),
        window: window.into(),
        is_long: false,
        dice: Dice(streams.stream("situations")),
        actions,
    };
    for (name, share, situation) in SITUATIONS {
        draw.dice = Dice(streams.stream(name));
        if draw.dice.chance(share) {
            situation(&mut draw);
        }
    }
    if draw.is_long {
        // Most events of a long run would be heartbeats.
        draw.actions.extend(setting(scenario, "heartbeat", "30 s"));
    }
}

struct Draw<'a> {
    scenario: &'a Scenario,
    servers: Vec<String>,
    trunks: Vec<String>,
    /// The protocol is made for lost messages and for servers that never come back.
    expects_losses: bool,
    window: f64,
    /// The run lasts for hours.
    is_long: bool,
    dice: Dice,
    actions: &'a mut Vec<Action>,
}

fn with(mut action: Action, key: &str, value: impl Into<Value>) -> Action {
    action.keys.insert(key.to_owned(), value.into());
    action
}

fn text<'a>(action: &'a Action, key: &str) -> Option<&'a str> {
    action.keys.get(key).and_then(Value::as_str)
}

impl Draw<'_> {
    /// A time before `end`, in seconds, each equally likely.
    fn before(&mut self, end: f64) -> f64 {
        f64::from(self.dice.below((end * 1_000.0) as u32)) / 1_000.0
    }

    fn server(&mut self) -> String {
        self.dice.one_of(&self.servers)
    }

    fn set(&mut self, path: &[&str], value: impl Into<Value>) {
        self.actions.push(Action::set(path, value));
    }

    /// A part fails within the window, for `span` seconds.
    fn fault(&mut self, part: String, span: f64) -> Action {
        let at = seconds(self.before(self.window));
        Action::new(Kind::Fault, [("part", part), ("at", at), ("repair-after", seconds(span))])
    }

    /// A fax from a terminal to a facsimile, or the other way. Without facsimiles it goes between terminals.
    fn fax(&mut self, at: f64, is_outgoing: bool) -> Action {
        let Scenario { terminals, facsimiles, documents, .. } = self.scenario;
        let terminal = self.dice.one_of(&names(terminals));
        let others = if facsimiles.is_empty() { names(terminals) } else { names(facsimiles) };
        let other = self.dice.one_of(&others);
        let (from, to) = if is_outgoing { (terminal, other) } else { (other, terminal) };
        let document = self.dice.one_of(&names(documents));
        Action::new(
            Kind::Traffic,
            [("at", seconds(at)), ("documents", document), ("from", from), ("to", to)],
        )
    }

    /// Faxes that stay for `span` seconds: deferred ones, and received ones that nobody reads before. Others keep coming.
    fn lasting_faxes(&mut self, span: f64) {
        self.is_long = true;
        for _ in 0..=self.dice.below(6) {
            let at = self.before(self.window);
            let due = seconds(span + self.before(HOUR));
            let fax = self.fax(at, true);
            self.actions.push(if self.scenario.facsimiles.is_empty() {
                fax
            } else {
                with(fax, "send-at", due)
            });
        }
        if self.dice.chance(0.5) {
            let terminal = self.dice.one_of(&names(&self.scenario.terminals));
            self.set(&["terminals", &terminal, "read-after"], seconds(span));
        }
        for _ in 0..self.dice.below(12) {
            let (at, is_outgoing) = (self.before(span), self.dice.chance(0.7));
            let fax = self.fax(at, is_outgoing);
            self.actions.push(fax);
        }
    }

    /// Servers have trunks of their own, unless the network has trunks, and these fail.
    fn trunks(&mut self) {
        if self.trunks.is_empty() {
            let count = (2 + self.dice.below(2) as usize).min(self.servers.len());
            for number in 0..count {
                let name = format!("{ADDED}-trunk{number}");
                let own: Vec<_> =
                    self.servers.iter().skip(number).step_by(count).cloned().collect();
                let servers = if self.dice.chance(0.2) { self.servers.clone() } else { own };
                self.set(&["trunks", &name, "servers"], servers);
                let channels = 1 + self.dice.below(4);
                self.set(&["trunks", &name, "channels"], channels);
                let when_full = self.dice.one_of(&["wait", "wait", "busy", "no-answer"]);
                self.set(&["trunks", &name, "when-full"], when_full);
                self.trunks.push(name);
            }
        }
        for _ in 0..self.dice.below(4) {
            let (trunk, span) = (self.dice.one_of(&self.trunks), self.dice.between(1.0, 900.0));
            let fault = self.fault(trunk, span);
            self.actions.push(fault);
        }
    }

    /// Faxes that take most of one server's disk.
    fn large_faxes(&mut self) {
        const PAGE_KIB: u32 = 256;
        let (page, document) = (format!("{ADDED}-page"), format!("{ADDED}-large"));
        for (coding, kib) in [("raw", PAGE_KIB), ("mh", 40), ("mr", 30), ("mmr", 20)] {
            self.set(&["pages", &page, coding], format!("{kib} KiB"));
        }
        let pages = 4 + self.dice.below(12);
        self.set(&["documents", &document, "pages"], vec![page; pages as usize]);
        for server in self.dice.some_of(&self.servers) {
            let kib = (f64::from(pages * PAGE_KIB) * self.dice.between(1.01, 1.3)).round();
            self.set(&["servers", &server, "storage"], format!("{kib} KiB"));
            self.set(&["servers", &server, "low-water"], "10 KiB");
        }
        for _ in 0..=self.dice.below(4) {
            let (at, is_outgoing) = (self.before(self.window), self.dice.chance(0.8));
            let fax = with(self.fax(at, is_outgoing), "documents", document.clone());
            self.actions.push(fax);
        }
        if self.dice.chance(0.3) {
            self.lasting_faxes(2.0 * HOUR);
        }
    }

    fn hanging_lines(&mut self) {
        for _ in 0..=self.dice.below(3) {
            let (server, span) = (self.server(), self.dice.between(10.0, 1_800.0));
            let mut fault = with(self.fault(format!("{server}.line"), span), "hangs", true);
            if self.dice.chance(0.3) {
                self.set(&["servers", &server, "lines"], 3);
                fault = with(fault, "lines", 2);
            }
            self.actions.push(fault);
        }
    }

    /// A server stops again and again, soon after each restart.
    fn crash_loop(&mut self) {
        let (start, period) = (self.before(self.window), self.dice.between(12.0, 120.0));
        let stops =
            (0..10 + self.dice.below(30)).map(|number| seconds(start + period * f64::from(number)));
        let stops: Vec<_> = stops.collect();
        let (server, span) = (self.server(), self.dice.between(0.5, 10.0));
        let fault = with(self.fault(server, span), "at", stops);
        self.actions.push(fault);
    }

    /// Servers freeze. A protocol that relies on its sessions can't tell that from a lost message.
    fn pauses(&mut self) {
        if !self.expects_losses {
            return;
        }
        for _ in 0..=self.dice.below(4) {
            let (server, span) = (self.dice.one_of(&self.servers), self.dice.between(0.5, 1_200.0));
            let fault = with(self.fault(server, span), "hangs", true);
            self.actions.push(fault);
        }
    }

    /// Parts fail, or servers are drained, for hours.
    fn long_outages(&mut self) {
        let span = self.dice.between(1.2 * HOUR, 5.0 * HOUR);
        for _ in 0..=self.dice.below(2) {
            let (server, other) = (self.server(), self.server());
            let when = [("at", seconds(self.before(self.window))), ("for", seconds(span))];
            let action = match self.dice.below(9) {
                0 | 1 => with(Action::new(Kind::Drain, when), "server", server),
                2 if self.expects_losses && server != other => {
                    with(with(Action::new(Kind::Disturbance, when), "from", server), "to", other)
                }
                3 if !self.scenario.lans.is_empty() => {
                    let lan = self.dice.one_of(&names(&self.scenario.lans));
                    self.fault(lan, span)
                }
                4 | 5 if !self.trunks.is_empty() => {
                    let trunk = self.dice.one_of(&self.trunks);
                    self.fault(trunk, span)
                }
                4 | 6 => self.fault(format!("{server}.unit"), span),
                7 => self.fault(format!("{server}.imaging"), span),
                _ => self.fault(server, span),
            };
            self.actions.push(action);
        }
        self.lasting_faxes(span);
    }

    /// A server dies, and another when there has been time to restore all copies. No other copy is lost.
    fn second_death(&mut self) {
        if !(self.expects_losses && self.servers.len() > 2 && all_are_peers(self.scenario)) {
            return;
        }
        self.actions.retain(|action| {
            let is_storage = text(action, "part").is_some_and(|part| part.ends_with(".storage"));
            let loses_copies = is_storage || !action.keys.contains_key("repair-after");
            !(action.kind == Kind::Fault && loses_copies || action.keys.contains_key("neighbours"))
        });
        self.actions.extend(for_survivors(self.scenario));
        let mut servers = self.servers.clone();
        let times = [self.before(2.0 * self.window), self.dice.between(3.0 * HOUR, 4.0 * HOUR)];
        for at in times {
            let server = servers.swap_remove(self.dice.below(servers.len() as u32) as usize);
            self.actions.push(Action::new(Kind::Fault, [("part", server), ("at", seconds(at))]));
        }
        self.lasting_faxes(times[1]);
    }

    /// Half of the outgoing faxes have a send window that closes while the plan acts, and opens again hours later.
    fn send_windows(&mut self) {
        self.is_long = true;
        let closes = 1 + self.dice.below((self.window / 60.0) as u32);
        let hours = format!("00:00-00:{closes:02}, {:02}:00-24:00", 1 + self.dice.below(5));
        let facsimiles = names(&self.scenario.facsimiles);
        for action in self.actions.iter_mut().filter(|action| action.kind == Kind::Traffic) {
            let is_outgoing =
                text(action, "to").is_some_and(|to| facsimiles.iter().any(|it| it == to));
            if is_outgoing && self.dice.chance(0.5) {
                action.keys.insert("hours".to_owned(), hours.clone().into());
            }
        }
    }

    /// All peers of a server are down at once, and it may accept faxes alone.
    fn one_copy(&mut self) {
        if !(self.expects_losses && all_are_peers(self.scenario)) {
            return;
        }
        self.actions.extend(setting(self.scenario, "copies", 2));
        self.actions.extend(setting(self.scenario, "accept-one-copy", true));
        let (survivor, at) = (self.server(), seconds(self.before(self.window)));
        for server in self.servers.clone().into_iter().filter(|it| *it != survivor) {
            let span = self.dice.between(30.0, 1_200.0);
            let fault = with(self.fault(server, span), "at", at.clone());
            self.actions.push(fault);
        }
    }

    /// One server takes documents in at a crawl, so that it is a poor mirror.
    fn slow_disk(&mut self) {
        let (server, rate) = (self.server(), self.dice.between(5.0, 50.0).round());
        self.set(&["servers", &server, "storage-rate"], format!("{rate} kbit/s"));
    }

    /// Keys that nothing else changes.
    fn rare_keys(&mut self) {
        let scenario = self.scenario;
        for (key, low, high) in
            [("heartbeat", 2.0, 30.0), ("give-up-after", 60.0, HOUR), ("keep-pages", 1.0, HOUR)]
        {
            let span = seconds(self.dice.between(low, high));
            self.actions.extend(setting(scenario, key, span).filter(|_| self.dice.chance(0.5)));
        }
        self.actions.extend(setting(scenario, "misses", 2 + self.dice.below(3)));
        let failover = self.dice.chance(0.5);
        self.set(&["failover"], failover);
        for facsimile in names(&scenario.facsimiles) {
            for key in ["fails-before-page", "fails-in-page"] {
                let share = f64::from(self.dice.below(10)) / 100.0;
                self.set(&["facsimiles", &facsimile, key], share);
            }
            if self.dice.chance(0.3) {
                let span = self.dice.between(1.0, 600.0);
                let fault = self.fault(facsimile, span);
                self.actions.push(fault);
            }
        }
        if self.dice.chance(0.3) {
            let server = self.server();
            self.set(&["servers", &server, "own-lines"], 1);
        }
        if self.dice.chance(0.3) {
            let (terminal, span) =
                (self.dice.one_of(&names(&scenario.terminals)), self.dice.between(60.0, 900.0));
            self.set(&["terminals", &terminal, "search-every"], seconds(span));
        }
    }
}
