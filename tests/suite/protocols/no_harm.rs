//! Load sharing and replication do no harm. On generated sites with paired traffic, without a fault
//! and with each single failure:
//!
//! - `hardened` is not clearly worse than both `conventional` and `patent`;
//! - two copies with `accept-one-copy` are not clearly worse than one.
//!
//! There is one trade-off: a line that sends a peer's fax cannot answer a caller. Every case is
//! first judged without it. At most a tenth may need one of three conditions, which excuse callers:
//!
//! - They ring before a batch is sent. Load sharing must also end the batch over a minute sooner than
//!   each baseline, or deliver more of it. The faxes that queue up during an outage are a batch too,
//!   so repairs come after the last caller.
//! - Lines are so short that `ideal-pool`, which wastes none, blocks as many.
//! - Both baselines keep lines free by leaving faxes until the callers have gone. Each fax that
//!   `hardened` sends meanwhile, beyond those of the better baseline, excuses one caller. This is no
//!   excuse for a second copy.
//!
//! An outgoing fax may also wait for as long as lines are kept for callers, if the baseline keeps none, and clearly
//! fewer faxes are then undelivered. The sites have no slow links or disks, no drains, and no batch for a number
//! with one line. `hard_days` holds every
//! policy to three laws on such stressed sites.

mod hard_cases;
mod hard_days;
mod stressed_sites;

use std::fmt::Write;
use std::ops::Range;

use faxsim::scenario::{self, Overrides};
use faxsim::simulation;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

use crate::support::seeds::experiment_seeds;
use crate::support::size::quick_or_full;

/// Harm in the first run counts if new seeds confirm it. Among thousands of cases, twenty runs alone
/// would show a difference of 10 % by chance.
const SCREENING_SEEDS: Range<u64> = 1..2;
const CONFIRMING_SEEDS: Range<u64> = 100..120;
const DECIDING_SEEDS: Range<u64> = 1_000..1_100;
const STAGES: [Range<u64>; 3] = [SCREENING_SEEDS, CONFIRMING_SEEDS, DECIDING_SEEDS];

const ALL_CALLERS: f64 = f64::INFINITY;
/// The default of `late-after`, which these sites keep.
const LATE_AFTER_MINUTES: f64 = 30.0;

const CONVENTIONAL: &[&str] = &["policy=conventional"];
const PATENT: &[&str] = &["policy=patent"];
const IDEAL_POOL: &[&str] = &["policy=ideal-pool"];
const ONE_COPY: &[&str] = &["policy=hardened"];
const TWO_COPIES: &[&str] =
    &["policy=hardened", "settings.hardened.copies=2", "settings.hardened.accept-one-copy=true"];

struct Site {
    text: String,
    /// The parts to fail, one of each kind. The first server has the heavy sender, if there is one.
    parts: Vec<String>,
    has_callers_during_batch: bool,
}

impl Site {
    fn generate(seed: u64) -> Self {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let servers = random.random_range(2..=12);
        let lines = random.random_range(2..=6);
        let text = format!(
            "length = '12 h'\nfailover = {}\n\
             facsimiles.far = {{ lines = 1000, ecm = {}, modem = '14400 V.17' }}\n\
             documents.letter = {{ pages = ['itu1', 'itu4'], count = {{ uniform = [1, 3] }} }}\n\
             lans.campus.rate = '1 Gbit/s'\n",
            random.random_bool(0.7),
            random.random_bool(0.7),
        );
        let mut site = Self { text, parts: vec!["campus".into()], has_callers_during_batch: false };
        site.add_servers(&mut random, servers, lines);
        site.add_traffic(&mut random, servers * lines);
        site
    }

