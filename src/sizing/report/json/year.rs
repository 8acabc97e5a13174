//! An average year of random failures as JSON.

use serde::Serialize;

use crate::record::events::Direction;
use crate::report::json::{bounds, round_portably};
use crate::sizing::report::year::{describe_obstacle, notes};
use crate::sizing::results::year::{YEAR, Year};

/// An average year of random failures. A figure that is not estimated is null.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct YearJson<'a> {
    /// The fraction of the time in which no direction is down.
    availability: Option<f64>,
    /// The same, weighted by the traffic that is stopped.
    weighted_availability: Option<f64>,
    downtime_s: Option<f64>,
    downtime_margin_s: Option<f64>,
    /// The time in combinations of failures that were not examined.
    unexamined_s: Option<f64>,
    offered: Option<f64>,
    /// The faxes that are undelivered because of failures.
    undelivered: Option<f64>,
    undelivered_interval: Option<[f64; 2]>,
    simulated_outages: Option<usize>,
    simulated_days: Option<f64>,
    parts: Vec<PartShareJson<'a>>,
    /// Why the faxes are not estimated.
    not_estimated: Option<String>,
    notes: Vec<String>,
    outgoing: Option<DowntimeJson>,
    incoming: Option<DowntimeJson>,
    internal: Option<DowntimeJson>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct PartShareJson<'a> {
    part: &'a str,
    failures: Option<f64>,
    downtime_s: Option<f64>,
    undelivered: Option<f64>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct DowntimeJson {
    availability: f64,
    downtime_s: f64,
}

fn availability(downtime: f64) -> f64 {
    round_portably(1.0 - downtime / YEAR)
}

pub(super) fn year_json(year: &Year) -> YearJson<'_> {
    let downtime = year.downtime.as_ref().ok();
    let missed = year.missed.as_ref().ok();
    let of_direction = |direction: Direction| {
        let seconds = downtime?.by_direction[direction as usize]?;
        Some(DowntimeJson {
            availability: availability(seconds),
            downtime_s: round_portably(seconds),
        })
    };
    let mut parts = Vec::new();
    for share in &year.parts {
        parts.push(PartShareJson {
            part: &share.part,
            failures: downtime.map(|_| round_portably(share.failures)),
            downtime_s: downtime.map(|_| round_portably(share.downtime)),
            undelivered: missed.map(|_| round_portably(share.missed)),
        });
    }
    YearJson {
        availability: downtime.map(|it| availability(it.any)),
        weighted_availability: downtime.map(|it| availability(it.weighted)),
        downtime_s: downtime.map(|it| round_portably(it.any)),
        downtime_margin_s: downtime.map(|it| round_portably(it.margin)),
        unexamined_s: downtime.map(|it| round_portably(it.unexamined)),
        offered: missed.map(|it| round_portably(it.offered)),
        undelivered: missed.map(|it| round_portably(it.faxes)),
        undelivered_interval: bounds(missed.map(|it| it.interval)),
        simulated_outages: missed.map(|it| it.outages),
        simulated_days: missed.map(|it| round_portably(it.simulated_days)),
        parts,
        not_estimated: year.missed.as_ref().err().map(describe_obstacle),
        notes: notes(year),
        outgoing: of_direction(Direction::Outgoing),
        incoming: of_direction(Direction::Incoming),
        internal: of_direction(Direction::Internal),
    }
}
