//! Parser for the resolution of a display or printer.

use serde_json::{Value as Json, json};

use super::ValueParser;
use crate::base::units::DotsPerInch;
use crate::base::units::text::SEPARATOR_PATTERN;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::tree::{Node, Value};

/// Accepts a resolution such as "72 dpi", or "300x600 dpi" (horizontal by vertical).
pub(in crate::scenario) fn dots_per_inch() -> DpiParser {
    DpiParser
}

/// See [`dots_per_inch`].
pub(in crate::scenario) struct DpiParser;

impl ValueParser for DpiParser {
    type Output = DotsPerInch;

    fn schema(&self) -> Json {
        json!({ "type": "string", "pattern": format!("^[0-9]+(x[0-9]+)?{SEPARATOR_PATTERN}?dpi$") })
    }

    fn expected(&self) -> String {
        format!(
            "dots per inch from 1 to {}, such as \"72 dpi\" or \"300x600 dpi\" (horizontal x \
             vertical)",
            DotsPerInch::MAX
        )
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<DotsPerInch, ScenarioError> {
        let Value::Text(text) = &node.value else {
            return Err(reader.type_error(node, &self.expected()));
        };
        let message = || format!("invalid resolution; expected {}", self.expected());
        text.parse().map_err(|()| reader.error_at(&node.location, message()))
    }
}
