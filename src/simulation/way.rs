//! The ordinary way of a fax that is sent, from top to bottom: submitted, coded, dialled, delivered,
//! reported. Between these the [`station`] says what is next ([`deeds`](super::servers::deeds)), and messages
//! and documents go over the LANs ([`messages`](super::lans::messages)). A fax that comes in shares the calls. What
//! happens when something breaks stands beside it: in `submissions`, `calls`, `handover` and `faults`.

use super::faxes::causes::end_of;
use super::faxes::jobs::{Direction, Outcome, PassingOn, Submission};
use super::lans::sessions::Load;
use super::observer::{Departure, Observer, TraceEvent};
use super::servers::site;
use super::telephony::calls::{Call, Far, FarEnd, Kind, Stage};
use super::telephony::trunks::{Route, Use};
use super::{Event, Simulation};
use crate::ids::{self, FacsimileId, JobId, ServerId};
use crate::network::facsimile::negotiate;
use crate::network::facsimile::t30::CallTimes;
use crate::protocol::{CallEnd, CallResult, Header, Input, Medium, Message, Node, Output, Request};
use crate::record::causes::{Cause, End};
use crate::record::events::Detail;
use crate::station;
use crate::units::{Span, Time};

/// The terminal submits its document.
impl<O: Observer> Simulation<'_, O> {
    /// A terminal sends its document to a server, which must at least be large enough for it.
    pub(super) fn terminal_submits(&mut self, id: JobId) {
        if let Some(at) = self.faxes.get(id).expires {
            let key = self.queue.push_cancellable(at, Event::Overdue { job: id });
            self.faxes.get_mut(id).overdue = Some((key, self.faxes.refer(id)));
        }
        if self.clients_know_jobs() {
            self.faxes.set_submission(id, Submission::Kept);
            self.submit_document(id);
        } else {
            self.submit_document(id);
            self.faxes.get_mut(id).brought = None;
        }
    }

    pub(super) fn submit_document(&mut self, id: JobId) {
        self.submit_document_to(self.server_for_document(id), id);
    }

    pub(super) fn submit_document_to(&mut self, server: ServerId, id: JobId) {
        let own = self.scenario.terminals[self.faxes.get(id).submitted_for.index()].servers[0];
        let diverted_by = self.failed(ids::Part::Server(own)).filter(|_| server != own);
        let job = self.faxes.get_mut(id);
        (job.home, job.attribution.server) = (server, server);
        job.attribution.met = diverted_by.or(job.attribution.met);
        let request = match job.direction {
            Direction::Internal => Request::Keep(job.terminal),
            Direction::Outgoing | Direction::Incoming => Request::Send(job.facsimile),
        };
        let (terminal, sender, handling) = (job.terminal, job.sender, job.handling);
        let octets = job.raw_size(&self.scenario.documents);
        if octets > self.largest_document(server) {
            self.fails_by(id, End::TooLarge);
            self.refused(id);
            return self.client_lets_go(id);
        }
        let header = Header { handling, ..Header::of_client(terminal) };
        let message = Message::Image { job: id, request, header };
        self.submit_image(Node::Terminal(sender), server, id, octets, Load::Document(message));
    }

    /// A document has come in whole from its terminal. The literal rules take it with that.
    pub(super) fn submission_is_whole(&mut self, server: ServerId, id: JobId) {
        self.whole_copy_at(server, id);
        self.befalls(
            server,
            station::Event::TransferComplete { document: (id, None), is_encoded: false },
        );
        let keeps = self.clients_know_jobs();
        let job = self.faxes.get_mut(id);
        if !keeps {
            let is_internal = job.direction == Direction::Internal;
            self.accepted(server, id);
            if is_internal {
                self.document_has_come(id);
            }
        } else if job.submission() != Submission::Over {
            self.faxes.set_submission(id, Submission::ReceivedBy(server));
            if self.assumes.copies > 1 {
                self.goes_to_at(server, id, Cause::SecondCopy);
            }
        }
    }

    /// A server tells a terminal that its document has been accepted: as the answer to its transfer,
    /// or not at all.
    pub(super) fn accept(&mut self, server: ServerId, id: JobId) {
        if self.faxes.get(id).submission() == Submission::ReceivedBy(server) {
            if self.faxes.get(id).account.cause() == Cause::SecondCopy {
                self.goes_to(id, Cause::Transfer);
            }
            self.accepted(server, id);
            self.client_lets_go(id);
        }
    }

    /// Whether a peer of `server` holds a second copy. An unaccepted upload on a stopped peer is none: the peer discards
    /// it when it restarts.
    fn has_second_copy(&self, server: ServerId, id: JobId) -> bool {
        let mirror = self.node(server).counts_on(id);
        let mut peers = self.faxes.get(id).whole_at.iter().filter(|&&holder| holder != server);
        peers.any(|&peer| Some(peer) == mirror || self.sites[peer.index()].is_up())
    }

    /// The servers have taken the responsibility for a document.
    pub(super) fn accepted(&mut self, server: ServerId, id: JobId) {
        let job = self.faxes.get_mut(id);
        let is_new = !std::mem::replace(&mut job.accepted, true);
        let counted = job.counted;
        let may_lack_copy = self.assumes.accepts_one_copy && self.assumes.copies > 1;
        if is_new && may_lack_copy && !self.has_second_copy(server, id) {
            self.annotate(id, Detail::OneCopy);
        }
        let job = self.faxes.get_mut(id);
        // (Of other documents their clients have more to do when their time is over.)
        let is_sent = job.direction == Direction::Outgoing && job.passing_on == PassingOn::Nothing;
        self.tell(counted, TraceEvent::Accepted { server, job: id });
        if is_sent && let Some((key, _)) = self.faxes.get_mut(id).overdue.take() {
            self.queue.cancel(key);
        }
    }
}

