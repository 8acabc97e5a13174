//! Calls on the public line: between facsimiles and servers, and between servers while the LAN is
//! congested. A call takes a line on both sides and the time that T.30 takes; its pages come to
//! the receiver one by one, and the receiver may hold the sender before it confirms one.

use std::collections::VecDeque;

use super::failing::Failure;
use super::trunks::{Taken, Use};
use crate::engine::Key;
use crate::ids::{FacsimileId, JobId, Part, ServerId};
use crate::network::facsimile::t30::CallTimes;
use crate::network::facsimile::{Capabilities, Coding, Session, negotiate};
use crate::network::pstn::Line;
use crate::protocol::{CallEnd, HandoverPurpose, Input, Message};
use crate::record::causes::Cause;
use crate::record::events::{Detail, Obstacle};
use crate::scenario::FacsimileSpec;
use crate::simulation::connections::Connects;
use crate::simulation::faxes::references::Reference;
use crate::simulation::observer::{CallOver, Caller, Observer, TraceEvent};
use crate::simulation::servers::site;
use crate::simulation::{Event, Simulation, Todo};
use crate::station;
use crate::units::{Span, Time};

/// A call, from the dialling on.
#[derive(Debug)]
pub(crate) struct Call {
    pub(crate) kind: Kind,
    /// Whose document or message it carries; a heartbeat is of none.
    job: Option<Reference>,
    pub(crate) times: CallTimes,
    /// The coding in which its pages are sent: the unit (63) recodes what the call can't carry.
    pub(crate) coding: Coding,
    /// The server's end: the called one's of an incoming call, else the caller's.
    pub(crate) server: ServerId,
    line: u32,
    /// Trunk channels that it occupies.
    pub(crate) channels: [Option<Taken>; 2],
    pub(crate) far: Far,
    pub(crate) dialled: Time,
    pub(crate) answered: Option<Time>,
    pub(crate) stage: Stage,
    /// Where it will break off by chance.
    pub(crate) failure: Option<Failure>,
    /// Pages confirmed.
    pub(crate) confirmed: u32,
    /// Confirmed pages that an earlier call had already brought.
    pub(crate) had: u32,
    /// It brings a whole document that its reader already has from an earlier call.
    pub(crate) is_repeat: bool,
    event: Option<Key>,
    pub(crate) hold_limit: Option<Key>,
    /// It has been told that a page is held.
    pub(crate) told_held: bool,
    /// The failed part that keeps it from getting through, or cut it off.
    pub(crate) failed_part: Option<Part>,
    /// Why the server dropped it, if it could not store the fax.
    pub(crate) not_stored: Option<Obstacle>,
}

impl Call {
    /// Whose document it carries.
    pub(crate) fn job(&self) -> JobId {
        self.about().expect("a call with pages is about a job")
    }

    /// Whose document or message it carries, if any job's.
    pub(crate) fn about(&self) -> Option<JobId> {
        self.job.as_ref().map(Reference::id)
    }

    /// Whether this facsimile has answered it, or has dialled.
    pub(crate) fn is_with(&self, id: FacsimileId) -> bool {
        matches!(self.far, Far::Facsimile(it, true) if it == id)
    }

    /// Who has it, if it is about a job.
    fn caller(&self) -> Option<Caller> {
        let peer = match self.far {
            Far::Server(peer, Some(_)) => Some(peer),
            _ => None,
        };
        Some(Caller { server: self.server, peer, job: self.about()? })
    }
}

impl Connects for Call {
    fn ends(&self) -> [Option<ServerId>; 2] {
        let far = match self.far {
            Far::Server(server, _) => Some(server),
            Far::Nobody | Far::Rejected(_) | Far::Facsimile(..) => None,
        };
        [Some(self.server), far]
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    /// A facsimile sends a document.
    Incoming,
    /// A server sends a document to a facsimile.
    Outgoing,
    /// A server hands a document over to another.
    HandOver(Message),
    /// A server sends a short message to another.
    Control(Message),
    /// A server finds out whether another runs.
    Heartbeat,
}

/// How long a caller waits for an answer before it gives up: T0 of T.30, 60 s. (T1, 35 s, is how long two
/// machines that are connected try to identify each other.)
const T0: Span = Span::from_secs(60);

/// The other end of a call. Where it has no line for it, it is busy, or nobody answers.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Far {
    /// Nobody is there, or no facsimile.
    Nobody,
    /// The server's trunk does not carry the call, which ends so.
    Rejected(CallEnd),
    Facsimile(FacsimileId, bool),
    Server(ServerId, Option<u32>),
}