    fn add_servers(&mut self, random: &mut ChaCha8Rng, servers: u32, lines: u32) {
        let names: Vec<_> = (1..=servers).map(|number| format!("s{number}")).collect();
        let (east, west) = names.split_at(names.len() / 2);
        let rooms = if random.random_bool(0.5) {
            vec![("east", east), ("west", west)]
        } else {
            vec![("campus", &names[..])]
        };
        let has_trunks = random.random_bool(0.5);
        for (room, members) in rooms {
            if room != "campus" {
                let _ = writeln!(
                    self.text,
                    "lans.{room}.rate = '1 Gbit/s'\n\
                     bridges.{room}-link = {{ joins = ['{room}', 'campus'], rate = '1 Gbit/s' }}\n\
                     failure-domains.{room}-room.parts = {members:?}"
                );
                self.parts.extend(["", "-link", "-room"].map(|suffix| format!("{room}{suffix}")));
            }
            if has_trunks {
                let channels = lines * members.len() as u32;
                let trunk = format!("{{ channels = {channels}, servers = {members:?} }}");
                let _ = writeln!(self.text, "trunks.{room}-trunk = {trunk}");
                self.parts.push(format!("{room}-trunk"));
            }
            for name in members {
                let _ = writeln!(
                    self.text,
                    "servers.{name} = {{ lan = '{room}', lines = {lines}, disk = '20 GiB', \
                     imaging-rate = '400 Mbit/s' }}"
                );
            }
        }
        let routing = ["round-robin", "ordered"][random.random_range(0..2)];
        let _ = writeln!(
            self.text,
            "load-balancers.main = {{ servers = {names:?}, routing = '{routing}' }}"
        );
        let number = if random.random_bool(0.7) { ", number = 'main'" } else { "" };
        for name in &names {
            let client = format!("{{ lan = 'campus', server = '{name}'{number} }}");
            let _ = writeln!(self.text, "clients.pc-{name} = {client}");
        }
        for server in ["s1", &west[0]] {
            let kinds = ["", ".modem", ".disk", ".imaging", ".line"];
            self.parts.extend(kinds.map(|kind| format!("{server}{kind}")));
        }
    }

    /// Adds an hour of traffic. A line carries about 50 faxes an hour.
    fn add_traffic(&mut self, random: &mut ChaCha8Rng, total_lines: u32) {
        let steady = |per_line: u32| {
            let rate = per_line * total_lines;
            format!(
                "stages = [{{ at = '0 s', rate = '{rate} /h' }}, {{ at = '1 h', rate = '0 /h' }}]"
            )
        };
        let load = random.random_range(8..=22);
        let (outgoing, is_batch) = match random.random_range(0..3) {
            0 => (steady(load), false),
            1 => (format!("from = 'pc-s1'\n{}", steady(load)), false),
            _ => (format!("from = 'pc-s1'\nat = '10 s'\nbatch = {}", load * total_lines), true),
        };
        let _ = writeln!(self.text, "[[traffic]]\nto = 'far'\n{outgoing}");
        self.has_callers_during_batch = is_batch && random.random_bool(0.15);
        if !is_batch || self.has_callers_during_batch {
            let incoming = steady(random.random_range(3..=10));
            let redials = random.random_range(0..=2);
            let _ =
                writeln!(self.text, "[[traffic]]\nfrom = 'far'\nredials = {redials}\n{incoming}");
        }
    }

    fn with_failure(&self, part: Option<&String>) -> String {
        let fault = part.map(|part| {
            format!("[[faults]]\npart = '{part}'\nat = '5 min'\nrepair-after = '70 min'\n")
        });
        self.text.clone() + &fault.unwrap_or_default()
    }
}

/// Means over several runs.
#[derive(Clone, Copy, Debug, Default)]
struct Service {
    offered_outgoing: f64,
    sent: f64,
    undelivered_outgoing: f64,
    undelivered: f64,
    callers: f64,
    blocked_callers: f64,
    /// The longest time that an outgoing fax took.
    backlog_minutes: f64,
    /// The longest time for which an outgoing fax leaves idle lines to callers.
    yielding_minutes: f64,
}

