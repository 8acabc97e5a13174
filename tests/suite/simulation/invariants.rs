//! Property tests of the simulator on small networks in which anything can fail. Each run audits
//! its own disks, lines and job ledger (the record of how each fax ends), and panics on any
//! inconsistency. The tests also check that every job is accounted for, and that the same scenario
//! and seed give the same run. Two further tests cover servers with long queues.

use std::fmt::Write;

use faxsim::internals::simulation::Ledger;
use faxsim::record::Record;
use faxsim::scenario::{self, Overrides};
use faxsim::simulation;
use faxsim::simulation::Outcome;
use proptest::prelude::*;

#[derive(Clone, Debug)]
struct FaultSpec {
    part: &'static str,
    at_s: u32,
    repair_after_s: Option<u32>,
    /// Whether the part slows down instead of failing. Applies only to image processing.
    is_slowdown: bool,
}

/// The things that can fail: the servers `s1` to `s3` and their components, the LANs `one` and
/// `two`, the bridge between them, and the shared queue. A `unit` is a fax modem, and a `hook`
/// fault leaves a line stuck off-hook.
const PARTS: [&str; 19] = [
    "s1.modem",
    "s1.line",
    "s1.hook",
    "s1.disk",
    "s1.imaging",
    "s1",
    "s2.modem",
    "s2.line",
    "s2.disk",
    "s2.imaging",
    "s2",
    "s3.line",
    "s3.hook",
    "s3",
    "one",
    "two",
    "bridge",
    "queue",
    "queue.disk",
];

fn fault() -> impl Strategy<Value = FaultSpec> {
    let repair = prop::option::weighted(0.8, 1..1_500_u32);
    (prop::sample::select(&PARTS[..]), 0..3_600_u32, repair, any::<bool>()).prop_map(
        |(part, at_s, repair_after_s, is_slowdown)| FaultSpec {
            part,
            at_s,
            repair_after_s,
            is_slowdown,
        },
    )
}

/// The random parameters of a scenario with three servers. Arrays of three have one element per
/// server.
#[derive(Clone, Debug)]
struct NetworkSpec {
    policy: &'static str,
    copies: u32,
    delivery: &'static str,
    /// Which traffic uses the PSTN when the LAN is congested: `image` data only, or `everything`.
    when_congested: &'static str,
    lines: [u32; 3],
    disk_kib: [u32; 3],
    /// The free space at which a disk counts as full.
    low_water_kib: u32,
    /// The background load on each of the two LANs, in percent.
    lan_load_percent: [u32; 2],
    /// Whether the facsimile `fax` supports error correction mode (ECM).
    facsimile_ecm: bool,
    server_ecm: [bool; 3],
    outgoing_per_hour: u32,
    incoming_per_hour: u32,
    faults: Vec<FaultSpec>,
    /// The server number, start and duration of each drain, with times in seconds.
    drains: Vec<(u32, u32, u32)>,
    has_load_balancer: bool,
    /// A subset of [`SERVICES`].
    services: Vec<&'static str>,
    seed: u32,
}

/// Traffic that exercises the services: multiple recipients, send times, expiry and priorities.
const SERVICES: [&str; 6] = [
    "from = \"pc1\"\nto = [\"fax\", \"pc1\", \"pc2\", \"far\", \"pc3\"]\nservice = \"broadcast\"\nrate = \"9 /h\"",
    "from = [\"pc2\", \"pc3\"]\nto = [\"fax\", \"far\"]\nservice = \"broadcast\"\nsend-at = \"00:40\"\nrate = \"9 /h\"",
    "from = \"pc1\"\nto = [\"pc3\", \"fax\", \"pc2\"]\nservice = \"circulation\"\nexpires-after = \"9 min\"\nrate = \"9 /h\"",
    "from = \"pc3\"\nto = [\"pc1\", \"pc2\"]\nservice = \"circulation\"\nrate = \"9 /h\"",
    "from = \"pc2\"\nto = [\"pc1\", \"pc2\", \"pc3\"]\nservice = \"board\"\nexpires-after = \"6 min\"\nrate = \"9 /h\"",
    "from = \"pc1\"\nto = [\"fax\", \"far\"]\npriority = 9\nexpires-after = \"5 min\"\nrate = \"20 /h\"",
];

