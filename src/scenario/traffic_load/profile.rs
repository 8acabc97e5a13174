//! The expected load over time, with the hour of the most faxes and the hour of the most erlangs.

use super::busy_hour::{all_hours, busiest_hours, busiest_of, expected_events, step_times};
use super::call_times::CallSource;
use crate::base::units::Time;
use crate::record::window::Window;
use crate::scenario::{Scenario, TrunkSpec};

/// An hour is a peak if its load is more than this multiple of the mean.
const MIN_PEAK_RATIO: f64 = 1.05;

/// The indices of the steps at which an hour starts and ends.
type Hour = (usize, usize);

/// The expected load of a period.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Load {
    pub(crate) faxes: f64,
    /// The time for which calls occupy lines or channels.
    pub(crate) seconds: f64,
}

/// The cumulative [`Load`] at each of a series of times.
pub(crate) struct LoadProfile {
    steps: Vec<Time>,
    faxes: Vec<f64>,
    seconds: Vec<f64>,
}

impl LoadProfile {
    /// Adds up the load between `steps`, which are a scenario's [`step_times`].
    pub(crate) fn new(steps: Vec<Time>, load_in: &dyn Fn(Window) -> Load) -> Self {
        let mut faxes = vec![0.0];
        let mut seconds = vec![0.0];
        for (index, step) in steps.windows(2).enumerate() {
            let load = load_in(Window { from: step[0], until: step[1] });
            faxes.push(faxes[index] + load.faxes);
            seconds.push(seconds[index] + load.seconds);
        }
        Self { steps, faxes, seconds }
    }

    /// Counts all faxes when they are submitted, and leaves out their calls.
    pub(crate) fn of_arrivals(scenario: &Scenario) -> Self {
        let steps = step_times(scenario);
        let mut faxes = vec![0.0; steps.len()];
        for traffic in scenario.active_traffic() {
            for (total, &at) in faxes.iter_mut().zip(&steps) {
                *total += traffic.expected_arrivals_until(scenario.load, at);
            }
        }
        Self { seconds: vec![0.0; steps.len()], steps, faxes }
    }

    /// Counts all faxes, their calls, and the voice calls on all trunks.
    pub(crate) fn of_site(scenario: &Scenario) -> Self {
        let mut profile = Self::of_arrivals(scenario);
        let sources = CallSource::all(scenario);
        let has_wide_calls = scenario.has_multi_channel_calls();
        let mut total = 0.0;
        for step in 1..profile.steps.len() {
            let window = profile.window((step - 1, step));
            for source in &sources {
                let width = if has_wide_calls { source.traffic.channels } else { 1 };
                total += source.load_in(scenario, window).seconds * f64::from(width);
            }
            for trunk in &scenario.trunks {
                total += scenario.voice_seconds(trunk, window);
            }
            profile.seconds[step] = total;
        }
        profile
    }

    /// Returns the earliest hour with the most faxes, and their number.
    pub(crate) fn hour_with_most_faxes(&self) -> (Window, f64) {
        let hour = self.hours_with_most_faxes()[0];
        (self.window(hour), self.faxes[hour.1] - self.faxes[hour.0])
    }

    /// Returns the earliest hour with the most erlangs.
    pub(crate) fn hour_with_most_erlangs(&self) -> Window {
        self.window(self.hours_with_most_erlangs()[0])
    }

    /// Returns the highest hourly rate of faxes, divided by the mean rate.
    pub(crate) fn fax_peak_ratio(&self) -> f64 {
        self.ratio(self.hours_with_most_faxes()[0], &self.faxes)
    }

    /// Returns whether some hour has clearly more faxes or erlangs than the mean.
    pub(crate) fn has_peak(&self) -> bool {
        let erlang_ratio = self.ratio(self.hours_with_most_erlangs()[0], &self.seconds);
        erlang_ratio.max(self.fax_peak_ratio()) > MIN_PEAK_RATIO
    }

    pub(super) fn hours_with_most_faxes(&self) -> Vec<Hour> {
        busiest_hours(&self.faxes)
    }

    /// The number of faxes breaks ties. Hours without faxes are left out, because voice calls block
    /// none then.
    fn hours_with_most_erlangs(&self) -> Vec<Hour> {
        let hours = all_hours(self.steps.len() - 1);
        let with_faxes = hours.filter(|hour| self.faxes[hour.1] > self.faxes[hour.0]);
        let heaviest = busiest_of(with_faxes, &self.seconds);
        if heaviest.is_empty() {
            return self.hours_with_most_faxes();
        }
        busiest_of(heaviest.into_iter(), &self.faxes)
    }

    fn window(&self, (first, last): Hour) -> Window {
        Window { from: self.steps[first], until: self.steps[last] }
    }

    fn ratio(&self, hour: Hour, cumulative: &[f64]) -> f64 {
        let end = self.steps.len() - 1;
        let time_fraction =
            self.window(hour).length().as_secs_f64() / self.window((0, end)).length().as_secs_f64();
        let total = cumulative[end] - cumulative[0];
        if total > 0.0 {
            (cumulative[hour.1] - cumulative[hour.0]) / total / time_fraction
        } else {
            1.0
        }
    }
}

impl Scenario {
    /// Returns the hour with the most erlangs, voice included, among the hours that have faxes. On
    /// a tie, this is the earliest with the most faxes. A deferred fax counts when it is submitted.
    pub(crate) fn heaviest_hour(&self) -> Window {
        LoadProfile::of_site(self).hour_with_most_erlangs()
    }

    /// Returns the channel time that the `other-traffic` of `trunk` offers in `window`.
    pub(crate) fn voice_seconds(&self, trunk: &TrunkSpec, window: Window) -> f64 {
        let Some((stages, period)) = trunk.background_stages(self.start) else { return 0.0 };
        let calls = expected_events(&stages, period, window.until)
            - expected_events(&stages, period, window.from);
        calls * trunk.other_call_time.as_secs_f64()
    }
}
