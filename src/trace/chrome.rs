//! Exports a run in Chrome's trace event format, which Perfetto opens. Each node (server, client
//! or remote fax machine) is a process with a track for outgoing messages. A server also has a
//! track of calls for each telephone line, and spans for its failures.
//!
//! The format's key `ph` (phase) is the event type: `M` for metadata, `i` for an instant, `X` for a
//! span with a duration, and `b` and `e` for the beginning and end of a span. `tid` is the track,
//! `ts` the time in microseconds, and `"s": "t"` limits an instant to its track.

use std::fmt::Write as _;
use std::io::{self, Write};

use serde_json::{Value as Json, json};

use super::participants::node_name;
use super::{ScenarioRun, TraceError, WriteErrorSlot, route_names};
use crate::base::ids::{JobId, Part};
use crate::base::units::Time;
use crate::protocol::{CallEnd, Node};
use crate::record::events::{Annotation, FinishedPeerCall};
use crate::scenario::{Fault, Scenario};
use crate::simulation::{Departure, FinishedCall, Observer, TraceEvent};

/// Simulates `run` and writes its trace to `out`, limited to `job` if given. Returns the number of
/// calls and messages written.
pub(crate) fn write(
    run: &ScenarioRun<'_>,
    job: Option<JobId>,
    out: &mut dyn Write,
) -> Result<u64, TraceError> {
    let scenario = run.scenario;
    let write_error = WriteErrorSlot::default();
    let mut writer =
        EventWriter { scenario, job, out, separator: "", count: 0, write_error: &write_error };
    let header_result = writer.out.write_all(b"[\n").and_then(|()| writer.write_metadata());
    header_result.map_err(TraceError::Write)?;
    run.observe(&mut writer, &write_error)?;
    let footer_result = writer.out.write_all(b"\n]\n").and_then(|()| writer.out.flush());
    footer_result.map_err(TraceError::Write)?;
    Ok(writer.count)
}

/// Writes trace events as JSON, one per line.
struct EventWriter<'r, W> {
    scenario: &'r Scenario,
    /// The selected job, or `None` to write all jobs.
    job: Option<JobId>,
    out: W,
    /// The text that precedes the next event.
    separator: &'static str,
    /// The number of calls and messages written.
    count: u64,
    write_error: &'r WriteErrorSlot,
}

/// Returns the process ID that represents `node`.
const fn process_id(node: Node) -> u32 {
    match node {
        Node::Server(id) => 1 + id.0,
        Node::Client(id) => 1_000_000 + id.0,
        Node::Facsimile(id) => 2_000_000 + id.0,
    }
}

/// The process ID for failures that belong to no server, such as those of LANs and bridges.
const NETWORK_PID: u32 = 0;

/// The track for messages; the tracks for lines follow it. Perfetto uses track 0 for the process
/// itself.
const MESSAGE_TRACK: u32 = 1;

fn micros(at: Time) -> f64 {
    at.as_nanos() as f64 / 1e3
}

