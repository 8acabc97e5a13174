//! A page to try things with, which says in large letters of which job it is, and has as much on it as a letter.

use super::bitmap::{Bitmap, blacken};
use super::page::{Page, WIDTH};
use crate::network::page::Resolution;

/// Lines of an A4 page at fine resolution: 297 mm with 7.7 lines each.
const HEIGHT: u32 = 2_287;
/// White pels at each side.
const MARGIN: u32 = 96;
/// The largest and the usual size of letters: how many pels each of their dots has.
const LARGE: u32 = 16;
const SMALL: u32 = 3;
/// Dots from letter to letter, and from line to line.
const PITCH: (u32, u32) = (6, 12);

/// Page `page`, from 1, of a job, with both numbers to be read on it.
pub(crate) fn sample(job: u64, page: u32) -> Page {
    let mut rows = vec![vec![0; WIDTH as usize / 8]; HEIGHT as usize];
    let mut top = MARGIN;
    for text in [format!("JOB {job}"), format!("PAGE {page}")] {
        let dot = LARGE.min((WIDTH - 2 * MARGIN) / (PITCH.0 * text.len() as u32));
        write(&mut rows, top, dot, &text);
        top += PITCH.1 * dot;
    }
    for line in 1.. {
        if top + PITCH.1 * SMALL > HEIGHT - MARGIN {
            break;
        }
        let text = format!("JOB {job} PAGE {page} LINE {line}   ");
        let fit = (WIDTH - 2 * MARGIN) / (PITCH.0 * SMALL);
        // Lines end like those of a paragraph.
        let letters = if line % 5 == 0 { fit / 2 } else { fit };
        let text: String = text.chars().cycle().take(letters as usize).collect();
        write(&mut rows, top, SMALL, &text);
        top += PITCH.1 * SMALL;
    }
    let mut bitmap = Bitmap::new(WIDTH);
    for row in &rows {
        bitmap.push(row);
    }
    Page::new(bitmap, Resolution::Fine)
}

/// Writes a line of text, with `dot` pels for each dot of a letter.
fn write(rows: &mut [Vec<u8>], top: u32, dot: u32, text: &str) {
    for (letter, left) in text.chars().zip((MARGIN..).step_by((PITCH.0 * dot) as usize)) {
        let dots = LETTERS.iter().find(|(own, _)| *own == letter).map_or([0; 7], |(_, dots)| *dots);
        for (dots, top) in dots.into_iter().zip((top..).step_by(dot as usize)) {
            for column in (0..5).filter(|column| dots & 0b1_0000 >> column != 0) {
                for row in &mut rows[top as usize..(top + dot) as usize] {
                    blacken(row, left + column * dot, left + (column + 1) * dot);
                }
            }
        }
    }
}

/// Letters of five by seven dots; all others are blank.
const LETTERS: [(char, [u8; 7]); 20] = [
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
