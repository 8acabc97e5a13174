//! Snapshots of the wording of `compare`. No other test of it depends on a sentence.

mod made_up;
mod rendering;

use std::fmt::Write as _;
use std::path::Path;

use insta::assert_snapshot;
use tempfile::TempDir;

use self::made_up::{HEALTHY, MadeUpStudy, Means, SITE};
use self::rendering::{all_forms, details, gate_message, screen};
use crate::analysis::{Analysis, CompareRequest};

const PAIR: &str = "conventional,patent";

const SLOWER: Means = Means { seconds: 150.0, slow: 30.0, balance: 0.5, ..HEALTHY };
/// Only 88 % of the faxes are on time.
const MISSES_TARGET: Means = Means { seconds: 300.0, slow: 120.0, ..HEALTHY };
const OVERLOADED: Means = Means { seconds: 900.0, slow: 400.0, late: 60.0, ..HEALTHY };
const FAILING: Means = Means { failed: 80.0, ..HEALTHY };
const SHORT_OUTAGE: Means = Means { outage_seconds: Some(45.0), ..HEALTHY };
/// It differs from [`HEALTHY`] in every run, but by nothing that matters.
const AS_GOOD: Means = Means { seconds: 60.1, spread: 0.099, ..HEALTHY };
/// It is slower than [`HEALTHY`] on average, but faster in many runs.
const ERRATIC: Means = Means { seconds: 63.0, spread: 0.3, phase: 5, ..HEALTHY };

fn with_fewer_lines() -> String {
    SITE.replace("lines = 4", "lines = 2")
}

#[test]
fn clear_winner() {
    let means = [SLOWER, Means { seconds: 90.0, ..HEALTHY }, HEALTHY, HEALTHY];
    let study = MadeUpStudy::of_policies("conventional,patent,hardened,ideal-pool", &means);
    assert_snapshot!(study.render(all_forms));
}

#[test]
fn no_significant_difference() {
    let study = MadeUpStudy::of_policies(PAIR, &[HEALTHY, AS_GOOD]).after_warm_up();
    assert_snapshot!(study.render(all_forms));
}

#[test]
fn winner_misses_a_target() {
    let study = MadeUpStudy::of_policies(PAIR, &[OVERLOADED, MISSES_TARGET]);
    assert_snapshot!(study.render(all_forms));
}

#[test]
fn sweep() {
    let means = [SLOWER, HEALTHY, MISSES_TARGET, SLOWER, OVERLOADED, MISSES_TARGET];
    assert_snapshot!(MadeUpStudy::of_policies(PAIR, &means).vary("load=1,2,4").render(all_forms));
}

#[test]
fn gate_fails() {
    let study = MadeUpStudy::of_files(&with_fewer_lines(), [HEALTHY, MISSES_TARGET]).gate();
    assert_snapshot!(study.render(all_forms) + &study.render(gate_message));
}

#[test]
fn outage() {
    let means = [
        Means { outage_seconds: Some(3_600.0), failed: 30.0, failed_in_collapse: 400.0, ..SLOWER },
        SHORT_OUTAGE,
    ];
    assert_snapshot!(MadeUpStudy::of_policies("conventional,hardened", &means).render(all_forms));
}

/// Returns the screen of each study under its title.
fn screens(studies: &[(&str, MadeUpStudy)]) -> String {
    let mut text = String::new();
    for (title, study) in studies {
        writeln!(text, "==== {title} ====\n{}", study.render(screen)).unwrap();
    }
    text
}

