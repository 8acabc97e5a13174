//! A mapping says what the columns and values of a log mean. Detection proposes one, the user may
//! edit it, and assembly executes it.

pub(super) mod column;
pub(super) mod field;
mod parse;
pub(super) mod pattern;
pub(super) mod rule;
pub(super) mod systems;
pub(super) mod write;

use self::column::ColumnSpec;
use self::field::CallField;
use self::pattern::Patterns;
use self::rule::{Rule, Rules};
use super::input::date_order::DateOrder;

/// The contents of a mapping file.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Mapping {
    /// Whether the mapping stands alone. Otherwise it edits the detected one.
    pub(crate) is_complete: bool,
    /// One entry for each set of columns among the log's files.
    pub(crate) tables: Vec<TableMapping>,
    pub(crate) rules: Rules,
    /// The site's fax numbers, which have yet to become rules.
    pub(crate) fax_numbers: Vec<String>,
    /// The year of the first call, for dates that have none.
    pub(crate) year: Option<i32>,
    /// The name of each server, with its files.
    pub(crate) servers: Vec<(String, Patterns)>,
    /// Likewise for those that were detected. Later logs have other files, so these are only shown.
    pub(crate) detected_servers: Vec<(String, Patterns)>,
    /// Only a shipped mapping has this.
    pub(crate) omitted_failures: Option<OmittedFailures>,
}

/// The outgoing faxes that a system may log only once they are answered.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct OmittedFailures {
    /// The rules that match those faxes.
    pub(crate) of: Vec<Rule>,
    /// An unanswered outgoing fax that matches one of these rules shows that none is omitted.
    pub(crate) unless_failed: Vec<Rule>,
    /// A clause for the user, which names the system's setting.
    pub(crate) reason: String,
}

/// The part of a mapping that concerns the files with one set of columns.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct TableMapping {
    pub(crate) system: Option<&'static str>,
    pub(crate) legs: Option<LegRule>,
    pub(crate) date_order: Option<DateOrder>,
    /// Whether the times are more precise than minutes.
    pub(crate) has_seconds: Option<bool>,
    pub(crate) columns: Vec<ColumnSpec>,
    /// The fields whose detected columns are left out.
    pub(crate) dropped: Vec<CallField>,
    /// The comment lines below the columns of a draft.
    pub(crate) remarks: Vec<String>,
}

impl TableMapping {
    /// Adds a column. One without a name drops those that are detected for its field.
    pub(crate) fn add(&mut self, column: ColumnSpec) {
        if column.text.is_empty() {
            self.dropped.push(column.field);
        } else {
            self.columns.push(column);
        }
    }
}

/// The relation between rows and calls.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum LegRule {
    /// Each row is a call.
    None,
    /// A call may have several rows, each with the start of its own leg.
    #[default]
    Timed,
    /// The legs of a call follow each other, but all have the start of the first.
    Consecutive,
    /// A row without a call type is a leg of the call above it, whose row covers the whole call.
    Untyped,
}

impl LegRule {
    const NAMES: [(&str, Self); 4] = [
        ("none", Self::None),
        ("timed", Self::Timed),
        ("consecutive", Self::Consecutive),
        ("untyped", Self::Untyped),
    ];
}

/// Returns the value that has `name` in `names`.
pub(super) fn by_name<T: Copy>(names: &[(&str, T)], name: &str) -> Option<T> {
    names.iter().find(|entry| entry.0 == name).map(|entry| entry.1)
}

fn name_of<T: PartialEq>(names: &[(&'static str, T)], value: &T) -> &'static str {
    names.iter().find(|entry| entry.1 == *value).map_or("", |entry| entry.0)
}

pub(super) fn list_names<T>(names: &[(&str, T)]) -> String {
    names.iter().map(|entry| entry.0).collect::<Vec<_>>().join(", ")
}
