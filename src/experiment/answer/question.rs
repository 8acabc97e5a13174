//! The input of capacity planning: the resource to size, the situations, and the limits of the search.

use super::formula;
use super::situations::has_rate;
use super::supply::Supply;
use super::trial::{Situation, Trial};
use crate::experiment::Source;
use crate::experiment::busy_hour::busy_hour;
use crate::experiment::criteria::{Check, Targets};
use crate::experiment::design::load;
use crate::experiment::sampling::Sample;
use crate::record::capacity::{CapacityPlan, Prices, SituationKind, SituationResult};
use crate::scenario::busy_hour::busy_periods;
use crate::scenario::{Arrivals, Scenario, Traffic};

/// What is asked.
#[derive(Clone, Debug)]
pub(crate) struct Question {
    /// What is to be enough.
    pub(crate) supply: Supply,
    /// In which situations; the first is the baseline.
    pub(crate) situations: Vec<Situation>,
    /// The numbers that it may be, in ascending order; any where there are none.
    pub(crate) numbers: Vec<u32>,
    /// What is to cost least.
    pub(crate) prices: Option<Prices>,
    /// How many runs to make with each number, at most.
    pub(crate) most: u32,
    /// Whether curves over other numbers are wanted.
    pub(crate) curves: bool,
    /// Whether other things than that number are varied, to find headroom and to size remedies.
    pub(crate) explores: bool,
}

impl Question {
    /// Whether so much is enough in these situations, each with what has to hold.
    pub(crate) fn new(
        source: Source<'_>,
        set: &[String],
        usual: &Scenario,
        supply: Supply,
        situations: Vec<(SituationKind, Targets)>,
        most: u32,
    ) -> Result<Self, String> {
        let situation = |(kind, targets): (SituationKind, Targets)| {
            let (scenario, supply) = if let SituationKind::Overrides(more) = &kind {
                let set = set.iter().chain(more).cloned().collect();
                let changed = load(source, set).map_err(|problem| problem.to_string())?;
                let supply = supply.of_changed(usual, &changed)?;
                (changed, supply)
            } else {
                (usual.clone(), supply.clone())
            };
            Situation::new(kind, scenario, &targets, Some(supply))
        };
        let mut situations =
            situations.into_iter().map(situation).collect::<Result<Vec<_>, _>>()?;
        let first = &mut situations[0];
        if let Some(metric) = busy_calls_metric(first) {
            first.criteria.probe(&metric, None);
        }
        let (numbers, prices) = (Vec::new(), None);
        Ok(Self { supply, situations, numbers, prices, most, curves: true, explores: true })
    }

    /// The present number of lines or channels.
    pub(super) fn have(&self) -> u32 {
        self.supply.have(self.situations[0].scenario())
    }

    /// These findings, with what the scenario says itself. `present` is the first situation's trial of the present number.
    pub(super) fn answer(
        &self,
        situations: Vec<SituationResult>,
        present: &Trial<'_>,
    ) -> CapacityPlan {
        let first = &self.situations[0];
        let usual = first.scenario();
        let hear_busy = busy_calls_metric(first).and_then(|metric| {
            let value = first
                .criteria
                .probes
                .iter()
                .position(|it| it.metric == metric && it.window.is_none())?;
            let check = Check { target: 0, value, weight: None, offered: None };
            let mut runs = present.sampled.runs(0).iter().map(AsRef::as_ref);
            Some((metric, Sample::new(&check, &mut runs).above(0.0).mean()?))
        });
        let hour = busy_hour(usual);
        let active = || usual.traffic.iter().filter(|it| it.active);
        let is_listed = |it: &Traffic| matches!(it.arrivals, Arrivals::At { .. });
        let has_busy_time = hour.ratio > 1.05 && !active().any(is_listed);
        CapacityPlan {
            resource: self.supply.noun(),
            servers: self.supply.servers(),
            current: self.have(),
            formula: formula::formula(usual, &self.supply, &first.criteria.claims, &situations[0]),
            situations,
            busy_hours: if has_busy_time { busy_periods(usual) } else { Vec::new() },
            has_constant_rate: active().all(has_rate) && hour.ratio <= 1.05,
            start: usual.start.since_monday(),
            days: usual.measured_window().length().as_secs_f64() / 86_400.0,
            end: usual.measured_window().until,
            shown_day_start: first.day,
            call_blocking: hear_busy,
            costs: None,
        }
    }
}

/// The metric of calls that get a busy signal, if a target is about faxes and callers redial.
fn busy_calls_metric(situation: &Situation) -> Option<String> {
    situation
        .criteria
        .claims
        .iter()
        .find_map(|claim| situation.scenario().busy_signal_metric(&claim.measure))
}
