//! The working day, over which a traffic source's `rate` per day is spread.

use super::defaults::apply_preset;
use super::traffic::StageKeys;
use super::traffic_rate::without_each;
use crate::base::units::spellings::find_unit;
use crate::base::units::{EventRate, Span};
use crate::scenario::calendar::Moment;
use crate::scenario::syntax::error::SourceLocation;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::tree::{Table, Value};

const OPENING_HOUR: u64 = 7;
/// The percentage of the day's faxes in each hour from [`OPENING_HOUR`] on. The two peaks are an
/// assumption.
const HOURLY_PERCENTAGES: [u8; 13] = [2, 7, 12, 13, 12, 7, 8, 11, 11, 9, 5, 2, 1];
/// The fraction of the day's faxes in the busy hour.
pub(crate) const BUSY_HOUR_FRACTION: f64 = 0.13;

/// Returns whether the `rate` of `traffic` is written per day.
pub(crate) fn has_daily_rate(traffic: &Table) -> bool {
    let Some(Value::Text(rate)) = traffic.get("rate").map(|node| &node.value) else { return false };
    let unit =
        without_each(rate).trim().trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
    let words: Vec<_> = unit.split_whitespace().collect();
    matches!(find_unit::<EventRate>(&words.join(" ")), Some(("/d", _)))
}

/// Returns the hourly stages of a working day whose mean rate over 24 hours is `daily_rate`.
pub(super) fn stages(daily_rate: EventRate) -> Vec<StageKeys> {
    let mut stages = Vec::new();
    for (hour, percentage) in (OPENING_HOUR..).zip(HOURLY_PERCENTAGES.into_iter().chain([0])) {
        let at = Moment::Daily(Span::from_secs(hour * 3_600));
        stages
            .push(StageKeys { at, rate: daily_rate.scaled(f64::from(percentage) * 24.0 / 100.0) });
    }
    stages
}

/// Lets a run with a daily rate begin with the working day, unless it has a `start`.
pub(in crate::scenario) fn add_default_start(root: &mut Table) {
    let is_inactive = |traffic: &Table| {
        matches!(traffic.get("active").map(|node| &node.value), Some(Value::Boolean(false)))
    };
    if root.tables(EntityKind::Traffic.key()).any(|it| has_daily_rate(it) && !is_inactive(it)) {
        let start = format!("\"Mon {OPENING_HOUR:02}:00\"");
        apply_preset(root, &[("start", &start)], &SourceLocation::Default);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hours_add_up_to_the_day_and_peak_in_the_busy_hour() {
        assert_eq!(HOURLY_PERCENTAGES.iter().sum::<u8>(), 100);
        let busiest = HOURLY_PERCENTAGES.into_iter().max().unwrap();
        assert!((f64::from(busiest) / 100.0 - BUSY_HOUR_FRACTION).abs() < 1e-9);
    }
}
