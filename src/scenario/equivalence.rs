//! Compares the texts of scenario files without loading them, and finds the policies that they name.

use toml::{Table, Value};

use super::rules::as_written;

/// Keys of scenarios, and options, whose values are policies.
pub(crate) const POLICY_KEYS: [&str; 2] = ["rules", "baseline"];

/// Whether two scenario files differ only in comments, layout, title and the name of the patent's policy. The order of tables
/// counts, since it numbers the servers.
pub(crate) fn are_equivalent(one: &str, other: &str) -> bool {
    let normalised = |text: &str| {
        let mut table = text.parse::<Table>().ok()?;
        table.retain(|key, _| key != "title");
        each_policy(&mut table, &mut |name| *name = as_written(name).into_owned());
        if let Some(Value::Table(settings)) = table.get_mut("settings") {
            let renamed = |(name, value): (String, _)| (as_written(&name).into_owned(), value);
            *settings = std::mem::take(settings).into_iter().map(renamed).collect();
        }
        Some(table.to_string())
    };
    normalised(one).is_some_and(|one| Some(one) == normalised(other))
}

/// Visits the policies that a scenario names: its own, those of its study, and those of its expectations.
pub(crate) fn each_policy(scenario: &mut Table, visit: &mut dyn FnMut(&mut String)) {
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
                    each_policy(table, visit);
                }
                _ => {}
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SITE: &str = "rules = 'seed/random'\n[settings.seed]\nx = 1\n[servers.a]\n[servers.b]\n\
                        [study]\nrules = ['seed', 'hardened']\n[[expect]]\nrules = 'seed'\n";

    #[test]
    fn comments_and_the_policys_other_name_make_no_difference() {
        let reworded = format!(
            "# A site.\r\ntitle = 'Site'\n{}",
            SITE.replace("seed", "patent").replace('\'', "\"")
        );
        assert!(are_equivalent(SITE, &reworded));
    }

    #[test]
    fn values_and_the_order_of_servers_do() {
        for (old, new) in [
            ("x = 1", "x = 2"),
            ("[servers.a]\n[servers.b]", "[servers.b]\n[servers.a]"),
            ("seed/random", "seed"),
        ] {
            assert!(!are_equivalent(SITE, &SITE.replace(old, new)), "{new}");
        }
        assert!(!are_equivalent("[servers.a]\nlan = 'seed'", "[servers.a]\nlan = 'patent'"));
        assert!(!are_equivalent("[", "["));
    }
}
