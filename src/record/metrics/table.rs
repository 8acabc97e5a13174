//! The metrics table, with one row per metric. To add a metric, add its row here and the field that
//! it reads.

use super::Accessor::{
    self, Bridge, Faxes, Lan, Run, Server, Service, SourceWithin, Traffic, Trunk, Voice, Within,
};
use super::Better::{self, Less, More};
use super::Statistic::{self, Max, Mean, Median, P95, P99};
use super::Subject;
use super::ValueKind::{self, Bytes, Count, Erlang, Fraction, Index, Time};
use super::{Metric, MetricSpec};
use crate::base::statistics::fairness::{coefficient_of_variation, jain, largest_to_mean};
use crate::base::units::Span;
use crate::record::causes::Cause;
use crate::record::events::Direction::{self, Incoming, Internal, Outgoing};
use crate::record::outage_account::OutageTime;
use crate::record::service::ServiceRecord;
use crate::record::{
    CallCounts, JobCounts, OnTimeCounts, Record, ServerRecord, TakeoverCount, TimeStats,
};

const HIGHER: Option<Better> = Some(More);
const LOWER: Option<Better> = Some(Less);
/// The metric has no preferred direction.
const NEITHER: Option<Better> = None;

/// The label suffix of a time that a fax may fail to reach. One that is followed beyond the end of the run
/// counts with its wait.
const PARTIAL: &str = ", without faxes that fail within the run";

