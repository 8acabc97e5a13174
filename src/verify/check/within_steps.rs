//! The search in which servers also crash within their steps.

use super::{ExtraFaults, Limits, Progress, Report, System, check_with};

/// Like [`check`](super::check), but a server can also crash in the middle of a step, that is, partway through
/// the outputs with which it reacts to an input.
pub fn check_within_steps(
    system: &System,
    limits: &Limits,
    mut should_continue: impl FnMut(Progress) -> bool,
) -> Report {
    check_with(
        system,
        ExtraFaults { stops_within_steps: true, pauses: false },
        limits,
        &mut should_continue,
    )
}
