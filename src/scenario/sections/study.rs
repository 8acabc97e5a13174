//! The `[study]` section: the parameters to vary (the axes), the policies to compare and the
//! metrics to report. A variation is one choice of a value for every axis. Values are kept as text
//! and later applied like `--set` options.

use std::fmt;

use serde_json::{Value as Json, json};

use super::expect::metric_unit;
use super::policy_names::PolicyNameParser;
use crate::base::units::Span;
use crate::migrate::words;
use crate::scenario::canonical_metric_name;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::hints::hint;
use crate::scenario::syntax::parsers::{
    NamesFiles, ValueParser, choice, inline_table, integer, list, one_or_many, text,
};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::{FileUse, section};
use crate::scenario::syntax::tree::{Node, Table, Value};

section! {
    /// Defaults for `faxsim compare`; its options override them.
    pub(crate) struct Study {
        /// The policies to compare. All get the same arrivals, pages and faults.
        policy: Option<Vec<&'static str>> = one_or_many(PolicyNameParser), optional;
        /// The policy that the others are compared with. Default: the first.
        baseline: Option<&'static str> = PolicyNameParser, optional;
        /// The metrics to compare, as named by `faxsim metrics`.
        metrics: Option<Vec<String>> = one_or_many(MetricNameParser), optional;
        /// Runs per variation and policy, with random seeds 1, 2, 3 and so on. Default: 20, and up
        /// to 200 while the result is undecided, or 1 with `batches`.
        replications: Option<u32> = integer(1, 10_000_000), optional;
        /// Splits the measured time of each run into this many equal batches, each counted as a run
        /// (batch means).
        batches: Option<u32> = integer(2, 10_000), optional;
        /// The parameters to vary.
        vary: Vec<Axis> = NamesFiles(FileUse::Axis, list(inline_table::<AxisKeys>())), default "[]";
        /// How varied parameters are combined: `cartesian` runs every combination; `lockstep` pairs
        /// the first values, then the second, and so on.
        combine: Combine = choice(&COMBINE_MODES), default r#""cartesian""#;
        /// Runs only the variations that meet all these constraints, such as `server14.lines <=
        /// server15.lines`.
        only: Vec<Constraint> = list(ConstraintParser), default "[]";
    }
}

section! {
    /// A parameter to vary.
    pub(in crate::scenario) struct AxisKeys => Axis, resolve_axis {
        /// Its path, as for `--set`: `load`, `server14.lines`.
        path: String = text(), required;
        /// A list of values, or text such as `"1..8"`, `"10..60:10 /h"` (from, to, step, unit) or
        /// `"1,2,4"`.
        values: Vec<String> = AxisValuesParser, required;
    }
}

/// A varied parameter and the values that it takes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Axis {
    /// The parameter's path, as for `--set`.
    pub path: String,
    /// The values, each as TOML or as an unquoted string. Never empty.
    pub values: Vec<String>,
}

/// How the values of several axes are combined into variations.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Combine {
    /// Every combination of values. The last axis changes fastest.
    Cartesian,
    /// The first values of all axes together, then the second values, and so on.
    Lockstep,
}

const COMBINE_MODES: [(&str, Combine); 2] =
    [("cartesian", Combine::Cartesian), ("lockstep", Combine::Lockstep)];

/// A comparison that filters variations. Each side is the path of an axis or a number with an
/// optional unit.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Constraint {
    left: String,
    comparison: crate::scenario::Comparison,
    right: String,
}

impl Axis {
    /// Parses the argument of `--vary`, which has the form `path=values`.
    pub(crate) fn parse(option: &str) -> Result<Self, String> {
        let Some((path, text)) = option.split_once('=') else {
            return Err("`=` is missing; expected path=values, such as load=0.5,1,2".to_owned());
        };
        Ok(Self { path: path.trim().to_owned(), values: parse_values(text)? })
    }

