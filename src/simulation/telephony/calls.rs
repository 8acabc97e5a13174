//! PSTN calls: between facsimiles (remote fax machines) and servers, and between servers, for
//! heartbeats or while the LAN is congested. A call occupies a line at each end and follows T.30
//! timing. Pages arrive one at a time, and the receiver may keep the sender waiting before it
//! confirms each one.

use std::collections::VecDeque;

use super::Telephony;
use super::batches::Batch;
use super::call_drops::{DropCause, DropPoint};
use super::trunks::{ChannelGrant, ChannelUse};
use super::wrong_numbers::LISTENING_TIME;
use crate::base::engine::EventKey;
use crate::base::ids::{FacsimileId, JobId, Part, ServerId, TrunkId};
use crate::base::units::{Span, Time};
use crate::models::network::call_timing::{ANSWER_TIMEOUT, CallTiming, GAP_BETWEEN_FAXES};
use crate::models::network::facsimile::t30::CallTimes;
use crate::models::network::facsimile::{Capabilities, Coding, Session, negotiate};
use crate::models::network::pstn::LineState;
use crate::node::station;
use crate::protocol::{CallEnd, Input, Message};
use crate::record::causes::Cause;
use crate::record::events::{Annotation, FinishedPeerCall, Obstacle};
use crate::scenario::Scenario;
use crate::simulation::connections::Connection;
use crate::simulation::faxes::jobs::ReadState;
use crate::simulation::faxes::references::JobRef;
use crate::simulation::observer::{CallParties, FinishedCall, TraceEvent};
use crate::simulation::servers::{Servers, host};
use crate::simulation::{Context, Core, SimEvent};

/// The time for which a SIP call waits for any response: Timer B, 64 times T1 (RFC 3261, 17.1.1.2).
pub(crate) const INVITE_TIMEOUT: Span = Span::from_secs(32);

/// The state of a call, from dialling to release.
#[derive(Debug)]
pub(crate) struct Call {
    pub(crate) kind: CallKind,
    /// The job whose document or message the call carries, or `None` for a heartbeat.
    job: Option<JobRef>,
    pub(crate) times: CallTimes,
    /// The delays that the server adds to `times`.
    pub(crate) timing: CallTiming,
    /// The conditions for further faxes to follow in the same call, if any may.
    pub(crate) batch: Option<Batch>,
    /// Whether the next fax of the batch takes over the lines and channels.
    pub(crate) is_continued: bool,
    /// The encoding of the transmitted pages. The fax modem (reference numeral 63 in the patent)
    /// transcodes pages that the call cannot carry as stored.
    pub(crate) encoding: Coding,
    /// The called server for an incoming call, otherwise the calling server.
    pub(crate) server: ServerId,
    pub(super) line: u32,
    /// The trunk channels that the call occupies: first at `server`, then at the peer if the call
    /// is between servers.
    pub(crate) channels: [Option<ChannelGrant>; 2],
    pub(crate) remote: RemoteEnd,
    pub(crate) dialled_at: Time,
    pub(crate) answered_at: Option<Time>,
    pub(crate) stage: CallStage,
    /// The point at which the call will drop by itself, if it will.
    pub(super) drop_point: Option<DropPoint>,
    /// Set when the call drops by itself, rather than through a failed part.
    pub(crate) dropped_by: Option<DropCause>,
    /// The event at which the trunk cuts the call.
    pub(super) time_limit_event: Option<EventKey>,
    pub(crate) pages_confirmed: u32,
    /// For an answered incoming call, the number of pages in `pages_confirmed` that earlier calls
    /// transmitted. Always 0 for other calls.
    pub(crate) pages_from_earlier_calls: u32,
    /// Whether this incoming call has carried the whole of a fax of which the client was already
    /// notified. Set when the last page arrives.
    pub(crate) is_duplicate: bool,
    /// The scheduled event that ends the current stage.
    stage_event: Option<EventKey>,
    pub(crate) confirmation_timeout: Option<EventKey>,
    /// Whether the observer has been told that the current page's confirmation is being withheld.
    pub(crate) hold_reported: bool,
    /// The failed component (such as a trunk or a disk) that blocked or dropped the call.
    pub(crate) failed_part: Option<Part>,
    /// The reason that the server could not store the fax, if it dropped the call for that reason.
    pub(crate) disk_obstacle: Option<Obstacle>,
}

