//! Studies as a scenario file describes them: which values are varied, how, under which rules, and
//! what is measured. Knows no value's meaning: each is set like an option `--set`.

use std::fmt;

use serde_json::{Value as Json, json};

use super::expect::unit_of;
use super::problem::Problem;
use super::reader::Reader;
use super::rules::RulesName;
use super::section::section;
use super::shape::{Shape, choice, list, one_or_many, record, text, whole};
use super::tree::{Node, Table, Value};
use super::words::hint;
use crate::record::metrics::canonical_name;

section! {
    /// Defaults for `faxsim compare`; its options override them.
    pub struct Study {
        /// The policies to compare. All get the same arrivals, pages and faults.
        rules: Option<Vec<&'static str>> = one_or_many(RulesName), optional;
        /// The policy that the others are compared with. Default: the first.
        baseline: Option<&'static str> = RulesName, optional;
        /// The metrics to compare, as named by `faxsim metrics`.
        metrics: Option<Vec<String>> = one_or_many(MeasureName), optional;
        /// Runs per variation and policy, with random seeds 1, 2, 3 and so on. Default: 20, or 1
        /// with `batches`.
        replications: Option<u32> = whole(1, 10_000_000), optional;
        /// Splits the measured time of each run into this many equal batches, each counted as a run
        /// (batch means).
        batches: Option<u32> = whole(2, 10_000), optional;
        /// The parameters to vary.
        vary: Vec<Axis> = list(record::<AxisKeys>()), default "[]";
        /// How varied parameters are combined: `cartesian` runs every combination; `lockstep` pairs
        /// the first values, then the second, and so on.
        combine: Combine = choice(&COMBINE), default r#""cartesian""#;
        /// Runs only the variations that meet all these constraints, such as `server14.lines <=
        /// server15.lines`.
        only: Vec<Constraint> = list(ConstraintText), default "[]";
    }
}

section! {
    /// A parameter to vary.
    pub(super) struct AxisKeys => Axis, resolve_axis {
        /// Its path, as for `--set`: `load`, `server14.lines`.
        path: String = text(), required;
        /// A list of values, or text such as `"1..8"`, `"10..60:10 /h"` (from, to, step, unit) or
        /// `"1,2,4"`.
        values: Vec<String> = AxisValues, required;
    }
}

/// A value that is varied, and what it becomes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Axis {
    /// Where it is.
    pub path: String,
    /// Each of them as TOML, or text; at least one.
    pub values: Vec<String>,
}

/// How several axes go together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Combine {
    /// Every value of one meets every value of the others; the last axis changes fastest.
    Cartesian,
    /// The first meets the first, the second the second, and so on.
    Lockstep,
}

const COMBINE: [(&str, Combine); 2] =
    [("cartesian", Combine::Cartesian), ("lockstep", Combine::Lockstep)];

/// A comparison of two things, each the path of an axis or a number with its unit.
#[derive(Clone, Debug, PartialEq)]
pub struct Constraint {
    left: String,
    comparison: super::Comparison,
    right: String,
}

impl Axis {
    /// Reads the option `--vary`: `path=values`.
    pub fn parse(option: &str) -> Result<Self, String> {
        let Some((path, text)) = option.split_once('=') else {
            return Err("`=` is missing; expected path=values, such as load=0.5,1,2".to_owned());
        };
        Ok(Self { path: path.trim().to_owned(), values: values(text)? })
    }

    /// The last value of the range that this option is, if it names no step and steps of 1 pass over its end.
    pub(crate) fn stops_short(&self, option: &str) -> Option<&str> {
        let (_, end) = option.rsplit_once("..")?;
        let last = self.values.last()?;
        let is_short = !end.contains(':') && number(end.trim())?.0 > number(last)?.0 + 1e-9;
        is_short.then_some(last)
    }
}

impl Constraint {
    /// Reads `left comparison right`.
    pub fn parse(text: &str) -> Result<Self, String> {
        let Some((left, comparison, right)) = super::Comparison::split(text) else {
            return Err(
                "the comparison operator is missing; use <, <=, >, >=, == or != to compare a \
                 varied path with another one or with a number"
                    .to_owned(),
            );
        };
        let [left, right] = [left, right].map(str::to_owned);
        Ok(Self { left, comparison, right })
    }

