//! The context for reading a scenario from its TOML tree, with methods that read keys and report
//! missing or unknown ones.

use std::ops::Range;

use super::error::{ScenarioError, ScenarioSource, SourceLocation};
use super::hints::{hint, key_advice, key_for_field, quoted_list};
use super::kind::EntityKind;
use super::names::NameTable;
use super::parsers::ValueParser;
use super::tree::{Node, Table};
use crate::ids::ServerId;
use crate::record::synonyms::WordKind;
use crate::scenario::calendar::Clock;
use crate::scenario::logs::cache::LogCache;
use crate::units::Date;

/// The context that sections and value parsers need to resolve names and times and to report
/// errors.
pub(in crate::scenario) struct ScenarioReader<'a> {
    /// The text of the file and the `--set` options that the tree was built from.
    pub(in crate::scenario) source: &'a ScenarioSource,
    /// The root table of the tree.
    pub(in crate::scenario) root: &'a Table,
    /// The names of all entities in the scenario.
    pub(in crate::scenario) names: NameTable,
    /// The weekday and time of day at the start of the run.
    pub(in crate::scenario) start: Clock,
    /// The call logs that traffic sources refer to.
    pub(in crate::scenario) logs: &'a LogCache,
    /// The date at the start of the run, if a call log has dates.
    pub(in crate::scenario) start_date: Option<Date>,
}

impl ScenarioReader<'_> {
    /// Creates an error that points at `location`.
    pub(in crate::scenario) fn error_at(
        &self,
        location: &SourceLocation,
        message: impl Into<String>,
    ) -> ScenarioError {
        self.source.error_at(location, message)
    }

    /// Returns the ID of the shared queue, which follows the ID of the last server.
    pub(in crate::scenario) fn queue_id(&self) -> ServerId {
        self.names.of_kinds(&[EntityKind::Server]).len().into()
    }

    /// Creates an error that points at a byte `range` of `text`, the string value of `node`. Points
    /// at the whole value if the file does not contain `text` verbatim.
    pub(in crate::scenario) fn error_in_string(
        &self,
        node: &Node,
        text: &str,
        range: Range<usize>,
        message: String,
    ) -> ScenarioError {
        if let SourceLocation::File(value_range) = &node.location
            && let Some(offset_in_value) =
                self.source.text.get(value_range.clone()).and_then(|it| it.find(text))
        {
            let text_start = value_range.start + offset_in_value;
            return self.error_at(
                &SourceLocation::File(text_start + range.start..text_start + range.end),
                message,
            );
        }
        self.error_at(&node.location, message)
    }

    /// Creates an error for a value of the wrong type.
    pub(in crate::scenario) fn type_error(&self, node: &Node, expected: &str) -> ScenarioError {
        self.error_at(&node.location, format!("expected {expected}, found {}", node.type_name()))
    }

    /// Creates an error that points at the value of the first of `keys` that `table` contains. If
    /// it contains none of them, the error points at the table.
    pub(in crate::scenario) fn error_at_keys(
        &self,
        table: &Table,
        keys: &[&str],
        message: &str,
    ) -> ScenarioError {
        let first_present = keys.iter().find_map(|key| table.get(key));
        self.error_at(first_present.map_or(&table.location, |node| &node.location), message)
    }

    /// Like [`Self::reject_unknown_keys`], but takes Rust field names (`low_water`) instead of keys
    /// (`low-water`).
    pub(in crate::scenario) fn reject_unknown_fields(
        &self,
        table: &Table,
        fields: &[&str],
    ) -> Result<(), ScenarioError> {
        let keys: Vec<_> = fields.iter().map(|field| key_for_field(field)).collect();
        self.reject_unknown_keys(table, &keys)
    }

    /// Rejects keys that are not in `keys`.
    pub(in crate::scenario) fn reject_unknown_keys(
        &self,
        table: &Table,
        keys: &[String],
    ) -> Result<(), ScenarioError> {
        match table.entries.iter().find(|entry| !keys.contains(&entry.key)) {
            None => Ok(()),
            Some(entry) if keys.is_empty() => Err(self.error_at(
                &entry.location,
                format!("unknown key `{}`; this table has no keys", entry.key),
            )),
            Some(entry) => {
                let words: Vec<_> = keys.iter().map(|key| WordKind::Key.preferred(key)).collect();
                let list_valid_keys = || format!("valid keys are {}", quoted_list(&words));
                let both: Vec<_> =
                    words.iter().copied().chain(keys.iter().map(String::as_str)).collect();
                let is_top_level = !std::ptr::eq(table, self.root)
                    && crate::scenario::DESCRIPTION.key_in_any_spelling(&entry.key).is_some_and(
                        |key| matches!(key.content, super::section::KeyContent::Value),
                    );
                let mut hint = key_advice(&entry.key, keys)
                    .map_or_else(|| hint(&entry.key, &both, list_valid_keys), str::to_owned);
                if is_top_level {
                    hint = format!(
                        "if it is for the whole scenario, move it above the first table; otherwise {hint}"
                    );
                }
                Err(self.error_at(&entry.location, format!("unknown key `{}`; {hint}", entry.key)))
            }
        }
    }

    /// Reads a required key, given by its Rust `field` name.
    pub(in crate::scenario) fn required<S: ValueParser>(
        &self,
        table: &Table,
        field: &str,
        parser: &S,
    ) -> Result<S::Output, ScenarioError> {
        let key = key_for_field(field);
        match table.get(&key) {
            Some(node) => parser.read(node, self),
            None => Err(self.error_at(
                &table.location,
                format!("`{key}` is missing; add `{key} = ...` with {}", parser.expected()),
            )),
        }
    }

    /// Reads an optional key, given by its Rust `field` name.
    pub(in crate::scenario) fn optional<S: ValueParser>(
        &self,
        table: &Table,
        field: &str,
        parser: &S,
    ) -> Result<Option<S::Output>, ScenarioError> {
        table.get(&key_for_field(field)).map(|node| parser.read(node, self)).transpose()
    }

    /// Reads a key, given by its Rust `field` name, falling back to the TOML value `default`.
    pub(in crate::scenario) fn or_default<S: ValueParser>(
        &self,
        table: &Table,
        field: &str,
        parser: &S,
        default: &str,
    ) -> Result<S::Output, ScenarioError> {
        match table.get(&key_for_field(field)) {
            Some(node) => parser.read(node, self),
            None => parser.read(&Node::parse_default(default), self),
        }
    }
}
