//! Tests of conditions found at real installations: failover when a server is down, numbers that
//! take one call at a time, back-to-back calls, random call failures, and shared trunks.

use faxsim::record::{JobCounts, Record};
use faxsim::scenario::{self, Overrides};
use faxsim::simulation;

/// Two servers, with four outgoing and three incoming faxes. All clients and callers use server
/// `a`, which is down from 2 h to 4 h. Two outgoing faxes and one incoming fax fall in that outage.
const SERVER_DOWN: &str = r#"
length = "8 h"

[lans.lan]
[servers.a]
lan = "lan"
lines = 4
[servers.b]
lan = "lan"
lines = 4
[clients.pc]
lan = "lan"
server = "a"
read-after = "1 min"
[facsimiles.fax]
lines = 20
[documents.letter]
pages = ["itu1"]

[[traffic]]
name = "out"
from = "pc"
to = "fax"
documents = "letter"
at = ["1 h", "3 h", "3.5 h", "5 h"]

[[traffic]]
name = "in"
from = "fax"
to = "pc"
documents = "letter"
at = ["1 h", "3 h", "5 h"]

[[faults]]
part = "a"
at = "2 h"
repair-after = "2 h"
"#;

fn run(text: &str, set: &[&str]) -> Record {
    let set = set.iter().map(|&option| option.to_owned()).collect();
    let loaded = scenario::parse("site.toml", text, &Overrides { seed: None, set });
    let scenario = loaded.unwrap_or_else(|error| panic!("{error}")).scenario;
    simulation::run(&scenario, &mut (), &mut |_| true)
        .expect("the run is not cancelled")
        .results(&scenario)
        .record
}

#[test]
fn clients_and_callers_fail_over_when_a_server_is_down() {
    for built_in in faxsim::internals::systems::BUILT_IN_POLICIES {
        let policy = format!("policy={}", built_in.name);
        let record = run(SERVER_DOWN, &[&policy, "failover=true"]);
        assert_eq!((record.jobs().delivered, record.stranded), (7, 0), "{policy}");
        assert!(
            record.outgoing.delivered == 4 && record.delivery_time.outgoing.max < 60.0,
            "{policy}"
        );
        assert_eq!(record.servers[0].not_answered, 0, "{policy}");
    }
}

/// A fax is stranded if its client or caller finds its server down while another server is up.
#[test]
fn without_failover_faxes_are_counted_as_stranded() {
    let record = run(SERVER_DOWN, &["policy=conventional"]);
    assert_eq!((record.stranded, record.incoming.rejected, record.outgoing.delivered), (3, 1, 4));
    assert!(
        record.delivery_time.outgoing.max > 3_600.0,
        "outgoing faxes wait until the server restarts"
    );
    let both_down =
        SERVER_DOWN.replace("[[faults]]", "[[faults]]\npart = \"b\"\nat = \"2 h\"\n\n[[faults]]");
    assert_eq!(run(&both_down, &["policy=conventional"]).stranded, 0, "no other server is up");
}

#[test]
fn failover_uses_all_peers_and_only_peers() {
    let three_servers = format!("{SERVER_DOWN}\n[servers.c]\nlan = \"lan\"\n");
    // Four batches of 20 faxes. Server `a` sends two of them, and its peers share the two that fall
    // in its outage.
    let record = run(&three_servers, &["policy=conventional", "failover=true", "out.batch=20"]);
    let sent: Vec<_> = record.servers.iter().map(|server| server.sent).collect();
    assert!(sent[0] == 40 && sent[1] + sent[2] == 40 && sent[1].min(sent[2]) > 10, "{sent:?}");
    let c_isolated = format!("{three_servers}peers = []\n");
    let c_isolated = c_isolated.replace("[servers.a]", "[servers.a]\npeers = [\"b\"]");
    let c_isolated = c_isolated.replace("[servers.b]", "[servers.b]\npeers = [\"a\"]");
    let record = run(&c_isolated, &["policy=conventional", "failover=true"]);
    let sent: Vec<_> = record.servers.iter().map(|server| server.sent).collect();
    assert_eq!(sent, [2, 2, 0], "`c` is not a peer");
}

/// One hour-long call every hour. The LAN, the server's processing and call setup take almost no
/// time.
const BACK_TO_BACK: &str = r#"
policy = "conventional"
length = "1 d"
setup-time = "0 s"

[lans.lan]
ideal = true
[servers.s]
lan = "lan"
imaging-rate = "1000 Gbit/s"
diagnosis-time = "0 s"
[clients.pc]
lan = "lan"
server = "s"
read-after = "1 s"
[facsimiles.fax]
lines = 9
[pages.dot]
raw = "1 B"
mh = "1 B"
mr = "1 B"
mmr = "1 B"
[documents.call]
pages = ["dot"]
holding-time = "1 h"

[[traffic]]
name = "calls"
from = "pc"
to = "fax"
documents = "call"
interval = "1 h"
"#;

