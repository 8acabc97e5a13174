//! Checks the planner on sites where a few runs, or excerpts, are misleading. The reference is the
//! plain mean over many full runs with other seeds.

use crate::analysis::experiment::run_source::{Extent, KeyedRun as _};
use crate::sizing::capacity::tests::{SizedSite, bounds, simulate};
use crate::sizing::cases::evaluation::RunLimit;
use crate::sizing::results::capacity::PlanningInput;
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
fn failing_fraction(site: &SizedSite, capacity: u32) -> f64 {
    let situation = &site.situation();
    let design = site.candidates().axes[0].options(&capacity.to_string());
    let scenario =
        site.candidates().situations(&design, site.condition()).unwrap()[0].scenario().clone();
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
    let site = SizedSite::new(text, &[target], None);
    let needed = site
        .size(&mut site.judge(RunLimit::fixed(quick_or_full(40, 200)), &mut simulate))
        .needed
        .unwrap();
    let [too_few, enough] =
        bounds(&needed).map(|capacity| failing_fraction(&site, capacity.unwrap()));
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
    let site = SizedSite::new(&text, &[INBOUND_TARGET], None);
    let mut source = simulate;
    let mut judge = site.judge(RunLimit::fixed(quick_or_full(40, 200)), &mut source);
    let row = site.size(&mut judge);
    let headroom = judge.headroom(&row, &[PlanningInput::Faxes]).unwrap();
    // With twice the mean volume, Erlang B blocks 0.006 % of the calls on an average day.
    assert!(headroom[0].met_at >= 2.0, "{headroom:#?}");
}
