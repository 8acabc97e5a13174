//! Arguments that several commands share, and helpers that write arguments back as a command line.

use std::path::{Path, PathBuf};

use clap::Args;

use super::spelling;
use crate::report::origin;
use crate::scenario::{self, LoadedScenario, Overrides, ScenarioError};
use crate::study_store::fingerprint::fingerprint;

/// Which scenario, and what is to be different from what its file says.
#[derive(Debug, Args)]
pub(super) struct ScenarioArguments {
    /// The scenario file
    #[arg(value_name = "FILE")]
    pub(super) file: PathBuf,
    /// Random seed: any non-negative integer
    #[arg(long, value_name = "N")]
    pub(super) seed: Option<u64>,
    /// Override a scenario value, such as `server1.lines=6` or `length="2 h"`; repeatable
    #[arg(long, value_name = "PATH=VALUE")]
    pub(super) set: Vec<String>,
}

impl ScenarioArguments {
    pub(super) fn load(&self) -> Result<LoadedScenario, ScenarioError> {
        load(&self.file, &Overrides { seed: self.seed, set: self.set.clone() })
    }

    /// The command of this verb about it.
    pub(super) fn command(&self, verb: &str, loaded: &LoadedScenario) -> origin::Command {
        let words = [verb.to_owned(), file_name(&self.file)].into_iter();
        let words = words.chain(options("--seed", self.seed)).chain(options("--set", &self.set));
        origin::Command::new(words, Some(fingerprint(loaded, "")))
    }
}

/// Loads a scenario, and from then on names policies as its file does.
pub(super) fn load(path: &Path, overrides: &Overrides) -> Result<LoadedScenario, ScenarioError> {
    scenario::load(path, overrides).inspect(|loaded| spelling::follow_scenario(loaded.text()))
}

/// The last part of a path, as on a command line, where no name is taken for an option.
pub(super) fn file_name(path: &Path) -> String {
    let name = path.file_name().unwrap_or(path.as_os_str()).to_string_lossy().into_owned();
    if name.starts_with('-') { format!("./{name}") } else { name }
}

/// An option with each of these values, as words of a command line.
pub(super) fn options(
    name: &str,
    values: impl IntoIterator<Item = impl ToString>,
) -> impl Iterator<Item = String> {
    values.into_iter().flat_map(move |value| [name.to_owned(), value.to_string()])
}
