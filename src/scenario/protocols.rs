//! Settings of protocols as sections of a file. Those of shipped ones are described by
//! [`DescribedSettings`]; of those that a program adds, their keys, defaults and kinds of values
//! are those of their serde type. Knows no key itself.

use serde_json::{Map, Value as Json, json};

use super::problem::Problem;
use super::reader::Reader;
use super::section::{Content, Description, Key, Presence, Section};
use super::shape::{Shape, boolean, choice, quantity, whole};
use super::tree::{Node, Table, Value};
use super::words::spelling;
use crate::settings::{DescribedSettings, SettingInfo, SettingKind};
use crate::systems::{self, Entry, Rules};
use crate::units::Span;

/// A value as TOML has it on one line.
pub(super) fn to_toml(value: &Json) -> String {
    toml::Value::try_from(value).map_or_else(|_| "\"\"".to_owned(), |value| value.to_string())
}

/// What stands in a file where it doesn't say anything. There are as many as protocols have settings.
fn presence(usual: Option<&Json>) -> Presence {
    match usual {
        None | Some(Json::Null) => Presence::Optional,
        Some(value) => Presence::Default(to_toml(value).leak()),
    }
}

impl<S: DescribedSettings> Section for S {
    type Output = S;

    fn description() -> Description {
        let usual = serde_json::to_value(S::default()).expect("settings are values with names");
        let key = |SettingInfo { field, description: about, kind }: SettingInfo| Key {
            name: spelling(field),
            about: about.to_owned(),
            presence: presence(usual.get(spelling(field))),
            schema: kind.schema(),
            wanted: kind.wanted(),
            content: Content::Value,
        };
        Description {
            about: S::DESCRIPTION.to_owned(),
            keys: S::settings().into_iter().map(key).collect(),
        }
    }

    fn read(table: &Table, reader: &Reader) -> Result<S, Problem> {
        let settings = S::settings();
        let fields: Vec<_> = settings.iter().map(|it| it.field).collect();
        reader.only_these_keys(table, &fields)?;
        let mut given = Map::new();
        for SettingInfo { field, kind, .. } in settings {
            if let Some(value) = reader.optional(table, field, &kind)? {
                given.insert(spelling(field), value);
            }
        }
        serde_json::from_value(given.into())
            .map_err(|error| reader.problem(&table.place, error.to_string()))
    }
}

/// What a setting may be, as files write it.
impl Shape for SettingKind {
    type Output = Json;

    fn schema(&self) -> Json {
        match self {
            Self::Time(low, high) => quantity::<Span>(low, high).schema(),
            Self::Integer(low, high) => whole(*low, *high).schema(),
            Self::Bool => boolean().schema(),
            Self::OneOf(names) => json!({ "enum": names }),
        }
    }

    fn wanted(&self) -> String {
        match self {
            Self::Time(low, high) => quantity::<Span>(low, high).wanted(),
            Self::Integer(low, high) => whole(*low, *high).wanted(),
            Self::Bool => boolean().wanted(),
            Self::OneOf(names) => one_of(names).wanted(),
        }
    }

    fn read(&self, node: &Node, reader: &Reader) -> Result<Json, Problem> {
        Ok(match self {
            Self::Time(low, high) => {
                quantity::<Span>(low, high).read(node, reader)?.to_string().into()
            }
            Self::Integer(low, high) => whole(*low, *high).read(node, reader)?.into(),
            Self::Bool => boolean().read(node, reader)?.into(),
            Self::OneOf(names) => one_of(names).read(node, reader)?.into(),
        })
    }
}

fn one_of<'n>(names: &[&'n str]) -> impl Shape<Output = &'n str> {
    choice(&names.iter().map(|&name| (name, name)).collect::<Vec<_>>())
}

/// The keys of `[settings]` for protocols that a program adds.
pub(super) fn keys() -> impl Iterator<Item = Key> {
    systems::generic_entries().map(|entry| {
        let description = description(entry);
        Key {
            name: entry.name().to_owned(),
            about: description.about.clone(),
            presence: Presence::Default("{}"),
            schema: description.schema(),
            wanted: "a table".to_owned(),
            content: Content::Table(description),
        }
    })
}

fn description(entry: &Entry) -> Description {
    let usual = entry.default_rules().settings();
    let key = |(key, value): (&String, &Json)| {
        let about = entry.about_key(key).map(str::to_owned);
        Key {
            name: key.clone(),
            about: about.unwrap_or_else(|| format!("A setting of the policy `{}`.", entry.name())),
            presence: presence(Some(value)),
            schema: schema(value),
            wanted: wanted(value),
            content: Content::Value,
        }
    };
    let keys = usual.as_object().into_iter().flatten().map(key).collect();
    Description { about: format!("Settings of the policy `{}`.", entry.name()), keys }
}

/// What a value may be, as far as its default tells.
fn schema(value: &Json) -> Json {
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

/// The same in words.
fn wanted(value: &Json) -> String {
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

/// Each of these with what a scenario's `[settings]` say.
pub(super) fn read(
    settings: &Table,
    reader: &Reader,
) -> Result<Vec<(&'static str, Rules)>, Problem> {
    let one = |entry: &'static Entry| {
        let rules = match settings.get(entry.name()) {
            None => entry.default_rules(),
            Some(node) => match &node.value {
                Value::Table(table) => read_one(entry, table, reader)?,
                _ => return Err(reader.wrong_kind(node, "a table")),
            },
        };
        Ok((entry.name(), rules))
    };
    systems::generic_entries().map(one).collect()
}

fn read_one(entry: &Entry, table: &Table, reader: &Reader) -> Result<Rules, Problem> {
    let keys: Vec<_> = description(entry).keys.into_iter().map(|key| key.name).collect();
    reader.only_these(table, &keys)?;
    let alone = |it: &super::tree::Entry| (it.key.clone(), it.node.to_json());
    let whole: Map<_, _> = table.entries.iter().map(alone).collect();
    entry.rules(&whole.into()).map_err(|error| {
        // What is wrong by itself is wrong at its place.
        let wrong = table.entries.iter().find_map(|it| {
            let alone = Map::from_iter([alone(it)]);
            Some((&it.node.place, entry.rules(&alone.into()).err()?))
        });
        let (place, error) = wrong.unwrap_or((&table.place, error));
        reader.problem(place, error)
    })
}
