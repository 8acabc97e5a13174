//! Capabilities of Group 3 fax machines, and their negotiation at the start of a call.

mod session;
pub(crate) mod t30;
mod v34;

use std::fmt;

pub(crate) use session::Session;
pub(crate) use v34::V34Rate;

use crate::base::units::BitRate;

/// A modulation and bit rate for page data. Variants are in fallback order, fastest first.
///
/// V.34 has no variant. A machine with V.34, and a call that uses it, have the mode here to which
/// they would fall back.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Modem {
    /// V.17 at 14,400 bit/s.
    V17At14400,
    /// V.17 at 12,000 bit/s.
    V17At12000,
    /// V.17 at 9,600 bit/s.
    V17At9600,
    /// V.29 at 9,600 bit/s.
    V29At9600,
    /// V.17 at 7,200 bit/s.
    V17At7200,
    /// V.29 at 7,200 bit/s.
    V29At7200,
    /// V.27ter at 4,800 bit/s.
    V27terAt4800,
    /// V.27ter at 2,400 bit/s, which every Group 3 fax machine supports (T.30 §5.3.6.2).
    V27terAt2400,
}

/// The encoding (compression scheme) of a page's scan lines, from least to most compact.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Coding {
    /// Modified Huffman, one-dimensional, which every Group 3 fax machine supports (T.4 §4.1).
    Mh,
    /// Modified READ, two-dimensional (T.4 §4.2).
    Mr,
    /// Modified modified READ (T.6); only with error correction.
    Mmr,
}

/// The best settings that a fax machine supports or, after negotiation, the settings of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Capabilities {
    /// The fastest modulation and bit rate.
    pub modem: Modem,
    /// Whether error correction mode (ECM, T.30 Annex A) is supported or, after negotiation, used.
    pub ecm: bool,
    /// The most compact encoding.
    pub coding: Coding,
}

impl Modem {
    /// All variants, fastest first.
    pub const ALL: [Self; 8] = [
        Self::V17At14400,
        Self::V17At12000,
        Self::V17At9600,
        Self::V29At9600,
        Self::V17At7200,
        Self::V29At7200,
        Self::V27terAt4800,
        Self::V27terAt2400,
    ];

    /// Returns the bit rate of page data.
    pub const fn rate(self) -> BitRate {
        BitRate::new(match self {
            Self::V17At14400 => 14_400,
            Self::V17At12000 => 12_000,
            Self::V17At9600 | Self::V29At9600 => 9_600,
            Self::V17At7200 | Self::V29At7200 => 7_200,
            Self::V27terAt4800 => 4_800,
            Self::V27terAt2400 => 2_400,
        })
    }

    /// Returns the rate and modulation as text, such as "14400 V.17".
    pub const fn name(self) -> &'static str {
        match self {
            Self::V17At14400 => "14400 V.17",
            Self::V17At12000 => "12000 V.17",
            Self::V17At9600 => "9600 V.17",
            Self::V29At9600 => "9600 V.29",
            Self::V17At7200 => "7200 V.17",
            Self::V29At7200 => "7200 V.29",
            Self::V27terAt4800 => "4800 V.27ter",
            Self::V27terAt2400 => "2400 V.27ter",
        }
    }

    const fn is_v17(self) -> bool {
        matches!(self, Self::V17At14400 | Self::V17At12000 | Self::V17At9600 | Self::V17At7200)
    }

    /// Returns whether a machine whose fastest modem is `self` also supports `modem`. A machine
    /// supports every slower modem too, except that only a V.17 machine supports the V.17 rates.
    fn supports(self, modem: Self) -> bool {
        self <= modem && (self.is_v17() || !modem.is_v17())
    }
}

impl Coding {
    /// All variants, least compact first.
    pub const ALL: [Self; 3] = [Self::Mh, Self::Mr, Self::Mmr];

    /// Returns "MH", "MR" or "MMR".
    pub const fn name(self) -> &'static str {
        match self {
            Self::Mh => "MH",
            Self::Mr => "MR",
            Self::Mmr => "MMR",
        }
    }
}

/// Returns the settings of a call between two fax machines: the fastest common modem, error
/// correction if both support it, and the most compact common encoding (MMR only with error
/// correction).
pub(crate) fn negotiate(first: Capabilities, second: Capabilities) -> Capabilities {
    let is_common = |modem: &Modem| first.modem.supports(*modem) && second.modem.supports(*modem);
    let modem = Modem::ALL
        .into_iter()
        .find(is_common)
        .expect("every machine supports V.27ter at 2,400 bit/s");
    let ecm = first.ecm && second.ecm;
    let best_allowed = if ecm { Coding::Mmr } else { Coding::Mr };
    let coding = first.coding.min(second.coding).min(best_allowed);
    Capabilities { modem, ecm, coding }
}

impl fmt::Display for Modem {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.pad(self.name())
    }
}

impl fmt::Display for Coding {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.pad(self.name())
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn capabilities() -> impl Strategy<Value = Capabilities> {
        let modem = prop::sample::select(Modem::ALL.to_vec());
        let coding = prop::sample::select(Coding::ALL.to_vec());
        (modem, any::<bool>(), coding).prop_map(|(modem, ecm, coding)| Capabilities {
            modem,
            ecm,
            coding,
        })
    }

    #[test]
    fn modem_name_starts_with_its_rate() {
        for modem in Modem::ALL {
            let rate: u64 = modem.name().split(' ').next().unwrap().parse().unwrap();
            assert_eq!(modem.rate().get(), rate);
        }
    }

    #[test]
    fn negotiation_falls_back_to_the_older_machine() {
        let old = Capabilities { modem: Modem::V29At9600, ecm: false, coding: Coding::Mh };
        let new = Capabilities { modem: Modem::V17At14400, ecm: true, coding: Coding::Mmr };
        assert_eq!(negotiate(old, new), old);
    }

    #[test]
    fn mmr_requires_error_correction() {
        let new = Capabilities { modem: Modem::V17At14400, ecm: true, coding: Coding::Mmr };
        let without_ecm = Capabilities { ecm: false, ..new };
        assert_eq!(negotiate(new, new).coding, Coding::Mmr);
        assert_eq!(negotiate(new, without_ecm).coding, Coding::Mr);
    }

    #[test]
    fn v17_requires_support_on_both_sides() {
        let slow = Capabilities { modem: Modem::V17At7200, ecm: false, coding: Coding::Mh };
        let v29 = Capabilities { modem: Modem::V29At9600, ..slow };
        assert_eq!(negotiate(slow, v29).modem, Modem::V29At7200);
    }

    proptest! {
        #[test]
        fn negotiation_is_symmetric_and_within_both_capabilities(
            first in capabilities(),
            second in capabilities(),
        ) {
            let agreed = negotiate(first, second);
            prop_assert_eq!(agreed, negotiate(second, first));
            prop_assert_eq!(agreed, negotiate(agreed, first), "negotiation is idempotent");
            // Modems are ordered fastest first, so a greater one is slower.
            prop_assert!(agreed.modem >= first.modem && agreed.modem >= second.modem);
            prop_assert!(agreed.coding <= first.coding && agreed.coding <= second.coding);
            prop_assert_eq!(agreed.ecm, first.ecm && second.ecm);
            prop_assert!(agreed.ecm || agreed.coding != Coding::Mmr);
        }
    }
}
