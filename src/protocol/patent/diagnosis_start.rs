//! Diagnosis start (patent ref. 20): a peer's request makes this server diagnose its own parts. An
//! answer to a request never starts a diagnosis.

use super::PatentStep;
use crate::ids::{JobId, ServerId};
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
        // A conventional server has no component that receives such requests (patent ref. 19).
        if self.rules.patent_settings().is_some() {
            let topic = RequestTopic::Trouble(shortage);
            self.diagnose(DiagnosisReason::Peer { asker: requester, about: topic, job, round });
        }
    }

    /// Handles a peer's request to call this server over the PSTN (message **n** of embodiment 4).
    pub(super) fn on_line_request(&mut self, requester: ServerId, job: JobId, round: HandoverId) {
        if self.rules.patent_settings().is_some() {
            self.diagnose(DiagnosisReason::Peer {
                asker: requester,
                about: RequestTopic::LineUse,
                job,
                round,
            });
        }
    }
}
