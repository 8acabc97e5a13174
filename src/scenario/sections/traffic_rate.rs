//! The `rate` of a traffic source, which is a total or a rate for each sender.

use serde_json::{Value as Json, json};

use crate::base::units::EventRate;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::parsers::{QuantityParser, ValueParser, quantity};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::tree::{Node, Table, Value};

const MAX_RATE: &str = "1000 /s";
const EACH: &str = " each";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::scenario) struct TrafficRate {
    rate: EventRate,
    is_per_sender: bool,
}

impl TrafficRate {
    /// Returns the rate of all `senders` of the source `table` together.
    pub(super) fn total(
        self,
        senders: usize,
        table: &Table,
        reader: &ScenarioReader,
    ) -> Result<EventRate, ScenarioError> {
        if !self.is_per_sender {
            return Ok(self.rate);
        }
        let limit: EventRate = MAX_RATE.parse().expect("the limit is a rate");
        if self.rate.per_second() * senders as f64 > limit.per_second() {
            let message =
                format!("the {senders} senders together exceed {MAX_RATE}; lower the rate");
            return Err(reader.error_at_keys(table, &["rate"], &message));
        }
        Ok(self.rate.scaled(senders as f64))
    }
}

/// Returns the quantity in the `text` of a rate.
pub(super) fn without_each(text: &str) -> &str {
    text.trim_end().strip_suffix(EACH).unwrap_or(text)
}

pub(super) struct TrafficRateParser;

fn rate_parser() -> QuantityParser<EventRate> {
    quantity("0 /d", MAX_RATE)
}

impl ValueParser for TrafficRateParser {
    type Output = TrafficRate;

    fn schema(&self) -> Json {
        let schema = rate_parser().schema();
        let pattern = schema["pattern"].as_str().unwrap_or_default().trim_end_matches('$');
        json!({ "type": "string", "pattern": format!("{pattern}({EACH})?$") })
    }

    fn expected(&self) -> String {
        rate_parser().expected()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<TrafficRate, ScenarioError> {
        let mut node = node.clone();
        let mut is_per_sender = false;
        if let Value::Text(text) = &mut node.value {
            let length = without_each(text).len();
            is_per_sender = length < text.len();
            text.truncate(length);
        }
        Ok(TrafficRate { rate: rate_parser().read(&node, reader)?, is_per_sender })
    }
}
