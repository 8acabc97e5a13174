//! A line chart of means against a varied parameter, with a confidence band around each curve.

use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, VPos};

use super::Size;
use crate::record::conclusion::IDEAL_POLICY;
use crate::report::chart::axis::{ValueAxis, linear_ticks, logarithmic_ticks, tick_labels};
use crate::report::chart::plotting::{
    Canvas, DRAWING_CANNOT_FAIL, GRID, INK, LINE_HEIGHT, PALE, SERIES_COLOURS, draw_line,
    draw_text_lines, draw_x_axis, fill_style, render_svg, scaled, text_style, text_width,
    wrap_to_width,
};
use crate::report::chart::series::{
    REFERENCE_STYLE, draw_asterisk, draw_cross, draw_curve, draw_marker,
};

#[doc(hidden)]
#[deprecated]
pub use crate::compat::report_figure_curves::*;

/// One curve of the chart.
#[derive(Clone, Debug)]
pub struct Curve<'a> {
    /// The curve's name in the legend.
    pub name: &'a str,
    /// The mean and its confidence interval at each x value, as `[mean, low, high]`; `None` where
    /// there is no data.
    pub points: Vec<Option<[f64; 3]>>,
}

/// The axis titles and the x values.
#[derive(Clone, Debug)]
pub struct Axes<'a> {
    /// The x-axis title: the varied parameter, with its unit.
    #[doc(alias = "x_title")]
    pub across: String,
    /// The x values.
    pub values: &'a [f64],
    /// The y-axis title: the metric, with its unit.
    #[doc(alias = "y_title")]
    pub up: String,
}

/// The width of the marker before a name in the legend. Like all lengths here, it is in drawing
/// units (pixels, on a screen) until `scaled` converts it to the finer units of the canvas.
pub(super) const MARKER_WIDTH: i32 = 26;
/// The minimum height of the plot area. A figure whose legend would leave less is split.
const MIN_PLOT_HEIGHT: i32 = 90;
/// The distance from the ends of the axes to the outermost markers.
const INSET: i32 = 7;
const MARKERS_OVER_TIME: usize = 6;

/// The layout of the legend: beside the plot, or in rows below it if the figure is narrow. Long
/// names are wrapped, never truncated.
pub(super) struct Legend {
    /// Each name's wrapped lines, and the position of its marker relative to the legend's top left
    /// corner.
    pub(super) entries: Vec<(Vec<String>, [i32; 2])>,
    width: i32,
    pub(super) height: i32,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Flow {
    Rows,
    Column,
}

impl Legend {
    fn new(size: Size, names: &[&str]) -> Self {
        let figure_width = size.units[0] as i32;
        if size.is_narrow() {
            Self::arrange(names, figure_width - 16, Flow::Rows)
        } else {
            Self::arrange(names, figure_width * 2 / 5, Flow::Column)
        }
    }

    pub(super) fn arrange(names: &[&str], max_width: i32, flow: Flow) -> Self {
        let mut legend = Self { entries: Vec::new(), width: 0, height: 0 };
        let (mut x, mut y) = (0, 0);
        for name in names {
            let lines = wrap_to_width(name, max_width - MARKER_WIDTH, 12);
            let width = MARKER_WIDTH + lines.iter().map(|it| text_width(it, 12)).max().unwrap_or(0);
            if x > 0 && (flow == Flow::Column || x + width > max_width) {
                (x, y) = (0, legend.height);
            }
            legend.height = legend
                .height
                .max(y + lines.len() as i32 * LINE_HEIGHT + if flow == Flow::Rows { 2 } else { 6 });
            legend.width = legend.width.max(x + width);
            legend.entries.push((lines, [x, y]));
            x += width + 6;
        }
        legend
    }
}

/// Exact values from theory, to compare with the simulated means.
#[derive(Clone, Debug)]
pub struct ExactValues<'a> {
    /// The name of the formula.
    pub name: &'a str,
    /// The exact value at each x value, or `None` where the formula does not apply.
    pub points: &'a [Option<f64>],
}

/// Draws `curves` as SVG at screen size, with the `exact` values as crosses on top.
pub fn draw(
    title: &str,
    axes: &Axes<'_>,
    curves: &[Curve<'_>],
    exact: Option<&ExactValues<'_>>,
) -> String {
    draw_sized(Size::SCREEN, title, axes, curves, exact)
}

/// Like [`draw`], with the given `size`.
pub fn draw_sized(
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
            style: if curve.name == IDEAL_POLICY {
                REFERENCE_STYLE
            } else {
                index % REFERENCE_STYLE
            },
            points: with_x_values(axes.values, &curve.points),
            exact: exact
                .filter(|_| index == 0)
                .map_or_else(Vec::new, |exact| with_x_values(axes.values, exact.points)),
            partial: Vec::new(),
        });
    }
    let formula = exact.map_or("", |exact| exact.name);
    CurvePlot {
        size,
        alt_text: title,
        axes,
        y_axis: ValueAxis::new(&points, true),
        formula,
        outage: None,
    }
    .draw(&series)
}

