//! Reads the percentiles of a study's delivery time from its saved runs.

use super::StoreError;
use super::study_runs::StudyRuns;
use crate::analysis::experiment::design::WorkUnit;
use crate::base::statistics::interval::{DEFAULT_CONFIDENCE, mean_from_moments};
use crate::base::statistics::moments::Moments;
use crate::base::statistics::percentile::PooledPercentile;
use crate::ranking::RankedStudy;
use crate::record::metrics::{percentile_family, weight_of};
use crate::record::run_details::{PERCENTILES, TimePercentiles};

/// More alternatives get a single bar each.
const MAX_WITH_PERCENTILES: usize = 3;

/// Reads the other percentiles of the study's delivery time. Returns `None` unless the study has a few
/// alternatives under one condition, and its runs have their values.
pub(super) fn read_percentiles(
    study: &RankedStudy<'_>,
    saved: &StudyRuns,
    replications: &[u32],
) -> Result<Option<TimePercentiles>, StoreError> {
    let plan = study.table.plan;
    let members = &study.detailed(study.subject).group.members;
    let Some(metric) = study.table.delivery_time() else { return Ok(None) };
    let Some(family) = percentile_family(&plan.metrics[metric].name) else { return Ok(None) };
    if study.x_axis.is_some() || plan.variations.len() * plan.policies.len() > MAX_WITH_PERCENTILES
    {
        return Ok(None);
    }
    let mut names = Vec::from(PERCENTILES.map(|percent| Some(format!("{family}.p{percent}"))));
    names.push(weight_of(&plan.metrics[metric].name));
    let mut means = Vec::new();
    for &member in members {
        let mut runs = Vec::new();
        for replication in 1..=replications[member.variation] {
            let unit = WorkUnit { variation: member.variation as u32, replication };
            let rows = saved.named_values(unit, &names)?;
            runs.extend(rows.into_iter().skip(member.policy).step_by(plan.policies.len()));
        }
        let mut estimates = Vec::new();
        for (column, percent) in PERCENTILES.into_iter().enumerate() {
            let durations = runs.iter().map(|run| (run[column], run.histogram(PERCENTILES.len())));
            let pooled = PooledPercentile::new(f64::from(percent) / 100.0, durations);
            let estimate = if let Some(pooled) = pooled {
                Some(pooled.at_confidence(DEFAULT_CONFIDENCE))
            } else {
                // Older runs have no histograms.
                let moments: Moments = runs.iter().filter_map(|run| run[column]).collect();
                mean_from_moments(&moments, DEFAULT_CONFIDENCE)
            };
            let Some(estimate) = estimate else { return Ok(None) };
            estimates.push(estimate);
        }
        means.push((member, estimates));
    }
    Ok(Some(TimePercentiles { metric, means }))
}
