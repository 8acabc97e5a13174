//! Reads and writes TIFF files as produced by fax servers and scanners (TIFF 6.0; BigTIFF; TIFF-F,
//! RFC 2306).
//!
//! `directory` finds the pages and their tags, and `blocks` assembles a page from its strips or
//! tiles, using `compression` and `colour`.

mod blocks;
mod colour;
mod compression;
mod directory;
mod tag;
mod write;

use std::collections::BTreeSet;

pub(crate) use write::write;

use super::MAX_PAGES;
use super::bitmap::Bitmap;
use super::error::ImageError;
use super::notes::{LineState, Notes};
use super::page::PageImage;
use super::scaling::{PixelDensity, fit_to_page};
use blocks::BlockReader;
use directory::{Directory, TiffFile};

/// Decodes one page at a time and passes it to `on_page`.
pub(super) fn read(bytes: &[u8], on_page: &mut dyn FnMut(PageImage)) -> Result<Notes, ImageError> {
    let pages = find_pages(TiffFile::open(bytes)?)?;
    // Decoding is slow, so first refuse whatever the tags alone rule out.
    for (page_number, directory) in (1..).zip(&pages) {
        BlockReader::new(directory, page_number)?;
    }
    let mut notes = Notes::default();
    for (page_number, directory) in (1..).zip(&pages) {
        on_page(read_page(directory, page_number, &mut notes)?);
    }
    Ok(notes)
}

/// Returns the directories of all pages.
fn find_pages(file: TiffFile<'_>) -> Result<Vec<Directory<'_>>, ImageError> {
    let mut pages = Vec::new();
    let mut visited = BTreeSet::new();
    let mut offset = file.first_offset().ok_or(ImageError::Truncated(1, None))?;
    while offset != 0 {
        let Some(directory) = file.directory_at(offset).filter(|_| visited.insert(offset)) else {
            return Err(match pages.len() {
                0 => ImageError::Truncated(1, None),
                count => ImageError::LaterPagesLost(count),
            });
        };
        offset = directory.next_offset();
        // Skip thumbnails (bit 0 of the subfile type) and transparency masks (bit 2).
        if directory.value(tag::NEW_SUBFILE_TYPE).unwrap_or(0) & 0b101 == 0 {
            pages.push(directory);
        }
        // Each page may have a thumbnail and a mask.
        if pages.len() > MAX_PAGES || visited.len() > 3 * MAX_PAGES {
            return Err(ImageError::TooManyPages);
        }
    }
    if pages.is_empty() { Err(ImageError::Truncated(1, None)) } else { Ok(pages) }
}

fn read_page(
    directory: &Directory,
    page_number: usize,
    notes: &mut Notes,
) -> Result<PageImage, ImageError> {
    let reader = BlockReader::new(directory, page_number)?;
    let (bitmap, lines) = reader.read();
    let bad_lines = lines.iter().filter(|&&state| state != LineState::Intact).count();
    if 2 * bad_lines > lines.len() {
        return Err(ImageError::MostlyDamaged { page: page_number, bad_lines, lines: lines.len() });
    }
    notes.add_damage(page_number, &lines);
    if !reader.is_bilevel() {
        notes.add_thresholded(page_number);
    }
    let orientation = directory.value(tag::ORIENTATION).unwrap_or(1);
    let (bitmap, density) = turn_upright(bitmap, read_density(directory), orientation);
    fit_to_page(bitmap, density).ok_or(ImageError::TooLarge(page_number))
}

/// Turns a stored image the way it is meant to be seen. In the orientations 5 to 8, the stored rows
/// are columns (TIFF 6.0, section 8). Like libtiff, this ignores an invalid orientation.
fn turn_upright(
    mut bitmap: Bitmap,
    mut density: Option<PixelDensity>,
    orientation: u32,
) -> (Bitmap, Option<PixelDensity>) {
    if matches!(orientation, 5..=8) {
        bitmap = bitmap.transposed();
        density =
            density.map(|it| PixelDensity { horizontal: it.vertical, vertical: it.horizontal });
    }
    if matches!(orientation, 2 | 3 | 6 | 7) {
        bitmap = bitmap.mirrored();
    }
    if matches!(orientation, 3 | 4 | 7 | 8) {
        bitmap = bitmap.flipped();
    }
    (bitmap, density)
}

/// Returns the pixel density, if the file gives it in an absolute unit.
fn read_density(directory: &Directory) -> Option<PixelDensity> {
    // The resolution unit is 2 for inches and 3 for centimetres. The factor converts pixels per
    // unit to hundredths of a pixel per inch.
    let factor = match directory.value(tag::RESOLUTION_UNIT).unwrap_or(2) {
        2 => 100,
        3 => 254,
        _ => return None,
    };
    let hundredths = |tag_id| {
        let (numerator, denominator) = directory.rational(tag_id)?;
        let hundredths = (u64::from(numerator) * factor + u64::from(denominator) / 2)
            .checked_div(denominator.into())?;
        (hundredths > 0).then_some(hundredths)
    };
    Some(PixelDensity {
        horizontal: hundredths(tag::X_RESOLUTION)?,
        vertical: hundredths(tag::Y_RESOLUTION)?,
    })
}

/// Returns the first strip of a file without decompressing it.
#[cfg(test)]
pub(super) fn first_strip(bytes: &[u8]) -> &[u8] {
    let directory = find_pages(TiffFile::open(bytes).unwrap()).unwrap().remove(0);
    let [at, length] = [tag::STRIP_OFFSETS, tag::STRIP_BYTE_COUNTS]
        .map(|it| directory.value(it).unwrap() as usize);
    &bytes[at..at + length]
}
