//! A folder's copy of a scenario has paths that work from there. The study is still that of the original, so
//! the manifest keeps its text, and the copy stands for it until somebody edits it.

use std::fs;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::manifest::{SavedStudy, ScenarioCopy};
use crate::base::user_files::{hashes, inputs};
use crate::scenario::{self, LoadedScenario, Overrides, Relocation, ScenarioError};

/// A scenario whose copy has other paths.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Original {
    /// The path from the study's folder to that of the original.
    folder: String,
    text: String,
    copy: String,
}

/// Returns the text of a copy of `loaded` at `path`, or `None` if it was read from that very file.
pub(crate) fn copy_text(loaded: &LoadedScenario, path: &Path) -> Option<String> {
    let source = Path::new(loaded.file().name);
    if inputs::contains(path) && source.canonicalize().ok() == path.canonicalize().ok() {
        return None;
    }
    Some(Relocation::between(source, path).apply(loaded.text()))
}

impl Original {
    /// Returns `None` if a copy of `loaded` at `path` has the same text.
    pub(crate) fn of(loaded: &LoadedScenario, path: &Path) -> Option<Self> {
        let relocation = Relocation::between(loaded.file().name.as_ref(), path);
        let copy = relocation.apply(loaded.text());
        (copy != loaded.text()).then(|| Self {
            folder: relocation.moved("."),
            text: loaded.text().to_owned(),
            copy,
        })
    }
}

impl ScenarioCopy {
    /// Loads this copy in `folder`, or its original if the copy is unedited.
    pub(crate) fn load(
        &self,
        folder: &Path,
        overrides: &Overrides,
    ) -> Result<LoadedScenario, ScenarioError> {
        let path = folder.join(&self.name);
        if let Some(original) = &self.original
            && let Ok(text) = fs::read_to_string(&path)
            && hashes::of_text(&text) == hashes::of_text(&original.copy)
        {
            let original_path = folder.join(&original.folder).join(&self.name);
            if let Ok(loaded) =
                scenario::parse(&original_path.to_string_lossy(), &original.text, overrides)
            {
                inputs::record(&path);
                return Ok(loaded);
            }
            // A folder that travels alone may have been given its logs. Its copy then gets their paths.
            if let Ok(loaded) = scenario::parse(&path.to_string_lossy(), &original.text, overrides)
            {
                return Ok(loaded);
            }
        }
        scenario::load(&path, overrides)
    }
}

/// Loads the scenario at `path`, or its original if it is the unedited copy in a study's folder.
pub(crate) fn load(path: &Path, overrides: &Overrides) -> Result<LoadedScenario, ScenarioError> {
    if let (Some(folder), Some(name)) = (path.parent(), path.file_name())
        && let Ok(SavedStudy::Current(manifest)) = SavedStudy::read(folder)
        && let Some(copy) = manifest.files.iter().find(|copy| name == copy.name.as_str())
    {
        return copy.load(folder, overrides);
    }
    scenario::load(path, overrides)
}
