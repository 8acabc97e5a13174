//! A failure that `faxsim failover` reports as met is met at every time of the day. The check sweeps each
//! such failure over the day in plain runs, and counts the misses itself.

use std::collections::BTreeMap;
use std::thread;

use faxsim::ids::JobId;
use faxsim::scenario::{self, Overrides};
use faxsim::simulation::{self, Direction, Observer, Outcome, Settlement, TraceEvent};
use faxsim::units::Time;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use crate::cli::TestDir;
use crate::cli::sizing::NO_REMEDIES;
use crate::support::generated_sites::{GeneratedSite, Promise};
use crate::support::repository;
use crate::support::seeds::experiment_seeds;
use crate::support::size::quick_or_full;

const HOUR: u64 = 3_600;
/// The outage also starts this many minutes after each batch.
const MINUTES_AFTER_BATCH: [u64; 5] = [0, 1, 2, 5, 10];
/// Neither range has a seed of the command.
const SWEEP_SEEDS: std::ops::Range<u64> = 5_000_001..5_000_003;
const CONFIRMING_SEEDS: std::ops::Range<u64> = 6_000_001..6_000_013;
const FIRST_SITE: u64 = 1_001;

/// The faxes and incoming calls of a plain run.
#[derive(Default)]
struct RunLog {
    /// Each fax, and when it ended.
    faxes: Vec<(Settlement, Time)>,
    /// The times at which each incoming fax was dialled.
    calls: BTreeMap<JobId, Vec<f64>>,
}

impl Observer for RunLog {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        match event {
            TraceEvent::Settled(fax) => self.faxes.push((*fax, now)),
            TraceEvent::Dialled(dial) if dial.direction == Direction::Incoming => {
                self.calls.entry(dial.job).or_default().push(now.as_secs_f64());
            }
            _ => {}
        }
    }

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }
}

/// Mean counts of the calls or faxes that an outage meets.
#[derive(Clone, Copy, Debug, Default)]
struct Tally {
    met_by_outage: f64,
    missed: f64,
}

impl Tally {
    fn add(&mut self, is_missed: bool, weight: f64) {
        self.met_by_outage += weight;
        self.missed += if is_missed { weight } else { 0.0 };
    }

    /// Adds a fax that `ended` then, or its calls, if the hour from `start` meets them.
    fn add_fax(
        &mut self,
        site: &GeneratedSite,
        promise: Promise,
        log: &RunLog,
        (fax, ended): &(Settlement, Time),
        (start, weight): (f64, f64),
    ) {
        let end = start + HOUR as f64;
        let arrived = match fax.direction {
            Direction::Outgoing => (fax.outcome == Some(Outcome::Delivered)).then_some(*ended),
            _ => fax.stored,
        };
        match promise {
            Promise::Answered => {
                let calls = log.calls.get(&fax.job).map_or(&[][..], Vec::as_slice);
                for (index, _) in
                    calls.iter().enumerate().filter(|(_, dialled)| (start..end).contains(dialled))
                {
                    self.add(index + 1 < calls.len() || arrived.is_none(), weight);
                }
            }
            Promise::OnTime { direction, source, seconds } => {
                let batch_due =
                    site.sources[fax.source as usize].batch_times.first().map_or(0, |&due| due);
                let due = fax.arrived.as_secs_f64().max(batch_due as f64);
                let is_covered = fax.direction == direction
                    && source.is_none_or(|source| source == fax.source as usize);
                if is_covered && due <= end && arrived.unwrap_or(*ended).as_secs_f64() >= start {
                    self.add(
                        arrived.is_none_or(|time| time.as_secs_f64() > due + seconds as f64),
                        weight,
                    );
                }
            }
        }
    }
}

/// Returns a tally for each promise of `site`, with `part` down for an hour from `start`.
fn measure(
    site: &GeneratedSite,
    part: &str,
    start: u64,
    seeds: std::ops::Range<u64>,
) -> Vec<Tally> {
    let set = vec![
        format!("faults=[{{part='{part}',at='{start} s',repair-after='1 h'}}]"),
        "length=29 h".to_owned(),
    ];
    let mut scenario =
        scenario::parse("site.toml", &site.text, &Overrides { seed: None, set }).unwrap().scenario;
    let mut tallies = vec![Tally::default(); site.promises.len()];
    let weight = 1.0 / (seeds.end - seeds.start) as f64;
    for seed in seeds {
        let mut log = RunLog::default();
        scenario.seed = seed;
        simulation::run(&scenario, &mut log, &mut |_| true).unwrap();
        for (tally, &promise) in tallies.iter_mut().zip(&site.promises) {
            for fax in &log.faxes {
                tally.add_fax(site, promise, &log, fax, (start as f64, weight));
            }
        }
    }
    tallies
}

