//! The differences between two scenario files.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

/// The differences of one file from the first that a command compares.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct FileChanges {
    pub(crate) baseline: String,
    pub(crate) file: String,
    pub(crate) same_traffic: bool,
    pub(crate) keys: Vec<KeyChange>,
}

/// A part of a scenario that affects the results, but is no part of the design.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Condition {
    Traffic,
    RemoteMachines,
    Faults,
    LateAfter,
}

impl FileChanges {
    /// Returns the conditions that differ.
    pub(crate) fn conditions(&self) -> BTreeSet<Condition> {
        let mut conditions =
            BTreeSet::from_iter((!self.same_traffic).then_some(Condition::Traffic));
        for change in &self.keys {
            conditions.extend(match change.path.split('.').next() {
                Some("facsimiles") => Some(Condition::RemoteMachines),
                Some("faults" | "drains" | "disturbances") => Some(Condition::Faults),
                Some("late-after") => Some(Condition::LateAfter),
                _ => None,
            });
        }
        conditions
    }
}

/// A key or part that differs. A side is `None` if its file lacks it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct KeyChange {
    pub(crate) path: String,
    pub(crate) before: Option<String>,
    pub(crate) after: Option<String>,
}
