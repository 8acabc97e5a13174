//! A scenario's text with what options change in its place, and with all comments. Knows where values stand, never what they
//! mean.

use std::ops::Range;

use super::problem::{Place, Source};
use super::tree::{self, Entry, Node, Table, Value};
use crate::ordering::StableSort as _;

/// The text of `source` with every value of `changed` that an option gave; nothing where that can't be told by changing or
/// adding single values.
pub(super) fn text(source: &Source, changed: &Table) -> Option<String> {
    let file = tree::parse(source).ok()?;
    let mut edits = Vec::new();
    table(&source.text, Some(&file), changed, &mut edits)?;
    edits.stable_sort_by_key(|(span, _)| span.start);
    let mut text = source.text.clone();
    for (span, new) in edits.into_iter().rev() {
        text.replace_range(span, &new);
    }
    Some(text)
}

/// Text that takes the place of these octets.
type Edit = (Range<usize>, String);

fn table(text: &str, file: Option<&Table>, changed: &Table, edits: &mut Vec<Edit>) -> Option<()> {
    for Entry { key, node, .. } in &changed.entries {
        let own = file.and_then(|file| file.entry(key));
        if matches!(node.place, Place::Set(_) | Place::SeedOption) {
            edits.push(match own {
                Some(own) => (value(own)?, node.to_toml()),
                None => added(text, file?, &format!("{key} = {}", node.to_toml()))?,
            });
            continue;
        }
        match (&node.value, own.map(|own| &own.node.value)) {
            (Value::Table(changed), Some(Value::Table(own))) => {
                table(text, Some(own), changed, edits)?;
            }
            (Value::Table(changed), None) => table(text, None, changed, edits)?,
            (Value::List(changed), Some(Value::List(own))) => {
                for (changed, own) in changed.iter().zip(own) {
                    if let (Value::Table(changed), Value::Table(own)) = (&changed.value, &own.value)
                    {
                        table(text, Some(own), changed, edits)?;
                    }
                }
            }
            _ => {}
        }
    }
    Some(())
}

/// Where the value of an entry stands, if it is not spread over the file.
fn value(Entry { place, node, .. }: &Entry) -> Option<Range<usize>> {
    match (&node.place, place) {
        (Place::File(value), Place::File(key)) if value != key => Some(value.clone()),
        _ => None,
    }
}

/// A line more for a table: below its header, or, in that of the whole file, below the last line before the first header.
fn added(text: &str, table: &Table, line: &str) -> Option<Edit> {
    let Place::File(at) = &table.place else { return None };
    if text[at.clone()].starts_with('{') {
        let comma = if table.entries.is_empty() { "" } else { "," };
        return Some((at.start + 1..at.start + 1, format!(" {line}{comma}")));
    }
    if at.is_empty() {
        let ends = table.entries.iter().filter_map(value).map(|value| value.end);
        let ends: Vec<_> = ends.filter(|end| is_before_headers(table, *end)).collect();
        let Some(last) = ends.into_iter().max() else { return Some((0..0, format!("{line}\n"))) };
        let end = text[last..].find('\n').map_or(text.len(), |end| last + end);
        return Some((end..end, format!("\n{line}")));
    }
    let end = text[at.end..].find('\n').map_or(text.len(), |end| at.end + end);
    Some((end..end, format!("\n{line}")))
}

/// Whether no header of a table stands above.
fn is_before_headers(file: &Table, at: usize) -> bool {
    let headers = file
        .entries
        .iter()
        .filter(|entry| value(entry).is_none() || is_list_of_tables(&entry.node));
    headers.into_iter().all(|entry| !matches!(&entry.place, Place::File(key) if key.start < at))
}

/// Whether it is one whose tables have headers.
fn is_list_of_tables(node: &Node) -> bool {
    matches!(&node.value, Value::List(nodes) if nodes.iter().any(|node| matches!(node.value, Value::Table(_))))
}

#[cfg(test)]
mod tests {
    use crate::scenario::{Overrides, parse};

    const OFFICE: &str = "# An office.\nlength = \"1 h\" # short\n\n[servers.fax] # one\nlines = 4\n[servers]\nother = { lines = 2 }\n\n\
                          [[traffic]]\nname = \"in\"\nfrom = \"remote\"\nto = \"fax-clients\"\nrate = \"20 /h\"\n";

    fn with(text: &str, set: &[&str]) -> String {
        let set = set.iter().map(|&it| it.to_owned()).collect();
        let loaded = parse("a.toml", text, &Overrides { seed: None, set }).unwrap();
        let text = loaded.with_options();
        let again = parse("a.toml", &text, &Overrides::default()).unwrap();
        assert!(again.scenario == loaded.scenario, "{text}");
        text
    }

    #[test]
    fn values_change_in_their_places() {
        assert_eq!(with(OFFICE, &[]), OFFICE);
        let text = with(OFFICE, &["fax.lines=6", "in.rate=30 /h", "other.lines=3"]);
        let expected = OFFICE.replace("lines = 4", "lines = 6").replace("20 /h", "30 /h");
        assert_eq!(text, expected.replace("lines = 2", "lines = 3"));
    }

    #[test]
    fn values_that_are_new_stand_in_their_tables() {
        let text =
            with(OFFICE, &["load=1.5", "fax.storage=4 MiB", "in.redials=1", "other.storage=8 MiB"]);
        for line in [
            "\"1 h\" # short\nload = 1.5\n",
            "[servers.fax] # one\nstorage = \"4 MiB\"\nlines = 4\n",
            "other = { storage = \"8 MiB\", lines = 2 }",
            "[[traffic]]\nredials = 1\nname",
        ] {
            assert!(text.contains(line), "{line}\n\n{text}");
        }
        // Of a part that the text leaves out there is no place.
        let text = with(OFFICE, &["remote.busy=0.2"]);
        assert!(text.contains("busy = 0.2"), "{text}");
    }
}
