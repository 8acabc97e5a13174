//! Tracks the copies of a fax's image: where they arrive, and which jobs share them.

use super::Faxes;
use crate::base::ids::{JobId, ServerId};
use crate::record::events::Annotation;
use crate::simulation::Context;
use crate::simulation::Core;

impl Faxes {
    /// Notifies the receiver that a document from a peer has started to arrive.
    pub(crate) fn on_handover_arriving(
        &mut self,
        context: &mut Context<'_>,
        from: ServerId,
        to: ServerId,
        id: JobId,
    ) {
        let handovers = self.get_mut(id).handovers_mut();
        let Some(handover) =
            handovers.iter_mut().find(|handover| handover.from == from && handover.to == to)
        else {
            return;
        };
        handover.arriving = true;
        let input = handover.transfer_key(id).start_input();
        context.send_session_feedback([(to, input)]);
    }

    #[inline]
    pub(crate) fn has_shared_image(&self, id: JobId) -> bool {
        self.get(id).image_group.count > 1
    }

    /// Returns the ID of the image of job `id`: that of the first job sharing it, usually `id`
    /// itself.
    #[inline]
    pub(crate) fn image_id(&self, id: JobId) -> JobId {
        self.get(id).image_group.first
    }
}

impl Core<'_, '_> {
    /// Records that `server` holds every page of the document.
    pub(crate) fn record_complete_copy(&mut self, server: ServerId, id: JobId) {
        let now = self.context.now;
        let job = self.faxes.get_mut(id);
        if job.stored_at.is_none() {
            job.stored_at = Some(now);
            job.attribution.server = server;
            (job.spent_until_stored, _) = job.time_account.totals_at(now);
        }
        if !job.holders.contains(&server) {
            job.holders.push(server);
            // No metric needs this.
            if self.reporting.is_observed {
                self.annotate(id, Annotation::Stored(id, server));
            }
        }
    }
}
