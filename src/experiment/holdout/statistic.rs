//! Tests whether a statistic of a log could have come from a run of the model fitted to it.

use crate::report::format;
use crate::scenario::SiteSummary;
use crate::statistics::interval;

/// The confidence level of a test. At this level, a correct model differs significantly from the
/// log in one comparison out of a hundred.
const CONFIDENCE_LEVEL: f64 = 0.99;
/// The margin of a normal variable at that level, in standard deviations.
const NORMAL_MARGIN: f64 = 2.576;
/// Logs have times in whole seconds at best, so a smaller difference means nothing.
const TIME_RESOLUTION_SECS: f64 = 1.0;

/// The kind of value that a statistic has.
#[derive(Clone, Copy)]
pub(super) enum Scale {
    /// A number of faxes or calls.
    Count,
    /// A sum over all faxes.
    Total,
    /// A fraction. The function returns its denominator.
    Fraction(fn(&SiteSummary) -> f64),
    /// Seconds.
    Time,
}

impl Scale {
    /// Maps a value to a scale on which its variance hardly depends on its mean.
    fn stabilize(self, value: f64) -> f64 {
        match self {
            Self::Fraction(_) => libm::asin(value.sqrt()),
            Self::Count | Self::Total | Self::Time => value.sqrt(),
        }
    }

    /// Returns the standard deviation that independent arrivals alone give a stabilized value. A
    /// model in which something never happens has runs without any scatter, although the log may
    /// just have been too short to show it.
    fn min_deviation(self, value: f64, summary: &SiteSummary) -> f64 {
        match self {
            Self::Count => 0.5,
            Self::Total => 0.5 * (value / summary.transmissions().max(1.0)).sqrt(),
            Self::Fraction(denominator) => 0.5 / denominator(summary).max(1.0).sqrt(),
            Self::Time => 0.0,
        }
    }

    /// Returns two sizes of a difference from `logged`. Above the first, a significant difference
    /// makes the model fail. Above the second, an insignificant one does not count as agreement.
    fn tolerances(self, logged: f64) -> [f64; 2] {
        match self {
            Self::Fraction(_) => [0.02, 0.1],
            Self::Count | Self::Total | Self::Time => [0.1 * logged, (0.25 * logged).max(1.0)],
        }
    }
}

/// A figure by which a log and a model are compared.
pub(super) struct Statistic {
    pub(super) label: String,
    /// Returns NaN if there is no value, as for a fraction of no faxes.
    pub(super) value: fn(&SiteSummary) -> f64,
    scale: Scale,
    is_tested: bool,
    is_modelled: bool,
}

/// The result of comparing one statistic.
pub(super) struct Comparison {
    pub(super) logged: f64,
    /// The mean of the runs that have a value, or NaN if none has.
    pub(super) simulated: f64,
    /// Empty if there was no test.
    pub(super) verdict: String,
    /// Whether the difference is both significant and large enough to matter.
    pub(super) is_failure: bool,
}

impl Statistic {
    pub(super) fn new(label: &str, scale: Scale, value: fn(&SiteSummary) -> f64) -> Self {
        Self { label: label.to_owned(), value, scale, is_tested: true, is_modelled: true }
    }

    /// Makes this a statistic that is shown without a verdict.
    pub(super) fn untested(self) -> Self {
        Self { is_tested: false, ..self }
    }

    /// Makes this a statistic that has no counterpart in the model.
    pub(super) fn not_modelled(self) -> Self {
        Self { is_modelled: false, ..self }
    }

    pub(super) fn format(&self, value: f64) -> String {
        match self.scale {
            _ if value.is_nan() => "-".to_owned(),
            Scale::Count | Scale::Total => format::count(value),
            Scale::Fraction(_) => format::percentage(value),
            Scale::Time => format::span(value),
        }
    }

