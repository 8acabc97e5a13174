//! Indexes the endpoints at which calls are counted. An incoming call is counted at the fax number
//! that was called, and an outgoing call at the server that makes it.

use crate::base::ids::{ClientId, ServerId};
use crate::scenario::dialled_number_index;
use crate::simulation::faxes::jobs::Direction;
use crate::simulation::observer::DialAttempt;

/// Assigns an index to each endpoint. The called fax numbers come first, followed by the calling
/// servers.
#[derive(Debug)]
pub(crate) struct EndpointIndex {
    /// The endpoint of each client's fax number.
    pub(super) clients: Vec<usize>,
    /// For each traffic source, the endpoints of the alternative fax numbers that its callers try
    /// when they redial.
    pub(super) other_numbers: Vec<Vec<usize>>,
    /// The number of distinct fax numbers.
    pub(super) number_count: usize,
}

impl EndpointIndex {
    /// Returns the endpoint for incoming calls to `client`.
    pub(crate) fn called(&self, client: ClientId) -> usize {
        self.clients[client.index()]
    }

    /// Returns the endpoint for outgoing calls from `server`.
    pub(crate) fn calling(&self, server: ServerId) -> usize {
        self.number_count + server.index()
    }

    /// Returns the endpoint at which `dial` is counted: the dialled fax number for an incoming
    /// call, otherwise the calling server.
    pub(super) fn for_dial(&self, dial: &DialAttempt) -> usize {
        if dial.direction != Direction::Incoming {
            return self.calling(dial.server);
        }
        let other_numbers = &self.other_numbers[dial.source as usize];
        // `dial.number` is the ordinal of the call attempt, not a fax number.
        match dialled_number_index(other_numbers.len(), dial.number) {
            // Index 0 is the client's own number. The alternative numbers follow it.
            0 => self.called(dial.client),
            number_index => other_numbers[number_index - 1],
        }
    }
}
