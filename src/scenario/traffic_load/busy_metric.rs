//! Finds the busy-signal metric that corresponds to a `blocked` metric.
//!
//! Users who ask about blocked faxes often mean calls that get a busy signal. The two differ when
//! callers redial: a fax that gets through on a redial had a busy signal but does not count as
//! blocked.

use crate::record::metrics;
use crate::record::metrics::Subject;
use crate::scenario::Scenario;
use crate::scenario::sections::traffic::{Arrivals, Direction, Route, Traffic};

impl Traffic {
    /// Returns whether this traffic causes incoming and outgoing calls, as `[incoming, outgoing]`.
    fn call_directions(&self) -> [bool; 2] {
        match &self.arrivals {
            Arrivals::At { mix, .. }
            | Arrivals::Poisson { mix, .. }
            | Arrivals::Renewal { mix, .. }
            | Arrivals::Sources { mix, .. } => match mix.route {
                Route::ToClient(..) => [true, false],
                Route::ToFacsimile(..) | Route::ToAll(..) => [false, true],
                Route::BetweenClients(..) => [false, false],
            },
            Arrivals::Log(replay) => [Direction::Incoming, Direction::Outgoing]
                .map(|direction| replay.rows.iter().any(|row| row.direction == direction)),
        }
    }
}

impl Scenario {
    /// Returns the name of the metric that counts busy signals for the same traffic as `metric`.
    /// Returns `None` unless `metric` is a `blocked` metric and that traffic includes incoming
    /// calls whose callers redial.
    pub(crate) fn busy_signal_metric(&self, metric: &str) -> Option<String> {
        if metrics::subject(metric) != Subject::Blocked {
            return None;
        }
        let source = metrics::part(metric);
        let prefix = source.map_or_default(|name| format!("{name}."));
        let is_in_metric =
            |traffic: &&Traffic| traffic.active && source.is_none_or(|name| traffic.name == name);
        let metric_sources = || self.traffic.iter().filter(is_in_metric);
        // In `call_directions`, index 0 is incoming and index 1 is outgoing.
        let has_redialling_callers = |traffic: &Traffic| {
            traffic.call_directions()[0] && traffic.redials > 0 && traffic.redial_chance > 0.0
        };
        let is_outgoing = |traffic: &Traffic| traffic.call_directions()[1];
        // The overall `calls.busy` would also count outgoing calls, so narrow it to incoming ones
        // if there are both.
        metric_sources().any(has_redialling_callers).then(|| match prefix.as_str() {
            "" if metric_sources().any(is_outgoing) => "calls.incoming.busy".to_owned(),
            _ => format!("{prefix}calls.busy"),
        })
    }
}
