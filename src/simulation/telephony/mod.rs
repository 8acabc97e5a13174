//! The telephone network: trunks with their channels, calls, and the facsimiles at the other end.
//!
//! How a call goes says `way`, and which step it takes next says `calls`. Who answers is found in `hunting`, which trunk carries a call
//! in `trunks`, and where one breaks off by chance in `failing`.

mod call_causes;
pub(crate) mod calls;
pub(crate) mod dials;
pub(crate) mod failing;
pub(crate) mod hours;
pub(crate) mod hunting;
pub(crate) mod server_calls;
pub(crate) mod trunks;

use std::ops::{Index, IndexMut};

use super::connections::Connections;
use crate::engine::Streams;
use crate::ids::{FacsimileId, JobId, ServerId};
use crate::scenario::Scenario;
use crate::units::Time;
use calls::{Call, Facsimile};
use hours::Later;
use trunks::Trunks;

/// The telephone network with its calls.
pub(crate) struct Telephony {
    calls: Connections<Call>,
    trunks: Trunks,
    facsimiles: Vec<Facsimile>,
    /// Documents that are called for later.
    later: Later,
}

impl Telephony {
    /// The telephone network of a scenario with so many sites, without calls.
    pub(crate) fn new(scenario: &Scenario, sites: usize, streams: &Streams) -> Self {
        let facsimiles = scenario.facsimiles.iter().map(|spec| Facsimile::new(spec.lines));
        Self {
            calls: Connections::new(sites),
            trunks: Trunks::new(scenario, streams),
            facsimiles: facsimiles.collect(),
            later: Later::default(),
        }
    }

    /// The call with this number, if it is not over.
    pub(crate) fn call(&self, number: u32) -> Option<&Call> {
        self.calls.get(number)
    }

    /// The faxes for which this server has a call.
    pub(crate) fn jobs_in_calls(&self, server: ServerId) -> impl Iterator<Item = JobId> {
        self.calls.of(server).filter_map(|(_, call)| call.about())
    }

    /// Whether any fax waits for its hours.
    pub(crate) fn has_postponed_dials(&self) -> bool {
        !self.later.is_empty()
    }

    pub(crate) const fn trunks(&self) -> &Trunks {
        &self.trunks
    }

    pub(crate) fn facsimile(&mut self, id: FacsimileId) -> &mut Facsimile {
        &mut self.facsimiles[id.index()]
    }

    pub(crate) fn reset_measures(&mut self, now: Time) {
        self.trunks.reset_measures(now);
    }
}

impl Index<u32> for Telephony {
    type Output = Call;

    fn index(&self, call: u32) -> &Call {
        &self.calls[call]
    }
}

impl IndexMut<u32> for Telephony {
    fn index_mut(&mut self, call: u32) -> &mut Call {
        &mut self.calls[call]
    }
}
