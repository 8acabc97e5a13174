//! Writes the calls of a run as a HylaFAX `xferfaxlog`. Each call is written when it ends, so
//! memory use stays constant. Calls between servers are omitted, because a HylaFAX log lists only
//! faxes sent and received.

use std::fs::File;
use std::io::{BufWriter, Result, Write};
use std::path::PathBuf;

use crate::analysis::study_store::staged_files::StagedFiles;
use crate::base::ids::ServerId;
use crate::base::ordering::CompactMap;
use crate::base::units::{Span, Time};
use crate::cli::exit::Failure;
use crate::cli::runner::ErrorSlot;
use crate::models::network::facsimile::Session;
use crate::protocol::CallEnd;
use crate::record::events::{Annotation, V34Rate};
use crate::report::file_names::CALLS_FILE;
use crate::report::xferfaxlog::{CallRecord, LogWriter};
use crate::scenario::Scenario;
use crate::simulation::{Direction, FinishedCall, Observer, TraceEvent};

type DcsFrames = Vec<((Session, Option<V34Rate>), String)>;

/// An observer that writes one log record for each call.
pub(in crate::cli) struct CallLogWriter<'r, W: Write> {
    writer: LogWriter<W>,
    path: PathBuf,
    scenario: &'r Scenario,
    /// Receives the first write error, which stops the run.
    error_slot: &'r ErrorSlot,
    /// The rate of the call that is about to be reported, if it used V.34.
    v34_rate: Option<V34Rate>,
    /// The pages of the call that is about to be reported.
    pages: u32,
    /// Whether another fax follows in that call.
    is_continued: bool,
    /// The reason for that call's failure, if its end does not imply it.
    reason: Option<&'static str>,
    /// The communication ID of each call in which another fax follows, by server and line.
    open_calls: CompactMap<(ServerId, u32), u32>,
    /// The DCS frame of each kind of session so far, because it is slow to format.
    dcs_frames: DcsFrames,
}

impl<'r> CallLogWriter<'r, BufWriter<File>> {
    /// Creates an empty log in `folder`.
    pub(in crate::cli) fn new(
        folder: &mut StagedFiles,
        scenario: &'r Scenario,
        error_slot: &'r ErrorSlot,
    ) -> std::result::Result<Self, Failure> {
        let file = BufWriter::with_capacity(1 << 16, folder.create(CALLS_FILE)?);
        Ok(Self::with_writer(file, folder.final_path(CALLS_FILE), scenario, error_slot))
    }
}

impl<'r, W: Write> CallLogWriter<'r, W> {
    /// Writes the log to `out`. `path` is used only in error messages.
    pub(super) fn with_writer(
        out: W,
        path: PathBuf,
        scenario: &'r Scenario,
        error_slot: &'r ErrorSlot,
    ) -> Self {
        Self {
            writer: LogWriter::new(out),
            path,
            scenario,
            error_slot,
            v34_rate: None,
            pages: 0,
            is_continued: false,
            reason: None,
            open_calls: CompactMap::new(),
            dcs_frames: Vec::new(),
        }
    }

    /// Flushes the log.
    pub(in crate::cli) fn finish(self) -> std::result::Result<(), Failure> {
        self.writer.finish().map_err(|error| Failure::writing(&self.path, error))
    }

    fn write(&mut self, now: Time, call: &FinishedCall) -> Result<()> {
        let v34 = self.v34_rate.take();
        let is_outgoing = call.direction == Direction::Outgoing;
        let open_call = self.open_calls.remove(&(call.server, call.line));
        // A further fax in a call is connected from its start.
        let answered = if open_call.is_some() { Some(call.dialled) } else { call.answered };
        // For the server, an incoming call starts when it is answered. An unanswered one is not
        // logged.
        let start = if is_outgoing { Some(call.dialled) } else { answered };
        let Some(start) = start else { return Ok(()) };
        let record = CallRecord {
            date: self.scenario.date(start),
            sent: is_outgoing,
            server: &self.scenario.servers[call.server.index()].name,
            line: call.line + 1,
            job: call.job.0,
            client: &self.scenario.clients[call.client.index()].name,
            facsimile: &self.scenario.facsimiles[call.facsimile.index()].name,
            params: call.answered.map_or(0, |_| call.session.params_with(v34)),
            pages: self.pages,
            job_time: now.since(start),
            connection_time: answered
                .map_or(Span::ZERO, |at| now.since(at).max(MIN_CONNECTION_TIME)),
            reason: self.reason.unwrap_or(failure_reason(call.end, is_outgoing)),
            dcs: call.answered.map_or("", |_| dcs_frame(&mut self.dcs_frames, call.session, v34)),
        };
        let id = self.writer.write_in_call(&record, open_call)?;
        if self.is_continued {
            self.open_calls.insert((call.server, call.line), id);
        }
        Ok(())
    }
}

/// Returns the DCS frame of a session, and adds it to the `known` ones if it is new.
fn dcs_frame(known: &mut DcsFrames, session: Session, v34: Option<V34Rate>) -> &str {
    let index = known.iter().position(|(key, _)| *key == (session, v34)).unwrap_or(known.len());
    if index == known.len() {
        known.push(((session, v34), session.dcs_with(v34)));
    }
    &known[index].1
}

/// HylaFAX logs at least this for a call that connected (`sendFax` in `FaxSend.c++`).
const MIN_CONNECTION_TIME: Span = Span::from_secs(1);
/// HylaFAX's message for a fax that it has shortened after a crash.
const SHORTENED: &str = "Internal botch; bad post-page handling string";
/// HylaFAX's message for a call that a person has answered.
const NO_CARRIER: &str = "No carrier detected";

/// Returns HylaFAX's message for a failed call (from `ClassModem::callStatus` and the session
/// errors of its Class 1 driver), or an empty string for a successful one.
const fn failure_reason(call_end: CallEnd, is_outgoing: bool) -> &'static str {
    match (call_end, is_outgoing) {
        (CallEnd::Complete, _) => "",
        (CallEnd::Busy, _) => "Busy signal detected",
        (CallEnd::NoAnswer, _) => "No answer from remote",
        (CallEnd::NotDialled | CallEnd::ModemFailed, _) => "Unknown problem",
        (CallEnd::Broken, true) => "Unspecified Transmit Phase C error",
        (CallEnd::Broken, false) => "T.30 T2 timeout, expected page not received",
        (CallEnd::Unconfirmed, _) => "No response to EOP repeated 3 tries",
    }
}

impl<W: Write> Observer for CallLogWriter<'_, W> {
    fn heartbeats(&mut self, _: Time, _: ServerId, _: &[ServerId], _: u64) {}

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }

    fn annotate(&mut self, _: Time, annotation: &Annotation) {
        match *annotation {
            Annotation::V34Call(rate) => self.v34_rate = Some(rate),
            Annotation::CallSummary {
                pages, is_continued, is_shortened, is_wrong_number, ..
            } => {
                self.v34_rate = None;
                self.pages = pages;
                self.is_continued = is_continued;
                self.reason =
                    is_shortened.then_some(SHORTENED).or(is_wrong_number.then_some(NO_CARRIER));
            }
            _ => {}
        }
    }

    fn see(&mut self, now: Time, event: &TraceEvent) {
        let TraceEvent::CallOver(call) = event else { return };
        if let Err(error) = self.write(now, call) {
            let failure = Failure::writing(&self.path, error);
            self.error_slot.borrow_mut().get_or_insert(failure);
        }
    }
}
