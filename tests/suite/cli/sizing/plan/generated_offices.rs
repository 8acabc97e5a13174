//! Every size that `plan` calls enough for a generated office is tried hour by hour, in plain runs with other seeds.

use std::fmt::Write as _;

use faxsim::scenario::{self, Overrides};
use faxsim::simulation;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;
use serde_json::Value;

use crate::cli::TestDir;
use crate::support::seeds::experiment_seeds;

/// No command gets as far as this seed.
const FIRST_RUN_SEED: u64 = 900_000_000;

/// Twice the 1 % of the default targets.
const MAX_BLOCKING: f64 = 0.02;

const HOURS: u32 = 6;

/// Returns a fraction of calls in `site` with the options `set`, pooled over plain `runs`. Voice calls are so
/// many that their runs get equal weights.
pub(super) fn pooled_value(site: &str, set: &[String], metric: &str, runs: u64) -> f64 {
    let overrides = Overrides { seed: None, set: set.to_vec() };
    let mut scenario = scenario::parse("office.toml", site, &overrides).unwrap().scenario;
    let mut sum = 0.0;
    let mut total_weight = 0.0;
    for seed in FIRST_RUN_SEED..FIRST_RUN_SEED + runs {
        scenario.seed = seed;
        let run = simulation::run(&scenario, &mut (), &mut |_| true).unwrap();
        let values = run.results(&scenario).values();
        let value_of = |name: &str| values.iter().find(|value| value.name == name).unwrap().value;
        let is_of_faxes = metric.starts_with("calls.");
        let weight = if is_of_faxes { value_of("calls.incoming.made").unwrap() } else { 1.0 };
        sum += weight * value_of(metric).unwrap_or(0.0);
        total_weight += weight;
    }
    sum / total_weight
}

struct Office {
    text: String,
    has_voice: bool,
}

/// Returns an office with a batch, voice calls or both. Callers have the same rate all day.
fn office(seed: u64) -> Office {
    let random = &mut ChaCha8Rng::seed_from_u64(seed);
    let has_batch = !seed.is_multiple_of(3);
    let has_voice = seed % 3 != 1;
    let mut text = format!(
        "policy = 'conventional'\nstart = 'Mon 08:00'\nlength = '{HOURS} h'\n\
         documents.letter = {{ pages = ['itu1'], holding-time = {{ exponential = '{} s' }} }}\n",
        random.random_range(45..100)
    );
    if has_voice {
        let load: f64 = random.random_range(2.0..10.0);
        let peak = 9 + random.random_range(0..4);
        writeln!(text,
            "[trunks.pri]\nchannels = {}\nother-traffic = [{{ at = '08:00', load = '{:.1} erlang' }}, \
             {{ at = '{peak:02}:00', load = '{load:.1} erlang' }}, {{ at = '{}:00', load = '{:.1} erlang' }}]",
            random.random_range(10..=30),
            0.5 * load,
            peak + 1,
            0.7 * load
        ).unwrap();
    }
    for server in 0..random.random_range(1..=2) {
        writeln!(
            text,
            "[servers.s{server}]\nlines = {}\ndisk = '20 GiB'\nimaging-rate = '400 Mbit/s'\n\
             [clients.c{server}]\nserver = 's{server}'",
            random.random_range(3..=10)
        )
        .unwrap();
        for ends in [format!("from = 'c{server}'"), format!("from = 'remote'\nto = 'c{server}'")] {
            let rate = random.random_range(15..60);
            writeln!(text,
                "[[traffic]]\n{ends}\nstages = [{{ at = '08:00', rate = '{rate} /h' }}, {{ at = '13:30', rate = '0 /h' }}]"
            ).unwrap();
        }
    }
    if has_batch {
        writeln!(text,
            "[[traffic]]\nname = 'mailing'\nfrom = 'c0'\nat = '{:02}:00'\nbatch = {}\ndeadline = '2 h'",
            random.random_range(9..=11),
            random.random_range(15..120)
        ).unwrap();
    }
    Office { text, has_voice }
}

/// Returns the `--set` options of each design that `plan` calls enough.
fn designs_called_enough(plan: &Value) -> Vec<Vec<String>> {
    let baseline = &plan["situations"][0];
    let mut designs = Vec::from_iter((baseline["verdict"] == "met").then(Vec::new));
    if let Some(size) = baseline["needed"]["enough"].as_u64() {
        let servers = 0..plan["servers"].as_u64().unwrap();
        designs.push(match plan["resource"].as_str() {
            Some("channels") => vec![format!("pri.channels={size}")],
            _ => servers.map(|server| format!("s{server}.lines={size}")).collect(),
        });
    }
    for advice in
        [&plan["free_change"], &plan["change_with_purchase"], &plan["designs"]["enough"][0]]
    {
        designs.extend(serde_json::from_value::<Vec<String>>(advice["set"].clone()));
    }
    designs
}

fn check_offices(seeds: std::ops::Range<u64>, runs: u64) {
    let mut checked = 0;
    let mut worst: f64 = 0.0;
    for seed in seeds.clone() {
        let Office { text, has_voice } = office(seed);
        let plan = TestDir::new(&text).faxsim("plan office.toml --json").json();
        for design in designs_called_enough(&plan) {
            // The last half hour of calls would have too few for this test.
            for hour in 0..HOURS - 1 {
                let window = [format!("warm-up={hour} h"), format!("length={} h", hour + 1)];
                let set = [&design[..], &window].concat();
                let mut blocking = 1.0 - pooled_value(&text, &set, "calls.incoming.answered", runs);
                if has_voice {
                    blocking = blocking.max(pooled_value(
                        &text,
                        &set,
                        "pri.other_traffic.blocked",
                        runs / 2,
                    ));
                }
                assert!(blocking <= MAX_BLOCKING, "seed {seed}: {blocking} with {set:?}\n{text}");
                worst = worst.max(blocking);
            }
            checked += 1;
        }
    }
    println!("{checked} designs; the highest blocking is {worst:.4}");
    assert!(checked >= seeds.count(), "only {checked} designs");
}

#[test]
#[ignore = "repeats each hour of each design in hundreds of runs"]
fn sizes_called_enough_for_one_office_hold_in_every_hour() {
    check_offices(0..1, 100);
}

mod experiments {
    use super::*;

    #[test]
    #[ignore = "takes minutes"]
    fn no_size_called_enough_blocks_twice_its_limit_in_any_hour() {
        check_offices(experiment_seeds(100..130), 400);
    }
}
