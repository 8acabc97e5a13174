//! Plants a fault, a bottleneck or both on generated sites, and checks the causes that `run` states. Each is
//! removed again with `--set`, in runs with other seeds.

use std::fmt::Write as _;

use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;
use serde_json::Value;

use crate::cli::TestDir;
use crate::support::seeds::experiment_seeds;

const OTHER_SEEDS: [u64; 5] = [900_001, 900_011, 900_021, 900_031, 900_041];
const BOTTLENECKS: [&str; 7] =
    ["lines", "channels", "disk", "rendering", "call_rate", "batch", "voice"];
const FAULTS: [&str; 8] = ["a", "b", "a.modem", "b.disk", "a.imaging", "sip", "wan", "drain"];

/// A site, and the kinds of cause that are planted in it.
struct Site {
    text: String,
    planted: Vec<&'static str>,
}

/// Returns the same site for the same `seed`, but without any `cured` cause.
fn generate(seed: u64, cured: &str) -> Site {
    let random = &mut ChaCha8Rng::seed_from_u64(seed);
    let bottleneck = *BOTTLENECKS.choose(random).unwrap();
    let part = *FAULTS.choose(random).unwrap();
    let failure = if part == "drain" { "drain" } else { "fault" };
    let mut planted = match seed % 4 {
        0 => vec![failure],
        1 => vec![bottleneck],
        _ => vec![failure, bottleneck],
    };
    planted.retain(|kind| *kind != cured);
    let [sent, received]: [u32; 2] = [random.random_range(80..200), random.random_range(30..120)];
    // A bottleneck has this percentage of what the mean load needs. Calls take 90 s.
    let share: u32 = random.random_range(55..100);
    let erlangs = (sent + received) / 40;
    let size =
        |kind, short: u32, enough| if planted.contains(&kind) { short.max(1) } else { enough };
    let mut text = format!(
        "policy = '{}'\nfailover = {}\nstart = 'Wed 08:00'\nlength = '6 h'\nlate-after = '20 min'\n\
         lans = {{ east.rate = '1 Gbit/s', west.rate = '1 Gbit/s' }}\nbridges.wan.joins = ['east', 'west']\n\
         load-balancers.main.servers = ['a', 'b']\nequipment = '1993'\n\
         facsimiles.remote = {{ lines = 1000, modem = '9600 V.29', ecm = false }}\n\
         documents.letter = {{ pages = ['itu1'], count = 2, resolution = 'fine', holding-time = {{ exponential = '90 s' }} }}\n\
         [trunks.sip]\nchannels = {}\nmax-calls-per-minute = {}\nother-traffic = '{} erlang'\n",
        ["conventional", "patent", "hardened", "shared-queue"].choose(random).unwrap(),
        random.random_bool(0.6),
        size("channels", erlangs * share / 100, 2 * erlangs + 10),
        size("call_rate", sent * share / 6_000, 1_000),
        size("voice", random.random_range(25..70), 0),
    );
    let number = if random.random_bool(0.6) { "number = 'main'" } else { "" };
    for (name, lan) in [("a", "east"), ("b", "west")] {
        writeln!(
            text,
            "[servers.{name}]\nlan = '{lan}'\nlines = {}\ndisk = '{} KiB'\nlow-water = '50 KiB'\nimaging-rate = '{} kbit/s'\n\
             [clients.{name}-desk]\nserver = '{name}'\nlan = 'east'\n{number}",
            size("lines", erlangs * share / 200, erlangs + 4),
            size("disk", 1_100 + 2 * share, 20_000_000),
            size("rendering", sent * share / 100, 50_000),
        )
        .unwrap();
    }
    let at = random.random_range(30..180);
    let minutes = random.random_range(20..150);
    writeln!(
        text,
        "[[traffic]]\nname = 'sent'\nrate = '{sent} /h'\n[[traffic]]\nname = 'received'\nfrom = 'remote'\nrate = '{received} /h'\nredials = {}\n\
         [[traffic]]\nname = 'mailing'\nfrom = 'a-desk'\nat = '{} min'\nbatch = {}\nactive = {}",
        random.random_range(0..4), random.random_range(30..180), random.random_range(250..600), planted.contains(&"batch"),
    )
    .unwrap();
    if planted.contains(&"drain") {
        writeln!(text, "[[drains]]\nserver = 'a'\nat = '{at} min'\nfor = '{minutes} min'").unwrap();
    } else if planted.contains(&"fault") {
        writeln!(
            text,
            "[[faults]]\npart = '{part}'\nat = '{at} min'\nrepair-after = '{minutes} min'"
        )
        .unwrap();
    }
    Site { text, planted }
}

fn items(value: &Value) -> impl Iterator<Item = &Value> + Clone {
    value.as_array().unwrap().iter()
}

