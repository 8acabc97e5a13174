//! Detects a LAN path that fails in one direction only. The server whose messages are lost still
//! hears its peer, so it would keep using the LAN and wait for replies until the repair.
//!
//! A server that has reached a silent peer by call therefore tells it so over the LAN. That report may
//! be old when it arrives, so the peer tests the path with a ping. Without a reply, it treats the path
//! as down in both directions until a ping is answered. Bidirectional Forwarding Detection (RFC 5880)
//! likewise uses a path only while it works both ways.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::StepContext;
use crate::base::ids::ServerId;
use crate::protocol::{CustomValue, Medium, Message, Node, Outbox, Output, Timer};

/// Whether this server's messages reach a peer over the LAN. This survives a restart, because the peer
/// repeats its report only with its next probe.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum LanPath {
    #[default]
    Working,
    Suspect,
    Broken,
}

#[derive(Clone, Copy, Serialize, Deserialize)]
pub(super) enum PathMessage {
    #[serde(rename = "MissingHeartbeats")]
    MissingHeartbeats,
    #[serde(rename = "Ping")]
    Ping,
    #[serde(rename = "PingReply")]
    PingReply,
}

impl fmt::Debug for PathMessage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::MissingHeartbeats => "Missing heartbeats",
            Self::Ping => "Ping",
            Self::PingReply => "Ping reply",
        })
    }
}

impl CustomValue for PathMessage {
    fn stored_type_name() -> &'static str {
        "faxsim::protocol::hardened::PathMessage"
    }

    fn is_idempotent(&self) -> bool {
        true
    }
}

#[derive(Serialize, Deserialize)]
struct PingTimer;

impl fmt::Debug for PingTimer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ping")
    }
}

impl CustomValue for PingTimer {
    fn stored_type_name() -> &'static str {
        "faxsim::protocol::hardened::PingTimer"
    }
}

pub(super) fn ping_timer() -> Timer {
    Timer::custom(None, &PingTimer)
}

impl<O: Outbox> StepContext<'_, O> {
    /// Tells a peer that has answered a probe call why it was called. The model checker's settings
    /// leave this out: all that can follow is the verdict "cut off" at the peer, which a heartbeat
    /// timeout there yields with far fewer states.
    pub(super) fn report_missing_heartbeats(&mut self, peer: ServerId) {
        if !self.settings.is_timeless() {
            self.send_path_message(peer, PathMessage::MissingHeartbeats);
        }
    }

    pub(super) fn on_path_message(&mut self, sender: ServerId, message: PathMessage) {
        let Some(peer) = self.peer(sender) else { return };
        match message {
            PathMessage::MissingHeartbeats if peer.path == LanPath::Working => {
                self.ping(sender, LanPath::Suspect);
            }
            PathMessage::MissingHeartbeats => {}
            PathMessage::Ping => self.send_path_message(sender, PathMessage::PingReply),
            // The peer's next heartbeat brings it back to the LAN.
            PathMessage::PingReply => peer.path = LanPath::Working,
        }
    }

    pub(super) fn on_ping_timeout(&mut self) {
        for index in 0..self.server.peers.len() {
            let peer = self.server.peers[index];
            if peer.is_dead() {
                self.server.peers[index].path = LanPath::Working;
            } else if peer.path != LanPath::Working {
                self.ping(peer.id, LanPath::Broken);
                if peer.is_on_lan() {
                    self.treat_as_cut_off(peer.id);
                }
            }
        }
    }

    /// Tests the paths that did not work before a restart.
    pub(super) fn retest_paths(&mut self) {
        for index in 0..self.server.peers.len() {
            let peer = self.server.peers[index];
            if peer.path != LanPath::Working {
                self.ping(peer.id, LanPath::Suspect);
            }
        }
    }

    /// Pings a peer, whose `path` holds until the reply or the timeout.
    fn ping(&mut self, id: ServerId, path: LanPath) {
        if let Some(peer) = self.peer(id) {
            peer.path = path;
        }
        self.send_path_message(id, PathMessage::Ping);
        self.out.put(Output::Arm { timer: ping_timer(), span: self.settings.silence_timeout() });
    }

    fn send_path_message(&mut self, peer: ServerId, message: PathMessage) {
        let message = Message::custom(None, &message);
        self.out.put(Output::Send { to: Node::Server(peer), message, way: Medium::Lan });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::tests::stored_text::assert_variants_stored_as;

    #[test]
    fn path_messages_and_the_ping_timer_keep_their_stored_text() {
        assert_variants_stored_as(&[
            (PathMessage::MissingHeartbeats, r#""MissingHeartbeats""#),
            (PathMessage::Ping, r#""Ping""#),
            (PathMessage::PingReply, r#""PingReply""#),
        ]);
        assert_eq!(PathMessage::stored_type_name(), "faxsim::protocol::hardened::PathMessage");
        assert_eq!(PingTimer::stored_type_name(), "faxsim::protocol::hardened::PingTimer");
    }
}
