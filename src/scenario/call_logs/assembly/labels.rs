//! Stores the cells that rules can test, other than phone numbers. Few combinations of them occur,
//! so each is stored once.

use std::collections::HashMap;
use std::ops::Range;

use crate::scenario::call_logs::input::words;
use crate::scenario::call_logs::interner::{StringId, StringInterner};
use crate::scenario::call_logs::mapping::rule::Subject;

/// One value of a subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Label {
    pub(crate) subject: Subject,
    pub(crate) text: StringId,
    /// For a result or a direction, the position of its column among those of the layout.
    pub(crate) column: usize,
}

/// A handle to the labels of a row or a call.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct LabelsId(u32);

/// Collects the labels of a row. One value is reused for all rows, to avoid allocations.
#[derive(Default)]
pub(crate) struct RowLabels {
    /// The texts, each after its subject.
    key: String,
    parts: Vec<(Subject, usize, Range<usize>)>,
}

impl RowLabels {
    /// Adds `text` unless it is empty.
    pub(crate) fn add(&mut self, subject: Subject, text: &str) {
        if !text.is_empty() {
            self.add_cell(subject, 0, text);
        }
    }

    pub(crate) fn add_cell(&mut self, subject: Subject, column: usize, text: &str) {
        // NUL separates the labels, because no name or word has one.
        self.key.extend(['\0', char::from(subject as u8)]);
        self.parts.push((subject, column, self.key.len()..self.key.len() + text.len()));
        self.key.push_str(text);
    }
}

/// The strings and the labels of a log.
pub(crate) struct Texts {
    pub(crate) strings: StringInterner,
    pub(crate) empty: StringId,
    /// The values of [`Subject::Answered`], for false and true.
    pub(super) answered: [StringId; 2],
    /// The values of [`Subject::Transferred`].
    pub(super) transferred: [StringId; 2],
    sets: Vec<Vec<Label>>,
    /// The labels that all rows of the current file have.
    file_labels: Vec<Label>,
    by_row: HashMap<Box<str>, LabelsId>,
    by_labels: HashMap<Vec<Label>, LabelsId>,
}

impl Texts {
    pub(crate) fn new(mut strings: StringInterner) -> Self {
        Self {
            empty: strings.intern(""),
            answered: ["no", "yes"].map(|word| strings.intern(word)),
            transferred: ["nothing", "part"].map(|word| strings.intern(word)),
            strings,
            sets: Vec::new(),
            file_labels: Vec::new(),
            by_row: HashMap::new(),
            by_labels: HashMap::new(),
        }
    }

    /// Prepares for the rows of the file at `path`, which has the table with the index `table`.
    pub(super) fn start_file(&mut self, path: &str, table: usize) {
        self.by_row.clear();
        self.file_labels.clear();
        let number = (table + 1).to_string();
        for (subject, text) in [
            (Subject::File, path),
            (Subject::File, words::file_name(path)),
            (Subject::Table, &number),
        ] {
            self.file_labels.push(Label { subject, text: self.strings.intern(text), column: 0 });
        }
    }

    /// Stores the labels in `row`, and empties it.
    pub(super) fn take_row(&mut self, row: &mut RowLabels) -> LabelsId {
        let id = self.by_row.get(row.key.as_str()).copied().unwrap_or_else(|| {
            let mut labels = self.file_labels.clone();
            for (subject, column, range) in row.parts.drain(..) {
                labels.push(Label { subject, text: self.strings.intern(&row.key[range]), column });
            }
            let id = self.store(labels);
            self.by_row.insert(row.key.as_str().into(), id);
            id
        });
        row.key.clear();
        row.parts.clear();
        id
    }

    pub(super) fn store(&mut self, labels: Vec<Label>) -> LabelsId {
        *self.by_labels.entry(labels).or_insert_with_key(|labels| {
            self.sets.push(labels.clone());
            LabelsId(self.sets.len() as u32 - 1)
        })
    }

    pub(crate) fn labels(&self, id: LabelsId) -> &[Label] {
        &self.sets[id.index()]
    }

    pub(crate) fn first(&self, id: LabelsId, subject: Subject) -> Option<StringId> {
        self.labels(id).iter().find(|label| label.subject == subject).map(|label| label.text)
    }

    /// Returns the distinct values that `subject` has in the log.
    pub(crate) fn values(&self, subject: Subject) -> Vec<&str> {
        self.resolve_all(
            self.sets
                .iter()
                .flatten()
                .filter(|label| label.subject == subject)
                .map(|label| label.text),
        )
    }

    pub(crate) fn resolve(&self, id: StringId) -> &str {
        self.strings.resolve(id)
    }

    /// Returns the distinct texts of `ids`.
    pub(crate) fn resolve_all(&self, ids: impl IntoIterator<Item = StringId>) -> Vec<&str> {
        let mut ids = Vec::from_iter(ids);
        ids.sort_unstable();
        ids.dedup();
        ids.into_iter().map(|id| self.resolve(id)).collect()
    }
}

impl LabelsId {
    pub(super) fn index(self) -> usize {
        self.0 as usize
    }
}
