//! Tests of what recipients, callers and senders experience when their server crashes and another
//! server takes over its faxes. A fax's owner is the server that currently deals with its client.

use faxsim::record::Record;
use faxsim::scenario::{self, Overrides};
use faxsim::simulation;

/// Server 14 lacks disk space, relays an incoming fax to server 15, and then crashes. The crash is
/// the fault `stop14`.
const NETWORK: &str = r#"
equipment = "1993"
policy = "hardened"
length = "3 h"

[lans.lan11]

[servers.server14]
lan = "lan11"
disk = "64 KiB"
low-water = "32 KiB"

[servers.server15]
lan = "lan11"

[load-balancers.ward]
servers = ["server14", "server15"]

[clients.pc52]
lan = "lan11"
server = ["server14", "server15"]
read-after = "1 min"

[facsimiles.fax57]

[documents.letter]
pages = ["itu1", "itu1", "itu1", "itu1", "itu1"]

[[traffic]]
name = "received"
from = "fax57"
to = "pc52"
documents = "letter"
at = "10 s"

[[faults]]
name = "stop14"
part = "server14"
at = "115 s"
repair-after = "40 s"
"#;

/// Crashes server 14 after the last page has reached server 15, but before server 14 has confirmed
/// that page to the caller.
const CRASH_BEFORE_CONFIRMATION: &str = "stop14.at=114127 ms";

fn run(set: &[&str]) -> Record {
    run_network(NETWORK, set)
}

fn run_network(network: &str, set: &[&str]) -> Record {
    let set = set.iter().map(|&option| option.to_owned()).collect();
    let loaded = scenario::parse("stop.toml", network, &Overrides { seed: None, set })
        .unwrap_or_else(|error| panic!("{error}"));
    let scenario = &loaded.scenario;
    let run = simulation::run(scenario, &mut (), &mut |_| true);
    run.expect("the run is not cancelled").results(scenario).record
}

/// Server 14 notifies the client of a fax and then crashes, and server 15 takes the fax over. The
/// client requests the fax from the restarted server 14, and must still get it exactly once.
#[test]
fn client_gets_the_fax_from_its_new_owner() {
    let record = run(&[]);
    assert_eq!((record.jobs().delivered, record.duplicates), (1, 0));
    let longest = record.delivery_time.incoming.max;
    assert!(longest < 200.0, "{longest} s");
}

/// After a dropped call, the calling fax machine starts again from page 1. If the servers kept the
/// first transmission, the recipient gets a duplicate.
#[test]
fn resent_fax_is_a_duplicate_if_the_first_was_kept() {
    let duplicates = |set: &[&str]| {
        let record = run(&[&[CRASH_BEFORE_CONFIRMATION], set].concat());
        let jobs = record.jobs();
        assert_eq!((jobs.delivered, jobs.rejected), (1, 0), "{set:?}");
        record.duplicates
    };
    assert_eq!(duplicates(&[]), 1);
    // The caller dials the load balancer while server 14 stays down, so server 15 answers the second
    // call. There is one duplicate whether or not the first fax has been read by then.
    let peer_answers = ["pc52.number=\"ward\"", "stop14.repair-after=1 h"];
    assert_eq!(duplicates(&peer_answers), 1);
    assert_eq!(duplicates(&[peer_answers[0], peer_answers[1], "pc52.read-after=1 h"]), 1);
    // Server 14 restarts before it is declared dead, and tells server 15 to delete its copy. Only
    // the second transmission is then delivered.
    assert_eq!(duplicates(&["stop14.repair-after=5 s"]), 0);
}

/// Server 14 accepts an outgoing fax and crashes before it can tell the client so. The client fails
/// over to server 15, and submits the fax again.
#[test]
fn fax_is_sent_by_the_server_its_client_failed_over_to() {
    // Crash server 14 just before the second output of its protocol, instead of at a fixed time.
    let network = NETWORK.replace("at = \"115 s\"", "before-output = 2");
    // Returns the numbers of delivered, duplicated and in-doubt faxes. A fax is in doubt if no
    // server can tell whether its recipient got it.
    let counts_with = |repair_option: &str| {
        // These options turn the traffic named `received` into an outgoing fax.
        let set = ["failover=true", "server14.disk=10 MiB", "received.from=pc52"];
        let record = run_network(
            &network,
            &[&set[..], &["received.to=fax57", "received.at=1 s", repair_option]].concat(),
        );
        (record.jobs().delivered, record.duplicates, record.in_doubt)
    };
    assert_eq!(counts_with("stop14.repair-after=5 s"), (1, 0, 0));
    // Server 14 restarts after an hour. By then server 15 has sent the fax and forgotten it, so
    // server 14 cannot find out whether it was sent, and sends it again.
    assert_eq!(counts_with("stop14.repair-after=1 h"), (1, 1, 1));
}
