//! Expands groups of identical entities (LANs, servers, client PCs or remote fax machines). A table
//! with a `count` key defines that many members, named after the group and numbered from 1.
//!
//! Expansion replaces each such table with its members, and each reference to a group with
//! references to its members. Later stages of parsing see only the members; the groups are kept
//! just to validate their names and for error messages.

use super::error::{ScenarioError, ScenarioSource, SourceLocation};
use super::kind::EntityKind;
use super::tree::{Entry, Node, Table, Value};
use crate::base::ordering::CompactMap;
use crate::scenario::sections::redundancy::ASSUME_REDUNDANT_KEY;

/// The key that holds the number of members of a group.
pub(in crate::scenario) const COUNT_KEY: &str = "count";
const MAX_MEMBERS: i128 = 10_000;
const GROUPABLE_KINDS: [EntityKind; 4] =
    [EntityKind::Lan, EntityKind::Server, EntityKind::Client, EntityKind::Facsimile];
/// Keys of a group member that refer to one other entity (a client's `server` may be a list). A
/// group name here resolves to one member of that group, paired by number: with `lan = "lan"`,
/// `server2` is on `lan2`.
const PAIRED_KEYS: [&str; 4] = ["lan", "server", "number", "proxy"];
/// Keys that refer to several entities, by the kind of table that has them. A group name here
/// expands to all its members.
const LIST_KEYS: [(EntityKind, &[&str]); 7] = [
    (EntityKind::Bridge, &["joins"]),
    (EntityKind::Server, &["peers", "standby-for"]),
    (EntityKind::FailureDomain, &["parts"]),
    (EntityKind::LoadBalancer, &["servers", "lan"]),
    (EntityKind::Trunk, &["servers", "lan", "numbers"]),
    (EntityKind::Traffic, &["from", "to", "clients", "facsimiles", "other-numbers"]),
    (EntityKind::Disturbance, &["from", "to"]),
];
/// The keys that name the target of a fault (`part`, the component that fails) or of a drain
/// (planned downtime of a server). If the target is a group, each member gets its own copy of the
/// fault or drain.
const TARGET_KEYS: [(EntityKind, &str); 2] =
    [(EntityKind::Fault, "part"), (EntityKind::Drain, "server")];

/// A table that defines several identical entities.
#[derive(Clone, Debug)]
pub(in crate::scenario) struct Group {
    pub(in crate::scenario) kind: EntityKind,
    pub(in crate::scenario) count: usize,
    /// The location of the group's name.
    pub(in crate::scenario) location: SourceLocation,
}

/// All groups by their names.
pub(in crate::scenario) type Groups = CompactMap<String, Group>;

/// Returns the name of the member with the one-based `number`.
pub(in crate::scenario) fn member_name(group: &str, number: usize) -> String {
    format!("{group}{number}")
}

fn collect_groups(root: &Table) -> Groups {
    let mut groups = Groups::new();
    for kind in GROUPABLE_KINDS {
        for Entry { key, location, node } in entries(root, kind) {
            if let Some(count) = group_size(node) {
                groups.insert(key.clone(), Group { kind, count, location: location.clone() });
            }
        }
    }
    groups
}

/// Returns the top-level key, such as `servers`, of the group that has a member called `name`.
pub(super) fn section_of_member(root: &Table, name: &str) -> Option<&'static str> {
    let has_member = |kind: &EntityKind| is_member(entries(root, *kind), name);
    GROUPABLE_KINDS.into_iter().find(has_member).map(EntityKind::key)
}

/// Returns the entities of `kind` that `name` stands for: the members of a group, or itself.
pub(in crate::scenario) fn members(root: &Table, kind: EntityKind, name: &str) -> Vec<String> {
    let entities = entries(root, kind);
    let own = entities.iter().find(|entity| entity.key == name);
    match own.and_then(|entity| group_size(&entity.node)) {
        Some(count) => (1..=count).map(|number| member_name(name, number)).collect(),
        None if own.is_some() || is_member(entities, name) => vec![name.to_owned()],
        None => Vec::new(),
    }
}

