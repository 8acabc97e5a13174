//! Finds the number of lines or channels with the lowest total cost. An extra line pays off as long
//! as the faxes that it saves are worth more than its price. Each line saves fewer faxes than the
//! previous one, so the first that does not pay off marks the optimum.

use super::candidates::CandidateError;
use super::effort::MIN_REPORTED_RUNS;
use super::judging::PlanJudge;
use super::resource::SizedResource;
use crate::analysis::experiment::outage::Outage;
use crate::base::statistics::moments::Moments;
use crate::record::sizing::TargetVerdict;
use crate::sizing::capacity::formula::has_redials;
use crate::sizing::capacity::search::Search;
use crate::sizing::results::capacity::{CostAnalysis, CostEstimate, Prices};
use crate::sizing::results::plan::Condition;

impl<E: From<CandidateError>> PlanJudge<'_, '_, E> {
    /// Finds the cheapest number of `resource` for the scenario as written.
    pub(crate) fn optimise_costs(
        &mut self,
        resource: &SizedResource,
        prices: Prices,
    ) -> Result<CostAnalysis, E> {
        let scenario = &self.candidates.loaded.scenario;
        let mut candidates = self.candidates.axes[0].sizes();
        let present = resource.capacity(scenario);
        if let Err(position) = candidates.binary_search(&present) {
            candidates.insert(position, present);
        }
        let measured_length = scenario.length.saturating_sub(scenario.warm_up);
        // Converts a count per run to a count per price period.
        let runs_per_period = prices.period.as_secs_f64() / measured_length.as_secs_f64();
        let capacity_cost = |capacity: u32| prices.per_line * f64::from(resource.total(capacity));
        let noun = resource.noun();
        // Search for the first index at which the step to the next capacity does not pay off. The
        // last candidate has no next capacity, so it is left out. With a single candidate, the loop
        // does not run at all.
        let steps = candidates.len().saturating_sub(1).max(1);
        // Savings are rare and skewed, so count every try of the bisection as a test of its own.
        let mut search =
            Search::new(steps, self.limit.usual).with_checks(2 * steps.ilog2() as usize + 3);
        let mut most_runs = self.limit.usual.min(MIN_REPORTED_RUNS);
        while let (Some(index), Some(_)) = (search.next(), candidates.get(1)) {
            let capacity = candidates[index];
            let next_capacity = candidates[index + 1];
            let progress = match search.best_so_far().map(|index| candidates[index]) {
                Some(enough) => format!("more than {enough} {noun} do not pay off"),
                None => "costs".to_owned(),
            };
            let mut is_enough = TargetVerdict::Undecided;
            for run_count in search.checkpoints() {
                most_runs = most_runs.max(run_count);
                let lost_now = self.lost_faxes(capacity, run_count, &progress)?;
                let lost_with_next = self.lost_faxes(next_capacity, run_count, &progress)?;
                let savings = lost_now
                    .iter()
                    .zip(&lost_with_next)
                    .map(|(current, next)| (current - next) * prices.per_lost_fax);
                let net_gain: Moments = savings
                    .map(|saving| {
                        saving * runs_per_period
                            - (capacity_cost(next_capacity) - capacity_cost(capacity))
                    })
                    .collect();
                // The capacity is enough if the net gain of the next one is significantly negative.
                is_enough = search.evaluate(&net_gain, true);
                if is_enough != TargetVerdict::Undecided {
                    break;
                }
            }
            search.record(index, is_enough);
        }
        let cheapest = search.answer().map(|index| candidates[index]);
        let inconclusive =
            cheapest.map_or_else(Vec::new, |_| candidates[search.undecided()].to_vec());
        let cheapest_or_last_index =
            candidates.iter().position(|it| Some(*it) == cheapest).unwrap_or(candidates.len() - 1);
        // List the cheapest capacity, the inconclusive ones below it, and two more on each side.
        let listed_range = cheapest_or_last_index.saturating_sub(inconclusive.len() + 2)
            ..(cheapest_or_last_index + 3).min(candidates.len());
        let mut rows = Vec::new();
        for &capacity in &candidates[listed_range] {
            let lost = self.lost_faxes(capacity, most_runs, "costs")?;
            let lost_per_period = runs_per_period * lost.iter().sum::<f64>() / lost.len() as f64;
            rows.push(CostEstimate {
                capacity,
                capacity_cost: capacity_cost(capacity),
                lost_faxes: lost_per_period,
                loss_cost: lost_per_period * prices.per_lost_fax,
            });
        }
        let callers_redial = scenario.traffic.iter().any(has_redials);
        Ok(CostAnalysis {
            prices,
            cheapest,
            undecided: inconclusive,
            by_capacity: rows,
            callers_redial,
        })
    }

    /// Returns the number of faxes lost in each of so many `runs` of the scenario as written, at `capacity`.
    fn lost_faxes(&mut self, capacity: u32, runs: u32, progress: &str) -> Result<Vec<f64>, E> {
        let design = self.candidates.axes[0].options(&capacity.to_string());
        let situation = &self.situations(&design, Condition::AsWritten)?[0];
        let no_outage = Outage::of_nothing(situation.scenario().measured_window());
        Ok(situation.undelivered_faxes(&[no_outage], runs, self.source, progress)?.remove(0))
    }
}