/// All metrics, in output order. The columns are: name, title, kind of value, which values are better,
/// definition, and scope with accessor.
///
/// The argument of `Time` is a suffix for the metric's label; `Time("")` has none. An accessor's
/// parameter is the record of its scope, such as `r` for the run or `s` for a server. `causes[0]`
/// covers outgoing faxes and `causes[1]` incoming faxes.
#[rustfmt::skip]
pub(super) const METRICS: &[MetricSpec] = &[
    row("offered", "offered faxes", Count, NEITHER, "faxes offered after the warm-up: submitted by a client, or first dialled by a remote fax machine", Run(|r| count(r.jobs().offered))).about(Subject::Offered),
    row("delivered", "delivered faxes", Count, HIGHER, "faxes delivered to the remote fax machine, or displayed on the client", Run(|r| count(r.jobs().delivered))).about(Subject::Delivered),
    row("rejected", "rejected faxes", Count, LOWER, "rejected faxes: the servers never accepted them, and the sender knows it", Run(|r| count(r.jobs().rejected))).about(Subject::Rejected),
    row("failed", "failed faxes", Count, LOWER, "failed faxes: the servers accepted them and gave up, or they wait for a part that is never repaired", Run(|r| count(r.jobs().failed))).about(Subject::Failed),
    row("lost", "lost faxes", Count, LOWER, "accepted faxes of which no copy is left, or whose only copies are on servers that stay down", Run(|r| count(r.jobs().lost))).about(Subject::Lost),
    row("in_flight", "unfinished faxes", Count, LOWER, "the backlog when the run reached its length; these faxes are followed further, and also count by their outcome", Run(|r| count(r.jobs().in_flight))).about(Subject::InFlight),
    row("pending", "faxes without an outcome", Count, NEITHER, "faxes that were not due when the run reached its length, or that are stored and never read; with the delivered and undelivered faxes, they add up to offered", Run(|r| count(r.jobs().pending))).about(Subject::Pending),
    row("blocked", "blocked faxes", Fraction, LOWER, "fraction of offered faxes that were rejected, or failed because no line was free and the queue was full; a caller who gets a busy signal and succeeds on a retry counts only in calls.busy, the blocking probability", Run(|r| ratio(r.blocked as f64, r.jobs().offered))).per(Run(|r| count(r.jobs().offered))).about(Subject::Blocked),
    row("calls.made", "call attempts", Count, NEITHER, "call attempts between servers and remote fax machines, incoming and outgoing; each retry counts as a call", Run(|r| count(r.calls.all.made))).counts("calls").about(Subject::CallsMade),
    row("calls.busy", "blocking probability", Fraction, LOWER, "blocking probability (grade of service, call congestion): fraction of calls.made that found no free line or channel at the servers and got a busy signal", Run(|r| blocking_probability(r.calls.all))).per(Run(|r| count(r.calls.all.made))).about(Subject::BusySignals),
    row("calls.busy_or_unanswered", "busy or unanswered calls", Fraction, LOWER, "calls.busy, plus the incoming calls that do not get through for another reason, as when a server is down; a target on a blocking probability is judged by this", Run(|r| busy_or_unanswered(r.calls.all))).per(Run(|r| count(r.calls.all.made))).about(Subject::BusySignals),
    row("calls.busy.busiest_hour", "blocking probability in the busy hour", Fraction, LOWER, "blocking probability (grade of service) in the busy hour: the 60 minutes in which the scenario offers the most faxes, or all such hours if several are equally busy", Run(|r| blocking_probability(r.calls.busiest_hour))).per(Run(|r| count(r.calls.busiest_hour.made))).about(Subject::BusySignals).in_busy_hour(),
    row("calls.busy_or_unanswered.busiest_hour", "busy or unanswered calls in the busy hour", Fraction, LOWER, "calls.busy.busiest_hour, plus the incoming calls that do not get through for another reason, as when a server is down", Run(|r| busy_or_unanswered(r.calls.busiest_hour))).per(Run(|r| count(r.calls.busiest_hour.made))).about(Subject::BusySignals).in_busy_hour(),
    row("calls.incoming.made", "incoming call attempts", Count, NEITHER, "incoming call attempts from remote fax machines; each retry counts as a call", Run(|r| count(r.incoming_calls.all.made))).counts("calls").about(Subject::CallsMade).of(Incoming),
    row("calls.incoming.busy", "blocking probability of incoming calls", Fraction, LOWER, "blocking probability (grade of service) of incoming calls", Run(|r| blocking_probability(r.incoming_calls.all))).per(Run(|r| count(r.incoming_calls.all.made))).about(Subject::BusySignals).of(Incoming),
    row("calls.incoming.busy_or_unanswered", "busy or unanswered incoming calls", Fraction, LOWER, "calls.incoming.busy, plus the incoming calls that do not get through for another reason, as when a server is down", Run(|r| busy_or_unanswered(r.incoming_calls.all))).per(Run(|r| count(r.incoming_calls.all.made))).about(Subject::BusySignals).of(Incoming),
    row("calls.incoming.busy.busiest_hour", "blocking probability of incoming calls in the busy hour", Fraction, LOWER, "blocking probability (grade of service) of incoming calls in the busy hour", Run(|r| blocking_probability(r.incoming_calls.busiest_hour))).per(Run(|r| count(r.incoming_calls.busiest_hour.made))).about(Subject::BusySignals).of(Incoming).in_busy_hour(),
    row("calls.incoming.busy_or_unanswered.busiest_hour", "busy or unanswered incoming calls in the busy hour", Fraction, LOWER, "calls.incoming.busy.busiest_hour, plus the incoming calls that do not get through for another reason, as when a server is down", Run(|r| busy_or_unanswered(r.incoming_calls.busiest_hour))).per(Run(|r| count(r.incoming_calls.busiest_hour.made))).about(Subject::BusySignals).of(Incoming).in_busy_hour(),
    row("calls.incoming.answered", "incoming calls answered", Fraction, HIGHER, "fraction of calls.incoming.made that got through; an incoming call does not if it gets a busy signal, rings unanswered, reaches a server or trunk that is down, or is dropped because the server cannot store the fax", Run(|r| answered_fraction(r.incoming_calls.all))).per(Run(|r| count(r.incoming_calls.all.made))).about(Subject::AnsweredCalls).of(Incoming),
    row("calls.incoming.answered.busiest_hour", "incoming calls answered in the busy hour", Fraction, HIGHER, "fraction of incoming calls that got through in their own busy hour, which is found as for calls.busy.busiest_hour", Run(|r| answered_fraction(r.incoming_calls.busiest_hour))).per(Run(|r| count(r.incoming_calls.busiest_hour.made))).about(Subject::AnsweredCalls).of(Incoming).in_busy_hour(),
    row("calls.made.busiest_hour", "call attempts in the busy hour", Count, NEITHER, "call attempts in the busy hour, as defined for calls.busy.busiest_hour", Run(|r| count(r.calls.busiest_hour.made))).counts("calls").about(Subject::CallsMade).in_busy_hour(),
    row("calls.incoming.made.busiest_hour", "incoming call attempts in the busy hour", Count, NEITHER, "incoming call attempts in their own busy hour, which is found as for calls.busy.busiest_hour", Run(|r| count(r.incoming_calls.busiest_hour.made))).counts("calls").about(Subject::CallsMade).of(Incoming).in_busy_hour(),
    row("calls.engaged", "far-end busy calls", Fraction, LOWER, "far-end busy: fraction of calls.made that found the remote fax machine busy with another call", Run(|r| ratio(r.calls.all.engaged as f64, r.calls.all.made))).per(Run(|r| count(r.calls.all.made))).about(Subject::FarEndBusy),
    row("stranded", "faxes stranded without failover", Count, LOWER, "faxes that waited or failed for lack of failover: their client or caller found its server down or unreachable while another was up", Run(|r| count(r.stranded))).about(Subject::Stranded),
    row("accessibility", "service accessibility", Fraction, HIGHER, "fraction of offered faxes that were not rejected: service accessibility (ITU-T E.800)", Run(|r| ratio(r.jobs().offered as f64 - r.jobs().rejected as f64, r.jobs().offered))).per(Run(|r| count(r.jobs().offered))).about(Subject::Accessibility),
    row("duplicates", "duplicates", Count, LOWER, "duplicates: deliveries and result reports beyond the first", Run(|r| count(r.duplicates))).about(Subject::Duplicates),
    row("late", "late faxes", Count, LOWER, "faxes that arrived later than late-after, or the deadline of their source, counted from when they were due; a fax for a client has arrived once it is stored", Run(|r| count(r.late))).about(Subject::Late),
    row("late_results", "faxes with a late result", Count, LOWER, "faxes whose result took longer than late-after, or was still missing after that time; the deadline of a source replaces that limit, and counts from when a fax is due", Run(|r| count(r.late_results))).about(Subject::LateResults),
    row("outgoing.offered", "offered outgoing faxes", Count, NEITHER, "outgoing faxes offered: those from clients to remote fax machines", Run(|r| count(r.outgoing.offered))).about(Subject::Offered).of(Outgoing),
    row("outgoing.delivered", "delivered outgoing faxes", Count, HIGHER, "outgoing faxes that were delivered", Run(|r| count(r.outgoing.delivered))).about(Subject::Delivered).of(Outgoing),
    row("outgoing.rejected", "rejected outgoing faxes", Count, LOWER, "outgoing faxes that were rejected", Run(|r| count(r.outgoing.rejected))).about(Subject::Rejected).of(Outgoing),
    row("outgoing.failed", "failed outgoing faxes", Count, LOWER, "outgoing faxes that failed after they were accepted", Run(|r| count(r.outgoing.failed))).about(Subject::Failed).of(Outgoing),
    row("outgoing.lost", "lost outgoing faxes", Count, LOWER, "outgoing faxes that were lost", Run(|r| count(r.outgoing.lost))).about(Subject::Lost).of(Outgoing),
    row("outgoing.in_flight", "unfinished outgoing faxes", Count, LOWER, "outgoing faxes in flight when the run reached its length", Run(|r| count(r.outgoing.in_flight))).about(Subject::InFlight).of(Outgoing),
    row("incoming.offered", "offered incoming faxes", Count, NEITHER, "incoming faxes offered: those from remote fax machines to clients", Run(|r| count(r.incoming.offered))).about(Subject::Offered).of(Incoming),
    row("incoming.delivered", "delivered incoming faxes", Count, HIGHER, "incoming faxes that were delivered", Run(|r| count(r.incoming.delivered))).about(Subject::Delivered).of(Incoming),
    row("incoming.rejected", "rejected incoming faxes", Count, LOWER, "incoming faxes that were rejected", Run(|r| count(r.incoming.rejected))).about(Subject::Rejected).of(Incoming),
    row("incoming.failed", "failed incoming faxes", Count, LOWER, "incoming faxes that failed after they were accepted", Run(|r| count(r.incoming.failed))).about(Subject::Failed).of(Incoming),
    row("incoming.lost", "lost incoming faxes", Count, LOWER, "incoming faxes that were lost", Run(|r| count(r.incoming.lost))).about(Subject::Lost).of(Incoming),
    row("incoming.in_flight", "unfinished incoming faxes", Count, LOWER, "incoming faxes in flight when the run reached its length", Run(|r| count(r.incoming.in_flight))).about(Subject::InFlight).of(Incoming),
    row("internal.offered", "offered internal faxes", Count, NEITHER, "internal faxes offered: those from client to client", Run(|r| count(r.internal.offered))).about(Subject::Offered).of(Internal),
    row("internal.delivered", "delivered internal faxes", Count, HIGHER, "internal faxes that were delivered", Run(|r| count(r.internal.delivered))).about(Subject::Delivered).of(Internal),
    row("internal.rejected", "rejected internal faxes", Count, LOWER, "internal faxes that were rejected", Run(|r| count(r.internal.rejected))).about(Subject::Rejected).of(Internal),
    row("internal.failed", "failed internal faxes", Count, LOWER, "internal faxes that failed after they were accepted", Run(|r| count(r.internal.failed))).about(Subject::Failed).of(Internal),
    row("internal.lost", "lost internal faxes", Count, LOWER, "internal faxes that were lost", Run(|r| count(r.internal.lost))).about(Subject::Lost).of(Internal),
    row("internal.in_flight", "unfinished internal faxes", Count, LOWER, "internal faxes in flight when the run reached its length", Run(|r| count(r.internal.in_flight))).about(Subject::InFlight).of(Internal),
    row("delivery_time.mean", "mean delivery time", Time(PARTIAL), LOWER, "mean delivery time (latency): from when a fax is offered until it reaches its destination; a fax that fails within the run has no such time, and one that is followed beyond it and never arrives counts with its wait", Run(|r| time_statistic(r.delivery_time.all, |t| t.mean))).per(Run(|r| count(r.delivery_time.all.count))).about(Subject::DeliveryTime).statistic(Mean),
    row("delivery_time.p50", "median delivery time", Time(PARTIAL), LOWER, "median delivery time (latency)", Run(|r| time_statistic(r.delivery_time.all, |t| t.p50))).about(Subject::DeliveryTime).statistic(Median),
    row("delivery_time.p95", "95th percentile delivery time", Time(PARTIAL), LOWER, "95th percentile of delivery time (latency)", Run(|r| time_statistic(r.delivery_time.all, |t| t.p95))).about(Subject::DeliveryTime).statistic(P95),
    row("delivery_time.p99", "99th percentile delivery time", Time(PARTIAL), LOWER, "99th percentile of delivery time (latency)", Run(|r| time_statistic(r.delivery_time.all, |t| t.p99))).about(Subject::DeliveryTime).statistic(P99),
    row("delivery_time.max", "maximum delivery time", Time(PARTIAL), LOWER, "maximum delivery time (latency)", Run(|r| time_statistic(r.delivery_time.all, |t| t.max))).extremum().about(Subject::DeliveryTime).statistic(Max),
    row("result_time.mean", "mean result time", Time(""), LOWER, "mean time from when a fax is offered until its client is told the result, or is notified of a received fax; only faxes whose client was told", Run(|r| time_statistic(r.result_time.all, |t| t.mean))).per(Run(|r| count(r.result_time.all.count))).about(Subject::ResultTime).statistic(Mean),
    row("result_time.p50", "median result time", Time(""), LOWER, "median time until the client is told the result", Run(|r| time_statistic(r.result_time.all, |t| t.p50))).about(Subject::ResultTime).statistic(Median),
    row("result_time.p95", "95th percentile result time", Time(""), LOWER, "95th percentile of time until the client is told the result", Run(|r| time_statistic(r.result_time.all, |t| t.p95))).about(Subject::ResultTime).statistic(P95),
    row("result_time.p99", "99th percentile result time", Time(""), LOWER, "99th percentile of time until the client is told the result", Run(|r| time_statistic(r.result_time.all, |t| t.p99))).about(Subject::ResultTime).statistic(P99),
    row("result_time.max", "maximum result time", Time(""), LOWER, "maximum time until the client is told the result", Run(|r| time_statistic(r.result_time.all, |t| t.max))).extremum().about(Subject::ResultTime).statistic(Max),
    row("outgoing.delivery_time.mean", "mean outgoing delivery time", Time(PARTIAL), LOWER, "mean delivery time (latency) of outgoing faxes", Run(|r| time_statistic(r.delivery_time.outgoing, |t| t.mean))).per(Run(|r| count(r.delivery_time.outgoing.count))).about(Subject::DeliveryTime).of(Outgoing).statistic(Mean),
    row("outgoing.delivery_time.p50", "median outgoing delivery time", Time(PARTIAL), LOWER, "median delivery time (latency) of outgoing faxes", Run(|r| time_statistic(r.delivery_time.outgoing, |t| t.p50))).about(Subject::DeliveryTime).of(Outgoing).statistic(Median),
    row("outgoing.delivery_time.p95", "95th percentile outgoing delivery time", Time(PARTIAL), LOWER, "95th percentile of delivery time (latency) for outgoing faxes", Run(|r| time_statistic(r.delivery_time.outgoing, |t| t.p95))).about(Subject::DeliveryTime).of(Outgoing).statistic(P95),
    row("outgoing.delivery_time.p99", "99th percentile outgoing delivery time", Time(PARTIAL), LOWER, "99th percentile of delivery time (latency) for outgoing faxes", Run(|r| time_statistic(r.delivery_time.outgoing, |t| t.p99))).about(Subject::DeliveryTime).of(Outgoing).statistic(P99),
    row("outgoing.delivery_time.max", "maximum outgoing delivery time", Time(PARTIAL), LOWER, "maximum delivery time (latency) of outgoing faxes", Run(|r| time_statistic(r.delivery_time.outgoing, |t| t.max))).extremum().about(Subject::DeliveryTime).of(Outgoing).statistic(Max),
    row("outgoing.result_time.mean", "mean outgoing result time", Time(""), LOWER, "result_time.mean for outgoing faxes", Run(|r| time_statistic(r.result_time.outgoing, |t| t.mean))).per(Run(|r| count(r.result_time.outgoing.count))).about(Subject::ResultTime).of(Outgoing).statistic(Mean),
    row("outgoing.result_time.p50", "median outgoing result time", Time(""), LOWER, "result_time.p50 for outgoing faxes", Run(|r| time_statistic(r.result_time.outgoing, |t| t.p50))).about(Subject::ResultTime).of(Outgoing).statistic(Median),
    row("outgoing.result_time.p95", "95th percentile outgoing result time", Time(""), LOWER, "result_time.p95 for outgoing faxes", Run(|r| time_statistic(r.result_time.outgoing, |t| t.p95))).about(Subject::ResultTime).of(Outgoing).statistic(P95),
    row("outgoing.result_time.p99", "99th percentile outgoing result time", Time(""), LOWER, "result_time.p99 for outgoing faxes", Run(|r| time_statistic(r.result_time.outgoing, |t| t.p99))).about(Subject::ResultTime).of(Outgoing).statistic(P99),
    row("outgoing.result_time.max", "maximum outgoing result time", Time(""), LOWER, "result_time.max for outgoing faxes", Run(|r| time_statistic(r.result_time.outgoing, |t| t.max))).extremum().about(Subject::ResultTime).of(Outgoing).statistic(Max),
    row("incoming.delivery_time.mean", "mean incoming delivery time", Time(PARTIAL), LOWER, "mean delivery time (latency) of incoming faxes", Run(|r| time_statistic(r.delivery_time.incoming, |t| t.mean))).per(Run(|r| count(r.delivery_time.incoming.count))).about(Subject::DeliveryTime).of(Incoming).statistic(Mean),
    row("incoming.delivery_time.p50", "median incoming delivery time", Time(PARTIAL), LOWER, "median delivery time (latency) of incoming faxes", Run(|r| time_statistic(r.delivery_time.incoming, |t| t.p50))).about(Subject::DeliveryTime).of(Incoming).statistic(Median),
    row("incoming.delivery_time.p95", "95th percentile incoming delivery time", Time(PARTIAL), LOWER, "95th percentile of delivery time (latency) for incoming faxes", Run(|r| time_statistic(r.delivery_time.incoming, |t| t.p95))).about(Subject::DeliveryTime).of(Incoming).statistic(P95),
    row("incoming.delivery_time.p99", "99th percentile incoming delivery time", Time(PARTIAL), LOWER, "99th percentile of delivery time (latency) for incoming faxes", Run(|r| time_statistic(r.delivery_time.incoming, |t| t.p99))).about(Subject::DeliveryTime).of(Incoming).statistic(P99),
    row("incoming.delivery_time.max", "maximum incoming delivery time", Time(PARTIAL), LOWER, "maximum delivery time (latency) of incoming faxes", Run(|r| time_statistic(r.delivery_time.incoming, |t| t.max))).extremum().about(Subject::DeliveryTime).of(Incoming).statistic(Max),
    row("incoming.result_time.mean", "mean incoming result time", Time(""), LOWER, "result_time.mean for incoming faxes", Run(|r| time_statistic(r.result_time.incoming, |t| t.mean))).per(Run(|r| count(r.result_time.incoming.count))).about(Subject::ResultTime).of(Incoming).statistic(Mean),
    row("incoming.result_time.p50", "median incoming result time", Time(""), LOWER, "result_time.p50 for incoming faxes", Run(|r| time_statistic(r.result_time.incoming, |t| t.p50))).about(Subject::ResultTime).of(Incoming).statistic(Median),
    row("incoming.result_time.p95", "95th percentile incoming result time", Time(""), LOWER, "result_time.p95 for incoming faxes", Run(|r| time_statistic(r.result_time.incoming, |t| t.p95))).about(Subject::ResultTime).of(Incoming).statistic(P95),
    row("incoming.result_time.p99", "99th percentile incoming result time", Time(""), LOWER, "result_time.p99 for incoming faxes", Run(|r| time_statistic(r.result_time.incoming, |t| t.p99))).about(Subject::ResultTime).of(Incoming).statistic(P99),
    row("incoming.result_time.max", "maximum incoming result time", Time(""), LOWER, "result_time.max for incoming faxes", Run(|r| time_statistic(r.result_time.incoming, |t| t.max))).extremum().about(Subject::ResultTime).of(Incoming).statistic(Max),
    row("incoming.stored_time.mean", "mean time to store an incoming fax", Time(""), LOWER, "mean time from the first call attempt of an incoming fax until it is completely on a server's disk", Run(|r| time_statistic(r.stored_time, |t| t.mean))).per(Run(|r| count(r.stored_time.count))).about(Subject::StoredTime).of(Incoming).statistic(Mean),
    row("incoming.stored_time.p50", "median time to store an incoming fax", Time(""), LOWER, "median time until an incoming fax is stored", Run(|r| time_statistic(r.stored_time, |t| t.p50))).about(Subject::StoredTime).of(Incoming).statistic(Median),
    row("incoming.stored_time.p95", "95th percentile time to store an incoming fax", Time(""), LOWER, "95th percentile of time until an incoming fax is stored", Run(|r| time_statistic(r.stored_time, |t| t.p95))).about(Subject::StoredTime).of(Incoming).statistic(P95),
    row("incoming.stored_time.p99", "99th percentile time to store an incoming fax", Time(""), LOWER, "99th percentile of time until an incoming fax is stored", Run(|r| time_statistic(r.stored_time, |t| t.p99))).about(Subject::StoredTime).of(Incoming).statistic(P99),
    row("incoming.stored_time.max", "maximum time to store an incoming fax", Time(""), LOWER, "maximum time until an incoming fax is stored", Run(|r| time_statistic(r.stored_time, |t| t.max))).extremum().about(Subject::StoredTime).of(Incoming).statistic(Max),
    row("internal.delivery_time.mean", "mean internal delivery time", Time(PARTIAL), LOWER, "mean delivery time (latency) of internal faxes", Run(|r| time_statistic(r.delivery_time.internal, |t| t.mean))).per(Run(|r| count(r.delivery_time.internal.count))).about(Subject::DeliveryTime).of(Internal).statistic(Mean),
    row("internal.delivery_time.p50", "median internal delivery time", Time(PARTIAL), LOWER, "median delivery time (latency) of internal faxes", Run(|r| time_statistic(r.delivery_time.internal, |t| t.p50))).about(Subject::DeliveryTime).of(Internal).statistic(Median),
    row("internal.delivery_time.p95", "95th percentile internal delivery time", Time(PARTIAL), LOWER, "95th percentile of delivery time (latency) for internal faxes", Run(|r| time_statistic(r.delivery_time.internal, |t| t.p95))).about(Subject::DeliveryTime).of(Internal).statistic(P95),
    row("internal.delivery_time.p99", "99th percentile internal delivery time", Time(PARTIAL), LOWER, "99th percentile of delivery time (latency) for internal faxes", Run(|r| time_statistic(r.delivery_time.internal, |t| t.p99))).about(Subject::DeliveryTime).of(Internal).statistic(P99),
    row("internal.delivery_time.max", "maximum internal delivery time", Time(PARTIAL), LOWER, "maximum delivery time (latency) of internal faxes", Run(|r| time_statistic(r.delivery_time.internal, |t| t.max))).extremum().about(Subject::DeliveryTime).of(Internal).statistic(Max),
    row("internal.result_time.mean", "mean internal result time", Time(""), LOWER, "result_time.mean for internal faxes", Run(|r| time_statistic(r.result_time.internal, |t| t.mean))).per(Run(|r| count(r.result_time.internal.count))).about(Subject::ResultTime).of(Internal).statistic(Mean),
    row("internal.result_time.p50", "median internal result time", Time(""), LOWER, "result_time.p50 for internal faxes", Run(|r| time_statistic(r.result_time.internal, |t| t.p50))).about(Subject::ResultTime).of(Internal).statistic(Median),
    row("internal.result_time.p95", "95th percentile internal result time", Time(""), LOWER, "result_time.p95 for internal faxes", Run(|r| time_statistic(r.result_time.internal, |t| t.p95))).about(Subject::ResultTime).of(Internal).statistic(P95),
    row("internal.result_time.p99", "99th percentile internal result time", Time(""), LOWER, "result_time.p99 for internal faxes", Run(|r| time_statistic(r.result_time.internal, |t| t.p99))).about(Subject::ResultTime).of(Internal).statistic(P99),
    row("internal.result_time.max", "maximum internal result time", Time(""), LOWER, "result_time.max for internal faxes", Run(|r| time_statistic(r.result_time.internal, |t| t.max))).extremum().about(Subject::ResultTime).of(Internal).statistic(Max),
    row("outgoing.spent.calls", "call time per outgoing fax", Time(""), NEITHER, "mean time that outgoing faxes spent in calls; all `outgoing.spent` metrics add up to their total time", Run(|r| r.causes[0].mean(Cause::Call))).per(Run(|r| count(r.causes[0].faxes))).of(Outgoing),
    row("outgoing.spent.lan", "LAN transit time per outgoing fax", Time(""), LOWER, "mean time that outgoing faxes spent in transit on the LANs", Run(|r| r.causes[0].mean(Cause::Transfer))).per(Run(|r| count(r.causes[0].faxes))).of(Outgoing),
    row("outgoing.spent.coding", "rendering time per outgoing fax", Time(""), LOWER, "mean time that outgoing faxes spent in rendering or waiting for it", Run(|r| r.causes[0].mean(Cause::Coding))).per(Run(|r| count(r.causes[0].faxes))).of(Outgoing),
    row("outgoing.spent.later", "wait for the send window per outgoing fax", Time(""), LOWER, "mean time that outgoing faxes waited for their send window", Run(|r| r.causes[0].mean(Cause::Later))).per(Run(|r| count(r.causes[0].faxes))).of(Outgoing),
    row("outgoing.spent.pauses", "time in retry intervals per outgoing fax", Time(""), LOWER, "mean time that outgoing faxes spent in retry intervals", Run(|r| r.causes[0].mean(Cause::Pause))).per(Run(|r| count(r.causes[0].faxes))).of(Outgoing),
    row("outgoing.spent.number", "wait for the same number per outgoing fax", Time(""), LOWER, "mean time that outgoing faxes waited for other calls to the same number", Run(|r| r.causes[0].mean(Cause::Number))).per(Run(|r| count(r.causes[0].faxes))).of(Outgoing),
    row("outgoing.spent.down", "time lost to outages per outgoing fax", Time(""), LOWER, "mean time that outgoing faxes lost to outages of servers or components, including the resulting retries and backlog", Run(|r| r.causes[0].mean(Cause::Down))).per(Run(|r| count(r.causes[0].faxes))).of(Outgoing),
    row("outgoing.spent.disk", "wait for disk space per outgoing fax", Time(""), LOWER, "mean time that outgoing faxes waited for disk space", Run(|r| r.causes[0].mean(Cause::Disk))).per(Run(|r| count(r.causes[0].faxes))).of(Outgoing),
    row("outgoing.spent.line", "wait for a line per outgoing fax", Time(""), LOWER, "mean time that outgoing faxes waited for a line", Run(|r| r.causes[0].mean(Cause::Line))).per(Run(|r| count(r.causes[0].faxes))).of(Outgoing),
    row("outgoing.spent.channel", "wait for a channel per outgoing fax", Time(""), LOWER, "mean time that outgoing faxes waited for a trunk channel", Run(|r| r.causes[0].mean(Cause::Channel))).per(Run(|r| count(r.causes[0].faxes))).of(Outgoing),
    row("outgoing.spent.peers", "wait for peers per outgoing fax", Time(""), LOWER, "mean time that outgoing faxes waited for replies from peers", Run(|r| r.causes[0].mean(Cause::Peers))).per(Run(|r| count(r.causes[0].faxes))).of(Outgoing),
    row("outgoing.spent.reader", "wait for the reader per outgoing fax", Time(""), LOWER, "mean time that outgoing faxes waited for their recipients to read them", Run(|r| r.causes[0].mean(Cause::Reader))).per(Run(|r| count(r.causes[0].faxes))).of(Outgoing),
    row("outgoing.spent.caller", "wait for the caller's retry per outgoing fax", Time(""), LOWER, "mean time that outgoing faxes waited for their callers to retry", Run(|r| r.causes[0].mean(Cause::Caller))).per(Run(|r| count(r.causes[0].faxes))).of(Outgoing),
    row("outgoing.spent.copy", "wait for a second copy per outgoing fax", Time(""), LOWER, "mean time that outgoing faxes waited for a second copy before they were accepted", Run(|r| r.causes[0].mean(Cause::SecondCopy))).per(Run(|r| count(r.causes[0].faxes))).of(Outgoing),
    row("incoming.spent.calls", "call time per incoming fax", Time(""), NEITHER, "mean time that incoming faxes spent in calls; all `incoming.spent` metrics add up to their total time", Run(|r| r.causes[1].mean(Cause::Call))).per(Run(|r| count(r.causes[1].faxes))).of(Incoming),
    row("incoming.spent.lan", "LAN transit time per incoming fax", Time(""), LOWER, "mean time that incoming faxes spent in transit on the LANs", Run(|r| r.causes[1].mean(Cause::Transfer))).per(Run(|r| count(r.causes[1].faxes))).of(Incoming),
    row("incoming.spent.coding", "rendering time per incoming fax", Time(""), LOWER, "mean time that incoming faxes spent in rendering or waiting for it", Run(|r| r.causes[1].mean(Cause::Coding))).per(Run(|r| count(r.causes[1].faxes))).of(Incoming),
    row("incoming.spent.later", "wait for the send window per incoming fax", Time(""), LOWER, "mean time that incoming faxes waited for their send window", Run(|r| r.causes[1].mean(Cause::Later))).per(Run(|r| count(r.causes[1].faxes))).of(Incoming),
    row("incoming.spent.pauses", "time in retry intervals per incoming fax", Time(""), LOWER, "mean time that incoming faxes spent in retry intervals", Run(|r| r.causes[1].mean(Cause::Pause))).per(Run(|r| count(r.causes[1].faxes))).of(Incoming),
    row("incoming.spent.number", "wait for the same number per incoming fax", Time(""), LOWER, "mean time that incoming faxes waited for other calls to the same number", Run(|r| r.causes[1].mean(Cause::Number))).per(Run(|r| count(r.causes[1].faxes))).of(Incoming),
    row("incoming.spent.down", "time lost to outages per incoming fax", Time(""), LOWER, "mean time that incoming faxes lost to outages of servers or components, including the resulting retries and backlog", Run(|r| r.causes[1].mean(Cause::Down))).per(Run(|r| count(r.causes[1].faxes))).of(Incoming),
    row("incoming.spent.disk", "wait for disk space per incoming fax", Time(""), LOWER, "mean time that incoming faxes waited for disk space", Run(|r| r.causes[1].mean(Cause::Disk))).per(Run(|r| count(r.causes[1].faxes))).of(Incoming),
    row("incoming.spent.line", "wait for a line per incoming fax", Time(""), LOWER, "mean time that incoming faxes waited for a line", Run(|r| r.causes[1].mean(Cause::Line))).per(Run(|r| count(r.causes[1].faxes))).of(Incoming),
    row("incoming.spent.channel", "wait for a channel per incoming fax", Time(""), LOWER, "mean time that incoming faxes waited for a trunk channel", Run(|r| r.causes[1].mean(Cause::Channel))).per(Run(|r| count(r.causes[1].faxes))).of(Incoming),
    row("incoming.spent.peers", "wait for peers per incoming fax", Time(""), LOWER, "mean time that incoming faxes waited for replies from peers", Run(|r| r.causes[1].mean(Cause::Peers))).per(Run(|r| count(r.causes[1].faxes))).of(Incoming),
    row("incoming.spent.reader", "wait for the reader per incoming fax", Time(""), LOWER, "mean time that incoming faxes waited for their recipients to read them", Run(|r| r.causes[1].mean(Cause::Reader))).per(Run(|r| count(r.causes[1].faxes))).of(Incoming),
    row("incoming.spent.caller", "wait for the caller's retry per incoming fax", Time(""), LOWER, "mean time that incoming faxes waited for their callers to retry", Run(|r| r.causes[1].mean(Cause::Caller))).per(Run(|r| count(r.causes[1].faxes))).of(Incoming),
    row("incoming.spent.copy", "wait for a second copy per incoming fax", Time(""), LOWER, "mean time that incoming faxes waited for a second copy before they were accepted", Run(|r| r.causes[1].mean(Cause::SecondCopy))).per(Run(|r| count(r.causes[1].faxes))).of(Incoming),
    row("wait.mean", "mean waiting time", Time(PARTIAL), LOWER, "mean waiting time (queueing delay): from when a fax is ready to send (rendered, or in the one queue for all servers) until its first call attempt", Run(|r| time_statistic(r.wait, |t| t.mean))).per(Run(|r| count(r.wait.count))).about(Subject::Wait).of(Outgoing).statistic(Mean),
    row("wait.p50", "median waiting time", Time(PARTIAL), LOWER, "median waiting time until the first call attempt", Run(|r| time_statistic(r.wait, |t| t.p50))).about(Subject::Wait).of(Outgoing).statistic(Median),
    row("wait.p95", "95th percentile waiting time", Time(PARTIAL), LOWER, "95th percentile of waiting time until the first call attempt", Run(|r| time_statistic(r.wait, |t| t.p95))).about(Subject::Wait).of(Outgoing).statistic(P95),
    row("wait.p99", "99th percentile waiting time", Time(PARTIAL), LOWER, "99th percentile of waiting time until the first call attempt", Run(|r| time_statistic(r.wait, |t| t.p99))).about(Subject::Wait).of(Outgoing).statistic(P99),
    row("wait.max", "maximum waiting time", Time(PARTIAL), LOWER, "maximum waiting time until the first call attempt", Run(|r| time_statistic(r.wait, |t| t.max))).extremum().about(Subject::Wait).of(Outgoing).statistic(Max),
    row("wait.share", "faxes that wait", Fraction, LOWER, "fraction of offered faxes that had to wait for their first call attempt, whether or not it was made", Run(|r| ratio(r.waited as f64, r.jobs().offered))).per(Run(|r| count(r.jobs().offered))).about(Subject::Wait).of(Outgoing),
    row("wait.too_long", "faxes that wait too long", Fraction, LOWER, "fraction of offered faxes that waited longer than acceptable-wait for their first call attempt, or failed without one", Run(|r| ratio(r.waited_too_long as f64, r.jobs().offered))).per(Run(|r| count(r.jobs().offered))).about(Subject::LongWait).of(Outgoing),
    row("waiting.mean", "mean backlog", Count, LOWER, "backlog (queue length): faxes that are ready to send and waiting for their first call attempt, averaged over time", Run(|r| Some(r.waiting_mean))).statistic(Mean),
    row("in_system.mean", "mean number of faxes in the system", Count, LOWER, "faxes in the system (offered and not yet finished), averaged over time", Run(|r| Some(r.in_system_mean))).statistic(Mean),
    row("in_system.none", "time with no fax in the system", Fraction, NEITHER, "fraction of the time with no fax in the system", Run(|r| Some(r.in_system_none))),
    row("reading_time.mean", "mean retrieval time", Time(""), LOWER, "mean time from a client's first request for a fax image until it has the image", Run(|r| time_statistic(r.reading_time, |t| t.mean))).per(Run(|r| count(r.reading_time.count))).statistic(Mean),
    row("reading_time.p50", "median retrieval time", Time(""), LOWER, "median time for a client to retrieve a fax image", Run(|r| time_statistic(r.reading_time, |t| t.p50))).about(Subject::ReadingTime).statistic(Median),
    row("reading_time.p95", "95th percentile retrieval time", Time(""), LOWER, "95th percentile of time for a client to retrieve a fax image", Run(|r| time_statistic(r.reading_time, |t| t.p95))).about(Subject::ReadingTime).statistic(P95),
    row("reading_time.p99", "99th percentile retrieval time", Time(""), LOWER, "99th percentile of time for a client to retrieve a fax image", Run(|r| time_statistic(r.reading_time, |t| t.p99))).about(Subject::ReadingTime).statistic(P99),
    row("reading_time.max", "maximum retrieval time", Time(""), LOWER, "maximum time for a client to retrieve a fax image", Run(|r| time_statistic(r.reading_time, |t| t.max))).extremum().statistic(Max),
    row("takeover_time.mean", "mean takeover time", Time(""), LOWER, "mean time from the request to the peers until the peer that takes over has the whole fax; under a custom protocol, the request is the server's first message to a peer about the fax", Run(|r| time_statistic(r.takeover_time, |t| t.mean))).per(Run(|r| count(r.takeover_time.count))).statistic(Mean),
    row("takeover_time.p50", "median takeover time", Time(""), LOWER, "median time for a takeover", Run(|r| time_statistic(r.takeover_time, |t| t.p50))).about(Subject::TakeoverTime).statistic(Median),
    row("takeover_time.p95", "95th percentile takeover time", Time(""), LOWER, "95th percentile of time for a takeover", Run(|r| time_statistic(r.takeover_time, |t| t.p95))).about(Subject::TakeoverTime).statistic(P95),
    row("takeover_time.p99", "99th percentile takeover time", Time(""), LOWER, "99th percentile of time for a takeover", Run(|r| time_statistic(r.takeover_time, |t| t.p99))).about(Subject::TakeoverTime).statistic(P99),
    row("takeover_time.max", "maximum takeover time", Time(""), LOWER, "maximum time for a takeover", Run(|r| time_statistic(r.takeover_time, |t| t.max))).extremum().statistic(Max),
    row("takeovers", "faxes taken over by a peer", Count, NEITHER, "load sharing: handovers of a fax to a peer that were started, including rejected and interrupted ones", Run(|r| count_takeovers(r, |_| true))).about(Subject::Takeovers),
    row("takeovers.share", "takeovers per offered fax", Fraction, NEITHER, "takeovers as a fraction of offered faxes", Run(|r| ratio(count_takeovers(r, |_| true)?, r.jobs().offered))).per(Run(|r| count(r.jobs().offered))).about(Subject::Takeovers),
    row("takeovers.disk", "takeovers for disk space", Count, NEITHER, "takeovers started for lack of disk space, or because a server that holds a fax is being drained", Run(|r| count_takeovers(r, |t| t.cause == "disk"))).about(Subject::Takeovers),
    row("takeovers.line", "takeovers for a line", Count, NEITHER, "takeovers started for lack of a free line", Run(|r| count_takeovers(r, |t| t.cause == "line"))).about(Subject::Takeovers),
    row("takeovers.modem", "takeovers for a modem", Count, NEITHER, "takeovers started because a fax modem had failed, or because a server with a fax to send is being drained", Run(|r| count_takeovers(r, |t| t.cause == "modem"))).about(Subject::Takeovers),
    row("takeovers.imaging", "takeovers for rendering", Count, NEITHER, "takeovers started because rendering was slow or had failed", Run(|r| count_takeovers(r, |t| t.cause == "imaging"))).about(Subject::Takeovers),
    row("takeovers.cost", "takeovers for a cheaper call", Count, NEITHER, "takeovers started because the call costs less from the peer (least-cost routing)", Run(|r| count_takeovers(r, |t| t.cause == "lower cost"))).about(Subject::Takeovers),
    row("takeovers.lan", "takeovers over the LAN", Count, NEITHER, "takeovers over the LAN, for any reason", Run(|r| count_takeovers(r, |t| t.way == "lan"))).about(Subject::Takeovers),
    row("takeovers.pstn", "takeovers over the PSTN", Count, NEITHER, "takeovers over the PSTN, for any reason", Run(|r| count_takeovers(r, |t| t.way == "pstn"))).about(Subject::Takeovers),
    row("asked.share", "faxes for which peers were asked", Fraction, NEITHER, "fraction of offered faxes for which a server asked its peers to take over", Run(|r| unless(r.unobserved.requests, ratio(r.asked as f64, r.jobs().offered)))).per(Run(|r| count(r.jobs().offered))),
    row("asked.mean", "peers asked per offered fax", Count, NEITHER, "mean number of requests to peers per offered fax; each peer that is asked counts once per request", Run(|r| unless(r.unobserved.requests, ratio(r.questions as f64, r.jobs().offered)))).per(Run(|r| count(r.jobs().offered))).counts("requests").statistic(Mean),
    row("servers_up.mean", "mean number of servers up", Count, HIGHER, "number of servers that are up, averaged over time", Run(|r| Some(r.servers_up_mean))).meaningful_without_jobs().counts("servers").statistic(Mean),
    row("servers_up.none", "time with no server up", Fraction, NEITHER, "fraction of the time in which no server is up; `availability` also covers trunks, LANs and other components", Run(|r| Some(r.servers_up.none))).meaningful_without_jobs(),
    row("servers_up.one", "time with one server up", Fraction, NEITHER, "fraction of the time in which exactly one server is up", Run(|r| Some(r.servers_up.one))).meaningful_without_jobs(),
    row("servers_up.all", "time with all servers up", Fraction, NEITHER, "fraction of the time in which all servers are up", Run(|r| Some(r.servers_up.all))).meaningful_without_jobs(),
    row("time_to_outage", "time until all servers are down", Time(""), HIGHER, "time from the end of the warm-up until all servers are down for the first time; its mean over runs estimates the mean time to failure (MTTF) of the whole service", Run(|r| r.first_outage)).meaningful_without_jobs(),
    row("under_repair.mean", "mean number of parts under repair", Count, NEITHER, "number of components under repair, averaged over time; excludes those waiting for a repair crew", Run(|r| Some(r.under_repair_mean))).meaningful_without_jobs().counts("servers").statistic(Mean),
    row("down_time.mean", "mean server downtime", Time(""), LOWER, "mean downtime of a server (MTTR): time from when it stops until it is up again", Run(|r| time_statistic(r.down_time, |t| t.mean))).meaningful_without_jobs().statistic(Mean),
    row("down_time.max", "maximum server downtime", Time(""), LOWER, "longest downtime of a server: time from when it stops until it is up again", Run(|r| time_statistic(r.down_time, |t| t.max))).meaningful_without_jobs().extremum().statistic(Max),
    row("detection_time.mean", "mean failure detection time", Time(""), LOWER, "mean failure detection time, the first step of a failover: from when a server stops until a peer misses its heartbeats", Run(|r| time_statistic(r.detection_time, |t| t.mean))).meaningful_without_jobs().statistic(Mean),
    row("detection_time.sd", "standard deviation of failure detection time", Time(""), NEITHER, "standard deviation of failure detection time", Run(|r| time_statistic(r.detection_time, |t| t.sd))).meaningful_without_jobs(),
    row("detection_time.min", "minimum failure detection time", Time(""), NEITHER, "minimum failure detection time", Run(|r| time_statistic(r.detection_time, |t| t.min))).meaningful_without_jobs().extremum(),
    row("detection_time.max", "maximum failure detection time", Time(""), LOWER, "maximum failure detection time", Run(|r| time_statistic(r.detection_time, |t| t.max))).meaningful_without_jobs().extremum().statistic(Max),
    row("jain.carried", "evenness of carried traffic", Index, HIGHER, "load balancing: Jain's fairness index of the traffic carried by the servers, including any standby; 1 is perfectly even", Run(|r| fairness(r, jain, |s| s.lines_busy_mean))).about(Subject::Fairness),
    row("jain.pages", "evenness of pages", Index, HIGHER, "load balancing: Jain's fairness index of the pages sent and received by the servers; 1 is perfectly even", Run(|r| fairness(r, jain, |s| s.pages as f64))).about(Subject::Fairness),
    row("jain.disk", "evenness of disk use", Index, HIGHER, "load balancing: Jain's fairness index of the mean bytes stored by the servers; 1 is perfectly even", Run(|r| fairness(r, jain, |s| s.disk_mean))).about(Subject::Fairness),
    row("cv.carried", "coefficient of variation of carried traffic", Index, LOWER, "load balancing: coefficient of variation of the traffic carried by the servers; 0 is perfectly even", Run(|r| fairness(r, coefficient_of_variation, |s| s.lines_busy_mean))),
    row("max_to_mean.carried", "ratio of highest to mean carried traffic", Index, LOWER, "load balancing: traffic carried by the busiest server as a multiple of the mean; 1 is perfectly even", Run(|r| fairness(r, largest_to_mean, |s| s.lines_busy_mean))),
    row("messages.lan", "messages over the LANs", Count, NEITHER, "messages sent over the LANs", Run(|r| count(r.messages_lan))).counts("messages"),
    row("messages.pstn", "messages over the PSTN", Count, NEITHER, "messages sent over the PSTN", Run(|r| count(r.messages_pstn))).counts("messages"),
    row("heartbeats", "heartbeats sent", Count, NEITHER, "heartbeats sent over the LANs or the PSTN; they are not counted as messages", Run(|r| unless(r.unobserved.heartbeats, count(r.heartbeats)))).counts("messages"),
    row("mirrored", "second copies", Count, NEITHER, "second copies (replicas) received by a mirror", Run(|r| count(r.mirrored))),
    row("in_doubt", "times a fax was in doubt", Count, LOWER, "times a fax was in doubt: no server could tell whether the remote fax machine had received it", Run(|r| count(r.in_doubt))).about(Subject::InDoubt),
    row("accepted_with_one_copy", "faxes accepted with one copy", Count, LOWER, "faxes that a server accepted without a second copy because no peer stored one in time (`accept-one-copy`)", Run(|r| count(r.with_one_copy))),
    row("referred", "clients referred to a peer", Count, NEITHER, "times a server without disk space for a client's fax referred the client to a peer", Run(|r| count(r.referred))),
    row("given_up", "faxes with an unknown outcome", Count, LOWER, "faxes whose client was told that the outcome is unknown", Run(|r| count(r.given_up))).about(Subject::GivenUp),
    row("adopted", "faxes taken over permanently", Count, NEITHER, "failover: faxes that a server took over permanently from a dead or drained one", Run(|r| count(r.adopted))).about(Subject::Adopted),
    row("events", "simulation events", Count, NEITHER, "simulation events processed, including the warm-up and excluding heartbeats", Run(|r| count(r.events))).counts("events"),
    row("damaged", "damaged faxes", Count, LOWER, "faxes that got through with errors in a page, because packets were lost in a call without error correction; they count as delivered", Run(|r| count(r.damaged))),
    row("undelivered", "undelivered faxes", Count, LOWER, "faxes that were rejected, failed or were lost: the sum of these three metrics", Run(|r| undelivered(r.jobs()))).about(Subject::Undelivered),
    row("outgoing.undelivered", "undelivered outgoing faxes", Count, LOWER, "outgoing faxes that were rejected, failed or were lost", Run(|r| undelivered(r.outgoing))).about(Subject::Undelivered).of(Outgoing),
    row("incoming.undelivered", "undelivered incoming faxes", Count, LOWER, "incoming faxes that were rejected, failed or were lost", Run(|r| undelivered(r.incoming))).about(Subject::Undelivered).of(Incoming),
    row("internal.undelivered", "undelivered internal faxes", Count, LOWER, "internal faxes that were rejected, failed or were lost", Run(|r| undelivered(r.internal))).about(Subject::Undelivered).of(Internal),
    row("untriggered_faults", "untriggered faults", Count, NEITHER, "scheduled faults whose trigger the run never reached: an output in `before-output`, or the end of a call for a `.hook`", Run(|r| count(r.untriggered_faults))).meaningful_without_jobs().counts("faults"),
    row("faxes_in_doubt", "faxes in doubt", Count, LOWER, "outgoing faxes whose call a failure dropped, or whose last confirmation was lost; the simulator counts them alike under every policy", Run(|r| count(r.faxes_in_doubt))).about(Subject::InDoubt),
    row("load_balance", "load balance", Index, HIGHER, "load balancing: Jain's fairness index of the servers' line utilisation, including any standby; 1 is perfectly even, whatever their sizes", Run(|r| fairness(r, jain, |s| s.lines_busy_mean / f64::from(s.lines)))).about(Subject::Fairness),

    row("not_submitted", "faxes not submitted", Count, LOWER, "faxes that clients would have submitted if they had not been down; they are not offered", Run(|r| count(r.not_submitted))).meaningful_without_jobs(),
    row("delivered.share", "share of faxes delivered", Fraction, HIGHER, "fraction of offered faxes that were delivered; a fax that is not due when the run reaches its length is left out", Run(|r| ratio(r.jobs().delivered as f64, expected_faxes(r)))).per(Run(|r| count(expected_faxes(r)))).about(Subject::DeliveredShare),
    row("within(SPAN)", "faxes delivered within SPAN", Fraction, HIGHER, "service level: fraction of offered faxes delivered within this time, counted from when a fax may be sent (send-at, hours); rejected, failed, lost and overdue faxes count as misses; a fax for a client counts as delivered once it is completely on a server's disk, unless it is lost before it is read", Within(|w| on_time_fraction(w.outgoing + w.incoming + w.internal))).per(Within(|w| count((w.outgoing + w.incoming + w.internal).offered))).about(Subject::Within),
    row("outgoing.within(SPAN)", "outgoing faxes delivered within SPAN", Fraction, HIGHER, "within(SPAN) for outgoing faxes", Within(|w| on_time_fraction(w.outgoing))).per(Within(|w| count(w.outgoing.offered))).about(Subject::Within).of(Outgoing),
    row("incoming.within(SPAN)", "incoming faxes delivered within SPAN", Fraction, HIGHER, "within(SPAN) for incoming faxes", Within(|w| on_time_fraction(w.incoming))).per(Within(|w| count(w.incoming.offered))).about(Subject::Within).of(Incoming),
    row("internal.within(SPAN)", "internal faxes delivered within SPAN", Fraction, HIGHER, "within(SPAN) for internal faxes", Within(|w| on_time_fraction(w.internal))).per(Within(|w| count(w.internal.offered))).about(Subject::Within).of(Internal),

    row("SERVER.sent", "faxes sent by SERVER", Count, NEITHER, "outgoing faxes that the server sent to remote fax machines", Server(|s| count(s.sent))),
    row("SERVER.sent_for_peers", "faxes sent by SERVER for its peers", Count, NEITHER, "those of SERVER.sent whose client has another first server, however they came to this one", Server(|s| count(s.sent_for_peers))),
    row("SERVER.received", "faxes received by SERVER", Count, NEITHER, "incoming faxes that the server received from remote fax machines", Server(|s| count(s.received))),
    row("SERVER.pages", "pages handled by SERVER", Count, NEITHER, "pages that the server sent and received", Server(|s| count(s.pages))).counts("pages"),
    row("SERVER.not_answered", "calls that SERVER did not answer", Count, LOWER, "incoming calls that the server did not answer", Server(|s| count(s.not_answered))).counts("calls"),
    row("SERVER.asked", "requests by SERVER to its peers", Count, NEITHER, "rounds in which the server asked its peers to take over a fax", Server(|s| unless(s.unobserved.requests, count(s.asked)))).counts("requests"),
    row("SERVER.unhelped", "requests by SERVER with no peer available", Count, LOWER, "rounds in which the server asked its peers and none was available", Server(|s| unless(s.unobserved.unhelped, count(s.unhelped)))).counts("requests"),
    row("SERVER.handed_over", "handovers from SERVER", Count, NEITHER, "handovers that the server started to a peer", Server(|s| unless(s.unobserved.takeovers, count(s.handed_over)))),
    row("SERVER.helped", "handovers to SERVER", Count, NEITHER, "handovers that a peer started to the server", Server(|s| unless(s.unobserved.takeovers, count(s.helped)))),
    row("SERVER.lines", "lines of SERVER", Count, NEITHER, "the server's lines", Server(|s| count(s.lines.into()))).counts("lines"),
    row("SERVER.lines_busy.mean", "carried traffic of SERVER", Erlang, NEITHER, "carried traffic in erlangs: the server's busy lines, averaged over time", Server(|s| Some(s.lines_busy_mean))).statistic(Mean),
    row("SERVER.lines_busy.max", "peak busy lines of SERVER", Count, NEITHER, "peak number of the server's lines that were busy at once", Server(|s| count(u64::from(s.lines_busy_max)))).extremum().counts("lines").statistic(Max),
    row("SERVER.lines_busy.variance", "variance of the busy lines of SERVER", Count, NEITHER, "variance over time of the server's busy lines; divided by the mean, it is the peakedness of the traffic", Server(|s| Some(s.lines_busy_variance))).counts("lines"),
    row("SERVER.lines_busy.none", "time with all lines of SERVER idle", Fraction, NEITHER, "fraction of the time in which none of the server's lines is busy", Server(|s| (s.lines > 0).then_some(s.lines_none_busy))),
    row("SERVER.lines_busy.all", "time congestion of SERVER", Fraction, NEITHER, "time congestion: fraction of the time in which all the server's lines are busy or have failed", Server(|s| (s.lines > 0).then_some(s.lines_all_busy))),
    row("SERVER.carried_share", "share of traffic carried by SERVER", Fraction, NEITHER, "the server's fraction of the traffic carried by all servers", Server(|s| s.carried_share)),
    row("SERVER.waiting.mean", "mean backlog for SERVER", Count, LOWER, "backlog: faxes waiting for one of the server's lines, averaged over time; no value under a policy with one queue for all servers", Server(|s| s.waiting_mean)).statistic(Mean),
    row("SERVER.lines_busy.share", "line utilisation of SERVER", Fraction, NEITHER, "line utilisation: the server's busy lines as a fraction of its lines, averaged over time", Server(|s| (s.lines > 0).then(|| s.lines_busy_mean / f64::from(s.lines)))),
    row("SERVER.disk.size", "disk size of SERVER", Bytes, NEITHER, "the size of the server's disk", Server(|s| count(s.disk.get()))),
    row("SERVER.disk.mean", "mean disk use of SERVER", Bytes, NEITHER, "bytes on the server's disk, averaged over time", Server(|s| Some(s.disk_mean))).statistic(Mean),
    row("SERVER.disk.max", "peak disk use of SERVER", Bytes, NEITHER, "peak number of bytes on the server's disk", Server(|s| count(s.disk_max.get()))).extremum().statistic(Max),
    row("SERVER.disk.share", "disk utilisation of SERVER", Fraction, NEITHER, "disk utilisation: bytes stored as a fraction of the disk's size, averaged over time", Server(|s| Some(s.disk_mean / s.disk.get() as f64))),
    row("SERVER.running", "availability of SERVER", Fraction, HIGHER, "availability (uptime): fraction of the time in which the server is up; with random failures it tends to MTBF / (MTBF + MTTR)", Server(|s| Some(s.running))).meaningful_without_jobs(),
    row("SERVER.disk.short", "time with SERVER short of disk space", Fraction, LOWER, "fraction of the time in which faxes left no more than low-water free on the server's disk", Server(|s| Some(s.disk_short))),
    row("SERVER.disk.time_to_short", "time until SERVER is short of disk space", Time(""), NEITHER, "time from the end of the warm-up until faxes first left no more than low-water free on the server's disk", Server(|s| s.disk_first_short)),
    row("SERVER.imaging_busy", "rendering utilisation of SERVER", Fraction, NEITHER, "rendering utilisation: fraction of the time in which the server is rendering", Server(|s| Some(s.imaging_busy))),
    row("SERVER.calls.made", "call attempts for SERVER", Count, NEITHER, "the server's outgoing calls, plus incoming calls to the numbers that it answers, alone or with other servers", Server(|s| count(s.calls.all.made))).counts("calls").about(Subject::CallsMade),
    row("SERVER.calls.busy", "blocking probability for SERVER", Fraction, LOWER, "blocking probability of the calls in SERVER.calls.made", Server(|s| blocking_probability(s.calls.all))).per(Server(|s| count(s.calls.all.made))).about(Subject::BusySignals),
    row("SERVER.calls.busy_or_unanswered", "busy or unanswered calls for SERVER", Fraction, LOWER, "SERVER.calls.busy, plus the incoming calls that do not get through for another reason, as when a server is down", Server(|s| busy_or_unanswered(s.calls.all))).per(Server(|s| count(s.calls.all.made))).about(Subject::BusySignals),
    row("SERVER.calls.busy.busiest_hour", "blocking probability for SERVER in the busy hour", Fraction, LOWER, "blocking probability of the calls in SERVER.calls.made in the busy hour", Server(|s| blocking_probability(s.calls.busiest_hour))).per(Server(|s| count(s.calls.busiest_hour.made))).about(Subject::BusySignals).in_busy_hour(),
    row("SERVER.calls.busy_or_unanswered.busiest_hour", "busy or unanswered calls for SERVER in the busy hour", Fraction, LOWER, "SERVER.calls.busy.busiest_hour, plus the incoming calls that do not get through for another reason, as when a server is down", Server(|s| busy_or_unanswered(s.calls.busiest_hour))).per(Server(|s| count(s.calls.busiest_hour.made))).about(Subject::BusySignals).in_busy_hour(),
    row("SERVER.calls.incoming.made", "incoming call attempts for SERVER", Count, NEITHER, "incoming calls to the numbers that the server answers, alone or with other servers", Server(|s| count(s.incoming_calls.all.made))).counts("calls").about(Subject::CallsMade).of(Incoming),
    row("SERVER.calls.incoming.busy", "blocking probability of incoming calls for SERVER", Fraction, LOWER, "blocking probability of incoming calls to the numbers that the server answers", Server(|s| blocking_probability(s.incoming_calls.all))).per(Server(|s| count(s.incoming_calls.all.made))).about(Subject::BusySignals).of(Incoming),
    row("SERVER.calls.incoming.busy_or_unanswered", "busy or unanswered incoming calls for SERVER", Fraction, LOWER, "SERVER.calls.incoming.busy, plus the incoming calls that do not get through for another reason, as when a server is down", Server(|s| busy_or_unanswered(s.incoming_calls.all))).per(Server(|s| count(s.incoming_calls.all.made))).about(Subject::BusySignals).of(Incoming),
    row("SERVER.calls.incoming.busy.busiest_hour", "blocking probability of incoming calls for SERVER in the busy hour", Fraction, LOWER, "blocking probability of incoming calls to the numbers that the server answers, in the busy hour", Server(|s| blocking_probability(s.incoming_calls.busiest_hour))).per(Server(|s| count(s.incoming_calls.busiest_hour.made))).about(Subject::BusySignals).of(Incoming).in_busy_hour(),
    row("SERVER.calls.incoming.busy_or_unanswered.busiest_hour", "busy or unanswered incoming calls for SERVER in the busy hour", Fraction, LOWER, "SERVER.calls.incoming.busy.busiest_hour, plus the incoming calls that do not get through for another reason, as when a server is down", Server(|s| busy_or_unanswered(s.incoming_calls.busiest_hour))).per(Server(|s| count(s.incoming_calls.busiest_hour.made))).about(Subject::BusySignals).of(Incoming).in_busy_hour(),
    row("SERVER.calls.engaged", "far-end busy calls for SERVER", Fraction, LOWER, "far-end busy: fraction of SERVER.calls.made that found the remote fax machine busy with another call", Server(|s| ratio(s.calls.all.engaged as f64, s.calls.all.made))).per(Server(|s| count(s.calls.all.made))).about(Subject::FarEndBusy),

    row("LAN.utilisation", "utilisation of the link LAN", Fraction, NEITHER, "payload of the fax system as a fraction of the LAN's bandwidth", Lan(|l| Some(l.utilisation))),
    row("LAN.load", "total utilisation of LAN", Fraction, NEITHER, "utilisation of the LAN including the traffic of other stations", Lan(|l| Some(l.load))),
    row("LAN.congested", "time with LAN congested", Fraction, LOWER, "fraction of the time in which the LAN's interfaces found it congested or down", Lan(|l| Some(l.congested))),

    row("BRIDGE.utilisation", "utilisation of the link BRIDGE", Fraction, NEITHER, "forwarded payload as a fraction of the bridge's bandwidth", Bridge(|b| Some(b.utilisation))),

    row("TRUNK.channels_busy.mean", "carried traffic of TRUNK", Erlang, NEITHER, "carried traffic in erlangs: the trunk's busy channels, averaged over time", Trunk(|t| Some(t.busy_mean))).statistic(Mean),
    row("TRUNK.channels_busy.max", "peak busy channels of TRUNK", Count, NEITHER, "peak number of the trunk's channels that were busy at once", Trunk(|t| count(t.busy_max.into()))).extremum().counts("channels").statistic(Max),
    row("TRUNK.channels_busy.share", "trunk utilisation of TRUNK", Fraction, NEITHER, "trunk utilisation: busy channels as a fraction of all channels, averaged over time", Trunk(|t| Some(t.busy_mean / f64::from(t.channels)))),
    row("TRUNK.channels_busy.all", "time congestion of TRUNK", Fraction, NEITHER, "time congestion: fraction of the time in which all the trunk's channels are busy", Trunk(|t| Some(t.all_busy))),
    row("TRUNK.not_carried", "calls without a free channel on TRUNK", Count, LOWER, "calls that found a free line but no free channel: callers got a busy signal, and outgoing faxes waited", Trunk(|t| count(t.blocked))).counts("calls"),
    row("TRUNK.calls.made", "call attempts for TRUNK", Count, NEITHER, "incoming and outgoing calls of the servers on the trunk", Trunk(|t| count(t.calls.all.made))).counts("calls").about(Subject::CallsMade),
    row("TRUNK.calls.busy", "blocking probability for TRUNK", Fraction, LOWER, "blocking probability (grade of service) of the trunk: fraction of TRUNK.calls.made that found a free line but no free channel", Trunk(|t| blocking_probability(t.calls.all))).per(Trunk(|t| count(t.calls.all.made))).about(Subject::BusySignals),
    row("TRUNK.calls.busy_or_unanswered", "busy or unanswered calls for TRUNK", Fraction, LOWER, "TRUNK.calls.busy, plus the incoming calls that do not get through for another reason, as when a server is down", Trunk(|t| busy_or_unanswered(t.calls.all))).per(Trunk(|t| count(t.calls.all.made))).about(Subject::BusySignals),
    row("TRUNK.calls.busy.busiest_hour", "blocking probability for TRUNK in the busy hour", Fraction, LOWER, "blocking probability of the trunk in its own busy hour, as defined for calls.busy.busiest_hour", Trunk(|t| blocking_probability(t.calls.busiest_hour))).per(Trunk(|t| count(t.calls.busiest_hour.made))).about(Subject::BusySignals).in_busy_hour(),
    row("TRUNK.calls.busy_or_unanswered.busiest_hour", "busy or unanswered calls for TRUNK in the busy hour", Fraction, LOWER, "TRUNK.calls.busy.busiest_hour, plus the incoming calls that do not get through for another reason, as when a server is down", Trunk(|t| busy_or_unanswered(t.calls.busiest_hour))).per(Trunk(|t| count(t.calls.busiest_hour.made))).about(Subject::BusySignals).in_busy_hour(),
    row("TRUNK.calls.incoming.made", "incoming call attempts for TRUNK", Count, NEITHER, "incoming calls to the servers on the trunk", Trunk(|t| count(t.incoming_calls.all.made))).counts("calls").about(Subject::CallsMade).of(Incoming),
    row("TRUNK.calls.incoming.busy", "blocking probability of incoming calls for TRUNK", Fraction, LOWER, "blocking probability of the trunk for incoming calls", Trunk(|t| blocking_probability(t.incoming_calls.all))).per(Trunk(|t| count(t.incoming_calls.all.made))).about(Subject::BusySignals).of(Incoming),
    row("TRUNK.calls.incoming.busy_or_unanswered", "busy or unanswered incoming calls for TRUNK", Fraction, LOWER, "TRUNK.calls.incoming.busy, plus the incoming calls that do not get through for another reason, as when a server is down", Trunk(|t| busy_or_unanswered(t.incoming_calls.all))).per(Trunk(|t| count(t.incoming_calls.all.made))).about(Subject::BusySignals).of(Incoming),
    row("TRUNK.calls.incoming.busy.busiest_hour", "blocking probability of incoming calls for TRUNK in the busy hour", Fraction, LOWER, "blocking probability of the trunk for incoming calls in its busy hour", Trunk(|t| blocking_probability(t.incoming_calls.busiest_hour))).per(Trunk(|t| count(t.incoming_calls.busiest_hour.made))).about(Subject::BusySignals).of(Incoming).in_busy_hour(),
    row("TRUNK.calls.incoming.busy_or_unanswered.busiest_hour", "busy or unanswered incoming calls for TRUNK in the busy hour", Fraction, LOWER, "TRUNK.calls.incoming.busy.busiest_hour, plus the incoming calls that do not get through for another reason, as when a server is down", Trunk(|t| busy_or_unanswered(t.incoming_calls.busiest_hour))).per(Trunk(|t| count(t.incoming_calls.busiest_hour.made))).about(Subject::BusySignals).of(Incoming).in_busy_hour(),
    row("TRUNK.calls.engaged", "far-end busy calls for TRUNK", Fraction, LOWER, "far-end busy: fraction of TRUNK.calls.made that found the remote fax machine busy with another call", Trunk(|t| ratio(t.calls.all.engaged as f64, t.calls.all.made))).per(Trunk(|t| count(t.calls.all.made))).about(Subject::FarEndBusy),
    row("TRUNK.calls.dropped", "dropped calls for TRUNK", Count, LOWER, "calls in either direction that the trunk dropped, through its errors, its packet loss or `max-call-time`", Trunk(|t| count(t.dropped))).counts("calls").about(Subject::TrunkCalls),
    row("TRUNK.calls.carried", "carried calls for TRUNK", Count, NEITHER, "calls with remote fax machines that had a channel of this trunk, whatever their result; a call counts when it ends", Trunk(|t| count(t.carried))).counts("calls").about(Subject::TrunkCalls),

    row("TRAFFIC.offered", "offered faxes for TRAFFIC", Count, NEITHER, "faxes offered by the traffic source", Traffic(|t| count(t.offered))).about(Subject::Offered),
    row("TRAFFIC.delivered", "delivered faxes for TRAFFIC", Count, HIGHER, "faxes of the traffic source that were delivered", Traffic(|t| count(t.delivered))).about(Subject::Delivered),
    row("TRAFFIC.blocked", "blocked faxes for TRAFFIC", Fraction, LOWER, "fraction of the source's faxes that were rejected, or failed because no line was free and the queue was full", Traffic(|t| ratio(t.blocked as f64, t.offered))).per(Traffic(|t| count(t.offered))).about(Subject::Blocked),
    row("TRAFFIC.calls.made", "call attempts for TRAFFIC", Count, NEITHER, "call attempts for the source's faxes", Traffic(|t| count(t.calls.all.made))).counts("calls").about(Subject::CallsMade),
    row("TRAFFIC.calls.busy", "blocking probability for TRAFFIC", Fraction, LOWER, "blocking probability of the calls for the source's faxes: the fraction that got a busy signal", Traffic(|t| blocking_probability(t.calls.all))).per(Traffic(|t| count(t.calls.all.made))).about(Subject::BusySignals),
    row("TRAFFIC.calls.busy_or_unanswered", "busy or unanswered calls for TRAFFIC", Fraction, LOWER, "TRAFFIC.calls.busy, plus the incoming calls that do not get through for another reason, as when a server is down", Traffic(|t| busy_or_unanswered(t.calls.all))).per(Traffic(|t| count(t.calls.all.made))).about(Subject::BusySignals),
    row("TRAFFIC.calls.busy.busiest_hour", "blocking probability for TRAFFIC in the busy hour", Fraction, LOWER, "blocking probability of the calls for the source's faxes in the busy hour", Traffic(|t| blocking_probability(t.calls.busiest_hour))).per(Traffic(|t| count(t.calls.busiest_hour.made))).about(Subject::BusySignals).in_busy_hour(),
    row("TRAFFIC.calls.busy_or_unanswered.busiest_hour", "busy or unanswered calls for TRAFFIC in the busy hour", Fraction, LOWER, "TRAFFIC.calls.busy.busiest_hour, plus the incoming calls that do not get through for another reason, as when a server is down", Traffic(|t| busy_or_unanswered(t.calls.busiest_hour))).per(Traffic(|t| count(t.calls.busiest_hour.made))).about(Subject::BusySignals).in_busy_hour(),
    row("TRAFFIC.calls.engaged", "far-end busy calls for TRAFFIC", Fraction, LOWER, "far-end busy: fraction of TRAFFIC.calls.made that found the remote fax machine busy with another call", Traffic(|t| ratio(t.calls.all.engaged as f64, t.calls.all.made))).per(Traffic(|t| count(t.calls.all.made))).about(Subject::FarEndBusy),
    row("TRAFFIC.takeovers.share", "takeovers per offered fax for TRAFFIC", Fraction, NEITHER, "takeovers of the source's faxes that were started, as a fraction of its offered faxes", Traffic(|t| ratio(t.takeovers as f64, t.offered))).per(Traffic(|t| count(t.offered))).about(Subject::Takeovers),
    row("TRAFFIC.wait.mean", "mean waiting time for TRAFFIC", Time(PARTIAL), LOWER, "wait.mean for the source's faxes", Traffic(|t| ratio(t.wait_total, t.dialled))).per(Traffic(|t| count(t.dialled))).about(Subject::Wait).of(Outgoing).statistic(Mean),
    row("TRAFFIC.wait.share", "faxes that wait for TRAFFIC", Fraction, LOWER, "fraction of the source's faxes that had to wait for their first call attempt, whether or not it was made", Traffic(|t| ratio(t.waited as f64, t.offered))).per(Traffic(|t| count(t.offered))).about(Subject::Wait).of(Outgoing),

    row("availability", "service availability", Fraction, HIGHER, "service availability (uptime): fraction of the time in which some faxes can get through in every direction that has traffic", Service(|s| s.availability(s.if_used(s.any_downtime)))).meaningful_without_jobs().about(Subject::Availability),
    row("outgoing.availability", "outgoing service availability", Fraction, HIGHER, "service availability of outgoing faxes: fraction of the time in which some client can send", Service(|s| s.availability(s.downtime_of(Outgoing)))).meaningful_without_jobs().about(Subject::Availability).of(Outgoing),
    row("incoming.availability", "incoming service availability", Fraction, HIGHER, "service availability of incoming faxes: fraction of the time in which some number answers and its faxes can be stored", Service(|s| s.availability(s.downtime_of(Incoming)))).meaningful_without_jobs().about(Subject::Availability).of(Incoming),
    row("availability.weighted", "traffic-weighted availability", Fraction, HIGHER, "service availability including partial outages: the fraction of all traffic that can get through, averaged over time", Service(|s| s.availability(s.if_used(s.weighted_downtime)))).meaningful_without_jobs().about(Subject::Availability),
    row("downtime", "service downtime", Time(""), LOWER, "service downtime (unavailability): total time in which no fax can get through in some direction that has traffic", Service(|s| s.if_used(s.any_downtime))).meaningful_without_jobs().about(Subject::Availability),
    row("outgoing.downtime", "outgoing service downtime", Time(""), LOWER, "service downtime (unavailability) of outgoing faxes", Service(|s| s.downtime_of(Outgoing))).meaningful_without_jobs().about(Subject::Availability).of(Outgoing),
    row("incoming.downtime", "incoming service downtime", Time(""), LOWER, "service downtime (unavailability) of incoming faxes", Service(|s| s.downtime_of(Incoming))).meaningful_without_jobs().about(Subject::Availability).of(Incoming),
    row("downtime.max", "longest service outage", Time(""), LOWER, "longest service outage: time until service resumes, for comparison with a recovery time objective (RTO); down_time.max is that of a server", Service(|s| s.if_used(s.longest_outage))).meaningful_without_jobs().extremum().about(Subject::Availability).statistic(Max),
    row("backlog.max", "peak backlog", Count, LOWER, "peak backlog (queue length): the most faxes that waited at once for a line, a server or another component, at clients, servers or callers", Service(|s| s.if_measured(s.peak_backlog as f64))).meaningful_without_jobs().extremum().statistic(Max),
    row("recovery_time", "time to clear the backlog", Time(""), LOWER, "longest time from a repair until the backlog of its outage is gone: until the queue is back to normal, and the faxes that the outage delayed have ended; 0 if the scenario has no fault, and no value if none happens, nothing is repaired or the backlog is never gone", Service(ServiceRecord::recovery_time)).meaningful_without_jobs().extremum(),
    row("recovery_time.never", "runs whose backlog is never gone", Fraction, LOWER, "1 if faxes wait for a part without a repair, and otherwise 0; such a run misses every upper limit on recovery_time", Service(|s| s.flag(s.outages.backlog_gone_after == OutageTime::Never))).meaningful_without_jobs(),
    row("recovery_time.lower_bound", "runs that end before the queue is back to normal", Fraction, NEITHER, "1 if recovery_time is only a lower bound, because the run reached its length first, and otherwise 0", Service(|s| s.flag(s.outages.backlog_gone_after.is_lower_bound()))).meaningful_without_jobs(),
    row("outage.count", "outages", Count, NEITHER, "occurrences of faults and drains; of several, the other `outage` metrics are the longest times and the sums of the faxes; the counts are 0 if no fault happens, and have no value if the scenario has none", Service(|s| s.outage_count(s.outages.outages))).meaningful_without_jobs().counts("faults"),
    row("outage.noticed_after", "time until an outage is noticed", Time(""), LOWER, "longest time from a failure until a peer, the shared queue or a load balancer declares a part dead; no value if none does", Service(|s| s.outages.noticed_after.map(Span::as_secs_f64))).meaningful_without_jobs().extremum(),
    row("outage.service_back_after", "time until service is back", Time(""), LOWER, "longest time from a failure until new faxes get through as before, in every direction; no value without an outage, or if service is never back", Service(|s| s.outages.service_back_after.seconds())).meaningful_without_jobs().extremum(),
    row("outage.service_back_after.never", "runs whose service is never back", Fraction, LOWER, "1 if service needs a part without a repair, and otherwise 0; such a run misses every upper limit on outage.service_back_after", Service(|s| s.flag(s.outages.service_back_after == OutageTime::Never))).meaningful_without_jobs(),
    row("outage.sent_by_peers", "faxes that peers sent in an outage", Count, NEITHER, "outgoing faxes of a failed part's clients that other servers sent", Service(|s| s.outage_count(s.outages.sent_by_peers))).meaningful_without_jobs(),
    row("outage.delayed", "faxes delayed in an outage", Count, LOWER, "delivered faxes that are blamed on an outage, because it was their main delay or cost them over 10 s", Service(|s| s.outage_count(s.outages.delayed))).meaningful_without_jobs(),
    row("outage.late", "late faxes in an outage", Count, LOWER, "late faxes that are blamed on an outage, and would have been on time without the delay that it caused", Service(|s| s.outage_count(s.outages.late))).meaningful_without_jobs(),
    row("outage.undelivered", "undelivered faxes in an outage", Count, LOWER, "faxes that are blamed on an outage, and were rejected, failed or were lost; a crowded site would have lost some of these callers anyway", Service(|s| s.outage_count(s.outages.undelivered))).meaningful_without_jobs(),
    row("outage.duplicated", "duplicates in an outage", Count, LOWER, "deliveries beyond the first that follow a failure", Service(|s| s.outage_count(s.outages.duplicated))).meaningful_without_jobs(),
    row("outage.held", "faxes held at a failure", Count, NEITHER, "faxes of an outage that were offered before its failure", Service(|s| s.outage_count(s.outages.held.faxes))).meaningful_without_jobs(),
    row("outage.in_call", "faxes whose call a failure dropped", Count, NEITHER, "those of outage.held whose call dropped with the failure", Service(|s| s.outage_count(s.outages.in_call))).meaningful_without_jobs(),
    row("outage.waited_for_repair", "held faxes that waited for the repair", Count, LOWER, "those of outage.held that were due, and still unfinished or unreadable at the repair", Service(|s| s.outage_count(s.outages.waited_for_repair))).meaningful_without_jobs(),
    row("outage.held_undelivered", "undelivered held faxes", Count, LOWER, "those of outage.held that were rejected, failed or were lost", Service(|s| s.outage_count(s.outages.held.undelivered))).meaningful_without_jobs(),
    row("outage.during", "faxes offered during an outage", Count, NEITHER, "faxes of an outage that were offered since its failure: those of the part's clients until the repair, and all others that are blamed on it", Service(|s| s.outage_count(s.outages.during.faxes))).meaningful_without_jobs(),
    row("outage.during_undelivered", "undelivered faxes of those offered during an outage", Count, LOWER, "those of outage.during that were rejected, failed or were lost", Service(|s| s.outage_count(s.outages.during.undelivered))).meaningful_without_jobs(),
    row("TRAFFIC.rejected", "rejected faxes for TRAFFIC", Count, LOWER, "faxes of the traffic source that were rejected", Faxes(|f| count(f.jobs.rejected))).about(Subject::Rejected),
    row("TRAFFIC.failed", "failed faxes for TRAFFIC", Count, LOWER, "faxes of the traffic source that failed after they were accepted", Faxes(|f| count(f.jobs.failed))).about(Subject::Failed),
    row("TRAFFIC.lost", "lost faxes for TRAFFIC", Count, LOWER, "faxes of the traffic source that were lost", Faxes(|f| count(f.jobs.lost))).about(Subject::Lost),
    row("TRAFFIC.in_flight", "unfinished faxes for TRAFFIC", Count, LOWER, "faxes of the traffic source in flight when the run reached its length", Faxes(|f| count(f.jobs.in_flight))).about(Subject::InFlight),
    row("TRAFFIC.undelivered", "undelivered faxes for TRAFFIC", Count, LOWER, "faxes of the traffic source that were rejected, failed or were lost", Faxes(|f| undelivered(f.jobs))).about(Subject::Undelivered),
    row("TRAFFIC.late", "late faxes for TRAFFIC", Count, LOWER, "late for the source's faxes", Faxes(|f| count(f.late))).about(Subject::Late),
    row("TRAFFIC.late_results", "faxes with a late result for TRAFFIC", Count, LOWER, "late_results for the source's faxes", Faxes(|f| count(f.late_results))).about(Subject::LateResults),
    row("TRAFFIC.delivery_time.mean", "mean delivery time for TRAFFIC", Time(PARTIAL), LOWER, "delivery_time.mean for the source's faxes", Faxes(|f| time_statistic(f.delivery_time, |t| t.mean))).per(Faxes(|f| count(f.delivery_time.count))).about(Subject::DeliveryTime).statistic(Mean),
    row("TRAFFIC.delivery_time.p50", "median delivery time for TRAFFIC", Time(PARTIAL), LOWER, "delivery_time.p50 for the source's faxes", Faxes(|f| time_statistic(f.delivery_time, |t| t.p50))).about(Subject::DeliveryTime).statistic(Median),
    row("TRAFFIC.delivery_time.p95", "95th percentile delivery time for TRAFFIC", Time(PARTIAL), LOWER, "delivery_time.p95 for the source's faxes", Faxes(|f| time_statistic(f.delivery_time, |t| t.p95))).about(Subject::DeliveryTime).statistic(P95),
    row("TRAFFIC.delivery_time.p99", "99th percentile delivery time for TRAFFIC", Time(PARTIAL), LOWER, "delivery_time.p99 for the source's faxes", Faxes(|f| time_statistic(f.delivery_time, |t| t.p99))).about(Subject::DeliveryTime).statistic(P99),
    row("TRAFFIC.delivery_time.max", "maximum delivery time for TRAFFIC", Time(PARTIAL), LOWER, "delivery_time.max for the source's faxes", Faxes(|f| time_statistic(f.delivery_time, |t| t.max))).extremum().about(Subject::DeliveryTime).statistic(Max),
    row("TRAFFIC.result_time.mean", "mean result time for TRAFFIC", Time(""), LOWER, "result_time.mean for the source's faxes", Faxes(|f| time_statistic(f.result_time, |t| t.mean))).per(Faxes(|f| count(f.result_time.count))).about(Subject::ResultTime).statistic(Mean),
    row("TRAFFIC.result_time.p50", "median result time for TRAFFIC", Time(""), LOWER, "result_time.p50 for the source's faxes", Faxes(|f| time_statistic(f.result_time, |t| t.p50))).about(Subject::ResultTime).statistic(Median),
    row("TRAFFIC.result_time.p95", "95th percentile result time for TRAFFIC", Time(""), LOWER, "result_time.p95 for the source's faxes", Faxes(|f| time_statistic(f.result_time, |t| t.p95))).about(Subject::ResultTime).statistic(P95),
    row("TRAFFIC.result_time.p99", "99th percentile result time for TRAFFIC", Time(""), LOWER, "result_time.p99 for the source's faxes", Faxes(|f| time_statistic(f.result_time, |t| t.p99))).about(Subject::ResultTime).statistic(P99),
    row("TRAFFIC.result_time.max", "maximum result time for TRAFFIC", Time(""), LOWER, "result_time.max for the source's faxes", Faxes(|f| time_statistic(f.result_time, |t| t.max))).extremum().about(Subject::ResultTime).statistic(Max),
    row("TRAFFIC.spent.calls", "call time per fax for TRAFFIC", Time(""), NEITHER, "outgoing.spent.calls for the source's faxes, in any direction", Faxes(|f| f.causes.mean(Cause::Call))).per(Faxes(|f| count(f.causes.faxes))),
    row("TRAFFIC.spent.lan", "LAN transit time per fax for TRAFFIC", Time(""), LOWER, "outgoing.spent.lan for the source's faxes, in any direction", Faxes(|f| f.causes.mean(Cause::Transfer))).per(Faxes(|f| count(f.causes.faxes))),
    row("TRAFFIC.spent.coding", "rendering time per fax for TRAFFIC", Time(""), LOWER, "outgoing.spent.coding for the source's faxes, in any direction", Faxes(|f| f.causes.mean(Cause::Coding))).per(Faxes(|f| count(f.causes.faxes))),
    row("TRAFFIC.spent.later", "wait for the send window per fax for TRAFFIC", Time(""), LOWER, "outgoing.spent.later for the source's faxes, in any direction", Faxes(|f| f.causes.mean(Cause::Later))).per(Faxes(|f| count(f.causes.faxes))),
    row("TRAFFIC.spent.pauses", "time in retry intervals per fax for TRAFFIC", Time(""), LOWER, "outgoing.spent.pauses for the source's faxes, in any direction", Faxes(|f| f.causes.mean(Cause::Pause))).per(Faxes(|f| count(f.causes.faxes))),
    row("TRAFFIC.spent.number", "wait for the same number per fax for TRAFFIC", Time(""), LOWER, "outgoing.spent.number for the source's faxes, in any direction", Faxes(|f| f.causes.mean(Cause::Number))).per(Faxes(|f| count(f.causes.faxes))),
    row("TRAFFIC.spent.down", "time lost to outages per fax for TRAFFIC", Time(""), LOWER, "outgoing.spent.down for the source's faxes, in any direction", Faxes(|f| f.causes.mean(Cause::Down))).per(Faxes(|f| count(f.causes.faxes))),
    row("TRAFFIC.spent.disk", "wait for disk space per fax for TRAFFIC", Time(""), LOWER, "outgoing.spent.disk for the source's faxes, in any direction", Faxes(|f| f.causes.mean(Cause::Disk))).per(Faxes(|f| count(f.causes.faxes))),
    row("TRAFFIC.spent.line", "wait for a line per fax for TRAFFIC", Time(""), LOWER, "outgoing.spent.line for the source's faxes, in any direction", Faxes(|f| f.causes.mean(Cause::Line))).per(Faxes(|f| count(f.causes.faxes))),
    row("TRAFFIC.spent.channel", "wait for a channel per fax for TRAFFIC", Time(""), LOWER, "outgoing.spent.channel for the source's faxes, in any direction", Faxes(|f| f.causes.mean(Cause::Channel))).per(Faxes(|f| count(f.causes.faxes))),
    row("TRAFFIC.spent.peers", "wait for peers per fax for TRAFFIC", Time(""), LOWER, "outgoing.spent.peers for the source's faxes, in any direction", Faxes(|f| f.causes.mean(Cause::Peers))).per(Faxes(|f| count(f.causes.faxes))),
    row("TRAFFIC.spent.reader", "wait for the reader per fax for TRAFFIC", Time(""), LOWER, "outgoing.spent.reader for the source's faxes, in any direction", Faxes(|f| f.causes.mean(Cause::Reader))).per(Faxes(|f| count(f.causes.faxes))),
    row("TRAFFIC.spent.caller", "wait for the caller's retry per fax for TRAFFIC", Time(""), LOWER, "outgoing.spent.caller for the source's faxes, in any direction", Faxes(|f| f.causes.mean(Cause::Caller))).per(Faxes(|f| count(f.causes.faxes))),
    row("TRAFFIC.spent.copy", "wait for a second copy per fax for TRAFFIC", Time(""), LOWER, "outgoing.spent.copy for the source's faxes, in any direction", Faxes(|f| f.causes.mean(Cause::SecondCopy))).per(Faxes(|f| count(f.causes.faxes))),
    row("TRAFFIC.within(SPAN)", "faxes delivered within SPAN for TRAFFIC", Fraction, HIGHER, "within(SPAN) for the source's faxes", SourceWithin(|w| on_time_fraction(w.outgoing + w.incoming + w.internal))).per(SourceWithin(|w| count((w.outgoing + w.incoming + w.internal).offered))).about(Subject::Within),
    row("TRAFFIC.outgoing.within(SPAN)", "outgoing faxes delivered within SPAN for TRAFFIC", Fraction, HIGHER, "within(SPAN) for the outgoing faxes of a source that has several directions, such as a log", SourceWithin(|w| on_time_fraction(w.outgoing))).per(SourceWithin(|w| count(w.outgoing.offered))).about(Subject::Within).of(Outgoing),
    row("TRAFFIC.incoming.within(SPAN)", "incoming faxes delivered within SPAN for TRAFFIC", Fraction, HIGHER, "within(SPAN) for the incoming faxes of a source that has several directions, such as a log", SourceWithin(|w| on_time_fraction(w.incoming))).per(SourceWithin(|w| count(w.incoming.offered))).about(Subject::Within).of(Incoming),

    row("TRUNK.other_traffic.blocked", "blocked voice calls on TRUNK", Fraction, LOWER, "blocking probability of the trunk's `other-traffic`, such as voice: fraction of its calls that found no free channel; calls that arrive while the trunk is down are left out", Voice(|v| ratio(v.blocked as f64, v.offered()))).per(Voice(|v| count(v.offered()))).about(Subject::BlockedVoice),
];

