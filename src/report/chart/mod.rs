//! Building blocks shared by pages, figures, sequence charts and films.
//!
//! - `palette` defines the colours.
//! - `picture` writes responsive SVG with Maud; `drawn` wraps plotters.
//! - `axis` chooses ranges, ticks and labels; `size` converts paper sizes.
//! - `series` prepares the means of a study.

pub(super) mod axis;
#[cfg(feature = "figures")]
pub(super) mod drawn;
pub(super) mod palette;
pub(crate) mod picture;
#[cfg(feature = "figures")]
pub(super) mod series;
pub(super) mod size;
