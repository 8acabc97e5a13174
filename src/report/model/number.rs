//! Rounds the values of a report. A value has the same digits in a verdict, a table and a chart.

use std::cmp::Ordering;
use std::fmt;

use crate::base::words::format_thousands;
use crate::record::metrics;
use crate::report::format;

const MAX_DECIMALS: u8 = 6;
/// Values that differ by less are equal, apart from floating-point error.
const TOLERANCE: f64 = 1e-9;
/// The steps to which a time can be rounded, in seconds.
const TIME_STEPS: [f64; 5] = [3_600.0, 60.0, 1.0, 0.1, 0.001];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Unit {
    Count,
    /// From 0 to 1, shown as a percentage.
    Fraction,
    Seconds,
    Bytes,
    /// Any other quantity, with the name of its unit. That of an index is empty.
    Other(&'static str),
}

impl Unit {
    pub(crate) const INDEX: Self = Self::Other("");

    /// Returns the unit of the metric `name`, whose values have the unit `symbol` in data files.
    pub(crate) fn of_metric(name: &str, symbol: &'static str) -> Self {
        match symbol {
            "s" => Self::Seconds,
            "B" => Self::Bytes,
            "1" if metrics::is_fraction(name) => Self::Fraction,
            "1" if metrics::is_count(name) => Self::Count,
            "1" => Self::INDEX,
            _ => Self::Other(symbol),
        }
    }

    /// Returns the unit's symbol in data files.
    pub(crate) const fn symbol(self) -> &'static str {
        match self {
            Self::Seconds => "s",
            Self::Bytes => "B",
            Self::Other(name) if !name.is_empty() => name,
            _ => "1",
        }
    }

    const fn scale(self) -> f64 {
        if matches!(self, Self::Fraction) { 100.0 } else { 1.0 }
    }
}

/// A value with what its rounding depends on. It is never rounded onto or across 0, 100 % or its limit.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Number {
    value: f64,
    unit: Unit,
    limit: Option<f64>,
    /// The least difference from another value that must be visible.
    resolution: f64,
}

impl Number {
    pub(crate) const fn new(value: f64, unit: Unit) -> Self {
        Self { value, unit, limit: None, resolution: f64::INFINITY }
    }

    pub(crate) const fn count(value: f64) -> Self {
        Self::new(value, Unit::Count)
    }

    pub(crate) const fn fraction(value: f64) -> Self {
        Self::new(value, Unit::Fraction)
    }

    pub(crate) const fn seconds(value: f64) -> Self {
        Self::new(value, Unit::Seconds)
    }

    pub(crate) const fn with_limit(self, limit: Option<f64>) -> Self {
        Self { limit, ..self }
    }

    pub(crate) fn with_resolution(self, resolution: f64) -> Self {
        if resolution > TOLERANCE { Self { resolution, ..self } } else { self }
    }

    /// Formats the `margin` of this value, as in "± 12". It is empty if the value's digits do not show it.
    pub(crate) fn format_margin(self, margin: f64) -> String {
        match self.round_beside(margin, margin) {
            0.0 => String::new(),
            rounded => format!("±\u{a0}{}", self.format_amount(rounded)),
        }
    }

    /// Formats the `difference` between this value and another, with its `margin`, as in "+4 s ± 6 s".
    pub(crate) fn format_difference(self, difference: f64, margin: f64) -> String {
        let rounded = self.round_beside(difference.abs(), margin);
        let sign = match rounded {
            0.0 => "",
            _ if difference < 0.0 => "-",
            _ => "+",
        };
        let text = format!("{sign}{} {}", self.format_amount(rounded), self.format_margin(margin));
        let unit = if self.unit == Unit::Fraction && text != "0 " { " points" } else { "" };
        text.trim_end().to_owned() + unit
    }

    /// Rounds an `amount` to no more digits than this value has, and than leave two for its `margin`.
    fn round_beside(self, amount: f64, margin: f64) -> f64 {
        let of_margin = match self.unit {
            Unit::Seconds if margin >= 120.0 => 60.0,
            Unit::Seconds if margin >= 2.0 => 1.0,
            Unit::Seconds => 0.0,
            _ => libm::pow(10.0, libm::floor(libm::log10(margin)) - 1.0),
        };
        round_to(amount, self.step().max(of_margin))
    }

