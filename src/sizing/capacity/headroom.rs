//! Estimates the headroom: how far the fax volume, page count and call duration can grow before a
//! target is missed, or how far they must shrink before all targets are met.

use super::candidates::CandidateError;
use super::judging::PlanJudge;
use super::staffing::Staffing;
use super::trial::{PlanRuns, Situation, Trial};
use super::{effort, guided_search};
use crate::base::engine::Distribution;
use crate::base::ordering::CompactMap;
use crate::record::sizing::TargetVerdict;
use crate::scenario::{Arrivals, Scenario};
use crate::sizing::capacity::search::Search;
use crate::sizing::cases::evaluation::{Judge, RunLimit};
use crate::sizing::cases::has_rate;
use crate::sizing::results::capacity::{Assessment, Headroom, PlanningInput};
use crate::sizing::results::plan::Row;

/// The rough share of a call that its pages take. It only decides where a search starts.
const PAGE_SHARE: f64 = 0.7;
const MAX_FIRST_FACTOR: f64 = 2.0;

impl<E: From<CandidateError>> PlanJudge<'_, '_, E> {
    /// Finds the headroom of the site as it is for some `inputs`, in the worst case of `row`. They are varied upwards
    /// if the targets are met, and downwards if they are missed.
    pub(crate) fn headroom(
        &mut self,
        row: &Row,
        inputs: &[PlanningInput],
    ) -> Result<Vec<Headroom>, E> {
        let Some(now) = row.now.as_ref().filter(|now| now.verdict != TargetVerdict::Undecided)
        else {
            return Ok(Vec::new());
        };
        let situation = self.candidates.situation_like(&[], row.condition, &now.kind)?;
        let case =
            (0..situation.cases.len()).find(|&case| situation.failed_part(case) == now.failed_part);
        let growth = self.likely_growth(row, now).unwrap_or(1.0);
        find_headroom((&situation, case.unwrap_or(0)), now, growth, inputs, self.limit, self.source)
    }

    fn likely_growth(&self, row: &Row, now: &Assessment) -> Option<f64> {
        let resource = self.candidates.resource?;
        let needed = row.needed.as_ref()?.enough.as_ref()?.parse().ok()?;
        let staffing = Staffing::new(now.peak_use()[0], resource.total(needed).into())?;
        Some(staffing.growth_for(resource.total_in(&self.candidates.loaded.scenario).into()))
    }
}

/// The search starts where the load is `likely_growth` times the current one.
fn find_headroom<E>(
    (situation, case): (&Situation, usize),
    &Assessment { verdict, expected_faxes, .. }: &Assessment,
    likely_growth: f64,
    inputs: &[PlanningInput],
    limit: RunLimit,
    source: PlanRuns<'_, E>,
) -> Result<Vec<Headroom>, E> {
    // Scale factors in steps of 0.1, from the heaviest load to the lightest.
    let tenths = if verdict == TargetVerdict::Yes { 10..=30 } else { 1..=9 };
    let factors: Vec<f64> = tenths.rev().map(|tenths| f64::from(tenths) / 10.0).collect();
    let judge = Judge::rough(limit.rough(effort::headroom_runs(situation.scenario())));
    let mut results = Vec::new();
    for &input in inputs {
        let Some(current) = current_value(input, situation.scenario(), expected_faxes) else {
            continue;
        };
        let mut search = Search::among(factors.len());
        let guess = match input {
            PlanningInput::Pages => 1.0 + (likely_growth - 1.0) / PAGE_SHARE,
            PlanningInput::Faxes | PlanningInput::CallTime => likely_growth,
        };
        // Runs far beyond the limit can be very slow, and the guess knows only of lines.
        let guess = guess.min(MAX_FIRST_FACTOR);
        let start = factors.partition_point(|factor| *factor > guess + 0.05).min(factors.len() - 1);
        if verdict == TargetVerdict::Yes {
            // The last factor is 1, which is already known to meet the targets.
            search.record(factors.len() - 1, TargetVerdict::Yes);
        }
        let mut trials = CompactMap::new();
        let search = guided_search::run(&search, start, &mut |index, pass, _| {
            let scale = |scenario: &mut Scenario| scale_input(input, factors[index], scenario);
            let new_trial = || Trial::for_cases(situation, case..case + 1, judge, &scale);
            trials.entry(index).or_insert_with(new_trial).evaluate(pass, source, "headroom")
        })?;
        let applied = |index: usize| applied_factor(input, factors[index], situation.scenario());
        let missed_at = search.last_miss().map(applied);
        let missed_at = missed_at.or((verdict == TargetVerdict::No).then_some(1.0));
        results.extend(search.answer().map(|index| Headroom {
            input,
            current,
            met_at: applied(index),
            missed_at,
        }));
    }
    Ok(results)
}

