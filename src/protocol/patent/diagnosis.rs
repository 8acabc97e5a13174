//! Diagnosis, a server's check of which of its parts (disk, lines, modem, image processor) are
//! usable. This module selects the parts to check and handles the result; the driver performs the
//! actual check. The patent calls this component "internal state diagnosis" (reference numeral 17).

use super::PatentStep;
use crate::base::ids::JobId;
use crate::protocol::interface::{DiagnosisReason, DiagnosisResult, Input, Outbox, Output};
use crate::protocol::parts::{Part, Parts};
use crate::protocol::selection::{self, SelectionStrategy};
use crate::protocol::spooler::FaxPhase;

impl<O: Outbox> PatentStep<'_, O> {
    /// Starts a diagnosis for a handover over the PSTN (`WayOf`) or for a peer's request. Does
    /// nothing for any other `reason`.
    pub(super) fn diagnose(&mut self, reason: DiagnosisReason) {
        let parts = match reason {
            // A handover over the PSTN needs a line and the modem.
            DiagnosisReason::WayOf(_) => Parts::of(&[Part::Line, Part::Modem]),
            DiagnosisReason::Peer { about: topic, .. } => topic.required_parts(),
            DiagnosisReason::Job(_) | DiagnosisReason::Work | DiagnosisReason::State => return,
        };
        self.out.put(Output::Diagnose { parts, subject: reason });
    }

    /// Dispatches the result of a diagnosis according to its `reason`. A result for
    /// `DiagnosisReason::Job` goes to [`Self::on_job_diagnosed`] instead.
    pub(super) fn on_diagnosed(&mut self, reason: DiagnosisReason, diagnosis: DiagnosisResult) {
        match reason {
            DiagnosisReason::WayOf(job) => {
                self.on_own_line_diagnosed(job, diagnosis.unusable.is_empty());
            }
            DiagnosisReason::Peer { asker: requester, about: topic, job, round } => {
                self.send_answer(requester, topic, job, round, diagnosis);
            }
            DiagnosisReason::State => {
                let super::PatentServer { setup, spooler, .. } = &*self.server;
                selection::broadcast_state(
                    setup,
                    spooler.waiting_for_line.len(),
                    &diagnosis,
                    self.out,
                );
            }
            DiagnosisReason::Job(_) | DiagnosisReason::Work => {}
        }
    }

    /// Passes the result of a diagnosis for a fax to the spooler, unless the fax is forwarded to a
    /// peer that can send it more cheaply (the `ranked` policy).
    pub(super) fn on_job_diagnosed(&mut self, id: JobId, diagnosis: DiagnosisResult) {
        // Only forwarding and a custom selection strategy can use the document's size.
        let needs_size = match self.policy.patent_settings() {
            Some(settings) => matches!(settings.choose, SelectionStrategy::Policy(_)),
            None => self.forwards_without_asking(),
        };
        let Some(fax) = self.fax(id) else { return };
        if needs_size {
            fax.sharing.size = diagnosis.size;
        }
        let is_awaited = fax.phase == FaxPhase::Diagnosing;
        self.has_no_working_line = diagnosis.free.lines_in_all == 0;
        let copies = &self.server.forwarded_copies;
        self.is_crowded_by_copies = !copies.is_empty() && copies.take_half_of(&diagnosis.free);
        if !(is_awaited && self.try_forward_by_rank(id, &diagnosis)) {
            self.run_spooler(Input::Diagnosed {
                subject: DiagnosisReason::Job(id),
                findings: diagnosis,
            });
        }
    }
}
