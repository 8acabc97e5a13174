//! Parses and formats quantities as a decimal number, a space and a unit ("1.5 s", "64 KiB", "10
//! Mbit/s", "20 /h"). A duration may have several parts ("1 min 30 s"). Input may spell a unit in
//! other ways too, which `spellings` lists.
//!
//! Parsing is exact: a value that is not a whole number of the type's base unit, such as the
//! nanosecond, is rejected, never rounded. Formatting uses the unit that gives the shortest exact
//! number.

use std::fmt;
use std::marker::PhantomData;
use std::ops::RangeInclusive;
use std::str::FromStr;

use serde::de::{self, Deserialize, Deserializer, Visitor};
use serde::{Serialize, Serializer};

use super::spellings::{explain_comma, find_unit, unit_pattern};
use super::{BitRate, Bytes, Date, Erlangs, EventRate, Span};
use crate::base::ordering::StableSort as _;

/// The maximum number of decimals parsed or printed.
const MAX_DECIMALS: usize = 24;

/// The characters allowed between a number and its unit: a space, and the no-break and thin spaces
/// that word processors insert.
pub(crate) const UNIT_SEPARATORS: [char; 4] = [' ', '\u{a0}', '\u{2009}', '\u{202f}'];

/// A regular expression that matches one of [`UNIT_SEPARATORS`].
pub(crate) const SEPARATOR_PATTERN: &str = "[ \u{a0}\u{2009}\u{202f}]";

/// A quantity that is written as a decimal number and a unit.
pub trait Quantity: Copy + Ord + fmt::Display + FromStr<Err = QuantityError> {
    /// The name of the quantity in error messages, such as "a duration".
    const WHAT: &'static str;
    /// A valid example for error messages.
    const EXAMPLE: &'static str;
    /// The units, as (symbol, size in base units). The base unit is what the type counts
    /// internally, such as the nanosecond for a duration.
    ///
    /// A value is printed in the unit that gives the shortest number. Ties go to a number without
    /// decimals, and then to the unit listed later. Zero is printed in the first unit.
    const UNITS: &'static [(&'static str, u64)];
    /// The unit to suggest when a number has none.
    const USUAL: &'static str;
    /// Whether a value may be written in several parts, such as "1 min 30 s".
    const IN_PARTS: bool = false;
}

impl Quantity for Span {
    const WHAT: &'static str = "a duration";
    const EXAMPLE: &'static str = "30 s";
    const UNITS: &'static [(&'static str, u64)] = &[
        ("s", 1_000_000_000),
        ("ns", 1),
        ("us", 1_000),
        ("ms", 1_000_000),
        ("min", 60_000_000_000),
        ("h", 3_600_000_000_000),
        ("d", 86_400_000_000_000),
    ];
    const USUAL: &'static str = "s";
    const IN_PARTS: bool = true;
}

impl Quantity for Bytes {
    const WHAT: &'static str = "a size";
    const EXAMPLE: &'static str = "64 KiB";
    const UNITS: &'static [(&'static str, u64)] = &[
        ("B", 1),
        ("kB", 1_000),
        ("MB", 1_000_000),
        ("GB", 1_000_000_000),
        ("KiB", 1 << 10),
        ("MiB", 1 << 20),
        ("GiB", 1 << 30),
    ];
    const USUAL: &'static str = "KiB";
}

impl Quantity for BitRate {
    const WHAT: &'static str = "a bit rate";
    const EXAMPLE: &'static str = "10 Mbit/s";
    const UNITS: &'static [(&'static str, u64)] =
        &[("bit/s", 1), ("kbit/s", 1_000), ("Mbit/s", 1_000_000), ("Gbit/s", 1_000_000_000)];
    const USUAL: &'static str = "Mbit/s";
}

impl Quantity for EventRate {
    const WHAT: &'static str = "a rate";
    const EXAMPLE: &'static str = "20 /h";
    const UNITS: &'static [(&'static str, u64)] = &[
        ("/d", 1_000_000),
        ("/h", 24 * 1_000_000),
        ("/min", 1_440 * 1_000_000),
        ("/s", 86_400 * 1_000_000),
    ];
    const USUAL: &'static str = "/h";
}

