//! Executes the runs that a search asks for, and keeps them if `--out` is given.

use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::sync::Mutex;

use crate::cli::exit::Failure;
use crate::cli::study::StudyArguments;
use crate::cli::{interrupts, runner};
use crate::experiment::capacity::{RunObservation, RunSpec};
use crate::study_store::StoreError;
use crate::study_store::run_log::{self, RunLog};
use crate::trace::RunError;

pub(super) struct Executor {
    jobs: Option<NonZeroUsize>,
    log: Option<(PathBuf, Mutex<RunLog>)>,
}

impl Executor {
    /// Creates an executor that keeps no runs.
    pub(super) const fn new(jobs: Option<NonZeroUsize>) -> Self {
        Self { jobs, log: None }
    }

    pub(super) fn open(study: &StudyArguments) -> Result<Self, Failure> {
        let log = study.out.clone().zip(study.open_run_log()?.map(Mutex::new));
        Ok(Self { jobs: study.jobs, log })
    }

    /// Executes `runs` in parallel. `status` is shown on the progress bar, and after an interruption.
    pub(super) fn run(
        &self,
        status: &str,
        runs: &[RunSpec<'_>],
    ) -> Result<Vec<RunObservation>, Failure> {
        let work = |run: &RunSpec<'_>, should_continue: &mut dyn FnMut(()) -> bool| {
            self.fetch(run, &mut || should_continue(()))
        };
        match runner::try_run_parallel(runs, self.jobs, &format!("runs ({status})"), work) {
            Ok(results) => Ok(results.into_iter().collect::<Result<_, _>>()?),
            Err(RunError::Interrupted) => {
                Err(Failure::interrupted_with(format_args!("{status}; {}", self.resume_hint())))
            }
            Err(error) => Err(error.into()),
        }
    }

    /// Returns the stored result of `run`, or else simulates and stores it.
    fn fetch(
        &self,
        run: &RunSpec<'_>,
        should_continue: &mut dyn FnMut() -> bool,
    ) -> Option<Result<RunObservation, StoreError>> {
        let mut simulate = || interrupts::finished(run.simulate(should_continue));
        let Some((_, log)) = &self.log else { return simulate().map(Ok) };
        let key = run_log::key_of(run);
        if let Some(stored) = log.lock().ok()?.get(&key) {
            return Some(Ok(stored));
        }
        let observation = simulate()?;
        let _deferral = interrupts::defer_exit();
        Some(log.lock().ok()?.append(key, &observation).map(|()| observation))
    }

    fn resume_hint(&self) -> String {
        let Some((folder, log)) = &self.log else {
            return "nothing was saved; use --out to make a search resumable".to_owned();
        };
        let count = log.lock().map_or(0, |log| log.count());
        format!("{count} runs are saved in {}; run the same command to resume", folder.display())
    }
}
