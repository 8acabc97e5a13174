//! Tests of replaying call records, and of fitting scenarios to them.

mod bursts;
mod busy_days;
mod call_records;
mod from_log;
mod hylafax_logs;
mod log_replay;
mod mappings;
