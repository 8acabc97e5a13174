//! Finds the number of lines or channels that each situation needs.

use std::collections::BTreeMap;

use super::headroom::headroom;
use super::question::Question;
use super::remedy;
use super::trial::{Runs, Situation, Trial};
use crate::record::capacity::{
    Assessment, Bottleneck, Remedy, RequiredCapacity, SituationKind, SituationResult,
};
use crate::record::sizing::TargetVerdict;
use crate::scenario::{Scenario, Traffic};

/// Runs of each number on a curve, at least.
pub(super) const DRAWN: u32 = 10;
/// Numbers on a curve, about.
const POINTS: u32 = 12;
/// The largest recommendation, as a multiple of the present number.
const MAX_FACTOR: u32 = 4;
/// The largest recommendation.
const MAX_NUMBER: u32 = 10_000;

pub(super) struct Planner<'q, 'r, E> {
    pub(super) question: &'q Question,
    /// The present number.
    pub(super) have: u32,
    /// By situation and number.
    trials: BTreeMap<(usize, u32), Trial<'q>>,
    runs: Runs<'r, E>,
}

impl<'q, 'r, E> Planner<'q, 'r, E> {
    pub(super) fn new(question: &'q Question, runs: Runs<'r, E>) -> Self {
        Self { question, have: question.have(), trials: BTreeMap::new(), runs }
    }

    /// The trial of a situation with so many lines or channels, and the source of its runs.
    pub(super) fn trial(&mut self, situation: usize, number: u32) -> (&mut Trial<'q>, Runs<'_, E>) {
        let asked = &self.question.situations[situation];
        let supply = asked.supply.as_ref().expect("a question is about a supply");
        let new = || Trial::new(asked, &|scenario| supply.give(scenario, number));
        (self.trials.entry((situation, number)).or_insert_with(new), &mut *self.runs)
    }

    /// The numbers that it may be.
    pub(super) fn numbers(&self, kind: &SituationKind) -> Vec<u32> {
        let Question { numbers, supply, situations, .. } = self.question;
        let least = supply.least(situations[0].scenario());
        if numbers.is_empty() {
            let busier =
                if let SituationKind::HigherLoad(times) = kind { times.ceil() as u32 } else { 1 };
            let most =
                self.have.saturating_mul(MAX_FACTOR).saturating_mul(busier).max(self.have + 8);
            return (least..=most.min(MAX_NUMBER.max(self.have))).collect();
        }
        numbers.iter().copied().filter(|number| *number >= least).collect()
    }

    /// All findings of a situation.
    pub(super) fn situation(&mut self, index: usize) -> Result<SituationResult, E> {
        let (question, have) = (self.question, self.have);
        let situation = &question.situations[index];
        let (trial, runs) = self.trial(index, have);
        let present = trial.settle(
            question.most,
            runs,
            &format!("are {have} {} enough?", question.supply.noun()),
        )?;
        let worst_case = trial.sampled.worst_case();
        let mut found = SituationResult::of_present(situation, present, have);
        if found.present.is_vacuous() {
            return Ok(found);
        }
        found.needed = self.needed(index, found.present.met)?;
        let too_few = found.needed.max_insufficient.map(|number| &self.trials[&(index, number)]);
        let missed = too_few.and_then(|trial| trial.sampled.missed_target());
        found.limiting_target =
            missed.or_else(|| found.present.targets.iter().position(|it| it.applies)).unwrap_or(0);
        if found.needed.is_out_of_reach() {
            found.remedy = self.remedy(index, found.needed.max_tried, found.limiting_target)?;
        }
        if question.curves {
            found.curve = self.curve(index, &found)?;
        }
        if question.explores && found.remedy.is_none() {
            let present = (found.present.met, found.expected_faxes);
            found.headroom = headroom((situation, worst_case), present, question.most, self.runs)?;
        }
        Ok(found)
    }

