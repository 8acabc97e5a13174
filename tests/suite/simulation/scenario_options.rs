//! Tests of scenario options, mostly those that exist for comparison with queueing theory: holding
//! times, ideal LANs, arrival processes, queue limits, repair crews and lines kept for a server's
//! own clients. These are full runs with real protocols. In the overrides, `policy=patent` selects the
//! patent's protocol, and `policy=conventional` servers without load sharing.

use faxsim::record::Record;
use faxsim::scenario::{self, Overrides, Scenario};
use faxsim::simulation;
use faxsim::simulation::{Observer, TraceEvent};
use faxsim::units::Time;

/// Two servers with one line each, a client PC and a remote fax machine, simulated for an hour.
/// Every call takes 60 s, and the LAN and image processing take practically no time.
const OFFICE: &str = r#"
length = "1 h"
setup-time = "4 s"
[lans.lan]
ideal = true
[servers.s0]
lan = "lan"
imaging-rate = "1000 Gbit/s"
diagnosis-time = "0 s"
[servers.s1]
lan = "lan"
imaging-rate = "1000 Gbit/s"
diagnosis-time = "0 s"
[clients.pc]
lan = "lan"
server = "s0"
read-after = "0 s"
[facsimiles.fax]
lines = 100
[documents.call]
pages = ["itu1", "itu4"]
holding-time = "60 s"
"#;

/// The start of a traffic table. Each test appends the keys that define the arrivals.
pub(super) const OUTGOING: &str =
    "[[traffic]]\nname = \"out\"\nfrom = \"pc\"\nto = \"fax\"\ndocuments = \"call\"\n";
const INCOMING: &str =
    "[[traffic]]\nname = \"in\"\nfrom = \"fax\"\nto = \"pc\"\ndocuments = \"call\"\n";

pub(super) fn office_scenario(tables: &str, overrides: &[&str]) -> Scenario {
    let overrides = overrides.iter().map(|&option| option.to_owned()).collect();
    let text = format!("{OFFICE}{tables}");
    let loaded = scenario::parse("office.toml", &text, &Overrides { seed: None, set: overrides });
    loaded.unwrap_or_else(|problem| panic!("{problem}")).scenario
}

fn run_office(tables: &str, overrides: &[&str]) -> Record {
    let scenario = office_scenario(tables, overrides);
    let run = simulation::run(&scenario, &mut (), &mut |_| true);
    run.expect("the run was not cancelled").results(&scenario).record
}

fn assert_near(value: f64, expected: f64) {
    assert!((value - expected).abs() < 1e-4, "{value} is not {expected}");
}

/// Records the second at which each job arrives.
#[derive(Default)]
struct ArrivalTimes(Vec<u64>);

impl Observer for ArrivalTimes {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        if matches!(event, TraceEvent::Offered { .. }) {
            self.0.push(now.since(Time::ZERO).as_nanos() / 1_000_000_000);
        }
    }
}

/// Returns the arrival times, in seconds, of outgoing traffic whose table ends with `arrival_keys`.
fn arrival_times(arrival_keys: &str, overrides: &[&str]) -> Vec<u64> {
    let scenario = office_scenario(&format!("{OUTGOING}{arrival_keys}"), overrides);
    let mut arrivals = ArrivalTimes::default();
    simulation::run(&scenario, &mut arrivals, &mut |_| true).expect("the run was not cancelled");
    arrivals.0
}

#[test]
fn call_occupies_its_line_for_the_holding_time_including_dialling() {
    for traffic in [OUTGOING, INCOMING] {
        let record = run_office(&format!("{traffic}at = \"10 s\"\n"), &[]);
        assert_eq!(record.jobs().delivered, 1);
        assert_near(record.servers[0].lines_busy_mean, 60.0 / 3_600.0);
    }
    let short = run_office(&format!("{OUTGOING}at = \"10 s\"\n"), &["call.holding-time=1 s"]);
    assert_near(short.servers[0].lines_busy_mean, 1.0 / 3_600.0);
    let sampled = run_office(
        &format!("{OUTGOING}at = \"10 s\"\n"),
        &["call.holding-time={ uniform = [\"9 s\", \"9 s\"] }"],
    );
    assert_near(sampled.servers[0].lines_busy_mean, 9.0 / 3_600.0);
}

