//! Generates the keys of `docs/keys.md`. A type of value, or a key that several tables share, is
//! described only once.

use std::fmt::Write as _;

use faxsim::internals::scenario::{ScenarioKey, keys};

use super::{SHORTENED, code_list, escape};
use crate::support::doc_figures;

/// The tables that most files have. They come first, and the settings of policies come last.
const COMMON_TABLES: [&str; 6] =
    ["", "[servers.NAME]", "[[traffic]]", "[clients.NAME]", "[trunks.NAME]", "[[faults]]"];

/// The name of each type of value, with the path of a key that has this type.
const VALUE_TYPES: [(&str, &str); 16] = [
    ("boolean", "failover"),
    ("text", "title"),
    ("fraction", "facsimiles.busy"),
    ("positive fraction", "lans.efficiency"),
    ("price", "design.line-cost"),
    ("size", "servers.disk"),
    ("bit rate", "lans.rate"),
    ("duration", "length"),
    ("random duration", "traffic.interval"),
    ("random number", "traffic.batch"),
    ("time", "drains.at"),
    ("hours", "traffic.hours"),
    ("part", "assume-redundant"),
    ("condition", "targets"),
    ("policy", "policy"),
    ("modem mode", "servers.modem"),
];

/// The page has the first sentence of a description, and any later one that starts with these words.
const KEPT_SENTENCES: [&str; 5] = ["Default", "By default", "Needs", "Ignored", "Applies"];

/// The page has the whole description of these keys, because they would be misused without it.
const WHOLE_DESCRIPTIONS: &[&str] = &[
    "start",
    "health-check",
    "servers.own-lines",
    "servers.redial-after-busy",
    "traffic.service",
    "traffic.expires-after",
    "traffic.rate",
    "traffic.results",
    "traffic.redials",
    "clients.server",
    "faults.part",
    "faults.before-output",
    "faults.hangs",
    "pages.raw",
    "expect.that",
    "expect.replications",
    "settings.hardened.copies",
];

/// The values of this key are only for tests of the checks, and `faxsim mutants` lists them.
const MUTANT_KEY: &str = "settings.hardened.mutant";

/// A type of value that the page defines.
struct ValueType {
    name: &'static str,
    description: String,
}

/// Returns the dotted path of `key` without the name of its part, such as `servers.lines`.
fn path(key: &ScenarioKey) -> String {
    let table = key.table.trim_matches(['[', ']']).trim_end_matches(".NAME");
    if table.is_empty() { key.name.clone() } else { format!("{table}.{}", key.name) }
}

fn find<'k>(keys: &'k [ScenarioKey], wanted: &str) -> &'k ScenarioKey {
    keys.iter().find(|key| path(key) == wanted).unwrap_or_else(|| panic!("`{wanted}` is no key"))
}

/// Returns the description of a single item of the `value` of a key, which may be a list.
fn item_description(value: &str) -> &str {
    value.trim_start_matches("a list, each item ").trim_end_matches(", or a list of these")
}

fn value_types(keys: &[ScenarioKey]) -> Vec<ValueType> {
    let mut types = Vec::new();
    for (name, example) in VALUE_TYPES {
        let description = item_description(&find(keys, example).value).to_owned();
        types.push(ValueType { name, description });
    }
    types
}

fn type_name(description: &str, types: &[ValueType]) -> Option<&'static str> {
    types.iter().find(|known| known.description == description).map(|known| known.name)
}

/// Returns the page's notation for an `item`, or its description if there is no such notation.
fn item_notation(item: &str, types: &[ValueType]) -> String {
    if let Some(name) = type_name(item, types) {
        return name.to_owned();
    }
    if let Some((first, other)) = item.rsplit_once(", or ")
        && let Some(name) = type_name(first, types)
    {
        return format!("{name}, or {other}");
    }
    if let Some(range) = item.strip_prefix("a number at least ")
        && let Some((low, high)) = range.split_once(" and at most ")
    {
        return format!("decimal {low}–{high}");
    }
    if let Some(range) = item.strip_prefix("a whole number from ") {
        return range.replace(" to ", "–");
    }
    let short = item.strip_prefix("one of ").or_else(|| item.strip_prefix("the name of a "));
    short.unwrap_or(item).to_owned()
}

