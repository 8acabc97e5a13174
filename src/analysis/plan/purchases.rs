//! Advises on a number of lines or channels that cannot be bought, or that a free setting makes needless.

use super::{Answer, Plan, PlanRequest, PlanSearch};
use crate::analysis::error::AnalysisError;
use crate::experiment::capacity::resource::SizedResource;
use crate::experiment::failover::proposal::RemedyList;
use crate::ordering::CompactMap;
use crate::record::capacity::{CapacityPlan, SituationKind};
use crate::record::sizing::TargetVerdict;
use crate::report::capacity::format_capacity;
use crate::report::failover::set_options;
use crate::report::format::join_with_and;
use crate::scenario::LoadedScenario;

fn minimum(plan: &Plan) -> Option<u32> {
    plan.minimum()?[0].parse().ok()
}

/// Counts all lines and channels.
fn total_size(LoadedScenario { scenario, .. }: &LoadedScenario) -> u32 {
    let channels = scenario.trunks.iter().map(|trunk| trunk.channels);
    scenario.servers.iter().map(|server| server.lines).chain(channels).sum()
}

/// Returns whether some channels are closed to voice calls. A smaller trunk would then be at their expense.
fn restricts_voice(LoadedScenario { scenario, .. }: &LoadedScenario) -> bool {
    scenario.trunks.iter().any(|trunk| trunk.incoming_only > 0 && trunk.peak_other_erlangs() > 0.0)
}

