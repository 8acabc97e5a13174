//! Gives a slow renderer one fax at a time. A fax in the renderer's own queue could not be handed over, so the others
//! wait here, and take turns asking the peers.

use serde::{Deserialize, Serialize};

use super::StepContext;
use super::job::SendPhase;
use crate::base::ids::JobId;
use crate::protocol::line_queue::LineQueue;
use crate::protocol::{Outbox, Part};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct SlowRenderer {
    /// The last fax that the renderer got although it was slow.
    current: Option<JobId>,
    pub(super) waiting: LineQueue,
}

impl<O: Outbox> StepContext<'_, O> {
    /// Sends a fax that no peer has taken, or queues it behind the fax in a slow renderer.
    pub(super) fn send_without_help(&mut self, id: JobId, shortage: Part) {
        let is_occupied =
            self.server.slow_renderer.current.is_some_and(|current| self.is_encoding(current));
        let Some(job) = self.job(id) else { return };
        let options = job.options;
        let needs_rendering =
            !options.deferred && job.outbound_state().is_some_and(|outbound| !outbound.encoded);
        if needs_rendering && is_occupied {
            self.server.slow_renderer.waiting.insert(options.priority, id);
            let intervals_to_skip =
                super::ask_in_turn::intervals_to_skip(&self.server.slow_renderer.waiting, id);
            if let Some(outbound) = self.outbound(id) {
                outbound.phase = SendPhase::WaitingFor(Part::Imaging);
                outbound.intervals_to_skip = intervals_to_skip;
            }
            return;
        }
        if needs_rendering && shortage == Part::Imaging {
            self.server.slow_renderer.current = Some(id);
        }
        self.send_locally(id);
    }

    /// Gives the renderer the next waiting fax, if it has finished with `id`.
    pub(super) fn render_next_after(&mut self, id: JobId) {
        if self.server.slow_renderer.current.take_if(|current| *current == id).is_none() {
            return;
        }
        while let Some(next) = self.server.slow_renderer.waiting.pop() {
            if self.outbound_in_phase(next, SendPhase::WaitingFor(Part::Imaging)).is_some() {
                self.server.slow_renderer.current = Some(next);
                self.send_locally(next);
                self.review_job(next);
                return self.promote_first_queued_fax();
            }
        }
    }
}
