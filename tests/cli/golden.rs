//! Golden records, stories and letters beside a scenario, as `faxsim test` compares and writes them.

use std::fs;

use super::test::{busy_office, expecting, with};
use super::{OFFICE, Place};

#[test]
fn a_golden_record_is_written_on_demand_and_finds_the_first_difference() {
    let place = Place::new(OFFICE);
    let text = place.faxsim("test office.toml --bless").checked(0);
    assert_eq!(text, "ok    office.toml: golden: written\n\n1 passed\n");
    assert_eq!(place.names(), ["office.golden", "office.toml"]);
    let golden = fs::read_to_string(place.path("office.golden")).unwrap();
    place.faxsim("test office.toml").checked(0);
    let again = place.faxsim("test . --bless").checked(0);
    assert!(again.starts_with("ok    office.toml: golden: unchanged\n"), "{again}");
    // The second job comes later: what was before that is the same.
    let later = OFFICE.replace("\"0 s\", \"1 s\"", "\"0 s\", \"2 s\"");
    fs::write(place.path("office.toml"), later).unwrap();
    let text = place.faxsim("test office.toml").checked(1);
    let report = "\n  expected  a match with office.golden\n  seen      differs in outcome, messages, measures\n";
    assert!(text.contains(report), "{text}");
    let lines = "  first     in line 2\n          0.000  pc52 server14 a lan  job 1\n\
                 \x20   -     1.000  pc52 server14 a lan  job 2\n";
    assert!(text.contains(lines), "{text}");
    assert!(text.contains("\n    +     2.000  pc52 server14 a lan  job 2\n"), "{text}");
    let (_, measures) = text.split_once("\n  metrics   that differ\n").unwrap();
    assert!(measures.contains("\n      delivery_time.p50: "), "{text}");
    assert!(measures.lines().nth(10).unwrap().starts_with("      and "), "{text}");
    assert!(text.contains("  replay    faxsim trace office.toml --format story\n"), "{text}");
    assert!(text.contains("  to accept faxsim test office.toml --bless\n"), "{text}");
    assert_eq!(fs::read_to_string(place.path("office.golden")).unwrap(), golden);
    place.faxsim("test office.toml --bless").checked(0);
    assert_ne!(fs::read_to_string(place.path("office.golden")).unwrap(), golden);
}

#[test]
fn a_golden_record_reads_as_text_and_does_not_count_events() {
    let place = Place::new(OFFICE);
    place.faxsim("test office.toml --bless").checked(0);
    let golden = fs::read_to_string(place.path("office.golden")).unwrap();
    let letters = place.faxsim("trace office.toml --format letters").fine();
    let noted = golden
        .lines()
        .filter(|line| letters.lines().any(|letter| line.split("  ").any(|piece| piece == letter)));
    assert_eq!(noted.count(), letters.lines().count(), "{golden}");
    for line in ["job 3 delivered", "delivered = 3", "server14.lines_busy.max = 1"] {
        assert!(golden.lines().any(|it| it.ends_with(line)), "{line}: {golden}");
    }
    assert!(!golden.contains("events"), "{golden}");
    // A measure that another release or another expectation brings is no difference.
    let more = expecting(OFFICE, &["that = \"within(7 min) > 0\""]);
    fs::write(place.path("office.toml"), more).unwrap();
    place.faxsim("test office.toml").checked(0);
    fs::write(place.path("office.golden"), golden.replace("late = 0\n", "")).unwrap();
    place.faxsim("test office.toml").checked(0);
    // One that it has is compared.
    fs::write(place.path("office.golden"), golden.replace("late = 0\n", "late = 1\n")).unwrap();
    let text = place.faxsim("test office.toml").checked(1);
    let report =
        "  seen      differs in measures\n  metrics   that differ\n      late: 1, now 0\n  replay ";
    assert!(text.contains(report), "{text}");
}

