//! A folder's copy of a scenario has paths that work from there. The study is still that of the original, so
//! the manifest keeps its text, and the copy stands for it until somebody edits it.

use std::fs;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::manifest::StudyManifest;
use crate::base::user_files::hashes;
use crate::base::user_files::inputs::{self, InputKind};
use crate::scenario::{self, LoadedScenario, Overrides, Relocation, ScenarioError};

/// A scenario whose copy has other paths.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Original {
    /// The name of the copy.
    pub(super) name: String,
    /// The path from the study's folder to that of the original.
    folder: String,
    pub(super) text: String,
    pub(super) copy: String,
}

impl Original {
    pub(super) fn of(loaded: &LoadedScenario, folder: &Path, name: &str) -> Option<Self> {
        let relocation = Relocation::between(loaded.file().name.as_ref(), &folder.join(name));
        let (text, copy) = (loaded.text().to_owned(), relocation.apply(loaded.text()));
        (copy != text).then(|| Self {
            name: name.to_owned(),
            folder: relocation.moved("."),
            text,
            copy,
        })
    }

    pub(super) fn has_copy(&self, text: &str) -> bool {
        hashes::of_text(text) == hashes::of_text(&self.copy)
    }
}

/// Loads the scenario at `path`, or its original if it is the unedited copy in a study's folder.
pub(crate) fn load(path: &Path, overrides: &Overrides) -> Result<LoadedScenario, ScenarioError> {
    if let (Some(folder), Some(name)) = (path.parent(), path.file_name())
        && let Ok(Some(manifest)) = StudyManifest::read(folder)
        && let Some(original) = manifest.original(&name.to_string_lossy())
        && fs::read_to_string(path).is_ok_and(|text| original.has_copy(&text))
    {
        let original_path = folder.join(&original.folder).join(name);
        if let Ok(loaded) =
            scenario::parse(&original_path.to_string_lossy(), &original.text, overrides)
        {
            inputs::record(path, InputKind::Scenario);
            return Ok(loaded);
        }
        // A folder that travels alone may have been given its logs. Its copy then gets their paths.
        if let Ok(loaded) = scenario::parse(&path.to_string_lossy(), &original.text, overrides) {
            return Ok(loaded);
        }
    }
    scenario::load(path, overrides)
}
