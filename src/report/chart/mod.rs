//! Building blocks shared by pages, figures, sequence charts and films.
//!
//! - `palette` defines the colours.
//! - `picture` writes responsive SVG with Maud; `drawn` wraps plotters.
//! - `axis` chooses ranges, ticks and labels; `size` converts paper sizes.

pub(super) mod axis;
#[cfg(feature = "figures")]
pub(super) mod drawn;
pub(super) mod palette;
pub(crate) mod picture;
pub(super) mod size;
