//! Telephony behaviour: resuming dropped calls, full or failed trunks, send windows, priorities,
//! and the breakdown of delays by cause.
//!
//! In the scenarios, a facsimile is a remote fax machine, and `policy=patent` selects the patent's
//! policy.

use faxsim::internals::record::causes::{Cause, FailureReason, LatencyBreakdown};
use faxsim::record::{JobCounts, Results};
use faxsim::scenario::{self, Overrides};
use faxsim::simulation::{self, Observer, Outcome, Settlement, TraceEvent};
use faxsim::units::{Span, Time};

/// Records each fax when it is settled, that is, when its outcome is known. An entry holds the
/// outcome, the time and the latency breakdown.
#[derive(Default)]
struct SettlementLog(Vec<(Settlement, Time, LatencyBreakdown)>);

impl Observer for SettlementLog {
    fn see(&mut self, _: Time, _: &TraceEvent) {}

    fn reckon(&mut self, now: Time, settlement: &Settlement, breakdown: &LatencyBreakdown) {
        assert_eq!(
            breakdown.spent.total(),
            now.since(settlement.arrived),
            "the breakdown adds up to the total latency"
        );
        self.0.push((*settlement, now, *breakdown));
    }
}

impl SettlementLog {
    /// Returns the time at which each fax was delivered, in seconds from the start of the run, or
    /// `None` for a fax that was not delivered. The faxes are in job order.
    fn delivery_times(&self) -> Vec<Option<u64>> {
        let mut settlements: Vec<_> = self.0.iter().collect();
        settlements.sort_by_key(|(settlement, ..)| settlement.job);
        let to_seconds = |at: Time| at.as_nanos() / 1_000_000_000;
        let is_delivered = |settlement: &Settlement| settlement.outcome == Some(Outcome::Delivered);
        settlements
            .into_iter()
            .map(|(settlement, at, _)| is_delivered(settlement).then(|| to_seconds(*at)))
            .collect()
    }
}

fn simulate(text: &str, overrides: &[&str]) -> (Results, SettlementLog) {
    let overrides = overrides.iter().map(|&option| option.to_owned()).collect();
    let loaded = scenario::parse("site.toml", text, &Overrides { seed: None, set: overrides });
    let scenario = loaded.unwrap_or_else(|error| panic!("{error}")).scenario;
    let mut settlements = SettlementLog::default();
    let run = simulation::run(&scenario, &mut settlements, &mut |_| true)
        .expect("the run is not cancelled");
    (run.results(&scenario), settlements)
}

fn outgoing_jobs(text: &str, overrides: &[&str]) -> JobCounts {
    simulate(text, overrides).0.record.outgoing
}

#[test]
fn server_resumes_with_remaining_pages_after_dropped_call() {
    const LONG_DOCUMENTS: &str = r#"
length = "20 d"
policy = "conventional"
[servers.fax]
lines = 20
[facsimiles.remote]
modem = "14400 V.17"
ecm = true
coding = "MMR"
lines = 10000
fails-in-page = 0.05
[documents.report]
pages = ["itu1"]
count = 20
[[traffic]]
rate = "20 /h"
"#;
    // A fax is abandoned at its third dropped call. This is the probability that 20 pages get
    // through with at most two drops, from the negative binomial distribution.
    let expected = 0.905;
    for policy in ["policy=conventional", "policy=patent", "policy=hardened"] {
        let jobs = outgoing_jobs(LONG_DOCUMENTS, &[policy]);
        let fraction = jobs.delivered as f64 / jobs.offered as f64;
        assert!((fraction - expected).abs() < 0.012, "{policy}: {fraction}");
    }
    // The same result is expected if the document has a fixed holding time (call duration), which
    // is divided evenly among the pages.
    let fixed_holding_time = ["documents.report.holding-time=\"20 min\""];
    let jobs = outgoing_jobs(LONG_DOCUMENTS, &fixed_holding_time);
    assert!((jobs.delivered as f64 / jobs.offered as f64 - expected).abs() < 0.012);
}

