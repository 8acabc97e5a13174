//! Follows what can be seen of a custom protocol's requests for help. Its messages mean nothing to the
//! simulator, so a takeover starts with a server's first message to a peer about the fax.

use std::collections::BTreeMap;

use crate::base::ids::{JobId, ServerId};
use crate::base::units::Time;
use crate::node::systems::Policy;
use crate::protocol::Message;
use crate::record::{Record, Unobserved};

/// The number of faxes from which finished ones are removed.
const MIN_FAXES_TO_PRUNE: usize = 1_024;

pub(super) struct CustomRequests {
    /// When each server first wrote to a peer about a fax.
    first_messages: BTreeMap<JobId, Vec<(ServerId, Time)>>,
    prune_at: usize,
    blind_spots: BlindSpots,
}

/// What a custom protocol does without telling the simulator why.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct BlindSpots {
    /// The protocol has messages of its own, any of which may be a request or a heartbeat.
    has_own_messages: bool,
    /// A server has handed over a fax without declaring a takeover.
    has_unexplained_handover: bool,
}

impl BlindSpots {
    /// Returns the counts of `record` that may be 0 only because the protocol does not report them.
    pub(crate) fn unobserved_in(self, record: &Record) -> Unobserved {
        if !self.has_own_messages {
            return Unobserved::default();
        }
        let requests = record.questions == 0;
        Unobserved {
            requests,
            unhelped: requests && record.servers.iter().all(|server| server.unhelped == 0),
            heartbeats: record.heartbeats == 0,
            takeovers: self.has_unexplained_handover && record.takeovers.is_empty(),
        }
    }
}

impl CustomRequests {
    /// Returns `None` for a built-in policy.
    pub(super) fn of(policy: &Policy) -> Option<Box<Self>> {
        let Policy::Registered(protocol) = policy else { return None };
        let has_own_messages = policy.program().is_some() || !protocol.message_names().is_empty();
        Some(Box::new(Self {
            first_messages: BTreeMap::new(),
            prune_at: MIN_FAXES_TO_PRUNE,
            blind_spots: BlindSpots { has_own_messages, has_unexplained_handover: false },
        }))
    }

    pub(super) const fn blind_spots(&self) -> BlindSpots {
        self.blind_spots
    }

    /// Records a message from `server` to a peer. `is_alive` says whether a fax is still in the run.
    pub(super) fn on_message(
        &mut self,
        now: Time,
        server: ServerId,
        message: &Message,
        is_alive: &dyn Fn(JobId) -> bool,
    ) {
        self.blind_spots.has_own_messages |= !message.is_built_in();
        let Some(job) = message.job() else { return };
        if self.start_of_takeover(server, job).is_none() {
            self.first_messages.entry(job).or_default().push((server, now));
        }
        if self.first_messages.len() >= self.prune_at {
            self.first_messages.retain(|&job, _| is_alive(job));
            self.prune_at = MIN_FAXES_TO_PRUNE.max(2 * self.first_messages.len());
        }
    }

    pub(super) fn start_of_takeover(&self, server: ServerId, job: JobId) -> Option<Time> {
        let senders = self.first_messages.get(&job)?;
        senders.iter().find(|(sender, _)| *sender == server).map(|&(_, time)| time)
    }

    /// Records that `job` has moved, or that no peer would take it. As under the built-in policies, a
    /// later takeover is timed from its own request.
    pub(super) fn end_round(&mut self, job: JobId) {
        self.first_messages.remove(&job);
    }

    pub(super) const fn on_unexplained_handover(&mut self) {
        self.blind_spots.has_unexplained_handover = true;
    }
}