fn with_x_values<T: Copy>(values: &[f64], points: &[Option<T>]) -> Vec<(f64, T)> {
    values.iter().zip(points).filter_map(|(x, point)| Some((*x, (*point)?))).collect()
}

/// A curve with its style. Points are in ascending order of x.
#[derive(Clone, Debug, Default)]
pub(super) struct Series {
    pub(super) name: String,
    pub(super) style: usize,
    pub(super) points: Vec<(f64, [f64; 3])>,
    pub(super) exact: Vec<(f64, f64)>,
    /// The x values of the points that leave out many faxes.
    pub(super) partial: Vec<f64>,
}

/// The properties that all parts of a chart share.
pub(super) struct CurvePlot<'a> {
    pub(super) size: Size,
    pub(super) alt_text: &'a str,
    pub(super) axes: &'a Axes<'a>,
    pub(super) y_axis: ValueAxis,
    /// The source of any exact values.
    pub(super) formula: &'a str,
    /// For curves over time, the range of x to shade. Only a few of their points get a marker.
    pub(super) outage: Option<[f64; 2]>,
}

/// The positions within one part.
struct Frame {
    legend: Legend,
    legend_origin: [i32; 2],
    y_title: Vec<String>,
    x_title: Vec<String>,
    y_ticks: Vec<(f64, String)>,
    /// The left, top, right and bottom edge of the plot area, in canvas units.
    edges: [i32; 4],
    height: i32,
}

