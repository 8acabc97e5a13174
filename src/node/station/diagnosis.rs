//! Diagnosis (reference numeral 17 in the patent): a server's check of its parts, which are its
//! disk, lines, fax modem and image processing. It determines which parts are unusable and how much
//! capacity is free. If a peer has requested disk space or a line, it also reserves them.

use super::{
    DiagnosisRequest, Environment, EventContext, ImagingState, Reservation, ResourceReadings,
    ServerState, SpaceLevel, StationEffect,
};
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Bytes;
use crate::protocol::{
    DiagnosisReason, DiagnosisResult, FreeCapacity, Input, Part, Parts, RequestTopic,
};

/// A snapshot of a server's parts, taken for a diagnosis.
#[derive(Clone, Copy, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(crate) struct ResourceStatus {
    /// Whether free disk space would be at or below the low-water mark after storing the pending
    /// page or making the requested reservation.
    pub(crate) disk_is_short: bool,
    /// Whether the pending page (received in a call, but not stored yet) or the requested
    /// reservation fits on the disk.
    pub fits: bool,
    /// Whether the fax modem works ("FAX communication control", reference numeral 63 in the
    /// patent).
    pub(crate) modem_works: bool,
    /// Whether image processing works (reference numeral 62 in the patent).
    pub(crate) imaging_works: bool,
    /// Lines that are idle and not reserved.
    pub idle_lines: u32,
    /// The number of idle lines that the server keeps for its own clients.
    pub(crate) own_lines: u32,
    /// See [`ResourceReadings::spares_last_line`].
    pub(crate) spares_last_line: bool,
    /// Total lines in service.
    pub(crate) lines_in_all: u32,
    /// Free disk space.
    pub(crate) memory: Bytes,
    /// Total disk capacity.
    pub(crate) memory_in_all: Bytes,
    /// The size of the job's document received so far, including the pending page.
    pub size: Bytes,
}

impl ResourceStatus {
    /// Returns the result of a diagnosis of `parts`: which of them are unusable, and the free
    /// capacity. `subject` is the reason for the diagnosis. If a peer asks for help because it
    /// lacks a part, the lines that this server keeps for its own clients count as unavailable.
    pub(crate) fn findings(&self, parts: Parts, subject: &DiagnosisReason) -> DiagnosisResult {
        let available_lines = match subject {
            DiagnosisReason::Job(_)
            | DiagnosisReason::Peer { about: RequestTopic::Trouble(_), .. }
                if self.spares_last_line =>
            {
                0
            }
            DiagnosisReason::Peer { about: RequestTopic::Trouble(_), .. } => {
                self.idle_lines.saturating_sub(self.own_lines)
            }
            _ => self.idle_lines,
        };
        let checks = [
            (Part::Disk, self.disk_is_short),
            (Part::Line, available_lines == 0),
            (Part::Modem, !self.modem_works),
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
                lines: available_lines,
                lines_in_all: self.lines_in_all,
                places: 0,
                waiting: 0,
            },
            size: self.size,
        }
    }
}

