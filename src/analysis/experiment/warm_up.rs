//! Estimates the warm-up period (the initial transient) by applying MSER-5 to the delivery times of
//! pilot runs.

use super::steady_state::first_scheduled_change;
use crate::base::statistics::warm_up::mser5;
use crate::base::units::{Span, Time};
use crate::scenario::Scenario;
use crate::simulation::{self, Observer, RunStopped, TraceEvent};

/// Pilot runs of each scenario.
const PILOT_RUNS: u64 = 3;

/// The warm-up period estimated from pilot runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WarmUp {
    /// The length of the warm-up, rounded up to whole seconds.
    Lasts(Span),
    /// No estimate: the runs have too few jobs, or do not reach a steady state.
    NotOver,
}

/// Estimates a common warm-up for `scenarios`: the longest found in any pilot run, but never past
/// the first scheduled change. Pilot runs use the largest seeds, which no replication uses.
/// Fails if `should_continue` cancels them.
pub(crate) fn warm_up(
    scenarios: &[Scenario],
    should_continue: &mut dyn FnMut() -> bool,
) -> Result<WarmUp, RunStopped> {
    let first_change = scenarios.iter().filter_map(first_scheduled_change).min();
    let limit = first_change.map_or(Span::MAX, |change| change.since(Time::ZERO));
    let mut longest = Span::ZERO;
    for scenario in scenarios {
        for pilot in 0..PILOT_RUNS {
            if longest == limit {
                break;
            }
            let seed = i64::MAX as u64 - pilot;
            let scenario = Scenario { seed, warm_up: Span::ZERO, ..scenario.clone() };
            let mut deliveries = DeliveryObserver::default();
            simulation::Simulation::new(&scenario, &mut deliveries)
                .run(&mut |_| should_continue())?;
            match deliveries.warm_up_length() {
                Some(length) => longest = longest.max(length).min(limit),
                None if limit < Span::from_nanos(scenario.length.as_nanos() / 2) => longest = limit,
                None => return Ok(WarmUp::NotOver),
            }
        }
    }
    Ok(WarmUp::Lasts(longest))
}

/// Records when each job is delivered, and how many seconds its delivery took.
#[derive(Debug, Default)]
struct DeliveryObserver {
    delivered_at: Vec<Time>,
    durations: Vec<f64>,
}

impl Observer for DeliveryObserver {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        if let TraceEvent::Delivered(_, duration) = event {
            self.delivered_at.push(now);
            self.durations.push(duration.as_secs_f64());
        }
    }
}

impl DeliveryObserver {
    fn warm_up_length(&self) -> Option<Span> {
        match mser5(&self.durations)? {
            0 => Some(Span::ZERO),
            discarded_count => {
                let until = self.delivered_at[discarded_count - 1].since(Time::ZERO);
                Some(Span::from_secs(until.as_nanos().div_ceil(1_000_000_000)))
            }
        }
    }
}
