//! Computes the downtime of a year from the probabilities of the fault states.
//!
//! A standby or a health check acts only after a delay, so the service also depends on the age of
//! each failure. Given that a part is down, that age is exponential like its repair time, unless
//! repairs wait for a crew. `takeovers` adds what the ages do not capture.

use super::chain::{FaultChain, StateProbabilities};
use crate::base::units::{Span, Time};
use crate::simulation::{Served, ServiceModel, is_service_down};
use crate::sizing::results::year::{PartShare, YEAR, YearlyDowntime};

/// A combination of ages that is less likely than this is counted with the older ones.
const MIN_PROBABILITY: f64 = 1e-13;

/// A process that is down, and the time since it failed.
pub(super) type AgedFault = (usize, Span);

/// The ages that the computation tells apart, as ascending lower bounds. `None` if the distribution
/// of the ages is unknown, so that all failures count as old.
pub(super) struct AgeClasses(Option<Vec<Span>>);

impl AgeClasses {
    pub(super) fn new(chain: &FaultChain, model: &ServiceModel) -> Self {
        Self((!chain.lacks_crews()).then(|| model.delays()))
    }

    /// Returns the age that stands for the class of `age`.
    pub(super) fn of(&self, age: Span) -> Span {
        let Some(delays) = &self.0 else { return Span::MAX };
        delays.iter().copied().rfind(|&delay| delay <= age).unwrap_or(Span::ZERO)
    }

    /// Returns the first time after `now` at which a failure from `since` changes its class.
    pub(super) fn next_change(&self, since: Time, now: Time) -> Option<Time> {
        self.0.iter().flatten().map(|&delay| since + delay).find(|&at| at > now)
    }
}

/// Returns the traffic that gets through despite `faults`.
pub(super) fn served(
    chain: &FaultChain,
    model: &ServiceModel,
    faults: impl Iterator<Item = AgedFault> + Clone,
) -> Served {
    let parts_of = |(process, age): AgedFault| {
        chain.processes[process].parts.iter().map(move |&part| (part, age))
    };
    let hung_parts = chain.hung_parts(faults.clone().map(|(process, _)| process));
    model.served_after(&faults.flat_map(parts_of).collect::<Vec<_>>(), &hung_parts)
}

/// Returns the downtime, and sets the failures and downtime in each process's entry of `shares`.
pub(super) fn compute(
    chain: &FaultChain,
    model: &ServiceModel,
    probabilities: &StateProbabilities,
    shares: &mut [PartShare],
) -> YearlyDowntime {
    let mut total = YearlyDowntime {
        by_direction: model.served(&[]).map(|served| served.map(|_| 0.0)),
        unexamined: probabilities.unexamined * YEAR,
        ..YearlyDowntime::default()
    };
    let classes = AgeClasses::new(chain, model);
    for (state, probability) in &probabilities.states {
        for process in chain.working(state) {
            shares[process].failures += probability * chain.processes[process].failure_rate * YEAR;
        }
        for (faults, probability) in split_by_age(chain, state.down(), *probability, &classes) {
            let served = served(chain, model, faults.iter().copied());
            let seconds = probability * YEAR;
            add(&mut total, model, served, seconds);
            if is_service_down(served) {
                blame(chain, model, &faults, seconds, shares);
            }
        }
    }
    total
}

/// Adds `seconds` in which `served` gets through to `total`.
pub(super) fn add(total: &mut YearlyDowntime, model: &ServiceModel, served: Served, seconds: f64) {
    total.weighted += model.cut_off(served) * seconds;
    total.any += if is_service_down(served) { seconds } else { 0.0 };
    for (downtime, served) in total.by_direction.iter_mut().zip(served) {
        *downtime = downtime.map(|it| if served == Some(0.0) { it + seconds } else { it });
    }
}

/// Divides `seconds` of downtime among those of `faults` that are to blame.
pub(super) fn blame(
    chain: &FaultChain,
    model: &ServiceModel,
    faults: &[AgedFault],
    seconds: f64,
    shares: &mut [PartShare],
) {
    let culprits = culprits(chain, model, faults);
    for &process in &culprits {
        shares[process].downtime += seconds / culprits.len() as f64;
    }
}

/// Divides a state's `probability` among the combinations of its faults' ages.
fn split_by_age(
    chain: &FaultChain,
    down: impl Iterator<Item = usize>,
    probability: f64,
    classes: &AgeClasses,
) -> Vec<(Vec<AgedFault>, f64)> {
    let Some(delays) = &classes.0 else {
        return vec![(down.map(|process| (process, Span::MAX)).collect(), probability)];
    };
    let mut cases: Vec<(Vec<AgedFault>, f64)> = vec![(Vec::new(), probability)];
    for process in down {
        let rate = chain.processes[process].repair_rate;
        let older_than = |age: Span| libm::exp(-rate * age.as_secs_f64());
        for (faults, probability) in std::mem::take(&mut cases) {
            let with_age = |age| [&faults[..], &[(process, age)]].concat();
            let mut age = Span::ZERO;
            let mut remaining = probability;
            for &delay in delays {
                let younger = probability * (older_than(age) - older_than(delay));
                if younger >= MIN_PROBABILITY {
                    cases.push((with_age(age), younger));
                    remaining -= younger;
                }
                age = delay;
            }
            cases.push((with_age(age), remaining));
        }
    }
    cases
}

/// Returns the processes that share the blame for a service outage: those whose repair would end
/// it, or else those that would cause it on their own, or else all.
fn culprits(chain: &FaultChain, model: &ServiceModel, faults: &[AgedFault]) -> Vec<usize> {
    let is_down_with = |keep: &dyn Fn(usize) -> bool| {
        is_service_down(served(chain, model, faults.iter().copied().filter(|it| keep(it.0))))
    };
    let select = |test: &dyn Fn(usize) -> bool| {
        let selected: Vec<_> = faults.iter().map(|it| it.0).filter(|&it| test(it)).collect();
        (!selected.is_empty()).then_some(selected)
    };
    select(&|process| !is_down_with(&|it| it != process))
        .or_else(|| select(&|process| is_down_with(&|it| it == process)))
        .or_else(|| select(&|_| true))
        .unwrap_or_default()
}
