//! A TOML syntax tree in which every key and value carries its source location.

use std::fmt::Write as _;

use toml::Spanned;
use toml::de::{DeTable, DeValue};

use super::error::{ScenarioError, ScenarioSource, SourceLocation};

/// A value with its source location.
#[derive(Clone, Debug)]
pub(crate) struct Node {
    pub(crate) value: Value,
    pub(crate) location: SourceLocation,
}

/// A TOML value.
#[derive(Clone, Debug)]
pub(crate) enum Value {
    Text(String),
    /// Saturates to `i128::MAX` if the literal does not fit.
    Integer(i128),
    Float(f64),
    Boolean(bool),
    /// The literal as written in the source.
    Datetime(String),
    List(Vec<Node>),
    Table(Table),
}

/// A TOML table that keeps its keys in file order.
#[derive(Clone, Debug)]
pub(crate) struct Table {
    /// The location of the name in the table's `[header]`, or of the whole table if it is inline.
    /// An element of an array of tables is located at its `[[header]]`, and the root table at the
    /// empty range `0..0`.
    pub(crate) location: SourceLocation,
    pub(crate) entries: Vec<Entry>,
}

/// A key and its value.
#[derive(Clone, Debug)]
pub(crate) struct Entry {
    pub(crate) key: String,
    /// The location of the key.
    pub(crate) location: SourceLocation,
    pub(in crate::scenario) node: Node,
}

impl Node {
    /// Returns the name of the value's type, for error messages.
    pub(in crate::scenario) fn type_name(&self) -> &'static str {
        match &self.value {
            Value::Text(_) => "text",
            Value::Integer(_) => "a whole number",
            Value::Float(_) => "a decimal number",
            Value::Boolean(_) => "a boolean",
            Value::Datetime(_) => "an unquoted date or time",
            Value::List(_) => "a list",
            Value::Table(_) => "a table",
        }
    }

    /// Returns the value of an integer or float.
    pub(in crate::scenario) fn as_f64(&self) -> Option<f64> {
        match self.value {
            Value::Integer(number) => Some(number as f64),
            Value::Float(number) => Some(number),
            _ => None,
        }
    }

    /// Parses a single TOML value, assigning `location` to all of its nodes. Returns `None` if
    /// `text` is not valid TOML.
    pub(in crate::scenario) fn parse(text: &str, location: &SourceLocation) -> Option<Self> {
        let value = DeValue::parse(text).ok()?;
        Some(convert_value(value, text, &|_| location.clone()))
    }

    /// Parses a built-in default value. Panics if `text` is not valid TOML.
    pub(in crate::scenario) fn parse_default(text: &str) -> Self {
        Self::parse(text, &SourceLocation::Default).expect("built-in defaults are valid TOML")
    }

    /// Formats the value as TOML on one line.
    pub(crate) fn to_toml(&self) -> String {
        match &self.value {
            Value::Text(text) => quote_string(text),
            Value::Integer(number) => number.to_string(),
            Value::Float(number) => format!("{number:?}"),
            Value::Boolean(flag) => flag.to_string(),
            Value::Datetime(text) => text.clone(),
            Value::List(nodes) => {
                let items: Vec<_> = nodes.iter().map(Self::to_toml).collect();
                format!("[{}]", items.join(", "))
            }
            Value::Table(table) if table.entries.is_empty() => "{}".to_owned(),
            Value::Table(table) => {
                let format_pair =
                    |entry: &Entry| format!("{} = {}", entry.key, entry.node.to_toml());
                let pairs: Vec<_> = table.entries.iter().map(format_pair).collect();
                format!("{{ {} }}", pairs.join(", "))
            }
        }
    }

    /// Like [`Self::to_toml`], but formats text with line breaks as a multi-line string, unless the
    /// text needs escapes.
    fn to_multiline_toml(&self) -> String {
        match &self.value {
            Value::Text(text) if text.contains('\n') && !text.contains(['\\', '"', '\r']) => {
                format!("\"\"\"\n{text}\"\"\"")
            }
            _ => self.to_toml(),
        }
    }

    /// Converts the value to JSON.
    pub(in crate::scenario) fn to_json(&self) -> serde_json::Value {
        match &self.value {
            Value::Text(text) | Value::Datetime(text) => text.as_str().into(),
            Value::Integer(number) => (*number as i64).into(),
            Value::Float(number) => (*number).into(),
            Value::Boolean(flag) => (*flag).into(),
            Value::List(nodes) => nodes.iter().map(Self::to_json).collect(),
            Value::Table(table) => table
                .entries
                .iter()
                .map(|entry| (entry.key.clone(), entry.node.to_json()))
                .collect(),
        }
    }
}

