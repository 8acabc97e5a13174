//! Applies command-line overrides to the text of a scenario file in place, preserving its comments
//! and layout.

use std::path::Path;

use toml_edit::{DocumentMut, Item};

use super::error::{ScenarioError, SourceLocation};
use super::kind::EntityKind;
use super::relocation::Relocation;
use super::spelling::use_spelling_of_file;
use super::tree::{Entry, Node, Table, Value};
use crate::scenario::sections::defaults::without_derived_values;
use crate::scenario::{DESCRIPTION, LoadedScenario, Overrides, parse};

impl LoadedScenario {
    /// Returns [`Self::text`] with the overrides written into it.
    pub(crate) fn text_with_overrides(&self) -> String {
        with_line_endings_of(self.text(), &self.edit(self.text(), self.root()))
    }

    /// Returns the user's file with its overrides and the options `set` written into it, to be saved as `path`.
    pub(crate) fn changed_file(
        &self,
        set: &[String],
        path: &Path,
    ) -> Result<String, ScenarioError> {
        let set = [&self.source.set_options, set].concat();
        let changed = parse(&self.source.name, &self.source.text, &Overrides { seed: None, set })?;
        let text = with_line_endings_of(
            &self.source.text,
            &changed.edit(&self.source.text, &changed.root),
        );
        Ok(Relocation::between(self.source.name.as_ref(), path).apply(&text))
    }

    /// Writes the overrides in `root` into `text`. If that does not give this scenario, the file is
    /// generated from `root`, without comments.
    fn edit(&self, text: &str, root: &Table) -> DocumentMut {
        // A new server would get default clients, and with them a part of the traffic.
        for lists_clients in [false, true] {
            let Ok(mut document) = text.parse::<DocumentMut>() else { break };
            let mut changed = with_needed_defaults(root, lists_clients);
            use_spelling_of_file(&mut changed, &DESCRIPTION, &self.source.text);
            write_overrides(document.as_item_mut(), &changed);
            let reloaded = parse(&self.source.name, &document.to_string(), &Overrides::default());
            if reloaded.is_ok_and(|reloaded| reloaded.scenario == self.scenario) {
                return document;
            }
        }
        root.to_toml_file().parse().expect("a generated file is valid TOML")
    }
}

pub(super) fn with_line_endings_of(original: &str, document: &DocumentMut) -> String {
    let text = document.to_string().replace("\r\n", "\n");
    if original.contains("\r\n") { text.replace('\n', "\r\n") } else { text }
}

/// Marks as overrides the default entities that the file must list. Defaults exist only while it
/// has no entity of their kind.
fn with_needed_defaults(root: &Table, lists_clients: bool) -> Table {
    let mut root = without_derived_values(root);
    for kind in EntityKind::ALL {
        let is_needed = root.get(kind.key()).is_some_and(has_override)
            || lists_clients && kind == EntityKind::Client;
        let Some(section) = root.existing_table_mut(kind.key()).filter(|_| is_needed) else {
            continue;
        };
        for entity in &mut section.entries {
            if entity.node.location == SourceLocation::Default {
                entity.node.location = SourceLocation::SetOption(0);
            }
        }
    }
    // Unless a log names its clients, it gets default ones.
    for traffic in root.tables_mut(EntityKind::Traffic.key()).filter(|_| lists_clients) {
        let key = EntityKind::Client.key();
        let clients = traffic.get(key).filter(|node| node.location == SourceLocation::Default);
        if let Some(listed) =
            clients.and_then(|node| Node::parse(&node.to_toml(), &SourceLocation::SetOption(0)))
        {
            traffic.set(key, listed);
        }
    }
    root
}

fn is_override(node: &Node) -> bool {
    matches!(node.location, SourceLocation::SetOption(_) | SourceLocation::SeedOption)
}

fn has_override(node: &Node) -> bool {
    is_override(node)
        || match &node.value {
            Value::Table(table) => table.entries.iter().any(|entry| has_override(&entry.node)),
            Value::List(nodes) => nodes.iter().any(has_override),
            _ => false,
        }
}

