//! Hours: those in which documents may be sent, and those in which facsimiles are switched on.

use std::collections::BTreeMap;

use crate::ids::{FacsimileId, JobId, ServerId};
use crate::protocol::{CallEnd, Input, Output};
use crate::record::causes::Cause;
use crate::scenario::{self, Scenario};
use crate::simulation::faxes::jobs::Job;
use crate::simulation::faxes::references::Reference;
use crate::simulation::observer::Observer;
use crate::simulation::{Event, Simulation};
use crate::station;
use crate::units::Time;

/// Dials that servers wanted to make outside their documents' hours. Two servers may each wait with one document.
#[derive(Debug, Default)]
pub(crate) struct Later {
    /// By the time at which each may be made, then by priority.
    queue: BTreeMap<(Time, u8, JobId, ServerId), Reference>,
    /// That time, for each document and server.
    until: BTreeMap<(JobId, ServerId), Time>,
}

impl Later {
    pub(crate) fn is_empty(&self) -> bool {
        self.until.is_empty()
    }
}

/// When a document may be sent, if not now.
pub(crate) fn next_window(scenario: &Scenario, job: &Job, now: Time) -> Option<Time> {
    let next = scenario.traffic[job.flow as usize].hours.as_ref()?.next(scenario.start, now);
    (next > now).then_some(next)
}

impl<O: Observer> Simulation<'_, O> {
    /// Whether a document that a server wants to send has to wait for its hours. It takes no line meanwhile.
    pub(crate) fn waits_for_hours(&mut self, server: ServerId, id: JobId) -> bool {
        let job = self.faxes.get(id);
        let Some(at) = next_window(self.scenario, job, self.now) else { return false };
        let later = &mut self.telephony.later;
        let first = later.queue.range((at, 0, JobId(0), ServerId(0))..).next();
        if first.is_none_or(|(place, _)| place.0 != at) {
            self.queue.push(at, Event::HoursBegin);
        }
        later.queue.insert((at, job.handling.priority, id, server), self.faxes.refer(id));
        later.until.insert((id, server), at);
        self.goes_to_at(server, id, Cause::Later);
        self.befalls(server, station::Event::Postponed(id));
        true
    }

    /// Documents may be sent that have waited for that: the most urgent first.
    pub(crate) fn hours_begin(&mut self) {
        while let Some(entry) =
            self.telephony.later.queue.first_entry().filter(|it| it.key().0 <= self.now)
        {
            let ((.., id, server), _) = entry.remove_entry();
            self.telephony.later.until.remove(&(id, server));
            let to = self.faxes.get(id).facsimile;
            self.perform(server, Output::Dial { job: id, to });
        }
    }

    /// Ends a server's wait for the hours of a document. Returns whether there was one.
    fn leaves_hours(&mut self, server: ServerId, id: JobId) -> bool {
        let Some(at) = self.telephony.later.until.remove(&(id, server)) else { return false };
        let priority = self.faxes.get(id).handling.priority;
        self.telephony.later.queue.remove(&(at, priority, id, server));
        true
    }

    /// A server does not wait for the hours of a document any longer, if it does. A dispatcher may say so at any server.
    pub(crate) fn stops_waiting_for_hours(&mut self, server: ServerId, id: JobId, end: CallEnd) {
        let first = self.telephony.later.until.range((id, ServerId(0))..).next();
        let server = match first {
            Some((&(job, waiting), _)) if job == id && self.assumes.one_dispatcher => waiting,
            _ => server,
        };
        if self.leaves_hours(server, id) {
            self.give(server, Input::CallEnded { job: id, end });
        }
    }

    /// The documents for whose hours this server waits, in their order.
    fn waiting_for_hours(&self, server: ServerId) -> Vec<JobId> {
        let places = self.telephony.later.queue.keys();
        places.filter(|place| place.3 == server).map(|place| place.2).collect()
    }

    /// This server can't call any more.
    pub(crate) fn nobody_waits_for_hours(&mut self, server: ServerId, end: CallEnd) {
        self.return_postponed_dials(server);
        for id in self.waiting_for_hours(server) {
            self.stops_waiting_for_hours(server, id, end);
        }
    }

    /// A node that takes dials back gets those that wait for their hours.
    pub(crate) fn return_postponed_dials(&mut self, server: ServerId) {
        if self.assumes.takes_back_dials {
            for id in self.waiting_for_hours(server) {
                self.leaves_hours(server, id);
                self.befalls(server, station::Event::DialReturned(id));
            }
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
