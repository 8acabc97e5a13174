//! SVG figures. They support light and dark themes, are readable without colour, and have a text
//! alternative for screen readers. Their labels are SVG text elements rather than glyph outlines.
//!
//! The figures of studies, which are also meant for print, are drawn with the `plotters` crate.

#[cfg(feature = "figures")]
pub(crate) mod backlog_cells;
pub(crate) mod bars;
#[cfg(feature = "figures")]
mod curve_frame;
#[cfg(feature = "figures")]
mod curve_labels;
#[cfg(feature = "figures")]
mod curve_plot;
#[cfg(feature = "figures")]
pub(crate) mod curves;
pub(crate) mod deviations;
pub(crate) mod distributions;
#[cfg(feature = "figures")]
pub(crate) mod grid;
pub(crate) mod over_time;
#[cfg(feature = "figures")]
mod row_plot;
#[cfg(feature = "figures")]
pub(super) mod stacked_bars;
#[cfg(feature = "figures")]
mod strips;
#[cfg(feature = "figures")]
pub(crate) mod study;

pub(crate) use super::chart::size::Size;
