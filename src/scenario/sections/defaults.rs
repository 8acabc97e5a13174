//! Fills in what a minimal scenario omits: a LAN, client PCs (terminals), a remote fax machine
//! (facsimile), a document type, and the senders and recipients of traffic.
//!
//! The defaults are added to the parsed TOML tree with the origin "default", so that
//! `faxsim explain` shows them and `--set` can override them. A value is filled in only if its
//! absence would be an error.
//!
//! An entity is a named item such as a server or a LAN. A group is a table with a `count` key; it
//! stands for that many numbered entities, its members.

use super::redundancy::ASSUME_REDUNDANT_KEY;
use super::standby::is_standby_table;
use crate::ordering::{CompactMap, CompactSet};
use crate::scenario::syntax::error::SourceLocation;
use crate::scenario::syntax::groups::{self, COUNT_KEY};
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::names::declared_names;
use crate::scenario::syntax::tree::{Entry, Node, Table, Value, quote_string};

/// Name and TOML table of the default LAN.
const DEFAULT_LAN: (&str, &str) = ("lan", "{}");
/// The name of the default terminal. With several servers, each gets a terminal with this suffix,
/// as in `server1-clients`.
const CLIENTS_NAME: &str = "clients";
/// Name and TOML table of the default remote fax machine. It has enough lines for any number of
/// calls, and the minimum capabilities of a modern machine.
const DEFAULT_FACSIMILE: (&str, &str) =
    ("remote", r#"{ modem = "14400 V.17", ecm = true, coding = "MMR", lines = 10000 }"#);
/// Name and TOML table of the default document: ITU-T test charts with sparse, typical and dense
/// content.
const DEFAULT_DOCUMENT: (&str, &str) =
    ("letter", r#"{ pages = ["itu1", "itu4", "itu5"], count = { geometric = 2 } }"#);

/// The page types of [`DEFAULT_DOCUMENT`].
pub(super) const ORDINARY_PAGES: &str = r#"["itu1", "itu4", "itu5"]"#;

/// Adds a default entity of each kind that the scenario needs but does not define. Runs before the
/// command-line overrides are applied.
pub(in crate::scenario) fn add_missing_entities(root: &mut Table) {
    let has_none = |root: &Table, kind: EntityKind| declared_names(root, kind).is_empty();
    let is_on_default_lan = |server: &Table| {
        server.get("lan").is_none_or(|lan| first_name(&lan.value) == Some(DEFAULT_LAN.0))
    };
    if has_none(root, EntityKind::Lan)
        && entities(root, EntityKind::Server).any(|(_, it)| is_on_default_lan(it))
    {
        add_entity(root, EntityKind::Lan, DEFAULT_LAN.0, DEFAULT_LAN.1);
    }
    // Traffic with a `log` needs no `from`, `to` or `documents` key, so it is skipped.
    let any_traffic_lacks = |key: &str| {
        let mut traffic =
            root.tables(EntityKind::Traffic.key()).filter(|it| it.get("log").is_none());
        traffic.any(|it| it.get(key).is_none())
    };
    let (lacks_endpoints, lacks_documents) =
        (any_traffic_lacks("from") || any_traffic_lacks("to"), any_traffic_lacks("documents"));
    // A reference to a default entity by name also causes it to be added.
    let refers_to = |keys: &[&str], predicate: fn(&str) -> bool| {
        let traffic = root.tables(EntityKind::Traffic.key()).collect::<Vec<_>>();
        let mut values = traffic.iter().flat_map(|it| keys.iter().filter_map(|key| it.get(key)));
        values.any(|node| names_in(&node.value).into_iter().any(predicate))
    };
    let endpoint_keys = ["from", "to"];
    let uses_clients = refers_to(&endpoint_keys, |name| name.ends_with(CLIENTS_NAME))
        || super::shorthands::has_server_as_endpoint(root);
    let uses_facsimile = refers_to(&endpoint_keys, |name| name == DEFAULT_FACSIMILE.0);
    let uses_document = refers_to(&["documents"], |name| name == DEFAULT_DOCUMENT.0);
    if (lacks_endpoints || uses_clients) && has_none(root, EntityKind::Terminal) {
        add_clients(root);
    }
    if (lacks_endpoints || uses_facsimile) && has_none(root, EntityKind::Facsimile) {
        add_entity(root, EntityKind::Facsimile, DEFAULT_FACSIMILE.0, DEFAULT_FACSIMILE.1);
    }
    if (lacks_documents || uses_document) && has_none(root, EntityKind::Document) {
        add_entity(root, EntityKind::Document, DEFAULT_DOCUMENT.0, DEFAULT_DOCUMENT.1);
    }
}

/// Returns the names of the default terminals or facsimiles, adding them if necessary. They stand
/// in for senders and recipients that appear in a log but are not defined in the scenario.
pub(in crate::scenario) fn ensure_stand_ins(root: &mut Table, kind: EntityKind) -> Value {
    let default_names = |root: &Table| {
        let defaults =
            entities(root, kind).filter(|(_, entity)| entity.location == SourceLocation::Default);
        defaults.map(|(name, _)| name.to_owned()).collect::<Vec<_>>()
    };
    if default_names(root).is_empty() {
        if kind == EntityKind::Terminal {
            add_clients(root);
        } else {
            add_entity(root, kind, DEFAULT_FACSIMILE.0, DEFAULT_FACSIMILE.1);
        }
    }
    let node = |name: String| Node { value: Value::Text(name), location: SourceLocation::Default };
    Value::List(default_names(root).into_iter().map(node).collect())
}

/// Returns the name of the only document, adding the default document if there is none. Returns
/// `None` if there are several.
pub(in crate::scenario) fn ensure_sole_document(root: &mut Table) -> Option<Value> {
    if declared_names(root, EntityKind::Document).is_empty() {
        add_entity(root, EntityKind::Document, DEFAULT_DOCUMENT.0, DEFAULT_DOCUMENT.1);
    }
    sole_name(root, EntityKind::Document)
}

/// Returns whether an entity of `kind`, or a member of a group of that kind, is called `name`.
pub(in crate::scenario) fn has_entity(root: &Table, kind: EntityKind, name: &str) -> bool {
    let entries = root.table(kind.key()).map_or(&[][..], |entities| &entities.entries);
    entries.iter().any(|entry| entry.key == name) || groups::is_member(entries, name)
}

/// Removes the default terminals of servers that an override has made standbys.
pub(in crate::scenario) fn remove_clients_of_standbys(root: &mut Table) {
    let standbys = standby_names(root);
    let Some(terminals) = root.existing_table_mut(EntityKind::Terminal.key()) else { return };
    terminals.entries.retain(|entry| {
        let Value::Table(terminal) = &entry.node.value else { return true };
        let server = terminal.get("server").and_then(|node| first_name(&node.value));
        terminal.location != SourceLocation::Default
            || standbys.iter().all(|standby| Some(standby.as_str()) != server)
    });
}

/// Adds the default LAN to `assume-redundant`: a file that declares no LAN is not about its network.
pub(in crate::scenario) fn assume_default_lan_redundant(root: &mut Table) {
    let mut lans = root.table(EntityKind::Lan.key()).into_iter().flat_map(|lans| &lans.entries);
    let Some(lan) = lans.find(|lan| lan.location == SourceLocation::Default) else { return };
    let name = lan.key.clone();
    let item = Node { value: Value::Text(name.clone()), location: SourceLocation::Default };
    let Some(entry) = root.entries.iter_mut().find(|entry| entry.key == ASSUME_REDUNDANT_KEY)
    else {
        let node = Node { value: Value::List(vec![item]), location: SourceLocation::Default };
        let key = ASSUME_REDUNDANT_KEY.to_owned();
        return root.entries.push(Entry { key, location: SourceLocation::Default, node });
    };
    if !names_in(&entry.node.value).contains(&name.as_str())
        && let Value::List(items) = &mut entry.node.value
    {
        items.push(item);
    }
}

fn standby_names(root: &Table) -> Vec<String> {
    let standbys = entities(root, EntityKind::Server).filter(|(_, it)| is_standby_table(it));
    standbys.map(|(name, _)| name.to_owned()).collect()
}

/// Adds one terminal for each server that is not a standby.
fn add_clients(root: &mut Table) {
    let servers: Vec<_> =
        entities(root, EntityKind::Server).map(|(name, _)| name.to_owned()).collect();
    let standbys = standby_names(root);
    for server in servers.iter().filter(|server| !standbys.contains(server)) {
        let name = match servers.len() {
            1 => CLIENTS_NAME.to_owned(),
            _ => format!("{server}-{CLIENTS_NAME}"),
        };
        add_entity(
            root,
            EntityKind::Terminal,
            &name,
            &format!("{{ server = {} }}", quote_string(server)),
        );
    }
}

/// Adds an entity defined by `table_toml`. If `name` is taken, a numeric suffix is appended.
/// Returns the name that the entity has got.
pub(super) fn add_entity(
    root: &mut Table,
    kind: EntityKind,
    name: &str,
    table_toml: &str,
) -> String {
    let is_taken = |name: &str| {
        EntityKind::ALL
            .into_iter()
            .any(|kind| declared_names(root, kind).iter().any(|(it, _)| *it == name))
    };
    let mut unique_name = name.to_owned();
    let mut number = 2;
    while is_taken(&unique_name) {
        unique_name = format!("{name}-{number}");
        number += 1;
    }
    if let Some(entities) = root.table_or_insert(kind.key(), &SourceLocation::Default) {
        entities.set(&unique_name, Node::parse_default(table_toml));
    }
    unique_name
}

/// Adds the keys of servers and terminals that can be inferred from the rest of the file.
/// Runs after the overrides are applied and group members have inherited their group's keys.
pub(in crate::scenario) fn infer_part_keys(root: &mut Table) {
    let only_lan = sole_name(root, EntityKind::Lan);
    entities_mut(root, EntityKind::Server)
        .for_each(|server| set_if_absent(server, "lan", only_lan.as_ref()));
    infer_terminal_keys(root);
}

/// Defaults each terminal's `server` to the only server, and its `lan` to the LAN of its server.
fn infer_terminal_keys(root: &mut Table) {
    let value_of = |table: &Table, key: &str| table.get(key).map(|node| node.value.clone());
    let only_server = sole_name(root, EntityKind::Server);
    let lan_groups: CompactSet<_> = entities(root, EntityKind::Lan)
        .filter(|(_, lan)| lan.get(COUNT_KEY).is_some())
        .map(|(name, _)| name.to_owned())
        .collect();
    let lan_and_count_by_server: CompactMap<_, _> = entities(root, EntityKind::Server)
        .map(|(name, server)| {
            (name.to_owned(), (value_of(server, "lan"), value_of(server, COUNT_KEY)))
        })
        .collect();
    let any_lan = entities(root, EntityKind::Lan).next().map(|(name, _)| {
        let number = if lan_groups.contains(name) { "1" } else { "" };
        Value::Text(format!("{name}{number}"))
    });
    let server_entries =
        root.table(EntityKind::Server.key()).map_or_else(Vec::new, |it| it.entries.clone());
    for terminal in entities_mut(root, EntityKind::Terminal) {
        let is_terminal_group = terminal.get(COUNT_KEY).is_some();
        // If the only server is a group, it is the default only for a group of terminals. For a
        // single terminal, it would be unclear which member is meant.
        if is_terminal_group || lan_and_count_by_server.values().all(|(_, count)| count.is_none()) {
            set_if_absent(terminal, "server", only_server.as_ref());
        }
        let server = terminal.get("server").and_then(|server| first_name(&server.value));
        let Some(server) = server else { continue };
        if let Some(Entry { key: group, .. }) = groups::group_of(&server_entries, server) {
            // The server is a member of a server group. If that group's `lan` is a group of LANs,
            // use the LAN with the server's member number.
            let number = &server[group.len()..];
            let lan =
                lan_and_count_by_server.get(group).and_then(|(lan, _)| first_name(lan.as_ref()?));
            let is_lan_group = |lan: &&str| lan_groups.contains(*lan);
            let member_lan = lan.filter(is_lan_group).map(|lan| format!("{lan}{number}"));
            let lan_name = member_lan.or_else(|| lan.map(str::to_owned));
            set_if_absent(terminal, "lan", lan_name.map(Value::Text).as_ref());
            continue;
        }
        let Some((lan, count)) = lan_and_count_by_server.get(server) else {
            // With any LAN, the reader gets as far as the unknown server, and reports that.
            set_if_absent(terminal, "lan", any_lan.as_ref());
            continue;
        };
        // A default terminal for a group of servers becomes a group of the same size.
        if terminal.location == SourceLocation::Default {
            set_if_absent(terminal, COUNT_KEY, count.as_ref());
        }
        // If `lan` is a group of LANs, terminal n would be put on LAN n. That is certain to be its
        // server's LAN only if the terminal group and the server group have the same size.
        let is_lan_group =
            lan.as_ref().and_then(first_name).is_some_and(|lan| lan_groups.contains(lan));
        let is_same_size = match (value_of(terminal, COUNT_KEY), count) {
            (Some(Value::Integer(terminal_count)), Some(Value::Integer(server_count))) => {
                terminal_count == *server_count
            }
            _ => false,
        };
        if is_same_size || !is_lan_group {
            set_if_absent(terminal, "lan", lan.as_ref());
        }
    }
}

/// Defaults `documents` to the only document type, `from` to all terminals and `to` to all
/// facsimiles. If `from` names a facsimile or `to` names a terminal, the traffic is taken to be
/// incoming, and the defaults of `from` and `to` are swapped.
pub(in crate::scenario) fn infer_traffic_keys(root: &mut Table) {
    let only_document = sole_name(root, EntityKind::Document);
    let [terminals, facsimiles] =
        [EntityKind::Terminal, EntityKind::Facsimile].map(|kind| EndpointSet::new(root, kind));
    for traffic in root.tables_mut(EntityKind::Traffic.key()).filter(|it| it.get("log").is_none()) {
        set_if_absent(traffic, "documents", only_document.as_ref());
        if traffic.get("xferfaxlog").is_some() {
            continue;
        }
        let first_in = |key: &str| traffic.get(key).and_then(|node| first_name(&node.value));
        let is_incoming = first_in("from").is_some_and(|from| facsimiles.contains(from))
            || first_in("to").is_some_and(|to| terminals.contains(to));
        let is_plain_send = first_in("service").is_none_or(|service| service == "send");
        let (from, to) =
            if is_incoming { (&facsimiles, &terminals) } else { (&terminals, &facsimiles) };
        set_if_absent(traffic, "from", from.names.as_ref());
        // Only the `send` service has default recipients. Those of a broadcast, a circulation (a
        // fax passed to each recipient in turn) or a bulletin board cannot be inferred.
        if is_plain_send {
            set_if_absent(traffic, "to", to.names.as_ref());
        }
    }
}

/// All terminals or all facsimiles of a scenario.
struct EndpointSet {
    entries: Vec<Entry>,
    /// The names of the endpoints, as a value for `from` or `to`. `None` if there are no endpoints.
    names: Option<Value>,
}

impl EndpointSet {
    fn new(root: &Table, kind: EntityKind) -> Self {
        let node = |(name, _): (&str, _)| Node {
            value: Value::Text(name.to_owned()),
            location: SourceLocation::Default,
        };
        let mut names: Vec<_> = entities(root, kind).map(node).collect();
        let names = match names.len() {
            0 | 1 => names.pop().map(|node| node.value),
            _ => Some(Value::List(names)),
        };
        let entries =
            root.table(kind.key()).map_or_else(Vec::new, |entities| entities.entries.clone());
        Self { entries, names }
    }

    fn contains(&self, name: &str) -> bool {
        self.entries.iter().any(|entry| entry.key == name) || groups::is_member(&self.entries, name)
    }
}

/// Sets `key` to `value` if the key is absent and `value` is `Some`.
fn set_if_absent(table: &mut Table, key: &str, value: Option<&Value>) {
    if let (None, Some(value)) = (table.get(key), value) {
        table.set(key, Node { value: value.clone(), location: SourceLocation::Default });
    }
}

/// Returns the entities of `kind` with their names. A group appears once; tables for its individual
/// members are skipped.
fn entities(root: &Table, kind: EntityKind) -> impl Iterator<Item = (&str, &Table)> {
    let entries = root.table(kind.key()).map_or(&[][..], |entities| &entities.entries);
    entries.iter().filter_map(move |entry| match &entry.node.value {
        Value::Table(table) if !groups::is_member(entries, &entry.key) => {
            Some((entry.key.as_str(), table))
        }
        _ => None,
    })
}

/// Returns the tables of all entities of `kind`, including those of individual group members.
pub(super) fn entities_mut(root: &mut Table, kind: EntityKind) -> impl Iterator<Item = &mut Table> {
    let entry = root.entries.iter_mut().find(|entry| entry.key == kind.key());
    let entries = match entry.map(|entry| &mut entry.node.value) {
        Some(Value::Table(entities)) => &mut entities.entries[..],
        _ => &mut [],
    };
    entries.iter_mut().filter_map(|entry| match &mut entry.node.value {
        Value::Table(table) => Some(table),
        _ => None,
    })
}

/// Returns the name of the entity of `kind`, if there is exactly one.
fn sole_name(root: &Table, kind: EntityKind) -> Option<Value> {
    let mut entities = entities(root, kind);
    let (name, _) = entities.next()?;
    entities.next().is_none().then(|| Value::Text(name.to_owned()))
}

/// Returns the names in a value: a string itself, the names in a list, or the keys of a table.
pub(super) fn names_in(value: &Value) -> Vec<&str> {
    match value {
        Value::Text(name) => vec![name],
        Value::List(nodes) => nodes.iter().flat_map(|node| names_in(&node.value)).collect(),
        Value::Table(table) => table.entries.iter().map(|entry| entry.key.as_str()).collect(),
        _ => Vec::new(),
    }
}

/// Returns a string value, or the first name in a list.
pub(super) fn first_name(value: &Value) -> Option<&str> {
    match value {
        Value::Text(name) => Some(name),
        Value::List(nodes) => first_name(&nodes.first()?.value),
        _ => None,
    }
}