impl Call {
    /// Returns the job that the call carries. Panics if there is none.
    pub(crate) fn job(&self) -> JobId {
        self.try_job().expect("a call with pages has a job")
    }

    /// Returns the job whose document or message the call carries, if any.
    pub(crate) fn try_job(&self) -> Option<JobId> {
        self.job.as_ref().map(JobRef::id)
    }

    /// Whether the call occupies a line of facsimile `id`.
    pub(crate) fn occupies_facsimile(&self, id: FacsimileId) -> bool {
        matches!(self.remote, RemoteEnd::Facsimile(it, true) if it == id)
    }

    /// Returns the call's servers and job for the trace, or `None` if it has no job.
    fn participants(&self) -> Option<CallParties> {
        if self.kind == CallKind::Held {
            return None;
        }
        let peer = match self.remote {
            RemoteEnd::Server(peer, Some(_)) => Some(peer),
            _ => None,
        };
        Some(CallParties {
            server: self.server,
            peer,
            job: self.try_job()?,
            is_between_servers: !matches!(self.kind, CallKind::Outgoing | CallKind::Incoming),
        })
    }
}

impl Connection for Call {
    fn server_ends(&self) -> [Option<ServerId>; 2] {
        let remote = match self.remote {
            RemoteEnd::Server(server, _) => Some(server),
            RemoteEnd::Absent
            | RemoteEnd::Person
            | RemoteEnd::Silent(_)
            | RemoteEnd::Rejected(_)
            | RemoteEnd::Facsimile(..) => None,
        };
        [Some(self.server), remote]
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CallKind {
    /// A facsimile sends a document.
    Incoming,
    /// A server sends a document to a facsimile.
    Outgoing,
    /// A server transfers a document to a peer.
    Handover(Message),
    /// A server sends a control message to a peer.
    Control(Message),
    /// A server checks whether a peer is up.
    Heartbeat,
    /// A server holds the line and its channels until its node confirms an outgoing call.
    Held,
}

/// The far end of a call.
#[derive(Clone, Copy, Debug)]
pub(crate) enum RemoteEnd {
    /// No fax machine answers.
    Absent,
    /// A person answers at a wrong number.
    Person,
    /// The server's trunk has failed unnoticed.
    Silent(TrunkId),
    /// The server's trunk rejects the call, with this result.
    Rejected(CallEnd),
    /// A facsimile, and whether the call got one of its lines (`false` if it is busy).
    Facsimile(FacsimileId, bool),
    /// A peer, and the line that the call got there (`None` if the peer is busy or down).
    Server(ServerId, Option<u32>),
}

/// Where a call gets its trunk channels.
#[derive(Clone, Copy, Debug)]
pub(crate) enum ChannelSource {
    /// The call takes idle channels.
    New,
    /// They have been held for its dial.
    Held(ChannelGrant),
    /// Nothing is dialled: the fax follows another in a call that already has these channels.
    Continued([Option<ChannelGrant>; 2]),
}

/// The state of a facsimile, or of a group of identical ones.
#[derive(Debug)]
pub(crate) struct FacsimileState {
    pub(super) idle_lines: u32,
    /// Documents waiting for one of the facsimile's lines.
    pub(crate) waiting: VecDeque<JobId>,
    /// Whether the machine is switched off or out of order.
    pub(crate) is_off: bool,
    /// The probability that a fax for this machine has a wrong number.
    pub(super) person_answers: f64,
}

impl FacsimileState {
    pub(crate) fn new(lines: u32, person_answers: f64) -> Self {
        Self { idle_lines: lines, waiting: VecDeque::new(), is_off: false, person_answers }
    }

    /// Seizes a line, or returns `false` if none is idle.
    pub(crate) fn seize_line(&mut self) -> bool {
        let is_idle = self.idle_lines > 0;
        self.idle_lines -= u32::from(is_idle);
        is_idle
    }
}

/// The sampled response to a dial.
pub(crate) enum FarEndResponse {
    Answer,
    Busy,
    NoAnswer,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CallStage {
    /// Dialled, not answered yet.
    Connecting,
    /// The far end is busy, or is a server that is down.
    BusyTone,
    /// Ringing at a number where nobody will answer.
    Unanswered,
    /// Rejected by a trunk, with this result.
    Rejected(CallEnd),
    /// Ringing at a server, which has not answered yet.
    Ringing,
    /// Answered: identification, training, confirmation to receive (T.30 phases A and B).
    Negotiating,
    SendingPage,
    /// A page has arrived and is waiting to be confirmed.
    AwaitingConfirmation,
    /// A handover call is waiting for a page that its sender has not yet received.
    AwaitingNextPage,
    /// The call will drop at random when this stage ends.
    Dropping,
    /// All pages have been transmitted. The last confirmation completes at `confirmed_at`, followed
    /// by DCN (disconnect).
    Closing {
        confirmed_at: Time,
    },
}

impl Core<'_, '_> {
    /// Starts a call on `line` of `server` and returns its ID. The lines must already have been
    /// seized; this function seizes the trunk channels.
    pub(crate) fn start_call(
        &mut self,
        kind: CallKind,
        job: Option<JobId>,
        capabilities: Capabilities,
        near: (ServerId, u32),
        remote: RemoteEnd,
    ) -> u32 {
        self.start_or_continue_call(kind, job, capabilities, near, remote, ChannelSource::New)
    }

    /// Returns the pages of `job` that a new call at `server` need not carry again.
    fn pages_confirmed_before(&self, kind: CallKind, job: Option<JobId>, server: ServerId) -> u32 {
        match (kind, job) {
            (CallKind::Outgoing, Some(job)) => self.faxes.get(job).calls.pages_sent_by(server),
            (CallKind::Incoming, Some(job)) => self.faxes.get(job).pages_received,
            _ => 0,
        }
    }

    /// Like [`Self::start_call`], with the channels from `source`.
    pub(crate) fn start_or_continue_call(
        &mut self,
        kind: CallKind,
        job: Option<JobId>,
        capabilities: Capabilities,
        (server, line): (ServerId, u32),
        remote: RemoteEnd,
        source: ChannelSource,
    ) -> u32 {
        self.servers[server].lines.count_assignment();
        let is_dialled = !matches!(source, ChannelSource::Continued(_));
        let (stage, first_stage_time) = if is_dialled {
            first_stage(&self.servers, self.context.scenario, kind, (server, line), remote)
        } else {
            (CallStage::Connecting, GAP_BETWEEN_FAXES)
        };
        let pages_confirmed = self.pages_confirmed_before(kind, job, server);
        let holding_time = match (kind, stage, job) {
            (CallKind::Incoming | CallKind::Outgoing, CallStage::Connecting, Some(job)) => {
                self.faxes.remaining_holding_time(&mut self.context, job, pages_confirmed)
            }
            _ => None,
        };
        let logged_job = if matches!(remote, RemoteEnd::Silent(_)) { None } else { job };
        let first_stage_time =
            self.faxes.logged_dial_time(kind, logged_job, stage).unwrap_or(first_stage_time);
        let first_stage_time =
            holding_time.map_or(first_stage_time, |total| first_stage_time.min(total));
        let encoding = capabilities.coding;
        // Use the less compact of the document's encoding and the best that the call supports.
        let encoding = job.map_or(encoding, |job| self.faxes.get(job).coding.min(encoding));
        let channels = match source {
            ChannelSource::New => self.seize_call_channels(kind, job, server, remote),
            ChannelSource::Held(grant) => {
                [Some(self.telephony.dial_on_held_channels(&mut self.context, grant)), None]
            }
            ChannelSource::Continued(channels) => channels,
        };
        let v34 = self.negotiate_v34((kind, job), (server, remote), channels);
        let mut times =
            CallTimes::new(Capabilities { coding: encoding, ..capabilities }).with_v34(v34);
        if let (Some(total), Some(job)) = (holding_time, job) {
            let pages = pages_confirmed..self.faxes.get(job).page_count();
            let page_count = pages.end - pages.start;
            let mut duration = total.saturating_sub(first_stage_time);
            if self.faxes.logged_drop(job).is_none() {
                duration += self.telephony.extra_trunk_time(
                    self.context.scenario,
                    channels[0],
                    times,
                    self.faxes.get(job),
                    pages,
                );
            }
            times = times.with_fixed_duration(duration);
            // A sender that resumes needs to know which pages got through, so divide the time among
            // the pages.
            if kind == CallKind::Incoming
                && self.faxes.caller_can_resume(self.context.scenario, job)
            {
                times = times.spread_over_pages(page_count);
            }
        }
        let call_id = self.telephony.calls.add(Call {
            kind,
            job: job.map(|job| self.faxes.reference(job)),
            times,
            timing: self.call_timing(kind, server),
            batch: None,
            is_continued: false,
            encoding,
            hold_reported: false,
            failed_part: None,
            disk_obstacle: None,
            server,
            line,
            channels,
            remote,
            dialled_at: self.context.now,
            answered_at: None,
            stage,
            drop_point: None,
            dropped_by: None,
            time_limit_event: None,
            pages_confirmed,
            pages_from_earlier_calls: 0,
            is_duplicate: false,
            stage_event: None,
            confirmation_timeout: None,
        });
        if let (CallKind::Incoming | CallKind::Outgoing, Some(job)) = (kind, job) {
            self.faxes.get_mut(job).call = Some(call_id);
            if is_dialled {
                self.emit_dial(job, server, remote.dial_outcome());
            }
            self.telephony[call_id].failed_part = self.accounts().record_dial_obstacle(call_id);
            // If the call has a fixed length and is not simulated page by page, annotate the trace
            // now. The departure itself is reported only when that time has passed.
            if times.upfront_duration().is_some() {
                let departure = self.faxes.fax_departure(&self.telephony[call_id]);
                self.annotate(job, Annotation::TimedCall(departure));
            }
        }
        if let Some(participants) = self.telephony.calls[call_id].participants() {
            self.emit_for_job(participants.job, TraceEvent::CallBegins(participants));
        }
        if let Some(job) = job.filter(|&job| self.faxes.delays_job(kind, job)) {
            self.accounts().charge_time_to(job, Cause::Call);
        }
        if kind != CallKind::Held {
            self.telephony.schedule_call_step(&mut self.context, call_id, first_stage_time);
        }
        call_id
    }

    fn call_timing(&self, kind: CallKind, server: ServerId) -> CallTiming {
        match kind {
            CallKind::Incoming | CallKind::Outgoing => {
                self.servers[server].config.behaviour().call_timing
            }
            _ => CallTiming::Minimal,
        }
    }

    /// Seizes the trunk channels for a new call of `server`, and those of a called peer.
    fn seize_call_channels(
        &mut self,
        kind: CallKind,
        job: Option<JobId>,
        server: ServerId,
        remote: RemoteEnd,
    ) -> [Option<ChannelGrant>; 2] {
        let Self { context, telephony, faxes, .. } = self;
        let job = job.map(|job| faxes.get(job));
        match remote {
            RemoteEnd::Rejected(_) => [None; 2],
            RemoteEnd::Server(callee, Some(_)) => {
                let calling = telephony.seize_channels(context, server, ChannelUse::Outgoing, None);
                [calling, telephony.seize_channels(context, callee, ChannelUse::Incoming, None)]
            }
            _ if kind == CallKind::Incoming => {
                [telephony.seize_channels(context, server, ChannelUse::Incoming, job), None]
            }
            _ if kind == CallKind::Held => [telephony.hold_channels(context, server, job), None],
            _ => [telephony.seize_channels(context, server, ChannelUse::Outgoing, job), None],
        }
    }

    /// Places the incoming call for job `id`, or queues the job if its facsimile is off or has no
    /// idle line.
    pub(crate) fn dial_from_facsimile(&mut self, id: JobId) {
        let facsimile = self.faxes.get(id).facsimile;
        let is_off = self.telephony.facsimiles[facsimile.index()].is_off;
        if is_off {
            self.accounts().charge_time_to(id, Cause::Caller);
        }
        if is_off || !self.telephony.facsimiles[facsimile.index()].seize_line() {
            return self.telephony.facsimiles[facsimile.index()].waiting.push_back(id);
        }
        // A stated or logged duration is spent on the server's line from the start.
        let delay = self.context.scenario.time_until_ringing();
        if delay == Span::ZERO || self.faxes.has_fixed_duration(self.context.scenario, id) {
            return self.ring_at_site(id);
        }
        self.accounts().charge_time_to(id, Cause::Call);
        self.context.queue.push(self.context.now + delay, SimEvent::Ring { job: id });
    }

    /// Offers the incoming call of job `id` to the servers. Its facsimile has seized a line for it.
    pub(crate) fn ring_at_site(&mut self, id: JobId) {
        let call_id = self.telephony.next_call_id();
        let facsimile = self.faxes.get(id).facsimile;
        let remote = RemoteEnd::Facsimile(facsimile, true);
        if self.telephony.facsimiles[facsimile.index()].is_off {
            self.release_remote_line(remote, call_id);
            return self.dial_from_facsimile(id);
        }
        self.faxes.get_mut(id).dials += 1;
        let mut route = self.route_incoming_call(id);
        let Some((server, line)) = self.hunt(id, call_id, &mut route) else {
            let peers = self.peers_for_call(id, &route);
            self.accounts().record_unanswered_call(id, &route, &peers);
            self.release_remote_line(remote, call_id);
            return self.redial_or_refuse(id);
        };
        let capabilities = negotiate(
            self.servers[server].config.capabilities(),
            host::facsimile_capabilities(&self.context.scenario.facsimiles[facsimile.index()]),
        );
        self.faxes.get_mut(id).coding = capabilities.coding;
        self.accounts().record_overflow_cause(id, server, &route);
        self.start_call(CallKind::Incoming, Some(id), capabilities, (server, line), remote);
    }

    /// Advances a call whose current stage has ended.
    pub(crate) fn on_call_step(&mut self, call_id: u32) {
        let call = &mut self.telephony.calls[call_id];
        call.stage_event = None;
        match call.stage {
            CallStage::Connecting => self.on_call_connected(call_id),
            CallStage::BusyTone => self.end_call(call_id, CallEnd::Busy),
            CallStage::Unanswered => self.end_call(call_id, CallEnd::NoAnswer),
            CallStage::Rejected(end) => self.end_call(call_id, end),
            CallStage::Negotiating => self.start_first_page(call_id),
            CallStage::SendingPage => self.on_page_transmitted(call_id),
            CallStage::Closing { .. } => self.complete_fax(call_id),
            CallStage::Dropping => self.on_drop_point(call_id),
            CallStage::Ringing | CallStage::AwaitingConfirmation | CallStage::AwaitingNextPage => {
                unreachable!("these stages have no scheduled end")
            }
        }
    }

    /// Answers the incoming call of `job`. Pages from an earlier call that were confirmed and are
    /// still stored at this server are not sent again.
    pub(crate) fn answer_call(&mut self, job: JobId) {
        let fax = self.faxes.get(job);
        let Some(call_id) = fax.call else { return };
        let server = self.telephony.calls[call_id].server;
        if fax.receiver != Some(server) {
            self.restart_reception_at(server, job);
        }
        let fax = self.faxes.get_mut(job);
        fax.pages_received = fax.pages_received.min(fax.pages_stored);
        self.telephony.calls[call_id].pages_confirmed = fax.pages_received;
        self.telephony.calls[call_id].pages_from_earlier_calls = fax.pages_received;
        self.start_negotiation(call_id);
    }

    /// Drops the call between `server` and a facsimile for `job`, or cancels the job's dial if it
    /// is waiting for the hours in which sending is allowed.
    pub(crate) fn hang_up(&mut self, server: ServerId, job: JobId) {
        let is_target = |call: &Call| {
            let with_facsimile = matches!(call.kind, CallKind::Incoming | CallKind::Outgoing);
            with_facsimile && call.server == server && call.try_job() == Some(job)
        };
        if let Some(&call) = self.telephony.calls.ids_of_server_where(server, is_target).first() {
            self.record_drop_cause(call);
            self.drop_call(call, CallEnd::Broken);
        }
        if let Some(call) = self.telephony.held_call(server, job) {
            self.close_call(call);
        }
        self.cancel_pending_dial(server, job);
        self.cancel_postponed_dial(server, job, CallEnd::Broken);
    }

    /// Drops every call in which `server` takes part.
    pub(crate) fn drop_all_calls(&mut self, server: ServerId, end: CallEnd) {
        for call in self.telephony.calls.ids_of_server_where(server, |_| true) {
            self.drop_call(call, end);
        }
        self.abort_all_turnarounds(server, end);
        self.release_all_holds(server);
        self.cancel_all_postponed_dials(server, end);
        self.dispatch_event(server, station::Event::AllCallsDropped(end));
    }

    /// Drops a call. The fax still counts as complete if every page was confirmed. For an incoming
    /// call, that is as soon as the server confirms the last page. For other calls, it is only once
    /// that confirmation has reached the sender.
    pub(crate) fn drop_call(&mut self, call_id: u32, end: CallEnd) {
        let Some(call) = self.telephony.calls.get(call_id) else { return };
        let is_complete = match call.stage {
            CallStage::Closing { confirmed_at } => {
                call.kind == CallKind::Incoming || self.context.now >= confirmed_at
            }
            _ => false,
        };
        let all_pages_sent = matches!(call.stage, CallStage::Closing { .. });
        let end = match (is_complete, call.kind, end) {
            (true, ..) => CallEnd::Complete,
            (false, CallKind::Outgoing, _)
                if all_pages_sent && self.context.reports_how_transfers_end() =>
            {
                CallEnd::Unconfirmed
            }
            (false, CallKind::Outgoing, _) => end,
            (false, ..) => CallEnd::Broken,
        };
        let call = &mut self.telephony.calls[call_id];
        call.failed_part = self.outages.failing.or(call.failed_part);
        self.end_call(call_id, end);
    }

    /// Removes the call and releases its lines and channels, unless another fax takes them over.
    #[inline(always)]
    pub(crate) fn close_call(&mut self, call_id: u32) -> Call {
        self.end_confirmation_wait(call_id);
        let call = self.telephony.calls.remove(call_id);
        self.release_call(call_id, &call);
        call
    }

    fn release_call(&mut self, call_id: u32, call: &Call) {
        if let Some(key) = call.stage_event {
            self.context.queue.cancel(key);
        }
        if let Some(key) = call.time_limit_event {
            self.context.queue.cancel(key);
        }
        if let Some(participants) = call.participants() {
            self.emit_for_job(participants.job, TraceEvent::CallEnds(participants));
        }
        if let RemoteEnd::Server(peer, peer_line) = call.remote {
            self.emit_annotation(Annotation::PeerCallOver(FinishedPeerCall {
                server: call.server,
                line: call.line,
                peer,
                peer_line,
                job: call.try_job(),
                dialled_at: call.dialled_at,
            }));
        }
        if matches!(call.kind, CallKind::Incoming | CallKind::Outgoing)
            && call.answered_at.is_some()
        {
            let behaviour = self.servers[call.server].config.behaviour();
            let turnaround = behaviour.busy_turnaround(call.kind == CallKind::Outgoing);
            let line_time = self.context.now.since(call.dialled_at) + turnaround;
            self.accounts().update_outage_delay_estimate(call.server, call.job(), line_time);
        }
        if call.is_continued {
            return;
        }
        self.release_channels(call.channels);
        // Such a server decides on the next use of the line and the number in `dial_after_call`.
        let defers_next_dial =
            call.kind == CallKind::Outgoing && self.servers[call.server].config.reorders_dials();
        if !self.start_turnaround_after_call(call, call_id)
            && self.release_line(call.server, call.line, call_id)
            && !defers_next_dial
        {
            self.offer_freed_line(call.server);
        }
        self.release_remote_line(call.remote, call_id);
        match call.kind {
            CallKind::Outgoing if defers_next_dial => self.hold_number(call.server, call.job()),
            CallKind::Outgoing | CallKind::Held => {
                let to = self.faxes.get(call.job()).facsimile;
                self.dispatch_event(call.server, station::Event::OutboundCallEnded(to));
            }
            CallKind::Incoming => {
                self.dispatch_event(call.server, station::Event::InboundCallEnded(call.job()));
            }
            _ => {}
        }
    }

    /// Reports a finished call between a server and a facsimile to the observer.
    pub(crate) fn emit_call_record(&mut self, call: &Call, end: CallEnd) {
        let job = self.faxes.get(call.job());
        let resolution = self.context.scenario.documents[job.document as usize].resolution;
        let record = FinishedCall {
            server: call.server,
            line: call.line,
            job: job.id,
            direction: job.direction,
            client: job.client,
            facsimile: job.facsimile,
            pages: job.page_count(),
            dialled: call.dialled_at,
            answered: call.answered_at,
            session: Session { capabilities: call.times.capabilities(), resolution },
            end,
        };
        let pages = match (call.kind, end) {
            (CallKind::Incoming, CallEnd::Complete) => record.pages,
            (CallKind::Incoming, _) if call.answered_at.is_none() => 0,
            (CallKind::Incoming, _) => call.pages_confirmed - call.pages_from_earlier_calls,
            (_, CallEnd::Complete) => record.pages - job.calls.pages_sent_by(call.server),
            _ => call
                .pages_known_delivered(self.context.now, record.pages)
                .saturating_sub(job.calls.pages_sent_by(call.server)),
        };
        let counted = job.counted;
        let dropped_by = if end == CallEnd::Complete { None } else { call.dropped_by };
        if let Some(DropCause::Trunk(trunk) | DropCause::TimeLimit(trunk)) = dropped_by {
            self.annotate(record.job, Annotation::DroppedByTrunk(trunk));
        }
        let is_shortened = dropped_by == Some(DropCause::LostPosition);
        self.annotate(
            record.job,
            Annotation::CallSummary {
                pages,
                is_continued: call.is_continued,
                is_shortened,
                is_wrong_number: matches!(call.remote, RemoteEnd::Person),
                trunk: call.channels[0].map(ChannelGrant::trunk),
            },
        );
        if let Some(rate) = call.times.v34() {
            self.annotate(record.job, Annotation::V34Call(rate));
        }
        self.emit_if_counted(counted, TraceEvent::CallOver(record));
    }

    /// Notifies the server of the end of an incoming call. If the call failed, the caller redials
    /// or gives up.
    pub(crate) fn on_incoming_call_ended(&mut self, call_id: u32, call: &Call, end: CallEnd) {
        let server = call.server;
        let job = call.job();
        self.faxes.detach_call(call_id, job);
        self.accounts().record_call_failure_cause(call, end);
        if call.stage != CallStage::Unanswered {
            self.context.enqueue_input(server, Input::CallEnded { job, end });
        }
        let cause = match self.faxes.get(job).read_state {
            // The server has notified the client as soon as it had the last page.
            ReadState::Requesting { first_request: None, .. } => Cause::Reader,
            _ if end == CallEnd::Complete => Cause::Transfer,
            _ => Cause::Caller,
        };
        self.accounts().charge_time_to(job, cause);
        if end == CallEnd::Complete {
            self.emit_call_complete(server, job);
            self.on_document_received(job);
            self.dial_for_following_fax(job);
            // The caller has got through, so it no longer keeps the job alive.
            self.faxes.get_mut(job).origin_ref = None;
        } else {
            self.emit_for_job(job, TraceEvent::CallBroken { server, job, end });
            self.redial_or_refuse(job);
        }
    }

    /// Ends the call `call_id` on `line`, and returns whether the line has become idle. A line that
    /// failed during its call, or gets stuck as the call ends, does not.
    fn release_line(&mut self, server: ServerId, line: u32, call_id: u32) -> bool {
        let becomes_idle = self.servers[server].lines.line(line) == LineState::Busy(call_id)
            && !self.try_stick_line(server, line, call_id);
        if becomes_idle {
            self.servers[server].lines.release(self.context.now, line, call_id);
        }
        becomes_idle
    }

    fn release_remote_line(&mut self, remote: RemoteEnd, call_id: u32) {
        match remote {
            RemoteEnd::Server(server, Some(line)) => {
                if self.release_line(server, line, call_id) {
                    self.offer_freed_line(server);
                }
            }
            RemoteEnd::Facsimile(facsimile, true) => {
                let facsimile_state = &mut self.telephony.facsimiles[facsimile.index()];
                facsimile_state.idle_lines += 1;
                if !facsimile_state.is_off
                    && let Some(job) = facsimile_state.waiting.pop_front()
                {
                    self.context.queue.push(self.context.now, SimEvent::Redial { job });
                }
            }
            RemoteEnd::Absent
            | RemoteEnd::Person
            | RemoteEnd::Silent(_)
            | RemoteEnd::Rejected(_)
            | RemoteEnd::Facsimile(_, false)
            | RemoteEnd::Server(_, None) => {}
        }
    }
}

impl Telephony {
    /// Makes the sender wait for the confirmation of the current page, and starts its timeout.
    #[inline(always)]
    pub(crate) fn await_confirmation(&mut self, context: &mut Context<'_>, call_id: u32) {
        let call = &self[call_id];
        let deadline = context.now + call.times.longest_hold();
        let key = context
            .queue
            .push_cancellable(deadline, SimEvent::ConfirmationTimeout { call: call_id });
        let call = &mut self[call_id];
        call.stage = CallStage::AwaitingConfirmation;
        call.confirmation_timeout = Some(key);
    }

    /// Schedules the end of the call's current stage. This event runs before other kinds of event
    /// at the same instant, so that an ending call frees its line for one that starts at the same
    /// time.
    #[inline]
    pub(crate) fn schedule_call_step(
        &mut self,
        context: &mut Context<'_>,
        call_id: u32,
        delay: Span,
    ) {
        let key =
            context.queue.push_first(context.now + delay, SimEvent::CallStep { call: call_id });
        self.calls[call_id].stage_event = Some(key);
    }

    /// Returns the ID that the next call will get, which is needed to seize lines before the call
    /// exists.
    #[inline]
    pub(crate) fn next_call_id(&self) -> u32 {
        self.calls.next_id()
    }
}

/// Returns the first stage of a newly dialled call, and its duration.
#[inline]
fn first_stage(
    servers: &Servers<'_>,
    scenario: &Scenario,
    kind: CallKind,
    (server, line): (ServerId, u32),
    remote: RemoteEnd,
) -> (CallStage, Span) {
    let setup_time =
        if kind == CallKind::Incoming { scenario.ringing_time() } else { scenario.setup_time };
    match remote {
        RemoteEnd::Absent => {
            let timing = servers[server].config.behaviour().call_timing;
            (CallStage::Unanswered, timing.unanswered_call(setup_time))
        }
        RemoteEnd::Silent(_) => (CallStage::Unanswered, INVITE_TIMEOUT),
        RemoteEnd::Person => (CallStage::Unanswered, setup_time + LISTENING_TIME),
        RemoteEnd::Rejected(end) => (CallStage::Rejected(end), setup_time),
        RemoteEnd::Facsimile(_, false) | RemoteEnd::Server(_, None) => {
            (CallStage::BusyTone, setup_time)
        }
        // The server's modem on this line is hung.
        RemoteEnd::Facsimile(..) if servers[server].lines.is_ringing_unanswered(line) => {
            (CallStage::Unanswered, setup_time + ANSWER_TIMEOUT)
        }
        _ => (CallStage::Connecting, setup_time),
    }
}
