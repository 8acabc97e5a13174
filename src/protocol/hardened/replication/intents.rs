//! The commit before each call. The driver holds a line for a dial and
//! [asks](crate::protocol::Assumptions::confirms_dials) before it calls. Only then does the owner
//! write its intent, so faxes that wait for a line, their number or their hours have none.
//!
//! If the vote cannot come promptly over the LAN, the line is released, because a probe or the
//! commit itself may need it. The fax asks for a line again once its intent is committed.

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::super::peers;
use super::record::Phase;
use crate::base::ids::JobId;
use crate::protocol::hardened::job::SendPhase;
use crate::protocol::hardened::peers::PeerState;
use crate::protocol::hardened::{Mutant, StepContext};
use crate::protocol::interface::{Outbox, Output};
use crate::protocol::line_queue::LineQueue;

/// Limits a server to one open intent per line. An intent is open until its result is committed,
/// or a successor has confirmed the appointment that carries the result.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(in super::super) struct Intents {
    /// The working lines at the last diagnosis.
    lines: u32,
    /// Sorted.
    open: SmallVec<JobId, 2>,
    /// The faxes that wait for an open intent to close.
    waiting: LineQueue,
}

impl Default for Intents {
    fn default() -> Self {
        Self { lines: 1, open: SmallVec::new(), waiting: LineQueue::default() }
    }
}

impl Intents {
    pub(in super::super) fn set_lines(&mut self, lines: u32) {
        self.lines = lines.max(1);
    }

    /// Opens an intent for `job` if the limit allows it. Returns whether `job` has one.
    fn try_open(&mut self, job: JobId, is_unlimited: bool) -> bool {
        let Err(index) = self.open.binary_search(&job) else { return true };
        let has_space = is_unlimited || self.open.len() < self.lines as usize;
        if has_space {
            self.open.insert(index, job);
        }
        has_space
    }
}

impl<O: Outbox> StepContext<'_, O> {
    pub(super) fn is_in_call(&mut self, id: JobId) -> bool {
        self.outbound(id).is_some_and(|it| it.phase == SendPhase::InCall)
    }

    /// Handles the driver's notice that it holds a line for the dial.
    pub(in super::super) fn on_line_held(&mut self, id: JobId) {
        let confirms_dials = self.settings.copies > 1;
        let is_replicating = self.is_replicating();
        match self.outbound(id).filter(|it| confirms_dials && it.phase == SendPhase::Calling) {
            Some(outbound) if is_replicating => {
                outbound.phase = SendPhase::Committing { holds_line: true }
            }
            // A server without peers has nobody to commit to.
            Some(_) => self.out.put(Output::Confirm(id)),
            None => {}
        }
    }

    /// Writes the intent of a fax that is ready to dial, and dials once that is committed.
    pub(super) fn advance_intent(&mut self, id: JobId) {
        let is_alone = self.live_peers().next().is_none();
        let Some(job) = self.job(id) else { return };
        let priority = job.options.priority;
        let Some(SendPhase::Committing { holds_line }) = job.as_outbound().map(|it| it.phase)
        else {
            return;
        };
        let has_intent = self.server.intents.try_open(id, is_alone);
        if has_intent {
            self.server.intents.waiting.remove(priority, id);
        } else {
            self.server.intents.waiting.insert(priority, id);
        }
        let Some(outbound) = self.outbound(id) else { return };
        outbound.has_intent = has_intent;
        self.record_progress(id);
        let may_dial = self.is_committed(id) || self.has_mutant(Mutant::DialBeforeCommit);
        if !(has_intent && may_dial) {
            if !self.can_commit_promptly(id) {
                self.release_held_line(id);
            }
        } else if holds_line && let Some(outbound) = self.outbound(id) {
            outbound.phase = SendPhase::InCall;
            self.out.put(Output::Confirm(id));
        } else {
            self.send_locally(id);
        }
    }

    fn can_commit_promptly(&self, id: JobId) -> bool {
        let peers = &self.server.peers;
        peers.iter().any(PeerState::is_responsive)
            && self.awaited_arbiter(id).is_none()
            && self.blocking_holders(id).into_iter().all(|holder| peers::is_on_lan(peers, holder))
    }

    /// Releases the line that is held for the fax. Returns whether there was one.
    fn release_held_line(&mut self, id: JobId) -> bool {
        let held = SendPhase::Committing { holds_line: true };
        let Some(outbound) = self.outbound(id).filter(|it| it.phase == held) else { return false };
        outbound.phase = SendPhase::Committing { holds_line: false };
        self.out.put(Output::HangUp(id));
        true
    }

    /// Handles a long wait for the commit, or for an open intent to close.
    pub(in super::super) fn on_commit_timeout(&mut self, id: JobId) {
        let has_lan = self.server.peers.iter().any(PeerState::is_responsive);
        if !self.release_held_line(id)
            && has_lan
            && self.outbound(id).is_some_and(|it| !it.has_intent)
        {
            self.leave_intent_queue(id);
            self.retry_sending(id);
        }
    }

    /// Returns whether the fax has a committed intent, but has yet to get a line again.
    pub(super) fn has_unused_intent(&self, id: JobId) -> bool {
        let outbound = self.server.jobs.get(id).and_then(|job| job.outbound_state());
        outbound.is_some_and(|it| {
            it.has_intent && !matches!(it.phase, SendPhase::Committing { .. } | SendPhase::InCall)
        })
    }

    /// Closes the intent of fax `id` if its withdrawal or its result is committed.
    pub(super) fn review_intent(&mut self, id: JobId) {
        let is_resolved = self.replica(id).is_some_and(|it| it.phase() != Phase::Dialling);
        if is_resolved && self.server.intents.open.contains(&id) && self.is_committed(id) {
            self.close_intent(id);
        }
    }

    pub(super) fn close_intent(&mut self, id: JobId) {
        self.server.intents.open.retain(|it| *it != id);
    }

    pub(in super::super) fn leave_intent_queue(&mut self, id: JobId) {
        if let Some(priority) = self.job(id).map(|job| job.options.priority) {
            self.server.intents.waiting.remove(priority, id);
        }
    }

    /// Lets the waiting faxes write their intents, as far as the limit allows.
    pub(in super::super) fn start_waiting_intents(&mut self) {
        while self.server.intents.open.len() < self.server.intents.lines as usize
            && let Some(id) = self.server.intents.waiting.pop()
        {
            self.review_job(id);
        }
    }
}
