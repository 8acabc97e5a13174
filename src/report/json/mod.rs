//! Findings as JSON, for scripts. `docs/reports.md` describes the fields.

pub(crate) mod plan;
pub(crate) mod run;
pub(crate) mod study;

use serde_json::{Value as Json, json};

use crate::record::metrics::Better;
use crate::statistics::interval::Interval;
use crate::statistics::significance::PairedVerdict;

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

/// A verdict as CSV and JSON have it: of a metric of which people want less, less is better.
pub fn verdict_name(verdict: PairedVerdict, better: Option<Better>) -> &'static str {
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
