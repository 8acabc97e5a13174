//! Lays out and draws curves with confidence bands, in panels that share their axes.
//!
//! Lengths are in the drawing units of [`Size`], unless they are said to be in canvas units.

use plotters::element::DashedPathElement;
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, VPos};

use super::Size;
use super::curve_labels::{CurveLabel, EndLabels, Legend};
use super::curves::Axes;
use super::strips::{STRIP_HEIGHT, Strip};
use crate::report::chart::axis::{ValueAxis, linear_ticks, logarithmic_ticks, tick_labels};
use crate::report::chart::plotting::{
    Bounds, Canvas, DRAWING_CANNOT_FAIL, GRID, INK, LINE_HEIGHT, PALE, bold_style, draw_line,
    draw_text, draw_text_lines, draw_x_axis, even_chunk_size, fill_style, line_style, lines_height,
    lines_width, render_svg, scaled, text_style, text_width, wrap_bold, wrap_to_width,
};
use crate::report::chart::series::{colour_of, draw_asterisk, draw_cross, draw_curve, draw_marker};

/// The least height of a panel on paper. A figure that would leave less is split.
const MIN_PANEL_HEIGHT: i32 = 90;
const MIN_PANEL_WIDTH: i32 = 100;
const MAX_COLUMNS: usize = 4;
const PANEL_GAP: i32 = 14;
const X_AXIS_HEIGHT: i32 = 23;
/// The distance from the ends of the axes to the outermost markers.
const INSET: i32 = 7;

/// A curve with its style. Points are in ascending order of x.
#[derive(Clone, Debug, Default)]
pub(super) struct Series {
    pub(super) name: String,
    pub(super) style: usize,
    pub(super) points: Vec<(f64, [f64; 3])>,
    pub(super) exact: Vec<(f64, f64)>,
    /// The x values of the points that leave out many faxes.
    pub(super) partial: Vec<f64>,
    /// The last mean with its unit. May be empty.
    pub(super) last_value: String,
}

/// The curves under one condition. All panels of a chart have the same series, in the same order.
#[derive(Clone, Debug)]
pub(super) struct CurvePanel {
    /// May be empty.
    pub(super) title: String,
    pub(super) series: Vec<Series>,
    /// They stand above the curves. All panels have the same ones, in the same order.
    pub(super) strips: Vec<Strip>,
}

/// The properties that all panels of a chart share.
pub(super) struct CurvePlot<'a> {
    pub(super) size: Size,
    pub(super) alt_text: &'a str,
    pub(super) axes: &'a Axes<'a>,
    pub(super) y_axis: ValueAxis,
    /// The source of any exact values.
    pub(super) formula: &'a str,
    /// The label of each x value. If there are none, the axis gets round ticks.
    pub(super) x_labels: &'a [String],
    /// A limit to draw across all panels, with its label.
    pub(super) target: Option<(f64, String)>,
}

/// The place of the curves' names.
enum Names {
    AtEnds(EndLabels),
    Below(Legend),
}

/// The positions within one figure.
struct Layout {
    names: Names,
    y_title: Vec<String>,
    x_title: Vec<String>,
    y_ticks: Vec<(f64, String)>,
    panel_titles: Vec<Vec<String>>,
    /// The plot area of each panel.
    plots: Vec<Bounds>,
    /// The height of the strips between the title of a panel and its plot area.
    strips_height: i32,
    height: i32,
}

