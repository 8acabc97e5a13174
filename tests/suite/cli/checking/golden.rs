//! Tests how `faxsim test` compares and writes the expected results next to a scenario: the
//! `.golden` record of a run, the `.story` (the event log in sentences) and the `.letters` (the
//! message sequence, in the patent's one-letter codes). To bless a file is to rewrite it from the
//! current run.
//!
//! The argument of `expect_verdict` is the exit code: 0 for passed, 1 for failed, and 2 for invalid
//! input.

use std::fs;

use super::test::{busy_office, run_with_env, with_expectations};
use crate::cli::{OFFICE, TestDir};
use crate::support::repository;

#[test]
fn golden_record_is_blessed_and_locates_the_first_difference() {
    let dir = TestDir::new(OFFICE);
    let text = dir.faxsim("test office.toml --bless").expect_verdict(0);
    assert_eq!(text, "ok    office.toml: golden: written\n\n1 passed\n");
    assert_eq!(dir.file_names(), ["office.golden", "office.toml"]);
    let golden = fs::read_to_string(dir.path("office.golden")).unwrap();
    dir.faxsim("test office.toml").expect_verdict(0);
    let second_bless = dir.faxsim("test . --bless").expect_verdict(0);
    assert!(second_bless.starts_with("ok    office.toml: golden: unchanged\n"), "{second_bless}");
    // Delay the second job; everything before it stays the same.
    let delayed = OFFICE.replace("\"0 s\", \"1 s\"", "\"0 s\", \"2 s\"");
    fs::write(dir.path("office.toml"), delayed).unwrap();
    let text = dir.faxsim("test office.toml").expect_verdict(1);
    let expected_report = "\n  expected  a match with office.golden\n  seen      differs in outcome, messages, measures\n";
    assert!(text.contains(expected_report), "{text}");
    let expected_diff = "  first     in line 2\n          0.000  pc52 server14 a lan  job 1\n\
                 \x20   -     1.000  pc52 server14 a lan  job 2\n";
    assert!(text.contains(expected_diff), "{text}");
    assert!(text.contains("\n    +     2.000  pc52 server14 a lan  job 2\n"), "{text}");
    let (_, metrics) = text.split_once("\n  metrics   that differ\n").unwrap();
    assert!(metrics.contains("\n      delivery_time.p50: "), "{text}");
    assert!(metrics.lines().nth(10).unwrap().starts_with("      and "), "{text}");
    assert!(text.contains("  replay    faxsim trace office.toml --format story\n"), "{text}");
    assert!(text.contains("  to accept faxsim test office.toml --bless\n"), "{text}");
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
    let text = dir.faxsim("test office.toml").expect_verdict(1);
    let expected_report =
        "  seen      differs in measures\n  metrics   that differ\n      late: 1, now 0\n  replay ";
    assert!(text.contains(expected_report), "{text}");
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
    let text = dir.faxsim("test office.toml").expect_verdict(1);
    assert!(text.contains("\n    - 10813.768  fax57 server14 a pstn  job "), "{text}");
    // The record of a long run omits its last event lines. If the first difference lies in that
    // omitted part, the report can show only the current run's lines (marked `>`).
    fs::write(dir.path("office.toml"), with_incoming_at("57 h")).unwrap();
    dir.faxsim("test office.toml --bless").expect_verdict(0);
    fs::write(dir.path("office.toml"), with_incoming_at("58 h")).unwrap();
    let text = dir.faxsim("test office.toml").expect_verdict(1);
    let (_, first_difference) = text.split_once("\n  first     in lines ").unwrap();
    assert!(
        first_difference.contains(", until 57:") && first_difference.contains("\n    > "),
        "{text}"
    );
    // Corrupt the packed data.
    fs::write(dir.path("office.golden"), golden.replace("packed = \"\"\"\n", "packed = \"\"\"\nA"))
        .unwrap();
    let text = dir.faxsim("test office.toml").expect_verdict(2);
    assert!(text.contains("office.golden: `packed` is damaged: "), "{text}");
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
    let text = dir.faxsim("test --filter golden").expect_verdict(1);
    assert!(text.contains("  seen      differs in outcome\n  first     unknown: "), "{text}");
    dir.faxsim("test --filter golden --bless").expect_verdict(0);
    assert!(fs::read_to_string(dir.path("office.golden")).unwrap().contains("\nversion = 2\n"));
    let future_version = golden.replace("events", "version = 99\nevents");
    fs::write(dir.path("office.golden"), future_version).unwrap();
    let text = dir.faxsim("test --filter golden").expect_verdict(2);
    assert!(text.contains("this faxsim cannot read records of version 99; "), "{text}");
}

#[test]
fn unreadable_or_orphaned_golden_record_is_invalid() {
    let dir = TestDir::new(OFFICE);
    fs::write(dir.path("office.golden"), "outcome = 3\n").unwrap();
    let text = dir.faxsim("test").expect_verdict(2);
    assert!(text.contains("`faxsim test office.toml --bless` rewrites it"), "{text}");
    dir.faxsim("test --bless").expect_verdict(0);
    fs::rename(dir.path("office.golden"), dir.path("other.golden")).unwrap();
    let text = dir.faxsim("test").expect_verdict(2);
    assert!(text.contains("a golden record exists, but other.toml does not; "), "{text}");
}

