//! The `origin.json` of an output folder. It has the hashes of the files that faxsim has written there. A folder without
//! saved runs also names its command here, and identifies any single run. The file contains no dates or directory paths,
//! so the same command produces identical bytes anywhere.

use std::collections::BTreeMap;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::format::{node_options, program_name, shell_quote};
use crate::record::Record;
use crate::record::revision::REVISION;

/// The name of the provenance file.
pub(crate) const FILE: &str = ".faxsim/origin.json";

/// Marks a JSON file as one of faxsim's.
pub(crate) const PROGRAM: &str = "faxsim";

/// The provenance of an output folder. The default is that of a study, whose manifest names its command.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Origin {
    program: &'static str,
    /// The command that produced the folder.
    #[serde(skip_serializing_if = "Option::is_none")]
    command: Option<Command>,
    /// The model revision of that command.
    #[serde(skip_serializing_if = "Option::is_none")]
    revision: Option<u32>,
    /// Identifies the run, if the folder holds a single one.
    #[serde(skip_serializing_if = "Option::is_none")]
    run: Option<RunIdentity>,
    #[serde(flatten)]
    pub(crate) files: FileHashes,
}

impl Default for Origin {
    fn default() -> Self {
        Self {
            program: PROGRAM,
            command: None,
            revision: None,
            run: None,
            files: FileHashes::default(),
        }
    }
}

/// The start of the BLAKE3 hash of each file that faxsim has written into a folder, by its name.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct FileHashes {
    pub(crate) hashes: BTreeMap<String, String>,
    /// While files are being replaced or removed, the hashes that they had before.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) earlier_hashes: BTreeMap<String, String>,
}

impl FileHashes {
    /// Reads the contents of an `origin.json`. Returns `None` if they are malformed or not faxsim's.
    pub(crate) fn from_json(bytes: &[u8]) -> Option<Self> {
        let document: serde_json::Value = serde_json::from_slice(bytes).ok()?;
        if document["program"] != PROGRAM {
            return None;
        }
        serde_json::from_value(document).ok()
    }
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
#[derive(Clone, Debug, Serialize)]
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
#[derive(Clone, Debug, Serialize)]
struct HexDigest {
    outcome: String,
    messages: String,
    timing: String,
    draws: String,
}

impl Origin {
    /// Creates the provenance of the output of `command`. Pass `record` if the folder holds a single run.
    pub(crate) fn new(command: Command, record: Option<&Record>) -> Self {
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
        Self { command: Some(command), revision: Some(REVISION), run, ..Self::default() }
    }

    /// Serialises the contents of `origin.json`.
    pub(crate) fn to_json(&self) -> String {
        serde_json::to_string_pretty(self).expect("an Origin always serialises") + "\n"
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
        let mut origin = Origin::new(command, Some(&sample_record()));
        origin.files.hashes.insert("jobs.csv".to_owned(), "cd".to_owned());
        let text = origin.to_json();
        assert_eq!(FileHashes::from_json(text.as_bytes()), Some(origin.files));
        assert_eq!(FileHashes::from_json(text.replace("faxsim", "fax").as_bytes()), None);
        assert_eq!(FileHashes::from_json(b"{}"), None);
    }
}
