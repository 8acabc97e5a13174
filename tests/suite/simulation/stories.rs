//! Golden stories for variants of the example scenarios. A story is the event log in sentences, as
//! printed by `faxsim trace --format story`. One scenario under `scenarios/choices/` runs with each
//! selection strategy. The scenarios under `scenarios/services/` run under other policies, with a
//! document on another server, with a dead server, or with a full disk. `FAXSIM_BLESS=1` rewrites
//! the golden files, except under CI.

use std::path::{Path, PathBuf};
use std::{env, fs};

use crate::support::{programs, repository};

/// Options that make the disks of servers 14, 15 and 16 count as full, by raising their low-water
/// marks.
const FULL_14: &str = "server14.low-water=\"20 MiB\"";
const FULL_15: &str = "server15.low-water=\"20 MiB\"";
const FULL_16: &str = "server16.low-water=\"20 MiB\"";
const TWO_COPIES: &str = "settings.hardened.copies=2";
/// Options that make clients 52 and 53 fail over from server 14 to server 15.
const FAILOVER_52: &str = "pc52.server=[\"server14\", \"server15\"]";
const FAILOVER_53: &str = "pc53.server=[\"server14\", \"server15\"]";

/// Variants of the scenarios under `scenarios/services/`: the scenario, the variant's name, and its
/// `--set` options. In the names, `helper` is the peer that has taken over the document, `home` is
/// a client's own server. The options activate optional faults of the scenarios: `dead14` stops
/// server 14 permanently, and `cut14` cuts its line. The scenario `dropped` has a fax that expires,
/// and `round` is the traffic of `circulation`.
const SERVICE_VARIANTS: &[(&str, &str, &[&str])] = &[
    ("board", "at-helper", &[FULL_14, FULL_16]),
    ("board", "at-helper-patent", &[FULL_14, FULL_16, "policy=patent"]),
    ("board", "helper-dead", &[FULL_14, FULL_16, "dead15.active=true"]),
    ("board", "helper-dead-patent", &[FULL_14, FULL_16, "dead15.active=true", "policy=patent"]),
    ("board", "home-dead", &[TWO_COPIES, "dead14.active=true", FAILOVER_53, FAILOVER_52]),
    ("board", "full", &[FULL_14, FULL_15, FULL_16]),
    ("board", "shared-queue", &["policy=shared-queue"]),
    ("board", "ideal-pool", &["policy=ideal-pool", "dead14.active=true"]),
    ("broadcast", "patent", &["policy=patent"]),
    ("broadcast", "helper-dead", &["dead16.active=true"]),
    ("broadcast", "helper-dead-patent", &["dead16.active=true", "policy=patent"]),
    ("broadcast", "home-dead", &[TWO_COPIES, "dead14.active=true", FAILOVER_53, FAILOVER_52]),
    ("broadcast", "full", &["server14.disk=\"600 KiB\"", "server14.low-water=\"300 KiB\""]),
    ("broadcast", "shared-queue", &["policy=shared-queue"]),
    ("broadcast", "ideal-pool", &["policy=ideal-pool", "dead14.active=true"]),
    ("broadcast", "static-proxy", &["policy=static-proxy"]),
    ("circulation", "at-helper", &[FULL_14, FULL_15]),
    ("circulation", "helper-dead", &[FULL_14, FULL_15, "dead16.active=true"]),
    (
        "circulation",
        "helper-dead-passed-on",
        &[
            FULL_14,
            FULL_15,
            "dead16.active=true",
            "dead16.repair-after=\"3 min\"",
            "round.expires-after=\"5 min\"",
        ],
    ),
    (
        "circulation",
        "home-dead",
        &[TWO_COPIES, "dead15.active=true", "pc53.server=[\"server15\", \"server14\"]"],
    ),
    ("circulation", "too-small", &["server15.disk=\"400 KiB\""]),
    ("circulation", "shared-queue", &["policy=shared-queue"]),
    ("deferred", "patent", &["policy=patent"]),
    (
        "deferred",
        "home-dead",
        &[TWO_COPIES, "dead14.active=true", "restart14.active=false", FAILOVER_52],
    ),
    ("deferred", "drained", &["restart14.active=false", "drains.emptied.active=true"]),
    ("deferred", "shared-queue", &["policy=shared-queue", "restart14.part=\"queue\""]),
    ("deferred", "ideal-pool", &["policy=ideal-pool"]),
    ("dropped", "at-helper", &["cut14.active=true"]),
    ("dropped", "shared-queue", &["policy=shared-queue"]),
    ("mail", "at-helper", &[FULL_14, FULL_16]),
    ("mail", "helper-dead", &[FULL_14, FULL_16, "dead15.active=true"]),
    (
        "mail",
        "home-dead",
        &[TWO_COPIES, "dead16.active=true", "ws55.server=[\"server16\", \"server15\"]"],
    ),
    ("mail", "full", &[FULL_14, FULL_15, FULL_16]),
    ("mail", "conventional", &["policy=conventional"]),
    ("priority", "shared-queue", &["policy=shared-queue"]),
    ("priority", "ideal-pool", &["policy=ideal-pool"]),
    ("retries", "shared-queue", &["policy=shared-queue"]),
    ("retries", "ideal-pool", &["policy=ideal-pool"]),
];

