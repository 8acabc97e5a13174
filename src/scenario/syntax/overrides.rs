//! Applies the command-line overrides `--set path=value` and `--seed` to the TOML tree, before the
//! tree is converted to a scenario. Each path is checked against the [`SectionDescription`]s, which
//! list the valid keys.

use super::error::{ScenarioError, ScenarioSource, SourceLocation};
use super::groups;
use super::hints::{hint, quoted_list, suggest_by_meaning};
use super::kind::EntityKind;
use super::names::declared_names;
use super::section::{KeyContent, KeyDescription, SectionDescription};
use super::spelling::upgrade_keys;
use super::tree::{Node, Table, Value};
use crate::scenario::migrate;
use crate::scenario::sections::root::UNRESERVED_KEYS;

/// Command-line overrides of values in a scenario file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Overrides {
    /// Replaces the random seed (`--seed`).
    pub seed: Option<u64>,
    /// Replaces values (`--set`), each given as `path=value`. The path starts with a top-level key
    /// or the name of an entity, such as a server or LAN. The value is parsed as TOML if possible,
    /// or else taken as a string.
    pub set: Vec<String>,
}

/// Applies all `overrides` to `root`, `--seed` last.
pub(in crate::scenario) fn apply(
    root: &mut Table,
    description: &SectionDescription,
    overrides: &Overrides,
    source: &ScenarioSource,
) -> Result<(), ScenarioError> {
    for (index, option) in overrides.set.iter().enumerate() {
        if migrate::names_removed_setting(option) {
            continue;
        }
        let location = SourceLocation::SetOption(index);
        apply_set_option(root, description, option, &location)
            .map_err(|message| source.error_at(&location, message))?;
        // The value may be a table with keys of its own.
        upgrade_keys(root, description, source)?;
    }
    if let Some(seed) = overrides.seed {
        root.set(
            "seed",
            Node { value: Value::Integer(seed.into()), location: SourceLocation::SeedOption },
        );
    }
    Ok(())
}

impl crate::scenario::LoadedScenario {
    /// Returns the paths from the root of the values that come from any of these `options`. The key of a group
    /// is listed for each member.
    pub(crate) fn paths_set_by(&self, options: &[String]) -> Vec<String> {
        let mut paths = Vec::new();
        let mut tables = vec![(String::new(), self.root())];
        while let Some((prefix, table)) = tables.pop() {
            for entry in &table.entries {
                let path = format!("{prefix}{}", entry.key);
                match (&entry.node.value, &entry.node.location) {
                    (Value::Table(inner), _) => {
                        if let Some(&Node { value: Value::Integer(count), .. }) =
                            inner.get(groups::COUNT_KEY)
                        {
                            tables.extend(
                                (1..=count).map(|number| (format!("{path}{number}."), inner)),
                            );
                        }
                        tables.push((path + ".", inner));
                    }
                    (_, &SourceLocation::SetOption(index))
                        if options.contains(&self.source.set_options[index]) =>
                    {
                        paths.push(path);
                    }
                    _ => {}
                }
            }
        }
        paths
    }
}

/// Applies one `path=value` option.
fn apply_set_option(
    root: &mut Table,
    description: &SectionDescription,
    option: &str,
    location: &SourceLocation,
) -> Result<(), String> {
    let Some((path, text)) = option.split_once('=') else {
        return Err("`=` is missing; expected path=value, such as server1.lines=6".to_owned());
    };
    let path: Vec<_> = path.trim().split('.').collect();
    let value = parse_value(text.trim(), location)?;
    let first = path[0];
    let rest = &path[1..];
    let may_name_part = UNRESERVED_KEYS.contains(&first)
        && (!rest.is_empty() || matches!(value.value, Value::Table(_)));
    if description.key(first).is_some() && !may_name_part {
        return set_in_section(root, description, &path, value);
    }
    let is_key = description.key_in_any_spelling(first).is_some();
    // The path may start with the name of an entity. Find its section, such as `servers`.
    let section_key_if_declared = |kind: &EntityKind| {
        let position = declared_names(root, *kind).iter().position(|(name, _)| *name == first);
        position.map(|_| kind.key())
    };
    let group_section_key = || groups::section_of_member(root, first);
    if let Some(key) =
        EntityKind::ALL.iter().find_map(section_key_if_declared).or_else(group_section_key)
    {
        let in_part = [&[key], &path[..]].concat();
        let result = set_in_section(root, description, &in_part, value.clone());
        // The default clients are called `clients`, but the path may mean their whole section.
        if result.is_err() && is_key && set_in_section(root, description, &path, value).is_ok() {
            return Ok(());
        }
        return result;
    }
    if is_key {
        return set_in_section(root, description, &path, value);
    }
    let entity_names = EntityKind::ALL.iter().flat_map(|kind| declared_names(root, *kind));
    let entity_names: Vec<_> = entity_names.map(|(name, _)| name).collect();
    let known = [&entity_names[..], &key_names(description)].concat();
    let fallback = || match &entity_names[..] {
        [] => "start the path with a key".to_owned(),
        entity_names => {
            format!("start the path with a key or with one of {}", quoted_list(entity_names))
        }
    };
    Err(format!(
        "`{first}` is neither a key nor a name in the scenario; {}",
        hint(first, &known, || suggest_by_meaning(first, description).unwrap_or_else(fallback))
    ))
}

