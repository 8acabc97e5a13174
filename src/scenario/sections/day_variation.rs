//! Traffic whose volume varies from day to day.
//!
//! On each calendar day, the arrival rates of a source are multiplied by a lognormal factor with a
//! mean of 1. All sources derive their factors from the same normal score, so a day that is busy
//! for one of them is busy for all.

use super::root::Scenario;
use super::traffic::{Arrivals, Traffic};
use crate::base::engine::normal_quantile;
use crate::record::window::Window;

/// The largest value of `day-variation`.
pub(crate) const MAX_DAY_VARIATION: f64 = 2.0;
/// The fraction of days with at least the volume of the busy day. This follows the high load of
/// ITU-T E.500, which is that of the second busiest day of a month.
const BUSY_DAY_FRACTION: f64 = 2.0 / 30.0;
/// The number of equally likely days that stand for all days in a formula.
const REPRESENTATIVE_DAYS: u32 = 400;

/// Returns the factor on the volume that a fraction `rank` of all days stays below. `variation` is
/// the coefficient of variation of the factor.
pub(crate) fn day_factor(variation: f64, rank: f64) -> f64 {
    let log_variance = libm::log1p(variation * variation);
    libm::exp(log_variance.sqrt() * normal_quantile(rank) - log_variance / 2.0)
}

impl Traffic {
    /// Returns the `day-variation`, which is 0 if all days are alike.
    pub(crate) fn day_variation(&self) -> f64 {
        self.day_variation.unwrap_or(0.0)
    }
}

impl Scenario {
    /// Returns whether the volume of any active source varies from day to day.
    pub(crate) fn has_day_variation(&self) -> bool {
        self.traffic.iter().any(|traffic| traffic.active && traffic.day_variation() > 0.0)
    }

    /// Makes every day an average one.
    pub(crate) fn remove_day_variation(&mut self) {
        for traffic in &mut self.traffic {
            traffic.day_variation = None;
        }
    }

    /// Makes every day a busy one.
    pub(crate) fn make_every_day_busy(&mut self) {
        for traffic in &mut self.traffic {
            let factor = day_factor(traffic.day_variation(), 1.0 - BUSY_DAY_FRACTION);
            if let Arrivals::Poisson { stages, .. } = &mut traffic.arrivals {
                for stage in stages {
                    stage.rate = stage.rate.scaled(factor);
                }
            }
        }
        self.remove_day_variation();
    }

    /// Returns the volume of a busy day relative to an average one, or `None` if all days are
    /// alike.
    pub(crate) fn busy_day_factor(&self) -> Option<f64> {
        self.has_day_variation()
            .then(|| self.volume_factor(self.measured_window(), 1.0 - BUSY_DAY_FRACTION))
    }

    /// Returns the volume in `window` on each of some equally likely days, relative to the mean. If
    /// all days are alike, one day stands for them.
    pub(crate) fn day_factors(&self, window: Window) -> Vec<f64> {
        if !self.has_day_variation() {
            return vec![1.0];
        }
        let rank = |day: u32| (f64::from(day) + 0.5) / f64::from(REPRESENTATIVE_DAYS);
        (0..REPRESENTATIVE_DAYS).map(|day| self.volume_factor(window, rank(day))).collect()
    }

    /// Returns the [`day_factor`] of all sources together, weighted by their faxes in `window`.
    fn volume_factor(&self, window: Window, rank: f64) -> f64 {
        let mut mean_volume = 0.0;
        let mut volume = 0.0;
        for traffic in self.traffic.iter().filter(|traffic| traffic.active) {
            let faxes = traffic.expected_arrivals_until(self.load, window.until)
                - traffic.expected_arrivals_until(self.load, window.from);
            mean_volume += faxes;
            volume += faxes * day_factor(traffic.day_variation(), rank);
        }
        if mean_volume > 0.0 { volume / mean_volume } else { 1.0 }
    }
}
