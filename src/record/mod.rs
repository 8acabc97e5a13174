//! The results of runs and studies, as plain data. Does not depend on the code that produces or
//! formats them.
//!
//! A job is one fax, and its document is the pages. A facsimile is a
//! remote fax machine. A part is a component that can fail. In a takeover, a server that lacks a
//! part, such as a line, hands a job over to a peer. That server is the requester, and the peer is
//! the helper.

pub(crate) mod alternatives;
pub(crate) mod causes;
pub(crate) mod conclusion;
pub(crate) mod events;
pub(crate) mod file_changes;
pub(crate) mod findings;
pub(crate) mod lateness;
pub(crate) mod load_balance;
pub(crate) mod metrics;
pub(crate) mod outage_account;
pub(crate) mod outage_means;
pub(crate) mod reruns;
pub(crate) mod revision;
pub(crate) mod run_details;
pub(crate) mod run_row;
pub(crate) mod service;
pub mod sizing;
pub(crate) mod spans;
pub(crate) mod state_history;
pub mod study;
pub(crate) mod study_context;
pub(crate) mod study_targets;
pub(crate) mod takeovers;
pub(crate) mod time_samples;
pub(crate) mod time_series;
pub(crate) mod timeline;
pub(crate) mod tuning;
pub(crate) mod variation;
pub(crate) mod verdict;
pub(crate) mod window;

use self::causes::CauseTotals;
use self::findings::RunFindings;
pub use self::metrics::MetricValue;
use self::outage_account::OutageAccount;
use self::service::ServiceRecord;
use self::takeovers::TakenFaxes;
use self::time_samples::{FaxTimes, TimeSamples};
use crate::base::ids::ServerId;
use crate::base::units::{Bytes, Span};
use std::sync::Arc;

/// The results of one run.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Results {
    /// The metrics as fields. [`Self::values`] lists them by name.
    pub record: Record,
}

