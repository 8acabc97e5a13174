//! Resources that a server has reserved for its peers' jobs: disk space, a line for sending the
//! document, and a line for the call that hands the document over. Each reservation is for one job
//! of one requester (the peer that asked for it). It lasts until it is used or released, or the
//! server crashes. A disk failure ends the reservation of space.

use std::collections::BTreeMap;

use super::Disk;
use crate::base::ids::{JobId, ServerId};
use crate::base::ordering::CollectByInsertion as _;
use crate::base::units::Bytes;
use crate::protocol::RequestTopic;

/// The resources reserved for one job of a peer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub(crate) struct Reservation {
    /// Reserved disk space.
    pub room: Bytes,
    /// Whether an outbound line is reserved for sending the document.
    pub(crate) to_dial: bool,
    /// Whether an inbound line is reserved for the call that hands the document over.
    pub(crate) to_be_called: bool,
}

impl Reservation {
    /// Returns the number of reserved lines.
    pub(crate) fn lines(self) -> u32 {
        u32::from(self.to_dial) + u32::from(self.to_be_called)
    }

    /// Removes and returns the part of the reservation that concerns `topic`. This is only the
    /// first step of a renewal: when the peer repeats a request, the removed resources can be
    /// reserved again.
    ///
    /// For [`RequestTopic::LineUse`] (the peer wants to call this server), that part is the inbound
    /// line. For [`RequestTopic::Trouble`] (the peer asks for help), it is the space and the
    /// outbound line.
    #[must_use]
    pub(crate) fn renew(&mut self, topic: RequestTopic) -> Self {
        let remaining = match topic {
            RequestTopic::LineUse => Self { to_be_called: false, ..*self },
            RequestTopic::Trouble(_) => Self { to_be_called: self.to_be_called, ..Self::default() },
        };
        let previous = std::mem::replace(self, remaining);
        match topic {
            RequestTopic::LineUse => {
                Self { to_be_called: previous.to_be_called, ..Self::default() }
            }
            RequestTopic::Trouble(_) => Self { to_be_called: false, ..previous },
        }
    }

    /// Adds `space` to the reservation. If `line` is true, also adds a line: an inbound one for
    /// [`RequestTopic::LineUse`], and an outbound one for a request for help
    /// ([`RequestTopic::Trouble`]).
    pub(crate) fn add(&mut self, topic: RequestTopic, space: Bytes, line: bool) {
        self.room += space;
        match topic {
            RequestTopic::LineUse => self.to_be_called |= line,
            RequestTopic::Trouble(_) => self.to_dial |= line,
        }
    }
}

/// All reservations of a server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Reservations {
    /// The non-empty reservations, keyed by job and requester.
    by_job: BTreeMap<(JobId, ServerId), Reservation>,
    /// The total number of reserved lines.
    lines: u32,
}

impl Reservations {
    /// Applies `change` to the reservation for `job` of `requester`. An empty reservation is
    /// removed.
    pub(crate) fn change<R>(
        &mut self,
        requester: ServerId,
        job: JobId,
        change: impl FnOnce(&mut Reservation) -> R,
    ) -> R {
        let previous = self.get(requester, job);
        let mut reservation = previous;
        let result = change(&mut reservation);
        self.lines = self.lines + reservation.lines() - previous.lines();
        if reservation == Reservation::default() && previous != reservation {
            self.by_job.remove(&(job, requester));
        } else if previous != reservation {
            self.by_job.insert((job, requester), reservation);
        }
        result
    }

    /// Drops all reserved space after a disk failure. Returns the job of each reservation that
    /// became empty.
    pub(crate) fn drop_space(&mut self) -> Vec<JobId> {
        let mut emptied = Vec::new();
        self.by_job.retain(|&(job, _), reservation| {
            reservation.room = Bytes::ZERO;
            if reservation.lines() == 0 {
                emptied.push(job);
            }
            reservation.lines() > 0
        });
        emptied
    }

    /// Releases the space of all these reservations in `disk`.
    pub(crate) fn release_space(&self, disk: &mut Disk) {
        for &(job, requester) in self.by_job.keys() {
            disk.release_reservation(job, requester);
        }
    }

    /// Returns the reservation for `job` of `requester`, which is empty if there is none.
    pub(crate) fn get(&self, requester: ServerId, job: JobId) -> Reservation {
        self.by_job.get(&(job, requester)).copied().unwrap_or_default()
    }

    fn for_job(&self, job: JobId) -> impl Iterator<Item = (&(JobId, ServerId), &Reservation)> {
        self.by_job.range((job, ServerId(0))..=(job, ServerId(u32::MAX)))
    }

    /// Returns whether anything is reserved for `job`.
    pub(crate) fn contains_job(&self, job: JobId) -> bool {
        !self.by_job.is_empty() && self.for_job(job).next().is_some()
    }

