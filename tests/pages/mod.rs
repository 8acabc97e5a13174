//! Figures that the README, the docs and `reports/` quote. Tests named `published_...` measure them and compare them with the
//! committed text; `reports/regenerate` runs the same tests with `FAXSIM_BLESS=1`, which rewrites it.

use std::sync::{Mutex, PoisonError};
use std::{env, fs};

/// Tests run at the same time, and several write to one page.
static PAGES: Mutex<()> = Mutex::new(());

/// Whether stored outputs are to be rewritten. Never under CI.
pub(super) fn is_blessing() -> bool {
    env::var_os("FAXSIM_BLESS").is_some() && env::var_os("CI").is_none()
}

/// Compares the section of `page` between the marks called `name` with `text`.
pub(super) fn check(page: &str, name: &str, text: &str) {
    let _lock = PAGES.lock().unwrap_or_else(PoisonError::into_inner);
    let content = fs::read_to_string(page).unwrap_or_else(|error| panic!("{page}: {error}"));
    let begin = format!("<!-- {name}: ");
    let end = format!("<!-- end of {name} -->");
    let from = content.find(&begin).unwrap_or_else(|| panic!("{page} has no part {name}"));
    let from = from + content[from..].find('\n').expect("a mark has a line of its own") + 1;
    let to = content.find(&end).unwrap_or_else(|| panic!("{page}: {name} has no end"));
    let text = format!("\n{text}\n");
    if is_blessing() {
        let written = format!("{}{text}{}", &content[..from], &content[to..]);
        return fs::write(page, written).unwrap_or_else(|error| panic!("{page}: {error}"));
    }
    let kept = &content[from..to];
    assert!(
        kept == text,
        "{page}, {name}, is stale; run reports/regenerate. It says\n{kept}\nMeasured now:\n{text}"
    );
}

/// Compares a picture that a page embeds with what the program draws now.
pub(super) fn check_picture(path: &str, drawn: &[u8]) {
    if is_blessing() {
        return fs::write(path, drawn).unwrap_or_else(|error| panic!("{path}: {error}"));
    }
    let is_current = fs::read(path).is_ok_and(|kept| kept == drawn);
    assert!(is_current, "{path} is stale; run reports/regenerate");
}
