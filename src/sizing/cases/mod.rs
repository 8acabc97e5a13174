//! Expands what the user asks for into cases: scenarios in which targets must hold. Every command
//! that sizes a site or ranks its failures gets its outages here.
//!
//! - `requirements` lists the situations (operating conditions) with their targets, and
//!   `situations` parses their descriptions.
//! - `parts` chooses what fails, and `times` when, with the help of `work_peaks` and `backlogs`.
//! - `moved_numbers` finds what an outage asks of the carriers.
//! - `batches` relaxes the targets of batches.
//! - `evaluation` judges a design by its `criteria`, partly from the short runs of `excerpts`.

mod backlogs;
mod batches;
pub(crate) mod criteria;
mod error;
pub(crate) mod evaluation;
pub(crate) mod excerpts;
mod moved_numbers;
pub(crate) mod outage_windows;
mod parts;
mod requirements;
pub(crate) mod situations;
pub(crate) mod times;
mod work_peaks;

pub(crate) use self::batches::RelaxedBatches;
use self::criteria::Period;
pub(crate) use self::error::CaseError;
pub(crate) use self::moved_numbers::moved_numbers;
pub(crate) use self::requirements::{Requirements, add_voice_targets};
pub(crate) use self::work_peaks::WorkPeaks;
use crate::analysis::experiment::outage::Outage;
use crate::base::ids::Part;
use crate::base::ordering::CompactSet;
use crate::scenario::limits::MAX_LOAD;
use crate::scenario::{Arrivals, LoadedScenario, MetricClaim, NetworkGraph, Scenario, Traffic};
use crate::sizing::results::capacity::{OutageSpec, SituationKind};

/// One scenario of a situation. For example, "server down" has one case for each server.
#[derive(Clone, Debug)]
pub(crate) struct Case {
    pub(crate) scenario: Scenario,
    /// The outage that has been added to the scenario, if any.
    pub(crate) outage: Option<Outage>,
}

impl Case {
    pub(crate) fn failed_parts(&self) -> &[Part] {
        self.outage.as_ref().map_or(&[], |outage| &outage.parts)
    }
}

/// Returns the part of a run in which the targets of a situation of this `kind` must hold.
pub(crate) fn period_of(kind: &SituationKind) -> Period {
    kind.outage().map_or(Period::WholeRun, |outage| Period::Outage(outage.window))
}

/// Returns the design that the `--set` options in `set` make of `loaded`.
pub(crate) fn changed_design(
    loaded: &LoadedScenario,
    set: &[String],
) -> Result<LoadedScenario, CaseError> {
    let changed = loaded.with_overrides(set)?;
    match changed.added_server_without_trunk(&loaded.scenario) {
        Some(name) => Err(CaseError::ServerWithoutTrunk(name.to_owned())),
        None => Ok(changed),
    }
}

/// Returns whether `traffic` has an arrival rate that can be scaled.
pub(crate) const fn has_rate(traffic: &Traffic) -> bool {
    matches!(traffic.arrivals, Arrivals::Poisson { .. })
}

fn scale_batch(traffic: &mut Traffic, factor: f64) -> Result<(), CaseError> {
    if traffic.scale_batches(factor) {
        return Ok(());
    }
    Err(match traffic.arrivals {
        Arrivals::Log(_) => CaseError::UnscalableLog(traffic.name.clone()),
        _ => CaseError::UnscalableTraffic(traffic.name.clone()),
    })
}

/// Returns the first of each set of `cases` that differ only in names, and then the others.
pub(crate) fn split_identical(
    cases: Vec<Case>,
    loaded: &LoadedScenario,
    targets: &[MetricClaim],
) -> [Vec<Case>; 2] {
    let scenario = &loaded.scenario;
    // The graph knows neither the scenario's own incidents nor the targets.
    if cases.len() < 2 || scenario.has_incidents() {
        return [cases, Vec::new()];
    }
    let graph = NetworkGraph::new(loaded);
    let is_name =
        |word: &str| graph.has_node(word) || scenario.traffic.iter().any(|it| it.name == word);
    if targets.iter().any(|target| target.measure.split('.').any(is_name)) {
        return [cases, Vec::new()];
    }
    let mut known = CompactSet::new();
    let is_new = |case: &Case| known.insert(graph.describe_failure(case.failed_parts(), scenario));
    <[_; 2]>::from(cases.into_iter().partition(is_new))
}

/// Returns the cases of a situation: one for each set of parts that can fail in it, or else a
/// single case. `scenario` must already have the situation's overrides.
pub(crate) fn expand(kind: &SituationKind, mut scenario: Scenario) -> Result<Vec<Case>, CaseError> {
    for change in kind.changes() {
        let SituationKind::HigherLoad(factor) = change else { continue };
        for traffic in
            scenario.traffic.iter_mut().filter(|traffic| traffic.active && !has_rate(traffic))
        {
            scale_batch(traffic, *factor)?;
        }
        scenario.load *= factor;
        if scenario.load > MAX_LOAD {
            return Err(CaseError::TooMuchLoad);
        }
    }
    let Some(OutageSpec { part: subject, at, duration, .. }) = kind.outage() else {
        return Ok(vec![Case { scenario, outage: None }]);
    };
    let mut cases = Vec::new();
    for parts in parts::failure_sets(subject, &scenario)? {
        let outage = Outage::new(&scenario, parts, *at, *duration);
        let mut scenario = scenario.clone();
        outage.add_to(&mut scenario);
        cases.push(Case { scenario, outage: Some(outage) });
    }
    Ok(cases)
}
