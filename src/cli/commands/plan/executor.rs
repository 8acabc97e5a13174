//! Executes the runs that a search asks for, and keeps them if `--out` is given.

use std::io::{self, Write as _};
use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::sync::Mutex;

use crate::cli::exit::{Failure, usage};
use crate::cli::study::{StudyArguments, note_earlier_revision};
use crate::cli::{interrupts, runner};
use crate::experiment::capacity::{PlanRuns, RunObservation, RunSpec, StoredObservation};
use crate::experiment::cases::CaseRules;
use crate::experiment::evaluation::RunSource;
use crate::record::revision::REVISION;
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

    /// Returns the stored result of `run`, or else simulates and stores it.
    fn stored_or_simulated(
        &self,
        run: &RunSpec<'_>,
        should_continue: &mut dyn FnMut() -> bool,
    ) -> Option<Result<RunObservation, StoreError>> {
        let mut simulate = || interrupts::finished(run.simulate(should_continue));
        let Some((_, log)) = &self.log else { return simulate().map(Ok) };
        let key = run_log::key_of(REVISION, run);
        if let Some(stored) = log.lock().ok()?.get::<StoredObservation>(&key) {
            return Some(Ok((&stored).into()));
        }
        let observation = simulate()?;
        let _deferral = interrupts::defer_exit();
        Some(
            log.lock()
                .ok()?
                .append(key, &StoredObservation::from(&observation))
                .map(|()| observation),
        )
    }

    fn resume_hint(&self) -> String {
        let Some((folder, log)) = &self.log else {
            return "nothing was saved; use --out to make a search resumable".to_owned();
        };
        let count = log.lock().map_or(0, |log| log.count());
        format!("{count} runs are saved in {}; run the same command to resume", folder.display())
    }
}

impl RunSource<RunSpec<'_>, RunObservation, Failure> for Executor {
    /// Executes `runs` in parallel. `status` is shown on the progress bar, and after an interruption.
    fn fetch(
        &mut self,
        status: &str,
        runs: &[RunSpec<'_>],
    ) -> Result<Vec<RunObservation>, Failure> {
        let work = |run: &RunSpec<'_>, should_continue: &mut dyn FnMut(()) -> bool| {
            self.stored_or_simulated(run, &mut || should_continue(()))
        };
        match runner::try_run_parallel(runs, self.jobs, &format!("runs ({status})"), work) {
            Ok(results) => Ok(results.into_iter().collect::<Result<_, _>>()?),
            Err(RunError::Interrupted) => {
                Err(Failure::interrupted_with(format_args!("{status}; {}", self.resume_hint())))
            }
            Err(error) => Err(error.into()),
        }
    }
}

/// A search under the given rules.
type SearchFn<'f, T> = &'f dyn Fn(CaseRules, PlanRuns<'_, Failure>) -> Result<T, Failure>;

/// Returns the result of `search`, and the model revision of its runs. The runs that model revision 5
/// saved are used if they answer it alone.
pub(super) fn search_in_folder<T>(
    study: &StudyArguments,
    search: SearchFn<'_, T>,
) -> Result<(T, u32), Failure> {
    let log = study.out.clone().zip(study.open_run_log()?);
    if let Some((folder, log)) = log.as_ref().filter(|(_, log)| log.is_revision_5 && !study.force) {
        if let Ok(result) = search(CaseRules::Revision5, &mut SavedRuns(log)) {
            note_earlier_revision(SavedRuns::REVISION, folder);
            return Ok((result, SavedRuns::REVISION));
        }
        let _ = writeln!(
            io::stderr(),
            "note: the runs of model revision 5 in {} do not answer this search, so it starts again",
            folder.display()
        );
    }
    let log = log.map(|(folder, log)| (folder, Mutex::new(log)));
    Ok((search(CaseRules::Current, &mut Executor { jobs: study.jobs, log })?, REVISION))
}

/// The runs of an earlier model, to which none can be added.
struct SavedRuns<'l>(&'l RunLog);

impl SavedRuns<'_> {
    const REVISION: u32 = 5;

    fn get(&self, run: &RunSpec<'_>) -> Option<RunObservation> {
        let stored: StoredObservation = self.0.get(&run_log::key_of(Self::REVISION, run))?;
        Some((&stored).into())
    }
}

impl RunSource<RunSpec<'_>, RunObservation, Failure> for SavedRuns<'_> {
    fn fetch(&mut self, _: &str, runs: &[RunSpec<'_>]) -> Result<Vec<RunObservation>, Failure> {
        let found: Option<_> = runs.iter().map(|run| self.get(run)).collect();
        found.ok_or_else(|| usage("a run is missing"))
    }

    fn offers(&self, run: &RunSpec<'_>) -> bool {
        self.get(run).is_some()
    }
}
