//! Estimates how much the volume of a server's traffic varies from day to day, beyond the weekly
//! pattern and the chance variation of random arrivals.

use std::convert::identity;

use super::HOURS_PER_WEEK;
use super::hours::{HourlyCounts, is_business_day, pool_business_days, weekday};
use crate::base::engine::normal_quantile;
use crate::scenario::sections::day_variation::MAX_DAY_VARIATION;

/// The significance level of the test for variation from day to day.
const VARIATION_LEVEL: f64 = 0.01;
/// The significance level of the test for differences between Monday to Friday.
const WEEKDAY_LEVEL: f64 = 0.05;
/// The fewest degrees of freedom from which variation is estimated.
const MIN_FREEDOM: f64 = 2.0;

/// The variation of the traffic in one direction.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct FittedDays {
    /// The coefficient of variation of a day's volume.
    pub(super) variation: f64,
    /// The factor by which each weekday happened to be busier in the log than it is in the long
    /// run. Rates are divided by it. Otherwise a model would have the same variation twice: by
    /// weekday and at random.
    pub(super) weekday_excess: [f64; 7],
}

impl FittedDays {
    /// Days that differ only by their weekly pattern.
    pub(super) const ALIKE: Self = Self { variation: 0.0, weekday_excess: [1.0; 7] };
}

/// Fits the variation of each of `directions`, whose arrivals add up to `total`.
///
/// In a scenario all traffic is busy on the same days. If the directions are less closely related
/// in the log, their variations are reduced until the total varies as it does there.
pub(super) fn fit_days(total: &HourlyCounts, directions: &[HourlyCounts; 2]) -> [FittedDays; 2] {
    let slot = if total.separates_weekdays() { identity } else { pool_business_days };
    if !Dispersion::new(total, slot).is_significant() {
        return [FittedDays::ALIKE; 2];
    }
    let total_variation = fit_alone(total).variation;
    let mut fitted = directions.each_ref().map(fit_alone);
    let volume = |counts: &HourlyCounts| counts.sum(0..counts.len());
    let weighted = fitted.iter().zip(directions).map(|(it, counts)| it.variation * volume(counts));
    let combined = weighted.sum::<f64>() / volume(total);
    for it in &mut fitted {
        let share = if combined > 0.0 { it.variation / combined } else { 1.0 };
        it.variation = (total_variation * share).min(MAX_DAY_VARIATION);
    }
    fitted
}

fn fit_alone(counts: &HourlyCounts) -> FittedDays {
    let pooled = Dispersion::new(counts, pool_business_days);
    if !counts.separates_weekdays() {
        FittedDays { variation: pooled.variation(), ..FittedDays::ALIKE }
    } else if business_days_differ(counts) {
        FittedDays { variation: Dispersion::new(counts, identity).variation(), ..FittedDays::ALIKE }
    } else {
        FittedDays { variation: pooled.variation(), weekday_excess: pooled.weekday_ratios }
    }
}

/// Returns whether Monday to Friday differ by more than days of the same weekday do (an F test).
pub(super) fn business_days_differ(counts: &HourlyCounts) -> bool {
    let counts = counts.filter(|hour| is_business_day(weekday(counts.hour_of_week(hour))));
    let within = Dispersion::new(&counts, identity);
    let all = Dispersion::new(&counts, pool_business_days);
    // A weekday that never has traffic adds to the statistic but has no degrees of freedom of its
    // own, so those between weekdays are not the difference of the two.
    let between_freedom = 4.0;
    let ratio = (all.statistic - within.statistic).max(0.0)
        / between_freedom
        / (within.statistic / within.freedom.max(1.0)).max(1.0);
    f_score(ratio, between_freedom, within.freedom.max(1.0)) > normal_quantile(1.0 - WEEKDAY_LEVEL)
}

/// Converts a value of the F distribution to a normal score (Paulson 1942, Annals of Mathematical
/// Statistics 13, 233-235).
fn f_score(ratio: f64, numerator_freedom: f64, denominator_freedom: f64) -> f64 {
    let [a, b] = [numerator_freedom, denominator_freedom].map(|freedom| 2.0 / (9.0 * freedom));
    let root = libm::cbrt(ratio);
    ((1.0 - b) * root - (1.0 - a)) / (b * root * root + a).sqrt()
}

/// The scatter of daily volumes around the volumes that a weekly pattern predicts.
struct Dispersion {
    /// Pearson's chi-square statistic.
    statistic: f64,
    freedom: f64,
    /// The expected statistic is `freedom + weight * variation^2`.
    weight: f64,
    /// The observed divided by the predicted volume of each weekday.
    weekday_ratios: [f64; 7],
}

impl Dispersion {
    /// Predicts each hour by the mean of all hours that `slot` maps to the same hour of the week.
    fn new(counts: &HourlyCounts, slot: fn(usize) -> usize) -> Self {
        // The log starts and ends somewhere within its first and last hour.
        let counts = counts.filter(|hour| hour > 0 && hour + 1 < counts.len());
        let slot_of = |hour: usize| slot(counts.hour_of_week(hour));
        let mut slots = [(0.0, 0.0); HOURS_PER_WEEK as usize];
        for (hour, count) in counts.observed() {
            let (arrivals, hours) = &mut slots[slot_of(hour)];
            *arrivals += count;
            *hours += 1.0;
        }
        // For each group of days that share slots: the sums of the 0th to 2nd powers of their
        // predictions.
        let mut groups = [[0.0; 3]; 7];
        let mut statistic = 0.0;
        let mut weekdays = [(0.0, 0.0); 7];
        for day in counts.days() {
            let predictions = counts.observed_in(day.clone()).map(|(hour, _)| slots[slot_of(hour)]);
            let predicted: f64 = predictions.map(|(arrivals, hours)| arrivals / hours).sum();
            if predicted > 0.0 {
                let observed = counts.sum(day.clone());
                statistic += (observed - predicted) * (observed - predicted) / predicted;
                let [days, sum, squares] = &mut groups[weekday(slot_of(day.start))];
                *days += 1.0;
                *sum += predicted;
                *squares += predicted * predicted;
                let totals = &mut weekdays[weekday(counts.hour_of_week(day.start))];
                *totals = (totals.0 + observed, totals.1 + predicted);
            }
        }
        let groups = || groups.iter().filter(|[days, ..]| *days > 0.0);
        Self {
            statistic,
            freedom: groups().map(|[days, ..]| days - 1.0).sum(),
            weight: groups().map(|[_, sum, squares]| sum - squares / sum).sum(),
            weekday_ratios: weekdays.map(
                |(observed, predicted)| if observed > 0.0 { observed / predicted } else { 1.0 },
            ),
        }
    }

    /// Returns whether the days scatter more than Poisson counts would.
    fn is_significant(&self) -> bool {
        self.freedom >= MIN_FREEDOM
            && f_score(self.statistic / self.freedom, self.freedom, f64::INFINITY)
                > normal_quantile(1.0 - VARIATION_LEVEL)
    }

    /// Estimates the coefficient of variation by equating the statistic with its expected value.
    fn variation(&self) -> f64 {
        if self.freedom > 0.0 {
            ((self.statistic - self.freedom).max(0.0) / self.weight).sqrt()
        } else {
            0.0
        }
    }
}
