//! The searches of `reports/searches.md`: each has its expected verdict, and the tables there are generated from them.

use std::num::NonZeroUsize;

use faxsim::systems::entries;
use faxsim::verify::check::{Limits, Reductions, Report, System, check, check_within_steps};
use serde_json::{Value, json};

use super::checking::{DUPLICATE, IMPOSSIBLE, NO_END, NO_TIMER, laws, never_reached};
use super::pages;

/// The crate's private table of display names, so that the reports use the same ones.
#[expect(dead_code, reason = "only the names are needed")]
#[path = "../src/report/invariants.rs"]
pub(super) mod invariants;

const PAGE: &str = "reports/searches.md";
const TOLD_TWICE: &str = "nobody is told twice";

fn system(policy: &str, settings: &Value, servers: u32, faults: u8, losses: u8) -> System {
    let entry = entries().find(|entry| entry.name() == policy).expect(policy);
    let rules = entry.rules(settings).expect("valid settings").timeless();
    let reductions = Reductions::ALL;
    System { rules, servers, faxes: 1, services: false, room: 2, faults, losses, reductions }
}

fn limits(states: u32) -> Limits {
    Limits { states, threads: NonZeroUsize::new(2).expect("not zero") }
}

/// Searches to the end, and expects exactly these laws to be broken, in alphabetical order.
fn search(system: &System, within_steps: bool, expected: &[&str]) -> Report {
    let limits = limits(20_000_000);
    let report = if within_steps {
        check_within_steps(system, &limits, |_| true)
    } else {
        check(system, &limits, |_| true)
    };
    assert!(report.is_exhausted, "{system:?}");
    assert_eq!(laws(&report), expected, "{system:?}");
    report
}

/// A number with thousands separators.
fn grouped(number: impl Into<u64>) -> String {
    match number.into() {
        small @ ..1_000 => small.to_string(),
        large => format!("{},{:03}", grouped(large / 1_000), large % 1_000),
    }
}

/// The broken laws, each with the length of its shortest counterexample.
fn violations(reports: &[&Report]) -> String {
    let broken = reports.iter().flat_map(|report| &report.broken);
    let all: Vec<_> = broken
        .map(|it| format!("{}, {}", invariants::display_name(it.violation.law), it.steps.len()))
        .collect();
    if all.is_empty() { "none".to_owned() } else { all.join("; ") }
}

/// The cells that describe a system with the options of `faxsim check`.
fn described(system: &System) -> String {
    let copies = system.rules.assumptions().copies;
    let options = [
        (copies != 1).then(|| format!("`--copies {copies}`")),
        (system.faxes != 1).then(|| format!("`--faxes {}`", system.faxes)),
        (system.room != 2).then(|| format!("`--room {}`", system.room)),
        system.services.then(|| "`--services`".to_owned()),
    ];
    let options: Vec<_> = options.into_iter().flatten().collect();
    format!("{} | {} | {} | {}", system.servers, system.faults, system.losses, options.join(" "))
}

fn size(report: &Report) -> String {
    format!("{} | {} | {}", grouped(report.states), grouped(report.transitions), report.depth)
}

fn table(last_column: &str, rows: &[String]) -> String {
    format!(
        "| servers | faults | losses | options | states | transitions | depth | {last_column} |\n\
         |---:|---:|---:|---|---:|---:|---:|---|\n{}",
        rows.concat()
    )
}

