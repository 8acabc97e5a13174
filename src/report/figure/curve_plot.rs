//! Lays out and draws curves with confidence bands, in panels that share their x axis.
//!
//! Lengths are in the drawing units of [`Size`], unless they are said to be in canvas units.

use plotters::element::DashedPathElement;
use plotters::style::text_anchor::{HPos, VPos};

use super::Size;
use super::curve_frame::{Frame, INSET, Series};
use super::curve_labels::{CurveLabel, EndLabels, Legend};
use super::strips::{STRIP_HEIGHT, Strip};
use crate::report::chart::axis::{AxisLimits, ValueAxis, tick_labels};
use crate::report::chart::plotting::{
    Bounds, Canvas, DRAWING_CANNOT_FAIL, GRID, INK, LINE_HEIGHT, PALE, bold_style, draw_line,
    draw_text, draw_text_lines, draw_x_axis, even_chunk_size, line_style, lines_height,
    lines_width, render_svg, scaled, text_style, text_width, wrap_bold, wrap_to_width,
};
use crate::report::model::Number;

/// The least height of a panel on paper. A figure that would leave less is split.
const MIN_PANEL_HEIGHT: i32 = 90;
const MIN_PANEL_WIDTH: i32 = 100;
const MAX_COLUMNS: usize = 4;
const MAX_LABELLED_VALUES: usize = 7;
const PANEL_GAP: i32 = 14;
const X_AXIS_HEIGHT: i32 = 23;
/// The curves under one condition. All panels of a chart have the same series, in the same order.
#[derive(Clone, Debug)]
pub(super) struct CurvePanel {
    /// May be empty.
    pub(super) title: String,
    /// If all panels have the same title here, they must have the same axis, which only the first of a row labels.
    pub(super) y_title: String,
    pub(super) y_axis: ValueAxis,
    pub(super) series: Vec<Series>,
    /// They stand above the curves. All panels have the same ones, in the same order.
    pub(super) strips: Vec<Strip>,
}

pub(super) struct XAxis<'a> {
    title: String,
    /// In ascending order.
    values: &'a [f64],
    scale: ValueAxis,
    /// The label of each value. If there are none, the axis gets round ticks.
    labels: &'a [String],
}

impl<'a> XAxis<'a> {
    pub(super) fn new(title: String, values: &'a [f64], limits: AxisLimits) -> Self {
        let is_logarithmic = limits.is_logarithmic
            || limits == AxisLimits::default() && needs_logarithmic_axis(values);
        let low = limits.low.unwrap_or(values[0]);
        let high = limits.high.unwrap_or(values[values.len() - 1]);
        Self { title, values, scale: ValueAxis::between(low, high, is_logarithmic), labels: &[] }
    }

    pub(super) fn with_labels(self, labels: &'a [String]) -> Self {
        Self { labels, ..self }
    }

    /// Returns about `count` round ticks. A logarithmic axis with few values has those instead.
    fn ticks(&self, count: u32) -> Vec<(f64, String)> {
        if !self.labels.is_empty() {
            return self.values.iter().copied().zip(self.labels.iter().cloned()).collect();
        }
        if self.scale.is_logarithmic() && self.values.len() <= MAX_LABELLED_VALUES {
            let label =
                |&value: &f64| (value, Number::count(value).with_limit(Some(value)).to_string());
            return self.values.iter().map(label).collect();
        }
        let mut ticks: Vec<_> = self.scale.ticks(count).into_iter().map(|(tick, _)| tick).collect();
        if self.values.iter().all(|value| value.fract() == 0.0) {
            ticks.retain(|tick| (tick - tick.round()).abs() < 1e-9);
        }
        ticks.iter().copied().zip(tick_labels(&ticks)).collect()
    }
}

/// The properties that all panels of a chart share.
pub(super) struct CurvePlot<'a> {
    pub(super) size: Size,
    pub(super) alt_text: &'a str,
    pub(super) x: XAxis<'a>,
    /// The source of any exact values.
    pub(super) formula: &'a str,
    /// A limit to draw across all panels, with its label.
    pub(super) target: Option<(f64, String)>,
    /// Whether the curves are named in a legend, even if there is room at their ends.
    pub(super) has_legend: bool,
    /// Stands below everything. May be empty.
    pub(super) note: &'a str,
}

/// The place of the curves' names.
enum Names {
    AtEnds(EndLabels),
    Below(Legend),
}

