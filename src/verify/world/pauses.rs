//! Pauses: a server freezes, and later continues with its memory, its timers and the messages that have come meanwhile. Its peers
//! miss its heartbeats, and their calls ring out.
//!
//! A server pauses only between calls and transfers. To pause within one is to break it first, which is a loss.

use super::{Action, Client, Mail, PAUSE, World};
use crate::ids::ServerId;
use crate::protocol::Node;

/// Retries would pile up at a paused server without end. A peer's job timers are therefore suspended while this many of its
/// messages are queued there.
const MAX_BACKLOG: usize = 2;

impl Action {
    /// The action that pauses or resumes a server, from its text.
    pub(in crate::verify) fn pause_or_resume(text: &str) -> Option<Self> {
        let (verb, server) = text.split_once(" s")?;
        let server = ServerId(server.parse().ok()?);
        match verb {
            "pause" => Some(Self::Fail(server, PAUSE)),
            "resume" => Some(Self::Repair(server, PAUSE)),
            _ => None,
        }
    }
}

impl World {
    /// A search shall pause servers, too.
    pub(in crate::verify) const fn have_pauses(&mut self) {
        (self.has_pauses, self.can_rename) = (true, false);
    }

    pub(in crate::verify) fn is_paused(&self, id: ServerId) -> bool {
        self.paused.contains(&id)
    }

    /// Whether a server runs and is not paused.
    pub(in crate::verify) fn is_responsive(&self, id: ServerId) -> bool {
        self.site(id).is_up() && !self.is_paused(id)
    }

    pub(super) fn can_pause(&self, id: ServerId) -> bool {
        let Some(site) = self.sites.get(id.index()) else { return false };
        let is_connected = |job: &std::sync::Arc<super::Job>| {
            job.call_at(id).is_some() || job.sender() == Some(Client::Sends(id))
        };
        self.budget.stops > 0
            && self.is_responsive(id)
            && site.calls.is_empty()
            && site.probes.is_empty()
            && !self.jobs.iter().any(is_connected)
            && !self.transfers.iter().any(|it| it.tie.from == id || it.tie.to == id)
    }

    pub(super) fn pause(&mut self, id: ServerId) {
        self.budget.stops -= 1;
        self.paused.push(id);
        self.paused.sort_unstable();
    }

    pub(super) fn resume(&mut self, id: ServerId) {
        self.paused.retain(|paused| *paused != id);
    }

    /// How many messages of this server wait for a paused one.
    fn backlog(&self, from: ServerId) -> usize {
        let waits = |mail: &&Mail| {
            mail.from == Node::Server(from)
                && matches!(mail.to, Node::Server(to) if self.is_paused(to))
        };
        self.mail.iter().filter(waits).count()
    }

    /// Whether an action has to wait for a paused server.
    pub(super) fn is_held_up(&self, action: &Action) -> bool {
        let server = match *action {
            _ if self.paused.is_empty() => return false,
            Action::Repair(_, PAUSE) => return false,
            Action::Elapse(id, timer)
                if timer.job().is_some() && self.backlog(id) >= MAX_BACKLOG =>
            {
                return true;
            }
            Action::Deliver(mail) | Action::Double(mail) => match mail.to {
                Node::Server(to) => to,
                Node::Terminal(_) | Node::Facsimile(_) => return false,
            },
            Action::Begin(tie) => tie.to,
            Action::Call(job) => self.job(job).home(),
            Action::Diagnose(id, _)
            | Action::KeepLines(id, _)
            | Action::Code(id, _)
            | Action::Dial(id, _)
            | Action::Elapse(id, _)
            | Action::Stop(id)
            | Action::StopWithin(id, _)
            | Action::Die(id)
            | Action::Fail(id, _)
            | Action::Repair(id, _)
            | Action::Congest(id, _)
            | Action::Drain(id, _) => id,
            _ => return false,
        };
        self.is_paused(server)
    }
}
