//! Translates the command of a `--node` into the one that starts its old version.

use std::path::{self, Path};

use super::old_tree::{Counterpart, OldTree};
use crate::base::user_files::layout::real_path;

/// These separate the paths within a word that is a command for a shell.
const SEPARATORS: &str = " \t\"'`;()=&|<>";

pub(super) struct OldCommand<'t> {
    tree: &'t OldTree,
    /// The folder in which the old version runs.
    folder: &'t Path,
    words: Vec<String>,
    /// The counterpart in the old tree of each path in the command.
    counterparts: Vec<Counterpart>,
    starts_untracked_program: bool,
}

impl<'t> OldCommand<'t> {
    pub(super) fn new(words: &[String], tree: &'t OldTree, folder: &'t Path) -> Self {
        let mut command = Self {
            tree,
            folder,
            words: Vec::new(),
            counterparts: Vec::new(),
            starts_untracked_program: false,
        };
        let program = &words[0];
        // Without a folder, the system looks for the program on the search path.
        let has_folder = program.contains(path::is_separator);
        let translated = if has_folder { command.translate_word(program) } else { program.clone() };
        command.words.push(translated);
        command.starts_untracked_program = command.counterparts.contains(&Counterpart::Untracked);
        for word in &words[1..] {
            let translated = command.translate_word(word);
            command.words.push(translated);
            // As in `python3 -m ring.node` and `node ring`.
            let module = word.replace('.', "/");
            for script in [format!("{module}.py"), format!("{word}.js")] {
                command.counterparts.extend(tree.counterpart(Path::new(&script)));
            }
        }
        command
    }

    /// Returns whether the command leads to code of the revision.
    pub(super) fn runs_old_code(&self) -> bool {
        !self.starts_untracked_program && self.names_old_file()
    }

    /// Returns whether all the tracked files that the command names were added after the revision.
    pub(super) fn is_new(&self) -> bool {
        self.counterparts.contains(&Counterpart::Added) && !self.names_old_file()
    }

    fn names_old_file(&self) -> bool {
        self.counterparts.iter().any(|counterpart| matches!(counterpart, Counterpart::Old(_)))
    }

    pub(super) fn text(&self) -> String {
        shlex::try_join(self.words.iter().map(String::as_str)).expect("no argument has a NUL")
    }

    /// A word is a path, an option such as `--script=PATH`, or a command for a shell.
    fn translate_word(&mut self, word: &str) -> String {
        let value_start = word.find('=').map_or(0, |position| position + 1);
        for (option, value) in [("", word), word.split_at(value_start)] {
            if let Some(path) = self.translate_path(value) {
                return format!("{option}{path}");
            }
        }
        let mut translated = String::new();
        for piece in word.split_inclusive(|character| SEPARATORS.contains(character)) {
            let text = piece.trim_end_matches(|character| SEPARATORS.contains(character));
            translated += &self.translate_path(text).unwrap_or_else(|| text.to_owned());
            translated += &piece[text.len()..];
        }
        translated
    }

    /// Returns `None` if `text` names no file or folder.
    fn translate_path(&mut self, text: &str) -> Option<String> {
        if text.is_empty() {
            return None;
        }
        let counterpart = self.tree.counterpart(Path::new(text))?;
        let unchanged = real_path(&self.folder.join(text));
        let translated = match &counterpart {
            Counterpart::Old(old) if real_path(old) != unchanged => {
                Path::new(".").join(pathdiff::diff_paths(old, self.folder)?)
            }
            Counterpart::Package | Counterpart::Outside if text.contains(path::is_separator) => {
                path::absolute(text).ok()?
            }
            _ => text.into(),
        };
        self.counterparts.push(counterpart);
        Some(translated.to_string_lossy().into_owned())
    }
}