    /// Returns this axis's last value if it falls short of the end of the requested range. For
    /// example, `load=1..2.5` yields the values 1 and 2, so the result is `2`. `option` is the
    /// `--vary` argument that the axis was parsed from. Ranges with an explicit step are not
    /// checked.
    pub(crate) fn truncated_range_end(&self, option: &str) -> Option<&str> {
        let (_, end) = option.rsplit_once("..")?;
        let last = self.values.last()?;
        let falls_short = !end.contains(':')
            && split_number_and_unit(end.trim())?.0 > split_number_and_unit(last)?.0 + 1e-9;
        falls_short.then_some(last)
    }
}

/// Returns the position among the varied `paths` of `path`, or else of the same path in other words.
pub(crate) fn position_of_path(paths: &[&str], path: &str) -> Option<usize> {
    let exact = paths.iter().position(|known| *known == path);
    exact.or_else(|| paths.iter().position(|known| words::is_same_path(known, path)))
}

impl Constraint {
    /// Parses a constraint of the form `LEFT OPERATOR RIGHT`.
    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        let Some((left, comparison, right)) = crate::scenario::Comparison::split(text) else {
            return Err(
                "the comparison operator is missing; use <, <=, >, >=, == or != to compare a \
                 varied path with another one or with a number"
                    .to_owned(),
            );
        };
        let [left, right] = [left, right].map(str::to_owned);
        Ok(Self { left, comparison, right })
    }

    /// Evaluates the constraint for a variation given as `(path, value)` pairs. Fails if a side
    /// does not evaluate to a number, or if the units differ.
    pub(crate) fn holds(&self, values: &[(&str, &str)]) -> Result<bool, String> {
        let paths: Vec<_> = values.iter().map(|(path, _)| *path).collect();
        let evaluate_side = |side: &str| -> Result<(f64, String), String> {
            let text = position_of_path(&paths, side).map_or(side, |index| values[index].1);
            // Durations may have different units.
            let duration = unquote(text).parse::<Span>().ok();
            let seconds = duration.map(|span| (span.as_secs_f64(), "s".to_owned()));
            seconds.or_else(|| split_number_and_unit(unquote(text))).ok_or_else(|| {
                let fallback = || "use a number or the path of a varied parameter".to_owned();
                format!("`{text}` in `{self}` is not a number; {}", hint(side, &paths, fallback))
            })
        };
        let (left, left_unit) = evaluate_side(&self.left)?;
        let (right, right_unit) = evaluate_side(&self.right)?;
        if left_unit != right_unit {
            return Err(format!(
                "the two sides of `{self}` have different units; use the same unit"
            ));
        }
        Ok(self.comparison.holds(left, right))
    }
}

impl fmt::Display for Constraint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {} {}", self.left, self.comparison, self.right)
    }
}

/// Splits text such as `20 /h` into its number and its unit, which may be empty.
fn split_number_and_unit(text: &str) -> Option<(f64, String)> {
    let end = text.find(|c: char| !c.is_ascii_digit() && !"+-.".contains(c));
    let (digits, unit) = text.split_at(end.unwrap_or(text.len()));
    Some((digits.parse().ok()?, unit.trim().to_owned()))
}

/// Strips the double quotes from a TOML string. Returns other values unchanged.
pub(crate) fn unquote(value: &str) -> &str {
    let inner = value.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
    inner.unwrap_or(value)
}

/// Parses a list such as `1,2,4` or a range such as `1..8` or `10..60:10 /h`.
fn parse_values(text: &str) -> Result<Vec<String>, String> {
    let items: Vec<_> = split_top_level(text).into_iter().map(str::trim).collect();
    if items.iter().any(|item| item.is_empty()) {
        return Err(format!("a value is missing in `{text}`; use the form 1,2,4 or 1..8"));
    }
    match items[..] {
        [range] if range.contains("..") && !range.starts_with(['[', '{', '"', '\'']) => {
            self::expand_range(range)
        }
        _ => Ok(items.into_iter().map(str::to_owned).collect()),
    }
}