fn measure(text: &str, policy: &[&str], seeds: Range<u64>) -> Service {
    let set = policy.iter().map(ToString::to_string).collect();
    let loaded = scenario::parse("site.toml", text, &Overrides { seed: None, set });
    let mut scenario = loaded.unwrap_or_else(|error| panic!("{error}\n{text}")).scenario;
    let mut service = Service::default();
    let runs = (seeds.end - seeds.start) as f64;
    if policy.contains(&ONE_COPY[0]) {
        // `hardened` keeps lines for callers until a fax is overdue, which is after a quarter of its time limit
        // (docs/policies.md, "Lines for callers").
        service.yielding_minutes = LATE_AFTER_MINUTES / 4.0;
    }
    for seed in seeds {
        scenario.seed = seed;
        let run = simulation::run(&scenario, &mut (), &mut |_| true).expect("the run ends");
        let metrics = run.results(&scenario).values();
        let value = |name: &str| {
            let metric = metrics.iter().find(|metric| metric.name == name);
            metric.expect("the metric exists").value.unwrap_or_default()
        };
        service.offered_outgoing += value("outgoing.offered") / runs;
        service.sent += value("outgoing.delivered") / runs;
        service.undelivered_outgoing +=
            (value("outgoing.offered") - value("outgoing.delivered")) / runs;
        service.undelivered += (value("offered") - value("delivered")) / runs;
        service.callers += value("calls.incoming.made") / runs;
        service.blocked_callers +=
            value("calls.incoming.made") * (1.0 - value("calls.incoming.answered")) / runs;
        service.backlog_minutes += value("outgoing.delivery_time.max") / 60.0 / runs;
    }
    service
}

/// "Clearly" is over 10 %, and over one fax, call or minute.
fn is_clearly_above(value: f64, baseline: f64) -> bool {
    value > baseline * 1.1 && value > baseline + 1.0
}

impl Service {
    /// Returns the respects in which this is clearly worse than `baseline`.
    fn harms(self, baseline: Self, excused_callers: f64) -> [bool; 3] {
        let saves_faxes = is_clearly_above(baseline.undelivered, self.undelivered);
        let minutes_for_callers = if saves_faxes {
            (self.yielding_minutes - baseline.yielding_minutes).max(0.0)
        } else {
            0.0
        };
        // Losing a backlog is not clearing it.
        let is_slower =
            is_clearly_above(self.backlog_minutes - minutes_for_callers, baseline.backlog_minutes)
                && baseline.undelivered_outgoing < baseline.offered_outgoing / 10.0
                && !is_clearly_above(baseline.undelivered_outgoing, self.undelivered_outgoing);
        let sends_fewer =
            is_clearly_above(self.undelivered_outgoing, baseline.undelivered_outgoing);
        [
            is_clearly_above(self.undelivered - excused_callers, baseline.undelivered)
                || excused_callers > 0.0 && sends_fewer,
            is_clearly_above(self.blocked_callers - excused_callers, baseline.blocked_callers),
            is_slower,
        ]
    }
}

/// The blocked callers that do not count as harm.
#[derive(Clone, Copy)]
enum Excuse {
    Callers(f64),
    Batch,
}

/// Describes the harm if `policy` is clearly worse than all `baselines` in one respect.
fn find_harm(
    text: &str,
    policy: &[&str],
    baselines: &[&[&str]],
    excuse: Excuse,
    stages: &[Range<u64>],
) -> Option<String> {
    let mut harms = [true; 3];
    let mut description = String::new();
    for seeds in stages {
        let service = measure(text, policy, seeds.clone());
        let excused_callers = match excuse {
            Excuse::Callers(callers) => callers,
            Excuse::Batch => callers_during_batch(text, policy, seeds, service),
        };
        description = format!("{service:.1?}");
        for baseline in baselines {
            let other = measure(text, baseline, seeds.clone());
            for (is_harmed, is_worse) in harms.iter_mut().zip(service.harms(other, excused_callers))
            {
                *is_harmed &= is_worse;
            }
            if !harms.contains(&true) {
                return None;
            }
            let _ = write!(description, ", but {} has {other:.1?}", baseline[0]);
        }
    }
    Some(description)
}

fn is_short_of_lines(text: &str, policy: &[&str]) -> bool {
    let [hardened, ideal] =
        [policy, IDEAL_POOL].map(|policy| measure(text, policy, CONFIRMING_SEEDS).blocked_callers);
    ideal > 1.0 && !is_clearly_above(hardened, ideal)
}

