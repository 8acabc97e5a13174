//! The ground truth about the faxes of a run, independent of what the servers believe. Each fax is
//! a job.
//!
//! - `traffic`, `replay` and `multi_recipient` generate jobs, and `day_volumes` makes days differ.
//! - `jobs` holds the state of each job, and `references` decides when a job can be removed.
//! - `copies`, `dial_waits`, `calls` and `logged_outcomes` follow a job through disks and calls.
//! - `submissions`, `referrals` and `reading` model the clients: how they submit faxes, are
//!   redirected to another server, and fetch received faxes. `client_outages` suspends all that.

mod calls;
pub(crate) mod client_outages;
mod copies;
mod day_volumes;
mod dial_waits;
pub(crate) mod jobs;
mod logged_outcomes;
pub(crate) mod multi_recipient;
pub(crate) mod reading;
pub(crate) mod references;
pub(crate) mod referrals;
mod replay;
pub(crate) mod submissions;
pub(crate) mod traffic;

use std::collections::BTreeSet;
use std::ops::{Deref, DerefMut};

use crate::base::engine::{KeyedStreams, RandomStream, RandomStreams};
use crate::base::ids::{ClientId, JobId, ServerId};
use crate::base::units::Time;
use crate::scenario::Scenario;
use crate::simulation::accounts::ledger::JobStats;
use jobs::JobTable;
use traffic::SourceState;

/// The jobs of a run, with their traffic sources, statistics and random streams. Dereferences to
/// [`JobTable`].
pub(crate) struct Faxes {
    jobs: JobTable,
    pub(super) stats: JobStats,
    /// One entry per traffic source of the scenario.
    sources: Vec<SourceState>,
    job_streams: JobStreams,
    suspended: client_outages::SuspendedWork,
    /// The faxes of polling clients that failover may have left on another server than usual.
    diverted: BTreeSet<(ClientId, JobId)>,
    /// The servers that have announced an unread internal fax before another server did.
    earlier_notifiers: Vec<(JobId, ServerId)>,
}

/// Random streams keyed by job, so that a job gets the same samples whatever the servers do with
/// it.
pub(crate) struct JobStreams {
    /// Samples the page count and the pages.
    document: KeyedStreams,
    /// Samples the time until the recipient requests the image.
    reading: KeyedStreams,
    /// Samples whether and when a remote caller retries.
    redial: KeyedStreams,
    /// Samples whether the remote fax machine is busy or does not answer.
    far_end_busy: KeyedStreams,
    /// Samples whether a fax has a wrong number.
    pub(crate) wrong_number: KeyedStreams,
    /// Samples the call duration, if the document type gives a distribution for it.
    holding_time: KeyedStreams,
    /// Samples the peer that a client or caller tries first when its server is unavailable.
    pub(crate) failover_peer: KeyedStreams,
    /// Samples whether and where a call drops.
    pub(crate) call_failure: KeyedStreams,
}

impl Faxes {
    pub(crate) fn new(scenario: &Scenario, streams: &RandomStreams) -> Self {
        Self {
            jobs: JobTable::default(),
            diverted: BTreeSet::new(),
            earlier_notifiers: Vec::new(),
            suspended: client_outages::SuspendedWork::default(),
            stats: JobStats::default(),
            sources: scenario.traffic.iter().map(|it| SourceState::new(it, streams)).collect(),
            job_streams: JobStreams {
                document: streams.keyed("document"),
                reading: streams.keyed("reading"),
                redial: streams.keyed("redial"),
                far_end_busy: streams.keyed("far end busy"),
                wrong_number: streams.keyed("wrong number"),
                holding_time: streams.keyed("holding time"),
                failover_peer: streams.keyed("stand-in"),
                call_failure: streams.keyed("failure"),
            },
        }
    }

    pub(crate) const fn stats(&self) -> &JobStats {
        &self.stats
    }

    /// Increments or decrements the number of documents waiting for their first call.
    pub(crate) fn update_waiting(&mut self, now: Time, is_increment: bool) {
        self.stats.update_waiting(now, is_increment);
    }

    pub(crate) const fn job_streams(&self) -> &JobStreams {
        &self.job_streams
    }

    /// Returns the random stream of each traffic source.
    pub(crate) fn traffic_streams(&self) -> impl Iterator<Item = &RandomStream> {
        self.sources.iter().map(|source| &source.stream)
    }

    pub(crate) fn reset_metrics(&mut self, now: Time) {
        self.stats.reset_metrics(now);
    }
}

impl Deref for Faxes {
    type Target = JobTable;

    fn deref(&self) -> &JobTable {
        &self.jobs
    }
}

impl DerefMut for Faxes {
    fn deref_mut(&mut self) -> &mut JobTable {
        &mut self.jobs
    }
}
