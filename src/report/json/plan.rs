//! The findings of `faxsim plan`.

use serde_json::{Value as Json, json};

use super::{ends, printed, rounded};
use crate::record::capacity::{
    Assessment, BlindSpot, Bottleneck, CapacityPlan, CostAnalysis, Counter, Headroom,
    PlanningInput, Remedy, RequiredCapacity, SituationKind, SituationResult, TargetResult,
};
use crate::record::findings::Component;
use crate::record::revision::REVISION;
use crate::record::sizing::{Sizing, SizingTrial, TargetVerdict};
use crate::record::window::Window;

/// The answer about the lines or channels of a file.
pub(crate) fn of_answer(answer: &CapacityPlan) -> String {
    let found = |found: &SituationResult| {
        let mut all =
            situation(&found.kind, &found.present, found.remedy.as_ref().map(|it| &it.bottleneck));
        all["needed"] = needed(&found.needed);
        all["headroom"] = found.headroom.iter().map(headroom).collect();
        if let Some(Remedy { capacities: Some((capacity, sized)), next, .. }) = &found.remedy {
            all["remedy"]["capacity"] = json!(capacity);
            all["remedy"]["needed"] = needed(sized);
            all["remedy"]["next"] = next.as_ref().map_or(Json::Null, remedy);
        }
        all
    };
    let formula = answer.formula.as_ref();
    printed(&json!({
        "revision": REVISION,
        "resource": answer.resource,
        "capacity": answer.current,
        "servers": answer.servers,
        "situations": answer.situations.iter().map(found).collect::<Json>(),
        "formula": formula.map(|it| json!({ "name": it.name, "erlangs": rounded(it.erlangs()), "needed": it.required })),
        "costs": answer.costs.as_ref().map(costs),
    }))
}

/// A search among the values of `--choose`, and the situations with the value that the file has.
pub(crate) fn of_search(
    sizing: &Sizing,
    situations: &[(SituationKind, Assessment, Option<Bottleneck>)],
) -> String {
    let tried = |tried: &SizingTrial| {
        json!({
            "value": tried.value,
            "target": tried.target,
            "verdict": verdict(tried.met),
            "mean": tried.mean.map(|it| rounded(it.value)),
            "interval": ends(tried.mean.and_then(|it| it.interval)),
            "runs": tried.mean.map_or(0, |it| it.count),
            "failed_part": tried.without,
        })
    };
    let situations = situations
        .iter()
        .map(|(kind, assessment, limit)| situation(kind, assessment, limit.as_ref()));
    printed(&json!({
        "revision": REVISION,
        "situations": situations.collect::<Json>(),
        "search": {
            "path": sizing.path,
            "enough": sizing.answer,
            "inconclusive": sizing.undecided,
            "too_few": sizing.misses,
            "tried": sizing.tried.iter().map(tried).collect::<Json>(),
        },
    }))
}

const fn verdict(met: TargetVerdict) -> &'static str {
    match met {
        TargetVerdict::Yes => "met",
        TargetVerdict::No => "missed",
        TargetVerdict::Undecided => "inconclusive",
    }
}

fn situation(kind: &SituationKind, assessment: &Assessment, limit: Option<&Bottleneck>) -> Json {
    let counts = [
        ("lost", Counter::Lost),
        ("unread", Counter::Unread),
        ("duplicates", Counter::Duplicates),
        ("callers_gave_up", Counter::GaveUp),
        ("callers_cut_off", Counter::CutOff),
        ("never_sent", Counter::SendFailed),
        ("delayed", Counter::Delayed),
        ("outgoing", Counter::Sent),
    ];
    let counts = counts.map(|(name, count)| (name, rounded(assessment.counts.get(count))));
    json!({
        "kind": match kind {
            SituationKind::Baseline => "baseline",
            SituationKind::HigherLoad(_) => "load",
            SituationKind::Outage(_) => "outage",
            SituationKind::Overrides(_) => "change",
        },
        "verdict": verdict(assessment.met),
        "load_factor": if let SituationKind::HigherLoad(times) = kind { Some(rounded(*times)) } else { None },
        "set": if let SituationKind::Overrides(set) = kind { Some(set) } else { None },
        "window_s": kind.outage().map(|outage| window(outage.window)),
        "busy_hours_s": assessment.busy_hours.iter().copied().map(window).collect::<Json>(),
        "failed_part": assessment.failed.as_ref().map(Component::path),
        "runs": assessment.runs,
        "targets": assessment.targets.iter().map(target).collect::<Json>(),
        "blind_spots": assessment.blind_spots.iter().map(blind_spot).collect::<Json>(),
        "counts": counts.into_iter().collect::<Json>(),
        "remedy": limit.map(remedy),
    })
}

fn window(Window { from, until }: Window) -> Json {
    json!([from.as_secs_f64(), until.as_secs_f64()])
}

fn target(held: &TargetResult) -> Json {
    json!({
        "target": format!("{} {}", held.target.metric, held.target.text),
        "verdict": held.applies.then_some(verdict(held.met)),
        "metric": held.metric,
        "window_s": held.window.map(window),
        "failed_part": held.failed.as_ref().map(Component::path),
        "mean": held.mean.map(|it| rounded(it.value)),
        "interval": ends(held.mean.and_then(|it| it.interval)),
        "margin": held.margin.map(rounded),
    })
}

fn blind_spot(spot: &BlindSpot) -> Json {
    json!({
        "metric": spot.metric,
        "mean": rounded(1.0 - spot.fraction),
        "window_s": spot.window.map(window),
        "failed_part": spot.failed.as_ref().map(Component::path),
    })
}

fn remedy(limit: &Bottleneck) -> Json {
    let (name, part) = match limit {
        Bottleneck::SinglePoint(part) => ("single_point", Some(part.path())),
        Bottleneck::Outage(part) => ("outage", Some(part.path())),
        Bottleneck::NoFailover => ("failover", None),
        Bottleneck::Lines(server) => ("lines", server.clone()),
        Bottleneck::Channels(trunk) => ("channels", trunk.clone()),
        Bottleneck::Disk(server) => ("disk", Some(server.clone())),
        Bottleneck::SecondCopy => ("second_copy", None),
        Bottleneck::SingleCopy => ("single_copy", None),
        Bottleneck::Delay(cause) => {
            return json!({ "limit": "delay", "part": null, "cause": cause.name() });
        }
    };
    json!({ "limit": name, "part": part })
}

fn needed(needed: &RequiredCapacity) -> Json {
    json!({ "enough": needed.min_sufficient, "inconclusive": needed.undecided, "too_few": needed.max_insufficient })
}

fn headroom(headroom: &Headroom) -> Json {
    json!({
        "input": match headroom.input {
            PlanningInput::Faxes => "faxes",
            PlanningInput::Pages => "pages",
            PlanningInput::CallTime => "call_time",
        },
        "met_at_factor": headroom.met_at,
        "missed_at_factor": headroom.missed_at,
    })
}

fn costs(costs: &CostAnalysis) -> Json {
    let of_each = costs.by_capacity.iter().map(|cost| {
        let [lines, faxes, lost] = [cost.capacity_price, cost.lost_faxes, cost.loss_price].map(rounded);
        json!({ "capacity": cost.capacity, "capacity_cost": lines, "lost_faxes": faxes, "lost_cost": lost })
    });
    json!({ "cheapest": costs.cheapest, "inconclusive": costs.undecided, "tried": of_each.collect::<Json>() })
}
