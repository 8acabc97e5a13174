//! What only a dispatcher that sees all can have done: documents that move between storages at once
//! and for nothing, pages that are stored wherever there is room, and a look at a fault an instant
//! before it happens. Nothing here happens under other rules.

use std::cell::Cell;

use crate::ids::{JobId, ServerId};
use crate::protocol::{HandoverSide, Input, Node, Output, Part};
use crate::scenario;
use crate::simulation::Simulation;
use crate::simulation::faxes::jobs::Direction;
use crate::simulation::observer::{Observer, TraceEvent};
use crate::station::Event;
use crate::units::Octets;

/// What is known of the room in a pool, so that nobody looks for it again and again where there is none.
#[derive(Debug)]
pub(crate) struct Room {
    /// No server has had more since room last became free at any.
    most: Cell<Octets>,
    /// The smallest document that waits at its terminal, or a smaller size.
    least: Octets,
    /// Every document that waits at its terminal is for the server to which it is submitted if none has room.
    are_settled: bool,
}

impl Default for Room {
    fn default() -> Self {
        let (most, least) = (Cell::new(Octets::new(u64::MAX)), Octets::ZERO);
        Self { most, least, are_settled: false }
    }
}

impl Room {
    /// Some server has more than before.
    pub(crate) fn frees_room(&self) {
        self.most.set(Octets::new(u64::MAX));
    }
}

