//! Looks up how the file declares an entity, so that `--set` options can extend or copy it.

use super::error::SourceLocation;
use super::groups;
use super::kind::EntityKind;
use super::names::declared_names;
use super::tree::{Node, Table, Value};
use crate::scenario::LoadedScenario;

/// Returns the name and table of each entity of `kind`.
pub(in crate::scenario) fn named_tables(
    root: &Table,
    kind: EntityKind,
) -> impl Iterator<Item = (&str, &Table)> {
    let entries = root.table(kind.key()).map_or(&[][..], |entities| &entities.entries);
    entries.iter().filter_map(|entry| match &entry.node.value {
        Value::Table(table) => Some((entry.key.as_str(), table)),
        _ => None,
    })
}

impl LoadedScenario {
    /// Returns the name and size of the group (a table with a `count`) that `server` belongs to.
    pub(crate) fn server_group(&self, server: &str) -> Option<(&str, usize)> {
        let servers = self.root().table(EntityKind::Server.key())?;
        let group = groups::group_of(&servers.entries, server)?;
        let Value::Table(table) = &group.node.value else { return None };
        match table.get(groups::COUNT_KEY)?.value {
            Value::Integer(count) => Some((&group.key, count as usize)),
            _ => None,
        }
    }

    /// Returns the names of the file's client tables that leave `server` to its default.
    pub(crate) fn clients_with_default_server(&self) -> Vec<&str> {
        let is_default = |location: &SourceLocation| *location == SourceLocation::Default;
        let clients = named_tables(self.root(), EntityKind::Client).filter(|(_, client)| {
            !is_default(&client.location)
                && client.get("server").is_none_or(|server| is_default(&server.location))
        });
        clients.map(|(name, _)| name).collect()
    }

    /// Returns whether the user has described any client.
    pub(in crate::scenario) fn declares_clients(&self) -> bool {
        named_tables(self.root(), EntityKind::Client)
            .any(|(_, client)| client.location != SourceLocation::Default)
    }

    /// Returns the keys of the entity `name` under the top-level key `section`, each with its value
    /// as TOML. Defaults are left out, apart from its LAN, which is no longer one once there are others.
    pub(crate) fn entity_keys(&self, section: &str, name: &str) -> Vec<(String, String)> {
        let (root, _) = groups::expand(self.root());
        let table = root.table(section).and_then(|entities| entities.table(name));
        let entries = table.into_iter().flat_map(|table| &table.entries);
        let stated =
            entries.filter(|entry| !entry.node.location.is_default() || entry.key == "lan");
        stated.map(|entry| (entry.key.clone(), entry.node.to_toml())).collect()
    }

    /// Returns the option that adds `name` to `section` as a copy of `model`, without the keys
    /// `omitted`.
    pub(crate) fn copy_option(
        &self,
        section: &str,
        model: &str,
        name: &str,
        omitted: &[&str],
    ) -> String {
        let keys = self.entity_keys(section, model).into_iter();
        let keys = keys.filter(|(key, _)| !omitted.contains(&key.as_str()));
        // Single quotes survive inside the double quotes that every shell accepts.
        let keys: Vec<_> =
            keys.map(|(key, value)| format!("{key}={}", value.replace('"', "'"))).collect();
        format!("{section}.{name}={{{}}}", keys.join(","))
    }

    /// Returns the option that adds `names` to the list at `path`, which starts at the root. The
    /// names of groups stay in the list.
    pub(crate) fn append_option(&self, path: &str, names: &[impl AsRef<str>]) -> String {
        let mut items = self.list_items(path);
        items.extend(names.iter().map(|name| format!("'{}'", name.as_ref())));
        format!("{path}=[{}]", items.join(","))
    }

    /// Returns the option that takes `name` out of the list at `path`.
    pub(crate) fn removal_option(&self, path: &str, name: &str) -> String {
        let mut items = self.list_items(path);
        items.retain(|item| item.trim_matches('\'') != name);
        format!("{path}=[{}]", items.join(","))
    }

    fn list_items(&self, path: &str) -> Vec<String> {
        let mut keys = path.split('.');
        let list_key = keys.next_back().unwrap_or_default();
        let list = keys.try_fold(self.root(), Table::table).and_then(|table| table.get(list_key));
        let mut items = Vec::new();
        if let Some(Value::List(nodes)) = list.map(|node| &node.value) {
            items.extend(
                nodes
                    .iter()
                    .filter(|node| node.location != SourceLocation::Default)
                    .map(Node::to_toml),
            );
        } else {
            items.extend(list.map(Node::to_toml));
        }
        items.iter().map(|item| item.replace('"', "'")).collect()
    }

    /// Returns the fewest tables of `section` in which a key must be set for the entities `names`.
    pub(crate) fn tables_for(&self, section: &str, names: &[String]) -> Vec<String> {
        let entities = self.root().table(section).map_or(&[][..], |entities| &entities.entries);
        let mut tables = Vec::new();
        for name in names {
            let mut table = name;
            if let Some(group) = groups::group_of(entities, name)
                && entities.iter().all(|entity| entity.key != *name)
                && (1..=groups::group_size(&group.node).unwrap_or(0))
                    .all(|number| names.contains(&groups::member_name(&group.key, number)))
            {
                table = &group.key;
            }
            if !tables.contains(table) {
                tables.push(table.clone());
            }
        }
        tables
    }

    /// Returns `name`, with a number appended if an entity already has that name.
    pub(crate) fn unused_name(&self, name: &str) -> String {
        let is_taken = |name: &str| {
            let mut declared =
                EntityKind::ALL.into_iter().flat_map(|kind| declared_names(self.root(), kind));
            declared.any(|(declared, _)| declared == name)
        };
        let mut unused = name.to_owned();
        let mut number = 1;
        while is_taken(&unused) {
            number += 1;
            unused = format!("{name}-{number}");
        }
        unused
    }
}
