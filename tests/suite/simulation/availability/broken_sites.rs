//! Generates sites with one client, in which some parts fail before the first fax and stay down.

use std::fmt::Write as _;
use std::ops::Range;

use faxsim::internals::engine::RandomStream;
use faxsim::simulation::Direction;

use super::{fault, pick, stream};

/// The seeds of the sites that must cover every key.
pub(super) const FIRST_SEEDS: Range<u64> = 0..400;

/// Longer than any run.
const NEVER: &str = "'30 d'";

/// The values of each key of `[settings.*]`: its table, its name, and the values.
///
/// The model takes timeouts to be longer than the exchanges that they guard, and failures to be
/// noticed at once. So no lease ends before a fax is rendered, and news of the failures spreads
/// before the first fax. `hardened` with `misses = 1` gets a warning instead.
const SETTINGS: &[(&str, &str, &[&str])] = &[
    ("choose", "d", &["1", "1", "2", "5"]),
    ("choose", "probes", &["1", "2", "5"]),
    ("choose", "gossip-every", &["'30 s'", "'5 min'"]),
    ("patent", "answer-time", &["'2 s'", "'25 s'", "'40 s'", "'90 s'"]),
    ("patent", "when-congested", &["'image'", "'everything'"]),
    ("patent", "waits-at", &["'home'", "'shortest-queue'"]),
    ("patent", "waiting-threshold", &["0", "1", "1000"]),
    ("hardened", "answer-time", &["'2 s'", "'25 s'", "'40 s'", "'90 s'"]),
    ("hardened", "when-congested", &["'image'", "'everything'"]),
    ("hardened", "lease", &["'2 min'", "'5 min'"]),
    ("hardened", "ask-again-after", &["'20 s'", "'3 min'", "'67 min'", NEVER]),
    ("hardened", "waits-at", &["'home'", "'shortest-queue'"]),
    ("hardened", "confirm-after", &["'8 s'", "'25 s'", "'90 s'"]),
    ("hardened", "check-after", &["'2 min'", "'10 min'"]),
    ("hardened", "heartbeat", &["'5 s'", "'1 min'"]),
    ("hardened", "misses", &["2", "4"]),
    ("hardened", "copies", &["1", "2", "2"]),
    ("hardened", "accept-one-copy", &["true", "true", "false"]),
    ("hardened", "fencing", &["'strict'", "'relaxed'"]),
    ("hardened", "delivery", &["'at-least-once'", "'at-most-once'"]),
    ("hardened", "give-up-after", &["'1 min'", NEVER]),
    ("hardened", "keep-pages", &["'0 s'", NEVER]),
    ("ranked", "tell-every", &["'30 s'", "'5 min'"]),
    ("ranked", "call-time", &["'0 s'", "'3 min'"]),
    ("ranked", "hand-over-time", &["'0 s'", "'45 s'", "'1 h'"]),
    ("shared-queue", "heartbeat", &["'5 s'", "'1 min'"]),
    ("shared-queue", "misses", &["1", "4"]),
    ("shared-queue", "retry-after", &["'5 s'", "'3 min'"]),
];

/// The expressions of the custom strategy.
const EXPRESSIONS: [&str; 8] = [
    "idle_lines * 1000 / lines",
    "free_disk",
    "call_cost",
    "waiting",
    "place",
    "turn",
    "same_lan * 10 - turn",
    "free + modem_trouble * place * 10",
];

const LANS: [&str; 3] = ["west", "west", "east"];

/// A scenario without its faxes.
pub(super) struct BrokenSite {
    pub(super) direction: Direction,
    /// Whether the fraction of the faxes that get through depends on how often calls overlap. The
    /// model assumes random arrivals for that, whereas these faxes never meet.
    pub(super) depends_on_load: bool,
    text: String,
    channels_per_call: u32,
}

impl BrokenSite {
    pub(super) fn generate(seed: u64, direction: Direction) -> Self {
        let mut generator = Generator {
            random: stream(seed * 3 + direction as u64),
            site: Self {
                direction,
                depends_on_load: false,
                text: String::new(),
                channels_per_call: 1,
            },
            parts: ["west", "east", "link", "store", "store.disk"].map(String::from).to_vec(),
        };
        // Every other site tests load sharing: the client's server needs help, and has a choice.
        let needs_help = seed.is_multiple_of(2) && direction != Direction::Internal;
        let count = generator.pick(if needs_help { &[3, 4] } else { &[2, 2, 3, 4] });
        let servers = &["a", "b", "c", "d"][..count];
        let is_redundant = seed.is_multiple_of(3);
        generator.add_policy();
        generator.add_servers(servers, is_redundant);
        generator.add_trunks(servers);
        generator.add_endpoints(servers, is_redundant);
        if needs_help {
            generator.add_shortage(servers);
        } else {
            // Second copies are made by calls if the LANs are apart.
            if generator.site.text.contains("copies = 2") && generator.one_in(2) {
                let part = generator.pick(&["link", "east", "west"]);
                generator.fail(part);
            }
            generator.add_any_faults();
        }
        generator.add_lines_for_peer_calls();
        generator.add_reactions();
        generator.site
    }

