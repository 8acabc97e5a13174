//! Names the curves of a chart: at their ends, or in a legend if there is no space for that. Long names
//! are wrapped, never truncated.

use plotters::style::text_anchor::{HPos, VPos};

use super::Size;
use crate::base::ordering::StableSort as _;
use crate::report::chart::plotting::{
    Bounds, Canvas, INK, LINE_HEIGHT, PALE, draw_line, draw_text, draw_text_lines, lines_height,
    lines_width, scaled, text_style, text_width, wrap_to_width,
};
use crate::report::chart::series::{draw_cross, draw_curve, draw_marker};

// The space before a name, in the drawing units of `Size`.
const LEGEND_INDENT: i32 = 26;
const END_INDENT: i32 = 14;
/// The space between a name and its value.
const VALUE_GAP: i32 = 8;

#[derive(Clone)]
pub(super) struct CurveLabel {
    pub(super) name: String,
    /// The value at the end of the curve. May be empty.
    pub(super) value: String,
    /// `None` for the crosses of exact values.
    pub(super) style: Option<usize>,
    /// The last point of the curve, if it has any.
    pub(super) end: Option<(f64, f64)>,
}

fn draw_symbol(area: &Canvas<'_>, style: Option<usize>, centre: (i32, i32)) {
    match style {
        Some(style) => draw_marker(area, style, centre),
        None => draw_cross(area, centre),
    }
}

/// A column of labels to the right of a plot.
pub(super) struct EndLabels {
    /// The labels with their wrapped names, from the highest curve down.
    entries: Vec<(CurveLabel, Vec<String>)>,
    name_width: i32,
    /// Zero if there is no space for the values.
    value_width: i32,
}

impl EndLabels {
    /// Returns `None` if a narrow figure would have to wrap a name.
    pub(super) fn new(labels: &[CurveLabel], size: Size) -> Option<Self> {
        let max_width = size.width() * 7 / 20 - END_INDENT;
        let mut entries = Vec::new();
        for label in labels {
            let lines = wrap_to_width(&label.name, max_width, 12);
            if lines.len() > 1 && size.is_narrow() {
                return None;
            }
            entries.push((label.clone(), lines));
        }
        entries.stable_sort_by(|(first, _), (second, _)| {
            end_value(second).total_cmp(&end_value(first))
        });
        let name_width = entries.iter().map(|(_, lines)| lines_width(lines)).max()?;
        let widest_value = labels.iter().map(|label| text_width(&label.value, 12)).max()?;
        let shows_values = widest_value > 0 && name_width + widest_value <= max_width;
        let value_width = if shows_values { VALUE_GAP + widest_value } else { 0 };
        Some(Self { entries, name_width, value_width })
    }

    pub(super) const fn width(&self) -> i32 {
        END_INDENT + self.name_width + self.value_width + 4
    }

    pub(super) fn height(&self) -> i32 {
        self.entries.iter().map(|(_, lines)| lines_height(lines)).sum()
    }

    /// Draws each label as near to the end of its curve as the other labels allow. `to_canvas` gives the
    /// position of a point in `plot`.
    pub(super) fn draw(
        &self,
        area: &Canvas<'_>,
        plot: Bounds,
        to_canvas: &dyn Fn(f64, f64) -> (i32, i32),
    ) {
        let mut ends = Vec::new();
        let mut positions = Vec::new();
        let mut free_from = plot.top;
        for (label, lines) in &self.entries {
            let end = label.end.map(|(x, y)| to_canvas(x, y));
            let y = end.map_or(plot.bottom, |(_, y)| y).max(free_from);
            free_from = y + scaled(lines_height(lines));
            ends.push(end);
            positions.push(y);
        }
        // Labels that were pushed below the plot now push the others up.
        let mut free_until = plot.bottom + scaled(LINE_HEIGHT / 2);
        for (y, (_, lines)) in positions.iter_mut().zip(&self.entries).rev() {
            *y = (*y).min(free_until - scaled(lines_height(lines)));
            free_until = *y;
        }
        let right = area.dim_in_pixel().0 as i32;
        let left = right - scaled(self.width());
        for (((label, lines), end), y) in self.entries.iter().zip(ends).zip(positions) {
            if let Some((_, end_y)) = end {
                draw_line(area, &[(plot.right, end_y), (left - scaled(2), y)], PALE, 0.5);
            }
            draw_symbol(area, label.style, (left + scaled(5), y));
            let name_style = text_style(12, INK, HPos::Left, VPos::Center);
            draw_text_lines(area, lines, (left + scaled(END_INDENT), y), &name_style);
            if self.value_width > 0 {
                let value_style = text_style(12, PALE, HPos::Right, VPos::Center);
                draw_text(area, &label.value, (right - scaled(2), y), &value_style);
            }
        }
    }
}

fn end_value(label: &CurveLabel) -> f64 {
    label.end.map_or(f64::NEG_INFINITY, |(_, value)| value)
}

/// Rows of labels below a plot.
pub(super) struct Legend {
    entries: Vec<LegendEntry>,
    height: i32,
}

struct LegendEntry {
    style: Option<usize>,
    lines: Vec<String>,
    /// The position relative to the legend's top left corner.
    offset: [i32; 2],
}

impl Legend {
    pub(super) fn new(labels: &[CurveLabel], max_width: i32) -> Self {
        let mut legend = Self { entries: Vec::new(), height: 0 };
        let mut x = 0;
        let mut y = 0;
        for label in labels {
            let lines = wrap_to_width(&label.name, max_width - LEGEND_INDENT, 12);
            let width = LEGEND_INDENT + lines_width(&lines);
            if x > 0 && x + width > max_width {
                x = 0;
                y = legend.height;
            }
            legend.height = legend.height.max(y + lines_height(&lines) + 2);
            legend.entries.push(LegendEntry { style: label.style, lines, offset: [x, y] });
            x += width + 6;
        }
        legend
    }

    pub(super) const fn height(&self) -> i32 {
        self.height
    }

    /// Draws the legend with the middle of its first line at `top`, in canvas units.
    pub(super) fn draw(&self, area: &Canvas<'_>, top: i32) {
        for LegendEntry { style, lines, offset } in &self.entries {
            let x = scaled(8 + offset[0]);
            let y = top + scaled(offset[1]);
            if let Some(style) = *style {
                draw_curve(area, style, vec![(x, y), (x + scaled(20), y)]);
            }
            draw_symbol(area, *style, (x + scaled(10), y));
            let name_style = text_style(12, INK, HPos::Left, VPos::Center);
            draw_text_lines(area, lines, (x + scaled(LEGEND_INDENT), y), &name_style);
        }
    }
}
