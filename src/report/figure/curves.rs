//! A chart of one curve of exact counts.

use super::Size;
use super::curve_frame::Series;
use super::curve_plot::{CurvePanel, CurvePlot, XAxis};
use crate::report::chart::axis::{AxisLimits, ValueAxis};

/// Draws the `counts` of the things called `name` after 0, 1, 2 and more steps, as SVG for the screen.
pub(crate) fn draw_by_steps(alt_text: &str, name: &str, counts: &[u32]) -> String {
    let steps: Vec<_> = (0..counts.len()).map(|step| step as f64).collect();
    let points: Vec<_> = counts.iter().map(|&count| [f64::from(count); 3]).collect();
    let series = Series {
        name: name.to_owned(),
        points: steps.iter().copied().zip(points.iter().copied()).collect(),
        ..Series::default()
    };
    let panel = CurvePanel {
        title: String::new(),
        y_title: name.to_owned(),
        y_axis: ValueAxis::new(&points, true),
        series: vec![series],
        strips: Vec::new(),
    };
    let plot = CurvePlot {
        size: Size::SCREEN,
        alt_text,
        x: XAxis::new("steps".to_owned(), &steps, AxisLimits::default()),
        formula: "",
        target: None,
        has_legend: false,
        note: "",
    };
    plot.draw(&[panel])
}
