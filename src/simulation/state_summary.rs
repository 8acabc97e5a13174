//! Summarises the work in progress, so that two runs of one site with the same traffic can be seen to have
//! the same faxes left. Their servers do not count, since one call shifts a load balancer's turns for good.

use super::Core;
use crate::base::engine::FingerprintHasher;
use crate::base::units::Time;
use crate::record::events::Direction;

/// The state of a run in which everything works.
#[derive(Clone, Copy, Debug)]
pub(crate) struct StateSummary {
    /// The number of faxes that anything still refers to, apart from lost ones.
    pub(crate) faxes: usize,
    /// Identifies those faxes and their outcomes.
    pub(crate) fingerprint: u64,
    /// The arrival of the oldest of them, or else the current time.
    pub(crate) oldest_arrival: Time,
    /// The level to which the backlog would have to return after a failure.
    pub(crate) normal_backlog: u64,
}

impl StateSummary {
    /// Returns `None` during an outage, until its backlog and its account are complete, and while a standby is active.
    pub(super) fn of(run: &Core<'_, '_>) -> Option<Self> {
        if !run.servers.standbys().roles().takeovers().is_empty()
            || !run.service.is_intact(run.context.now)
        {
            return None;
        }
        let normal_backlog = run.outage_book.usual_backlog()?;
        let mut state =
            Self { faxes: 0, fingerprint: 0, oldest_arrival: run.context.now, normal_backlog };
        for job in run.faxes.iter().filter(|job| job.outcome.is_some() || !job.has_no_copy()) {
            let is_in_progress =
                job.outcome.is_none() && (job.direction == Direction::Outgoing || !job.accepted);
            let (_, outage_delay) = job.time_account.totals_at(run.context.now);
            if is_in_progress && (job.account.is_some() || outage_delay.is_some()) {
                return None;
            }
            state.faxes += 1;
            state.fingerprint ^= FingerprintHasher::fingerprint(&(job.id, job.outcome));
            state.oldest_arrival = state.oldest_arrival.min(job.arrived);
        }
        Some(state)
    }
}