#[test]
fn a_long_run_is_packed_and_differences_are_shown_all_the_same() {
    let busy = busy_office().replace("\"4 h\"", "\"60 h\"");
    let late = |at: &str| busy.replace("at = [\"10 min\"]", &format!("at = [\"{at}\"]"));
    let place = Place::new(&late("3 h"));
    place.faxsim("test office.toml --bless").checked(0);
    let golden = fs::read_to_string(place.path("office.golden")).unwrap();
    assert!(golden.contains("\npacked = ") && golden.len() < 60_000, "{}", golden.len());
    place.faxsim("test office.toml").checked(0);
    fs::write(place.path("office.toml"), late("4 h")).unwrap();
    let text = place.faxsim("test office.toml").checked(1);
    assert!(text.contains("\n    - 10813.768  fax57 server14 a pstn  job "), "{text}");
    // The last lines are not kept: it is told what happens now where they begin to differ.
    fs::write(place.path("office.toml"), late("57 h")).unwrap();
    place.faxsim("test office.toml --bless").checked(0);
    fs::write(place.path("office.toml"), late("58 h")).unwrap();
    let text = place.faxsim("test office.toml").checked(1);
    let (_, first) = text.split_once("\n  first     in lines ").unwrap();
    assert!(first.contains(", until 57:") && first.contains("\n    > "), "{text}");
    fs::write(
        place.path("office.golden"),
        golden.replace("packed = \"\"\"\n", "packed = \"\"\"\nA"),
    )
    .unwrap();
    let text = place.faxsim("test office.toml").checked(2);
    assert!(text.contains("office.golden: `packed` is damaged: "), "{text}");
}

#[test]
fn a_golden_record_of_the_first_version_is_compared_without_what_the_engine_counts() {
    let place = Place::new(&fs::read_to_string("tests/stored/clinic.toml").unwrap());
    let golden = fs::read_to_string("tests/stored/clinic.golden").unwrap();
    let other =
        golden.replace("events = 6815", "events = 3").replace("timing = \"97", "timing = \"98");
    assert_ne!(other, golden);
    fs::write(place.path("office.golden"), other).unwrap();
    place.faxsim("test --filter golden").checked(0);
    let other = golden.replace("outcome = \"1b", "outcome = \"1c");
    fs::write(place.path("office.golden"), other).unwrap();
    let text = place.faxsim("test --filter golden").checked(1);
    assert!(text.contains("  seen      differs in outcome\n  first     unknown: "), "{text}");
    place.faxsim("test --filter golden --bless").checked(0);
    assert!(fs::read_to_string(place.path("office.golden")).unwrap().contains("\nversion = 2\n"));
    let later = golden.replace("events", "version = 3\nevents");
    fs::write(place.path("office.golden"), later).unwrap();
    let text = place.faxsim("test --filter golden").checked(2);
    assert!(text.contains("this faxsim cannot read records of version 3; "), "{text}");
}

#[test]
fn a_golden_record_that_cannot_be_read_is_wrong_and_so_is_one_without_its_scenario() {
    let place = Place::new(OFFICE);
    fs::write(place.path("office.golden"), "outcome = 3\n").unwrap();
    let text = place.faxsim("test").checked(2);
    assert!(text.contains("`faxsim test office.toml --bless` rewrites it"), "{text}");
    place.faxsim("test --bless").checked(0);
    fs::rename(place.path("office.golden"), place.path("other.golden")).unwrap();
    let text = place.faxsim("test").checked(2);
    assert!(text.contains("a golden record exists, but other.toml does not; "), "{text}");
}

