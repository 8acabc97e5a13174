//! Process pauses: a server freezes, as in a VM migration or a long garbage collection, and then
//! resumes with its memory intact.
//!
//! The server's calls drop, because a frozen modem misses T.30's timeouts. Callers, clients and
//! peers get no answer during the pause. Messages wait in their sessions, and expired timers fire
//! when the server resumes.

use crate::base::ids::{Part, ServerId};
use crate::base::units::Time;
use crate::protocol::{CallEnd, Input};
use crate::record::events::TraceEvent;
use crate::record::findings::PartState;
use crate::simulation::accounts::open_account::Incident;
use crate::simulation::servers::lifecycle::Resumption;
use crate::simulation::{Core, FollowUp};

impl Core<'_, '_> {
    /// Pauses `server` until `until`, or extends its current pause.
    pub(crate) fn pause_server(&mut self, server: ServerId, until: Time) {
        let host = &mut self.servers[server];
        if host.lifecycle.extend_pause(until) {
            return;
        }
        if !host.is_up() {
            return self.keep_down_until(server, until);
        }
        self.start_outage(Part::Server(server), PartState::Paused, &mut |run| {
            run.freeze(server, until);
        });
    }

    fn freeze(&mut self, server: ServerId, until: Time) {
        self.emit(&TraceEvent::Paused(server));
        self.pin_journal_jobs(server);
        self.servers[server].lifecycle.pause(self.context.now, until);
        self.faults.record_server_down(self.context.now, server);
        self.drop_all_calls(server, CallEnd::Broken);
        self.redirect_queued_submissions();
    }

    /// Handles a pause that overlaps a crash. The server has lost its memory, so it restarts instead of
    /// resuming, once the pause has ended and the crash has been repaired. To this end, the pause counts as one
    /// more failure of the server, which `resume_server` repairs.
    fn keep_down_until(&mut self, server: ServerId, until: Time) {
        if self.servers[server].lifecycle.keep_down_until(until) {
            self.fail_part(Part::Server(server));
        }
    }

    /// Called before `server` stops. If it is paused, discards its deferred inputs and keeps it down for the
    /// rest of the pause.
    pub(crate) fn convert_pause_to_crash(&mut self, server: ServerId) {
        let Some(pause) = self.servers[server].lifecycle.end_pause(self.context.now) else {
            return;
        };
        self.record_end_of_pause(server);
        self.keep_down_until(server, pause.until());
    }

    /// Defers `input` if `server` is paused. Returns `false` if the server must handle it now.
    #[cold]
    pub(crate) fn defer_input_if_paused(&mut self, server: ServerId, input: Input) -> bool {
        let job = input.job().filter(|&job| self.faxes.is_alive(job));
        let job_ref = job.map(|job| self.faxes.reference(job));
        self.servers[server].lifecycle.defer(input, job_ref)
    }

    /// Ends the pause caused by fault `index`. A pause needs no repair crew.
    pub(crate) fn on_pause_end(&mut self, index: u32) {
        self.accounts().record_outage_end(Incident::Fault(index));
        if let Some(server) = self.context.scenario.faults[index as usize].paused_server() {
            self.resume_server(server);
        }
        self.faults.schedule_next_failure(&mut self.context, index);
    }

    fn resume_server(&mut self, server: ServerId) {
        let pause = match self.servers[server].lifecycle.resume(self.context.now) {
            Resumption::NotYet => return,
            Resumption::Repair => return self.repair_part(Part::Server(server)),
            Resumption::Replay(pause) => pause,
        };
        self.record_end_of_pause(server);
        for input in pause.deferred_inputs() {
            self.context.enqueue_input(server, input);
        }
        self.context.follow_ups.push_back(FollowUp::JournalReplayed(server));
        self.offer_all_idle_lines(server);
        self.offer_capacity(server);
        // `pause` keeps the jobs of its inputs alive until these have been handled.
        self.run_follow_ups();
    }

    fn record_end_of_pause(&mut self, server: ServerId) {
        self.emit(&TraceEvent::Resumed(server));
        self.faults.record_server_up(self.context.now, server);
        self.end_outage(Part::Server(server), PartState::Paused);
    }
}
