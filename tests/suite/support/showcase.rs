//! Publishes the sample reports that are committed under `reports/`. A freshly generated report is
//! checked in a browser, but is not compared with the committed one. Running `reports/regenerate`
//! replaces the committed reports.

use std::fs;
use std::path::Path;

use super::doc_figures;
use super::repository;
use crate::browser;

/// Checks the report in the folder `generated`, and that the folder `committed` holds a report.
/// With `FAXSIM_BLESS=1`, first replaces `committed` with a copy of `generated`. The copy omits the
/// journals, in which a study records the raw results of each run.
pub(crate) fn publish(generated: &Path, committed: &str) {
    browser::assert_readable(generated);
    let committed = &repository().join(committed);
    if doc_figures::is_blessing() {
        let _ = fs::remove_dir_all(committed);
        fs::create_dir_all(committed).expect("the folder can be created");
        for entry in fs::read_dir(generated).expect("the report folder is readable") {
            let name = entry.expect("the directory entry is readable").file_name();
            if !name.to_string_lossy().starts_with("journal-") && name != "design-runs.jsonl" {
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
