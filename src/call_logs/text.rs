//! The text of logs as people have them: packed by gzip or not, in UTF-8, UTF-16 or Latin-1, with the line
//! ends of any system. Knows bytes and characters, never what a line says.

use std::borrow::Cow;
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use flate2::read::MultiGzDecoder;

/// The most text that a log may have, unpacked.
const MOST: u64 = 8 << 30;
/// The first octets of a gzip file.
const GZIP: &[u8] = &[0x1f, 0x8b];
/// The first octets of other files that are no text, and what to do about them.
const OTHERS: [(&[u8], &str); 5] = [
    (b"\xfd7zXZ\0", "the file is compressed with xz; decompress it with `xz -d`"),
    (b"BZh", "the file is compressed with bzip2; decompress it with `bzip2 -d`"),
    (b"\x28\xb5\x2f\xfd", "the file is compressed with zstd; decompress it with `zstd -d`"),
    (
        b"PK\x03\x04",
        "the file is a zip archive or a workbook; extract it, or save the sheet as CSV",
    ),
    (b"\xd0\xcf\x11\xe0", "the file is a workbook; save the sheet as CSV"),
];
const BYTE_ORDER_MARK: &[u8] = "\u{feff}".as_bytes();

/// The text of a log: octets in UTF-8 or Latin-1, perhaps line by line, with `\n` at the ends of lines.
pub(crate) struct LogText(Vec<u8>);

impl LogText {
    /// Reads the text of a file, or says why there is none.
    pub(crate) fn open(path: &Path) -> Result<Self, String> {
        let read = || {
            let mut content = Vec::new();
            File::open(path)?.take(MOST + 1).read_to_end(&mut content)?;
            Ok(content)
        };
        let content = read().map_err(|error: io::Error| error.to_string())?;
        Self::new(content)
    }

    /// The text in the content of a file, or why there is none.
    pub(crate) fn new(mut content: Vec<u8>) -> Result<Self, String> {
        if content.starts_with(GZIP) {
            let mut text = Vec::new();
            let mut unpacked = MultiGzDecoder::new(&content[..]).take(MOST + 1);
            unpacked.read_to_end(&mut text).map_err(|error| {
                format!("the gzip file is corrupt ({error}); use an intact copy")
            })?;
            content = text;
        }
        if content.len() as u64 > MOST {
            return Err("the file contains more than 8 GiB of text; split it".to_owned());
        }
        if let Some((_, what)) = OTHERS.iter().find(|(begin, _)| content.starts_with(begin)) {
            return Err((*what).to_owned());
        }
        let text = utf16(&content).map(|chars| {
            chars.map(|char| char.unwrap_or(char::REPLACEMENT_CHARACTER)).collect::<String>()
        });
        if let Some(text) = text {
            content = text.into_bytes();
        }
        if content.starts_with(BYTE_ORDER_MARK) {
            content.drain(..BYTE_ORDER_MARK.len());
        }
        if !content.contains(&b'\n') {
            // Old Macs end lines with a carriage return alone.
            content.iter_mut().filter(|octet| **octet == b'\r').for_each(|octet| *octet = b'\n');
        } else if content.contains(&b'\r') {
            // Windows ends lines with both. A CSV parser would miscount such lines.
            content.dedup_by(|next, octet| {
                let is_end = *octet == b'\r' && *next == b'\n';
                if is_end {
                    *octet = b'\n';
                }
                is_end
            });
        }
        Ok(Self(content))
    }

    /// The lines that are not blank, each with its number from 1.
    pub(crate) fn lines(&self) -> impl Iterator<Item = (usize, Cow<'_, str>)> {
        let lines = (1..).zip(self.0.split(|octet| *octet == b'\n'));
        // A crash can leave a piece of zeros in a log.
        let is_blank = |octet: &u8| *octet == 0 || octet.is_ascii_whitespace();
        lines.filter_map(move |(number, line)| {
            let first = line.iter().position(|octet| *octet != 0)?;
            let line = &line[first..];
            let line = line.strip_suffix(b"\r").unwrap_or(line);
            (!line.iter().all(is_blank)).then(|| (number, decoded(line)))
        })
    }

    /// Whether the last line has no line end: a program may still be writing it.
    pub(crate) fn is_cut(&self) -> bool {
        self.0.last().is_some_and(|octet| *octet != b'\n')
    }

    /// The whole text.
    pub(crate) fn whole(&self) -> Cow<'_, str> {
        if let Ok(text) = str::from_utf8(&self.0) {
            return text.into();
        }
        let lines = self.0.split_inclusive(|octet| *octet == b'\n').map(decoded);
        lines.collect::<String>().into()
    }
}

