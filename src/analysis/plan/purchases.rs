//! Advises on a number of lines or channels that cannot be bought.

use super::{Answer, Plan, PlanSearch};
use crate::analysis::error::AnalysisError;
use crate::experiment::capacity::resource::SizedResource;
use crate::ordering::CompactMap;
use crate::record::capacity::{CapacityPlan, SituationKind};
use crate::record::sizing::TargetVerdict;
use crate::report::capacity::format_capacity;
use crate::report::format::join_with_and;
use crate::scenario::LoadedScenario;

pub(super) fn minimum(plan: &Plan) -> Option<u32> {
    plan.minimum()?[0].parse().ok()
}

/// Returns whether some channels are closed to voice calls. A smaller trunk would then be at their expense.
pub(super) fn restricts_voice(LoadedScenario { scenario, .. }: &LoadedScenario) -> bool {
    scenario.trunks.iter().any(|trunk| trunk.incoming_only > 0 && trunk.peak_other_erlangs() > 0.0)
}

impl PlanSearch<'_> {
    /// The values of `--choose` are the user's, so listed sizes do not apply to them.
    pub(super) fn add_purchase_advice(&self, plan: &mut Plan) -> Result<(), AnalysisError> {
        let (Answer::Capacity(capacity), []) = (&plan.answer, self.axes) else {
            let advice = self.reservation_for_choices(plan)?;
            plan.answer.set_purchase_advice(Vec::from_iter(advice));
            return Ok(());
        };
        let (is_order_enough, mut advice) = (self.is_order_enough(plan)?, Vec::new());
        if let Some(needed) = minimum(plan).or(capacity.situations[0].needed.min_sufficient) {
            advice = self.describe_next_sizes(needed, capacity.resource, is_order_enough);
            advice.extend(
                self.describe_undecided_size(capacity, needed).filter(|_| !advice.is_empty()),
            );
        }
        advice.extend(self.reservation(capacity, minimum(plan).filter(|_| is_order_enough))?);
        plan.answer.set_purchase_advice(advice);
        if let Answer::Capacity(capacity) = &mut plan.answer {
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

    pub(super) fn describe_next_sizes(
        &self,
        needed: u32,
        resource: &str,
        are_enough: bool,
    ) -> Vec<String> {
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

    /// Returns the size to buy for each part that has less than `needed` of `key`, with its option.
    /// Parts without a list get just what is needed.
    pub(super) fn order(&self, needed: u32, key: &str) -> Vec<(u32, String)> {
        let section = if key == "lines" { "servers" } else { "trunks" };
        let mut order = Vec::new();
        for (part, present) in self.sized_parts() {
            if present < needed {
                let size = self.next_size(part, present, needed).unwrap_or(needed);
                order.push((size, format!("{section}.{part}.{key}={size}")));
            }
        }
        order
    }

    /// Runs the next listed sizes, because more channels can let a batch take more lines from callers.
    pub(super) fn is_order_enough(&self, plan: &Plan) -> Result<bool, AnalysisError> {
        let (Answer::Capacity(capacity), Some(needed)) = (&plan.answer, minimum(plan)) else {
            return Ok(true);
        };
        let set = self.order(needed, capacity.resource);
        if set.iter().all(|(size, _)| *size == needed) {
            return Ok(true);
        }
        let options: Vec<_> = set.into_iter().map(|(_, option)| option).collect();
        let Some(Plan { answer: Answer::Capacity(ordered), .. }) =
            self.brief_plan(&self.site.with_overrides(&options)?)?
        else {
            return Ok(true);
        };
        let mut required = ordered
            .situations
            .iter()
            .filter(|situation| !matches!(situation.kind, SituationKind::BusyDay(_)));
        Ok(required.all(|situation| situation.at_current_capacity.verdict != TargetVerdict::No))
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
