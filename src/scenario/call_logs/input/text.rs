//! Loads the text of a log file: plain, gzipped, JSON or a workbook, with any style of line ending.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use flate2::read::MultiGzDecoder;

use super::json;
use super::words::{shorten, trim_padding};
use crate::base::user_files::inputs;
use crate::base::user_files::text::{EncodingError, EncodingProblem, decode_lossy};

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

/// The text of a log, with `\n` line endings.
pub(crate) struct LogText {
    text: String,
    origin: Origin,
    /// Set if the file has undecodable bytes, for which the text has U+FFFD. A reader must reject the
    /// cells that it needs and that have this character.
    encoding_error: Option<EncodingError>,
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
        inputs::record(path);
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
                check_line_lengths(&text)?;
                texts.push(Self { text, origin: Origin::Sheet(sheet), encoding_error: None });
            }
            return Ok(texts);
        }
        if let Some((_, message)) =
            UNSUPPORTED_FORMATS.iter().find(|(magic, _)| content.starts_with(magic))
        {
            return Err((*message).to_owned());
        }
        let (mut text, encoding_error) = decode_lossy(&content);
        drop(content);
        if let Some(error) = encoding_error
            && error.problem == EncodingProblem::UnmarkedUtf16
        {
            return Err(error.to_string());
        }
        if text.contains('\r') {
            // Windows ends lines with CRLF, which would make the CSV parser miscount lines.
            text = text.replace("\r\n", "\n");
        }
        let mut origin = Origin::Text;
        if json::is_json(text.as_bytes()) {
            let (table, places) = json::to_csv(&text)?;
            text = table;
            origin = Origin::Json(places);
        }
        check_line_lengths(&text)?;
        Ok(vec![Self { text, origin, encoding_error }])
    }

    pub(crate) fn encoding_error(&self) -> Option<EncodingError> {
        self.encoding_error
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
    pub(crate) fn lines(&self) -> impl Iterator<Item = (usize, &str)> {
        (1..).zip(self.text.lines()).filter(|(_, line)| !trim_padding(line).is_empty())
    }

    /// Returns whether the last line is unterminated, as when a program is still writing it.
    pub(crate) fn is_truncated(&self) -> bool {
        !self.text.is_empty() && !self.text.ends_with('\n')
    }

    pub(crate) fn contents(&self) -> &str {
        &self.text
    }
}

/// Returns an error for the first line that is too long.
fn check_line_lengths(text: &str) -> Result<(), String> {
    let mut lines = (1_u64..).zip(text.split('\n'));
    let Some((number, line)) = lines.find(|(_, line)| line.len() > MAX_LINE_BYTES) else {
        return Ok(());
    };
    let cells = line[..line.floor_char_boundary(MAX_LINE_BYTES)].split([',', ';', '\t', '|']);
    let long_cell = cells.max_by_key(|cell| cell.len()).filter(|cell| cell.len() > 1_000);
    let excerpt = shorten(long_cell.unwrap_or(line));
    Err(format!(
        "line {number} is longer than the limit of 64 KiB, at `{excerpt}`; correct or remove it"
    ))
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
        text[0].lines().map(|(number, line)| (number, line.to_owned())).collect()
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
        let with_bom = |bom: &[u8], text: &[u8]| [bom, text].concat();
        for content in [
            TEXT.as_bytes().to_vec(),
            with_bom("\u{feff}".as_bytes(), TEXT.as_bytes()),
            with_bom(&[0xff, 0xfe], &utf16_le),
            with_bom(&[0xfe, 0xff], &encode_utf16(u16::to_be_bytes)),
            TEXT.replace('\n', "\r\n").into_bytes(),
            TEXT.replace('\n', "\r").into_bytes(),
            gzip(TEXT.as_bytes()),
            // Two concatenated gzip members.
            [gzip(&TEXT.as_bytes()[..9]), gzip(&TEXT.as_bytes()[9..])].concat(),
        ] {
            assert_eq!(lines(&content), expected, "{content:?}");
        }
    }

    #[test]
    fn undecodable_bytes_are_replaced_and_noted() {
        let texts = LogText::decode(b"H\xc3\xb6fen\nH\xf6fen\n".to_vec())
            .unwrap_or_else(|error| panic!("{error}"));
        assert_eq!(texts[0].contents(), "H\u{f6}fen\nH\u{fffd}fen\n");
        assert_eq!(texts[0].encoding_error().map(|error| error.line), Some(2));
    }

    #[test]
    fn blank_and_nul_lines_are_skipped_but_counted() {
        assert_eq!(lines(b"\n \na\n\0\0\n"), [(3, "a".to_owned())]);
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
