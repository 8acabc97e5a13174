//! Carries out the deeds of a station. What takes time waits for an action.

use super::{
    Call, Client, Diagnosis, Journey, Mail, NUMBER, Parcel, Stage, Transfer, TransferKey, World,
    size,
};
use smallvec::SmallVec;

use crate::ids::{JobId, ServerId};
use crate::protocol::{
    CallEnd, HandoverId, HandoverPurpose, Input, Medium, Message, Node, Output, Request, Timer,
};
use crate::station::{self, Event, StationEffect};

/// The hand-over that a document's header names.
const fn hand_over(message: &Message) -> Option<(JobId, HandoverId, HandoverPurpose)> {
    match message {
        Message::Image { job, header, .. } | Message::CodedData { job, header, .. } => {
            Some((*job, header.round, header.purpose))
        }
        _ => None,
    }
}

impl World {
    /// Gives an output to its station.
    pub(super) fn perform(&mut self, server: ServerId, mut output: Output) {
        self.is_decided(&output);
        if let Output::Dial { job, to } = &mut output {
            self.has_what_it_calls_for(server, *job);
            *to = NUMBER;
        }
        self.befalls(server, Event::Output(&output));
        if let Output::Discard(job) = output {
            self.break_unsent(server, job);
        }
    }

    pub(super) fn does(&mut self, server: ServerId, deed: StationEffect) {
        match deed {
            StationEffect::QueueInput(server, input) => self.give(server, input),
            StationEffect::QueueInputFirst(input) => {
                let is_news =
                    |it: &Input| matches!(it, Input::Unheard(_) | Input::Elapsed(Timer::Redial(_)));
                let first = self.todo.iter().take_while(|(_, it)| is_news(it));
                self.todo.insert(first.count(), (server, input));
            }
            StationEffect::Record(output) => self.note(server, output),
            StationEffect::Send { to: Node::Server(to), message, medium: way } => {
                self.send_to_server(server, to, message, way);
            }
            StationEffect::Send { to, message, .. } => {
                if let (Message::Image { job, .. }, true) = (message, message.is_document())
                    && self.pages(server, job) != self.job(job).pages
                {
                    self.flaw = Some("a server sends a client a fax that it does not have");
                }
                let parcel = Parcel::Message(message);
                self.post(Mail { from: Node::Server(server), to, parcel });
            }
            StationEffect::Abort { job, to } => {
                self.break_transfers(|tie, _| tie.from == server && tie.to == to && tie.job == job);
                // The receiver may have stopped. Then the sender gives up before it learns that.
                self.transfers.retain(|t| (t.tie.from, t.tie.to, t.tie.job) != (server, to, job));
                self.hand_over_broke(server, job);
            }
            StationEffect::Accept(job) => self.accept(server, job),
            StationEffect::Refuse(job) => {
                if let Some(client) = self.job_mut(job).client()
                    && *client == Client::Sent(server)
                {
                    *client = Client::Waits;
                }
            }
            StationEffect::ArmTimer(timer, _) => self.befalls(server, Event::TimerArmed(timer, ())),
            StationEffect::Diagnose(station::DiagnosisRequest { parts, subject, reserve }) => {
                let reserve = reserve.map(|room| room.get() as u32);
                self.site_mut(server).diagnoses.push(Diagnosis { parts, subject, reserve });
            }
            StationEffect::Encode(job) => _ = self.site_mut(server).coding.insert(job),
            StationEffect::Reserved { .. } => {
                if self.site(server).station.volatile.promises.lines() > self.idle_lines(server) {
                    self.flaw = Some("more lines are reserved than are idle");
                }
            }
            StationEffect::SpaceFreed => self.room_is_free(server),
            StationEffect::Answer(job) => self.answer(server, job),
            StationEffect::Confirm { job, is_safe: true } => self.confirm(server, job),
            StationEffect::Confirm { .. } => {
                self.flaw = Some("a server confirms a page that is not stored anywhere");
            }
            StationEffect::PlaceCall(job, _) => {
                self.dials.call(job, server);
                self.site_mut(server).calls.insert(job, false);
            }
            StationEffect::NotDialled { .. } => {
                self.site_mut(server).station.clear_line_wait(NUMBER)
            }
            StationEffect::LineFreed => self.line_is_idle(server),
            StationEffect::HangUp(job) => self.hang_up(server, job, CallEnd::Broken),
            StationEffect::DropAllCalls(end) => {
                self.job_ids().for_each(|job| self.hang_up(server, job, end));
                self.befalls(server, Event::AllCallsDropped(end));
            }
            // What can happen next is read off the books.
            StationEffect::CancelTimer(())
            | StationEffect::UsageChanged(_)
            | StationEffect::Released { .. }
            | StationEffect::Deleted(_)
            | StationEffect::PartialDeleted(_)
            | StationEffect::Lost(_)
            | StationEffect::SharedStoreFull
            | StationEffect::PageStored(..)
            | StationEffect::RelayPage(..)
            | StationEffect::HoldCaller(_)
            | StationEffect::QueuedForDestination(_)
            | StationEffect::Postpone(_)
            | StationEffect::DestinationFreed(_)
            | StationEffect::DialNext(..) => {}
        }
    }

