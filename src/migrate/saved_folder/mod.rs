//! Shows a folder whose runs are from another model revision, for `faxsim merge`. Its runs are only read.
//!
//! | Folder | What it shows |
//! |---|---|
//! | `compare`, finished | The tables and the page, from its runs |
//! | `failover` or `plan`, from revision 7 to 10 | The text and the JSON that they printed, from `answers.json` |
//! | Any other finished `failover` | The failures, remedies and proposal, from its JSON |
//! | `plan`, from revision 11 | Its JSON and its table of targets |
//! | `plan --choose` with one key, up to revision 9 | Also the results of each value, like those of `compare` |
//! | Any other | Its runs, without a verdict |

mod answers;
mod failover;
mod run_list;
mod study;

use std::fs;
use std::path::Path;

use self::failover::FailoverResults;
pub(crate) use self::study::StoredStudy;
use super::folder::{FLAT_FAILURES, is_flat};
use crate::analysis::study_store::StoreError;
use crate::record::sizing::TargetVerdict;
use crate::report::file_names::FAILURES_FILE;

/// The study or the answer in a folder.
pub(crate) enum Contents {
    /// A finished study, from which today's tables and page can be made. That of a search also has its `answer`.
    Study {
        study: Box<StoredStudy>,
        answer: Option<SavedAnswer>,
    },
    Answer(SavedAnswer),
}

/// An answer in each output format.
pub(crate) struct SavedAnswer {
    pub(crate) text: String,
    pub(crate) json: String,
    pub(crate) csv: Option<String>,
    pub(crate) ending: Ending,
}

/// How the command of an answer ended.
pub(crate) enum Ending {
    /// With this exit code, and this line on standard error.
    Recorded { exit_code: u8, message: String },
    /// With this verdict on the targets. There is none if they covered no traffic.
    Judged(Option<TargetVerdict>),
    /// The answer is a search's result, which has no exit code.
    Found,
    /// The command did not finish, or its answer was not saved.
    Unknown,
}

/// Reads `folder`. If it `needs_study`, a search gives its runs as well as its answer.
pub(crate) fn read(folder: &Path, needs_study: bool) -> Result<Contents, StoreError> {
    let study = StoredStudy::read(folder)?;
    let mut answer = answers::read_printed(folder)
        .or_else(|| FailoverResults::read(folder).map(FailoverResults::into_answer))
        .or_else(|| answers::read_plan(folder));
    let Some(study) = study else {
        let mut answer = answer.map_or_else(|| run_list::of_logs(folder), Ok)?;
        answer.csv = answer.csv.or_else(|| failures_table(folder));
        return Ok(Contents::Answer(answer));
    };
    if study.is_comparison() {
        // Any answer is that of an earlier request.
        answer = None;
    }
    if study.is_finished() && (needs_study || answer.is_none()) {
        return Ok(Contents::Study { study: Box::new(study), answer });
    }
    Ok(Contents::Answer(match answer {
        Some(answer) => SavedAnswer { csv: failures_table(folder).or(answer.csv), ..answer },
        None => run_list::of_study(folder, &study)?,
    }))
}

fn failures_table(folder: &Path) -> Option<String> {
    let name = if is_flat(folder) { FLAT_FAILURES } else { FAILURES_FILE };
    fs::read_to_string(folder.join(name)).ok()
}