/// Image processing (62) codes it.
impl<O: Observer> Simulation<'_, O> {
    pub(super) fn wants_coding(&mut self, server: ServerId, job: JobId) {
        self.goes_to_at(server, job, Cause::Coding);
        if !self.sites[server.index()].slowed_by.is_empty() {
            self.faxes.get_mut(job).attribution.met = Some(ids::Part::Imaging(server));
        }
        if self.assumes.one_dispatcher && self.is_shared(job) {
            let is_coded = self.is_coded_at(self.holder(job).unwrap_or(server), job);
            self.befalls(server, station::Event::EncodeForPool { job, is_encoded: is_coded });
        } else {
            self.befalls(server, station::Event::Output(&Output::Code(job)));
        }
    }

    pub(super) fn code(&mut self, server: ServerId, job: JobId) {
        let octets = self.faxes.get(job).imaging_work(self.scenario);
        let priority = self.faxes.get(job).handling.priority;
        let site = &mut self.sites[server.index()];
        let token = site.in_imaging.insert(self.faxes.refer(job)) as u32;
        if let Some(end) = site.imaging.submit_urgent(self.now, token, octets, priority) {
            site.imaging_event = Some(self.queue.push_cancellable(end, Event::Imaging { server }));
        }
    }

    pub(super) fn imaging_done(&mut self, server: ServerId) {
        let now = self.now;
        let site = &mut self.sites[server.index()];
        let (token, next) = site.imaging.finish(now);
        site.imaging_event =
            next.map(|end| self.queue.push_cancellable(end, Event::Imaging { server }));
        let job = site.in_imaging.remove(token as usize);
        let id = job.id();
        if self.faxes.get(id).direction == Direction::Outgoing {
            self.replace_by_coded(server, id);
        }
        self.befalls(server, station::Event::Encoded(id));
    }

    /// The document is coded, or in the queue of all servers: from now on it waits for its first call.
    pub(super) fn is_ready(&mut self, server: ServerId, id: JobId) {
        let job = self.faxes.get(id);
        if job.direction != Direction::Outgoing || job.outcome.is_some() {
            return;
        }
        // A server would try to dial; a central queue waits without a word.
        if self.assumes.one_dispatcher || self.is_queue(server) {
            self.waits_for_line(server, id);
        }
        let now = self.now;
        let job = self.faxes.get_mut(id);
        job.coded_at = match (job.coded_at, job.fetched_at.take()) {
            (None, _) => Some(now),
            (Some(ready), Some(fetched)) => Some(ready + now.since(fetched)),
            (Some(_), None) => return,
        };
        self.faxes.waits(now, true);
    }

    /// Its first call begins, or a server fetches it from the queue, or it is over without any.
    pub(super) fn waits_no_longer(&mut self, id: JobId) {
        let job = self.faxes.get(id);
        let is_ready = job.coded_at.is_some() && job.fetched_at.is_none();
        if is_ready && job.dials == 0 && job.outcome.is_none() {
            self.faxes.waits(self.now, false);
        }
    }

    /// A server fetches a document from the queue, to code it and call.
    pub(super) fn is_fetched(&mut self, id: JobId) {
        self.waits_no_longer(id);
        let job = self.faxes.get_mut(id);
        if job.coded_at.is_some() && job.dials == 0 {
            job.fetched_at = Some(self.now);
        }
    }
}

