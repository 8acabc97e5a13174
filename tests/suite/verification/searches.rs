//! The large model-checking runs (searches) listed in `reports/searches.md`. Each must give its
//! expected verdict, and the tables on that page are generated from the results.

use std::num::NonZeroUsize;

use faxsim::internals::systems::entries;
use faxsim::internals::verify::check::within_steps::check_within_steps;
use faxsim::verify::check::{Limits, Reductions, Report, System, check};
use serde_json::{Value, json};

use super::model_checking::{
    EVERY_JOB_COMPLETES, ONLY_VALID_REQUESTS, unreached_kinds, violated_invariants,
};
use crate::support::doc_figures;

const PAGE: &str = "reports/searches.md";

/// Returns a system with one fax and two pages of space (`room`) on each disk. `faults` limits the
/// failures of servers and their components, and `losses` limits the lost or duplicated messages
/// and the failed calls.
fn system(policy: &str, settings: &Value, servers: u32, faults: u8, losses: u8) -> System {
    let entry = entries().find(|entry| entry.name() == policy).expect(policy);
    let policy = entry.policy(settings).expect("valid settings").timeless();
    let reductions = Reductions::ALL;
    System { policy, servers, faxes: 1, services: false, room: 2, faults, losses, reductions }
}

fn limits(max_states: u32) -> Limits {
    Limits {
        states: max_states,
        threads: NonZeroUsize::new(2).expect("the thread count is not zero"),
    }
}

/// Searches `system` exhaustively and asserts that it violates exactly the `expected` invariants,
/// given in alphabetical order.
fn search(system: &System, mid_step_crashes: bool, expected: &[&str]) -> Report {
    let limits = limits(20_000_000);
    let report = if mid_step_crashes {
        check_within_steps(system, &limits, |_| true)
    } else {
        check(system, &limits, |_| true)
    };
    assert!(report.is_exhausted, "{system:?}");
    assert_eq!(violated_invariants(&report), expected, "{system:?}");
    report
}

/// Formats a number with thousands separators.
fn format_thousands(number: impl Into<u64>) -> String {
    match number.into() {
        small @ ..1_000 => small.to_string(),
        large => format!("{},{:03}", format_thousands(large / 1_000), large % 1_000),
    }
}

/// Formats the violated invariants, each with the length of its shortest counterexample.
fn format_violations(reports: &[&Report]) -> String {
    let counterexamples = reports.iter().flat_map(|report| &report.broken);
    let entries: Vec<_> = counterexamples
        .map(|it| format!("{}, {}", it.violation.invariant, it.steps.len()))
        .collect();
    if entries.is_empty() { "none".to_owned() } else { entries.join("; ") }
}

/// Formats the table cells that describe `system` in terms of the options of `faxsim check`.
fn format_system(system: &System) -> String {
    let copies = system.policy.assumptions().copies;
    let options = [
        (copies != 1).then(|| format!("`--copies {copies}`")),
        (system.faxes != 1).then(|| format!("`--faxes {}`", system.faxes)),
        (system.room != 2).then(|| format!("`--room {}`", system.room)),
        system.services.then(|| "`--services`".to_owned()),
    ];
    let options: Vec<_> = options.into_iter().flatten().collect();
    format!("{} | {} | {} | {}", system.servers, system.faults, system.losses, options.join(" "))
}

/// Formats the table cells for the states, transitions and depth of a search.
fn format_size(report: &Report) -> String {
    format!(
        "{} | {} | {}",
        format_thousands(report.states),
        format_thousands(report.transitions),
        report.depth
    )
}

/// Formats a Markdown table of searches from finished `rows`. `last_heading` is the heading of its
/// last column.
fn format_table(last_heading: &str, rows: &[String]) -> String {
    format!(
        "| servers | faults | losses | options | states | transitions | depth | {last_heading} |\n\
         |---:|---:|---:|---|---:|---:|---:|---|\n{}",
        rows.concat()
    )
}

