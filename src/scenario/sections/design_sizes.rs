//! The key `sizes` of `[design]`: the numbers of lines and channels that can be bought.

use serde_json::{Value as Json, json};

use super::design::{ANY_NAME, DESIGN_KEY, describe_unknown, full_paths, overlap};
use crate::base::ordering::StableSort as _;
use crate::scenario::LoadedScenario;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::parsers::{ValueParser, integer, list};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::tree::{Entry, Node, Table, Value};

/// Each section that has a size, with its key.
const SIZE_KEYS: [[&str; 2]; 2] = [["servers", "lines"], ["trunks", "channels"]];

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SizeList {
    path: String,
    /// In ascending order.
    sizes: Vec<u32>,
}

pub(super) struct SizesParser;

fn size_list() -> impl ValueParser<Output = Vec<u32>> {
    list(integer(1, 10_000)).at_least(1)
}

impl ValueParser for SizesParser {
    type Output = Vec<SizeList>;

    fn schema(&self) -> Json {
        json!({ "type": "object", "additionalProperties": { "anyOf": [size_list().schema(), { "type": "object" }] } })
    }

    fn expected(&self) -> String {
        "a table such as { \"pri.channels\" = [23, 46], lines = [2, 4, 8] }".to_owned()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Self::Output, ScenarioError> {
        let Value::Table(table) = &node.value else {
            return Err(reader.type_error(node, &self.expected()));
        };
        let mut lists = Vec::new();
        for (path, entry) in flatten(table, "") {
            let mut sizes = size_list().read(&entry.node, reader)?;
            sizes.stable_sort();
            lists.push(SizeList { path, sizes });
        }
        Ok(lists)
    }
}

/// Returns the entries of `table` with their paths. Without quotes, TOML makes `pri.channels` a nested table.
fn flatten<'t>(table: &'t Table, prefix: &str) -> Vec<(String, &'t Entry)> {
    let mut entries = Vec::new();
    for entry in &table.entries {
        match &entry.node.value {
            Value::Table(inner) => {
                entries.extend(flatten(inner, &format!("{prefix}{}.", entry.key)));
            }
            _ => entries.push((format!("{prefix}{}", entry.key), entry)),
        }
    }
    entries
}

/// Checks that each name stands for lines or channels. The groups of `root` are not expanded.
pub(super) fn check_sizes(root: &Table, reader: &ScenarioReader) -> Result<(), ScenarioError> {
    let Some(table) = root.table(DESIGN_KEY).and_then(|design| design.table("sizes")) else {
        return Ok(());
    };
    for (path, entry) in flatten(table, "") {
        let paths = full_paths(root, &path);
        let name = path.split('.').next().unwrap_or_default();
        // `plan --choose` may try a smaller group.
        if paths.iter().any(|full| has_size(full))
            || reader.names.group_of_absent_member(name).is_some()
        {
            continue;
        }
        let message = if paths.is_empty() {
            describe_unknown(root, &path)
        } else {
            format!("`{path}` has no sizes; name the lines of servers or the channels of trunks")
        };
        return Err(reader.error_at(&entry.location, message));
    }
    Ok(())
}

fn has_size(path: &[String]) -> bool {
    SIZE_KEYS
        .iter()
        .any(|[section, key]| overlap(&[*section, ANY_NAME, *key].map(str::to_owned), path))
}

impl LoadedScenario {
    /// Returns the lines or channels with which a server or trunk is for sale, in ascending order, or
    /// `None` if any number is.
    pub(crate) fn listed_sizes(&self, name: &str) -> Option<&[u32]> {
        let [section, key] =
            SIZE_KEYS[usize::from(self.scenario.trunks.iter().any(|trunk| trunk.name == name))];
        let own = [section, name, key].map(str::to_owned);
        let mut applicable = Vec::new();
        for SizeList { path, sizes } in self.scenario.design.sizes.iter().flatten() {
            let paths = full_paths(&self.root, path);
            if let Some(full) = paths.iter().find(|full| overlap(full, &own)) {
                let breadth = if full.get(1) == Some(&own[1]) { paths.len() } else { usize::MAX };
                applicable.push((breadth, &sizes[..]));
            }
        }
        applicable.into_iter().min_by_key(|(breadth, _)| *breadth).map(|(_, sizes)| sizes)
    }
}
