//! The T.4 and T.6 code tables, shared by the encoder and the decoder.

use std::sync::LazyLock;

/// A code word of `length` bits, right-aligned in `bits`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct CodeWord {
    pub(super) bits: u32,
    pub(super) length: u32,
}

impl CodeWord {
    /// Parses a string of binary digits.
    const fn new(text: &str) -> Self {
        let digits = text.as_bytes();
        let mut bits = 0;
        let mut at = 0;
        while at < digits.len() {
            bits = bits << 1 | (digits[at] == b'1') as u32;
            at += 1;
        }
        Self { bits, length: digits.len() as u32 }
    }
}

/// End of line (T.4 §4.1.2).
pub(super) const END_OF_LINE: CodeWord = CodeWord::new("000000000001");

/// A two-dimensional coding mode, which describes a line relative to the line above (T.4 table 4).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum CodingMode {
    /// A run in the line above ends before the next colour change in the current line.
    Pass,
    /// Two run lengths follow.
    Horizontal,
    /// The next colour change is this many pixels to the right of the one in the line above.
    Vertical(i32),
}

/// All modes, with their code words.
pub(super) const MODES: [(CodingMode, CodeWord); 9] = [
    (CodingMode::Vertical(0), CodeWord::new("1")),
    (CodingMode::Vertical(1), CodeWord::new("011")),
    (CodingMode::Vertical(-1), CodeWord::new("010")),
    (CodingMode::Horizontal, CodeWord::new("001")),
    (CodingMode::Pass, CodeWord::new("0001")),
    (CodingMode::Vertical(2), CodeWord::new("000011")),
    (CodingMode::Vertical(-2), CodeWord::new("000010")),
    (CodingMode::Vertical(3), CodeWord::new("0000011")),
    (CodingMode::Vertical(-3), CodeWord::new("0000010")),
];

/// The longest run with its own code word. Longer runs repeat this word as often as needed.
pub(super) const MAX_CODED_RUN: u32 = 2_560;

/// Returns the code word for a run: a terminating code for up to 63 pixels, or a make-up code for a
/// multiple of 64.
pub(super) fn encode_run(is_black: bool, pixels: u32) -> CodeWord {
    // The index counts through `TERMINATING`, `MAKE_UP` and `LONG_MAKE_UP` as if they were one
    // table.
    let index = if pixels < 64 { pixels } else { 63 + pixels / 64 } as usize;
    let long_start = TERMINATING.len() + MAKE_UP.len();
    let white_and_black =
        match (index.checked_sub(TERMINATING.len()), index.checked_sub(long_start)) {
            (_, Some(index)) => return CodeWord::new(LONG_MAKE_UP[index]),
            (Some(index), _) => MAKE_UP[index],
            _ => TERMINATING[index],
        };
    CodeWord::new(if is_black { white_and_black.1 } else { white_and_black.0 })
}

/// Decodes the code word at the start of `bits`, which holds the next [`MAX_CODE_BITS`] bits of
/// input. Returns the run length and the length of the code word.
pub(super) fn decode_run(is_black: bool, bits: u32) -> Option<(u32, u32)> {
    let (pixels, length) = DECODE_TABLES[usize::from(is_black)][bits as usize];
    (length > 0).then_some((pixels.into(), length.into()))
}

/// The length of the longest run-length code word.
pub(super) const MAX_CODE_BITS: u32 = 13;

/// Decoding tables for white and black, indexed by the next [`MAX_CODE_BITS`] bits. Each entry
/// holds the run length and the length of the code word, which is 0 for an invalid code.
static DECODE_TABLES: LazyLock<[Vec<(u16, u8)>; 2]> = LazyLock::new(|| {
    [false, true].map(|is_black| {
        let mut table = vec![(0, 0); 1 << MAX_CODE_BITS];
        for pixels in (0..64).chain((64..=MAX_CODED_RUN).step_by(64)) {
            let CodeWord { bits, length } = encode_run(is_black, pixels);
            let unused_bits = MAX_CODE_BITS - length;
            let from = bits << unused_bits;
            let to = (bits + 1) << unused_bits;
            table[from as usize..to as usize].fill((pixels as u16, length as u8));
        }
        table
    })
});

