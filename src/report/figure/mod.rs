//! Figures as SVG: text as text, for light and dark surroundings, readable without colours, with a text for
//! those who can't see them. Plotters draws those of studies, which papers have, too.

pub mod agreements;
pub mod bars;
#[cfg(feature = "figures")]
pub mod curves;
pub mod distributions;
#[cfg(feature = "figures")]
pub mod intervals;
pub mod outages;
pub mod over_time;
pub mod topology;

pub use super::chart::size::Size;

/// A figure, and what belongs to it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Figure {
    /// The name of its file, without the ending.
    pub name: String,
    /// What it shows.
    pub title: String,
    /// How it is to be read.
    pub reading: &'static str,
    /// The picture.
    pub svg: String,
    /// The file that has its values.
    pub values: &'static str,
}
