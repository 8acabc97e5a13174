//! Page images: reads image files, converts them to fax pages, and encodes and decodes those pages.
//!
//! - `bitmap` holds an image in memory, `page` defines a fax page, and `scaling` converts the one
//!   to the other.
//! - `codec` implements the fax compression schemes MH, MR and MMR, using the code tables in
//!   `codes`.
//! - `tiff` and `pbm` read files; `tiff` also writes them. `pdf` has Ghostscript render a PDF.
//! - `notes` tells the user about pages that were not read exactly as they are.
//! - `sample` generates a test page.
//!
//! Except for `pdf`, this module works on byte slices and does no I/O.

#[cfg(test)]
mod tests;

mod bitmap;
mod codec;
mod codes;
mod error;
mod notes;
mod page;
mod pbm;
#[cfg(feature = "cli")]
mod pdf;
mod sample;
mod scaling;
mod tiff;

pub(crate) use error::ImageError;
use error::Remedy;
use notes::Notes;
pub(crate) use page::PageImage;
pub(crate) use sample::sample_page;
pub(crate) use tiff::write as write_tiff;

/// The maximum size of an image file.
pub(crate) const MAX_FILE_MEGABYTES: u64 = 256;

/// The maximum number of pages in a file.
pub(crate) const MAX_PAGES: usize = 10_000;

/// Reads a user's TIFF, PBM or PDF file, and passes one page at a time to `on_page`, each at the
/// fax resolution closest to its own. Returns notes for the user, for example on damaged lines.
pub(crate) fn read_each(
    bytes: &[u8],
    on_page: &mut dyn FnMut(PageImage),
) -> Result<Vec<String>, ImageError> {
    #[cfg(feature = "cli")]
    if let Some(document) = pdf::find_document(bytes) {
        return pdf::read(document, on_page);
    }
    Ok(read_bitmaps(bytes, on_page)?.into_sentences())
}

/// Reads all pages of a TIFF or PBM file that must be intact, such as one that faxsim wrote.
pub(crate) fn read(bytes: &[u8]) -> Result<Vec<PageImage>, ImageError> {
    let mut pages = Vec::new();
    let notes = read_bitmaps(bytes, &mut |page| pages.push(page))?;
    notes.first_damaged_page().map_or(Ok(pages), |page| Err(ImageError::Corrupt(page, None)))
}

/// Returns whether a file that begins with `start` is in a format that [`read_each`] reads.
pub(crate) fn is_supported(start: &[u8]) -> bool {
    #[cfg(feature = "cli")]
    if pdf::find_document(start).is_some() {
        return true;
    }
    matches!(start, [b'I', b'I', ..] | [b'M', b'M', ..] | [b'P', b'1' | b'4', ..])
}

fn read_bitmaps(bytes: &[u8], on_page: &mut dyn FnMut(PageImage)) -> Result<Notes, ImageError> {
    match bytes {
        [b'I', b'I', ..] | [b'M', b'M', ..] => tiff::read(bytes, on_page),
        [b'P', b'1' | b'4', ..] => pbm::read(bytes, on_page).map(|()| Notes::default()),
        [b'P', b'2' | b'3' | b'5' | b'6', ..] => {
            Err(ImageError::UnsupportedFormat(Some(("a PGM or PPM image", Remedy::ImageMagick))))
        }
        _ => Err(ImageError::UnsupportedFormat(find_format(bytes))),
    }
}

/// Describes the file format of `bytes`, if their magic number is recognised.
pub(crate) fn detect_format(bytes: &[u8]) -> Option<&'static str> {
    find_format(bytes).map(|(name, _)| name)
}

fn find_format(bytes: &[u8]) -> Option<(&'static str, Remedy)> {
    let format = MAGIC_NUMBERS.iter().find(|(magic, ..)| bytes.starts_with(magic));
    format.map(|&(_, name, remedy)| (name, remedy))
}

/// Magic numbers of file formats that users may supply as faxes, each with a description and a way
/// to convert it for error messages.
const MAGIC_NUMBERS: [(&[u8], &str, Remedy); 13] = [
    (b"II\x2A\0", "a TIFF file", Remedy::Tiffcp),
    (b"MM\0\x2A", "a TIFF file", Remedy::Tiffcp),
    (b"II\x2B\0", "a TIFF file", Remedy::Tiffcp),
    (b"MM\0\x2B", "a TIFF file", Remedy::Tiffcp),
    (b"P4", "a PBM file", Remedy::ImageMagick),
    (b"%PDF", "a PDF file", Remedy::Ghostscript),
    (b"%!", "a PostScript file", Remedy::Ghostscript),
    (b"\xFF\xD8\xFF", "a JPEG image", Remedy::ImageMagick),
    (b"\x89PNG", "a PNG image", Remedy::ImageMagick),
    (b"GIF8", "a GIF image", Remedy::ImageMagick),
    (b"BM", "a BMP image", Remedy::ImageMagick),
    (b"PK", "a document or archive", Remedy::Export),
    (b"{\\rtf", "a text document", Remedy::Export),
];
