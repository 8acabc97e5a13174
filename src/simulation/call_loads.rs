//! Estimates the inbound load on each number, for the two failures whose reach depends on it: a
//! hung modem, and a server that takes no calls behind a least-busy balancer.

use std::collections::BTreeMap;

use crate::ids::ServerId;
use crate::record::events::Direction;
use crate::scenario::{Scenario, Traffic};

/// The call time in seconds if the scenario gives none: about that of two pages at 14,400 bit/s.
const TYPICAL_CALL_SECS: f64 = 60.0;

/// The load on one number in the inbound busy hour.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct CallLoad {
    pub(super) calls_per_sec: f64,
    pub(super) erlangs: f64,
}

/// Returns the load on each number, which is given by its servers. `numbers_of` lists the numbers
/// that a source dials first, each with its fraction of the source's faxes.
pub(super) fn by_number<'s>(
    scenario: &'s Scenario,
    numbers_of: &dyn Fn(&'s Traffic) -> Vec<(&'s [ServerId], f64)>,
) -> BTreeMap<&'s [ServerId], CallLoad> {
    let run = scenario.measured_window();
    let hour = scenario.busy_hour_within(run, Some(Direction::Incoming)).unwrap_or(run);
    let mut loads = BTreeMap::<_, CallLoad>::new();
    for traffic in scenario.traffic.iter().filter(|it| it.active) {
        let rate = traffic.due_in(scenario, hour, None) / hour.length().as_secs_f64();
        let call_secs = traffic.mean_call_secs(scenario).unwrap_or(TYPICAL_CALL_SECS);
        for (number, fraction) in numbers_of(traffic) {
            let load = loads.entry(number).or_default();
            load.calls_per_sec += rate * fraction;
            load.erlangs += rate * fraction * call_secs;
        }
    }
    loads
}

/// Returns the fraction of the calls that find the first `lines` of a hunting sequence busy, by
/// Erlang B.
pub(super) fn overflow_fraction(lines: usize, erlangs: f64) -> f64 {
    (1..=lines).fold(1.0, |busy, line| erlangs * busy / (line as f64 + erlangs * busy))
}
