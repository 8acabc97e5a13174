//! Enters the events of a run in the [`OutageBook`].

use smallvec::SmallVec;

use super::Accounts;
use super::open_account::{Incident, OutageCause};
use super::outage_book::OutageBook;
use super::outage_scope::OutageScope;
use crate::base::ids::{JobId, Part, ServerId};
use crate::base::units::{Span, Time};
use crate::protocol::CallEnd;
use crate::protocol::Medium;
use crate::record::events::Annotation;
use crate::record::events::{Direction, Noticer};
use crate::record::findings::PartState;
use crate::scenario::calendar::DAY;
use crate::scenario::run_length::MAX_REPAIR_DAYS;
use crate::simulation::Context;
use crate::simulation::telephony::calls::{Call, CallKind};

impl Accounts<'_, '_> {
    /// Opens the account of an outage, with the faxes that it finds. Called once for all parts of the
    /// `incident`, before their failure takes effect.
    pub(crate) fn record_outage_start(
        &mut self,
        incident: Incident,
        state: PartState,
        repair_time: Option<Span>,
    ) {
        let Context { scenario, now, .. } = *self.context;
        let parts: SmallVec<Part, 1> = match incident {
            Incident::Fault(index) => {
                let faults = self.servers.joint_faults(&scenario.faults, index);
                faults.iter().map(|fault| fault.part).collect()
            }
            Incident::Drain(index) => {
                [Part::Server(scenario.drains[index as usize].server.id())].into()
            }
        };
        let latest_repair = Time::ZERO + scenario.length + DAY * MAX_REPAIR_DAYS;
        let repair_due = repair_time.map(|time| now + time).filter(|due| *due <= latest_repair);
        let cause = OutageCause { incident, state, repair_due };
        let scope = OutageScope::new(parts, self.servers);
        let mut met = Vec::new();
        for job in self.faxes.iter() {
            if !job.counted || !job.is_offered || job.outcome.is_some() || job.has_no_copy() {
                continue;
            }
            let call = job.call.and_then(|call| self.telephony.call(call));
            let calling_server =
                call.filter(|call| call.kind != CallKind::Held).map(|call| call.server);
            met.extend(
                scope.group_at_failure(scenario, job, calling_server).map(|group| (job.id, group)),
            );
        }
        let index =
            self.outage_book.begin(now, scenario, cause, scope, self.service.served_at(now));
        for (id, group) in met {
            OutageBook::enter(index, self.faxes.get_mut(id), group);
        }
    }

    /// Records the repair of the oldest unrepaired outage of `incident`.
    pub(crate) fn record_outage_end(&mut self, incident: Incident) {
        self.outage_book.end(self.context.now, incident);
    }

    /// Enters a job that is offered during an outage.
    #[cold]
    pub(super) fn record_offer_in_outage(&mut self, id: JobId) {
        let Context { scenario, now, .. } = *self.context;
        self.outage_book.enter_offer(scenario, self.faxes.get_mut(id));
        let job = self.faxes.get(id);
        let is_due = job.direction == Direction::Outgoing && job.due <= now;
        if is_due && job.account.is_some() && self.has_line_for_new_fax() {
            self.outage_book.watch(scenario, job, self.service.served_at(now));
        }
    }

    /// Stops watching recent faxes if no line is spare. Called whenever a fax moves on during an outage, as it does
    /// when it takes a line.
    pub(super) fn review_spare_lines(&mut self) {
        if self.outage_book.watched.needs_spare_line(self.context.now)
            && !self.has_line_for_new_fax()
        {
            self.outage_book.watched.record_shortage();
        }
    }

    /// Returns whether a working server has a line that it keeps neither for callers nor for its own clients.
    fn has_line_for_new_fax(&self) -> bool {
        (0..self.context.scenario.servers.len()).map(ServerId::from).any(|server| {
            let host = &self.servers[server];
            host.lines.spare() > host.config.own_lines()
                && !host.has_only_last_line()
                && self.telephony.trunks().idle_channels(server) > 0
                && !self.servers.is_idle_standby(server)
                && !host.renderer.is_failed()
                && self.outages.part_if_down(Part::Disk(server)).is_none()
                && self.blame().failure_to_call(server).is_none()
        })
    }

    /// Records that a server dials for job `id`.
    #[inline(always)]
    pub(crate) fn record_dial_in_outage(&mut self, id: JobId) {
        if !self.outage_book.watched.is_empty() {
            self.outage_book.end_watch(self.context.now, self.faxes.get(id));
        }
    }

    /// Records that `part` is declared dead, if it is.
    pub(crate) fn record_notice(&mut self, part: Part, by: Noticer) {
        if self.outage_book.notice(self.context.now, self.context.scenario, part, by) {
            self.recorder.emit_annotation(&Annotation::Noticed(part, by));
        }
    }

    /// Records that `server` now reaches `peer` only over `way`, or presumes it dead.
    pub(crate) fn record_lost_contact(
        &mut self,
        server: ServerId,
        peer: ServerId,
        way: Option<Medium>,
    ) {
        if way.is_none() {
            self.record_notice(Part::Server(peer), Noticer::Server(server));
        }
        if let Some(link) = self.blame().failed_link(server, peer) {
            self.record_notice(link, Noticer::Server(server));
        }
    }

    /// Records the failed trunks that no longer get calls.
    pub(crate) fn record_noticed_trunks(&mut self) {
        for &part in self.outages.down() {
            if let Part::Trunk(trunk) = part
                && !self.detection.access().silent.contains(&trunk)
            {
                self.record_notice(part, Noticer::TrunkServers);
            }
        }
    }

    /// Records that `call`, which a server has with a remote fax machine, ends without a result.
    pub(crate) fn record_dropped_call(&mut self, call: &Call, end: CallEnd) {
        let job = self.faxes.get_mut(call.job());
        if !job.counted {
            return;
        }
        let is_cut = self.outages.failing.is_some() && call.answered_at.is_some();
        if call.kind == CallKind::Outgoing && (is_cut || end == CallEnd::Unconfirmed) {
            self.recorder.emit_annotation(&Annotation::InDoubt(job.id));
        }
        if job.outcome.is_none() {
            self.outage_book.enter_dropped_call(
                self.context.now,
                self.context.scenario,
                job,
                call.server,
            );
        }
    }
}
