//! Parser for the `messages` key of an `[[expect]]` table, which lists the protocol messages that a
//! test expects for a fax. Each type of message has a one-letter code, as in the patent (see
//! `Message::letter`).

use serde_json::{Value as Json, json};

use crate::node::systems;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::parsers::ValueParser;
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::tree::{Node, Value};

/// The lower-case letters of messages that do not concern a particular fax: a server's capacity
/// report to the shared queue (`l`), that queue's restart (`o`), server state (`s`) and heartbeat
/// (`t`).
const NON_FAX_LETTERS: [&str; 4] = ["l", "o", "s", "t"];

/// Parses a message in the format of `faxsim trace --format letters` (sender, receiver, letter, and
/// `lan` or `pstn`), or just its letter.
pub(in crate::scenario) struct MessageParser;

impl ValueParser for MessageParser {
    type Output = String;

    fn schema(&self) -> Json {
        json!({ "type": "string", "pattern": r"^\s*([A-Za-z]|\S+\s+\S+\s+[A-Za-z]\s+(lan|pstn))\s*$" })
    }

    fn expected(&self) -> String {
        "a message such as \"pc52 server14 a lan\", or its letter".to_owned()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<String, ScenarioError> {
        let Value::Text(text) = &node.value else {
            return Err(reader.type_error(node, &self.expected()));
        };
        let to_error = |message| reader.error_at(&node.location, message);
        let words: Vec<_> = text.split_whitespace().collect();
        let letter = match words[..] {
            [letter] => letter,
            [from, to, letter, "lan" | "pstn"] => {
                let kinds = [
                    EntityKind::Client,
                    EntityKind::Server,
                    EntityKind::Queue,
                    EntityKind::Facsimile,
                ];
                for name in [from, to] {
                    reader.names.resolve(name, &kinds).map_err(to_error)?;
                }
                letter
            }
            _ => {
                return Err(to_error(format!(
                    "`{text}` is not a message; expected {}",
                    self.expected()
                )));
            }
        };
        // Of the capital letters, only `R` (a client has read a fax) concerns one fax. `S` (a
        // client polls for new faxes) does not. A custom message can have any capital.
        let has_custom_protocols = systems::generic_entries().next().is_some();
        let is_about_fax = letter.len() == 1
            && (letter == "R"
                || letter.starts_with(|it: char| it.is_ascii_lowercase())
                || has_custom_protocols && letter.starts_with(|it: char| it.is_ascii_uppercase()))
            && !NON_FAX_LETTERS.contains(&letter);
        if !is_about_fax {
            return Err(to_error(format!(
                "no message about a fax has the letter `{letter}`; `faxsim trace --format \
                 letters` prints the messages of a run"
            )));
        }
        Ok(words.join(" "))
    }
}
