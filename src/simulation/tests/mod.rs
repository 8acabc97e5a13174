//! Tests of the simulator with scripted servers. Each test supplies the servers' outputs in place
//! of a protocol, and checks their effects and the inputs that the servers receive.

mod batches;
mod clients;
mod custom_protocols;
mod custom_values;
mod destination_queues;
mod disturbances;
mod handovers;
mod heartbeats;
mod pages;
mod reservations;

use super::observer::{Observer, TraceEvent};
use super::{FollowUp, Simulation};
use crate::base::ids;
use crate::base::ids::{ClientId, FacsimileId, JobId, ServerId};
use crate::base::units::{Bytes, Span, Time};
use crate::protocol::{
    DiagnosisReason, HandoverId, HandoverPurpose, HandoverSide, HardenedSettings, Header, Input,
    Medium, Message, Node, Output, Part, Parts, Policy, Request, RequestTopic, Timer,
};
use crate::scenario::{self, Overrides, Scenario};

#[test]
fn simulation_is_send() {
    fn assert_send<T: Send>() {}
    assert_send::<Simulation<'static, ()>>();
}

/// Three servers with two lines each, on two LANs, a client and a facsimile (a remote fax machine).
/// Job 1 is an incoming fax and job 2 an outgoing one, each of three pages. Both go to server 14.
const NETWORK: &str = r#"
policy = "patent"
protect-callers = false
equipment = "1993"
length = "1 d"

[lans.lan11]
[lans.lan12]
[bridges.bridge13]
joins = ["lan11", "lan12"]

[servers.server14]
lan = "lan11"
lines = 2

[servers.server15]
lan = "lan11"
lines = 2

[servers.server16]
lan = "lan12"
lines = 2

[clients.pc52]
lan = "lan11"
server = "server14"

[facsimiles.fax57]
lines = 2
ecm = true

[documents.letter]
pages = ["itu1", "itu1", "itu1"]

[[traffic]]
from = "fax57"
to = "pc52"
documents = "letter"
at = "10 s"
redials = 5
redial-after = "1 min"

[[traffic]]
from = "pc52"
to = "fax57"
documents = "letter"
at = "10 s"
"#;

const INCOMING_JOB: JobId = JobId(1);
const OUTGOING_JOB: JobId = JobId(2);
// The servers `server14` to `server16`, named after their reference numerals in the patent. In the
// simulation's `hosts`, they have the indices 0 to 2.
const S14: ServerId = ServerId(0);
const S15: ServerId = ServerId(1);
const S16: ServerId = ServerId(2);
const PC: ClientId = ClientId(0);
const FAX: FacsimileId = FacsimileId(0);

fn network(overrides: &[&str]) -> Scenario {
    network_with(overrides, "")
}

/// Parses [`NETWORK`] plus the TOML `tables`, with `overrides` applied.
fn network_with(overrides: &[&str], tables: &str) -> Scenario {
    let overrides = overrides.iter().map(|&assignment| assignment.to_owned()).collect();
    let text = format!("{NETWORK}\n{tables}");
    let loaded = scenario::parse("script.toml", &text, &Overrides { seed: None, set: overrides });
    loaded.unwrap_or_else(|problem| panic!("{problem}")).scenario
}

/// Records every trace event.
#[derive(Default)]
struct EventLog(Vec<TraceEvent>);

impl Observer for EventLog {
    /// A script stands in for the node, which so seems to have no waiting fax. This gets it every offer of a line.
    fn follows_steps(&self) -> bool {
        true
    }

    fn see(&mut self, _: Time, event: &TraceEvent) {
        self.0.push(*event);
    }
}

/// A simulation in which the test plays the role of each server's node (its protocol state
/// machine).
struct ScriptedRun<'s> {
    sim: Simulation<'s, EventLog>,
    /// The inputs sent to servers since the test last took them.
    inputs: Vec<(ServerId, Input)>,
}

impl<'s> ScriptedRun<'s> {
    /// Creates the simulation and runs it to second 10, when both faxes are started by their
    /// senders.
    fn new(scenario: &'s Scenario) -> Self {
        let policy = Policy::Hardened(HardenedSettings::default());
        let sim = Simulation::start(
            scenario,
            &crate::node::systems::Policy::Servers(policy),
            None,
            EventLog::default(),
        );
        let mut script = Self { sim, inputs: Vec::new() };
        script.run_until(10);
        // Discard the servers' initial heartbeats.
        script.inputs.clear();
        script
    }

    /// Executes `output` as if the node of `server` had produced it.
    fn execute(&mut self, server: ServerId, output: Output) {
        self.sim.core_mut().execute_output(server, output);
        self.run_follow_ups();
    }

    /// Runs the work that is queued for the current instant. Inputs for nodes are recorded instead
    /// of delivered. Heartbeat and failure detection timers are not recorded, nor are inputs for
    /// stopped servers. Then audits the accounting of disks and reservations.
    fn run_follow_ups(&mut self) {
        while let Some(follow_up) = self.sim.state.context.follow_ups.pop_front() {
            match follow_up {
                FollowUp::Step(server, input) => {
                    let is_heartbeat_timer =
                        matches!(input, Input::Elapsed(Timer::Heartbeat | Timer::Silence(_)));
                    if self.sim.state.servers[server].is_up() && !is_heartbeat_timer {
                        self.inputs.push((server, input));
                    }
                }
                FollowUp::OfferLine(server) => {
                    self.inputs.push((server, Input::Usable(Part::Line)));
                }
                other => self.sim.core_mut().run_follow_up(&other),
            }
        }
        self.sim.core_mut().accounts().remove_unreferenced_jobs();
        self.sim.state.servers.audit();
    }

