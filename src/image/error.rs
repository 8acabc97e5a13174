//! Errors in reading and decoding pages.

use std::fmt;

use super::coding::Damage;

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

impl Damage {
    /// The same damage in what follows so many lines.
    pub(super) fn after(self, lines: u32) -> Self {
        match self {
            Self::Short(line) => Self::Short(lines + line),
            Self::Line(line) => Self::Line(lines + line),
            Self::Long => self,
        }
    }

    pub(super) fn in_page(self, page: usize) -> Error {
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