/// Returns the current value of `input`; `None` if it cannot be scaled or differs between the
/// scenario's documents.
fn current_value(input: PlanningInput, scenario: &Scenario, expected_faxes: f64) -> Option<f64> {
    let documents = scenario.documents.iter().map(|document| &document.spec);
    match input {
        PlanningInput::Faxes => {
            scenario.traffic.iter().filter(|it| it.active).all(has_rate).then_some(expected_faxes)
        }
        _ if is_logged(input, scenario) => None,
        PlanningInput::Pages => {
            common_value(documents.map(|it| match (&it.holding_time, &it.count) {
                (None, Some(count)) => parametric_mean(count),
                _ => None,
            }))
        }
        PlanningInput::CallTime => {
            common_value(documents.map(|it| parametric_mean(it.holding_time.as_ref()?)))
        }
    }
}

/// Returns the mean of `distribution`, unless it is a list of observed values.
fn parametric_mean(distribution: &Distribution) -> Option<f64> {
    (!matches!(distribution, Distribution::Empirical { .. })).then(|| distribution.mean())
}

/// Returns whether a replayed fax takes `input` from its log, and so ignores that of its document.
fn is_logged(input: PlanningInput, scenario: &Scenario) -> bool {
    let mut rows = scenario.active_traffic().flat_map(|source| match &source.arrivals {
        Arrivals::Log(replay) => &replay.rows[..],
        _ => &[],
    });
    rows.any(|row| row.call_time.is_some() || input == PlanningInput::Pages && row.pages.is_some())
}

/// Returns the factor by which [`scale_input`] really changes `input`, in the document that ends up
/// shortest. A fax has whole pages, and at least one.
fn applied_factor(input: PlanningInput, factor: f64, scenario: &Scenario) -> f64 {
    if input != PlanningInput::Pages {
        return factor;
    }
    let counts = scenario.documents.iter().filter_map(|document| document.spec.count.as_ref());
    let factors = counts.map(|count| match count {
        Distribution::Constant(pages) => (pages * factor).round().max(1.0) / pages.round().max(1.0),
        count => factor.max(1.0 / count.mean().max(1.0)),
    });
    factors.reduce(f64::min).unwrap_or(factor)
}

/// Multiplies `input` in `scenario` by `factor`.
fn scale_input(input: PlanningInput, factor: f64, scenario: &mut Scenario) {
    let scale = |distribution: &mut Option<Distribution>| {
        *distribution = distribution.as_ref().map(|it| it.scaled(factor));
    };
    match input {
        PlanningInput::Faxes => scenario.load *= factor,
        PlanningInput::Pages => {
            scenario.documents.iter_mut().for_each(|it| scale(&mut it.spec.count));
        }
        PlanningInput::CallTime => {
            scenario.documents.iter_mut().for_each(|it| scale(&mut it.spec.holding_time));
        }
    }
}

/// Returns the value if all `values` are present and equal.
fn common_value(mut values: impl Iterator<Item = Option<f64>>) -> Option<f64> {
    let first = values.next()??;
    values.all(|value| value == Some(first)).then_some(first)
}
