//! Generates whole sites from a seed: a network, a policy, traffic and faults. Unlike the fuzzer's
//! plans, they vary the network too, and have random arrivals.
//!
//! Every name is a kind and a letter, such as `server-a`, so that no name is part of another. Runs
//! start shortly before midnight, and every periodic timer divides a week.

use std::collections::BTreeSet;

use toml::{Table, Value};

use super::key_coverage::{Exemption, add_keys, assert_generated_or_exempt};
use faxsim::internals::engine::RandomStreams;
use faxsim::internals::outline::{Outline, routing_names};
use faxsim::internals::verify::fuzz::Sampler;
use faxsim::scenario::Scenario;
use faxsim::scenario::{self, LoadedScenario, Overrides, ScenarioError};

/// The keys that sites do not have, with the reason.
const EXEMPT: &[Exemption] = &[
    ("", "title fit-warnings", "is only shown"),
    ("", "targets assume-redundant", "describes checks, not the site"),
    ("[[expect]]", "", "describes checks, not the site"),
    ("[expect.check]", "", "describes checks, not the site"),
    ("[expect.fuzz]", "", "describes checks, not the site"),
    ("[design]", "", "affects only the changes that are proposed"),
    ("[study]", "", "describes many runs, not the site"),
    ("[full]", "", "describes checks, not the site"),
    ("[settings.hardened]", "mutant", "injects a bug"),
    ("[[traffic]]", "pages", "is a short form of the documents that are generated"),
    ("[pages.NAME]", "file", "gives the four sizes that are generated directly"),
    (
        "[[traffic]]",
        "log mapping columns results fax-numbers date-order year time-zone logged-call-times clients facsimiles",
        "reads a log, whose names and dates would have to change with the site",
    ),
];

/// Optional keys, each with the values to choose from, as TOML separated by `|`.
type Options = &'static [(&'static str, &'static str)];

const TOP_LEVEL: Options = &[
    ("warm-up", "'10 min'"),
    ("load", "0.5 | 1.5"),
    ("late-after", "'5 min'"),
    ("acceptable-wait", "'1 min'"),
    ("repair-crews", "1"),
    ("force-faults", "true"),
    ("failover", "true"),
    ("setup-time", "'4 s' | '14 s'"),
    ("equipment", "'1993'"),
    ("protect-callers", "false"),
];

const REACTIONS: Options = &[
    ("failover-time", "'20 s' | '2 min'"),
    ("health-check", "'service'"),
    ("reroute-time", "'0 s' | '1 min'"),
];

const POLICIES: &str = "'conventional' | 'conventional' | 'patent' | 'hardened' | 'hardened' | \
    'static-proxy' | 'ordered-list' | 'ranked' | 'shared-queue' | 'shared-queue' | 'ideal-pool' | \
    'ideal-pool' | 'patent/strategy' | 'hardened/strategy'";

const STRATEGIES: &str = "first-offer nearest most-free least-loaded round-robin random \
    listed-order d-peers threshold gossip custom-a";

const SETTINGS: [(&str, Options); 5] = [
    (
        "patent",
        &[
            ("answer-time", "'5 s'"),
            ("when-congested", "'image'"),
            ("waits-at", "'shortest-queue'"),
            ("waiting-threshold", "1 | 3"),
        ],
    ),
    ("choose", &[("d", "1 | 3"), ("probes", "1 | 2"), ("gossip-every", "'2 min'")]),
    (
        "hardened",
        &[
            ("answer-time", "'5 s'"),
            ("when-congested", "'image'"),
            ("lease", "'30 s'"),
            ("ask-again-after", "'20 s'"),
            ("waits-at", "'shortest-queue'"),
            ("confirm-after", "'10 s'"),
            ("check-after", "'2 min'"),
            ("heartbeat", "'20 s'"),
            ("misses", "5"),
            ("copies", "2"),
            ("accept-one-copy", "true"),
            ("fencing", "'strict'"),
            ("delivery", "'at-most-once'"),
            ("give-up-after", "'10 min'"),
            ("keep-pages", "'1 min'"),
        ],
    ),
    ("ranked", &[("tell-every", "'2 min'"), ("call-time", "'3 min'"), ("hand-over-time", "'1 s'")]),
    ("shared-queue", &[("heartbeat", "'20 s'"), ("misses", "5"), ("retry-after", "'2 min'")]),
];

