//! Opens the data that earlier releases stored.

pub(crate) mod commands;
pub(crate) mod failover;
pub(crate) mod study;
