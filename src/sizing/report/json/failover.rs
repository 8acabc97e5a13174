//! The findings of `faxsim failover` as JSON.

use serde_json::{Value as Json, json};

use super::plan::{target_json, verdict_name, window_json};
use crate::record::metrics::Better;
use crate::record::revision::REVISION;
use crate::report::json::{interval_json, pretty_print, round_portably, study, with_warnings};
use crate::sizing::report::failover::{changes, proposal, replay_command, set_options};
use crate::sizing::results::decision::Decision;
use crate::sizing::results::failover::{
    FailoverFindings, FailureFinding, HarmEstimates, Impact, PolicyFindings, RemedyFinding,
    failure_name,
};
use crate::sizing::results::failover_comparison::FailoverComparison;
use crate::sizing::results::failure_changes::PairComparison;
use crate::sizing::results::proposal::{Change, Item};

/// Renders the findings. The top level has those of the first policy. `file` is the path of the
/// scenario, for commands.
pub(crate) fn render(
    findings: &FailoverFindings,
    decision: Option<&Decision>,
    comparison: Option<&FailoverComparison<'_>>,
    file: &str,
) -> String {
    let mut document = json!({
        "revision": REVISION,
        "verdict": findings.verdict().map(verdict_name),
        "outage_s": window_json(findings.outages[0]),
        "outages_s": findings.outages.iter().copied().map(window_json).collect::<Json>(),
        "end_s": findings.measured.until.as_secs_f64(),
        "replications": findings.replications,
        "runs": findings.runs,
    });
    extend(&mut document, policy_json(findings.main(), file));
    document["assumed_redundant"] =
        json!([&findings.assumed_redundant[..], &findings.load_balancers].concat());
    if findings.policies.len() > 1 {
        document["policies"] = findings.policies.iter().map(|it| policy_json(it, file)).collect();
    }
    if let Some(year) = &findings.year {
        document["year"] = super::year::to_json(year);
    }
    if let Some(decision) = decision {
        document["proposal"] = proposal_json(findings, decision);
    }
    let pairs = comparison.map_or(&[][..], |comparison| &comparison.pairs);
    let of_files = pairs.iter().filter(|pair| pair.files.is_some());
    if of_files.clone().next().is_some() {
        document["comparisons"] = of_files.map(comparison_json).collect();
    }
    if let Some(places) = comparison.and_then(places_json) {
        document["places"] = places;
    }
    crate::sizing::report::batch_advice::add_to_json(&mut document, findings.batch_advice.as_ref());
    pretty_print(&with_warnings(document, &findings.caveats))
}

/// Returns the alternatives from the best down, if they have an order.
fn places_json(comparison: &FailoverComparison<'_>) -> Option<Json> {
    let mut places = Vec::new();
    for placing in &comparison.ranking.as_ref()?.order {
        let alternative = &comparison.alternatives[placing.alternative];
        places.push(json!({
            "alternative": alternative.name,
            "policy": alternative.design.policy,
            "place": placing.place,
        }));
    }
    Some(places.into())
}

/// Adds the fields of the object `more` to `object`.
fn extend(object: &mut Json, more: Json) {
    if let (Json::Object(object), Json::Object(more)) = (object, more) {
        object.extend(more);
    }
}

fn proposal_json(findings: &FailoverFindings, decision: &Decision) -> Json {
    let Decision { proposal, file, .. } = decision;
    let prices = Item::WEIGHTS.map(|(item, _)| (item.noun(), proposal.prices.of(item)));
    let mut object = json!({
        "file": file,
        "confirmed": proposal.outcome.is_some(),
        "verdict": proposal.outcome.as_ref().and_then(PolicyFindings::verdict).map(verdict_name),
        "summary": proposal::heading(findings, proposal),
        "changes": proposal.changes.iter().map(change_json).collect::<Json>(),
        "set": proposal.set,
        "assumed_redundant": proposal.assumed_redundant(),
        "cost": round_portably(proposal.cost()),
        "cut_short": proposal.is_cut_short,
        "prices": Json::from_iter(prices),
        "given_prices": proposal.prices.given.iter().map(|item| item.noun()).collect::<Json>(),
        "remarks": proposal::remarks(findings, proposal),
        "policy_note": proposal::policy_note(proposal),
        "command": proposal::check_command(decision),
    });
    if let Some(outcome) = &proposal.outcome {
        object["policy"] = json!(outcome.policy);
        object["baseline"] = impact_json(&outcome.baseline);
        object["failures"] = outcome.failures.iter().map(finding_json).collect();
    }
    object
}