    fn note(&mut self, server: ServerId, output: Output) {
        match output {
            Output::Expired(job) => {
                let job = self.job_mut(job);
                job.given_up = true;
                if let Some(client) = job.client() {
                    *client = Client::Done;
                }
            }
            Output::InDoubt(job) => self.job_mut(job).in_doubt = true,
            Output::TakenOver(job) => self.job_mut(job).taken_over = true,
            Output::Reach { peer, way: None } => self.taken_for_dead(server, peer),
            _ => {}
        }
    }

    /// A server takes a peer for dead. That is wrong if the peer runs and the server could call it.
    /// A server that can't call knows only that the peer is silent.
    fn taken_for_dead(&mut self, by: ServerId, peer: ServerId) {
        let can_call = self.site(by).can_call() && self.free_lines(by) > 0;
        if can_call && self.is_responsive(peer) {
            self.flaw = Some("a live server is declared dead");
        }
    }

    fn send_to_server(&mut self, from: ServerId, to: ServerId, message: Message, way: Medium) {
        if let Some((job, round, purpose)) = hand_over(&message) {
            if !self.site(from).station.storage.has(job) && self.job(job).call_at(from).is_none() {
                self.flaw = Some("a server hands over a fax that it does not have");
            }
            let in_call = way == Medium::Pstn && self.seize_both(from, to, job);
            let broken = !self.site(to).is_up();
            let tie = TransferKey { from, to, job, round, purpose };
            if self.transfer(tie).is_some() {
                self.flaw = Some("a handover is started twice");
                return;
            }
            // There is one way for a document between two servers.
            let is_former =
                |other: &TransferKey| (other.from, other.to, other.job) == (from, to, job);
            let former = self.transfers.iter().map(|t| t.tie).filter(is_former);
            for tie in former.collect::<SmallVec<[TransferKey; 2]>>() {
                self.end_transfer(tie, false);
            }
            self.transfers.push(Transfer { tie, message, in_call, begun: false, broken, pages: 0 });
        } else if matches!((message, way), (Message::Heartbeat { .. }, Medium::Pstn)) {
            self.site_mut(from).probes.insert(to);
        } else {
            let parcel = Parcel::Message(message);
            self.post(Mail { from: Node::Server(from), to: Node::Server(to), parcel });
        }
    }

    /// Whether a call between servers gets a line on both sides. A line that the receiver has
    /// reserved for the call is used up.
    fn seize_both(&mut self, from: ServerId, to: ServerId, job: JobId) -> bool {
        let can_call = |id| self.site(id).can_call() && !self.is_paused(id);
        if !can_call(from) || !can_call(to) || self.free_lines(from) == 0 {
            return false;
        }
        if self.site(to).station.volatile.promises.get(from, job).to_be_called {
            self.befalls(to, Event::PeerCallAnswered(from, job));
        }
        self.free_lines(to) > 0
    }