/// Writes the overrides in `changed` into `parent`, which is the same table in the file.
fn write_overrides(parent: &mut Item, changed: &Table) {
    let has_header = parent.as_table().is_some_and(|table| !table.is_dotted());
    let Some(table) = parent.as_table_like_mut() else { return };
    let mut has_new_key = false;
    for Entry { key, node, .. } in changed.entries.iter().filter(|entry| has_override(&entry.node))
    {
        match (table.get_mut(key), &node.value) {
            (Some(item), Value::Table(inner)) if !is_override(node) => write_overrides(item, inner),
            (Some(item), Value::List(nodes)) if !is_override(node) => {
                for (index, node) in nodes.iter().enumerate() {
                    if let (Some(item), Value::Table(inner)) = (item.get_mut(index), &node.value) {
                        write_overrides(item, inner);
                    }
                }
            }
            (Some(Item::Value(value)), _) => replace(value, to_value(node)),
            _ => {
                // The order of the parts matters, and a header could land before an inline table.
                let follows_inline =
                    table.iter().last().is_some_and(|(_, item)| item.is_inline_table());
                table.insert(
                    key,
                    if has_header && !follows_inline {
                        to_item(node)
                    } else {
                        to_value(node).into()
                    },
                );
                has_new_key = true;
            }
        }
    }
    if let Some(inline) = parent.as_inline_table_mut().filter(|_| has_new_key) {
        // The space before the closing brace belongs to the value that was the last.
        for (_, value) in inline.iter_mut() {
            if value.decor().suffix().and_then(|suffix| suffix.as_str()) == Some(" ") {
                value.decor_mut().clear();
            }
        }
    }
}

/// Keeps the comments beside the old value, and those within a list that only grows.
fn replace(value: &mut toml_edit::Value, mut new: toml_edit::Value) {
    if let (Some(list), Some(longer)) = (value.as_array_mut(), new.as_array())
        && list.len() < longer.len()
        && list.iter().zip(longer).all(|(old, new)| old.is_str() && old.as_str() == new.as_str())
    {
        return list.extend(longer.iter().skip(list.len()).cloned());
    }
    *new.decor_mut() = value.decor().clone();
    *value = new;
}

/// Leaves out the items that the loader has added to an overridden list.
fn to_value(node: &Node) -> toml_edit::Value {
    let mut node = node.clone();
    if is_override(&node)
        && let Value::List(items) = &mut node.value
    {
        items.retain(is_override);
    }
    node.to_toml().parse().expect("a node is formatted as valid TOML")
}

/// Gives each table a header. The keys that a member has inherited from its group are left out.
fn to_item(node: &Node) -> Item {
    let Value::Table(source) = &node.value else { return to_value(node).into() };
    let mut table = toml_edit::Table::new();
    table.set_implicit(!source.entries.is_empty());
    for entry in &source.entries {
        if !matches!(entry.location, SourceLocation::File(_)) {
            table.insert(&entry.key, to_item(&entry.node));
        }
    }
    table.into()
}

#[cfg(test)]
mod tests {
    use crate::scenario::{Overrides, parse};
    use crate::tests::size::quick_or_full;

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
        let text =
            apply(OFFICE, &["load=1.5", "fax.disk=4 MiB", "in.redials=1", "other.disk=8 MiB"]);
        for line in [
            "\"1 h\" # short\nload = 1.5\n",
            "[servers.fax] # one\nlines = 4\ndisk = \"4 MiB\"\n",
            "other = { lines = 2, disk = \"8 MiB\" }",
            "\"20 /h\"\nredials = 1\n",
        ] {
            assert!(text.contains(line), "{line}\n\n{text}");
        }
    }

    #[test]
    fn any_overrides_keep_the_scenario_and_its_comments() {
        const OPTIONS: [&str; 8] = [
            "remote.busy=0.2",
            "servers.spare={lines=3}",
            "trunks.sip={channels=4}",
            "fax-clients.number=other",
            "fax.count=2",
            "settings.hardened.copies=2",
            "assume-redundant=['other.disk']",
            "faults=[{part='other',at='1 s'}]",
        ];
        for chosen in (0..1_u32 << OPTIONS.len()).step_by(quick_or_full(5, 1)) {
            let indices = (0..OPTIONS.len()).filter(|index| chosen >> index & 1 == 1);
            let set: Vec<_> = indices.map(|index| OPTIONS[index]).collect();
            let text = apply(&OFFICE.replace('\n', "\r\n"), &set);
            assert_eq!(text.matches('#').count(), 3, "{set:?}: {text}");
            assert_eq!(text.matches('\n').count(), text.matches("\r\n").count());
        }
    }
}
