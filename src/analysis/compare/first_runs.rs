//! Repeats the first run of a study's alternatives for the chart of their backlogs and for the
//! animation, whose data no saved run holds.

use crate::analysis::error::AnalysisError;
use crate::analysis::experiment::design::{Design, WorkUnit};
use crate::analysis::store::RunStore;
use crate::analysis::study_store::study_runs::StudyRuns;
use crate::base::units::Span;
use crate::record::alternatives::Alternative;
use crate::record::run_details::FirstRun;
use crate::scenario::Scenario;
use crate::simulation::RunStopped;

/// In a longer run, an interval of the chart would last hours, and hide any queue.
const MAX_LENGTH: Span = Span::from_secs(14 * 86_400);
/// A run with more faxes would delay the page by seconds.
const MAX_FAXES: f64 = 200_000.0;

/// Returns the first run of each of `members`. Returns none if any run is too long, cannot be made, or
/// does not give its saved results again. The runs of the `animated` members have their histories.
pub(crate) fn repeat(
    store: &RunStore,
    runs: &StudyRuns,
    design: &Design,
    members: &[Alternative],
    animated: &[Alternative],
) -> Result<Vec<FirstRun>, AnalysisError> {
    let mut scenarios =
        members.iter().map(|member| design.scenario(member.variation, member.policy));
    if design.saved_replications().is_some()
        || design.plan.batches > 1
        || scenarios.any(is_too_long)
    {
        return Ok(Vec::new());
    }
    let repeated =
        store.map("runs (queue chart)", members.len(), &|index, should_continue| match design
            .first_run(members[index], animated, should_continue)
        {
            Err(RunStopped::Cancelled) => Err(RunStopped::Cancelled.into()),
            result => Ok(result.ok()),
        })?;
    let mut first_runs = Vec::new();
    for (member, result) in members.iter().zip(repeated) {
        let first = WorkUnit { variation: member.variation as u32, replication: 1 };
        let saved = runs.metric_values(first, &design.plan)?;
        match result {
            Some((run, values)) if values == saved[member.policy] => first_runs.push(run),
            _ => return Ok(Vec::new()),
        }
    }
    Ok(first_runs)
}

fn is_too_long(scenario: &Scenario) -> bool {
    scenario.length > MAX_LENGTH
        || scenario.expected_faxes_in(scenario.measured_window()) > MAX_FAXES
}
