//! Tests whether a statistic of a log could have come from a run of the model fitted to it.

use super::TARGET_BLOCKING;
use crate::base::statistics::interval;
use crate::fitting::from_log::SiteSummary;

/// The confidence level of a test. At this level, a correct model differs significantly from the
/// log in one comparison out of a hundred.
const CONFIDENCE_LEVEL: f64 = 0.99;
/// The margin of a normal variable at that level, in standard deviations.
const NORMAL_MARGIN: f64 = 2.576;
/// Logs have times in whole seconds at best, so a smaller difference means nothing.
const TIME_RESOLUTION_SECS: f64 = 1.0;

/// A figure by which a log and a model are compared.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Statistic {
    Faxes,
    Sent,
    Received,
    /// Faxes, if those that shared a call count as one.
    Transmissions,
    Pages,
    LineMinutes,
    BusyHourFaxes,
    /// These two take its place if it matters when the bursts come.
    BusyHourByDay,
    BusyHourAtNight,
    PeakCalls,
    AllBusyTime,
    /// The fraction of calls that this many lines would block.
    BlockedOn(usize),
    /// The fewest lines that block less than [`TARGET_BLOCKING`].
    LinesNeeded,
    FarEndBusy,
    OnTime,
    MedianDelivery,
    /// The 95th percentile of the delivery time.
    SlowDelivery,
}

/// The kind of value that a statistic has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Unit {
    /// A number of faxes.
    Count,
    /// A sum over all faxes.
    Total,
    Lines,
    Fraction,
    Seconds,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Verdict {
    Untested,
    Agrees,
    /// The difference is large, but not significant.
    Inconclusive,
    /// The difference is significant, but too small to matter.
    Differs,
    Fails,
}

/// The result of comparing one statistic.
pub(crate) struct Comparison {
    pub(crate) statistic: Statistic,
    pub(crate) logged: f64,
    /// The mean of the runs that have a value, or NaN if none has.
    pub(crate) simulated: f64,
    pub(crate) verdict: Verdict,
}

/// Returns by how many lines an answer may differ from `lines`: one, or 10 %.
pub(super) fn line_tolerance(lines: f64) -> f64 {
    (0.1 * lines).max(1.0)
}

impl Statistic {
    /// Returns NaN if there is no value, as for a fraction of no faxes.
    pub(crate) fn value(self, summary: &SiteSummary) -> f64 {
        match self {
            Self::Faxes => summary.total_faxes(),
            Self::Sent => summary.sent + summary.further_faxes[0],
            Self::Received => summary.received + summary.further_faxes[1],
            Self::Transmissions => summary.transmissions(),
            Self::Pages => summary.pages,
            Self::LineMinutes => summary.line_minutes,
            Self::BusyHourFaxes => summary.busy_hour_faxes,
            Self::BusyHourByDay => summary.busy_hour_by_day,
            Self::BusyHourAtNight => summary.busy_hour_at_night,
            Self::PeakCalls => summary.peak_calls,
            Self::AllBusyTime => summary.all_busy_minutes * 60.0,
            Self::BlockedOn(lines) => summary.blocking.on(lines),
            Self::LinesNeeded => summary.blocking.lines_for(TARGET_BLOCKING) as f64,
            Self::FarEndBusy => summary.busy_fraction,
            Self::OnTime => summary.on_time_fraction,
            Self::MedianDelivery => summary.delivery_percentiles[0],
            Self::SlowDelivery => summary.delivery_percentiles[1],
        }
    }

    pub(crate) fn unit(self) -> Unit {
        match self {
            Self::Faxes
            | Self::Sent
            | Self::Received
            | Self::Transmissions
            | Self::BusyHourFaxes
            | Self::BusyHourByDay
            | Self::BusyHourAtNight => Unit::Count,
            Self::Pages | Self::LineMinutes => Unit::Total,
            Self::PeakCalls | Self::LinesNeeded => Unit::Lines,
            Self::BlockedOn(_) | Self::FarEndBusy | Self::OnTime => Unit::Fraction,
            Self::AllBusyTime | Self::MedianDelivery | Self::SlowDelivery => Unit::Seconds,
        }
    }

    /// Returns whether the statistic measures the need for lines.
    pub(crate) fn concerns_lines(self) -> bool {
        matches!(self, Self::PeakCalls | Self::BlockedOn(_) | Self::LinesNeeded)
    }

    /// Maps a value to a scale on which its variance hardly depends on its mean.
    fn stabilize(self, value: f64) -> f64 {
        if self.unit() == Unit::Fraction { libm::asin(value.sqrt()) } else { value.sqrt() }
    }

    /// Returns the standard deviation that independent arrivals alone give a stabilized value. A
    /// model in which something never happens has runs without any scatter, although the log may
    /// just have been too short to show it.
    fn min_deviation(self, summary: &SiteSummary) -> f64 {
        let value = self.value(summary);
        let of_fraction = |total: f64| 0.5 / total.max(1.0).sqrt();
        match (self, self.unit()) {
            (Self::BlockedOn(_), _) => of_fraction(summary.blocking.calls()),
            (Self::FarEndBusy, _) => of_fraction(summary.outgoing_calls),
            (_, Unit::Fraction) => of_fraction(summary.sent),
            (_, Unit::Count) => 0.5,
            (_, Unit::Total) => 0.5 * (value / summary.transmissions().max(1.0)).sqrt(),
            // That is half a line.
            (_, Unit::Lines) => 0.25 / value.max(1.0).sqrt(),
            (_, Unit::Seconds) => 0.0,
        }
    }

