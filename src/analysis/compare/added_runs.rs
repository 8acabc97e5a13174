//! Gives an undecided study more runs. Their number follows from the scenario and the results alone, so
//! neither threads nor saved runs can change it.

use crate::analysis::experiment::design::Design;
use crate::ranking::{RankedStudy, Standing};
use crate::scenario::Scenario;
use crate::scenario::fault_odds::CHECK_BUDGET;

const MAX_REPLICATIONS: u32 = 200;

/// The most faxes that all runs of a study may simulate, which take a few seconds.
const RANKING_BUDGET: f64 = 2e6;

/// The question that further runs are to decide.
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
    /// The replications that the random faults and the percentiles need.
    least: u32,
}

impl AddedRuns {
    /// Returns `None` if the budget allows nothing beyond the `first` replications of `design`.
    pub(super) fn new(design: &Design, question: Question, first: u32) -> Option<Self> {
        let faxes_per_replication: f64 =
            design.scenarios_to_simulate().map(Scenario::run_cost).sum();
        let budget = match question {
            Question::Ranking => RANKING_BUDGET,
            Question::Gate => CHECK_BUDGET,
        };
        let mut most = first;
        while most < MAX_REPLICATIONS && f64::from(doubled(most)) * faxes_per_replication <= budget
        {
            most = doubled(most);
        }
        let most = most.min(design.saved_replications().unwrap_or(most));
        (most > first).then(|| Self {
            question,
            most,
            least: design.runs_to_cover_faults(most).max(design.runs_for_percentiles()),
        })
    }

    /// Returns the replications that a `study` with `completed` ones should reach, unless it is decided.
    pub(super) fn next_count(self, study: &RankedStudy<'_>, completed: u32) -> Option<u32> {
        let lacks_runs = completed < self.least;
        let is_undecided = match self.question {
            Question::Ranking => lacks_runs || study.is_undecided() || study.is_ranking_marginal(),
            Question::Gate => match study.gate_standing() {
                Some(Standing::NotWorse) => lacks_runs || study.is_gate_marginal(),
                Some(Standing::Worse) => study.is_gate_marginal(),
                Some(Standing::Undecided) => true,
                Some(Standing::Incomparable) => false,
                None => lacks_runs,
            },
        };
        (is_undecided && completed < self.most).then(|| doubled(completed).min(self.most))
    }
}

fn doubled(replications: u32) -> u32 {
    MAX_REPLICATIONS.min(2 * replications)
}
