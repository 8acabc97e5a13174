//! The scenario files of a command that can compare several.

use std::path::{Path, PathBuf};

use crate::record::file_changes::FileChanges;
use crate::report::origin::file_name;
use crate::scenario::alignment::TrafficAlignment;
use crate::scenario::{LoadedScenario, ScenarioError};

pub(crate) struct ComparedFile {
    /// Differs from those of the other files. It names the file in results, and its copy in a folder.
    pub(crate) name: String,
    pub(crate) loaded: LoadedScenario,
}

impl ComparedFile {
    /// Loads each of `paths` with `load`.
    pub(crate) fn load_all(
        paths: &[PathBuf],
        load: &dyn Fn(&Path) -> Result<LoadedScenario, ScenarioError>,
    ) -> Result<Vec<Self>, ScenarioError> {
        let mut files = Vec::<Self>::new();
        for path in paths {
            let mut name = file_name(path);
            let has_namesake = paths
                .iter()
                .any(|other| other != path && file_name(other).eq_ignore_ascii_case(&name));
            if has_namesake && let Some(folder) = path.parent().and_then(Path::file_name) {
                name = format!("{}-{name}", folder.display());
            }
            while files.iter().any(|file| file.name.eq_ignore_ascii_case(&name)) {
                name.insert_str(
                    name.rfind('.').unwrap_or(name.len()),
                    &format!("-{}", files.len() + 1),
                );
            }
            files.push(Self { name, loaded: load(path)? });
        }
        Ok(files)
    }

    /// Returns the differences from `first` that remain once both have the overrides `set`, and their
    /// traffic sources have the same names.
    pub(crate) fn changes_from(&self, first: &Self, set: &[String]) -> FileChanges {
        let own_set =
            [set, &TrafficAlignment::new(&self.loaded, &first.loaded).overrides()].concat();
        let before = first.loaded.with_overrides(set);
        let after = self.loaded.with_overrides(&own_set);
        let before = before.as_ref().unwrap_or(&first.loaded);
        after.as_ref().unwrap_or(&self.loaded).changes_from(before, [&first.name, &self.name])
    }
}
