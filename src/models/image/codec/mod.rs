//! Encodes and decodes MH, MR and MMR.
//!
//! A scan line is represented by its *changes*: the positions at which its colour changes, starting
//! from white. The names of positions follow T.4 §4.2.1: a0 is the current position, a1 and a2 are
//! the next two changes in the current line, and b1 and b2 are the corresponding changes in the
//! line above.

mod recovery;

pub(super) use recovery::{DecodedLines, decode_with_recovery};

use super::bitmap::{Bitmap, colour_changes};
use super::codes::{self, CodeWord, CodingMode, END_OF_LINE, MAX_CODE_BITS, MAX_CODED_RUN, MODES};

/// A compression scheme for the lines of an image.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum EncodingScheme {
    /// Every line is encoded one-dimensionally and preceded by an end-of-line (EOL) code (T.4
    /// §4.1).
    Mh,
    /// Like MH, but without EOL codes, and each line starts on a byte boundary (TIFF 6.0, section
    /// 10).
    CcittRle,
    /// Every K-th line is encoded one-dimensionally, and the others relative to the line above. The
    /// field is K (T.4 §4.2).
    Mr(u32),
    /// Every line is encoded relative to the line above (T.6).
    Mmr,
}

/// An error in encoded image data. Line numbers start at 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum DecodeError {
    /// The data ends in the given line.
    Truncated(u32),
    /// The given line is invalid.
    InvalidLine(u32),
    /// The image has so many lines that it exceeds the maximum size.
    TooLong,
}

/// End of facsimile block (EOFB): two EOL codes (T.6 §2.4.1.1).
const END_OF_BLOCK: u32 = END_OF_LINE.bits << END_OF_LINE.length | END_OF_LINE.bits;

/// Encodes an image for transmission, including the trailing return to control (RTC) or EOFB.
pub(super) fn encode(bitmap: &Bitmap, scheme: EncodingScheme) -> Vec<u8> {
    let mut writer = encode_lines(bitmap, scheme);
    let eol_count = match scheme {
        EncodingScheme::Mh | EncodingScheme::Mr(_) => 6,
        EncodingScheme::Mmr => 2,
        EncodingScheme::CcittRle => 0,
    };
    for _ in 0..eol_count {
        writer.write_eol(scheme, true);
    }
    writer.bytes
}

/// Encodes the lines of an image without the trailing RTC or EOFB.
pub(super) fn encode_lines(bitmap: &Bitmap, scheme: EncodingScheme) -> BitWriter {
    let mut writer = BitWriter::default();
    let mut reference = Vec::new();
    for (index, row) in (0..).zip(bitmap.rows()) {
        let line = colour_changes(row, bitmap.width());
        let is_1d = match scheme {
            EncodingScheme::Mh | EncodingScheme::CcittRle => true,
            EncodingScheme::Mr(k_factor) => index % k_factor == 0,
            EncodingScheme::Mmr => false,
        };
        match scheme {
            EncodingScheme::Mh | EncodingScheme::Mr(_) => writer.write_eol(scheme, is_1d),
            // Start the line in a new byte.
            EncodingScheme::CcittRle => writer.free_bits = 0,
            EncodingScheme::Mmr => {}
        }
        if is_1d {
            writer.write_1d_line(&line, bitmap.width());
        } else {
            writer.write_2d_line(&reference, &line, bitmap.width());
        }
        reference = line;
    }
    writer
}

