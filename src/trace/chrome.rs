//! A run in Chrome's trace event format, which Perfetto opens: a process for each part, a track for each of its
//! lines with the calls on them, one for messages that leave it, and failures above them.

use std::fmt::Write as _;
use std::io::{self, Write};

use serde_json::{Value as Json, json};

use super::cast::name;
use super::news::{Listener, News, Watch};
use super::{Run, TraceError, WriteErrorSlot, ends};
use crate::ids::JobId;
use crate::protocol::{CallEnd, Node};
use crate::scenario::{Part, Scenario};
use crate::simulation::{Departure, FinishedCall, TraceEvent};
use crate::units::Time;

/// Plays the run and writes it, or what is about one job; how many calls and messages there were.
pub(crate) fn write(
    run: &Run<'_>,
    job: Option<JobId>,
    out: &mut dyn Write,
) -> Result<u64, TraceError> {
    let scenario = run.scenario;
    let trouble = WriteErrorSlot::default();
    let mut events = Events { scenario, job, out, count: 0, trouble: &trouble };
    let begun = events.out.write_all(b"[\n").and_then(|()| events.names());
    begun.map_err(TraceError::Write)?;
    run.play(&mut Watch::new(scenario, &mut events), &trouble)?;
    let ended = events.out.write_all(b"{}]\n").and_then(|()| events.out.flush());
    ended.map_err(TraceError::Write)?;
    Ok(events.count)
}

/// Writes the events of a run, each in a line.
struct Events<'r, W> {
    scenario: &'r Scenario,
    job: Option<JobId>,
    out: W,
    count: u64,
    trouble: &'r WriteErrorSlot,
}

/// The number of the process that stands for a part.
const fn process(node: Node) -> u32 {
    match node {
        Node::Server(id) => 1 + id.0,
        Node::Terminal(id) => 1_000_000 + id.0,
        Node::Facsimile(id) => 2_000_000 + id.0,
    }
}

/// The process that stands for LANs and bridges.
const NETWORK: u32 = 0;

/// The track for messages; those of lines follow. (Perfetto takes track 0 for the process itself.)
const MESSAGES: u32 = 1;

fn micros(at: Time) -> f64 {
    at.as_nanos() as f64 / 1e3
}

impl<W: Write> Events<'_, W> {
    fn put(&mut self, event: &Json) -> io::Result<()> {
        writeln!(self.out, "{event},")
    }

    /// What processes and tracks are called.
    fn names(&mut self) -> io::Result<()> {
        let scenario = self.scenario;
        let sites = scenario.sites();
        let servers = (0..sites.len()).map(|number| Node::Server(number.into()));
        let terminals = (0..scenario.terminals.len()).map(|number| Node::Terminal(number.into()));
        let facsimiles =
            (0..scenario.facsimiles.len()).map(|number| Node::Facsimile(number.into()));
        let meta = |what: &str, pid: u32, tid: u32, called: &str| json!({ "ph": "M", "name": what, "pid": pid, "tid": tid, "args": { "name": called } });
        for node in servers.chain(terminals).chain(facsimiles) {
            self.put(&meta("process_name", process(node), MESSAGES, name(scenario, node)))?;
            self.put(&meta("thread_name", process(node), MESSAGES, "messages"))?;
        }
        self.put(&meta("process_name", NETWORK, MESSAGES, "LANs and bridges"))?;
        for (server, site) in sites.iter().enumerate() {
            for line in 1..=site.lines {
                let pid = process(Node::Server(server.into()));
                self.put(&meta("thread_name", pid, MESSAGES + line, &format!("line {line}")))?;
            }
        }
        Ok(())
    }

    fn is_wanted(&self, job: Option<JobId>) -> bool {
        self.job.is_none() || self.job == job
    }

    fn message(&mut self, now: Time, departure: &Departure) -> io::Result<()> {
        let Departure { from, message, .. } = departure;
        if !self.is_wanted(message.job()) {
            return Ok(());
        }
        self.count += 1;
        let (_, to, way) = ends(self.scenario, departure);
        self.put(&json!({
            "ph": "i", "s": "t", "pid": process(*from), "tid": MESSAGES, "ts": micros(now),
            "name": format!("{} {message}", message.letter()),
            "args": { "to": to, "way": way, "job": message.job().map(|job| job.0) },
        }))
    }

    fn call(&mut self, now: Time, call: &FinishedCall) -> io::Result<()> {
        if !self.is_wanted(Some(call.job)) {
            return Ok(());
        }
        self.count += 1;
        let end = match call.end {
            CallEnd::Complete => "complete",
            CallEnd::NotDialled => "not dialled",
            CallEnd::UnitFailed => "unit failed",
            CallEnd::Busy => "busy",
            CallEnd::NoAnswer => "no answer",
            CallEnd::Broken => "broken",
            CallEnd::Unconfirmed => "unconfirmed",
        };
        let duration = now.since(call.dialled).as_nanos() as f64 / 1e3;
        self.put(&json!({
            "ph": "X", "pid": process(Node::Server(call.server)), "tid": MESSAGES + 1 + call.line,
            "ts": micros(call.dialled), "dur": duration, "name": format!("job {}", call.job.0),
            "args": {
                "facsimile": self.scenario.facsimiles[call.facsimile.index()].name,
                "terminal": self.scenario.terminals[call.terminal.index()].name,
                "pages": call.pages,
                "end": end,
            },
        }))
    }

    /// A part begins (`b`) or ends (`e`) to be as it should not: `failed`, say. What is no server's stands
    /// at a process of its own.
    fn state(
        &mut self,
        now: Time,
        phase: &str,
        (part, line): (Part, Option<u32>),
        state: &str,
    ) -> io::Result<()> {
        let (pid, mut what) = match part.server() {
            Some(server) => (process(Node::Server(server)), part.noun().to_owned()),
            None => (NETWORK, part.owner(self.scenario).to_owned()),
        };
        if let Some(line) = line {
            let _ = write!(what, " {}", line + 1);
        }
        let _ = write!(what, " {state}");
        self.put(&json!({
            "ph": phase, "cat": "failure", "id": format!("{pid} {what}"), "pid": pid, "tid": MESSAGES,
            "ts": micros(now), "name": what,
        }))
    }
}

impl<W: Write> Listener<'_> for Events<'_, W> {
    fn hear(&mut self, news: &News<'_>) {
        let now = news.at;
        let written = match news.what {
            TraceEvent::Departure(ref departure) => self.message(now, departure),
            TraceEvent::CallOver(ref call) => self.call(now, call),
            TraceEvent::FaultBegins { part, line } => self.state(now, "b", (part, line), "failed"),
            TraceEvent::Repaired { part, line } => self.state(now, "e", (part, line), "failed"),
            TraceEvent::GoesSlow(on) => self.state(now, "b", (Part::Imaging(on), None), "slow"),
            TraceEvent::SlowNoMore(on) => self.state(now, "e", (Part::Imaging(on), None), "slow"),
            _ => Ok(()),
        };
        if let Err(error) = written {
            self.trouble.borrow_mut().get_or_insert(error);
        }
    }
}