const LAN: Options = &[
    ("rate", "'2 Mbit/s' | '1 Gbit/s'"),
    ("efficiency", "0.7"),
    ("delay", "'20 ms'"),
    ("other-traffic", "[{ at = '20 min', load = 0.999 }, { at = '40 min', load = 0.2 }]"),
    ("congested-below", "0.03"),
    ("clear-above", "0.1"),
    ("congested-after", "'5 s'"),
    ("clear-after", "'30 s'"),
];

const BRIDGE: Options = &[("rate", "'1 Mbit/s' | '1 Gbit/s'"), ("delay", "'40 ms'")];

const SERVER: Options = &[
    ("call-cost", "'30 s'"),
    ("own-lines", "1"),
    ("waiting-room", "0 | 5"),
    ("disk", "'3 MiB' | '1 GiB'"),
    ("low-water", "'64 KiB'"),
    ("imaging-rate", "'500 kbit/s' | '1 Gbit/s'"),
    ("slow-imaging-after", "'0 s' | '10 min'"),
    ("diagnosis-time", "'0 s' | '2 s'"),
    ("disk-rate", "'5 Mbit/s'"),
    ("clock", "0.5 | 2"),
    ("modem", "'9600 V.29' | '33600 V.34'"),
    ("ecm", "false"),
    ("dials", "2"),
    ("tries", "1"),
    ("redial-after-busy", "'30 s' | ['10 s', '5 min']"),
    ("redial-after-no-answer", "'45 s'"),
    ("redial-after-broken", "'5 s'"),
    ("profile", "'hylafax'"),
    ("turnaround-before-dial", "'3 s' | '20 s'"),
    ("turnaround-after-receiving", "'15 s'"),
    ("turnaround-after-sending", "'15 s'"),
    ("faxes-per-call", "3"),
    ("hold-number-during-retry", "true"),
    ("retry-changes-priority", "true"),
    ("dials-to-person", "1"),
    ("call-timing", "'hylafax'"),
    ("dials-if-busy", "2"),
    ("dials-if-no-answer", "1"),
    ("resumes", "false"),
    ("retry-modem", "'7200 V.29'"),
    ("after-crash", "'restart' | 'hylafax'"),
    ("turnaround-after-restart", "'20 s'"),
    ("keeps-retry-times", "true"),
];

const QUEUE: Options = &[("disk", "'10 MiB'"), ("imaging-rate", "'1 Mbit/s'")];

const LOAD_BALANCER: Options =
    &[("overflow", "false"), ("health-check-delay", "'1 min'"), ("return-delay", "'2 min'")];

const TRUNK: Options = &[
    ("when-full", "'busy' | 'no-answer'"),
    ("incoming-only", "1"),
    ("outgoing-only", "1"),
    ("other-traffic", "'1.5 erlang' | [{ at = '30 min', load = '3 erlang' }]"),
    ("other-call-time", "'1 min'"),
    ("v34", "false"),
    ("fails-before-page", "0.05"),
    ("fails-in-page", "0.05"),
    ("extra-time-per-page", "'5 s'"),
    ("transport", "'t38' | 'g711'"),
    ("packet-loss", "0.003 | 0.02"),
    ("loss-burst", "'60 ms'"),
    ("redundancy", "1"),
    ("concealment", "'silence'"),
    ("max-call-time", "'90 s'"),
    ("max-calls-per-second", "1"),
    ("max-calls-per-minute", "2"),
];

const CLIENT: Options = &[
    ("read-after", "'10 s' | { exponential = '2 min' }"),
    ("ask-again-after", "'1 min'"),
    ("search-every", "'10 min'"),
    ("resolution", "'72 dpi'"),
];

const REMOTE: Options = &[
    ("modem", "'14400 V.17' | '33600 V.34'"),
    ("coding", "'MR' | 'MMR'"),
    ("hours", "'Tue 22:00-23:40, Wed 00:05-09:00' | '23:30-01:00'"),
    ("busy", "0.2"),
    ("no-answer", "0.1"),
    ("fails-before-page", "0.05"),
    ("fails-in-page", "0.05"),
    ("resumes", "true"),
    ("in-directory", "false"),
    ("v34-share", "0.5"),
    ("person-answers", "0.1"),
    ("reliable-up-to", "'9600 bit/s'"),
];

