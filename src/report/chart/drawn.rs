//! What figures share that plotters draws: colours, texts, lines, and a picture around them.

use std::fmt::Write as _;

use plotters::coord::Shift;
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, Pos, VPos};

use super::palette::{self, SERIES};
use super::size::Size;
use crate::report::words;

/// A picture that is made smaller than this can't be read any more; who has less room scrolls.
const NARROWEST: u32 = 560;

/// What is drawn on.
pub(in crate::report) type Area<'a> = DrawingArea<SVGBackend<'a>, Shift>;

/// Units of a drawing for each unit of its size: plotters knows whole numbers only.
const FINE: u32 = 10;

/// Text, lines that are read, and what is black otherwise.
pub(in crate::report) const INK: RGBColor = rgb(palette::INK.light);
/// Text that matters less.
pub(in crate::report) const PALE: RGBColor = rgb(palette::PALE.light);
/// Lines of a grid.
pub(in crate::report) const GRID: RGBColor = rgb(palette::GRID.light);

/// The colours of [`SERIES`] on a light background.
pub(in crate::report) const COLOURS: [RGBColor; SERIES.len()] = {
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

/// What is drawn never fails to be written: it is written into a text.
pub(in crate::report) const INTO_A_TEXT: &str = "a text takes all";

/// A picture of this size, with the text that stands for it.
pub(in crate::report) fn picture_of(
    text: &str,
    size: Size,
    draw: impl FnOnce(&Area<'_>),
) -> String {
    let [width, height] = size.units;
    let mut drawn = String::new();
    {
        let backend = SVGBackend::with_string(&mut drawn, (width * FINE, height * FINE));
        let area = backend.into_drawing_area();
        draw(&area);
        area.present().expect(INTO_A_TEXT);
    }
    // The head is ours: plotters knows neither texts that stand for pictures nor styles.
    let body = drawn.split_once('>').map_or("", |(_, body)| body);
    let mut dark = String::new();
    for colour in [palette::INK, palette::PALE, palette::GRID].iter().chain(&SERIES) {
        let Some(other) = colour.dark else { continue };
        let [light, other] = [colour.light, other].map(|value| format!("#{value:06X}"));
        let _ = write!(
            dark,
            "[fill=\"{light}\"]{{fill:{other}}}[stroke=\"{light}\"]{{stroke:{other}}}"
        );
    }
    // On paper it has its size in millimetres, and keeps it.
    let lengths = size.units.map(|length| match size.unit {
        Some(unit) => format!("{:.1}mm", f64::from(length) * unit),
        None => length.to_string(),
    });
    let least = match size.unit {
        Some(_) => lengths[0].clone(),
        None => format!("{}px", width.min(NARROWEST)),
    };
    let [across, down] = lengths;
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {} {}\" width=\"{across}\" \
         height=\"{down}\" role=\"img\" class=\"figure\" \
         style=\"min-width:{least}\">\n<title>{}</title>\n<style>.figure \
         text{{font-family:ui-sans-serif,system-ui,'DejaVu Sans',sans-serif}}@media \
         (prefers-color-scheme:dark){{{dark}}}</style>{body}",
        width * FINE,
        height * FINE,
        words::escaped(text),
    )
}

/// A length in units of the drawing.
pub(in crate::report) const fn fine(length: i32) -> i32 {
    length * FINE as i32
}

/// Text of this size and colour, anchored at this point of it.
pub(in crate::report) fn text<'a>(size: u32, colour: RGBColor, x: HPos, y: VPos) -> TextStyle<'a> {
    // Plotters makes letters smaller by this.
    ("sans-serif", f64::from(size * FINE) * 1.24).into_font().color(&colour).pos(Pos::new(x, y))
}

/// A line of this width.
pub(in crate::report) fn line(colour: RGBColor, width: f64) -> ShapeStyle {
    colour.stroke_width((width * f64::from(FINE)) as u32)
}

/// A face that what lies below shines through.
pub(in crate::report) fn shade(colour: RGBColor, opacity: f64) -> ShapeStyle {
    colour.mix(opacity).filled()
}

/// About how wide a text of this size is, at most.
pub(in crate::report) fn width_of(words: &str, size: u32) -> i32 {
    (words.chars().count() as u32 * size * 6 / 10) as i32
}

/// A text in lines that fit into a width.
pub(in crate::report) fn wrapped(text: &str, width: i32, size: u32) -> Vec<String> {
    // As many characters as `width_of` says.
    words::wrapped(text, ((width * 10 + 9) / (size as i32 * 6)).max(1) as usize)
}

/// From one line of text to the next.
pub(in crate::report) const LINE: i32 = 14;

/// Draws lines of text, the first at a place that is given in units of the drawing.
pub(in crate::report) fn put_lines(
    area: &Area<'_>,
    lines: &[String],
    (x, y): (i32, i32),
    style: &TextStyle<'_>,
) {
    for (number, line) in (0..).zip(lines) {
        area.draw(&Text::new(line.as_str(), (x, y + fine(number * LINE)), style))
            .expect(INTO_A_TEXT);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_colour_has_a_counterpart_on_black() {
        let size = Size { units: [100, 50], unit: None };
        let svg = picture_of("a < b", size, |area| {
            area.draw(&Rectangle::new([(0, 0), (10, 10)], shade(COLOURS[2], 0.5))).unwrap();
        });
        assert!(svg.contains("<title>a &lt; b</title>"), "{svg}");
        assert!(svg.contains("viewBox=\"0 0 1000 500\" width=\"100\""), "{svg}");
        assert!(svg.contains("fill=\"#0072B2\"") && svg.contains("{fill:#56B4E9}"), "{svg}");
    }
}
