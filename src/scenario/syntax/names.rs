//! The symbol table of a scenario. Collects and validates the names of its entities (servers, LANs,
//! traffic sources and so on), and resolves references to them.

use std::fmt;
use std::ops::Deref;

use super::error::{ScenarioError, ScenarioSource, SourceLocation};
use super::groups::{self, Group, Groups};
use super::hints::{hint, quoted_list};
use super::kind::EntityKind;
use super::tree::{Node, Table, Value};
use crate::base::ids::{BridgeId, ClientId, FacsimileId, LanId, ServerId, TrunkId};
use crate::base::ordering::CompactMap;
use crate::base::words::join_with_or;
use crate::models::network::page::charts;
use crate::record::metrics;
use crate::scenario::sections::strategy_names::is_builtin_strategy;

/// The regular expression for valid names.
pub(in crate::scenario) const NAME_PATTERN: &str = "^[A-Za-z][A-Za-z0-9_-]*$";

/// An entity of the scenario, such as a server or LAN, with its name.
#[derive(Clone, Debug, PartialEq)]
pub struct Named<T> {
    /// The name, unique among all entities of the scenario.
    pub name: String,
    /// The entity's configuration.
    pub(crate) spec: T,
}

impl<T> Deref for Named<T> {
    type Target = T;
    fn deref(&self) -> &T {
        &self.spec
    }
}

/// A reference to an entity by name, together with the ID that it resolved to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Name<I> {
    text: String,
    id: I,
}

impl<I: Copy> Name<I> {
    pub(in crate::scenario) fn new(text: &str, id: I) -> Self {
        Self { text: text.to_owned(), id }
    }

    /// Returns the ID of the named entity.
    pub fn id(&self) -> I {
        self.id
    }
}

impl<I> fmt::Display for Name<I> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.text)
    }
}

/// The ID type of one kind of named entity.
pub(in crate::scenario) trait EntityId: Copy + From<usize> {
    /// The kind of entity that the ID refers to.
    const KIND: EntityKind;
}

macro_rules! impl_entity_id {
    ($($id:ident is $kind:ident),*) => {
        $(impl EntityId for $id { const KIND: EntityKind = EntityKind::$kind; })*
    };
}
impl_entity_id!(
    LanId is Lan,
    BridgeId is Bridge,
    ServerId is Server,
    TrunkId is Trunk,
    ClientId is Client,
    FacsimileId is Facsimile
);

/// All names declared in a scenario.
pub(in crate::scenario) struct NameTable {
    /// Maps each name to the entity's kind, its index within that kind, and the location of its
    /// declaration.
    entities: CompactMap<String, (EntityKind, usize, SourceLocation)>,
    /// Groups by name. A group is a table with a `count`, which defines that many numbered entities
    /// but is not itself one.
    groups: Groups,
}

impl NameTable {
    /// Collects the names of `groups` and of the entities in `root`. Rejects names that are
    /// malformed, duplicated, listed in `reserved` (the top-level keys), or in conflict with a
    /// built-in metric, test chart or selection strategy.
    pub(in crate::scenario) fn collect(
        root: &Table,
        groups: Groups,
        reserved: &[String],
        source: &ScenarioSource,
    ) -> Result<Self, ScenarioError> {
        let mut names = Self { entities: CompactMap::new(), groups: CompactMap::new() };
        for kind in EntityKind::ALL {
            for (index, (name, location)) in declared_names(root, kind).into_iter().enumerate() {
                names
                    .add(name, kind, index, location, reserved)
                    .map_err(|message| source.error_at(location, message))?;
            }
        }
        for (name, Group { kind, location, .. }) in &groups {
            // Validate the group's name like an entity's, but do not keep it among the entities.
            names
                .add(name, *kind, 0, location, reserved)
                .map_err(|message| source.error_at(location, message))?;
            names.entities.remove(name);
        }
        names.groups = groups;
        Ok(names)
    }

    /// Returns the group that would have a member called `name` if its `count` were higher.
    pub(in crate::scenario) fn group_of_absent_member(&self, name: &str) -> Option<&str> {
        if self.entities.contains_key(name) {
            return None;
        }
        self.groups.keys().map(String::as_str).find(|group| {
            let number = name.strip_prefix(group).unwrap_or_default();
            !number.starts_with(['0', '+']) && number.parse::<u32>().is_ok()
        })
    }

