//! The styles of data series. Each has its own colour, dashes and marker, so that it can be told from
//! the others in greyscale. A style is a number, and the three repeat with different periods.

use plotters::element::DashedPathElement;
use plotters::prelude::*;

use super::plotting::{
    Canvas, DRAWING_CANNOT_FAIL, INK, SERIES_COLOURS, draw_line, line_style, scaled,
};

// The styles whose colours also have a meaning of their own.
pub(in crate::report) const BASELINE_STYLE: usize = 0;
pub(in crate::report) const PEER_STYLE: usize = 1;
pub(in crate::report) const OWN_STYLE: usize = 2;
pub(in crate::report) const OTHER_STYLE: usize = 3;
pub(crate) const HARM_STYLE: usize = 4;
pub(crate) const NEUTRAL_STYLE: usize = 5;
pub(crate) const SUCCESS_STYLE: usize = 6;

/// Styles that are this far apart have the same colour, and differ in their dashes and marker.
pub(super) const COLOUR_COUNT: usize = SERIES_COLOURS.len();

/// The lengths of dashes and gaps. A curve shows through the gaps of one that coincides with it.
const DASHES: [Option<[i32; 2]>; 7] =
    [None, Some([13, 3]), Some([6, 4]), Some([3, 5]), Some([9, 7]), None, Some([2, 3])];

/// The corners of each marker.
const MARKERS: [&[(i32, i32)]; 11] = [
    // A circle, a square, and an upward and a downward triangle.
    &[],
    &[(-4, -4), (4, -4), (4, 4), (-4, 4)],
    &[(0, -6), (5, 3), (-5, 3)],
    &[(0, 6), (5, -3), (-5, -3)],
    // A star, a tall bar and a diamond.
    &[(0, -6), (2, -2), (6, 0), (2, 2), (0, 6), (-2, 2), (-6, 0), (-2, -2)],
    &[(-2, -6), (2, -6), (2, 6), (-2, 6)],
    &[(0, -5), (5, 0), (0, 5), (-5, 0)],
    // An hourglass, a triangle to the right, a wide bar, and a triangle to the left.
    &[(-4, -4), (4, -4), (-4, 4), (4, 4)],
    &[(6, 0), (-3, 5), (-3, -5)],
    &[(-6, -2), (6, -2), (6, 2), (-6, 2)],
    &[(-6, 0), (3, 5), (3, -5)],
];

pub(crate) const fn colour_of(style: usize) -> RGBColor {
    SERIES_COLOURS[style % COLOUR_COUNT]
}

pub(in crate::report) fn draw_curve(area: &Canvas<'_>, style: usize, points: Vec<(i32, i32)>) {
    let line = line_style(colour_of(style), 1.5);
    match DASHES[style % DASHES.len()] {
        None => area.draw(&PathElement::new(points, line)),
        Some([dash, gap]) => {
            area.draw(&DashedPathElement::new(points, scaled(dash), scaled(gap), line))
        }
    }
    .expect(DRAWING_CANNOT_FAIL);
}

/// Draws a hollow marker, through which one at the same point stays visible.
pub(in crate::report) fn draw_marker(area: &Canvas<'_>, style: usize, centre: (i32, i32)) {
    let line = line_style(colour_of(style), 1.4);
    match outline(style, centre) {
        Some(corners) => area.draw(&PathElement::new(corners, line)),
        None => area.draw(&Circle::new(centre, scaled(3), line)),
    }
    .expect(DRAWING_CANNOT_FAIL);
}

pub(in crate::report) fn draw_filled_marker(area: &Canvas<'_>, style: usize, centre: (i32, i32)) {
    let fill = colour_of(style).filled();
    match outline(style, centre) {
        Some(corners) => area.draw(&Polygon::new(corners, fill)),
        None => area.draw(&Circle::new(centre, scaled(4), fill)),
    }
    .expect(DRAWING_CANNOT_FAIL);
}

/// Returns the corners of the marker of `style`, or `None` if it is a circle.
fn outline(style: usize, (x, y): (i32, i32)) -> Option<Vec<(i32, i32)>> {
    let corners = MARKERS[style % MARKERS.len()];
    // The first side is drawn twice, which closes its corner.
    let closed = corners.iter().chain(corners.get(..2)?);
    Some(closed.map(|&(right, down)| (x + scaled(right), y + scaled(down))).collect())
}

/// Draws an asterisk above and to the right of the marker at this position.
pub(in crate::report) fn draw_asterisk(area: &Canvas<'_>, (x, y): (i32, i32)) {
    let x = x + scaled(8);
    let y = y - scaled(6);
    for (dx, dy) in
        [(0, scaled(3)), (scaled(5) / 2, scaled(3) / 2), (scaled(5) / 2, -scaled(3) / 2)]
    {
        draw_line(area, &[(x - dx, y - dy), (x + dx, y + dy)], INK, 1.0);
    }
}

/// Draws the marker of an exact value.
pub(in crate::report) fn draw_cross(area: &Canvas<'_>, (x, y): (i32, i32)) {
    let radius = scaled(6);
    draw_line(area, &[(x - radius, y), (x + radius, y)], INK, 1.2);
    draw_line(area, &[(x, y - radius), (x, y + radius)], INK, 1.2);
}
