//! Splits the measured time of one run into batches of equal length and measures each separately
//! (batch means: Law 2015, Simulation Modeling and Analysis, section 9.5.3).
//!
//! An event counts for the batch in which it occurs, whenever its job arrived. Events after the end
//! of the run count for no batch. On-time delivery counts for the batch in which the job becomes
//! due.

use crate::record::{Record, Results};
use crate::scenario::Scenario;
use crate::simulation::faxes::ledger;
use crate::simulation::metrics;
use crate::simulation::{Progress, measured_simulation};

/// Runs a scenario and returns a record for each of `count` batches. Returns `None` if `progress`
/// cancels the run.
pub fn run_in_batches(scenario: &Scenario, count: u32, progress: Progress) -> Option<Vec<Record>> {
    let batches = results_in_batches(scenario, count, progress)?;
    Some(batches.into_iter().map(|results| results.record).collect())
}

/// Like [`run_in_batches`], but returns the full [`Results`] of each batch.
pub(crate) fn results_in_batches(
    scenario: &Scenario,
    count: u32,
    progress: Progress,
) -> Option<Vec<Results>> {
    let mut no_observer = ();
    let mut run = measured_simulation(scenario, &mut no_observer);
    let mut results = Vec::with_capacity(count as usize);
    let mut events_before = 0;
    for batch in 1..=count as usize {
        let [from, until] =
            [batch - 1, batch].map(|batch| run.end_of_interval(batch, count as usize));
        run.observer.0.set_interval(from, until);
        run.run_until(until, progress)?;
        let in_flight = run.faxes.iter().filter(|job| job.outcome.is_none() && job.counted);
        for job in in_flight {
            run.observer.0.record_on_time_only(until, &ledger::settlement(job));
        }
        let resources = metrics::ResourceMetrics::read(&run);
        let next = run.observer.0.fresh(scenario);
        let collector = std::mem::replace(&mut run.observer.0, next);
        let events = run.event_count - events_before;
        results.push(collector.results(&resources, scenario, events, &run.digest));
        events_before = run.event_count;
        run.reset_all_metrics();
    }
    Some(results)
}
