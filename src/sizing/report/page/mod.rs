//! The HTML pages of `plan`.

pub(crate) mod capacity;
pub(crate) mod capacity_charts;
pub(crate) mod designs;
