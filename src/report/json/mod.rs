//! Findings as JSON, for scripts. `docs/reports.md` describes the fields.

pub(crate) mod plan;
pub(crate) mod run;
pub(crate) mod study;

use serde_json::{Value as Json, json};

use crate::statistics::interval::Interval;

/// A document as it is printed.
fn printed(document: &Json) -> String {
    serde_json::to_string_pretty(document).expect("plain values") + "\n"
}

/// A number without those of its last digits in which platforms differ.
pub(super) fn rounded(value: f64) -> f64 {
    format!("{value:.9e}").parse().expect("a number that was just written")
}

/// The two ends of an interval.
pub(super) fn ends(interval: Option<Interval>) -> Json {
    interval.map_or(Json::Null, |it| json!([rounded(it.low), rounded(it.high)]))
}
