//! The reply to `hello`, in which a program describes its protocol.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::{Map, Value as Json};

use super::inputs::INPUT_TYPES;
use super::outputs::is_valid_name;
use super::replies::check_numbers;
use super::requests::Status;
use super::{InvalidReply, VERSION};
use crate::protocol::{self, Assumptions, Guarantees, PeersTried, RenderedBy};

/// The types of output, each with a type of input that follows it here or at a peer.
const ANSWERS: [(&str, &str); 15] = [
    ("send", "message"),
    ("set-timer", "timer"),
    ("diagnose", "diagnosed"),
    ("reserve", "diagnosed"),
    ("probe", "probe-ended"),
    ("hand-over", "transfer-ended"),
    ("transfer", "transfer-ended"),
    ("render", "rendered"),
    ("dial", "call-ended"),
    ("answer", "page-received"),
    ("answer", "call-ended"),
    ("relay-page", "page-relayed"),
    ("report-result", "notification-acknowledged"),
    ("notify-received", "notification-acknowledged"),
    ("deliver-image", "image-delivered"),
];

/// A type of output that a node has emitted, with the type of input that answers it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::node::external) struct UnansweredOutput {
    pub(in crate::node::external) output: &'static str,
    pub(in crate::node::external) input: &'static str,
}

/// Describes the protocol.
#[derive(PartialEq, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
#[expect(clippy::struct_excessive_bools, reason = "each is a field of the wire format")]
pub(in crate::node::external) struct Declaration {
    /// The version of the format that the node uses.
    version: u32,
    /// One line about the protocol.
    #[serde(default)]
    pub(in crate::node::external) description: String,
    /// Any text that changes with the node's behaviour. A study does not resume after a change.
    #[serde(default)]
    revision: String,
    /// Whether faxsim does the ordinary fax handling, so that the node has only to cooperate with
    /// its peers.
    #[serde(default)]
    pub(in crate::node::external) spooler: bool,
    /// The types of input that the node gets. The default is all. Each one left out saves requests.
    inputs: Option<Vec<String>>,
    /// The state of each server before its first step.
    #[serde(default)]
    pub(in crate::node::external) state: Json,
    /// The keys that a scenario can set in the table "settings.NAME", with their defaults.
    #[serde(default)]
    pub(in crate::node::external) settings: Map<String, Json>,
    /// The names of the node's own invariants, which must hold after every event.
    #[serde(default)]
    pub(in crate::node::external) invariants: Vec<String>,
    /// The names of the conditions that must hold once faults have ended and the system has settled.
    #[serde(default)]
    pub(in crate::node::external) eventually: Vec<String>,
    /// The names of the situations that some run must reach.
    #[serde(default)]
    pub(in crate::node::external) sometimes: Vec<String>,
    /// The names of the node's messages. The checkers list those that were never sent.
    #[serde(default)]
    pub(in crate::node::external) messages: Vec<String>,
    /// The names of the node's timers. The checkers list those that never fired.
    #[serde(default)]
    pub(in crate::node::external) timers: Vec<String>,
    /// For some statuses, how many of the oldest faxes "faxes" lists: that many of the server's own,
    /// that many from peers, and the one that the input is about. Requests then also have "counts".
    /// The default is all faxes, which makes a backlog slow.
    pub(in crate::node::external) max_faxes: Option<BTreeMap<Status, usize>>,
    /// How servers share work, from which availability is computed.
    load_sharing: Option<LoadSharing>,
    /// Whether the protocol is meant to survive lost, duplicated and late messages, and servers that
    /// fail permanently. The fuzzer injects these faults only if so.
    #[serde(default)]
    tolerates_message_loss: bool,
    /// Whether a diagnosis finds the renderer unusable if it has failed or would take long, by the
    /// server's "slow-imaging-after". A slow renderer still works, so the node must use it if no peer
    /// helps. By default, the renderer is unusable while any fault of it is active.
    #[serde(default)]
    diagnoses_slow_rendering: bool,
    /// Whether a server that receives calls keeps lines for them, as under "hardened".
    #[serde(default)]
    protects_callers: bool,
    /// Whether a server refuses a peer's fax for which it has no space. By default, the transfer waits.
    #[serde(default)]
    refuses_without_space: bool,
    /// Whether a dial for an expired fax ends as a call that was not made. By default, the call is made.
    #[serde(default)]
    skips_expired_dials: bool,
    /// Whether a probe call to a peer without a working trunk fails. By default, it gets a busy signal.
    #[serde(default)]
    probes_need_trunk: bool,
    /// Whether the checkers let even a fault that has ended excuse a duplicate, as they do for the built-in policies.
    #[serde(default)]
    faults_have_lasting_effects: bool,
    /// Whether no fax is ever delivered twice, not even one that is in doubt.
    #[serde(default)]
    at_most_once: bool,
    /// The number of disks that hold a fax before it is accepted: 1, which is the default, or 2.
    copies: Option<u32>,
    /// The optional built-in invariants that the checkers are to apply.
    #[serde(default)]
    guarantees: Vec<Guarantee>,
}

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
enum Guarantee {
    /// No call is made before a fax's send time, or outside its hours.
    SendTimes,
    /// No server makes more calls for a fax than its limit allows.
    DialLimit,
    /// A drain finishes, if peers can take the work.
    DrainsEnd,
    /// A lost copy is replaced once a peer has space.
    RestoresCopies,
    /// No fax starves for something that a reachable peer has to spare.
    SharesResources,
    /// A fax that may have arrived is reported as sent or unknown, never as failed.
    ReportsDoubt,
    /// Only an unconfirmed call, or a fault of the server that had a line for it, puts a fax in doubt or has it
    /// sent again.
    BoundsDoubt,
}

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
struct LoadSharing {
    peers: Peers,
    #[serde(default)]
    rendered_by: Renderer,
    /// Whether a peer stores the inbound faxes of a server whose disk has failed.
    #[serde(default)]
    shares_disks: bool,
}

