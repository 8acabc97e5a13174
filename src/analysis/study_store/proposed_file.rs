//! Marks a proposed scenario file with a checksum. People go on working in that file, so it may be
//! replaced only while nobody has edited it.

use crate::base::user_files::hashes::with_checksum;

const MARK: &str = "# Proposed by faxsim ";

/// Returns the name of the file in a report, which also has a copy of the `scenario`.
pub(crate) fn name_in_report(scenario: &str) -> &'static str {
    if scenario.eq_ignore_ascii_case("proposed.toml") { "proposed-2.toml" } else { "proposed.toml" }
}

/// Appends the mark of `command` to `text`, and removes that of an earlier proposal.
pub(crate) fn marked(text: &str, command: &str, is_confirmed: bool) -> String {
    let line_end = if text.contains("\r\n") { "\r\n" } else { "\n" };
    let body: String = text.split_inclusive('\n').filter(|line| !line.starts_with(MARK)).collect();
    let state = if is_confirmed { "" } else { ", but unconfirmed: the search was interrupted" };
    let text = format!("{}{line_end}{line_end}{MARK}{command}{state}. Checksum", body.trim_end());
    with_checksum(&text) + line_end
}
