//! Generates sites as users have them: a whole day, one to four offices with their users inside, day and
//! night batches, shifts, one or both directions, voice on the trunks, and unequal servers.

use std::fmt::Write as _;

use faxsim::simulation::Direction;
use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

/// A run starts at this hour, and lasts a day.
const FIRST_HOUR: u64 = 5;
const MAX_FAXES: u64 = 1_000;

pub(crate) struct GeneratedSite {
    pub(crate) text: String,
    /// In the order of the file.
    pub(crate) sources: Vec<Source>,
    /// The site's targets, in a form that does not depend on faxsim's metrics.
    pub(crate) promises: Vec<Promise>,
}

pub(crate) struct Source {
    pub(crate) direction: Direction,
    /// The seconds from the start of the run at which its batches are due. No fax is due before the first.
    pub(crate) batch_times: Vec<u64>,
    deadline_minutes: Option<u64>,
    faxes: u64,
    keys: String,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum Promise {
    /// 99 % of incoming calls get through.
    Answered,
    /// 95 % of the faxes of a direction, or of one of its sources, arrive within these seconds.
    OnTime { direction: Direction, source: Option<usize>, seconds: u64 },
}

impl Promise {
    /// Returns the share of calls or faxes that may miss.
    pub(crate) const fn permitted_share(self) -> f64 {
        match self {
            Self::Answered => 0.01,
            Self::OnTime { .. } => 0.05,
        }
    }
}

fn clock(seconds: u64) -> String {
    format!("{:02}:{:02}", (FIRST_HOUR + seconds / 3_600) % 24, seconds / 60 % 60)
}

impl GeneratedSite {
    pub(crate) fn new(seed: u64) -> Self {
        let random = &mut ChaCha8Rng::seed_from_u64(seed);
        let offices = random.random_range(1..=4);
        let mut sources = loop {
            let sources = traffic(random, offices);
            if sources.iter().map(|source| source.faxes).sum::<u64>() <= MAX_FAXES {
                break sources;
            }
        };
        let mut text = format!("start = 'Mon {}'\nlength = '24 h'\n", clock(0));
        let promises = if random.random_bool(0.4) {
            for source in &mut sources {
                source.deadline_minutes = None;
            }
            own_targets(random, &sources, &mut text)
        } else {
            default_targets(&sources)
        };
        text += &equipment(random, offices, has_direction(&sources, Direction::Incoming));
        Self::assemble(text, sources, promises)
    }

    /// Returns a site whose batches take hours, and wait for each other on a narrow trunk or for the hours of
    /// their recipients. Their deadline leaves between a quarter of an hour and two hours to spare.
    pub(crate) fn with_backlogs(seed: u64) -> Self {
        const CALL_MINUTES: u64 = 4;
        let random = &mut ChaCha8Rng::seed_from_u64(seed);
        let servers = random.random_range(2..=3);
        let channels = random.random_range(2..=4);
        let due = 600 * random.random_range(12..=60);
        let closed = *[0, 0, 120, 200].choose(random).unwrap();
        let mut text = format!(
            "start = 'Mon {}'\nlength = '24 h'\npolicy = '{}'\nfailover = true\nhealth-check = 'service'\n\
             documents.letter = {{ pages = ['itu1'], holding-time = '{CALL_MINUTES} min' }}\n\
             servers.fax = {{ count = {servers}, lines = 4, disk = '20 GiB', dials = 100, redial-after-no-answer = '10 min' }}\n\
             clients.users = {{ count = {servers}, server = 'fax' }}\ntrunks.sip.channels = {channels}\n\
             facsimiles.remote = {{ lines = 1000, hours = '{}-04:00' }}\n",
            clock(0),
            ["conventional", "conventional", "patent"].choose(random).unwrap(),
            clock(due + 60 * closed),
        );
        text.extend(random.random_bool(0.5).then_some("lans.lan.rate = '100 Mbit/s'\n"));
        let sizes: Vec<u64> =
            (0..random.random_range(1..=servers)).map(|_| random.random_range(30..=80)).collect();
        let minutes = closed
            + sizes.iter().sum::<u64>() * CALL_MINUTES / channels
            + random.random_range(15..=120);
        let mut sources = Vec::new();
        for (number, faxes) in (1..).zip(sizes) {
            let keys = format!(
                "from = 'users{number}'\nat = '{}'\nbatch = {faxes}\npriority = {}\nexpires-after = '14 h'\n",
                clock(due),
                random.random_range(200..=202)
            );
            sources.push(Source {
                direction: Direction::Outgoing,
                batch_times: vec![due],
                deadline_minutes: Some(minutes),
                faxes,
                keys,
            });
        }
        let promises = default_targets(&sources);
        Self::assemble(text, sources, promises)
    }

