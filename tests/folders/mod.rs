//! The showcase folders under `reports/`. A freshly generated report is checked in a browser. It is not compared with the
//! committed one, which `reports/regenerate` replaces.

use std::fs;
use std::path::Path;

use super::{browser, pages};

/// Checks the report in `made` and, when blessing, copies it to `kept`, without journals.
pub(super) fn publish(made: &Path, kept: &str) {
    browser::assert_readable(made);
    let kept = Path::new(kept);
    if pages::is_blessing() {
        let _ = fs::remove_dir_all(kept);
        fs::create_dir_all(kept).expect("a folder");
        for entry in fs::read_dir(made).expect("a report") {
            let name = entry.expect("an entry").file_name();
            if !name.to_string_lossy().starts_with("journal-") {
                fs::copy(made.join(&name), kept.join(&name)).expect("a copy");
            }
        }
    }
    assert!(kept.join("index.html").is_file(), "{}: run reports/regenerate", kept.display());
}
