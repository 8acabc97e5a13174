//! Lets one action happen: changes the world outside the servers, and gives them the inputs that
//! follow. Failures and repairs are in `faults`.

use super::{
    Action, Call, Client, Diagnosis, Job, Journey, Mail, NUMBER, Parcel, Stage, State, TransferKey,
    World, size,
};

use crate::ids::{FacsimileId, JobId, ServerId};
use crate::protocol::{CallEnd, Header, Input, Message, Node, Part, Request, Timer};
use crate::station::{self, Event, ResourceReadings};
use crate::units::Octets;

impl World {
    pub(super) fn happen(&mut self, action: Action) {
        match action {
            Action::Submit(job, to) => self.submit(job, to),
            Action::Arrive(job) => self.arrive(job),
            Action::Call(job) => self.facsimile_calls(job),
            Action::Page(job) => self.page_comes(job),
            Action::End(job) => self.incoming_call_ends(job, CallEnd::Complete),
            Action::Hang(job) => {
                self.budget.losses -= 1;
                self.incoming_call_ends(job, CallEnd::Broken);
            }
            Action::GiveUp(job) => {
                self.budget.losses -= 1;
                if let Journey::Incoming { given_up, .. } = &mut self.job_mut(job).journey {
                    *given_up = true;
                }
            }
            Action::Read(job, from) => {
                let request = Mail::request(self.job(job).terminal, from, job);
                self.post(request);
            }
            Action::Deliver(mail) => {
                self.take(&mail);
                self.deliver(mail);
            }
            Action::Lose(mail) => {
                self.budget.losses -= 1;
                self.take(&mail);
            }
            Action::Double(mail) => {
                self.budget.doubles -= 1;
                self.post(mail);
            }
            Action::Begin(tie) => self.begin(tie),
            Action::Pass(tie) => self.pass(tie),
            Action::Carry(tie) => self.carry(tie),
            Action::Break(tie) => {
                self.budget.losses -= 1;
                self.end_transfer(tie, false);
            }
            Action::LearnBroken(tie) => self.end_transfer(tie, false),
            Action::Diagnose(server, diagnosis) => self.diagnosis_done(server, &diagnosis, 0),
            Action::KeepLines(server, diagnosis) => {
                self.diagnosis_done(server, &diagnosis, self.lines);
            }
            Action::Code(server, job) => self.image_is_coded(server, job),
            Action::Dial(server, job) => {
                self.has_what_it_calls_for(server, job);
                self.befalls(server, Event::DestinationAvailable(NUMBER));
            }
            Action::Confirm(server, job) => {
                self.site_mut(server).calls.insert(job, true);
                if let Journey::Outgoing { deliveries, .. } = &mut self.job_mut(job).journey {
                    *deliveries += 1;
                }
            }
            Action::CallEnds(server, job, end) => {
                if end != CallEnd::Complete {
                    self.budget.losses -= 1;
                }
                self.dialled_call_ends(server, job, end);
            }
            Action::Probe(server, peer) => self.probe_ends(server, peer),
            Action::Elapse(server, timer) => {
                if let Timer::Redial(job) = timer {
                    self.dials.is_due(job);
                }
                self.befalls(server, Event::TimerElapsed(timer));
            }
            Action::Stop(server) => {
                self.budget.stops -= 1;
                self.stop(server, State::Down);
            }
            // It is about the next action.
            Action::StopWithin(..) => {}
            Action::Restart(server) => self.restart(server),
            Action::Die(server) => {
                self.budget.deaths -= 1;
                self.die(server);
            }
            Action::Fail(server, part) => self.fail(server, part),
            Action::Repair(server, part) => self.repair(server, part),
            Action::Congest(server, congested) => {
                if congested {
                    self.budget.failures -= 1;
                }
                self.site_mut(server).congested = congested;
                self.give(server, Input::Congestion(congested));
            }
            Action::Drain(server, draining) => {
                if draining {
                    self.budget.failures -= 1;
                }
                self.site_mut(server).draining = draining;
                self.give(server, Input::Drain(draining));
            }
        }
    }

