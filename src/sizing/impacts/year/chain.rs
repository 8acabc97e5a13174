//! The random faults of a scenario as a continuous-time Markov chain.
//!
//! Times to failure and to repair are exponential, and a fixed repair time counts as a mean. With enough repair crews the faults are
//! independent, and a state's probability is a product. Otherwise the balance equations are solved
//! by Gauss-Seidel iteration. Either way only the likeliest states are visited, as in the state
//! enumeration of Billinton and Allan, Reliability Evaluation of Engineering Systems (1992).

use std::collections::BinaryHeap;

use crate::base::ids::Part;
use crate::base::ordering::CompactMap;
use crate::scenario::{Fault, FaultSchedule, Scenario};
use crate::simulation::ServiceModel;
use crate::sizing::results::year::Obstacle;

/// States that are less likely than this, relative to the one without failures, are not visited.
const MIN_WEIGHT: f64 = 1e-14;
const MAX_STATES: usize = 30_000;
/// Limits the number of states times the number of faults, and so the time and memory.
const MAX_TRANSITIONS: usize = 1_000_000;
/// No downtime is given if the states that were not visited have a higher probability than this.
const MAX_UNEXAMINED: f64 = 0.01;
const MAX_SWEEPS: u32 = 5_000;
/// The iteration ends when no probability changes by more than this fraction.
const TOLERANCE: f64 = 1e-9;

/// A fault that recurs at random.
pub(super) struct FaultProcess {
    /// The name of its part or failure domain.
    pub(super) name: String,
    /// Its entries in the scenario's faults.
    pub(super) faults: Vec<Fault>,
    /// The parts that it takes out of service. None, for one that only slows a part.
    pub(super) parts: Vec<Part>,
    /// Those of them that hang, and so still get calls.
    hung: Vec<Part>,
    /// Failures per second of uptime.
    pub(super) failure_rate: f64,
    /// Repairs per second of repair work.
    pub(super) repair_rate: f64,
    needs_crew: bool,
}

/// The faults that are in effect, as indices of their processes.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct FaultState {
    /// Those under repair, in ascending order.
    pub(super) repairing: Vec<usize>,
    /// Those that wait for a crew, in order of failure.
    waiting: Vec<usize>,
}

impl FaultState {
    pub(super) fn down(&self) -> impl Iterator<Item = usize> + Clone {
        self.repairing.iter().chain(&self.waiting).copied()
    }

    fn start_repair(&mut self, process: usize) {
        self.repairing.insert(self.repairing.partition_point(|&it| it < process), process);
    }
}

/// The long-run probabilities of the states.
pub(super) struct StateProbabilities {
    /// The first state is the one without failures.
    pub(super) states: Vec<(FaultState, f64)>,
    /// The probability of all other states.
    pub(super) unexamined: f64,
}

impl StateProbabilities {
    pub(super) fn all_up(&self) -> f64 {
        self.states[0].1
    }
}

pub(super) struct FaultChain {
    pub(super) processes: Vec<FaultProcess>,
    /// `None` if no repair ever waits.
    crews: Option<usize>,
}

impl FaultChain {
    pub(super) fn new(scenario: &Scenario, model: &ServiceModel) -> Self {
        let all = &scenario.faults;
        let process = |index: usize| {
            let fault = &all[index];
            let faults = Fault::joint_range(all, index);
            let FaultSchedule::Random { mean_time_to_failure, repair } = fault.when else {
                return None;
            };
            let listed: Vec<_> = all[faults.clone()].iter().map(|it| it.part).collect();
            let mut parts: Vec<_> = listed.iter().copied().filter(|&it| model.has(it)).collect();
            if !fault.active || faults.start != index || parts.is_empty() {
                return None;
            }
            match fault.part {
                Part::Line(_) => parts = vec![fault.part; fault.lines as usize],
                _ if fault.slows_to.is_some() => parts.clear(),
                _ => {}
            }
            let faults = all[faults].to_vec();
            let hung: Vec<_> = faults.iter().filter_map(Fault::hung_part).collect();
            let mut domains = scenario.failure_domains.iter();
            let domain = domains.find(|it| listed.len() > 1 && it.parts == listed);
            Some(FaultProcess {
                name: domain
                    .map_or_else(|| scenario.component(fault.part).path(), |it| it.name.clone()),
                faults,
                parts,
                hung: hung.repeat(fault.lines as usize),
                failure_rate: 1.0 / mean_time_to_failure.as_secs_f64(),
                repair_rate: 1.0 / repair.mean().as_secs_f64(),
                needs_crew: !model.pauses_server(fault),
            })
        };
        let processes: Vec<_> = (0..all.len()).filter_map(process).collect();
        let repairs = processes.iter().filter(|it| it.needs_crew).count();
        let crews = scenario.repair_crews.map(|it| it as usize).filter(|&crews| crews < repairs);
        Self { processes, crews }
    }

    /// Returns whether a repair may have to wait for a crew.
    pub(super) const fn lacks_crews(&self) -> bool {
        self.crews.is_some()
    }

    /// Returns the parts that `processes` take out of service.
    pub(super) fn parts_of(&self, processes: impl Iterator<Item = usize>) -> Vec<Part> {
        processes.flat_map(|it| self.processes[it].parts.iter().copied()).collect()
    }

    /// Returns the lines and trunks that `processes` hang.
    pub(super) fn hung_parts(&self, processes: impl Iterator<Item = usize>) -> Vec<Part> {
        processes.flat_map(|process| self.processes[process].hung.iter().copied()).collect()
    }

