//! Loads the text of a log file: plain, gzipped, JSON or a workbook, in UTF-8, UTF-16 or Latin-1, with
//! any style of line ending.

use std::borrow::Cow;
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use flate2::read::MultiGzDecoder;

use super::json;
use super::words::shorten;
use crate::user_files::inputs::{self, InputKind};

/// The maximum size of a log after decompression.
const MAX_BYTES: u64 = 8 << 30;
/// The maximum length of a line. The longest rows of known formats, Cisco's, have about 3 KiB.
pub(crate) const MAX_LINE_BYTES: usize = 64 << 10;
const ZIP_MAGIC: &[u8] = b"PK\x03\x04";
const GZIP_MAGIC: &[u8] = &[0x1f, 0x8b];
/// Magic numbers of unsupported binary formats, each with its error message.
const UNSUPPORTED_FORMATS: [(&[u8], &str); 5] = [
    (b"\xfd7zXZ\0", "the file is compressed with xz; decompress it with `xz -d`"),
    (b"BZh", "the file is compressed with bzip2; decompress it with `bzip2 -d`"),
    (b"\x28\xb5\x2f\xfd", "the file is compressed with zstd; decompress it with `zstd -d`"),
    (ZIP_MAGIC, "the file is a zip archive or a workbook; extract it, or save the sheet as CSV"),
    (b"\xd0\xcf\x11\xe0", "the file is an old or encrypted workbook; save the sheet as CSV"),
];
const BYTE_ORDER_MARK: &[u8] = "\u{feff}".as_bytes();

/// The text of a log, with `\n` line endings. Each line is in either UTF-8 or Latin-1.
pub(crate) struct LogText {
    bytes: Vec<u8>,
    origin: Origin,
}

/// The form that a log had before it became lines of text.
enum Origin {
    Text,
    /// JSON, with the place that each line of the text comes from.
    Json(Vec<json::Place>),
    #[cfg_attr(not(feature = "cli"), expect(dead_code, reason = "workbooks need that feature"))]
    Sheet(Sheet),
}

/// The sheet of a workbook that was read.
pub(crate) struct Sheet {
    /// The name, if the workbook has other sheets with content.
    pub(crate) name: Option<String>,
    /// Whether the workbook's serial day numbers count from 1904.
    pub(crate) counts_from_1904: bool,
}

impl LogText {
    /// Reads the file at `path`, which gives one text, or one for each sheet of calls.
    /// The error is a message for the user.
    pub(crate) fn open(path: &Path) -> Result<Vec<Self>, String> {
        inputs::record(path, InputKind::Data);
        let read = || {
            let mut content = Vec::new();
            File::open(path)?.take(MAX_BYTES + 1).read_to_end(&mut content)?;
            Ok(content)
        };
        let content = read().map_err(|error: io::Error| error.to_string())?;
        Self::decode(content)
    }

    /// Decompresses and normalises a file's content. The error is a message for the user.
    pub(crate) fn decode(mut content: Vec<u8>) -> Result<Vec<Self>, String> {
        if content.starts_with(GZIP_MAGIC) {
            let mut text = Vec::new();
            let mut decoder = MultiGzDecoder::new(&content[..]).take(MAX_BYTES + 1);
            decoder.read_to_end(&mut text).map_err(|error| {
                format!("the gzip file is corrupt ({error}); use an intact copy")
            })?;
            content = text;
        }
        if content.len() as u64 > MAX_BYTES {
            return Err("the file contains more than 8 GiB of text; split it".to_owned());
        }

        #[cfg(feature = "cli")]
        if content.starts_with(ZIP_MAGIC) {
            let mut texts = Vec::new();
            for (text, sheet) in super::workbook::to_csv(&content)? {
                check_line_lengths(text.as_bytes())?;
                texts.push(Self { bytes: text.into_bytes(), origin: Origin::Sheet(sheet) });
            }
            return Ok(texts);
        }
        if let Some((_, message)) =
            UNSUPPORTED_FORMATS.iter().find(|(magic, _)| content.starts_with(magic))
        {
            return Err((*message).to_owned());
        }
        let mut text = Self::plain(content);
        if json::is_json(&text.bytes) {
            let (bytes, places) = json::to_csv(&decode_line(&text.bytes))?;
            text = Self { bytes, origin: Origin::Json(places) };
        }
        check_line_lengths(&text.bytes)?;
        Ok(vec![text])
    }

