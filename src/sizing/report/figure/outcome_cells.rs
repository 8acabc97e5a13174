//! The verdict and the harmed faxes of each alternative in each failure, as the cells of a
//! [grid](crate::report::figure::grid). All bars have the same scale.

use plotters::style::text_anchor::{HPos, VPos};

use crate::record::sizing::TargetVerdict;
use crate::report::chart::plotting::{
    Bounds, Canvas, INK, PALE, bold_style, bold_width, draw_swatch, draw_text, draw_whisker,
    fill_rectangle, scaled, text_style, text_width,
};
use crate::report::chart::series::{HARM_STYLE, NEUTRAL_STYLE, SUCCESS_STYLE, colour_of};
use crate::report::figure::grid::{Cells, draw_missing_part};
use crate::report::model::Number;
use crate::sizing::results::failover::Impact;
use crate::sizing::results::failover_comparison::FailureSummary;

// Lengths in the drawing units of `Size`.
const SIGN_WIDTH: i32 = 14;
/// In a narrower cell, the bar lies below the numbers.
const WIDE_CELL: i32 = 150;

pub(super) const WORSE_SIGN: &str = "▲";

pub(super) struct OutcomeCells<'a> {
    failures: &'a [FailureSummary<'a>],
    /// The number of faxes at the end of the scale.
    scale: f64,
    /// The widths of the widest numbers.
    late_width: i32,
    undelivered_width: i32,
}

impl<'a> OutcomeCells<'a> {
    pub(super) fn new(failures: &'a [FailureSummary<'a>]) -> Self {
        let mut cells = Self { failures, scale: 1.0, late_width: 0, undelivered_width: 0 };
        for impact in failures.iter().flat_map(|failure| failure.impacts).flatten() {
            let [.., high] = impact.total_harm_with_bounds();
            let [undelivered, late] = counts(impact).map(number);
            cells.scale = cells.scale.max(high);
            cells.late_width = cells.late_width.max(text_width(&late, 12));
            cells.undelivered_width = cells.undelivered_width.max(bold_width(&undelivered));
        }
        cells
    }

    fn x(&self, track: Bounds, faxes: f64) -> i32 {
        track.left + (faxes / self.scale * f64::from(track.width())) as i32
    }

    fn draw_bar(&self, area: &Canvas<'_>, track: Bounds, impact: &Impact) {
        let [undelivered, late] = counts(impact);
        let late_end = self.x(track, late);
        let end = self.x(track, late + undelivered);
        fill_rectangle(area, Bounds { right: late_end, ..track }, colour_of(NEUTRAL_STYLE), 1.0);
        fill_rectangle(
            area,
            Bounds { left: late_end, right: end, ..track },
            colour_of(HARM_STYLE),
            1.0,
        );
    }
}

fn number(faxes: f64) -> String {
    Number::count(faxes).to_string()
}

/// Returns the mean numbers of undelivered and of late faxes.
fn counts(impact: &Impact) -> [f64; 2] {
    [impact.total(0), impact.total(1)]
}

impl Cells for OutcomeCells<'_> {
    fn min_width(&self) -> i32 {
        2 * SIGN_WIDTH + self.late_width + self.undelivered_width + 6
    }

    fn heights(&self, width: i32) -> [i32; 3] {
        if width < WIDE_CELL { [0, 15, 0] } else { [16, 19, 0] }
    }

    fn draw_header(&self, area: &Canvas<'_>, bounds: Bounds) {
        if bounds.height() > 0 {
            let y = bounds.middle() - scaled(1);
            draw_swatch(
                area,
                colour_of(NEUTRAL_STYLE),
                "late",
                (bounds.left + scaled(SIGN_WIDTH), y),
            );
            draw_swatch(area, colour_of(HARM_STYLE), "undelivered", (bounds.right - scaled(88), y));
        }
    }

    fn draw_cell(&self, area: &Canvas<'_>, bounds: Bounds, row: usize, column: usize) {
        let failure = &self.failures[row];
        let pale = text_style(12, PALE, HPos::Right, VPos::Center);
        let Some(impact) = failure.impacts[column] else {
            return draw_missing_part(area, bounds);
        };
        let (sign, sign_colour) = match impact.verdict() {
            Some(TargetVerdict::Yes) => ("✓", colour_of(SUCCESS_STYLE)),
            Some(TargetVerdict::No) => ("✗", colour_of(HARM_STYLE)),
            Some(TargetVerdict::Undecided) => ("?", INK),
            None => ("–", PALE),
        };
        if impact.verdict() == Some(TargetVerdict::No) {
            fill_rectangle(area, bounds, sign_colour, 0.13);
        }
        // The number of late faxes stands before their part of the bar, and the other after its part.
        let late_end = bounds.left + scaled(SIGN_WIDTH + 4 + self.late_width);
        let mut y = bounds.middle();
        if bounds.width() < scaled(WIDE_CELL) {
            self.draw_bar(area, Bounds { top: bounds.bottom - scaled(5) / 2, ..bounds }, impact);
            y -= scaled(1);
        } else {
            let left = late_end + scaled(SIGN_WIDTH);
            let right = bounds.right - scaled(self.undelivered_width + 8);
            let track = Bounds { left, right, top: y - scaled(6), bottom: y + scaled(6) };
            let [_, low, high] = impact.total_harm_with_bounds().map(|faxes| self.x(track, faxes));
            self.draw_bar(area, track, impact);
            draw_whisker(area, [low, high], y);
        }
        let sign_style = text_style(12, sign_colour, HPos::Center, VPos::Center);
        draw_text(area, sign, (bounds.left + scaled(SIGN_WIDTH / 2), y), &sign_style);
        let [undelivered, late] = counts(impact);
        draw_text(
            area,
            &number(late),
            (late_end, y),
            &text_style(12, INK, HPos::Right, VPos::Center),
        );
        let style = if undelivered > 0.0 { bold_style(HPos::Right) } else { pale };
        draw_text(area, &number(undelivered), (bounds.right - scaled(2), y), &style);
        if failure.is_worse[column] {
            let style = text_style(12, INK, HPos::Center, VPos::Center);
            draw_text(area, WORSE_SIGN, (late_end + scaled(SIGN_WIDTH / 2), y), &style);
        }
    }
}
