//! The scenario files of a command that can compare several.

use std::path::{Path, PathBuf};

use crate::cli::exit::Failure;
use crate::cli::output::scenario_notes;
use crate::cli::{file_name, load};
use crate::record::file_changes::FileChanges;
use crate::scenario::alignment::TrafficAlignment;
use crate::scenario::{LoadedScenario, Overrides};

pub(in crate::cli) struct ComparedFile {
    /// Differs from those of the other files. It names the file in results, and its copy in a folder.
    pub(in crate::cli) name: String,
    pub(in crate::cli) loaded: LoadedScenario,
}

impl ComparedFile {
    /// Loads each of `paths` with the overrides `set`.
    pub(in crate::cli) fn load_all(
        paths: &[PathBuf],
        set: &[String],
    ) -> Result<Vec<Self>, Failure> {
        let (overrides, mut files) =
            (Overrides { seed: None, set: set.to_vec() }, Vec::<Self>::new());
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
            let loaded = load(path, &overrides).inspect_err(|_| {
                if paths.len() > 1 && !set.is_empty() {
                    scenario_notes::print_new(&[format!(
                        "--set applies to every file; the error is in {}",
                        path.display()
                    )]);
                }
            })?;
            files.push(Self { name, loaded });
        }
        Ok(files)
    }

    /// Returns the differences from `first` that remain once both have the overrides `set`, and their
    /// traffic sources have the same names.
    pub(in crate::cli) fn changes_from(&self, first: &Self, set: &[String]) -> FileChanges {
        let own_set =
            [set, &TrafficAlignment::new(&self.loaded, &first.loaded).overrides()].concat();
        let (before, after) =
            (first.loaded.with_overrides(set), self.loaded.with_overrides(&own_set));
        let before = before.as_ref().unwrap_or(&first.loaded);
        after.as_ref().unwrap_or(&self.loaded).changes_from(before, [&first.name, &self.name])
    }
}