    /// Returns how many of `count` faxes may wait at a server without lines although a peer would
    /// send them. A fax moves only to a shorter queue, so one stays until it expires after 3 h.
    pub(super) fn faxes_left_in_queue(&self, count: u32) -> u32 {
        let reaches_own_lines_by_queue = self.direction == Direction::Outgoing
            && self.text.contains("shortest-queue")
            && self.text.contains("own-lines = 2");
        if reaches_own_lines_by_queue { count.div_ceil(18) } else { 0 }
    }

    /// Returns the scenario with `count` faxes, which are far enough apart not to meet.
    pub(super) fn with_faxes(&self, count: u32) -> String {
        let (from, to) =
            [("pc", "remote"), ("remote", "pc"), ("pc", "pc")][self.direction as usize];
        let times: Vec<_> = (0..count).map(|fax| format!("{} min", 40 + 10 * fax)).collect();
        let mut text = format!(
            "length = '{} min'\nwarm-up = '30 min'\n{}[[traffic]]\nfrom = '{from}'\nto = '{to}'\n\
             at = {times:?}\nredials = 0\n",
            240 + 10 * count,
            self.text,
        );
        if self.channels_per_call > 1 {
            let _ = writeln!(text, "channels = {}", self.channels_per_call);
        }
        text
    }
}

struct Generator {
    random: RandomStream,
    site: BrokenSite,
    /// The parts that can fail, repeated by their weight.
    parts: Vec<String>,
}

impl Generator {
    fn pick<T: Clone>(&mut self, choices: &[T]) -> T {
        pick(choices, &mut self.random)
    }

    fn one_in(&mut self, count: u32) -> bool {
        self.random.below(count) == 0
    }

    fn line(&mut self, line: &str) {
        let _ = writeln!(self.site.text, "{line}");
    }

    /// Sets `key` to one of `values`.
    fn key(&mut self, key: &str, values: &[&str]) {
        let value = self.pick(values);
        self.line(&format!("{key} = {value}"));
    }

    fn add_policy(&mut self) {
        let (with_strategy, plain): (Vec<_>, Vec<_>) = faxsim::internals::scenario::policy_names()
            .into_iter()
            .partition(|name| name.contains('/'));
        // The strategies that ask only some peers have the most ways to fail.
        let sampling =
            ["patent/d-peers", "patent/threshold", "hardened/d-peers", "hardened/threshold"];
        let custom = ["patent/custom", "patent/custom", "hardened/custom"];
        let group = self.pick(&[
            &plain[..],
            &plain,
            &plain,
            &with_strategy,
            &with_strategy,
            &sampling,
            &custom,
        ]);
        let policy = self.pick(group);
        let (protocol, strategy) = policy.split_once('/').unwrap_or((policy, ""));
        self.line(&format!("policy = '{policy}'"));
        self.key("failover", &["true", "false"]);
        for &(table, key, values) in SETTINGS {
            let applies = table == protocol || table == "choose" && !strategy.is_empty();
            if applies && !self.one_in(3) {
                self.key(&format!("settings.{table}.{key}"), values);
            }
        }
        if strategy == "custom" {
            let order = self.pick(&["highest", "lowest"]);
            let expression = self.pick(&EXPRESSIONS);
            self.line(&format!("[policies.custom]\n{order} = '{expression}'"));
            self.key("ties", &["'chance'", "'first'"]);
        }
    }

    fn add_servers(&mut self, servers: &[&str], is_redundant: bool) {
        let lan = self.pick(&LANS);
        self.line("[lans.west]\n[lans.east]\n[bridges.link]\njoins = ['west', 'east']");
        self.line(&format!("[queues.store]\nlan = '{lan}'"));
        for (index, server) in servers.iter().enumerate() {
            let lan = self.pick(&LANS);
            // The disk holds all the faxes that get stuck on it.
            self.line(&format!("[servers.{server}]\nlan = '{lan}'\ndisk = '1 GiB'"));
            self.key("lines", &["2", "2", "3"]);
            self.key("own-lines", &["0", "0", "0", "0", "1", "2"]);
            self.key("call-cost", &["'0 s'", "'30 s'", "'60 s'"]);
            if self.one_in(5) {
                self.line("waiting-room = 0");
            }
            if is_redundant && index >= 2 && index + 1 == servers.len() {
                self.line("standby-for = 'a'");
                self.key("switchover-time", &["'0 s'", "'0 s'", NEVER]);
            } else if index == 0 && self.one_in(4) {
                let reversed: Vec<_> = servers[1..].iter().rev().collect();
                self.line(&format!("peers = {reversed:?}"));
            }
            for component in ["", "", ".modem", ".line", ".disk", ".imaging"] {
                // The client's own server matters most.
                let weight = if index == 0 { 3 } else { 1 };
                self.parts.extend(vec![format!("{server}{component}"); weight]);
            }
        }
    }

