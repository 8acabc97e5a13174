//! Quantities with their unit in the type: simulated time, durations, sizes, bit rates, event
//! rates, traffic intensities, resolutions and dates.
//!
//! All are integers, so sums are exact and identical on every machine. The `text` module parses
//! and formats those that are written as a number and a unit ("30 s", "10 Mbit/s", "64 KiB").

use std::ops::{Add, AddAssign, Mul, Sub, SubAssign};

mod date;
mod dpi;
pub(crate) mod spellings;
pub(crate) mod text;

pub(crate) use date::Date;
pub(crate) use dpi::DotsPerInch;

/// An instant of simulated time: nanoseconds since the start of the run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Time(u64);

/// A duration in nanoseconds, of at most 584 years.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Span(u64);

/// A size in bytes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Bytes(u64);

/// A rate in bits per second.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct BitRate(u64);

/// A mean rate of events, in millionths of an event per day. This resolution represents rates such
/// as `20 /h` and `0.5 /min` exactly.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct EventRate(u64);

/// Traffic intensity: the mean number of simultaneous calls (ITU-T E.600), in millionths of an
/// erlang.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Erlangs(u64);

/// The number of nanoseconds in a second.
pub(crate) const NANOS_PER_SECOND: u64 = 1_000_000_000;

impl Time {
    /// The start of a run.
    pub const ZERO: Self = Self(0);
    /// The latest representable time, later than every event.
    pub const MAX: Self = Self(u64::MAX);

    /// Returns the instant `nanos` nanoseconds after the start of the run.
    pub const fn from_nanos(nanos: u64) -> Self {
        Self(nanos)
    }

    /// Returns the nanoseconds since the start of the run.
    pub const fn as_nanos(self) -> u64 {
        self.0
    }

    /// Returns the milliseconds since the start of the run, rounded up.
    pub(crate) const fn ceil_millis(self) -> u64 {
        self.0.div_ceil(1_000_000)
    }

    /// Returns the seconds since the start of the run, rounded to the nearest `f64`. For display
    /// and statistics only.
    pub fn as_secs_f64(self) -> f64 {
        self.0 as f64 / NANOS_PER_SECOND as f64
    }

    /// Returns the duration from `earlier` to `self`, or zero if `earlier` is later.
    pub const fn since(self, earlier: Self) -> Span {
        Span(self.0.saturating_sub(earlier.0))
    }

    /// Returns the time `span` before this one, or the start of the run if that is later.
    pub(crate) const fn earlier_by(self, span: Span) -> Self {
        Self::from_nanos(self.as_nanos().saturating_sub(span.as_nanos()))
    }
}

impl Span {
    /// A duration of zero.
    pub const ZERO: Self = Self(0);
    /// The longest representable duration.
    pub const MAX: Self = Self(u64::MAX);

    /// Creates a duration from nanoseconds.
    pub const fn from_nanos(nanos: u64) -> Self {
        Self(nanos)
    }

    /// Creates a duration from milliseconds.
    pub const fn from_millis(millis: u64) -> Self {
        Self(millis * 1_000_000)
    }

    /// Creates a duration from seconds.
    pub const fn from_secs(seconds: u64) -> Self {
        Self(seconds * NANOS_PER_SECOND)
    }

    /// Creates a duration from seconds, rounded to the nearest nanosecond. Negative values and NaN
    /// give zero, and values that are too large give [`Span::MAX`].
    pub fn from_secs_f64(seconds: f64) -> Self {
        // A cast from float to integer saturates, and NaN becomes zero.
        Self((seconds * NANOS_PER_SECOND as f64).round() as u64)
    }

    /// Returns the duration in nanoseconds.
    pub const fn as_nanos(self) -> u64 {
        self.0
    }

    /// Returns the duration in seconds, rounded to the nearest `f64`. For display and statistics
    /// only.
    pub fn as_secs_f64(self) -> f64 {
        self.0 as f64 / NANOS_PER_SECOND as f64
    }

    /// Returns `self - other`, or zero if `other` is longer.
    #[must_use]
    pub const fn saturating_sub(self, other: Self) -> Self {
        Self(self.0.saturating_sub(other.0))
    }
}

impl Bytes {
    /// A size of zero.
    pub const ZERO: Self = Self(0);

