//! Tests the help text and the informational commands, such as `explain`, `keys`, `metrics`,
//! `schema` and `man`.

use std::env::consts::EXE_SUFFIX;
use std::fs;
use std::process::Command;

use faxsim::internals::record::revision::REVISION;

use crate::cli::{OFFICE, TestDir};
use crate::support::{repository, tools};

const COMMANDS: [&str; 18] = [
    "run",
    "compare",
    "merge",
    "plan",
    "failover",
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
    let dir = TestDir::new(OFFICE);
    let overview = dir.faxsim("--help").expect_success();
    // 130 is the exit code after Ctrl-C.
    assert!(overview.contains("\n  130  interrupted"), "{overview}");
    for command in COMMANDS {
        assert!(overview.contains(&format!("\n  {command} ")), "{overview}");
        for command_line in [format!("{command} --help"), format!("help {command}")] {
            let help = dir.faxsim(&command_line).expect_success();
            assert!(help.contains(&format!("\nExamples:\n  faxsim {command}")), "{help}");
            assert!(help.contains("\n    2  invalid command line or scenario\n"), "{help}");
        }
    }
}

#[test]
fn without_a_command_the_help_is_shown() {
    let dir = TestDir::new(OFFICE);
    let help = dir.faxsim("").expect_error(2);
    assert!(help.contains(&format!("\nUsage: faxsim{EXE_SUFFIX} <COMMAND>\n")), "{help}");
}

#[test]
fn version_shows_package_version_and_model_revision() {
    let version = TestDir::new(OFFICE).faxsim("--version").expect_success();
    let prefix = format!("faxsim {} (", env!("CARGO_PKG_VERSION"));
    assert!(version.starts_with(&prefix), "{version}");
    assert!(version.ends_with(&format!("revision {REVISION} of the model)\n")), "{version}");
}

#[test]
fn the_version_names_the_commit_in_a_clone() {
    let git = Command::new("git").args(["rev-parse", "HEAD"]).current_dir(repository()).output();
    if !repository().join(".git").exists() || !git.is_ok_and(|it| it.status.success()) {
        return tools::report_skipped("this is not a Git clone");
    }
    let version = TestDir::new(OFFICE).faxsim("--version").expect_success();
    let commit = version.split("(commit ").nth(1).and_then(|it| it.get(..10));
    let is_hexadecimal = |it: &str| it.chars().all(|c| c.is_ascii_hexdigit());
    assert!(commit.is_some_and(is_hexadecimal), "{version}");
}

#[test]
fn every_command_has_a_manual_page() {
    let dir = TestDir::new(OFFICE);
    let overview = dir.faxsim("man").expect_success();
    for command in COMMANDS {
        assert!(overview.contains(&format!("\nfaxsim\\-{command}(1)\n")), "{overview}");
        let page = dir.faxsim(&format!("man {command}")).expect_success();
        assert!(page.contains(&format!("\n.TH faxsim-{command} 1 ")), "{page}");
        assert!(page.contains(&format!("\n  faxsim {command}")), "{page}");
    }
    dir.faxsim("man nothing").expect_error(2);
}

#[test]
fn listed_metrics_match_those_of_a_run() {
    let bridge_and_trunk = "[lans.lan2]\n[bridges.bridge13]\njoins = [\"lan1\", \"lan2\"]\n[trunks.sip]\nchannels = 9\n";
    let dir = TestDir::new(&format!("{OFFICE}{bridge_and_trunk}"));
    let text = dir.faxsim("metrics").expect_success();
    let rows = text.lines().skip(1).filter(|line| !line.starts_with(' '));
    let listed: Vec<_> = rows.map(|line| line.split("  ").next().unwrap()).collect();
    dir.faxsim("run office.toml --out out").expect_success();
    let metrics_csv = fs::read_to_string(dir.path("out/data/metrics.csv")).unwrap();
    let names = metrics_csv.lines().skip(1).map(|line| line.split(',').next().unwrap());
    // `faxsim metrics` lists each metric once, with placeholders such as `SERVER`. A run has one
    // copy of the metric per server, LAN, traffic source or duration. Keep one of each (`server14`,
    // `lan1`, `out`, 1 min), and replace the names by the placeholders.
    let skipped_prefixes = ["server15.", "lan2.", "in."];
    let mut names: Vec<_> = names
        .filter(|name| !skipped_prefixes.iter().any(|prefix| name.starts_with(prefix)))
        .map(|name| name.replace("server14.", "SERVER.").replace("lan1.", "LAN."))
        .map(|name| {
            name.replace("bridge13.", "BRIDGE.")
                .replace("sip.", "TRUNK.")
                .replace("(1 min)", "(SPAN)")
        })
        .filter(|name| !name.contains(" min)") && !name.contains(" h)"))
        .map(|name| match name.strip_prefix("out.") {
            Some(suffix) => format!("TRAFFIC.{suffix}"),
            None => name,
        })
        .collect();
    names.dedup();
    assert_eq!(names, listed);
}

