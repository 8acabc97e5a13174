//! Tests of the job ledger, which records how each job (one fax) ends. Small scenarios cover each
//! possible outcome, the counting of duplicates (`doubled`) and late results, and recovery from
//! faults.

use faxsim::record::{JobCounts, Record};
use faxsim::scenario::{self, Overrides};
use faxsim::simulation;

/// Two servers on a LAN, one client and one facsimile (a remote fax machine). Each
/// test appends its own traffic and faults. The policy is the default, the patent's protocol, and
/// `servers[0]` in a record is server 14.
const NETWORK: &str = r#"
policy = "patent"
equipment = "1993"
length = "1 h"

[lans.lan11]

[servers.server14]
lan = "lan11"

[servers.server15]
lan = "lan11"

[clients.pc52]
lan = "lan11"
server = "server14"
read-after = "10 min"

[facsimiles.fax57]
lines = 2

[documents.letter]
pages = ["itu1", "itu1", "itu1"]
"#;

const OUTGOING_FAX: &str = r#"
[[traffic]]
name = "sent"
from = "pc52"
to = "fax57"
documents = "letter"
at = "10 s"
"#;

const INCOMING_FAX: &str = r#"
[[traffic]]
name = "received"
from = "fax57"
to = "pc52"
documents = "letter"
at = "10 s"
"#;

/// Runs [`NETWORK`] with the TOML `sections` appended and the `--set` options in `overrides`.
fn run(sections: &[&str], overrides: &[&str]) -> Record {
    let text = format!("{NETWORK}{}", sections.concat());
    let overrides = overrides.iter().map(|&option| option.to_owned()).collect();
    let loaded = scenario::parse("story.toml", &text, &Overrides { seed: None, set: overrides })
        .unwrap_or_else(|error| panic!("{error}"));
    let scenario = &loaded.scenario;
    let finished = simulation::run(scenario, &mut (), &mut |_| true);
    finished.expect("the run is not cancelled").results(scenario).record
}

#[test]
fn outgoing_fax_is_delivered_once_the_recipient_has_it() {
    let record = run(&[OUTGOING_FAX], &[]);
    assert_eq!(record.outgoing, JobCounts { offered: 1, delivered: 1, ..JobCounts::default() });
    // `result_time` has one sample for each client that was notified of its job's result.
    assert_eq!(record.result_time.all.count, 1);
}

#[test]
fn incoming_fax_is_delivered_once_displayed() {
    let record = run(&[INCOMING_FAX], &[]);
    assert_eq!(record.incoming, JobCounts { offered: 1, delivered: 1, ..JobCounts::default() });
    assert_eq!(record.reading_time.count, 1);
}

#[test]
fn unread_incoming_fax_is_in_flight() {
    let record = run(&[INCOMING_FAX], &["pc52.read-after=2 h"]);
    assert_eq!(
        record.incoming,
        JobCounts { offered: 1, delivered: 1, in_flight: 1, ..JobCounts::default() }
    );
    assert_eq!(record.late_results, 0, "the client was notified in time");
}

/// The three pages take about 750 KiB as bitmaps.
#[test]
fn bitmap_larger_than_the_disk_is_refused() {
    let record = run(&[OUTGOING_FAX], &["server14.disk=512 KiB"]);
    assert_eq!(record.outgoing, JobCounts { offered: 1, rejected: 1, ..JobCounts::default() });
}

#[test]
fn unanswered_incoming_fax_is_rejected_after_the_last_retry() {
    let modem_fault = "[[faults]]\nname = \"unit\"\npart = \"server14.modem\"\nat = \"0 s\"\n";
    let record = run(&[INCOMING_FAX, modem_fault], &["traffic.received.redials=2"]);
    assert_eq!(record.incoming, JobCounts { offered: 1, rejected: 1, ..JobCounts::default() });
    assert_eq!(record.servers[0].not_answered, 3, "the first call and two redials");
}

#[test]
fn fax_to_an_always_busy_number_is_abandoned() {
    let record = run(&[OUTGOING_FAX], &["fax57.busy=1"]);
    assert_eq!(record.outgoing, JobCounts { offered: 1, failed: 1, ..JobCounts::default() });
    assert_eq!(record.result_time.all.count, 1, "the client was notified");
}

#[test]
fn received_fax_is_lost_when_the_disk_fails() {
    let disk_fault = "[[faults]]\npart = \"server14.disk\"\nat = \"5 min\"\n";
    let record = run(&[INCOMING_FAX, disk_fault], &[]);
    assert_eq!(record.incoming, JobCounts { offered: 1, lost: 1, ..JobCounts::default() });
}

#[test]
fn fax_is_lost_when_its_server_never_restarts() {
    let crash = "[[faults]]\npart = \"server14\"\nat = \"5 min\"\n";
    let record = run(&[INCOMING_FAX, crash], &[]);
    assert_eq!(record.incoming, JobCounts { offered: 1, lost: 1, ..JobCounts::default() });
}

#[test]
fn fax_survives_when_its_server_restarts() {
    let crash = "[[faults]]\npart = \"server14\"\nat = \"5 min\"\nrepair-after = \"2 min\"\n";
    let record = run(&[INCOMING_FAX, crash], &[]);
    assert_eq!(record.incoming, JobCounts { offered: 1, delivered: 1, ..JobCounts::default() });
}

