//! Converts the keys of a tree between their [two spellings](crate::record::synonyms). The names of
//! parts are never converted, because a section's description tells them from keys.

use super::error::{ScenarioError, ScenarioSource, SourceLocation};
use super::section::{KeyContent, SectionDescription};
use super::tree::{Entry, Node, Table, Value};
use crate::ordering::StableSort as _;
use crate::record::metrics;
use crate::record::synonyms::{self, WordKind};

/// The keys whose values name parts of servers.
const PART_KEYS: [&str; 3] = ["part", "parts", "assume-redundant"];
/// The keys whose values name metrics.
const METRIC_KEYS: [&str; 3] = ["metrics", "targets", "that"];

/// Gives each key the name that `description` has for it. Parts may be declared under both spellings
/// of their section, but a value may be set under only one.
pub(in crate::scenario) fn use_older_keys(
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
            use_older_keys(inner, description, source)?;
        }
        if key.name == "set" {
            respell_texts(&mut entry.node, synonyms::older_option);
        }
        match table.entries.iter_mut().find(|earlier| earlier.key == entry.key) {
            Some(earlier) => merge(earlier, entry, source)?,
            None => table.entries.push(entry),
        }
    }
    Ok(())
}

/// Gives the parts of servers and the metrics in values their older names.
pub(super) fn use_older_values(root: &mut Table, description: &SectionDescription) {
    for_each_key(root, description, &mut |entry| {
        if PART_KEYS.contains(&entry.key.as_str()) {
            respell_texts(&mut entry.node, synonyms::older_part);
        } else if METRIC_KEYS.contains(&entry.key.as_str()) {
            respell_texts(&mut entry.node, metrics::with_older_names);
        }
    });
}

/// Keeps the parts in the order of the file, which determines their IDs.
fn merge(earlier: &mut Entry, later: Entry, source: &ScenarioSource) -> Result<(), ScenarioError> {
    let (Value::Table(parts), Value::Table(more)) = (&mut earlier.node.value, later.node.value)
    else {
        let word = WordKind::Key.preferred(&later.key);
        let message = format!("`{word}` and `{}` are the same key; keep only `{word}`", later.key);
        return Err(source.error_at(&later.location, message));
    };
    parts.entries.extend(more.entries);
    parts.entries.stable_sort_by_key(|part| source.line(&part.location));
    Ok(())
}

/// Spells each key as the file does. Added keys and parts get the preferred words, unless the file has
/// an older key.
pub(super) fn use_spelling_of_file(root: &mut Table, description: &SectionDescription, text: &str) {
    let mut has_older_key = false;
    for_each_key(root, description, &mut |entry| {
        let word = WordKind::Key.preferred(&entry.key);
        if let (SourceLocation::File(span), true) = (&entry.location, word != entry.key) {
            if text.get(span.clone()).is_some_and(|written| written.contains(word)) {
                entry.key = word.to_owned();
            } else {
                has_older_key = true;
            }
        }
    });
    if has_older_key {
        return;
    }
    for_each_key(root, description, &mut |entry| {
        entry.key = WordKind::Key.preferred(&entry.key).to_owned();
        if PART_KEYS.contains(&entry.key.as_str()) {
            respell_texts(&mut entry.node, synonyms::preferred_part);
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

fn respell_texts(node: &mut Node, respell: fn(&str) -> String) {
    match &mut node.value {
        Value::Text(text) => *text = respell(text),
        Value::List(items) => items.iter_mut().for_each(|item| respell_texts(item, respell)),
        _ => {}
    }
}