    /// Returns a site with a narrow backup trunk, and sources that send at several fixed times. Some have one
    /// or two long faxes, and some times are only minutes apart.
    pub(crate) fn with_schedules(seed: u64) -> Self {
        let random = &mut ChaCha8Rng::seed_from_u64(seed);
        let mut text = format!(
            "start = 'Mon {}'\nlength = '24 h'\npolicy = 'conventional'\nfailover = true\nhealth-check = 'service'\n\
             servers.fax = {{ count = 2, lines = 8, disk = '20 GiB' }}\nclients.users = {{ count = 2, server = 'fax' }}\n\
             trunks = {{ main.channels = 10, backup.channels = {} }}\n",
            clock(0),
            random.random_range(2..=3),
        );
        let meeting = 60 * random.random_range(120..=1_200);
        let mut sources = Vec::new();
        for index in 0..random.random_range(2..=4) {
            let [faxes, call_minutes, deadline] =
                if index % 2 == 0 { [1..=2, 10..=20, 120..=170] } else { [6..=14, 1..=1, 13..=18] }
                    .map(|range| random.random_range(range));
            let mut times = vec![meeting + 60 * (index % 2 * 2 + random.random_range(0..=2))];
            for _ in 0..random.random_range(1..=2) {
                times.push(900 * random.random_range(2..=80));
            }
            times.sort_unstable();
            times.dedup();
            let _ = writeln!(
                text,
                "documents.kind{index} = {{ pages = ['itu1'], holding-time = '{call_minutes} min' }}"
            );
            let clocks: Vec<_> = times.iter().copied().map(clock).collect();
            sources.push(Source {
                direction: Direction::Outgoing,
                deadline_minutes: Some(deadline),
                faxes: faxes * times.len() as u64,
                batch_times: times,
                keys: format!(
                    "from = 'users{}'\nat = {clocks:?}\nbatch = {faxes}\ndocuments = 'kind{index}'\n",
                    random.random_range(1..=2)
                ),
            });
        }
        let promises = default_targets(&sources);
        Self::assemble(text, sources, promises)
    }

    /// Returns the site with two of each trunk and bridge, with these `lines` and `channels` of which some are
    /// kept for callers, and with redundant LANs and disks.
    pub(crate) fn redundant_design(&self, lines: i64, channels: i64) -> String {
        let mut site = self.text.parse::<toml::Table>().unwrap();
        let mut redundant = Vec::new();
        for (section, parts) in &mut site {
            let Some(parts) = parts.as_table_mut() else { continue };
            for (name, mut part) in parts.clone() {
                let capacity = match section.as_str() {
                    "servers" => Some(("lines", lines)),
                    "trunks" => Some(("channels", channels)),
                    _ => None,
                };
                if let Some((key, capacity)) = capacity {
                    part[key] = capacity.into();
                    part.as_table_mut()
                        .unwrap()
                        .insert("incoming-only".to_owned(), (capacity / 4).into());
                    parts[&name] = part.clone();
                }
                match section.as_str() {
                    "lans" => redundant.push(name),
                    "servers" => redundant.push(format!("{name}.disk")),
                    "trunks" | "bridges" => _ = parts.insert(format!("second-{name}"), part),
                    _ => {}
                }
            }
        }
        site.insert("assume-redundant".to_owned(), redundant.into());
        site.to_string()
    }