const DOCUMENT: Options = &[
    ("count", "2 | { geometric = 1.5 }"),
    ("resolution", "'fine'"),
    ("holding-time", "'2 min' | { exponential = '90 s' }"),
];

const ANY_TRAFFIC: Options =
    &[("batch", "{ geometric = 2 }"), ("at-most", "40"), ("active", "true | true | false")];

const OUTBOUND: Options = &[
    ("priority", "10 | 200"),
    ("send-at", "'40 min' | '23:50'"),
    ("hours", "'Tue 23:00-23:30, Wed 00:00-12:00' | '23:20-00:40'"),
    ("expires-after", "'4 min' | '20 min'"),
    ("channels", "2"),
];

const INBOUND: Options = &[
    ("redials", "0 | 6"),
    ("redial-chance", "0.5"),
    ("redial-after", "{ exponential = '1 min' }"),
    ("channels", "2"),
];

/// Arrival processes, as TOML. `RATE` stands for a number of arrivals per hour.
const ARRIVALS: [&str; 12] = [
    "rate = '6 /h'\nbatch = { geometric = 6 }\nbatch-spacing = { exponential = '20 s' }",
    "rate = 'RATE /h'",
    "rate = 'RATE /h'",
    "rate = 'RATE /h'",
    "rate = 'RATE /h'\nday-variation = 0.3",
    "stages = [{ at = '0 min', rate = '10 /h' }, { at = '30 min', rate = 'RATE /h' }]",
    "stages = [{ at = '00:00', rate = '10 /h' }, { at = '23:10', rate = 'RATE /h' }]\nevery = 'day'",
    "interval = { exponential = '2 min' }",
    "sources = 4\nthink-time = { exponential = '1 min' }",
    "at = ['5 min', '45 min']\nbatch = 20",
    "at = ['15 min']\nbatch = 40",
    "at = ['Tue 23:20', '00:10']\nbatch = 15",
];

/// A generated scenario file.
#[derive(Clone, Debug)]
pub(super) struct Site(pub(super) Table);

impl Site {
    /// Generates the site for `seed`. Combinations of keys that the format forbids are drawn again.
    pub(super) fn generate(seed: u64) -> Self {
        let mut generator = SiteGenerator::new(seed);
        loop {
            let site = generator.site();
            if site.load().is_ok() {
                return generator.with_reactions(site);
            }
        }
    }

    /// Like [`Self::generate`], with places, numbers, lines for callers, and failures that test them.
    pub(super) fn with_offices(seed: u64) -> Self {
        let site = Self::generate(seed);
        let scenario = site.load().expect("the site is valid").scenario;
        let rng = Sampler(RandomStreams::new(seed, 0).stream("offices"));
        let mut generator = SiteGenerator { rng, key_probability: 0.5, file: site.0 };
        generator.add_offices(&scenario);
        Self(generator.file)
    }

    pub(super) fn load(&self) -> Result<LoadedScenario, ScenarioError> {
        scenario::parse("site.toml", &self.0.to_string(), &Overrides::default())
    }
}

/// Parses one TOML value.
pub(super) fn value(text: &str) -> Value {
    text.trim().parse().expect("the value is valid TOML")
}

struct SiteGenerator {
    rng: Sampler,
    /// The probability of each optional key. It varies, so that some sites are plain.
    key_probability: f64,
    file: Table,
}

impl SiteGenerator {
    fn new(seed: u64) -> Self {
        let rng = Sampler(RandomStreams::new(seed, 0).stream("site"));
        Self { rng, key_probability: 0.0, file: Table::new() }
    }

