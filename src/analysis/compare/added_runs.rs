//! Gives an undecided study more runs. Their number follows from the scenario and the results alone, so
//! neither threads nor saved runs can change it.

use crate::analysis::experiment::design::Design;
use crate::record::ranking::{RankedStudy, Standing};
use crate::scenario::FaultSchedule;

const MAX_REPLICATIONS: u32 = 200;

/// The most faxes that all runs of a study may simulate, which take a few seconds.
const RANKING_BUDGET: f64 = 2e6;
/// A wrong or missing answer costs more in CI than the wait does.
const GATE_BUDGET: f64 = 10.0 * RANKING_BUDGET;

/// A fax under a `--node` takes about as long as this many under a built-in policy.
const NODE_FACTOR: f64 = 200.0;

/// Runs without an outage say nothing about what it does, however well they agree. So before the gate passes, it
/// makes enough runs to expect this many outages of every part that fails at random.
const MIN_OUTAGES: f64 = 10.0;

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
    /// The replications in which the rarest random fault is expected [`MIN_OUTAGES`] times.
    enough_for_outages: f64,
}

impl AddedRuns {
    /// Returns `None` if the budget allows nothing beyond the `first` replications of `design`.
    pub(super) fn new(design: &Design, question: Question, first: u32) -> Option<Self> {
        let mut faxes_per_replication = 0.0;
        let mut enough_for_outages: f64 = 0.0;
        for scenario in design.scenarios_to_simulate() {
            for fault in scenario.active_faults() {
                if let FaultSchedule::Random { mean_time_to_failure, .. } = fault.when {
                    let outages_per_run =
                        scenario.length.as_secs_f64() / mean_time_to_failure.as_secs_f64();
                    enough_for_outages = enough_for_outages.max(MIN_OUTAGES / outages_per_run);
                }
            }
            let factor =
                if scenario.configured_policy().program().is_some() { NODE_FACTOR } else { 1.0 };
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
        let most = most.min(design.saved_replications().unwrap_or(most));
        (most > first).then_some(Self { question, most, enough_for_outages })
    }

    /// Returns the replications that a `study` with `completed` ones should reach, unless it is decided.
    pub(super) fn next_count(self, study: &RankedStudy<'_>, completed: u32) -> Option<u32> {
        let is_undecided = match self.question {
            Question::Ranking => study.is_undecided() || study.is_ranking_marginal(),
            Question::Gate => match study.gate_standing() {
                Some(Standing::NotWorse) => {
                    study.is_gate_marginal() || f64::from(completed) < self.enough_for_outages
                }
                Some(Standing::Worse) => study.is_gate_marginal(),
                Some(Standing::Undecided) => true,
                Some(Standing::Incomparable) | None => false,
            },
        };
        (is_undecided && completed < self.most).then(|| doubled(completed).min(self.most))
    }
}

fn doubled(replications: u32) -> u32 {
    MAX_REPLICATIONS.min(2 * replications)
}
