//! Process pauses: a server freezes, as in a VM migration or a long garbage collection, and then
//! resumes with its memory intact.
//!
//! The server's calls drop, because a frozen modem misses T.30's timeouts. Callers, clients and
//! peers get no answer during the pause. Messages wait in their sessions, and expired timers fire
//! when the server resumes.

use super::Core;
use super::faxes::references::JobRef;
use super::observer::TraceEvent;
use crate::base::ids::{Part, ServerId};
use crate::base::units::Time;
use crate::protocol::{CallEnd, Input};
use crate::record::findings::PartState;

/// An ongoing pause of a server.
#[derive(Debug)]
pub(crate) struct Pause {
    pub(crate) until: Time,
    /// Inputs to deliver on resuming, in order, each with a reference that keeps its job alive.
    deferred_inputs: Vec<(Input, Option<JobRef>)>,
}

impl Core<'_, '_> {
    /// Pauses `server` until `until`, or extends its current pause.
    pub(super) fn pause_server(&mut self, server: ServerId, until: Time) {
        let site = &mut self.servers[server];
        if let Some(pause) = &mut site.pause {
            return pause.until = pause.until.max(until);
        }
        if !site.is_up() {
            return self.keep_down_until(server, until);
        }
        self.start_outage(Part::Server(server), PartState::Paused, &mut |sim| {
            sim.emit(&TraceEvent::Paused(server));
            // Keep in memory the jobs that the server's journal (its durable log) may mention.
            sim.pin_journal_jobs(server);
            sim.servers[server].pause = Some(Pause { until, deferred_inputs: Vec::new() });
            sim.record_availability(server, false);
            sim.drop_all_calls(server, CallEnd::Broken);
            sim.redirect_queued_submissions();
        });
    }

    /// Handles a pause that overlaps a crash. The server has lost its memory, so it restarts
    /// instead of resuming, once the pause has ended and the crash has been repaired. To this end,
    /// the pause counts as one more failure of the server, which `resume_server` repairs.
    fn keep_down_until(&mut self, server: ServerId, until: Time) {
        let previous = self.servers[server].stays_down_until;
        self.servers[server].stays_down_until = previous.max(Some(until));
        if previous.is_none() {
            self.fail_part(Part::Server(server));
        }
    }

    /// Called before `server` stops. If it is paused, discards its deferred inputs and keeps it
    /// down for the rest of the pause.
    pub(super) fn convert_pause_to_crash(&mut self, server: ServerId) {
        let Some(pause) = self.end_pause(server) else { return };
        self.keep_down_until(server, pause.until);
    }

    /// Defers `input` if `server` is paused. Returns `false` if the server must handle it now,
    /// either because it is not paused or because the input is a disk failure. A disk failure is
    /// delivered even during a pause, so that the server never acts on lost documents.
    #[cold]
    pub(super) fn defer_input_if_paused(&mut self, server: ServerId, input: Input) -> bool {
        let job_ref = input
            .job()
            .filter(|&job| self.faxes.is_alive(job))
            .map(|job| self.faxes.reference(job));
        let Some(pause) = &mut self.servers[server].pause else { return false };
        match input {
            Input::DiskFailed => return false,
            // This is the result of a heartbeat call. Drop it: the pause broke the call, so the
            // result says nothing about the peer.
            Input::PeerCalled { .. } => {}
            _ => pause.deferred_inputs.push((input, job_ref)),
        }
        true
    }

    /// If the pause of `server` is over, resumes the server. If the server has also crashed, ends
    /// the pause's share of its downtime instead (see `keep_down_until`).
    pub(super) fn resume_server(&mut self, server: ServerId) {
        let now = self.context.now;
        if self.servers[server].stays_down_until.take_if(|until| *until <= now).is_some() {
            return self.repair_part(Part::Server(server));
        }
        if self.servers[server].paused_until().is_none_or(|until| until > self.context.now) {
            return;
        }
        let Some(pause) = self.end_pause(server) else { return };
        self.servers[server].resumed_at = Some(now);
        for &(input, _) in &pause.deferred_inputs {
            self.context.enqueue_input(server, input);
        }
        self.context.follow_ups.push_back(super::FollowUp::JournalReplayed(server));
        self.offer_all_idle_lines(server);
        self.offer_lines_to_dispatcher(server);
        self.servers.notify_space_freed(&mut self.context, server);
        self.redirect_queued_submissions();
        self.run_follow_ups();
    }

    /// Ends and returns the pause of `server`, if there is one.
    fn end_pause(&mut self, server: ServerId) -> Option<Pause> {
        let pause = self.servers[server].pause.take()?;
        self.emit(&TraceEvent::Resumed(server));
        self.record_availability(server, true);
        self.end_outage(Part::Server(server), PartState::Paused);
        Some(pause)
    }
}