impl<W: Write> EventWriter<'_, W> {
    fn write_event(&mut self, event: &Json) -> io::Result<()> {
        let separator = std::mem::replace(&mut self.separator, ",\n");
        write!(self.out, "{separator}{event}")
    }

    /// Writes the metadata events that name processes and tracks.
    fn write_metadata(&mut self) -> io::Result<()> {
        let scenario = self.scenario;
        let hosts = scenario.hosts();
        let servers = (0..hosts.len()).map(|index| Node::Server(index.into()));
        let clients = (0..scenario.clients.len()).map(|index| Node::Client(index.into()));
        let facsimiles = (0..scenario.facsimiles.len()).map(|index| Node::Facsimile(index.into()));
        let metadata_event = |kind: &str, pid: u32, tid: u32, label: &str| json!({ "ph": "M", "name": kind, "pid": pid, "tid": tid, "args": { "name": label } });
        for node in servers.chain(clients).chain(facsimiles) {
            self.write_event(&metadata_event(
                "process_name",
                process_id(node),
                MESSAGE_TRACK,
                node_name(scenario, node),
            ))?;
            self.write_event(&metadata_event(
                "thread_name",
                process_id(node),
                MESSAGE_TRACK,
                "messages",
            ))?;
        }
        let is_on_pstn = |fault: &Fault| matches!(fault.part, Part::Trunk(_) | Part::Facsimile(_));
        let has_pstn_faults = scenario.faults.iter().any(is_on_pstn);
        self.write_event(&metadata_event(
            "process_name",
            NETWORK_PID,
            MESSAGE_TRACK,
            if has_pstn_faults { "LANs, bridges and PSTN" } else { "LANs and bridges" },
        ))?;
        for (server, host) in hosts.iter().enumerate() {
            for line in 1..=host.lines {
                let pid = process_id(Node::Server(server.into()));
                self.write_event(&metadata_event(
                    "thread_name",
                    pid,
                    MESSAGE_TRACK + line,
                    &format!("line {line}"),
                ))?;
            }
        }
        Ok(())
    }

    fn matches_job_filter(&self, job: Option<JobId>) -> bool {
        self.job.is_none() || self.job == job
    }

    fn write_message(&mut self, now: Time, departure: &Departure) -> io::Result<()> {
        let Departure { from, message, .. } = departure;
        if !self.matches_job_filter(message.job()) {
            return Ok(());
        }
        self.count += 1;
        let (_, to, medium) = route_names(self.scenario, departure);
        self.write_event(&json!({
            "ph": "i", "s": "t", "pid": process_id(*from), "tid": MESSAGE_TRACK, "ts": micros(now),
            "name": format!("{} {message}", message.letter()),
            "args": { "to": to, "way": medium, "job": message.job().map(|job| job.0) },
        }))
    }

    fn write_call(&mut self, now: Time, call: &FinishedCall) -> io::Result<()> {
        if !self.matches_job_filter(Some(call.job)) {
            return Ok(());
        }
        self.count += 1;
        let outcome = match call.end {
            CallEnd::Complete => "complete",
            CallEnd::NotDialled => "not dialled",
            CallEnd::ModemFailed => "modem failed",
            CallEnd::Busy => "busy",
            CallEnd::NoAnswer => "no answer",
            CallEnd::Broken => "broken",
            CallEnd::Unconfirmed => "unconfirmed",
        };
        let duration_micros = now.since(call.dialled).as_nanos() as f64 / 1e3;
        self.write_event(&json!({
            "ph": "X", "pid": process_id(Node::Server(call.server)), "tid": MESSAGE_TRACK + 1 + call.line,
            "ts": micros(call.dialled), "dur": duration_micros, "name": format!("job {}", call.job.0),
            "args": {
                "facsimile": self.scenario.facsimiles[call.facsimile.index()].name,
                "client": self.scenario.clients[call.client.index()].name,
                "pages": call.pages,
                "end": outcome,
            },
        }))
    }

    /// Writes a call between two servers, on the line that it has occupied at each of them.
    fn write_peer_call(&mut self, now: Time, call: &FinishedPeerCall) -> io::Result<()> {
        let is_in_warm_up = call.dialled_at < Time::ZERO + self.scenario.warm_up;
        if is_in_warm_up || !self.matches_job_filter(call.job) {
            return Ok(());
        }
        self.count += 1;
        let from = self.scenario.server_name(call.server);
        let to = self.scenario.server_name(call.peer);
        let name = match call.job {
            Some(job) => format!("{from} calls {to} for job {}", job.0),
            None => format!("{from} calls {to}"),
        };
        let far_end = call.peer_line.map(|line| (call.peer, line));
        for (server, line) in [(call.server, call.line)].into_iter().chain(far_end) {
            self.write_event(&json!({
                "ph": "X", "pid": process_id(Node::Server(server)), "tid": MESSAGE_TRACK + 1 + line,
                "ts": micros(call.dialled_at), "dur": now.since(call.dialled_at).as_nanos() as f64 / 1e3,
                "name": name, "args": { "from": from, "to": to, "job": call.job.map(|job| job.0) },
            }))?;
        }
        Ok(())
    }

    fn keep_error(&self, result: io::Result<()>) {
        if let Err(error) = result {
            self.write_error.borrow_mut().get_or_insert(error);
        }
    }

    /// Writes the start or end of the outage that an event with `part` and `line` reports.
    fn write_outage(
        &mut self,
        now: Time,
        phase: &str,
        part: Part,
        line: Option<u32>,
    ) -> io::Result<()> {
        let state = if matches!(part, Part::Hook(_)) { "stuck busy" } else { "failed" };
        self.write_fault(now, phase, (part, line), state)
    }

    /// Writes the start (`phase` is `b`) or end (`e`) of an abnormal `state` such as `failed`.
    /// `part` is the affected component, and `line` the index of the affected telephone line, if
    /// any. Components that belong to no server appear under the network process.
    fn write_fault(
        &mut self,
        now: Time,
        phase: &str,
        (part, line): (Part, Option<u32>),
        state: &str,
    ) -> io::Result<()> {
        let (pid, mut label) = match part.server() {
            Some(server) => (process_id(Node::Server(server)), part.noun().to_owned()),
            None => (NETWORK_PID, part.owner(self.scenario).to_owned()),
        };
        if let Some(line) = line {
            let _ = write!(label, " {}", line + 1);
        }
        let _ = write!(label, " {state}");
        self.write_event(&json!({
            "ph": phase, "cat": "failure", "id": format!("{pid} {label}"), "pid": pid, "tid": MESSAGE_TRACK,
            "ts": micros(now), "name": label,
        }))
    }
}

impl<W: Write> Observer for EventWriter<'_, W> {
    fn annotate(&mut self, now: Time, annotation: &Annotation) {
        if let Annotation::PeerCallOver(call) = annotation {
            let result = self.write_peer_call(now, call);
            self.keep_error(result);
        }
    }

    fn see(&mut self, now: Time, event: &TraceEvent) {
        let result = match *event {
            TraceEvent::Departure(ref departure) => self.write_message(now, departure),
            TraceEvent::CallOver(ref call) => self.write_call(now, call),
            TraceEvent::FaultBegins { part, line } => self.write_outage(now, "b", part, line),
            TraceEvent::Repaired { part, line } => self.write_outage(now, "e", part, line),
            TraceEvent::Paused(server) => {
                self.write_fault(now, "b", (Part::Server(server), None), "paused")
            }
            TraceEvent::Resumed(server) => {
                self.write_fault(now, "e", (Part::Server(server), None), "paused")
            }
            TraceEvent::GoesSlow(server) => {
                self.write_fault(now, "b", (Part::Imaging(server), None), "slow")
            }
            TraceEvent::SlowNoMore(server) => {
                self.write_fault(now, "e", (Part::Imaging(server), None), "slow")
            }
            _ => Ok(()),
        };
        self.keep_error(result);
    }
}