const fn row(
    name: &'static str,
    title: &'static str,
    kind: ValueKind,
    better: Option<Better>,
    definition: &'static str,
    accessor: Accessor,
) -> MetricSpec {
    let metric = Metric { name, unit: kind.unit(), definition };
    MetricSpec {
        metric,
        title,
        kind,
        better,
        subject: Subject::Other,
        direction: None,
        is_of_busy_hour: false,
        statistic: None,
        counted: "faxes",
        needs_jobs: true,
        is_extremum: false,
        accessor,
        weight: None,
    }
}

impl MetricSpec {
    const fn about(self, subject: Subject) -> Self {
        Self { subject, ..self }
    }

    /// Marks the metric as covering only the faxes or calls in `direction`.
    const fn of(self, direction: Direction) -> Self {
        Self { direction: Some(direction), ..self }
    }

    const fn in_busy_hour(self) -> Self {
        Self { is_of_busy_hour: true, ..self }
    }

    const fn statistic(self, statistic: Statistic) -> Self {
        Self { statistic: Some(statistic), ..self }
    }

    /// Marks the metric as a count of other things than faxes.
    const fn counts(self, counted: &'static str) -> Self {
        Self { counted, ..self }
    }

    /// Marks the metric as meaningful even in a run without jobs.
    const fn meaningful_without_jobs(self) -> Self {
        Self { needs_jobs: false, ..self }
    }

