//! Records the provenance of an output folder in its `origin.json`. That file holds the command
//! that produced the folder and the names of the files written. If the folder holds a single run,
//! it also identifies that run. The file contains no dates or directory paths, so the same command
//! produces identical bytes anywhere.

use std::collections::BTreeMap;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::format::{node_options, program_name, shell_quote};
use crate::migrate;
use crate::record::Record;
use crate::record::revision::REVISION;

/// The name of the provenance file.
pub(crate) const FILE: &str = ".faxsim/origin.json";

/// The value of [`Origin::program`].
const PROGRAM: &str = "faxsim";

/// The provenance of an output folder.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Origin {
    /// Always `faxsim`.
    program: String,
    /// The command that produced the folder.
    pub command: Command,
    /// The revision of the simulation model. `None` in folders written before revisions were
    /// recorded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    revision: Option<u32>,
    /// Identifies the run, if the folder holds a single one.
    #[serde(skip_serializing_if = "Option::is_none")]
    run: Option<RunIdentity>,
    /// The names of the other files in the folder.
    pub files: Vec<String>,
    /// The start of the BLAKE3 hash of each of those files. A stored folder may lack them.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) hashes: BTreeMap<String, String>,
}

/// A command invocation, with everything that determines its output byte for byte.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Command {
    /// The version of the program.
    pub version: String,
    /// The arguments after `faxsim`, with file paths reduced to file names. The output location and
    /// the thread count are left out, because they do not affect the output.
    pub words: Vec<String>,
    /// The BLAKE3 hash of the command's input, or `None` if it reads no input.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub blake3: Option<String>,
}

impl Command {
    /// Creates a command for the current version of the program. `blake3` is the hash of the
    /// command's input, if it has any.
    pub fn new(args: impl IntoIterator<Item = String>, blake3: Option<String>) -> Self {
        let version = env!("CARGO_PKG_VERSION").to_owned();
        Self {
            version,
            words: args.into_iter().chain(node_options().iter().cloned()).collect(),
            blake3,
        }
    }

    /// Whether this has the arguments and input of `earlier`, in whichever version of the program.
    pub(crate) fn repeats(&self, earlier: &Self) -> bool {
        self.words == earlier.words && self.blake3 == earlier.blake3
    }

    /// Returns the command line, quoted for a shell.
    pub fn line(&self) -> String {
        let args = self.words.iter().map(|arg| shell_quote(arg));
        std::iter::once(program_name().to_owned()).chain(args).collect::<Vec<_>>().join(" ")
    }
}

/// Returns the last component of `path`, prefixed with `./` if it would otherwise be parsed as an
/// option.
pub(crate) fn file_name(path: &Path) -> String {
    let name = path.file_name().unwrap_or(path.as_os_str()).to_string_lossy().into_owned();
    if name.starts_with('-') { format!("./{name}") } else { name }
}

/// Returns the command-line arguments that pass the option `name` once for each of `values`.
pub(crate) fn option_args(
    name: &str,
    values: impl IntoIterator<Item = impl ToString>,
) -> impl Iterator<Item = String> {
    values.into_iter().flat_map(move |value| [name.to_owned(), value.to_string()])
}

/// Identifies a run by its scenario title, policy and random seed, and by a digest of what happened
/// in it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct RunIdentity {
    /// The title of the scenario.
    title: String,
    /// The policy that the servers followed.
    policy: String,
    /// The random seed.
    seed: u64,
    /// The number of events handled.
    events: u64,
    digest: HexDigest,
}

/// The four hashes of a run's digest, in hexadecimal: one each for outcomes, messages, timing and
/// random draws.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct HexDigest {
    outcome: String,
    messages: String,
    timing: String,
    draws: String,
}

impl Origin {
    /// Creates the provenance of a folder containing `files`. Pass `record` if the folder holds a
    /// single run.
    pub(crate) fn new(command: Command, record: Option<&Record>, files: Vec<String>) -> Self {
        let run = record.map(|record| {
            let [outcome, messages, timing, draws] =
                record.digest.map(|hash| format!("{hash:016x}"));
            RunIdentity {
                title: record.title.clone(),
                policy: record.policy.clone(),
                seed: record.seed,
                events: record.events,
                digest: HexDigest { outcome, messages, timing, draws },
            }
        });
        Self {
            program: PROGRAM.to_owned(),
            command,
            revision: Some(REVISION),
            run,
            files,
            hashes: BTreeMap::new(),
        }
    }

    /// Serialises the contents of `origin.json`.
    pub(crate) fn to_json(&self) -> String {
        serde_json::to_string_pretty(self).expect("an Origin always serialises") + "\n"
    }

    /// Parses the contents of `origin.json`. Returns `None` if they are malformed or were not
    /// written by faxsim.
    pub(crate) fn from_json(text: &str) -> Option<Self> {
        let document = migrate::study::upgrade_origin(serde_json::from_str(text).ok()?);
        serde_json::from_value(document).ok().filter(|origin: &Self| origin.program == PROGRAM)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::sample_record;

    #[test]
    fn origin_round_trips_and_rejects_foreign_files() {
        let args = ["run", "my office.toml", "--set", "server14.lines=6"].map(str::to_owned);
        let command = Command::new(args, Some("ab".to_owned()));
        assert_eq!(command.line(), "faxsim run \"my office.toml\" --set server14.lines=6");
        let origin = Origin::new(command, Some(&sample_record()), vec!["jobs.csv".to_owned()]);
        let text = origin.to_json();
        assert_eq!(Origin::from_json(&text), Some(origin));
        assert_eq!(Origin::from_json(&text.replace("faxsim", "fax")), None);
        assert_eq!(Origin::from_json("{}"), None);
    }
}
