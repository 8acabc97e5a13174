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
use crate::analysis::study_store::answers;
use crate::base::ordering::CompactSet;
use crate::migrate;
use crate::migrate::words::Spelling;
use crate::node::systems;
use crate::record::Results;
use crate::report::origin::{Command, file_name};
use crate::scenario::content_hash::hash_of;
use crate::scenario::syntax::equivalence::normalised;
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
    Overrides { seed: None, set: set.iter().map(|option| Spelling::Today.option(option)).collect() }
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

    /// Reads the files with the defaults of the folder's runs, if those are of another model revision and so
    /// can only be shown.
    pub(crate) fn adopt_defaults_of_folder(&mut self) -> Result<(), ScenarioError> {
        let Some(study) = self.storage.outdated_study() else { return Ok(()) };
        for file in &mut self.files {
            file.loaded = file.loaded.as_of(study.revision)?;
        }
        Ok(())
    }

    /// Says how many runs of earlier commands have been used.
    pub(crate) fn note_saved_runs(&self) {
        self.store.note_saved_runs();
    }

    /// Returns the first file.
    pub(crate) fn site(&self) -> &LoadedScenario {
        &self.files[0].loaded
    }

    /// Identifies `command` on these files, in this and every later model revision. A request keeps the key
    /// under which the folder has its answer.
    pub(crate) fn request_key(&self, command: &Command) -> String {
        let words = &command.words;
        self.saved_key(words)
            .or_else(|| self.saved_key(&migrate::commands::earlier_spelling(words)?))
            .unwrap_or_else(|| self.key_of(words, None))
    }

    /// Returns the key of the folder's answer to the command `words`, if it has one.
    pub(crate) fn saved_key(&self, words: &[String]) -> Option<String> {
        let saved = answers::read(self.storage.folder.as_ref()?);
        // Another model revision may have given the same logs other call times.
        let revisions: CompactSet<_> = saved.values().map(|answer| answer.revision).collect();
        let revisions = [None].into_iter().chain(revisions.into_iter().map(Some));
        revisions.map(|revision| self.key_of(words, revision)).find(|key| saved.contains_key(key))
    }

    /// Hashes the `words` of a command, its programs, and the texts and logs of the files. The logs are
    /// replayed as in the model `revision`, if one is given.
    fn key_of(&self, words: &[String], revision: Option<u32>) -> String {
        let files = self
            .files
            .iter()
            .map(|file| (normalised(file.loaded.text()), log_hash(&file.loaded, revision)));
        let programs = systems::entries().filter_map(|entry| entry.default_policy().program());
        let programs: Vec<_> = programs.map(|program| &program.fingerprint).collect();
        let words = migrate::commands::hashed_words(words);
        hash_of(&[&words, &programs, &files.collect::<Vec<_>>()])
    }
}

fn log_hash(loaded: &LoadedScenario, revision: Option<u32>) -> Option<String> {
    let own_hash = loaded.scenario.log_hash()?;
    match revision {
        Some(_) => loaded.as_of(revision).ok()?.scenario.log_hash(),
        None => Some(own_hash),
    }
}

/// Fails unless any chosen number of `replications` can give a confidence interval.
pub(crate) fn check_least_replications(replications: Option<u32>) -> Result<(), AnalysisError> {
    if let Some(0 | 1) = replications {
        return Err(error::invalid("--replications must be at least 2"));
    }
    Ok(())
}
