//! Parsers for the values of scenario keys. Each parser reads a value, describes the values that it
//! accepts, and provides their JSON schema.

use serde_json::{Value as Json, json};

use super::error::ScenarioError;
use super::hints::hint;
use super::reader::ScenarioReader;
use super::section::{FileUse, KeyContent};
use super::tree::{Node, Value};

mod container;
mod distribution;
mod instant;
mod name;
mod number;
mod resolution;

pub(in crate::scenario) use container::{
    ListParser, inline_table, list, named_tables, one_or_many, table, table_array,
};
pub(in crate::scenario) use distribution::{count_distribution, time_distribution};
pub(in crate::scenario) use instant::{
    ascending_instants, check_ascending, clock, instant, interval, moment,
};
pub(crate) use name::Endpoint;
pub(in crate::scenario) use name::{
    document_weights, endpoint, name, page_name, reject_duplicates,
};
pub(in crate::scenario) use number::{
    FloatParser, QuantityParser, boolean, float, fraction_below_one, integer, positive_fraction,
    probability, quantity,
};
pub(in crate::scenario) use resolution::dots_per_inch;

/// Reads and validates one type of TOML value.
pub(in crate::scenario) trait ValueParser {
    /// The type of the parsed value.
    type Output;

    /// Returns the JSON schema of valid values.
    fn schema(&self) -> Json;

    /// Describes the valid values for error messages and help, such as "a whole number from 1 to
    /// 10".
    fn expected(&self) -> String;

    /// Reads and validates the value of `node`.
    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Self::Output, ScenarioError>;

    /// Returns the description of the sections (tables with fixed keys) that the value contains. By
    /// default it is a plain value, which contains none.
    fn content(&self) -> KeyContent {
        KeyContent::Value
    }

    fn file_use(&self) -> Option<FileUse> {
        None
    }
}

/// Declares that the values of a parser can name files.
pub(in crate::scenario) struct NamesFiles<S>(
    pub(in crate::scenario) FileUse,
    pub(in crate::scenario) S,
);

impl<S: ValueParser> ValueParser for NamesFiles<S> {
    type Output = S::Output;

    fn schema(&self) -> Json {
        self.1.schema()
    }

    fn expected(&self) -> String {
        self.1.expected()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<S::Output, ScenarioError> {
        self.1.read(node, reader)
    }

    fn file_use(&self) -> Option<FileUse> {
        Some(self.0)
    }
}

/// Accepts any string.
pub(in crate::scenario) fn text() -> TextParser {
    TextParser
}

/// See [`text()`].
pub(in crate::scenario) struct TextParser;

impl ValueParser for TextParser {
    type Output = String;

    fn schema(&self) -> Json {
        json!({ "type": "string" })
    }

    fn expected(&self) -> String {
        "quoted text".to_owned()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<String, ScenarioError> {
        match &node.value {
            Value::Text(text) => Ok(text.clone()),
            _ => Err(reader.type_error(node, &self.expected())),
        }
    }
}

/// Accepts one of the names in `options`, and yields the value paired with it.
pub(in crate::scenario) fn choice<T: Clone>(options: &[(&str, T)]) -> ChoiceParser<T> {
    let options = options.iter().map(|(name, value)| ((*name).to_owned(), value.clone()));
    ChoiceParser { options: options.collect() }
}

/// Accepts the `Display` form of one of `values`.
pub(in crate::scenario) fn choice_of<T: Clone + ToString>(values: &[T]) -> ChoiceParser<T> {
    ChoiceParser {
        options: values.iter().map(|value| (value.to_string(), value.clone())).collect(),
    }
}

/// See [`choice()`].
pub(in crate::scenario) struct ChoiceParser<T> {
    options: Vec<(String, T)>,
}

impl<T: Clone> ChoiceParser<T> {
    fn names(&self) -> Vec<&str> {
        self.options.iter().map(|(name, _)| name.as_str()).collect()
    }
}

impl<T: Clone> ValueParser for ChoiceParser<T> {
    type Output = T;

    fn schema(&self) -> Json {
        json!({ "enum": self.names() })
    }

    fn expected(&self) -> String {
        let names: Vec<_> = self.names().iter().map(|name| format!("\"{name}\"")).collect();
        format!("one of {}", names.join(", "))
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<T, ScenarioError> {
        let Value::Text(text) = &node.value else {
            return Err(reader.type_error(node, &self.expected()));
        };
        if let Some((_, value)) = self.options.iter().find(|(name, _)| name == text) {
            return Ok(value.clone());
        }
        let hint = hint(text, &self.names(), || format!("expected {}", self.expected()));
        Err(reader.error_at(&node.location, format!("unknown value `{text}`; {hint}")))
    }
}