    /// Searches below the present number if that is enough, and above it otherwise.
    fn needed(&mut self, index: usize, present: TargetVerdict) -> Result<RequiredCapacity, E> {
        let (question, have) = (self.question, self.have);
        let (situation, noun) = (&question.situations[index], question.supply.noun());
        let mut numbers = self.numbers(&situation.kind);
        numbers.retain(|&number| match present {
            TargetVerdict::Yes => number < have,
            TargetVerdict::No => number > have,
            TargetVerdict::Undecided => number != have,
        });
        numbers.push(have);
        numbers.sort_unstable();
        let mut search = situation.search(numbers.len(), question.most);
        while let Some(at) = search.next() {
            let few = search.undecided().start.checked_sub(1).map(|at| numbers[at]);
            let known = match (search.answer_so_far().map(|at| numbers[at]), few) {
                (None, _) => format!("how many {noun} are enough?"),
                (Some(enough), None) => format!("{enough} {noun} are enough"),
                (Some(enough), Some(few)) => format!("{enough} {noun} are enough, {few} are not"),
            };
            let (trial, runs) = self.trial(index, numbers[at]);
            let met =
                if numbers[at] == have { present } else { trial.decide(&search, runs, &known)? };
            search.tried(at, met);
        }
        let perhaps = search.undecided();
        let misses = perhaps.start.checked_sub(1).map(|at| numbers[at]);
        let misses = misses.or((present == TargetVerdict::No).then_some(have));
        let perhaps =
            numbers[perhaps].iter().copied().filter(|&number| Some(number) > misses).collect();
        Ok(RequiredCapacity {
            min_sufficient: search.answer().map(|at| numbers[at]),
            max_insufficient: misses,
            undecided: perhaps,
            max_tried: numbers[numbers.len() - 1],
        })
    }

    /// The remedy for a situation in which a target is missed even with `most`.
    fn remedy(&mut self, index: usize, most: u32, target: usize) -> Result<Option<Remedy>, E> {
        let question = self.question;
        let situation = &question.situations[index];
        let limit = remedy::limit(&self.trials[&(index, most)], target);
        let supply = situation.supply.as_ref().unwrap_or(&question.supply);
        let Some(limit) = limit.filter(|it| !remedy::is_supply(it, supply, situation.scenario()))
        else {
            return Ok(None);
        };
        let mut lifted = situation.clone();
        if limit == Bottleneck::NoFailover {
            lifted.cases.iter_mut().for_each(|case| case.scenario.failover = true);
        } else {
            lifted.supply = remedy::supply_for(&limit, situation.scenario());
        }
        let Some(supply) = lifted.supply.clone().filter(|_| question.explores) else {
            return Ok(Some(Remedy { bottleneck: limit, capacities: None, next: None }));
        };
        let numbers =
            if limit == Bottleneck::NoFailover { question.numbers.clone() } else { Vec::new() };
        let situations = vec![lifted];
        let question = Question {
            supply,
            situations,
            numbers,
            prices: None,
            curves: false,
            explores: false,
            ..*question
        };
        let mut planner = Planner::new(&question, &mut *self.runs);
        let SituationResult { needed, remedy, .. } = planner.situation(0)?;
        let next = remedy.map(|it| it.bottleneck).filter(|next| *next != limit);
        Ok(Some(Remedy { bottleneck: limit, capacities: Some((planner.have, needed)), next }))
    }

    /// The limiting target's metric at capacities around the required and the present one.
    fn curve(&mut self, index: usize, found: &SituationResult) -> Result<Vec<(u32, f64)>, E> {
        let (question, have) = (self.question, self.have);
        let needs = found.needed.min_sufficient.unwrap_or(have);
        let beside = (needs / 3).max(3);
        let low = needs
            .min(have)
            .saturating_sub(beside)
            .max(question.supply.least(question.situations[0].scenario()));
        let high = needs.max(have) + beside / 2;
        let step = (high - low).div_ceil(POINTS).max(1);
        let is_drawn = |it: &u32| (it - low).is_multiple_of(step) || [have, needs].contains(it);
        let mut curve = Vec::new();
        for number in (low..=high).filter(is_drawn) {
            let (trial, runs) = self.trial(index, number);
            trial.extend_all(DRAWN, runs, "chart")?;
            let worst = trial.sampled.worst_of(found.limiting_target);
            let mean = worst.and_then(|(case, check)| trial.sampled.moments(case, check).mean());
            curve.extend(mean.map(|mean| (number, mean)));
        }
        Ok(curve)
    }
}

impl SituationResult {
    /// The findings of a situation before other capacities are tried.
    pub(super) fn of_present(situation: &Situation, present: Assessment, have: u32) -> Self {
        Self {
            kind: situation.kind.clone(),
            present,
            needed: RequiredCapacity {
                min_sufficient: None,
                undecided: Vec::new(),
                max_insufficient: None,
                max_tried: have,
            },
            limiting_target: 0,
            curve: Vec::new(),
            remedy: None,
            headroom: Vec::new(),
            expected_faxes: expected_faxes(situation.scenario()),
        }
    }
}

/// Faxes that are expected after the warm-up.
fn expected_faxes(scenario: &Scenario) -> f64 {
    let active = scenario.traffic.iter().filter(|traffic| traffic.active);
    let (measured, until) = (scenario.measured_window(), |it: &Traffic, at| {
        it.expected_arrivals_until(scenario.load, at)
    });
    active.map(|traffic| until(traffic, measured.until) - until(traffic, measured.from)).sum()
}
