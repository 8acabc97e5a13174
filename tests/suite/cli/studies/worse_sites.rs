//! Makes generated sites worse in one respect, and checks that neither `test` nor `compare` rewards
//! that. Job logs decide which sites are worse.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs;

use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;
use serde::Deserialize;
use serde_json::Value as Json;

use super::alternatives::two_files;
use super::best;
use crate::cli::TestDir;
use crate::support::seeds::first_seed;
use crate::support::size::quick_or_full;

const ON_TIME_SECONDS: f64 = 600.0;

/// A site is worse if the share of its faxes that are on time is lower by this much.
const MIN_LOSS_OF_SHARE: f64 = 0.1;

#[derive(Clone, Debug)]
struct Fault {
    part: String,
    at_minute: u32,
    minutes_until_repair: Option<u32>,
}

/// Standalone servers, each with a client of its own.
#[derive(Clone, Debug)]
struct Site {
    minutes: u32,
    lines: Vec<u32>,
    outgoing_per_hour: u32,
    incoming_per_hour: u32,
    faults: Vec<Fault>,
}

impl Site {
    fn generate(random: &mut ChaCha8Rng) -> Self {
        let lines = random.random_range(3..=6);
        let mut site = Self {
            minutes: random.random_range(60..=300),
            lines: vec![lines; random.random_range(1..=3)],
            outgoing_per_hour: lines * random.random_range(12..=24),
            incoming_per_hour: lines * random.random_range(0..=2) * 3,
            faults: Vec::new(),
        };
        let minutes_until_repair = Some(random.random_range(10..=30));
        site.faults.push(Fault { minutes_until_repair, ..site.dead_part(random) });
        site
    }

    fn dead_part(&self, random: &mut ChaCha8Rng) -> Fault {
        let server = random.random_range(0..self.lines.len());
        let parts = [format!("s{server}"), format!("s{server}.modem"), "sip".to_owned()];
        Fault {
            part: parts.choose(random).unwrap().clone(),
            at_minute: random.random_range(5..self.minutes * 2 / 3),
            minutes_until_repair: None,
        }
    }

    fn made_worse(&self, random: &mut ChaCha8Rng) -> Self {
        let mut site = self.clone();
        match random.random_range(0..4) {
            0 => site.faults[0].minutes_until_repair = Some(random.random_range(60..=400)),
            1 => site.faults[0].minutes_until_repair = None,
            2 => site.faults.push(self.dead_part(random)),
            _ => site.lines[0] = random.random_range(1..=self.lines[0] / 2),
        }
        site
    }

    fn to_toml(&self) -> String {
        let mut text = format!(
            "policy = 'conventional'\nlength = '{} min'\ntrunks.sip.channels = 30\n\
             documents.letter = {{ pages = ['itu1'], holding-time = {{ exponential = '80 s' }} }}\n",
            self.minutes
        );
        for (server, lines) in self.lines.iter().enumerate() {
            writeln!(text, "servers.s{server}.lines = {lines}").unwrap();
            writeln!(text, "clients.c{server}.server = 's{server}'").unwrap();
        }
        for server in 0..self.lines.len() {
            let rate = self.outgoing_per_hour;
            writeln!(text, "[[traffic]]\nfrom = 'c{server}'\nrate = '{rate} /h'").unwrap();
            if self.incoming_per_hour > 0 {
                let rate = self.incoming_per_hour;
                writeln!(text, "[[traffic]]\nfrom = 'remote'\nto = 'c{server}'").unwrap();
                writeln!(text, "rate = '{rate} /h'").unwrap();
            }
        }
        for Fault { part, at_minute, minutes_until_repair } in &self.faults {
            writeln!(text, "[[faults]]\npart = '{part}'\nat = '{at_minute} min'").unwrap();
            if let Some(minutes) = minutes_until_repair {
                writeln!(text, "repair-after = '{minutes} min'").unwrap();
            }
        }
        text
    }
}

/// A row of `--fax-records`.
#[derive(Deserialize)]
struct FaxRecord {
    file: String,
    seed: u32,
    direction: String,
    outcome: String,
    offered_s: f64,
    finished_s: Option<f64>,
    accepted_s: Option<f64>,
}

impl FaxRecord {
    /// Returns the seconds until the fax was sent, or stored by the receiving server.
    fn seconds_to_destination(&self) -> Option<f64> {
        let end = match (&*self.direction, &*self.outcome) {
            ("outgoing", "delivered") => self.finished_s?,
            ("incoming", "delivered" | "unread") => self.accepted_s?,
            _ => return None,
        };
        Some(end - self.offered_s)
    }
}

fn read_records(dir: &TestDir, file: &str) -> Vec<FaxRecord> {
    let mut reader = csv::Reader::from_path(dir.path("faxes.csv")).unwrap();
    let mut records: Vec<FaxRecord> = reader.deserialize().map(Result::unwrap).collect();
    records.retain(|record| record.file.ends_with(file));
    records
}

