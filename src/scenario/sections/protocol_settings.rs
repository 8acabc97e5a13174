//! Exposes protocol settings as scenario sections. Built-in protocols describe their settings
//! through [`DescribedSettings`]. For protocols registered by downstream code, the keys, defaults
//! and value types are derived from the serialized default settings.

use serde_json::{Map, Value as Json, json};

use crate::base::units::Span;
use crate::node::systems::{self, Entry, Policy};
use crate::protocol::settings::{DescribedSettings, SettingInfo, SettingKind};
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::hints::key_for_field;
use crate::scenario::syntax::parsers::{ValueParser, boolean, choice, integer, quantity};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::{
    KeyContent, KeyDescription, LazySchema, Presence, Section, SectionDescription,
};
use crate::scenario::syntax::tree::{Node, Table, Value};

/// Formats a JSON value as TOML on one line.
pub(in crate::scenario) fn json_to_toml(value: &Json) -> String {
    toml::Value::try_from(value).map_or_else(|_| "\"\"".to_owned(), |value| value.to_string())
}

/// Returns `Presence::Optional` if `default` is absent or null, and otherwise `Presence::Default`
/// with its TOML text. That text is leaked, because `Presence` holds a `&'static str`.
fn presence_for_default(default: Option<&Json>) -> Presence {
    match default {
        None | Some(Json::Null) => Presence::Optional,
        Some(value) => Presence::Default(json_to_toml(value).leak()),
    }
}

impl<S: DescribedSettings> Section for S {
    type Output = S;

    fn description() -> SectionDescription {
        let defaults = serde_json::to_value(S::default()).expect("settings serialize to JSON");
        let describe_key =
            |SettingInfo { field, description: doc, kind }: SettingInfo| KeyDescription {
                name: key_for_field(field),
                file_use: None,
                doc: doc.to_owned(),
                presence: presence_for_default(defaults.get(key_for_field(field))),
                schema: constant(kind.schema()),
                expected: kind.expected(),
                content: KeyContent::Value,
            };
        SectionDescription {
            doc: S::DESCRIPTION.to_owned(),
            keys: S::settings().into_iter().map(describe_key).collect(),
        }
    }

    fn read(table: &Table, reader: &ScenarioReader) -> Result<S, ScenarioError> {
        let settings = S::settings();
        let fields: Vec<_> = settings.iter().map(|it| it.field).collect();
        reader.reject_unknown_fields(table, &fields)?;
        let mut specified = Map::new();
        for SettingInfo { field, kind, .. } in settings {
            if let Some(value) = reader.optional(table, field, &kind)? {
                specified.insert(key_for_field(field), value);
            }
        }
        serde_json::from_value(specified.into())
            .map_err(|error| reader.error_at(&table.location, error.to_string()))
    }
}

/// Parses a setting according to its declared type.
impl ValueParser for SettingKind {
    type Output = Json;

    fn schema(&self) -> Json {
        match self {
            Self::Time(low, high) => quantity::<Span>(low, high).schema(),
            Self::Integer(low, high) => integer(*low, *high).schema(),
            Self::Bool => boolean().schema(),
            Self::OneOf(names) => json!({ "enum": names }),
        }
    }

    fn expected(&self) -> String {
        match self {
            Self::Time(low, high) => quantity::<Span>(low, high).expected(),
            Self::Integer(low, high) => integer(*low, *high).expected(),
            Self::Bool => boolean().expected(),
            Self::OneOf(names) => one_of(names).expected(),
        }
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Json, ScenarioError> {
        Ok(match self {
            Self::Time(low, high) => {
                quantity::<Span>(low, high).read(node, reader)?.to_string().into()
            }
            Self::Integer(low, high) => integer(*low, *high).read(node, reader)?.into(),
            Self::Bool => boolean().read(node, reader)?.into(),
            Self::OneOf(names) => one_of(names).read(node, reader)?.into(),
        })
    }
}

/// Accepts one of `names`, and yields that name.
fn one_of<'n>(names: &[&'n str]) -> impl ValueParser<Output = &'n str> {
    choice(&names.iter().map(|&name| (name, name)).collect::<Vec<_>>())
}

