//! Compares the texts of scenario files, and finds the policies that they name. Both work on the
//! plain TOML, without validating it as a scenario.

use toml::{Table, Value};

use super::error::ScenarioSource;
use super::{spelling, tree};
use crate::scenario::DESCRIPTION;
use crate::scenario::sections::policy_names::canonical_policy_name;

/// The scenario keys and command-line options whose values are policy names.
pub(crate) const POLICY_KEYS: [&str; 3] = ["policy", "rules", "baseline"];

/// Returns whether two scenario files differ only in comments, layout, title and
/// [synonyms](crate::record::synonyms), including `seed` for the policy `patent`. The order of tables
/// matters, because it determines the server IDs. Invalid TOML is equivalent to nothing, not even to
/// itself.
pub(crate) fn are_equivalent(left: &str, right: &str) -> bool {
    normalised(left).is_some_and(|left| Some(left) == normalised(right))
}

/// Returns a text that equivalent files have in common.
pub(crate) fn normalised(text: &str) -> Option<String> {
    let mut table = parse_in_older_words(text)?;
    table.retain(|key, _| key != "title");
    for_each_policy(&mut table, &mut |name| *name = canonical_policy_name(name).into_owned());
    if let Some(Value::Table(settings)) = table.get_mut("settings") {
        let renamed =
            |(name, value): (String, _)| (canonical_policy_name(&name).into_owned(), value);
        *settings = std::mem::take(settings).into_iter().map(renamed).collect();
    }
    Some(table.to_string())
}

fn parse_in_older_words(text: &str) -> Option<Table> {
    let source =
        ScenarioSource { name: String::new(), text: text.to_owned(), set_options: Vec::new() };
    let mut root = tree::parse(&source).ok()?;
    spelling::use_older_keys(&mut root, &DESCRIPTION, &source).ok()?;
    spelling::use_older_values(&mut root, &DESCRIPTION);
    plain_table(&root)
}

fn plain_table(table: &tree::Table) -> Option<Table> {
    table.entries.iter().map(|entry| Some((entry.key.clone(), plain_value(&entry.node)?))).collect()
}

fn plain_value(node: &tree::Node) -> Option<Value> {
    match &node.value {
        tree::Value::Table(table) => plain_table(table).map(Value::Table),
        tree::Value::List(items) => {
            items.iter().map(plain_value).collect::<Option<_>>().map(Value::Array)
        }
        _ => node.to_toml().parse().ok(),
    }
}

/// Calls `visit` on each policy name in a scenario: at the top level, in its study and in its
/// expectations.
pub(crate) fn for_each_policy(scenario: &mut Table, visit: &mut dyn FnMut(&mut String)) {
    fn items(value: &mut Value) -> &mut [Value] {
        match value {
            Value::Array(items) => items,
            single => std::slice::from_mut(single),
        }
    }
    for (key, value) in scenario {
        for item in items(value) {
            match item {
                Value::String(name) if POLICY_KEYS.contains(&key.as_str()) => visit(name),
                Value::Table(table) if key == "study" || key == "expect" => {
                    for_each_policy(table, visit);
                }
                _ => {}
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `seed` is the patent's policy, and `seed/random` is that policy with random peer selection.
    const SCENARIO: &str = "rules = 'seed/random'\n[settings.seed]\nx = 1\n[servers.a]\n[servers.b]\n\
                        [study]\nrules = ['seed', 'hardened']\n[[expect]]\nrules = 'seed'\n";

    #[test]
    fn comments_title_and_policy_alias_are_ignored() {
        let reworded = format!(
            "# A site.\r\ntitle = 'Site'\n{}",
            SCENARIO.replace("seed", "patent").replace('\'', "\"")
        );
        assert!(are_equivalent(SCENARIO, &reworded));
    }

    #[test]
    fn different_values_server_order_or_invalid_toml_are_not_equivalent() {
        for (old, new) in [
            ("x = 1", "x = 2"),
            ("[servers.a]\n[servers.b]", "[servers.b]\n[servers.a]"),
            ("seed/random", "seed"),
        ] {
            assert!(!are_equivalent(SCENARIO, &SCENARIO.replace(old, new)), "{new}");
        }
        // Here `seed` and `patent` name LANs, so they are not aliases.
        assert!(!are_equivalent("[servers.a]\nlan = 'seed'", "[servers.a]\nlan = 'patent'"));
        assert!(!are_equivalent("[servers.disk]", "[servers.storage]"));
        assert!(!are_equivalent("[", "["));
    }
}
