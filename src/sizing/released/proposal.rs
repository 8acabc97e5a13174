//! The proposal in a folder of an earlier model revision. It is read from the results, and not
//! searched for again.

use std::fs;
use std::path::Path;

use serde_json::Value as Json;

use crate::report::file_names::FAILOVER_JSON_FILE;
use crate::report::json;

pub(crate) struct SavedProposal(Json);

impl SavedProposal {
    pub(crate) fn read(folder: &Path) -> Option<Self> {
        let mut results: Json =
            serde_json::from_slice(&fs::read(folder.join(FAILOVER_JSON_FILE)).ok()?).ok()?;
        Some(Self(results.get_mut("proposal")?.take()))
    }

    pub(crate) fn is_confirmed(&self) -> bool {
        self.0["confirmed"] == true
    }

    /// Returns the values of `--set` that make the proposed design.
    pub(crate) fn overrides(&self) -> Vec<String> {
        items(&self.0["set"]).filter_map(Json::as_str).map(str::to_owned).collect()
    }

    /// Adds the proposal to the JSON of its analysis.
    pub(crate) fn add_to_json(&self, results: &str) -> String {
        let mut results: Json = serde_json::from_str(results).expect("the results are JSON");
        results["proposal"] = self.0.clone();
        // The warnings stay last.
        if let Some(warnings) =
            results.as_object_mut().and_then(|fields| fields.shift_remove("warnings"))
        {
            results["warnings"] = warnings;
        }
        json::pretty_print(&results)
    }

    pub(crate) fn to_text(&self) -> String {
        let mut text =
            format!("\nSaved proposal: {}.\n", self.0["summary"].as_str().unwrap_or_default());
        let changes = items(&self.0["changes"])
            .flat_map(|change| [&change["description"], &change["reason"]]);
        for sentence in changes.chain(items(&self.0["remarks"])).filter_map(Json::as_str) {
            text.extend(["  ", sentence, "\n"]);
        }
        text
    }
}

fn items(list: &Json) -> impl Iterator<Item = &Json> {
    list.as_array().into_iter().flatten()
}