fn network() -> impl Strategy<Value = NetworkSpec> {
    (
        (
            // The policy, the number of copies of each fax and the delivery guarantee. Repetition
            // sets the weights.
            prop::sample::select(vec![
                ("conventional", 1, "at-least-once"),
                ("patent", 1, "at-least-once"),
                ("patent", 1, "at-least-once"),
                ("static-proxy", 1, "at-least-once"),
                ("ordered-list", 1, "at-least-once"),
                ("ranked", 1, "at-least-once"),
                ("patent/gossip", 1, "at-least-once"),
                ("hardened/threshold", 1, "at-least-once"),
                ("hardened", 1, "at-least-once"),
                ("hardened", 1, "at-most-once"),
                ("hardened", 2, "at-least-once"),
                ("shared-queue", 1, "at-least-once"),
                ("shared-queue", 1, "at-least-once"),
                ("ideal-pool", 1, "at-least-once"),
            ]),
            // The remaining strategies are in the order of the closure's parameters below.
            prop::sample::select(vec!["image", "everything"]),
            [1..4_u32, 1..4_u32, 1..4_u32],
            [300..2_500_u32, 300..2_500_u32, 300..2_500_u32],
            10..280_u32,
        ),
        (
            [0..92_u32, 0..92_u32],
            any::<[bool; 4]>(),
            1..120_u32,
            1..120_u32,
            prop::collection::vec(fault(), 0..8),
            prop::collection::vec((1..4_u32, 0..3_600_u32, 1..1_500_u32), 0..3),
            any::<bool>(),
            prop::sample::subsequence(SERVICES.to_vec(), 0..4),
            any::<u32>(),
        ),
    )
        .prop_map(
            |(
                ((policy, copies, delivery), when_congested, lines, disk_kib, low_water_kib),
                (
                    load,
                    [ecm, server_ecm @ ..],
                    outgoing_per_hour,
                    incoming_per_hour,
                    faults,
                    drains,
                    has_load_balancer,
                    services,
                    seed,
                ),
            )| NetworkSpec {
                policy,
                copies,
                delivery,
                when_congested,
                lines,
                disk_kib,
                low_water_kib,
                lan_load_percent: load,
                facsimile_ecm: ecm,
                server_ecm,
                outgoing_per_hour,
                incoming_per_hour,
                faults,
                drains,
                has_load_balancer,
                services,
                seed,
            },
        )
}

impl NetworkSpec {
    /// Returns whether no disk fails and every crashed server restarts.
    fn loses_no_disk(&self) -> bool {
        self.faults.iter().all(|fault| match fault.part {
            "s1" | "s2" | "s3" | "queue" => fault.repair_after_s.is_some(),
            part => !matches!(part.split_once('.'), Some((_, "disk"))),
        })
    }

