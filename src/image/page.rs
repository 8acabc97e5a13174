//! A fax page: a bitmap of standard width with its resolution.

use super::bitmap::Bitmap;
use super::coding::{self, Scheme};
use super::error::Error;
use crate::network::facsimile::Coding;
use crate::network::page::{PageSizes, Resolution};
use crate::units::Octets;

/// Pels in a line of a page (T.4 §2.2).
pub(crate) const WIDTH: u32 = 1_728;

/// A page as a facsimile has it: of [`WIDTH`] pels a line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Page {
    pub(super) bitmap: Bitmap,
    pub(super) resolution: Resolution,
}

impl Page {
    /// A page of this image, whose lines have [`WIDTH`] pels.
    pub(super) fn new(bitmap: Bitmap, resolution: Resolution) -> Self {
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
