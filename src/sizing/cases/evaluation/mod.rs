//! The way from runs to a verdict. Each layer uses only those above it.
//!
//! | Layer | Answers |
//! |---|---|
//! | [`crate::analysis::experiment::run_source::RunSource`] | The results of a run: computed, spliced, or read from a folder |
//! | [`crate::base::statistics::estimate`] | A metric's value and interval, or a paired difference |
//! | [`Judge`] | Met, missed, or how many runs it needs within a [`RunLimit`] |
//! | [`Evaluator`] | Whether one design meets all targets in all cases, and which case limits it |
//! | [`worst_time`] | At which of several times an outage is judged |

mod evaluator;
mod fax_budget;
pub(crate) mod judge;
mod run_limit;
pub(crate) mod worst_time;

pub(crate) use self::evaluator::Evaluator;
pub(crate) use self::fax_budget::FaxBudget;
pub(crate) use self::judge::Judge;
pub(crate) use self::run_limit::{RUN_OVERHEAD, RunLimit, has_uneven_runs, is_large_site};
