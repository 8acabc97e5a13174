//! Turns logs of real traffic into the traffic of a scenario.
//!
//! A log is either call detail records, which `replay` turns into arrivals, or a CSV table of
//! faxes, which `fax_table` parses. `cache` loads both.

pub(super) mod cache;
mod fax_table;
pub(super) mod inline_logs;
pub(super) mod logged_calls;
pub(crate) mod replay;
mod stand_ins;