/// Systems under `hardened`, none of which may break a law.
fn hardened_table(within_steps: bool) -> String {
    let plain = |servers, faults, losses| system("hardened", &json!({}), servers, faults, losses);
    let mirrored = |faults, losses| system("hardened", &json!({ "copies": 2 }), 2, faults, losses);
    let two_faxes = |faults, losses| System { faxes: 2, room: 3, ..plain(2, faults, losses) };
    let systems = [
        Some(plain(2, 1, 0)),
        Some(plain(2, 1, 1)),
        Some(plain(2, 1, 2)),
        Some(plain(2, 2, 0)),
        Some(plain(2, 2, 1)),
        Some(plain(3, 1, 0)),
        Some(plain(3, 1, 1)),
        Some(plain(3, 1, 2)),
        Some(plain(3, 2, 0)),
        (!within_steps).then(|| plain(3, 2, 1)),
        Some(plain(4, 1, 1)),
        Some(mirrored(1, 1)),
        Some(mirrored(2, 0)),
        Some(System { servers: 3, ..mirrored(1, 0) }),
        (!within_steps).then(|| two_faxes(0, 1)),
        Some(two_faxes(1, 0)),
        Some(System { room: 1, ..plain(2, 1, 0) }),
        Some(System { services: true, ..plain(2, 1, 0) }),
    ];
    let systems: Vec<_> = systems.into_iter().flatten().collect();
    let reports: Vec<_> = systems.iter().map(|system| search(system, within_steps, &[])).collect();
    assert_eq!(never_reached(&reports, &systems[0].rules), [""; 0]);
    let rows = systems.iter().zip(&reports).map(|(system, report)| {
        let bytes = (report.octets as f64 / f64::from(report.states)).round();
        assert!(bytes <= 130.0, "{system:?}: {bytes} bytes per state");
        format!("| {} | {} | {bytes} |\n", described(system), size(report))
    });
    table("bytes per state", &rows.collect::<Vec<_>>())
}

#[test]
#[ignore = "searches millions of states"]
fn published_searches_of_hardened() {
    pages::check(PAGE, "hardened", &hardened_table(false));
}

#[test]
#[ignore = "searches millions of states"]
fn published_searches_with_stops_within_steps() {
    pages::check(PAGE, "within-steps", &hardened_table(true));
}

#[test]
#[ignore = "searches millions of states"]
fn published_searches_of_the_shared_queue() {
    let plain =
        |servers, faults, losses| system("shared-queue", &json!({}), servers, faults, losses);
    let cases: [(System, &[&str]); 8] = [
        (plain(2, 1, 0), &[]),
        (plain(3, 1, 0), &[]),
        (System { room: 1, ..plain(2, 1, 0) }, &[]),
        (plain(1, 1, 0), &[DUPLICATE]),
        (System { services: true, ..plain(2, 1, 0) }, &[DUPLICATE, TOLD_TWICE]),
        (plain(2, 2, 0), &[DUPLICATE]),
        (plain(2, 0, 1), &[NO_END, NO_TIMER]),
        (plain(2, 1, 1), &[NO_END, NO_TIMER, DUPLICATE, TOLD_TWICE]),
    ];
    let mut rows = Vec::new();
    for (system, expected) in cases {
        let report = search(&system, false, expected);
        let (system, violations) = (described(&system), violations(&[&report]));
        rows.push(format!("| {system} | {} | {violations} |\n", size(&report)));
    }
    pages::check(PAGE, "shared-queue", &table("violated invariants, steps", &rows));
}

#[test]
#[ignore = "searches millions of states"]
fn published_searches_with_little_room() {
    let mut rows = vec![
        "| policy | one server, three faxes | two servers, two faxes | violated invariants, steps |\n"
            .to_owned(),
        "|---|---:|---:|---|\n".to_owned(),
    ];
    for policy in
        entries().filter(|it| !it.default_rules().are_ideal()).map(faxsim::systems::Entry::name)
    {
        let with =
            |servers, faxes| System { faxes, room: 1, ..system(policy, &json!({}), servers, 0, 0) };
        let one = search(&with(1, 3), false, &[]);
        let two = search(&with(2, 2), false, if policy == "seed" { &[IMPOSSIBLE] } else { &[] });
        let violations = violations(&[&one, &two]);
        let [one, two] = [one, two].map(|report| grouped(report.states));
        let policy = if policy == "seed" { "patent" } else { policy };
        rows.push(format!("| `{policy}` | {one} | {two} | {violations} |\n"));
    }
    pages::check(PAGE, "little-room", &rows.concat());
}
