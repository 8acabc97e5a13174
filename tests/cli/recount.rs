//! Findings on generated sites: every count equals a recount from `jobs.csv`, and a single fault is the cause that is named.
//! Nothing here uses the library.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs;

use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;
use serde::Deserialize;
use serde_json::{Value, json};

use super::Place;

const POLICIES: [&str; 7] =
    ["conventional", "seed", "static-proxy", "hardened", "hardened", "shared-queue", "ideal-pool"];
const PARTS: [&str; 13] = [
    "s1",
    "s1",
    "s2",
    "s1.unit",
    "s2.unit",
    "s1.storage",
    "s1.imaging",
    "east",
    "west",
    "one",
    "two",
    "bridge",
    "far",
];
/// The length of a run, and `late-after`, in seconds.
const LENGTH: f64 = 10_800.0;
const LATE_AFTER: f64 = 900.0;
/// A shorter delay is not counted.
const NOTICED: f64 = 10.0;

/// Three servers on two LANs and two trunks. A healthy site has far more of everything than it needs.
fn site(random: &mut ChaCha8Rng, is_healthy: bool) -> String {
    let mut text = format!(
        "start = \"Mon 08:00\"\nrules = \"{}\"\nfailover = {}\nlength = \"{LENGTH} s\"\nlate-after = \"{LATE_AFTER} s\"\n\
         [settings.hardened]\ncopies = {}\n[lans.one]\n[lans.two]\n[bridges.bridge]\njoins = [\"one\", \"two\"]\n\
         [documents.letter]\npages = [\"itu1\"]\ncount = {{ geometric = 2 }}\n[facsimiles.far]\nlines = 500\nbusy = {}\n\
         [hunt-groups.main]\nservers = [\"s1\", \"s2\", \"s3\"]\n",
        POLICIES.choose(random).unwrap(),
        random.random_bool(0.5),
        random.random_range(1..=2),
        if is_healthy { 0.0 } else { 0.3 },
    );
    let lines = if is_healthy { 10 } else { random.random_range(1..=3) };
    let storage = if is_healthy { "500 MiB" } else { ["1 MiB", "500 MiB"].choose(random).unwrap() };
    for (number, lan) in [(1, "one"), (2, "one"), (3, "two")] {
        let hunts = if random.random_bool(0.5) { "number = \"main\"\n" } else { "" };
        write!(
            text,
            "[servers.s{number}]\nlan = \"{lan}\"\nlines = {lines}\nstorage = \"{storage}\"\nlow-water = \"100 KiB\"\n\
             [terminals.pc{number}]\nlan = \"{lan}\"\nserver = \"s{number}\"\n{hunts}"
        )
        .unwrap();
    }
    let channels = if is_healthy { 30 } else { random.random_range(2..=5) };
    for (trunk, servers) in [("east", "\"s1\", \"s2\""), ("west", "\"s3\"")] {
        writeln!(text, "[trunks.{trunk}]\nchannels = {channels}\nservers = [{servers}]").unwrap();
    }
    let [sent, received] =
        [(); 2].map(|()| random.random_range(10..if is_healthy { 40 } else { 120 }));
    let clients = "[\"pc1\", \"pc2\", \"pc3\"]";
    write!(
        text,
        "[[traffic]]\nfrom = {clients}\nto = \"far\"\nrate = \"{sent} /h\"\nexpires-after = \"{} min\"\n\
         [[traffic]]\nfrom = \"far\"\nto = {clients}\nrate = \"{received} /h\"\nredials = {}\n",
        random.random_range(20..200),
        random.random_range(0..=3),
    )
    .unwrap();
    text
}

/// A part, and a table that fails it.
fn fault(random: &mut ChaCha8Rng) -> (&'static str, String) {
    let part = *PARTS.choose(random).unwrap();
    let mut table =
        format!("[[faults]]\npart = \"{part}\"\nat = \"{} min\"\n", random.random_range(10..100));
    if random.random_bool(0.7) {
        writeln!(table, "repair-after = \"{} min\"", random.random_range(1..70)).unwrap();
    }
    (part, table)
}

