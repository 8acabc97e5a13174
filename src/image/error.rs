//! Errors in reading and decoding pages.

use std::fmt;

use super::codec::DecodeError;

/// An error in reading or decoding pages. Page and line numbers start at 1.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ImageError {
    /// The file format is not supported. Holds a description of the format if it was recognised.
    UnsupportedFormat(Option<&'static str>),
    /// The given page is greyscale or colour.
    NotBilevel(usize),
    /// The given page uses an unsupported layout or compression. The string describes it, for
    /// example "in tiles" or "as JPEG".
    UnsupportedStorage(usize, String),
    /// The data ends early in the given page and, if known, line.
    Truncated(usize, Option<u32>),
    /// The data is invalid in the given page and, if known, line.
    Corrupt(usize, Option<u32>),
    /// The given page is larger than any paper size.
    TooLarge(usize),
}

impl DecodeError {
    /// Adds `lines` to the line number. This converts a line number within a TIFF strip to one
    /// within the page, if that many lines precede the strip.
    pub(super) fn offset_by(self, lines: u32) -> Self {
        match self {
            Self::Truncated(line) => Self::Truncated(lines + line),
            Self::InvalidLine(line) => Self::InvalidLine(lines + line),
            Self::TooLong => self,
        }
    }

    /// Converts the error to an [`ImageError`] in the given page.
    pub(super) fn in_page(self, page: usize) -> ImageError {
        match self {
            Self::Truncated(line) => ImageError::Truncated(page, Some(line)),
            Self::InvalidLine(line) => ImageError::Corrupt(page, Some(line)),
            Self::TooLong => ImageError::TooLarge(page),
        }
    }
}

impl std::error::Error for ImageError {}

impl fmt::Display for ImageError {
    /// Describes the error and how to fix it.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const ADVICE: &str = "save it as a black-and-white TIFF";
        let location = |page: &usize, line: &Option<u32>| match line {
            Some(line) => format!("line {line} of page {page}"),
            None => format!("page {page}"),
        };
        match self {
            Self::UnsupportedFormat(Some(format)) => write!(f, "this is {format}; {ADVICE}"),
            Self::UnsupportedFormat(None) => {
                write!(f, "this is neither a TIFF nor a PBM file; {ADVICE}")
            }
            Self::NotBilevel(page) => write!(f, "page {page} is greyscale or colour; {ADVICE}"),
            Self::UnsupportedStorage(page, storage) => {
                write!(
                    f,
                    "page {page} is stored {storage}, which faxsim cannot read; {ADVICE} with Group 4 compression"
                )
            }
            Self::Truncated(page, line) => {
                write!(
                    f,
                    "the file is truncated in {}; copy or save it again",
                    location(page, line)
                )
            }
            Self::Corrupt(page, line) => {
                write!(f, "{} is corrupt; copy or save the file again", location(page, line))
            }
            Self::TooLarge(page) => {
                write!(f, "page {page} is larger than any paper size; {ADVICE} at its actual size")
            }
        }
    }
}
