//! A fax page: a bitmap of standard width with its resolution.

use super::bitmap::Bitmap;
use super::codec::{self, EncodingScheme};
use super::error::ImageError;
use crate::base::units::Bytes;
use crate::models::network::facsimile::Coding;
use crate::models::network::page::{PageSizes, Resolution};

/// Pixels per scan line (T.4 §2.2).
pub(crate) const WIDTH: u32 = 1_728;

/// A fax page image, [`WIDTH`] pixels wide.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PageImage {
    pub(super) bitmap: Bitmap,
    pub(super) resolution: Resolution,
}

impl PageImage {
    /// Creates a page from a bitmap, which must be [`WIDTH`] pixels wide.
    pub(super) fn new(bitmap: Bitmap, resolution: Resolution) -> Self {
        assert_eq!(bitmap.width(), WIDTH, "a page must have the standard fax width");
        Self { bitmap, resolution }
    }

    pub(crate) const fn bitmap(&self) -> &Bitmap {
        &self.bitmap
    }

    /// Returns the vertical resolution.
    pub(crate) const fn resolution(&self) -> Resolution {
        self.resolution
    }

    /// Encodes the page for transmission, including the end-of-page marker.
    pub(crate) fn encode(&self, coding: Coding) -> Vec<u8> {
        codec::encode(&self.bitmap, scheme_for(coding, self.resolution))
    }

    /// Decodes a transmitted page.
    pub(crate) fn decode(
        bytes: &[u8],
        coding: Coding,
        resolution: Resolution,
    ) -> Result<Self, ImageError> {
        let bitmap = codec::decode(bytes, scheme_for(coding, resolution), WIDTH, None)
            .map_err(|error| error.in_page(1))?;
        if bitmap.height() == 0 {
            Err(ImageError::Truncated(1, None))
        } else {
            Ok(Self::new(bitmap, resolution))
        }
    }

    /// Returns the page's size as a raw bitmap and in each encoding.
    pub(crate) fn sizes(&self) -> PageSizes {
        let encoded_size = |coding| Bytes::new(self.encode(coding).len() as u64);
        PageSizes {
            raw: Bytes::new(self.bitmap.bytes().len() as u64),
            mh: encoded_size(Coding::Mh),
            mr: encoded_size(Coding::Mr),
            mmr: encoded_size(Coding::Mmr),
        }
    }
}

/// Returns the encoding scheme for a page. MR encodes every second line one-dimensionally at
/// standard resolution, and every fourth at fine resolution. A transmission error propagates until
/// the next such line, so it spoils the same length of paper at both resolutions (T.4 §4.2.2).
fn scheme_for(coding: Coding, resolution: Resolution) -> EncodingScheme {
    match (coding, resolution) {
        (Coding::Mh, _) => EncodingScheme::Mh,
        (Coding::Mr, Resolution::Standard) => EncodingScheme::Mr(2),
        (Coding::Mr, Resolution::Fine) => EncodingScheme::Mr(4),
        (Coding::Mmr, _) => EncodingScheme::Mmr,
    }
}