#[test]
fn resumed_call_takes_only_the_remaining_holding_time() {
    const DROPPED_CALL: &str = r#"
length = "2 h"
policy = "conventional"
setup-time = "0 s"
[servers.a]
[documents.call]
pages = ["itu1", "itu1", "itu1", "itu1"]
holding-time = "20 min"
[[traffic]]
at = "0 s"
[[faults]]
part = "a.line"
at = "13 min"
repair-after = "1 s"
"#;
    // When the line fails, two of four pages are through (10 of 20 min). The other two take 10 min
    // in the next call.
    let (_, settlements) = simulate(DROPPED_CALL, &["servers.a.imaging-rate=\"1000 Gbit/s\""]);
    // The server waits 1 min before it redials.
    assert_eq!(settlements.delivery_times(), [Some((13 + 1 + 10) * 60)]);
}

#[test]
fn dial_limit_covers_all_attempts_of_a_fax() {
    const UNRELIABLE_RECIPIENT: &str = r#"
length = "5 d"
policy = "conventional"
[servers.fax]
lines = 20
[facsimiles.remote]
lines = 10000
busy = 0.85
fails-before-page = 0.9
[[traffic]]
rate = "20 /h"
"#;
    let (_, settlements) = simulate(UNRELIABLE_RECIPIENT, &[]);
    // The default limit is 12 call attempts per fax.
    assert_eq!(settlements.0.iter().map(|(settlement, ..)| settlement.dials).max(), Some(12));
}

#[test]
fn facsimile_restarts_from_first_page_unless_it_resumes() {
    const DROPPED_INCOMING_CALL: &str = r#"
length = "1 h"
setup-time = "0 s"
[servers.a]
[facsimiles.fax]
[documents.call]
pages = ["itu1", "itu1"]
holding-time = "10 min"
[[traffic]]
from = "fax"
at = "0 s"
redial-after = "60 s"
[[faults]]
part = "a.line"
at = "6 min"
repair-after = "1 s"
"#;
    for policy in ["policy=conventional", "policy=patent", "policy=hardened"] {
        let minute_stored = |overrides: &[&str]| {
            let (_, settlements) =
                simulate(DROPPED_INCOMING_CALL, &[&[policy], overrides].concat());
            let (settlement, ..) = &settlements.0[0];
            settlement.stored.expect("the fax is stored").as_nanos() / 60_000_000_000
        };
        // The second call starts at minute 7. It takes 10 min for both pages, or 5 min for the last
        // one.
        assert_eq!(
            (minute_stored(&[]), minute_stored(&["facsimiles.fax.resumes=true"])),
            (17, 12),
            "{policy}"
        );
    }
}

/// Two servers with ten-minute faxes to send, more than their shared trunk can carry at once.
const SHARED_TRUNK: &str = r#"
length = "12 h"
policy = "conventional"
setup-time = "0 s"
[servers.a]
lines = 4
imaging-rate = "1000 Gbit/s"
[servers.b]
lines = 4
imaging-rate = "1000 Gbit/s"
[trunks.sip]
channels = 4
[clients.ta]
server = "a"
[clients.tb]
server = "b"
[documents.call]
pages = ["itu1"]
holding-time = "10 min"
[[traffic]]
name = "first"
from = "ta"
interval = "1 s"
at-most = 4
[[traffic]]
name = "second"
from = "tb"
interval = "20 s"
at-most = 12
"#;

#[test]
fn no_channel_stays_idle_while_faxes_are_waiting() {
    let with_crash = format!("{SHARED_TRUNK}[[faults]]\npart = \"a\"\nat = \"5 min\"\n");
    let (results, settlements) = simulate(&with_crash, &[]);
    let last_delivery = settlements.delivery_times().into_iter().flatten().max();
    assert_eq!(
        last_delivery,
        Some(5 * 60 + 3 * 600),
        "server b sends its twelve faxes, four at a time, after server a crashes"
    );
    // `causes[0]` covers outgoing faxes.
    assert!(results.record.causes[0].mean(Cause::Channel) > Some(60.0));
}

