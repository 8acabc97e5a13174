//! Faxes that only one server knows of. A server whose peers are all dead commits alone, so a peer
//! that restarts cannot tell what it has missed.
//!
//! A heartbeat therefore *vouches* that its sender has no such fax. Until a restarted server has had
//! such a heartbeat from a peer, it assumes that this peer may have sent any resubmitted fax.
//! The vote of a third server that has missed nothing vouches for the peer, too.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::base::ids::JobId;
use crate::protocol::message::HandoverId;

/// The `open_from` of a heartbeat that does not vouch. No round has this number, so the heartbeat
/// releases no offer either.
pub(in super::super) const NOT_VOUCHING: HandoverId = 0;

/// The state from which a server tells whether it can vouch, and whether its peers have to.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(in super::super) struct Isolation {
    has_started: bool,
    /// No peer's heartbeats arrive, so the server may commit alone at any moment.
    hears_no_peer: bool,
    /// The faxes that the server has owned while all peers were dead, until a peer votes for their
    /// latest change or their client has the result.
    unshared: BTreeSet<JobId>,
}

impl Isolation {
    /// Returns whether this start is a restart. The servers of a site first start together, so
    /// none has missed anything then.
    pub(in super::super) const fn record_start(&mut self) -> bool {
        std::mem::replace(&mut self.has_started, true)
    }

    pub(in super::super) const fn set_hears_no_peer(&mut self, hears_no_peer: bool) {
        self.hears_no_peer = hears_no_peer;
    }

    pub(super) fn add_unshared(&mut self, id: JobId) {
        self.unshared.insert(id);
    }

    pub(super) fn remove_unshared(&mut self, id: JobId) {
        self.unshared.remove(&id);
    }

    pub(in super::super) fn can_vouch(&self) -> bool {
        !self.hears_no_peer && self.unshared.is_empty()
    }
}
