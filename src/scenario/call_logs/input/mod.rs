//! Turns files into rows and cells, and parses the values in them.

pub(super) mod date_order;
pub(super) mod dates;
pub(super) mod duration_unit;
pub(super) mod fixed_width;
pub(super) mod hylafax;
pub(super) mod json;
pub(super) mod results;
pub(super) mod rows;
pub(super) mod text;
pub(super) mod values;
pub(super) mod words;
#[cfg(feature = "cli")]
pub(super) mod workbook;
pub(super) mod year;
