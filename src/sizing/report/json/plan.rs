//! Renders the results of `faxsim plan` as JSON.

use serde_json::{Value as Json, json};

use crate::record::findings::Component;
use crate::record::metrics;
use crate::record::revision::REVISION;
use crate::record::sizing::{Sizing, SizingTrial, TargetVerdict};
use crate::record::window::Window;
use crate::report::json::{estimator_name, interval_json, round_portably, with_warnings};
use crate::sizing::report::batch_advice;
use crate::sizing::report::capacity::advice::describe_changes;
use crate::sizing::report::capacity::{describe_change, designs, verdict};
use crate::sizing::results::capacity::{
    Assessment, BlindSpot, Bottleneck, BusyDaySizing, CapacityPlan, CostAnalysis, Counter,
    FailedParts, Headroom, OutageSubject, PlanningInput, Remedy, RequiredCapacity, SituationKind,
    SituationResult, TargetResult,
};
use crate::sizing::results::designs::{Design, DesignPlan, SizesByPart};
use crate::sizing::results::plan_advice::PlanAdvice;

/// Renders the capacity assessment of a scenario's lines or channels in each situation. A situation
/// is the scenario as written (the baseline) or a variant of it, such as one with an outage.
pub(crate) fn plan_json(plan: &CapacityPlan) -> Json {
    let channels_by_trunk = |capacity: u32| {
        plan.trunks.iter().map(|it| (it.name.clone(), it.channels(capacity))).collect::<Json>()
    };
    let situation_with_capacity_json = |situation: &SituationResult| {
        let mut object = situation_json(
            &situation.kind,
            &situation.at_current_capacity,
            situation.remedy.as_ref().map(|it| &it.bottleneck),
        );
        object["needed"] = required_capacity_json(&situation.needed);
        if !plan.trunks.is_empty() {
            object["needed"]["trunks"] =
                json!(situation.needed.min_sufficient.map(channels_by_trunk));
        }
        object["headroom"] = situation.headroom.iter().map(headroom_json).collect();
        // A remedy is the change that is needed when more lines or channels do not help.
        if let Some(Remedy {
            current_and_required: Some((current, required)),
            next_bottleneck,
            ..
        }) = &situation.remedy
        {
            object["remedy"]["capacity"] = json!(current);
            object["remedy"]["needed"] = required_capacity_json(required);
            object["remedy"]["next"] = next_bottleneck.as_ref().map_or(Json::Null, bottleneck_json);
        }
        if let Some(Remedy { together, with_short_delays, .. }) = &situation.remedy {
            for (name, sizes) in [("together", together), ("with_short_delays", with_short_delays)]
            {
                let Some(sizes) = sizes else { continue };
                object["remedy"][name] =
                    json!({ "lines": sizes.lines, "channels": sizes.channels });
            }
        }
        object
    };
    let formula = plan.formula.as_ref();
    // The busy day has a key of its own, so that `situations` stays in the order of the options.
    let (busy_day, situations): (Vec<_>, Vec<_>) =
        plan.situations.iter().partition(|it| matches!(it.kind, SituationKind::BusyDay(_)));
    let busy_day = busy_day.first().map(|it| situation_with_capacity_json(it));
    let mut findings = json!({
        "revision": REVISION,
        "resource": plan.resource,
        "capacity": plan.current,
        "servers": plan.servers,
        "situations": situations.into_iter().map(situation_with_capacity_json).collect::<Json>(),
        "formula": formula.map(|it| json!({ "name": it.name, "erlangs": round_portably(it.erlangs()), "needed": it.required })),
        "costs": plan.costs.as_ref().map(costs_json),
    });
    if !plan.trunks.is_empty() {
        findings["trunks"] = channels_by_trunk(plan.current);
    }
    if let Some(sizes) = &plan.by_part {
        findings["designs"] = sizes_by_part_json(sizes);
    }
    finish(findings, busy_day, &verdict::warnings(plan))
}

