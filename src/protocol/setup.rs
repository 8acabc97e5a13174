//! The configuration that a server receives once, at its creation.

use std::hash::{Hash, Hasher};

use serde::{Deserialize, Serialize};

use super::retries::RetryPolicy;
use crate::base::ids::ServerId;
use crate::base::units::Span;

/// The fixed configuration of one server.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServerSetup {
    /// The server's own ID.
    pub id: ServerId,
    /// The server's peers, in the order in which it asks them to take over a fax. The connections
    /// between servers are established in advance (patent \[0022\]).
    pub peers: Vec<ServerId>,
    /// The peers that are on the same LAN as this server.
    pub near: Vec<ServerId>,
    /// Under `static-proxy`, the peer that receives the faxes this server cannot send.
    pub proxy: Option<ServerId>,
    /// The cost of a call from this server, expressed as the delay that a user would accept to
    /// avoid it.
    pub call_cost: Span,
    /// The maximum number of faxes that may wait for a line, or `None` for no limit. A fax that
    /// would have to wait in a full queue is rejected, and its client is notified.
    pub waiting_room: Option<u32>,
    /// The retry policy for failed calls.
    pub retries: RetryPolicy,
}

/// Returns the capacity of one queue for all `servers`, or `None` if any of them has no limit.
pub(super) fn total_waiting_room(servers: &[ServerSetup]) -> Option<usize> {
    let mut total = 0_usize;
    for server in servers {
        total = total.saturating_add(server.waiting_room? as usize);
    }
    Some(total)
}

impl Hash for ServerSetup {
    /// Hashes only the ID. A setup never changes, so the ID is enough to tell the servers' setups
    /// apart.
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.id.hash(state);
    }
}

/// Serde adapter for an `Arc<ServerSetup>`, which the clones of a server share.
pub(super) mod shared_setup {
    use std::sync::Arc;

    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    use super::ServerSetup;

    pub(in crate::protocol) fn serialize<S: Serializer>(
        setup: &Arc<ServerSetup>,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        ServerSetup::serialize(setup, serializer)
    }

    pub(in crate::protocol) fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Arc<ServerSetup>, D::Error> {
        ServerSetup::deserialize(deserializer).map(Arc::new)
    }
}