/// Returns the values of `--set` with which a user would make `change`.
fn options_for(change: &Value) -> Vec<String> {
    let names = items(&change["names"]).map(|name| name.as_str().unwrap());
    let key = match change["kind"].as_str().unwrap() {
        "setting" => return names.map(str::to_owned).collect(),
        "fault" | "drain" | "batch" => {
            return names.map(|name| format!("{name}.active=false")).collect();
        }
        "voice" => "other-traffic=0 erlang",
        "call_rate" => "max-calls-per-minute=100000",
        "rendering" => "imaging-rate=1 Gbit/s",
        "network" => "rate=100 Gbit/s",
        "far_end" => "lines=10000",
        "lines" => "lines=200",
        "channels" => "channels=500",
        "disk" => "disk=1000 GiB",
        other => panic!("no site has {other}"),
    };
    items(&change["parts"])
        .map(|part| format!("{}.{key}", part.as_str().unwrap().split('.').next().unwrap()))
        .collect()
}

fn observe(dir: &TestDir, seed: u64, set: &[String]) -> Value {
    let command = format!("run office.toml --json --causes none --seed {seed}");
    dir.run(command.split(' ').chain(set.iter().flat_map(|option| ["--set", option]))).json()
}

/// Counts the harmed faxes of a `run`, or only those with which an `effect` deals.
fn harmed(run: &Value, effect: Option<&Value>) -> i64 {
    let mut count = 0;
    for harm in items(&run["harms"]) {
        let kind = harm["kind"].as_str().unwrap();
        let kind =
            if ["lost", "failed", "rejected"].contains(&kind) { "undelivered" } else { kind };
        if effect
            .is_none_or(|effect| effect["harm"] == kind && effect["direction"] == harm["direction"])
        {
            count += harm["count"].as_i64().unwrap();
        }
    }
    count
}

fn helpful_effects(rerun: &Value) -> impl Iterator<Item = &Value> {
    items(&rerun["effects"]).filter(|effect| effect["verdict"] == "helps")
}

/// Returns whether the changes of `rerun` remove half of what it claims, on average over the `unchanged` runs.
fn holds(dir: &TestDir, rerun: &Value, unchanged: &[Value]) -> bool {
    let set: Vec<_> = items(&rerun["changes"]).flat_map(options_for).collect();
    let mut claimed = 0;
    let mut removed = 0;
    for (seed, before) in OTHER_SEEDS.into_iter().zip(unchanged) {
        let after = observe(dir, seed, &set);
        for effect in helpful_effects(rerun) {
            claimed += effect["before"].as_i64().unwrap() - effect["after"].as_i64().unwrap();
            removed += harmed(before, Some(effect)) - harmed(&after, Some(effect));
        }
    }
    2 * removed >= claimed
}

fn check_stated_causes(count: u64) {
    let mut stated = 0;
    let mut harmful = 0;
    let mut refuted = Vec::new();
    let mut unnamed = Vec::new();
    for seed in experiment_seeds(0..count) {
        let site = generate(seed, "");
        let dir = TestDir::new(&site.text);
        let run = dir.faxsim(&format!("run office.toml --json --seed {seed}")).json();
        let causes =
            items(&run["causes"]["reruns"]).filter(|rerun| helpful_effects(rerun).next().is_some());
        let unchanged = OTHER_SEEDS.map(|other| observe(&dir, other, &[]));
        for rerun in causes.clone() {
            stated += 1;
            if !holds(&dir, rerun, &unchanged) {
                refuted.push(format!("site {seed} {:?}: {rerun}", site.planted));
            }
        }
        let mut sizes = Vec::new();
        for &kind in &site.planted {
            let cured = observe(&TestDir::new(&generate(seed, kind).text), seed, &[]);
            sizes.push((harmed(&run, None) - harmed(&cured, None), kind));
        }
        if let Some((size @ 10.., kind)) = sizes.into_iter().max() {
            harmful += 1;
            if !causes
                .flat_map(|rerun| items(&rerun["changes"]))
                .any(|change| change["kind"] == kind)
            {
                unnamed.push(format!("site {seed}: {kind} harms {size}; {}", run["causes"]));
            }
        }
    }
    println!("{} of {stated} causes refuted:\n{}", refuted.len(), refuted.join("\n"));
    println!("{} of {harmful} largest causes not named:\n{}", unnamed.len(), unnamed.join("\n"));
    assert!(2 * harmful as u64 >= count);
    assert!(20 * refuted.len() <= stated && 20 * unnamed.len() <= harmful);
}

#[test]
#[ignore = "makes hundreds of runs"]
fn stated_causes_hold_on_a_few_sites() {
    check_stated_causes(8);
}

mod experiments {
    use super::*;

    #[test]
    #[ignore = "takes minutes"]
    fn stated_causes_hold_with_other_seeds_and_include_the_largest_planted_one() {
        check_stated_causes(200);
    }
}
