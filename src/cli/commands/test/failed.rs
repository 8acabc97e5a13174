//! Remembers which checks did not pass last time, for `--rerun-failed`. Their names are kept in a
//! file in the current folder.

use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use crate::base::ordering::CompactSet;
use crate::base::user_files::staging;
use crate::cli::exit::{Exit, Failure};
use crate::record::verdict::{CheckRecord, CheckVerdict, belongs_to_file};

const FILE: &str = ".faxsim-failed";

/// Reads the recorded names; a missing file has none.
pub(super) fn read_names() -> Result<CompactSet<String>, Failure> {
    match fs::read_to_string(FILE) {
        Ok(text) => Ok(text.lines().map(str::to_owned).collect()),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(CompactSet::new()),
        Err(error) => Err(Failure::new(Exit::Usage, format_args!("{FILE} can't be read: {error}"))),
    }
}

/// Records which of `checks` did not pass. Entries for checks that did not run are kept, unless the
/// check no longer exists. `existing_names` lists all checks of the tested scenario files,
/// including those that were filtered out.
pub(super) fn update(
    checks: &[CheckRecord],
    existing_names: &CompactSet<String>,
) -> Result<(), Failure> {
    let old_names = read_names()?;
    let mut new_names = old_names.clone();
    new_names.retain(|name| {
        existing_names.contains(name)
            || !checks.iter().any(|check| belongs_to_file(&check.file, name))
    });
    for check in checks {
        let name = check.full_name();
        if check.verdict == CheckVerdict::Passed {
            new_names.remove(&name);
        } else {
            new_names.insert(name);
        }
    }
    if new_names == old_names {
        return Ok(());
    }
    let lines: String = new_names.into_iter().map(|name| name + "\n").collect();
    let written = if lines.is_empty() {
        fs::remove_file(FILE)
    } else {
        staging::write(FILE.as_ref(), &lines)
    };
    written.map_err(|error| Failure::writing(Path::new(FILE), error))
}
