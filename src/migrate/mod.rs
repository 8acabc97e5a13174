//! Opens the data that earlier releases stored.

pub(crate) mod failover;
