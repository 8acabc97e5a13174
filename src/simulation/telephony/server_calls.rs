//! Calls between servers while the LAN is congested, for control messages and handovers (document
//! transfers).

use super::calls::{CallKind, RemoteEnd};
use crate::ids::{JobId, ServerId};
use crate::network::facsimile::{Capabilities, negotiate};
use crate::protocol::{Medium, Message, Node};
use crate::simulation::Core;
use crate::station::Event;

impl Core<'_, '_> {
    /// Seizes a line at each server and returns both ends of the call: the calling server with its
    /// line, and the far end. Both servers must be able to call, and each needs a trunk channel and
    /// an idle, unreserved line. If the call hands over `handover_job`, `to` may instead use a line
    /// that it has reserved for that job.
    fn seize_lines_at_both_ends(
        &mut self,
        from: ServerId,
        to: ServerId,
        handover_job: Option<JobId>,
    ) -> Option<((ServerId, u32), RemoteEnd)> {
        let call_id = self.next_call_id();
        let now = self.now;
        if [from, to].iter().any(|server| !self.sites[server.index()].can_call())
            || !self.has_channels_between(from, to)
        {
            return None;
        }
        let reservations = &self.sites[to.index()].station.volatile.promises;
        let reserved_job = handover_job.filter(|&job| reservations.get(from, job).to_be_called);
        let far_lines = &self.sites[to.index()].lines;
        let available_far_lines =
            if reserved_job.is_some() { far_lines.idle() } else { far_lines.spare() };
        if available_far_lines == 0 {
            return None;
        }
        let line = self.sites[from.index()].lines.seize(now, call_id)?;
        if let Some(job) = reserved_job {
            self.dispatch_event(to, Event::PeerCallAnswered(from, job));
        }
        let far_line = self.sites[to.index()].lines.seize_lowest(now, call_id);
        Some(((from, line), RemoteEnd::Server(to, far_line)))
    }

    pub(crate) fn capabilities_between(&self, from: ServerId, to: ServerId) -> Capabilities {
        negotiate(self.sites[from.index()].capabilities, self.sites[to.index()].capabilities)
    }

    /// Sends `message` in a call of its own. Returns `false` if no line or channel is available.
    pub(crate) fn start_control_call(
        &mut self,
        from: ServerId,
        to: ServerId,
        message: Message,
    ) -> bool {
        let Some((near, far)) = self.seize_lines_at_both_ends(from, to, None) else { return false };
        let capabilities = self.capabilities_between(from, to);
        let job = self.faxes.job_of(&message);
        self.start_call(CallKind::Control(message), job, capabilities, near, far);
        self.record_message_sent(Node::Server(from), Node::Server(to), Medium::Pstn, message);
        true
    }

    /// Starts a call that hands `job` over and returns its ID, or `None` if no line or channel is
    /// available.
    pub(crate) fn start_handover_call(
        &mut self,
        from: ServerId,
        to: ServerId,
        job: JobId,
        message: Message,
    ) -> Option<u32> {
        let (near, far) = self.seize_lines_at_both_ends(from, to, Some(job))?;
        let capabilities = self.capabilities_between(from, to);
        let call = self.start_call(CallKind::Handover(message), Some(job), capabilities, near, far);
        self.record_message_sent(Node::Server(from), Node::Server(to), Medium::Pstn, message);
        Some(call)
    }
}
