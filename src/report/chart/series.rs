//! The styles of data series. Each has its own colour, dashes and marker, so that it can be told from
//! the others in greyscale.

use plotters::element::DashedPathElement;
use plotters::prelude::*;

use super::plotting::{
    Canvas, DRAWING_CANNOT_FAIL, INK, SERIES_COLOURS, draw_line, line_style, scaled,
};

/// The style that is reserved for the idealised reference policy.
pub(in crate::report) const REFERENCE_STYLE: usize = SERIES_COLOURS.len() - 1;

// The styles whose colours also have a meaning of their own.
pub(in crate::report) const BASELINE_STYLE: usize = 0;
pub(in crate::report) const PEER_STYLE: usize = 1;
pub(in crate::report) const OWN_STYLE: usize = 2;
pub(in crate::report) const OTHER_STYLE: usize = 3;
pub(crate) const HARM_STYLE: usize = 4;
pub(crate) const NEUTRAL_STYLE: usize = 5;
pub(crate) const SUCCESS_STYLE: usize = 6;

/// The lengths of dashes and gaps. A curve shows through the gaps of one that coincides with it.
const DASHES: [Option<[i32; 2]>; SERIES_COLOURS.len()] =
    [None, Some([13, 3]), Some([6, 4]), Some([3, 5]), Some([9, 7]), None, Some([2, 3])];

/// The corners of each marker: circle, square, upward and downward triangle, wide and tall bar, diamond.
const MARKERS: [&[(i32, i32)]; SERIES_COLOURS.len()] = [
    &[],
    &[(-4, -4), (4, -4), (4, 4), (-4, 4)],
    &[(0, -6), (5, 3), (-5, 3)],
    &[(0, 6), (5, -3), (-5, -3)],
    &[(-6, -2), (6, -2), (6, 2), (-6, 2)],
    &[(-2, -6), (2, -6), (2, 6), (-2, 6)],
    &[(0, -5), (5, 0), (0, 5), (-5, 0)],
];

/// Returns the style of the series at this `position` among those that are no reference.
pub(in crate::report) const fn nth_style(position: usize) -> usize {
    if position < REFERENCE_STYLE { position } else { position + 1 }
}

pub(crate) const fn colour_of(style: usize) -> RGBColor {
    SERIES_COLOURS[style % SERIES_COLOURS.len()]
}

/// Returns the index of a style's dashes or marker. Each time that the colours repeat, it moves on by
/// `shift`, so that the combination is new.
const fn pattern_index(style: usize, shift: usize) -> usize {
    (style + style / SERIES_COLOURS.len() * shift) % SERIES_COLOURS.len()
}

pub(in crate::report) fn draw_curve(area: &Canvas<'_>, style: usize, points: Vec<(i32, i32)>) {
    let line = line_style(colour_of(style), 1.5);
    match DASHES[pattern_index(style, 2)] {
        None => area.draw(&PathElement::new(points, line)),
        Some([dash, gap]) => {
            area.draw(&DashedPathElement::new(points, scaled(dash), scaled(gap), line))
        }
    }
    .expect(DRAWING_CANNOT_FAIL);
}

/// Draws a hollow marker, through which one at the same point stays visible.
pub(in crate::report) fn draw_marker(area: &Canvas<'_>, style: usize, (x, y): (i32, i32)) {
    let corners = MARKERS[pattern_index(style, 1)];
    let colour = colour_of(style);
    if corners.is_empty() {
        return area
            .draw(&Circle::new((x, y), scaled(3), line_style(colour, 1.4)))
            .expect(DRAWING_CANNOT_FAIL);
    }
    // The first side is drawn twice, which closes its corner.
    let outline: Vec<_> = corners
        .iter()
        .chain(&corners[..2])
        .map(|&(right, down)| (x + scaled(right), y + scaled(down)))
        .collect();
    draw_line(area, &outline, colour, 1.4);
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