#[derive(Debug, Deserialize)]
struct Job {
    direction: String,
    arrived_s: f64,
    ended_s: Option<f64>,
    outcome: String,
    due_s: f64,
    stored_s: Option<f64>,
    reason: Option<String>,
    failed_part: Option<String>,
    outage_delay_s: f64,
    delayed_by: Option<String>,
}

impl Job {
    fn has_failed(&self) -> bool {
        ["refused", "abandoned"].contains(&&*self.outcome)
    }

    /// When it reached the remote machine, or the disk of its server.
    fn arrival(&self) -> Option<f64> {
        if self.direction == "outgoing" {
            self.ended_s.filter(|_| self.outcome == "delivered")
        } else {
            self.stored_s
        }
    }

    fn harm(&self) -> Option<&'static str> {
        match &*self.outcome {
            "lost" => Some("lost"),
            _ if self.has_failed() => Some("failed"),
            _ => (self.arrival().unwrap_or(LENGTH) - self.due_s > LATE_AFTER).then_some("late"),
        }
    }
}

/// The findings and the jobs of a run.
fn run(text: &str, seed: u64) -> (Value, Vec<Job>) {
    let place = Place::new(text);
    let findings = place.faxsim(&format!("run office.toml --json --out out --seed {seed}")).json();
    let mut rows = csv::Reader::from_reader(fs::File::open(place.path("out/jobs.csv")).unwrap());
    (findings, rows.deserialize().collect::<Result<_, _>>().unwrap())
}

fn list(value: &Value) -> &[Value] {
    value.as_array().unwrap()
}

/// Calls a check with each seed, on two threads; for how many it found something to check.
fn for_seeds(seeds: std::ops::Range<u64>, check: fn(u64) -> bool) -> usize {
    std::thread::scope(|scope| {
        let half = |first| seeds.clone().skip(first).step_by(2);
        let halves = [half(0), half(1)]
            .map(|seeds| scope.spawn(move || seeds.filter(|it| check(*it)).count()));
        halves.into_iter().map(|half| half.join().unwrap()).sum()
    })
}

/// Whether the run had any harm.
fn run_equals_recount(seed: u64) -> bool {
    let mut random = ChaCha8Rng::seed_from_u64(seed);
    let mut text = site(&mut random, false);
    for _ in 0..random.random_range(0..=3) {
        text += &fault(&mut random).1;
    }
    let (findings, jobs) = run(&text, seed);
    let context = format!("seed {seed}\n{text}");
    let count =
        |is_counted: &dyn Fn(&Job) -> bool| jobs.iter().filter(|job| is_counted(job)).count();
    let in_flight = |has_arrived| {
        count(&|job| job.outcome == "in_flight" && job.arrival().is_some() == has_arrived)
    };
    let [lost, failed, late] =
        ["lost", "failed", "late"].map(|harm| count(&|job| job.harm() == Some(harm)));
    let faxes = &findings["faxes"];
    let recounted = json!({
        "offered": jobs.len(), "delivered": count(&|job| job.outcome == "delivered"), "unread": in_flight(true),
        "under_way": in_flight(false), "lost": lost, "failed": failed, "late": late,
        // The file has one row for a fax, however often it is delivered.
        "duplicates": faxes["duplicates"], "duplicate_results": faxes["duplicate_results"],
    });
    assert_eq!(*faxes, recounted, "{context}");
    let duplicates = ["duplicates", "duplicate_results"].map(|key| faxes[key].as_f64().unwrap());
    assert_eq!(json!(duplicates[0] + duplicates[1]), findings["metrics"]["doubled"], "{context}");
    let mut harms = BTreeMap::new();
    for job in jobs.iter().filter(|job| job.harm().is_some()) {
        *harms
            .entry(json!([job.harm(), job.direction, job.reason, job.failed_part]).to_string())
            .or_insert(0) += 1;
    }
    let found =
        list(&findings["harms"]).iter().filter(|harm| harm["kind"] != "duplicated").map(|it| {
            (
                json!([it["kind"], it["direction"], it["reason"], it["failed_part"]]).to_string(),
                it["count"].as_u64().unwrap(),
            )
        });
    assert_eq!(found.collect::<BTreeMap<_, _>>(), harms, "{context}");
    for outage in list(&findings["outages"]) {
        for direction in ["outgoing", "incoming"] {
            let is_delayed = |job: &Job| job.outage_delay_s >= NOTICED && job.outcome != "lost";
            let delayed = count(&|job| {
                job.direction == direction
                    && json!(job.delayed_by) == outage["part"]
                    && is_delayed(job)
            });
            assert_eq!(outage["delayed"][direction], delayed, "{context}");
        }
    }
    !harms.is_empty()
}

