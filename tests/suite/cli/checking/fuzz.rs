//! End-to-end tests of `faxsim fuzz` and of the counterexample files that it writes to the folder
//! `found`: a log of the actions, a scenario and, if one can be drawn, a chart. Exit code 1 means
//! that an invariant is violated.

use std::fs;
#[cfg(unix)]
use std::{process::Stdio, time::Duration};

#[cfg(unix)]
use crate::cli::interrupt;
use crate::cli::{OFFICE, TestDir, file_names, native};

/// Fuzzes the patent's policy (named `patent`), which delivers a fax twice in at least one of 60
/// runs. Returns the test directory and the relative path of that counterexample's log.
fn find_counterexample() -> (TestDir, String) {
    let dir = TestDir::new(OFFICE);
    let output = dir.faxsim("fuzz office.toml --set policy=patent --runs 60");
    assert_eq!(output.code, 1, "{output:?}");
    let violation = "Violated: no undetected duplicates. ";
    let after_written_label =
        output.stdout.split(violation).nth(1).and_then(|it| it.split("written  ").nth(1));
    let log_path = after_written_label.and_then(|it| it.split(',').next()).expect(&output.stdout);
    (dir, log_path.to_owned())
}

#[test]
fn counterexample_can_be_kept_as_a_regression_test() {
    let (dir, log_path) = find_counterexample();
    let scenario_path = log_path.replace(".log", ".toml");
    let output = dir.faxsim(&format!("test {scenario_path}"));
    assert_eq!(output.code, 1, "{output:?}");
    assert!(
        output.stdout.starts_with(&format!("FAIL  {scenario_path}: duplicates == 0: ")),
        "{output:?}"
    );
}

#[test]
fn replay_finds_the_scenario_from_a_subfolder() {
    let (dir, log_path) = find_counterexample();
    let mut replay = dir.command(["replay", log_path.strip_prefix(&native("found/")).unwrap()]);
    let output = replay.current_dir(dir.path("found")).output().unwrap();
    assert_eq!(output.status.code(), Some(1), "{output:?}");
}

#[test]
fn replay_names_a_missing_scenario() {
    let (dir, log_path) = find_counterexample();
    fs::remove_file(dir.path("office.toml")).unwrap();
    let stderr = dir.faxsim(&format!("replay {log_path}")).expect_error(2);
    assert!(stderr.contains(".log:2:12: scenario not found"), "{stderr}");
    assert!(stderr.contains("office.toml"), "{stderr}");
}

#[test]
fn replay_runs_all_actions_even_past_the_logged_length() {
    let (dir, log_path) = find_counterexample();
    let text = fs::read_to_string(dir.path(&log_path)).unwrap();
    fs::write(dir.path(&log_path), text.replace("length = \"11 h\"", "length = \"1 s\"")).unwrap();
    assert_eq!(dir.faxsim(&format!("replay {log_path}")).code, 1);
}

/// A fax that takes many hours to send must not count as stuck.
#[test]
fn long_documents_get_enough_time_to_finish() {
    let office = OFFICE
        .replace("pages = [\"itu1\"]", "pages = [\"itu4\"]\ncount = 60\nresolution = \"fine\"");
    let dir = TestDir::new(&office.replace(
        "lan = \"lan1\"\n[servers.server15]",
        "disk = \"500 MiB\"\nlan = \"lan1\"\n[servers.server15]",
    ));
    let text = dir.faxsim("fuzz office.toml --set policy=hardened --runs 30").expect_success();
    assert!(text.contains("; 0 failed\n"), "{text}");
}

/// The edited log names a fax machine that the scenario does not have. Those actions are skipped,
/// so the replay proves nothing. Exit code 4 reports such a vacuous result.
#[test]
fn replay_with_skipped_actions_is_vacuous() {
    let (dir, log_path) = find_counterexample();
    let text = fs::read_to_string(dir.path(&log_path)).unwrap();
    fs::write(dir.path(&log_path), text.replace("fax57", "fax58")).unwrap();
    let output = dir.faxsim(&format!("replay {log_path}"));
    assert_eq!(output.code, 4, "{output:?}");
    assert!(output.stderr.contains(": skipped line "), "{output:?}");
}

