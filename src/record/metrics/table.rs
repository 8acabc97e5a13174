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
const OF_DELIVERED: &str = ", of those delivered";
const OF_CALLED: &str = ", of those called";

/// Every measure, in the order of tables and files: its name, what kind of value it has, which values are better, what
/// it means, and what it belongs to, with the field that it reads.
#[rustfmt::skip]
pub(super) const MEASURES: &[Measure] = &[
    row("offered", Number, NEITHER, "jobs that arrived after the warm-up", Run(|r| count(r.jobs().offered))),
    row("delivered", Number, MORE, "jobs whose document is at the facsimile, or shown at the terminal", Run(|r| count(r.jobs().delivered))),
    row("refused", Number, LESS, "jobs that the servers never took, as their senders know", Run(|r| count(r.jobs().refused))),
    row("abandoned", Number, LESS, "jobs that the servers took and gave up, as their senders were told", Run(|r| count(r.jobs().abandoned))),
    row("lost", Number, LESS, "jobs that the servers took, and whose document exists nowhere any more", Run(|r| count(r.jobs().lost))),
    row("in_flight", Number, LESS, "jobs that were none of these when the run ended", Run(|r| count(r.jobs().in_flight))),
    row("blocked", Share, LESS, "jobs that were refused, or given up because no line was idle and no place to wait for one was left, as a share of those offered; who hears busy, dials again and gets through counts for calls.busy alone", Run(|r| ratio(r.blocked as f64, r.jobs().offered))),
    row("calls.made", Number, NEITHER, "calls between servers and facsimiles, in and out; each redial is a call", Run(|r| count(r.more.calls.all.made))),
    row("calls.busy", Share, LESS, "calls that found no idle line or channel at the servers, as a share of calls.made: how many callers hear busy; call congestion", Run(|r| busy(r.more.calls.all))),
    row("calls.busy.busiest_hour", Share, LESS, "calls.busy in the busiest hour: the 60 minutes for which the scenario has most documents come, or all such hours if several are equally busy", Run(|r| busy(r.more.calls.busiest_hour))),
    row("calls.incoming.made", Number, NEITHER, "calls from facsimiles; each redial is a call", Run(|r| count(r.more.incoming_calls.all.made))),
    row("calls.incoming.busy", Share, LESS, "calls.busy, of calls from facsimiles alone", Run(|r| busy(r.more.incoming_calls.all))),
    row("calls.incoming.busy.busiest_hour", Share, LESS, "calls.busy.busiest_hour, of calls from facsimiles alone", Run(|r| busy(r.more.incoming_calls.busiest_hour))),
    row("calls.incoming.answered", Share, MORE, "calls from facsimiles that got through, as a share of calls.incoming.made; one that gets a busy signal, rings out, meets a dead server or trunk, or is dropped because the server can't store the fax did not", Run(|r| answered(r.more.incoming_calls.all))),
    row("calls.incoming.answered.busiest_hour", Share, MORE, "calls.incoming.answered in the busy hour, as in calls.busy.busiest_hour", Run(|r| answered(r.more.incoming_calls.busiest_hour))),
    row("calls.made.busiest_hour", Number, NEITHER, "calls.made in the busy hour, as in calls.busy.busiest_hour", Run(|r| count(r.more.calls.busiest_hour.made))),
    row("calls.incoming.made.busiest_hour", Number, NEITHER, "calls.incoming.made in the busy hour, as in calls.busy.busiest_hour", Run(|r| count(r.more.incoming_calls.busiest_hour.made))),
    row("calls.engaged", Share, LESS, "calls to a facsimile that was busy with others, as a share of calls.made", Run(|r| ratio(r.more.calls.all.engaged as f64, r.more.calls.all.made))),
    row("stranded", Number, LESS, "jobs whose client or caller found its server down while another ran: they waited, or were given up", Run(|r| count(r.stranded))),
    row("accessibility", Share, MORE, "jobs offered that were not refused, as a share of all: service accessibility (ITU-T E.800)", Run(|r| ratio(r.jobs().offered as f64 - r.jobs().refused as f64, r.jobs().offered))),
    row("doubled", Number, LESS, "deliveries and reports beyond the first", Run(|r| count(r.doubled))),
    row("late", Number, LESS, "jobs whose result took longer than late-after, or is missing after that long", Run(|r| count(r.late))),
    row("outgoing.offered", Number, NEITHER, "offered, from terminals to facsimiles", Run(|r| count(r.outgoing.offered))),
    row("outgoing.delivered", Number, MORE, "delivered, from terminals to facsimiles", Run(|r| count(r.outgoing.delivered))),
    row("outgoing.refused", Number, LESS, "refused, from terminals to facsimiles", Run(|r| count(r.outgoing.refused))),
    row("outgoing.abandoned", Number, LESS, "abandoned, from terminals to facsimiles", Run(|r| count(r.outgoing.abandoned))),
    row("outgoing.lost", Number, LESS, "lost, from terminals to facsimiles", Run(|r| count(r.outgoing.lost))),
    row("outgoing.in_flight", Number, LESS, "in flight, from terminals to facsimiles", Run(|r| count(r.outgoing.in_flight))),
    row("incoming.offered", Number, NEITHER, "offered, from facsimiles to terminals", Run(|r| count(r.incoming.offered))),
    row("incoming.delivered", Number, MORE, "delivered, from facsimiles to terminals", Run(|r| count(r.incoming.delivered))),
    row("incoming.refused", Number, LESS, "refused, from facsimiles to terminals", Run(|r| count(r.incoming.refused))),
    row("incoming.abandoned", Number, LESS, "abandoned, from facsimiles to terminals", Run(|r| count(r.incoming.abandoned))),
    row("incoming.lost", Number, LESS, "lost, from facsimiles to terminals", Run(|r| count(r.incoming.lost))),
    row("incoming.in_flight", Number, LESS, "in flight, from facsimiles to terminals", Run(|r| count(r.incoming.in_flight))),
    row("internal.offered", Number, NEITHER, "offered, from terminals to terminals", Run(|r| count(r.internal.offered))),
    row("internal.delivered", Number, MORE, "delivered, from terminals to terminals", Run(|r| count(r.internal.delivered))),
    row("internal.refused", Number, LESS, "refused, from terminals to terminals", Run(|r| count(r.internal.refused))),
    row("internal.abandoned", Number, LESS, "abandoned, from terminals to terminals", Run(|r| count(r.internal.abandoned))),
    row("internal.lost", Number, LESS, "lost, from terminals to terminals", Run(|r| count(r.internal.lost))),
    row("internal.in_flight", Number, LESS, "in flight, from terminals to terminals", Run(|r| count(r.internal.in_flight))),
    row("delivery_time.mean", Time(OF_DELIVERED), LESS, "from a job's arrival until its document is where it was to go, of those delivered: mean", Run(|r| time(r.delivery_time.all, |t| t.mean))),
    row("delivery_time.p50", Time(OF_DELIVERED), LESS, "the same, of those delivered: median", Run(|r| time(r.delivery_time.all, |t| t.p50))),
    row("delivery_time.p95", Time(OF_DELIVERED), LESS, "the same, of those delivered: 95th percentile", Run(|r| time(r.delivery_time.all, |t| t.p95))),
    row("delivery_time.p99", Time(OF_DELIVERED), LESS, "the same, of those delivered: 99th percentile", Run(|r| time(r.delivery_time.all, |t| t.p99))),
    row("delivery_time.max", Time(OF_DELIVERED), LESS, "the same, of those delivered: longest", Run(|r| time(r.delivery_time.all, |t| t.max))),
    row("result_time.mean", Time(""), LESS, "from a job's arrival until its client knows the result, or that a document has come, of those whose client does: mean", Run(|r| time(r.result_time.all, |t| t.mean))),
    row("result_time.p50", Time(""), LESS, "the same: median", Run(|r| time(r.result_time.all, |t| t.p50))),
    row("result_time.p95", Time(""), LESS, "the same: 95th percentile", Run(|r| time(r.result_time.all, |t| t.p95))),
    row("result_time.p99", Time(""), LESS, "the same: 99th percentile", Run(|r| time(r.result_time.all, |t| t.p99))),
    row("result_time.max", Time(""), LESS, "the same: longest", Run(|r| time(r.result_time.all, |t| t.max))),
    row("outgoing.delivery_time.mean", Time(OF_DELIVERED), LESS, "delivery_time.mean, of jobs from terminals to facsimiles", Run(|r| time(r.delivery_time.outgoing, |t| t.mean))),
    row("outgoing.delivery_time.p50", Time(OF_DELIVERED), LESS, "delivery_time.p50, of jobs from terminals to facsimiles", Run(|r| time(r.delivery_time.outgoing, |t| t.p50))),
    row("outgoing.delivery_time.p95", Time(OF_DELIVERED), LESS, "delivery_time.p95, of jobs from terminals to facsimiles", Run(|r| time(r.delivery_time.outgoing, |t| t.p95))),
    row("outgoing.delivery_time.p99", Time(OF_DELIVERED), LESS, "delivery_time.p99, of jobs from terminals to facsimiles", Run(|r| time(r.delivery_time.outgoing, |t| t.p99))),
    row("outgoing.delivery_time.max", Time(OF_DELIVERED), LESS, "delivery_time.max, of jobs from terminals to facsimiles", Run(|r| time(r.delivery_time.outgoing, |t| t.max))),
    row("outgoing.result_time.mean", Time(""), LESS, "result_time.mean, of jobs from terminals to facsimiles", Run(|r| time(r.result_time.outgoing, |t| t.mean))),
    row("outgoing.result_time.p50", Time(""), LESS, "result_time.p50, of jobs from terminals to facsimiles", Run(|r| time(r.result_time.outgoing, |t| t.p50))),
    row("outgoing.result_time.p95", Time(""), LESS, "result_time.p95, of jobs from terminals to facsimiles", Run(|r| time(r.result_time.outgoing, |t| t.p95))),
    row("outgoing.result_time.p99", Time(""), LESS, "result_time.p99, of jobs from terminals to facsimiles", Run(|r| time(r.result_time.outgoing, |t| t.p99))),
    row("outgoing.result_time.max", Time(""), LESS, "result_time.max, of jobs from terminals to facsimiles", Run(|r| time(r.result_time.outgoing, |t| t.max))),
    row("incoming.delivery_time.mean", Time(OF_DELIVERED), LESS, "delivery_time.mean, of jobs from facsimiles to terminals", Run(|r| time(r.delivery_time.incoming, |t| t.mean))),
    row("incoming.delivery_time.p50", Time(OF_DELIVERED), LESS, "delivery_time.p50, of jobs from facsimiles to terminals", Run(|r| time(r.delivery_time.incoming, |t| t.p50))),
    row("incoming.delivery_time.p95", Time(OF_DELIVERED), LESS, "delivery_time.p95, of jobs from facsimiles to terminals", Run(|r| time(r.delivery_time.incoming, |t| t.p95))),
    row("incoming.delivery_time.p99", Time(OF_DELIVERED), LESS, "delivery_time.p99, of jobs from facsimiles to terminals", Run(|r| time(r.delivery_time.incoming, |t| t.p99))),
    row("incoming.delivery_time.max", Time(OF_DELIVERED), LESS, "delivery_time.max, of jobs from facsimiles to terminals", Run(|r| time(r.delivery_time.incoming, |t| t.max))),
    row("incoming.result_time.mean", Time(""), LESS, "result_time.mean, of jobs from facsimiles to terminals", Run(|r| time(r.result_time.incoming, |t| t.mean))),
    row("incoming.result_time.p50", Time(""), LESS, "result_time.p50, of jobs from facsimiles to terminals", Run(|r| time(r.result_time.incoming, |t| t.p50))),
    row("incoming.result_time.p95", Time(""), LESS, "result_time.p95, of jobs from facsimiles to terminals", Run(|r| time(r.result_time.incoming, |t| t.p95))),
    row("incoming.result_time.p99", Time(""), LESS, "result_time.p99, of jobs from facsimiles to terminals", Run(|r| time(r.result_time.incoming, |t| t.p99))),
    row("incoming.result_time.max", Time(""), LESS, "result_time.max, of jobs from facsimiles to terminals", Run(|r| time(r.result_time.incoming, |t| t.max))),
    row("incoming.stored_time.mean", Time(""), LESS, "from the first call of a job from a facsimile until its document is whole in a server's storage, of those that come so far: mean", Run(|r| time(r.more.stored_time, |t| t.mean))),
    row("incoming.stored_time.p50", Time(""), LESS, "the same: median", Run(|r| time(r.more.stored_time, |t| t.p50))),
    row("incoming.stored_time.p95", Time(""), LESS, "the same: 95th percentile", Run(|r| time(r.more.stored_time, |t| t.p95))),
    row("incoming.stored_time.p99", Time(""), LESS, "the same: 99th percentile", Run(|r| time(r.more.stored_time, |t| t.p99))),
    row("incoming.stored_time.max", Time(""), LESS, "the same: longest", Run(|r| time(r.more.stored_time, |t| t.max))),
    row("internal.delivery_time.mean", Time(OF_DELIVERED), LESS, "delivery_time.mean, of jobs from terminals to terminals", Run(|r| time(r.delivery_time.internal, |t| t.mean))),
    row("internal.delivery_time.p50", Time(OF_DELIVERED), LESS, "delivery_time.p50, of jobs from terminals to terminals", Run(|r| time(r.delivery_time.internal, |t| t.p50))),
    row("internal.delivery_time.p95", Time(OF_DELIVERED), LESS, "delivery_time.p95, of jobs from terminals to terminals", Run(|r| time(r.delivery_time.internal, |t| t.p95))),
    row("internal.delivery_time.p99", Time(OF_DELIVERED), LESS, "delivery_time.p99, of jobs from terminals to terminals", Run(|r| time(r.delivery_time.internal, |t| t.p99))),
    row("internal.delivery_time.max", Time(OF_DELIVERED), LESS, "delivery_time.max, of jobs from terminals to terminals", Run(|r| time(r.delivery_time.internal, |t| t.max))),
    row("internal.result_time.mean", Time(""), LESS, "result_time.mean, of jobs from terminals to terminals", Run(|r| time(r.result_time.internal, |t| t.mean))),
    row("internal.result_time.p50", Time(""), LESS, "result_time.p50, of jobs from terminals to terminals", Run(|r| time(r.result_time.internal, |t| t.p50))),
    row("internal.result_time.p95", Time(""), LESS, "result_time.p95, of jobs from terminals to terminals", Run(|r| time(r.result_time.internal, |t| t.p95))),
    row("internal.result_time.p99", Time(""), LESS, "result_time.p99, of jobs from terminals to terminals", Run(|r| time(r.result_time.internal, |t| t.p99))),
    row("internal.result_time.max", Time(""), LESS, "result_time.max, of jobs from terminals to terminals", Run(|r| time(r.result_time.internal, |t| t.max))),
    row("outgoing.spent.calls", Time(""), NEITHER, "mean time that faxes from terminals to facsimiles spent in calls; with all other `outgoing.spent` it is their whole time", Run(|r| r.more.causes[0].mean(Cause::Call))),
    row("outgoing.spent.lan", Time(""), LESS, "mean time that faxes from terminals to facsimiles spent on their way over the LANs", Run(|r| r.more.causes[0].mean(Cause::Transfer))),
    row("outgoing.spent.coding", Time(""), LESS, "mean time that faxes from terminals to facsimiles waited for image processing, or were in it", Run(|r| r.more.causes[0].mean(Cause::Coding))),
    row("outgoing.spent.later", Time(""), LESS, "mean time that faxes from terminals to facsimiles waited for the time at which they may be sent", Run(|r| r.more.causes[0].mean(Cause::Later))),
    row("outgoing.spent.pauses", Time(""), LESS, "mean time that faxes from terminals to facsimiles spent in pauses between dials", Run(|r| r.more.causes[0].mean(Cause::Pause))),
    row("outgoing.spent.number", Time(""), LESS, "mean time that faxes from terminals to facsimiles waited for other calls to the same number", Run(|r| r.more.causes[0].mean(Cause::Number))),
    row("outgoing.spent.down", Time(""), LESS, "mean time that faxes from terminals to facsimiles lost to servers or parts that were down, with the retries that these caused and the backlog that they left", Run(|r| r.more.causes[0].mean(Cause::Down))),
    row("outgoing.spent.storage", Time(""), LESS, "mean time that faxes from terminals to facsimiles waited for room in a storage", Run(|r| r.more.causes[0].mean(Cause::Storage))),
    row("outgoing.spent.line", Time(""), LESS, "mean time that faxes from terminals to facsimiles waited for a line", Run(|r| r.more.causes[0].mean(Cause::Line))),
    row("outgoing.spent.channel", Time(""), LESS, "mean time that faxes from terminals to facsimiles waited for a channel of a trunk", Run(|r| r.more.causes[0].mean(Cause::Channel))),
    row("outgoing.spent.peers", Time(""), LESS, "mean time that faxes from terminals to facsimiles waited for answers of other servers", Run(|r| r.more.causes[0].mean(Cause::Peers))),
    row("outgoing.spent.reader", Time(""), LESS, "mean time that faxes from terminals to facsimiles waited for their readers", Run(|r| r.more.causes[0].mean(Cause::Reader))),
    row("outgoing.spent.caller", Time(""), LESS, "mean time that faxes from terminals to facsimiles waited for their callers to dial again", Run(|r| r.more.causes[0].mean(Cause::Caller))),
    row("outgoing.spent.copy", Time(""), LESS, "mean time that faxes from terminals to facsimiles waited for a second copy before they were accepted", Run(|r| r.more.causes[0].mean(Cause::SecondCopy))),
    row("incoming.spent.calls", Time(""), NEITHER, "mean time that faxes from facsimiles to terminals spent in calls; with all other `incoming.spent` it is their whole time", Run(|r| r.more.causes[1].mean(Cause::Call))),
    row("incoming.spent.lan", Time(""), LESS, "mean time that faxes from facsimiles to terminals spent on their way over the LANs", Run(|r| r.more.causes[1].mean(Cause::Transfer))),
    row("incoming.spent.coding", Time(""), LESS, "mean time that faxes from facsimiles to terminals waited for image processing, or were in it", Run(|r| r.more.causes[1].mean(Cause::Coding))),
    row("incoming.spent.later", Time(""), LESS, "mean time that faxes from facsimiles to terminals waited for the time at which they may be sent", Run(|r| r.more.causes[1].mean(Cause::Later))),
    row("incoming.spent.pauses", Time(""), LESS, "mean time that faxes from facsimiles to terminals spent in pauses between dials", Run(|r| r.more.causes[1].mean(Cause::Pause))),
    row("incoming.spent.number", Time(""), LESS, "mean time that faxes from facsimiles to terminals waited for other calls to the same number", Run(|r| r.more.causes[1].mean(Cause::Number))),
    row("incoming.spent.down", Time(""), LESS, "mean time that faxes from facsimiles to terminals lost to servers or parts that were down, with the retries that these caused and the backlog that they left", Run(|r| r.more.causes[1].mean(Cause::Down))),
    row("incoming.spent.storage", Time(""), LESS, "mean time that faxes from facsimiles to terminals waited for room in a storage", Run(|r| r.more.causes[1].mean(Cause::Storage))),
    row("incoming.spent.line", Time(""), LESS, "mean time that faxes from facsimiles to terminals waited for a line", Run(|r| r.more.causes[1].mean(Cause::Line))),
    row("incoming.spent.channel", Time(""), LESS, "mean time that faxes from facsimiles to terminals waited for a channel of a trunk", Run(|r| r.more.causes[1].mean(Cause::Channel))),
    row("incoming.spent.peers", Time(""), LESS, "mean time that faxes from facsimiles to terminals waited for answers of other servers", Run(|r| r.more.causes[1].mean(Cause::Peers))),
    row("incoming.spent.reader", Time(""), LESS, "mean time that faxes from facsimiles to terminals waited for their readers", Run(|r| r.more.causes[1].mean(Cause::Reader))),
    row("incoming.spent.caller", Time(""), LESS, "mean time that faxes from facsimiles to terminals waited for their callers to dial again", Run(|r| r.more.causes[1].mean(Cause::Caller))),
    row("incoming.spent.copy", Time(""), LESS, "mean time that faxes from facsimiles to terminals waited for a second copy before they were accepted", Run(|r| r.more.causes[1].mean(Cause::SecondCopy))),
    row("wait.mean", Time(OF_CALLED), LESS, "from when a document is ready to be sent (coded, or in the one queue for all servers) until its first call begins, of those called: mean", Run(|r| time(r.wait, |t| t.mean))),
    row("wait.p50", Time(OF_CALLED), LESS, "the same, of those called: median", Run(|r| time(r.wait, |t| t.p50))),
    row("wait.p95", Time(OF_CALLED), LESS, "the same, of those called: 95th percentile", Run(|r| time(r.wait, |t| t.p95))),
    row("wait.p99", Time(OF_CALLED), LESS, "the same, of those called: 99th percentile", Run(|r| time(r.wait, |t| t.p99))),
    row("wait.max", Time(OF_CALLED), LESS, "the same, of those called: longest", Run(|r| time(r.wait, |t| t.max))),
    row("wait.share", Share, LESS, "documents that wait any time for their first call, whether it comes or not, as a share of the jobs offered", Run(|r| ratio(r.waited as f64, r.jobs().offered))),
    row("wait.too_long", Share, LESS, "documents that wait longer than acceptable-wait for their first call, or are given up without any, as a share of the jobs offered", Run(|r| ratio(r.waited_too_long as f64, r.jobs().offered))),
    row("waiting.mean", Number, LESS, "documents that are ready to be sent and whose first call has not begun, mean over time", Run(|r| Some(r.waiting_mean))),
    row("in_system.mean", Number, LESS, "jobs that have arrived and not come to their end, mean over time", Run(|r| Some(r.in_system_mean))),
    row("in_system.none", Share, NEITHER, "share of the time in which there is no such job", Run(|r| Some(r.in_system_none))),
    row("reading_time.mean", Time(""), LESS, "from a terminal's first request for an image until it has it: mean", Run(|r| time(r.reading_time, |t| t.mean))),
    row("reading_time.p50", Time(""), LESS, "the same: median", Run(|r| time(r.reading_time, |t| t.p50))),
    row("reading_time.p95", Time(""), LESS, "the same: 95th percentile", Run(|r| time(r.reading_time, |t| t.p95))),
    row("reading_time.p99", Time(""), LESS, "the same: 99th percentile", Run(|r| time(r.reading_time, |t| t.p99))),
    row("reading_time.max", Time(""), LESS, "the same: longest", Run(|r| time(r.reading_time, |t| t.max))),
    row("takeover_time.mean", Time(""), LESS, "from the question to the peers until the helper has the whole document: mean", Run(|r| time(r.takeover_time, |t| t.mean))),
    row("takeover_time.p50", Time(""), LESS, "the same: median", Run(|r| time(r.takeover_time, |t| t.p50))),
    row("takeover_time.p95", Time(""), LESS, "the same: 95th percentile", Run(|r| time(r.takeover_time, |t| t.p95))),
    row("takeover_time.p99", Time(""), LESS, "the same: 99th percentile", Run(|r| time(r.takeover_time, |t| t.p99))),
    row("takeover_time.max", Time(""), LESS, "the same: longest", Run(|r| time(r.takeover_time, |t| t.max))),
    row("takeovers", Number, NEITHER, "documents whose hand-over to a helper began, refused or broken off ones included", Run(|r| takeovers(r.of, |_| true))),
    row("takeovers.share", Share, NEITHER, "the same, as a share of the jobs offered", Run(|r| ratio(r.takeovers.iter().map(|kind| kind.count).sum::<u64>() as f64, r.jobs().offered))),
    row("takeovers.storage", Number, NEITHER, "documents whose hand-over to a helper began, for want of storage, or because a server that keeps a document is drained", Run(|r| takeovers(r.of, |t| t.cause == "storage"))),
    row("takeovers.line", Number, NEITHER, "the same, for want of a line", Run(|r| takeovers(r.of, |t| t.cause == "line"))),
    row("takeovers.unit", Number, NEITHER, "the same, for a failed FAX communication control, or because a server with a document to send is drained", Run(|r| takeovers(r.of, |t| t.cause == "unit"))),
    row("takeovers.imaging", Number, NEITHER, "the same, for failed image processing", Run(|r| takeovers(r.of, |t| t.cause == "imaging"))),
    row("takeovers.cost", Number, NEITHER, "the same, because it costs less there", Run(|r| takeovers(r.of, |t| t.cause == "lower cost"))),
    row("takeovers.lan", Number, NEITHER, "the same, whatever for, by the LAN", Run(|r| takeovers(r.of, |t| t.way == "lan"))),
    row("takeovers.pstn", Number, NEITHER, "the same, whatever for, by the public line", Run(|r| takeovers(r.of, |t| t.way == "pstn"))),
    row("asked.share", Share, NEITHER, "jobs about which a server asked its peers, as a share of the jobs offered", Run(|r| ratio(r.asked as f64, r.jobs().offered))),
    row("asked.mean", Number, NEITHER, "questions to peers about a document, each to one peer: mean per job offered", Run(|r| ratio(r.questions as f64, r.jobs().offered))),
    row("servers_up.mean", Number, MORE, "servers that run, mean over time", Run(|r| Some(r.servers_up_mean))).without_jobs(),
    row("servers_up.none", Share, NEITHER, "share of the time in which no server runs", Run(|r| Some(r.servers_up.none))).without_jobs(),
    row("servers_up.one", Share, NEITHER, "share of the time in which exactly one server runs", Run(|r| Some(r.servers_up.one))).without_jobs(),
    row("servers_up.all", Share, NEITHER, "share of the time in which all servers run", Run(|r| Some(r.servers_up.all))).without_jobs(),
    row("time_to_outage", Time(""), MORE, "from the end of the warm-up until no server runs for the first time", Run(|r| r.first_outage)).without_jobs(),
    row("under_repair.mean", Number, NEITHER, "parts under repair, mean over time; those that wait for a crew are not", Run(|r| Some(r.under_repair_mean))).without_jobs(),
    row("down_time.mean", Time(""), LESS, "from a server's stop until it runs again: mean", Run(|r| time(r.down_time, |t| t.mean))).without_jobs(),
    row("down_time.max", Time(""), LESS, "the same: longest", Run(|r| time(r.down_time, |t| t.max))).without_jobs(),
    row("detection_time.mean", Time(""), LESS, "from a server's stop until another misses its heartbeats: mean", Run(|r| time(r.detection_time, |t| t.mean))).without_jobs(),
    row("detection_time.sd", Time(""), NEITHER, "the same: standard deviation", Run(|r| time(r.detection_time, |t| t.sd))).without_jobs(),
    row("detection_time.min", Time(""), NEITHER, "the same: shortest", Run(|r| time(r.detection_time, |t| t.min))).without_jobs(),
    row("detection_time.max", Time(""), LESS, "the same: longest", Run(|r| time(r.detection_time, |t| t.max))).without_jobs(),
    row("jain.carried", Index, MORE, "Jain's index of the traffic carried by the servers: 1 is even", Run(|r| evenness(r.of, jain, |s| s.lines_busy_mean))),
    row("jain.pages", Index, MORE, "Jain's index of the pages sent and received by the servers: 1 is even", Run(|r| evenness(r.of, jain, |s| s.pages as f64))),
    row("jain.storage", Index, MORE, "Jain's index of the mean octets stored by the servers: 1 is even", Run(|r| evenness(r.of, jain, |s| s.storage_mean))),
    row("cv.carried", Index, LESS, "coefficient of variation of the traffic carried by the servers: 0 is even", Run(|r| evenness(r.of, coefficient_of_variation, |s| s.lines_busy_mean))),
    row("max_to_mean.carried", Index, LESS, "the largest traffic that a server carried, as a multiple of the mean: 1 is even", Run(|r| evenness(r.of, largest_to_mean, |s| s.lines_busy_mean))),
    row("messages.lan", Number, NEITHER, "messages that left over the LANs", Run(|r| count(r.messages_lan))),
    row("messages.pstn", Number, NEITHER, "messages that left over the public line", Run(|r| count(r.messages_pstn))),
    row("heartbeats", Number, NEITHER, "heartbeats that left, over the LANs or the public line; they are not among the messages", Run(|r| count(r.heartbeats))),
    row("mirrored", Number, NEITHER, "second copies that arrived at a mirror", Run(|r| count(r.mirrored))),
    row("in_doubt", Number, LESS, "times that nobody could tell whether the facsimile had a document", Run(|r| count(r.in_doubt))),
    row("accepted_with_one_copy", Number, LESS, "faxes that a server accepted without their second copy, because no peer was left (`accept-one-copy`)", Run(|r| count(r.more.with_one_copy))),
    row("referred", Number, NEITHER, "times that a server without disk space for a client's fax referred the client to a peer", Run(|r| count(r.more.referred))),
    row("given_up", Number, LESS, "jobs whose clients were told that the result is not known", Run(|r| count(r.given_up))),
    row("adopted", Number, NEITHER, "jobs that a server took over for good, from one that was dead or drained", Run(|r| count(r.adopted))),
    row("events", Number, NEITHER, "events handled, warm-up included; heartbeats don't count", Run(|r| count(r.events))),

    row("within(SPAN)", Share, MORE, "jobs delivered within this time, as a share of all offered: those refused, abandoned or lost, and those that wait still, were not; counted from when a document may be sent (send-at, hours); one for a terminal is delivered when it is whole in a server's storage; one that is on its way when the run ends counts with the share of those that had taken as long and then were in time", Within(|w| share(w.outgoing + w.incoming + w.internal))),
    row("outgoing.within(SPAN)", Share, MORE, "the same, from terminals to facsimiles", Within(|w| share(w.outgoing))),
    row("incoming.within(SPAN)", Share, MORE, "the same, from facsimiles to terminals", Within(|w| share(w.incoming))),
    row("internal.within(SPAN)", Share, MORE, "the same, from terminals to terminals", Within(|w| share(w.internal))),

    row("SERVER.sent", Number, NEITHER, "documents that the server sent to facsimiles", Server(|s| count(s.sent))),
    row("SERVER.received", Number, NEITHER, "documents that it received from facsimiles", Server(|s| count(s.received))),
    row("SERVER.pages", Number, NEITHER, "pages of both", Server(|s| count(s.pages))),
    row("SERVER.not_answered", Number, LESS, "calls of facsimiles that it did not answer", Server(|s| count(s.not_answered))),
    row("SERVER.asked", Number, NEITHER, "rounds in which it asked its peers", Server(|s| count(s.asked))),
    row("SERVER.unhelped", Number, LESS, "rounds in which nobody offered to help it", Server(|s| count(s.unhelped))),
    row("SERVER.handed_over", Number, NEITHER, "documents whose hand-over to a peer it began", Server(|s| count(s.handed_over))),
    row("SERVER.helped", Number, NEITHER, "documents whose hand-over to it a peer began", Server(|s| count(s.helped))),
    row("SERVER.lines_busy.mean", Erlang, NEITHER, "its busy lines, mean over time: the traffic it carried", Server(|s| Some(s.lines_busy_mean))),
    row("SERVER.lines_busy.max", Number, NEITHER, "its busy lines, the most at once", Server(|s| count(u64::from(s.lines_busy_max)))),
    row("SERVER.lines_busy.variance", Number, NEITHER, "its busy lines, variance over time; divided by the mean, the peakedness of the traffic", Server(|s| Some(s.lines_busy_variance))),
    row("SERVER.lines_busy.none", Share, NEITHER, "share of the time in which none of its lines is busy", Server(|s| (s.lines > 0).then_some(s.lines_none_busy))),
    row("SERVER.lines_busy.all", Share, NEITHER, "share of the time in which all its lines are busy: time congestion", Server(|s| (s.lines > 0).then_some(s.lines_all_busy))),
    row("SERVER.carried_share", Share, NEITHER, "its busy lines, mean over time, as a share of those of all servers", Server(|s| s.carried_share)),
    row("SERVER.waiting.mean", Number, LESS, "documents that wait for one of its lines, mean over time; none with rules that have one queue for all", Server(|s| s.waiting_mean)),
    row("SERVER.lines_busy.share", Share, NEITHER, "its busy lines, mean over time, as a share of its lines", Server(|s| (s.lines > 0).then(|| s.lines_busy_mean / f64::from(s.lines)))),
    row("SERVER.storage.mean", Octets, NEITHER, "octets in its storage, mean over time", Server(|s| Some(s.storage_mean))),
    row("SERVER.storage.max", Octets, NEITHER, "octets in its storage, the most at once", Server(|s| count(s.storage_max.get()))),
    row("SERVER.storage.share", Share, NEITHER, "octets in its storage, mean over time, as a share of its size", Server(|s| Some(s.storage_mean / s.storage.get() as f64))),
    row("SERVER.running", Share, MORE, "share of the time in which it runs: availability", Server(|s| Some(s.running))).without_jobs(),
    row("SERVER.storage.short", Share, LESS, "share of the time in which documents left low-water or less of its storage", Server(|s| Some(s.storage_short))),
    row("SERVER.storage.time_to_short", Time(""), NEITHER, "from the end of the warm-up until that is so for the first time", Server(|s| s.storage_first_short)),
    row("SERVER.imaging_busy", Share, NEITHER, "share of the time in which its image processing is busy", Server(|s| Some(s.imaging_busy))),
    row("SERVER.calls.made", Number, NEITHER, "calls that the server makes, and calls to the numbers that it answers, alone or with others", Server(|s| count(s.more.calls.all.made))),
    row("SERVER.calls.busy", Share, LESS, "calls.busy, of these calls of a server", Server(|s| busy(s.more.calls.all))),
    row("SERVER.calls.busy.busiest_hour", Share, LESS, "calls.busy.busiest_hour, of these calls of a server", Server(|s| busy(s.more.calls.busiest_hour))),
    row("SERVER.calls.incoming.made", Number, NEITHER, "calls to the numbers that the server answers, alone or with others", Server(|s| count(s.more.incoming_calls.all.made))),
    row("SERVER.calls.incoming.busy", Share, LESS, "calls.busy, of calls to the numbers that a server answers", Server(|s| busy(s.more.incoming_calls.all))),
    row("SERVER.calls.incoming.busy.busiest_hour", Share, LESS, "calls.busy.busiest_hour, of calls to the numbers that a server answers", Server(|s| busy(s.more.incoming_calls.busiest_hour))),
    row("SERVER.calls.engaged", Share, LESS, "calls of the server to a facsimile that was busy with others, as a share of SERVER.calls.made", Server(|s| ratio(s.more.calls.all.engaged as f64, s.more.calls.all.made))),

    row("LAN.utilisation", Share, NEITHER, "payload of the fax network's own as a share of the LAN's rate", Lan(|l| Some(l.utilisation))),
    row("LAN.load", Share, NEITHER, "the same, with the traffic of other stations", Lan(|l| Some(l.load))),
    row("LAN.congested", Share, LESS, "share of the time in which its interfaces found it congested", Lan(|l| Some(l.congested))),

    row("BRIDGE.utilisation", Share, NEITHER, "payload that it passed on as a share of the bridge's rate", Bridge(|b| Some(b.utilisation))),

    row("TRUNK.channels_busy.mean", Erlang, NEITHER, "busy channels, mean over time: the traffic that it carries", Trunk(|t| Some(t.busy_mean))),
    row("TRUNK.channels_busy.max", Number, NEITHER, "busy channels, the most at once", Trunk(|t| count(t.busy_max.into()))),
    row("TRUNK.channels_busy.share", Share, NEITHER, "busy channels, mean over time, as a share of its channels", Trunk(|t| Some(t.busy_mean / f64::from(t.channels)))),
    row("TRUNK.channels_busy.all", Share, NEITHER, "share of the time in which all its channels are busy: time congestion", Trunk(|t| Some(t.all_busy))),
    row("TRUNK.not_carried", Number, LESS, "calls that found a line and no idle channel: callers heard busy, documents waited", Trunk(|t| count(t.blocked))),
    row("TRUNK.calls.made", Number, NEITHER, "calls to and from the servers of the trunk", Trunk(|t| count(t.calls.all.made))),
    row("TRUNK.calls.busy", Share, LESS, "calls to and from its servers that found an idle line and no idle channel, as a share of TRUNK.calls.made", Trunk(|t| busy(t.calls.all))),
    row("TRUNK.calls.busy.busiest_hour", Share, LESS, "TRUNK.calls.busy in the busiest hour of the trunk, as in calls.busy.busiest_hour", Trunk(|t| busy(t.calls.busiest_hour))),
    row("TRUNK.calls.incoming.made", Number, NEITHER, "calls to the servers of the trunk", Trunk(|t| count(t.incoming_calls.all.made))),
    row("TRUNK.calls.incoming.busy", Share, LESS, "TRUNK.calls.busy, of calls from facsimiles alone", Trunk(|t| busy(t.incoming_calls.all))),
    row("TRUNK.calls.incoming.busy.busiest_hour", Share, LESS, "TRUNK.calls.busy.busiest_hour, of calls from facsimiles alone", Trunk(|t| busy(t.incoming_calls.busiest_hour))),
    row("TRUNK.calls.engaged", Share, LESS, "calls of its servers to a facsimile that was busy with others, as a share of TRUNK.calls.made", Trunk(|t| ratio(t.calls.all.engaged as f64, t.calls.all.made))),

    row("TRAFFIC.offered", Number, NEITHER, "jobs that the source of traffic brought", Traffic(|t| count(t.offered))),
    row("TRAFFIC.delivered", Number, MORE, "of these, delivered", Traffic(|t| count(t.delivered))),
    row("TRAFFIC.blocked", Share, LESS, "of these, share that was refused, or given up because no line was idle and no place to wait for one was left", Traffic(|t| ratio(t.blocked as f64, t.offered))),
    row("TRAFFIC.calls.made", Number, NEITHER, "calls for documents of the source of traffic", Traffic(|t| count(t.more.calls.all.made))),
    row("TRAFFIC.calls.busy", Share, LESS, "calls.busy, of the calls for its documents: how many callers hear busy", Traffic(|t| busy(t.more.calls.all))),
    row("TRAFFIC.calls.busy.busiest_hour", Share, LESS, "calls.busy.busiest_hour, of the calls for its documents", Traffic(|t| busy(t.more.calls.busiest_hour))),
    row("TRAFFIC.calls.engaged", Share, LESS, "calls for its documents to a facsimile that was busy with others, as a share of TRAFFIC.calls.made", Traffic(|t| ratio(t.more.calls.all.engaged as f64, t.more.calls.all.made))),
    row("TRAFFIC.takeovers.share", Share, NEITHER, "hand-overs of its documents to helpers that began, as a share of its jobs", Traffic(|t| ratio(t.takeovers as f64, t.offered))),
    row("TRAFFIC.wait.mean", Time(OF_CALLED), LESS, "wait.mean, of its documents", Traffic(|t| ratio(t.wait_total, t.dialled))),
    row("TRAFFIC.wait.share", Share, LESS, "documents that wait any time for their first call, whether it comes or not, as a share of its jobs", Traffic(|t| ratio(t.waited as f64, t.offered))),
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