    fn image_is_coded(&mut self, server: ServerId, job: JobId) {
        self.site_mut(server).coding.remove(&job);
        if let Job { journey: Journey::Outgoing { .. }, pages, .. } = *self.job(job) {
            self.befalls(server, Event::ImageReplaced(job, size(pages)));
        }
        self.befalls(server, Event::Encoded(job));
    }

    fn submit(&mut self, id: JobId, to: ServerId) {
        self.is_offered_anew(id);
        if let Some(client) = self.job_mut(id).client() {
            *client = Client::Sends(to);
        }
    }

    /// Copies that were lost before don't count for a resubmitted document, unless a server may still rely on them.
    fn is_offered_anew(&mut self, id: JobId) {
        if self.job(id).copies_lost > 0 && self.holders(id).next().is_none() {
            self.job_mut(id).copies_lost = 0;
        }
    }

    fn arrive(&mut self, id: JobId) {
        if let Some(Client::Sends(to)) = self.job(id).sender()
            && self.stops_before_input(to)
        {
            return;
        }
        let at_once = self.rules.assumptions().accepts_at_once;
        let job = self.job_mut(id);
        let (terminal, handling) = (job.terminal, job.handling);
        let request = match job.journey {
            Journey::Outgoing { .. } => Request::Send(FacsimileId(0)),
            Journey::Incoming { .. } => Request::Keep(terminal),
        };
        let Some(Client::Sends(to)) = job.sender() else { return };
        job.accepted |= at_once;
        if let Some(client) = job.client() {
            *client = if at_once { Client::Done } else { Client::Sent(to) };
        }
        self.dials.reset(id, to);
        let octets = self.room_needed(to, id, false);
        self.befalls(to, Event::ChunkReceived((id, None), octets));
        self.befalls(to, Event::TransferComplete { document: (id, None), is_encoded: false });
        if at_once {
            self.terminal_looks(id, to);
        }
        let header = Header { handling, ..Header::of_client(terminal) };
        let message = Message::Image { job: id, request, header };
        self.give(to, Input::Received { from: Node::Terminal(terminal), message });
    }

    /// A redial brings only the pages that were not confirmed, or are no longer stored.
    fn facsimile_calls(&mut self, id: JobId) {
        self.is_offered_anew(id);
        let (server, terminal) = (self.job(id).home(), self.job(id).terminal);
        let kept = self.pages(server, id);
        if let Journey::Incoming { confirmed, call, .. } = &mut self.job_mut(id).journey {
            *confirmed = kept.min(*confirmed);
            *call = Some(Call { server, stage: Stage::Ringing });
        }
        self.give(server, Input::Ringing { job: id, terminal });
    }

    fn page_comes(&mut self, id: JobId) {
        let pages = self.job(id).pages;
        if let Journey::Incoming { confirmed, call: Some(call), .. } = &mut self.job_mut(id).journey
        {
            call.stage = Stage::Holding;
            let (server, last) = (call.server, *confirmed + 1 == pages);
            self.befalls(server, Event::PageReceived { job: id, octets: size(1), last });
        }
    }

    pub(super) fn incoming_call_ends(&mut self, job: JobId, end: CallEnd) {
        if let Some(Call { server, .. }) = self.job_mut(job).call().and_then(Option::take) {
            self.befalls(server, Event::InboundCallEnded(job));
            if end == CallEnd::Complete {
                self.terminal_looks(job, server);
            }
            self.give(server, Input::CallEnded { job, end });
            self.line_is_idle(server);
        }
    }

    /// A document for a terminal is complete. Where no server tells the terminal, it looks by
    /// itself.
    fn terminal_looks(&mut self, job: JobId, server: ServerId) {
        if self.rules.assumptions().clients_look
            && let Journey::Incoming { told, .. } = &mut self.job_mut(job).journey
        {
            told.insert(server);
        }
    }

    pub(super) fn dialled_call_ends(&mut self, server: ServerId, job: JobId, end: CallEnd) {
        if let Some(confirmed) = self.site_mut(server).calls.remove(&job) {
            let end = if confirmed { CallEnd::Complete } else { end };
            self.befalls(server, Event::OutboundCallEnded(NUMBER));
            self.give(server, Input::CallEnded { job, end });
            self.line_is_idle(server);
        }
    }

