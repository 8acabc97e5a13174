//! The state of a job under the `ideal-pool` policy, which runs all servers as one pool: where the
//! job's document is stored and what the job is waiting for.

use crate::base::ids::{ClientId, FacsimileId, JobId, ServerId};
use crate::protocol::{CallResult, FailedAttempts, JobOptions};

/// One fax in the pool.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct PoolJob {
    pub(super) id: JobId,
    pub(super) client: ClientId,
    pub(super) options: JobOptions,
    /// The server that runs the job's send-time and expiry timers. `None` if no server is up, or if
    /// the timers have not been armed.
    pub(super) timer_server: Option<ServerId>,
    /// The server that stores the document, or will store it.
    pub(super) stored_at: ServerId,
    pub(super) task: JobTask,
}

impl PoolJob {
    /// Returns the job's sort key in the dispatcher's queues: its priority (lowest value first),
    /// then its ID (oldest first).
    pub(super) const fn queue_key(&self) -> (u8, JobId) {
        (self.options.priority, self.id)
    }
}

/// The direction of a job, with the state specific to that direction.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum JobTask {
    Send(OutboundFax),
    Receive(InboundFax),
}

/// The state of an outgoing fax.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct OutboundFax {
    pub(super) to: FacsimileId,
    /// The busy and unanswered calls.
    pub(super) failures: FailedAttempts,
    /// Whether the fax expired during a call. It then times out if that call fails.
    pub(super) expired_during_call: bool,
    /// Whether the fax may wait for a line even if the queue is full, because it has waited for this
    /// attempt already, or is redialled at once.
    pub(super) has_place: bool,
    pub(super) phase: OutboundPhase,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum OutboundPhase {
    /// Waiting for the earliest send time.
    Deferred,
    /// Being encoded, or queued for encoding.
    Encoding,
    /// Waiting for a line, or for the server that stores the document to restart.
    Ready,
    /// The given server is making the call.
    Calling(ServerId),
    /// Waiting for the retry timer, which runs on the given server.
    WaitingToRedial(ServerId),
    /// The fax has ended, and the given server is notifying the client of the result. The server
    /// is `None` while all servers are down.
    Notifying(Option<ServerId>, CallResult),
}

/// The state of an incoming fax.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct InboundFax {
    pub(super) phase: InboundPhase,
    pub(super) delivery: ImageDelivery,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum InboundPhase {
    /// The given server is receiving the call.
    Receiving(ServerId),
    /// The fax is complete, and the given server is notifying the client. The server is `None`
    /// while all servers are down.
    Notifying(Option<ServerId>),
    /// The client has acknowledged the notification.
    Notified,
}

/// The progress of delivering an image to its client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum ImageDelivery {
    NotRequested,
    /// Being decoded, or queued for decoding, on any server. The given server will then deliver the
    /// image.
    Decoding(ServerId),
    /// The given server is transferring the image to the client.
    Transferring(ServerId),
}