/// Parses `text` as a TOML value, falling back to an unquoted string. Text that TOML would read as
/// a date or time, such as `09:30:00`, also becomes a string. Invalid TOML that starts with a
/// bracket or quote is an error.
fn parse_value(text: &str, location: &SourceLocation) -> Result<Node, String> {
    match Node::parse(text, location) {
        Some(node) if !matches!(node.value, Value::Datetime(_)) => Ok(node),
        None if text.starts_with(['[', '{', '"', '\'']) => {
            Err(format!("`{text}` is not valid TOML; check its brackets and quotes"))
        }
        _ => Ok(Node { value: Value::Text(text.to_owned()), location: location.clone() }),
    }
}

/// Sets the value at `path`, relative to the section `table`.
fn set_in_section(
    table: &mut Table,
    description: &SectionDescription,
    path: &[&str],
    value: Node,
) -> Result<(), String> {
    let Some((first, rest)) = path.split_first() else {
        let keys = quoted_list(&key_names(description));
        return Err(format!("the path ends at a table; append one of {keys}"));
    };
    let Some(key) = description.key_in_any_spelling(first) else {
        let known = key_names(description);
        let fallback = || {
            let suggestion = suggest_by_meaning(first, description);
            suggestion.unwrap_or_else(|| format!("valid keys are {}", quoted_list(&known)))
        };
        return Err(format!("unknown key `{first}`; {}", hint(first, &known, fallback)));
    };
    set_under_key(table, key, rest, value)
}

/// Sets the value at the path `rest`, relative to `key` in `table`.
fn set_under_key(
    table: &mut Table,
    key: &KeyDescription,
    rest: &[&str],
    value: Node,
) -> Result<(), String> {
    let not_a_table = || format!("`{}` is not a table in the file; correct it there", key.name);
    match &key.content {
        KeyContent::Value if rest.is_empty() => {
            table.set(&key.name, value);
            Ok(())
        }
        // A list replaces all tables of an array, as in `faults=[]`.
        KeyContent::TableArray(_) if rest.is_empty() && matches!(value.value, Value::List(_)) => {
            table.set(&key.name, value);
            Ok(())
        }
        // A table adds or replaces an entity, as in `trunks.backup={channels=30}`.
        KeyContent::NamedTables(_) if rest.len() == 1 && matches!(value.value, Value::Table(_)) => {
            let entities = table.table_or_insert(&key.name, &value.location);
            entities.ok_or_else(not_a_table)?.set(rest[0], value);
            Ok(())
        }
        KeyContent::Value => Err(format!(
            "`{}` is a value, not a table; end the path there and set the whole value",
            key.name
        )),
        KeyContent::Table(description) => {
            let inner =
                table.table_or_insert(&key.name, &value.location).ok_or_else(not_a_table)?;
            set_in_section(inner, description, rest, value)
        }
        KeyContent::NamedTables(description) => {
            let entities =
                table.table_or_insert(&key.name, &value.location).ok_or_else(not_a_table)?;
            if let Some(name) = rest.first()
                && groups::is_member(&entities.entries, name)
            {
                // A member of a group (a table with a `count`) may have no table of its own yet, so
                // create one for the override.
                entities.table_or_insert(name, &value.location);
            }
            let names: Vec<_> = entities.entries.iter().map(|entry| entry.key.clone()).collect();
            let index = find_named_index(&names, rest, &key.name)?;
            match &mut entities.entries[index].node.value {
                Value::Table(entity) => set_in_section(entity, description, &rest[1..], value),
                _ => Err(not_a_table()),
            }
        }
        KeyContent::TableArray(description) => {
            let names: Vec<_> = table
                .tables(&key.name)
                .map(|item| match item.get("name") {
                    Some(Node { value: Value::Text(name), .. }) => name.clone(),
                    _ => String::new(),
                })
                .collect();
            // A table in an array is selected by its one-based position or by its name.
            let parse_position =
                |text: &&&str| text.parse().ok().filter(|n| (1..=names.len()).contains(n));
            let index = match rest.first().as_ref().and_then(parse_position) {
                Some(position) => position - 1,
                None => find_named_index(&names, rest, &key.name)?,
            };
            let mut items = table.tables_mut(&key.name);
            let item = items.nth(index).ok_or_else(not_a_table)?;
            set_in_section(item, description, &rest[1..], value)
        }
    }
}

fn key_names(description: &SectionDescription) -> Vec<&str> {
    description.keys.iter().map(|key| key.name.as_str()).collect()
}

/// Returns the index in `names` of the first segment of the path `rest`. `key` is the section that
/// holds the names, for error messages.
fn find_named_index(names: &[String], rest: &[&str], key: &str) -> Result<usize, String> {
    let list_names = || match names {
        [] => format!("the file has nothing under `{key}`"),
        _ => format!("continue the path with one of {}", quoted_list(names)),
    };
    let Some(name) = rest.first() else {
        return Err(format!("the path ends at `{key}`; {}", list_names()));
    };
    names.iter().position(|known| known == name).ok_or_else(|| {
        format!("there is no `{name}` under `{key}`; {}", hint(name, names, list_names))
    })
}