#[test]
fn the_counts_of_a_run_equal_a_recount() {
    assert!(for_seeds(0..100, run_equals_recount) > 50);
}

/// Whether the outage did any harm.
fn plan_equals_recount(seed: u64) -> bool {
    let mut random = ChaCha8Rng::seed_from_u64(seed);
    let text = site(&mut random, false);
    let what = *["server", "provider"].choose(&mut random).unwrap();
    let (at, lasts): (u32, u32) = (random.random_range(10..60), random.random_range(10..200));
    let also = format!("{what} down at 08:{at} for {lasts} min");
    let options = ["--json", "--replications", "2", "--choose", "s1.lines=1..2", "--also", &also];
    let plan = Place::new(&text).run(["plan", "office.toml"].into_iter().chain(options)).json();
    let outage = &plan["situations"][1];
    let part = outage["failed_part"].as_str().unwrap();
    let text = format!(
        "{text}[[faults]]\npart = \"{part}\"\nat = \"{at} min\"\nrepair-after = \"{lasts} min\"\n"
    );
    let jobs: Vec<_> = [1, 2].into_iter().flat_map(|seed| run(&text, seed).1).collect();
    let window = f64::from(at * 60)..f64::from((at + lasts) * 60);
    let is_harmed = |job: &Job| {
        [&job.failed_part, &job.delayed_by].iter().any(|it| it.as_deref() == Some(part))
    };
    let counted: Vec<_> =
        jobs.iter().filter(|job| window.contains(&job.arrived_s) || is_harmed(job)).collect();
    let mean = |is_counted: &dyn Fn(&Job) -> bool| {
        counted.iter().filter(|job| is_counted(job)).count() as f64 / 2.0
    };
    let is_in = |job: &Job| job.direction == "incoming";
    let is_unread = |job: &Job| is_in(job) && job.reason.as_deref() == Some("server_down");
    let recounted = json!({
        "lost": mean(&|job| job.outcome == "lost" && !is_unread(job)),
        "unread": mean(&is_unread),
        "duplicates": outage["counts"]["duplicates"],
        "callers_gave_up": mean(&|job| job.has_failed() && is_in(job)),
        "callers_cut_off": mean(&|job| job.reason.as_deref() == Some("caller_dropped") && job.failed_part.is_some()),
        "never_sent": mean(&|job| job.has_failed() && !is_in(job)),
        "delayed": mean(&|job| !job.has_failed() && job.outcome != "lost" && job.outage_delay_s >= NOTICED),
        "outgoing": mean(&|job| !is_in(job) && window.contains(&job.arrived_s)),
    });
    assert_eq!(outage["counts"], recounted, "seed {seed}\n{text}");
    counted.iter().any(|job| is_harmed(job))
}

#[test]
fn the_counts_of_an_outage_in_a_plan_equal_a_recount() {
    assert!(for_seeds(0..12, plan_equals_recount) > 6);
}

