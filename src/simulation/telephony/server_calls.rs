//! Calls between servers while the LAN is congested, for control messages and handovers (document
//! transfers).

use super::calls::{CallKind, RemoteEnd};
use crate::base::ids::{JobId, ServerId};
use crate::node::station::Event;
use crate::protocol::{Medium, Message, Node};
use crate::simulation::Core;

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
        let call_id = self.telephony.next_call_id();
        let now = self.context.now;
        if [from, to].iter().any(|&server| !self.servers[server].can_call())
            || !self.telephony.trunks().has_channels_between(self.detection.access(), from, to)
        {
            return None;
        }
        let reservations = &self.servers[to].station.volatile.reservations;
        let reserved_job = handover_job.filter(|&job| reservations.get(from, job).to_be_called);
        let far_lines = &self.servers[to].lines;
        let available_far_lines =
            if reserved_job.is_some() { far_lines.idle_for_dials() } else { far_lines.spare() };
        if available_far_lines == 0 {
            return None;
        }
        let line = self.servers[from].lines.seize(now, call_id)?;
        if let Some(job) = reserved_job {
            self.dispatch_event(to, Event::PeerCallAnswered(from, job));
        }
        let far_line = self.servers[to].lines.seize_idle(now, call_id);
        Some(((from, line), RemoteEnd::Server(to, far_line)))
    }

    /// Sends `message` in a call of its own. Returns `false` if no line or channel is available.
    pub(crate) fn start_control_call(
        &mut self,
        from: ServerId,
        to: ServerId,
        message: Message,
    ) -> bool {
        let Some((near, far)) = self.seize_lines_at_both_ends(from, to, None) else { return false };
        let capabilities = self.servers.capabilities_between(from, to);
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
        let capabilities = self.servers.capabilities_between(from, to);
        let call = self.start_call(CallKind::Handover(message), Some(job), capabilities, near, far);
        self.record_message_sent(Node::Server(from), Node::Server(to), Medium::Pstn, message);
        Some(call)
    }
}
