//! The answers of the commands that have finished in a folder. A later model revision prints them
//! as they are, and so needs none of the rules by which they were found.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::StoreError;
use super::result_files::ResultFiles;
use crate::user_files::staging::is_read_only;

pub(super) const FILE: &str = "answers.json";

#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct SavedAnswer {
    pub(crate) revision: u32,
    pub(crate) text: String,
    pub(crate) json: String,
    pub(crate) exit_code: u8,
    /// The line that goes with the exit code.
    pub(crate) message: String,
}

/// Returns the answers in `folder`, by the keys of their requests.
pub(crate) fn read(folder: &Path) -> BTreeMap<String, SavedAnswer> {
    serde_json::from_slice(&fs::read(folder.join(FILE)).unwrap_or_default()).unwrap_or_default()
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
    files.stage_bytes(FILE, text.as_bytes())?;
    files.publish()
}