    /// Returns the processes that can fail next.
    pub(super) fn working(&self, state: &FaultState) -> impl Iterator<Item = usize> + Clone {
        (0..self.processes.len()).filter(move |&process| state.down().all(|it| it != process))
    }

    /// Returns the rate at which some repair ends.
    pub(super) fn repair_rate(&self, state: &FaultState) -> f64 {
        state.repairing.iter().map(|&it| self.processes[it].repair_rate).sum()
    }

    pub(super) fn after_failure(&self, state: &FaultState, process: usize) -> FaultState {
        let busy = state.repairing.iter().filter(|&&it| self.processes[it].needs_crew).count();
        let mut next = state.clone();
        if self.processes[process].needs_crew && self.crews.is_some_and(|crews| busy >= crews) {
            next.waiting.push(process);
        } else {
            next.start_repair(process);
        }
        next
    }

    pub(super) fn after_repair(&self, state: &FaultState, process: usize) -> FaultState {
        let mut next = state.clone();
        next.repairing.retain(|&it| it != process);
        if self.processes[process].needs_crew && !next.waiting.is_empty() {
            let first = next.waiting.remove(0);
            next.start_repair(first);
        }
        next
    }

    /// Returns the odds that a process is down, if no repair waits.
    fn odds(&self, process: usize) -> f64 {
        self.processes[process].failure_rate / self.processes[process].repair_rate
    }

    pub(super) fn stationary_distribution(&self) -> Result<StateProbabilities, Obstacle> {
        let mut states = self.likeliest_states();
        let unexamined = if self.crews.is_some() {
            self.solve_balance_equations(&mut states)?
        } else {
            let processes = 0..self.processes.len();
            let all_up: f64 = processes.map(|it| 1.0 / (1.0 + self.odds(it))).product();
            for (_, weight) in &mut states {
                *weight *= all_up;
            }
            // Sum the small terms first. The difference from 1 would otherwise be rounding noise.
            (1.0 - states.iter().rev().map(|(_, probability)| probability).sum::<f64>()).max(0.0)
        };
        if unexamined <= MAX_UNEXAMINED {
            Ok(StateProbabilities { states, unexamined })
        } else {
            Err(Obstacle::TooManyFailures)
        }
    }

    /// Returns states with their weights, which are proportional to their probabilities if no
    /// repair waits, and a first guess otherwise.
    fn likeliest_states(&self) -> Vec<(FaultState, f64)> {
        let limit = MAX_STATES.min(MAX_TRANSITIONS / self.processes.len()).max(1);
        let mut visited = CompactMap::new();
        // Positive floating-point numbers are ordered like their bits.
        let mut frontier = BinaryHeap::from([(1.0_f64.to_bits(), FaultState::default())]);
        while visited.len() < limit
            && let Some((bits, state)) = frontier.pop()
        {
            if visited.contains_key(&state) {
                continue;
            }
            for process in self.working(&state) {
                let next = self.after_failure(&state, process);
                // A fault that waits stays down for as long as the repairs ahead of it take.
                let waiting_odds = self.processes[process].failure_rate / self.repair_rate(&next);
                let is_waiting = next.waiting.len() > state.waiting.len();
                let odds = self.odds(process).max(if is_waiting { waiting_odds } else { 0.0 });
                let weight = f64::from_bits(bits) * odds;
                if weight >= MIN_WEIGHT && !visited.contains_key(&next) {
                    frontier.push((weight.to_bits(), next));
                }
            }
            visited.insert(state, f64::from_bits(bits));
        }
        visited.into_iter().collect()
    }

    /// Replaces the weights of `states` with their probabilities. Returns an estimate of the
    /// probability of all other states, from the flow into them.
    fn solve_balance_equations(&self, states: &mut [(FaultState, f64)]) -> Result<f64, Obstacle> {
        let index_of = |state: &FaultState| states.binary_search_by(|it| it.0.cmp(state)).ok();
        let mut inflows = vec![Vec::new(); states.len()];
        let mut exit_rates = vec![0.0_f64; states.len()];
        let mut odds_beyond = vec![0.0_f64; states.len()];
        for (from, (state, _)) in states.iter().enumerate() {
            for process in self.working(state) {
                let next = self.after_failure(state, process);
                let FaultProcess { failure_rate, repair_rate, .. } = self.processes[process];
                if let Some(to) = index_of(&next) {
                    inflows[to].push((from, failure_rate));
                    exit_rates[from] += failure_rate;
                } else {
                    odds_beyond[from] += failure_rate / self.repair_rate(&next).min(repair_rate);
                }
            }
            for &process in &state.repairing {
                let to = index_of(&self.after_repair(state, process)).unwrap_or(0);
                inflows[to].push((from, self.processes[process].repair_rate));
            }
            exit_rates[from] += self.repair_rate(state);
        }
        for _ in 0..MAX_SWEEPS {
            let mut has_converged = true;
            for index in (0..states.len()).filter(|&it| exit_rates[it] > 0.0) {
                let inflow: f64 =
                    inflows[index].iter().map(|&(it, rate)| states[it].1 * rate).sum();
                let old = states[index].1;
                let balanced = inflow / exit_rates[index];
                has_converged &= (balanced - old).abs() <= TOLERANCE * balanced;
                // Under-relaxation prevents the oscillation to which the plain method is prone.
                states[index].1 = 0.1 * old + 0.9 * balanced;
            }
            let total: f64 = states.iter().map(|(_, weight)| weight).sum();
            for (_, weight) in &mut *states {
                *weight /= total;
            }
            if has_converged {
                return Ok(states.iter().zip(odds_beyond).map(|(it, odds)| it.1 * odds).sum());
            }
        }
        Err(Obstacle::TooManyFailures)
    }
}
