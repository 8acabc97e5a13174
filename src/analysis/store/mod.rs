//! The one place where an analysis makes its runs. It owns the threads, reports progress, stops on
//! request, and keeps every result, so that no run is made twice.
//!
//! The runs that a search chooses are found by a key, in a log. Those of a `study`, whose cases are
//! numbered in advance so that shards can share them, are in the journals of its `folder`.
//! `saved_runs` decides whether those of an earlier command may be used.

pub(crate) mod folder;
pub(crate) mod saved_runs;
pub(crate) mod study;

use std::num::NonZeroUsize;
use std::path::Path;
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};
use std::{slice, thread};

use self::saved_runs::{RunSubject, SavedRun, SavedRuns, may_be_outdated};
use super::error::AnalysisError;
use super::monitor::Monitor;
use crate::analysis::experiment::run_source::{KeyedRun, Measured, RunSource, ShouldContinue};
use crate::analysis::study_store::builds::Build;
use crate::analysis::study_store::run_log::RunLog;
use crate::base::ordering::{CompactSet, StableSort as _};
use crate::base::workers;
use crate::record::revision::REVISION;
use crate::simulation::RunStopped;

/// More threads would gain nothing, and might fail to start.
const MAX_THREADS: NonZeroUsize = NonZeroUsize::new(1_024).expect("not zero");

/// Returns the number of threads to use: `threads` if given, otherwise the number of processors.
pub(crate) fn thread_count(threads: Option<NonZeroUsize>) -> NonZeroUsize {
    let threads = threads.or_else(|| thread::available_parallelism().ok());
    threads.unwrap_or(NonZeroUsize::MIN).min(MAX_THREADS)
}

