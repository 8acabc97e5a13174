//! Limits the optional part of a search by the faxes that it simulates.

use std::collections::{BTreeMap, BTreeSet};

use super::run_limit::RUN_OVERHEAD;
use crate::analysis::experiment::run_source::KeyedRun;

/// Each distinct run counts once, even if it was saved earlier. So a search stops at the same point on any
/// machine, and when it is resumed.
#[derive(Debug)]
pub(crate) struct FaxBudget {
    remaining: f64,
    /// By their keys.
    cases: BTreeMap<String, ChargedCase>,
}

#[derive(Debug)]
struct ChargedCase {
    faxes_per_run: f64,
    seeds: BTreeSet<u64>,
}

impl FaxBudget {
    pub(crate) const fn new(faxes: f64) -> Self {
        Self { remaining: faxes, cases: BTreeMap::new() }
    }

    /// Leaves at most so many `faxes`. The runs that have been charged stay free.
    pub(crate) const fn limit_to(&mut self, faxes: f64) {
        self.remaining = self.remaining.min(faxes);
    }

    /// Leaves exactly so many `faxes`. The runs that have been charged stay free.
    pub(crate) const fn reset_to(&mut self, faxes: f64) {
        self.remaining = faxes;
    }

    pub(crate) fn charge(&mut self, runs: &[impl KeyedRun]) {
        for run in runs {
            let case = self.cases.entry(run.case_key()).or_insert_with(|| ChargedCase {
                faxes_per_run: run.scenario().simulated_faxes() + RUN_OVERHEAD,
                seeds: BTreeSet::new(),
            });
            if case.seeds.insert(run.seed()) {
                self.remaining -= case.faxes_per_run;
            }
        }
    }

    pub(crate) const fn remaining(&self) -> f64 {
        self.remaining
    }

    pub(crate) fn is_spent(&self) -> bool {
        self.remaining <= 0.0
    }
}
