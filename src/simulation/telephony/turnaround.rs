//! Line turnaround: the time before or after a call in which a line is busy because its modem is
//! being reset. It takes no trunk channel. Calls between servers have none.
//! `channel_waits` has the rules for a server whose trunks are full.

use super::batches::Batch;
use super::calls::{Call, CallKind};
use crate::base::engine::EventKey;
use crate::base::ids::{JobId, ServerId};
use crate::base::units::{Span, Time};
use crate::models::network::pstn::LineState;
use crate::node::station;
use crate::protocol::{CallEnd, Input};
use crate::record::causes::Cause;
use crate::record::events::{Annotation, TurnaroundEvent};
use crate::scenario::sections::turnaround::HoldingTime;
use crate::simulation::connections::Connection;
use crate::simulation::faxes::references::JobRef;
use crate::simulation::{Core, SimEvent};

/// The line token of the turnaround with ID 0. Lower tokens are the IDs of calls.
const FIRST_TOKEN: u32 = 1 << 31;

/// A line in turnaround.
#[derive(Debug)]
pub(crate) struct Turnaround {
    server: ServerId,
    line: u32,
    started_at: Time,
    end_event: EventKey,
    purpose: Purpose,
}

#[derive(Debug)]
pub(super) enum Purpose {
    BeforeDial(PendingDial),
    /// Before the dial of whichever fax gets the next trunk channel.
    InAdvance,
    AfterReceiving,
    AfterRestart,
}

/// A dial that follows when its line's turnaround ends.
#[derive(Debug)]
pub(super) struct PendingDial {
    job: JobRef,
    batch: Option<Batch>,
}

impl Turnaround {
    /// Returns the job that is dialled after this turnaround, if that is known.
    pub(super) fn job(&self) -> Option<JobId> {
        match &self.purpose {
            Purpose::BeforeDial(dial) => Some(dial.job.id()),
            Purpose::InAdvance | Purpose::AfterReceiving | Purpose::AfterRestart => None,
        }
    }
}

impl Connection for Turnaround {
    fn server_ends(&self) -> [Option<ServerId>; 2] {
        [Some(self.server), None]
    }
}

impl Core<'_, '_> {
    /// Starts the turnaround before the dial of `job`, for which a line of `server` is idle. Returns
    /// `false` if the dial needs none.
    pub(crate) fn start_turnaround_before_dial(
        &mut self,
        server: ServerId,
        job: JobId,
        batch: Option<Batch>,
    ) -> bool {
        let turnaround = self.servers[server].config.behaviour().turnaround.before_dial;
        let duration = turnaround.for_fax(self.holding_time_of(job));
        if duration == Span::ZERO {
            return false;
        }
        let has_channel = !self.lacks_channels(server, job);
        if has_channel && self.spend_credit(server, job) {
            return false;
        }
        self.faxes.suspend_dial_wait(self.context.now, job);
        self.accounts().set_time_cause_at(server, job, Cause::Call);
        let purpose = Purpose::BeforeDial(PendingDial { job: self.faxes.reference(job), batch });
        self.servers[server].dial_preparations.pending += 1;
        if let Some(id) = self.advance_turnaround_for(server, job)
            && has_channel
        {
            self.servers[server].dial_preparations.in_advance -= 1;
            self.telephony.turnarounds[id].purpose = purpose;
            self.offer_idle_line(server);
        } else {
            self.start_turnaround_on_idle_line(server, duration, purpose);
        }
        true
    }

    /// Returns the turnaround in advance that ends first, among those that began after `job` became
    /// due.
    fn advance_turnaround_for(&self, server: ServerId, job: JobId) -> Option<u32> {
        if self.servers[server].dial_preparations.in_advance == 0 {
            return None;
        }
        let due = self.faxes.get(job).due;
        let turnarounds = self.telephony.turnarounds.of_server(server);
        let usable = turnarounds
            .filter(|(_, it)| matches!(it.purpose, Purpose::InAdvance) && it.started_at >= due);
        usable.min_by_key(|(id, it)| (it.started_at, *id)).map(|(id, _)| id)
    }

    fn holding_time_of(&self, job: JobId) -> HoldingTime {
        self.context.scenario.holding_time_of(self.faxes.get(job).document as usize)
    }

