//! Stores the documents of an ideal pool on any disk with space, and moves them between disks
//! instantly and at no cost.

use super::Dispatcher;
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Bytes;
use crate::node::station::Event;
use crate::protocol::{HandoverSide, Input, Output};
use crate::simulation::faxes::jobs::Direction;
use crate::simulation::observer::TraceEvent;
use crate::simulation::servers::host::Host;
use crate::simulation::{Context, Core};

impl Dispatcher {
    /// Returns the first server other than `excluded` that `has_space` and is not about to fail.
    /// `size` is the space needed, if that is the same on every server.
    fn find_space(
        &self,
        size: Option<Bytes>,
        excluded: ServerId,
        has_space: impl Fn(ServerId) -> bool,
    ) -> Option<ServerId> {
        if size.is_some_and(|size| size > self.bounds.max_free.get()) {
            return None;
        }
        let is_suitable = |server| self.evacuated != Some(server) && has_space(server);
        let found = self.servers().find(|&server| server != excluded && is_suitable(server));
        if let Some(size) = size
            && found.is_none()
            && !is_suitable(excluded)
        {
            // No server has that much space, so tighten the bound.
            self.bounds.max_free.set(size.saturating_sub(Bytes::new(1)));
        }
        found
    }
}

impl Core<'_, '_> {
    /// Returns the server on whose disk `server` finds job `id`. This is `server` itself, except in
    /// an ideal pool.
    #[inline]
    pub(crate) fn disk_for(&self, server: ServerId, id: JobId) -> ServerId {
        self.servers.dispatcher().and_then(|_| self.holding_server(id)).unwrap_or(server)
    }

    /// Returns the server that stores all or part of job `id`.
    fn holding_server(&self, id: JobId) -> Option<ServerId> {
        let stores_job = |host: &Host| host.station.disk.stored_size(id) > Bytes::ZERO;
        let search_all = || self.servers.iter().position(stores_job).map(ServerId::from);
        let job = self.faxes.get(id);
        let mut candidates = job.receiver.into_iter().chain(job.holders.iter().copied());
        let found = candidates.find(|&server| stores_job(&self.servers[server]));
        // No page of this incoming fax is stored yet, so skip the search of all servers.
        if job.direction == Direction::Incoming && job.pages_stored == 0 {
            debug_assert_eq!(found, search_all(), "the shortcut finds the server holding {id:?}");
            return found;
        }
        found.or_else(search_all)
    }

    /// Returns the first server other than `excluded` that accepts jobs, is not about to fail, and
    /// has space for `bytes` of job `id`.
    fn find_space_elsewhere(
        &self,
        id: JobId,
        bytes: Bytes,
        excluded: ServerId,
    ) -> Option<ServerId> {
        let has_space = |server: ServerId| {
            let host = &self.servers[server];
            host.accepts_jobs()
                && host.station.disk.fits(self.servers.space_needed(
                    server,
                    self.faxes.get(id),
                    bytes,
                ))
        };
        // The cached bound does not apply to an image shared by several jobs. A server that already
        // has such an image needs space only for the job's header (its metadata).
        let size = (!self.faxes.has_shared_image(id)).then_some(bytes);
        match self.servers.dispatcher() {
            Some(dispatcher) => dispatcher.find_space(size, excluded, has_space),
            // Nothing keeps a custom protocol without a dispatcher from requesting a move.
            None => self.servers.ids().find(|&server| server != excluded && has_space(server)),
        }
    }

    /// Returns a standby of `from` with space for `bytes` of job `id`, if `from` is about to fail. The standby is
    /// still idle, and sends the fax once it has taken over.
    fn find_space_on_standby(&self, id: JobId, bytes: Bytes, from: ServerId) -> Option<ServerId> {
        if self.servers.dispatcher()?.evacuated != Some(from) {
            return None;
        }
        let role = self.servers.standbys().roles().place_of(from);
        let mut candidates = self.context.scenario.replacements_for(role);
        candidates.push(role);
        candidates.retain(|&server| server != from && self.servers.is_idle_standby(server));
        candidates.into_iter().find(|&standby| {
            let needed = self.servers.space_needed(standby, self.faxes.get(id), bytes);
            self.servers[standby].is_responsive() && self.servers.disk(standby).fits(needed)
        })
    }

