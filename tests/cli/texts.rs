//! The commands that print or write a text, and the help of all.

use std::fs;
use std::path::Path;
use std::process::Command;

use faxsim::record::revision::REVISION;

use super::{OFFICE, Place};

const COMMANDS: [&str; 17] = [
    "run",
    "compare",
    "merge",
    "plan",
    "trace",
    "test",
    "check",
    "fuzz",
    "replay",
    "mutants",
    "explain",
    "new",
    "keys",
    "metrics",
    "schema",
    "completions",
    "man",
];

#[test]
fn every_command_is_listed_and_has_help_with_examples_and_exit_codes() {
    let place = Place::new(OFFICE);
    let overview = place.faxsim("--help").fine();
    assert!(overview.contains("\n  130  interrupted"), "{overview}");
    for command in COMMANDS {
        assert!(overview.contains(&format!("\n  {command} ")), "{overview}");
        for help in [format!("{command} --help"), format!("help {command}")] {
            let help = place.faxsim(&help).fine();
            assert!(help.contains(&format!("\nExamples:\n  faxsim {command}")), "{help}");
            assert!(help.contains("\n    2  invalid command line or scenario\n"), "{help}");
        }
    }
}

#[test]
fn a_command_without_a_policy_option_says_how_to_choose_one() {
    let error = Place::new(OFFICE).faxsim("run office.toml --policy hardened").fails(2);
    assert!(error.contains("--set rules=NAME"), "{error}");
}

#[test]
fn without_a_command_the_help_is_shown() {
    let place = Place::new(OFFICE);
    let help = place.faxsim("").fails(2);
    assert!(help.contains("\nUsage: faxsim <COMMAND>\n"), "{help}");
}

#[test]
fn the_version_is_that_of_the_package_and_names_the_model() {
    let version = Place::new(OFFICE).faxsim("--version").fine();
    let begin = format!("faxsim {} (", env!("CARGO_PKG_VERSION"));
    assert!(version.starts_with(&begin), "{version}");
    assert!(version.ends_with(&format!("revision {REVISION} of the model)\n")), "{version}");
}

#[test]
fn the_version_names_the_commit_in_a_clone() {
    let folder = env!("CARGO_MANIFEST_DIR");
    let git = Command::new("git").args(["-C", folder, "rev-parse", "HEAD"]).output();
    if !Path::new(folder).join(".git").exists() || !git.is_ok_and(|it| it.status.success()) {
        return;
    }
    let version = Place::new(OFFICE).faxsim("--version").fine();
    let commit = version.split("(commit ").nth(1).and_then(|it| it.get(..10));
    let is_hexadecimal = |it: &str| it.chars().all(|c| c.is_ascii_hexdigit());
    assert!(commit.is_some_and(is_hexadecimal), "{version}");
}

#[test]
fn every_command_has_a_manual_page() {
    let place = Place::new(OFFICE);
    let overview = place.faxsim("man").fine();
    for command in COMMANDS {
        assert!(overview.contains(&format!("\nfaxsim\\-{command}(1)\n")), "{overview}");
        let page = place.faxsim(&format!("man {command}")).fine();
        assert!(page.contains(&format!("\n.TH faxsim-{command} 1 ")), "{page}");
        assert!(page.contains(&format!("\n  faxsim {command}")), "{page}");
    }
    place.faxsim("man nothing").fails(2);
}

#[test]
fn metrics_are_those_of_a_run() {
    let more = "[lans.lan2]\n[bridges.bridge13]\njoins = [\"lan1\", \"lan2\"]\n[trunks.sip]\nchannels = 9\n";
    let place = Place::new(&format!("{OFFICE}{more}"));
    let text = place.faxsim("metrics").fine();
    let mut lines = text.lines();
    assert_eq!(lines.next(), Some("name\tunit\tdefinition"));
    let listed: Vec<_> = lines.map(|line| line.split('\t').next().unwrap()).collect();
    place.faxsim("run office.toml --out out").fine();
    let run = fs::read_to_string(place.path("out/metrics.csv")).unwrap();
    let names = run.lines().skip(1).map(|line| line.split(',').next().unwrap());
    let others = ["server15.", "lan2.", "in."];
    let mut names: Vec<_> = names
        .filter(|name| !others.iter().any(|other| name.starts_with(other)))
        .map(|name| name.replace("server14.", "SERVER.").replace("lan1.", "LAN."))
        .map(|name| {
            name.replace("bridge13.", "BRIDGE.")
                .replace("sip.", "TRUNK.")
                .replace("(1 min)", "(SPAN)")
        })
        .filter(|name| !name.contains(" min)") && !name.contains(" h)"))
        .map(|name| match name.strip_prefix("out.") {
            Some(of_source) => format!("TRAFFIC.{of_source}"),
            None => name,
        })
        .collect();
    names.dedup();
    assert_eq!(names, listed);
}