impl Quantity for Erlangs {
    const WHAT: &'static str = "a traffic intensity";
    const EXAMPLE: &'static str = "4.5 erlang";
    const UNITS: &'static [(&'static str, u64)] = &[("erlang", 1_000_000)];
    const USUAL: &'static str = "erlang";
}

/// An error from parsing a quantity.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum QuantityError {
    /// The text does not begin with a decimal number.
    NoNumber,
    /// The number, given here, has no unit.
    NoUnit(String),
    /// The unit, given here, is not valid for this quantity. If the number has a comma, it is given too.
    WrongUnit(String),
    /// The value is negative.
    Negative,
    /// The value is not a whole number of the base unit.
    TooFine,
    /// The value does not fit into 64 bits.
    TooLarge,
}

impl QuantityError {
    /// Returns a message that describes the error and shows a valid value of `Q`.
    pub fn explain<Q: Quantity>(&self) -> String {
        let quantity = Q::WHAT;
        let example = Q::EXAMPLE;
        match self {
            Self::NoNumber => {
                format!("expected {quantity}: a number and a unit, such as \"{example}\"")
            }
            // Comparing the suggested units tests whether `Q` is a duration.
            Self::NoUnit(number)
                if Q::USUAL == Span::USUAL && format_unix_timestamp(number).is_some() =>
            {
                let date = format_unix_timestamp(number).unwrap_or_default();
                format!(
                    "the number {number} has no unit; as a Unix timestamp it would be {date}; \
                     expected {quantity} such as \"{example}\", or a date where dates are allowed"
                )
            }
            Self::NoUnit(number) => {
                format!(
                    "the number {number} has no unit; expected {quantity} such as \"{number} {}\"",
                    Q::USUAL
                )
            }
            Self::WrongUnit(unit) => {
                if let Some(message) = explain_comma(unit) {
                    return message;
                }
                let units = units_by_size::<Q>().join(", ");
                format!(
                    "`{unit}` is not a valid unit for {quantity}; use one of {units}, as in \
                     \"{example}\""
                )
            }
            Self::Negative => {
                format!("{quantity} cannot be negative; use a value such as \"{example}\"")
            }
            Self::TooFine => format!(
                "this value is too precise for {quantity}; use fewer decimals, as in \"{example}\""
            ),
            Self::TooLarge => {
                format!("this value is too large for {quantity}; use a value such as \"{example}\"")
            }
        }
    }
}

/// Formats `number` as a date if it is a plausible Unix timestamp, between 2001 and 2096.
fn format_unix_timestamp(number: &str) -> Option<String> {
    let seconds =
        number.parse().ok().filter(|seconds| (1_000_000_000..4_000_000_000).contains(seconds))?;
    Some((Date::from_ymd(1970, 1, 1)? + Span::from_secs(seconds)).format_to_minute())
}

impl fmt::Display for QuantityError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::NoNumber => "no number",
            Self::NoUnit(_) => "no unit",
            Self::WrongUnit(_) => "wrong unit",
            Self::Negative => "negative",
            Self::TooFine => "too precise",
            Self::TooLarge => "too large",
        })
    }
}

impl std::error::Error for QuantityError {}

/// Returns a regular expression that matches the text form of `Q`.
pub(crate) fn pattern<Q: Quantity>() -> String {
    let part = format!(r"([0-9]*\.)?[0-9]+{SEPARATOR_PATTERN}?{}", unit_pattern::<Q>());
    if Q::IN_PARTS { format!("^({part}{SEPARATOR_PATTERN}?)+$") } else { format!("^{part}$") }
}

/// Returns the unit symbols, smallest unit first.
fn units_by_size<Q: Quantity>() -> Vec<&'static str> {
    let mut units = Q::UNITS.to_vec();
    units.stable_sort_by_key(|(_, size)| *size);
    units.into_iter().map(|(unit, _)| unit).collect()
}