    /// Whoever calls has the document, and is not calling with it.
    pub(super) fn has_what_it_calls_for(&mut self, server: ServerId, job: JobId) {
        if self.pages(server, job) != self.job(job).pages {
            self.flaw = Some("a server dials for a fax that it does not have");
        }
        if self.site(server).calls.contains_key(&job) {
            self.flaw = Some("a server makes two simultaneous calls for one fax");
        }
    }

    /// The call begins. The facsimile sends the last page again if it did not get the confirmation,
    /// so that only confirmed pages are kept.
    fn answer(&mut self, server: ServerId, job: JobId) {
        if let Journey::Incoming { confirmed, call: Some(call), .. } =
            &mut self.job_mut(job).journey
            && *call == (Call { server, stage: Stage::Ringing })
        {
            call.stage = Stage::Paging;
            let confirmed = *confirmed;
            // A whole document has been taken over here, and stays.
            if self.pages(server, job) < self.job(job).pages {
                self.befalls(server, Event::Truncated(job, size(confirmed)));
            }
        }
    }

    /// A received fax is complete once its last page is confirmed (T.30, MCF after EOP), however its call ends.
    fn hang_up(&mut self, server: ServerId, job: JobId, end: CallEnd) {
        match self.job(job).call_at(server) {
            Some(Stage::Closing) => self.incoming_call_ends(job, CallEnd::Complete),
            Some(_) => self.incoming_call_ends(job, CallEnd::Broken),
            None => self.dialled_call_ends(server, job, end),
        }
    }

    /// Confirms the page that was held. With the last one the servers have accepted the document.
    fn confirm(&mut self, server: ServerId, id: JobId) {
        let job = self.job_mut(id);
        if let Journey::Incoming { confirmed, call: Some(call), .. } = &mut job.journey {
            *confirmed += 1;
            let all = *confirmed == job.pages;
            call.stage = if all { Stage::Closing } else { Stage::Paging };
            job.accepted |= all;
            if all {
                self.counts_missing_copy(server, id);
            }
        }
    }

    /// If the protocol may accept a job with one copy, the other counts as lost. An unaccepted upload on a stopped peer
    /// is no copy: the peer discards it when it restarts.
    fn counts_missing_copy(&mut self, server: ServerId, id: JobId) {
        if !self.rules.assumptions().accepts_one_copy {
            return;
        }
        let mirror = self.site(server).logic().counts_on(id);
        let is_copy = |&holder: &ServerId| Some(holder) == mirror || self.site(holder).is_up();
        if (self.holders(id).filter(is_copy).count() as u32) < self.copies() {
            let job = self.job_mut(id);
            (job.copies_lost, job.made_good) = (job.copies_lost.max(1), false);
        }
    }

    fn accept(&mut self, server: ServerId, id: JobId) {
        let job = self.job_mut(id);
        match job.client() {
            Some(client) if *client == Client::Sent(server) => {
                *client = Client::Done;
                job.accepted = true;
                self.counts_missing_copy(server, id);
            }
            // The terminal already knows the outcome.
            Some(Client::Done) => {}
            _ => self.flaw = Some("a server accepts a fax that no client is submitting"),
        }
    }

    /// A document is deleted. A transfer that has begun goes on: a file that is being read
    /// stays until it is closed (POSIX, `unlink`). One that has not, or that still waits for pages, breaks off.
    fn break_unsent(&mut self, server: ServerId, job: JobId) {
        let pages = self.job(job).pages;
        let is_unsent = |t: &&Transfer| {
            (t.tie.from, t.tie.job) == (server, job) && t.pages < pages && !t.broken
        };
        let unsent: Vec<TransferKey> =
            self.transfers.iter().filter(is_unsent).map(|t| t.tie).collect();
        for tie in unsent {
            self.end_transfer(tie, false);
        }
    }
}

impl Transfer {
    /// Whether it is coded data.
    pub(super) const fn is_coded(&self) -> bool {
        matches!(self.message, Message::CodedData { .. })
    }

    /// Whether relayed pages go this way.
    pub(super) fn carries_relayed_pages(&self) -> bool {
        let keeps = matches!(self.message, Message::Image { request: Request::Keep(_), .. });
        keeps && self.tie.purpose != HandoverPurpose::Mirror
    }
}
