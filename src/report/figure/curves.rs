//! A line chart of means against a varied parameter, with a confidence band around each curve.

use plotters::element::DashedPathElement;
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, VPos};

use super::Size;
use crate::record::conclusion::IDEAL_POLICY;
use crate::report::chart::axis::{linear_ticks, logarithmic_ticks, tick_labels};
use crate::report::chart::plotting::{
    Canvas, DRAWING_CANNOT_FAIL, GRID, INK, LINE_HEIGHT, PALE, SERIES_COLOURS, draw_text_lines,
    fill_style, line_style, render_svg, scaled, text_style, text_width, wrap_to_width,
};
use crate::report::chart::series::{dashes, marker_offsets, value_axis};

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
const MARKER_WIDTH: i32 = 26;
/// The minimum height of the plot area. The figure grows if its text would leave less.
const MIN_PLOT_HEIGHT: i32 = 70;

/// The layout of the legend: beside the plot, or in rows below it if the figure is narrow. Long
/// names are wrapped, never truncated.
struct Legend {
    /// Each name's wrapped lines, and the position of its marker relative to the legend's top left
    /// corner.
    entries: Vec<(Vec<String>, [i32; 2])>,
    width: i32,
    height: i32,
}

impl Legend {
    fn new(size: Size, names: &[&str]) -> Self {
        let figure_width = size.units[0] as i32;
        let max_width = if size.is_narrow() { figure_width - 16 } else { figure_width * 2 / 5 };
        let mut legend = Self { entries: Vec::new(), width: 0, height: 0 };
        let (mut x, mut y) = (0, 0);
        for name in names {
            let lines = wrap_to_width(name, max_width - MARKER_WIDTH, 12);
            let width = MARKER_WIDTH + lines.iter().map(|it| text_width(it, 12)).max().unwrap_or(0);
            if x > 0 && (!size.is_narrow() || x + width > max_width) {
                (x, y) = (0, legend.height);
            }
            legend.height = legend
                .height
                .max(y + lines.len() as i32 * LINE_HEIGHT + if size.is_narrow() { 2 } else { 6 });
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
    let names: Vec<_> = curves.iter().map(|it| it.name).chain(exact.map(|it| it.name)).collect();
    let legend = Legend::new(size, &names);
    let means = curves.iter().flat_map(|it| it.points.iter().flatten().copied());
    let exact_values = exact.into_iter().flat_map(|exact| exact.points.iter().flatten().copied());
    let y_axis = value_axis(means, exact_values);
    let [width, height] = size.units.map(|length| length as i32);
    let y_and_x_titles = [y_axis.title(&axes.up), axes.across.clone()]
        .map(|title| wrap_to_width(&title, width - 16, 12));
    let top = 16 + y_and_x_titles[0].len() as i32 * LINE_HEIGHT;
    let x_axis_height = 32 + y_and_x_titles[1].len() as i32 * LINE_HEIGHT;
    // The space that the legend takes from the plot: height if the legend is below, width if it is
    // beside.
    let [left_margin, legend_column_width, legend_rows_height] =
        if size.is_narrow() { [52, 0, legend.height] } else { [78, legend.width + 8, 0] };
    let height = height
        .max(top + MIN_PLOT_HEIGHT + x_axis_height + legend_rows_height)
        .max(top + legend.height);
    let legend_origin = if size.is_narrow() {
        [8, height - legend_rows_height + 5]
    } else {
        [width - legend_column_width, top + 8]
    };
    let legend_entry = |index: usize| {
        let (lines, [x, y]) = &legend.entries[index];
        (lines, scaled(legend_origin[0] + x), scaled(legend_origin[1] + y))
    };
    let (first, last) = (axes.values[0], axes.values[axes.values.len() - 1]);
    let (left, right) = (scaled(left_margin), scaled(width - legend_column_width - 14));
    let (plot_top, plot_bottom) =
        (scaled(top), scaled(height - x_axis_height - legend_rows_height));
    let tick_count_for = |length: i32, spacing: i32| (length / scaled(spacing)).max(3) as u32;
    let is_logarithmic = needs_logarithmic_axis(axes.values);
    let distance_from_first =
        |value: f64| if is_logarithmic { libm::log10(value / first) } else { value - first };
    // Markers that stand side by side need some space at both ends.
    let inset = scaled(10);
    let to_x = |value: f64| {
        let fraction = distance_from_first(value) / distance_from_first(last);
        left + inset + (fraction * f64::from(right - left - 2 * inset)) as i32
    };
    let to_y = |value: f64| {
        plot_bottom - (y_axis.position(value) * f64::from(plot_bottom - plot_top)) as i32
    };
    render_svg(title, size.with_height(height as u32), |area| {
        let stroke = |points: Vec<(i32, i32)>, style: ShapeStyle| {
            area.draw(&PathElement::new(points, style)).expect(DRAWING_CANNOT_FAIL);
        };
        let draw_text = |label: &str, at: (i32, i32), style: TextStyle<'_>| {
            area.draw(&Text::new(label, at, style)).expect(DRAWING_CANNOT_FAIL);
        };
        for (tick, label) in y_axis.ticks(tick_count_for(plot_bottom - plot_top, 48)) {
            stroke(vec![(left, to_y(tick)), (right, to_y(tick))], line_style(GRID, 1.0));
            let style = text_style(12, PALE, HPos::Right, VPos::Center);
            draw_text(&label, (left - scaled(8), to_y(tick)), style);
        }
        let choose_ticks: fn(f64, f64, u32) -> Vec<f64> =
            if is_logarithmic { logarithmic_ticks } else { linear_ticks };
        let x_ticks = choose_ticks(first, last, tick_count_for(right - left, 59));
        for (&tick, label) in x_ticks.iter().zip(tick_labels(&x_ticks)) {
            stroke(
                vec![(to_x(tick), plot_bottom), (to_x(tick), plot_bottom + scaled(5))],
                line_style(PALE, 1.0),
            );
            let style = text_style(12, PALE, HPos::Center, VPos::Top);
            draw_text(&label, (to_x(tick), plot_bottom + scaled(8)), style);
        }
        stroke(vec![(left, plot_bottom), (right, plot_bottom)], line_style(PALE, 1.0));
        let title_style = text_style(12, PALE, HPos::Left, VPos::Top);
        draw_text_lines(area, &y_and_x_titles[0], (scaled(8), scaled(8)), &title_style);
        let middle = if size.is_narrow() { scaled(width / 2) } else { i32::midpoint(left, right) };
        let centred = text_style(12, PALE, HPos::Center, VPos::Top);
        draw_text_lines(area, &y_and_x_titles[1], (middle, plot_bottom + scaled(25)), &centred);
        let legend_style = text_style(12, INK, HPos::Left, VPos::Center);
        for (index, curve) in curves.iter().enumerate() {
            let style_index = style_of(index, curve);
            let colour = SERIES_COLOURS[style_index];
            let points = axes.values.iter().zip(&curve.points);
            let points: Vec<_> = points.filter_map(|(at, point)| Some((*at, (*point)?))).collect();
            let upper = points.iter().map(|&(at, [_, _, high])| (to_x(at), to_y(high)));
            let lower = points.iter().rev().map(|&(at, [_, low, _])| (to_x(at), to_y(low)));
            let band: Vec<_> = upper.chain(lower).collect();
            area.draw(&Polygon::new(band, fill_style(colour, 0.18))).expect(DRAWING_CANNOT_FAIL);
            let means: Vec<_> =
                points.iter().map(|&(at, [mean, ..])| (to_x(at), to_y(mean))).collect();
            draw_curve(area, style_index, means);
            let (name_lines, x, y) = legend_entry(index);
            draw_curve(area, style_index, vec![(x, y), (x + scaled(20), y)]);
            draw_marker(area, style_index, (x + scaled(10), y));
            draw_text_lines(area, name_lines, (x + scaled(MARKER_WIDTH), y), &legend_style);
        }
        draw_markers(area, curves, axes.values, &|at, value| (to_x(at), to_y(value)));
        if let Some(exact) = exact {
            let points = axes.values.iter().zip(exact.points);
            for (at, value) in points.filter_map(|(at, point)| Some((*at, (*point)?))) {
                draw_cross(area, (to_x(at), to_y(value)));
            }
            let (name_lines, x, y) = legend_entry(curves.len());
            draw_cross(area, (x + scaled(10), y));
            draw_text_lines(area, name_lines, (x + scaled(MARKER_WIDTH), y), &legend_style);
        }
    })
}

/// There are seven styles. The last is reserved for the idealised reference policy.
fn style_of(index: usize, curve: &Curve<'_>) -> usize {
    if curve.name == IDEAL_POLICY { 6 } else { index % 6 }
}

fn draw_curve(area: &Canvas<'_>, style_index: usize, points: Vec<(i32, i32)>) {
    let style = line_style(SERIES_COLOURS[style_index], 2.0);
    match dashes(style_index) {
        None => area.draw(&PathElement::new(points, style)),
        Some([dash, gap]) => {
            area.draw(&DashedPathElement::new(points, scaled(dash), scaled(gap), style))
        }
    }
    .expect(DRAWING_CANNOT_FAIL);
}

/// Draws the markers of `curves` at the x `values`, side by side where they coincide. `to_canvas`
/// converts an x and a y value.
fn draw_markers(
    area: &Canvas<'_>,
    curves: &[Curve<'_>],
    values: &[f64],
    to_canvas: &dyn Fn(f64, f64) -> (i32, i32),
) {
    let unit = f64::from(scaled(1));
    for (position, &at) in values.iter().enumerate() {
        let point = |curve: &Curve<'_>| Some(to_canvas(at, (*curve.points.get(position)?)?[0]));
        let heights: Vec<_> =
            curves.iter().map(|it| Some(f64::from(point(it)?.1) / unit)).collect();
        for (index, (curve, offset)) in curves.iter().zip(marker_offsets(&heights)).enumerate() {
            if let Some((x, y)) = point(curve) {
                draw_marker(area, style_of(index, curve), (x + (offset * unit) as i32, y));
            }
        }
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

/// Draws the marker of an exact value.
fn draw_cross(area: &Canvas<'_>, (x, y): (i32, i32)) {
    let radius = scaled(6);
    for ends in [[(x - radius, y), (x + radius, y)], [(x, y - radius), (x, y + radius)]] {
        area.draw(&PathElement::new(ends.to_vec(), line_style(INK, 1.5)))
            .expect(DRAWING_CANNOT_FAIL);
    }
}

/// Draws the marker for `style_index`. Each style has a different shape, so that curves can be told
/// apart without colour.
fn draw_marker(area: &Canvas<'_>, style_index: usize, (x, y): (i32, i32)) {
    let (radius, long, short) = (scaled(4), scaled(5), scaled(2));
    // In order: circle, square, upward and downward triangle, wide and tall bar, diamond.
    let corners: &[(i32, i32)] = match style_index {
        0 => {
            let dot = Circle::new((x, y), radius, SERIES_COLOURS[0].filled());
            return area.draw(&dot).expect(DRAWING_CANNOT_FAIL);
        }
        1 => &[(-radius, -radius), (radius, -radius), (radius, radius), (-radius, radius)],
        2 => &[(0, -long), (long, radius), (-long, radius)],
        3 => &[(0, long), (long, -radius), (-long, -radius)],
        4 => &[(-long, -short), (long, -short), (long, short), (-long, short)],
        5 => &[(-short, -long), (short, -long), (short, long), (-short, long)],
        _ => &[(0, -long), (long, 0), (0, long), (-long, 0)],
    };
    let corners: Vec<_> = corners.iter().map(|(dx, dy)| (x + dx, y + dy)).collect();
    area.draw(&Polygon::new(corners, SERIES_COLOURS[style_index].filled()))
        .expect(DRAWING_CANNOT_FAIL);
}