/// Server 14's line is out of order at first, so server 15 sends on its behalf. Meanwhile the line
/// is repaired, and server 14 restarts, forgets the handover, and sends the fax too.
#[test]
fn patent_protocol_sends_twice_after_a_restart() {
    let faults = r#"
[[faults]]
name = "telephone"
part = "server14.line"
at = "0 s"
repair-after = "30 s"

[[faults]]
name = "restart"
part = "server14"
at = "40 s"
repair-after = "2 s"
"#;
    let record = run(&[OUTGOING_FAX, faults], &[]);
    assert_eq!(record.outgoing, JobCounts { offered: 1, delivered: 1, ..JobCounts::default() });
    assert_eq!(record.duplicates, 1);
}

/// Server 14 restarts between sending the last page and receiving its confirmation.
#[test]
fn a_conventional_server_sends_twice_after_a_restart() {
    let restart = "[[faults]]\npart = \"server14\"\nat = \"82 s\"\nrepair-after = \"2 s\"\n";
    let record = run(&[OUTGOING_FAX, restart], &["policy=conventional"]);
    assert_eq!(record.outgoing, JobCounts { offered: 1, delivered: 1, ..JobCounts::default() });
    assert_eq!(record.duplicates, 1);
}

#[test]
fn jobs_that_arrive_during_the_warm_up_do_not_count() {
    let record = run(&[OUTGOING_FAX, INCOMING_FAX], &["warm-up=20 s", "traffic.received.at=30 s"]);
    assert_eq!(record.outgoing, JobCounts::default());
    assert_eq!(record.incoming, JobCounts { offered: 1, delivered: 1, ..JobCounts::default() });
}

#[test]
fn slow_result_counts_as_late() {
    let record = run(&[OUTGOING_FAX], &["late-after=30 s"]);
    assert_eq!(record.late, 1);
    assert_eq!(run(&[OUTGOING_FAX], &[]).late, 0);
}

/// Server 14's modem has failed, so it asks server 15 for help. Server 15 is down
/// and never answers. By the time the request times out, the modem works again.
#[test]
fn job_uses_modem_repaired_while_peers_were_asked() {
    let faults = r#"
[[faults]]
name = "stopped"
part = "server15"
at = "0 s"

[[faults]]
name = "unit"
part = "server14.modem"
at = "60 s"
repair-after = "10 s"
"#;
    let record = run(&[OUTGOING_FAX, faults], &[]);
    assert_eq!(record.outgoing, JobCounts { offered: 1, delivered: 1, ..JobCounts::default() });
    // Server 14 asked its peers once, and got no offer.
    assert_eq!((record.servers[0].asked, record.servers[0].unhelped), (1, 1));
}

/// Like the previous test, but the component that fails is image processing.
#[test]
fn job_uses_imaging_repaired_while_peers_were_asked() {
    let faults = r#"
[[faults]]
name = "stopped"
part = "server15"
at = "0 s"

[[faults]]
name = "imaging"
part = "server14.imaging"
at = "5 s"
repair-after = "20 s"
"#;
    let record = run(&[OUTGOING_FAX, faults], &[]);
    assert_eq!(record.outgoing, JobCounts { offered: 1, delivered: 1, ..JobCounts::default() });
}

/// Server 14 runs short of space and hands the incoming document over to server 15. Neither server
/// has space for all of it, so the caller must not get a confirmation.
#[test]
fn full_disks_stall_the_caller_even_during_a_handover() {
    let long_document = "[documents.long]\npages = [\"itu1\", \"itu1\", \"itu1\", \"itu1\", \"itu1\", \
                \"itu1\", \"itu1\", \"itu1\"]\n";
    let overrides = [
        "traffic.received.documents=long",
        "traffic.received.redials=0",
        "server14.disk=48 KiB",
        "server14.low-water=16 KiB",
        "server15.disk=48 KiB",
        "server15.low-water=16 KiB",
    ];
    let record = run(&[INCOMING_FAX, long_document], &overrides);
    assert_eq!(record.incoming, JobCounts { offered: 1, rejected: 1, ..JobCounts::default() });
    assert_eq!(record.servers[0].received, 0);
}

/// The server crashes when every page is confirmed and the caller is about to hang up.
#[test]
fn fully_confirmed_fax_survives_a_restart() {
    let crash = "[[faults]]\npart = \"server14\"\nat = \"79 s\"\nrepair-after = \"5 s\"\n";
    let record = run(&[INCOMING_FAX, crash], &[]);
    assert_eq!(record.incoming, JobCounts { offered: 1, delivered: 1, ..JobCounts::default() });
    assert_eq!(record.servers[0].received, 1);
}

/// The fax is delivered, but the LAN fails before the client can be notified of the result.
#[test]
fn missing_result_counts_as_a_late_result() {
    let lan_fault = "[[faults]]\npart = \"lan11\"\nat = \"40 s\"\n";
    let record = run(&[OUTGOING_FAX, lan_fault], &[]);
    assert_eq!(record.outgoing, JobCounts { offered: 1, delivered: 1, ..JobCounts::default() });
    assert_eq!((record.result_time.all.count, record.late, record.late_results), (0, 0, 1));
}