    fn lacks_channels(&self, server: ServerId, job: JobId) -> bool {
        let channels = self.context.scenario.traffic[self.faxes.get(job).source as usize].channels;
        self.telephony.trunks_are_full(server, channels)
    }

    /// Starts the turnaround after the finished `call` with ID `call_id`. Returns whether its line
    /// stays busy.
    pub(super) fn start_turnaround_after_call(&mut self, call: &Call, call_id: u32) -> bool {
        if !matches!(call.kind, CallKind::Incoming | CallKind::Outgoing) {
            return false;
        }
        let holding_time = self.holding_time_of(call.job());
        let host = &mut self.servers[call.server];
        let after_sending = host.config.behaviour().turnaround.after_sending.for_fax(holding_time);
        if call.kind == CallKind::Outgoing && after_sending > Span::ZERO {
            host.lines.stop_answering_until(call.line, self.context.now + after_sending);
        }
        let duration = host.config.behaviour().turnaround.after_receiving.for_fax(holding_time);
        let is_needed = duration > Span::ZERO
            && call.kind == CallKind::Incoming
            && call.answered_at.is_some()
            && host.lines.line(call.line) == LineState::Busy(call_id)
            // A line that gets stuck as the call ends has no turnaround.
            && host.pending_stuck_lines.is_empty();
        if is_needed {
            let token = FIRST_TOKEN + self.telephony.turnarounds.next_id();
            host.lines.reassign(call.line, call_id, token);
            self.add_turnaround(call.server, call.line, duration, Purpose::AfterReceiving);
        }
        is_needed
    }

    /// Starts the turnaround of all lines of `server`, which is restarting.
    pub(crate) fn start_turnarounds_after_restart(&mut self, server: ServerId) {
        let duration = self.servers[server].config.behaviour().turnaround_after_restart;
        while duration > Span::ZERO && self.servers[server].lines.idle() > 0 {
            self.start_turnaround_on_idle_line(server, duration, Purpose::AfterRestart);
        }
    }

    pub(super) fn start_turnaround_on_idle_line(
        &mut self,
        server: ServerId,
        duration: Span,
        purpose: Purpose,
    ) {
        let token = FIRST_TOKEN + self.telephony.turnarounds.next_id();
        let line = self.servers[server].lines.seize_idle(self.context.now, token);
        self.add_turnaround(server, line.expect("a line is idle"), duration, purpose);
    }

    fn add_turnaround(&mut self, server: ServerId, line: u32, duration: Span, purpose: Purpose) {
        let event = SimEvent::TurnaroundEnds { turnaround: self.telephony.turnarounds.next_id() };
        // Like the end of a call, this frees its line for a call that starts at the same time.
        let end_event = self.context.queue.push_first(self.context.now + duration, event);
        let started_at = self.context.now;
        self.telephony.turnarounds.add(Turnaround { server, line, started_at, end_event, purpose });
        self.report_turnaround(TurnaroundEvent { server, started_at, is_over: false });
    }

    fn report_turnaround(&mut self, event: TurnaroundEvent) {
        self.emit_annotation(Annotation::Turnaround(event));
    }

    /// Removes a turnaround and undoes its bookkeeping, but leaves its line as it is.
    fn remove_turnaround(&mut self, id: u32) -> Turnaround {
        let turnaround = self.telephony.turnarounds.remove(id);
        let Turnaround { server, started_at, .. } = turnaround;
        self.report_turnaround(TurnaroundEvent { server, started_at, is_over: true });
        match &turnaround.purpose {
            Purpose::BeforeDial(dial) => {
                self.servers[server].dial_preparations.pending -= 1;
                self.faxes.resume_dial_wait(
                    self.context.now,
                    dial.job.id(),
                    self.context.now.since(started_at),
                );
            }
            Purpose::InAdvance => self.servers[server].dial_preparations.in_advance -= 1,
            Purpose::AfterReceiving | Purpose::AfterRestart => {}
        }
        turnaround
    }