#[test]
fn fuzzing_another_network_keeps_earlier_counterexamples() {
    let (dir, _) = find_counterexample();
    let before = file_names(&dir.path("found"));
    let other_network = "fuzz office.toml --set policy=patent --set server14.lines=2 --runs 60";
    let output = dir.faxsim(other_network);
    assert_eq!(output.code, 1, "{output:?}");
    let after = file_names(&dir.path("found"));
    assert!(after.len() > before.len() && before.iter().all(|name| after.contains(name)));
}

#[test]
#[cfg(unix)]
fn interrupt_keeps_counterexamples_found_so_far() {
    let dir = TestDir::new(OFFICE);
    let interrupt_after = |seconds| {
        let mut command = dir
            .command("fuzz office.toml --set policy=patent --runs 1000000000 --jobs 1".split(' '));
        let child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
        std::thread::sleep(Duration::from_secs(seconds));
        interrupt(child)
    };
    // A slow or busy machine needs longer to reach the first violation.
    let mut outputs = [1, 4, 16, 64].into_iter().map(interrupt_after);
    let output = outputs.find(|output| output.stdout.starts_with("FAIL  ")).unwrap();
    assert_eq!((output.code, output.stderr.as_str()), (130, "interrupted\n"));
    assert!(output.stdout.contains("\nto continue: --seed "), "{}", output.stdout);
    let rerun_hint = "\n  finish   faxsim fuzz office.toml --seed ";
    assert!(output.stdout.contains(rerun_hint), "{}", output.stdout);
    assert!(file_names(&dir.path("found")).len() >= 3);
}

#[test]
fn coverage_and_mutant_options_require_the_hardened_policy() {
    let dir = TestDir::new(OFFICE);
    // `--require-marks` requires coverage points to be reached, and `--mutant` injects a bug.
    for option in ["--require-marks", "--mutant void-ignored"] {
        let command_line = format!("fuzz office.toml --set policy=patent {option}");
        let stderr = dir.faxsim(&command_line).expect_error(2);
        assert!(stderr.contains("apply only to `hardened`, not to `patent`"), "{stderr}");
    }
}

#[test]
fn a_campaign_without_runs_is_vacuous() {
    let output = TestDir::new(OFFICE).run(["fuzz", "office.toml", "--for", "0 s"]);
    assert_eq!((output.code, output.stderr.as_str()), (4, "error: no run finished\n"));
}

#[test]
#[ignore = "fuzzes dozens of sites"]
fn every_example_can_be_fuzzed() {
    let list = TestDir::new(OFFICE).faxsim("new --list-examples").expect_success();
    let names: Vec<_> = list.lines().filter_map(|line| line.split_whitespace().next()).collect();
    assert!(names.contains(&"three-offices"), "{list}");
    for name in names {
        let dir = TestDir::new(OFFICE);
        dir.faxsim(&format!("new site.toml --example {name}")).expect_success();
        let output = dir.faxsim("fuzz site.toml --policy hardened --runs 20");
        assert_eq!(output.code, 0, "{name}: {output:?}");
    }
}

#[test]
fn unusual_sites_can_be_fuzzed() {
    for site in [
        "[servers.fax]\ncount = 2",
        "[servers.fax]\n[clients.desk]\ncount = 2",
        "[servers.fax]\nlines = 8\nincoming-only = 6\n[[traffic]]\nrate = '3 /h'",
        "[servers.fax]\n[[traffic]]\nname = 'orders'\nrate = '3 /h'\n[study]\nmetrics = 'orders.offered'",
    ] {
        let output = TestDir::new(site).faxsim("fuzz office.toml --policy hardened --runs 8");
        assert_eq!(output.code, 0, "{site}: {output:?}");
    }
}
