//! The finished runs of a search that chooses them as it goes. Each line of the file has one run,
//! under a hash of all that its result depends on. A run is therefore never used for another
//! scenario or model revision, and searches can share a folder.

use std::fs::{self, File, OpenOptions};
use std::io::{ErrorKind, Write as _};
use std::path::PathBuf;

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::value::{RawValue, to_raw_value};

use super::StoreError;
use crate::experiment::capacity::RunSpec;
use crate::ordering::CompactMap;
use crate::record::revision::REVISION;
use crate::user_files::Signature;

pub(crate) const FILE: &str = "plan-runs.jsonl";
/// The runs behind the proposal of a failure analysis.
pub(crate) const DESIGN_FILE: &str = "design-runs.jsonl";
/// The header of model revision 5, which names no revision.
const REVISION_5_HEADER: &str = r#"{"program":"faxsim","format":"plan runs 1"}"#;

pub(super) const SIGNATURE: Signature = Signature::Log(is_log_start);

/// Returns the line that precedes the first run of the current model.
fn header() -> String {
    format!(r#"{},"revision":{REVISION}}}"#, REVISION_5_HEADER.trim_end_matches('}'))
}

/// Returns whether `text` is the start of a log.
fn is_log_start(text: &str) -> bool {
    text.is_empty() || text.starts_with(REVISION_5_HEADER.trim_end_matches('}'))
}

/// Identifies a run of a model `revision`.
pub(crate) fn key_of(revision: u32, run: &RunSpec<'_>) -> String {
    let definition = format!("{revision} {}", run.definition());
    blake3::hash(definition.as_bytes()).to_hex().to_string()
}

#[derive(Default)]
pub(crate) struct RunLog {
    /// Without a path, new runs are kept only in memory.
    pub(crate) path: Option<PathBuf>,
    runs: CompactMap<String, Box<RawValue>>,
    /// Whether the file had only runs of that model when it was read.
    pub(crate) is_revision_5: bool,
    /// The text that must precede the next run: the header, or the end of an incomplete line.
    prefix: String,
    /// Opened for the first new run, so that a finished search works in a read-only folder.
    file: Option<File>,
}

impl RunLog {
    /// Reads the runs at `path`. A line that was cut short is skipped, and its run repeated.
    pub(crate) fn read(path: PathBuf) -> Result<Self, StoreError> {
        let text = match fs::read(&path) {
            Ok(bytes) => String::from_utf8_lossy(&bytes).into_owned(),
            Err(error) if error.kind() == ErrorKind::NotFound => String::new(),
            Err(error) => return Err(StoreError::reading(&path, error)),
        };
        if !is_log_start(&text) {
            let path = path.display();
            return Err(StoreError::unusable(format_args!(
                "{path} was not written by this faxsim; choose another folder"
            )));
        }
        let (header, mut prefix) = (header(), String::new());
        let has_current_runs = text.lines().any(|line| line == header);
        if !text.is_empty() && !text.ends_with('\n') {
            prefix.push('\n');
        }
        if !has_current_runs {
            prefix.extend([&header, "\n"]);
        }
        let is_revision_5 = !has_current_runs && text.starts_with(REVISION_5_HEADER);
        let mut runs = CompactMap::new();
        runs.extend(text.lines().filter_map(|line| serde_json::from_str::<(String, _)>(line).ok()));
        Ok(Self { path: Some(path), runs, is_revision_5, prefix, file: None })
    }

    pub(crate) fn count(&self) -> usize {
        self.runs.len()
    }

    pub(crate) fn get<T: DeserializeOwned>(&self, key: &str) -> Option<T> {
        serde_json::from_str(self.runs.get(key)?.get()).ok()
    }

    /// `key` must need no escaping in JSON.
    pub(crate) fn append(&mut self, key: String, run: &impl Serialize) -> Result<(), StoreError> {
        let run = to_raw_value(run).expect("a run is serializable");
        if let Some(path) = &self.path {
            let text = format!("{}[\"{key}\",{run}]\n", std::mem::take(&mut self.prefix));
            let failure = |error| StoreError::writing(path, error);
            let mut file = match self.file.take() {
                Some(file) => file,
                None => OpenOptions::new().create(true).append(true).open(path).map_err(failure)?,
            };
            file.write_all(text.as_bytes()).map_err(failure)?;
            self.file = Some(file);
        }
        self.runs.insert(key, run);
        Ok(())
    }
}
