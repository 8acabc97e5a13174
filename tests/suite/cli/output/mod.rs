//! Tests of what the commands print and write.

mod animation;
mod answers;
mod causes;
mod edited_files;
mod first_screen;
mod info_commands;
mod labels;
mod main_delay;
mod metrics;
mod outage_accounts;
mod output_folders;
mod planted_causes;
mod portable_charts;
mod presentation;
mod random_edits;
mod recount;
mod report_outlines;
mod run;
#[cfg(target_os = "linux")]
mod terminal;
mod trace;
#[cfg(unix)]
mod unix_files;
mod user_files;
mod words;

use regex_lite::Regex;
use serde_json::Value as Json;

use super::{CommandOutput, TestDir};

/// Returns the JSON of `faxsim run` with these `arguments`, without reruns.
#[track_caller]
pub(super) fn observe(dir: &TestDir, arguments: &str) -> Json {
    let output = dir.faxsim(&format!("run {arguments} --json --causes none"));
    assert_eq!(output.code, 0, "{}", output.stderr);
    output.json()
}

/// Returns the warnings in the JSON of a command.
pub(super) fn warnings(answer: &Json) -> Vec<&str> {
    let warnings = answer["warnings"].as_array().into_iter().flatten();
    warnings.map(|warning| warning.as_str().unwrap()).collect()
}

/// Returns `text` with a single space between its words, so that line breaks do not matter.
pub(super) fn unwrapped(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Returns the text of `html`, with its keys and options in backticks as on the screen.
pub(super) fn page_text(html: &str) -> String {
    let body = html.split_once("<body>").map_or(html, |(_, body)| body);
    let marked = body.replace("<samp>", "`").replace("</samp>", "`");
    let texts = marked.split('<').map(|part| part.split_once('>').map_or(part, |(_, text)| text));
    unwrapped(&texts.collect::<Vec<_>>().join(" ").replace("&quot;", "\""))
}

/// Returns the numbers in `text` that are not part of a name.
pub(super) fn numbers(text: &str) -> Vec<f64> {
    let pattern = Regex::new(r"\b\d+(\.\d+)?\b").unwrap();
    pattern.find_iter(text).map(|found| found.as_str().parse().unwrap()).collect()
}

/// Returns the lines of `text` that contain all of the `names`.
pub(super) fn lines_naming<'t>(text: &'t str, names: &[&str]) -> Vec<&'t str> {
    text.lines().filter(|line| names.iter().all(|name| line.contains(name))).collect()
}

/// Asserts that the first line of `message` starts with `place`, and then has all of the `names`.
/// Further lines only quote the input.
#[track_caller]
pub(super) fn assert_message(message: &str, place: &str, names: &[&str]) {
    let line = message.lines().next().unwrap_or_default();
    let Some(rest) = line.strip_prefix(place) else { panic!("not at {place}: {message}") };
    assert!(names.iter().all(|name| rest.contains(name)), "{names:?}: {message}");
}

/// Asserts that a command has refused its input, with an error at `place` that has the `names`.
#[track_caller]
pub(super) fn assert_refused(output: CommandOutput, place: &str, names: &[&str]) {
    assert_message(&output.expect_error(2), place, names);
}