/// Searches a range of `hardened` systems, none of which may violate an invariant, and returns the
/// table of results. With `mid_step_crashes`, a server may also crash while it is handling an
/// input, and two of the systems are omitted.
fn hardened_table(mid_step_crashes: bool) -> String {
    let basic = |servers, faults, losses| system("hardened", &json!({}), servers, faults, losses);
    let two_copies =
        |faults, losses| system("hardened", &json!({ "copies": 2 }), 2, faults, losses);
    let two_faxes = |faults, losses| System { faxes: 2, room: 3, ..basic(2, faults, losses) };
    let systems = [
        Some(basic(2, 1, 0)),
        Some(basic(2, 1, 1)),
        Some(basic(2, 1, 2)),
        Some(basic(2, 2, 0)),
        Some(basic(2, 2, 1)),
        Some(basic(3, 1, 0)),
        Some(basic(3, 1, 1)),
        Some(basic(3, 1, 2)),
        Some(basic(3, 2, 0)),
        (!mid_step_crashes).then(|| basic(3, 2, 1)),
        Some(basic(4, 1, 1)),
        Some(two_copies(1, 0)),
        Some(two_copies(1, 1)),
        Some(System { servers: 3, ..two_copies(1, 0) }),
        (!mid_step_crashes).then(|| two_faxes(0, 1)),
        Some(two_faxes(1, 0)),
        Some(System { room: 1, ..basic(2, 1, 0) }),
        Some(System { services: true, ..basic(2, 1, 0) }),
    ];
    let systems: Vec<_> = systems.into_iter().flatten().collect();
    let reports: Vec<_> =
        systems.iter().map(|system| search(system, mid_step_crashes, &[])).collect();
    // Every kind of message, timer and fault must occur in at least one search. Only a server that was
    // wrongly taken for dead leads to the claim of a single copy, which fuzzing covers.
    let mut unreached = unreached_kinds(&reports, &systems[0].policy);
    unreached.retain(|kind| *kind != "message u, a claim");
    assert_eq!(unreached, [""; 0]);
    let rows = systems.iter().zip(&reports).map(|(system, report)| {
        let bytes_per_state = (report.bytes as f64 / f64::from(report.states)).round();
        assert!(bytes_per_state <= 130.0, "{system:?}: {bytes_per_state} bytes per state");
        format!("| {} | {} | {bytes_per_state} |\n", format_system(system), format_size(report))
    });
    format_table("graph bytes per state", &rows.collect::<Vec<_>>())
}

mod experiments {
    use super::*;

    #[test]
    #[ignore = "searches millions of states"]
    fn published_searches_of_hardened() {
        doc_figures::check_experiment(PAGE, "hardened", &hardened_table(false), None);
    }

    #[test]
    #[ignore = "searches millions of states"]
    fn published_searches_with_mid_step_crashes() {
        doc_figures::check_experiment(PAGE, "within-steps", &hardened_table(true), None);
    }

    #[test]
    #[ignore = "searches millions of states"]
    fn published_searches_of_the_shared_queue() {
        let basic =
            |servers, faults, losses| system("shared-queue", &json!({}), servers, faults, losses);
        // Each system comes with the invariants that it is expected to violate.
        let cases: [(System, &[&str]); 8] = [
            (basic(2, 1, 0), &[]),
            (basic(3, 1, 0), &[]),
            (System { room: 1, ..basic(2, 1, 0) }, &[]),
            (basic(1, 1, 0), &[]),
            (System { services: true, ..basic(2, 1, 0) }, &[]),
            (basic(2, 2, 0), &[]),
            (basic(2, 0, 1), &[EVERY_JOB_COMPLETES]),
            (basic(2, 1, 1), &[EVERY_JOB_COMPLETES]),
        ];
        let mut rows = Vec::new();
        for (system, expected) in cases {
            let report = search(&system, false, expected);
            let system_cells = format_system(&system);
            let violations = format_violations(&[&report]);
            rows.push(format!("| {system_cells} | {} | {violations} |\n", format_size(&report)));
        }
        doc_figures::check_experiment(
            PAGE,
            "shared-queue",
            &format_table("violated invariants, steps", &rows),
            None,
        );
    }

    #[test]
    #[ignore = "searches millions of states"]
    fn published_searches_with_little_disk_space() {
        let mut rows = vec![
        "| policy | one server, three faxes | two servers, two faxes | violated invariants, steps |\n"
            .to_owned(),
        "|---|---:|---:|---|\n".to_owned(),
    ];
        // Every policy except the ideal pool.
        for policy in entries()
            .filter(|it| !it.default_policy().are_ideal())
            .map(faxsim::systems::Entry::name)
        {
            let system_with = |servers, faxes| System {
                faxes,
                room: 1,
                ..system(policy, &json!({}), servers, 0, 0)
            };
            let one_server = search(&system_with(1, 3), false, &[]);
            let two_servers = search(
                &system_with(2, 2),
                false,
                if policy == "patent" { &[ONLY_VALID_REQUESTS] } else { &[] },
            );
            let violations = format_violations(&[&one_server, &two_servers]);
            let [one_server_states, two_server_states] =
                [one_server, two_servers].map(|report| format_thousands(report.states));
            rows.push(format!(
                "| `{policy}` | {one_server_states} | {two_server_states} | {violations} |\n"
            ));
        }
        doc_figures::check_experiment(PAGE, "little-room", &rows.concat(), None);
    }
}
