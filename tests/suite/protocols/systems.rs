//! Compares whole policies with each other and with theory. In the ideal pool, an omniscient
//! dispatcher assigns all faxes. No other policy has fewer refused or late faxes. The ideal pool
//! also blocks calls as Erlang B predicts, and loses nothing. Other tests cover the policy
//! `shared-queue`, in which all servers take their faxes from one central queue: faults of that
//! queue, small disks, and waiting times.

use std::ops::RangeInclusive;

use faxsim::internals::statistics::erlang;
use faxsim::record::Record;
use faxsim::scenario::{self, Overrides};
use faxsim::simulation;

const OFFICE: &str = include_str!("../../../scenarios/office-1993.toml");

/// Variations of the office, as `--set` options: the baseline, one line on server 14, a small disk
/// on server 14, and a two-hour outage of server 15.
const VARIATIONS: [&[&str]; 4] = [
    &[],
    &["server14.lines=1"],
    &["server14.disk=\"512 KiB\"", "server14.low-water=\"128 KiB\""],
    &["restart15.at=\"10:00\"", "restart15.repair-after=\"2 h\""],
];

fn run(text: &str, seed: u64, set: &[&str]) -> Record {
    let set = set.iter().map(|&option| option.to_owned()).collect();
    let loaded = scenario::parse("office.toml", text, &Overrides { seed: Some(seed), set })
        .unwrap_or_else(|error| panic!("{error}"));
    let scenario = &loaded.scenario;
    let run = simulation::run(scenario, &mut (), &mut |_| true);
    run.expect("the run is not cancelled").results(scenario).record
}

fn run_office(policy: &str, seed: u64, set: &[&str]) -> Record {
    let policy = format!("policy={policy}");
    let set: Vec<_> = set.iter().copied().chain([&policy[..]]).collect();
    run(OFFICE, seed, &set)
}

#[test]
fn ideal_pool_has_fewest_rejected_and_late_faxes() {
    assert_ideal_pool_has_fewest_rejected_and_late(1..=1);
}

#[test]
#[ignore = "needs hundreds of runs"]
fn ideal_pool_has_fewest_rejected_and_late_faxes_with_more_seeds() {
    assert_ideal_pool_has_fewest_rejected_and_late(2..=8);
}

fn assert_ideal_pool_has_fewest_rejected_and_late(seeds: RangeInclusive<u64>) {
    for set in VARIATIONS {
        for seed in seeds.clone() {
            let ideal = run_office("ideal-pool", seed, set);
            let jobs_and_late_count = |record: &Record| (record.jobs(), record.late);
            let (ideal_jobs, ideal_late_count) = jobs_and_late_count(&ideal);
            assert_eq!((ideal_jobs.lost, ideal.duplicates), (0, 0), "{set:?}, seed {seed}");
            for built_in in faxsim::internals::systems::BUILT_IN_POLICIES
                .iter()
                .filter(|built_in| built_in.name != "ideal-pool")
            {
                let (jobs, late_count) = jobs_and_late_count(&run_office(built_in.name, seed, set));
                let context = format!("{} {set:?}, seed {seed}: {jobs:?}", built_in.name);
                assert!(ideal_jobs.rejected <= jobs.rejected, "{context}, {ideal_jobs:?}");
                assert!(
                    ideal_late_count <= late_count,
                    "{context}, {ideal_late_count} and {late_count} late"
                );
            }
        }
    }
}

#[test]
fn shared_queue_outage_delays_faxes_but_loses_none() {
    let with_outage = format!(
        "{OFFICE}\n[[faults]]\nname = \"stop\"\npart = \"queue\"\nat = \"10:00\"\n\
         repair-after = \"1 h\"\n"
    );
    let run_with_shared_queue = |text: &str| run(text, 1, &["policy=shared-queue"]);
    let baseline = run_with_shared_queue(OFFICE);
    let outage = run_with_shared_queue(&with_outage);
    for record in [&baseline, &outage] {
        assert_eq!(record.outgoing.lost + record.incoming.lost, 0);
    }
    assert!(outage.late >= baseline.late + 10, "{} and {} late", outage.late, baseline.late);
}

/// Two servers with more traffic in both directions than their disks can hold. The test sets the
/// disk sizes.
const SMALL_DISKS: &str = r#"
length = "1 d"
[lans.lan]
[servers.s]
count = 2
lan = "lan"
lines = 1
low-water = "19 KiB"
[queues.queue]
lan = "lan"
[clients.pc1]
lan = "lan"
server = "s1"
read-after = "30 s"
[clients.pc2]
lan = "lan"
server = "s2"
read-after = "30 s"
[facsimiles.fax]
lines = 9
[documents.letter]
pages = ["itu1", "itu1"]
holding-time = "2 min"
[[traffic]]
name = "out"
from = ["pc1", "pc2"]
to = "fax"
documents = "letter"
stages = [{ at = "0 s", rate = "90 /h" }, { at = "2 h", rate = "0 /h" }]
expires-after = "7 d"
[[traffic]]
name = "in"
from = "fax"
to = ["pc1", "pc2"]
documents = "letter"
stages = [{ at = "0 s", rate = "20 /h" }, { at = "2 h", rate = "0 /h" }]
"#;