#[test]
fn servers_share_one_queue_for_the_channels_of_a_trunk() {
    let base_overrides =
        ["traffic.first.interval=\"40 s\"", "traffic.first.at-most=5", "trunks.sip.channels=1"];
    // Returns the index of the traffic source and the submission time of each fax, in order of
    // delivery.
    let delivery_order = |overrides: &[&str]| {
        let (_, settlements) = simulate(SHARED_TRUNK, &[&base_overrides, overrides].concat());
        let mut finished: Vec<_> = settlements
            .0
            .iter()
            .map(|(settlement, at, _)| (*at, settlement.arrived, settlement.source))
            .collect();
        finished.sort_unstable();
        finished.into_iter().map(|(_, arrived, source)| (source, arrived)).collect::<Vec<_>>()
    };
    let fifo_order = delivery_order(&[]);
    assert!(fifo_order.iter().map(|(_, arrived)| arrived).is_sorted(), "{fifo_order:?}");
    let priority_order = delivery_order(&["traffic.first.priority=1"]);
    // Skip the first fax, which finds the channel free whatever its priority.
    let sources: Vec<_> = priority_order.iter().skip(1).map(|(source, _)| *source).collect();
    assert!(sources.is_sorted(), "all urgent faxes come first: {priority_order:?}");
}

/// A trunk with three channels for a server with twelve lines.
const UNDERSIZED_TRUNK: &str = r#"
equipment = "1993"
length = "100 h"
policy = "conventional"
[servers.fax]
lines = 12
[trunks.sip]
channels = 3
[[traffic]]
rate = "120 /h"
"#;

#[test]
fn full_trunk_queues_or_rejects_calls_as_configured() {
    // Returns the fraction delivered within 5 min, the mean seconds spent in retry intervals, and
    // the mean seconds spent waiting for a channel.
    let measure = |overrides: &[&str]| {
        let (results, _) = simulate(UNDERSIZED_TRUNK, overrides);
        let values = results.values();
        let metric = |name: &str| values.iter().find(|it| it.name == name).unwrap().value.unwrap();
        (
            metric("outgoing.within(5 min)"),
            metric("outgoing.spent.pauses"),
            metric("outgoing.spent.channel"),
        )
    };
    let (on_time_queued, retry_wait, channel_wait) = measure(&[]);
    assert!(on_time_queued > 0.999 && retry_wait == 0.0 && channel_wait > 5.0);
    let (on_time_busy, retry_wait, channel_wait) = measure(&["trunks.sip.when-full=busy"]);
    // An M/G/3 model with retries after 184 s predicts 88.6 %. The retry intervals count as waiting
    // for a channel, because the full trunk caused them. So `retry_wait` is still zero.
    assert!(
        (0.87..0.90).contains(&on_time_busy) && retry_wait == 0.0 && channel_wait > 20.0,
        "{on_time_busy}"
    );
    let (on_time_no_answer, ..) = measure(&["trunks.sip.when-full=no-answer"]);
    assert!(
        on_time_no_answer < on_time_busy,
        "the retry interval after no answer is longer: {on_time_no_answer}"
    );
}

#[test]
fn spare_trunk_carries_calls_during_trunk_outage() {
    const TRUNK_OUTAGE: &str = r#"
equipment = "1993"
[servers.fax]
lines = 4
[trunks.sip]
channels = 4
[trunks.spare]
channels = 1
servers = ["fax"]
[[traffic]]
rate = "100 /h"
[[faults]]
part = "sip"
at = "10 h"
repair-after = "2 h"
"#;
    let without_spare =
        TRUNK_OUTAGE.replace("[trunks.spare]\nchannels = 1\nservers = [\"fax\"]\n", "");
    let (results, _) = simulate(&without_spare, &[]);
    // `causes[0]` covers outgoing faxes, and its `ends` counts the failures by reason.
    let causes = &results.record.causes[0];
    // A fax is abandoned after 12 attempts, 5 min apart. Faxes submitted in the first 64 of the
    // outage's 120 min therefore fail before the trunk is repaired.
    assert!((85..=130).contains(&results.record.outgoing.failed), "{:?}", results.record.outgoing);
    assert_eq!(causes.ends.get(&FailureReason::Outage), Some(&results.record.outgoing.failed));
    assert!(outgoing_jobs(TRUNK_OUTAGE, &[]).failed < 10, "one channel carries most faxes");
    assert_eq!(outgoing_jobs(TRUNK_OUTAGE, &["trunks.spare.channels=4"]).failed, 0);
}

