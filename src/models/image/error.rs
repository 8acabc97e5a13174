//! Errors in reading and decoding pages.

use std::fmt;

use super::MAX_PAGES;
use super::bitmap::{MAX_PIXELS, MAX_SIDE};
use super::codec::DecodeError;

/// An error in reading or decoding pages. Page and line numbers start at 1.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ImageError {
    /// The file format is not supported. Holds a description of the format if it was recognised.
    UnsupportedFormat(Option<(&'static str, Remedy)>),
    /// The given page uses an unsupported compression or kind of pixel. The string describes it,
    /// for example "as JPEG".
    UnsupportedStorage(usize, String, Remedy),
    /// The data ends early in the given page and, if known, line.
    Truncated(usize, Option<u32>),
    /// The data is invalid in the given page and, if known, line.
    Corrupt(usize, Option<u32>),
    /// More than half of a page's lines are damaged or missing.
    MostlyDamaged { page: usize, bad_lines: usize, lines: usize },
    /// The list of pages breaks off after the given page.
    LaterPagesLost(usize),
    /// The given page is larger than any paper size.
    TooLarge(usize),
    /// The file has more than [`MAX_PAGES`] pages.
    TooManyPages,
    /// A PDF could not be rendered. Holds the reason and the advice.
    #[cfg(feature = "cli")]
    Rendering(String),
}

/// A way to turn a file into one that faxsim reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Remedy {
    Tiffcp,
    ImageMagick,
    Ghostscript,
    Export,
}

impl fmt::Display for Remedy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Tiffcp => "convert it with libtiff: `tiffcp -c lzw FILE out.tif`",
            Self::ImageMagick => {
                "convert it with ImageMagick: `magick FILE -alpha remove -colorspace Gray \
                 -threshold 50% -compress Group4 out.tif`"
            }
            Self::Ghostscript => {
                "convert it with Ghostscript: `gs -sDEVICE=tiffg4 -r204x196 -o out.tif FILE`"
            }
            Self::Export => "save it as a PDF or TIFF",
        })
    }
}

impl DecodeError {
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
        let location = |page: &usize, line: &Option<u32>| match line {
            Some(line) => format!("line {line} of page {page}"),
            None => format!("page {page}"),
        };
        match self {
            Self::UnsupportedFormat(Some((format, remedy))) => {
                write!(f, "this is {format}; {remedy}")
            }
            Self::UnsupportedFormat(None) => {
                write!(f, "this is not a TIFF, PDF or PBM file; {}", Remedy::Export)
            }
            Self::UnsupportedStorage(page, storage, remedy) => {
                write!(f, "page {page} is stored {storage}, which faxsim cannot read; {remedy}")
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
            Self::MostlyDamaged { page, bad_lines, lines } => write!(
                f,
                "page {page} is mostly damaged: {bad_lines} of its {lines} lines are corrupt or \
                 missing; copy or save the file again"
            ),
            Self::LaterPagesLost(page) => write!(
                f,
                "the file is truncated or corrupt after page {page}; copy it again, or keep the \
                 pages up to there with `tiffcp FILE out.tif`"
            ),
            Self::TooLarge(page) => write!(
                f,
                "page {page} exceeds the limit of {MAX_SIDE} pixels a side or {} million in all, \
                 as stored or as a fax; save it at its actual size and at most 1200 dpi",
                MAX_PIXELS / 1_000_000
            ),
            Self::TooManyPages => {
                write!(f, "the file exceeds the limit of {MAX_PAGES} pages; use fewer pages")
            }
            #[cfg(feature = "cli")]
            Self::Rendering(message) => f.write_str(message),
        }
    }
}