impl Table {
    /// Creates an empty table at `location`.
    pub(in crate::scenario) fn new(location: SourceLocation) -> Self {
        Self { location, entries: Vec::new() }
    }

    /// Formats the table as the text of a TOML file. Top-level tables, their direct subtables and
    /// the elements of top-level arrays of tables get headers; deeper ones are inline.
    pub(in crate::scenario) fn to_toml_file(&self) -> String {
        let mut top_level = String::new();
        let mut sections = String::new();
        for Entry { key, node, .. } in &self.entries {
            let array_tables: Vec<_> = self.tables(key).collect();
            match &node.value {
                Value::Table(table) => {
                    let is_table = |entry: &&Entry| matches!(entry.node.value, Value::Table(_));
                    let (subtables, plain_entries): (Vec<_>, Vec<_>) =
                        table.entries.iter().partition(is_table);
                    if subtables.is_empty() || !plain_entries.is_empty() {
                        write_table(&mut sections, &format!("[{key}]"), plain_entries);
                    }
                    for Entry { key: subkey, node, .. } in subtables {
                        let Value::Table(table) = &node.value else { continue };
                        write_table(&mut sections, &format!("[{key}.{subkey}]"), &table.entries);
                    }
                }
                Value::List(nodes) if !nodes.is_empty() && array_tables.len() == nodes.len() => {
                    for table in array_tables {
                        write_table(&mut sections, &format!("[[{key}]]"), &table.entries);
                    }
                }
                _ => write_entry(&mut top_level, key, node),
            }
        }
        top_level + &sections
    }

    pub(in crate::scenario) fn entry(&self, key: &str) -> Option<&Entry> {
        self.entries.iter().find(|entry| entry.key == key)
    }

    pub(crate) fn get(&self, key: &str) -> Option<&Node> {
        self.entry(key).map(|entry| &entry.node)
    }

    /// Returns the value of `key` if it is a table.
    pub(crate) fn table(&self, key: &str) -> Option<&Self> {
        match self.get(key) {
            Some(Node { value: Value::Table(table), .. }) => Some(table),
            _ => None,
        }
    }

    /// Iterates over the tables in the list under `key`. Yields nothing if there is no such list.
    pub(crate) fn tables(&self, key: &str) -> impl Iterator<Item = &Self> {
        let nodes: &[Node] = match self.get(key) {
            Some(Node { value: Value::List(nodes), .. }) => nodes,
            _ => &[],
        };
        nodes.iter().filter_map(|node| match &node.value {
            Value::Table(table) => Some(table),
            _ => None,
        })
    }

    /// Mutable version of [`Self::tables`].
    pub(crate) fn tables_mut(&mut self, key: &str) -> impl Iterator<Item = &mut Self> {
        let entry = self.entries.iter_mut().find(|entry| entry.key == key);
        let nodes: &mut [Node] = match entry {
            Some(Entry { node: Node { value: Value::List(nodes), .. }, .. }) => nodes,
            _ => &mut [],
        };
        nodes.iter_mut().filter_map(|node| match &mut node.value {
            Value::Table(table) => Some(table),
            _ => None,
        })
    }

    /// Sets `key` to `node`, replacing any previous value.
    pub(in crate::scenario) fn set(&mut self, key: &str, node: Node) {
        let location = node.location.clone();
        match self.entries.iter_mut().find(|entry| entry.key == key) {
            Some(entry) => entry.node = node,
            None => self.entries.push(Entry { key: key.to_owned(), location, node }),
        }
    }