/// Describes the keys of `[settings]` that belong to protocols registered by downstream code.
pub(super) fn custom_protocol_keys() -> impl Iterator<Item = KeyDescription> {
    systems::generic_entries().map(|entry| {
        let description = describe_protocol(entry);
        KeyDescription {
            name: entry.name().to_owned(),
            file_use: None,
            doc: description.doc.clone(),
            presence: Presence::Default("{}"),
            schema: constant(Json::Null),
            expected: "a table".to_owned(),
            content: KeyContent::Table(description),
        }
    })
}

/// Describes the settings of the protocol that is registered as `entry`, inferring keys and types
/// from its defaults.
fn describe_protocol(entry: &Entry) -> SectionDescription {
    let defaults = entry.default_policy().settings();
    let describe_key = |(key, value): (&String, &Json)| {
        let doc = entry.about_key(key).map(str::to_owned);
        KeyDescription {
            name: key.clone(),
            file_use: None,
            doc: doc.unwrap_or_else(|| format!("A setting of the policy `{}`.", entry.name())),
            presence: presence_for_default(Some(value)),
            schema: constant(infer_schema(value)),
            expected: describe_type(value),
            content: KeyContent::Value,
        }
    };
    let keys = defaults.as_object().into_iter().flatten().map(describe_key).collect();
    SectionDescription { doc: format!("Settings of the policy `{}`.", entry.name()), keys }
}

fn constant(schema: Json) -> LazySchema {
    Box::new(move || schema.clone())
}

/// Infers the JSON schema of a setting from its default `value`.
fn infer_schema(value: &Json) -> Json {
    match value {
        Json::Null => json!({}),
        Json::Bool(_) => json!({ "type": "boolean" }),
        Json::Number(number) if number.is_f64() => json!({ "type": "number" }),
        Json::Number(_) => json!({ "type": "integer" }),
        Json::String(_) => json!({ "type": "string" }),
        Json::Array(_) => json!({ "type": "array" }),
        Json::Object(_) => json!({ "type": "object" }),
    }
}

/// Describes the type of a setting in words, based on its default `value`.
fn describe_type(value: &Json) -> String {
    match value {
        Json::Null => "a value".to_owned(),
        Json::Bool(_) => "true or false".to_owned(),
        Json::Number(number) if number.is_f64() => "a number".to_owned(),
        Json::Number(_) => "a whole number".to_owned(),
        Json::String(_) => format!("text such as {value}"),
        Json::Array(_) => "a list".to_owned(),
        Json::Object(_) => "a table".to_owned(),
    }
}

/// Reads the settings of every protocol registered by downstream code from the `[settings]` table.
/// Returns each protocol's name and configured policy.
pub(super) fn read_custom_protocols(
    settings: &Table,
    reader: &ScenarioReader,
) -> Result<Vec<(&'static str, Policy)>, ScenarioError> {
    let read_entry = |entry: &'static Entry| {
        let policy = match settings.get(entry.name()) {
            None => entry.default_policy(),
            Some(node) => match &node.value {
                Value::Table(table) => read_protocol(entry, table, reader)?,
                _ => return Err(reader.type_error(node, "a table")),
            },
        };
        Ok((entry.name(), policy))
    };
    systems::generic_entries().map(read_entry).collect()
}

/// Returns the policy of a registered protocol, configured with the settings in `table`.
fn read_protocol(
    entry: &Entry,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<Policy, ScenarioError> {
    let keys: Vec<_> =
        describe_protocol(entry).keys.into_iter().map(|description| description.name).collect();
    reader.reject_unknown_keys(table, &keys)?;
    let to_json_pair = |setting: &crate::scenario::syntax::tree::Entry| {
        (setting.key.clone(), setting.node.to_json())
    };
    let settings: Map<_, _> = table.entries.iter().map(to_json_pair).collect();
    entry.policy(&settings.into()).map_err(|error| {
        // If a single key fails on its own, point the error at that key instead of the whole table.
        let single_key_error = table.entries.iter().find_map(|setting| {
            let single_setting = Map::from_iter([to_json_pair(setting)]);
            Some((&setting.node.location, entry.policy(&single_setting.into()).err()?))
        });
        let (location, error) = single_key_error.unwrap_or((&table.location, error));
        reader.error_at(location, error)
    })
}