/// Returns `findings`, with the keys for a busy day and for warnings if there are any.
fn finish(mut findings: Json, busy_day: Option<Json>, warnings: &[String]) -> Json {
    if let Some(busy_day) = busy_day {
        findings["busy_day"] = busy_day;
    }
    with_warnings(findings, warnings)
}

/// Renders the search for a sufficient value of the parameter given with `--choose`. Each of
/// `situations` was assessed with the scenario's current value of that parameter.
pub(crate) fn search_json(
    sizing: &Sizing,
    situations: &[(SituationKind, Assessment, Option<Bottleneck>)],
    busy_day: Option<&BusyDaySizing>,
    warnings: &[String],
) -> Json {
    let tried_value_json = |trial: &SizingTrial| {
        json!({
            "value": trial.value,
            "target": trial.target,
            "verdict": verdict_name(trial.met),
            "mean": trial.mean.map(|it| round_portably(it.value)),
            "interval": interval_json(trial.mean.and_then(|it| it.interval)),
            "runs": trial.mean.map_or(0, |it| it.count),
            "failed_part": Json::Null,
        })
    };
    let situations = situations.iter().map(|(kind, assessment, bottleneck)| {
        situation_json(kind, assessment, bottleneck.as_ref())
    });
    let busy_day = busy_day.map(|it| {
        json!({
            "load_factor": round_portably(it.factor),
            "needed": {
                "enough": it.min_sufficient,
                "inconclusive": it.undecided,
                "too_few": it.max_insufficient,
            },
        })
    });
    let findings = json!({
        "revision": REVISION,
        "situations": situations.collect::<Json>(),
        "search": {
            "path": sizing.path,
            "enough": sizing.answer,
            "inconclusive": sizing.undecided,
            "too_few": sizing.misses,
            "tried": sizing.tried.iter().map(tried_value_json).collect::<Json>(),
        },
    });
    finish(findings, busy_day, warnings)
}

/// Returns the fields of a `search` and of its `page`, if it has one.
pub(crate) fn with_page(search: Json, page: Option<Json>) -> Json {
    let (Some(Json::Object(mut fields)), Json::Object(own)) = (page, &search) else {
        return search;
    };
    fields.remove("warnings");
    for (key, value) in own {
        fields.entry(key).or_insert_with(|| value.clone());
    }
    fields.into()
}

/// Renders the search among the designs of several `--choose` options.
pub(crate) fn designs_json(plan: &DesignPlan) -> Json {
    let paths: Vec<_> = plan.ranges.iter().map(|range| range.path.clone()).collect();
    let list_json = |designs: &[Design]| {
        designs.iter().map(|design| design_json(&paths, design)).collect::<Json>()
    };
    let situations = plan.situations.iter().map(|(kind, assessment, bottleneck)| {
        situation_json(kind, assessment, bottleneck.as_ref())
    });
    let findings = json!({
        "revision": REVISION,
        "situations": situations.collect::<Json>(),
        "designs": {
            "enough": list_json(&plan.sufficient),
            "inconclusive": list_json(&plan.undecided),
            "tried": list_json(&plan.tried),
            "candidates": plan.candidates,
            "current_cost": plan.current_cost,
        },
    });
    finish(findings, None, &designs::warnings(plan))
}

/// `paths` has the key of each value of `design`.
fn design_json(paths: &[String], design: &Design) -> Json {
    json!({
        "values": paths.iter().cloned().zip(design.values.iter().cloned()).collect::<Json>(),
        "servers": design.equipment.servers,
        "lines": design.equipment.lines,
        "channels": design.equipment.channels,
        "cost": design.cost,
        "verdict": verdict_name(design.verdict),
    })
}

/// Renders `sizes` like a search among designs. Only the last design has had full runs, so only that is listed.
fn sizes_by_part_json(sizes: &SizesByPart) -> Json {
    let paths: Vec<_> =
        sizes.parts.iter().map(|part| format!("{}.{}", part.name, part.key)).collect();
    let mut design = design_json(&paths, &sizes.design);
    design["set"] = json!(sizes.set);
    let if_verdict = |verdict| Vec::from_iter((sizes.design.verdict == verdict).then_some(&design));
    json!({
        "enough": if_verdict(TargetVerdict::Yes),
        "inconclusive": if_verdict(TargetVerdict::Undecided),
        "tried": [&design],
        "candidates": 1,
        "current_cost": sizes.current_cost,
    })
}

