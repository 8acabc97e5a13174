//! Tests that the JSON Schema accepts valid scenarios, because editors flag whatever the schema
//! rejects. A few invalid values check that it does not accept everything.

use std::fs;
use std::path::{Path, PathBuf};

use regex_lite::Regex;
use serde_json::Value as Json;

use super::{FULL_SCENARIO, parse_text};
use crate::scenario::schema;
use crate::tests::repository;

/// A minimal JSON Schema validator. Returns the first violation of `schema` in `value`, if any.
/// `path` locates `value` in the messages. Panics on an unsupported keyword.
fn find_violation(schema: &Json, value: &Json, path: &str) -> Option<String> {
    let item_count = value.as_array().map_or(0, Vec::len) as f64;
    let items = || value.as_array().into_iter().flatten().enumerate();
    let members = || value.as_object().into_iter().flatten();
    let check_child = |schema: &Json, value: &Json, key_or_index: &dyn std::fmt::Display| {
        find_violation(schema, value, &format!("{path}.{key_or_index}"))
    };
    let check_limit =
        |is_satisfied: &dyn Fn(f64, f64) -> bool, value: Option<f64>, limit: &Json| {
            let is_within_limit = value
                .is_none_or(|it| is_satisfied(it, limit.as_f64().expect("the limit is a number")));
            (!is_within_limit).then(|| format!("{path}: {value:?} is beyond {limit}"))
        };
    let keywords = schema.as_object().expect("the schema is an object").iter();
    let mut violations = keywords.filter_map(|(keyword, argument)| match keyword.as_str() {
        "type" => {
            let has_type = match argument.as_str().expect("`type` is a string") {
                "string" => value.is_string(),
                "integer" => value.is_i64() || value.is_u64(),
                "number" => value.is_number(),
                "boolean" => value.is_boolean(),
                "array" => value.is_array(),
                "object" => value.is_object(),
                other => panic!("type {other}"),
            };
            (!has_type).then(|| format!("{path}: {value} is no {argument}"))
        }
        "anyOf" => {
            let alternatives = argument.as_array().expect("`anyOf` is an array").iter();
            // If any alternative matches, `?` returns no violation. Otherwise the last
            // alternative's violation is reported.
            alternatives
                .map(|schema| find_violation(schema, value, path))
                .collect::<Option<Vec<_>>>()?
                .pop()
        }
        "enum" => {
            let is_listed = argument.as_array().expect("`enum` is an array").contains(value);
            (!is_listed).then(|| format!("{path}: {value} is none of {argument}"))
        }
        "pattern" => {
            let pattern = Regex::new(argument.as_str().expect("a pattern")).expect("a pattern");
            let is_match = value.as_str().is_none_or(|text| pattern.is_match(text));
            (!is_match).then(|| format!("{path}: {value} is not like {argument}"))
        }
        "minimum" => check_limit(&|it, min| it >= min, value.as_f64(), argument),
        "exclusiveMinimum" => check_limit(&|it, min| it > min, value.as_f64(), argument),
        "maximum" => check_limit(&|it, max| it <= max, value.as_f64(), argument),
        "exclusiveMaximum" => check_limit(&|it, max| it < max, value.as_f64(), argument),
        "minItems" => {
            check_limit(&|it, min| it >= min, value.is_array().then_some(item_count), argument)
        }
        "maxItems" => {
            check_limit(&|it, max| it <= max, value.is_array().then_some(item_count), argument)
        }
        "items" => items().find_map(|(index, item)| check_child(argument, item, &index)),
        "prefixItems" => {
            let schemas = argument.as_array().expect("`prefixItems` is an array").iter();
            items()
                .zip(schemas)
                .find_map(|((index, item), schema)| check_child(schema, item, &index))
        }
        "properties" => members().find_map(|(key, it)| check_child(argument.get(key)?, it, key)),
        "additionalProperties" => members().find_map(|(key, it)| match argument {
            _ if schema
                .get("properties")
                .is_some_and(|properties| properties.get(key).is_some()) =>
            {
                None
            }
            Json::Bool(true) => None,
            Json::Bool(false) => Some(format!("{path}: {key} is not known")),
            schema => check_child(schema, it, key),
        }),
        "propertyNames" => {
            members().find_map(|(key, _)| check_child(argument, &Json::from(&**key), key))
        }
        "required" => {
            let mut keys = argument
                .as_array()
                .expect("`required` is an array")
                .iter()
                .filter_map(Json::as_str);
            keys.find_map(|key| value.get(key).is_none().then(|| format!("{path}: no {key}")))
        }
        "$schema" | "title" | "description" | "default" => None,
        other => panic!("the schema has the keyword {other}"),
    });
    violations.next()
}

