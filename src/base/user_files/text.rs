//! Turns the bytes of a file into text. A byte order mark selects UTF-8 or UTF-16, and a file without
//! one is UTF-8.

use std::char::REPLACEMENT_CHARACTER;

use encoding_rs::UTF_8;

/// The first place at which a file cannot be decoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {problem}")]
pub(crate) struct EncodingError {
    /// The line, from 1.
    pub(crate) line: usize,
    /// The column in characters, from 1.
    pub(crate) column: usize,
    pub(crate) problem: EncodingProblem,
}

/// The reason why a file cannot be decoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum EncodingProblem {
    #[error("invalid UTF-8, possibly Latin-1 or Windows-1252; save the file as UTF-8")]
    InvalidUtf8,
    #[error("invalid UTF-16; save the file as UTF-8")]
    InvalidUtf16,
    #[error("this looks like UTF-16 without a byte order mark; save the file as UTF-8")]
    UnmarkedUtf16,
}

/// Returns the text of a file, without its byte order mark.
pub(crate) fn decode(bytes: &[u8]) -> Result<String, EncodingError> {
    match decode_lossy(bytes) {
        (text, None) => Ok(text),
        (_, Some(error)) => Err(error),
    }
}

/// Like [`decode`], but also returns the text if there is an error. It then has U+FFFD in place of the
/// undecodable bytes.
pub(crate) fn decode_lossy(bytes: &[u8]) -> (String, Option<EncodingError>) {
    let (text, encoding, has_errors) = UTF_8.decode(bytes);
    // Classic Mac OS ends lines with CR alone.
    let text = if text.contains('\n') { text.into_owned() } else { text.replace('\r', "\n") };
    // ASCII in UTF-16 is valid UTF-8, and would fail later with a misleading message.
    if matches!(bytes, [1..=0x7f, 0, 1..=0x7f, 0, ..] | [0, 1..=0x7f, 0, 1..=0x7f, ..]) {
        let problem = EncodingProblem::UnmarkedUtf16;
        return (text, Some(EncodingError { line: 1, column: 1, problem }));
    }
    if !has_errors {
        return (text, None);
    }
    let before = text.split(REPLACEMENT_CHARACTER).next().unwrap_or_default();
    let line = before.split('\n').count();
    let column = before.chars().rev().take_while(|character| *character != '\n').count() + 1;
    let problem = if encoding == UTF_8 {
        EncodingProblem::InvalidUtf8
    } else {
        EncodingProblem::InvalidUtf16
    };
    (text, Some(EncodingError { line, column, problem }))
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "a = 1\nBüro 🖷\n";

    fn utf16(text: &str, to_bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(to_bytes).collect()
    }

    #[test]
    fn byte_order_mark_selects_the_encoding() {
        let marked = format!("\u{feff}{TEXT}");
        for bytes in [
            TEXT.as_bytes().to_vec(),
            marked.as_bytes().to_vec(),
            utf16(&marked, u16::to_le_bytes),
            utf16(&marked, u16::to_be_bytes),
        ] {
            assert_eq!(decode(&bytes).as_deref(), Ok(TEXT));
        }
    }

    #[test]
    fn error_names_the_place_and_the_cause() {
        for (bytes, line, column, problem) in [
            (b"a\n\xc3\xa4\xfc".to_vec(), 2, 2, EncodingProblem::InvalidUtf8),
            (b"a\rb\r\xfc".to_vec(), 3, 1, EncodingProblem::InvalidUtf8),
            (b"\xff\xfea\0\n\0b".to_vec(), 2, 1, EncodingProblem::InvalidUtf16),
            (utf16(TEXT, u16::to_le_bytes), 1, 1, EncodingProblem::UnmarkedUtf16),
            (utf16(TEXT, u16::to_be_bytes), 1, 1, EncodingProblem::UnmarkedUtf16),
        ] {
            assert_eq!(decode(&bytes), Err(EncodingError { line, column, problem }));
        }
    }
}
