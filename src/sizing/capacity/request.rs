//! The input of capacity planning: the resource to size, the situations (operating conditions such
//! as the baseline, growth or an outage), and the limits of the search.

use super::resource::SizedResource;
use super::trial::{Situation, Trial};
use crate::scenario::traffic_load::profile::LoadProfile;
use crate::scenario::{LoadedScenario, Scenario};
use crate::sizing::capacity::formula;
use crate::sizing::cases::criteria::Targets;
use crate::sizing::cases::evaluation::RunLimit;
use crate::sizing::cases::{CaseError, changed_design, has_rate};
use crate::sizing::results::capacity::{CapacityPlan, Prices, SituationKind, SituationResult};

/// A capacity planning problem.
#[derive(Clone, Debug)]
pub(crate) struct CapacityRequest {
    /// The lines or channels to size.
    pub(crate) resource: SizedResource,
    /// The situations to evaluate. The first is the baseline.
    pub(crate) situations: Vec<Situation>,
    /// The capacities to consider, in ascending order. If empty, the planner chooses a range.
    pub(crate) candidates: Vec<u32>,
    /// If set, the planner also finds the cheapest capacity.
    pub(crate) prices: Option<Prices>,
    /// Maximum runs for each capacity.
    pub(crate) limit: RunLimit,
    /// Replaces `limit` for the capacities between the current and the largest one.
    pub(crate) search_limit: Option<RunLimit>,
    /// Whether to compute curves: the metric that limits the capacity, at several capacities.
    pub(crate) wants_curves: bool,
    /// Whether to find how far the volume and the length of faxes can grow.
    pub(crate) wants_headroom: bool,
    /// Whether to find how much of another resource would relieve a bottleneck.
    pub(crate) sizes_remedies: bool,
}

impl CapacityRequest {
    /// Creates a request to size `resource` in `situations`, each with its own targets.
    pub(crate) fn new(
        loaded: &LoadedScenario,
        resource: SizedResource,
        situations: Vec<(SituationKind, Targets)>,
        limit: RunLimit,
    ) -> Result<Self, CaseError> {
        let baseline = &loaded.scenario;
        let build_situation = |(kind, targets): (SituationKind, Targets)| {
            let changed = kind.overrides().map(|it| changed_design(loaded, it)).transpose()?;
            let own = changed.as_ref().unwrap_or(loaded);
            let resource = resource.for_changed_scenario(baseline, &own.scenario)?;
            Situation::with_distinct_cases(kind, own, &targets, Some(resource))
        };
        let mut situations =
            situations.into_iter().map(build_situation).collect::<Result<Vec<_>, _>>()?;
        situations[0].observe_busy_calls();
        let (candidates, prices) = (Vec::new(), None);
        Ok(Self {
            resource,
            situations,
            candidates,
            prices,
            limit,
            search_limit: None,
            wants_curves: true,
            wants_headroom: true,
            sizes_remedies: true,
        })
    }

    /// Returns the number of lines or channels in the baseline scenario.
    pub(super) fn current_capacity(&self) -> u32 {
        self.resource.capacity(self.situations[0].scenario())
    }

    /// Builds the plan from the results of the `situations` and facts about the scenario. `trial`
    /// holds the runs of the first situation at the current capacity.
    pub(super) fn build_answer(
        &self,
        situations: Vec<SituationResult>,
        trial: &Trial<'_>,
    ) -> CapacityPlan {
        let baseline_situation = &self.situations[0];
        let baseline = baseline_situation.scenario();
        let call_blocking = baseline_situation.busy_calls_metric().and_then(|metric| {
            let mut criteria = baseline_situation.criteria.clone();
            let check = criteria.observe(&metric, None);
            Some((metric, criteria.estimate(&check, trial.evaluator.runs(0)).value()?))
        });
        let profile = LoadProfile::of_site(baseline);
        let has_peak =
            profile.has_peak() && !baseline.active_traffic().any(formula::has_fixed_times);
        let trunks = match &self.resource {
            SizedResource::Trunks(trunks) => trunks.clone(),
            _ => Vec::new(),
        };
        let sized_part = match &self.resource {
            SizedResource::Lines(sized) if sized.len() == 1 && baseline.servers.len() > 1 => {
                Some(baseline.servers[sized[0]].name.clone())
            }
            SizedResource::Channels(trunk) if baseline.trunks.len() > 1 => {
                Some(baseline.trunks[*trunk].name.clone())
            }
            _ => None,
        };
        // No formula covers the overflow between trunks.
        let has_unequal_servers = self.resource == SizedResource::UnequalLines;
        let formula = (trunks.is_empty() && !has_unequal_servers).then(|| {
            let claims = &baseline_situation.criteria.claims;
            formula::analytic_estimate(baseline, &self.resource, claims, &situations[0])
        });
        let mut caveats = Scenario::warnings_of(&[baseline]);
        caveats.extend(super::outage_notes(&self.situations));
        let mut assessments = situations.iter().map(|it| &it.at_current_capacity);
        caveats.extend(assessments.find_map(|it| super::dead_trunk_note(baseline, it)));
        CapacityPlan {
            resource: self.resource.noun(),
            sized_part,
            trunks,
            servers: self.resource.server_count(),
            current: self.current_capacity(),
            formula: formula.flatten(),
            situations,
            busy_hours: if has_peak { profile.heaviest_periods() } else { Vec::new() },
            has_constant_rate: baseline.active_traffic().all(has_rate)
                && profile.fax_peak_ratio() <= 1.05,
            start: baseline.start.since_monday(),
            days: baseline.measured_window().length().as_secs_f64() / 86_400.0,
            end: baseline.measured_window().until,
            shown_day_start: baseline_situation.day_start,
            call_blocking,
            costs: None,
            busy_day_factor: baseline.busy_day_factor(),
            caveats,
            changes: Vec::new(),
            equipment: baseline.equipment(),
            has_unequal_servers,
            by_part: None,
        }
    }
}