/// Returns the TOML files in `folder` and its subfolders.
fn scenario_files(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder)
        .expect("the folder is readable")
        .map(|entry| entry.expect("the entry is readable").path());
    let expand = |path: PathBuf| if path.is_dir() { scenario_files(&path) } else { vec![path] };
    entries
        .flat_map(expand)
        .filter(|path| path.extension().is_some_and(|it| it == "toml"))
        .collect()
}

fn find_violation_in_toml(schema: &Json, text: &str) -> Option<String> {
    let table: toml::Table = text.parse().expect("the text is valid TOML");
    find_violation(schema, &serde_json::to_value(table).expect("TOML converts to JSON"), "")
}

#[test]
fn schema_accepts_every_scenario_in_the_repository() {
    let schema = schema();
    assert_eq!(find_violation_in_toml(&schema, FULL_SCENARIO), None);
    let folders = ["scenarios", "tests/scenarios", "tests/fixtures"];
    let paths: Vec<_> =
        folders.iter().flat_map(|name| scenario_files(&repository().join(name))).collect();
    assert!(paths.len() > 100, "{paths:?}");
    for path in paths {
        let text = fs::read_to_string(&path).expect("the file is readable");
        assert_eq!(find_violation_in_toml(&schema, &text), None, "{}", path.display());
    }
}

/// The schema and the loader must both accept unusual but valid spellings, such as no-break and
/// thin spaces before units, and both reject invalid values.
#[test]
fn schema_agrees_with_the_loader_on_edge_cases() {
    let schema = schema();
    // Puts a `disk` snippet into the server's table, and any other at the top level.
    let scenario_with = |snippet: &str| {
        let [top_level_keys, server_keys] =
            if snippet.starts_with("disk") { ["", snippet] } else { [snippet, ""] };
        format!("{top_level_keys}\n[servers.s]\n{server_keys}\n[[traffic]]\nrate = \"10 /h\"\n")
    };
    for snippet in [
        "length = \"3\u{a0}h\"",
        "length = \"1\u{202f}h 30\u{a0}min\"",
        "start = \"Mon\u{a0}08:00\"",
        "disk = \"20\u{2009}MiB\"",
        "expect = [{ that = \"late < .5\" }]",
        "expect = [{ that = \"within(5\u{a0}min) >= 95\u{a0}%\" }]",
        "lans.l.count = 2\nbridges.line.joins = [\"l\"]\nservers.a.lan = \"l1\"\nservers.b.lan = \"l2\"",
    ] {
        // The `lans` snippet declares its own servers.
        let text = if snippet.starts_with("lans") {
            format!("{snippet}\n[[traffic]]\nrate = \"10 /h\"\n")
        } else {
            scenario_with(snippet)
        };
        assert_eq!(parse_text(&text).map(drop), Ok(()), "{text}");
        assert_eq!(find_violation_in_toml(&schema, &text), None, "{text}");
    }
    for snippet in ["length = \"3 months\"", "length = 3", "start = \"Monday\"", "disk = \"20\""] {
        let text = scenario_with(snippet);
        assert!(
            parse_text(&text).is_err() && find_violation_in_toml(&schema, &text).is_some(),
            "{text}"
        );
    }
}
