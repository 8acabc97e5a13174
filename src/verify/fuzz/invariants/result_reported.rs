//! Invariant: a finished job is not discarded before its client has the result, unless its document
//! was lost with a disk.

use super::ObservedRun;
use super::durability::is_loss_allowed;

pub(super) fn find_violation(run: &ObservedRun<'_>) -> Option<String> {
    (run.observer().never_told && !is_loss_allowed(run))
        .then(|| "a job ended and was discarded, but its client never got a result".to_owned())
}
