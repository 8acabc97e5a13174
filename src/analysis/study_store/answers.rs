//! The answers of the commands that have finished in a folder. A later model revision prints them
//! as they are, and so needs none of the rules by which they were found.

use std::collections::BTreeMap;
use std::fs;
use std::path::{MAIN_SEPARATOR, Path};

use serde::{Deserialize, Serialize};

use super::StoreError;
use super::result_files::ResultFiles;
use crate::base::user_files::staging::is_read_only;
use crate::base::user_files::{hashes, inputs};
use crate::migrate::folder::state_file;

/// Returns the path of the answers within `folder`.
pub(super) fn file_in(folder: &Path) -> String {
    state_file(folder, "answers.json")
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct SavedAnswer {
    pub(crate) revision: u32,
    pub(crate) text: String,
    pub(crate) json: String,
    pub(crate) exit_code: u8,
    /// The line that goes with the exit code.
    pub(crate) message: String,
    /// The hash of each log, mapping and image that the command read, by its path from the folder. The
    /// key of a request covers only the logs that the scenario itself names.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) data_files: BTreeMap<String, String>,
}

impl SavedAnswer {
    /// Returns whether the files behind this answer in `folder` are unchanged.
    pub(crate) fn has_same_data(&self, folder: &Path) -> bool {
        self.data_files.iter().all(|(path, saved_hash)| {
            hash_of_data(&folder.join(path)).is_some_and(|hash| hash == *saved_hash)
        })
    }
}

/// Returns the [`SavedAnswer::data_files`] of this command, for `folder`.
pub(crate) fn data_files(folder: &Path) -> BTreeMap<String, String> {
    let folder = folder.canonicalize().unwrap_or_else(|_| folder.to_owned());
    let mut files = BTreeMap::new();
    for path in inputs::data_files() {
        let Some(hash) = hash_of_data(&path) else { continue };
        let relative = pathdiff::diff_paths(&path, &folder).unwrap_or(path);
        files.insert(relative.to_string_lossy().replace(MAIN_SEPARATOR, "/"), hash);
    }
    files
}

/// Reading a pipe or a device would block, so only a regular file has a hash.
fn hash_of_data(path: &Path) -> Option<String> {
    if path.is_file() { hashes::of_file(path).ok() } else { None }
}

/// Returns the answers in `folder`, by the keys of their requests.
pub(crate) fn read(folder: &Path) -> BTreeMap<String, SavedAnswer> {
    let text = fs::read(folder.join(file_in(folder))).unwrap_or_default();
    serde_json::from_slice(&text).unwrap_or_default()
}

/// Saves `answer`, unless the folder is read-only. Searches share a folder, and so keep the other answers.
pub(crate) fn save(
    folder: &Path,
    request: &str,
    answer: SavedAnswer,
    keeps_others: bool,
) -> Result<(), StoreError> {
    if is_read_only(folder) {
        return Ok(());
    }
    let mut files = ResultFiles::open(folder)?;
    let mut answers = if keeps_others { read(folder) } else { BTreeMap::new() };
    answers.insert(request.to_owned(), answer);
    let text = serde_json::to_string_pretty(&answers).expect("answers are serializable") + "\n";
    files.stage_bytes(&file_in(folder), text.as_bytes())?;
    files.publish()
}