#[test]
fn letters_beside_the_scenario_are_compared_without_their_comments() {
    let place = Place::new(OFFICE);
    let letters = place.faxsim("trace office.toml --format letters").fine();
    let written = format!("# All of it\n\n{}", letters.replacen('\n', "  # a document\r\n", 1));
    fs::write(place.path("office.letters"), &written).unwrap();
    let text = place.faxsim("test").checked(0);
    assert_eq!(text, "ok    office.toml: letters: 14 messages\n\n1 passed\n");
    let changed = written.replace("server15 server14 j lan", "server15 server14 i lan");
    fs::write(place.path("office.letters"), &changed).unwrap();
    let text = place.faxsim("test").checked(1);
    let report = "\n  expected  a match with office.letters\n  seen      differs from line 6 on\n";
    assert!(text.contains(report), "{text}");
    let lines = "\n      server14 server15 i lan\n    - server15 server14 i lan\n    + server15 server14 j lan\n";
    assert!(text.contains(lines), "{text}");
    assert!(text.contains("\n  replay    faxsim trace office.toml --format letters\n"), "{text}");
    // Comments are not written over.
    let text = place.faxsim("test . --bless").checked(1);
    assert!(
        text.contains(
            "  to accept edit the file by hand: --bless would lose its comments and gaps\n"
        ),
        "{text}"
    );
    assert_eq!(fs::read_to_string(place.path("office.letters")).unwrap(), changed);
    fs::write(place.path("office.letters"), "pc52 server14 a lan\n").unwrap();
    let text = place.faxsim("test").checked(1);
    assert!(
        text.contains("differs from line 2 on\n      pc52 server14 a lan\n    - (the end)\n"),
        "{text}"
    );
    assert!(text.contains("  to accept faxsim test office.toml --bless\n"), "{text}");
    place.faxsim("test . --bless").checked(0);
    assert_eq!(fs::read_to_string(place.path("office.letters")).unwrap(), letters);
    fs::write(place.path("office.letters"), "pc52 server14 a\n").unwrap();
    let text = place.faxsim("test").checked(2);
    assert!(text.contains("office.letters: line 1: `pc52 server14 a` is not "), "{text}");
    assert_eq!(place.names(), [".faxsim-failed", "office.letters", "office.toml"]);
}

#[test]
fn letters_may_leave_out_what_does_not_matter() {
    let place = Place::new(OFFICE);
    let partial =
        "pc52 server14 a lan\n...\nserver14 server15 i lan\nserver15 server14 j lan\n...\n";
    fs::write(place.path("office.letters"), partial).unwrap();
    let text = place.faxsim("test").checked(0);
    assert_eq!(text, "ok    office.toml: letters: 3 messages\n\n1 passed\n");
    fs::write(place.path("office.letters"), partial.replace("14 j", "14 i")).unwrap();
    let text = place.faxsim("test").checked(1);
    let report = "  seen      the messages from line 3 on do not occur after message 1\n    \
                  - server14 server15 i lan\n    - server15 server14 i lan\n";
    assert!(text.contains(report), "{text}");
    place.faxsim("test . --bless").checked(1);
}

#[test]
fn a_story_beside_the_scenario_is_compared_in_its_words() {
    let place = Place::new(OFFICE);
    let story = place.faxsim("trace office.toml --format story").fine();
    fs::write(place.path("office.story"), &story).unwrap();
    let text = place.faxsim("test").checked(0);
    assert!(text.starts_with("ok    office.toml: story: "), "{text}");
    // Also as Git leaves it on Windows.
    fs::write(place.path("office.story"), story.replace('\n', "\r\n")).unwrap();
    place.faxsim("test").checked(0);
    let lines: Vec<_> = story.lines().collect();
    let changed = lines[4].replace("server", "SERVER");
    assert_ne!(changed, lines[4], "{story}");
    fs::write(place.path("office.story"), story.replace(lines[4], &changed)).unwrap();
    let text = place.faxsim("test").checked(1);
    assert!(text.contains("  seen      differs from line 5 on\n"), "{text}");
    let shown = format!("      {}\n    - {changed}\n    + {}\n", lines[3], lines[4]);
    assert!(text.contains(&shown), "{text}");
    place.faxsim("test --bless").checked(0);
    assert_eq!(fs::read_to_string(place.path("office.story")).unwrap(), story);
}

#[test]
fn nothing_is_blessed_under_ci() {
    let place = Place::new(OFFICE);
    let complaint = with(&place, &[("CI", "true")], "test office.toml --bless").fails(2);
    assert!(
        complaint.contains("not allowed when the CI environment variable is set"),
        "{complaint}"
    );
    assert_eq!(place.names(), ["office.toml"]);
}
