//! The configuration that a server receives once, at its creation.

use std::hash::{Hash, Hasher};

use serde::{Deserialize, Serialize};

use super::retries::Retries;
use crate::ids::ServerId;
use crate::units::Span;

/// What a server is told once, when it is set up.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Setup {
    /// Its own identity.
    pub id: ServerId,
    /// Its peers, in the order in which they are told; 18 and 19 of all servers are connected to
    /// each other beforehand (the patent \[0022\]).
    pub peers: Vec<ServerId>,
    /// Those of them that are on its own LAN.
    pub near: Vec<ServerId>,
    /// Under `static-proxy`: the peer that gets what this server can't send.
    pub proxy: Option<ServerId>,
    /// What a call costs here, as the time that one would wait to save it.
    pub call_cost: Span,
    /// How many documents may wait for a line at once; the client of one more is told so. Any number
    /// for `None`.
    pub waiting_room: Option<u32>,
    /// When a document that could not be sent is dialled again.
    pub retries: Retries,
}

impl Hash for Setup {
    /// The identity is enough: the rest never changes.
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.id.hash(state);
    }
}

/// A set-up that several values of a server share, in a journal.
pub(super) mod shared_setup {
    use std::sync::Arc;

    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    use super::Setup;

    pub(in crate::protocol) fn serialize<S: Serializer>(
        it: &Arc<Setup>,
        to: S,
    ) -> Result<S::Ok, S::Error> {
        Setup::serialize(it, to)
    }

    pub(in crate::protocol) fn deserialize<'de, D: Deserializer<'de>>(
        from: D,
    ) -> Result<Arc<Setup>, D::Error> {
        Setup::deserialize(from).map(Arc::new)
    }
}
