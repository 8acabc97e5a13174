//! Interns the strings of a log, so that each is stored once and calls refer to it by index.

use std::collections::HashMap;
use std::sync::Arc;

/// A text of a log, by its number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Text(u32);

/// The texts of a log, each once.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Texts {
    pub(super) all: Vec<Arc<str>>,
    numbers: HashMap<Arc<str>, Text>,
}

impl Text {
    pub(super) fn index(self) -> usize {
        self.0 as usize
    }
}

impl Texts {
    pub(super) fn add(&mut self, text: &str) -> Text {
        if let Some(&number) = self.numbers.get(text) {
            return number;
        }
        let (number, text) = (Text(self.all.len() as u32), Arc::from(text));
        self.all.push(Arc::clone(&text));
        self.numbers.insert(text, number);
        number
    }

    pub(super) fn get(&self, text: Text) -> &str {
        &self.all[text.index()]
    }

    pub(super) fn all(&self) -> impl Iterator<Item = (Text, &str)> {
        (0..).map(Text).zip(self.all.iter().map(AsRef::as_ref))
    }
}