fn share_on_time(records: &[FaxRecord]) -> f64 {
    let times = records.iter().filter_map(FaxRecord::seconds_to_destination);
    times.filter(|seconds| *seconds <= ON_TIME_SECONDS).count() as f64 / records.len() as f64
}

/// Returns limits on the outgoing delivery time that the delivered faxes in `records` miss twofold.
fn halved_limits(records: &[FaxRecord]) -> Vec<String> {
    let mut runs = BTreeMap::<u32, Vec<f64>>::new();
    for record in records.iter().filter(|record| record.direction == "outgoing") {
        if let Some(seconds) = record.seconds_to_destination() {
            runs.entry(record.seed).or_default().push(seconds);
        }
    }
    let mut sums = [0.0; 3];
    for times in runs.values_mut() {
        times.sort_by(f64::total_cmp);
        sums[0] += times.iter().sum::<f64>() / times.len() as f64;
        sums[1] += times[times.len() * 95 / 100];
        sums[2] += times[times.len() - 1];
    }
    let mut limits = Vec::new();
    for (statistic, sum) in ["mean", "p95", "max"].into_iter().zip(sums) {
        let seconds = sum / runs.len() as f64 / 2.0;
        limits.push(format!("outgoing.delivery_time.{statistic} < {seconds:.0} s"));
    }
    limits
}

/// Returns the ways in which the commands reward `new.toml`, which is worse than the `better` site.
fn wrong_answers(dir: &TestDir, better: &[FaxRecord], default_study: &Json) -> Vec<String> {
    let mut wrong = Vec::new();
    let timed_study =
        dir.faxsim("compare old.toml new.toml --metric outgoing.delivery_time.p95 --json").json();
    for (metrics, study) in [("default metrics", default_study), ("a time", &timed_study)] {
        if best(study, "variation") == ["file=new.toml"] {
            wrong.push(format!("compare prefers it by {metrics}"));
        }
    }
    if passes(dir, "undelivered == 0") {
        let mut limits = halved_limits(better);
        limits.retain(|limit| passes(dir, limit));
        wrong.extend(limits.iter().map(|limit| format!("test passes {limit}")));
    }
    wrong
}

/// Returns whether `faxsim test` accepts `claim` for `new.toml`.
fn passes(dir: &TestDir, claim: &str) -> bool {
    let site = fs::read_to_string(dir.path("new.toml")).unwrap();
    let expectation = format!("[[expect]]\nthat = '{claim}'\nreplications = 20\n");
    fs::write(dir.path("tested.toml"), site + &expectation).unwrap();
    let output = dir.faxsim("test tested.toml");
    assert!([0, 1, 5].contains(&output.code), "{output:?}");
    output.code == 0
}

#[test]
fn no_command_rewards_a_worse_site() {
    let mut remaining = quick_or_full(1, 60);
    let mut failures = Vec::new();
    let mut seed = first_seed(0);
    while remaining > 0 {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let better = Site::generate(&mut random);
        let worse = better.made_worse(&mut random);
        let dir = two_files(&better.to_toml(), &worse.to_toml());
        let study = dir.faxsim("compare old.toml new.toml --fax-records faxes.csv --json").json();
        let better_faxes = read_records(&dir, "old.toml");
        let worse_faxes = read_records(&dir, "new.toml");
        if share_on_time(&better_faxes) - share_on_time(&worse_faxes) >= MIN_LOSS_OF_SHARE {
            remaining -= 1;
            for answer in wrong_answers(&dir, &better_faxes, &study) {
                failures.push(format!("seed {seed}, {worse:?}: {answer}"));
            }
        }
        seed += 1;
    }
    println!("seeds {} to {}", first_seed(0), seed - 1);
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// The two designs are mirror images, so they are equally good although each run differs.
#[test]
#[ignore = "needs 40 sites to tell a rate of winners"]
fn equal_designs_seldom_get_a_winner() {
    const MAX_WINNERS: usize = 4;
    let first = first_seed(0);
    let mut winners = Vec::new();
    for seed in first..first + 40 {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let mut site = Site::generate(&mut random);
        site.lines = vec![site.lines[0], site.lines[0] - 1];
        site.faults[0].part = ["s0", "s0.modem"].choose(&mut random).unwrap().to_string();
        let mut mirrored = site.clone();
        mirrored.lines.reverse();
        mirrored.faults[0].part = site.faults[0].part.replace("s0", "s1");
        let dir = two_files(&site.to_toml(), &mirrored.to_toml());
        let study = dir.faxsim("compare old.toml new.toml --json").json();
        if best(&study, "variation").len() == 1 {
            winners.push(seed);
        }
    }
    println!("winners with the seeds {winners:?}");
    assert!(winners.len() <= MAX_WINNERS, "{winners:?}");
}
