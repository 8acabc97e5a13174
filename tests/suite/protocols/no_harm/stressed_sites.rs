//! Generates small, stressed sites: 1,000 to 7,000 faxes, uneven load, small disks, thin links, and one
//! or two outages of 1.5 to 5 hours. Each site can carry its traffic if nothing fails.

use std::fmt::{self, Write as _};

use rand::seq::{IndexedRandom as _, SliceRandom as _};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

/// Every fault has been repaired by this hour.
const REPAIRED_HOUR: u64 = 7;
const LAST_ARRIVAL_HOUR: u64 = 16;
/// An hour after the last outgoing fax can expire.
const END_HOUR: u64 = 20;

/// The faxes per hour that fill a line, with or without the profile `hylafax`: three lines send 1,500 in 10 hours.
const LINE_CAPACITY: f64 = 50.0;

/// A site, and two sets of faults for it. Each is a part of a scenario file.
pub(super) struct StressedSite {
    pub(super) without_faults: String,
    pub(super) outages: String,
    /// A fault that no user should notice.
    pub(super) trivial_fault: String,
}

impl StressedSite {
    pub(super) fn generate(seed: u64) -> Self {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let layout = Layout::draw(&mut random);
        Self {
            without_faults: layout.equipment(&mut random) + &layout.traffic(&mut random),
            outages: layout.outages(&mut random),
            trivial_fault: layout.trivial_fault(&mut random),
        }
    }
}

/// Writes the scenario file with the outages, and the trivial fault as comments.
impl fmt::Display for StressedSite {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}{}", self.without_faults, self.outages)?;
        self.trivial_fault.lines().try_for_each(|line| writeln!(out, "# {line}"))
    }
}

/// The choices on which equipment, traffic and faults all depend.
struct Layout {
    /// The lines of the servers `s1`, `s2` and so on, whose clients are `c1`, `c2` and so on.
    lines: Vec<u32>,
    is_hylafax: bool,
    /// The rate of the link between two offices, if there are two.
    link_rate: Option<&'static str>,
    has_trunk: bool,
    has_shared_number: bool,
}

fn pick<T: Copy>(random: &mut ChaCha8Rng, options: &[T]) -> T {
    *options.choose(random).expect("there are options")
}

fn fault(part: &str, at_minute: u32, duration: &str, key: &str) -> String {
    format!(
        "[[faults]]\npart = '{part}'\nat = '{at_minute} min'\nrepair-after = '{duration}'\n{key}\n"
    )
}

impl Layout {
    fn draw(random: &mut ChaCha8Rng) -> Self {
        let mut lines = vec![random.random_range(2..=4)];
        for _ in 1..random.random_range(2..=5) {
            lines.push(random.random_range(1..=4));
        }
        let link_rate = pick(random, &["128 kbit/s", "512 kbit/s", "2 Mbit/s"]);
        Self {
            lines,
            is_hylafax: random.random_bool(0.4),
            link_rate: random.random_bool(0.4).then_some(link_rate),
            has_trunk: random.random_bool(0.3),
            has_shared_number: random.random_bool(0.35),
        }
    }

    fn equipment(&self, random: &mut ChaCha8Rng) -> String {
        let mut text = format!(
            "length = '{END_HOUR} h'\nfailover = {}\nlans.a = {{}}\n\
             facsimiles.far = {{ lines = 1000, modem = '14400 V.17', ecm = true, coding = 'MMR' }}\n",
            random.random_bool(0.4)
        );
        if let Some(rate) = self.link_rate {
            let link = format!("{{ joins = ['a', 'b'], rate = '{rate}' }}");
            let _ = writeln!(text, "lans.b = {{}}\nbridges.link = {link}");
        }
        let disk = pick(random, &["20 MiB", "20 MiB", "20 MiB", "8 MiB", "4 MiB"]);
        // The slowest renderer is busy for up to half of the time.
        let rendering = if self.is_hylafax {
            "profile = 'hylafax'"
        } else {
            pick(random, &["imaging-rate = '2 Mbit/s'", "imaging-rate = '500 kbit/s'"])
        };
        let phone_number = if self.has_shared_number { ", number = 'main'" } else { "" };
        let mut names = Vec::new();
        for (index, lines) in self.lines.iter().enumerate() {
            let number = index + 1;
            let is_remote = self.link_rate.is_some() && 2 * index >= self.lines.len();
            let lan = if is_remote { "b" } else { "a" };
            let _ = writeln!(
                text,
                "servers.s{number} = {{ lan = '{lan}', lines = {lines}, disk = '{disk}', {rendering} }}\n\
                 clients.c{number} = {{ server = 's{number}'{phone_number} }}"
            );
            names.push(format!("s{number}"));
        }
        if self.has_shared_number {
            let routing = pick(random, &["ordered", "round-robin"]);
            let balancer = format!("{{ servers = {names:?}, routing = '{routing}' }}");
            let _ = writeln!(text, "load-balancers.main = {balancer}");
        }
        if self.has_trunk {
            let total_lines = f64::from(self.lines.iter().sum::<u32>());
            let channels = (total_lines * random.random_range(0.8..1.0)).round().max(2.0);
            let _ = writeln!(text, "trunks.pri.channels = {channels}");
        }
        text
    }

