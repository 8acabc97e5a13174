//! The words in the `study.json` of releases up to 0.2.

use serde_json::Value as Json;

use super::metrics::upgrade_name;
use super::words::{upgrade_option, upgrade_policy};

/// The JSON pointer to each list of metrics, and to the name within its entries.
const METRIC_LISTS: [(&str, &str); 4] = [
    ("/metrics", "/name"),
    ("/measured", ""),
    ("/focus/targets", ""),
    ("/focus/limits", "/metric"),
];

/// Returns a manifest in today's words.
pub(crate) fn upgrade_manifest(mut manifest: Json) -> Json {
    let Some(fields) = manifest.as_object_mut() else { return manifest };
    if let Some(Json::String(line)) = fields.get_mut("command") {
        *line = line.replacen(" --rules ", " --policy ", 1);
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
    manifest
}

fn upgrade_policies(manifest: &mut Json) {
    rename_key(manifest, "rules", "policies");
    for pointer in ["/policies", "/baseline", "/focus/policy"] {
        if let Some(names) = manifest.pointer_mut(pointer) {
            respell_texts(names, |name| upgrade_policy(name).into_owned());
        }
    }
    for variation in manifest["variations"].as_array_mut().into_iter().flatten() {
        if let Some(set) = variation.get_mut("set") {
            respell_texts(set, respell_generated_option);
        }
    }
}

/// faxsim itself adds the policy to a variation, so its name is never the user's text.
fn respell_generated_option(option: &str) -> String {
    let option = upgrade_option(option);
    match option.strip_prefix("policy=") {
        Some(name) => format!("policy={}", upgrade_policy(name)),
        None => option,
    }
}

fn rename_key(object: &mut Json, older: &str, today: &str) {
    if let Some(fields) = object.as_object_mut()
        && let Some(value) = fields.shift_remove(older)
    {
        fields.insert(today.to_owned(), value);
    }
}

/// Gives today's words to a text, or to each text of a list.
fn respell_texts(value: &mut Json, respell: fn(&str) -> String) {
    match value {
        Json::String(text) => *text = respell(text),
        Json::Array(items) => {
            for item in items {
                respell_texts(item, respell);
            }
        }
        _ => {}
    }
}
