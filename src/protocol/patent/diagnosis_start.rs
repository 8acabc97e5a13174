//! Handles a peer's request by starting a diagnosis, a check of this server's own parts (disk,
//! lines, modem, image processor). Only requests start a diagnosis here; the peers' answers to this
//! server's requests do not. The patent calls this component "diagnosis start" (reference numeral
//! 20).

use super::PatentStep;
use crate::base::ids::{JobId, ServerId};
use crate::protocol::interface::{DiagnosisReason, Outbox, RequestTopic};
use crate::protocol::message::HandoverId;
use crate::protocol::parts::Part;

impl<O: Outbox> PatentStep<'_, O> {
    /// Handles a peer's request for help, sent because the part `shortage` is unusable there.
    pub(super) fn on_help_request(
        &mut self,
        requester: ServerId,
        shortage: Part,
        job: JobId,
        round: HandoverId,
    ) {
        // Only the `patent` policy answers. A conventional server has no component that receives
        // such requests (reference numeral 19 in the patent).
        if self.policy.patent_settings().is_some() {
            let topic = RequestTopic::Trouble(shortage);
            self.diagnose(DiagnosisReason::Peer { asker: requester, about: topic, job, round });
        }
    }

    /// Handles a peer's request to transfer a document to this server by a PSTN call (message **n**
    /// in the patent's embodiment 4).
    pub(super) fn on_line_request(&mut self, requester: ServerId, job: JobId, round: HandoverId) {
        if self.policy.patent_settings().is_some() {
            self.diagnose(DiagnosisReason::Peer {
                asker: requester,
                about: RequestTopic::LineUse,
                job,
                round,
            });
        }
    }
}