    /// Marks the metric as the largest or the smallest of many values in a run.
    const fn extremum(self) -> Self {
        Self { is_extremum: true, ..self }
    }

    /// Marks the metric as a fraction or mean of the calls or faxes that `weight` counts.
    const fn per(self, weight: Accessor) -> Self {
        Self { weight: Some(weight), ..self }
    }
}

/// Converts a count to a metric value. It is never `None`, but accessors must return an `Option`.
#[allow(clippy::unnecessary_wraps)]
fn count(count: u64) -> Option<f64> {
    Some(count as f64)
}

const fn unless(is_unobserved: bool, value: Option<f64>) -> Option<f64> {
    if is_unobserved { None } else { value }
}

fn undelivered(jobs: JobCounts) -> Option<f64> {
    count(jobs.rejected + jobs.failed + jobs.lost)
}

fn ratio(numerator: f64, denominator: u64) -> Option<f64> {
    (denominator > 0).then(|| numerator / denominator as f64)
}

fn on_time_fraction(jobs: OnTimeCounts) -> Option<f64> {
    ratio(jobs.delivered as f64, jobs.offered)
}

fn blocking_probability(calls: CallCounts) -> Option<f64> {
    ratio(calls.busy as f64, calls.made)
}

fn busy_or_unanswered(calls: CallCounts) -> Option<f64> {
    // As in `answered_fraction`, a call of an earlier batch may end unanswered in this one.
    ratio(calls.made.min(calls.busy + calls.unanswered_without_busy) as f64, calls.made)
}

