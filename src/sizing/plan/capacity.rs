//! Checks whether the lines or channels of a site are enough, and finds how many each situation needs.

use super::{Answer, Plan, PlanSearch, with_free_settings};
use crate::analysis::error::{AnalysisError, invalid};
use crate::base::ordering::StableSort as _;
use crate::scenario::{Axis, unquote};
use crate::sizing::capacity::resource::SizedResource;
use crate::sizing::capacity::{CapacityRequest, PlanRuns, plan_capacity};
use crate::sizing::results::capacity::SituationKind;

/// The usual runs of a size that nobody will buy, because a setting needs less.
const UNWANTED_SIZE_RUNS: u32 = 50;

impl PlanSearch<'_> {
    pub(super) fn capacity(
        &self,
        resource: &SizedResource,
        source: PlanRuns<'_, AnalysisError>,
    ) -> Result<Plan, AnalysisError> {
        let mut request = self.capacity_request(resource)?;
        let advice = self.first_steps(&request.situations)?;
        if advice.settings.is_some() {
            request.search_limit = Some(self.limit.rough(UNWANTED_SIZE_RUNS));
            request.sizes_remedies = false;
        }
        let plan =
            plan_capacity(&request, source).map_err(|error| with_free_settings(error, &advice))?;
        // The first situation is the baseline.
        if plan.situations[0].expected_faxes <= 0.0 {
            return Err(AnalysisError::vacuous(
                "the scenario has no traffic, so there is nothing to size",
            ));
        }
        Ok(Plan::new(Answer::Capacity(Box::new(plan)), advice))
    }

    pub(super) fn capacity_request(
        &self,
        resource: &SizedResource,
    ) -> Result<CapacityRequest, AnalysisError> {
        let (loaded, axis, prices) = (self.site, self.axes.first(), self.request.loss_prices);
        if let Some(axis) = axis.filter(|axis| prices.is_some() && axis.values.len() < 2) {
            return Err(invalid(format_args!(
                "--choose {}: costs need several values to compare",
                axis.path
            )));
        }
        if prices.is_some() && *resource == SizedResource::UnequalLines {
            return Err(invalid(format_args!(
                "--lost-fax-cost weighs one number of lines, but the servers differ; name one, as in --choose {}.lines=1..20",
                loaded.scenario.servers[0].name
            )));
        }
        let mut situations = self.requirements.situations(loaded)?;
        if let Some(factor) = loaded.scenario.busy_day_factor() {
            situations.insert(1, (SituationKind::BusyDay(factor), situations[0].1.clone()));
        }
        let candidates = axis.map(candidate_counts).transpose()?.unwrap_or_default();
        let request = CapacityRequest::new(loaded, resource.clone(), situations, self.limit)?;
        Ok(CapacityRequest {
            candidates,
            prices,
            wants_curves: self.request.wants_page,
            wants_headroom: !self.is_brief,
            sizes_remedies: !self.is_brief,
            ..request
        })
    }
}

/// Returns the candidate numbers of lines or channels, sorted and without duplicates.
fn candidate_counts(axis: &Axis) -> Result<Vec<u32>, AnalysisError> {
    let number = |value: &String| {
        let error =
            || invalid(format_args!("--choose {}: {value} is not a whole number", axis.path));
        unquote(value).parse::<u32>().map_err(|_| error())
    };
    let mut numbers = axis.values.iter().map(number).collect::<Result<Vec<_>, _>>()?;
    numbers.stable_sort();
    numbers.dedup();
    Ok(numbers)
}
