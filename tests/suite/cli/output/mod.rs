//! Tests of what the commands print and write.

mod headings;
mod info_commands;
mod labels;
mod metrics;
mod output_folders;
mod presentation;
mod recount;
mod report_outlines;
mod run;
mod trace;
mod user_files;