/// Adds the fields for `advice` to the `document` of an answer. The warnings stay last.
pub(crate) fn add_advice(document: &mut Json, advice: &PlanAdvice) {
    let warnings = document.as_object_mut().and_then(|fields| fields.shift_remove("warnings"));
    batch_advice::add_to_json(document, advice.batches.as_ref());
    if let Some(settings) = &advice.settings {
        let name =
            if settings.purchases.is_empty() { "free_change" } else { "change_with_purchase" };
        document[name] = json!({ "description": describe_changes(settings), "set": settings.set });
    }
    if let Some(ordinary) = &advice.without_faults {
        document["without_faults"] = json!({ "set": ordinary.set, "enough": ordinary.values });
    }
    if advice.is_cut_short {
        document["advice_cut_short"] = true.into();
    }
    if let Some(warnings) = warnings {
        document["warnings"] = warnings;
    }
}

/// Returns the JSON name of the verdict on whether a target is met.
pub(crate) const fn verdict_name(verdict: TargetVerdict) -> &'static str {
    match verdict {
        TargetVerdict::Yes => "met",
        TargetVerdict::No => "missed",
        TargetVerdict::Undecided => "inconclusive",
    }
}

/// Returns the fields of a situation that the outputs of `plan_json` and `search_json` share.
fn situation_json(
    kind: &SituationKind,
    assessment: &Assessment,
    bottleneck: Option<&Bottleneck>,
) -> Json {
    let counts = [
        ("lost", Counter::Lost),
        ("unread", Counter::Unread),
        ("duplicates", Counter::Duplicates),
        ("callers_gave_up", Counter::CallerGaveUp),
        ("callers_cut_off", Counter::CallerDropped),
        ("never_sent", Counter::SendFailed),
        ("delayed", Counter::Delayed),
        ("outgoing", Counter::OutboundOffered),
        ("unreadable", Counter::Unreadable),
    ];
    let counts =
        counts.map(|(name, counter)| (name, round_portably(assessment.counts.get(counter))));
    let mut object = json!({
        "kind": match kind {
            SituationKind::Baseline => "baseline",
            SituationKind::HigherLoad(_) => "load",
            SituationKind::BusyDay(_) => "busy_day",
            SituationKind::Outage(_) => "outage",
            SituationKind::Overrides(_) => "change",
            SituationKind::Combined(_) => "combined",
        },
        "verdict": verdict_name(assessment.verdict),
        "load_factor": kind.load_factor().map(round_portably),
        "set": kind.overrides(),
        "window_s": kind.outage().map(|outage| window_json(outage.window)),
        "busy_hours_s": assessment.busy_hours.iter().copied().map(window_json).collect::<Json>(),
        "failed_part": null,
        "runs": assessment.runs,
        "targets": assessment.targets.iter().map(target_json).collect::<Json>(),
        "blind_spots": assessment.blind_spots.iter().map(blind_spot_json).collect::<Json>(),
        "counts": counts.into_iter().collect::<Json>(),
        "remedy": bottleneck.map(bottleneck_json),
    });
    // The other fields identify any other situation.
    let has_selection =
        kind.outage().is_some_and(|it| matches!(it.part, OutageSubject::Selection(_)));
    if has_selection || kind.changes().len() > 1 {
        object["name"] = json!(describe_change(kind));
    }
    with_failed_parts(object, assessment.failed_part.as_ref())
}

/// Sets `failed_part` in `object` if one part is down, or adds `failed_parts` if several are.
fn with_failed_parts(mut object: Json, failed: Option<&FailedParts>) -> Json {
    match failed.map(Vec::as_slice) {
        None => {}
        Some([part]) => object["failed_part"] = json!(part.path()),
        Some(parts) => object["failed_parts"] = parts.iter().map(Component::path).collect(),
    }
    object
}

