//! Calls to facsimiles (63): a document waits until its number is free, and then takes the line that was promised for it, or one
//! that is promised to nobody.

use super::{Deed, Document, Station, Surroundings, Turn};
use crate::ids::{FacsimileId, JobId, ServerId};
use crate::protocol::{CallEnd, Input, Part, Timer};

impl<K, H> Station<K, H> {
    /// For searches, where a number may have its turn at any time: forgets that it wants one with the next idle line.
    pub(crate) fn forget_wanted_line(&mut self, to: FacsimileId) {
        self.books.numbers.have_turn(to);
    }
}

impl<W: Surroundings> Turn<'_, W> {
    pub(super) fn dial(&mut self, job: JobId, to: FacsimileId) {
        if self.books.can_call() && self.keeps_busy(to) {
            let place = (to, self.world.document(job).priority, job);
            self.books.numbers.waits(place, (self.world.server(), self.world.hold(job)));
            self.does(Deed::WaitsForNumber(job));
            self.needs_no_line(job);
        } else {
            self.call(job, to);
        }
    }

    /// Whether the server's own calls take all lines of this number.
    fn keeps_busy(&self, to: FacsimileId) -> bool {
        self.books.numbers.calls(to) >= self.world.lines_of(to)
    }

    /// Calls, if there is a line. Returns whether there was.
    fn call(&mut self, job: JobId, to: FacsimileId) -> bool {
        let idle = self.world.idle_lines();
        let may_try = self.books.can_call() && (idle == 0 || !self.world.trunks_are_full(job));
        // A promised line may have failed.
        let has_line = may_try
            && (self.uses_promised_line(job) && idle > 0
                || idle > self.books.memory.promises.lines());
        if has_line {
            self.books.numbers.begins(to);
            self.does(Deed::Call(job, to));
        } else {
            self.not_dialled(job, false);
        }
        has_line
    }

    fn not_dialled(&mut self, job: JobId, is_overdue: bool) {
        self.does(Deed::NotDialled { job, is_overdue });
        self.tell(Input::CallEnded { job, end: CallEnd::NotDialled });
    }

    /// Ends the promise of a line to send this document by. Returns whether there was one.
    fn uses_promised_line(&mut self, job: JobId) -> bool {
        let promises = &mut self.books.memory.promises;
        let was_promised = promises.lines() > 0 && promises.use_line_to_dial(job);
        if was_promised {
            self.does(Deed::Booked(job));
        }
        was_promised
    }

    /// A document waits without a line, so that another can have it.
    pub(super) fn needs_no_line(&mut self, job: JobId) {
        self.uses_promised_line(job);
        self.does(Deed::FreesLine);
    }

    pub(super) fn peer_calls(&mut self, asker: ServerId, job: JobId) {
        self.books.memory.promises.use_line_to_be_called(asker, job);
        self.does(Deed::Booked(job));
    }

    pub(super) fn dial_ended(&mut self, to: FacsimileId) {
        if self.books.numbers.ends(to) {
            self.does(Deed::FreesNumber(to));
        }
    }

    /// The next document for this number is dialled. If it finds no line, it waits for one like all others.
    pub(super) fn number_is_free(&mut self, to: FacsimileId) {
        self.books.numbers.have_turn(to);
        let next = self.books.numbers.peek(to).filter(|_| !self.keeps_busy(to));
        let Some((job, &(server, _))) = next else { return };
        if server == self.world.server() {
            self.books.numbers.next(to);
            if self.world.document(job).is_overdue {
                self.not_dialled(job, true);
                self.does(Deed::FreesLine);
            } else if !self.world.may_be_sent(job) {
                self.does(Deed::Postpone(job));
            } else if !self.call(job, to) {
                return self.books.numbers.finds_no_line(to);
            }
        }
        self.does(Deed::DialsOn(server, to));
    }

    /// A document does not wait for its number any longer, if it does.
    pub(super) fn leaves_number(&mut self, job: JobId, end: CallEnd) {
        let Document { to, priority, .. } = self.world.document(job);
        if let Some((server, _)) = self.books.numbers.leaves((to, priority, job)) {
            self.does(Deed::Tell(server, Input::CallEnded { job, end }));
        }
    }

    /// The server can't call any more, so that none of its documents waits for a number.
    pub(super) fn calls_are_over(&mut self, end: CallEnd) {
        let server = self.world.server();
        for job in self.books.numbers.of_such(|(by, _)| *by == server) {
            if self.world.takes_back_dials() {
                let Document { to, priority, .. } = self.world.document(job);
                self.books.numbers.leaves((to, priority, job));
                self.returns_dial(job);
            } else {
                self.leaves_number(job, end);
            }
        }
    }

    /// The node learns that no call was made for this job: at once, or when it starts again.
    pub(super) fn returns_dial(&mut self, job: JobId) {
        if self.books.is_up {
            self.tell(Input::Elapsed(Timer::Redial(job)));
        } else {
            self.books.undialled.push(job);
        }
    }

    /// Lines that are idle, have a channel, and are promised to nobody.
    pub(super) fn spare_lines(&self) -> u32 {
        let spare = self.world.idle_lines().saturating_sub(self.books.memory.promises.lines());
        spare.min(self.world.idle_channels())
    }

    /// The node hears of each spare line, for a job each: of so many at most.
    pub(super) fn lines_are_usable(&mut self, most: u32) {
        if most > 0 && self.books.can_call() {
            for _ in 0..most.min(self.spare_lines()) {
                self.tell(Input::Usable(Part::Line));
            }
        }
    }
}
