//! Excerpts of a scenario: runs that offer traffic only in some time windows.
//!
//! An excerpt has the same faxes in these windows as the full run with the same seed, down to their
//! random numbers. So the two differ only in what earlier traffic has left behind.

use super::busy_hour::{busiest_hours, disjoint_hours, step_times};
use crate::base::engine::Distribution;
use crate::base::units::Time;
use crate::record::window::Window;
use crate::scenario::FaultSchedule;
use crate::scenario::sections::root::Scenario;
use crate::scenario::sections::traffic::{Arrivals, Route, Traffic};

/// Batches with this mean size can leave a backlog that outlasts the lead-in of an excerpt.
const LARGE_BATCH: f64 = 10.0;

/// Returns the mean size of a batch. Listed sizes are weighted by their faxes, so that many single
/// faxes do not hide a few large batches.
fn typical_batch(batch: &Distribution) -> f64 {
    let Distribution::Empirical { values } = batch else { return batch.mean() };
    let faxes: f64 = values.iter().map(|(size, weight)| size * weight).sum();
    values.iter().map(|(size, weight)| size * size * weight).sum::<f64>() / faxes
}

fn is_deferred(traffic: &Traffic) -> bool {
    traffic.send_at.is_some() || traffic.hours.is_some()
}

impl Scenario {
    /// Returns whether the faxes of all sources can be left out.
    pub(crate) fn allows_excerpts(&self) -> bool {
        self.has_separable_faxes()
            && !self.traffic.iter().any(|traffic| traffic.active && is_deferred(traffic))
    }

    /// Returns whether faxes can be left out without changing the others. Each must arrive
    /// independently of what the servers do, and be one job.
    pub(crate) fn has_separable_faxes(&self) -> bool {
        let is_separable = |traffic: &Traffic| match &traffic.arrivals {
            Arrivals::Poisson { mix, .. }
            | Arrivals::Renewal { mix, .. }
            | Arrivals::At { mix, .. } => !matches!(mix.route, Route::ToAll(..)),
            Arrivals::Sources { .. } | Arrivals::Log(_) => false,
        };
        self.traffic.iter().filter(|traffic| traffic.active).all(is_separable)
    }

    /// Returns whether large batches of faxes arrive at random times or have random sizes. Most
    /// failures then fall on a few runs.
    pub(crate) fn has_random_surges(&self) -> bool {
        let is_surge = |traffic: &Traffic| {
            let is_fixed = matches!(traffic.arrivals, Arrivals::At { .. })
                && matches!(traffic.batch, Distribution::Constant(_));
            traffic.active && typical_batch(&traffic.batch) >= LARGE_BATCH && !is_fixed
        };
        self.traffic.iter().any(is_surge)
    }

    /// Returns whether the faxes, their calls and all faults are fixed. Nothing rare can then happen
    /// that a few runs would miss.
    pub(crate) fn is_scripted(&self) -> bool {
        let is_constant = |value: &Distribution| matches!(value, Distribution::Constant(_));
        let is_fixed = |traffic: &Traffic| match &traffic.arrivals {
            Arrivals::At { mix, .. } => is_constant(&traffic.batch) && mix.documents.len() == 1,
            _ => false,
        };
        let sizes =
            self.documents.iter().flat_map(|document| [&document.count, &document.holding_time]);
        let failures = self.facsimiles.iter().map(|remote| {
            remote.busy + remote.no_answer + remote.fails_before_page + remote.fails_in_page
        });
        let answers = (0..self.facsimiles.len()).map(|index| self.person_answers(index.into()));
        self.active_traffic().all(is_fixed)
            && sizes.flatten().all(is_constant)
            && failures.chain(answers).all(|probability| probability == 0.0)
            && !self.has_trunk_errors()
            && self.trunks.iter().all(|trunk| trunk.background_stages(self.start).is_none())
            && self
                .faults
                .iter()
                .all(|fault| !fault.active || matches!(fault.when, FaultSchedule::At { .. }))
            && self.disturbances.iter().all(|disturbance| !disturbance.active)
    }

    /// Makes this scenario an excerpt with traffic in `windows`, which are disjoint and in order.
    pub(crate) fn restrict_traffic_to(&mut self, windows: &[Window]) {
        self.excerpt = windows.to_vec();
    }

    /// Leaves out the faxes of one source. Unlike an inactive one, it changes no other fax.
    pub(crate) fn withhold_source(&mut self, name: &str) {
        self.withheld_source = self.traffic.iter().position(|source| source.name == name);
    }

    /// Returns whether a fax of `source` that arrives at `now` is part of the run. A deferred one may
    /// become due in any later window.
    pub(crate) fn offers_traffic_at(&self, source: usize, now: Time) -> bool {
        if self.withheld_source == Some(source) {
            return false;
        }
        let windows = &self.excerpt;
        windows.is_empty() || is_deferred(&self.traffic[source]) || {
            let next = windows.partition_point(|window| window.until <= now);
            windows.get(next).is_some_and(|window| window.contains(now))
        }
    }

    /// Returns the expected number of faxes that arrive in `window` of a full run.
    pub(crate) fn expected_faxes_in(&self, window: Window) -> f64 {
        let faxes = |traffic: &Traffic| {
            traffic.expected_arrivals_until(self.load, window.until)
                - traffic.expected_arrivals_until(self.load, window.from)
        };
        self.traffic.iter().filter(|traffic| traffic.active).map(faxes).sum()
    }

    /// Returns the expected number of faxes that a run simulates, those of the warm-up included.
    pub(crate) fn simulated_faxes(&self) -> f64 {
        match &self.excerpt[..] {
            [] => self.expected_faxes_in(Window { from: Time::ZERO, ..self.measured_window() }),
            windows => windows.iter().map(|window| self.expected_faxes_in(*window)).sum(),
        }
    }

    /// Returns the hours that the run's metrics with the suffix `.busiest_hour` cover, for all
    /// calls or only for incoming ones. The scenario must allow excerpts.
    pub(crate) fn busy_hours_of_calls(&self, incoming_only: bool) -> Vec<Window> {
        let makes_calls = |traffic: &&Traffic| match traffic.mix().map(|mix| &mix.route) {
            Some(Route::ToClient(..)) => true,
            Some(Route::ToFacsimile(..)) => !incoming_only,
            _ => false,
        };
        let sources = || {
            let varying = self.traffic.iter().filter(|it| it.active && !it.is_stationary());
            varying.filter(makes_calls)
        };
        if sources().next().is_none() {
            return vec![self.measured_window()];
        }
        let steps = step_times(self);
        let total_until = |at: &Time| sources().map(|it| it.expected_due_until(self, *at)).sum();
        let cumulative: Vec<f64> = steps.iter().map(total_until).collect();
        let hours = disjoint_hours(&busiest_hours(&cumulative));
        hours
            .iter()
            .map(|&(from, until)| Window { from: steps[from], until: steps[until] })
            .collect()
    }
}