/// Splits `text` at the commas that are outside brackets and quotes.
fn split_top_level(text: &str) -> Vec<&str> {
    let mut depth = 0_i32;
    let mut open_quote = None;
    text.split(|c: char| {
        match (open_quote, c) {
            (Some(quote), c) if c == quote => open_quote = None,
            (None, '"' | '\'') => open_quote = Some(c),
            (None, '[' | '{') => depth += 1,
            (None, ']' | '}') => depth -= 1,
            _ => {}
        }
        c == ',' && depth == 0 && open_quote.is_none()
    })
    .collect()
}

/// The maximum number of values that a range may expand to.
const MAX_RANGE_VALUES: f64 = 100_000.0;

/// Expands `LOW..HIGH:STEP UNIT` into its values. `HIGH` is inclusive, the step defaults to 1, and
/// the unit is optional.
fn expand_range(text: &str) -> Result<Vec<String>, String> {
    let fail = |reason: &str| {
        Err(format!("`{text}` is not a valid range: {reason}; use the form 1..8 or 10..60:10 /h"))
    };
    let (before_dots, after_dots) = text.split_once("..").expect("the caller checked for `..`");
    let Some((high, unit)) =
        split_number_and_unit(after_dots.split(':').next().unwrap_or(after_dots).trim())
    else {
        return fail("no number after the dots");
    };
    let (step, unit) = match after_dots
        .split_once(':')
        .map(|(_, step_text)| split_number_and_unit(step_text.trim()))
    {
        None => (1.0, unit),
        Some(Some((step, step_unit))) if unit.is_empty() => (step, step_unit),
        Some(_) => return fail("no number after the colon"),
    };
    let low_text = before_dots;
    let Some((low, _)) =
        split_number_and_unit(before_dots.trim()).filter(|(_, unit)| unit.is_empty())
    else {
        return fail("no number before the dots");
    };
    // The tolerance keeps a rounding error from dropping the last value.
    let step_count = ((high - low) / step + 1e-9).floor();
    if !(step > 0.0 && step_count >= 0.0) {
        return fail("it has no values");
    }
    if step_count >= MAX_RANGE_VALUES {
        return fail("it has too many values");
    }
    // Use as many decimals as the input has, so that 0.1..0.3:0.1 does not yield
    // 0.30000000000000004.
    let number_texts = std::iter::once(low_text).chain(after_dots.split(':'));
    let decimal_counts = number_texts.filter_map(|piece| {
        let (_, fraction) = piece.split_once('.')?;
        Some(fraction.bytes().take_while(u8::is_ascii_digit).count())
    });
    let decimals = decimal_counts.max().unwrap_or(0);
    let unit = if unit.is_empty() { unit } else { format!(" {unit}") };
    let format_value = |index: u32| format!("{:.decimals$}{unit}", low + f64::from(index) * step);
    Ok((0..=step_count as u32).map(format_value).collect())
}

#[allow(clippy::unnecessary_wraps, reason = "`section!` requires a function that returns `Result`")]
fn resolve_axis(keys: AxisKeys, _: &Table, _: &ScenarioReader) -> Result<Axis, ScenarioError> {
    Ok(Axis { path: keys.path, values: keys.values })
}

/// Parses the values of an axis: a TOML list, or a string with a list or range.
struct AxisValuesParser;

impl ValueParser for AxisValuesParser {
    type Output = Vec<String>;

    fn schema(&self) -> Json {
        json!({ "anyOf": [{ "type": "string" }, { "type": "array", "minItems": 1 }] })
    }

    fn expected(&self) -> String {
        "a list of values, or a range such as \"1..8\"".to_owned()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Vec<String>, ScenarioError> {
        match &node.value {
            Value::Text(text) => {
                parse_values(text).map_err(|message| reader.error_at(&node.location, message))
            }
            Value::List(items) if !items.is_empty() => {
                Ok(items.iter().map(Node::to_toml).collect())
            }
            Value::List(_) => {
                Err(reader.error_at(&node.location, "this list is empty; add at least one value"))
            }
            _ => Err(reader.type_error(node, &self.expected())),
        }
    }
}

/// Parses a [`Constraint`].
struct ConstraintParser;

impl ValueParser for ConstraintParser {
    type Output = Constraint;

