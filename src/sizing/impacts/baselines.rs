//! Keeps the latest baselines, so that the failures of one design and seed share theirs.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, PoisonError};

use super::splicing::Baseline;
use crate::analysis::experiment::run_source::Measured;
use crate::simulation::RunStopped;

/// A baseline takes about 25 kB. One that is dropped too early only costs a run.
const CAPACITY: usize = 1_024;

type Slot = Arc<Mutex<Option<Arc<Measured<Baseline>>>>>;

/// Baselines by their case and replication, oldest first.
#[derive(Debug, Default)]
pub(super) struct BaselineCache(Mutex<VecDeque<((usize, u32), Slot)>>);

impl BaselineCache {
    /// Returns the baseline of `run`. Other threads that need it wait while one calls `simulate`.
    pub(super) fn get(
        &self,
        run: (usize, u32),
        simulate: impl FnOnce() -> Result<Measured<Baseline>, RunStopped>,
    ) -> Result<Arc<Measured<Baseline>>, RunStopped> {
        let slot = self.slot(run);
        let mut baseline = slot.lock().unwrap_or_else(PoisonError::into_inner);
        match &*baseline {
            Some(known) => Ok(Arc::clone(known)),
            None => Ok(Arc::clone(baseline.insert(Arc::new(simulate()?)))),
        }
    }

    fn slot(&self, run: (usize, u32)) -> Slot {
        let mut slots = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((_, slot)) = slots.iter().rfind(|(key, _)| *key == run) {
            return Arc::clone(slot);
        }
        if slots.len() == CAPACITY {
            slots.pop_front();
        }
        let slot = Slot::default();
        slots.push_back((run, Arc::clone(&slot)));
        slot
    }
}
