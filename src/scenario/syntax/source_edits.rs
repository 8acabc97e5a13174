//! Applies command-line overrides to the text of a scenario file in place, preserving its comments
//! and layout.

use std::ops::Range;

use super::error::{ScenarioSource, SourceLocation};
use super::tree::{self, Entry, Node, Table, Value};
use crate::ordering::StableSort as _;

/// Returns the text of `source` with the command-line overrides written into it. `changed` is the
/// TOML tree to which they have already been applied. Returns `None` if replacing or adding single
/// values is not enough.
pub(in crate::scenario) fn apply_overrides(
    source: &ScenarioSource,
    changed: &Table,
) -> Option<String> {
    let original = tree::parse(source).ok()?;
    let mut edits = Vec::new();
    collect_edits(&source.text, Some(&original), changed, &mut edits)?;
    edits.stable_sort_by_key(|(range, _)| range.start);
    let mut text = source.text.clone();
    // Edit from the end of the text, so that the earlier byte ranges stay valid.
    for (range, replacement) in edits.into_iter().rev() {
        text.replace_range(range, &replacement);
    }
    Some(text)
}

/// A byte range and the text that replaces it.
type Edit = (Range<usize>, String);

/// Appends an edit for each override in `changed` and its nested tables. `original` is the same
/// table as parsed from `text`, if it exists there. Returns `None` if an override cannot be applied
/// in place.
fn collect_edits(
    text: &str,
    original: Option<&Table>,
    changed: &Table,
    edits: &mut Vec<Edit>,
) -> Option<()> {
    for Entry { key, node, .. } in &changed.entries {
        let existing = original.and_then(|original| original.entry(key));
        if matches!(node.location, SourceLocation::SetOption(_) | SourceLocation::SeedOption) {
            edits.push(match existing {
                Some(existing) => (value_range(existing)?, node.to_toml()),
                None => insert_key(text, original?, &format!("{key} = {}", node.to_toml()))?,
            });
            continue;
        }
        match (&node.value, existing.map(|existing| &existing.node.value)) {
            (Value::Table(changed), Some(Value::Table(existing))) => {
                collect_edits(text, Some(existing), changed, edits)?;
            }
            (Value::Table(changed), None) => collect_edits(text, None, changed, edits)?,
            (Value::List(changed), Some(Value::List(existing))) => {
                for (changed, existing) in changed.iter().zip(existing) {
                    if let (Value::Table(changed), Value::Table(existing)) =
                        (&changed.value, &existing.value)
                    {
                        collect_edits(text, Some(existing), changed, edits)?;
                    }
                }
            }
            _ => {}
        }
    }
    Some(())
}

/// Returns the byte range of an entry's value, or `None` if the value is not one contiguous piece
/// of the file.
fn value_range(Entry { location: key_location, node, .. }: &Entry) -> Option<Range<usize>> {
    match (&node.location, key_location) {
        // A table with a `[header]` has the same location as its key, and is excluded.
        (SourceLocation::File(value), SourceLocation::File(key)) if value != key => {
            Some(value.clone())
        }
        _ => None,
    }
}

/// Returns the edit that adds `line`, a `key = value` pair, to a table: after the opening brace of
/// an inline table, below the header of a regular table, or after the last top-level value for the
/// root table.
fn insert_key(text: &str, table: &Table, line: &str) -> Option<Edit> {
    let SourceLocation::File(range) = &table.location else { return None };
    if text[range.clone()].starts_with('{') {
        let comma = if table.entries.is_empty() { "" } else { "," };
        return Some((range.start + 1..range.start + 1, format!(" {line}{comma}")));
    }
    // The root table is the only one whose byte range is empty.
    if range.is_empty() {
        let value_ends = table.entries.iter().filter_map(value_range).map(|value| value.end);
        let top_level_ends: Vec<_> =
            value_ends.filter(|end| is_before_headers(table, *end)).collect();
        let Some(last_value_end) = top_level_ends.into_iter().max() else {
            return Some((0..0, format!("{line}\n")));
        };
        let line_end =
            text[last_value_end..].find('\n').map_or(text.len(), |offset| last_value_end + offset);
        return Some((line_end..line_end, format!("\n{line}")));
    }
    let line_end = text[range.end..].find('\n').map_or(text.len(), |offset| range.end + offset);
    Some((line_end..line_end, format!("\n{line}")))
}

/// Returns whether the byte `offset` precedes all table headers.
fn is_before_headers(root: &Table, offset: usize) -> bool {
    let entries_with_headers = root
        .entries
        .iter()
        .filter(|entry| value_range(entry).is_none() || is_list_of_tables(&entry.node));
    entries_with_headers
        .into_iter()
        .all(|entry| !matches!(&entry.location, SourceLocation::File(key) if key.start < offset))
}

/// Returns whether `node` is an array of tables.
fn is_list_of_tables(node: &Node) -> bool {
    matches!(&node.value, Value::List(nodes) if nodes.iter().any(|node| matches!(node.value, Value::Table(_))))
}

#[cfg(test)]
mod tests {
    use crate::scenario::{Overrides, parse};

    const OFFICE: &str = "# An office.\nlength = \"1 h\" # short\n\n[servers.fax] # one\nlines = 4\n[servers]\nother = { lines = 2 }\n\n\
                          [[traffic]]\nname = \"in\"\nfrom = \"remote\"\nto = \"fax-clients\"\nrate = \"20 /h\"\n";

    /// Returns `text` with the `--set` options in `set` written into it. Asserts that the result
    /// loads as the same scenario as `text` does with those options.
    fn apply(text: &str, set: &[&str]) -> String {
        let set = set.iter().map(|&it| it.to_owned()).collect();
        let loaded = parse("a.toml", text, &Overrides { seed: None, set }).unwrap();
        let text = loaded.text_with_overrides();
        let reparsed = parse("a.toml", &text, &Overrides::default()).unwrap();
        assert!(reparsed.scenario == loaded.scenario, "{text}");
        text
    }

    #[test]
    fn existing_values_are_replaced_in_place() {
        assert_eq!(apply(OFFICE, &[]), OFFICE);
        let text = apply(OFFICE, &["fax.lines=6", "in.rate=30 /h", "other.lines=3"]);
        let expected = OFFICE.replace("lines = 4", "lines = 6").replace("20 /h", "30 /h");
        assert_eq!(text, expected.replace("lines = 2", "lines = 3"));
    }

    #[test]
    fn new_keys_are_inserted_into_their_tables() {
        let text = apply(
            OFFICE,
            &["load=1.5", "fax.storage=4 MiB", "in.redials=1", "other.storage=8 MiB"],
        );
        for line in [
            "\"1 h\" # short\nload = 1.5\n",
            "[servers.fax] # one\nstorage = \"4 MiB\"\nlines = 4\n",
            "other = { storage = \"8 MiB\", lines = 2 }",
            "[[traffic]]\nredials = 1\nname",
        ] {
            assert!(text.contains(line), "{line}\n\n{text}");
        }
        // `remote` is a fax machine that exists by default and has no table in the text, so the
        // whole file is regenerated.
        let text = apply(OFFICE, &["remote.busy=0.2"]);
        assert!(text.contains("busy = 0.2"), "{text}");
    }
}
