//! Models how terminals (client PCs) resubmit documents. If clients track job IDs, a terminal holds
//! a document until a server accepts it. The terminal resubmits the document if the server refuses
//! it, loses it, or stops before accepting it.

use super::jobs::SubmissionState;
use crate::ids::{JobId, ServerId};
use crate::protocol::Node;
use crate::simulation::lans::sessions::Transfer;
use crate::simulation::{Core, FollowUp};
use crate::units::Octets;

impl Core<'_, '_> {
    /// Returns the size of the largest document that can be submitted to `server`. The document
    /// must fit on the server's own disk. It must also fit on the disk of the shared queue if there
    /// is one, or else on some peer's disk if the protocol keeps a second copy.
    pub(crate) fn max_document_size(&self, server: ServerId) -> Octets {
        let capacity = |server: ServerId| self.storage(server).capacity();
        let own_capacity = capacity(server);
        if self.assumptions.has_queue {
            own_capacity.min(capacity(self.scenario.queue_id()))
        } else if self.assumptions.copies > 1 {
            own_capacity.min(self.sites[server.index()].max_peer_capacity)
        } else {
            own_capacity
        }
    }

    /// Makes the sending terminal release its copy of the document.
    pub(crate) fn release_client_copy(&mut self, id: JobId) {
        // `set_submission` returns the previous state.
        if self.faxes.set_submission(id, SubmissionState::Released) != SubmissionState::Released {
            self.faxes.get_mut(id).origin_ref = None;
        }
    }

    /// Aborts the terminal's upload of the document, if one is in progress or waiting for space.
    pub(crate) fn abort_upload(&mut self, id: JobId) {
        let upload = self.lans.sessions().document_transfers(id).find(|(_, it)| it.is_submission());
        let Some((token, &Transfer { to: Node::Server(server), .. })) = upload else { return };
        self.drop_transfers(vec![token]);
        // Other submissions may have been queued behind this one, so let them try again.
        self.notify_space_freed(server);
    }

    /// Makes the terminal resubmit a document because `server` lost it or stopped before accepting
    /// it.
    pub(crate) fn fail_submission(&mut self, server: ServerId, id: JobId) {
        self.return_to_client(server, id, SubmissionState::Failed);
    }

    /// Schedules the resubmission of a document that `server` has received but will not accept.
    /// Does nothing unless the terminal is waiting for that server's answer.
    pub(crate) fn return_to_client(
        &mut self,
        server: ServerId,
        id: JobId,
        new_state: SubmissionState,
    ) {
        if self.faxes.get(id).submission() == SubmissionState::ReceivedBy(server) {
            self.faxes.set_submission(id, new_state);
            self.follow_ups.push_back(FollowUp::Resubmit(id));
        }
    }

    pub(crate) fn needs_resubmission(&self, id: JobId) -> bool {
        matches!(
            self.faxes.get(id).submission(),
            SubmissionState::Failed | SubmissionState::Refused
        )
    }

    pub(crate) fn resubmit_if_needed(&mut self, id: JobId) {
        if self.needs_resubmission(id) {
            self.submit_document(id);
        }
    }

    /// Fails every submission that a stopped server had received but not yet accepted.
    pub(crate) fn fail_unaccepted_submissions(&mut self, server: ServerId) {
        for id in self.faxes.unaccepted_at(server) {
            self.fail_submission(server, id);
        }
    }
}