    /// Compares the log's summary `observed` with the summaries of the model's `runs`.
    /// `fit_variance` is the variance that comes from fitting the model to a finite sample, in
    /// units of the variance of one run.
    pub(super) fn compare(
        &self,
        observed: &SiteSummary,
        runs: &[SiteSummary],
        fit_variance: f64,
    ) -> Comparison {
        let runs = if self.is_modelled { runs } else { &[] };
        let sample: Vec<f64> = runs.iter().map(self.value).filter(|it| !it.is_nan()).collect();
        let logged = (self.value)(observed);
        let simulated = sample.iter().sum::<f64>() / sample.len() as f64;
        let difference = simulated - logged;
        if !self.is_tested || difference.is_nan() {
            return Comparison { logged, simulated, verdict: String::new(), is_failure: false };
        }
        let is_negligible =
            matches!(self.scale, Scale::Time) && difference.abs() <= TIME_RESOLUTION_SECS;
        let is_significant = !is_negligible && self.is_outlier(observed, &sample, fit_variance);
        let [failure_tolerance, agreement_tolerance] = self.scale.tolerances(logged);
        let verdict = if is_significant {
            self.describe_difference(logged, difference)
        } else if is_negligible || difference.abs() <= agreement_tolerance {
            "no significant difference".to_owned()
        } else {
            "too little data to tell".to_owned()
        };
        let is_failure = is_significant && difference.abs() > failure_tolerance;
        Comparison { logged, simulated, verdict, is_failure }
    }

    /// Returns whether the value of `observed` lies outside the prediction interval of `sample`.
    fn is_outlier(&self, observed: &SiteSummary, sample: &[f64], fit_variance: f64) -> bool {
        let stabilized: Vec<f64> = sample.iter().map(|it| self.scale.stabilize(*it)).collect();
        let Some(mean) = interval::mean(&stabilized, CONFIDENCE_LEVEL) else { return false };
        let Some(bounds) = mean.interval else { return false };
        let (logged, count) = ((self.value)(observed), sample.len() as f64);
        let run_margin = ((bounds.high - bounds.low) / 2.0 * count.sqrt())
            .max(NORMAL_MARGIN * self.scale.min_deviation(logged, observed));
        // In units of one run's variance, the log contributes 1 and the mean of the runs
        // `1 / count`.
        let margin = run_margin * (1.0 + 1.0 / count + fit_variance).sqrt();
        (self.scale.stabilize(logged) - mean.value).abs() > margin.max(1e-9)
    }

    fn describe_difference(&self, logged: f64, difference: f64) -> String {
        match self.scale {
            Scale::Fraction(_) => format!("differs by {:+.1} points", difference * 100.0),
            _ if logged == 0.0 => "differs".to_owned(),
            _ => {
                let percent = difference / logged * 100.0;
                format!("differs by {percent:+.*} %", usize::from(percent.abs() < 1.0))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Compares on-time fractions of `faxes` faxes, and returns the verdict and whether it fails.
    fn compare_fractions(faxes: f64, logged: f64, runs: &[f64]) -> (String, bool) {
        let summary = |on_time_fraction| SiteSummary {
            sent: faxes,
            on_time_fraction,
            ..SiteSummary::default()
        };
        let runs: Vec<_> = runs.iter().copied().cycle().take(10).map(summary).collect();
        let statistic = Statistic::new("", Scale::Fraction(|it| it.sent), |it| it.on_time_fraction);
        let comparison = statistic.compare(&summary(logged), &runs, 0.0);
        (comparison.verdict, comparison.is_failure)
    }

    #[test]
    fn none_against_half_is_never_agreement() {
        for faxes in [1.0, 3.0, 30.0, 3_000.0] {
            for scatter in [0.0, 0.1, 0.3, 0.5] {
                let (verdict, _) = compare_fractions(faxes, 0.0, &[0.5 - scatter, 0.5 + scatter]);
                assert!(!verdict.contains("no significant"), "{faxes} {scatter}: {verdict}");
            }
        }
        let expected = ("differs by +50.0 points".to_owned(), true);
        assert_eq!(compare_fractions(30.0, 0.0, &[0.4, 0.6]), expected);
    }

    #[test]
    fn one_event_that_the_model_lacks_is_chance_and_a_tiny_difference_is_no_failure() {
        assert_eq!(compare_fractions(100.0, 0.99, &[1.0]).0, "no significant difference");
        assert_eq!(
            compare_fractions(1e6, 0.99, &[1.0]),
            ("differs by +1.0 points".to_owned(), false)
        );
    }

    #[test]
    fn missing_value_has_no_verdict() {
        assert_eq!(compare_fractions(0.0, f64::NAN, &[0.5]), (String::new(), false));
        assert_eq!(compare_fractions(5.0, 0.5, &[f64::NAN]), (String::new(), false));
    }
}
