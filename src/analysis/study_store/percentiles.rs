//! Reads the percentiles of a study's delivery time from its journal.

use super::StoreError;
use super::journal::Journal;
use crate::analysis::experiment::design::WorkUnit;
use crate::base::statistics::interval::{DEFAULT_CONFIDENCE, mean_from_moments};
use crate::base::statistics::moments::Moments;
use crate::record::metrics::percentile_family;
use crate::record::ranking::RankedStudy;
use crate::record::run_details::{PERCENTILES, TimePercentiles};

/// More alternatives get a single bar each.
const MAX_WITH_PERCENTILES: usize = 3;

/// Reads the other percentiles of the study's delivery time. Returns `None` unless the study has a few
/// alternatives under one condition, and its journal has their values.
pub(super) fn read_percentiles(
    study: &RankedStudy<'_>,
    journal: &mut Journal,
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
    let names = PERCENTILES.map(|percent| Some(format!("{family}.p{percent}")));
    let mut means = Vec::new();
    for &member in members {
        let mut runs = Vec::new();
        for replication in 1..=replications[member.variation] {
            let unit = WorkUnit { variation: member.variation as u32, replication };
            let rows = journal.named_values(unit, &names)?;
            runs.extend(rows.into_iter().skip(member.policy).step_by(plan.policies.len()));
        }
        let mut estimates = Vec::new();
        for column in 0..names.len() {
            let moments: Moments = runs.iter().filter_map(|run| run[column]).collect();
            let Some(estimate) = mean_from_moments(&moments, DEFAULT_CONFIDENCE) else {
                return Ok(None);
            };
            estimates.push(estimate);
        }
        means.push((member, estimates));
    }
    Ok(Some(TimePercentiles { metric, means }))
}
