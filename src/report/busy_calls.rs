//! The calls that get a busy signal, reported beside a metric of blocked faxes: where callers redial, few faxes are
//! blocked although many calls are.

use std::ops::Add;

use super::words;
use crate::record::metrics::MetricValue;
use crate::scenario::Scenario;

/// A measure of calls.
#[derive(Clone, Debug)]
pub(crate) struct Calls {
    /// The measure beside which it is told.
    pub(crate) asked: String,
    /// What share of the calls hears busy.
    pub(crate) busy: String,
    /// How many calls there are.
    pub(crate) made: String,
}

/// Calls of some runs.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Heard {
    busy: f64,
    made: f64,
    pub(crate) runs: u32,
}

impl Heard {
    /// Of one run: the share that heard busy, and all.
    pub(crate) fn new([busy, made]: [Option<f64>; 2]) -> Option<Self> {
        let made = made.filter(|made| *made > 0.0)?;
        Some(Self { busy: busy? * made, made, runs: 1 })
    }

    pub(crate) fn share(&self) -> f64 {
        self.busy / self.made
    }

    /// Such as "29.4 % of calls get a busy signal, 363 of 1234 per run".
    pub(crate) fn in_words(&self) -> String {
        let [busy, made] = [self.busy, self.made].map(|it| words::count(it / f64::from(self.runs)));
        let share = words::share(self.share());
        format!("{share} of calls get a busy signal, {busy} of {made} per run")
    }
}

impl Add for Heard {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        let [busy, made] = [self.busy + other.busy, self.made + other.made];
        Self { busy, made, runs: self.runs + other.runs }
    }
}

impl Calls {
    /// Beside this measure, where its callers dial again.
    pub(crate) fn beside(asked: &str, scenario: &Scenario) -> Option<Self> {
        let busy = scenario.busy_signal_metric(asked)?;
        let made = format!("{}made", busy.strip_suffix("busy")?);
        Some(Self { asked: asked.to_owned(), busy, made })
    }

    /// What a claim of a scenario is told with, after what was seen.
    pub(crate) fn after(&self, heard: &Heard) -> String {
        format!("; {} ({})", heard.in_words(), self.busy)
    }

    /// In a run with these values.
    pub(crate) fn in_run(&self, values: &[MetricValue]) -> Option<Heard> {
        let value = |name: &String| values.iter().find(|value| value.name == *name)?.value;
        Heard::new([&self.busy, &self.made].map(value))
    }
}
