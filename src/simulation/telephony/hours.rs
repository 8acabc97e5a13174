//! Hours: those in which documents may be sent, and those in which facsimiles are switched on.

use std::collections::BTreeMap;

use crate::ids::{FacsimileId, JobId, ServerId};
use crate::protocol::{CallEnd, Input, Output};
use crate::record::causes::Cause;
use crate::scenario;
use crate::simulation::faxes::references::Reference;
use crate::simulation::observer::Observer;
use crate::simulation::{Event, Simulation};
use crate::station;
use crate::units::Time;

/// Documents that servers wanted to send outside their hours: when each may be sent, its priority, and its server.
#[derive(Debug, Default)]
pub(crate) struct Later(BTreeMap<(Time, u8, JobId), (ServerId, Reference)>);

impl<O: Observer> Simulation<'_, O> {
    /// When this document may be sent, if not now.
    fn may_be_sent_at(&self, id: JobId) -> Option<Time> {
        let flow = &self.scenario.traffic[self.faxes.get(id).flow as usize];
        let next = flow.hours.as_ref()?.next(self.scenario.start, self.now);
        (next > self.now).then_some(next)
    }

    /// Whether a document that a server wants to send has to wait for its hours. It takes no line meanwhile.
    pub(crate) fn waits_for_hours(&mut self, server: ServerId, id: JobId) -> bool {
        let Some(at) = self.may_be_sent_at(id) else { return false };
        let job = self.faxes.get_mut(id);
        job.held_until = Some(at);
        let priority = job.handling.priority;
        if self
            .telephony
            .later
            .0
            .range((at, 0, JobId(0))..=(at, u8::MAX, JobId(u32::MAX)))
            .next()
            .is_none()
        {
            self.queue.push(at, Event::HoursBegin);
        }
        self.telephony.later.0.insert((at, priority, id), (server, self.faxes.refer(id)));
        self.goes_to_at(server, id, Cause::Later);
        self.befalls(server, station::Event::Postponed(id));
        true
    }

    /// Documents may be sent that have waited for that: the most urgent first.
    pub(crate) fn hours_begin(&mut self) {
        while let Some(entry) =
            self.telephony.later.0.first_entry().filter(|it| it.key().0 <= self.now)
        {
            let ((.., id), (server, _)) = entry.remove_entry();
            let job = self.faxes.get_mut(id);
            job.held_until = None;
            let to = job.facsimile;
            self.perform(server, Output::Dial { job: id, to });
        }
    }

    /// A document does not wait for its hours any longer, if it does.
    pub(crate) fn stops_waiting_for_hours(&mut self, id: JobId, end: CallEnd) {
        let job = self.faxes.get_mut(id);
        let Some(at) = job.held_until.take() else { return };
        let place = (at, job.handling.priority, id);
        let (server, _) = self.telephony.later.0.remove(&place).expect("it waits until then");
        self.give(server, Input::CallEnded { job: id, end });
    }

    /// This server can't call any more.
    pub(crate) fn nobody_waits_for_hours(&mut self, server: ServerId, end: CallEnd) {
        let waiting = self.telephony.later.0.iter().filter(|(_, (by, _))| *by == server);
        for id in waiting.map(|(&(.., id), _)| id).collect::<Vec<_>>() {
            self.stops_waiting_for_hours(id, end);
        }
    }

    /// Facsimiles are switched on and off by the clock on the wall.
    pub(crate) fn schedule_hours(&mut self) {
        for facsimile in 0..self.telephony.facsimiles.len() {
            let id = FacsimileId::from(facsimile);
            if let Some(hours) = &self.scenario.facsimiles[facsimile].hours {
                if !hours.include(self.scenario.start, self.now) {
                    self.switch_off(scenario::Part::Facsimile(id));
                }
                self.schedule_switch(id);
            }
        }
    }

    fn schedule_switch(&mut self, id: FacsimileId) {
        let Some(hours) = &self.scenario.facsimiles[id.index()].hours else { return };
        let start = self.scenario.start;
        let at = if hours.include(start, self.now) {
            hours.end(start, self.now)
        } else {
            Some(hours.next(start, self.now))
        };
        if let Some(at) = at {
            self.queue.push(at, Event::FacsimileSwitches { facsimile: id });
        }
    }

    /// Hours of a facsimile begin, or are over.
    pub(crate) fn facsimile_switches(&mut self, id: FacsimileId) {
        let part = scenario::Part::Facsimile(id);
        let hours = self.scenario.facsimiles[id.index()].hours.as_ref();
        if hours.is_none_or(|hours| hours.include(self.scenario.start, self.now)) {
            self.switch_on(part);
        } else {
            self.switch_off(part);
        }
        self.schedule_switch(id);
    }

    /// A facsimile is switched off, or on again: calls with it break off, and it sends what has waited.
    pub(crate) fn set_facsimile_on(&mut self, id: FacsimileId, is_on: bool) {
        self.telephony.facsimiles[id.index()].is_off = !is_on;
        if is_on {
            let facsimile = &mut self.telephony.facsimiles[id.index()];
            let next = facsimile.waiting.len().min(facsimile.idle_lines as usize);
            for job in facsimile.waiting.drain(..next) {
                self.queue.push(self.now, Event::Redial { job });
            }
            return;
        }
        for call in self.telephony.calls.numbers(|call| call.is_with(id)) {
            self.break_call(call, CallEnd::Broken);
        }
    }
}
