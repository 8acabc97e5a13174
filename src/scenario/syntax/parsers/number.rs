//! Parsers for integers, floats, booleans and quantities with units.

use std::ops::RangeInclusive;

use serde_json::{Value as Json, json};

use super::ValueParser;
use crate::base::units::text::{Quantity, QuantityError, format_range, pattern};
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::tree::{Node, Value};

/// Accepts an integer in `low..=high`.
pub(in crate::scenario) fn integer<T: Copy + Into<i128>>(low: T, high: T) -> IntegerParser<T> {
    IntegerParser { low, high }
}

/// See [`integer`].
pub(in crate::scenario) struct IntegerParser<T> {
    low: T,
    high: T,
}

impl<T: Copy + Into<i128> + TryFrom<i128>> ValueParser for IntegerParser<T> {
    type Output = T;

    fn schema(&self) -> Json {
        let to_i64 = |number: T| number.into() as i64;
        json!({ "type": "integer", "minimum": to_i64(self.low), "maximum": to_i64(self.high) })
    }

    fn expected(&self) -> String {
        format!("a whole number from {} to {}", self.low.into(), self.high.into())
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<T, ScenarioError> {
        let Value::Integer(number) = node.value else {
            return Err(reader.type_error(node, &self.expected()));
        };
        if (self.low.into()..=self.high.into()).contains(&number)
            && let Ok(number) = T::try_from(number)
        {
            return Ok(number);
        }
        let message = format!("out of range; expected {}", self.expected());
        Err(reader.error_at(&node.location, message))
    }
}

/// Accepts a number greater than 0 and at most 1.
pub(in crate::scenario) const fn positive_fraction() -> FloatParser {
    FloatParser { low: (0.0, false), high: (1.0, true) }
}

/// Accepts a number of at least 0 and less than 1.
pub(in crate::scenario) const fn fraction_below_one() -> FloatParser {
    FloatParser { low: (0.0, true), high: (1.0, false) }
}

/// Accepts a number from 0 to 1, inclusive.
pub(in crate::scenario) const fn probability() -> FloatParser {
    FloatParser { low: (0.0, true), high: (1.0, true) }
}

/// Accepts a number in `low..=high`.
pub(in crate::scenario) const fn float(low: f64, high: f64) -> FloatParser {
    FloatParser { low: (low, true), high: (high, true) }
}

/// Parses a number between two bounds. Each bound is a `(value, is_inclusive)` pair.
pub(in crate::scenario) struct FloatParser {
    low: (f64, bool),
    high: (f64, bool),
}

/// Converts a bound for the JSON schema, writing whole numbers without a fraction.
fn bound_to_json(number: f64) -> Json {
    if number.fract() == 0.0 { json!(number as i64) } else { json!(number) }
}

impl ValueParser for FloatParser {
    type Output = f64;

    fn schema(&self) -> Json {
        let low_keyword = if self.low.1 { "minimum" } else { "exclusiveMinimum" };
        let high_keyword = if self.high.1 { "maximum" } else { "exclusiveMaximum" };
        json!({ "type": "number", low_keyword: bound_to_json(self.low.0), high_keyword: bound_to_json(self.high.0) })
    }

    fn expected(&self) -> String {
        let low_phrase = if self.low.1 { "at least" } else { "more than" };
        let high_phrase = if self.high.1 { "at most" } else { "less than" };
        format!("a number {low_phrase} {} and {high_phrase} {}", self.low.0, self.high.0)
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<f64, ScenarioError> {
        let Some(number) = node.as_f64() else {
            return Err(reader.type_error(node, &self.expected()));
        };
        let meets_low = if self.low.1 { number >= self.low.0 } else { number > self.low.0 };
        let meets_high = if self.high.1 { number <= self.high.0 } else { number < self.high.0 };
        if meets_low && meets_high {
            return Ok(number);
        }
        let message = format!("out of range; expected {}", self.expected());
        Err(reader.error_at(&node.location, message))
    }
}

/// Accepts `true` or `false`.
pub(in crate::scenario) fn boolean() -> BoolParser {
    BoolParser
}

/// See [`boolean`].
pub(in crate::scenario) struct BoolParser;

impl ValueParser for BoolParser {
    type Output = bool;

    fn schema(&self) -> Json {
        json!({ "type": "boolean" })
    }

    fn expected(&self) -> String {
        "true or false".to_owned()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<bool, ScenarioError> {
        match node.value {
            Value::Boolean(flag) => Ok(flag),
            _ => Err(reader.type_error(node, &self.expected())),
        }
    }
}

/// Accepts a quantity (a number with a unit) in `low..=high`. The bounds use scenario file syntax,
/// such as "1 ms".
pub(in crate::scenario) fn quantity<Q: Quantity>(low: &str, high: &str) -> QuantityParser<Q> {
    let parse_bound = |text: &str| text.parse().expect("the bounds are valid quantities");
    QuantityParser { range: parse_bound(low)..=parse_bound(high) }
}

/// See [`quantity`].
pub(in crate::scenario) struct QuantityParser<Q> {
    range: RangeInclusive<Q>,
}

impl<Q: Quantity> ValueParser for QuantityParser<Q> {
    type Output = Q;

    fn schema(&self) -> Json {
        json!({ "type": "string", "pattern": pattern::<Q>() })
    }

    fn expected(&self) -> String {
        if Q::EXAMPLE.parse::<Q>().is_ok_and(|example| self.range.contains(&example)) {
            format!("{} such as \"{}\"", Q::WHAT, Q::EXAMPLE)
        } else {
            format!("{} from \"{}\" to \"{}\"", Q::WHAT, self.range.start(), self.range.end())
        }
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Q, ScenarioError> {
        let fail = |message: String| Err(reader.error_at(&node.location, message));
        let text = match &node.value {
            Value::Text(text) => text,
            Value::Integer(number) => {
                return fail(QuantityError::NoUnit(number.to_string()).explain::<Q>());
            }
            Value::Float(number) => {
                return fail(QuantityError::NoUnit(number.to_string()).explain::<Q>());
            }
            _ => return Err(reader.type_error(node, &self.expected())),
        };
        match text.parse::<Q>() {
            Ok(value) if self.range.contains(&value) => Ok(value),
            Ok(_) => {
                fail(format!("out of range; expected {} {}", Q::WHAT, format_range(&self.range)))
            }
            Err(error) => fail(error.explain::<Q>()),
        }
    }
}
