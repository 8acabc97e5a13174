//! Splits the measured time of one run into batches of equal length and measures each separately
//! (batch means: Law 2015, Simulation Modeling and Analysis, section 9.5.3).
//!
//! An event counts for the batch in which it occurs, regardless of when its job arrived. Events
//! after the end of the run count for no batch. The exception is on-time delivery, which counts for
//! the batch in which the job becomes due (may first be sent).

use crate::record::Results;
use crate::scenario::Scenario;
use crate::simulation::accounts::ledger;
use crate::simulation::{Progress, RunStopped, Simulation, metrics};

/// Runs a scenario and returns the results of each of `count` batches.
pub(crate) fn results_in_batches(
    scenario: &Scenario,
    count: u32,
    progress: Progress,
) -> Result<Vec<Results>, RunStopped> {
    let mut simulation = Simulation::measured(scenario, ());
    let simulation = simulation.core_mut();
    let mut results = Vec::with_capacity(count as usize);
    let mut earlier_event_count = 0;
    for batch in 1..=count as usize {
        let [from, until] = [batch - 1, batch]
            .map(|boundary| simulation.context.end_of_interval(boundary, count as usize));
        simulation
            .reporting
            .collector
            .as_mut()
            .expect("the run collects metrics")
            .set_interval(from, until);
        simulation.run_until(until, progress)?;
        let mut collector =
            simulation.reporting.collector.take().expect("the run collects metrics");
        let in_flight = simulation.faxes.iter().filter(|job| job.outcome.is_none() && job.counted);
        for job in in_flight {
            collector.record_on_time_only(until, &ledger::settlement(job));
        }
        let mut resources = metrics::ResourceMetrics::read(simulation);
        resources.add_outages(simulation);
        simulation.reporting.collector = Some(Box::new(collector.fresh(scenario)));
        let batch_event_count = simulation.event_count - earlier_event_count;
        results.push(collector.results(
            &resources,
            scenario,
            batch_event_count,
            &simulation.context.digest,
        ));
        earlier_event_count = simulation.event_count;
        simulation.reset_all_metrics();
    }
    Ok(results)
}