/// The characters of a text in UTF-16, with an error for each that is broken. `None` for other
/// text. UTF-16 is recognised by its byte-order mark, or by two ASCII characters at the beginning.
pub(crate) fn utf16(octets: &[u8]) -> Option<impl Iterator<Item = Result<char, &'static str>>> {
    let (octets, unit): (_, fn([u8; 2]) -> u16) = match octets {
        [0xff, 0xfe, text @ ..] => (text, u16::from_le_bytes),
        [0xfe, 0xff, text @ ..] => (text, u16::from_be_bytes),
        [1..=0x7f, 0, 1..=0x7f, 0, ..] => (octets, u16::from_le_bytes),
        [0, 1..=0x7f, 0, 1..=0x7f, ..] => (octets, u16::from_be_bytes),
        _ => return None,
    };
    let (pairs, rest) = octets.as_chunks();
    let chars = char::decode_utf16(pairs.iter().map(move |pair| unit(*pair)));
    let broken = "invalid UTF-16 from this point on; save the file as UTF-8";
    let half = "the UTF-16 text ends in the middle of a character; save the file as UTF-8";
    let rest = (!rest.is_empty()).then_some(Err(half));
    Some(chars.map(move |char| char.map_err(|_| broken)).chain(rest))
}

/// UTF-8, or else Latin-1, in which any octets are a text.
fn decoded(octets: &[u8]) -> Cow<'_, str> {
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
        let text = LogText::new(content.to_vec()).unwrap_or_else(|why| panic!("{why}"));
        text.lines().map(|(number, line)| (number, line.into_owned())).collect()
    }

    fn packed(text: &[u8]) -> Vec<u8> {
        let mut packer = GzEncoder::new(Vec::new(), Compression::fast());
        packer.write_all(text).unwrap();
        packer.finish().unwrap()
    }

    #[test]
    fn a_text_is_the_same_however_it_was_saved() {
        let expected = [(1, "Höfen\t1".to_owned()), (2, "Häfen\t2".to_owned())];
        let units =
            |unit: fn(u16) -> [u8; 2]| TEXT.encode_utf16().flat_map(unit).collect::<Vec<u8>>();
        let little = units(u16::to_le_bytes);
        let latin1: Vec<u8> = TEXT.chars().map(|c| c as u8).collect();
        let with_mark = |mark: &[u8], text: &[u8]| [mark, text].concat();
        for content in [
            TEXT.as_bytes().to_vec(),
            with_mark(BYTE_ORDER_MARK, TEXT.as_bytes()),
            with_mark(&[0xff, 0xfe], &little),
            with_mark(&[0xfe, 0xff], &units(u16::to_be_bytes)),
            TEXT.replace('\n', "\r\n").into_bytes(),
            TEXT.replace('\n', "\r").into_bytes(),
            packed(TEXT.as_bytes()),
            // Packed one after the other, as `cat` joins them; and one line in another encoding.
            [packed(&latin1[..8]), packed(&TEXT.as_bytes()[9..])].concat(),
            latin1,
        ] {
            assert_eq!(lines(&content), expected, "{content:?}");
        }
        let ascii: Vec<u8> = "a\tb\n".encode_utf16().flat_map(u16::to_le_bytes).collect();
        assert_eq!(lines(&ascii), [(1, "a\tb".to_owned())], "without a mark");
    }

    #[test]
    fn a_line_in_another_encoding_leaves_the_others_alone() {
        let text = LogText::new(b"H\xc3\xb6fen\nH\xf6fen\n".to_vec())
            .unwrap_or_else(|why| panic!("{why}"));
        assert_eq!(text.whole(), "H\u{f6}fen\nH\u{f6}fen\n");
    }

    #[test]
    fn blank_lines_and_zeros_are_left_out_and_count() {
        assert_eq!(lines(b"\n \n\0\0\0a\n\0\0\n"), [(3, "a".to_owned())]);
        assert!(lines(b"").is_empty());
    }

    #[test]
    fn what_is_no_text_is_named() {
        let why = |content: &[u8]| LogText::new(content.to_vec()).map(|_| ()).unwrap_err();
        assert!(why(b"\xfd7zXZ\0...").contains("`xz -d`"));
        assert!(why(b"PK\x03\x04...").contains("as CSV"));
        let half = packed(TEXT.as_bytes());
        assert!(why(&half[..half.len() / 2]).contains("corrupt"));
    }
}
