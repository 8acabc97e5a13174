//! Building blocks shared by HTML pages, standalone figures, sequence charts and animations.
//!
//! - `palette` defines the colours.
//! - `svg` writes responsive SVG with the `maud` crate, and `lines` a line chart in it.
//! - `plotting` wraps the `plotters` crate.
//! - `axis` chooses ranges, ticks and labels; `size` defines figure sizes for screen and print.
//! - `series` draws the line and marker of each series, and `policy_styles` gives each policy its own.

pub(crate) mod axis;
pub(crate) mod lines;
pub(crate) mod palette;
#[cfg(feature = "figures")]
pub(crate) mod plotting;
#[cfg(feature = "figures")]
pub(super) mod policy_styles;
#[cfg(feature = "figures")]
pub(crate) mod series;
pub(super) mod size;
pub(crate) mod svg;