/// Returns the index of a promise that is clearly broken in `swept`, and by three more than in `reported`.
fn broken_promise(site: &GeneratedSite, swept: &[Tally], reported: &[Tally]) -> Option<usize> {
    (0..swept.len()).find(|&index| {
        let Tally { met_by_outage, missed } = swept[index];
        missed > 2.0 * site.promises[index].permitted_share() * met_by_outage
            && missed >= reported[index].missed + 3.0
    })
}

/// Describes the first time at which the failure of `part`, met at the `reported` time, is not.
fn refutation(site: &GeneratedSite, part: &str, reported: u64) -> Option<String> {
    let mut starts: Vec<_> = (0..24).map(|hour| hour * HOUR).collect();
    for due in site.sources.iter().flat_map(|source| &source.batch_times) {
        starts.extend(MINUTES_AFTER_BATCH.map(|minutes| due + 60 * minutes));
    }
    let flawless = vec![Tally::default(); site.promises.len()];
    let mut at_reported = None;
    for start in starts {
        if broken_promise(site, &measure(site, part, start, SWEEP_SEEDS), &flawless).is_none() {
            continue;
        }
        let at_reported =
            at_reported.get_or_insert_with(|| measure(site, part, reported, CONFIRMING_SEEDS));
        let confirmed = measure(site, part, start, CONFIRMING_SEEDS);
        if let Some(index) = broken_promise(site, &confirmed, at_reported) {
            return Some(format!(
                "{part} is met at {reported} s, but at {start} s {:?} has {:?}",
                site.promises[index], confirmed[index]
            ));
        }
    }
    None
}

/// Returns the number of rows that are met on the site of `seed`, and the refutations of any.
pub(super) fn check_site(site: &GeneratedSite, seed: u64) -> (usize, Vec<String>) {
    let findings = TestDir::new(&site.text)
        .faxsim(&format!("failover office.toml --json --jobs 1 {NO_REMEDIES}"))
        .json();
    let mut met = 0;
    let mut refutations = Vec::new();
    for row in findings["failures"].as_array().unwrap().iter().filter(|row| row["verdict"] == "met")
    {
        let part = row["part"].as_str().unwrap();
        let reported = row["outage_s"][0].as_f64().unwrap() as u64;
        refutations.extend(
            refutation(site, part, reported)
                .map(|reason| format!("site {seed}: {reason}\n{}", site.text)),
        );
        met += 1;
    }
    println!("site {seed}: {met} rows met, {} of them falsely", refutations.len());
    (met, refutations)
}

/// Like [`check_site`], for the verdicts of `plan` on the outages of single servers, modems and trunks.
fn check_plans(site: &GeneratedSite, seed: u64) -> (usize, Vec<String>) {
    let dir = TestDir::new(&site.text);
    let parsed = scenario::parse("site.toml", &site.text, &Overrides::default()).unwrap().scenario;
    let record = faxsim::analysis::run(&parsed).unwrap().record;
    let mut parts: Vec<_> = record.trunks.into_iter().map(|trunk| trunk.name).collect();
    for server in &parsed.servers {
        parts.extend([server.name.clone(), format!("{}.modem", server.name)]);
    }
    let mut met = 0;
    let mut refutations = Vec::new();
    for part in &parts {
        let outage = format!("{part} down for 1 h");
        let plan =
            dir.run(["plan", "office.toml", "--json", "--jobs", "1", "--also", &outage]).json();
        let situations = plan["situations"].as_array().unwrap();
        let outages: Vec<_> =
            situations.iter().filter(|situation| situation["kind"] == "outage").collect();
        if !outages.is_empty() && outages.iter().all(|situation| situation["verdict"] == "met") {
            let reported = outages[0]["window_s"][0].as_f64().unwrap() as u64;
            let reason = refutation(site, part, reported);
            refutations
                .extend(reason.map(|reason| format!("site {seed}: {reason}\n{}", site.text)));
            met += 1;
        }
    }
    println!("site {seed}: {met} outages met, {} of them falsely", refutations.len());
    (met, refutations)
}

