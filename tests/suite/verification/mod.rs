//! Tests of the model checker, the fuzzer, action logs and mutants.

mod action_logs;
mod fuzz;
mod known_violations;
mod mid_step_crashes;
mod model_checking;
mod mutants;
pub(super) mod searches;