    pub(crate) fn on_turnaround_ended(&mut self, id: u32) {
        let Turnaround { server, line, purpose, .. } = self.remove_turnaround(id);
        let token = FIRST_TOKEN + id;
        match purpose {
            Purpose::BeforeDial(PendingDial { job, batch }) => {
                let job = job.id();
                if self.can_dial_after_turnaround(server, job) {
                    let call_id = self.telephony.next_call_id();
                    self.servers[server].lines.reassign(line, token, call_id);
                    self.dial_or_hold((server, line), job, batch);
                    return self.start_advance_turnarounds(server);
                }
                self.release_destination(server, job);
            }
            Purpose::InAdvance => self.servers[server].dial_preparations.credits += 1,
            Purpose::AfterReceiving | Purpose::AfterRestart => {}
        }
        self.free_line(server, line, token);
    }

    /// Returns whether `job` can be dialled now. It may have expired in the meantime. If its send
    /// window has closed, it is postponed. If no trunk channel is idle, it returns to the queue with a credit.
    fn can_dial_after_turnaround(&mut self, server: ServerId, job: JobId) -> bool {
        if self.skip_dial_if_expired(server, job) || self.postpone_if_outside_window(server, job) {
            return false;
        }
        if !self.lacks_channels(server, job) {
            return true;
        }
        self.servers[server].dial_preparations.credits += 1;
        self.faxes.get_mut(job).was_queued = true;
        self.record_blocked_call(server, job, true);
        self.accounts().set_time_cause_at(server, job, Cause::Channel);
        self.watch_line_wait(server, job);
        self.context.enqueue_input(server, Input::CallEnded { job, end: CallEnd::NotDialled });
        false
    }

    fn free_line(&mut self, server: ServerId, line: u32, token: u32) {
        self.servers[server].lines.release(self.context.now, line, token);
        self.offer_freed_line(server);
    }

    fn release_destination(&mut self, server: ServerId, job: JobId) {
        let to = self.faxes.get(job).facsimile;
        self.dispatch_event(server, station::Event::OutboundCallEnded(to));
    }

    /// Ends a turnaround early. Returns the job whose dial it cancels, if any.
    fn abort_turnaround(&mut self, id: u32) -> Option<JobRef> {
        let Turnaround { server, line, end_event, purpose, .. } = self.remove_turnaround(id);
        self.context.queue.cancel(end_event);
        // The line may have failed.
        if self.servers[server].lines.line(line) == LineState::Busy(FIRST_TOKEN + id) {
            self.free_line(server, line, FIRST_TOKEN + id);
        }
        let Purpose::BeforeDial(dial) = purpose else { return None };
        self.release_destination(server, dial.job.id());
        Some(dial.job)
    }

    /// Ends the call or turnaround with line token `token`, whose line of `server` has failed.
    pub(crate) fn on_busy_line_failed(&mut self, server: ServerId, token: u32) {
        let Some(id) = token.checked_sub(FIRST_TOKEN) else {
            return self.drop_call(token, CallEnd::Broken);
        };
        if let Some(job) = self.abort_turnaround(id) {
            self.record_line_wait(server, job.id());
            self.context.enqueue_input(
                server,
                Input::CallEnded { job: job.id(), end: CallEnd::NotDialled },
            );
        }
    }

    /// Cancels the dial of `job` at `server` if its line is in turnaround.
    pub(super) fn cancel_pending_dial(&mut self, server: ServerId, job: JobId) {
        let is_target = |turnaround: &Turnaround| matches!(&turnaround.purpose, Purpose::BeforeDial(dial) if dial.job.id() == job);
        for id in self.telephony.turnarounds.ids_of_server_where(server, is_target) {
            self.abort_turnaround(id);
            self.context.enqueue_input(server, Input::CallEnded { job, end: CallEnd::Broken });
        }
    }

    /// Ends all turnarounds of a server that can no longer call. If the protocol supports it, the
    /// pending dials are handed back to the server's node as calls that were never made. Otherwise
    /// they are reported as calls that ended with `end`.
    pub(super) fn abort_all_turnarounds(&mut self, server: ServerId, end: CallEnd) {
        self.servers[server].dial_preparations.credits = 0;
        for id in self.telephony.turnarounds.ids_of_server_where(server, |_| true) {
            let Some(job) = self.abort_turnaround(id) else { continue };
            self.record_line_wait(server, job.id());
            if self.context.assumptions.takes_back_dials {
                self.dispatch_event(server, station::Event::DialReturned(job.id()));
            } else {
                self.context.enqueue_input(server, Input::CallEnded { job: job.id(), end });
            }
        }
    }
}
