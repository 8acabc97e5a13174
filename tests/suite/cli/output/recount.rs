//! Checks the findings (the JSON summary of a run) for randomly generated sites. The counts must
//! equal a recount from `faxes.csv`, and if there is only one fault, it must be named as the cause
//! of any harm. A fax is harmed if it is lost, fails or is late.
//!
//! These tests do not use the faxsim library, so the recount is independent.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs;

use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::cli::TestDir;
use crate::support::seeds::experiment_seeds;
use crate::support::size::quick_or_full;

/// The policies to sample from. A repeated entry is sampled twice as often.
const POLICIES: [&str; 7] = [
    "conventional",
    "patent",
    "static-proxy",
    "hardened",
    "hardened",
    "shared-queue",
    "ideal-pool",
];
/// The components that a random fault can hit: servers and their parts ,
/// the trunks `east` and `west`, the LANs `one` and `two`, the bridge, and the remote fax machine
/// `far`. A repeated entry is sampled twice as often.
const PARTS: [&str; 13] = [
    "s1",
    "s1",
    "s2",
    "s1.modem",
    "s2.modem",
    "s1.disk",
    "s1.imaging",
    "east",
    "west",
    "one",
    "two",
    "bridge",
    "far",
];
/// The run length in seconds.
const LENGTH_S: f64 = 10_800.0;
/// The `late-after` setting: a fax is late if its delivery takes more than this many seconds.
const LATE_AFTER_S: f64 = 900.0;
/// A fax counts as delayed by an outage only if the delay is at least this many seconds.
const MIN_DELAY_S: f64 = 10.0;

/// Generates a scenario with three servers, two LANs and two trunks. If `is_healthy`, every
/// resource has ample capacity.
fn random_site(rng: &mut ChaCha8Rng, is_healthy: bool) -> String {
    let mut scenario = format!(
        "start = \"Mon 08:00\"\npolicy = \"{}\"\nfailover = {}\nlength = \"{LENGTH_S} s\"\nlate-after = \"{LATE_AFTER_S} s\"\n\
         [settings.hardened]\ncopies = {}\n[lans.one]\n[lans.two]\n[bridges.bridge]\njoins = [\"one\", \"two\"]\n\
         [documents.letter]\npages = [\"itu1\"]\ncount = {{ geometric = 2 }}\n[facsimiles.far]\nlines = 500\nbusy = {}\n\
         [load-balancers.main]\nservers = [\"s1\", \"s2\", \"s3\"]\n",
        POLICIES.choose(rng).unwrap(),
        rng.random_bool(0.5),
        rng.random_range(1..=2),
        if is_healthy { 0.0 } else { 0.3 },
    );
    let lines = if is_healthy { 10 } else { rng.random_range(1..=3) };
    let disk = if is_healthy { "500 MiB" } else { ["1 MiB", "500 MiB"].choose(rng).unwrap() };
    for (number, lan) in [(1, "one"), (2, "one"), (3, "two")] {
        let load_balancer = if rng.random_bool(0.5) { "number = \"main\"\n" } else { "" };
        write!(
            scenario,
            "[servers.s{number}]\nlan = \"{lan}\"\nlines = {lines}\ndisk = \"{disk}\"\nlow-water = \"100 KiB\"\n\
             [clients.pc{number}]\nlan = \"{lan}\"\nserver = \"s{number}\"\n{load_balancer}"
        )
        .unwrap();
    }
    let channels = if is_healthy { 30 } else { rng.random_range(2..=5) };
    for (trunk, servers) in [("east", "\"s1\", \"s2\""), ("west", "\"s3\"")] {
        writeln!(scenario, "[trunks.{trunk}]\nchannels = {channels}\nservers = [{servers}]")
            .unwrap();
    }
    let [sent_per_hour, received_per_hour] =
        [(); 2].map(|()| rng.random_range(10..if is_healthy { 40 } else { 120 }));
    let clients = "[\"pc1\", \"pc2\", \"pc3\"]";
    write!(
        scenario,
        "[[traffic]]\nfrom = {clients}\nto = \"far\"\nrate = \"{sent_per_hour} /h\"\nexpires-after = \"{} min\"\n\
         [[traffic]]\nfrom = \"far\"\nto = {clients}\nrate = \"{received_per_hour} /h\"\nredials = {}\n",
        rng.random_range(20..200),
        rng.random_range(0..=3),
    )
    .unwrap();
    scenario
}

