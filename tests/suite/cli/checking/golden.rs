//! Tests how `faxsim test` compares and writes the expected results next to a scenario: the
//! `.golden` record of a run, the `.story` (the event log in sentences) and the `.letters` (the
//! message sequence, in the patent's one-letter codes). To bless a file is to rewrite it from the
//! current run.
//!
//! The argument of `expect_verdict` and `expect_code` is the exit code: 0 for passed, 1 for failed, and 2 for invalid
//! input.

use std::fs;

use super::results::Verdict::{Invalid, Passed};
use super::results::{TestResults, numbers_in};
use super::test::{busy_office, run_with_env, with_expectations};
use crate::cli::{OFFICE, TestDir};
use crate::support::repository;

/// Returns the keys of the golden record that its check names.
fn differing_aspects(results: &TestResults) -> Vec<&'static str> {
    let aspects = ["outcome", "messages", "measures"].into_iter();
    aspects.filter(|aspect| results.check_with("golden").seen.contains(aspect)).collect()
}

/// Returns the metrics of the `golden` record that the report lists.
fn differing_metrics<'r>(results: &'r TestResults, golden: &str) -> Vec<&'r str> {
    let labels = results.output.stdout.lines().filter_map(|line| line.trim().split_once(": "));
    let labels = labels.map(|(label, _)| label);
    labels.filter(|label| golden.contains(&format!("\n{label} = "))).collect()
}

#[test]
fn golden_record_is_blessed_and_locates_the_first_difference() {
    let dir = TestDir::new(OFFICE);
    assert_eq!(dir.test("office.toml --bless").expect_code(0).verdicts(), [Passed]);
    assert_eq!(dir.file_names(), ["office.golden", "office.toml"]);
    let golden = fs::read_to_string(dir.path("office.golden")).unwrap();
    dir.faxsim("test office.toml").expect_verdict(0);
    dir.faxsim("test . --bless").expect_verdict(0);
    assert_eq!(fs::read_to_string(dir.path("office.golden")).unwrap(), golden);
    // Delay the second job; everything before it stays the same.
    let delayed = OFFICE.replace("\"0 s\", \"1 s\"", "\"0 s\", \"2 s\"");
    fs::write(dir.path("office.toml"), delayed).unwrap();
    let results = dir.test("office.toml").expect_code(1);
    assert_eq!(differing_aspects(&results), ["outcome", "messages", "measures"]);
    assert_eq!(results.marked_lines('-')[0], "1.000  pc52 server14 a lan  job 2");
    assert_eq!(results.marked_lines('+')[0], "2.000  pc52 server14 a lan  job 2");
    assert_eq!(differing_metrics(&results, &golden).len(), 10, "a long list is cut short");
    assert!(differing_metrics(&results, &golden).contains(&"delivery_time.p50"), "{results:#?}");
    assert_eq!(results.commands("trace"), ["trace office.toml --format story"]);
    assert_eq!(results.commands("test"), ["test office.toml --bless"]);
    assert_eq!(fs::read_to_string(dir.path("office.golden")).unwrap(), golden);
    dir.faxsim("test office.toml --bless").expect_verdict(0);
    assert_ne!(fs::read_to_string(dir.path("office.golden")).unwrap(), golden);
}

#[test]
fn golden_record_is_readable_and_omits_the_event_count() {
    let dir = TestDir::new(OFFICE);
    dir.faxsim("test office.toml --bless").expect_verdict(0);
    let golden = fs::read_to_string(dir.path("office.golden")).unwrap();
    let letters = dir.faxsim("trace office.toml --format letters").expect_success();
    let recorded = golden.lines().filter(|line| {
        letters.lines().any(|message| line.split("  ").any(|field| field == message))
    });
    assert_eq!(recorded.count(), letters.lines().count(), "{golden}");
    for line in ["job 3 delivered", "delivered = 3", "server14.lines_busy.max = 1"] {
        assert!(golden.lines().any(|it| it.ends_with(line)), "{line}: {golden}");
    }
    assert!(!golden.contains("events"), "{golden}");
    // A metric that is not in the record, such as one from a newer release or a new expectation, is
    // not a difference.
    let with_new_metric = with_expectations(OFFICE, &["that = \"within(7 min) > 0\""]);
    fs::write(dir.path("office.toml"), with_new_metric).unwrap();
    dir.faxsim("test office.toml").expect_verdict(0);
    fs::write(dir.path("office.golden"), golden.replace("\nlate = 0\n", "\n")).unwrap();
    dir.faxsim("test office.toml").expect_verdict(0);
    // A metric that is in the record is compared.
    fs::write(dir.path("office.golden"), golden.replace("\nlate = 0\n", "\nlate = 1\n")).unwrap();
    let results = dir.test("office.toml").expect_code(1);
    assert_eq!(differing_aspects(&results), ["measures"]);
    assert_eq!(differing_metrics(&results, &golden), ["late"]);
}

