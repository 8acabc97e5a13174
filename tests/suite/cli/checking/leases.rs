//! Protocols that rest on timeouts: correct ones pass under their assumptions, and split brain fails.

use std::fs;

use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use super::protocol_gate::assert_searched_again;
use crate::cli::{CommandOutput, TestDir};
use crate::support::size::quick_or_full;
use crate::support::{repository, tools};

const BACKUP: &str = include_str!("../../../../examples/primary-backup/backup.py");
const GATE: &str = include_str!("../../../../examples/primary-backup/gate.toml");
const LEASE: &str = include_str!("../../../fixtures/nodes/lease.py");
const PAIR: &str = "length = '2 h'\nservers.s = { count = 2, lines = 2 }\nclients.pc.server = ['s1', 's2']\n\
    facsimiles.far.lines = 20\ndocuments.letter.pages = ['itu1']\n";

const NO_FENCING: [&str; 2] = ["for each in body[1]:", "for each in []:"];
const TWO_PRIMARIES: &str = "both servers may send job";

/// An edit of the example, and the words with which its gate must fail.
const BUGS: [([&str; 2], &str); 8] = [
    (NO_FENCING, TWO_PRIMARIES),
    (["= 20, 50, 120", "= 20, 300, 120"], TWO_PRIMARIES),
    (["lease=None, ", ""], TWO_PRIMARIES),
    ([" and has_lease)", ")"], "after every fault had ended"),
    (["job)\n        self.doubt(job)", "job)"], "was delivered twice"),
    (["\"lost\", \"done\"):", "\"lost\"):"], "no leaked state"),
    ([", ticking=False)", ")"], "no leaked state"),
    (
        [
            "= True\n            self.enter",
            "= True\n            self.acknowledge(job)\n            self.enter",
        ],
        "no fax is lost",
    ),
];

fn project(scenario: &str, node: &str) -> Option<TestDir> {
    let dir = TestDir::new(scenario);
    fs::write(dir.path("node.py"), node).unwrap();
    tools::is_installed("python3").then_some(dir)
}

fn run(dir: &TestDir, command: &str, node_arguments: &str) -> CommandOutput {
    dir.run(
        command.split(' ').chain(["--node", &format!("backup=python3 node.py {node_arguments}")]),
    )
}

fn edited(source: &str, [old, new]: [&str; 2]) -> String {
    assert_eq!(source.matches(old).count(), 1, "{old}");
    source.replace(old, new)
}

#[test]
fn fault_that_has_ended_excuses_no_duplicate() {
    let correct = edited(BACKUP, ["[ONE_PRIMARY]", "[]"]);
    let random = &mut ChaCha8Rng::seed_from_u64(1);
    for _ in 0..quick_or_full(1, 12) {
        let scenario = format!(
            "policy = 'backup'\n{PAIR}traffic = [{{ at = '10 s', batch = 30 }}]\nexpect = [{{ invariants = true }}]\n\
             faults = [{{ part = 's1', at = '{} s', repair-after = '{} s' }}]\n",
            random.random_range(40..120),
            random.random_range(150..300)
        );
        for (node, code) in [(correct.clone(), 0), (edited(&correct, NO_FENCING), 1)] {
            let Some(dir) = project(&scenario, &node) else { return };
            let output = run(&dir, "test office.toml --set s.disk=1GiB", "");
            assert_eq!(output.code, code, "{scenario}{output:?}");
        }
    }
}

#[test]
fn node_can_declare_a_stricter_guarantee() {
    let node = edited(
        BACKUP,
        ["\"version\": 1, ", "\"version\": 1, \"guarantees\": [\"bounds-doubt\"], "],
    );
    let Some(dir) = project(GATE, &node) else { return };
    // A takeover doubts every fax, and not only those that had a line.
    let output = run(&dir, "test office.toml --filter s2.lines=1", "");
    assert!(output.code == 1 && output.stdout.contains("no outage struck its call"), "{output:?}");
}

#[test]
fn timed_search_accepts_exactly_the_leases_that_end_before_the_takeover() {
    let random = &mut ChaCha8Rng::seed_from_u64(2);
    for _ in 0..quick_or_full(4, 40) {
        let [lease, takeover] = [(); 2].map(|()| random.random_range(1..12) * 7);
        let node = edited(LEASE, ["else 30, 90", &format!("else {lease}, {takeover}")]);
        let Some(dir) = project(PAIR, &node) else { return };
        let output = run(&dir, "check --timed --faults 0", "small");
        assert_eq!(output.code, i32::from(lease >= takeover), "{lease}, {takeover}: {output:?}");
    }
}

#[test]
fn short_timer_does_not_hide_a_late_message() {
    // The lease counts from the grant instead of the request, and is not renewed.
    let node = edited(
        LEASE,
        [
            "    if server == 0 and name in",
            r#"    if name == "Tick":
        return [{"type": "set-timer", "name": "Tick", "delay": int(sys.argv[1])}]
    if server == 0:
        state["leads"] = name == "Grant"
        ask = [{"type": "send", "to": 1, "name": "Ask", "body": 0}, *step(0, state, {"name": "Tick"})]
        return {"start": ask, "Grant": [{"type": "set-timer", "name": "Expire", "delay": LEASE}]}.get(name, [])
    if server == 0 and name in"#,
        ],
    );
    let Some(dir) = project(PAIR, &node) else { return };
    for tick in ["15", "45", "180"] {
        for losses in [0, 1] {
            assert_eq!(
                run(&dir, &format!("check --timed --faults 0 --losses {losses}"), tick).code,
                losses,
                "{tick}"
            );
        }
    }
}

