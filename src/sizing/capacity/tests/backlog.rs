//! Checks the planner on sites where a few runs, or excerpts, are misleading. The reference is the
//! plain mean over many full runs with other seeds.

use crate::analysis::experiment::run_source::{Extent, KeyedRun as _};
use crate::sizing::capacity::CapacityRequest;
use crate::sizing::capacity::tests::{build_request, solve};
use crate::sizing::cases::evaluation::RunLimit;
use crate::tests::size::{first_if_quick, quick_or_full};

const INBOUND_TARGET: &str = "calls.incoming.answered.busiest_hour >= 99 %";

/// Returns a site whose inbound calls peak from 10:00 to 11:00. `tables` describes the rest.
fn site(tables: &str) -> String {
    format!(
        "policy = 'conventional'\nlength = '14 h'\nstart = 'Mon 00:00'\n[documents.letter]\n\
         pages = ['itu1']\nholding-time = '2 min'\n[[traffic]]\nfrom = 'remote'\nto = 'office'\n\
         redials = 0\nstages = [{{ at = '00:00', rate = '20 /h' }}, {{ at = '10:00', rate = '60 /h' }}, \
         {{ at = '11:00', rate = '20 /h' }}]\n{tables}"
    )
}

/// Returns the fraction of calls that fail the first target at `capacity` in its worst period, over many
/// full runs.
fn failing_fraction(request: &CapacityRequest, capacity: u32) -> f64 {
    let situation = &request.situations[0];
    let mut scenario = situation.scenario().clone();
    request.resource.set_capacity(&mut scenario, capacity);
    let simulate =
        |seed| situation.run(0, &scenario, Extent::Full, seed).simulate(&mut || true).unwrap();
    let runs: Vec<_> = (1_001..=quick_or_full(1_020, 1_400)).map(simulate).collect();
    let mut worst = 0.0_f64;
    for check in &situation.criteria.checks {
        let value = situation.criteria.estimate(check, &runs).moments.mean().unwrap();
        worst = worst.max(if situation.criteria.claims[0].is_upper_bound() {
            value
        } else {
            1.0 - value
        });
    }
    worst
}

/// Asserts that the capacity called enough, and the one called too small, are so to within the
/// reference's own error. `target` allows 1 % of calls to fail.
#[track_caller]
fn assert_agrees_with_full_runs(text: &str, target: &str) {
    let request = CapacityRequest {
        limit: RunLimit::fixed(quick_or_full(40, 200)),
        ..build_request(text, &[target], &[])
    };
    let needed = solve(&request).situations.remove(0).needed;
    let [enough, too_few] = [needed.min_sufficient, needed.max_insufficient]
        .map(|capacity| failing_fraction(&request, capacity.unwrap()));
    assert!(enough < 0.015 && too_few > 0.007, "{enough}, {too_few}, {needed:?}\n{text}");
}

#[test]
#[ignore = "takes many seconds"]
fn backlog_that_reaches_the_busy_hour_on_some_days_is_not_missed() {
    let server = "[servers.fax]\nlines = 8\n[clients.office]\n";
    let random_batch = "at = '08:30'\nbatch = { geometric = 140 }";
    let early_rush =
        "stages = [{ at = '07:00', rate = '400 /h' }, { at = '08:00', rate = '0 /h' }]";
    // Only many runs contain the rare large batch.
    for arrivals in first_if_quick(1, [early_rush, random_batch]) {
        let text = site(&format!("[[traffic]]\n{arrivals}\n{server}"));
        // The target also holds in the hour of a batch, where earlier callers would find no line.
        let text = text.replace("'00:00', rate = '20 /h'", "'00:00', rate = '0 /h'");
        assert_agrees_with_full_runs(&text, INBOUND_TARGET);
    }
}

#[test]
#[ignore = "takes many seconds"]
fn outbound_calls_of_a_backlog_count_in_the_fraction_of_all_calls() {
    let tables = "[[traffic]]\nfrom = 'billing'\nexpires-after = '20 h'\n\
        stages = [{ at = '00:00', rate = '35 /h' }, { at = '09:00', rate = '0 /h' }]\n\
        [[faults]]\npart = 'tx'\nat = '00:10'\nrepair-after = '590 min'\n[servers.rx]\nlines = 8\n\
        [servers.tx]\nlines = 8\n[clients.office]\nserver = 'rx'\n[clients.billing]\nserver = 'tx'";
    assert_agrees_with_full_runs(&site(tables), "calls.busy.busiest_hour <= 1 %");
}

#[test]
#[ignore = "takes many seconds"]
fn headroom_is_found_where_days_differ() {
    let text = site("day-variation = 0.3\n[servers.fax]\nlines = 14\n[clients.office]");
    let request = build_request(&text, &[INBOUND_TARGET], &[]);
    let plan = solve(&CapacityRequest {
        limit: RunLimit::fixed(quick_or_full(40, 200)),
        wants_headroom: true,
        ..request
    });
    // With twice the mean volume, Erlang B blocks 0.006 % of the calls on an average day.
    assert!(plan.situations[0].headroom[0].met_at >= 2.0, "{plan:#?}");
}
