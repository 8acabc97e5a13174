//! Compares the texts of scenario files as plain TOML, without validating them as scenarios.

use toml::{Table, Value};

use super::error::ScenarioSource;
use super::{spelling, tree};
use crate::scenario::DESCRIPTION;

/// Returns whether two scenario files differ only in comments, layout, title and
/// [older words](crate::migrate::words). The order of tables
/// matters, because it determines the server IDs. Invalid TOML is equivalent to nothing, not even to
/// itself.
pub(crate) fn are_equivalent(left: &str, right: &str) -> bool {
    normalised(left).is_some_and(|left| Some(left) == normalised(right))
}

/// Returns a text that equivalent files have in common. It has the older words, because the keys of saved
/// answers are hashed from it.
pub(crate) fn normalised(text: &str) -> Option<String> {
    let source =
        ScenarioSource { name: String::new(), text: text.to_owned(), set_options: Vec::new() };
    let mut root = tree::parse(&source).ok()?;
    spelling::upgrade_keys(&mut root, &DESCRIPTION, &source).ok()?;
    spelling::use_older_words(&mut root, &DESCRIPTION, text);
    root.entries.retain(|entry| entry.key != "title");
    plain_table(&root).map(|table| table.to_string())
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

#[cfg(test)]
mod tests {
    use super::*;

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
    fn key_of_a_log_is_hashed_as_written() {
        for key in ["log", "xferfaxlog"] {
            let text = format!("[[traffic]]\n{key} = \"a\"\n");
            assert_eq!(normalised(&text), Some(text));
        }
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
