//! Answers the questions of `faxsim compare`, `plan` and `failover`. The commands use the same requests,
//! so they give the same results. The [crate's documentation](crate) has examples.
//!
//! The methods of a request are named after the command's options, and take the same text.

pub(crate) mod busy_signals;
pub(crate) mod compare;
pub(crate) mod error;
pub(crate) mod experiment;
pub(crate) mod files;
pub(crate) mod monitor;
pub(crate) mod policies;
pub(crate) mod store;
pub(crate) mod study_store;

use std::num::NonZeroUsize;
use std::path::Path;

pub use self::compare::{CompareRequest, Comparison};
pub use self::error::AnalysisError;
use self::files::ComparedFile;
use self::monitor::Callback;
use self::store::RunStore;
use self::store::folder::Storage;
use crate::analysis::study_store::manifest::{Manifest, Request};
use crate::migrate::words::upgrade_option;
use crate::record::Results;
use crate::report::origin::{Command, file_name};
use crate::scenario::{self, Arrivals, LoadedScenario, Overrides, Scenario, ScenarioError};
use crate::simulation::{self, RunStopped};
pub use crate::sizing::failover::{Failover, FailoverRequest};
pub use crate::sizing::plan::{Plan, PlanRequest};

/// Runs `scenario` once, with its own seed. Fails if the run exceeds a [limit](scenario::limits::all).
pub fn run(scenario: &Scenario) -> Result<Results, RunStopped> {
    Ok(simulation::try_run(scenario, &mut (), &mut |_| true)?.results(scenario))
}

/// A site to analyse. Its runs are made in parallel, and held in temporary files.
#[non_exhaustive]
pub struct Analysis {
    pub(crate) files: Vec<ComparedFile>,
    pub(crate) storage: Storage,
    pub(crate) store: RunStore,
}

fn overrides(set: &[&str]) -> Overrides {
    Overrides { seed: None, set: set.iter().map(|option| upgrade_option(option)).collect() }
}

impl Analysis {
    /// Reads the scenario file at `path`, with the values of `--set` in `set`.
    pub fn load(path: impl AsRef<Path>, set: &[&str]) -> Result<Self, ScenarioError> {
        scenario::load(path.as_ref(), &overrides(set)).map(Self::of_site)
    }

    /// Like [`Self::load`], for the `text` of a file called `name`.
    pub fn parse(name: &str, text: &str, set: &[&str]) -> Result<Self, ScenarioError> {
        scenario::parse(name, text, &overrides(set)).map(Self::of_site)
    }

    pub(crate) fn of_site(loaded: LoadedScenario) -> Self {
        let file = ComparedFile { name: file_name(loaded.file().name.as_ref()), loaded };
        Self::new(vec![file], Storage::default(), RunStore::new(None, Box::new(())))
    }

    pub(crate) fn new(files: Vec<ComparedFile>, storage: Storage, mut store: RunStore) -> Self {
        store.may_be_exact = files.iter().any(|file| {
            let mut sources = file.loaded.scenario.active_traffic();
            !sources.any(|source| matches!(source.arrivals, Arrivals::Poisson { .. }))
        });
        Self { files, storage, store }
    }

    /// Sets the number of parallel runs, which changes no result. The default is one for each processor.
    #[must_use]
    pub const fn jobs(mut self, threads: NonZeroUsize) -> Self {
        self.store.threads = Some(threads);
        self
    }

    /// Calls `progress` before and during every run, from any thread, with the number of runs so far.
    /// If `progress` returns `false`, the analysis is [cancelled](AnalysisError::Cancelled).
    #[must_use]
    pub fn on_progress(mut self, progress: impl Fn(u64) -> bool + Send + Sync + 'static) -> Self {
        self.store.monitor = Box::new(Callback { function: progress, runs: 0.into() });
        self
    }

    /// Says how many runs of earlier commands have been used.
    pub(crate) fn note_saved_runs(&self) {
        self.store.note_saved_runs();
    }

    /// Returns the first file.
    pub(crate) fn site(&self) -> &LoadedScenario {
        &self.files[0].loaded
    }

    /// Describes the study of `command` on these files, under these `policies`.
    pub(crate) fn manifest(
        &self,
        command: Command,
        policies: &[&str],
        request: Request,
    ) -> Manifest {
        Manifest::new(command, self.files.iter().map(|file| file.name.clone()), policies, request)
    }

    /// Uses the runs in any folder for the study that `manifest` describes.
    pub(crate) fn open_folder(&self, manifest: Manifest) -> Result<(), AnalysisError> {
        self.store.open_folder(&self.storage, manifest, &self.files)
    }
}

/// Fails unless any chosen number of `replications` can give a confidence interval.
pub(crate) fn check_least_replications(replications: Option<u32>) -> Result<(), AnalysisError> {
    if let Some(0 | 1) = replications {
        return Err(error::invalid("--replications must be at least 2"));
    }
    Ok(())
}
