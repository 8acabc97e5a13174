//! The differences between two scenario files.

use serde::{Deserialize, Serialize};

use crate::base::ordering::CompactSet;

/// The differences of one file from the first that a command compares.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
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
    /// The limits beyond which a fax counts as late, or a wait as too long.
    TimeLimits,
}

impl Condition {
    /// Returns the condition that a full `path` belongs to, or `None` if it describes the design.
    pub(crate) fn of_path(path: &str) -> Option<Self> {
        match path.split('.').next()? {
            _ if path.ends_with(".other-traffic") => Some(Self::Traffic),
            _ if path.ends_with(".deadline") => Some(Self::TimeLimits),
            // The site chooses which of the same faxes go first.
            "traffic" if path.ends_with(".priority") => None,
            "traffic" | "documents" | "pages" | "load" | "start" | "length" | "warm-up" => {
                Some(Self::Traffic)
            }
            "facsimiles" => Some(Self::RemoteMachines),
            "faults" | "drains" | "disturbances" => Some(Self::Faults),
            "late-after" | "acceptable-wait" => Some(Self::TimeLimits),
            _ => None,
        }
    }
}

impl KeyChange {
    pub(crate) fn condition(&self) -> Option<Condition> {
        Condition::of_path(&self.path)
    }
}

impl FileChanges {
    /// Returns the conditions that differ.
    pub(crate) fn conditions(&self) -> CompactSet<Condition> {
        self.keys.iter().filter_map(KeyChange::condition).collect()
    }
}

/// A key or part that differs. A side has no value if its file lacks it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct KeyChange {
    pub(crate) path: String,
    pub(crate) before: Option<String>,
    pub(crate) after: Option<String>,
}