    fn to_toml(&self) -> String {
        let mut text = format!(
            r#"
policy = "{}"
seed = {}
length = "90 min"

[settings.hardened]
copies = {}
delivery = "{}"
when-congested = "{}"

[settings.patent]
when-congested = "{}"

[bridges.bridge]
joins = ["one", "two"]

[facsimiles.fax]
lines = 3
busy = 0.1
ecm = {}
coding = "{}"
in-directory = false

[facsimiles.far]
no-answer = 0.3

[documents.letter]
pages = ["itu1", "itu4"]
count = {{ geometric = 3 }}

[[traffic]]
from = ["pc1", "pc2", "pc3"]
to = "fax"
documents = "letter"
rate = "{} /h"

[[traffic]]
from = "fax"
to = ["pc1", "pc2", "pc3"]
documents = "letter"
rate = "{} /h"
redials = 2
{}

[load-balancers.all]
servers = ["s3", "s1", "s2"]
"#,
            self.policy,
            self.seed,
            self.copies,
            self.delivery,
            self.when_congested,
            self.when_congested,
            self.facsimile_ecm,
            if self.facsimile_ecm { "MMR" } else { "MR" },
            self.outgoing_per_hour,
            self.incoming_per_hour,
            if self.has_load_balancer { "other-numbers = [\"s2\", \"all\"]" } else { "" },
        );
        for service in &self.services {
            writeln!(text, "[[traffic]]\n{service}\ndocuments = \"letter\"").unwrap();
        }
        for (name, load) in ["one", "two"].into_iter().zip(self.lan_load_percent) {
            writeln!(
                text,
                "[lans.{name}]\nother-traffic = [{{ at = \"20 min\", load = 0.{load:02} }}]"
            )
            .unwrap();
        }
        for (server, lan) in ["one", "one", "two"].into_iter().enumerate() {
            let number = server + 1;
            writeln!(
                text,
                "[servers.s{number}]\nlan = \"{lan}\"\nlines = {}\necm = {}\ndisk = \"{} KiB\"\n\
                 low-water = \"{} KiB\"\n[clients.pc{number}]\nlan = \"{lan}\"\n\
                 server = [\"s{number}\", \"s{}\"]\nread-after = {{ exponential = \"4 min\" }}",
                self.lines[server],
                self.server_ecm[server],
                self.disk_kib[server],
                self.low_water_kib,
                number % 3 + 1,
            )
            .unwrap();
            if self.has_load_balancer {
                writeln!(text, "number = \"all\"").unwrap();
            }
        }
        for fault in &self.faults {
            writeln!(text, "[[faults]]\npart = \"{}\"\nat = \"{} s\"", fault.part, fault.at_s)
                .unwrap();
            if let Some(repair) = fault.repair_after_s {
                writeln!(text, "repair-after = \"{repair} s\"").unwrap();
            }
            if fault.is_slowdown && fault.part.ends_with(".imaging") {
                writeln!(text, "slows-to = 0.1").unwrap();
            }
        }
        for (server, at, duration) in &self.drains {
            writeln!(
                text,
                "[[drains]]\nserver = \"s{server}\"\nat = \"{at} s\"\nfor = \"{duration} s\""
            )
            .unwrap();
        }
        text
    }
}

/// Runs the scenario `text`, asserts that its record and ledger agree, and returns the ledger and
/// the run's digest.
fn run_and_cross_check(text: &str) -> (Ledger, String) {
    let loaded = scenario::parse("network.toml", text, &Overrides::default())
        .unwrap_or_else(|error| panic!("{error}\n{text}"));
    let finished = simulation::run(&loaded.scenario, &mut (), &mut |_| true);
    let finished = finished.expect("the run is not cancelled");
    let digest = finished.digest.to_string();
    let record = finished.results(&loaded.scenario).record;
    let jobs = record.jobs();
    let outcomes = [jobs.delivered, jobs.rejected, jobs.failed, jobs.lost];
    assert_eq!(outcomes, finished.ledger.settled, "the record and the ledger agree");
    assert_eq!(jobs.offered, outcomes.iter().sum::<u64>() + jobs.pending);
    (finished.ledger, digest)
}

/// Checks that every job is accounted for, and that the run is deterministic. Also checks that
/// fault-tolerant policies lose no job, unless a disk fails or a server never restarts.
fn check_invariants(network: &NetworkSpec) -> Result<(), TestCaseError> {
    let text = network.to_toml();
    let (ledger, digest) = run_and_cross_check(&text);
    let settled: u64 = ledger.settled.iter().sum();
    prop_assert_eq!(ledger.offered, settled + ledger.in_flight);
    prop_assert_eq!(
        run_and_cross_check(&text).1,
        digest,
        "the same scenario and seed give the same run"
    );
    let is_fault_tolerant =
        matches!(network.policy, "hardened" | "hardened/threshold" | "shared-queue" | "ideal-pool");
    if is_fault_tolerant && network.loses_no_disk() {
        let lost = ledger.settled[Outcome::Lost as usize];
        prop_assert_eq!(lost, 0, "no disk is lost, so no job may be lost\n{}", text);
    }
    Ok(())
}

fn simulate(text: &str) -> Record {
    let loaded = scenario::parse("queue.toml", text, &Overrides::default()).unwrap();
    let run = simulation::run(&loaded.scenario, &mut (), &mut |_| true)
        .expect("the run is not cancelled");
    run.results(&loaded.scenario).record
}

