//! Tests of `faxsim compare` and `faxsim merge`.

pub(super) mod alternatives;
mod cluster;
mod compare;
mod figures;
mod page;
mod ranking;
mod regressions;
mod saved_runs;
mod study_records;
mod worse_sites;
