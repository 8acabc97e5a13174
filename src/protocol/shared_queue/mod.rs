//! The `shared-queue` policy, which models products in which one central node holds the queue and
//! the document store, and the fax servers work from that node.
//!
//! - `server` uploads submitted and received faxes to the queue, and fetches as many outgoing faxes
//!   as it has idle lines.
//! - `queue` assigns waiting faxes to servers, by priority and then by age. It also notifies
//!   clients of results and received faxes, and delivers the images of received
//!   faxes.
//! - `index` finds the next fax and its server without a scan.
//! - `history` lets the queue recognise a repeated upload of a fax that it has finished.
//!
//! The queue monitors the servers' heartbeats and reassigns the work of a silent server. The queue
//! itself has no standby, so its jobs wait while it is down. The queue is addressed like a server,
//! with an ID one higher than the last fax server's.
//!
//! The model is the Shared Services Module of `RightFax`, without its optional standby and routing
//! rules: <https://atechnologies.com/blog/opentext-rightfax-shared-services-module-pt-1/>.
//!
//! All servers together place no more calls to a number than that number has lines. The queue holds
//! the sum of the servers' `waiting-room`, and rejects a due fax that finds neither a line nor a
//! place. A fax that a server returns unsent keeps its place. While the queue is down, servers hold
//! new faxes, up to the store's free space. If its disk fails, queued faxes fail, and received
//! faxes are lost without notice.

mod history;
mod index;
mod queue;
mod server;

use crate::base::ids::{JobId, ServerId};
use crate::base::units::Span;
use crate::protocol::settings::settings;
use crate::protocol::{
    Assumptions, ClusterLayout, HandoverId, Input, Message, NodeView, Outbox, Protocol,
};
use queue::QueueNode;
use server::WorkerNode;

/// The heartbeat that a server sends to the queue.
const HEARTBEAT: Message = Message::Heartbeat { open_from: 0 };

settings! {
    /// Settings of the `shared-queue` policy.
    pub struct SharedQueueSettings {
        /// Interval between heartbeats from each server to the queue.
        heartbeat: Span = Span::from_secs(5), Time("10 ms", "1 d");
        /// Number of consecutive missed heartbeats after which the queue reassigns the faxes that a server was sending
        /// (failover).
        misses: u32 = 3, Integer(1, 1_000);
        /// Retry interval for a server that could not reach the queue. Also how long the queue reserves a fax for the
        /// other servers after one server could not handle it.
        retry_after: Span = Span::from_secs(30), Time("1 s", "1 d");
    }
}

impl SharedQueueSettings {
    /// Returns the time without a heartbeat after which a server is presumed dead.
    fn silence_timeout(&self) -> Span {
        Span::from_nanos(self.heartbeat.as_nanos().saturating_mul(u64::from(self.misses)))
    }
}

/// Returns the policy's assumptions about its environment.
pub(crate) const fn assumptions(settings: &SharedQueueSettings) -> Assumptions {
    Assumptions {
        // A server may let a fax expire only if the queue has never had it.
        clients_mark_resubmissions: true,
        peers_are_mutual: true,
        has_queue: true,
        queue_heartbeat: Some((settings.heartbeat, settings.misses)),
        // Every waiting job has a timer, or an operation in progress that will wake it.
        waits_end: true,
        server_order_matters: false,
        ..Assumptions::BUILT_IN
    }
}

/// A fax server or the queue.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum SharedQueueNode {
    Server(WorkerNode),
    Queue(QueueNode),
}

impl Protocol for SharedQueueNode {
    type Settings = SharedQueueSettings;

    fn nodes(_: &SharedQueueSettings, layout: &ClusterLayout<'_>) -> Vec<Self> {
        let queue_id = ServerId::from(layout.servers.len());
        let servers = layout.servers.iter().map(|_| Self::Server(WorkerNode::new(queue_id)));
        servers.chain([Self::Queue(QueueNode::new(layout))]).collect()
    }

    fn step(&mut self, settings: &SharedQueueSettings, input: Input, out: &mut impl Outbox) {
        match self {
            Self::Server(server) => server.step(settings, input, out),
            Self::Queue(queue) => queue.step(settings, input, out),
        }
    }

    fn view(&self) -> NodeView {
        match self {
            Self::Server(server) => server.view(),
            Self::Queue(queue) => queue.view(),
        }
    }

    fn assumptions(settings: &SharedQueueSettings) -> Assumptions {
        assumptions(settings)
    }

    /// Returns `None`, because the servers have no queues of their own.
    fn waiting_for_line(&self) -> Option<usize> {
        None
    }

    fn waits_for_line(&self, job: JobId) -> bool {
        matches!(self, Self::Queue(queue) if queue.is_waiting(job))
    }

    /// Normalises the settings for the model checker, which has no clock.
    fn timeless(_: SharedQueueSettings) -> SharedQueueSettings {
        let span = Span::from_secs(30);
        SharedQueueSettings { heartbeat: span, misses: 1, retry_after: span }
    }

    fn heartbeat(&self) -> Option<Message> {
        matches!(self, Self::Server(_)).then_some(HEARTBEAT)
    }

    /// Whether a heartbeat from `peer` would do more than restart the timer that detects that
    /// peer's silence.
    fn heeds(&self, peer: ServerId, _: &Message) -> bool {
        match self {
            Self::Server(_) => false,
            Self::Queue(queue) => queue.needs_heartbeat(peer),
        }
    }

    /// Resets a server to its initial state. The queue is never reset, because it never fails
    /// permanently.
    fn begin_anew(&mut self) {
        if let Self::Server(server) = self {
            server.reset();
        }
    }

    fn renumbers(&self) -> bool {
        true
    }

    fn rounds_mut(&mut self, own_id: ServerId, visit: &mut impl FnMut(ServerId, &mut HandoverId)) {
        match self {
            Self::Server(server) => server.rounds_mut(own_id, visit),
            Self::Queue(queue) => queue.rounds_mut(own_id, visit),
        }
    }
}