/// The metrics of one run.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct Record {
    /// The scenario's title.
    pub title: String,
    /// The name of the policy that the servers followed.
    pub policy: String,
    /// The random seed.
    pub seed: u64,
    /// The length of the run, including the warm-up.
    pub length: Span,
    /// The initial period that is excluded from the metrics.
    pub warm_up: Span,
    /// The start as an offset from Monday 00:00, if the scenario specifies a start or uses a call
    /// log.
    pub start: Option<Span>,
    /// Jobs from clients to facsimiles.
    pub outgoing: JobCounts,
    /// Jobs from facsimiles to clients.
    pub incoming: JobCounts,
    /// Jobs from clients to clients.
    pub internal: JobCounts,
    /// Duplicates: deliveries and result reports beyond the first.
    pub duplicates: u64,
    /// Jobs that took longer to arrive than the scenario's `late-after`, or their source's deadline.
    pub late: u64,
    /// Jobs whose client had no result within that time.
    pub late_results: u64,
    /// The service level for each delivery time limit, in ascending order of limits.
    pub within: Vec<ServiceLevel>,
    /// The time from a job's offer until its document reached its destination.
    pub delivery_time: TimesByDirection,
    /// The time from a job's offer until its client was notified.
    pub result_time: TimesByDirection,
    /// Jobs that were rejected, or that failed because no line was idle and the queue was full.
    pub blocked: u64,
    /// Jobs whose client or caller found its server down while another server was up.
    pub stranded: u64,
    /// The time from when a document was ready to send until its first call attempt.
    pub wait: TimeStats,
    /// Documents that had to wait for their first call attempt, including those that never got one.
    pub waited: u64,
    /// Documents that waited longer than the scenario's `acceptable-wait` for their first call
    /// attempt, or failed without one.
    pub waited_too_long: u64,
    /// The time-averaged number of unfinished jobs.
    pub in_system_mean: f64,
    /// The fraction of the time with no unfinished job.
    pub in_system_none: f64,
    /// The time-averaged number of documents that are ready to send and waiting for their first
    /// call attempt.
    pub waiting_mean: f64,
    /// The time-averaged number of parts under repair.
    pub under_repair_mean: f64,
    /// The time-averaged number of servers that were up.
    pub servers_up_mean: f64,
    /// The fractions of the time in which no server, exactly one server and all servers were up.
    pub servers_up: ServersUp,
    /// The time from the end of the warm-up until all servers were first down at once, in seconds.
    pub first_outage: Option<f64>,
    /// The time from a server's stop until its restart.
    pub down_time: TimeStats,
    /// The time from a server's stop until a peer missed its heartbeats.
    pub detection_time: TimeStats,
    /// The time from a client's first request for an image until it received the image.
    pub reading_time: TimeStats,
    /// The time from the request to the peers until the helper had the complete document.
    pub takeover_time: TimeStats,
    /// Takeover counts, sorted by requester, helper, cause and medium.
    pub takeovers: Vec<TakeoverCount>,
    /// Jobs for which servers asked their peers for help.
    pub asked: u64,
    /// Help requests, counted once for each peer asked.
    pub questions: u64,
    /// Messages sent over the LANs.
    pub messages_lan: u64,
    /// Messages sent over the PSTN.
    pub messages_pstn: u64,
    /// Heartbeats between servers. They are not counted as messages.
    pub heartbeats: u64,
    /// Second copies (replicas) of documents that arrived at a peer.
    pub mirrored: u64,
    /// The number of times that no server could tell whether the facsimile had received a document.
    pub in_doubt: u64,
    /// Jobs whose client was notified that the outcome is unknown.
    pub given_up: u64,
    /// Jobs taken over from dead servers.
    pub adopted: u64,
    /// The servers in the scenario's order. If the policy has one queue for all servers, that queue
    /// follows as an extra entry.
    pub servers: Vec<ServerRecord>,
    /// The LANs, in the scenario's order.
    pub lans: Vec<LanRecord>,
    /// The bridges, in the scenario's order.
    pub bridges: Vec<BridgeRecord>,
    /// The trunks that servers share, in the scenario's order.
    pub trunks: Vec<TrunkRecord>,
    /// The traffic sources, in the scenario's order.
    pub traffic: Vec<TrafficRecord>,
    /// Events handled, warm-up included.
    pub events: u64,
    /// The run's fingerprint, with one hash each for outcomes, messages, timing and random draws.
    pub digest: [u64; 4],
    /// How the faxes' time divides among causes, such as calls or waits for a line. The entries are
    /// for outbound, inbound and internal faxes, in that order.
    #[doc(hidden)]
    pub causes: [CauseTotals; 3],
    /// The time from the first call of an inbound fax until a server has stored all of it.
    pub stored_time: TimeStats,
    /// Calls between servers and facsimiles.
    pub calls: CallStats,
    /// The inbound subset of `calls`.
    pub incoming_calls: CallStats,
    /// Faxes that reached their destination. An inbound fax counts once a server has it, whether or
    /// not it has been read.
    pub arrived: u64,
    /// Unfinished faxes that are not due yet, or still within the deadline of their source.
    pub(crate) on_schedule: u64,
    /// In the window of an outage, the faxes that were offered before it, and that it made fail.
    pub(crate) earlier_failures: u64,
    /// Faxes that were accepted without a second copy (a replica on a peer).
    pub with_one_copy: u64,
    /// Faxes that got through with errors in a page.
    pub(crate) damaged: u64,
    /// Referrals of clients to a peer with disk space.
    pub(crate) referred: u64,
    /// Faxes that were never offered, because their client was down.
    pub(crate) not_submitted: u64,
    /// The faxes that peers took over.
    pub(crate) taken_over: Vec<TakenFaxes>,
    /// Faults whose trigger was not reached.
    pub(crate) untriggered_faults: u64,
    /// Outgoing faxes whose call a failure dropped, or whose last confirmation was lost.
    pub(crate) faxes_in_doubt: u64,
    /// The faxes that were lost, duplicated, failed or late, the outages, and their
    /// causes.
    pub(crate) findings: RunFindings,
    /// The availability of the service, its backlog and its recovery.
    pub(crate) service: ServiceRecord,
    /// The outages after the warm-up, in the order in which they began.
    pub(crate) outage_accounts: Arc<[OutageAccount]>,
    pub(crate) unobserved: Unobserved,
    pub(crate) time_samples: TimeSamples,
}

impl Record {
    /// Returns the name of a server. The shared queue has no record of its own.
    pub(crate) fn server_name(&self, server: ServerId) -> &str {
        self.servers.get(server.index()).map_or("queue", |record| &record.name)
    }

    /// Returns the job counts of all directions combined.
    pub fn jobs(&self) -> JobCounts {
        self.outgoing + self.incoming + self.internal
    }
}

/// The counts that a custom protocol hides from the simulator. Their metrics have no value.
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Unobserved {
    pub(crate) requests: bool,
    pub(crate) unhelped: bool,
    pub(crate) heartbeats: bool,
    pub(crate) takeovers: bool,
}

/// The outcomes and times of the faxes of one traffic source.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct FaxStats {
    pub(crate) jobs: JobCounts,
    pub(crate) late: u64,
    pub(crate) late_results: u64,
    pub(crate) delivery_time: TimeStats,
    pub(crate) result_time: TimeStats,
    pub(crate) times: Arc<FaxTimes>,
    pub(crate) causes: CauseTotals,
    /// For the same limits as [`Record::within`].
    pub(crate) within: Vec<ServiceLevel>,
}

/// The fractions of the time in which a given number of servers were up.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct ServersUp {
    /// No server was up.
    pub none: f64,
    /// Exactly one server was up.
    pub one: f64,
    /// All servers were up.
    pub all: f64,
}

