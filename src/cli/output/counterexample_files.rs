//! Saves counterexamples to files. An existing file may have been edited by hand, so it is never
//! overwritten; the new file gets the next free name instead.

use std::fs;
use std::path::{Path, PathBuf};

use crate::base::user_files::staging;
use crate::cli::exit::Failure;

/// Writes related `files`, given as `(name, contents)`, into `folder` and returns their paths. If
/// any of the names exists with different contents, all files get the same numeric suffix: `27.log`
/// and `27.toml` become `27-2.log` and `27-2.toml`.
pub(in crate::cli) fn write(
    folder: &Path,
    files: &[(String, String)],
) -> Result<Vec<PathBuf>, Failure> {
    let numbered_paths = |number: u32| -> Vec<PathBuf> {
        files.iter().map(|(name, _)| folder.join(numbered_name(name, number))).collect()
    };
    let can_write = |paths: &Vec<PathBuf>| {
        let mut candidates = paths.iter().zip(files);
        !candidates.any(|(path, (_, text))| {
            path.symlink_metadata().is_ok()
                && !fs::read(path).is_ok_and(|existing| existing == text.as_bytes())
        })
    };
    let mut number = 1;
    while !can_write(&numbered_paths(number)) {
        number += 1;
    }
    let paths = numbered_paths(number);
    fs::create_dir_all(folder).map_err(|error| Failure::writing(folder, error))?;
    for (path, (_, text)) in paths.iter().zip(files) {
        staging::write(path, text).map_err(|error| Failure::writing(path, error))?;
    }
    Ok(paths)
}

fn numbered_name(name: &str, number: u32) -> String {
    match name.rsplit_once('.') {
        Some((stem, extension)) if number > 1 => format!("{stem}-{number}.{extension}"),
        _ => name.to_owned(),
    }
}
