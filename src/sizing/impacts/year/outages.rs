//! Samples outages so that the harmful ones are drawn often, however rare they are.
//!
//! An outage runs from a first failure until all parts work again. Candidates are drawn from the
//! fault chain with further failures made likelier (balanced failure biasing: Shahabuddin 1994,
//! Management Science 40(3)). One of them is then kept with a probability proportional to a rough
//! guess of its harm. Each outage carries the weight that undoes both biases, so a poor guess widens
//! the interval but does not shift the estimate.

use super::chain::{FaultChain, FaultState};
use super::downtime::served;
use crate::base::engine::{RandomStream, choose_weighted};
use crate::base::ordering::CompactMap;
use crate::base::units::{Span, Time};
use crate::scenario::Scenario;
use crate::scenario::calendar::WEEK;
use crate::simulation::ServiceModel;
use crate::sizing::results::year::YEAR;

/// The number of candidates from which each outage is chosen.
const CANDIDATES: u32 = 200;
/// The lowest probability that a candidate continues with a failure rather than a repair.
const FAILURE_BIAS: f64 = 0.3;
/// Only this many failures of an outage are biased. The weights of longer outages would otherwise
/// vary too much.
const BIASED_FAILURES: usize = 4;
/// The guessed fraction of faxes that are missed for lack of capacity while anything is down.
const CAPACITY_HARM: f64 = 0.03;
/// A failure is guessed to destroy the faxes of this many seconds: those in calls or on a disk.
const CRASH_HARM_SECONDS: f64 = 180.0;
/// The resolution of the table of expected arrivals.
const STEP: Span = Span::from_secs(900);

/// One failure within an outage. The times are in seconds from the start of the outage.
#[derive(Clone, Copy, Debug)]
pub(super) struct Failure {
    pub(super) process: usize,
    pub(super) from: f64,
    pub(super) until: f64,
    /// The guessed number of faxes that this failure costs.
    pub(super) guessed_harm: f64,
}

#[derive(Clone, Debug)]
pub(super) struct Outage {
    /// The start, in seconds into the first week of the scenario.
    pub(super) start: f64,
    pub(super) duration: f64,
    pub(super) failures: Vec<Failure>,
    /// The factor that turns this outage's harm into an unbiased estimate of a year's.
    pub(super) weight: f64,
}

impl Outage {
    pub(super) fn guessed_harm(&self) -> f64 {
        self.failures.iter().map(|it| it.guessed_harm).sum()
    }
}

/// The guessed fraction of the traffic that is missed in a state.
struct StateHarm {
    /// Before standbys and health checks have acted.
    at_first: f64,
    later: f64,
    /// The share of each process that is down.
    shares: Vec<(usize, f64)>,
}

pub(super) struct OutageSampler<'a> {
    chain: &'a FaultChain,
    model: &'a ServiceModel<'a>,
    /// The probability that all parts work.
    all_up: f64,
    /// The expected number of faxes up to each step of a week.
    arrivals: Vec<f64>,
    /// The longest delay of a standby or health check, in seconds.
    longest_delay: f64,
    harms: CompactMap<FaultState, StateHarm>,
}

impl<'a> OutageSampler<'a> {
    pub(super) fn new(
        scenario: &Scenario,
        chain: &'a FaultChain,
        model: &'a ServiceModel<'a>,
        all_up: f64,
    ) -> Self {
        let arrivals_until = |step: u64| {
            let traffic = scenario.traffic.iter().filter(|it| it.active);
            traffic
                .map(|it| it.expected_arrivals_until(scenario.load, Time::ZERO + STEP * step))
                .sum()
        };
        Self {
            chain,
            model,
            all_up,
            arrivals: (0..=WEEK.as_nanos() / STEP.as_nanos()).map(arrivals_until).collect(),
            longest_delay: model.delays().last().map_or(0.0, |delay| delay.as_secs_f64()),
            harms: CompactMap::new(),
        }
    }

    /// Returns the expected number of faxes in the first `seconds` of the scenario.
    pub(super) fn arrivals_until(&self, seconds: f64) -> f64 {
        let steps = seconds / STEP.as_secs_f64();
        let per_week = self.arrivals.len() - 1;
        let weeks = steps as usize / per_week;
        let step = steps as usize % per_week;
        let within_step = steps.fract() * (self.arrivals[step + 1] - self.arrivals[step]);
        weeks as f64 * self.arrivals[per_week] + self.arrivals[step] + within_step
    }

    /// Draws an outage. Successive draws are independent.
    pub(super) fn draw(&mut self, random: &mut RandomStream) -> Outage {
        let mut chosen = self.draw_candidate(random);
        let mut total = chosen.weight * chosen.guessed_harm();
        for _ in 1..CANDIDATES {
            let candidate = self.draw_candidate(random);
            let importance = candidate.weight * candidate.guessed_harm();
            total += importance;
            if random.unit_open() * total < importance {
                chosen = candidate;
            }
        }
        Outage { weight: total / f64::from(CANDIDATES) / chosen.guessed_harm(), ..chosen }
    }

