//! Decides where a fax queues when no server has an idle line: at its own server, or at the server
//! with the shortest queue.
//!
//! A peer that could send the fax but has no idle line offers a slot in its queue instead. Such an
//! offer reports zero idle lines, and the number of free slots in `FreeCapacity::places`. A fax
//! joins one queue and stays there, unless a line becomes idle elsewhere.

use super::job::{HelpOffer, InquiryStage, Job, SendPhase};
use super::{Server, StepContext};
use crate::base::ids::JobId;
use crate::protocol::custom_policy::HelpRequest;
use crate::protocol::interface::{DiagnosisResult, Outbox};
use crate::protocol::message::FreeCapacity;
use crate::protocol::options::WaitsAt;
use crate::protocol::parts::{Part, Parts};

/// Returns the parts (server components) that a peer needs in order to queue a fax for a line: the
/// disk and the fax modem.
pub(super) fn parts_for_queueing() -> Parts {
    Parts::of(&[Part::Disk, Part::Modem])
}

impl HelpOffer {
    /// Returns whether this offers a queue slot rather than an idle line.
    const fn is_queue_slot(&self) -> bool {
        self.free.places > 0
    }
}

impl Server {
    /// Returns how many more faxes may queue for a line here.
    fn free_queue_slots(&self) -> u32 {
        let waiting = self.waiting_for_line.len() as u32;
        self.setup.waiting_room.map_or(u32::MAX, |capacity| capacity.saturating_sub(waiting))
    }
}

impl<O: Outbox> StepContext<'_, O> {
    /// Returns whether faxes may join the queues of peers.
    pub(super) fn is_shortest_queue_enabled(&self) -> bool {
        self.settings.waits_at == WaitsAt::ShortestQueue
    }

    /// Returns whether this server can offer a slot in its queue for the requester's `job`. That
    /// requires `shortage`, the part that the requester lacks, to be a line.
    pub(super) fn can_offer_queue_slot(&mut self, shortage: Part, job: JobId) -> bool {
        shortage == Part::Line
            && self.is_shortest_queue_enabled()
            && self.server.free_queue_slots() > 0
            && self.can_help_with(shortage, job)
    }

    /// Returns the free resources to report in an answer to a request for help, given this server's
    /// `diagnosis` (the check of its own parts). An offer of a queue slot also reports the number
    /// of free slots and the queue length.
    pub(super) fn advertised_resources(
        &self,
        diagnosis: &DiagnosisResult,
        shortage: Part,
    ) -> FreeCapacity {
        let waiting = self.server.waiting_for_line.len();
        let free = self.settings.choose.advertised_capacity(diagnosis.free, waiting);
        if shortage == Part::Line && free.lines == 0 && self.is_shortest_queue_enabled() {
            FreeCapacity { places: self.server.free_queue_slots(), waiting: waiting as u32, ..free }
        } else {
            free
        }
    }

    /// Records the free resources that this server had before it asked the peers. A custom
    /// selection strategy may use them to compare the local queue with the peers' queues.
    pub(super) fn record_local_resources(&mut self, id: JobId, diagnosis: &DiagnosisResult) {
        if self.is_shortest_queue_enabled()
            && let Some(inquiry) = self.inquiry(id)
            && inquiry.stage == InquiryStage::CollectingOffers
        {
            inquiry.local_free = diagnosis.free;
        }
    }

    /// Filters the job's offers, preferring idle lines to queue slots. All offers of queue slots
    /// are dropped if some peer offers an idle line, or if the fax has already joined a queue.
    /// Otherwise the best one is kept, provided that it beats the local queue.
    pub(super) fn filter_queue_offers(&mut self, id: JobId) {
        let Server { jobs, selection_state, setup, waiting_for_line, .. } = &mut *self.server;
        let Some(job) = jobs.get_mut(id) else { return };
        let has_joined = job.has_joined_queue();
        let request = HelpRequest { shortage: Part::Line, size: job.size };
        let Some(inquiry) = &mut job.inquiry else { return };
        if !inquiry.offers.iter().any(HelpOffer::is_queue_slot) {
            return;
        }
        if has_joined || !inquiry.offers.iter().all(HelpOffer::is_queue_slot) {
            return inquiry.offers.retain(|offer| !offer.is_queue_slot());
        }
        let local_free =
            FreeCapacity { waiting: waiting_for_line.len() as u32, ..inquiry.local_free };
        let peer_and_capacity = |offer: &HelpOffer| (offer.helper, offer.free);
        let strategy = self.settings.choose;
        selection_state.rank_queue_offers(
            strategy,
            setup,
            request,
            &mut inquiry.offers,
            peer_and_capacity,
            local_free,
            self.out,
        );
        inquiry.offers.truncate(1);
    }
}

impl Job {
    /// Returns whether the job is or was queued for a line, here or at a peer.
    pub(super) fn has_joined_queue(&mut self) -> bool {
        // A peer handed the job over to this server, so it has already chosen this server's queue.
        let is_delegated = self.delegator.is_some() || self.was_given_queue_slot();
        self.as_outbound().is_some_and(|outbound| {
            is_delegated
                || outbound.has_queued
                || matches!(outbound.phase, SendPhase::WaitingFor(Part::Line))
        })
    }
}
