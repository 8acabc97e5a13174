//! `faxsim fuzz` as a user calls it, and what becomes of what it finds.

use std::fs;
use std::process::Stdio;
use std::time::Duration;

use super::{OFFICE, Place, interrupt, names};

/// A run that breaks a law under the rules of the seed, and the files of it.
fn found() -> (Place, String) {
    let place = Place::new(OFFICE);
    let ran = place.faxsim("fuzz office.toml --set rules=seed --runs 60");
    assert_eq!(ran.code, 1, "{ran:?}");
    let line = "Violated: no undetected duplicates. ";
    let written = ran.stdout.split(line).nth(1).and_then(|it| it.split("written  ").nth(1));
    let log = written.and_then(|it| it.split(',').next()).expect(&ran.stdout);
    (place, log.to_owned())
}

#[test]
fn what_was_found_can_be_kept_as_a_test() {
    let (place, log) = found();
    let scenario = log.replace(".log", ".toml");
    let ran = place.faxsim(&format!("test {scenario}"));
    assert_eq!(ran.code, 1, "{ran:?}");
    assert!(ran.stdout.starts_with(&format!("FAIL  {scenario}: doubled == 0: ")), "{ran:?}");
}

#[test]
fn a_log_finds_its_scenario_from_the_folders_below() {
    let (place, log) = found();
    let mut replay = place.command(["replay", log.strip_prefix("found/").unwrap()]);
    let output = replay.current_dir(place.path("found")).output().unwrap();
    assert_eq!(output.status.code(), Some(1), "{output:?}");
}

#[test]
fn a_log_without_its_scenario_says_which_it_is() {
    let (place, log) = found();
    fs::remove_file(place.path("office.toml")).unwrap();
    let complaint = place.faxsim(&format!("replay {log}")).fails(2);
    assert!(complaint.contains(".log:2:12: scenario not found"), "{complaint}");
    assert!(complaint.contains("office.toml"), "{complaint}");
}

/// However short the log says that the run is.
#[test]
fn all_that_a_log_has_is_done() {
    let (place, log) = found();
    let text = fs::read_to_string(place.path(&log)).unwrap();
    fs::write(place.path(&log), text.replace("length = \"11 h\"", "length = \"1 s\"")).unwrap();
    assert_eq!(place.faxsim(&format!("replay {log}")).code, 1);
}

/// What takes many hours is not stuck.
#[test]
fn long_documents_have_their_time() {
    let office = OFFICE
        .replace("pages = [\"itu1\"]", "pages = [\"itu4\"]\ncount = 60\nresolution = \"fine\"");
    let place = Place::new(&office.replace(
        "lan = \"lan1\"\n[servers.server15]",
        "storage = \"500 MiB\"\nlan = \"lan1\"\n[servers.server15]",
    ));
    let text = place.faxsim("fuzz office.toml --set rules=hardened --runs 30").fine();
    assert!(text.contains("; 0 failed\n"), "{text}");
}

/// What does not fit the scenario any more tells nothing of it.
#[test]
fn a_log_that_is_not_all_done_is_vacuous() {
    let (place, log) = found();
    let text = fs::read_to_string(place.path(&log)).unwrap();
    fs::write(place.path(&log), text.replace("fax57", "fax58")).unwrap();
    let ran = place.faxsim(&format!("replay {log}"));
    assert_eq!(ran.code, 4, "{ran:?}");
    assert!(ran.stderr.contains(": skipped line "), "{ran:?}");
}

#[test]
fn another_network_leaves_what_was_found_alone() {
    let (place, _) = found();
    let before = names(&place.path("found"));
    let other = "fuzz office.toml --set rules=seed --set server14.lines=2 --runs 60";
    let ran = place.faxsim(other);
    assert_eq!(ran.code, 1, "{ran:?}");
    let after = names(&place.path("found"));
    assert!(after.len() > before.len() && before.iter().all(|name| after.contains(name)));
}

#[test]
#[cfg(unix)]
fn an_interrupt_keeps_what_was_found() {
    let place = Place::new(OFFICE);
    let mut fuzz =
        place.command(["fuzz", "office.toml", "--set", "rules=seed", "--runs", "1000000000"]);
    let fuzz = fuzz.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    std::thread::sleep(Duration::from_secs(4));
    let ran = interrupt(fuzz);
    assert_eq!((ran.code, ran.stderr.as_str()), (130, "interrupted\n"));
    assert!(ran.stdout.starts_with("FAIL  "), "{}", ran.stdout);
    assert!(ran.stdout.contains("\nto continue: --seed "), "{}", ran.stdout);
    let command = "\n  finish   faxsim fuzz office.toml --seed ";
    assert!(ran.stdout.contains(command), "{}", ran.stdout);
    assert!(names(&place.path("found")).len() >= 3);
}

#[test]
fn marks_and_mutants_are_for_the_rules_hardened() {
    let place = Place::new(OFFICE);
    for option in ["--require-marks", "--mutant void-ignored"] {
        let line = format!("fuzz office.toml --set rules=seed {option}");
        let complaint = place.faxsim(&line).fails(2);
        assert!(complaint.contains("apply only to `hardened`, not to `seed`"), "{complaint}");
    }
}

#[test]
fn a_campaign_without_runs_is_vacuous() {
    let ran = Place::new(OFFICE).run(["fuzz", "office.toml", "--for", "0 s"]);
    assert_eq!((ran.code, ran.stderr.as_str()), (4, "error: no run finished\n"));
}
