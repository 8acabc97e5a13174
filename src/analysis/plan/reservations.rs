//! Tests whether keeping lines or channels for callers saves a purchase, by repeating the search with them.

use super::designs::sort_numbers;
use super::purchases::{minimum, restricts_voice};
use super::{Answer, Plan, PlanSearch, ends_of};
use crate::analysis::error::AnalysisError;
use crate::experiment::design::path_of;
use crate::experiment::failover::proposal::{Remedy, RemedyList};
use crate::record::capacity::CapacityPlan;
use crate::record::sizing::TargetVerdict;
use crate::report::capacity::format_capacity;
use crate::report::failover::set_options;
use crate::scenario::{Axis, LoadedScenario};

/// Counts all lines and channels.
fn total_size(LoadedScenario { scenario, .. }: &LoadedScenario) -> u32 {
    let channels = scenario.trunks.iter().map(|trunk| trunk.channels);
    scenario.servers.iter().map(|server| server.lines).chain(channels).sum()
}

/// The full ones come first. They may leave too little for the batch, or need a purchase.
fn reservations(site: &LoadedScenario) -> Vec<Remedy> {
    let list = RemedyList::default();
    let mut remedies = list.reservations(site);
    remedies.extend(list.smaller_reservations(site));
    remedies
}

/// Returns the options of the whole design. Its `sizes` replace those that the remedy needs to be valid.
fn design_options(remedy: &Remedy, sizes: Vec<String>) -> Vec<String> {
    let mut options = remedy.set.clone();
    options.retain(|option| sizes.iter().all(|size| path_of(size) != path_of(option)));
    options.extend(sizes);
    options
}

fn describe(remedy: &Remedy, result: &str, options: &[String]) -> String {
    format!(
        "Batches take the lines that callers need. Remedy: {}. Then {result}: `{}`.",
        remedy.description,
        set_options(options)
    )
}

impl PlanSearch<'_> {
    /// Names the way of keeping lines or channels for callers that needs the least, if that is less than `needed`.
    pub(super) fn reservation(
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
        for remedy in reservations(self.site) {
            let site = &self.site.with_overrides(&remedy.set)?;
            let search = PlanSearch { site, ..*self };
            let is_free = |size| size <= plan.current && total_size(site) == total_size(self.site);
            if let Some(changed) = self.brief_plan(site)?
                && let Answer::Capacity(capacity) = &changed.answer
                && let Some(size) = minimum(&changed)
                && let size = if restricts_voice(site) { size.max(capacity.current) } else { size }
                && (size < least || is_free(size))
                && search.is_order_enough(&changed)?
            {
                let result = format!("{} are enough", format_capacity(capacity, size));
                let order = search.order(size, capacity.resource);
                let sizes = order.into_iter().map(|(_, option)| option).collect();
                let mut sentences =
                    vec![describe(&remedy, &result, &design_options(&remedy, sizes))];
                if is_free(size) {
                    return Ok(sentences.pop());
                }
                sentences.extend(search.describe_next_sizes(size, capacity.resource, true));
                (least, advice) = (size, Some(sentences.join(" ")));
            }
        }
        Ok(advice)
    }

    /// Like [`Self::reservation`], if no chosen values are enough, or only more than the site has.
    pub(super) fn reservation_for_choices(
        &self,
        plan: &Plan,
    ) -> Result<Option<String>, AnalysisError> {
        let (mut least, mut advice) = (u32::MAX, None);
        if let Some(values) = plan.minimum() {
            least = total_size(&self.site.with_overrides(&self.chosen_options(&values))?);
        }
        let chooses_reservation = self.axes.iter().any(|axis| axis.path.ends_with("incoming-only"));
        if least <= total_size(self.site) || chooses_reservation {
            return Ok(None);
        }
        let mut ranges = self.axes.to_vec();
        ranges.iter_mut().for_each(sort_numbers);
        let [_, last_values] = ends_of(&ranges);
        let largest = self.site.with_overrides(&last_values)?;
        for remedy in reservations(&largest) {
            let site = &largest.with_overrides(&remedy.set)?;
            let axes: Vec<_> = ranges.iter().map(|axis| valid_values(site, axis)).collect();
            // The search could take the channels that voice calls need, and no target would notice.
            let endangers_voice = restricts_voice(site) && !restricts_voice(self.site);
            if endangers_voice || axes.iter().any(|axis| axis.values.is_empty()) {
                continue;
            }
            let changed = PlanSearch { axes: &axes, ..*self }.brief_plan(site)?;
            if let Some(values) = changed.as_ref().and_then(Plan::minimum)
                && let options = design_options(&remedy, self.chosen_options(&values))
                && let Ok(design) = self.site.with_overrides(&options)
                && total_size(&design) < least
            {
                let result = "these options, in place of `--choose`, meet the targets";
                (least, advice) = (total_size(&design), Some(describe(&remedy, result, &options)));
            }
            if least <= total_size(self.site) {
                break;
            }
        }
        Ok(advice)
    }
}

/// Leaves out the values that are too small for the reservations of `site`.
fn valid_values(site: &LoadedScenario, Axis { path, values }: &Axis) -> Axis {
    let is_too_small = |value: &&String| site.with_overrides(&[format!("{path}={value}")]).is_err();
    Axis { path: path.clone(), values: values.iter().skip_while(is_too_small).cloned().collect() }
}
