//! Reads and writes TIFF files as produced by fax servers and scanners: black-and-white pages
//! stored in strips (TIFF 6.0; TIFF-F, RFC 2306).

mod directory;
mod strips;
mod tag;
mod write;

use std::collections::BTreeSet;

pub(crate) use write::write;

use super::bitmap::Bitmap;
use super::error::ImageError;
use super::page::PageImage;
use super::scaling::{PixelDensity, fit_to_page};
use directory::{Directory, TiffFile};

/// Reads the pages of a TIFF file.
pub(super) fn read(octets: &[u8]) -> Result<Vec<PageImage>, ImageError> {
    let file = TiffFile::open(octets)?;
    let mut pages = Vec::new();
    let mut visited = BTreeSet::new();
    // The file header ends with the offset of the first image file directory.
    let mut next_offset = file.read_u32(4);
    while next_offset != Some(0) {
        let page_number = pages.len() + 1;
        let directory = next_offset
            .and_then(|at| file.directory_at(at))
            .ok_or(ImageError::Truncated(page_number, None))?;
        if !visited.insert(next_offset) {
            return Err(ImageError::Corrupt(page_number, None));
        }
        next_offset = directory.next_offset();
        // Skip thumbnails (bit 0 of the subfile type) and transparency masks (bit 2).
        if directory.value(tag::NEW_SUBFILE_TYPE).unwrap_or(0) & 0b101 == 0 {
            pages.push(read_page(&directory, page_number)?);
        }
    }
    if pages.is_empty() { Err(ImageError::Truncated(1, None)) } else { Ok(pages) }
}

fn read_page(directory: &Directory, page_number: usize) -> Result<PageImage, ImageError> {
    let value_or = |tag_id, default| directory.value(tag_id).unwrap_or(default);
    // A `Bitmap` uses 1 for black, so the image must be inverted if the file uses 1 for the lighter
    // colour. The photometric interpretation is 0 for white-is-zero, 1 for black-is-zero and 3 for
    // a palette.
    let is_inverted = match value_or(tag::PHOTOMETRIC, 0) {
        0 => Some(false),
        1 => Some(true),
        // A two-colour palette holds both red values, then both green, then both blue. Invert the
        // image if colour 0 (at the even indices) is darker than colour 1.
        3 => directory.values(tag::COLOR_MAP).and_then(|colours| {
            let [red, _, green, _, blue, _] = colours[..] else { return None };
            Some(red + green + blue < colours[1] + colours[3] + colours[5])
        }),
        _ => None,
    };
    let is_bilevel =
        value_or(tag::BITS_PER_SAMPLE, 1) == 1 && value_or(tag::SAMPLES_PER_PIXEL, 1) == 1;
    let is_inverted =
        is_inverted.filter(|_| is_bilevel).ok_or(ImageError::NotBilevel(page_number))?;
    let (width, height) = (value_or(tag::IMAGE_WIDTH, 0), value_or(tag::IMAGE_LENGTH, 0));
    if width == 0 || height == 0 {
        return Err(ImageError::Corrupt(page_number, None));
    }
    if !Bitmap::is_valid_size(width, height) {
        return Err(ImageError::TooLarge(page_number));
    }
    let bitmap = strips::read(directory, page_number, width, height)?;
    let bitmap = if is_inverted { bitmap.inverted() } else { bitmap };
    fit_to_page(bitmap, read_density(directory)).ok_or(ImageError::TooLarge(page_number))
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
pub(super) fn first_strip(octets: &[u8]) -> &[u8] {
    let file = TiffFile::open(octets).unwrap();
    let directory = file.read_u32(4).and_then(|at| file.directory_at(at)).unwrap();
    let [at, length] = [tag::STRIP_OFFSETS, tag::STRIP_BYTE_COUNTS]
        .map(|it| directory.value(it).unwrap() as usize);
    &octets[at..at + length]
}
