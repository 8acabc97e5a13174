//! Checks the commands of `CONTRIBUTING.md`. They build the program or run its tests, so no test can run them.
//! Instead, each script, group, experiment, profile, feature and test that they name must exist.

use std::process::Command;
use std::{env, fs};

use crate::support::repository;

fn read(path: &str) -> String {
    fs::read_to_string(repository().join(path)).expect("the file is readable")
}

/// Returns the words of each command, without its environment variables and its comment.
fn commands(page: &str) -> Vec<Vec<&str>> {
    let mut commands = Vec::new();
    for line in page.lines() {
        let texts = match line.strip_prefix("    ") {
            Some(command) => vec![command],
            None => line.split('`').skip(1).step_by(2).collect(),
        };
        for text in texts {
            let words = text.split_whitespace().skip_while(|word| word.contains('='));
            let words: Vec<_> = words.take_while(|word| *word != "#").collect();
            if !words.is_empty() {
                commands.push(words);
            }
        }
    }
    commands
}

/// Returns the names of the tests in this program, one on each line.
fn test_names() -> String {
    let list = Command::new(env::current_exe().unwrap()).arg("--list").output().unwrap();
    String::from_utf8(list.stdout).unwrap()
}

fn is_placeholder(word: &str) -> bool {
    word.chars().all(|letter| letter.is_ascii_uppercase())
}

#[test]
fn scripts_and_their_arguments_exist() {
    let page = read("CONTRIBUTING.md");
    let full = read(".ci/full");
    let tests = test_names();
    let mut scripts = commands(&page);
    scripts.retain(|words| words[0].starts_with(".ci/") || words[0].starts_with("reports/r"));
    assert!(scripts.len() >= 10, "{scripts:?}");
    for words in scripts {
        assert!(repository().join(words[0]).is_file(), "{words:?}");
        for argument in words[1..].iter().filter(|word| !is_placeholder(word)) {
            if words[0] == ".ci/experiment" {
                let experiments = tests.lines().filter(|line| line.contains("::experiments::"));
                assert_eq!(
                    experiments.filter(|line| line.contains(argument)).count(),
                    1,
                    "{words:?}"
                );
            } else if words[0] == "reports/regenerate" {
                assert!(tests.contains(&format!("::published_{argument}")), "{words:?}");
            } else {
                let mut groups = full.split(['(', ')', ' ', '\n']);
                assert!(
                    words[0] == ".ci/full" && groups.any(|group| group == *argument),
                    "{words:?}"
                );
            }
        }
    }
}

#[test]
fn profiles_features_and_tests_of_cargo_commands_exist() {
    let page = read("CONTRIBUTING.md");
    let manifest = read("Cargo.toml");
    let tests = test_names();
    let mut checked = 0;
    for words in commands(&page).into_iter().filter(|words| words[0] == "cargo") {
        for start in 1..words.len() {
            let exists = match words[start..] {
                ["--profile", name, ..] => manifest.contains(&format!("\n[profile.{name}]")),
                ["--features", name, ..] => manifest.contains(&format!("\n{name} = [")),
                // The tests of a feature are not in this program.
                ["--test", "main", filter, ..] if !words.contains(&"--features") => {
                    is_placeholder(filter) || tests.contains(filter)
                }
                _ => continue,
            };
            assert!(exists, "{words:?}");
            checked += 1;
        }
    }
    assert!(checked >= 5, "only {checked} names were found");
}