#[test]
fn back_to_back_calls_do_not_overlap() {
    let incoming =
        BACK_TO_BACK.replace("from = \"pc\"\nto = \"fax\"", "from = \"fax\"\nto = \"pc\"");
    for text in [BACK_TO_BACK, &incoming] {
        let record = run(text, &["s.lines=2"]);
        assert_eq!(record.servers[0].lines_busy_max, 1);
        // Now there is one line and no queue (`waiting-room`), so any overlap would block a call.
        let record = run(text, &["s.waiting-room=0"]);
        assert_eq!((record.blocked, record.servers[0].not_answered), (0, 0));
        assert!(record.jobs().delivered >= 22, "{:?}", record.jobs());
    }
}

/// The traffic `offers` is a batch of 20 advertising faxes, more than the server has lines. All go
/// to one machine (`shop`) that takes one call at a time. The traffic `others` is one fax to a
/// different number.
const TO_ONE_NUMBER: &str = r#"
length = "6 h"

[lans.lan]
[servers.s]
lan = "lan"
lines = 5
[clients.pc]
lan = "lan"
server = "s"
[facsimiles.shop]
[facsimiles.fax]
lines = 9
[documents.letter]
pages = ["itu1", "itu4"]

[[traffic]]
name = "offers"
from = "pc"
to = "shop"
documents = "letter"
at = "0 s"
batch = 20

[[traffic]]
name = "others"
from = "pc"
to = "fax"
documents = "letter"
at = "10 s"
"#;

#[test]
fn server_does_not_dial_a_number_it_is_already_calling() {
    for built_in in faxsim::internals::systems::BUILT_IN_POLICIES {
        let policy = format!("policy={}", built_in.name);
        let record = run(TO_ONE_NUMBER, &[&policy]);
        assert_eq!(record.outgoing.delivered, 21, "{policy}");
        // The batch is sent sequentially, in parallel with the call to the other number. No call
        // gets a busy signal, which would cost a 3 min retry interval.
        assert_eq!(record.servers[0].lines_busy_max, 2, "{policy}");
        // The bound allows for all 21 calls in a row, at up to 80 s each.
        assert!(record.delivery_time.outgoing.max < 21.0 * 80.0, "{policy}");
        // A number with several lines takes several calls.
        let record = run(TO_ONE_NUMBER, &[&policy, "shop.lines=3"]);
        assert_eq!(
            (record.outgoing.delivered, record.servers[0].lines_busy_max),
            (21, 4),
            "{policy}"
        );
    }
}

#[test]
fn faxes_queued_for_a_number_can_expire_and_survive_faults() {
    for built_in in faxsim::internals::systems::BUILT_IN_POLICIES {
        let policy = format!("policy={}", built_in.name);
        let record = run(TO_ONE_NUMBER, &[&policy, "offers.expires-after=5 min"]);
        assert!(record.outgoing.delivered < 10, "{policy}: {:?}", record.outgoing);
        assert_eq!(record.outgoing.delivered + record.outgoing.failed, 21, "{policy}");
        let max_result_time = record.result_time.outgoing.max;
        assert!(max_result_time < 400.0, "{policy}: notified after {max_result_time} s");
        for part in ["s", "s.modem"] {
            let fault = format!(
                "[[faults]]\npart = \"{part}\"\nat = \"3 min\"\nrepair-after = \"1 min\"\n"
            );
            let record = run(&format!("{TO_ONE_NUMBER}{fault}"), &[&policy]);
            assert_eq!(record.outgoing.delivered, 21, "{policy}, {part}");
        }
    }
}

/// The faxes of `others` compete for the server's only line. A fax that has been waiting for its
/// destination number to become free must still get its turn on the line.
#[test]
fn faxes_queued_for_a_number_are_not_starved_of_lines() {
    for built_in in faxsim::internals::systems::BUILT_IN_POLICIES {
        let policy = format!("policy={}", built_in.name);
        let set = [
            &policy,
            "s.lines=1",
            "offers.batch=5",
            "others.batch=100",
            "others.expires-after=1 d",
        ];
        let record = run(TO_ONE_NUMBER, &set);
        assert_eq!(record.traffic[0].delivered, 5, "{policy}");
        assert_eq!(record.outgoing.delivered, 105, "{policy}");
    }
}

#[test]
fn unanswered_call_holds_its_line_for_a_minute() {
    let unanswered = [
        "shop.no-answer=1",
        "offers.batch=1",
        "s.dials=1",
        "others.active=false",
        "equipment=1993",
    ];
    let record = run(TO_ONE_NUMBER, &unanswered);
    assert_eq!(record.outgoing.failed, 1);
    // 4 s of dialling plus T.30's timer T0 (60 s).
    assert!((record.servers[0].lines_busy_mean * 6.0 * 3_600.0 - 64.0).abs() < 0.001);
}

