//! What a diagnosis (17) finds: which parts can't be used, and how much is free. What a peer asks for is promised with that.

use super::{Books, Deed, Diagnosis, Promise, Readings, Room, Surroundings, Turn};
use crate::ids::{JobId, ServerId};
use crate::protocol::{About, DiagnosisReason, Findings, Free, Input, Part, Parts};
use crate::units::Octets;

/// A server's parts when they are looked at.
#[derive(Clone, Copy, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "each is true or not, whatever the others are")]
pub struct Look {
    /// The storage has no room to spare beside what is to be stored.
    pub storage_is_short: bool,
    /// The page that waits to be stored fits; true when none waits.
    pub fits: bool,
    /// The FAX communication control (63) works.
    pub unit_works: bool,
    /// Image processing (62) works.
    pub imaging_works: bool,
    /// Lines that are idle and promised to nobody.
    pub idle_lines: u32,
    /// Of these, how many the server keeps for its own clients.
    pub own_lines: u32,
    /// Lines in all that work.
    pub lines_in_all: u32,
    /// Memory left.
    pub memory: Octets,
    /// Memory in all.
    pub memory_in_all: Octets,
    /// The size of the job's document as far as it has come, with the page that waits to be stored.
    pub size: Octets,
}

impl Look {
    /// What is found of these parts. Lines that a server keeps for its clients are not there for a peer in trouble.
    pub fn findings(&self, parts: Parts, subject: &DiagnosisReason) -> Findings {
        let lines = match subject {
            DiagnosisReason::Peer { about: About::Trouble(_), .. } => {
                self.idle_lines.saturating_sub(self.own_lines)
            }
            _ => self.idle_lines,
        };
        let found = [
            (Part::Storage, self.storage_is_short),
            (Part::Line, lines == 0),
            (Part::Unit, !self.unit_works),
            (Part::Imaging, !self.imaging_works),
        ];
        let unusable = found.iter().filter(|(_, is_unusable)| *is_unusable);
        let unusable = unusable.fold(Parts::NONE, |parts, &(part, _)| parts.with(part));
        Findings {
            unusable: unusable.and(parts),
            fits: self.fits,
            free: Free {
                memory: self.memory,
                memory_in_all: self.memory_in_all,
                lines,
                lines_in_all: self.lines_in_all,
                places: 0,
                waiting: 0,
            },
            size: self.size,
        }
    }
}

impl<W: Surroundings> Turn<'_, W> {
    pub(super) fn diagnosed(&mut self, diagnosis: Diagnosis, readings: Readings) {
        let Diagnosis { parts, subject, reserve } = diagnosis;
        let (Some(room), DiagnosisReason::Peer { asker, about, job, .. }) = (reserve, subject)
        else {
            let findings = self.look(diagnosis, readings);
            if subject == DiagnosisReason::Work {
                self.books.was_short = findings.unusable.has(Part::Storage);
            }
            return self.tell(Input::Diagnosed { subject, findings });
        };
        let former = self.books.memory.renew(&mut self.books.storage, (asker, job), about);
        let findings = self.look(diagnosis, readings);
        self.does(Deed::Booked(job));
        let room = if parts.has(Part::Storage) { room } else { Octets::ZERO };
        let line = parts.has(Part::Line);
        if !findings.unusable.is_empty() {
            self.usable_again(former);
        } else if room > Octets::ZERO || line {
            self.books.memory.promise(&mut self.books.storage, (asker, job), about, (room, line));
            self.does(Deed::Promised { asker, job, parts });
        }
        self.tell(Input::Diagnosed { subject, findings });
    }

    fn look(&mut self, diagnosis: Diagnosis, readings: Readings) -> Findings {
        let Diagnosis { parts, subject, reserve } = diagnosis;
        let page = match subject {
            DiagnosisReason::Job(job) => self.page_to_store(job),
            _ => None,
        };
        let store_takes = page.is_none_or(|page| self.store_takes(page));
        let Books { storage, memory, unit_works, .. } = &*self.books;
        let wanted = reserve.map(|room| room.saturating_sub(W::ROUNDING)).or(page);
        let room = storage.room_for(wanted.unwrap_or_default() + readings.withheld);
        let stored = |job| storage.size(self.world.document(job).image, job);
        let look = Look {
            storage_is_short: room != Room::Plenty,
            fits: store_takes && (!parts.has(Part::Storage) || room != Room::None),
            unit_works: *unit_works,
            imaging_works: readings.imaging_is_sound,
            idle_lines: memory.lines_to_promise(self.spare_lines()),
            own_lines: readings.own_lines,
            lines_in_all: readings.lines_in_service,
            memory: storage.free().saturating_sub(readings.withheld),
            memory_in_all: storage.capacity(),
            size: subject.own_job().map_or(Octets::ZERO, stored) + page.unwrap_or_default(),
        };
        look.findings(parts, &subject)
    }

    pub(super) fn free(&mut self, asker: ServerId, job: JobId) {
        let promise = self.books.memory.free(&mut self.books.storage, (asker, job));
        if promise != Promise::default() {
            self.does(Deed::Booked(job));
            self.does(Deed::Released { asker, job });
            self.usable_again(promise);
        }
    }

    /// What was promised is there for everybody again.
    fn usable_again(&mut self, promise: Promise) {
        self.lines_are_usable(promise.lines());
        if promise.room > Octets::ZERO {
            self.does(Deed::FreesRoom);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_server_keeps_lines_for_its_own_clients() {
        let look = Look {
            storage_is_short: true,
            fits: true,
            unit_works: true,
            imaging_works: false,
            idle_lines: 1,
            own_lines: 1,
            lines_in_all: 2,
            memory: Octets::ZERO,
            memory_in_all: Octets::ZERO,
            size: Octets::ZERO,
        };
        let (asker, job, round) = (ServerId(1), JobId(2), 3);
        let peer = |about| DiagnosisReason::Peer { asker, about, job, round };
        let parts = Parts::of(&[Part::Line, Part::Imaging]);
        let unusable = |subject| look.findings(parts, &subject).unusable;
        assert_eq!(unusable(peer(About::Trouble(Part::Unit))), parts);
        assert_eq!(unusable(peer(About::LineUse)), Parts::of(&[Part::Imaging]));
        assert_eq!(unusable(DiagnosisReason::Job(job)), Parts::of(&[Part::Imaging]));
    }
}
