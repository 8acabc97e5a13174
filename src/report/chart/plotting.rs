//! Utilities for the figures drawn with the `plotters` crate: colours, text and line styles, and
//! the enclosing SVG document.
//!
//! Lengths are in the drawing units of a [`Size`] (pixels, on a screen) unless they are said to be
//! in canvas units, which are `SCALE` times finer.

use std::fmt::Write as _;
use std::ops::Range;

use plotters::coord::Shift;
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, Pos, VPos};

use super::palette::{self, DARK_SCREEN, SERIES};
use super::size::Size;
use crate::report::format;

/// The smallest legible width of a figure, in pixels. Narrower viewports scroll.
const MIN_WIDTH: u32 = 560;

/// The plotters drawing area, backed by an SVG string.
pub(crate) type Canvas<'a> = DrawingArea<SVGBackend<'a>, Shift>;

/// Canvas units per drawing unit. Plotters only has integer coordinates, so figures are drawn
/// enlarged.
const SCALE: u32 = 10;

/// The foreground colour, for text and for lines that carry data.
pub(crate) const INK: RGBColor = rgb(palette::INK.light);
/// The colour of secondary text.
pub(crate) const PALE: RGBColor = rgb(palette::PALE.light);
/// The colour of grid lines.
pub(in crate::report) const GRID: RGBColor = rgb(palette::GRID.light);

/// The colours of the data series ([`SERIES`]) on a light background.
pub(in crate::report) const SERIES_COLOURS: [RGBColor; SERIES.len()] = {
    let mut colours = [INK; SERIES.len()];
    let mut index = 0;
    while index < SERIES.len() {
        colours[index] = rgb(SERIES[index].light);
        index += 1;
    }
    colours
};

const fn rgb(value: u32) -> RGBColor {
    let [_, red, green, blue] = value.to_be_bytes();
    RGBColor(red, green, blue)
}

/// The `expect` message for drawing operations, which write to a `String` and so cannot fail.
pub(in crate::report) const DRAWING_CANNOT_FAIL: &str = "writing to a String cannot fail";

/// Calls `draw` on a canvas of the given `size` and returns the SVG document, with `alt_text` as
/// its text alternative.
pub(in crate::report) fn render_svg(
    alt_text: &str,
    size: Size,
    draw: impl FnOnce(&Canvas<'_>),
) -> String {
    let [width, height] = size.units;
    let mut svg = String::new();
    {
        let backend = SVGBackend::with_string(&mut svg, (width * SCALE, height * SCALE));
        let area = backend.into_drawing_area();
        draw(&area);
        area.present().expect(DRAWING_CANNOT_FAIL);
    }
    // Drop the opening tag that plotters wrote. The one written below adds a text alternative and a
    // style sheet, neither of which plotters supports.
    let body = svg.split_once('>').map_or("", |(_, body)| body);
    // Plotters writes literal colours, so the dark theme selects elements by their light colour.
    let mut dark_css = String::new();
    for colour in
        [palette::BACKGROUND, palette::INK, palette::PALE, palette::GRID].iter().chain(&SERIES)
    {
        let Some(dark) = colour.dark else { continue };
        let [light, dark] = [colour.light, dark].map(|value| format!("#{value:06X}"));
        let _ = write!(
            dark_css,
            "[fill=\"{light}\"]{{fill:{dark}}}[stroke=\"{light}\"]{{stroke:{dark}}}"
        );
    }
    // A figure for print must not shrink.
    let lengths = size.units.map(|length| size.format_length(length.into()));
    let min_width = match size.mm_per_unit {
        Some(_) => lengths[0].clone(),
        None if size.is_narrow() => "0".to_owned(),
        None => format!("{MIN_WIDTH}px"),
    };
    let [svg_width, svg_height] = lengths;
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {} {}\" width=\"{svg_width}\" \
         height=\"{svg_height}\" role=\"img\" class=\"figure\" \
         style=\"min-width:{min_width}\">\n<title>{}</title>\n<style>.figure \
         text{{font-family:ui-sans-serif,system-ui,'DejaVu Sans',sans-serif}}\
         {DARK_SCREEN}{{{dark_css}}}</style><rect width=\"100%\" height=\"100%\" fill=\"#FFFFFF\"/>{body}",
        width * SCALE,
        height * SCALE,
        format::escape_xml(alt_text),
    )
}

/// Converts a length from drawing units to canvas units.
pub(crate) const fn scaled(length: i32) -> i32 {
    length * SCALE as i32
}

