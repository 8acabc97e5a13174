//! The manifest `study.json`.

use serde_json::Value as Json;

use super::commands;

/// Returns a manifest in today's form.
pub(crate) fn upgrade_manifest(mut manifest: Json) -> Json {
    if let Some(Json::String(line)) = manifest.get_mut("command") {
        *line = commands::upgrade_line(line);
    }
    manifest
}
