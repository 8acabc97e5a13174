//! Gives the test runner its files, threads and progress bars.

use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

use indicatif::ProgressBar;

use crate::cli::exit::Failure;
use crate::cli::load;
use crate::cli::output::counterexample_files;
use crate::cli::output::progress_lines;
use crate::cli::runner::{self, ConsoleDriver};
use crate::scenario::{LoadedScenario, Overrides, Scenario, ScenarioError};
use crate::simulation::Progress;
use crate::test_runner::{Host, RunOutput};
use crate::trace::{RunDriver, RunError};

pub(super) struct TestHost<'p> {
    pub(super) log_folder: &'p Path,
    pub(super) threads: Option<NonZeroUsize>,
}

impl RunDriver for TestHost<'_> {
    fn drive(&self, scenario: &Scenario, run: &mut dyn FnMut(Progress)) -> Result<(), RunError> {
        ConsoleDriver.drive(scenario, run)
    }
}

impl Host for TestHost<'_> {
    fn load(&self, path: &Path, overrides: &Overrides) -> Result<LoadedScenario, ScenarioError> {
        load(path, overrides)
    }

    fn run_all(
        &self,
        count: usize,
        run: &(dyn Fn(usize, Progress) -> Option<RunOutput> + Sync),
    ) -> Result<Vec<RunOutput>, RunError> {
        let indices: Vec<_> = (0..count).collect();
        runner::try_run_parallel(&indices, self.threads, "runs", |&index, progress| {
            run(index, progress)
        })
    }

    fn threads(&self) -> NonZeroUsize {
        runner::thread_count(self.threads)
    }

    fn start_task(&self, description: String) -> Box<dyn Fn() -> bool> {
        let spinner = ProgressBar::new_spinner().with_message(description);
        Box::new(move || {
            spinner.tick();
            progress_lines::print_if_due(&|| spinner.message());
            !runner::is_interrupted()
        })
    }

    fn save_log(&self, log: &(String, String)) -> Option<PathBuf> {
        // The failed check decides the exit code.
        let paths = counterexample_files::write(self.log_folder, std::slice::from_ref(log));
        paths.map_err(Failure::report).ok()?.pop()
    }
}
