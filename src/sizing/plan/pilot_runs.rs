//! Lets a store keep the pilot runs that measure the offered load.

use std::borrow::Cow;

use crate::analysis::experiment::offered::{OfferedLoad, offered};
use crate::analysis::experiment::run_source::{KeyedRun, ShouldContinue};
use crate::scenario::Scenario;
use crate::scenario::content_hash::{SimulatedSite, hash_of};
use crate::simulation::RunStopped;

/// The pilot runs of [`offered`], as a store keeps them.
pub(super) struct PilotRuns<'s>(pub(super) &'s Scenario);

impl PilotRuns<'_> {
    pub(super) fn load_of(stored: [u64; 3]) -> OfferedLoad {
        let [erlang, calls, pages] = stored.map(f64::from_bits);
        OfferedLoad { erlang, calls, pages }
    }
}

impl KeyedRun for PilotRuns<'_> {
    type Output = Vec<[u64; 3]>;

    fn case_key(&self) -> String {
        hash_of(&[&"offered load", &SimulatedSite(self.0)])
    }

    fn seed(&self) -> u64 {
        0
    }

    fn scenario(&self) -> Cow<'_, Scenario> {
        Cow::Borrowed(self.0)
    }

    fn simulate(&self, should_continue: ShouldContinue<'_>) -> Result<Self::Output, RunStopped> {
        let loads = offered(self.0, should_continue)?;
        Ok(loads
            .iter()
            .map(|load| [load.erlang, load.calls, load.pages].map(f64::to_bits))
            .collect())
    }
}