    /// Whether it holds where each path has its value; or what is wrong with it.
    pub fn holds(&self, values: &[(&str, &str)]) -> Result<bool, String> {
        let value = |side: &str| -> Result<(f64, String), String> {
            let varied = values.iter().find(|(path, _)| *path == side);
            let text = varied.map_or(side, |(_, value)| *value);
            number(bare(text)).ok_or_else(|| {
                let paths: Vec<_> = values.iter().map(|(path, _)| *path).collect();
                let otherwise = || "use a number or the path of a varied parameter".to_owned();
                format!("`{text}` in `{self}` is not a number; {}", hint(side, &paths, otherwise))
            })
        };
        let ((left, unit), (right, other)) = (value(&self.left)?, value(&self.right)?);
        if unit != other {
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

/// A number and its unit.
fn number(text: &str) -> Option<(f64, String)> {
    let end = text.find(|c: char| !c.is_ascii_digit() && !"+-.".contains(c));
    let (digits, unit) = text.split_at(end.unwrap_or(text.len()));
    Some((digits.parse().ok()?, unit.trim().to_owned()))
}

/// A value without the quotes that TOML needs around text.
pub fn bare(value: &str) -> &str {
    let inner = value.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
    inner.unwrap_or(value)
}

/// The values of a list such as `1,2,4` or of a range such as `1..8` or `10..60:10 /h`.
fn values(text: &str) -> Result<Vec<String>, String> {
    let items: Vec<_> = top_level(text).into_iter().map(str::trim).collect();
    if items.iter().any(|item| item.is_empty()) {
        return Err(format!("a value is missing in `{text}`; use the form 1,2,4 or 1..8"));
    }
    match items[..] {
        [range] if range.contains("..") && !range.starts_with(['[', '{', '"', '\'']) => {
            self::range(range)
        }
        _ => Ok(items.into_iter().map(str::to_owned).collect()),
    }
}

/// What stands between the commas that are in no brackets and no quotes.
fn top_level(text: &str) -> Vec<&str> {
    let (mut depth, mut quoted) = (0_i32, None);
    text.split(|c: char| {
        match (quoted, c) {
            (Some(mark), c) if c == mark => quoted = None,
            (None, '"' | '\'') => quoted = Some(c),
            (None, '[' | '{') => depth += 1,
            (None, ']' | '}') => depth -= 1,
            _ => {}
        }
        c == ',' && depth == 0 && quoted.is_none()
    })
    .collect()
}

/// The most values that a range may have.
const MOST_VALUES: f64 = 100_000.0;

/// From, to (included), step (1 when absent) and unit.
fn range(text: &str) -> Result<Vec<String>, String> {
    let wrong = |what: &str| {
        Err(format!("`{text}` is not a valid range: {what}; use the form 1..8 or 10..60:10 /h"))
    };
    let (low, rest) = text.split_once("..").expect("who calls this has seen it");
    let Some((high, unit)) = number(rest.split(':').next().unwrap_or(rest).trim()) else {
        return wrong("no number after the dots");
    };
    let (step, unit) = match rest.split_once(':').map(|(_, step)| number(step.trim())) {
        None => (1.0, unit),
        Some(Some((step, of_step))) if unit.is_empty() => (step, of_step),
        Some(_) => return wrong("no number after the colon"),
    };
    let low_text = low;
    let Some((low, _)) = number(low.trim()).filter(|(_, unit)| unit.is_empty()) else {
        return wrong("no number before the dots");
    };
    let count = ((high - low) / step + 1e-9).floor();
    if !(step > 0.0 && count >= 0.0) {
        return wrong("it has no values");
    }
    if count >= MOST_VALUES {
        return wrong("it has too many values");
    }
    // As many decimals as were written, so that 0.1..0.3:0.1 has no 0.30000000000000004.
    let pieces = std::iter::once(low_text).chain(rest.split(':'));
    let decimals = pieces.filter_map(|piece| {
        let (_, decimals) = piece.split_once('.')?;
        Some(decimals.bytes().take_while(u8::is_ascii_digit).count())
    });
    let decimals = decimals.max().unwrap_or(0);
    let unit = if unit.is_empty() { unit } else { format!(" {unit}") };
    let value = |index: u32| format!("{:.decimals$}{unit}", low + f64::from(index) * step);
    Ok((0..=count as u32).map(value).collect())
}

/// An axis as its keys say it.
#[allow(clippy::unnecessary_wraps, reason = "a section's last step may fail")]
fn resolve_axis(keys: AxisKeys, _: &Table, _: &Reader) -> Result<Axis, Problem> {
    Ok(Axis { path: keys.path, values: keys.values })
}

/// The shape of an axis' values.
struct AxisValues;

impl Shape for AxisValues {
    type Output = Vec<String>;

    fn schema(&self) -> Json {
        json!({ "anyOf": [{ "type": "string" }, { "type": "array", "minItems": 1 }] })
    }

    fn wanted(&self) -> String {
        "a list of values, or a range such as \"1..8\"".to_owned()
    }

    fn read(&self, node: &Node, reader: &Reader) -> Result<Vec<String>, Problem> {
        match &node.value {
            Value::Text(text) => {
                values(text).map_err(|message| reader.problem(&node.place, message))
            }
            Value::List(items) if !items.is_empty() => {
                Ok(items.iter().map(Node::to_toml).collect())
            }
            Value::List(_) => {
                Err(reader.problem(&node.place, "this list is empty; add at least one value"))
            }
            _ => Err(reader.wrong_kind(node, &self.wanted())),
        }
    }
}

/// The shape of a constraint.
struct ConstraintText;

impl Shape for ConstraintText {
    type Output = Constraint;

    fn schema(&self) -> Json {
        json!({ "type": "string" })
    }

    fn wanted(&self) -> String {
        "a comparison such as \"server14.lines <= server15.lines\"".to_owned()
    }

    fn read(&self, node: &Node, reader: &Reader) -> Result<Constraint, Problem> {
        let Value::Text(text) = &node.value else {
            return Err(reader.wrong_kind(node, &self.wanted()));
        };
        Constraint::parse(text).map_err(|message| reader.problem(&node.place, message))
    }
}

/// The shape of a measure's name.
struct MeasureName;

impl Shape for MeasureName {
    type Output = String;

    fn schema(&self) -> Json {
        json!({ "type": "string" })
    }

    fn wanted(&self) -> String {
        "a metric from `faxsim metrics`".to_owned()
    }

    fn read(&self, node: &Node, reader: &Reader) -> Result<String, Problem> {
        let Value::Text(text) = &node.value else {
            return Err(reader.wrong_kind(node, &self.wanted()));
        };
        match unit_of(text, reader) {
            Ok(_) => Ok(canonical_name(text)),
            Err(message) => Err(reader.problem(&node.place, message)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn list(option: &str) -> Result<Vec<String>, String> {
        Axis::parse(option).map(|axis| axis.values)
    }

    #[test]
    fn lists_and_ranges_are_values() {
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
            assert_eq!(list(option).unwrap(), expected, "{option}");
        }
    }

    #[test]
    fn what_is_wrong_with_values_is_said() {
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
            let said = list(option).unwrap_err();
            assert!(said.starts_with(message), "{option}: {said}");
        }
    }

    #[test]
    fn constraints_compare_values_and_numbers() {
        let values = [("a.lines", "2"), ("b.lines", "3"), ("r", "\"20 /h\"")];
        let holds = |text: &str| Constraint::parse(text).unwrap().holds(&values);
        assert_eq!(holds("a.lines < b.lines"), Ok(true));
        assert_eq!(holds("a.lines >= 3"), Ok(false));
        assert_eq!(holds("r == 20 /h"), Ok(true));
        assert_eq!(
            holds("r < 3"),
            Err("the two sides of `r < 3` have different units; use the same unit".to_owned())
        );
        let said = holds("a.line < 3").unwrap_err();
        assert_eq!(said, "`a.line` in `a.line < 3` is not a number; did you mean `a.lines`?");
        assert!(Constraint::parse("a.lines").is_err());
    }
}
