//! Describes in sentences what a model leaves out of its log.

use std::ops::Range;

use super::unusual::find_growth;
use super::{HOUR, SiteLog};
use crate::base::units::Span;

/// The most periods that one sentence names.
pub(super) const MAX_NAMED: usize = 5;
/// A log of at most this many clock hours is checked for how much of them it fills.
const SHORT_LOG_HOURS: u64 = 4;
/// A short log must fill this fraction of its clock hours.
const MIN_FILLED_FRACTION: f64 = 0.75;

impl SiteLog {
    /// Returns the reasons why the model may have another load at its peak than the site had.
    pub(crate) fn fit_warnings(&self) -> Vec<String> {
        let describe_rush = |hours: &Range<usize>| {
            let [from, until] = [hours.start, hours.end].map(|it| self.start + HOUR * it as u64);
            let faxes = self.faxes.iter().filter(|it| (from..until).contains(&self.arrival(it)));
            format!("{} faxes in {} h from {}", faxes.count(), hours.len(), from.format_to_minute())
        };
        let mut warnings = Vec::new();
        if let Some(list) = list_periods(&self.unusual.one_off_rushes, describe_rush) {
            let subject = match self.unusual.one_off_rushes.len() {
                1 => "a one-off rush",
                _ => "one-off rushes",
            };
            warnings.push(format!(
                "The model leaves out {subject}: {list}. To size for such a rush, replay the log."
            ));
        }
        if let Some(list) = list_periods(&self.unusual.frequent_rushes, describe_rush) {
            warnings.push(format!(
                "The model averages rushes into its rates, so its peaks are lower than theirs: \
                 {list}. To size for such rushes, replay the log."
            ));
        }
        if self.has_queued_bursts() {
            warnings.push(
                "Outgoing bursts queued for the site's own lines, so their sizes and spacing are \
                 estimates. Neither the holdout test nor a replay can confirm an answer with more \
                 lines than the site has."
                    .to_owned(),
            );
        }
        warnings.extend(self.volume_warnings());
        let length = self.log.last_date().since(self.start.max(self.date_range().0));
        let clock_length: Span = HOUR * self.hours;
        if self.hours <= SHORT_LOG_HOURS
            && length.as_secs_f64() < MIN_FILLED_FRACTION * clock_length.as_secs_f64()
        {
            warnings.push(format!(
                "The log covers only {:.0} min, but the model spreads its faxes over {clock_length}, \
                 so it understates the load. Use a longer log, or replay this one.",
                length.as_secs_f64() / 60.0
            ));
        }
        warnings
    }

    /// Returns whether the log has rushes that the model leaves out or averages.
    pub(crate) fn has_unmodelled_rushes(&self) -> bool {
        !(self.unusual.one_off_rushes.is_empty() && self.unusual.frequent_rushes.is_empty())
    }

    /// Returns the reasons why the model's daily volume may not be the site's.
    fn volume_warnings(&self) -> Vec<String> {
        let day = |hour: usize| (self.start + HOUR * hour as u64).format_day();
        let describe_gap =
            |gap: &Range<usize>| format!("{} to {}", day(gap.start), day(gap.end - 1));
        let mut warnings = Vec::new();
        if let Some(list) = list_periods(&self.unusual.gaps, describe_gap) {
            warnings.push(format!(
                "The model leaves out gaps with hardly any faxes: {list}. Check whether records are \
                 missing or misdated."
            ));
        }
        if let Some(list) = list_periods(&self.unusual.frequent_quiet_days, |it| day(it.start)) {
            warnings.push(format!(
                "Many days have far fewer faxes than usual, and lower the model's rates: {list}. If \
                 records are missing, fit a complete period alone."
            ));
        }
        if let Some([early, late]) = find_growth(&self.hourly_batches(self.faxes.iter())) {
            warnings.push(format!(
                "Traffic grew from {early:.0} faxes per business day in the first half of the log to \
                 {late:.0} in the second, but the model has their mean. Fit the last weeks alone, or \
                 raise `load`."
            ));
        }
        warnings
    }

    /// Names the days that the model leaves out because they had hardly any faxes.
    pub(crate) fn quiet_days_note(&self) -> Option<String> {
        let date = |hours: &Range<usize>| (self.start + HOUR * hours.start as u64).format_day();
        let list = list_periods(&self.unusual.quiet_days, date)?;
        Some(format!(
            "The model leaves out days with far fewer faxes than usual, such as holidays: {list}."
        ))
    }
}

fn list_periods(
    periods: &[Range<usize>],
    describe: impl Fn(&Range<usize>) -> String,
) -> Option<String> {
    let mut items: Vec<_> = periods.iter().take(MAX_NAMED).map(describe).collect();
    if periods.len() > MAX_NAMED {
        items.push(format!("and {} more", periods.len() - MAX_NAMED));
    }
    (!items.is_empty()).then(|| items.join(", "))
}