/// The golden record of a long run stores its event lines compressed, under the key `packed`.
#[test]
fn packed_record_of_a_long_run_still_shows_differences() {
    let long_scenario = busy_office().replace("\"4 h\"", "\"60 h\"");
    let with_incoming_at =
        |at: &str| long_scenario.replace("at = [\"10 min\"]", &format!("at = [\"{at}\"]"));
    let dir = TestDir::new(&with_incoming_at("3 h"));
    dir.faxsim("test office.toml --bless").expect_verdict(0);
    let golden = fs::read_to_string(dir.path("office.golden")).unwrap();
    assert!(golden.contains("\npacked = ") && golden.len() < 60_000, "{}", golden.len());
    dir.faxsim("test office.toml").expect_verdict(0);
    fs::write(dir.path("office.toml"), with_incoming_at("4 h")).unwrap();
    let results = dir.test("office.toml").expect_code(1);
    let removed = results.marked_lines('-');
    assert!(removed[0].starts_with("10813.768  fax57 server14 a pstn"), "{removed:?}");
    // The record of a long run omits its last event lines. If the first difference lies in that
    // omitted part, the report can show only the current run's lines (marked `>`).
    fs::write(dir.path("office.toml"), with_incoming_at("57 h")).unwrap();
    dir.faxsim("test office.toml --bless").expect_verdict(0);
    fs::write(dir.path("office.toml"), with_incoming_at("58 h")).unwrap();
    let results = dir.test("office.toml").expect_code(1);
    assert!(results.marked_lines('-').is_empty() && !results.marked_lines('>').is_empty());
    assert!(results.output.stdout.contains(" 57:"), "{results:#?}");
    // Corrupt the packed data.
    fs::write(dir.path("office.golden"), golden.replace("packed = \"\"\"\n", "packed = \"\"\"\nA"))
        .unwrap();
    let results = dir.test("office.toml").expect_code(2);
    assert!(results.checks[0].seen.starts_with("office.golden: `packed`"), "{results:#?}");
}

/// A record in version 1 of the format also holds `events` and `timing`, which depend on engine
/// internals. The comparison ignores both.
#[test]
fn version_1_record_is_compared_without_engine_counters() {
    let stored = |name| fs::read_to_string(repository().join("tests/stored/bd33768").join(name));
    let dir = TestDir::new(&format!("equipment = '1993'\n{}", stored("site.toml").unwrap()));
    let golden = stored("site.golden").unwrap();
    let edited =
        golden.replace("events = 1000", "events = 3").replace("timing = \"82", "timing = \"83");
    assert_ne!(edited, golden);
    fs::write(dir.path("office.golden"), edited).unwrap();
    dir.faxsim("test --filter golden").expect_verdict(0);
    let edited = golden.replace("outcome = \"f0", "outcome = \"f1");
    fs::write(dir.path("office.golden"), edited).unwrap();
    assert_eq!(differing_aspects(&dir.test("--filter golden").expect_code(1)), ["outcome"]);
    dir.faxsim("test --filter golden --bless").expect_verdict(0);
    assert!(fs::read_to_string(dir.path("office.golden")).unwrap().contains("\nversion = 2\n"));
    let future_version = golden.replace("events", "version = 99\nevents");
    fs::write(dir.path("office.golden"), future_version).unwrap();
    let results = dir.test("--filter golden").expect_code(2);
    let error = &results.checks[0].seen;
    assert!(error.starts_with("office.golden: ") && numbers_in(error).contains(&99), "{error}");
}

#[test]
fn unreadable_or_orphaned_golden_record_is_invalid() {
    let dir = TestDir::new(OFFICE);
    fs::write(dir.path("office.golden"), "outcome = 3\n").unwrap();
    assert_eq!(dir.test("").expect_code(2).commands("test")[0], "test office.toml --bless");
    dir.faxsim("test --bless").expect_verdict(0);
    fs::rename(dir.path("office.golden"), dir.path("other.golden")).unwrap();
    let results = dir.test("").expect_code(2);
    assert_eq!((results.verdicts(), &*results.checks[0].file), (vec![Invalid], "other.toml"));
}