/// Faxes arrive about twice as fast as the lines can send them, so the queue grows without bound.
/// The number of events per fax must not grow with the queue.
#[test]
fn queued_faxes_generate_no_extra_events() {
    for (policy, servers) in [("patent", 1), ("hardened", 1), ("hardened", 3)] {
        let events_per_fax = |hours: u64| {
            let rate = 120 * servers;
            let text = format!(
                "policy = \"{policy}\"\nlength = \"{hours} h\"\n[servers.s]\ncount = {servers}\nlines = 1\ndisk = \"9 GiB\"\n[[traffic]]\nrate = \"{rate} /h\"\nexpires-after = \"30 d\"\n"
            );
            let record = simulate(&text);
            assert!(record.jobs().in_flight > 10 * hours, "{policy}: {:?}", record.jobs());
            record.events as f64 / record.jobs().offered as f64
        };
        let short_run_events = events_per_fax(10);
        let long_run_events = events_per_fax(40);
        assert!(
            long_run_events < 1.05 * short_run_events,
            "{policy}: {short_run_events} events per fax, and {long_run_events} in a long queue"
        );
    }
}

/// One of four servers gets a mailing. Its calls take a minute, so four lines that are always busy send four
/// faxes a minute. One peer is away for a while, and must be found again.
#[test]
fn long_queue_takes_turns_and_keeps_the_peers_busy() {
    for copies in [1, 2] {
        let events_per_fax = |faxes: u32| {
            let record = simulate(&format!(
                "policy = 'hardened'\nlength = '2 d'\nsettings.hardened.copies = {copies}\n\
                 servers.fax = {{ count = 4, lines = 1, disk = '90 GiB' }}\nclients.pc.server = 'fax1'\n\
                 documents.note = {{ pages = ['itu1'], holding-time = '1 min' }}\n\
                 traffic = [{{ at = '0 s', batch = {faxes}, expires-after = '2 d' }}]\n\
                 faults = [{{ part = 'fax4.modem', at = '20 min', repair-after = '20 min' }}]"
            ));
            let least_seconds = 60.0 * f64::from(faxes + 20) / 4.0;
            let seconds = record.delivery_time.outgoing.max;
            assert_eq!(record.jobs().delivered, u64::from(faxes));
            assert!(
                seconds < 1.1 * least_seconds,
                "{copies} copies: {seconds} s for {least_seconds} s"
            );
            record.events as f64 / f64::from(faxes)
        };
        let short = events_per_fax(400);
        let long = events_per_fax(4_000);
        assert!(
            long < 1.5 * short,
            "{copies} copies: {short} events per fax, and {long} in a long queue"
        );
    }
}

/// One of four servers gets all the faxes, more than it can send. The next queued fax asks as soon as a
/// peer has agreed to help or has finished sending a fax, and so does not wait for its retry timer.
#[test]
fn short_queue_keeps_the_peers_busy_between_retries() {
    for copies in [1, 2] {
        let record = simulate(&format!(
            "policy = 'hardened'\nlength = '1 h'\n\
             settings.hardened = {{ copies = {copies}, ask-again-after = '1 h' }}\n\
             servers.fax = {{ count = 4, lines = 1 }}\nclients.pc.server = 'fax1'\n\
             documents.note = {{ pages = ['itu1'], holding-time = '1 min' }}\n\
             traffic = [{{ at = '0 s', batch = 12 }}]"
        ));
        assert_eq!(record.jobs().delivered, 12);
        // Four lines send 12 faxes in three rounds of a minute, and all messages take under a second. A request
        // reserves a line at every peer that offers one, so the last fax can be refused by a peer whose offer is
        // about to be declined. No later fax asks again for it, so it takes a fourth round, at its own server.
        // The messages for a second copy make this happen here.
        let rounds = if copies == 1 { 3.0 } else { 4.0 };
        let mean_rounds = (4.0 * 1.0 + 4.0 * 2.0 + 3.0 * 3.0 + rounds) / 12.0;
        let times = record.delivery_time.outgoing;
        assert!(times.max < 60.0 * rounds + 1.0, "{copies} copies: {times:?}");
        assert!(times.mean < 60.0 * mean_rounds + 1.0, "{copies} copies: {times:?}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 60, ..ProptestConfig::default() })]

    #[test]
    fn every_job_is_accounted_for_under_any_faults(network in network()) {
        check_invariants(&network)?;
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 1_000, ..ProptestConfig::default() })]

    #[test]
    #[ignore = "needs two thousand runs"]
    fn every_job_is_accounted_for_in_many_networks(network in network()) {
        check_invariants(&network)?;
    }
}