/// Returns whether `name` is a member of one of the groups in `entities`.
pub(in crate::scenario) fn is_member(entities: &[Entry], name: &str) -> bool {
    group_of(entities, name).is_some()
}

/// Returns the group in `entities` that has a member called `name`.
pub(in crate::scenario) fn group_of<'t>(entities: &'t [Entry], name: &str) -> Option<&'t Entry> {
    let stem = name.trim_end_matches(|c: char| c.is_ascii_digit());
    // A group's own name may end in digits, so try every split of the trailing digits into name and
    // member number.
    (stem.len()..name.len()).find_map(|end| {
        let (group, digits) = name.split_at_checked(end)?;
        let number: usize = digits.parse().ok().filter(|_| !digits.starts_with('0'))?;
        let is_match = |entry: &&Entry| {
            entry.key == group && group_size(&entry.node).is_some_and(|count| number <= count)
        };
        entities.iter().find(is_match)
    })
}

/// Copies a group's keys to each member that has its own table, unless the member overrides them.
pub(in crate::scenario) fn inherit_group_keys(
    root: &mut Table,
    source: &ScenarioSource,
) -> Result<(), ScenarioError> {
    for kind in GROUPABLE_KINDS {
        let Some(Value::Table(entities)) = value_mut(root, kind.key()) else { continue };
        if entities.entries.iter().all(|entity| group_size(&entity.node).is_none()) {
            continue;
        }
        for index in 0..entities.entries.len() {
            let Some(group) = group_of(&entities.entries, &entities.entries[index].key) else {
                continue;
            };
            let Value::Table(group_keys) = &group.node.value else { continue };
            let group = group.key.clone();
            let group_keys = group_keys.entries.clone();
            let Entry { key, node, .. } = &mut entities.entries[index];
            let Value::Table(member_table) = &mut node.value else { continue };
            if let Some(count) = member_table.get(COUNT_KEY) {
                let message = format!(
                    "`{key}` is a member of the group `{group}` and cannot be a group itself; \
                     remove `count`"
                );
                return Err(source.error_at(&count.location, message));
            }
            for entry in group_keys {
                if entry.key != COUNT_KEY && member_table.get(&entry.key).is_none() {
                    member_table.entries.push(entry);
                }
            }
        }
    }
    Ok(())
}

/// Returns the tree with all groups expanded, and the groups that it contained.
pub(in crate::scenario) fn expand(root: &Table) -> (Table, Groups) {
    let groups = collect_groups(root);
    let mut root = root.clone();
    if groups.is_empty() {
        return (root, groups);
    }
    for kind in GROUPABLE_KINDS {
        if let Some(Value::Table(entities)) = value_mut(&mut root, kind.key()) {
            entities.entries = expand_members(std::mem::take(&mut entities.entries), &groups);
        }
    }
    for (kind, keys) in LIST_KEYS {
        match value_mut(&mut root, kind.key()) {
            Some(Value::Table(entities)) => {
                for Entry { key: name, node, .. } in &mut entities.entries {
                    expand_references(node, keys, name, &groups);
                }
            }
            Some(Value::List(items)) => {
                for item in items {
                    expand_references(item, keys, "", &groups);
                }
            }
            _ => {}
        }
    }
    expand_table_references(&mut root, &[ASSUME_REDUNDANT_KEY], "", &groups);
    for (kind, key) in TARGET_KEYS {
        if let Some(Value::List(items)) = value_mut(&mut root, kind.key()) {
            *items = items
                .drain(..)
                .flat_map(|item| expand_fault_or_drain(item, key, &groups))
                .collect();
        }
    }
    (root, groups)
}

