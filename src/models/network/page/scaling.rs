//! Computes the size of a received bitmap after the image processor has scaled it to the resolution
//! of a display or printer (paragraph \[0007\] of the patent).
//!
//! No image data is processed. A bitmap has one bit per pel (pixel), so its size is proportional to
//! the number of pels per unit area.

use super::Resolution;
use crate::base::units::{Bytes, DotsPerInch};

impl Resolution {
    /// Returns the size of a bitmap after scaling it from this resolution to the resolution `to`.
    /// `bitmap` is its size before scaling. Rounds up, so that a non-empty bitmap never becomes
    /// empty.
    pub fn scale(self, bitmap: Bytes, to: DotsPerInch) -> Bytes {
        let density = |dots_per_inch| u64::from(dots_per_inch) * DENSITY_SCALE;
        scale(bitmap, self.pels_per_100_inches(), (density(to.across()), density(to.down())))
    }

    /// Returns the (horizontal, vertical) pel density. It corresponds to 8 pels per millimetre, and
    /// 3.85 or 7.7 lines per millimetre (T.4 §2).
    pub(crate) const fn pels_per_100_inches(self) -> (u64, u64) {
        match self {
            Self::Standard => (20_320, 9_779),
            Self::Fine => (20_320, 19_558),
        }
    }
}

/// Densities are counted in pels per 100 inches, which makes the fax resolutions whole numbers.
const DENSITY_SCALE: u64 = 100;

/// Scales a bitmap's `size` between two (horizontal, vertical) pel densities, rounding up.
fn scale(size: Bytes, from: (u64, u64), to: (u64, u64)) -> Bytes {
    let pels_per_area = |(across, down)| u128::from(across) * u128::from(down);
    let bytes = (u128::from(size.get()) * pels_per_area(to)).div_ceil(pels_per_area(from));
    Bytes::new(u64::try_from(bytes).unwrap_or(u64::MAX))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::models::network::page::charts;

    fn dpi(text: &str) -> DotsPerInch {
        text.parse().unwrap()
    }

    #[test]
    fn scaled_chart_size_matches_its_area_in_dots() {
        let standard = charts::lookup("itu1", Resolution::Standard).unwrap().raw;
        let fine = charts::lookup("itu1", Resolution::Fine).unwrap().raw;
        // The chart measures 216 mm by 308.57 mm. That is 612.3 by 874.7 dots at 72 dpi, and
        // 2,551.2 by 3,644.5 dots at 300 dpi. Eight dots take one byte.
        assert_eq!(Resolution::Standard.scale(standard, dpi("72 dpi")), Bytes::new(66_945));
        assert_eq!(Resolution::Fine.scale(fine, dpi("72 dpi")), Bytes::new(66_945));
        assert_eq!(Resolution::Fine.scale(fine, dpi("300 dpi")), Bytes::new(1_162_237));
    }

    fn resolution() -> impl Strategy<Value = Resolution> {
        prop::sample::select(vec![Resolution::Standard, Resolution::Fine])
    }

    proptest! {
        #[test]
        fn scaling_to_the_same_resolution_keeps_the_size(
            bytes in 1..1_u64 << 40,
            source in resolution(),
        ) {
            let size = Bytes::new(bytes);
            prop_assert_eq!(
                scale(size, source.pels_per_100_inches(), source.pels_per_100_inches()),
                size
            );
        }

        #[test]
        fn scaled_size_is_monotonic_and_never_zero(
            bytes in 1..1_u64 << 30,
            extra_bytes in 0..1_000_u64,
            (across, down) in (1..=DotsPerInch::MAX, 1..=DotsPerInch::MAX),
            (other_across, other_down) in (1..=DotsPerInch::MAX, 1..=DotsPerInch::MAX),
            from in resolution(),
        ) {
            let coarse = DotsPerInch::new(across, down).unwrap();
            let dense = DotsPerInch::new(across.max(other_across), down.max(other_down)).unwrap();
            let size = Bytes::new(bytes);
            let scaled = from.scale(size, coarse);
            prop_assert!(scaled >= Bytes::new(1));
            prop_assert!(from.scale(size, dense) >= scaled);
            prop_assert!(from.scale(Bytes::new(bytes + extra_bytes), coarse) >= scaled);
        }

        #[test]
        fn scaling_up_and_down_again_adds_at_most_one_byte(
            bytes in 1..1_u64 << 30,
            source in resolution(),
        ) {
            let size = Bytes::new(bytes);
            let higher_density = (60_000, 60_000);
            let round_trip = scale(
                scale(size, source.pels_per_100_inches(), higher_density),
                higher_density,
                source.pels_per_100_inches(),
            );
            prop_assert!(round_trip >= size && round_trip.get() <= size.get() + 1);
        }
    }
}
