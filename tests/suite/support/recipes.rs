//! The recipes of the manual, and the sites that they make of the example `one-office`.

use std::fs;

use toml::{Table, Value};

use super::repository;

pub(crate) fn all() -> Vec<String> {
    let manual = fs::read_to_string(repository().join("docs/recipes.md")).unwrap();
    let blocks = manual.split("```").filter_map(|block| block.strip_prefix("toml\n"));
    blocks.map(str::to_owned).collect()
}

/// Returns the example with the tables and keys of all `additions`.
pub(crate) fn site_with(additions: &[&str]) -> String {
    let mut site: Table = include_str!("../../../scenarios/one-office.toml").parse().unwrap();
    for text in additions {
        let addition: Table = text.parse().unwrap();
        // Only the recipe for pages replaces keys of the example. `merge` refuses any other conflict.
        if addition.contains_key("documents") {
            let letter = site["documents"]["letter"].as_table_mut().unwrap();
            letter.remove("pages");
            letter.remove("count");
        }
        merge(&mut site, addition);
    }
    site.to_string()
}

fn merge(site: &mut Table, more: Table) {
    for (key, value) in more {
        match (site.get_mut(&key), value) {
            (Some(Value::Table(old)), Value::Table(new)) => merge(old, new),
            (Some(Value::Array(old)), Value::Array(new)) => old.extend(new),
            (_, value) => assert!(site.insert(key, value).is_none()),
        }
    }
}
