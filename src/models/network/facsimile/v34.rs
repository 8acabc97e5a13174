//! The rates and phase durations of a V.34 (Super G3) call.
//!
//! Such a call (T.30 Annex F) starts with a V.8 handshake and line probing, has no training check
//! (TCF), and exchanges its T.30 commands on a control channel of 1,200 bit/s instead of at 300
//! bit/s. Pages are always sent with error correction.
//!
//! **The durations come from documents and were not measured.** The three totals are the upper
//! limits in the service manual of the Fuji Xerox M355 df (section 6.1.35.7). The service manual
//! of the Canon MP360 series (table T-1-6) gives about 6 s, 1 s and 1 s; the longer start is used
//! so that lines are not undersized.

use std::fmt;

use crate::base::units::{BitRate, Span};

/// From the answer to the first page's data (Fuji Xerox).
const BEFORE_PAGES_MS: u64 = 9_900;
/// From the end of one page's data to the start of the next (Fuji Xerox).
const BETWEEN_PAGES_MS: u64 = 1_000;
/// From the end of the last page's data to the end of the call (Fuji Xerox).
const AFTER_PAGES_MS: u64 = 900;

// The manuals do not divide the totals among the signals, so these two parts are assumed. They
// decide when a page counts as received and as confirmed, but not how long a call takes.
/// Return to the control channel, and the partial page signal: PPS.
const PARTIAL_PAGE_MS: u64 = 400;
/// Message confirmation: MCF.
const CONFIRMATION_MS: u64 = 300;
/// Resynchronisation of the primary channel, which precedes every block of page data.
const RESYNCHRONISATION_MS: u64 = BETWEEN_PAGES_MS - PARTIAL_PAGE_MS - CONFIRMATION_MS;

/// V.8, line probing, training; CSI, DIS; TSI, DCS; CFR.
pub(super) const BEFORE_FIRST_PAGE: Span =
    Span::from_millis(BEFORE_PAGES_MS - RESYNCHRONISATION_MS);
/// The time for an error correction block beyond its frames, up to the end of PPS.
pub(super) const BLOCK_OVERHEAD: Span = Span::from_millis(RESYNCHRONISATION_MS + PARTIAL_PAGE_MS);
/// MCF.
pub(super) const CONFIRMATION: Span = Span::from_millis(CONFIRMATION_MS);
/// DCN.
pub(super) const DISCONNECT: Span =
    Span::from_millis(AFTER_PAGES_MS - PARTIAL_PAGE_MS - CONFIRMATION_MS);

/// A bit rate of V.34's primary channel, which carries the page data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct V34Rate {
    /// V.34's rates are the multiples of 2,400 bit/s up to 33,600.
    multiple: u8,
}

impl V34Rate {
    /// 33,600 bit/s.
    pub(crate) const FASTEST: Self = Self { multiple: 14 };

    /// Returns the rates that are faster than V.17, from 33,600 down to 16,800 bit/s.
    pub(crate) fn all() -> impl Iterator<Item = Self> {
        (7..=Self::FASTEST.multiple).rev().map(|multiple| Self { multiple })
    }

    pub(crate) const fn bit_rate(self) -> BitRate {
        BitRate::new(2_400 * self.multiple as u64)
    }
}

impl fmt::Display for V34Rate {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{} V.34", self.bit_rate().get())
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::base::units::Bytes;
    use crate::models::network::facsimile::t30::CallTimes;
    use crate::models::network::facsimile::{Capabilities, Coding, Modem};

    fn v17_times(ecm: bool, coding: Coding) -> CallTimes {
        CallTimes::new(Capabilities { modem: Modem::V17At14400, ecm, coding })
    }

    fn rates() -> impl Strategy<Value = V34Rate> {
        prop::sample::select(V34Rate::all().collect::<Vec<_>>())
    }

    #[test]
    fn call_without_error_correction_cannot_use_v34() {
        let times = v17_times(false, Coding::Mr);
        assert_eq!(times.with_v34(Some(V34Rate::FASTEST)), times);
    }

    proptest! {
        /// Checks the arithmetic against the manual's own way of adding up a call. This says
        /// nothing about real machines.
        #[test]
        fn call_takes_the_documented_overheads_plus_its_data(
            rate in rates(),
            frames in prop::collection::vec(1_u64..=256, 1..20),
        ) {
            let pages: Vec<_> = frames.iter().map(|frames| Bytes::new(256 * frames)).collect();
            let times = v17_times(true, Coding::Mmr).with_v34(Some(rate));
            let overhead = 9.9 + 1.0 * (pages.len() - 1) as f64 + 0.9;
            // A frame has 7 bytes besides its data, and bit stuffing adds 1.5 %.
            let bits = frames.iter().sum::<u64>() as f64 * 263.0 * 8.0 * 1.015;
            let expected = overhead + bits / rate.bit_rate().get() as f64;
            prop_assert!((times.whole_call(&pages).as_secs_f64() - expected).abs() < 1e-4);
        }

        #[test]
        fn call_is_never_slower_than_with_v17(
            rate in rates(),
            coding in prop::sample::select(Coding::ALL.to_vec()),
            bytes in prop::collection::vec(0_u64..1_000_000, 1..20),
        ) {
            let pages: Vec<_> = bytes.into_iter().map(Bytes::new).collect();
            let v17 = v17_times(true, coding);
            let v34 = v17.with_v34(Some(rate)).whole_call(&pages);
            prop_assert!(v34 < v17.whole_call(&pages));
            if coding != Coding::Mmr {
                prop_assert!(v34 < v17_times(false, coding).whole_call(&pages));
            }
        }
    }
}