/// Job counts by outcome. Each offered job is delivered, rejected, failed, lost or pending.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct JobCounts {
    /// Jobs offered.
    pub offered: u64,
    /// Jobs whose document reached its destination.
    pub delivered: u64,
    /// Jobs that the servers never accepted, and whose sender knows.
    pub rejected: u64,
    /// Jobs that the servers accepted and gave up on, and whose sender was notified.
    pub failed: u64,
    /// Jobs that the servers accepted, and of which no copy is left.
    pub lost: u64,
    /// Jobs without an outcome, because they are not due yet or their recipient does not read them.
    pub pending: u64,
    /// Jobs that were unfinished when the run reached its length. Each is also counted by its outcome.
    pub in_flight: u64,
}

impl std::ops::Add for JobCounts {
    type Output = Self;
    fn add(self, other: Self) -> Self {
        Self {
            offered: self.offered + other.offered,
            delivered: self.delivered + other.delivered,
            rejected: self.rejected + other.rejected,
            failed: self.failed + other.failed,
            lost: self.lost + other.lost,
            pending: self.pending + other.pending,
            in_flight: self.in_flight + other.in_flight,
        }
    }
}

/// The number of jobs offered, and how many were delivered within a time limit. A document for a
/// client counts as delivered once a server has stored all of it. It misses every limit if it
/// is destroyed before it is read.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ServiceLevel {
    /// The time limit, measured from the earliest time at which a job may be sent.
    pub limit: Span,
    /// Jobs from clients to facsimiles.
    pub outgoing: OnTimeCounts,
    /// Jobs from facsimiles to clients.
    pub incoming: OnTimeCounts,
    /// Jobs from clients to clients.
    pub internal: OnTimeCounts,
}

/// The number of jobs offered, and how many of them were delivered in time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct OnTimeCounts {
    /// Jobs offered.
    pub offered: u64,
    /// Jobs delivered in time.
    pub delivered: u64,
}

impl std::ops::Add for OnTimeCounts {
    type Output = Self;
    fn add(self, other: Self) -> Self {
        Self { offered: self.offered + other.offered, delivered: self.delivered + other.delivered }
    }
}

/// Statistics of one duration, for all jobs and for each direction.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct TimesByDirection {
    /// All jobs.
    pub all: TimeStats,
    /// Jobs from clients to facsimiles.
    pub outgoing: TimeStats,
    /// Jobs from facsimiles to clients.
    pub incoming: TimeStats,
    /// Jobs from clients to clients.
    pub internal: TimeStats,
}

/// Summary statistics of a sample of durations, in seconds. For samples larger than 131,072, the
/// percentiles are accurate to 0.03 %.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct TimeStats {
    /// The sample size. The other fields are meaningless if it is 0.
    pub count: u64,
    /// The mean.
    pub mean: f64,
    /// The standard deviation.
    pub sd: f64,
    /// The minimum.
    pub min: f64,
    /// The median.
    pub p50: f64,
    /// The 95th percentile.
    pub p95: f64,
    /// The 99th percentile.
    pub p99: f64,
    /// The maximum.
    pub max: f64,
}

/// The number of takeovers with the same requester, helper, cause and medium.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct TakeoverCount {
    /// The requesting server.
    pub asker: String,
    /// The server that took over.
    pub helper: String,
    /// The part that the requester lacked (`disk`, `line`, `unit` or `imaging`), or
    /// `lower cost`.
    pub cause: &'static str,
    /// The medium over which the documents were transferred: `lan` or `pstn`.
    pub way: &'static str,
    /// The number of takeovers.
    pub count: u64,
}