/// A facsimile, or a group of like ones, in its place.
#[derive(Debug)]
pub(crate) struct Facsimile {
    pub(crate) idle_lines: u32,
    /// Documents that wait for a line to be sent by.
    pub(crate) waiting: VecDeque<JobId>,
    /// It is switched off.
    pub(crate) is_off: bool,
}

impl Facsimile {
    pub(crate) fn new(lines: u32) -> Self {
        Self { idle_lines: lines, waiting: VecDeque::new(), is_off: false }
    }

    /// A call takes a line: says whether one was idle.
    pub(crate) fn seize_line(&mut self) -> bool {
        let is_idle = self.idle_lines > 0;
        self.idle_lines -= u32::from(is_idle);
        is_idle
    }
}

/// Whom a dial finds.
pub(crate) enum FarEnd {
    Answers,
    IsBusy,
    IsNotThere,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stage {
    /// Dialled, not answered yet.
    Connecting,
    /// The far end is busy; or it is a server that does not run.
    BusyTone,
    /// It rings where nobody answers.
    Unanswered,
    /// A trunk does not carry it.
    Rejected(CallEnd),
    /// Rings at a server, which has not answered yet.
    Ringing,
    /// Answered: identification, training, confirmation to receive (T.30 phases A and B).
    Opening,
    /// A page is being sent.
    Paging,
    /// A page has come and waits to be confirmed.
    Holding,
    /// The next page of a document that is still being received has not come yet.
    Starving,
    /// It breaks off by chance when its next step is due.
    Failing,
    /// Every page is across; the last confirmation is through at `confirmed_at`, then DCN.
    Closing { confirmed_at: Time },
}

impl<O: Observer> Simulation<'_, O> {
    pub(crate) fn new_call(
        &mut self,
        kind: Kind,
        job: Option<JobId>,
        capabilities: Capabilities,
        (server, line): (ServerId, u32),
        far: Far,
    ) -> u32 {
        let setup_time = self.scenario.setup_time;
        let (stage, span) = match far {
            Far::Nobody => (Stage::Unanswered, setup_time + T0),
            Far::Rejected(end) => (Stage::Rejected(end), setup_time),
            Far::Facsimile(_, false) | Far::Server(_, None) => (Stage::BusyTone, setup_time),
            // Its modem hangs.
            Far::Facsimile(..) if self.sites[server.index()].lines.hangs(line) => {
                (Stage::Unanswered, setup_time + T0)
            }
            _ => (Stage::Connecting, setup_time),
        };
        let confirmed = match (kind, job) {
            (Kind::Outgoing, Some(job)) => self.faxes.get(job).pages_sent_by(server),
            (Kind::Incoming, Some(job)) => self.faxes.get(job).pages_received,
            _ => 0,
        };
        let holding_time = match (kind, stage, job) {
            (Kind::Incoming | Kind::Outgoing, Stage::Connecting, Some(job)) => {
                self.holding_time(job, confirmed)
            }
            _ => None,
        };
        let span = holding_time.map_or(span, |all| span.min(all));
        let coding = capabilities.coding;
        let coding = job.map_or(coding, |job| self.faxes.get(job).coding.min(coding));
        let mut times = CallTimes::new(Capabilities { coding, ..capabilities });
        if let (Some(all), Some(job)) = (holding_time, job) {
            times = times.lasting(Span::from_nanos(all.as_nanos() - span.as_nanos()));
            // Who goes on at a page has to know which have got through.
            if kind == Kind::Incoming && self.resumes(job) {
                times = times.shared_by(self.faxes.get(job).page_count() - confirmed);
            }
        }
        let channels = match far {
            Far::Rejected(_) => [None; 2],
            Far::Server(called, Some(_)) => {
                let own = self.takes_channels(server, Use::Outgoing, None);
                [own, self.takes_channels(called, Use::Incoming, None)]
            }
            _ if kind == Kind::Incoming => [self.takes_channels(server, Use::Incoming, job), None],
            _ => [self.takes_channels(server, Use::Outgoing, job), None],
        };
        let call = self.telephony.calls.add(Call {
            kind,
            job: job.map(|job| self.faxes.refer(job)),
            times,
            coding,
            told_held: false,
            failed_part: None,
            not_stored: None,
            server,
            line,
            channels,
            far,
            dialled: self.now,
            answered: None,
            stage,
            failure: None,
            confirmed,
            had: 0,
            is_repeat: false,
            event: None,
            hold_limit: None,
        });
        if let (Kind::Incoming | Kind::Outgoing, Some(job)) = (kind, job) {
            self.faxes.get_mut(job).call = Some(call);
            self.dialled(job, server, far.found());
            self.attribute_dial(call);
            if times.before_all_pages().is_some() {
                self.annotate(job, Detail::TimedCall(self.fax_departure(&self.telephony[call])));
            }
        }
        if let Some(caller) = self.telephony.calls[call].caller() {
            self.tell_of(caller.job, TraceEvent::CallBegins(caller));
        }
        // The second copy of an accepted fax does not hold it up.
        let is_aside = |job| match kind {
            Kind::HandOver(message) => {
                self.faxes.get(job).accepted
                    && message.header().is_some_and(|it| it.purpose == HandoverPurpose::Mirror)
            }
            _ => matches!(kind, Kind::Control(_)),
        };
        if let Some(job) = job.filter(|&job| !is_aside(job)) {
            self.goes_to(job, Cause::Call);
        }
        self.next_step(call, span);
        call
    }