impl PlanSearch<'_> {
    /// There is none for the values of `--choose`, which are the user's.
    pub(super) fn add_purchase_advice(&self, plan: &mut Plan) -> Result<(), AnalysisError> {
        let (Answer::Capacity(capacity), []) = (&plan.answer, self.axes) else { return Ok(()) };
        let (is_order_enough, mut advice) = (self.is_order_enough(plan)?, Vec::new());
        if let Some(needed) = minimum(plan).or(capacity.situations[0].needed.min_sufficient) {
            advice = self.describe_next_sizes(needed, capacity.resource, is_order_enough);
            advice.extend(
                self.describe_undecided_size(capacity, needed).filter(|_| !advice.is_empty()),
            );
        }
        advice.extend(self.reservation(capacity, minimum(plan).filter(|_| is_order_enough))?);
        if let Answer::Capacity(capacity) = &mut plan.answer {
            capacity.purchase_advice = advice;
            let caveats = self.purchase_caveats(capacity);
            capacity.caveats.extend(caveats);
        }
        Ok(())
    }

    fn purchase_caveats(&self, capacity: &CapacityPlan) -> Vec<String> {
        let mut warnings = Vec::new();
        if restricts_voice(self.site) {
            warnings.push("Voice calls cannot use the channels in `incoming-only`, and no target counts them, so they may need channels that faxes can spare.".to_owned());
        }
        let has_remedy = capacity.situations.iter().any(|situation| situation.remedy.is_some());
        if has_remedy && self.site.design.sizes.is_some() {
            warnings.push("Numbers for a further bottleneck ignore `sizes`; `faxsim failover --propose` keeps to them in all parts.".to_owned());
        }
        warnings
    }

    fn describe_next_sizes(&self, needed: u32, resource: &str, are_enough: bool) -> Vec<String> {
        let mut sentences = Vec::new();
        for (next, names) in &self.next_sizes(needed) {
            let advice = match next {
                None => {
                    "no listed size is enough, so add a part, as `faxsim failover --propose` does"
                        .to_owned()
                }
                Some(next) if are_enough => format!("the next size is {next}"),
                Some(next) => {
                    format!("the next size, {next}, misses a target, although it is larger")
                }
            };
            sentences.push(format!(
                "{needed} {resource} cannot be bought for {}: {advice}.",
                join_with_and(names)
            ));
        }
        sentences
    }

    /// Names a size below `needed` that can be bought, and that no situation has ruled out.
    fn describe_undecided_size(&self, plan: &CapacityPlan, needed: u32) -> Option<String> {
        let required = plan
            .situations
            .iter()
            .filter(|situation| !matches!(situation.kind, SituationKind::BusyDay(_)));
        let least = required.filter_map(|situation| Some(situation.needed.range()?[0])).max()?;
        let parts = self.sized_parts();
        let is_for_sale = |&size: &u32| {
            parts.iter().all(|&(part, present)| {
                present >= size || self.next_size(part, present, size) == Some(size)
            })
        };
        let size = (least..needed).rfind(is_for_sale)?;
        Some(format!(
            "{} may be enough; increase --replications before you order.",
            format_capacity(plan, size)
        ))
    }

    /// Returns the brief plan of a changed `site`.
    fn plan_of(&self, site: &LoadedScenario) -> Result<Option<Plan>, AnalysisError> {
        let request = &PlanRequest { wants_page: false, loss_prices: None, ..self.request.clone() };
        let search = PlanSearch { site, request, is_brief: true, ..*self };
        let Ok(resource) = SizedResource::from_scenario(&site.scenario) else { return Ok(None) };
        Ok(Some(Plan::new(search.capacity(&resource, &mut &self.analysis.store)?)))
    }

    /// Runs the next listed sizes, because more channels can let a batch take more lines from callers.
    fn is_order_enough(&self, plan: &Plan) -> Result<bool, AnalysisError> {
        let (Answer::Capacity(capacity), Some(needed)) = (&plan.answer, minimum(plan)) else {
            return Ok(true);
        };
        let (key, mut set) = (capacity.resource, Vec::new());
        let section = if key == "lines" { "servers" } else { "trunks" };
        // Parts without a list get just what is needed.
        for (part, present) in
            self.sized_parts().into_iter().filter(|(_, present)| *present < needed)
        {
            let size = self.next_size(part, present, needed).unwrap_or(needed);
            set.push((size, format!("{section}.{part}.{key}={size}")));
        }
        if set.iter().all(|(size, _)| *size == needed) {
            return Ok(true);
        }
        let options: Vec<_> = set.into_iter().map(|(_, option)| option).collect();
        let Some(Plan { answer: Answer::Capacity(ordered), .. }) =
            self.plan_of(&self.site.with_overrides(&options)?)?
        else {
            return Ok(true);
        };
        let mut required = ordered
            .situations
            .iter()
            .filter(|situation| !matches!(situation.kind, SituationKind::BusyDay(_)));
        Ok(required.all(|situation| situation.at_current_capacity.verdict != TargetVerdict::No))
    }

    /// Names the way of keeping lines or channels for callers that needs the least, if that is less than `needed`.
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
        let (mut least, mut advice) = (needed.unwrap_or(u32::MAX), None);
        let list = RemedyList::default();
        // The full ones may leave too little for the batch, or need a purchase.
        for remedy in
            list.reservations(self.site).iter().chain(&list.smaller_reservations(self.site))
        {
            let site = &self.site.with_overrides(&remedy.set)?;
            let search = PlanSearch { site, ..*self };
            let is_free = |size| size <= plan.current && total_size(site) == total_size(self.site);
            if let Some(changed) = self.plan_of(site)?
                && let Answer::Capacity(capacity) = &changed.answer
                && let Some(size) = minimum(&changed)
                && let size = if restricts_voice(site) { size.max(capacity.current) } else { size }
                && (size < least || is_free(size))
                && search.is_order_enough(&changed)?
            {
                let mut sentences = vec![format!(
                    "Batches take the lines that callers need. Remedy: {}. Then {} are enough: `{}`.",
                    remedy.description,
                    format_capacity(capacity, size),
                    set_options(&remedy.set)
                )];
                if is_free(size) {
                    return Ok(sentences.pop());
                }
                sentences.extend(search.describe_next_sizes(size, capacity.resource, true));
                (least, advice) = (size, Some(sentences.join(" ")));
            }
        }
        Ok(advice)
    }

    /// Returns the name and present size of each part of the kind that is sized.
    fn sized_parts(&self) -> Vec<(&String, u32)> {
        let scenario = &self.site.scenario;
        match SizedResource::from_scenario(scenario) {
            Ok(SizedResource::Lines(_)) => {
                scenario.servers.iter().map(|server| (&server.name, server.lines)).collect()
            }
            Ok(_) => scenario.trunks.iter().map(|trunk| (&trunk.name, trunk.channels)).collect(),
            Err(_) => Vec::new(),
        }
    }

    /// Returns the least size from `needed` on that `part` has or can be bought in.
    fn next_size(&self, part: &str, present: u32, needed: u32) -> Option<u32> {
        let Some(listed) = self.site.listed_sizes(part) else { return Some(needed) };
        listed.iter().copied().chain([present]).filter(|&size| size >= needed).min()
    }

    /// Groups the parts that cannot have the `needed` size by their next one.
    fn next_sizes(&self, needed: u32) -> CompactMap<Option<u32>, Vec<String>> {
        let (parts, mut names) = (self.sized_parts(), CompactMap::<_, Vec<_>>::new());
        let smallest = parts.iter().map(|&(_, present)| present).min();
        for (part, present) in parts {
            let next = self.next_size(part, present, needed);
            // A larger trunk keeps its size in the search.
            if next != Some(needed) && (present < needed || Some(present) == smallest) {
                names.entry(next).or_default().push(part.clone());
            }
        }
        names
    }
}