/// The server calls the facsimile.
impl<O: Observer> Simulation<'_, O> {
    /// A server makes no call. If it had a line for one, its trunks may have turned it away.
    pub(super) fn not_dialled(&mut self, server: ServerId, job: JobId, is_overdue: bool) {
        let site = &self.sites[server.index()];
        if !is_overdue && site.can_call() && site.lines.idle() > 0 {
            self.route(server, Use::Outgoing, job);
        }
        self.waits_for_line(server, job);
    }

    pub(super) fn call_facsimile(&mut self, server: ServerId, job: JobId, to: FacsimileId) {
        let (token, now) = (self.next_call(), self.now);
        let route = self.route(server, Use::Outgoing, job);
        let line = self.sites[server.index()].lines.seize_lowest(now, token).expect("an idle line");
        self.waits_no_longer(job);
        self.leave_queue(server, job);
        let this = self.faxes.get_mut(job);
        if this.dials == 0
            && let Some(coded) = this.coded_at
        {
            let (counted, flow, waited) = (this.counted, this.flow, now.since(coded));
            self.tell(counted, TraceEvent::FirstDialled { flow, waited });
        }
        let this = self.faxes.get_mut(job);
        this.dials += 1;
        let dials = this.dials;
        let spec = &self.scenario.facsimiles[to.index()];
        let far = match route {
            Route::Rejected(end) => Far::Rejected(end),
            _ if self.telephony.facsimile(to).is_off => Far::Nobody,
            _ => match self.far_end(job, dials, spec) {
                FarEnd::Answers => Far::Facsimile(to, self.telephony.facsimile(to).seize_line()),
                FarEnd::IsBusy => Far::Facsimile(to, false),
                FarEnd::IsNotThere => Far::Nobody,
            },
        };
        let capabilities =
            negotiate(self.sites[server.index()].capabilities, site::capabilities(spec));
        self.new_call(Kind::Outgoing, Some(job), capabilities, (server, line), far);
    }

    pub(super) fn connected(&mut self, id: u32) {
        let call = &mut self.telephony[id];
        match call.kind {
            Kind::Incoming => {
                let job = call.job();
                let (server, terminal) = (call.server, self.faxes.get(job).terminal);
                call.stage = Stage::Ringing;
                self.give(server, Input::Ringing { job, terminal });
            }
            Kind::Outgoing => {
                let facsimile = self.faxes.get(call.job()).facsimile;
                if !self.scenario.facsimiles[facsimile.index()].in_directory {
                    self.sites[call.server.index()].called_before.insert(facsimile);
                }
                self.opens(id);
            }
            Kind::HandOver(_) => self.opens(id),
            Kind::Control(_) | Kind::Heartbeat => {
                let span = CallTimes::setup_only();
                call.stage = Stage::Closing { confirmed_at: Time::MAX };
                self.next_step(id, span);
            }
        }
    }

    pub(super) fn opens(&mut self, id: u32) {
        let failure = self.draw_failure(id);
        let call = &mut self.telephony[id];
        call.answered = Some(self.now);
        call.failure = failure;
        let pages = call.about().map_or(0, |job| self.faxes.get(job).page_count());
        let (span, fails) = call.opening(pages);
        call.stage = if fails { Stage::Failing } else { Stage::Opening };
        self.next_step(id, span);
    }
}