    fn assemble(mut text: String, sources: Vec<Source>, promises: Vec<Promise>) -> Self {
        for (index, Source { deadline_minutes, keys, .. }) in sources.iter().enumerate() {
            let _ = write!(text, "[[traffic]]\nname = 'source{index}'\n{keys}");
            text.extend(deadline_minutes.map(|minutes| format!("deadline = '{minutes} min'\n")));
        }
        Self { text, sources, promises }
    }
}

fn has_direction(sources: &[Source], direction: Direction) -> bool {
    sources.iter().any(|source| source.direction == direction)
}

fn own_targets(random: &mut ChaCha8Rng, sources: &[Source], text: &mut String) -> Vec<Promise> {
    let mut promises = Vec::new();
    let mut targets = Vec::new();
    if has_direction(sources, Direction::Outgoing) {
        let minutes = *[30, 45, 60].choose(random).unwrap();
        promises.push(Promise::OnTime {
            direction: Direction::Outgoing,
            source: None,
            seconds: 60 * minutes,
        });
        targets.push(format!("outgoing.within({minutes} min) >= 95 %"));
    }
    if has_direction(sources, Direction::Incoming) {
        promises.push(Promise::Answered);
        targets.push("calls.incoming.answered >= 99 %".to_owned());
    }
    let _ = writeln!(text, "targets = {targets:?}");
    promises
}

fn default_targets(sources: &[Source]) -> Vec<Promise> {
    let mut promises = Vec::new();
    if has_direction(sources, Direction::Incoming) {
        promises.push(Promise::Answered);
        promises.push(Promise::OnTime {
            direction: Direction::Incoming,
            source: None,
            seconds: 3_600,
        });
    }
    let direction = Direction::Outgoing;
    if sources.iter().any(|source| source.deadline_minutes.is_some()) {
        for (index, source) in
            sources.iter().enumerate().filter(|(_, source)| source.direction == direction)
        {
            let seconds = 60 * source.deadline_minutes.unwrap_or(10);
            promises.push(Promise::OnTime { direction, source: Some(index), seconds });
        }
    } else if has_direction(sources, direction) {
        promises.push(Promise::OnTime { direction, source: None, seconds: 600 });
    }
    promises
}

fn traffic(random: &mut ChaCha8Rng, offices: usize) -> Vec<Source> {
    let [sends, receives] =
        *[[true, true], [true, true], [true, false], [false, true]].choose(random).unwrap();
    let mut sources = Vec::new();
    for office in 0..offices {
        if sends {
            sources.push(shift(random, Direction::Outgoing, format!("from = 'users{office}'")));
        }
        if receives && (office == 0 || random.random_bool(0.5)) {
            sources.push(shift(
                random,
                Direction::Incoming,
                format!("from = 'remote'\nto = 'users{office}'"),
            ));
        }
    }
    for _ in 0..if sends { random.random_range(0..=2) } else { 0 } {
        let office = random.random_range(0..offices);
        sources.push(batch(random, office));
    }
    sources
}

/// Returns a source that is active for some hours, one of them with twice the rate.
fn shift(random: &mut ChaCha8Rng, direction: Direction, route: String) -> Source {
    let first = *[1, 3, 3, 4, 9, 15].choose(random).unwrap();
    let hours = random.random_range(4..=8);
    let peak = first + random.random_range(1..hours - 1);
    let rate = random.random_range(8..=45);
    let mut stages = String::new();
    for (hour, rate) in [(first, rate), (peak, 2 * rate), (peak + 1, rate), (first + hours, 0)] {
        let _ = write!(stages, "{{ at = '{hour} h', rate = '{rate} /h' }}, ");
    }
    let keys = route + &format!("\nstages = [{stages}]\n");
    Source {
        direction,
        batch_times: Vec::new(),
        deadline_minutes: None,
        faxes: (hours + 1) * rate,
        keys,
    }
}

/// Returns a batch that is submitted at once, or collected during the hours before it is due.
fn batch(random: &mut ChaCha8Rng, office: usize) -> Source {
    let due = 600 * random.random_range(24..=126);
    let faxes = *[8, 30, 60, 90, 150].choose(random).unwrap();
    let arrivals = if random.random_bool(0.25) {
        let from = due - 3 * 3_600;
        let until = due - 3_600;
        format!(
            "stages = [{{ at = '{from} s', rate = '{} /h' }}, {{ at = '{until} s', rate = '0 /h' }}]\nsend-at = '{}'",
            faxes / 2,
            clock(due)
        )
    } else {
        format!("at = '{}'\nbatch = {faxes}", clock(due))
    };
    Source {
        direction: Direction::Outgoing,
        batch_times: vec![due],
        deadline_minutes: [None, Some(45), Some(60), Some(150)].choose(random).copied().unwrap(),
        faxes,
        keys: format!("from = 'users{office}'\n{arrivals}\npriority = 200\n"),
    }
}

fn equipment(random: &mut ChaCha8Rng, offices: usize, has_callers: bool) -> String {
    let policies = ["'conventional'", "'conventional'", "'conventional'", "'patent'", "'hardened'"];
    let policy = policies.choose(random).unwrap();
    let mut text = format!(
        "policy = {policy}\nfailover = true\nhealth-check = 'service'\n\
         documents.letter = {{ pages = ['itu1'], holding-time = {{ exponential = '{} s' }} }}\n",
        random.random_range(40..=80)
    );
    if *policy == "'hardened'" && random.random_bool(0.6) {
        text += "settings.hardened = { copies = 2, accept-one-copy = true }\n";
    }
    let mut servers = Vec::new();
    let mut homes = Vec::new();
    for office in 0..offices {
        let _ = writeln!(
            text,
            "lans.lan{office}.rate = '{} Mbit/s'",
            [10, 100, 1_000].choose(random).unwrap()
        );
        let count =
            if office == 0 { random.random_range(2..=3) } else { random.random_range(0..=1) };
        let mut parts = vec![format!("lan{office}"), format!("users{office}")];
        for number in 0..count {
            let name = format!("fax{office}-{number}");
            let lines = random.random_range(5..=16);
            let _ = writeln!(
                text,
                "servers.{name} = {{ lan = 'lan{office}', lines = {lines}, disk = '20 GiB', imaging-rate = '100 Mbit/s' }}"
            );
            parts.push(name.clone());
            servers.push(name);
        }
        let own = &servers[servers.len() - count..];
        homes.push(own.choose(random).unwrap_or(&servers[0]).clone());
        if office > 0 {
            let _ = writeln!(
                text,
                "bridges.wan{office} = {{ joins = ['lan0', 'lan{office}'], rate = '100 Mbit/s' }}"
            );
            if random.random_bool(0.5) {
                let _ = writeln!(text, "failure-domains.office{office}.parts = {parts:?}");
            }
        }
    }
    text.extend(has_callers.then(|| format!("load-balancers.main.servers = {servers:?}\n")));
    for (office, home) in homes.iter().enumerate() {
        let number = if has_callers { "main" } else { home };
        let _ = writeln!(
            text,
            "clients.users{office} = {{ lan = 'lan{office}', server = '{home}', number = '{number}' }}"
        );
    }
    for trunk in 0..*[0, 1, 2, 2].choose(random).unwrap() {
        let _ = writeln!(text, "trunks.sip{trunk}.channels = {}", random.random_range(14..=30));
        if random.random_bool(0.6) {
            let from = random.random_range(2..=12);
            let erlangs = random.random_range(4..=14);
            let _ = writeln!(
                text,
                "trunks.sip{trunk}.other-traffic = [{{ at = '{}', load = '{erlangs} erlang' }}, {{ at = '{}', load = '1 erlang' }}]",
                clock(3_600 * from),
                clock(3_600 * (from + 3))
            );
        }
    }
    text
}