    fn schema(&self) -> Json {
        json!({ "type": "string" })
    }

    fn expected(&self) -> String {
        "a comparison such as \"server14.lines <= server15.lines\"".to_owned()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Constraint, ScenarioError> {
        let Value::Text(text) = &node.value else {
            return Err(reader.type_error(node, &self.expected()));
        };
        Constraint::parse(text).map_err(|message| reader.error_at(&node.location, message))
    }
}

/// Parses and validates the name of a metric.
struct MetricNameParser;

impl ValueParser for MetricNameParser {
    type Output = String;

    fn schema(&self) -> Json {
        json!({ "type": "string" })
    }

    fn expected(&self) -> String {
        "a metric from `faxsim metrics`".to_owned()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<String, ScenarioError> {
        let Value::Text(text) = &node.value else {
            return Err(reader.type_error(node, &self.expected()));
        };
        match metric_unit(text, reader) {
            Ok(_) => Ok(canonical_metric_name(text)),
            Err(message) => Err(reader.error_at(&node.location, message)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn axis_values(option: &str) -> Result<Vec<String>, String> {
        Axis::parse(option).map(|axis| axis.values)
    }

    #[test]
    fn lists_and_ranges_expand_to_values() {
        let cases: [(&str, &[&str]); 9] = [
            ("load=0.5,1,2", &["0.5", "1", "2"]),
            ("load = 0.5 , 1", &["0.5", "1"]),
            ("server14.lines=3", &["3"]),
            ("server14.lines=1..4", &["1", "2", "3", "4"]),
            ("server14.lines=2..9:3", &["2", "5", "8"]),
            ("load=0.1..0.3:0.1", &["0.1", "0.2", "0.3"]),
            ("out.rate=10..30:10 /h", &["10 /h", "20 /h", "30 /h"]),
            ("keep=1..2 min", &["1 min", "2 min"]),
            ("s.peers=[\"a\", \"b\"],[]", &["[\"a\", \"b\"]", "[]"]),
        ];
        for (option, expected) in cases {
            assert_eq!(axis_values(option).unwrap(), expected, "{option}");
        }
    }

    #[test]
    fn invalid_values_give_specific_errors() {
        let cases = [
            ("load", "`=` is missing; "),
            ("load=1,,2", "a value is missing in `1,,2`; "),
            ("load=", "a value is missing in ``; "),
            ("load=8..1", "`8..1` is not a valid range: it has no values; "),
            ("load=1..9:0", "`1..9:0` is not a valid range: it has no values; "),
            ("load=1..", "`1..` is not a valid range: no number after the dots; "),
            ("load=a..3", "`a..3` is not a valid range: no number before the dots; "),
            ("load=1..3:x", "`1..3:x` is not a valid range: no number after the colon; "),
            (
                "load=0..1:0.000001",
                "`0..1:0.000001` is not a valid range: it has too many values; ",
            ),
        ];
        for (option, message) in cases {
            let error = axis_values(option).unwrap_err();
            assert!(error.starts_with(message), "{option}: {error}");
        }
    }

    #[test]
    fn constraints_compare_values_and_numbers() {
        let values = [("a.lines", "2"), ("b.lines", "3"), ("r", "\"20 /h\""), ("t", "90s")];
        let holds = |text: &str| Constraint::parse(text).unwrap().holds(&values);
        assert_eq!(holds("a.lines < b.lines"), Ok(true));
        assert_eq!(holds("a.lines >= 3"), Ok(false));
        assert_eq!(holds("r == 20 /h"), Ok(true));
        assert_eq!([holds("t > 1 min"), holds("t == 1.5min")], [Ok(true), Ok(true)]);
        assert_eq!(
            holds("r < 3"),
            Err("the two sides of `r < 3` have different units; use the same unit".to_owned())
        );
        let error = holds("a.line < 3").unwrap_err();
        assert_eq!(error, "`a.line` in `a.line < 3` is not a number; did you mean `a.lines`?");
        assert!(Constraint::parse("a.lines").is_err());
    }
}
