//! Tests of `faxsim compare` and `faxsim merge`.

mod added_runs;
pub(super) mod alternatives;
mod cluster;
mod compare;
mod figures;
mod oracle;
mod page;
mod ranking;
mod regressions;
mod saved_baseline;
mod saved_runs;
mod scoreboard;
mod steady_state;
mod study_records;
mod sweeps;
mod targets;
#[cfg(target_os = "linux")]
mod terminal_scoreboard;
mod worse_sites;
