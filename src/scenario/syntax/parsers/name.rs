//! Parsers for names that refer to entities of the scenario, such as servers, clients and document
//! types.

use std::marker::PhantomData;

use serde_json::{Value as Json, json};

use super::ValueParser;
use crate::base::ids::{ClientId, FacsimileId};
use crate::models::network::page::charts;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::hints::hint;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::names::{EntityId, NAME_PATTERN, Name};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::tree::{Entry, Node, Table, Value};

/// Resolves the name in `node` to an entity of one of `kinds`. Returns its kind, index and name.
/// `expected` describes the valid values, for the error if `node` is not a string.
fn resolve_name<'n>(
    node: &'n Node,
    kinds: &[EntityKind],
    expected: &str,
    reader: &ScenarioReader,
) -> Result<(EntityKind, usize, &'n str), ScenarioError> {
    let Value::Text(text) = &node.value else {
        return Err(reader.type_error(node, expected));
    };
    let found = reader.names.resolve(text, kinds);
    let (kind, index) = found.map_err(|message| reader.error_at(&node.location, message))?;
    Ok((kind, index, text))
}

fn name_schema() -> Json {
    json!({ "type": "string", "pattern": NAME_PATTERN })
}

/// Accepts the name of an entity whose ID type is `I`.
pub(in crate::scenario) fn name<I: EntityId>() -> NameParser<I> {
    NameParser(PhantomData)
}

/// See [`name()`].
pub(in crate::scenario) struct NameParser<I>(PhantomData<I>);

impl<I: EntityId> ValueParser for NameParser<I> {
    type Output = Name<I>;

    fn schema(&self) -> Json {
        name_schema()
    }

    fn expected(&self) -> String {
        format!("the name of a {}", I::KIND.noun())
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Name<I>, ScenarioError> {
        let (_, index, text) = resolve_name(node, &[I::KIND], &self.expected(), reader)?;
        Ok(Name::new(text, I::from(index)))
    }
}

/// The sender or recipient of a fax.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Endpoint {
    /// A client.
    Client(ClientId),
    /// A facsimile (a remote fax machine).
    Facsimile(FacsimileId),
}

impl Endpoint {
    pub(in crate::scenario) fn client_id(self) -> Option<ClientId> {
        match self {
            Self::Client(id) => Some(id),
            Self::Facsimile(_) => None,
        }
    }

    pub(in crate::scenario) fn facsimile_id(self) -> Option<FacsimileId> {
        match self {
            Self::Client(_) => None,
            Self::Facsimile(id) => Some(id),
        }
    }
}

/// Accepts the name of a client or facsimile (a remote fax machine).
pub(in crate::scenario) fn endpoint() -> EndpointParser {
    EndpointParser
}

/// See [`endpoint()`].
pub(in crate::scenario) struct EndpointParser;

impl ValueParser for EndpointParser {
    type Output = Endpoint;

    fn schema(&self) -> Json {
        name_schema()
    }

    fn expected(&self) -> String {
        "the name of a client or remote fax machine".to_owned()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Endpoint, ScenarioError> {
        if let Value::Text(name) = &node.value
            && matches!(reader.names.find(name), Some((EntityKind::Server, _)))
        {
            let message = format!(
                "no client has `{name}` as its first server; name a client, or add one with `server = \"{name}\"`"
            );
            return Err(reader.error_at(&node.location, message));
        }
        let kinds = [EntityKind::Client, EntityKind::Facsimile];
        match resolve_name(node, &kinds, &self.expected(), reader)? {
            (EntityKind::Client, index, _) => Ok(Endpoint::Client(index.into())),
            (_, index, _) => Ok(Endpoint::Facsimile(index.into())),
        }
    }
}

/// Accepts the name of an ITU-T test chart or of a page type defined in the scenario.
pub(in crate::scenario) fn page_name() -> PageNameParser {
    PageNameParser
}

/// See [`page_name`].
pub(in crate::scenario) struct PageNameParser;

impl ValueParser for PageNameParser {
    type Output = String;

