//! Why a call between a server and a facsimile does not get through: a failed part, or a working one that is full.

use super::calls::{Call, Far, Kind, Stage};
use crate::ids::{JobId, Part, ServerId};
use crate::protocol::{CallEnd, HandoverPurpose};
use crate::record::causes::{Cause, End};
use crate::record::events::{Detail, Obstacle, UnansweredCall};
use crate::simulation::Simulation;
use crate::simulation::observer::{Finds, Observer, TraceEvent};
use crate::units::Time;

impl<O: Observer> Simulation<'_, O> {
    /// A call has been dialled: records what keeps it from being answered, if anything does.
    pub(super) fn attribute_dial(&mut self, id: u32) {
        let call = &self.telephony[id];
        let (server, job) = (call.server, self.faxes.get(call.job()));
        let trunks = self.telephony.trunks();
        let (failed, full) = match (call.stage, call.far) {
            (Stage::Rejected(_), _) => {
                (trunks.any_down(server).map(Part::Trunk), trunks.working(server))
            }
            (Stage::Unanswered, Far::Facsimile(..)) => (Some(Part::Line(server)), None),
            (Stage::Unanswered, _) => (self.failed(Part::Facsimile(job.facsimile)), None),
            _ => (None, None),
        };
        self.telephony[id].failed_part = failed;
        let job = self.faxes.get_mut(self.telephony[id].job());
        job.attribution.server = server;
        job.attribution.set_call(failed, full.map(Part::Trunk));
    }

    /// A server answers a call that another one would have taken, if that were working.
    pub(super) fn attribute_overflow(&mut self, id: JobId, answering: ServerId) {
        if self.outages.down().is_empty() {
            return;
        }
        let job = self.faxes.get(id);
        let called = &self.scenario.number_called(job.flow, job.terminal, job.dials).servers;
        let mut skipped = called.iter().take_while(|&&server| server != answering);
        if let Some(part) = skipped.find_map(|&server| self.failure_to_answer(server)) {
            self.faxes.get_mut(id).attribution.met = Some(part);
        }
    }

    /// The server drops a call. If it comes in, the reason is that the fax can't be stored.
    pub(crate) fn attribute_drop(&mut self, id: u32) {
        let Some(call) = self.telephony.call(id).filter(|call| call.kind == Kind::Incoming) else {
            return;
        };
        let (server, job) = (call.server, self.faxes.get(call.job()));
        let is_mirrored =
            job.hand_overs().iter().any(|it| it.header().purpose == HandoverPurpose::Mirror);
        let lacks_copy = is_mirrored || job.account.cause() == Cause::SecondCopy;
        let failed = self.failed(Part::Storage(server)).or(job.account.blocked_by());
        let failed = failed.or_else(|| {
            lacks_copy.then(|| self.failure_to_reach_a_peer(server).or(job.attribution.met))?
        });
        let obstacle = match failed {
            _ if lacks_copy => Obstacle::SecondCopy,
            Some(part) => Obstacle::Outage(part),
            None => Obstacle::Disk(server),
        };
        let call = &mut self.telephony[id];
        (call.failed_part, call.not_stored) = (failed, Some(obstacle));
    }

    /// A call is over: records why it failed, if it did.
    pub(crate) fn attribute_call(&mut self, call: &Call, end: CallEnd) {
        let job = self.faxes.get_mut(call.job());
        if end == CallEnd::Complete {
            job.end = None;
            return job.attribution.set_call(None, None);
        }
        job.attribution.set_call(call.failed_part, job.attribution.full);
        if call.kind != Kind::Incoming {
            return;
        }
        job.end = Some(match (call.not_stored, call.stage) {
            (Some(_), _) => End::CallerNotStored,
            (None, Stage::Unanswered) => End::CallerUnanswered,
            (None, _) => End::CallerBroken,
        });
        // A call that is cut off after the answer has got through.
        let rang_out = || call.failed_part.map_or(Obstacle::Other(Cause::Call), Obstacle::Outage);
        if let Some(obstacle) = call.not_stored.or_else(|| call.answered.is_none().then(rang_out)) {
            self.count_unanswered(call.job(), (call.server, Finds::Line), call.dialled, obstacle);
        }
    }

    /// No server takes a facsimile's call to the number of which `first` is the first server.
    pub(super) fn not_answered(&mut self, id: JobId, first: ServerId) {
        let finds = self.why_not_answered(id);
        self.dialled(id, first, finds);
        self.tell_of(id, TraceEvent::NotAnswered { server: first, job: id });
        let (obstacle, failed) = self.obstacle_to_answer(id, first);
        let (end, full) = match obstacle {
            Obstacle::Lines(server) => (End::CallerBusy, server.map(Part::Line)),
            Obstacle::Channels(trunk) => (End::CallerBusy, trunk.map(Part::Trunk)),
            _ => (End::CallerDown, None),
        };
        self.faxes.get_mut(id).attribution.set_call(failed, full);
        self.goes_to(id, Cause::Caller);
        self.fails_by(id, end);
        self.count_unanswered(id, (first, finds), self.now, obstacle);
    }

    fn count_unanswered(
        &mut self,
        id: JobId,
        (server, finds): (ServerId, Finds),
        dialled: Time,
        obstacle: Obstacle,
    ) {
        let dial = self.dial(id, server, finds);
        self.annotate(id, Detail::Unanswered(UnansweredCall { dial, dialled, obstacle }));
    }

    /// What stopped a caller whom no server has answered, and the failed part behind that.
    fn obstacle_to_answer(&self, id: JobId, first: ServerId) -> (Obstacle, Option<Part>) {
        let job = self.faxes.get(id);
        let called = &self.scenario.number_called(job.flow, job.terminal, job.dials).servers;
        let failed = called.iter().find_map(|&server| self.failure_to_answer(server));
        let others = if self.assumes.one_dispatcher {
            self.all_from(called).skip(called.len()).collect()
        } else if called.iter().any(|&server| self.can_be_called(server)) {
            Vec::new()
        } else {
            self.stand_ins(first, id)
        };
        let works = |server: &&ServerId| self.failure_to_answer(**server).is_none();
        let are_tried = self.scenario.failover || self.assumes.one_dispatcher;
        let tried = if are_tried { &others[..] } else { &[] };
        let working = called.iter().chain(tried).filter(works);
        let Some(&server) = working.clone().next() else {
            let obstacle = match failed {
                Some(part) if !others.iter().any(|it| works(&it)) => Obstacle::Outage(part),
                _ => Obstacle::NoFailover,
            };
            return (obstacle, failed);
        };
        let has_line = |server: &&ServerId| self.sites[server.index()].lines.take_calls();
        let obstacle = match working.clone().find(has_line) {
            Some(&server) => Obstacle::Channels(self.telephony.trunks().working(server)),
            None => Obstacle::Lines(working.clone().nth(1).is_none().then_some(server)),
        };
        let failed = failed.or_else(|| tried.iter().find_map(|&it| self.failure_to_answer(it)));
        (obstacle, failed.or_else(|| working.clone().find_map(|&it| self.cause_of_shortage(it))))
    }

    /// Why a server can't take any call.
    fn failure_to_answer(&self, server: ServerId) -> Option<Part> {
        self.failed(Part::Server(server)).or_else(|| self.failure_to_call(server))
    }
}
