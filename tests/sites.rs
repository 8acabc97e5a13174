//! Surroundings that real sites have: servers that stop while others run, numbers that are called one call
//! at a time, calls that follow each other without a pause, calls that fail by chance, trunks.

use faxsim::record::{JobCounts, Record};
use faxsim::scenario::{self, Overrides};
use faxsim::{simulation, systems};

/// Two servers, one of which is down from 2 h to 4 h; all clients and callers have to do with that one.
const DOWN: &str = r#"
length = "8 h"

[lans.lan]
[servers.a]
lan = "lan"
lines = 4
[servers.b]
lan = "lan"
lines = 4
[terminals.pc]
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
    let scenario = loaded.unwrap_or_else(|problem| panic!("{problem}")).scenario;
    simulation::run(&scenario, &mut (), &mut |_| true).expect("nobody stops it").record(&scenario)
}

#[test]
fn clients_and_callers_of_a_server_that_is_down_turn_to_another() {
    for system in systems::BUILT_IN_POLICIES {
        let rules = format!("rules={}", system.name);
        let record = run(DOWN, &[&rules, "failover=true"]);
        assert_eq!((record.jobs().delivered, record.stranded), (7, 0), "{rules}");
        assert!(
            record.outgoing.delivered == 4 && record.delivery_time.outgoing.max < 60.0,
            "{rules}"
        );
        assert_eq!(record.servers[0].not_answered, 0, "{rules}");
    }
}

#[test]
fn without_the_key_they_wait_or_give_up_and_are_counted() {
    let record = run(DOWN, &["rules=conventional"]);
    assert_eq!((record.stranded, record.incoming.refused, record.outgoing.delivered), (3, 1, 4));
    assert!(record.delivery_time.outgoing.max > 3_600.0, "until the server runs again");
    let both = DOWN.replace("[[faults]]", "[[faults]]\npart = \"b\"\nat = \"2 h\"\n\n[[faults]]");
    assert_eq!(run(&both, &["rules=conventional"]).stranded, 0, "no other runs");
}

#[test]
fn all_peers_stand_in_for_a_server_and_nobody_else() {
    let third = format!("{DOWN}\n[servers.c]\nlan = \"lan\"\n");
    let record = run(&third, &["rules=conventional", "failover=true", "out.batch=20"]);
    let sent: Vec<_> = record.servers.iter().map(|server| server.sent).collect();
    assert!(sent[0] == 40 && sent[1] + sent[2] == 40 && sent[1].min(sent[2]) > 10, "{sent:?}");
    let alone = format!("{third}peers = []\n");
    let alone = alone.replace("[servers.a]", "[servers.a]\npeers = [\"b\"]");
    let alone = alone.replace("[servers.b]", "[servers.b]\npeers = [\"a\"]");
    let record = run(&alone, &["rules=conventional", "failover=true"]);
    let sent: Vec<_> = record.servers.iter().map(|server| server.sent).collect();
    assert_eq!(sent, [2, 2, 0], "`c` is no peer");
}

/// A call every hour that takes an hour.
const END_TO_END: &str = r#"
rules = "conventional"
length = "1 d"
setup-time = "0 s"

[lans.lan]
ideal = true
[servers.s]
lan = "lan"
imaging-rate = "1000 Gbit/s"
diagnosis-time = "0 s"
[terminals.pc]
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
fn a_call_that_begins_when_another_ends_does_not_overlap_it() {
    let incoming = END_TO_END.replace("from = \"pc\"\nto = \"fax\"", "from = \"fax\"\nto = \"pc\"");
    for text in [END_TO_END, &incoming] {
        let record = run(text, &["s.lines=2"]);
        assert_eq!(record.servers[0].lines_busy_max, 1);
        let record = run(text, &["s.waiting-room=0"]);
        assert_eq!((record.blocked, record.servers[0].not_answered), (0, 0));
        assert!(record.jobs().delivered >= 22, "{:?}", record.jobs());
    }
}

/// More documents at once than lines, all to one machine that takes one call at a time.
const TO_ONE_NUMBER: &str = r#"
length = "6 h"

[lans.lan]
[servers.s]
lan = "lan"
lines = 5
[terminals.pc]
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
fn a_server_does_not_dial_a_number_that_it_is_calling() {
    for system in systems::BUILT_IN_POLICIES {
        let rules = format!("rules={}", system.name);
        let record = run(TO_ONE_NUMBER, &[&rules]);
        assert_eq!(record.outgoing.delivered, 21, "{rules}");
        // One after the other, beside the call to somebody else: no busy signal, after which it would wait 3 min.
        assert_eq!(record.servers[0].lines_busy_max, 2, "{rules}");
        assert!(record.delivery_time.outgoing.max < 21.0 * 80.0, "{rules}");
        // A number with several lines takes several calls.
        let record = run(TO_ONE_NUMBER, &[&rules, "shop.lines=3"]);
        assert_eq!(
            (record.outgoing.delivered, record.servers[0].lines_busy_max),
            (21, 4),
            "{rules}"
        );
    }
}