/// Returns the sorted stems of the files in `folder`, and asserts that every file has the given
/// `extension`.
fn file_stems(folder: &Path, extension: &str) -> Vec<String> {
    let entries = fs::read_dir(folder).into_iter().flatten();
    let files = entries
        .map(|entry| PathBuf::from(entry.expect("the directory entry is readable").file_name()));
    let stem = |file: PathBuf| {
        assert_eq!(
            file.extension().and_then(|extension| extension.to_str()),
            Some(extension),
            "{}",
            file.display()
        );
        file.with_extension("").into_os_string().into_string().expect("the file name is UTF-8")
    };
    let mut names: Vec<_> = files.map(stem).collect();
    names.sort();
    names
}

fn trace_story(scenario: &Path, options: &[&str]) -> String {
    let mut command = programs::faxsim();
    command.arg("trace").arg(scenario).args(["--format", "story"]).args(options);
    let output = command.output().expect("faxsim runs");
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{}: {stderr}", scenario.display());
    String::from_utf8(output.stdout).expect("a story is UTF-8")
}

/// Formats the remainder of both stories, starting at the first line that differs.
fn format_diff(golden: &str, actual: &str) -> String {
    let common_lines =
        golden.lines().zip(actual.lines()).take_while(|(golden, actual)| golden == actual).count();
    let format_remainder = |text: &str, marker: &str| {
        let lines = text.lines().skip(common_lines).map(|line| format!("{marker} {line}\n"));
        lines.collect::<String>()
    };
    format!(
        "line {}\n{}{}",
        common_lines + 1,
        format_remainder(golden, "-"),
        format_remainder(actual, "+")
    )
}

/// Compares each story, given as a name and a text, with its golden file in
/// `tests/golden/<folder>`.
fn assert_golden(folder: &str, stories: &[(String, String)]) {
    let golden_dir = repository().join("tests/golden").join(folder);
    let bless = env::var_os("FAXSIM_BLESS").is_some();
    assert!(!bless || env::var_os("CI").is_none(), "golden files must not be rewritten under CI");
    let mut mismatches = Vec::new();
    for (name, actual) in stories {
        let path = golden_dir.join(format!("{name}.story"));
        if bless {
            fs::create_dir_all(&golden_dir).expect("the golden folder can be created");
            fs::write(&path, actual).expect("a story is written");
        }
        match fs::read_to_string(&path) {
            Ok(golden) if golden == *actual => {}
            Ok(golden) => mismatches.push(format!("{name}, {}", format_diff(&golden, actual))),
            Err(error) => mismatches.push(format!("{name}: {error}; FAXSIM_BLESS=1 writes it")),
        }
    }
    assert!(mismatches.is_empty(), "expected -, actual +\n{}", mismatches.join("\n"));
    let mut story_names: Vec<_> = stories.iter().map(|(name, _)| name.clone()).collect();
    story_names.sort();
    assert_eq!(
        file_stems(&golden_dir, "story"),
        story_names,
        "there is exactly one golden file per story"
    );
}

#[test]
fn each_selection_strategy_matches_its_golden_story() {
    let scenario = repository().join("scenarios/choices/who-helps.toml");
    let strategies = faxsim::internals::scenario::policy_names();
    let strategies = strategies.iter().filter_map(|policy| policy.strip_prefix("hardened/"));
    let named_story = |strategy: &str| {
        let policy = format!("policy=hardened/{strategy}");
        (strategy.to_owned(), trace_story(&scenario, &["--set", &policy]))
    };
    assert_golden("choices", &strategies.map(named_story).collect::<Vec<_>>());
}

#[test]
fn service_variants_match_their_golden_stories() {
    let named_story = |&(scenario, variant, options): &(&str, &str, &[&str])| {
        let file = repository().join(format!("scenarios/services/{scenario}.toml"));
        let set: Vec<_> = options.iter().flat_map(|option| ["--set", option]).collect();
        (format!("{scenario}-{variant}"), trace_story(&file, &set))
    };
    // `walks` is the folder of these variants' golden stories. It is unrelated to random walks.
    assert_golden("walks", &SERVICE_VARIANTS.iter().map(named_story).collect::<Vec<_>>());
}

#[test]
fn diff_starts_at_the_first_differing_line() {
    let diff = format_diff("one\ntwo\nthree\n", "one\n2\n");
    assert_eq!(diff, "line 2\n- two\n- three\n+ 2\n");
}
