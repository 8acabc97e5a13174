//! The situations of a plan, and their targets, as JSON.

use serde::Serialize;

use crate::record::findings::Component;
use crate::record::metrics;
use crate::record::sizing::TargetVerdict;
use crate::record::window::Window;
use crate::report::json::{CensoringJson, Keyed, bounds, estimator_name, round_portably};
use crate::sizing::report::capacity::describe_change;
use crate::sizing::results::capacity::{
    Assessment, BlindSpot, Bottleneck, CapacityPlan, Counter, FailedParts, Headroom, OutageSubject,
    PlanningInput, Remedy, RequiredCapacity, SituationKind, SituationResult, TargetResult,
};

const COUNTS: [(&str, Counter); 9] = [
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

/// A condition under which the targets must hold.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct SituationJson<'a> {
    /// `baseline`, `load`, `busy_day`, `outage`, `change` or `combined`.
    kind: &'static str,
    /// `met`, `missed` or `inconclusive`, at the scenario's capacity.
    verdict: &'static str,
    load_factor: Option<f64>,
    /// The values of `--set` that make the situation.
    set: Option<&'a [String]>,
    /// The start and end of the outage.
    window_s: Option<[f64; 2]>,
    busy_hours_s: Vec<[f64; 2]>,
    #[serde(flatten)]
    worst_case: FailedPartsJson,
    runs: u32,
    targets: Vec<TargetJson<'a>>,
    /// Poor service that no target measures.
    blind_spots: Vec<BlindSpotJson<'a>>,
    /// The mean faxes and calls of the whole outage, over the `runs`.
    counts: Keyed<f64>,
    /// Null unless more capacity does not help.
    remedy: Option<RemedyJson<'a>>,
    /// The situation in words, if the other fields do not identify it.
    #[serde(skip_serializing_if = "Option::is_none")]
    name: Option<String>,
    /// Absent if the answer is in `search` or `designs`.
    #[serde(skip_serializing_if = "Option::is_none")]
    needed: Option<NeededJson<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    headroom: Option<Vec<HeadroomJson>>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct FailedPartsJson {
    /// The part that is down in the worst case, if it is one.
    failed_part: Option<String>,
    /// The parts that are down in the worst case, if they are several.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    failed_parts: Vec<String>,
}

/// A target in its worst case and window.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct TargetJson<'a> {
    target: String,
    /// `met`, `missed` or `inconclusive`, or null if the target covers no traffic.
    verdict: Option<&'static str>,
    metric: &'a str,
    window_s: Option<[f64; 2]>,
    #[serde(flatten)]
    worst_case: FailedPartsJson,
    mean: Option<f64>,
    interval: Option<[f64; 2]>,
    /// The distance from the limit within which the verdict is inconclusive.
    margin: Option<f64>,
    limit: f64,
    /// `pooled` or `mean of runs`.
    estimator: &'static str,
    /// The runs with a value.
    runs: usize,
    #[serde(flatten)]
    censoring: CensoringJson,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct BlindSpotJson<'a> {
    metric: &'a str,
    mean: f64,
    window_s: Option<[f64; 2]>,
    #[serde(flatten)]
    worst_case: FailedPartsJson,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct BottleneckJson {
    /// `single_point`, `outage`, `switchover`, `overflow`, `failover`, `numbers`, `lines`, `channels`, `disk`,
    /// `second_copy`, `single_copy`, `trunk_errors`, `call_time_limit`, `call_rate_limit`, `destinations` or `delay`.
    limit: &'static str,
    part: Option<String>,
    /// For a `delay`, its category among the `spent` metrics.
    #[serde(skip_serializing_if = "Option::is_none")]
    cause: Option<&'static str>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct RemedyJson<'a> {
    #[serde(flatten)]
    bottleneck: BottleneckJson,
    #[serde(flatten)]
    removal: Option<RemovalJson<'a>>,
    /// If lines and channels are both short, the sizes that are enough together.
    #[serde(skip_serializing_if = "Option::is_none")]
    together: Option<SizesJson>,
    /// The sizes that are enough only with delays of 5 s.
    #[serde(skip_serializing_if = "Option::is_none")]
    with_short_delays: Option<SizesJson>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct RemovalJson<'a> {
    capacity: u32,
    /// What is needed once the bottleneck is removed.
    needed: NeededJson<'a>,
    /// The bottleneck that remains.
    next: Option<BottleneckJson>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct SizesJson {
    lines: u32,
    channels: u32,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct NeededJson<'a> {
    /// The least capacity that meets the targets.
    enough: Option<u32>,
    inconclusive: &'a [u32],
    /// The largest capacity that misses them.
    too_few: Option<u32>,
    /// With several trunks, the channels of each that are enough, if only the smallest may shrink.
    #[serde(skip_serializing_if = "Option::is_none")]
    trunks: Option<Keyed<u32>>,
}

/// The factors by which an input may grow.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct HeadroomJson {
    /// `faxes`, `pages` or `call_time`.
    input: &'static str,
    met_at_factor: f64,
    missed_at_factor: Option<f64>,
}

/// Returns the name that JSON and CSV have for the verdict on a target.
pub(crate) const fn verdict_name(verdict: TargetVerdict) -> &'static str {
    match verdict {
        TargetVerdict::Yes => "met",
        TargetVerdict::No => "missed",
        TargetVerdict::Undecided => "inconclusive",
    }
}

pub(super) fn window_json(Window { from, until }: Window) -> [f64; 2] {
    [from.as_secs_f64(), until.as_secs_f64()]
}

/// Returns the channels of each trunk at a `capacity`, if `plan` sizes several trunks.
pub(super) fn channels_by_trunk(plan: &CapacityPlan, capacity: u32) -> Option<Keyed<u32>> {
    let channels = plan.trunks.iter().map(|trunk| (&trunk.name, trunk.channels(capacity)));
    (!plan.trunks.is_empty()).then(|| channels.collect())
}

pub(super) fn situation_json<'a>(
    kind: &'a SituationKind,
    assessment: &'a Assessment,
    bottleneck: Option<&Bottleneck>,
) -> SituationJson<'a> {
    let counts =
        COUNTS.map(|(name, counter)| (name, round_portably(assessment.counts.get(counter))));
    let has_selection =
        kind.outage().is_some_and(|it| matches!(it.part, OutageSubject::Selection(_)));
    SituationJson {
        kind: match kind {
            SituationKind::Baseline => "baseline",
            SituationKind::HigherLoad(_) => "load",
            SituationKind::BusyDay(_) => "busy_day",
            SituationKind::Outage(_) => "outage",
            SituationKind::Overrides(_) => "change",
            SituationKind::Combined(_) => "combined",
        },
        verdict: verdict_name(assessment.verdict),
        load_factor: kind.load_factor().map(round_portably),
        set: kind.overrides(),
        window_s: kind.outage().map(|outage| window_json(outage.window)),
        busy_hours_s: assessment.busy_hours.iter().copied().map(window_json).collect(),
        worst_case: failed_parts_json(assessment.failed_part.as_ref()),
        runs: assessment.runs,
        targets: assessment.targets.iter().map(target_json).collect(),
        blind_spots: assessment.blind_spots.iter().map(blind_spot_json).collect(),
        counts: counts.into_iter().collect(),
        remedy: bottleneck.map(|bottleneck| RemedyJson {
            bottleneck: bottleneck_json(bottleneck),
            removal: None,
            together: None,
            with_short_delays: None,
        }),
        name: (has_selection || kind.changes().len() > 1).then(|| describe_change(kind)),
        needed: None,
        headroom: None,
    }
}

