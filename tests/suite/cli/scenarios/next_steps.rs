//! Files accept the words that faxsim prints, and common mistakes get their next step.

use crate::cli::TestDir;
use crate::support::recipes;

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
    let error = TestDir::new("servers.fax = { lines = 2, disk = '2 days' }")
        .faxsim("run office.toml")
        .expect_error(2);
    assert!(error.contains("`days` is not a valid unit for a size"), "{error}");
}

#[test]
fn common_mistakes_name_the_next_step() {
    for (lines, advice) in [
        ("[[failures]]\npart = 'fax'", "did you mean `faults`?"),
        ("[documents.letter]\npages = 3", "the number of pages is `count`"),
        ("[[traffic]]\nat = '1 h'\ncount = 150", "did you mean `batch`?"),
        ("speed = 14400", "did you mean `modem`?"),
        ("[[faults]]\npart = 'fax'\nat = '1 h'\nduration = '1 h'", "did you mean `repair-after`?"),
        ("[clients.pc]\nserver = 'fxa'", "unknown server `fxa`; did you mean `fax`?"),
        ("[lans.a]\ncount = 2\n[clients.pc]\nserver = 'fxa'", "unknown server `fxa`"),
    ] {
        let lan = if lines.contains("lans") { "lan = 'a1'" } else { "" };
        let dir = TestDir::new(&format!("[servers.fax]\nlines = 2\n{lan}\n{lines}\n"));
        let error = dir.faxsim("run office.toml").expect_error(2);
        assert!(error.contains(advice), "{error}");
    }
}

#[test]
fn blessing_a_folder_says_how_to_start_a_record() {
    let dir = TestDir::new(&recipes::site_with(&[]));
    let advice = "name the file: `faxsim test office.toml --bless`";
    assert!(dir.faxsim("test . --bless").stderr.contains(advice));
    dir.faxsim("test office.toml --bless").expect_success();
    assert!(!dir.faxsim("test . --bless").stderr.contains(advice));
}

#[test]
fn both_starting_files_give_the_same_calls() {
    let dir = TestDir::new(&recipes::site_with(&[]));
    dir.faxsim("new made.toml --servers 1 --lines 4 --faxes 100/day --received 100/day --pages 2");
    // The time for which a fax holds a line, over 40 days.
    let seconds_per_fax = |file: &str| {
        let mut totals = [0.0; 2];
        for seed in 1..=40 {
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