    /// Runs until `seconds` after the start.
    fn run_until(&mut self, seconds: u64) {
        let end = Time::ZERO + Span::from_secs(seconds);
        while self.sim.core_mut().handle_next_event(end) {
            self.run_follow_ups();
        }
        self.sim.state.context.now = end;
    }

    /// Takes the recorded inputs, omitting notifications of LAN congestion and of a resource (such
    /// as a line or disk space) becoming usable.
    fn take_inputs(&mut self) -> Vec<(ServerId, Input)> {
        let mut inputs = std::mem::take(&mut self.inputs);
        inputs.retain(|(_, input)| !matches!(input, Input::Usable(_) | Input::Congestion(_)));
        inputs
    }

    fn fail(&mut self, part: ids::Part) {
        self.sim.core_mut().foresee_failure(part);
        self.sim.core_mut().fail_part(part);
        self.run_follow_ups();
    }

    fn repair(&mut self, part: ids::Part) {
        self.sim.core_mut().repair_part(part);
        self.run_follow_ups();
    }

    fn stored_bytes(&self, server: ServerId, job: JobId) -> u64 {
        self.sim.state.servers[server].station.disk.stored_size(job).get()
    }

    /// Returns the servers that hold the complete document of `job`.
    fn holders(&self, job: JobId) -> Vec<ServerId> {
        self.sim.state.faxes.get(job).holders.to_vec()
    }

    /// Makes server 14 answer the call for `INCOMING_JOB`, and then store and confirm all but the
    /// last `pages_left` of its three pages.
    fn receive_all_but(&mut self, pages_left: u32) {
        self.run_until(20);
        self.execute(S14, Output::Answer(INCOMING_JOB));
        for _ in pages_left..3 {
            self.await_page();
            self.execute(S14, Output::Store { job: INCOMING_JOB, confirm: true });
        }
    }

    /// Runs until a page of `INCOMING_JOB` arrives, and returns whether it is the last.
    fn await_page(&mut self) -> bool {
        for _ in 0..600 {
            let second = self.sim.state.context.now.since(Time::ZERO).as_nanos() / 1_000_000_000;
            self.run_until(second + 1);
            let is_last_page = self.inputs.iter().find_map(|(_, input)| match *input {
                Input::Page { last, .. } => Some(last),
                _ => None,
            });
            if let Some(last) = is_last_page {
                self.inputs.retain(|(_, input)| !matches!(input, Input::Page { .. }));
                return last;
            }
        }
        panic!("no page arrived: {:?}", self.inputs);
    }

    /// Makes `from` send the document of `job` to `to`. `handover` holds the number that identifies
    /// the transfer, and its purpose.
    fn send_document(
        &mut self,
        from: ServerId,
        to: ServerId,
        job: JobId,
        handover: (HandoverId, HandoverPurpose),
        medium: Medium,
    ) {
        let (round, purpose) = handover;
        let header = Header { round, purpose, ..Header::of_client(PC) };
        let request = if job == OUTGOING_JOB { Request::Send(FAX) } else { Request::Keep(PC) };
        let message = Message::Image { job, request, header };
        self.execute(from, Output::Send { to: Node::Server(to), message, way: medium });
    }

    /// Makes `server` try to reserve what `requester` needs for `job`: a line and, if `topic` is a
    /// shortage (`RequestTopic::Trouble`), `space` bytes of disk. Then runs to the next full
    /// second, so that the server can finish checking whether they are available.
    fn reserve(
        &mut self,
        server: ServerId,
        requester: ServerId,
        job: JobId,
        topic: RequestTopic,
        space: u64,
    ) {
        let parts = match topic {
            RequestTopic::LineUse => Parts::of(&[Part::Line, Part::Modem]),
            RequestTopic::Trouble(_) => Parts::of(&[Part::Disk, Part::Line]),
        };
        let subject = DiagnosisReason::Peer { asker: requester, about: topic, job, round: 1 };
        self.execute(server, Output::Reserve { parts, subject, room: Bytes::new(space) });
        let second = self.sim.state.context.now.since(Time::ZERO).as_nanos() / 1_000_000_000;
        self.run_until(second + 1);
    }
}

/// Builds the input that tells the receiver that a handover's document has started to arrive.
fn arriving(from: ServerId, job: JobId, round: HandoverId) -> Input {
    Input::Arriving { from, job, round }
}

/// Builds the input that tells one end of a transfer that it has ended. `peer` is the server at the
/// other end. Assumes that server 14 is the sender.
fn transfer_ended(peer: ServerId, job: JobId, round: HandoverId, is_complete: bool) -> Input {
    let side = if peer == S14 { HandoverSide::Taker } else { HandoverSide::Giver };
    Input::TransferEnded { peer, job, round, side, whole: is_complete }
}
