//! Statistical estimators, tests and queueing formulas. Independent of the simulation.

pub(crate) mod autocorrelation;
pub(crate) mod binomial;
pub(crate) mod erlang;
pub(crate) mod estimate;
pub(crate) mod fairness;
pub(crate) mod histogram;
pub(crate) mod interval;
pub(crate) mod moments;
pub(crate) mod percentile;
pub(crate) mod quantiles;
pub(crate) mod significance;
pub(crate) mod warm_up;
