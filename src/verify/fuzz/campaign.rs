//! Runs a fuzzing campaign: many runs, each with a random plan (traffic, faults and parameter
//! changes) generated from its seed. The results depend only on the seeds.

use std::num::NonZeroUsize;

use super::coverage_points::CoverageCounts;
use super::generator;
use super::plan::BaseNetwork;
use super::shrink::Counterexample;
use super::trial::{self, MarkedTrial};
use crate::base::in_order;
use crate::scenario::ScenarioError;
use crate::verify::invariants::{NO_CRASH, Violation};
use crate::verify::own_marks::OwnMarks;

/// A passing run is repeated to check determinism if its seed is a multiple of this. Failing runs
/// are always repeated, and so are a custom protocol's first runs, however short the campaign.
const REPEAT_INTERVAL: u64 = 8;

/// The size of a batch, in runs per thread. `should_continue` is called before each batch.
const RUNS_PER_THREAD_PER_BATCH: usize = 32;

/// The name of the invariant that runs are deterministic.
pub const DETERMINISM: &str = "runs are deterministic";

/// The seeds, parallelism and stop condition of a campaign.
#[derive(Clone, Copy, Debug)]
pub struct CampaignConfig {
    /// The seed of the first run. Later runs use consecutive seeds.
    pub seed: u64,
    /// The maximum number of runs.
    pub runs: u64,
    /// The number of threads. It affects only the running time, not the results.
    pub threads: NonZeroUsize,
    /// Whether to stop at the first run that violates an invariant.
    pub only_first: bool,
}

/// The results of a campaign.
#[derive(Clone, Debug, Default)]
pub struct CampaignResult {
    /// The number of runs made, with consecutive seeds.
    pub runs: u64,
    /// The number of runs that were repeated to check determinism.
    pub twice: u64,
    /// Coverage: the number of runs that reached each coverage point.
    pub marks: CoverageCounts,
    /// Violations: the seed and violation of each failing run, in seed order.
    pub broken: Vec<(u64, Violation)>,
}

impl CampaignResult {
    /// Groups the failing runs by invariant, in order of first occurrence. Each group has its first
    /// violation and the seeds of all its runs.
    pub(crate) fn by_invariant(&self) -> Vec<(&Violation, Vec<u64>)> {
        let mut groups: Vec<(&Violation, Vec<u64>)> = Vec::new();
        for (seed, violation) in &self.broken {
            match groups.iter_mut().find(|(first, _)| first.invariant == violation.invariant) {
                Some((_, seeds)) => seeds.push(*seed),
                None => groups.push((violation, vec![*seed])),
            }
        }
        groups
    }
}

/// Runs the campaign described by `config`, stopping early if `should_continue` returns false.
/// Fails if the network is not valid without its traffic and faults.
pub fn run(
    network: &BaseNetwork,
    config: CampaignConfig,
    should_continue: &mut dyn FnMut(&CampaignResult) -> bool,
) -> Result<CampaignResult, ScenarioError> {
    run_marked(network, config, should_continue).map(|(results, _)| results)
}

/// Like [`run`], and returns the marks that a custom protocol has reached.
///
/// The crash of another program ends the campaign, because each one costs the start of a process.
pub(crate) fn run_marked(
    network: &BaseNetwork,
    config: CampaignConfig,
    should_continue: &mut dyn FnMut(&CampaignResult) -> bool,
) -> Result<(CampaignResult, OwnMarks), ScenarioError> {
    let CampaignConfig { seed, runs, threads, only_first } = config;
    let is_program = network.scenario.configured_policy().program().is_some();
    let mut results = CampaignResult::default();
    let mut own_marks = OwnMarks::default();
    while results.runs < runs && should_continue(&results) {
        let first_seed = seed + results.runs;
        let mut count =
            (runs - results.runs).min((RUNS_PER_THREAD_PER_BATCH * threads.get()) as u64);
        if only_first || is_program {
            // If most runs fail, a whole batch is wasted, and a run that never settles is slow.
            count = count.min(results.runs + 1);
        }
        let seeds: Vec<u64> = (first_seed..first_seed + count).collect();
        let batch = in_order::map(&seeds, threads, |&own_seed| {
            let is_early = own_seed - seed < REPEAT_INTERVAL;
            run_and_verify(
                network,
                own_seed,
                is_early && network.scenario.configured_policy().is_custom(),
            )
        });
        for (seed, run_result) in seeds.into_iter().zip(batch) {
            let (trial, repeated) = run_result?;
            results.runs += 1;
            results.twice += u64::from(repeated);
            results.marks.add_run(&trial.result.marks);
            own_marks.add(&trial.own_marks);
            if let Some(violation) = trial.result.broken {
                let is_last = only_first || is_program && violation.invariant == NO_CRASH;
                results.broken.push((seed, violation));
                if is_last {
                    return Ok((results, own_marks));
                }
            }
        }
    }
    Ok((results, own_marks))
}

/// Runs the plan for `seed`. Also returns whether the run was repeated to check determinism.
fn run_and_verify(
    network: &BaseNetwork,
    seed: u64,
    must_repeat: bool,
) -> Result<(MarkedTrial, bool), ScenarioError> {
    let mut trial = trial::run_marked(&generator::scenario(network, seed)?);
    let trial_result = &mut trial.result;
    let should_repeat =
        must_repeat || trial_result.broken.is_some() || seed.is_multiple_of(REPEAT_INTERVAL);
    if should_repeat {
        let rerun = run_seed(network, seed)?.trial;
        if (rerun.events, rerun.digest) != (trial_result.events, trial_result.digest) {
            let description = format!(
                "two runs with the same seed have the digests {} and {}",
                rerun.digest, trial_result.digest
            );
            trial_result.broken = Some(Violation { invariant: DETERMINISM, what: description });
        }
    }
    Ok((trial, should_repeat))
}

/// Generates and runs the plan for `seed`. The returned `Counterexample` holds the plan and its
/// result. Despite the type's name, the run need not have violated an invariant.
pub fn run_seed(network: &BaseNetwork, seed: u64) -> Result<Counterexample, ScenarioError> {
    let plan = generator::plan(network, seed);
    let trial_result = trial::run(network, &plan)?;
    Ok(Counterexample { plan, trial: trial_result })
}
