//! The number that each incoming call dials.

use crate::scenario::{FaxNumber, Scenario, dialled_number_index};
use crate::simulation::faxes::jobs::Job;

pub(super) struct NumberTable {
    by_client: Vec<FaxNumber>,
    /// The alternative numbers of each traffic source.
    by_traffic: Vec<Vec<FaxNumber>>,
}

impl NumberTable {
    pub(super) fn new(scenario: &Scenario) -> Self {
        Self {
            by_client: (0..scenario.clients.len())
                .map(|client| scenario.number_of_client(client.into()))
                .collect(),
            by_traffic: (0..scenario.traffic.len())
                .map(|source| scenario.numbers_of_traffic(source))
                .collect(),
        }
    }

    /// Returns the number of the latest call for an incoming `fax`.
    #[inline]
    pub(super) fn dialled(&self, fax: &Job) -> FaxNumber {
        let alternatives = &self.by_traffic[fax.source as usize];
        match dialled_number_index(alternatives.len(), fax.dials) {
            0 => self.by_client[fax.client.index()],
            number => alternatives[number - 1],
        }
    }
}