    /// Formats a rounded difference or margin, without a sign or a percent sign.
    fn format_amount(self, amount: f64) -> String {
        match self.unit {
            Unit::Seconds => format_time(amount, self.step()),
            Unit::Bytes => format::bytes(amount),
            _ => without_zeros(&format_decimal(amount * self.unit.scale(), self.decimals())),
        }
    }

    /// Returns the distance between neighbouring rounded values.
    fn step(self) -> f64 {
        if self.unit != Unit::Seconds {
            return self.step_for(self.decimals());
        }
        let usual =
            if (600.0..3_600.0).contains(&self.value) { 60.0 } else { finest_step(self.value) };
        let mut steps = TIME_STEPS.into_iter().filter(|&step| step <= usual);
        steps.find(|&step| self.allows(step)).unwrap_or(0.001)
    }

    fn step_for(self, decimals: u8) -> f64 {
        libm::pow(10.0, -f64::from(decimals)) / self.unit.scale()
    }

    fn decimals(self) -> u8 {
        let size = self.value.abs();
        let usual = match self.unit {
            Unit::Fraction => match 100.0 * size.min((1.0 - size).abs()) {
                ..TOLERANCE => return 0,
                ..0.095 => 2,
                ..0.95 => 1,
                _ => 0,
            },
            Unit::Count if size < 0.095 => 2,
            Unit::Count => u8::from(size < 9.95),
            _ => format::decimals_for_three_digits(size) as u8,
        };
        (usual..MAX_DECIMALS)
            .find(|&decimals| self.allows(self.step_for(decimals)))
            .unwrap_or(MAX_DECIMALS)
    }

    /// Returns whether rounding to `step` hides nothing that must be visible.
    fn allows(self, step: f64) -> bool {
        let rounded = round_to(self.value, step);
        let whole = (self.unit == Unit::Fraction).then_some(1.0);
        let mut bounds = [Some(0.0), whole, self.limit].into_iter().flatten();
        step <= self.resolution + TOLERANCE
            && bounds.all(|bound| side_of(bound, rounded) == side_of(bound, self.value))
    }
}

impl fmt::Display for Number {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let rounded = round_to(self.value, self.step());
        let digits = || format_decimal(rounded * self.unit.scale(), self.decimals());
        match self.unit {
            Unit::Count => f.write_str(&without_zeros(&digits())),
            Unit::Fraction => write!(f, "{} %", digits()),
            Unit::Seconds => f.write_str(&format_time(rounded, self.step())),
            Unit::Bytes => f.write_str(&format::bytes(self.value)),
            Unit::Other("") => f.write_str(&digits()),
            Unit::Other(name) => write!(f, "{} {name}", digits()),
        }
    }
}

fn round_to(value: f64, step: f64) -> f64 {
    libm::round(value / step) * step
}

fn side_of(bound: f64, value: f64) -> Ordering {
    if (value - bound).abs() < TOLERANCE { Ordering::Equal } else { value.total_cmp(&bound) }
}

/// Returns the finest step that the usual form of a time of these `seconds` has, as in "2 h 08 min".
fn finest_step(seconds: f64) -> f64 {
    match seconds {
        86_400.0.. => 3_600.0,
        3_600.0.. => 60.0,
        9.95.. => 1.0,
        0.9995.. => 0.1,
        _ => 0.001,
    }
}

/// Formats a time that has been rounded to `step`.
fn format_time(seconds: f64, step: f64) -> String {
    if seconds == 0.0 {
        "0 s".to_owned()
    } else if step >= finest_step(seconds) {
        format::short_span(seconds)
    } else {
        format!("{} s", without_zeros(&format_decimal(seconds, 3)))
    }
}

