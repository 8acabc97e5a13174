//! Interns the strings of a log, so that each is stored once and calls refer to it by index.

use std::collections::HashMap;
use std::sync::Arc;

/// A handle to an interned string.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct StringId(u32);

/// Stores each distinct string of a log once.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct StringInterner {
    pub(crate) strings: Vec<Arc<str>>,
    ids: HashMap<Arc<str>, StringId>,
}

impl StringId {
    pub(crate) fn index(self) -> usize {
        self.0 as usize
    }
}

impl StringInterner {
    pub(crate) fn intern(&mut self, text: &str) -> StringId {
        if let Some(&id) = self.ids.get(text) {
            return id;
        }
        let id = StringId(self.strings.len() as u32);
        let text = Arc::from(text);
        self.strings.push(Arc::clone(&text));
        self.ids.insert(text, id);
        id
    }

    pub(crate) fn resolve(&self, id: StringId) -> &str {
        &self.strings[id.index()]
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (StringId, &str)> {
        (0..).map(StringId).zip(self.strings.iter().map(AsRef::as_ref))
    }
}