    /// How long the call that is dialled for this job now holds its line, where that is given: the share of the pages
    /// that earlier calls have left.
    fn holding_time(&mut self, id: JobId, through: u32) -> Option<Span> {
        let job = self.faxes.get(id);
        let (all, pages) = (job.call_time, u64::from(job.page_count()));
        let all = if let Some(all) = all {
            all
        } else {
            let law = self.scenario.documents[job.document as usize].holding_time.as_ref()?;
            let mut stream = self.faxes.draws().holding.at(u64::from(id.0), 1);
            let all = Span::from_secs_f64(law.sample(&mut stream));
            stream.fold_into(&mut self.digest);
            self.faxes.get_mut(id).call_time = Some(all);
            all
        };
        let left = u128::from(pages - u64::from(through));
        let share = u128::from(all.as_nanos()) * left / u128::from(pages);
        Some(Span::from_nanos(share as u64))
    }

    /// Whether the machine that calls with this document goes on where its last call broke off.
    pub(crate) fn resumes(&self, id: JobId) -> bool {
        self.scenario.facsimiles[self.faxes.get(id).facsimile.index()].resumes
    }

    /// Calls go on before anything else happens at an instant, so that one that ends leaves its line to one
    /// that begins.
    pub(crate) fn next_step(&mut self, call: u32, after: Span) {
        let key = self.queue.push_first(self.now + after, Event::Call { call });
        self.telephony.calls[call].event = Some(key);
    }

    /// The token that the next call will have: lines are seized before it exists.
    pub(crate) fn next_call(&self) -> u32 {
        self.telephony.calls.next_number()
    }

    /// Whom this dial of a job finds at its facsimile's number.
    pub(crate) fn far_end(&mut self, job: JobId, dial: u32, spec: &FacsimileSpec) -> FarEnd {
        if spec.busy + spec.no_answer == 0.0 {
            return FarEnd::Answers;
        }
        let mut stream = self.faxes.draws().far_end_busy.at(u64::from(job.0), dial);
        let drawn = stream.unit_open();
        stream.fold_into(&mut self.digest);
        if drawn < spec.busy {
            FarEnd::IsBusy
        } else if drawn < spec.busy + spec.no_answer {
            FarEnd::IsNotThere
        } else {
            FarEnd::Answers
        }
    }

