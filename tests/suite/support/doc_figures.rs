//! Keeps the numbers, tables and images in the README, the docs and `reports/` up to date. Tests
//! named `published_...` generate them afresh and compare them with the committed versions.
//! `reports/regenerate` runs the same tests with `FAXSIM_BLESS=1`, which rewrites the committed
//! versions instead.

use std::ops::Range;
use std::sync::{Mutex, PoisonError};
use std::{env, fs};

use faxsim::internals::record::revision::REVISION;

use super::repository;

/// Serializes access to the Markdown pages: tests run in parallel, and several write to the same
/// page.
static PAGE_LOCK: Mutex<()> = Mutex::new(());

/// The style sheet of the figures that tests draw. The colours are those of the reports.
pub(crate) const STYLE: &str = "\
:root{color-scheme:light dark;--bg:#fff;--ink:#1a1d21;--pale:#5c656f;--line:#d9dde1;--work:#0072b2}
@media (prefers-color-scheme:dark){\
:root{--bg:#12161b;--ink:#e8ecf0;--pale:#9da8b3;--line:#333c46;--work:#56b4e9}}
text{font:12px ui-sans-serif,system-ui,'DejaVu Sans',sans-serif;fill:var(--ink)}
.title{font-weight:650}.middle{text-anchor:middle}.end{text-anchor:end}
.background{fill:var(--bg)}.grid{stroke:var(--line)}.exact{stroke:var(--pale)}
.with{fill:var(--work);fill-opacity:.8}.without{fill:none;stroke:#e69f00}
.chopped{fill:var(--pale);fill-opacity:.4}";

/// Returns whether the tests are "blessing": rewriting the expected outputs instead of comparing
/// with them. Always false under CI.
pub(crate) fn is_blessing() -> bool {
    env::var_os("FAXSIM_BLESS").is_some() && env::var_os("CI").is_none()
}

/// Compares `text` with the section `name` of the Markdown file `page`, or rewrites the section
/// when blessing.
pub(crate) fn check_section(page: &str, name: &str, text: &str) {
    let text = format!("\n{text}\n");
    let committed = bless_and_read_section(page, name, &text);
    assert!(
        committed == text,
        "{page}, {name}, is stale; run reports/regenerate. It says\n{committed}\nMeasured now:\n{text}"
    );
}

/// Like [`check_section`], for the `table` of an experiment. A caption names the model revision and
/// the `seeds`, if there are any. The tables are compared only if their captions are equal.
pub(crate) fn check_experiment(page: &str, name: &str, table: &str, seeds: Option<Range<u64>>) {
    let seeds = seeds.map(|seeds| format!(" and seeds {} to {}", seeds.start, seeds.end - 1));
    let caption = format!("Measured with model revision {REVISION}{}.", seeds.unwrap_or_default());
    let text = format!("\n{table}\n{caption}\n\n");
    println!("{text}");
    let committed = bless_and_read_section(page, name, &text);
    assert!(
        committed == text || !committed.contains(&caption),
        "{page}, {name}, is stale; repeat the experiment with FAXSIM_BLESS=1. It says\n{committed}"
    );
}

/// Returns the section `name` of `page`, after replacing it with `text` when blessing. A pair of HTML
/// comments marks the section's start and end.
fn bless_and_read_section(page: &str, name: &str, text: &str) -> String {
    let _lock = PAGE_LOCK.lock().unwrap_or_else(PoisonError::into_inner);
    let content = fs::read_to_string(repository().join(page))
        .unwrap_or_else(|error| panic!("{page}: {error}"));
    let start_marker = format!("<!-- {name}: ");
    let end_marker = format!("<!-- end of {name} -->");
    let marker_offset =
        content.find(&start_marker).unwrap_or_else(|| panic!("{page} has no section {name}"));
    let section_start = marker_offset
        + content[marker_offset..].find('\n').expect("the marker is followed by a newline")
        + 1;
    let section_end =
        content.find(&end_marker).unwrap_or_else(|| panic!("{page}: {name} has no end marker"));
    if is_blessing() {
        let updated = format!("{}{text}{}", &content[..section_start], &content[section_end..]);
        fs::write(repository().join(page), updated)
            .unwrap_or_else(|error| panic!("{page}: {error}"));
        return text.to_owned();
    }
    content[section_start..section_end].to_owned()
}

/// Compares the committed image at `path` with `rendered`, or rewrites it when blessing.
pub(crate) fn check_image(path: &str, rendered: &[u8]) {
    if is_blessing() {
        return fs::write(repository().join(path), rendered)
            .unwrap_or_else(|error| panic!("{path}: {error}"));
    }
    let is_current = fs::read(repository().join(path)).is_ok_and(|committed| committed == rendered);
    assert!(is_current, "{path} is stale; run reports/regenerate");
}
