//! Page sizes: the number of bytes in a page as a bitmap and under each encoding.

pub(crate) mod charts;
mod scaling;

use super::facsimile::Coding;
use crate::base::units::Bytes;

/// The vertical resolution of a page. The horizontal resolution is always 8 pels (pixels) per
/// millimetre (T.4 §2).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Resolution {
    /// 3.85 lines per millimetre.
    Standard,
    /// 7.7 lines per millimetre.
    Fine,
}

/// The size of one page, as a bitmap and as sent under each encoding.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct PageSizes {
    /// The uncompressed bitmap, with one bit per pel.
    pub raw: Bytes,
    /// Modified Huffman, including EOL codes and RTC (return to control).
    pub mh: Bytes,
    /// Modified READ, including EOL codes and RTC (return to control).
    pub mr: Bytes,
    /// Modified modified READ (T.6), including the end-of-block code.
    pub mmr: Bytes,
}

impl PageSizes {
    /// Returns the size of the page under the encoding `coding`.
    pub(crate) const fn encoded(&self, coding: Coding) -> Bytes {
        match coding {
            Coding::Mh => self.mh,
            Coding::Mr => self.mr,
            Coding::Mmr => self.mmr,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn encoded_selects_the_size_for_each_encoding() {
        let bytes = Bytes::new;
        let page = PageSizes { raw: bytes(4), mh: bytes(3), mr: bytes(2), mmr: bytes(1) };
        assert_eq!(Coding::ALL.map(|encoding| page.encoded(encoding).get()), [3, 2, 1]);
    }
}