#[test]
fn call_to_a_busy_number_occupies_the_line_only_during_setup() {
    // The number is always busy, and the server makes only one attempt.
    let overrides = ["fax.busy=1", "s0.dials=1"];
    let record = run_office(&format!("{OUTGOING}at = \"10 s\"\n"), &overrides);
    assert_near(record.servers[0].lines_busy_mean, 4.0 / 3_600.0);
}

#[test]
fn ideal_lan_takes_no_time_unless_it_is_down() {
    let traffic = format!("{OUTGOING}at = \"10 s\"\n");
    assert_near(run_office(&traffic, &[]).delivery_time.outgoing.mean, 60.0);
    let slow_lan_delivery_time =
        run_office(&traffic, &["lan.ideal=false", "lan.rate=1 Mbit/s"]).delivery_time.outgoing.mean;
    assert!(slow_lan_delivery_time > 64.0, "{slow_lan_delivery_time}");
    // The LAN is down from 5 s to 65 s, so the fax submitted at 10 s waits 55 s before its call.
    let fault = "[[faults]]\npart = \"lan\"\nat = \"5 s\"\nrepair-after = \"1 min\"\n";
    assert_near(
        run_office(&format!("{traffic}{fault}"), &[]).delivery_time.outgoing.mean,
        55.0 + 60.0,
    );
}

#[test]
fn arrivals_follow_interval_batch_size_and_limit() {
    let overrides = ["length=2 min"];
    assert_eq!(arrival_times("interval = \"30 s\"\n", &overrides), [30, 60, 90, 120]);
    assert_eq!(arrival_times("interval = \"30 s\"\nat-most = 2\n", &overrides), [30, 60]);
    assert_eq!(arrival_times("interval = \"50 s\"\nbatch = 2\n", &overrides), [50, 50, 100, 100]);
    assert_eq!(
        arrival_times("at = [\"9 s\", \"99 s\"]\nbatch = 2\nat-most = 3\n", &overrides),
        [9, 9, 99]
    );
}

#[test]
fn each_finite_source_has_one_document_in_flight() {
    // Two senders and one line: the second document waits for the first call.
    let overrides = ["length=200 s", "policy=conventional"];
    let arrivals = arrival_times("sources = 2\nthink-time = \"30 s\"\n", &overrides);
    assert_eq!(arrivals, [30, 30, 120, 180]);
}

#[test]
fn caller_redials_with_the_configured_probability() {
    // The second call finds the server's only line busy.
    let traffic = format!("{INCOMING}at = [\"10 s\", \"20 s\"]\nredial-after = \"1 min\"\n");
    let with_redial = run_office(&traffic, &[]);
    assert_eq!((with_redial.jobs().delivered, with_redial.blocked), (2, 0));
    let without_redial = run_office(&traffic, &["in.redial-chance=0"]);
    assert_eq!((without_redial.jobs().delivered, without_redial.blocked), (1, 1));
}

#[test]
fn single_crew_repairs_parts_sequentially() {
    // Both servers fail at once, and each repair takes 6 min, a tenth of the run. `servers_up`
    // holds the fractions of time with none, one and all servers up.
    let fault = "[[faults]]\npart = \"s0\"\nat = \"10 min\"\nrepair-after = \"6 min\"\n";
    let faults = format!("{fault}{}", fault.replace("s0", "s1"));
    let parallel = run_office(&faults, &[]);
    assert_near(parallel.servers_up.none, 0.1);
    assert_near(parallel.servers_up_mean, 2.0 - 0.2);
    assert_near(parallel.under_repair_mean, 0.2);
    let sequential = run_office(&faults, &["repair-crews=1"]);
    assert_near(sequential.servers_up.none, 0.1);
    assert_near(sequential.servers_up.one, 0.1);
    assert_near(sequential.servers_up.all, 0.8);
    assert_near(sequential.under_repair_mean, 0.2);
    assert_near(sequential.down_time.mean, 9.0 * 60.0);
    assert_near(sequential.servers[1].running, 0.8);
    assert_near(sequential.first_outage.expect("both are down"), 600.0);
}

