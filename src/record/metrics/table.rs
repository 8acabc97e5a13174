//! The table of measures: one row is one measure. A new one needs its row here, and the field that it reads.

use super::Better::{self, Less, More};
use super::Get::{self, Bridge, Lan, Run, Server, Traffic, Trunk, Within};
use super::Kind::{self, Erlang, Index, Number, Octets, Share, Time};
use super::{Measure, Metric};
use crate::record::causes::Cause;
use crate::record::{CallCounts, InTime, Record, Server as ServerRecord, Takeovers, Times};
use crate::statistics::fairness::{coefficient_of_variation, jain, largest_to_mean};

const MORE: Option<Better> = Some(More);
const LESS: Option<Better> = Some(Less);
/// Which values are better can't be said.
const NEITHER: Option<Better> = None;

// Of which documents a time tells that not all documents have.
const OF_DELIVERED: &str = ", delivered faxes only";
const OF_CALLED: &str = ", dialled faxes only";

/// Every measure, in the order of tables and files: its name, what kind of value it has, which values are better, what
/// it means, and what it belongs to, with the field that it reads.
#[rustfmt::skip]
pub(super) const MEASURES: &[Measure] = &[
    row("offered", Number, NEITHER, "faxes offered after the warm-up: submitted by a client, or first dialled by a remote fax machine", Run(|r| count(r.jobs().offered))),
    row("delivered", Number, MORE, "faxes delivered to the remote fax machine, or displayed on the client", Run(|r| count(r.jobs().delivered))),
    row("refused", Number, LESS, "rejected faxes: the servers never accepted them, and the sender knows it", Run(|r| count(r.jobs().refused))),
    row("abandoned", Number, LESS, "failed faxes: the servers accepted them, gave up, and told the sender", Run(|r| count(r.jobs().abandoned))),
    row("lost", Number, LESS, "accepted faxes of which no copy is left, or whose only copies are on servers that stay down", Run(|r| count(r.jobs().lost))),
    row("in_flight", Number, LESS, "faxes not yet delivered, rejected, failed or lost when the run ended: the remaining backlog", Run(|r| count(r.jobs().in_flight))),
    row("blocked", Share, LESS, "fraction of offered faxes that were rejected, or failed because no line was free and the queue was full; a caller who gets a busy signal and succeeds on a retry counts only in calls.busy, the blocking probability", Run(|r| ratio(r.blocked as f64, r.jobs().offered))),
    row("calls.made", Number, NEITHER, "call attempts between servers and remote fax machines, inbound and outbound; each retry counts as a call", Run(|r| count(r.more.calls.all.made))),
    row("calls.busy", Share, LESS, "blocking probability (grade of service, call congestion): fraction of calls.made that found no free line or channel at the servers and got a busy signal", Run(|r| busy(r.more.calls.all))),
    row("calls.busy.busiest_hour", Share, LESS, "blocking probability (grade of service) in the busy hour: the 60 minutes in which the scenario offers the most faxes, or all such hours if several are equally busy", Run(|r| busy(r.more.calls.busiest_hour))),
    row("calls.incoming.made", Number, NEITHER, "inbound call attempts from remote fax machines; each retry counts as a call", Run(|r| count(r.more.incoming_calls.all.made))),
    row("calls.incoming.busy", Share, LESS, "blocking probability (grade of service) of inbound calls", Run(|r| busy(r.more.incoming_calls.all))),
    row("calls.incoming.busy.busiest_hour", Share, LESS, "blocking probability (grade of service) of inbound calls in the busy hour", Run(|r| busy(r.more.incoming_calls.busiest_hour))),
    row("calls.incoming.answered", Share, MORE, "fraction of calls.incoming.made that got through; an inbound call does not if it gets a busy signal, rings unanswered, reaches a server or trunk that is down, or is dropped because the server cannot store the fax", Run(|r| answered(r.more.incoming_calls.all))),
    row("calls.incoming.answered.busiest_hour", Share, MORE, "fraction of inbound calls that got through in the busy hour, as defined for calls.busy.busiest_hour", Run(|r| answered(r.more.incoming_calls.busiest_hour))),
    row("calls.made.busiest_hour", Number, NEITHER, "call attempts in the busy hour, as defined for calls.busy.busiest_hour", Run(|r| count(r.more.calls.busiest_hour.made))),
    row("calls.incoming.made.busiest_hour", Number, NEITHER, "inbound call attempts in the busy hour, as defined for calls.busy.busiest_hour", Run(|r| count(r.more.incoming_calls.busiest_hour.made))),
    row("calls.engaged", Share, LESS, "far-end busy: fraction of calls.made that found the remote fax machine busy with another call", Run(|r| ratio(r.more.calls.all.engaged as f64, r.more.calls.all.made))),
    row("stranded", Number, LESS, "faxes that waited or failed for lack of failover: their client or caller found its server down while another was up", Run(|r| count(r.stranded))),
    row("accessibility", Share, MORE, "fraction of offered faxes that were not rejected: service accessibility (ITU-T E.800)", Run(|r| ratio(r.jobs().offered as f64 - r.jobs().refused as f64, r.jobs().offered))),
    row("doubled", Number, LESS, "duplicates: deliveries and result reports beyond the first", Run(|r| count(r.doubled))),
    row("late", Number, LESS, "faxes whose result took longer than late-after, or was still missing after that time", Run(|r| count(r.late))),
    row("outgoing.offered", Number, NEITHER, "outbound faxes offered: those from clients to remote fax machines", Run(|r| count(r.outgoing.offered))),
    row("outgoing.delivered", Number, MORE, "outbound faxes that were delivered", Run(|r| count(r.outgoing.delivered))),
    row("outgoing.refused", Number, LESS, "outbound faxes that were rejected", Run(|r| count(r.outgoing.refused))),
    row("outgoing.abandoned", Number, LESS, "outbound faxes that failed after they were accepted", Run(|r| count(r.outgoing.abandoned))),
    row("outgoing.lost", Number, LESS, "outbound faxes that were lost", Run(|r| count(r.outgoing.lost))),
    row("outgoing.in_flight", Number, LESS, "outbound faxes still in flight when the run ended", Run(|r| count(r.outgoing.in_flight))),
    row("incoming.offered", Number, NEITHER, "inbound faxes offered: those from remote fax machines to clients", Run(|r| count(r.incoming.offered))),
    row("incoming.delivered", Number, MORE, "inbound faxes that were delivered", Run(|r| count(r.incoming.delivered))),
    row("incoming.refused", Number, LESS, "inbound faxes that were rejected", Run(|r| count(r.incoming.refused))),
    row("incoming.abandoned", Number, LESS, "inbound faxes that failed after they were accepted", Run(|r| count(r.incoming.abandoned))),
    row("incoming.lost", Number, LESS, "inbound faxes that were lost", Run(|r| count(r.incoming.lost))),
    row("incoming.in_flight", Number, LESS, "inbound faxes still in flight when the run ended", Run(|r| count(r.incoming.in_flight))),
    row("internal.offered", Number, NEITHER, "internal faxes offered: those from client to client", Run(|r| count(r.internal.offered))),
    row("internal.delivered", Number, MORE, "internal faxes that were delivered", Run(|r| count(r.internal.delivered))),
    row("internal.refused", Number, LESS, "internal faxes that were rejected", Run(|r| count(r.internal.refused))),
    row("internal.abandoned", Number, LESS, "internal faxes that failed after they were accepted", Run(|r| count(r.internal.abandoned))),
    row("internal.lost", Number, LESS, "internal faxes that were lost", Run(|r| count(r.internal.lost))),
    row("internal.in_flight", Number, LESS, "internal faxes still in flight when the run ended", Run(|r| count(r.internal.in_flight))),
    row("delivery_time.mean", Time(OF_DELIVERED), LESS, "mean delivery time (latency): from when a fax is offered until it reaches its destination; delivered faxes only", Run(|r| time(r.delivery_time.all, |t| t.mean))),
    row("delivery_time.p50", Time(OF_DELIVERED), LESS, "median delivery time (latency); delivered faxes only", Run(|r| time(r.delivery_time.all, |t| t.p50))),
    row("delivery_time.p95", Time(OF_DELIVERED), LESS, "95th percentile of delivery time (latency); delivered faxes only", Run(|r| time(r.delivery_time.all, |t| t.p95))),
    row("delivery_time.p99", Time(OF_DELIVERED), LESS, "99th percentile of delivery time (latency); delivered faxes only", Run(|r| time(r.delivery_time.all, |t| t.p99))),
    row("delivery_time.max", Time(OF_DELIVERED), LESS, "maximum delivery time (latency); delivered faxes only", Run(|r| time(r.delivery_time.all, |t| t.max))),
    row("result_time.mean", Time(""), LESS, "mean time from when a fax is offered until its client is told the result, or is notified of a received fax; only faxes whose client was told", Run(|r| time(r.result_time.all, |t| t.mean))),
    row("result_time.p50", Time(""), LESS, "median time until the client is told the result", Run(|r| time(r.result_time.all, |t| t.p50))),
    row("result_time.p95", Time(""), LESS, "95th percentile of time until the client is told the result", Run(|r| time(r.result_time.all, |t| t.p95))),
    row("result_time.p99", Time(""), LESS, "99th percentile of time until the client is told the result", Run(|r| time(r.result_time.all, |t| t.p99))),
    row("result_time.max", Time(""), LESS, "maximum time until the client is told the result", Run(|r| time(r.result_time.all, |t| t.max))),
    row("outgoing.delivery_time.mean", Time(OF_DELIVERED), LESS, "mean delivery time (latency) of outbound faxes", Run(|r| time(r.delivery_time.outgoing, |t| t.mean))),
    row("outgoing.delivery_time.p50", Time(OF_DELIVERED), LESS, "median delivery time (latency) of outbound faxes", Run(|r| time(r.delivery_time.outgoing, |t| t.p50))),
    row("outgoing.delivery_time.p95", Time(OF_DELIVERED), LESS, "95th percentile of delivery time (latency) for outbound faxes", Run(|r| time(r.delivery_time.outgoing, |t| t.p95))),
    row("outgoing.delivery_time.p99", Time(OF_DELIVERED), LESS, "99th percentile of delivery time (latency) for outbound faxes", Run(|r| time(r.delivery_time.outgoing, |t| t.p99))),
    row("outgoing.delivery_time.max", Time(OF_DELIVERED), LESS, "maximum delivery time (latency) of outbound faxes", Run(|r| time(r.delivery_time.outgoing, |t| t.max))),
    row("outgoing.result_time.mean", Time(""), LESS, "result_time.mean for outbound faxes", Run(|r| time(r.result_time.outgoing, |t| t.mean))),
    row("outgoing.result_time.p50", Time(""), LESS, "result_time.p50 for outbound faxes", Run(|r| time(r.result_time.outgoing, |t| t.p50))),
    row("outgoing.result_time.p95", Time(""), LESS, "result_time.p95 for outbound faxes", Run(|r| time(r.result_time.outgoing, |t| t.p95))),
    row("outgoing.result_time.p99", Time(""), LESS, "result_time.p99 for outbound faxes", Run(|r| time(r.result_time.outgoing, |t| t.p99))),
    row("outgoing.result_time.max", Time(""), LESS, "result_time.max for outbound faxes", Run(|r| time(r.result_time.outgoing, |t| t.max))),
    row("incoming.delivery_time.mean", Time(OF_DELIVERED), LESS, "mean delivery time (latency) of inbound faxes", Run(|r| time(r.delivery_time.incoming, |t| t.mean))),
    row("incoming.delivery_time.p50", Time(OF_DELIVERED), LESS, "median delivery time (latency) of inbound faxes", Run(|r| time(r.delivery_time.incoming, |t| t.p50))),
    row("incoming.delivery_time.p95", Time(OF_DELIVERED), LESS, "95th percentile of delivery time (latency) for inbound faxes", Run(|r| time(r.delivery_time.incoming, |t| t.p95))),
    row("incoming.delivery_time.p99", Time(OF_DELIVERED), LESS, "99th percentile of delivery time (latency) for inbound faxes", Run(|r| time(r.delivery_time.incoming, |t| t.p99))),
    row("incoming.delivery_time.max", Time(OF_DELIVERED), LESS, "maximum delivery time (latency) of inbound faxes", Run(|r| time(r.delivery_time.incoming, |t| t.max))),
    row("incoming.result_time.mean", Time(""), LESS, "result_time.mean for inbound faxes", Run(|r| time(r.result_time.incoming, |t| t.mean))),
    row("incoming.result_time.p50", Time(""), LESS, "result_time.p50 for inbound faxes", Run(|r| time(r.result_time.incoming, |t| t.p50))),
    row("incoming.result_time.p95", Time(""), LESS, "result_time.p95 for inbound faxes", Run(|r| time(r.result_time.incoming, |t| t.p95))),
    row("incoming.result_time.p99", Time(""), LESS, "result_time.p99 for inbound faxes", Run(|r| time(r.result_time.incoming, |t| t.p99))),
    row("incoming.result_time.max", Time(""), LESS, "result_time.max for inbound faxes", Run(|r| time(r.result_time.incoming, |t| t.max))),
    row("incoming.stored_time.mean", Time(""), LESS, "mean time from the first call attempt of an inbound fax until it is completely on a server's disk; stored faxes only", Run(|r| time(r.more.stored_time, |t| t.mean))),
    row("incoming.stored_time.p50", Time(""), LESS, "median time until an inbound fax is stored", Run(|r| time(r.more.stored_time, |t| t.p50))),
    row("incoming.stored_time.p95", Time(""), LESS, "95th percentile of time until an inbound fax is stored", Run(|r| time(r.more.stored_time, |t| t.p95))),
    row("incoming.stored_time.p99", Time(""), LESS, "99th percentile of time until an inbound fax is stored", Run(|r| time(r.more.stored_time, |t| t.p99))),
    row("incoming.stored_time.max", Time(""), LESS, "maximum time until an inbound fax is stored", Run(|r| time(r.more.stored_time, |t| t.max))),
    row("internal.delivery_time.mean", Time(OF_DELIVERED), LESS, "mean delivery time (latency) of internal faxes", Run(|r| time(r.delivery_time.internal, |t| t.mean))),
    row("internal.delivery_time.p50", Time(OF_DELIVERED), LESS, "median delivery time (latency) of internal faxes", Run(|r| time(r.delivery_time.internal, |t| t.p50))),
    row("internal.delivery_time.p95", Time(OF_DELIVERED), LESS, "95th percentile of delivery time (latency) for internal faxes", Run(|r| time(r.delivery_time.internal, |t| t.p95))),
    row("internal.delivery_time.p99", Time(OF_DELIVERED), LESS, "99th percentile of delivery time (latency) for internal faxes", Run(|r| time(r.delivery_time.internal, |t| t.p99))),
    row("internal.delivery_time.max", Time(OF_DELIVERED), LESS, "maximum delivery time (latency) of internal faxes", Run(|r| time(r.delivery_time.internal, |t| t.max))),
    row("internal.result_time.mean", Time(""), LESS, "result_time.mean for internal faxes", Run(|r| time(r.result_time.internal, |t| t.mean))),
    row("internal.result_time.p50", Time(""), LESS, "result_time.p50 for internal faxes", Run(|r| time(r.result_time.internal, |t| t.p50))),
    row("internal.result_time.p95", Time(""), LESS, "result_time.p95 for internal faxes", Run(|r| time(r.result_time.internal, |t| t.p95))),
    row("internal.result_time.p99", Time(""), LESS, "result_time.p99 for internal faxes", Run(|r| time(r.result_time.internal, |t| t.p99))),
    row("internal.result_time.max", Time(""), LESS, "result_time.max for internal faxes", Run(|r| time(r.result_time.internal, |t| t.max))),
    row("outgoing.spent.calls", Time(""), NEITHER, "mean time that outbound faxes spent in calls; all `outgoing.spent` metrics add up to their total time", Run(|r| r.more.causes[0].mean(Cause::Call))),
    row("outgoing.spent.lan", Time(""), LESS, "mean time that outbound faxes spent in transit on the LANs", Run(|r| r.more.causes[0].mean(Cause::Transfer))),
    row("outgoing.spent.coding", Time(""), LESS, "mean time that outbound faxes spent in rendering or waiting for it", Run(|r| r.more.causes[0].mean(Cause::Coding))),
    row("outgoing.spent.later", Time(""), LESS, "mean time that outbound faxes waited for their send window", Run(|r| r.more.causes[0].mean(Cause::Later))),
    row("outgoing.spent.pauses", Time(""), LESS, "mean time that outbound faxes spent in retry intervals", Run(|r| r.more.causes[0].mean(Cause::Pause))),
    row("outgoing.spent.number", Time(""), LESS, "mean time that outbound faxes waited for other calls to the same number", Run(|r| r.more.causes[0].mean(Cause::Number))),
    row("outgoing.spent.down", Time(""), LESS, "mean time that outbound faxes lost to outages of servers or components, including the resulting retries and backlog", Run(|r| r.more.causes[0].mean(Cause::Down))),
    row("outgoing.spent.storage", Time(""), LESS, "mean time that outbound faxes waited for disk space", Run(|r| r.more.causes[0].mean(Cause::Storage))),
    row("outgoing.spent.line", Time(""), LESS, "mean time that outbound faxes waited for a line", Run(|r| r.more.causes[0].mean(Cause::Line))),
    row("outgoing.spent.channel", Time(""), LESS, "mean time that outbound faxes waited for a trunk channel", Run(|r| r.more.causes[0].mean(Cause::Channel))),
    row("outgoing.spent.peers", Time(""), LESS, "mean time that outbound faxes waited for replies from peers", Run(|r| r.more.causes[0].mean(Cause::Peers))),
    row("outgoing.spent.reader", Time(""), LESS, "mean time that outbound faxes waited for their recipients to read them", Run(|r| r.more.causes[0].mean(Cause::Reader))),
    row("outgoing.spent.caller", Time(""), LESS, "mean time that outbound faxes waited for their callers to retry", Run(|r| r.more.causes[0].mean(Cause::Caller))),
    row("outgoing.spent.copy", Time(""), LESS, "mean time that outbound faxes waited for a second copy before they were accepted", Run(|r| r.more.causes[0].mean(Cause::SecondCopy))),
    row("incoming.spent.calls", Time(""), NEITHER, "mean time that inbound faxes spent in calls; all `incoming.spent` metrics add up to their total time", Run(|r| r.more.causes[1].mean(Cause::Call))),
    row("incoming.spent.lan", Time(""), LESS, "mean time that inbound faxes spent in transit on the LANs", Run(|r| r.more.causes[1].mean(Cause::Transfer))),
    row("incoming.spent.coding", Time(""), LESS, "mean time that inbound faxes spent in rendering or waiting for it", Run(|r| r.more.causes[1].mean(Cause::Coding))),
    row("incoming.spent.later", Time(""), LESS, "mean time that inbound faxes waited for their send window", Run(|r| r.more.causes[1].mean(Cause::Later))),
    row("incoming.spent.pauses", Time(""), LESS, "mean time that inbound faxes spent in retry intervals", Run(|r| r.more.causes[1].mean(Cause::Pause))),
    row("incoming.spent.number", Time(""), LESS, "mean time that inbound faxes waited for other calls to the same number", Run(|r| r.more.causes[1].mean(Cause::Number))),
    row("incoming.spent.down", Time(""), LESS, "mean time that inbound faxes lost to outages of servers or components, including the resulting retries and backlog", Run(|r| r.more.causes[1].mean(Cause::Down))),
    row("incoming.spent.storage", Time(""), LESS, "mean time that inbound faxes waited for disk space", Run(|r| r.more.causes[1].mean(Cause::Storage))),
    row("incoming.spent.line", Time(""), LESS, "mean time that inbound faxes waited for a line", Run(|r| r.more.causes[1].mean(Cause::Line))),
    row("incoming.spent.channel", Time(""), LESS, "mean time that inbound faxes waited for a trunk channel", Run(|r| r.more.causes[1].mean(Cause::Channel))),
    row("incoming.spent.peers", Time(""), LESS, "mean time that inbound faxes waited for replies from peers", Run(|r| r.more.causes[1].mean(Cause::Peers))),
    row("incoming.spent.reader", Time(""), LESS, "mean time that inbound faxes waited for their recipients to read them", Run(|r| r.more.causes[1].mean(Cause::Reader))),
    row("incoming.spent.caller", Time(""), LESS, "mean time that inbound faxes waited for their callers to retry", Run(|r| r.more.causes[1].mean(Cause::Caller))),
    row("incoming.spent.copy", Time(""), LESS, "mean time that inbound faxes waited for a second copy before they were accepted", Run(|r| r.more.causes[1].mean(Cause::SecondCopy))),
    row("wait.mean", Time(OF_CALLED), LESS, "mean waiting time (queueing delay): from when a fax is ready to send (rendered, or in the one queue for all servers) until its first call attempt; dialled faxes only", Run(|r| time(r.wait, |t| t.mean))),
    row("wait.p50", Time(OF_CALLED), LESS, "median waiting time until the first call attempt; dialled faxes only", Run(|r| time(r.wait, |t| t.p50))),
    row("wait.p95", Time(OF_CALLED), LESS, "95th percentile of waiting time until the first call attempt; dialled faxes only", Run(|r| time(r.wait, |t| t.p95))),
    row("wait.p99", Time(OF_CALLED), LESS, "99th percentile of waiting time until the first call attempt; dialled faxes only", Run(|r| time(r.wait, |t| t.p99))),
    row("wait.max", Time(OF_CALLED), LESS, "maximum waiting time until the first call attempt; dialled faxes only", Run(|r| time(r.wait, |t| t.max))),
    row("wait.share", Share, LESS, "fraction of offered faxes that had to wait for their first call attempt, whether or not it was made", Run(|r| ratio(r.waited as f64, r.jobs().offered))),
    row("wait.too_long", Share, LESS, "fraction of offered faxes that waited longer than acceptable-wait for their first call attempt, or failed without one", Run(|r| ratio(r.waited_too_long as f64, r.jobs().offered))),
    row("waiting.mean", Number, LESS, "backlog (queue length): faxes that are ready to send and waiting for their first call attempt, averaged over time", Run(|r| Some(r.waiting_mean))),
    row("in_system.mean", Number, LESS, "faxes in the system (offered and not yet finished), averaged over time", Run(|r| Some(r.in_system_mean))),
    row("in_system.none", Share, NEITHER, "fraction of the time with no fax in the system", Run(|r| Some(r.in_system_none))),
    row("reading_time.mean", Time(""), LESS, "mean time from a client's first request for a fax image until it has the image", Run(|r| time(r.reading_time, |t| t.mean))),
    row("reading_time.p50", Time(""), LESS, "median time for a client to retrieve a fax image", Run(|r| time(r.reading_time, |t| t.p50))),
    row("reading_time.p95", Time(""), LESS, "95th percentile of time for a client to retrieve a fax image", Run(|r| time(r.reading_time, |t| t.p95))),
    row("reading_time.p99", Time(""), LESS, "99th percentile of time for a client to retrieve a fax image", Run(|r| time(r.reading_time, |t| t.p99))),
    row("reading_time.max", Time(""), LESS, "maximum time for a client to retrieve a fax image", Run(|r| time(r.reading_time, |t| t.max))),
    row("takeover_time.mean", Time(""), LESS, "mean time from the request to the peers until the peer that takes over has the whole fax", Run(|r| time(r.takeover_time, |t| t.mean))),
    row("takeover_time.p50", Time(""), LESS, "median time for a takeover", Run(|r| time(r.takeover_time, |t| t.p50))),
    row("takeover_time.p95", Time(""), LESS, "95th percentile of time for a takeover", Run(|r| time(r.takeover_time, |t| t.p95))),
    row("takeover_time.p99", Time(""), LESS, "99th percentile of time for a takeover", Run(|r| time(r.takeover_time, |t| t.p99))),
    row("takeover_time.max", Time(""), LESS, "maximum time for a takeover", Run(|r| time(r.takeover_time, |t| t.max))),
    row("takeovers", Number, NEITHER, "load sharing: handovers of a fax to a peer that were started, including rejected and interrupted ones", Run(|r| takeovers(r.of, |_| true))),
    row("takeovers.share", Share, NEITHER, "takeovers as a fraction of offered faxes", Run(|r| ratio(r.takeovers.iter().map(|kind| kind.count).sum::<u64>() as f64, r.jobs().offered))),
    row("takeovers.storage", Number, NEITHER, "takeovers started for lack of disk space, or because a server that holds a fax is being drained", Run(|r| takeovers(r.of, |t| t.cause == "storage"))),
    row("takeovers.line", Number, NEITHER, "takeovers started for lack of a free line", Run(|r| takeovers(r.of, |t| t.cause == "line"))),
    row("takeovers.unit", Number, NEITHER, "takeovers started because a fax modem had failed, or because a server with a fax to send is being drained", Run(|r| takeovers(r.of, |t| t.cause == "unit"))),
    row("takeovers.imaging", Number, NEITHER, "takeovers started because rendering had failed", Run(|r| takeovers(r.of, |t| t.cause == "imaging"))),
    row("takeovers.cost", Number, NEITHER, "takeovers started because the call costs less from the peer (least-cost routing)", Run(|r| takeovers(r.of, |t| t.cause == "lower cost"))),
    row("takeovers.lan", Number, NEITHER, "takeovers over the LAN, for any reason", Run(|r| takeovers(r.of, |t| t.way == "lan"))),
    row("takeovers.pstn", Number, NEITHER, "takeovers over the PSTN, for any reason", Run(|r| takeovers(r.of, |t| t.way == "pstn"))),
    row("asked.share", Share, NEITHER, "fraction of offered faxes for which a server asked its peers to take over", Run(|r| ratio(r.asked as f64, r.jobs().offered))),
    row("asked.mean", Number, NEITHER, "mean number of requests to peers per offered fax; each peer that is asked counts once per request", Run(|r| ratio(r.questions as f64, r.jobs().offered))),
    row("servers_up.mean", Number, MORE, "number of servers that are up, averaged over time", Run(|r| Some(r.servers_up_mean))).without_jobs(),
    row("servers_up.none", Share, NEITHER, "fraction of the time in which no server is up: downtime (unavailability) of the whole service", Run(|r| Some(r.servers_up.none))).without_jobs(),
    row("servers_up.one", Share, NEITHER, "fraction of the time in which exactly one server is up", Run(|r| Some(r.servers_up.one))).without_jobs(),
    row("servers_up.all", Share, NEITHER, "fraction of the time in which all servers are up", Run(|r| Some(r.servers_up.all))).without_jobs(),
    row("time_to_outage", Time(""), MORE, "time from the end of the warm-up until all servers are down for the first time; its mean over runs estimates the mean time to failure (MTTF) of the whole service", Run(|r| r.first_outage)).without_jobs(),
    row("under_repair.mean", Number, NEITHER, "number of components under repair, averaged over time; excludes those waiting for a repair crew", Run(|r| Some(r.under_repair_mean))).without_jobs(),
    row("down_time.mean", Time(""), LESS, "mean downtime of a server (MTTR): time from when it stops until it is up again", Run(|r| time(r.down_time, |t| t.mean))).without_jobs(),
    row("down_time.max", Time(""), LESS, "longest downtime of a server: time from when it stops until it is up again", Run(|r| time(r.down_time, |t| t.max))).without_jobs(),
    row("detection_time.mean", Time(""), LESS, "mean failure detection time, the first step of a failover: from when a server stops until a peer misses its heartbeats", Run(|r| time(r.detection_time, |t| t.mean))).without_jobs(),
    row("detection_time.sd", Time(""), NEITHER, "standard deviation of failure detection time", Run(|r| time(r.detection_time, |t| t.sd))).without_jobs(),
    row("detection_time.min", Time(""), NEITHER, "minimum failure detection time", Run(|r| time(r.detection_time, |t| t.min))).without_jobs(),
    row("detection_time.max", Time(""), LESS, "maximum failure detection time", Run(|r| time(r.detection_time, |t| t.max))).without_jobs(),
    row("jain.carried", Index, MORE, "load balancing: Jain's fairness index of the traffic carried by the servers; 1 is perfectly even", Run(|r| evenness(r.of, jain, |s| s.lines_busy_mean))),
    row("jain.pages", Index, MORE, "load balancing: Jain's fairness index of the pages sent and received by the servers; 1 is perfectly even", Run(|r| evenness(r.of, jain, |s| s.pages as f64))),
    row("jain.storage", Index, MORE, "load balancing: Jain's fairness index of the mean bytes stored by the servers; 1 is perfectly even", Run(|r| evenness(r.of, jain, |s| s.storage_mean))),
    row("cv.carried", Index, LESS, "load balancing: coefficient of variation of the traffic carried by the servers; 0 is perfectly even", Run(|r| evenness(r.of, coefficient_of_variation, |s| s.lines_busy_mean))),
    row("max_to_mean.carried", Index, LESS, "load balancing: traffic carried by the busiest server as a multiple of the mean; 1 is perfectly even", Run(|r| evenness(r.of, largest_to_mean, |s| s.lines_busy_mean))),
    row("messages.lan", Number, NEITHER, "messages sent over the LANs", Run(|r| count(r.messages_lan))),
    row("messages.pstn", Number, NEITHER, "messages sent over the PSTN", Run(|r| count(r.messages_pstn))),
    row("heartbeats", Number, NEITHER, "heartbeats sent over the LANs or the PSTN; they are not counted as messages", Run(|r| count(r.heartbeats))),
    row("mirrored", Number, NEITHER, "second copies (replicas) received by a mirror", Run(|r| count(r.mirrored))),
    row("in_doubt", Number, LESS, "times a fax was in doubt: no server could tell whether the remote fax machine had received it", Run(|r| count(r.in_doubt))),
    row("accepted_with_one_copy", Number, LESS, "faxes that a server accepted without a second copy because no peer was available (`accept-one-copy`)", Run(|r| count(r.more.with_one_copy))),
    row("referred", Number, NEITHER, "times a server without disk space for a client's fax referred the client to a peer", Run(|r| count(r.more.referred))),
    row("given_up", Number, LESS, "faxes whose client was told that the outcome is unknown", Run(|r| count(r.given_up))),
    row("adopted", Number, NEITHER, "failover: faxes that a server took over permanently from a dead or drained one", Run(|r| count(r.adopted))),
    row("events", Number, NEITHER, "simulation events processed, including the warm-up and excluding heartbeats", Run(|r| count(r.events))),

    row("within(SPAN)", Share, MORE, "service level: fraction of offered faxes delivered within this time, counted from when a fax may be sent (send-at, hours); rejected, failed, lost and overdue faxes count as misses; a fax for a client counts as delivered once it is completely on a server's disk; a fax still in progress at the end of the run counts with the on-time rate of the faxes that had taken as long", Within(|w| share(w.outgoing + w.incoming + w.internal))),
    row("outgoing.within(SPAN)", Share, MORE, "within(SPAN) for outbound faxes", Within(|w| share(w.outgoing))),
    row("incoming.within(SPAN)", Share, MORE, "within(SPAN) for inbound faxes", Within(|w| share(w.incoming))),
    row("internal.within(SPAN)", Share, MORE, "within(SPAN) for internal faxes", Within(|w| share(w.internal))),

    row("SERVER.sent", Number, NEITHER, "outbound faxes that the server sent to remote fax machines", Server(|s| count(s.sent))),
    row("SERVER.received", Number, NEITHER, "inbound faxes that the server received from remote fax machines", Server(|s| count(s.received))),
    row("SERVER.pages", Number, NEITHER, "pages that the server sent and received", Server(|s| count(s.pages))),
    row("SERVER.not_answered", Number, LESS, "inbound calls that the server did not answer", Server(|s| count(s.not_answered))),
    row("SERVER.asked", Number, NEITHER, "rounds in which the server asked its peers to take over a fax", Server(|s| count(s.asked))),
    row("SERVER.unhelped", Number, LESS, "rounds in which the server asked its peers and none was available", Server(|s| count(s.unhelped))),
    row("SERVER.handed_over", Number, NEITHER, "handovers that the server started to a peer", Server(|s| count(s.handed_over))),
    row("SERVER.helped", Number, NEITHER, "handovers that a peer started to the server", Server(|s| count(s.helped))),
    row("SERVER.lines_busy.mean", Erlang, NEITHER, "carried traffic in erlangs: the server's busy lines, averaged over time", Server(|s| Some(s.lines_busy_mean))),
    row("SERVER.lines_busy.max", Number, NEITHER, "peak number of the server's lines that were busy at once", Server(|s| count(u64::from(s.lines_busy_max)))),
    row("SERVER.lines_busy.variance", Number, NEITHER, "variance over time of the server's busy lines; divided by the mean, it is the peakedness of the traffic", Server(|s| Some(s.lines_busy_variance))),
    row("SERVER.lines_busy.none", Share, NEITHER, "fraction of the time in which none of the server's lines is busy", Server(|s| (s.lines > 0).then_some(s.lines_none_busy))),
    row("SERVER.lines_busy.all", Share, NEITHER, "time congestion: fraction of the time in which all the server's lines are busy", Server(|s| (s.lines > 0).then_some(s.lines_all_busy))),
    row("SERVER.carried_share", Share, NEITHER, "the server's fraction of the traffic carried by all servers", Server(|s| s.carried_share)),
    row("SERVER.waiting.mean", Number, LESS, "backlog: faxes waiting for one of the server's lines, averaged over time; no value under a policy with one queue for all servers", Server(|s| s.waiting_mean)),
    row("SERVER.lines_busy.share", Share, NEITHER, "line utilisation: the server's busy lines as a fraction of its lines, averaged over time", Server(|s| (s.lines > 0).then(|| s.lines_busy_mean / f64::from(s.lines)))),
    row("SERVER.storage.mean", Octets, NEITHER, "bytes on the server's disk, averaged over time", Server(|s| Some(s.storage_mean))),
    row("SERVER.storage.max", Octets, NEITHER, "peak number of bytes on the server's disk", Server(|s| count(s.storage_max.get()))),
    row("SERVER.storage.share", Share, NEITHER, "disk utilisation: bytes stored as a fraction of the disk's size, averaged over time", Server(|s| Some(s.storage_mean / s.storage.get() as f64))),
    row("SERVER.running", Share, MORE, "availability (uptime): fraction of the time in which the server is up; with random failures it tends to MTBF / (MTBF + MTTR)", Server(|s| Some(s.running))).without_jobs(),
    row("SERVER.storage.short", Share, LESS, "fraction of the time in which faxes left no more than low-water free on the server's disk", Server(|s| Some(s.storage_short))),
    row("SERVER.storage.time_to_short", Time(""), NEITHER, "time from the end of the warm-up until faxes first left no more than low-water free on the server's disk", Server(|s| s.storage_first_short)),
    row("SERVER.imaging_busy", Share, NEITHER, "rendering utilisation: fraction of the time in which the server is rendering", Server(|s| Some(s.imaging_busy))),
    row("SERVER.calls.made", Number, NEITHER, "the server's outbound calls, plus inbound calls to the numbers that it answers, alone or with other servers", Server(|s| count(s.more.calls.all.made))),
    row("SERVER.calls.busy", Share, LESS, "blocking probability of the calls in SERVER.calls.made", Server(|s| busy(s.more.calls.all))),
    row("SERVER.calls.busy.busiest_hour", Share, LESS, "blocking probability of the calls in SERVER.calls.made in the busy hour", Server(|s| busy(s.more.calls.busiest_hour))),
    row("SERVER.calls.incoming.made", Number, NEITHER, "inbound calls to the numbers that the server answers, alone or with other servers", Server(|s| count(s.more.incoming_calls.all.made))),
    row("SERVER.calls.incoming.busy", Share, LESS, "blocking probability of inbound calls to the numbers that the server answers", Server(|s| busy(s.more.incoming_calls.all))),
    row("SERVER.calls.incoming.busy.busiest_hour", Share, LESS, "blocking probability of inbound calls to the numbers that the server answers, in the busy hour", Server(|s| busy(s.more.incoming_calls.busiest_hour))),
    row("SERVER.calls.engaged", Share, LESS, "far-end busy: fraction of SERVER.calls.made that found the remote fax machine busy with another call", Server(|s| ratio(s.more.calls.all.engaged as f64, s.more.calls.all.made))),

    row("LAN.utilisation", Share, NEITHER, "payload of the fax system as a fraction of the LAN's bandwidth", Lan(|l| Some(l.utilisation))),
    row("LAN.load", Share, NEITHER, "utilisation of the LAN including the traffic of other stations", Lan(|l| Some(l.load))),
    row("LAN.congested", Share, LESS, "fraction of the time in which the LAN's interfaces found it congested", Lan(|l| Some(l.congested))),

    row("BRIDGE.utilisation", Share, NEITHER, "forwarded payload as a fraction of the bridge's bandwidth", Bridge(|b| Some(b.utilisation))),

    row("TRUNK.channels_busy.mean", Erlang, NEITHER, "carried traffic in erlangs: the trunk's busy channels, averaged over time", Trunk(|t| Some(t.busy_mean))),
    row("TRUNK.channels_busy.max", Number, NEITHER, "peak number of the trunk's channels that were busy at once", Trunk(|t| count(t.busy_max.into()))),
    row("TRUNK.channels_busy.share", Share, NEITHER, "trunk utilisation: busy channels as a fraction of all channels, averaged over time", Trunk(|t| Some(t.busy_mean / f64::from(t.channels)))),
    row("TRUNK.channels_busy.all", Share, NEITHER, "time congestion: fraction of the time in which all the trunk's channels are busy", Trunk(|t| Some(t.all_busy))),
    row("TRUNK.not_carried", Number, LESS, "calls that found a free line but no free channel: callers got a busy signal, and outbound faxes waited", Trunk(|t| count(t.blocked))),
    row("TRUNK.calls.made", Number, NEITHER, "inbound and outbound calls of the servers on the trunk", Trunk(|t| count(t.calls.all.made))),
    row("TRUNK.calls.busy", Share, LESS, "blocking probability (grade of service) of the trunk: fraction of TRUNK.calls.made that found a free line but no free channel", Trunk(|t| busy(t.calls.all))),
    row("TRUNK.calls.busy.busiest_hour", Share, LESS, "blocking probability of the trunk in its own busy hour, as defined for calls.busy.busiest_hour", Trunk(|t| busy(t.calls.busiest_hour))),
    row("TRUNK.calls.incoming.made", Number, NEITHER, "inbound calls to the servers on the trunk", Trunk(|t| count(t.incoming_calls.all.made))),
    row("TRUNK.calls.incoming.busy", Share, LESS, "blocking probability of the trunk for inbound calls", Trunk(|t| busy(t.incoming_calls.all))),
    row("TRUNK.calls.incoming.busy.busiest_hour", Share, LESS, "blocking probability of the trunk for inbound calls in its busy hour", Trunk(|t| busy(t.incoming_calls.busiest_hour))),
    row("TRUNK.calls.engaged", Share, LESS, "far-end busy: fraction of TRUNK.calls.made that found the remote fax machine busy with another call", Trunk(|t| ratio(t.calls.all.engaged as f64, t.calls.all.made))),

    row("TRAFFIC.offered", Number, NEITHER, "faxes offered by the traffic source", Traffic(|t| count(t.offered))),
    row("TRAFFIC.delivered", Number, MORE, "faxes of the traffic source that were delivered", Traffic(|t| count(t.delivered))),
    row("TRAFFIC.blocked", Share, LESS, "fraction of the source's faxes that were rejected, or failed because no line was free and the queue was full", Traffic(|t| ratio(t.blocked as f64, t.offered))),
    row("TRAFFIC.calls.made", Number, NEITHER, "call attempts for the source's faxes", Traffic(|t| count(t.more.calls.all.made))),
    row("TRAFFIC.calls.busy", Share, LESS, "blocking probability of the calls for the source's faxes: the fraction that got a busy signal", Traffic(|t| busy(t.more.calls.all))),
    row("TRAFFIC.calls.busy.busiest_hour", Share, LESS, "blocking probability of the calls for the source's faxes in the busy hour", Traffic(|t| busy(t.more.calls.busiest_hour))),
    row("TRAFFIC.calls.engaged", Share, LESS, "far-end busy: fraction of TRAFFIC.calls.made that found the remote fax machine busy with another call", Traffic(|t| ratio(t.more.calls.all.engaged as f64, t.more.calls.all.made))),
    row("TRAFFIC.takeovers.share", Share, NEITHER, "takeovers of the source's faxes that were started, as a fraction of its offered faxes", Traffic(|t| ratio(t.takeovers as f64, t.offered))),
    row("TRAFFIC.wait.mean", Time(OF_CALLED), LESS, "wait.mean for the source's faxes", Traffic(|t| ratio(t.wait_total, t.dialled))),
    row("TRAFFIC.wait.share", Share, LESS, "fraction of the source's faxes that had to wait for their first call attempt, whether or not it was made", Traffic(|t| ratio(t.waited as f64, t.offered))),
];

