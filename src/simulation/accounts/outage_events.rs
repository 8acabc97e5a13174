//! Enters the events of a run in the [`OutageBook`](super::outage_book::OutageBook).

use super::Accounts;
use super::outage_scope::OutageScope;
use crate::base::ids::{Part, ServerId};
use crate::protocol::CallEnd;
use crate::protocol::Medium;
use crate::record::events::Annotation;
use crate::record::events::Noticer;
use crate::record::findings::PartState;
use crate::simulation::Context;
use crate::simulation::telephony::calls::{Call, CallKind};

impl Accounts<'_, '_> {
    /// Opens the account of an outage, with the faxes that it finds. Called before the failure takes effect.
    pub(crate) fn record_outage_start(&mut self, part: Part, state: PartState) {
        let Context { scenario, now, .. } = *self.context;
        let scope = OutageScope::new(part, self.servers);
        let Some(index) =
            self.outage_book.begin(now, scenario, scope, state, self.service.served_at(now))
        else {
            return;
        };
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
        for (id, group) in met {
            self.outage_book.enter(index, self.faxes.get_mut(id), group);
        }
    }

    pub(crate) fn record_outage_end(&mut self, part: Part) {
        self.outage_book.end(self.context.now, part);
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
