//! Documents on their way from one server to another: to a helper, to a mirror, over the LANs or in
//! a call. Several of one job may be under way at once, one at most for each pair of servers. It
//! must never know why a server sends one.

use crate::ids::{JobId, ServerId};
use crate::protocol::{HandoverPurpose, Input, Medium, Message, Node, Output, Request};
use crate::simulation::Simulation;
use crate::simulation::faxes::jobs::{Direction, HandOver};
use crate::simulation::lans::messages::CONTROL;
use crate::simulation::lans::sessions::{Load, Transfer};
use crate::simulation::observer::{Observer, Takeover, TraceEvent};
use crate::station::Event;
use crate::units::Octets;

impl<O: Observer> Simulation<'_, O> {
    /// A document goes to a peer: what the server holds whole as it is, what it is still receiving
    /// as far as it has come.
    pub(crate) fn hand_over(
        &mut self,
        from: ServerId,
        to: ServerId,
        id: JobId,
        message: Message,
        way: Medium,
    ) {
        let tells = self.sessions_tell();
        self.break_hand_overs(id, |other| !tells || other.from == from && other.to == to);
        let there = !tells || self.can_hand_over(from, to, id);
        let call = match way {
            Medium::Pstn if there => self.hand_over_call(from, to, id, message),
            _ => None,
        };
        if let Some(part) = call.and_then(|_| self.failed_link(from, to)) {
            // It takes two lines because the LAN is down.
            self.faxes.get_mut(id).attribution.met = Some(part);
        }
        self.hand_over_begins(id, HandOver { from, to, message, call, arriving: false });
        if self.is_queue(from) {
            self.is_fetched(id);
        }
        if !there {
            self.break_hand_overs(id, |other| other.from == from && other.to == to);
        } else if call.is_none() {
            let (octets, load) = self.first_load(from, id, message);
            self.submit_image(Node::Server(from), to, id, octets, load);
        }
    }

    /// Whether the sender holds the whole document, or a call brings it just now, and it is not
    /// larger than all of the receiver's storage.
    fn can_hand_over(&self, from: ServerId, to: ServerId, id: JobId) -> bool {
        let job = self.faxes.get(id);
        let comes = |call: u32| self.telephony[call].server == from;
        let is_there = job.whole_at.contains(&from)
            || job.direction == Direction::Incoming && job.call.is_some_and(comes);
        let octets = self.stored_size(from, id);
        is_there && octets <= self.storage(to).capacity()
    }

    fn hand_over_begins(&mut self, id: JobId, hand_over: HandOver) {
        self.faxes.begins_to_move(id, hand_over);
        let job = self.faxes.get(id);
        let HandOver { from: asker, to: helper, call, .. } = hand_over;
        let way = if call.is_some() { Medium::Pstn } else { Medium::Lan };
        if hand_over.header().purpose != HandoverPurpose::Mirror
            && let (counted, flow, Some((_, cause))) = (job.counted, job.flow, job.asked)
        {
            let takeover = Takeover { job: id, flow, asker, helper, cause, way };
            self.tell(counted, TraceEvent::Takeover(takeover));
        }
    }

    /// What is put into the session at first.
    fn first_load(&self, from: ServerId, id: JobId, message: Message) -> (Octets, Load) {
        let job = self.faxes.get(id);
        let documents = &self.scenario.documents;
        let stored = self.stored_size(from, id);
        let is_internal = job.direction == Direction::Internal;
        match message {
            _ if self.sessions_tell() && job.whole_at.contains(&from) || is_internal => {
                (stored, Load::Document(message))
            }
            Message::CodedData { .. } => (job.coded_size(documents), Load::Document(message)),
            Message::Image { request: Request::Send(_), .. } => {
                (job.raw_size(documents), Load::Document(message))
            }
            _ => {
                let last = job.pages_received == job.page_count();
                // A document of which nothing is stored yet still sends its header ahead.
                (stored.max(CONTROL), Load::Pages { message, first: true, last })
            }
        }
    }

    /// A page that was not stored follows the others.
    pub(crate) fn relay_over_lan(&mut self, hand_over: &HandOver, id: JobId, octets: Octets) {
        let &HandOver { from, to, message, .. } = hand_over;
        let job = self.faxes.get(id);
        let last = job.pages_received + 1 == job.page_count();
        let load = Load::Pages { message, first: false, last };
        self.submit(Node::Server(from), Node::Server(to), octets, load);
    }

    /// A document of a peer's begins to come.
    pub(crate) fn begins_to_come(&mut self, from: ServerId, to: ServerId, id: JobId) {
        let hand_overs = self.faxes.get_mut(id).hand_overs_mut();
        let Some(hand_over) = hand_overs.iter_mut().find(|way| way.from == from && way.to == to)
        else {
            return;
        };
        hand_over.arriving = true;
        let begins = hand_over.tie(id).start_input();
        self.tell_of_session([(to, begins)]);
    }

    /// Whether this is the queue from which all servers work.
    pub(crate) fn is_queue(&self, server: ServerId) -> bool {
        server.index() >= self.scenario.servers.len()
    }

    /// A document has arrived whole.
    pub(crate) fn arrived_whole(
        &mut self,
        from: ServerId,
        to: ServerId,
        id: JobId,
        is_coded: bool,
    ) {
        self.whole_copy_at(to, id);
        self.befalls(
            to,
            Event::TransferComplete { document: (id, Some(from)), is_encoded: is_coded },
        );
        let job = self.faxes.get(id);
        let (counted, asked) = (job.counted, job.asked);
        let at = job.hand_overs().iter().position(|way| way.from == from && way.to == to);
        let Some(at) = at else { return };
        let hand_over = self.faxes.moves_no_longer(id, at);
        let header = hand_over.header();
        if header.purpose != HandoverPurpose::Mirror
            && let Some((by, _)) = &mut self.faxes.get_mut(id).sent
            && *by == from
        {
            // The helper gets the pages that are left.
            *by = to;
        }
        if header.purpose != HandoverPurpose::Mirror {
            self.faxes.get_mut(id).attribution.server = to;
        }
        if self.is_queue(to) && self.faxes.get(id).due <= self.now {
            self.is_ready(to, id);
        }
        if header.purpose == HandoverPurpose::Mirror {
            self.tell(counted, TraceEvent::Mirrored { from, to, job: id });
        } else if let Some((asked, _)) = asked {
            self.tell(counted, TraceEvent::TakenOver(self.now.since(asked)));
        }
        self.tell_of_session(hand_over.tie(id).end_inputs(true, true));
    }

    /// A server breaks off the transfer of a document.
    pub(crate) fn abort(&mut self, from: ServerId, to: ServerId, id: JobId) {
        self.break_hand_overs(id, |way| way.from == from && way.to == to);
    }

    /// Breaks off these ways of a document; the receivers keep nothing that came by them.
    pub(crate) fn break_hand_overs(&mut self, id: JobId, which: impl Fn(&HandOver) -> bool) {
        while let Some(at) = self.faxes.get(id).hand_overs().iter().position(&which) {
            self.break_hand_over(id, at);
        }
    }

    fn break_hand_over(&mut self, id: JobId, at: usize) {
        let hand_over = self.faxes.moves_no_longer(id, at);
        let counted = self.faxes.get(id).counted;
        let HandOver { from, to, call, arriving, .. } = hand_over;
        let (giver, taker) = (Node::Server(from), Node::Server(to));
        self.drop_transfers(self.lans.sessions().documents_between(id, giver, taker));
        if let Some(call) = call {
            self.close_call(call);
        }
        self.drop_incoming(to, id, Some(from));
        if hand_over.header().purpose != HandoverPurpose::Mirror {
            self.hand_over_failed(id, from, to);
        }
        if self.is_queue(from) {
            self.is_ready(from, id);
        }
        self.tell(counted, TraceEvent::TransferBroken { from, to, job: id });
        self.tell_of_session(hand_over.tie(id).end_inputs(arriving, false));
        if self.sessions_tell() {
            self.befalls(from, Event::HandoverAborted(id));
        }
    }

    /// The call that hands a document over has ended without it.
    pub(crate) fn hand_over_call_ended(&mut self, call: u32, id: JobId, complete: bool) {
        let hand_overs = self.faxes.get_mut(id).hand_overs_mut();
        let Some(hand_over) = hand_overs.iter_mut().find(|way| way.call == Some(call)) else {
            return;
        };
        hand_over.call = None;
        let HandOver { from, to, message, .. } = *hand_over;
        if complete {
            self.received(Node::Server(from), Node::Server(to), message);
        } else {
            self.break_hand_overs(id, |way| way.from == from && way.to == to);
        }
    }

    /// No document gets into this server's storage or out of it any more.
    pub(crate) fn documents_stop_moving(&mut self, server: ServerId) {
        let node = Node::Server(server);
        let involved = |way: &HandOver| way.from == server || way.to == server;
        for job in self.faxes.moving(server) {
            self.break_hand_overs(job, involved);
        }
        let leaves = |transfer: &Transfer| transfer.from == node && transfer.is_document();
        self.drop_transfers(self.lans.sessions().of_server(server, leaves));
        self.restart_submissions(server);
    }

    /// Takes octets of a document that comes from a peer or a terminal, if there is room. If
    /// sessions tell of broken transfers, the document counts as stored only when it is whole.
    pub(crate) fn take_in(
        &mut self,
        server: ServerId,
        id: JobId,
        from: Option<ServerId>,
        octets: Octets,
    ) -> bool {
        let (fits, event) = if self.sessions_tell() {
            (
                self.storage(server).takes((id, from), octets),
                Event::ChunkReceived((id, from), octets),
            )
        } else {
            (self.storage(server).fits(octets), Event::ChunkStored(id, octets))
        };
        if fits {
            self.befalls(server, event);
        }
        fits
    }

    /// A document that was coming from a peer or a terminal will not be whole.
    pub(crate) fn drop_incoming(&mut self, server: ServerId, id: JobId, from: Option<ServerId>) {
        if self.sessions_tell() {
            self.befalls(server, Event::TransferAborted((id, from)));
        } else if !self.faxes.get(id).whole_at.contains(&server) {
            self.perform(server, Output::Discard(id));
        }
    }

    /// Gives servers inputs that the literal rules don't know.
    fn tell_of_session(&mut self, told: impl IntoIterator<Item = (ServerId, Input)>) {
        if self.sessions_tell() {
            told.into_iter().for_each(|(server, input)| self.give(server, input));
        }
    }
}
