//! Messages that are expected of a fax, as a scenario file describes them. Knows names and letters, never what they
//! say.

use serde_json::{Value as Json, json};

use super::kind::Kind;
use super::problem::Problem;
use super::reader::Reader;
use super::shape::Shape;
use super::tree::{Node, Value};

/// Letters of messages that are about no fax.
const OF_NO_FAX: [&str; 4] = ["l", "o", "s", "t"];

/// The shape of a message: as `faxsim trace --format letters` prints it, or its letter alone.
pub(super) struct MessageText;

impl Shape for MessageText {
    type Output = String;

    fn schema(&self) -> Json {
        json!({ "type": "string", "pattern": r"^\s*([A-Za-z]|\S+\s+\S+\s+[A-Za-z]\s+(lan|pstn))\s*$" })
    }

    fn wanted(&self) -> String {
        "a message such as \"pc52 server14 a lan\", or its letter".to_owned()
    }

    fn read(&self, node: &Node, reader: &Reader) -> Result<String, Problem> {
        let Value::Text(text) = &node.value else {
            return Err(reader.wrong_kind(node, &self.wanted()));
        };
        let problem = |message| reader.problem(&node.place, message);
        let words: Vec<_> = text.split_whitespace().collect();
        let letter = match words[..] {
            [letter] => letter,
            [from, to, letter, "lan" | "pstn"] => {
                let kinds = [Kind::Terminal, Kind::Server, Kind::Queue, Kind::Facsimile];
                for name in [from, to] {
                    reader.names.resolve(name, &kinds).map_err(problem)?;
                }
                letter
            }
            _ => {
                return Err(problem(format!(
                    "`{text}` is not a message; expected {}",
                    self.wanted()
                )));
            }
        };
        let is_about_fax = letter.len() == 1
            && (letter == "R" || letter.starts_with(|it: char| it.is_ascii_lowercase()))
            && !OF_NO_FAX.contains(&letter);
        if !is_about_fax {
            return Err(problem(format!(
                "no message about a fax has the letter `{letter}`; `faxsim trace --format \
                 letters` prints the messages of a run"
            )));
        }
        Ok(words.join(" "))
    }
}