    fn site(&mut self) -> Site {
        self.key_probability = self.rng.choose(&[0.03, 0.1, 0.25]);
        self.file = self.optional_keys(TOP_LEVEL);
        self.file.insert("seed".into(), self.rng.below(1_000_000).into());
        self.file.insert("start".into(), "Tue 23:00".into());
        self.file.insert("length".into(), "120 min".into());
        self.add_policy();
        let lans = self.add_lans();
        let servers = self.add_servers(&lans);
        let mut parts = self.add_trunks(&servers);
        let mut primaries = servers.clone();
        primaries.retain(|server| server != "spare-a");
        let numbers = self.add_numbers(&primaries);
        let clients = self.add_clients(&lans, &primaries, &numbers);
        let remotes = self.add_remotes();
        self.add_documents();
        for letter in self.letters(1, 4) {
            self.add_traffic(letter, &clients, &remotes, &numbers);
        }
        parts.extend(lans.into_iter().chain(remotes));
        if self.rng.bernoulli(0.5) {
            self.add_faults(&servers, parts);
            self.add_drain_and_disturbance(&servers);
        }
        Site(std::mem::take(&mut self.file))
    }

    /// Varies how `site` reacts to failures, and may give its bridge a parallel one to fail over to.
    fn with_reactions(&mut self, site: Site) -> Site {
        (self.file, self.key_probability) = (site.0, 0.3);
        let keys = self.optional_keys(REACTIONS);
        self.file.extend(keys);
        let bridge =
            self.file.get("bridges").and_then(|bridges| bridges["bridge-a"].as_table()).cloned();
        if let Some(bridge) = bridge.filter(|_| self.has_key()) {
            self.add("bridges", "bridge-b", bridge);
            let mut fault = self.fault_schedule(false);
            fault.insert("name".into(), "fault-z".into());
            fault.insert("part".into(), "bridge-a".into());
            self.append("faults", fault);
        }
        Site(std::mem::take(&mut self.file))
    }

    fn add_offices(&mut self, scenario: &Scenario) {
        let Outline { lans, bridges, servers, load_balancers: balancers, trunks, .. } =
            Outline::of(scenario);
        let servers: Vec<_> = servers.into_iter().map(|server| server.name).collect();
        let trunks: Vec<_> = trunks.into_iter().map(|trunk| trunk.name).collect();
        let numbers = [servers.clone(), balancers.clone()].concat();
        for kind in ["servers", "trunks", "load-balancers"] {
            let Some(Value::Table(mut parts)) = self.file.get(kind).cloned() else { continue };
            for keys in parts.iter_mut().filter_map(|(_, keys)| keys.as_table_mut()) {
                if kind == "servers" {
                    keys.extend(self.optional_keys(&[
                        ("incoming-only", "0 | 1"),
                        ("retry-on-next-trunk", "true"),
                    ]));
                    continue;
                }
                keys.insert("lan".into(), self.rng.choose_subset(&lans).into());
                if kind == "trunks" {
                    keys.extend(self.optional_keys(&[("health-check-delay", "'0 s' | '3 min'")]));
                    if self.has_key() {
                        keys.insert("numbers".into(), self.rng.choose_subset(&numbers).into());
                    }
                }
            }
            self.file.insert(kind.into(), parts.into());
        }
        let bridges = bridges.into_iter().map(|bridge| bridge.name).collect();
        let clients = scenario.clients.iter().map(|client| client.name.clone()).collect();
        let mut parts = [lans, bridges, balancers, trunks.clone(), clients].concat();
        let office = self.rng.choose_subset(&[parts.clone(), servers].concat());
        self.add(
            "failure-domains",
            "domain-z",
            Table::from_iter([("parts".to_owned(), office.into())]),
        );
        parts.push("domain-z".to_owned());
        for part in self.rng.choose_subset(&parts) {
            let mut fault = self.fault_schedule(false);
            if trunks.contains(&part) {
                fault.insert("hangs".into(), self.has_key().into());
            }
            fault.insert("name".into(), format!("outage-of-{part}").into());
            fault.insert("part".into(), part.into());
            self.append("faults", fault);
        }
    }

    fn has_key(&mut self) -> bool {
        self.rng.bernoulli(self.key_probability)
    }

    fn one_of(&mut self, values: &str) -> Value {
        value(self.rng.choose(&values.split('|').collect::<Vec<_>>()))
    }

    fn optional_keys(&mut self, options: Options) -> Table {
        let mut table = Table::new();
        for &(key, values) in options {
            if self.has_key() {
                table.insert(key.into(), self.one_of(values));
            }
        }
        table
    }

    /// Returns between `min` and `max` letters, with which to name parts.
    fn letters(&mut self, min: u32, max: u32) -> Vec<char> {
        ('a'..='z').take((min + self.rng.below(max - min + 1)) as usize).collect()
    }

