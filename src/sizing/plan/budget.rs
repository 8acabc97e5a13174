//! The budget of a whole plan, in simulated faxes. Progress is shown against it.
//!
//! The verdicts that the user has asked for are always made. Once the faxes for the answer are spent, sizes
//! are no longer reduced. The advice after the answer has faxes of its own, and ends with them.

use std::cell::{Cell, RefCell};

use super::source::PlanSource;
use crate::analysis::error::AnalysisError;
use crate::analysis::experiment::run_source::{KeyedRun, Measured, RunSource};
use crate::analysis::store::RunStore;
use crate::record::run_row::RunRow;
use crate::scenario::Scenario;
use crate::sizing::capacity::{RunObservation, RunSpec};
use crate::sizing::cases::evaluation::{FaxBudget, RunLimit};
use crate::sizing::design::SearchRun;

/// The answer gets the faxes of this many verdicts near a limit, and for `VERDICTS_PER_SEARCH` more for each key in each
/// situation.
const COMMON_VERDICTS: usize = 2;
const VERDICTS_PER_SEARCH: usize = 2;

/// The further faxes that all advice may simulate, unless those are fewer than [`MIN_ADVICE_RUNS`] have.
const ADVICE_FAXES: f64 = 1_000_000.0;
const MIN_ADVICE_RUNS: f64 = 1_000.0;

pub(super) struct PlanBudget {
    answer_faxes: f64,
    advice_faxes: f64,
    /// The faxes of the present stage.
    stage: RefCell<FaxBudget>,
    /// The faxes that are kept for the stages after it.
    reserve: Cell<f64>,
    /// The latest finding, which starts each progress message. An interrupted command prints the last of these.
    finding: RefCell<String>,
}

impl PlanBudget {
    /// Creates the budget for so many `searches`, each along one key in one situation.
    pub(super) fn new(scenario: &Scenario, limit: RunLimit, searches: usize) -> Self {
        let verdicts = COMMON_VERDICTS + VERDICTS_PER_SEARCH * searches;
        let answer_faxes = verdicts as f64 * limit.faxes_per_verdict(scenario);
        let advice_faxes = ADVICE_FAXES.max(MIN_ADVICE_RUNS * scenario.simulated_faxes());
        Self {
            answer_faxes,
            advice_faxes,
            stage: RefCell::new(FaxBudget::new(answer_faxes)),
            reserve: Cell::new(advice_faxes),
            finding: RefCell::default(),
        }
    }

    /// Returns whether the present stage has no faxes left.
    pub(super) fn is_spent(&self) -> bool {
        self.stage.borrow().is_spent()
    }

    /// Gives up the rest of the answer's faxes for those of the advice.
    pub(super) fn start_advice(&self) {
        self.stage.borrow_mut().reset_to(self.reserve.take());
    }

    fn spent_fraction(&self) -> f64 {
        let remaining = self.stage.borrow().remaining().max(0.0) + self.reserve.get();
        1.0 - remaining / (self.answer_faxes + self.advice_faxes)
    }
}

/// Supplies runs, and charges them to a budget.
#[derive(Clone, Copy)]
pub(super) struct BudgetedRuns<'a> {
    pub(super) store: &'a RunStore,
    pub(super) source: &'a dyn PlanSource,
    pub(super) budget: &'a PlanBudget,
    /// Whether a spent budget ends the search with [`AnalysisError::Incomplete`].
    pub(super) is_optional: bool,
}

impl BudgetedRuns<'_> {
    /// Notes a `finding` on the user's site.
    pub(super) fn report(&self, finding: String) {
        if !self.is_optional {
            self.budget.finding.replace(finding);
        }
    }

    /// Returns the progress message for `runs` with this `purpose`.
    fn charge(&self, purpose: &str, runs: &[impl KeyedRun]) -> Result<String, AnalysisError> {
        if self.is_optional && self.budget.is_spent() {
            return Err(AnalysisError::incomplete("the advice has reached its limit of runs"));
        }
        // The sizes that the search for advice tries do not hold for the user's site.
        let purpose = if self.is_optional { "looking for ways to need less" } else { purpose };
        let message = match self.budget.finding.borrow().as_str() {
            "" => purpose.to_owned(),
            finding => format!("{finding}; {purpose}"),
        };
        self.store.monitor.show_budget(self.budget.spent_fraction(), &message);
        self.budget.stage.borrow_mut().charge(runs);
        Ok(message)
    }
}

impl RunSource<RunSpec<'_>, RunObservation, AnalysisError> for BudgetedRuns<'_> {
    fn fetch(
        &mut self,
        purpose: &str,
        runs: &[RunSpec<'_>],
    ) -> Result<Vec<Measured<RunObservation>>, AnalysisError> {
        self.source.trials(&self.charge(purpose, runs)?, runs)
    }

    fn prepare(&mut self, purpose: &str, runs: &[RunSpec<'_>]) -> Result<(), AnalysisError> {
        self.source.prepare(&self.charge(purpose, runs)?, runs)
    }
}

impl RunSource<SearchRun<'_>, RunRow, AnalysisError> for BudgetedRuns<'_> {
    fn fetch(
        &mut self,
        purpose: &str,
        runs: &[SearchRun<'_>],
    ) -> Result<Vec<Measured<RunRow>>, AnalysisError> {
        self.store.results(&self.charge(purpose, runs)?, runs)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{Overrides, parse};

    #[test]
    fn progress_only_grows_and_the_advice_has_faxes_of_its_own() {
        let text = "servers.fax.lines = 2\ntraffic = [{ rate = '100/day' }]";
        let scenario = parse("site", text, &Overrides::default()).unwrap().scenario;
        let budget = PlanBudget::new(&scenario, RunLimit::new(None, &scenario), 1);
        let mut fractions = vec![budget.spent_fraction()];
        budget.stage.borrow_mut().limit_to(-1.0);
        assert!(budget.is_spent());
        fractions.push(budget.spent_fraction());
        budget.start_advice();
        assert!(!budget.is_spent());
        fractions.push(budget.spent_fraction());
        assert!(
            fractions[0] == 0.0 && fractions.is_sorted() && fractions[2] < 1.0,
            "{fractions:?}"
        );
    }
}