/// Replaces each group in `entities` with its members. A member gets a copy of the group's table,
/// unless the scenario has a separate table for that member.
fn expand_members(entities: Vec<Entry>, groups: &Groups) -> Vec<Entry> {
    let is_member_table: Vec<_> =
        entities.iter().map(|entity| is_member(&entities, &entity.key)).collect();
    let (member_tables, entities): (Vec<_>, Vec<_>) = entities
        .into_iter()
        .zip(is_member_table)
        .partition(|(_, is_member_table)| *is_member_table);
    let mut member_tables: CompactMap<_, _> =
        member_tables.into_iter().map(|(entity, _)| (entity.key.clone(), entity)).collect();
    let mut expanded = Vec::new();
    for (entity, _) in entities {
        let Some(count) = group_size(&entity.node) else {
            expanded.push(entity);
            continue;
        };
        for number in 1..=count {
            let key = member_name(&entity.key, number);
            let mut member_entry =
                member_tables.remove(&key).unwrap_or_else(|| Entry { key, ..entity.clone() });
            if let Value::Table(table) = &mut member_entry.node.value {
                table.entries.retain(|entry| entry.key != COUNT_KEY);
                for entry in table.entries.iter_mut().filter(|entry| entry.key == "lan") {
                    entry.node = item_for_member(&entry.node, number).clone();
                }
                let references =
                    table.entries.iter_mut().filter(|it| PAIRED_KEYS.contains(&it.key.as_str()));
                references.for_each(|entry| resolve_paired_member(&mut entry.node, number, groups));
            }
            expanded.push(member_entry);
        }
    }
    expanded
}

/// Returns the item of a list that is assigned in turn to the member `number`. Any other value holds for all.
pub(in crate::scenario) fn item_for_member(node: &Node, number: usize) -> &Node {
    match &node.value {
        Value::List(items) if !items.is_empty() => &items[(number - 1) % items.len()],
        _ => node,
    }
}

/// Replaces a group name with the name of member `number`, wrapping around if the group has fewer
/// members.
fn resolve_paired_member(node: &mut Node, number: usize, groups: &Groups) {
    match &mut node.value {
        Value::Text(name) => {
            if let Some(group) = groups.get(name) {
                *name = member_name(name, (number - 1) % group.count + 1);
            }
        }
        Value::List(nodes) => {
            for node in nodes {
                resolve_paired_member(node, number, groups);
            }
        }
        _ => {}
    }
}

/// In the values of `keys`, replaces each group name with the names of all its members except
/// `own_name`, the name of the entity that `node` defines. A server thus does not become its own
/// peer.
fn expand_references(node: &mut Node, keys: &[&str], own_name: &str, groups: &Groups) {
    if let Value::Table(table) = &mut node.value {
        expand_table_references(table, keys, own_name, groups);
    }
}

fn expand_table_references(table: &mut Table, keys: &[&str], own_name: &str, groups: &Groups) {
    for Entry { node, .. } in table.entries.iter_mut().filter(|it| keys.contains(&it.key.as_str()))
    {
        let expand_name = |node: &Node| {
            let Value::Text(text) = &node.value else { return vec![node.clone()] };
            // A failure domain may list a component of each server, as in `server.modem`.
            let (name, suffix) = text.split_at(text.find('.').unwrap_or(text.len()));
            let Some(group) = groups.get(name) else { return vec![node.clone()] };
            let names = (1..=group.count).map(|number| member_name(name, number) + suffix);
            let to_node = |name| Node { value: Value::Text(name), location: node.location.clone() };
            names.filter(|name| name != own_name).map(to_node).collect()
        };
        match &node.value {
            Value::Text(name) if groups.contains_key(name) => {
                node.value = Value::List(expand_name(node));
            }
            Value::List(nodes) => {
                node.value = Value::List(nodes.iter().flat_map(expand_name).collect());
            }
            _ => {}
        }
    }
}

