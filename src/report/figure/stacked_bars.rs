//! Draws a stacked bar for each alternative. Its segments differ in shade as well as in colour, and have their
//! values where these fit.
//!
//! Lengths are in the drawing units of [`Size`], unless they are said to be in canvas units.

use plotters::style::text_anchor::{HPos, VPos};

use super::Size;
use crate::report::chart::plotting::{
    Bounds, Canvas, INK, LINE_HEIGHT, PALE, bold_style, bold_width, draw_line, draw_text,
    draw_text_lines, fill_rectangle, lines_height, pack_into_parts, render_svg, scaled, text_style,
    text_width, wrap_to_width,
};
use crate::report::chart::series::colour_of;
use crate::report::model::{Number, Unit};

const LEGEND_LINE_HEIGHT: i32 = 17;
const SWATCH_WIDTH: i32 = 14;
const TEXT_GAP: i32 = 7;
const HATCH_SPACING: i32 = 5;

#[derive(Clone, Copy)]
pub(super) enum Fill {
    /// The colour of a style, with an opacity.
    Shade(usize, f64),
    Hatched,
}

impl Fill {
    fn draw(self, area: &Canvas<'_>, bounds: Bounds) {
        match self {
            Self::Shade(style, opacity) => fill_rectangle(area, bounds, colour_of(style), opacity),
            Self::Hatched => {
                let Bounds { left, top, right, bottom } = bounds;
                let outline =
                    [(left, top), (right, top), (right, bottom), (left, bottom), (left, top)];
                draw_line(area, &outline, PALE, 0.6);
                for start in (left - bounds.height()..right).step_by(scaled(HATCH_SPACING) as usize)
                {
                    let from = start.max(left);
                    let to = right.min(start + bounds.height());
                    draw_line(
                        area,
                        &[(from, bottom - (from - start)), (to, bottom - (to - start))],
                        PALE,
                        0.4,
                    );
                }
            }
        }
    }
}

pub(super) struct StackedRow<'a> {
    pub(super) name: String,
    /// One for each segment.
    pub(super) values: &'a [f64],
    pub(super) is_reference: bool,
}

pub(super) struct StackedBars<'a> {
    pub(super) size: Size,
    pub(super) alt_text: &'a str,
    /// Stands below the bars. May be empty.
    pub(super) x_title: &'a str,
    /// The label and the fill of each segment.
    pub(super) segments: &'a [(&'a str, Fill)],
    pub(super) rows: &'a [StackedRow<'a>],
    pub(super) unit: Unit,
}

