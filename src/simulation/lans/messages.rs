//! Messages and documents over the LAN: what is put into a session, when it leaves, what its
//! arrival means. A document is let into a server only when its storage has room for it; until
//! then it holds its sender, as TCP's flow control does.

use super::sessions::{Load, Transfer, server as peer};
use crate::ids::{JobId, LanId, ServerId};
use crate::network::transport::Direction;
use crate::protocol::{HandoverPurpose, Input, Medium, Message, Node, Request};
use crate::record::causes::Cause;
use crate::simulation::faxes::jobs::Submission;
use crate::simulation::observer::{Departure, Observer, TraceEvent};
use crate::simulation::{Event, Grain, Simulation, Todo};
use crate::station;
use crate::units::Octets;

/// A short message on the wire: one segment with its TCP, IP and Ethernet headers.
pub(crate) const CONTROL: Octets = Octets::new(128);

impl<O: Observer> Simulation<'_, O> {
    fn lan_of(&self, node: Node) -> LanId {
        match node {
            Node::Server(server) => self.sites[server.index()].lan,
            Node::Terminal(terminal) => self.scenario.terminals[terminal.index()].lan.id(),
            Node::Facsimile(_) => unreachable!("a facsimile is on no LAN"),
        }
    }

    /// Puts a load into the session from one node to the other; a document waits outside until the
    /// receiver has room for it, so that short messages go on meanwhile (the patent \[0022\]).
    pub(crate) fn submit(&mut self, from: Node, to: Node, octets: Octets, load: Load) {
        self.put_into_session(from, to, octets, load, false);
    }

    fn put_into_session(
        &mut self,
        from: Node,
        to: Node,
        octets: Octets,
        load: Load,
        header_only: bool,
    ) {
        let job = load.message().job().map(|job| self.faxes.refer(job));
        let token = self.lans.sessions.add(from, to, octets, (load, job), header_only);
        self.let_in_or_wait(token);
    }

    /// As [`Self::submit`] for a document to a server: of one whose image is there only the header.
    pub(crate) fn submit_image(
        &mut self,
        from: Node,
        to: ServerId,
        id: JobId,
        octets: Octets,
        load: Load,
    ) {
        let header_only = octets > CONTROL && self.needs_only_header(from, to, id, load.is_coded());
        let octets = if header_only { CONTROL } else { octets };
        self.put_into_session(from, Node::Server(to), octets, load, header_only);
    }

    /// A document has come as a header, and its image is not there any more: it goes whole.
    fn image_follows(&mut self, from: Node, server: ServerId, load: Load) {
        let (id, to) = (load.job(), Node::Server(server));
        self.drop_incoming(server, id, peer(from));
        match from {
            Node::Server(peer) if !self.faxes.get(id).whole_at.contains(&peer) => {
                self.abort(peer, server, id);
            }
            Node::Server(peer) => self.submit(from, to, self.stored_size(peer, id), load),
            _ => {
                let octets = self.faxes.get(id).raw_size(&self.scenario.documents);
                self.submit(from, to, octets, load);
            }
        }
    }

    fn let_in_or_wait(&mut self, token: u32) {
        let &Transfer { from, to, octets, load, direction, .. } = self.lans.sessions.get(token);
        if let (Node::Server(server), true) = (to, load.is_document()) {
            if let Node::Server(peer) = from
                && self.refuses(server)
            {
                return self.abort(peer, server, load.job());
            }
            if self.waits_its_turn(token, server, direction)
                || !self.take_room(server, from, load.job(), octets)
            {
                return self.waits_outside(token, server);
            }
        }
        self.let_in(token);
    }

    /// A transfer goes into its session; a document's room is taken.
    fn let_in(&mut self, token: u32) {
        self.lans.sessions.let_in(token);
        let &Transfer { from, to, load, direction, .. } = self.lans.sessions.get(token);
        if load.is_document() {
            self.moves_on(load.job(), &load.message(), Cause::Transfer);
        }
        self.send_next(direction);
        match (from, to, load) {
            (.., Load::Pages { first: false, .. }) => self.relay_goes_on(load.job()),
            (Node::Server(from), Node::Server(to), Load::Document(_) | Load::Pages { .. }) => {
                self.begins_to_come(from, to, load.job());
            }
            _ => {}
        }
    }

    /// A document waits until this server lets it in.
    fn waits_outside(&mut self, token: u32, server: ServerId) {
        let transfer = self.lans.sessions.get(token);
        let (is_submission, direction) = (transfer.is_submission(), transfer.direction);
        let mut priority = transfer.priority();
        if is_submission {
            let job = transfer.load.job();
            if self.faxes.get(job).submission() == Submission::Refused {
                // Otherwise urgent faxes that no server can accept would starve all others.
                priority = priority.max(self.sites[server.index()].outside.least_urgent());
            }
            self.lans.sessions.waits_outside(token);
            self.waits_for_server(server, job);
            self.schedule_referrals(server);
            if self.assumes.one_dispatcher {
                self.waits_for_pool(server, job);
            }
        }
        let load = self.lans.sessions.get(token).load;
        self.moves_on(load.job(), &load.message(), Cause::Storage);
        self.sites[server.index()].outside.wait(direction, token, is_submission, priority);
    }

    /// Whether a document waits for others that wait at this server: those of its session that are as urgent keep their
    /// order, and what a terminal submits comes after all that is more urgent. What it submits again comes after all that
    /// others submit: otherwise faxes that no server can accept would block the room that others need.
    fn waits_its_turn(&self, token: u32, server: ServerId, direction: Direction) -> bool {
        let outside = &self.sites[server.index()].outside;
        let transfer = self.lans.sessions.get(token);
        let (priority, all) = (transfer.priority(), (true, u8::MAX, u64::MAX));
        let waits = outside.has(direction, priority)
            || transfer.is_submission() && outside.has_submission_before((true, priority, 0))
            || self.comes_again(token) && outside.has_submission_before(all);
        // A second copy that fits does not wait for a larger one: that may never fit.
        let is_copy =
            || transfer.message().header().is_some_and(|it| it.purpose == HandoverPurpose::Mirror);
        waits && !self.faxes.get(transfer.load.job()).is_referred && !is_copy()
    }

    /// Whether a terminal submits this document anew.
    fn comes_again(&self, token: u32) -> bool {
        let transfer = self.lans.sessions.get(token);
        transfer.is_submission() && self.has_gone_back(transfer.load.job())
    }

    /// Documents that wait outside this server are let in as far as there is room.
    fn let_in_from_outside(&mut self, server: ServerId) {
        let mut last = None;
        let mut without_room = None;
        while let Some((place, token)) = self.sites[server.index()].outside.after(last) {
            last = Some(place);
            if without_room.is_some_and(|priority| place.1 > priority) {
                // The room is kept for those that are more urgent.
                return;
            }
            let &Transfer { from, octets, load, direction, .. } = self.lans.sessions.get(token);
            let has_turn = !self.comes_again(token)
                || !self.sites[server.index()].outside.has_submission_before(place);
            if has_turn && self.take_room(server, from, load.job(), octets) {
                self.sites[server.index()].outside.remove(direction, token);
                self.let_in(token);
            } else if place.0 && has_turn {
                without_room = Some(place.1);
            }
        }
    }

    /// Whether what comes to this server is refused at once: it is stopped, and the sender's
    /// session says so. The literal rules take no note of that.
    fn refuses(&self, server: ServerId) -> bool {
        self.sessions_tell() && !self.sites[server.index()].is_up()
    }

    /// Sends what is next in a session, if nothing is on its way.
    fn send_next(&mut self, direction: Direction) {
        let Some(token) = self.lans.sessions.send_next(direction) else { return };
        let &Transfer { from, to, octets, load, header_only, .. } = self.lans.sessions.get(token);
        if !matches!(load, Load::Pages { first: false, .. }) {
            self.departs(Departure {
                from,
                to,
                way: Medium::Lan,
                message: load.message(),
                header_only,
            });
        }
        let (from_lan, to_lan) = (self.lan_of(from), self.lan_of(to));
        self.with_lans(|lans, now, sink| lans.start(now, token, from_lan, to_lan, octets, sink));
    }

    /// Takes room for a document at a server. A peer's is let in by a stopped server, too, and
    /// lost there: nobody told the sender; a terminal knows whether its server is there.
    fn take_room(&mut self, server: ServerId, from: Node, job: JobId, octets: Octets) -> bool {
        let site = &self.sites[server.index()];
        match from {
            Node::Server(_) if !site.is_up() => true,
            Node::Terminal(_) if !site.takes_jobs() => false,
            Node::Terminal(_) => self.take_in_for_store(server, job, octets),
            _ => self.take_in(server, job, peer(from), octets),
        }
    }

    /// Documents that wait at a server which takes no jobs are submitted to another that does.
    pub(crate) fn submissions_move_on(&mut self) {
        if self.assumes.one_dispatcher {
            return self.submissions_move_in_pool();
        }
        let moves = |&(job, token): &(JobId, u32)| match self.lans.sessions.get(token).to {
            Node::Server(server) => {
                !self.sites[server.index()].takes_jobs() && self.server_for_document(job) != server
            }
            _ => false,
        };
        let moving = self.lans.sessions.outside().filter(moves).collect();
        self.submit_to_others(moving);
    }

    /// Documents that wait at their terminals are submitted anew.
    pub(crate) fn submit_to_others(&mut self, moving: Vec<(JobId, u32)>) {
        for (job, token) in moving {
            self.withdraw_submission(token);
            self.submit_document(job);
        }
    }

    /// A terminal takes back a document that waits outside a server.
    pub(crate) fn withdraw_submission(&mut self, token: u32) {
        self.take_back(token);
        self.lans.sessions.remove(token);
    }

    /// A message leaves.
    pub(crate) fn depart(&mut self, from: Node, to: Node, way: Medium, message: Message) {
        self.departs(Departure { from, to, way, message, header_only: false });
    }

    fn departs(&mut self, departure: Departure) {
        let Departure { from, to, way, message, .. } = departure;
        if matches!(message, Message::Heartbeat { .. }) {
            return self.heartbeat_departs(from, to, way);
        }
        let word = |node| match node {
            Node::Server(server) => u64::from(server.0),
            Node::Terminal(terminal) => 1 << 16 | u64::from(terminal.0),
            Node::Facsimile(facsimile) => 2 << 16 | u64::from(facsimile.0),
        };
        let header = word(from) << 40 | word(to) << 16 | (way as u64) << 8;
        self.digest.fold(Grain::Messages, header | message.letter() as u64);
        self.digest.fold(Grain::Messages, message.job().map_or(0, |job| u64::from(job.0)));
        self.observer.see(self.now, &TraceEvent::Departure(departure));
    }

    /// A transfer has reached its receiver, whose storage may take longer to take it in.
    pub(crate) fn transfer_arrived(&mut self, token: u32) {
        let transfer = self.lans.sessions.get(token);
        let Node::Server(server) = transfer.to else { return self.transfer_is_written(token) };
        match self.sites[server.index()].storage_rate {
            Some(rate) if transfer.is_document() => {
                let at = self.now + rate.time_for(transfer.octets);
                let key = self.queue.push_cancellable(at, Event::Written { transfer: token });
                self.lans.sessions.is_written(token, key);
            }
            _ => self.transfer_is_written(token),
        }
    }

    /// A transfer is where it was to go.
    pub(crate) fn transfer_is_written(&mut self, token: u32) {
        let receiver = peer(self.lans.sessions.get(token).to);
        if let Some(until) = receiver.and_then(|server| self.sites[server.index()].paused_until()) {
            let key = self.queue.push_cancellable(until, Event::Written { transfer: token });
            return self.lans.sessions.is_written(token, key);
        }
        let transfer = self.lans.sessions.arrives(token);
        let Transfer { from, to, load, header_only, direction, .. } = transfer;
        let message = load.message();
        if !self.gets_through(&transfer) {
            return self.send_next(direction);
        }
        if let (Node::Server(server), true) = (to, header_only)
            && !self.finds_image(server, load.job(), load.is_coded())
        {
            self.image_follows(from, server, load);
            return self.send_next(direction);
        }
        if let (Node::Server(from), Load::Pages { first: false, .. }) = (from, load) {
            self.befalls(from, station::Event::RelayComplete(load.job()));
        }
        match load {
            Load::Control(_) | Load::Document(_) | Load::Pages { last: true, .. } => {
                self.received(from, to, message);
            }
            Load::Pages { last: false, .. } => {}
        }
        self.send_next(direction);
    }

    /// A message has come in whole, by either way.
    pub(crate) fn received(&mut self, from: Node, to: Node, message: Message) {
        match to {
            Node::Server(server) => {
                if !self.sites[server.index()].is_up() {
                    return self.hand_over_lost(from, server, message);
                }
                if let (Some(id), true) = (message.job(), message.is_document()) {
                    match from {
                        Node::Terminal(_) => self.submission_is_whole(server, id),
                        Node::Server(peer) => {
                            let is_coded = matches!(message, Message::CodedData { .. });
                            self.arrived_whole(peer, server, id, is_coded);
                        }
                        Node::Facsimile(_) => {}
                    }
                }
                if let Message::Answer { job, usable: true, .. } = message
                    && self.faxes.is_alive(job)
                {
                    self.is_offered_help(job);
                }
                self.give(server, Input::Received { from, message });
            }
            Node::Terminal(_) => self.terminal_receives(from, message),
            Node::Facsimile(_) => {}
        }
    }

    /// A storage holds every page of the document.
    pub(crate) fn whole_copy_at(&mut self, server: ServerId, id: JobId) {
        let now = self.now;
        let job = self.faxes.get_mut(id);
        if job.stored.is_none() {
            (job.stored, job.attribution.server) = (Some(now), server);
            (job.until_stored, _) = job.account.until(now);
        }
        if !job.whole_at.contains(&server) {
            job.whole_at.push(server);
        }
    }

    fn hand_over_lost(&mut self, from: Node, to: ServerId, message: Message) {
        if let (Node::Server(from), true, Some(job)) = (from, message.is_document(), message.job())
        {
            self.abort(from, to, job);
        }
    }

    fn terminal_receives(&mut self, from: Node, message: Message) {
        let Node::Server(server) = from else { return };
        match message {
            // What it has already it says so.
            Message::ImageReceived(job) if self.clients_know_jobs() && self.has_image(job) => {
                self.give(server, Input::Shown(job));
            }
            Message::ImageReceived(job) => {
                self.terminal_is_told(job, Some(server));
                self.give(server, Input::Told(job));
            }
            Message::Image { job, request: Request::Keep(_), .. } => {
                self.terminal_has_image(job);
                self.give(server, Input::Shown(job));
            }
            Message::Result { job, result, .. } => {
                self.reported(job, result);
                self.give(server, Input::Told(job));
            }
            _ => {}
        }
    }

    /// Takes transfers back from wherever they are, with what the receiver has of them.
    pub(crate) fn drop_transfers(&mut self, tokens: Vec<u32>) {
        let mut directions = Vec::with_capacity(tokens.len());
        for token in tokens {
            let holder = self.take_back(token);
            let transfer = self.lans.sessions.remove(token);
            directions.push(transfer.direction);
            if let (Some(server), Some(id)) = (holder, transfer.job()) {
                self.drop_incoming(server, id, peer(transfer.from));
            }
        }
        // Only now: what is next in a session may have been taken back as well.
        for direction in directions {
            self.send_next(direction);
        }
    }

    /// Takes a transfer out of its session or from where it waits for room. Says, of a document that was
    /// let in, which server has some of it.
    fn take_back(&mut self, token: u32) -> Option<ServerId> {
        let &Transfer { to, load, direction, .. } = self.lans.sessions.get(token);
        let was_let_in = self.lans.sessions.get(token).is_let_in();
        let (was_sent, writing) = self.lans.sessions.take_back(token);
        if let Some(key) = writing {
            self.queue.cancel(key);
        }
        if was_sent {
            self.with_lans(|lans, now, sink| {
                lans.cancel(now, token, sink);
            });
        }
        let server = peer(to).filter(|_| load.is_document())?;
        self.sites[server.index()].outside.remove(direction, token);
        was_let_in.then_some(server)
    }

    /// A server has stopped: what it was sending and what servers were sending to it is lost, but for heartbeats, which
    /// reach it if it runs by then. Terminals begin again when it is back.
    pub(crate) fn sessions_break(&mut self, server: ServerId) {
        self.documents_stop_moving(server);
        self.heartbeats_are_lost(server);
        let is_lost = |transfer: &Transfer| {
            let is_told = transfer.is_heartbeat() && transfer.to == Node::Server(server);
            !transfer.is_submission() && !is_told
        };
        self.drop_transfers(self.lans.sessions.of_server(server, is_lost));
    }

    /// Documents that terminals are submitting to this server wait until it takes them anew.
    pub(crate) fn restart_submissions(&mut self, server: ServerId) {
        let comes_in = |transfer: &Transfer| {
            transfer.is_let_in() && transfer.to == Node::Server(server) && transfer.is_document()
        };
        let submissions = self.lans.sessions.of_server(server, comes_in);
        let mut directions = Vec::with_capacity(submissions.len());
        for token in submissions {
            self.take_back(token);
            let &Transfer { load, direction, .. } = self.lans.sessions.get(token);
            directions.push(direction);
            self.drop_incoming(server, load.job(), None);
            self.waits_outside(token, server);
        }
        for direction in directions {
            self.send_next(direction);
        }
    }

    /// Room becomes free at a server. Who waits for it goes on after what else is to be done at this instant.
    pub(crate) fn frees_room(&mut self, server: ServerId) {
        self.in_pool.frees_room();
        self.todo.push_back(Todo::RoomIsFree(server));
    }

    /// Room has become free: documents, pages in calls and the server itself may go on.
    pub(crate) fn room_is_free(&mut self, server: ServerId) {
        if !self.sites[server.index()].is_up() {
            return;
        }
        self.let_in_from_outside(server);
        self.store_is_free(server);
        for call in std::mem::take(&mut self.sites[server.index()].waiting_pages) {
            self.page_tries_again(call);
        }
        if self.assumes.one_dispatcher {
            self.room_is_free_in_pool(server);
        } else {
            self.befalls(server, station::Event::SpaceAvailable);
        }
    }

    /// The interfaces on a LAN tell their servers what they measure.
    pub(crate) fn congestion(&mut self, lan: LanId, congested: bool) {
        for index in 0..self.lans.servers[lan.index()].len() {
            self.give(self.lans.servers[lan.index()][index], Input::Congestion(congested));
        }
    }
}
