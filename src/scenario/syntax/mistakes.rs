//! Finds all independent mistakes of a file. Reading stops at the first mistake, so the offending key is
//! dropped and the file is read again. A mistake that may follow from a dropped key is left out.

use std::ops::Range;

use super::error::{ErrorScope, ScenarioError, ScenarioSource, SourceLocation};
use super::tree::{self, Entry, Node, Table, Value};
use crate::base::ordering::StableSort as _;

const MAX_LISTED: usize = 10;

/// The most readings of one file. A large file gets fewer, so that at most [`MAX_BYTES_READ`] are read.
const MAX_READINGS: usize = 100;
const MAX_BYTES_READ: usize = 10_000_000;

/// Reads the tree of a file with its source.
pub(in crate::scenario) type ReadTree<'a> =
    &'a dyn Fn(&ScenarioSource, Table) -> Result<(), ScenarioError>;

/// Returns the first mistake of a file with the further ones. `found` is the error at which `read` has stopped.
pub(in crate::scenario) fn find_all(
    source: ScenarioSource,
    found: ScenarioError,
    read: ReadTree<'_>,
) -> ScenarioError {
    if found.context.is_none() {
        return found;
    }
    let readings_left = (MAX_BYTES_READ / source.text.len().max(1)).min(MAX_READINGS);
    let mut search =
        MistakeSearch { source, readings_left, mistakes: Vec::new(), dropped: Vec::new() };
    if let Some(root) = search.parse() {
        search.read(root, read);
    }
    let mut mistakes = search.mistakes;
    mistakes.stable_sort_by_key(|mistake| span_of(mistake).start);
    let has_unlisted = mistakes.len() > MAX_LISTED;
    let mut listed = mistakes.into_iter().take(MAX_LISTED);
    let mut first = listed.next().unwrap_or(found);
    if let Some(context) = &mut first.context {
        context.further = listed.collect();
        context.has_unlisted = has_unlisted;
    }
    first
}

struct MistakeSearch {
    /// The file, with placeholders in place of invalid TOML.
    source: ScenarioSource,
    readings_left: usize,
    mistakes: Vec<ScenarioError>,
    dropped: Vec<DroppedKey>,
}

/// A key or a whole table that has been taken out of the tree.
#[derive(Default)]
struct DroppedKey {
    /// The path to the table that had it. An item of a list is named by the position of its header.
    table: Vec<String>,
    /// The names that it may have declared: its own, those of nested tables, and the value of `name`.
    declared_names: Vec<String>,
    is_table: bool,
    /// Whether the key is `name` or a misspelling of it, so that its table now has another name.
    is_name: bool,
}

impl MistakeSearch {
    const fn spend_reading(&mut self) -> bool {
        let is_allowed = self.readings_left > 0;
        self.readings_left = self.readings_left.saturating_sub(1);
        is_allowed
    }

    /// Returns the tree of the file without the keys whose lines are invalid TOML. Returns `None` at a syntax
    /// error that may reach beyond its line.
    fn parse(&mut self) -> Option<Table> {
        let mut placeholders = Vec::new();
        while self.spend_reading() {
            match tree::parse(&self.source) {
                Ok(mut root) => {
                    for offset in placeholders {
                        self.dropped.extend(drop_at(&mut root, offset, &mut Vec::new()));
                    }
                    return Some(root);
                }
                Err(error) => {
                    let offset = span_of(&error).start;
                    if self.mistakes.iter().any(|earlier| earlier.line() == error.line()) {
                        return None;
                    }
                    self.mistakes.push(error);
                    placeholders.push(blank_line(&mut self.source.text, offset)?);
                }
            }
        }
        None
    }

    fn read(&mut self, mut root: Table, read: ReadTree<'_>) {
        while self.spend_reading() {
            let Err(error) = read(&self.source, root.clone()) else { return };
            if error.context.is_none() {
                return;
            }
            let dropped = drop_at(&mut root, span_of(&error).start, &mut Vec::new());
            let is_independent = match &dropped {
                Some(dropped) => !self.may_be_consequence(&error, dropped),
                None => self.mistakes.is_empty(),
            };
            if is_independent {
                self.mistakes.push(error);
            }
            let Some(dropped) = dropped else { return };
            self.dropped.push(dropped);
        }
    }

    /// Returns whether `error`, which points at the `offender`, may follow from a key that was dropped earlier.
    fn may_be_consequence(&self, error: &ScenarioError, offender: &DroppedKey) -> bool {
        let quoted = self.source.text.get(span_of(error)).unwrap_or_default();
        let is_about_one_key =
            error.context.as_ref().is_some_and(|it| it.scope == ErrorScope::OneKey);
        let is_unknown_key = error.message().starts_with("unknown key");
        self.dropped.iter().any(|earlier| {
            let is_in_offender = earlier.table.starts_with(&offender.own_table());
            if is_about_one_key {
                // The order of clock times depends on the start, which is a key at the top level.
                let needs_start = earlier.table.is_empty()
                    && !earlier.is_table
                    && error.message().contains("after the start");
                let needs_name = earlier.is_name && error.message().starts_with("unknown metric");
                let is_undefined = words(quoted).any(|word| earlier.may_define(word));
                let is_incomplete = offender.is_table && is_in_offender;
                return !is_unknown_key
                    && (needs_start || needs_name || is_undefined || is_incomplete);
            }
            let owner = earlier.table.last();
            earlier.is_table
                || owner.is_none()
                || earlier.table.first().is_some_and(|section| section == "settings")
                || is_in_offender
                || words(error.message())
                    .any(|word| owner.is_some_and(|owner| word.starts_with(owner)))
        })
    }
}

