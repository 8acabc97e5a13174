//! The resolution of a display or printer, in dots per inch.

use std::fmt;
use std::str::FromStr;

use super::text::UNIT_SEPARATORS;

/// The horizontal and vertical resolution of a display or printer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct DotsPerInch {
    horizontal: u32,
    vertical: u32,
}

impl DotsPerInch {
    /// The highest resolution that is accepted in either direction, in dots per inch.
    pub const MAX: u32 = 10_000;

    /// Creates a resolution. Returns `None` unless both values are from 1 to [`Self::MAX`].
    pub fn new(horizontal: u32, vertical: u32) -> Option<Self> {
        let is_valid = |dots| (1..=Self::MAX).contains(&dots);
        (is_valid(horizontal) && is_valid(vertical)).then_some(Self { horizontal, vertical })
    }

    /// Returns the horizontal resolution, in dots per inch.
    pub const fn across(self) -> u32 {
        self.horizontal
    }

    /// Returns the vertical resolution, in dots per inch.
    pub const fn down(self) -> u32 {
        self.vertical
    }
}

impl fmt::Display for DotsPerInch {
    /// Formats the resolution as "72 dpi", or as "300x600 dpi" if the horizontal and vertical
    /// values differ.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { horizontal, vertical } = self;
        if horizontal == vertical {
            write!(f, "{horizontal} dpi")
        } else {
            write!(f, "{horizontal}x{vertical} dpi")
        }
    }
}

impl FromStr for DotsPerInch {
    type Err = ();

    /// Parses "72 dpi" or "300x600 dpi". The horizontal value comes first.
    fn from_str(text: &str) -> Result<Self, ()> {
        let parse_number = |text: &str| {
            let is_all_digits = text.bytes().all(|byte| byte.is_ascii_digit());
            if is_all_digits { text.parse::<u32>().map_err(drop) } else { Err(()) }
        };
        let dots = text.strip_suffix("dpi").ok_or(())?;
        let dots = dots.trim_suffix(UNIT_SEPARATORS);
        let (horizontal, vertical) = dots.split_once('x').unwrap_or((dots, dots));
        Self::new(parse_number(horizontal)?, parse_number(vertical)?).ok_or(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn dpi(text: &str) -> DotsPerInch {
        text.parse().unwrap()
    }

    #[test]
    fn valid_text_round_trips_and_invalid_text_is_rejected() {
        for text in ["72 dpi", "300x600 dpi", "1 dpi", "10000x1 dpi"] {
            assert_eq!(dpi(text).to_string(), text);
        }
        assert_eq!(dpi("300x300dpi"), dpi("300 dpi"));
        for text in
            ["300", "dpi", " dpi", "0 dpi", "300x0 dpi", "10001 dpi", "300x dpi", "3x4x5 dpi"]
        {
            assert_eq!(text.parse::<DotsPerInch>(), Err(()), "{text}");
        }
        for text in ["+300 dpi", "-300 dpi", "300.5 dpi", "300  dpi", "300 x 300 dpi", "300 DPI"] {
            assert_eq!(text.parse::<DotsPerInch>(), Err(()), "{text}");
        }
    }
}
