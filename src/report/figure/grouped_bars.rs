//! Groups of horizontal bars with confidence intervals, in two panels side by side. Each bar has the
//! marker of its series, so that the series can be distinguished in greyscale.

use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, VPos};

use super::Size;
use super::curves::{Flow, Legend, MARKER_WIDTH};
use crate::report::chart::axis::{linear_ticks, tick_labels};
use crate::report::chart::plotting::{
    Canvas, DRAWING_CANNOT_FAIL, GRID, INK, LINE_HEIGHT, PALE, SERIES_COLOURS, draw_line,
    draw_text_lines, draw_x_axis, fill_style, render_svg, scaled, text_style, text_width,
    wrap_to_width,
};
use crate::report::chart::series::draw_marker;
use crate::report::failover::tables::number;

// Lengths in the drawing units of `Size`.
const GROUP_GAP: i32 = 6;
const HALF_BAR: i32 = 5;
/// The space for the markers, between the names and the first panel.
const MARKER_COLUMN: i32 = 22;
const BOTTOM_MARGIN: i32 = 24;

pub(super) struct BarGroup {
    pub(super) name: String,
    /// For each series, `[mean, low, high]` in each panel.
    pub(super) values: Vec<Option<[[f64; 3]; 2]>>,
}

pub(super) struct GroupedBars<'a> {
    pub(super) size: Size,
    pub(super) alt_text: &'a str,
    pub(super) panel_titles: [&'a str; 2],
    pub(super) series: &'a [&'a str],
    /// Stands in place of the bars of a series without values.
    pub(super) placeholder: &'a str,
    pub(super) groups: &'a [BarGroup],
}

/// The horizontal extent of a panel's axis in canvas units, and its highest value.
struct Panel {
    left: i32,
    right: i32,
    highest: f64,
}

impl Panel {
    fn x(&self, value: f64) -> i32 {
        self.left + (value / self.highest * f64::from(self.right - self.left)) as i32
    }

    fn draw_bar(&self, area: &Canvas<'_>, style: usize, y: i32, [mean, low, high]: [f64; 3]) {
        let corners = [(self.left, y - scaled(HALF_BAR)), (self.x(mean), y + scaled(HALF_BAR))];
        area.draw(&Rectangle::new(corners, fill_style(SERIES_COLOURS[style], 0.7)))
            .expect(DRAWING_CANNOT_FAIL);
        let [from, to] = [low, high].map(|bound| self.x(bound));
        if from < to {
            draw_line(area, &[(from, y), (to, y)], INK, 1.0);
            for x in [from, to] {
                draw_line(area, &[(x, y - scaled(3)), (x, y + scaled(3))], INK, 1.0);
            }
        }
        draw_text_lines(
            area,
            &[number(mean)],
            (to + scaled(4), y),
            &text_style(12, INK, HPos::Left, VPos::Center),
        );
    }

    fn draw_axis(&self, area: &Canvas<'_>, y: i32) {
        let ticks =
            linear_ticks(0.0, self.highest, ((self.right - self.left) / scaled(50)).max(2) as u32);
        let positions = ticks.iter().map(|&tick| self.x(tick));
        draw_x_axis(area, [self.left, self.right, y], positions.zip(tick_labels(&ticks)).collect());
    }
}

pub(super) const fn style_of(series: usize) -> usize {
    series % SERIES_COLOURS.len()
}