impl<W: Environment> EventContext<'_, W> {
    /// Completes a diagnosis and sends the result to the server's protocol node. If a peer asked
    /// for a reservation, its earlier one for the same job and topic is released first. The new
    /// reservation is made only if all requested parts are usable.
    #[inline]
    pub(super) fn on_diagnosed(&mut self, diagnosis: DiagnosisRequest, readings: ResourceReadings) {
        let DiagnosisRequest { parts, subject, reserve } = diagnosis;
        let (Some(space), DiagnosisReason::Peer { asker: requester, about: topic, job, .. }) =
            (reserve, subject)
        else {
            let findings = self.inspect(diagnosis, readings);
            // The server is about to ask the shared queue for work. If space is short, the node
            // needs to be notified when some is freed.
            if subject == DiagnosisReason::Work {
                self.state.was_short_of_space = findings.unusable.has(Part::Disk);
                self.state.was_rendering_slowly = readings.imaging == ImagingState::Backlogged;
            }
            return self.notify_node(Input::Diagnosed { subject, findings });
        };
        let released = self.state.volatile.renew(&mut self.state.disk, (requester, job), topic);
        let findings = self.inspect(diagnosis, readings);
        self.emit(StationEffect::UsageChanged(job));
        let space = if parts.has(Part::Disk) { space } else { Bytes::ZERO };
        let needs_line = parts.has(Part::Line);
        if !findings.unusable.is_empty() {
            self.announce_released(released);
        } else if space > Bytes::ZERO || needs_line {
            self.state.volatile.reserve(
                &mut self.state.disk,
                (requester, job),
                topic,
                (space, needs_line),
            );
            self.emit(StationEffect::Reserved { requester, job, parts });
        }
        self.notify_node(Input::Diagnosed { subject, findings });
    }

    /// Checks the parts named in `diagnosis` and returns the result. Reserves nothing.
    fn inspect(
        &mut self,
        diagnosis: DiagnosisRequest,
        readings: ResourceReadings,
    ) -> DiagnosisResult {
        let DiagnosisRequest { parts, subject, reserve } = diagnosis;
        let page_size = match subject {
            DiagnosisReason::Job(job) => self.unstored_page_size(job),
            _ => None,
        };
        let fits_shared_store =
            page_size.is_none_or(|page_size| self.check_shared_store_space(page_size));
        let ServerState { disk, volatile, modem_works, .. } = &*self.state;
        let needed_space =
            reserve.map(|space| space.saturating_sub(W::SIZE_ROUNDING)).or(page_size);
        let space_level =
            disk.space_level_after(needed_space.unwrap_or_default() + readings.withheld_space);
        let document_size = |job| disk.size(self.env.document(job).image, job);
        // Otherwise the node would dial, be refused and diagnose again without end.
        let lacks_channels = match subject {
            DiagnosisReason::Job(job)
            | DiagnosisReason::Peer { job, about: RequestTopic::Trouble(_), .. } => {
                self.env.lacks_channels_for(job)
            }
            _ => false,
        };
        // A server without a trunk still dials its own faxes, but would only use up the attempts of a peer's.
        let is_useless_to_peer = readings.lines_in_service == 0
            && matches!(subject, DiagnosisReason::Peer { about: RequestTopic::Trouble(_), .. });
        let spare_lines = if lacks_channels || is_useless_to_peer { 0 } else { self.spare_lines() };
        let mut idle_lines = volatile.reservable_lines(spare_lines);
        let imaging_works = match readings.imaging {
            ImagingState::Ready => true,
            ImagingState::Failed => false,
            // A worker goes on, but its renderer can feed only one line at a time.
            ImagingState::Backlogged if subject == DiagnosisReason::Work => {
                idle_lines = idle_lines.min(1);
                true
            }
            // Without an idle line, faster rendering would not send the fax any sooner.
            ImagingState::Backlogged => idle_lines == 0,
        };
        let status = ResourceStatus {
            disk_is_short: space_level != SpaceLevel::Plenty,
            fits: fits_shared_store && (!parts.has(Part::Disk) || space_level != SpaceLevel::None),
            modem_works: *modem_works,
            imaging_works,
            idle_lines,
            own_lines: readings.client_only_lines,
            spares_last_line: readings.spares_last_line,
            lines_in_all: readings.lines_in_service,
            memory: disk.free().saturating_sub(readings.withheld_space),
            memory_in_all: disk.capacity(),
            size: subject.own_job().map_or(Bytes::ZERO, document_size)
                + page_size.unwrap_or_default(),
        };
        status.findings(parts, &subject)
    }

    pub(super) fn release_reservation(&mut self, requester: ServerId, job: JobId) {
        let reservation = self.state.volatile.free(&mut self.state.disk, (requester, job));
        if reservation != Reservation::default() {
            self.emit(StationEffect::UsageChanged(job));
            self.emit(StationEffect::Released { requester, job });
            self.announce_released(reservation);
        }
    }

    /// Announces that the lines and space of a released reservation are available again.
    fn announce_released(&mut self, reservation: Reservation) {
        self.announce_spare_lines(reservation.lines());
        if reservation.room > Bytes::ZERO {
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
            disk_is_short: true,
            fits: true,
            modem_works: true,
            imaging_works: false,
            idle_lines: 1,
            own_lines: 1,
            spares_last_line: false,
            lines_in_all: 2,
            memory: Bytes::ZERO,
            memory_in_all: Bytes::ZERO,
            size: Bytes::ZERO,
        };
        let requester = ServerId(1);
        let job = JobId(2);
        let round = 3;
        let peer = |topic| DiagnosisReason::Peer { asker: requester, about: topic, job, round };
        let parts = Parts::of(&[Part::Line, Part::Imaging]);
        let unusable = |subject| status.findings(parts, &subject).unusable;
        assert_eq!(unusable(peer(RequestTopic::Trouble(Part::Modem))), parts);
        assert_eq!(unusable(peer(RequestTopic::LineUse)), Parts::of(&[Part::Imaging]));
        assert_eq!(unusable(DiagnosisReason::Job(job)), Parts::of(&[Part::Imaging]));
    }
}