fn format_decimal(value: f64, decimals: u8) -> String {
    let digits = format!("{:.*}", usize::from(decimals), value.abs());
    let (whole, fraction) = digits.split_at(digits.find('.').unwrap_or(digits.len()));
    let whole = whole.parse().map_or_else(|_| whole.to_owned(), format_thousands);
    format!("{}{whole}{fraction}", if value < 0.0 { "-" } else { "" })
}

fn without_zeros(number: &str) -> String {
    if number.contains('.') { number.trim_end_matches('0').trim_end_matches('.') } else { number }
        .to_owned()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// Reads a text such as "1,200", "99.5 %" or "3 min 07 s" as a reader would.
    fn read(text: &str) -> f64 {
        let words: Vec<_> = text.split(' ').collect();
        let mut sum = 0.0;
        for quantity in words.chunks(2) {
            let size = match quantity.get(1).copied() {
                None | Some("s") => 1.0,
                Some("%") => 0.01,
                Some("ms") => 0.001,
                Some("min") => 60.0,
                Some("h") => 3_600.0,
                Some("d") => 86_400.0,
                Some(unit) => panic!("unknown unit {unit}"),
            };
            sum += size * quantity[0].replace(',', "").parse::<f64>().unwrap();
        }
        sum
    }

    #[test]
    fn digits_follow_the_size_of_the_value() {
        let texts =
            |unit, values: [f64; 4]| values.map(|value| Number::new(value, unit).to_string());
        assert_eq!(texts(Unit::Count, [0.0, 0.05, 4.46, 1_234.4]), ["0", "0.05", "4.5", "1,234"]);
        assert_eq!(
            texts(Unit::Fraction, [0.814, 0.9946, 0.999_952, 1.0]),
            ["81 %", "99.5 %", "99.995 %", "100 %"]
        );
        assert_eq!(
            texts(Unit::Seconds, [0.0, 4.26, 337.2, 750.0]),
            ["0 s", "4.3 s", "5 min 37 s", "13 min"]
        );
        assert_eq!(texts(Unit::INDEX, [0.0, 0.857, 1.0, 12.34]), ["0.00", "0.86", "1.00", "12.3"]);
    }

    #[test]
    fn a_difference_has_no_more_digits_than_its_operands() {
        let text = |number: Number, difference, margin| {
            number.format_difference(difference, margin).replace('\u{a0}', " ")
        };
        assert_eq!(text(Number::new(0.9, Unit::INDEX), 0.4003, 0.0312), "+0.4 ± 0.03");
        assert_eq!(text(Number::count(511.0), -70.4, 154.0), "-70 ± 150");
        assert_eq!(text(Number::fraction(0.93), 0.0712, 0.151), "+7 ± 15 points");
        assert_eq!(text(Number::seconds(211.0), 4.26, 5.8), "+4 s ± 6 s");
        assert_eq!(text(Number::fraction(1.0), 0.0, 0.0), "0");
    }

    fn limits() -> impl Strategy<Value = (Unit, f64)> {
        prop_oneof![
            (1..10_000).prop_map(|steps| (Unit::Fraction, f64::from(steps) / 1e4)),
            (1..500).prop_map(|count| (Unit::Count, f64::from(count))),
            (1..3_000).prop_map(|minutes| (Unit::Seconds, 60.0 * f64::from(minutes))),
        ]
    }

    proptest! {
        #[test]
        fn a_value_stays_on_its_side_of_the_limit((unit, limit) in limits(), offset in -3_000..3_000_i32) {
            let value = limit * (1.0 + f64::from(offset) / 1e4);
            let shown = read(&Number::new(value, unit).with_limit(Some(limit)).to_string());
            prop_assert_eq!(side_of(limit, shown), offset.cmp(&0), "{} for {}", shown, value);
        }

        #[test]
        fn values_that_must_be_told_apart_differ((unit, value) in limits(), offset in 1..3_000) {
            let gap = value * f64::from(offset) / 1e4;
            let [low, high] = [value, value + gap].map(|own| read(&Number::new(own, unit).with_resolution(gap).to_string()));
            prop_assert!(low < high, "{} and {}", low, high);
        }
    }
}
