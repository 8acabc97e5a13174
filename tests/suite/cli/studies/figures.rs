//! Tests the size and file formats of publication figures, with and without the `pictures` feature.

use std::fs;

use crate::cli::{TestDir, endless_office};

/// Compares two policies (`seed` is the patent's) by Jain's fairness index, and writes the figures
/// to the folder `study`.
const STUDY_COMMAND: &str = "compare office.toml --rules seed,conventional --replications 2 --vary load=1,2 --metric jain.carried --report study";

#[test]
fn figures_have_the_requested_size() {
    let dir = TestDir::new(&endless_office().replace("\"36500 d\"", "\"1 h\""));
    dir.faxsim(&format!("{STUDY_COMMAND} --figure-size 85x60")).expect_success();
    let figure = fs::read_to_string(dir.path("study/01-jain.carried-means.svg")).unwrap();
    assert!(figure.contains("width=\"84.9mm\" height=\"60.0mm\""), "{figure}");
}

#[test]
fn pdf_and_png_figures_require_the_pictures_feature() {
    for (format, magic_bytes) in [("pdf", "%PDF-".as_bytes()), ("png", b"\x89PNG")] {
        let dir = TestDir::new(&endless_office().replace("\"36500 d\"", "\"1 h\""));
        let output =
            dir.faxsim(&format!("{STUDY_COMMAND} --figure-size 85x60 --figure-format {format}"));
        let figure = dir.path(&format!("study/01-jain.carried-means.{format}"));
        if cfg!(feature = "pictures") {
            output.expect_success();
            assert!(fs::read(figure).unwrap().starts_with(magic_bytes));
        } else {
            let stderr = output.expect_error(2);
            assert!(stderr.contains("cargo install --features pictures"), "{stderr}");
            assert!(!dir.path("study").exists());
        }
    }
}
