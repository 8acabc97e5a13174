//! Tests of what the commands print and write.

mod animation;
mod causes;
mod edited_files;
mod first_screen;
mod headings;
mod info_commands;
mod labels;
mod metrics;
mod outage_accounts;
mod output_folders;
mod planted_causes;
mod presentation;
mod recount;
mod report_outlines;
mod run;
#[cfg(target_os = "linux")]
mod terminal;
mod trace;
#[cfg(unix)]
mod unix_files;
mod user_files;
mod words;
