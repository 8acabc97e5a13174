//! Warns of a number of lines or channels that cannot be bought, or that a free setting makes needless.

use super::{Answer, Plan, PlanRequest, PlanSearch};
use crate::analysis::error::AnalysisError;
use crate::experiment::capacity::resource::SizedResource;
use crate::experiment::failover::proposal::RemedyList;
use crate::ordering::CompactMap;
use crate::record::capacity::CapacityPlan;
use crate::record::sizing::TargetVerdict;
use crate::report::capacity::format_capacity;
use crate::report::failover::set_options;
use crate::report::format::join_with_and;

fn minimum(plan: &Plan) -> Option<u32> {
    plan.minimum()?[0].parse().ok()
}

impl PlanSearch<'_> {
    /// There are none for the values of `--choose`, which are the user's.
    pub(super) fn purchase_warnings(&self, plan: &Plan) -> Result<Vec<String>, AnalysisError> {
        let (Answer::Capacity(capacity), []) = (&plan.answer, self.axes) else {
            return Ok(Vec::new());
        };
        let mut warnings = Vec::from_iter(self.reservation(capacity, minimum(plan))?);
        if let Some(needed) = minimum(plan).or(capacity.situations[0].needed.min_sufficient) {
            warnings.extend(self.next_sizes(needed));
        }
        Ok(warnings)
    }

    /// Names the first way of keeping lines or channels for callers with which fewer than `needed` are enough.
    fn reservation(
        &self,
        plan: &CapacityPlan,
        needed: Option<u32>,
    ) -> Result<Option<String>, AnalysisError> {
        if plan
            .situations
            .iter()
            .all(|situation| situation.at_current_capacity.verdict != TargetVerdict::No)
        {
            return Ok(None);
        }
        let request = &PlanRequest { wants_page: false, loss_prices: None, ..self.request.clone() };
        for remedy in RemedyList::default().reservations(self.site) {
            let site = &self.site.with_overrides(&remedy.set)?;
            let search = PlanSearch { site, request, is_brief: true, ..*self };
            let Ok(resource) = SizedResource::from_scenario(&site.scenario) else { continue };
            let changed = Plan::new(search.capacity(&resource, &mut &self.analysis.store)?);
            if let Answer::Capacity(capacity) = &changed.answer
                && let Some(size) =
                    minimum(&changed).filter(|&size| size < needed.unwrap_or(u32::MAX))
            {
                return Ok(Some(format!(
                    "Batches take the lines that callers need. With {}, {} are enough: `{}`.",
                    remedy.description,
                    format_capacity(capacity, size),
                    set_options(&remedy.set)
                )));
            }
        }
        Ok(None)
    }

    /// Names the next listed size of the parts for which `needed` is neither that nor their present one.
    fn next_sizes(&self, needed: u32) -> Vec<String> {
        let scenario = &self.site.scenario;
        let Ok(resource) = SizedResource::from_scenario(scenario) else { return Vec::new() };
        let parts: Vec<_> = match &resource {
            SizedResource::Lines(_) => {
                scenario.servers.iter().map(|server| (&server.name, server.lines)).collect()
            }
            _ => scenario.trunks.iter().map(|trunk| (&trunk.name, trunk.channels)).collect(),
        };
        let mut names = CompactMap::<_, Vec<_>>::new();
        for (part, present) in parts {
            let Some(listed) = self.site.listed_sizes(part) else { continue };
            let next = listed.iter().copied().chain([present]).filter(|&size| size >= needed).min();
            // A larger trunk keeps its size in the search.
            if next != Some(needed) && (present < needed || present == resource.capacity(scenario))
            {
                names.entry(next).or_default().push(part.clone());
            }
        }
        let mut warnings = Vec::new();
        for (next, names) in &names {
            let advice = next.map_or_else(
                || {
                    "no listed size is enough, so add a part, as `faxsim failover --propose` does"
                        .to_owned()
                },
                |next| format!("the next size is {next}"),
            );
            warnings.push(format!(
                "{needed} {} cannot be bought for {}: {advice}.",
                resource.noun(),
                join_with_and(names)
            ));
        }
        warnings
    }
}
