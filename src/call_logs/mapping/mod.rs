//! Describes what the columns and values of a log mean.

pub(super) mod formats;