    pub(super) fn line_is_idle(&mut self, server: ServerId) {
        if self.site(server).can_call() && !self.is_paused(server) && self.free_lines(server) > 0 {
            self.give(server, Input::Usable(Part::Line));
        }
    }

    /// Room in the store is for the pages that wait at its servers, too.
    pub(super) fn room_is_free(&mut self, at: ServerId) {
        for server in (0..self.sites.len()).map(ServerId::from) {
            if server == at || self.is_queue(at) && self.site(server).station.has_pending_page() {
                self.befalls(server, Event::SpaceAvailable);
            }
        }
    }

    /// Sends a message, unless its receiver is a server that is not up: the sessions with a server
    /// break when it stops, and are connected anew when it is back.
    pub(super) fn post(&mut self, mail: Mail) {
        if let Node::Server(to) = mail.to
            && !self.site(to).is_up()
        {
            return;
        }
        let at = self.mail.partition_point(|other| *other < mail);
        self.mail.insert(at, mail);
    }

    fn take(&mut self, mail: &Mail) {
        if let Ok(at) = self.mail.binary_search(mail) {
            self.mail.remove(at);
        }
    }

    fn deliver(&mut self, mail: Mail) {
        match (mail.from, mail.to, mail.parcel) {
            (from, Node::Server(to), Parcel::Message(message)) => {
                self.give(to, Input::Received { from, message });
            }
            (_, Node::Server(to), Parcel::Told(job)) => self.give(to, Input::Told(job)),
            (_, Node::Server(to), Parcel::Shown(job)) => self.give(to, Input::Shown(job)),
            (Node::Server(from), to, Parcel::Message(message)) => {
                let Some(job) = message.job() else { return };
                self.terminal_takes(from, job, message);
                let answer = |parcel| Mail { from: to, to: mail.from, parcel };
                // A terminal that has its image says so to a server that does not know.
                if matches!(self.job(job).journey, Journey::Incoming { shown: true, .. }) {
                    self.post(answer(Parcel::Shown(job)));
                } else if !message.is_document() {
                    self.post(answer(Parcel::Told(job)));
                }
            }
            _ => {}
        }
    }

    fn terminal_takes(&mut self, server: ServerId, job: JobId, message: Message) {
        let queue = self.queue();
        let job = self.job_mut(job);
        // Where there is a queue, the terminal asks its own server, whichever server has told it.
        let asked = if queue.is_some() { job.home() } else { server };
        match (&mut job.journey, message) {
            (Journey::Outgoing { client, reports, .. }, Message::Result { result, .. }) => {
                reports.insert((server, result));
                *client = Client::Done;
            }
            (Journey::Incoming { told, .. }, Message::ImageReceived(_)) => {
                told.insert(asked);
            }
            (Journey::Incoming { shown, .. }, Message::Image { .. }) => *shown = true,
            _ => {}
        }
    }

    fn begin(&mut self, tie: TransferKey) {
        let pages = self.transfer(tie).map_or(0, |t| self.across(t));
        self.pages_come(tie, pages);
        if let Some(transfer) = self.transfers.iter_mut().find(|t| t.tie == tie) {
            transfer.begun = true;
        }
        self.give(tie.to, tie.start_input());
    }

    /// The receiver has so many pages, which first use up the room that is set aside for them.
    fn pages_come(&mut self, tie: TransferKey, pages: u32) {
        let TransferKey { from, to, job, .. } = tie;
        let octets = self.transfer(tie).map_or(Octets::ZERO, |t| self.missing(t, pages));
        if let Some(transfer) = self.transfers.iter_mut().find(|t| t.tie == tie) {
            transfer.pages = pages;
        }
        self.befalls(to, Event::ChunkReceived((job, Some(from)), octets));
    }

    /// The receiver gets the page that waits at the sender.
    fn pass(&mut self, tie: TransferKey) {
        let TransferKey { from, job, .. } = tie;
        let Some(pages) = self.transfer(tie).map(|t| self.across(t) + 1) else { return };
        self.pages_come(tie, pages);
        self.befalls(from, Event::RelayStarted(job));
        self.befalls(from, Event::RelayComplete(job));
        if pages == self.job(job).pages {
            self.carry(tie);
        }
    }