/// Picks a random part, and returns it with a `[[faults]]` table that makes it fail.
fn random_fault(rng: &mut ChaCha8Rng) -> (&'static str, String) {
    let part = *PARTS.choose(rng).unwrap();
    let mut table =
        format!("[[faults]]\npart = \"{part}\"\nat = \"{} min\"\n", rng.random_range(10..100));
    if rng.random_bool(0.7) {
        writeln!(table, "repair-after = \"{} min\"", rng.random_range(1..70)).unwrap();
    }
    (part, table)
}

/// One row of `faxes.csv`.
#[derive(Debug, Deserialize)]
struct JobRow {
    direction: String,
    /// When the fax was offered, not when it was delivered.
    offered_s: f64,
    finished_s: Option<f64>,
    outcome: String,
    /// The earliest time at which the fax may be sent. Lateness counts from then.
    due_s: f64,
    /// When an incoming fax was completely on its server's disk.
    accepted_s: Option<f64>,
    /// Why the fax was harmed.
    reason: Option<String>,
    /// The component whose failure is blamed for the harm.
    failed_part: Option<String>,
    /// The part of the fax's delay that is attributed to outages.
    outage_delay_s: f64,
    /// The component whose outage delayed the fax.
    delayed_by: Option<String>,
}

impl JobRow {
    fn has_failed(&self) -> bool {
        ["rejected", "failed"].contains(&&*self.outcome)
    }

    /// Returns the time at which the fax reached the remote machine (outgoing) or its server's disk
    /// (incoming).
    fn delivered_at_s(&self) -> Option<f64> {
        if self.direction == "outgoing" {
            self.finished_s.filter(|_| self.outcome == "delivered")
        } else {
            self.accepted_s
        }
    }

    /// Returns how the fax was harmed, if at all: lost, failed or late.
    fn harm(&self) -> Option<&'static str> {
        match &*self.outcome {
            "lost" => Some("lost"),
            "rejected" => Some("rejected"),
            "failed" => Some("failed"),
            _ => (self.delivered_at_s().unwrap_or(LENGTH_S) - self.due_s > LATE_AFTER_S)
                .then_some("late"),
        }
    }
}

/// Simulates `scenario` and returns the JSON findings and the rows of `faxes.csv`.
fn simulate(scenario: &str, seed: u64) -> (Value, Vec<JobRow>) {
    let dir = TestDir::new(scenario);
    let findings =
        dir.faxsim(&format!("run office.toml --json --causes none --out out --seed {seed}")).json();
    let mut reader =
        csv::Reader::from_reader(fs::File::open(dir.path("out/data/faxes.csv")).unwrap());
    (findings, reader.deserialize().collect::<Result<_, _>>().unwrap())
}

fn as_array(value: &Value) -> &[Value] {
    value.as_array().unwrap()
}

/// Calls `check` with each seed, on two threads, and returns the number of seeds for which it
/// returned `true`. A check returns `false` if its run gave it nothing to verify.
fn check_seeds(seeds: std::ops::Range<u64>, check: fn(u64) -> bool) -> usize {
    std::thread::scope(|scope| {
        let every_other_seed = |first| seeds.clone().skip(first).step_by(2);
        let halves = [every_other_seed(0), every_other_seed(1)]
            .map(|seeds| scope.spawn(move || seeds.filter(|seed| check(*seed)).count()));
        halves.into_iter().map(|every_other_seed| every_other_seed.join().unwrap()).sum()
    })
}

