//! The top-level key `targets`: the service levels that a site should meet.

use serde_json::Value as Json;

use super::expect::{ClaimParser, Comparison, read_claim};
use super::root::Scenario;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::parsers::ValueParser;
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::tree::{Node, Value};

impl Scenario {
    /// Returns the targets as written. One may name a member beyond the `count` of its group.
    pub(crate) fn targets(&self) -> &[String] {
        self.targets.as_deref().unwrap_or_default()
    }
}

/// Validates a target, and yields its text.
pub(super) struct TargetParser;

impl ValueParser for TargetParser {
    type Output = String;

    fn schema(&self) -> Json {
        ClaimParser.schema()
    }

    fn expected(&self) -> String {
        ClaimParser.expected()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<String, ScenarioError> {
        let Value::Text(text) = &node.value else {
            return Err(reader.type_error(node, &self.expected()));
        };
        let claim = match with_first_member(text, reader) {
            Some(stand_in) => read_claim(&stand_in, reader)
                .map_err(|message| reader.error_at(&node.location, message))?,
            None => ClaimParser.read(node, reader)?,
        };
        if matches!(claim.comparison, Comparison::Equal | Comparison::Unequal | Comparison::Agrees)
        {
            let message = "a target must be an upper or lower limit; use <, <=, > or >=";
            return Err(reader.error_at(&node.location, message));
        }
        match claim.triviality_error() {
            Some(message) => Err(reader.error_at(&node.location, message)),
            None => Ok(text.clone()),
        }
    }
}

/// If `target` names a member beyond the `count` of its group, returns it for the first member.
/// A smaller group must not stop the commands that ignore targets.
fn with_first_member(target: &str, reader: &ScenarioReader) -> Option<String> {
    let (name, rest) = target.trim_start().split_once('.')?;
    let group = reader.names.group_of_absent_member(name)?;
    Some(format!("{group}1.{rest}"))
}