/// Formats `range` for messages, as in "from 1 s to 365 d".
pub(crate) fn format_range<Q: Quantity>(range: &RangeInclusive<Q>) -> String {
    format!("from {} to {}", range.start(), range.end())
}

/// Parses `text` into base units of `Q`.
fn parse<Q: Quantity>(text: &str) -> Result<u64, QuantityError> {
    let text = &*text.split_whitespace().collect::<Vec<_>>().join(" ");
    let (mut rest, negative) = match text.strip_prefix('-') {
        Some(rest) => (rest, true),
        None => (text, false),
    };
    let mut base_units = 0_u64;
    loop {
        let (part, following) =
            rest.split_at(if Q::IN_PARTS { part_length(rest) } else { rest.len() });
        let value = parse_part::<Q>(part.trim_end())?;
        base_units = base_units.checked_add(value).ok_or(QuantityError::TooLarge)?;
        if following.is_empty() {
            break;
        }
        rest = following;
    }
    if negative && base_units > 0 { Err(QuantityError::Negative) } else { Ok(base_units) }
}

/// Returns the length of the first number in `text` together with its unit.
fn part_length(text: &str) -> usize {
    let Some(unit_start) = text.find(char::is_alphabetic) else { return text.len() };
    let unit_length = text[unit_start..].find(|c: char| c.is_ascii_digit() || c == '.');
    unit_length.map_or(text.len(), |length| unit_start + length)
}

/// Parses one number and its unit into base units.
fn parse_part<Q: Quantity>(text: &str) -> Result<u64, QuantityError> {
    if explain_comma(text).is_some() {
        return Err(QuantityError::WrongUnit(text.to_owned()));
    }
    let number_len = text.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(text.len());
    let (number, rest) = text.split_at(number_len);
    let (integer_part, decimals) = number.split_once('.').unwrap_or((number, "0"));
    if number.is_empty() || decimals.is_empty() || decimals.contains('.') {
        return Err(QuantityError::NoNumber);
    }
    let unit = rest.trim_start();
    if unit.is_empty() {
        return Err(QuantityError::NoUnit(number.to_owned()));
    }
    let (_, unit_size) =
        find_unit::<Q>(unit).ok_or_else(|| QuantityError::WrongUnit(unit.to_owned()))?;
    let integer_part = if integer_part.is_empty() { "0" } else { integer_part };
    to_base_units(integer_part, decimals.trim_end_matches('0'), unit_size)
}

/// Returns the decimal number `integer_part.decimals` multiplied by `unit_size`, exactly.
fn to_base_units(integer_part: &str, decimals: &str, unit_size: u64) -> Result<u64, QuantityError> {
    if decimals.len() > MAX_DECIMALS {
        return Err(QuantityError::TooFine);
    }
    let integer_part: u64 = integer_part.parse().map_err(|_| QuantityError::TooLarge)?;
    let numerator = decimals.bytes().fold(0, |sum, digit| sum * 10 + u128::from(digit - b'0'));
    let scale = 10_u128.pow(decimals.len() as u32);
    let fraction = numerator.checked_mul(unit_size.into()).ok_or(QuantityError::TooFine)?;
    if !fraction.is_multiple_of(scale) {
        return Err(QuantityError::TooFine);
    }
    let base_units = u128::from(integer_part) * u128::from(unit_size) + fraction / scale;
    u64::try_from(base_units).map_err(|_| QuantityError::TooLarge)
}

/// Formats `base_units / unit_size` as an exact decimal number, or returns `None` if that would
/// take `MAX_DECIMALS` decimals or more.
fn format_in_unit(base_units: u64, unit_size: u64) -> Option<String> {
    let mut text = (base_units / unit_size).to_string();
    let mut remainder = u128::from(base_units % unit_size);
    if remainder > 0 {
        text.push('.');
    }
    for _ in 0..MAX_DECIMALS {
        if remainder == 0 {
            return Some(text);
        }
        remainder *= 10;
        text.push(char::from(b'0' + (remainder / u128::from(unit_size)) as u8));
        remainder %= u128::from(unit_size);
    }
    None
}

