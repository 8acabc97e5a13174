//! One module for each subcommand.

pub(super) mod check;
pub(super) mod compare;
pub(super) mod completions;
pub(super) mod explain;
pub(super) mod facts;
pub(super) mod failover;
pub(super) mod fuzz;
pub(super) mod keys;
pub(super) mod live;
pub(super) mod man;
pub(super) mod merge;
pub(super) mod metrics;
pub(super) mod mutants;
pub(super) mod new;
pub(super) mod plan;
pub(super) mod plot;
pub(super) mod replay;
pub(super) mod run;
pub(super) mod schema;
pub(super) mod test;
pub(super) mod trace;