/// The metrics of one server.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct ServerRecord {
    /// The server's name.
    pub name: String,
    /// The number of lines.
    pub lines: u32,
    /// Documents sent to facsimiles.
    pub sent: u64,
    /// Those of `sent` whose client has another first server.
    pub sent_for_peers: u64,
    /// Documents received from facsimiles.
    pub received: u64,
    /// Pages sent and received.
    pub pages: u64,
    /// Inbound calls that the server did not answer.
    pub not_answered: u64,
    /// The number of times that the server asked its peers for help.
    pub asked: u64,
    /// The subset of `asked` in which no peer offered to help.
    pub unhelped: u64,
    /// Documents handed over to peers.
    pub handed_over: u64,
    /// Documents taken over from peers.
    pub helped: u64,
    /// The time-averaged number of busy lines, which is the carried traffic in erlangs.
    pub lines_busy_mean: f64,
    /// The server's fraction of the traffic carried by all servers; `None` if no line was busy.
    pub carried_share: Option<f64>,
    /// The peak number of busy lines.
    pub lines_busy_max: u32,
    /// The disk capacity.
    pub disk: Bytes,
    /// The variance over time of the number of busy lines.
    pub lines_busy_variance: f64,
    /// The fraction of the time in which no line was busy.
    pub lines_none_busy: f64,
    /// The fraction of the time in which all lines were busy.
    pub lines_all_busy: f64,
    /// The time-averaged number of documents waiting for a line; `None` if the policy has one queue
    /// for all servers.
    pub waiting_mean: Option<f64>,
    /// Availability: the fraction of the time in which the server was up.
    pub running: f64,
    /// The fraction of the time in which the server was low on disk space, with no more than the
    /// scenario's `low-water` amount free.
    pub disk_short: f64,
    /// The time from the end of the warm-up until free space first fell to `low-water`, in seconds.
    pub disk_first_short: Option<f64>,
    /// The time-averaged number of bytes stored.
    pub disk_mean: f64,
    /// The peak number of bytes stored.
    pub disk_max: Bytes,
    /// The fraction of the time in which image processing was busy.
    pub imaging_busy: f64,
    /// The server's outbound calls, and the calls to the numbers that it answers.
    pub calls: CallStats,
    /// The inbound subset of `calls`.
    pub incoming_calls: CallStats,
    pub(crate) unobserved: Unobserved,
}

/// The metrics of one traffic source.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct TrafficRecord {
    /// The source's name.
    pub name: String,
    /// Jobs offered by the source.
    pub offered: u64,
    /// Jobs whose document reached its destination.
    pub delivered: u64,
    /// Jobs that were rejected, or that failed because no line was idle and the queue was full.
    pub blocked: u64,
    /// Handovers to helpers that were started.
    pub takeovers: u64,
    /// Documents for which a call was attempted.
    pub dialled: u64,
    /// Documents that had to wait for their first call attempt, including those that never got one.
    pub waited: u64,
    /// The total wait of the `dialled` documents for their first call attempt, in seconds.
    pub wait_total: f64,
    /// The calls for the source's faxes.
    pub calls: CallStats,
    pub(crate) faxes: Option<FaxStats>,
}

/// The metrics of one LAN.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct LanRecord {
    /// The LAN's name.
    pub name: String,
    /// The fax system's payload, as a fraction of the LAN's bandwidth.
    pub utilisation: f64,
    /// The utilisation including the background traffic of other hosts.
    pub load: f64,
    /// The fraction of the time in which the network interfaces on the LAN detected congestion.
    pub congested: f64,
}

/// The metrics of one bridge.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct BridgeRecord {
    /// The bridge's name.
    pub name: String,
    /// The forwarded payload, as a fraction of the bridge's bandwidth.
    pub utilisation: f64,
}

/// The metrics of one trunk.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct TrunkRecord {
    /// The trunk's name.
    pub name: String,
    /// The number of channels.
    pub channels: u32,
    /// The time-averaged number of busy channels.
    pub busy_mean: f64,
    /// The peak number of busy channels.
    pub busy_max: u32,
    /// The fraction of the time in which all channels were busy.
    pub all_busy: f64,
    /// Calls that found no idle channel.
    pub blocked: u64,
    /// The incoming ones among them. An outgoing fax only waits.
    pub(crate) blocked_callers: u64,
    /// Calls to and from the trunk's servers.
    pub calls: CallStats,
    /// The inbound subset of `calls`.
    pub incoming_calls: CallStats,
    /// Calls that the trunk's errors or its time limit have dropped.
    pub(crate) dropped: u64,
    /// Finished calls with remote fax machines that had a channel of this trunk.
    pub(crate) carried: u64,
    pub(crate) voice: VoiceCalls,
}

/// The calls of a trunk's `other-traffic`, while the trunk was up.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct VoiceCalls {
    pub(crate) carried: u64,
    pub(crate) blocked: u64,
}

impl VoiceCalls {
    pub(crate) const fn offered(self) -> u64 {
        self.carried + self.blocked
    }
}

/// Counts of calls between servers and facsimiles. Each redial counts as a separate call.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct CallStats {
    /// Calls in the whole run.
    pub all: CallCounts,
    /// Calls in the busy hour: the 60 minutes in which the scenario offers the most documents to
    /// the run, server, trunk or source being measured. If several hours are equally busy, all of
    /// them are included.
    pub busiest_hour: CallCounts,
}

/// The number of call attempts, and how many of them failed to connect.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct CallCounts {
    /// Call attempts.
    pub made: u64,
    /// Calls that found no idle line or channel at the servers. For a trunk, calls that found no
    /// idle channel.
    pub busy: u64,
    /// Calls that found the facsimile busy with other calls.
    pub engaged: u64,
    /// Inbound calls that did not get through.
    pub(crate) unanswered: u64,
    /// Those of `unanswered` that got no busy signal.
    pub(crate) unanswered_without_busy: u64,
}
