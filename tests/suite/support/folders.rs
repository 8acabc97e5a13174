//! Reads the folders and tables that faxsim writes.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

/// A row of a table, by the headings of its columns.
pub(crate) type Row = BTreeMap<String, String>;

pub(crate) fn read_table(path: &Path) -> Vec<Row> {
    let reader =
        csv::Reader::from_path(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    reader.into_deserialize().map(Result::unwrap).collect()
}

/// Returns the sorted names of the files and folders directly in `folder`.
pub(crate) fn entry_names(folder: &Path) -> Vec<String> {
    let entries =
        fs::read_dir(folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    let mut names: Vec<_> =
        entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
    names.sort();
    names
}

/// Returns the sorted paths of all files below `folder`, relative to it and with `/` as the separator.
pub(crate) fn file_names(folder: &Path) -> Vec<String> {
    let mut names = Vec::new();
    for name in entry_names(folder) {
        if folder.join(&name).is_dir() {
            names.extend(
                file_names(&folder.join(&name)).iter().map(|inner| format!("{name}/{inner}")),
            );
        } else {
            names.push(name);
        }
    }
    names.sort();
    names
}

/// Writes a file, and creates its folder if necessary.
pub(crate) fn write_file(path: &Path, contents: impl AsRef<[u8]>) {
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, contents).unwrap();
}