    /// Varies how clients and routes react. They do so before the first fax, or never.
    fn add_reactions(&mut self) {
        let tables = std::mem::take(&mut self.site.text);
        self.key("health-check", &["'process'", "'process'", "'service'"]);
        self.key("failover-time", &["'0 s'", "'0 s'", "'0 s'", "'1 min'", NEVER]);
        self.key("reroute-time", &["'0 s'", "'6 s'", NEVER]);
        self.site.text += &tables;
        if self.one_in(4) {
            self.line("[bridges.detour]\njoins = ['west', 'east']");
        }
    }

    fn add_trunks(&mut self, servers: &[&str]) {
        let (first, others) = servers.split_at(1);
        let layouts: [&[&[&str]]; 5] = [
            &[],
            &[servers],
            &[first, others],
            &[first, &others[..1], &others[others.len() - 1..]],
            &[servers, first],
        ];
        let trunks = self.pick(&layouts);
        if trunks == layouts[4] && self.site.direction != Direction::Internal && self.one_in(2) {
            self.site.channels_per_call = 2;
        }
        for (index, users) in trunks.iter().enumerate() {
            // A call that takes two channels never fits on the second trunk.
            let channels = if index == 1 && self.site.channels_per_call == 2 { 1 } else { 9 };
            self.line(&format!("[trunks.t{index}]\nchannels = {channels}\nservers = {users:?}"));
            self.parts.extend(vec![format!("t{index}"); 3]);
        }
    }

    fn add_endpoints(&mut self, servers: &[&str], is_redundant: bool) {
        self.line(&format!("[load-balancers.main]\nservers = {:?}", &servers[..2]));
        if is_redundant {
            let routing =
                self.pick(&["ordered", "round-robin", "weighted", "least-busy", "random"]);
            self.site.depends_on_load =
                routing == "least-busy" && self.site.direction == Direction::Incoming;
            self.line(&format!("routing = '{routing}'"));
            self.key("overflow", &["true", "false"]);
            self.key("health-check-delay", &["'0 s'", NEVER]);
        }
        let lan = self.pick(&LANS);
        let known = &servers[..self.pick(&[1, 2])];
        self.line(&format!("[clients.pc]\nlan = '{lan}'\nserver = {known:?}"));
        self.key("number", &["'a'", "'main'"]);
        // Only the short document can be copied by a call while its sender waits.
        self.key("[documents.letter]\npages", &["['itu1']", "['itu1']", "['itu4', 'itu4']"]);
        self.line("[facsimiles.remote]\nlines = 50");
        self.key("ecm", &["true", "false"]);
    }

    /// Under `hardened`, servers call the peers that they miss on the LAN. The model takes busy lines
    /// to be working lines, so such a site gets enough for these calls.
    fn add_lines_for_peer_calls(&mut self) {
        let text = &mut self.site.text;
        let fails = |part: &&str| text.contains(&format!("part = \"{part}\""));
        let has_peer_calls = ["west", "east", "link"].iter().any(fails)
            || self.site.direction == Direction::Incoming && ["a", "b", "c", "d"].iter().any(fails);
        if has_peer_calls && text.contains("policy = 'hardened") {
            for (few, many) in [("lines = 2", "lines = 12"), ("lines = 3", "lines = 13")] {
                *text = text.replace(&format!("\n{few}\n"), &format!("\n{many}\n"));
            }
            *text = text.replace("channels = 9", "channels = 50");
        }
    }

    fn add_any_faults(&mut self) {
        for _ in 0..=self.random.below(3) {
            let part = pick(&self.parts, &mut self.random);
            self.fail(&part);
        }
    }

    /// Fails a part of the first server that a peer can replace, and parts of some peers.
    fn add_shortage(&mut self, servers: &[&str]) {
        let loses_trunk = self.parts.contains(&"t1".to_owned()) && self.one_in(3);
        let part = match self.site.direction {
            Direction::Incoming => "a.disk",
            _ if loses_trunk => "t0",
            _ => self.pick(&["a.modem", "a.line", "a.imaging"]),
        };
        self.fail(part);
        for peer in &servers[1..] {
            if self.one_in(2) {
                let part = self.pick(&["", ".modem", ".line", ".disk", ".disk", ".imaging"]);
                self.fail(&format!("{peer}{part}"));
            }
        }
        if self.one_in(4) {
            let part = pick(&self.parts, &mut self.random);
            self.fail(&part);
        }
    }

    fn fail(&mut self, part: &str) {
        self.site.text += &fault(part, 10, 10_000);
        if let Some(server) = part.strip_suffix(".line") {
            let table = self.site.text.split(&format!("[servers.{server}]")).nth(1);
            let lines = table.and_then(|it| it.lines().find(|line| line.starts_with("lines")));
            let all_lines = lines.expect("each server has lines").to_owned();
            if self.one_in(4) {
                self.line("lines = 1");
            } else {
                self.line(&all_lines);
                self.key("hangs", &["true", "false"]);
            }
        }
    }
}
