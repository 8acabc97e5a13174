//! Daily schedules: the send windows of faxes (the hours in which they may be sent), and the
//! operating hours of facsimiles (remote fax machines).

use std::collections::BTreeMap;

use super::Telephony;
use crate::base::ids::{FacsimileId, JobId, Part, ServerId};
use crate::base::units::Time;
use crate::node::station;
use crate::protocol::{CallEnd, Input, Output};
use crate::record::causes::Cause;
use crate::scenario::Scenario;
use crate::simulation::faxes::jobs::Job;
use crate::simulation::faxes::references::JobRef;
use crate::simulation::{Context, Core, SimEvent};

/// Dials postponed until their send window opens. Two servers may each have one for the same job.
#[derive(Debug, Default)]
pub(crate) struct PostponedDials {
    /// Keyed, and so ordered, by the opening time of the window, the priority, the job and the
    /// server.
    queue: BTreeMap<(Time, u8, JobId, ServerId), JobRef>,
    /// The opening time for each job and server.
    opens_at: BTreeMap<(JobId, ServerId), Time>,
}

impl PostponedDials {
    pub(crate) fn is_empty(&self) -> bool {
        self.opens_at.is_empty()
    }
}

/// Returns when the send window of `job` next opens, or `None` if it may be sent now.
pub(crate) fn next_window_opening(scenario: &Scenario, job: &Job, now: Time) -> Option<Time> {
    let next = scenario.traffic[job.source as usize].hours.as_ref()?.next(scenario.start, now);
    (next > now).then_some(next)
}

impl Core<'_, '_> {
    /// Postpones the dial of job `id` if its send window is closed, and returns whether it did. A
    /// postponed dial occupies no line.
    pub(crate) fn postpone_if_outside_window(&mut self, server: ServerId, id: JobId) -> bool {
        let job = self.faxes.get(id);
        let Some(at) = next_window_opening(self.context.scenario, job, self.context.now) else {
            return false;
        };
        self.postpone_dial(server, id, at, Cause::Later);
        true
    }

    /// Postpones the dial of job `id` until `at`. The wait counts towards `cause`.
    pub(super) fn postpone_dial(&mut self, server: ServerId, id: JobId, at: Time, cause: Cause) {
        let job = self.faxes.get(id);
        let postponed = &mut self.telephony.postponed;
        // One event serves all dials with the same opening time.
        let next_dial = postponed.queue.range((at, 0, JobId(0), ServerId(0))..).next();
        if next_dial.is_none_or(|(key, _)| key.0 != at) {
            self.context.queue.push(at, SimEvent::SendWindowOpens);
        }
        postponed.queue.insert((at, job.options.priority, id, server), self.faxes.reference(id));
        postponed.opens_at.insert((id, server), at);
        self.accounts().set_time_cause_at(server, id, cause);
        self.dispatch_event(server, station::Event::Postponed(id));
    }

    /// Dials the postponed faxes whose window has opened, most urgent first.
    pub(crate) fn on_send_window_open(&mut self) {
        while let Some(entry) =
            self.telephony.postponed.queue.first_entry().filter(|it| it.key().0 <= self.context.now)
        {
            let ((.., id, server), _) = entry.remove_entry();
            self.telephony.postponed.opens_at.remove(&(id, server));
            let to = self.faxes.get(id).facsimile;
            self.execute_output(server, Output::Dial { job: id, to });
        }
    }

    /// Removes the postponed dial of job `id` at `server`. Returns whether there was one.
    pub(super) fn remove_postponed_dial(&mut self, server: ServerId, id: JobId) -> bool {
        let Some(at) = self.telephony.postponed.opens_at.remove(&(id, server)) else {
            return false;
        };
        let priority = self.faxes.get(id).options.priority;
        self.telephony.postponed.queue.remove(&(at, priority, id, server));
        true
    }

