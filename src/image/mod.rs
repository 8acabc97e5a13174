//! Page images: reads image files, converts them to fax pages, and encodes and decodes those pages.
//!
//! - `bitmap` holds an image in memory, `page` defines a fax page, and `scaling` converts the one
//!   to the other.
//! - `codec` implements the fax compression schemes MH, MR and MMR, using the code tables in
//!   `codes`.
//! - `tiff` and `pbm` read files; `tiff` also writes them.
//! - `sample` generates a test page.
//!
//! This module works on byte slices and does no I/O.

#[cfg(test)]
mod tests;

mod bitmap;
mod codec;
mod codes;
mod error;
mod page;
mod pbm;
mod sample;
mod scaling;
mod tiff;

pub(crate) use error::ImageError;
pub(crate) use page::PageImage;
pub(crate) use sample::sample_page;
pub(crate) use tiff::write as write_tiff;

/// Reads the pages of a TIFF or PBM file, each at the fax resolution closest to its own.
pub(crate) fn read(octets: &[u8]) -> Result<Vec<PageImage>, ImageError> {
    match octets {
        [b'I', b'I', ..] | [b'M', b'M', ..] => tiff::read(octets),
        [b'P', b'1' | b'4', ..] => pbm::read(octets),
        [b'P', b'2' | b'3' | b'5' | b'6', ..] => Err(ImageError::NotBilevel(1)),
        _ => Err(ImageError::UnsupportedFormat(detect_format(octets))),
    }
}

/// Describes the file format of `octets`, if their magic number is recognised.
pub(crate) fn detect_format(octets: &[u8]) -> Option<&'static str> {
    MAGIC_NUMBERS.iter().find(|(magic, _)| octets.starts_with(magic)).map(|(_, name)| *name)
}

/// Magic numbers of file formats that users may supply as faxes, each with a description for error
/// messages.
const MAGIC_NUMBERS: [(&[u8], &str); 11] = [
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