/// Decodes an image that is `width` pixels wide. Reads `height` lines if given, and otherwise up to
/// the end-of-page marker. Any damage is an error.
pub(super) fn decode(
    bytes: &[u8],
    scheme: EncodingScheme,
    width: u32,
    height: Option<u32>,
) -> Result<Bitmap, DecodeError> {
    let mut reader = BitReader { bytes, position: 0 };
    let mut bitmap = Bitmap::new(width);
    let mut reference = Vec::new();
    for line_number in 1.. {
        if height.is_some_and(|height| line_number > height) {
            break;
        }
        if !Bitmap::is_valid_size(width, line_number) {
            return Err(DecodeError::TooLong);
        }
        let line = match reader.start_line(scheme, line_number == 1) {
            Some(NextElement::End) => break,
            Some(NextElement::Line { is_1d: true }) => reader.read_1d_line(width),
            Some(NextElement::Line { is_1d: false }) => reader.read_2d_line(&reference, width),
            None => None,
        };
        let Some(DecodedLine { changes: line, is_too_long: false }) = line else {
            let is_truncated = reader.remaining_bits() < MAX_CODE_BITS as usize;
            return Err(if is_truncated {
                DecodeError::Truncated(line_number)
            } else {
                DecodeError::InvalidLine(line_number)
            });
        };
        bitmap.push_changes(&line);
        reference = line;
    }
    match height {
        Some(height) if bitmap.height() < height => {
            Err(DecodeError::Truncated(bitmap.height() + 1))
        }
        _ => Ok(bitmap),
    }
}

/// Writes bits into bytes, most significant bit first.
#[derive(Default)]
pub(super) struct BitWriter {
    pub(super) bytes: Vec<u8>,
    /// Unused bits in the last byte.
    free_bits: u32,
}

impl BitWriter {
    fn write_code(&mut self, CodeWord { bits, length }: CodeWord) {
        let mut remaining = length;
        while remaining > 0 {
            if self.free_bits == 0 {
                self.bytes.push(0);
                self.free_bits = 8;
            }
            let count = remaining.min(self.free_bits);
            remaining -= count;
            self.free_bits -= count;
            let chunk = (bits >> remaining) & ((1 << count) - 1);
            *self.bytes.last_mut().expect("a byte with free bits exists") |=
                (chunk << self.free_bits) as u8;
        }
    }

    /// Writes an EOL code. In MR, a tag bit follows that tells whether the next line is
    /// one-dimensional.
    fn write_eol(&mut self, scheme: EncodingScheme, is_1d: bool) {
        self.write_code(END_OF_LINE);
        if let EncodingScheme::Mr(_) = scheme {
            self.write_code(CodeWord { bits: is_1d.into(), length: 1 });
        }
    }

    /// Writes a run as make-up codes for its multiples of 64 pixels, followed by a terminating
    /// code.
    fn write_run(&mut self, is_black: bool, mut pixels: u32) {
        while pixels >= MAX_CODED_RUN + 64 {
            self.write_code(codes::encode_run(is_black, MAX_CODED_RUN));
            pixels -= MAX_CODED_RUN;
        }
        if pixels >= 64 {
            self.write_code(codes::encode_run(is_black, pixels / 64 * 64));
        }
        self.write_code(codes::encode_run(is_black, pixels % 64));
    }

    fn write_1d_line(&mut self, line: &[u32], width: u32) {
        let mut start = 0;
        let mut is_black = false;
        for &end in line.iter().chain([&width]) {
            self.write_run(is_black, end - start);
            (start, is_black) = (end, !is_black);
        }
    }

    /// Encodes `line` relative to the line above it, `reference` (T.4 §4.2.1.3).
    fn write_2d_line(&mut self, reference: &[u32], line: &[u32], width: u32) {
        let mut reference = ReferenceLine { changes: reference, width, cursor: 0 };
        let change_at = |index: usize| line.get(index).copied().unwrap_or(width);
        // a0 is `None` before the first pixel, and `None` compares as less than any position.
        let mut a0 = None;
        let mut a1_index = 0;
        while a0 < Some(width) {
            // The colour at a0 is black after an odd number of changes.
            let (b1, b2) = reference.find_b1_b2(a0, a1_index % 2 == 1);
            let a1 = change_at(a1_index);
            let a2 = change_at(a1_index + 1);
            let offset = a1 as i32 - b1 as i32;
            let mode = match offset {
                _ if b2 < a1 => CodingMode::Pass,
                -3..=3 => CodingMode::Vertical(offset),
                _ => CodingMode::Horizontal,
            };
            let (_, word) = MODES.iter().find(|it| it.0 == mode).expect("all modes have a word");
            self.write_code(*word);
            match mode {
                CodingMode::Pass => a0 = Some(b2),
                CodingMode::Vertical(_) => (a0, a1_index) = (Some(a1), a1_index + 1),
                CodingMode::Horizontal => {
                    self.write_run(a1_index % 2 == 1, a1 - a0.unwrap_or(0));
                    self.write_run(a1_index % 2 == 0, a2 - a1);
                    (a0, a1_index) = (Some(a2), a1_index + 2);
                }
            }
        }
    }
}