impl<O: Observer> Simulation<'_, O> {
    /// The server that has stored some of a document.
    pub(crate) fn holder(&self, id: JobId) -> Option<ServerId> {
        let holds = |site: &crate::simulation::Site| site.station.storage.held(id) > Octets::ZERO;
        let all = || self.sites.iter().position(holds).map(ServerId::from);
        let job = self.faxes.get(id);
        let mut likely = job.receiver.into_iter().chain(job.whole_at.iter().copied());
        let found = likely.find(|server| holds(&self.sites[server.index()]));
        if job.direction == Direction::Incoming && job.pages_stored == 0 {
            debug_assert_eq!(found, all(), "where {id:?} is");
            return found;
        }
        found.or_else(all)
    }

    /// The first other server that runs, is not being emptied and has room for so much.
    fn room_elsewhere(&self, id: JobId, octets: Octets, than: ServerId) -> Option<ServerId> {
        let has_room = |server: ServerId| {
            let site = &self.sites[server.index()];
            site.takes_jobs() && site.station.storage.fits(self.room_needed(server, id, octets))
        };
        // Of a shared image a server may need no more than the header.
        let is_alone = !self.is_shared(id);
        if is_alone && octets > self.in_pool.most.get() {
            return None;
        }
        let mut others = (0..self.sites.len()).map(ServerId::from).filter(|&it| it != than);
        let found = others.find(|&server| has_room(server));
        if is_alone && found.is_none() && !has_room(than) {
            self.in_pool.most.set(octets.saturating_sub(Octets::new(1)));
        }
        found
    }

    /// The server to which its terminal submits a document: the first with room for it, or else the first that can ever
    /// have that.
    pub(crate) fn server_in_pool(&self, id: JobId) -> ServerId {
        let job = self.faxes.get(id);
        let octets = job.raw_size(&self.scenario.documents);
        let servers = &self.scenario.terminals[job.submitted_for.index()].servers;
        let has_room = |&server: &ServerId| {
            let site = &self.sites[server.index()];
            site.takes_jobs() && site.station.storage.fits(octets)
        };
        let may_fit = octets <= self.in_pool.most.get();
        let found = may_fit.then(|| self.all_from(servers).find(has_room)).flatten();
        found.unwrap_or_else(|| self.server_without_room(id))
    }

    fn server_without_room(&self, id: JobId) -> ServerId {
        let job = self.faxes.get(id);
        let octets = job.raw_size(&self.scenario.documents);
        let servers = &self.scenario.terminals[job.submitted_for.index()].servers;
        let will_have = |&server: &ServerId| self.storage(server).capacity() >= octets;
        self.all_from(servers).find(will_have).unwrap_or(servers[0])
    }

    /// A document waits at its terminal for room at this server.
    pub(crate) fn waits_for_pool(&mut self, server: ServerId, id: JobId) {
        let is_settled = self.server_without_room(id) == server;
        let octets = self.faxes.get(id).raw_size(&self.scenario.documents);
        let waiting = &mut self.in_pool;
        waiting.are_settled &= is_settled;
        waiting.least = waiting.least.min(octets);
    }

    /// Documents that wait at their terminals are submitted to where there is room.
    pub(crate) fn submissions_move_in_pool(&mut self) {
        let sites = self.sites.iter().filter(|site| site.takes_jobs());
        let most = sites.map(|site| site.station.storage.free()).max().unwrap_or_default();
        if self.in_pool.are_settled && most < self.in_pool.least {
            return;
        }
        self.in_pool.most.set(most);
        let mut least = Octets::new(u64::MAX);
        let moves = |&(job, token): &(JobId, u32)| {
            least = least.min(self.faxes.get(job).raw_size(&self.scenario.documents));
            self.lans.sessions().get(token).to != Node::Server(self.server_in_pool(job))
        };
        let moving: Vec<(JobId, u32)> = self.lans.sessions().outside().filter(moves).collect();
        self.in_pool.least = least;
        self.in_pool.are_settled = most < least && moving.is_empty();
        self.submit_to_others(moving);
    }

    /// What a server has of a document goes to another, if one has room.
    pub(crate) fn move_document(&mut self, id: JobId, from: ServerId) {
        let octets = self.stored_size(from, id);
        let to = self.room_elsewhere(id, octets, from);
        if let Some(to) = to {
            self.moves(id, from, to);
        }
        self.tell_place(id, from, to);
    }

    fn tell_place(&mut self, id: JobId, from: ServerId, to: Option<ServerId>) {
        let (peer, whole) = (to.unwrap_or(from), to.is_some());
        let side = HandoverSide::Giver;
        self.give(from, Input::TransferEnded { peer, job: id, round: 0, side, whole });
    }

    /// Pages that are still to come will be stored there, too.
    fn moves(&mut self, id: JobId, from: ServerId, to: ServerId) {
        let octets = self.stored_size(from, id);
        let is_coded = self.is_coded_at(from, id);
        self.befalls(from, Event::Truncated(id, Octets::ZERO));
        let job = self.faxes.get_mut(id);
        for holder in &mut job.whole_at {
            if *holder == from {
                *holder = to;
            }
        }
        if job.receiver == Some(from) {
            job.receiver = Some(to);
        }
        if octets == Octets::ZERO {
            return;
        }
        let octets = self.room_needed(to, id, octets);
        self.befalls(to, Event::ChunkStored(id, octets));
        self.befalls(
            to,
            Event::TransferComplete { document: (id, Some(from)), is_encoded: is_coded },
        );
        self.frees_room(from);
        self.tell_of(id, TraceEvent::Moved { job: id, from, to });
    }

    /// Stores the page that waits in this server's call where the others of its document are, or
    /// with them where there is room for all, and confirms it. Without such room it waits on.
    pub(crate) fn store_in_pool(&mut self, server: ServerId, id: JobId) {
        let Some(call) = self.held_call(server, id) else { return };
        let octets = self.page_size(&self.telephony[call]);
        let mut holder = self.holder(id).or(self.faxes.get(id).receiver).unwrap_or(server);
        let site = &self.sites[holder.index()];
        if !(site.is_up() && site.station.storage.fits(octets)) {
            let all = site.station.storage.held(id) + octets;
            let Some(to) = self.room_elsewhere(id, all, holder) else {
                return self.held_if_waiting(server, id);
            };
            self.moves(id, holder, to);
            self.tell_place(id, holder, Some(to));
            holder = to;
        }
        self.befalls(holder, Event::ChunkStored(id, octets));
        let job = self.faxes.get_mut(id);
        job.receiver = Some(holder);
        job.pages_stored += 1;
        if job.pages_stored == job.page_count() {
            self.whole_copy_at(holder, id);
        }
        self.perform(server, Output::Confirm(id));
    }

    /// Room has become free: submissions and pages that wait anywhere may go there.
    pub(crate) fn room_is_free_in_pool(&mut self, server: ServerId) {
        self.submissions_move_in_pool();
        let is_waiting =
            |site: &crate::simulation::Site| site.station.has_pending_page() || site.drains > 0;
        if self.sites.iter().any(is_waiting) {
            self.give(server, Input::Usable(Part::Storage));
        }
    }

    /// The dispatcher sees each idle line of a server that takes part again, as after a repair of its unit.
    pub(crate) fn lines_seen(&mut self, server: ServerId) {
        if self.assumes.one_dispatcher && self.sites[server.index()].can_call() {
            self.befalls(server, Event::UnitRepaired);
        }
    }

    /// A part is about to fail: what is to be done before is done now.
    pub(crate) fn foresee(&mut self, part: scenario::Part) {
        let (server, part) = match part {
            scenario::Part::Server(server) => (server, None),
            scenario::Part::Storage(server) => (server, Some(Part::Storage)),
            scenario::Part::Imaging(server) => (server, Some(Part::Imaging)),
            _ => return,
        };
        if self.assumes.one_dispatcher {
            self.dispatcher_foresees(server, part);
            self.finish_instant();
        }
    }
}