impl CurvePlot<'_> {
    /// Draws `panels` side by side in one figure, or in several if they do not fit its size.
    pub(super) fn draw_parts(&self, panels: &[CurvePanel]) -> Vec<String> {
        let series_count = panels[0].series.len();
        let fitting_series = (2..=series_count)
            .rfind(|&count| self.fits(&with_series(&panels[..1], 0, count)))
            .unwrap_or(1);
        let series_per_part = even_chunk_size(series_count, fitting_series);
        let mut parts = Vec::new();
        for first in (0..series_count).step_by(series_per_part) {
            let panels = with_series(panels, first, series_per_part);
            let fitting_panels = (2..=panels.len())
                .rfind(|&count| panels.chunks(count).all(|part| self.fits(part)))
                .unwrap_or(1);
            for part in panels.chunks(even_chunk_size(panels.len(), fitting_panels)) {
                parts.push(self.draw(part));
            }
        }
        parts
    }

    fn fits(&self, panels: &[CurvePanel]) -> bool {
        self.size.allows(self.layout(panels).height)
    }

    /// Returns the labels of the curves, which end in the last of `panels`.
    fn labels(&self, panels: &[CurvePanel]) -> Vec<CurveLabel> {
        let last_series = &panels[panels.len() - 1].series;
        let shows_values = panels.len() == 1 && !self.do_ends_hide_gap(last_series);
        let mut labels = Vec::new();
        for curve in last_series {
            labels.push(CurveLabel {
                name: curve.name.clone(),
                value: if shows_values { curve.last_value.clone() } else { String::new() },
                style: Some(curve.style),
                end: curve.points.last().map(|&(x, [mean, ..])| (x, mean)),
            });
        }
        if panels.iter().flat_map(|panel| &panel.series).any(|curve| !curve.exact.is_empty()) {
            labels.push(CurveLabel {
                name: self.formula.to_owned(),
                value: String::new(),
                style: None,
                end: last_series.iter().find_map(|curve| curve.exact.last().copied()),
            });
        }
        labels
    }

    /// Returns whether the curves end less than half as far apart as they are elsewhere. Their last values
    /// would then suggest that they hardly differ.
    fn do_ends_hide_gap(&self, series: &[Series]) -> bool {
        let gap_at = |x: &f64| {
            let points = series
                .iter()
                .flat_map(|curve| &curve.points)
                .filter(|(own, _)| own.total_cmp(x).is_eq());
            let heights = points.map(|&(_, [mean, ..])| self.y_axis.position(mean));
            heights.clone().fold(0.0, f64::max) - heights.fold(1.0, f64::min)
        };
        let gaps: Vec<_> = self.axes.values.iter().map(gap_at).collect();
        gaps.iter().any(|&gap| gap > 2.0 * gaps[gaps.len() - 1] + 0.05)
    }

    /// Puts the names at the ends of the curves if they fit beside a single row of panels.
    fn layout(&self, panels: &[CurvePanel]) -> Layout {
        let labels = self.labels(panels);
        // The names of strips take the room on a phone.
        let has_room = panels[0].strips.is_empty() || !self.size.is_narrow();
        if has_room && let Some(end_labels) = EndLabels::new(&labels, self.size) {
            let needed_height = scaled(end_labels.height());
            let layout = self.layout_with(panels, Names::AtEnds(end_labels));
            let first = layout.plots[0];
            let is_one_row = layout.plots.iter().all(|plot| plot.top == first.top);
            if is_one_row && needed_height <= first.height() {
                return layout;
            }
        }
        self.layout_with(panels, Names::Below(Legend::new(&labels, self.size.width() - 16)))
    }

    fn layout_with(&self, panels: &[CurvePanel], names: Names) -> Layout {
        let width = self.size.width();
        let y_title = wrap_to_width(&self.y_axis.title(&self.axes.up), width - 16, 12);
        let x_title = wrap_to_width(&self.axes.across, width - 16, 12);
        let (names_width, names_height) = match &names {
            Names::AtEnds(labels) => (labels.width(), 0),
            Names::Below(legend) => (0, legend.height()),
        };
        let y_ticks = self.y_axis.ticks(if self.size.is_narrow() { 4 } else { 6 });
        let strips = &panels[0].strips;
        let widest_tick = y_ticks.iter().map(|(_, label)| text_width(label, 12)).max().unwrap_or(0);
        let widest_name = strips.iter().map(|strip| text_width(&strip.name, 12)).max().unwrap_or(0);
        let left = (16 + widest_tick).max((10 + widest_name).min(width * 2 / 7));
        let strips_height = match strips.len() as i32 {
            0 => 0,
            count => count * STRIP_HEIGHT + 11 + lines_height(&y_title),
        };
        let plots_width = width - left - names_width;
        let fitting_columns = (plots_width / MIN_PANEL_WIDTH).max(1) as usize;
        let columns = even_chunk_size(panels.len(), fitting_columns.min(MAX_COLUMNS));
        let rows = panels.len().div_ceil(columns) as i32;
        let column_width = plots_width / columns as i32;

        let panel_titles: Vec<_> =
            panels.iter().map(|panel| wrap_bold(&panel.title, column_width - 4)).collect();
        let title_height = 6
            + strips_height
            + panel_titles.iter().map(|title| lines_height(title)).max().unwrap_or(0);
        let top = if strips.is_empty() { 6 + lines_height(&y_title) } else { 0 };
        let margins =
            top + rows * (title_height + X_AXIS_HEIGHT) + lines_height(&x_title) + 4 + names_height;
        let height = self.size.height().max(margins + rows * self.min_panel_height(panels));
        let panel_height = (height - margins) / rows;
        let row_height = title_height + panel_height + X_AXIS_HEIGHT;

        let mut plots = Vec::new();
        for index in 0..panels.len() {
            let x = left + (index % columns) as i32 * column_width;
            let y = top + (index / columns) as i32 * row_height + title_height;
            plots.push(Bounds::at([x, y], [column_width - PANEL_GAP, panel_height]));
        }
        Layout { names, y_title, x_title, y_ticks, panel_titles, plots, strips_height, height }
    }

    fn min_panel_height(&self, panels: &[CurvePanel]) -> i32 {
        match panels {
            // The strips of further rows should be on the first screen of a phone, too.
            [first, _, _, ..] if self.size.is_narrow() && !first.strips.is_empty() => {
                MIN_PANEL_HEIGHT
            }
            _ if self.size.mm_per_unit.is_none() => MIN_PANEL_HEIGHT * 3 / 2,
            // A single curve cannot be split.
            [only] if only.series.len() == 1 => MIN_PANEL_HEIGHT / 3,
            _ => MIN_PANEL_HEIGHT,
        }
    }

    const fn x_range(&self) -> [f64; 2] {
        [self.axes.values[0], self.axes.values[self.axes.values.len() - 1]]
    }

    fn to_canvas(&self, plot: Bounds, x: f64, y: f64) -> (i32, i32) {
        let [first, last] = self.x_range();
        let inset = scaled(INSET);
        // The first and the last value need half a range of the strips beside them.
        let side = match self.x_labels.len() as i32 {
            0 => inset,
            count => inset.max(plot.width() / (2 * count)),
        };
        let fraction = if needs_logarithmic_axis(self.axes.values) {
            libm::log(x / first) / libm::log(last / first)
        } else {
            (x - first) / (last - first)
        };
        (
            plot.left + side + (fraction * f64::from(plot.width() - 2 * side)) as i32,
            plot.bottom
                - inset
                - (self.y_axis.position(y) * f64::from(plot.height() - inset)) as i32,
        )
    }

    pub(super) fn draw(&self, panels: &[CurvePanel]) -> String {
        let layout = self.layout(panels);
        render_svg(self.alt_text, self.size.with_height(layout.height as u32), |area| {
            self.draw_on(area, &layout, panels);
        })
    }

    fn draw_on(&self, area: &Canvas<'_>, layout: &Layout, panels: &[CurvePanel]) {
        let y_title_style = text_style(12, PALE, HPos::Left, VPos::Top);
        let y_title_top = match layout.strips_height {
            0 => scaled(4),
            _ => layout.plots[0].top - scaled(lines_height(&layout.y_title) + 6),
        };
        draw_text_lines(area, &layout.y_title, (scaled(8), y_title_top), &y_title_style);
        for ((panel, &plot), title) in panels.iter().zip(&layout.plots).zip(&layout.panel_titles) {
            let title_y = plot.top - scaled(layout.strips_height + lines_height(title) - 4);
            draw_text_lines(area, title, (plot.left, title_y), &bold_style(HPos::Left));
            self.draw_y_axis(area, layout, plot);
            self.draw_x_axis(area, plot);
            self.draw_strips(area, layout, plot, &panel.strips);
            self.draw_target(area, plot);
            if plot.left == layout.plots[0].left {
                self.label_target(area, plot, &panel.series);
            }
            self.draw_series(area, plot, &panel.series);
        }
        let last = layout.plots[panels.len() - 1];
        let x_title_top = last.bottom + scaled(X_AXIS_HEIGHT);
        let right = layout.plots.iter().map(|plot| plot.right).max().unwrap_or(last.right);
        let half_title = scaled(lines_width(&layout.x_title)) / 2;
        let middle = layout.plots[0]
            .left
            .midpoint(right)
            .clamp(half_title, scaled(self.size.width()) - half_title);
        draw_text_lines(
            area,
            &layout.x_title,
            (middle, x_title_top),
            &text_style(12, PALE, HPos::Center, VPos::Top),
        );
        match &layout.names {
            Names::AtEnds(labels) => labels.draw(area, last, &|x, y| self.to_canvas(last, x, y)),
            Names::Below(legend) => {
                legend.draw(area, x_title_top + scaled(lines_height(&layout.x_title) + 10));
            }
        }
    }

    /// Draws the grid lines. Only the first panel of a row has their labels.
    fn draw_y_axis(&self, area: &Canvas<'_>, layout: &Layout, plot: Bounds) {
        let style = text_style(12, PALE, HPos::Right, VPos::Center);
        let mut free_above = i32::MAX;
        for (tick, label) in &layout.y_ticks {
            let (_, y) = self.to_canvas(plot, self.axes.values[0], *tick);
            draw_line(area, &[(plot.left, y), (plot.right, y)], GRID, 1.0);
            if plot.left == layout.plots[0].left && y <= free_above {
                draw_text(area, label, (plot.left - scaled(6), y), &style);
                free_above = y - scaled(LINE_HEIGHT);
            }
        }
    }

    /// Returns the position of each x value in `plot`.
    fn x_positions(&self, plot: Bounds) -> Vec<i32> {
        self.axes.values.iter().map(|&x| self.to_canvas(plot, x, 0.0).0).collect()
    }

    /// Draws `strips` above `plot`. Only the first panel of a row has their names.
    fn draw_strips(&self, area: &Canvas<'_>, layout: &Layout, plot: Bounds, strips: &[Strip]) {
        for (index, strip) in (0..).zip(strips) {
            let top = plot.top - scaled(layout.strips_height - index * STRIP_HEIGHT);
            let bounds = Bounds { top, bottom: top + scaled(STRIP_HEIGHT - 2), ..plot };
            strip.draw_ranges(area, bounds, &self.x_positions(plot));
            if plot.left == layout.plots[0].left {
                strip.draw_name(area, bounds);
            }
        }
    }

    fn draw_target(&self, area: &Canvas<'_>, plot: Bounds) {
        let Some((limit, _)) = &self.target else { return };
        let (_, y) = self.to_canvas(plot, self.axes.values[0], *limit);
        let line = line_style(INK, 1.0);
        area.draw(&DashedPathElement::new(
            [(plot.left, y), (plot.right, y)],
            scaled(2),
            scaled(3),
            line,
        ))
        .expect(DRAWING_CANNOT_FAIL);
    }

    /// Labels the target's line at the end and on the side where the fewest curves cross the label.
    fn label_target(&self, area: &Canvas<'_>, plot: Bounds, series: &[Series]) {
        let Some((limit, label)) = &self.target else { return };
        let (_, y) = self.to_canvas(plot, self.axes.values[0], *limit);
        let width = scaled(text_width(label, 12) + 2);
        let height = scaled(LINE_HEIGHT + 3);
        let mut places = Vec::new();
        for left in [plot.left, plot.right - width] {
            for top in [y, y - height] {
                if width <= plot.width()
                    && top >= plot.top - scaled(6)
                    && top + height <= plot.bottom
                {
                    places.push(Bounds { left, top, right: left + width, bottom: top + height });
                }
            }
        }
        let crossings = |place: &Bounds| {
            series.iter().filter(|curve| self.crosses(plot, curve, *place)).count()
        };
        // In a narrow panel, the label would hide too much of a curve.
        places.retain(|place| crossings(place) == 0 || plot.width() > 2 * width);
        if let Some(place) = places.into_iter().min_by_key(crossings) {
            let style = text_style(12, INK, HPos::Left, VPos::Center);
            draw_text(area, label, (place.left + scaled(2), place.middle()), &style);
        }
    }

    /// Returns whether `curve` passes through `place`.
    fn crosses(&self, plot: Bounds, curve: &Series, place: Bounds) -> bool {
        const STEPS: i32 = 20;
        for pair in curve.points.windows(2) {
            let [from, to] =
                [pair[0], pair[1]].map(|(x, [mean, ..])| self.to_canvas(plot, x, mean));
            for step in 0..=STEPS {
                let x = from.0 + (to.0 - from.0) * step / STEPS;
                let y = from.1 + (to.1 - from.1) * step / STEPS;
                if (place.left..place.right).contains(&x) && (place.top..place.bottom).contains(&y)
                {
                    return true;
                }
            }
        }
        false
    }

    fn draw_x_axis(&self, area: &Canvas<'_>, plot: Bounds) {
        if !self.x_labels.is_empty() {
            let ticks = self.x_positions(plot).into_iter().zip(self.x_labels.iter().cloned());
            return draw_x_axis(area, plot, PANEL_GAP / 2, ticks.collect());
        }
        let [first, last] = self.x_range();
        let choose_ticks =
            if needs_logarithmic_axis(self.axes.values) { logarithmic_ticks } else { linear_ticks };
        let mut ticks = choose_ticks(first, last, (plot.width() / scaled(50)).clamp(3, 10) as u32);
        if self.axes.values.iter().all(|value| value.fract() == 0.0) {
            ticks.retain(|tick| (tick - tick.round()).abs() < 1e-9);
        }
        let positions = ticks.iter().map(|&tick| self.to_canvas(plot, tick, 0.0).0);
        draw_x_axis(area, plot, PANEL_GAP / 2, positions.zip(tick_labels(&ticks)).collect());
    }

    fn draw_series(&self, area: &Canvas<'_>, plot: Bounds, series: &[Series]) {
        for Series { style, points, .. } in series {
            let upper = points.iter().map(|&(x, [_, _, high])| self.to_canvas(plot, x, high));
            let lower = points.iter().rev().map(|&(x, [_, low, _])| self.to_canvas(plot, x, low));
            let band: Vec<_> = upper.chain(lower).collect();
            area.draw(&Polygon::new(band, fill_style(colour_of(*style), 0.15)))
                .expect(DRAWING_CANNOT_FAIL);
        }
        for Series { style, points, exact, partial, .. } in series {
            let means: Vec<_> =
                points.iter().map(|&(x, [mean, ..])| self.to_canvas(plot, x, mean)).collect();
            draw_curve(area, *style, means.clone());
            for ((x, _), mean) in points.iter().zip(means) {
                draw_marker(area, *style, mean);
                if partial.contains(x) {
                    draw_asterisk(area, mean);
                }
            }
            for &(x, value) in exact {
                draw_cross(area, self.to_canvas(plot, x, value));
            }
        }
    }
}

/// Returns copies of `panels` with at most `count` series, starting at the index `first`.
fn with_series(panels: &[CurvePanel], first: usize, count: usize) -> Vec<CurvePanel> {
    let all_names: Vec<_> = panels[0].series.iter().map(|curve| curve.name.clone()).collect();
    let mut copies = panels.to_vec();
    for panel in &mut copies {
        panel.series.drain(..first);
        panel.series.truncate(count);
        // A part keeps the strips of its own curves, and those that are about all.
        panel.strips.retain(|strip| {
            panel.series.iter().any(|curve| curve.name == strip.name)
                || !all_names.contains(&strip.name)
        });
    }
    copies
}

/// Returns whether the ascending `values` are all positive, and most of them would crowd into the
/// lowest tenth of a linear axis, as with 1, 10 and 100.
fn needs_logarithmic_axis(values: &[f64]) -> bool {
    let (first, last) = (values[0], values[values.len() - 1]);
    let crowded_count =
        values.iter().filter(|&&value| value - first < (last - first) / 10.0).count();
    first > 0.0 && values.len() > 2 && crowded_count * 2 > values.len()
}
