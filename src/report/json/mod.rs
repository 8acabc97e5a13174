//! Renders the results of `run` and `compare` as JSON for scripts. `docs/output.md` describes the fields.

pub(crate) mod run;
pub(crate) mod study;

use serde_json::{Value as Json, json};

use crate::record::metrics::{self, Better};
use crate::statistics::interval::Interval;
use crate::statistics::significance::PairedVerdict;

/// Serialises `document` with indentation and a final newline.
pub(crate) fn pretty_print(document: &Json) -> String {
    serde_json::to_string_pretty(document).expect("a JSON value always serialises") + "\n"
}

/// Adds `warnings` to `document`, if there are any.
pub(crate) fn with_warnings(mut document: Json, warnings: &[String]) -> Json {
    if !warnings.is_empty() {
        document["warnings"] = json!(warnings);
    }
    document
}

/// Names the way in which the runs' values of `metric` are combined.
pub(crate) fn estimator_name(metric: &str) -> &'static str {
    if metrics::weight_of(metric).is_some() { "pooled" } else { "mean of runs" }
}

/// Rounds `value` to ten significant digits, dropping the digits that differ between platforms.
pub(crate) fn round_portably(value: f64) -> f64 {
    format!("{value:.9e}").parse().expect("a formatted float parses back")
}

/// Returns `[low, high]`, or `null` if there is no interval.
pub(crate) fn interval_json(interval: Option<Interval>) -> Json {
    interval.map_or(Json::Null, |it| json!([round_portably(it.low), round_portably(it.high)]))
}

/// Returns the name that CSV and JSON use for the verdict of a comparison. If the metric has a
/// preferred direction (`better`), a significant difference is "better" or "worse" rather than
/// "more" or "less". Identical values and insignificant differences are both "not told apart".
pub(crate) fn verdict_name(verdict: PairedVerdict, better: Option<Better>) -> &'static str {
    match (verdict, better) {
        (PairedVerdict::NotToldApart | PairedVerdict::Same, _) => "not told apart",
        (PairedVerdict::More, Some(Better::More)) | (PairedVerdict::Less, Some(Better::Less)) => {
            "better"
        }
        (PairedVerdict::More, Some(Better::Less)) | (PairedVerdict::Less, Some(Better::More)) => {
            "worse"
        }
        (PairedVerdict::More, None) => "more",
        (PairedVerdict::Less, None) => "less",
    }
}
