//! Outbound calls to remote fax machines, made by the fax modem (reference numeral 63 in the
//! patent). A document waits until its destination is free, and then takes the line reserved for
//! it, or else an unreserved line. Results are reported to the server's node (its protocol state
//! machine).

use super::{DocumentInfo, Environment, EventContext, Station, StationEffect};
use crate::base::ids::{FacsimileId, JobId, ServerId};
use crate::protocol::{CallEnd, Input, Part, Timer};

impl<K, H> Station<K, H> {
    /// Clears the flag that marks destination `to` as waiting for an idle line. The model checker
    /// does not need the flag, because it may try to dial a destination at any time.
    pub(crate) fn clear_line_wait(&mut self, to: FacsimileId) {
        self.state.destinations.clear_awaiting_line(to);
    }
}

impl<W: Environment> EventContext<'_, W> {
    pub(super) fn dial(&mut self, job: JobId, to: FacsimileId) {
        if self.state.can_call() && self.is_destination_busy(to) {
            let queue_key = (to, self.env.document(job).priority, job);
            self.state
                .destinations
                .enqueue(queue_key, (self.env.server(), self.env.job_handle(job)));
            self.emit(StationEffect::QueuedForDestination(job));
            self.yield_line(job);
        } else {
            self.try_call(job, to);
        }
    }

    /// Returns whether the server's own calls occupy all lines of destination `to`.
    fn is_destination_busy(&self, to: FacsimileId) -> bool {
        self.state.destinations.calls(to) >= self.env.destination_lines(to)
    }

    /// Places a call if a line is available, and otherwise reports to the node that no call was
    /// made. Returns whether the call was placed.
    fn try_call(&mut self, job: JobId, to: FacsimileId) -> bool {
        let idle_lines = self.env.idle_lines();
        // If no line is idle, go on regardless of the trunks, so that the job's reservation is
        // consumed.
        let may_try = self.state.can_call() && (idle_lines == 0 || !self.env.trunks_are_full(job));
        // A reservation does not guarantee an idle line, because the line may have failed since.
        let has_line = may_try
            && (self.take_reserved_line(job) && idle_lines > 0
                || idle_lines > self.state.volatile.reservations.lines());
        if has_line {
            self.state.destinations.start_call(to);
            self.emit(StationEffect::PlaceCall(job, to));
        } else {
            self.report_not_dialled(job, false);
        }
        has_line
    }

    fn report_not_dialled(&mut self, job: JobId, is_overdue: bool) {
        self.emit(StationEffect::NotDialled { job, is_overdue });
        self.notify_node(Input::CallEnded { job, end: CallEnd::NotDialled });
    }

    /// Consumes the reservation of a line for sending the job's document. Returns whether there was
    /// one.
    fn take_reserved_line(&mut self, job: JobId) -> bool {
        let reservations = &mut self.state.volatile.reservations;
        let was_reserved = reservations.lines() > 0 && reservations.use_line_to_dial(job);
        if was_reserved {
            self.emit(StationEffect::UsageChanged(job));
        }
        was_reserved
    }

    /// Releases any line reserved for the job, so that another job can use the line while this one
    /// waits.
    pub(super) fn yield_line(&mut self, job: JobId) {
        self.take_reserved_line(job);
        self.emit(StationEffect::LineFreed);
    }

    pub(super) fn on_peer_call_answered(&mut self, requester: ServerId, job: JobId) {
        self.state.volatile.reservations.use_line_to_be_called(requester, job);
        self.emit(StationEffect::UsageChanged(job));
    }

    #[expect(clippy::inline_always, reason = "on the path of every fax; see benches/README.md")]
    #[inline(always)]
    pub(super) fn on_outbound_call_ended(&mut self, to: FacsimileId) {
        if self.state.destinations.end_call(to) {
            self.emit(StationEffect::DestinationFreed(to));
        }
    }

    /// Dials the next document queued for destination `to`, unless the document has expired or is
    /// outside its send window (the hours in which it may be sent). If the call cannot be placed,
    /// the node is notified, and the destination is marked as waiting for a line.
    pub(super) fn on_destination_available(&mut self, to: FacsimileId) {
        self.state.destinations.clear_awaiting_line(to);
        let Some((job, &(server, _))) = self.state.destinations.first_with_waiter(to) else {
            return;
        };
        if self.is_destination_busy(to) {
            return;
        }
        // The document can belong to another server only if one dispatcher controls all servers.
        // That server then dials it on `DialNext`.
        if server == self.env.server() {
            self.state.destinations.next(to);
            if self.env.document(job).is_overdue {
                self.report_not_dialled(job, true);
                self.emit(StationEffect::LineFreed);
            } else if !self.env.is_in_send_window(job) {
                self.emit(StationEffect::Postpone(job));
            } else if !self.try_call(job, to) {
                return self.state.destinations.mark_awaiting_line(to);
            }
        }
        self.emit(StationEffect::DialNext(server, to));
    }

    /// Removes the job from its destination's queue, if it is queued, and reports its call as ended
    /// with `end`.
    pub(super) fn cancel_queued_dial(&mut self, job: JobId, end: CallEnd) {
        if let Some(server) = self.remove_queued_dial(job) {
            self.emit(StationEffect::QueueInput(server, Input::CallEnded { job, end }));
        }
    }

    /// Removes the job from its destination's queue. Returns the server that was to dial it, if it
    /// was queued.
    pub(super) fn remove_queued_dial(&mut self, job: JobId) -> Option<ServerId> {
        let DocumentInfo { to, priority, .. } = self.env.document(job);
        let destinations = &mut self.state.destinations;
        destinations.first(to)?;
        // The priority has changed since the job was queued if another server's call for it failed.
        let mut priorities = std::iter::once(priority).chain(0..=u8::MAX);
        priorities.find_map(|priority| destinations.remove((to, priority, job))).map(|it| it.0)
    }

    /// Removes all of the server's documents from the destination queues, because the server can no
    /// longer make calls.
    pub(super) fn on_all_calls_dropped(&mut self, end: CallEnd) {
        let server = self.env.server();
        for job in self.state.destinations.jobs_where(|(dialler, _)| *dialler == server) {
            if self.env.takes_back_dials() {
                self.remove_queued_dial(job);
                self.return_dial(job);
            } else {
                self.cancel_queued_dial(job, end);
            }
        }
    }

    /// Hands a dial that was waiting (for its destination or its send window) back to the node. The
    /// node receives an elapsed `Timer::Redial`, which here means that no call was made for `job`.
    /// If the server is down, the node receives it at the restart.
    pub(super) fn return_dial(&mut self, job: JobId) {
        if self.state.is_up {
            self.notify_node(Input::Elapsed(Timer::Redial(job)));
        } else {
            self.state.returned_dials.push(job);
        }
    }

    /// Returns the number of lines that are idle, unreserved and have a trunk channel.
    pub(super) fn spare_lines(&self) -> u32 {
        let spare = self.env.idle_lines().saturating_sub(self.state.volatile.reservations.lines());
        spare.min(self.env.idle_channels())
    }

    /// Notifies the node once per spare line, at most `max_lines` times. Each notification lets one
    /// job proceed.
    pub(super) fn announce_spare_lines(&mut self, max_lines: u32) {
        if max_lines > 0 && self.state.can_call() {
            for _ in 0..max_lines.min(self.spare_lines()) {
                self.notify_node(Input::Usable(Part::Line));
            }
        }
    }
}
