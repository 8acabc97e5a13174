//! The `[[disturbances]]` section: LAN messages that are lost, duplicated or delayed although no
//! component has failed.

use serde_json::{Value as Json, json};

use crate::base::units::{Span, Time};
use crate::protocol::Node;
pub(crate) use crate::record::events::MessageFault;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::names::NAME_PATTERN;
use crate::scenario::syntax::parsers::{
    ValueParser, boolean, choice, instant, integer, one_or_many, quantity, text,
};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::section;
use crate::scenario::syntax::tree::{self, Value};

section! {
    /// LAN messages that are lost, duplicated or delayed. Losing all messages between two groups of
    /// nodes models a network partition, which can be one-way.
    pub struct Disturbance {
        /// Its name. Default: disturbance1, disturbance2 and so on.
        name: String = text(), filled;
        /// Whether it is enabled.
        active: bool = boolean(), default "true";
        /// Effect on the messages: `lost`, `duplicated` (a duplicate arrives later) or `late`
        /// (others overtake them). Fax transfers between servers and to clients can only be lost,
        /// which breaks their session. Submissions from clients always arrive.
        effect: MessageFault = choice(&EFFECTS), default r#""lost""#;
        /// The sending servers and clients. Default: all.
        from: Option<Vec<Node>> = one_or_many(NodeNameParser), optional;
        /// The receiving servers and clients. Default: all.
        to: Option<Vec<Node>> = one_or_many(NodeNameParser), optional;
        /// Affects messages that arrive from this time on.
        at: Time = instant(), required;
        /// Its duration.
        r#for: Span = quantity("1 ms", "36525 d"), required;
        /// Affects only this many messages. Default: all.
        messages: Option<u32> = integer(1, 1_000_000), optional;
        /// The delay of a late or duplicate message.
        by: Span = quantity("1 ms", "1 d"), default r#""1 s""#;
    }
}

/// The values of the `effect` key.
const EFFECTS: [(&str, MessageFault); 3] = [
    ("lost", MessageFault::Lost),
    ("duplicated", MessageFault::Duplicated),
    ("late", MessageFault::Late),
];

impl Disturbance {
    /// Returns whether the disturbance affects a message from `from` to `to` that arrives at `now`.
    pub(crate) fn applies_to(&self, now: Time, from: Node, to: Node) -> bool {
        let includes = |nodes: &Option<Vec<Node>>, node| {
            nodes.as_ref().is_none_or(|nodes| nodes.contains(&node))
        };
        self.active
            && (self.at..self.at + self.r#for).contains(&now)
            && includes(&self.from, from)
            && includes(&self.to, to)
    }
}

/// Parses the name of a node on the LAN: a server, a client, or the central queue of
/// the `shared-queue` policy.
struct NodeNameParser;

impl ValueParser for NodeNameParser {
    type Output = Node;

    fn schema(&self) -> Json {
        json!({ "type": "string", "pattern": NAME_PATTERN })
    }

    fn expected(&self) -> String {
        "the name of a server or client".to_owned()
    }

    fn read(&self, node: &tree::Node, reader: &ScenarioReader) -> Result<Node, ScenarioError> {
        let Value::Text(text) = &node.value else {
            return Err(reader.type_error(node, &self.expected()));
        };
        let kinds = [EntityKind::Server, EntityKind::Client, EntityKind::Queue];
        let found = reader.names.resolve(text, &kinds);
        let (kind, index) = found.map_err(|message| reader.error_at(&node.location, message))?;
        Ok(match kind {
            EntityKind::Client => Node::Client(index.into()),
            // The central queue is addressed like a server.
            EntityKind::Queue => Node::Server(reader.queue_id()),
            _ => Node::Server(index.into()),
        })
    }
}
