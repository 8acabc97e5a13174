//! A forest plot: groups of rows, each showing a value as a dot with its confidence interval.

use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, VPos};

use super::Size;
use crate::report::chart::axis::ValueAxis;
use crate::report::chart::plotting::{
    Canvas, DRAWING_CANNOT_FAIL, GRID, INK, LINE_HEIGHT, PALE, SERIES_COLOURS, draw_line,
    draw_text_lines, draw_x_axis, line_style, render_svg, scaled, text_style, text_width,
    wrap_to_width,
};
use crate::report::chart::series::{draw_asterisk, draw_cross};

#[doc(hidden)]
#[deprecated]
pub use crate::compat::report_figure_intervals::*;

/// One row of the plot: a value with its confidence interval.
#[derive(Clone, Debug)]
pub struct Dot<'a> {
    /// The row's label.
    pub name: &'a str,
    /// The index of the dot's colour in the palette. It wraps around at the end of the palette.
    #[doc(alias = "colour_index")]
    pub place: usize,
    /// The value and its confidence interval as `[value, low, high]`, or `None` if there is no
    /// data.
    pub value: Option<[f64; 3]>,
    /// The annotation shown at the end of the row.
    #[doc(alias = "annotation")]
    pub said: &'a str,
    /// Whether the dot is filled rather than hollow.
    #[doc(alias = "filled")]
    pub full: bool,
}

// Layout lengths, in the drawing units of `Size`.
const ROW_GAP: i32 = 4;
const TOP_MARGIN: i32 = 6;
const BOTTOM_MARGIN: i32 = 25;

