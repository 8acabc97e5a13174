//! Holds the ranking and the gate against `tests/references/ranking/ranking_reference.py`, on generated sites. The same oracle
//! judges further runs, to measure how often a verdict is wrong.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::fs;

use rand::seq::{IndexedRandom as _, SliceRandom as _};
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;
use serde::Deserialize;
use serde_json::Value as Json;

use crate::cli::TestDir;
use crate::support::doc_figures::check_experiment;
use crate::support::repository;
use crate::support::seeds::{experiment_seeds, first_seed};
use crate::support::size::quick_or_full;

const POLICIES: [&str; 7] = [
    "conventional",
    "patent",
    "hardened",
    "ranked",
    "static-proxy",
    "ordered-list",
    "shared-queue",
];

/// Returns an office of two to four unevenly loaded servers. Odd seeds give parts that fail at random.
pub(super) fn generate_site(seed: u64, random: &mut ChaCha8Rng) -> String {
    let mut text = "policy = 'conventional'\nlength = '8 h'\nlate-after = '20 min'\n".to_owned();
    if random.random_bool(0.25) {
        text += "targets = ['outgoing.within(5 min) >= 90 %', 'outgoing.delivery_time.mean <= 3 min']\n";
    }
    text += "documents.letter = { pages = ['itu1'], holding-time = { exponential = '70 s' } }\n";
    let mut sources = String::new();
    let servers = random.random_range(2..=4);
    for server in 0..servers {
        let lines = random.random_range(1..=4);
        writeln!(text, "servers.s{server} = {{ lines = {lines}, disk = '2 GiB' }}").unwrap();
        writeln!(text, "clients.c{server}.server = 's{server}'").unwrap();
        let rate = lines * random.random_range(2..=12);
        writeln!(sources, "[[traffic]]\nfrom = 'c{server}'").unwrap();
        if random.random_bool(0.4) {
            let peak = 3 * rate;
            writeln!(
                sources,
                "stages = [{{ at = '0 s', rate = '{rate} /h' }}, {{ at = '2 h', rate = '{peak} /h' }}, \
                 {{ at = '4 h', rate = '{rate} /h' }}]"
            )
            .unwrap();
        } else {
            writeln!(sources, "rate = '{rate} /h'").unwrap();
        }
        if random.random_bool(0.4) {
            let rate = random.random_range(1..=2 * lines);
            writeln!(sources, "[[traffic]]\nfrom = 'remote'\nto = 'c{server}'\nrate = '{rate} /h'")
                .unwrap();
        }
    }
    if random.random_bool(0.25) {
        let batch = random.random_range(10..=40);
        writeln!(sources, "[[traffic]]\nfrom = 'c0'\nat = '1 h'\nbatch = {batch}").unwrap();
    }
    text += &sources;
    for server in 0..servers {
        let part = format!("s{server}{}", ["", ".modem"].choose(random).unwrap());
        if seed % 2 == 1 {
            let hours = random.random_range(20..=120);
            let minutes = random.random_range(20..=120);
            writeln!(text, "[[faults]]\npart = '{part}'\nmean-time-to-failure = '{hours} h'")
                .unwrap();
            writeln!(text, "mean-time-to-repair = '{minutes} min'").unwrap();
        } else if random.random_bool(0.2) {
            let minutes = random.random_range(10..=60);
            writeln!(
                text,
                "[[faults]]\npart = '{part}'\nat = '3 h'\nrepair-after = '{minutes} min'"
            )
            .unwrap();
        }
    }
    text
}

fn choose_policies(count: usize, random: &mut ChaCha8Rng) -> Vec<&'static str> {
    let mut policies = POLICIES.to_vec();
    policies.shuffle(random);
    policies.truncate(count);
    policies
}

#[derive(Debug, Deserialize)]
struct OracleWin {
    winner: String,
    loser: String,
    metric: String,
    is_sure: bool,
}

#[derive(Debug, Deserialize)]
struct OracleGate {
    own: String,
    baseline: String,
    exit_code: i32,
    /// In thresholds.
    largest_setback: f64,
}

#[derive(Debug, Deserialize)]
struct Oracle {
    places: BTreeMap<String, u64>,
    best: BTreeSet<String>,
    is_undecided: bool,
    wins: Vec<OracleWin>,
    gates: Vec<OracleGate>,
}

impl Oracle {
    /// Judges the runs in a `folder` of `dir`, from the replication `first_run` on.
    fn of(dir: &TestDir, folder: &str, first_run: u32) -> Self {
        let script = repository().join("tests/references/ranking/ranking_reference.py");
        let arguments = [script.to_str().unwrap(), folder, &first_run.to_string()];
        let output = dir.command_for("python3", arguments).output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        serde_json::from_slice(&output.stdout).unwrap()
    }

