//! The requests that faxsim sends.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use serde::{Serialize, Serializer};
use serde_json::value::{RawValue, to_raw_value};

use crate::protocol::{FaxStatus, FaxSummary, RetryPolicy, ServerSetup};

/// A value that has been written as JSON, and is compared as that text.
#[derive(Clone, Debug)]
pub(in crate::external) struct JsonText(Arc<RawValue>);

impl JsonText {
    pub(in crate::external) fn new(value: &impl Serialize) -> Self {
        Self(to_raw_value(value).expect("the value has only string keys").into())
    }

    /// Returns the value of the first key, which is `type` in an input.
    pub(in crate::external) fn type_name(&self) -> &str {
        self.0.get().split('"').nth(3).unwrap_or_default()
    }
}

impl Serialize for JsonText {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.0.serialize(serializer)
    }
}

impl PartialEq for JsonText {
    fn eq(&self, other: &Self) -> bool {
        self.0.get() == other.0.get()
    }
}

impl Eq for JsonText {}

impl Hash for JsonText {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.get().hash(state);
    }
}

/// A line from faxsim to the node.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(tag = "type", rename_all = "kebab-case")]
pub(in crate::external) enum Request<'a> {
    /// The first request to each process. The reply is a `Declaration`.
    Hello {
        /// The latest version of the format that faxsim knows.
        version: u32,
    },
    /// One server handles one input. The reply is a `StepResult` or a `Choice`.
    Step {
        #[cfg_attr(test, schemars(with = "ServerInfo"))]
        server: &'a JsonText,
        /// The declared settings, with the values of the scenario.
        #[cfg_attr(test, schemars(with = "serde_json::Map<String, serde_json::Value>"))]
        settings: &'a JsonText,
        /// The state that the server's previous step returned, or else the declared one.
        #[cfg_attr(test, schemars(with = "serde_json::Value"))]
        state: &'a JsonText,
        /// The faxes in the server's spooler after it has handled the input. Null without a spooler.
        faxes: Option<&'a [FaxInfo]>,
        #[cfg_attr(test, schemars(with = "super::NodeInput"))]
        input: &'a JsonText,
        /// The random numbers that the node has asked for in this step.
        choices: &'a [u32],
    },
    /// Checks a declared invariant. The reply is an `InvariantResult`.
    Invariant {
        name: &'a str,
        #[cfg_attr(test, schemars(with = "serde_json::Map<String, serde_json::Value>"))]
        settings: &'a JsonText,
        /// All servers, in order.
        nodes: &'a [NodeInfo<'a>],
    },
}

impl Request<'_> {
    pub(in crate::external) fn to_text(&self) -> Arc<str> {
        serde_json::to_string(self).expect("a request has only string keys").into()
    }
}

/// The fixed setup of a server.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(in crate::external) struct ServerInfo {
    /// Servers are numbered from 0, in the order of the scenario.
    id: u32,
    /// The servers with which it may share work, in its order of preference.
    peers: Vec<u32>,
    /// The peers on its own LAN.
    same_lan: Vec<u32>,
    /// The peer that the scenario names as its proxy, or else the next one.
    proxy: Option<u32>,
    /// The cost of a call from this server, as the delay that a user would accept to avoid it.
    call_cost_seconds: f64,
    /// The most faxes that should wait for a line.
    queue_limit: Option<u32>,
    retries: Retries,
}

/// How failed calls should be retried.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct Retries {
    seconds_after_busy: f64,
    seconds_after_no_answer: f64,
    seconds_after_drop: f64,
    /// The most calls for one fax.
    max_attempts: u32,
    /// The most calls for one fax that connect and then drop.
    max_dropped_calls: u32,
}

impl From<&ServerSetup> for ServerInfo {
    fn from(setup: &ServerSetup) -> Self {
        let RetryPolicy { after_busy, after_no_answer, after_broken, dials, tries } = setup.retries;
        Self {
            id: setup.id.0,
            peers: setup.peers.iter().map(|peer| peer.0).collect(),
            same_lan: setup.near.iter().map(|peer| peer.0).collect(),
            proxy: setup.proxy.map(|peer| peer.0),
            call_cost_seconds: setup.call_cost.as_secs_f64(),
            queue_limit: setup.waiting_room,
            retries: Retries {
                seconds_after_busy: after_busy.as_secs_f64(),
                seconds_after_no_answer: after_no_answer.as_secs_f64(),
                seconds_after_drop: after_broken.as_secs_f64(),
                max_attempts: dials,
                max_dropped_calls: tries,
            },
        }
    }
}

/// A server as an invariant sees it.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(in crate::external) struct NodeInfo<'a> {
    pub(in crate::external) id: u32,
    /// Whether the server is running. If not, its state is the one from which it would restart.
    pub(in crate::external) up: bool,
    #[cfg_attr(test, schemars(with = "serde_json::Value"))]
    pub(in crate::external) state: &'a JsonText,
    /// Null without a spooler.
    pub(in crate::external) faxes: Option<Vec<FaxInfo>>,
}

/// A fax in a spooler.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(in crate::external) struct FaxInfo {
    job: u32,
    status: Status,
    /// Lower values get a line first.
    priority: u8,
    /// The server that handed the fax over to this one.
    from: Option<u32>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
enum Status {
    Rendering,
    /// The fax waits for its send time or for a retry.
    Scheduled,
    /// The fax is in the queue for a line. Only such a fax can be handed over.
    Waiting,
    /// The fax is being sent, or waits for other calls to its number or for its send window.
    Calling,
    HandingOver,
    /// The fax has a result, which its client has yet to acknowledge.
    Reporting,
    Receiving,
    /// The inbound fax is complete, and its client has yet to fetch it.
    Received,
}

impl From<FaxSummary> for FaxInfo {
    fn from(FaxSummary { job, status, priority, delegator }: FaxSummary) -> Self {
        let status = match status {
            FaxStatus::Rendering => Status::Rendering,
            FaxStatus::Scheduled => Status::Scheduled,
            FaxStatus::WaitingForLine => Status::Waiting,
            FaxStatus::Calling => Status::Calling,
            FaxStatus::HandingOver => Status::HandingOver,
            FaxStatus::Reporting => Status::Reporting,
            FaxStatus::Receiving => Status::Receiving,
            FaxStatus::Received => Status::Received,
        };
        Self { job: job.0, status, priority, from: delegator.map(|server| server.0) }
    }
}
