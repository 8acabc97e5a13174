//! Lookalike failures share one sample, whose verdict is the one that the runs of each give. A shard settles
//! whole classes of them.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::fs;

use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;
use serde_json::Value;

use crate::cli::TestDir;
use crate::support::size::quick_or_full;

/// Returns equal locations behind one load balancer, some of them short of lines or channels.
fn locations(random: &mut ChaCha8Rng) -> String {
    let names = &["east", "west", "north"][..random.random_range(2..=3)];
    let [servers, lines, channels] = [1..=2, 3..=8, 4..=12].map(|range| random.random_range(range));
    let mut text = format!(
        "policy = '{}'\nfailover = true\nlength = '2 h'\n\
         targets = ['calls.incoming.answered >= 95 %', 'outgoing.within(10 min) >= 90 %']\n\
         design.keep = ['servers', 'trunks', 'load-balancers', 'health-check', 'settings']\n\
         load-balancers.main = {{ servers = {names:?}, routing = 'round-robin', overflow = {} }}\n\
         documents.letter = {{ pages = ['itu1'], holding-time = '1 min' }}\n\
         traffic = [{{ rate = '40 /h' }}, {{ from = 'remote', rate = '100 /h' }}]\n",
        ["conventional", "conventional", "patent", "hardened"].choose(random).unwrap(),
        random.random_bool(0.7),
    );
    for name in names {
        let _ = writeln!(
            text,
            "servers.{name} = {{ count = {servers}, lines = {lines}, disk = '1 GiB' }}\n\
             trunks.{name}-sip = {{ channels = {channels}, servers = ['{name}'] }}\n\
             clients.{name}-pc = {{ count = {servers}, server = '{name}', number = 'main' }}"
        );
    }
    text
}

/// Returns whether the worst target of `failure` has between half and twice the misses that it allows.
fn is_near_limit(failure: &Value) -> bool {
    let mut worst = 0.0_f64;
    for target in failure["targets"].as_array().unwrap() {
        let allowed = if target["target"].as_str().unwrap().ends_with("95 %") { 0.05 } else { 0.1 };
        worst = worst.max((1.0 - target["mean"].as_f64().unwrap_or(1.0)) / allowed);
    }
    (0.5..=2.0).contains(&worst)
}

#[test]
#[ignore = "simulates whole searches"]
fn copied_verdicts_agree_with_runs_of_each_part_with_new_seeds() {
    let sites = quick_or_full(1, 20);
    let mut copies = 0;
    for seed in 0..sites {
        let text = locations(&mut ChaCha8Rng::seed_from_u64(seed));
        let dir = TestDir::new(&text);
        let findings = dir.faxsim("failover office.toml --json").json();
        let rows = findings["failures"].as_array().unwrap();
        for row in rows.iter().filter(|row| row["copied_from"].is_string()) {
            let part = row["part"].as_str().unwrap();
            let source = rows.iter().find(|other| other["part"] == row["copied_from"]);
            assert_eq!(source.unwrap()["targets"], row["targets"]);
            assert!(row["replay"].as_str().unwrap().contains(&format!("part='{part}'")));
            // A part that is named is always simulated, and the name of a source selects its random numbers.
            let options = format!(
                "--part {part} --set traffic.1.name=other-out --set traffic.2.name=other-in"
            );
            let own = dir.faxsim(&format!("failover office.toml --json {options}")).json();
            let verdicts = [&own["failures"][0]["verdict"], &row["verdict"]];
            // Near a limit, other seeds may leave a verdict open, but must not reverse it.
            let is_open = verdicts.iter().any(|verdict| *verdict == "inconclusive");
            assert!(verdicts[0] == verdicts[1] || is_open && is_near_limit(row), "{part}\n{text}");
            copies += 1;
        }
    }
    assert!(copies >= 2 * sites, "{copies}");
}

/// Returns the seed and the values of each run in `folder`.
fn runs_in(dir: &TestDir, folder: &str) -> BTreeSet<(usize, String)> {
    let log = fs::read_to_string(dir.path(folder).join(".faxsim/runs-0-of-1.jsonl")).unwrap();
    let mut runs = BTreeSet::new();
    for line in log.lines().skip(1) {
        let (label, values): (String, Value) = serde_json::from_str(line).unwrap();
        let seed = label.split(['-', ' ']).nth(2).unwrap().parse().unwrap();
        runs.insert((seed, values.to_string()));
    }
    runs
}

#[test]
fn sample_of_a_class_fails_its_members_in_turn() {
    let dir = TestDir::new(&locations(&mut ChaCha8Rng::seed_from_u64(0)));
    let command = "failover office.toml --at 30min --replications 6";
    let findings = dir.faxsim(&format!("{command} --json --out class")).json();
    let trunks = ["east-sip", "west-sip", "north-sip"];
    let rows = findings["failures"].as_array().unwrap();
    let members = 1 + rows.iter().filter(|row| row["copied_from"] == trunks[0]).count();
    assert!(members >= 2);
    let sample = runs_in(&dir, "class");
    let mut by_trunk = Vec::new();
    for trunk in &trunks[..members] {
        dir.faxsim(&format!("{command} --part {trunk} --out {trunk}"));
        by_trunk.push(runs_in(&dir, trunk));
    }
    for (turn, own) in by_trunk.iter().enumerate().skip(1) {
        // The runs without a failure are the same for all trunks.
        let of_failure = own.difference(&by_trunk[0]);
        let sampled: BTreeSet<_> =
            of_failure.filter(|run| sample.contains(run)).map(|(seed, _)| *seed).collect();
        assert_eq!(sampled, (turn + 1..=6).step_by(members).collect(), "{}", trunks[turn]);
    }
}

#[test]
fn shards_leave_no_run_of_a_verdict_to_merge() {
    for seed in quick_or_full(1..2, 0..6) {
        let dir = TestDir::new(&locations(&mut ChaCha8Rng::seed_from_u64(seed)));
        let files = ["office.toml", "office.toml other.toml"][seed as usize % 2];
        let policies = if seed % 3 == 2 { "--policy conventional,patent" } else { "" };
        let other = fs::read_to_string(dir.path("office.toml")).unwrap().replace("1 GiB", "2 GiB");
        fs::write(dir.path("other.toml"), other).unwrap();
        let command = format!("failover {files} {policies} --for 30min");
        let whole = dir.faxsim(&format!("{command} --out whole"));
        for shard in [2, 0, 1] {
            dir.faxsim(&format!("{command} --out parts --shard {shard}/3")).expect_success();
        }
        assert_eq!(dir.faxsim("merge parts").code, whole.code);
        // With one file, `merge` adds the runs of the remedies.
        let has_added_runs = dir.path("parts/.faxsim/runs-0-of-1.jsonl").exists();
        assert!(files == "office.toml" || !has_added_runs, "seed {seed}");
        for name in ["summary.json", "data/failures.csv", "data/timeline.csv"] {
            let read = |folder: &str| fs::read_to_string(dir.path(folder).join(name)).unwrap();
            assert_eq!(read("parts"), read("whole"), "seed {seed}: {name}");
        }
    }
}