#[test]
fn letters_file_is_compared_ignoring_comments() {
    let dir = TestDir::new(OFFICE);
    let letters = dir.faxsim("trace office.toml --format letters").expect_success();
    let commented = format!("# All of it\n\n{}", letters.replacen('\n', "  # a document\r\n", 1));
    fs::write(dir.path("office.letters"), &commented).unwrap();
    let text = dir.faxsim("test").expect_verdict(0);
    assert_eq!(text, "ok    office.toml: letters: 14 messages\n\n1 passed\n");
    let changed = commented.replace("server15 server14 j lan", "server15 server14 i lan");
    fs::write(dir.path("office.letters"), &changed).unwrap();
    let text = dir.faxsim("test").expect_verdict(1);
    let expected_report =
        "\n  expected  a match with office.letters\n  seen      differs from line 6 on\n";
    assert!(text.contains(expected_report), "{text}");
    let expected_diff = "\n      server14 server15 i lan\n    - server15 server14 i lan\n    + server15 server14 j lan\n";
    assert!(text.contains(expected_diff), "{text}");
    assert!(text.contains("\n  replay    faxsim trace office.toml --format letters\n"), "{text}");
    // `--bless` does not overwrite a file that has comments.
    let text = dir.faxsim("test . --bless").expect_verdict(1);
    assert!(
        text.contains(
            "  to accept edit the file by hand: --bless would lose its comments and gaps\n"
        ),
        "{text}"
    );
    assert_eq!(fs::read_to_string(dir.path("office.letters")).unwrap(), changed);
    fs::write(dir.path("office.letters"), "pc52 server14 a lan\n").unwrap();
    let text = dir.faxsim("test").expect_verdict(1);
    assert!(
        text.contains("differs from line 2 on\n      pc52 server14 a lan\n    - (the end)\n"),
        "{text}"
    );
    assert!(text.contains("  to accept faxsim test office.toml --bless\n"), "{text}");
    dir.faxsim("test . --bless").expect_verdict(0);
    assert_eq!(fs::read_to_string(dir.path("office.letters")).unwrap(), letters);
    fs::write(dir.path("office.letters"), "pc52 server14 a\n").unwrap();
    let text = dir.faxsim("test").expect_verdict(2);
    assert!(text.contains("office.letters: line 1: `pc52 server14 a` is not "), "{text}");
    assert_eq!(dir.file_names(), [".faxsim-failed", "office.letters", "office.toml"]);
}

#[test]
fn letters_file_may_skip_messages_with_an_ellipsis() {
    let dir = TestDir::new(OFFICE);
    let letters_with_gaps =
        "pc52 server14 a lan\n...\nserver14 server15 i lan\nserver15 server14 j lan\n...\n";
    fs::write(dir.path("office.letters"), letters_with_gaps).unwrap();
    let text = dir.faxsim("test").expect_verdict(0);
    assert_eq!(text, "ok    office.toml: letters: 3 messages\n\n1 passed\n");
    fs::write(dir.path("office.letters"), letters_with_gaps.replace("14 j", "14 i")).unwrap();
    let text = dir.faxsim("test").expect_verdict(1);
    let expected_report = "  seen      the messages from line 3 on do not occur after message 1\n    \
                  - server14 server15 i lan\n    - server15 server14 i lan\n";
    assert!(text.contains(expected_report), "{text}");
    dir.faxsim("test . --bless").expect_verdict(1);
}

#[test]
fn story_file_is_compared_as_text() {
    let dir = TestDir::new(OFFICE);
    let story = dir.faxsim("trace office.toml --format story").expect_success();
    fs::write(dir.path("office.story"), &story).unwrap();
    let text = dir.faxsim("test").expect_verdict(0);
    assert!(text.starts_with("ok    office.toml: story: "), "{text}");
    // CRLF line endings, as in a Git checkout on Windows, also match.
    fs::write(dir.path("office.story"), story.replace('\n', "\r\n")).unwrap();
    dir.faxsim("test").expect_verdict(0);
    let lines: Vec<_> = story.lines().collect();
    let changed_line = lines[4].replace("server", "SERVER");
    assert_ne!(changed_line, lines[4], "{story}");
    fs::write(dir.path("office.story"), story.replace(lines[4], &changed_line)).unwrap();
    let text = dir.faxsim("test").expect_verdict(1);
    assert!(text.contains("  seen      differs from line 5 on\n"), "{text}");
    let diff = format!("      {}\n    - {changed_line}\n    + {}\n", lines[3], lines[4]);
    assert!(text.contains(&diff), "{text}");
    dir.faxsim("test --bless").expect_verdict(0);
    assert_eq!(fs::read_to_string(dir.path("office.story")).unwrap(), story);
}

#[test]
fn bless_is_rejected_under_ci() {
    let dir = TestDir::new(OFFICE);
    let stderr = run_with_env(&dir, &[("CI", "true")], "test office.toml --bless").expect_error(2);
    assert!(stderr.contains("not allowed when the CI environment variable is set"), "{stderr}");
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
            let output = dir.faxsim(&format!("test site.toml --filter {format}"));
            assert!(output.code == 0 && output.stdout.contains("1 passed"), "{output:?}");
        }
    }
    dir.faxsim("trace site.toml --report chart").expect_success();
}
