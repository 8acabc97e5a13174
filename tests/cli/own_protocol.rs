//! A program with a protocol of its own: the example `own-protocol`, whose rules are called `ring`. Every command knows
//! them, and the project's own program does not.

use std::fs;
use std::path::Path;
use std::process::Command;

use super::{OFFICE, Place, Ran};
use crate::examples;

impl Place {
    /// Calls the example with the words of `line`.
    fn ring(&self, line: &str) -> Ran {
        Ran::from(
            self.command_of(examples::path("own-protocol"), line.split_whitespace())
                .output()
                .unwrap(),
        )
    }
}

#[test]
fn it_stands_beside_shipped_ones() {
    let place = Place::new(OFFICE);
    let said = place
        .ring("compare office.toml --rules hardened,ring --replications 2 --metric takeovers")
        .fine();
    assert!(said.contains("\nring "), "{said}");
    // Of two faxes at once the second finds the only line busy, and the next server sends it.
    let run = place.ring("run office.toml --set rules=ring").fine();
    assert!(run.contains("policy ring"), "{run}");
    let new = place.ring("new --lines 4").fine();
    assert!(new.contains("`own-protocol explain`"), "commands are its own: {new}");
    assert!(place.ring("run none.toml").fails(2).contains("`own-protocol new`"));
    let letters = place.ring("trace office.toml --set rules=ring --format letters").fine();
    let passed_on = "server14 server15 ? lan\nserver15 server14 ! lan\nserver14 server15 k lan\n";
    assert!(letters.contains(passed_on), "{letters}");
    let story = place.ring("trace office.toml --set rules=ring --format story").fine();
    assert!(story.contains("server14 has a word with server15 about job 2 (?)."), "{story}");
}

#[test]
fn scenarios_have_its_settings() {
    let place = Place::new(&format!("rules = \"ring\"\n{OFFICE}\n[settings.ring]\nqueue = 2\n"));
    let explained = place.ring("explain office.toml").fine();
    let settings =
        "[settings.ring]\nask-again = \"1 min\"  # default\nqueue = 2            # file, ";
    assert!(explained.contains(settings), "{explained}");
    let schema: serde_json::Value = serde_json::from_str(&place.ring("schema").fine()).unwrap();
    let queue = &schema["properties"]["settings"]["properties"]["ring"]["properties"]["queue"];
    assert_eq!((&queue["type"], &queue["default"]), (&"integer".into(), &0.into()));
    assert!(queue["description"].as_str().unwrap().starts_with("Maximum queue length"), "{queue}");
    // Another program has no such rules.
    assert!(place.faxsim("run office.toml").fails(2).contains("unknown policy `ring`"));
}

#[test]
fn wrong_settings_are_told_with_their_place() {
    let place = Place::new(&format!("{OFFICE}\n[settings.ring]\nqueue = -1\n"));
    let line = OFFICE.lines().count() + 3;
    let said = place.ring("run office.toml").fails(2);
    assert!(said.starts_with(&format!("office.toml:{line}:9: invalid value")), "{said}");
    let place = Place::new(OFFICE);
    for (set, expected) in [
        ("queu=3", "unknown key `queu`; did you mean `queue`?"),
        ("queue=many", "invalid type: string \"many\""),
        ("ask-again=5", "expected a duration such as \"30 s\""),
        ("ask-again=\"5\"", "has no unit"),
    ] {
        let said = place.ring(&format!("explain office.toml --set settings.ring.{set}")).fails(2);
        assert!(said.contains(expected), "{said}");
    }
}

#[test]
fn lists_of_peers_may_be_one_way() {
    let ring = OFFICE
        .replace("[servers.server15]", "[servers.server16]\nlan = \"lan1\"\npeers = [\"server14\"]\n[servers.server15]\npeers = [\"server16\"]")
        .replace("[servers.server14]", "[servers.server14]\npeers = [\"server15\"]");
    let place = Place::new(&ring);
    place.ring("run office.toml --set rules=ring").fine();
    let said = place.ring("run office.toml --set rules=hardened").fails(2);
    assert!(said.contains("does not list"), "{said}");
}

/// A server's unit fails, so that the next one is to send its fax, and that one stops meanwhile.
#[test]
fn a_search_finds_its_mistake_and_a_replay_draws_it() {
    let place = Place::new(OFFICE);
    let found = place.ring("check --rules ring --out found");
    assert_eq!(found.code, 1, "{found:?}");
    let log = place.path("found/ring-no-job-is-lost.log");
    let text = fs::read_to_string(&log).unwrap();
    let broken = "\nbreak s0 > s1 job 1 round 0 to Help\n";
    assert!(text.starts_with("rules = \"ring\"\n") && text.contains(broken), "{text}");
    let stops = "\nbegin s0 > s1 job 1 round 0 to Help\nstop s1\nlearn-broken s0 > s1 job 1 round 0 to Help\n";
    fs::write(&log, text.replace(broken, stops)).unwrap();
    let replayed = place.ring("replay found/ring-no-job-is-lost.log");
    let lost = "no fax is lost. Job 1 was accepted, but no server has it";
    assert!(replayed.code == 1 && replayed.stderr.contains(lost), "{replayed:?}");
    let drawn = place.ring("replay found/ring-no-job-is-lost.log --format svg");
    assert!(drawn.stdout.starts_with("<svg"), "{drawn:?}");
    // A setting may be another.
    let found = place.ring("check --rules ring --set settings.ring.queue=1 --out other");
    assert_eq!(found.code, 1, "{found:?}");
    let text = fs::read_to_string(place.path("other/ring-no-job-is-lost.log")).unwrap();
    assert!(text.contains("\nsettings.ring.queue = 1\n"), "{text}");
}