#[test]
fn the_schema_is_json() {
    let text = TestDir::new(OFFICE).faxsim("schema").expect_success();
    let schema: serde_json::Value = serde_json::from_str(&text).unwrap();
    assert_eq!(schema["$schema"], "https://json-schema.org/draft/2020-12/schema");
}

#[test]
fn explain_prints_an_equivalent_scenario() {
    let dir = TestDir::new(OFFICE);
    let explained = dir.faxsim("explain office.toml --seed 3").expect_success();
    fs::write(dir.path("whole.toml"), explained).unwrap();
    // `explain` writes out the default start time, so set it in the reference run too.
    let overrides = ["--set", "start=Mon 00:00"];
    let reference_output = dir
        .run(["run", "office.toml", "--seed", "3"].into_iter().chain(overrides))
        .expect_success();
    assert_eq!(dir.faxsim("run whole.toml").expect_success(), reference_output);
}

#[test]
fn a_new_scenario_runs_and_is_never_overwritten() {
    let dir = TestDir::new(OFFICE);
    let template = dir.faxsim("new").expect_success();
    assert_eq!(dir.faxsim("new start.toml").expect_success(), "");
    assert_eq!(fs::read_to_string(dir.path("start.toml")).unwrap(), template);
    dir.faxsim("run start.toml").expect_success();
    dir.faxsim("test start.toml").expect_success();
    let stderr = dir.faxsim("new office.toml").expect_error(2);
    assert_eq!(stderr, "error: office.toml already exists; choose another name\n");
    assert_eq!(fs::read_to_string(dir.path("office.toml")).unwrap(), OFFICE);
    // Exit code 6 means that the file could not be written.
    dir.faxsim("new nowhere/start.toml").expect_error(6);
}

#[test]
fn every_shell_has_completions() {
    let dir = TestDir::new(OFFICE);
    for shell in ["bash", "elvish", "fish", "powershell", "zsh"] {
        let script = dir.faxsim(&format!("completions {shell}")).expect_success();
        assert!(COMMANDS.iter().all(|command| script.contains(command)), "{shell}");
    }
}

#[test]
fn keys_and_metrics_are_searchable_by_industry_terms() {
    let dir = TestDir::new("");
    for (command, words) in [
        ("keys", &["MTBF", "MTTR", "retry", "blocking", "availability", "redundancy"][..]),
        ("metrics", &["MTBF", "retry", "blocking", "availability", "backlog", "duplicate"]),
    ] {
        let total_lines = dir.faxsim(command).expect_success().lines().count();
        for word in words {
            let matching_lines = dir.run([command, word]).expect_success().lines().count();
            assert!(
                (2..total_lines / 4).contains(&matching_lines),
                "{command} {word}: {matching_lines} lines"
            );
        }
    }
}

#[test]
fn help_says_where_the_manual_is() {
    let dir = TestDir::new(OFFICE);
    let overview = dir.faxsim("--help").expect_success();
    assert!(overview.lines().last().unwrap().contains("docs/README.md"), "{overview}");
    let error = dir.faxsim("help tutorial").expect_error(2);
    assert!(error.contains("`tutorial`") && error.contains("docs/README.md"), "{error}");
    assert!(dir.faxsim("help late").expect_success().contains("late-after"));
}

#[test]
fn schema_of_each_command_has_the_fields_of_its_json() {
    let dir = TestDir::new(OFFICE);
    for (command, options) in [
        ("run", "office.toml"),
        ("compare", "office.toml --replications 2"),
        ("plan", "office.toml --replications 2"),
        ("failover", "office.toml --replications 2 --part server14 --for 5min"),
        ("check", "--losses 0"),
        ("fuzz", "office.toml --runs 2"),
    ] {
        let schema = dir.faxsim(&format!("schema {command}")).json();
        let output = dir.faxsim(&format!("{command} {options} --json"));
        let document: serde_json::Value = output.stdout.parse().expect(&output.stderr);
        for field in document.as_object().unwrap().keys() {
            assert!(schema["properties"][field].is_object(), "{command}: {field}");
        }
        for field in schema["required"].as_array().unwrap() {
            assert!(document.get(field.as_str().unwrap()).is_some(), "{command}: {field}");
        }
    }
}
