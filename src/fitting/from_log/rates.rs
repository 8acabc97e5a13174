//! Estimates a piecewise constant arrival rate over a week or a day. The rate for each hour of the
//! period is its number of arrivals divided by how often that hour occurs in the log. Adjacent
//! hours whose rates do not differ significantly are merged.

use super::hours::{HourlyCounts, pool_business_days, weekday};
use super::{HOURS_PER_DAY, HOURS_PER_WEEK};

/// The critical value of the likelihood-ratio test for whether two stages have different rates:
/// chi-square with one degree of freedom, at the 1 % level.
const CRITICAL_VALUE: f64 = 6.63;

/// A run of consecutive hours with one arrival rate.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct FittedStage {
    /// The first hour of the stage, counted from the start of the week or day.
    pub(super) start_hour: u64,
    arrivals: f64,
    /// The hours of log time in which `arrivals` were counted.
    observed_hours: f64,
}

impl FittedStage {
    /// Returns the rate in arrivals per hour.
    pub(super) fn rate(self) -> f64 {
        if self.observed_hours == 0.0 { 0.0 } else { self.arrivals / self.observed_hours }
    }

    fn merge(self, next: Self) -> Self {
        Self {
            arrivals: self.arrivals + next.arrivals,
            observed_hours: self.observed_hours + next.observed_hours,
            ..self
        }
    }

    /// Returns the Poisson log-likelihood of the stage, without the terms that do not depend on how
    /// hours are grouped.
    fn log_likelihood(self) -> f64 {
        if self.arrivals == 0.0 { 0.0 } else { self.arrivals * libm::log(self.rate()) }
    }

    /// Returns the likelihood-ratio statistic for this stage and `next` having different rates. It
    /// is infinite if the log covers only one of them, so that they are never merged.
    fn test_statistic(self, next: Self) -> f64 {
        if (self.observed_hours == 0.0) != (next.observed_hours == 0.0) {
            return f64::INFINITY;
        }
        2.0 * (self.log_likelihood() + next.log_likelihood() - self.merge(next).log_likelihood())
    }
}

/// Returns the period, in hours, of the rates fitted to a log that covers `hours` hours: a day if
/// the log covers at most a day, and otherwise a week.
pub(super) fn period_hours(hours: u64) -> u64 {
    if hours <= HOURS_PER_DAY { HOURS_PER_DAY } else { HOURS_PER_WEEK }
}

/// Fits rate stages to `counts`. The rates of each weekday are divided by its `weekday_excess`.
///
/// The stages repeat weekly, or daily if the log covers at most one day. If it covers more than a
/// day but less than two weeks, Monday to Friday share one rate for each hour of the day. So does
/// any hour of those days that the log does not cover. Any other such hour has a rate of zero.
pub(super) fn fit_stages(counts: &HourlyCounts, weekday_excess: [f64; 7]) -> Vec<FittedStage> {
    fit(counts, weekday_excess, !counts.separates_weekdays())
}

/// Like [`fit_stages`], but Monday to Friday always share their rates.
pub(super) fn fit_pooled_stages(counts: &HourlyCounts) -> Vec<FittedStage> {
    fit(counts, [1.0; 7], true)
}

fn fit(counts: &HourlyCounts, weekday_excess: [f64; 7], is_pooled: bool) -> Vec<FittedStage> {
    let period = period_hours(counts.len() as u64);
    let mut stages: Vec<_> = (0..period)
        .map(|start_hour| FittedStage { start_hour, arrivals: 0.0, observed_hours: 0.0 })
        .collect();
    let mut pooled = stages.clone();
    for (hour, arrivals) in counts.observed() {
        let hour_of_week = counts.hour_of_week(hour);
        let observed_hours = weekday_excess[weekday(hour_of_week)];
        let observation = FittedStage { start_hour: 0, arrivals, observed_hours };
        let index = hour_of_week % period as usize;
        for stage in [&mut stages[index], &mut pooled[pool_business_days(index)]] {
            *stage = stage.merge(observation);
        }
    }
    for (index, stage) in stages.iter_mut().enumerate() {
        if is_pooled || stage.observed_hours == 0.0 {
            *stage =
                FittedStage { start_hour: stage.start_hour, ..pooled[pool_business_days(index)] };
        }
    }
    // Merge the most similar pair of adjacent stages until all pairs differ significantly.
    while stages.len() > 1 {
        let statistics = stages.windows(2).map(|pair| pair[0].test_statistic(pair[1]));
        let smallest = statistics.enumerate().min_by(|a, b| a.1.total_cmp(&b.1));
        let Some((index, _)) = smallest.filter(|(_, statistic)| *statistic < CRITICAL_VALUE) else {
            break;
        };
        stages[index] = stages[index].merge(stages[index + 1]);
        stages.remove(index + 1);
    }
    stages
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::units::{Date, Span};
    use crate::fitting::from_log::HOUR;

    /// Fits stages to the `dates` of a log that covers `hours` hours from a Monday.
    fn fit(dates: &[Date], hours: u64) -> Vec<FittedStage> {
        let is_included = vec![true; hours as usize];
        fit_stages(&HourlyCounts::new(dates.iter().copied(), Date::MONDAY, &is_included), [1.0; 7])
    }

    /// Returns arrival dates for `days` days from a Monday, with `by_hour[h]` arrivals in hour `h`
    /// of each day.
    fn dates(by_hour: &[u64], days: u64) -> Vec<Date> {
        let hours = (0..days).flat_map(|day| (day * 24..).zip(by_hour));
        let date = |hour: u64| Date::MONDAY + HOUR * hour + Span::from_secs(60);
        hours.flat_map(|(hour, &count)| (0..count).map(move |_| date(hour))).collect()
    }

    #[test]
    fn significantly_different_hours_get_separate_rates() {
        let day: Vec<u64> =
            (0..24).map(|hour| if (8..18).contains(&hour) { 30 } else { 1 }).collect();
        // Returns `(start hour, arrivals per hour)` for each stage fitted to a log of `days` days.
        let rates = |days: u64| -> Vec<_> {
            let fitted = fit(&dates(&day, days), days * HOURS_PER_DAY);
            fitted.iter().map(|stage| (stage.start_hour, stage.rate())).collect()
        };
        assert_eq!(rates(1), [(0, 1.0), (8, 30.0), (18, 1.0)]);
        // Monday to Friday are pooled, and the weekend, which the log does not cover, has a rate of
        // zero.
        let fitted = rates(3);
        let first_and_last = [&fitted[..4], &fitted[fitted.len() - 3..]].concat();
        let expected =
            [(0, 1.0), (8, 30.0), (18, 1.0), (32, 30.0), (104, 30.0), (114, 1.0), (120, 0.0)];
        assert_eq!(first_and_last, expected);
    }

    #[test]
    fn weekend_is_a_separate_stage_and_counts_are_preserved() {
        // Two weeks with 10 arrivals per hour from Monday to Friday. Hour 120 is Saturday 00:00.
        let mut arrival_dates = dates(&[10; 24], 5);
        arrival_dates
            .extend(arrival_dates.clone().into_iter().map(|date| date + HOUR * HOURS_PER_WEEK));
        let fitted = fit(&arrival_dates, 2 * HOURS_PER_WEEK);
        assert_eq!(fitted.iter().map(|stage| stage.start_hour).collect::<Vec<_>>(), [0, 120]);
        let arrivals: f64 = fitted.iter().map(|stage| stage.arrivals).sum();
        assert!((arrivals - arrival_dates.len() as f64).abs() < 1e-9, "{arrivals}");
    }
}
