//! The faxes that a metric covers, and the times at which a scenario has any.

use crate::base::units::Time;
use crate::record::events::Direction;
use crate::record::metrics::{self};
use crate::record::window::Window;
use crate::scenario::{Scenario, Traffic};

/// All faxes, or those of one direction, one traffic source, or both.
#[derive(Clone, Copy)]
pub(crate) struct FaxScope<'s> {
    scenario: &'s Scenario,
    /// The index of the source.
    pub(crate) source: Option<usize>,
    pub(crate) direction: Option<Direction>,
    /// Whether a fax belongs to the window in which it is due, rather than that in which it is offered.
    follows_due_time: bool,
}

impl<'s> FaxScope<'s> {
    pub(crate) fn of_metric(scenario: &'s Scenario, metric: &str) -> Self {
        let part = metrics::part(metric);
        let is_wait = metrics::subject(metric).is_about_waiting();
        let starts_when_due = is_wait || metrics::is_about_calls(metric);
        Self {
            scenario,
            source: scenario.traffic.iter().position(|traffic| Some(&*traffic.name) == part),
            direction: metrics::direction(metric),
            follows_due_time: starts_when_due || metrics::span(metric).is_some(),
        }
    }

    /// Returns whether the scope has the faxes in `direction` of the source at index `source`.
    pub(crate) fn includes(self, source: usize, direction: Direction) -> bool {
        self.source.is_none_or(|own| own == source)
            && self.direction.is_none_or(|own| own == direction)
    }

    fn sources(self) -> impl Iterator<Item = &'s Traffic> {
        let all = &self.scenario.traffic[..];
        self.source
            .map_or(all, |source| &all[source..=source])
            .iter()
            .filter(|traffic| traffic.active)
    }

    /// Returns the expected number of faxes in `window`.
    pub(crate) fn faxes_in(self, window: Window) -> f64 {
        let count = if self.follows_due_time { Traffic::due_in } else { Traffic::offered_in };
        self.sources().map(|traffic| count(traffic, self.scenario, window, self.direction)).sum()
    }

    pub(crate) fn has_faxes(self, window: Window) -> bool {
        self.faxes_in(window) > 0.0
    }

    /// Returns the start of the last burst in `period`.
    pub(crate) fn last_burst(self, period: Window) -> Option<Time> {
        let period = period.intersection(self.scenario.measured_window())?;
        let mut last = None;
        for traffic in self.sources() {
            for burst in traffic.bursts(self.scenario, period) {
                if traffic.due_in(self.scenario, burst.window, self.direction) > 0.0 {
                    last = last.max(Some(burst.window.from));
                }
            }
        }
        last
    }

    /// Returns a window that has all faxes that become due in `window`.
    pub(crate) fn covering(self, window: Window) -> Window {
        let mut from = window.from;
        for traffic in
            self.sources().filter(|traffic| traffic.is_deferred() && !self.follows_due_time)
        {
            if traffic.due_in(self.scenario, window, self.direction) > 0.0 {
                from = from.min(traffic.first_offer_due_from(self.scenario.start, window.from));
            }
        }
        Window { from: from.max(self.scenario.measured_window().from), ..window }
    }
}
