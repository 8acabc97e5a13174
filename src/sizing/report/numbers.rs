//! Rounds numbers to the digits that their confidence intervals support.

use crate::base::statistics::interval::MeanEstimate;
use crate::base::words::format_thousands;

/// The side to which a value is rounded. Against a target it is the worse one, so that a miss never looks like
/// a pass.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Rounding {
    Down,
    Up,
}

/// Returns half the width of the interval of `mean`, or 0 if it has none.
pub(crate) fn margin(mean: MeanEstimate) -> f64 {
    mean.interval.map_or(0.0, |interval| (interval.high - interval.low) / 2.0)
}

/// Formats `fraction` as a percentage, with decimals only near 0 and 100 % and as far as its `margin`
/// supports them. It has at least the decimals of the `limit` against which it is held.
pub(crate) fn percentage(fraction: f64, margin: f64, limit: f64, rounding: Rounding) -> String {
    const MAX_DECIMALS: u32 = 6;
    /// Absorbs the floating-point error of a complement.
    const TOLERANCE: f64 = 1e-7;
    let percent = fraction * 100.0;
    let distance_from_end = percent.min(100.0 - percent).abs();
    let mut decimals = match distance_from_end {
        ..TOLERANCE => return format!("{:.0} %", percent.abs()),
        ..0.1 if margin < 0.001 => 2,
        ..1.0 => 1,
        ..10.0 if margin < 0.01 => 1,
        _ => 0,
    };
    let scaled = |value: f64, decimals: u32| value * 100.0 * f64::from(10_u32.pow(decimals));
    while decimals < MAX_DECIMALS
        && (scaled(limit, decimals) - scaled(limit, decimals).round()).abs() > TOLERANCE
    {
        decimals += 1;
    }
    let digits = match rounding {
        Rounding::Down => (scaled(fraction, decimals) + TOLERANCE).floor(),
        Rounding::Up => (scaled(fraction, decimals) - TOLERANCE).ceil(),
    };
    format!("{:.*} %", decimals as usize, digits / f64::from(10_u32.pow(decimals)))
}

/// Formats a mean number of faxes. Only a small one has decimals.
pub(crate) fn amount(value: f64) -> String {
    match value {
        ..=-0.005 => format!("-{}", amount(-value)),
        ..0.005 => "0".to_owned(),
        ..0.05 => format!("{value:.2}"),
        ..9.95 => format!("{value:.1}").trim_end_matches(".0").to_owned(),
        _ => format_thousands(value.round() as u64),
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn digits_follow_the_value_and_its_margin() {
        let show = |fraction, margin| percentage(fraction, margin, 0.99, Rounding::Down);
        assert_eq!([show(0.8144, 0.001), show(0.9944, 0.002)], ["81 %", "99.4 %"]);
        assert_eq!([show(0.967, 0.002), show(0.967, 0.02)], ["96.7 %", "96 %"]);
        assert_eq!([show(0.999_99, 0.0), show(1.0, 0.0)], ["99.99 %", "100 %"]);
        assert_eq!(percentage(1.304, 0.01, 1.3, Rounding::Up), "131 %");
        assert_eq!([1.0, 0.26, 0.001, -3.04, 1234.4].map(amount), ["1", "0.3", "0", "-3", "1,234"]);
    }

    proptest! {
        #[test]
        fn rounding_never_crosses_the_limit(
            limit in 1..10_000_i32,
            offset in -3_000..3_000_i32,
            margin in 0.0..0.05_f64,
        ) {
            let limit_percent = f64::from(limit) / 100.0;
            let fraction = f64::from((limit * 1_000 + offset).clamp(0, 10_000_000)) / 1e7;
            let shown = |rounding| -> f64 {
                let text = percentage(fraction, margin, limit_percent / 100.0, rounding);
                text.trim_end_matches(" %").parse().unwrap()
            };
            prop_assert_eq!(shown(Rounding::Down) >= limit_percent, offset >= 0);
            prop_assert_eq!(shown(Rounding::Up) <= limit_percent, offset <= 0);
        }
    }
}