/// Guards against a deadlock in which the servers' disks are full of documents for the shared
/// queue, and the queue's disk is full of documents for the servers.
#[test]
fn every_policy_sends_everything_despite_small_disks() {
    for (server_disk, queue_disk) in
        [("700 KiB", "700 KiB"), ("2 MiB", "700 KiB"), ("700 KiB", "2 MiB")]
    {
        let disk_sizes = [("servers.s", server_disk), ("queues.queue", queue_disk)]
            .map(|(table, size)| format!("{table}.disk={size}"));
        for built_in in faxsim::internals::systems::BUILT_IN_POLICIES {
            let policy = format!("policy={}", built_in.name);
            let record = run(SMALL_DISKS, 1, &[&policy, &disk_sizes[0], &disk_sizes[1]]);
            let jobs = record.jobs();
            let sent = record.outgoing.delivered;
            assert!(sent > 150, "the traffic is heavy enough: {sent}");
            assert_eq!(
                (sent, jobs.in_flight),
                (record.outgoing.offered, 0),
                "{} {disk_sizes:?}",
                built_in.name
            );
        }
    }
}

#[test]
fn queue_faults_do_not_affect_policies_without_a_queue() {
    let faults = "\n[[faults]]\npart = \"queue\"\nat = \"10:00\"\n\
                  [[faults]]\npart = \"queue.disk\"\nat = \"11:00\"\n";
    for built_in in faxsim::internals::systems::BUILT_IN_POLICIES
        .iter()
        .filter(|built_in| built_in.name != "shared-queue")
    {
        let policy = format!("policy={}", built_in.name);
        // Every fault draws from its own random stream, even a fault that has no effect. The hash
        // of the random draws, the last part of `digest`, therefore differs, and is ignored.
        let without_draw_digest = |mut record: Record| {
            record.digest[3] = 0;
            record
        };
        let with_faults = run(&format!("{OFFICE}{faults}"), 1, &[&policy]);
        let baseline = run(OFFICE, 1, &[&policy]);
        assert_eq!(
            without_draw_digest(with_faults),
            without_draw_digest(baseline),
            "{}",
            built_in.name
        );
    }
}

/// Poisson arrivals of equally long calls at a pool of three servers with two lines each, without
/// retries. The Erlang B formula holds for any holding time distribution.
const LOSS_SYSTEM: &str = r#"
policy = "ideal-pool"
length = "400 h"
warm-up = "1 h"

[lans.lan11]
rate = "1 Gbit/s"

[servers.server14]
lan = "lan11"
lines = 2
disk = "1 GiB"
imaging-rate = "1 Gbit/s"

[servers.server15]
lan = "lan11"
lines = 2

[servers.server16]
lan = "lan11"
lines = 2

[clients.pc52]
lan = "lan11"
server = "server14"
read-after = "1 s"

[facsimiles.fax57]
lines = 1000

[documents.letter]
pages = ["itu1"]

[[traffic]]
from = "fax57"
to = "pc52"
documents = "letter"
rate = "400 /h"
redials = 0
"#;

#[test]
fn ideal_pool_blocking_matches_erlang_b() {
    let record = run(LOSS_SYSTEM, 1, &[]);
    let calls = record.incoming;
    let carried_erlangs: f64 = record.servers.iter().map(|server| server.lines_busy_mean).sum();
    let blocked_fraction = calls.rejected as f64 / calls.offered as f64;
    // The offered load is the carried load divided by the fraction of calls that get through.
    let expected = erlang::loss(6, carried_erlangs / (1.0 - blocked_fraction));
    assert!(expected > 0.05, "blocking is high enough to compare: {expected}");
    assert!(
        (blocked_fraction - expected).abs() < 0.005,
        "{blocked_fraction} blocked, {expected} by the formula"
    );
}

/// Three ten-minute faxes compete for one line. A fourth is deferred until the line is free again.
const ONE_LINE: &str = r#"
length = "3 h"
[servers.s]
lines = 1
[documents.letter]
pages = ["itu1"]
holding-time = "10 min"
[[traffic]]
name = "now"
at = ["1 min", "2 min", "3 min"]
[[traffic]]
name = "later"
at = "4 min"
send-at = "2 h"
"#;

#[test]
fn waiting_time_is_equal_in_shared_and_local_queues() {
    let [local_record, shared_record] = ["conventional", "shared-queue"]
        .map(|policy| run(ONE_LINE, 1, &[&format!("policy={policy}"), "acceptable-wait=10 min"]));
    for record in [&local_record, &shared_record] {
        // All four faxes are dialled. Two had to wait, and one of those for more than the
        // acceptable 10 min.
        assert_eq!((record.wait.count, record.waited, record.waited_too_long), (4, 2, 1));
        // The second fax waits 9 min and the third 18 min: 27 min in all, in a run of 180 min.
        assert!((record.wait.mean - (9.0 + 18.0) * 60.0 / 4.0).abs() < 5.0, "{:?}", record.wait);
        assert!((record.waiting_mean - 27.0 / 180.0).abs() < 0.001, "{}", record.waiting_mean);
    }
    // Only two faxes are dialled before this run ends. The third is followed until it is dialled.
    let short_run =
        run(ONE_LINE, 1, &["policy=shared-queue", "length=15 min", "acceptable-wait=5 min"]);
    assert_eq!((short_run.wait.count, short_run.waited, short_run.waited_too_long), (3, 2, 2));
}