/// A rectangle in canvas units.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Bounds {
    pub(crate) left: i32,
    pub(crate) top: i32,
    pub(crate) right: i32,
    pub(crate) bottom: i32,
}

impl Bounds {
    /// Creates a rectangle from its top left corner and its size, both in drawing units.
    pub(in crate::report) const fn at([x, y]: [i32; 2], [width, height]: [i32; 2]) -> Self {
        Self {
            left: scaled(x),
            top: scaled(y),
            right: scaled(x + width),
            bottom: scaled(y + height),
        }
    }

    pub(crate) const fn width(self) -> i32 {
        self.right - self.left
    }

    pub(crate) const fn height(self) -> i32 {
        self.bottom - self.top
    }

    /// Returns the y coordinate of the centre.
    pub(crate) const fn middle(self) -> i32 {
        self.top.midpoint(self.bottom)
    }
}

/// Returns the chunk size that divides `count` items most evenly into the fewest chunks of at most
/// `limit` items. It is at least 1.
pub(in crate::report) fn even_chunk_size(count: usize, limit: usize) -> usize {
    let count = count.max(1);
    count.div_ceil(count.div_ceil(limit.max(1)))
}

/// Divides items of these `heights` among the fewest figures of `size`, each of which also needs
/// `margins`. Returns the indices of each figure's items.
pub(in crate::report) fn pack_into_parts(
    heights: &[i32],
    margins: i32,
    size: Size,
) -> Vec<Range<usize>> {
    let mut parts: Vec<Range<usize>> = Vec::new();
    let mut used = 0;
    for (index, height) in heights.iter().enumerate() {
        used += height;
        match parts.last_mut() {
            Some(part) if size.allows(margins + used) => part.end += 1,
            _ => {
                parts.push(index..index + 1);
                used = *height;
            }
        }
    }
    parts
}

/// Returns a text style with the font size `size` and the given alignment.
pub(crate) fn text_style<'a>(
    size: u32,
    colour: RGBColor,
    horizontal: HPos,
    vertical: VPos,
) -> TextStyle<'a> {
    // Plotters divides font sizes by 1.24, so compensate.
    ("sans-serif", f64::from(size * SCALE) * 1.24)
        .into_font()
        .color(&colour)
        .pos(Pos::new(horizontal, vertical))
}

/// Returns the style of bold text of the usual size, centred vertically.
pub(crate) fn bold_style<'a>(horizontal: HPos) -> TextStyle<'a> {
    let plain = text_style(12, INK, horizontal, VPos::Center);
    TextStyle { font: plain.font.style(FontStyle::Bold), ..plain }
}

/// Returns a stroke style of the given `colour` and `width`.
pub(in crate::report) fn line_style(colour: RGBColor, width: f64) -> ShapeStyle {
    colour.stroke_width((width * f64::from(SCALE)) as u32)
}

/// Returns a translucent fill style.
pub(in crate::report) fn fill_style(colour: RGBColor, opacity: f64) -> ShapeStyle {
    colour.mix(opacity).filled()
}

/// Estimates an upper bound on the width of `label` at font size `size`, allowing 0.6 times the
/// font size per column.
pub(crate) fn text_width(label: &str, size: u32) -> i32 {
    (format::display_width(label) as u32 * size * 6 / 10) as i32
}

/// Wraps `text` into lines that fit into `width` at font size `size`. An empty text has no lines.
pub(in crate::report) fn wrap_to_width(text: &str, width: i32, size: u32) -> Vec<String> {
    if text.is_empty() {
        return Vec::new();
    }
    // Invert the estimate of `text_width` to get the characters per line.
    format::wrap(text, ((width * 10 + 9) / (size as i32 * 6)).max(1) as usize)
}

/// Text in the [`bold_style`] is as wide as plain text of this size.
const BOLD_EQUIVALENT_SIZE: u32 = 14;

pub(crate) fn bold_width(label: &str) -> i32 {
    text_width(label, BOLD_EQUIVALENT_SIZE)
}

pub(in crate::report) fn wrap_bold(text: &str, width: i32) -> Vec<String> {
    wrap_to_width(text, width, BOLD_EQUIVALENT_SIZE)
}

/// The distance between consecutive lines of text, in drawing units.
pub(in crate::report) const LINE_HEIGHT: i32 = 14;

pub(in crate::report) const fn lines_height(lines: &[String]) -> i32 {
    lines.len() as i32 * LINE_HEIGHT
}

pub(in crate::report) fn lines_width(lines: &[String]) -> i32 {
    lines.iter().map(|line| text_width(line, 12)).max().unwrap_or(0)
}