/// Writes a value of `Q`, given in base units, in the unit that gives the shortest exact number.
/// See [`Quantity::UNITS`] for how ties are broken.
fn write<Q: Quantity>(base_units: u64, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    let forms =
        Q::UNITS.iter().filter_map(|&(unit, size)| Some((format_in_unit(base_units, size)?, unit)));
    let (number, unit) = forms
        .enumerate()
        .min_by_key(|(unit_index, (number, _))| {
            let tie_breaker =
                if base_units == 0 { *unit_index } else { Q::UNITS.len() - unit_index };
            (number.len(), number.contains('.'), tie_breaker)
        })
        .expect("the base unit itself is always exact")
        .1;
    f.pad(&format!("{number} {unit}"))
}

macro_rules! impl_text_conversions {
    ($($quantity:ident),*) => {$(
        impl fmt::Display for $quantity {
            /// The shortest exact form, such as "1.5 s" or "64 KiB".
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write::<Self>(self.0, f)
            }
        }

        impl FromStr for $quantity {
            type Err = QuantityError;
            fn from_str(text: &str) -> Result<Self, QuantityError> {
                parse::<Self>(text).map(Self)
            }
        }

        impl Serialize for $quantity {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.collect_str(self)
            }
        }

        impl<'de> Deserialize<'de> for $quantity {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                deserializer.deserialize_str(QuantityVisitor(PhantomData))
            }
        }
    )*};
}

/// Deserializes a quantity from a string.
struct QuantityVisitor<Q>(PhantomData<Q>);

impl<Q: Quantity> Visitor<'_> for QuantityVisitor<Q> {
    type Value = Q;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} such as \"{}\"", Q::WHAT, Q::EXAMPLE)
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Q, E> {
        text.parse().map_err(|error: QuantityError| E::custom(error.explain::<Q>()))
    }
}