/// The peers that a server tries for a fax that it cannot send.
#[derive(Clone, Copy, PartialEq, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
enum Peers {
    None,
    /// All of them, until one can send the fax.
    All,
    /// Only its proxy, whatever state that is in.
    Proxy,
    /// The first in its list that is up.
    FirstUp,
}

/// The server that renders a fax which is handed over. With the spooler, it is the owner.
#[derive(Clone, Copy, Default, PartialEq, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
enum Renderer {
    #[default]
    Owner,
    Peer,
    Either,
}

impl From<LoadSharing> for protocol::LoadSharing {
    fn from(LoadSharing { peers, rendered_by, shares_disks }: LoadSharing) -> Self {
        let peers = match peers {
            Peers::None => PeersTried::None,
            Peers::All => PeersTried::All,
            Peers::Proxy => PeersTried::Proxy,
            Peers::FirstUp => PeersTried::FirstUp,
        };
        let rendered_by = match rendered_by {
            Renderer::Owner => RenderedBy::Owner,
            Renderer::Peer => RenderedBy::Peer,
            Renderer::Either => RenderedBy::Either,
        };
        Self { peers, rendered_by, shares_disks }
    }
}

impl Declaration {
    pub(in crate::node::external) fn parse(json: &Json) -> Result<Self, InvalidReply> {
        // Another version may have other keys, so this comes first.
        if let Some(version) = json.get("version").filter(|version| **version != VERSION) {
            return Err(InvalidReply::Version(version.clone()));
        }
        check_numbers(json)?;
        let declaration = Self::deserialize(json)?;
        let Self { inputs, settings, invariants, eventually, sometimes, spooler, copies, .. } =
            &declaration;
        if let Some(name) =
            inputs.iter().flatten().find(|name| !INPUT_TYPES.contains(&name.as_str()))
        {
            return Err(InvalidReply::UnknownInput(name.clone()));
        }
        if let Some(key) = settings.keys().find(|key| !is_valid_name(key)) {
            return Err(InvalidReply::SettingName(key.clone()));
        }
        let mut properties = invariants.iter().chain(eventually).chain(sometimes);
        if properties.any(|name| name.trim().is_empty() || name.contains(char::is_control)) {
            return Err(InvalidReply::InvariantName);
        }
        let mut names = declaration.messages.iter().chain(&declaration.timers);
        if let Some(name) = names.find(|name| !is_valid_name(name)) {
            return Err(InvalidReply::MessageName(name.clone()));
        }
        if declaration.max_faxes.is_some() && !spooler {
            return Err(InvalidReply::LimitsWithoutSpooler);
        }
        match (copies, spooler) {
            (None | Some(1), _) | (Some(2), false) => Ok(declaration),
            _ => Err(InvalidReply::Copies),
        }
    }

    /// Returns whether the node gets inputs of this type.
    pub(in crate::node::external) fn wants(&self, input_type: &str) -> bool {
        self.inputs.as_ref().is_none_or(|types| types.iter().any(|it| it == input_type))
    }

    /// Returns the type of each output in `reply` whose answer the node does not get, with the type of that input.
    pub(in crate::node::external) fn unanswered_outputs(
        &self,
        reply: &Json,
    ) -> Vec<UnansweredOutput> {
        let mut unanswered = Vec::new();
        for output in reply["outputs"].as_array().into_iter().flatten() {
            let answers = ANSWERS.iter().filter(|(name, _)| output["type"] == *name);
            for &(output, input) in answers.filter(|(_, input)| !self.wants(input)) {
                unanswered.push(UnansweredOutput { output, input });
            }
        }
        unanswered
    }

    pub(in crate::node::external) fn assumptions(&self) -> Assumptions {
        let has = |guarantee| self.guarantees.contains(&guarantee);
        Assumptions {
            guarantees: Guarantees {
                send_times: has(Guarantee::SendTimes),
                dial_limit: has(Guarantee::DialLimit),
                drains_end: has(Guarantee::DrainsEnd),
                restores_copies: has(Guarantee::RestoresCopies),
                shares_resources: has(Guarantee::SharesResources),
                reports_doubt: has(Guarantee::ReportsDoubt),
                bounds_doubt: has(Guarantee::BoundsDoubt),
                // A program is not told the failure domains.
                spans_domains: false,
            },
            load_sharing: self.load_sharing.map(Into::into),
            expects_losses: self.tolerates_message_loss,
            diagnoses_slow_rendering: self.diagnoses_slow_rendering,
            protects_callers: self.protects_callers,
            refuses_without_space: self.refuses_without_space,
            skips_expired_dials: self.skips_expired_dials,
            probes_need_trunk: self.probes_need_trunk,
            faults_have_lasting_effects: self.faults_have_lasting_effects,
            at_most_once: self.at_most_once,
            copies: self.copies.unwrap_or(1),
            ..Assumptions::DEFAULT
        }
    }
}
