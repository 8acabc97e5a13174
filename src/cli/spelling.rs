//! Which name output uses for the patent's policy: `seed` if the user wrote that, and otherwise `patent`. The command
//! line takes precedence over scenario files.

use std::sync::atomic::{AtomicBool, Ordering};

use clap::ArgMatches;
use toml::{Table, Value};

use crate::report::words::set_says_patent;
use crate::scenario::as_written;

/// Keys of scenarios, and options, whose values are policies.
const POLICY_KEYS: [&str; 2] = ["rules", "baseline"];

static IS_SET_BY_OPTIONS: AtomicBool = AtomicBool::new(false);

/// Follows the options of a command.
pub(super) fn follow_options(options: &ArgMatches) {
    let values = |id| {
        let given = options.ids().any(|it| it == id)
            && options.value_source(id) == Some(clap::parser::ValueSource::CommandLine);
        let raw = given.then(|| options.get_raw(id)).flatten();
        raw.into_iter().flatten().filter_map(|value| value.to_str())
    };
    let set = values("set").filter_map(|option| option.split_once('='));
    let set = set.filter(|(path, _)| path.trim() == "rules");
    let set = set.map(|(_, name)| name.trim().trim_matches(['"', '\'']));
    let says_patent = says_patent(POLICY_KEYS.into_iter().flat_map(values).chain(set));
    IS_SET_BY_OPTIONS.store(says_patent.is_some(), Ordering::Relaxed);
    set_says_patent(says_patent.unwrap_or(true));
}

/// Follows the text of a scenario. Of several scenarios, one that writes `seed` decides.
pub(super) fn follow_scenario(text: &str) {
    let Ok(mut table) = text.parse::<Table>() else { return };
    let mut names = Vec::new();
    each_policy(&mut table, &mut |name| names.push(name.clone()));
    follow_names(names.iter().map(String::as_str));
}

/// Follows names that were written elsewhere than on this command line.
pub(super) fn follow_names<'n>(names: impl Iterator<Item = &'n str>) {
    if says_patent(names) == Some(false) && !IS_SET_BY_OPTIONS.load(Ordering::Relaxed) {
        set_says_patent(false);
    }
}

/// Whether the first mention of the patent's policy among these names is `patent`.
fn says_patent<'n>(mut names: impl Iterator<Item = &'n str>) -> Option<bool> {
    names.find_map(|name| match name.split('/').next() {
        Some("patent") => Some(true),
        Some("seed") => Some(false),
        _ => None,
    })
}

/// Whether two scenario files differ only in comments, layout, title and the name of the patent's policy. The order of tables
/// counts, since it numbers the servers.
pub(super) fn are_equivalent(one: &str, other: &str) -> bool {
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
fn each_policy(scenario: &mut Table, visit: &mut dyn FnMut(&mut String)) {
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
