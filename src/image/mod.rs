//! Real pages: reads the files that people have, makes of them what a facsimile sends, codes and decodes that.
//!
//! - `bitmap` is an image in memory, `fitting` makes a `page` of one.
//! - `coding` has MH, MR and MMR, with the words in `codes`.
//! - `tiff` and `pbm` read files; `tiff` writes them, too.
//! - `sample` draws a page to try things with.
//!
//! Octets go in and octets come out: this room knows no file system, no clock, and nothing of calls.

#[cfg(test)]
mod tests;

mod bitmap;
mod codes;
mod coding;
mod error;
mod fitting;
mod page;
mod pbm;
mod sample;
mod tiff;

pub(crate) use error::Error;
pub(crate) use page::Page;
pub(crate) use sample::sample;
pub(crate) use tiff::write as write_tiff;

/// Reads the pages of a TIFF or PBM file, each at the resolution that is closest to its own.
pub(crate) fn read(octets: &[u8]) -> Result<Vec<Page>, Error> {
    match octets {
        [b'I', b'I', ..] | [b'M', b'M', ..] => tiff::read(octets),
        [b'P', b'1' | b'4', ..] => pbm::read(octets),
        [b'P', b'2' | b'3' | b'5' | b'6', ..] => Err(Error::Colour(1)),
        _ => Err(Error::Format(format(octets))),
    }
}

/// What octets are that are no text, by the way in which they begin.
pub(crate) fn format(octets: &[u8]) -> Option<&'static str> {
    FORMATS.iter().find(|(begin, _)| octets.starts_with(begin)).map(|(_, name)| *name)
}

/// How files begin that people may take for faxes.
const FORMATS: [(&[u8], &str); 11] = [
    (b"II\x2A\0", "a TIFF file"),
    (b"MM\0\x2A", "a TIFF file"),
    (b"P4", "a PBM file"),
    (b"%PDF", "a PDF file"),
    (b"%!", "a PostScript file"),
    (b"\xFF\xD8\xFF", "a JPEG image"),
    (b"\x89PNG", "a PNG image"),
    (b"GIF8", "a GIF image"),
    (b"BM", "a BMP image"),
    (b"PK", "a document or archive"),
    (b"{\\rtf", "a text document"),
];