    fn carry(&mut self, tie: TransferKey) {
        let TransferKey { from, to, job, .. } = tie;
        if self.stops_before_input(to) {
            return;
        }
        let pages = self.job(job).pages;
        let transfer = self.transfer(tie).map(|t| (t.message, t.is_coded()));
        let Some((message, is_coded)) = transfer else { return };
        self.pages_come(tie, pages);
        self.befalls(
            to,
            Event::TransferComplete { document: (job, Some(from)), is_encoded: is_coded },
        );
        self.dials.reset(job, to);
        let ledger = self.job_mut(job);
        ledger.made_good = ledger.copies_lost > 0;
        self.end_transfer(tie, true);
        self.give(to, Input::Received { from: Node::Server(from), message });
    }

    /// Ends a transfer. It is `whole` if the document has arrived completely.
    pub(super) fn end_transfer(&mut self, tie: TransferKey, whole: bool) {
        let Some(at) = self.transfers.iter().position(|t| t.tie == tie) else { return };
        let transfer = self.transfers.remove(at);
        let TransferKey { from, to, job, .. } = tie;
        let begun = transfer.begun && !transfer.broken;
        for (server, input) in tie.end_inputs(begun, whole) {
            self.give(server, input);
        }
        if begun && !whole {
            self.befalls(to, Event::TransferAborted((job, Some(from))));
        }
        if !whole {
            self.hand_over_broke(from, job);
        }
        if transfer.in_call {
            self.line_is_idle(from);
            self.line_is_idle(to);
        }
    }

    /// The sender's station hears of that, if its sessions tell.
    pub(super) fn hand_over_broke(&mut self, from: ServerId, job: JobId) {
        if self.rules.assumptions().sessions_tell {
            self.befalls(from, Event::HandoverAborted(job));
        }
    }

    /// Breaks off the transfers for which `such` is true.
    pub(super) fn break_transfers(&mut self, such: impl Fn(&TransferKey, bool) -> bool) {
        let those = self.transfers.iter().filter(|t| !t.broken && such(&t.tie, t.in_call));
        for tie in those.map(|t| t.tie).collect::<Vec<_>>() {
            self.end_transfer(tie, false);
        }
    }

    /// A diagnosis is done; so many lines the server keeps for its own clients.
    fn diagnosis_done(&mut self, id: ServerId, diagnosis: &Diagnosis, own_lines: u32) {
        let &Diagnosis { parts, subject, reserve } = diagnosis;
        let site = self.site_mut(id);
        if let Some(at) = site.diagnoses.iter().position(|other| other == diagnosis) {
            site.diagnoses.remove(at);
        }
        let (imaging_is_sound, lines_in_service) = (site.imaging_works, self.lines);
        let diagnosis = station::DiagnosisRequest { parts, subject, reserve: reserve.map(size) };
        let withheld = if self.is_queue(id) { self.set_aside_in_store() } else { Octets::ZERO };
        let readings = ResourceReadings {
            imaging_is_healthy: imaging_is_sound,
            lines_in_service,
            client_only_lines: own_lines,
            withheld_space: withheld,
        };
        self.befalls(id, Event::Diagnosed(diagnosis, readings));
    }

    /// Ends a call that was made to see whether a peer runs. A peer that runs without a free line
    /// is busy, and may have one the next time. A call takes longer than any message: what a
    /// stopped peer has sent has arrived before, or never will.
    fn probe_ends(&mut self, id: ServerId, peer: ServerId) {
        self.site_mut(id).probes.remove(&peer);
        let end = if !self.site(id).station.unit_works || self.free_lines(id) == 0 {
            CallEnd::NotDialled
        } else if !self.site(peer).is_up() {
            self.mail.retain(|mail| mail.from != Node::Server(peer));
            CallEnd::Broken
        } else if self.is_paused(peer) {
            CallEnd::Broken
        } else if !self.site(peer).station.unit_works || self.free_lines(peer) == 0 {
            CallEnd::Busy
        } else {
            CallEnd::Complete
        };
        self.give(id, Input::PeerCalled { peer, end });
    }
}
