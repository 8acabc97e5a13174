//! The system `shared-queue`, as products with a shared services server work: one node holds the
//! queue and the store of all documents, and the FAX servers with their lines work from it.
//!
//! - `server`: passes on to the queue what terminals submit and what its own calls bring, and
//!   fetches from it as many documents as it has idle lines;
//! - `queue`: gives waiting documents out, oldest first, tells terminals of results and of what has
//!   come, and sends them their images.
//!
//! The queue follows its servers by their heartbeats: what a silent one was working on it gives to
//! another. Nobody stands in for the queue: what it holds waits until it runs again. It is numbered
//! after the servers.

mod queue;
mod server;

use crate::ids::ServerId;
use crate::protocol::{Assumptions, HandoverId, Input, Layout, Message, Outbox, Protocol, View};
use crate::settings::settings;
use crate::units::Span;
use queue::Queue;
use server::Server;

/// The heartbeat of a server to the queue.
const HEARTBEAT: Message = Message::Heartbeat { open_from: 0 };

settings! {
    /// Settings of the `shared-queue` policy.
    pub struct SharedQueueSettings {
        /// Interval between heartbeats from each server to the queue.
        heartbeat: Span = Span::from_secs(5), Time("10 ms", "1 d");
        /// Number of consecutive missed heartbeats after which the queue reassigns the faxes that a server was sending
        /// (failover).
        misses: u32 = 3, Whole(1, 1_000);
        /// Retry interval for a server that could not reach the queue. Also how long the queue reserves a fax for the
        /// other servers after one server could not handle it.
        retry_after: Span = Span::from_secs(30), Time("1 s", "1 d");
    }
}

impl SharedQueueSettings {
    /// How long a server may be silent.
    fn silence(&self) -> Span {
        Span::from_nanos(self.heartbeat.as_nanos().saturating_mul(u64::from(self.misses)))
    }
}

/// What it assumes of its surroundings.
pub(crate) const ASSUMPTIONS: Assumptions = Assumptions {
    clients_go_on: false,
    peers_are_mutual: true,
    has_queue: true,
    waits_end: true,
    ..Assumptions::DEFAULT
};

/// A node: a server, or the queue.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Node {
    Server(Server),
    Queue(Queue),
}

impl Protocol for Node {
    type Settings = SharedQueueSettings;

    fn nodes(_: &SharedQueueSettings, layout: &Layout<'_>) -> Vec<Self> {
        let queue = ServerId::from(layout.servers.len());
        let servers = layout.servers.iter().map(|_| Self::Server(Server::new(queue)));
        servers.chain([Self::Queue(Queue::new(layout.servers))]).collect()
    }

    fn step(&mut self, settings: &SharedQueueSettings, input: Input, out: &mut impl Outbox) {
        match self {
            Self::Server(server) => server.step(settings, input, out),
            Self::Queue(queue) => queue.step(settings, input, out),
        }
    }

    fn view(&self) -> View {
        match self {
            Self::Server(server) => server.view(),
            Self::Queue(queue) => queue.view(),
        }
    }

    fn assumptions(_: &SharedQueueSettings) -> Assumptions {
        ASSUMPTIONS
    }

    fn waiting_for_line(&self) -> Option<usize> {
        None
    }

    fn timeless(_: SharedQueueSettings) -> SharedQueueSettings {
        let span = Span::from_secs(30);
        SharedQueueSettings { heartbeat: span, misses: 1, retry_after: span }
    }

    fn heartbeat(&self) -> Option<Message> {
        matches!(self, Self::Server(_)).then_some(HEARTBEAT)
    }

    fn heeds(&self, peer: ServerId, _: &Message) -> bool {
        match self {
            Self::Server(_) => false,
            Self::Queue(queue) => queue.heeds(peer),
        }
    }

    /// The queue is never gone for good.
    fn begin_anew(&mut self) {
        if let Self::Server(server) = self {
            server.begin_anew();
        }
    }

    fn renumbers(&self) -> bool {
        true
    }

    fn rounds_mut(&mut self, own: ServerId, each: &mut impl FnMut(ServerId, &mut HandoverId)) {
        match self {
            Self::Server(server) => server.rounds_mut(own, each),
            Self::Queue(queue) => queue.rounds_mut(own, each),
        }
    }
}