    /// Returns the ID of the peer whose reservation includes an outbound line for sending `job`, or
    /// `None` if no such line is reserved.
    pub(crate) fn line_to_dial(&self, job: JobId) -> Option<ServerId> {
        self.for_job(job)
            .find(|(_, reservation)| reservation.to_dial)
            .map(|(&(_, requester), _)| requester)
    }

    /// Consumes the outbound line reserved for sending `job`. Returns whether there was one.
    pub(crate) fn use_line_to_dial(&mut self, job: JobId) -> bool {
        let requester = self.line_to_dial(job);
        requester.is_some_and(|requester| {
            self.change(requester, job, |reservation| std::mem::take(&mut reservation.to_dial))
        })
    }

    /// Consumes the inbound line reserved for the call in which `requester` hands `job` over.
    /// Returns whether there was one.
    pub(crate) fn use_line_to_be_called(&mut self, requester: ServerId, job: JobId) -> bool {
        self.change(requester, job, |reservation| std::mem::take(&mut reservation.to_be_called))
    }

    /// Returns the total number of reserved lines.
    pub(crate) fn lines(&self) -> u32 {
        self.lines
    }

    /// Iterates over all reservations, each with its requester and job.
    pub(crate) fn all(&self) -> impl Iterator<Item = (ServerId, JobId, Reservation)> {
        self.by_job.iter().map(|(&(job, requester), &reservation)| (requester, job, reservation))
    }

    /// Returns the number of reservations.
    pub(crate) fn len(&self) -> usize {
        self.by_job.len()
    }

    /// Returns whether there are no reservations.
    pub(crate) fn is_empty(&self) -> bool {
        self.by_job.is_empty()
    }

    /// Returns a copy in which every server ID is replaced according to `map_id`.
    #[must_use]
    pub(crate) fn renamed(&self, map_id: &impl Fn(ServerId) -> ServerId) -> Self {
        let entries =
            self.all().map(|(requester, job, reservation)| ((job, map_id(requester)), reservation));
        Self { by_job: entries.collect_by_insertion(), lines: self.lines }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::Part;

    const REQUESTER: ServerId = ServerId(3);
    const JOB: JobId = JobId(7);
    /// A request for help, which reserves space and an outbound line. `LineUse` reserves an inbound
    /// line.
    const SHORTAGE: RequestTopic = RequestTopic::Trouble(Part::Line);

    fn reserved_space(reservations: &Reservations) -> Bytes {
        reservations.all().map(|(.., reservation)| reservation.room).sum()
    }

    #[test]
    fn renew_releases_only_the_resources_of_the_same_topic() {
        let mut reservations = Reservations::default();
        let space = Bytes::new(40);
        reservations.change(REQUESTER, JOB, |reservation| reservation.add(SHORTAGE, space, true));
        reservations.change(REQUESTER, JOB, |reservation| {
            reservation.add(RequestTopic::LineUse, Bytes::ZERO, true);
        });
        assert_eq!((reservations.lines(), reserved_space(&reservations)), (2, space));
        let released_for_call = reservations
            .change(REQUESTER, JOB, |reservation| reservation.renew(RequestTopic::LineUse));
        assert_eq!((released_for_call.lines(), released_for_call.room), (1, Bytes::ZERO));
        let released_for_shortage =
            reservations.change(REQUESTER, JOB, |reservation| reservation.renew(SHORTAGE));
        assert_eq!((released_for_shortage.lines(), released_for_shortage.room), (1, space));
        assert!(reservations.is_empty(), "an empty reservation is removed");
    }

    #[test]
    fn disk_failure_removes_only_reservations_without_a_line() {
        let mut reservations = Reservations::default();
        let space = Bytes::new(40);
        reservations.change(REQUESTER, JOB, |reservation| reservation.add(SHORTAGE, space, true));
        reservations
            .change(REQUESTER, JobId(8), |reservation| reservation.add(SHORTAGE, space, false));
        assert_eq!(reservations.drop_space(), [JobId(8)]);
        assert_eq!((reservations.lines(), reserved_space(&reservations)), (1, Bytes::ZERO));
    }

    #[test]
    fn outbound_line_is_reserved_for_one_job() {
        let mut reservations = Reservations::default();
        reservations.change(REQUESTER, JOB, |reservation| {
            reservation.add(RequestTopic::LineUse, Bytes::ZERO, true);
        });
        assert_eq!(reservations.line_to_dial(JOB), None, "only an inbound line is reserved");
        reservations
            .change(REQUESTER, JOB, |reservation| reservation.add(SHORTAGE, Bytes::ZERO, true));
        assert_eq!(
            (reservations.line_to_dial(JOB), reservations.line_to_dial(JobId(8))),
            (Some(REQUESTER), None)
        );
        let renamed = reservations.renamed(&|_| ServerId(4));
        assert_eq!(renamed.line_to_dial(JOB), Some(ServerId(4)));
    }
}
