//! Executes the runs behind a proposal, keeps them in the study's folder, and shows their progress.

use std::num::NonZeroUsize;

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::cli::exit::Failure;
use crate::cli::interrupts;
use crate::cli::runner::{self, CountProgress};
use crate::experiment::capacity::{RunObservation, RunSpec, StoredObservation};
use crate::experiment::evaluation::RunSource;
use crate::experiment::failover::RunValues;
use crate::experiment::failover::proposal::{SearchError, SearchRun};
use crate::experiment::workers;
use crate::record::revision::REVISION;
use crate::simulation::RunStopped;
use crate::study_store::StoreError;
use crate::study_store::run_log::{self, RunLog};

/// Simulates the run at an index.
type Simulate<'s, T> =
    &'s (dyn Fn(usize, &mut dyn FnMut() -> bool) -> Result<T, RunStopped> + Sync);

pub(super) struct SearchRunner {
    log: RunLog,
    /// Identifies the model and the scenario in each key.
    key_prefix: String,
    threads: NonZeroUsize,
    progress: CountProgress,
    write_error: Option<StoreError>,
}

impl SearchRunner {
    pub(super) fn new(log: RunLog, fingerprint: &str, jobs: Option<NonZeroUsize>) -> Self {
        Self {
            log,
            key_prefix: format!("{REVISION}-{fingerprint:.12}-"),
            threads: runner::thread_count(jobs),
            progress: CountProgress::open_ended("Searching for a design"),
            write_error: None,
        }
    }

    /// Fails if the search has stopped for another reason than Ctrl-C.
    pub(super) fn finish(self) -> Result<(), Failure> {
        self.progress.clear();
        match self.write_error {
            Some(error) => Err(error.into()),
            None if interrupts::is_past_limit() => Err(Failure::interrupted()),
            None => Ok(()),
        }
    }

    /// Returns the result for each of `keys`, and simulates those that the log lacks.
    fn results<T: Serialize + DeserializeOwned + Send>(
        &mut self,
        stage: &str,
        keys: &[String],
        simulate: Simulate<'_, T>,
    ) -> Result<Vec<T>, SearchError> {
        let Self { log, progress, write_error, .. } = self;
        let mut results: Vec<Option<T>> = keys.iter().map(|key| log.get(key)).collect();
        let missing: Vec<_> = (0..keys.len()).filter(|&index| results[index].is_none()).collect();
        progress.set_stage(stage);
        let should_continue = || {
            progress.show_if_due();
            !runner::is_interrupted()
        };
        let work = |&index: &usize| {
            if should_continue() {
                interrupts::finished(simulate(index, &mut &should_continue))
            } else {
                None
            }
        };
        let is_complete = write_error.is_none()
            && workers::run_parallel(&missing, self.threads, work, |&index, result| {
                if let Err(error) = log.append(keys[index].clone(), &result) {
                    *write_error = Some(error);
                }
                results[index] = Some(result);
                progress.increment();
                write_error.is_none()
            });
        if is_complete {
            Ok(results.into_iter().flatten().collect())
        } else {
            Err(SearchError::Stopped)
        }
    }
}

impl RunSource<SearchRun<'_>, RunValues, SearchError> for SearchRunner {
    fn fetch(
        &mut self,
        stage: &str,
        runs: &[SearchRun<'_>],
    ) -> Result<Vec<RunValues>, SearchError> {
        let keys: Vec<_> = runs.iter().map(|run| self.key_prefix.clone() + &run.key).collect();
        self.results(stage, &keys, &|index, should_continue| runs[index].simulate(should_continue))
    }
}

impl RunSource<RunSpec<'_>, RunObservation, SearchError> for SearchRunner {
    fn fetch(&mut self, _: &str, runs: &[RunSpec<'_>]) -> Result<Vec<RunObservation>, SearchError> {
        let keys: Vec<_> = runs.iter().map(|run| run_log::key_of(REVISION, run)).collect();
        let stored = self.results("checking the capacity", &keys, &|index, should_continue| {
            Ok(StoredObservation::from(&runs[index].simulate(should_continue)?))
        })?;
        Ok(stored.iter().map(RunObservation::from).collect())
    }
}
