//! Fills in what a minimal scenario omits: a LAN, clients, a remote fax machine
//! (facsimile), a document type, and the senders and recipients of traffic.
//!
//! The defaults are added to the parsed TOML tree with the origin "default", so that
//! `faxsim explain` shows them and `--set` can override them. A value is filled in only if its
//! absence would be an error. A table with the name of a default entity merges into that entity, as
//! `--set` does.
//!
//! An entity is a named item such as a server or a LAN. A group is a table with a `count` key; it
//! stands for that many numbered entities, its members.

use super::redundancy::ASSUME_REDUNDANT_KEY;
use super::standby::is_standby_table;
use crate::base::ordering::{CompactMap, CompactSet, StableSort as _};
use crate::scenario::syntax::error::SourceLocation;
use crate::scenario::syntax::groups::{self, COUNT_KEY};
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::names::declared_names;
use crate::scenario::syntax::tree::{Entry, Node, Table, Value};

const LAN_NAME: &str = "lan";
/// The name of the default client. With several servers, each gets a client with this suffix,
/// as in `server1-clients`.
const CLIENTS_NAME: &str = "clients";
const REMOTE_NAME: &str = "remote";
/// The keys and TOML values of the default remote fax machine, whatever the `equipment`. It has enough
/// lines for any number of calls, and the minimum capabilities of a modern machine.
const REMOTE_KEYS: [(&str, &str); 4] =
    [("modem", r#""14400 V.17""#), ("ecm", "true"), ("coding", r#""MMR""#), ("lines", "10000")];
const DOCUMENT_NAME: &str = "letter";
/// The page types of the default document: ITU-T test charts with sparse, typical and dense content.
pub(super) const ORDINARY_PAGES: &str = r#"["itu1", "itu4", "itu5"]"#;
const ORDINARY_PAGE_COUNT: &str = "{ geometric = 2 }";

/// Adds a default entity of each kind that the scenario needs but does not define. Runs before the
/// command-line overrides are applied.
pub(in crate::scenario) fn add_missing_entities(root: &mut Table) {
    let has_none = |root: &Table, kind: EntityKind| declared_names(root, kind).is_empty();
    let is_on_default_lan = |server: &Table| {
        server.get("lan").is_none_or(|lan| first_name(&lan.value) == Some(LAN_NAME))
    };
    if has_none(root, EntityKind::Lan)
        && entities(root, EntityKind::Server).any(|(_, it)| is_on_default_lan(it))
    {
        add_entity(root, EntityKind::Lan, LAN_NAME);
    }
    // Traffic with a `log` needs no `from`, `to` or `documents` key, so it is skipped.
    let any_traffic_lacks = |key: &str| {
        let mut traffic =
            root.tables(EntityKind::Traffic.key()).filter(|it| it.get("log").is_none());
        traffic.any(|it| it.get(key).is_none())
    };
    let lacks_endpoints = any_traffic_lacks("from") || any_traffic_lacks("to");
    let lacks_documents = any_traffic_lacks("documents");
    // A reference to a default entity by name also causes it to be added.
    let refers_to = |keys: &[&str], predicate: fn(&str) -> bool| {
        let traffic = root.tables(EntityKind::Traffic.key()).collect::<Vec<_>>();
        let mut values = traffic.iter().flat_map(|it| keys.iter().filter_map(|key| it.get(key)));
        values.any(|node| names_in(&node.value).into_iter().any(predicate))
    };
    let endpoint_keys = ["from", "to"];
    let uses_clients = refers_to(&endpoint_keys, |name| name.ends_with(CLIENTS_NAME))
        || super::shorthands::has_server_as_endpoint(root);
    let uses_facsimile = refers_to(&endpoint_keys, |name| name == REMOTE_NAME);
    let uses_document = refers_to(&["documents"], |name| name == DOCUMENT_NAME);
    if (lacks_endpoints || uses_clients) && has_none(root, EntityKind::Client) {
        add_clients(root);
    } else {
        merge_default_clients(root);
    }
    if (lacks_endpoints || uses_facsimile) && has_none(root, EntityKind::Facsimile) {
        add_entity(root, EntityKind::Facsimile, REMOTE_NAME);
    }
    if (lacks_documents || uses_document) && has_none(root, EntityKind::Document) {
        add_entity(root, EntityKind::Document, DOCUMENT_NAME);
    }
}

/// Returns the names of the default clients or facsimiles, adding them if necessary. They stand
/// in for senders and recipients that appear in a log but are not defined in the scenario.
pub(in crate::scenario) fn ensure_stand_ins(root: &mut Table, kind: EntityKind) -> Value {
    let default_names = |root: &Table| {
        let defaults = entities(root, kind).filter(|(name, entity)| is_default(kind, name, entity));
        defaults.map(|(name, _)| name.to_owned()).collect::<Vec<_>>()
    };
    if default_names(root).is_empty() {
        if kind == EntityKind::Client {
            add_clients(root);
        } else {
            add_entity(root, kind, REMOTE_NAME);
        }
    }
    let node = |name: String| Node { value: Value::Text(name), location: SourceLocation::Default };
    Value::List(default_names(root).into_iter().map(node).collect())
}

/// Returns whether `entity` is a default one, or a table that merges into a default one.
fn is_default(kind: EntityKind, name: &str, entity: &Table) -> bool {
    let has_default_name = match kind {
        EntityKind::Facsimile => name == REMOTE_NAME,
        EntityKind::Document => name == DOCUMENT_NAME,
        EntityKind::Client => {
            name.ends_with(CLIENTS_NAME)
                && entity.get("server").is_some_and(|it| it.location == SourceLocation::Default)
        }
        _ => false,
    };
    has_default_name || entity.location == SourceLocation::Default
}

/// Returns the tables of the default entities of `kind`.
pub(super) fn default_entities_mut(root: &mut Table, kind: EntityKind) -> Vec<&mut Table> {
    let mut tables = Vec::new();
    for entry in root.existing_table_mut(kind.key()).into_iter().flat_map(|it| &mut it.entries) {
        if let Value::Table(table) = &mut entry.node.value
            && is_default(kind, &entry.key, table)
        {
            tables.push(table);
        }
    }
    tables
}

/// Gives the default remote fax machine and the default document the keys that they do not set. Runs
/// after the overrides are applied.
pub(in crate::scenario) fn complete_default_entities(root: &mut Table) {
    for remote in default_entities_mut(root, EntityKind::Facsimile) {
        apply_preset(remote, &REMOTE_KEYS, &SourceLocation::Default);
    }
    let ordinary_pages = Node::parse_default(ORDINARY_PAGES).to_toml();
    for document in default_entities_mut(root, EntityKind::Document) {
        apply_preset(document, &[("pages", ORDINARY_PAGES)], &SourceLocation::Default);
        // A list of other pages is the document itself, not a set to draw from.
        if document.get("pages").is_some_and(|pages| pages.to_toml() == ordinary_pages) {
            apply_preset(document, &[("count", ORDINARY_PAGE_COUNT)], &SourceLocation::Default);
        }
    }
}

/// Returns `root` without the values that follow from its other keys, so that they follow again when its text
/// is changed and read. The `lan` of a part stays, because it has no default once there are other LANs.
pub(in crate::scenario) fn without_derived_values(root: &Table) -> Table {
    let is_of_era = |entry: &Entry| entry.node.location == SourceLocation::Equipment;
    let mut root = root.clone();
    root.entries.retain(|entry| !is_of_era(entry));
    for kind in [EntityKind::Facsimile, EntityKind::Bridge] {
        entities_mut(&mut root, kind).for_each(|part| part.entries.retain(|it| !is_of_era(it)));
    }
    for kind in [EntityKind::Server, EntityKind::Trunk, EntityKind::Lan] {
        for part in entities_mut(&mut root, kind) {
            part.entries.retain(|entry| !entry.node.location.is_default() || entry.key == "lan");
        }
    }
    root
}

/// Adds to `table` those keys of `preset` that it does not set. Their values are TOML.
pub(crate) fn apply_preset(table: &mut Table, preset: &[(&str, &str)], origin: &SourceLocation) {
    for (key, value) in preset {
        if table.get(key).is_none() {
            table.set(
                key,
                Node { value: Node::parse_default(value).value, location: origin.clone() },
            );
        }
    }
}

/// Returns the name of the only document, adding the default document if there is none. Returns
/// `None` if there are several.
pub(in crate::scenario) fn ensure_sole_document(root: &mut Table) -> Option<Value> {
    if declared_names(root, EntityKind::Document).is_empty() {
        add_entity(root, EntityKind::Document, DOCUMENT_NAME);
    }
    sole_name(root, EntityKind::Document)
}

/// Returns whether an entity of `kind`, or a member of a group of that kind, is called `name`.
pub(in crate::scenario) fn has_entity(root: &Table, kind: EntityKind, name: &str) -> bool {
    let entries = root.table(kind.key()).map_or(&[][..], |entities| &entities.entries);
    entries.iter().any(|entry| entry.key == name) || groups::is_member(entries, name)
}

/// Removes the default clients of servers that an override has made standbys.
pub(in crate::scenario) fn remove_clients_of_standbys(root: &mut Table) {
    let standbys = standby_names(root);
    let Some(clients) = root.existing_table_mut(EntityKind::Client.key()) else { return };
    clients.entries.retain(|entry| {
        let Value::Table(client) = &entry.node.value else { return true };
        let server = client.get("server").and_then(|node| first_name(&node.value));
        client.location != SourceLocation::Default
            || standbys.iter().all(|standby| Some(standby.as_str()) != server)
    });
}

/// Adds the default LAN to `assume-redundant`: a file with no other LAN is not about its network.
pub(in crate::scenario) fn assume_default_lan_redundant(root: &mut Table) {
    let lans: Vec<_> = entities(root, EntityKind::Lan).collect();
    let is_default_lan = |(name, lan): &&(&str, &Table)| {
        let is_only_lan = lans.len() == 1 && lan.get(COUNT_KEY).is_none();
        lan.location == SourceLocation::Default || is_only_lan && *name == LAN_NAME
    };
    let Some((name, _)) = lans.iter().find(is_default_lan) else { return };
    let name = (*name).to_owned();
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

/// Returns the name of each default client with that of its server. Standbys have none.
fn default_clients(root: &Table) -> Vec<(String, String)> {
    let servers: Vec<_> = entities(root, EntityKind::Server).collect();
    let mut clients = Vec::new();
    for (server, _) in servers.iter().filter(|(_, server)| !is_standby_table(server)) {
        let name = match servers.len() {
            1 => CLIENTS_NAME.to_owned(),
            _ => format!("{server}-{CLIENTS_NAME}"),
        };
        clients.push((name, (*server).to_owned()));
    }
    clients
}

fn add_clients(root: &mut Table) {
    for (name, server) in default_clients(root) {
        let name = add_entity(root, EntityKind::Client, &name);
        set_default_server(root, &name, server);
    }
}

fn set_default_server(root: &mut Table, client: &str, server: String) {
    let clients = root.existing_table_mut(EntityKind::Client.key());
    if let Some(client) = clients.and_then(|clients| clients.existing_table_mut(client)) {
        set_if_absent(client, "server", Some(&Value::Text(server)));
    }
}

/// Adds the other default clients, if the file's clients only change some of them. Tables that all
/// state both `server` and `lan` are a complete list of clients, as in a proposal.
fn merge_default_clients(root: &mut Table) {
    let defaults = default_clients(root);
    let position = |name: &str| defaults.iter().position(|(default, _)| default == name);
    let is_complete =
        |client: &Table| client.get("server").is_some() && client.get("lan").is_some();
    if entities(root, EntityKind::Client).any(|(name, _)| position(name).is_none())
        || entities(root, EntityKind::Client).all(|(_, client)| is_complete(client))
    {
        return;
    }
    for (name, server) in &defaults {
        if !has_entity(root, EntityKind::Client, name) {
            add_entity(root, EntityKind::Client, name);
        }
        set_default_server(root, name, server.clone());
    }
    if let Some(clients) = root.existing_table_mut(EntityKind::Client.key()) {
        clients.entries.stable_sort_by_key(|entry| position(&entry.key).unwrap_or(usize::MAX));
    }
}

/// Adds an entity without keys. If `name` is taken, a numeric suffix is appended. Returns the name that
/// the entity has got.
pub(super) fn add_entity(root: &mut Table, kind: EntityKind, name: &str) -> String {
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
        entities.set(&unique_name, Node::parse_default("{}"));
    }
    unique_name
}

/// Adds the keys of servers, clients and facsimiles that can be inferred from the rest of the file.
/// Runs after the overrides are applied and group members have inherited their group's keys.
pub(in crate::scenario) fn infer_part_keys(root: &mut Table) {
    let only_lan = sole_name(root, EntityKind::Lan);
    entities_mut(root, EntityKind::Server)
        .for_each(|server| set_if_absent(server, "lan", only_lan.as_ref()));
    infer_client_keys(root);
    entities_mut(root, EntityKind::Facsimile).for_each(infer_facsimile_keys);
}

/// Defaults `lines` to one, and `coding` to the best that the machine's `ecm` allows.
fn infer_facsimile_keys(facsimile: &mut Table) {
    apply_preset(facsimile, &[("lines", "1"), ("coding", r#""MMR""#)], &SourceLocation::Default);
    if matches!(facsimile.get("ecm").map(|node| &node.value), Some(Value::Boolean(false)))
        && facsimile.get("coding").is_some_and(|coding| coding.location == SourceLocation::Default)
    {
        facsimile.set("coding", Node::parse_default(r#""MH""#));
    }
}

/// Defaults each client's `server` to the only server, and its `lan` to the LAN of its server.
fn infer_client_keys(root: &mut Table) {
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
    // A default client for a group of servers becomes a group of the same size.
    let default_clients = default_clients(root);
    for entry in
        root.existing_table_mut(EntityKind::Client.key()).into_iter().flat_map(|it| &mut it.entries)
    {
        if let Value::Table(client) = &mut entry.node.value
            && (client.location == SourceLocation::Default
                || default_clients.iter().any(|(name, _)| *name == entry.key))
            && let Some(server) = client.get("server").and_then(|it| first_name(&it.value))
            && let Some((_, count)) = lan_and_count_by_server.get(server)
        {
            set_if_absent(client, COUNT_KEY, count.as_ref());
        }
    }
    for client in entities_mut(root, EntityKind::Client) {
        let is_client_group = client.get(COUNT_KEY).is_some();
        // If the only server is a group, it is the default only for a group of clients. For a
        // single client, it would be unclear which member is meant.
        if is_client_group || lan_and_count_by_server.values().all(|(_, count)| count.is_none()) {
            set_if_absent(client, "server", only_server.as_ref());
        }
        let server = client.get("server").and_then(|server| first_name(&server.value));
        let Some(server) = server else { continue };
        if let Some(lans) = listed_lans_of(&server_entries, server) {
            set_if_absent(client, "lan", Some(&lans));
            continue;
        }
        if let Some(Entry { key: group, .. }) = groups::group_of(&server_entries, server) {
            // The server is a member of a server group. If that group's `lan` is a group of LANs,
            // use the LAN with the server's member number.
            let number = &server[group.len()..];
            let lan =
                lan_and_count_by_server.get(group).and_then(|(lan, _)| first_name(lan.as_ref()?));
            let is_lan_group = |lan: &&str| lan_groups.contains(*lan);
            let member_lan = lan.filter(is_lan_group).map(|lan| format!("{lan}{number}"));
            let lan_name = member_lan.or_else(|| lan.map(str::to_owned));
            set_if_absent(client, "lan", lan_name.map(Value::Text).as_ref());
            continue;
        }
        let Some((lan, count)) = lan_and_count_by_server.get(server) else {
            // With any LAN, the reader gets as far as the unknown server, and reports that.
            set_if_absent(client, "lan", any_lan.as_ref());
            continue;
        };
        // If `lan` is a group of LANs, client n would be put on LAN n. That is certain to be its
        // server's LAN only if the client group and the server group have the same size.
        let is_lan_group =
            lan.as_ref().and_then(first_name).is_some_and(|lan| lan_groups.contains(lan));
        let is_same_size = match (value_of(client, COUNT_KEY), count) {
            (Some(Value::Integer(client_count)), Some(Value::Integer(server_count))) => {
                client_count == *server_count
            }
            _ => false,
        };
        if is_same_size || !is_lan_group {
            set_if_absent(client, "lan", lan.as_ref());
        }
    }
}

/// If `server` is a group with a list of LANs, returns the LAN of each member. If it is a member of such a group,
/// returns its own.
fn listed_lans_of(servers: &[Entry], server: &str) -> Option<Value> {
    let own = servers.iter().find(|entry| entry.key == server);
    let group = groups::group_of(servers, server).or(own)?;
    let lan_of = |entry: &'_ Entry| match &entry.node.value {
        Value::Table(table) => table.get("lan").cloned(),
        _ => None,
    };
    let listed = lan_of(group).filter(|lans| matches!(lans.value, Value::List(_)))?;
    let mut lans = Vec::new();
    for number in 1..=groups::group_size(&group.node)? {
        let name = groups::member_name(&group.key, number);
        let stated = servers.iter().find(|entry| entry.key == name).and_then(lan_of);
        let lan = groups::item_for_member(stated.as_ref().unwrap_or(&listed), number);
        if name == server {
            return Some(lan.value.clone());
        }
        lans.push(lan.clone());
    }
    Some(Value::List(lans))
}

/// Defaults `documents` to the only document type, `from` to all clients and `to` to all
/// facsimiles. If `from` names a facsimile or `to` names a client, the traffic is taken to be
/// incoming, and the defaults of `from` and `to` are swapped.
pub(in crate::scenario) fn infer_traffic_keys(root: &mut Table) {
    let only_document = sole_name(root, EntityKind::Document);
    let [clients, facsimiles] =
        [EntityKind::Client, EntityKind::Facsimile].map(|kind| EndpointSet::new(root, kind));
    for traffic in root.tables_mut(EntityKind::Traffic.key()).filter(|it| it.get("log").is_none()) {
        set_if_absent(traffic, "documents", only_document.as_ref());
        let first_in = |key: &str| traffic.get(key).and_then(|node| first_name(&node.value));
        let is_incoming = first_in("from").is_some_and(|from| facsimiles.contains(from))
            || first_in("to").is_some_and(|to| clients.contains(to));
        let is_plain_send = first_in("service").is_none_or(|service| service == "send");
        let (from, to) =
            if is_incoming { (&facsimiles, &clients) } else { (&clients, &facsimiles) };
        set_if_absent(traffic, "from", from.names.as_ref());
        // Only the `send` service has default recipients. Those of a broadcast, a circulation (a
        // fax passed to each recipient in turn) or a bulletin board cannot be inferred.
        if is_plain_send {
            set_if_absent(traffic, "to", to.names.as_ref());
        }
    }
}

/// All clients or all facsimiles of a scenario.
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
