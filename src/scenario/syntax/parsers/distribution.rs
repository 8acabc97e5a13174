//! Parser for probability distributions of durations or counts: a constant, or a named distribution
//! with its parameters.

use serde_json::{Value as Json, json};

use super::number::quantity;
use super::{ValueParser, integer};
use crate::base::engine::Distribution;
use crate::base::units::Span;
use crate::base::units::text::pattern;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::hints::{hint, quoted_list};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::tree::{Node, Table, Value};

/// Accepts a distribution of durations, which it converts to seconds.
pub(in crate::scenario) fn time_distribution() -> DistributionParser {
    DistributionParser { domain: Domain::Durations }
}

/// Accepts a distribution of counts.
pub(in crate::scenario) fn count_distribution() -> DistributionParser {
    DistributionParser { domain: Domain::Counts }
}

/// See [`time_distribution`] and [`count_distribution`].
pub(in crate::scenario) struct DistributionParser {
    domain: Domain,
}

/// The type of value that a distribution produces.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Domain {
    Durations,
    Counts,
}

/// The keys that select a distribution. `geometric` applies only to counts and must stay last,
/// because the list is cut before it for durations.
const DISTRIBUTION_NAMES: [&str; 8] = [
    "exponential",
    "hyperexponential",
    "uniform",
    "erlang",
    "lognormal",
    "weibull",
    "empirical",
    "geometric",
];

impl Domain {
    /// Reads a single duration (in seconds) or count, such as a mean.
    fn read_value(self, node: &Node, reader: &ScenarioReader) -> Result<f64, ScenarioError> {
        match self {
            Self::Durations => quantity("0 s", "36525 d").read(node, reader).map(Span::as_secs_f64),
            Self::Counts => read_number(node, 1.0, 10_000.0, reader),
        }
    }

    /// Reads a mean, which must be greater than zero.
    fn read_mean(self, node: &Node, reader: &ScenarioReader) -> Result<f64, ScenarioError> {
        match self.read_value(node, reader)? {
            0.0 => Err(reader.error_at(&node.location, "the mean must be greater than zero")),
            value => Ok(value),
        }
    }

    fn value_schema(self) -> Json {
        match self {
            Self::Durations => json!({ "type": "string", "pattern": pattern::<Span>() }),
            Self::Counts => json!({ "type": "number", "minimum": 1, "maximum": 10_000 }),
        }
    }
}

/// Reads a unitless number in `low..=high`.
fn read_number(
    node: &Node,
    low: f64,
    high: f64,
    reader: &ScenarioReader,
) -> Result<f64, ScenarioError> {
    let expected = format!("a number from {low} to {high}");
    match node.as_f64() {
        None => Err(reader.type_error(node, &expected)),
        Some(number) if (low..=high).contains(&number) => Ok(number),
        Some(_) => {
            Err(reader.error_at(&node.location, format!("out of range; expected {expected}")))
        }
    }
}

impl ValueParser for DistributionParser {
    type Output = Distribution;

    fn schema(&self) -> Json {
        // `cv` below is the coefficient of variation.
        let value = self.domain.value_schema();
        let single_key = |key: &str, parameters: Json| {
            json!({
                "type": "object",
                "properties": { key: parameters },
                "required": [key],
                "additionalProperties": false,
            })
        };
        let with_mean = |parameter: &str, schema: Json| {
            json!({
                "type": "object",
                "properties": { parameter: schema, "mean": value },
                "required": [parameter, "mean"],
                "additionalProperties": false,
            })
        };
        let weighted = json!({
            "type": "array",
            "prefixItems": [value, { "type": "number", "minimum": 0 }],
            "minItems": 2,
            "maxItems": 2,
        });
        let mut alternatives = vec![
            value.clone(),
            single_key("exponential", value.clone()),
            single_key(
                "uniform",
                json!({ "type": "array", "items": value, "minItems": 2, "maxItems": 2 }),
            ),
            single_key("erlang", with_mean("stages", json!({ "type": "integer", "minimum": 1 }))),
            single_key(
                "hyperexponential",
                with_mean("cv", json!({ "type": "number", "minimum": 1 })),
            ),
            single_key(
                "lognormal",
                with_mean("cv", json!({ "type": "number", "exclusiveMinimum": 0 })),
            ),
            single_key(
                "weibull",
                with_mean("shape", json!({ "type": "number", "exclusiveMinimum": 0 })),
            ),
            single_key(
                "empirical",
                json!({ "type": "array", "items": { "anyOf": [value, weighted] }, "minItems": 1 }),
            ),
        ];
        if self.domain == Domain::Counts {
            alternatives.push(single_key("geometric", value));
        }
        json!({ "anyOf": alternatives })
    }