#[test]
fn channels_can_be_reserved_by_direction_or_shared_with_voice() {
    // 6 erlangs of incoming calls on 10 channels. `heavy_outgoing` adds 20 erlangs of outgoing
    // faxes, enough to fill every channel.
    const TWO_WAY_TRUNK: &str = r#"
length = "100 h"
policy = "conventional"
[servers.fax]
lines = 40
imaging-rate = "1000 Gbit/s"
disk = "1000 GiB"
[trunks.sip]
channels = 10
[documents.letter]
pages = ["itu1"]
holding-time = "2 min"
[[traffic]]
name = "in"
from = "remote"
rate = "180 /h"
redials = 0
[[traffic]]
name = "out"
rate = "0 /h"
expires-after = "1 h"
"#;
    let blocking = |overrides: &[&str]| {
        let jobs = simulate(TWO_WAY_TRUNK, overrides).0.record.incoming;
        jobs.rejected as f64 / jobs.offered as f64
    };
    let assert_near = |value: f64, expected: f64| {
        assert!((value - expected).abs() < 0.01, "got {value}, expected {expected}");
    };
    // The Erlang B blocking probability for 6 erlangs on 10 channels. The values below come from
    // the same formula.
    assert_near(blocking(&[]), 0.0431);
    let heavy_outgoing = "traffic.out.rate=\"600 /h\"";
    assert!(blocking(&[heavy_outgoing]) > 0.5);
    assert_near(blocking(&[heavy_outgoing, "trunks.sip.incoming-only=10"]), 0.0431);
    // Only six channels are left for incoming calls.
    assert_near(blocking(&["trunks.sip.outgoing-only=4"]), 0.2649);
    // 4 erlangs of voice calls bring the total to 10 erlangs.
    assert_near(blocking(&["trunks.sip.other-traffic=\"4 erlang\""]), 0.2146);
    // A forwarded call takes two channels, so only five calls fit at once.
    assert_near(blocking(&["traffic.in.channels=2"]), 0.3604);
}

#[test]
fn call_that_needs_two_channels_waits_while_only_one_is_idle() {
    const ODD_TRUNK: &str = r#"
        length = "4 h"
        servers.fax = { count = 2, lines = 4 }
        trunks.sip.channels = 3
        [[traffic]]
        rate = "30 /h"
        channels = 2
    "#;
    let results = |overrides: &[&str]| simulate(ODD_TRUNK, overrides).0;
    for policy in ["patent", "hardened", "ranked", "static-proxy", "ordered-list", "shared-queue"] {
        let option = format!("policy={policy}");
        // One call fits at a time, as on a trunk with a single channel and ordinary calls.
        let single = results(&[&option, "sip.channels=1", "traffic.1.channels=1"]);
        let double = results(&[&option]);
        assert!(
            double.record.events < 2 * single.record.events,
            "{policy}: {} events",
            double.record.events
        );
        assert!(
            double.record.outgoing.delivered + 2 >= single.record.outgoing.delivered,
            "{policy}"
        );
    }
}

#[test]
fn hung_modem_leaves_callers_unanswered() {
    const HUNG_MODEM: &str = r#"
length = "400 h"
[servers.fax]
lines = 4
[documents.letter]
pages = ["itu1"]
holding-time = "2 min"
[[traffic]]
from = "remote"
rate = "30 /h"
redials = 0
[[faults]]
part = "fax.line"
at = "0 s"
hangs = true
"#;
    let (results, _) = simulate(HUNG_MODEM, &[]);
    let jobs = results.record.incoming;
    // `causes[1]` covers incoming faxes, and its `ends` counts the failures by reason.
    let unanswered_fraction = results.record.causes[1].ends[&FailureReason::CallerUnanswered]
        as f64
        / jobs.offered as f64;
    // A call that reaches the hung first line rings there for 64 s, unanswered. Calls that arrive
    // in the meantime are answered on the next line. So a call goes unanswered exactly if it finds
    // the first line idle. That probability is one minus the Erlang B blocking probability of a
    // single line.
    let expected = 1.0 - (30.0 * 64.0 / 3_600.0) / (1.0 + 30.0 * 64.0 / 3_600.0);
    assert!(
        (unanswered_fraction - expected).abs() < 0.02,
        "got {unanswered_fraction}, expected {expected}"
    );
}

