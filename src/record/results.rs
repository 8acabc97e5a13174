//! The complete results of a run. Downstream code may construct a [`Record`] and the structs in it,
//! so adding a field to those would be a breaking change. Any further measurements go here.

use super::causes::CauseTotals;
use super::findings::RunFindings;
use super::service::ServiceRecord;
use super::takeovers::TakenFaxes;
use super::{CallStats, JobCounts, Record, ServiceLevel, TimeStats};

/// A run's record, together with the extended metrics of the run, its servers and its traffic
/// sources.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Results {
    /// The summary metrics.
    pub record: Record,
    /// The extended metrics of the whole run.
    pub run: ExtendedMetrics,
    /// The extended metrics of each server, in the record's order.
    pub servers: Vec<ExtendedMetrics>,
    /// The extended metrics of each traffic source, in the record's order.
    pub traffic: Vec<ExtendedMetrics>,
}

/// The metrics of a run, a server or a traffic source that have no field in the [`Record`]. Fields
/// marked "runs only" are not set for a server or a traffic source.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct ExtendedMetrics {
    /// Runs only: how the faxes' time divides among causes, such as calls or waits for a line. The
    /// entries are for outbound, inbound and internal faxes, in that order.
    pub causes: [CauseTotals; 3],
    /// Runs only: the time from the first call of an inbound fax until a server has stored all of
    /// it.
    pub stored_time: TimeStats,
    /// Calls between servers and facsimiles (remote fax machines). For a server, these are its
    /// outbound calls and the calls to the numbers that it answers.
    pub calls: CallStats,
    /// The inbound subset of `calls`.
    pub incoming_calls: CallStats,
    /// Runs only: faxes that reached their destination. An inbound fax counts once a server has it,
    /// whether or not it has been read.
    pub arrived: u64,
    /// Callers who gave up after getting a busy signal on every attempt. Set only for a server that
    /// shares its telephone number with no other server.
    pub always_busy: u64,
    /// Runs only: unfinished faxes that are not due yet, or still within the deadline of their source.
    pub(crate) on_schedule: u64,
    /// In the window of an outage, the faxes that were offered before it, and that it made fail.
    pub(crate) earlier_failures: u64,
    /// Runs only: faxes that were accepted without a second copy (a replica on a peer).
    pub(crate) with_one_copy: u64,
    /// Runs only: faxes that got through with errors in a page.
    pub(crate) damaged: u64,
    /// Runs only: referrals of clients to a peer with disk space.
    pub(crate) referred: u64,
    /// Runs only: faxes that were never offered, because their client was down.
    pub(crate) not_submitted: u64,
    /// Runs only: the faxes that peers took over.
    pub(crate) taken_over: Vec<TakenFaxes>,
    /// Runs only: faults whose trigger was not reached.
    pub(crate) untriggered_faults: u64,
    /// Runs only: faxes that were in doubt at least once.
    pub(crate) faxes_in_doubt: u64,
    /// Runs only: the faxes that were lost, duplicated, failed or late, the outages, and their
    /// causes.
    pub(crate) findings: RunFindings,
    /// Runs only: the availability of the service, its backlog and its recovery.
    pub(crate) service: ServiceRecord,
    /// Traffic sources only.
    pub(crate) faxes: Option<FaxStats>,
    /// Runs and servers only.
    pub(crate) unobserved: Unobserved,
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
    /// The faxes with a late result.
    pub(crate) late: u64,
    pub(crate) delivery_time: TimeStats,
    pub(crate) result_time: TimeStats,
    pub(crate) causes: CauseTotals,
    /// For the same limits as [`Record::within`].
    pub(crate) within: Vec<ServiceLevel>,
}