#[test]
fn who_waits_for_a_number_is_neither_forgotten_nor_called_too_late() {
    for system in systems::BUILT_IN_POLICIES {
        let rules = format!("rules={}", system.name);
        let record = run(TO_ONE_NUMBER, &[&rules, "offers.expires-after=5 min"]);
        assert!(record.outgoing.delivered < 10, "{rules}: {:?}", record.outgoing);
        assert_eq!(record.outgoing.delivered + record.outgoing.abandoned, 21, "{rules}");
        let most = record.result_time.outgoing.max;
        assert!(most < 400.0, "{rules}: told after {most} s");
        for part in ["s", "s.unit"] {
            let fault = format!(
                "[[faults]]\npart = \"{part}\"\nat = \"3 min\"\nrepair-after = \"1 min\"\n"
            );
            let record = run(&format!("{TO_ONE_NUMBER}{fault}"), &[&rules]);
            assert_eq!(record.outgoing.delivered, 21, "{rules}, {part}");
        }
    }
}

/// All lines are wanted by others, too: a document that waits for its number has its turn for a line.
#[test]
fn who_waits_for_a_number_waits_for_a_line_as_all_others_do() {
    for system in systems::BUILT_IN_POLICIES {
        let rules = format!("rules={}", system.name);
        let set =
            [&rules, "s.lines=1", "offers.batch=5", "others.batch=100", "others.expires-after=1 d"];
        let record = run(TO_ONE_NUMBER, &set);
        assert_eq!(record.traffic[0].delivered, 5, "{rules}");
        assert_eq!(record.outgoing.delivered, 105, "{rules}");
    }
}

#[test]
fn a_call_that_nobody_answers_holds_its_line_for_a_minute() {
    let unanswered = ["shop.no-answer=1", "offers.batch=1", "s.dials=1", "others.active=false"];
    let record = run(TO_ONE_NUMBER, &unanswered);
    assert_eq!(record.outgoing.abandoned, 1);
    // T0 of T.30, after 4 s of dialling.
    assert!((record.servers[0].lines_busy_mean * 6.0 * 3_600.0 - 64.0).abs() < 0.001);
}

#[test]
fn calls_break_off_by_chance_before_a_page_or_in_one() {
    let set = ["offers.batch=400", "shop.lines=400", "s.lines=400", "s.storage=1 GiB", "s.tries=1"];
    let delivered =
        |more: &[&str]| run(TO_ONE_NUMBER, &[&set[..], more].concat()).traffic[0].delivered;
    assert_eq!(delivered(&[]), 400);
    // Of two pages each gets through with 0.8: 256 documents, give or take 4 standard deviations.
    let (both, before) =
        (delivered(&["shop.fails-in-page=0.2"]), delivered(&["shop.fails-before-page=0.5"]));
    assert!((218..=294).contains(&both), "{both}");
    assert!((160..=240).contains(&before), "{before}");
    assert_eq!(delivered(&["shop.fails-in-page=1"]) + delivered(&["shop.fails-before-page=1"]), 0);
}

/// The same calls fail whichever server makes them: what is drawn belongs to the document and its dial.
#[test]
fn policies_see_the_same_calls_fail() {
    let two = format!("{TO_ONE_NUMBER}[servers.t]\nlan = \"lan\"\nlines = 200\n");
    let set =
        ["offers.batch=100", "shop.lines=400", "shop.fails-in-page=0.3", "s.tries=1", "t.tries=1"];
    let under = |rules: &str, lines: &str| {
        let record = run(&two, &[&set[..], &[rules, lines, "s.storage=1 GiB"]].concat());
        (record.traffic[0].delivered, record.servers[1].sent > 0)
    };
    let (alone, helped) =
        (under("rules=conventional", "s.lines=200"), under("rules=seed", "s.lines=20"));
    assert_eq!((alone.1, helped.1), (false, true));
    assert_eq!(alone.0, helped.0);
}

/// Two servers with lines enough share a trunk: M/M/3/3 with 3 erlang loses 34.6 % of all calls.
const TRUNK: &str = r#"
rules = "conventional"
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
[terminals.pc]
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
fn calls_of_servers_that_share_a_trunk_share_its_channels() {
    let record = run(TRUNK, &[]);
    let trunk = &record.trunks[0];
    let blocked = record.blocked as f64 / record.jobs().offered as f64;
    assert!((blocked - 0.346).abs() < 0.015, "{blocked}");
    assert!((trunk.busy_mean - 3.0 * (1.0 - 0.346)).abs() < 0.06, "{trunk:?}");
    assert!((trunk.all_busy - 0.346).abs() < 0.015 && trunk.busy_max == 3, "{trunk:?}");
    assert_eq!(trunk.blocked, record.blocked, "their own lines never run out first");
    assert!(record.servers.iter().any(|server| server.not_answered > 0), "callers hear busy");
}

#[test]
fn a_document_waits_for_a_channel_as_for_a_line() {
    for rules in ["conventional", "seed", "hardened", "shared-queue", "ideal-pool"] {
        let rules = format!("rules={rules}");
        let set = [&rules, "s.waiting-room=100000", "length=4 h", "out.expires-after=1 d"];
        let record = run(TRUNK, &set);
        let JobCounts { offered, delivered, in_flight, .. } = record.outgoing;
        assert!(
            delivered + in_flight == offered && in_flight < 40,
            "{rules}: {:?}",
            record.outgoing
        );
        assert_eq!(record.trunks[0].busy_max, 3, "{rules}");
        if !rules.contains("queue") && !rules.contains("pool") {
            let [one, other] = [0, 1].map(|server: usize| record.servers[server].sent as f64);
            assert!((0.7..1.4).contains(&(one / other)), "{rules}: {one}, {other}: each in turn");
        }
    }
}
