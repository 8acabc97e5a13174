//! Gives today's words to a tree that has [older ones](crate::migrate::words). The names of parts are
//! never converted, because a section's description tells them from keys.

use super::error::{ScenarioError, ScenarioSource, SourceLocation};
use super::section::{KeyContent, SectionDescription};
use super::tree::{Entry, Node, Table, Value};
use crate::base::ordering::StableSort as _;
use crate::migrate::words;

/// The keys whose values name parts of servers.
const PART_KEYS: [&str; 3] = ["part", "parts", "assume-redundant"];
/// The keys whose values name metrics.
const METRIC_KEYS: [&str; 3] = ["metrics", "targets", "that"];
/// The keys whose values name policies.
const POLICY_KEYS: [&str; 2] = ["policy", "baseline"];

/// Gives today's words to the keys that `description` has, and to their values. Parts may be declared under both
/// spellings of their section, but a value may be set under only one.
pub(in crate::scenario) fn upgrade_keys(
    table: &mut Table,
    description: &SectionDescription,
    source: &ScenarioSource,
) -> Result<(), ScenarioError> {
    for mut entry in std::mem::take(&mut table.entries) {
        let Some(key) = description.key_in_any_spelling(&entry.key) else {
            table.entries.push(entry);
            continue;
        };
        entry.key.clone_from(&key.name);
        for (inner, description) in nested_sections(&mut entry.node, &key.content) {
            upgrade_keys(inner, description, source)?;
        }
        upgrade_value(&mut entry);
        match table.entries.iter_mut().find(|earlier| earlier.key == entry.key) {
            Some(earlier) => merge(earlier, entry, &key.content, source)?,
            None => table.entries.push(entry),
        }
    }
    Ok(())
}

/// Returns whether the file `text` has the older word for the key of `entry`.
pub(in crate::scenario) fn has_older_word(entry: &Entry, text: &str) -> bool {
    let SourceLocation::File(span) = &entry.location else { return false };
    text.get(span.clone()).is_some_and(|written| written.contains(words::KEYS.older(&entry.key)))
}

fn upgrade_value(entry: &mut Entry) {
    let upgrade: fn(&str) -> String = match entry.key.as_str() {
        "set" => words::upgrade_option,
        key if PART_KEYS.contains(&key) => words::upgrade_part,
        key if METRIC_KEYS.contains(&key) => words::upgrade_claim,
        key if POLICY_KEYS.contains(&key) => |name| words::upgrade_policy(name).into_owned(),
        key if words::VALUE_KEYS.contains(&key) => words::upgrade_value,
        _ => return,
    };
    let nodes = match &mut entry.node.value {
        Value::List(items) => &mut items[..],
        _ => std::slice::from_mut(&mut entry.node),
    };
    for node in nodes {
        if let Value::Text(text) = &mut node.value {
            *text = upgrade(text);
        }
    }
}

/// Keeps the parts in the order of the file, which determines their IDs.
fn merge(
    earlier: &mut Entry,
    later: Entry,
    content: &KeyContent,
    source: &ScenarioSource,
) -> Result<(), ScenarioError> {
    let (KeyContent::NamedTables(_), Value::Table(parts), Value::Table(more)) =
        (content, &mut earlier.node.value, later.node.value)
    else {
        let word = &later.key;
        let older = words::KEYS.older(&later.key);
        let message = format!("`{word}` and `{older}` are the same key; keep only `{word}`");
        return Err(source.error_at(&later.location, message));
    };
    parts.entries.extend(more.entries);
    parts.entries.stable_sort_by_key(|part| source.line(&part.location));
    Ok(())
}

/// Spells each key that the file has as the file does, so that an edit finds it.
pub(super) fn use_spelling_of_file(root: &mut Table, description: &SectionDescription, text: &str) {
    for_each_key(root, description, &mut |entry| {
        if has_older_word(entry, text) {
            entry.key = words::KEYS.older(&entry.key).to_owned();
        }
    });
}

fn for_each_key(
    table: &mut Table,
    description: &SectionDescription,
    visit: &mut dyn FnMut(&mut Entry),
) {
    for entry in &mut table.entries {
        let Some(key) = description.key_in_any_spelling(&entry.key) else { continue };
        for (inner, description) in nested_sections(&mut entry.node, &key.content) {
            for_each_key(inner, description, visit);
        }
        visit(entry);
    }
}

fn nested_sections<'t, 'd>(
    node: &'t mut Node,
    content: &'d KeyContent,
) -> Vec<(&'t mut Table, &'d SectionDescription)> {
    let (nodes, description): (Vec<_>, _) = match (&mut node.value, content) {
        (Value::Table(table), KeyContent::Table(description)) => return vec![(table, description)],
        (Value::Table(parts), KeyContent::NamedTables(description)) => {
            (parts.entries.iter_mut().map(|part| &mut part.node).collect(), description)
        }
        (Value::List(items), KeyContent::TableArray(description)) => {
            (items.iter_mut().collect(), description)
        }
        _ => return Vec::new(),
    };
    let mut sections = Vec::new();
    for node in nodes {
        if let Value::Table(table) = &mut node.value {
            sections.push((table, description));
        }
    }
    sections
}
