//! Files accept the words that faxsim prints, and common mistakes get their next step.

use crate::cli::TestDir;
use crate::cli::output::assert_refused;
use crate::support::recipes;
use crate::support::size::quick_or_full;

#[test]
fn units_may_be_spelt_out() {
    let site = |length: &str, rate: &str, late: &str| {
        let text = format!(
            "policy = 'patent'\nlength = '{length}'\nlate-after = '{late}'\nservers.fax.lines = 2\ntraffic = [{{ rate = '{rate}' }}]"
        );
        TestDir::new(&text).faxsim("run office.toml").expect_success()
    };
    let short = site("2 d", "300 /d", "1 h 10 min");
    assert_eq!(site("2 days", "300/day", "1 hour 10 minutes"), short);
    assert_eq!(site("48 hours", "12.5 /hour", "4200 seconds"), site("2 d", "12.5 /h", "70 min"));
    let dir = TestDir::new("servers.fax = { lines = 2, disk = '2 days' }");
    assert_refused(dir.faxsim("run office.toml"), "office.toml:1:35: ", &["`days`"]);
}

#[test]
fn common_mistakes_name_the_next_step() {
    for (lines, place, names) in [
        ("[[failures]]\npart = 'fax'", "4:3", &["`failures`", "`faults`"][..]),
        ("[documents.letter]\npages = 3", "5:9", &["`count`"]),
        ("[[traffic]]\nat = '1 h'\ncount = 150", "6:1", &["`count`", "`batch`"]),
        ("speed = 14400", "4:1", &["`speed`", "`modem`"]),
        (
            "[[faults]]\npart = 'fax'\nat = '1 h'\nduration = '1 h'",
            "7:1",
            &["`duration`", "`repair-after`"],
        ),
        ("[clients.pc]\nserver = 'fxa'", "5:10", &["`fxa`", "`fax`"]),
        ("[lans.a]\ncount = 2\n[clients.pc]\nserver = 'fxa'", "7:10", &["`fxa`"]),
    ] {
        let lan = if lines.contains("lans") { "lan = 'a1'" } else { "" };
        let dir = TestDir::new(&format!("[servers.fax]\nlines = 2\n{lan}\n{lines}\n"));
        assert_refused(dir.faxsim("run office.toml"), &format!("office.toml:{place}: "), names);
    }
}

#[test]
fn blessing_a_folder_says_how_to_start_a_record() {
    let dir = TestDir::new(&recipes::site_with(&[]));
    let advice = "`faxsim test office.toml --bless`";
    assert!(dir.faxsim("test . --bless").stderr.contains(advice));
    dir.faxsim("test office.toml --bless").expect_success();
    assert!(!dir.faxsim("test . --bless").stderr.contains(advice));
}

#[test]
fn both_starting_files_give_the_same_calls() {
    let dir = TestDir::new(&recipes::site_with(&[]));
    dir.faxsim("new made.toml --servers 1 --lines 4 --faxes 100/day --received 100/day --pages 2");
    // The time for which a fax holds a line, over many days.
    let seconds_per_fax = |file: &str| {
        let mut totals = [0.0; 2];
        for seed in 1..=quick_or_full(12, 40) {
            let run = dir
                .faxsim(&format!("run {file} --json --causes none --seed {seed} --set length=24h"))
                .json();
            totals[0] += run["metrics"]["fax.lines_busy.mean"].as_f64().unwrap() * 86_400.0;
            totals[1] += run["metrics"]["offered"].as_f64().unwrap();
        }
        totals[0] / totals[1]
    };
    let ratio = seconds_per_fax("office.toml") / seconds_per_fax("made.toml");
    assert!((ratio - 1.0).abs() < 0.05, "{ratio}");
}