fn value_cell(key: &ScenarioKey, types: &[ValueType]) -> String {
    if path(key) == MUTANT_KEY {
        return "text".to_owned();
    }
    let item = item_description(&key.value);
    let notation = key.value.replace(item, &item_notation(item, types));
    escape(&notation.replace("a list, each item ", "list: ").replace("a list of these", "list"))
}

fn key_cell(key: &ScenarioKey) -> String {
    match key.default {
        Some(default) => format!("`{} = {default}`", key.name),
        None if key.required => format!("`{}` (required)", key.name),
        None => format!("`{}`", key.name),
    }
}

fn is_kept(sentence: &str) -> bool {
    KEPT_SENTENCES.iter().any(|start| sentence.starts_with(start))
}

fn meaning_cell(key: &ScenarioKey) -> String {
    let is_whole = WHOLE_DESCRIPTIONS.contains(&path(key).as_str());
    let mut text = String::new();
    for sentence in key.about.split_inclusive(". ") {
        if text.is_empty() || is_whole || is_kept(sentence) {
            text += sentence;
        }
    }
    let mark = if text == key.about { "" } else { SHORTENED };
    escape(text.trim_end()) + mark
}

/// Returns whether two keys differ at most in their tables.
fn is_same_key(left: &ScenarioKey, right: &ScenarioKey) -> bool {
    key_cell(left) == key_cell(right) && left.value == right.value && left.about == right.about
}

/// Returns a link to the section of `table`.
fn link(table: &str) -> String {
    let anchor = table.to_lowercase().replace(['[', ']', '.'], "");
    format!("[`{table}`](#{anchor})")
}

/// Returns the section for the keys of one `table`. It only names those that are among the `earlier`
/// keys.
fn section(table: &[ScenarioKey], earlier: &[ScenarioKey], types: &[ValueType]) -> String {
    let header = table[0].table.as_str();
    let title = if header.is_empty() { "Top level".to_owned() } else { format!("`{header}`") };
    let mut text = format!("\n### {title}\n\n| key | value | meaning |\n|---|---|---|\n");
    let mut shared = Vec::new();
    for key in table {
        if let Some(first) = earlier.iter().find(|other| is_same_key(key, other)) {
            shared.push(first);
        } else {
            let cells = [key_cell(key), value_cell(key, types), meaning_cell(key)];
            writeln!(text, "| {} |", cells.join(" | ")).unwrap();
        }
    }
    for group in shared.chunk_by(|left, right| left.table == right.table) {
        let names: Vec<_> = group.iter().map(|key| key.name.as_str()).collect();
        writeln!(text, "\nAs in {}: {}.", link(&group[0].table), code_list(&names)).unwrap();
    }
    text
}

fn table_rank(key: &ScenarioKey) -> (usize, bool) {
    let position = COMMON_TABLES.iter().position(|table| *table == key.table);
    (position.unwrap_or(COMMON_TABLES.len()), key.table.starts_with("[settings"))
}

#[test]
fn published_reference_lists_every_key() {
    let mut keys = keys();
    keys.sort_by_key(table_rank);
    let types = value_types(&keys);
    let mut text = String::new();
    let mut written = 0;
    for table in keys.chunk_by(|left, right| left.table == right.table) {
        text += &section(table, &keys[..written], &types);
        written += table.len();
    }
    doc_figures::check_section("docs/keys.md", "keys", text.trim());
}

#[test]
fn published_reference_defines_the_types_of_values() {
    let mut text = "| type | value |\n|---|---|\n".to_owned();
    for ValueType { name, description } in value_types(&keys()) {
        writeln!(text, "| {name} | {} |", escape(&description)).unwrap();
    }
    doc_figures::check_section("docs/keys.md", "types", text.trim());
}

#[test]
fn keys_with_whole_descriptions_exist() {
    let keys = keys();
    for wanted in WHOLE_DESCRIPTIONS {
        find(&keys, wanted);
    }
}
