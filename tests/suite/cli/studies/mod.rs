//! Tests of `faxsim compare` and `faxsim merge`. Their wording has snapshots in `src/analysis/compare/tests`.

mod added_runs;
pub(super) mod alternatives;
mod cluster;
mod compare;
mod failover_gate;
mod figures;
mod oracle;
mod outages;
mod page;
mod percentiles;
mod plot;
mod ranking;
mod regressions;
mod saved_baseline;
mod saved_runs;
mod scoreboard;
mod steady_state;
mod study_records;
mod sweeps;
mod targets;
#[cfg(target_os = "linux")]
mod terminal_scoreboard;
mod tuned_settings;
mod worse_sites;

use serde_json::Value as Json;

use super::TestDir;

/// Runs a `command` that must succeed with `--json`, and returns its answer.
#[track_caller]
fn json_of(dir: &TestDir, command: &str) -> Json {
    let output = dir.faxsim(&format!("{command} --json"));
    assert_eq!(output.code, 0, "{command}: {}", output.stderr);
    output.json()
}

/// Returns the field `name` of each of `rows`.
fn texts<'j>(rows: &'j Json, name: &str) -> Vec<&'j str> {
    rows.as_array().unwrap().iter().map(|row| row[name].as_str().unwrap()).collect()
}

/// Returns the field `key` of the best alternatives in the first ranking of `study`.
fn best<'j>(study: &'j Json, key: &str) -> Vec<&'j str> {
    texts(&study["rankings"][0]["best"], key)
}

fn is_undecided(study: &Json) -> bool {
    !study["rankings"][0]["undecided"].as_array().unwrap().is_empty()
}

/// Returns whether `text` has `name`, and not only as a part of a longer word or number.
fn mentions(text: &str, name: &str) -> bool {
    text.match_indices(name).any(|(start, _)| {
        !text[..start].ends_with(char::is_alphanumeric)
            && !text[start + name.len()..].starts_with(char::is_alphanumeric)
    })
}

/// Asserts that `message` has each of `names`, such as options, keys, files or values.
#[track_caller]
pub(super) fn assert_mentions(message: &str, names: &[&str]) {
    for name in names {
        assert!(mentions(message, name), "no `{name}` in: {message}");
    }
}

/// Returns the runs of digits in `text`.
fn numbers_in(text: &str) -> Vec<usize> {
    let digits = text.split(|symbol: char| !symbol.is_ascii_digit());
    digits.filter_map(|digits| digits.parse().ok()).collect()
}
