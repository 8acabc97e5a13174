//! Rewrites the short ways to say two things in `[[traffic]]`: the name of a server for its clients, and
//! `pages` for a document type of that length.

use super::defaults::{self, ORDINARY_PAGES, entities_mut};
use crate::scenario::limits;
use crate::scenario::syntax::entity_tables::named_tables;
use crate::scenario::syntax::error::{ScenarioError, ScenarioSource, SourceLocation};
use crate::scenario::syntax::groups;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::tree::{Node, Table, Value};

const ENDPOINT_KEYS: [&str; 2] = ["from", "to"];

/// Returns whether the `from` or `to` of any traffic names a server or a group of servers.
pub(super) fn has_server_as_endpoint(root: &Table) -> bool {
    let traffic = root.tables(EntityKind::Traffic.key());
    let mut values =
        traffic.flat_map(|table| ENDPOINT_KEYS.iter().filter_map(|key| table.get(key)));
    let is_server = |name: &&str| defaults::has_entity(root, EntityKind::Server, name);
    values.any(|node| defaults::names_in(&node.value).iter().any(is_server))
}

/// Replaces each server in `from` and `to` with the clients whose first server it is. A server without
/// such clients stays, and is an error when it is read.
pub(in crate::scenario) fn replace_servers_with_clients(
    root: &mut Table,
    source: &ScenarioSource,
) -> Result<(), ScenarioError> {
    if !has_server_as_endpoint(root) {
        return Ok(());
    }
    limits::check_groups(root, source)?;
    let (expanded, _) = groups::expand(root);
    let declared = root.clone();
    for traffic in root.tables_mut(EntityKind::Traffic.key()) {
        for entry in traffic.entries.iter_mut().filter(|entry| ENDPOINT_KEYS.contains(&&*entry.key))
        {
            let items = match &entry.node.value {
                Value::List(items) => &items[..],
                _ => std::slice::from_ref(&entry.node),
            };
            let mut replaced = Vec::new();
            let mut has_server = false;
            for item in items {
                let clients = clients_of(item, &declared, &expanded);
                has_server |= !clients.is_empty();
                replaced.extend(if clients.is_empty() { vec![item.clone()] } else { clients });
            }
            if has_server {
                entry.node.value = Value::List(replaced);
            }
        }
    }
    Ok(())
}

/// Returns the names of the clients whose first server is the one that `server` names, or is in that group.
fn clients_of(server: &Node, declared: &Table, expanded: &Table) -> Vec<Node> {
    let Value::Text(name) = &server.value else { return Vec::new() };
    let servers = groups::members(declared, EntityKind::Server, name);
    let mut clients = Vec::new();
    for (client, table) in named_tables(expanded, EntityKind::Client) {
        let first_server = table.get("server").and_then(|node| defaults::first_name(&node.value));
        if servers.iter().any(|server| Some(server.as_str()) == first_server) {
            clients.push(Node {
                value: Value::Text(client.to_owned()),
                location: server.location.clone(),
            });
        }
    }
    clients
}

/// Gives a document type that has only a `count` ordinary pages. Then replaces the `pages` of each traffic
/// source with such a type, unless the source names its documents or replays a log.
pub(in crate::scenario) fn add_documents_for_pages(root: &mut Table) {
    let mut counts = Vec::new();
    for (index, traffic) in root.tables_mut(EntityKind::Traffic.key()).enumerate() {
        let is_stated =
            |key: &&str| traffic.get(key).is_some_and(|it| it.location != SourceLocation::Default);
        if !["documents", "log"].iter().any(is_stated) {
            let entries = traffic.entries.extract_if(.., |entry| entry.key == "pages");
            counts.extend(entries.map(|entry| (index, entry.node)));
        }
    }
    for (index, count) in counts {
        let name =
            defaults::add_entity(root, EntityKind::Document, &format!("document{}", index + 1));
        let documents = root.existing_table_mut(EntityKind::Document.key());
        if let Some(document) = documents.and_then(|documents| documents.existing_table_mut(&name))
        {
            document.set("count", count);
        }
        if let Some(traffic) = root.tables_mut(EntityKind::Traffic.key()).nth(index) {
            traffic.set(
                "documents",
                Node { value: Value::Text(name), location: SourceLocation::Default },
            );
        }
    }
    for document in entities_mut(root, EntityKind::Document) {
        if document.get("count").is_some() && document.get("pages").is_none() {
            document.set("pages", Node::parse_default(ORDINARY_PAGES));
        }
    }
}