#[test]
fn a_fax_whose_time_is_over_is_not_called_again() {
    let late = OFFICE
        .replace("lines = 2", "busy = 1")
        .replace("at = [\"0 s\"", "expires-after = \"3 s\"\nat = [\"0 s\"");
    let story = Place::new(&late).ring("trace office.toml --set rules=ring --format story").fine();
    let told = "server14 tells pc52 that job 1 has not been sent: its time is over (m).";
    assert!(story.contains(told), "{story}");
}

#[test]
fn random_runs_plans_and_tests_know_it() {
    let place = Place::new(OFFICE);
    let fuzzed = place.ring("fuzz office.toml --set rules=ring --runs 2 --jobs 1 --out found");
    assert!(fuzzed.stdout.contains("2 runs"), "{fuzzed:?}");
    let expect = "\n[[expect]]\nrules = [\"ring\", \"hardened\"]\nthat = \"lost == 0\"\n";
    fs::write(place.path("office.toml"), format!("{OFFICE}{expect}")).unwrap();
    let tested = place.ring("test office.toml").fine();
    assert!(tested.contains("under ring"), "{tested}");
    let plan = "plan office.toml --set rules=ring --target lost<1 --choose server14.lines=1..2";
    let planned = place.ring(plan);
    assert!(planned.stdout.contains("server14.lines"), "{planned:?}");
}

/// Makes a crate of its own, mends its mistake as the docs do, and has the search find nothing.
#[test]
#[ignore = "builds faxsim once more, for another program"]
fn a_crate_of_its_own_builds_elsewhere_and_can_be_mended() {
    let place = Place::new(OFFICE);
    let said = place.faxsim("new mine --protocol my-ring").fine();
    assert!(said.contains("cargo run -- check --policy my-ring"), "{said}");
    let call = |arguments: &str| {
        let mut cargo = Command::new(env!("CARGO"));
        cargo.args(["run", "--quiet", "--offline", "--"]).args(arguments.split_whitespace());
        cargo.env("CARGO_TARGET_DIR", env!("CARGO_TARGET_TMPDIR")).current_dir(place.path("mine"));
        // It is built sooner without what a debugger needs.
        cargo.env("CARGO_PROFILE_DEV_DEBUG", "none").env("CARGO_INCREMENTAL", "0");
        Ran::from(cargo.output().unwrap())
    };
    fs::copy(
        Path::new(env!("CARGO_MANIFEST_DIR")).join("Cargo.lock"),
        place.path("mine/Cargo.lock"),
    )
    .unwrap();
    let compared = call("compare ../office.toml --rules my-ring,hardened --replications 2");
    assert!(compared.stdout.contains("my-ring"), "{compared:?}");
    assert_eq!(call("check --rules my-ring").code, 1);
    let main = place.path("mine/src/main.rs");
    let text = fs::read_to_string(&main).unwrap();
    fs::write(&main, mended(&text)).unwrap();
    assert_eq!(call("check --rules my-ring").code, 0);
    assert_eq!(call("check --rules my-ring --faults 2 --losses 0").code, 0);
    let fuzzed = call("fuzz office.toml --set rules=my-ring --runs 200");
    assert!(fuzzed.stdout.contains("; 0 failed"), "{fuzzed:?}");
}

/// The program with the change that the docs show.
fn mended(program: &str) -> String {
    let docs = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/writing-protocols.md");
    let docs = fs::read_to_string(docs).unwrap();
    let change = docs.split("```diff\n").nth(1).unwrap().split("```").next().unwrap();
    let lines = |sign: char| {
        let lines = change.lines().filter_map(move |line| line.strip_prefix([sign, ' ']));
        lines.map(|line| line.to_owned() + "\n").collect::<String>()
    };
    assert!(program.contains(&lines('-')), "the program has the lines that are changed");
    program.replace(&lines('-'), &lines('+'))
}

#[test]
fn a_new_crate_is_whole_or_not_there() {
    let place = Place::new(OFFICE);
    let said = place.faxsim("new mine --protocol mail-order").fine();
    assert!(
        said.contains("cargo run -- compare office.toml --policy mail-order,hardened"),
        "{said}"
    );
    assert_eq!(super::names(&place.path("mine")), ["Cargo.toml", "office.toml", "src"]);
    let cargo: toml::Table =
        fs::read_to_string(place.path("mine/Cargo.toml")).unwrap().parse().unwrap();
    let source = cargo["dependencies"]["faxsim"]["path"].as_str().unwrap();
    assert!(Path::new(source).join("Cargo.toml").is_file());
    let program = fs::read_to_string(place.path("mine/src/main.rs")).unwrap();
    assert!(program.contains("Entry::new::<Server>(\"mail-order\""), "{program}");
    let refused = |line: &str| place.faxsim(line).fails(2);
    assert!(refused("new mine --protocol other").contains("already exists"));
    assert!(refused("new yours --protocol hardened").contains("name of a built-in policy"));
    assert!(refused("new yours --protocol My_own").contains("use lower-case letters"));
    assert!(
        refused("new yours --protocol own --source nowhere")
            .contains("does not contain the faxsim source")
    );
    assert!(refused("new --protocol own").contains("FILE"));
    let url = "https://example.org/faxsim.git";
    place.faxsim(&format!("new yours --protocol own --source {url}")).fine();
    let cargo: toml::Table =
        fs::read_to_string(place.path("yours/Cargo.toml")).unwrap().parse().unwrap();
    assert_eq!(cargo["dependencies"]["faxsim"]["git"].as_str(), Some(url));
}