/// The pages go across.
impl<O: Observer> Simulation<'_, O> {
    /// The first page begins: what a facsimile and a server exchange leaves now.
    pub(super) fn first_page(&mut self, id: u32) {
        let call = &self.telephony[id];
        let job = call.job();
        match call.kind {
            Kind::Incoming | Kind::Outgoing => {
                let Departure { from, to, way, message, .. } = self.fax_departure(call);
                self.depart(from, to, way, message);
            }
            Kind::HandOver(_) => {
                if let Far::Server(to, _) = call.far {
                    self.begins_to_come(call.server, to, job);
                }
            }
            Kind::Control(_) | Kind::Heartbeat => {}
        }
        self.page_begins(id, Span::ZERO);
    }

    /// The fax of a call between a server and a facsimile, as a message.
    pub(super) fn fax_departure(&self, call: &Call) -> Departure {
        let (job, server) = (call.job(), Node::Server(call.server));
        let (terminal, remote) = (self.faxes.get(job).terminal, self.faxes.get(job).facsimile);
        let header = Header::of_client(terminal);
        let (from, to, message) = if call.kind == Kind::Incoming {
            let request = Request::Keep(terminal);
            (Node::Facsimile(remote), server, Message::Image { job, request, header })
        } else {
            (server, Node::Facsimile(remote), Message::CodedData { job, to: remote, header })
        };
        Departure { from, to, way: Medium::Pstn, message, header_only: false }
    }

    /// The next page begins after `pause`, if it has come this far itself.
    pub(super) fn page_begins(&mut self, id: u32, pause: Span) {
        let call = &self.telephony[id];
        let job = self.faxes.get(call.job());
        let here = job.direction == Direction::Outgoing
            || call.confirmed < job.pages_received
            || job.whole_at.contains(&call.server);
        if matches!(call.kind, Kind::HandOver(_)) && !here {
            self.telephony[id].stage = Stage::Starving;
            return self.relay_goes_on(job.id);
        }
        self.page_goes(id, pause);
    }

    pub(super) fn page_goes(&mut self, id: u32, pause: Span) {
        let call = &self.telephony[id];
        let (span, fails) = call.sending(call.times.page(self.page_size(call)));
        self.telephony[id].stage = if fails { Stage::Failing } else { Stage::Paging };
        self.next_step(id, pause + span);
    }

    /// A page has come to the receiver.
    pub(super) fn page_across(&mut self, id: u32) {
        let call = &self.telephony[id];
        let (job, server) = (call.job(), call.server);
        match call.kind {
            Kind::Outgoing => {
                if call.confirmed + 1 == self.faxes.get(job).page_count() {
                    self.delivered(job);
                }
                self.confirm(id);
            }
            Kind::Incoming => {
                let last = call.confirmed + 1 == self.faxes.get(job).page_count();
                self.telephony[id].is_repeat =
                    last && call.had == 0 && self.faxes.get(job).has_result;
                self.hold(id);
                let octets = self.page_size(&self.telephony[id]);
                self.befalls(server, station::Event::PageReceived { job, octets, last });
            }
            Kind::HandOver(_) => {
                self.hold(id);
                self.page_tries_again(id);
            }
            Kind::Control(_) | Kind::Heartbeat => unreachable!("a short message has no pages"),
        }
    }

    /// The receiver confirms the page: the next one follows, or the end of the call.
    pub(super) fn confirm(&mut self, id: u32) {
        self.stop_holding(id);
        let call = &mut self.telephony[id];
        call.confirmed += 1;
        let (confirmation, disconnect) = (call.times.confirmation(), call.times.disconnect());
        let (kind, server, page, job) = (call.kind, call.server, call.confirmed, call.job());
        let this = self.faxes.get_mut(job);
        let last = page == this.page_count();
        match kind {
            Kind::Incoming => {
                this.pages_received += 1;
                self.tell_of(job, TraceEvent::Confirmed { server, job, page });
            }
            Kind::Outgoing => self.tell_of(job, TraceEvent::Confirmed { server, job, page }),
            Kind::HandOver(_) => self.relayed_page(server, job, page),
            Kind::Control(_) | Kind::Heartbeat => {}
        }
        if !last {
            return self.page_begins(id, confirmation);
        }
        if kind == Kind::Incoming {
            self.accepted(server, job);
        }
        self.telephony[id].stage = Stage::Closing { confirmed_at: self.now + confirmation };
        self.next_step(id, confirmation + disconnect);
    }
}

