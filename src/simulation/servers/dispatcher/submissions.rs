//! Assigns the documents that clients submit to the servers of an ideal pool, and redirects those
//! that wait whenever space is freed.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::Dispatcher;
use super::queue::{GroupId, GroupKey, Pass, Submission};
use crate::base::ids::{ClientId, LanId, ServerId};
use crate::base::units::Bytes;
use crate::models::network::transport;
use crate::protocol::{Input, Part};
use crate::simulation::Core;
use crate::simulation::faxes::jobs::Job;
use crate::simulation::lans::sessions::Sessions;
use crate::simulation::server_choice::ServerChoice;
use crate::simulation::servers::Servers;
use crate::simulation::servers::host::Host;

/// Groups of waiting documents, each with its oldest document. The oldest of all comes first.
type GroupsByAge = BinaryHeap<Reverse<(Submission, GroupId)>>;

impl Dispatcher {
    /// Returns the server to submit `job` to: the first that its client reaches and that has space
    /// for it, or else the fallback server.
    pub(crate) fn submission_server(&self, run: &Core<'_, '_>, job: &Job) -> ServerId {
        let scenario = run.context.scenario;
        let servers = &run.servers;
        let client = ServerChoice::of(run, job.sender);
        let bytes = job.raw_size(&scenario.documents);
        let preferred = &scenario.clients[job.submitted_for.index()].servers;
        let has_space = |&server: &ServerId| {
            let host = &servers[server];
            host.accepts_jobs() && host.station.disk.fits(bytes)
        };
        let may_fit = bytes <= self.bounds.max_free.get();
        if may_fit
            && let Some(server) = self
                .servers_starting_with(preferred)
                .filter(has_space)
                .find(|&server| client.reaches(server))
        {
            return server;
        }
        let fallback = self.fallback_server(run, job);
        if !may_fit || client.reaches(fallback) {
            return fallback;
        }
        // The client is cut off from all servers, and its upload waits for the repair.
        self.servers_starting_with(preferred).find(has_space).unwrap_or(fallback)
    }

    /// Returns the LAN at which the uploads of `client` enter the pool: that of a working server on the
    /// client's own LAN, or else of its own server. The pool moves them on to any disk at no cost, so
    /// a full disk never sends a client across a thin link.
    pub(crate) fn entry_lan(&self, run: &Core<'_, '_>, client: ClientId) -> Option<LanId> {
        let spec = &run.context.scenario.clients[client.index()];
        let client_lan = spec.lan.id();
        let is_local = |server: &ServerId| run.servers[*server].config.lan() == client_lan;
        let choice = ServerChoice::of(run, client);
        let mut candidates = self.servers().filter(is_local).chain([spec.servers[0]]);
        let entry = candidates.find(|&it| run.servers[it].accepts_jobs() && choice.reaches(it))?;
        Some(run.servers[entry].config.lan())
    }

    /// Returns the server to use when none has space for `job`. This is the first whose disk
    /// could hold the job when empty, preferably a reachable one, or else the first in the
    /// client's list.
    fn fallback_server(&self, run: &Core<'_, '_>, job: &Job) -> ServerId {
        let scenario = run.context.scenario;
        let servers = &run.servers;
        let client = ServerChoice::of(run, job.sender);
        let bytes = job.raw_size(&scenario.documents);
        let preferred = &scenario.clients[job.submitted_for.index()].servers;
        let is_large_enough = |&server: &ServerId| {
            servers.disk(server).capacity() >= bytes && !servers.is_idle_standby(server)
        };
        let mut candidates =
            self.servers_starting_with(preferred).filter(is_large_enough).peekable();
        let first = candidates.peek().copied().unwrap_or(preferred[0]);
        candidates.find(|&server| client.reaches(server)).unwrap_or(first)
    }

    /// Returns the groups whose documents would now go to another server, or `None` if the bounds
    /// rule that out. `max_free` is the most free space on a server.
    fn groups_to_redirect(&self, run: &Core<'_, '_>, max_free: Bytes) -> Option<GroupsByAge> {
        if self.bounds.all_at_fallback.get() && max_free < self.bounds.min_waiting_size.get() {
            return None;
        }
        self.bounds.max_free.set(max_free);
        let mut min_waiting_size = Bytes::new(u64::MAX);
        let mut redirected = Vec::new();
        for (group, key) in self.queue.groups() {
            min_waiting_size = min_waiting_size.min(key.size);
            let should_move = if key.outage_count.is_some() {
                // These documents wait at their first choice, so no search is needed.
                let host = &run.servers[key.server];
                key.size <= max_free && !(host.station.disk.fits(key.size) && host.accepts_jobs())
            } else {
                let oldest = run.faxes.get(self.queue.oldest(group).0);
                self.submission_server(run, oldest) != key.server
            };
            if should_move {
                redirected.push(Reverse((self.queue.oldest(group), group)));
            }
        }
        self.bounds.min_waiting_size.set(min_waiting_size);
        self.bounds.all_at_fallback.set(max_free < min_waiting_size && redirected.is_empty());
        Some(redirected.into())
    }