/// Compares the counts of a random run with a recount. Returns whether any fax was harmed.
fn check_run_counts(seed: u64) -> bool {
    let mut rng = ChaCha8Rng::seed_from_u64(seed);
    let mut scenario = random_site(&mut rng, false);
    for _ in 0..rng.random_range(0..=3) {
        scenario += &random_fault(&mut rng).1;
    }
    let (findings, jobs) = simulate(&scenario, seed);
    let context = format!("seed {seed}\n{scenario}");
    let count =
        |is_counted: &dyn Fn(&JobRow) -> bool| jobs.iter().filter(|job| is_counted(job)).count();
    let [lost, rejected, failed, late] =
        ["lost", "rejected", "failed", "late"].map(|harm| count(&|job| job.harm() == Some(harm)));
    let faxes = &findings["faxes"];
    let recounted = json!({
        "offered": jobs.len(), "delivered": count(&|job| job.outcome == "delivered"), "unread": count(&|job| job.outcome == "unread"),
        "in_progress": count(&|job| job.outcome == "in_progress"), "lost": lost, "rejected": rejected, "failed": failed, "late": late,
        // `faxes.csv` has one row per fax however often it is delivered, so duplicates cannot be
        // recounted.
        "duplicates": faxes["duplicates"], "duplicate_results": faxes["duplicate_results"],
    });
    assert_eq!(*faxes, recounted, "{context}");
    let duplicates = ["duplicates", "duplicate_results"].map(|key| faxes[key].as_f64().unwrap());
    assert_eq!(
        json!(duplicates[0] + duplicates[1]),
        findings["metrics"]["duplicates"],
        "{context}"
    );
    let mut recounted_harms = BTreeMap::new();
    for job in jobs.iter().filter(|job| job.harm().is_some()) {
        *recounted_harms
            .entry(json!([job.harm(), job.direction, job.reason, job.failed_part]).to_string())
            .or_insert(0) += 1;
    }
    let reported = as_array(&findings["harms"])
        .iter()
        .filter(|harm| harm["kind"] != "duplicated")
        .map(|harm| {
            (
                json!([harm["kind"], harm["direction"], harm["reason"], harm["failed_part"]])
                    .to_string(),
                harm["count"].as_u64().unwrap(),
            )
        });
    assert_eq!(reported.collect::<BTreeMap<_, _>>(), recounted_harms, "{context}");
    for outage in as_array(&findings["outages"]) {
        for direction in ["outgoing", "incoming"] {
            let is_delayed =
                |job: &JobRow| job.outage_delay_s >= MIN_DELAY_S && job.outcome != "lost";
            let delayed = count(&|job| {
                job.direction == direction
                    && json!(job.delayed_by) == outage["part"]
                    && is_delayed(job)
            });
            assert_eq!(outage["delayed"][direction], delayed, "{context}");
        }
    }
    !recounted_harms.is_empty()
}

#[test]
fn the_counts_of_a_run_equal_a_recount() {
    let runs = quick_or_full(6, 100);
    assert!(check_seeds(0..runs as u64, check_run_counts) > runs / 2);
}

/// Returns the faxes of a run, each at its own end.
fn followed_jobs(scenario: &str, seed: u64) -> Vec<JobRow> {
    let (_, mut jobs) = simulate(&scenario.replace(&format!("{LENGTH_S} s"), "2 d"), seed);
    for job in &mut jobs {
        let has_ended = job.has_failed() || ["delivered", "lost"].contains(&&*job.outcome);
        if !has_ended && job.direction == "outgoing" {
            // The fax is stuck.
            "failed".clone_into(&mut job.outcome);
        }
    }
    jobs
}

