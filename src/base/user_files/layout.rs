//! The layout of an output folder: the page, the scenario and `summary.json` at the top, tables in `data`,
//! charts in `charts`, and faxsim's bookkeeping in a hidden folder.

use std::fs;
use std::io;
use std::path::{Component, Path, PathBuf};

pub(crate) const SCENARIO_FILE: &str = "scenario.toml";
/// The folder of manifests, hashes and saved runs.
pub(crate) const STATE_FOLDER: &str = ".faxsim";
const SUBFOLDERS: [&str; 3] = ["data", "charts", STATE_FOLDER];

/// Returns the path, within its folder, of the chart `name` as SVG.
pub(crate) fn chart_file(name: &str) -> String {
    converted_chart_file(name, "svg")
}

pub(crate) fn converted_chart_file(name: &str, extension: &str) -> String {
    format!("charts/{name}.{extension}")
}

/// Returns whether `name` is that of a file within `folder` or one of its subfolders. A folder may come from
/// someone else, so its manifests must not name files outside it.
pub(crate) fn is_within(folder: &Path, name: &str) -> bool {
    let file_name = match name.split_once('/') {
        None => name,
        Some((subfolder, file_name)) => {
            if !SUBFOLDERS.contains(&subfolder) || folder.join(subfolder).is_symlink() {
                return false;
            }
            file_name
        }
    };
    Path::new(file_name).file_name() == Some(file_name.as_ref())
}

/// Returns the absolute form of `path` without symbolic links. It need not exist.
pub(crate) fn real_path(path: &Path) -> PathBuf {
    if let Ok(real) = path.canonicalize() {
        return real;
    }
    // Folders that do not exist yet are created on the way, so a later `..` leads back out of them.
    let mut real = Path::new(".").canonicalize().unwrap_or_default();
    for component in path.components() {
        if component == Component::ParentDir {
            real.pop();
        } else {
            real.push(component);
        }
        real = real.canonicalize().unwrap_or(real);
    }
    real
}

/// Creates the folder that is to hold the file at `path`.
pub(crate) fn create_parent(path: &Path) -> io::Result<()> {
    path.parent().map_or(Ok(()), fs::create_dir_all)
}

/// Removes the subfolders of `folder` that are empty.
pub(crate) fn remove_empty_subfolders(folder: &Path) {
    for subfolder in SUBFOLDERS {
        // This fails for a folder that is missing or has files.
        let _ = fs::remove_dir(folder.join(subfolder));
    }
}
