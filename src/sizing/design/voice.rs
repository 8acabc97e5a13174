//! Keeps a change from taking the channels of voice calls. While nothing fails, their blocking may not rise
//! clearly above both its usual limit and its present value.

use super::runs::{CaseRuns, SearchRun};
use crate::analysis::experiment::default_targets::VOICE_BLOCKING;
use crate::analysis::experiment::run_source::RunSource;
use crate::record::sizing::TargetVerdict;
use crate::scenario::content_hash::{SimulatedSite, hash_of};
use crate::scenario::{LoadedScenario, Scenario};
use crate::simulation;
use crate::sizing::cases::add_voice_targets;
use crate::sizing::cases::criteria::{Criteria, Period, Targets};
use crate::sizing::cases::evaluation::Evaluator;
use crate::sizing::impacts::RunValues;
use crate::sizing::results::capacity::TargetResult;

/// No run that judges a target gets as far as these seeds.
const FIRST_SEED: u64 = 4_000_000;

/// The calls in an hour, over all runs, that measure a blocking of 1 % to about a seventh.
const CALLS: f64 = 20_000.0;
const MIN_RUNS: u32 = 10;
const MAX_RUNS: u32 = 200;

/// A rise by less than this factor is within the precision of the runs.
const CLEAR_RISE: f64 = 1.15;

/// After the first quarter of the runs, a value that is off the permitted one by this factor needs no more.
const PLAIN_FACTOR: f64 = 2.5;

type VoiceRuns<'s, E> = &'s mut dyn for<'r> RunSource<SearchRun<'r>, RunValues, E>;

pub(crate) struct VoiceGuard {
    site: Scenario,
    /// One target for each trunk that has voice calls, in all peak hours.
    criteria: Criteria,
    runs: u32,
}

impl VoiceGuard {
    /// Returns `None` if `site` has no voice calls.
    pub(crate) fn of(site: &LoadedScenario) -> Option<Self> {
        let mut targets = Targets::new(Vec::new());
        add_voice_targets(&mut targets, site);
        let trunks = site.scenario.trunks.iter();
        let calls_per_hour = trunks
            .map(|trunk| trunk.peak_other_erlangs() * 3_600.0 / trunk.other_call_time.as_secs_f64())
            .filter(|&calls| calls > 0.0)
            .reduce(f64::min)?;
        Some(Self {
            site: site.scenario.clone(),
            criteria: Criteria::new(&site.scenario, &targets, Period::WholeRun),
            runs: ((CALLS / calls_per_hour) as u32).clamp(MIN_RUNS, MAX_RUNS),
        })
    }

    /// Returns the result of a trunk whose voice calls the `changed` site harms.
    pub(crate) fn harm<E>(
        &self,
        changed: &Scenario,
        source: VoiceRuns<'_, E>,
    ) -> Result<Option<TargetResult>, E> {
        let (mut result, mut rise) = self.worst_rise(changed, self.runs.div_ceil(4), source)?;
        if (1.0 / PLAIN_FACTOR..PLAIN_FACTOR).contains(&rise) {
            (result, rise) = self.worst_rise(changed, self.runs, source)?;
        }
        Ok((rise > CLEAR_RISE).then_some(TargetResult { verdict: TargetVerdict::No, ..result }))
    }

    /// Returns the trunk whose blocking is the highest multiple of the permitted one, and that multiple.
    fn worst_rise<E>(
        &self,
        changed: &Scenario,
        runs: u32,
        source: VoiceRuns<'_, E>,
    ) -> Result<(TargetResult, f64), E> {
        let present = self.measure(&self.site, runs, source)?;
        let mut rises = Vec::new();
        for (before, after) in present.iter().zip(self.measure(changed, runs, source)?) {
            let rise = blocking(&after) / blocking(before).max(VOICE_BLOCKING);
            rises.push((after, rise));
        }
        Ok(rises.into_iter().max_by(|a, b| a.1.total_cmp(&b.1)).expect("some trunk has voice"))
    }

    /// Returns the result of each trunk in its worst hour. All sites get the same calls.
    fn measure<E>(
        &self,
        site: &Scenario,
        runs: u32,
        source: VoiceRuns<'_, E>,
    ) -> Result<Vec<TargetResult>, E> {
        let probes = self.criteria.checked_probes();
        let mut scenario = site.clone();
        scenario.remove_incidents();
        let case = CaseRuns {
            key: hash_of(&[&"voice", &SimulatedSite(&scenario), &probes]),
            scenario,
            #[cfg(test)]
            outline: super::tests::RunOutline { columns: probes.to_vec(), first_seed: FIRST_SEED },
            simulate: Box::new(|scenario, replication, should_continue| {
                let scenario =
                    Scenario { seed: FIRST_SEED + u64::from(replication), ..scenario.clone() };
                simulation::measure_probes(&scenario, probes, None, &mut (), &mut |_| {
                    should_continue()
                })
            }),
        };
        let results = source.fetch("counting blocked voice calls", &case.list(1..=runs))?;
        let values = results.into_iter().map(|result| result.value).collect();
        Ok(Evaluator::measure(&self.criteria, &case.scenario, values))
    }
}

fn blocking(result: &TargetResult) -> f64 {
    result.mean.map_or(0.0, |mean| mean.value)
}
