//! Disturbances as a scenario file describes them: messages over the LANs that are lost, come twice or
//! come late, though every part works. Never what anybody does about it.

use serde_json::{Value as Json, json};

use super::kind::Kind;
use super::names::NAME_PATTERN;
use super::problem::Problem;
use super::reader::Reader;
use super::section::section;
use super::shape::{Shape, boolean, choice, instant, one_or_many, quantity, text, whole};
use super::tree::{Node as Value, Value as Content};
use crate::protocol::Node;
pub use crate::record::events::MessageFault;
use crate::units::{Span, Time};

section! {
    /// LAN messages that are lost, duplicated or delayed. Losing all messages between two groups of
    /// nodes models a network partition, which can be one-way.
    pub struct Disturbance {
        /// Its name. Default: disturbance1, disturbance2 and so on.
        name: String = text(), filled;
        /// Whether it is enabled.
        active: bool = boolean(), default "true";
        /// Effect on the messages: `lost`, `doubled` (a duplicate arrives later) or `late`
        /// (others overtake them). Fax transfers between servers and to clients can only be lost,
        /// which breaks their session. Submissions from clients always arrive.
        effect: MessageFault = choice(&EFFECTS), default r#""lost""#;
        /// The sending servers and clients. Default: all.
        from: Option<Vec<Node>> = one_or_many(Station), optional;
        /// The receiving servers and clients. Default: all.
        to: Option<Vec<Node>> = one_or_many(Station), optional;
        /// Affects messages that arrive from this time on.
        at: Time = instant(), required;
        /// Its duration.
        r#for: Span = quantity("1 ms", "36525 d"), required;
        /// Affects only this many messages. Default: all.
        messages: Option<u32> = whole(1, 1_000_000), optional;
        /// The delay of a late or duplicate message.
        by: Span = quantity("1 ms", "1 d"), default r#""1 s""#;
    }
}

/// Effects by their names.
const EFFECTS: [(&str, MessageFault); 3] = [
    ("lost", MessageFault::Lost),
    ("doubled", MessageFault::Doubled),
    ("late", MessageFault::Late),
];

impl Disturbance {
    /// Whether it is about what arrives at `now` from one node at the other.
    pub fn is_about(&self, now: Time, from: Node, to: Node) -> bool {
        let among = |nodes: &Option<Vec<Node>>, node| {
            nodes.as_ref().is_none_or(|nodes| nodes.contains(&node))
        };
        self.active
            && (self.at..self.at + self.r#for).contains(&now)
            && among(&self.from, from)
            && among(&self.to, to)
    }
}

/// The name of a server, a terminal or the queue.
struct Station;

impl Shape for Station {
    type Output = Node;

    fn schema(&self) -> Json {
        json!({ "type": "string", "pattern": NAME_PATTERN })
    }

    fn wanted(&self) -> String {
        "the name of a server or client".to_owned()
    }

    fn read(&self, node: &Value, reader: &Reader) -> Result<Node, Problem> {
        let Content::Text(text) = &node.value else {
            return Err(reader.wrong_kind(node, &self.wanted()));
        };
        let kinds = [Kind::Server, Kind::Terminal, Kind::Queue];
        let found = reader.names.resolve(text, &kinds);
        let (kind, number) = found.map_err(|message| reader.problem(&node.place, message))?;
        Ok(match kind {
            Kind::Terminal => Node::Terminal(number.into()),
            Kind::Queue => Node::Server(reader.queue_id()),
            _ => Node::Server(number.into()),
        })
    }
}