    fn minutes(&mut self, min: u32, max: u32) -> Value {
        format!("{} min", min + self.rng.below(max - min + 1)).into()
    }

    fn add(&mut self, kind: &str, name: &str, keys: Table) {
        let entries = self.file.entry(kind).or_insert_with(|| Table::new().into());
        entries.as_table_mut().expect("parts are in a table").insert(name.into(), keys.into());
    }

    /// Adds a part or a group of two, and returns their names.
    fn add_group(&mut self, kind: &str, name: String, mut keys: Table) -> Vec<String> {
        let is_group = self.rng.bernoulli(0.2);
        if is_group {
            keys.insert("count".into(), 2.into());
        }
        self.add(kind, &name, keys);
        if is_group { vec![format!("{name}1"), format!("{name}2")] } else { vec![name] }
    }

    fn append(&mut self, list: &str, keys: Table) {
        let entries = self.file.entry(list).or_insert_with(|| Value::Array(Vec::new()));
        entries.as_array_mut().expect("the key holds a list").push(keys.into());
    }

    fn add_policy(&mut self) {
        let strategy = self.rng.choose(&STRATEGIES.split(' ').collect::<Vec<_>>());
        let policy = self.one_of(&POLICIES.replace("strategy", strategy));
        self.file.insert("policy".into(), policy);
        for (name, options) in SETTINGS {
            let keys = self.optional_keys(options);
            self.add("settings", name, keys);
        }
        let mut keys = self.optional_keys(&[("ties", "'first'")]);
        let (key, expression) = self.rng.choose(&[("highest", "idle_lines"), ("lowest", "lines")]);
        keys.insert(key.into(), expression.into());
        self.add("policies", "custom-a", keys);
    }

    fn add_lans(&mut self) -> Vec<String> {
        if self.rng.bernoulli(0.2) {
            self.add("lans", "lan-a", Table::from_iter([("ideal".to_owned(), true.into())]));
            return vec!["lan-a".to_owned()];
        }
        let mut lans = Vec::new();
        for letter in self.letters(1, 2) {
            let keys = self.optional_keys(LAN);
            lans.extend(self.add_group("lans", format!("lan-{letter}"), keys));
        }
        if lans.len() > 1 {
            let mut keys = self.optional_keys(BRIDGE);
            keys.insert("joins".into(), lans.clone().into());
            self.add("bridges", "bridge-a", keys);
        }
        let mut keys = self.optional_keys(QUEUE);
        keys.insert("lan".into(), self.rng.choose(&lans).into());
        self.add("queues", "queue-a", keys);
        lans
    }

    fn server_keys(&mut self, lans: &[String]) -> Table {
        let mut keys = self.optional_keys(SERVER);
        keys.insert("lan".into(), self.rng.choose(lans).into());
        keys.insert("lines".into(), (1 + self.rng.below(5)).into());
        keys
    }

    fn add_servers(&mut self, lans: &[String]) -> Vec<String> {
        let mut servers: Vec<String> = Vec::new();
        for letter in self.letters(1, 3) {
            let mut keys = self.server_keys(lans);
            if !servers.is_empty() && self.has_key() {
                keys.insert("proxy".into(), self.rng.choose(&servers).into());
            }
            if !servers.is_empty() && self.has_key() {
                keys.insert("peers".into(), self.rng.choose_subset(&servers).into());
            }
            servers.extend(self.add_group("servers", format!("server-{letter}"), keys));
        }
        if self.rng.bernoulli(0.2) {
            let mut keys = self.server_keys(lans);
            keys.insert("standby-for".into(), self.rng.choose_subset(&servers).into());
            keys.insert("switchover-time".into(), self.one_of("'0 s' | '2 min'"));
            keys.insert("failback".into(), self.one_of("true | false"));
            keys.insert("failback-delay".into(), self.one_of("'0 s' | '3 min'"));
            keys.insert("shared-spool".into(), (lans.len() == 1 && self.rng.bernoulli(0.5)).into());
            self.add("servers", "spare-a", keys);
            servers.push("spare-a".to_owned());
        } else if self.has_key() {
            self.file.insert("neighbours".into(), 2.into());
        }
        servers
    }