/// The shifts of two offices overlap at noon, which is the peak of neither, nor of the site.
#[test]
fn loads_that_overlap_outside_their_peaks_are_tried_together() {
    let site = "policy = 'conventional'\nfailover = true\nstart = 'Mon 08:00'\nlength = '12 h'\n\
        servers = { a = { lines = 2, peers = ['b'] }, b = { lines = 2, peers = ['a'] }, c = { lines = 9, peers = [] } }\n\
        clients = { early.server = 'a', late.server = 'b', evening.server = 'c' }\n\
        documents.letter = { pages = ['itu1'], holding-time = '1 min' }\ntraffic = [\n\
        { from = 'early', stages = [{ at = '08:00', rate = '95 /h' }, { at = '10:00', rate = '80 /h' }, { at = '13:00', rate = '0 /h' }] },\n\
        { from = 'late', stages = [{ at = '12:00', rate = '80 /h' }, { at = '15:00', rate = '95 /h' }, { at = '17:00', rate = '0 /h' }] },\n\
        { from = 'evening', stages = [{ at = '17:00', rate = '250 /h' }, { at = '19:00', rate = '0 /h' }] }]\n";
    let command = format!("failover office.toml --json --part a --replications 20 {NO_REMEDIES}");
    let failure = &TestDir::new(site).faxsim(&command).json()["failures"][0];
    // Two lines send 120 of the 160 faxes of that hour.
    assert_eq!(failure["verdict"], "missed");
    assert_eq!(failure["targets"][0]["window_s"][0].as_f64(), Some(4.0 * HOUR as f64), "{failure}");
}

/// In each site, the failure does harm only at a time that is no peak of anything.
#[test]
#[ignore = "takes many seconds"]
fn closing_times_and_the_traffic_around_an_outage_count() {
    for (name, part) in [
        ("closing", "a"),
        ("second-batch", "t1"),
        ("released-batch", "annex"),
        ("shift-change", "t2"),
        ("short-peak", "branch"),
        ("lunch-break", "branch"),
        ("hourly-batch", "h"),
        ("repeating-batches", "wan"),
        ("long-faxes-first", "main"),
        ("long-calls-dropped", "main"),
    ] {
        let path = repository().join(format!("tests/fixtures/verdicts/{name}.toml"));
        let dir = TestDir::new(&std::fs::read_to_string(path).unwrap());
        let findings =
            dir.faxsim(&format!("failover office.toml --json --part {part} {NO_REMEDIES}")).json();
        assert_eq!(findings["failures"][0]["verdict"], "missed", "{name}");
        let outage = format!("{part} down for 1 h");
        let plan = dir
            .run(["plan", "office.toml", "--json", "--replications", "20", "--also", &outage])
            .json();
        let outages = &plan["situations"].as_array().unwrap()[1..];
        assert!(outages.iter().any(|situation| situation["verdict"] == "missed"), "{name}");
    }
}

/// At closing time, a failure of `town` leaves a fax unfinished in a few runs. At a batch, it always makes some late.
#[test]
#[ignore = "takes many seconds"]
fn a_rare_unfinished_fax_does_not_outrank_late_ones() {
    let path = repository().join("tests/fixtures/verdicts/auction.toml");
    let dir = TestDir::new(&std::fs::read_to_string(path).unwrap());
    let command = format!(
        "failover office.toml --json --part town --part quay --replications 20 {NO_REMEDIES}"
    );
    let failures = &dir.faxsim(&command).json()["failures"];
    let [first, second] = [0, 1].map(|row| failures[row]["late"].as_f64().unwrap());
    assert!(first > second && second >= 1.0, "{failures}");
}

