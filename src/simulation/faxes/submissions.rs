//! Models how clients resubmit documents. If clients track job IDs, each holds
//! a document until a server accepts it. The client resubmits the document if the server refuses
//! it, loses it, or stops before accepting it.

use super::Faxes;
use super::client_outages;
use super::jobs::Outcome;
use super::jobs::SubmissionState;
use crate::base::ids::{JobId, ServerId};
use crate::protocol::Node;
use crate::simulation::lans::sessions::Transfer;
use crate::simulation::{Context, Core, FollowUp};

impl Core<'_, '_> {
    /// Aborts the client's upload of the document, if one is in progress or waiting for space.
    pub(crate) fn abort_upload(&mut self, id: JobId) {
        let upload = self.lans.sessions().document_transfers(id).find(|(_, it)| it.is_submission());
        let Some((token, &Transfer { to: Node::Server(server), .. })) = upload else { return };
        self.drop_transfers(vec![token]);
        // Other submissions may have been queued behind this one, so let them try again.
        self.servers.notify_space_freed(&mut self.context, server);
    }

    pub(crate) fn resubmit_if_needed(&mut self, id: JobId) {
        if self.faxes.needs_resubmission(id) {
            self.submit_document(id);
        }
    }
}

impl Faxes {
    /// Puts `peers` in the order in which the client or caller of job `id` tries them. The starting
    /// point is random for each job.
    pub(crate) fn in_failover_order(&self, id: JobId, mut peers: Vec<ServerId>) -> Vec<ServerId> {
        if peers.len() > 1 {
            let first =
                self.job_streams().failover_peer.at(u64::from(id.0), 0).below(peers.len() as u32);
            peers.rotate_left(first as usize);
        }
        peers
    }

    /// Makes the sending client release its copy of the document.
    #[inline]
    pub(crate) fn release_client_copy(&mut self, id: JobId) {
        // `set_submission` returns the previous state.
        if self.set_submission(id, SubmissionState::Released) != SubmissionState::Released {
            self.get_mut(id).origin_ref = None;
        }
    }

    /// Makes the client resubmit a document because `server` lost it or stopped before accepting
    /// it.
    pub(crate) fn fail_submission(
        &mut self,
        context: &mut Context<'_>,
        server: ServerId,
        id: JobId,
    ) {
        self.return_to_client(context, server, id, SubmissionState::Failed);
    }

    /// Schedules the resubmission of a document that `server` has received but will not accept.
    /// Does nothing unless the client is waiting for that server's answer.
    pub(crate) fn return_to_client(
        &mut self,
        context: &mut Context<'_>,
        server: ServerId,
        id: JobId,
        new_state: SubmissionState,
    ) {
        if self.get(id).submission() == SubmissionState::ReceivedBy(server) {
            self.set_submission(id, new_state);
            context.follow_ups.push_back(FollowUp::Resubmit(id));
        }
    }

    pub(crate) fn needs_resubmission(&self, id: JobId) -> bool {
        matches!(self.get(id).submission(), SubmissionState::Failed | SubmissionState::Rejected)
    }

    /// Fails every submission that a stopped server had received but not yet accepted.
    pub(crate) fn fail_unaccepted_submissions(
        &mut self,
        context: &mut Context<'_>,
        server: ServerId,
    ) {
        for id in self.unaccepted_at(server) {
            self.fail_submission(context, server, id);
        }
    }
}

impl Core<'_, '_> {
    /// Offers a new job to the fax system, unless its sender is down.
    pub(crate) fn record_arrival(&mut self, id: JobId) {
        if self.outages.down().is_empty() || !client_outages::withholds(self, id) {
            self.accounts().open(id);
        }
    }

    /// Settles a job that the servers never accepted. If its document circulates among several
    /// recipients, the document moves on to the next recipient.
    pub(crate) fn settle_as_rejected(&mut self, id: JobId) {
        self.accounts().settle(id, Outcome::Rejected);
        let sender = self.faxes.get(id).sender;
        self.advance_circulation(id, sender, false);
    }
}
