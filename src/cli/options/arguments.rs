//! Arguments that several commands share, and helpers that write arguments back as a command line.

use std::path::{Path, PathBuf};

use clap::Args;

use crate::analysis::study_store::originals;
use crate::cli::output::scenario_notes;
use crate::report::origin::{self, file_name, option_args};
use crate::scenario::{self, LoadedScenario, Overrides, ScenarioError};

/// The scenario file and the overrides to apply to it.
#[derive(Debug, Args)]
pub(in crate::cli) struct ScenarioArguments {
    /// The scenario file
    #[arg(value_name = "FILE")]
    pub(in crate::cli) file: PathBuf,
    /// Random seed: any non-negative integer
    #[arg(long, value_name = "N")]
    pub(in crate::cli) seed: Option<u64>,
    /// Override a scenario value, such as `server1.lines=6` or `length="2 h"`; repeatable
    #[arg(long, value_name = "PATH=VALUE")]
    pub(in crate::cli) set: Vec<String>,
}

impl ScenarioArguments {
    /// Loads the scenario and prints the notes about it.
    pub(in crate::cli) fn load(&self) -> Result<LoadedScenario, ScenarioError> {
        load(&self.file, &Overrides { seed: self.seed, set: self.set.clone() })
            .inspect(|loaded| scenario_notes::print(&[&loaded.scenario]))
    }

    /// Returns the command line that runs `subcommand` on this scenario, together with a hash of
    /// the scenario's content.
    pub(in crate::cli) fn command_line(
        &self,
        subcommand: &str,
        loaded: &LoadedScenario,
    ) -> origin::Command {
        let words = [subcommand.to_owned(), file_name(&self.file)].into_iter();
        let words =
            words.chain(option_args("--seed", self.seed)).chain(option_args("--set", &self.set));
        origin::Command::new(words, Some(loaded.input_hash("")))
    }
}

/// Loads a scenario, and names the bad rows of its logs.
pub(in crate::cli) fn load(
    path: &Path,
    overrides: &Overrides,
) -> Result<LoadedScenario, ScenarioError> {
    scenario::load(path, overrides).inspect(announce)
}

/// Like [`load`], for a study. A folder's copy of a scenario stands for its original.
pub(in crate::cli) fn load_for_study(
    path: &Path,
    set: &[String],
) -> Result<LoadedScenario, ScenarioError> {
    originals::load(path, &Overrides { seed: None, set: set.to_vec() }).inspect(announce)
}

fn announce(loaded: &LoadedScenario) {
    scenario_notes::print_new(loaded.page_notes());
    scenario_notes::print_new(&loaded.log_notes);
}
