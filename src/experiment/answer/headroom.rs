//! How far the volume of faxes, their pages and the length of calls can change before a verdict does.

use super::situations::has_rate;
use super::trial::{Runs, Situation, Trial};
use crate::engine::Distribution;
use crate::experiment::sizing::Search;
use crate::record::capacity::{Headroom, PlanningInput, SituationKind};
use crate::record::sizing::TargetVerdict;
use crate::scenario::Scenario;

/// Runs with an input changed, at most.
const MAX_RUNS: u32 = 50;

/// The headroom of one case of a situation with so many `faxes`, whose verdict is `met`. For the baseline it is that of every input,
/// and also if the targets are missed. For an outage it is that of the volume.
pub(super) fn headroom<E>(
    (situation, case): (&Situation, usize),
    (met, faxes): (TargetVerdict, f64),
    max_runs: u32,
    runs: Runs<'_, E>,
) -> Result<Vec<Headroom>, E> {
    let inputs: &[PlanningInput] = match (&situation.kind, met) {
        (SituationKind::Baseline, TargetVerdict::Yes | TargetVerdict::No) => {
            &[PlanningInput::Faxes, PlanningInput::Pages, PlanningInput::CallTime]
        }
        (SituationKind::Outage(_), TargetVerdict::Yes) => &[PlanningInput::Faxes],
        _ => &[],
    };
    // In tenths, from the hardest on.
    let tenths = if met == TargetVerdict::Yes { 10..=30 } else { 1..=9 };
    let factors: Vec<f64> = tenths.rev().map(|tenths| f64::from(tenths) / 10.0).collect();
    let mut all = Vec::new();
    for &what in inputs {
        let Some(is) = present_value(what, situation.scenario(), faxes) else { continue };
        let checks = situation.criteria.checks.len();
        let mut search = Search::new(factors.len(), MAX_RUNS.min(max_runs)).with_questions(checks);
        if met == TargetVerdict::Yes {
            search.tried(factors.len() - 1, TargetVerdict::Yes);
        }
        while let Some(at) = search.next() {
            let mut trial =
                Trial::of_cases(situation, case..case + 1, &|it| scale(what, factors[at], it));
            search.tried(at, trial.decide(&search, runs, "headroom")?);
        }
        let missed_at = search.undecided().start.checked_sub(1).map(|at| factors[at]);
        let missed_at = missed_at.or((met == TargetVerdict::No).then_some(1.0));
        all.extend(search.answer().map(|at| Headroom {
            input: what,
            current: is,
            met_at: factors[at],
            missed_at,
        }));
    }
    Ok(all)
}

/// The configured value of an input; `None` if it has none, or several different ones.
fn present_value(what: PlanningInput, scenario: &Scenario, faxes: f64) -> Option<f64> {
    let documents = scenario.documents.iter().map(|document| &document.spec);
    match what {
        PlanningInput::Faxes => {
            scenario.traffic.iter().filter(|it| it.active).all(has_rate).then_some(faxes)
        }
        PlanningInput::Pages => one(documents.map(|it| match (&it.holding_time, &it.count) {
            (None, Some(count)) => scaled(count, 1.0).map(|_| count.mean()),
            _ => None,
        })),
        PlanningInput::CallTime => one(documents.map(|it| {
            let time = it.holding_time.as_ref()?;
            scaled(time, 1.0).map(|_| time.mean())
        })),
    }
}

/// Multiplies an input.
fn scale(what: PlanningInput, factor: f64, scenario: &mut Scenario) {
    let change = |distribution: &mut Option<Distribution>| {
        *distribution = distribution.as_ref().and_then(|it| scaled(it, factor));
    };
    match what {
        PlanningInput::Faxes => scenario.load *= factor,
        PlanningInput::Pages => {
            scenario.documents.iter_mut().for_each(|it| change(&mut it.spec.count))
        }
        PlanningInput::CallTime => {
            scenario.documents.iter_mut().for_each(|it| change(&mut it.spec.holding_time));
        }
    }
}

/// The value that all have, if there is one.
fn one(mut values: impl Iterator<Item = Option<f64>>) -> Option<f64> {
    let first = values.next()??;
    values.all(|value| value == Some(first)).then_some(first)
}

/// The same law with another mean, where that makes sense.
fn scaled(of: &Distribution, factor: f64) -> Option<Distribution> {
    let mut scaled = of.clone();
    match &mut scaled {
        Distribution::Constant(value) => *value *= factor,
        Distribution::Exponential { mean }
        | Distribution::Erlang { mean, .. }
        | Distribution::Hyperexponential { mean, .. }
        | Distribution::Lognormal { mean, .. }
        | Distribution::Weibull { mean, .. } => *mean *= factor,
        Distribution::Geometric { mean } => *mean = (*mean * factor).max(1.0),
        Distribution::Uniform { low, high } => {
            *low *= factor;
            *high *= factor;
        }
        Distribution::Empirical { .. } => return None,
    }
    Some(scaled)
}