#[test]
fn switched_off_recipient_gets_only_faxes_still_being_retried() {
    const NINE_FAXES: &str = r#"
start = "Mon 11:00"
length = "6 h"
[servers.fax]
lines = 4
[facsimiles.customer]
[documents.letter]
pages = ["itu1"]
holding-time = "1 min"
[[traffic]]
at = ["11:10", "11:30", "11:50", "12:10", "12:30", "12:50", "13:10", "13:30", "13:50"]
"#;
    let with_fault = format!(
        "{NINE_FAXES}[[faults]]\npart = \"customer\"\nat = \"12:00\"\nrepair-after = \"2 h\"\n"
    );
    // The recipient is off from 12:00 to 14:00, either through a fault or because it is only on
    // from 14:00 until 12:00. A fax is retried for about an hour, so the three submitted between
    // 12:00 and 13:00 are abandoned.
    for (text, overrides) in
        [(&*with_fault, &[][..]), (NINE_FAXES, &["facsimiles.customer.hours=\"14:00-12:00\""])]
    {
        let delivered: Vec<_> =
            simulate(text, overrides).1.delivery_times().iter().map(Option::is_some).collect();
        assert_eq!(
            delivered,
            [true, true, true, false, false, false, true, true, true],
            "{overrides:?}"
        );
    }
}

#[test]
fn fax_interrupted_by_crash_waits_for_server_restart() {
    const CRASH_DURING_CALL: &str = r#"
policy = "hardened"
length = "6 h"
[servers.fax]
[documents.letter]
pages = ["itu1"]
holding-time = "10 min"
[[traffic]]
at = "0 s"
[[faults]]
part = "fax"
at = "5 min"
repair-after = "2 h"
"#;
    let (results, settlements) = simulate(CRASH_DURING_CALL, &[]);
    assert_eq!(results.record.outgoing.delivered, 1);
    assert_eq!(settlements.0[0].2.spent.on(Cause::Down), Span::from_secs(2 * 3_600));
}

#[test]
fn retry_intervals_can_be_a_list() {
    const RETRY_SCHEDULE: &str = r#"
length = "3 h"
setup-time = "0 s"
[servers.fax]
dials = 5
redial-after-busy = ["5 min", "5 min", "15 min", "40 min"]
[facsimiles.customer]
busy = 1
[[traffic]]
at = "0 s"
"#;
    let (results, settlements) = simulate(RETRY_SCHEDULE, &[]);
    let (settlement, at, breakdown) = &settlements.0[0];
    // The recipient is always busy (`busy = 1`). `end` is the failure reason, and `Cause::Pause` is
    // the time spent in retry intervals.
    assert_eq!((settlement.dials, breakdown.end), (5, Some(FailureReason::Busy)));
    assert_eq!(breakdown.spent.on(Cause::Pause), Span::from_secs((5 + 5 + 15 + 40) * 60));
    assert!(at.since(Time::ZERO) < Span::from_secs(66 * 60) && results.record.outgoing.failed == 1);
}