/// The call ends, and the client is told.
impl<O: Observer> Simulation<'_, O> {
    /// The document is where it was to go.
    pub(super) fn delivered(&mut self, id: JobId) {
        let now = self.now;
        let job = self.faxes.get_mut(id);
        job.deliveries += 1;
        let (counted, direction, again) = (job.counted, job.direction, job.deliveries > 1);
        let span = now.since(job.arrived);
        if again {
            self.doubled(id, false);
        } else {
            self.tell(counted, TraceEvent::Delivered(direction, span));
            self.settle(id, Outcome::Delivered);
        }
    }

    pub(super) fn end_call(&mut self, id: u32, end: CallEnd) {
        let call = self.close_call(id);
        let Call { kind, server, far, .. } = call;
        match (kind, call.about(), far) {
            (Kind::Outgoing, Some(job), _) => {
                self.call_over(&call, end);
                self.forget_call(id, job);
                self.attribute_call(&call, end);
                if end == CallEnd::Complete {
                    self.call_complete(server, job);
                } else {
                    let pauses = &self.scenario.servers[server.index()].pauses;
                    let this = self.faxes.get_mut(job);
                    this.pause = pauses.after(end, this.dials);
                    this.sent = Some((server, call.pages_through(self.now, this.page_count())));
                    self.tell_of(job, TraceEvent::CallBroken { server, job, end });
                }
                self.give(server, Input::CallEnded { job, end });
            }
            (Kind::Incoming, Some(job), _) => {
                self.call_over(&call, end);
                if call.is_repeat && end == CallEnd::Complete {
                    // No T.30 call names its document: to the reader this is another one.
                    self.doubled(job, false);
                }
                self.incoming_call_ended(id, &call, end);
            }
            (Kind::HandOver(_), Some(job), _) => {
                self.hand_over_call_ended(id, job, end == CallEnd::Complete);
            }
            (Kind::Control(message), _, Far::Server(to, _)) if end == CallEnd::Complete => {
                self.received(Node::Server(server), Node::Server(to), message);
            }
            (Kind::Heartbeat, _, Far::Server(to, _)) => self.heartbeat_call_ended(server, to, end),
            _ => {}
        }
    }

    pub(super) fn call_complete(&mut self, server: ServerId, job: JobId) {
        let job = self.faxes.get(job);
        let (direction, pages) = (job.direction, job.page_count());
        self.tell(job.counted, TraceEvent::CallComplete { server, direction, pages });
    }

    /// The result of a sending (**m**) has reached the terminal. Where it goes by the job's
    /// identity, it takes the same result once, whoever tells it.
    pub(super) fn reported(&mut self, id: JobId, result: CallResult) {
        let once = self.clients_know_jobs();
        let job = self.faxes.get_mut(id);
        if once && job.reports.contains(&result) {
            return;
        }
        job.reports.push(result);
        let (counted, again) = (job.counted, job.reports.len() > 1);
        if again {
            self.doubled(id, true);
        } else {
            self.has_result(id);
            if result == CallResult::Unknown {
                self.tell(counted, TraceEvent::GivenUp(id));
            }
        }
        if result != CallResult::Sent {
            self.fails_by(id, end_of(result));
            self.settle(id, Outcome::Abandoned);
        }
        let sender = self.faxes.get(id).sender;
        self.circulates(id, sender, result == CallResult::Sent);
        self.client_lets_go(id);
        if self.assumes.result_ends_upload {
            self.abort_upload(id);
        }
    }

    /// The client knows how its job ended, or that its document has come.
    pub(super) fn has_result(&mut self, id: JobId) {
        let now = self.now;
        let job = self.faxes.get_mut(id);
        if std::mem::replace(&mut job.has_result, true) {
            return;
        }
        let (counted, direction, span) = (job.counted, job.direction, now.since(job.arrived));
        self.tell(counted, TraceEvent::Result(direction, span));
    }
}