/// Draws `groups`, each a name and its rows, as SVG at screen size. If there are several groups,
/// their names are shown as headings. If `has_zero_line` is set, the axis includes 0 and a vertical
/// line marks it.
pub fn draw(
    title: &str,
    x_title: &str,
    has_zero_line: bool,
    groups: &[(&str, Vec<Dot<'_>>)],
) -> String {
    draw_sized(Size::SCREEN, title, x_title, has_zero_line, groups)
}

/// Like [`draw`], with the width of `size`. The height depends on the number of rows.
pub fn draw_sized(
    size: Size,
    title: &str,
    x_title: &str,
    has_zero_line: bool,
    groups: &[(&str, Vec<Dot<'_>>)],
) -> String {
    let mut rows = Vec::new();
    for (heading, dots) in groups {
        rows.extend(dots.iter().map(|dot| Row {
            heading: if groups.len() > 1 { (*heading).to_owned() } else { String::new() },
            name: dot.name.to_owned(),
            style: dot.place % SERIES_COLOURS.len(),
            value: dot.value,
            annotation: dot.said.to_owned(),
            is_hollow: !dot.full,
            ..Row::default()
        }));
    }
    RowPlot {
        size,
        alt_text: title,
        x_title,
        axis: linear_axis(&rows, has_zero_line),
        has_zero_line,
        rows: &rows,
    }
    .draw(&rows)
}

#[derive(Clone, Debug, Default)]
pub(super) struct Row {
    /// Stands once above the consecutive rows that share it. May be empty.
    pub(super) heading: String,
    pub(super) name: String,
    pub(super) style: usize,
    /// As in [`Dot`].
    pub(super) value: Option<[f64; 3]>,
    pub(super) annotation: String,
    pub(super) is_hollow: bool,
    /// Whether the value leaves out many faxes.
    pub(super) is_partial: bool,
    pub(super) exact: Option<f64>,
    /// The values of single runs.
    pub(super) runs: Vec<f64>,
}

pub(super) fn linear_axis(rows: &[Row], includes_zero: bool) -> ValueAxis {
    let values = rows.iter().filter_map(|row| row.value).flatten();
    ValueAxis::around(&values.chain(includes_zero.then_some(0.0)).collect::<Vec<_>>())
}

pub(super) struct RowPlot<'a> {
    pub(super) size: Size,
    pub(super) alt_text: &'a str,
    pub(super) x_title: &'a str,
    pub(super) axis: ValueAxis,
    pub(super) has_zero_line: bool,
    pub(super) rows: &'a [Row],
}

/// The wrapped texts of a row.
struct RowLabels {
    /// The lines that span the figure, above the row.
    heading: Vec<String>,
    name: Vec<String>,
}

impl RowLabels {
    fn height(&self) -> i32 {
        block_height(&self.heading) + block_height(&self.name)
    }
}

const fn block_height(lines: &[String]) -> i32 {
    if lines.is_empty() { 0 } else { lines.len() as i32 * LINE_HEIGHT + ROW_GAP }
}

impl RowPlot<'_> {
    /// Draws the rows in as many parts as the size requires, all on the same axis.
    pub(super) fn draw_parts(&self) -> Vec<String> {
        let (mut rows, mut parts) = (self.rows, Vec::new());
        while !rows.is_empty() {
            let mut count = rows.len();
            if !self.size.allows(self.height(rows)) {
                count = (2..count)
                    .take_while(|&count| self.size.allows(self.height(&rows[..count])))
                    .last()
                    .unwrap_or(1);
                let is_new_group = |&index: &usize| {
                    rows.get(index).is_some_and(|row| row.heading != rows[index - 1].heading)
                };
                count = (1..=count).rfind(is_new_group).unwrap_or(count);
            }
            parts.push(self.draw(&rows[..count]));
            rows = &rows[count..];
        }
        parts
    }

    const fn width(&self) -> i32 {
        self.size.units[0] as i32
    }

    /// Returns the left and the right end of the axis.
    fn ends(&self) -> [i32; 2] {
        let names = self.rows.iter().map(|row| text_width(&row.name, 12)).max().unwrap_or(0);
        let annotations =
            self.rows.iter().map(|row| text_width(&row.annotation, 12)).max().unwrap_or(0);
        let right = self.width() - annotations - 14;
        [(names + 16).min(right * 11 / 20), right]
    }

    fn labels(&self, rows: &[Row]) -> Vec<RowLabels> {
        let ([left, _], mut previous, mut labels) = (self.ends(), "", Vec::new());
        for row in rows {
            let heading = if row.heading == previous {
                Vec::new()
            } else {
                wrap_to_width(&row.heading, self.width() - 8, 12)
            };
            labels.push(RowLabels { heading, name: wrap_to_width(&row.name, left - 16, 12) });
            previous = &row.heading;
        }
        labels
    }

    fn x_title_lines(&self) -> Vec<String> {
        wrap_to_width(&self.axis.title(self.x_title), self.width() - 16, 12)
    }

    fn height(&self, rows: &[Row]) -> i32 {
        let rows_height: i32 = self.labels(rows).iter().map(RowLabels::height).sum();
        TOP_MARGIN + rows_height + BOTTOM_MARGIN + block_height(&self.x_title_lines())
    }

    fn draw(&self, rows: &[Row]) -> String {
        render_svg(self.alt_text, self.size.with_height(self.height(rows) as u32), |area| {
            self.draw_on(area, rows);
        })
    }

    fn draw_on(&self, area: &Canvas<'_>, rows: &[Row]) {
        let ([left, right], radius) = (self.ends().map(scaled), scaled(4));
        let x = |value: f64| {
            left + radius
                + (self.axis.position(value) * f64::from(right - left - 2 * radius)) as i32
        };
        let ticks = self.axis.ticks(((right - left) / scaled(60)).clamp(3, 6) as u32);
        let ticks: Vec<_> = ticks.into_iter().map(|(tick, label)| (x(tick), label)).collect();
        let (mut bottom, first_line) = (scaled(TOP_MARGIN), scaled(LINE_HEIGHT + ROW_GAP) / 2);
        let ink = text_style(12, INK, HPos::Left, VPos::Center);
        for (row, labels) in rows.iter().zip(self.labels(rows)) {
            draw_text_lines(area, &labels.heading, (scaled(4), bottom + first_line), &ink);
            let top = bottom + scaled(block_height(&labels.heading));
            bottom += scaled(labels.height());
            let grid = ticks.iter().map(|(position, _)| (*position, GRID));
            for (position, colour) in grid.chain(self.has_zero_line.then(|| (x(0.0), INK))) {
                draw_line(area, &[(position, top), (position, bottom)], colour, 1.0);
            }
            draw_text_lines(
                area,
                &labels.name,
                (left - scaled(8), top + first_line),
                &text_style(12, PALE, HPos::Right, VPos::Center),
            );
            let (middle, colour) = (top.midpoint(bottom), SERIES_COLOURS[row.style]);
            for &run in &row.runs {
                draw_line(
                    area,
                    &[(x(run), middle - scaled(6)), (x(run), middle + scaled(6))],
                    colour,
                    1.2,
                );
            }
            if let Some([value, low, high]) = row.value {
                draw_line(area, &[(x(low), middle), (x(high), middle)], colour, 1.5);
                let style = if row.is_hollow { line_style(colour, 1.4) } else { colour.filled() };
                area.draw(&Circle::new((x(value), middle), radius, style))
                    .expect(DRAWING_CANNOT_FAIL);
                if row.is_partial {
                    draw_asterisk(area, (x(value), middle));
                }
            }
            if let Some(exact) = row.exact {
                draw_cross(area, (x(exact), middle));
            }
            if !row.annotation.is_empty() {
                draw_text_lines(
                    area,
                    std::slice::from_ref(&row.annotation),
                    (right + scaled(8), middle),
                    &ink,
                );
            }
        }
        draw_x_axis(area, [left, right, bottom], ticks);
        let origin = (scaled(self.width() / 2), bottom + scaled(BOTTOM_MARGIN));
        draw_text_lines(
            area,
            &self.x_title_lines(),
            origin,
            &text_style(12, PALE, HPos::Center, VPos::Top),
        );
    }
}