    /// A facsimile calls its terminal's number, as soon as it has a line of its own.
    pub(crate) fn facsimile_dials(&mut self, id: JobId) {
        let token = self.next_call();
        let facsimile = self.faxes.get(id).facsimile;
        let is_off = self.telephony.facsimiles[facsimile.index()].is_off;
        if is_off {
            self.goes_to(id, Cause::Caller);
        }
        if is_off || !self.telephony.facsimiles[facsimile.index()].seize_line() {
            return self.telephony.facsimiles[facsimile.index()].waiting.push_back(id);
        }
        let far = Far::Facsimile(facsimile, true);
        self.faxes.get_mut(id).dials += 1;
        let (server, line) = match self.hunt(id, token) {
            Ok(answering) => answering,
            Err(server) => {
                self.not_answered(id, server);
                self.release_far(far, token);
                return self.redial_or_refuse(id);
            }
        };
        let capabilities = negotiate(
            self.sites[server.index()].capabilities,
            site::capabilities(&self.scenario.facsimiles[facsimile.index()]),
        );
        self.faxes.get_mut(id).coding = capabilities.coding;
        self.attribute_overflow(id, server);
        self.new_call(Kind::Incoming, Some(id), capabilities, (server, line), far);
    }

    /// Continues a call whose next stage is due.
    pub(crate) fn call_steps(&mut self, id: u32) {
        let call = &mut self.telephony.calls[id];
        call.event = None;
        match call.stage {
            Stage::Connecting => self.connected(id),
            Stage::BusyTone => self.end_call(id, CallEnd::Busy),
            Stage::Unanswered => self.end_call(id, CallEnd::NoAnswer),
            Stage::Rejected(end) => self.end_call(id, end),
            Stage::Opening => self.first_page(id),
            Stage::Paging => self.page_across(id),
            Stage::Closing { .. } => self.end_call(id, CallEnd::Complete),
            Stage::Failing => self.break_call(id, CallEnd::Broken),
            Stage::Ringing | Stage::Holding | Stage::Starving => {
                unreachable!("these wait for others, not for time")
            }
        }
    }

    /// The server's logic answers the call of this job. Pages of an earlier call that were confirmed
    /// and are still stored here are not sent again.
    pub(crate) fn server_answers(&mut self, job: JobId) {
        let this = self.faxes.get(job);
        let Some(call) = this.call else { return };
        let server = self.telephony.calls[call].server;
        if this.receiver != Some(server) {
            self.begins_anew_at(server, job);
        }
        let this = self.faxes.get_mut(job);
        this.pages_received = this.pages_received.min(this.pages_stored);
        self.telephony.calls[call].confirmed = this.pages_received;
        self.telephony.calls[call].had = this.pages_received;
        self.opens(call);
    }

    /// The server breaks off the call of this job.
    pub(crate) fn hang_up(&mut self, server: ServerId, job: JobId) {
        let is_it = |call: &Call| {
            let with_facsimile = matches!(call.kind, Kind::Incoming | Kind::Outgoing);
            with_facsimile && call.server == server && call.about() == Some(job)
        };
        if let Some(&call) = self.telephony.calls.select(server, is_it).first() {
            self.attribute_drop(call);
            self.break_call(call, CallEnd::Broken);
        }
        self.stops_waiting_for_hours(server, job, CallEnd::Broken);
    }

    /// Every call in which this server has a part breaks off.
    pub(crate) fn break_calls(&mut self, server: ServerId, end: CallEnd) {
        for call in self.telephony.calls.select(server, |_| true) {
            self.break_call(call, end);
        }
        self.nobody_waits_for_hours(server, end);
        self.befalls(server, station::Event::AllCallsDropped(end));
    }

    /// A call breaks off. Its document has got through all the same when every page was
    /// confirmed; the receiver of a last page takes it for good, its sender only when it has heard
    /// the confirmation.
    pub(crate) fn break_call(&mut self, id: u32, end: CallEnd) {
        let Some(call) = self.telephony.calls.get(id) else { return };
        let through = match call.stage {
            Stage::Closing { confirmed_at } => {
                call.kind == Kind::Incoming || self.now >= confirmed_at
            }
            _ => false,
        };
        let last_page_is_out = matches!(call.stage, Stage::Closing { .. });
        let end = match (through, call.kind, end) {
            (true, ..) => CallEnd::Complete,
            (false, Kind::Outgoing, _) if last_page_is_out && self.sessions_tell() => {
                CallEnd::Unconfirmed
            }
            (false, Kind::Outgoing, _) => end,
            (false, ..) => CallEnd::Broken,
        };
        let call = &mut self.telephony.calls[id];
        call.failed_part = self.outages.failing.or(call.failed_part);
        self.end_call(id, end);
    }

