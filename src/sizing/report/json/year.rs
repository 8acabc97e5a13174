//! An average year of random failures as JSON. Times are in seconds.

use serde_json::{Value as Json, json};

use crate::record::events::Direction;
use crate::report::json::{interval_json, round_portably};
use crate::sizing::report::year::{describe_obstacle, notes};
use crate::sizing::results::year::{PartShare, YEAR, Year};

/// Returns the year as an object. A figure that is not estimated is `null`, and `not_estimated`
/// gives the reason.
pub(super) fn to_json(year: &Year) -> Json {
    let (downtime, missed) = (year.downtime.as_ref().ok(), year.missed.as_ref().ok());
    let number = |value: Option<f64>| json!(value.map(round_portably));
    let availability = |seconds: Option<f64>| number(seconds.map(|it| 1.0 - it / YEAR));
    let part = |it: &PartShare| {
        json!({
            "part": it.part,
            "failures": number(downtime.map(|_| it.failures)),
            "downtime_s": number(downtime.map(|_| it.downtime)),
            "missed": number(missed.map(|_| it.missed)),
        })
    };
    let mut document = json!({
        "availability": availability(downtime.map(|it| it.any)),
        "weighted_availability": availability(downtime.map(|it| it.weighted)),
        "downtime_s": number(downtime.map(|it| it.any)),
        "downtime_margin_s": number(downtime.map(|it| it.margin)),
        "unexamined_s": number(downtime.map(|it| it.unexamined)),
        "offered": number(missed.map(|it| it.offered)),
        "missed": number(missed.map(|it| it.faxes)),
        "missed_interval": interval_json(missed.map(|it| it.interval)),
        "simulated_outages": missed.map(|it| it.outages),
        "simulated_days": number(missed.map(|it| it.simulated_days)),
        "parts": year.parts.iter().map(part).collect::<Vec<_>>(),
        "not_estimated": year.missed.as_ref().err().map(describe_obstacle),
        "notes": notes(year),
    });
    for direction in Direction::ALL {
        let seconds = downtime.and_then(|it| it.by_direction[direction as usize]);
        document[direction.name()] = seconds.map_or(
            Json::Null,
            |_| json!({ "availability": availability(seconds), "downtime_s": number(seconds) }),
        );
    }
    document
}
