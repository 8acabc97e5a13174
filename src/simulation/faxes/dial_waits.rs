//! Measures how long a fax that is ready to be sent waits for its first call.

use super::Faxes;
use super::jobs::Direction;
use crate::base::ids::JobId;
use crate::base::ids::ServerId;
use crate::base::units::{Span, Time};
use crate::protocol::Part;
use crate::record::causes::Cause;
use crate::simulation::Core;

impl Faxes {
    /// Ends the wait for the first call: the call starts, a server fetches the job from the shared
    /// queue, or the job ends without a call.
    #[inline]
    pub(crate) fn end_dial_wait(&mut self, now: Time, id: JobId) {
        self.suspend_dial_wait(now, id);
        self.get_mut(id).is_wait_suspended = false;
    }

    /// Suspends the wait for the first call, because a line is in turnaround for it. That is line
    /// time, not waiting time.
    #[inline]
    pub(crate) fn suspend_dial_wait(&mut self, now: Time, id: JobId) {
        let job = self.get_mut(id);
        let is_waiting =
            job.ready_at.is_some() && job.fetched_at.is_none() && !job.is_wait_suspended;
        if is_waiting && job.dials == 0 && job.outcome.is_none() {
            job.is_wait_suspended = true;
            // `false` subtracts one from the number of waiting documents.
            self.stats.update_waiting(now, false);
        }
    }

    /// Resumes the wait for the first call after a turnaround of `duration`.
    pub(crate) fn resume_dial_wait(&mut self, now: Time, id: JobId, duration: Span) {
        let job = self.get_mut(id);
        if std::mem::take(&mut job.is_wait_suspended) {
            job.ready_at = job.ready_at.map(|ready_at| (ready_at + duration).min(now));
            self.stats.update_waiting(now, true);
        }
    }

    /// Records that a server has fetched the job from the shared queue to encode and send it.
    pub(crate) fn mark_fetched(&mut self, now: Time, id: JobId) {
        self.end_dial_wait(now, id);
        let job = self.get_mut(id);
        if job.ready_at.is_some() && job.dials == 0 {
            job.fetched_at = Some(now);
        }
    }
}

/// The reasons for which a fax cannot be dialled yet.
impl Core<'_, '_> {
    /// Records that a fax is ready to dial but lacks a line or trunk channel. The shared queue has
    /// neither, so for a fax in it, the lines and trunks of the client's server determine which is
    /// lacking.
    pub(crate) fn record_line_wait(&mut self, server: ServerId, id: JobId) {
        let job = self.faxes.get(id);
        let calling_server = if self.context.is_shared_queue(server) { job.home } else { server };
        let channels = self.context.scenario.traffic[job.source as usize].channels;
        let lacks_channel = self.servers[calling_server].lines.spare() > 0
            && self.telephony.trunks_are_full(calling_server, channels);
        // A central dispatcher knows better than to try the call.
        if lacks_channel && self.servers.dispatcher().is_some() {
            self.record_blocked_call(calling_server, id, true);
        }
        self.accounts().set_time_cause_at(
            server,
            id,
            if lacks_channel { Cause::Channel } else { Cause::Line },
        );
        self.watch_line_wait(server, id);
    }

    /// Records that a fax is waiting because `part` of `server` is unavailable.
    pub(crate) fn record_shortage_wait(&mut self, server: ServerId, id: JobId, part: Part) {
        match part {
            // Without the modem, no line can be used.
            Part::Line | Part::Modem => self.record_line_wait(server, id),
            // A call goes on while its server asks for space. It waits only if a page is held.
            Part::Disk if self.faxes.get(id).call.is_some() => {}
            Part::Disk => self.accounts().set_time_cause_at(server, id, Cause::Disk),
            Part::Imaging => self.accounts().set_time_cause_at(server, id, Cause::Coding),
        }
    }

    /// Records that `server` has checked its parts for a fax. If the fax was waiting for a retry or
    /// for peers and no line is idle, it now waits for one: its server may queue it without a dial.
    pub(crate) fn record_own_diagnosis(&mut self, server: ServerId, id: JobId) {
        if self.servers[server].lines.idle_for_dials() == 0 {
            let job = self.faxes.get(id);
            if job.direction == Direction::Outgoing
                && matches!(job.time_account.cause(), Cause::Pause | Cause::Peers)
            {
                self.record_line_wait(server, id);
            }
        }
    }
}
