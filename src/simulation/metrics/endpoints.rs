//! Indexes the endpoints at which calls are counted.

use crate::ids::{ServerId, TerminalId};
use crate::scenario::dialled_number_index;
use crate::simulation::faxes::jobs::Direction;
use crate::simulation::observer::DialAttempt;

/// Numbers the endpoints of calls: first each called fax number, then each calling server.
#[derive(Debug)]
pub(crate) struct EndpointIndex {
    /// The endpoint of each terminal's fax number.
    pub(super) terminals: Vec<usize>,
    /// The endpoints of each traffic source's alternative fax numbers.
    pub(super) other_numbers: Vec<Vec<usize>>,
    /// The number of distinct fax numbers.
    pub(super) number_count: usize,
}

impl EndpointIndex {
    /// Returns the endpoint for incoming calls to `terminal`.
    pub(crate) fn called(&self, terminal: TerminalId) -> usize {
        self.terminals[terminal.index()]
    }

    /// Returns the endpoint for outgoing calls from `server`.
    pub(crate) fn calling(&self, server: ServerId) -> usize {
        self.number_count + server.index()
    }

    pub(super) fn for_dial(&self, dial: &DialAttempt) -> usize {
        if dial.direction != Direction::Incoming {
            return self.calling(dial.server);
        }
        let other_numbers = &self.other_numbers[dial.flow as usize];
        match dialled_number_index(other_numbers.len(), dial.number) {
            0 => self.called(dial.terminal),
            attempt => other_numbers[attempt - 1],
        }
    }
}