    fn expected(&self) -> String {
        match self.domain {
            Domain::Durations => {
                "a duration such as \"5 min\", or a distribution such as { exponential = \"5 \
                 min\" }"
            }
            Domain::Counts => "a number such as 3, or a distribution such as { geometric = 2.5 } or { uniform = [2, 8] }",
        }
        .to_owned()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Distribution, ScenarioError> {
        let domain = self.domain;
        match &node.value {
            Value::Table(table) => self.read_named(table, reader),
            Value::Text(_) if domain == Domain::Durations => {
                domain.read_value(node, reader).map(Distribution::Constant)
            }
            Value::Float(number) if domain == Domain::Counts && number.fract() != 0.0 => {
                let message =
                    "a constant count cannot be fractional; use a whole number or a distribution";
                Err(reader.error_at(&node.location, message))
            }
            Value::Integer(_) | Value::Float(_) => {
                domain.read_value(node, reader).map(Distribution::Constant)
            }
            _ => Err(reader.type_error(node, &self.expected())),
        }
    }
}

impl DistributionParser {
    /// Reads a table whose only key is the name of the distribution.
    fn read_named(
        &self,
        table: &Table,
        reader: &ScenarioReader,
    ) -> Result<Distribution, ScenarioError> {
        let [entry] = &table.entries[..] else {
            let message = format!(
                "a distribution must have exactly one key, its name; expected {}",
                self.expected()
            );
            return Err(reader.error_at(&table.location, message));
        };
        let domain = self.domain;
        let node = &entry.node;
        match entry.key.as_str() {
            "exponential" => {
                Ok(Distribution::Exponential { mean: domain.read_mean(node, reader)? })
            }
            "uniform" => self.read_uniform(node, reader),
            "erlang" => self.read_with_mean(node, "stages", reader, |node, mean| {
                Ok(Distribution::Erlang { stages: integer(1, 1_000).read(node, reader)?, mean })
            }),
            "hyperexponential" => self.read_with_mean(node, "cv", reader, |node, mean| {
                Ok(Distribution::Hyperexponential {
                    mean,
                    cv: read_number(node, 1.0, 100.0, reader)?,
                })
            }),
            "lognormal" => self.read_with_mean(node, "cv", reader, |node, mean| {
                Ok(Distribution::Lognormal { mean, cv: read_number(node, 0.001, 100.0, reader)? })
            }),
            "weibull" => self.read_with_mean(node, "shape", reader, |node, mean| {
                Ok(Distribution::Weibull { shape: read_number(node, 0.1, 100.0, reader)?, mean })
            }),
            "empirical" => self.read_empirical(node, reader),
            "geometric" if domain == Domain::Counts => {
                Ok(Distribution::Geometric { mean: domain.read_value(node, reader)? })
            }
            "geometric" => Err(reader.error_at(
                &entry.location,
                "`geometric` applies only to counts; use `exponential` or another distribution \
                 for durations",
            )),
            other => {
                let names = if domain == Domain::Counts {
                    &DISTRIBUTION_NAMES[..]
                } else {
                    &DISTRIBUTION_NAMES[..DISTRIBUTION_NAMES.len() - 1]
                };
                let fallback = || format!("use one of {}", quoted_list(names));
                let hint = hint(other, names, fallback);
                Err(reader
                    .error_at(&entry.location, format!("unknown distribution `{other}`; {hint}")))
            }
        }
    }

    fn read_uniform(
        &self,
        node: &Node,
        reader: &ScenarioReader,
    ) -> Result<Distribution, ScenarioError> {
        let expected = "a range in the form [minimum, maximum]";
        let Value::List(bounds) = &node.value else {
            return Err(reader.type_error(node, expected));
        };
        if let [low, high] = &bounds[..] {
            let low = self.domain.read_value(low, reader)?;
            let high = self.domain.read_value(high, reader)?;
            if low <= high {
                // A count is a continuous sample rounded to the nearest integer. Widening the range
                // by 0.5 on each side makes the bounds as likely as the values between them.
                let margin = if self.domain == Domain::Counts { 0.5 } else { 0.0 };
                return Ok(Distribution::Uniform { low: low - margin, high: high + margin });
            }
        }
        Err(reader.error_at(&node.location, format!("invalid range; expected {expected}")))
    }

    /// Reads the table `{ PARAMETER = ..., mean = ... }`, and passes the parameter's node and the
    /// mean to `build`.
    fn read_with_mean(
        &self,
        node: &Node,
        parameter: &str,
        reader: &ScenarioReader,
        build: impl FnOnce(&Node, f64) -> Result<Distribution, ScenarioError>,
    ) -> Result<Distribution, ScenarioError> {
        let expected = format!("the parameters {{ {parameter} = ..., mean = ... }}");
        let Value::Table(table) = &node.value else {
            return Err(reader.type_error(node, &expected));
        };
        reader.reject_unknown_fields(table, &[parameter, "mean"])?;
        match (table.get(parameter), table.get("mean")) {
            (Some(parameter_node), Some(mean)) => {
                build(parameter_node, self.domain.read_mean(mean, reader)?)
            }
            _ => Err(reader
                .error_at(&table.location, format!("a parameter is missing; expected {expected}"))),
        }
    }

    /// Reads a list of values or `[value, weight]` pairs. A value without a weight has weight 1.
    fn read_empirical(
        &self,
        node: &Node,
        reader: &ScenarioReader,
    ) -> Result<Distribution, ScenarioError> {
        let expected = "a list of values or of [value, weight] pairs";
        let Value::List(items) = &node.value else {
            return Err(reader.type_error(node, expected));
        };
        let read_item =
            |item: &Node| match &item.value {
                Value::List(pair) => match &pair[..] {
                    [value, weight] => Ok((
                        self.domain.read_value(value, reader)?,
                        read_number(weight, 0.0, 1e9, reader)?,
                    )),
                    _ => Err(reader
                        .error_at(&item.location, format!("invalid pair; expected {expected}"))),
                },
                _ => Ok((self.domain.read_value(item, reader)?, 1.0)),
            };
        let values = items.iter().map(read_item).collect::<Result<Vec<_>, _>>()?;
        if values.iter().all(|&(_, weight)| weight == 0.0) {
            let message = format!("no value has a weight above zero; expected {expected}");
            return Err(reader.error_at(&node.location, message));
        }
        Ok(Distribution::Empirical { values })
    }
}
