//! Decodes data that may be damaged, such as a fax received without error correction.

use super::super::bitmap::Bitmap;
use super::{BitReader, END_OF_BLOCK, EncodingScheme, NextElement};

/// The lines that could be decoded. There may be fewer than expected.
pub(in super::super) struct DecodedLines {
    pub(in super::super) bitmap: Bitmap,
    /// The 0-based indices of the rows that are only approximate.
    pub(in super::super) damaged: Vec<u32>,
}

/// Decodes up to `height` lines that are `width` pixels wide.
pub(in super::super) fn decode_with_recovery(
    bytes: &[u8],
    scheme: EncodingScheme,
    width: u32,
    height: u32,
) -> DecodedLines {
    let reader = BitReader { bytes, position: 0 };
    match scheme {
        EncodingScheme::Mh => decode_delimited(reader, false, width, height),
        EncodingScheme::Mr(_) => decode_delimited(reader, true, width, height),
        EncodingScheme::Mmr | EncodingScheme::CcittRle => {
            decode_undelimited(reader, scheme, width, height)
        }
    }
}

/// Decodes MH, or MR if `has_tag_bits`. After an error, decoding resumes at the next EOL code. A
/// damaged line is replaced by the line above, as fax receivers do (RFC 2306, `CleanFaxData`).
fn decode_delimited(
    mut reader: BitReader,
    has_tag_bits: bool,
    width: u32,
    height: u32,
) -> DecodedLines {
    let mut bitmap = Bitmap::new(width);
    let mut damaged = Vec::new();
    let mut reference = Vec::new();
    // Some programs omit the EOL before the first line. Anything else before the first EOL is
    // noise.
    let mut ahead = reader;
    if let Some(line) = ahead.read_1d_line(width).filter(|line| !line.is_too_long) {
        bitmap.push_changes(&line.changes);
        (reader, reference) = (ahead, line.changes);
    }
    while bitmap.height() < height {
        let above = bitmap.height().checked_sub(1);
        if !reader.skip_eol() {
            if !reader.find_eol() {
                break;
            }
            // A line that seemed complete is damaged if more code words follow it.
            damaged.extend(above.filter(|above| damaged.last() != Some(above)));
        }
        let is_1d = !has_tag_bits || reader.peek(1) == 1;
        reader.position += usize::from(has_tag_bits);
        if reader.is_at_end_of_page(has_tag_bits) {
            break;
        }
        let mut ahead = reader;
        let line = if is_1d {
            ahead.read_1d_line(width)
        } else if above.is_some() && damaged.last() == above.as_ref() {
            // This line is encoded relative to a damaged one.
            None
        } else {
            ahead.read_2d_line(&reference, width)
        };
        match line.filter(|line| !line.is_too_long) {
            Some(line) => (reader, reference) = (ahead, line.changes),
            // Search for the EOL from the start of the line, as a wrong code word may overlap it.
            None => damaged.push(bitmap.height()),
        }
        bitmap.push_changes(&reference);
    }
    DecodedLines { bitmap, damaged }
}

/// Decodes a scheme without EOL codes, in which nothing after an invalid code word can be read.
fn decode_undelimited(
    mut reader: BitReader,
    scheme: EncodingScheme,
    width: u32,
    height: u32,
) -> DecodedLines {
    let mut bitmap = Bitmap::new(width);
    let mut damaged = Vec::new();
    let mut reference = Vec::new();
    while bitmap.height() < height {
        let line = match reader.start_line(scheme, false) {
            Some(NextElement::Line { is_1d: true }) => reader.read_1d_line(width),
            Some(NextElement::Line { is_1d: false }) => reader.read_2d_line(&reference, width),
            Some(NextElement::End) | None => None,
        };
        let Some(line) = line else { break };
        if line.is_too_long {
            damaged.push(bitmap.height());
        }
        bitmap.push_changes(&line.changes);
        reference = line.changes;
    }
    // A line that is too long may mean that the decoder has lost its place. Trust the later lines
    // only if the data ends with the last of them.
    let is_in_step =
        bitmap.height() == height && (reader.peek(24) == END_OF_BLOCK || reader.is_exhausted());
    if let Some(&first) = damaged.first().filter(|_| !is_in_step) {
        bitmap.truncate(first);
        damaged.clear();
    }
    DecodedLines { bitmap, damaged }
}

impl BitReader<'_> {
    /// Returns whether only zeros remain.
    fn is_exhausted(&self) -> bool {
        let later_bytes = self.bytes.get(self.position / 8 + 1..).unwrap_or_default();
        self.peek(8) == 0 && later_bytes.iter().all(|&byte| byte == 0)
    }

    /// Skips everything up to and including the next EOL code. Returns whether there was one.
    fn find_eol(&mut self) -> bool {
        while !self.skip_eol() {
            if self.peek(24) == 0 {
                return false;
            }
            // Skip the next 1. `peek(24)` leaves the top 8 bits zero.
            self.position += self.peek(24).leading_zeros() as usize - 8 + 1;
        }
        true
    }

    /// Returns whether the EOL code just read starts the return to control (RTC) or ends the data.
    /// Noise can produce two EOL codes in a row, so this requires all six of the RTC.
    fn is_at_end_of_page(mut self, has_tag_bits: bool) -> bool {
        for _ in 0..5 {
            if !self.skip_eol() {
                return self.is_exhausted();
            }
            self.position += usize::from(has_tag_bits);
        }
        true
    }
}