impl CurvePlot<'_> {
    /// Draws `series` in as many parts as the size requires, and so that no part repeats a style.
    pub(super) fn draw_parts(&self, mut series: &[Series]) -> Vec<String> {
        let mut parts = Vec::new();
        while !series.is_empty() {
            let mut count = 1;
            while count < series.len()
                && series[..count].iter().all(|earlier| earlier.style != series[count].style)
                && self.size.allows(self.frame(&series[..=count]).height)
            {
                count += 1;
            }
            // Even out the parts, so that the last is not left with one curve.
            let (part, rest) = series.split_at(series.len().div_ceil(series.len().div_ceil(count)));
            parts.push(self.draw(part));
            series = rest;
        }
        parts
    }

    fn frame(&self, series: &[Series]) -> Frame {
        let mut names: Vec<_> = series.iter().map(|curve| curve.name.as_str()).collect();
        names.extend(series.iter().any(|curve| !curve.exact.is_empty()).then_some(self.formula));
        let (legend, [width, height]) =
            (Legend::new(self.size, &names), self.size.units.map(|length| length as i32));
        let [y_title, x_title] = [&self.y_axis.title(&self.axes.up), &self.axes.across]
            .map(|title| wrap_to_width(title, width - 16, 12));
        let top = 10 + y_title.len() as i32 * LINE_HEIGHT;
        let (beside, below) =
            if self.size.is_narrow() { (0, legend.height) } else { (legend.width + 8, 0) };
        let bottom_margin = 27 + x_title.len() as i32 * LINE_HEIGHT + below;
        let min_plot_height = match self.size.mm_per_unit {
            None => 2 * MIN_PLOT_HEIGHT,
            // A single curve cannot be split.
            Some(_) if series.len() == 1 => MIN_PLOT_HEIGHT / 3,
            Some(_) => MIN_PLOT_HEIGHT,
        };
        let height = height.max(top + min_plot_height + bottom_margin).max(top + legend.height);
        let y_ticks = self.y_axis.ticks(((height - bottom_margin - top) / 40).max(3) as u32);
        let left = 16 + y_ticks.iter().map(|(_, label)| text_width(label, 12)).max().unwrap_or(0);
        let legend_origin =
            if self.size.is_narrow() { [8, height - below + 6] } else { [width - beside, top + 8] };
        let edges = [left, top, width - beside - 14, height - bottom_margin].map(scaled);
        Frame { legend, legend_origin, y_title, x_title, y_ticks, edges, height }
    }

    fn x_range(&self) -> (f64, f64) {
        (self.axes.values[0], self.axes.values[self.axes.values.len() - 1])
    }

    fn to_canvas(&self, frame: &Frame, x: f64, y: f64) -> (i32, i32) {
        let ([left, top, right, bottom], (first, last), inset) =
            (frame.edges, self.x_range(), scaled(INSET));
        let fraction = if needs_logarithmic_axis(self.axes.values) {
            libm::log(x / first) / libm::log(last / first)
        } else {
            (x - first) / (last - first)
        };
        (
            left + inset + (fraction * f64::from(right - left - 2 * inset)) as i32,
            bottom - inset - (self.y_axis.position(y) * f64::from(bottom - top - inset)) as i32,
        )
    }

    fn draw(&self, series: &[Series]) -> String {
        let frame = self.frame(series);
        render_svg(self.alt_text, self.size.with_height(frame.height as u32), |area| {
            self.draw_axes(area, &frame);
            self.draw_series(area, &frame, series);
            draw_legend(area, &frame, series);
        })
    }

    fn draw_axes(&self, area: &Canvas<'_>, frame: &Frame) {
        let ([left, _, right, bottom], (first, last)) = (frame.edges, self.x_range());
        if let Some(outage) = self.outage {
            let [from, until] = outage.map(|x| self.to_canvas(frame, x.clamp(first, last), 0.0).0);
            area.draw(&Rectangle::new(
                [(from, frame.edges[1]), (until, bottom)],
                fill_style(PALE, 0.12),
            ))
            .expect(DRAWING_CANNOT_FAIL);
        }
        for (tick, label) in frame.y_ticks.clone() {
            let (_, y) = self.to_canvas(frame, first, tick);
            draw_line(area, &[(left, y), (right, y)], GRID, 1.0);
            draw_text_lines(
                area,
                &[label],
                (left - scaled(6), y),
                &text_style(12, PALE, HPos::Right, VPos::Center),
            );
        }
        let choose_ticks =
            if needs_logarithmic_axis(self.axes.values) { logarithmic_ticks } else { linear_ticks };
        let mut ticks = choose_ticks(first, last, ((right - left) / scaled(50)).max(3) as u32);
        if self.axes.values.iter().all(|value| value.fract() == 0.0) {
            ticks.retain(|tick| (tick - tick.round()).abs() < 1e-9);
        }
        let positions = ticks.iter().map(|&tick| self.to_canvas(frame, tick, 0.0).0);
        draw_x_axis(area, [left, right, bottom], positions.zip(tick_labels(&ticks)).collect());
        draw_text_lines(
            area,
            &frame.y_title,
            (scaled(8), scaled(4)),
            &text_style(12, PALE, HPos::Left, VPos::Top),
        );
        let middle = if self.size.is_narrow() {
            scaled(self.size.units[0] as i32 / 2)
        } else {
            left.midpoint(right)
        };
        draw_text_lines(
            area,
            &frame.x_title,
            (middle, bottom + scaled(23)),
            &text_style(12, PALE, HPos::Center, VPos::Top),
        );
    }

    fn draw_series(&self, area: &Canvas<'_>, frame: &Frame, series: &[Series]) {
        for Series { style, points, .. } in series.iter().filter(|_| self.outage.is_none()) {
            let upper = points.iter().map(|&(x, [_, _, high])| self.to_canvas(frame, x, high));
            let lower = points.iter().rev().map(|&(x, [_, low, _])| self.to_canvas(frame, x, low));
            area.draw(&Polygon::new(
                upper.chain(lower).collect::<Vec<_>>(),
                fill_style(SERIES_COLOURS[*style], 0.15),
            ))
            .expect(DRAWING_CANNOT_FAIL);
        }
        for Series { style, points, exact, partial, .. } in series {
            let means: Vec<_> =
                points.iter().map(|&(x, [mean, ..])| self.to_canvas(frame, x, mean)).collect();
            draw_curve(area, *style, means.clone());
            let spacing =
                if self.outage.is_some() { means.len() / MARKERS_OVER_TIME + 1 } else { 1 };
            for mean in
                means.into_iter().skip(style * spacing / series.len() % spacing).step_by(spacing)
            {
                draw_marker(area, *style, mean);
            }
            for &(x, [mean, ..]) in points.iter().filter(|(x, _)| partial.contains(x)) {
                draw_asterisk(area, self.to_canvas(frame, x, mean));
            }
            for &(x, value) in exact {
                draw_cross(area, self.to_canvas(frame, x, value));
            }
        }
    }
}

fn draw_legend(area: &Canvas<'_>, frame: &Frame, series: &[Series]) {
    for (index, (lines, [x, y])) in frame.legend.entries.iter().enumerate() {
        let (x, y) = (scaled(frame.legend_origin[0] + x), scaled(frame.legend_origin[1] + y));
        if let Some(curve) = series.get(index) {
            draw_curve(area, curve.style, vec![(x, y), (x + scaled(20), y)]);
            draw_marker(area, curve.style, (x + scaled(10), y));
        } else {
            draw_cross(area, (x + scaled(10), y));
        }
        draw_text_lines(
            area,
            lines,
            (x + scaled(MARKER_WIDTH), y),
            &text_style(12, INK, HPos::Left, VPos::Center),
        );
    }
}

/// Returns whether the ascending `values` are all positive, and most of them would crowd into the
/// lowest tenth of a linear axis, as with 1, 10 and 100.
fn needs_logarithmic_axis(values: &[f64]) -> bool {
    let (first, last) = (values[0], values[values.len() - 1]);
    let crowded_count =
        values.iter().filter(|&&value| value - first < (last - first) / 10.0).count();
    first > 0.0 && values.len() > 2 && crowded_count * 2 > values.len()
}
