//! Checks that faxsim gives the known answer to each user question in `tests/questions.toml`.

use std::fs;
use std::process::Command;

use regex_lite::Regex;
use serde::Deserialize;

use crate::cli::{CommandOutput, TestDir};
use crate::support::{programs, repository};

#[derive(Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
struct QuestionFile {
    question: Vec<Question>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
struct Question {
    /// The question, in a user's words.
    #[serde(rename = "asks")]
    wording: String,
    /// The correct answer in words. It is only shown when the test fails.
    answer: String,
    /// How the answer was derived without using faxsim.
    #[allow(dead_code, reason = "only documents the TOML file")]
    known_by: String,
    /// The shell command, run in a folder that has the scenario as `site.toml`.
    command: String,
    /// Regular expressions that must all match the command's stdout and stderr together.
    #[serde(rename = "says")]
    patterns: Vec<String>,
    /// The content of the file `log`, for scenarios that read one.
    #[serde(default)]
    log: String,
    /// The text of `site.toml`.
    scenario: String,
}

/// Runs the question's command and returns a failure message if a pattern does not match.
fn check_question(question: &Question) -> Option<String> {
    let Question { wording, answer, command, patterns, log, scenario, .. } = question;
    let dir = TestDir::new("");
    fs::write(dir.path("site.toml"), scenario).unwrap();
    fs::write(dir.path("log"), log).unwrap();
    // Run through a shell so that quotes work as they do for a user.
    let mut shell = Command::new("sh");
    let program = programs::faxsim_path();
    shell.args(["-c", &format!("faxsim() {{ '{program}' \"$@\"; }}; {command}")]);
    shell.current_dir(dir.path("")).env("NO_COLOR", "1").env_remove("COLUMNS");
    let CommandOutput { stdout, stderr, .. } = CommandOutput::from(shell.output().unwrap());
    let printed = stdout + &stderr;
    let is_missing = |pattern: &&String| {
        !Regex::new(&format!("(?m){pattern}")).expect("a regular expression").is_match(&printed)
    };
    let missing_pattern = patterns.iter().find(is_missing)?;
    Some(format!(
        "{wording}\nright: {answer}\n$ {command}\n{printed}\n`{missing_pattern}` is not there\n"
    ))
}

#[test]
#[ignore = "takes a minute or two"]
fn every_question_gets_the_known_answer() {
    let file: QuestionFile =
        toml::from_str(&fs::read_to_string(repository().join("tests/questions.toml")).unwrap())
            .unwrap();
    let failures: Vec<_> = file.question.iter().filter_map(check_question).collect();
    assert!(
        failures.is_empty(),
        "{} of {}:\n{}",
        failures.len(),
        file.question.len(),
        failures.join("\n")
    );
}