    fn win(&self, winner: &str, loser: &str) -> Option<&OracleWin> {
        self.wins.iter().find(|win| win.winner == winner && win.loser == loser)
    }

    /// Returns the exit code of a gate that holds all other alternatives against `baseline`.
    fn exit_code(&self, baseline: &str) -> i32 {
        let gates = self.gates.iter().filter(|gate| gate.baseline == baseline);
        most_alarming(&gates.map(|gate| gate.exit_code).collect::<Vec<_>>())
    }
}

fn most_alarming(exit_codes: &[i32]) -> i32 {
    [1, 4, 5].into_iter().find(|code| exit_codes.contains(code)).unwrap_or(0)
}

/// Checks one ranking of `compare --json`. The field `key` names its alternatives.
fn assert_agrees(ranking: &Json, key: &str, oracle: &Oracle, site: &str) {
    let name = |alternative: &Json| alternative[key].as_str().unwrap().to_owned();
    let list = |field: &str| ranking[field].as_array().unwrap();
    let context = format!("{site}\n{ranking:#}\n{oracle:#?}");
    let places = list("places").iter().map(|row| (name(row), row["place"].as_u64().unwrap()));
    assert_eq!(places.collect::<BTreeMap<_, _>>(), oracle.places, "{context}");
    assert_eq!(list("best").iter().map(name).collect::<BTreeSet<_>>(), oracle.best, "{context}");
    assert_eq!(!list("undecided").is_empty(), oracle.is_undecided, "{context}");
    for step in list("places").windows(2) {
        let win = oracle.win(&name(&step[0]), &name(&step[1]));
        assert_eq!(step[1]["reason"]["metric"].as_str(), win.map(|win| &*win.metric), "{context}");
        assert_eq!(step[1]["sure"], win.is_some_and(|win| win.is_sure), "{context}");
    }
    assert_eq!(list("behind").len() + oracle.best.len(), oracle.places.len(), "{context}");
    for row in list("behind") {
        let win = oracle.win(&name(&row["against"]), &name(row));
        assert!(win.is_some_and(|win| win.is_sure && row["metric"] == win.metric), "{context}");
    }
}

#[test]
fn ranking_and_gate_agree_with_the_oracle() {
    let first = first_seed(0);
    for seed in first..first + quick_or_full(3, 80) {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let site = generate_site(seed, &mut random);
        let dir = TestDir::new(&site);
        let (subject, key, baseline) = if seed % 3 == 2 {
            let larger =
                site.replacen("lines = 1", "lines = 2", 1).replacen("lines = 3", "lines = 4", 1);
            fs::write(dir.path("larger.toml"), larger).unwrap();
            fs::write(dir.path("sharing.toml"), site.replace("conventional", "hardened")).unwrap();
            ("larger.toml office.toml sharing.toml".to_owned(), "variation", "file=larger.toml")
        } else {
            let policies = choose_policies(random.random_range(2..=5), &mut random);
            (format!("office.toml --policy {}", policies.join(",")), "policy", policies[0])
        };
        let runs = random.random_range(4..=quick_or_full(8, 30));
        let output = dir.faxsim(&format!(
            "compare {subject} --replications {runs} --out study --json --fail-if-worse"
        ));
        let study: Json = serde_json::from_str(&output.stdout).expect(&output.stderr);
        let oracle = Oracle::of(&dir, "study", 1);
        assert_agrees(&study["rankings"][0], key, &oracle, &site);
        let mut codes = vec![oracle.exit_code(baseline)];
        if dir.path("study/forced-faults").exists() {
            codes.push(Oracle::of(&dir, "study/forced-faults", 1).exit_code(baseline));
        }
        assert_eq!(output.code, most_alarming(&codes), "{site}\n{}\n{oracle:#?}", output.stderr);
    }
}

/// The most runs that `compare` makes by itself. The later ones are the independent check.
const OWN_RUNS: u32 = 200;
const CHECKING_RUNS: u32 = 400;

/// The verdicts of `compare`, against those of the checking runs.
#[derive(Default)]
struct Tally {
    studies: u32,
    study_runs: u64,
    undecided: u32,
    sole_winners: u32,
    /// The sole winners that another policy significantly beats.
    overturned: u32,
    /// The sole winners that another policy beats by the means, significantly or not.
    beaten: u32,
    /// The exit codes of the gate.
    clear_regressions: Vec<i32>,
    harmless_changes: Vec<i32>,
}

