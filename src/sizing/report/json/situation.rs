//! The situations of a plan, and their targets, as JSON.

use serde::Serialize;

use crate::record::findings::Component;
use crate::record::metrics;
use crate::record::sizing::TargetVerdict;
use crate::record::window::Window;
use crate::report::json::{CensoringJson, Keyed, bounds, estimator_name, round_portably};
use crate::sizing::report::plan::names::describe_change;
use crate::sizing::results::capacity::{
    Assessment, BlindSpot, Counter, FailedParts, Headroom, OutageSubject, PlanningInput,
    SituationKind, TargetResult,
};
use crate::sizing::results::plan::{Bottleneck, Limit, Listing, Needed, Plan, Row};
use crate::sizing::results::proposal::{ChangeKind, Item};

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
    remedy: Option<RemedyJson>,
    /// The situation in words, if the other fields do not identify it.
    #[serde(skip_serializing_if = "Option::is_none")]
    name: Option<String>,
    /// Absent if the answer is in `search` or `designs`.
    #[serde(skip_serializing_if = "Option::is_none")]
    needed: Option<NeededJson>,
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
struct RemedyJson {
    #[serde(flatten)]
    bottleneck: BottleneckJson,
    /// The bottleneck that remains without this one.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<BottleneckJson>,
    #[serde(flatten)]
    resizing: Option<ResizingJson>,
    /// If lines and channels are both short, the largest sizes of the advised design.
    #[serde(skip_serializing_if = "Option::is_none")]
    together: Option<SizesJson>,
}

/// The size of the part that is short, now and in the advised design.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct ResizingJson {
    capacity: u32,
    needed: NeededJson,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct SizesJson {
    lines: u32,
    channels: u32,
}

#[derive(Default, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct NeededJson {
    /// The least capacity that meets the targets.
    enough: Option<u32>,
    inconclusive: Vec<u32>,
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
pub(super) fn channels_by_trunk(plan: &Plan, capacity: u32) -> Option<Keyed<u32>> {
    let trunks = &plan.resource.as_ref()?.trunks;
    (!trunks.is_empty())
        .then(|| trunks.iter().map(|trunk| (&trunk.name, trunk.channels(capacity))).collect())
}

/// Returns the results that JSON and CSV list for `row`: those of the first design where there is a list of designs.
pub(crate) fn listed_results<'r>(plan: &Plan, row: &'r Row) -> Option<&'r Assessment> {
    if plan.listing == Listing::Designs { row.latest() } else { row.assessments().next() }
}

/// Returns `row` with the size that it needs.
pub(super) fn row_json<'a>(plan: &Plan, row: &'a Row) -> Option<SituationJson<'a>> {
    let is_sized = plan.listing != Listing::Designs && plan.resource.is_some();
    Some(SituationJson {
        remedy: remedy_json(plan, &row.bottlenecks),
        needed: is_sized
            .then(|| row.needed.as_ref().map_or_default(|needed| needed_json(plan, needed))),
        headroom: is_sized.then(|| row.headroom.iter().map(headroom_json).collect()),
        ..situation_json(listed_results(plan, row)?)
    })
}

pub(super) fn situation_json(assessment: &Assessment) -> SituationJson<'_> {
    let kind = &assessment.kind;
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
        remedy: None,
        name: (has_selection || kind.changes().len() > 1).then(|| describe_change(kind)),
        needed: None,
        headroom: None,
    }
}

fn remedy_json(plan: &Plan, bottlenecks: &[Bottleneck]) -> Option<RemedyJson> {
    let main = bottlenecks.first()?;
    let [lines, channels] = [Item::Line, Item::Channel].map(|item| largest_resizing(plan, item));
    let resizing = match main.limit {
        Limit::Lines => lines,
        Limit::Channels => channels,
        _ => None,
    };
    let together =
        lines.zip(channels).map(|([_, lines], [_, channels])| SizesJson { lines, channels });
    Some(RemedyJson {
        bottleneck: bottleneck_json(main),
        next: bottlenecks.get(1).map(bottleneck_json),
        resizing: resizing.map(|[capacity, enough]| ResizingJson {
            capacity,
            needed: NeededJson {
                enough: together.is_none().then_some(enough),
                ..NeededJson::default()
            },
        }),
        together,
    })
}

/// Returns the present and the new size of the part that gets the most of `item` in the advised design.
fn largest_resizing(plan: &Plan, item: Item) -> Option<[u32; 2]> {
    let sizes = plan.advice()?.design.changes.iter().filter_map(|change| match change.kind {
        ChangeKind::Capacity { item: own, from, to, .. } if own == item => Some([from, to]),
        _ => None,
    });
    sizes.max_by_key(|[_, to]| *to)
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
    let mut cause = None;
    let limit = match bottleneck.limit {
        Limit::SinglePoint => "single_point",
        Limit::Outage | Limit::QueueCutOff | Limit::NoServiceCheck => "outage",
        Limit::SlowTakeover => "switchover",
        Limit::NoOverflow => "overflow",
        Limit::NoFailover => "failover",
        Limit::NumberWithoutTrunk => "numbers",
        Limit::Lines => "lines",
        Limit::Channels => "channels",
        Limit::Disk => "disk",
        Limit::SecondCopy => "second_copy",
        Limit::SingleCopy => "single_copy",
        Limit::TrunkErrors => "trunk_errors",
        Limit::CallDuration => "call_time_limit",
        Limit::CallRate => "call_rate_limit",
        Limit::Destinations => "destinations",
        Limit::Delay(category) => {
            cause = Some(category.name());
            "delay"
        }
    };
    BottleneckJson { limit, part: bottleneck.part.as_ref().map(Component::path), cause }
}

fn needed_json(plan: &Plan, needed: &Needed) -> NeededJson {
    let size = |value: &String| value.parse().ok();
    let enough = needed.enough.as_ref().and_then(size);
    NeededJson {
        enough,
        inconclusive: needed.undecided.iter().filter_map(size).collect(),
        too_few: needed.too_small.as_ref().and_then(size),
        trunks: enough.and_then(|capacity| channels_by_trunk(plan, capacity)),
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
