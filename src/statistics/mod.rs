//! Statistical estimators, tests and queueing formulas. Independent of the simulation.

pub mod autocorrelation;
pub mod binomial;
pub mod erlang;
pub(crate) mod estimate;
pub mod fairness;
pub mod interval;
pub mod moments;
pub mod quantiles;
pub mod significance;
pub mod warm_up;
