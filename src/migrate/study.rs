//! The manifests `study.json` and `origin.json`.

use serde_json::Value as Json;

use super::commands;
use super::metrics::upgrade_name;
use super::words::Spelling;

/// The first release wrote `commit`, and model revision 7 wrote `log_hashes`.
const UNUSED_KEYS: [&str; 2] = ["commit", "log_hashes"];

/// The JSON pointer to each list of metrics, and to the name within its entries.
const METRIC_LISTS: [(&str, &str); 4] = [
    ("/metrics", "/name"),
    ("/measured", ""),
    ("/focus/targets", ""),
    ("/focus/limits", "/metric"),
];

/// Returns a manifest in today's form.
pub(crate) fn upgrade_manifest(mut manifest: Json) -> Json {
    let Some(fields) = manifest.as_object_mut() else { return manifest };
    fields.retain(|key, _| !UNUSED_KEYS.contains(&key.as_str()));
    if let Some(Json::String(line)) = fields.get_mut("command") {
        *line = commands::upgrade_line(line);
    }
    // Before revision 3, a journal may not name its columns. They are the metrics of the study's first
    // command, which a later command may replace.
    if !fields.contains_key("revision") && !fields.contains_key("measured") {
        let metrics = fields.get("metrics").and_then(Json::as_array).into_iter().flatten();
        let names = metrics.map(|metric| metric["name"].clone()).collect();
        fields.insert("measured".to_owned(), names);
    }
    let revision = fields.get("revision").and_then(Json::as_u64).map(|number| number as u32);
    for (list, key) in METRIC_LISTS {
        for entry in manifest.pointer_mut(list).and_then(Json::as_array_mut).into_iter().flatten() {
            if let Some(Json::String(name)) = entry.pointer_mut(key) {
                *name = upgrade_name(name, revision);
            }
        }
    }
    upgrade_policies(&mut manifest);
    if let Some(options) = manifest.pointer_mut("/failover/options") {
        rename_key(options, "rules", "policies");
    }
    if let Some(parts) = manifest.pointer_mut("/failover/options/parts") {
        respell_texts(parts, Spelling::part);
    }
    if let Some(set) = manifest.pointer_mut("/failover/options/set") {
        respell_texts(set, Spelling::option);
    }
    manifest
}

fn upgrade_policies(manifest: &mut Json) {
    rename_key(manifest, "rules", "policies");
    for pointer in ["/policies", "/baseline", "/focus/policy"] {
        if let Some(names) = manifest.pointer_mut(pointer) {
            respell_texts(names, |spelling, name| spelling.policy(name).into_owned());
        }
    }
    for variation in manifest["variations"].as_array_mut().into_iter().flatten() {
        if let Some(set) = variation.get_mut("set") {
            respell_texts(set, respell_generated_option);
        }
    }
}

/// faxsim itself adds the policy to a variation, so its name is never the user's text.
fn respell_generated_option(spelling: Spelling, option: &str) -> String {
    let option = spelling.option(option);
    match option.strip_prefix("policy=") {
        Some(name) => format!("policy={}", spelling.policy(name)),
        None => option,
    }
}

/// Returns the contents of an `origin.json` in today's form.
pub(crate) fn upgrade_origin(mut origin: Json) -> Json {
    if let Some(run) = origin.get_mut("run") {
        rename_key(run, "rules", "policy");
    }
    if let Some(words) = origin.pointer_mut("/command/words") {
        respell_texts(words, Spelling::option);
    }
    origin
}

fn rename_key(object: &mut Json, older: &str, today: &str) {
    if let Some(fields) = object.as_object_mut()
        && let Some(value) = fields.shift_remove(older)
    {
        fields.insert(today.to_owned(), value);
    }
}

/// Gives today's words to a text, or to each text of a list.
fn respell_texts(value: &mut Json, respell: fn(Spelling, &str) -> String) {
    match value {
        Json::String(text) => *text = respell(Spelling::Today, text),
        Json::Array(items) => {
            for item in items {
                respell_texts(item, respell);
            }
        }
        _ => {}
    }
}