    /// Frees the lines and forgets the call.
    pub(crate) fn close_call(&mut self, id: u32) -> Call {
        self.stop_holding(id);
        let call = self.telephony.calls.remove(id);
        if let Some(key) = call.event {
            self.queue.cancel(key);
        }
        if let Some(caller) = call.caller() {
            self.tell_of(caller.job, TraceEvent::CallEnds(caller));
        }
        if matches!(call.kind, Kind::Incoming | Kind::Outgoing) && call.answered.is_some() {
            self.add_to_backlog(call.server, call.job(), self.now.since(call.dialled));
        }
        self.release_line(call.server, call.line, id);
        self.release_far(call.far, id);
        self.leaves_channels(call.channels);
        match call.kind {
            Kind::Outgoing => {
                let to = self.faxes.get(call.job()).facsimile;
                self.befalls(call.server, station::Event::OutboundCallEnded(to));
            }
            Kind::Incoming => {
                self.befalls(call.server, station::Event::InboundCallEnded(call.job()))
            }
            _ => {}
        }
        call
    }

    /// Tells of a call between a server and a facsimile.
    pub(crate) fn call_over(&mut self, call: &Call, end: CallEnd) {
        let job = self.faxes.get(call.job());
        let resolution = self.scenario.documents[job.document as usize].resolution;
        let over = CallOver {
            server: call.server,
            line: call.line,
            job: job.id,
            direction: job.direction,
            terminal: job.terminal,
            facsimile: job.facsimile,
            pages: job.page_count(),
            dialled: call.dialled,
            answered: call.answered,
            session: Session { capabilities: call.times.capabilities(), resolution },
            end,
        };
        self.tell(job.counted, TraceEvent::CallOver(over));
    }

    /// Detaches the job from this call. Another call may carry it by now.
    pub(crate) fn forget_call(&mut self, id: u32, job: JobId) {
        let call = &mut self.faxes.get_mut(job).call;
        if *call == Some(id) {
            *call = None;
        }
    }

    pub(crate) fn incoming_call_ended(&mut self, id: u32, call: &Call, end: CallEnd) {
        let (server, job) = (call.server, call.job());
        self.forget_call(id, job);
        self.attribute_call(call, end);
        if call.stage != Stage::Unanswered {
            self.give(server, Input::CallEnded { job, end });
        }
        let is_over = end == CallEnd::Complete;
        self.goes_to(job, if is_over { Cause::Transfer } else { Cause::Caller });
        if end == CallEnd::Complete {
            self.call_complete(server, job);
            self.document_has_come(job);
            self.faxes.get_mut(job).brought = None;
        } else {
            self.tell_of(job, TraceEvent::CallBroken { server, job, end });
            self.redial_or_refuse(job);
        }
    }

    /// A line of a server's is idle again.
    fn release_line(&mut self, server: ServerId, line: u32, call: u32) {
        let site = &self.sites[server.index()];
        // A line that failed under its call is not idle now.
        if site.lines.line(line) != Line::Busy(call) || self.line_sticks(server, line, call) {
            return;
        }
        self.sites[server.index()].lines.release(self.now, line, call);
        self.line_is_idle(server);
        self.numbers_want_line(server);
    }

    /// A line of this server's is idle: a document that waits only for its number may be next.
    pub(crate) fn numbers_want_line(&mut self, server: ServerId) {
        if let Some(to) = self.deciding(server).station.destinations.first_awaiting_line() {
            self.todo.push_back(Todo::NumberIsFree(server, to));
        }
    }

    fn release_far(&mut self, far: Far, call: u32) {
        match far {
            Far::Server(server, Some(line)) => self.release_line(server, line, call),
            Far::Facsimile(facsimile, true) => {
                let facsimile = &mut self.telephony.facsimiles[facsimile.index()];
                facsimile.idle_lines += 1;
                if !facsimile.is_off
                    && let Some(job) = facsimile.waiting.pop_front()
                {
                    self.queue.push(self.now, Event::Redial { job });
                }
            }
            Far::Nobody | Far::Rejected(_) | Far::Facsimile(_, false) | Far::Server(_, None) => {}
        }
    }
}
