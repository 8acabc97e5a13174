//! Makes many runs, each with a random plan of its own seed. The results depend on the seeds alone.

use std::num::NonZeroUsize;

use super::chance;
use super::marks::Marks;
use super::plan::Network;
use super::shrink::Breach;
use super::trial::{self, Trial};
use crate::experiment::in_order;
use crate::scenario::ScenarioError;
use crate::verify::invariants::Violation;

/// Of so many passing runs, one is repeated.
const TWICE: u64 = 8;

/// Runs for each thread before `go_on` is called again.
const BETWEEN_LOOKS: usize = 32;

/// The law that a run is deterministic.
pub const SAME_TWICE: &str = "the same plan gives the same run";

/// Which runs to make.
#[derive(Clone, Copy, Debug)]
pub struct Effort {
    /// The seed of the first; the others follow.
    pub seed: u64,
    /// How many at most.
    pub runs: u64,
    /// The number of threads. It changes nothing but the time.
    pub threads: NonZeroUsize,
    /// Stop at the first run that breaks a law.
    pub only_first: bool,
}

/// The results of the runs.
#[derive(Clone, Debug, Default)]
pub struct Outcome {
    /// How many runs were made. Their seeds follow on from the first.
    pub runs: u64,
    /// How many of these were repeated.
    pub twice: u64,
    /// In how many runs each mark was reached.
    pub marks: Marks,
    /// The runs that broke a law, in order, each with its seed.
    pub broken: Vec<(u64, Violation)>,
}

impl Outcome {
    /// For each broken law, what was wrong in the first run that broke it, and the seeds of all
    /// such runs. The law that was broken first comes first.
    pub fn by_law(&self) -> Vec<(&Violation, Vec<u64>)> {
        let mut laws: Vec<(&Violation, Vec<u64>)> = Vec::new();
        for (seed, violation) in &self.broken {
            match laws.iter_mut().find(|(first, _)| first.law == violation.law) {
                Some((_, seeds)) => seeds.push(*seed),
                None => laws.push((violation, vec![*seed])),
            }
        }
        laws
    }
}

/// Makes as many runs as `effort` says, or until `go_on` returns false. Fails if a random plan
/// doesn't fit the network.
pub fn run(
    network: &Network,
    effort: Effort,
    go_on: &mut dyn FnMut(&Outcome) -> bool,
) -> Result<Outcome, ScenarioError> {
    let Effort { seed, runs, threads, only_first } = effort;
    let mut outcome = Outcome::default();
    while outcome.runs < runs && go_on(&outcome) && (!only_first || outcome.broken.is_empty()) {
        let from = seed + outcome.runs;
        let count = (runs - outcome.runs).min((BETWEEN_LOOKS * threads.get()) as u64);
        let seeds: Vec<u64> = (from..from + count).collect();
        let done = in_order::map(&seeds, threads, |&seed| one(network, seed));
        for (seed, done) in seeds.into_iter().zip(done) {
            let (trial, twice) = done?;
            outcome.runs += 1;
            outcome.twice += u64::from(twice);
            outcome.marks.add_run(&trial.marks);
            if let Some(violation) = trial.broken {
                outcome.broken.push((seed, violation));
                if only_first {
                    break;
                }
            }
        }
    }
    Ok(outcome)
}

/// The run of one seed, and whether it was repeated.
fn one(network: &Network, seed: u64) -> Result<(Trial, bool), ScenarioError> {
    let mut trial = breach(network, seed)?.trial;
    let twice = trial.broken.is_some() || seed.is_multiple_of(TWICE);
    if twice {
        let again = breach(network, seed)?.trial;
        if (again.events, again.digest) != (trial.events, trial.digest) {
            let what = format!(
                "two runs with the same seed have the digests {} and {}",
                again.digest, trial.digest
            );
            trial.broken = Some(Violation { law: SAME_TWICE, what });
        }
    }
    Ok((trial, twice))
}

/// The plan of one seed, and its run.
pub fn breach(network: &Network, seed: u64) -> Result<Breach, ScenarioError> {
    let plan = chance::plan(network, seed);
    let trial = trial::run(network, &plan)?;
    Ok(Breach { plan, trial })
}
