//! Checks whether the lines or channels of a site are enough, and finds how many each situation needs.

use super::{Answer, PlanSearch};
use crate::analysis::error::{AnalysisError, invalid};
use crate::experiment::capacity::resource::SizedResource;
use crate::experiment::capacity::{CapacityRequest, PlanRuns, plan_capacity_reporting};
use crate::ordering::StableSort as _;
use crate::record::capacity::{Assessment, SituationKind};
use crate::record::sizing::TargetVerdict;
use crate::scenario::{Axis, Scenario, unquote};

impl PlanSearch<'_> {
    pub(super) fn capacity(
        &self,
        resource: &SizedResource,
        source: PlanRuns<'_, AnalysisError>,
    ) -> Result<Answer, AnalysisError> {
        let plan = plan_capacity_reporting(
            &self.capacity_request(resource)?,
            source,
            &mut |assessment| {
                if let Some(verdict) = early_verdict(&self.site.scenario, resource, assessment)
                    .filter(|_| !self.is_saved && !self.is_brief)
                {
                    self.analysis.store.monitor.message("", &verdict);
                }
            },
        )?;
        // The first situation is the baseline.
        if plan.situations[0].expected_faxes <= 0.0 {
            return Err(AnalysisError::vacuous(
                "the scenario has no traffic, so there is nothing to size",
            ));
        }
        Ok(Answer::Capacity(Box::new(plan)))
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
        let mut situations = self.requirements.kinds(loaded)?;
        if let Some(factor) = loaded.scenario.busy_day_factor() {
            situations.insert(1, (SituationKind::BusyDay(factor), situations[0].1.clone()));
        }
        let candidates = axis.map(candidate_counts).transpose()?.unwrap_or_default();
        let request = CapacityRequest::with_builder(
            self.requirements,
            loaded,
            resource.clone(),
            situations,
            self.limit,
        )?;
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

/// With fewer faxes in a run, the whole answer follows at once.
const MIN_FAXES: f64 = 1_000.0;

/// Says whether the `resource` that `scenario` has is enough, according to `assessment`.
fn early_verdict(
    scenario: &Scenario,
    resource: &SizedResource,
    assessment: &Assessment,
) -> Option<String> {
    if scenario.simulated_faxes() < MIN_FAXES || assessment.is_vacuous() {
        return None;
    }
    let (count, noun) = (resource.capacity(scenario), resource.noun());
    let per_server = if resource.server_count() > 1 { " per server" } else { "" };
    let subject = match resource {
        SizedResource::Trunks(_) => "the channels of the trunks are".to_owned(),
        _ if count == 1 => format!("1 {}{per_server} is", noun.trim_end_matches('s')),
        _ => format!("{count} {noun}{per_server} are"),
    };
    let verdict = match assessment.verdict {
        TargetVerdict::Yes => "enough",
        TargetVerdict::No => "not enough",
        TargetVerdict::Undecided => "borderline",
    };
    Some(format!("In the baseline, {subject} {verdict}. Searching for the minimum..."))
}
