//! Tests of whole searches, and their helpers.

mod backlog;
mod cost;
pub(crate) mod erlang;
mod properties;

use std::convert::Infallible;

use self::erlang::ErlangRuns;
use super::resource::SizedResource;
use super::*;
use crate::analysis::experiment::run_source::KeyedRun as _;
use crate::scenario::{Overrides, parse};
use crate::sizing::cases::Requirements;

/// Plans capacity for the scenario `text`, in the baseline and in `extra_situations`. If
/// `targets` is empty, the default targets apply.
pub(crate) fn answer_for(text: &str, targets: &[&str], extra_situations: &[&str]) -> CapacityPlan {
    solve(&build_request(text, targets, extra_situations))
}

/// Builds the request that `answer_for` solves, with at most 15 runs for each capacity.
pub(crate) fn build_request(
    text: &str,
    targets: &[&str],
    extra_situations: &[&str],
) -> CapacityRequest {
    let loaded = parse("office.toml", text, &Overrides::default()).unwrap();
    let baseline = &loaded.scenario;
    let owned = |texts: &[&str]| texts.iter().map(ToString::to_string).collect::<Vec<_>>();
    let (targets, situations) = (&owned(targets), &owned(extra_situations));
    let requirements = Requirements { targets, situations, ..Requirements::default() };
    let mut situations = requirements.situations(&loaded).unwrap();
    // Leave out the outages at other peaks.
    situations.truncate(1 + extra_situations.len());
    let resource = SizedResource::from_scenario(baseline);
    let mut request =
        CapacityRequest::new(&loaded, resource, situations, RunLimit::fixed(15)).unwrap();
    (request.wants_curves, request.wants_headroom) = (false, false);
    request.sizes_remedies = false;
    request
}

/// Plans capacity for `request`, executing all runs on the current thread.
pub(crate) fn solve(request: &CapacityRequest) -> CapacityPlan {
    let mut source = |_: &str, batch: &[RunSpec<'_>]| {
        let observations = batch.iter().map(|run| run.measure(&mut || true).unwrap());
        Ok::<_, Infallible>(observations.collect())
    };
    plan_capacity(request, &mut source).unwrap()
}

/// Like [`solve`], but Erlang's formula answers the runs.
pub(crate) fn solve_by_formula(request: &CapacityRequest) -> CapacityPlan {
    plan_capacity::<Infallible>(request, &mut &ErlangRuns::new(0)).unwrap()
}

/// Returns a one-hour scenario with one server, `fax`, that has `lines` lines. Inbound calls of
/// three minutes arrive at `rate`. `extra_toml` is appended to the traffic's table.
pub(crate) fn inbound_scenario(lines: u32, rate: &str, extra_toml: &str) -> String {
    format!(
        "length = \"1 h\"\n[servers.fax]\nlines = {lines}\n[documents.letter]\npages = [\"itu1\"]\n\
         holding-time = \"3 min\"\n[[traffic]]\nname = \"calls\"\nfrom = \"remote\"\nrate = \"{rate}\"\n{extra_toml}"
    )
}

#[test]
fn only_identical_outages_share_their_runs() {
    let site = "policy = 'conventional'\nlength = '2 h'\nservers.fax = { count = 3, lines = 4 }\n\
                traffic = [{ from = 'remote', rate = '60 /h' }]\n";
    let load_balancer = "load-balancers.main.servers = ['fax']\nclients.pc = { count = 3, server = 'fax', number = 'main' }";
    for (difference, target, cases) in [
        ("", "calls.busy <= 2 %", 1),
        ("", "fax2.lines_busy.share <= 90 %", 3),
        ("servers.fax3.disk = '1 MiB'", "calls.busy <= 2 %", 2),
        ("faults = [{ part = 'fax2', at = '1 h' }]", "calls.busy <= 2 %", 3),
        (load_balancer, "calls.busy <= 2 %", 3),
    ] {
        let request = build_request(&format!("{site}{difference}"), &[target], &["server down"]);
        assert_eq!(request.situations[1].cases.len(), cases, "{difference}, {target}");
    }
}

#[test]
fn required_lines_match_the_erlang_b_table() {
    // 180 calls an hour of three minutes each are 9 erlangs, which need 15 lines for 2 %
    // blocking.
    let site = inbound_scenario(20, "180 /h", "redials = 0");
    let answer = solve_by_formula(&build_request(&site, &["calls.busy <= 2 %"], &[]));
    let formula = answer.formula.unwrap();
    assert_eq!((formula.name, formula.required), ("Erlang B", 15));
    assert!((formula.erlangs() - 9.0).abs() < 1e-9, "{}", formula.erlangs());
    let required = &answer.situations[0].needed;
    assert!(
        required.min_sufficient == Some(15) || required.undecided.contains(&15),
        "{required:?}"
    );
    assert_eq!(answer.situations[0].at_current_capacity.verdict, TargetVerdict::Yes);
}