    fn schema(&self) -> Json {
        json!({ "anyOf": [{ "enum": charts::NAMES }, name_schema()] })
    }

    fn expected(&self) -> String {
        "a page type such as \"itu1\"".to_owned()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<String, ScenarioError> {
        let Value::Text(text) = &node.value else {
            return Err(reader.type_error(node, &self.expected()));
        };
        let is_custom = matches!(reader.names.find(text), Some((EntityKind::Page, _)));
        if is_custom || charts::NAMES.contains(&text.as_str()) {
            return Ok(text.clone());
        }
        let mut known_names = charts::NAMES.to_vec();
        known_names.extend(reader.names.of_kinds(&[EntityKind::Page]));
        let fallback = || "use itu1 to itu8 or a name under `pages`".to_owned();
        let hint = hint(text, &known_names, fallback);
        Err(reader.error_at(&node.location, format!("unknown page type `{text}`; {hint}")))
    }
}

/// Accepts the name of a document type, or a table that maps such names to weights.
pub(in crate::scenario) fn document_weights() -> DocumentWeightsParser {
    DocumentWeightsParser
}

/// See [`document_weights`].
pub(in crate::scenario) struct DocumentWeightsParser;

/// Reads a `name = weight` entry. Returns the index of the document type and its weight.
fn read_weight(entry: &Entry, reader: &ScenarioReader) -> Result<(usize, f64), ScenarioError> {
    let (_, index) = reader
        .names
        .resolve(&entry.key, &[EntityKind::Document])
        .map_err(|message| reader.error_at(&entry.location, message))?;
    match entry.node.as_f64() {
        None => Err(reader.type_error(&entry.node, "a weight such as 0.7")),
        Some(weight) if (0.0..=1e9).contains(&weight) => Ok((index, weight)),
        Some(_) => Err(reader.error_at(
            &entry.node.location,
            "out of range; expected a weight from 0 to 1000000000",
        )),
    }
}

impl ValueParser for DocumentWeightsParser {
    /// The index and weight of each document type.
    type Output = Vec<(usize, f64)>;

    fn schema(&self) -> Json {
        let weights = json!({
            "type": "object",
            "propertyNames": { "pattern": NAME_PATTERN },
            "additionalProperties": { "type": "number", "minimum": 0 },
        });
        json!({ "anyOf": [name_schema(), weights] })
    }

    fn expected(&self) -> String {
        "the name of a document, or weights such as { letter = 0.7, report = 0.3 }".to_owned()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Self::Output, ScenarioError> {
        let Value::Table(table) = &node.value else {
            let (_, index, _) =
                resolve_name(node, &[EntityKind::Document], &self.expected(), reader)?;
            return Ok(vec![(index, 1.0)]);
        };
        let weights = table.entries.iter().map(|entry| read_weight(entry, reader));
        let weights = weights.collect::<Result<Vec<_>, _>>()?;
        if weights.iter().all(|&(_, weight)| weight == 0.0) {
            let message = "all weights are zero; give at least one document a weight above zero";
            return Err(reader.error_at(&node.location, message));
        }
        Ok(weights)
    }
}

/// Checks that `names`, the list under `key`, contains no entity twice.
pub(in crate::scenario) fn reject_duplicates<I: EntityId + PartialEq>(
    names: &[Name<I>],
    key: &str,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<(), ScenarioError> {
    let is_duplicate =
        |name: &&Name<I>| names.iter().filter(|other| other.id() == name.id()).count() > 1;
    match names.iter().find(is_duplicate) {
        None => Ok(()),
        Some(name) => {
            let message =
                format!("`{name}` is listed twice; list each {} only once", I::KIND.noun());
            Err(reader.error_at_keys(table, &[key], &message))
        }
    }
}