#[test]
fn timed_counterexample_replays_with_its_times_and_stays_fixed() {
    let Some(dir) = project(PAIR, LEASE) else { return };
    assert!(run(&dir, "check --faults 0 --losses 0", "small").stdout.contains("use `--timed`"));
    let found = run(&dir, "check --timed --faults 0 --out found", "small long");
    assert!(found.code == 1 && !found.stdout.contains("use `--timed`"), "{found:?}");
    let story = run(&dir, "replay found/backup-one-leader.log --format story", "small long");
    assert!(story.code == 1 && story.stdout.contains("The time is 90 s."), "{story:?}");
    let fixed = run(&dir, "test found/backup-one-leader.log", "small");
    assert_searched_again(&fixed);
    run(&dir, "check --timed --pauses --losses 0", "small").expect_success();
}

#[test]
fn plans_stay_valid_with_values_that_are_set() {
    let options = "--policy hardened --set s.lines=1 --set s.disk=900KiB --set far.busy=0.6 --without crash,added-server,trunk";
    let found = TestDir::new(PAIR)
        .faxsim(&format!("fuzz office.toml --json --runs {} {options}", quick_or_full(60, 600)))
        .json();
    assert_eq!(found["verdict"], "passed", "{found}");
}

#[test]
#[ignore = "takes many seconds"]
fn strict_fencing_saves_isolated_sites_and_run_names_it() {
    const STRICT: &str = "--set settings.hardened.fencing=strict";
    for file in fs::read_dir(repository().join("tests/fixtures/isolation")).unwrap() {
        let dir = TestDir::new(&fs::read_to_string(file.unwrap().path()).unwrap()).with_details();
        assert_eq!(dir.faxsim("test office.toml").code, 1);
        dir.faxsim(&format!("test office.toml {STRICT}")).expect_success();
        let text = dir.faxsim("run office.toml").expect_success();
        assert!(text.contains(STRICT), "{text}");
    }
}

#[test]
fn internal_fax_that_two_servers_accept_leaves_no_copy() {
    let Some(dir) = project(PAIR, LEASE) else { return };
    for output in 1..=10 {
        let log = format!(
            "scenario = 'office.toml'\nset = ['policy=backup']\nseed = 271\nlength = '11 h'\n---\n\
             traffic at = '5 s', from = 'pc', to = 'far'\ntraffic at = '6 s', from = 'pc', to = 'pc'\n\
             fault part = 's1', repair-after = '1 s', before-output = {output}\n"
        );
        fs::write(dir.path("crash.log"), log).unwrap();
        let replay = run(&dir, "replay crash.log", "lossy");
        assert_eq!(replay.code, 0, "{output}: {replay:?}");
    }
}

#[test]
fn gate_passes_the_example_and_fails_each_bug() {
    let Some(dir) = project(GATE, BACKUP) else { return };
    // The quick size leaves out the search and the fuzzing.
    let checks = quick_or_full("--filter invariants", "--jobs 2");
    let text = run(&dir, &format!("test office.toml {checks}"), "").expect_success();
    let counted = run(&dir, "run office.toml --json --set partition.active=true", "").json();
    assert!(
        text.contains(&format!("allowed duplicates: {};", counted["faxes"]["duplicates"])),
        "{text}"
    );
    assert_eq!(counted["causes"]["status"], "external_nodes");
    for (bug, cause) in &BUGS[..quick_or_full(1, 8)] {
        let output = run(
            &project(GATE, &edited(BACKUP, *bug)).unwrap(),
            "test office.toml --filter invariants",
            "",
        );
        assert!(output.code == 1 && output.stdout.contains(cause), "{bug:?}: {output:?}");
    }
}

#[test]
fn fuzzing_keeps_to_the_stated_assumptions() {
    let Some(dir) = project(PAIR, LEASE) else { return };
    let fuzz = format!("fuzz office.toml --runs {}", quick_or_full(4, 500));
    let text = run(&dir, &format!("{fuzz} --without clock-skew"), "lossy").expect_success();
    assert!(text.contains("Left out: clock-skew."), "{text}");
    assert_eq!(run(&dir, "fuzz office.toml --runs 1 --without clock-skew", "long").code, 1);
}

#[test]
#[ignore = "shrinks the counterexamples of a node in Python"]
fn stated_assumption_removes_the_violations_that_need_its_fault() {
    let Some(dir) = project(PAIR, LEASE) else { return };
    let assumptions = [("pair", "--without added-server"), ("", "--set s.clock=1")];
    for (arguments, assumption) in assumptions {
        let unrestricted = run(&dir, "fuzz office.toml --runs 40 --json", arguments).json();
        for seed in unrestricted["violations"][0]["seeds"].as_array().unwrap() {
            run(&dir, &format!("fuzz office.toml --runs 1 --seed {seed} {assumption}"), arguments)
                .expect_success();
        }
    }
}
