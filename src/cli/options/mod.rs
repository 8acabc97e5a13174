//! Arguments and options that several commands share, and their help.

pub(super) mod arguments;
pub(super) mod help;
pub(super) mod nodes;
pub(super) mod older_words;
pub(super) mod policy_names;
pub(super) mod policy_option;
pub(super) mod search_terms;
mod short_help;
pub(super) mod temporary_report;