impl Tally {
    fn add_study(&mut self, dir: &TestDir, policies: &[&str], truth: &Oracle) {
        let study = dir
            .faxsim(&format!("compare office.toml --policy {} --json", policies.join(",")))
            .json();
        let ranking = &study["rankings"][0];
        self.studies += 1;
        self.study_runs += ranking["replications"].as_u64().unwrap();
        if !ranking["undecided"].as_array().unwrap().is_empty() {
            self.undecided += 1;
        } else if let [winner] = &ranking["best"].as_array().unwrap()[..] {
            let winner = winner["policy"].as_str().unwrap();
            let defeats: Vec<_> =
                policies.iter().filter_map(|rival| truth.win(rival, winner)).collect();
            self.sole_winners += 1;
            self.overturned += u32::from(defeats.iter().any(|win| win.is_sure));
            self.beaten += u32::from(!defeats.is_empty());
        }
    }

    fn add_gate(&mut self, dir: &TestDir, truth: &OracleGate, seed: u64) {
        let codes = match truth.exit_code {
            1 if truth.largest_setback >= 3.0 => &mut self.clear_regressions,
            0 if truth.largest_setback < 0.5 => &mut self.harmless_changes,
            _ => return,
        };
        let OracleGate { own, baseline, .. } = truth;
        let output =
            dir.faxsim(&format!("compare office.toml --policy {baseline},{own} --fail-if-worse"));
        if output.code != truth.exit_code {
            println!("seed {seed}, {truth:?}: {}", output.stderr);
        }
        codes.push(output.code);
    }

    fn table(&self) -> String {
        let mut table = "| Verdict | Cases | Wrong | Undecided |\n|---|--:|--:|--:|\n".to_owned();
        let Self { studies, sole_winners, overturned, beaten, undecided, .. } = self;
        let mean_runs = self.study_runs / u64::from(*studies);
        writeln!(table, "| A study, of {mean_runs} runs on average | {studies} | | {undecided} |")
            .unwrap();
        writeln!(
            table,
            "| A sole winner; wrong if it is significantly beaten | {sole_winners} | {overturned} | |"
        )
        .unwrap();
        writeln!(
            table,
            "| A sole winner; wrong if it is beaten at all | {sole_winners} | {beaten} | |"
        )
        .unwrap();
        for (subject, codes, wrong_code) in [
            ("a clear regression", &self.clear_regressions, 0),
            ("a harmless change", &self.harmless_changes, 1),
        ] {
            let [wrong, undecided] = [wrong_code, 5].map(|code| count(codes, code));
            writeln!(
                table,
                "| The gate, for {subject} | {} | {wrong} | {undecided} |",
                codes.len()
            )
            .unwrap();
        }
        table
    }
}

fn count(codes: &[i32], code: i32) -> usize {
    codes.iter().filter(|&&other| other == code).count()
}

mod experiments {
    use super::*;

    #[test]
    #[ignore = "an experiment"]
    fn further_runs_seldom_overturn_a_verdict() {
        let seeds = experiment_seeds(7_000..7_040);
        let mut tally = Tally::default();
        for seed in seeds.clone() {
            let mut random = ChaCha8Rng::seed_from_u64(seed);
            let dir = TestDir::new(&generate_site(seed, &mut random));
            let policies = choose_policies(4, &mut random);
            let runs = OWN_RUNS + CHECKING_RUNS;
            dir.faxsim(&format!(
                "compare office.toml --policy {} --replications {runs} --out study",
                policies.join(",")
            ))
            .expect_success();
            let truth = Oracle::of(&dir, "study", OWN_RUNS + 1);
            tally.add_study(&dir, &policies, &truth);
            for (index, first) in policies.iter().enumerate() {
                for second in &policies[index + 1..] {
                    tally.add_study(&dir, &[first, second], &truth);
                }
            }
            for gate in &truth.gates {
                tally.add_gate(&dir, gate, seed);
            }
        }
        check_experiment("reports/error-rates.md", "ranking", &tally.table(), Some(seeds));
        let Tally { sole_winners, overturned, clear_regressions, harmless_changes, .. } = &tally;
        assert!(
            *sole_winners >= 40 && clear_regressions.len() >= 40 && harmless_changes.len() >= 40
        );
        assert!(100 * overturned <= 5 * sole_winners);
        assert!(100 * count(clear_regressions, 0) <= 3 * clear_regressions.len());
        assert!(100 * count(harmless_changes, 1) <= harmless_changes.len());
    }
}