#[test]
fn other_answers_about_policies() {
    const TIME: &str = "outgoing.delivery_time.mean";
    let pair = |means: [Means; 2]| MadeUpStudy::of_policies(PAIR, &means);
    let trio =
        |last: &str, means: [Means; 3]| MadeUpStudy::of_policies(&format!("{PAIR},{last}"), &means);
    let one_gain = [HEALTHY, HEALTHY, HEALTHY, HEALTHY, SLOWER, HEALTHY];
    let two_keys = [HEALTHY, HEALTHY, HEALTHY, HEALTHY, MISSES_TARGET, HEALTHY, OVERLOADED, SLOWER];
    assert_snapshot!(screens(&[
        ("one policy", MadeUpStudy::of_policies("patent", &[HEALTHY]).metric(TIME)),
        ("identical", pair([HEALTHY, HEALTHY])),
        ("undecided", pair([HEALTHY, ERRATIC])),
        ("shared lead", trio("hardened", [SLOWER, HEALTHY, AS_GOOD])),
        ("tie beside the ideal pool", trio("ideal-pool", [SLOWER, SLOWER, HEALTHY])),
        ("leader delivers fewer", pair([OVERLOADED, FAILING]).metric("late")),
        ("correlated batches", pair([SLOWER, HEALTHY]).metric(TIME).in_batches(40)),
        (
            "one policy at two loads",
            MadeUpStudy::of_policies("patent", &[HEALTHY, SLOWER]).vary("load=1,3"),
        ),
        ("winner at one load", MadeUpStudy::of_policies(PAIR, &one_gain).vary("load=1,2,4")),
        (
            "sweep of two keys",
            MadeUpStudy::of_policies(PAIR, &two_keys).vary("load=1,3").vary("fax.lines=4,2"),
        ),
    ]));
}

#[test]
fn no_alternative_is_the_worst_in_a_tie() {
    assert_snapshot!(
        MadeUpStudy::of_files(SITE, [FAILING, FAILING]).metric("failed").render(details)
    );
}

fn metric_of_one_file() -> MadeUpStudy {
    MadeUpStudy::of_files(&with_fewer_lines(), [SHORT_OUTAGE, HEALTHY]).metric("recovery_time")
}

#[test]
fn other_answers_about_files() {
    let with_line =
        |line: &str| MadeUpStudy::of_files(&format!("{line}\n{SITE}"), [HEALTHY, SLOWER]);

    assert_snapshot!(screens(&[
        ("other traffic", with_line("load = 2")),
        ("other faults", with_line("faults = [{ part = 'fax1', at = '1 h' }]")),
        ("other remote machines", with_line("facsimiles.remote.busy = 0.4")),
        ("other limit", with_line("late-after = '1 min'")),
        ("metric of one file", metric_of_one_file(),),
    ]));
}

#[test]
fn other_answers_of_the_gate() {
    let gate = |new: Means| MadeUpStudy::of_files(&with_fewer_lines(), [HEALTHY, new]).gate();
    let mut text = String::new();
    let passing = gate(AS_GOOD).metric("late").metric("offered");
    for study in [passing, gate(ERRATIC), metric_of_one_file().gate()] {
        writeln!(text, "{}{}", study.render(screen), study.render(gate_message)).unwrap();
    }
    assert_snapshot!(text);
}

/// Opens the study of `request` in `folder`, and returns the reason if that is refused.
fn refusal(site: &str, request: &CompareRequest, folder: &Path) -> Option<String> {
    let mut analysis = Analysis::parse("office.toml", site, &[]).unwrap();
    analysis.storage.folder = Some(folder.to_owned());
    let error = match analysis.define_study(request) {
        Ok(mut study) => {
            analysis.open_study(&mut study).and_then(|_| analysis.store.finish_folder()).err()?
        }
        Err(error) => error,
    };
    Some(error.to_string().replace(folder.to_str().unwrap(), "DIR"))
}

#[test]
fn refusals() {
    let folder = TempDir::new().unwrap();
    let saved = || CompareRequest::default().policy("patent").metric("late");
    assert_eq!(refusal(SITE, &saved(), folder.path()), None);
    let mut messages = Vec::from_iter(refusal(&with_fewer_lines(), &saved(), folder.path()));
    for request in [
        saved().vary("load=1,2"),
        saved().policy("hardened"),
        CompareRequest { batches: Some(4), ..saved() },
        saved().replications(1),
        saved().policy("patent"),
        saved().metric("lst"),
        saved().vary("seed=1,2"),
        CompareRequest { baseline: Some("ranked".to_owned()), ..saved() },
        CompareRequest { baseline: Some("old.toml".to_owned()), ..saved() },
        CompareRequest { precision: Some("offered=5%".to_owned()), ..saved() },
    ] {
        messages.push(refusal(SITE, &request, folder.path()).unwrap());
    }
    assert_snapshot!(messages.join("\n"));
}
