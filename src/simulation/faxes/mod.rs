//! The faxes of a run, whatever the servers believe: who sends them (`traffic`, `services`), what is true of each (`jobs`),
//! what its client does about it (`submissions`, `reading`), what its time goes to (`causes`, `root_causes`, `backlog`), and how it ended (`ledger`).

pub(crate) mod attribution;
pub(crate) mod backlog;
pub(crate) mod causes;
pub(crate) mod jobs;
pub(crate) mod ledger;
pub(crate) mod reading;
pub(crate) mod references;
mod referrals;
pub(crate) mod root_causes;
pub(crate) mod services;
pub(crate) mod submissions;
pub(crate) mod traffic;

use std::ops::{Deref, DerefMut};

use crate::engine::{KeyedStreams, Stream, Streams};
use crate::scenario::Scenario;
use crate::units::Time;
use jobs::Jobs;
use ledger::Census;
use traffic::Flow;

/// All faxes.
pub(crate) struct Faxes {
    jobs: Jobs,
    census: Census,
    /// Sources of traffic.
    flows: Vec<Flow>,
    draws: Draws,
}

/// Streams whose draws belong to a job: the same whatever the servers make of it.
pub(crate) struct Draws {
    document: KeyedStreams,
    reading: KeyedStreams,
    redial: KeyedStreams,
    pub(crate) far_end_busy: KeyedStreams,
    pub(crate) holding: KeyedStreams,
    pub(crate) stand_in: KeyedStreams,
    pub(crate) failure: KeyedStreams,
}

impl Faxes {
    /// Those of a scenario before any has come.
    pub(crate) fn new(scenario: &Scenario, streams: &Streams) -> Self {
        let flow = |name: &str| Flow::new(streams.stream(&format!("traffic {name}")));
        Self {
            jobs: Jobs::default(),
            census: Census::default(),
            flows: scenario.traffic.iter().map(|spec| flow(&spec.name)).collect(),
            draws: Draws {
                document: streams.keyed("document"),
                reading: streams.keyed("reading"),
                redial: streams.keyed("redial"),
                far_end_busy: streams.keyed("far end busy"),
                holding: streams.keyed("holding time"),
                stand_in: streams.keyed("stand-in"),
                failure: streams.keyed("failure"),
            },
        }
    }

    /// How many there are, and how they ended.
    pub(crate) const fn census(&self) -> &Census {
        &self.census
    }

    /// One more document waits for its first call, or one less.
    pub(crate) fn waits(&mut self, now: Time, is_more: bool) {
        self.census.waits(now, is_more);
    }

    pub(crate) const fn draws(&self) -> &Draws {
        &self.draws
    }

    /// What each source of traffic has drawn by chance.
    pub(crate) fn streams(&self) -> impl Iterator<Item = &Stream> {
        self.flows.iter().map(|flow| &flow.stream)
    }

    pub(crate) fn reset_measures(&mut self, now: Time) {
        self.census.reset_measures(now);
    }
}

impl Deref for Faxes {
    type Target = Jobs;

    fn deref(&self) -> &Jobs {
        &self.jobs
    }
}

impl DerefMut for Faxes {
    fn deref_mut(&mut self) -> &mut Jobs {
        &mut self.jobs
    }
}
