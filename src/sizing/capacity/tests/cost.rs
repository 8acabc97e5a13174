//! Checks how much a plan simulates, in faxes, so that the tests need no clock.

use std::convert::Infallible;

use crate::analysis::experiment::run_source::KeyedRun as _;
use crate::sizing::capacity::tests::build_request;
use crate::sizing::capacity::{CapacityRequest, RunSpec, plan_capacity};
use crate::sizing::cases::evaluation::RunLimit;
use crate::sizing::results::capacity::CapacityPlan;

/// Plans the site `text` as `faxsim plan` does. Returns the answer, and the faxes simulated up to
/// the first verdict and in all, as multiples of one run.
fn plan_with_cost(text: &str, targets: &[&str]) -> (CapacityPlan, [f64; 2]) {
    let request = build_request(text, targets, &[]);
    let scenario = request.situations[0].scenario();
    let (limit, faxes_per_run) = (RunLimit::new(None, scenario), scenario.simulated_faxes());
    let request = CapacityRequest { limit, wants_headroom: true, ..request };
    let cost = std::cell::Cell::new(0.0);
    let mut source = |_: &str, batch: &[RunSpec<'_>]| {
        let faxes: f64 = batch.iter().map(|run| run.scenario.simulated_faxes()).sum();
        cost.set(cost.get() + faxes / faxes_per_run);
        Ok::<_, Infallible>(batch.iter().map(|run| run.measure(&mut || true).unwrap()).collect())
    };
    let Ok(_) = request.situations[0].unmet_targets(limit, &mut source, "");
    let verdict_cost = cost.replace(0.0);
    let Ok(plan) = plan_capacity(&request, &mut source);
    (plan, [verdict_cost, cost.get()])
}

#[test]
#[ignore = "simulates half a million faxes"]
fn three_server_site_is_planned_in_few_runs() {
    let (plan, [verdict, total]) =
        plan_with_cost(include_str!("../../../../benches/site.toml"), &[]);
    assert!(verdict <= 25.0 && total <= 150.0, "{verdict}, {total}");
    // Erlang B gives 19 channels, without the redials and the outbound queue.
    let [fewest, enough] = plan.situations[0].needed.range().unwrap();
    assert!(fewest >= 19 && enough <= 20 && plan.situations[0].headroom.len() == 2, "{plan:#?}");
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
    let [fewest, enough] = plan.situations[0].needed.range().unwrap();
    assert!(fewest <= 129 && enough >= 127 && enough - fewest <= 12, "{plan:#?}");
}
