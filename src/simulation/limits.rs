//! Stops a run whose backlog would exhaust the memory. Limits that the scenario alone decides are
//! checked when it is parsed.

use super::faxes::Faxes;
use crate::base::ids::JobId;
use crate::base::units::Time;
use crate::scenario::limits::{FAXES_ALIVE, Limit, MESSAGES_IN_TRANSIT, PAGES_ALIVE};
use crate::scenario::{Route, ScenarioError, Traffic};

/// The reason why a run has no result.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
#[non_exhaustive]
pub enum RunStopped {
    /// The progress callback returned `false`.
    #[error("the run was cancelled")]
    Cancelled,
    /// The run exceeded one of the [limits](crate::scenario::limits::all).
    #[error(transparent)]
    LimitExceeded(ScenarioError),
}

impl RunStopped {
    pub(crate) fn into_limit_error(self) -> Option<ScenarioError> {
        match self {
            Self::Cancelled => None,
            Self::LimitExceeded(error) => Some(error),
        }
    }
}

/// The state of a run's limits.
#[derive(Debug, Default)]
pub(super) struct RunLimits {
    exceeded: Option<Box<ScenarioError>>,
    /// An upper bound on the pages of the jobs in memory, which saves counting them for every job.
    page_bound: u64,
}

impl RunLimits {
    /// Returns whether the run has stopped at a limit.
    pub(super) const fn is_exceeded(&self) -> bool {
        self.exceeded.is_some()
    }

    /// Fails if the run has stopped at a limit.
    pub(super) fn check(&self) -> Result<(), RunStopped> {
        self.exceeded.as_deref().cloned().map(RunStopped::LimitExceeded).map_or(Ok(()), Err)
    }

    /// Stops the run unless there is room for the jobs of `count` more documents of `traffic`.
    pub(super) fn check_documents(
        &mut self,
        now: Time,
        faxes: &Faxes,
        traffic: &Traffic,
        count: u64,
    ) {
        let recipients = match traffic.mix().map(|mix| &mix.route) {
            Some(Route::ToAll(_, _, recipients)) => recipients.len() as u64,
            _ => 1,
        };
        if count.saturating_mul(recipients).saturating_add(faxes.alive_count())
            > FAXES_ALIVE.maximum
        {
            self.stop_at(now, FAXES_ALIVE);
        }
    }

    /// Stops the run if a protocol sends messages faster than the LANs can ever carry them.
    pub(super) fn check_messages(&mut self, now: Time, in_transit: usize) {
        if in_transit as u64 >= MESSAGES_IN_TRANSIT.maximum {
            self.stop_at(now, MESSAGES_IN_TRANSIT);
        }
    }

    /// Counts the pages of the new job `id` for each of its `recipients`, and stops the run if there are too
    /// many.
    pub(super) fn count_new_pages(
        &mut self,
        now: Time,
        faxes: &Faxes,
        id: JobId,
        recipients: usize,
    ) {
        self.page_bound += u64::from(faxes.get(id).page_count()) * recipients as u64;
        if self.page_bound > PAGES_ALIVE.maximum {
            self.page_bound = faxes.iter().map(|job| u64::from(job.page_count())).sum();
            if self.page_bound > PAGES_ALIVE.maximum {
                self.stop_at(now, PAGES_ALIVE);
            }
        }
    }

    #[cold]
    fn stop_at(&mut self, now: Time, limit: Limit) {
        let place = format!("run stopped at {:.0} s", now.since(Time::ZERO).as_secs_f64());
        self.exceeded = Some(Box::new(limit.error(place)));
    }
}
