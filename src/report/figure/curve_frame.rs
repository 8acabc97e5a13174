//! Draws curves with their confidence bands into the plot area of one panel, and cuts them at the ends of its y axis.

use plotters::prelude::*;

use crate::report::chart::axis::ValueAxis;
use crate::report::chart::plotting::{Bounds, Canvas, DRAWING_CANNOT_FAIL, fill_style, scaled};
use crate::report::chart::series::{colour_of, draw_asterisk, draw_cross, draw_curve, draw_marker};

/// The distance from the ends of the axes to the outermost markers.
pub(super) const INSET: i32 = 7;

/// A curve with its style. Points are in ascending order of x.
#[derive(Clone, Debug, Default)]
pub(super) struct Series {
    pub(super) name: String,
    pub(super) style: usize,
    pub(super) points: Vec<(f64, [f64; 3])>,
    pub(super) exact: Vec<(f64, f64)>,
    /// The x values of the points that have an asterisk.
    pub(super) marked: Vec<f64>,
    /// Whether it does not depend on x, so that only its ends have markers.
    pub(super) is_flat: bool,
    /// The last mean with its unit. May be empty.
    pub(super) last_value: String,
}

/// The plot area of one panel, with its scales.
#[derive(Clone, Copy)]
pub(super) struct Frame {
    pub(super) plot: Bounds,
    pub(super) x: ValueAxis,
    pub(super) y: ValueAxis,
    /// The distance of the first and the last x value from the sides, in canvas units.
    pub(super) side: i32,
}

impl Frame {
    pub(super) fn point(self, x: f64, y: f64) -> (i32, i32) {
        self.at(self.x.position(x), self.y.position(y))
    }

    /// Returns the point at these positions along the axes.
    fn at(self, across: f64, up: f64) -> (i32, i32) {
        let Self { plot, side, .. } = self;
        let inset = scaled(INSET);
        (
            plot.left + side + (across * f64::from(plot.width() - 2 * side)) as i32,
            plot.bottom - inset - (up * f64::from(plot.height() - inset)) as i32,
        )
    }

    pub(super) fn height_of(self, y: f64) -> i32 {
        self.at(0.0, self.y.position(y)).1
    }

    /// Returns the parts of the line through the means of `points` that are within the y axis.
    fn visible_lines(self, points: &[(f64, [f64; 3])]) -> Vec<Vec<(i32, i32)>> {
        let mut lines: Vec<Vec<_>> = Vec::new();
        for pair in points.windows(2) {
            let [[x0, y0], [x1, y1]] = [pair[0], pair[1]]
                .map(|(x, [mean, ..])| [self.x.position(x), self.y.unbounded_position(mean)]);
            if !(y0 - y1).is_finite() || y0.min(y1) > 1.0 || y0.max(y1) < 0.0 {
                continue;
            }
            let [from, to] = [[x0, y0], [x1, y1]].map(|[x, y]| {
                let cut = y.clamp(0.0, 1.0);
                let shift =
                    if (0.0..=1.0).contains(&y) { 0.0 } else { (cut - y) * (x1 - x0) / (y1 - y0) };
                self.at(x + shift, cut)
            });
            match lines.last_mut() {
                Some(line) if line.last() == Some(&from) => line.push(to),
                _ => lines.push(vec![from, to]),
            }
        }
        lines
    }

    /// Returns the outline of the confidence band of `points`, as far as it is within the y axis.
    fn band(self, points: &[(f64, [f64; 3])]) -> Vec<(i32, i32)> {
        const STEPS: i32 = 12;
        let mut edges = [Vec::new(), Vec::new()];
        for (edge, bound) in edges.iter_mut().zip([2, 1]) {
            for pair in points.windows(2) {
                let [from, to] = [pair[0], pair[1]].map(|(x, point)| (x, point[bound]));
                let is_cut = !(self.y.contains(from.1) && self.y.contains(to.1));
                let [[x0, y0], [x1, y1]] = [from, to].map(|(x, y)| {
                    [self.x.position(x), self.y.unbounded_position(y).max(-f64::from(STEPS))]
                });
                for step in (0..=STEPS).step_by(if is_cut { 1 } else { STEPS as usize }) {
                    let share = f64::from(step) / f64::from(STEPS);
                    edge.push(
                        self.at(x0 + share * (x1 - x0), (y0 + share * (y1 - y0)).clamp(0.0, 1.0)),
                    );
                }
            }
            edge.dedup();
        }
        let [upper, lower] = edges;
        upper.into_iter().chain(lower.into_iter().rev()).collect()
    }

    pub(super) fn draw_series(self, area: &Canvas<'_>, series: &[Series]) {
        for Series { style, points, .. } in series {
            area.draw(&Polygon::new(self.band(points), fill_style(colour_of(*style), 0.15)))
                .expect(DRAWING_CANNOT_FAIL);
        }
        for Series { style, points, exact, marked, is_flat, .. } in series {
            for line in self.visible_lines(points) {
                draw_curve(area, *style, line);
            }
            for (index, &(x, [mean, ..])) in points.iter().enumerate() {
                let is_end = index == 0 || index + 1 == points.len();
                if self.y.contains(mean) && (is_end || !is_flat) {
                    draw_marker(area, *style, self.point(x, mean));
                    if marked.contains(&x) {
                        draw_asterisk(area, self.point(x, mean));
                    }
                }
            }
            for &(x, value) in exact.iter().filter(|(_, value)| self.y.contains(*value)) {
                draw_cross(area, self.point(x, value));
            }
        }
    }

    /// Returns whether `curve` passes through `place`.
    pub(super) fn crosses(self, curve: &Series, place: Bounds) -> bool {
        const STEPS: i32 = 20;
        for pair in curve.points.windows(2) {
            let [from, to] = [pair[0], pair[1]].map(|(x, [mean, ..])| self.point(x, mean));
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
}