    /// Returns the table under `key`, inserting an empty one if the key is absent. Returns `None`
    /// if the value is not a table.
    pub(in crate::scenario) fn table_or_insert(
        &mut self,
        key: &str,
        location: &SourceLocation,
    ) -> Option<&mut Self> {
        if self.get(key).is_none() {
            let table = Self::new(location.clone());
            self.set(key, Node { value: Value::Table(table), location: location.clone() });
        }
        self.existing_table_mut(key)
    }

    /// Mutable version of [`Self::table`].
    pub(crate) fn existing_table_mut(&mut self, key: &str) -> Option<&mut Self> {
        let entry = self.entries.iter_mut().find(|entry| entry.key == key)?;
        match &mut entry.node.value {
            Value::Table(table) => Some(table),
            _ => None,
        }
    }
}

fn write_table<'e>(text: &mut String, header: &str, entries: impl IntoIterator<Item = &'e Entry>) {
    let _ = writeln!(text, "\n{header}");
    entries.into_iter().for_each(|Entry { key, node, .. }| write_entry(text, key, node));
}

fn write_entry(text: &mut String, key: &str, node: &Node) {
    let _ = writeln!(text, "{key} = {}", node.to_multiline_toml());
}

/// Parses a whole file.
pub(in crate::scenario) fn parse(source: &ScenarioSource) -> Result<Table, ScenarioError> {
    let parsed = DeTable::parse(&source.text).map_err(|error| syntax_error(source, &error))?;
    Ok(convert_table(parsed.into_inner(), SourceLocation::File(0..0), &source.text, &|span| {
        SourceLocation::File(span)
    }))
}

/// Converts a TOML parser error into a scenario error with a one-line message.
fn syntax_error(source: &ScenarioSource, error: &toml::de::Error) -> ScenarioError {
    let span = error.span().unwrap_or(0..0);
    let offending_text = source.text.get(span.clone()).unwrap_or_default();
    let message = if error.message().starts_with("duplicate key") {
        format!("`{offending_text}` is set twice; keep only one")
    } else if let Some(hint) =
        typographic_character_hint(source.text.get(span.start..).unwrap_or_default())
    {
        hint.to_owned()
    } else if let Some(hint) = comma_hint(&source.text, span.start) {
        hint
    } else {
        let words: Vec<_> = error.message().split_whitespace().collect();
        format!("invalid TOML: {}", words.join(" "))
    };
    source.error_at(&SourceLocation::File(span), message)
}

/// Returns a hint if the line at `offset` sets a key to a number with a comma.
fn comma_hint(text: &str, offset: usize) -> Option<String> {
    let line_start = text.get(..offset)?.rfind('\n').map_or(0, |newline| newline + 1);
    let (_, value) = text[line_start..].lines().next()?.split_once('=')?;
    crate::base::units::spellings::explain_comma(value.trim_start())
}

/// Returns a hint if `text` starts with a typographic quote or a no-break space, as pasted from
/// word processors and web pages.
fn typographic_character_hint(text: &str) -> Option<&'static str> {
    match text.chars().next()? {
        '“' | '”' | '„' | '‘' | '’' | '«' | '»' => {
            Some("these are typographic quotes; use straight quotes, as in \"1 d\"")
        }
        '\u{a0}' | '\u{202f}' => Some("this is a no-break space; use an ordinary space"),
        _ => None,
    }
}

/// Maps a byte range of the parsed text to a source location.
type Locate<'a> = &'a dyn Fn(std::ops::Range<usize>) -> SourceLocation;

/// Converts a table of the `toml` crate, which was parsed from `text`, into this module's
/// representation.
fn convert_table(
    parsed: DeTable<'_>,
    location: SourceLocation,
    text: &str,
    locate: Locate,
) -> Table {
    let entries = parsed.into_iter().map(|(key, value)| {
        let location = locate(key.span());
        let span = value.span();
        let mut node = convert_value(value, text, locate);
        // An inline table is located at its braces; a table with a header, at its name.
        if let Value::Table(table) = &mut node.value
            && !text[span].starts_with('{')
        {
            table.location = location.clone();
            node.location = location.clone();
        }
        Entry { key: key.into_inner().into_owned(), location, node }
    });
    Table { location, entries: entries.collect() }
}

