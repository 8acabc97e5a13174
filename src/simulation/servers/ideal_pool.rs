//! The ideal pool is a baseline in which one omniscient dispatcher controls all servers. This
//! module has the operations available only to that dispatcher: moving documents between disks
//! instantly and at no cost, storing pages on any server with space, and acting just before a fault
//! occurs.

use std::cell::Cell;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::pool_queue::{GroupId, GroupKey, Pass, Submission};
use super::site::Site;
use crate::ids::{JobId, ServerId};
use crate::protocol::{HandoverSide, Input, Output, Part};
use crate::scenario;
use crate::simulation::faxes::jobs::Direction;
use crate::simulation::observer::TraceEvent;
use crate::simulation::{Context, Core};
use crate::station::Event;
use crate::units::Octets;

/// Cached bounds that avoid repeated searches for space in a full pool.
#[derive(Debug)]
pub(crate) struct PoolSpaceBounds {
    /// An upper bound on the free space of any server that accepts jobs. Reset to the maximum value
    /// whenever space is freed.
    max_free: Cell<Octets>,
    /// A lower bound on the size of the documents waiting at their terminals.
    min_waiting_size: Octets,
    /// Whether every document waiting at its terminal is queued for its fallback server, the one
    /// used when no server has space.
    all_at_fallback: bool,
}

impl Default for PoolSpaceBounds {
    fn default() -> Self {
        let (max_free, min_waiting_size) = (Cell::new(Octets::new(u64::MAX)), Octets::ZERO);
        Self { max_free, min_waiting_size, all_at_fallback: false }
    }
}

impl PoolSpaceBounds {
    pub(crate) fn on_space_freed(&self) {
        self.max_free.set(Octets::new(u64::MAX));
    }
}

