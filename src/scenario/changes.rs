//! Finds the differences between two scenario files. Defaults count as if they were written.

use toml::{Table, Value};

use super::alignment::TrafficAlignment;
use super::syntax::explain;
use super::{Arrivals, DESCRIPTION, LoadedScenario};
use crate::record::file_changes::{Condition, FileChanges, KeyChange};

/// The top-level keys that do not affect a comparison.
const IGNORED_KEYS: [&str; 6] = ["title", "seed", "study", "design", "expect", "full"];
const TABLE_ARRAYS: [&str; 4] = ["traffic", "faults", "drains", "disturbances"];
/// The sections whose order affects a run.
const ORDERED_SECTIONS: [&str; 5] = ["servers", "trunks", "clients", "facsimiles", "documents"];

impl LoadedScenario {
    /// Returns every key's value. Arrays of tables become tables, by name or else by position.
    pub(super) fn effective_values(&self) -> Table {
        let text = explain::explain(self.root(), &DESCRIPTION, &self.source);
        let mut root: Table = text.parse().expect("an explained scenario is valid TOML");
        root.retain(|key, _| !IGNORED_KEYS.contains(&key));
        root.insert("policy".to_owned(), self.scenario.policy.into());
        for key in TABLE_ARRAYS {
            let Some(Value::Array(items)) = root.remove(key) else { continue };
            let mut named = Table::new();
            for (position, mut item) in (1..).zip(items) {
                let name = item.as_table_mut().and_then(|table| table.remove("name"));
                named.insert(name.as_ref().map_or_else(|| format!("{position}"), plain_text), item);
            }
            root.insert(key.to_owned(), named.into());
        }
        root
    }

    /// Returns the value at each of `paths`, which start at the root. Defaults count as written.
    pub(crate) fn values_at(&self, paths: &[&str]) -> Vec<Option<Value>> {
        let root = Value::from(self.effective_values());
        let mut values = Vec::new();
        for path in paths {
            values.push(path.split('.').try_fold(root.clone(), |value, key| {
                value.get(key).cloned().or(group_member(value.as_table()?, key))
            }));
        }
        values
    }

    /// Returns whether the override of `path` changes a [`Condition`] rather than the design.
    pub(crate) fn is_condition(&self, path: &str) -> bool {
        Condition::of_path(&self.full_path(path)).is_some()
    }

    /// Returns `path` with the section of the part that it starts with, as in `servers.fax.lines`.
    pub(crate) fn full_path(&self, path: &str) -> String {
        let root = self.effective_values();
        let name = path.split('.').next().unwrap_or(path);
        let has_part = |section: &Value| {
            section.as_table().is_some_and(|parts| {
                parts.get(name).is_some_and(Value::is_table) || group_member(parts, name).is_some()
            })
        };
        let section =
            root.iter().find(|(_, section)| !root.contains_key(name) && has_part(section));
        let prefix = section.map(|(key, _)| format!("{key}."));
        prefix.unwrap_or_default() + path
    }

    /// Returns the differences from `first`. `names` are those of `first` and of this file.
    pub(crate) fn changes_from(&self, first: &Self, names: [&str; 2]) -> FileChanges {
        let before = first.effective_values();
        let after = self.effective_values();
        let mut keys = Vec::new();
        first.collect_changes("", &before, &after, &mut keys);
        keys.retain(|change| {
            !(first.is_implied(&change.path, &before) && self.is_implied(&change.path, &after))
        });
        let alignment = TrafficAlignment::new(self, first);
        keys.retain(|change| !alignment.has_same_clients(&change.path));
        if !self.logged_faxes().eq(first.logged_faxes()) {
            let [before, after] = [first, self]
                .map(|loaded| Some(format!("{} faxes", loaded.logged_faxes().count())));
            keys.push(KeyChange { path: "traffic.log (contents)".to_owned(), before, after });
        }
        let same_traffic = keys.iter().all(|change| change.condition() != Some(Condition::Traffic));
        for key in ORDERED_SECTIONS {
            let old = section(&before, key);
            let new = section(&after, key);
            let before = common_names(&old, &new);
            let after = common_names(&new, &old);
            if before != after {
                keys.push(KeyChange {
                    path: format!("order of {key}"),
                    before: Some(before),
                    after: Some(after),
                });
            }
        }
        let [baseline, file] = names.map(str::to_owned);
        FileChanges { baseline, file, same_traffic, keys }
    }