/// Compares the outage counts of a random plan with a recount. Returns whether the outage harmed
/// any fax.
fn check_plan_counts(seed: u64) -> bool {
    let mut rng = ChaCha8Rng::seed_from_u64(seed);
    // The traffic ends with the run, so that a longer run shows the end of the same faxes.
    let scenario = random_site(&mut rng, false)
        .replace("\nrate = ", "\nstages = [{ at = \"0 h\", rate = ")
        .replace("/h\"\n", "/h\" }, { at = \"3 h\", rate = \"0 /h\" }]\n");
    let component = *["server", "provider"].choose(&mut rng).unwrap();
    let start_minute: u32 = rng.random_range(10..60);
    let duration_minutes: u32 = rng.random_range(10..200);
    let situation = format!("{component} down at 08:{start_minute} for {duration_minutes} min");
    let options =
        ["--json", "--replications", "2", "--choose", "s1.lines=1..2", "--also", &situation];
    let plan =
        TestDir::new(&scenario).run(["plan", "office.toml"].into_iter().chain(options)).json();
    let outage = &plan["situations"][1];
    let part = outage["failed_part"].as_str().unwrap();
    let scenario = format!(
        "{scenario}[[faults]]\npart = \"{part}\"\nat = \"{start_minute} min\"\nrepair-after = \"{duration_minutes} min\"\n"
    );
    let jobs: Vec<_> = [1, 2].into_iter().flat_map(|seed| followed_jobs(&scenario, seed)).collect();
    let outage_period =
        f64::from(start_minute * 60)..f64::from((start_minute + duration_minutes) * 60);
    let is_hit_by_outage = |job: &JobRow| {
        [&job.failed_part, &job.delayed_by].iter().any(|it| it.as_deref() == Some(part))
    };
    let counted: Vec<_> = jobs
        .iter()
        .filter(|job| outage_period.contains(&job.offered_s) || is_hit_by_outage(job))
        .collect();
    let mean_per_run = |is_counted: &dyn Fn(&JobRow) -> bool| {
        counted.iter().filter(|job| is_counted(job)).count() as f64 / 2.0
    };
    let is_incoming = |job: &JobRow| job.direction == "incoming";
    // An unread fax was received, but is stuck on the server that went down.
    let is_unread = |job: &JobRow| is_incoming(job) && job.reason.as_deref() == Some("server_down");
    let recounted = json!({
        "lost": mean_per_run(&|job| job.outcome == "lost" && !is_unread(job)),
        "unread": mean_per_run(&is_unread),
        "duplicates": outage["counts"]["duplicates"],
        "unreadable": outage["counts"]["unreadable"],
        "callers_gave_up": mean_per_run(&|job| job.has_failed() && is_incoming(job)),
        "callers_cut_off": mean_per_run(&|job| job.reason.as_deref() == Some("caller_dropped") && job.failed_part.is_some()),
        "never_sent": mean_per_run(&|job| job.has_failed() && !is_incoming(job)),
        "delayed": mean_per_run(&|job| !job.has_failed() && job.outcome != "lost" && job.outage_delay_s >= MIN_DELAY_S),
        "outgoing": mean_per_run(&|job| !is_incoming(job) && outage_period.contains(&job.offered_s)),
    });
    assert_eq!(outage["counts"], recounted, "seed {seed}\n{scenario}");
    counted.iter().any(|job| is_hit_by_outage(job))
}

#[test]
fn the_counts_of_an_outage_in_a_plan_equal_a_recount() {
    let runs = quick_or_full(1, 12);
    assert!(check_seeds(0..runs as u64, check_plan_counts) > runs / 2);
}

/// Adds one fault to a healthy site and checks that all harm is attributed to it. Returns whether
/// there was any harm.
fn check_single_fault_attribution(seed: u64) -> bool {
    let mut rng = ChaCha8Rng::seed_from_u64(seed);
    let healthy = random_site(&mut rng, true);
    let (part, table) = random_fault(&mut rng);
    let scenario = format!("{healthy}{table}");
    let [healthy_findings, findings] =
        [&healthy, &scenario].map(|scenario| simulate(scenario, seed).0);
    if !as_array(&healthy_findings["harms"]).is_empty() {
        // A very long fax can be late even without a fault.
        return false;
    }
    let context =
        format!("seed {seed}\n{scenario}\n{:#}\n{:#}", findings["harms"], findings["times"]);
    for harm in as_array(&findings["harms"]) {
        assert_eq!(harm["failed_part"], part, "{context}");
    }
    assert!(
        as_array(&findings["outages"]).iter().all(|outage| outage["part"] == part),
        "{context}"
    );
    assert!(
        [&healthy_findings["main_delay"], &json!("down"), &Value::Null]
            .contains(&&findings["main_delay"]),
        "{context}"
    );
    // Faxes must not spend much longer waiting for healthy resources than they do without the
    // fault. The margin of 30 s allows for the burst of work after a repair. `times` has one entry
    // per direction, with the mean seconds by cause.
    for times in as_array(&findings["times"]) {
        let healthy_times = as_array(&healthy_findings["times"])
            .iter()
            .find(|it| it["direction"] == times["direction"])
            .unwrap();
        for cause in ["lan", "coding", "disk", "line", "channel"] {
            let [healthy_s, faulty_s] =
                [healthy_times, times].map(|it| it["causes_s"][cause].as_f64().unwrap_or(0.0));
            assert!(faulty_s < healthy_s + 30.0, "{cause}: {context}");
        }
    }
    !as_array(&findings["harms"]).is_empty()
}

