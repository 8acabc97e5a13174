//! Gives the test runner its files, threads and progress bars.

use std::num::NonZeroUsize;
use std::panic::resume_unwind;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc;
use std::thread;
use std::time::Duration;

use indicatif::ProgressBar;

use crate::analysis::{Analysis, AnalysisError};
use crate::base::workers::run_parallel;
use crate::cli::exit::Failure;
use crate::cli::load;
use crate::cli::output::{check_results, counterexample_files, progress_lines};
use crate::cli::runner::{self, ConsoleDriver, CountProgress};
use crate::record::verdict::{CheckRecord, JudgedTarget};
use crate::scenario::{LoadedScenario, Overrides, Scenario, ScenarioError};
use crate::simulation::{Progress, RunStopped};
use crate::test_runner::{Host, RunConsumer, RunOutput, TestError};
use crate::trace::{DrivenRun, RunDriver, RunError};

pub(super) struct TestHost<'p> {
    pub(super) log_folder: &'p Path,
    pub(super) threads: Option<NonZeroUsize>,
}

impl RunDriver for TestHost<'_> {
    fn drive(&self, scenario: &Scenario, run: DrivenRun<'_>) -> Result<(), RunError> {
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
        run: &(dyn Fn(usize, Progress) -> Result<RunOutput, RunStopped> + Sync),
        consumer: &mut dyn RunConsumer,
    ) -> Result<(), TestError> {
        runner::install_interrupt_handler()?;
        let bar = CountProgress::new(count, "runs");
        let is_abandoned = AtomicBool::new(false);
        let limit_error = runner::FirstLimitError::default();
        let work = |&index: &usize| {
            let mut progress = |_| {
                bar.show_if_due();
                !limit_error.should_stop() && !is_abandoned.load(Ordering::Relaxed)
            };
            let output = run(index, &mut progress);
            bar.increment();
            limit_error.check(output)
        };
        let indices: Vec<_> = (0..count).collect();
        let (sender, outputs) = mpsc::channel();
        let result = thread::scope(|scope| {
            let send = move |&index: &usize, output| sender.send((index, output)).is_ok();
            let workers = scope.spawn(|| run_parallel(&indices, self.threads(), work, send));
            let evaluated = outputs.into_iter().try_for_each(|(index, output)| {
                if consumer.accept(index, output) {
                    bar.suspend(|| consumer.evaluate())
                } else {
                    Ok(())
                }
            });
            is_abandoned.store(true, Ordering::Relaxed);
            let is_complete = workers.join().unwrap_or_else(|panic| resume_unwind(panic));
            evaluated?;
            if is_complete { Ok(()) } else { Err(limit_error.reason().into()) }
        });
        bar.clear();
        result
    }

    fn judge_targets(&self, loaded: &LoadedScenario) -> Result<Vec<JudgedTarget>, AnalysisError> {
        let analysis = Analysis::of_site(loaded.clone()).jobs(self.threads());
        analysis.on_progress(|_| !runner::is_interrupted()).judge_stated_targets()
    }

    fn report(&self, check: CheckRecord, duration: Duration) {
        check_results::add(check, duration);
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
