//! Finds the failed part behind a fax's wait, failure or loss, from the state of the network.
//!
//! A wait is examined when it begins and whenever a part fails. The part then stays responsible until the fax moves on, so that
//! a retry interval that outlasts the repair still counts for the outage. Only waits in queues are released at the repair; the
//! `backlog` module accounts for what the outage adds to those.

use super::attribution::Attribution;
use super::jobs::{Direction, Job, Outcome, Reading};
use crate::ids::{JobId, LanId, Part, ServerId};
use crate::protocol::HandoverPurpose;
use crate::record::causes::{Cause, End};
use crate::record::findings::PartState;
use crate::simulation::Simulation;
use crate::simulation::observer::Observer;

impl<O: Observer> Simulation<'_, O> {
    /// A part fails or is drained: `fail` carries that out.
    pub(crate) fn outage_begins(
        &mut self,
        part: Part,
        state: PartState,
        fail: &mut dyn FnMut(&mut Self),
    ) {
        self.outages.begin(self.now, part, state);
        let outer = self.outages.failing.replace(part);
        fail(self);
        self.outages.failing = outer;
        // Only calls meet a remote machine.
        if !matches!(part, Part::Facsimile(_)) {
            self.examine_waits(&|job| job.account.blocked_by().is_none());
        }
    }

    /// A part works again.
    pub(crate) fn outage_ends(&mut self, part: Part, state: PartState) {
        self.outages.end(self.now, part, state);
        let is_released = |job: &Job| {
            let is_retry = matches!(
                job.account.cause(),
                Cause::Call
                    | Cause::Pause
                    | Cause::Caller
                    | Cause::Transfer
                    | Cause::Peers
                    | Cause::SecondCopy
            );
            job.account.blocked_by() == Some(part) && !is_retry
        };
        if !matches!(part, Part::Facsimile(_)) {
            self.examine_waits(&is_released);
        }
    }

    fn examine_waits(&mut self, is_examined: &dyn Fn(&Job) -> bool) {
        let jobs = self.faxes.iter().filter(|job| job.outcome.is_none() && is_examined(job));
        for (id, cause) in jobs.map(|job| (job.id, job.account.cause())).collect::<Vec<_>>() {
            self.goes_to(id, cause);
        }
    }

    /// The failed part that keeps a fax waiting for `cause`.
    #[cold]
    pub(super) fn blocker(&self, job: &Job, cause: Cause) -> Option<Part> {
        let Attribution { server, failed, .. } = job.attribution;
        if job.is_gone() && cause != Cause::Reader {
            return failed;
        }
        let is_stuck = || self.dead_holder(job);
        match cause {
            Cause::Call => match job.call {
                Some(call) => self.telephony.call(call).and_then(|call| call.failed_part),
                None => failed.or_else(is_stuck),
            },
            Cause::Caller => self.failed(Part::Facsimile(job.facsimile)).or(failed),
            Cause::Pause => failed.or_else(is_stuck),
            Cause::Reader => is_stuck().filter(|_| matches!(job.reading, Reading::Unaware)),
            Cause::Later | Cause::Down => is_stuck(),
            Cause::Line | Cause::Channel | Cause::Number => {
                is_stuck().or_else(|| self.failure_to_dial(server))
            }
            Cause::Coding => is_stuck().or_else(|| self.failed(Part::Imaging(server))),
            Cause::Storage => {
                self.failure_to_transfer(job).or_else(|| self.failure_to_clear_disk(server))
            }
            Cause::Transfer => self.failure_to_transfer(job),
            Cause::Peers => is_stuck()
                .or_else(|| self.failure_to_hand_over(job))
                .or_else(|| job.account.blocked_by()),
            Cause::SecondCopy => is_stuck()
                .or_else(|| self.failure_to_hand_over(job))
                .or_else(|| self.failure_to_reach_a_peer(server)),
        }
    }

    /// The part, if it is down.
    pub(crate) fn failed(&self, part: Part) -> Option<Part> {
        self.outages.down().contains(&part).then_some(part)
    }

    /// The server that is down with the fax: the one that works on it, or every one that has it.
    fn dead_holder(&self, job: &Job) -> Option<Part> {
        let is_down = |server: &ServerId| !self.sites[server.index()].is_responsive();
        let only_holder = job.whole_at.first().filter(|_| job.whole_at.iter().all(is_down));
        let worker =
            Some(&job.attribution.server).filter(|it| !self.assumes.one_dispatcher && is_down(it));
        only_holder.or(worker).map(|&server| Part::Server(server))
    }

    /// Why a server can't make or take any call.
    pub(crate) fn failure_to_call(&self, server: ServerId) -> Option<Part> {
        let site = &self.sites[server.index()];
        if !site.is_responsive() {
            Some(Part::Server(server))
        } else if !site.can_call() {
            Some(Part::Unit(server))
        } else if site.lines.in_service() == 0 || site.lines.idle() + site.lines.busy() == 0 {
            self.failed_lines(server)
        } else {
            self.telephony.trunks().all_down(server).map(Part::Trunk)
        }
    }

    /// The lines of a server, if some have failed or are stuck.
    pub(crate) fn failed_lines(&self, server: ServerId) -> Option<Part> {
        self.failed(Part::Line(server)).or_else(|| self.failed(Part::Hook(server)))
    }

    /// Why nobody can dial for a fax that waits at this server.
    fn failure_to_dial(&self, server: ServerId) -> Option<Part> {
        if !self.assumes.one_dispatcher && !self.is_queue(server) {
            return self.failure_to_call(server);
        }
        let mut first = None;
        for other in (0..self.scenario.servers.len()).map(ServerId::from) {
            let failure =
                self.failure_to_call(other).or_else(|| self.failed_link(server, other))?;
            first.get_or_insert(failure);
        }
        first
    }

    /// Why a fax does not get from its client to its server, on to a peer or the queue, or back.
    fn failure_to_transfer(&self, job: &Job) -> Option<Part> {
        let server = job.attribution.server;
        let is_submitted = job.direction != Direction::Incoming && job.whole_at.is_empty();
        let client = if is_submitted { job.sender } else { job.terminal };
        let client = self.scenario.terminals[client.index()].lan.id();
        let refuses = || self.failed(Part::Server(server)).filter(|_| is_submitted);
        let queue = self.assumes.has_queue.then(|| self.scenario.queue_id());
        self.dead_holder(job)
            .or_else(refuses)
            .or_else(|| self.failed(Part::Storage(server)).filter(|_| job.whole_at.is_empty()))
            .or_else(|| self.failure_to_hand_over(job))
            .or_else(|| self.failure_to_reach(server, queue?))
            .or_else(|| {
                let is_for_client = job.hand_overs().is_empty() && job.call.is_none();
                self.failed_hop(client, self.sites[server.index()].lan).filter(|_| is_for_client)
            })
    }

    fn failure_to_hand_over(&self, job: &Job) -> Option<Part> {
        let is_awaited = |purpose| purpose != HandoverPurpose::Mirror || !job.accepted;
        let awaited = job.hand_overs().iter().filter(|it| is_awaited(it.header().purpose));
        awaited.filter(|it| it.call.is_none()).find_map(|it| self.failure_to_reach(it.from, it.to))
    }

    /// Why a document from one server can't be stored at another.
    pub(crate) fn failure_to_reach(&self, from: ServerId, to: ServerId) -> Option<Part> {
        self.failed(Part::Server(to))
            .or_else(|| self.failed(Part::Storage(to)))
            .or_else(|| self.failed_link(from, to))
    }

    pub(crate) fn failed_link(&self, from: ServerId, to: ServerId) -> Option<Part> {
        self.failed_hop(self.sites[from.index()].lan, self.sites[to.index()].lan)
    }

    fn failed_hop(&self, from: LanId, to: LanId) -> Option<Part> {
        self.lans.model().failed_hop(from, to)
    }

    /// Why no peer can keep a second copy for this server.
    pub(crate) fn failure_to_copy(&self, server: ServerId) -> Option<Part> {
        if self.assumes.copies < 2 || self.is_queue(server) {
            return None;
        }
        let mut first = None;
        for peer in self.peers.of(server) {
            let failure = self.failure_to_reach(server, peer)?;
            first.get_or_insert(failure);
        }
        first
    }

    /// Why one of a server's peers can't keep a second copy: it may be the one that the server waits for.
    pub(crate) fn failure_to_reach_a_peer(&self, server: ServerId) -> Option<Part> {
        if self.assumes.copies < 2 || self.is_queue(server) {
            return None;
        }
        self.peers.of(server).into_iter().find_map(|peer| self.failure_to_reach(server, peer))
    }

    /// Why the faxes that fill a server's disk do not leave it.
    fn failure_to_clear_disk(&self, server: ServerId) -> Option<Part> {
        let lan = self.sites[server.index()].lan;
        self.failure_to_copy(server)
            .or_else(|| self.failure_to_dial(server))
            .or_else(|| self.failed(Part::Imaging(server)))
            .or_else(|| self.failed_hop(lan, lan))
    }

    /// A part that may have led the protocol to lose or repeat this fax.
    pub(super) fn suspect(&self, job: &Job) -> Option<Part> {
        job.attribution.met.or_else(|| self.outages.any_since(job.arrived))
    }

    /// Records why a fax ends without being delivered, where a failed part is behind that.
    #[cold]
    pub(super) fn attribute_failure(&mut self, id: JobId, outcome: Outcome) {
        self.charge_backlog(id);
        let job = self.faxes.get(id);
        let Attribution { server, failed, full, .. } = job.attribution;
        let of_delay = self.cause_of_delay(job);
        let (end, failed) = match (outcome, job.end) {
            (Outcome::Lost, _) => match (job.whole_at.first(), failed) {
                (Some(&holder), _) => (Some(End::ServerDown), Some(Part::Server(holder))),
                (None, Some(Part::Storage(_))) => (Some(End::StorageFailed), failed),
                (None, _) => (None, self.suspect(job)),
            },
            (_, end @ Some(End::Busy | End::NoAnswer | End::Broken)) => match failed.or(of_delay) {
                None if full.is_some() => (Some(End::TrunkFull), None),
                part @ (None | Some(Part::Facsimile(_))) => (end, part),
                part => (Some(End::Outage), part),
            },
            (_, end @ Some(End::NoLine)) => {
                (end, job.account.blocked_by().or_else(|| self.cause_of_shortage(server)))
            }
            (_, end @ Some(End::StorageFailed | End::Unknown)) => {
                (end, failed.or_else(|| self.suspect(job)))
            }
            (_, end @ Some(End::Expired)) => (end, of_delay),
            (_, end @ Some(End::TooLarge)) => (end, None),
            (_, end) => (end, failed),
        };
        let job = self.faxes.get_mut(id);
        (job.end, job.attribution.failed) = (end, failed);
    }

    fn cause_of_delay(&self, job: &Job) -> Option<Part> {
        let (spent, outage) = job.account.until(self.now);
        job.cause_of_delay(&spent, outage.map(|outage| outage.part))
    }
}