/// Draws `text`, unless it is empty, at a `position` in canvas units.
pub(crate) fn draw_text(
    area: &Canvas<'_>,
    text: &str,
    position: (i32, i32),
    style: &TextStyle<'_>,
) {
    if !text.is_empty() {
        area.draw(&Text::new(format::sanitise_xml(text), position, style))
            .expect(DRAWING_CANNOT_FAIL);
    }
}

/// Draws `lines` of text, the first at `(x, y)` in canvas units.
pub(in crate::report) fn draw_text_lines(
    area: &Canvas<'_>,
    lines: &[String],
    (x, y): (i32, i32),
    style: &TextStyle<'_>,
) {
    for (index, line) in (0..).zip(lines) {
        draw_text(area, line, (x, y + scaled(index * LINE_HEIGHT)), style);
    }
}

pub(in crate::report) fn draw_line(
    area: &Canvas<'_>,
    points: &[(i32, i32)],
    colour: RGBColor,
    width: f64,
) {
    area.draw(&PathElement::new(points, line_style(colour, width))).expect(DRAWING_CANNOT_FAIL);
}

pub(crate) fn fill_rectangle(area: &Canvas<'_>, bounds: Bounds, colour: RGBColor, opacity: f64) {
    if bounds.width() > 0 {
        let corners = [(bounds.left, bounds.top), (bounds.right, bounds.bottom)];
        area.draw(&Rectangle::new(corners, fill_style(colour, opacity)))
            .expect(DRAWING_CANNOT_FAIL);
    }
}

/// Draws a horizontal confidence interval, unless it is too short to read. Positions are in canvas units.
pub(crate) fn draw_whisker(area: &Canvas<'_>, [from, to]: [i32; 2], y: i32) {
    if to - from >= scaled(2) {
        draw_line(area, &[(from, y), (to, y)], INK, 1.0);
        for x in [from, to] {
            draw_line(area, &[(x, y - scaled(3)), (x, y + scaled(3))], INK, 1.0);
        }
    }
}

/// Draws a legend entry at a position in canvas units, and returns the x of the next entry.
pub(crate) fn draw_swatch(
    area: &Canvas<'_>,
    colour: RGBColor,
    label: &str,
    (x, y): (i32, i32),
) -> i32 {
    let square =
        Bounds { left: x, right: x + scaled(8), top: y - scaled(4), bottom: y + scaled(4) };
    fill_rectangle(area, square, colour, 1.0);
    draw_text(area, label, (x + scaled(12), y), &text_style(12, PALE, HPos::Left, VPos::Center));
    x + scaled(18 + text_width(label, 12))
}

/// Draws an x axis below `plot`, with `ticks` as positions and labels. Labels extend at most `overhang`
/// beyond its ends. A label that would overlap the previous one is omitted.
pub(in crate::report) fn draw_x_axis(
    area: &Canvas<'_>,
    plot: Bounds,
    overhang: i32,
    ticks: Vec<(i32, String)>,
) {
    let y = plot.bottom;
    draw_line(area, &[(plot.left, y), (plot.right, y)], PALE, 1.0);
    let mut occupied_until = i32::MIN;
    for (x, label) in ticks {
        draw_line(area, &[(x, y), (x, y + scaled(4))], PALE, 1.0);
        let half_width = scaled(text_width(&label, 12)) / 2;
        let inset = half_width - scaled(overhang - 1);
        let centre = x.max(plot.left + inset).min(plot.right - inset);
        if centre - half_width >= occupied_until {
            let style = text_style(12, PALE, HPos::Center, VPos::Top);
            draw_text(area, &label, (centre, y + scaled(7)), &style);
            occupied_until = centre + half_width + scaled(4);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn svg_has_alt_text_size_and_dark_theme_colours() {
        let size = Size { units: [100, 50], mm_per_unit: None };
        let svg = render_svg("a < b", size, |area| {
            area.draw(&Rectangle::new([(0, 0), (10, 10)], fill_style(SERIES_COLOURS[2], 0.5)))
                .unwrap();
        });
        assert!(svg.contains("<title>a &lt; b</title>"), "{svg}");
        assert!(svg.contains("viewBox=\"0 0 1000 500\" width=\"100\""), "{svg}");
        // The series colour is blue: #0072B2 in the light theme, and #56B4E9 in the dark one.
        assert!(svg.contains("fill=\"#0072B2\"") && svg.contains("{fill:#56B4E9}"), "{svg}");
    }
}
