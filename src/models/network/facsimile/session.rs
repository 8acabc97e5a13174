//! Encodes the negotiated parameters of a call, as a T.30 DCS (digital command signal) frame and in
//! the packed integer format of the HylaFAX fax server's logs.

use super::{Capabilities, Coding, Modem, V34Rate};
use crate::models::network::page::Resolution;

/// The negotiated parameters of a call, and the resolution of its pages. Both output formats assume
/// A4 pages (215 mm by 297 mm, 1,728 pels per line) and no fill bits (a minimum scan line time of 0
/// ms).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Session {
    /// The negotiated settings. For a V.34 call, the modem is the one to which it would fall back.
    pub capabilities: Capabilities,
    /// The resolution at which the pages were scanned.
    pub resolution: Resolution,
}

impl Session {
    /// Returns the DCS bytes in hexadecimal, separated by spaces: three, or four with error
    /// correction. Bit 1 of T.30's table 2 is the most significant bit of the first byte. The call
    /// uses V.34 if `v34` is given.
    pub(crate) fn dcs_with(self, v34: Option<V34Rate>) -> String {
        let Capabilities { modem, ecm, coding } = self.capabilities;
        // Bits 11 to 14.
        let rate_bits = match modem {
            // V.34 agrees on its rate outside T.30 (see `Class2Params::update` in HylaFAX).
            _ if v34.is_some() => 0b0000,
            Modem::V27terAt2400 => 0b0000,
            Modem::V27terAt4800 => 0b0100,
            Modem::V29At9600 => 0b1000,
            Modem::V29At7200 => 0b1100,
            Modem::V17At14400 => 0b0001,
            Modem::V17At12000 => 0b0101,
            Modem::V17At9600 => 0b1001,
            Modem::V17At7200 => 0b1101,
        };
        let fine = u8::from(self.resolution == Resolution::Fine);
        // Bit 10: receive; bit 15: fine resolution (7.7 lines per mm); bit 16: two-dimensional
        // coding.
        let second_byte = 1 << 6 | rate_bits << 2 | fine << 1 | u8::from(coding == Coding::Mr);
        // Bits 21 to 23: minimum scan line time; bit 24: a byte follows.
        let third_byte = 0b111 << 1 | u8::from(ecm);
        // Bit 27: error correction; bit 31: T.6 coding.
        let fourth_byte = 1_u8 << 5 | u8::from(coding == Coding::Mmr) << 1;
        let basic_bytes = format!("00 {second_byte:02X} {third_byte:02X}");
        if ecm { format!("{basic_bytes} {fourth_byte:02X}") } else { basic_bytes }
    }

    /// Returns the session parameters as HylaFAX packs them, for a call that uses V.34 if `v34` is
    /// given. From the lowest bit up: three bits for the vertical resolution, six for the
    /// signalling rate (two of them unused), three for the page width, two for the page length, two
    /// for the data format, one for error correction, one for binary file transfer, three for the
    /// minimum scan line time, and then the version, 1. See `Class2Params::encode` in HylaFAX 4.3
    /// and later; `xferfaxstats` decodes this layout.
    pub(crate) fn params_with(self, v34: Option<V34Rate>) -> u32 {
        let Capabilities { modem, ecm, coding } = self.capabilities;
        // From `BR_2400` = 0 to `BR_33600` = 13.
        let rate_code = (v34.map_or(modem.rate(), V34Rate::bit_rate).get() / 2_400 - 1) as u32;
        let format = match coding {
            Coding::Mh => 0,
            Coding::Mr => 1,
            Coding::Mmr => 3,
        };
        let fine = u32::from(self.resolution == Resolution::Fine);
        fine | rate_code << 3 | format << 14 | u32::from(ecm) << 16 | 1 << 21
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn session(modem: Modem, ecm: bool, coding: Coding, resolution: Resolution) -> Session {
        Session { capabilities: Capabilities { modem, ecm, coding }, resolution }
    }

    /// The expected values were derived bit by bit from T.30's table 2.
    #[test]
    fn dcs_matches_t30_table_2() {
        let old = session(Modem::V29At9600, false, Coding::Mh, Resolution::Standard);
        assert_eq!(old.dcs_with(None), "00 60 0E");
        let new = session(Modem::V17At14400, true, Coding::Mmr, Resolution::Fine);
        assert_eq!(new.dcs_with(None), "00 46 0F 22");
        let intermediate = session(Modem::V17At7200, true, Coding::Mr, Resolution::Standard);
        assert_eq!(intermediate.dcs_with(None), "00 75 0F 20");
    }

    /// Both values come from the log in `tests/fixtures/`. 2211880 is 14,400 bit/s, MMR and error
    /// correction. 3416105 is 14,400 bit/s, MH, fine resolution, unlimited page length and a
    /// minimum scan line time of 20 ms.
    #[test]
    fn params_match_hylafax_encoding() {
        let new = session(Modem::V17At14400, true, Coding::Mmr, Resolution::Standard);
        assert_eq!(new.params_with(None), 2_211_880);
        let fine = session(Modem::V17At14400, false, Coding::Mh, Resolution::Fine);
        // Add the page length and scan line time, which `params` always leaves at zero.
        assert_eq!(fine.params_with(None) | 2 << 12 | 5 << 18, 3_416_105);
        let slow = session(Modem::V27terAt4800, false, Coding::Mr, Resolution::Standard);
        assert_eq!(slow.params_with(None), 1 << 21 | 1 << 14 | 1 << 3);
    }
}