/// Returns the outgoing faxes that `hardened` sends while callers ring, beyond those of either baseline.
fn additional_faxes(text: &str) -> f64 {
    let [hardened, patent, conventional] = [ONE_COPY, PATENT, CONVENTIONAL]
        .map(|policy| measure(text, &[policy, &["length=1h"]].concat(), CONFIRMING_SEEDS).sent);
    (hardened - patent.max(conventional)).max(0.0)
}

/// Returns the calls that ring until `policy` has sent the batch, unless load sharing gains nothing.
fn callers_during_batch(text: &str, policy: &[&str], seeds: &Range<u64>, service: Service) -> f64 {
    let is_beaten = |baseline| {
        let other = measure(text, baseline, seeds.clone());
        other.backlog_minutes > service.backlog_minutes + 1.0
            || other.undelivered_outgoing > service.undelivered_outgoing + 1.0
    };
    if policy == ONE_COPY && !(is_beaten(PATENT) && is_beaten(CONVENTIONAL)) {
        return 0.0;
    }
    let length = format!("length={}min", service.backlog_minutes.ceil());
    measure(text, &[policy, &[&length]].concat(), seeds.clone()).callers
}

/// Describes the harm that none of the three conditions excuses.
fn find_unexcused_harm(
    site: &Site,
    text: &str,
    policy: &[&str],
    baselines: &[&[&str]],
) -> Option<String> {
    if site.has_callers_during_batch {
        find_harm(text, policy, baselines, Excuse::Batch, &STAGES)?;
    }
    let callers = if is_short_of_lines(text, policy) {
        ALL_CALLERS
    } else if policy == ONE_COPY {
        additional_faxes(text)
    } else {
        0.0
    };
    find_harm(text, policy, baselines, Excuse::Callers(callers), &STAGES)
}

/// Returns the share of the cases that need the trade-off.
fn assert_no_harm(seeds: Range<u64>, policy: &[&str], baselines: &[&[&str]]) -> f64 {
    let mut cases = 0;
    let mut excused = 0;
    let mut harmed = 0;
    let mut batch_cases = 0;
    let mut excused_batches = 0;
    for seed in seeds {
        let site = Site::generate(seed);
        for part in [None].into_iter().chain(site.parts.iter().map(Some)) {
            let text = site.with_failure(part);
            cases += 1;
            batch_cases += u32::from(site.has_callers_during_batch);
            // Batches are slow to run, so harm in the first run already counts against the tenth.
            let stages = if site.has_callers_during_batch { &STAGES[..1] } else { &STAGES[..] };
            if find_harm(&text, policy, baselines, Excuse::Callers(0.0), stages).is_none() {
                continue;
            }
            excused += 1;
            excused_batches += u32::from(site.has_callers_during_batch);
            if let Some(harm) = find_unexcused_harm(&site, &text, policy, baselines) {
                harmed += 1;
                println!("# site {seed}, failure of {part:?}: {harm}\n{text}");
            }
        }
    }
    println!("# {cases} cases, {excused} with the trade-off, {harmed} harmed");
    println!("# {batch_cases} have callers during a batch, {excused_batches} with the trade-off");
    assert_eq!(harmed, 0);
    f64::from(excused) / f64::from(cases)
}

const MANY_SITES: Range<u64> = 90_000..90_300;

#[test]
fn load_sharing_does_no_harm() {
    assert_no_harm(0..quick_or_full(1, 10), ONE_COPY, &[PATENT, CONVENTIONAL]);
}

mod experiments {
    use super::*;

    #[test]
    fn second_copy_does_no_harm() {
        assert_no_harm(experiment_seeds(0..quick_or_full(1, 10)), TWO_COPIES, &[ONE_COPY]);
    }

    #[test]
    #[ignore = "slow"]
    fn load_sharing_does_no_harm_on_many_sites() {
        assert!(
            assert_no_harm(experiment_seeds(MANY_SITES), ONE_COPY, &[PATENT, CONVENTIONAL]) <= 0.1
        );
    }

    #[test]
    #[ignore = "slow"]
    fn second_copy_does_no_harm_on_many_sites() {
        assert!(assert_no_harm(experiment_seeds(MANY_SITES), TWO_COPIES, &[ONE_COPY]) <= 0.1);
    }
}
