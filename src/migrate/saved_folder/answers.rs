//! The answers that a folder holds as such. Model revisions 7 to 10 saved what each command printed, in `answers.json`.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use serde::Deserialize;

use super::{Ending, SavedAnswer};
use crate::migrate::folder::{ANSWERS, state_folder};
use crate::report::file_names::{SUMMARY_JSON_FILE, TARGETS_FILE};
use crate::report::model::Table;

#[derive(Deserialize)]
struct PrintedAnswer {
    text: String,
    json: String,
    exit_code: u8,
    /// The line that goes with the exit code.
    message: String,
}

/// Returns all answers in `folder` as one. Searches share a folder, so it may have several. Their JSON is then a list,
/// and the highest exit code applies.
pub(super) fn read_printed(folder: &Path) -> Option<SavedAnswer> {
    let bytes = fs::read(state_folder(folder).join(ANSWERS)).ok()?;
    let by_request: BTreeMap<String, PrintedAnswer> = serde_json::from_slice(&bytes).ok()?;
    let worst = by_request.values().max_by_key(|answer| answer.exit_code)?;
    let texts: Vec<_> = by_request.values().map(|answer| answer.text.as_str()).collect();
    let documents: Vec<_> = by_request.values().map(|answer| answer.json.as_str()).collect();
    Some(SavedAnswer {
        text: texts.join("\n"),
        json: match documents[..] {
            [only] => only.to_owned(),
            _ => format!("[\n{}]\n", documents.join(",\n")),
        },
        csv: None,
        ending: Ending::Recorded { exit_code: worst.exit_code, message: worst.message.clone() },
    })
}

/// Returns the results that `plan` has written into `folder`.
pub(super) fn read_plan(folder: &Path) -> Option<SavedAnswer> {
    let json = fs::read_to_string(folder.join(SUMMARY_JSON_FILE)).ok()?;
    let table = fs::read_to_string(folder.join(TARGETS_FILE)).ok()?;
    let mut reader = csv::Reader::from_reader(table.as_bytes());
    let headings = reader.headers().ok()?.clone();
    let rows: Vec<Vec<String>> = reader.deserialize().collect::<Result<_, _>>().ok()?;
    let results = Table::new(&headings).with_rows(rows);
    let text = results.render_list(usize::MAX) + "\n`--format json` has the sizes.\n";
    Some(SavedAnswer { text, json, csv: Some(table), ending: Ending::Found })
}
