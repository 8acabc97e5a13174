//! The findings of `faxsim plan`.

use serde_json::{Value as Json, json};

use super::{ends, printed, rounded};
use crate::record::answer::{
    Answer, Assessment, Assumed, BlindSpot, Costs, Count, Found, Headroom, Held, Kind, Limit,
    Needed, Remedy,
};
use crate::record::findings::Component;
use crate::record::revision::REVISION;
use crate::record::sizing::{Met, Sizing, Tried};
use crate::record::window::Window;

/// The answer about the lines or channels of a file.
pub(crate) fn of_answer(answer: &Answer) -> String {
    let found = |found: &Found| {
        let mut all =
            situation(&found.kind, &found.present, found.remedy.as_ref().map(|it| &it.limit));
        all["needed"] = needed(&found.needed);
        all["headroom"] = found.headroom.iter().map(headroom).collect();
        if let Some(Remedy { sized: Some((capacity, sized)), next, .. }) = &found.remedy {
            all["remedy"]["capacity"] = json!(capacity);
            all["remedy"]["needed"] = needed(sized);
            all["remedy"]["next"] = next.as_ref().map_or(Json::Null, remedy);
        }
        all
    };
    let formula = answer.formula.as_ref();
    printed(&json!({
        "revision": REVISION,
        "resource": answer.noun,
        "capacity": answer.have,
        "servers": answer.servers,
        "situations": answer.situations.iter().map(found).collect::<Json>(),
        "formula": formula.map(|it| json!({ "name": it.name, "erlangs": rounded(it.erlang()), "needed": it.asks_for })),
        "costs": answer.costs.as_ref().map(costs),
    }))
}

/// A search among the values of `--choose`, and the situations with the value that the file has.
pub(crate) fn of_search(
    sizing: &Sizing,
    situations: &[(Kind, Assessment, Option<Limit>)],
) -> String {
    let tried = |tried: &Tried| {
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

const fn verdict(met: Met) -> &'static str {
    match met {
        Met::Yes => "met",
        Met::No => "missed",
        Met::Undecided => "inconclusive",
    }
}

fn situation(kind: &Kind, assessment: &Assessment, limit: Option<&Limit>) -> Json {
    let counts = [
        ("lost", Count::Lost),
        ("unread", Count::Unread),
        ("duplicates", Count::Duplicates),
        ("callers_gave_up", Count::GaveUp),
        ("callers_cut_off", Count::CutOff),
        ("never_sent", Count::SendFailed),
        ("delayed", Count::Delayed),
        ("outgoing", Count::Sent),
    ];
    let counts = counts.map(|(name, count)| (name, rounded(assessment.counts.of(count))));
    json!({
        "kind": match kind {
            Kind::Usual => "baseline",
            Kind::Busier(_) => "load",
            Kind::Down(_) => "outage",
            Kind::Changed(_) => "change",
        },
        "verdict": verdict(assessment.met),
        "load_factor": if let Kind::Busier(times) = kind { Some(rounded(*times)) } else { None },
        "set": if let Kind::Changed(set) = kind { Some(set) } else { None },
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

fn target(held: &Held) -> Json {
    json!({
        "target": format!("{} {}", held.target.measure, held.target.text),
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
        "mean": rounded(1.0 - spot.share),
        "window_s": spot.window.map(window),
        "failed_part": spot.failed.as_ref().map(Component::path),
    })
}

fn remedy(limit: &Limit) -> Json {
    let (name, part) = match limit {
        Limit::SinglePoint(part) => ("single_point", Some(part.path())),
        Limit::Outage(part) => ("outage", Some(part.path())),
        Limit::NoFailover => ("failover", None),
        Limit::Lines(server) => ("lines", server.clone()),
        Limit::Channels(trunk) => ("channels", trunk.clone()),
        Limit::Disk(server) => ("disk", Some(server.clone())),
        Limit::SecondCopy => ("second_copy", None),
        Limit::SingleCopy => ("single_copy", None),
        Limit::Delay(cause) => {
            return json!({ "limit": "delay", "part": null, "cause": cause.name() });
        }
    };
    json!({ "limit": name, "part": part })
}

fn needed(needed: &Needed) -> Json {
    json!({ "enough": needed.least, "inconclusive": needed.perhaps, "too_few": needed.misses })
}

fn headroom(headroom: &Headroom) -> Json {
    json!({
        "input": match headroom.what {
            Assumed::Faxes => "faxes",
            Assumed::Pages => "pages",
            Assumed::CallTime => "call_time",
        },
        "met_at_factor": headroom.met_at,
        "missed_at_factor": headroom.missed_at,
    })
}

fn costs(costs: &Costs) -> Json {
    let of_each = costs.of.iter().map(|cost| {
        let [lines, faxes, lost] = [cost.lines, cost.faxes, cost.lost].map(rounded);
        json!({ "capacity": cost.number, "capacity_cost": lines, "lost_faxes": faxes, "lost_cost": lost })
    });
    json!({ "cheapest": costs.cheapest, "inconclusive": costs.perhaps, "tried": of_each.collect::<Json>() })
}
