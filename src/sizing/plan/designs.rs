//! `faxsim plan` with several `--choose` options, with equipment prices, or with further
//! situations for a key other than lines or channels: lists the minimal
//! designs that meet the targets in all situations, or the cheapest ones.

use super::{Answer, Plan, PlanSearch, with_free_settings};
use crate::analysis::error::{AnalysisError, invalid};
use crate::base::ordering::StableSort as _;
use crate::record::sizing::TargetVerdict;
use crate::scenario::{Axis, unquote};
use crate::sizing::capacity::PlanRuns;
use crate::sizing::capacity::candidates::Candidates;
use crate::sizing::capacity::designs::DesignRequest;
use crate::sizing::results::designs::EquipmentPrices;

/// The most designs in one search. Few are simulated, but the search keeps track of all.
const MAX_DESIGNS: usize = 100_000;

impl PlanSearch<'_> {
    /// Searches the combinations of the values of the axes.
    pub(super) fn designs(
        &self,
        source: PlanRuns<'_, AnalysisError>,
    ) -> Result<Plan, AnalysisError> {
        let prices = self.equipment_prices();
        let mut axes = self.axes.to_vec();
        axes.iter_mut().for_each(sort_numbers);
        check_axes(&axes)?;
        let candidates = Candidates { axes: &axes, ..self.candidates(None) };
        let request = DesignRequest { candidates, prices, limit: self.limit };
        request.validate::<AnalysisError>()?;
        let advice = self.first_steps(&candidates.present_situations())?;
        let found = request.search(source).map_err(|error| with_free_settings(error, &advice))?;
        let plan = request.plan_of(&found, source)?;
        let (_, baseline, _) = &plan.situations[0];
        if baseline
            .targets
            .iter()
            .all(|result| result.mean.is_none() && result.verdict != TargetVerdict::No)
        {
            let message = "no run produced a value for the targets, so there is nothing to size";
            return Err(AnalysisError::vacuous(message));
        }
        Ok(Plan::new(Answer::Designs(Box::new(plan)), advice))
    }

    /// Returns the prices of the command, completed by those of the file, if there are any.
    pub(super) fn equipment_prices(&self) -> Option<EquipmentPrices> {
        let given = self.request.equipment_prices.unwrap_or_default();
        let file = &self.site.scenario.design;
        let prices = EquipmentPrices {
            server: given.server.or(file.server_cost),
            line: given.line.or(file.line_cost),
            channel: given.channel.or(file.channel_cost),
        };
        (prices != EquipmentPrices::default()).then_some(prices)
    }
}

/// Sorts the values of `axis` and removes duplicates, if all are plain numbers. Other values stay
/// in the order given.
fn sort_numbers(axis: &mut Axis) {
    let number = |value: &String| unquote(value).parse::<f64>().ok();
    if axis.values.iter().all(|value| number(value).is_some()) {
        let key = |value: &String| number(value).unwrap_or_default();
        axis.values.stable_sort_by(|a, b| key(a).total_cmp(&key(b)));
        axis.values.dedup();
    }
}

fn check_axes(axes: &[Axis]) -> Result<(), AnalysisError> {
    if axes.is_empty() {
        return Err(invalid(
            "prices need designs to compare; add --choose for each value that may change, such as \
             --choose fax.count=2..6 --choose fax.lines=1..20",
        ));
    }
    for (index, Axis { path, .. }) in axes.iter().enumerate() {
        if axes[..index].iter().any(|earlier| earlier.path == *path) {
            return Err(invalid(format_args!("--choose {path} is given twice; keep one")));
        }
    }
    let designs = axes.iter().fold(1_usize, |count, axis| count.saturating_mul(axis.values.len()));
    if designs > MAX_DESIGNS {
        return Err(invalid(format_args!(
            "the --choose options make more than {MAX_DESIGNS} designs; narrow a range, or give it a \
             step as in 10..100:5"
        )));
    }
    Ok(())
}