    /// Returns whether `simulated` is close enough to the value of `observed` to pass if the
    /// difference is significant, and to count as agreement if it is not.
    ///
    /// Even a good model differs significantly in about one figure in a hundred, so only a
    /// difference that matters fails the test:
    ///
    /// | Figure | Passes within | Agrees within |
    /// |---|---|---|
    /// | Blocking | the effect of one line, or of 10 % of the lines | twice that |
    /// | Peak concurrent calls | 2 calls or 25 % | the same |
    /// | Lines | one line or 10 % | one line or 25 % |
    /// | Another percentage | 2 points | 10 points |
    /// | Any other | 10 % | 25 % |
    fn tolerates(self, observed: &SiteSummary, simulated: f64) -> [bool; 2] {
        let logged = self.value(observed);
        let limits = match (self, self.unit()) {
            (Self::BlockedOn(lines), _) => {
                let is_within = |shift: f64| {
                    let shift = shift as usize;
                    let fewer = lines.saturating_sub(shift);
                    (observed.blocking.on(lines + shift)..=observed.blocking.on(fewer))
                        .contains(&simulated)
                };
                let tolerance = line_tolerance(lines as f64);
                return [is_within(tolerance), is_within(2.0 * tolerance)];
            }
            (Self::PeakCalls, _) => [(0.25 * logged).max(2.0); 2],
            (_, Unit::Lines) => [line_tolerance(logged), (0.25 * logged).max(1.0)],
            (_, Unit::Fraction) => [0.02, 0.1],
            _ => [0.1 * logged, (0.25 * logged).max(1.0)],
        };
        limits.map(|limit| (simulated - logged).abs() <= limit)
    }

    /// Compares the log's summary `observed` with the summaries of the model's `runs`.
    /// `fit_variance` is the variance that comes from fitting the model to a finite sample, in
    /// units of the variance of one run.
    pub(super) fn compare(
        self,
        observed: &SiteSummary,
        runs: &[SiteSummary],
        fit_variance: f64,
    ) -> Comparison {
        // The model has one long fax for those that shared a call.
        let is_modelled = !matches!(self, Self::Faxes | Self::Sent | Self::Received)
            || observed.total_faxes() <= observed.transmissions();
        let values = runs.iter().filter(|_| is_modelled).map(|run| self.value(run));
        let sample: Vec<f64> = values.filter(|it| !it.is_nan()).collect();
        let logged = self.value(observed);
        let simulated = sample.iter().sum::<f64>() / sample.len() as f64;
        let difference = (simulated - logged).abs();
        let is_significant = || self.is_outlier(observed, &sample, fit_variance);
        let verdict = match self.tolerates(observed, simulated) {
            // That time depends on rare events and varies too much for a significance test.
            _ if self == Self::AllBusyTime || difference.is_nan() => Verdict::Untested,
            _ if self.unit() == Unit::Seconds && difference <= TIME_RESOLUTION_SECS => {
                Verdict::Agrees
            }
            [true, _] if is_significant() => Verdict::Differs,
            [false, _] if is_significant() => Verdict::Fails,
            [_, true] => Verdict::Agrees,
            [_, false] => Verdict::Inconclusive,
        };
        Comparison { statistic: self, logged, simulated, verdict }
    }

    /// Returns whether the value of `observed` lies outside the prediction interval of `sample`.
    fn is_outlier(self, observed: &SiteSummary, sample: &[f64], fit_variance: f64) -> bool {
        let stabilized: Vec<f64> = sample.iter().map(|it| self.stabilize(*it)).collect();
        let Some(mean) = interval::mean(&stabilized, CONFIDENCE_LEVEL) else { return false };
        let Some(bounds) = mean.interval else { return false };
        let count = sample.len() as f64;
        let run_margin = ((bounds.high - bounds.low) / 2.0 * count.sqrt())
            .max(NORMAL_MARGIN * self.min_deviation(observed));
        // In units of one run's variance, the log contributes 1 and the mean of the runs
        // `1 / count`.
        let margin = run_margin * (1.0 + 1.0 / count + fit_variance).sqrt();
        (self.stabilize(self.value(observed)) - mean.value).abs() > margin.max(1e-9)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Compares on-time fractions of `faxes` faxes.
    fn compare_fractions(faxes: f64, logged: f64, runs: &[f64]) -> Verdict {
        let summary = |on_time_fraction| SiteSummary {
            sent: faxes,
            on_time_fraction,
            ..SiteSummary::default()
        };
        let runs: Vec<_> = runs.iter().copied().cycle().take(10).map(summary).collect();
        Statistic::OnTime.compare(&summary(logged), &runs, 0.0).verdict
    }

    #[test]
    fn none_against_half_is_never_agreement() {
        for faxes in [1.0, 3.0, 30.0, 3_000.0] {
            for scatter in [0.0, 0.1, 0.3, 0.5] {
                let verdict = compare_fractions(faxes, 0.0, &[0.5 - scatter, 0.5 + scatter]);
                assert_ne!(verdict, Verdict::Agrees, "{faxes} {scatter}");
            }
        }
        assert_eq!(compare_fractions(30.0, 0.0, &[0.4, 0.6]), Verdict::Fails);
    }

    #[test]
    fn one_event_that_the_model_lacks_is_chance_and_a_tiny_difference_is_no_failure() {
        assert_eq!(compare_fractions(100.0, 0.99, &[1.0]), Verdict::Agrees);
        assert_eq!(compare_fractions(1e6, 0.99, &[1.0]), Verdict::Differs);
    }

    #[test]
    fn missing_value_has_no_verdict() {
        assert_eq!(compare_fractions(0.0, f64::NAN, &[0.5]), Verdict::Untested);
        assert_eq!(compare_fractions(5.0, 0.5, &[f64::NAN]), Verdict::Untested);
    }
}