const fn row(
    name: &'static str,
    kind: Kind,
    better: Option<Better>,
    definition: &'static str,
    get: Get,
) -> Measure {
    let metric = Metric { name, unit: kind.unit(), definition };
    Measure { metric, kind, better, needs_jobs: true, get }
}

impl Measure {
    /// It tells something of a run in which no job was offered, too.
    const fn without_jobs(self) -> Self {
        Self { needs_jobs: false, ..self }
    }
}

#[allow(clippy::unnecessary_wraps)]
fn count(count: u64) -> Option<f64> {
    Some(count as f64)
}

fn ratio(part: f64, of: u64) -> Option<f64> {
    (of > 0).then(|| part / of as f64)
}

fn share(jobs: InTime) -> Option<f64> {
    ratio(jobs.delivered as f64, jobs.offered)
}

fn busy(calls: CallCounts) -> Option<f64> {
    ratio(calls.busy as f64, calls.made)
}

fn answered(calls: CallCounts) -> Option<f64> {
    // A batch may see the end of a call that was dialled in the one before it.
    ratio(calls.made.saturating_sub(calls.unanswered) as f64, calls.made)
}

fn time(times: Times, value: fn(Times) -> f64) -> Option<f64> {
    (times.count > 0).then(|| value(times))
}

fn takeovers(record: &Record, which: fn(&Takeovers) -> bool) -> Option<f64> {
    count(record.takeovers.iter().filter(|kind| which(kind)).map(|kind| kind.count).sum())
}

/// How even the servers' shares of something are.
fn evenness(
    record: &Record,
    measure: fn(&[f64]) -> Option<f64>,
    share: fn(&ServerRecord) -> f64,
) -> Option<f64> {
    // A node without lines is no server whose share could be even.
    let servers = record.servers.iter().filter(|server| server.lines > 0);
    measure(&servers.map(share).collect::<Vec<_>>())
}
