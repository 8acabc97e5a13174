//! What a short scenario leaves out: a LAN, clients, somebody to send to, a document, and who sends what to
//! whom. It becomes part of the tree, with the place "default", so that `explain` shows it and `--set` changes it.
//! Only what would be an error otherwise is filled in.

use std::collections::{BTreeMap, BTreeSet};

use super::groups::{self, COUNT};
use super::kind::Kind;
use super::names::names_of;
use super::problem::Place;
use super::tree::{Entry, Node, Table, Value, quoted};
use crate::ordering::CollectByInsertion as _;

/// The LAN of a scenario that has none.
const LAN: (&str, &str) = ("lan", "{}");
/// The clients of a server.
const CLIENTS: &str = "clients";
/// Who faxes come from and go to: as many as there are calls, with what machines of today negotiate at least.
const FACSIMILE: (&str, &str) =
    ("remote", r#"{ modem = "14400 V.17", ecm = true, coding = "MMR", lines = 10000 }"#);
/// What is sent: test charts with little, usual and much on them.
const DOCUMENT: (&str, &str) =
    ("letter", r#"{ pages = ["itu1", "itu4", "itu5"], count = { geometric = 2 } }"#);

/// Adds the parts that are needed and that a file has none of, before options change them.
pub(super) fn add_parts(root: &mut Table) {
    let has_none = |root: &Table, kind: Kind| names_of(root, kind).is_empty();
    let is_on_default =
        |server: &Table| server.get("lan").is_none_or(|lan| first_name(&lan.value) == Some(LAN.0));
    if has_none(root, Kind::Lan) && parts(root, Kind::Server).any(|(_, it)| is_on_default(it)) {
        add(root, Kind::Lan, LAN.0, LAN.1);
    }
    // The rows of a log say all this themselves.
    let lacks = |key: &str| {
        let mut traffic = root.tables(Kind::Traffic.key()).filter(|it| it.get("log").is_none());
        traffic.any(|it| it.get(key).is_none())
    };
    let (lacks_ends, lacks_documents) = (lacks("from") || lacks("to"), lacks("documents"));
    // Who names a part of a short scenario means that.
    let names = |keys: &[&str], is_it: fn(&str) -> bool| {
        let traffic = root.tables(Kind::Traffic.key()).collect::<Vec<_>>();
        let mut values = traffic.iter().flat_map(|it| keys.iter().filter_map(|key| it.get(key)));
        values.any(|node| names_in(&node.value).into_iter().any(is_it))
    };
    let ends = ["from", "to"];
    let names_clients = names(&ends, |name| name.ends_with(CLIENTS));
    let names_facsimile = names(&ends, |name| name == FACSIMILE.0);
    let names_document = names(&["documents"], |name| name == DOCUMENT.0);
    if (lacks_ends || names_clients) && has_none(root, Kind::Terminal) {
        add_clients(root);
    }
    if (lacks_ends || names_facsimile) && has_none(root, Kind::Facsimile) {
        add(root, Kind::Facsimile, FACSIMILE.0, FACSIMILE.1);
    }
    if (lacks_documents || names_document) && has_none(root, Kind::Document) {
        add(root, Kind::Document, DOCUMENT.0, DOCUMENT.1);
    }
}

/// Who stands in for senders and numbers called, or for numbers dialled and callers, that are no part of the scenario:
/// those that a short scenario has, which are added where they are not there yet.
pub(super) fn stand_ins(root: &mut Table, kind: Kind) -> Value {
    let of_default = |root: &Table| {
        let parts = parts(root, kind).filter(|(_, part)| part.place == Place::Default);
        parts.map(|(name, _)| name.to_owned()).collect::<Vec<_>>()
    };
    if of_default(root).is_empty() {
        if kind == Kind::Terminal {
            add_clients(root);
        } else {
            add(root, kind, FACSIMILE.0, FACSIMILE.1);
        }
    }
    let node = |name: String| Node { value: Value::Text(name), place: Place::Default };
    Value::List(of_default(root).into_iter().map(node).collect())
}

/// The only document, which is added where there is none.
pub(super) fn only_document(root: &mut Table) -> Option<Value> {
    if names_of(root, Kind::Document).is_empty() {
        add(root, Kind::Document, DOCUMENT.0, DOCUMENT.1);
    }
    only(root, Kind::Document)
}

/// Whether a part of this kind, or a member of a group, is called so.
pub(super) fn is_part(root: &Table, kind: Kind, name: &str) -> bool {
    let entries = root.table(kind.key()).map_or(&[][..], |parts| &parts.entries);
    entries.iter().any(|entry| entry.key == name) || groups::is_member(entries, name)
}

/// Adds the clients of each server.
fn add_clients(root: &mut Table) {
    let servers: Vec<_> = parts(root, Kind::Server).map(|(name, _)| name.to_owned()).collect();
    for server in &servers {
        let name = match servers.len() {
            1 => CLIENTS.to_owned(),
            _ => format!("{server}-{CLIENTS}"),
        };
        add(root, Kind::Terminal, &name, &format!("{{ server = {} }}", quoted(server)));
    }
}

/// Adds a part, under another name where something else has this one.
fn add(root: &mut Table, kind: Kind, name: &str, keys: &str) {
    let is_taken = |name: &str| {
        Kind::ALL.into_iter().any(|kind| names_of(root, kind).iter().any(|(it, _)| *it == name))
    };
    let mut free = name.to_owned();
    let mut number = 2;
    while is_taken(&free) {
        free = format!("{name}-{number}");
        number += 1;
    }
    if let Some(parts) = root.table_mut(kind.key(), &Place::Default) {
        parts.set(&free, Node::default(keys));
    }
}

/// Gives parts and traffic the keys that follow from the rest of the file, once options have changed it and members
/// of groups have what their groups say.
pub(super) fn fill_in(root: &mut Table) {
    let only_lan = only(root, Kind::Lan);
    parts_mut(root, Kind::Server).for_each(|server| fill(server, "lan", only_lan.as_ref()));
    fill_in_terminals(root);
    fill_in_traffic(root);
}

/// A terminal belongs to the only server, and is on its server's LAN.
fn fill_in_terminals(root: &mut Table) {
    let value = |table: &Table, key: &str| table.get(key).map(|node| node.value.clone());
    let only_server = only(root, Kind::Server);
    let groups_of_lans: BTreeSet<_> = parts(root, Kind::Lan)
        .filter(|(_, lan)| lan.get(COUNT).is_some())
        .map(|(name, _)| name.to_owned())
        .collect_by_insertion();
    let servers: BTreeMap<_, _> = parts(root, Kind::Server)
        .map(|(name, server)| (name.to_owned(), (value(server, "lan"), value(server, COUNT))))
        .collect_by_insertion();
    let entries = root.table(Kind::Server.key()).map_or_else(Vec::new, |it| it.entries.clone());
    for terminal in parts_mut(root, Kind::Terminal) {
        let is_one_of_many = terminal.get(COUNT).is_some();
        if is_one_of_many || servers.values().all(|(_, count)| count.is_none()) {
            fill(terminal, "server", only_server.as_ref());
        }
        let server = terminal.get("server").and_then(|server| first_name(&server.value));
        let Some(server) = server else { continue };
        if let Some(Entry { key: group, .. }) = groups::group_of(&entries, server) {
            // Of a group of LANs each member of the group has the one of its number.
            let number = &server[group.len()..];
            let lan = servers.get(group).and_then(|(lan, _)| first_name(lan.as_ref()?));
            let is_group = |lan: &&str| groups_of_lans.contains(*lan);
            let member = lan.filter(is_group).map(|lan| format!("{lan}{number}"));
            let own = member.or_else(|| lan.map(str::to_owned));
            fill(terminal, "lan", own.map(Value::Text).as_ref());
            continue;
        }
        let Some((lan, count)) = servers.get(server) else { continue };
        if terminal.place == Place::Default {
            fill(terminal, COUNT, count.as_ref());
        }
        // Of a group of LANs each member of a group has the one of its number: its server's only where there are as
        // many servers.
        let is_group =
            lan.as_ref().and_then(first_name).is_some_and(|lan| groups_of_lans.contains(lan));
        let as_many = match (value(terminal, COUNT), count) {
            (Some(Value::Integer(own)), Some(Value::Integer(count))) => own == *count,
            _ => false,
        };
        if as_many || !is_group {
            fill(terminal, "lan", lan.as_ref());
        }
    }
}

/// Documents are the only ones, and go from all terminals to all facsimiles, or the other way where one end is given
/// so.
fn fill_in_traffic(root: &mut Table) {
    let only_document = only(root, Kind::Document);
    let [terminals, facsimiles] =
        [Kind::Terminal, Kind::Facsimile].map(|kind| Ends::new(root, kind));
    for traffic in root.tables_mut(Kind::Traffic.key()).filter(|it| it.get("log").is_none()) {
        fill(traffic, "documents", only_document.as_ref());
        if traffic.get("xferfaxlog").is_some() {
            continue;
        }
        let end = |key: &str| traffic.get(key).and_then(|end| first_name(&end.value));
        let comes_in = end("from").is_some_and(|from| facsimiles.has(from))
            || end("to").is_some_and(|to| terminals.has(to));
        let is_sent = end("service").is_none_or(|service| service == "send");
        let (from, to) =
            if comes_in { (&facsimiles, &terminals) } else { (&terminals, &facsimiles) };
        fill(traffic, "from", from.names.as_ref());
        // Whom a circular goes to nobody can guess.
        if is_sent {
            fill(traffic, "to", to.names.as_ref());
        }
    }
}

/// All who can send and get documents of one kind.
struct Ends {
    entries: Vec<Entry>,
    /// Their names as traffic has them, if there are any.
    names: Option<Value>,
}

impl Ends {
    fn new(root: &Table, kind: Kind) -> Self {
        let node = |(name, _): (&str, _)| Node {
            value: Value::Text(name.to_owned()),
            place: Place::Default,
        };
        let mut names: Vec<_> = parts(root, kind).map(node).collect();
        let names = match names.len() {
            0 | 1 => names.pop().map(|node| node.value),
            _ => Some(Value::List(names)),
        };
        let entries = root.table(kind.key()).map_or_else(Vec::new, |parts| parts.entries.clone());
        Self { entries, names }
    }

    fn has(&self, name: &str) -> bool {
        self.entries.iter().any(|entry| entry.key == name) || groups::is_member(&self.entries, name)
    }
}

/// Gives a table a key that it lacks, where there is a value for it.
fn fill(table: &mut Table, key: &str, value: Option<&Value>) {
    if let (None, Some(value)) = (table.get(key), value) {
        table.set(key, Node { value: value.clone(), place: Place::Default });
    }
}

/// The parts of a kind with their names: groups as one, without tables for single members.
fn parts(root: &Table, kind: Kind) -> impl Iterator<Item = (&str, &Table)> {
    let entries = root.table(kind.key()).map_or(&[][..], |parts| &parts.entries);
    entries.iter().filter_map(move |entry| match &entry.node.value {
        Value::Table(table) if !groups::is_member(entries, &entry.key) => {
            Some((entry.key.as_str(), table))
        }
        _ => None,
    })
}

/// The tables of a kind's parts, to be changed.
fn parts_mut(root: &mut Table, kind: Kind) -> impl Iterator<Item = &mut Table> {
    let entry = root.entries.iter_mut().find(|entry| entry.key == kind.key());
    let entries = match entry.map(|entry| &mut entry.node.value) {
        Some(Value::Table(parts)) => &mut parts.entries[..],
        _ => &mut [],
    };
    entries.iter_mut().filter_map(|entry| match &mut entry.node.value {
        Value::Table(table) => Some(table),
        _ => None,
    })
}

/// The name of the only part of a kind.
fn only(root: &Table, kind: Kind) -> Option<Value> {
    let mut parts = parts(root, kind);
    let (name, _) = parts.next()?;
    parts.next().is_none().then(|| Value::Text(name.to_owned()))
}

/// All names that a value has: its own, those in its list, or its keys.
fn names_in(value: &Value) -> Vec<&str> {
    match value {
        Value::Text(name) => vec![name],
        Value::List(nodes) => nodes.iter().flat_map(|node| names_in(&node.value)).collect(),
        Value::Table(table) => table.entries.iter().map(|entry| entry.key.as_str()).collect(),
        _ => Vec::new(),
    }
}

/// The name that a value is, or the first one in its list.
fn first_name(value: &Value) -> Option<&str> {
    match value {
        Value::Text(name) => Some(name),
        Value::List(nodes) => first_name(&nodes.first()?.value),
        _ => None,
    }
}
