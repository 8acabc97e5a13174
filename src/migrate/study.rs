//! The manifest `study.json`.

use serde_json::Value as Json;

use super::commands;
use super::metrics::upgrade_name;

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
    manifest
}
