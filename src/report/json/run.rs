//! The findings of `faxsim run`.

use serde_json::{Map, Value as Json, json};

use super::{printed, rounded};
use crate::record::Results;
use crate::record::causes::Cause;
use crate::record::events::Direction;
use crate::record::findings::{Component, Harm, OutageFinding, PartState, TimeBreakdown};
use crate::record::revision::REVISION;

/// The findings, and every metric by its name.
pub(crate) fn text(results: &Results) -> String {
    let (record, findings) = (&results.record, &results.run.findings);
    let faxes = findings.faxes;
    let metrics = results.values().into_iter().map(|it| (it.name, json!(it.value.map(rounded))));
    printed(&json!({
        "revision": REVISION,
        "rules": record.rules,
        "seed": record.seed,
        "faxes": {
            "offered": faxes.offered,
            "delivered": faxes.delivered,
            "unread": faxes.unread,
            "under_way": faxes.in_flight,
            "lost": faxes.lost,
            "duplicates": faxes.duplicates,
            "duplicate_results": faxes.duplicate_results,
            "failed": faxes.failed,
            "late": faxes.late,
        },
        "late_after_s": findings.late_after.as_secs_f64(),
        "harms": findings.harms.iter().map(harm).collect::<Vec<_>>(),
        "outages": findings.outages.iter().map(outage).collect::<Vec<_>>(),
        "times": findings.times.iter().map(times).collect::<Vec<_>>(),
        "main_delay": findings.main_delay().map(Cause::name),
        "disks_filled_by": findings.disks_filled_by.map(Cause::name),
        "metrics": metrics.collect::<Map<_, _>>(),
    }))
}

fn harm(harm: &Harm) -> Json {
    json!({
        "kind": harm.kind.name(),
        "direction": harm.direction.name(),
        "count": harm.count,
        "reason": harm.reason.name(),
        "failed_part": harm.failed.as_ref().map(Component::path),
        "full_part": harm.full.as_ref().map(Component::path),
    })
}

fn outage(outage: &OutageFinding) -> Json {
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
        "total_delay_s": rounded(outage.delay),
        "lacked_second_copy": outage.lacked_copy,
    })
}

fn times(times: &TimeBreakdown) -> Json {
    let causes =
        times.causes.iter().map(|(it, seconds)| (it.name().to_owned(), json!(rounded(*seconds))));
    json!({
        "direction": times.direction.name(),
        "faxes": times.faxes,
        "mean_s": rounded(times.mean),
        "causes_s": causes.collect::<Map<_, _>>(),
    })
}