    /// The first server is the busiest. Traffic goes on for nine hours after the last repair.
    fn traffic(&self, random: &mut ChaCha8Rng) -> String {
        let incoming_share = pick(random, &[0.0, 0.15, 0.3, 0.45]);
        let later_factor = pick(random, &[0.6, 1.0]);
        let mut text = String::new();
        for (index, &lines) in self.lines.iter().enumerate() {
            let utilisation = random.random_range(if index == 0 { 0.55..0.8 } else { 0.1..0.55 });
            let total_rate = utilisation * f64::from(lines) * LINE_CAPACITY;
            let client = format!("c{}", index + 1);
            let outgoing = (client.as_str(), "far", total_rate * (1.0 - incoming_share));
            let incoming = ("far", client.as_str(), total_rate * incoming_share);
            for (from, to, rate) in [outgoing, incoming] {
                if rate > 0.0 {
                    let later_rate = rate * later_factor;
                    let _ = writeln!(
                        text,
                        "[[traffic]]\nfrom = '{from}'\nto = '{to}'\nstages = [\
                         {{ at = '0 h', rate = '{rate:.1} /h' }}, \
                         {{ at = '{REPAIRED_HOUR} h', rate = '{later_rate:.1} /h' }}, \
                         {{ at = '{LAST_ARRIVAL_HOUR} h', rate = '0 /h' }}]"
                    );
                }
            }
        }
        if random.random_bool(0.3) {
            let minute = random.random_range(30..=240);
            let size = random.random_range(100..=500);
            let _ = writeln!(
                text,
                "[[traffic]]\nfrom = 'c1'\nto = 'far'\nat = '{minute} min'\nbatch = {size}"
            );
        }
        text
    }

    /// Returns the parts that can fail, with the further key of each fault. `#` stands for the number of
    /// a server, and frequent faults are listed several times.
    fn possible_faults(&self) -> Vec<(&'static str, &'static str)> {
        let mut faults = vec![
            ("s#", "hangs = true"),
            ("s#.imaging", "slows-to = 0.05"),
            ("s#.imaging", "slows-to = 0.5"),
        ];
        let mut parts = vec!["s#", "s#", "s#.modem", "s#.modem", "s#.modem", "s#.line", "s#.disk"];
        parts.extend(["s#.imaging", "a", "c#", "far"]);
        if self.link_rate.is_some() {
            parts.extend(["link", "link"]);
        }
        if self.has_trunk {
            parts.extend(["pri", "pri"]);
        }
        if self.has_shared_number {
            parts.push("main");
        }
        faults.extend(parts.into_iter().map(|part| (part, "")));
        faults
    }

    fn outages(&self, random: &mut ChaCha8Rng) -> String {
        if random.random_bool(0.15) {
            return self.power_cut(random);
        }
        let mut faults = self.possible_faults();
        faults.shuffle(random);
        faults.truncate(pick(random, &[1, 1, 2]));
        let mut failed_parts = Vec::new();
        let mut text = String::new();
        for (pattern, key) in faults {
            let any_server = random.random_range(1..=self.lines.len());
            let part = pattern.replace('#', &pick(random, &[1, any_server]).to_string());
            if !failed_parts.contains(&part) {
                let duration = format!("{} min", random.random_range(90..=300));
                text += &fault(&part, random.random_range(30..=120), &duration, key);
                failed_parts.push(part);
            }
        }
        text
    }

    /// Stops all servers at once, so that all have a backlog afterwards.
    fn power_cut(&self, random: &mut ChaCha8Rng) -> String {
        let at_minute = random.random_range(30..=120);
        let duration = format!("{} min", random.random_range(90..=180));
        let servers = 1..=self.lines.len();
        servers.map(|number| fault(&format!("s{number}"), at_minute, &duration, "")).collect()
    }

    fn trivial_fault(&self, random: &mut ChaCha8Rng) -> String {
        let slow_renderer =
            |number: usize| fault(&format!("s{number}.imaging"), 60, "4 h", "slows-to = 0.9");
        match random.random_range(0..5) {
            0 | 1 => slow_renderer(1),
            2 | 3 => (1..=self.lines.len()).map(slow_renderer).collect(),
            _ => fault("s1.modem", 60, "10 s", ""),
        }
    }
}
