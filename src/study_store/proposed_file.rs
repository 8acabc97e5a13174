//! Marks a proposed scenario file with a checksum. People go on working in that file, so it may be
//! replaced only while nobody has edited it.

use std::fs;
use std::path::Path;

const MARK: &str = "# Proposed by faxsim failover";

/// Returns the name of the file in a report, which also has a copy of the `scenario`.
pub(crate) fn name_in_report(scenario: &str) -> &'static str {
    if scenario.eq_ignore_ascii_case("proposed.toml") { "proposed-2.toml" } else { "proposed.toml" }
}

/// Appends the mark to `text`, and removes that of an earlier proposal.
pub(crate) fn marked(text: &str, is_confirmed: bool) -> String {
    let line_end = if text.contains("\r\n") { "\r\n" } else { "\n" };
    let body: String = text.split_inclusive('\n').filter(|line| !line.starts_with(MARK)).collect();
    let state = if is_confirmed { "" } else { ", but unconfirmed: the search was interrupted" };
    let text = format!("{}{line_end}{line_end}{MARK}{state}. Checksum", body.trim_end());
    format!("{text} {}{line_end}", checksum(&text))
}

/// Returns whether `path` is a proposed file as it was written.
pub(crate) fn is_unedited(path: &Path) -> bool {
    let text = fs::read_to_string(path).unwrap_or_default();
    text.trim_end().rsplit_once(' ').is_some_and(|(before, stated)| checksum(before) == stated)
}

/// Git may convert the line endings.
fn checksum(text: &str) -> String {
    format!("{:.12}", blake3::hash(text.replace("\r\n", "\n").as_bytes()).to_hex())
}