#[test]
fn the_schema_is_json() {
    let text = Place::new(OFFICE).faxsim("schema").fine();
    let schema: serde_json::Value = serde_json::from_str(&text).unwrap();
    assert_eq!(schema["$schema"], "https://json-schema.org/draft/2020-12/schema");
}

#[test]
fn what_explain_prints_is_the_same_scenario() {
    let place = Place::new(OFFICE);
    let whole = place.faxsim("explain office.toml --seed 3").fine();
    fs::write(place.path("whole.toml"), whole).unwrap();
    // It also states the start time and the policy.
    let start = ["--set", "start=Mon 00:00", "--set", "rules=seed"];
    let run = place.run(["run", "office.toml", "--seed", "3"].into_iter().chain(start)).fine();
    assert_eq!(place.faxsim("run whole.toml").fine(), run);
}

#[test]
fn a_new_scenario_runs_and_is_never_overwritten() {
    let place = Place::new(OFFICE);
    let template = place.faxsim("new").fine();
    assert_eq!(place.faxsim("new start.toml").fine(), "");
    assert_eq!(fs::read_to_string(place.path("start.toml")).unwrap(), template);
    place.faxsim("run start.toml").fine();
    place.faxsim("test start.toml").fine();
    let complaint = place.faxsim("new office.toml").fails(2);
    assert_eq!(complaint, "error: office.toml already exists; choose another name\n");
    assert_eq!(fs::read_to_string(place.path("office.toml")).unwrap(), OFFICE);
    place.faxsim("new nowhere/start.toml").fails(6);
}

#[test]
fn every_shell_has_completions() {
    let place = Place::new(OFFICE);
    for shell in ["bash", "elvish", "fish", "powershell", "zsh"] {
        let script = place.faxsim(&format!("completions {shell}")).fine();
        assert!(COMMANDS.iter().all(|command| script.contains(command)), "{shell}");
    }
}

#[test]
fn keys_and_metrics_are_found_by_the_words_of_the_trade() {
    let place = Place::new("");
    for (command, words) in [
        ("keys", &["MTBF", "MTTR", "retry", "blocking", "availability", "redundancy"][..]),
        ("metrics", &["MTBF", "retry", "blocking", "availability", "backlog", "duplicate"]),
    ] {
        let all = place.faxsim(command).fine().lines().count();
        for word in words {
            let found = place.run([command, word]).fine().lines().count();
            assert!((2..all / 4).contains(&found), "{command} {word}: {found} lines");
        }
    }
}

#[test]
fn prose_names_the_patents_policy_as_the_user_did_and_data_always_as_seed() {
    let in_file = |policy| format!("{OFFICE}\n[study]\nrules = [\"conventional\", \"{policy}\"]\n");
    for (scenario, option, shown, absent) in [
        (OFFICE.to_owned(), "", "patent", "seed"),
        (in_file("patent"), "", "patent", "seed"),
        (in_file("seed"), "", "seed", "patent"),
        (in_file("seed"), " --policy conventional,patent", "patent", "seed"),
        (in_file("patent"), " --rules conventional,seed", "seed", "patent"),
    ] {
        let place = Place::new(&scenario);
        let command = format!("compare office.toml --replications 2{option}");
        let text = place.faxsim(&command).fine();
        assert!(text.contains(shown) && !text.contains(absent), "{command}: {text}");
        for format in ["csv", "json"] {
            let data = place.faxsim(&format!("{command} --format {format}")).fine();
            assert!(data.contains("seed") && !data.contains("patent"), "{command}: {data}");
        }
    }
}
