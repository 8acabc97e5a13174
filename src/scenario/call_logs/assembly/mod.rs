//! Builds calls from rows, and faxes and servers from calls.

pub(super) mod classify;
mod clock;
pub(super) mod doubts;
mod encoding;
mod failures;
pub(super) mod faxes;
pub(super) mod join;
pub(super) mod labels;
pub(super) mod leg;
pub(super) mod lone_rows;
pub(super) mod matcher;
pub(super) mod outliers;
pub(super) mod routing;
pub(super) mod servers;
pub(super) mod sessions;
pub(super) mod start_windows;
pub(super) mod table;
