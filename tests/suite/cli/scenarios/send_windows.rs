//! Send windows that HylaFAX would read differently keep their meaning and get a note.

use crate::cli::TestDir;

const WEEKEND_FIRST: &str = r#"start = "Sat 09:00"
length = "6 h"
[servers.fax]
lines = 4
[[traffic]]
rate = "10 /h"
hours = "Sat, Sun, Mon-Fri 17:00-08:30"
[[expect]]
that = "lost == 0"
"#;

#[test]
fn note_offers_a_spelling_for_each_reading() {
    let output = TestDir::new(WEEKEND_FIRST).faxsim("run office.toml");
    let note = output.stderr.lines().next().unwrap();
    assert!(note.starts_with("note: office.toml:7:9: "), "{note}");
    let [_, ours, _, theirs, _] = note.split('"').collect::<Vec<_>>()[..] else { panic!("{note}") };
    let run_with = |hours: &str| {
        let text = WEEKEND_FIRST.replace("Sat, Sun, Mon-Fri 17:00-08:30", hours);
        let output = TestDir::new(&text).faxsim("run office.toml");
        assert!(!output.stderr.contains("office.toml:7:9"), "{output:?}");
        output.stdout
    };
    assert_eq!(run_with(ours), output.stdout);
    assert_eq!(run_with(theirs), run_with("Mon-Sun"), "the whole run is on a Saturday");
    assert_ne!(run_with(theirs), output.stdout);
}

#[test]
fn each_command_prints_the_note_once() {
    let dir = TestDir::new(WEEKEND_FIRST);
    for command in [
        "explain office.toml",
        "test office.toml",
        "compare office.toml --vary fax.lines=1,2 --replications 2",
        "plan office.toml --choose fax.lines=1..2 --replications 2",
    ] {
        let output = dir.faxsim(command);
        assert_eq!(output.stderr.matches("note: office.toml:7:9: ").count(), 1, "{output:?}");
    }
}