    /// Normalises the encoding and the line endings of a text file.
    pub(crate) fn plain(mut content: Vec<u8>) -> Self {
        let text = decode_utf16(&content).map(|chars| {
            chars.map(|char| char.unwrap_or(char::REPLACEMENT_CHARACTER)).collect::<String>()
        });
        if let Some(text) = text {
            content = text.into_bytes();
        }
        if content.starts_with(BYTE_ORDER_MARK) {
            content.drain(..BYTE_ORDER_MARK.len());
        }
        if !content.contains(&b'\n') {
            // Classic Mac OS ends lines with CR alone.
            content.iter_mut().filter(|octet| **octet == b'\r').for_each(|octet| *octet = b'\n');
        } else if content.contains(&b'\r') {
            // Windows ends lines with CRLF, which would make the CSV parser miscount lines.
            content.dedup_by(|next, previous| {
                let is_crlf = *previous == b'\r' && *next == b'\n';
                if is_crlf {
                    *previous = b'\n';
                }
                is_crlf
            });
        }
        Self { bytes: content, origin: Origin::Text }
    }

    pub(crate) fn is_json(&self) -> bool {
        matches!(self.origin, Origin::Json(_))
    }

    /// Removes and returns the name of the sheet, for a text that is listed under that name.
    pub(crate) fn take_sheet_name(&mut self) -> Option<String> {
        let Origin::Sheet(sheet) = &mut self.origin else { return None };
        sheet.name.take()
    }

    /// Returns the line in the file that the cell with `index` in `line` of the text comes from. Also
    /// returns its column, unless the file is plain text.
    pub(crate) fn place_of(&self, line: u32, index: usize) -> (u32, Option<u32>) {
        match &self.origin {
            Origin::Text => (line, None),
            Origin::Json(places) => {
                places.get(line as usize - 1).map_or((line, None), |it| (it.0, Some(it.1)))
            }
            Origin::Sheet(_) => (line, Some(index as u32 + 1)),
        }
    }

    /// Returns the name of the sheet that was read, if it is one of several.
    pub(crate) fn chosen_sheet(&self) -> Option<&str> {
        let Origin::Sheet(sheet) = &self.origin else { return None };
        sheet.name.as_deref()
    }

    pub(crate) fn counts_from_1904(&self) -> bool {
        matches!(&self.origin, Origin::Sheet(sheet) if sheet.counts_from_1904)
    }

    /// Returns the non-blank lines with their 1-based line numbers.
    pub(crate) fn lines(&self) -> impl Iterator<Item = (usize, Cow<'_, str>)> {
        let lines = (1..).zip(self.bytes.split(|octet| *octet == b'\n'));
        // A crash can leave a run of NUL bytes in a log.
        let is_blank = |octet: &u8| *octet == 0 || octet.is_ascii_whitespace();
        lines.filter_map(move |(number, line)| {
            let first = line.iter().position(|octet| *octet != 0)?;
            let line = &line[first..];
            let line = line.strip_suffix(b"\r").unwrap_or(line);
            (!line.iter().all(is_blank)).then(|| (number, decode_line(line)))
        })
    }

    /// Returns whether the last line is unterminated, as when a program is still writing it.
    pub(crate) fn is_truncated(&self) -> bool {
        self.bytes.last().is_some_and(|octet| *octet != b'\n')
    }

    /// Returns the whole text as UTF-8.
    pub(crate) fn contents(&self) -> Cow<'_, str> {
        let text: Cow<'_, str> = if let Ok(text) = str::from_utf8(&self.bytes) {
            text.into()
        } else {
            let lines = self.bytes.split_inclusive(|octet| *octet == b'\n').map(decode_line);
            lines.collect::<String>().into()
        };
        if text.contains('\0') { text.replace('\0', "").into() } else { text }
    }
}

/// Returns an error for the first line that is too long, not counting the NUL bytes that a crash
/// can leave.
fn check_line_lengths(content: &[u8]) -> Result<(), String> {
    let is_too_long = |line: &[u8]| {
        line.len() > MAX_LINE_BYTES
            && line.iter().filter(|octet| **octet != 0).nth(MAX_LINE_BYTES).is_some()
    };
    let mut lines = (1_u64..).zip(content.split(|octet| *octet == b'\n'));
    let Some((number, line)) = lines.find(|(_, line)| is_too_long(line)) else { return Ok(()) };
    let cells = line[..MAX_LINE_BYTES].split(|octet| b",;\t|".contains(octet));
    let long_cell = cells.max_by_key(|cell| cell.len()).filter(|cell| cell.len() > 1_000);
    let excerpt = shorten(&decode_line(&long_cell.unwrap_or(line)[..1_000]));
    Err(format!(
        "line {number} is longer than the limit of 64 KiB, at `{excerpt}`; correct or remove it"
    ))
}

