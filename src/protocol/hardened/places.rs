//! Where a document waits for a line that nobody has idle: at its own server, or where the fewest wait.
//!
//! A peer that could help but for an idle line offers a place in its queue: such an offer names no lines, and so many
//! places. The document joins one queue and stays there, unless an idle line turns up elsewhere later.

use super::job::{Job, Offer, SendingPhase, Stage};
use super::{Server, Step};
use crate::ids::{JobId, ServerId};
use crate::protocol::interface::{Findings, Outbox};
use crate::protocol::message::Free;
use crate::protocol::options::WaitsAt;
use crate::protocol::parts::{Part, Parts};
use crate::protocol::policy::Need;

/// What a document needs where it comes to wait for a line.
pub(super) fn parts_to_wait() -> Parts {
    Parts::of(&[Part::Storage, Part::Unit])
}

impl Offer {
    /// It is of a place to wait at, not of an idle line.
    const fn is_place(&self) -> bool {
        self.free.places > 0
    }
}

impl Server {
    /// How many more documents may wait for a line here.
    fn places(&self) -> u32 {
        let waiting = self.waiting_for_line.len() as u32;
        self.setup.waiting_room.map_or(u32::MAX, |room| room.saturating_sub(waiting))
    }
}

impl<O: Outbox> Step<'_, O> {
    /// Whether documents may join the queues of peers.
    pub(super) fn joins_queues(&self) -> bool {
        self.settings.waits_at == WaitsAt::ShortestQueue
    }

    /// Whether this peer's job may join the queue here, if it lacks nothing but a line.
    pub(super) fn has_place_for(&mut self, asker: ServerId, trouble: Part, job: JobId) -> bool {
        trouble == Part::Line
            && self.joins_queues()
            && self.server.places() > 0
            && self.may_help_with(asker, trouble, job)
    }

    /// What an offer says: how many wait here, where it is of a place.
    pub(super) fn told_of(&self, findings: &Findings, trouble: Part) -> Free {
        let waiting = self.server.waiting_for_line.len();
        let free = self.settings.choose.told(findings.free, waiting);
        if trouble == Part::Line && free.lines == 0 && self.joins_queues() {
            Free { places: self.server.places(), waiting: waiting as u32, ..free }
        } else {
            free
        }
    }

    /// The server's own parts, as they were found before the peers were asked: a queue elsewhere has to be better.
    pub(super) fn remember_home(&mut self, id: JobId, findings: &Findings) {
        if self.joins_queues()
            && let Some(inquiry) = self.inquiry(id)
            && inquiry.stage == Stage::Collecting
        {
            inquiry.home = findings.free;
        }
    }

    /// Of the offers for a job those of idle lines come first. Where there are only places, the best is left, if it is
    /// better than the queue here and the document has joined none yet.
    pub(super) fn weigh_places(&mut self, id: JobId) {
        let Server { jobs, memory, setup, waiting_for_line, .. } = &mut *self.server;
        let Some(job) = jobs.get_mut(id) else { return };
        let has_joined = job.has_joined_queue();
        let need = Need { trouble: Part::Line, size: job.size };
        let Some(inquiry) = &mut job.inquiry else { return };
        if !inquiry.offers.iter().any(Offer::is_place) {
            return;
        }
        if has_joined || !inquiry.offers.iter().all(Offer::is_place) {
            return inquiry.offers.retain(|offer| !offer.is_place());
        }
        let home = Free { waiting: waiting_for_line.len() as u32, ..inquiry.home };
        let of = |offer: &Offer| (offer.helper, offer.free);
        let choose = self.settings.choose;
        memory.arrange_places(choose, setup, need, &mut inquiry.offers, of, home, self.out);
        inquiry.offers.truncate(1);
    }
}

impl Job {
    /// It has a place in a queue for a line, here or at a peer, or had one.
    pub(super) fn has_joined_queue(&mut self) -> bool {
        let is_here_for_peer = self.delegator.is_some();
        self.as_send().is_some_and(|sending| {
            is_here_for_peer
                || sending.has_waited
                || matches!(sending.phase, SendingPhase::Waiting(Part::Line))
        })
    }
}