impl DroppedKey {
    fn declares(&self, name: &str) -> bool {
        self.declared_names.iter().any(|declared| declared == name)
    }

    /// Returns the path of the dropped table, or else that of the table of the dropped key.
    fn own_table(&self) -> Vec<String> {
        let own_name = self.declared_names.iter().take(usize::from(self.is_table));
        self.table.iter().chain(own_name).cloned().collect()
    }

    /// Returns whether the file might have an entity called `name` if this had been right.
    fn may_define(&self, name: &str) -> bool {
        let stem = name.trim_end_matches(|c: char| c.is_ascii_digit());
        // A server has default clients, and the key may have been the `count` of a group.
        let server = stem.trim_suffix("-clients");
        let is_member =
            stem != name && (stem == "clients" || self.table.last().is_some_and(|it| it == server));
        is_member
            || self.declares(name)
            || self.is_table && (stem == "clients" || self.declares(server))
    }
}

fn span_of(error: &ScenarioError) -> Range<usize> {
    error.context.as_ref().map_or(0..0, |context| context.span.clone())
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_alphanumeric() && !"-_".contains(c))
}

/// Replaces the value of the line `key = value` at `offset` with a placeholder of the same length, and returns
/// the offset of that. If the error is in the key, as in a repeated one, the whole line is blanked.
fn blank_line(text: &mut String, offset: usize) -> Option<usize> {
    let start = text.get(..offset)?.rfind('\n').map_or(0, |newline| newline + 1);
    let line = text[start..].lines().next()?;
    let (key, value) = line.split_once('=')?;
    let is_key = |c: char| c.is_alphanumeric() || c.is_whitespace() || "-_.\u{feff}".contains(c);
    let is_balanced = value.matches(['[', '{']).count() == value.matches([']', '}']).count();
    if !key.chars().all(is_key) || !is_balanced || value.contains("\"\"\"") || value.is_empty() {
        return None;
    }
    let end = start + line.len();
    let value_start = end - value.len();
    if offset < value_start {
        text.replace_range(start..end, &" ".repeat(end - start));
    } else {
        text.replace_range(value_start..end, &format!("0{}", " ".repeat(end - value_start - 1)));
    }
    Some(value_start)
}

fn contains(location: &SourceLocation, offset: usize) -> bool {
    matches!(location, SourceLocation::File(span) if span.contains(&offset))
}

/// Removes the innermost key or table that has `offset` in its name or value. `path` leads to `table`.
fn drop_at(table: &mut Table, offset: usize, path: &mut Vec<String>) -> Option<DroppedKey> {
    for index in 0..table.entries.len() {
        let Entry { key, location, node } = &mut table.entries[index];
        // The entities are at most two levels deep. Deeper tables are values, such as a distribution.
        if path.len() < 2 {
            path.push(key.clone());
            let dropped = drop_in_node(node, offset, path);
            path.pop();
            if dropped.is_some() {
                return dropped;
            }
        }
        if contains(location, offset) || contains(&node.location, offset) {
            let Entry { key, node, .. } = table.entries.remove(index);
            let mut declared_names = Vec::new();
            // A key at the top level, or a name in a section, can be referred to.
            if path.len() < 2 && path.first().is_none_or(|_| is_table(&node)) {
                declared_names.push(key.clone());
            }
            collect_names(&key, &node, &mut declared_names);
            let is_table = path.len() < 2 && is_table(&node);
            let is_name = strsim::damerau_levenshtein(&key, "name") <= 2;
            return Some(DroppedKey { table: path.clone(), declared_names, is_table, is_name });
        }
    }
    None
}

fn drop_in_node(node: &mut Node, offset: usize, path: &mut Vec<String>) -> Option<DroppedKey> {
    let items = match &mut node.value {
        Value::Table(table) => return drop_at(table, offset, path),
        Value::List(items) => items,
        _ => return None,
    };
    for index in 0..items.len() {
        let Value::Table(table) = &mut items[index].value else { continue };
        let item_name = format!("{:?}", table.location);
        path.push(item_name.clone());
        let dropped = drop_at(table, offset, path);
        path.pop();
        if dropped.is_some() {
            return dropped;
        }
        // An unknown name of the list points into the header too, and concerns all its items.
        if matches!(&table.location, SourceLocation::File(span) if span.start == offset) {
            let item = items.remove(index);
            // The items of a list are named after it by default, as in `traffic2`.
            let mut declared_names = vec![item_name];
            declared_names.extend(path.iter().map(|list| list.trim_end_matches('s').to_owned()));
            collect_names("", &item, &mut declared_names);
            return Some(DroppedKey {
                table: path.clone(),
                declared_names,
                is_table: true,
                is_name: false,
            });
        }
    }
    None
}

fn is_table(node: &Node) -> bool {
    match &node.value {
        Value::Table(_) => true,
        Value::List(items) => items.iter().any(is_table),
        _ => false,
    }
}

/// Adds the names that `node`, the value of `key`, declares.
fn collect_names(key: &str, node: &Node, names: &mut Vec<String>) {
    match &node.value {
        Value::Text(name) if key == "name" => names.push(name.clone()),
        Value::List(items) => items.iter().for_each(|item| collect_names(key, item, names)),
        Value::Table(table) => {
            for entry in &table.entries {
                if is_table(&entry.node) {
                    names.push(entry.key.clone());
                }
                collect_names(&entry.key, &entry.node, names);
            }
        }
        _ => {}
    }
}
