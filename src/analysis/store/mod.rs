//! The one place where an analysis makes its runs. It owns the threads, reports progress, stops on
//! request, and keeps every result, so that no run is made twice.
//!
//! Every run is found by its key in one log, which is saved if the analysis has a `folder`. `saved_runs` decides whether
//! the runs of an earlier command may be used. `study` lists those of a comparison.

pub(crate) mod folder;
pub(crate) mod saved_runs;
pub(crate) mod study;

use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};
use std::thread;

use self::folder::{RunFolder, Storage};
use self::saved_runs::{RunSubject, SavedRun, SavedRuns, may_be_outdated};
use super::error::AnalysisError;
use super::files::ComparedFile;
use super::monitor::Monitor;
use crate::analysis::experiment::run_source::{KeyedRun, Measured, RunSource, ShouldContinue};
use crate::analysis::study_store::manifest::{Manifest, Request};
use crate::analysis::study_store::run_log::{RunLog, SharedLog};
use crate::base::ordering::{CompactMap, CompactSet, StableSort as _};
use crate::base::user_files::staging::is_read_only;
use crate::base::workers;
use crate::node::systems;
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

/// Receives a new run, with its index.
type Receiver<'r, T> = &'r (dyn Fn(usize, Measured<T>) + Sync);

pub(crate) struct RunStore {
    pub(super) threads: Option<NonZeroUsize>,
    pub(crate) monitor: Box<dyn Monitor>,
    /// Whether the first run of a case is worth waiting for, since it may stand for all seeds.
    pub(super) may_be_exact: bool,
    pub(crate) log: SharedLog,
    folder: Mutex<Option<RunFolder>>,
    saved_runs: Mutex<SavedRuns>,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl RunStore {
    pub(crate) fn new(threads: Option<NonZeroUsize>, monitor: Box<dyn Monitor>) -> Self {
        Self {
            threads,
            monitor,
            may_be_exact: true,
            log: SharedLog::new(RunLog::new(REVISION)),
            folder: Mutex::default(),
            saved_runs: Mutex::default(),
        }
    }

    /// Uses the runs in the folder of `storage`, if it has one, and saves new ones there. They are those of the study of
    /// `files` that `manifest` describes.
    pub(crate) fn open_folder(
        &self,
        storage: &Storage,
        manifest: Manifest,
        files: &[ComparedFile],
    ) -> Result<(), AnalysisError> {
        let Some((folder, log)) = RunFolder::open(storage, manifest, files)? else { return Ok(()) };
        let mut saved_runs = lock(&self.saved_runs);
        saved_runs.is_shard = storage.shard.is_some();
        saved_runs.has_discarded = folder.has_discarded;
        *self.log.lock() = log;
        *lock(&self.folder) = Some(folder);
        Ok(())
    }

    /// Records that a comparison has got these `replications`, so that `merge` uses them all.
    pub(crate) fn record_replications(&self, replications: u32) {
        if let Some(folder) = &mut *lock(&self.folder)
            && let Request::Compare(comparison) = &mut folder.manifest.request
        {
            comparison.replications = replications;
        }
    }

    /// Readies the folder for the results, and returns its path and its manifest. Returns `None` without a folder.
    pub(crate) fn finish_folder(&self) -> Result<Option<(PathBuf, Manifest)>, AnalysisError> {
        let Some(folder) = &mut *lock(&self.folder) else { return Ok(None) };
        if !is_read_only(folder.path()) {
            self.claim(folder)?;
        }
        Ok(Some((folder.path().to_owned(), folder.manifest.clone())))
    }

    fn claim(&self, folder: &mut RunFolder) -> Result<(), AnalysisError> {
        let _deferral = self.monitor.defer_exit();
        if let Some(edited_page) = folder.claim()? {
            self.monitor.note(&edited_page.to_string());
        }
        Ok(())
    }

    /// Says how many runs of earlier commands the analysis has used.
    pub(crate) fn note_saved_runs(&self) {
        if let Some(summary) = lock(&self.saved_runs).summary() {
            self.monitor.note(&summary);
        }
    }

    /// Counts those of `runs` that the log has from an earlier command, and repeats a sample of any that may be outdated.
    /// Fails if one differs. `cases` has their keys.
    fn check_saved<R: KeyedRun>(&self, cases: &[&str], runs: &[R]) -> Result<(), AnalysisError> {
        let mut doubtful = Vec::new();
        for (index, run) in runs.iter().enumerate() {
            let mut log = self.log.lock();
            let Some((build, file)) = log.first_use(cases[index], run.seed()) else { continue };
            lock(&self.saved_runs).used += 1;
            if may_be_outdated(build) {
                doubtful.push((index, build, file.to_owned()));
            }
        }
        doubtful.stable_sort_by_key(|(index, ..)| cases[*index]);
        let mut subjects = CompactMap::new();
        for &(index, ..) in &doubtful {
            subjects.entry(cases[index]).or_insert_with(|| RunSubject::of(&runs[index].scenario()));
        }
        let mut saved = Vec::new();
        for (index, build, file) in &doubtful {
            saved.push(SavedRun { subject: &subjects[&cases[*index]], build: *build, file });
        }
        let sample = lock(&self.saved_runs).choose_sample(&saved)?;
        let results =
            self.map("saved runs repeated", sample.len(), &|position, should_continue| {
                let (index, ..) = doubtful[sample[position]];
                self.is_reproduced(cases[index], &runs[index], should_continue)
            })?;
        if let Some(position) = results.iter().position(|is_same| !is_same) {
            return Err(saved[sample[position]].difference_error());
        }
        lock(&self.saved_runs).repeated += sample.len();
        Ok(())
    }

    fn is_reproduced<R: KeyedRun>(
        &self,
        case: &str,
        run: &R,
        should_continue: ShouldContinue<'_>,
    ) -> Result<bool, AnalysisError> {
        let saved = self.log.lock().get::<serde_json::Value>(case, run.seed())?;
        Ok(serde_json::to_value(run.simulate(should_continue)?).ok() == Some(saved.value))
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

    /// Adds the `result` of `run`, whose case has the key `case`. The first one claims any folder.
    fn keep<R: KeyedRun>(
        &self,
        case: &str,
        run: &R,
        result: &Measured<R::Output>,
    ) -> Result<(), AnalysisError> {
        let has_node =
            systems::has_programs() && run.scenario().configured_policy().program().is_some();
        let _deferral = self.monitor.defer_exit();
        let mut log = self.log.lock();
        if !log.is_appending()
            && let Some(folder) = &mut *lock(&self.folder)
        {
            self.claim(folder)?;
            log.append_to(&folder.own_file())?;
        }
        Ok(log.append(case, run.seed(), result, has_node)?)
    }

    /// Checks the saved ones among `runs`, makes the others, and passes those to `receive`. `cases` has their keys.
    fn make_missing<R: KeyedRun>(
        &self,
        status: &str,
        cases: &[&str],
        runs: &[R],
        receive: Receiver<'_, R::Output>,
    ) -> Result<(), AnalysisError> {
        self.check_saved(cases, runs)?;
        let label = if status.is_empty() { "runs".to_owned() } else { format!("runs ({status})") };
        // The first run of each case comes alone if it may stand for all seeds.
        let mut is_pilot = self.may_be_exact;
        loop {
            let mut missing = Vec::new();
            let mut planned = CompactSet::new();
            for (index, run) in runs.iter().enumerate() {
                if !self.log.lock().contains(cases[index], run.seed())
                    && planned.insert((cases[index], (!is_pilot).then(|| run.seed())))
                {
                    missing.push(index);
                }
            }
            self.for_each(&label, missing.len(), &|position, should_continue| {
                let index = missing[position];
                let result = runs[index].measure(should_continue)?;
                self.keep(cases[index], &runs[index], &result)?;
                receive(index, result);
                Ok(())
            })?;
            if !is_pilot {
                return Ok(());
            }
            is_pilot = false;
        }
    }

    /// Returns the results of `runs` in order, and makes those that are missing.
    pub(crate) fn results<R: KeyedRun>(
        &self,
        status: &str,
        runs: &[R],
    ) -> Result<Vec<Measured<R::Output>>, AnalysisError> {
        let keys: Vec<_> = runs.iter().map(R::case_key).collect();
        let cases: Vec<_> = keys.iter().map(String::as_str).collect();
        let made = Mutex::new(vec![None; runs.len()]);
        self.make_missing(status, &cases, runs, &|index, result| lock(&made)[index] = Some(result))
            .map_err(|error| self.with_count_of_runs(error, status))?;
        let mut results = Vec::new();
        for (index, result) in lock(&made).drain(..).enumerate() {
            results.push(match result {
                Some(result) => result,
                None => self.log.lock().get(cases[index], runs[index].seed())?,
            });
        }
        Ok(results)
    }

    /// Like [`Self::results`], for more runs than should be held in memory.
    pub(crate) fn complete<R: KeyedRun>(
        &self,
        status: &str,
        runs: &[R],
    ) -> Result<(), AnalysisError> {
        let keys: Vec<_> = runs.iter().map(R::case_key).collect();
        let cases: Vec<_> = keys.iter().map(String::as_str).collect();
        self.make_missing(status, &cases, runs, &|_, _| ())
            .map_err(|error| self.with_count_of_runs(error, status))
    }

    fn with_count_of_runs(&self, error: AnalysisError, status: &str) -> AnalysisError {
        let count = self.log.lock().count();
        self.with_resume_hint(error, status, &format!("{count} runs"))
    }

    /// Adds to a cancellation how far the analysis got, and which runs are `saved` in any folder.
    pub(crate) fn with_resume_hint(
        &self,
        error: AnalysisError,
        status: &str,
        saved: &str,
    ) -> AnalysisError {
        let AnalysisError::Cancelled(_) = error else { return error };
        let hint = match &*lock(&self.folder) {
            Some(folder) => {
                format!(
                    "{saved} are saved in {}; run the same command to resume",
                    folder.path().display()
                )
            }
            None => "nothing was saved; use --out to make a study resumable".to_owned(),
        };
        AnalysisError::Cancelled(if status.is_empty() { hint } else { format!("{status}; {hint}") })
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