/// White and black terminating codes for runs of 0 to 63 pixels (T.4 table 2).
const TERMINATING: [(&str, &str); 64] = [
    ("00110101", "0000110111"),
    ("000111", "010"),
    ("0111", "11"),
    ("1000", "10"),
    ("1011", "011"),
    ("1100", "0011"),
    ("1110", "0010"),
    ("1111", "00011"),
    ("10011", "000101"),
    ("10100", "000100"),
    ("00111", "0000100"),
    ("01000", "0000101"),
    ("001000", "0000111"),
    ("000011", "00000100"),
    ("110100", "00000111"),
    ("110101", "000011000"),
    ("101010", "0000010111"),
    ("101011", "0000011000"),
    ("0100111", "0000001000"),
    ("0001100", "00001100111"),
    ("0001000", "00001101000"),
    ("0010111", "00001101100"),
    ("0000011", "00000110111"),
    ("0000100", "00000101000"),
    ("0101000", "00000010111"),
    ("0101011", "00000011000"),
    ("0010011", "000011001010"),
    ("0100100", "000011001011"),
    ("0011000", "000011001100"),
    ("00000010", "000011001101"),
    ("00000011", "000001101000"),
    ("00011010", "000001101001"),
    ("00011011", "000001101010"),
    ("00010010", "000001101011"),
    ("00010011", "000011010010"),
    ("00010100", "000011010011"),
    ("00010101", "000011010100"),
    ("00010110", "000011010101"),
    ("00010111", "000011010110"),
    ("00101000", "000011010111"),
    ("00101001", "000001101100"),
    ("00101010", "000001101101"),
    ("00101011", "000011011010"),
    ("00101100", "000011011011"),
    ("00101101", "000001010100"),
    ("00000100", "000001010101"),
    ("00000101", "000001010110"),
    ("00001010", "000001010111"),
    ("00001011", "000001100100"),
    ("01010010", "000001100101"),
    ("01010011", "000001010010"),
    ("01010100", "000001010011"),
    ("01010101", "000000100100"),
    ("00100100", "000000110111"),
    ("00100101", "000000111000"),
    ("01011000", "000000100111"),
    ("01011001", "000000101000"),
    ("01011010", "000001011000"),
    ("01011011", "000001011001"),
    ("01001010", "000000101011"),
    ("01001011", "000000101100"),
    ("00110010", "000001011010"),
    ("00110011", "000001100110"),
    ("00110100", "000001100111"),
];

/// White and black make-up codes for runs of 64, 128, ..., 1,728 pixels (T.4 table 3a).
const MAKE_UP: [(&str, &str); 27] = [
    ("11011", "0000001111"),
    ("10010", "000011001000"),
    ("010111", "000011001001"),
    ("0110111", "000001011011"),
    ("00110110", "000000110011"),
    ("00110111", "000000110100"),
    ("01100100", "000000110101"),
    ("01100101", "0000001101100"),
    ("01101000", "0000001101101"),
    ("01100111", "0000001001010"),
    ("011001100", "0000001001011"),
    ("011001101", "0000001001100"),
    ("011010010", "0000001001101"),
    ("011010011", "0000001110010"),
    ("011010100", "0000001110011"),
    ("011010101", "0000001110100"),
    ("011010110", "0000001110101"),
    ("011010111", "0000001110110"),
    ("011011000", "0000001110111"),
    ("011011001", "0000001010010"),
    ("011011010", "0000001010011"),
    ("011011011", "0000001010100"),
    ("010011000", "0000001010101"),
    ("010011001", "0000001011010"),
    ("010011010", "0000001011011"),
    ("011000", "0000001100100"),
    ("010011011", "0000001100101"),
];

/// Make-up codes for runs of 1,792, 1,856, ..., 2,560 pixels of either colour (T.4 table 3b).
const LONG_MAKE_UP: [&str; 13] = [
    "00000001000",
    "00000001100",
    "00000001101",
    "000000010010",
    "000000010011",
    "000000010100",
    "000000010101",
    "000000010110",
    "000000010111",
    "000000011100",
    "000000011101",
    "000000011110",
    "000000011111",
];