    /// Moves the data of job `id` from `from` to another server, if one has space.
    pub(crate) fn move_document(&mut self, id: JobId, from: ServerId) {
        let bytes = self.servers.full_stored_size(from, self.faxes.get(id));
        // The dispatcher can repeat a request before it has handled the result of the first.
        if bytes == Bytes::ZERO
            && self
                .holding_server(id)
                .or(self.faxes.get(id).receiver)
                .is_some_and(|holder| holder != from)
        {
            return;
        }
        let to = self
            .find_space_elsewhere(id, bytes, from)
            .or_else(|| self.find_space_on_standby(id, bytes, from));
        if let Some(to) = to {
            self.relocate_document(id, from, to);
        }
        notify_move_result(&mut self.context, id, from, to);
    }

    /// Moves the data of job `id` from `from` to `to`, where any remaining pages will also be
    /// stored.
    fn relocate_document(&mut self, id: JobId, from: ServerId, to: ServerId) {
        let bytes = self.servers.full_stored_size(from, self.faxes.get(id));
        let is_encoded = self.servers.is_encoded_at(from, self.faxes.get(id));
        self.dispatch_event(from, Event::Truncated(id, Bytes::ZERO));
        let job = self.faxes.get_mut(id);
        for holder in &mut job.holders {
            if *holder == from {
                *holder = to;
            }
        }
        if job.receiver == Some(from) {
            job.receiver = Some(to);
        }
        if bytes == Bytes::ZERO {
            return;
        }
        let bytes = self.servers.space_needed(to, self.faxes.get(id), bytes);
        self.dispatch_event(to, Event::ChunkStored(id, bytes));
        self.dispatch_event(to, Event::TransferComplete { document: (id, Some(from)), is_encoded });
        self.servers.notify_space_freed(&mut self.context, from);
        self.faxes.get_mut(id).taken_by = Some(to);
        self.emit_for_job(id, TraceEvent::Moved { job: id, from, to });
    }

    /// Stores and confirms the pending page of the call at `server`. The page goes to the disk that
    /// holds the earlier pages of its document. If that disk is full or its server is down, all the
    /// pages move to a disk with space. If there is none, the page keeps waiting.
    pub(crate) fn store_page_in_pool(&mut self, server: ServerId, id: JobId) {
        let Some(call) = self.call_awaiting_confirmation(server, id) else { return };
        let bytes = self.faxes.page_size(self.context.scenario, &self.telephony[call]);
        let mut holder = self.holding_server(id).or(self.faxes.get(id).receiver).unwrap_or(server);
        let host = &self.servers[holder];
        if !(host.is_up() && host.station.disk.fits(bytes)) {
            let total = host.station.disk.stored_size(id) + bytes;
            let Some(to) = self.find_space_elsewhere(id, total, holder) else {
                return self.report_if_page_held(server, id);
            };
            self.relocate_document(id, holder, to);
            notify_move_result(&mut self.context, id, holder, Some(to));
            holder = to;
        }
        self.dispatch_event(holder, Event::ChunkStored(id, bytes));
        let job = self.faxes.get_mut(id);
        job.receiver = Some(holder);
        job.pages_stored += 1;
        if job.pages_stored == job.page_count() {
            self.record_complete_copy(holder, id);
        }
        self.execute_output(server, Output::Confirm(id));
    }
}

/// Tells the dispatcher where job `id` was moved, or that the move failed if `to` is `None`.
fn notify_move_result(context: &mut Context<'_>, id: JobId, from: ServerId, to: Option<ServerId>) {
    let peer = to.unwrap_or(from);
    let succeeded = to.is_some();
    // The result is reported as the end of a transfer, from the sender's side.
    let side = HandoverSide::Giver;
    context.enqueue_input(
        from,
        Input::TransferEnded { peer, job: id, round: 0, side, whole: succeeded },
    );
}
