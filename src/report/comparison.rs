//! The words for the differences in a study, and the estimates in the tables of `plan`.

use super::format;
pub(crate) use super::json::verdict_name;
use crate::base::statistics::interval::Interval;
use crate::base::statistics::significance::PairedVerdict;
use crate::record::conclusion::FindingsTable;
use crate::record::metrics::{Better, is_time_of_faxes};

/// The display labels of the verdicts, in the order of [`VERDICT_NAMES`].
const VERDICT_LABELS: [&str; 5] = ["better", "worse", "higher", "lower", "not significant"];

/// Returns the display label for a verdict. [`verdict_name`] returns its name in CSV and JSON.
pub(super) fn verdict_label(verdict: PairedVerdict, better: Option<Better>) -> &'static str {
    let name = verdict_name(verdict, better);
    VERDICT_NAMES.iter().position(|it| *it == name).map_or(name, |index| VERDICT_LABELS[index])
}

/// The names of all verdicts on a difference, as written in CSV and JSON. "more" and "less" are for
/// metrics without a preferred direction, and "not told apart" means not significant.
pub(crate) const VERDICT_NAMES: [&str; 5] = ["better", "worse", "more", "less", "not told apart"];

/// Explains the marks on the values that leave out faxes, if there are any.
pub(super) fn partial_values_warning(table: FindingsTable<'_>) -> Option<String> {
    let most = table.partial.iter().map(|(_, left_out)| *left_out).reduce(f64::max)?;
    let mut warning = format!(
        "The values marked * leave out up to {} of their faxes.",
        format::short_percentage(most)
    );
    let mut names = table.partial.iter().map(|([.., metric], _)| &table.plan.metrics[*metric].name);
    if names.clone().any(|name| is_time_of_faxes(name)) {
        warning += " A time covers no fax that failed within a run; a metric \
                    such as `within(10 min)` counts every fax.";
    }
    if names.any(|name| !is_time_of_faxes(name)) {
        warning += " `within` has no value if a batch ends before its limit with faxes unfinished; raise \
                    `length`.";
    }
    Some(warning)
}

/// Like [`format_estimate`], for a time in `seconds` and the half-width of its interval.
fn format_time_estimate(seconds: f64, margin: Option<f64>, sign: &str) -> [String; 2] {
    let prefix = match seconds {
        ..0.0 => "-",
        0.0 => "",
        _ => sign,
    };
    [
        format!("{prefix}{}", format::short_span(seconds.abs())),
        margin.map_or_else(String::new, |margin| format!("± {}", format::short_span(margin))),
    ]
}

/// Like [`format_estimate`], for a value in this `unit`.
pub(crate) fn format_estimate_in(
    unit: &str,
    value: f64,
    interval: Option<&Interval>,
    sign: &str,
) -> [String; 2] {
    match unit {
        "s" => format_time_estimate(value, interval.map(|it| it.margin_around(value)), sign),
        _ => format_estimate(value, interval, sign),
    }
}

/// Formats `value` and the ± half-width of its interval as two texts, with enough decimals for two
/// significant digits of the half-width. The second text is empty without an interval. `sign` is
/// only a flag: if it is not empty, a positive value gets a plus sign.
fn format_estimate(value: f64, interval: Option<&Interval>, sign: &str) -> [String; 2] {
    /// A half-width below this fraction of the value is only floating-point error.
    const NOISE: f64 = 1e-5;
    let half_width = interval.map(|interval| interval.margin_around(value));
    let half_width = half_width.map(|width| if width < NOISE * value.abs() { 0.0 } else { width });
    let decimals_for = |number: f64| {
        // For example, the second significant digit of 4.2e-3 is the fourth decimal.
        let exponent = format!("{number:.1e}").split('e').nth(1).and_then(|text| text.parse().ok());
        (1 - exponent.unwrap_or(0_i32)).clamp(0, 9) as usize
    };
    let decimals = match half_width {
        Some(half_width) if half_width > 0.0 => decimals_for(half_width),
        _ if value.fract() == 0.0 => 0,
        _ => decimals_for(value.abs()) + 1,
    };
    let text = if sign.is_empty() {
        format!("{value:.decimals$}")
    } else {
        format!("{value:+.decimals$}")
    };
    // Avoid printing "-0.0".
    let is_zero = text.chars().all(|c| "+-0.".contains(c));
    let text = if is_zero { text.trim_start_matches(['+', '-']).to_owned() } else { text };
    [text, half_width.map_or_else(String::new, |half_width| format!("± {half_width:.decimals$}"))]
}

#[cfg(test)]
mod tests {
    use super::*;

    fn format_with_margin(value: f64, half_width: f64) -> String {
        let interval = Interval { low: value - half_width, high: value + half_width };
        format_estimate(value, Some(&interval), "").join(" ")
    }

    #[test]
    fn estimate_precision_follows_the_interval() {
        assert_eq!(format_with_margin(120.126, 4.02), "120.1 ± 4.0");
        assert_eq!(format_with_margin(0.012_341, 0.000_42), "0.01234 ± 0.00042");
        assert_eq!(format_with_margin(98_765.4, 321.0), "98765 ± 321");
        assert_eq!(format_with_margin(-0.001, 0.5), "0.00 ± 0.50");
        assert_eq!(format_with_margin(3.0, 0.0), "3 ± 0");
        assert_eq!(format_estimate(2.0, None, "+"), ["+2".to_owned(), String::new()]);
    }

    #[test]
    fn verdict_name_follows_the_preferred_direction() {
        assert_eq!(verdict_name(PairedVerdict::Less, Some(Better::Less)), "better");
        assert_eq!(verdict_name(PairedVerdict::Less, Some(Better::More)), "worse");
        assert_eq!(verdict_name(PairedVerdict::More, None), "more");
        assert_eq!(verdict_name(PairedVerdict::NotToldApart, Some(Better::More)), "not told apart");
    }
}
