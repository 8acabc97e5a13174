//! Pauses: a server freezes and later resumes with its volatile state, its timers and the messages
//! that arrived in the meantime. While it is paused, its peers miss its heartbeats and their calls
//! go unanswered.
//!
//! A server pauses only when it has no call or transfer in progress. A pause during a call or
//! transfer is modelled as two actions: an abort, which counts against the budget for losses, and
//! then the pause.

use super::{Action, ClientState, Envelope, World};
use crate::base::ids::ServerId;
use crate::protocol::Node;

/// A server's job timers and custom timers are suspended while this many of its messages are queued at paused
/// servers. Otherwise its retries would accumulate there without bound.
const MAX_BACKLOG: usize = 2;

impl Action {
    /// Parses a `pause` or `resume` action.
    pub(in crate::verify) fn parse_pause_or_resume(text: &str) -> Option<Self> {
        let (verb, server) = text.split_once(" s")?;
        let server = ServerId(server.parse().ok()?);
        match verb {
            "pause" => Some(Self::Pause(server)),
            "resume" => Some(Self::Resume(server)),
            _ => None,
        }
    }
}

impl World {
    /// Enables pauses, which also disables symmetry reduction.
    pub(in crate::verify) const fn enable_pauses(&mut self) {
        (self.allows_pauses, self.is_symmetric) = (true, false);
    }

    pub(in crate::verify) fn is_paused(&self, id: ServerId) -> bool {
        self.paused.contains(&id)
    }

    /// Returns whether server `id` is up and not paused.
    pub(in crate::verify) fn is_responsive(&self, id: ServerId) -> bool {
        self.host(id).is_up() && !self.is_paused(id)
    }

    pub(super) fn can_pause(&self, id: ServerId) -> bool {
        let Some(host) = self.hosts.get(id.index()) else { return false };
        let is_calling_or_uploading = |job: &std::sync::Arc<super::Job>| {
            job.call_at(id).is_some() || job.sender() == Some(ClientState::Sends(id))
        };
        self.budget.stops > 0
            && self.is_responsive(id)
            && host.calls.is_empty()
            && host.probes.is_empty()
            && !self.jobs.iter().any(is_calling_or_uploading)
            && !self.transfers.iter().any(|it| it.tie.from == id || it.tie.to == id)
    }

    pub(super) fn pause(&mut self, id: ServerId) {
        self.budget.stops -= 1;
        self.paused.push(id);
        self.paused.sort_unstable();
    }

    pub(super) fn resume(&mut self, id: ServerId) {
        self.calls.on_return(id);
        self.paused.retain(|paused| *paused != id);
    }

    /// Returns the number of messages from server `from` that are queued at paused servers.
    fn backlog(&self, from: ServerId) -> usize {
        let is_queued = |envelope: &&Envelope| {
            envelope.from == Node::Server(from)
                && matches!(envelope.to, Node::Server(to) if self.is_paused(to))
        };
        self.in_flight.iter().filter(is_queued).count()
    }

    /// Returns whether `action` must wait for a paused server to resume.
    pub(super) fn is_blocked_by_pause(&self, action: &Action) -> bool {
        let server = match *action {
            _ if self.paused.is_empty() => return false,
            Action::Elapse(id, timer)
                if (timer.job().is_some() || timer.is_custom())
                    && !self.is_timed()
                    && self.backlog(id) >= MAX_BACKLOG =>
            {
                return true;
            }
            Action::Deliver(envelope) | Action::Double(envelope) => match envelope.to {
                Node::Server(to) => to,
                Node::Client(_) | Node::Facsimile(_) => return false,
            },
            Action::Begin(key) => key.to,
            Action::Call(job) => self.job(job).home(),
            Action::Diagnose(id, _)
            | Action::KeepLines(id, _)
            | Action::Code(id, _)
            | Action::Dial(id, _)
            | Action::Elapse(id, _)
            | Action::Stop(id)
            | Action::StopWithin(id, _)
            | Action::Die(id)
            | Action::Pause(id)
            | Action::Fail(id, _)
            | Action::Repair(id, _)
            | Action::Congest(id, _)
            | Action::Drain(id, _) => id,
            _ => return false,
        };
        self.is_paused(server)
    }
}
