//! The example protocol of commit `852759ee`, which declares the names of its messages and a property that must hold sometimes. Never adapt it to a later API.
#![allow(deprecated, clippy::pedantic)]

use std::process::ExitCode;

use faxsim::ids::{JobId, ServerId};
use faxsim::protocol::{
    Assumptions, ClusterLayout, CustomValue, Decoded, FaxSpooler, FaxStatus, Input, Invariant,
    LoadSharing, NodeState, NodeView, Outbox, Output, PeersTried, Protocol, RenderedBy,
    ServerSetup,
};
use faxsim::systems::Entry;
use faxsim::units::Span;
use serde::{Deserialize, Serialize};

fn main() -> ExitCode {
    let description = "a fax that finds no idle line overflows to the next server in a ring";
    faxsim::cli::main_with(&[Entry::new::<Server>("ring", description).with_keys(&[
        ("ask-again", "Retry interval for asking the next server to take over a queued fax."),
        ("queue", "Maximum queue length at which a server still takes over a fax."),
    ])])
}

/// The settings that a scenario can give in `[settings.ring]`.
#[derive(Clone, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
struct Settings {
    /// The interval at which the next server is asked again to take over a queued fax.
    ask_again: Span,
    /// The maximum queue length at which a server still takes over a fax.
    queue: u32,
}

impl Default for Settings {
    fn default() -> Self {
        Self { ask_again: Span::from_secs(60), queue: 0 }
    }
}

/// The complete state of a server. It survives a restart.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Server {
    next_server: Option<ServerId>,
    spooler: FaxSpooler,
}

/// The protocol's own messages. A variant can also have fields.
#[derive(Debug, Serialize, Deserialize)]
enum RingMessage {
    /// "Can you take this fax?"
    Request,
    /// "Yes."
    Offer,
}

impl CustomValue for RingMessage {}

/// The protocol's own timers.
#[derive(Debug, Serialize, Deserialize)]
enum RingTimer {
    AskAgain,
}

impl CustomValue for RingTimer {}

impl Protocol for Server {
    type Settings = Settings;

    fn nodes(_: &Settings, layout: &ClusterLayout<'_>) -> Vec<Self> {
        // A server's proxy is its next peer, unless the scenario names another.
        let server = |ServerSetup { proxy, retries, .. }: &ServerSetup| Self {
            next_server: *proxy,
            spooler: FaxSpooler::new(*retries),
        };
        layout.servers.iter().map(server).collect()
    }

    /// Declares how the servers share work, from which faxsim computes their availability.
    fn assumptions(_: &Settings) -> Assumptions {
        let mut assumptions = Assumptions::DEFAULT;
        assumptions.load_sharing = Some(LoadSharing::new(PeersTried::Proxy, RenderedBy::Owner));
        assumptions
    }

    fn invariants(_: &Settings) -> Vec<Invariant<Self>> {
        vec![
            Invariant::new("a fax is handed over only once", check_single_handover),
            Invariant::sometimes("a fax is handed over", has_handover),
        ]
    }

    fn message_names(_: &Settings) -> Vec<&'static str> {
        vec!["Request", "Offer"]
    }

    fn timer_names(_: &Settings) -> Vec<&'static str> {
        vec!["AskAgain"]
    }

    fn view(&self) -> NodeView {
        self.spooler.view()
    }

    fn waits_for_line(&self, job: JobId) -> bool {
        self.spooler.waits_for_line(job)
    }

    fn next_for_line(&self) -> Option<(u8, JobId)> {
        self.spooler.next_for_line()
    }

    fn step(&mut self, settings: &Settings, input: Input, out: &mut impl Outbox) {
        match input.decode() {
            Decoded::Message { from, job, value: RingMessage::Request } => {
                if self.view().waiting_for_line <= settings.queue as usize {
                    out.put(Output::send_custom(from, job, &RingMessage::Offer));
                }
            }
            Decoded::Message { from, job: Some(job), value: RingMessage::Offer } => {
                self.spooler.hand_over(job, from, out);
            }
            Decoded::Timer { value: RingTimer::AskAgain, .. } => self.ask_next(settings, out),
            Decoded::Other(Input::TransferEnded { job, .. }) => self.spooler.let_go(job, out),
            _ => {
                // The spooler handles all other inputs. It returns a fax that found no idle line.
                if self.spooler.step(input, out).is_some() {
                    self.ask_next(settings, out);
                }
            }
        }
        if let Input::TransferEnded { .. } = input {
            self.ask_next(settings, out);
        }
    }
}

impl Server {
    /// Asks the next server to take over the oldest fax that is queued for a line, and sets a timer
    /// to ask again. A fax that came from another server is not passed on.
    fn ask_next(&self, settings: &Settings, out: &mut impl Outbox) {
        let mut own_faxes = self.spooler.faxes().filter(|fax| fax.delegator.is_none());
        if let Some(next) = self.next_server
            && let Some(fax) = own_faxes.find(|fax| fax.status == FaxStatus::WaitingForLine)
        {
            out.put(Output::send_custom(next, Some(fax.job), &RingMessage::Request));
            out.put(Output::arm_custom(None, &RingTimer::AskAgain, settings.ask_again));
        }
    }
}

fn has_handover(nodes: &[NodeState<'_, Server>]) -> bool {
    let mut faxes = nodes.iter().flat_map(|state| state.node.spooler.faxes());
    faxes.any(|fax| fax.status == FaxStatus::HandingOver)
}

fn check_single_handover(nodes: &[NodeState<'_, Server>]) -> Result<(), String> {
    for fax in nodes.iter().flat_map(|state| state.node.spooler.faxes()) {
        if fax.status == FaxStatus::HandingOver && fax.delegator.is_some() {
            return Err(format!("job {} is handed over a second time", fax.job.0));
        }
    }
    Ok(())
}