/// Returns a `situation` with the capacity that it needs.
pub(super) fn sized_situation_json<'a>(
    plan: &CapacityPlan,
    situation: &'a SituationResult,
) -> SituationJson<'a> {
    let trunks =
        situation.needed.min_sufficient.and_then(|capacity| channels_by_trunk(plan, capacity));
    SituationJson {
        remedy: situation.remedy.as_ref().map(remedy_json),
        needed: Some(NeededJson { trunks, ..needed_json(&situation.needed) }),
        headroom: Some(situation.headroom.iter().map(headroom_json).collect()),
        ..situation_json(&situation.kind, &situation.at_current_capacity, None)
    }
}

fn remedy_json(remedy: &Remedy) -> RemedyJson<'_> {
    let [together, with_short_delays] = [&remedy.together, &remedy.with_short_delays]
        .map(|sizes| sizes.as_ref().map(|it| SizesJson { lines: it.lines, channels: it.channels }));
    RemedyJson {
        bottleneck: bottleneck_json(&remedy.bottleneck),
        removal: remedy.current_and_required.as_ref().map(|(current, required)| RemovalJson {
            capacity: *current,
            needed: needed_json(required),
            next: remedy.next_bottleneck.as_ref().map(bottleneck_json),
        }),
        together,
        with_short_delays,
    }
}

fn failed_parts_json(failed: Option<&FailedParts>) -> FailedPartsJson {
    let mut parts: Vec<_> = failed.into_iter().flatten().map(Component::path).collect();
    let failed_part = if parts.len() == 1 { parts.pop() } else { None };
    FailedPartsJson { failed_part, failed_parts: parts }
}

pub(super) fn target_json(result: &TargetResult) -> TargetJson<'_> {
    TargetJson {
        target: format!("{} {}", result.target.metric, result.target.text),
        verdict: result.applies.then_some(verdict_name(result.verdict)),
        metric: &result.metric,
        window_s: result.window.map(window_json),
        worst_case: failed_parts_json(result.failed_part.as_ref()),
        mean: result.mean.map(|it| round_portably(it.value)),
        interval: bounds(result.mean.and_then(|it| it.interval)),
        margin: result.margin.map(round_portably),
        limit: result.target.limit,
        estimator: estimator_name(&result.metric),
        runs: result.mean.map_or(0, |mean| mean.count),
        censoring: result.censoring.into(),
    }
}

fn blind_spot_json(spot: &BlindSpot) -> BlindSpotJson<'_> {
    // `spot.fraction` counts the calls or faxes that were served poorly. Only the metric for voice does too.
    let is_of_voice = metrics::voice_trunk(&spot.metric).is_some();
    BlindSpotJson {
        metric: &spot.metric,
        mean: round_portably(if is_of_voice { spot.fraction } else { 1.0 - spot.fraction }),
        window_s: spot.window.map(window_json),
        worst_case: failed_parts_json(spot.failed_part.as_ref()),
    }
}

fn bottleneck_json(bottleneck: &Bottleneck) -> BottleneckJson {
    let (limit, part) = match bottleneck {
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
            return BottleneckJson { limit: "delay", part: None, cause: Some(cause.name()) };
        }
    };
    BottleneckJson { limit, part, cause: None }
}

fn needed_json(required: &RequiredCapacity) -> NeededJson<'_> {
    NeededJson {
        enough: required.min_sufficient,
        inconclusive: &required.undecided,
        too_few: required.max_insufficient,
        trunks: None,
    }
}

fn headroom_json(headroom: &Headroom) -> HeadroomJson {
    HeadroomJson {
        input: match headroom.input {
            PlanningInput::Faxes => "faxes",
            PlanningInput::Pages => "pages",
            PlanningInput::CallTime => "call_time",
        },
        met_at_factor: headroom.met_at,
        missed_at_factor: headroom.missed_at,
    }
}