    /// Adds trunks that are short of channels, and whose servers may overlap.
    fn add_trunks(&mut self, servers: &[String]) -> Vec<String> {
        let mut trunks = Vec::new();
        for letter in self.letters(0, 3) {
            let mut keys = self.optional_keys(TRUNK);
            keys.insert("channels".into(), (2 + self.rng.below(4)).into());
            if self.rng.bernoulli(0.4) {
                keys.insert("servers".into(), self.rng.choose_subset(servers).into());
            }
            trunks.push(format!("trunk-{letter}"));
            self.add("trunks", &format!("trunk-{letter}"), keys);
        }
        trunks
    }

    /// Returns the numbers that callers can dial: those of `primaries`, and maybe a load balancer.
    fn add_numbers(&mut self, primaries: &[String]) -> Vec<String> {
        if self.rng.bernoulli(0.5) {
            return primaries.to_vec();
        }
        let mut keys = self.optional_keys(LOAD_BALANCER);
        let members = self.rng.choose_subset(primaries);
        let routing = self.rng.choose(&routing_names());
        if routing.starts_with("weighted") {
            let weights: Vec<_> = members.iter().map(|_| 1 + self.rng.below(3)).collect();
            keys.insert("weights".into(), weights.into());
        }
        keys.insert("routing".into(), routing.into());
        keys.insert("servers".into(), members.into());
        self.add("load-balancers", "number-a", keys);
        vec!["number-a".to_owned(), primaries[0].clone()]
    }

    fn add_clients(
        &mut self,
        lans: &[String],
        primaries: &[String],
        numbers: &[String],
    ) -> Vec<String> {
        let mut clients = Vec::new();
        for letter in self.letters(1, 3) {
            let mut keys = self.optional_keys(CLIENT);
            let mut servers = self.rng.choose_subset(primaries);
            let first = self.rng.below(servers.len() as u32);
            servers.rotate_left(first as usize);
            keys.insert("server".into(), servers.into());
            keys.insert("lan".into(), self.rng.choose(lans).into());
            keys.insert("number".into(), self.rng.choose(numbers).into());
            clients.extend(self.add_group("clients", format!("client-{letter}"), keys));
        }
        clients
    }

    fn add_remotes(&mut self) -> Vec<String> {
        let mut remotes = Vec::new();
        for letter in self.letters(1, 3) {
            let mut keys = self.optional_keys(REMOTE);
            keys.insert("ecm".into(), self.rng.bernoulli(0.8).into());
            keys.insert("lines".into(), self.one_of("1 | 2 | 50 | 50"));
            remotes.extend(self.add_group("facsimiles", format!("remote-{letter}"), keys));
        }
        remotes
    }

    fn add_documents(&mut self) {
        let sizes = "raw = '200 KiB'\nmh = '60 KiB'\nmr = '50 KiB'\nmmr = '40 KiB'";
        self.add("pages", "page-a", sizes.parse().expect("the sizes are valid TOML"));
        for name in ["document-a", "document-b"] {
            let mut keys = self.optional_keys(DOCUMENT);
            keys.insert("pages".into(), self.one_of("['itu1'] | ['itu4', 'page-a']"));
            self.add("documents", name, keys);
        }
    }

    fn add_traffic(
        &mut self,
        letter: char,
        clients: &[String],
        remotes: &[String],
        numbers: &[String],
    ) {
        let clients = self.rng.choose_subset(clients);
        let remotes = self.rng.choose_subset(remotes);
        let mut keys = self.optional_keys(ANY_TRAFFIC);
        let mut rate = self.rng.choose(&[20, 60, 150]);
        // The first source is always outbound.
        let (from, to) = match if letter == 'a' { 0 } else { self.rng.below(8) } {
            0..=2 => {
                keys.extend(self.optional_keys(OUTBOUND));
                if keys.contains_key("priority") {
                    keys.insert("deadline".into(), "3 min".into());
                }
                (clients, remotes)
            }
            3..=5 => {
                keys.extend(self.optional_keys(INBOUND));
                if self.has_key() {
                    keys.insert("other-numbers".into(), self.rng.choose_subset(numbers).into());
                }
                (remotes, clients)
            }
            6 => (clients.clone(), clients),
            _ => {
                rate = 10;
                keys.insert("service".into(), self.one_of("'broadcast' | 'circulation'"));
                (clients.clone(), [clients, remotes].concat())
            }
        };
        let arrivals = self.rng.choose(&ARRIVALS).replace("RATE", &rate.to_string());
        keys.extend(arrivals.parse::<Table>().expect("the arrivals are valid TOML"));
        keys.insert("name".into(), format!("source-{letter}").into());
        keys.insert("from".into(), from.into());
        keys.insert("to".into(), to.into());
        let documents = self.one_of("'document-a' | { document-a = 0.3, document-b = 0.7 }");
        keys.insert("documents".into(), documents);
        self.append("traffic", keys);
    }

