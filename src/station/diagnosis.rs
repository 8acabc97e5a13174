//! Diagnosis (17 in the patent): determines which parts are unusable and how much capacity is free,
//! and reserves the parts that a peer requests.

use super::{
    DiagnosisRequest, Environment, EventContext, Reservation, ResourceReadings, ServerState,
    SpaceLevel, StationEffect,
};
use crate::ids::{JobId, ServerId};
use crate::protocol::{
    DiagnosisReason, DiagnosisResult, FreeCapacity, Input, Part, Parts, RequestTopic,
};
use crate::units::Octets;

/// A snapshot of a server's parts, taken for a diagnosis.
#[derive(Clone, Copy, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub struct ResourceStatus {
    /// Whether the storage would have no spare space after storing the data in question.
    pub storage_is_short: bool,
    /// Whether the pending page fits into the storage. True if there is no pending page.
    pub fits: bool,
    /// Whether the fax unit works (the patent's FAX communication control, 63).
    pub unit_works: bool,
    /// Whether image processing works (62 in the patent).
    pub imaging_works: bool,
    /// Lines that are idle and not reserved.
    pub idle_lines: u32,
    /// The number of idle lines that the server keeps for its own clients.
    pub own_lines: u32,
    /// Total lines in service.
    #[doc(alias = "total_lines")]
    pub lines_in_all: u32,
    /// Free storage space.
    #[doc(alias = "free_space")]
    pub memory: Octets,
    /// Total storage capacity.
    #[doc(alias = "capacity")]
    pub memory_in_all: Octets,
    /// The size of the job's document received so far, including the pending page.
    pub size: Octets,
}

impl ResourceStatus {
    /// Returns the findings for `parts`. Lines that the server keeps for its own clients are not
    /// available to a peer with a shortage.
    pub fn findings(&self, parts: Parts, subject: &DiagnosisReason) -> DiagnosisResult {
        let lines = match subject {
            DiagnosisReason::Peer { about: RequestTopic::Trouble(_), .. } => {
                self.idle_lines.saturating_sub(self.own_lines)
            }
            _ => self.idle_lines,
        };
        let checks = [
            (Part::Storage, self.storage_is_short),
            (Part::Line, lines == 0),
            (Part::Unit, !self.unit_works),
            (Part::Imaging, !self.imaging_works),
        ];
        let unusable = checks.iter().filter(|(_, is_unusable)| *is_unusable);
        let unusable = unusable.fold(Parts::NONE, |parts, &(part, _)| parts.with(part));
        DiagnosisResult {
            unusable: unusable.and(parts),
            fits: self.fits,
            free: FreeCapacity {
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

impl<W: Environment> EventContext<'_, W> {
    pub(super) fn on_diagnosed(&mut self, diagnosis: DiagnosisRequest, readings: ResourceReadings) {
        let DiagnosisRequest { parts, subject, reserve } = diagnosis;
        let (Some(space), DiagnosisReason::Peer { asker: requester, about: topic, job, .. }) =
            (reserve, subject)
        else {
            let findings = self.inspect(diagnosis, readings);
            if subject == DiagnosisReason::Work {
                self.state.was_short_of_space = findings.unusable.has(Part::Storage);
            }
            return self.notify_node(Input::Diagnosed { subject, findings });
        };
        let previous = self.state.volatile.renew(&mut self.state.storage, (requester, job), topic);
        let findings = self.inspect(diagnosis, readings);
        self.emit(StationEffect::UsageChanged(job));
        let space = if parts.has(Part::Storage) { space } else { Octets::ZERO };
        let needs_line = parts.has(Part::Line);
        if !findings.unusable.is_empty() {
            self.announce_released(previous);
        } else if space > Octets::ZERO || needs_line {
            self.state.volatile.reserve(
                &mut self.state.storage,
                (requester, job),
                topic,
                (space, needs_line),
            );
            self.emit(StationEffect::Reserved { requester, job, parts });
        }
        self.notify_node(Input::Diagnosed { subject, findings });
    }

    fn inspect(
        &mut self,
        diagnosis: DiagnosisRequest,
        readings: ResourceReadings,
    ) -> DiagnosisResult {
        let DiagnosisRequest { parts, subject, reserve } = diagnosis;
        let page = match subject {
            DiagnosisReason::Job(job) => self.unstored_page_size(job),
            _ => None,
        };
        let fits_shared_store = page.is_none_or(|page| self.check_shared_store_space(page));
        let ServerState { storage, volatile, unit_works, .. } = &*self.state;
        let wanted =
            reserve.map(|space_level| space_level.saturating_sub(W::SIZE_ROUNDING)).or(page);
        let space_level =
            storage.space_level_after(wanted.unwrap_or_default() + readings.withheld_space);
        let stored_size = |job| storage.size(self.env.document(job).image, job);
        let status = ResourceStatus {
            storage_is_short: space_level != SpaceLevel::Plenty,
            fits: fits_shared_store
                && (!parts.has(Part::Storage) || space_level != SpaceLevel::None),
            unit_works: *unit_works,
            imaging_works: readings.imaging_is_healthy,
            idle_lines: volatile.reservable_lines(self.spare_lines()),
            own_lines: readings.client_only_lines,
            lines_in_all: readings.lines_in_service,
            memory: storage.free().saturating_sub(readings.withheld_space),
            memory_in_all: storage.capacity(),
            size: subject.own_job().map_or(Octets::ZERO, stored_size) + page.unwrap_or_default(),
        };
        status.findings(parts, &subject)
    }

    pub(super) fn release_reservation(&mut self, requester: ServerId, job: JobId) {
        let reservation = self.state.volatile.free(&mut self.state.storage, (requester, job));
        if reservation != Reservation::default() {
            self.emit(StationEffect::UsageChanged(job));
            self.emit(StationEffect::Released { requester, job });
            self.announce_released(reservation);
        }
    }

    /// Announces that the lines and space of a released reservation are available again.
    fn announce_released(&mut self, reservation: Reservation) {
        self.announce_spare_lines(reservation.lines());
        if reservation.room > Octets::ZERO {
            self.emit(StationEffect::SpaceFreed);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn client_only_lines_are_unavailable_to_a_peer_with_a_shortage() {
        let status = ResourceStatus {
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
        let (requester, job, round) = (ServerId(1), JobId(2), 3);
        let peer = |topic| DiagnosisReason::Peer { asker: requester, about: topic, job, round };
        let parts = Parts::of(&[Part::Line, Part::Imaging]);
        let unusable = |subject| status.findings(parts, &subject).unusable;
        assert_eq!(unusable(peer(RequestTopic::Trouble(Part::Unit))), parts);
        assert_eq!(unusable(peer(RequestTopic::LineUse)), Parts::of(&[Part::Imaging]));
        assert_eq!(unusable(DiagnosisReason::Job(job)), Parts::of(&[Part::Imaging]));
    }
}
