//! Page sizes: the number of bytes in a page as a bitmap and under each encoding.

pub(crate) mod charts;
mod scaling;

use super::facsimile::Coding;
use crate::units::Octets;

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
    pub raw: Octets,
    /// Modified Huffman, including EOL codes and RTC (return to control).
    pub mh: Octets,
    /// Modified READ, including EOL codes and RTC (return to control).
    pub mr: Octets,
    /// Modified modified READ (T.6), including the end-of-block code.
    pub mmr: Octets,
}

impl PageSizes {
    /// Returns the size of the page under the encoding `coding`.
    pub(crate) const fn encoded(&self, coding: Coding) -> Octets {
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
        let octets = Octets::new;
        let page = PageSizes { raw: octets(4), mh: octets(3), mr: octets(2), mmr: octets(1) };
        assert_eq!(Coding::ALL.map(|encoding| page.encoded(encoding).get()), [3, 2, 1]);
    }
}