    /// Adds faults of `servers`, of their components and of `other_parts`.
    fn add_faults(&mut self, servers: &[String], mut other_parts: Vec<String>) {
        if self.rng.bernoulli(0.3) {
            let parts = [self.rng.choose_subset(servers), vec![self.rng.choose(&other_parts)]];
            let keys = Table::from_iter([("parts".to_owned(), parts.concat().into())]);
            self.add("failure-domains", "domain-a", keys);
            other_parts.push("domain-a".to_owned());
        }
        for letter in self.letters(1, 5) {
            let component =
                self.rng.choose(&["", "", ".modem", ".line", ".hook", ".disk", ".imaging"]);
            let is_server = self.rng.bernoulli(0.7);
            let mut keys = self.optional_keys(&[("active", "false")]);
            keys.extend(self.fault_schedule(is_server && component.is_empty()));
            let part = if is_server {
                keys.extend(self.optional_keys(match component {
                    "" => &[("hangs", "true")],
                    ".line" => &[("hangs", "true"), ("lines", "2")],
                    ".imaging" => &[("slows-to", "0.1")],
                    _ => &[],
                }));
                self.rng.choose(servers) + component
            } else {
                self.rng.choose(&other_parts)
            };
            keys.insert("name".into(), format!("fault-{letter}").into());
            keys.insert("part".into(), part.into());
            self.append("faults", keys);
        }
    }

    fn fault_schedule(&mut self, is_whole_server: bool) -> Table {
        let repair = ("repair-after", self.minutes(1, 30));
        let keys = match self.rng.below(12) {
            0 => [
                ("mean-time-to-failure", self.minutes(20, 60)),
                ("mean-time-to-repair", self.minutes(1, 10)),
            ],
            1 => [("between", value("['10 min', '60 min']")), repair],
            2 if is_whole_server => [("before-output", (1 + self.rng.below(200)).into()), repair],
            _ => [("at", self.minutes(5, 70)), repair],
        };
        keys.into_iter().map(|(key, value)| (key.to_owned(), value)).collect()
    }

    fn add_drain_and_disturbance(&mut self, servers: &[String]) {
        if self.rng.bernoulli(0.3) {
            let mut keys = self.period("drain-a");
            keys.insert("server".into(), self.rng.choose(servers).into());
            self.append("drains", keys);
        }
        let is_hardened = self.file["policy"].as_str().is_some_and(|it| it.starts_with("hardened"));
        if is_hardened && self.rng.bernoulli(0.3) {
            let mut keys = self.period("disturbance-a");
            keys.extend(self.optional_keys(&[("messages", "5"), ("by", "'20 s'")]));
            keys.insert("effect".into(), self.one_of("'lost' | 'duplicated' | 'late'"));
            keys.insert("from".into(), self.rng.choose_subset(servers).into());
            keys.insert("to".into(), self.rng.choose_subset(servers).into());
            self.append("disturbances", keys);
        }
    }

    fn period(&mut self, name: &str) -> Table {
        let mut keys = self.optional_keys(&[("active", "false")]);
        keys.insert("name".into(), name.into());
        keys.insert("at".into(), self.minutes(5, 70));
        keys.insert("for".into(), self.minutes(1, 30));
        keys
    }
}

#[test]
fn every_key_is_generated_or_exempt() {
    let mut generated_keys = BTreeSet::new();
    for seed in 0..1_000 {
        add_keys(&Site::with_offices(seed).0, &mut generated_keys);
    }
    assert_generated_or_exempt(&generated_keys, EXEMPT);
}