struct PanelLayout {
    frame: Frame,
    title: Vec<String>,
    /// Empty if the panels share their y axis.
    y_title: Vec<String>,
    /// The left edge of its column, in canvas units.
    column_left: i32,
    has_tick_labels: bool,
}

/// The positions within one figure.
struct Layout {
    names: Names,
    /// The title that all y axes share. It is empty if each panel has its own.
    y_title: Vec<String>,
    x_title: Vec<String>,
    note: Vec<String>,
    panels: Vec<PanelLayout>,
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
        self.size.allows(self.height(panels))
    }

    /// Returns the height of the figure that has all `panels`.
    pub(super) fn height(&self, panels: &[CurvePanel]) -> i32 {
        self.layout(panels).height
    }

    /// Returns the labels of the curves, which end in the last of `panels`.
    fn labels(&self, panels: &[CurvePanel]) -> Vec<CurveLabel> {
        let last_series = &panels[panels.len() - 1].series;
        let shows_values = panels.len() == 1 && !self.do_ends_hide_gap(&panels[0]);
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
    fn do_ends_hide_gap(&self, CurvePanel { series, y_axis, .. }: &CurvePanel) -> bool {
        let gap_at = |x: &f64| {
            let points = series
                .iter()
                .flat_map(|curve| &curve.points)
                .filter(|(own, _)| own.total_cmp(x).is_eq());
            let heights = points.map(|&(_, [mean, ..])| y_axis.position(mean));
            heights.clone().fold(0.0, f64::max) - heights.fold(1.0, f64::min)
        };
        let gaps: Vec<_> = self.x.values.iter().map(gap_at).collect();
        gaps.iter().any(|&gap| gap > 2.0 * gaps[gaps.len() - 1] + 0.05)
    }

    /// Puts the names at the ends of the curves if they fit beside a single row of panels.
    fn layout(&self, panels: &[CurvePanel]) -> Layout {
        let labels = self.labels(panels);
        // The names of strips take the room on a phone.
        let has_room = panels[0].strips.is_empty() || !self.size.is_narrow();
        if has_room
            && !self.has_legend
            && let Some(end_labels) = EndLabels::new(&labels, self.size)
        {
            let needed_height = scaled(end_labels.height());
            let layout = self.layout_with(panels, Names::AtEnds(end_labels));
            let first = layout.panels[0].frame.plot;
            let is_one_row = layout.panels.iter().all(|panel| panel.frame.plot.top == first.top);
            if is_one_row && needed_height <= first.height() {
                return layout;
            }
        }
        self.layout_with(panels, Names::Below(Legend::new(&labels, self.size.width() - 16)))
    }

    fn y_ticks(&self, axis: ValueAxis) -> Vec<(f64, String)> {
        axis.ticks(if self.size.is_narrow() { 4 } else { 6 })
    }

    /// Returns the room for the labels of the y axis and the names of the strips, to the left of a plot.
    fn left_margin(&self, panels: &[CurvePanel]) -> i32 {
        let ticks = panels.iter().flat_map(|panel| self.y_ticks(panel.y_axis));
        let widest_tick = ticks.map(|(_, label)| text_width(&label, 12)).max().unwrap_or(0);
        let names = panels[0].strips.iter().map(|strip| text_width(&strip.name, 12));
        (16 + widest_tick).max((10 + names.max().unwrap_or(0)).min(self.size.width() * 2 / 7))
    }

    fn layout_with(&self, panels: &[CurvePanel], names: Names) -> Layout {
        let width = self.size.width();
        let (names_width, names_height) = match &names {
            Names::AtEnds(labels) => (labels.width(), 0),
            Names::Below(legend) => (0, legend.height()),
        };
        // The panels of one row of metrics have different titles.
        let metric_count =
            1 + panels[1..].iter().take_while(|panel| panel.y_title != panels[0].y_title).count();
        let margin = self.left_margin(panels);
        let (shared_margin, own_margin) =
            if metric_count == 1 { (margin, 0) } else { (0, margin - 6) };
        let plots_width = width - shared_margin - names_width;
        let fitting_columns =
            ((plots_width / (MIN_PANEL_WIDTH + own_margin)).max(1) as usize).min(MAX_COLUMNS);
        let columns = even_chunk_size(
            if metric_count == 1 { panels.len() } else { metric_count },
            fitting_columns,
        );
        let rows = panels.len().div_ceil(columns) as i32;
        let column_width = plots_width / columns as i32;

        let y_title_of = |panel: &CurvePanel, width| {
            wrap_to_width(&panel.y_axis.title(&panel.y_title), width, 12)
        };
        let mut y_title = y_title_of(&panels[0], width - 16);
        let mut own_y_titles = vec![Vec::new(); panels.len()];
        if metric_count > 1 {
            y_title.clear();
            own_y_titles = panels.iter().map(|panel| y_title_of(panel, column_width - 8)).collect();
        }
        let x_title = wrap_to_width(&self.x.title, width - 16, 12);
        let note = wrap_to_width(self.note, width - 16, 12);
        let titles: Vec<_> =
            panels.iter().map(|panel| wrap_bold(&panel.title, column_width - 4)).collect();
        let tallest = |texts: &[Vec<String>]| {
            texts.iter().map(|lines| lines_height(lines)).max().unwrap_or(0)
        };
        let strips_height = match panels[0].strips.len() as i32 {
            0 => 0,
            count => count * STRIP_HEIGHT + 11 + lines_height(&y_title),
        };
        let title_height = 6 + strips_height + tallest(&titles) + tallest(&own_y_titles);
        let top = if strips_height == 0 { 6 + lines_height(&y_title) } else { 0 };
        let bottom = lines_height(&x_title) + 4 + names_height + lines_height(&note);
        let margins = top + rows * (title_height + X_AXIS_HEIGHT) + bottom;
        let height = self.size.height().max(margins + rows * self.min_panel_height(panels));
        let panel_height = (height - margins) / rows;
        let row_height = title_height + panel_height + X_AXIS_HEIGHT;

        let mut layouts = Vec::new();
        for (index, (title, y_title)) in titles.into_iter().zip(own_y_titles).enumerate() {
            let x = shared_margin + (index % columns) as i32 * column_width;
            let y = top + (index / columns) as i32 * row_height + title_height;
            let plot = Bounds::at(
                [x + own_margin, y],
                [column_width - own_margin - PANEL_GAP, panel_height],
            );
            layouts.push(PanelLayout {
                frame: self.frame(plot, panels[index].y_axis),
                title,
                y_title,
                column_left: scaled(if metric_count == 1 { x } else { x + 4 }),
                has_tick_labels: metric_count > 1 || index % columns == 0,
            });
        }
        Layout { names, y_title, x_title, note, panels: layouts, strips_height, height }
    }

    fn frame(&self, plot: Bounds, y: ValueAxis) -> Frame {
        // The first and the last value need half a range of the strips beside them.
        let side = match self.x.labels.len() as i32 {
            0 => scaled(INSET),
            count => scaled(INSET).max(plot.width() / (2 * count)),
        };
        Frame { plot, x: self.x.scale, y, side }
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

    pub(super) fn draw(&self, panels: &[CurvePanel]) -> String {
        let layout = self.layout(panels);
        render_svg(self.alt_text, self.size.with_height(layout.height as u32), |area| {
            self.draw_on(area, &layout, panels);
        })
    }

    fn draw_on(&self, area: &Canvas<'_>, layout: &Layout, panels: &[CurvePanel]) {
        let pale = text_style(12, PALE, HPos::Left, VPos::Top);
        let first = layout.panels[0].frame.plot;
        let y_title_top = match layout.strips_height {
            0 => scaled(4),
            _ => first.top - scaled(lines_height(&layout.y_title) + 6),
        };
        draw_text_lines(area, &layout.y_title, (scaled(8), y_title_top), &pale);
        for (panel, own) in panels.iter().zip(&layout.panels) {
            self.draw_panel(area, panel, own, layout.strips_height);
        }
        let last = layout.panels[panels.len() - 1].frame;
        let x_title_top = last.plot.bottom + scaled(X_AXIS_HEIGHT);
        let right =
            layout.panels.iter().map(|panel| panel.frame.plot.right).fold(first.right, i32::max);
        let half_title = scaled(lines_width(&layout.x_title)) / 2;
        let middle =
            first.left.midpoint(right).clamp(half_title, scaled(self.size.width()) - half_title);
        let centred = text_style(12, PALE, HPos::Center, VPos::Top);
        draw_text_lines(area, &layout.x_title, (middle, x_title_top), &centred);
        match &layout.names {
            Names::AtEnds(labels) => labels.draw(area, last.plot, &|x, y| last.point(x, y)),
            Names::Below(legend) => {
                legend.draw(area, x_title_top + scaled(lines_height(&layout.x_title) + 10));
            }
        }
        let note_top = layout.height - lines_height(&layout.note);
        draw_text_lines(area, &layout.note, (scaled(8), scaled(note_top)), &pale);
    }

    fn draw_panel(
        &self,
        area: &Canvas<'_>,
        panel: &CurvePanel,
        layout: &PanelLayout,
        strips_height: i32,
    ) {
        let &PanelLayout { frame, column_left, has_tick_labels, .. } = layout;
        let plot = frame.plot;
        let y_title_top = plot.top - scaled(lines_height(&layout.y_title));
        let pale = text_style(12, PALE, HPos::Left, VPos::Top);
        draw_text_lines(area, &layout.y_title, (column_left, y_title_top - scaled(7)), &pale);
        let title_y = y_title_top - scaled(strips_height + lines_height(&layout.title) - 2);
        draw_text_lines(area, &layout.title, (column_left, title_y), &bold_style(HPos::Left));
        self.draw_y_axis(area, frame, has_tick_labels);
        let ticks = self.x.ticks((plot.width() / scaled(50)).clamp(3, 10) as u32);
        let ticks = ticks.into_iter().map(|(tick, label)| (frame.point(tick, 0.0).0, label));
        draw_x_axis(area, plot, PANEL_GAP / 2, ticks.collect());

        let x_positions: Vec<_> = self.x.values.iter().map(|&x| frame.point(x, 0.0).0).collect();
        for (index, strip) in (0..).zip(&panel.strips) {
            let top = plot.top - scaled(strips_height - index * STRIP_HEIGHT);
            let bounds = Bounds { top, bottom: top + scaled(STRIP_HEIGHT - 2), ..plot };
            strip.draw_ranges(area, bounds, &x_positions);
            if has_tick_labels {
                strip.draw_name(area, bounds);
            }
        }
        if let Some((limit, label)) = &self.target {
            let y = frame.height_of(*limit);
            let ends = [(plot.left, y), (plot.right, y)];
            area.draw(&DashedPathElement::new(ends, scaled(2), scaled(3), line_style(INK, 1.0)))
                .expect(DRAWING_CANNOT_FAIL);
            if has_tick_labels {
                label_target(area, frame, y, label, &panel.series);
            }
        }
        frame.draw_series(area, &panel.series);
    }

    /// Draws the grid lines.
    fn draw_y_axis(&self, area: &Canvas<'_>, frame: Frame, has_labels: bool) {
        let style = text_style(12, PALE, HPos::Right, VPos::Center);
        let mut free_above = i32::MAX;
        for (tick, label) in self.y_ticks(frame.y) {
            let y = frame.height_of(tick);
            draw_line(area, &[(frame.plot.left, y), (frame.plot.right, y)], GRID, 1.0);
            if has_labels && y <= free_above {
                draw_text(area, &label, (frame.plot.left - scaled(6), y), &style);
                free_above = y - scaled(LINE_HEIGHT);
            }
        }
    }
}

/// Labels the target's line at the height `y`, at the end and on the side where the fewest curves cross the label.
fn label_target(area: &Canvas<'_>, frame: Frame, y: i32, label: &str, series: &[Series]) {
    let plot = frame.plot;
    let width = scaled(text_width(label, 12) + 2);
    let height = scaled(LINE_HEIGHT + 3);
    let mut places = Vec::new();
    for left in [plot.left, plot.right - width] {
        for top in [y, y - height] {
            if width <= plot.width() && top >= plot.top - scaled(6) && top + height <= plot.bottom {
                places.push(Bounds { left, top, right: left + width, bottom: top + height });
            }
        }
    }
    let crossings =
        |place: &Bounds| series.iter().filter(|curve| frame.crosses(curve, *place)).count();
    // In a narrow panel, the label would hide too much of a curve.
    places.retain(|place| crossings(place) == 0 || plot.width() > 2 * width);
    if let Some(place) = places.into_iter().min_by_key(crossings) {
        let style = text_style(12, INK, HPos::Left, VPos::Center);
        draw_text(area, label, (place.left + scaled(2), place.middle()), &style);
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
    let first = values[0];
    let last = values[values.len() - 1];
    let crowded_count =
        values.iter().filter(|&&value| value - first < (last - first) / 10.0).count();
    first > 0.0 && values.len() > 2 && crowded_count * 2 > values.len()
}
