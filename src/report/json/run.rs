//! Renders the results of `faxsim run` as JSON.

use serde_json::{Map, Value as Json, json};

use super::{pretty_print, round_portably, with_warnings};
use crate::record::Results;
use crate::record::causes::Cause;
use crate::record::events::Direction;
use crate::record::findings::{Component, Harm, OutageFinding, PartState, TimeBreakdown};
use crate::record::reruns::{Effect, Relief, Rerun};
use crate::record::revision::REVISION;

/// Renders the analysis of a run (fax counts, outages, and the causes of losses and delays), and
/// every metric keyed by name.
pub(crate) fn render(results: &Results) -> String {
    let (record, findings) = (&results.record, &results.record.findings);
    let (faxes, causes) = (findings.faxes, &findings.causes);
    let harms = if causes.harms.is_empty() { &findings.harms } else { &causes.harms };
    let metrics =
        results.values().into_iter().map(|it| (it.name, json!(it.value.map(round_portably))));
    let document = json!({
        "revision": REVISION,
        "policy": record.policy,
        "seed": record.seed,
        "faxes": {
            "offered": faxes.offered,
            "delivered": faxes.delivered,
            "unread": faxes.unread,
            "under_way": faxes.not_due,
            "lost": faxes.lost,
            "duplicates": faxes.duplicates,
            "duplicate_results": faxes.duplicate_results,
            "rejected": faxes.rejected,
            "failed": faxes.failed,
            "late": faxes.late,
        },
        "late_after_s": findings.late_limits.late_after.as_secs_f64(),
        "harms": harms.iter().map(harm_json).collect::<Vec<_>>(),
        "causes": {
            "status": causes.status.name(),
            "runs": causes.runs,
            "reruns": causes.reruns.iter().map(rerun_json).collect::<Vec<_>>(),
        },
        "outages": findings.outages.iter().map(outage_json).collect::<Vec<_>>(),
        "times": findings.times.iter().map(time_breakdown_json).collect::<Vec<_>>(),
        "main_delay": findings.main_delay().map(Cause::name),
        "disks_filled_by": findings.disks_filled_by.map(Cause::name),
        "metrics": metrics.collect::<Map<_, _>>(),
    });
    pretty_print(&with_warnings(document, &findings.caveats))
}

/// Renders a group of faxes that were lost, duplicated, failed or late for the same reason.
fn harm_json(harm: &Harm) -> Json {
    json!({
        "kind": harm.kind.name(),
        "direction": harm.direction.name(),
        "count": harm.count,
        "reason": harm.reason.name(),
        "failed_part": harm.failed_component.as_ref().map(Component::path),
        "full_part": harm.saturated_component.as_ref().map(Component::path),
        "tested": harm.is_tested,
        "sources": harm.sources.iter().map(|(source, count)| (source.clone(), json!(count))).collect::<Map<_, _>>(),
        "window_s": harm.window.map(|window| [window.from.as_secs_f64(), window.until.as_secs_f64()]),
    })
}

fn rerun_json(rerun: &Rerun) -> Json {
    json!({
        "changes": rerun.reliefs.iter().map(relief_json).collect::<Vec<_>>(),
        "effects": rerun.effects.iter().map(effect_json).collect::<Vec<_>>(),
    })
}

fn relief_json(relief: &Relief) -> Json {
    json!({
        "kind": relief.kind.name(),
        "names": relief.names,
        "parts": relief.parts.iter().map(Component::path).collect::<Vec<_>>(),
    })
}

fn effect_json(effect: &Effect) -> Json {
    json!({
        "harm": effect.class.outcome.name(),
        "direction": effect.class.direction.name(),
        "before": effect.before,
        "after": effect.after,
        "gain_with_other_seeds": effect.usual_gain.map(round_portably),
        "verdict": effect.verdict.name(),
    })
}

fn outage_json(outage: &OutageFinding) -> Json {
    let delayed = Direction::ALL.into_iter().zip(outage.delayed);
    let delayed = delayed.map(|(direction, count)| (direction.name().to_owned(), json!(count)));
    json!({
        "part": outage.component.path(),
        "state": match outage.downtime.state {
            PartState::Down | PartState::Paused => "down",
            PartState::Drained => "drained",
            PartState::Slow => "slow",
        },
        "count": outage.downtime.count,
        "first_s": outage.downtime.first_start,
        "downtime_s": outage.downtime.seconds,
        "delayed": delayed.collect::<Map<_, _>>(),
        "total_delay_s": round_portably(outage.delay),
        "lacked_second_copy": outage.lacked_second_copy,
    })
}

fn time_breakdown_json(breakdown: &TimeBreakdown) -> Json {
    let causes = breakdown
        .causes
        .iter()
        .map(|(cause, seconds)| (cause.name().to_owned(), json!(round_portably(*seconds))));
    json!({
        "direction": breakdown.direction.name(),
        "faxes": breakdown.faxes,
        "mean_s": round_portably(breakdown.mean),
        "causes_s": causes.collect::<Map<_, _>>(),
    })
}
