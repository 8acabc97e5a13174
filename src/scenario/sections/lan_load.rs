//! The keys of a LAN that describe its other traffic, and when it counts as congested.

use serde_json::{Value as Json, json};

use super::defaults::{apply_preset, entities_mut};
use super::topology::{LanSpec, OtherTraffic};
use crate::base::units::{BitRate, Time};
use crate::scenario::syntax::error::{ScenarioError, SourceLocation};
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::parsers::{
    FloatParser, QuantityParser, ValueParser, check_ascending, fraction_below_one, inline_table,
    list, quantity,
};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::KeyContent;
use crate::scenario::syntax::tree::{Node, Table, Value};

const CONGESTED_KEY: &str = "congested-below";
const CLEAR_KEY: &str = "clear-above";

const DEFAULT_FRACTIONS: [(&str, &str); 2] = [(CONGESTED_KEY, "0.02"), (CLEAR_KEY, "0.05")];
/// The default thresholds are fractions of the bandwidth up to this rate. A faster LAN gets the bit rates
/// that they mean at this rate, because modems are no faster beside a faster LAN.
const REFERENCE_RATE: BitRate = BitRate::new(10_000_000);
const REFERENCE_CONGESTED_BELOW: BitRate = BitRate::new(200_000);
const REFERENCE_CLEAR_ABOVE: BitRate = BitRate::new(500_000);

/// Accepts a constant load, or a list of loads with their start times.
pub(super) struct OtherTrafficParser;

impl ValueParser for OtherTrafficParser {
    type Output = Vec<OtherTraffic>;

    fn schema(&self) -> Json {
        let stages = list(inline_table::<OtherTraffic>());
        json!({ "anyOf": [fraction_below_one().schema(), stages.schema()] })
    }

    fn expected(&self) -> String {
        let constant = fraction_below_one().expected();
        format!("{constant}, or a list such as [{{ at = \"08:00\", load = 0.3 }}]")
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Self::Output, ScenarioError> {
        match node.value {
            Value::Integer(_) | Value::Float(_) => {
                let load = fraction_below_one().read(node, reader)?;
                Ok(vec![OtherTraffic { at: Time::ZERO, load }])
            }
            Value::List(_) => {
                let stages = list(inline_table::<OtherTraffic>()).read(node, reader)?;
                let start_times: Vec<_> = stages.iter().map(|stage| stage.at).collect();
                check_ascending(&start_times, node, reader)?;
                Ok(stages)
            }
            _ => Err(reader.type_error(node, &self.expected())),
        }
    }

    fn content(&self) -> KeyContent {
        list(inline_table::<OtherTraffic>()).content()
    }
}

/// Accepts a fraction of a LAN's bandwidth, or a bit rate. It yields a bit rate in bits per second, which
/// [`resolve_thresholds`] turns into a fraction.
pub(super) struct ThresholdParser {
    fraction: FloatParser,
    bit_rate: QuantityParser<BitRate>,
}

pub(super) fn threshold(fraction: FloatParser) -> ThresholdParser {
    ThresholdParser { fraction, bit_rate: quantity("0 bit/s", "1000 Gbit/s") }
}

impl ValueParser for ThresholdParser {
    type Output = f64;

    fn schema(&self) -> Json {
        json!({ "anyOf": [self.fraction.schema(), self.bit_rate.schema()] })
    }

    fn expected(&self) -> String {
        format!("{}, or a bit rate such as \"200 kbit/s\"", self.fraction.expected())
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<f64, ScenarioError> {
        match node.value {
            Value::Text(_) => Ok(self.bit_rate.read(node, reader)?.get() as f64),
            _ => self.fraction.read(node, reader).map_err(|_| {
                reader.error_at(&node.location, format!("expected {}", self.expected()))
            }),
        }
    }
}

/// Returns the value of `key`, if it is a bit rate.
fn stated_bit_rate(lan: &Table, key: &str) -> Option<BitRate> {
    match &lan.get(key)?.value {
        Value::Text(text) => text.parse().ok(),
        _ => None,
    }
}

/// Adds the thresholds that a LAN omits. They are bit rates on a fast LAN that states neither, and beside a
/// threshold that is stated as a bit rate. Otherwise they are fractions.
pub(in crate::scenario) fn add_default_thresholds(root: &mut Table) {
    for lan in entities_mut(root, EntityKind::Lan) {
        let is_fast = stated_bit_rate(lan, "rate").is_none_or(|rate| rate > REFERENCE_RATE);
        if is_fast && lan.get(CONGESTED_KEY).is_none() && lan.get(CLEAR_KEY).is_none() {
            set_default(lan, CONGESTED_KEY, REFERENCE_CONGESTED_BELOW.get());
        }
        let low = REFERENCE_CONGESTED_BELOW.get();
        let high = REFERENCE_CLEAR_ABOVE.get();
        for (stated, missing, numerator, denominator) in
            [(CONGESTED_KEY, CLEAR_KEY, high, low), (CLEAR_KEY, CONGESTED_KEY, low, high)]
        {
            let rate = stated_bit_rate(lan, stated).map_or(0, BitRate::get);
            if rate > 0 && lan.get(missing).is_none() {
                set_default(lan, missing, rate.saturating_mul(numerator) / denominator);
            }
        }
        apply_preset(lan, &DEFAULT_FRACTIONS, &SourceLocation::Default);
    }
}

fn set_default(lan: &mut Table, key: &str, bits_per_second: u64) {
    lan.set(key, Node::parse_default(&format!("\"{}\"", BitRate::new(bits_per_second))));
}

/// Turns the thresholds that are bit rates into fractions of the bandwidth, and checks their order.
pub(super) fn resolve_thresholds(
    mut lan: LanSpec,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<LanSpec, ScenarioError> {
    let bandwidth = lan.rate;
    for (key, threshold) in
        [(CONGESTED_KEY, &mut lan.congested_below), (CLEAR_KEY, &mut lan.clear_above)]
    {
        let Some(rate) = stated_bit_rate(table, key) else { continue };
        if rate > bandwidth {
            let message =
                format!("`{key}` ({rate}) must not exceed the LAN's `rate` ({bandwidth})");
            return Err(error_at_threshold(table, key, &message, reader));
        }
        *threshold /= bandwidth.get() as f64;
    }
    if lan.clear_above <= lan.congested_below {
        let written = |key, fraction: f64| {
            stated_bit_rate(table, key)
                .map_or_else(|| fraction.to_string(), |rate| rate.to_string())
        };
        let message = format!(
            "`clear-above` ({}) must be greater than `congested-below` ({})",
            written(CLEAR_KEY, lan.clear_above),
            written(CONGESTED_KEY, lan.congested_below)
        );
        return Err(error_at_threshold(table, CLEAR_KEY, &message, reader));
    }
    Ok(lan)
}

/// Points at the threshold `key`, or at its counterpart if the user has stated only that.
fn error_at_threshold(
    table: &Table,
    key: &str,
    message: &str,
    reader: &ScenarioReader,
) -> ScenarioError {
    if table.get(key).is_some_and(|node| node.location != SourceLocation::Default) {
        return reader.error_at_keys(table, &[key], message);
    }
    let counterpart = if key == CLEAR_KEY { CONGESTED_KEY } else { CLEAR_KEY };
    let message = format!("{message}; `{key}` has its default, so set it too");
    reader.error_at_keys(table, &[counterpart], &message)
}