/// If the target under `key` is a group, returns one copy of the fault or drain `item` per member,
/// with the member's name appended to the copy's name. Otherwise returns `item` alone.
fn expand_fault_or_drain(item: Node, key: &str, groups: &Groups) -> Vec<Node> {
    let Value::Table(table) = &item.value else { return vec![item] };
    let Some(Node { value: Value::Text(target), location: target_location }) = table.get(key)
    else {
        return vec![item];
    };
    // A fault's target may name a component of a server, as in `server.line`.
    let (group, suffix) = match target.split_once('.') {
        Some((group, suffix)) => (group, format!(".{suffix}")),
        None => (target.as_str(), String::new()),
    };
    let Some(Group { count, .. }) = groups.get(group) else { return vec![item] };
    let for_member = |number| {
        let member = member_name(group, number);
        let mut table = table.clone();
        if let Some(Node { value: Value::Text(name), location: name_location }) =
            table.get("name").cloned()
        {
            let value = Value::Text(format!("{name}-{member}"));
            table.set("name", Node { value, location: name_location });
        }
        let value = Value::Text(format!("{member}{suffix}"));
        table.set(key, Node { value, location: target_location.clone() });
        Node { value: Value::Table(table), location: item.location.clone() }
    };
    (1..=*count).map(for_member).collect()
}

/// Returns the `count` of a table, if it is present and valid.
pub(in crate::scenario) fn group_size(node: &Node) -> Option<usize> {
    let Value::Table(table) = &node.value else { return None };
    match table.get(COUNT_KEY)?.value {
        Value::Integer(count @ 1..=MAX_MEMBERS) => Some(count as usize),
        _ => None,
    }
}

/// Returns the entries of all entities of `kind`.
fn entries(root: &Table, kind: EntityKind) -> &[Entry] {
    root.table(kind.key()).map_or(&[][..], |entities| &entities.entries)
}

fn value_mut<'t>(table: &'t mut Table, key: &str) -> Option<&'t mut Value> {
    let entry = table.entries.iter_mut().find(|entry| entry.key == key)?;
    Some(&mut entry.node.value)
}

/// The size of one table after expansion.
pub(in crate::scenario) struct ExpandedSize<'t> {
    pub(in crate::scenario) location: &'t SourceLocation,
    /// The number of tables that it becomes.
    pub(in crate::scenario) copies: u64,
    /// The number of values in each of them.
    pub(in crate::scenario) values: u64,
}

/// Returns the size of each table of `root` after [`expand`], without expanding it.
pub(in crate::scenario) fn expanded_sizes(root: &Table) -> Vec<ExpandedSize<'_>> {
    /// Counts the values of `node`, in which the name of one of `groups` stands for its members.
    fn count_values(node: &Node, groups: &Groups) -> u64 {
        match &node.value {
            Value::Text(text) => {
                let group = text.split('.').next().and_then(|name| groups.get(name));
                group.map_or(1, |group| group.count as u64)
            }
            Value::List(nodes) => nodes.iter().map(|node| count_values(node, groups)).sum(),
            Value::Table(it) => it.entries.iter().map(|it| count_values(&it.node, groups)).sum(),
            _ => 1,
        }
    }
    let groups = collect_groups(root);
    let no_groups = Groups::new();
    let mut sizes = Vec::new();
    for Entry { key: section, node, .. } in &root.entries {
        let nodes: Vec<_> = match &node.value {
            Value::Table(table) => table.entries.iter().map(|entry| &entry.node).collect(),
            Value::List(nodes) => nodes.iter().collect(),
            _ => continue,
        };
        let is_section = |kind: &EntityKind| kind.key() == section;
        let list_keys = LIST_KEYS.iter().find(|it| is_section(&it.0)).map_or(&[][..], |it| it.1);
        let target_key = TARGET_KEYS.iter().find(|it| is_section(&it.0)).map(|it| it.1);
        for node in nodes {
            let Value::Table(table) = &node.value else { continue };
            let copies = match target_key.and_then(|key| table.get(key)).map(|it| &it.value) {
                Some(Value::Text(target)) => {
                    target.split('.').next().and_then(|name| groups.get(name)).map(|it| it.count)
                }
                _ => group_size(node).filter(|_| GROUPABLE_KINDS.iter().any(is_section)),
            };
            let values = table.entries.iter().map(|Entry { key, node, .. }| {
                let is_list = list_keys.contains(&key.as_str());
                count_values(node, if is_list { &groups } else { &no_groups })
            });
            let copies = copies.unwrap_or(1) as u64;
            sizes.push(ExpandedSize { location: &table.location, copies, values: values.sum() });
        }
    }
    sizes
}
