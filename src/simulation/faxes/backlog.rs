//! The delay that an outage adds to the queue of a server that works.
//!
//! In a queue served in order, a fax is delayed by the work that the outage has put in front of it. Each call of a fax that the
//! outage postponed or diverted adds its length, divided by the busy lines, to the server's backlog. While capacity is missing and
//! the rest is in use, every other call adds the missing share. The backlog never exceeds the work that the failed part could have
//! done meanwhile. A fax's time in queues counts for the outage up to that backlog, and no further: a site that is overloaded anyway
//! still has its lines named as the cause.

use super::jobs::Direction;
use crate::ids::{JobId, Part, ServerId};
use crate::record::causes::{Cause, NOTICED};
use crate::simulation::Simulation;
use crate::simulation::observer::Observer;
use crate::units::{Span, Time};

/// The extra delay at a server, and the part that caused it last.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Backlog {
    part: Part,
    delay: Span,
    /// The part's downtime before the outage that began this backlog.
    earlier_downtime: Span,
}

impl<O: Observer> Simulation<'_, O> {
    /// A call for this fax has held a line of the server for so long, and is about to release it.
    pub(crate) fn add_to_backlog(&mut self, server: ServerId, id: JobId, held: Span) {
        let job = self.faxes.get(id);
        let displaced = job.attribution.met.map(|part| (part, 1.0));
        let Some((part, share)) = displaced.or_else(|| self.missing_capacity(server)) else {
            return;
        };
        let (spent, outage) = job.account.until(self.now);
        let postponed =
            spent.on(Cause::Down).saturating_sub(outage.map_or(Span::ZERO, |it| it.in_backlog));
        let site = &self.sites[server.index()];
        let is_saturated = site.lines.spare() == 0 || self.telephony.trunks_are_full(server, 1);
        if !is_saturated && postponed < NOTICED {
            return;
        }
        let [downtime, latest] = self.outages.downtime(part, self.now);
        let same = site.backlog.filter(|backlog| backlog.part == part);
        let earlier_downtime =
            same.map_or(downtime.saturating_sub(latest), |it| it.earlier_downtime);
        let lost_work = downtime.saturating_sub(earlier_downtime).as_secs_f64()
            * self.relative_capacity(part, server);
        let added = held.as_secs_f64() * share / f64::from(site.lines.busy().max(1));
        let before = site.backlog.map_or(Span::ZERO, |backlog| backlog.delay);
        let most = Span::from_secs_f64(lost_work).max(postponed).max(before);
        let delay = (before + Span::from_secs_f64(added)).min(most);
        self.sites[server.index()].backlog = Some(Backlog { part, delay, earlier_downtime });
    }

    /// For how many seconds this server has to work to make up for a second in which the part is down, at most.
    fn relative_capacity(&self, part: Part, server: ServerId) -> f64 {
        let lines = |it: ServerId| {
            f64::from(self.scenario.servers.get(it.index()).map_or(1, |it| it.lines.max(1)))
        };
        match part {
            Part::Server(owner) | Part::Unit(owner) | Part::Line(owner) => {
                (lines(owner) / lines(server)).max(1.0)
            }
            _ => 1.0,
        }
    }

    /// A server dials for a fax. The backlog is over if the fax has neither waited nor met an outage.
    pub(crate) fn leave_queue(&mut self, server: ServerId, id: JobId) {
        if self.sites[server.index()].backlog.is_none() {
            return;
        }
        let job = self.faxes.get(id);
        let (spent, outage) = job.account.until(self.now);
        let is_prompt = outage.is_none() && spent.in_queues() < Span::from_secs(1);
        if is_prompt && job.attribution.met.is_none() && self.missing_capacity(server).is_none() {
            self.sites[server.index()].backlog = None;
        }
        self.faxes.get_mut(id).attribution.server = server;
        self.charge_backlog(id);
    }

    /// Counts a fax's time in queues for the outage behind its server's backlog.
    pub(crate) fn charge_backlog(&mut self, id: JobId) {
        let job = self.faxes.get_mut(id);
        // The shared queue has no lines of its own.
        let server =
            Some(job.attribution.server).filter(|it| it.index() < self.scenario.servers.len());
        if let Some(Backlog { part, delay, .. }) =
            self.sites[server.unwrap_or(job.home).index()].backlog
        {
            job.account.charge_backlog(self.now, part, delay);
        }
    }

    /// The failed part that takes most of the capacity for this server's faxes, and that share.
    fn missing_capacity(&self, server: ServerId) -> Option<(Part, f64)> {
        let shares = self.outages.down().iter().map(|&part| (part, self.share_lost(part, server)));
        shares.filter(|(_, share)| *share > 0.0).max_by(|one, other| one.1.total_cmp(&other.1))
    }

    fn share_lost(&self, part: Part, server: ServerId) -> f64 {
        let lines = |it: ServerId| self.scenario.servers.get(it.index()).map_or(0, |it| it.lines);
        let working = |it: ServerId| {
            let group = &self.sites[it.index()].lines;
            group.in_service().min(group.idle() + group.busy())
        };
        let (owner, lost) = match part {
            Part::Trunk(trunk) => return self.telephony.trunks().share_of(trunk, server),
            Part::Line(owner) | Part::Hook(owner) => (owner, lines(owner) - working(owner)),
            Part::Server(owner) | Part::Unit(owner) => (owner, lines(owner)),
            _ => return 0.0,
        };
        let is_shared =
            self.assumes.knows_peers || self.assumes.has_queue || self.assumes.one_dispatcher;
        let of = if owner == server {
            lines(server)
        } else if is_shared {
            lines(server) * self.scenario.servers.len() as u32
        } else {
            return 0.0;
        };
        (f64::from(lost) / f64::from(of.max(1))).min(1.0)
    }

    /// The failed part to which a working server owes its lack of lines: one of its own, or one that caused half of its calls.
    pub(crate) fn cause_of_shortage(&self, server: ServerId) -> Option<Part> {
        let own = self.failed_lines(server);
        let own = own.or_else(|| self.telephony.trunks().any_down(server).map(Part::Trunk));
        if own.is_some() || self.outages.any_since(Time::ZERO).is_none() {
            return own;
        }
        let (mut calls, mut displaced, mut part) = (0, 0, None);
        for job in self.telephony.jobs_in_calls(server).map(|id| self.faxes.get(id)) {
            let (spent, outage) = job.account.until(self.now);
            let is_delayed = spent.on(Cause::Down) >= NOTICED.max(spent.in_queues());
            let cause = job.attribution.met.or(outage.filter(|_| is_delayed).map(|it| it.part));
            let cause = cause.filter(|&part| !self.outages.is_slow(part));
            // A caller who was blocked only after the repair would otherwise pass the blame on for ever.
            let cause = cause.filter(|&part| {
                job.direction != Direction::Incoming
                    || self.outages.was_down_since(part, job.arrived)
            });
            calls += 1;
            displaced += u32::from(cause.is_some());
            part = part.or(cause);
        }
        // While the part is down, any call that it diverted here has taken a line from others.
        part.filter(|&part| 2 * displaced >= calls || self.failed(part).is_some())
    }
}
