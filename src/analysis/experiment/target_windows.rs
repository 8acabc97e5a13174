//! Chooses the peak hours in which a target must hold.

use std::cell::OnceCell;

use super::busy_hour::busy_hour;
use crate::base::units::Span;
use crate::record::metrics::{self};
use crate::record::window::Window;
use crate::scenario::Scenario;
use crate::scenario::traffic_load::peaks::Peaks;
use crate::scenario::traffic_load::scope::FaxScope;

pub(crate) const HOUR: Span = Span::from_secs(3_600);

pub(crate) struct TargetWindows<'s> {
    pub(crate) scenario: &'s Scenario,
    peaks: OnceCell<Peaks<'s>>,
}

/// Returns whether a bad hour can make `metric` miss a limit that a longer period meets.
pub(crate) fn is_diluted_by_time(metric: &str) -> bool {
    !metrics::is_count(metric) && metrics::is_about_jobs(metric)
}

impl<'s> TargetWindows<'s> {
    pub(crate) const fn new(scenario: &'s Scenario) -> Self {
        Self { scenario, peaks: OnceCell::new() }
    }

    pub(crate) fn peaks(&self) -> &Peaks<'s> {
        self.peaks.get_or_init(|| Peaks::of(self.scenario))
    }

    /// Returns the hours in which the faxes of `metric` may fare worst while nothing fails. There are
    /// none if the load is constant, or for a count.
    pub(crate) fn peak_hours(&self, metric: &str) -> Vec<Window> {
        let scenario = self.scenario;
        let run = self.scenario.measured_window();
        if !is_diluted_by_time(metric) {
            return Vec::new();
        }
        let scope = FaxScope::of_metric(scenario, metric);
        let mut hours = Vec::from_iter(scenario.busy_hour_within(run, None));
        hours.extend(
            scenario.busy_hour_within(run, scope.direction).filter(|hour| !hours.contains(hour)),
        );
        let heaviest = scenario.heaviest_hour();
        hours.extend(
            (heaviest.from != busy_hour(scenario).begin && !hours.contains(&heaviest))
                .then_some(heaviest),
        );
        if !scenario.has_constant_traffic() && run.length() > HOUR {
            self.peaks().add_hours(&mut hours, run, scope.source);
        }
        hours.retain(|&hour| scope.has_faxes(hour));
        hours.extend(voice_peak(scenario, metric).filter(|hour| !hours.contains(hour)));
        hours
    }
}

/// Returns the first hour with the most voice calls, if `metric` is about those of a trunk and their load varies.
fn voice_peak(scenario: &Scenario, metric: &str) -> Option<Window> {
    const STEP: Span = Span::from_secs(900);
    const ROUNDING: f64 = 1.0 + 1e-9;
    let name = metrics::voice_trunk(metric)?;
    let trunk = scenario.trunks.iter().find(|trunk| trunk.name == name)?;
    let run = scenario.measured_window();
    let hours = run.length().as_secs_f64() / HOUR.as_secs_f64();
    let mut highest = scenario.voice_seconds(trunk, run) / hours;
    let mut peak = None;
    let mut from = run.from;
    while from + HOUR <= run.until {
        let hour = Window { from, until: from + HOUR };
        let seconds = scenario.voice_seconds(trunk, hour);
        if seconds > ROUNDING * highest {
            highest = seconds;
            peak = Some(hour);
        }
        from = from + STEP;
    }
    peak
}
