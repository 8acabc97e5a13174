//! The output that commands share: text on the terminal, notes, files and folders.

pub(super) mod call_file;
pub(super) mod check_results;
pub(super) mod checker_findings;
pub(super) mod counterexample_files;
pub(super) mod fax_table;
pub(super) mod folder;
pub(super) mod github;
pub(super) mod output_file;
pub(super) mod progress_lines;
pub(super) mod recipes;
pub(super) mod reporting;
pub(super) mod scenario_notes;
pub(super) mod screen;
pub(super) mod skipped_rows;
pub(super) mod takeover_table;
pub(super) mod what_if;
#[cfg(windows)]
pub(super) mod window;
