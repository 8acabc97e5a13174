//! The timers that only replication uses.

use std::fmt;
use std::sync::LazyLock;

use serde::{Deserialize, Serialize};

use super::super::{Mutant, StepContext};
use crate::base::ids::JobId;
use crate::protocol::{CustomValue, Outbox, Timer};

#[derive(Serialize, Deserialize)]
pub(super) enum ReplicationTimer {
    /// The sender of a fax has waited long enough for its second copy.
    #[serde(rename = "Acceptance")]
    Acceptance,
    /// Repeats or ends the announcements of bypasses.
    #[serde(rename = "Bypass")]
    Bypass,
}

impl fmt::Debug for ReplicationTimer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Acceptance => "second copy",
            Self::Bypass => "bypass",
        })
    }
}

impl CustomValue for ReplicationTimer {
    fn stored_type_name() -> &'static str {
        "faxsim::protocol::hardened::ReplicationTimer"
    }
}

/// Names the timer of a replica.
#[derive(Serialize, Deserialize)]
struct RecordTimer;

impl fmt::Debug for RecordTimer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("record")
    }
}

impl CustomValue for RecordTimer {
    fn stored_type_name() -> &'static str {
        "faxsim::protocol::hardened::replication::RecordTimer"
    }
}

/// Returns the timer of the replica of job `id`.
pub(super) fn record_timer(id: JobId) -> Timer {
    static TIMER: LazyLock<Timer> = LazyLock::new(|| Timer::custom(None, &RecordTimer));
    for_job(*TIMER, id)
}

pub(super) fn acceptance_timer(id: JobId) -> Timer {
    static TIMER: LazyLock<Timer> =
        LazyLock::new(|| Timer::custom(None, &ReplicationTimer::Acceptance));
    for_job(*TIMER, id)
}

/// Sets the job of a custom timer, without the cost of encoding its value again.
const fn for_job(timer: Timer, job: JobId) -> Timer {
    match timer {
        Timer::Lease { asker, .. } => Timer::Lease { asker, job },
        timer => timer,
    }
}

impl<O: Outbox> StepContext<'_, O> {
    pub(in super::super) fn on_replication_timer(&mut self, timer: Timer, id: JobId) {
        if timer == acceptance_timer(id) {
            self.on_copy_overdue(id);
        } else if timer != record_timer(id) {
            self.review_bypasses();
        } else if !self.has_mutant(Mutant::RetryIgnored) {
            self.on_record_timeout(id);
        }
    }
}