impl_text_conversions!(Span, Bytes, BitRate, EventRate, Erlangs);

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn quantities_are_parsed_exactly() {
        assert_eq!("30 s".parse(), Ok(Span::from_secs(30)));
        assert_eq!("1.5 min".parse(), Ok(Span::from_secs(90)));
        assert_eq!(".5 min".parse(), Ok(Span::from_secs(30)));
        assert_eq!("0.000000001 s".parse(), Ok(Span::from_nanos(1)));
        assert_eq!("0.1 us".parse(), Ok(Span::from_nanos(100)));
        assert_eq!("2d".parse(), Ok(Span::from_secs(172_800)));
        assert_eq!("1 min 58 s".parse(), Ok(Span::from_secs(118)));
        assert_eq!("1h 30min 0.5s".parse(), Ok(Span::from_millis(5_400_500)));
        assert_eq!("64 KiB".parse(), Ok(Bytes::new(65_536)));
        assert_eq!("1.5 kB".parse(), Ok(Bytes::new(1_500)));
        assert_eq!("14.4 kbit/s".parse(), Ok(BitRate::new(14_400)));
        assert_eq!("20 /h".parse::<EventRate>().unwrap(), "480 /d".parse().unwrap());
        assert_eq!("-0 s".parse(), Ok(Span::ZERO));
    }

    #[test]
    fn every_separator_is_accepted_between_number_and_unit() {
        for separator in UNIT_SEPARATORS {
            let text = format!("1{separator}h{separator}30{separator}min");
            assert_eq!(text.parse(), Ok(Span::from_secs(5_400)), "{text:?}");
        }
    }

    #[test]
    fn unix_timestamp_given_as_duration_gets_a_hint() {
        let message = |number: &str| QuantityError::NoUnit(number.to_owned()).explain::<Span>();
        let expected_prefix = "the number 1772460300 has no unit; as a Unix timestamp it would be 2026-03-02 \
             14:05; ";
        assert!(message("1772460300").starts_with(expected_prefix), "{}", message("1772460300"));
        assert!(message("30").ends_with("such as \"30 s\""));
        let size_message = QuantityError::NoUnit("1772460300".to_owned()).explain::<Bytes>();
        assert!(size_message.ends_with("such as \"1772460300 KiB\""), "{size_message}");
    }

    #[test]
    fn invalid_text_gives_the_matching_error() {
        let error = |text: &str| text.parse::<Span>().unwrap_err();
        for text in ["", "s", "soon", ". s", "1. s", "1.2.3 s", "+5 s", "inf s", "NaN s"] {
            assert_eq!(error(text), QuantityError::NoNumber, "{text}");
        }
        assert_eq!(error("30"), QuantityError::NoUnit("30".to_owned()));
        assert_eq!(error("30 sek"), QuantityError::WrongUnit("sek".to_owned()));
        assert_eq!(error("30 KiB"), QuantityError::WrongUnit("KiB".to_owned()));
        assert_eq!(error("1e3 s"), QuantityError::WrongUnit("e".to_owned()));
        assert_eq!(error("1 min 58"), QuantityError::NoUnit("58".to_owned()));
        assert_eq!(error("200000 d 200000 d"), QuantityError::TooLarge);
        assert_eq!(
            "1 MiB 5 B".parse::<Bytes>(),
            Err(QuantityError::WrongUnit("MiB 5 B".to_owned()))
        );
        assert_eq!(error("-1 min 3 s"), QuantityError::Negative);
        assert_eq!(error("-1 s"), QuantityError::Negative);
        assert_eq!(error("0.3 ns"), QuantityError::TooFine);
        assert_eq!(error(&format!("0.{}1 d", "0".repeat(40))), QuantityError::TooFine);
        assert_eq!(error("99999999999 d"), QuantityError::TooLarge);
        assert_eq!(error("99999999999999999999999 ns"), QuantityError::TooLarge);
        assert_eq!("1.5 B".parse::<Bytes>(), Err(QuantityError::TooFine));
    }

    #[test]
    fn the_shortest_form_is_printed() {
        assert_eq!(Span::ZERO.to_string(), "0 s");
        assert_eq!(Span::from_millis(1_500).to_string(), "1.5 s");
        assert_eq!(Span::from_millis(500).to_string(), "500 ms");
        assert_eq!(Span::from_secs(90).to_string(), "90 s");
        assert_eq!(Span::from_secs(600).to_string(), "10 min");
        assert_eq!(Span::from_secs(36 * 3_600).to_string(), "36 h");
        assert_eq!(Bytes::ZERO.to_string(), "0 B");
        assert_eq!(Bytes::new(65_536).to_string(), "64 KiB");
        assert_eq!(Bytes::new(512).to_string(), "512 B");
        assert_eq!(Bytes::new(20 << 20).to_string(), "20 MiB");
        assert_eq!(BitRate::new(14_400).to_string(), "14.4 kbit/s");
        assert_eq!(BitRate::new(10_000_000).to_string(), "10 Mbit/s");
        assert_eq!("480 /d".parse::<EventRate>().unwrap().to_string(), "20 /h");
        assert_eq!(format!("{:>8}", Span::from_secs(5)), "     5 s");
    }

    proptest! {
        #[test]
        fn quantities_round_trip_through_text(base_units: u64) {
            prop_assert_eq!(Span(base_units).to_string().parse(), Ok(Span(base_units)));
            prop_assert_eq!(Bytes(base_units).to_string().parse(), Ok(Bytes(base_units)));
            prop_assert_eq!(BitRate(base_units).to_string().parse(), Ok(BitRate(base_units)));
            prop_assert_eq!(EventRate(base_units).to_string().parse(), Ok(EventRate(base_units)));
        }

        #[test]
        fn any_text_is_rejected_or_round_trips(text in "[-0-9. a-zKM/]{0,30}|([0-9.]{1,3} ?(s|min|h|ms) ?){1,3}") {
            if let Ok(span) = text.parse::<Span>() {
                prop_assert_eq!(span.to_string().parse(), Ok(span));
            }
        }
    }
}