fn change_json(change: &Change) -> Json {
    json!({
        "kind": change.kind.category().1,
        "description": changes::describe(change),
        "keys": change.keys,
        "cost": round_portably(change.cost),
        "reason": changes::describe_reason(change),
        "needed_for": change.reason.as_ref().map(|miss| &miss.failure),
        "without": change.reason.as_ref().map(|miss| target_json(&miss.result)),
    })
}

fn comparison_json(comparison: &PairComparison<'_>) -> Json {
    let mut failures = Vec::new();
    for change in &comparison.failures {
        let mut object = json!({ "parts": change.names, "worst": change.is_worst, "change": change.trend().name() });
        for (side, impact) in ["before", "after"].into_iter().zip(change.impacts) {
            object[side] = json!(impact.map(impact_json));
            let Some(impact) = impact else { continue };
            for (count, name) in HarmEstimates::NAMES.into_iter().enumerate() {
                object[side]["totals"][name] = json!(round_portably(impact.total(count)));
            }
        }
        for (name, difference) in HarmEstimates::NAMES.into_iter().zip(&change.differences) {
            object["differences"][name] = study::difference_json(*difference, Some(Better::Less));
        }
        failures.push(object);
    }
    let mut object = json!(comparison.files);
    extend(
        &mut object,
        json!({ "policy": comparison.designs.map(|design| design.policy), "failures": failures }),
    );
    object
}

fn policy_json(policy: &PolicyFindings, file: &str) -> Json {
    json!({
        "policy": policy.policy,
        "single_points": policy.single_points().flat_map(FailureFinding::all_names).collect::<Json>(),
        "failures": policy.failures.iter().map(|it| failure_json(it, file)).collect::<Json>(),
        "baseline": impact_json(&policy.baseline),
    })
}

fn finding_json(failure: &FailureFinding) -> Json {
    let mut object = json!({
        "part": failure.name(),
        "parts": failure.parts,
        "kind": failure.kind,
        "identical": failure.identical.iter().map(|parts| failure_name(parts)).collect::<Json>(),
    });
    extend(&mut object, impact_json(&failure.impact));
    if let Some(source) = &failure.copied_from {
        object["copied_from"] = json!(source);
    }
    object
}

fn failure_json(failure: &FailureFinding, file: &str) -> Json {
    let mut object = finding_json(failure);
    object["replay"] = json!(replay_command(file, &set_options(&failure.replay)));
    object["set"] = json!(failure.replay);
    object["remedies"] = failure.remedies.iter().flatten().map(remedy_json).collect();
    object
}

fn remedy_json(remedy: &RemedyFinding) -> Json {
    let mut object = json!({ "remedy": remedy.description, "set": remedy.set });
    extend(&mut object, impact_json(&remedy.impact));
    object["missed_without_failure"] = json!(round_portably(remedy.missed_without_failure.value));
    object
}

fn impact_json(impact: &Impact) -> Json {
    let (mut object, mut intervals) = (json!({}), json!({}));
    let counts = HarmEstimates::NAMES.into_iter().zip(impact.faxes.all().map(Some));
    let others = [("peak_backlog", Some(impact.peak_backlog)), ("recovery_s", impact.recovery)];
    for (name, mean) in counts.chain(others) {
        object[name] = json!(mean.map(|it| round_portably(it.value)));
        intervals[name] = interval_json(mean.and_then(|it| it.interval));
    }
    let more = json!({
        "intervals": intervals,
        "outage_s": window_json(impact.outage),
        "unreadable": round_portably(impact.unreadable),
        "not_submitted": round_portably(impact.not_submitted),
        "moved_numbers": impact.moved_numbers.iter().map(|moved| json!({ "number": moved.number, "trunk": moved.trunk })).collect::<Json>(),
        "uncleared_runs": impact.uncleared_runs,
        "single_point": impact.stops_service(),
        "stopped": impact.stopped.iter().map(|direction| direction.name()).collect::<Json>(),
        "downtime_s": round_portably(impact.service_stop),
        "cut_off": round_portably(impact.cut_off),
        "verdict": impact.verdict().map(verdict_name),
        "targets": impact.targets.iter().map(target_json).collect::<Json>(),
    });
    extend(&mut object, more);
    object
}