impl GroupedBars<'_> {
    /// Draws the groups in parts of at most `max_height`, all on the same axes.
    pub(super) fn draw_parts(&self, max_height: i32) -> Vec<String> {
        let (mut groups, mut parts) = (self.groups, Vec::new());
        while !groups.is_empty() {
            let fitting =
                (2..=groups.len()).take_while(|&count| self.height(&groups[..count]) <= max_height);
            // Even out the parts, so that the last is not left with one group.
            let part_count = groups.len().div_ceil(fitting.last().unwrap_or(1));
            let (part, rest) = groups.split_at(groups.len().div_ceil(part_count));
            parts.push(render_svg(
                self.alt_text,
                self.size.with_height(self.height(part) as u32),
                |area| self.draw_on(area, part),
            ));
            groups = rest;
        }
        parts
    }

    const fn width(&self) -> i32 {
        self.size.units[0] as i32
    }

    fn name_width(&self) -> i32 {
        let widest = self.groups.iter().map(|group| text_width(&group.name, 12)).max().unwrap_or(0);
        (widest + 8).min(self.width() * 7 / 20)
    }

    fn panel_width(&self) -> i32 {
        (self.width() - self.name_width() - MARKER_COLUMN) / 2
    }

    fn panel(&self, index: usize) -> Panel {
        let values = self.groups.iter().flat_map(|group| &group.values).flatten();
        let highest = values.map(|panels| panels[index][2]).fold(1.0, f64::max);
        let left = self.name_width() + MARKER_COLUMN + index as i32 * self.panel_width();
        let right = left + self.panel_width() - text_width(&number(highest), 12) - 14;
        Panel { left: scaled(left), right: scaled(right), highest }
    }

    fn legend(&self) -> Legend {
        Legend::arrange(self.series, self.width() - 16, Flow::Rows)
    }

    fn title_lines(&self) -> [Vec<String>; 2] {
        self.panel_titles.map(|title| wrap_to_width(title, self.panel_width() - 4, 12))
    }

    fn header_height(&self) -> i32 {
        let [first, second] = self.title_lines();
        self.legend().height + first.len().max(second.len()) as i32 * LINE_HEIGHT + 2 * GROUP_GAP
    }

    fn name_lines(&self, group: &BarGroup) -> Vec<String> {
        wrap_to_width(&group.name, self.name_width() - 8, 12)
    }

    fn group_height(&self, group: &BarGroup) -> i32 {
        self.name_lines(group).len().max(self.series.len()) as i32 * LINE_HEIGHT + GROUP_GAP
    }

    fn height(&self, groups: &[BarGroup]) -> i32 {
        self.header_height()
            + groups.iter().map(|group| self.group_height(group)).sum::<i32>()
            + BOTTOM_MARGIN
    }

    fn draw_on(&self, area: &Canvas<'_>, groups: &[BarGroup]) {
        let [ink, pale] =
            [INK, PALE].map(|colour| text_style(12, colour, HPos::Left, VPos::Center));
        let (legend, panels) = (self.legend(), [self.panel(0), self.panel(1)]);
        let first_line = scaled(LINE_HEIGHT + GROUP_GAP) / 2;
        for (series, (lines, [x, y])) in legend.entries.iter().enumerate() {
            let y = scaled(*y) + first_line;
            draw_marker(area, style_of(series), (scaled(x + MARKER_WIDTH - 16), y));
            draw_text_lines(area, lines, (scaled(x + MARKER_WIDTH - 6), y), &ink);
        }
        let mut top = scaled(self.header_height());
        for group in groups {
            draw_line(area, &[(scaled(4), top), (scaled(self.width() - 4), top)], GRID, 1.0);
            draw_text_lines(area, &self.name_lines(group), (scaled(4), top + first_line), &ink);
            for (series, values) in group.values.iter().enumerate() {
                let y = top + first_line + scaled(series as i32 * LINE_HEIGHT);
                draw_marker(area, style_of(series), (panels[0].left - scaled(10), y));
                for (panel, value) in panels.iter().zip(values.iter().flatten()) {
                    panel.draw_bar(area, style_of(series), y, *value);
                }
                if values.is_none() {
                    draw_text_lines(
                        area,
                        &[self.placeholder.to_owned()],
                        (panels[0].left + scaled(4), y),
                        &pale,
                    );
                }
            }
            top += scaled(self.group_height(group));
        }
        for (panel, title) in panels.iter().zip(self.title_lines()) {
            draw_text_lines(
                area,
                &title,
                (panel.left, scaled(legend.height + 4) + first_line),
                &ink,
            );
            draw_line(
                area,
                &[(panel.left, scaled(self.header_height())), (panel.left, top)],
                PALE,
                1.0,
            );
            panel.draw_axis(area, top);
        }
    }
}
