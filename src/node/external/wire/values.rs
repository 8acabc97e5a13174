//! Values that occur in both inputs and outputs.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};
use serde_json::Value as Json;

use crate::base::ids::{ClientId, FacsimileId, JobId};
use crate::protocol::{
    self, CustomValue, HandoverPurpose, Header, JobOptions, Message, Parts, Request,
};

/// The timer for a fax's next dial, which the simulator's retry rules and statistics know.
pub(super) const DIAL_TIMER: &str = "fax:dial";
/// The timer for a fax's expiry.
pub(super) const EXPIRY_TIMER: &str = "fax:expiry";

/// The name and body of a program's message or timer. Its JSON is that of a Rust enum's variant, so
/// that a message has the same size in both languages.
#[derive(Serialize, Deserialize)]
#[serde(untagged)]
pub(super) enum NamedValue {
    Name(String),
    /// Has one entry.
    WithBody(BTreeMap<String, Json>),
}

impl NamedValue {
    pub(super) fn new(name: String, body: Json) -> Self {
        if body.is_null() { Self::Name(name) } else { Self::WithBody([(name, body)].into()) }
    }

    pub(super) fn into_name_and_body(self) -> (String, Json) {
        match self {
            Self::Name(name) => (name, Json::Null),
            Self::WithBody(mut entries) => entries.pop_first().unwrap_or_default(),
        }
    }
}

impl fmt::Debug for NamedValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Name(name) => f.write_str(name),
            Self::WithBody(entries) => {
                entries.iter().try_for_each(|(name, body)| write!(f, "{name} {body}"))
            }
        }
    }
}

impl CustomValue for NamedValue {
    fn stored_type_name() -> &'static str {
        "faxsim::external::wire::values::NamedValue"
    }
}

/// Whom a fax is for, and how it is to be scheduled.
#[derive(Clone, Copy, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(in crate::node::external) struct Fax {
    /// The client that gets the result of an outbound fax, or the image of any other.
    client: u32,
    /// The remote fax machine to call. Null if the fax is for the client.
    number: Option<u32>,
    /// Lower values get a line first.
    #[serde(default = "default_priority")]
    priority: u8,
    /// Whether the fax has a send time, before which it must not be dialled.
    #[serde(default)]
    deferred: bool,
    /// Whether the fax has an expiry time.
    #[serde(default)]
    expires: bool,
}

const fn default_priority() -> u8 {
    JobOptions::PLAIN.priority
}

impl Fax {
    pub(super) const fn new(request: Request, header: Header) -> Self {
        let JobOptions { priority, deferred, expires } = header.handling;
        let (client, number) = match request {
            Request::Send(number) => (header.client.0, Some(number.0)),
            Request::Keep(recipient) => (recipient.0, None),
        };
        Self { client, number, priority, deferred, expires }
    }

    /// Returns the message that transfers the fax to a peer.
    pub(super) fn to_message(
        self,
        job: JobId,
        is_rendered: bool,
        transfer: u32,
        purpose: Purpose,
    ) -> Message {
        let Self { client, number, priority, deferred, expires } = self;
        let client = ClientId(client);
        let request = number.map_or(Request::Keep(client), |it| Request::Send(FacsimileId(it)));
        let header = Header {
            round: transfer,
            purpose: purpose.into(),
            handling: JobOptions { priority, deferred, expires },
            ..Header::of_client(client)
        };
        Message::document(job, request, is_rendered, header)
    }
}

/// Why a fax is transferred to a peer.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub(in crate::node::external) enum Purpose {
    /// The peer sends or stores the fax.
    #[default]
    Work,
    /// The peer keeps a second copy.
    Replica,
    /// The sender is being drained, and the peer takes over the fax and its client.
    Drain,
}

impl From<Purpose> for HandoverPurpose {
    fn from(purpose: Purpose) -> Self {
        match purpose {
            Purpose::Work => Self::Help,
            Purpose::Replica => Self::Mirror,
            Purpose::Drain => Self::Adopt,
        }
    }
}

impl From<HandoverPurpose> for Purpose {
    fn from(purpose: HandoverPurpose) -> Self {
        match purpose {
            HandoverPurpose::Help => Self::Work,
            HandoverPurpose::Mirror => Self::Replica,
            HandoverPurpose::Adopt => Self::Drain,
        }
    }
}

/// A part of a server that can be unusable.
#[derive(Clone, Copy, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub(in crate::node::external) enum Part {
    Disk,
    Line,
    Modem,
    Renderer,
}

impl Part {
    const ALL: [Self; 4] = [Self::Disk, Self::Line, Self::Modem, Self::Renderer];

    pub(super) fn list(parts: Parts) -> Vec<Self> {
        Self::ALL.into_iter().filter(|&part| parts.has(part.into())).collect()
    }

    pub(super) fn set(parts: &[Self]) -> Parts {
        parts.iter().fold(Parts::NONE, |set, &part| set.with(part.into()))
    }
}

impl From<Part> for protocol::Part {
    fn from(part: Part) -> Self {
        match part {
            Part::Disk => Self::Disk,
            Part::Line => Self::Line,
            Part::Modem => Self::Modem,
            Part::Renderer => Self::Imaging,
        }
    }
}

impl From<protocol::Part> for Part {
    fn from(part: protocol::Part) -> Self {
        match part {
            protocol::Part::Disk => Self::Disk,
            protocol::Part::Line => Self::Line,
            protocol::Part::Modem => Self::Modem,
            protocol::Part::Imaging => Self::Renderer,
        }
    }
}
