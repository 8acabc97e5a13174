//! Tests that the generated sites use every policy, every selection strategy and every key that
//! configures them, except keys exempted for a stated reason.

use std::collections::BTreeSet;

use faxsim::simulation::Direction;
use toml::{Table, Value};

use super::broken_sites::{BrokenSite, FIRST_SEEDS};

/// Keys that are not generated: the table, the key, and the reason.
const EXEMPT: &[(&str, &str, &str)] =
    &[("[settings.hardened]", "mutant", "injects a bug, which no declaration describes")];

fn generated_files() -> Vec<Table> {
    let sites = FIRST_SEEDS.map(|seed| BrokenSite::generate(seed, Direction::Outgoing));
    sites.map(|site| site.with_faxes(1).parse().expect("the site is TOML")).collect()
}

fn subtables<'t>(file: &'t Table, key: &str) -> impl Iterator<Item = (&'t String, &'t Table)> {
    let entries = file.get(key).and_then(Value::as_table).into_iter().flatten();
    entries.filter_map(|(name, value)| Some((name, value.as_table()?)))
}

#[test]
fn every_policy_setting_is_generated_or_exempt() {
    let mut generated = BTreeSet::new();
    for file in generated_files() {
        for (name, table) in subtables(&file, "settings") {
            generated.extend(table.keys().map(|key| (format!("[settings.{name}]"), key.clone())));
        }
        for (_, table) in subtables(&file, "policies") {
            generated.extend(table.keys().map(|key| ("[policies.NAME]".to_owned(), key.clone())));
        }
    }
    let exempt: BTreeSet<_> =
        EXEMPT.iter().map(|&(table, key, _)| (table.to_owned(), key.to_owned())).collect();
    let expected: BTreeSet<_> = (faxsim::internals::scenario::keys().into_iter())
        .filter(|key| key.table.starts_with("[settings") || key.table.starts_with("[policies"))
        .map(|key| (key.table, key.name))
        .collect();
    let covered = &generated ^ &exempt;
    assert_eq!(&covered ^ &expected, BTreeSet::new(), "each key must be generated or exempt");
}

#[test]
fn every_policy_and_strategy_is_generated() {
    let files = generated_files();
    let generated: BTreeSet<_> = files.iter().filter_map(|file| file["policy"].as_str()).collect();
    let custom = ["patent/custom", "hardened/custom"];
    assert_eq!(
        generated,
        faxsim::internals::scenario::policy_names().into_iter().chain(custom).collect()
    );
}
