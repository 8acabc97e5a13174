//! The number of lines or channels that costs least: one more is worth its price for as long as it saves faxes that would
//! cost more. Each saves fewer than the one before it, so that the first which isn't worth it ends the search.

use super::formula::dials_again;
use super::planner::Planner;
use super::trial::SHOWN;
use crate::experiment::sizing::Search;
use crate::record::capacity::{CostAnalysis, CostEstimate, Counter, Prices, SituationKind};
use crate::record::sizing::TargetVerdict;
use crate::statistics::moments::Moments;

impl<E> Planner<'_, '_, E> {
    /// The cheapest number in the usual situation.
    pub(super) fn costs(&mut self, prices: Prices) -> Result<CostAnalysis, E> {
        let scenario = self.question.situations[0].scenario();
        let supply = &self.question.supply;
        let numbers = self.numbers(&SituationKind::Baseline);
        let shown = scenario.length.saturating_sub(scenario.warm_up);
        // So many times what a run shows is what prices are for.
        let runs = prices.period.as_secs_f64() / shown.as_secs_f64();
        let lines = |number: u32| prices.per_line * f64::from(number * supply.servers());
        let noun = supply.noun();
        let mut search = Search::new(numbers.len().saturating_sub(1).max(1), self.question.most);
        while let (Some(at), Some(_)) = (search.next(), numbers.get(1)) {
            let [number, more] = [numbers[at], numbers[at + 1]];
            let known = match search.answer_so_far().map(|at| numbers[at]) {
                Some(enough) => format!("more than {enough} {noun} do not pay off"),
                None => "costs".to_owned(),
            };
            let mut met = TargetVerdict::Undecided;
            for look in search.looks() {
                let [with, with_more] =
                    [self.lost(number, look, &known)?, self.lost(more, look, &known)?];
                let saved = with
                    .iter()
                    .zip(&with_more)
                    .map(|(with, more)| (with - more) * prices.per_lost_fax);
                let above: Moments =
                    saved.map(|saved| saved * runs - (lines(more) - lines(number))).collect();
                met = search.judge(&above, true);
                if met != TargetVerdict::Undecided {
                    break;
                }
            }
            search.tried(at, met);
        }
        let cheapest = search.answer().map(|at| numbers[at]);
        let perhaps = cheapest.map_or_else(Vec::new, |_| numbers[search.undecided()].to_vec());
        let told = numbers.iter().position(|it| Some(*it) == cheapest).unwrap_or(numbers.len() - 1);
        let beside = told.saturating_sub(perhaps.len() + 2)..(told + 3).min(numbers.len());
        let mut of = Vec::new();
        for &number in &numbers[beside] {
            let lost = self.lost(number, self.question.most.min(SHOWN), "costs")?;
            let faxes = runs * lost.iter().sum::<f64>() / lost.len() as f64;
            of.push(CostEstimate {
                capacity: number,
                capacity_price: lines(number),
                lost_faxes: faxes,
                loss_price: faxes * prices.per_lost_fax,
            });
        }
        let dial_again = scenario.traffic.iter().any(dials_again);
        Ok(CostAnalysis {
            prices,
            cheapest,
            undecided: perhaps,
            by_capacity: of,
            callers_redial: dial_again,
        })
    }

    /// Faxes that are lost with so many, in each of so many runs or more.
    fn lost(&mut self, number: u32, times: u32, known: &str) -> Result<Vec<f64>, E> {
        let (trial, runs) = self.trial(0, number);
        trial.extend_all(times, runs, known)?;
        Ok(trial.sampled.runs(0).iter().map(|seen| seen.counts.get(Counter::Undelivered)).collect())
    }
}
