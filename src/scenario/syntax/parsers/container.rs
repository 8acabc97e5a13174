//! Parsers for lists and for nested sections. A section is a TOML table with a fixed set of keys.

use std::marker::PhantomData;

use serde_json::{Value as Json, json};

use super::ValueParser;
use crate::base::words::by_count;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::names::Named;
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::{KeyContent, Section};
use crate::scenario::syntax::tree::{Node, Value};

/// Accepts a list whose items are read by `item`.
pub(in crate::scenario) fn list<S: ValueParser>(item: S) -> ListParser<S> {
    ListParser { item, min_len: 0, allow_single: false, number_advice: None }
}

/// Accepts a single item or a non-empty list.
pub(in crate::scenario) fn one_or_many<S: ValueParser>(item: S) -> ListParser<S> {
    ListParser { item, min_len: 1, allow_single: true, number_advice: None }
}

/// See [`list()`] and [`one_or_many`].
pub(in crate::scenario) struct ListParser<S> {
    /// Follows the error if the value is a number.
    number_advice: Option<&'static str>,
    item: S,
    min_len: usize,
    /// Whether a single item may be written without brackets.
    allow_single: bool,
}

impl<S> ListParser<S> {
    /// Requires at least `min_len` items.
    pub(in crate::scenario) fn at_least(self, min_len: usize) -> Self {
        Self { min_len, ..self }
    }

    /// Tells those who give a number instead of a list what to do.
    pub(in crate::scenario) fn with_number_advice(self, advice: &'static str) -> Self {
        Self { number_advice: Some(advice), ..self }
    }
}

impl<S: ValueParser> ValueParser for ListParser<S> {
    type Output = Vec<S::Output>;

    fn schema(&self) -> Json {
        list_schema(&self.item.schema(), self.min_len, self.allow_single)
    }

    fn expected(&self) -> String {
        let item = self.item.expected();
        if self.allow_single {
            format!("{item}, or a list of these")
        } else {
            format!("a list, each item {item}")
        }
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Self::Output, ScenarioError> {
        let items = match &node.value {
            Value::List(items) => items,
            _ if self.allow_single => return Ok(vec![self.item.read(node, reader)?]),
            Value::Integer(_) if let Some(advice) = self.number_advice => {
                let message = format!("expected {}; {advice}", self.expected());
                return Err(reader.error_at(&node.location, message));
            }
            _ => return Err(reader.type_error(node, &self.expected())),
        };
        if items.len() < self.min_len {
            let plural = by_count(items.len(), "", "s");
            let message = format!(
                "this list has {} item{plural}; expected at least {}, each {}",
                items.len(),
                self.min_len,
                self.item.expected()
            );
            return Err(reader.error_at(&node.location, message));
        }
        items.iter().map(|item| self.item.read(item, reader)).collect()
    }
}

/// Accepts a section written as an inline table, which `--set` and `explain` treat as one value.
pub(in crate::scenario) fn inline_table<S: Section>() -> SectionParser<S, Inline> {
    SectionParser(PhantomData)
}

/// Accepts one section: `[key]`.
pub(in crate::scenario) fn table<S: Section>() -> SectionParser<S, Single> {
    SectionParser(PhantomData)
}

/// Accepts sections with user-chosen names: `[key.NAME]`.
pub(in crate::scenario) fn named_tables<S: Section>() -> SectionParser<S, ByName> {
    SectionParser(PhantomData)
}

/// Accepts an array of sections: `[[key]]`.
pub(in crate::scenario) fn table_array<S: Section>() -> SectionParser<S, Array> {
    SectionParser(PhantomData)
}

/// Parses sections of type `S` in the layout selected by the marker type `A`.
pub(in crate::scenario) struct SectionParser<S, A>(PhantomData<(S, A)>);
/// Layout marker for an inline table.
pub(in crate::scenario) struct Inline;
/// Layout marker for a single table.
pub(in crate::scenario) struct Single;
/// Layout marker for named tables.
pub(in crate::scenario) struct ByName;
/// Layout marker for an array of tables.
pub(in crate::scenario) struct Array;

impl<S: Section> ValueParser for SectionParser<S, Inline> {
    type Output = S::Output;

    fn schema(&self) -> Json {
        S::description().schema()
    }

    fn expected(&self) -> String {
        let keys: Vec<_> =
            S::description().keys.iter().map(|key| format!("{} = ...", key.name)).collect();
        format!("a table such as {{ {} }}", keys.join(", "))
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<S::Output, ScenarioError> {
        match &node.value {
            Value::Table(table) => S::read(table, reader),
            _ => Err(reader.type_error(node, &self.expected())),
        }
    }
}

impl<S: Section> ValueParser for SectionParser<S, Single> {
    type Output = S::Output;

    fn schema(&self) -> Json {
        S::description().schema()
    }

    fn expected(&self) -> String {
        "a table".to_owned()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<S::Output, ScenarioError> {
        match &node.value {
            Value::Table(table) => S::read(table, reader),
            _ => Err(reader.type_error(node, &self.expected())),
        }
    }

    fn content(&self) -> KeyContent {
        KeyContent::Table(S::description())
    }
}

impl<S: Section> ValueParser for SectionParser<S, ByName> {
    type Output = Vec<Named<S::Output>>;

    fn schema(&self) -> Json {
        self.content().schema().unwrap_or_default()
    }

    fn expected(&self) -> String {
        "named tables in single brackets".to_owned()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Self::Output, ScenarioError> {
        let Value::Table(tables) = &node.value else {
            return Err(reader.type_error(node, &self.expected()));
        };
        let read_entry = |entry: &crate::scenario::syntax::tree::Entry| match &entry.node.value {
            Value::Table(table) => {
                Ok(Named { name: entry.key.clone(), spec: S::read(table, reader)? })
            }
            _ => Err(reader.error_at(
                &entry.location,
                format!(
                    "`{}` is {}; expected a table with its name in brackets",
                    entry.key,
                    entry.node.type_name()
                ),
            )),
        };
        tables.entries.iter().map(read_entry).collect()
    }

    fn content(&self) -> KeyContent {
        KeyContent::NamedTables(S::description())
    }
}

impl<S: Section> ValueParser for SectionParser<S, Array> {
    type Output = Vec<S::Output>;

    fn schema(&self) -> Json {
        self.content().schema().unwrap_or_default()
    }

    fn expected(&self) -> String {
        "tables in double brackets, such as [[traffic]]".to_owned()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Self::Output, ScenarioError> {
        let Value::List(items) = &node.value else {
            let entry =
                reader.root.entries.iter().find(|entry| std::ptr::eq(&raw const entry.node, node));
            let header = entry.map(|entry| {
                format!("a header in double brackets, [[{}]], above these keys", entry.key)
            });
            return Err(reader.type_error(node, &header.unwrap_or_else(|| self.expected())));
        };
        let read_item = |item: &Node| match &item.value {
            Value::Table(table) => S::read(table, reader),
            _ => Err(reader.type_error(item, &self.expected())),
        };
        items.iter().map(read_item).collect()
    }

    fn content(&self) -> KeyContent {
        KeyContent::TableArray(S::description())
    }
}

/// Not generic, so that it is compiled only once.
fn list_schema(item: &Json, min_len: usize, allow_single: bool) -> Json {
    // The name of a group (a table with a `count`) expands to several items, so a list with one
    // item may satisfy a larger `min_len`. `minItems` is therefore never more than 1.
    let list = json!({ "type": "array", "items": item, "minItems": min_len.min(1) });
    if allow_single { json!({ "anyOf": [item, list] }) } else { list }
}
