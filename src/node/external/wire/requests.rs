//! The requests that faxsim sends.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use serde::{Deserialize, Serialize, Serializer};
use serde_json::value::{RawValue, to_raw_value};

use crate::base::ids::JobId;
use crate::protocol::{FaxSpooler, FaxStatus, FaxSummary, RetryPolicy, ServerSetup};

/// A value that has been written as JSON, and is compared as that text.
#[derive(Clone, Debug)]
pub(in crate::node::external) struct JsonText(Arc<RawValue>);

impl JsonText {
    pub(in crate::node::external) fn new(value: &impl Serialize) -> Self {
        Self(to_raw_value(value).expect("the value has only string keys").into())
    }

    pub(in crate::node::external) fn as_str(&self) -> &str {
        self.0.get()
    }

    /// Returns the value of the first key, which is `type` in an input.
    pub(in crate::node::external) fn type_name(&self) -> &str {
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
pub(in crate::node::external) enum Request<'a> {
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
        #[serde(flatten)]
        spooler: &'a SpoolerInfo,
        #[cfg_attr(test, schemars(with = "super::NodeInput"))]
        input: &'a JsonText,
        /// The random numbers that the node has asked for in this step.
        choices: &'a [u32],
    },
    /// Checks a declared invariant. The reply is an `InvariantResult`.
    Invariant(PropertyQuery<'a>),
    /// Checks a condition that must hold eventually. The reply is an `InvariantResult`.
    Eventually(PropertyQuery<'a>),
    /// Asks about a situation that must be reached sometimes. The reply is a `SituationResult`.
    Sometimes(PropertyQuery<'a>),
}

/// A declared property, and the servers on which it is tested.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(inline))]
pub(in crate::node::external) struct PropertyQuery<'a> {
    pub(in crate::node::external) name: &'a str,
    #[cfg_attr(test, schemars(with = "serde_json::Map<String, serde_json::Value>"))]
    pub(in crate::node::external) settings: &'a JsonText,
    /// All servers, in order.
    pub(in crate::node::external) nodes: &'a [NodeInfo<'a>],
}

impl Request<'_> {
    /// Returns the request in ASCII, because a program may read its input in any code page.
    pub(in crate::node::external) fn to_text(&self) -> Arc<str> {
        let text = serde_json::to_string(self).expect("a request has only string keys");
        if text.is_ascii() {
            return text.into();
        }
        let mut escaped = String::new();
        for unit in text.encode_utf16() {
            match u8::try_from(unit) {
                Ok(byte) if byte.is_ascii() => escaped.push(byte.into()),
                _ => _ = write!(escaped, "\\u{unit:04x}"),
            }
        }
        escaped.into()
    }
}

/// The fixed setup of a server.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(in crate::node::external) struct ServerInfo {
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
pub(in crate::node::external) struct NodeInfo<'a> {
    pub(in crate::node::external) id: u32,
    /// Whether the server is running. If not, its state is the one from which it would restart.
    pub(in crate::node::external) up: bool,
    /// Whether the server is frozen, or has yet to handle the timers that ran out meanwhile. It still counts as up.
    pub(in crate::node::external) paused: bool,
    #[cfg_attr(test, schemars(with = "serde_json::Value"))]
    pub(in crate::node::external) state: &'a JsonText,
    #[serde(flatten)]
    pub(in crate::node::external) spooler: SpoolerInfo,
}

#[derive(Default, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(in crate::node::external) struct SpoolerInfo {
    /// The faxes in the server's spooler, after it has handled any input. Null without a spooler.
    faxes: Option<Vec<FaxInfo>>,
    /// The number of faxes, listed or not, in each status whose list the node has limited.
    #[serde(skip_serializing_if = "Option::is_none")]
    counts: Option<BTreeMap<Status, usize>>,
}

impl SpoolerInfo {
    /// Lists the faxes of `spooler` within the `limits`, and in any case `job`.
    pub(in crate::node::external) fn new(
        spooler: &FaxSpooler,
        limits: Option<&BTreeMap<Status, usize>>,
        job: Option<JobId>,
    ) -> Self {
        let mut limit_of = [usize::MAX; Status::COUNT];
        for (&status, &limit) in limits.into_iter().flatten() {
            limit_of[status as usize] = limit;
        }
        // For each status, the server's own faxes and those from peers.
        let mut seen = [[0; 2]; Status::COUNT];
        let mut faxes = Vec::new();
        for fax in spooler.faxes().map(FaxInfo::from) {
            let count = &mut seen[fax.status as usize][usize::from(fax.from.is_some())];
            *count += 1;
            if *count <= limit_of[fax.status as usize] || job == Some(JobId(fax.job)) {
                faxes.push(fax);
            }
        }
        let mut counts = limits.cloned();
        for (&status, count) in counts.iter_mut().flatten() {
            *count = seen[status as usize].iter().sum();
        }
        Self { faxes: Some(faxes), counts }
    }
}

/// A fax in a spooler.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct FaxInfo {
    job: u32,
    status: Status,
    /// Lower values get a line first.
    priority: u8,
    /// The server that handed the fax over to this one.
    from: Option<u32>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub(in crate::node::external) enum Status {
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

impl Status {
    const COUNT: usize = Self::Received as usize + 1;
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