#[test]
fn calls_drop_randomly_before_or_during_a_page() {
    // With `tries=1`, a fax is abandoned after its first dropped call.
    let set = ["offers.batch=400", "shop.lines=400", "s.lines=400", "s.disk=1 GiB", "s.tries=1"];
    let delivered = |extra_options: &[&str]| {
        run(TO_ONE_NUMBER, &[&set[..], extra_options].concat()).traffic[0].delivered
    };
    assert_eq!(delivered(&[]), 400);
    // Of the 400 documents, expect 256 to get through when each of the two pages succeeds with
    // probability 0.8, and 200 when half the calls fail before a page. The ranges are 4 standard
    // deviations wide on either side.
    let with_in_page_failures = delivered(&["shop.fails-in-page=0.2"]);
    let with_pre_page_failures = delivered(&["shop.fails-before-page=0.5"]);
    assert!((218..=294).contains(&with_in_page_failures), "{with_in_page_failures}");
    assert!((160..=240).contains(&with_pre_page_failures), "{with_pre_page_failures}");
    assert_eq!(delivered(&["shop.fails-in-page=1"]) + delivered(&["shop.fails-before-page=1"]), 0);
}

/// The same calls fail whichever server makes them, because the random draws are keyed by document
/// and attempt.
#[test]
fn policies_see_the_same_calls_fail() {
    let two_servers = format!("{TO_ONE_NUMBER}[servers.t]\nlan = \"lan\"\nlines = 200\n");
    let set =
        ["offers.batch=100", "shop.lines=400", "shop.fails-in-page=0.3", "s.tries=1", "t.tries=1"];
    // Returns the number of faxes delivered, and whether the second server sent any.
    let run_under = |policy: &str, lines_option: &str| {
        let record =
            run(&two_servers, &[&set[..], &[policy, lines_option, "s.disk=1 GiB"]].concat());
        (record.traffic[0].delivered, record.servers[1].sent > 0)
    };
    // Under `patent`, server `s` has too few lines, so server `t` takes over some faxes.
    let standalone = run_under("policy=conventional", "s.lines=200");
    let with_takeovers = run_under("policy=patent", "s.lines=20");
    assert_eq!((standalone.1, with_takeovers.1), (false, true));
    assert_eq!(standalone.0, with_takeovers.0);
}

/// Two servers with ample lines share a trunk of three channels. With no queue
/// (`waiting-room = 0`), this is an M/M/3/3 system offered 3 erlangs, which blocks 34.6 % of calls.
const SHARED_TRUNK: &str = r#"
policy = "conventional"
length = "40 h"
setup-time = "0 s"

[trunks.sip]
channels = 3

[lans.lan]
ideal = true
[servers.s]
count = 2
lan = "lan"
lines = 9
waiting-room = 0
imaging-rate = "1000 Gbit/s"
diagnosis-time = "0 s"
[clients.pc]
count = 2
lan = "lan"
server = "s"
read-after = "1 s"
[facsimiles.fax]
lines = 900
[pages.dot]
raw = "1 B"
mh = "1 B"
mr = "1 B"
mmr = "1 B"
[documents.call]
pages = ["dot"]
holding-time = { exponential = "1 min" }

[[traffic]]
name = "out"
from = "pc"
to = "fax"
documents = "call"
rate = "90 /h"

[[traffic]]
name = "in"
from = "fax"
to = "pc"
documents = "call"
rate = "90 /h"
redials = 0
"#;

#[test]
fn shared_trunk_blocks_calls_as_erlang_b_predicts() {
    let record = run(SHARED_TRUNK, &[]);
    let trunk = &record.trunks[0];
    let blocked_fraction = record.blocked as f64 / record.jobs().offered as f64;
    assert!((blocked_fraction - 0.346).abs() < 0.015, "{blocked_fraction}");
    assert!((trunk.busy_mean - 3.0 * (1.0 - 0.346)).abs() < 0.06, "{trunk:?}");
    assert!((trunk.all_busy - 0.346).abs() < 0.015 && trunk.busy_max == 3, "{trunk:?}");
    assert_eq!(trunk.blocked, record.blocked, "the servers never run out of lines first");
    assert!(
        record.servers.iter().any(|server| server.not_answered > 0),
        "callers get a busy signal"
    );
}

#[test]
fn documents_queue_for_a_channel_as_for_a_line() {
    for policy in ["conventional", "patent", "hardened", "shared-queue", "ideal-pool"] {
        let policy = format!("policy={policy}");
        let set = [&policy, "s.waiting-room=100000", "length=4 h", "out.expires-after=1 d"];
        let record = run(SHARED_TRUNK, &set);
        let JobCounts { offered, delivered, in_flight, .. } = record.outgoing;
        assert!(delivered == offered && in_flight < 40, "{policy}: {:?}", record.outgoing);
        assert_eq!(record.trunks[0].busy_max, 3, "{policy}");
        if !policy.contains("queue") && !policy.contains("pool") {
            let [first_sent, second_sent] =
                [0, 1].map(|server: usize| record.servers[server].sent as f64);
            assert!(
                (0.7..1.4).contains(&(first_sent / second_sent)),
                "{policy}: {first_sent}, {second_sent}: the servers take turns"
            );
        }
    }
}
