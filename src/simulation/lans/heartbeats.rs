//! Sends individual heartbeats between servers: as a short message over the LANs, or as a short
//! call over the PSTN whose result shows whether the peer is up.
//!
//! Heartbeats belong to no job. They are traced as `TraceEvent::Heartbeat`, whereas other messages
//! are traced as `TraceEvent::Departure`. They are left out of the run's digest (its fingerprint).

use super::messages::CONTROL_MESSAGE_SIZE;
use super::sessions::Payload;
use crate::base::ids::ServerId;
use crate::protocol::{CallEnd, Input, Medium, Message, Node};
use crate::simulation::Core;
use crate::simulation::observer::TraceEvent;
use crate::simulation::telephony::calls::{CallKind, RemoteEnd};

impl Core<'_, '_> {
    pub(crate) fn send_heartbeat(
        &mut self,
        from: ServerId,
        to: ServerId,
        message: Message,
        medium: Medium,
    ) {
        match medium {
            Medium::Lan => {
                // Skip this heartbeat if the previous one is still in transit, so that they do not
                // pile up on a blocked link.
                let from = Node::Server(from);
                let to = Node::Server(to);
                if !self.lans.sessions.is_in_use(from, to, &message) {
                    self.send_over_lan(from, to, CONTROL_MESSAGE_SIZE, Payload::Control(message));
                }
            }
            Medium::Pstn => self.start_heartbeat_call(from, to),
        }
    }

    pub(crate) fn emit_heartbeat_sent(&mut self, from: Node, to: Node, medium: Medium) {
        if let (Node::Server(from), Node::Server(to)) = (from, to) {
            self.emit(&TraceEvent::Heartbeat { from, to, way: medium });
        }
    }

    /// Calls a peer to check whether it is up.
    fn start_heartbeat_call(&mut self, from: ServerId, to: ServerId) {
        let call_id = self.telephony.next_call_id();
        let now = self.context.now;
        let has_spare_line = self.spare_lines(from) > 0;
        let has_both_channels =
            self.telephony.trunks().has_channels_between(self.detection.access(), from, to);
        let host = &mut self.servers[from];
        let line = if host.can_call() && has_spare_line {
            host.lines.seize_for_probe(now, call_id)
        } else {
            None
        };
        let Some(line) = line else {
            return self.postpone_probe(from, to);
        };
        let peer = &mut self.servers[to];
        let remote_line = if peer.can_call() && has_both_channels {
            peer.lines.seize(now, call_id)
        } else {
            None
        };
        let capabilities = self.servers.capabilities_between(from, to);
        let remote_end = RemoteEnd::Server(to, remote_line);
        self.start_call(CallKind::Heartbeat, None, capabilities, (from, line), remote_end);
        self.emit_heartbeat_sent(Node::Server(from), Node::Server(to), Medium::Pstn);
    }

    /// Tells `from` that its call to `to` was not made. The node repeats it when it is offered a line.
    fn postpone_probe(&mut self, from: ServerId, to: ServerId) {
        let host = &mut self.servers[from];
        host.waiting_probes = host.waiting_probes.saturating_add(1);
        self.telephony.claim_line(from);
        self.resume_reserve_reviews(from);
        self.context.enqueue_input(from, Input::PeerCalled { peer: to, end: CallEnd::NotDialled });
    }

    /// Returns whether `from` has a working line, and a call to `to` would get an answer or a busy signal.
    pub(crate) fn can_probe_by_call(&self, from: ServerId, to: ServerId) -> bool {
        let host = &self.servers[from];
        host.can_call()
            && host.lines.has_working_line()
            && self.has_trunk(from)
            && self.can_be_probed(to)
    }

    fn has_trunk(&self, server: ServerId) -> bool {
        self.telephony.trunks().cut_off_by(server).is_none()
    }

    fn can_be_probed(&self, server: ServerId) -> bool {
        let host = &self.servers[server];
        host.can_call()
            && host.lines.in_service() > 0
            && (!self.context.assumptions.probes_need_trunk || self.has_trunk(server))
    }

    /// Reports the result of a heartbeat call to the caller. If the call did not complete, the
    /// report depends on the current state of the two servers. It is `NotDialled` if the caller
    /// cannot call, `Broken` if the peer cannot be called, and otherwise `Busy`.
    pub(crate) fn on_heartbeat_call_ended(&mut self, from: ServerId, to: ServerId, end: CallEnd) {
        let end = if end == CallEnd::Complete {
            CallEnd::Complete
        } else if !self.servers[from].can_call() {
            return self.postpone_probe(from, to);
        } else if self.can_be_probed(to) {
            CallEnd::Busy
        } else {
            CallEnd::Broken
        };
        self.context.enqueue_input(from, Input::PeerCalled { peer: to, end });
    }
}
