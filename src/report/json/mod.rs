//! The results of commands as JSON for scripts. `faxsim schema` is generated from these types, so their
//! comments are written for users.

pub(crate) mod checks;
pub(crate) mod run;
pub(crate) mod study;

use serde::{Serialize, Serializer};

use crate::base::statistics::interval::Interval;
use crate::base::statistics::significance::PairedVerdict;
use crate::record::metrics::{self, Better};
use crate::record::outage_means::Censoring;

/// An object whose keys are data, in the order of their insertion.
pub(crate) struct Keyed<T>(Vec<(String, T)>);

impl<K: Into<String>, T> FromIterator<(K, T)> for Keyed<T> {
    fn from_iter<I: IntoIterator<Item = (K, T)>>(entries: I) -> Self {
        Self(entries.into_iter().map(|(key, value)| (key.into(), value)).collect())
    }
}

impl<T: Serialize> Serialize for Keyed<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.0.iter().map(|(key, value)| (key, value)))
    }
}

#[cfg(test)]
impl<T: schemars::JsonSchema> schemars::JsonSchema for Keyed<T> {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> std::borrow::Cow<'static, str> {
        format!("Keyed{}", T::schema_name()).into()
    }

    fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        std::collections::BTreeMap::<String, T>::json_schema(generator)
    }
}

/// Serialises `document` with indentation and a final newline.
pub(crate) fn pretty_print(document: &impl Serialize) -> String {
    serde_json::to_string_pretty(document).expect("all keys are text") + "\n"
}

/// Returns the text of `summary.json`: a [printed](pretty_print) `document` that starts with its command.
pub(crate) fn with_command(document: &str, command_line: &str) -> String {
    let field = format!("{{\n  \"command\": {},", serde_json::Value::from(command_line));
    document.replacen('{', &field, 1)
}

/// Names the way in which the runs' values of `metric` are combined.
pub(crate) fn estimator_name(metric: &str) -> &'static str {
    if metrics::weight_of(metric).is_some() { "pooled" } else { "mean of runs" }
}

/// Rounds `value` to ten significant digits, dropping the digits that differ between platforms.
pub(crate) fn round_portably(value: f64) -> f64 {
    format!("{value:.9e}").parse().expect("a formatted float parses back")
}

/// The runs in which a time of an outage is not known exactly.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct CensoringJson {
    /// The runs in which the moment never came. The mean leaves them out.
    #[serde(skip_serializing_if = "Option::is_none")]
    never_runs: Option<usize>,
    /// The runs that count with a lower bound.
    #[serde(skip_serializing_if = "Option::is_none")]
    lower_bound_runs: Option<usize>,
}

impl From<Censoring> for CensoringJson {
    fn from(Censoring { never, lower_bounds, .. }: Censoring) -> Self {
        Self {
            never_runs: (never > 0).then_some(never),
            lower_bound_runs: (lower_bounds > 0).then_some(lower_bounds),
        }
    }
}

pub(crate) fn bounds(interval: Option<Interval>) -> Option<[f64; 2]> {
    interval.map(|interval| [interval.low, interval.high].map(round_portably))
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