#[test]
fn single_fault_is_reported_as_the_cause() {
    let runs = quick_or_full(6, 100);
    assert!(check_seeds(0..runs as u64, check_single_fault_attribution) > runs * 3 / 10);
}

/// Adds a fault to an overloaded first-in, first-out server. Checks that the delay attributed to
/// the fault is not much more than the delay that the fault really adds. Returns whether any delay
/// was attributed to it.
fn check_attributed_delay(seed: u64) -> bool {
    let mut rng = ChaCha8Rng::seed_from_u64(seed);
    let lines: u32 = rng.random_range(1..=4);
    let send_at = if rng.random_bool(0.3) { "send-at = \"10:00\"\n" } else { "" };
    let without_fault = format!(
        "start = \"Mon 08:00\"\npolicy = \"conventional\"\nlength = \"8 h\"\n[servers.fax]\nlines = {lines}\ndisk = \"1 GiB\"\n\
         [trunks.sip]\nchannels = 30\n[facsimiles.far]\nlines = 500\n[documents.letter]\npages = [\"itu1\"]\nholding-time = \"2 min\"\n\
         [[traffic]]\nto = \"far\"\nrate = \"{} /h\"\nexpires-after = \"1 d\"\n{send_at}",
        lines * rng.random_range(35..50),
    );
    let fault_minutes: u32 = rng.random_range(1..20);
    let fault = match ["fax", "sip", "slow"].choose(&mut rng).unwrap() {
        &"slow" => "part = \"fax.imaging\"\nslows-to = 0.9".to_owned(),
        part => format!("part = \"{part}\""),
    };
    let scenario = format!(
        "{without_fault}[[faults]]\n{fault}\nat = \"09:30\"\nrepair-after = \"{fault_minutes} min\"\n"
    );
    let [jobs_without_fault, jobs_with_fault] = [&without_fault, &scenario].map(|scenario| {
        let mut jobs = simulate(scenario, seed).1;
        jobs.sort_by(|a, b| a.offered_s.total_cmp(&b.offered_s));
        jobs
    });
    // For each fax that ends in both runs: (delay really added, delay attributed to the fault).
    let delays =
        jobs_without_fault.iter().zip(&jobs_with_fault).filter_map(|(baseline_job, faulty_job)| {
            Some((faulty_job.finished_s? - baseline_job.finished_s?, faulty_job.outage_delay_s))
        });
    let delays: Vec<_> = delays.collect();
    let mean =
        |field: fn(&(f64, f64)) -> f64| delays.iter().map(field).sum::<f64>() / delays.len() as f64;
    let added = mean(|it| it.0);
    let attributed = mean(|it| it.1);
    // Retries and dropped calls account for a few minutes of difference.
    assert!(
        attributed <= 1.5 * added.max(0.0) + 300.0,
        "{attributed} s charged, {added} s added; seed {seed}\n{scenario}"
    );
    // A slight slowdown, or a fault that ends before the faxes may be sent, must not be blamed.
    let is_harmless = !send_at.is_empty() || fault.contains("slows-to");
    assert!(
        !is_harmless || jobs_with_fault.iter().all(|job| job.failed_part.is_none()),
        "seed {seed}\n{scenario}"
    );
    attributed > 0.0
}

/// On this site, a caller finds every line in turnaround for the faxes that the repair has released.
#[test]
fn caller_who_is_blocked_just_after_the_repair_is_blamed_on_the_outage() {
    assert!(check_single_fault_attribution(2_060));
}

#[test]
fn overload_is_not_blamed_on_an_outage() {
    let runs = quick_or_full(4, 60);
    assert!(check_seeds(0..runs as u64, check_attributed_delay) > runs / 4);
}

mod experiments {
    use super::*;

    #[test]
    #[ignore = "needs thousands of runs"]
    fn counts_and_causes_are_right_on_many_sites() {
        assert!(check_seeds(experiment_seeds(1_000..4_000), check_run_counts) > 1_500);
        assert!(check_seeds(experiment_seeds(1_000..1_300), check_plan_counts) > 150);
        assert!(check_seeds(experiment_seeds(1_000..2_000), check_attributed_delay) > 250);
        assert!(check_seeds(experiment_seeds(1_000..4_000), check_single_fault_attribution) > 900);
    }
}
