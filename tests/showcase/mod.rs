//! Publishes the sample reports that are committed under `reports/`. A freshly generated report is
//! checked in a browser. It is not compared with the committed one, which `reports/regenerate`
//! replaces.

use std::fs;
use std::path::Path;

use super::{browser, doc_figures};

/// Checks the report in `generated`. With `FAXSIM_BLESS=1`, also copies it to `committed`, except
/// for the journals (a study's raw results of each run).
pub(super) fn publish(generated: &Path, committed: &str) {
    browser::assert_readable(generated);
    let committed = Path::new(committed);
    if doc_figures::is_blessing() {
        let _ = fs::remove_dir_all(committed);
        fs::create_dir_all(committed).expect("the folder can be created");
        for entry in fs::read_dir(generated).expect("the report folder is readable") {
            let name = entry.expect("the directory entry is readable").file_name();
            if !name.to_string_lossy().starts_with("journal-") {
                fs::copy(generated.join(&name), committed.join(&name))
                    .expect("the file can be copied");
            }
        }
    }
    assert!(
        committed.join("index.html").is_file(),
        "{}: run reports/regenerate",
        committed.display()
    );
}