    /// Moves the groups that submitting again would only send to the back of their queues, and
    /// removes them from `groups`.
    fn skip_groups_without_space(
        &mut self,
        groups: &mut GroupsByAge,
        pass: Pass,
        max_free: Bytes,
        outage_count: Option<u64>,
    ) {
        groups.retain(|&Reverse((_, group))| {
            let key = self.queue.key(group);
            let only_moves_back = key.size > max_free && key.outage_count == outage_count;
            if only_moves_back {
                self.queue.move_to_back(group, pass);
            }
            !only_moves_back
        });
    }
}

impl Servers<'_> {
    /// Takes a document out of the admission queue of `server`, if it is there.
    #[inline]
    pub(crate) fn leave_admission_queue(
        &mut self,
        sessions: &mut Sessions,
        server: ServerId,
        session_id: transport::Direction,
        token: u32,
    ) {
        let queue = &mut self.hosts[server.index()].admission_queue;
        if let Some(dispatcher) = &mut self.dispatcher
            && sessions.get(token).is_submission()
        {
            if let Some(sequence) = dispatcher.queue.remove(token, queue) {
                sessions.set_sequence(token, sequence);
            }
        } else {
            queue.remove(session_id, token);
        }
    }

    /// Brings the order of the admission queue of `server` up to date.
    #[inline]
    pub(crate) fn refresh_admission_queue(&mut self, server: ServerId) {
        if let Some(dispatcher) = &mut self.dispatcher {
            dispatcher.queue.apply_moves(server, &mut self.hosts[server.index()].admission_queue);
        }
    }
}

impl Core<'_, '_> {
    /// Makes the submission `token` wait at its client for space on `server`.
    pub(crate) fn queue_in_pool(&mut self, server: ServerId, token: u32, priority: u8) {
        let transfer = self.lans.sessions().get(token);
        let id = transfer.payload.job();
        let session_id = transfer.session_id;
        let job = self.faxes.get(id);
        let size = job.raw_size(&self.context.scenario.documents);
        let submitted_for = job.submitted_for;
        let dispatcher = self.servers.dispatcher().expect("the servers are an ideal pool");
        let is_at_fallback = dispatcher.fallback_server(self, job) == server;
        dispatcher.bounds.all_at_fallback.update(|all| all && is_at_fallback);
        dispatcher.bounds.min_waiting_size.update(|smallest| smallest.min(size));
        // Submitting any other document again may change its server, its priority, the bytes to
        // transfer or the cause of its delay.
        let is_ordinary = is_at_fallback
            && server == self.context.scenario.clients[submitted_for.index()].servers[0]
            && !self.faxes.needs_resubmission(id)
            && !self.faxes.has_shared_image(id)
            && job.attribution.failed.is_none();
        let outage_count = if is_ordinary { self.outages.count_if_all_up() } else { None };
        let key = GroupKey { server, session_id, submitted_for, priority, size, outage_count };
        let sequence = self.lans.sessions_mut().next_sequence();
        let Servers { dispatcher, hosts, .. } = &mut self.servers;
        let dispatcher = dispatcher.as_mut().expect("the servers are an ideal pool");
        dispatcher.queue.push(
            key,
            (id, token),
            sequence,
            &mut hosts[server.index()].admission_queue,
        );
    }

    /// Redirects documents waiting at their clients to servers that have space, oldest first.
    /// Those that fit at first but come too late lose their place in the queue.
    pub(crate) fn redirect_pool_submissions(&mut self) {
        let max_free = self.servers.max_free_space();
        let dispatcher = self.servers.dispatcher().expect("the servers are an ideal pool");
        if let Some(groups) = dispatcher.groups_to_redirect(self, max_free) {
            self.resubmit_groups(groups, max_free);
        }
    }

    /// Submits the documents of some groups again, oldest first. `groups` has the oldest document
    /// of each, and `max_free` is the most free space on a server.
    fn resubmit_groups(&mut self, mut groups: GroupsByAge, mut max_free: Bytes) {
        let pass = Pass { base: self.lans.sessions_mut().next_sequence() };
        let outage_count = self.outages.count_if_all_up();
        while let Some(Reverse((submission, group))) = groups.pop() {
            let (job, token) = submission;
            let queue = &self.servers.expect_dispatcher().queue;
            let may_fit = queue.key(group).size <= max_free;
            let next = queue.next_after(group, submission);
            groups.extend(next.map(|next| Reverse((next, group))));
            self.lans.sessions_mut().skip_to_sequence(pass.transfer_sequence(job));
            self.withdraw_submission(token);
            self.submit_document(job);
            if !may_fit || outage_count.is_none() {
                continue;
            }
            let former_max_free = std::mem::replace(&mut max_free, self.servers.max_free_space());
            if max_free < former_max_free {
                let dispatcher = self.servers.expect_dispatcher();
                dispatcher.skip_groups_without_space(&mut groups, pass, max_free, outage_count);
            }
        }
        let newest = self.faxes.newest_id();
        self.lans.sessions_mut().skip_to_sequence(pass.queue_sequence(newest) + 1);
    }

    /// Offers the space freed on `server` to submissions and pages waiting anywhere in the pool.
    pub(crate) fn on_pool_space_freed(&mut self, server: ServerId) {
        self.redirect_pool_submissions();
        let needs_space =
            |host: &Host| host.station.has_pending_page() || host.lifecycle.is_draining();
        if self.servers.iter().any(needs_space) {
            self.context.enqueue_input(server, Input::Usable(Part::Disk));
        }
    }
}