/// Does the work at an index.
type Work<'w, T> = &'w (dyn Fn(usize, ShouldContinue<'_>) -> Result<T, AnalysisError> + Sync);

pub(crate) struct RunStore {
    pub(super) threads: Option<NonZeroUsize>,
    pub(crate) monitor: Box<dyn Monitor>,
    /// Whether the first run of a case is worth waiting for, since it may stand for all seeds.
    pub(super) may_be_exact: bool,
    log: Mutex<RunLog>,
    saved_runs: Mutex<SavedRuns>,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// A run without a `seed` is exact.
fn log_key(case: &str, seed: Option<u64>) -> String {
    seed.map_or_else(
        || format!("{REVISION}-{case}-exact"),
        |seed| format!("{REVISION}-{case}-{seed}"),
    )
}

impl RunStore {
    pub(crate) fn new(threads: Option<NonZeroUsize>, monitor: Box<dyn Monitor>) -> Self {
        Self {
            threads,
            monitor,
            may_be_exact: true,
            log: Mutex::default(),
            saved_runs: Mutex::default(),
        }
    }

    pub(crate) fn use_log(&self, log: RunLog) {
        *lock(&self.log) = log;
    }

    /// Says how many runs of earlier commands the analysis has used.
    pub(crate) fn note_saved_runs(&self) {
        if let Some(summary) = lock(&self.saved_runs).summary() {
            self.monitor.note(&summary);
        }
    }

    /// Repeats a sample of `runs`, and fails if one differs. `is_reproduced` repeats the run at an index.
    fn check_sample(
        &self,
        runs: &[SavedRun<'_>],
        is_reproduced: Work<'_, bool>,
    ) -> Result<(), AnalysisError> {
        let sample = lock(&self.saved_runs).choose_sample(runs)?;
        let results =
            self.map("saved runs repeated", sample.len(), &|position, should_continue| {
                is_reproduced(sample[position], should_continue)
            })?;
        for (&index, is_same) in sample.iter().zip(results) {
            if !is_same {
                return Err(runs[index].difference_error());
            }
            lock(&self.saved_runs).repeated += runs[index].subject.run_count();
        }
        Ok(())
    }

    /// Counts those of `runs` that the log has from an earlier command, and checks them. `cases` has
    /// their keys.
    fn check_logged<R: KeyedRun>(&self, cases: &[String], runs: &[R]) -> Result<(), AnalysisError> {
        let Some(file) = lock(&self.log).path.clone() else { return Ok(()) };
        let mut doubtful = Vec::new();
        for (case, run) in cases.iter().zip(runs) {
            let Some(build) = self.first_use(case, run) else { continue };
            lock(&self.saved_runs).used += 1;
            if may_be_outdated(build) {
                let subject = RunSubject::of(slice::from_ref(run.scenario()));
                doubtful.push((case, run, subject, build));
            }
        }
        doubtful.stable_sort_by_key(|(case, ..)| *case);
        let mut saved = Vec::new();
        for (_, _, subject, build) in &doubtful {
            saved.push(SavedRun { subject, build: *build, file: &file });
        }
        self.check_sample(&saved, &|index, should_continue| {
            let (case, run, ..) = doubtful[index];
            // A line that was cut short is never used.
            let Some(logged) = self.find(case, run) else { return Ok(true) };
            let repeated = run.simulate(should_continue)?;
            Ok(serde_json::to_value(repeated).ok() == serde_json::to_value(logged.value).ok())
        })
    }

    /// Returns the build of `run` if the log has it from an earlier command, but only once.
    fn first_use<R: KeyedRun>(&self, case: &str, run: &R) -> Option<Build> {
        let mut log = lock(&self.log);
        let keys = [log_key(case, Some(run.seed())), log_key(case, None)];
        let key = keys.iter().find(|key| log.contains(key))?;
        log.first_use(key)
    }

    /// Does `work` for `count` indices in parallel, until one fails. `label` names them.
    fn for_each(&self, label: &str, count: usize, work: Work<'_, ()>) -> Result<(), AnalysisError> {
        if count == 0 {
            return Ok(());
        }
        let failure = OnceLock::new();
        let should_continue = || failure.get().is_none() && self.monitor.should_continue();
        let attempt = |&index: &usize| {
            // A short run may never ask.
            let result = if should_continue() {
                work(index, &mut &should_continue)
            } else {
                Err(RunStopped::Cancelled.into())
            };
            result.map_err(|error| failure.set(error)).ok()?;
            self.monitor.finish_run();
            Some(())
        };
        self.monitor.begin_batch(count, label);
        let indices: Vec<_> = (0..count).collect();
        workers::run_parallel(&indices, thread_count(self.threads), attempt, |_, ()| true);
        self.monitor.end_batch();
        failure.into_inner().map_or(Ok(()), Err)
    }

    /// Returns the results of `count` pieces of `work` in order, without keeping them.
    pub(super) fn map<T: Send>(
        &self,
        label: &str,
        count: usize,
        work: Work<'_, T>,
    ) -> Result<Vec<T>, AnalysisError> {
        let results: Mutex<Vec<_>> = Mutex::new((0..count).map(|_| None).collect());
        self.for_each(label, count, &|index, should_continue| {
            let result = work(index, should_continue)?;
            lock(&results)[index] = Some(result);
            Ok(())
        })?;
        Ok(lock(&results).drain(..).flatten().collect())
    }

    /// Returns the saved result of `run`, whose case has the key `case`.
    fn find<R: KeyedRun>(&self, case: &str, run: &R) -> Option<Measured<R::Output>> {
        let mut log = lock(&self.log);
        [Some(run.seed()), None].into_iter().find_map(|seed| {
            Some(Measured { value: log.get(&log_key(case, seed))?, is_exact: seed.is_none() })
        })
    }

    /// Adds the `result` of `run`, whose case has the key `case`.
    fn keep<R: KeyedRun>(
        &self,
        case: &str,
        run: &R,
        result: &Measured<R::Output>,
    ) -> Result<(), AnalysisError> {
        let _deferral = self.monitor.defer_exit();
        let key = log_key(case, (!result.is_exact).then(|| run.seed()));
        let has_node = run.scenario().configured_policy().program().is_some();
        Ok(lock(&self.log).append(&key, &result.value, has_node)?)
    }

    /// Returns the results of `runs` in order, and makes those that are missing.
    pub(crate) fn results<R: KeyedRun>(
        &self,
        status: &str,
        runs: &[R],
    ) -> Result<Vec<Measured<R::Output>>, AnalysisError> {
        let cases: Vec<_> = runs.iter().map(R::case_key).collect();
        self.check_logged(&cases, runs)?;
        let (mut results, mut is_pilot) = (vec![None; runs.len()], self.may_be_exact);
        loop {
            let (mut missing, mut planned) = (Vec::new(), CompactSet::new());
            for (index, (result, run)) in results.iter_mut().zip(runs).enumerate() {
                *result = result.take().or_else(|| self.find(&cases[index], run));
                if result.is_none()
                    && planned.insert((&cases[index], (!is_pilot).then(|| run.seed())))
                {
                    missing.push(index);
                }
            }
            if missing.is_empty() {
                return Ok(results.into_iter().flatten().collect());
            }
            let shared = Mutex::new(&mut results);
            let outcome = self.for_each(
                &label("runs", status),
                missing.len(),
                &|position, should_continue| {
                    let index = missing[position];
                    let result = runs[index].measure(should_continue)?;
                    self.keep(&cases[index], &runs[index], &result)?;
                    lock(&shared)[index] = Some(result);
                    Ok(())
                },
            );
            let log = lock(&self.log);
            let folder = log.writable_path().and_then(Path::parent);
            outcome.map_err(|error| {
                with_resume_hint(error, status, &format!("{} runs", log.count()), folder)
            })?;
            is_pilot = false;
        }
    }
}

impl<R: KeyedRun> RunSource<R, R::Output, AnalysisError> for &RunStore {
    fn fetch(
        &mut self,
        status: &str,
        runs: &[R],
    ) -> Result<Vec<Measured<R::Output>>, AnalysisError> {
        self.results(status, runs)
    }
}

fn label(noun: &str, status: &str) -> String {
    if status.is_empty() { noun.to_owned() } else { format!("{noun} ({status})") }
}

/// Adds to a cancellation how far the analysis got, and which runs are `saved` in any `folder`.
pub(crate) fn with_resume_hint(
    error: AnalysisError,
    status: &str,
    saved: &str,
    folder: Option<&Path>,
) -> AnalysisError {
    let AnalysisError::Cancelled(_) = error else { return error };
    let hint = match folder {
        Some(folder) => {
            format!("{saved} are saved in {}; run the same command to resume", folder.display())
        }
        None => "nothing was saved; use --out to make a study resumable".to_owned(),
    };
    AnalysisError::Cancelled(if status.is_empty() { hint } else { format!("{status}; {hint}") })
}
