//! Strips along the x axis of a chart of curves, which say what holds in each range of its values.

use std::ops::RangeInclusive;

use plotters::style::text_anchor::{HPos, VPos};

use crate::report::chart::plotting::{
    Bounds, Canvas, INK, PALE, draw_line, draw_text, fill_rectangle, scaled, text_style, text_width,
};
use crate::report::chart::series::{HARM_STYLE, SUCCESS_STYLE, colour_of, draw_marker};
use crate::report::format::abbreviate;

/// The distance between two strips, in drawing units.
pub(super) const STRIP_HEIGHT: i32 = 20;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Shading {
    /// The curves with these styles lead.
    Leaders(Vec<usize>),
    Met,
    Borderline,
    Missed,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct StripRange {
    /// The indices of its values.
    pub(super) positions: RangeInclusive<usize>,
    pub(super) shading: Shading,
    /// The first text that fits is drawn.
    pub(super) texts: Vec<String>,
}

#[derive(Clone, Debug)]
pub(super) struct Strip {
    pub(super) name: String,
    pub(super) ranges: Vec<StripRange>,
}

impl Strip {
    /// Draws the name to the left of `bounds`, in the space that is there.
    pub(super) fn draw_name(&self, area: &Canvas<'_>, bounds: Bounds) {
        let room = bounds.left - scaled(8);
        let mut shorter = (1..=crate::report::format::display_width(&self.name))
            .rev()
            .map(|length| abbreviate(&self.name, length));
        let name = shorter.find(|name| scaled(text_width(name, 12)) <= room).unwrap_or_default();
        let style = text_style(12, INK, HPos::Left, VPos::Center);
        draw_text(area, &name, (scaled(4), bounds.middle()), &style);
    }

    /// Draws the ranges in `bounds`. `xs` are the positions of the values, in canvas units. A range ends
    /// halfway to the next value.
    pub(super) fn draw_ranges(&self, area: &Canvas<'_>, bounds: Bounds, xs: &[i32]) {
        let edge = |position: usize| match position {
            0 => bounds.left,
            _ if position == xs.len() => bounds.right,
            _ => xs[position - 1].midpoint(xs[position]),
        };
        for range in &self.ranges {
            let left = edge(*range.positions.start());
            let right = edge(range.positions.end() + 1);
            range.draw(area, Bounds { left, right: right - scaled(1), ..bounds });
        }
    }
}

impl StripRange {
    fn draw(&self, area: &Canvas<'_>, bounds: Bounds) {
        let Bounds { left, top, right, bottom } = bounds;
        match &self.shading {
            Shading::Leaders(styles) if styles.len() == 1 => {
                fill_rectangle(area, bounds, colour_of(styles[0]), 0.45);
            }
            Shading::Leaders(styles) => {
                fill_rectangle(area, bounds, PALE, if styles.is_empty() { 0.08 } else { 0.25 });
            }
            Shading::Met => fill_rectangle(area, bounds, colour_of(SUCCESS_STYLE), 0.3),
            Shading::Missed => fill_rectangle(area, bounds, colour_of(HARM_STYLE), 0.1),
            Shading::Borderline => {
                let outline =
                    [(left, top), (right, top), (right, bottom), (left, bottom), (left, top)];
                draw_line(area, &outline, colour_of(SUCCESS_STYLE), 1.0);
            }
        }
        let centre = (left.midpoint(right), bounds.middle());
        match (
            self.texts.iter().find(|text| scaled(text_width(text, 12) + 4) <= bounds.width()),
            &self.shading,
        ) {
            (Some(text), _) => {
                draw_text(area, text, centre, &text_style(12, INK, HPos::Center, VPos::Center));
            }
            // The markers name the leaders, as in the legend.
            (None, Shading::Leaders(styles))
                if scaled(12) * styles.len() as i32 <= bounds.width() =>
            {
                let first = centre.0 - scaled(6) * (styles.len() as i32 - 1);
                for (index, &style) in (0..).zip(styles) {
                    draw_marker(area, style, (first + scaled(12) * index, centre.1));
                }
            }
            (None, _) => {}
        }
    }
}