#[test]
#[ignore = "takes many seconds"]
fn plan_blames_the_working_servers_only_if_their_lines_help() {
    let path = repository().join("tests/fixtures/verdicts/deferred-invoices.toml");
    let dir = TestDir::new(&std::fs::read_to_string(path).unwrap());
    let outage = "town down at 19:30 for 1 h";
    for lines in ["quay.lines=6", "quay.lines=60"] {
        let plan = dir
            .run([
                "plan",
                "office.toml",
                "--json",
                "--replications",
                "10",
                "--also",
                outage,
                "--set",
                lines,
            ])
            .json();
        let situation = &plan["situations"][1];
        assert_eq!(situation["verdict"], "missed");
        // More lines on the failed server would send its invoices sooner after the repair.
        let remedy = &situation["remedy"];
        assert!(remedy["limit"].is_string() && !remedy.to_string().contains("quay"), "{situation}");
    }
}

#[test]
#[ignore = "makes thousands of runs"]
fn plan_does_not_call_a_server_irreplaceable_if_its_peer_takes_over() {
    let path = repository().join("tests/fixtures/verdicts/short-crash.toml");
    let dir = TestDir::new(&std::fs::read_to_string(path).unwrap());
    let answer = dir.faxsim("plan office.toml").stdout;
    let answer = answer.replace('\n', " ");
    assert!(answer.contains("copies=2") && !answer.contains("single point of failure"), "{answer}");
}

/// Without their trunk, faxes use up their attempts within the hour only once the batch is well under way.
#[test]
fn a_trunk_fails_in_the_middle_of_a_batch() {
    let path = repository().join("tests/fixtures/verdicts/narrow-trunks.toml");
    let dir = TestDir::new(&std::fs::read_to_string(path).unwrap());
    let site = "office.toml --json --set hall.lines=12 --set hall.incoming-only=5 --set isdn.channels=6 \
        --set office.lines=8 --set sip.channels=10 --set catchlist.priority=200 --set failover=true --set health-check=service";
    let mut most = 0.0_f64;
    for minute in (0..30).step_by(2) {
        let fault = format!("faults=[{{part='isdn',at='05:{minute:02}',repair-after='1h'}}]");
        let run = dir.faxsim(&format!("run {site} --causes none --seed 99 --set {fault}")).json();
        most = most.max(run["metrics"]["undelivered"].as_f64().unwrap());
    }
    let findings =
        dir.faxsim(&format!("failover {site} --part isdn --replications 5 {NO_REMEDIES}")).json();
    let reported = findings["failures"][0]["undelivered"].as_f64().unwrap();
    assert!(most > 10.0 && reported >= 0.9 * most - 2.0, "{reported} for {most}");
}

/// The hours from 05:30 and 05:45 have as many callers, but only the second begins with calls that can drop.
#[test]
#[ignore = "needs many runs to see dropped calls"]
fn of_two_equal_hours_the_one_with_calls_in_progress_is_judged() {
    let path = repository().join("tests/fixtures/verdicts/sudden-peak.toml");
    let dir = TestDir::new(&std::fs::read_to_string(path).unwrap());
    let [reported, under_way] = ["", "--at 05:45"].map(|time| {
        let command = format!(
            "failover office.toml --json --part hall --replications 40 {NO_REMEDIES} {time}"
        );
        dir.faxsim(command.trim()).json()["failures"][0]["targets"][0]["mean"].as_f64().unwrap()
    });
    assert!(
        under_way < 1.0 && 1.0 - reported >= (1.0 - under_way) / 2.0,
        "{reported} for {under_way}"
    );
}

/// Without `office`, two callers an hour meet a batch on `hall`, which leaves them only its reserved lines. With calls of
/// about a minute, Erlang B gives 3 % of busy signals for one line, and 0.05 % for two. The limit is 1 %.
#[test]
#[ignore = "needs many runs to see a few callers"]
fn callers_in_a_quiet_hour_are_judged_beside_a_batch() {
    let path = repository().join("tests/fixtures/verdicts/quiet-callers.toml");
    let dir = TestDir::new(&std::fs::read_to_string(path).unwrap());
    for (lines, reserved, verdict) in [(4, 1, "missed"), (5, 2, "met")] {
        let command = format!(
            "failover office.toml --json --part office {NO_REMEDIES} --set servers.hall.lines={lines} \
             --set servers.hall.incoming-only={reserved}"
        );
        let findings = dir.faxsim(&command).json();
        let calls = &findings["failures"][0]["targets"][0];
        assert_eq!(calls["metric"], "calls.incoming.answered");
        assert_eq!(calls["verdict"], verdict, "{calls}");
    }
}