/// Decodes UTF-16, yielding an error for each invalid character. Returns `None` unless `octets`
/// start with a UTF-16 byte-order mark or with two ASCII characters in UTF-16.
pub(crate) fn decode_utf16(
    octets: &[u8],
) -> Option<impl Iterator<Item = Result<char, &'static str>>> {
    let (octets, decode_unit): (_, fn([u8; 2]) -> u16) = match octets {
        [0xff, 0xfe, text @ ..] => (text, u16::from_le_bytes),
        [0xfe, 0xff, text @ ..] => (text, u16::from_be_bytes),
        [1..=0x7f, 0, 1..=0x7f, 0, ..] => (octets, u16::from_le_bytes),
        [0, 1..=0x7f, 0, 1..=0x7f, ..] => (octets, u16::from_be_bytes),
        _ => return None,
    };
    let (pairs, odd_byte) = octets.as_chunks();
    let chars = char::decode_utf16(pairs.iter().map(move |pair| decode_unit(*pair)));
    let invalid = "invalid UTF-16 from this point on; save the file as UTF-8";
    let truncated = "the UTF-16 text ends in the middle of a character; save the file as UTF-8";
    let truncation_error = (!odd_byte.is_empty()).then_some(Err(truncated));
    Some(chars.map(move |char| char.map_err(|_| invalid)).chain(truncation_error))
}

/// Decodes `octets` as UTF-8, falling back to Latin-1, which accepts any bytes.
fn decode_line(octets: &[u8]) -> Cow<'_, str> {
    match str::from_utf8(octets) {
        Ok(text) => text.into(),
        Err(_) => octets.iter().map(|&octet| char::from(octet)).collect::<String>().into(),
    }
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use flate2::Compression;
    use flate2::write::GzEncoder;

    use super::*;

    const TEXT: &str = "Höfen\t1\nHäfen\t2\n";

    fn lines(content: &[u8]) -> Vec<(usize, String)> {
        let text = LogText::decode(content.to_vec()).unwrap_or_else(|error| panic!("{error}"));
        text[0].lines().map(|(number, line)| (number, line.into_owned())).collect()
    }

    fn gzip(text: &[u8]) -> Vec<u8> {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
        encoder.write_all(text).unwrap();
        encoder.finish().unwrap()
    }

    #[test]
    fn all_encodings_and_line_endings_give_the_same_lines() {
        let expected = [(1, "Höfen\t1".to_owned()), (2, "Häfen\t2".to_owned())];
        let encode_utf16 = |encode_unit: fn(u16) -> [u8; 2]| {
            TEXT.encode_utf16().flat_map(encode_unit).collect::<Vec<u8>>()
        };
        let utf16_le = encode_utf16(u16::to_le_bytes);
        let latin1: Vec<u8> = TEXT.chars().map(|c| c as u8).collect();
        let with_bom = |bom: &[u8], text: &[u8]| [bom, text].concat();
        for content in [
            TEXT.as_bytes().to_vec(),
            with_bom(BYTE_ORDER_MARK, TEXT.as_bytes()),
            with_bom(&[0xff, 0xfe], &utf16_le),
            with_bom(&[0xfe, 0xff], &encode_utf16(u16::to_be_bytes)),
            TEXT.replace('\n', "\r\n").into_bytes(),
            TEXT.replace('\n', "\r").into_bytes(),
            gzip(TEXT.as_bytes()),
            // Two concatenated gzip members: the first line in Latin-1 (8 bytes, where UTF-8 takes
            // 9), and the second line in UTF-8.
            [gzip(&latin1[..8]), gzip(&TEXT.as_bytes()[9..])].concat(),
            latin1,
        ] {
            assert_eq!(lines(&content), expected, "{content:?}");
        }
        let ascii: Vec<u8> = "a\tb\n".encode_utf16().flat_map(u16::to_le_bytes).collect();
        assert_eq!(lines(&ascii), [(1, "a\tb".to_owned())], "UTF-16 without a byte-order mark");
    }

    #[test]
    fn encoding_is_detected_per_line() {
        let text = LogText::decode(b"H\xc3\xb6fen\nH\xf6fen\n".to_vec())
            .unwrap_or_else(|error| panic!("{error}"));
        assert_eq!(text[0].contents(), "H\u{f6}fen\nH\u{f6}fen\n");
    }

    #[test]
    fn blank_and_nul_lines_are_skipped_but_counted() {
        assert_eq!(lines(b"\n \n\0\0\0a\n\0\0\n"), [(3, "a".to_owned())]);
        assert!(lines(b"").is_empty());
    }

    #[test]
    fn errors_name_unsupported_or_corrupt_formats() {
        let error_for = |content: &[u8]| LogText::decode(content.to_vec()).map(|_| ()).unwrap_err();
        assert!(error_for(b"\xfd7zXZ\0...").contains("`xz -d`"));
        assert!(error_for(b"PK\x03\x04...").contains("as CSV"));
        let compressed = gzip(TEXT.as_bytes());
        assert!(error_for(&compressed[..compressed.len() / 2]).contains("corrupt"));
    }
}
