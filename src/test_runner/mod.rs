//! Checks scenarios against their expectations and golden records.
//!
//! [`scenarios`] finds the files, each [`Subject`] lists the checks of one, [`select`] narrows them down, and [`run`]
//! makes them. The caller's [`Host`] loads scenarios and supplies threads, progress and cancellation.

mod cases;
mod charts;
mod fax;
mod find;
mod golden;
mod judge;
mod lines;
mod plan;

use std::io;
use std::path::{Path, PathBuf};

use crate::scenario::{LoadedScenario, Overrides, ScenarioError};
use crate::simulation::Progress;
use crate::trace::{RunDriver, RunError, TraceError};
pub(crate) use cases::{Subject, select};
pub(crate) use charts::charts;
pub(crate) use find::{GOLDEN, LETTERS, STORY, scenarios};
pub(crate) use judge::{Fax, all as run};
pub(crate) use plan::Ran;

/// The services that the test runner needs from its caller.
pub(crate) trait Host: RunDriver {
    /// Loads a scenario file.
    fn load(&self, path: &Path, overrides: &Overrides) -> Result<LoadedScenario, ScenarioError>;

    /// Calls `run` for each index below `count`, possibly in parallel, and returns the results in order. `run` returns
    /// `None` if its progress callback cancelled it.
    fn run_all(
        &self,
        count: usize,
        run: &(dyn Fn(usize, Progress) -> Option<Ran> + Sync),
    ) -> Result<Vec<Ran>, RunError>;
}

/// Why the checks could not be made. A check that fails is not an error.
#[derive(Debug)]
pub(crate) enum TestError {
    /// A run was cancelled or could not start.
    Run(RunError),
    /// A story or chart could not be made.
    Trace(TraceError),
    /// A file or folder that was named cannot be read.
    Read { path: PathBuf, error: io::Error },
    /// A golden record cannot be written.
    Write { path: PathBuf, error: io::Error },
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