impl StackedBars<'_> {
    /// Draws the rows in as many parts as the size requires, all on the same scale.
    pub(super) fn draw_parts(&self) -> Vec<String> {
        let widest_name = self.rows.iter().map(|row| text_width(&row.name, 12)).max().unwrap_or(0);
        let left = (widest_name + 12).min(self.size.width() * 2 / 5);
        let names: Vec<_> =
            self.rows.iter().map(|row| wrap_to_width(&row.name, left - 12, 12)).collect();
        let row_gap = if self.size.mm_per_unit.is_some() { 4 } else { 10 };
        let heights: Vec<_> =
            names.iter().map(|lines| lines_height(lines).max(LINE_HEIGHT) + row_gap).collect();
        let legend = self.legend();
        let legend_height = legend.last().map_or(0, |(_, [_, y])| y + LEGEND_LINE_HEIGHT) + 2;
        let x_title = wrap_to_width(self.x_title, self.size.width() - 16, 12);
        let margins = legend_height + lines_height(&x_title) + 4;
        let mut parts = Vec::new();
        for rows in pack_into_parts(&heights, margins, self.size) {
            let height = margins + heights[rows.clone()].iter().sum::<i32>();
            parts.push(render_svg(self.alt_text, self.size.with_height(height as u32), |area| {
                self.draw_legend(area, &legend);
                let mut top = legend_height;
                for row in rows {
                    let first_line = (scaled(4), scaled(top) + scaled(LINE_HEIGHT + row_gap) / 2);
                    let colour = if self.rows[row].is_reference { PALE } else { INK };
                    draw_text_lines(
                        area,
                        &names[row],
                        first_line,
                        &text_style(12, colour, HPos::Left, VPos::Center),
                    );
                    let size = [self.size.width() - left - 4, LINE_HEIGHT + row_gap / 2];
                    self.draw_bar(
                        area,
                        &self.rows[row],
                        Bounds::at([left, top + row_gap / 4], size),
                    );
                    top += heights[row];
                }
                let origin = (scaled(self.size.width() / 2), scaled(top + 2));
                draw_text_lines(
                    area,
                    &x_title,
                    origin,
                    &text_style(12, PALE, HPos::Center, VPos::Top),
                );
            }));
        }
        parts
    }

    fn totals(&self) -> Vec<f64> {
        self.rows.iter().map(|row| row.values.iter().sum()).collect()
    }

    fn longest(&self) -> f64 {
        self.totals().into_iter().fold(0.0, f64::max)
    }

    /// Returns the index and the position of the label of each segment that is large enough to be seen.
    fn legend(&self) -> Vec<(usize, [i32; 2])> {
        let least = 0.002 * self.longest();
        let mut entries = Vec::new();
        let mut x = 4;
        let mut y = 0;
        for (segment, (label, _)) in self.segments.iter().enumerate() {
            if self.rows.iter().any(|row| row.values[segment] > least) {
                let width = SWATCH_WIDTH + 4 + text_width(label, 12);
                if x > 4 && x + width > self.size.width() {
                    x = 4;
                    y += LEGEND_LINE_HEIGHT;
                }
                entries.push((segment, [x, y]));
                x += width + 6;
            }
        }
        entries
    }

    fn draw_legend(&self, area: &Canvas<'_>, entries: &[(usize, [i32; 2])]) {
        for &(segment, [x, y]) in entries {
            let (label, fill) = self.segments[segment];
            let swatch = Bounds::at([x, y + 3], [SWATCH_WIDTH, 10]);
            fill.draw(area, swatch);
            let style = text_style(12, PALE, HPos::Left, VPos::Center);
            draw_text(area, label, (swatch.right + scaled(4), swatch.middle()), &style);
        }
    }

    /// Draws the segments of `row` in `lane`, followed by their sum.
    fn draw_bar(&self, area: &Canvas<'_>, row: &StackedRow<'_>, lane: Bounds) {
        let totals = self.totals();
        let widest_total = totals
            .iter()
            .map(|&total| bold_width(&Number::new(total, self.unit).to_string()))
            .max()
            .unwrap_or(0);
        let room = f64::from(lane.width() - scaled(widest_total + TEXT_GAP));
        let total: f64 = row.values.iter().sum();
        let unit_length = room / self.longest().max(f64::MIN_POSITIVE);
        let mut left = lane.left;
        let mut sum = 0.0;
        for (index, &(_, fill)) in self.segments.iter().enumerate() {
            let value = row.values[index];
            sum += value;
            let right = lane.left + (sum * unit_length) as i32;
            let segment = Bounds { left, right: right - scaled(1), ..lane };
            if segment.width() > 0 {
                fill.draw(area, segment);
            }
            let text = Number::new(value, self.unit).to_string();
            if value < 0.98 * total && scaled(text_width(&text, 12) + 6) < segment.width() {
                let style = text_style(12, INK, HPos::Center, VPos::Center);
                draw_text(area, &text, (left.midpoint(right), lane.middle()), &style);
            }
            left = right;
        }
        let style = if row.is_reference {
            text_style(12, PALE, HPos::Left, VPos::Center)
        } else {
            bold_style(HPos::Left)
        };
        let gap = if left > lane.left { scaled(TEXT_GAP) } else { 0 };
        draw_text(
            area,
            &Number::new(total, self.unit).to_string(),
            (left + gap, lane.middle()),
            &style,
        );
    }
}
