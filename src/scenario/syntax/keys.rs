//! Lists all keys of scenario files for the reference documentation. The list is derived from the
//! section descriptions.

use super::section::{KeyContent, Presence, Section as _, SectionDescription};
use crate::scenario::sections::root::Scenario;

/// A key of a scenario file, as the reference documents it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ScenarioKey {
    /// The header of the table that contains the key, such as `[servers.NAME]` or `[[traffic]]`.
    /// Empty for top-level keys.
    pub table: String,
    /// The name of the key.
    pub name: String,
    /// A description of the accepted values, often with an example.
    pub value: String,
    /// The default value as TOML, or `None` if the key has no fixed default.
    pub default: Option<&'static str>,
    /// Whether the key is required.
    pub required: bool,
    /// The description of the key.
    pub about: String,
}

impl ScenarioKey {
    /// Returns the text for the "default" column: the word `required` for a required key, and
    /// otherwise the default as TOML, or an empty string if there is no fixed default.
    pub fn default_label(&self) -> &'static str {
        if self.required { "required" } else { self.default.unwrap_or("") }
    }
}

/// Returns all keys of scenario files, grouped by table.
pub fn keys() -> Vec<ScenarioKey> {
    let mut keys = Vec::new();
    collect_keys("", "", Scenario::description(), &mut keys);
    keys
}

/// Appends the keys of the table at the dotted `path`, and those of its nested tables.
fn collect_keys(
    path: &str,
    table_header: &str,
    description: SectionDescription,
    keys: &mut Vec<ScenarioKey>,
) {
    let mut nested = Vec::new();
    for key in description.keys {
        let key_path =
            if path.is_empty() { key.name.clone() } else { format!("{path}.{}", key.name) };
        match key.content {
            KeyContent::Value => keys.push(ScenarioKey {
                table: table_header.to_owned(),
                name: key.name,
                value: key.expected,
                default: match key.presence {
                    Presence::Default(default) => Some(default),
                    Presence::Required | Presence::Optional | Presence::Filled => None,
                },
                required: key.presence == Presence::Required,
                about: key.doc,
            }),
            KeyContent::Table(content) => nested.push((format!("[{key_path}]"), key_path, content)),
            KeyContent::NamedTables(content) => {
                nested.push((format!("[{key_path}.NAME]"), format!("{key_path}.NAME"), content));
            }
            KeyContent::TableArray(content) => {
                nested.push((format!("[[{key_path}]]"), key_path, content));
            }
        }
    }
    for (header, path, nested_description) in nested {
        collect_keys(&path, &header, nested_description, keys);
    }
}
