//! Tests the scoreboard's conditions and commands, and its causes against a recount of the study's faxes.

use std::fs;

use regex_lite::Regex;

use super::assert_mentions;
use super::page::{number, page, rows};
use crate::cli::TestDir;

use crate::support::size::quick_or_full;

/// A busy server whose modem fails in about one run of five.
const FRAGILE_SITE: &str = "equipment = '1993'\n\
    policy = 'conventional'\nlength = '1 d'\nservers.fax = { count = 3, lines = 2 }\n\
    traffic = [{ from = 'clients1', rate = '75 /h' }, { from = 'remote', rate = '45 /h' }]\n\
    faults = [{ part = 'fax1.modem', mean-time-to-failure = '5 d', mean-time-to-repair = '8 h' }]\n";

#[test]
fn causes_add_up_to_a_recount_of_the_faxes() {
    let runs = quick_or_full(2, 10);
    // The traffic stops early, so that every fax ends within its run.
    let dir = TestDir::new(
        "length = '12 h'\nservers.fax = { count = 2, lines = 1 }\n\
         documents.letter = { pages = ['itu1'], holding-time = '1 min' }\n\
         traffic = [{ from = 'clients1', stages = [{ at = '0 s', rate = '40 /h' }, { at = '4 h', rate = '0 /h' }] },\n\
           { from = 'remote', stages = [{ at = '0 s', rate = '30 /h' }, { at = '4 h', rate = '0 /h' }] }]\n\
         faults = [{ part = 'fax1.modem', at = '1 h', repair-after = '2 h' }]\n",
    );
    dir.faxsim(&format!(
        "compare office.toml --policy conventional,patent,hardened --replications {runs} --report study --fax-records faxes.csv"
    ))
    .expect_success();
    let faxes = rows(&dir, "faxes.csv");
    for policy in ["conventional", "patent", "hardened"] {
        let mut undelivered = 0;
        let mut seconds = Vec::new();
        for fax in faxes.iter().filter(|fax| fax["policy"] == policy) {
            if fax["outcome"] != "delivered" {
                undelivered += 1;
            } else if fax["direction"] == "outgoing" {
                seconds.push(number(fax, "finished_s") - number(fax, "offered_s"));
            }
        }
        assert!(undelivered > 0, "{policy}");
        let per_run = f64::from(undelivered) / f64::from(runs);
        let mut causes = rows(&dir, "study/data/summary.csv");
        causes.retain(|row| {
            row["policy"] == policy && ["rejected", "failed", "lost"].contains(&&*row["metric"])
        });
        let counted: f64 = causes.iter().map(|row| number(row, "mean")).sum();
        assert!((counted - per_run).abs() < 0.01, "{policy}");
        let mean_time = seconds.iter().sum::<f64>() / seconds.len() as f64;
        let mut parts = rows(&dir, "study/charts/time-spent.csv");
        parts.retain(|row| row["group"] == policy && row["series"] != "total");
        let charted: f64 = parts.iter().map(|row| number(row, "value")).sum();
        assert!((charted - mean_time).abs() < 0.01 * mean_time, "{policy}: {charted}, {mean_time}");
    }
}

#[test]
fn command_on_the_page_repeats_the_collapsed_run() {
    let dir = TestDir::new(FRAGILE_SITE);
    let command =
        "compare office.toml --policy conventional,patent --replications 20 --report study";
    assert_eq!(dir.faxsim(&format!("{command} --set load=1.1")).code, 0);
    let pattern =
        Regex::new(r#"(?s)<samp>faxsim (run .*?)</samp>.*<p class="harm">(.*?collapses.*?)</p>"#)
            .unwrap();
    let fragile = page(&dir);
    let found = pattern.captures(&fragile).expect("a run collapses");
    let repetition = found[1].replace("scenario.toml", "study/scenario.toml");
    dir.faxsim(&format!("{repetition} --causes none --out repeated")).expect_success();
    let faxes = rows(&dir, "repeated/data/faxes.csv");
    let missing = faxes.iter().filter(|fax| fax["outcome"] != "delivered").count();
    assert_mentions(&found[2], &[&missing.to_string()]);

    fs::write(dir.path("office.toml"), FRAGILE_SITE.replace("5 d", "5000 d")).unwrap();
    assert_eq!(dir.faxsim(&format!("{command} --force")).code, 0);
    assert!(!pattern.is_match(&page(&dir)));
}

#[test]
#[cfg(target_os = "linux")]
fn each_condition_without_an_axis_has_a_row() {
    let dir = TestDir::new(FRAGILE_SITE);
    let command = "compare office.toml --policy conventional,patent,hardened --replications 2 --set length=1h \
                   --vary traffic1.from=clients1,clients2 --report study";
    let screen = dir.on_terminal(command);
    let page = page(&dir);
    let (open_part, _) = page.split_once("<details>").unwrap();
    for condition in ["traffic1.from=clients1", "traffic1.from=clients2"] {
        assert!(open_part.contains(&format!("{condition}</th>")), "{condition}");
        assert_mentions(&screen, &[condition]);
    }
}
