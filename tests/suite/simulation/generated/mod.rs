//! Tests of the fuzzer's coverage, and tests of the simulator on generated sites.

mod cut_off;
mod incremental;
mod key_coverage;
mod metamorphic;
mod offices;
mod relations;
mod sites;
mod state_history;
mod valid_plans;
mod waste;
