//! Limits the runs of the advice that follows the answer of a plan.

use std::cell::RefCell;

use crate::analysis::error::AnalysisError;
use crate::analysis::experiment::run_source::{KeyedRun, Measured, RunSource};
use crate::analysis::store::RunStore;
use crate::scenario::Scenario;
use crate::sizing::cases::evaluation::FaxBudget;

/// The faxes that all advice may simulate, unless those are fewer than [`MIN_ADVICE_RUNS`] have.
const ADVICE_FAXES: f64 = 1_000_000.0;
const MIN_ADVICE_RUNS: f64 = 1_000.0;

pub(super) fn advice_budget(scenario: &Scenario) -> FaxBudget {
    FaxBudget::new(ADVICE_FAXES.max(MIN_ADVICE_RUNS * scenario.simulated_faxes()))
}

/// Supplies runs from a store, and fails with [`AnalysisError::Incomplete`] once any budget is spent.
pub(super) struct BudgetedRuns<'a> {
    pub(super) store: &'a RunStore,
    pub(super) budget: Option<&'a RefCell<FaxBudget>>,
}

impl<R: KeyedRun> RunSource<R, R::Output, AnalysisError> for BudgetedRuns<'_> {
    fn fetch(
        &mut self,
        purpose: &str,
        runs: &[R],
    ) -> Result<Vec<Measured<R::Output>>, AnalysisError> {
        if let Some(mut budget) = self.budget.map(RefCell::borrow_mut) {
            if budget.is_spent() {
                return Err(AnalysisError::incomplete("the advice has reached its limit of runs"));
            }
            budget.charge(runs);
        }
        self.store.fetch(purpose, runs)
    }
}
