//! Real pages: reads the files that people have, makes of them what a facsimile sends, codes and decodes that.
//!
//! - `bitmap` is an image in memory, `fitting` makes a page of one.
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
mod fitting;
mod pbm;
mod sample;
mod tiff;

use std::fmt;

pub(crate) use bitmap::Bitmap;
pub(crate) use sample::sample;
pub(crate) use tiff::write as write_tiff;

use crate::network::facsimile::Coding;
use crate::network::page::{PageSizes, Resolution};
use crate::units::Octets;
use coding::{Damage, Scheme};

/// Pels in a line of a page (T.4 §2.2).
pub(crate) const WIDTH: u32 = 1_728;

/// A page as a facsimile has it: of [`WIDTH`] pels a line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Page {
    bitmap: Bitmap,
    resolution: Resolution,
}

/// Why octets are no pages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Error {
    /// They are of no format that is read here; which, if that can be told.
    Format(Option<&'static str>),
    /// A page, from 1, is grey or coloured.
    Colour(usize),
    /// A page, from 1, is stored in a way that is not read here.
    Way(usize, String),
    /// A page, from 1, ends in this line.
    Short(usize, Option<u32>),
    /// This line of a page, both from 1, makes no sense; or none of it does.
    Damaged(usize, Option<u32>),
    /// A page, from 1, is larger than any paper.
    Large(usize),
}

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

impl Page {
    /// A page of this image, whose lines have [`WIDTH`] pels.
    fn new(bitmap: Bitmap, resolution: Resolution) -> Self {
        assert_eq!(bitmap.width(), WIDTH, "facsimiles know this width");
        Self { bitmap, resolution }
    }

    /// Its pels.
    pub(crate) const fn bitmap(&self) -> &Bitmap {
        &self.bitmap
    }

    /// How close its lines are.
    pub(crate) const fn resolution(&self) -> Resolution {
        self.resolution
    }

    /// The page as it is sent under this coding, with what ends it.
    pub(crate) fn coded(&self, coding: Coding) -> Vec<u8> {
        coding::encode(&self.bitmap, scheme(coding, self.resolution))
    }

    /// The page that was sent as these octets, or why there is none.
    pub(crate) fn decoded(
        octets: &[u8],
        coding: Coding,
        resolution: Resolution,
    ) -> Result<Self, Error> {
        let bitmap = coding::decode(octets, scheme(coding, resolution), WIDTH, None)
            .map_err(|damage| damage.in_page(1))?;
        if bitmap.height() == 0 {
            Err(Error::Short(1, None))
        } else {
            Ok(Self::new(bitmap, resolution))
        }
    }

    /// How many octets it has, as a bitmap and under each coding.
    pub(crate) fn sizes(&self) -> PageSizes {
        let coded = |coding| Octets::new(self.coded(coding).len() as u64);
        PageSizes {
            raw: Octets::new(self.bitmap.octets().len() as u64),
            mh: coded(Coding::Mh),
            mr: coded(Coding::Mr),
            mmr: coded(Coding::Mmr),
        }
    }
}

/// How lines are coded at a resolution. Of two lines one is coded by itself, and of four at fine resolution, so that a
/// damaged line spoils as much paper (T.4 §4.2.2).
fn scheme(coding: Coding, resolution: Resolution) -> Scheme {
    match (coding, resolution) {
        (Coding::Mh, _) => Scheme::Mh,
        (Coding::Mr, Resolution::Standard) => Scheme::Mr(2),
        (Coding::Mr, Resolution::Fine) => Scheme::Mr(4),
        (Coding::Mmr, _) => Scheme::Mmr,
    }
}

impl Damage {
    /// The same damage in what follows so many lines.
    fn after(self, lines: u32) -> Self {
        match self {
            Self::Short(line) => Self::Short(lines + line),
            Self::Line(line) => Self::Line(lines + line),
            Self::Long => self,
        }
    }

    fn in_page(self, page: usize) -> Error {
        match self {
            Self::Short(line) => Error::Short(page, Some(line)),
            Self::Line(line) => Error::Damaged(page, Some(line)),
            Self::Long => Error::Large(page),
        }
    }
}

impl std::error::Error for Error {}

impl fmt::Display for Error {
    /// What is wrong, and what to do.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const SAVE: &str = "save it as a black-and-white TIFF";
        let place = |page: &usize, line: &Option<u32>| match line {
            Some(line) => format!("line {line} of page {page}"),
            None => format!("page {page}"),
        };
        match self {
            Self::Format(Some(format)) => write!(f, "this is {format}; {SAVE}"),
            Self::Format(None) => write!(f, "this is neither a TIFF nor a PBM file; {SAVE}"),
            Self::Colour(page) => write!(f, "page {page} is greyscale or colour; {SAVE}"),
            Self::Way(page, way) => {
                write!(
                    f,
                    "page {page} is stored {way}, which faxsim cannot read; {SAVE} with Group 4 compression"
                )
            }
            Self::Short(page, line) => {
                write!(f, "the file is truncated in {}; copy or save it again", place(page, line))
            }
            Self::Damaged(page, line) => {
                write!(f, "{} is corrupt; copy or save the file again", place(page, line))
            }
            Self::Large(page) => {
                write!(f, "page {page} is larger than any paper size; {SAVE} at its actual size")
            }
        }
    }
}
