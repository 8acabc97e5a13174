//! Phrases the results for traffic whose volume varies from day to day.

use crate::record::sizing::Sizing;
use crate::report::format;
use crate::sizing::report::sizing::name_minimum;
use crate::sizing::results::capacity::BusyDaySizing;

/// Describes the volume of a busy day, such as "45 % more faxes".
pub(super) fn describe_excess(busy_day_factor: f64) -> String {
    format!("{} more faxes", format::short_percentage(busy_day_factor - 1.0))
}

/// Defines the busy day.
pub(super) fn define_busy_day(busy_day_factor: f64) -> String {
    format!(
        "A busy day has {} than the average day. Two days a month are at least that busy (the high \
         load of ITU-T E.500).",
        describe_excess(busy_day_factor)
    )
}

/// Returns the lines that follow the answer of a `--choose` search.
pub(crate) fn describe_search(sizing: &Sizing, busy_day: &BusyDaySizing) -> String {
    let BusyDaySizing { factor, min_sufficient, undecided, max_insufficient } = busy_day;
    let path = &sizing.path;
    let result = match (min_sufficient, undecided.first(), max_insufficient) {
        (Some(value), Some(lowest), _) => {
            format!("{path} = {value} is enough, and {lowest} may be, too")
        }
        (Some(value), None, Some(too_small)) => {
            format!("{path} = {value} is {}", name_minimum(too_small, value))
        }
        (Some(value), None, None) => format!("{path} = {value} is enough"),
        (None, _, Some(largest)) => format!("{path} = {largest} is not enough"),
        (None, _, None) => format!("no value of {path} was shown to be enough"),
    };
    format!(
        "That is the average over all days. On a busy day, {result}.\n{}\n",
        define_busy_day(*factor)
    )
}
