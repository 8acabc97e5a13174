//! Parsers for points in time, written as clock times or as durations since the start of the run.
//! `clock` and `moment` yield the time as written, whereas `instant` converts it to simulation
//! time.

use serde_json::{Value as Json, json};

use super::ValueParser;
use super::container::{ListParser, list, one_or_many};
use crate::base::units::text::{Quantity, QuantityError, SEPARATOR_PATTERN, pattern};
use crate::base::units::{Span, Time};
use crate::scenario::calendar::{Clock, Moment, TIME_PATTERN, WEEKDAY_PATTERN};
use crate::scenario::syntax::error::{ScenarioError, SourceLocation};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::tree::{Node, Value};

/// The latest accepted time since the start of the run: 100 years.
const MAX_SINCE_START: Span = Span::from_secs(36_525 * 86_400);

/// Accepts a weekday and a time of day.
pub(in crate::scenario) fn clock() -> ClockParser {
    ClockParser
}

/// See [`clock()`].
pub(in crate::scenario) struct ClockParser;

impl ValueParser for ClockParser {
    type Output = Clock;

    fn schema(&self) -> Json {
        json!({ "type": "string", "pattern": format!("^{WEEKDAY_PATTERN}{SEPARATOR_PATTERN}{TIME_PATTERN}$") })
    }

    fn expected(&self) -> String {
        "a weekday and a time of day such as \"Mon 08:00\"".to_owned()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Clock, ScenarioError> {
        let Value::Text(text) = &node.value else {
            return Err(reader.type_error(node, &self.expected()));
        };
        let parsed: Result<Clock, String> = text.parse();
        let clock = parsed.map_err(|message| reader.error_at(&node.location, message))?;
        // Remember whether the time is only the key's default, which the user did not write.
        Ok(if node.location == SourceLocation::Default { clock.into_implicit() } else { clock })
    }
}

/// Accepts a clock time or a duration since the start, without resolving it to simulation time.
pub(in crate::scenario) fn moment() -> MomentParser {
    MomentParser
}

/// See [`moment()`].
pub(in crate::scenario) struct MomentParser;

impl ValueParser for MomentParser {
    type Output = Moment;

    fn schema(&self) -> Json {
        let clock_pattern = format!("^({WEEKDAY_PATTERN}{SEPARATOR_PATTERN})?{TIME_PATTERN}$");
        json!({ "type": "string", "pattern": format!("{}|{clock_pattern}", pattern::<Span>()) })
    }

    fn expected(&self) -> String {
        Moment::EXAMPLES.to_owned()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Moment, ScenarioError> {
        let message = match &node.value {
            Value::Text(text) => match text.parse() {
                Ok(Moment::Since(span)) if span > MAX_SINCE_START => {
                    format!(
                        "this time is too late; expected {} of at most {MAX_SINCE_START}",
                        Span::WHAT
                    )
                }
                Ok(moment) => return Ok(moment),
                Err(message) => message,
            },
            Value::Integer(number) => QuantityError::NoUnit(number.to_string()).explain::<Span>(),
            Value::Float(number) => QuantityError::NoUnit(number.to_string()).explain::<Span>(),
            Value::Datetime(text) => format!("a time must be quoted; write \"{text}\""),
            _ => return Err(reader.type_error(node, &self.expected())),
        };
        Err(reader.error_at(&node.location, message))
    }
}

/// Accepts a [`Moment`] (a clock time or a duration since the start) and resolves it to the
/// simulation time of its first occurrence in the run.
pub(in crate::scenario) fn instant() -> InstantParser {
    InstantParser
}

/// See [`instant()`].
pub(in crate::scenario) struct InstantParser;

impl ValueParser for InstantParser {
    type Output = Time;

    fn schema(&self) -> Json {
        MomentParser.schema()
    }

    fn expected(&self) -> String {
        MomentParser.expected()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Time, ScenarioError> {
        Ok(MomentParser.read(node, reader)?.first_occurrence(reader.start))
    }
}

/// Accepts one instant, or a list of instants in ascending order.
pub(in crate::scenario) fn ascending_instants() -> AscendingInstantsParser {
    AscendingInstantsParser(one_or_many(instant()))
}

/// See [`ascending_instants`].
pub(in crate::scenario) struct AscendingInstantsParser(ListParser<InstantParser>);

impl ValueParser for AscendingInstantsParser {
    type Output = Vec<Time>;

    fn schema(&self) -> Json {
        self.0.schema()
    }

    fn expected(&self) -> String {
        self.0.expected()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Vec<Time>, ScenarioError> {
        let instants = self.0.read(node, reader)?;
        check_ascending(&instants, node, reader)?;
        Ok(instants)
    }
}

/// Accepts a pair of instants in strictly ascending order: the start and the end of an interval.
pub(in crate::scenario) fn interval() -> IntervalParser {
    IntervalParser
}

/// See [`interval()`].
pub(in crate::scenario) struct IntervalParser;

impl ValueParser for IntervalParser {
    type Output = (Time, Time);

    fn schema(&self) -> Json {
        json!({ "type": "array", "items": MomentParser.schema(), "minItems": 2, "maxItems": 2 })
    }

    fn expected(&self) -> String {
        "a range of two times, such as [\"10 min\", \"50 min\"]".to_owned()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<(Time, Time), ScenarioError> {
        match &node.value {
            Value::List(items) if items.len() == 2 => {
                let instants = list(instant()).read(node, reader)?;
                check_ascending(&instants, node, reader)?;
                Ok((instants[0], instants[1]))
            }
            Value::List(_) => {
                let message = format!("wrong number of times; expected {}", self.expected());
                Err(reader.error_at(&node.location, message))
            }
            _ => Err(reader.type_error(node, &self.expected())),
        }
    }
}

/// Checks that `instants`, which were read from the list `node`, are strictly ascending.
pub(in crate::scenario) fn check_ascending(
    instants: &[Time],
    node: &Node,
    reader: &ScenarioReader,
) -> Result<(), ScenarioError> {
    let Some(previous_index) = instants.windows(2).position(|pair| pair[1] <= pair[0]) else {
        return Ok(());
    };
    let location = match &node.value {
        Value::List(items) => &items[previous_index + 1].location,
        _ => &node.location,
    };
    let message = format!(
        "this time is {} after the start, but the previous one is {} after it; list them in \
         ascending order (a clock time means its first occurrence at or after the start, {})",
        instants[previous_index + 1].since(Time::ZERO),
        instants[previous_index].since(Time::ZERO),
        reader.start,
    );
    Err(reader.error_at(location, message))
}
