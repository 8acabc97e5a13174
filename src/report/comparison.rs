//! The words for the differences in a study.

use super::format;
pub(crate) use super::json::verdict_name;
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
