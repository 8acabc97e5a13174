//! Indexes the endpoints at which calls are counted.

use crate::ids::{ServerId, TerminalId};
use crate::scenario::which_number;
use crate::simulation::faxes::jobs::Direction;
use crate::simulation::observer::Dial;

/// Where calls end: first each number that is called, then each server that calls.
#[derive(Debug)]
pub(crate) struct Ends {
    /// The number of each terminal.
    pub(super) terminals: Vec<usize>,
    /// The other numbers of each source of traffic.
    pub(super) others: Vec<Vec<usize>>,
    /// How many numbers there are.
    pub(super) numbers: usize,
}

impl Ends {
    /// The number of a terminal.
    pub(crate) fn called(&self, terminal: TerminalId) -> usize {
        self.terminals[terminal.index()]
    }

    /// A server that calls.
    pub(crate) fn calling(&self, server: ServerId) -> usize {
        self.numbers + server.index()
    }

    pub(super) fn of(&self, dial: &Dial) -> usize {
        if dial.direction != Direction::Incoming {
            return self.calling(dial.server);
        }
        let others = &self.others[dial.flow as usize];
        match which_number(others.len(), dial.number) {
            0 => self.called(dial.terminal),
            other => others[other - 1],
        }
    }
}