    /// Draws an outage without regard to its harm.
    pub(super) fn draw_candidate(&mut self, random: &mut RandomStream) -> Outage {
        let chain = self.chain;
        let start = random.unit_open() * WEEK.as_secs_f64();
        let mut state = FaultState::default();
        let outages_per_year = self.all_up * self.failure_rate(&state) * YEAR;
        let mut outage =
            Outage { start, duration: 0.0, failures: Vec::new(), weight: outages_per_year };
        self.add_failure(&mut outage, &mut state, random);
        while !state.repairing.is_empty() {
            let failure_rate = self.failure_rate(&state);
            let total_rate = failure_rate + chain.repair_rate(&state);
            self.add_time(&mut outage, &state, -libm::log(random.unit_open()) / total_rate);
            let probability = failure_rate / total_rate;
            let is_biased = probability > 0.0 && outage.failures.len() < BIASED_FAILURES;
            let biased = if is_biased { probability.max(FAILURE_BIAS) } else { probability };
            if random.unit_open() < biased {
                outage.weight *= probability / biased;
                self.add_failure(&mut outage, &mut state, random);
            } else {
                outage.weight *= (1.0 - probability) / (1.0 - biased);
                let rates = state.repairing.iter().map(|&it| (it, chain.processes[it].repair_rate));
                state =
                    chain.after_repair(&state, choose_weighted(&rates.collect::<Vec<_>>(), random));
            }
        }
        outage
    }

    fn failure_rate(&self, state: &FaultState) -> f64 {
        self.chain.working(state).map(|it| self.chain.processes[it].failure_rate).sum()
    }

    /// Fails one more process. Half of the probability is spread evenly, so that a rare failure is
    /// not crowded out by frequent ones.
    fn add_failure(&self, outage: &mut Outage, state: &mut FaultState, random: &mut RandomStream) {
        let total_rate = self.failure_rate(state);
        let count = self.chain.working(state).count();
        let probability = |process: usize| self.chain.processes[process].failure_rate / total_rate;
        let even_share = if outage.failures.len() < BIASED_FAILURES { 0.5 } else { 0.0 };
        let biased =
            |process: usize| (1.0 - even_share) * probability(process) + even_share / count as f64;
        let choices: Vec<_> = self.chain.working(state).map(|it| (it, biased(it))).collect();
        let process = choose_weighted(&choices, random);
        outage.weight *= probability(process) / biased(process);
        let week = WEEK.as_secs_f64();
        let guessed_harm = self.arrivals_until(week).max(1.0) / week * CRASH_HARM_SECONDS;
        let at = outage.duration;
        outage.failures.push(Failure { process, from: at, until: at, guessed_harm });
        *state = self.chain.after_failure(state, process);
    }

    /// Extends `outage` by `seconds` in `state`.
    fn add_time(&mut self, outage: &mut Outage, state: &FaultState, seconds: f64) {
        let now = outage.start + outage.duration;
        let [early_faxes, faxes] = [seconds.min(self.longest_delay), seconds]
            .map(|it| self.arrivals_until(now + it) - self.arrivals_until(now));
        if !self.harms.contains_key(state) {
            self.harms.insert(state.clone(), self.guess_harm(state));
        }
        let StateHarm { at_first, later, shares } = &self.harms[state];
        let harm = early_faxes * at_first + (faxes - early_faxes) * later;
        outage.duration += seconds;
        for &(process, share) in shares {
            let failure = outage.failures.iter_mut().rfind(|it| it.process == process);
            let failure = failure.expect("a process that is down has failed");
            failure.until = outage.duration;
            failure.guessed_harm += harm * share;
        }
    }

    fn guess_harm(&self, state: &FaultState) -> StateHarm {
        let cut_off = |age: Span, keep: &dyn Fn(usize) -> bool| {
            let faults = state.down().filter(|&it| keep(it)).map(|it| (it, age));
            self.model.cut_off(served(self.chain, self.model, faults))
        };
        let [at_first, later] = [Span::ZERO, Span::MAX].map(|age| cut_off(age, &|_| true));
        // A process is to blame for what its repair would restore, or what it cuts off on its own.
        let blame = |process: usize| {
            let restored = later - cut_off(Span::MAX, &|it| it != process);
            restored.max(cut_off(Span::MAX, &|it| it == process)) + CAPACITY_HARM
        };
        let total: f64 = state.down().map(blame).sum();
        StateHarm {
            at_first: at_first + CAPACITY_HARM,
            later: later + CAPACITY_HARM,
            shares: state.down().map(|it| (it, blame(it) / total)).collect(),
        }
    }
}
