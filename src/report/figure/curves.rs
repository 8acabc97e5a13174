//! A line chart of means against a varied parameter, with a confidence band around each curve.

use super::Size;
use super::curve_plot::{CurvePanel, CurvePlot, Series};
use crate::record::conclusion::IDEAL_POLICY;
use crate::report::chart::axis::ValueAxis;
use crate::report::chart::series::{REFERENCE_STYLE, nth_style};

/// One curve of the chart.
#[derive(Clone, Debug)]
pub(crate) struct Curve<'a> {
    /// The curve's name.
    pub name: &'a str,
    /// The mean and its confidence interval at each x value, as `[mean, low, high]`; `None` where
    /// there is no data.
    pub points: Vec<Option<[f64; 3]>>,
}

/// The axis titles and the x values.
#[derive(Clone, Debug)]
pub(crate) struct Axes<'a> {
    /// The x-axis title: the varied parameter, with its unit.
    pub across: String,
    /// The x values.
    pub values: &'a [f64],
    /// The y-axis title: the metric, with its unit.
    pub up: String,
}

/// Exact values from theory, to compare with the simulated means.
#[derive(Clone, Debug)]
pub(crate) struct ExactValues<'a> {
    /// The name of the formula.
    pub name: &'a str,
    /// The exact value at each x value, or `None` where the formula does not apply.
    pub points: &'a [Option<f64>],
}

/// Draws `curves` as SVG at screen size, with the `exact` values as crosses on top.
pub(crate) fn draw(
    title: &str,
    axes: &Axes<'_>,
    curves: &[Curve<'_>],
    exact: Option<&ExactValues<'_>>,
) -> String {
    draw_sized(Size::SCREEN, title, axes, curves, exact)
}

/// Like [`draw`], with the given `size`.
pub(crate) fn draw_sized(
    size: Size,
    title: &str,
    axes: &Axes<'_>,
    curves: &[Curve<'_>],
    exact: Option<&ExactValues<'_>>,
) -> String {
    let mut points: Vec<_> =
        curves.iter().flat_map(|curve| &curve.points).flatten().copied().collect();
    points.extend(exact.iter().flat_map(|exact| exact.points).flatten().map(|&value| [value; 3]));
    let mut series = Vec::new();
    for (index, curve) in curves.iter().enumerate() {
        series.push(Series {
            name: curve.name.to_owned(),
            style: if curve.name == IDEAL_POLICY { REFERENCE_STYLE } else { nth_style(index) },
            points: with_x_values(axes.values, &curve.points),
            exact: exact
                .filter(|_| index == 0)
                .map_or_else(Vec::new, |exact| with_x_values(axes.values, exact.points)),
            ..Series::default()
        });
    }
    let formula = exact.map_or("", |exact| exact.name);
    CurvePlot {
        size,
        alt_text: title,
        axes,
        y_axis: ValueAxis::new(&points, true),
        formula,
        x_labels: &[],
        target: None,
    }
    .draw(&[CurvePanel { title: String::new(), series, strips: Vec::new() }])
}

fn with_x_values<T: Copy>(values: &[f64], points: &[Option<T>]) -> Vec<(f64, T)> {
    values.iter().zip(points).filter_map(|(x, point)| Some((*x, (*point)?))).collect()
}