#[test]
fn toll_calls_are_made_only_in_their_send_window() {
    const TOLL_CALLS: &str = r#"
policy = "conventional"
start = "Fri 09:00"
length = "4 d"
setup-time = "0 s"
[servers.fax]
lines = 1
imaging-rate = "1000 Gbit/s"
[documents.letter]
pages = ["itu1"]
holding-time = "1 h"
[[traffic]]
name = "toll"
at = ["Fri 10:00", "Fri 18:00", "Sat 11:00", "Mon 06:50", "Mon 07:00", "Mon 07:10"]
hours = "Mon-Fri 17:00-08:30, Sat, Sun"
expires-after = "3 h"
"#;
    // Converts a clock time, `days` after Friday, to seconds from the start of the run.
    let run_seconds_at =
        |days: u64, hour: u64, minute: u64| Some(((days * 24 + hour - 9) * 60 + minute) * 60);
    for policy in ["policy=conventional", "policy=patent", "policy=hardened"] {
        // The last fax is still waiting for a line when the send window closes on Monday at 08:30.
        // Its three-hour expiry timer only runs within the window, so the fax is sent in the
        // evening.
        let expected = [
            run_seconds_at(0, 18, 0),
            run_seconds_at(0, 19, 0),
            run_seconds_at(1, 12, 0),
            run_seconds_at(3, 7, 50),
            run_seconds_at(3, 8, 50),
            run_seconds_at(3, 18, 0),
        ];
        assert_eq!(simulate(TOLL_CALLS, &[policy]).1.delivery_times(), expected, "{policy}");
    }
}

#[test]
fn urgent_fax_overtakes_newsletter_in_every_queue() {
    const NEWSLETTER: &str = r#"
length = "12 h"
[servers.fax]
lines = 4
[documents.letter]
pages = ["itu1"]
holding-time = "2 min"
[[traffic]]
name = "newsletter"
at = "0 s"
batch = 1000
expires-after = "1 d"
[[traffic]]
name = "urgent"
at = "1 min"
priority = 1
"#;
    for policy in ["policy=conventional", "policy=patent", "policy=hardened"] {
        let urgent_delivery_time = *simulate(NEWSLETTER, &[policy])
            .1
            .delivery_times()
            .last()
            .expect("the faxes were settled");
        assert!(
            urgent_delivery_time.is_some_and(|at| at < 5 * 60),
            "{policy}: {urgent_delivery_time:?}"
        );
    }
}

#[test]
fn main_cause_of_delay_and_failure_reasons_are_reported() {
    const FLYERS: &str = r#"
equipment = "1993"
policy = "conventional"
length = "1 h"
[servers.fax]
lines = 60
[documents.flyer]
pages = ["itu1"]
holding-time = "30 s"
[[traffic]]
at = "0 s"
batch = 1000
"#;
    // Returns the largest cause of delay other than the call itself, and the number of failed faxes
    // by reason.
    let bottleneck_and_failures = |overrides: &[&str]| {
        let (results, _) = simulate(FLYERS, overrides);
        // `causes[0]` covers outgoing faxes.
        let causes = &results.record.causes[0];
        let mean = |cause| causes.mean(cause).unwrap();
        let waiting_causes = Cause::ALL.iter().copied().filter(|&cause| cause != Cause::Call);
        (waiting_causes.max_by(|&a, &b| mean(a).total_cmp(&mean(b))), causes.ends.clone())
    };
    let no_failures = std::collections::BTreeMap::new();
    // With enough disk space, the bottleneck is encoding the pages.
    assert_eq!(
        bottleneck_and_failures(&["servers.fax.disk=\"10 GiB\""]),
        (Some(Cause::Coding), no_failures.clone())
    );
    let fast_server = [
        "servers.fax.imaging-rate=\"1 Gbit/s\"",
        "servers.fax.disk=\"10 GiB\"",
        "lans.lan.ideal=true",
    ];
    assert_eq!(bottleneck_and_failures(&fast_server), (Some(Cause::Line), no_failures));
    let failures = bottleneck_and_failures(
        &[&fast_server[..], &["servers.fax.lines=1", "traffic.1.expires-after=\"10 min\""]]
            .concat(),
    )
    .1;
    assert_eq!(failures.keys().collect::<Vec<_>>(), [&FailureReason::Expired]);
    let (results, _) = simulate(
        FLYERS,
        &[
            "servers.fax.disk=\"300 kB\"",
            "servers.fax.low-water=\"0 B\"",
            "documents.flyer.count=9",
        ],
    );
    assert_eq!(results.record.causes[0].ends[&FailureReason::TooLarge], 1000);
}