    /// Creates a size of `count` bytes.
    pub const fn new(count: u64) -> Self {
        Self(count)
    }

    /// Returns the size in bytes.
    pub const fn get(self) -> u64 {
        self.0
    }

    /// Returns the size in bits.
    pub(crate) const fn bits(self) -> u64 {
        self.0 * 8
    }

    /// Returns `self - other`, or zero if `other` is larger.
    #[must_use]
    pub(crate) const fn saturating_sub(self, other: Self) -> Self {
        Self(self.0.saturating_sub(other.0))
    }
}

impl BitRate {
    /// Creates a rate of `bits` bits per second.
    pub const fn new(bits: u64) -> Self {
        Self(bits)
    }

    /// Returns the rate in bits per second.
    pub const fn get(self) -> u64 {
        self.0
    }

    /// Returns the time to transmit `bytes` at this rate, rounded up to a nanosecond. Returns
    /// [`Span::MAX`] if the rate is 0.
    pub(crate) const fn time_for(self, bytes: Bytes) -> Span {
        if self.0 == 0 {
            return Span::MAX;
        }
        // Use 64-bit division unless the numerator overflows, which is rare. It is several times
        // faster than 128-bit division.
        if let Some(scaled_bits) = bytes.bits().checked_mul(NANOS_PER_SECOND) {
            return Span(scaled_bits.div_ceil(self.0));
        }
        let nanos = (bytes.bits() as u128 * NANOS_PER_SECOND as u128).div_ceil(self.0 as u128);
        if nanos > u64::MAX as u128 { Span::MAX } else { Span(nanos as u64) }
    }
}

impl EventRate {
    /// A rate of zero.
    pub(crate) const ZERO: Self = Self(0);

    /// Returns the rate multiplied by `factor`.
    pub(crate) fn scaled(self, factor: f64) -> Self {
        Self((self.0 as f64 * factor).round() as u64)
    }

    /// Returns the events per second, rounded to the nearest `f64`.
    pub(crate) fn per_second(self) -> f64 {
        self.0 as f64 / (86_400.0 * 1e6)
    }
}

impl Erlangs {
    /// No traffic.
    pub(crate) const ZERO: Self = Self(0);

    /// Returns the rate of calls that produces this traffic, given their mean `holding_time`.
    pub(crate) fn call_rate(self, holding_time: Span) -> EventRate {
        // The rate is the traffic divided by the holding time. Scaling by the nanoseconds in a day
        // gives millionths of a call per day.
        let scaled_traffic = u128::from(self.0) * u128::from(86_400 * NANOS_PER_SECOND);
        EventRate(
            u64::try_from(scaled_traffic / u128::from(holding_time.as_nanos().max(1)))
                .unwrap_or(u64::MAX),
        )
    }
}

impl Add<Span> for Time {
    type Output = Self;
    /// Saturates at [`Time::MAX`].
    fn add(self, span: Span) -> Self {
        Self(self.0.saturating_add(span.0))
    }
}

impl Add for Span {
    type Output = Self;
    /// Saturates at [`Span::MAX`].
    fn add(self, other: Self) -> Self {
        Self(self.0.saturating_add(other.0))
    }
}

impl AddAssign for Span {
    fn add_assign(&mut self, other: Self) {
        *self = *self + other;
    }
}

impl Mul<u64> for Span {
    type Output = Self;
    /// Saturates at [`Span::MAX`].
    fn mul(self, factor: u64) -> Self {
        Self(self.0.saturating_mul(factor))
    }
}

impl Add for Bytes {
    type Output = Self;
    fn add(self, other: Self) -> Self {
        Self(self.0 + other.0)
    }
}

impl AddAssign for Bytes {
    fn add_assign(&mut self, other: Self) {
        self.0 += other.0;
    }
}

impl Sub for Bytes {
    type Output = Self;
    /// Panics if `other` is larger than `self`.
    fn sub(self, other: Self) -> Self {
        Self(self.0.checked_sub(other.0).expect("a size must not become negative"))
    }
}

impl SubAssign for Bytes {
    fn sub_assign(&mut self, other: Self) {
        *self = *self - other;
    }
}

impl std::iter::Sum for Bytes {
    fn sum<I: Iterator<Item = Self>>(bytes: I) -> Self {
        bytes.fold(Self::ZERO, Add::add)
    }
}