/// Returns a time window as `[start, end]`, in seconds since the start of the run.
pub(super) fn window_json(Window { from, until }: Window) -> Json {
    json!([from.as_secs_f64(), until.as_secs_f64()])
}

pub(super) fn target_json(result: &TargetResult) -> Json {
    let object = json!({
        "target": format!("{} {}", result.target.metric, result.target.text),
        "verdict": result.applies.then_some(verdict_name(result.verdict)),
        "metric": result.metric,
        "window_s": result.window.map(window_json),
        "failed_part": null,
        "mean": result.mean.map(|it| round_portably(it.value)),
        "interval": interval_json(result.mean.and_then(|it| it.interval)),
        "margin": result.margin.map(round_portably),
        "limit": result.target.limit,
        "estimator": estimator_name(&result.metric),
        "runs": result.mean.map_or(0, |mean| mean.count),
    });
    with_failed_parts(object, result.failed_part.as_ref())
}

/// Renders a blind spot: poor service that none of the user's targets measures.
fn blind_spot_json(spot: &BlindSpot) -> Json {
    // `spot.fraction` counts the calls or faxes that were served poorly. Only the metric for voice does too.
    let is_of_voice = metrics::voice_trunk(&spot.metric).is_some();
    let object = json!({
        "metric": spot.metric,
        "mean": round_portably(if is_of_voice { spot.fraction } else { 1.0 - spot.fraction }),
        "window_s": spot.window.map(window_json),
        "failed_part": null,
    });
    with_failed_parts(object, spot.failed_part.as_ref())
}

fn bottleneck_json(bottleneck: &Bottleneck) -> Json {
    let (limit_kind, part) = match bottleneck {
        Bottleneck::SinglePoint(part) => ("single_point", Some(part.path())),
        Bottleneck::Outage(part)
        | Bottleneck::HeldUp(part)
        | Bottleneck::DroppedCallers(part)
        | Bottleneck::NoServiceCheck(part)
        | Bottleneck::QueueCutOff(part) => ("outage", Some(part.path())),
        Bottleneck::SlowTakeover(part, _) => ("switchover", Some(part.path())),
        Bottleneck::NoOverflow(part) => ("overflow", Some(part.path())),
        Bottleneck::NoFailover => ("failover", None),
        Bottleneck::NumberWithoutTrunk => ("numbers", None),
        Bottleneck::Lines(server) => ("lines", server.clone()),
        Bottleneck::Channels(trunk) => ("channels", trunk.clone()),
        Bottleneck::Disk(server) => ("disk", Some(server.clone())),
        Bottleneck::SecondCopy => ("second_copy", None),
        Bottleneck::SingleCopy => ("single_copy", None),
        Bottleneck::TrunkErrors(trunk) => ("trunk_errors", Some(trunk.clone())),
        Bottleneck::CallTimeLimit(trunk) => ("call_time_limit", Some(trunk.clone())),
        Bottleneck::CallRate(trunk, _) => ("call_rate_limit", Some(trunk.clone())),
        Bottleneck::Destinations => ("destinations", None),
        Bottleneck::Delay(cause) => {
            return json!({ "limit": "delay", "part": null, "cause": cause.name() });
        }
    };
    json!({ "limit": limit_kind, "part": part })
}

fn required_capacity_json(required: &RequiredCapacity) -> Json {
    json!({ "enough": required.min_sufficient, "inconclusive": required.undecided, "too_few": required.max_insufficient })
}

fn headroom_json(headroom: &Headroom) -> Json {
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

fn costs_json(costs: &CostAnalysis) -> Json {
    let tried = costs.by_capacity.iter().map(|cost| {
        let [capacity_cost, lost_faxes, cost_of_lost_faxes] =
            [cost.capacity_cost, cost.lost_faxes, cost.loss_cost].map(round_portably);
        json!({ "capacity": cost.capacity, "capacity_cost": capacity_cost, "lost_faxes": lost_faxes, "lost_cost": cost_of_lost_faxes })
    });
    json!({ "cheapest": costs.cheapest, "inconclusive": costs.undecided, "tried": tried.collect::<Json>() })
}