    /// Cancels the postponed dial of job `id` at `server`, if any, and reports it to the server's
    /// protocol node as a call that ended with `end`. If one dispatcher controls all servers, the
    /// dial is cancelled at whichever server has it.
    pub(crate) fn cancel_postponed_dial(&mut self, server: ServerId, id: JobId, end: CallEnd) {
        let first_dial = self.telephony.postponed.opens_at.range((id, ServerId(0))..).next();
        let server = match first_dial {
            Some((&(job, waiting_server), _))
                if job == id && self.servers.have_same_node(server, waiting_server) =>
            {
                waiting_server
            }
            _ => server,
        };
        if self.remove_postponed_dial(server, id) {
            self.context.enqueue_input(server, Input::CallEnded { job: id, end });
        }
    }

    /// Removes all postponed dials of a server that can no longer call. If the protocol supports
    /// it, they are handed back to the server's node as calls that were never made. Otherwise they
    /// are reported as calls that ended with `end`.
    pub(crate) fn cancel_all_postponed_dials(&mut self, server: ServerId, end: CallEnd) {
        self.return_postponed_dials(server);
        for id in self.telephony.postponed_jobs(server) {
            self.cancel_postponed_dial(server, id, end);
        }
    }

    /// Hands the postponed dials of `server` back to its protocol node as calls that were never
    /// made, if the protocol supports that.
    pub(crate) fn return_postponed_dials(&mut self, server: ServerId) {
        if self.context.assumptions.takes_back_dials {
            for id in self.telephony.postponed_jobs(server) {
                self.remove_postponed_dial(server, id);
                self.dispatch_event(server, station::Event::DialReturned(id));
            }
        }
    }

    /// Switches off the facsimiles that start outside their operating hours, and schedules each
    /// facsimile's next toggle.
    pub(crate) fn schedule_facsimile_hours(&mut self) {
        for index in 0..self.telephony.facsimiles.len() {
            let id = FacsimileId::from(index);
            if let Some(hours) = &self.context.scenario.facsimiles[index].hours {
                if !hours.include(self.context.scenario.start, self.context.now) {
                    self.switch_off(Part::Facsimile(id));
                }
                schedule_facsimile_toggle(&mut self.context, id);
            }
        }
    }

    /// Switches facsimile `id` on or off at the start or end of its operating hours.
    pub(crate) fn on_facsimile_toggle(&mut self, id: FacsimileId) {
        let part = Part::Facsimile(id);
        let hours = self.context.scenario.facsimiles[id.index()].hours.as_ref();
        if hours.is_none_or(|hours| hours.include(self.context.scenario.start, self.context.now)) {
            self.switch_on(part);
        } else {
            self.switch_off(part);
        }
        schedule_facsimile_toggle(&mut self.context, id);
    }

    /// Switches facsimile `id` on, which starts its waiting faxes, or off, which drops its calls.
    pub(crate) fn set_facsimile_on(&mut self, id: FacsimileId, is_on: bool) {
        self.telephony.facsimiles[id.index()].is_off = !is_on;
        if is_on {
            let facsimile = &mut self.telephony.facsimiles[id.index()];
            let ready_count = facsimile.waiting.len().min(facsimile.idle_lines as usize);
            for job in facsimile.waiting.drain(..ready_count) {
                self.context.queue.push(self.context.now, SimEvent::Redial { job });
            }
            return;
        }
        for call in self.telephony.calls.ids_where(|call| call.occupies_facsimile(id)) {
            self.drop_call(call, CallEnd::Broken);
        }
    }
}

impl Telephony {
    /// Returns the jobs with a postponed dial at `server`, in dialling order.
    fn postponed_jobs(&self, server: ServerId) -> Vec<JobId> {
        let keys = self.postponed.queue.keys();
        // A key is (opening time, priority, job, server).
        keys.filter(|queue_key| queue_key.3 == server).map(|queue_key| queue_key.2).collect()
    }
}

fn schedule_facsimile_toggle(context: &mut Context<'_>, id: FacsimileId) {
    let Some(hours) = &context.scenario.facsimiles[id.index()].hours else { return };
    let start = context.scenario.start;
    let at = if hours.include(start, context.now) {
        hours.end(start, context.now)
    } else {
        Some(hours.next(start, context.now))
    };
    if let Some(at) = at {
        context.queue.push(at, SimEvent::FacsimileToggle { facsimile: id });
    }
}
