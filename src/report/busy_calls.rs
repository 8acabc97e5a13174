//! Reports how many calls get a busy signal, as a supplement to a metric of blocked faxes. A fax
//! that gets through on a redial does not count as blocked, so few faxes may be blocked even though
//! many calls are.

use std::ops::Add;

use super::format;
use crate::record::metrics::MetricValue;
use crate::scenario::Scenario;

/// The names of the call metrics that accompany a metric of blocked faxes.
#[derive(Clone, Debug)]
pub(crate) struct CallMetricNames {
    /// The metric of blocked faxes.
    pub(crate) blocked_faxes: String,
    /// The metric for the fraction of calls that get a busy signal.
    pub(crate) busy_fraction: String,
    /// The metric for the number of call attempts.
    pub(crate) attempts: String,
}

/// Numbers of call attempts and busy signals, summed over `runs` runs.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct BusyCallCounts {
    busy_signals: f64,
    attempts: f64,
    pub(crate) runs: u32,
}

impl BusyCallCounts {
    /// Creates the counts for one run. Returns `None` if a value is missing or no call was made.
    pub(crate) fn new([busy_fraction, attempts]: [Option<f64>; 2]) -> Option<Self> {
        let attempts = attempts.filter(|attempts| *attempts > 0.0)?;
        Some(Self { busy_signals: busy_fraction? * attempts, attempts, runs: 1 })
    }

    pub(crate) fn busy_fraction(&self) -> f64 {
        self.busy_signals / self.attempts
    }

    /// Returns a phrase such as "29.4 % of calls get a busy signal, 363 of 1234 per run".
    pub(crate) fn describe(&self) -> String {
        let [busy_signals, attempts] =
            [self.busy_signals, self.attempts].map(|it| format::count(it / f64::from(self.runs)));
        let percentage = format::percentage(self.busy_fraction());
        format!("{percentage} of calls get a busy signal, {busy_signals} of {attempts} per run")
    }
}

impl Add for BusyCallCounts {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        let busy_signals = self.busy_signals + other.busy_signals;
        let attempts = self.attempts + other.attempts;
        Self { busy_signals, attempts, runs: self.runs + other.runs }
    }
}

impl CallMetricNames {
    /// Returns the names of the call metrics that accompany `blocked_metric`. Returns `None` unless
    /// that metric counts blocked faxes and their callers redial.
    pub(crate) fn for_blocked_metric(blocked_metric: &str, scenario: &Scenario) -> Option<Self> {
        let busy_fraction = scenario.busy_signal_metric(blocked_metric)?;
        let attempts = format!("{}made", busy_fraction.strip_suffix("busy")?);
        Some(Self { blocked_faxes: blocked_metric.to_owned(), busy_fraction, attempts })
    }

    /// Returns a remark on busy signals for the report on a claim. A claim is a bound on a metric,
    /// stated in the scenario file. The remark follows the metric's observed value.
    pub(crate) fn claim_suffix(&self, counts: &BusyCallCounts) -> String {
        format!("; {} ({})", counts.describe(), self.busy_fraction)
    }

    /// Extracts the call counts from the metric `values` of one run.
    pub(crate) fn counts_in_run(&self, values: &[MetricValue]) -> Option<BusyCallCounts> {
        let value = |name: &String| values.iter().find(|value| value.name == *name)?.value;
        BusyCallCounts::new([&self.busy_fraction, &self.attempts].map(value))
    }
}
