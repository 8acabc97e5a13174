//! TIFF files as fax servers and scanners write them: black and white pages in strips (TIFF 6.0; TIFF-F, RFC 2306).

mod directory;
mod field;
mod strips;
mod write;

use std::collections::BTreeSet;

pub(crate) use write::write;

use super::bitmap::Bitmap;
use super::error::Error;
use super::fitting::{Density, fitted};
use super::page::Page;
use directory::{Directory, File};

/// Reads the pages of a TIFF file.
pub(super) fn read(octets: &[u8]) -> Result<Vec<Page>, Error> {
    let file = File::open(octets)?;
    let mut pages = Vec::new();
    let mut seen = BTreeSet::new();
    let mut next = file.long(4);
    while next != Some(0) {
        let number = pages.len() + 1;
        let directory = next.and_then(|at| file.directory(at)).ok_or(Error::Short(number, None))?;
        if !seen.insert(next) {
            return Err(Error::Damaged(number, None));
        }
        next = directory.next();
        // Thumbnails and masks are no pages.
        if directory.number(field::SUBFILE).unwrap_or(0) & 0b101 == 0 {
            pages.push(page(&directory, number)?);
        }
    }
    if pages.is_empty() { Err(Error::Short(1, None)) } else { Ok(pages) }
}

fn page(directory: &Directory, number: usize) -> Result<Page, Error> {
    let or = |field, default| directory.number(field).unwrap_or(default);
    // Whether pels of 1 are the lighter ones.
    let is_inverted = match or(field::PHOTOMETRIC, 0) {
        0 => Some(false),
        1 => Some(true),
        // Two colours of choice: the red of both, the green of both, the blue of both.
        3 => directory.numbers(field::COLOURS).and_then(|colours| {
            let [red, _, green, _, blue, _] = colours[..] else { return None };
            Some(red + green + blue < colours[1] + colours[3] + colours[5])
        }),
        _ => None,
    };
    let is_bilevel = or(field::BITS, 1) == 1 && or(field::SAMPLES, 1) == 1;
    let is_inverted = is_inverted.filter(|_| is_bilevel).ok_or(Error::Colour(number))?;
    let (width, height) = (or(field::WIDTH, 0), or(field::HEIGHT, 0));
    if width == 0 || height == 0 {
        return Err(Error::Damaged(number, None));
    }
    if !Bitmap::may_be(width, height) {
        return Err(Error::Large(number));
    }
    let bitmap = strips::read(directory, number, width, height)?;
    let bitmap = if is_inverted { bitmap.inverted() } else { bitmap };
    fitted(bitmap, density(directory)).ok_or(Error::Large(number))
}

/// How close the pels are, if the file says it in a unit.
fn density(directory: &Directory) -> Option<Density> {
    // Hundredths of an inch in a hundred units.
    let unit = match directory.number(field::UNIT).unwrap_or(2) {
        2 => 100,
        3 => 254,
        _ => return None,
    };
    let hundredths = |field| {
        let (pels, of) = directory.ratio(field)?;
        let hundredths = (u64::from(pels) * unit + u64::from(of) / 2).checked_div(of.into())?;
        (hundredths > 0).then_some(hundredths)
    };
    Some(Density { across: hundredths(field::ACROSS)?, down: hundredths(field::DOWN)? })
}

/// The first strip of a file, as it is.
#[cfg(test)]
pub(super) fn first_strip(octets: &[u8]) -> &[u8] {
    let directory = File::open(octets).unwrap();
    let directory = directory.long(4).and_then(|at| directory.directory(at)).unwrap();
    let [at, length] =
        [field::OFFSETS, field::LENGTHS].map(|it| directory.number(it).unwrap() as usize);
    &octets[at..at + length]
}