#[test]
fn letters_file_is_compared_ignoring_comments() {
    let dir = TestDir::new(OFFICE);
    let letters = dir.faxsim("trace office.toml --format letters").expect_success();
    let commented = format!("# All of it\n\n{}", letters.replacen('\n', "  # a document\r\n", 1));
    fs::write(dir.path("office.letters"), &commented).unwrap();
    assert_eq!(
        numbers_in(&dir.test("").expect_code(0).checks[0].seen),
        [letters.lines().count() as u64],
        "the messages"
    );
    let changed = commented.replace("server15 server14 j lan", "server15 server14 i lan");
    fs::write(dir.path("office.letters"), &changed).unwrap();
    let results = dir.test("").expect_code(1);
    assert_eq!(numbers_in(&results.checks[0].seen), [6], "the line of the difference");
    assert_eq!(results.marked_lines('-'), ["server15 server14 i lan"]);
    assert_eq!(results.marked_lines('+'), ["server15 server14 j lan"]);
    assert_eq!(results.commands("trace"), ["trace office.toml --format letters"]);
    // `--bless` does not overwrite a file that has comments.
    assert_eq!(dir.test(". --bless").expect_code(1).commands("test").len(), 0);
    assert_eq!(fs::read_to_string(dir.path("office.letters")).unwrap(), changed);
    fs::write(dir.path("office.letters"), "pc52 server14 a lan\n").unwrap();
    let results = dir.test("").expect_code(1);
    assert_eq!(numbers_in(&results.checks[0].seen), [2], "the line after the last");
    assert_eq!(results.commands("test"), ["test office.toml --bless"]);
    dir.faxsim("test . --bless").expect_verdict(0);
    assert_eq!(fs::read_to_string(dir.path("office.letters")).unwrap(), letters);
    fs::write(dir.path("office.letters"), "pc52 server14 a\n").unwrap();
    let results = dir.test("").expect_code(2);
    let place = "office.letters: line 1: `pc52 server14 a`";
    assert!(results.checks[0].seen.starts_with(place), "{results:#?}");
    assert_eq!(dir.file_names(), [".faxsim-failed", "office.letters", "office.toml"]);
}

#[test]
fn letters_file_may_skip_messages_with_an_ellipsis() {
    let dir = TestDir::new(OFFICE);
    let letters_with_gaps =
        "pc52 server14 a lan\n...\nserver14 server15 i lan\nserver15 server14 j lan\n...\n";
    fs::write(dir.path("office.letters"), letters_with_gaps).unwrap();
    assert_eq!(numbers_in(&dir.test("").expect_code(0).checks[0].seen), [3], "the messages");
    fs::write(dir.path("office.letters"), letters_with_gaps.replace("14 j", "14 i")).unwrap();
    let results = dir.test("").expect_code(1);
    assert_eq!(numbers_in(&results.checks[0].seen), [3, 1], "the line, and the last message found");
    assert_eq!(results.marked_lines('-'), ["server14 server15 i lan", "server15 server14 i lan"]);
    dir.faxsim("test . --bless").expect_verdict(1);
}

#[test]
fn story_file_is_compared_as_text() {
    let dir = TestDir::new(OFFICE);
    let story = dir.faxsim("trace office.toml --format story").expect_success();
    fs::write(dir.path("office.story"), &story).unwrap();
    assert_eq!(dir.test("").expect_code(0).check_with("story").verdict, Passed);
    // CRLF line endings, as in a Git checkout on Windows, also match.
    fs::write(dir.path("office.story"), story.replace('\n', "\r\n")).unwrap();
    dir.faxsim("test").expect_verdict(0);
    let lines: Vec<_> = story.lines().collect();
    let changed_line = lines[4].replace("server", "SERVER");
    assert_ne!(changed_line, lines[4], "{story}");
    fs::write(dir.path("office.story"), story.replace(lines[4], &changed_line)).unwrap();
    let results = dir.test("").expect_code(1);
    assert_eq!(numbers_in(&results.checks[0].seen), [5], "the line of the difference");
    assert_eq!(results.marked_lines('-'), [changed_line.trim()]);
    assert_eq!(results.marked_lines('+'), [lines[4].trim()]);
    dir.faxsim("test --bless").expect_verdict(0);
    assert_eq!(fs::read_to_string(dir.path("office.story")).unwrap(), story);
}

#[test]
fn bless_is_rejected_under_ci() {
    let dir = TestDir::new(OFFICE);
    let stderr = run_with_env(&dir, &[("CI", "true")], "test office.toml --bless").expect_error(2);
    assert!(stderr.contains("--bless") && stderr.contains("CI"), "{stderr}");
    assert_eq!(dir.file_names(), ["office.toml"]);
}

#[test]
fn records_are_read_in_the_encodings_of_powershell() {
    let dir = TestDir::new("");
    dir.faxsim("new site.toml --example patent/embodiment-4").expect_success();
    for format in ["letters", "story"] {
        let text = "\u{feff}".to_owned()
            + &dir
                .faxsim(&format!("trace site.toml --format {format}"))
                .stdout
                .replace('\n', "\r\n");
        let utf16 = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
        for bytes in [text.into_bytes(), utf16] {
            fs::write(dir.path(&format!("site.{format}")), bytes).unwrap();
            assert_eq!(dir.test(&format!("site.toml --filter {format}")).verdicts(), [Passed]);
        }
    }
    dir.faxsim("trace site.toml --report chart").expect_success();
}
