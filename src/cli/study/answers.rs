//! Saves the answer of a command in its folder, and prints one that another model revision saved.

use std::path::Path;

use anstream::adapter::strip_str;

use crate::analysis::Analysis;
use crate::analysis::store::study::revision_note;
use crate::analysis::study_store::StoreError;
use crate::analysis::study_store::answers::{self, SavedAnswer};
use crate::cli::exit::{Exit, Failure};
use crate::cli::interrupts;
use crate::cli::output::{scenario_notes, screen};
use crate::migrate::commands;
use crate::record::revision::REVISION;
use crate::report::origin::Command;
use crate::report::page;

/// The place of one request's answer.
pub(in crate::cli) struct AnswerFile<'f> {
    /// The folder and the key of the request.
    place: Option<(&'f Path, String)>,
    /// The key of a request with a removed option, which this one replaces.
    replaced_request: Option<String>,
    /// Whether the command is to make its runs, whatever is saved.
    needs_runs: bool,
    is_search: bool,
    /// Whether the command names its files. `merge` has only the folder, which may have travelled alone.
    has_files: bool,
}

impl<'f> AnswerFile<'f> {
    pub(in crate::cli) fn of(analysis: &'f Analysis, command: &Command) -> Self {
        let storage = &analysis.storage;
        let place = storage.folder.as_deref().map(|folder| (folder, analysis.request_key(command)));
        let replaced_words = commands::with_removed_option(&command.words);
        Self {
            place,
            replaced_request: replaced_words.and_then(|words| analysis.saved_key(&words)),
            needs_runs: storage.force || storage.shard.is_some(),
            is_search: command.words[0] == "plan",
            has_files: true,
        }
    }

    /// `request` is the key in the manifest of the study in `folder`.
    pub(in crate::cli) fn of_study(folder: &'f Path, request: Option<&String>) -> Self {
        Self {
            place: request.map(|key| (folder, key.clone())),
            replaced_request: None,
            needs_runs: false,
            is_search: false,
            has_files: false,
        }
    }

    /// Returns the answer, with a note, if another model revision saved it, or if its command cannot be
    /// repeated. It cannot make up for the missing page of a `report`.
    pub(in crate::cli) fn final_answer(&self, report: Option<&Path>) -> Option<SavedAnswer> {
        let has_page = report.is_none_or(|report| report.join(page::FILE).exists());
        let (folder, request) = self.place.as_ref().filter(|_| has_page && !self.needs_runs)?;
        let mut saved = answers::read(folder);
        let is_own = saved.contains_key(request);
        let answer =
            saved.remove(if is_own { request } else { self.replaced_request.as_ref()? })?;
        if is_own && answer.revision == REVISION || self.has_files && !answer.has_same_data(folder)
        {
            return None;
        }
        if is_own {
            note_saved_answer(answer.revision, folder);
        } else {
            scenario_notes::print_new(&[commands::removed_option_note(answer.revision)]);
        }
        Some(answer)
    }

    /// Saves the text and the JSON that `render` returns. Their runs must be from the current model.
    pub(in crate::cli) fn save(
        &self,
        render: &dyn Fn() -> [String; 2],
        status: &Result<(), Failure>,
    ) -> Result<(), Failure> {
        let Some((folder, request)) = &self.place else {
            return Ok(());
        };
        let [text, json] = render();
        let Failure { exit, message } = status.clone().err().unwrap_or(Failure::silent(Exit::Fine));
        let answer = SavedAnswer {
            revision: REVISION,
            text: strip_str(&text).to_string(),
            json,
            exit_code: exit.code(),
            message,
            data_files: answers::data_files(folder),
        };
        let _deferral = interrupts::defer_exit();
        match answers::save(folder, request, answer, self.is_search) {
            // The user has a file of that name.
            Err(StoreError::Unusable(reason)) => scenario_notes::print_new(&[reason]),
            result => result?,
        }
        Ok(())
    }
}

/// Says that the output is an answer that a model `revision` has saved in `folder`.
pub(in crate::cli) fn note_saved_answer(revision: u32, folder: &Path) {
    scenario_notes::print_new(&[
        "this is the saved answer, and its folder is unchanged",
        &revision_note(revision, folder),
    ]);
}

/// Ends a command as the one did that saved `answer`.
pub(in crate::cli) fn print(answer: SavedAnswer, as_json: bool) -> Result<(), Failure> {
    screen::print(if as_json { &answer.json } else { &answer.text })?;
    match Exit::ALL.into_iter().find(|exit| exit.code() == answer.exit_code) {
        Some(Exit::Fine) => Ok(()),
        exit => Err(Failure { exit: exit.unwrap_or(Exit::CheckFailed), message: answer.message }),
    }
}
