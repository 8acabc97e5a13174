//! Gives an undecided study more runs. Their number follows from the scenario and the results alone, so
//! neither threads nor saved runs can change it.

use crate::experiment::design::Design;
use crate::record::ranking::{RankedStudy, Standing};

const MAX_REPLICATIONS: u32 = 200;

/// The most faxes that all runs of a study may simulate, which take a few seconds.
const RANKING_BUDGET: f64 = 2e6;
/// A wrong or missing answer costs more in CI than the wait does.
const GATE_BUDGET: f64 = 10.0 * RANKING_BUDGET;

/// A fax under a `--node` takes about as long as this many under a built-in policy.
const NODE_FACTOR: f64 = 200.0;

/// What further runs are to decide.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Question {
    /// Which alternatives are best.
    #[default]
    Ranking,
    /// Whether any alternative is worse than the baseline.
    Gate,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct AddedRuns {
    question: Question,
    /// The most replications that the budget allows.
    pub(crate) most: u32,
}

impl AddedRuns {
    /// Returns `None` if the budget allows nothing beyond the `first` replications of `design`.
    pub(super) fn new(design: &Design, question: Question, first: u32) -> Option<Self> {
        let mut faxes_per_replication = 0.0;
        for scenario in design.all_scenarios() {
            let factor = if scenario.policy().program().is_some() { NODE_FACTOR } else { 1.0 };
            faxes_per_replication += factor * scenario.simulated_faxes();
        }
        let budget = match question {
            Question::Ranking => RANKING_BUDGET,
            Question::Gate => GATE_BUDGET,
        };
        let mut most = first;
        while most < MAX_REPLICATIONS && f64::from(doubled(most)) * faxes_per_replication <= budget
        {
            most = doubled(most);
        }
        (most > first).then_some(Self { question, most })
    }

    /// Returns the replications that a `study` with `completed` ones should reach, unless it is decided.
    pub(super) fn next_count(self, study: &RankedStudy<'_>, completed: u32) -> Option<u32> {
        let is_undecided = match self.question {
            Question::Ranking => study.is_undecided(),
            Question::Gate => study.gate_standing() == Some(Standing::Undecided),
        };
        (is_undecided && completed < self.most).then(|| doubled(completed))
    }
}

fn doubled(replications: u32) -> u32 {
    MAX_REPLICATIONS.min(2 * replications)
}