impl Core<'_, '_> {
    /// Returns the server that stores all or part of job `id`.
    pub(crate) fn holding_server(&self, id: JobId) -> Option<ServerId> {
        let stores_job = |site: &Site| site.station.storage.stored_size(id) > Octets::ZERO;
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
    /// has space for `octets` of job `id`.
    fn find_space_elsewhere(
        &self,
        id: JobId,
        octets: Octets,
        excluded: ServerId,
    ) -> Option<ServerId> {
        let has_space = |server: ServerId| {
            let site = &self.servers[server];
            site.accepts_jobs()
                && !site.is_about_to_fail
                && site.station.storage.fits(self.space_needed(server, id, octets))
        };
        // The cached bound does not apply to an image shared by several jobs. A server that already
        // has such an image needs space only for the job's header (its metadata).
        let is_unshared = !self.faxes.has_shared_image(id);
        if is_unshared && octets > self.pool_bounds.max_free.get() {
            return None;
        }
        let mut others = self.servers.ids().filter(|&it| it != excluded);
        let found = others.find(|&server| has_space(server));
        if is_unshared && found.is_none() && !has_space(excluded) {
            // No server has space for `octets`, so tighten the bound.
            self.pool_bounds.max_free.set(octets.saturating_sub(Octets::new(1)));
        }
        found
    }

    /// Returns the server to submit job `id` to: the first with space for it, or else the fallback
    /// server.
    pub(crate) fn pool_submission_server(&self, id: JobId) -> ServerId {
        let job = self.faxes.get(id);
        let octets = job.raw_size(&self.context.scenario.documents);
        let servers = &self.context.scenario.terminals[job.submitted_for.index()].servers;
        let has_space = |&server: &ServerId| {
            let site = &self.servers[server];
            site.accepts_jobs() && site.station.storage.fits(octets)
        };
        let may_fit = octets <= self.pool_bounds.max_free.get();
        let found =
            may_fit.then(|| self.servers.servers_starting_with(servers).find(has_space)).flatten();
        found.unwrap_or_else(|| self.pool_fallback_server(id))
    }

    /// Returns the server to use when none has space for job `id`. This is the first whose disk
    /// could hold the job when empty, or else the first in the terminal's list.
    fn pool_fallback_server(&self, id: JobId) -> ServerId {
        let job = self.faxes.get(id);
        let octets = job.raw_size(&self.context.scenario.documents);
        let servers = &self.context.scenario.terminals[job.submitted_for.index()].servers;
        let is_large_enough = |&server: &ServerId| {
            self.servers.storage(server).capacity() >= octets
                && !self.servers.is_idle_standby(server)
        };
        self.servers.servers_starting_with(servers).find(is_large_enough).unwrap_or(servers[0])
    }

    /// Makes the submission `token` wait at its terminal for space on `server`.
    pub(crate) fn queue_in_pool(&mut self, server: ServerId, token: u32, priority: u8) {
        let transfer = self.lans.sessions().get(token);
        let (id, session_id) = (transfer.payload.job(), transfer.session_id);
        let job = self.faxes.get(id);
        let (size, submitted_for) =
            (job.raw_size(&self.context.scenario.documents), job.submitted_for);
        let is_at_fallback = self.pool_fallback_server(id) == server;
        // Submitting any other document again may change its server, its priority, the bytes to
        // transfer or the cause of its delay.
        let is_ordinary = is_at_fallback
            && server == self.context.scenario.terminals[submitted_for.index()].servers[0]
            && !self.faxes.needs_resubmission(id)
            && !self.faxes.has_shared_image(id)
            && job.attribution.failed.is_none();
        let outage_count = self.outages.count_if_all_up().filter(|_| is_ordinary);
        let key = GroupKey { server, session_id, submitted_for, priority, size, outage_count };
        let sequence = self.lans.sessions_mut().next_sequence();
        let queue = &mut self.servers[server].admission_queue;
        self.pool_queue.push(key, (id, token), sequence, queue);
        let bounds = &mut self.pool_bounds;
        bounds.all_at_fallback &= is_at_fallback;
        bounds.min_waiting_size = bounds.min_waiting_size.min(size);
    }

    /// Redirects documents waiting at their terminals to servers that have space, oldest first.
    /// Those that fit at first but come too late lose their place in the queue.
    pub(crate) fn redirect_pool_submissions(&mut self) {
        let max_free = self.servers.max_free_space();
        if self.pool_bounds.all_at_fallback && max_free < self.pool_bounds.min_waiting_size {
            return;
        }
        self.pool_bounds.max_free.set(max_free);
        let mut min_waiting_size = Octets::new(u64::MAX);
        let mut redirected = Vec::new();
        for (group, key) in self.pool_queue.groups() {
            min_waiting_size = min_waiting_size.min(key.size);
            let should_move = if key.outage_count.is_some() {
                // These documents wait at their first choice, so no search is needed.
                let site = &self.servers[key.server];
                key.size <= max_free
                    && !(site.station.storage.fits(key.size) && site.accepts_jobs())
            } else {
                self.pool_submission_server(self.pool_queue.oldest(group).0) != key.server
            };
            if should_move {
                redirected.push(Reverse((self.pool_queue.oldest(group), group)));
            }
        }
        self.pool_bounds.min_waiting_size = min_waiting_size;
        self.pool_bounds.all_at_fallback = max_free < min_waiting_size && redirected.is_empty();
        self.resubmit_groups(redirected.into(), max_free);
    }

    /// Submits the documents of some groups again, oldest first. `groups` has the oldest document
    /// of each, and `max_free` is the most free space on a server.
    fn resubmit_groups(
        &mut self,
        mut groups: BinaryHeap<Reverse<(Submission, GroupId)>>,
        mut max_free: Octets,
    ) {
        let pass = Pass { base: self.lans.sessions_mut().next_sequence() };
        let outage_count = self.outages.count_if_all_up();
        while let Some(Reverse((submission, group))) = groups.pop() {
            let (job, token) = submission;
            let may_fit = self.pool_queue.key(group).size <= max_free;
            let next = self.pool_queue.next_after(group, submission);
            groups.extend(next.map(|next| Reverse((next, group))));
            self.lans.sessions_mut().skip_to_sequence(pass.transfer_sequence(job));
            self.withdraw_submission(token);
            self.submit_document(job);
            if !may_fit || outage_count.is_none() {
                continue;
            }
            let former_max_free = std::mem::replace(&mut max_free, self.servers.max_free_space());
            if max_free < former_max_free {
                groups.retain(|&Reverse((_, group))| {
                    let key = self.pool_queue.key(group);
                    let only_moves_back = key.size > max_free && key.outage_count == outage_count;
                    if only_moves_back {
                        self.pool_queue.move_to_back(group, pass);
                    }
                    !only_moves_back
                });
            }
        }
        let newest = self.faxes.newest_id();
        self.lans.sessions_mut().skip_to_sequence(pass.queue_sequence(newest) + 1);
    }

    /// Moves the data of job `id` from `from` to another server, if one has space.
    pub(crate) fn move_document(&mut self, id: JobId, from: ServerId) {
        let octets = self.full_stored_size(from, id);
        // The dispatcher can repeat a request before it has handled the result of the first.
        if octets == Octets::ZERO
            && self.holding_server(id).or(self.faxes.get(id).receiver).is_some_and(|it| it != from)
        {
            return;
        }
        let to = self.find_space_elsewhere(id, octets, from);
        if let Some(to) = to {
            self.relocate_document(id, from, to);
        }
        notify_move_result(&mut self.context, id, from, to);
    }

    /// Moves the data of job `id` from `from` to `to`, where any remaining pages will also be
    /// stored.
    fn relocate_document(&mut self, id: JobId, from: ServerId, to: ServerId) {
        let octets = self.full_stored_size(from, id);
        let is_encoded = self.is_encoded_at(from, id);
        self.dispatch_event(from, Event::Truncated(id, Octets::ZERO));
        let job = self.faxes.get_mut(id);
        for holder in &mut job.holders {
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
        let octets = self.space_needed(to, id, octets);
        self.dispatch_event(to, Event::ChunkStored(id, octets));
        self.dispatch_event(to, Event::TransferComplete { document: (id, Some(from)), is_encoded });
        self.notify_space_freed(from);
        self.emit_for_job(id, TraceEvent::Moved { job: id, from, to });
    }

    /// Stores and confirms the pending page of the call at `server`. The page goes to the disk that
    /// holds the earlier pages of its document. If that disk is full or its server is down, all the
    /// pages move to a disk with space. If there is none, the page keeps waiting.
    pub(crate) fn store_page_in_pool(&mut self, server: ServerId, id: JobId) {
        let Some(call) = self.call_awaiting_confirmation(server, id) else { return };
        let octets = self.faxes.page_size(self.context.scenario, &self.telephony[call]);
        let mut holder = self.holding_server(id).or(self.faxes.get(id).receiver).unwrap_or(server);
        let site = &self.servers[holder];
        if !(site.is_up() && site.station.storage.fits(octets)) {
            let total = site.station.storage.stored_size(id) + octets;
            let Some(to) = self.find_space_elsewhere(id, total, holder) else {
                return self.report_if_page_held(server, id);
            };
            self.relocate_document(id, holder, to);
            notify_move_result(&mut self.context, id, holder, Some(to));
            holder = to;
        }
        self.dispatch_event(holder, Event::ChunkStored(id, octets));
        let job = self.faxes.get_mut(id);
        job.receiver = Some(holder);
        job.pages_stored += 1;
        if job.pages_stored == job.page_count() {
            self.faxes.record_complete_copy(self.context.now, holder, id);
        }
        self.execute_output(server, Output::Confirm(id));
    }

    /// Offers the space freed on `server` to submissions and pages waiting anywhere in the pool.
    pub(crate) fn on_pool_space_freed(&mut self, server: ServerId) {
        self.redirect_pool_submissions();
        let needs_space = |site: &Site| site.station.has_pending_page() || site.active_drains > 0;
        if self.servers.iter().any(needs_space) {
            self.context.enqueue_input(server, Input::Usable(Part::Storage));
        }
    }

    /// In an ideal pool, offers the dispatcher each idle line of a server that returns to service.
    /// This reuses `Event::UnitRepaired`, the event for a repaired fax board.
    pub(crate) fn offer_lines_to_dispatcher(&mut self, server: ServerId) {
        if self.context.assumptions.one_dispatcher && self.servers[server].can_call() {
            self.dispatch_event(server, Event::UnitRepaired);
        }
    }

    /// In an ideal pool, lets the dispatcher act just before `part` fails.
    pub(crate) fn anticipate_fault(&mut self, part: scenario::Part) {
        let (server, part) = match part {
            scenario::Part::Server(server) => (server, None),
            scenario::Part::Storage(server) => (server, Some(Part::Storage)),
            scenario::Part::Imaging(server) => (server, Some(Part::Imaging)),
            _ => return,
        };
        if self.context.assumptions.one_dispatcher {
            // The evacuation frees space on the server, which must not attract other documents.
            self.servers[server].is_about_to_fail = part != Some(Part::Imaging);
            self.step_dispatcher_before_fault(server, part);
            self.run_follow_ups();
            self.servers[server].is_about_to_fail = false;
        }
    }
}

/// Tells the dispatcher where job `id` was moved, or that the move failed if `to` is `None`.
fn notify_move_result(context: &mut Context<'_>, id: JobId, from: ServerId, to: Option<ServerId>) {
    let (peer, succeeded) = (to.unwrap_or(from), to.is_some());
    // The result is reported as the end of a transfer, from the sender's side.
    let side = HandoverSide::Giver;
    context.enqueue_input(
        from,
        Input::TransferEnded { peer, job: id, round: 0, side, whole: succeeded },
    );
}