#[test]
fn server_keeps_lines_for_its_own_clients() {
    // The first fax takes the only line of `s0`. The peer `s1` can take the others, but only on
    // lines that it does not keep for its own clients.
    let traffic = format!("{OUTGOING}at = [\"10 s\", \"11 s\", \"12 s\"]\n");
    let overrides = |own_lines| {
        ["policy=patent".to_owned(), "s1.lines=2".to_owned(), format!("s1.own-lines={own_lines}")]
    };
    let faxes_taken_by_peer = |own_lines: u32| {
        let overrides = overrides(own_lines);
        let record = run_office(&traffic, &overrides.each_ref().map(String::as_str));
        record.servers[1].helped
    };
    assert_eq!([0, 1, 2].map(faxes_taken_by_peer), [2, 1, 0]);
}

#[test]
fn full_queue_overflows_to_a_peer_and_then_blocks() {
    // In order, the five faxes get: the line of their own server, the peer's line, the queue slot
    // of their own server, and the peer's queue slot. The fifth is blocked.
    let traffic = format!("{OUTGOING}at = [\"1 s\", \"2 s\", \"3 s\", \"4 s\", \"5 s\"]\n");
    let overrides = ["policy=patent", "s0.waiting-room=1", "s1.waiting-room=1"];
    let record = run_office(&traffic, &overrides);
    assert_eq!((record.blocked, record.servers[1].helped, record.waited), (1, 2, 2));
    assert_eq!(record.servers.iter().map(|it| it.sent).collect::<Vec<_>>(), [2, 2]);
    assert_near(record.servers[1].waiting_mean.expect("the peer has a queue"), 58.0 / 3_600.0);
    assert_near(record.wait.mean, (58.0 + 58.0) / 4.0);
}

#[test]
fn documents_join_the_shortest_queue() {
    let traffic = format!("{OUTGOING}at = [\"1 s\", \"2 s\", \"3 s\", \"4 s\"]\n");
    let faxes_taken_by_peer = |queue_choice: &str| {
        let queue_override = format!("settings.patent.waits-at={queue_choice}");
        run_office(&traffic, &["policy=patent", &queue_override]).servers[1].helped
    };
    assert_eq!((faxes_taken_by_peer("home"), faxes_taken_by_peer("shortest-queue")), (1, 2));
}

#[test]
fn crash_is_detected_by_missed_heartbeats() {
    let fault = "[[faults]]\npart = \"s1\"\nat = \"601 s\"\nrepair-after = \"5 min\"\n";
    let record = run_office(fault, &["policy=hardened"]);
    assert_eq!(record.detection_time.count, 1);
    // The last heartbeat arrives at 600 s and the crash follows at 601 s. Detection takes three
    // missed heartbeats, 5 s apart.
    assert_near(record.detection_time.mean, 14.0);
}

#[test]
fn first_disk_shortage_is_recorded() {
    let traffic = format!("{OUTGOING}at = \"10 min\"\nbatch = 2\n");
    // The low-water mark is only 576 KiB below the disk's capacity.
    let overrides = ["s0.disk=1 GiB", "s0.low-water=1048000 KiB"];
    let record = run_office(&traffic, &overrides);
    assert_near(record.servers[0].disk_first_short.expect("the disk ran low"), 600.0);
    assert!(run_office(&traffic, &["s0.disk=1 GiB"]).servers[0].disk_first_short.is_none());
}
