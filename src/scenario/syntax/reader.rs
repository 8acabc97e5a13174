//! The context for reading a scenario from its TOML tree, with methods that read keys and report
//! missing or unknown ones.

use std::ops::Range;

use super::error::{ScenarioError, ScenarioSource, SourceLocation};
use super::hints::{hint, key_advice, key_for_field, quoted_list, suggest_by_meaning};
use super::kind::EntityKind;
use super::names::NameTable;
use super::parsers::ValueParser;
use super::section::KeyContent;
use super::tree::{Node, Table, Value};
use crate::base::ids::ServerId;
use crate::base::units::Date;
use crate::base::units::spellings::explain_comma;
use crate::scenario::DESCRIPTION;
use crate::scenario::calendar::Clock;
use crate::scenario::logs::cache::LogCache;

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
        let comma = match &node.value {
            Value::Text(text) if expected.contains("number") => explain_comma(text),
            _ => None,
        };
        let message =
            comma.unwrap_or_else(|| format!("expected {expected}, found {}", node.type_name()));
        self.error_at(&node.location, message)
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
        let Some(entry) = table.entries.iter().find(|entry| !keys.contains(&entry.key)) else {
            return Ok(());
        };
        let hint = match keys {
            [] => "this table has no keys".to_owned(),
            _ => self.hint_for_key(&entry.key, table, keys),
        };
        let message = format!("unknown key `{}`; {hint}", entry.key);
        Err(self.error_at(&entry.location, message).about_one_key())
    }

    /// Says what may be meant by the `unknown` key of `table`, which may have these `keys`.
    fn hint_for_key(&self, unknown: &str, table: &Table, keys: &[String]) -> String {
        let fallback = || {
            let section = DESCRIPTION.section_with_keys(keys);
            let suggestion = section.and_then(|section| suggest_by_meaning(unknown, section));
            suggestion.unwrap_or_else(|| format!("valid keys are {}", quoted_list(keys)))
        };
        let hint =
            key_advice(unknown, keys).map_or_else(|| hint(unknown, keys, fallback), str::to_owned);
        let is_top_level = DESCRIPTION
            .key_in_any_spelling(unknown)
            .is_some_and(|key| matches!(key.content, KeyContent::Value));
        if is_top_level && !std::ptr::eq(table, self.root) {
            format!(
                "if it is for the whole scenario, move it above the first table; otherwise {hint}"
            )
        } else {
            hint
        }
    }

    fn read_value<S: ValueParser>(
        &self,
        node: &Node,
        parser: &S,
    ) -> Result<S::Output, ScenarioError> {
        parser.read(node, self).map_err(|error| match parser.content() {
            KeyContent::Value => error.about_one_key(),
            _ => error,
        })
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
            Some(node) => self.read_value(node, parser),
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
        table.get(&key_for_field(field)).map(|node| self.read_value(node, parser)).transpose()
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
            Some(node) => self.read_value(node, parser),
            None => parser.read(&Node::parse_default(default), self),
        }
    }
}
