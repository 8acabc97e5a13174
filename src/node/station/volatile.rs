//! A server's volatile state: reservations and timers, which are lost in a crash.

use std::collections::BTreeMap;

use super::{Disk, IncomingKey, Reservation, Reservations};
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Bytes;
use crate::protocol::{Mutant, RequestTopic, Timer};

/// The state that a server keeps in memory rather than on disk, and loses in a crash. `K` is the
/// value stored with each armed timer, such as the key for cancelling it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub(crate) struct VolatileState<K = ()> {
    /// Reservations for peers.
    pub reservations: Reservations,
    /// Armed timers.
    pub timers: BTreeMap<Timer, K>,
    /// A deliberately injected bug, used only to test the invariant checks.
    mutant: Option<Mutant>,
    /// Whether the next timer for a job will be dropped. Set only by
    /// [`Mutant::TimerLostAtRestart`].
    drop_next_timer: bool,
}

impl<K> Default for VolatileState<K> {
    fn default() -> Self {
        Self::with_mutant(None)
    }
}

impl<K> VolatileState<K> {
    /// Creates an empty state. `mutant` is a bug to inject.
    pub(crate) fn with_mutant(mutant: Option<Mutant>) -> Self {
        let (reservations, timers) = Default::default();
        Self { reservations, timers, mutant, drop_next_timer: false }
    }

    /// Clears the state, as a crash does, and returns the previous contents. An injected bug may
    /// keep the reservations, or cause a later timer to be dropped.
    #[must_use]
    pub(crate) fn crash(&mut self) -> Self {
        let mut before = std::mem::replace(self, Self::with_mutant(self.mutant));
        match self.mutant {
            Some(Mutant::PromiseOutlivesStop) => {
                self.reservations = std::mem::take(&mut before.reservations);
            }
            Some(Mutant::TimerLostAtRestart) => self.drop_next_timer = true,
            _ => {}
        }
        before
    }

    /// Releases the part of a job's reservation that concerns `topic`, and returns that part. This
    /// is only the first step of a renewal: a repeated request of `requester` (the peer that holds
    /// the reservation) can then reserve the same resources again.
    pub(crate) fn renew(
        &mut self,
        disk: &mut Disk,
        (requester, job): (ServerId, JobId),
        topic: RequestTopic,
    ) -> Reservation {
        let previous =
            self.reservations.change(requester, job, |reservation| reservation.renew(topic));
        if previous.room > Bytes::ZERO {
            disk.release_reservation(job, requester);
        }
        previous
    }

    /// Reserves `space` and, if `line` is true, a line for a job of `requester`. `topic` determines
    /// whether the line is inbound or outbound; see [`Reservation::add`].
    pub(crate) fn reserve(
        &mut self,
        disk: &mut Disk,
        (requester, job): (ServerId, JobId),
        topic: RequestTopic,
        (space, line): (Bytes, bool),
    ) {
        if space > Bytes::ZERO {
            disk.reserve(job, requester, space);
        }
        self.reservations.change(requester, job, |reservation| reservation.add(topic, space, line));
    }

    /// Releases the whole reservation for a job of `requester`, and returns it.
    pub(crate) fn free(
        &mut self,
        disk: &mut Disk,
        (requester, job): (ServerId, JobId),
    ) -> Reservation {
        disk.release_reservation(job, requester);
        self.reservations.change(requester, job, std::mem::take)
    }

    /// Records that another `bytes` of `document` have arrived. The data uses up the document's
    /// reserved space first.
    pub(crate) fn receive_chunk(&mut self, disk: &mut Disk, document: IncomingKey, bytes: Bytes) {
        disk.append_incoming(document, bytes);
        self.sync_reserved_space(disk, document);
    }

    /// Records that `document` has arrived completely and needs no more space.
    pub(crate) fn complete_transfer(&mut self, disk: &mut Disk, document: IncomingKey) {
        disk.complete_incoming(document);
        self.sync_reserved_space(disk, document);
    }

    /// Reduces the space in the sender's reservation to what `disk` still has reserved for it.
    fn sync_reserved_space(&mut self, disk: &Disk, (job, from): IncomingKey) {
        if let Some(from) = from {
            let remaining = disk.reserved_for(job, from);
            self.reservations.change(from, job, |reservation| {
                reservation.room = reservation.room.min(remaining);
            });
        }
    }

    /// Returns whether `timer` is dropped instead of being armed, and if so clears
    /// `drop_next_timer`. Timers are dropped only by an injected bug.
    pub(crate) const fn should_drop_timer(&mut self, timer: Timer) -> bool {
        self.drop_next_timer
            && timer.job().is_some()
            && std::mem::replace(&mut self.drop_next_timer, false)
    }

    /// Returns the number of lines that can be reserved. This equals `spare_lines`, the lines that
    /// are idle and not reserved, unless an injected bug adds the reserved ones.
    pub(crate) fn reservable_lines(&self, spare_lines: u32) -> u32 {
        match self.mutant {
            Some(Mutant::LinePromisedTwice) => spare_lines + self.reservations.lines(),
            _ => spare_lines,
        }
    }
}
