//! Backlogs over time, as the cells of a [grid](super::grid). All cells have the same scales.

use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, VPos};

use super::grid::{COLUMN_GAP, Cells, draw_missing_part};
use crate::report::chart::plotting::{
    Bounds, Canvas, DRAWING_CANNOT_FAIL, LINE_HEIGHT, PALE, draw_line, draw_text, draw_x_axis,
    fill_rectangle, fill_style, scaled, text_style,
};
use crate::report::chart::series::{BASELINE_STYLE, colour_of};
use crate::report::model::Number;

/// The mean number of waiting faxes in equal intervals. Times are in seconds.
pub(crate) struct Backlog<'a> {
    pub(crate) from: f64,
    pub(crate) until: f64,
    pub(crate) means: &'a [f64],
    /// The times to shade.
    pub(crate) outages: Vec<[f64; 2]>,
}

impl Backlog<'_> {
    /// Returns the start, the end and the mean of each interval that overlaps the `period`.
    fn intervals_in(&self, period: [f64; 2]) -> Vec<[f64; 3]> {
        let step = (self.until - self.from) / self.means.len() as f64;
        let mut intervals = Vec::new();
        for (index, &mean) in self.means.iter().enumerate() {
            let start = self.from + step * index as f64;
            if start + step > period[0] && start < period[1] {
                intervals.push([start, start + step, mean]);
            }
        }
        intervals
    }

    fn peak_in(&self, period: [f64; 2]) -> f64 {
        self.intervals_in(period).into_iter().map(|[.., mean]| mean).fold(0.0, f64::max)
    }
}

pub(crate) struct BacklogCells<'a> {
    /// By row and column.
    pub(crate) backlogs: Vec<Vec<Option<Backlog<'a>>>>,
    /// The first and the last time shown.
    pub(crate) period: [f64; 2],
    pub(crate) ticks: Vec<(f64, String)>,
    /// In drawing units.
    pub(crate) cell_height: i32,
}

impl BacklogCells<'_> {
    /// Returns the number of faxes at the top of the scale.
    pub(crate) fn scale(&self) -> f64 {
        let backlogs = self.backlogs.iter().flatten().flatten();
        backlogs.map(|backlog| backlog.peak_in(self.period)).fold(1.0, f64::max).ceil()
    }

    fn x(&self, bounds: Bounds, time: f64) -> i32 {
        let [from, until] = self.period;
        let fraction = ((time - from) / (until - from)).clamp(0.0, 1.0);
        bounds.left + (fraction * f64::from(bounds.width())) as i32
    }
}

impl Cells for BacklogCells<'_> {
    fn heights(&self, _: i32) -> [i32; 3] {
        [0, self.cell_height, 18]
    }

    fn draw_cell(&self, area: &Canvas<'_>, bounds: Bounds, row: usize, column: usize) {
        let Some(backlog) = &self.backlogs[row][column] else {
            return draw_missing_part(area, bounds);
        };
        let panel = Bounds { top: bounds.top + scaled(3), ..bounds };
        fill_rectangle(area, panel, PALE, 0.07);
        draw_text(
            area,
            &format!("up to {}", Number::count(backlog.peak_in(self.period))),
            (panel.right - scaled(3), panel.top + scaled(LINE_HEIGHT / 2)),
            &text_style(12, PALE, HPos::Right, VPos::Center),
        );
        let plot = Bounds { top: panel.top + scaled(LINE_HEIGHT), ..panel };
        for outage in &backlog.outages {
            let [left, right] = outage.map(|time| self.x(plot, time));
            // A short outage stays visible.
            let right =
                if outage[1] > self.period[0] { right.max(left + scaled(1)) } else { right };
            fill_rectangle(area, Bounds { left, right, ..panel }, PALE, 0.18);
        }
        draw_line(area, &[(plot.left, plot.bottom), (plot.right, plot.bottom)], PALE, 1.0);
        let fax_height = f64::from(plot.height()) / self.scale();
        let mut outline = vec![(self.x(plot, backlog.from), plot.bottom)];
        for [start, end, mean] in backlog.intervals_in(self.period) {
            let y = plot.bottom - (mean * fax_height) as i32;
            outline.extend([(self.x(plot, start), y), (self.x(plot, end), y)]);
        }
        outline.push((self.x(plot, backlog.until), plot.bottom));
        outline.dedup();
        area.draw(&Polygon::new(outline, fill_style(colour_of(BASELINE_STYLE), 1.0)))
            .expect(DRAWING_CANNOT_FAIL);
    }

    fn draw_footer(&self, area: &Canvas<'_>, bounds: Bounds, _: usize) {
        let ticks = self.ticks.iter().map(|(time, label)| (self.x(bounds, *time), label.clone()));
        draw_x_axis(area, Bounds { bottom: bounds.top, ..bounds }, COLUMN_GAP / 2, ticks.collect());
    }
}