    /// Validates `name` and adds it to the table, or returns an error message.
    fn add(
        &mut self,
        name: &str,
        kind: EntityKind,
        index: usize,
        location: &SourceLocation,
        reserved: &[String],
    ) -> Result<(), String> {
        let noun = kind.noun();
        if !is_valid_name(name) {
            return Err(format!(
                "`{name}` is not a valid {noun} name; start with a letter A to Z and use only \
                 letters, digits, - and _"
            ));
        }
        if reserved.iter().any(|key| key == name) {
            return Err(format!(
                "`{name}` is a scenario key and cannot be a {noun} name; choose another name"
            ));
        }
        // Each traffic source gets metrics prefixed with its name. These must not clash with
        // built-in metrics such as `outgoing.offered`.
        let metric_name = format!("{name}.offered");
        if kind == EntityKind::Traffic && metrics::all().any(|metric| metric.name == metric_name) {
            return Err(format!(
                "`{metric_name}` is already a built-in metric; give this {noun} another name"
            ));
        }
        if kind == EntityKind::Page && charts::NAMES.contains(&name) {
            return Err(format!(
                "`{name}` is already the name of an ITU-T test chart; give this page type \
                 another name"
            ));
        }
        if kind == EntityKind::Policy && is_builtin_strategy(name) {
            return Err(format!(
                "`{name}` is a built-in selection strategy; give yours another name"
            ));
        }
        match self.entities.insert(name.to_owned(), (kind, index, location.clone())) {
            Some((other, ..)) => Err(format!(
                "`{name}` is already the name of a {}; give this {noun} another name",
                other.noun()
            )),
            None => Ok(()),
        }
    }

    /// Returns the kind and index of the entity called `name`.
    pub(in crate::scenario) fn find(&self, name: &str) -> Option<(EntityKind, usize)> {
        self.entities.get(name).map(|&(kind, index, _)| (kind, index))
    }

    /// Returns the names of all entities of the given kinds.
    pub(in crate::scenario) fn of_kinds(&self, kinds: &[EntityKind]) -> Vec<&str> {
        self.entities
            .iter()
            .filter(|(_, (kind, ..))| kinds.contains(kind))
            .map(|(name, _)| name.as_str())
            .collect()
    }

    /// Returns the kind and index of the entity called `name`, or an error message if there is no
    /// such entity or its kind is not in `kinds`.
    pub(in crate::scenario) fn resolve(
        &self,
        name: &str,
        kinds: &[EntityKind],
    ) -> Result<(EntityKind, usize), String> {
        let nouns: Vec<_> = kinds.iter().map(|kind| kind.noun()).collect();
        let nouns = join_with_or(&nouns);
        match self.find(name) {
            Some((kind, index)) if kinds.contains(&kind) => Ok((kind, index)),
            Some((kind, _)) => {
                Err(format!("`{name}` is a {}; expected the name of a {nouns}", kind.noun()))
            }
            None if self.groups.contains_key(name) => {
                let Group { kind, count, .. } = self.groups[name];
                Err(format!(
                    "`{name}` is a group of {count}; name a single {}, such as `{}`",
                    kind.noun(),
                    groups::member_name(name, 1)
                ))
            }
            None => {
                let known = self.of_kinds(kinds);
                let fallback = || match known.len() {
                    0 => format!("add a table [{}.NAME] for it", kinds[0].key()),
                    _ => format!("the scenario has {}", quoted_list(&known)),
                };
                Err(format!("unknown {nouns} `{name}`; {}", hint(name, &known, fallback)))
            }
        }
    }
}

/// Names each unnamed table in an array of tables after its kind and position, such as `traffic2`.
pub(in crate::scenario) fn assign_default_names(root: &mut Table) {
    for kind in EntityKind::ALL.into_iter().filter(|kind| kind.is_array_of_tables()) {
        let Some(entry) = root.entries.iter_mut().find(|entry| entry.key == kind.key()) else {
            continue;
        };
        let Value::List(nodes) = &mut entry.node.value else {
            continue;
        };
        for (ordinal, node) in (1..).zip(nodes) {
            if let Value::Table(table) = &mut node.value
                && table.get("name").is_none()
            {
                let name = Value::Text(format!("{}{ordinal}", kind.noun()));
                table.set("name", Node { value: name, location: SourceLocation::Default });
            }
        }
    }
}

/// Returns the names and locations of all entities of `kind`, in file order.
pub(in crate::scenario) fn declared_names(
    root: &Table,
    kind: EntityKind,
) -> Vec<(&str, &SourceLocation)> {
    if kind.is_array_of_tables() {
        let name_and_location = |table| match Table::get(table, "name") {
            // A generated name is not in the file, so use the location of its table.
            Some(Node { value: Value::Text(name), location: SourceLocation::Default }) => {
                Some((name.as_str(), &table.location))
            }
            Some(Node { value: Value::Text(name), location }) => Some((name.as_str(), location)),
            _ => None,
        };
        return root.tables(kind.key()).filter_map(name_and_location).collect();
    }
    let entities = root.table(kind.key()).map_or(&[][..], |entities| &entities.entries);
    entities.iter().map(|entry| (entry.key.as_str(), &entry.location)).collect()
}

/// Returns whether `text` matches [`NAME_PATTERN`].
fn is_valid_name(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_alphabetic())
        && text.chars().all(|c| c.is_ascii_alphanumeric() || c == '_' || c == '-')
}
