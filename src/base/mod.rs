//! The types and utilities that every other layer uses. None of them models a part of a fax network.

pub(crate) mod engine;
pub mod ids;
pub(crate) mod in_order;
pub(crate) mod ordering;
pub(crate) mod statistics;
pub mod units;
pub(crate) mod user_files;
pub(crate) mod words;
pub(crate) mod workers;