/// A cursor over the reference line: the line above the one being encoded or decoded.
struct ReferenceLine<'a> {
    changes: &'a [u32],
    width: u32,
    /// Index of the first change to the right of a0.
    cursor: usize,
}

impl ReferenceLine<'_> {
    /// Returns the positions b1 and b2. b1 is the first change to the right of `a0` whose new
    /// colour is the opposite of the colour at `a0`, and b2 is the change after b1. `is_black` is
    /// the colour at `a0`, and `a0` is `None` at the start of a line.
    fn find_b1_b2(&mut self, a0: Option<u32>, is_black: bool) -> (u32, u32) {
        let change_at = |index: usize| self.changes.get(index).copied().unwrap_or(self.width);
        while self.cursor < self.changes.len() && Some(change_at(self.cursor)) <= a0 {
            self.cursor += 1;
        }
        let b1_index = self.cursor + usize::from((self.cursor % 2 == 1) != is_black);
        (change_at(b1_index), change_at(b1_index + 1))
    }
}

/// Reads bits from bytes, most significant bit first.
#[derive(Clone, Copy)]
struct BitReader<'a> {
    bytes: &'a [u8],
    /// The number of bits read so far.
    position: usize,
}

/// The next element in the encoded data.
enum NextElement {
    /// A line, encoded either one-dimensionally or relative to the line above.
    Line { is_1d: bool },
    /// The end of the page.
    End,
}

/// A line whose code words are all valid.
struct DecodedLine {
    changes: Vec<u32>,
    /// Whether the last run reached past the right edge and was cut off there.
    is_too_long: bool,
}

impl DecodedLine {
    /// Creates a line whose last run ends at `end`.
    fn new(mut changes: Vec<u32>, end: u32, width: u32) -> Self {
        changes.truncate(changes.partition_point(|&at| at < width));
        Self { changes, is_too_long: end > width }
    }
}