    /// Returns whether `path` follows from the servers, as the clients of a file that names none do.
    /// `values` are the file's [`Self::effective_values`].
    fn is_implied(&self, path: &str, values: &Table) -> bool {
        match path.split('.').collect::<Vec<_>>()[..] {
            ["clients", ..] => !self.declares_clients(),
            ["traffic", source, key @ ("from" | "to")] => {
                let clients = section(values, "clients");
                let end = section(&section(values, "traffic"), source).remove(key);
                let names = match end {
                    Some(Value::Array(names)) => names,
                    name => Vec::from_iter(name),
                };
                !self.declares_clients() && names.iter().map(plain_text).eq(clients.keys().cloned())
            }
            _ => false,
        }
    }

    /// Two folders can hold different logs of the same name.
    fn logged_faxes(&self) -> impl Iterator<Item = impl PartialEq + use<>> {
        let rows = self.scenario.traffic.iter().flat_map(|source| match &source.arrivals {
            Arrivals::Log(replay) => &replay.rows[..],
            _ => &[],
        });
        rows.map(|row| (row.at, row.direction, row.pages, row.call_time))
    }

    /// Appends the differences between this scenario's table `before`, and `after`.
    fn collect_changes(
        &self,
        prefix: &str,
        before: &Table,
        after: &Table,
        changes: &mut Vec<KeyChange>,
    ) {
        if prefix.matches('.').count() == 1
            && let ([old], [new]) = (&own_parts(before, after)[..], &own_parts(after, before)[..])
        {
            // One part has replaced another, and may differ from it in more than its name.
            let path = format!("{prefix}{old}.name");
            changes.push(KeyChange {
                path,
                before: Some((*old).clone()),
                after: Some((*new).clone()),
            });
            let mut renamed = after.clone();
            let settings = renamed.remove(*new).unwrap_or_else(|| Table::new().into());
            renamed.insert((*old).clone(), settings);
            return self.collect_changes(prefix, before, &renamed, changes);
        }
        for key in before.keys().chain(after.keys().filter(|key| !before.contains_key(*key))) {
            let path = format!("{prefix}{key}");
            let [old, new] = [before, after]
                .map(|table| table.get(key).cloned().or_else(|| group_member(table, key)));
            let old = old.as_ref();
            let new = new.as_ref();
            if old == new {
                continue;
            }
            let is_table = old.into_iter().chain(new).all(Value::is_table);
            // The first level has sections, and the second has parts.
            let level = path.split('.').count();
            if is_table && (level == 1 || level == 2 && old.is_some() && new.is_some()) {
                let [old, new] = [old, new]
                    .map(|value| value.and_then(Value::as_table).cloned().unwrap_or_default());
                self.collect_changes(&format!("{path}."), &old, &new, changes);
            } else if is_table && level == 2 {
                let [before, after] = [old, new].map(|part| part.and(Some("present".to_owned())));
                changes.push(KeyChange { path, before, after });
            } else if !new.is_some_and(|value| self.has_value(&path, value)) {
                changes.push(KeyChange {
                    path,
                    before: old.map(plain_text),
                    after: new.map(plain_text),
                });
            }
        }
    }

    /// Returns whether `value` is only another spelling, such as `60 min` for `1 h`.
    pub(super) fn has_value(&self, path: &str, value: &Value) -> bool {
        self.with_overrides(&[format!("{path}={value}")])
            .is_ok_and(|changed| changed.scenario == self.scenario)
    }
}

pub(super) fn section(root: &Table, key: &str) -> Table {
    root.get(key).and_then(Value::as_table).cloned().unwrap_or_default()
}

/// Returns the settings of the part `name`, if one of the groups in `section` has such a member.
fn group_member(section: &Table, name: &str) -> Option<Value> {
    section.iter().find_map(|(group, settings)| {
        let number: i64 = name.strip_prefix(group.as_str())?.parse().ok()?;
        let mut settings = settings.as_table()?.clone();
        let count = settings.remove("count")?.as_integer()?;
        (1..=count).contains(&number).then_some(settings.into())
    })
}

/// Returns the parts of a section that the `other` lacks.
fn own_parts<'t>(own: &'t Table, other: &Table) -> Vec<&'t String> {
    let is_own = |name: &&String| {
        own[*name].is_table() && !other.contains_key(*name) && group_member(other, name).is_none()
    };
    own.keys().filter(is_own).collect()
}

/// Lists the names that both sections have, in the order of `own`.
fn common_names(own: &Table, other: &Table) -> String {
    let names: Vec<_> =
        own.keys().map(String::as_str).filter(|name| other.contains_key(*name)).collect();
    names.join(", ")
}

pub(super) fn plain_text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}
