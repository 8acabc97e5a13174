//! Checks scenarios against their expectations (`[[expect]]` tables), their `targets` and their golden records
//! (stored outputs of earlier runs), and protocols against their invariants.
//!
//! [`find_scenarios`] finds the files, each [`TestSuite`] lists the checks of one file,
//! [`filter_checks`] filters them, and [`run_checks`] executes them. The caller's [`Host`] loads
//! scenarios and supplies threads, progress reporting and cancellation.

mod cases;
mod charts;
mod claims;
mod culprit;
mod diff;
mod evaluate;
mod fax_account;
mod find;
mod golden;
mod protocol_cases;
mod protocol_checks;
mod runs;
mod sampling;
mod saved_logs;
mod schedule;
mod targets;
mod violations;

use std::io;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::time::Duration;

use crate::analysis::error::AnalysisError;
use crate::record::verdict::{CheckRecord, JudgedTarget};
use crate::scenario::{LoadedScenario, Overrides, ScenarioError};
use crate::simulation::{Progress, RunStopped};
use crate::trace::{RunDriver, RunError, TraceError};
pub(crate) use cases::{TestSuite, filter_checks};
pub(crate) use charts::failure_charts;
pub(crate) use evaluate::Evidence;
pub(crate) use find::{
    GOLDEN_EXTENSION, LETTERS_EXTENSION, STORY_EXTENSION, ScenarioFile, find_scenarios,
    unchecked_logs,
};
pub(crate) use protocol_cases::add_situations;
pub(crate) use runs::RunOutput;
pub(crate) use schedule::run_checks;

/// The services that the test runner needs from its caller.
pub(crate) trait Host: RunDriver {
    /// Loads a scenario file.
    fn load(&self, path: &Path, overrides: &Overrides) -> Result<LoadedScenario, ScenarioError>;

    /// Calls `run` for each index below `count`, possibly in parallel, and passes the outputs to `consumer` on this
    /// thread. The first run that exceeds a limit stops the others.
    fn run_all(
        &self,
        count: usize,
        run: &(dyn Fn(usize, Progress) -> Result<RunOutput, RunStopped> + Sync),
        consumer: &mut dyn RunConsumer,
    ) -> Result<(), TestError>;

    /// Judges the `targets` of a file as `faxsim plan` does, in their order.
    fn judge_targets(&self, loaded: &LoadedScenario) -> Result<Vec<JudgedTarget>, AnalysisError>;

    /// Takes the final result of the next check, with the time that it took.
    fn report(&self, check: CheckRecord, duration: Duration);

    /// Returns the number of threads for a search or a fuzzing campaign.
    fn threads(&self) -> NonZeroUsize;

    /// Shows that a long task is running, until the result is dropped. That tells whether to continue.
    fn start_task(&self, description: String) -> Box<dyn Fn() -> bool>;

    /// Saves a counterexample, given its name and text. Returns its path, unless that has failed.
    fn save_log(&self, log: &(String, String)) -> Option<PathBuf>;
}

/// Uses the outputs of runs, which may end in any order.
pub(crate) trait RunConsumer {
    /// Takes the output of the run at `index`. Returns whether there is now something to evaluate.
    fn accept(&mut self, index: usize, output: RunOutput) -> bool;

    /// Does what the outputs so far allow. This may print, and take long.
    fn evaluate(&mut self) -> Result<(), TestError>;
}

/// An error that prevents the checks from running. A check that fails is not an error.
#[derive(Debug)]
pub(crate) enum TestError {
    /// A run was cancelled or could not start.
    Run(RunError),
    /// A story (the event log in sentences) or a sequence chart could not be generated.
    Trace(TraceError),
    /// A file or folder given by the user cannot be read.
    Read { path: PathBuf, error: io::Error },
    /// A golden record cannot be written.
    Write { path: PathBuf, error: io::Error },
    /// A file that one check needs is invalid. The other checks go on.
    Input(ScenarioError),
    /// The runs of a target could not be made.
    Targets(AnalysisError),
    /// The policy of this name is not deterministic, so no result about it holds.
    HiddenState(&'static str),
}

impl From<ScenarioError> for TestError {
    fn from(error: ScenarioError) -> Self {
        Self::Input(error)
    }
}

impl From<RunError> for TestError {
    fn from(error: RunError) -> Self {
        Self::Run(error)
    }
}

impl From<TraceError> for TestError {
    fn from(error: TraceError) -> Self {
        Self::Trace(error)
    }
}
