//! Generates a test page that shows its job and page number in large type and has about as much
//! text as a business letter.

use super::bitmap::{Bitmap, fill_black};
use super::page::{PageImage, WIDTH};
use crate::models::network::page::Resolution;

/// The height of an A4 page at fine resolution: 297 mm at 7.7 lines per mm.
const HEIGHT: u32 = 2_287;
/// The margin on each side, in pixels.
const MARGIN: u32 = 96;
/// The largest font scale for headings, in pixels per glyph dot.
const HEADING_SCALE: u32 = 16;
/// The font scale for body text, in pixels per glyph dot.
const BODY_SCALE: u32 = 3;
/// The horizontal distance between characters and the vertical distance between lines of text, in
/// glyph dots.
const PITCH: (u32, u32) = (6, 12);

/// Generates a page labelled with `job`, the number of the fax, and the 1-based page number `page`.
pub(crate) fn sample_page(job: u64, page: u32) -> PageImage {
    let mut rows = vec![vec![0; WIDTH as usize / 8]; HEIGHT as usize];
    let mut top = MARGIN;
    for text in [format!("JOB {job}"), format!("PAGE {page}")] {
        let scale = HEADING_SCALE.min((WIDTH - 2 * MARGIN) / (PITCH.0 * text.len() as u32));
        draw_text(&mut rows, top, scale, &text);
        top += PITCH.1 * scale;
    }
    for line in 1.. {
        if top + PITCH.1 * BODY_SCALE > HEIGHT - MARGIN {
            break;
        }
        let text = format!("JOB {job} PAGE {page} LINE {line}   ");
        let chars_per_line = (WIDTH - 2 * MARGIN) / (PITCH.0 * BODY_SCALE);
        // Every fifth line is short, like the last line of a paragraph.
        let char_count = if line % 5 == 0 { chars_per_line / 2 } else { chars_per_line };
        let text: String = text.chars().cycle().take(char_count as usize).collect();
        draw_text(&mut rows, top, BODY_SCALE, &text);
        top += PITCH.1 * BODY_SCALE;
    }
    let mut bitmap = Bitmap::new(WIDTH);
    for row in &rows {
        bitmap.push_row(row);
    }
    PageImage::new(bitmap, Resolution::Fine)
}

/// Draws a line of text starting at row `top`, with `scale` pixels per glyph dot.
fn draw_text(rows: &mut [Vec<u8>], top: u32, scale: u32, text: &str) {
    for (letter, left) in text.chars().zip((MARGIN..).step_by((PITCH.0 * scale) as usize)) {
        let glyph = GLYPHS
            .iter()
            .find(|(character, _)| *character == letter)
            .map_or([0; 7], |(_, dots)| *dots);
        for (glyph_row, dot_top) in glyph.into_iter().zip((top..).step_by(scale as usize)) {
            for column in (0..5).filter(|column| glyph_row & 0b1_0000 >> column != 0) {
                for row in &mut rows[dot_top as usize..(dot_top + scale) as usize] {
                    fill_black(row, left + column * scale, left + (column + 1) * scale);
                }
            }
        }
    }
}

/// A font 5 dots wide and 7 high, with one bit pattern for each row from top to bottom. Characters
/// that are not listed are blank.
const GLYPHS: [(char, [u8; 7]); 20] = [
    ('0', [0b01110, 0b10001, 0b10011, 0b10101, 0b11001, 0b10001, 0b01110]),
    ('1', [0b00100, 0b01100, 0b00100, 0b00100, 0b00100, 0b00100, 0b01110]),
    ('2', [0b01110, 0b10001, 0b00001, 0b00010, 0b00100, 0b01000, 0b11111]),
    ('3', [0b11111, 0b00010, 0b00100, 0b00010, 0b00001, 0b10001, 0b01110]),
    ('4', [0b00010, 0b00110, 0b01010, 0b10010, 0b11111, 0b00010, 0b00010]),
    ('5', [0b11111, 0b10000, 0b11110, 0b00001, 0b00001, 0b10001, 0b01110]),
    ('6', [0b00110, 0b01000, 0b10000, 0b11110, 0b10001, 0b10001, 0b01110]),
    ('7', [0b11111, 0b00001, 0b00010, 0b00100, 0b01000, 0b01000, 0b01000]),
    ('8', [0b01110, 0b10001, 0b10001, 0b01110, 0b10001, 0b10001, 0b01110]),
    ('9', [0b01110, 0b10001, 0b10001, 0b01111, 0b00001, 0b00010, 0b01100]),
    ('A', [0b01110, 0b10001, 0b10001, 0b11111, 0b10001, 0b10001, 0b10001]),
    ('B', [0b11110, 0b10001, 0b10001, 0b11110, 0b10001, 0b10001, 0b11110]),
    ('E', [0b11111, 0b10000, 0b10000, 0b11110, 0b10000, 0b10000, 0b11111]),
    ('G', [0b01110, 0b10001, 0b10000, 0b10111, 0b10001, 0b10001, 0b01111]),
    ('I', [0b01110, 0b00100, 0b00100, 0b00100, 0b00100, 0b00100, 0b01110]),
    ('J', [0b00111, 0b00010, 0b00010, 0b00010, 0b00010, 0b10010, 0b01100]),
    ('L', [0b10000, 0b10000, 0b10000, 0b10000, 0b10000, 0b10000, 0b11111]),
    ('N', [0b10001, 0b11001, 0b10101, 0b10011, 0b10001, 0b10001, 0b10001]),
    ('O', [0b01110, 0b10001, 0b10001, 0b10001, 0b10001, 0b10001, 0b01110]),
    ('P', [0b11110, 0b10001, 0b10001, 0b11110, 0b10000, 0b10000, 0b10000]),
];
