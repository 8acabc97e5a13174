//! The type through which the rest of the crate steps and inspects a run.

use super::RunState;

/// One run of a scenario, with an observer of type `O`.
pub struct Simulation<'s, O> {
    pub(super) state: RunState<'s, O>,
}
