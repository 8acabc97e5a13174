//! Checks that each command's `-h` fits a screen, and that the examples in its `--help` run.

use super::readme::Shell;
use crate::support::programs;

fn help(arguments: &str, columns: &str) -> String {
    let mut command = programs::faxsim();
    let output =
        command.args(arguments.split_whitespace()).env("COLUMNS", columns).output().unwrap();
    String::from_utf8(output.stdout).unwrap()
}

/// Returns the commands in the overview, and an empty name for the program itself.
fn commands() -> Vec<String> {
    let overview = help("--help", "100");
    let lists = overview.split("\nOptions:").next().unwrap();
    let names = lists.lines().filter_map(|line| line.strip_prefix("  ")?.split(' ').next());
    let mut names: Vec<_> =
        names.filter(|name| !["", "help"].contains(name)).map(str::to_owned).collect();
    assert!(names.len() >= 20, "{overview}");
    names.push(String::new());
    names
}

fn examples(help: &str) -> Vec<String> {
    let section = help.split("\nExamples:\n").nth(1).unwrap().split("\n\n").next().unwrap();
    section.replace("\\\n", "").lines().map(|line| line.trim().to_owned()).collect()
}

#[test]
fn short_help_fits_one_screen_and_has_two_examples() {
    for command in commands() {
        let text = help(&format!("{command} -h"), "80");
        assert!(text.lines().count() <= 24 && text.lines().all(|line| line.len() <= 80), "{text}");
        assert_eq!(examples(&text).len(), 2, "{text}");
        for example in examples(&help(&format!("{command} --help"), "100")) {
            assert!(example.starts_with("faxsim "), "a line break splits an example: {example}");
        }
    }
}

/// A file that examples name, and a script that makes it.
const INPUTS: [(&str, &str); 12] = [
    ("old.toml", "faxsim new old.toml; faxsim new new.toml"),
    ("plan site.toml", "faxsim new site.toml --servers 2 --lines 4 --faxes 200/day"),
    ("failover site.toml", "faxsim new site.toml"),
    ("invoice.tif", "cp scenarios/invoice.tif ."),
    ("node.py", "faxsim new p --protocol ring --language python; cp p/node.py ."),
    ("--against main", "git init -qb main && git add . && git commit -qm Start"),
    ("--policies", "printf '[policies.mine]\\nhighest = \"idle_lines\"\\n' >> office.toml"),
    (
        "faxsim plot",
        "faxsim new m.toml --example failed-modem; faxsim compare m.toml --policy patent,hardened --vary load=1,2 --replications 2 --out study",
    ),
    ("faxsim merge", "faxsim compare office.toml --replications 2 --out study"),
    (
        "27.log",
        "faxsim fuzz scenarios/office-1993.toml --seed 54 --runs 1; mv found/54.log found/27.log",
    ),
    ("replay live-run", "faxsim live scenarios/patent/embodiment-1.toml --keep live-run"),
    (
        "--rerun-failed",
        "rm scenarios; mkdir scenarios; sed 's/lost ==/offered ==/' office.toml > scenarios/a.toml; faxsim test scenarios",
    ),
];

/// Shortens long work, and keeps all files inside the test's folder.
const SUBSTITUTIONS: [(&str, &str); 9] = [
    ("--runs 100000", "--runs 20"),
    ("\"10 min\" --policy hardened --require-marks", "\"1 s\" --policy hardened"),
    ("faxsim check", "faxsim check --max-states 20000"),
    ("mutants --report", "mutants --filter round --report"),
    ("server1:1-200", "server1:1-3"),
    ("--sweep", "--sweep --set length=1min --set 'traffic=[{at=\"1 s\",documents=\"letter\"}]'"),
    ("~/.local/share/bash-completion/completions/", ""),
    ("~/.config/fish/completions/", ""),
    ("| Out-String | Invoke-Expression", ""),
];

#[test]
#[ignore = "takes minutes"]
fn every_example_in_the_help_works() {
    for command in commands() {
        for example in examples(&help(&format!("{command} --help"), "100")) {
            let example = example.split(" # ").next().unwrap();
            let shell = Shell::in_clone();
            if !example.starts_with("faxsim new") {
                shell.run("faxsim new office.toml");
            }
            for (_, script) in INPUTS.iter().filter(|(file, _)| example.contains(file)) {
                shell.run(script);
            }
            shell.run(
                &SUBSTITUTIONS
                    .iter()
                    .fold(example.to_owned(), |text, (long, short)| text.replace(long, short)),
            );
        }
    }
}