/// Rendering spreads the storing of a batch over minutes, while its first faxes already go out.
#[test]
fn a_disk_fails_when_it_holds_most_of_a_batch() {
    for seed in 0..quick_or_full(1, 20) {
        let random = &mut ChaCha8Rng::seed_from_u64(seed);
        let [faxes, pages, lines] = [30..=90, 2..=5, 2..=4].map(|range| random.random_range(range));
        let dir = TestDir::new(&format!(
            "policy = 'conventional'\nfailover = true\nhealth-check = 'service'\nlength = '8 h'\n\
             servers.fax = {{ count = 2, lines = {lines}, disk = '20 GiB' }}\nclients.pc.server = 'fax1'\n\
             documents.note = {{ pages = ['itu1'], count = {pages} }}\n\
             traffic = [{{ rate = '4 /h' }}, {{ at = '1 h', batch = {faxes}, deadline = '3 h' }}]\n"
        ));
        let mut most = 0.0_f64;
        for second in (3_600..4_100).step_by(30) {
            let fault = format!("faults=[{{part='fax1.disk',at='{second}s',repair-after='1h'}}]");
            let run = dir
                .faxsim(&format!("run office.toml --json --causes none --seed 99 --set {fault}"))
                .json();
            most = most.max(run["metrics"]["undelivered"].as_f64().unwrap());
        }
        let findings = dir
            .faxsim(&format!(
                "failover office.toml --json --part fax1.disk --replications 5 {NO_REMEDIES}"
            ))
            .json();
        let reported = findings["failures"][0]["undelivered"].as_f64().unwrap();
        assert!(most > 10.0 && reported >= 0.9 * most - 2.0, "site {seed}: {reported} for {most}");
    }
}

/// Returns the number of a site's verdicts that are met, and the refutations of any.
type SiteCheck = fn(&GeneratedSite, u64) -> (usize, Vec<String>);

fn check_sites(generate: fn(u64) -> GeneratedSite, check_site: SiteCheck, count: u64) {
    let first = experiment_seeds(FIRST_SITE..FIRST_SITE + count).start;
    let mut met = 0;
    let mut refutations = Vec::new();
    let check = |seed| check_site(&generate(seed), seed);
    thread::scope(|scope| {
        let check_half = |half: u64| {
            move || (first + half..first + count).step_by(2).map(check).collect::<Vec<_>>()
        };
        for worker in [0, 1].map(|half| scope.spawn(check_half(half))) {
            for (rows, false_rows) in worker.join().unwrap() {
                met += rows;
                refutations.extend(false_rows);
            }
        }
    });
    assert!(
        refutations.is_empty(),
        "{} of {met} rows:\n{}",
        refutations.len(),
        refutations.join("\n")
    );
    assert!(met as u64 >= 2 * count, "{met}");
}

#[test]
#[ignore = "repeats each failure at every hour"]
fn failures_that_are_met_on_a_few_sites_are_met_at_other_times() {
    check_sites(GeneratedSite::new, check_site, 1);
    check_sites(GeneratedSite::with_backlogs, check_site, 4);
    check_sites(GeneratedSite::with_schedules, check_site, 4);
}

mod experiments {
    use super::*;

    #[test]
    #[ignore = "takes minutes"]
    fn no_outage_that_plan_reports_as_met_is_missed_at_another_time() {
        check_sites(GeneratedSite::with_schedules, check_plans, 12);
        check_sites(GeneratedSite::with_backlogs, check_plans, 12);
    }

    #[test]
    #[ignore = "repeats each failure at every hour"]
    fn no_failure_that_is_reported_as_met_is_missed_at_another_time() {
        check_sites(GeneratedSite::new, check_site, 30);
    }

    #[test]
    #[ignore = "repeats each failure at every hour"]
    fn batches_that_go_out_late_are_failed_then() {
        check_sites(GeneratedSite::with_backlogs, check_site, 30);
    }

    #[test]
    #[ignore = "repeats each failure at every hour"]
    fn scheduled_faxes_are_failed_wherever_they_meet() {
        check_sites(GeneratedSite::with_schedules, check_site, 30);
    }
}