/// Whether the fault did any harm.
fn single_fault_is_the_cause(seed: u64) -> bool {
    let mut random = ChaCha8Rng::seed_from_u64(seed);
    let healthy = site(&mut random, true);
    let (part, table) = fault(&mut random);
    let text = format!("{healthy}{table}");
    let [before, findings] = [&healthy, &text].map(|text| run(text, seed).0);
    if !list(&before["harms"]).is_empty() {
        // A very long fax is late by itself.
        return false;
    }
    let context = format!("seed {seed}\n{text}\n{:#}\n{:#}", findings["harms"], findings["times"]);
    for harm in list(&findings["harms"]) {
        assert_eq!(harm["failed_part"], part, "{context}");
    }
    assert!(list(&findings["outages"]).iter().all(|outage| outage["part"] == part), "{context}");
    assert!(
        [&before["main_delay"], &json!("down"), &Value::Null].contains(&&findings["main_delay"]),
        "{context}"
    );
    // No healthy part is charged more time than without the fault, but for the burst of work after a repair.
    for times in list(&findings["times"]) {
        let earlier =
            list(&before["times"]).iter().find(|it| it["direction"] == times["direction"]).unwrap();
        for cause in ["lan", "coding", "storage", "line", "channel"] {
            let [earlier, now] =
                [earlier, times].map(|it| it["causes_s"][cause].as_f64().unwrap_or(0.0));
            assert!(now < earlier + 30.0, "{cause}: {context}");
        }
    }
    !list(&findings["harms"]).is_empty()
}

#[test]
fn a_single_fault_is_the_cause_that_is_named() {
    assert!(for_seeds(0..100, single_fault_is_the_cause) > 30);
}

/// A server that sends more than it can, in order, and a fault; whether any fax was charged to it.
fn no_more_is_charged_than_the_outage_adds(seed: u64) -> bool {
    let mut random = ChaCha8Rng::seed_from_u64(seed);
    let lines: u32 = random.random_range(1..=4);
    let send_at = if random.random_bool(0.3) { "send-at = \"10:00\"\n" } else { "" };
    let healthy = format!(
        "start = \"Mon 08:00\"\nrules = \"conventional\"\nlength = \"8 h\"\n[servers.fax]\nlines = {lines}\nstorage = \"1 GiB\"\n\
         [trunks.sip]\nchannels = 30\n[facsimiles.far]\nlines = 500\n[documents.letter]\npages = [\"itu1\"]\nholding-time = \"2 min\"\n\
         [[traffic]]\nto = \"far\"\nrate = \"{} /h\"\nexpires-after = \"1 d\"\n{send_at}",
        lines * random.random_range(35..50),
    );
    let minutes: u32 = random.random_range(1..20);
    let fault = match ["fax", "sip", "slow"].choose(&mut random).unwrap() {
        &"slow" => "part = \"fax.imaging\"\nslows-to = 0.9".to_owned(),
        part => format!("part = \"{part}\""),
    };
    let text =
        format!("{healthy}[[faults]]\n{fault}\nat = \"09:30\"\nrepair-after = \"{minutes} min\"\n");
    let [before, after] = [&healthy, &text].map(|text| {
        let mut jobs = run(text, seed).1;
        jobs.sort_by(|one, other| one.arrived_s.total_cmp(&other.arrived_s));
        jobs
    });
    let pairs = before.iter().zip(&after).filter_map(|(before, after)| {
        Some((after.ended_s? - before.ended_s?, after.outage_delay_s))
    });
    let pairs: Vec<_> = pairs.collect();
    let mean = |of: fn(&(f64, f64)) -> f64| pairs.iter().map(of).sum::<f64>() / pairs.len() as f64;
    let [added, charged] = [mean(|it| it.0), mean(|it| it.1)];
    // Retries and cut-off calls make a few minutes of difference.
    assert!(
        charged <= 1.5 * added.max(0.0) + 300.0,
        "{charged} s charged, {added} s added; seed {seed}\n{text}"
    );
    let is_harmless = !send_at.is_empty() || fault.contains("slows-to");
    assert!(
        !is_harmless || after.iter().all(|job| job.failed_part.is_none()),
        "seed {seed}\n{text}"
    );
    charged > 0.0
}

#[test]
fn overload_is_not_blamed_on_an_outage() {
    assert!(for_seeds(0..60, no_more_is_charged_than_the_outage_adds) > 15);
}

#[test]
#[ignore = "makes thousands of runs"]
fn counts_and_causes_are_right_on_many_sites() {
    assert!(for_seeds(1_000..4_000, run_equals_recount) > 1_500);
    assert!(for_seeds(1_000..1_300, plan_equals_recount) > 150);
    assert!(for_seeds(1_000..2_000, no_more_is_charged_than_the_outage_adds) > 250);
    assert!(for_seeds(1_000..4_000, single_fault_is_the_cause) > 900);
}
