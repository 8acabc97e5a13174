//! Checks how much a plan simulates, in faxes, so that the tests need no clock.

use std::cell::Cell;
use std::collections::BTreeSet;

use super::{SizedSite, bounds, simulate};
use crate::analysis::experiment::run_source::KeyedRun as _;
use crate::sizing::capacity::RunSpec;
use crate::sizing::cases::evaluation::RunLimit;
use crate::sizing::results::capacity::PlanningInput;
use crate::sizing::results::plan::Row;

/// Plans the site `text` as `faxsim plan` does. Returns the answer, and the faxes simulated up to
/// the first verdict and in all, as multiples of one run.
fn plan_with_cost(text: &str, targets: &[&str]) -> (Row, [f64; 2]) {
    let site = SizedSite::new(text, targets, None);
    let scenario = &site.loaded.scenario;
    let limit = RunLimit::new(None, scenario);
    let faxes_per_run = scenario.simulated_faxes();
    let cost = Cell::new(0.0);
    // The store makes each run once, however often a search asks for it.
    let mut known_runs = BTreeSet::new();
    let mut source = |purpose: &str, batch: &[RunSpec<'_>]| {
        let new_runs = batch.iter().filter(|run| known_runs.insert((run.case_key(), run.seed())));
        let faxes: f64 = new_runs.map(|run| run.scenario.simulated_faxes()).sum();
        cost.set(cost.get() + faxes / faxes_per_run);
        simulate(purpose, batch)
    };
    let mut judge = site.judge(limit, &mut source);
    judge.assess(&[], &[site.condition()], "").unwrap();
    let verdict_cost = cost.get();
    let mut row = site.size(&mut judge);
    row.headroom = judge
        .headroom(&row, &[PlanningInput::Faxes, PlanningInput::Pages, PlanningInput::CallTime])
        .unwrap();
    (row, [verdict_cost, cost.get()])
}

/// Returns the fewest lines or channels that may be enough, and the fewest that are.
fn range(row: &Row) -> [u32; 2] {
    let [too_few, enough] = bounds(row.needed.as_ref().unwrap());
    [too_few.unwrap() + 1, enough.unwrap()]
}

#[test]
#[ignore = "simulates half a million faxes"]
fn three_server_site_is_planned_in_few_runs() {
    let (plan, [verdict, total]) =
        plan_with_cost(include_str!("../../../../benches/site.toml"), &[]);
    assert!(verdict <= 25.0 && total <= 150.0, "{verdict}, {total}");
    // Erlang B gives 19 channels, without the redials and the outbound queue.
    let [fewest, enough] = range(&plan);
    assert!(fewest >= 19 && enough <= 20 && plan.headroom.len() == 2, "{plan:#?}");
}

#[test]
#[ignore = "simulates three million faxes"]
fn large_site_is_planned_in_few_runs() {
    // In the busy hour, this site's slow LAN puts the outgoing faxes at their limit, so that no number
    // of channels is known to meet the default target for them.
    let targets = ["calls.incoming.answered.busiest_hour >= 99 %"];
    // The Erlang figure below is for the call times of that equipment.
    let site = concat!("equipment = '1993'\n", include_str!("../../../../benches/large-site.toml"));
    let (plan, [verdict, total]) = plan_with_cost(site, &targets);
    assert!(verdict <= 25.0 && total <= 100.0, "{verdict}, {total}");
    // Erlang B gives 127 channels.
    let [fewest, enough] = range(&plan);
    assert!(fewest <= 129 && enough >= 127 && enough - fewest <= 12, "{plan:#?}");
}