/// Like [`convert_table`], for any value.
fn convert_value(parsed: Spanned<DeValue<'_>>, text: &str, locate: Locate) -> Node {
    let span = parsed.span();
    let location = locate(span.clone());
    let value = match parsed.into_inner() {
        DeValue::String(string) => Value::Text(string.into_owned()),
        DeValue::Integer(number) => Value::Integer(
            i128::from_str_radix(number.as_str(), number.radix()).unwrap_or(i128::MAX),
        ),
        DeValue::Float(number) => Value::Float(number.as_str().parse().unwrap_or(f64::NAN)),
        DeValue::Boolean(flag) => Value::Boolean(flag),
        DeValue::Datetime(_) => Value::Datetime(text[span].to_owned()),
        DeValue::Array(items) => {
            Value::List(items.into_iter().map(|value| convert_value(value, text, locate)).collect())
        }
        DeValue::Table(parsed) => {
            Value::Table(convert_table(parsed, location.clone(), text, locate))
        }
    };
    Node { value, location }
}

/// Quotes `text` as a TOML basic string. TOML uses JSON's escapes, but also requires DEL to be
/// escaped.
pub(in crate::scenario) fn quote_string(text: &str) -> String {
    serde_json::Value::from(text).to_string().replace('\u{7f}', "\\u007f")
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn source(text: &str) -> ScenarioSource {
        ScenarioSource { name: "a.toml".to_owned(), text: text.to_owned(), set_options: Vec::new() }
    }

    #[test]
    fn values_keep_their_source_locations() {
        let source =
            source("[lans.b]\nrate = \"1\"\n[lans.a]\n\n[[traffic]]\nat = [1, { x = 2.5 }]\n");
        let root = parse(&source).unwrap();
        let lans = root.table("lans").unwrap();
        assert_eq!(lans.entries.iter().map(|e| e.key.as_str()).collect::<Vec<_>>(), ["b", "a"]);
        assert_eq!(lans.table("b").unwrap().location, SourceLocation::File(6..7));
        assert_eq!(
            lans.table("b").unwrap().get("rate").unwrap().location,
            SourceLocation::File(16..19)
        );
        let traffic = root.tables("traffic").next().unwrap();
        let SourceLocation::File(span) = &traffic.location else {
            panic!("expected a location in the file")
        };
        assert!(source.text[span.clone()].starts_with("[[traffic]]"), "{span:?}");
        assert_eq!(traffic.get("at").unwrap().to_toml(), "[1, { x = 2.5 }]");
    }

    #[test]
    fn syntax_errors_have_a_location_and_one_line_message() {
        let error_for = |text: &str| parse(&source(text)).unwrap_err().to_string();
        assert_eq!(
            error_for("a = 1\n b = \n"),
            "a.toml:2:6: invalid TOML: string values must be quoted, expected literal string\n2 \
             |  b =\n  |      ^"
        );
        assert_eq!(
            error_for("length = “1 d”\n"),
            "a.toml:1:10: these are typographic quotes; use straight quotes, as in \"1 d\"\n1 | \
             length = “1 d”\n  |          ^^^^^"
        );
        let message = error_for("lines =\u{a0}4\n");
        assert!(
            message.starts_with("a.toml:1:8: this is a no-break space; use an ordinary space\n"),
            "{message}"
        );
        assert_eq!(
            error_for("[lans.x]\nrate = 1\nrate = 2\n"),
            "a.toml:3:1: `rate` is set twice; keep only one\n3 | rate = 2\n  | ^^^^"
        );
    }

    proptest! {
        #[test]
        fn quoted_text_round_trips(text: String) {
            let node = Node { value: Value::Text(text.clone()), location: SourceLocation::Default };
            let reparsed = Node::parse_default(&node.to_toml());
            prop_assert!(matches!(reparsed.value, Value::Text(parsed) if parsed == text));
        }

        #[test]
        fn arbitrary_text_parses_or_gives_located_error(text: String) {
            if let Err(error) = parse(&source(&text)) {
                prop_assert!(error.to_string().starts_with("a.toml:"));
            }
        }
    }
}