impl BitReader<'_> {
    fn remaining_bits(&self) -> usize {
        (self.bytes.len() * 8).saturating_sub(self.position)
    }

    /// Returns the next `length` bits, at most 24, padded with zeros past the end of the data.
    fn peek(&self, length: u32) -> u32 {
        let byte = |index: usize| self.bytes.get(self.position / 8 + index).copied().unwrap_or(0);
        let bits = u32::from_be_bytes([byte(0), byte(1), byte(2), byte(3)]);
        bits << (self.position % 8) >> (32 - length)
    }

    /// Advances by `length` bits. Returns `None` if that passes the end of the data.
    fn skip(&mut self, length: u32) -> Option<()> {
        self.position += length as usize;
        (self.position <= self.bytes.len() * 8).then_some(())
    }

    /// Consumes the EOL codes or padding before the next line, and returns what follows. Returns
    /// `None` if the data is invalid. `is_first` is true for the first line of the image.
    fn start_line(&mut self, scheme: EncodingScheme, is_first: bool) -> Option<NextElement> {
        let mut is_1d = scheme != EncodingScheme::Mmr;
        match scheme {
            EncodingScheme::CcittRle => self.position = self.position.next_multiple_of(8),
            EncodingScheme::Mmr if self.peek(24) == END_OF_BLOCK => return Some(NextElement::End),
            EncodingScheme::Mmr => {}
            EncodingScheme::Mh | EncodingScheme::Mr(_) => {
                let mut eol_count = 0;
                while self.skip_eol() {
                    eol_count += 1;
                    // Two EOL codes in a row are the start of the RTC, which ends the page.
                    if eol_count == 2 {
                        return Some(NextElement::End);
                    }
                    if let EncodingScheme::Mr(_) = scheme {
                        is_1d = self.peek(1) == 1;
                        self.skip(1)?;
                    }
                }
                // Some programs omit the EOL before the first line.
                if eol_count == 0 && !is_first {
                    return None;
                }
            }
        }
        Some(NextElement::Line { is_1d })
    }

    /// Consumes an EOL code if one is next, including any fill zeros before it (T.4 §4.1.3).
    /// Returns whether there was one.
    fn skip_eol(&mut self) -> bool {
        let mut ahead = *self;
        while ahead.peek(24) == 0 && ahead.remaining_bits() > 0 {
            ahead.position += 24;
        }
        // An EOL is at least 11 zeros and then a 1. `peek(24)` leaves the top 8 bits zero.
        ahead.position += ahead.peek(24).leading_zeros() as usize - 8;
        let is_eol = ahead.remaining_bits() > 0 && ahead.position - self.position >= 11;
        if is_eol {
            self.position = ahead.position + 1;
        }
        is_eol
    }

    /// Reads the code words of one run, and returns its length in pixels.
    fn read_run(&mut self, is_black: bool) -> Option<u32> {
        let mut pixels = 0_u32;
        loop {
            let (run_length, code_length) = codes::decode_run(is_black, self.peek(MAX_CODE_BITS))?;
            self.skip(code_length)?;
            pixels = pixels.checked_add(run_length)?;
            if run_length < 64 {
                return Some(pixels);
            }
        }
    }

    /// Decodes a one-dimensional line into its changes.
    fn read_1d_line(&mut self, width: u32) -> Option<DecodedLine> {
        let mut line = Vec::new();
        let mut at = 0;
        let mut is_black = false;
        while at < width {
            at = self.read_run(is_black)?.checked_add(at)?;
            push_change(&mut line, at);
            is_black = !is_black;
        }
        Some(DecodedLine::new(line, at, width))
    }

    /// Decodes a two-dimensional line into its changes, given those of the line above.
    fn read_2d_line(&mut self, reference: &[u32], width: u32) -> Option<DecodedLine> {
        let mut reference = ReferenceLine { changes: reference, width, cursor: 0 };
        let mut line = Vec::new();
        let mut a0 = None;
        let mut is_black = false;
        while a0 < Some(width) {
            let (b1, b2) = reference.find_b1_b2(a0, is_black);
            // The longest mode code word has 7 bits.
            let bits = self.peek(7);
            let is_next = |word: &CodeWord| bits >> (7 - word.length) == word.bits;
            let (mode, word) = MODES.iter().find(|(_, word)| is_next(word))?;
            self.skip(word.length)?;
            match mode {
                CodingMode::Pass => a0 = Some(b2),
                CodingMode::Vertical(offset) => {
                    let a1 = b1.checked_add_signed(*offset)?;
                    // T.4 requires a1 to lie to the right of a0, but some encoders write empty
                    // runs, and libtiff accepts them.
                    if Some(a1) < a0 {
                        return None;
                    }
                    push_change(&mut line, a1);
                    (a0, is_black) = (Some(a1), !is_black);
                }
                CodingMode::Horizontal => {
                    let a1 = self.read_run(is_black)?.checked_add(a0.unwrap_or(0))?;
                    let a2 = self.read_run(!is_black)?.checked_add(a1)?;
                    push_change(&mut line, a1);
                    push_change(&mut line, a2);
                    a0 = Some(a2);
                }
            }
        }
        Some(DecodedLine::new(line, a0?, width))
    }
}

/// Appends a change to `line`. Two changes at the same position enclose an empty run and cancel
/// out.
fn push_change(line: &mut Vec<u32>, at: u32) {
    if line.pop_if(|last| *last == at).is_none() {
        line.push(at);
    }
}
