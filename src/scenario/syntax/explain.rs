//! Prints a scenario with every key that is set or has a default. A comment gives the origin of
//! each value, such as a line of the file or "default". The keys come from each section's
//! [`SectionDescription`]. The output is itself an equivalent scenario file.

use super::error::{ScenarioSource, SourceLocation};
use super::section::{KeyContent, KeyDescription, Presence, SectionDescription};
use super::tree::{Node, Table, Value};

/// Returns the complete scenario as TOML.
pub(in crate::scenario) fn explain(
    root: &Table,
    description: &SectionDescription,
    source: &ScenarioSource,
) -> String {
    let mut printer = Printer { source, text: String::new() };
    printer.write_section("", root, description);
    printer.text
}

struct Printer<'a> {
    source: &'a ScenarioSource,
    text: String,
}

impl Printer<'_> {
    /// Writes the values of the section at `path`, followed by its nested tables.
    fn write_section(&mut self, path: &str, table: &Table, description: &SectionDescription) {
        self.write_values(table, description);
        for key in &description.keys {
            let path =
                if path.is_empty() { key.name.clone() } else { format!("{path}.{}", key.name) };
            self.write_nested_tables(&path, table, key);
        }
    }

    /// Writes the values of a section, with their origins as aligned comments.
    fn write_values(&mut self, table: &Table, description: &SectionDescription) {
        let lines: Vec<_> = description
            .keys
            .iter()
            .filter(|key| matches!(key.content, KeyContent::Value))
            .filter_map(|key| {
                let (value, location) = effective_value(table, key)?;
                Some((format!("{} = {value}", key.name), self.source.describe_origin(&location)))
            })
            .collect();
        let width = lines.iter().map(|(line, _)| line.chars().count()).max().unwrap_or(0);
        for (line, origin) in lines {
            self.write_line(&format!("{line:width$}  # {origin}"));
        }
    }

    /// Writes the tables nested under `key`.
    fn write_nested_tables(&mut self, path: &str, table: &Table, key: &KeyDescription) {
        match &key.content {
            KeyContent::Value => {}
            KeyContent::Table(_)
                if key.presence == Presence::Optional && table.get(&key.name).is_none() => {}
            KeyContent::Table(description) => {
                let empty = Table::new(SourceLocation::Default);
                let inner = table.table(&key.name).unwrap_or(&empty);
                self.write_header(&format!("[{path}]"), description);
                self.write_section(path, inner, description);
            }
            KeyContent::NamedTables(description) => {
                let entities = table.table(&key.name).map_or(&[][..], |entities| &entities.entries);
                for entity in entities {
                    if let Value::Table(table) = &entity.node.value {
                        let path = format!("{path}.{}", entity.key);
                        self.write_header(&format!("[{path}]"), description);
                        self.write_section(&path, table, description);
                    }
                }
            }
            KeyContent::TableArray(description) => {
                for item in table.tables(&key.name) {
                    self.write_header(&format!("[[{path}]]"), description);
                    self.write_section(path, item, description);
                }
            }
        }
    }

    /// Writes a table header, unless the section contains only nested tables.
    fn write_header(&mut self, header: &str, description: &SectionDescription) {
        if description.keys.iter().any(|key| matches!(key.content, KeyContent::Value)) {
            self.write_line("");
            self.write_line(header);
        }
    }

    fn write_line(&mut self, line: &str) {
        self.text.push_str(line);
        self.text.push('\n');
    }
}

/// Returns the value of `key` as TOML, with its origin. Returns `None` if the key is absent and has
/// no default.
fn effective_value(table: &Table, key: &KeyDescription) -> Option<(String, SourceLocation)> {
    match (table.get(&key.name), key.presence) {
        (Some(node), _) => Some((node.to_toml(), node.location.clone())),
        (None, Presence::Default(default)) => {
            Some((Node::parse_default(default).to_toml(), SourceLocation::Default))
        }
        (None, _) => None,
    }
}