fn answered_fraction(calls: CallCounts) -> Option<f64> {
    // The subtraction saturates because `unanswered` can exceed `made` when a run is divided into
    // periods for the method of batch means: a call dialled in one batch may end unanswered in the
    // next.
    ratio(calls.made.saturating_sub(calls.unanswered) as f64, calls.made)
}

fn time_statistic(times: TimeStats, statistic: fn(TimeStats) -> f64) -> Option<f64> {
    (times.count > 0).then(|| statistic(times))
}

fn count_takeovers(record: &Record, predicate: fn(&TakeoverCount) -> bool) -> Option<f64> {
    if record.unobserved.takeovers {
        return None;
    }
    count(
        record
            .takeovers
            .iter()
            .filter(|takeovers| predicate(takeovers))
            .map(|takeovers| takeovers.count)
            .sum(),
    )
}

/// Applies the function `fairness_index` to the loads of the servers, which `load` reads.
fn fairness(
    record: &Record,
    fairness_index: fn(&[f64]) -> Option<f64>,
    load: fn(&ServerRecord) -> f64,
) -> Option<f64> {
    // A node without lines, such as the shared queue, is not a server and is excluded.
    let servers = record.servers.iter().filter(|server| server.lines > 0);
    fairness_index(&servers.map(load).collect::<Vec<_>>())
}

/// Returns the number of faxes that a run should have delivered by its end.
fn expected_faxes(run: &Record) -> u64 {
    run.jobs().offered.saturating_sub(run.on_schedule) + run.earlier_failures
}
